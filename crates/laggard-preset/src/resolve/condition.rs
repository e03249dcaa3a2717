//! Conditions of a preset as [`Condition`]s, which `check` judges.

use laggard_sim::{
    ClientId, KeyId, Probability, SimDuration,
    action::{
        Condition, CountRange, ExpectedOutcome, OperationCondition, OperationKind, ReadCondition,
        ReplicaCondition,
    },
    data::Value,
};

use super::PresetResolver;
use crate::{
    document::PathRef,
    file::{
        Bounds, ConditionConfig, ConditionFields, ConvergenceState, ExactOrBounds,
        ExpectedSiblings, ExpectedStaleness, ExpectedValues, Literal, TimeToConsistency,
    },
};

impl PresetResolver<'_> {
    pub(super) fn condition(&mut self, condition: &ConditionConfig, at: PathRef) -> Condition {
        match condition {
            ConditionConfig::State(ConvergenceState::Settled) => Condition::Settled,
            ConditionConfig::State(ConvergenceState::Converged) => {
                Condition::Converged { within: None }
            }
            ConditionConfig::State(ConvergenceState::Diverged) => Condition::Diverged,
            ConditionConfig::Test(test) => self.test(test, at),
        }
    }

    fn test(&mut self, test: &ConditionFields, at: PathRef) -> Condition {
        match test {
            ConditionFields {
                converged: Some(converged),
                ..
            } => {
                let within = converged
                    .within
                    .map(|it| self.span(it, &at.key("converged").key("within")));
                Condition::Converged { within }
            }
            ConditionFields {
                replica: Some(name),
                ..
            } => self.replica_condition(name, test, at),
            ConditionFields {
                primary: Some(name),
                ..
            } => {
                self.require_primary(&at.key("primary"));
                Condition::Primary(self.node(name, &at.key("primary")))
            }
            ConditionFields {
                outcome: Some(_), ..
            }
            | ConditionFields { took: Some(_), .. } => self.last_operation(test, at),
            ConditionFields { read: Some(_), .. } => self.last_read(test, at),
            ConditionFields {
                history: Some(model),
                ..
            } => Condition::History(*model),
            ConditionFields {
                upholds: Some(guarantee),
                ..
            } => Condition::Upholds {
                guarantee: *guarantee,
                client: self.session_client(test, at),
            },
            ConditionFields {
                violated: Some(guarantee),
                ..
            } => Condition::Violated {
                guarantee: *guarantee,
                client: self.session_client(test, at),
            },
            ConditionFields { all: Some(all), .. } => {
                Condition::All(self.conditions(all, &at.key("all")))
            }
            ConditionFields { any: Some(any), .. } => {
                Condition::Any(self.conditions(any, &at.key("any")))
            }
            ConditionFields {
                not: Some(inner), ..
            } => not(self.condition(inner, &at.key("not"))),
            _ => self.metric_condition(test, at),
        }
    }

    fn conditions(&mut self, parts: &[ConditionConfig], at: PathRef) -> Vec<Condition> {
        if parts.is_empty() {
            self.add_error(
                at,
                "this list of conditions is empty",
                "give at least one condition",
            );
        }
        parts
            .iter()
            .enumerate()
            .map(|(index, part)| self.condition(part, &at.index(index)))
            .collect()
    }

    fn session_client(&mut self, test: &ConditionFields, at: PathRef) -> Option<ClientId> {
        test.by
            .as_deref()
            .map(|name| self.client(name, &at.key("by")))
    }

    fn replica_condition(&mut self, name: &str, test: &ConditionFields, at: PathRef) -> Condition {
        let node = self.node(name, &at.key("replica"));
        let key = test
            .key
            .as_ref()
            .map_or(KeyId(0), |key| self.key(key, &at.key("key")));
        let replica = |expected| Condition::Replica {
            node,
            key,
            expected,
        };
        match test {
            ConditionFields {
                holds: Some(holds), ..
            } => {
                let mut values = self.expected_values(holds, &at.key("holds"));
                replica(match values.len() {
                    1 => ReplicaCondition::Holds(values.remove(0)),
                    _ => ReplicaCondition::Siblings(values),
                })
            }
            ConditionFields {
                lacks: Some(lacks), ..
            } => {
                let values = self.expected_values(lacks, &at.key("lacks"));
                if values.is_empty() {
                    return not(replica(ReplicaCondition::Siblings(Vec::new())));
                }
                all_of(
                    values
                        .into_iter()
                        .map(|value| replica(ReplicaCondition::Lacks(value))),
                )
            }
            ConditionFields {
                siblings: Some(ExpectedSiblings::Count(limit)),
                ..
            } => replica(ReplicaCondition::SiblingCount(
                self.count_range(limit, &at.key("siblings")),
            )),
            ConditionFields {
                siblings: Some(ExpectedSiblings::These(values)),
                ..
            } => replica(ReplicaCondition::Siblings(
                self.values(values, &at.key("siblings")),
            )),
            _ => replica(ReplicaCondition::Siblings(Vec::new())),
        }
    }

    fn last_read(&mut self, test: &ConditionFields, at: PathRef) -> Condition {
        Condition::LastRead(match (&test.returns, &test.stale) {
            (Some(returns), _) => {
                ReadCondition::Returns(self.expected_values(returns, &at.key("returns")))
            }
            (None, Some(ExpectedStaleness::Is(true))) => {
                ReadCondition::Stale(CountRange::at_least(1))
            }
            (None, None | Some(ExpectedStaleness::Is(false))) => {
                ReadCondition::Stale(CountRange::ZERO)
            }
            (None, Some(ExpectedStaleness::By(by))) => {
                let at = at.key("stale");
                ReadCondition::Stale(self.count_range(&by.versions, &at.key("versions")))
            }
        })
    }

    fn last_operation(&mut self, test: &ConditionFields, at: PathRef) -> Condition {
        let kind = if test.write.is_some() {
            OperationKind::Write
        } else {
            OperationKind::Read
        };
        let client = self.session_client(test, at);
        let condition = |expected| Condition::LastOperation {
            kind,
            client,
            expected,
        };
        if let Some(limit) = &test.took {
            let reached = |span| condition(OperationCondition::TookAtLeast(span));
            return self.at_least_condition(limit, &at.key("took"), Self::span, reached, next_span);
        }
        let outcome = test.outcome.unwrap_or(ExpectedOutcome::Ok);
        if (kind, outcome) == (OperationKind::Write, ExpectedOutcome::Stale) {
            let help = "a write ends as `ok` or as `error`";
            self.add_error(&at.key("outcome"), "only a read can be stale", help);
        }
        condition(OperationCondition::Outcome(outcome))
    }

    /// The values that a read gives or a replica holds.
    pub(super) fn expected_values(&mut self, outcome: &ExpectedValues, at: PathRef) -> Vec<Value> {
        match outcome {
            ExpectedValues::Nothing => Vec::new(),
            ExpectedValues::Value(value) => vec![self.value(value, at)],
            ExpectedValues::Several(values) => self.values(values, at),
        }
    }

    fn values(&mut self, values: &[Literal], at: PathRef) -> Vec<Value> {
        values
            .iter()
            .enumerate()
            .map(|(index, value)| self.value(value, &at.index(index)))
            .collect()
    }

    fn metric_condition(&mut self, test: &ConditionFields, at: PathRef) -> Condition {
        type CountCondition = fn(CountRange) -> Condition;
        let counts: [(_, _, CountCondition); 5] = [
            ("in_flight", &test.in_flight, Condition::InFlight),
            ("stale_reads", &test.stale_reads, Condition::StaleReads),
            ("lost_writes", &test.lost_writes, Condition::LostWrites),
            ("refused", &test.refused, Condition::Refused),
            ("timed_out", &test.timed_out, Condition::TimedOut),
        ];
        for (key, limit, condition) in counts {
            if let Some(limit) = limit {
                return condition(self.count_range(limit, &at.key(key)));
            }
        }
        if let Some(limit) = &test.available {
            let next = |share: Probability| Probability::new(share.per_million() + 1);
            let at = at.key("available");
            self.at_least_condition(limit, &at, |_, share, _| share, Condition::Available, next)
        } else if let Some(limit) = &test.elapsed {
            self.at_least_condition(
                limit,
                &at.key("elapsed"),
                Self::span,
                Condition::Elapsed,
                next_span,
            )
        } else if let Some(times) = &test.time_to_consistency {
            self.time_to_consistency(times, &at.key("time_to_consistency"))
        } else {
            Condition::Settled
        }
    }

    /// A condition on a quantity. A bare quantity is the minimum. The grammar has no maximum: "at most q" is written as
    /// "not at least the `next` quantity after q".
    fn at_least_condition<T: Copy + Ord>(
        &mut self,
        limit: &ExactOrBounds<T>,
        at: PathRef,
        read: fn(&mut Self, T, PathRef) -> T,
        reached: impl Fn(T) -> Condition + Copy,
        next: fn(T) -> Option<T>,
    ) -> Condition {
        match limit {
            ExactOrBounds::Exactly(least) => reached(read(self, *least, at)),
            ExactOrBounds::Within(bounds) => {
                let (at_least, at_most) = self.bounds(bounds, at, read);
                all_of(
                    at_least
                        .map(reached)
                        .into_iter()
                        .chain(at_most.and_then(next).map(reached).map(not)),
                )
            }
        }
    }

    fn count_range(&mut self, limit: &ExactOrBounds<u64>, at: PathRef) -> CountRange {
        match limit {
            ExactOrBounds::Exactly(count) => CountRange::exactly(*count),
            ExactOrBounds::Within(bounds) => {
                let (at_least, at_most) = self.bounds(bounds, at, |_, count, _| count);
                CountRange {
                    at_least: at_least.unwrap_or(0),
                    at_most: at_most.unwrap_or(u64::MAX),
                }
            }
        }
    }

    /// Bounds on a quantity: at least, at most.
    fn bounds<T: Copy + Ord>(
        &mut self,
        bounds: &Bounds<T>,
        at: PathRef,
        read: fn(&mut Self, T, PathRef) -> T,
    ) -> (Option<T>, Option<T>) {
        let at_least = bounds
            .at_least
            .map(|bound| read(self, bound, &at.key("at_least")));
        let at_most = bounds
            .at_most
            .map(|bound| read(self, bound, &at.key("at_most")));
        if at_least
            .zip(at_most)
            .is_some_and(|(least, most)| least > most)
        {
            self.add_error(
                at,
                "nothing is within these bounds",
                "`at_least` must not exceed `at_most`",
            );
        }
        (at_least, at_most)
    }

    fn time_to_consistency(&mut self, times: &TimeToConsistency, at: PathRef) -> Condition {
        let TimeToConsistency {
            p50,
            p95,
            p99,
            p999,
            max,
        } = times;
        let all = [
            ("p50", p50, 500_000),
            ("p95", p95, 950_000),
            ("p99", p99, 990_000),
            ("p999", p999, 999_000),
        ];
        let mut parts: Vec<Condition> = Vec::new();
        for (name, limit, parts_per_million) in all.into_iter().chain([("max", max, 1_000_000)]) {
            let Some(limit) = limit else { continue };
            let at = at.key(name);
            let quantile = Probability::new(parts_per_million).unwrap_or(Probability::ALWAYS);
            let within = |at_most| Condition::TimeToConsistency { quantile, at_most };
            parts.push(match limit {
                ExactOrBounds::Exactly(span) => within(self.span(*span, &at)),
                ExactOrBounds::Within(bounds) => {
                    let (at_least, at_most) = self.bounds(bounds, &at, Self::span);
                    let below = at_least
                        .filter(|least| least.0 > 0)
                        .map(|least| SimDuration(least.0 - 1));
                    all_of(
                        at_most
                            .map(within)
                            .into_iter()
                            .chain(below.map(within).map(not)),
                    )
                }
            });
        }
        all_of(parts)
    }
}

fn next_span(span: SimDuration) -> Option<SimDuration> {
    span.0.checked_add(1).map(SimDuration)
}

fn not(condition: Condition) -> Condition {
    Condition::Not(Box::new(condition))
}

/// A list of one is that one.
fn all_of(parts: impl IntoIterator<Item = Condition>) -> Condition {
    let mut parts = Vec::from_iter(parts);
    if parts.len() == 1 {
        parts.remove(0)
    } else {
        Condition::All(parts)
    }
}
