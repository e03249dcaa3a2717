//! An operation that a test puts together and then sends.

use laggard_run::Timeline;
use laggard_sim::{
    ClientId, CommandError, KeyId, NodeId, OperationId, OperationOutcome, SimDuration,
    action::{ClientOperation, Command, ConsistencyLevel, KeyOperation, ReplicaWait},
};

use super::{
    name::Name,
    run::{Run, values},
};

/// An operation that has not been sent yet. By default it is an operation of the first client on
/// the first key, which follows the client's route and has the cluster's level.
#[derive(Debug)]
#[must_use = "a request does nothing until it is sent"]
pub struct Request<'a, R> {
    run: &'a mut R,
    operation: ClientOperation,
}

impl<'a, R: Run> Request<'a, R> {
    pub(super) fn new(run: &'a mut R, action: KeyOperation) -> Self {
        let operation = ClientOperation::new(ClientId(0), KeyId(0), action);
        Self { run, operation }
    }

    /// Chooses the client.
    pub fn by(mut self, client: &str) -> Self {
        self.operation.client = client.id_in(self.run.simulation());
        self
    }

    /// Chooses the key.
    pub fn key(mut self, key: impl Name<KeyId>) -> Self {
        self.operation.key = key.id_in(self.run.simulation());
        self
    }

    /// Chooses the coordinator.
    pub fn at(mut self, replica: impl Name<NodeId>) -> Self {
        self.operation.node = Some(replica.id_in(self.run.simulation()));
        self
    }

    /// Chooses the consistency level.
    pub fn level(mut self, level: ConsistencyLevel) -> Self {
        self.operation.level = Some(level);
        self
    }

    /// Lets a write wait for replicas, as `WAIT` does in Redis.
    pub fn waiting_for(mut self, replicas: ReplicaWait) -> Self {
        self.operation.wait = Some(replicas);
        self
    }

    /// Sends the request, without waiting for its answer.
    #[track_caller]
    pub fn send(mut self) -> OperationId {
        self.submit().expect("the request is accepted")
    }

    /// Returns the error with which the simulation refuses to send the request.
    #[track_caller]
    pub fn refusal(mut self) -> CommandError {
        self.submit().expect_err("the request is refused")
    }

    fn submit(&mut self) -> Result<OperationId, CommandError> {
        let op = self.run.simulation().next_op();
        self.run.try_to(Command::Submit(self.operation.clone()))?;
        Ok(op)
    }
}

impl Request<'_, Timeline> {
    /// Sends the request, and waits for its answer in steps of 10 ms.
    #[track_caller]
    pub fn outcome(mut self) -> OperationOutcome {
        let op = self.submit().expect("the request is accepted");
        loop {
            self.run.wait(SimDuration::millis(10));
            let record = self.run.history().operation(op).expect("submitted");
            if let Some(answer) = &record.answer {
                return answer.clone();
            }
        }
    }

    /// Sends a read, and waits for its value. The text is empty if the read finds nothing.
    #[track_caller]
    pub fn value(self) -> String {
        match self.outcome() {
            OperationOutcome::Found(held) => values(&held).join("+"),
            other => panic!("the read ended with {other:?}"),
        }
    }
}
