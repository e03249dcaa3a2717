//! Gives each replica a client when the traffic begins.

use laggard_live::{Snapshot, traffic_values};
use laggard_run::CommandSource;
use laggard_sim::{
    ClientId, KeyId, NodeId, Simulation,
    action::{ClientSpec, Command, Traffic, TrafficLevel},
    protocol::RoleKind,
};

use crate::tui::{
    client_names::free_names,
    keys::{TABLE, main_key},
};

/// In a larger cluster, only this many replicas get a client.
const MAX_HOMES: usize = 25;
/// In a run with more keys than this, the traffic uses only those on the screen.
const MAX_KEYS: usize = 4;

/// Returns the commands that carry out the change of a setting. Only traffic needs more than one.
pub(crate) fn with_clients(change: &Command, snapshot: &Snapshot) -> Vec<Command> {
    let level = match change {
        Command::Traffic(traffic) if traffic.level != TrafficLevel::Off => traffic.level,
        _ => return vec![change.clone()],
    };
    // The clients of phones and of HTTP speak for themselves.
    let mut guests = Vec::new();
    for logged in snapshot.run.log() {
        if let Command::Join(client) = &logged.command
            && is_remote(&logged.cause)
        {
            guests.push(&*client.name);
        }
    }
    let mut keys = vec![snapshot.focus];
    keys.extend(
        snapshot
            .shown_keys()
            .into_iter()
            .filter(|key| *key != snapshot.focus),
    );
    start(level, keys, &guests, snapshot.run.simulation())
}

/// Returns true for a request over HTTP, whose source is named like no key of the screen.
fn is_remote(source: &CommandSource) -> bool {
    match source {
        CommandSource::Key(name) => TABLE.iter().all(|entry| main_key(entry.action) != **name),
        CommandSource::Script(_) | CommandSource::Program => false,
    }
}

/// Returns the commands that give a `new` run the traffic of the present one.
pub(super) fn carry_over(snapshot: &Snapshot, new: &Simulation) -> Vec<Command> {
    match snapshot.run.simulation().traffic() {
        Some(traffic) => start(traffic.level, vec![new.scenario().focus], &[], new),
        None => Vec::new(),
    }
}

/// Returns the commands that give each replica a client, and then start the traffic. Its values suit
/// the first of `keys`.
fn start(
    level: TrafficLevel,
    mut keys: Vec<KeyId>,
    guests: &[&str],
    simulation: &Simulation,
) -> Vec<Command> {
    let view = simulation.view();
    let is_arbiter = |node: NodeId| {
        view.replicas[node.index()]
            .role
            .is_some_and(|role| role.kind == RoleKind::Arbiter)
    };
    let mut homes: Vec<NodeId> = simulation
        .node_ids()
        .filter(|node| !simulation.topology().has_left(*node) && !is_arbiter(*node))
        .collect();
    homes = homes
        .iter()
        .copied()
        .step_by(homes.len().div_ceil(MAX_HOMES).max(1))
        .collect();
    let mut clients = Vec::new();
    for (id, client) in view.active_clients() {
        if client.has_home && !simulation.is_keyboard(id) && !guests.contains(&&*client.name) {
            clients.push(id);
            homes.retain(|home| *home != client.node);
        }
    }

    let mut commands = Vec::new();
    for (home, name) in homes.into_iter().zip(free_names(simulation)) {
        clients.push(ClientId::at(simulation.clients().len() + commands.len()));
        commands.push(Command::Join(ClientSpec::new(&name, home)));
    }
    let values = traffic_values(simulation.scenario(), keys[0]);
    if simulation.keys().len() <= MAX_KEYS {
        keys.clear();
    }
    let traffic = Traffic {
        level,
        clients,
        keys,
        values,
    };
    commands.push(Command::Traffic(traffic.into()));
    commands
}
