//! Errors in a YAML file, with their positions and suggestions.
//!
//! These errors are always mistakes of the user, never bugs of the program. An [`ErrorCollector`]
//! gathers them while a file is checked, so that one run reports all of them.

mod correction;
mod document_error;
mod name_list;
mod render;
mod report;

pub(crate) use correction::{CorrectedValue, Correction, Corrections, TrialOutcome};
pub use document_error::{DocumentError, DocumentErrors, RelatedRange, SourceFile, SourceRange};
pub(crate) use document_error::{MAX_PROBLEMS, suggestion};
pub use laggard_sim::units::nearest;
pub(crate) use laggard_sim::units::normalized;
pub use laggard_support::text::quoted;
pub(crate) use name_list::list_names;
pub(crate) use render::MAX_SHOWN;
pub use render::{RenderStyle, ReportLine};
pub use report::ErrorCollector;
