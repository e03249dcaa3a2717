//! Finds out whether anything will still happen without a command, by running a copy ahead.
//!
//! ```text
//! now ── unchanged ──► checkpoint ── one round ──► three ideal rounds ──► nothing will happen
//! ```
//!
//! A round lasts until all pending messages and one-time timers are due, plus the protocol's
//! reaction time. Replicas repeat gossip, hints and unacknowledged writes forever, so each of these
//! gets through eventually, but there is no bound on how long that takes. The last rounds therefore
//! run under ideal conditions, in which links neither lose nor delay messages, and each replica
//! gossips with all others.
//!
//! The copy first runs to the next checkpoint. All queries that are made before the same checkpoint
//! reach the same state there, so the answer depends only on the run and not on earlier queries. If
//! the copy runs out of steps or is flooded with messages, the answer is that something may still happen.

use std::mem;

use super::forecast::{AwaitedChange, ChangeForecast};
use crate::{
    action::{AntiEntropy, AntiEntropySchedule},
    base::{RunPosition, SimDuration, SimTime},
    protocol::{AdminCommand, EventKind, MessageKind, ReplicaEvent, Timer, sql::SqlTimer},
    sim::halt_reason::Halt,
    sim::{Fact, Simulation, simulation::ScheduledEvent},
};

/// The most steps between two checkpoints.
const CHECKPOINT_STEPS: u64 = 4_096;
/// The time between two checkpoints, unless the reaction time is longer.
const CHECKPOINT_TIME: SimDuration = SimDuration::secs(1);
/// The steps that a copy may take after its checkpoint.
const STEP_BUDGET: u64 = 40_000;
/// The budget of steps when looking for data changes under a protocol with a leader. Its rounds are
/// short but take many steps, because every monitor probes every member all the time.
const STEP_BUDGET_WITH_LEADER: u64 = 4_000_000;
/// The steps that each pending event adds to the budget.
const STEPS_PER_EVENT: u64 = 16;
/// The number of ideal rounds. A hint needs two rounds, because its holder closes the hint file
/// before sending it. A full resync also needs two, one for its delay and one for the copy.
const IDEAL_ROUNDS: usize = 3;
/// A century in nanoseconds, which is longer than the grace period of any tombstone.
const CENTURY: i64 = 100 * 365 * 86_400 * 1_000_000_000;

impl AwaitedChange {
    fn matches(self, fact: &Fact) -> bool {
        match self {
            _ if matches!(fact.kind, EventKind::Membership { .. }) => true,
            Self::Data => {
                fact.kind.changes_data() || matches!(fact.kind, EventKind::ProgramFailed(_))
            }
            Self::Status => matches!(
                fact.kind,
                EventKind::Replication { .. }
                    | EventKind::LivenessChanged { .. }
                    | EventKind::HintStored { .. }
                    | EventKind::HintExpired { .. }
                    | EventKind::HintDelivered { .. }
                    | EventKind::Delivered {
                        kind: MessageKind::Hint,
                        ..
                    }
            ),
        }
    }

    /// Returns true if the state of `simulation` alone shows that this change never comes.
    fn is_ruled_out(self, simulation: &Simulation) -> bool {
        match self {
            Self::Data => {
                simulation.program_failure().is_some() || simulation.has_no_data_to_move()
            }
            Self::Status => !simulation.settings.protocol.has_replica_status(),
        }
    }
}

/// Finds out whether the `awaited` change may come to `simulation` without a command.
pub(super) fn forecast(simulation: &Simulation, awaited: AwaitedChange) -> ChangeForecast {
    if awaited.is_ruled_out(simulation) {
        return ChangeForecast::default();
    }
    let checkpoint = next_checkpoint(simulation);
    let mut ahead = LookAhead {
        copy: simulation.clone(),
        awaited,
    };
    if ahead.finds_change_before(checkpoint) {
        return ChangeForecast {
            may_come: true,
            valid_before: RunPosition {
                step: ahead.copy.step,
                time: checkpoint.time,
            },
        };
    }

    let next_event = ahead.copy.next_at().unwrap_or(checkpoint.time);
    ahead.copy.advance_clock(next_event.min(checkpoint.time));
    ChangeForecast {
        may_come: !awaited.is_ruled_out(&ahead.copy) && ahead.finds_later_change(),
        valid_before: checkpoint,
    }
}

fn next_checkpoint(simulation: &Simulation) -> RunPosition {
    let next_multiple = |now: u64, interval: u64| (now / interval + 1).saturating_mul(interval);
    let interval = simulation
        .settings
        .protocol
        .reaction_time()
        .max(CHECKPOINT_TIME);
    RunPosition {
        step: next_multiple(simulation.step, CHECKPOINT_STEPS),
        time: SimTime(next_multiple(
            simulation.now.as_nanos(),
            interval.as_nanos(),
        )),
    }
}

/// A copy of a simulation that runs ahead in search of a change.
struct LookAhead {
    copy: Simulation,
    awaited: AwaitedChange,
}

impl LookAhead {
    /// Runs until `end`, or until the change is found or ruled out. A flood of messages counts as
    /// a change, because it cannot be ruled out then.
    fn finds_change_before(&mut self, end: RunPosition) -> bool {
        let copy = &mut self.copy;
        let start = copy.step;
        // The caller may have made a replica act before this call.
        let mut facts = mem::take(&mut copy.facts);
        while !facts.drain(..).any(|fact| self.awaited.matches(&fact)) {
            let is_due = copy.step < end.step && copy.next_at().is_some_and(|at| at <= end.time);
            if !is_due {
                return false;
            }
            // This check may cost as much as many steps, so it runs only when the number of steps
            // taken is a power of two.
            if (copy.step - start).is_power_of_two() && self.awaited.is_ruled_out(copy) {
                return false;
            }
            if let Err(halt) = copy.step(&mut facts) {
                // Nothing changes after a program has failed.
                return halt != Halt::ProgramFailed;
            }
        }
        true
    }

    /// Runs until `time`. Returns true if the change comes, or if the copy reaches `last_step`.
    fn may_change_until(&mut self, time: SimTime, last_step: u64) -> bool {
        self.finds_change_before(RunPosition {
            step: last_step,
            time,
        }) || self.copy.step >= last_step
    }

    /// Runs on from the checkpoint.
    fn finds_later_change(mut self) -> bool {
        let is_data = self.awaited == AwaitedChange::Data;
        let settings = &self.copy.settings;
        let has_leader = settings.protocol.leader_role().is_some();
        let budget = if is_data && has_leader {
            STEP_BUDGET_WITH_LEADER
        } else {
            STEP_BUDGET
        };
        let last_step = self.copy.step + budget + STEPS_PER_EVENT * self.copy.queue.len();

        if self.round_finds_change(last_step) {
            return true;
        }
        // A later attempt may go to another replica, and succeed where the earlier ones failed.
        while is_data && self.may_repeat_a_write() {
            if self.round_finds_change(last_step) {
                return true;
            }
        }
        // A program's calls are costly, and further rounds only give replicas that differ more time.
        if self.copy.settings.program().is_some() && self.copy.converged() {
            return false;
        }
        if is_data && self.copy.election_may_change_data() {
            return true;
        }
        if is_data
            && self.copy.will_purge()
            && self.after_purge().ideal_rounds_find_change(last_step)
        {
            return true;
        }
        self.ideal_rounds_find_change(last_step)
    }

    /// Returns true if a client that repeats its writes waits for a timeout, or for its next attempt.
    fn may_repeat_a_write(&self) -> bool {
        self.copy.queue.iter().any(|(_, event)| {
            let (ScheduledEvent::Timeout(op) | ScheduledEvent::WriteRetry(op)) = event else {
                return false;
            };
            self.copy
                .open
                .get(*op)
                .is_some_and(|open| open.retry.is_some())
        })
    }

    /// Runs for one round.
    fn round_finds_change(&mut self, last_step: u64) -> bool {
        let copy = &self.copy;
        let last_due = copy
            .queue
            .iter()
            .filter(|(_, event)| self.is_pending_work(event))
            .map(|(at, _)| at)
            .max();
        let end = last_due.unwrap_or(copy.now) + copy.settings.protocol.reaction_time();
        self.may_change_until(end, last_step)
    }

    /// Returns false for events that recur forever or will have no effect.
    fn is_pending_work(&self, event: &ScheduledEvent) -> bool {
        match event {
            ScheduledEvent::Arrival(message) => self.copy.will_arrive(message),
            // This timer stays after its commit has ended, and may be a day away.
            ScheduledEvent::Timer {
                node,
                timer: Timer::Sql(SqlTimer::SemiSyncTimeout(_)),
                ..
            } if self.awaited == AwaitedChange::Data => self.copy.hides_commit_until_timeout(*node),
            ScheduledEvent::Timer { timer, .. } => timer.continues_work(),
            ScheduledEvent::Timeout(op)
            | ScheduledEvent::ReadRetry(op)
            | ScheduledEvent::WriteRetry(op) => self.copy.open.contains(*op),
            ScheduledEvent::CatchUp(link) => self.copy.catch_up.has_push_on(*link),
            ScheduledEvent::JobTry(ends) => self.copy.is_job_waiting(*ends),
            ScheduledEvent::Cache(_)
            | ScheduledEvent::Gossip(_)
            | ScheduledEvent::WorkloadOperation { .. }
            | ScheduledEvent::DriverCheck
            | ScheduledEvent::Transfer
            | ScheduledEvent::HealthCheck => false,
        }
    }

    /// Runs the rounds in which everything that replicas retry succeeds.
    fn ideal_rounds_find_change(mut self, last_step: u64) -> bool {
        if !self
            .copy
            .settings
            .protocol
            .may_exchange_messages_endlessly()
        {
            self.copy.network.remove_chance();
        }
        self.copy.spread_heartbeats();
        let gossip = self.copy.settings.anti_entropy.periodic();
        if gossip.is_some() {
            self.copy.settings.anti_entropy = AntiEntropySchedule::Off;
        }
        let needs_gossip = gossip.is_some()
            && self.awaited == AwaitedChange::Data
            && self.copy.connected_replicas_differ();

        for _ in 0..IDEAL_ROUNDS {
            if needs_gossip
                && let Some(gossip) = gossip
                && self.gossip_finds_change(gossip, last_step)
            {
                return true;
            }
            if self.round_finds_change(last_step) {
                return true;
            }
        }
        false
    }

    /// Lets each running replica in turn gossip with all others.
    fn gossip_finds_change(&mut self, gossip: AntiEntropy, last_step: u64) -> bool {
        let exchange = AdminCommand::Exchange(AntiEntropy {
            fan_out: u16::MAX,
            ..gossip
        });
        for node in self.copy.node_ids() {
            if !self.copy.is_up(node) || self.copy.is_replacing(node) {
                continue;
            }
            self.copy
                .run_replica(node, 0, ReplicaEvent::Admin(exchange));
            if self.may_change_until(self.copy.now, last_step) {
                return true;
            }
        }
        false
    }

    /// Returns a copy in which the replicas have purged their tombstones. It moves their clocks
    /// ahead, because the grace period may last for days.
    fn after_purge(&self) -> Self {
        let mut copy = self.copy.clone();
        for node in copy.node_ids() {
            let target = &mut copy.nodes[node.index()];
            target.skew = target.skew.saturating_add(CENTURY);
            let life = target.life;
            copy.on_timer(node, life, Timer::Compact);
        }
        Self {
            copy,
            awaited: self.awaited,
        }
    }
}
