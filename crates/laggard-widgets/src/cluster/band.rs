//! The band below a row of cards. It has the links, and below them a conflict, the logs or the sums
//! of a counter.

use ratatui::{
    layout::{Constraint, Layout, Rect},
    widgets::Widget,
};

use super::{
    counter_sums::CounterSums,
    fork::Fork,
    logs::ReplicaLogs,
    network::{Wire, arcs::Arcs, links::Link, surface::Surface},
    placement::Placement,
    scene::Scene,
};
use crate::spacing::row_if;

/// In a lower band, a wall's label and the fork or the logs would leave no room for the links.
const MIN_HEIGHT_FOR_LABELS: u16 = 4;
/// The entries of the logs, and the most important note.
const MIN_LOG_HEIGHT: u16 = 2;

pub(super) struct Band<'a> {
    pub(super) wires: Vec<Wire<'a>>,
    details: Option<Details<'a>>,
    details_area: Rect,
}

/// What stands below the links.
enum Details<'a> {
    Fork(&'a Fork<'a>),
    Logs(ReplicaLogs<'a>),
    Sums(CounterSums<'a>),
}

impl<'a> Band<'a> {
    /// Divides the rows of `area`. The links get what they need, as long as the details keep their
    /// shortest form.
    pub(super) fn new(
        scene: &'a Scene<'a>,
        fork: Option<&'a Fork<'a>>,
        links: &'a [Link],
        cards: &'a [Placement],
        area: Rect,
    ) -> Self {
        let details = Details::of(scene, fork, cards, area.height);
        let (least, most) = details
            .as_ref()
            .map_or((0, 0), |details| details.heights(area.height));
        let mut free = area.height - least;
        // Directly above a fork or sums, ordinary links would look like a part of them. So they share one row,
        // and leave the next one blank.
        let is_crowded = matches!(details, Some(Details::Fork(_) | Details::Sums(_)))
            && free <= 2
            && !links.iter().any(Link::needs_own_line);
        let room = if is_crowded { 1 } else { free };
        let arcs = Arcs::new(links, cards, room);

        let mut link_rows = arcs.height(room).min(arcs.lanes() + 1);
        free -= link_rows;
        let detail_rows = match details {
            Some(Details::Fork(_)) if least + free <= most => least,
            _ => (least + free).min(most),
        };
        free -= detail_rows - least;
        // The last row has the labels of the walls, or says that the replicas have converged.
        let needs_labels = scene.has_walls() || details.is_none();
        free -=
            row_if(needs_labels && !is_crowded && area.height >= MIN_HEIGHT_FOR_LABELS).min(free);
        let gap = row_if(details.is_some()).min(free);
        link_rows = arcs.height(link_rows + free - gap);

        let rows = [link_rows, gap, detail_rows].map(Constraint::Length);
        let [link_area, _, details_area] = area.layout(&Layout::vertical(rows));
        Self {
            wires: arcs.wires(link_area),
            details,
            details_area,
        }
    }

    /// Draws the details. Returns their area.
    pub(super) fn draw_details(&mut self, surface: &mut Surface<'_>) -> Rect {
        if matches!(self.details, Some(Details::Fork(_))) {
            surface.reserve(self.details_area);
        }
        let buffer = &mut *surface.canvas().buffer;
        match self.details.take() {
            Some(Details::Fork(fork)) => fork.render(self.details_area, buffer),
            Some(Details::Logs(logs)) => logs.render(self.details_area, buffer),
            Some(Details::Sums(sums)) => sums.render(self.details_area, buffer),
            None => {}
        }
        self.details_area
    }
}

impl<'a> Details<'a> {
    /// Returns the details that fit into `rows` and leave at least one for the links.
    fn of(
        scene: &'a Scene<'a>,
        fork: Option<&'a Fork<'a>>,
        cards: &'a [Placement],
        rows: u16,
    ) -> Option<Self> {
        if let Some(fork) = fork.filter(|_| rows > Fork::MIN_HEIGHT) {
            return Some(Self::Fork(fork));
        }
        if let Some(logs) = scene.logs(cards).filter(|_| rows > 1) {
            return Some(Self::Logs(logs));
        }
        let sums = CounterSums::new(scene, cards)?;
        let height = sums.height(rows.saturating_sub(2))?;
        (height > 0).then_some(Self::Sums(sums))
    }

    /// Returns the smallest and the largest number of rows in a band of `rows`.
    fn heights(&self, rows: u16) -> (u16, u16) {
        match self {
            Self::Fork(_) => (Fork::MIN_HEIGHT, Fork::HEIGHT),
            Self::Logs(logs) => {
                let least = MIN_LOG_HEIGHT.min(rows - 1);
                (least, logs.height().max(least))
            }
            Self::Sums(sums) => {
                let height = sums.height(rows.saturating_sub(2)).unwrap_or(0);
                (height, height)
            }
        }
    }
}

/// Divides an area into its first `rows` and the rest.
pub(super) fn split_top(area: Rect, rows: u16) -> [Rect; 2] {
    area.layout(&Layout::vertical([
        Constraint::Length(rows),
        Constraint::Fill(1),
    ]))
}
