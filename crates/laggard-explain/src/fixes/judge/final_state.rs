//! Looks for the problem once the run has recovered and settled, because a change may only have
//! postponed it. Reads change a [`Probe`], so each check consumes the one that it is given.

use laggard_run::check::{AnomalyKind, Loss, LossReason, run_history::RunOperation};
use laggard_sim::{
    SimDuration,
    action::{Command, NodeStatus},
};

use super::{Judge, is_loss, last_version};
use crate::{
    answers::{ClientAnswer, has_succeeded},
    fixes::{
        probe::{MAX_REPLICAS, Probe},
        problem::{FixTarget, Problem, has_written},
        timers::FAILOVER_TIME,
    },
    rerun::anomaly_count,
    subject::troubled_keys,
};

/// Settled replicas may need this long to learn that their last write is committed, and to show it.
const COMMIT_TIME: SimDuration = SimDuration::secs(5);

impl Judge<'_> {
    /// Returns true if the problem shows on a fork that has recovered and settled. `recover` makes
    /// that fork, if this kind of problem can show on it.
    pub(super) fn remains_in(&self, recover: impl FnOnce() -> Probe) -> bool {
        match self.problem.target {
            FixTarget::OutdatedEntry => recover().damage().outdated.contains(&self.problem.key),
            FixTarget::OutdatedCopy => self.is_copy_outdated(&recover()),
            FixTarget::Read(AnomalyKind::StaleRead, _) => {
                let reads = self.perform_final_reads(&mut recover());
                reads.iter().any(|read| self.misses_a_write(read))
            }
            FixTarget::Write(kind, _) if is_loss(kind) => {
                let probe = recover();
                self.has_recorded_loss(&probe) || self.is_write_unreadable(probe)
            }
            FixTarget::Anywhere(AnomalyKind::LostWrite) => {
                let probe = recover();
                let simulation = probe.run.simulation();
                let ledger = probe.run.ledger();
                ledger.lost_writes(simulation) > 0 || !ledger.stranded_writes(simulation).is_empty()
            }
            FixTarget::Read(kind, _) | FixTarget::Anywhere(kind) if is_about_reads(kind) => {
                let mut probe = recover();
                // The checker judges these reads, and counts each one that has the anomaly.
                let before = anomaly_count(&probe.run, kind);
                self.perform_final_reads(&mut probe);
                anomaly_count(&probe.run, kind) > before
            }
            // An OK for a write that is then discarded is worse than the error that it replaces.
            FixTarget::Failure(origin) => self
                .operation(origin)
                .filter(|write| !write.act.is_read() && has_succeeded(write))
                .is_some_and(|write| is_discarded(write, &recover())),
            // The other problems, such as a split brain, are events of the run itself.
            _ => false,
        }
    }

    /// Returns true if the problem is a read, and recurs while the crashed replicas stay down. Their
    /// restart would hide that a failover has left the write behind.
    pub(super) fn remains_without_restart(&self) -> bool {
        let simulation = self.played.run.simulation();
        let has_crash = simulation
            .member_ids()
            .any(|node| simulation.status(node) == NodeStatus::Crashed);
        let wait = self.behaviour.cache_ttl.max(FAILOVER_TIME);
        has_crash
            && matches!(self.problem.target, FixTarget::Read(..))
            && self.remains_in(|| Probe::after_recovery(&self.played.run, &[], wait))
    }

    /// Returns the answers of the final reads that succeed, or only one if they agree.
    pub(super) fn final_answers(&self) -> Vec<ClientAnswer> {
        let reads_after = |wait| {
            let mut probe = self.recovered().copy();
            probe.wait(wait);
            self.perform_final_reads(&mut probe)
        };
        let mut reads = reads_after(COMMIT_TIME);
        // A server that is still changing its role may come back with another value, and so may a
        // write that only the next primary commits.
        let simulation = self.recovered().run.simulation();
        let mut members = simulation.member_ids();
        let may_fail_over = simulation.settings().primary().is_some()
            && members.any(|node| simulation.status(node) == NodeStatus::Crashed);
        if may_fail_over || !reads.iter().all(has_succeeded) {
            reads = reads_after(FAILOVER_TIME);
        }
        let served = reads.iter().filter(|read| has_succeeded(read));
        let mut answers: Vec<_> = served.map(ClientAnswer::of).collect();
        answers.dedup();
        answers
    }

    /// Returns true if the problem's replica is running, and is behind or differs from its primary.
    fn is_copy_outdated(&self, probe: &Probe) -> bool {
        let Problem { node, key, .. } = *self.problem;
        let simulation = probe.run.simulation();
        let is_running = |owner| owner == node && simulation.status(node) == NodeStatus::Up;
        simulation.owners(key).any(is_running)
            && troubled_keys(&probe.run, node).any(|troubled| troubled == key)
    }

    /// Returns true if the ledger lists a required write as lost or stranded.
    fn has_recorded_loss(&self, probe: &Probe) -> bool {
        let simulation = probe.run.simulation();
        let losses = probe.run.ledger().losses(simulation);
        let stranded = probe.run.ledger().stranded_writes(simulation);
        let lost = losses.iter().map(|loss| loss.write);
        let mut gone = lost.chain(stranded.iter().map(|write| write.id));
        gone.any(|id| {
            self.acknowledged_writes()
                .any(|write| has_written(write, id))
        })
    }

    /// Returns true if all replicas answer without a required write. If only some replicas or a cache
    /// lack it, they are stale, but the write is not lost. A deletion differs once its tombstones are
    /// purged, because nothing then keeps one replica's old value from spreading.
    fn is_write_unreadable(&self, mut probe: Probe) -> bool {
        let is_purged = self.is_deletion_purged(&probe);
        let mut reads = self.perform_final_reads(&mut probe);
        reads.retain(|read| has_succeeded(read) && read.cached.is_none());
        let misses = reads.iter().filter(|it| self.misses_a_write(it)).count();
        misses > 0 && (is_purged || misses == reads.len())
    }

    /// Returns true if a required write is a deletion whose tombstone no replica has any longer.
    fn is_deletion_purged(&self, probe: &Probe) -> bool {
        let simulation = probe.run.simulation();
        let mut versions = self.acknowledged_writes().filter_map(last_version);
        versions.any(|version| {
            let is_held = |node| simulation.held(node, version.key).contains(version);
            version.value.is_tombstone() && !simulation.member_ids().any(is_held)
        })
    }

    /// Reads the key as the problem's client does, through the cache. Then reads it at each replica,
    /// unless the change works by choosing the replica. The client then reads often enough for a
    /// round robin to offer it each one. Returns the reads with their answers.
    fn perform_final_reads(&self, probe: &mut Probe) -> Vec<RunOperation> {
        let Problem {
            client, node, key, ..
        } = *self.problem;
        let Some(mut request) = probe.read_request(client, node, key) else {
            return Vec::new();
        };
        // The problem's read may name a replica or a level, which override those of its client.
        if let FixTarget::Read(_, origin) = self.problem.target
            && let Some(read) = self.operation(origin)
            && let Some(logged) = self.played.run.logged_op(read.op)
            && let Command::Submit(submitted) = &logged.command
        {
            request.node = submitted.node;
            request.level = submitted.level;
        }
        let mut reads = Vec::from_iter(probe.read(&request));
        if !self.behaviour.routes_reads {
            reads.extend(probe.read_everywhere(&request, node, &self.played.run));
        } else if reads.first().is_some_and(|read| probe.rotates(read)) {
            let others = probe
                .run
                .simulation()
                .member_ids()
                .count()
                .min(MAX_REPLICAS)
                - 1;
            reads.extend((0..others).filter_map(|_| probe.read(&request)));
        }
        reads
    }
}

/// Returns true if a change of the primary has rolled `write` back, or has stranded it.
fn is_discarded(write: &RunOperation, probe: &Probe) -> bool {
    let simulation = probe.run.simulation();
    let ledger = probe.run.ledger();
    let is_rolled_back =
        |loss: &Loss| loss.reason == LossReason::RolledBack && has_written(write, loss.write);
    let mut stranded = ledger.stranded_writes(simulation).into_iter();
    ledger.losses(simulation).iter().any(is_rolled_back)
        || stranded.any(|version| has_written(write, version.id))
}

fn is_about_reads(kind: AnomalyKind) -> bool {
    match kind {
        AnomalyKind::Broken(guarantee) => guarantee.is_read_guarantee(),
        _ => kind == AnomalyKind::StaleRead,
    }
}
