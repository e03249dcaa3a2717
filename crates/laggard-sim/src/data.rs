//! Values, their versions, and how concurrent versions merge.

mod clock;
mod conflicts;
mod crdt;
mod expiry;
mod key_state;
mod revision;
mod siblings;
mod value;
mod vector;
mod verb;
mod version;

pub use clock::ClockKind;
pub(crate) use clock::TimestampGenerator;
pub use conflicts::ConflictResolution;
pub use crdt::{CrdtState, ValueKind};
pub use key_state::{KeyState, MergeOutcome, Siblings, VectorSiblings};
pub use revision::{RevisionId, RevisionPath};
pub use value::{CrdtUpdate, Value};
#[cfg(debug_assertions)]
#[doc(hidden)]
pub use vector::COMPARISONS;
pub use vector::{Dot, Timestamp, VersionVector};
pub use verb::{Operand, UpdateWords, Verb};
pub use version::{CausalDependencies, CausalOrder, Version, VersionCounts, VersionName};
