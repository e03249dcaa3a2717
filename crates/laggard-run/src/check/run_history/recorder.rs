//! Turns the facts of a run into its operations and faults.

use std::sync::Arc;

use laggard_sim::{
    ChunkedList, EventKind, Fact, NodeId, OperationId, OperationOutcome, RunPosition, Simulation,
    action::Command,
    cache::CacheEventKind,
    data::Version,
    protocol::{CoordinatorAction, MessageKind},
};

use super::{
    Accepted, Fault, FaultKind, Holdup, Nodes, OperationOrigin, Point, RunHistory, RunOperation,
};
use crate::check::Ledger;

/// Follows the facts of a run from its start and keeps its history. The default keeps all of it, and its memory grows
/// with the run.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Recorder {
    history: RunHistory,
    points: u64,
    last_accepted: Option<OperationId>,
    /// The number of operations without an answer yet.
    waiting: usize,
    /// The commanded writes that wait for the followers of a primary. A primary that steps down
    /// forgets their acknowledgements, so these are noted as they arrive.
    replicating: Vec<OperationId>,
    /// The number in the origin of the next new command.
    next_command: u64,
    /// The origin that the log has for the operation of the current step.
    logged_origin: Option<OperationOrigin>,
}

/// How many operations [`Recorder::of_newest`] keeps.
const NEWEST_OPERATIONS: usize = 1_000;
const NEWEST_FAULTS: usize = 250;

impl Recorder {
    /// Creates a recorder that keeps about the newest 1,000 operations and 250 faults.
    pub fn of_newest() -> Self {
        let history = RunHistory {
            operations: ChunkedList::of_newest(NEWEST_OPERATIONS),
            faults: ChunkedList::of_newest(NEWEST_FAULTS),
            revision: 0,
        };
        Self {
            history,
            ..Self::default()
        }
    }

    /// The history up to now.
    pub fn history(&self) -> &RunHistory {
        &self.history
    }

    /// Returns the size of a clone, in units of about fifty bytes.
    pub fn weight(&self) -> u64 {
        self.history.operations.weight() + self.history.faults.weight()
    }

    /// Records one fact. `simulation` and `ledger` must be in the state right after the step that
    /// produced the fact.
    #[inline]
    pub fn observe(&mut self, fact: &Fact, simulation: &Simulation, ledger: &Ledger) {
        match &fact.kind {
            EventKind::Stored { .. } => {}
            EventKind::Sent {
                from, to, kind, op, ..
            } => {
                if tells_who_coordinates(*kind)
                    && let Some(op) = op
                {
                    self.sent(*op, *from, *to, *kind, simulation);
                }
            }
            EventKind::Delivered { from, kind, op, .. } => {
                // A replica's answer counts only while the client still waits.
                if self.waiting > 0
                    && answers(*kind)
                    && let Some(op) = op
                {
                    self.on_response(*op, *from);
                }
                if *kind == MessageKind::StreamAck && !self.replicating.is_empty() {
                    self.on_follower_ack(simulation);
                }
            }
            &EventKind::Asked {
                op,
                client,
                node,
                key,
                level,
                required,
                ref action,
                by_workload,
            } => {
                let invoked = self.point(fact.position);
                let origin = if by_workload {
                    OperationOrigin::WorkloadDraw(simulation.workload_draws())
                } else {
                    self.take_command_origin()
                };
                self.history.operations.push(RunOperation {
                    op,
                    origin,
                    client,
                    key,
                    by_workload,
                    act: action.clone(),
                    level,
                    required,
                    invoked,
                    returned: None,
                    answer: None,
                    contacts: Nodes::of(node),
                    source: None,
                    coordinator: None,
                    asked: Nodes::default(),
                    answered: Nodes::default(),
                    accepted: None,
                    several_accepted: None,
                    attempts: None,
                    staleness: None,
                    cached: None,
                    holdup: None,
                });
                self.history.revision += 1;
                self.waiting += 1;
            }
            EventKind::Accepted { op, node, version } => {
                self.accepted(*op, *node, version, fact.position, simulation);
            }
            EventKind::Answered { op, outcome } => {
                self.answered(*op, outcome, fact.position, simulation, ledger);
            }
            EventKind::AttemptFailed { .. }
            | EventKind::WriteRepeated { .. }
            | EventKind::CoordinatorActed {
                action: CoordinatorAction::Recognised { .. },
                ..
            } => self.observe_attempt(fact),
            _ => self.observe_rare(fact, simulation),
        }
    }

    #[cold]
    fn observe_attempt(&mut self, fact: &Fact) {
        match fact.kind {
            EventKind::AttemptFailed { op, ref outcome } => {
                if let Some(operation) = self.find(op) {
                    operation.fail_attempt(outcome, fact.position);
                }
            }
            EventKind::WriteRepeated {
                op, to, has_key, ..
            } => {
                if let Some(operation) = self.find(op) {
                    operation.begin_attempt(to, has_key, fact.position);
                }
            }
            EventKind::CoordinatorActed { op, node, .. } => {
                if let Some(operation) = self.find(op) {
                    operation.recognise(node);
                }
            }
            _ => {}
        }
    }

    #[inline(never)]
    fn observe_rare(&mut self, fact: &Fact, simulation: &Simulation) {
        let at = fact.position;
        match &fact.kind {
            EventKind::Redirected { op, to, .. } => {
                if let Some(operation) = self.find(*op) {
                    operation.contacts.push(*to);
                }
            }
            EventKind::Cache(event) => {
                if let CacheEventKind::AskedStore { node, .. } = event.kind
                    && let Some(operation) = event.op.and_then(|op| self.find(op))
                {
                    operation.contacts = Nodes::of(node);
                }
            }
            EventKind::ReadRepeated { op, from, to, .. } => {
                if let Some(operation) = self.find(*op) {
                    if to != from {
                        operation.contacts.push(*to);
                    }
                    // Only the last attempt decides what the read returns.
                    operation.coordinator = None;
                    operation.asked = Nodes::default();
                    operation.answered = Nodes::default();
                }
            }
            // The coordinator holds its own write back until its dependencies arrive, so it has not
            // answered yet.
            EventKind::HeldBack { node, write, .. } => {
                if let Some(operation) = self.last_accepted.and_then(|op| self.find(op))
                    && operation.write() == Some(*write)
                    && operation.coordinator == Some(*node)
                {
                    operation.answered.forget(*node);
                }
            }
            EventKind::CoordinatorActed {
                op,
                node,
                action: CoordinatorAction::StoodIn { node: stand_in, .. },
                ..
            } if node == stand_in => {
                if let Some(operation) = self.find(*op) {
                    operation.asked.note(*node);
                    operation.answered.note(*node);
                }
            }
            EventKind::PartitionStarted { id } => {
                let standing = simulation
                    .partitions()
                    .active()
                    .iter()
                    .find(|partition| partition.id == *id);
                if let Some(partition) = standing {
                    let name = partition.name.clone();
                    let shape = partition.shape.clone();
                    self.record_fault(
                        at,
                        FaultKind::Partition {
                            id: *id,
                            name,
                            has_unnamed_side: simulation.has_unnamed_side(&shape),
                            shape,
                        },
                    );
                }
            }
            EventKind::PartitionHealed {
                id,
                dropped: killed,
            } => {
                self.record_fault(
                    at,
                    FaultKind::Healed {
                        id: *id,
                        killed: *killed,
                    },
                );
            }
            &EventKind::Membership { node, event } => {
                self.record_fault(at, FaultKind::Membership { node, event });
            }
            EventKind::NodeFault { node, fault, count } => {
                self.record_fault(
                    at,
                    FaultKind::Node {
                        node: *node,
                        fault: *fault,
                        count: *count,
                    },
                );
            }
            EventKind::ConfigChanged(command)
                if !matches!(
                    **command,
                    Command::AddKey(_) | Command::Join(_) | Command::Leave(_)
                ) =>
            {
                self.record_fault(at, FaultKind::Turned(Arc::clone(command)));
            }
            _ => {}
        }
    }

    /// The complete history.
    pub fn finish(self) -> RunHistory {
        self.history
    }

    /// Returns the origin for an operation whose command repeats none of another run.
    pub(crate) fn new_origin(&self) -> OperationOrigin {
        OperationOrigin::Command(self.next_command)
    }

    /// Notes the origin of the command whose facts come next.
    pub(crate) fn begin_command(&mut self, origin: Option<OperationOrigin>) {
        self.logged_origin = origin;
    }

    fn take_command_origin(&mut self) -> OperationOrigin {
        let origin = self.logged_origin.take().unwrap_or(self.new_origin());
        if let OperationOrigin::Command(number) = origin {
            self.next_command = number + 1;
        }
        origin
    }

    fn point(&mut self, position: RunPosition) -> Point {
        let order = self.points;
        self.points += 1;
        Point { order, position }
    }

    fn find(&mut self, op: OperationId) -> Option<&mut RunOperation> {
        let place = self.history.place_of(op)?;
        self.history.revision += 1;
        self.history.operations.get_mut(place)
    }

    #[inline(never)]
    fn on_response(&mut self, op: OperationId, from: NodeId) {
        let waits = |operation: &RunOperation| operation.returned.is_none();
        if self.history.operation(op).is_some_and(waits)
            && let Some(operation) = self.find(op)
        {
            operation.answered.note(from);
        }
    }

    #[inline(never)]
    fn on_follower_ack(&mut self, simulation: &Simulation) {
        for op in self.replicating.clone() {
            if let Some(operation) = self.find(op) {
                note_followers(operation, simulation);
            }
        }
    }

    #[inline(never)]
    fn accepted(
        &mut self,
        op: OperationId,
        node: NodeId,
        version: &Arc<Version>,
        position: RunPosition,
        simulation: &Simulation,
    ) {
        let owner = simulation.is_owner(node, version.key);
        self.last_accepted = Some(op);
        let Some(operation) = self.find(op) else {
            return;
        };
        let accepted = Accepted {
            position,
            version: Arc::clone(version),
        };
        if !operation.add_attempt(&accepted) {
            return;
        }
        operation.accepted = Some(accepted);
        operation.coordinator = Some(node);
        if owner {
            operation.asked.note(node);
            if operation.returned.is_none() {
                operation.answered.note(node);
            }
        }
        if !operation.by_workload
            && operation.required > 1
            && operation.returned.is_none()
            && simulation.settings().protocol.has_primary()
        {
            self.replicating.push(op);
        }
    }

    #[inline]
    fn sent(
        &mut self,
        op: OperationId,
        from: NodeId,
        to: NodeId,
        kind: MessageKind,
        simulation: &Simulation,
    ) {
        let Some(operation) = self.find(op) else {
            return;
        };
        let first = operation.coordinator.is_none();
        operation.coordinator.get_or_insert(from);
        if kind == MessageKind::ForwardReply {
            return;
        }
        // A coordinator reads what it holds itself before it asks others.
        let reads = first && operation.act.is_read();
        if reads && simulation.is_owner(from, operation.key) {
            operation.asked.note(from);
            if operation.returned.is_none() {
                operation.answered.note(from);
            }
        }
        operation.asked.note(to);
    }

    #[inline(never)]
    fn answered(
        &mut self,
        op: OperationId,
        outcome: &OperationOutcome,
        at: RunPosition,
        simulation: &Simulation,
        ledger: &Ledger,
    ) {
        self.waiting = self.waiting.saturating_sub(1);
        self.replicating.retain(|other| *other != op);
        let returned = self.point(at);
        let is_leaderless = simulation.settings().protocol.has_no_leader();
        let Some(operation) = self.find(op) else {
            return;
        };
        operation.returned = Some(returned);
        operation.answer = Some(outcome.clone());
        operation.end_attempts(outcome);
        if let Some(answered) = ledger.answered(op) {
            operation.cached = answered.cached;
            operation.source = Some(answered.source);
            operation.staleness.clone_from(&answered.staleness);
        }
        if !is_leaderless && operation.required > 1 {
            note_followers(operation, simulation);
        }
        if !outcome.is_ok() {
            operation.holdup = Holdup::of(operation, simulation);
        }
        if !matches!(outcome, OperationOutcome::Found(_)) || operation.cached.is_some() {
            return;
        }
        if !is_leaderless {
            if let Some(source) = operation.source
                && operation.answered.is_empty()
            {
                operation.asked.note(source);
                operation.answered.note(source);
            }
        } else if operation.asked.is_empty() {
            // The coordinator answered from its own data.
            let contact = operation.contacts.last().copied();
            operation.coordinator = operation.coordinator.or(contact);
            if let Some(node) = operation.coordinator {
                operation.asked = Nodes::of(node);
                operation.answered.note(node);
            }
        }
    }

    fn record_fault(&mut self, position: RunPosition, kind: FaultKind) {
        let position = self.point(position);
        self.history.faults.push(Fault { position, kind });
        self.history.revision += 1;
    }
}

/// Returns true if the sender of such a message is the coordinator of its operation.
fn tells_who_coordinates(kind: MessageKind) -> bool {
    matches!(
        kind,
        MessageKind::Write | MessageKind::Read | MessageKind::ForwardReply
    )
}

/// Returns true if such a message is a replica's response to the coordinator.
fn answers(kind: MessageKind) -> bool {
    matches!(
        kind,
        MessageKind::WriteAck | MessageKind::ReadReply | MessageKind::Digest
    )
}

/// Adds the followers that have acknowledged a write, until it has enough. Their messages name an
/// offset and no operation, so no fact tells which write they are about.
#[inline(never)]
fn note_followers(operation: &mut RunOperation, simulation: &Simulation) {
    if operation.answered.len() < operation.required.into()
        && let Some((primary, write)) = operation.coordinator.zip(operation.write())
    {
        for follower in simulation.acknowledgements(primary, write) {
            operation.asked.note(follower);
            operation.answered.note(follower);
        }
    }
}
