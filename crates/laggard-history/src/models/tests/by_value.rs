//! Random histories by value, in which every verdict, order, witness and name is checked against
//! the definitions.

use std::collections::{BTreeMap, BTreeSet};

use laggard_testkit_core::{TestRng, expect_at_least, runs, seeds};
use rand::{RngExt as _, SeedableRng as _, seq::IndexedRandom as _};
use strum::VariantArray;

use super::{
    PLENTY,
    oracle::{executions, holds, possible_sources},
};
use crate::{
    History, HistoryOutcome, HistoryValue, ObjectModel, RecordedOperation, SourceLines,
    linear::{Budget, ConsistencyCheck, ObjectVerdict, OverallVerdict, ThreadCount, judge_model},
    models::{
        Access, Evidence, Interval, ModelVerdict, Reason, Scope, SessionGuarantee, Step,
        UnknownReason, ValueHistory, ValueOperation, Violation,
    },
};

const PROCESSES: usize = 4;
const KEYS: usize = 3;

/// Generates a history in which each process reads a copy of its own. The copies receive the writes
/// of each other process in order but late, which separates the models more often than arbitrary
/// results do. In every second history some results are arbitrary, and in every third values repeat.
fn replicated(rng: &mut TestRng) -> Vec<ValueOperation> {
    let processes = rng.random_range(2..=3);
    let keys = rng.random_range(1..=2);
    let has_repeats = rng.random_ratio(1, 3);
    let mut copies = vec![vec![0; keys]; processes];
    let mut received = vec![vec![0; processes]; processes];
    let mut operations: Vec<ValueOperation> = Vec::new();
    for number in 1..=rng.random_range(4..=8) {
        let process = rng.random_range(0..processes);
        let sender = (process + rng.random_range(1..processes)) % processes;
        let mut sent = operations
            .iter()
            .filter(|sent| sent.process == sender && sent.access == Access::Write);
        if let Some(write) = sent.nth(received[process][sender])
            && rng.random_ratio(2, 3)
        {
            copies[process][write.key] = write.value;
            received[process][sender] += 1;
        }
        let key = rng.random_range(0..keys);
        let access = if rng.random_ratio(if number <= 4 { 3 } else { 1 }, 5) {
            copies[process][key] = if has_repeats {
                rng.random_range(0..3)
            } else {
                number
            };
            Access::Write
        } else {
            Access::Read
        };
        operations.push(ValueOperation {
            process,
            key,
            access,
            value: copies[process][key],
            interval: None,
        });
    }
    if rng.random() {
        for index in 0..operations.len() {
            let other = *operations.choose(rng).expect("an operation");
            let own = &mut operations[index];
            if own.access == Access::Read && (own.key == other.key || rng.random_ratio(1, 10)) {
                own.value = other.value;
            }
        }
    }
    operations
}

/// Histories that separate models which random ones seldom do.
const SEPARATING: [&str; 8] = [
    "wx1 / wx2 / rx2 rx1 / rx1 rx2",
    "wx1 ry0 / wy1 rx0",
    "wx1 wy1 / ry1 rx0",
    "wx1 / rx1 wy1 / ry1 rx0",
    "wx1 / rx1 wx2 / rx2 rx1",
    "wz1 wx1 wy1 / wx2 rz0 ry1 rx2",
    "wx1 / rx1 wy1 / wx2 ry1 rx2 rx1",
    "wx1 wx2 rx1 wx3 / wx1 / rx3 rx1",
];

/// Takes one of [`SEPARATING`], and copies or moves one or two operations to random places.
fn mutated(rng: &mut TestRng) -> Vec<ValueOperation> {
    let rows = SEPARATING.choose(rng).expect("a history").split('/');
    let mut operations = Vec::new();
    for (process, row) in rows.enumerate() {
        operations.extend(
            row.split_whitespace()
                .map(str::as_bytes)
                .map(|word| ValueOperation {
                    process,
                    key: usize::from(word[1] - b'x'),
                    access: if word[0] == b'w' {
                        Access::Write
                    } else {
                        Access::Read
                    },
                    value: usize::from(word[2] - b'0'),
                    interval: None,
                }),
        );
    }
    for _ in 0..rng.random_range(1..=2) {
        let index = rng.random_range(0..operations.len());
        let mut operation = if rng.random_ratio(1, 4) {
            operations.remove(index)
        } else {
            operations[index]
        };
        operation.process = rng.random_range(0..PROCESSES);
        operations.insert(rng.random_range(0..=operations.len()), operation);
    }
    operations
}

fn history(rng: &mut TestRng) -> ValueHistory {
    let mut operations = if rng.random_ratio(1, 3) {
        mutated(rng)
    } else {
        replicated(rng)
    };
    let mut free = [0; PROCESSES];
    for operation in &mut operations {
        let start = free[operation.process] + rng.random_range(0..3);
        let end = start + rng.random_range(0..4);
        free[operation.process] = end + 1;
        operation.interval = Some(Interval { start, end });
    }
    ValueHistory {
        initial: vec![0; KEYS],
        operations,
    }
}

fn histories() -> impl Iterator<Item = (u64, ValueHistory)> {
    seeds(runs(150, 1_700)).map(|seed| (seed, history(&mut TestRng::seed_from_u64(seed))))
}

fn each_verdict(mut look: impl FnMut(&str, &ValueHistory, ConsistencyCheck, ModelVerdict)) {
    for (seed, history) in histories() {
        for &model in ConsistencyCheck::VARIANTS {
            look(
                &format!("seed {seed}, {model:?}"),
                &history,
                model,
                history.judge(model, PLENTY),
            );
        }
    }
}

fn each_violation(mut look: impl FnMut(&str, &ValueHistory, ConsistencyCheck, Violation)) {
    each_verdict(|case, history, model, verdict| {
        if let ModelVerdict::Violated(violation) = verdict {
            look(case, history, model, violation);
        }
    });
}

#[test]
fn every_model_agrees_with_its_definition() {
    each_verdict(|case, history, model, verdict| {
        let expected = holds(history, model);
        assert_eq!(history.fits(model, PLENTY), Some(expected), "{case}");
        match verdict {
            ModelVerdict::Holds(_) => assert!(expected, "{case}"),
            ModelVerdict::Violated(_) => assert!(!expected, "{case}"),
            ModelVerdict::Unknown(reason) => panic!("{case}: {reason:?}"),
        }
    });
}

#[test]
fn the_allowed_results_are_those_that_the_definitions_allow() {
    let mut with_choice = 0;
    for seed in seeds(runs(30, 670)) {
        let mut rng = TestRng::seed_from_u64(seed);
        let history = history(&mut rng);
        let is_read = |index: &usize| history.operations[*index].access == Access::Read;
        let mut asked: Vec<usize> = (0..history.operations.len()).filter(is_read).collect();
        asked.retain(|_| rng.random());
        asked.truncate(2);

        // Every value of the history is tried, whichever key it belongs to.
        let values = history.operations.iter().map(|operation| operation.value);
        let values: BTreeSet<usize> = values.chain([0]).collect();
        let mut candidates = vec![(Vec::new(), history.clone())];
        for &read in &asked {
            for (results, mut answered) in std::mem::take(&mut candidates) {
                for &value in &values {
                    answered.operations[read].value = value;
                    candidates.push(([&results[..], &[value]].concat(), answered.clone()));
                }
            }
        }
        for &model in ConsistencyCheck::VARIANTS {
            let fitting = candidates
                .iter()
                .filter(|(_, answered)| holds(answered, model));
            let expected: Vec<_> = fitting.map(|(results, _)| results.clone()).collect();
            with_choice += usize::from(expected.len() > 1);
            let found = history.allowed_results(&asked, model, PLENTY);
            assert_eq!(found, Ok(expected.clone()), "seed {seed}, {model:?}");
            let limited = history.allowed_results(&asked, model, rng.random_range(0..1_000));
            assert!(
                limited == Ok(expected) || limited == Err(UnknownReason::Budget),
                "seed {seed}"
            );
        }
    }
    expect_at_least(with_choice, 330, "questions with several answers");
}

#[test]
fn a_model_implies_another_exactly_if_no_history_separates_them() {
    let mut separated = BTreeMap::new();
    for (seed, history) in histories() {
        let (kept, broken): (Vec<ConsistencyCheck>, Vec<_>) = ConsistencyCheck::VARIANTS
            .iter()
            .partition(|model| history.fits(**model, PLENTY) == Some(true));
        for &kept in &kept {
            for &broken in &broken {
                assert!(!kept.implies(broken), "seed {seed}: {kept:?}, {broken:?}");
                *separated.entry((kept, broken)).or_insert(0) += 1;
            }
        }
    }
    for &kept in ConsistencyCheck::VARIANTS {
        for &broken in ConsistencyCheck::VARIANTS
            .iter()
            .filter(|other| !kept.implies(**other))
        {
            let count = separated.get(&(kept, broken)).copied().unwrap_or(0);
            expect_at_least(
                count,
                1,
                &format!("histories with {kept:?} but not {broken:?}"),
            );
        }
    }
}

#[test]
fn all_orders_of_a_verdict_replay_with_one_choice_of_sources() {
    each_verdict(|case, history, model, verdict| {
        let ModelVerdict::Holds(orders) = verdict else {
            return;
        };
        assert!(
            executions(history, None).any(|execution| execution.accepts(model, &orders)),
            "{case}: {orders:?}"
        );
        if model == ConsistencyCheck::Linearizable {
            assert!(orders[0].moments.is_sorted(), "{case}");
            for (at, index) in orders[0].operations.iter().enumerate() {
                let Interval { start, end } = history.operations[*index].interval.expect("a time");
                assert!((start..=end).contains(&orders[0].moments[at]), "{case}");
            }
        }
    });
}

#[test]
fn a_witness_keeps_all_sources_and_is_a_minimal_violation() {
    each_violation(|case, history, model, violation| {
        let kept = &violation.operations;
        let part = history.restricted_to(kept);
        assert_eq!(part.initial, history.initial, "{case}");
        assert!(!holds(&part, model), "{case}");
        assert_eq!(part.fits(model, PLENTY), Some(false), "{case}");
        assert!(violation.is_minimal, "{case}");
        for &index in kept {
            assert!(
                possible_sources(history, index)
                    .iter()
                    .flatten()
                    .all(|write| kept.contains(write)),
                "{case}"
            );
            let mut rest = kept.clone();
            rest.retain(|other| {
                *other != index && !possible_sources(history, *other).contains(&Some(index))
            });
            assert!(
                holds(&history.restricted_to(&rest), model),
                "{case}: {index} is not needed"
            );
        }
    });
}

/// A witness whose cycle is being checked.
struct Argument<'a> {
    history: &'a ValueHistory,
    model: ConsistencyCheck,
    scope: Scope,
    kept: &'a [usize],
}

impl Argument<'_> {
    fn leads(&self, from: usize, to: usize, path: &[Step]) -> bool {
        let end = path.iter().try_fold(from, |at, step| {
            (step.before == at && self.is_true(step)).then_some(step.after)
        });
        !path.is_empty() && end == Some(to)
    }

    fn is_true(&self, step: &Step) -> bool {
        let operations = &self.history.operations;
        let before = operations[step.before];
        let after = operations[step.after];
        let returns = |read: usize, source| {
            operations[read].access == Access::Read
                && possible_sources(self.history, read) == [source]
        };
        let is_in_scope = |read: usize| match self.scope {
            Scope::All => self.model.implies(ConsistencyCheck::Sequential),
            Scope::Process(process) => operations[read].process == process,
            Scope::Key(key) => operations[read].key == key,
            Scope::Writes => matches!(step.reason, Reason::SeenBefore { .. }),
            Scope::Read(only) => read == only,
        };
        let is_conflict = after.access == Access::Write && before.key == after.key;
        self.kept.contains(&step.after)
            && match &step.reason {
                Reason::ProcessOrder => before.process == after.process && step.before < step.after,
                Reason::RealTime => {
                    self.model == ConsistencyCheck::Linearizable
                        && before
                            .interval
                            .zip(after.interval)
                            .is_some_and(|(a, b)| a.end < b.start)
                }
                Reason::ReadsFrom => {
                    returns(step.after, Some(step.before))
                        && (self.model.keeps_causal_order() || is_in_scope(step.after))
                }
                Reason::InitialValue => {
                    is_conflict && is_in_scope(step.before) && returns(step.before, None)
                }
                Reason::SeenBefore { read, path } => {
                    is_conflict
                        && before.access == Access::Write
                        && is_in_scope(*read)
                        && returns(*read, Some(step.after))
                        && self.leads(step.before, *read, path)
                }
                Reason::Overwrites { source, path } => {
                    is_conflict
                        && is_in_scope(step.before)
                        && returns(step.before, Some(*source))
                        && self.leads(*source, step.after, path)
                }
            }
    }
}

#[test]
fn every_step_of_a_cycle_is_true() {
    each_violation(|case, history, model, violation| {
        let kept = &violation.operations;
        match violation.evidence {
            Evidence::Unwritten { read } => {
                assert!(possible_sources(history, read).is_empty(), "{case}");
            }
            Evidence::Cycle { scope, steps } => {
                let argument = Argument {
                    history,
                    model,
                    scope,
                    kept,
                };
                assert!(
                    argument.leads(steps[0].before, steps[0].before, &steps),
                    "{case}: {steps:?}"
                );
            }
            // Only a choice of sources, or one order for several keys and readers, needs a search.
            Evidence::NoOrder => assert!(
                model.implies(ConsistencyCheck::Sequential)
                    || kept
                        .iter()
                        .any(|index| possible_sources(history, *index).len() > 1),
                "{case}"
            ),
        }
    });
}

#[test]
fn a_named_guarantee_breaks_pram_or_for_writes_follow_reads_causal() {
    let mut named = Vec::new();
    each_violation(|case, history, _, violation| {
        let Some(broken) = violation.guarantee else {
            return;
        };
        let all: Vec<_> = executions(history, None).collect();
        assert!(all.len() == 1 && !all[0].has_causal_cycle(), "{case}");
        let model = match broken.guarantee {
            SessionGuarantee::WritesFollowReads => ConsistencyCheck::Causal,
            _ => ConsistencyCheck::Pram,
        };
        assert!(
            !holds(&history.restricted_to(&violation.operations), model),
            "{case}"
        );

        let is_before = |model, index| all[0].must_precede(model, index, broken.read);
        let is_own = |index| is_before(ConsistencyCheck::Pram, index);
        let fits_its_name = match broken.guarantee {
            SessionGuarantee::ReadYourWrites => is_own(broken.write),
            SessionGuarantee::MonotonicReads => (0..broken.read)
                .any(|read| is_own(read) && all[0].sources[read] == Some(broken.write)),
            SessionGuarantee::MonotonicWrites | SessionGuarantee::WritesFollowReads => {
                is_before(ConsistencyCheck::Causal, broken.write)
            }
        };
        assert!(fits_its_name, "{case}: {broken:?}");
        named.push(broken.guarantee);
    });
    for guarantee in SessionGuarantee::VARIANTS {
        let count = named.iter().filter(|name| *name == guarantee).count();
        expect_at_least(count, 2, guarantee.name());
    }
}

#[test]
fn without_times_linearizability_is_violated_like_sequential_or_unknown() {
    for (seed, mut history) in histories() {
        history.operations[0].interval = None;
        let expected = match history.judge(ConsistencyCheck::Sequential, PLENTY) {
            violated @ ModelVerdict::Violated(_) => violated,
            _ => ModelVerdict::Unknown(UnknownReason::NoTimes),
        };
        assert_eq!(
            history.judge(ConsistencyCheck::Linearizable, PLENTY),
            expected,
            "seed {seed}"
        );
    }
}

#[test]
fn a_small_budget_gives_no_wrong_verdict() {
    let mut unknown = 0;
    for (seed, history) in histories() {
        for &model in ConsistencyCheck::VARIANTS {
            match history.judge(model, seed % 100) {
                ModelVerdict::Holds(_) => {
                    assert_eq!(history.fits(model, PLENTY), Some(true), "seed {seed}");
                }
                ModelVerdict::Violated(violation) => {
                    for part in [&history, &history.restricted_to(&violation.operations)] {
                        assert_eq!(part.fits(model, PLENTY), Some(false), "seed {seed}");
                    }
                }
                ModelVerdict::Unknown(_) => unknown += 1,
            }
        }
    }
    expect_at_least(unknown, 340, "unknown verdicts");
}

/// Records `history` with the index of each operation as its line.
fn recorded(history: &ValueHistory, unanswered: Option<usize>) -> History {
    let integer = |number: usize| HistoryValue::Integer(number.try_into().expect("a small number"));
    let operations = history
        .operations
        .iter()
        .enumerate()
        .map(|(index, operation)| {
            let Interval { start, end } = operation.interval.expect("a time");
            let is_answered = Some(index) != unanswered;
            RecordedOperation {
                process: operation.process.to_string(),
                function: match operation.access {
                    Access::Read => "read".to_owned(),
                    Access::Write => "write".to_owned(),
                },
                key: Some(integer(operation.key)),
                argument: integer(operation.value),
                result: integer(operation.value),
                outcome: if is_answered {
                    HistoryOutcome::Ok
                } else {
                    HistoryOutcome::Unknown
                },
                invoked: start,
                returned: is_answered.then_some(end),
                lines: SourceLines {
                    invoked: index,
                    returned: None,
                },
            }
        });
    History::new(ObjectModel::Register, integer(0), operations.collect()).expect("reads and writes")
}

#[test]
fn recorded_histories_agree_with_the_definitions_even_if_a_write_is_unanswered() {
    for (seed, history) in histories() {
        let all = || 0..history.operations.len();
        let writes: Vec<usize> = all()
            .filter(|index| history.operations[*index].access == Access::Write)
            .collect();
        let unanswered = writes
            .get(usize::try_from(seed % 8).expect("a small number"))
            .copied();
        let answered: Vec<usize> = all().filter(|index| Some(*index) != unanswered).collect();
        // Linearizability has its own laws, in `linear`.
        for &model in &ConsistencyCheck::VARIANTS[1..] {
            let expected = if writes.len() == all().len() {
                OverallVerdict::Unknown
            } else if executions(&history, unanswered).any(|execution| execution.satisfies(model))
                || holds(&history.restricted_to(&answered), model)
            {
                OverallVerdict::Holds
            } else {
                OverallVerdict::Violated
            };
            let (judged, verdict) = judge_model(
                recorded(&history, unanswered),
                model,
                Budget::default(),
                ThreadCount::MIN,
            )
            .expect("reads and writes");
            assert_eq!(verdict.overall(), expected, "seed {seed}, {model:?}");
            for (object, verdict) in judged.objects.iter().zip(&verdict.verdicts) {
                if let ObjectVerdict::Violated(Some(witness)) = verdict {
                    let mut kept: Vec<usize> = witness
                        .operations
                        .iter()
                        .map(|index| object.operations[*index].lines.invoked)
                        .collect();
                    kept.sort_unstable();
                    assert!(
                        !holds(&history.restricted_to(&kept), model),
                        "seed {seed}, {model:?}"
                    );
                }
            }
        }
    }
}

#[test]
fn windows_find_a_violation_in_a_history_that_is_too_long_for_the_budget() {
    const WRITE: usize = 200;
    let budget = Budget {
        memory: 1 << 20,
        ..Budget::default()
    };
    for (read, expected) in [
        (300, OverallVerdict::Violated),
        (700, OverallVerdict::Violated),
        (1_099, OverallVerdict::Unknown),
    ] {
        // Process 0 misses its own write, while many others read another key.
        let operations = (0..1_100).map(|index| {
            let is_own = index == WRITE || index == read;
            ValueOperation {
                process: if is_own { 0 } else { index + 1 },
                key: usize::from(is_own),
                access: if index == WRITE {
                    Access::Write
                } else {
                    Access::Read
                },
                value: usize::from(index == WRITE),
                interval: Some(Interval {
                    start: index as u64,
                    end: index as u64,
                }),
            }
        });
        let history = ValueHistory {
            initial: vec![0; 2],
            operations: operations.collect(),
        };
        let (_, verdict) = judge_model(
            recorded(&history, None),
            ConsistencyCheck::WeakCausal,
            budget,
            ThreadCount::MIN,
        )
        .expect("reads and writes");
        assert_eq!(verdict.overall(), expected, "read {read}");
    }
}
