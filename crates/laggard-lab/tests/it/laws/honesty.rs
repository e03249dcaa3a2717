//! Compares the ledger and `settled` with an oracle that keeps every fact and inspects every
//! replica after every step.

use std::sync::Arc;

use laggard_run::check::{Ledger, Verdict};
use laggard_sim::{
    ClientId, DropReason, EventKind, KeyId, NodeId, Probability, Seed, SimDuration, Simulation,
    action::{
        AntiEntropy, AntiEntropyMode, CausalContext, ClientOperation, ClientPolicy, Command,
        ConsistencyLevel, KeyOperation, SessionGuarantee,
    },
    data::{ConflictResolution, KeyState, Value, Version},
    net::{LatencyDistribution, LinkProfile, Network, PartitionShape},
    protocol::MessageKind,
    scenario::Scenario,
};
use laggard_testkit::runs;
use proptest::prelude::*;

use crate::laws::generate::{Move, Plan, calm, durable, for_plans, meets, on_right_clocks, run_on};

mod oracle;

use oracle::Oracle;

/// A simulation whose ledger is compared with the oracle after every step.
struct Watched {
    simulation: Simulation,
    ledger: Ledger,
    oracle: Oracle,
    mistakes: Vec<String>,
}

impl Watched {
    fn new(plan: &Plan) -> Self {
        let simulation = Simulation::new(Arc::new(plan.scenario.clone()), plan.seed);
        let ledger = Ledger::new(&simulation);
        Self {
            oracle: Oracle::new(&simulation),
            simulation,
            ledger,
            mistakes: Vec::new(),
        }
    }

    fn make(&mut self, moves: &[Move]) {
        let ledger = &mut self.ledger;
        let oracle = &mut self.oracle;
        let mistakes = &mut self.mistakes;
        run_on(&mut self.simulation, moves, |simulation, new| {
            for fact in new {
                ledger.observe(fact, simulation);
            }
            let judged = oracle.watch(simulation, new);
            if let Some((op, expected)) = judged.last() {
                let last = ledger.last_read.as_ref().expect("a read was answered");
                let said = last.staleness.as_ref().map(|s| (s.versions, s.since));
                // The ledger keeps only a limited number of writes per key, so compare only while
                // it has them all.
                if last.op == *op && oracle.is_sure_of(last.key) && said != *expected {
                    mistakes.push(format!(
                        "{op} is {expected:?} behind, the ledger says {said:?}"
                    ));
                }
            }
            let same = everywhere_the_same(simulation);
            if simulation.converged() != same || ledger.converged_since.is_some() != same {
                mistakes.push(format!("converged: {same} at {}", simulation.position()));
            }
        });
    }
}

fn everywhere_the_same(simulation: &Simulation) -> bool {
    let keys = (0..simulation.keys().len()).map(|i| KeyId(u32::try_from(i).expect("few")));
    keys.into_iter().all(|key| {
        let contents = |node| {
            let held = simulation.held(node, key);
            let ids: Vec<_> = held.versions().iter().map(|v| v.id).collect();
            // For CRDTs and for siblings that share one vector, the vector is part of the state.
            let vector = matches!(held, KeyState::Crdt(_) | KeyState::VectorSiblings(_))
                .then(|| held.history());
            (ids, vector)
        };
        let all: Vec<_> = simulation.owners(key).map(contents).collect();
        all.windows(2).all(|pair| pair[0] == pair[1])
    })
}

#[test]
fn the_ledger_counts_stale_reads_as_a_naive_reader_does() {
    for_plans(200, 60, 70, |plan| {
        let mut watched = Watched::new(&plan);
        watched.make(&plan.moves);
        prop_assert!(watched.mistakes.is_empty(), "{:#?}", watched.mistakes);
        // The ledger drops old writes of a key that is written often, and the totals may then
        // differ.
        let keys =
            (0..watched.simulation.keys().len()).map(|i| KeyId(u32::try_from(i).expect("few")));
        if keys.into_iter().all(|key| watched.oracle.is_sure_of(key)) {
            prop_assert_eq!(watched.ledger.tally.stale_reads, watched.oracle.stale_reads);
        }
        Ok(())
    });
}

/// A write that can never arrive any more makes no replica stale
/// (`docs/verdicts.md#stale-lost-superseded`).
#[test]
fn nobody_is_stale_in_a_converged_cluster_unless_something_still_keeps_what_is_missing() {
    let converged = std::cell::Cell::new(0);
    for_plans(200, 64, 70, |plan| {
        let mut watched = Watched::new(&plan);
        for step in &plan.moves {
            watched.make(std::slice::from_ref(step));
            let simulation = &watched.simulation;
            let ledger = &watched.ledger;
            if !simulation.converged() {
                continue;
            }
            let keys = (0..simulation.keys().len()).map(|i| KeyId(u32::try_from(i).expect("few")));
            for key in keys {
                let owner = simulation.owners(key).next().expect("a replica");
                let Some(stale) = ledger.staleness(key, simulation.held(owner, key), simulation)
                else {
                    converged.set(converged.get() + 1);
                    continue;
                };
                let keeps = |version: &Arc<Version>| {
                    let others = (0..simulation.scenario().replicas.len()).map(NodeId::at);
                    let mut others =
                        others.filter(|node| simulation.owners(key).all(|owner| owner != *node));
                    others.any(|node| simulation.held(node, key).contains(version))
                        || simulation.is_hinted(version)
                        || simulation.may_still_spread(version)
                };
                let writes = watched.oracle.writes.iter().map(|write| &write.version);
                let kept = writes
                    .chain(watched.oracle.initial.values())
                    .any(|it| it.key == key && keeps(it));
                prop_assert!(kept, "{stale:?} at {}", simulation.position());
            }
        }
        Ok(())
    });
    assert!(converged.get() > meets(100, 10), "{}", converged.get());
}

#[test]
fn the_ledger_times_consistency_as_one_who_asks_every_replica_does() {
    for_plans(120, 61, 60, |plan| {
        let mut watched = Watched::new(&plan);
        watched.make(&plan.moves);
        let mut said: Vec<SimDuration> = watched.ledger.times_to_consistency().collect();
        let mut expected = watched.oracle.times.clone();
        said.sort_unstable();
        expected.sort_unstable();
        prop_assert_eq!(said, expected);
        Ok(())
    });
}

#[test]
fn the_ledger_counts_lost_writes_as_one_who_searches_everywhere_does() {
    for_plans(runs(30, 120), 62, 60, |mut plan| {
        // Exclude purged tombstones, which are no losses, and destroyed disks, which the scenario
        // tests of hints cover.
        plan = durable(plan);
        let mut watched = Watched::new(&plan);
        watched.make(&plan.moves);
        let gossip = AntiEntropy {
            every: SimDuration::millis(100),
            style: AntiEntropyMode::PushPull,
            fan_out: 2,
            digest: laggard_sim::action::DigestKind::Full,
        };
        watched.make(&calm(&plan.scenario, gossip, Probability::NEVER));
        for _ in 0..60 {
            watched.make(&[Move::Advance(SimDuration::secs(2))]);
            if watched.simulation.settled() && watched.simulation.open_operations() == 0 {
                break;
            }
        }
        prop_assert!(watched.simulation.settled());
        let lost = watched.oracle.lost(&watched.simulation);
        let said = watched.ledger.losses(&watched.simulation);
        for loss in &said {
            let doubtful = watched.oracle.doubtful(loss.write);
            prop_assert!(
                lost.contains(&loss.write) || doubtful,
                "{loss:?} is not lost"
            );
        }
        let known = lost.len() as u64;
        let doubtful = watched
            .oracle
            .writes
            .iter()
            .filter(|w| w.acked.is_some() && w.doubtful)
            .count() as u64;
        let said = watched.ledger.lost_writes(&watched.simulation);
        prop_assert!(
            (known..=known + doubtful).contains(&said),
            "{said}, not {known}: {lost:?}"
        );
        Ok(())
    });
}

#[test]
fn the_ledger_judges_sessions_as_a_naive_reader_does() {
    for_plans(200, 63, 70, |mut plan| {
        // The oracle relies on the version vectors, so they must not be truncated.
        plan.scenario.settings.truncate_at = None;
        let mut watched = Watched::new(&plan);
        watched.make(&plan.moves);
        for client in
            (0..plan.scenario.clients.len()).map(|i| ClientId(u16::try_from(i).expect("few")))
        {
            for guarantee in [
                SessionGuarantee::ReadYourWrites,
                SessionGuarantee::MonotonicReads,
            ] {
                let (times, broken) = watched
                    .oracle
                    .guarantees
                    .get(&(client, guarantee))
                    .copied()
                    .unwrap_or_default();
                let expected = match (times, broken) {
                    (0, _) => "unknown",
                    (_, 0) => "holds",
                    _ => "violated",
                };
                let verdict = watched.ledger.guarantee(guarantee, Some(client));
                let said = match &verdict {
                    Verdict::Unknown(_) => "unknown",
                    Verdict::Holds => "holds",
                    Verdict::Violated(_) => "violated",
                };
                prop_assert_eq!(
                    said,
                    expected,
                    "{:?} of {}: {:?}",
                    guarantee,
                    client,
                    verdict
                );
                if watched
                    .simulation
                    .key_ids()
                    .all(|key| watched.oracle.is_sure_of(key))
                {
                    prop_assert_eq!(
                        watched.ledger.observed(client, guarantee),
                        (times, broken),
                        "{:?}",
                        guarantee
                    );
                }
            }
        }
        Ok(())
    });
}

/// No fault breaks a guarantee that is enforced (`docs/rules.md#session-guarantees`).
#[test]
fn no_answer_breaks_a_guarantee_that_is_enforced() {
    let refused = std::cell::Cell::new(0);
    for_plans(150, 64, 70, |plan| {
        let mut plan = on_right_clocks(plan);
        // The oracle relies on the version vectors, so they must not be truncated.
        plan.scenario.settings.truncate_at = None;
        for client in &mut plan.scenario.clients {
            client.policy = ClientPolicy {
                guarantees: vec![
                    SessionGuarantee::ReadYourWrites,
                    SessionGuarantee::MonotonicReads,
                ],
                when_unable: client.policy.when_unable,
                route: client.policy.route,
                ..ClientPolicy::default()
            };
        }
        plan.moves
            .retain(|step| !matches!(step, Move::Give(Command::SetClient { .. })));
        let mut watched = Watched::new(&plan);
        watched.make(&plan.moves);
        for ((client, guarantee), (_, broken)) in &watched.oracle.guarantees {
            prop_assert_eq!(*broken, 0, "{:?} of {}", guarantee, client);
        }
        refused.set(refused.get() + watched.ledger.tally.refused);
        Ok(())
    });
    assert!(refused.get() > 50);
}

/// Runs a copy of the simulation without commands, for `span` or until it stores a write.
fn left_alone(simulation: &Simulation, span: SimDuration) -> (bool, bool) {
    let mut copy = simulation.clone();
    let end = copy.position().at + span;
    let mut facts = Vec::new();
    let mut stored = false;
    let mut lost = false;
    while !stored && copy.next_at().is_some_and(|at| at <= end) {
        copy.step(&mut facts);
        for fact in facts.drain(..) {
            stored |= matches!(fact.kind, EventKind::Stored { .. });
            // A forwarded request may be refused by its receiver, which has the same effect as a
            // loss.
            lost |= matches!(
                fact.kind,
                EventKind::Delivered {
                    kind: MessageKind::Forward,
                    ..
                }
            );
            lost |= matches!(
                fact.kind,
                EventKind::Dropped {
                    reason: DropReason::Lost,
                    ..
                }
            );
        }
    }
    (stored, lost)
}

#[test]
fn settled_means_that_nothing_changes_by_itself_and_unsettled_that_something_does() {
    let seen = std::cell::RefCell::new([0, 0]);
    for_plans(200, 65, 40, |mut plan| {
        plan.scenario.workload = None;
        let mut simulation = Simulation::new(Arc::new(plan.scenario.clone()), plan.seed);
        for (i, step) in plan.moves.iter().enumerate() {
            run_on(&mut simulation, std::slice::from_ref(step), |_, _| ());
            if i % 4 != 3 && i + 1 != plan.moves.len() {
                continue;
            }
            if simulation.settled() {
                seen.borrow_mut()[0] += 1;
                let (stored, _) = left_alone(&simulation, SimDuration::secs(300));
                prop_assert!(
                    !stored,
                    "settled at {}, yet something changed",
                    simulation.position()
                );
            } else {
                seen.borrow_mut()[1] += 1;
                let (stored, lost) = left_alone(&simulation, SimDuration::secs(600));
                // A pending hint or retransmission may end without a change if tombstones are
                // purged meanwhile.
                let rules = simulation
                    .settings()
                    .leaderless()
                    .and_then(|rules| rules.tombstones);
                let forgets = rules.is_some()
                    && simulation
                        .settings()
                        .leaderless()
                        .is_some_and(|rules| rules.retransmit.is_some() || rules.hints.is_some());
                prop_assert!(
                    stored || lost || forgets,
                    "unsettled at {}, yet nothing changed",
                    simulation.position()
                );
            }
        }
        Ok(())
    });
    let seen = seen.into_inner();
    assert!(seen[0] > 100 && seen[1] > 100, "{seen:?}");
}

/// Returns a write of `value`, or a read if `value` is `None`.
fn submit(client: u16, at: u16, value: Option<&str>, context: CausalContext) -> Move {
    let act = value.map_or(KeyOperation::Read, |value| KeyOperation::Write {
        value: Value::text(value),
        context,
        stamp: None,
    });
    let client = ClientId(client);
    let at = Some(NodeId(at));
    let key = KeyId(0);
    Move::Give(Command::Submit(ClientOperation {
        client,
        node: at,
        key,
        action: act,
        level: None,
        wait: None,
    }))
}

#[test]
fn many_siblings_that_everybody_holds_are_not_lost() {
    let mut scenario = Scenario::with_replicas(3);
    scenario.settings.conflicts = ConflictResolution::Siblings;
    let mut watched = Watched::new(&Plan {
        scenario,
        seed: Seed(1),
        moves: Vec::new(),
    });
    for i in 0..40 {
        watched.make(&[
            submit(0, 0, Some(&i.to_string()), CausalContext::None),
            Move::Advance(SimDuration::millis(200)),
        ]);
    }
    assert_eq!(
        watched
            .simulation
            .held(NodeId(2), KeyId(0))
            .versions()
            .len(),
        40
    );
    assert_eq!(watched.ledger.lost_writes(&watched.simulation), 0);
}

#[test]
fn what_loses_against_a_clock_ahead_is_superseded_everywhere_at_once() {
    let mut scenario = Scenario::with_replicas(3);
    scenario.replicas[0].skew = 10_000_000_000;
    let mut watched = Watched::new(&Plan {
        scenario,
        seed: Seed(1),
        moves: Vec::new(),
    });
    watched.make(&[
        submit(0, 0, Some("ahead"), CausalContext::None),
        Move::Advance(SimDuration::secs(1)),
        Move::Give(Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(1)),
        }),
        submit(0, 1, Some("behind"), CausalContext::None),
        Move::Advance(SimDuration::secs(1)),
    ]);
    let times: Vec<SimDuration> = watched.ledger.times_to_consistency().collect();
    assert_eq!(
        times,
        [SimDuration::millis(80), SimDuration::ZERO],
        "no replica has anything to learn from it"
    );
}

/// Read-your-writes does not apply to a read that began before the client's write.
#[test]
fn a_read_that_began_before_a_write_breaks_no_promise_about_it() {
    let mut scenario = Scenario::with_replicas(3);
    scenario.settings.read_level = ConsistencyLevel::Two;
    scenario.network = Network::new(
        3,
        LinkProfile::plain(LatencyDistribution::Fixed(SimDuration::millis(80))),
    );
    scenario.clients[0].policy.guarantees = vec![SessionGuarantee::ReadYourWrites];
    let mut watched = Watched::new(&Plan {
        scenario,
        seed: Seed(1),
        moves: Vec::new(),
    });
    watched.make(&[
        submit(0, 1, None, CausalContext::Last),
        Move::Advance(SimDuration::millis(20)),
        submit(0, 0, Some("mine"), CausalContext::Last),
        Move::Advance(SimDuration::secs(1)),
    ]);
    assert_eq!(watched.ledger.tally.reads, 1, "the read is answered");
    let verdict = watched
        .ledger
        .guarantee(SessionGuarantee::ReadYourWrites, None);
    assert!(matches!(verdict, Verdict::Unknown(_)), "{verdict:?}");
}

/// The client's two writes are siblings, so its read must return both.
#[test]
fn every_own_write_is_to_be_read_not_only_the_newest() {
    let mut scenario = Scenario::with_replicas(3);
    scenario.settings.conflicts = ConflictResolution::Siblings;
    let mut watched = Watched::new(&Plan {
        scenario,
        seed: Seed(1),
        moves: Vec::new(),
    });
    watched.make(&[
        Move::Give(Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(0)),
        }),
        submit(0, 0, Some("one"), CausalContext::None),
        submit(0, 1, Some("two"), CausalContext::None),
        submit(0, 1, None, CausalContext::None),
        Move::Advance(SimDuration::secs(1)),
    ]);
    let verdict = watched
        .ledger
        .guarantee(SessionGuarantee::ReadYourWrites, None);
    assert!(matches!(verdict, Verdict::Violated(_)), "{verdict:?}");
}
