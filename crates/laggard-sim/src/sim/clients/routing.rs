//! Chooses the replica that coordinates an operation, by the route of its client.
//!
//! A crashed replica refuses connections, so clients avoid it at once. A partitioned or frozen
//! replica is only silent, so clients keep asking it.

use crate::{
    action::{ClientOperation, NodeStatus, RoutingPolicy, SessionMechanism},
    base::{ClientId, NodeId, RandomPurpose},
    protocol::{EventKind, primary::ReplicaSetMember},
    sim::Simulation,
};

/// Returns the replica for the next operation of `client`.
pub(super) fn choose_replica(simulation: &mut Simulation, client: ClientId) -> NodeId {
    let state = &simulation.clients[client.index()];
    let home = state.node;
    match state.policy.effective_route() {
        RoutingPolicy::Fixed => home,
        RoutingPolicy::Nearest => nearest_up(simulation, home, &[]).unwrap_or(home),
        RoutingPolicy::Sticky => sticky_replica(simulation, client),
        RoutingPolicy::RoundRobin => next_in_turn(simulation, client),
        RoutingPolicy::Random => random_replica(simulation, client).unwrap_or(home),
    }
}

/// Returns a primary instead of `chosen` if only a primary accepts `request`. A client with a fixed
/// route knows no other server, so it keeps `chosen`.
pub(super) fn accepting_replica(
    simulation: &Simulation,
    request: &ClientOperation,
    chosen: NodeId,
) -> NodeId {
    let route = simulation.clients[request.client.index()].policy.route;
    let kind = request.action.kind();
    if route == RoutingPolicy::Fixed || !simulation.only_primary_accepts(kind) {
        return chosen;
    }
    // The chosen replica may know no primary, or one that has been replaced.
    simulation
        .required_primary(chosen, kind)
        .filter(|known| *known == chosen || simulation.is_primary(*known))
        .or_else(|| simulation.primaries().next())
        .unwrap_or(chosen)
}

/// Returns the running replica with the lowest typical latency from `from`, which is `from` itself
/// if that runs. The lower id wins a tie.
pub(super) fn nearest_up(
    simulation: &Simulation,
    from: NodeId,
    excluded: &[NodeId],
) -> Option<NodeId> {
    // `None` sorts before every latency.
    let latency = |node: NodeId| (node != from).then(|| simulation.network.typical(from, node));
    simulation
        .node_ids()
        .filter(|node| accepts_connections(simulation, *node) && !excluded.contains(node))
        .min_by_key(|node| (latency(*node), *node))
}

fn accepts_connections(simulation: &Simulation, node: NodeId) -> bool {
    // A MongoDB driver selects no member that would refuse its reads.
    simulation.status(node) != NodeStatus::Crashed
        && simulation.is_offered_to_clients(node)
        && simulation
            .member(node)
            .is_none_or(ReplicaSetMember::has_usable_data)
}

/// Returns the replica of a sticky session. If that replica is down, the session moves to the
/// nearest running replica.
fn sticky_replica(simulation: &mut Simulation, client: ClientId) -> NodeId {
    let state = &simulation.clients[client.index()];
    let from = state.bound_to;
    if accepts_connections(simulation, from) {
        return from;
    }
    let Some(to) = nearest_up(simulation, state.node, &[]) else {
        return from;
    };

    let state = &mut simulation.clients[client.index()];
    state.bound_to = to;
    if state.policy.mechanism == SessionMechanism::Sticky {
        // The server that remembered the session is gone.
        state.session.clear_tokens();
    }
    simulation.record(EventKind::SessionMoved { client, from, to });
    to
}

/// Returns the next running replica in round-robin order. If no replica is running, returns the
/// replica whose turn it is.
fn next_in_turn(simulation: &mut Simulation, client: ClientId) -> NodeId {
    let count = simulation.nodes.len();
    let state = &simulation.clients[client.index()];
    let turn = state.routing_turn;
    let first = state.node.index() + usize::try_from(turn).unwrap_or(0);
    let node_after = |skipped: usize| NodeId::at((first + skipped) % count);
    let skipped = (0..count)
        .find(|skipped| accepts_connections(simulation, node_after(*skipped)))
        .unwrap_or(0);

    // Skipped replicas lose their turn.
    simulation.clients[client.index()].routing_turn = (turn + 1 + skipped as u64) % count as u64;
    node_after(skipped)
}

/// Returns a random running replica, or `None` if all are down.
fn random_replica(simulation: &mut Simulation, client: ClientId) -> Option<NodeId> {
    let state = &mut simulation.clients[client.index()];
    let identity = [u64::from(client.0), state.routing_turn];
    state.routing_turn += 1;

    let mut stream = simulation.seed.stream(RandomPurpose::Routing, identity);
    let up: Vec<NodeId> = simulation
        .node_ids()
        .filter(|node| accepts_connections(simulation, *node))
        .collect();
    up.get(stream.index(up.len())).copied()
}
