//! Runs a second timeline beside the main run, on the same clock. This other run is either another
//! branch, or has the same seed and commands with a changed preset. It follows the
//! playhead in both directions.
//!
//! ```text
//! main     ──c────c──────c──●     c: a command, which the other run repeats (see `command_timing`)
//! other    ──c────c──────c──●
//! ```

mod difference;
mod result;

use std::sync::Arc;

use difference::DifferenceWatch;
use laggard_preset::{ChangeError, WithChanges as _};
use laggard_run::{CannotTravel, Timeline};
use laggard_sim::{
    Halt, KeyId, RunPosition, SimTime,
    action::Condition,
    scenario::{PresetChange, Scenario},
};
use thiserror::Error;

use crate::{
    sentences::StatusMessage,
    snapshot::{
        ClockState, Comparison, ComparisonKind, Snapshot, cache::SnapshotCache, counterpart_of_key,
    },
};
use laggard_explain::{
    is_quiescent,
    replay::{CommandReplay, RepeatedCommand, ReplayDelay, TimedCommand},
    why_never,
};

/// The run with which the main run is compared.
#[derive(Debug, Clone, PartialEq)]
pub enum CompareWith {
    /// A branch, by its index.
    Branch(usize),
    /// The same seed and commands, with this change of the preset from the beginning.
    Change(PresetChange),
}

/// The reason why a comparison cannot start.
#[derive(Debug, Error)]
#[expect(missing_docs, reason = "the message of each variant describes it")]
pub enum ComparisonError {
    #[error("the other run cannot begin: {0}")]
    BeginningForgotten(CannotTravel),
    #[error("there is no such branch")]
    NoSuchBranch,
    #[error("{0}")]
    InvalidChange(ChangeError),
}

/// The state of the main run when the other run last caught up with it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct FollowedState {
    position: RunPosition,
    generation: u64,
    applied_commands: usize,
}

/// The other run of a comparison.
#[derive(Debug)]
pub struct ComparisonRun {
    replay: CommandReplay,
    with: CompareWith,
    /// The end of the other run when the comparison began.
    end: RunPosition,
    /// The latest time until which the next command is delayed in the other run, if it is delayed.
    waits_until: Option<SimTime>,
    /// The earliest position of the main run when the comparison began. If the main run prunes this
    /// position, the runs have no common past.
    beginning: RunPosition,
    /// True while the other run is catching up with the playhead. The main run waits meanwhile.
    pub lags: bool,
    followed: Option<FollowedState>,
    cache: SnapshotCache,
    differences: DifferenceWatch,
}

fn refusal_text(repeated: &RepeatedCommand) -> Option<String> {
    let why = repeated.failure()?;
    let original = &repeated.timed.original;
    Some(format!(
        "{} at {}: {why}",
        original.command.name(),
        original.position.time
    ))
}

impl ComparisonRun {
    /// Starts the run that `with` describes.
    ///
    /// # Errors
    ///
    /// Fails if there is no such branch, or if the change is invalid or needs a pruned beginning.
    pub fn new(
        main_run: &Timeline,
        scenario: &Arc<Scenario>,
        with: CompareWith,
    ) -> Result<Self, ComparisonError> {
        if let (Some(pruned), CompareWith::Change(_)) = (main_run.pruned(), &with) {
            return Err(ComparisonError::BeginningForgotten(pruned));
        }
        let run = match &with {
            CompareWith::Branch(index) => main_run
                .branch(*index)
                .ok_or(ComparisonError::NoSuchBranch)?,
            CompareWith::Change(change) => {
                let changed = scenario
                    .with_changes(&change.set)
                    .map_err(ComparisonError::InvalidChange)?;
                Timeline::new(Arc::new(changed), main_run.seed())
            }
        };
        let mut replay = CommandReplay::new(run);
        if let CompareWith::Change(change) = &with {
            replay = replay.under(change, scenario);
        }
        Ok(Self {
            end: replay.run.end(),
            replay,
            with,
            waits_until: None,
            beginning: main_run.beginning(),
            lags: false,
            followed: None,
            cache: SnapshotCache::default(),
            differences: DifferenceWatch::after(main_run),
        })
    }

    /// Returns the change in which the other run differs, or `None` for a branch.
    #[cfg(not(target_family = "wasm"))]
    pub fn difference(&self) -> Option<CompareWith> {
        match self.with {
            CompareWith::Branch(_) => None,
            CompareWith::Change(_) => Some(self.with.clone()),
        }
    }

    /// Returns true if the main run has pruned the common past.
    pub fn is_over(&self, main_run: &Timeline) -> bool {
        self.beginning != main_run.beginning()
    }

    /// Returns true if a flood has halted the other run, so that it cannot keep the main run's time.
    pub fn is_flooded(&self) -> bool {
        self.replay.run.halt() == Some(Halt::Flooded)
    }

    /// Returns the time of the other run's next event, or `None` if no event will change what is
    /// shown.
    pub fn wakes_at(&self) -> Option<SimTime> {
        let run = &self.replay.run;
        let is_idle = !run.is_in_past() && is_quiescent(run) && !self.cache.rest.will_change(run);
        let next_event = if is_idle { None } else { run.next_at() };
        match (next_event, self.waits_until) {
            (Some(event), Some(command)) => Some(event.min(command)),
            (event, command) => event.or(command),
        }
    }

    /// Returns true if the other run has repeated every command so far, and meets `condition`.
    pub fn meets(&self, condition: &Condition) -> bool {
        self.waits_until.is_none() && self.replay.run.meets(condition)
    }

    /// Explains why the other run cannot meet `condition` without a command. Returns `None` if it
    /// may.
    pub fn why_never(&self, condition: &Condition) -> Option<StatusMessage> {
        if self.waits_until.is_some() {
            return None;
        }
        why_never(condition, &self.replay.run).map(|_| StatusMessage::OtherRunNeverConverges)
    }

    /// Moves the other run towards the main run's playhead by at most `steps` steps. Returns true
    /// once it has arrived.
    pub fn follow(&mut self, main_run: &Timeline, mut steps: usize) -> bool {
        let main_state = FollowedState {
            position: main_run.position(),
            generation: main_run.generation(),
            applied_commands: main_run.applied_commands(),
        };
        if self.followed == Some(main_state) {
            self.lags = false;
            return true;
        }

        let position_before = self.replay.run.position();
        let generation_before = self.replay.run.generation();
        let progress = match self.with {
            CompareWith::Branch(_) => self.follow_branch(main_run, &mut steps),
            CompareWith::Change(_) => self.repeat_commands(main_run, &mut steps),
        };
        // The main run must not wait for a run that has halted.
        let has_arrived = progress.unwrap_or(true);

        let has_gone_back = self.replay.run.position() < position_before
            || self.replay.run.generation() != generation_before;
        let has_new_past = self
            .followed
            .is_some_and(|followed| followed.generation != main_state.generation);
        if has_gone_back || has_new_past {
            self.cache.forget_past();
        }
        if has_arrived {
            self.followed = Some(main_state);
        }
        self.lags = !has_arrived;
        has_arrived
    }

    /// Returns the other run and the name of its change. It first gets the commands of `main_run` that
    /// still wait for an answer there.
    pub fn into_run(mut self, main_run: &Timeline) -> (Timeline, String) {
        let name = match &self.with {
            CompareWith::Branch(_) => "the other branch".to_owned(),
            CompareWith::Change(change) => change.description.clone(),
        };
        let mut steps = usize::MAX;
        while let Some(time) = self.waits_until
            && self.repeat_until(main_run, time, &mut steps) == Ok(true)
            && self.waits_until != Some(time)
        {}
        (self.replay.run, name)
    }

    /// Compares the answers since the last call. Returns a sentence if a client has just received a
    /// different answer in the two runs for the first time.
    pub fn take_new_difference(&mut self, main_run: &Timeline) -> Option<String> {
        self.differences.check(main_run, &self.replay.run)
    }

    /// Returns how far the other run has come towards the playhead, in percent.
    pub fn progress(&self, main_run: &Timeline) -> u64 {
        let other_nanos = self.replay.run.position().time.as_nanos();
        let main_nanos = main_run.position().time.as_nanos();
        (u128::from(other_nanos) * 100 / u128::from(main_nanos.max(1)))
            .try_into()
            .unwrap_or(100)
    }

    /// Returns the other run as it is now, with the key that has the name of the main run's `focus`.
    pub fn snapshot(&mut self, main_run: &Timeline, focus: KeyId, clock: ClockState) -> Comparison {
        let refused = self
            .replay
            .repeated
            .iter()
            .filter_map(refusal_text)
            .collect();
        let kind = match &self.with {
            CompareWith::Branch(_) => ComparisonKind::Branch {
                fork_point: self.fork_point(main_run),
                branch_end: self.end,
            },
            CompareWith::Change(change) => ComparisonKind::Changed {
                change: change.description.clone(),
                refused,
            },
        };
        let missing = main_run
            .applied_commands()
            .saturating_sub(self.replay.repeated.len());
        let focus = counterpart_of_key(focus, main_run, &self.replay.run)
            .unwrap_or(self.replay.run.simulation().scenario().focus);
        let mut other = Snapshot::of(&self.replay.run, focus, &mut self.cache);
        other.clock.state = clock;
        Comparison {
            other,
            kind,
            waiting: if self.waits_until.is_some() {
                missing
            } else {
                0
            },
        }
    }

    fn fork_point(&self, main_run: &Timeline) -> RunPosition {
        main_run.fork_point(self.replay.run.log(), self.replay.run.end())
    }

    /// Moves a branch to the same step as the main run, or to the same time after the fork point.
    fn follow_branch(&mut self, main_run: &Timeline, steps: &mut usize) -> Result<bool, Halt> {
        let here = main_run.position();
        if here <= self.fork_point(main_run) {
            self.replay.run.seek_within(here, steps)
        } else {
            self.replay.run.seek_time_within(here.time, steps)
        }
    }

    /// Repeats the main run's new commands and advances to its playhead. Deducts the work from
    /// `steps`, and returns false if they run out.
    fn repeat_commands(&mut self, main_run: &Timeline, steps: &mut usize) -> Result<bool, Halt> {
        self.replay.retain(main_run);
        if !self.repeat_until(main_run, main_run.position().time, steps)? {
            return Ok(false);
        }
        let applied = main_run.applied_commands();
        self.replay.advance_to(main_run.position(), applied, steps)
    }

    /// Repeats the new commands that are due by `limit`. Returns false if the `steps` run out.
    fn repeat_until(
        &mut self,
        main_run: &Timeline,
        limit: SimTime,
        steps: &mut usize,
    ) -> Result<bool, Halt> {
        let log = &main_run.log()[..main_run.applied_commands()];
        self.waits_until = None;
        for logged in &log[self.replay.repeated.len()..] {
            let mut timed = TimedCommand::new(
                main_run,
                logged,
                self.replay.repeated.last().map(|last| &last.timed),
            );
            timed.follow_as_written();
            match self.replay.repeat_changed(&timed, limit, steps) {
                Ok(()) => {}
                Err(ReplayDelay::OutOfSteps) => return Ok(false),
                Err(ReplayDelay::Halted(halt)) => return Err(halt),
                Err(ReplayDelay::Until(time)) => {
                    self.waits_until = Some(time);
                    break;
                }
            }
        }
        Ok(true)
    }
}

#[cfg(test)]
mod tests;
