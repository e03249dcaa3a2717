//! Gives the links of a row of cards their routes, as arcs below the cards.
//!
//! ```text
//!    │  │        │  │        │  │         │        ▲           ▲
//!    │  ╰─ 2 s ──╯  ╰─ 2 s ──╯  │         ╰─ 1 ms ─┴───────────╯
//!    ╰─────────── 3 s ──────────╯
//! ```
//!
//! Each arc runs in a row, its *lane*. Ordinary links with the same purpose share one arc: those
//! to the followers of one primary, and those of peers between the same zones. But up to three peers
//! have an arc for each pair. A link that is cut, picked or unusual gets its own arc while there is room.

use laggard_sim::{NodeId, SharedSort};
use laggard_term::paint::cells;
use ratatui::layout::{Position, Rect};

use super::{
    Wire,
    links::{Distinction, Link, LinkState, Purpose},
    route::Route,
};
use crate::{
    cluster::{canvas::middle, placement::Placement},
    latency_range::LatencyRange,
};

/// With more cards than this, an arc for each pair would be a tangle.
const MAX_CARDS_WITH_OWN_ARCS: usize = 3;
/// The largest number of rows from one lane to the next.
const MAX_LANE_PITCH: u16 = 3;

pub(crate) struct Arcs<'a> {
    /// The cards, from left to right.
    cards: &'a [Placement],
    /// The arcs, the shortest first.
    arcs: Vec<Arc<'a>>,
}

#[derive(Clone)]
struct Arc<'a> {
    links: Vec<&'a Link>,
    /// The index of each card at which the arc has a stem, in order.
    stems: Vec<usize>,
    lane: u16,
}

impl Arc<'_> {
    /// Returns the index of the leftmost card that the arc meets.
    fn left(&self) -> usize {
        self.stems[0]
    }

    /// Returns the index of the rightmost card that the arc meets.
    fn right(&self) -> usize {
        self.stems[self.stems.len() - 1]
    }

    /// Returns the key that sorts the stems of the card at `index` from left to right.
    fn stem_order(&self, index: usize) -> (u8, i32) {
        if self.right() == index {
            (0, i32::from(self.lane))
        } else if self.left() == index {
            (2, -i32::from(self.lane))
        } else {
            (1, 0)
        }
    }

    fn overlaps(&self, other: &Self) -> bool {
        self.left() < other.right() && other.left() < self.right()
    }
}

impl<'a> Arcs<'a> {
    /// Arranges as many of `links` as fit into `rows`.
    pub(crate) fn new(links: &'a [Link], cards: &'a [Placement], rows: u16) -> Self {
        let mut wanted: Vec<&Link> = links.iter().filter(|link| is_wanted(link)).collect();
        if wanted.is_empty() {
            // Nobody follows anybody, as during an election, but the network is still there.
            wanted.extend(links);
        }
        let are_peers = wanted.iter().all(|link| link.purpose == Purpose::Peers);
        if cards.len() <= MAX_CARDS_WITH_OWN_ARCS && are_peers {
            let separate = Self::of_groups(wanted.iter().map(|link| vec![*link]).collect(), cards);
            if separate.lanes() <= rows {
                return separate;
            }
        }

        // A cut link never shares an arc, because its mark would seem to cut the others too.
        let mut groups: Vec<Vec<&Link>> = Vec::new();
        for &link in wanted.iter().filter(|link| !link.is_cut()) {
            match groups.iter_mut().find(|group| share_arc(group[0], link)) {
                Some(group) => group.push(link),
                None => groups.push(vec![link]),
            }
        }
        groups.shared_sort_by_key(|group| group[0].source().is_none());
        while Self::of_groups(groups.clone(), cards).lanes() > rows {
            groups.pop();
        }

        let mut special = wanted;
        special.retain(|link| link.needs_own_line() || link.is_unusual());
        special.shared_sort_by_key(|link| (!link.is_picked, !link.is_cut()));
        for link in special {
            let mut trial = groups.clone();
            for group in &mut trial {
                group.retain(|other| other.ends != link.ends);
            }
            trial.retain(|group| !group.is_empty());
            trial.push(vec![link]);
            // Only a fault or the user's choice is worth the row of the stems.
            let room = rows.saturating_sub(u16::from(!link.needs_own_line()));
            if Self::of_groups(trial.clone(), cards).lanes() <= room {
                groups = trial;
            }
        }
        Self::of_groups(groups, cards)
    }

    /// Makes an arc of each group, and puts it below all shorter arcs that it overlaps.
    fn of_groups(groups: Vec<Vec<&'a Link>>, cards: &'a [Placement]) -> Self {
        let mut arcs = Vec::new();
        for links in groups {
            let has_stem = |index: &usize| {
                links
                    .iter()
                    .any(|link| link.ends.contains(&cards[*index].node))
            };
            let stems: Vec<usize> = (0..cards.len()).filter(has_stem).collect();
            arcs.push(Arc {
                links,
                stems,
                lane: 0,
            });
        }
        arcs.shared_sort_by_key(|arc| arc.right() - arc.left());
        for index in 0..arcs.len() {
            let (shorter, rest) = arcs.split_at_mut(index);
            let below = shorter.iter().filter(|other| other.overlaps(&rest[0]));
            rest[0].lane = below.map(|other| other.lane + 1).max().unwrap_or(0);
        }
        Self { cards, arcs }
    }

    pub(crate) fn lanes(&self) -> u16 {
        self.arcs.iter().map(|arc| arc.lane + 1).max().unwrap_or(0)
    }

    /// Returns the rows that the arcs take if up to `room` are free.
    pub(crate) fn height(&self, room: u16) -> u16 {
        let lanes = self.lanes();
        let spread = lanes * (room / lanes.max(1)).min(MAX_LANE_PITCH);
        if lanes == 0 {
            return 0;
        }
        spread.max(lanes + 1).min(room)
    }

    /// Returns the wires in an area that begins directly below the cards.
    pub(crate) fn wires(&self, area: Rect) -> Vec<Wire<'a>> {
        let lanes = self.lanes();
        let pitch = (area.height / lanes.max(1)).max(1);
        let mut wires = Vec::new();
        for (index, arc) in self.arcs.iter().enumerate() {
            let y = area
                .bottom()
                .saturating_sub(1 + (lanes - 1 - arc.lane) * pitch);
            let first = wires.len();
            for &link in &arc.links {
                let [start, end] = link.ends.map(|node| self.port(index, node));
                wires.push(Wire {
                    link,
                    route: Route::arc(Position::new(start, area.y), end, y),
                    latency: None,
                });
            }
            label_shared_line(&mut wires[first..]);
        }
        wires
    }

    /// Returns the column at which an arc meets a card. Arcs to the left have their stems on the
    /// left, and deeper arcs lie further inside, so that stems cross as few lanes as possible.
    fn port(&self, arc: usize, node: NodeId) -> u16 {
        let Some(index) = self.cards.iter().position(|card| card.node == node) else {
            return 0;
        };

        let mut stems: Vec<usize> = (0..self.arcs.len())
            .filter(|other| self.arcs[*other].stems.contains(&index))
            .collect();
        stems.shared_sort_by_key(|other| self.arcs[*other].stem_order(index));
        let rank = cells(stems.iter().position(|other| *other == arc).unwrap_or(0));
        let gaps = cells(stems.len().saturating_sub(1));
        let card = self.cards[index].area;
        let spacing = (card.width / (gaps + 4)).clamp(1, 6);
        middle(card).saturating_sub(gaps * spacing / 2) + rank * spacing
    }
}

fn is_wanted(link: &Link) -> bool {
    let has_visible_traffic = link.has_traffic && link.state != LinkState::Walled;
    link.purpose != Purpose::None
        || link.needs_own_line()
        || has_visible_traffic
        || link.distinction == Distinction::Changed
}

fn share_arc(one: &Link, other: &Link) -> bool {
    match (one.purpose, other.purpose) {
        (Purpose::Keys { source }, Purpose::Keys { source: second }) => {
            let receiver = one.ends.iter().find(|end| **end != source);
            source == second
                || receiver.is_some_and(|end| *end != second && other.ends.contains(end))
        }
        (Purpose::Peers, Purpose::Peers) => one.zones == other.zones,
        _ => one.purpose == other.purpose,
    }
}

/// Gives one of the wires that share a line the label for all. A picked link is labelled itself.
fn label_shared_line(wires: &mut [Wire<'_>]) {
    let latencies = || wires.iter().map(|wire| wire.link.latency);
    let fastest = latencies().map(|range| range.fastest).min();
    let slowest = latencies().map(|range| range.slowest).max();
    let order = |wire: &&mut Wire<'_>| (!wire.link.is_picked, wire.route.track.len());
    let (Some(fastest), Some(slowest), Some(wire)) =
        (fastest, slowest, wires.iter_mut().min_by_key(order))
    else {
        return;
    };
    wire.latency = Some(if wire.link.is_picked {
        wire.link.latency
    } else {
        LatencyRange { fastest, slowest }
    });
}
