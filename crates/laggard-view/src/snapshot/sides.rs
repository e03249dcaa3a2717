//! On which side of a partition the clients are.

use laggard_explain::sentences::LatencyRange;
use laggard_run::{
    LoggedCommand,
    check::run_history::{FaultKind, RunOperation},
};
use laggard_sim::{
    ClientId, NodeId, SimDuration,
    action::{Command, HealTarget, RoutingPolicy},
    net::{ClientMessage, ClientRoute},
};

use crate::{
    sides::{Sides, named_replica, replica_on_side},
    snapshot::MaskedSnapshot,
};

/// The number of recent operations that are searched for a client's last one.
const SEARCHED_OPERATIONS: usize = 256;

impl MaskedSnapshot {
    /// Returns the [sides](Sides) of the partition, or all replicas as one side.
    pub fn sides(&self) -> Vec<Vec<NodeId>> {
        match Sides::of(&self.view).groups() {
            [] => vec![self.present_replicas()],
            sides => sides.to_vec(),
        }
    }

    /// Returns the usual delays of the messages that are sent now.
    pub fn latency(&self) -> LatencyRange {
        LatencyRange::of(self.run.simulation())
    }

    /// Returns the usual delay of a message that is sent now from `from` to `to`.
    pub fn link_latency(&self, from: NodeId, to: NodeId) -> SimDuration {
        self.run.simulation().network().typical(from, to)
    }

    /// Returns true if a [wall](laggard_sim::ClusterView::walls) stands between `node` and the side
    /// of `client`.
    ///
    /// A client has no side until it acts during the partition, unless the partition names it or the
    /// traffic keeps it busy at its home.
    pub fn is_behind_wall(&self, client: ClientId, node: NodeId) -> bool {
        if self.view.walls().next().is_none() {
            return false;
        }
        let route = ClientRoute {
            client,
            place: self.place_during_partition(client),
            node,
        };
        self.view
            .walls()
            .any(|wall| wall.shape.blocks_client(route, ClientMessage::Request))
    }

    /// Returns true if `client` has acted on another side of the partition than that of its home.
    pub fn is_away_from_home(&self, client: ClientId) -> bool {
        let home = self.view.clients.get(client.index()).map(|view| view.node);
        self.view.walls().any(|wall| {
            let ends = self.place_during_partition(client).zip(home);
            ends.is_some_and(|(place, home)| wall.shape.blocks(place, home))
        })
    }

    /// Returns the replica that gives `client` its side of the present partition.
    fn place_during_partition(&self, client: ClientId) -> Option<NodeId> {
        let simulation = self.run.simulation();
        if simulation.is_keyboard(client) {
            return None;
        }
        let view = self.view.clients.get(client.index())?;
        let home = view.node;
        let is_busy_at_home = match simulation.traffic() {
            Some(traffic) => traffic.clients.is_empty() || traffic.clients.contains(&client),
            // The workload of a preset sends a client with a fixed route to random replicas.
            None => {
                simulation.workload_running()
                    && view.has_home
                    && view.policy.route != RoutingPolicy::Fixed
            }
        };
        if is_busy_at_home {
            return Some(home);
        }
        let mut commands = self.commands_during_partition().iter().rev();
        commands.find_map(|logged| match &logged.command {
            Command::Submit(operation) if operation.client == client => {
                Some(named_replica(logged).unwrap_or(home))
            }
            _ => None,
        })
    }

    /// Returns the commands since the oldest wall was set. An action that moves a wall heals it and
    /// sets another, which continues the same partition.
    fn commands_during_partition(&self) -> &[LoggedCommand] {
        let applied = self.past_commands();
        let mut oldest = self.view.walls().map(|wall| wall.id).min();
        for fault in self.operations.faults.iter().rev() {
            if !matches!(fault.kind, FaultKind::Partition { id, .. } if Some(id) == oldest) {
                continue;
            }
            let step = fault.position.position.step;
            let end = applied.partition_point(|logged| logged.position.step < step);
            let start = applied[..end]
                .iter()
                .rposition(|logged| !logged.continues_action);
            let action = &applied[start.unwrap_or(end)..end];
            let healed = action.iter().filter_map(|logged| match logged.command {
                Command::Heal(HealTarget::One(id)) => Some(id),
                _ => None,
            });
            oldest = healed.min();
            if oldest.is_none() {
                return &applied[end..];
            }
        }
        applied
    }

    /// Returns the last operation of `client`, unless hundreds of others have followed it.
    pub fn last_operation_by(&self, client: ClientId) -> Option<&RunOperation> {
        let recent = self.operations.operations.iter().rev();
        recent
            .take(SEARCHED_OPERATIONS)
            .find(|operation| operation.client == client)
    }

    /// Returns the replica beside which a client is shown. That is the one which it asked last, or
    /// else its home replica. If a wall separates the client from that replica, it is one on the
    /// client's side.
    pub fn replica_of_client(&self, client: ClientId) -> Option<NodeId> {
        let view = self.view.clients.get(client.index())?;
        let last = self.last_operation_by(client);
        let contact = |operation: &RunOperation| operation.contacts.last().copied();
        let asked = last.and_then(contact).unwrap_or(view.node);
        if self.view.walls().next().is_none() {
            return Some(asked);
        }

        let named = last.and_then(|operation| self.named_replica(operation, view.policy.route));
        let place = self.run.simulation().client_place(client, named);
        Some(replica_on_side(&self.view, client, asked, place))
    }

    /// Returns the replica that the command or the workload named for `operation`. Returns `None`
    /// if the choice was left to the client's `route`.
    fn named_replica(&self, operation: &RunOperation, route: RoutingPolicy) -> Option<NodeId> {
        match self.run.logged_op(operation.op) {
            Some(logged) => named_replica(logged),
            // The workload draws a replica for a client with a fixed route.
            None if route == RoutingPolicy::Fixed => operation.contacts.first().copied(),
            None => None,
        }
    }
}
