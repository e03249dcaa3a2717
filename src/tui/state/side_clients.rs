//! Keeps clients on their sides of a partition, and gives each side a client.
//!
//! A client that wrote on both sides would replace its own write, and no write would be lost.

use std::iter::once;

use laggard_live::Snapshot;
use laggard_sim::{
    ClientId, NodeId,
    action::{ClientChange, ClientOperation, ClientSpec, Command},
};

use crate::tui::client_names::free_names;

/// Returns true if the keys keep clients on their sides.
///
/// They do not in a preset without clients, where the user counts as a separate client at each
/// replica. Nor do they in an attempt at a goal, where a client that joins would cost an action.
pub(super) fn keeps_clients_on_sides(snapshot: &Snapshot) -> bool {
    !snapshot.scenario.has_no_clients() && snapshot.goal_attempt.is_none()
}

/// Returns true if `client` can use `node` without crossing a wall.
pub(super) fn is_on_side_of(client: ClientId, node: NodeId, snapshot: &Snapshot) -> bool {
    snapshot.view.sides.len() < 2
        || snapshot
            .replica_of_client(client)
            .is_some_and(|place| snapshot.share_side(place, node))
}

/// Returns a client on the side of `node`. One that waits for no answer comes first, and then one
/// that is at `node` itself.
pub(super) fn client_on_side_of(node: NodeId, snapshot: &Snapshot) -> Option<ClientId> {
    let simulation = snapshot.run.simulation();
    let clients = snapshot.view.active_clients().map(|(client, _)| client);
    clients
        .filter(|client| is_on_side_of(*client, node, snapshot))
        .min_by_key(|client| {
            let is_elsewhere = snapshot.replica_of_client(*client) != Some(node);
            (simulation.is_waiting(*client), is_elsewhere)
        })
}

/// Returns the commands that submit `operation`. A client without a home replica reaches every side
/// of a partition, so it first gets one if its request could otherwise cross to another side.
pub(super) fn submit_from_home(operation: ClientOperation, snapshot: &Snapshot) -> Vec<Command> {
    let settle = new_home(&operation, snapshot).map(|home| Command::SetClient {
        client: operation.client,
        change: ClientChange {
            node: Some(home),
            ..ClientChange::default()
        },
    });
    settle
        .into_iter()
        .chain([Command::Submit(operation)])
        .collect()
}

/// Returns the home that keeps the client of `operation` on its side, or `None` if it needs no new
/// one.
fn new_home(operation: &ClientOperation, snapshot: &Snapshot) -> Option<NodeId> {
    // A goal decides where its clients are.
    if snapshot.walls().next().is_none() || snapshot.goal_attempt.is_some() {
        return None;
    }
    let client = snapshot.view.clients.get(operation.client.index())?;
    if let Some(named) = operation.node {
        // The request goes to another replica only for a session guarantee, or after a miss.
        let may_move_on = !client.policy.guarantees.is_empty() || client.policy.on_miss.is_some();
        return (may_move_on && !client.has_home).then_some(named);
    }
    let shown = snapshot.replica_of_client(operation.client)?;
    (!client.has_home || snapshot.has_wall(client.node, shown)).then_some(shown)
}

/// Returns the commands that add a client to each of `sides` that has none. It joins at `selected`
/// if that replica is on its side.
pub(super) fn clients_for_empty_sides(
    sides: &[Vec<NodeId>],
    selected: NodeId,
    snapshot: &Snapshot,
) -> Vec<Command> {
    if !keeps_clients_on_sides(snapshot) {
        return Vec::new();
    }
    let clients = snapshot.view.active_clients();
    let places: Vec<NodeId> = clients
        .filter_map(|(client, _)| snapshot.replica_of_client(client))
        .collect();
    let empty_sides = sides
        .iter()
        .filter(|side| !side.iter().any(|node| places.contains(node)));
    let homes = empty_sides.filter_map(|side| {
        let mut candidates = once(&selected).chain(side);
        candidates.find(|node| side.contains(node)).copied()
    });
    homes
        .zip(free_names(snapshot.run.simulation()))
        .map(|(home, name)| Command::Join(ClientSpec::new(&name, home)))
        .collect()
}

/// Returns a client that could join at `home`.
pub(crate) fn new_client(home: NodeId, snapshot: &Snapshot) -> ClientSpec {
    let name = free_names(snapshot.run.simulation())
        .next()
        .unwrap_or_default();
    ClientSpec::new(&name, home)
}
