//! The driver of the scenarios that give commands one by one.

use std::sync::Arc;

use laggard_run::{CommandSource, Timeline, check::Ledger};
use laggard_sim::{
    ClientId, CommandError, KeyId, NodeId, OperationId, OperationOutcome, Seed, SimDuration,
    Simulation,
    action::{ClientOperation, Command, ConsistencyLevel, KeyOperation},
    scenario::Scenario,
};

use crate::scenarios::support::values;

/// A run that a test drives with commands. The modules of the subjects add methods of their own.
pub(crate) struct Cluster {
    pub(crate) timeline: Timeline,
}

impl Cluster {
    pub(crate) fn start(scenario: Scenario, seed: Seed) -> Self {
        Self {
            timeline: Timeline::new(Arc::new(scenario), seed),
        }
    }

    pub(crate) fn fork(&self) -> Self {
        Self {
            timeline: self.timeline.fork(),
        }
    }

    pub(crate) fn simulation(&self) -> &Simulation {
        self.timeline.simulation()
    }

    pub(crate) fn ledger(&self) -> &Ledger {
        self.timeline.ledger()
    }

    pub(crate) fn lost_writes(&self) -> u64 {
        self.ledger().lost_writes(self.simulation())
    }

    pub(crate) fn node(&self, name: &str) -> NodeId {
        let scenario = self.simulation().scenario();
        scenario.node_named(name).expect("a replica")
    }

    pub(crate) fn owners(&self, key: KeyId) -> Vec<NodeId> {
        self.simulation().owners(key).collect()
    }

    /// Returns the value that `node` holds, or an empty text if it holds nothing.
    pub(crate) fn held(&self, node: NodeId, key: KeyId) -> String {
        values(self.simulation().held(node, key)).concat()
    }

    pub(crate) fn try_to(&mut self, command: Command) -> Result<(), CommandError> {
        self.timeline.apply(command, CommandSource::Program)
    }

    #[track_caller]
    pub(crate) fn apply(&mut self, command: Command) {
        self.try_to(command).expect("the command is accepted");
    }

    /// Returns the sentence with which `command` is refused.
    #[track_caller]
    pub(crate) fn refusal(&mut self, command: Command) -> String {
        self.try_to(command).expect_err("refused").to_string()
    }

    pub(crate) fn wait(&mut self, span: SimDuration) {
        self.timeline
            .advance_to(self.timeline.position().time + span);
    }

    pub(crate) fn wait_ms(&mut self, millis: u64) {
        self.wait(SimDuration::millis(millis));
    }

    /// Begins an operation, without waiting for its answer.
    #[track_caller]
    pub(crate) fn submit(&mut self, operation: ClientOperation) -> OperationId {
        let op = self.simulation().next_op();
        self.apply(Command::Submit(operation));
        op
    }

    /// Returns the answer to `op`, if it has come.
    pub(crate) fn answer(&self, op: OperationId) -> Option<OperationOutcome> {
        let record = self.timeline.history().operation(op).expect("submitted");
        record.answer.clone()
    }

    /// Performs an operation, and waits for its answer in steps of 10 ms.
    pub(crate) fn operate(&mut self, operation: ClientOperation) -> OperationOutcome {
        let op = self.submit(operation);
        loop {
            self.wait_ms(10);
            if let Some(answer) = self.answer(op) {
                return answer;
            }
        }
    }

    /// Returns the value that a read finds, or an empty text if it finds nothing.
    #[track_caller]
    pub(crate) fn read(&mut self, node: NodeId, key: KeyId, level: ConsistencyLevel) -> String {
        match self.operate(operation(node, key, KeyOperation::Read, Some(level))) {
            OperationOutcome::Found(held) => values(&held).concat(),
            other => panic!("{other:?}"),
        }
    }
}

/// Returns an operation of the first client, with `node` as its coordinator.
pub(crate) fn operation(
    node: NodeId,
    key: KeyId,
    action: KeyOperation,
    level: Option<ConsistencyLevel>,
) -> ClientOperation {
    ClientOperation {
        node: Some(node),
        level,
        ..ClientOperation::new(ClientId(0), key, action)
    }
}
