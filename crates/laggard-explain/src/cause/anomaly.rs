//! Asks the question about each kind of anomaly, and selects the operations that make it up.

use laggard_run::check::{Anomaly, AnomalyKind, run_history::RunOperation};
use laggard_sim::{
    EventKind, Fact, OperationOutcome, WriteId,
    action::{SemiSyncMode, SessionGuarantee},
};

use super::{
    absence::Absence, kind::CauseKind, line::Role, observation::Observation, rule, story::Story,
    words::Write,
};
use crate::{
    lagging_replica::lagging_replica,
    sentences::{WriteKind, guarantee_text},
};

impl<'a> Story<'a> {
    /// Selects the events of `anomaly`, as far as the run remembers them.
    pub(super) fn show_anomaly(&mut self, anomaly: &Anomaly) {
        let (question, likeliest) = match anomaly.kind {
            AnomalyKind::StaleRead => ("Why was the read stale?".into(), CauseKind::Lag),
            AnomalyKind::Broken(guarantee) => (
                format!("Why was \"{}\" violated?", guarantee_text(guarantee)),
                CauseKind::Lag,
            ),
            AnomalyKind::LostWrite => (
                "Why was the write lost?".into(),
                CauseKind::ConcurrentWrites,
            ),
            AnomalyKind::LostUpdate => (
                "Why was the update lost?".into(),
                CauseKind::ReadModifyWrite,
            ),
            AnomalyKind::SplitBrain => (
                "Why did a split brain occur?".into(),
                CauseKind::TwoPrimaries,
            ),
            AnomalyKind::CountedTwice => (
                "Why was the update counted more than once?".into(),
                CauseKind::Retry,
            ),
            AnomalyKind::Unavailable => ("Why did the operation fail?".into(), CauseKind::Failure),
        };
        self.question = question;
        let shown = match anomaly.kind {
            AnomalyKind::Broken(guarantee) if !guarantee.is_read_guarantee() => {
                self.show_write_order(anomaly, guarantee)
            }
            AnomalyKind::StaleRead | AnomalyKind::Broken(_) => self.show_stale_read(anomaly),
            AnomalyKind::LostWrite => self.show_lost_write(anomaly),
            AnomalyKind::LostUpdate => self.show_lost_update(anomaly),
            AnomalyKind::SplitBrain => self.show_split_brain(anomaly),
            AnomalyKind::CountedTwice => self.show_double_count(anomaly),
            AnomalyKind::Unavailable => self.show_failure(anomaly),
        };
        if shown.is_none() {
            let answer = anomaly.op.and_then(|op| self.answer(op));
            self.show(Role::Trouble, answer.or_else(|| self.change_at(anomaly)));
        }
        if self.kinds.is_empty() {
            self.suggest(likeliest);
        }
    }

    fn show_stale_read(&mut self, anomaly: &Anomaly) -> Option<()> {
        let run = self.run;
        let read = run.timeline.history().operation(anomaly.op?)?;
        self.question = run.read_question(read)?;
        let write = run.write(anomaly.key, self.missed_write(read).or(anomaly.write)?)?;
        let mut broken = Vec::new();
        for other in run.ledger().anomalies().in_step(anomaly.position.step) {
            if let AnomalyKind::Broken(guarantee) = other.kind
                && other.op == anomaly.op
            {
                broken.push(guarantee);
                self.show_premise(other, guarantee, read);
            }
        }
        let mut observations = Vec::new();
        if let Some(hit) = read.cached {
            self.show_old_entry(read.found()?, Some(&write), hit.race);
        } else {
            let absence = Absence {
                write: &write,
                node: lagging_replica(run.timeline, anomaly),
                at: anomaly.position,
                shown: read.found()?,
                read: Some(read),
            };
            self.show_absence(absence);
            self.show_arrival(absence);
            let is_only_source =
                read.contacts.last() == Some(&absence.node) && run.quorum_of(read).len() <= 1;
            let is_newer = write.coordinator.is_some()
                && absence
                    .shown
                    .versions()
                    .iter()
                    .all(|shown| shown.id < write.version.id);
            observations.extend(self.observe_replica(absence));
            if observations.is_empty() && is_only_source && is_newer {
                observations.extend(self.observe_lack(absence.at, absence.node, write.version));
            }
        }
        if !broken.is_empty() {
            observations.push(Observation::Breaks(broken));
        }
        self.show_with(Role::Trouble, self.answer(read.op), observations);
        self.write = Some(write);
        Some(())
    }

    /// Returns the newest write that a stale read missed, preferring those of its own client.
    fn missed_write(&self, read: &RunOperation) -> Option<WriteId> {
        let missing = &read.staleness.as_ref()?.missing;
        let is_own = |write: &&WriteId| {
            let record = self.run.ledger().record(read.key, **write);
            read.cached.is_none()
                && record.is_some_and(|record| record.writer() == Some(read.client))
        };
        missing.iter().rfind(is_own).or(missing.last()).copied()
    }

    /// Shows the earlier operation of the same client, because of which `read` broke a guarantee.
    fn show_premise(
        &mut self,
        broken: &Anomaly,
        guarantee: SessionGuarantee,
        read: &RunOperation,
    ) -> Option<()> {
        let write = self.run.write(broken.key, broken.write?)?;
        if guarantee != SessionGuarantee::MonotonicReads {
            self.show(Role::Essential, self.acceptance(&write));
            return Some(());
        }
        let earlier = self.read_of(&write, read)?;
        let seen = self.show(Role::Essential, self.answer(earlier.op))?;
        let mode = self.run.simulation().settings().sql()?.semi_sync;
        let writer = write.operation?;
        let is_acknowledged = writer.answer.as_ref().is_some_and(OperationOutcome::is_ok)
            && writer.returned?.position < seen;
        if !is_acknowledged {
            self.suggest(CauseKind::EarlyRead);
            self.cite(if earlier.source != write.coordinator {
                rule::STANDBY_AHEAD
            } else if mode == SemiSyncMode::AfterCommit {
                rule::AFTER_COMMIT
            } else {
                rule::RESTARTED_COMMIT
            });
        }
        Some(())
    }

    /// Returns the last read in which the client of `later` had seen `write` before that operation.
    fn read_of(&self, write: &Write<'_>, later: &RunOperation) -> Option<&'a RunOperation> {
        let key = write.version.key;
        let resolution = self.run.simulation().settings().conflict_resolution(key);
        self.run.reads_before(later, key).find(|read| {
            read.found()
                .is_some_and(|found| found.reflects(write.version, resolution))
        })
    }

    fn show_write_order(&mut self, anomaly: &Anomaly, guarantee: SessionGuarantee) -> Option<()> {
        let run = self.run;
        let shown = run.write(anomaly.key, anomaly.write?)?;
        let Some((key, earlier)) = anomaly.dependency else {
            // The client wrote one key twice, and the replicas prefer its earlier write.
            let resolution = run.simulation().settings().conflict_resolution(anomaly.key);
            let later = run.ledger().records(anomaly.key).find(|record| {
                record.accepted > shown.accepted
                    && record.writer() == anomaly.client
                    && resolution.prefers(shown.version, &record.version)
            })?;
            self.show_conflict(&shown, &run.write(anomaly.key, later.version.id)?);
            self.show(Role::Trouble, self.change_at(anomaly));
            return Some(());
        };
        let write = run.write(key, earlier)?;
        let absence = Absence {
            write: &write,
            node: anomaly.node,
            at: anomaly.position,
            shown: run.simulation().held(anomaly.node, key),
            read: None,
        };
        self.suggest(CauseKind::Reordering);
        self.cite(rule::define_order(guarantee));
        self.show_absence(absence);
        self.show_arrival(absence);
        if guarantee == SessionGuarantee::WritesFollowReads
            && let Some(later) = shown.operation
            && let Some(read) = self.read_of(&write, later)
        {
            self.show(Role::Essential, self.answer(read.op));
        }
        self.show(Role::Essential, self.acceptance(&shown));
        let lack = self.observe_lack(anomaly.position, anomaly.node, write.version);
        self.show_with(Role::Trouble, self.change_at(anomaly), lack);
        self.write = Some(write);
        Some(())
    }

    fn show_lost_write(&mut self, anomaly: &Anomaly) -> Option<()> {
        let write = self.run.write(anomaly.key, anomaly.write?)?;
        let words = &write.words;
        let owner = self.run.owner(write.operation);
        self.question = match words.kind {
            _ if write.coordinator.is_none() => {
                format!("Why was the initial value {} lost?", words.in_full())
            }
            WriteKind::Value => format!("Why was {owner} write of {} lost?", words.in_full()),
            WriteKind::Deletion => format!("Why was {owner} deletion lost?"),
            WriteKind::Update => format!("Why was {owner} update lost?"),
        };
        self.show_loss(&write, anomaly.position, Role::Trouble);
        self.write = Some(write);
        Some(())
    }

    fn show_lost_update(&mut self, anomaly: &Anomaly) -> Option<()> {
        let run = self.run;
        let operation = run.timeline.history().operation(anomaly.op?)?;
        let update = run.write(anomaly.key, operation.write()?)?;
        let overwritten = run.write(anomaly.key, anomaly.write?)?;
        self.question = format!("Why was {} update lost?", run.owner(overwritten.operation));
        self.suggest(CauseKind::ReadModifyWrite);
        self.cite(rule::LOST_UPDATE);
        self.show(Role::Essential, self.acceptance(&overwritten));
        self.show(Role::Trouble, self.acceptance(&update));
        if self.show_retry(operation) {
            self.suggest(CauseKind::Retry);
        }
        let read = run.reads_before(operation, anomaly.key).next()?;
        let answered = self.show(Role::Essential, self.answer(read.op))?;
        // What prevents a stale read also prevents the update that is based on it.
        for stale in run.ledger().anomalies().in_step(answered.step) {
            if stale.kind == AnomalyKind::StaleRead && stale.op == Some(read.op) {
                let mut earlier = Story::new(run.timeline, anomaly.key);
                earlier.show_stale_read(stale);
                for kind in earlier.kinds {
                    self.suggest(kind);
                }
            }
        }
        self.write = Some(overwritten);
        Some(())
    }

    fn show_split_brain(&mut self, anomaly: &Anomaly) -> Option<()> {
        let second = self.run.write(anomaly.key, anomaly.write?)?;
        // The evidence begins with the write of the other primary.
        let accepted = self.in_step(anomaly.evidence.first()?.position, |event| {
            matches!(event, EventKind::Accepted { .. })
        })?;
        let EventKind::Accepted { version, .. } = &accepted.kind else {
            return None;
        };
        let first = self.run.write(version.key, version.id)?;
        for (write, role) in [(&first, Role::Essential), (&second, Role::Trouble)] {
            self.show_own_promotion(write);
            let leaders = if role == Role::Trouble {
                self.observe_rival_leaders(write)
            } else {
                None
            };
            self.show_with(role, self.acceptance(write), leaders);
        }
        let names = self
            .run
            .replicas(&[first.coordinator?, second.coordinator?]);
        self.question = format!("Why did both {names} accept writes?");
        Some(())
    }

    fn show_double_count(&mut self, anomaly: &Anomaly) -> Option<()> {
        let operation = self.run.timeline.history().operation(anomaly.op?)?;
        let last = self
            .run
            .write(anomaly.key, operation.all_accepted().last()?.version.id)?;
        self.show_retry(operation);
        self.cite(rule::RETRY);
        if last.accepted == anomaly.position {
            self.show(Role::Trouble, self.acceptance(&last));
        } else {
            self.show(Role::Essential, self.acceptance(&last));
            self.show(Role::Trouble, self.change_at(anomaly));
        }
        // Further attempts may be counted after this moment.

        self.question = format!(
            "Why was {} {} counted more than once?",
            self.run.owner(Some(operation)),
            last.words.text
        );
        Some(())
    }

    /// Returns the event in which the replica of `anomaly` changed its key, or kept it.
    fn change_at(&self, anomaly: &Anomaly) -> Option<Fact> {
        self.in_step(anomaly.position, |event| match event {
            EventKind::Stored { node, key, .. }
            | EventKind::Rejected { node, key, .. }
            | EventKind::Discarded { node, key, .. } => {
                (*node, *key) == (anomaly.node, anomaly.key)
            }
            _ => false,
        })
    }
}
