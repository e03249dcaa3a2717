//! The one seed of all random tests.
//!
//! `LAWS_SEED=7 cargo test` gives every random test other input. Without the variable the seed is 0,
//! so that all machines check the same cases. If a test that has used this module fails, it prints
//! the command that repeats it.

use std::{cell::Cell, env, fmt::Display, ops::Range, panic, sync::Once, thread};

use proptest::test_runner::{Config, RngAlgorithm, RngSeed};
use rand::SeedableRng;

use crate::runs::Runs;

/// A generator whose numbers are the same on every platform.
pub type TestRng = rand::rngs::Xoshiro256PlusPlus;

/// Returns the configuration for a `proptest!` block that tries `cases` values. Each call in one
/// test gives other values.
pub fn proptest_config(cases: u32) -> Config {
    let call = CONFIGS.replace(CONFIGS.get() + 1);
    Config {
        cases,
        rng_seed: RngSeed::Fixed((u64::from(seed()) << 32) | call),
        // The default algorithm is slow in the dev profile.
        rng_algorithm: RngAlgorithm::XorShift,
        failure_persistence: None,
        max_shrink_iters: 400,
        ..Config::default()
    }
}

/// Returns a generator for a test whose input need not shrink. Each call starts the same sequence.
pub fn rng() -> TestRng {
    TestRng::seed_from_u64(seed().into())
}

/// Returns `count` consecutive seeds for runs or presets. By default they begin at 0.
pub fn seeds(count: u32) -> Range<u64> {
    let first = u64::from(seed()) * 1_000_000;
    first..first + u64::from(count)
}

/// Guards a law against becoming empty: its random input must have contained `situation` at least
/// `minimum` times.
///
/// A low count is no fault of the product, so only the full run with the default seed checks it.
///
/// # Panics
///
/// Panics in that run if `count` is less than `minimum`.
#[track_caller]
pub fn expect_at_least<N: PartialOrd + Display + Copy>(count: N, minimum: N, situation: &str) {
    if Runs::chosen() == Runs::All && seed() == DEFAULT_SEED {
        assert!(
            count >= minimum,
            "too few {situation}: {count} instead of {minimum}; make the generator aim at them"
        );
    }
}

const DEFAULT_SEED: u32 = 0;

/// The packages that `cargo test` tests without `--workspace`.
const DEFAULT_MEMBERS: [&str; 2] = ["laggard", "laggard-engine-tests"];

thread_local! {
    /// The seed, once the test on this thread has asked for it.
    static USED_SEED: Cell<Option<u32>> = const { Cell::new(None) };
    /// The number of configurations that this test has asked for.
    static CONFIGS: Cell<u64> = const { Cell::new(0) };
}

pub(crate) fn seed() -> u32 {
    static HOOK: Once = Once::new();
    HOOK.call_once(print_command_on_panic);

    let seed = match env::var("LAWS_SEED") {
        Ok(text) => text
            .parse()
            .expect("LAWS_SEED is a whole number from 0 to 4294967295"),
        Err(_) => DEFAULT_SEED,
    };
    USED_SEED.set(Some(seed));
    seed
}

#[expect(
    clippy::print_stderr,
    reason = "the harness shows this beside the failure"
)]
fn print_command_on_panic() {
    let print_panic = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        print_panic(panic);
        if let Some(seed) = USED_SEED.get() {
            eprintln!("To repeat this: {}", command_to_repeat(seed));
        }
    }));
}

fn command_to_repeat(seed: u32) -> String {
    let mut words = vec![format!("LAWS_SEED={seed}")];
    if let Ok(runs) = env::var("RUNS") {
        words.push(format!("RUNS={runs}"));
    }
    words.push("cargo test".to_owned());
    let package = env::var("CARGO_PKG_NAME").unwrap_or_default();
    if !DEFAULT_MEMBERS.contains(&package.as_str()) {
        words.push(format!("-p {package}"));
    }
    // The harness names each thread after its test.
    if let Some(test) = thread::current().name() {
        words.push(format!("{test} -- --exact --include-ignored"));
    }
    words.join(" ")
}
