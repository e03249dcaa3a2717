//! The law of overlapping quorums (`docs/rules.md#quorum-overlap`), and a handwritten
//! counterexample for each of its premises.

use laggard_sim::{
    Fact, KeyId, NodeId, OperationOutcome, Probability, SimDuration, WriteId,
    action::{
        Command, ConsistencyLevel, Durability, HealTarget, HintRules, KeyOperation, NodeFault,
        Quorum, ReplicationFactor, SettingChange, TombstoneRules,
    },
    data::{ClockKind, ConflictResolution, KeyState, Value, Version},
    net::{LatencyDistribution, LinkProfile, Network, PartitionShape},
    scenario::Scenario,
};
use laggard_testkit::{
    generate::{Family, Move, Plan, for_plans},
    sampled,
};
use proptest::prelude::*;

use crate::{
    laws::{
        assumptions::durable,
        schedule::{
            Operation, all_facts, at_default_level, crash, isolate, leaderless_policy, operations,
            operations_of, outcomes, owners, plan_of, read, restart, submit, two_zones,
            values_read, wait_ms, write,
        },
    },
    support::write_action,
};

/// The result of comparing acknowledged writes with the reads that began after them.
#[derive(Debug, Default)]
pub(crate) struct Judged {
    pub(crate) pairs: usize,
    /// The pairs of a write and a read in which the read returned only older values.
    pub(crate) missed: Vec<(Operation, Operation)>,
}

/// Returns the pairs of an acknowledged write and a later read that misses it although their
/// quorums overlap.
pub(crate) fn misses(facts: &[Fact], scenario: &Scenario) -> Vec<(Operation, Operation)> {
    judge(facts, scenario, |write, read| {
        scenario
            .settings
            .quorums_overlap(write.block_for, read.block_for)
    })
    .missed
}

/// Checks each pair of an acknowledged write and a later read for which `counts(write, read)` is
/// true.
pub(crate) fn judge(
    facts: &[Fact],
    scenario: &Scenario,
    mut counts: impl FnMut(&Operation, &Operation) -> bool,
) -> Judged {
    let settings = &scenario.settings;
    let topology = scenario.topology();
    let operations = operations_of(facts, |level, node| {
        settings.block_for(level, topology.zone_of(node))
    });
    let accepted = |id: WriteId| {
        let mine = |operation: &&Operation| {
            operation
                .version
                .as_ref()
                .is_some_and(|returned| returned.id == id)
        };
        operations
            .values()
            .find(mine)
            .map_or(0, |operation| operation.stamped)
    };

    let mut judged = Judged::default();
    for read in operations
        .values()
        .filter(|operation| operation.found.is_some())
    {
        for write in operations
            .values()
            .filter(|operation| operation.version.is_some() && operation.key == read.key)
        {
            let before = write.answered.is_some_and(|acked| acked < read.asked);
            if !before || !counts(write, read) {
                continue;
            }
            let (Some(version), Some(found)) = (&write.version, &read.found) else {
                continue;
            };
            let includes = |returned: &Version| {
                returned.id == version.id || returned.context.covers(version.dot)
            };
            let is_crdt = settings.kind(read.key).is_crdt();
            let fresh = found.all_versions().iter().any(|returned| {
                match settings.conflict_resolution(read.key) {
                    ConflictResolution::Opaque => unreachable!("see `programs`"),
                    _ if is_crdt => includes(returned),
                    // Compare by real time, because the timestamps may be wrong.
                    ConflictResolution::LastWriteWins => accepted(returned.id) >= write.asked,
                    ConflictResolution::Siblings
                    | ConflictResolution::Winner
                    | ConflictResolution::VectorSiblings
                    | ConflictResolution::LogOrder => includes(returned),
                }
            });
            judged.pairs += 1;
            if !fresh {
                judged.missed.push((write.clone(), read.clone()));
            }
        }
    }
    judged
}

/// Returns the plan with strict quorums, a fixed N, and unique timestamps in real-time order.
pub(crate) fn with_strict_quorums_and_exact_clocks(mut plan: Plan) -> Plan {
    plan.scenario
        .settings
        .leaderless_mut()
        .expect("leaderless")
        .quorum = Quorum::Strict;
    plan.scenario.settings.clocks = ClockKind::Physical;
    for replica in &mut plan.scenario.replicas {
        replica.skew = 0;
        replica.drift = 0;
    }
    let mut moves = Vec::new();
    for step in plan.moves {
        match step {
            Move::Apply(Command::Skew { .. } | Command::Set(SettingChange::Copies(_))) => {}
            Move::Apply(Command::Submit(mut operation)) => {
                if let KeyOperation::Write { stamp, .. } = &mut operation.action {
                    *stamp = None;
                }
                // Each operation gets its own microsecond, so that timestamps differ.
                moves.push(Move::Advance(SimDuration::micros(1)));
                moves.push(Move::Apply(Command::Submit(operation)));
            }
            other => moves.push(other),
        }
    }
    Plan { moves, ..plan }
}

#[test]
fn where_read_and_write_sets_overlap_no_read_misses_an_acknowledged_write() {
    for_plans(Family::Leaderless, sampled(300), 0..=80, |plan| {
        let plan = with_strict_quorums_and_exact_clocks(durable(plan));
        let missed = misses(&all_facts(&plan), &plan.scenario);
        prop_assert!(missed.is_empty(), "{:?}", missed[0]);
        Ok(())
    });
}

#[test]
fn where_they_do_not_overlap_a_read_may_miss_one() {
    let moves = vec![
        Move::Apply(Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(2)),
        }),
        Move::Apply(write(0, "jam", ConsistencyLevel::Two)),
        wait_ms(500),
        Move::Apply(read(2, ConsistencyLevel::One)),
    ];
    let facts = all_facts(&plan_of(Scenario::with_replicas(3), moves));
    let found: Vec<_> = operations(&facts)
        .into_values()
        .filter_map(|operation| operation.found)
        .collect();
    assert_eq!(
        found,
        [KeyState::Empty],
        "2 + 1 replicas of 3 need not meet"
    );
}

#[test]
fn a_skewed_clock_breaks_overlap_under_last_write_wins() {
    let mut scenario = Scenario::with_replicas(3);
    scenario.replicas[0].skew = 1_000_000_000;
    let moves = vec![
        Move::Apply(write(0, "old", ConsistencyLevel::Quorum)),
        wait_ms(500),
        Move::Apply(write(1, "new", ConsistencyLevel::Quorum)),
        wait_ms(400),
        Move::Apply(read(2, ConsistencyLevel::Quorum)),
        wait_ms(400),
    ];
    let facts = all_facts(&plan_of(scenario.clone(), moves));
    let missed = misses(&facts, &scenario);
    assert_eq!(
        missed.len(),
        1,
        "the clock that is ahead wins against the newer write"
    );
}

#[test]
fn partial_writes_break_monotonic_reads_but_not_overlap() {
    let mut scenario = Scenario::with_replicas(3);
    scenario.initial = vec![(KeyId(0), Value::text("old"))];
    let moves = vec![
        Move::Apply(Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(0)),
        }),
        Move::Apply(write(0, "partial", ConsistencyLevel::Quorum)),
        wait_ms(3_000),
        Move::Apply(Command::Heal(HealTarget::All)),
        // The first read includes the replica with the partial write, and the second read does not.
        Move::Apply(read(0, ConsistencyLevel::Quorum)),
        wait_ms(1_000),
        Move::Apply(Command::Fault(NodeFault::Crash, NodeId(0))),
        Move::Apply(read(1, ConsistencyLevel::Quorum)),
        wait_ms(1_000),
    ];
    let facts = all_facts(&plan_of(scenario.clone(), moves));
    assert!(misses(&facts, &scenario).is_empty());

    let values: Vec<String> = operations(&facts)
        .into_values()
        .filter_map(|operation| operation.found)
        .map(|held| held.versions()[0].value.to_string())
        .collect();
    assert_eq!(
        values,
        ["partial", "old"],
        "a later read returns an older value"
    );
}

#[test]
fn an_acknowledgement_counts_once_however_often_it_arrives() {
    let mut scenario = Scenario::with_replicas(4);
    let mut profile = LinkProfile::plain(LatencyDistribution::Fixed(SimDuration::millis(10)));
    profile.duplicate = Probability::ALWAYS;
    scenario.network = Network::new(4, profile);
    let moves = vec![
        Move::Apply(Command::Partition {
            name: None,
            shape: PartitionShape::Groups(vec![vec![NodeId(0), NodeId(1)]]),
        }),
        Move::Apply(write(0, "jam", ConsistencyLevel::Three)),
        Move::Apply(read(0, ConsistencyLevel::Three)),
        wait_ms(5_000),
    ];
    let facts = all_facts(&plan_of(scenario, moves));
    let late = OperationOutcome::TimedOut {
        received: 2,
        required: 3,
        lost: None,
    };
    assert_eq!(
        outcomes(&facts),
        [late.clone(), late],
        "a duplicated answer does not count as a third replica"
    );
}

/// The write and the read each reach two nodes with N = 3, but they have no node in common.
#[test]
fn sloppy_quorums_break_overlap() {
    let with = |quorum| {
        let mut scenario = Scenario::with_replicas(5);
        scenario.settings.copies = 3;
        scenario.initial = vec![(KeyId(0), Value::text("old"))];
        leaderless_policy(&mut scenario).quorum = quorum;
        leaderless_policy(&mut scenario).hints = Some(HintRules::default());
        let (replicas, others) = owners(&scenario);
        let moves = vec![
            crash(replicas[1]),
            crash(replicas[2]),
            Move::Apply(write(replicas[0], "new", ConsistencyLevel::Quorum)),
            wait_ms(1_000),
            // Now the two replicas that missed the write are up, and the nodes that took it are
            // down.
            restart(replicas[1]),
            restart(replicas[2]),
            crash(replicas[0]),
            crash(others[0]),
            crash(others[1]),
            Move::Apply(read(replicas[1], ConsistencyLevel::Quorum)),
            wait_ms(1_000),
        ];
        (all_facts(&plan_of(scenario.clone(), moves)), scenario)
    };

    let (facts, scenario) = with(Quorum::Sloppy);
    assert_eq!(misses(&facts, &scenario).len(), 1, "{:?}", outcomes(&facts));

    let (facts, scenario) = with(Quorum::Strict);
    assert!(misses(&facts, &scenario).is_empty());
    assert_eq!(
        outcomes(&facts)[0],
        OperationOutcome::Unavailable {
            required: 2,
            alive: 1
        }
    );
}

/// A write is acknowledged by all replicas while N = 1. After N has grown to 4, a read of three
/// misses it.
#[test]
fn a_changed_n_breaks_overlap() {
    let with = |copies: u16| {
        let mut scenario = Scenario::with_replicas(4);
        scenario.settings.copies = copies;
        let (replicas, _) = owners(&scenario);
        let moves = vec![
            Move::Apply(write(replicas[0], "jam", ConsistencyLevel::All)),
            wait_ms(500),
            Move::Apply(Command::Set(SettingChange::Copies(
                ReplicationFactor::InAll(4),
            ))),
            isolate(replicas[0]),
            Move::Apply(read((replicas[0] + 1) % 4, ConsistencyLevel::Three)),
            wait_ms(1_000),
        ];
        values_read(&all_facts(&plan_of(scenario, moves)))
    };

    assert_eq!(
        with(1),
        [Vec::<String>::new()],
        "the read misses the only copy"
    );
    assert_eq!(with(4), [["jam"]]);
}

/// R + W > N holds at all times, but the write happens while W = 1 and R = 3, and the later read
/// happens while R = 1 and W = 3.
#[test]
fn r_and_w_changed_live_break_overlap() {
    let with = |then: [ConsistencyLevel; 2]| {
        let mut scenario = Scenario::with_replicas(3);
        scenario.initial = vec![(KeyId(0), Value::text("old"))];
        scenario.settings.write_level = ConsistencyLevel::One;
        scenario.settings.read_level = ConsistencyLevel::All;
        let moves = vec![
            isolate(0),
            Move::Apply(at_default_level(write(0, "new", ConsistencyLevel::One))),
            wait_ms(500),
            Move::Apply(Command::Heal(HealTarget::All)),
            Move::Apply(Command::Set(SettingChange::WriteLevel(then[0]))),
            Move::Apply(Command::Set(SettingChange::ReadLevel(then[1]))),
            Move::Apply(at_default_level(read(1, ConsistencyLevel::One))),
            wait_ms(1_000),
        ];
        values_read(&all_facts(&plan_of(scenario, moves)))
    };

    assert_eq!(
        with([ConsistencyLevel::All, ConsistencyLevel::One]),
        [["old"]],
        "acknowledged by one, asked for at another one"
    );
    assert_eq!(
        with([ConsistencyLevel::One, ConsistencyLevel::All]),
        [["new"]]
    );
}

/// Replicas 0 and 1 acknowledge a write, and `loss` is played. Then replica 0 crashes, and a quorum
/// read follows.
fn read_after_loss(loss: &[Move], durability: Durability) -> Vec<Fact> {
    let mut scenario = Scenario::with_replicas(3);
    scenario.initial = vec![(KeyId(0), Value::text("old"))];
    leaderless_policy(&mut scenario).durability = durability;
    let mut moves = vec![
        isolate(2),
        Move::Apply(write(0, "new", ConsistencyLevel::Quorum)),
        wait_ms(500),
        Move::Apply(Command::Heal(HealTarget::All)),
    ];
    moves.extend_from_slice(loss);
    moves.extend([
        crash(0),
        Move::Apply(read(1, ConsistencyLevel::Quorum)),
        wait_ms(500),
    ]);
    all_facts(&plan_of(scenario, moves))
}

/// A replica acknowledges a write that is only in its memory, and a crash loses it.
#[test]
fn a_crash_that_forgets_breaks_overlap() {
    let loss = [crash(1), restart(1), wait_ms(100)];
    let synced = |every| Durability::Snapshot { every };
    let facts = read_after_loss(&loss, synced(SimDuration::secs(10)));
    assert_eq!(outcomes(&facts)[0], OperationOutcome::Written(WriteId(1)));
    assert_eq!(values_read(&facts), [["old"]]);
    assert_eq!(
        values_read(&read_after_loss(&loss, synced(SimDuration::millis(200)))),
        [["new"]],
        "it was synced in time"
    );
    assert_eq!(
        values_read(&read_after_loss(&loss, Durability::Journal)),
        [["new"]]
    );
}

#[test]
fn a_preset_says_whether_a_crash_forgets() {
    let written = |durability: &str| {
        let text = format!(
            "{{title: T, cluster: {{replication: {{leaderless: {{durability: {durability}}}}}}}}}"
        );
        let scenario = laggard_testkit::scenario(&text);
        scenario
            .settings
            .leaderless()
            .expect("leaderless")
            .durability
    };
    assert_eq!(written("journal"), Durability::Journal);
    assert_eq!(
        written("{snapshot: 10s}"),
        Durability::Snapshot {
            every: SimDuration::secs(10)
        }
    );
}

#[test]
fn a_lost_disk_breaks_overlap() {
    let loss = [
        Move::Apply(Command::Fault(NodeFault::Destroy, NodeId(1))),
        restart(1),
        wait_ms(100),
    ];
    assert_eq!(
        values_read(&read_after_loss(&loss, Durability::Journal)),
        [["old"]]
    );
    let kept = [crash(1), restart(1), wait_ms(100)];
    assert_eq!(
        values_read(&read_after_loss(&kept, Durability::Journal)),
        [["new"]]
    );
}

/// Two of three replicas acknowledge a delete and later purge its tombstone. The third never
/// receives it.
#[test]
fn a_purged_tombstone_breaks_overlap() {
    let with = |tombstones| {
        let mut scenario = Scenario::with_replicas(3);
        scenario.initial = vec![(KeyId(0), Value::text("old"))];
        leaderless_policy(&mut scenario).tombstones = tombstones;
        let action = write_action(Value::Tombstone);
        let moves = vec![
            isolate(2),
            Move::Apply(submit(0, action, ConsistencyLevel::Quorum)),
            wait_ms(10_000),
            Move::Apply(Command::Heal(HealTarget::All)),
            Move::Apply(read(1, ConsistencyLevel::Quorum)),
            wait_ms(500),
            crash(0),
            Move::Apply(read(1, ConsistencyLevel::Quorum)),
            wait_ms(500),
        ];
        let facts = all_facts(&plan_of(scenario, moves));
        assert_eq!(
            outcomes(&facts)[0],
            OperationOutcome::Written(WriteId(1)),
            "the delete was acknowledged"
        );

        values_read(&facts)
    };

    let grace = TombstoneRules {
        gc_grace: SimDuration::secs(5),
        compact_every: SimDuration::secs(1),
    };
    assert_eq!(with(Some(grace))[1], ["old"], "it is back");

    let longer = TombstoneRules {
        gc_grace: SimDuration::secs(60),
        ..grace
    };
    for kept in [None, Some(longer)] {
        assert_eq!(with(kept), [["(deleted)"], ["(deleted)"]]);
    }
}

/// With a clock that is ahead, the older of two acknowledged writes wins at every pair of
/// overlapping levels.
#[test]
fn a_skewed_clock_breaks_overlap_at_every_level() {
    let with = |(written, asked): (ConsistencyLevel, ConsistencyLevel), skew| {
        let mut scenario = two_zones();
        scenario.replicas[0].skew = skew;
        let moves = vec![
            Move::Apply(write(0, "older", written)),
            wait_ms(500),
            Move::Apply(write(1, "newer", written)),
            wait_ms(500),
            Move::Apply(read(2, asked)),
            wait_ms(500),
        ];
        let facts = all_facts(&plan_of(scenario.clone(), moves));
        (misses(&facts, &scenario).len(), values_read(&facts))
    };

    for levels in [
        (ConsistencyLevel::Quorum, ConsistencyLevel::Quorum),
        (ConsistencyLevel::LocalQuorum, ConsistencyLevel::LocalQuorum),
        (ConsistencyLevel::EachQuorum, ConsistencyLevel::LocalQuorum),
        (ConsistencyLevel::LocalQuorum, ConsistencyLevel::EachQuorum),
        (ConsistencyLevel::EachQuorum, ConsistencyLevel::EachQuorum),
        (ConsistencyLevel::All, ConsistencyLevel::One),
        (ConsistencyLevel::One, ConsistencyLevel::All),
    ] {
        assert_eq!(
            with(levels, 1_000_000_000),
            (1, vec![vec!["older".to_owned()]]),
            "{levels:?}"
        );
        assert_eq!(
            with(levels, 0),
            (0, vec![vec!["newer".to_owned()]]),
            "{levels:?}"
        );
    }
}
