//! Turns the YAML text of a preset into a valid scenario, or into all problems of the file with their places.
//!
//! ```text
//! bytes --locate--> DocumentTree --schema_validator--> names, kinds and units are right --serde--> file::Preset
//!       --systems--> defaults of a real system --resolve--> Scenario
//! ```
//!
//! It opens only the files that the user names, and reads no clock.

mod changed;
mod correction_trial;
pub mod file;
pub mod files;
pub mod latencies;
pub mod locate;
mod misplaced_settings;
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
mod unmodelled_settings;

pub use changed::{ChangeError, ChangeProblem, WithChanges};
pub use problem::{DocumentError, DocumentErrors, RenderStyle, SourceFile, SourceRange};
pub use protocol::protocol_changes;
pub use resolve::{load, parse};
