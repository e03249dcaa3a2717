//! What the tests of several crates share: presets, one driver for hand-written runs, one generator
//! of random runs, and one seed for all random tests.

#[cfg(feature = "engine")]
mod cluster;
#[cfg(feature = "engine")]
pub mod generate;
mod missing;
mod presets;
#[cfg(feature = "engine")]
pub mod programs;
mod random;
mod random_preset;
mod runs;
#[cfg(feature = "engine")]
mod scenarios;
mod workload;

#[cfg(feature = "engine")]
pub use cluster::{Cluster, Name, Request, Run, values};
pub use missing::missing;
pub use presets::{lesson_names, preset_names, preset_text, repository};
pub use random::{TestRng, expect_at_least, for_draws, proptest_config, rng, seeds};
pub use random_preset::random_preset;
pub use runs::{runs, sample, sampled};
#[cfg(feature = "engine")]
pub use scenarios::{built_in, play, play_scenario, play_with_seed, problems, scenario};
pub use workload::{W1_KEYS, w1_preset};
