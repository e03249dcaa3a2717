//! The number of inputs that tests try, which the variable `RUNS` chooses.
//!
//! | `RUNS` | inputs | used by |
//! |-|-|-|
//! | not set | a few, so that every test runs and nobody waits long | `cargo test` |
//! | `more` | a sample | `.ci/run` |
//! | `all` | all that the test was written for | `.ci/run laws` |
//! | a number | that many for each random test | a search for rare faults |

use std::env;

/// Plain `cargo test` tries this fraction of a sample.
pub(crate) const QUICK_DIVISOR: u32 = 6;

#[derive(PartialEq, Eq)]
pub(crate) enum Runs {
    Few,
    More,
    All,
    Exactly(u32),
}

impl Runs {
    /// Panics if `RUNS` has an invalid value.
    pub(crate) fn chosen() -> Self {
        match env::var("RUNS").as_deref() {
            Err(_) => Self::Few,
            Ok("more") => Self::More,
            Ok("all") => Self::All,
            Ok(number) => Self::Exactly(number.parse().expect("RUNS is `more`, `all` or a number")),
        }
    }
}

/// Returns the number of inputs to try. This is `more` or `all` if `RUNS` says so, and by default a
/// sixth of `more`, rounded up.
///
/// # Panics
///
/// Panics if `RUNS` has an invalid value.
pub fn runs(more: u32, all: u32) -> u32 {
    match Runs::chosen() {
        Runs::Few => more.div_ceil(QUICK_DIVISOR),
        Runs::More => more,
        Runs::All => all,
        Runs::Exactly(number) => number,
    }
}

/// Works like [`runs`], with a sixth of `all` for `RUNS=more`.
pub fn sampled(all: u32) -> u32 {
    runs(all.div_ceil(6), all)
}

/// Returns true in plain `cargo test`, which may leave slow examples to `.ci/run`.
///
/// # Panics
///
/// Panics if `RUNS` has an invalid value.
pub fn is_quick_run() -> bool {
    Runs::chosen() == Runs::Few
}
