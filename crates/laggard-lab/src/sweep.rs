//! Floor 6: plays settings against seeds on all cores, in shards that survive a kill. `docs/many-runs.md` has the rules.
//!
//! ```text
//! SweepPlan ──► runs, by seed and then by setting ──► a shard's file ──► ShardSet ──┐
//!                       └───────────────────────────────────────────────────────────┴─► rows, or pooled figures
//! ```

mod merge;
mod plan;
mod row;
mod shard_file;

pub use merge::{MergeError, ShardSet};
pub use plan::{SeedRange, ShardIndex, SweepAxis, SweepPlan, SweepVariant};
pub use row::{RowFormat, SweepRow, VariantSettings, columns};
pub use shard_file::{ShardName, ShardWriter};
