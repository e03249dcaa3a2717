//! Replicas that join and leave, and changes of N (`docs/members.md`).

mod copies;
mod joining;
mod leaders;
mod leaving;

use std::sync::Arc;

use laggard_sim::{
    KeyId, NodeId, SimDuration,
    action::{
        Command, ConsistencyLevel, MemberChange, NewReplica, ReplicationFactor, SettingChange,
    },
};
use laggard_testkit::{Cluster, Name, UnlessHalted as _};

/// The number of keys in every cluster.
const KEYS: usize = 60;

fn keys() -> impl Iterator<Item = KeyId> {
    (0..KEYS).map(KeyId::at)
}

/// Returns a cluster whose keys all start with the value `old`.
fn filled(settings: &str) -> Cluster {
    let data: Vec<String> = (0..KEYS).map(|key| format!("k{key}: old")).collect();
    let data = data.join(", ");
    Cluster::new(&format!(
        "title: Members\nnetwork: {{latency: 1ms}}\ndata: {{{data}}}\n{settings}\n"
    ))
}

/// Returns Cassandra without hints, so that a replica which misses a write goes on lacking it.
fn cassandra(replicas: usize, copies: u16) -> Cluster {
    filled(&format!(
        "system: cassandra
cluster: {{replicas: {replicas}, replication: {{leaderless: {{n: {copies}, hints: off, speculative: off}}}}}}"
    ))
}

/// The steps and questions that the tests of members share.
trait Members {
    /// Begins to remove a replica.
    fn remove(&mut self, replica: impl Name<NodeId>);

    /// Runs until no change of members is under way, and returns how long that took.
    fn finish_change(&mut self) -> SimDuration;

    /// Writes `new` to every replica of `key` except `skipped`.
    fn write_without(&mut self, key: KeyId, skipped: impl Name<NodeId>);

    /// Writes every key to two of its three replicas, which the keys leave out in turn.
    fn write_on_two_of_three(&mut self);

    /// Returns the keys that a replica stores.
    fn keys_of(&self, replica: impl Name<NodeId>) -> Vec<KeyId>;

    /// Returns how many of the replicas of `key` hold `value`.
    fn holders(&self, key: impl Name<KeyId>, value: &str) -> usize;

    /// Returns the keys whose new value is left on only one of their replicas.
    fn left_on_one(&self) -> Vec<KeyId>;
}

impl Members for Cluster {
    #[track_caller]
    fn remove(&mut self, replica: impl Name<NodeId>) {
        self.apply(removal(self.node(replica)));
    }

    #[track_caller]
    fn finish_change(&mut self) -> SimDuration {
        let start = self.run.position().time;
        while self.simulation().transfer().is_some() {
            let limit = start + SimDuration::secs(120);
            assert!(
                self.run.step_within(limit).unless_halted(),
                "the change is stuck"
            );
        }
        self.run.position().time.since(start)
    }

    fn write_without(&mut self, key: KeyId, skipped: impl Name<NodeId>) {
        let skipped = self.node(skipped);
        let mut others = self.owners(key).into_iter().filter(|node| *node != skipped);
        let coordinator = others.next().expect("another replica");
        self.isolate(skipped);
        let write = self.write("new").key(key).at(coordinator);
        assert!(write.level(ConsistencyLevel::Quorum).outcome().is_ok());
        self.heal();
    }

    fn write_on_two_of_three(&mut self) {
        for key in keys() {
            self.write_without(key, self.owners(key)[key.index() % 3]);
        }
    }

    fn keys_of(&self, replica: impl Name<NodeId>) -> Vec<KeyId> {
        let node = self.node(replica);
        keys()
            .filter(|key| self.owners(*key).contains(&node))
            .collect()
    }

    fn holders(&self, key: impl Name<KeyId>, value: &str) -> usize {
        let owners = self.owners(key).into_iter();
        owners.filter(|node| self.held(*node, key) == value).count()
    }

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

fn removal(node: NodeId) -> Command {
    Command::Members(MemberChange::Remove { node, force: false })
}

fn cleanup() -> Command {
    Command::Members(MemberChange::Cleanup(None))
}

fn set_copies(copies: u16) -> Command {
    Command::Set(SettingChange::Copies(ReplicationFactor::InAll(copies)))
}
