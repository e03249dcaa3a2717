//! The selected replica, client and data key, which key presses act on.

use std::sync::Arc;

use laggard_explain::sentences::client_name;
use laggard_live::Snapshot;
use laggard_sim::{
    ClientId, KeyId, NodeId,
    action::{ClientOperation, Command, KeyOperation},
};
use laggard_widgets::{
    cluster::ActingClient,
    members::{is_gone, present_replicas},
};

use super::side_clients::{
    client_on_side_of, is_on_side_of, keeps_clients_on_sides, new_client, submit_from_home,
};

#[derive(Debug, Clone, Default)]
pub(crate) struct Selection {
    pub(crate) replica: NodeId,
    pub(crate) client: ClientId,
    /// True if reads and writes go to the replica that the client's routing policy chooses, rather
    /// than to the selected replica.
    pub(crate) is_routed: bool,
    /// The link that the keys change, while one is picked.
    pub(crate) link: Option<PickedLink>,
    /// The replica that was selected when `client` was last chosen. Selecting another replica also
    /// selects a client of that replica.
    client_chosen_for: Option<NodeId>,
    /// True if the user has chosen `client` although a wall separates it from the selected replica.
    may_cross: bool,
    /// The name of a client that the user has added, and that is selected once it has joined.
    pub(crate) joining: Option<Arc<str>>,
    chosen_key: Option<ChosenKey>,
}

/// The link between the selected replica and another one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct PickedLink {
    /// The selected replica.
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
}

impl PickedLink {
    /// Returns `the link oslo–lima`.
    pub(crate) fn name(self, snapshot: &Snapshot) -> String {
        let [from, to] = [self.from, self.to].map(|node| snapshot.replica_name(node));
        format!("the link {from}–{to}")
    }
}

/// A key that the user chose to look at.
#[derive(Debug, Clone, Copy)]
struct ChosenKey {
    key: KeyId,
    /// [`Snapshot::focus_changes`] at the moment of the choice. The choice ends when the script
    /// changes the focus.
    focus_changes: u64,
}

impl Selection {
    pub(crate) fn replica_name<'a>(&self, snapshot: &'a Snapshot) -> &'a str {
        snapshot.replica_name(self.replica)
    }

    /// Finds the selected replica of `main_run` in the `other` run of a comparison, by its name.
    pub(crate) fn replica_in(&self, other: &Snapshot, main_run: &Snapshot) -> Option<NodeId> {
        let replica = main_run.view.replicas.get(self.replica.index())?;
        other.view.names.node_named(&replica.name)
    }

    /// Returns the selection with the ids of the `other` run of a comparison. The first replica or
    /// client stands in for one that this run lacks.
    pub(crate) fn in_other_run(&self, other: &Snapshot, main_run: &Snapshot) -> Self {
        let client = main_run.view.clients.get(self.client.index());
        let client = client.and_then(|client| other.run.simulation().client_named(&client.name));
        Self {
            replica: self.replica_in(other, main_run).unwrap_or_default(),
            client: client.unwrap_or_default(),
            ..Self::default()
        }
    }

    /// Returns the key that the user chose, unless the script has named one since.
    pub(crate) fn key(&self, snapshot: &Snapshot) -> KeyId {
        match self.chosen_key {
            Some(chosen) if chosen.focus_changes == snapshot.focus_changes => chosen.key,
            _ => snapshot.focus,
        }
    }

    pub(crate) fn choose_key(&mut self, key: KeyId, snapshot: &Snapshot) {
        self.chosen_key = Some(ChosenKey {
            key,
            focus_changes: snapshot.focus_changes,
        });
    }

    /// Returns an operation of the selected client on the focused key.
    pub(crate) fn operation(&self, action: KeyOperation, snapshot: &Snapshot) -> ClientOperation {
        ClientOperation {
            client: self.client,
            node: (!self.is_routed).then_some(self.replica),
            key: snapshot.focus,
            action,
            level: None,
            wait: None,
        }
    }

    /// Returns the commands that submit `operation`. If its client would cross a wall unasked, a
    /// client on the replica's side takes its place, and joins first if that side has none.
    pub(crate) fn submit_on_side(
        &self,
        mut operation: ClientOperation,
        snapshot: &Snapshot,
    ) -> Vec<Command> {
        let mut commands = Vec::new();
        if let Some(node) = operation.node
            && self.would_cross_by_accident(node, snapshot)
        {
            if let Some(client) = client_on_side_of(node, snapshot) {
                operation.client = client;
            } else {
                commands.push(Command::Join(new_client(node, snapshot)));
                operation.client = ClientId::at(snapshot.view.clients.len());
            }
        }
        commands.extend(submit_from_home(operation, snapshot));
        commands
    }

    /// Returns the client that the next read or write will come from. Returns `None` in a preset
    /// without clients, where it can only be the user.
    pub(crate) fn acting_client(&self, snapshot: &Snapshot) -> Option<ActingClient> {
        if snapshot.scenario.has_no_clients() && snapshot.view.active_clients().nth(1).is_none() {
            return None;
        }
        let commands = self.submit_on_side(self.operation(KeyOperation::Read, snapshot), snapshot);
        let Some(Command::Submit(read)) = commands.last() else {
            return None;
        };
        let name = match &commands[0] {
            Command::Join(new_client) => client_name(&new_client.name),
            _ => snapshot.client_name(read.client),
        };
        Some(ActingClient {
            id: read.client,
            name,
            node: read
                .node
                .or_else(|| snapshot.replica_of_client(read.client))?,
        })
    }

    fn would_cross_by_accident(&self, node: NodeId, snapshot: &Snapshot) -> bool {
        let is_deliberate = self.may_cross && node == self.replica;
        keeps_clients_on_sides(snapshot)
            && !is_deliberate
            && !is_on_side_of(self.client, node, snapshot)
    }

    /// Selects a client, and keeps it selected even if it is not connected to the selected replica.
    pub(crate) fn keep_client(&mut self, client: ClientId) {
        self.client = client;
        self.client_chosen_for = Some(self.replica);
    }

    /// Selects the next client that has not left, even if it is behind a wall.
    pub(crate) fn next_client(&mut self, snapshot: &Snapshot) {
        let clients = &snapshot.view.clients;
        let mut others = (1..=clients.len()).map(|by| (self.client.index() + by) % clients.len());
        self.client = others
            .find(|next| !clients[*next].has_left)
            .map_or(self.client, ClientId::at);
        self.may_cross = !is_on_side_of(self.client, self.replica, snapshot);
    }

    /// Replaces a selected replica or client that no longer exists. If another replica has been
    /// selected, also selects a client that is connected to it, or at least on its side.
    pub(crate) fn on_snapshot(&mut self, snapshot: &Snapshot) {
        self.replace_missing(snapshot);
        if let Some(name) = &self.joining
            && let Some(client) = snapshot.run.simulation().client_named(name)
        {
            self.joining = None;
            self.keep_client(client);
        }
        let has_moved = self.client_chosen_for != Some(self.replica);
        self.client_chosen_for = Some(self.replica);
        if has_moved || is_on_side_of(self.client, self.replica, snapshot) {
            self.may_cross = false;
        }
        if self.is_routed {
            return;
        }
        if has_moved {
            self.select_local_client(snapshot);
        }
        if self.would_cross_by_accident(self.replica, snapshot) {
            self.client = client_on_side_of(self.replica, snapshot).unwrap_or(self.client);
        }
    }

    /// Moves the selection away from a replica, a client or a link that the run no longer has.
    fn replace_missing(&mut self, snapshot: &Snapshot) {
        let view = &snapshot.view;
        let last_replica = NodeId::at(view.replicas.len().saturating_sub(1));
        self.replica = self.replica.min(last_replica);
        if is_gone(snapshot.replica(self.replica)) {
            let present = present_replicas(snapshot);
            let before = present.iter().rfind(|node| **node < self.replica);
            self.replica = *before.or(present.first()).unwrap_or(&self.replica);
        }
        if view.active_clients().all(|(id, _)| id != self.client) {
            self.client = view
                .active_clients()
                .next()
                .map_or(ClientId(0), |(id, _)| id);
        }
        if let Some(link) = self.link {
            let end = view.replicas.get(link.to.index());
            if link.from != self.replica || end.is_none_or(is_gone) {
                self.link = None;
            }
        }
    }

    fn select_local_client(&mut self, snapshot: &Snapshot) {
        let local: Vec<ClientId> = snapshot
            .view
            .active_clients()
            .filter(|(_, client)| client.node == self.replica)
            .map(|(id, _)| id)
            .collect();
        if !local.contains(&self.client)
            && let Some(first) = local.first()
        {
            self.client = *first;
        }
    }
}
