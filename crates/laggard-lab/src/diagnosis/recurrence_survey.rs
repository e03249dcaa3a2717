//! Finds out when an anomaly became inevitable. From several moments before it, the run continues
//! many times with the same commands and new seeds.
//!
//! ```text
//! run     ──w────┬────────┬──r──⚑
//!                │        └──r──⚑ ⚑ ⚑ ⚑     from here it returns in every run
//!                └───────────r──⚑ · · ·     from here in one of four
//! ```
//!
//! Each moment begins with a control run, which uses the original seed and must show the anomaly.

use std::task::Poll;

use laggard_run::{CannotTravel, Timeline, check::Anomaly};
use laggard_sim::{RandomPurpose, RunPosition, Seed, SimTime, action::Command};

use super::{
    recurrence_curve::{RecurrenceCurve, RecurrenceMoment, SurveyState},
    recurrence_trial::{AnomalyPattern, RecurrenceTrial},
};
use crate::comparison::{command_replay::CommandReplay, command_timing::TimedCommand};

/// The first moment lies at most this many steps before the anomaly.
const MAX_WINDOW: u64 = 10_000;
/// A trial may exceed the steps of the original run by the length of the window, or by this many
/// steps if that is more.
const MIN_EXTRA_STEPS: u64 = 1_000;
/// The runs of one moment take about this many steps in total.
const MOMENT_STEPS: u64 = 200_000;
const MIN_RUNS: u32 = 40;
const MAX_RUNS: u32 = 100;
/// No new moment is started after this many steps in total.
const MAX_TOTAL_STEPS: usize = 12_000_000;
/// Setting up a run takes as long as this many steps.
const SETUP_STEPS: u64 = 50;
/// Copying this much of a run's weight takes as long as one step.
const WEIGHT_PER_STEP: u64 = 8;

/// The experiment that measures a [`RecurrenceCurve`], in slices of work.
#[derive(Debug)]
pub struct RecurrenceSurvey {
    curve: RecurrenceCurve,
    pattern: AnomalyPattern,
    /// A copy of the original run. Its playhead is moved to each moment in turn.
    original: CommandReplay,
    /// The moments that every survey tries, the latest first. `None` is the moment before the run
    /// began.
    first_moments: Vec<Option<u64>>,
    /// The anomalies up to this number came too early to count.
    earlier_anomalies: u64,
    last_step: u64,
    /// The commands between the first moment and the anomaly. `earlier_commands` counts the
    /// commands before them.
    commands: Vec<TimedCommand>,
    earlier_commands: usize,
    /// The commands before this index have been given the details of the message they refer to.
    described: usize,
    /// For each command, the positions at which its waits ended in the original run.
    wait_ends: Vec<Vec<RunPosition>>,
    moment: Option<MomentInProgress>,
    steps: usize,
}

#[derive(Debug)]
struct MomentInProgress {
    step: Option<u64>,
    /// The runs that have ended, the control included.
    finished: u32,
    outcomes: u128,
    trial: Option<RecurrenceTrial>,
}

impl RecurrenceSurvey {
    /// Prepares a survey of `anomaly`, which must lie before the playhead of `original`.
    ///
    /// # Errors
    ///
    /// Fails if the timeline can no longer go back to the step before the anomaly.
    pub fn new(original: &Timeline, anomaly: &Anomaly) -> Result<Self, CannotTravel> {
        let pattern = AnomalyPattern::new(original, anomaly);
        let end = anomaly.at.step;
        original.check_reachable(RunPosition {
            step: end.saturating_sub(1),
            ..anomaly.at
        })?;
        let twin = pattern.earlier_match(original);
        let start = end
            .saturating_sub(MAX_WINDOW)
            .max(original.beginning().step);
        let start = start.max(twin.map_or(0, |twin| twin.at.step));
        let mut commands = TimedCommand::all_before(original, end);
        // No setting changes here, so the operations keep the timing that the script gives them.
        for timed in &mut commands {
            timed.follows.clear();
        }
        let earlier_commands = commands.partition_point(|timed| timed.original.at.step < start);
        let runs = u32::try_from(MOMENT_STEPS / (end - start).max(1))
            .unwrap_or(0)
            .clamp(MIN_RUNS, MAX_RUNS);
        let mut first_moments = vec![Some(start), Some(end)];
        if start == 0 {
            first_moments.insert(0, None);
        }

        let kind = anomaly.kind;
        let state = SurveyState::Running;
        Ok(Self {
            curve: RecurrenceCurve {
                kind,
                anomaly_at: anomaly.at,
                runs,
                moments: Vec::new(),
                state,
            },
            original: CommandReplay::new(original.clone()),
            first_moments,
            earlier_anomalies: twin.map_or(0, |twin| twin.number),
            last_step: end + (end - start).max(MIN_EXTRA_STEPS),
            commands: commands.split_off(earlier_commands),
            earlier_commands,
            described: 0,
            wait_ends: Vec::new(),
            moment: None,
            steps: 0,
            pattern,
        })
    }

    /// Returns the curve as far as it has been measured.
    pub fn curve(&self) -> &RecurrenceCurve {
        &self.curve
    }

    /// Returns true if this survey examines `anomaly`.
    pub fn is_about(&self, anomaly: &Anomaly) -> bool {
        self.pattern.anomaly.number == anomaly.number
    }

    /// Returns true if `original` still leads to the anomaly by the same commands.
    pub fn belongs_to(&self, original: &Timeline) -> bool {
        let own = &self.original.run;
        let at = self.curve.anomaly_at;
        own.generation() == original.generation()
            || original.fork_point(own.log(), at).step >= at.step
    }

    /// Returns true if the survey has ended.
    pub fn is_over(&self) -> bool {
        self.curve.state != SurveyState::Running
    }

    /// Works for about `steps` simulation steps.
    pub fn advance(&mut self, steps: usize) {
        let mut left = steps;
        while left > 0 && !self.is_over() {
            let before = left;
            self.work(&mut left);
            self.steps += before - left;
        }
    }

    fn work(&mut self, left: &mut usize) {
        if let Some(timed) = self.commands.get_mut(self.described) {
            if let Command::Message { id, .. } = timed.original.command {
                if !self.original.run.seek_within(timed.original.at, left) {
                    return;
                }
                timed.message = self
                    .original
                    .run
                    .simulation()
                    .messages()
                    .find(|message| message.id == id);
            }
            self.described += 1;
            return;
        }

        if let Some(timed) = self.commands.get(self.wait_ends.len()) {
            let previous = self.end_of_previous(self.wait_ends.len());
            self.wait_ends
                .extend(self.original.wait_ends(timed, previous, left));
            return;
        }

        let Some(mut moment) = self.moment.take().or_else(|| self.next_moment()) else {
            self.curve.state = SurveyState::Complete;
            return;
        };
        self.advance_moment(&mut moment, left);
        if moment.finished > self.curve.runs {
            let at = moment.step.map(|_| self.original.run.position());
            self.curve.insert(RecurrenceMoment {
                at,
                outcomes: moment.outcomes,
            });
        } else {
            self.moment = Some(moment);
        }
    }

    fn next_moment(&mut self) -> Option<MomentInProgress> {
        let step = match self.first_moments.pop() {
            Some(step) => step,
            None if self.steps >= MAX_TOTAL_STEPS => return None,
            None => Some(self.curve.next_step()?),
        };
        Some(MomentInProgress {
            step,
            finished: 0,
            outcomes: 0,
            trial: None,
        })
    }

    fn advance_moment(&mut self, moment: &mut MomentInProgress, left: &mut usize) {
        let original = &mut self.original.run;
        let step = moment.step.unwrap_or(0);
        let has_begun = moment.finished > 0 || moment.trial.is_some();
        // The time can be zero, because the seek then stops the clock at the time of the step.
        let position = RunPosition {
            step,
            at: SimTime::ZERO,
        };
        if !has_begun && !original.seek_within(position, left) {
            return;
        }

        let next = original.applied_commands() - self.earlier_commands;
        let trial = moment
            .trial
            .get_or_insert_with(|| self.start_trial(moment.step, moment.finished, left));
        let progress = trial.advance(&self.pattern, &self.commands[next..], self.last_step, left);
        let Poll::Ready(returns) = progress else {
            return;
        };
        match moment.finished.checked_sub(1) {
            Some(run) => moment.outcomes |= u128::from(returns) << run,
            None if returns => {}
            None => self.curve.state = SurveyState::Unrepeatable,
        }
        moment.finished += 1;
        moment.trial = None;
    }

    /// Starts a run from the playhead of the original, or from before its start if `step` is
    /// `None`. Run number 0 is the control.
    fn start_trial(&self, step: Option<u64>, number: u32, left: &mut usize) -> RecurrenceTrial {
        let original = &self.original.run;
        let other = Seed(
            original
                .seed()
                .stream(RandomPurpose::Prediction, [u64::MAX - 1, number.into()])
                .bits(),
        );
        let seed = if number == 0 { original.seed() } else { other };
        let run = if step.is_some() {
            original.fork_with_new_seed(seed)
        } else {
            original.restarted_with_new_seed(seed)
        };
        let cost = SETUP_STEPS + run.weight() / WEIGHT_PER_STEP;
        *left = left.saturating_sub(usize::try_from(cost).unwrap_or(usize::MAX));
        let next = original.applied_commands() - self.earlier_commands;
        let ends: &[RunPosition] = match self.wait_ends.get(next) {
            Some(ends) if step.is_some() => ends,
            _ => &[],
        };
        let replay = CommandReplay::resume(
            run,
            self.end_of_previous(next),
            self.commands.get(next),
            ends,
        );
        RecurrenceTrial::new(replay, self.earlier_anomalies)
    }

    /// The position after the command before `commands[index]`.
    fn end_of_previous(&self, index: usize) -> RunPosition {
        let original = &self.original.run;
        let previous = original.log()[..self.earlier_commands + index].last();
        previous.map_or(original.beginning(), |logged| RunPosition {
            step: logged.at.step + 1,
            ..logged.at
        })
    }
}
