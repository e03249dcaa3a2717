//! Turns the YAML text of a preset into a valid scenario, or into all problems of the file with their places.
//!
//! ```text
//! bytes --locate--> DocumentTree --schema_validator--> names, kinds and units are right --serde--> file::Preset
//!       --systems--> defaults of a real system --resolve--> Scenario
//! ```
//!
//! It opens only the files that the user names, and reads no clock.

mod builtin;
mod changed;
mod changed_commands;
mod correction_trial;
pub mod file;
mod game;
pub mod limits;
pub mod locate;
mod misplaced_settings;
mod model;
pub mod path;
pub mod problem;
mod proposed_corrections;
mod protocol;
pub mod read;
pub(crate) mod resolve;
mod rules;
pub mod schema;
mod schema_alternative;
mod schema_validator;
pub mod systems;
pub mod terms;
pub mod units;
mod unmodelled_settings;
mod what_if;

pub use builtin::{LESSON_PREFIX, builtin_keywords, builtin_presets, builtin_text, lesson_names};
pub use game::{GameLevel, MoveRule};
pub use laggard_sim::action::ClientSpec;
pub use model::{
    Expectation, Goal, PredictionChoice, ReplicaSpec, Scenario, ScriptStep, StepAction, StepTiming,
    WorkloadSpec,
};
pub use what_if::PresetChange;
