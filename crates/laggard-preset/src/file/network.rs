//! The section `network`, which sets the latency and reliability of links.

use laggard_sim::{Probability, SimDuration};
use serde::{Deserialize, Serialize};

use super::either::either;

/// How messages travel between any two replicas, and on single links.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct NetworkConfig {
    /// How long a message takes, one way: a duration or a distribution. Default: 80ms.
    pub latency: Option<LatencyConfig>,
    /// The share of messages that never arrive. Default: 0%.
    pub loss: Option<Probability>,
    /// The share of messages that arrive twice. Default: 0%.
    pub duplicate: Option<Probability>,
    /// Whether a message may overtake an earlier one on the same link. Default: true.
    pub reorder: Option<bool>,
    /// Links that differ from the rest; of several settings for one link, the last counts. Default: none.
    #[serde(default)]
    pub links: Vec<LinkConfig>,
}

/// A link that differs from the rest: either both ways (`between`) or one way (`from`, `to`).
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LinkConfig {
    /// The two replicas or zones at its ends, for both ways.
    pub between: Option<[String; 2]>,
    /// The replica or zone that sends, for one way.
    pub from: Option<String>,
    /// The replica or zone that receives, for one way.
    pub to: Option<String>,
    /// How long a message takes, one way. Default: as in the network.
    pub latency: Option<LatencyConfig>,
    /// The share of messages that never arrive. Default: as in the network.
    pub loss: Option<Probability>,
    /// The share of messages that arrive twice. Default: as in the network.
    pub duplicate: Option<Probability>,
    /// Whether a message may overtake an earlier one. Default: as in the network.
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

/// A distribution of delays: exactly one of these.
#[derive(Debug, Clone, Default, PartialEq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DistributionConfig {
    /// Always this long.
    pub fixed: Option<SimDuration>,
    /// Anything between two durations, each as likely.
    pub uniform: Option<Uniform>,
    /// Mostly short, sometimes long: exponential.
    pub exponential: Option<Exponential>,
    /// A bell around a mean; never below zero.
    pub normal: Option<Normal>,
    /// A bell on a logarithmic scale: a long tail of slow messages.
    pub lognormal: Option<Lognormal>,
    /// At least the scale, with a heavy tail.
    pub pareto: Option<Pareto>,
    /// One of several distributions, picked anew for every message.
    pub mixture: Option<Vec<MixtureComponent>>,
    /// Measured delays.
    pub empirical: Option<EmpiricalDistribution>,
    /// Delays from the file of a tool such as ping, pgbench or Prometheus.
    pub measured: Option<MeasuredLatency>,
}

/// Anything between two durations.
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

/// Normally distributed delays; below zero counts as zero.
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
    /// Half of the messages take less.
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
    /// The tail index, above zero: the smaller, the heavier the tail; no unit.
    pub shape: f64,
}

/// One distribution of a mixture.
#[derive(Debug, Clone, PartialEq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct MixtureComponent {
    /// The share of messages it decides; the weights of a mixture sum up to 100%.
    pub weight: Probability,
    /// The delay of those messages.
    pub of: LatencyConfig,
}

/// Measured delays: exactly one of these.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EmpiricalDistribution {
    /// Delays as measured; each is as likely.
    pub samples: Option<Vec<SimDuration>>,
    /// Points of the distribution, rising; straight lines between them.
    pub quantiles: Option<Vec<Quantile>>,
}

/// A point of a measured distribution.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Quantile {
    /// This share of messages …
    pub at: Probability,
    /// … takes at most this long.
    pub is: SimDuration,
}

/// A file of latencies. The command line replaces it by its quantiles; a link and the web page open no file.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct MeasuredLatency {
    /// The path of the file, from the folder of the preset.
    pub file: String,
    /// The unit of its numbers, if the file does not name it. Default: as the file says.
    pub unit: Option<LatencyUnit>,
    /// The name of a series, or a part of the name, if the file has several. Default: the only one.
    pub series: Option<String>,
    /// The share of a measured time that one way takes; 100% if the file holds no round trips. Default: 50%.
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
