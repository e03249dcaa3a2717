//! Distributions of message delays.

use std::{fmt, sync::Arc};

use serde::{Deserialize, Serialize};

use crate::base::{Probability, RandomStream, SimDuration};

/// A distribution of delays. Logarithms, powers and cosines come from `libm`, so that every
/// platform draws the same bits.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum LatencyDistribution {
    /// Always the same delay.
    Fixed(SimDuration),
    /// Every delay in a range is equally likely.
    Uniform {
        /// The shortest delay.
        min: SimDuration,
        /// The longest delay.
        max: SimDuration,
    },
    /// Mostly short delays, and now and then several times the mean.
    Exponential {
        /// The mean delay.
        mean: SimDuration,
    },
    /// A normal distribution in which a negative draw counts as zero.
    Normal {
        /// The mean delay.
        mean: SimDuration,
        /// The standard deviation.
        deviation: SimDuration,
    },
    /// Delays whose logarithms have a normal distribution.
    Lognormal {
        /// The median delay.
        median: SimDuration,
        /// The standard deviation of the logarithm.
        sigma: f64,
    },
    /// Delays with a heavy tail.
    Pareto {
        /// The shortest delay.
        scale: SimDuration,
        /// The exponent. A smaller one makes the tail heavier.
        shape: f64,
    },
    /// A weighted choice among distributions. The weights add up to 100%.
    Mixture(Arc<[(Probability, Self)]>),
    /// A uniform choice among measured delays.
    Empirical(Arc<[SimDuration]>),
    /// Quantiles in rising order. Delays between them are interpolated linearly.
    Quantiles(Arc<[(Probability, SimDuration)]>),
}

/// The shortest and the longest delay that can ever be drawn.
#[derive(Debug, Clone, Copy)]
pub(crate) struct DelayRange {
    pub(crate) shortest: SimDuration,
    pub(crate) longest: SimDuration,
}

impl DelayRange {
    /// Returns the smallest range that contains all `delays`.
    pub(crate) fn of(delays: impl Iterator<Item = SimDuration> + Clone) -> Self {
        Self {
            shortest: delays.clone().min().unwrap_or_default(),
            longest: delays.max().unwrap_or_default(),
        }
    }

    pub(crate) fn ends(self) -> [SimDuration; 2] {
        [self.shortest, self.longest]
    }

    pub(crate) fn is_fixed(self) -> bool {
        self.shortest == self.longest
    }
}

impl LatencyDistribution {
    /// Draws one delay from `stream`.
    #[inline]
    pub fn sample(&self, stream: &mut RandomStream) -> SimDuration {
        match self {
            Self::Fixed(span) => *span,
            Self::Exponential { mean } => stream.exponential(*mean),
            _ => self.sample_any(stream),
        }
    }

    #[inline(never)]
    fn sample_any(&self, stream: &mut RandomStream) -> SimDuration {
        let duration = SimDuration::from_nanos_f64;
        match self {
            Self::Fixed(span) => *span,
            Self::Uniform { min, max } => stream.duration_between(*min, *max),
            Self::Exponential { mean } => stream.exponential(*mean),
            Self::Normal { mean, deviation } => {
                duration(mean.as_nanos_f64() + deviation.as_nanos_f64() * standard_normal(stream))
            }
            Self::Lognormal { median, sigma } => {
                duration(median.as_nanos_f64() * libm::exp(sigma * standard_normal(stream)))
            }
            Self::Pareto { scale, shape } => {
                duration(scale.as_nanos_f64() / libm::pow(stream.unit(), 1.0 / shape))
            }
            Self::Mixture(parts) => Self::pick(parts, stream).sample(stream),
            Self::Empirical(samples) => samples[stream.index(samples.len())],
            Self::Quantiles(points) => interpolate(points, stream),
        }
    }

    fn pick<'a>(parts: &'a [(Probability, Self)], stream: &mut RandomStream) -> &'a Self {
        let mut left = stream.below(1_000_000);
        for (weight, delay) in parts {
            let weight = u64::from(weight.per_million());
            if left < weight {
                return delay;
            }
            left -= weight;
        }
        &parts[parts.len() - 1].1
    }

    /// Returns bounds for every delay that [`Self::sample`] can draw. Even a distribution with an
    /// endless tail has them, because a uniform draw is never below 2⁻⁵⁴.
    pub(crate) fn range(&self) -> DelayRange {
        // These are just above 54 ln 2, and the root of twice that.
        const MAX_LOGARITHM: f64 = 37.5;
        const MAX_DEVIATIONS: f64 = 8.7;
        let duration = SimDuration::from_nanos_f64;
        let ends = match self {
            Self::Fixed(span) => [*span, *span],
            Self::Uniform { min, max } => [*min, *max],
            Self::Exponential { mean } => [
                SimDuration::ZERO,
                duration(mean.as_nanos_f64() * MAX_LOGARITHM),
            ],
            Self::Normal { mean, deviation } => [-MAX_DEVIATIONS, MAX_DEVIATIONS]
                .map(|by| duration(mean.as_nanos_f64() + by * deviation.as_nanos_f64())),
            Self::Lognormal { median, sigma } => [-MAX_DEVIATIONS, MAX_DEVIATIONS]
                .map(|by| duration(median.as_nanos_f64() * libm::exp(by * sigma))),
            Self::Pareto { scale, shape } => [
                *scale,
                duration(scale.as_nanos_f64() * libm::exp(MAX_LOGARITHM / shape)),
            ],
            Self::Mixture(parts) => {
                return DelayRange::of(parts.iter().flat_map(|(_, delay)| delay.range().ends()));
            }
            Self::Empirical(samples) => return DelayRange::of(samples.iter().copied()),
            Self::Quantiles(points) => return DelayRange::of(points.iter().map(|(_, span)| *span)),
        };
        DelayRange::of(ends.into_iter())
    }

    /// Returns the delay that one message in a million exceeds.
    pub fn tail_latency(&self) -> SimDuration {
        const ONE_IN: f64 = 1e6;
        // The same quantile of a normal distribution, in standard deviations above its mean.
        const DEVIATIONS: f64 = 4.753_4;
        let duration = SimDuration::from_nanos_f64;
        match self {
            Self::Fixed(span) | Self::Uniform { max: span, .. } => *span,
            Self::Exponential { mean } => duration(mean.as_nanos_f64() * libm::log(ONE_IN)),
            Self::Normal { mean, deviation } => {
                duration(mean.as_nanos_f64() + DEVIATIONS * deviation.as_nanos_f64())
            }
            Self::Lognormal { median, sigma } => {
                duration(median.as_nanos_f64() * libm::exp(DEVIATIONS * sigma))
            }
            Self::Pareto { scale, shape } => {
                duration(scale.as_nanos_f64() * libm::pow(ONE_IN, 1.0 / shape))
            }
            Self::Mixture(parts) => parts
                .iter()
                .map(|(_, delay)| delay.tail_latency())
                .max()
                .unwrap_or(SimDuration::ZERO),
            Self::Empirical(samples) => samples.iter().copied().max().unwrap_or(SimDuration::ZERO),
            Self::Quantiles(points) => points.last().map_or(SimDuration::ZERO, |(_, span)| *span),
        }
    }

    /// Returns a typical delay for display: the median if it is simple to compute, or else the
    /// mean.
    pub fn typical(&self) -> SimDuration {
        let duration = SimDuration::from_nanos_f64;
        match self {
            Self::Fixed(typical)
            | Self::Exponential { mean: typical }
            | Self::Normal { mean: typical, .. }
            | Self::Lognormal {
                median: typical, ..
            } => *typical,
            Self::Uniform { min, max } => *min / 2 + *max / 2,
            Self::Pareto { scale, shape } => {
                duration(scale.as_nanos_f64() * libm::pow(2.0, 1.0 / shape))
            }
            Self::Mixture(parts) => parts
                .iter()
                .max_by_key(|(weight, _)| *weight)
                .map_or(SimDuration::ZERO, |(_, delay)| delay.typical()),
            Self::Empirical(samples) => {
                let mut sorted = samples.to_vec();
                sorted.sort_unstable();
                sorted[sorted.len() / 2]
            }
            Self::Quantiles(points) => points[points.len() / 2].1,
        }
    }
}

impl fmt::Display for LatencyDistribution {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Fixed(span) => write!(f, "{span}"),
            Self::Uniform { min, max } => write!(f, "{min} to {max}"),
            Self::Exponential { mean } => write!(f, "exponential, mean {mean}"),
            Self::Normal { mean, deviation } => write!(f, "normal, {mean} ± {deviation}"),
            Self::Lognormal { median, sigma } => {
                write!(f, "lognormal, median {median}, sigma {sigma}")
            }
            Self::Pareto { scale, shape } => write!(f, "Pareto, at least {scale}, shape {shape}"),
            Self::Mixture(parts) => write!(f, "mixture of {}", parts.len()),
            Self::Empirical(samples) => write!(f, "{} samples", samples.len()),
            Self::Quantiles(points) => write!(f, "{} quantiles", points.len()),
        }
    }
}

/// Draws from the standard normal distribution by the Box–Muller method, which takes two uniform
/// draws.
fn standard_normal(stream: &mut RandomStream) -> f64 {
    let radius = (-2.0 * libm::log(stream.unit())).sqrt();
    radius * libm::cos(std::f64::consts::TAU * stream.unit())
}

/// Draws a delay by linear interpolation between the quantiles `points`.
fn interpolate(points: &[(Probability, SimDuration)], stream: &mut RandomStream) -> SimDuration {
    let draw = stream.below(1_000_000);
    let above = points
        .iter()
        .position(|(at, _)| u64::from(at.per_million()) >= draw);
    let above = match above {
        None => return points[points.len() - 1].1,
        Some(0) => return points[0].1,
        Some(above) => above,
    };
    let (low_at, low) = points[above - 1];
    let (high_at, high) = points[above];
    let width = u64::from(high_at.per_million() - low_at.per_million()).max(1);
    let along = draw - u64::from(low_at.per_million());
    let rise =
        u128::from(high.saturating_sub(low).as_nanos()) * u128::from(along) / u128::from(width);
    low + SimDuration(u64::try_from(rise).unwrap_or(u64::MAX / 2))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::{RandomPurpose, Seed};

    fn mean_of(delay: &LatencyDistribution) -> f64 {
        let mut stream = Seed(1).stream(RandomPurpose::MessageFate, [0, 0]);
        let draws = 200_000_u32;
        (0..draws)
            .map(|_| delay.sample(&mut stream).as_secs_f64())
            .sum::<f64>()
            / f64::from(draws)
    }

    #[test]
    fn sample_means_are_those_of_the_distributions() {
        let check = |delay: LatencyDistribution, expected: f64| {
            let mean = mean_of(&delay);
            assert!(
                (mean / expected - 1.0).abs() < 0.02,
                "{delay}: mean {mean}, expected {expected}"
            );
        };
        check(LatencyDistribution::Fixed(SimDuration::millis(80)), 0.080);
        check(
            LatencyDistribution::Uniform {
                min: SimDuration::millis(10),
                max: SimDuration::millis(30),
            },
            0.020,
        );
        check(
            LatencyDistribution::Exponential {
                mean: SimDuration::millis(10),
            },
            0.010,
        );
        check(
            LatencyDistribution::Normal {
                mean: SimDuration::millis(80),
                deviation: SimDuration::millis(10),
            },
            0.080,
        );
        check(
            LatencyDistribution::Lognormal {
                median: SimDuration::millis(10),
                sigma: 0.5,
            },
            0.010 * libm::exp(0.125),
        );
        check(
            LatencyDistribution::Pareto {
                scale: SimDuration::millis(3),
                shape: 3.5,
            },
            0.003 * 3.5 / 2.5,
        );
        let parts = [
            (
                Probability::percent(90),
                LatencyDistribution::Fixed(SimDuration::millis(1)),
            ),
            (
                Probability::percent(10),
                LatencyDistribution::Fixed(SimDuration::millis(11)),
            ),
        ];
        check(LatencyDistribution::Mixture(parts.into()), 0.002);
        check(
            LatencyDistribution::Empirical([SimDuration::millis(1), SimDuration::millis(3)].into()),
            0.002,
        );
        check(
            LatencyDistribution::Quantiles(
                [
                    (Probability::NEVER, SimDuration::ZERO),
                    (Probability::ALWAYS, SimDuration::millis(10)),
                ]
                .into(),
            ),
            0.005,
        );
    }
}
