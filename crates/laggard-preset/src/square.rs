//! Places replicas on a square, row by row. The setting `network.by_distance` takes its latencies
//! from this square, and the screen draws a large cluster on it.

use std::collections::BTreeMap;

use laggard_sim::{
    NodeId, SimDuration,
    net::{LatencyDistribution, LinkChange, Network},
};

/// Returns the number of columns of the square for `count` replicas, which is ⌈√count⌉.
pub fn columns(count: usize) -> usize {
    count.saturating_sub(1).isqrt() + 1
}

/// Multiplies the delay of each link by the distance between its ends. Neighbours keep `delay`.
pub(crate) fn delay_by_distance(network: &mut Network, count: usize, delay: &LatencyDistribution) {
    let mut links: BTreeMap<u32, Vec<(NodeId, NodeId)>> = BTreeMap::new();
    let columns = columns(count);
    for from in 0..count {
        for to in (0..count).filter(|to| *to != from) {
            let link = (NodeId::at(from), NodeId::at(to));
            let percent = distance_percent(from, to, columns);
            links.entry(percent).or_default().push(link);
        }
    }
    for (percent, links) in links {
        network.change_links(links, &[LinkChange::Delay(scaled(delay, percent))]);
    }
}

/// Returns the straight distance between two places, as a percentage of the distance between
/// neighbours. It is rounded to a multiple of 50, so that latencies are round numbers.
fn distance_percent(one: usize, other: usize, columns: usize) -> u32 {
    let across = (one % columns).abs_diff(other % columns);
    let down = (one / columns).abs_diff(other / columns);
    let quarters = (16 * (across * across + down * down)).isqrt();
    u32::try_from(quarters.div_ceil(2) * 50).unwrap_or(u32::MAX)
}

/// Returns the distribution whose delays are `percent` of those of `delay`.
fn scaled(delay: &LatencyDistribution, percent: u32) -> LatencyDistribution {
    use LatencyDistribution::{
        Empirical, Exponential, Fixed, Lognormal, Mixture, Normal, Pareto, Quantiles, Uniform,
    };
    let scale = |span: &SimDuration| span.scaled(percent);
    match delay {
        Fixed(span) => Fixed(scale(span)),
        Uniform { min, max } => Uniform {
            min: scale(min),
            max: scale(max),
        },
        Exponential { mean } => Exponential { mean: scale(mean) },
        Normal { mean, deviation } => Normal {
            mean: scale(mean),
            deviation: scale(deviation),
        },
        Lognormal { median, sigma } => Lognormal {
            median: scale(median),
            sigma: *sigma,
        },
        Pareto { scale: span, shape } => Pareto {
            scale: scale(span),
            shape: *shape,
        },
        Mixture(parts) => {
            let parts = parts.iter();
            Mixture(
                parts
                    .map(|(weight, part)| (*weight, scaled(part, percent)))
                    .collect(),
            )
        }
        Empirical(samples) => Empirical(samples.iter().map(scale).collect()),
        Quantiles(points) => {
            Quantiles(points.iter().map(|(at, span)| (*at, scale(span))).collect())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_square_is_the_smallest_that_holds_all_replicas() {
        let counts = [1, 2, 4, 5, 9, 10, 64, 65];
        assert_eq!(counts.map(columns), [1, 2, 2, 3, 3, 4, 8, 9]);
    }

    #[test]
    fn latency_grows_with_distance_unless_a_link_is_named() {
        let preset = "
title: A square
cluster: {replicas: 9}
network: {latency: 2s, by_distance: true, links: [{between: [a, g], latency: 1s}]}
";
        let scenario = crate::resolve::parse("square", preset.as_bytes()).expect("a valid preset");
        let from_first = |to| scenario.network.typical(NodeId(0), NodeId(to));
        let expected = [2, 4, 2, 3, 4, 1, 4, 6].map(SimDuration::secs);
        assert_eq!([1, 2, 3, 4, 5, 6, 7, 8].map(from_first), expected);
    }
}
