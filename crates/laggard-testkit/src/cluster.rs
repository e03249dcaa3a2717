//! The driver of the tests that give commands one by one.
//!
//! ```text
//! let mut cluster = Cluster::new("{title: A stale read, data: {x: old}}");
//! cluster.isolate("c");
//! cluster.write("new").at("a").level(Quorum).send();
//! cluster.wait_ms(500);
//! assert_eq!(cluster.read().at("c").value(), "old");
//! ```

mod name;
mod request;
mod run;

use std::sync::Arc;

use laggard_run::{Timeline, check::Ledger};
use laggard_sim::{
    CommandError, Fact, KeyId, NodeId, OperationId, OperationOutcome, SimDuration, Simulation,
    action::{Command, HealTarget, KeyOperation, NodeFault, PromotionMethod, SettingChange},
    data::Value,
    net::PartitionShape,
};
pub use name::Name;
pub use request::Request;
pub use run::{Run, values};

use crate::scenarios::scenario;

/// A run that a test drives with commands. Its methods panic if a name is unknown or a command is
/// refused.
///
/// The run is a [`Timeline`], unless a test records or checks the steps in a [`Run`] of its own.
#[derive(Debug)]
pub struct Cluster<R = Timeline> {
    /// The run that receives the commands.
    pub run: R,
}

/// Methods that need a timeline.
impl Cluster {
    /// Starts the cluster of a preset, without playing its script.
    #[track_caller]
    pub fn new(yaml: &str) -> Self {
        let scenario = Arc::new(scenario(yaml));
        let seed = scenario.seed;
        Self {
            run: Timeline::new(scenario, seed),
        }
    }

    /// Returns a separate cluster that goes on from the present state.
    #[must_use]
    pub fn fork(&self) -> Self {
        Self {
            run: self.run.fork(),
        }
    }

    /// Goes on without the ledger and the history, which makes a long run quicker.
    pub fn without_records(self) -> Cluster<Simulation> {
        Cluster {
            run: self.simulation().clone(),
        }
    }

    /// Returns the ledger of the run.
    pub fn ledger(&self) -> &Ledger {
        self.run.ledger()
    }

    /// Returns the number of acknowledged writes that are lost.
    pub fn lost_writes(&self) -> u64 {
        self.ledger().lost_writes(self.simulation())
    }

    /// Returns all facts so far. It panics if the run is so long that it has forgotten some.
    pub fn facts(&self) -> Vec<Fact> {
        let log = self.run.fact_log();
        assert_eq!(
            log.complete_since(),
            self.run.beginning(),
            "facts are missing"
        );
        log.facts().cloned().collect()
    }

    /// Returns the answer to `op`, if it has come.
    pub fn answer(&self, op: OperationId) -> Option<&OperationOutcome> {
        let record = self.run.history().operation(op).expect("submitted");
        record.answer.as_ref()
    }

    /// Returns the answers so far, in the order in which their operations began.
    pub fn outcomes(&self) -> Vec<OperationOutcome> {
        let operations = self.run.history().operations.iter();
        operations
            .filter_map(|operation| operation.answer.clone())
            .collect()
    }

    /// Returns the value of each successful read as [`Self::held`] does, in the order in which the
    /// reads began.
    pub fn values_read(&self) -> Vec<String> {
        let mut found = Vec::new();
        for outcome in self.outcomes() {
            if let OperationOutcome::Found(held) = outcome {
                found.push(values(&held).join("+"));
            }
        }
        found
    }
}

/// Methods that give commands and let time pass.
impl<R: Run> Cluster<R> {
    /// Gives a command that must be accepted.
    #[track_caller]
    pub fn apply(&mut self, command: Command) {
        self.try_to(command).expect("the command is accepted");
    }

    /// Gives a command that may be refused.
    ///
    /// # Errors
    ///
    /// Fails if the simulation refuses the command.
    pub fn try_to(&mut self, command: Command) -> Result<(), CommandError> {
        self.run.try_to(command)
    }

    /// Returns the sentence with which `command` is refused.
    #[track_caller]
    pub fn refusal(&mut self, command: Command) -> String {
        self.try_to(command).expect_err("refused").to_string()
    }

    /// Prepares a write of a text.
    pub fn write(&mut self, value: &str) -> Request<'_, R> {
        self.request(KeyOperation::write(Value::text(value)))
    }

    /// Prepares a delete.
    pub fn delete(&mut self) -> Request<'_, R> {
        self.request(KeyOperation::write(Value::Tombstone))
    }

    /// Prepares a read.
    pub fn read(&mut self) -> Request<'_, R> {
        self.request(KeyOperation::Read)
    }

    /// Prepares any operation.
    pub fn request(&mut self, action: KeyOperation) -> Request<'_, R> {
        Request::new(&mut self.run, action)
    }

    /// Applies any fault to a replica.
    #[track_caller]
    pub fn fault(&mut self, fault: NodeFault, replica: impl Name<NodeId>) {
        self.apply(Command::Fault(fault, self.node(replica)));
    }

    /// Crashes a replica.
    #[track_caller]
    pub fn crash(&mut self, replica: impl Name<NodeId>) {
        self.fault(NodeFault::Crash, replica);
    }

    /// Crashes a replica and erases its disk.
    #[track_caller]
    pub fn destroy(&mut self, replica: impl Name<NodeId>) {
        self.fault(NodeFault::Destroy, replica);
    }

    /// Restarts a replica that is down.
    #[track_caller]
    pub fn restart(&mut self, replica: impl Name<NodeId>) {
        self.fault(NodeFault::Restart, replica);
    }

    /// Freezes a replica, so that its messages wait.
    #[track_caller]
    pub fn freeze(&mut self, replica: impl Name<NodeId>) {
        self.fault(NodeFault::Freeze, replica);
    }

    /// Lets a frozen replica go on.
    #[track_caller]
    pub fn thaw(&mut self, replica: impl Name<NodeId>) {
        self.fault(NodeFault::Thaw, replica);
    }

    /// Promotes a replica by hand.
    #[track_caller]
    pub fn promote(&mut self, replica: impl Name<NodeId>) {
        self.apply(Command::Promote(self.node(replica), PromotionMethod::Hand));
    }

    /// Cuts all links of a replica.
    pub fn isolate(&mut self, replica: impl Name<NodeId>) {
        self.partition(PartitionShape::Isolate(self.node(replica)));
    }

    /// Cuts the link between two replicas.
    pub fn cut(&mut self, one: &str, other: &str) {
        self.partition(PartitionShape::Link(self.node(one), self.node(other)));
    }

    /// Cuts one direction of a link.
    pub fn cut_one_way(&mut self, from: &str, to: &str) {
        self.partition(PartitionShape::OneWay {
            from: self.node(from),
            to: self.node(to),
        });
    }

    /// Separates each group of replicas from all other replicas.
    pub fn split(&mut self, groups: &[&[&str]]) {
        let groups = groups.iter().map(|group| self.nodes(group)).collect();
        self.partition(PartitionShape::Groups(groups));
    }

    /// Heals all partitions.
    #[track_caller]
    pub fn heal(&mut self) {
        self.apply(Command::Heal(HealTarget::All));
    }

    /// Changes a setting.
    #[track_caller]
    pub fn set(&mut self, change: SettingChange) {
        self.apply(Command::Set(change));
    }

    /// Lets simulated time pass.
    pub fn wait(&mut self, span: SimDuration) {
        self.run.wait(span);
    }

    /// Lets this many milliseconds pass.
    pub fn wait_ms(&mut self, millis: u64) {
        self.wait(SimDuration::millis(millis));
    }

    fn partition(&mut self, shape: PartitionShape) {
        self.apply(Command::partition(shape));
    }
}

/// Methods that inspect the replicas.
impl<R: Run> Cluster<R> {
    /// Returns the present state.
    pub fn simulation(&self) -> &Simulation {
        self.run.simulation()
    }

    /// Returns the id of a replica.
    pub fn node(&self, replica: impl Name<NodeId>) -> NodeId {
        replica.id_in(self.simulation())
    }

    /// Returns the ids of several replicas.
    pub fn nodes(&self, replicas: &[&str]) -> Vec<NodeId> {
        replicas.iter().map(|name| self.node(*name)).collect()
    }

    /// Returns the replicas that store `key`.
    pub fn owners(&self, key: impl Name<KeyId>) -> Vec<NodeId> {
        let simulation = self.simulation();
        simulation.owners(key.id_in(simulation)).collect()
    }

    /// Returns the replicas that do not store `key`.
    pub fn non_owners(&self, key: impl Name<KeyId>) -> Vec<NodeId> {
        let owners = self.owners(key);
        let nodes = self.simulation().node_ids();
        nodes.filter(|node| !owners.contains(node)).collect()
    }

    /// Returns the value that a replica holds, or an empty text if it holds nothing. Siblings are
    /// joined by `+`.
    pub fn held(&self, replica: impl Name<NodeId>, key: impl Name<KeyId>) -> String {
        let key = key.id_in(self.simulation());
        values(self.simulation().held(self.node(replica), key)).join("+")
    }
}
