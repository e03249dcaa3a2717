//! `laggard find`: plays random scripts on the cluster of a preset until a goal holds, shortens that script, and writes it as a
//! preset.
//!
//! ```text
//! preset ─► its cluster ─► random schedules ─► goal holds ─► shrink ─► new preset ─► verify
//! ```

mod cluster;
mod error;
mod fault_kind;
mod finder;
mod found_preset;
mod generator;
mod goal;
mod schedule;
mod shrink;

pub use cluster::without_script;
pub(crate) use cluster::{PresetSections, parse_like, yaml_section};
pub use error::{GoalProblem, SearchError};
pub use fault_kind::FaultKind;
pub use finder::{FoundPreset, ScriptSearch, SearchOptions, SearchOutcome};
