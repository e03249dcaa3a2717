//! Several regions that share one log, with one region that accepts writes. These tests check the
//! cost and the guarantee of each level (`docs/rules.md#cosmos-db`).

use laggard_sim::{
    ClientId, KeyId, OperationId, OperationOutcome, SimTime,
    action::{
        CausalContext, ClientOperation, Command, ConsistencyLevel, HealTarget, KeyOperation,
        LevelError, NodeFault, ReadConsistency,
    },
    net::PartitionShape,
};

use crate::scenarios::{
    cluster::Cluster,
    support::{everywhere, held_at, values},
};

/// Returns a preset with two regions of four replicas, in which `us` accepts the writes and x holds
/// `old`. The latency is 1 ms within a region and 80 ms between them.
fn one_log(rules: &str) -> String {
    format!(
        "
title: Levels
cluster:
  replicas:
    - {{name: u1, zone: us}}
    - {{name: u2, zone: us}}
    - {{name: u3, zone: us}}
    - {{name: u4, zone: us}}
    - {{name: e1, zone: eu}}
    - {{name: e2, zone: eu}}
    - {{name: e3, zone: eu}}
    - {{name: e4, zone: eu}}
  replication: {{multi_region: {{between: one_log, {rules}}}}}
network:
  latency: 1ms
  links: [{{between: [us, eu], latency: 80ms}}]
clients: [{{name: ann, at: u1}}, {{name: bob, at: e2}}]
data: {{x: old}}
"
    )
}

/// Returns the milliseconds from `begun` to the answer of `op`.
fn took(cluster: &Cluster, begun: SimTime, op: OperationId) -> u64 {
    let record = cluster.timeline.history().operation(op).expect("submitted");
    let answered = record.returned.expect("answered").position;
    answered.time.since(begun).0 / 1_000_000
}

/// A write waits for a majority of the write region. At the level `strong` it also waits for every
/// other region.
#[test]
fn a_strong_write_waits_for_every_region_and_others_do_not() {
    for (level, write) in [
        ("strong", 160..=170),
        ("bounded_staleness", 2..=4),
        ("session", 2..=4),
        ("consistent_prefix", 2..=4),
        ("eventual", 2..=4),
    ] {
        let mut cluster = Cluster::of(&one_log(&format!("level: {level}")));
        let begun = cluster.timeline.position().time;
        let op = cluster.begin_write("u1", 7, CausalContext::Last);
        cluster.wait_ms(1_000);
        assert!(
            write.contains(&took(&cluster, begun, op)),
            "{level}: {} ms",
            took(&cluster, begun, op)
        );
        assert_eq!(everywhere(cluster.simulation(), "x"), ["7"]);
    }
}

/// A strong read in the far region returns a write directly after that write is acknowledged. Reads
/// that begin while the write is in flight do not return it.
#[test]
fn a_far_reader_sees_what_the_level_promises() {
    let mut cluster = Cluster::of(&one_log("level: strong"));
    let write = cluster.begin_write("u1", 7, CausalContext::Last);
    cluster.wait_ms(50);
    let strong = cluster.begin_read("e2", ReadConsistency::Strong);
    let eventual = cluster.begin_read("e3", ReadConsistency::Eventual);
    while cluster.answer(write).is_none() {
        cluster.wait_ms(1);
    }
    let after = cluster.begin_read("e4", ReadConsistency::Strong);
    cluster.wait_ms(500);
    assert_eq!(
        cluster.found(strong).expect("answered"),
        ["old"],
        "the write was not acknowledged yet"
    );
    assert_eq!(cluster.found(eventual).expect("answered"), ["old"]);
    assert_eq!(cluster.found(after).expect("answered"), ["7"]);
}

/// A client in the far region writes through the write region, and then reads its write at every
/// replica of its own region.
#[test]
fn a_session_reads_its_own_write_in_the_far_region() {
    let mut cluster = Cluster::of(&one_log("level: session"));
    let begun = cluster.timeline.position().time;
    let write = cluster.begin_write("e2", 7, CausalContext::Last);
    while cluster.answer(write).is_none() {
        cluster.wait_ms(1);
    }
    assert!(
        (160..=170).contains(&took(&cluster, begun, write)),
        "there and back"
    );
    for replica in ["e1", "e2", "e3", "e4"] {
        let read = cluster.begin_read(replica, ReadConsistency::Session);
        cluster.wait_ms(300);
        assert_eq!(cluster.found(read).expect("answered"), ["7"]);
    }
}

/// While `eu` is unreachable, `us` accepts K more writes and then refuses writes until the heal.
#[test]
fn a_bounded_account_holds_writes_back_after_k_versions() {
    let rules = "level: bounded_staleness, bound: {versions: 5, time: 1h}";
    let mut cluster = Cluster::of(&one_log(rules));
    let shape = PartitionShape::Groups(vec![
        ["u1", "u2", "u3", "u4"]
            .map(|name| cluster.node(name))
            .to_vec(),
    ]);
    cluster.apply(Command::Partition { name: None, shape });
    let mut outcomes = Vec::new();
    for value in 0..8 {
        let op = cluster.begin_write("u1", value, CausalContext::Last);
        cluster.wait_ms(100);
        outcomes.push(matches!(
            cluster.answer(op).expect("answered"),
            OperationOutcome::Throttled { region: 1 }
        ));
    }

    assert_eq!(
        outcomes,
        [false, false, false, false, false, true, true, true]
    );

    let far = cluster.begin_read("e1", ReadConsistency::Bounded);
    cluster.wait_ms(100);
    assert_eq!(
        cluster.found(far).expect("available"),
        ["old"],
        "five versions behind, and no more"
    );

    cluster.apply(Command::Heal(HealTarget::All));
    cluster.wait_ms(10_000);
    let op = cluster.begin_write("u1", 9, CausalContext::Last);
    cluster.wait_ms(1_000);
    assert!(matches!(
        cluster.answer(op).expect("answered"),
        OperationOutcome::Written(_)
    ));
    assert_eq!(everywhere(cluster.simulation(), "x"), ["9"]);
}

/// Once a write has waited for `eu` for the time T, `us` refuses further writes.
#[test]
fn a_bounded_account_holds_writes_back_after_t() {
    let rules = "level: bounded_staleness, bound: {versions: 1000, time: 3s}";
    let mut cluster = Cluster::of(&one_log(rules));
    let shape = PartitionShape::Groups(vec![
        ["u1", "u2", "u3", "u4"]
            .map(|name| cluster.node(name))
            .to_vec(),
    ]);
    cluster.apply(Command::Partition { name: None, shape });
    let mut held_back = None;
    for value in 0..50 {
        let begun = cluster.timeline.position().time;
        let op = cluster.begin_write("u1", value, CausalContext::Last);
        cluster.wait_ms(100);
        if matches!(
            cluster.answer(op).expect("answered"),
            OperationOutcome::Throttled { .. }
        ) {
            held_back.get_or_insert(begun);
        } else {
            assert_eq!(
                held_back, None,
                "once is for ever while the partition lasts"
            );
        }
    }
    assert_eq!(held_back, Some(SimTime(3_000_000_000)));
}

/// A read may use a weaker level than the account's level, but not a stronger one.
#[test]
fn a_read_may_not_ask_for_more_than_the_account_pays_for() {
    let mut cluster = Cluster::of(&one_log("level: session"));
    let read_at_level = |level| ClientOperation {
        client: ClientId(0),
        node: None,
        key: KeyId(0),
        action: KeyOperation::Read,
        level: Some(ConsistencyLevel::Fresh(level)),
        wait: None,
    };

    let strong = cluster.try_to(Command::Submit(read_at_level(ReadConsistency::Strong)));
    assert_eq!(
        strong,
        Err(LevelError::StrongerThanAccount(ReadConsistency::Session).into())
    );

    cluster
        .try_to(Command::Submit(read_at_level(ReadConsistency::Eventual)))
        .expect("weaker");
}

/// The write region elects a new leader after a crash, and the far region follows it.
#[test]
fn a_new_leader_of_the_write_region_feeds_the_others() {
    let mut cluster = Cluster::of(&one_log("level: session, election: {timeout: 2s}"));
    cluster.begin_write("u1", 1, CausalContext::Last);
    cluster.wait_ms(500);
    let old = cluster.node("u1");
    cluster.apply(Command::Fault(NodeFault::Crash, old));
    cluster.wait_ms(20_000);
    let op = cluster.begin_write("u2", 2, CausalContext::Last);
    cluster.wait_ms(5_000);
    assert!(matches!(
        cluster.answer(op).expect("answered"),
        OperationOutcome::Written(_)
    ));
    assert_eq!(values(held_at(cluster.simulation(), "e3", "x")), ["2"]);

    let op = cluster.begin_write("e3", 3, CausalContext::Last);
    cluster.wait_ms(5_000);
    assert!(
        matches!(
            cluster.answer(op).expect("answered"),
            OperationOutcome::Written(_)
        ),
        "relayed to the new leader"
    );

    cluster.apply(Command::Fault(NodeFault::Restart, old));
    cluster.wait_ms(20_000);
    assert_eq!(everywhere(cluster.simulation(), "x"), ["3"]);
}
