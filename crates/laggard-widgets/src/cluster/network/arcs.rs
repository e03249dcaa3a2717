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
//! Ordinary links between the boxes of two zones share an arc from box to box, the *trunk*.

use std::cmp::Reverse;

use laggard_explain::sentences::LatencyRange;
use laggard_sim::{NodeId, SharedSort};
use laggard_support::text_layout::cells;
use ratatui::layout::{Position, Rect};

use super::{
    links::{Distinction, Link, LinkState, Purpose},
    route::Route,
    wire::Wire,
};
use crate::cluster::{canvas::middle, placement::Placement};

/// With more cards than this, an arc for each pair would be a tangle.
const MAX_CARDS_WITH_OWN_ARCS: usize = 3;
/// More cuts than this are easier to read as a list.
const MAX_DRAWN_CUTS: usize = 3;
/// The largest number of rows from one lane to the next.
const MAX_LANE_PITCH: u16 = 4;

/// A card or the box of a zone, at which arcs end.
#[derive(Debug, Clone)]
pub(crate) struct Stop {
    pub(crate) nodes: Vec<NodeId>,
    pub(crate) area: Rect,
}

pub(crate) struct Arcs<'a> {
    /// The stops, from left to right.
    stops: Vec<Stop>,
    /// The arcs, from the top.
    arcs: Vec<Arc<'a>>,
}

#[derive(Clone)]
struct Arc<'a> {
    links: Vec<&'a Link>,
    /// The index of each stop at which the arc has a stem, in order.
    stems: Vec<usize>,
    lane: u16,
}

/// Where an arc goes from one of its stems, with its lane.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum StemOrder {
    ToLeft(u16),
    Through,
    ToRight(Reverse<u16>),
}

impl Arc<'_> {
    /// Returns the index of the leftmost stop that the arc meets.
    fn left(&self) -> usize {
        self.stems[0]
    }

    /// Returns the index of the rightmost stop that the arc meets.
    fn right(&self) -> usize {
        self.stems[self.stems.len() - 1]
    }

    /// Returns the key that sorts the stems of the stop at `index` from left to right.
    fn stem_order(&self, index: usize) -> StemOrder {
        if self.right() == index {
            StemOrder::ToLeft(self.lane)
        } else if self.left() == index {
            StemOrder::ToRight(Reverse(self.lane))
        } else {
            StemOrder::Through
        }
    }

    fn overlaps(&self, other: &Self) -> bool {
        self.left() < other.right() && other.left() < self.right()
    }
}

impl<'a> Arcs<'a> {
    /// Arranges the arcs from card to card that fit into `lanes`. They leave the ordinary links
    /// between the boxes of `zones` to the trunk.
    pub(crate) fn of_cards(
        links: &'a [Link],
        cards: &[Placement],
        zones: &[Stop],
        lanes: u16,
    ) -> Self {
        let stop = |card: &Placement| Stop {
            nodes: vec![card.node],
            area: card.area,
        };
        let stops: Vec<Stop> = cards.iter().map(stop).collect();
        let wanted = wanted_among(links.iter());
        let are_peers = wanted.iter().all(|link| link.purpose == Purpose::Peers);
        if cards.len() <= MAX_CARDS_WITH_OWN_ARCS && are_peers && zones.is_empty() {
            let separate = Self::of_groups(wanted.iter().map(|link| vec![*link]).collect(), &stops);
            if separate.lanes() <= lanes {
                return separate;
            }
        }

        // A cut link never shares an arc, because its mark would seem to cut the others too.
        let shared = wanted
            .iter()
            .filter(|link| !link.is_cut() && !crosses(link, zones));
        let mut groups = grouped(shared.copied(), share_arc);
        groups.shared_sort_by_key(|group| group[0].source().is_none());
        while Self::of_groups(groups.clone(), &stops).lanes() > lanes {
            groups.pop();
        }

        let mut special = wanted;
        special.retain(|link| link.needs_own_line() || link.is_unusual());
        special.shared_sort_by_key(|link| {
            (!link.is_picked, !link.is_cut(), Reverse(link.distinction))
        });
        let arcs = Self::with_own_arcs(groups.clone(), &special, &stops, lanes);
        if special
            .iter()
            .all(|link| !link.is_cut() || arcs.has_own_arc(link))
            && links.iter().filter(|link| link.is_cut()).count() <= MAX_DRAWN_CUTS
        {
            return arcs;
        }
        // Some of the cuts would be taken for all of them, so they are only listed.
        special.retain(|link| link.is_picked || !link.is_cut());
        Self::with_own_arcs(groups, &special, &stops, lanes)
    }

    /// Makes an arc of each group, and one for each of the `special` links that fits into `lanes`.
    fn with_own_arcs(
        mut groups: Vec<Vec<&'a Link>>,
        special: &[&'a Link],
        stops: &[Stop],
        lanes: u16,
    ) -> Self {
        for &link in special {
            let mut trial = groups.clone();
            for group in &mut trial {
                group.retain(|other| other.ends != link.ends);
            }
            trial.retain(|group| !group.is_empty());
            trial.push(vec![link]);
            if Self::of_groups(trial.clone(), stops).lanes() <= lanes {
                groups = trial;
            }
        }
        Self::of_groups(groups, stops)
    }

    /// Arranges the trunk for the links that have no arc `inside` the boxes: an arc for each pair of
    /// zones, or one for all if those do not fit into `lanes`.
    pub(crate) fn of_zones(links: &'a [Link], zones: &[Stop], inside: &Self, lanes: u16) -> Self {
        let is_on_trunk =
            |link: &&Link| crosses(link, zones) && !link.is_cut() && !inside.has_own_arc(link);
        let wanted = wanted_among(links.iter().filter(is_on_trunk));
        let boxes_of = |link: &Link| link.ends.map(|node| stop_of(zones, node));
        let join_same_boxes = |one: &Link, other: &Link| {
            let [from, to] = boxes_of(other);
            [[from, to], [to, from]].contains(&boxes_of(one))
        };
        let by_pair = grouped(wanted.iter().copied(), join_same_boxes);
        let arrangements = [by_pair, grouped(wanted.into_iter(), |_, _| true)];
        let mut arrangements = arrangements
            .into_iter()
            .map(|groups| Self::of_groups(groups, zones));
        let fitting = arrangements.find(|arcs| arcs.lanes() <= lanes);
        fitting.unwrap_or_else(|| Self::of_groups(Vec::new(), zones))
    }

    /// Makes an arc of each group. Shared arcs come first and then the shorter ones, and each lies
    /// below all earlier ones that it overlaps.
    fn of_groups(groups: Vec<Vec<&'a Link>>, stops: &[Stop]) -> Self {
        let mut arcs = Vec::new();
        for links in groups {
            let ends = links.iter().flat_map(|link| link.ends);
            let mut stems: Vec<usize> = ends.filter_map(|node| stop_of(stops, node)).collect();
            stems.sort_unstable();
            stems.dedup();
            arcs.push(Arc {
                links,
                stems,
                lane: 0,
            });
        }
        arcs.shared_sort_by_key(|arc| (arc.links.len() == 1, arc.right() - arc.left()));
        for index in 0..arcs.len() {
            let (earlier, rest) = arcs.split_at_mut(index);
            let above = earlier.iter().filter(|other| other.overlaps(&rest[0]));
            rest[0].lane = above.map(|other| other.lane + 1).max().unwrap_or(0);
        }
        Self {
            stops: stops.to_vec(),
            arcs,
        }
    }

    /// Returns true if `link` has an arc that it shares with no other link.
    pub(crate) fn has_own_arc(&self, link: &Link) -> bool {
        let is_own = |arc: &Arc<'_>| matches!(arc.links[..], [only] if only.ends == link.ends);
        self.arcs.iter().any(is_own)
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

    /// Returns the wires in an area that begins directly below the stops.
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

    /// Returns the column at which an arc meets the stop of `node`. Arcs to the left have their stems on the
    /// left, and deeper arcs lie further inside, so that stems cross as few lanes as possible.
    fn port(&self, arc: usize, node: NodeId) -> u16 {
        let Some(index) = stop_of(&self.stops, node) else {
            return 0;
        };

        let mut stems: Vec<usize> = (0..self.arcs.len())
            .filter(|other| self.arcs[*other].stems.contains(&index))
            .collect();
        stems.shared_sort_by_key(|other| self.arcs[*other].stem_order(index));
        let rank = cells(stems.iter().position(|other| *other == arc).unwrap_or(0));
        let gaps = cells(stems.len().saturating_sub(1));
        let stop = self.stops[index].area;
        let spacing = (stop.width / (gaps + 4)).clamp(1, 6);
        middle(stop).saturating_sub(gaps * spacing / 2) + rank * spacing
    }
}

/// Returns the index of the stop that has `node`.
fn stop_of(stops: &[Stop], node: NodeId) -> Option<usize> {
    stops.iter().position(|stop| stop.nodes.contains(&node))
}

/// Returns true if a link leads from one box of `zones` to another.
fn crosses(link: &Link, zones: &[Stop]) -> bool {
    let [one, other] = link.ends.map(|node| stop_of(zones, node));
    one != other
}

/// Puts each link into the first group with whose first link it may `share` an arc.
fn grouped<'a>(
    links: impl Iterator<Item = &'a Link>,
    share: impl Fn(&Link, &Link) -> bool,
) -> Vec<Vec<&'a Link>> {
    let mut groups: Vec<Vec<&Link>> = Vec::new();
    for link in links {
        match groups.iter_mut().find(|group| share(group[0], link)) {
            Some(group) => group.push(link),
            None => groups.push(vec![link]),
        }
    }
    groups
}

/// Returns the links that are worth drawing.
fn wanted_among<'a>(links: impl Iterator<Item = &'a Link> + Clone) -> Vec<&'a Link> {
    let wanted: Vec<&Link> = links.clone().filter(|link| is_wanted(link)).collect();
    if wanted.is_empty() {
        // Nobody follows anybody, as during an election, but the network is still there.
        return links.collect();
    }
    wanted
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
    let order = |wire: &&mut Wire<'_>| {
        let link = wire.link;
        (
            !link.is_picked,
            link.state != LinkState::Open,
            wire.route.track.len(),
        )
    };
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
