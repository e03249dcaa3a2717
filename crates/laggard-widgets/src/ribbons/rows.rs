//! The rows of the ribbons: their order, their thickness and the room between them.

use std::ops::Range;

use laggard_sim::{CacheId, NodeId};
use laggard_support::text_layout::cells;
use laggard_view::chart::KeyChart;

/// Three rows between two ribbons hold a partition and a mark on each side.
const FULL_GAP: u16 = 3;
const MAX_GAP: u16 = 5;
const MAX_THICKNESS: u16 = 3;

/// One ribbon. It stands for several replicas if there are more replicas than rows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lane {
    /// The replicas that the ribbon stands for.
    pub nodes: Vec<NodeId>,
    /// The rows of the screen that the ribbon covers.
    pub rows: Range<u16>,
}

impl Lane {
    pub(super) fn is_cache(&self) -> bool {
        self.cache().is_some()
    }

    /// Returns the cache that the ribbon stands for, if it is not a ribbon of replicas.
    pub(super) fn cache(&self) -> Option<CacheId> {
        KeyChart::cache_at(*self.nodes.first()?)
    }
}

/// The vertical layout of the ribbons.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rows {
    /// The ribbons, from top to bottom.
    pub lanes: Vec<Lane>,
    /// The number of free rows between two ribbons.
    pub gap: u16,
    /// The rows of all ribbons, with their marks.
    pub(super) all: Range<u16>,
}

impl Rows {
    /// Arranges `nodes` from the top of `room`, which must not be empty. A ribbon tries to have a row for
    /// each of its `siblings`.
    pub(super) fn new(nodes: &[NodeId], siblings: usize, room: Range<u16>) -> Self {
        let height = room.end - room.start;
        // If replicas must share ribbons, one row is kept for the note that explains this.
        let group_size = if nodes.len() <= usize::from(height) {
            1
        } else {
            nodes.len().div_ceil(usize::from(height - 1).max(1))
        };
        let groups = nodes.chunks(group_size);
        let count = cells(groups.len());
        let fits = |gap: u16, thickness: u16| {
            let gaps = usize::from(count.saturating_sub(1)) * usize::from(gap);
            1 + usize::from(count) * usize::from(thickness) + gaps <= usize::from(height)
        };

        // Spare rows first widen the gaps, then thicken the ribbons, then widen the gaps again.
        let mut gap = 0;
        let mut thickness = (1..=cells(siblings).min(MAX_THICKNESS))
            .rfind(|rows| fits(1, *rows))
            .unwrap_or(1);
        while group_size == 1 && gap < FULL_GAP && fits(gap + 1, thickness) {
            gap += 1;
        }
        while gap == FULL_GAP && thickness < MAX_THICKNESS && fits(gap, thickness + 1) {
            thickness += 1;
        }
        while thickness == MAX_THICKNESS && gap < MAX_GAP && fits(gap + 1, thickness) {
            gap += 1;
        }

        let mut top = room.start;
        if count < height {
            top += 1;
        }
        let mut lanes = Vec::new();
        let mut bottom = top;
        for group in groups {
            bottom = top + thickness;
            lanes.push(Lane {
                nodes: group.to_vec(),
                rows: top..bottom,
            });
            top = bottom.saturating_add(gap);
        }
        if gap > 0 && bottom < room.end {
            bottom += 1;
        }
        Self {
            lanes,
            gap,
            all: room.start..bottom,
        }
    }

    /// If the ribbons have no gaps, opens one wherever `has_wall` holds for two neighbours, as long as
    /// they end by the row `limit`.
    pub(super) fn open_for_walls(&mut self, limit: u16, has_wall: impl Fn(NodeId, NodeId) -> bool) {
        if self.gap > 0 || self.lanes.iter().any(|lane| lane.nodes.len() > 1) {
            return;
        }
        for lower in 1..self.lanes.len() {
            let upper = &self.lanes[lower - 1];
            if self.all.end < limit
                && !upper.is_cache()
                && has_wall(upper.nodes[0], self.lanes[lower].nodes[0])
            {
                for lane in &mut self.lanes[lower..] {
                    lane.rows = lane.rows.start + 1..lane.rows.end + 1;
                }
                self.all.end += 1;
            }
        }
    }

    /// Returns the rows in which this many ribbons have room for all their marks and walls.
    pub(super) fn full_height(ribbons: usize) -> usize {
        1 + ribbons + ribbons.saturating_sub(1) * usize::from(FULL_GAP)
    }

    /// Returns the index of the lane that shows a replica.
    pub(super) fn lane_of(&self, node: NodeId) -> Option<usize> {
        self.lanes
            .iter()
            .position(|lane| lane.nodes.contains(&node))
    }

    /// Returns the row of a partition between the lane `upper` and the next one.
    pub(super) fn wall_row(&self, upper: usize) -> u16 {
        self.lanes[upper].rows.end + self.gap.saturating_sub(1) / 2
    }

    pub(super) fn is_ribbon(&self, row: u16) -> bool {
        self.lanes.iter().any(|lane| lane.rows.contains(&row))
    }
}
