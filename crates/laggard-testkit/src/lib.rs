//! What the tests of several crates share: presets, one driver for hand-written runs, one generator
//! of random runs, and one seed for all random tests.

mod cluster;
pub mod generate;
mod limits;
pub mod programs;
mod random_preset;
mod scenarios;
mod workload;

pub use cluster::{Cluster, Name, Request, Run, values};
pub use generate::{for_draws, for_seeds};
pub use laggard_testkit_core::{
    TestRng, expect_at_least, lesson_names, missing, preset_names, preset_text, repository, runs,
    sampled,
};
pub use limits::{
    UnlessHalted, WORK_OF_CASE, give_up, limit_work_of_case, proptest_config, rng, sample, seeds,
};
pub use random_preset::{
    condition_settings, random_preset, random_preset_with_any_steps, step_settings,
};
pub use scenarios::{built_in, play, play_scenario, play_with_seed, problems, scenario};
pub use workload::{W1_KEYS, w1_preset};
