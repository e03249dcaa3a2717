//! Replicas that join and leave, and changes of N (`docs/members.md`).

mod copies;
mod joining;
mod leaders;
mod leaving;

use std::sync::Arc;

use laggard_sim::{
    KeyId, NodeId, OperationOutcome, SimDuration,
    action::{
        Command, ConsistencyLevel, HealTarget, KeyOperation, MemberChange, NewReplica, NodeFault,
        ReplicationFactor, SettingChange,
    },
    data::Value,
    net::PartitionShape,
};

use crate::scenarios::{
    cluster::{Cluster, operation},
    support::scenario,
};

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);
const C: NodeId = NodeId(2);
const D: NodeId = NodeId(3);

/// The number of keys in every cluster.
const KEYS: usize = 60;

fn keys() -> impl Iterator<Item = KeyId> {
    (0..KEYS).map(KeyId::at)
}

impl Cluster {
    /// Returns a cluster whose keys all start with the value `old`.
    fn new(settings: &str) -> Self {
        let data: Vec<String> = (0..KEYS).map(|key| format!("k{key}: old")).collect();
        let data = data.join(", ");
        let scenario = scenario(&format!(
            "title: Members\nnetwork: {{latency: 1ms}}\ndata: {{{data}}}\n{settings}\n"
        ));
        let seed = scenario.seed;
        Self::start(scenario, seed)
    }

    /// Returns Cassandra without hints, so that a replica which misses a write goes on lacking it.
    fn cassandra(replicas: usize, copies: u16) -> Self {
        Self::new(&format!(
            "system: cassandra
cluster: {{replicas: {replicas}, replication: {{leaderless: {{n: {copies}, hints: off, speculative: off}}}}}}"
        ))
    }

    /// Runs until no change of members is under way, and returns how long that took.
    #[track_caller]
    fn finish_change(&mut self) -> SimDuration {
        let start = self.timeline.position().time;
        while self.simulation().transfer().is_some() {
            let limit = start + SimDuration::secs(120);
            assert!(self.timeline.step_within(limit), "the change is stuck");
        }
        self.timeline.position().time.since(start)
    }

    fn write(&mut self, node: NodeId, key: KeyId, level: ConsistencyLevel) -> OperationOutcome {
        let action = KeyOperation::write(Value::text("new"));
        self.operate(operation(node, key, action, Some(level)))
    }

    /// Writes `new` to every replica of `key` except `skipped`.
    fn write_without(&mut self, key: KeyId, skipped: NodeId) {
        let mut others = self.owners(key).into_iter().filter(|node| *node != skipped);
        let coordinator = others.next().expect("another replica");
        self.apply(Command::partition(PartitionShape::Isolate(skipped)));
        assert!(
            self.write(coordinator, key, ConsistencyLevel::Quorum)
                .is_ok()
        );
        self.apply(Command::Heal(HealTarget::All));
    }

    /// Writes every key to two of its three replicas, which the keys leave out in turn.
    fn write_on_two_of_three(&mut self) {
        for key in keys() {
            self.write_without(key, self.owners(key)[key.index() % 3]);
        }
    }

    fn keys_of(&self, node: NodeId) -> Vec<KeyId> {
        keys()
            .filter(|key| self.owners(*key).contains(&node))
            .collect()
    }

    /// Returns how many of the replicas of `key` hold `value`.
    fn holders(&self, key: KeyId, value: &str) -> usize {
        let owners = self.owners(key).into_iter();
        owners.filter(|node| self.held(*node, key) == value).count()
    }

    /// Returns the keys whose new value is left on only one of their replicas.
    fn left_on_one(&self) -> Vec<KeyId> {
        keys()
            .filter(|key| self.holders(*key, "new") == 1)
            .collect()
    }
}

fn add(name: &str) -> Command {
    add_replica(NewReplica::named(name))
}

fn add_replica(replica: NewReplica) -> Command {
    Command::Members(MemberChange::Add(Arc::new(replica)))
}

fn remove(node: NodeId) -> Command {
    Command::Members(MemberChange::Remove { node, force: false })
}

fn cleanup() -> Command {
    Command::Members(MemberChange::Cleanup(None))
}

fn set_copies(copies: u16) -> Command {
    Command::Set(SettingChange::Copies(ReplicationFactor::InAll(copies)))
}

fn crash(node: NodeId) -> Command {
    Command::Fault(NodeFault::Crash, node)
}
