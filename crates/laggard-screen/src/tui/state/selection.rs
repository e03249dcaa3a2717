//! The selected replica, client and data key, which key presses act on.

use std::sync::Arc;

use laggard_explain::sentences::list_text;
use laggard_sim::{
    ClientId, KeyId, NodeId,
    action::{ClientOperation, Command, KeyOperation},
};
use laggard_view::Snapshot;
use laggard_widgets::cluster::ActingClient;

use super::acting::{Requester, clients_after};

const MAX_NAMED_LINKS: usize = 3;

#[derive(Debug, Clone, Default)]
pub(crate) struct Selection {
    pub(crate) replica: NodeId,
    /// The chosen client. Until a chosen newcomer joins, it is the one that was chosen before.
    pub(crate) client: ClientId,
    /// True if reads and writes go to the replica that the client's routing policy chooses, rather
    /// than to the selected replica.
    pub(crate) is_routed: bool,
    /// The link that the keys change, while one is picked.
    pub(crate) link: Option<PickedLink>,
    /// The name of the chosen client, if it was not in the run when it was chosen. The choice
    /// outlasts an undo of its first operation.
    newcomer: Option<Arc<str>>,
    /// The number of clients that `i` has passed since the last operation.
    passed_clients: usize,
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
    /// Returns each link from one of `starts` to one of `ends`, once.
    pub(crate) fn between(starts: &[NodeId], ends: &[NodeId]) -> Vec<Self> {
        let mut links = Vec::new();
        for (at, &from) in starts.iter().enumerate() {
            let others = ends.iter().filter(|to| !starts[..=at].contains(to));
            links.extend(others.map(|&to| Self { from, to }));
        }
        links
    }

    /// Returns `the link oslo–lima`, or `the links oslo–lima, oslo–rome`.
    pub(crate) fn names(links: &[Self], snapshot: &Snapshot) -> String {
        let ends = |link: &Self| {
            [link.from, link.to]
                .map(|node| snapshot.view.replica_name(node))
                .join("–")
        };
        let noun = if links.len() == 1 { "link" } else { "links" };
        format!(
            "the {noun} {}",
            list_text(links.iter().map(ends), MAX_NAMED_LINKS)
        )
    }

    /// Returns `the link oslo–lima`.
    pub(crate) fn name(self, snapshot: &Snapshot) -> String {
        Self::names(&[self], snapshot)
    }
}

/// A key that the user chose to look at.
#[derive(Debug, Clone, Copy)]
struct ChosenKey {
    key: KeyId,
    /// [`FocusView::changes`](laggard_view::FocusView::changes) at the moment of the choice. The
    /// choice ends when the script changes the focus.
    focus_changes: u64,
}

impl Selection {
    pub(crate) fn replica_name<'a>(&self, snapshot: &'a Snapshot) -> &'a str {
        snapshot.view.replica_name(self.replica)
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
        let client = client.and_then(|client| other.run().simulation().client_named(&client.name));
        Self {
            replica: self.replica_in(other, main_run).unwrap_or_default(),
            client: client.unwrap_or_default(),
            ..Self::default()
        }
    }

    /// Returns the key that the user chose, unless the script has named one since.
    pub(crate) fn key(&self, snapshot: &Snapshot) -> KeyId {
        match self.chosen_key {
            Some(chosen) if chosen.focus_changes == snapshot.focus.changes => chosen.key,
            _ => snapshot.focus.key,
        }
    }

    pub(crate) fn choose_key(&mut self, key: KeyId, snapshot: &Snapshot) {
        self.chosen_key = Some(ChosenKey {
            key,
            focus_changes: snapshot.focus.changes,
        });
    }

    /// Returns an operation of the selected client on the focused key.
    pub(crate) fn operation(&self, action: KeyOperation, snapshot: &Snapshot) -> ClientOperation {
        ClientOperation {
            node: self.target(),
            ..ClientOperation::new(self.client, snapshot.focus.key, action)
        }
    }

    fn chosen_client(&self, snapshot: &Snapshot) -> Requester {
        let Some(name) = &self.newcomer else {
            return Requester::Existing(self.client);
        };
        let joined = snapshot.run().simulation().client_named(name);
        joined.map_or_else(|| Requester::New(Arc::clone(name)), Requester::Existing)
    }

    /// Returns who acts at `node`. `None` leaves the replica to the route, which crosses no wall.
    pub(crate) fn client_at(&self, node: Option<NodeId>, snapshot: &Snapshot) -> Requester {
        let chosen = self.chosen_client(snapshot);
        node.and_then(|node| chosen.stand_in(node, snapshot))
            .unwrap_or(chosen)
    }

    /// Returns the replica that the next operation names, unless the route chooses it.
    pub(crate) fn target(&self) -> Option<NodeId> {
        (!self.is_routed).then_some(self.replica)
    }

    /// Returns the commands by which the chosen client, or its stand-in, submits `operation`.
    pub(crate) fn submit_on_side(
        &self,
        operation: ClientOperation,
        snapshot: &Snapshot,
    ) -> Vec<Command> {
        let home = operation.node.unwrap_or(self.replica);
        self.client_at(operation.node, snapshot)
            .submit(operation, home, snapshot)
    }

    /// Says who stands in at the selected replica, if anybody does.
    pub(crate) fn stand_in_text(&self, snapshot: &Snapshot) -> Option<String> {
        self.chosen_client(snapshot)
            .stand_in_text(self.target()?, None, snapshot)
    }

    /// Says why `operation` does not come from the chosen client, if it comes from its stand-in.
    pub(crate) fn stand_in_text_for(
        &self,
        operation: &ClientOperation,
        snapshot: &Snapshot,
    ) -> Option<String> {
        if self.client_at(operation.node, snapshot).id(snapshot) != operation.client {
            return None;
        }
        let verb = operation.action.verb_forms();
        self.chosen_client(snapshot)
            .stand_in_text(operation.node?, Some(verb), snapshot)
    }

    /// Returns the client that the next read or write will come from. Returns `None` in a preset
    /// without clients, as long as it can only be the user.
    pub(crate) fn acting_client(&self, snapshot: &Snapshot) -> Option<ActingClient> {
        let client = self.client_at(self.target(), snapshot);
        let id = client.id(snapshot);
        if snapshot.run().simulation().is_keyboard(id)
            && clients_after(id, snapshot).next().is_none()
        {
            return None;
        }
        let node = self.target().or_else(|| snapshot.replica_of_client(id));
        let node = node.unwrap_or(self.replica);
        Some(ActingClient {
            id,
            name: client.name(snapshot),
            node,
            is_at_selection: node == self.replica,
        })
    }

    pub(crate) fn choose_client(&mut self, client: ClientId) {
        self.client = client;
        self.newcomer = None;
        self.passed_clients = 0;
    }

    /// Returns the client after the chosen one, among those that are in the run.
    pub(crate) fn next_existing_client(&self, snapshot: &Snapshot) -> ClientId {
        clients_after(self.client, snapshot)
            .next()
            .unwrap_or(self.client)
    }

    /// Returns whom `i` chooses next. It goes through the other clients, then offers a new one, and
    /// then returns to the one at which it began. Two clients therefore take turns by a single key.
    pub(crate) fn next_client(&self, snapshot: &Snapshot) -> Requester {
        let has_passed_all = self.passed_clients >= clients_after(self.client, snapshot).count();
        match self.chosen_client(snapshot) {
            Requester::Existing(_) if has_passed_all => Requester::newcomer(snapshot),
            _ => Requester::Existing(self.next_existing_client(snapshot)),
        }
    }

    pub(crate) fn choose_next_client(&mut self, snapshot: &Snapshot) {
        match (self.chosen_client(snapshot), self.next_client(snapshot)) {
            (_, Requester::New(name)) => self.newcomer = Some(name),
            (Requester::New(_), Requester::Existing(first)) => self.choose_client(first),
            (Requester::Existing(_), Requester::Existing(next)) => {
                self.client = next;
                self.newcomer = None;
                self.passed_clients += 1;
            }
        }
    }

    /// Lets `i` begin its round at the chosen client.
    pub(crate) fn on_operation(&mut self) {
        self.passed_clients = 0;
    }

    /// Follows a chosen client that has joined, and replaces whatever no longer exists.
    pub(crate) fn on_snapshot(&mut self, snapshot: &Snapshot) {
        if let Requester::Existing(client) = self.chosen_client(snapshot) {
            self.client = client;
        }
        self.replace_missing(snapshot);
    }

    /// Moves the selection away from a replica, a client or a link that the run no longer has.
    fn replace_missing(&mut self, snapshot: &Snapshot) {
        let view = &snapshot.view;
        let last_replica = NodeId::at(view.replicas.len().saturating_sub(1));
        self.replica = self.replica.min(last_replica);
        if snapshot.is_gone(self.replica) {
            let present = snapshot.present_replicas();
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
            let has_end = link.to.index() < view.replicas.len() && !snapshot.is_gone(link.to);
            if link.from != self.replica || !has_end {
                self.link = None;
            }
        }
    }
}
