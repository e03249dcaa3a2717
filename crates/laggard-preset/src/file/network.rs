//! The section `network`, which sets the latency and reliability of links.

use laggard_sim::{Probability, SimDuration};
use serde::{Deserialize, Serialize};

use super::either::either;

/// How messages travel between any two replicas, and on individual links.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct NetworkConfig {
    /// How long a message takes, one way: a duration or a distribution. Default: 80ms.
    pub latency: Option<LatencyConfig>,
    /// The delay of all messages, as a percentage of their link's latency, up to 10000. Default: 100.
    pub latency_percent: Option<u64>,
    /// Whether latency grows with distance. The n replicas are arranged row by row in a square grid
    /// with ⌈√n⌉ columns. `latency` is then the latency between neighbours, and other links
    /// multiply it by their length, rounded to a multiple of 0.5. Default: false.
    pub by_distance: Option<bool>,
    /// The share of messages that never arrive. Default: 0%.
    pub loss: Option<Probability>,
    /// The share of messages that arrive twice. Default: 0%.
    pub duplicate: Option<Probability>,
    /// Whether a message may overtake an earlier one on the same link. Default: true.
    pub reorder: Option<bool>,
    /// Links whose settings differ from the rest of the network. If several entries set the same
    /// thing for one link, the last entry wins. Default: none.
    #[serde(default)]
    pub links: Vec<LinkConfig>,
}

/// A link that differs from the rest: either both ways (`between`) or one way (`from`, `to`).
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LinkConfig {
    /// The two replicas or zones at the ends of the link, for both directions.
    pub between: Option<[String; 2]>,
    /// The replica or zone that sends, for one direction only.
    pub from: Option<String>,
    /// The replica or zone that receives, for one direction only.
    pub to: Option<String>,
    /// How long a message takes, one way. Default: the network's setting.
    pub latency: Option<LatencyConfig>,
    /// The share of messages that never arrive. Default: the network's setting.
    pub loss: Option<Probability>,
    /// The share of messages that arrive twice. Default: the network's setting.
    pub duplicate: Option<Probability>,
    /// Whether a message may overtake an earlier one. Default: the network's setting.
    pub reorder: Option<bool>,
}

either! {
    /// How long a message takes, one way: a duration such as 80ms, or a distribution such as {exponential: {mean: 80ms}}.
    #[derive(Debug, Clone, PartialEq, Serialize)]
    #[serde(untagged)]
    pub enum LatencyConfig {
        /// The same delay for every message.
        Number | Text => Fixed(SimDuration),
        /// A distribution from which each message draws its delay.
        List | Map => Drawn(Box<DistributionConfig>),
    }
}

/// A distribution of delays. Exactly one of these settings is required, apart from `p99`.
#[derive(Debug, Clone, Default, PartialEq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DistributionConfig {
    /// A constant delay.
    pub fixed: Option<SimDuration>,
    /// The delay that half of the messages stay below. With `p99`, it gives a lognormal
    /// distribution, as in `{median: 20ms, p99: 2s}`.
    pub median: Option<SimDuration>,
    /// The delay that 99% of the messages stay below. Used together with `median`.
    pub p99: Option<SimDuration>,
    /// A uniform distribution, in which all delays between two durations are equally likely.
    pub uniform: Option<Uniform>,
    /// An exponential distribution, in which most delays are short and some are long.
    pub exponential: Option<Exponential>,
    /// A normal distribution around a mean. Delays are never below zero.
    pub normal: Option<Normal>,
    /// A lognormal distribution, which has a long tail of slow messages.
    pub lognormal: Option<Lognormal>,
    /// A Pareto distribution, which has a heavy tail. No delay is shorter than `scale`.
    pub pareto: Option<Pareto>,
    /// One of several distributions, chosen separately for each message.
    pub mixture: Option<Vec<MixtureComponent>>,
    /// Measured delays.
    pub empirical: Option<EmpiricalDistribution>,
    /// Delays from the output of a tool such as ping, pgbench or Prometheus.
    pub measured: Option<MeasuredLatency>,
}

/// Uniformly distributed delays between two durations.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Uniform {
    /// The shortest delay.
    pub min: SimDuration,
    /// The longest delay.
    pub max: SimDuration,
}

/// Exponentially distributed delays.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Exponential {
    /// The average delay.
    pub mean: SimDuration,
}

/// Normally distributed delays. A negative delay counts as zero.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Normal {
    /// The average delay.
    pub mean: SimDuration,
    /// The standard deviation.
    pub deviation: SimDuration,
}

/// Lognormally distributed delays.
#[derive(Debug, Clone, PartialEq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Lognormal {
    /// The median delay. Half of the messages take less time.
    pub median: SimDuration,
    /// The standard deviation of the natural logarithm; no unit.
    pub sigma: f64,
}

/// Pareto-distributed delays.
#[derive(Debug, Clone, PartialEq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Pareto {
    /// The shortest delay.
    pub scale: SimDuration,
    /// The tail index, which must be above zero and has no unit. A smaller index gives a heavier
    /// tail.
    pub shape: f64,
}

/// One distribution of a mixture.
#[derive(Debug, Clone, PartialEq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct MixtureComponent {
    /// The share of messages that get their delay from this distribution. The weights of a mixture
    /// add up to 100%.
    pub weight: Probability,
    /// The delay of those messages.
    pub of: LatencyConfig,
}

/// Measured delays. Exactly one of these settings is required.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EmpiricalDistribution {
    /// The measured delays. Each is equally likely.
    pub samples: Option<Vec<SimDuration>>,
    /// Points of the distribution, in ascending order. Delays between two points are interpolated
    /// linearly.
    pub quantiles: Option<Vec<Quantile>>,
}

/// A point of a measured distribution.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Quantile {
    /// The share of messages that take at most the time `is`.
    pub at: Probability,
    /// The time within which the share `at` of messages arrives.
    pub is: SimDuration,
}

/// A file of latencies. The command line replaces the file with its quantiles. A preset in a URL or
/// on the web page cannot open a file.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct MeasuredLatency {
    /// The path of the file, relative to the folder of the preset.
    pub file: String,
    /// The unit of the numbers in the file, if the file does not specify one. Default: the unit
    /// given in the file.
    pub unit: Option<LatencyUnit>,
    /// The series to use if the file contains several, given by its name or part of its name.
    /// Default: the file's only series.
    pub series: Option<String>,
    /// The share of a measured time that counts as the one-way delay. Write 100% if the times in
    /// the file are not round trips. Default: 50%.
    pub share: Option<Probability>,
}

/// The unit of the numbers in a file of latencies.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum LatencyUnit {
    /// Nanoseconds.
    Ns,
    /// Microseconds.
    Us,
    /// Milliseconds.
    Ms,
    /// Seconds.
    S,
}
