//! Problems of a file with their places and help, and their rendering with the lines of the file.
//!
//! A problem is a mistake of the user, never a bug of the program.

mod correction;
mod document_error;
mod render;
mod report;

pub use correction::{CorrectedValue, Correction, Corrections};
pub(crate) use document_error::suggestion;
pub use document_error::{
    DocumentError, DocumentErrors, MAX_PROBLEMS, SourceFile, SourceRange, quoted,
};
pub use laggard_sim::units::nearest;
pub(crate) use laggard_sim::units::normalized;
pub use render::RenderStyle;
pub use report::ErrorCollector;
