//! A second simulation that repeats a branch step by step, for the pictures of a whole run.

use std::sync::Arc;

use laggard_run::{LoggedCommand, Timeline};
use laggard_sim::{Fact, Halt, RunPosition, Seed, SimTime, Simulation};

/// A replayer that is further behind than this skips the older steps.
const MAX_STEPS: u64 = 300_000;
/// The same limit for [`Detail::Samples`].
const MAX_STEPS_WHEN_SAMPLING: u64 = 2_000;

/// How closely a picture follows the run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Detail {
    EveryStep,
    /// Records one state for each frame, because there is no time to simulate everything twice.
    Samples,
}

#[derive(Debug)]
pub(crate) struct Replayer {
    pub(crate) simulation: Simulation,
    seed: Seed,
    generation: u64,
    /// The index of the next command in the log.
    cursor: usize,
    /// The command before `cursor`, by which the replayer recognizes its branch.
    last_command: Option<LoggedCommand>,
}

impl Replayer {
    /// Returns a replayer of `timeline` that begins at the playhead of `start`.
    pub(crate) fn new(start: &Timeline, timeline: &Timeline) -> Self {
        let cursor = start.applied_commands();
        Self {
            simulation: start.simulation().clone(),
            seed: timeline.seed(),
            generation: timeline.generation(),
            cursor,
            last_command: timeline.log()[..cursor].last().cloned(),
        }
    }

    pub(crate) fn position(&self) -> RunPosition {
        self.simulation.position()
    }

    /// Returns true if every command so far is one of `timeline`.
    pub(crate) fn is_on(&self, timeline: &Timeline) -> bool {
        let shared_log = timeline.log().get(..self.cursor);
        self.seed == timeline.seed()
            && self.generation == timeline.generation()
            && Arc::ptr_eq(self.simulation.scenario(), timeline.simulation().scenario())
            && shared_log.is_some_and(|log| log.last() == self.last_command.as_ref())
    }

    /// Returns a replayer at or shortly before `end`, if this one is too far behind to catch up.
    pub(crate) fn skipped(
        &self,
        timeline: &Timeline,
        end: RunPosition,
        detail: Detail,
    ) -> Option<Self> {
        let behind = end.step.saturating_sub(self.position().step);
        let later = if detail == Detail::Samples
            && behind > MAX_STEPS_WHEN_SAMPLING
            && !timeline.is_in_past()
        {
            // The playhead is at the end, so the state can be copied from there.
            Self::new(timeline, timeline)
        } else if behind > MAX_STEPS {
            Self::new(&shortly_before(end, timeline), timeline)
        } else {
            return None;
        };
        (later.position().step > self.position().step).then_some(later)
    }

    /// Returns the time of the next step.
    pub(crate) fn next_at(&self, timeline: &Timeline) -> Option<SimTime> {
        match self.next_command(timeline) {
            Some(logged) => Some(logged.position.time),
            None => self.simulation.next_at(),
        }
    }

    /// Performs the next step of `timeline`, and replaces `facts` by those of that step.
    pub(crate) fn step(&mut self, timeline: &Timeline, facts: &mut Vec<Fact>) -> Result<(), Halt> {
        facts.clear();
        let Some(logged) = self.next_command(timeline) else {
            self.simulation.step(facts)?;
            return Ok(());
        };
        self.simulation.advance_clock(logged.position.time);
        let repeated = self.simulation.apply(&logged.command, facts);
        debug_assert!(repeated.is_ok(), "a logged command is accepted again");
        self.cursor += 1;
        self.last_command = Some(logged.clone());
        Ok(())
    }

    fn next_command<'a>(&self, timeline: &'a Timeline) -> Option<&'a LoggedCommand> {
        let next = timeline.log().get(self.cursor);
        next.filter(|logged| logged.position.step == self.position().step)
    }
}

/// Returns a copy of `timeline` whose playhead is at most [`MAX_STEPS`] before `end`.
fn shortly_before(end: RunPosition, timeline: &Timeline) -> Timeline {
    let time_per_step = end.time.as_nanos() / end.step;
    let mut copy = timeline.copy(None);
    // The time of a step is only estimated from the average, so aim at half the limit.
    copy.seek_time(SimTime(
        end.time.as_nanos() - time_per_step * (MAX_STEPS / 2),
    ));
    let step = copy.position().step;
    if step > end.step || end.step - step > MAX_STEPS {
        copy.seek(end);
    }
    copy
}
