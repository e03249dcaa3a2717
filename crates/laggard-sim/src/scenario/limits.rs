//! The limits of a preset: wide enough for every lesson, and narrow enough that a typing mistake cannot fill the memory. The
//! documentation is generated from them.

use crate::base::SimDuration;

/// Replicas of a cluster.
pub const MAX_REPLICAS: usize = 1_000;
/// Clients of a run at one time, those that join later included; each has a session of its own.
pub const MAX_CLIENTS: usize = 1_000;
/// Clients of a run, those that have left included: the history has all of them.
pub const MAX_TOTAL_CLIENTS: usize = 10_000;
/// Keys of a run, those that people add later included.
pub const MAX_KEYS: usize = 10_000;
/// Steps of a script.
pub const MAX_STEPS: usize = 10_000;
/// Expectations of a preset.
pub const MAX_EXPECTATIONS: usize = 1_000;
/// Entries of `network.links`.
pub const MAX_LINKS: usize = 1_000;
/// Directed links that all entries of `network.links` together may name, each zone counted as its replicas.
pub const MAX_DIRECTED_LINKS: usize = 4_000_000;
/// Directed links that one `set` may change.
pub const MAX_SET_LINKS: usize = 1_000;
/// The largest `latency_percent`.
pub const MAX_LATENCY_PERCENT: u64 = 10_000;
/// Samples, quantiles or parts of one distribution.
pub const MAX_POINTS: usize = 10_000;
/// Characters of the name of a replica, zone, client or partition.
pub const MAX_NAME_LENGTH: usize = 32;
/// Characters of a key.
pub const MAX_KEY_LENGTH: usize = 64;
/// Characters of a value: as much as HTTP takes, so that a saved session can be opened again.
pub const MAX_VALUE_LENGTH: usize = 4_096;
/// Elements that a set starts with.
pub const MAX_ELEMENTS: usize = 1_000;
/// The largest step of a counter, and its largest initial value.
pub const MAX_AMOUNT: u32 = 1_000_000_000;
/// Any time or span: ten years.
pub const MAX_SPAN: SimDuration = SimDuration::secs(3_650 * 24 * 60 * 60);
/// The shortest period of anti-entropy.
pub const MIN_PERIOD: SimDuration = SimDuration::millis(1);
/// The shortest mean time between two operations of a workload: 100,000 a second.
pub const MIN_INTERVAL: SimDuration = SimDuration::micros(10);
/// The largest exponent of a workload's Zipf distribution.
pub const MAX_ZIPF_EXPONENT: f64 = 10.0;
/// The largest sigma of a lognormal distribution.
pub const MAX_SIGMA: f64 = 10.0;
/// The smallest and the largest shape of a Pareto distribution.
pub const PARETO_SHAPES: std::ops::RangeInclusive<f64> = 0.1..=1_000.0;
