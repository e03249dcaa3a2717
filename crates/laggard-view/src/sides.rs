//! The sides of a partition, which every view draws.

use laggard_run::{CommandSource, LoggedCommand};
use laggard_sim::{
    ClientId, ClusterView, NodeId, SharedSort,
    action::{Command, Membership, NodeStatus},
    net::{ClientMessage, ClientRoute},
};

/// The name of the key in the log for each command of a phone.
pub const PHONE_SOURCE: &str = "phone";

/// The groups of replicas that no [wall](ClusterView::walls) separates, from left to right. Each is
/// sorted by id. Without a partition there is no group.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Sides(Vec<Vec<NodeId>>);

impl Sides {
    /// Returns the sides of the replicas that have cards. They are sorted by the mean place of those
    /// cards, so that a partition moves few of them, and none if each side already stands together.
    pub fn of(view: &ClusterView) -> Self {
        if view.walls().next().is_none() {
            return Self::default();
        }
        let nodes = (0..view.replicas.len()).map(NodeId::at);
        let present: Vec<NodeId> = nodes.filter(|node| !is_gone(view, *node)).collect();
        let mut sides = view.divide_by_walls(&present);
        if sides.len() < 2 {
            return Self::default();
        }
        let mut places = vec![0; view.replicas.len()];
        for (place, node) in in_usual_order(view, &present).into_iter().enumerate() {
            places[node.index()] = place;
        }
        let scaled_sum = |one: &[NodeId], other: &[NodeId]| {
            one.iter().map(|node| places[node.index()]).sum::<usize>() * other.len()
        };
        sides.shared_sort_by(|one, other| scaled_sum(one, other).cmp(&scaled_sum(other, one)));
        Self(sides)
    }

    /// Returns the replicas of each side.
    pub fn groups(&self) -> &[Vec<NodeId>] {
        &self.0
    }

    /// Returns true if a wall divides the replicas.
    pub fn has_wall(&self) -> bool {
        !self.0.is_empty()
    }

    /// Returns the place of a replica's side, from the left.
    pub fn index_of(&self, node: NodeId) -> Option<usize> {
        let mut sides = self.0.iter();
        sides.position(|side| side.binary_search(&node).is_ok())
    }

    /// Returns true if a wall stands between two replicas.
    pub fn separate(&self, one: NodeId, other: NodeId) -> bool {
        let both = self.index_of(one).zip(self.index_of(other));
        both.is_some_and(|(one, other)| one != other)
    }

    /// Moves the replicas of each side together, and otherwise keeps their order. Those on no side
    /// come last.
    pub fn sort(&self, nodes: &mut [NodeId]) {
        nodes.shared_sort_by_key(|node| self.index_of(*node).unwrap_or(usize::MAX));
    }
}

/// Returns `nodes` as their cards stand without a partition: by zone, and then in ring order.
pub fn in_usual_order(view: &ClusterView, nodes: &[NodeId]) -> Vec<NodeId> {
    let places = ring_places(view);
    let mut order = nodes.to_vec();
    order.shared_sort_by_key(|node| {
        let mut zones = view.zones.iter();
        let zone = zones.position(|zone| *zone == view.zones[node.index()]);
        (zone, places[node.index()])
    });
    order
}

/// Returns the place of each replica's smallest token in the order of the rings. Replicas on no ring
/// come last.
pub fn ring_places(view: &ClusterView) -> Vec<usize> {
    let tokens = view.rings.iter().flat_map(|ring| &ring.tokens);
    let last_place = tokens.clone().count();
    let mut places = vec![last_place; view.replicas.len()];
    for (place, (_, node)) in tokens.enumerate() {
        places[node.index()] = place.min(places[node.index()]);
    }
    places
}

/// Returns true if a replica has left the cluster and does not run.
pub(crate) fn is_gone(view: &ClusterView, node: NodeId) -> bool {
    let replica = view.replica(node);
    replica.membership == Membership::Left && replica.status != NodeStatus::Up
}

/// Returns the replica to which a request has taken its client. A phone stays at its home, because
/// its load balancer names the replica.
pub(crate) fn named_replica(logged: &LoggedCommand) -> Option<NodeId> {
    match (&logged.command, &logged.cause) {
        (_, CommandSource::Key(key)) if **key == *PHONE_SOURCE => None,
        (Command::Submit(request), _) => request.node,
        _ => None,
    }
}

/// Returns the replica beside which `client` stands, after it has `asked` one from `place`. That is
/// the asked one, unless a wall separates them.
pub(crate) fn replica_on_side(
    view: &ClusterView,
    client: ClientId,
    asked: NodeId,
    place: Option<NodeId>,
) -> NodeId {
    let is_reached = |node: &NodeId| {
        let route = ClientRoute {
            client,
            place,
            node: *node,
        };
        let mut walls = view.walls();
        walls.all(|wall| !wall.shape.blocks_client(route, ClientMessage::Request))
    };
    let nodes = (0..view.replicas.len()).map(NodeId::at);
    let mut candidates = [asked].into_iter().chain(place).chain(nodes);
    candidates.find(is_reached).unwrap_or(asked)
}
