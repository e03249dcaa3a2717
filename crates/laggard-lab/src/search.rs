//! `laggard find`: plays random scripts on the cluster of a preset until a goal holds, shortens that script, and writes it as a
//! preset.
//!
//! ```text
//! preset ── cluster ──► random schedules ── goal holds ──► shrink, search again with less ──► text ── lab::run ──► proven
//! ```

mod cluster;
mod fault_kind;
mod finder;
mod found_preset;
mod generator;
mod goal;
mod schedule;
mod shrink;

pub use cluster::without_script;
pub use fault_kind::FaultKind;
pub use finder::{FoundPreset, ScriptSearch, SearchOptions, SearchOutcome};
