//! The cards of a row on their way from one order to another.

use std::time::Duration;

use laggard_sim::SharedSort;
use ratatui::layout::Rect;

use super::placement::Placement;

/// The progress of a slide is counted in this many parts.
const FULL_PROGRESS: u32 = 1_000;

/// Where the cards come from, and how far they have got.
#[derive(Debug, Clone)]
pub struct Slide {
    /// The area in which the card of each replica was, by id.
    origins: Vec<Rect>,
    progress: u32,
}

impl From<Vec<Rect>> for Slide {
    fn from(origins: Vec<Rect>) -> Self {
        Self {
            origins,
            progress: 0,
        }
    }
}

impl Slide {
    /// Moves the cards to where they are after `elapsed` of the slide's `duration`.
    pub fn set_progress(&mut self, elapsed: Duration, duration: Duration) {
        let progress =
            elapsed.as_millis() * u128::from(FULL_PROGRESS) / duration.as_millis().max(1);
        self.progress =
            u32::try_from(progress).map_or(FULL_PROGRESS, |parts| parts.min(FULL_PROGRESS));
    }

    /// Returns the present places of cards that are bound for `targets`. Those with the longest way
    /// come last, so that they pass in front. If the order has not changed, no card slides.
    pub(super) fn places(&self, targets: Vec<Placement>) -> Vec<Placement> {
        let origin = |card: &Placement| {
            let area = self.origins.get(card.node.index())?;
            (!area.is_empty()).then_some(area.x)
        };
        let Some(origins) = targets.iter().map(origin).collect::<Option<Vec<u16>>>() else {
            return targets;
        };
        if origins.is_sorted() {
            return targets;
        }
        let mut ways: Vec<(u16, Placement)> = origins.into_iter().zip(targets).collect();
        ways.shared_sort_by_key(|(origin, card)| origin.abs_diff(card.area.x));
        let moved = |(origin, mut card): (u16, Placement)| {
            let left = u32::from(origin) * (FULL_PROGRESS - self.progress);
            let x = (left + u32::from(card.area.x) * self.progress) / FULL_PROGRESS;
            card.area.x = u16::try_from(x).unwrap_or(card.area.x);
            card
        };
        ways.into_iter().map(moved).collect()
    }
}
