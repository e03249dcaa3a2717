//! Will anything still happen without a command? A copy of the run goes on and finds out, under every protocol.
//!
//! ```text
//! now ── as it is ──► checkpoint ── as it is: one round ──► with luck: three rounds ──► nothing will happen
//! ```
//!
//! A round lasts until all pending messages and one-time timers are due, and for the protocol's reaction time after
//! that. Replicas repeat gossip, hints and unacknowledged writes for ever, so each of them gets through some day. No bound
//! covers that day. Instead the copy has luck: links lose and delay nothing, and each replica gossips with all others.
//!
//! All questions before one checkpoint see the same copy there. So the answer depends on the run alone, and not on the
//! questions before it. If the copy runs out of steps, the answer is that something may still happen.

use std::mem;

use super::forecast::{AwaitedChange, ChangeForecast};
use crate::{
    action::AntiEntropy,
    base::{RunPosition, SimDuration, SimTime},
    protocol::{AdminCommand, EventKind, MessageKind, ReplicaEvent, Timer},
    sim::{Fact, Simulation, simulation::ScheduledEvent},
};

/// The most steps between two checkpoints.
const CHECKPOINT_STEPS: u64 = 4_096;
/// The time between two checkpoints, unless the reaction time is longer.
const CHECKPOINT_TIME: SimDuration = SimDuration::secs(1);
/// The steps of a copy after its checkpoint: this many, and some more for each pending event.
const STEP_BUDGET: (u64, u64) = (40_000, 16);
/// The same for data under a leader. Its rounds are short, but every monitor probes every member throughout.
const STEP_BUDGET_WITH_LEADER: u64 = 4_000_000;
/// A hint needs two rounds: its holder closes the file, then sends it. So does a full resync: the delay, then the copy.
const LUCKY_ROUNDS: usize = 3;
/// A century in nanoseconds: longer than the grace of any tombstone.
const CENTURY: i64 = 100 * 365 * 86_400 * 1_000_000_000;

impl AwaitedChange {
    fn matches(self, fact: &Fact) -> bool {
        match self {
            Self::Data => fact.kind.changes_data(),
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
}

impl Simulation {
    pub(super) fn may_come(&self, awaited: AwaitedChange) -> bool {
        self.forecasts
            .may_come(awaited, self.position(), || self.look_ahead(awaited))
    }

    fn look_ahead(&self, awaited: AwaitedChange) -> ChangeForecast {
        if self.rules_out(awaited) {
            return ChangeForecast::default();
        }
        let next = |now: u64, interval: u64| (now / interval + 1).saturating_mul(interval);
        let at = SimTime(next(
            self.now.0,
            self.settings
                .protocol
                .reaction_time()
                .max(CHECKPOINT_TIME)
                .0,
        ));
        let checkpoint = RunPosition {
            step: next(self.step, CHECKPOINT_STEPS),
            at,
        };
        let mut copy = self.clone();
        if copy.finds_change(awaited, checkpoint) {
            return ChangeForecast {
                may_come: true,
                valid_before: RunPosition {
                    step: copy.step,
                    at,
                },
            };
        }
        copy.advance_clock(copy.next_at().map_or(at, |next| next.min(at)));
        let may_come = !copy.rules_out(awaited) && copy.finds_later_change(awaited);
        ChangeForecast {
            may_come,
            valid_before: checkpoint,
        }
    }

    /// True if the state alone shows that the change never comes.
    fn rules_out(&self, awaited: AwaitedChange) -> bool {
        awaited == AwaitedChange::Data && self.has_no_data_to_move()
    }

    /// Runs this copy until `end`, or until it finds the change or can rule it out.
    fn finds_change(&mut self, awaited: AwaitedChange, end: RunPosition) -> bool {
        let start = self.step;
        // The caller may have made a replica act before this call.
        let mut facts = mem::take(&mut self.facts);
        while !facts.drain(..).any(|fact| awaited.matches(&fact)) {
            let is_due = self.step < end.step && self.next_at().is_some_and(|at| at <= end.at);
            // The check may cost as much as many steps.
            if !is_due || (self.step - start).is_power_of_two() && self.rules_out(awaited) {
                return false;
            }
            self.step(&mut facts);
        }
        true
    }

    /// Runs this copy on from its checkpoint.
    fn finds_later_change(mut self, awaited: AwaitedChange) -> bool {
        let is_data = awaited == AwaitedChange::Data;
        let has_leader = !self.settings.protocol.has_no_leader();
        let budget = if is_data && has_leader {
            STEP_BUDGET_WITH_LEADER
        } else {
            STEP_BUDGET.0
        };
        let last_step = self.step + budget + STEP_BUDGET.1 * self.queue.len();
        self.round_finds_change(awaited, last_step)
            || is_data && self.election_may_change_data()
            || is_data
                && self.will_purge()
                && self.after_purge().luck_finds_change(awaited, last_step)
            || self.luck_finds_change(awaited, last_step)
    }

    /// Runs this copy for one round. True also if it reaches `last_step`.
    fn round_finds_change(&mut self, awaited: AwaitedChange, last_step: u64) -> bool {
        let is_pending_work = |event: &ScheduledEvent| match event {
            ScheduledEvent::Arrival(message) => self.will_arrive(message),
            ScheduledEvent::Timer { timer, .. } => timer.continues_work(),
            ScheduledEvent::Timeout(op) | ScheduledEvent::ReadRetry(op) => self.open.contains(*op),
            ScheduledEvent::Gossip(_)
            | ScheduledEvent::WorkloadOperation { .. }
            | ScheduledEvent::HealthCheck => false,
        };
        let last = self
            .queue
            .iter()
            .filter(|(_, event)| is_pending_work(event))
            .map(|(at, _)| at)
            .max();
        let at = last.unwrap_or(self.now) + self.settings.protocol.reaction_time();
        self.finds_change(
            awaited,
            RunPosition {
                step: last_step,
                at,
            },
        ) || self.step >= last_step
    }

    /// Runs this copy with luck in all that replicas try again and again.
    fn luck_finds_change(mut self, awaited: AwaitedChange, last_step: u64) -> bool {
        self.network.remove_chance();
        self.spread_heartbeats();
        let gossip = self.settings.anti_entropy.take();
        let gossip =
            gossip.filter(|_| awaited == AwaitedChange::Data && self.connected_replicas_differ());
        let exchange = gossip.map(|it| {
            AdminCommand::Exchange(AntiEntropy {
                fan_out: u16::MAX,
                ..it
            })
        });
        (0..LUCKY_ROUNDS).any(|_| {
            self.node_ids().any(|node| {
                let Some(exchange) = exchange.filter(|_| self.is_up(node)) else {
                    return false;
                };
                self.run_replica(node, 0, ReplicaEvent::Admin(exchange));
                self.finds_change(
                    awaited,
                    RunPosition {
                        step: last_step,
                        at: self.now,
                    },
                ) || self.step >= last_step
            }) || self.round_finds_change(awaited, last_step)
        })
    }

    /// A copy in which the replicas have purged their tombstones. Their grace may last for days.
    fn after_purge(&self) -> Self {
        let mut copy = self.clone();
        for node in self.node_ids() {
            let target = &mut copy.nodes[node.index()];
            target.skew = target.skew.saturating_add(CENTURY);
            copy.on_timer(node, self.nodes[node.index()].life, Timer::Compact);
        }
        copy
    }
}
