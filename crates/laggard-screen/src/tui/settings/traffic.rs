//! Gives each replica a client when the traffic begins.

use laggard_preset::new_clients::{free_names, vacant_homes};
use laggard_run::CommandSource;
use laggard_sim::{
    ClientId, KeyId, Simulation,
    action::{ClientSpec, Command, Traffic, TrafficLevel},
};
use laggard_view::{Snapshot, traffic_values};

use crate::tui::keys::{TABLE, main_key};

/// In a run with more keys than this, the traffic uses only those on the screen.
const MAX_KEYS: usize = 4;

/// Returns the commands that carry out the change of a setting. Only traffic needs more than one.
pub(crate) fn with_clients(change: &Command, snapshot: &Snapshot) -> Vec<Command> {
    let level = match change {
        Command::Traffic(traffic) if traffic.level != TrafficLevel::Off => traffic.level,
        _ => return vec![change.clone()],
    };
    // The clients of phones and of HTTP speak for themselves.
    let mut left_out = Vec::new();
    for logged in snapshot.run().log() {
        if let Command::Join(client) = &logged.command
            && is_remote(&logged.cause)
        {
            left_out.push(&*client.name);
        }
    }
    // A client of the traffic acts at its home, so one that a wall keeps from there stays out.
    for (id, client) in snapshot.view.active_clients() {
        if snapshot.is_away_from_home(id) {
            left_out.push(&*client.name);
        }
    }
    let mut keys = vec![snapshot.focus.key];
    keys.extend(
        snapshot
            .shown_keys()
            .into_iter()
            .filter(|key| *key != snapshot.focus.key),
    );
    start(level, keys, &left_out, snapshot.run().simulation())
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
    match snapshot.run().simulation().traffic() {
        Some(traffic) => start(traffic.level, vec![new.scenario().focus], &[], new),
        None => Vec::new(),
    }
}

/// Returns the commands that give each replica a client, and then start the traffic. Its values suit
/// the first of `keys`.
fn start(
    level: TrafficLevel,
    mut keys: Vec<KeyId>,
    left_out: &[&str],
    simulation: &Simulation,
) -> Vec<Command> {
    let view = simulation.view();
    let mut residents = Vec::new();
    for (id, client) in view.active_clients() {
        if client.has_home && !simulation.is_keyboard(id) && !left_out.contains(&&*client.name) {
            residents.push((id, client.node));
        }
    }
    let members = simulation
        .node_ids()
        .filter(|node| !simulation.topology().has_left(*node));
    let homes = vacant_homes(members, &residents, simulation.settings());
    let mut clients: Vec<ClientId> = residents.iter().map(|(id, _)| *id).collect();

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
