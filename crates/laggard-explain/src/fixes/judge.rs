//! Judges one run with a change: is the problem gone, and what do clients get in the end?

use laggard_run::check::{
    Anomaly, AnomalyKind,
    run_history::{OperationOrigin, RunOperation},
};
use laggard_sim::{
    OperationOutcome, SimDuration, SimTime,
    action::{ClientOperation, Command, KeyOperation, NodeStatus, SessionGuarantee},
    data::{CausalOrder, KeyState, Version},
};

use super::{
    FixOutcome,
    crossing::Crossing,
    playback::PlayedRun,
    probe::{Damage, Probe},
    problem::{FixTarget, Problem, has_written},
};
use crate::{
    answers::{gave_up_at_once, has_succeeded},
    rerun::{Rerun, anomaly_count},
    statistics::RunCount,
    subject::DiagnosisSubject,
};

/// With default settings, every system has replaced a crashed primary after this time.
pub(super) const FAILOVER_TIME: SimDuration = SimDuration::secs(120);

/// What the judge must know about the change.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct FixBehaviour {
    /// The change chooses the replica of each read, so the last reads must not choose another.
    pub(super) routes_reads: bool,
    /// The change ends old values after this time, so the last reads come that much later.
    pub(super) timer: SimDuration,
    /// The change sends the failed operation this much later, and its client waits meanwhile.
    pub(super) backoff: SimDuration,
}

pub(super) struct Judge<'a> {
    pub(super) problem: &'a Problem,
    pub(super) played: &'a PlayedRun,
    pub(super) behaviour: FixBehaviour,
}

impl Judge<'_> {
    /// Returns the outcome, without regard to the damage that the run has besides, and that damage.
    pub(super) fn verdict(&self) -> (FixOutcome, Damage) {
        let kept: Vec<&Version> = self.acknowledged().filter_map(last_version).collect();
        let mut probe = Probe::after_recovery(&self.played.run, &kept, self.behaviour.timer);
        let damage = probe.damage();
        let outcome = match self.judge_as_played() {
            FixOutcome::NoEffect => FixOutcome::NoEffect,
            _ if self.remains_in_the_end(&mut probe, &damage) => FixOutcome::WrongInTheEnd,
            _ if self.remains_without_restart(&damage) => FixOutcome::WrongInTheEnd,
            outcome => outcome,
        };
        (outcome, damage)
    }

    /// Returns how this run, whose verdict is `outcome`, differs from the `original`.
    pub(super) fn rerun(&self, original: &PlayedRun, outcome: FixOutcome) -> Rerun {
        let run = &self.played.run;
        let target = self.problem.target;
        let own = match target {
            FixTarget::Read(_, origin)
            | FixTarget::Write(_, origin)
            | FixTarget::Failure(origin)
            | FixTarget::Verdict(Some(origin)) => self.operation(origin),
            _ => None,
        };
        let mut end = self.played.end();
        if let Some(own) = own
            && let Some(returned) = own.returned
        {
            let took = returned.time().since(own.invoked.time());
            end.slowest
                .add(own.act.kind(), took + self.behaviour.backoff);
        }

        let mut rerun = Rerun::between(original.end(), end);
        match (target, own) {
            (FixTarget::Write(kind, _), Some(write)) if has_succeeded(write) => {
                if is_loss(kind) && outcome.removes_the_problem() {
                    rerun.add_kept_write(run, write);
                }
            }
            (FixTarget::Read(kind, _), Some(read))
                if outcome.removes_the_problem() && returns_the_same(read, original) =>
            {
                let missed = self
                    .problem
                    .wanted
                    .last()
                    .and_then(|write| self.operation(*write));
                rerun.add_unchanged_answer(run, read, kind, missed);
            }
            (_, Some(own)) => rerun.add_answer(run, own),
            (FixTarget::StaleReplica(after, wait), None) => {
                if let Some((read, probe)) = self.read_at_replica(after, wait) {
                    rerun.add_probe(run, &probe.run, self.problem.node, &read);
                }
            }
            (_, None) => {}
        }
        if let DiagnosisSubject::Violation(violation) = &self.problem.subject {
            rerun.add_verdict(run, violation);
        }

        let mut failed = Vec::new();
        for now in self.played.operations.values() {
            if let Some(before) = original.counterpart(now)
                && has_succeeded(before)
                && !has_succeeded(now)
            {
                failed.push(now);
            }
        }
        rerun.add_failures(run, failed, own);
        rerun
    }

    /// Returns true if reads stay stale while a crashed replica is down. Its restart would hide that
    /// a failover has left the write behind.
    fn remains_without_restart(&self, damage: &Damage) -> bool {
        let simulation = self.played.run.simulation();
        let has_crash = simulation
            .member_ids()
            .any(|node| simulation.status(node) == NodeStatus::Crashed);
        if !has_crash || !matches!(self.problem.target, FixTarget::Read(..)) {
            return false;
        }
        let wait = self.behaviour.timer.max(FAILOVER_TIME);
        self.remains_in_the_end(
            &mut Probe::after_recovery(&self.played.run, &[], wait),
            damage,
        )
    }

    fn operation(&self, origin: OperationOrigin) -> Option<&RunOperation> {
        self.played.operations.get(&origin)
    }

    /// Returns the wanted writes that this run has acknowledged.
    fn acknowledged(&self) -> impl Iterator<Item = &RunOperation> {
        self.problem
            .wanted
            .iter()
            .filter_map(|origin| self.operation(*origin))
            .filter(|write| has_succeeded(write))
    }

    /// Judges the run as it was played.
    fn judge_as_played(&self) -> FixOutcome {
        let gone_unless = |remains: bool| {
            if remains {
                FixOutcome::NoEffect
            } else {
                FixOutcome::Prevents
            }
        };
        match self.problem.target {
            FixTarget::Read(kind, origin) => match self.operation(origin) {
                Some(read) if !self.has_anomaly(kind, |anomaly| anomaly.op == Some(read.op)) => {
                    self.judge_read(kind, read)
                }
                _ => FixOutcome::NoEffect,
            },
            FixTarget::Write(kind, origin) => gone_unless(
                self.operation(origin)
                    .is_none_or(|write| self.write_has_anomaly(kind, write)),
            ),
            FixTarget::Failure(origin) => match self.operation(origin) {
                // "Unknown" is still an error, but unlike the refusal it is true.
                Some(write) if self.problem.has_met_itself && gave_up_at_once(write) => {
                    FixOutcome::ErrorInstead
                }
                operation => gone_unless(!operation.is_some_and(has_succeeded)),
            },
            FixTarget::Anywhere(kind) => {
                let figures = &self.played.figures;
                let failures = figures[RunCount::Refused] + figures[RunCount::TimedOut];
                match gone_unless(self.has_anomaly(kind, |_| true)) {
                    FixOutcome::Prevents
                        if failures > figures[RunCount::Reads] + figures[RunCount::Writes] =>
                    {
                        FixOutcome::ErrorInstead
                    }
                    outcome => outcome,
                }
            }
            FixTarget::StaleReplica(after, wait) => match self.read_at_replica(after, wait) {
                Some((read, _)) => self.judge_read(AnomalyKind::StaleRead, &read),
                None => FixOutcome::NoEffect,
            },
            FixTarget::Conflict(origins) => self.judge_conflict(origins),
            FixTarget::OutdatedEntry => FixOutcome::Prevents,
            FixTarget::Verdict(read) => {
                let holds = matches!(&self.problem.subject, DiagnosisSubject::Violation(violation)
                    if violation.is_ruled_out_in(&self.played.run));
                match read.and_then(|origin| self.operation(origin)) {
                    Some(read) if holds && !has_succeeded(read) => FixOutcome::ErrorInstead,
                    _ => gone_unless(!holds),
                }
            }
        }
    }

    /// Returns true if the run has such an anomaly, or may have had one that it has forgotten.
    fn has_anomaly(&self, kind: AnomalyKind, is_same: impl Fn(&Anomaly) -> bool) -> bool {
        let anomalies = self.played.run.ledger().anomalies();
        let Some(all) = anomalies.of(kind) else {
            return false;
        };
        let remembered = || anomalies.iter().filter(|anomaly| anomaly.kind == kind);
        (remembered().count() as u64) < all.count || remembered().any(|anomaly| is_same(anomaly))
    }

    /// A change that turns a lost write into a lost update, or the reverse, has saved nothing.
    fn write_has_anomaly(&self, kind: AnomalyKind, write: &RunOperation) -> bool {
        let is_own = |anomaly: &Anomaly| anomaly.write.is_some_and(|id| has_written(write, id));
        if is_loss(kind) {
            self.has_anomaly(AnomalyKind::LostWrite, is_own)
                || self.has_anomaly(AnomalyKind::LostUpdate, is_own)
        } else if kind == AnomalyKind::CountedTwice {
            self.has_anomaly(kind, |anomaly| anomaly.op == Some(write.op))
        } else {
            self.has_anomaly(kind, is_own)
        }
    }

    /// Judges a read by its answer, because the checker may accept a read whose write is lost.
    fn judge_read(&self, kind: AnomalyKind, read: &RunOperation) -> FixOutcome {
        if !has_succeeded(read) {
            FixOutcome::ErrorInstead
        } else if kind == AnomalyKind::Broken(SessionGuarantee::MonotonicReads) {
            FixOutcome::Prevents
        } else if self.misses_a_write(read) {
            FixOutcome::NoEffect
        } else if self.acknowledged().count() < self.problem.wanted.len() {
            FixOutcome::ErrorInstead
        } else {
            FixOutcome::Prevents
        }
    }

    fn judge_conflict(&self, origins: [OperationOrigin; 2]) -> FixOutcome {
        let [Some(first), Some(second)] = origins.map(|origin| self.operation(origin)) else {
            return FixOutcome::NoEffect;
        };
        match last_version(first).zip(last_version(second)) {
            Some((a, b)) if a.relation(b) == CausalOrder::Concurrent => FixOutcome::NoEffect,
            _ if has_succeeded(first) && has_succeeded(second) => FixOutcome::Prevents,
            _ => FixOutcome::ErrorInstead,
        }
    }

    /// Reads at the problem's replica, `wait` after the operation `after` began, but not before the
    /// wanted writes are acknowledged. Also returns the fork on which the read was made.
    fn read_at_replica(
        &self,
        after: Option<OperationOrigin>,
        wait: SimDuration,
    ) -> Option<(RunOperation, Probe)> {
        let since = match after {
            Some(origin) => self.operation(origin)?.invoked.time(),
            None => SimTime::ZERO,
        };
        let answers = self.acknowledged().filter_map(|write| write.returned);
        let time = answers.fold(since + wait, |time, answer| time.max(answer.time()));
        let mut earlier = self.played.run.copy(None);
        earlier.seek_time(time);

        let Problem { node, key, .. } = *self.problem;
        let mut probe = Probe::now(&earlier);
        let read = probe.plain_read(None, node, key)?;
        let client = probe.client_beside(read.client, node);
        let read = probe.read(&ClientOperation {
            client,
            node: Some(node),
            ..read
        })?;
        Some((read, probe))
    }

    /// Returns the crossing of the read by which a stale replica is judged, if it has one.
    pub(super) fn probe_crossing(&self) -> Option<Crossing> {
        let FixTarget::StaleReplica(after, wait) = self.problem.target else {
            return None;
        };
        if !self.played.has_had_partition() {
            return None;
        }
        let (read, probe) = self.read_at_replica(after, wait)?;
        Crossing::of(&probe.run, &read, &[self.problem.node])
    }

    /// Returns true if `read` lacks a wanted write that was acknowledged before it began.
    fn misses_a_write(&self, read: &RunOperation) -> bool {
        let Some(OperationOutcome::Found(found)) = &read.answer else {
            return false;
        };
        let is_earlier = |write: &&RunOperation| {
            write
                .returned
                .is_some_and(|returned| returned.time() <= read.invoked.time())
        };
        let is_shown = |write: &RunOperation| {
            let mut attempts = write.all_accepted().iter();
            attempts.any(|attempt| self.shows(found, &attempt.version))
        };
        let initial = self.played.run.ledger().initial_version(read.key);
        let misses_initial_value = self.problem.wants_initial_value
            && initial.is_some_and(|initial| !self.shows(found, initial));
        misses_initial_value || !self.acknowledged().filter(is_earlier).all(is_shown)
    }

    /// Returns true if `found` is the result of `write`, or of a later write.
    fn shows(&self, found: &KeyState, write: &Version) -> bool {
        let settings = self.played.run.simulation().settings();
        let is_later = |other: &Version| other.id > write.id && !settings.is_crdt(write.key);
        let may_have_emptied_it = |other: &RunOperation| {
            let can_empty = matches!(&*other.act, KeyOperation::Write { value, ttl, .. }
                if value.is_tombstone() || ttl.is_some());
            can_empty && other.key == write.key && other.write().is_some_and(|id| id >= write.id)
        };
        if found.reflects(write, settings.conflict_resolution(write.key))
            || found.versions().iter().any(|other| is_later(other))
        {
            return true;
        }
        let mut operations = self.played.operations.values();
        found.shows_nothing() && operations.any(may_have_emptied_it)
    }

    /// Returns true if the problem shows once the run has recovered and settled.
    fn remains_in_the_end(&self, probe: &mut Probe, damage: &Damage) -> bool {
        match self.problem.target {
            FixTarget::OutdatedEntry => damage.outdated.contains(&self.problem.key),
            FixTarget::Read(AnomalyKind::StaleRead, _) | FixTarget::StaleReplica(..) => {
                let reads = self.last_reads(probe);
                reads.iter().any(|read| self.misses_a_write(read))
            }
            FixTarget::Write(kind, _) if is_loss(kind) => self.is_lost(probe),
            FixTarget::Anywhere(AnomalyKind::LostWrite) => {
                let simulation = probe.run.simulation();
                let ledger = probe.run.ledger();
                ledger.lost_writes(simulation) > 0 || !ledger.stranded_writes(simulation).is_empty()
            }
            FixTarget::Read(kind, _) | FixTarget::Anywhere(kind) if is_about_reads(kind) => {
                let before = anomaly_count(&probe.run, kind);
                self.last_reads(probe);
                anomaly_count(&probe.run, kind) > before
            }
            _ => false,
        }
    }

    /// Returns true if a wanted write is lost or stranded, or if the cache or all replicas hide it.
    fn is_lost(&self, probe: &mut Probe) -> bool {
        let simulation = probe.run.simulation();
        let losses = probe.run.ledger().losses(simulation);
        let stranded = probe.run.ledger().stranded_writes(simulation);
        let lost = losses.iter().map(|loss| loss.write);
        let mut gone = lost.chain(stranded.iter().map(|write| write.id));
        if gone.any(|id| self.acknowledged().any(|write| has_written(write, id))) {
            return true;
        }
        let mut reads = self.last_reads(probe);
        reads.retain(has_succeeded);
        let misses = |read: &RunOperation| self.misses_a_write(read);
        let cache_misses = reads
            .iter()
            .any(|read| read.cached.is_some() && misses(read));
        let all_miss = !reads.is_empty() && reads.iter().all(misses);
        cache_misses || all_miss
    }

    /// Reads the key as the problem's client does, which goes through the cache, and then at each
    /// replica.
    fn last_reads(&self, probe: &mut Probe) -> Vec<RunOperation> {
        let Problem {
            client, node, key, ..
        } = *self.problem;
        let Some(mut read) = probe.plain_read(client, node, key) else {
            return Vec::new();
        };
        if let FixTarget::Read(_, origin) = self.problem.target
            && let Some(own) = self.operation(origin)
            && let Some(logged) = self.played.run.logged_op(own.op)
            && let Command::Submit(own) = &logged.command
        {
            read.node = own.node;
            read.level = own.level;
        }
        let mut reads = Vec::from_iter(probe.read(&read));
        if !self.behaviour.routes_reads {
            reads.extend(probe.read_everywhere(&read, node, &self.played.run));
        }
        reads
    }
}

/// Returns true if `read` has found the same values as in `original`.
fn returns_the_same(read: &RunOperation, original: &PlayedRun) -> bool {
    let Some(before) = original.counterpart(read) else {
        return false;
    };
    let values = read.versions().iter().map(|version| &version.value);
    values.eq(before.versions().iter().map(|version| &version.value))
}

fn is_loss(kind: AnomalyKind) -> bool {
    matches!(kind, AnomalyKind::LostWrite | AnomalyKind::LostUpdate)
}

fn is_about_reads(kind: AnomalyKind) -> bool {
    match kind {
        AnomalyKind::Broken(guarantee) => guarantee.is_read_guarantee(),
        _ => kind == AnomalyKind::StaleRead,
    }
}

fn last_version(write: &RunOperation) -> Option<&Version> {
    Some(&write.all_accepted().last()?.version)
}
