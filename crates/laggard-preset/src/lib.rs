//! Turns the YAML text of a preset into a valid scenario, or into all problems of the file with their places.
//!
//! ```text
//! bytes --locate--> DocumentTree --schema_validator--> names, kinds and units are right --serde--> file::Preset
//!       --systems--> defaults of a real system --resolve--> Scenario
//! ```
//!
//! It opens only the files that the user names, and reads no clock.

mod change;
pub mod document;
pub mod file;
pub mod io;
pub mod latencies;
pub mod problem;
mod protocol;
mod read;
mod resolve;
pub mod schema;
mod suggest;
pub mod systems;
pub mod terms;
mod validate;

pub use change::{ChangeError, ChangeProblem, WithChanges};
pub use problem::{DocumentError, DocumentErrors, RenderStyle, SourceFile, SourceRange};
pub use protocol::protocol_changes;
pub use resolve::{load, parse};
