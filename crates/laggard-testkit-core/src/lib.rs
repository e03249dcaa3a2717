//! The part of `laggard-testkit` that needs no simulation: the seed of all random tests, the number of
//! their inputs, and the text of the presets.
//!
//! The engine's own crates use this one, so that their tests do not wait for the crates above them.

mod missing;
mod presets;
mod random;
mod runs;
mod sample;

pub use missing::missing;
pub use presets::{lesson_names, preset_names, preset_text, repository};
pub use random::{TestRng, expect_at_least, proptest_config, rng, seeds};
pub use runs::{is_quick_run, runs, sampled};
pub use sample::sample;
