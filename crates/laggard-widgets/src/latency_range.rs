//! The range of the delays of all links, for labels and settings.

use std::fmt;

use laggard_explain::sentences::short_duration_range;
use laggard_live::Snapshot;
use laggard_sim::{SimDuration, net::LatencyDistribution};

/// The usual delays of the fastest and the slowest link.
#[derive(Debug, Clone, Copy)]
pub struct LatencyRange {
    pub(crate) fastest: SimDuration,
    /// The usual delay of the slowest link, or its upper bound if its delays are uniform.
    pub slowest: SimDuration,
}

impl LatencyRange {
    /// Returns the range that the links have at the present scale of their delays.
    pub fn of(snapshot: &Snapshot) -> Self {
        Self::at_percent(snapshot.view.latency_percent, snapshot)
    }

    /// Returns the range that the links have when their delays are scaled to `percent`.
    pub fn at_percent(percent: u32, snapshot: &Snapshot) -> Self {
        let mut delays = Vec::new();
        for profile in snapshot.network().profiles() {
            match &profile.delay {
                LatencyDistribution::Uniform { min, max } => delays.extend([*min, *max]),
                other => delays.push(other.typical()),
            }
        }
        let scaled =
            |delay: Option<&SimDuration>| delay.copied().unwrap_or_default().scaled(percent);
        Self {
            fastest: scaled(delays.iter().min()),
            slowest: scaled(delays.iter().max()),
        }
    }
}

/// Writes `2–3 s`, `50 ms–2 s`, or one duration if both look the same.
impl fmt::Display for LatencyRange {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&short_duration_range(self.fastest, self.slowest))
    }
}
