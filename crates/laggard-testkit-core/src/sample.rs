//! The part of a list that a quick run tests. The seed chooses it, so no item is skipped for ever.

use std::{cell::Cell, vec};

use crate::{
    random::seed,
    runs::{QUICK_DIVISOR, Runs},
};

thread_local! {
    /// The number of seeds after which the samples in use on this thread repeat.
    static PERIOD: Cell<usize> = const { Cell::new(1) };
}

/// Returns every `nth` item if `RUNS` is `more`. By default, the distance is six times as large. With
/// any other `RUNS`, it returns all items.
///
/// The seed chooses the first item, so consecutive seeds together reach every item. If samples are
/// nested, they reach every combination. The sample is empty only if `items` is.
///
/// # Panics
///
/// Panics if `nth` is 0, or if `RUNS` or `LAWS_SEED` has an invalid value.
pub fn sample<I: IntoIterator>(items: I, nth: usize) -> impl Iterator<Item = I::Item> {
    let distance = match Runs::chosen() {
        Runs::Few => nth * QUICK_DIVISOR as usize,
        Runs::More => nth,
        Runs::All | Runs::Exactly(_) => 1,
    };
    Sample::new(items, distance, seed() as usize)
}

struct Sample<T> {
    items: vec::IntoIter<T>,
    /// The number of different samples of the list.
    period: usize,
}

impl<T> Sample<T> {
    fn new(items: impl IntoIterator<Item = T>, distance: usize, seed: usize) -> Self {
        let items: Vec<T> = items.into_iter().collect();
        let period = distance.min(items.len().max(1));
        // Like the digits of a counter, an inner sample moves on when the outer ones start again.
        let outer_period = PERIOD.replace(PERIOD.get() * period);
        let first = seed / outer_period % period;
        let chosen: Vec<T> = items.into_iter().skip(first).step_by(period).collect();
        Self {
            items: chosen.into_iter(),
            period,
        }
    }
}

impl<T> Iterator for Sample<T> {
    type Item = T;

    fn next(&mut self) -> Option<T> {
        self.items.next()
    }
}

impl<T> Drop for Sample<T> {
    fn drop(&mut self) {
        PERIOD.set(PERIOD.get() / self.period);
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::Sample;
    use crate::proptest_config;

    proptest! {
        #![proptest_config(proptest_config(64))]

        #[test]
        fn consecutive_seeds_together_reach_every_item_once(
            length in 1..40_usize,
            distance in 1..50_usize,
            first_seed in 0..1_000_000_usize,
        ) {
            let mut reached = Vec::new();
            for seed in (first_seed..).take(distance.min(length)) {
                let items: Vec<_> = Sample::new(0..length, distance, seed).collect();
                prop_assert!((1..=length.div_ceil(distance)).contains(&items.len()));
                reached.extend(items);
            }
            reached.sort_unstable();
            prop_assert!(reached.into_iter().eq(0..length));
        }

        #[test]
        fn nested_samples_reach_every_combination(
            distances in [1..9_usize, 1..9_usize],
            first_seed in 0..1_000_000_usize,
        ) {
            let mut reached = BTreeSet::new();
            for seed in (first_seed..).take(distances[0] * distances[1]) {
                for outer in Sample::new(0..10, distances[0], seed) {
                    let inner = Sample::new(0..10, distances[1], seed);
                    reached.extend(inner.map(|inner| (outer, inner)));
                }
            }
            prop_assert_eq!(reached.len(), 100);
        }
    }

    #[test]
    fn the_default_seed_begins_with_the_first_item_and_an_empty_list_has_no_sample() {
        assert!(Sample::new(0..7, 3, 0).eq([0, 3, 6]));
        assert_eq!(Sample::new(0..0, 3, 5).count(), 0);
    }
}
