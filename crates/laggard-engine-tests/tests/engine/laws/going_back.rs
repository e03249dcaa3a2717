//! Hints, repair and anti-entropy never replace a version by an older one
//! (`docs/rules.md#no-going-back`).
//!
//! A replica can go back only by purging a tombstone, by a crash that loses unsynced writes, or by
//! losing its disk. Each of these is reported as a fact.

use std::collections::BTreeMap;

use laggard_sim::{
    EventKind, Fact, KeyId, NodeId, SimDuration, WriteId,
    action::{
        AntiEntropy, AntiEntropyMode, Command, ConsistencyLevel, DigestKind, HealTarget, HintRules,
        NodeFault, ReadRepair, TombstoneRules,
    },
    data::{ConflictResolution, KeyState, Value, Version},
    protocol::MessageKind as Kind,
    scenario::Scenario,
};
use laggard_testkit::{
    expect_at_least,
    generate::{Family, Move, Plan, for_plans, run},
    sampled,
};
use proptest::prelude::*;

use crate::{
    laws::{
        assumptions::durable,
        schedule::{
            all_facts, crash, isolate, leaderless_policy, plan_of, read, restart, submit, wait_ms,
        },
    },
    support::write_action,
};

/// A step in which a replica went back to an older state of a key.
struct StepBack {
    node: NodeId,
    key: KeyId,
    facts: Vec<Fact>,
    description: String,
}

/// Plays the plan, and returns every step in which a replica replaced a version by one that does
/// not supersede it. `each` receives the facts of every step.
fn steps_back(plan: &Plan, mut each: impl FnMut(&[Fact])) -> Vec<StepBack> {
    let settings = &plan.scenario.settings;
    let nodes: Vec<NodeId> = (0..plan.scenario.replicas.len()).map(NodeId::at).collect();
    let mut before: BTreeMap<(NodeId, KeyId), KeyState> = BTreeMap::new();
    let mut steps = Vec::new();
    run(plan, |simulation, facts| {
        each(facts);
        for key in simulation.key_ids() {
            for node in &nodes {
                let now = simulation.held(*node, key);
                let was = before.entry((*node, key)).or_default();
                let is_crdt = settings.kind(key).is_crdt();
                let kept = |old: &Version| {
                    now.all_versions()
                        .iter()
                        .any(|new| match settings.conflict_resolution(key) {
                            ConflictResolution::Opaque => unreachable!("see `programs`"),
                            _ if is_crdt => new.context.includes(&old.context),
                            ConflictResolution::LastWriteWins => new.last_write_order(old).is_ge(),
                            ConflictResolution::Siblings
                            | ConflictResolution::Winner
                            | ConflictResolution::VectorSiblings
                            | ConflictResolution::LogOrder => {
                                new.id == old.id || new.context.covers(old.dot)
                            }
                        })
                };
                if !was.versions().iter().all(|old| kept(old)) {
                    let description = format!("{node} {key}: {was:?} became {now:?}");
                    steps.push(StepBack {
                        node: *node,
                        key,
                        facts: facts.to_vec(),
                        description,
                    });
                }
                *was = now.clone();
            }
        }
    });
    steps
}

/// If the step delivered a message and stored a write, counts the kind of that message.
fn count_storing_message(facts: &[Fact], counts: &mut BTreeMap<Kind, u32>) {
    let kind = facts.iter().find_map(|fact| match &fact.kind {
        EventKind::Delivered { kind, .. } => Some(*kind),
        _ => None,
    });
    let stored = facts
        .iter()
        .any(|fact| matches!(fact.kind, EventKind::Stored { .. }));
    if stored && let Some(kind) = kind {
        *counts.entry(kind).or_default() += 1;
    }
}

#[test]
fn what_a_replica_holds_never_becomes_older() {
    let mut counts = BTreeMap::new();
    for_plans(Family::Leaderless, sampled(220), 0..=70, |plan| {
        let plan = durable(plan);
        let steps = steps_back(&plan, |facts| count_storing_message(facts, &mut counts));
        prop_assert!(steps.is_empty(), "{}", steps[0].description);
        Ok(())
    });
    // Every kind of message that can carry an old version must have occurred.
    for kind in [
        Kind::Write,
        Kind::Hint,
        Kind::Repair,
        Kind::Sync,
        Kind::SyncReply,
    ] {
        expect_at_least(
            counts.get(&kind).copied().unwrap_or(0),
            3,
            &format!("writes stored from a {kind:?}"),
        );
    }
}

/// A valid reason for a replica to go back.
enum DataLoss {
    Purge,
    Crash,
    DestroyedDisk,
}

/// Returns how `replica` lost data of `lost_key`, if `fact` reports such a loss.
fn data_loss(fact: &Fact, replica: NodeId, lost_key: KeyId) -> Option<DataLoss> {
    match fact.kind {
        EventKind::Purged { node, key, .. } if node == replica && key == lost_key => {
            Some(DataLoss::Purge)
        }
        EventKind::Discarded { node, key, .. } if node == replica && key == lost_key => {
            Some(DataLoss::Crash)
        }
        EventKind::NodeFault {
            fault: NodeFault::Destroy,
            node,
            ..
        } if node == replica => Some(DataLoss::DestroyedDisk),
        _ => None,
    }
}

/// These plans can lose data. Every step back must come with a fact that reports the loss.
#[test]
fn a_replica_goes_back_only_with_a_reported_loss_of_data() {
    let mut purges = 0;
    let mut crashes = 0;
    let mut disks = 0;

    for_plans(Family::Leaderless, 250, 0..=70, |plan| {
        for StepBack {
            node,
            key,
            facts,
            description,
        } in steps_back(&plan, |_| ())
        {
            match facts.iter().find_map(|fact| data_loss(fact, node, key)) {
                Some(DataLoss::Purge) => purges += 1,
                Some(DataLoss::Crash) => crashes += 1,
                Some(DataLoss::DestroyedDisk) => disks += 1,
                None => return Err(TestCaseError::fail(format!("{description}: {facts:?}"))),
            }
        }
        Ok(())
    });

    expect_at_least(purges, 1, "purges");
    expect_at_least(crashes, 1, "crashes that forget");
    expect_at_least(disks, 1, "lost disks");
}

/// Lets replica 2 miss a delete, heals the partition, and returns the final value of each replica.
///
/// `configure` enables a repair mechanism, and `after_heal` is played after the heal.
fn after_a_missed_delete(
    tombstones: Option<TombstoneRules>,
    configure: impl Fn(&mut Scenario),
    after_heal: &[Move],
) -> Vec<String> {
    let mut scenario = Scenario::with_replicas(3);
    scenario.initial = vec![(KeyId(0), Value::text("old"))];
    leaderless_policy(&mut scenario).tombstones = tombstones;
    configure(&mut scenario);
    let delete = write_action(Value::Tombstone);
    let mut moves = vec![
        isolate(2),
        Move::Apply(submit(0, delete, ConsistencyLevel::Two)),
        wait_ms(10_000),
        Move::Apply(Command::Heal(HealTarget::All)),
    ];
    moves.extend_from_slice(after_heal);
    moves.push(wait_ms(4_000));
    let end = run(&plan_of(scenario, moves), |_, _| ());
    let text = |held: &KeyState| {
        held.versions()
            .iter()
            .map(|v| v.value.to_string())
            .collect::<Vec<_>>()
            .join("+")
    };

    (0..3)
        .map(|node| text(end.held(NodeId(node), KeyId(0))))
        .collect()
}

const GRACE: TombstoneRules = TombstoneRules {
    gc_grace: SimDuration::secs(5),
    compact_every: SimDuration::secs(1),
};

#[test]
fn a_purged_tombstone_lets_what_was_deleted_come_back_by_anti_entropy_and_by_read_repair() {
    let gossip = |scenario: &mut Scenario| {
        let rounds = AntiEntropy {
            every: SimDuration::millis(500),
            style: AntiEntropyMode::PushPull,
            fan_out: 2,
            digest: DigestKind::Full,
        };
        scenario.settings.anti_entropy = Some(rounds);
    };

    let repair =
        |scenario: &mut Scenario| leaderless_policy(scenario).read_repair = ReadRepair::Async;
    let by_gossip = |tombstones| after_a_missed_delete(tombstones, gossip, &[]);
    let by_reading = |tombstones| {
        after_a_missed_delete(
            tombstones,
            repair,
            &[Move::Apply(read(0, ConsistencyLevel::All))],
        )
    };

    assert_eq!(by_gossip(Some(GRACE)), ["old"; 3]);
    assert_eq!(by_reading(Some(GRACE)), ["old"; 3]);
    assert_eq!(by_gossip(None), ["(deleted)"; 3]);
    assert_eq!(by_reading(None), ["(deleted)"; 3]);

    // After a repair within `gc_grace`, every replica purges the tombstone and the value stays
    // deleted.
    let in_time = [Move::Apply(Command::Repair(None)), wait_ms(100_000)];
    let longer = TombstoneRules {
        gc_grace: SimDuration::secs(60),
        ..GRACE
    };
    assert_eq!(
        after_a_missed_delete(Some(longer), gossip, &in_time),
        [""; 3]
    );
}

/// A hint that is older than `gc_grace` is discarded, so it cannot bring back a deleted value.
#[test]
fn a_hint_brings_nothing_back_that_was_deleted_and_forgotten() {
    let with = |gc_grace| {
        let mut scenario = Scenario::with_replicas(3);
        let policy = leaderless_policy(&mut scenario);
        policy.hints = Some(HintRules {
            replay_every: SimDuration::millis(500),
            ..HintRules::default()
        });
        policy.tombstones = Some(TombstoneRules {
            gc_grace,
            compact_every: SimDuration::secs(1),
        });
        let delete = write_action(Value::Tombstone);
        let moves = vec![
            crash(2),
            // Replica 0 stores a hint for replica 2, and crashes with the hint on its disk.
            Move::Apply(crate::laws::schedule::write(
                0,
                "old",
                ConsistencyLevel::One,
            )),
            wait_ms(1_000),
            crash(0),
            restart(2),
            Move::Apply(submit(1, delete, ConsistencyLevel::Two)),
            wait_ms(10_000),
            restart(0),
            wait_ms(3_000),
        ];
        let facts = all_facts(&plan_of(scenario.clone(), moves.clone()));
        let expired = facts
            .iter()
            .any(|fact| matches!(fact.kind, EventKind::HintExpired { .. }));
        let delivered = facts.iter().any(|fact| {
            matches!(
                fact.kind,
                EventKind::HintDelivered {
                    write: WriteId(0),
                    ..
                }
            )
        });
        let end = run(&plan_of(scenario, moves), |_, _| ());
        (
            expired,
            delivered,
            end.held(NodeId(2), KeyId(0))
                .versions()
                .first()
                .map(|v| v.value.to_string()),
        )
    };

    assert_eq!(
        with(SimDuration::secs(5)),
        (true, false, None),
        "too old to be safe"
    );

    let kept = Some("(deleted)".to_owned());
    assert_eq!(
        with(SimDuration::secs(600)),
        (false, true, kept),
        "handed back, and it loses to the delete"
    );
}
