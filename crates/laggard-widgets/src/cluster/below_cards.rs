//! The layers below a row of cards, from the top:
//!
//! ```text
//! │    │        │    │┃│    │        │    │   the quorum of a read, or else the wires' first row
//! │    ╰─ 2 ms ─╯    │┃│    ╰─ 2 ms ─╯    │   wires
//! │log #1   log #1   │┃│log #1   log #1   │   the logs, or the sums of a counter
//! ╰────────┬─────────╯┃╰────────┬─────────╯   the end of the zones' boxes
//!          ╰─ 90 ms ─ ┃ ────────╯             the trunk between the zones
//! 1 link cut: ams × ber                       links that have no wire of their own
//!       available     ┃  NO WRITES            the sides
//! ▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒ STALE ▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒   a verdict that is too large for its card
//! ```
//!
//! Each layer has rows of its own. A layer that does not get enough of them is left out. A fork takes
//! the place of the wires and the trunk, unless there is room for all three.

use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Rect},
    widgets::Widget,
};

use super::{
    banner::LETTERED_HEIGHT,
    counter_sums::CounterSums,
    fork::Fork,
    logs::ReplicaLogs,
    network::{
        arcs::{Arcs, Stop},
        links::Link,
        wire::Wire,
    },
    placement::Placement,
    remarks::link_remarks,
    scene::Scene,
};
use crate::{
    drawn::Statement,
    spacing::{RowBudget, row_if, split_top},
};

/// A row for the stems and a row for one lane, on which chips do not touch the cards.
const MIN_WIRE_HEIGHT: u16 = 2;
/// From this height on, the row of the sides stays free without a partition, so that a partition
/// does not move the wires.
const MIN_HEIGHT_WITH_SPARE_ROW: u16 = 5;
/// From this height on, there is room for a fork below the wires.
const MIN_HEIGHT_FOR_WIRES_AND_FORK: u16 = 9;

/// What the layers are drawn for.
#[derive(Clone, Copy)]
pub(super) struct Above<'a> {
    pub(super) scene: &'a Scene<'a>,
    pub(super) cards: &'a [Placement],
    /// The boxes of the zones. The list is empty if none are drawn.
    pub(super) zones: &'a [Stop],
    pub(super) links: &'a [Link],
    /// True if the first row has the banner of a quorum.
    pub(super) has_quorum: bool,
    /// True if the newest verdict has no room for block letters on its card.
    pub(super) wants_verdict: bool,
}

/// The area of each layer that has no wires. It is empty if the layer is left out.
#[derive(Debug, Clone, Copy)]
pub(super) struct Layers {
    pub(super) details: Rect,
    pub(super) box_end: Rect,
    pub(super) fork: Rect,
    pub(super) remarks: Rect,
    pub(super) sides: Rect,
    pub(super) verdict: Rect,
}

pub(super) struct BelowCards<'a> {
    pub(super) layers: Layers,
    pub(super) wires: Vec<Wire<'a>>,
    /// The forms of the line about the links that have no wire of their own.
    pub(super) remarks: Vec<Statement>,
    details: Option<Details<'a>>,
}

/// What stands below the wires, for each card.
enum Details<'a> {
    Logs(ReplicaLogs<'a>),
    Sums(CounterSums<'a>),
}

impl<'a> BelowCards<'a> {
    /// Divides the rows of `area` among the layers.
    pub(super) fn new(above: Above<'a>, area: Rect) -> Self {
        let plain = Self::arrange(above, area, 0);
        if plain.remarks.is_empty() || !plain.layers.remarks.is_empty() {
            return plain;
        }
        Self::arrange(above, area, 1)
    }

    fn arrange(above: Above<'a>, area: Rect, remark_rows: u16) -> Self {
        let scene = above.scene;
        let mut budget = RowBudget { left: area.height };
        let box_end = budget.take(row_if(!above.zones.is_empty()));
        let sides = budget.take(row_if(scene.has_walls()));
        let mut remarks = budget.take(remark_rows);
        let read = budget.take(row_if(above.has_quorum));
        let verdict_rows = LETTERED_HEIGHT * row_if(above.wants_verdict);
        // The blank row keeps the fork's chips from the cards or the wires.
        let has_room_for_both = area.height >= MIN_HEIGHT_FOR_WIRES_AND_FORK + verdict_rows;
        let fork_gap = row_if(read + box_end == 0 || has_room_for_both);
        let mut fork = budget.take((fork_gap + Fork::MIN_HEIGHT) * row_if(wants_fork(scene)));
        let fork_rows = scene.fork.as_ref().map_or(0, Fork::least_height);
        if fork > 0 {
            fork += budget.take_up_to(fork_gap + fork_rows - fork);
        }
        let has_wires = fork == 0 || has_room_for_both;

        let mut trunk = budget.take(row_if(has_wires && above.zones.len() > 1));
        let most_lanes = (read + budget.left).saturating_sub(1).max(1);
        let inside = Arcs::of_cards(above.links, above.cards, above.zones, most_lanes);
        let wants_wires = has_wires && inside.lanes() > 0;
        let mut wires = read + budget.take((MIN_WIRE_HEIGHT - read) * row_if(wants_wires));
        // Without wires, a blank row keeps the chips of the details from the cards.
        let mut detail_gap = row_if(wires == 0);
        let details = if fork == 0 {
            Details::of(above, budget.left.saturating_sub(detail_gap))
        } else {
            None
        };
        detail_gap = budget.take(detail_gap * row_if(details.is_some()));
        let mut detail_rows = budget.take_up_to(details.as_ref().map_or(0, Details::least_height));
        // The remarks cover the links without an arc, so the trunk can give its row to the verdict.
        if remarks > 0 && budget.left + trunk == verdict_rows {
            budget.left += trunk;
            trunk = 0;
        }
        let verdict = budget.take(verdict_rows);
        // The details get a second row before the wires get a second lane.
        let most_details = details.as_ref().map_or(0, Details::height);
        detail_rows += budget.take(row_if(detail_rows == 1 && most_details > 1));
        if sides + remarks + fork + verdict == 0
            && details.is_none()
            && area.height >= MIN_HEIGHT_WITH_SPARE_ROW
        {
            remarks = budget.take(1);
        }

        let lanes = if wires >= MIN_WIRE_HEIGHT {
            wires - 1 + budget.left
        } else {
            0
        };
        let arcs = Arcs::of_cards(above.links, above.cards, above.zones, lanes);
        if arcs.lanes() > 0 {
            wires += budget.take(arcs.lanes() + 1 - wires);
        }
        let trunk_lanes = if trunk > 0 { trunk + budget.left } else { 0 };
        let trunks = Arcs::of_zones(above.links, above.zones, &arcs, trunk_lanes);
        trunk += budget.take(trunks.lanes().saturating_sub(trunk));
        detail_rows += budget.take_up_to(most_details.saturating_sub(detail_rows));
        if fork > 0 {
            fork += budget.take_up_to(fork_gap + Fork::HEIGHT.max(fork_rows + 1) - fork);
        }
        // The rows that remain become space: above the details, and between the lanes.
        detail_gap += budget.take(row_if(detail_rows > 0 && box_end + detail_gap == 0));
        trunk += budget.take(trunks.height(trunk + budget.left).saturating_sub(trunk));
        wires += budget.take(arcs.height(wires + budget.left).saturating_sub(wires));

        let mut rest = area;
        let mut next = |rows| {
            let layer;
            [layer, rest] = split_top(rest, rows);
            layer
        };
        let [wires, _, details_area, box_end, trunk] =
            [wires, detail_gap, detail_rows, box_end, trunk].map(&mut next);
        let [_, fork] = split_top(next(fork), fork_gap);
        let [_, remarks, sides, verdict] = [budget.left, remarks, sides, verdict].map(next);
        let mut all_wires = arcs.wires(wires);
        all_wires.extend(trunks.wires(trunk));
        // Without any wires, no latency is shown, so an unusual one needs no remark.
        let is_listed = |link: &&Link| {
            !arcs.has_own_arc(link) && (!all_wires.is_empty() || link.needs_own_line())
        };
        let remark_forms = link_remarks(scene, above.cards, above.links.iter().filter(is_listed));
        Self {
            layers: Layers {
                details: details_area,
                box_end,
                fork,
                remarks,
                sides,
                verdict,
            },
            wires: all_wires,
            remarks: remark_forms,
            details,
        }
    }

    /// Draws the logs or the sums, and the fork.
    pub(super) fn draw_details(&mut self, scene: &Scene<'_>, buffer: &mut Buffer) {
        match self.details.take() {
            Some(Details::Logs(logs)) => logs.render(self.layers.details, buffer),
            Some(Details::Sums(sums)) => sums.render(self.layers.details, buffer),
            None => {}
        }
        if let Some(fork) = &scene.fork {
            let area = self.layers.fork;
            let width = Constraint::Length(fork.width(area));
            fork.render(area.centered_horizontally(width), buffer);
        }
    }
}

/// Returns true if there is a fork, and the user is not changing a link, for which the wires stay.
pub(super) fn wants_fork(scene: &Scene<'_>) -> bool {
    scene.fork.is_some() && scene.picked_link.is_none()
}

impl<'a> Details<'a> {
    /// Returns the details, if they fit into `rows`.
    fn of(above: Above<'a>, rows: u16) -> Option<Self> {
        if let Some(logs) = above.scene.logs(above.cards) {
            return (rows > 0 && logs.height() > 0).then_some(Self::Logs(logs));
        }
        let sums = CounterSums::new(above.scene, above.cards)?;
        (1..=rows)
            .contains(&sums.least_height())
            .then_some(Self::Sums(sums))
    }

    fn least_height(&self) -> u16 {
        match self {
            Self::Logs(_) => 1,
            Self::Sums(sums) => sums.least_height(),
        }
    }

    fn height(&self) -> u16 {
        match self {
            Self::Logs(logs) => logs.height(),
            Self::Sums(sums) => sums.height(),
        }
    }
}
