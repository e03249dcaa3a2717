//! Hints, repair and anti-entropy never replace a version by an older one
//! (`docs/rules.md#no-going-back`).
//!
//! A replica can go back only by purging a tombstone, by a crash that loses unsynced writes, or by
//! losing its disk. Each of these is reported as a fact.

use std::{
    cell::{Cell, RefCell},
    collections::BTreeMap,
};

use laggard_sim::{
    EventKind, Fact, KeyId, NodeId, SimDuration, WriteId,
    action::{
        AntiEntropy, AntiEntropyMode, CausalContext, Command, ConsistencyLevel, DigestKind,
        HealTarget, HintRules, KeyOperation, NodeFault, ReadRepair, TombstoneRules,
    },
    data::{ConflictResolution, KeyState, Value},
    protocol::MessageKind as Kind,
    scenario::Scenario,
};
use proptest::prelude::*;

use crate::laws::{
    generate::{Move, Plan, durable, for_plans, meets, run},
    schedule::{all_facts, ask, crash, isolate, millis, plan_of, read, restart, rules},
};

/// A step in which a replica went back to an older state of a key.
struct StepBack {
    node: NodeId,
    key: KeyId,
    facts: Vec<Fact>,
    told: String,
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
        for key in (0..simulation.keys().len()).map(|i| KeyId(u32::try_from(i).expect("few"))) {
            for node in &nodes {
                let now = simulation.held(*node, key);
                let was = before.entry((*node, key)).or_default();
                let merges = settings.kind(key).is_crdt();
                let kept = |old: &laggard_sim::data::Version| {
                    now.all_versions()
                        .iter()
                        .any(|new| match settings.conflict_resolution(key) {
                            _ if merges => new.context.includes(&old.context),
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
                    let told = format!("{node} {key}: {was:?} became {now:?}");
                    steps.push(StepBack {
                        node: *node,
                        key,
                        facts: facts.to_vec(),
                        told,
                    });
                }
                *was = now.clone();
            }
        }
    });
    steps
}

/// If the step delivered a message and stored a write, counts the kind of that message.
fn taught_by(facts: &[Fact], taught: &mut BTreeMap<Kind, u32>) {
    let kind = facts.iter().find_map(|fact| match &fact.kind {
        EventKind::Delivered { kind, .. } => Some(*kind),
        _ => None,
    });
    let stored = facts
        .iter()
        .any(|fact| matches!(fact.kind, EventKind::Stored { .. }));
    if let Some(kind) = kind.filter(|_| stored) {
        *taught.entry(kind).or_default() += 1;
    }
}

#[test]
fn what_a_replica_holds_never_becomes_older() {
    let taught = RefCell::new(BTreeMap::new());
    for_plans(220, 23, 70, |plan| {
        let plan = durable(plan);
        let steps = steps_back(&plan, |facts| taught_by(facts, &mut taught.borrow_mut()));
        prop_assert!(steps.is_empty(), "{}", steps[0].told);
        Ok(())
    });
    // Every kind of message that can carry an old version must have occurred.
    let taught = taught.into_inner();
    for kind in [
        Kind::Write,
        Kind::Hint,
        Kind::Repair,
        Kind::Sync,
        Kind::SyncReply,
    ] {
        assert!(
            taught.get(&kind).copied().unwrap_or(0) >= meets(3, 0),
            "{kind:?}: {taught:?}"
        );
    }
}

/// These plans can lose data. Every step back must come with a fact that reports the loss.
#[test]
fn a_replica_goes_back_only_where_it_says_that_it_forgot() {
    let purges = Cell::new(0);
    let crashes = Cell::new(0);
    let disks = Cell::new(0);
    let count = |which: &Cell<u32>| which.set(which.get() + 1);
    for_plans(250, 28, 70, |plan| {
        for StepBack {
            node,
            key,
            facts,
            told,
        } in steps_back(&plan, |_| ())
        {
            let excuse = facts.iter().find_map(|fact| match &fact.kind {
                EventKind::Purged {
                    node: at, key: of, ..
                } if (*at, *of) == (node, key) => Some(&purges),
                EventKind::Discarded {
                    node: at, key: of, ..
                } if (*at, *of) == (node, key) => Some(&crashes),
                EventKind::NodeFault {
                    fault: NodeFault::Destroy,
                    node: at,
                    ..
                } if *at == node => Some(&disks),
                _ => None,
            });
            prop_assert!(excuse.is_some(), "{told}: {facts:?}");
            excuse.into_iter().for_each(count);
        }
        Ok(())
    });
    for (times, what) in [
        (purges, "purges"),
        (crashes, "crashes that forget"),
        (disks, "lost disks"),
    ] {
        assert!(times.get() >= meets(1, 0), "no {what}");
    }
}

/// Lets replica 2 miss a delete, heals the partition, and returns the final value of each replica.
///
/// `configure` enables a repair mechanism, and `after_heal` is played after the heal.
fn after_a_missed_delete(
    tombstones: Option<TombstoneRules>,
    spread: impl Fn(&mut Scenario),
    asks: &[Move],
) -> Vec<String> {
    let mut scenario = Scenario::with_replicas(3);
    scenario.initial = vec![(KeyId(0), Value::text("old"))];
    rules(&mut scenario).tombstones = tombstones;
    spread(&mut scenario);
    let delete = KeyOperation::Write {
        value: Value::Tombstone,
        context: CausalContext::Last,
        stamp: None,
    };
    let mut moves = vec![
        isolate(2),
        Move::Give(ask(0, delete, ConsistencyLevel::Two)),
        millis(10_000),
        Move::Give(Command::Heal(HealTarget::All)),
    ];
    moves.extend_from_slice(asks);
    moves.push(millis(4_000));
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
        let every = SimDuration::millis(500);
        let rounds = AntiEntropy {
            every,
            style: AntiEntropyMode::PushPull,
            fan_out: 2,
            digest: DigestKind::Full,
        };
        scenario.settings.anti_entropy = Some(rounds);
    };
    let repair = |scenario: &mut Scenario| rules(scenario).read_repair = ReadRepair::Async;
    let by_gossip = |tombstones| after_a_missed_delete(tombstones, gossip, &[]);
    let by_reading = |tombstones| {
        after_a_missed_delete(
            tombstones,
            repair,
            &[Move::Give(read(0, ConsistencyLevel::All))],
        )
    };
    assert_eq!(by_gossip(Some(GRACE)), ["old"; 3]);
    assert_eq!(by_reading(Some(GRACE)), ["old"; 3]);
    assert_eq!(by_gossip(None), ["(deleted)"; 3]);
    assert_eq!(by_reading(None), ["(deleted)"; 3]);
    // After a repair within `gc_grace`, every replica purges the tombstone and the value stays
    // deleted.
    let in_time = [Move::Give(Command::Repair(None)), millis(100_000)];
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
        let policy = rules(&mut scenario);
        policy.hints = Some(HintRules {
            replay_every: SimDuration::millis(500),
            ..HintRules::default()
        });
        policy.tombstones = Some(TombstoneRules {
            gc_grace,
            compact_every: SimDuration::secs(1),
        });
        let delete = KeyOperation::Write {
            value: Value::Tombstone,
            context: CausalContext::Last,
            stamp: None,
        };
        let moves = vec![
            crash(2),
            // Replica 0 stores a hint for replica 2, and crashes with the hint on its disk.
            Move::Give(crate::laws::schedule::write(
                0,
                "old",
                ConsistencyLevel::One,
            )),
            millis(1_000),
            crash(0),
            restart(2),
            Move::Give(ask(1, delete, ConsistencyLevel::Two)),
            millis(10_000),
            restart(0),
            millis(3_000),
        ];
        let facts = all_facts(&plan_of(scenario.clone(), moves.clone()));
        let expired = facts
            .iter()
            .any(|fact| matches!(fact.kind, EventKind::HintExpired { .. }));
        let handed = facts.iter().any(|fact| {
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
            handed,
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
