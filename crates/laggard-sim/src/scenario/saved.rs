//! What a stored run says about itself, so that a later version can tell whether it still tells the
//! same story.

use serde::{Deserialize, Serialize};

/// The version of laggard that saved a run, and how the run ended then.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SavedStamp {
    /// The version of laggard that saved the run.
    pub version: String,
    /// The counts after the script had ended and everything had settled. Default: not recorded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_end: Option<RunCounts>,
    /// The counts at the last step of the script, for a run that takes too long to settle.
    /// Default: not recorded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_last_step: Option<RunCounts>,
}

/// What the clients of a run have seen, and whether its replicas agree.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RunCounts {
    /// The number of reads that were answered without error.
    pub reads: u64,
    /// The number of reads that missed an acknowledged write.
    pub stale_reads: u64,
    /// The number of acknowledged writes.
    pub writes: u64,
    /// The number of acknowledged writes that were lost.
    pub lost_writes: u64,
    /// The number of operations that were refused.
    pub refused: u64,
    /// The number of operations that timed out.
    pub timed_out: u64,
    /// Whether all replicas agree.
    pub converged: bool,
}
