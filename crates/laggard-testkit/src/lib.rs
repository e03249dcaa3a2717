//! What the tests of several crates share: the number of random cases, the presets of the repository, and the
//! table of keys.

pub mod keys;
mod presets;
mod runs;

pub use presets::{lesson_names, preset_names, preset_text, repository};
pub use runs::runs;
