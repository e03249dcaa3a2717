//! The verdicts on a run at the present instant. Each property holds, is violated, or was never
//! tested.

use std::{fmt::Write as _, sync::Arc};

use laggard_history::models::ConsistencyModel;
use laggard_sim::{
    ClientId, ConvergenceBlocker, KeyId, NodeId, OperationId, RunPosition, SharedSort, Simulation,
    action::{HistoryModel, SessionGuarantee},
};
use laggard_support::text::pluralize;
use strum::VariantArray;

use super::{
    Anomaly, AnomalyKind, Availability, EvidenceList, GuaranteeCounts, Ledger, Verdict,
    WriteOutcome,
};
use crate::check::sentence::sentence;

/// The property that a verdict is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VerdictSubject {
    /// A session guarantee, for all clients.
    Guarantee(SessionGuarantee),
    /// A model of all keys together.
    Model(ConsistencyModel),
    /// Linearizability. It is checked for each key, which implies it for all keys together.
    Linearizable,
    /// Whether any read missed an acknowledged write.
    StaleReads,
    /// The smallest k with which a key is k-atomic.
    Atomicity(KeyId),
    /// Whether any acknowledged write was lost.
    LostWrites,
    /// Whether a client has overwritten a write that its read had not returned.
    LostUpdates,
    /// The outcomes of all acknowledged writes.
    WriteOutcomes,
    /// Whether two primaries accepted writes at the same time.
    SplitBrain,
    /// Whether a counter has counted a repeated update twice.
    DoubleCounts,
    /// Whether all replicas agree.
    Convergence,
    /// Whether every operation was answered without error.
    Availability,
}

impl From<HistoryModel> for VerdictSubject {
    fn from(model: HistoryModel) -> Self {
        match model {
            HistoryModel::Linearizable => Self::Linearizable,
            HistoryModel::Sequential => Self::Model(ConsistencyModel::Sequential),
            HistoryModel::Causal => Self::Model(ConsistencyModel::Causal),
            HistoryModel::Pram => Self::Model(ConsistencyModel::Pram),
        }
    }
}

impl VerdictSubject {
    /// Returns the display name of the property. `keys` are the names of the run's keys.
    pub fn name(self, keys: &[Arc<str>]) -> String {
        match self {
            Self::Guarantee(guarantee) => guarantee.name().replace('_', " "),
            Self::Model(model) => sentence!("{} (all keys together)", model.name()),
            Self::Linearizable => "linearizable (each key)".into(),
            Self::StaleReads => "stale reads".into(),
            Self::Atomicity(key) => format!(
                "k-atomicity of {}",
                keys.get(key.index()).map_or("?", |name| name)
            ),
            Self::LostWrites => "lost writes".into(),
            Self::LostUpdates => "lost updates".into(),
            Self::WriteOutcomes => "acknowledged writes".into(),
            Self::SplitBrain => "split brain".into(),
            Self::DoubleCounts => "double counts".into(),
            Self::Convergence => "convergence".into(),
            Self::Availability => "availability".into(),
        }
    }
}

/// One verdict, in words.
#[derive(Debug, Clone)]
pub struct PropertyVerdict {
    /// The property.
    pub subject: VerdictSubject,
    /// Whether it holds, with the evidence if it does not.
    pub verdict: Verdict,
    /// A one-line summary, such as `1 of 2 acknowledged writes is lost`.
    pub says: String,
    /// The first anomaly that shows it.
    pub first_anomaly: Option<Arc<Anomaly>>,
    /// The position and the replica to look at, if no anomaly was logged there.
    pub location: Option<VerdictLocation>,
    /// A small set of operations that violates a consistency model. It is empty for other verdicts.
    pub witness: Vec<OperationId>,
}

/// The place in a run that shows a violation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VerdictLocation {
    /// The position at which the violation is complete.
    pub position: RunPosition,
    /// The replica to look at.
    pub node: NodeId,
}

impl PropertyVerdict {
    pub(super) fn new(subject: VerdictSubject, verdict: Verdict, says: String) -> Self {
        Self {
            subject,
            verdict,
            says,
            first_anomaly: None,
            location: None,
            witness: Vec::new(),
        }
    }

    pub(super) fn unknown(subject: VerdictSubject, why: String) -> Self {
        Self::new(subject, Verdict::Unknown(why.clone()), why)
    }

    /// Creates a violation whose only evidence is its summary.
    fn violated(subject: VerdictSubject, says: String, at: RunPosition) -> Self {
        Self::new(
            subject,
            Verdict::from_evidence(Some(says.clone()), at),
            says,
        )
    }
}

/// The result for one guarantee and one client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct GuaranteeTally {
    /// The guarantee.
    pub guarantee: SessionGuarantee,
    /// How often an operation could have violated it.
    pub checks: u64,
    /// How often it was violated.
    pub violations: u64,
}

/// The most keys that get a verdict on k-atomicity. The keys that need the largest k are chosen.
pub(super) const MAX_KEYS: usize = 4;
const NO_WRITE: &str = "no write was acknowledged";

impl Ledger {
    /// Returns the counts of a client for each guarantee, in the order of
    /// [`SessionGuarantee::ALL`].
    pub fn guarantee_tallies(&self, client: ClientId) -> [GuaranteeTally; 4] {
        SessionGuarantee::ALL.map(|guarantee| {
            let GuaranteeCounts { checks, violations } = self.observed(client, guarantee);
            GuaranteeTally {
                guarantee,
                checks,
                violations,
            }
        })
    }

    /// Every verdict at the present instant.
    pub fn verdicts(&self, simulation: &Simulation) -> Vec<PropertyVerdict> {
        let mut all = Vec::with_capacity(10 + MAX_KEYS);
        all.extend(
            SessionGuarantee::ALL
                .iter()
                .map(|guarantee| self.guarantee_verdict(*guarantee, simulation)),
        );
        all.push(self.stale_reads_verdict());
        all.extend(self.atomicity_verdicts(simulation));
        all.push(self.lost_writes_verdict(simulation));
        all.extend(self.lost_updates_verdict());
        all.push(self.write_outcomes_verdict(simulation));
        if simulation.settings().protocol.can_split_brain() {
            all.push(self.split_brain_verdict());
        }
        if self.repeated_counts() > 0 {
            all.push(self.double_counts_verdict());
        }
        all.push(self.convergence_verdict(simulation));
        all.push(self.availability_verdict(simulation));
        all
    }

    fn first_anomaly(&self, kind: AnomalyKind) -> Option<Arc<Anomaly>> {
        self.anomalies()
            .of(kind)
            .map(|anomalies| Arc::clone(&anomalies.first))
    }

    fn guarantee_verdict(
        &self,
        guarantee: SessionGuarantee,
        simulation: &Simulation,
    ) -> PropertyVerdict {
        let clients = || (0..simulation.clients().len()).map(ClientId::at);
        let name = |client: ClientId| &*simulation.clients()[client.index()].name;
        let tests: u64 = clients()
            .map(|client| self.observed(client, guarantee).checks)
            .sum();
        let verdict = self.guarantee(guarantee, None);
        let says = match &verdict {
            Verdict::Holds => sentence!("held, tested {}", times(tests)),
            Verdict::Unknown(why) => why.replace('_', " "),
            Verdict::Violated(_) => {
                let broken = clients().filter_map(|client| {
                    let count = self.observed(client, guarantee).violations;
                    (count > 0).then(|| sentence!("{} {}", name(client), times(count)))
                });
                broken.collect::<Vec<_>>().join(", ")
            }
        };
        PropertyVerdict {
            first_anomaly: self.first_anomaly(AnomalyKind::Broken(guarantee)),
            ..PropertyVerdict::new(VerdictSubject::Guarantee(guarantee), verdict, says)
        }
    }

    fn stale_reads_verdict(&self) -> PropertyVerdict {
        let stale = self.tally.stale_reads;
        let reads = self.tally.reads;
        let first = self.first_anomaly(AnomalyKind::StaleRead);

        let says = if stale > 0 {
            let versions = pluralize(self.most_versions_behind, "version");
            let time = self.longest_time_behind;
            sentence!("{stale} of {reads} reads; at worst {versions} and {time} behind")
        } else {
            sentence!("none of {}", pluralize(reads, "read"))
        };
        let nothing = (reads == 0).then_some("nothing was read");
        judged(VerdictSubject::StaleReads, nothing, first, says)
    }

    fn atomicity_verdicts(&self, simulation: &Simulation) -> impl Iterator<Item = PropertyVerdict> {
        let keys = simulation.key_ids();
        let mut keys: Vec<KeyId> = keys.filter(|key| self.atomicity(*key).judged > 0).collect();
        keys.shared_sort_by_key(|key| (std::cmp::Reverse(self.atomicity(*key).k), *key));
        keys.truncate(MAX_KEYS);
        keys.into_iter().map(|key| self.atomicity_verdict(key))
    }

    fn atomicity_verdict(&self, key: KeyId) -> PropertyVerdict {
        let subject = VerdictSubject::Atomicity(key);
        let seen = self.atomicity(key);
        let skipped = skipped_text(seen.unjudged);
        if seen.k <= 1 {
            let reads = pluralize(seen.judged, "read");
            let says = sentence!("no read by itself needs more than k = 1, of {reads}{skipped}");
            return PropertyVerdict::new(subject, Verdict::Holds, says);
        }
        let k = seen.k;
        let at = seen.position.time;
        let writes = pluralize(seen.k - 1, "write");
        let says = sentence!(
            "k ≥ {k}: a read at {at} missed {writes} that began after the returned write was acknowledged, and ended before the read began{skipped}"
        );
        let first_anomaly = self.anomalies().first_in_step(seen.position.step, key);
        PropertyVerdict {
            first_anomaly,
            ..PropertyVerdict::violated(subject, says, seen.position)
        }
    }

    fn lost_writes_verdict(&self, simulation: &Simulation) -> PropertyVerdict {
        let lost = self.lost_writes(simulation);
        let writes = self.tally.writes + self.lost_initial_values();
        let acknowledged = pluralize(writes, "acknowledged write");
        // A write that was reported as lost can come back from a binary log.
        let first = if lost > 0 {
            self.first_anomaly(AnomalyKind::LostWrite)
        } else {
            None
        };
        let says = match lost {
            0 => sentence!("none of {acknowledged}, up to now"),
            1 => sentence!("1 of {acknowledged} is lost"),
            lost => sentence!("{lost} of {acknowledged} are lost"),
        };
        let nothing = (writes == 0).then_some(NO_WRITE);
        let unlogged = (lost > 0 && first.is_none()).then(|| says.clone());
        let mut judged = judged(VerdictSubject::LostWrites, nothing, first, says);
        if unlogged.is_some() {
            judged.verdict = Verdict::from_evidence(unlogged, simulation.position());
        }
        judged
    }

    /// Returns `None` until an update is lost, because most runs have no write that could lose one.
    fn lost_updates_verdict(&self) -> Option<PropertyVerdict> {
        let lost = self.anomalies().of(AnomalyKind::LostUpdate)?;
        let says = sentence!(
            "a client overwrote a write that its read had not returned, {}",
            times(lost.count)
        );
        let first = Some(Arc::clone(&lost.first));
        Some(judged(VerdictSubject::LostUpdates, None, first, says))
    }

    /// The number of acknowledged writes with each outcome.
    fn write_outcomes_verdict(&self, simulation: &Simulation) -> PropertyVerdict {
        let subject = VerdictSubject::WriteOutcomes;
        let counts = self.write_outcomes(simulation);
        if counts.total() == 0 {
            return judged(subject, Some(NO_WRITE), None, String::new());
        }
        let parts = WriteOutcome::VARIANTS
            .iter()
            .map(|&outcome| (counts.of(outcome), outcome.name()))
            .chain([(counts.unfollowed, "no longer followed")]);
        let mut says = sentence!("of {}", counts.total());
        let mut separator = ":";
        for (count, name) in parts.filter(|(count, _)| *count > 0) {
            _ = write!(
                says,
                "{} {count} {name}",
                std::mem::replace(&mut separator, ",")
            );
        }
        if counts.losses() == 0 {
            return judged(subject, None, None, says);
        }
        let first_anomaly = self.first_anomaly(AnomalyKind::LostWrite);
        PropertyVerdict {
            first_anomaly,
            ..PropertyVerdict::violated(subject, says, simulation.position())
        }
    }

    fn split_brain_verdict(&self) -> PropertyVerdict {
        let first = self.first_anomaly(AnomalyKind::SplitBrain);
        let says = match self.anomalies().of(AnomalyKind::SplitBrain) {
            Some(anomalies) => {
                sentence!(
                    "two members accepted writes as primary at once, {}",
                    times(anomalies.count)
                )
            }
            None => "no two members accepted writes as primary at once".into(),
        };
        let nothing = (self.tally.writes == 0).then_some(NO_WRITE);
        judged(VerdictSubject::SplitBrain, nothing, first, says)
    }

    fn double_counts_verdict(&self) -> PropertyVerdict {
        let first = self.first_anomaly(AnomalyKind::CountedTwice);
        let repeated = pluralize(self.repeated_counts(), "repeated update");
        let says = match self.anomalies().of(AnomalyKind::CountedTwice) {
            Some(anomalies) => sentence!("{} of {repeated}", anomalies.count),
            None => sentence!("none of {repeated}"),
        };
        judged(VerdictSubject::DoubleCounts, None, first, says)
    }

    fn convergence_verdict(&self, simulation: &Simulation) -> PropertyVerdict {
        let subject = VerdictSubject::Convergence;
        if let Some(since) = self.converged_since {
            let mut says = sentence!("all replicas agree, since {since}");
            let outdated = self.outdated_cache_entries(simulation);
            for entries in outdated.chunk_by(|one, other| one.cache == other.cache) {
                let is_first = entries[0].cache == outdated[0].cache;
                _ = write!(
                    says,
                    ", {} {} differs on {}",
                    if is_first { "but" } else { "and" },
                    simulation.names().cache(entries[0].cache),
                    pluralize(entries.len() as u64, "key")
                );
            }
            return judged(subject, None, None, says);
        }
        let differ = simulation
            .key_ids()
            .filter(|key| self.differs(*key))
            .count() as u64;
        let says = sentence!("replicas differ on {}", pluralize(differ, "key"));
        if let Some(end) = convergence_blocker(simulation) {
            PropertyVerdict::unknown(subject, sentence!("{says}: open until {end}"))
        } else if simulation.settled() {
            let says = sentence!("{says}, and nothing is in flight");
            PropertyVerdict::violated(subject, says, simulation.position())
        } else {
            PropertyVerdict::unknown(subject, sentence!("{says} so far"))
        }
    }

    fn availability_verdict(&self, simulation: &Simulation) -> PropertyVerdict {
        let Availability { answered, ended } = self.availability();
        let first = self.first_anomaly(AnomalyKind::Unavailable);
        let mut says = sentence!(
            "{answered} of {} answered without error",
            pluralize(ended, "operation")
        );
        if let Some(sides) = self.availability_by_side(simulation) {
            says.extend(["; while partitioned: ", &sides]);
        }
        let nothing = (ended == 0).then_some("no operation has finished");
        judged(VerdictSubject::Availability, nothing, first, says)
    }
}

/// Returns what must happen before it is clear whether differing replicas will agree, or `None` if
/// that is already clear.
pub fn convergence_blocker(simulation: &Simulation) -> Option<String> {
    let node = |node: NodeId| &simulation.replicas()[node.index()].name;
    Some(match simulation.convergence_blocker()? {
        ConvergenceBlocker::Partition => "every partition is healed".into(),
        ConvergenceBlocker::AbsentReplica(absent) => sentence!("{} is back", node(absent)),
        ConvergenceBlocker::Clients => "the clients have finished".into(),
    })
}

/// Creates a verdict that is violated if there is a `first` anomaly, otherwise unknown if there is
/// an `unknown_reason`, and otherwise holds.
fn judged(
    subject: VerdictSubject,
    unknown_reason: Option<&str>,
    first: Option<Arc<Anomaly>>,
    says: String,
) -> PropertyVerdict {
    let (verdict, says) = match (&first, unknown_reason) {
        (Some(anomaly), _) => (
            Verdict::Violated(EvidenceList::OnDemand(anomaly.evidence.clone())),
            says,
        ),
        (None, Some(why)) => (Verdict::Unknown(why.into()), why.into()),
        (None, None) => (Verdict::Holds, says),
    };
    PropertyVerdict {
        first_anomaly: first,
        ..PropertyVerdict::new(subject, verdict, says)
    }
}

/// Returns the clause that says how many operations could not be judged, if any.
pub(super) fn skipped_text(unjudged: u64) -> String {
    if unjudged == 0 {
        String::new()
    } else {
        sentence!("; {unjudged} more could not be judged")
    }
}

fn times(count: u64) -> String {
    match count {
        1 => "once".into(),
        count => sentence!("{count} times"),
    }
}
