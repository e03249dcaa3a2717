//! Records when a condition was true. A second run follows the line step by step and tests the condition after each step,
//! so the result does not depend on the playhead or the speed.

use std::sync::Arc;

use super::{AwaitedEvent, Timeline};
use crate::{
    action::Condition,
    base::{KeyId, RunPosition, SimTime},
    check::AnomalyKind,
    sentences::condition_text,
};

/// More changes than this are summarized.
const MAX_CHANGES: usize = 4_096;
/// A summary keeps every period that is longer than the run divided by this number: less than a column of any screen.
const RESOLUTION: u64 = 1_024;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TrackedCondition {
    State(Condition),
    /// True at the instant of each event; [`AwaitedEvent::Fresh`] is a state.
    Event(AwaitedEvent),
    /// True at the instant of each anomaly of this kind, or of any.
    Anomaly(Option<AnomalyKind>),
}

/// The value of a condition during a period.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LaneValue {
    False,
    True,
    /// True for a part of the period.
    Mixed,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConditionLane {
    /// The condition in words.
    pub label: Arc<str>,
    /// Each value lasts until the next one. The first one is at the beginning of the line.
    pub changes: Arc<Vec<(RunPosition, LaneValue)>>,
    /// The last value lasts until here. This is the end of the line, unless the tracker is behind.
    pub known_until: SimTime,
}

#[derive(Debug)]
pub(super) struct ConditionTracker {
    pub(super) condition: TrackedCondition,
    /// The key of the condition, with its name. After an undo another key may have its id.
    key: Option<(KeyId, Arc<str>)>,
    pub(super) lane: ConditionLane,
    follower: Timeline,
    /// The generation of the line and its number of forgotten commands, at the last look.
    seen: (u64, usize),
    /// The follower has left the line, and first goes back to here.
    rewind_to: Option<RunPosition>,
    pub(super) is_behind: bool,
}

impl TrackedCondition {
    fn key(&self) -> Option<KeyId> {
        match self {
            Self::State(Condition::Replica { key, .. })
            | Self::Event(AwaitedEvent::Fresh(_, key)) => Some(*key),
            _ => None,
        }
    }

    fn label(&self, line: &Timeline) -> String {
        let (simulation, names) = (line.simulation(), line.simulation().names());
        match *self {
            // The screen may go to any key, so the label names its own.
            Self::State(ref condition) => {
                condition_text(condition, KeyId::next_free(simulation.keys()), &names)
            }
            Self::Event(AwaitedEvent::Fresh(node, key)) => {
                format!("{} is fresh ({})", names.node(node), names.key(key))
            }
            Self::Event(event) => event.to_string(),
            Self::Anomaly(kind) => kind.map_or("anything goes wrong", AnomalyKind::name).into(),
        }
    }

    /// The number of events so far; 0 for a state.
    fn event_count(&self, run: &Timeline) -> u64 {
        let anomalies = run.ledger().anomalies();
        match *self {
            Self::State(_) => 0,
            Self::Event(event) => event.count(run),
            Self::Anomaly(None) => anomalies.count(),
            Self::Anomaly(Some(kind)) => anomalies.of(kind).map_or(0, |of_kind| of_kind.count),
        }
    }

    /// False for an event.
    fn holds(&self, run: &Timeline) -> bool {
        match *self {
            Self::State(ref condition) => run.meets(condition),
            Self::Event(fresh @ AwaitedEvent::Fresh(..)) => {
                !fresh.is_impossible(run) && fresh.is_reached(0, run)
            }
            Self::Event(_) | Self::Anomaly(_) => false,
        }
    }
}

impl ConditionLane {
    /// Each value with its first and its last instant.
    pub fn periods(&self) -> impl Iterator<Item = (SimTime, SimTime, LaneValue)> {
        let ends = self
            .changes
            .iter()
            .skip(1)
            .map(|(at, _)| at.at)
            .chain([self.known_until]);
        self.changes
            .iter()
            .zip(ends)
            .map(|((from, value), to)| (from.at, to, *value))
    }

    fn push(&mut self, at: RunPosition, value: LaneValue) {
        if self.changes.last().is_some_and(|(_, last)| *last == value) {
            return;
        }
        let changes = Arc::make_mut(&mut self.changes);
        changes.push((at, value));
        if changes.len() > MAX_CHANGES {
            for index in 1..changes.len() {
                if changes[index].0.at.since(changes[index - 1].0.at).0 <= at.at.0 / RESOLUTION {
                    changes[index - 1].1 = LaneValue::Mixed;
                }
            }
            changes.dedup_by_key(|(_, value)| *value);
        }
    }
}

impl ConditionTracker {
    /// `None` if the line lacks the key of the condition.
    pub(super) fn new(condition: TrackedCondition, line: &Timeline) -> Option<Self> {
        let key = match condition.key() {
            Some(key) => Some((key, Arc::clone(line.simulation().keys().get(key.index())?))),
            None => None,
        };
        let (label, follower) = (condition.label(line).into(), line.restarted());
        let empty = ConditionLane {
            label,
            changes: Arc::default(),
            known_until: follower.position().at,
        };
        let seen = (line.generation(), line.pruned_commands());
        let mut tracker = Self {
            condition,
            key,
            lane: empty,
            follower,
            seen,
            rewind_to: None,
            is_behind: true,
        };
        tracker.record_state();
        Some(tracker)
    }

    /// Follows the line towards its end, for at most `steps` steps.
    pub(super) fn follow(&mut self, line: &Timeline, mut steps: usize) {
        let (generation, pruned) =
            std::mem::replace(&mut self.seen, (line.generation(), line.pruned_commands()));
        if pruned != line.pruned_commands() {
            self.restart(line);
        } else if generation != line.generation() {
            self.rewind(line);
        }
        self.is_behind = true;
        while self.is_behind && steps > 0 {
            if let Some(to) = self.rewind_to {
                if !self.follower.seek_within(to, &mut steps) {
                    return;
                }
                self.follower.truncate_future();
                self.rewind_to = None;
            } else {
                steps -= 1;
                self.step(line);
            }
        }
    }

    fn step(&mut self, line: &Timeline) {
        let (before, events) = (
            self.follower.position(),
            self.condition.event_count(&self.follower),
        );
        match self.follower.replay_step(line.log(), line.end()) {
            Ok(true) => {}
            // A command in the quiet time before the end starts no branch, but the follower has passed its time.
            Err(missed) if missed.at < before => return self.rewind(line),
            Ok(false) | Err(_) => self.is_behind = false,
        }
        let here = self.follower.position();
        self.lane.known_until = here.at;
        if here.step > before.step {
            if self.condition.event_count(&self.follower) > events {
                self.lane.push(here, LaneValue::True);
            }
            self.record_state();
        }
    }

    fn record_state(&mut self) {
        let keys = self.follower.simulation().keys();
        let has_key = self
            .key
            .as_ref()
            .is_none_or(|(key, name)| keys.get(key.index()) == Some(name));
        let holds = has_key && self.condition.holds(&self.follower);
        self.lane.push(
            self.follower.position(),
            if holds {
                LaneValue::True
            } else {
                LaneValue::False
            },
        );
    }

    /// Forgets everything after the last position that the follower shares with the line.
    fn rewind(&mut self, line: &Timeline) {
        let shared = self.follower.fork_point(line.log(), line.end());
        let to = self.rewind_to.map_or(shared, |earlier| earlier.min(shared));
        // A summary is too coarse for a shorter line.
        if to < self.follower.end()
            && self
                .lane
                .changes
                .iter()
                .any(|(_, value)| *value == LaneValue::Mixed)
        {
            return self.restart(line);
        }
        Arc::make_mut(&mut self.lane.changes).retain(|(at, _)| at.step <= to.step);
        (self.rewind_to, self.lane.known_until) = (Some(to), to.at);
    }

    fn restart(&mut self, line: &Timeline) {
        (self.follower, self.rewind_to) = (line.restarted(), None);
        (self.lane.changes, self.lane.known_until) = (Arc::default(), self.follower.position().at);
        self.record_state();
    }
}
