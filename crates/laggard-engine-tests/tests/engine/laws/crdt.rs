//! The laws of counters and sets, checked on states that occur in random runs.
//!
//! Merging is commutative, associative and idempotent. A counter converges to the sum of its
//! updates. A remove takes away only the adds that it has seen, so a concurrent add wins.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, NodeId, Probability, Seed, SimDuration, Simulation,
    action::{
        AntiEntropy, AntiEntropyMode, CausalContext, ClientOperation, Command, ConsistencyLevel,
        DigestKind, KeyOperation, NodeFault,
    },
    data::{
        ConflictResolution, CrdtUpdate, Dot, KeyState, MergeOutcome, Value, ValueKind, Version,
    },
    scenario::Scenario,
};
use laggard_testkit::{
    expect_at_least,
    generate::{Family, Move, Plan, for_plans, run, run_moves},
    sampled,
};
use proptest::prelude::*;

use crate::laws::assumptions::{durable, fully_replicated, quiesce_with_gossip};

const KEY: KeyId = KeyId(0);

/// Returns the plan reduced to one key of this kind. Every write becomes an update.
fn with_one_key(kind: ValueKind, plan: Plan) -> Plan {
    let mut plan = fully_replicated(durable(plan));
    let settings = &mut plan.scenario.settings;
    settings.kinds = [kind].into();
    plan.scenario.keys.truncate(1);
    plan.scenario.initial.clear();
    match kind {
        ValueKind::Counter | ValueKind::GrowCounter => {
            plan.scenario.initial.push((KEY, Value::Number(7)));
        }
        ValueKind::Set => plan
            .scenario
            .initial
            .push((KEY, Value::set([0, 1].map(Value::Number)))),
        ValueKind::Value | ValueKind::Register(_) => {}
    }
    if let Some(workload) = &mut plan.scenario.workload {
        workload.keys = vec![KEY];
    }
    for (index, step) in plan.moves.iter_mut().enumerate() {
        let Move::Apply(Command::Submit(operation)) = step else {
            continue;
        };
        operation.key = KEY;
        if !matches!(operation.action, KeyOperation::Read) {
            operation.action = update(kind, index, &operation.action);
        }
    }
    plan
}

/// Returns an update that fits `kind`. It is derived from a hash of `index` and `action`.
pub(crate) fn update(kind: ValueKind, index: usize, action: &KeyOperation) -> KeyOperation {
    let seed = format!("{index} {action:?}")
        .bytes()
        .fold(0_u32, |sum, byte| sum * 31 % 9_973 + u32::from(byte));
    let element = Value::Number(i64::from(seed % 4));
    KeyOperation::Update(match (kind, seed / 4 % 3) {
        (ValueKind::Counter, 0) => CrdtUpdate::Decrement(1 + seed % 4),
        (ValueKind::Set, 0) => CrdtUpdate::Remove(element),
        (ValueKind::Set, _) => CrdtUpdate::Add(element),
        (
            ValueKind::Counter | ValueKind::GrowCounter | ValueKind::Value | ValueKind::Register(_),
            _,
        ) => CrdtUpdate::Increment(1 + seed % 4),
    })
}

fn merged(a: &KeyState, b: &KeyState, conflicts: ConflictResolution) -> KeyState {
    let mut a = a.clone();
    a.merge(b, conflicts);
    a
}

/// Plays the plan, and returns every distinct state of the key that any replica stores.
fn stored_states(plan: &Plan) -> Vec<KeyState> {
    let mut holdings = vec![KeyState::Empty];
    run(plan, |simulation, new| {
        for fact in new {
            if let EventKind::Stored { node, key: KEY, .. } = &fact.kind {
                let held = simulation.held(*node, KEY);
                if !holdings.contains(held) {
                    holdings.push(held.clone());
                }
            }
        }
    });
    holdings
}

/// Returns true if two states are equal, and also have equal values and digests.
fn same(a: &KeyState, b: &KeyState) -> bool {
    let value = |held: &KeyState| {
        held.versions()
            .iter()
            .map(|version| version.value.clone())
            .collect::<Vec<_>>()
    };
    a == b && value(a) == value(b) && a.digest() == b.digest()
}

/// Checks that merging is idempotent, commutative and associative for this kind of key.
fn check_merge_laws(kind: ValueKind) {
    for_plans(Family::Leaderless, sampled(80), 0..=60, |plan| {
        let all = stored_states(&with_one_key(kind, plan));

        // A CRDT ignores the conflict policy.
        let policy = ConflictResolution::LastWriteWins;
        for a in all.iter().take(20) {
            prop_assert!(same(&merged(a, a, policy), a), "idempotent: {:?}", a);
            prop_assert!(same(&merged(&KeyState::Empty, a, policy), a));
            for b in all.iter().take(20) {
                let ab = merged(a, b, policy);
                prop_assert!(
                    same(&ab, &merged(b, a, policy)),
                    "commutative: {:?} and {:?}",
                    a,
                    b
                );
                prop_assert!(
                    same(&merged(&ab, b, policy), &ab),
                    "absorbing: {:?} and {:?}",
                    a,
                    b
                );
                let stored = matches!(a.clone().merge(b, policy), MergeOutcome::Stored { .. });
                prop_assert_eq!(stored, ab != *a, "a change is what is called stored");
                prop_assert!(
                    ab.history().includes(&a.history()) && ab.history().includes(&b.history())
                );
                for c in all.iter().take(20).step_by(3) {
                    let left = merged(&ab, c, policy);
                    let right = merged(a, &merged(b, c, policy), policy);
                    prop_assert!(
                        same(&left, &right),
                        "associative: {:?}, {:?} and {:?}",
                        a,
                        b,
                        c
                    );
                }
            }
        }
        Ok(())
    });
}

#[test]
fn merging_counters_is_commutative_associative_and_idempotent() {
    check_merge_laws(ValueKind::Counter);
    check_merge_laws(ValueKind::GrowCounter);
}

#[test]
fn merging_sets_is_commutative_associative_and_idempotent() {
    check_merge_laws(ValueKind::Set);
}

/// Returns the updates that a run has accepted, in order.
fn updates(facts: &[Fact]) -> Vec<(CrdtUpdate, Arc<Version>)> {
    let accepted = facts.iter().filter_map(|fact| match &fact.kind {
        EventKind::Accepted { version, .. } => Some(version),
        _ => None,
    });
    let update = |version: &Arc<Version>| match &version.value {
        Value::Update(update) => Some((CrdtUpdate::clone(update), Arc::clone(version))),
        _ => None,
    };
    accepted.filter_map(update).collect()
}

/// Plays the plan, ends all faults, and lets anti-entropy run for a minute. Returns the final state
/// and all facts.
fn run_until_quiet(plan: &Plan) -> (Simulation, Vec<Fact>) {
    let mut facts = Vec::new();
    let mut simulation = run(plan, |_, new| facts.extend_from_slice(new));
    let gossip = AntiEntropy {
        every: SimDuration::millis(100),
        style: AntiEntropyMode::PushPull,
        fan_out: 1,
        digest: DigestKind::Full,
    };
    let mut rest = quiesce_with_gossip(&plan.scenario, gossip, Probability::NEVER);
    rest.push(Move::Advance(SimDuration::secs(60)));
    run_moves(&mut simulation, &rest, |_, new| {
        facts.extend_from_slice(new);
    });
    (simulation, facts)
}

#[test]
fn a_counter_comes_to_the_sum_of_what_was_counted() {
    for kind in [ValueKind::Counter, ValueKind::GrowCounter] {
        for_plans(Family::Leaderless, sampled(60), 0..=70, |plan| {
            // A destroyed disk could lose updates, so these plans destroy none.
            let plan = with_one_key(kind, durable(plan));
            let (simulation, facts) = run_until_quiet(&plan);
            prop_assert!(simulation.converged(), "all replicas agree");
            let change = |update: &CrdtUpdate| match update {
                CrdtUpdate::Increment(amount) => i64::from(*amount),
                CrdtUpdate::Decrement(amount) => -i64::from(*amount),
                CrdtUpdate::Add(_) | CrdtUpdate::Remove(_) => unreachable!("a counter"),
            };
            let held = simulation.held(NodeId(0), KEY);
            let seen = |version: &Version| held.history().covers(version.dot);
            let destroyed = facts.iter().any(|fact| {
                matches!(
                    fact.kind,
                    EventKind::NodeFault {
                        fault: NodeFault::Destroy,
                        ..
                    }
                )
            });
            let mut sum = 7;
            for (update, version) in updates(&facts) {
                prop_assert!(destroyed || seen(&version), "{:?} never arrived", version);
                if seen(&version) {
                    sum += change(&update);
                }
            }

            // If disks were destroyed, the initial value or the whole counter may be gone.
            let value = held.versions().first().map(|version| version.value.clone());
            let but_the_start = destroyed && value == Some(Value::Number(sum - 7));
            let all_lost = destroyed && value.is_none();
            prop_assert!(
                value == Some(Value::Number(sum)) || but_the_start || all_lost,
                "{:?}, expected {}",
                value,
                sum
            );
            Ok(())
        });
    }
}

/// Computes the set from the definition of an observed-remove set: it contains an element if the
/// replica has seen an add of it that no remove has seen.
fn expected_elements(held: &KeyState, updates: &[(CrdtUpdate, Arc<Version>)]) -> BTreeSet<Value> {
    let seen: Vec<&(CrdtUpdate, Arc<Version>)> = updates
        .iter()
        .filter(|(_, version)| held.history().covers(version.dot))
        .collect();
    let first = [0, 1].map(|element| (Value::Number(element), Dot::INITIAL));
    let added = seen.iter().filter_map(|(update, version)| match update {
        CrdtUpdate::Add(element) => Some((element.clone(), version.dot)),
        CrdtUpdate::Increment(_) | CrdtUpdate::Decrement(_) | CrdtUpdate::Remove(_) => None,
    });
    let removed = |(element, dot): &(Value, Dot)| {
        seen.iter().any(|(update, version)| match update {
            CrdtUpdate::Remove(other) => other == element && version.context.covers(*dot),
            CrdtUpdate::Increment(_) | CrdtUpdate::Decrement(_) | CrdtUpdate::Add(_) => false,
        })
    };
    first
        .into_iter()
        .chain(added)
        .filter(|add| !removed(add))
        .map(|(element, _)| element)
        .collect()
}

#[test]
fn a_set_holds_what_was_added_and_not_seen_by_a_remove() {
    let mut concurrent_adds_won = 0;
    let mut compared = 0;

    for_plans(Family::Leaderless, sampled(80), 0..=60, |plan| {
        let plan = with_one_key(ValueKind::Set, durable(plan));
        let mut facts = Vec::new();
        let mut wrong = None;
        run(&plan, |simulation, new| {
            facts.extend_from_slice(new);
            let stored = new.iter().filter_map(|fact| match &fact.kind {
                EventKind::Stored { node, .. } => Some(*node),
                _ => None,
            });
            for node in stored {
                let held = simulation.held(node, KEY);
                let actual: BTreeSet<Value> =
                    held.versions()[0].value.elements().cloned().collect();
                let expected = expected_elements(held, &updates(&facts));
                compared += 1;
                if actual != expected {
                    wrong = Some(format!("{actual:?} at {node}, by the book {expected:?}"));
                }
            }
        });

        prop_assert!(wrong.is_none(), "{}", wrong.unwrap_or_default());

        let (simulation, facts) = run_until_quiet(&plan);
        prop_assert!(simulation.converged());

        let all = updates(&facts);
        let end = simulation.held(NodeId(0), KEY);
        for (add, added) in &all {
            let CrdtUpdate::Add(element) = add else {
                continue;
            };
            let removes = || {
                all.iter()
                    .filter(|(update, _)| matches!(update, CrdtUpdate::Remove(removed) if removed == element))
            };
            let concurrent = |version: &Version| {
                !version.context.covers(added.dot) && !added.context.covers(version.dot)
            };
            let all_concurrent = removes().all(|(_, version)| !version.context.covers(added.dot));
            if all_concurrent {
                prop_assert!(
                    end.versions()[0]
                        .value
                        .elements()
                        .any(|held| held == element),
                    "an unseen add stays"
                );
                if removes().any(|(_, version)| concurrent(version)) {
                    concurrent_adds_won += 1;
                }
            }
        }
        Ok(())
    });

    expect_at_least(compared, 500, "comparisons");
    expect_at_least(
        concurrent_adds_won,
        11,
        "adds that win over a concurrent remove",
    );
}

/// After losing its disk, a replica counts under a new identity. Its new updates therefore do not
/// replace its old updates, which other replicas still have. Those replicas also restore the
/// initial value.
#[test]
fn a_lost_disk_costs_nothing_that_another_replica_has() {
    let check = |kind: ValueKind, start: Value, [first, second]: [CrdtUpdate; 2], end: Value| {
        let mut scenario = Scenario::with_replicas(3);
        scenario.settings.kinds = [kind].into();
        scenario.initial = vec![(KEY, start)];
        let at_first = |update: &CrdtUpdate| {
            let action = KeyOperation::Update(update.clone());
            Move::Apply(Command::Submit(ClientOperation::new(
                ClientId(0),
                KEY,
                action,
            )))
        };

        let pause = Move::Advance(SimDuration::secs(1));
        let lose_disk = [
            Command::Fault(NodeFault::Destroy, NodeId(0)),
            Command::Fault(NodeFault::Restart, NodeId(0)),
        ]
        .map(Move::Apply);
        let mut moves = vec![at_first(&first), at_first(&first), pause.clone()];
        moves.extend(lose_disk);
        moves.extend([at_first(&second), pause]);
        let (simulation, _) = run_until_quiet(&Plan {
            scenario,
            seed: Seed(5),
            moves,
        });
        for node in (0..3).map(NodeId) {
            assert_eq!(
                simulation.held(node, KEY).versions()[0].value,
                end,
                "{kind:?} at {node}"
            );
        }
    };

    let [two, five] = [2, 5].map(CrdtUpdate::Increment);
    check(
        ValueKind::Counter,
        Value::Number(10),
        [two, five],
        Value::Number(19),
    );
    let [book, pen, cup] = ["book", "pen", "cup"].map(Value::text);
    let adds = [&pen, &cup].map(|element| CrdtUpdate::Add(element.clone()));
    check(
        ValueKind::Set,
        Value::set([book.clone()]),
        adds,
        Value::set([book, pen, cup]),
    );
}

/// The updates that a state has seen determine its contents, so comparing digests is as good as
/// comparing states.
#[test]
fn states_that_have_seen_the_same_are_the_same() {
    for kind in [ValueKind::Counter, ValueKind::Set] {
        for_plans(Family::Leaderless, sampled(60), 0..=60, |plan| {
            let plan = with_one_key(kind, plan);
            let mut values: BTreeMap<String, String> = BTreeMap::new();
            let mut wrong = None;
            run(&plan, |simulation, _| {
                for node in (0..plan.scenario.replicas.len()).map(NodeId::at) {
                    let held = simulation.held(node, KEY);
                    // The state is empty after a disk was lost.
                    let Some(state) = held.as_crdt() else {
                        continue;
                    };
                    let state = format!("{state:?}");
                    let contents = state.split(", newest").next().expect("contents").to_owned();
                    let seen = format!("{:x}", held.digest());
                    let known = values.entry(seen).or_insert_with(|| contents.clone());
                    if *known != contents {
                        wrong = Some(format!("{known} and {contents}"));
                    }
                }
            });

            prop_assert!(wrong.is_none(), "{}", wrong.unwrap_or_default());
            Ok(())
        });
    }
}

/// With one vector for all siblings, merging is commutative and idempotent but not associative. A
/// sibling that a newer write has replaced survives if other siblings were added meanwhile.
#[test]
fn one_vector_for_all_siblings_depends_on_the_order_of_merging() {
    let by_vector = ConflictResolution::VectorSiblings;
    let mut dependent = 0;

    for_plans(Family::Leaderless, 120, 0..=60, |plan| {
        let mut plan = with_one_key(ValueKind::Register(by_vector), plan);
        for (index, step) in plan.moves.iter_mut().enumerate() {
            if let Move::Apply(Command::Submit(ClientOperation {
                action: action @ KeyOperation::Update(_),
                ..
            })) = step
            {
                let context = CausalContext::Last;
                let value = Value::Number(i64::try_from(index).expect("a small number"));
                *action = KeyOperation::Write {
                    value,
                    context,
                    stamp: None,
                    ttl: None,
                };
            }
        }

        plan.scenario.settings.truncate_at = None;
        let all = stored_states(&plan);
        for a in all.iter().take(16) {
            prop_assert_eq!(&merged(a, a, by_vector), a);
            for b in all.iter().take(16) {
                let ab = merged(a, b, by_vector);
                prop_assert_eq!(&ab, &merged(b, a, by_vector), "{:?} and {:?}", a, b);
                prop_assert_eq!(&merged(&ab, b, by_vector), &ab);
                for c in all.iter().take(16) {
                    let right = merged(a, &merged(b, c, by_vector), by_vector);
                    if merged(&ab, c, by_vector) != right {
                        dependent += 1;
                    }
                }
            }
        }
        Ok(())
    });
    expect_at_least(dependent, 1, "merges that depend on the order");
}

#[test]
fn a_key_takes_only_what_its_kind_can_do() {
    use laggard_sim::{CommandError, Seed, scenario::Scenario};
    let updates = [
        CrdtUpdate::Increment(1),
        CrdtUpdate::Decrement(1),
        CrdtUpdate::Add(Value::text("pen")),
        CrdtUpdate::Remove(Value::text("pen")),
    ];
    let check = |kind: ValueKind, expected: [bool; 5]| {
        let mut scenario = Scenario::with_replicas(3);
        scenario.settings.kinds = [kind].into();
        let mut simulation = Simulation::new(Arc::new(scenario), Seed(1));
        let write = KeyOperation::Write {
            value: Value::Number(1),
            context: CausalContext::None,
            stamp: None,
            ttl: None,
        };
        let acts = updates
            .iter()
            .cloned()
            .map(KeyOperation::Update)
            .chain([write]);
        for (action, expected) in acts.zip(expected) {
            let operation = ClientOperation {
                level: Some(ConsistencyLevel::One),
                ..ClientOperation::new(ClientId(0), KEY, action)
            };
            let before = format!("{simulation:?}");
            let mut facts = Vec::new();
            match simulation.apply(&Command::Submit(operation.clone()), &mut facts) {
                Ok(()) => assert!(expected, "{kind:?} took {:?}", operation.action),
                Err(CommandError::UnsupportedUpdate(k) | CommandError::NotWritable(k)) => {
                    assert!(
                        !expected && k == kind,
                        "{kind:?} refused {:?}",
                        operation.action
                    );
                    assert_eq!(
                        format!("{simulation:?}"),
                        before,
                        "a refused command changes nothing"
                    );
                }
                Err(other) => panic!("{other}"),
            }
        }
    };

    check(ValueKind::Counter, [true, true, false, false, false]);
    check(ValueKind::GrowCounter, [true, false, false, false, false]);
    check(ValueKind::Set, [false, false, true, true, false]);
    check(ValueKind::Value, [false, false, false, false, true]);
    check(
        ValueKind::Register(ConflictResolution::Siblings),
        [false, false, false, false, true],
    );
}

/// Checks that the generator produces all seven kinds of key.
#[test]
#[ignore = "checks the generator"]
fn random_plans_have_keys_of_every_kind() {
    let mut kinds = BTreeSet::new();
    for_plans(Family::Leaderless, 200, 0..=1, |plan| {
        kinds.extend(
            plan.scenario
                .settings
                .kinds
                .iter()
                .map(|kind| format!("{kind:?}")),
        );
        Ok(())
    });
    expect_at_least(kinds.len(), 7, "kinds of key");
}
