//! Statistics over many runs. Sums are integers, so the same runs give the same figures on every
//! machine.
//!
//! ```text
//! one run ──► RunFigures ──► PooledFigures ──► FigureEstimates ──► FigureTable, BarPlot, CureRanking
//!             counts and     the sums of       a value and its
//!             latencies      16 batches        95 % interval
//! ```

mod cache_cures;
mod client_cures;
mod cures;
mod figure;
mod fits;
mod plot;
mod pooled_figures;
mod run_figures;
mod table;

pub(crate) use cache_cures::cache_changes;
pub(crate) use client_cures::{idempotency_keys, miss_changes, token_settings, with_reads_routed};
pub(crate) use cures::with_bootstrap;
pub use cures::{
    CureEffect, CureRanking, RankedCure, cure_candidates, is_spread, own_settings, right_clocks,
};
pub use figure::{Figure, IntervalEstimate};
pub use fits::{LatencyFit, PUBLISHED_FITS};
pub use plot::BarPlot;
pub use pooled_figures::{AffectedRuns, FigureEstimates, PooledFigures};
pub use run_figures::{LatencyHistogram, LatencyRecorder, RunCount, RunFigures};
pub use table::FigureTable;

pub use crate::comparison::added_waits::ScriptOrder;
