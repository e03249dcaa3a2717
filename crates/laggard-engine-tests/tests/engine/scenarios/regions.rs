//! One table in several regions (`docs/rules.md#dynamodb`).

use laggard_sim::{
    ClientId, CommandError, KeyId, OperationId, OperationOutcome, Seed,
    action::{
        CausalContext, ClientOperation, Command, ConsistencyLevel, KeyOperation, LevelError,
        ReadConsistency, WritePrecondition,
    },
    data::Value,
    net::PartitionShape,
    scenario::Scenario,
};

use crate::{
    scenarios::{
        cluster::{Cluster, operation},
        support::{scenario, values},
    },
    support::write_action,
};

/// Two regions of three replicas, in which x holds `old`. The latency is 1 ms within a region and
/// 80 ms between them.
const TABLES: &str = "
title: Global tables
cluster:
  replicas:
    - {name: u1, zone: us}
    - {name: u2, zone: us}
    - {name: u3, zone: us}
    - {name: e1, zone: eu}
    - {name: e2, zone: eu}
    - {name: e3, zone: eu}
  replication: {multi_region: {}}
network:
  latency: 1ms
  links: [{between: [us, eu], latency: 80ms}]
clients: [{name: ann, at: u1}, {name: bob, at: e1}, {name: cid, at: u2}]
data: {x: old}
";

impl Cluster {
    pub(super) fn of(yaml: &str) -> Self {
        Self::start(scenario(yaml), Seed(42))
    }

    pub(super) fn begin_write(&mut self, replica: &str, value: i64) -> OperationId {
        let action = KeyOperation::write(Value::Number(value));
        self.submit(operation(self.node(replica), KeyId(0), action, None))
    }

    fn begin_read(&mut self, replica: &str, level: ReadConsistency) -> OperationId {
        let level = Some(ConsistencyLevel::Fresh(level));
        self.submit(operation(
            self.node(replica),
            KeyId(0),
            KeyOperation::Read,
            level,
        ))
    }

    fn found(&self, read: OperationId) -> Option<Vec<String>> {
        match self.answer(read)? {
            OperationOutcome::Found(held) => Some(values(&held)),
            _ => None,
        }
    }
}

/// An eventually consistent read goes to any replica of the region, so it can be stale. A strong
/// read cannot.
#[test]
fn eventual_reads_pick_any_replica_of_the_region() {
    let mut cluster = Cluster::of(TABLES);
    let isolated = cluster.node("u3");
    cluster.apply(Command::Partition {
        name: None,
        shape: PartitionShape::Link(cluster.node("u1"), isolated),
    });
    cluster.begin_write("u1", 7);
    cluster.wait_ms(20);
    let mut seen = Vec::new();
    for _ in 0..30 {
        let read = cluster.begin_read("u2", ReadConsistency::Eventual);
        cluster.wait_ms(20);
        seen.extend(cluster.found(read).expect("somebody answered"));
        let strong = cluster.begin_read("u2", ReadConsistency::Strong);
        cluster.wait_ms(20);
        assert_eq!(cluster.found(strong).expect("a majority is there"), ["7"]);
    }

    let stale = seen.iter().filter(|value| *value == "old").count();
    assert!(
        (3..=17).contains(&stale),
        "about a third goes to u3: {stale} of 30"
    );
}

#[test]
fn a_conditional_write_needs_a_version_that_its_client_knows() {
    let mut cluster = Cluster::of(TABLES);
    let write = KeyOperation::Write {
        value: Value::Number(1),
        context: CausalContext::Conditional(WritePrecondition::LastRead),
        stamp: None,
        ttl: None,
    };
    let command = Command::Submit(operation(cluster.node("u1"), KeyId(0), write, None));
    assert_eq!(cluster.try_to(command), Err(CommandError::NoKnownVersion));
}

#[test]
fn levels_of_other_protocols_are_refused() {
    let mut cluster = Cluster::of(TABLES);
    let operation = |action, level| ClientOperation {
        client: ClientId(0),
        node: None,
        key: KeyId(0),
        action,
        level,
        wait: None,
    };

    let mut refused =
        |action, level| cluster.try_to(Command::Submit(operation(action, Some(level))));
    assert_eq!(
        refused(KeyOperation::Read, ConsistencyLevel::Quorum),
        Err(LevelError::FreshnessOnly.into())
    );
    assert_eq!(
        refused(
            KeyOperation::Read,
            ConsistencyLevel::Fresh(ReadConsistency::Session)
        ),
        Err(LevelError::NoSuchLevel(ReadConsistency::Session).into())
    );

    let write = write_action(Value::Number(1));
    assert_eq!(
        refused(write, ConsistencyLevel::One),
        Err(LevelError::WritesByMajority.into())
    );

    let mut plain = Cluster::start(Scenario::with_replicas(3), Seed(1));
    let mut refused = |action, level| plain.try_to(Command::Submit(operation(action, level)));
    assert_eq!(
        refused(
            KeyOperation::Read,
            Some(ConsistencyLevel::Fresh(ReadConsistency::Strong))
        ),
        Err(LevelError::NoSuchLevel(ReadConsistency::Strong).into())
    );

    let context = CausalContext::Conditional(WritePrecondition::Absent);
    let write = KeyOperation::Write {
        value: Value::Number(1),
        context,
        stamp: None,
        ttl: None,
    };
    assert_eq!(refused(write, None), Err(CommandError::NoConditionalWrites));
}
