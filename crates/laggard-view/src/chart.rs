//! The history of one key as a chart: what each replica held when, and the operations and faults
//! that explain it.
//!
//! ```text
//! key_chart        the parts of a chart, each of bounded size
//! follower         extends the chart while a second simulation repeats the run
//! cache_recorder   the part of the follower that charts the caches
//! ```

mod cache_recorder;
mod follower;
mod key_chart;
#[cfg(test)]
mod tests;

pub(crate) use follower::ChartCache;
pub use key_chart::{ChartEvent, Cut, Disagreement, Holding, KeyChart, MarkKind, OperationMark};
