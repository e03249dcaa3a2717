//! Clients: operations from request to answer.
//!
//! A client stands beside its coordinator: its requests and answers take no time and cross no partition.
//!
//! ```text
//! state         a client, and an operation that it waits for
//! workload      the random operations of a preset
//! routing       which replica serves an operation, under session guarantees
//! balancer      the same for SQL servers
//! health_check  whether the balancer offers a server
//! ```

mod balancer;
pub(super) mod health_check;
mod routing;
pub(super) mod state;
pub(super) mod workload;

use self::state::{ClientState, OpenOperation};
use super::{Simulation, simulation::ScheduledEvent};
use crate::{
    action::{
        ClientChange, ClientOperation, ConsistencyLevel, KeyOperation, NodeStatus, OperationKind,
        RequiredResponses, SharedOperation,
    },
    base::{ClientId, NodeId, OperationId, SimDuration},
    data::VersionVector,
    protocol::{
        ClientRequest, EventKind, OperationOutcome, Placement, ReplicaEvent,
        sql::{ServerPool, SqlError},
    },
};

impl Simulation {
    pub(super) fn active_client_count(&self) -> usize {
        self.clients
            .iter()
            .filter(|client| !client.has_left)
            .count()
    }

    pub(super) fn set_client(&mut self, client: ClientId, change: &ClientChange) {
        self.clients[client.index()].apply_change(change);
        // Operations that waited for a dropped guarantee can go on.
        for node in self.node_ids() {
            if self.waiting_operations > 0 {
                self.resume_operations(node);
            }
        }
    }

    /// Ends a client's operations without an answer. Replicas may still perform them.
    pub(super) fn leave(&mut self, client: ClientId) {
        for op in self.open.ids(|open| open.client == client) {
            self.give_up(op, |_, _| OperationOutcome::ClientLeft);
        }
        self.clients[client.index()].leave();
    }

    /// `seed_key` identifies the operation for its random draws.
    pub(super) fn submit(&mut self, request: &ClientOperation, seed_key: u64) {
        // A load balancer may offer no server.
        let server = match self.settings.sql() {
            Some(_) => self.balance(request),
            None => request.node.or_else(|| Some(self.route(request.client))),
        };
        let op = self.next_op;
        self.next_op.0 = op.0.wrapping_add(1);
        let ClientOperation {
            client, key, wait, ..
        } = *request;
        let node = server.unwrap_or(self.clients[client.index()].node);
        let level = request.level.unwrap_or_else(|| {
            self.clients[client.index()].level(request.action.kind(), &self.settings)
        });
        let block_for = self.block_for(level, node);
        let required = self
            .settings
            .protocol
            .required(block_for.count, request, node);
        let connect_timeout = self.connect_timeout(request, node);
        let action = SharedOperation::from(request.action.clone());
        self.record(EventKind::Asked {
            op,
            client,
            node,
            key,
            level,
            required,
            action: action.clone(),
        });
        if server.is_none() {
            return self.record(EventKind::Answered {
                op,
                outcome: OperationOutcome::Sql(SqlError::NoServer),
            });
        }
        let state = &self.clients[client.index()];
        let open = OpenOperation {
            client,
            node,
            key,
            level,
            required,
            seed_key,
            token: state.read_token(&action, key),
            dependencies: state.write_dependencies(&action),
            action,
            tried: Vec::new(),
            attempts: 0,
            wait,
            waits_for: None,
            version: None,
        };
        let timeout = state.timeout.unwrap_or(self.settings.timeout);
        let timeout = connect_timeout.map_or(timeout, |limit| limit.min(timeout));
        let deadline = self.now + timeout + wait.map_or(SimDuration::ZERO, |wait| wait.timeout);
        let has_deadline = open.has_deadline();
        self.open.insert(op, open);
        if connect_timeout.is_none() {
            self.send_to_coordinator(op);
        }
        if has_deadline && self.open.contains(op) {
            self.queue.push(deadline, ScheduledEvent::Timeout(op));
        }
    }

    /// The responses that `node` needs for an operation at `level`.
    fn block_for(&self, level: ConsistencyLevel, node: NodeId) -> RequiredResponses {
        self.settings.block_for(level, self.topology.zone_of(node))
    }

    /// Hands an operation to its replica, if that is running and eligible.
    pub(super) fn send_to_coordinator(&mut self, op: OperationId) {
        let Some(open) = self.open.get_mut(op) else {
            return;
        };
        open.waits_for = None;
        let node = open.node;
        let status = self.nodes[node.index()].status;
        if status == NodeStatus::Crashed {
            return self.finish(op, OperationOutcome::CoordinatorDown);
        } else if status.queues_messages() {
            // The request stays in the socket of a frozen process and times out.
            return;
        }
        if let Some(guarantee) = self.unmet_guarantee(op) {
            return self.on_ineligible_replica(op, guarantee);
        }
        let Some(open) = self.open.get_mut(op) else {
            return;
        };
        // Each attempt has messages of its own.
        let cause = open.seed_key ^ (u64::from(open.attempts) << 56);
        open.attempts = open.attempts.saturating_add(1);
        let OpenOperation {
            client,
            key,
            level,
            required,
            wait,
            ..
        } = *open;
        let action = open.action.clone();
        let dependencies = open.dependencies.clone();
        let freshness = level.freshness();
        let mut block_for = self.block_for(level, node);
        if !self.settings.protocol.has_no_leader() {
            block_for.count = required;
        }
        let ClientState {
            timeout, session, ..
        } = &self.clients[client.index()];
        let context = match &*action {
            KeyOperation::Write { context, .. } => session.context_for(key, context).clone(),
            KeyOperation::Read if freshness.is_some() => session.minimum(key),
            KeyOperation::Read | KeyOperation::Update(_) => VersionVector::EMPTY,
        };
        let request = ClientRequest {
            op,
            cause,
            key,
            action,
            level,
            block_for,
            wait,
            context,
            timeout: timeout.unwrap_or(self.settings.timeout),
            client: node,
            freshness,
            last_read: session.last_version(key).flatten(),
            dependencies,
            min_position: self.min_position(client, node),
        };
        let stamp = session.observed_clock();
        self.run_replica(
            node,
            cause,
            ReplicaEvent::Request {
                request: &request,
                stamp,
            },
        );
    }

    pub(super) fn on_reply(&mut self, op: OperationId, answer: OperationOutcome) {
        let Some(open) = self.open.get(op) else {
            return;
        };
        let stamp = self.nodes[open.node.index()].replica.last_timestamp();
        let broken = match &answer {
            OperationOutcome::Found(held) => self.broken_guarantee(open, held),
            _ => None,
        };
        self.clients[open.client.index()]
            .session
            .observe_clock(stamp);
        match broken {
            Some(guarantee) => self.on_ineligible_replica(op, guarantee),
            None => self.finish(op, answer),
        }
    }

    /// Ends an operation for its client; does nothing if it has ended already.
    pub(super) fn finish(&mut self, op: OperationId, outcome: OperationOutcome) {
        let Some(open) = self.open.remove(op) else {
            return;
        };
        let conflicts = self.settings.conflict_resolution(open.key);
        let ClientState {
            session,
            last_commit,
            ..
        } = &mut self.clients[open.client.index()];
        match (&outcome, &open.version) {
            (OperationOutcome::Found(held), _) => session.record_read(open.key, held, || conflicts),
            (OperationOutcome::Written(_) | OperationOutcome::Waited { .. }, Some(version)) => {
                session.record_write(version, conflicts);
                let server = self.nodes[open.node.index()]
                    .replica
                    .sql()
                    .zip(self.settings.sql());
                *last_commit =
                    server.map(|(it, policy)| (self.now, it.awaited_position(policy, self.seed)));
            }
            _ => {}
        }
        self.record(EventKind::Answered { op, outcome });
    }

    pub(super) fn on_timeout(&mut self, op: OperationId) {
        let Some(open) = self.open.get(op) else {
            return;
        };
        if let Some(guarantee) = open.waits_for {
            // Its replica never took it up.
            return self.finish(op, OperationOutcome::NotFresh(guarantee));
        }
        self.give_up(op, |received, required| OperationOutcome::TimedOut {
            received,
            required,
        });
    }

    /// Ends an operation without an answer. `outcome` gets the numbers of received and of required responses.
    fn give_up(&mut self, op: OperationId, outcome: impl Fn(u16, u16) -> OperationOutcome) {
        let Some(open) = self.open.get(op) else {
            return;
        };
        let OpenOperation { node, required, .. } = *open;
        let placement = Placement::new(&self.topology, &self.settings);
        let received = self.nodes[node.index()].replica.abandon(op, placement);
        self.finish(op, outcome(received, required));
    }

    /// Hands a replica that thaws the requests that lie in its sockets.
    pub(super) fn deliver_queued_requests(&mut self, node: NodeId) {
        for op in self
            .open
            .ids(|open| open.node == node && open.attempts == 0 && open.waits_for.is_none())
        {
            self.send_to_coordinator(op);
        }
    }

    /// Ends the operations of a crashed coordinator. Their clients learn of the crash at once, but never the
    /// fate of their writes.
    pub(super) fn fail_pending_operations(&mut self, node: NodeId) {
        for op in self.open.ids(|open| open.node == node) {
            let was_waiting = self
                .open
                .get(op)
                .is_none_or(|open| open.waits_for.is_some());
            let down = OperationOutcome::CoordinatorDown;
            let crashed = OperationOutcome::CoordinatorCrashed;
            self.finish(op, if was_waiting { down } else { crashed });
        }
    }

    pub(super) fn start_workload(&mut self) {
        self.workload.start();
        self.schedule_workload();
    }

    fn schedule_workload(&mut self) {
        let Some(spec) = &self.scenario.workload else {
            return;
        };
        if let Some(at) = self.workload.next_time(spec, self.now) {
            let era = self.workload.era;
            self.queue
                .push(at, ScheduledEvent::WorkloadOperation { era });
        }
    }

    pub(super) fn submit_workload_operation(&mut self, era: u32) {
        if !self.workload.running || era != self.workload.era {
            return;
        }
        if let Some(drawn) = self.workload.next_operation(&self.scenario, &self.clients) {
            let count = self.workload.submitted;
            let mut request = drawn.request(self.settings.kind(drawn.key), count);
            if self.settings.leaderless().is_none() {
                request.node = self.workload_node(&request);
            }
            self.submit(&request, count);
        }
        self.schedule_workload();
    }

    /// No application writes to a standby by lot. Nor does a client of Redis: it asks for the primary first.
    fn workload_node(&self, request: &ClientOperation) -> Option<NodeId> {
        let mut node = request.node;
        let kind = request.action.kind();
        if self.settings.sql().is_some() && node.is_some() && kind == OperationKind::Write {
            node = self.offered(ServerPool::Primary).first().copied();
        }
        self.required_primary(
            node.unwrap_or(self.clients[request.client.index()].node),
            kind,
        )
        .or(node)
    }
}
