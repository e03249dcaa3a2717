//! Opens what an earlier version of laggard has stored.
//!
//! Presets, links, journals and homework pass through this module, and no other code knows an old
//! spelling. No old engine is kept, so a stored run is played by today's rules.

mod journal;
mod preset;
mod problems;
mod rules;
mod version;

pub use journal::upgrade_journal_record;
pub(crate) use preset::{stamp_of, upgrade_preset};
pub use problems::{EarlierProblems, ProblemHistory};
pub use rules::changed_rules;
pub use version::{NewerVersion, StoredVersion, VERSION};
