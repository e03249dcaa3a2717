//! Lets the cards slide to their new places when a partition sorts them, so that the audience can
//! see which ones have moved.

use std::time::Duration;

use laggard_sim::NodeId;
use laggard_widgets::cluster::Slide;
use ratatui::layout::Rect;
use tokio::time::Instant;

const DURATION: Duration = Duration::from_millis(450);

#[derive(Debug, Default)]
pub(crate) struct CardSlide {
    /// The sides of the partition in the last frame.
    sides: Vec<Vec<NodeId>>,
    /// The slide that is under way, and the time at which it began.
    current: Option<(Slide, Instant)>,
}

impl CardSlide {
    /// Prepares the frame at `now`. If the `sides` have changed since the last frame, a slide
    /// begins at the `cards` of that frame.
    pub(crate) fn update(&mut self, sides: &[Vec<NodeId>], cards: &[Rect], now: Instant) {
        if self.sides != sides {
            let count = |sides: &[Vec<NodeId>]| sides.iter().map(Vec::len).sum::<usize>();
            let has_same_replicas = count(&self.sides) == count(sides);
            self.current = has_same_replicas.then(|| (Slide::from(cards.to_vec()), now));
            self.sides = sides.to_vec();
        }
        self.current.take_if(|(_, start)| now - *start >= DURATION);
        if let Some((slide, start)) = &mut self.current {
            slide.set_progress(now - *start, DURATION);
        }
    }

    /// Puts the cards into their places at once.
    pub(crate) fn stop(&mut self) {
        *self = Self::default();
    }

    /// Returns the slide that is under way.
    pub(crate) fn current(&self) -> Option<&Slide> {
        self.current.as_ref().map(|(slide, _)| slide)
    }
}
