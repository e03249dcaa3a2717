//! `network`: the profile of all links and the exceptions. Checks the parameters of distributions, so that drawing a delay
//! cannot fail.

use std::collections::BTreeMap;

use laggard_sim::{
    NodeId, Probability, SimDuration, net,
    net::{DeliveryOrder, LatencyDistribution, LinkProfile},
    scenario::limits::{MAX_DIRECTED_LINKS, MAX_LINKS, MAX_POINTS, MAX_SIGMA, PARETO_SHAPES},
    units::write_share,
};

use super::{PresetResolver, resolver::NumberedItems};
use crate::{
    document::PathRef,
    file::{
        DistributionConfig, EmpiricalDistribution, LatencyConfig, LinkEndpoints, MixtureComponent,
        NetworkConfig, Quantile,
    },
    problem::{quoted, suggestion},
};

/// The stand-in for a distribution with a problem.
const NO_DELAY: LatencyDistribution = LatencyDistribution::Fixed(SimDuration::ZERO);
/// The latency of links where the preset states none.
const DEFAULT_LATENCY: SimDuration = SimDuration::millis(80);

impl PresetResolver<'_> {
    pub(super) fn network(&mut self, network: &NetworkConfig, at: PathRef) -> net::Network {
        let latency = network
            .latency
            .as_ref()
            .unwrap_or(&LatencyConfig::Fixed(DEFAULT_LATENCY));
        let profile = LinkProfile {
            delay: self.delay(latency, &at.key("latency")),
            loss: network.loss.unwrap_or(Probability::NEVER),
            duplicate: network.duplicate.unwrap_or(Probability::NEVER),
            order: network
                .reorder
                .map_or(DeliveryOrder::Unordered, delivery_order),
        };
        let mut built = net::Network::new(self.replicas.list().len(), profile);
        let at = at.key("links");
        let mut named = 0;
        for (index, link) in self.up_to(&network.links, MAX_LINKS, "links", &at) {
            let at = at.index(index);
            let between = link.between.clone();
            let from = link.from.clone();
            let to = link.to.clone();
            let pairs = self.directed_links(&LinkEndpoints { between, from, to }, &at);
            let changes = self.link_changes(
                link.latency.as_ref(),
                (link.loss, link.duplicate, link.reorder),
                &at,
            );
            if changes.is_empty() {
                let help = "give at least one of `latency`, `loss`, `duplicate`, `reorder`";
                self.add_error(&at, "this link does not differ from the rest", help);
            }
            named += pairs.len();
            if named > MAX_DIRECTED_LINKS {
                let help = "set what most links share for the whole network";
                self.add_error(&at, "these entries name too many links", help);
                break;
            }
            built.change_links(pairs, &changes);
        }
        built
    }

    /// The directed links between two replicas or zones; none after a problem.
    pub(super) fn directed_links(
        &mut self,
        ends: &LinkEndpoints,
        at: PathRef,
    ) -> Vec<(NodeId, NodeId)> {
        let key = at.key("between");
        let name = |end: &Option<String>| end.clone().unwrap_or_default();
        let (names, places) = match &ends.between {
            Some(names) => (names.clone(), [key.index(0), key.index(1)]),
            None => (
                [name(&ends.from), name(&ends.to)],
                [at.key("from"), at.key("to")],
            ),
        };
        let [Some(left), Some(right)] =
            [0, 1].map(|side| self.nodes_named(&names[side], &places[side]))
        else {
            return Vec::new();
        };
        let mut pairs: Vec<(NodeId, NodeId)> = Vec::new();
        for from in &left {
            for to in right.iter().filter(|to| *to != from) {
                pairs.push((*from, *to));
                if ends.between.is_some() && names[0] != names[1] {
                    pairs.push((*to, *from));
                }
            }
        }
        if pairs.is_empty() {
            self.reject_self_link(&names[0], &places[1]);
        }
        pairs
    }

    pub(super) fn reject_self_link(&mut self, name: &str, at: PathRef) {
        let message = format!("a link from {} to itself", quoted(name));
        self.add_error(at, message, "a link needs two different ends");
    }

    /// The replica of this name, or all replicas of the zone of this name.
    pub(super) fn nodes_named(&mut self, name: &str, at: PathRef) -> Option<Vec<NodeId>> {
        if let Some(index) = self.replicas.find(name) {
            return Some(vec![NodeId::at(index)]);
        }
        if let Some(nodes) = self.zones.get(name) {
            return Some(nodes.clone());
        }
        let what = if self.zones.is_empty() {
            "replica"
        } else {
            "replica or zone"
        };
        let valid = self
            .replicas
            .iter()
            .chain(self.zones.keys().map(|zone| &**zone));
        let message = format!("no {what} is called {}", quoted(name));
        self.report.add_at_value(at, message).help = suggestion(name, valid);
        None
    }

    pub(crate) fn delay(&mut self, latency: &LatencyConfig, at: PathRef) -> LatencyDistribution {
        match latency {
            LatencyConfig::Fixed(span) => LatencyDistribution::Fixed(self.span(*span, at)),
            LatencyConfig::Drawn(distribution) => self.distribution(distribution, at),
        }
    }

    fn distribution(
        &mut self,
        distribution: &DistributionConfig,
        at: PathRef,
    ) -> LatencyDistribution {
        if let Some(fixed) = &distribution.fixed {
            LatencyDistribution::Fixed(self.span(*fixed, &at.key("fixed")))
        } else if let Some(uniform) = &distribution.uniform {
            let at = at.key("uniform");
            let min = self.span(uniform.min, &at.key("min"));
            let max = self.span(uniform.max, &at.key("max"));
            if min > max {
                let message = format!("{min} is more than {max}");
                self.add_error(&at.key("min"), message, "`min` must not exceed `max`");
            }
            LatencyDistribution::Uniform {
                min: min.min(max),
                max,
            }
        } else if let Some(exponential) = &distribution.exponential {
            let at = at.key("exponential");
            LatencyDistribution::Exponential {
                mean: self.span(exponential.mean, &at.key("mean")),
            }
        } else if let Some(normal) = &distribution.normal {
            let at = at.key("normal");
            let mean = self.span(normal.mean, &at.key("mean"));
            LatencyDistribution::Normal {
                mean,
                deviation: self.span(normal.deviation, &at.key("deviation")),
            }
        } else if let Some(lognormal) = &distribution.lognormal {
            let at = at.key("lognormal");
            let median = self.span(lognormal.median, &at.key("median"));
            let sigma = self.number_within(
                lognormal.sigma,
                0.0..=MAX_SIGMA,
                "a sigma",
                &at.key("sigma"),
            );
            LatencyDistribution::Lognormal { median, sigma }
        } else if let Some(pareto) = &distribution.pareto {
            let at = at.key("pareto");
            let scale = self.span(pareto.scale, &at.key("scale"));
            let shape =
                self.number_within(pareto.shape, PARETO_SHAPES, "a shape", &at.key("shape"));
            LatencyDistribution::Pareto { scale, shape }
        } else if let Some(parts) = &distribution.mixture {
            self.mixture(parts, &at.key("mixture"))
        } else if let Some(empirical) = &distribution.empirical {
            self.empirical(empirical, &at.key("empirical"))
        } else {
            if distribution.measured.is_some() {
                let help = "name the preset's file on the command line, or --set the whole latency; \
                            `laggard link FILE` puts the figures into a link";
                self.add_error(
                    &at.key("measured"),
                    "no file of latencies is opened here",
                    help,
                );
            }
            NO_DELAY
        }
    }

    fn mixture(&mut self, parts: &[MixtureComponent], at: PathRef) -> LatencyDistribution {
        let mut drawn = Vec::new();
        for (index, part) in self.points(parts, "part", at) {
            drawn.push((
                part.weight,
                self.delay(&part.of, &at.index(index).key("of")),
            ));
        }
        let sum: u64 = drawn
            .iter()
            .map(|(weight, _)| u64::from(weight.per_million()))
            .sum();
        if sum != u64::from(Probability::ALWAYS.per_million()) && !drawn.is_empty() {
            let percent = write_share(u32::try_from(sum).unwrap_or(u32::MAX));
            self.add_error(
                at,
                format!("the weights sum up to {percent}"),
                "they must sum up to 100%",
            );
        }
        if drawn.is_empty() {
            NO_DELAY
        } else {
            LatencyDistribution::Mixture(drawn.into())
        }
    }

    fn empirical(&mut self, empirical: &EmpiricalDistribution, at: PathRef) -> LatencyDistribution {
        let Some(samples) = &empirical.samples else {
            return self.quantiles(
                empirical.quantiles.as_deref().unwrap_or_default(),
                &at.key("quantiles"),
            );
        };
        let at = at.key("samples");
        let samples = self.points(samples, "sample", &at);
        let samples: Vec<_> = samples
            .map(|(index, sample)| self.span(*sample, &at.index(index)))
            .collect();
        if samples.is_empty() {
            NO_DELAY
        } else {
            LatencyDistribution::Empirical(samples.into())
        }
    }

    fn quantiles(&mut self, quantiles: &[Quantile], at: PathRef) -> LatencyDistribution {
        let mut points: BTreeMap<Probability, SimDuration> = BTreeMap::new();
        for (index, quantile) in self.points(quantiles, "quantile", at) {
            let at = at.index(index);
            let share = quantile.at;
            let span = self.span(quantile.is, &at.key("is"));
            if let Some((last_share, last)) = points.iter().next_back() {
                if share <= *last_share {
                    let message = format!("{share} comes after {last_share}");
                    self.add_error(&at.key("at"), message, "quantiles stand in rising order");
                } else if span < *last {
                    let message = format!("{span} at {share} is less than {last} at {last_share}");
                    self.add_error(
                        &at.key("is"),
                        message,
                        "a larger share takes at least as long",
                    );
                }
            }
            points.insert(share, span);
        }
        if points.is_empty() {
            NO_DELAY
        } else {
            LatencyDistribution::Quantiles(points.into_iter().collect())
        }
    }

    /// The points of a distribution; reports none, and too many.
    fn points<'i, T>(&mut self, points: &'i [T], what: &str, at: PathRef) -> NumberedItems<'i, T> {
        if points.is_empty() {
            self.add_error(
                at,
                format!("there is no {what}"),
                format!("give at least one {what}"),
            );
        }
        self.up_to(points, MAX_POINTS, &format!("{what}s"), at)
    }
}

pub(super) fn delivery_order(may_overtake: bool) -> DeliveryOrder {
    if may_overtake {
        DeliveryOrder::Unordered
    } else {
        DeliveryOrder::Fifo
    }
}
