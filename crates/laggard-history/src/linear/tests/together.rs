//! Sequential consistency of small histories of two objects, against the definition.

use laggard_testkit_core::{TestRng, expect_at_least, seeds};
use rand::{RngExt as _, SeedableRng as _};

use super::{
    super::sequential::{CombinedHistory, ObjectOperation},
    laws::{KINDS, history},
    *,
};
use crate::backtracking::OrderSearchResult::{NoOrder, Order};

/// Two objects of one kind, used by up to three processes, each of which may do several things at a time.
fn whole(seed: u64) -> CombinedHistory {
    let mut rng = TestRng::seed_from_u64(seed);
    let which = u32::try_from(seed % u64::from(KINDS)).unwrap();
    let mut kinds = Vec::new();
    let mut entries = Vec::new();
    for object in 0..2 {
        let (kind, ops) = history(&mut rng, which);
        kinds.push(kind);
        let of = |op: &EncodedOperation| ObjectOperation {
            object,
            process: Some(rng.random_range(0..3)),
            op: *op,
        };
        entries.extend(ops.iter().map(of).take(3));
    }
    entries.sort_by_key(|entry| entry.op.invoked);
    CombinedHistory { kinds, entries }
}

/// Checks sequential consistency by its definition. It holds if the known operations and some
/// subset of the operations of unknown outcome have an order that keeps the order within each
/// process and explains every answer.
fn by_definition(CombinedHistory { kinds, entries }: &CombinedHistory) -> bool {
    let kinds: Vec<Vec<ObjectEncoding>> = kinds.iter().map(with_every_initial).collect();
    let unknown: Vec<usize> = (0..entries.len())
        .filter(|n| entries[*n].op.returned.is_none())
        .collect();
    (0..1_u32 << unknown.len()).any(|chosen| {
        let happened: Vec<ObjectOperation> = (0..entries.len())
            .filter(|n| {
                unknown
                    .iter()
                    .position(|u| u == n)
                    .is_none_or(|bit| chosen & 1 << bit != 0)
            })
            .map(|n| entries[n])
            .filter(|entry| entry.op.returned.is_some() || !entry.op.action.is_read())
            .collect();
        let precedes = |a: &ObjectOperation, b: &ObjectOperation| {
            a.process == b.process
                && a.op
                    .returned
                    .is_some_and(|returned| returned < b.op.invoked)
        };
        let mut order: Vec<usize> = (0..happened.len()).collect();
        permutations(&mut order, 0, &mut |order| {
            let keeps = (0..order.len()).all(|late| {
                order[..late]
                    .iter()
                    .all(|early| !precedes(&happened[order[late]], &happened[*early]))
            });
            let explains = |object: usize, kind: &ObjectEncoding| {
                let mut own = order
                    .iter()
                    .map(|place| happened[*place])
                    .filter(|entry| entry.object == object);
                own.try_fold(first(kind), |held, entry| {
                    after(kind, &held, entry.op.action)
                })
                .is_some()
            };
            keeps
                && (0..)
                    .zip(&kinds)
                    .all(|(object, kinds)| kinds.iter().any(|kind| explains(object, kind)))
        })
    })
}

#[test]
fn all_objects_together_are_judged_as_the_definition_says() {
    let mut counts = [[0; 2]; 2];
    let rounds = laggard_testkit_core::runs(240, 400);
    for seed in seeds(rounds * KINDS) {
        let whole = whole(seed);
        let all: Vec<u32> = (0..).take(whole.entries.len()).collect();
        let expected = by_definition(&whole);
        let result = if expected { Order } else { NoOrder };
        assert_eq!(
            whole.has_order(&all, Budget::default()).0,
            result,
            "history {seed}: {whole:?}"
        );
        let cycle = whole.find_cycle();
        counts[usize::from(expected)][usize::from(cycle.is_some())] += 1;
        if let Some(kept) = cycle {
            assert!(!expected, "history {seed}: {kept:?} of {whole:?}");
            assert_eq!(
                whole.has_order(&kept, Budget::default()).0,
                NoOrder,
                "history {seed}: {kept:?}"
            );
        }
    }
    expect_at_least(counts[0][0], rounds / 6, "violations without a cycle");
    expect_at_least(counts[0][1], rounds / 24, "violations with a cycle");
    expect_at_least(counts[1][0], rounds / 6, "consistent histories");
}
