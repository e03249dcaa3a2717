//! The links between the replicas that have cards, and what is notable about each.

use laggard_explain::sentences::LatencyRange;
use laggard_sim::{LinkCut, NodeId, Probability, SimDuration, ZoneId, protocol::ReplicaRole};
use laggard_view::MaskedSnapshot;

use crate::cluster::scene::Scene;

/// The connection between two replicas, in both directions.
#[derive(Debug, Clone)]
pub(crate) struct Link {
    /// The lower id comes first.
    pub(crate) ends: [NodeId; 2],
    pub(crate) state: LinkState,
    pub(crate) latency: LatencyRange,
    pub(super) distinction: Distinction,
    pub(super) purpose: Purpose,
    /// The zones of the ends, in order.
    pub(super) zones: [Option<ZoneId>; 2],
    /// The share of messages that the link loses, unless it is zero or the same on all links.
    pub(super) loss: Option<Probability>,
    /// True if the link is slower than most between the same zones.
    pub(super) is_slow: bool,
    pub(crate) is_picked: bool,
    pub(super) has_traffic: bool,
}

/// How far a link's latency and losses set it apart from the others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Distinction {
    Ordinary,
    /// The link is much slower or faster than most, differs by direction, or loses more.
    Unusual,
    /// A command has given the link a latency of its own.
    Changed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LinkState {
    Open,
    /// Only the messages of this end get through.
    OneWay {
        from: NodeId,
    },
    Cut,
    /// A wall stands between the ends, and the link itself is not cut.
    Walled,
}

/// What a link is used for in the normal course of things.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// Both ends send writes to each other.
    Peers,
    /// The other end follows the log of `source`.
    Log { source: NodeId },
    /// The other end copies the old keys of `source`, because the members change.
    Keys { source: NodeId },
    /// No writes use the link, as between two followers of one primary.
    None,
}

impl Link {
    /// Returns the link between each pair of `nodes`.
    pub(crate) fn between_all(scene: &Scene<'_>, nodes: &[NodeId]) -> Vec<Self> {
        let mut links = Vec::new();
        for (index, &one) in nodes.iter().enumerate() {
            for &other in &nodes[..index] {
                links.push(Self::new(scene, [one.min(other), one.max(other)]));
            }
        }
        links.sort_unstable_by_key(|link| link.ends);

        let usual: Vec<SimDuration> = links.iter().map(|link| link.median_among(&links)).collect();
        let is_very_slow = |link: &Self, usual| link.latency.slowest.as_nanos() / 2 > usual;
        let mut with_usual = links.iter().zip(&usual);
        // Beside links that are much slower than most, the fast ones are not what matters.
        let has_slow_links = with_usual.any(|(link, usual)| is_very_slow(link, usual.as_nanos()));
        for (link, SimDuration(usual)) in links.iter_mut().zip(usual) {
            link.is_slow = link.latency.slowest.as_nanos() > usual;
            let is_very_fast = link.latency.fastest.as_nanos() < usual / 2;
            if is_very_slow(link, usual) || (is_very_fast && !has_slow_links) {
                link.distinction = link.distinction.max(Distinction::Unusual);
            }
        }
        links
    }

    /// Returns the median latency of the links between the same zones as this one.
    fn median_among(&self, links: &[Self]) -> SimDuration {
        let alike = links.iter().filter(|link| link.zones == self.zones);
        let mut latencies: Vec<SimDuration> = alike.map(|link| link.latency.slowest).collect();
        latencies.sort_unstable();
        latencies[(latencies.len() - 1) / 2]
    }

    fn new(scene: &Scene<'_>, ends: [NodeId; 2]) -> Self {
        let snapshot = scene.snapshot;
        let network = snapshot.network();
        let [one, other] = ends;
        let there = network.typical(one, other);
        let back = network.typical(other, one);
        let loss = [(one, other), (other, one)]
            .map(|(from, to)| network.profile(from, to).loss)
            .into_iter()
            .find(|loss| !loss.is_never() && snapshot.links().loss.is_none());
        let distinction = if was_changed(snapshot, ends) {
            Distinction::Changed
        } else if there != back || loss.is_some() {
            Distinction::Unusual
        } else {
            Distinction::Ordinary
        };
        let mut zones = ends.map(|node| snapshot.zone_of(node));
        zones.sort_unstable();
        let mut link = Self {
            zones,
            ends,
            state: state(scene, ends),
            latency: LatencyRange {
                fastest: there.min(back),
                slowest: there.max(back),
            },
            distinction,
            purpose: purpose(snapshot, ends),
            loss,
            is_slow: false,
            is_picked: false,
            has_traffic: false,
        };
        link.is_picked = scene
            .picked_link
            .is_some_and(|[from, to]| link.joins(from, to));
        let mut messages = scene.chips.iter().map(|chip| &chip.message);
        link.has_traffic = messages.any(|message| link.joins(message.from, message.to));
        link
    }

    /// Returns true if the link has a label that messages make way for.
    pub(super) fn is_notable(&self) -> bool {
        self.is_picked || self.is_unusual() || matches!(self.purpose, Purpose::Keys { .. })
    }

    /// Returns true if the link must be told apart from the others.
    pub(crate) fn needs_own_line(&self) -> bool {
        self.is_picked || self.is_cut()
    }

    /// Returns true if the link's latency should be stated where it has no wire of its own.
    pub(crate) fn is_worth_listing(&self) -> bool {
        let is_used = self.purpose != Purpose::None || self.distinction == Distinction::Changed;
        self.is_unusual() && is_used && self.state == LinkState::Open && !self.is_picked
    }

    pub(super) fn is_unusual(&self) -> bool {
        self.distinction != Distinction::Ordinary
    }

    pub(super) fn joins(&self, one: NodeId, other: NodeId) -> bool {
        self.ends == [one, other] || self.ends == [other, one]
    }

    /// Returns the end from which data flows, unless it flows both ways or not at all.
    pub(super) fn source(&self) -> Option<NodeId> {
        match self.purpose {
            Purpose::Log { source } | Purpose::Keys { source } => Some(source),
            Purpose::Peers | Purpose::None => None,
        }
    }

    /// Returns true if the link itself is cut, in one direction or in both.
    pub(crate) fn is_cut(&self) -> bool {
        matches!(self.state, LinkState::Cut | LinkState::OneWay { .. })
    }
}

fn state(scene: &Scene<'_>, [one, other]: [NodeId; 2]) -> LinkState {
    match scene.snapshot.link_cut(one, other) {
        LinkCut::Incoming => LinkState::OneWay { from: one },
        LinkCut::Outgoing => LinkState::OneWay { from: other },
        LinkCut::Both => LinkState::Cut,
        LinkCut::Whole if scene.has_wall_between(one, other) => LinkState::Walled,
        LinkCut::Whole => LinkState::Open,
    }
}

fn was_changed(snapshot: &MaskedSnapshot, [one, other]: [NodeId; 2]) -> bool {
    let scenario = &snapshot.scenario;
    let now = snapshot.network();
    snapshot.links().delay.is_none()
        && other.index() < scenario.replicas.len()
        && scenario.network.profile(one, other).delay != now.profile(one, other).delay
}

fn purpose(snapshot: &MaskedSnapshot, [one, other]: [NodeId; 2]) -> Purpose {
    let directions = [(one, other), (other, one)];
    for (source, follower) in directions {
        if snapshot.upstream(follower) == Some(source) {
            return Purpose::Log { source };
        }
    }
    let copies = snapshot
        .transfer()
        .into_iter()
        .flat_map(|transfer| &transfer.streams);
    for copy in copies {
        if directions.contains(&(copy.from, copy.to)) {
            return Purpose::Keys { source: copy.from };
        }
    }

    let settings = snapshot.settings();

    let joins_regions = settings.regions().is_some()
        && is_leader(snapshot, one)
        && is_leader(snapshot, other)
        && snapshot.zone_of(one) != snapshot.zone_of(other);
    if settings.protocol.leader_role().is_none() || joins_regions {
        Purpose::Peers
    } else {
        Purpose::None
    }
}

fn is_leader(snapshot: &MaskedSnapshot, node: NodeId) -> bool {
    let role = snapshot.replica(node).role;
    role.is_some_and(ReplicaRole::is_leader)
}
