//! The selected replica, client and data key, which key presses act on.

use laggard_lab::Snapshot;
use laggard_sim::{
    ClientId, KeyId, NodeId,
    action::{ClientOperation, KeyOperation},
};

use crate::tui::members::{is_gone, present_replicas};

#[derive(Debug, Default)]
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
    chosen_key: Option<ChosenKey>,
}

/// The link between the selected replica and another one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct PickedLink {
    /// The selected replica.
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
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

    /// Selects a client, and keeps it selected even if it is not connected to the selected replica.
    pub(crate) fn keep_client(&mut self, client: ClientId) {
        self.client = client;
        self.client_chosen_for = Some(self.replica);
    }

    /// Selects the next client that has not left.
    pub(crate) fn next_client(&mut self, snapshot: &Snapshot) {
        let clients = &snapshot.view.clients;
        let mut others = (1..=clients.len()).map(|by| (self.client.index() + by) % clients.len());
        self.client = others
            .find(|next| !clients[*next].has_left)
            .map_or(self.client, ClientId::at);
    }

    /// Replaces a selected replica or client that no longer exists. If another replica has been
    /// selected, also selects a client that is connected to it.
    pub(crate) fn on_snapshot(&mut self, snapshot: &Snapshot) {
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

        let has_moved = self.client_chosen_for != Some(self.replica);
        self.client_chosen_for = Some(self.replica);
        if !has_moved || self.is_routed {
            return;
        }
        let local: Vec<ClientId> = view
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
