//! Judges conditions over a simulation, its ledger and the history of its clients.

use std::{fmt, sync::Arc};

use laggard_sim::{
    CacheId, ClientId, KeyId, NodeId, Probability, RunPosition, SharedSort, SimDuration,
    Simulation,
    action::{
        Condition, CountRange, ExpectedOutcome, HistoryModel, OperationCondition, OperationKind,
        ReadCondition, ReplicaCondition,
    },
    data::{KeyState, Value, Version},
};

use super::{
    AnomalyKind::{CountedTwice, LostUpdate},
    Availability, ConsistencyChecker, Evidence, Ledger, Verdict, VerdictSubject,
    run_history::RunHistory,
    summary::convergence_blocker,
};

/// Judges conditions at one instant of a run.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ConditionJudge<'a> {
    simulation: &'a Simulation,
    ledger: &'a Ledger,
    history: &'a RunHistory,
    /// False if the caller needs only the verdict. The evidence may then be left empty.
    needs_evidence: bool,
}

impl<'a> ConditionJudge<'a> {
    pub(crate) fn new(
        simulation: &'a Simulation,
        ledger: &'a Ledger,
        history: &'a RunHistory,
    ) -> Self {
        Self {
            simulation,
            ledger,
            history,
            needs_evidence: true,
        }
    }

    fn without_evidence(&self) -> Self {
        Self {
            needs_evidence: false,
            ..*self
        }
    }

    /// Creates a verdict. `violation` is `None` if the condition holds, and otherwise formats the
    /// evidence.
    fn verdict(&self, violation: Option<&dyn Fn() -> String>, at: RunPosition) -> Verdict {
        match violation {
            Some(_) if !self.needs_evidence => Verdict::violated(Vec::new()),
            _ => Verdict::from_evidence(violation.map(|text| text()), at),
        }
    }

    /// True if `condition` holds. Quicker than [`Self::judge`] for conditions that scripts wait for.
    pub(crate) fn meets(&self, condition: &Condition) -> bool {
        match condition {
            Condition::Settled => self.simulation.settled(),
            Condition::Converged { within: None } => self.simulation.converged(),
            Condition::Diverged => !self.simulation.converged(),
            _ => self.without_evidence().judge(condition).holds(),
        }
    }

    /// Judges `condition` at the present instant.
    pub(crate) fn judge(&self, condition: &Condition) -> Verdict {
        let at = self.simulation.position();
        let claim = |holds: bool, text: fmt::Arguments<'_>| {
            self.verdict((!holds).then_some(&|| text.to_string()), at)
        };
        let count = |what: &str, wanted: &CountRange, got: u64| {
            claim(
                wanted.contains(got),
                format_args!("{what}: {got}, expected {wanted}"),
            )
        };
        let logged = |kind| self.ledger.anomalies().count_of(kind);
        match condition {
            Condition::Settled => claim(
                self.simulation.settled(),
                format_args!("a message that changes data is still in flight"),
            ),
            Condition::Converged { within } => self.judge_converged(*within),
            Condition::Diverged => claim(
                !self.simulation.converged(),
                format_args!("all replicas hold the same"),
            ),
            Condition::Replica {
                node,
                key,
                expected,
            } => self.judge_replica(*node, *key, expected),
            Condition::Cached {
                cache,
                key,
                expected,
            } => self.judge_cached(*cache, *key, expected),
            Condition::Primary(node) => self.judge_primary(*node),
            Condition::LastRead(read) => self.judge_read(read),
            Condition::LastOperation {
                kind,
                client,
                expected,
            } => self.judge_operation(*kind, *client, *expected),
            Condition::History { model, keys } => self.judge_history(*model, keys.as_deref()),
            Condition::InFlight(wanted) => count(
                "messages in flight",
                wanted,
                self.simulation.messages().count() as u64,
            ),
            Condition::MessageRate(wanted) => self.judge_message_rate(*wanted),
            Condition::StaleReads(wanted) => {
                count("stale reads", wanted, self.ledger.tally.stale_reads)
            }
            Condition::LostWrites(wanted) => count(
                "lost writes",
                wanted,
                self.ledger.lost_writes(self.simulation),
            ),
            Condition::Refused(wanted) => {
                count("refused operations", wanted, self.ledger.tally.refused)
            }
            Condition::TimedOut(wanted) => {
                count("unknown outcomes", wanted, self.ledger.tally.timed_out)
            }
            Condition::CountedTwice(wanted) => {
                count("updates counted twice", wanted, logged(CountedTwice))
            }
            Condition::LostUpdates(wanted) => count("lost updates", wanted, logged(LostUpdate)),
            Condition::OutdatedCacheEntries(wanted) => {
                let entries = self.ledger.outdated_cache_entries(self.simulation);
                count("outdated cache entries", wanted, entries.len() as u64)
            }
            Condition::Upholds { guarantee, client } => self.ledger.guarantee(*guarantee, *client),
            Condition::Violated { guarantee, client } => {
                match self.ledger.guarantee(*guarantee, *client) {
                    Verdict::Violated(_) => Verdict::Holds,
                    Verdict::Holds => claim(false, format_args!("{} was upheld", guarantee.name())),
                    unknown @ Verdict::Unknown(_) => unknown,
                }
            }
            Condition::Available(share) => self.judge_availability(*share, at),
            Condition::TimeToConsistency { quantile, at_most } => {
                self.judge_time_to_consistency(*quantile, *at_most)
            }
            Condition::Elapsed(span) => claim(
                at.time.as_nanos() >= span.as_nanos(),
                format_args!(
                    "{} have passed, expected {span}",
                    SimDuration(at.time.as_nanos())
                ),
            ),
            Condition::All(parts) => self.judge_all(parts),
            Condition::Any(parts) => self.judge_any(parts),
            Condition::Not(inner) => match self.without_evidence().judge(inner) {
                Verdict::Holds => claim(
                    false,
                    format_args!("the opposite of what was expected holds"),
                ),
                Verdict::Violated(_) => Verdict::Holds,
                unknown @ Verdict::Unknown(_) => unknown,
            },
        }
    }

    /// See [`Timeline::observation`](crate::Timeline::observation).
    pub(crate) fn observation(&self, condition: &Condition) -> Option<String> {
        Some(match condition {
            Condition::Replica { node, key, .. }
                if node.index() < self.simulation.replicas().len() =>
            {
                self.replica_text(*node, *key)
            }
            Condition::Cached { cache, key, .. } => self.cache_text(*cache, *key),
            Condition::LastRead(ReadCondition::Returns(_)) => {
                last_read_text(&self.ledger.last_read.as_ref()?.found)
            }
            Condition::Available(_) => self.availability_text(),
            _ => return None,
        })
    }

    fn replica_text(&self, node: NodeId, key: KeyId) -> String {
        let names = self.simulation.names();
        let found = format_versions(self.simulation.held(node, key).all_versions());
        format!("{} holds {} = {found}", names.node(node), names.key(key))
    }

    fn cache_text(&self, cache: CacheId, key: KeyId) -> String {
        let held = self
            .simulation
            .cached(cache, key)
            .cloned()
            .unwrap_or_default();
        let found = format_versions(held.all_versions());
        let names = self.simulation.names();
        format!("{} holds {} = {found}", names.cache(cache), names.key(key))
    }

    fn availability_text(&self) -> String {
        let Availability { answered, ended } = self.ledger.availability();
        format!("{answered} of {ended} operations were answered")
    }

    fn judge_replica(&self, node: NodeId, key: KeyId, expected: &ReplicaCondition) -> Verdict {
        if node.index() >= self.simulation.replicas().len() {
            return Verdict::Unknown("that replica has not been added yet".into());
        }
        let held = self.simulation.held(node, key);
        let mismatch = || {
            let mut actual = self.replica_text(node, key);
            if let ReplicaCondition::Vector(counts) = expected {
                actual = format!(
                    "{actual} with {}",
                    format_vector(&vector_counts(held, counts.len(), self.simulation))
                );
            }
            format!("{actual}, expected {}", format_expected(expected))
        };
        self.verdict(
            (!satisfies(held, expected, self.simulation)).then_some(&mismatch),
            self.simulation.position(),
        )
    }

    fn judge_cached(&self, cache: CacheId, key: KeyId, expected: &ReplicaCondition) -> Verdict {
        let held = self
            .simulation
            .cached(cache, key)
            .cloned()
            .unwrap_or_default();
        let mismatch = || {
            format!(
                "{}, expected {}",
                self.cache_text(cache, key),
                format_expected(expected)
            )
        };
        self.verdict(
            (!satisfies(&held, expected, self.simulation)).then_some(&mismatch),
            self.simulation.position(),
        )
    }

    fn judge_primary(&self, node: NodeId) -> Verdict {
        let is_other = self.simulation.primaries().all(|primary| primary != node);
        let mismatch = || {
            format!(
                "{} does not act as the primary",
                self.simulation.names().node(node)
            )
        };
        self.verdict(is_other.then_some(&mismatch), self.simulation.position())
    }

    /// The first second counts in full, so that the first message has a finite rate.
    fn judge_message_rate(&self, wanted: CountRange) -> Verdict {
        let at = self.simulation.position();
        let second = u128::from(SimDuration::secs(1).as_nanos());
        let elapsed = u128::from(at.time.as_nanos()).max(second);
        let replicas = self.simulation.replicas().len() as u128;
        let rate = (u128::from(self.ledger.tally.sent) * second).div_ceil(elapsed * replicas);
        let rate = u64::try_from(rate).unwrap_or(u64::MAX);
        let mismatch = || format!("messages per replica and second: {rate}, expected {wanted}");
        self.verdict((!wanted.contains(rate)).then_some(&mismatch), at)
    }

    fn judge_availability(&self, share: Probability, at: RunPosition) -> Verdict {
        let Availability { answered, ended } = self.ledger.availability();
        if ended == 0 {
            return Verdict::Unknown("no operation has finished".into());
        }
        let is_enough =
            u128::from(answered) * 1_000_000 >= u128::from(ended) * u128::from(share.per_million());
        let few = || format!("{}, expected at least {share}", self.availability_text());
        self.verdict((!is_enough).then_some(&few), at)
    }

    fn judge_time_to_consistency(&self, quantile: Probability, at_most: SimDuration) -> Verdict {
        let writes = self.ledger.time_to_consistency(self.simulation);
        let Some(least) = writes.least_quantile(quantile) else {
            return Verdict::Unknown("no write has reached every replica".into());
        };
        let greatest = writes.greatest_quantile(quantile);
        if greatest.is_some_and(|time| time <= at_most) {
            return Verdict::Holds;
        }
        if least <= at_most {
            return Verdict::Unknown("an open write may still reach every replica in time".into());
        }
        let so_far = if greatest == Some(least) {
            ""
        } else {
            " so far"
        };
        let late = || {
            format!(
                "time to consistency at {quantile}: {least}{so_far}, expected at most {at_most}"
            )
        };
        self.verdict(Some(&late), self.simulation.position())
    }

    fn judge_converged(&self, within: Option<SimDuration>) -> Verdict {
        let at = self.simulation.position();
        if !self.simulation.converged() {
            let text = "the replicas do not all hold the same data";
            return match convergence_blocker(self.simulation) {
                Some(end) => Verdict::Unknown(format!("{text}: open until {end}")),
                None => Verdict::from_evidence(Some(text.into()), at),
            };
        }
        let (Some(within), Some(since)) = (within, self.ledger.converged_since) else {
            return Verdict::Holds;
        };
        let took = since.since(self.ledger.disturbed);
        let late = || format!("converged after {took}, expected within {within}");
        self.verdict((took > within).then_some(&late), at)
    }

    fn judge_read(&self, condition: &ReadCondition) -> Verdict {
        let Some(read) = &self.ledger.last_read else {
            return Verdict::Unknown("nothing has been read".into());
        };
        // The ledger keeps the last read that returned something, and a later one may have failed.
        let later = (self.history.operations.iter().rev()).take_while(|later| later.op > read.op);
        if let Some(end) = later
            .filter(|it| it.act.is_read())
            .find_map(|it| it.returned)
            && end.position > read.position
        {
            return self.verdict(Some(&|| "the last read failed".to_owned()), end.position);
        }
        match condition {
            ReadCondition::Returns(values) => {
                let mismatch = || {
                    let wanted = list_values(values.iter());
                    format!("{}, expected {wanted}", last_read_text(&read.found))
                };
                self.verdict(
                    (!same_values(read.found.versions(), values)).then_some(&mismatch),
                    read.position,
                )
            }
            ReadCondition::Stale(wanted) => {
                let behind = read
                    .staleness
                    .as_ref()
                    .map_or(0, |staleness| staleness.versions);
                let at = self.simulation.position();
                let mismatch = || {
                    format!(
                        "versions by which the last read was behind: {behind}, expected {wanted}"
                    )
                };
                self.verdict((!wanted.contains(behind)).then_some(&mismatch), at)
            }
        }
    }

    fn judge_operation(
        &self,
        kind: OperationKind,
        client: Option<ClientId>,
        expected: OperationCondition,
    ) -> Verdict {
        let matching = self.history.operations.iter().filter(|operation| {
            operation.act.kind() == kind && client.is_none_or(|by| by == operation.client)
        });
        let finished = matching.filter_map(|operation| {
            Some((operation, operation.returned?, operation.answer.as_ref()?))
        });
        let Some((operation, returned, answer)) = finished.max_by_key(|(_, returned, _)| *returned)
        else {
            let why = "no such operation has finished; put the claim on a later step, such as `- pause: 3s`";
            return Verdict::Unknown(why.into());
        };
        let took = returned.time().since(operation.invoked.time());
        let outcome = match (answer.is_ok(), &operation.staleness) {
            (false, _) => ExpectedOutcome::Error,
            (true, Some(_)) => ExpectedOutcome::Stale,
            (true, None) => ExpectedOutcome::Ok,
        };
        let holds = match expected {
            OperationCondition::Outcome(ExpectedOutcome::Ok) => answer.is_ok(),
            OperationCondition::Outcome(wanted) => outcome == wanted,
            OperationCondition::TookAtLeast(span) => took >= span,
        };
        let mismatch = || {
            let ending = match outcome {
                ExpectedOutcome::Ok => "was OK",
                ExpectedOutcome::Stale => "was stale",
                ExpectedOutcome::Error => "failed",
            };
            format!("the last {} took {took} and {ending}", operation.act.verb())
        };
        self.verdict((!holds).then_some(&mismatch), returned.position)
    }

    fn judge_history(&self, model: HistoryModel, keys: Option<&[KeyId]>) -> Verdict {
        let subject = VerdictSubject::from(model);
        if keys.is_some() && self.history.operations.forgotten() > 0 {
            return Verdict::Unknown("the oldest operations are no longer recorded".into());
        }
        let of_keys = keys.map(|keys| self.history.restricted_to(keys));
        let history = of_keys.as_ref().unwrap_or(self.history);
        if subject == VerdictSubject::Linearizable
            && ConsistencyChecker::is_linearizable_by_keys(history, self.simulation)
        {
            return Verdict::Holds;
        }
        let verdicts =
            ConsistencyChecker::default().verdicts(history, 0, self.ledger, self.simulation);
        let judged = verdicts
            .into_iter()
            .find(|judged| judged.subject == subject);
        judged.map_or_else(
            || Verdict::Unknown("nothing has been read".into()),
            |judged| judged.verdict,
        )
    }

    /// Judges an `all` condition. It is violated if any part is violated, and its evidence covers
    /// all violated parts.
    fn judge_all(&self, parts: &[Condition]) -> Verdict {
        let parts = self.judge_parts(parts);
        match (parts.evidence, parts.unknown) {
            (Some(evidence), _) => Verdict::violated(evidence),
            (None, Some(why)) => Verdict::Unknown(why),
            (None, None) => Verdict::Holds,
        }
    }

    fn judge_any(&self, parts: &[Condition]) -> Verdict {
        let parts = self.judge_parts(parts);
        if parts.any_holds {
            Verdict::Holds
        } else if let Some(why) = parts.unknown {
            Verdict::Unknown(why)
        } else {
            Verdict::violated(parts.evidence.unwrap_or_default())
        }
    }

    fn judge_parts(&self, parts: &[Condition]) -> PartVerdicts {
        let mut verdicts = PartVerdicts::default();
        for part in parts {
            match self.judge(part) {
                Verdict::Holds => verdicts.any_holds = true,
                Verdict::Violated(more) => verdicts
                    .evidence
                    .get_or_insert_default()
                    .extend_from_slice(&more),
                Verdict::Unknown(why) => {
                    verdicts.unknown.get_or_insert(why);
                }
            }
        }
        verdicts
    }
}

/// The verdicts on the parts of an `all` or an `any`.
#[derive(Default)]
struct PartVerdicts {
    any_holds: bool,
    /// The evidence against the violated parts, or `None` if no part is violated.
    evidence: Option<Vec<Evidence>>,
    /// The reason why the first part with an unknown verdict is unknown.
    unknown: Option<String>,
}

fn satisfies(held: &KeyState, condition: &ReplicaCondition, simulation: &Simulation) -> bool {
    match condition {
        ReplicaCondition::Holds(value) if held.as_crdt().is_some() => {
            same_values(held.versions(), std::slice::from_ref(value))
        }
        ReplicaCondition::Holds(value) => matches!(held.versions(), [one] if one.value == *value),
        ReplicaCondition::Lacks(value) => {
            let has = |held: &Value| held == value || held.elements().any(|it| it == value);
            !held
                .all_versions()
                .iter()
                .any(|version| has(&version.value))
        }
        ReplicaCondition::Siblings(values) => same_values(held.all_versions(), values),
        ReplicaCondition::Vector(counts) => {
            vector_counts(held, counts.len(), simulation) == *counts
        }
        ReplicaCondition::SiblingCount(wanted) => wanted.contains(
            held.all_versions()
                .iter()
                .filter(|v| !v.value.is_tombstone())
                .count() as u64,
        ),
    }
}

/// True if the versions have exactly these values, in any order. A set counts as its elements, a tombstone as nothing.
fn same_values(versions: &[Arc<Version>], values: &[Value]) -> bool {
    if matches!((versions, values), ([version], [value]) if version.value == *value) {
        return true;
    }
    sorted_elements(versions.iter().map(|version| &version.value)) == sorted_elements(values.iter())
}

/// Returns the elements of all values as texts, in order.
fn sorted_elements<'a>(values: impl Iterator<Item = &'a Value>) -> Vec<String> {
    let mut texts: Vec<String> = values
        .flat_map(Value::elements)
        .map(ToString::to_string)
        .collect();
    texts.shared_sort();
    texts
}

fn last_read_text(found: &KeyState) -> String {
    format!(
        "the last read returned {}",
        format_versions(found.versions())
    )
}

fn format_versions(versions: &[Arc<Version>]) -> String {
    list_values(versions.iter().map(|version| &version.value))
}

/// Lists values as `a and b`, or returns `nothing` if there are no values.
fn list_values<'a>(values: impl Iterator<Item = &'a Value>) -> String {
    let values: Vec<String> = values.map(ToString::to_string).collect();
    if values.is_empty() {
        "nothing".into()
    } else {
        values.join(" and ")
    }
}

/// Returns the version vector of `held`, with at least `length` counts. Each replica has one
/// count for its first epoch, and the counts of later epochs follow in the same order.
fn vector_counts(held: &KeyState, length: usize, simulation: &Simulation) -> Vec<u32> {
    let actors = simulation.names().actors();
    let mut counts = vec![0; length];
    for (actor, count) in held.history().entries() {
        let replica = actors.replica_of(actor);
        let index = usize::from(replica.epoch) * simulation.replicas().len() + replica.node.index();
        counts.resize(counts.len().max(index + 1), 0);
        counts[index] = count;
    }
    counts
}

fn format_vector(counts: &[u32]) -> String {
    format!("the vector [{}]", laggard_support::text::join(counts, " "))
}

fn format_expected(condition: &ReplicaCondition) -> String {
    match condition {
        ReplicaCondition::Holds(value) => value.to_string(),
        ReplicaCondition::Lacks(value) => format!("anything but {value}"),
        ReplicaCondition::Siblings(values) => list_values(values.iter()),
        ReplicaCondition::SiblingCount(wanted) => format!("{wanted} values"),
        ReplicaCondition::Vector(counts) => format_vector(counts),
    }
}
