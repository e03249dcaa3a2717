//! Finds the cause of a stale answer of the cache. `sentences::cache_races` puts it into words.

use laggard_run::{
    Timeline,
    check::{Anomaly, CacheRace, run_history::RunOperation},
};
use laggard_sim::{
    EventKind, NodeId, OperationId, OperationOutcome, SimTime,
    cache::{CacheEvent, CacheEventKind, CacheMessageKind},
};

use crate::{
    Snapshot,
    sentences::{Cause, CauseStep, Question, RaceWords, StepKind, StepPart, race_text},
};

/// Returns the read that revealed `anomaly`, if the cache answered that read.
pub(crate) fn cached_read<'a>(
    timeline: &'a Timeline,
    anomaly: &Anomaly,
) -> Option<&'a RunOperation> {
    let operation = timeline.history().operation(anomaly.op?)?;
    operation.cached.is_some().then_some(operation)
}

/// Returns the latest event of the cache up to `anomaly` that is about its key and for which
/// `is_wanted` returns true, with its time.
fn latest_event<'a>(
    timeline: &'a Timeline,
    anomaly: &Anomaly,
    is_wanted: impl Fn(&CacheEvent) -> bool,
) -> Option<(SimTime, &'a CacheEvent)> {
    timeline.journal().facts().rev().find_map(|fact| {
        let EventKind::Cache(event) = &fact.kind else {
            return None;
        };
        let is_earlier = fact.at.step <= anomaly.at.step;
        (is_earlier && event.key == Some(anomaly.key) && is_wanted(event))
            .then_some((fact.at.at, &**event))
    })
}

/// Returns the replicas that answered the load of `op`. They need not include the replica that the
/// client asked, which may have passed the read on.
fn load_sources(timeline: &Timeline, op: OperationId) -> Vec<NodeId> {
    let Some(load) = timeline.history().operation(op) else {
        return Vec::new();
    };
    if timeline.simulation().settings().leaderless().is_some() {
        return load.answered.to_vec();
    }
    Vec::from_iter(load.source)
}

/// Returns the replicas that answered the last load of the key before the cache answered the read
/// of `anomaly`.
pub(crate) fn last_load_sources(timeline: &Timeline, anomaly: &Anomaly) -> Vec<NodeId> {
    let is_load = |event: &CacheEvent| matches!(event.kind, CacheEventKind::Loaded { .. });
    match latest_event(timeline, anomaly, is_load).and_then(|(_, load)| load.op) {
        Some(op) => load_sources(timeline, op),
        None => Vec::new(),
    }
}

/// Returns true for the event that decides `race`. `write` is the operation that the read missed,
/// or `None` if it missed the initial value.
fn decides(race: CacheRace, write: Option<OperationId>, event: &CacheEvent) -> bool {
    match race {
        CacheRace::SlowFill
        | CacheRace::DeleteBeforeCommit
        | CacheRace::TwoWriters
        | CacheRace::LaggingReplica => matches!(event.kind, CacheEventKind::Stored { .. }),
        CacheRace::JoinedOldLoad => matches!(event.kind, CacheEventKind::Loaded { .. }),
        CacheRace::Failover => matches!(event.kind, CacheEventKind::Restored(_)),
        CacheRace::WriterDied | CacheRace::LostInvalidation => {
            event.op == write && event.kind.message() == Some(CacheMessageKind::Invalidation)
        }
        CacheRace::LateInvalidation | CacheRace::NoInvalidation => {
            event.op == write && matches!(event.kind, CacheEventKind::Committed { .. })
        }
    }
}

impl Snapshot {
    /// Returns the cause of `anomaly` if the cache answered its read: the missed write, the race,
    /// and the read.
    pub(super) fn cache_cause(&self, anomaly: &Anomaly) -> Option<Cause> {
        let read = cached_read(&self.run, anomaly)?;
        let Some(OperationOutcome::Found(found)) = &read.answer else {
            return None;
        };
        let missed = read.staleness.as_ref().and_then(|it| it.missing.last());
        let missed = missed.copied().or(anomaly.write)?;
        let mut steps = vec![self.missed_version(anomaly.key, missed)?.origin];
        if let Some(race) = read.cached?.race {
            let write = self.writing_operation(missed).map(|write| write.op);
            steps.extend(self.race_step(race, write, anomaly));
        }

        let client = self.short_client_name(read);
        let mut parts = vec![StepPart::Text(format!("{client} asked the cache, and got"))];
        parts.extend(self.chips(read.key, found));
        steps.push(CauseStep {
            at: Some(anomaly.at.at),
            kind: StepKind::Trouble,
            parts,
        });
        let value = self.held_text(read.key, found);
        let question = Question::Read {
            client: &client,
            value: &value,
        };
        Some(Cause {
            question: question.text(),
            steps,
        })
    }

    fn race_step(
        &self,
        race: CacheRace,
        write: Option<OperationId>,
        anomaly: &Anomaly,
    ) -> Option<CauseStep> {
        let (at, event) = latest_event(&self.run, anomaly, |it| decides(race, write, it))?;
        let client = match event.op.and_then(|op| self.operations.operation(op)) {
            Some(operation) => self.short_client_name(operation),
            None => "a client".to_owned(),
        };
        let sources = event.op.map(|op| load_sources(&self.run, op));
        let replica = match sources.as_deref() {
            Some([only]) => self.short_replica_name(*only),
            _ => "the store".to_owned(),
        };
        let words = RaceWords {
            client: &client,
            replica: &replica,
        };
        Some(CauseStep::plain(
            Some(at),
            StepKind::Past,
            race_text(race, &words),
        ))
    }
}
