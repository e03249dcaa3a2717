//! Resolves the section `network`. It checks the parameters of every distribution, so that drawing
//! a delay cannot fail later.

use std::collections::BTreeMap;

use laggard_sim::{
    NodeId, Probability, SimDuration, net,
    net::{DeliveryOrder, LatencyDistribution, LinkChange, LinkProfile},
    scenario::limits::{MAX_DIRECTED_LINKS, MAX_LINKS, MAX_POINTS, MAX_SIGMA, PARETO_SHAPES},
    units::write_share,
};

use super::{PresetResolver, resolver::NumberedItems};
use crate::{
    document::{BorrowedPath, PathRef},
    file::{
        DistributionConfig, EmpiricalDistribution, IndexSettings, LatencyConfig, LinkEndpoints,
        MixtureComponent, NetworkConfig, Quantile,
    },
    problem::{quoted, suggestion},
    square,
};

/// The distribution that replaces an invalid one.
const NO_DELAY: LatencyDistribution = LatencyDistribution::Fixed(SimDuration::ZERO);
/// The latency of links where the preset states none.
pub const DEFAULT_LATENCY: SimDuration = SimDuration::millis(80);

/// One end of a link, as a preset names it.
pub(super) struct LinkEnd<'a> {
    pub(super) name: &'a str,
    pub(super) at: BorrowedPath<'a>,
}

impl<'a> LinkEnd<'a> {
    /// Returns the ends of `between: [a, b]`. `at` is the path of the list.
    pub(super) fn pair(names: &'a [String; 2], at: PathRef<'a>) -> [Self; 2] {
        [
            Self {
                name: &names[0],
                at: at.index(0),
            },
            Self {
                name: &names[1],
                at: at.index(1),
            },
        ]
    }

    /// Returns the ends of `{from: a, to: b}`. `at` is the path of the map.
    pub(super) fn directed(
        from: Option<&'a str>,
        to: Option<&'a str>,
        at: PathRef<'a>,
    ) -> [Self; 2] {
        [
            Self {
                name: from.unwrap_or_default(),
                at: at.key("from"),
            },
            Self {
                name: to.unwrap_or_default(),
                at: at.key("to"),
            },
        ]
    }
}

/// The settings of a link that an entry of `links` or a `set` step may change.
#[derive(Clone, Copy)]
pub(super) struct LinkSettings<'a> {
    pub(super) latency: Option<&'a LatencyConfig>,
    pub(super) loss: Option<Probability>,
    pub(super) duplicate: Option<Probability>,
    pub(super) reorder: Option<bool>,
}

impl PresetResolver<'_> {
    pub(super) fn network(
        &mut self,
        network: &NetworkConfig,
        index: Option<&IndexSettings>,
        at: PathRef,
    ) -> net::Network {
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
        let count = self.replicas.list().len();
        let mut built = net::Network::new(count, profile.clone());
        if let Some(percent) = network.latency_percent {
            built.latency_percent = self.latency_percent(percent, &at.key("latency_percent"));
        }
        if network.by_distance == Some(true) {
            square::delay_by_distance(&mut built, count, &profile.delay);
        }
        if let Some(index) = index {
            self.link_index(index, &mut built);
        }

        let at = at.key("links");
        let mut directed_link_count = 0;
        for (index, link) in self.up_to(&network.links, MAX_LINKS, "links", &at) {
            let at = at.index(index);
            let ends = LinkEndpoints {
                between: link.between.clone(),
                from: link.from.clone(),
                to: link.to.clone(),
            };
            let pairs = self.directed_links(&ends, &at);
            let settings = LinkSettings {
                latency: link.latency.as_ref(),
                loss: link.loss,
                duplicate: link.duplicate,
                reorder: link.reorder,
            };
            let changes = self.link_changes(settings, &at);
            if changes.is_empty() {
                let help = "give at least one of `latency`, `loss`, `duplicate`, `reorder`";
                self.add_error(&at, "this link does not differ from the rest", help);
            }

            directed_link_count += pairs.len();
            if directed_link_count > MAX_DIRECTED_LINKS {
                let help = "move the settings that most links share to the network as a whole";
                self.add_error(&at, "these entries name too many links", help);
                break;
            }
            built.change_links(pairs, &changes);
        }
        built
    }

    /// Returns one change for each setting that is present.
    pub(super) fn link_changes(&mut self, settings: LinkSettings, at: PathRef) -> Vec<LinkChange> {
        let mut changes = Vec::new();
        if let Some(latency) = settings.latency {
            changes.push(LinkChange::Delay(self.delay(latency, &at.key("latency"))));
        }
        if let Some(share) = settings.loss {
            changes.push(LinkChange::Loss(share));
        }
        if let Some(share) = settings.duplicate {
            changes.push(LinkChange::Duplicate(share));
        }
        if let Some(reorder) = settings.reorder {
            changes.push(LinkChange::Order(delivery_order(reorder)));
        }
        changes
    }

    /// Returns the `(from, to)` pairs of all links between two replicas or zones. After an error,
    /// the list is empty.
    pub(super) fn directed_links(
        &mut self,
        ends: &LinkEndpoints,
        at: PathRef,
    ) -> Vec<(NodeId, NodeId)> {
        let between_at = at.key("between");
        let [left, right] = match &ends.between {
            Some(names) => LinkEnd::pair(names, &between_at),
            None => LinkEnd::directed(ends.from.as_deref(), ends.to.as_deref(), at),
        };
        let senders = self.nodes_named(left.name, &left.at);
        let receivers = self.nodes_named(right.name, &right.at);
        let (Some(senders), Some(receivers)) = (senders, receivers) else {
            return Vec::new();
        };

        // Within a single zone, the loops visit both directions by themselves.
        let needs_reverse = ends.between.is_some() && left.name != right.name;
        let mut pairs: Vec<(NodeId, NodeId)> = Vec::new();
        for from in &senders {
            for to in receivers.iter().filter(|to| *to != from) {
                pairs.push((*from, *to));
                if needs_reverse {
                    pairs.push((*to, *from));
                }
            }
        }
        if pairs.is_empty() {
            self.reject_self_link(left.name, &right.at);
        }
        pairs
    }

    pub(super) fn reject_self_link(&mut self, name: &str, at: PathRef) {
        let message = format!("a link from {} to itself", quoted(name));
        self.add_error(at, message, "a link needs two different ends");
    }

    /// Returns the replica called `name`, or all replicas of the zone with that name. If there is
    /// neither, reports an error and returns `None`.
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
        } else if let (Some(median), Some(p99)) = (distribution.median, distribution.p99) {
            self.with_percentiles(median, p99, at)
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
                            `laggard export FILE --format link` puts the figures into a link";
                self.add_error(
                    &at.key("measured"),
                    "a latency file cannot be opened here",
                    help,
                );
            }
            NO_DELAY
        }
    }

    /// Returns the lognormal distribution with this median and this 99th percentile.
    fn with_percentiles(
        &mut self,
        median: SimDuration,
        p99: SimDuration,
        at: PathRef,
    ) -> LatencyDistribution {
        /// The 99th percentile of the standard normal distribution.
        const DEVIATIONS: f64 = 2.326_347_874_040_841;
        let median = self.span(median, &at.key("median"));
        let p99 = self.span(p99, &at.key("p99"));
        if p99 == median {
            return LatencyDistribution::Fixed(median);
        }
        let sigma = libm::log(p99.as_nanos_f64() / median.as_nanos_f64()) / DEVIATIONS;
        if (0.0..=MAX_SIGMA).contains(&sigma) {
            return LatencyDistribution::Lognormal { median, sigma };
        }
        let (key, message) = if p99 < median {
            (
                "p99",
                format!("a p99 of {p99} is less than the median of {median}"),
            )
        } else {
            (
                "median",
                format!("a median of {median} is too small for a p99 of {p99}"),
            )
        };
        self.add_error(
            &at.key(key),
            message,
            "write, for example, `{median: 20ms, p99: 2s}`",
        );
        NO_DELAY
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
                format!("the weights add up to {percent}"),
                "they must add up to 100%",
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
                    self.add_error(
                        &at.key("at"),
                        message,
                        "quantiles must be in ascending order",
                    );
                } else if span < *last {
                    let message = format!("{span} at {share} is less than {last} at {last_share}");
                    self.add_error(
                        &at.key("is"),
                        message,
                        "a higher quantile cannot have a shorter delay",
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

    /// Returns the points of a distribution with their indices. Reports an error if there are none
    /// or too many.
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

fn delivery_order(may_overtake: bool) -> DeliveryOrder {
    if may_overtake {
        DeliveryOrder::Unordered
    } else {
        DeliveryOrder::Fifo
    }
}
