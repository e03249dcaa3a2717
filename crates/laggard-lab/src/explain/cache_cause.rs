//! Finds the cause of a stale answer of the cache. `sentences::cache_races` puts it into words.

use laggard_run::{
    Timeline,
    check::{Anomaly, CacheRace, run_history::RunOperation},
};
use laggard_sim::{
    EventKind, OperationId, OperationOutcome, SimTime,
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

/// Returns true for the event that decides `race`. `write` is the operation that the read missed.
fn decides(race: CacheRace, write: OperationId, event: &CacheEvent) -> bool {
    match race {
        CacheRace::SlowFill
        | CacheRace::DeleteBeforeCommit
        | CacheRace::TwoWriters
        | CacheRace::LaggingReplica => matches!(event.kind, CacheEventKind::Stored { .. }),
        CacheRace::JoinedOldLoad => matches!(event.kind, CacheEventKind::Loaded { .. }),
        CacheRace::Failover => matches!(event.kind, CacheEventKind::Restored(_)),
        CacheRace::WriterDied | CacheRace::LostInvalidation => {
            event.op == Some(write) && event.kind.message() == Some(CacheMessageKind::Invalidation)
        }
        CacheRace::LateInvalidation | CacheRace::NoInvalidation => {
            event.op == Some(write) && matches!(event.kind, CacheEventKind::Committed { .. })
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
            steps.extend(self.race_step(race, self.writing_operation(missed)?, anomaly));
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
        write: &RunOperation,
        anomaly: &Anomaly,
    ) -> Option<CauseStep> {
        let (at, event) = latest_event(&self.run, anomaly, |it| decides(race, write.op, it))?;
        let client = match event.op.and_then(|op| self.operations.operation(op)) {
            Some(operation) => self.short_client_name(operation),
            None => "a client".to_owned(),
        };
        let is_its_load = |other: &CacheEvent| other.op == event.op && other.kind.node().is_some();
        let load = latest_event(&self.run, anomaly, is_its_load);
        let replica = match load.and_then(|(_, load)| load.kind.node()) {
            Some(node) => self.short_replica_name(node),
            None => "a replica".to_owned(),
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
