//! Thousands of small histories, each judged by the definitions and by the quick methods.

use laggard_testkit_core::{TestRng, expect_at_least, runs, seeds};
use rand::{RngExt as _, SeedableRng as _};
use strum::VariantArray;

use super::*;

/// Generates a small history. A session mostly performs one operation at a time, and sometimes two.
/// Intervals are short and use few distinct times, so that they often share endpoints. Some
/// outcomes are unknown.
fn history(rng: &mut TestRng) -> Vec<RegisterOperation> {
    let sessions: u32 = rng.random_range(2..=4);
    let keys = rng.random_range(1..=2);
    let count = rng.random_range(2..=8);
    let overlapping = rng.random_ratio(1, 4);
    let mut free = [0_u64; 4];
    let mut calls: Vec<RegisterOperation> = Vec::new();
    for _ in 0..count {
        let session = rng.random_range(0..sessions);
        let key = rng.random_range(0..keys);
        let own = &mut free[session as usize];
        let invoked = *own + rng.random_range(0..3);
        let returned = rng
            .random_ratio(5, 6)
            .then(|| invoked + rng.random_range(0..4));
        *own = if overlapping {
            invoked + 1
        } else {
            returned.unwrap_or(invoked) + 1
        };
        let writes: Vec<u32> = (0..)
            .zip(&calls)
            .filter(|(_, call)| call.is_write() && call.key == key)
            .map(|(place, _)| place)
            .collect();
        let did = match rng.random_range(0..5) {
            0 | 1 => RegisterAction::Write,
            2 => RegisterAction::Read(None),
            _ => RegisterAction::Read(
                writes
                    .get(rng.random_range(0..4_usize))
                    .or(writes.last())
                    .copied(),
            ),
        };
        calls.push(RegisterOperation {
            session,
            key,
            action: did,
            invoked,
            returned,
            slack: 0,
            writer: 0,
        });
    }
    calls
}

fn histories() -> u32 {
    runs(2_500, 3_400)
}

fn each_small_history(mut look: impl FnMut(u64, &[RegisterOperation])) {
    for seed in seeds(histories()) {
        look(seed, &history(&mut TestRng::seed_from_u64(seed)));
    }
}

#[test]
fn every_model_agrees_with_its_definition_on_thousands_of_small_histories() {
    let mut counts = [[0; 2]; 3];
    each_small_history(|seed, calls| {
        for (place, model) in ConsistencyModel::VARIANTS.iter().copied().enumerate() {
            let expected = by_definition(calls, Kept::Model(model));
            assert_eq!(
                found(calls, model),
                expected,
                "history {seed}, {model:?}: {calls:#?}"
            );
            counts[place][usize::from(expected)] += 1;
        }
    });
    for count in counts.into_iter().flatten() {
        expect_at_least(
            count,
            histories() / 10,
            "histories of one model and verdict",
        );
    }
}

#[test]
fn what_holds_of_a_stronger_model_holds_of_every_weaker_one() {
    let mut told_apart = [0; 3];
    each_small_history(|seed, calls| {
        let verdicts = [
            found(calls, ConsistencyModel::Pram),
            found(calls, ConsistencyModel::Causal),
            found(calls, ConsistencyModel::Sequential),
            by_definition(calls, Kept::RealTime),
        ];
        for (place, pair) in verdicts.windows(2).enumerate() {
            assert!(
                pair[0] || !pair[1],
                "history {seed}: {verdicts:?} of {calls:#?}"
            );
            if pair[0] && !pair[1] {
                told_apart[place] += 1;
            }
        }
    });
    // Random histories are too short to separate causal consistency from PRAM. A handwritten test
    // does that.
    for count in &told_apart[1..] {
        expect_at_least(
            *count,
            histories() / 1_000,
            "histories that separate two models",
        );
    }
}

#[test]
fn a_violation_is_shown_by_calls_of_which_none_can_be_spared() {
    let mut sizes = [0; 10];
    each_small_history(|seed, calls| {
        for &model in ConsistencyModel::VARIANTS {
            if found(calls, model) {
                continue;
            }
            let violated = |calls: &RegisterHistory| {
                decide(&calls.all, model, PLENTY) == OrderSearchResult::NoOrder
            };
            let kept = RegisterHistory::full(calls).evidence(violated);
            sizes[kept.len()] += 1;
            let without = |spared: Option<u32>| {
                let rest = |place: u32| {
                    (kept.contains(&place) && Some(place) != spared).then(|| calls[place as usize])
                };
                RegisterHistory::of(calls, rest)
            };
            let definition =
                |calls: &RegisterHistory| by_definition(&calls.all, Kept::Model(model));
            assert!(
                !definition(&without(None)),
                "history {seed}: {kept:?} of {calls:#?}"
            );
            for spared in &kept {
                assert!(
                    definition(&without(Some(*spared))),
                    "history {seed}: {spared} of {kept:?}"
                );
            }
        }
    });
    for count in &sizes[2..=4] {
        expect_at_least(*count, 1, "violations of one size");
    }
}

#[test]
fn a_spent_budget_is_no_verdict() {
    let mut spent = 0;
    each_small_history(|seed, calls| {
        let calls = RegisterHistory::full(calls).all;
        for &model in ConsistencyModel::VARIANTS {
            match decide(&calls, model, 1) {
                OrderSearchResult::Exhausted(_) => spent += 1,
                result => assert_eq!(result, decide(&calls, model, PLENTY), "history {seed}"),
            }
        }
    });
    expect_at_least(spent, histories() / 10, "searches that spent their budget");
}
