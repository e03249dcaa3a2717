//! Session guarantees and the clocks that timestamp writes, on random schedules with faults
//! (`docs/rules.md#session-guarantees`, `docs/rules.md#clocks-and-versions`).

use std::{cell::Cell, collections::BTreeMap, sync::Arc};

use laggard_run::check::{AnomalyKind, Ledger, Verdict};
use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, NodeId, OperationId, OperationOutcome, Seed, SimDuration,
    Simulation, WriteId,
    action::{
        AntiEntropy, AntiEntropyMode, CausalContext, ClientOperation, ClientPolicy, Command,
        DigestKind, GuaranteeFallback, HealTarget, KeyOperation, ReplicationFactor,
        SessionGuarantee, SettingChange,
    },
    data::{CausalOrder, ClockKind, ConflictResolution, RevisionPath, Timestamp, Value, Version},
    net::PartitionShape,
    scenario::Scenario,
};
use proptest::prelude::*;

use crate::laws::generate::{Move, Plan, for_plans, meets, on_right_clocks, run_on};

/// Returns the plan with plain values, in which each client keeps the result of `policy` for the
/// whole run.
fn steady(
    mut plan: Plan,
    conflicts: ConflictResolution,
    policy: impl Fn(&ClientPolicy) -> ClientPolicy,
) -> Plan {
    plan.scenario.settings.conflicts = conflicts;
    plan.scenario.settings.kinds = [].into();
    for client in &mut plan.scenario.clients {
        client.policy = policy(&client.policy);
    }
    plan.moves
        .retain(|step| !matches!(step, Move::Give(Command::SetClient { .. })));
    plan
}

/// Plays the plan, passes every fact to `each`, and returns the ledger.
fn judged(plan: &Plan, mut each: impl FnMut(&Fact)) -> Ledger {
    let mut simulation = Simulation::new(Arc::new(plan.scenario.clone()), plan.seed);
    let mut ledger = Ledger::new(&simulation);
    run_on(&mut simulation, &plan.moves, |simulation, new| {
        for fact in new {
            ledger.observe(fact, simulation);
            each(fact);
        }
    });
    ledger
}

/// If a session enforces all four guarantees with a token, neither a replica's state nor a read
/// breaks one.
#[test]
fn a_guarantee_that_is_asked_for_is_never_broken() {
    let refused = Cell::new(0);
    let held_back = Cell::new(0);
    let moved = Cell::new(0);
    let waited = Cell::new(0);
    for (conflicts, seed) in [
        (ConflictResolution::LastWriteWins, 130),
        (ConflictResolution::Siblings, 131),
    ] {
        for_plans(120, seed, 70, |plan| {
            let plan = steady(on_right_clocks(plan), conflicts, |policy| ClientPolicy {
                guarantees: SessionGuarantee::ALL.to_vec(),
                when_unable: policy.when_unable,
                route: policy.route,
                ..ClientPolicy::default()
            });
            let ledger = judged(&plan, |fact| match &fact.kind {
                EventKind::HeldBack { .. } => held_back.set(held_back.get() + 1),
                EventKind::Redirected { .. } => moved.set(moved.get() + 1),
                EventKind::Deferred { .. } => waited.set(waited.get() + 1),
                EventKind::Answered {
                    outcome: OperationOutcome::NotFresh(_),
                    ..
                } => {
                    refused.set(refused.get() + 1);
                }
                _ => {}
            });
            // When N grows, a new replica lacks the key's old writes and may already show later
            // ones. A read there violates the order of writes, although no replica has stored a
            // write too early.
            let changes_n = plan
                .moves
                .iter()
                .any(|step| matches!(step, Move::Give(Command::Set(SettingChange::Copies(_)))));
            for guarantee in SessionGuarantee::ALL {
                let verdict = ledger.guarantee(guarantee, None);
                let is_excused = changes_n
                    && ledger
                        .anomalies()
                        .of(AnomalyKind::Broken(guarantee))
                        .is_none();
                prop_assert!(
                    is_excused || !matches!(verdict, Verdict::Violated(_)),
                    "{guarantee:?}: {verdict:?}"
                );
            }
            Ok(())
        });
    }
    let seen = [refused.get(), held_back.get(), moved.get(), waited.get()];
    assert!(
        seen.iter().all(|count| *count > meets(10, 2)),
        "refused, held back, redirected, waited: {seen:?}"
    );
}

#[test]
fn where_nobody_asks_each_guarantee_is_broken_by_somebody() {
    let broken: Cell<[u32; 4]> = Cell::new([0; 4]);
    for_plans(240, 132, 70, |plan| {
        let plan = steady(plan, ConflictResolution::LastWriteWins, |policy| {
            ClientPolicy {
                route: policy.route,
                ..ClientPolicy::default()
            }
        });
        let ledger = judged(&plan, |_| {});
        let mut counts = broken.get();
        for (count, guarantee) in counts.iter_mut().zip(SessionGuarantee::ALL) {
            *count += u32::from(matches!(
                ledger.guarantee(guarantee, None),
                Verdict::Violated(_)
            ));
        }
        broken.set(counts);
        Ok(())
    });
    assert!(
        broken.get().iter().all(|count| *count > meets(3, 0)),
        "{:?}",
        broken.get()
    );
}

/// Returns the plan with this kind of clock, and without clock changes or explicit timestamps.
fn stamped(mut plan: Plan, clocks: ClockKind) -> Plan {
    plan.scenario.settings.clocks = clocks;
    plan.scenario.settings.conflicts = ConflictResolution::LastWriteWins;
    plan.scenario.settings.kinds = [].into();
    plan.moves
        .retain(|step| !matches!(step, Move::Give(Command::Skew { .. })));
    for step in &mut plan.moves {
        if let Move::Give(Command::Submit(ask)) = step
            && let KeyOperation::Write { stamp, .. } = &mut ask.action
        {
            *stamp = None;
        }
    }
    plan
}

/// Counts how often timestamps contradict causality.
#[derive(Debug, Default, Clone, Copy)]
struct Disorder {
    ordered: u32,
    stamped_backwards: u32,
    lost_though_later: u32,
}

/// Tracks happens-before through the contexts of writes and the answers that clients have received.
#[derive(Default)]
struct Causes {
    writes: Vec<(WriteId, Timestamp, Version)>,
    /// For each client, the largest timestamp of the writes that it has made or read.
    told: BTreeMap<ClientId, Timestamp>,
    asked: BTreeMap<OperationId, (ClientId, Option<Timestamp>)>,
    disorder: Disorder,
}

impl Causes {
    fn follow(&mut self, fact: &Fact) {
        match &fact.kind {
            EventKind::Asked { op, client, .. } => {
                self.asked
                    .insert(*op, (*client, self.told.get(client).copied()));
            }
            EventKind::Accepted { op, version, .. } => {
                let mut later_than = |stamp: Timestamp| {
                    self.disorder.ordered += 1;
                    self.disorder.stamped_backwards += u32::from(stamp >= version.stamp);
                };
                for (_, stamp, earlier) in &self.writes {
                    if earlier.key == version.key && version.context.covers(earlier.dot) {
                        later_than(*stamp);
                    }
                }
                if let Some(stamp) = self.asked.get(op).and_then(|(_, told)| *told) {
                    later_than(stamp);
                }
                let Version {
                    id,
                    key,
                    stamp,
                    dot,
                    ..
                } = **version;
                let value = version.value.clone();
                let context = version.context.clone();
                let copy = Version {
                    id,
                    key,
                    number: version.number,
                    value,
                    stamp,
                    dot,
                    context,
                    revisions: RevisionPath::NONE,
                    dependencies: None,
                };
                self.writes.push((id, stamp, copy));
            }
            EventKind::Answered { op, outcome } => {
                let Some((client, _)) = self.asked.remove(op) else {
                    return;
                };
                let stamp_of = |id: &WriteId| {
                    self.writes
                        .iter()
                        .find(|(w, ..)| w == id)
                        .map(|(_, s, _)| *s)
                };
                let heard = match outcome {
                    OperationOutcome::Written(write) => stamp_of(write),
                    OperationOutcome::Found(held) => {
                        held.versions().iter().filter_map(|v| stamp_of(&v.id)).max()
                    }
                    _ => None,
                };
                let told = self.told.entry(client).or_insert(Timestamp::at(i64::MIN));
                *told = heard.map_or(*told, |heard| heard.max(*told));
            }
            EventKind::Stored {
                over: Some((_, CausalOrder::Before)),
                ..
            }
            | EventKind::Rejected {
                relation: CausalOrder::After,
                ..
            } => {
                self.disorder.lost_though_later += 1;
            }
            _ => {}
        }
    }
}

fn disorder(clocks: ClockKind, seed: u64) -> Disorder {
    let total = Cell::new(Disorder::default());
    for_plans(120, seed, 60, |plan| {
        let plan = stamped(plan, clocks);
        let mut causes = Causes::default();
        judged(&plan, |fact| causes.follow(fact));
        let sum = total.get();
        let new = causes.disorder;
        total.set(Disorder {
            ordered: sum.ordered + new.ordered,
            stamped_backwards: sum.stamped_backwards + new.stamped_backwards,
            lost_though_later: sum.lost_though_later + new.lost_though_later,
        });
        if clocks != ClockKind::Physical {
            prop_assert_eq!(
                new.stamped_backwards,
                0,
                "what comes later has the larger stamp"
            );
            prop_assert_eq!(
                new.lost_though_later,
                0,
                "nothing is lost to what it came after"
            );
        }
        Ok(())
    });
    total.get()
}

#[test]
fn logical_clocks_stamp_what_happens_after_later_and_so_lose_nothing_of_it() {
    for (clocks, seed) in [(ClockKind::Lamport, 133), (ClockKind::Hlc, 134)] {
        let disorder = disorder(clocks, seed);
        assert!(disorder.ordered > 1_000, "{clocks:?}: {disorder:?}");
    }
}

#[test]
fn skewed_physical_clocks_stamp_against_cause_and_effect_and_lose_later_writes() {
    let disorder = disorder(ClockKind::Physical, 135);
    assert!(
        disorder.stamped_backwards > 20 && disorder.lost_though_later > 5,
        "{disorder:?}"
    );
}

/// A hybrid clock is ahead of physical time by at most the skew between the clocks (Kulkarni et al.
/// 2014).
#[test]
fn a_hybrid_clock_never_runs_ahead_of_the_fastest_physical_clock() {
    let ahead = Cell::new(0);
    for_plans(120, 136, 60, |plan| {
        let plan = stamped(plan, ClockKind::Hlc);
        let mut simulation = Simulation::new(Arc::new(plan.scenario.clone()), plan.seed);
        let mut wrong = None;
        run_on(&mut simulation, &plan.moves, |simulation, new| {
            if !new.iter().any(|fact| {
                matches!(
                    fact.kind,
                    EventKind::Accepted { .. } | EventKind::Delivered { .. }
                )
            }) {
                return;
            }
            let view = simulation.view();
            let now = i64::try_from(view.position.at.0).expect("a short run");
            let fastest = view
                .replicas
                .iter()
                .map(|replica| now + replica.skew)
                .max()
                .expect("replicas");
            for replica in &view.replicas {
                ahead
                    .set(ahead.get() + u32::from(replica.last_timestamp.time > now + replica.skew));
                if replica.last_timestamp.time > fastest {
                    wrong = Some(format!(
                        "{}: {:?} beyond {fastest}",
                        replica.name, replica.last_timestamp
                    ));
                }
            }
        });
        prop_assert!(wrong.is_none(), "{}", wrong.unwrap_or_default());
        Ok(())
    });
    assert!(
        ahead.get() > 100,
        "some clock was pushed ahead of its own time: {}",
        ahead.get()
    );
}

/// A deferred request is accepted once, even if one arriving write releases several requests.
#[test]
fn no_request_is_taken_up_twice() {
    let waited = Cell::new(0);
    for_plans(150, 137, 70, |plan| {
        let plan = steady(plan, ConflictResolution::LastWriteWins, |policy| {
            ClientPolicy {
                guarantees: SessionGuarantee::ALL.to_vec(),
                when_unable: GuaranteeFallback::Wait,
                route: policy.route,
                ..ClientPolicy::default()
            }
        });
        let mut accepted: BTreeMap<OperationId, WriteId> = BTreeMap::new();
        let mut twice = None;
        judged(&plan, |fact| match &fact.kind {
            EventKind::Accepted { op, version, .. } => {
                twice = twice.or(accepted.insert(*op, version.id));
            }
            EventKind::Deferred { .. } => waited.set(waited.get() + 1),
            _ => {}
        });
        prop_assert_eq!(twice, None);
        Ok(())
    });
    assert!(waited.get() > 50, "only {} waited", waited.get());
}

/// A node that stops being a replica of a key must drop the writes of that key that it holds back.
#[test]
fn what_waits_where_n_has_shrunk_is_neither_shown_nor_awaited() {
    let mut scenario = Scenario::with_replicas(3);
    scenario.keys = (0..12).map(|key| format!("k{key}").into()).collect();
    scenario.clients[0].policy.guarantees = vec![SessionGuarantee::MonotonicWrites];
    let every = SimDuration::millis(100);
    let style = AntiEntropyMode::PushPull;
    let gossip = AntiEntropy {
        every,
        style,
        fan_out: 2,
        digest: DigestKind::Full,
    };
    let mut simulation = Simulation::new(Arc::new(scenario), Seed(3));
    let give = |simulation: &mut Simulation, command: Command| {
        simulation
            .apply(&command, &mut Vec::new())
            .expect("it can be obeyed");
        simulation.advance_to(
            simulation.position().at + SimDuration::secs(1),
            &mut Vec::new(),
        );
    };
    let put = |key: u32| {
        let act = KeyOperation::Write {
            value: Value::Number(1),
            context: CausalContext::Last,
            stamp: None,
        };
        let client = ClientId(0);
        let at = Some(NodeId(0));
        let key = KeyId(key);
        Command::Submit(ClientOperation {
            client,
            node: at,
            key,
            action: act,
            level: None,
            wait: None,
        })
    };
    give(
        &mut simulation,
        Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(2)),
        },
    );
    give(&mut simulation, put(0));
    give(&mut simulation, Command::Heal(HealTarget::All));
    (1..12).for_each(|key| give(&mut simulation, put(key)));
    assert_eq!(
        simulation.held_back(NodeId(2)).count(),
        11,
        "all of them wait for the first"
    );
    give(
        &mut simulation,
        Command::Set(SettingChange::Copies(ReplicationFactor::InAll(1))),
    );
    give(
        &mut simulation,
        Command::Set(SettingChange::AntiEntropy(Some(gossip))),
    );
    simulation.advance_to(
        simulation.position().at + SimDuration::secs(20),
        &mut Vec::new(),
    );
    assert!(simulation.settled());
    for key in (0..12).map(KeyId) {
        let owns = simulation.owners(key).any(|owner| owner == NodeId(2));
        assert!(
            owns || simulation.held(NodeId(2), key).is_empty(),
            "{key} is shown by who is no replica of it"
        );
    }
}
