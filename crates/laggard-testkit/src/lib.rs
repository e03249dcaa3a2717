//! What the tests of several crates share: presets, one driver for hand-written runs, one generator
//! of random runs, and one seed for all random tests. The crates below the engine, such as
//! `laggard-sim`, use only `laggard-testkit-core`, which seeds and sizes random tests.
//!
//! # A test of one run
//!
//! Write the run as a preset. `scenario` parses one, `built_in` returns a built-in one, and `play`
//! runs a preset and checks its claims. To give commands one by one, use [`Cluster`], as in
//! `cluster.write("new").at("a").level(Quorum).send()`.
//!
//! # A random test
//!
//! Take the input from this crate, so that `LAWS_SEED` reaches it. Use `for_draws` or
//! `proptest_config` if a failure should shrink, and otherwise `rng` or `seeds`. The test must pass
//! with any seed unless the product is wrong. So use `expect_at_least` to check that the input
//! contained a situation, and store one fixed run to show that something can happen.
//!
//! A law of the engine takes its runs from `generate::for_plans`. If it gives its commands with
//! `play_move` or `run_moves`, a failure prints the run as a preset, which you can open on the screen
//! and turn into a case. The generator also draws settings that a preset rejects, and the message
//! says so if the preset is not exact.
//!
//! `random_preset` writes a short script for any system. `random_preset_with_any_steps` adds every
//! step and condition of the format, and waits that may never end.
//!
//! To check a fix or a cause, play the preset with the fix's options or without the step, and do not
//! write a replayer. Add a check of fixes to `check_report` in `laws/reruns.rs` of
//! `laggard-engine-tests`, which shares one search among all of them. How an answer of `why` is
//! chosen belongs in a case.
//!
//! # Floods and endless tests
//!
//! A case that uses up a budget neither confirms its law nor breaks it. It is *undecided*, and
//! `for_plans`, `for_draws` and `for_seeds` count it and go on with another.
//!
//! | a case is undecided if | what the law does |
//! |-|-|
//! | a flood halts its run | It calls `unless_halted` on the result of a function such as `step_within`. |
//! | a search of its own runs out of budget | It calls `give_up`. |
//! | it exceeds its limit on work, which is counted in steps of the simulation | Nothing. |
//!
//! With `RUNS=all`, a law prints how many cases were undecided. It fails if they are more than a tenth
//! of its cases and more than three, or if more than three exceed the limit on work. Each walk, and
//! every other test that takes its input from here, has a limit on work too, and panics at it.

mod cluster;
pub mod generate;
mod limits;
mod printed;
pub mod programs;
mod random_preset;
mod scenarios;
mod workload;

pub use cluster::{Cluster, Name, Request, Run, values};
pub use generate::{for_draws, for_seeds};
pub use laggard_testkit_core::{
    TestRng, expect_at_least, is_quick_run, lesson_names, missing, preset_names, preset_text,
    repository, runs, sampled,
};
pub use limits::{
    UnlessHalted, WORK_OF_CASE, give_up, limit_work_of_case, proptest_config, rng, sample, seeds,
};
pub use printed::printed_changes;
pub use random_preset::{
    condition_settings, random_preset, random_preset_with_any_steps, step_settings,
};
pub use scenarios::{built_in, play, play_scenario, play_with_seed, problems, scenario};
pub use workload::{W1_KEYS, w1_preset};
