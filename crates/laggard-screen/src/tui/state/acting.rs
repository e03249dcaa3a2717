//! Decides who makes the next read or write.
//!
//! The client that the user has chosen acts at whichever replica is selected. The one exception is
//! that nobody acts on both sides of a partition, so the next client stands in on the other side. A
//! client that wrote on both sides would replace its own write, and no write would be lost.

use std::sync::Arc;

use laggard_explain::sentences::{client_name, is_second_person, mid_sentence};
use laggard_preset::new_clients::free_names;
use laggard_sim::{
    ClientId, NodeId,
    action::{ClientChange, ClientOperation, ClientSpec, Command},
    data::Verb,
};
use laggard_view::Snapshot;

/// A client that can make an operation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Requester {
    Existing(ClientId),
    /// The name of a client that joins with its first operation.
    New(Arc<str>),
}

impl Requester {
    /// Returns a client that is not in the run yet.
    pub(super) fn newcomer(snapshot: &Snapshot) -> Self {
        let name = free_names(snapshot.run().simulation()).next();
        Self::New(name.unwrap_or_default().into())
    }

    /// Returns the id that the client has, or will get.
    pub(crate) fn id(&self, snapshot: &Snapshot) -> ClientId {
        match self {
            Self::Existing(client) => *client,
            Self::New(_) => ClientId::at(snapshot.view.clients.len()),
        }
    }

    /// Returns the name as sentences write it.
    pub(crate) fn name(&self, snapshot: &Snapshot) -> String {
        match self {
            Self::Existing(client) => snapshot.client_name(*client),
            Self::New(name) => client_name(name),
        }
    }

    /// Returns who acts at `node` in the place of this client, if this one is behind a wall.
    pub(super) fn stand_in(&self, node: NodeId, snapshot: &Snapshot) -> Option<Self> {
        let own = self.id(snapshot);
        if !snapshot.is_behind_wall(own, node) {
            return None;
        }
        let next =
            clients_after(own, snapshot).find(|other| !snapshot.is_behind_wall(*other, node));
        Some(next.map_or_else(|| Self::newcomer(snapshot), Self::Existing))
    }

    /// Returns `Ann is behind the wall, so Ben writes`, or `None` if this client can act at `node`.
    /// `verb` is that of the operation, once it is known.
    pub(super) fn stand_in_text(
        &self,
        node: NodeId,
        verb: Option<Verb>,
        snapshot: &Snapshot,
    ) -> Option<String> {
        let stand_in = self.stand_in(node, snapshot)?.name(snapshot);
        let predicate = match verb {
            _ if is_second_person(&stand_in) => "act here",
            Some(verb) => verb.present,
            None => "acts here",
        };
        let chosen = self.name(snapshot);
        Some(format!(
            "{chosen} is behind the wall, so {} {predicate}",
            mid_sentence(&stand_in)
        ))
    }

    /// Returns the commands by which this client submits `operation`. A new client joins at `home`.
    pub(super) fn submit(
        &self,
        mut operation: ClientOperation,
        home: NodeId,
        snapshot: &Snapshot,
    ) -> Vec<Command> {
        operation.client = self.id(snapshot);
        match self {
            Self::Existing(_) => submit_from_home(operation, snapshot),
            Self::New(name) => vec![
                Command::Join(ClientSpec::new(
                    name,
                    snapshot.view.settings.home_near(home),
                )),
                Command::Submit(operation),
            ],
        }
    }
}

/// Returns the other clients that have not left, beginning after `client`.
pub(super) fn clients_after(
    client: ClientId,
    snapshot: &Snapshot,
) -> impl Iterator<Item = ClientId> {
    let all = || snapshot.view.active_clients().map(|(other, _)| other);
    let later = all().filter(move |other| *other > client);
    later.chain(all().filter(move |other| *other < client))
}

/// Returns the commands that submit `operation`. A client without a home replica reaches every side
/// of a partition, so it first gets one if its request could otherwise cross to another side.
pub(super) fn submit_from_home(operation: ClientOperation, snapshot: &Snapshot) -> Vec<Command> {
    let settle = new_home(&operation, snapshot).map(|home| Command::SetClient {
        client: operation.client,
        change: ClientChange {
            node: Some(snapshot.view.settings.home_near(home)),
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
    if snapshot.view.walls().next().is_none() || snapshot.session.goal_attempt.is_some() {
        return None;
    }
    let client = snapshot.view.clients.get(operation.client.index())?;
    if let Some(named) = operation.node {
        // The request goes to another replica only for a session guarantee, or after a miss.
        let may_move_on = !client.policy.guarantees.is_empty() || client.policy.on_miss.is_some();
        return (may_move_on && !client.has_home).then_some(named);
    }
    let shown = snapshot.replica_of_client(operation.client)?;
    (!client.has_home || snapshot.view.has_wall(client.node, shown)).then_some(shown)
}
