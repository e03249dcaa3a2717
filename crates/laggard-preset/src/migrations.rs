//! Opens what an earlier version of laggard has stored.
//!
//! Presets, links, journals and homework pass through this module, and no other code knows an old
//! spelling. No old engine is kept, so a stored run is played by today's rules.

mod journal;
mod version;

pub use journal::upgrade_journal_record;
pub use version::{NewerVersion, StoredVersion, VERSION};
