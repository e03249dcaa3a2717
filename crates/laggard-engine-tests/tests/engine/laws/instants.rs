//! Compares the verdict "linearizable" with a search through all orders, for operations that happen
//! at the same instant.

use std::sync::Arc;

use laggard_run::check::{ConsistencyChecker, Verdict, VerdictSubject};
use laggard_sim::{OperationOutcome, Seed};
use laggard_testkit::{expect_at_least, for_draws, sampled};
use proptest::prelude::*;

/// An operation of a script. It takes no time.
#[derive(Debug, Clone, Copy)]
struct ScriptedOperation {
    /// The number of pauses before this operation in the script.
    instant: usize,
    client: u16,
    /// The value that the operation wrote or read. The initial value is `0`.
    value: usize,
    is_write: bool,
}

/// Returns true if the operations in `left` have an order in which each read returns the last
/// write. `value` is the register's value before them.
fn has_order(all: &[ScriptedOperation], left: &[usize], value: usize) -> bool {
    let precedes = |a: usize, b: usize| {
        a < b
            && (all[a].instant < all[b].instant
                || all[a].client == all[b].client
                || !all[b].is_write)
    };
    left.is_empty()
        || left.iter().any(|next| {
            let rest: Vec<usize> = left.iter().copied().filter(|other| other != next).collect();
            !rest.iter().any(|other| precedes(*other, *next))
                && (all[*next].is_write || all[*next].value == value)
                && has_order(all, &rest, all[*next].value)
        })
}

#[test]
fn a_write_is_concurrent_with_what_other_clients_end_at_its_instant_and_a_read_is_not() {
    // Each of these three cases must occur.
    let mut violated = 0;
    let mut holds = 0;
    let mut holds_by_concurrency = 0;

    for_draws(
        sampled(1_500),
        &prop::collection::vec((0..3_u16, 0..3_u8, 0..4_u8), 3..8),
        |draws| {
            let mut all = Vec::new();
            let mut script = Vec::new();
            let mut instant = 0;
            for (number, (client, kind, pause)) in (1..).zip(draws) {
                if pause == 0 || kind == 0 && pause < 3 {
                    script.push("pause: 1s".to_owned());
                    instant += 1;
                }
                // With equal timestamps the larger value wins. These values let the earlier write
                // win as often as the later one.
                let is_write = kind > 0;
                let value = number + 10 * usize::from(kind);
                script.push(if is_write {
                    format!("write: {{by: c{client}, key: x, value: {value}}}")
                } else {
                    format!("read: {{by: c{client}, key: x}}")
                });
                all.push(ScriptedOperation {
                    instant,
                    client,
                    value,
                    is_write,
                });
            }

            let yaml = format!(
                "title: T\nclients: [{{name: c0, at: a}}, {{name: c1, at: b}}, {{name: c2, at: c}}]\ndata: {{x: 0}}\nscript: [{}]",
                script.join(", ")
            );
            let scenario = laggard_testkit::scenario(&yaml);
            let run = laggard_explain::run(&Arc::new(scenario), Seed(1), |_, _| {}).timeline;
            for (scripted, recorded) in all.iter_mut().zip(run.history().operations.iter()) {
                if let Some(OperationOutcome::Found(held)) = &recorded.answer {
                    scripted.value = held.versions()[0]
                        .value
                        .to_string()
                        .parse()
                        .expect("a number");
                }
            }

            let judged = ConsistencyChecker::default().verdicts(
                run.history(),
                run.generation(),
                run.ledger(),
                run.simulation(),
            );
            let mut linearizable = judged
                .iter()
                .filter(|judged| judged.subject == VerdictSubject::Linearizable);
            let is_violated =
                linearizable.any(|judged| matches!(judged.verdict, Verdict::Violated(_)));
            let left: Vec<usize> = (0..all.len()).collect();
            prop_assert_eq!(is_violated, !has_order(&all, &left, 0), "{}", yaml);
            let by_one_client: Vec<_> = all
                .iter()
                .map(|operation| ScriptedOperation {
                    client: 0,
                    ..*operation
                })
                .collect();
            if is_violated {
                violated += 1;
            } else if has_order(&by_one_client, &left, 0) {
                holds += 1;
            } else {
                holds_by_concurrency += 1;
            }
            Ok(())
        },
    );

    expect_at_least(violated, 20, "violations");
    expect_at_least(holds, 20, "linearizable histories");
    expect_at_least(
        holds_by_concurrency,
        20,
        "histories that need the concurrency",
    );
}
