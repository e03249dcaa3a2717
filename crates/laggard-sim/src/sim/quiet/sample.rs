//! Watches a copy of a quiet simulation for one period, and makes it jump over further periods.
//!
//! A pending timer is of one of three sorts:
//!
//! ```text
//! rhythmic  recurs with the period, such as a heartbeat       moves with the jump
//! chore     has its own interval, and finds nothing to do     moves by whole intervals
//! waiting   any other                                         the jump ends before it
//! ```

use std::{cmp::Reverse, mem};

use super::traffic::{IdleMessage, IdleTraffic, IsDispensable};
use crate::{
    base::{Growth, MessageId, ProgressVisitor, SharedSort, SimDuration, SimTime},
    protocol::{DropReason, EventKind},
    sim::{
        EventQueue, Fact, Simulation, network::index::LazyMessageIndex, simulation::ScheduledEvent,
    },
};

/// A copy of a simulation that runs only for as long as it is quiet.
#[derive(Clone)]
pub(super) struct QuietCopy<'a> {
    simulation: Simulation,
    traffic: IdleTraffic,
    /// The steps that were not chores.
    rhythmic_steps: u64,
    /// The messages that were sent. Unlike the id of the next message, this count does not wrap.
    sent: u64,
    /// The longest time from a message to the last answer that it causes.
    longest_exchange: SimDuration,
    is_dispensable: IsDispensable<'a>,
}

/// The copy has done something that a jump must not skip.
struct NotQuiet;

/// An event that is not the arrival of a message.
#[derive(Clone)]
struct PendingTimer {
    due: SimTime,
    /// The number of timers of its sample that fire before it.
    rank: usize,
    event: ScheduledEvent,
}

/// A copy in which all messages in flight have been delivered early and no timer has fired since.
/// Its counters therefore do not depend on how long those messages take.
#[derive(Clone)]
struct Sample<'a> {
    at: SimTime,
    /// The copy, whose queue is empty.
    copy: QuietCopy<'a>,
    /// The timers that are not chores, in the order in which they fire.
    timers: Vec<PendingTimer>,
    /// The timers that may be chores, in the same order.
    chores: Vec<PendingTimer>,
}

/// A sample, split into the values that may grow and a rest that must stay the same.
struct SplitSample<'a> {
    values: Vec<(Growth, u64)>,
    /// The sample with zeros instead of these values.
    rest: Sample<'a>,
}

/// One period, after which the simulation was in the same state as before.
pub(super) struct Cycle<'a> {
    period: SimDuration,
    /// The sample at the end of the period, with only the rhythmic timers.
    end: Sample<'a>,
    split_end: SplitSample<'a>,
    /// How much each value grows in a period.
    growth: Vec<u64>,
    traffic: IdleTraffic,
    rhythmic_steps: u64,
    sent: u64,
    waiting: Vec<PendingTimer>,
    /// The chores with their intervals.
    chores: Vec<(PendingTimer, SimDuration)>,
}

impl<'a> QuietCopy<'a> {
    pub(super) fn new(
        simulation: Simulation,
        longest_exchange: SimDuration,
        is_dispensable: IsDispensable<'a>,
    ) -> Self {
        Self {
            simulation,
            traffic: IdleTraffic::new(),
            rhythmic_steps: 0,
            sent: 0,
            longest_exchange,
            is_dispensable,
        }
    }

    /// Returns the simulation, and the traffic since it was copied.
    pub(super) fn finish(self) -> (Simulation, IdleTraffic) {
        (self.simulation, self.traffic)
    }

    /// Performs the events up to `time`. Fails as soon as one of them is not quiet.
    fn run_until(&mut self, time: SimTime) -> Result<(), NotQuiet> {
        let mut facts = Vec::new();
        while self.simulation.next_at().is_some_and(|at| at <= time) {
            self.step(&mut facts)?;
        }
        self.simulation.advance_clock(time);
        Ok(())
    }

    fn step(&mut self, facts: &mut Vec<Fact>) -> Result<(), NotQuiet> {
        let (at, event) = self.simulation.queue.pop().ok_or(NotQuiet)?;
        if !self.simulation.may_be_chore(&event) {
            self.rhythmic_steps += 1;
        }
        self.simulation.perform_step(at, &event, facts);
        for fact in facts.drain(..) {
            let idle = idle_message(&fact.kind).ok_or(NotQuiet)?;
            if !(self.is_dispensable)(&fact.kind) {
                return Err(NotQuiet);
            }
            if let IdleMessage::Sent(_) = idle {
                self.sent += 1;
            }
            *self.traffic.entry(idle).or_default() += 1;
        }
        Ok(())
    }

    fn sample(&self) -> Option<Sample<'a>> {
        let mut copy = self.clone();
        let at = copy.simulation.now;
        let mut timers = Vec::new();
        let mut chores = Vec::new();
        let mut queue = mem::take(&mut copy.simulation.queue);
        copy.simulation.message_index = LazyMessageIndex::default();
        copy.simulation.kilobytes_in_flight = 0;
        while let Some((due, event)) = queue.pop() {
            let rank = timers.len() + chores.len();
            if let ScheduledEvent::Arrival(message) = event {
                copy.simulation.schedule_arrival(due, message);
            } else if copy.simulation.may_be_chore(&event) {
                chores.push(PendingTimer { due, rank, event });
            } else {
                timers.push(PendingTimer { due, rank, event });
            }
        }

        let limit = at + self.longest_exchange;
        // Without delays, time would not limit an endless exchange of messages.
        let mut steps_left = copy.simulation.queue.len() * super::MAX_HOPS;
        let mut facts = Vec::new();
        while let Some(due) = copy.simulation.next_at() {
            if due > limit || steps_left == 0 {
                return None;
            }
            steps_left -= 1;
            let before = copy.sent;
            let pending = copy.simulation.queue.len();
            copy.step(&mut facts).ok()?;
            let has_set_timer = copy.simulation.queue.len() + 1 != pending + (copy.sent - before);
            if has_set_timer {
                return None;
            }
        }
        copy.simulation.now = at;
        Some(Sample {
            at,
            copy,
            timers,
            chores,
        })
    }
}

/// Returns what a fact says about a background message, or `None` for any other fact.
fn idle_message(fact: &EventKind) -> Option<IdleMessage> {
    match *fact {
        EventKind::Sent { kind, .. } if kind.is_gossip() => Some(IdleMessage::Sent(kind)),
        EventKind::Delivered { kind, .. } if kind.is_gossip() => Some(IdleMessage::Delivered),
        EventKind::Dropped { kind, reason, .. } if kind.is_gossip() => match reason {
            DropReason::Partition(_) => Some(IdleMessage::Partitioned),
            DropReason::Down | DropReason::InboxFull => Some(IdleMessage::Down),
            DropReason::Lost | DropReason::Expired | DropReason::NoMember => None,
        },
        _ => None,
    }
}

impl PendingTimer {
    /// Returns true if this is the timer `earlier`, but due `shift` later.
    fn repeats(&self, earlier: &Self, shift: SimDuration) -> bool {
        self.due == earlier.due + shift && self.event.is_same_timer(&earlier.event)
    }
}

impl<'a> Sample<'a> {
    fn split(mut self) -> SplitSample<'a> {
        let mut values = Vec::new();
        let mut take = |growth, value: &mut u64| values.push((growth, mem::take(value)));
        self.copy
            .simulation
            .visit_progress(&mut ProgressVisitor(&mut take));
        SplitSample { values, rest: self }
    }
}

/// The timers of a sample, by what they did during one period.
struct SortedTimers {
    /// Those that fired, and were set again.
    rhythmic: Vec<PendingTimer>,
    /// Those that have not fired.
    waiting: Vec<PendingTimer>,
}

impl SplitSample<'_> {
    fn has_same_rest(&self, other: &Self) -> bool {
        let one = &self.rest.copy.simulation;
        self.values.len() == other.values.len() && one.has_same_state(&other.rest.copy.simulation)
    }

    /// Sorts the timers into the rhythmic and the waiting ones. Returns `None` unless each timer of
    /// `earlier` still waits, or has come back after `shift`.
    fn sort_timers(&self, earlier: &Self, shift: SimDuration) -> Option<SortedTimers> {
        let before = &earlier.rest.timers;
        let (fired, unfired) =
            before.split_at(before.partition_point(|timer| timer.due <= self.rest.at));
        let mut rhythmic = Vec::new();
        let mut waiting = Vec::new();
        for timer in &self.rest.timers {
            let is_next = |list: &[PendingTimer], index: usize, shift| {
                list.get(index)
                    .is_some_and(|other| timer.repeats(other, shift))
            };
            if is_next(unfired, waiting.len(), SimDuration::ZERO) {
                waiting.push(timer.clone());
            } else if is_next(fired, rhythmic.len(), shift) {
                rhythmic.push(timer.clone());
            } else {
                return None;
            }
        }
        let is_complete = self.rest.timers.len() == before.len()
            && self.rest.chores.len() == earlier.rest.chores.len();
        is_complete.then_some(SortedTimers { rhythmic, waiting })
    }
}

impl<'a> Cycle<'a> {
    /// Runs `copy` for one `period`. Returns `None` if its state is then not the same.
    pub(super) fn watch(mut copy: QuietCopy<'a>, period: SimDuration) -> Option<Self> {
        let start = copy.simulation.now;
        copy.run_until(start).ok()?;
        let split_start = copy.sample()?.split();
        copy.run_until(start + period).ok()?;
        let mut end = copy.sample()?;
        let split_end = end.clone().split();
        if !split_end.has_same_rest(&split_start) {
            return None;
        }
        let SortedTimers {
            rhythmic,
            mut waiting,
        } = split_end.sort_timers(&split_start, period)?;
        end.timers = rhythmic;

        let mut growth = Vec::new();
        for (&(kind, before), &(_, after)) in split_start.values.iter().zip(&split_end.values) {
            growth.push(match kind {
                Growth::Counter => after.checked_sub(before)?,
                Growth::Instant if after == before => 0,
                Growth::Instant => period.as_nanos(),
            });
        }
        let first = &split_start.rest.copy;
        let mut traffic = end.copy.traffic.clone();
        for (idle, count) in &first.traffic {
            let total = traffic.get_mut(idle)?;
            *total = total.checked_sub(*count)?;
        }

        // `copy` is no longer needed, so it may suffer from a chore that has work to do.
        let mut trial = copy.simulation;
        trial.nodes.clone_from(&end.copy.simulation.nodes);
        let mut chores = Vec::new();
        for timer in mem::take(&mut end.chores) {
            match trial.try_chore(&timer.event) {
                Some(interval) => chores.push((timer, interval)),
                None => waiting.push(timer),
            }
        }

        Some(Self {
            period,
            growth,
            traffic,
            rhythmic_steps: end.copy.rhythmic_steps.checked_sub(first.rhythmic_steps)?,
            sent: end.copy.sent.checked_sub(first.sent)?,
            end,
            split_end,
            waiting,
            chores,
        })
    }

    pub(super) fn sends_messages(&self) -> bool {
        self.sent > 0
    }

    /// Returns the number of periods that are performed after a jump. Within them, every renewed
    /// value comes to depend only on messages that were sent after the jump.
    fn checked_periods(&self) -> u64 {
        if self.sends_messages() {
            1 + self
                .end
                .copy
                .longest_exchange
                .as_nanos()
                .div_ceil(self.period.as_nanos())
        } else {
            1
        }
    }

    /// Returns the length of the longest jump whose check ends before `until` and before every
    /// waiting timer.
    pub(super) fn periods_before(&self, until: SimTime) -> u64 {
        let waiting = self.waiting.iter().map(|timer| timer.due);
        let limit = waiting.fold(until, SimTime::min);
        let periods = limit
            .since(self.end.at)
            .saturating_sub(SimDuration::NANOSECOND)
            .whole(self.period);
        periods.saturating_sub(self.checked_periods())
    }

    /// Returns the copy after a jump over `periods` and the check that follows it, or `None` if the
    /// check fails.
    pub(super) fn jump(&self, periods: u64) -> Option<QuietCopy<'a>> {
        let mut copy = self.land(periods)?;
        let checked = self.checked_periods();
        copy.run_until(copy.simulation.now + self.period * checked)
            .ok()?;

        let last = copy.sample()?.split();
        let all = periods + checked;
        let mut values = self.split_end.values.iter().zip(&self.growth);
        let has_grown_evenly = last.values.iter().all(|&(kind, value)| {
            values.next().is_some_and(|(&(_, before), &growth)| {
                if kind == Growth::Instant && growth > 0 {
                    value > before + periods * growth
                } else {
                    value == before + all * growth
                }
            })
        });
        let end = &self.end.copy;
        let shift = self.period * all;
        let is_same = has_grown_evenly
            && last.sort_timers(&self.split_end, shift).is_some()
            && last.rest.copy.rhythmic_steps == end.rhythmic_steps + all * self.rhythmic_steps
            && last.rest.copy.sent == end.sent + all * self.sent
            && last.has_same_rest(&self.split_end);
        is_same.then_some(copy)
    }

    /// Returns the copy right after a jump over `periods`, or `None` if a chore has work by then.
    fn land(&self, periods: u64) -> Option<QuietCopy<'a>> {
        let shift = self.period * periods;
        let landing = self.end.at + shift;
        let mut copy = self.end.copy.clone();
        for (idle, count) in &self.traffic {
            *copy.traffic.entry(*idle).or_default() += periods * count;
        }
        let sent = periods * self.sent;
        let mut steps = periods * self.rhythmic_steps;
        copy.sent += sent;
        copy.rhythmic_steps += steps;

        let simulation = &mut copy.simulation;
        simulation.now = landing;
        #[expect(clippy::cast_possible_truncation, reason = "ids of messages wrap")]
        let next_message = simulation.next_message.0.wrapping_add(sent as u32);
        simulation.next_message = MessageId(next_message);
        let mut growth = self.growth.iter();
        let mut grow = |_, value: &mut u64| *value += periods * growth.next().unwrap_or(&0);
        simulation.visit_progress(&mut ProgressVisitor(&mut grow));

        let mut unmoved: Vec<&PendingTimer> = self.waiting.iter().collect();
        let mut moved = Vec::new();
        for (timer, interval) in &self.chores {
            if simulation.try_chore(&timer.event) != Some(*interval) {
                return None;
            }
            if timer.due > landing {
                unmoved.push(timer);
                continue;
            }
            let firings = landing.since(timer.due).whole(*interval) + 1;
            steps += firings;
            let due = timer.due + *interval * firings;
            moved.push((*interval, due, timer.event.clone()));
        }
        simulation.step += steps;
        simulation.passed_steps += steps;
        simulation.steps_before_now += steps;

        // Timers of the same instant fire in the order in which they were set, so those that have
        // waited longest come first.
        unmoved.shared_sort_by_key(|timer| timer.rank);
        moved.shared_sort_by_key(|(interval, ..)| Reverse(*interval));
        for timer in unmoved {
            simulation.queue.push(timer.due, timer.event.clone());
        }
        for (_, due, event) in moved {
            simulation.queue.push(due, event);
        }
        for timer in &self.end.timers {
            simulation
                .queue
                .push(timer.due + shift, timer.event.clone());
        }
        Some(copy)
    }
}

impl ScheduledEvent {
    fn is_same_timer(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Gossip(one), Self::Gossip(other)) => one == other,
            (
                Self::Timer { node, life, timer },
                Self::Timer {
                    node: other_node,
                    life: other_life,
                    timer: other_timer,
                },
            ) => node == other_node && life == other_life && timer == other_timer,
            (Self::Timeout(one), Self::Timeout(other)) => one == other,
            (Self::WorkloadOperation { era }, Self::WorkloadOperation { era: other }) => {
                era == other
            }
            (Self::CatchUp(one), Self::CatchUp(other)) => one == other,
            (Self::JobTry(one), Self::JobTry(other)) => one == other,
            (Self::Cache(one), Self::Cache(other)) => one == other,
            (Self::HealthCheck, Self::HealthCheck) | (Self::Transfer, Self::Transfer) => true,
            _ => false,
        }
    }
}

impl Simulation {
    fn may_be_chore(&self, event: &ScheduledEvent) -> bool {
        let ScheduledEvent::Timer { node, life, timer } = *event else {
            return false;
        };
        timer.is_chore() && self.is_up(node) && self.nodes[node.index()].life == life
    }

    /// Fires a timer now, and returns its interval if all that it does is to set itself again. This
    /// empties the queue. If the result is `None`, the simulation can serve only for further trials.
    fn try_chore(&mut self, event: &ScheduledEvent) -> Option<SimDuration> {
        let ScheduledEvent::Timer { node, life, timer } = *event else {
            return None;
        };
        self.queue = EventQueue::default();
        let before = self.nodes[node.index()].replica.clone();
        let mut facts = Vec::new();
        self.recording(&mut facts, |simulation| {
            simulation.on_timer(node, life, timer);
        });
        let after = mem::replace(&mut self.nodes[node.index()].replica, before);

        let (due, again) = self.queue.pop()?;
        let is_idle = facts.is_empty()
            && self.queue.len() == 0
            && again.is_same_timer(event)
            && due > self.now
            && after == self.nodes[node.index()].replica;
        is_idle.then(|| due.since(self.now))
    }

    fn visit_progress(&mut self, visitor: &mut ProgressVisitor) {
        for node in &mut self.nodes {
            node.replica.visit_progress(visitor);
        }
        self.partitions.visit_progress(visitor);
        self.master.visit_progress(visitor);
        self.etcd.visit_progress(visitor);
    }

    /// Returns true if everything that an event can change without recording a fact is equal,
    /// except for the queue.
    fn has_same_state(&self, other: &Self) -> bool {
        let mut nodes = self.nodes.iter().zip(&other.nodes);
        nodes.all(|(one, other)| {
            one.replica == other.replica && one.fired_timers == other.fired_timers
        }) && self.master == other.master
            && self.etcd == other.etcd
            && self.health_checks == other.health_checks
            && self.stalled_connections == other.stalled_connections
            && self.broken_jobs == other.broken_jobs
            && self.catch_up == other.catch_up
    }
}
