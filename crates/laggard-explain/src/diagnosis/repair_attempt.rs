//! Tests on a copy of the run whether a replica receives the writes it misses, or whether all
//! replicas converge, either by themselves or after some commands.

use std::task::Poll;

use laggard_run::{
    Timeline,
    check::{AnomalyKind, Ledger},
};
use laggard_sim::{
    EventKind, Fact, Halt, KeyId, NodeId, NodeStatus, Seed, SimDuration, SimTime, Simulation,
    WriteId,
    action::{Command, WorkloadSwitch},
    cache::CacheCommand,
    data::{KeyState, Version},
    protocol::sql::{ProcessState, SqlRole},
};

use super::sacrifice::Sacrifice;
use crate::{
    cause::has_write,
    conflicts::conflicts_in,
    rerun::{Rerun, RunEnd},
    statistics::Slowest,
};

/// A copy of a run for experiments.
#[derive(Debug, Clone)]
pub(super) struct SimulationFork {
    pub(super) simulation: Simulation,
    pub(super) ledger: Ledger,
    /// The facts of the last step or command.
    pub(super) facts: Vec<Fact>,
}

impl SimulationFork {
    pub(super) fn of(timeline: &Timeline) -> Self {
        let simulation = timeline.simulation().clone();
        let ledger = timeline.ledger().clone();
        Self {
            simulation,
            ledger,
            facts: Vec::new(),
        }
    }

    fn end(&self) -> RunEnd<'_> {
        RunEnd {
            simulation: &self.simulation,
            ledger: &self.ledger,
            slowest: Slowest::default(),
        }
    }

    /// Performs the next step if it is due by `limit`, and returns whether it was.
    pub(super) fn step(&mut self, limit: SimTime) -> Result<bool, Halt> {
        self.facts.clear();
        let is_due = self.simulation.step_within(limit, &mut self.facts)?;
        if is_due {
            self.ledger.observe_all(&self.facts, &self.simulation);
        }
        Ok(is_due)
    }

    /// Stops the workload, because one of its later writes would look like a repair.
    fn stop_workload(&mut self) {
        if self.simulation.workload_running() {
            self.apply(&Command::Workload(WorkloadSwitch::Stop));
        }
    }

    /// Returns a copy that has gone on with another `seed` for the time `delay`. In a busy cluster,
    /// it stops sooner. The steps are subtracted from `steps_left`.
    pub(super) fn later(&self, delay: SimDuration, seed: Seed, steps_left: &mut u64) -> Self {
        let mut copy = self.clone();
        copy.simulation.reseed(seed);
        copy.stop_workload();
        let end = copy.simulation.position().time + delay;
        for _ in 0..MAX_DELAY_STEPS {
            *steps_left = steps_left.saturating_sub(1);
            match copy.step(end) {
                Ok(true) => {}
                Ok(false) => {
                    copy.simulation.advance_clock(end);
                    break;
                }
                Err(_) => break,
            }
        }
        copy
    }

    /// Returns true if `node` has received every acknowledged write that a running replica has.
    pub(super) fn has_all_writes(&self, node: NodeId) -> bool {
        let simulation = &self.simulation;
        simulation.key_ids().all(|key| {
            let staleness = self
                .ledger
                .staleness(key, simulation.held(node, key), simulation);
            let mut missing = staleness.into_iter().flat_map(|stale| stale.missing);
            missing.all(|write| {
                let has_it = |other| {
                    simulation.status(other) == NodeStatus::Up
                        && (simulation.held(other, key).contains_id(write)
                            || is_hidden(simulation, other, key, write))
                };
                is_hidden(simulation, node, key, write) || !simulation.node_ids().any(has_it)
            })
        })
    }

    /// Applies `command`, and returns false if the simulation refuses it.
    pub(super) fn apply(&mut self, command: &Command) -> bool {
        self.facts.clear();
        let is_accepted = self.simulation.apply(command, &mut self.facts).is_ok();
        self.ledger.observe_all(&self.facts, &self.simulation);
        is_accepted
    }
}

/// Returns true if a SQL server has `write` in its log, but does not show it yet.
fn is_hidden(simulation: &Simulation, node: NodeId, key: KeyId, write: WriteId) -> bool {
    let view = simulation.sql_view(node);
    view.is_some_and(|view| view.hidden.contains(&(key, write)))
}

/// The maximum number of steps in one attempt.
const MAX_STEPS: u64 = 40_000;
/// The most steps for which a repair is watched after it has reached its goal.
const MAX_AFTERMATH_STEPS: u64 = 2_000;
/// The most steps by which a repair is put off.
const MAX_DELAY_STEPS: u64 = 5_000;
/// A longer wait is too slow to be the only advice. An attempt goes on beyond it only while data
/// may still change.
pub(super) const LONG_WAIT: SimDuration = SimDuration::secs(120);
/// No attempt looks further ahead.
pub(super) const LOOK_AHEAD: SimDuration = SimDuration::secs(30 * 86_400);
/// After this many steps, the attempt checks whether anything can still change.
const REACHABILITY_INTERVAL: u64 = 64;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum RepairGoal {
    /// The replica has received these writes.
    CaughtUp(MissingWrites),
    /// The replica holds the same state as `other`, and is not in conflict with any replica.
    ConflictEnded {
        node: NodeId,
        other: NodeId,
        key: KeyId,
    },
    /// All replicas hold the same state of every key. `outlier` is a replica with the rarest state.
    Convergence { outlier: NodeId },
    /// No cache has an entry of the key that is stale or outdated.
    FreshCache(KeyId),
    /// The replica from which the cache loads has received these writes. Until then an eviction
    /// would only lead to another stale fill.
    FreshSource(MissingWrites),
}

impl RepairGoal {
    /// Returns the goal that all replicas converge, or `None` if they agree already.
    pub(super) fn convergence(simulation: &Simulation) -> Option<Self> {
        simulation.key_ids().find_map(|key| {
            let state = |node| simulation.held(node, key).digest();
            let owners = || simulation.owners(key);
            let same = |node: &NodeId| {
                owners()
                    .filter(|other| state(*other) == state(*node))
                    .count()
            };
            let outlier = owners().min_by_key(same)?;
            (same(&outlier) < owners().count()).then_some(Self::Convergence { outlier })
        })
    }

    /// Returns the first goal on the way to a fresh cache, or `None` if it has no stale entry.
    /// `sources` are the replicas that answered its last load.
    pub(super) fn fresh_cache(
        start: &SimulationFork,
        key: KeyId,
        sources: &[NodeId],
    ) -> Option<Self> {
        let goal = Self::FreshCache(key);
        if goal.is_reached(start) {
            return None;
        }
        // One fresh answer is enough for a load that asks several replicas.
        let missing = sources
            .iter()
            .map(|node| MissingWrites::at(start, *node, key));
        let missing: Option<Vec<MissingWrites>> = missing.collect();
        let first = missing.and_then(|all| all.into_iter().next());
        Some(first.map_or(goal, Self::FreshSource))
    }

    /// Returns the replicas that have the write for which this goal waits.
    pub(super) fn holders(&self, simulation: &Simulation) -> Vec<NodeId> {
        match self {
            Self::CaughtUp(missing) | Self::FreshSource(missing) => missing.holders(simulation),
            _ => Vec::new(),
        }
    }

    /// The replica that needs repair most, or `None` if only the cache does.
    pub(super) fn node(&self) -> Option<NodeId> {
        match self {
            Self::CaughtUp(missing) | Self::FreshSource(missing) => Some(missing.node),
            Self::FreshCache(_) => None,
            Self::ConflictEnded { node, .. } | Self::Convergence { outlier: node } => Some(*node),
        }
    }

    fn awaits_start(&self, simulation: &Simulation) -> bool {
        self.node()
            .is_some_and(|node| is_starting(simulation, node))
    }

    fn is_unreachable(&self, simulation: &Simulation) -> bool {
        if let Self::FreshCache(key) = self {
            let mut entries = simulation.cache_entries();
            let expires =
                entries.any(|(_, cached, entry)| cached == *key && entry.expires.is_some());
            return !expires && simulation.settled();
        }
        // Replicas can also come to agree by purging tombstones.
        let may_purge = matches!(self, Self::Convergence { .. }) && simulation.will_purge();
        simulation.settled() && !may_purge && !self.awaits_start(simulation)
    }

    /// Returns true if this goal must be checked again after `fact`.
    fn may_depend_on(&self, fact: &Fact) -> bool {
        // A replica also catches up when the last copy of a write that it would reject is gone,
        // and a copy can go in many ways.
        matches!(self, Self::CaughtUp(_) | Self::FreshSource(_))
            || fact.kind.changes_data()
            || matches!(
                fact.kind,
                EventKind::Purged { .. }
                    | EventKind::Rejected { .. }
                    | EventKind::Cache(_)
                    | EventKind::Replication { .. }
            )
    }

    fn is_reached(&self, copy: &SimulationFork) -> bool {
        match self {
            Self::CaughtUp(missing) | Self::FreshSource(missing) => {
                missing.have_arrived(copy) && !is_starting(&copy.simulation, missing.node)
            }
            Self::ConflictEnded { node, other, key } => {
                let digest = |node: &NodeId| copy.simulation.held(*node, *key).digest();
                digest(node) == digest(other)
                    && conflicts_in(&copy.simulation, &copy.ledger, *key)[node.index()].is_none()
            }
            Self::Convergence { .. } => copy.simulation.converged(),
            Self::FreshCache(key) => {
                let simulation = &copy.simulation;
                let caches = simulation.scenario().cache_ids();
                let mut values = caches.filter_map(|cache| simulation.cached(cache, *key));
                values.all(|value| {
                    let outdated = copy.ledger.outdated_cache_entries(simulation);
                    let staleness = copy.ledger.staleness(*key, value, simulation);
                    staleness.is_none() && outdated.iter().all(|entry| entry.key != *key)
                })
            }
        }
    }
}

/// The writes of a key that a replica lacks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct MissingWrites {
    node: NodeId,
    pub(super) key: KeyId,
    writes: Vec<WriteId>,
    /// What the replica shows without them.
    shown: KeyState,
}

impl MissingWrites {
    pub(super) fn at(start: &SimulationFork, node: NodeId, key: KeyId) -> Option<Self> {
        if !start.simulation.is_owner(node, key) {
            return None;
        }
        let staleness =
            start
                .ledger
                .staleness(key, start.simulation.held(node, key), &start.simulation)?;
        Some(Self {
            node,
            key,
            writes: staleness.missing,
            shown: start.simulation.held(node, key).clone(),
        })
    }

    /// Returns the other replicas that have received the newest of these writes, the running ones
    /// first.
    pub(super) fn holders(&self, simulation: &Simulation) -> Vec<NodeId> {
        let has_write = |node: &NodeId| {
            self.writes.last().is_some_and(|write| {
                let held = simulation.held(*node, self.key).versions();
                held.iter().any(|version| version.id == *write)
                    || is_hidden(simulation, *node, self.key, *write)
            })
        };
        let others = simulation.node_ids().filter(|node| *node != self.node);
        let mut holders: Vec<NodeId> = others.filter(has_write).collect();
        holders.sort_by_key(|node| simulation.status(*node) != NodeStatus::Up);
        holders
    }

    /// Returns true if the replica shows all of these writes, or later ones.
    fn have_arrived(&self, copy: &SimulationFork) -> bool {
        let SimulationFork {
            simulation, ledger, ..
        } = copy;
        let held = simulation.held(self.node, self.key);
        // A replica also stops being stale when the write is lost, but its readers gain nothing.
        *held != self.shown
            && ledger.staleness(self.key, held, simulation).is_none()
            && self
                .writes
                .iter()
                .all(|write| self.has_arrived(*write, simulation, ledger))
    }

    fn has_arrived(&self, write: WriteId, simulation: &Simulation, ledger: &Ledger) -> bool {
        let Some(record) = ledger.record(self.key, write) else {
            // The ledger forgets a write once every replica has it, but it also forgets a lost
            // write.
            return !ledger.anomalies().iter().any(|anomaly| {
                anomaly.kind == AnomalyKind::LostWrite && anomaly.write == Some(write)
            });
        };
        // The ledger stops tracking a write that all replicas had before the replication factor
        // was raised, so check the replica's state too.
        let rule = simulation.settings().conflict_resolution(self.key);
        record.reflected(self.node).is_some()
            || simulation
                .held(self.node, self.key)
                .reflects(&record.version, rule)
    }
}

/// How an attempt has ended.
#[derive(Debug, Clone, Copy)]
pub(super) enum AttemptOutcome {
    /// The goal was reached after this time.
    Helped(SimDuration),
    /// No data changes any more.
    Failed,
    /// The attempt stopped after this time, although data may still change.
    Stopped(SimDuration),
}

#[derive(Debug)]
pub(super) struct RepairAttempt {
    copy: SimulationFork,
    /// The accepted commands.
    pub(super) commands: Vec<Command>,
    began: SimTime,
    until: SimTime,
    /// The time after `began` at which a long attempt next asks whether data may still change.
    next_check: SimDuration,
    steps: u64,
}

impl RepairAttempt {
    /// Applies `commands` to a copy of the run, and begins an attempt that ends after `limit`.
    /// Returns `None` if all commands are refused.
    pub(super) fn new(
        start: &SimulationFork,
        commands: Vec<Command>,
        limit: SimDuration,
    ) -> Option<Self> {
        let mut copy = start.clone();
        copy.stop_workload();
        let waits_only = commands.is_empty();
        let mut accepted = Vec::new();
        for command in commands {
            if copy.apply(&command) {
                accepted.push(command);
            }
        }
        if accepted.is_empty() && !waits_only {
            return None;
        }
        let began = copy.simulation.position().time;
        Some(Self {
            copy,
            commands: accepted,
            began,
            until: began + limit,
            next_check: LONG_WAIT,
            steps: 0,
        })
    }

    /// Continues the attempt for at most `steps_left` steps, and subtracts them.
    pub(super) fn advance(
        &mut self,
        goal: &RepairGoal,
        steps_left: &mut u64,
    ) -> Poll<AttemptOutcome> {
        loop {
            let mut facts = self.copy.facts.iter();
            let has_changed = self.steps == 0 || facts.any(|fact| goal.may_depend_on(fact));
            let simulation = &self.copy.simulation;
            let elapsed = simulation.position().time.since(self.began);
            if has_changed && goal.is_reached(&self.copy) {
                return Poll::Ready(AttemptOutcome::Helped(elapsed));
            }
            if self.is_hopeless(goal) {
                return Poll::Ready(AttemptOutcome::Failed);
            }
            self.schedule_next_check();
            if self.steps == MAX_STEPS {
                return Poll::Ready(self.outcome_at_limit(elapsed));
            }
            match self.copy.step(self.until) {
                Ok(true) => self.steps += 1,
                Ok(false) => {
                    return Poll::Ready(self.outcome_at_limit(self.until.since(self.began)));
                }
                Err(_) => return Poll::Ready(self.outcome_at_limit(elapsed)),
            }
            if *steps_left == 0 {
                return Poll::Pending;
            }
            *steps_left -= 1;
        }
    }

    /// Completes an attempt that has reached `goal`, and compares the result with the run at
    /// `start`. It evicts the cache entry if the goal calls for that. It then lets the copy settle,
    /// because the commands may harm other keys later.
    pub(super) fn settle_and_compare(
        &mut self,
        start: &SimulationFork,
        goal: &RepairGoal,
    ) -> Rerun {
        let copy = &mut self.copy;
        if let RepairGoal::FreshSource(missing) = goal {
            copy.apply(&Command::Cache(CacheCommand::Evict(missing.key, None)));
        }
        if !self.commands.is_empty() {
            let limit = copy.simulation.position().time + LONG_WAIT;
            for step in 0..MAX_AFTERMATH_STEPS {
                let is_at_rest = step.is_multiple_of(REACHABILITY_INTERVAL)
                    && copy.simulation.settled()
                    && !is_promoting(&copy.simulation);
                if is_at_rest {
                    break;
                }
                if copy.step(limit) != Ok(true) {
                    break;
                }
            }
        }
        let mut effect = Rerun::between(start.end(), copy.end());
        for primary in copy.simulation.primaries() {
            if let Some(successor) = start.simulation.promoted_after(primary)
                && start.simulation.is_primary(primary)
                && !copy.simulation.is_primary(successor)
            {
                effect.add_undone_failover(&start.simulation, successor);
            }
        }
        effect
    }

    /// Returns what the commands have cost in acknowledged writes since `start`.
    pub(super) fn sacrifice(&self, start: &SimulationFork) -> Sacrifice {
        let before = &start.simulation;
        let after = &self.copy.simulation;
        // Without a leader, a write gives way only to a rival, and then counts as lost.
        if self.commands.is_empty() || before.settings().protocol.has_no_leader() {
            return Sacrifice::default();
        }
        let is_discarded = |version: &&Version| {
            let mut nodes = before.node_ids();
            nodes.any(|node| {
                before.held(node, version.key).contains(version) && !has_write(after, node, version)
            })
        };
        let records = before.key_ids().flat_map(|key| start.ledger.records(key));
        let acknowledged = records.filter(|record| record.acknowledgement.is_some());
        let versions = acknowledged.map(|record| &*record.version);
        let discarded: Vec<&Version> = versions.filter(is_discarded).collect();
        let mut stranded = self.copy.ledger.stranded_writes(after);
        stranded.retain(|version| discarded.iter().all(|other| other.id != version.id));
        let contents = |version: &Version| (version.key, version.value.clone());
        Sacrifice {
            discarded: discarded.into_iter().map(contents).collect(),
            stranded: stranded.into_iter().map(contents).collect(),
        }
    }

    /// Returns true if `goal` holds now. A replica can catch up and then lose the write again.
    pub(super) fn has_reached(&self, goal: &RepairGoal) -> bool {
        goal.is_reached(&self.copy)
    }

    /// Returns true if a check is due and shows that `goal` can no longer be reached. The check is
    /// costly, so it is due every [`REACHABILITY_INTERVAL`] steps at first, and after [`LONG_WAIT`]
    /// only at `next_check`.
    fn is_hopeless(&self, goal: &RepairGoal) -> bool {
        let simulation = &self.copy.simulation;
        let elapsed = self.elapsed_at_next_step();
        if elapsed <= LONG_WAIT {
            self.steps.is_multiple_of(REACHABILITY_INTERVAL) && goal.is_unreachable(simulation)
        } else {
            elapsed >= self.next_check && simulation.settled() && !goal.awaits_start(simulation)
        }
    }

    /// Once `next_check` has come, moves it to twice the elapsed time.
    fn schedule_next_check(&mut self) {
        let elapsed = self.elapsed_at_next_step();
        if elapsed > LONG_WAIT && elapsed >= self.next_check {
            self.next_check = elapsed.scaled(200);
        }
    }

    fn elapsed_at_next_step(&self) -> SimDuration {
        let next_step = self.copy.simulation.next_at().unwrap_or(self.until);
        next_step.since(self.began)
    }

    fn outcome_at_limit(&self, after: SimDuration) -> AttemptOutcome {
        if self.copy.simulation.settled() {
            AttemptOutcome::Failed
        } else {
            AttemptOutcome::Stopped(after)
        }
    }
}

/// Returns true for a SQL server that is starting. It may have its data, but it does not answer
/// yet.
fn is_starting(simulation: &Simulation, node: NodeId) -> bool {
    simulation
        .sql_view(node)
        .is_some_and(|view| matches!(view.process, ProcessState::Starting(_)))
}

/// Returns true while the promotion of a SQL server is in progress.
fn is_promoting(simulation: &Simulation) -> bool {
    let mut views = simulation
        .node_ids()
        .filter_map(|node| simulation.sql_view(node));
    views.any(|view| matches!(view.role, SqlRole::Promoting(_)))
}
