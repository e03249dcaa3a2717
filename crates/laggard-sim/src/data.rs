//! Floor 1: values, versions, and how concurrent versions merge. Pure: no time, no network.

mod clock;
mod conflicts;
mod crdt;
mod key_state;
mod revision;
mod siblings;
mod value;
mod vector;
mod version;

pub use clock::{ClockKind, TimestampGenerator};
pub use conflicts::ConflictResolution;
pub use crdt::{CrdtState, ValueKind};
pub use key_state::{KeyState, MergeOutcome, VectorSiblings};
pub use revision::RevisionPath;
pub use value::{CrdtUpdate, Value};
#[cfg(feature = "testing")]
pub use vector::COMPARISONS;
pub use vector::{Dot, Timestamp, VersionVector};
pub use version::{CausalDependencies, CausalOrder, Version, VersionCounts, VersionName};
