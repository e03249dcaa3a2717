//! Checks thousands of small histories by the definition and by every method, and checks that
//! witnesses are minimal.

use laggard_testkit_core::{TestRng, expect_at_least, runs, seeds};
use rand::{RngExt as _, SeedableRng as _};

use super::*;
use crate::linear::{
    ExhaustedResource, decide::keep_only, minimal::Minimality, problem::EncodedHistory,
    witness::shrink, zones,
};

/// The number of kinds of small histories: six objects, with a known initial value and with any.
pub(super) const KINDS: u32 = 12;

/// Generates a small history of one kind. Its intervals are short and use few distinct times, so
/// that they often share endpoints.
pub(super) fn history(rng: &mut TestRng, which: u32) -> (ObjectEncoding, Vec<EncodedOperation>) {
    if let Some(which) = which.checked_sub(6) {
        let (kind, ops) = history(rng, which);
        return (ObjectEncoding::AnyInitial(Box::new(kind)), ops);
    }
    let moments: u64 = rng.random_range(3..=11);
    let values = rng.random_range(2..=4);
    let count: u32 = rng.random_range(1..=6);
    let (kind, values) = match which {
        0 | 1 => (ObjectEncoding::Register { initial: 0 }, values),
        2 => (ObjectEncoding::Register { initial: 0 }, 100),
        3 => {
            let texts = ["", "a", "b", "ab", "ba", "aab", "aba", "abb", "aa"]
                .map(str::to_owned)
                .to_vec();
            (ObjectEncoding::Text { texts, initial: 0 }, 8)
        }
        5 => (
            ObjectEncoding::Counter {
                numbers: vec![1, 2, -1, 0, 3],
                initial: 0,
            },
            5,
        ),
        _ => {
            let reads = vec![
                vec![],
                vec![0],
                vec![1],
                vec![0, 1],
                vec![0, 2],
                vec![0, 1, 2],
            ];
            let initial = if rng.random_ratio(1, 4) {
                vec![0]
            } else {
                vec![]
            };
            (ObjectEncoding::Set { reads, initial }, 6)
        }
    };
    let mut written = vec![0];
    let ops = (0..count).map(|n| {
        let invoked = rng.random_range(0..moments);
        let known = rng.random_ratio(3, 4);
        let returned = known.then(|| invoked + rng.random_range(0..=moments / 2));
        let roll = rng.random_range(0..6);
        let act = match (which, roll) {
            (0 | 3..=5, 0..3) | (1, 0..2) => EncodedAction::Read(rng.random_range(0..values)),
            (2, 0..4) => EncodedAction::Read(written[rng.random_range(0..written.len())]),
            (1, 2..4) => {
                EncodedAction::Cas(rng.random_range(0..values), rng.random_range(0..values))
            }
            (0 | 1, _) => EncodedAction::Write(rng.random_range(0..values)),
            (2, _) => {
                let value = n + 1;
                written.push(value);
                EncodedAction::Write(value)
            }
            (3, 3) => EncodedAction::Write(rng.random_range(0..3)),
            (3, _) => EncodedAction::Append(rng.random_range(1..=2)),
            (5, _) | (_, 3 | 4) => EncodedAction::Add(rng.random_range(0..3)),
            (_, _) => EncodedAction::Remove(rng.random_range(0..3)),
        };
        EncodedOperation {
            action: act,
            invoked,
            returned,
        }
    });
    let ops = ops.collect();
    (kind, ops)
}

/// Returns the number of histories of each kind.
fn rounds() -> u32 {
    runs(400, 800)
}

fn each_small_history(mut look: impl FnMut(u64, &ObjectEncoding, &[EncodedOperation])) {
    for seed in seeds(rounds() * KINDS) {
        let mut rng = TestRng::seed_from_u64(seed);
        let which = u32::try_from(seed % u64::from(KINDS)).unwrap();
        let (kind, ops) = history(&mut rng, which);
        look(seed, &kind, &ops);
    }
}

#[test]
fn the_search_agrees_with_the_definition_on_thousands_of_small_histories() {
    let mut counts = [[0; 2]; 2];
    each_small_history(|seed, kind, ops| {
        let expected = by_definition(kind, ops);
        let searched = found(kind, ops, CheckMethod::Search);
        assert_eq!(
            searched == LinearizationResult::Order,
            expected,
            "history {seed}: {ops:?}"
        );
        let best = found(kind, ops, CheckMethod::Best);
        assert_eq!(
            best == LinearizationResult::Order,
            expected,
            "history {seed} by zones: {ops:?}"
        );
        let zoned =
            matches!(kind, ObjectEncoding::Register { initial } if zones::applies(*initial, ops));
        counts[usize::from(zoned)][usize::from(expected)] += 1;
    });
    for count in counts.into_iter().flatten() {
        expect_at_least(
            count,
            rounds() * 5 / 12,
            "histories of one method and verdict",
        );
    }
}

#[test]
fn the_first_contradiction_is_complete_at_the_return_that_is_named() {
    each_small_history(|seed, kind, ops| {
        for method in [CheckMethod::Search, CheckMethod::Best] {
            let LinearizationResult::NoOrder { due } = found(kind, ops, method) else {
                continue;
            };
            let by = ops[due as usize].returned.expect("a return");
            let known_by = |last: bool| -> Vec<EncodedOperation> {
                let has_returned =
                    |n: usize, at: u64| at < by || at == by && (last || n != due as usize);
                ops.iter()
                    .enumerate()
                    .filter(|(_, op)| op.invoked <= by)
                    .map(|(n, op)| EncodedOperation {
                        returned: op.returned.filter(|at| has_returned(n, *at)),
                        ..*op
                    })
                    .collect()
            };
            assert!(
                !by_definition(kind, &known_by(true)),
                "history {seed}: {ops:?}"
            );
            // If several operations return at the same time, the search may blame any of them. So
            // check only returns that have no tie.
            if ops.iter().filter(|op| op.returned == Some(by)).count() == 1 {
                assert!(
                    by_definition(kind, &known_by(false)),
                    "history {seed}: {ops:?}"
                );
            }
        }
    });
}

#[test]
fn a_witness_has_no_order_and_nothing_of_it_can_be_spared() {
    let mut sizes = [0; 8];
    each_small_history(|seed, kind, ops| {
        let LinearizationResult::NoOrder { due } = found(kind, ops, CheckMethod::Best) else {
            return;
        };
        let problem = EncodedHistory {
            kind: kind.clone(),
            ops: ops.to_vec(),
        };
        let (kept, smallest) = shrink(&problem, due, 1 << 28);
        assert_eq!(smallest, Minimality::Proved);
        sizes[kept.len()] += 1;
        let others: Vec<u32> = (0..)
            .take(ops.len())
            .filter(|op| !kept.contains(op) && !ops[*op as usize].action.is_read())
            .collect();
        for chosen in 0..1_u32 << others.len() {
            let happened = (0..).zip(&others).filter(|(bit, _)| chosen >> bit & 1 == 1);
            let happened = happened.map(|(_, op)| op).chain(&kept);
            let happened: Vec<_> = happened.map(|op| ops[*op as usize]).collect();
            assert!(
                !by_definition(kind, &happened),
                "history {seed}: {kept:?} of {ops:?}"
            );
        }
        // The write of the value that was seen is shown in any case.
        let saw = ops[due as usize].action.observed_value();
        let source = kept
            .iter()
            .find(|op| saw.is_some() && ops[**op as usize].action.written_value() == saw);
        for spared in kept.iter().filter(|op| Some(*op) != source) {
            let rest: Vec<u32> = kept.iter().copied().filter(|op| op != spared).collect();
            assert!(
                by_definition(kind, &keep_only(ops, &rest)),
                "history {seed}: {spared} of {kept:?} can be spared in {ops:?}"
            );
        }
    });
    for count in &sizes[1..=3] {
        expect_at_least(*count, 1, "witnesses of one size");
    }
}

#[test]
fn a_spent_budget_is_no_verdict() {
    let mut exhausted = 0;
    each_small_history(|seed, kind, ops| {
        let expected = if by_definition(kind, ops) {
            "an order"
        } else {
            "none"
        };
        let decided = decide(
            kind,
            ops,
            Budget {
                steps: 3,
                memory: 1 << 20,
            },
            CheckMethod::Search,
        );
        let result = match decided.result {
            LinearizationResult::Order => "an order",
            LinearizationResult::NoOrder { .. } => "none",
            LinearizationResult::Exhausted(spent) => {
                assert_eq!(spent, ExhaustedResource::Steps);
                exhausted += 1;
                expected
            }
        };
        assert_eq!(result, expected, "history {seed}: {ops:?}");
    });
    expect_at_least(exhausted, 1, "searches that spent their budget");
}
