//! The settings of `docs/rules.md#linearizable-settings` are linearizable, and are not without any
//! one of their premises.
//!
//! Small histories are judged by a search for a valid order (Wing and Gong), which uses no
//! timestamps or logs. Larger ones are checked against the order of last-write-wins.

use std::{cell::Cell, cmp::Ordering, collections::BTreeSet, sync::Arc};

use laggard_sim::{
    Fact, KeyId, NodeId, SimDuration, WriteId,
    action::{
        Command, ConsistencyLevel, Durability, FailoverMode, HealTarget, MonitorRules, NodeFault,
        PrimaryPolicy, PromotionMethod, Protocol, Quorum, ReadPreference, ReadRepair,
        SettingChange,
    },
    data::{ConflictResolution, Value, Version},
    net::{LatencyDistribution, LinkChange, LinkSelector},
    scenario::Scenario,
};
use proptest::prelude::*;

use crate::laws::{
    generate::{Dice, Move, Plan, durable, for_draws, for_plans, meets},
    overlap::exact,
    schedule::{
        Operation, all_facts, as_set, crash, found, isolate, millis, operations, plan_of, read,
        restart, rules, write,
    },
};

/// One operation on a register, with the steps of its call and its return.
#[derive(Debug, Clone, Copy)]
struct Interval {
    called: u64,
    /// `None` if there was no answer. The operation may then take effect at any later time, or
    /// never.
    returned: Option<u64>,
    deed: Deed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Deed {
    Write(WriteId),
    /// A read that returned this write, or the initial value for `None`.
    Read(Option<WriteId>),
}

/// Returns the accepted writes and the successful reads of one key.
fn history(facts: &[Fact], key: KeyId) -> Vec<Interval> {
    let operations = operations(facts);
    let written: BTreeSet<WriteId> = operations
        .values()
        .filter_map(|o| o.version.as_ref())
        .map(|version| version.id)
        .collect();
    let deed = |o: &Operation| match (&o.version, &o.found) {
        (Some(version), _) => Some(Deed::Write(version.id)),
        (None, Some(found)) => Some(Deed::Read(
            found
                .versions()
                .first()
                .map(|v| v.id)
                .filter(|id| written.contains(id)),
        )),
        (None, None) => None,
    };
    let of_key = operations.values().filter(|o| o.key == key);
    of_key
        .filter_map(|o| {
            Some(Interval {
                called: o.asked,
                returned: o.answered,
                deed: deed(o)?,
            })
        })
        .collect()
}

/// Returns true if the operations have an order in which each takes effect between its call and its
/// return, and each read returns the last write. Operations with equal endpoints are concurrent.
fn is_linearizable(history: &[Interval]) -> bool {
    assert!(history.len() <= 64, "too long to search");
    let all = (0..history.len())
        .filter(|i| history[*i].returned.is_some())
        .fold(0_u64, |set, i| set | 1 << i);
    let mut seen = BTreeSet::new();
    let mut open = vec![(0_u64, None)];
    while let Some((done, state)) = open.pop() {
        if done & all == all {
            return true;
        }
        if !seen.insert((done, state)) {
            continue;
        }
        let left = || (0..history.len()).filter(|i| done & (1 << i) == 0);
        let first_return = left()
            .filter_map(|i| history[i].returned)
            .min()
            .unwrap_or(u64::MAX);
        for i in left().filter(|i| history[*i].called <= first_return) {
            match history[i].deed {
                Deed::Write(id) => open.push((done | 1 << i, Some(id))),
                Deed::Read(value) if value == state => open.push((done | 1 << i, state)),
                Deed::Read(_) => {}
            }
        }
    }
    false
}

pub(crate) fn linearizable(facts: &[Fact]) -> bool {
    is_linearizable(&history(facts, KeyId(0)))
}

/// Tests the search itself, beginning with the example of `docs/rules.md#linearizability`.
#[test]
fn the_search_knows_what_is_linearizable() {
    let put = |called, returned| Interval {
        called,
        returned,
        deed: Deed::Write(WriteId(1)),
    };
    let get = |value: bool, called, returned| Interval {
        called,
        returned: Some(returned),
        deed: Deed::Read(value.then_some(WriteId(1))),
    };
    assert!(is_linearizable(&[
        put(0, Some(100)),
        get(true, 25, 75),
        get(false, 30, 60)
    ]));
    assert!(!is_linearizable(&[
        put(0, Some(200)),
        get(true, 10, 30),
        get(false, 40, 90)
    ]));
    assert!(is_linearizable(&[
        put(0, None),
        get(false, 10, 30),
        get(true, 40, 90)
    ]));
    assert!(!is_linearizable(&[
        put(0, None),
        get(true, 10, 30),
        get(false, 40, 90)
    ]));
    assert!(
        is_linearizable(&[put(0, Some(50)), get(false, 50, 90)]),
        "equal endpoints are concurrent"
    );
    assert!(!is_linearizable(&[put(0, Some(49)), get(false, 50, 90)]));
}

/// Returns three replicas that hold "old" and use majority quorums.
fn three() -> Scenario {
    let mut scenario = Scenario::with_replicas(3);
    scenario.initial = vec![(KeyId(0), Value::text("old"))];
    scenario.settings.write_level = ConsistencyLevel::Quorum;
    scenario.settings.read_level = ConsistencyLevel::Quorum;
    scenario
}

/// Returns three replicas with a primary at node 0 that serves all reads and never fails over.
fn primary() -> Scenario {
    let mut scenario = three();
    let policy = PrimaryPolicy {
        reads_from: ReadPreference::Primary,
        ..PrimaryPolicy::of(3)
    };
    scenario.settings.protocol = Protocol::Primary(Box::new(policy));
    scenario.settings.conflicts = ConflictResolution::LogOrder;
    scenario.settings.write_level = ConsistencyLevel::One;
    scenario.settings.read_level = ConsistencyLevel::One;
    scenario
}

fn policy(scenario: &mut Scenario) -> &mut PrimaryPolicy {
    let Protocol::Primary(policy) = &mut scenario.settings.protocol else {
        unreachable!("a primary")
    };
    policy
}

fn repairing(repair: ReadRepair) -> Scenario {
    let mut scenario = three();
    rules(&mut scenario).read_repair = repair;
    scenario
}

/// Returns random reads and writes of one key, mixed with partitions, crashes, freezes and
/// optionally promotions.
fn schedule(draws: &[Vec<u16>], promotions: Promotions) -> Vec<Move> {
    let mut moves = Vec::new();
    for (number, draws) in draws.iter().enumerate() {
        let mut dice = Dice::new(draws);
        moves.push(Move::Advance(SimDuration::micros(
            1 + 5_000 * dice.below(40) as u64,
        )));
        let at = u16::try_from(dice.below(3)).expect("three");
        let step = match dice.below(18) {
            0..=3 => Move::Give(as_set(write(
                at,
                &format!("v{number}"),
                ConsistencyLevel::One,
            ))),
            4..=9 => Move::Give(as_set(read(at, ConsistencyLevel::One))),
            10 | 11 => isolate(at),
            12 | 13 => Move::Give(Command::Heal(HealTarget::All)),
            14 => crash(at),
            15 => {
                moves.extend((0..3).map(restart));
                continue;
            }
            16 => Move::Give(Command::Fault(NodeFault::Freeze, NodeId(at))),
            _ if promotions == Promotions::Some && dice.below(2) == 1 => {
                Move::Give(Command::Promote(NodeId(at), PromotionMethod::Hand))
            }
            _ => {
                moves.extend(
                    (0..3).map(|node| Move::Give(Command::Fault(NodeFault::Thaw, NodeId(node)))),
                );
                continue;
            }
        };
        moves.push(step);
    }
    moves.push(millis(2_000));
    moves
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Promotions {
    None,
    Some,
}

/// Plays `cases` random schedules, and stops at the first history that is not linearizable.
fn tried(scenario: &Scenario, promotions: Promotions, cases: u32, enough: usize) -> (usize, usize) {
    let reads = Cell::new(0);
    let wrong = Cell::new(0);
    let mut scenario = scenario.clone();
    scenario.settings.timeout = SimDuration::millis(400);
    scenario.network.change(
        LinkSelector::All,
        &LinkChange::Delay(LatencyDistribution::Exponential {
            mean: SimDuration::millis(20),
        }),
    );
    let draws = prop::collection::vec(prop::collection::vec(any::<u16>(), 6), 50);
    for_draws(cases, 41, &draws, |draws| {
        if wrong.get() >= enough {
            return Ok(());
        }
        let facts = all_facts(&plan_of(scenario.clone(), schedule(&draws, promotions)));
        reads.set(reads.get() + found(&facts).len());
        wrong.set(wrong.get() + usize::from(!linearizable(&facts)));
        Ok(())
    });
    (reads.get(), wrong.get())
}

#[test]
fn majorities_with_blocking_repair_and_exact_clocks_are_explained_by_some_order() {
    let (reads, wrong) = tried(&repairing(ReadRepair::Blocking), Promotions::None, 200, 1);
    assert!(reads > 1_000, "{reads} reads");
    assert_eq!(wrong, 0);
}

#[test]
fn one_primary_that_serves_all_reads_and_never_fails_over_is_linearizable() {
    for written in [ConsistencyLevel::One, ConsistencyLevel::Quorum] {
        let mut scenario = primary();
        scenario.settings.write_level = written;
        let (reads, wrong) = tried(&scenario, Promotions::None, 120, 1);
        assert!(reads > 400, "{reads} reads");
        assert_eq!(wrong, 0, "{written:?}");
    }
}

/// Drops one premise at a time, and plays the same schedules.
#[test]
fn without_any_one_premise_some_history_is_explained_by_no_order() {
    let with = |mut scenario: Scenario, turn: &dyn Fn(&mut Scenario)| {
        turn(&mut scenario);
        scenario
    };
    let blocking = || repairing(ReadRepair::Blocking);
    let cases: [(&str, Scenario, Promotions); 9] = [
        ("no repair", repairing(ReadRepair::Off), Promotions::None),
        (
            "asynchronous repair",
            repairing(ReadRepair::Async),
            Promotions::None,
        ),
        (
            "skewed clocks",
            with(blocking(), &|s| s.replicas[0].skew = 500_000_000),
            Promotions::None,
        ),
        (
            "R of one",
            with(blocking(), &|s| {
                s.settings.read_level = ConsistencyLevel::One;
            }),
            Promotions::None,
        ),
        (
            "W of one",
            with(blocking(), &|s| {
                s.settings.write_level = ConsistencyLevel::One;
            }),
            Promotions::None,
        ),
        (
            "crashes that forget",
            with(blocking(), &|s| {
                rules(s).durability = Durability::Snapshot {
                    every: SimDuration::secs(60),
                }
            }),
            Promotions::None,
        ),
        (
            "reads from replicas",
            with(primary(), &|s| policy(s).reads_from = ReadPreference::Any),
            Promotions::None,
        ),
        ("failover", primary(), Promotions::Some),
        (
            "a primary that forgets",
            with(primary(), &|s| {
                policy(s).durability = Durability::Snapshot {
                    every: SimDuration::secs(60),
                }
            }),
            Promotions::None,
        ),
    ];
    for (what, scenario, promotions) in cases {
        assert!(rules_are_strict(&scenario));
        let (reads, wrong) = tried(&scenario, promotions, 3_000, 1);
        assert!(
            wrong >= meets(1, 0),
            "{what}: every history of {reads} reads has an order"
        );
    }
}

fn rules_are_strict(scenario: &Scenario) -> bool {
    scenario
        .settings
        .leaderless()
        .is_none_or(|rules| rules.quorum == Quorum::Strict)
}

/// An outside client sees a longer interval of each operation than the simulation does
/// (`docs/rules.md#observers`).
#[test]
fn a_violation_in_a_wider_view_is_one_in_the_simulators_and_not_the_reverse() {
    let both = Cell::new(0);
    let only_inside = Cell::new(0);
    let mut scenario = primary();
    policy(&mut scenario).reads_from = ReadPreference::Any;
    let draws = prop::collection::vec(prop::collection::vec(any::<u16>(), 8), 50);
    for_draws(150, 42, &draws, |draws| {
        let facts = all_facts(&plan_of(
            scenario.clone(),
            schedule(&draws, Promotions::None),
        ));
        let narrow = history(&facts, KeyId(0));
        let widen = |(one, draws): (&Interval, &Vec<u16>)| Interval {
            called: one.called.saturating_sub(u64::from(draws[6] % 30)),
            returned: one.returned.map(|end| end + u64::from(draws[7] % 30)),
            deed: one.deed,
        };
        let wide: Vec<Interval> = narrow.iter().zip(&draws).map(widen).collect();
        match (is_linearizable(&narrow), is_linearizable(&wide)) {
            (inside, false) => {
                prop_assert!(!inside, "seen from outside alone: {wide:?}");
                both.set(both.get() + 1);
            }
            (false, true) => only_inside.set(only_inside.get() + 1),
            (true, true) => {}
        }
        Ok(())
    });
    assert!(
        both.get() > 0 && only_inside.get() > 0,
        "{both:?} and {only_inside:?}"
    );
}

/// One read returns a partial write, and the next asks a majority that lacks it. If the first read
/// answers before its repair has arrived, the second returns the older value.
#[test]
fn a_read_that_answers_before_its_repair_has_arrived_is_not_linearizable() {
    let with = |repair| {
        let moves = vec![
            isolate(0),
            Move::Give(write(0, "partial", ConsistencyLevel::Quorum)),
            millis(3_000),
            Move::Give(Command::Heal(HealTarget::All)),
            Move::Give(read(0, ConsistencyLevel::Quorum)),
            // A round trip takes 160 ms. Unless the read waits for its repair, it has now been
            // answered, and the repair is still in flight.
            millis(165),
            isolate(0),
            Move::Give(read(1, ConsistencyLevel::Quorum)),
            millis(1_000),
        ];
        let facts = all_facts(&plan_of(repairing(repair), moves));
        (found(&facts), linearizable(&facts))
    };
    let both = vec![vec!["partial".to_owned()], vec!["old".to_owned()]];
    assert_eq!(
        with(ReadRepair::Off),
        (both.clone(), false),
        "R + W > N alone is not linearizable"
    );
    assert_eq!(with(ReadRepair::Async), (both, false));
    assert_eq!(
        with(ReadRepair::Blocking),
        (vec![vec!["old".to_owned()]], true),
        "the first is never answered"
    );
}

/// Two writes follow each other, but the first gets its timestamp from a clock that is ahead.
#[test]
fn a_skewed_clock_is_not_linearizable_whatever_repairs() {
    let with = |skew| {
        let mut scenario = repairing(ReadRepair::Blocking);
        scenario.replicas[0].skew = skew;
        let mut moves = Vec::new();
        for command in [
            write(0, "first", ConsistencyLevel::Quorum),
            write(1, "second", ConsistencyLevel::Quorum),
            read(2, ConsistencyLevel::Quorum),
        ] {
            moves.extend([Move::Give(command), millis(500)]);
        }
        let facts = all_facts(&plan_of(scenario, moves));
        (found(&facts), linearizable(&facts))
    };
    assert_eq!(with(1_000_000_000), (vec![vec!["first".to_owned()]], false));
    assert_eq!(with(0), (vec![vec!["second".to_owned()]], true));
}

/// The primary is isolated and another member is promoted. Each serves the clients on its side.
#[test]
fn a_failover_is_not_linearizable() {
    let with = |promoted: bool| {
        let mut moves = vec![isolate(0), millis(100)];
        moves.extend(promoted.then_some(Move::Give(Command::Promote(
            NodeId(1),
            PromotionMethod::Hand,
        ))));
        moves.extend([
            millis(1_000),
            Move::Give(as_set(write(1, "new", ConsistencyLevel::One))),
            millis(3_000),
            Move::Give(as_set(read(0, ConsistencyLevel::One))),
            millis(1_000),
        ]);
        let facts = all_facts(&plan_of(primary(), moves));
        (found(&facts), linearizable(&facts))
    };
    let old = vec![vec!["old".to_owned()]];
    assert_eq!(
        with(true),
        (old.clone(), false),
        "the old primary serves what it has"
    );
    assert_eq!(with(false), (old, true), "the write is never taken up");
}

/// Monitors promote a replica that lacks a write which only the old primary has acknowledged.
#[test]
fn a_failover_by_monitors_loses_what_was_acknowledged() {
    let with = |failover| {
        let mut scenario = primary();
        policy(&mut scenario).failover = failover;
        let moves = vec![
            isolate(0),
            Move::Give(as_set(write(0, "new", ConsistencyLevel::One))),
            millis(60_000),
            Move::Give(as_set(read(1, ConsistencyLevel::One))),
            millis(1_000),
        ];
        let facts = all_facts(&plan_of(scenario, moves));
        (found(&facts), linearizable(&facts))
    };
    let places = (0..3).map(NodeId).collect();
    let monitors = FailoverMode::Monitors(MonitorRules {
        down_after: SimDuration::secs(2),
        quorum: 2,
        nodes: places,
    });
    assert_eq!(with(monitors), (vec![vec!["old".to_owned()]], false));
    assert_eq!(
        with(FailoverMode::Manual),
        (Vec::new(), true),
        "nobody answers"
    );
}

/// The primary acknowledges a write, and a replica answers a read before it has received the write.
#[test]
fn reading_from_replicas_is_not_linearizable() {
    let with = |reads_from| {
        let mut scenario = primary();
        policy(&mut scenario).reads_from = reads_from;
        let moves = vec![
            Move::Give(as_set(write(0, "new", ConsistencyLevel::One))),
            millis(10),
            Move::Give(as_set(read(1, ConsistencyLevel::One))),
            millis(1_000),
        ];
        let facts = all_facts(&plan_of(scenario, moves));
        (found(&facts), linearizable(&facts))
    };
    assert_eq!(
        with(ReadPreference::Any),
        (vec![vec!["old".to_owned()]], false)
    );
    assert_eq!(
        with(ReadPreference::Primary),
        (vec![vec!["new".to_owned()]], true)
    );
}

/// Returns the plan with majority quorums, exact clocks and last-write-wins. It must be
/// linearizable if `repair` is blocking.
pub(crate) fn majorities(plan: Plan, repair: ReadRepair) -> Plan {
    let mut plan = exact(durable(plan));
    let settings = &mut plan.scenario.settings;
    settings.conflicts = ConflictResolution::LastWriteWins;
    settings.kinds = [].into();
    settings.write_level = ConsistencyLevel::Quorum;
    settings.read_level = ConsistencyLevel::Quorum;
    rules(&mut plan.scenario).read_repair = repair;
    plan.scenario
        .clients
        .iter_mut()
        .for_each(|client| (client.write_level, client.read_level) = (None, None));
    plan.moves.retain_mut(|step| match step {
        Move::Give(Command::Submit(ask)) => {
            ask.level = None;
            !matches!(ask.action, laggard_sim::action::KeyOperation::Update(_))
        }
        Move::Give(Command::Set(
            SettingChange::WriteLevel(_) | SettingChange::ReadLevel(_) | SettingChange::Protocol(_),
        )) => false,
        _ => true,
    });
    plan
}

/// Compares two versions as last-write-wins does. `None` precedes every version.
fn order(one: Option<&Arc<Version>>, other: Option<&Arc<Version>>) -> Ordering {
    match (one, other) {
        (Some(one), Some(other)) if one.id == other.id => Ordering::Equal,
        (Some(one), Some(other)) => one.last_write_order(other),
        (one, other) => one.is_some().cmp(&other.is_some()),
    }
}

/// Returns the pairs of operations on a key whose real-time order contradicts the order of
/// last-write-wins.
fn not_linearizable(facts: &[Fact]) -> Vec<(Operation, Operation)> {
    let operations = operations(facts);
    let value = |o: &Operation| match &o.found {
        Some(found) => found.versions().first().cloned(),
        None => o.version.clone(),
    };
    let finished = |o: &&Operation| o.answered.is_some();
    let takes_part = |o: &&Operation| o.found.is_some() || o.version.is_some();
    let mut wrong = Vec::new();
    for first in operations.values().filter(finished).filter(takes_part) {
        for second in operations.values().filter(takes_part) {
            if first.key != second.key || first.answered.is_none_or(|end| end >= second.asked) {
                continue;
            }
            let order = order(value(first).as_ref(), value(second).as_ref());
            let explained = if second.found.is_some() {
                order.is_le()
            } else {
                order.is_lt()
            };
            if !explained {
                wrong.push((first.clone(), second.clone()));
            }
        }
    }
    wrong
}

#[test]
fn majorities_with_blocking_repair_and_exact_clocks_are_linearizable() {
    let answered = Cell::new(0);
    for_plans(250, 30, 80, |plan| {
        let facts = all_facts(&majorities(plan, ReadRepair::Blocking));
        answered.set(answered.get() + found(&facts).len());
        let wrong = not_linearizable(&facts);
        prop_assert!(wrong.is_empty(), "{:#?}", wrong[0]);
        Ok(())
    });
    assert!(answered.get() > 200, "{} reads", answered.get());
}
