//! The data and the layout that all parts of the timeline share.

use laggard_sim::{KeyId, NodeId, RunPosition, SimTime};
use laggard_term::theme::Styles;
use laggard_view::{MaskedSnapshot, chart::KeyChart};
use ratatui::layout::{Position, Rect};

use super::{axis::TimeAxis, rows::Rows};
use crate::drawn::Drawn;

/// The position of the ribbons on the screen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RibbonsLayout {
    /// The columns of the axis, and the rows from the first mark to the labels of the axis.
    pub area: Rect,
    /// The key that the ribbons show.
    pub key: KeyId,
    /// What they have had room for.
    pub drawn: Drawn,
    /// The time of each column.
    pub axis: TimeAxis,
    /// The rows of each ribbon.
    pub rows: Rows,
}

impl RibbonsLayout {
    /// Returns the screen column of a time.
    pub fn x(&self, at: SimTime) -> u16 {
        self.area.x + self.axis.column(at)
    }

    /// Returns the screen column of a position.
    pub fn x_at(&self, position: RunPosition) -> u16 {
        self.x(position.time)
    }

    /// Returns the replica whose ribbon is at a position.
    pub fn replica_at(&self, at: Position) -> Option<NodeId> {
        let lane = self
            .rows
            .lanes
            .iter()
            .find(|lane| lane.rows.contains(&at.y))?;
        lane.nodes.first().copied()
    }
}

/// Everything that is needed to draw a part of the timeline.
#[derive(Clone, Copy)]
pub(super) struct Scene<'a> {
    pub(super) snapshot: &'a MaskedSnapshot,
    pub(super) styles: Styles<'a>,
    pub(super) chart: &'a KeyChart,
    pub(super) layout: &'a RibbonsLayout,
    /// Nothing after this position is drawn.
    pub(super) end: RunPosition,
}

impl Scene<'_> {
    /// Returns true if `at` lies in the part of the run that is drawn.
    pub(super) fn shows(&self, at: RunPosition) -> bool {
        self.has_happened(at) && at.time >= self.layout.axis.start()
    }

    /// Returns how many marks can be drawn before they become too dense to read.
    pub(super) fn capacity(&self) -> usize {
        const COLUMNS_FOR_EACH: u16 = 3;
        const MIN_CAPACITY: u16 = 8;
        let columns = self.layout.axis.width();
        usize::from((columns / COLUMNS_FOR_EACH).max(MIN_CAPACITY))
    }

    pub(super) fn has_happened(&self, at: RunPosition) -> bool {
        at.step <= self.end.step
    }

    /// Returns true for what happens after the playhead.
    pub(super) fn is_faded(&self, at: RunPosition) -> bool {
        at.step > self.snapshot.shown_position().step
    }
}
