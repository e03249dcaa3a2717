//! When was an anomaly decided? From moments before it, the run goes on many times with the same commands and other luck.
//!
//! ```text
//! line    ──w────┬────────┬──r──⚑
//!                │        └──r──⚑ ⚑ ⚑ ⚑     from here it returns in every run
//!                └───────────r──⚑ · · ·     from here in one of four
//! ```
//!
//! Each moment begins with a control: a run with the luck of the line, which must show the anomaly.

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
/// A run may take as many steps more than the line as the window has, and at least this many.
const MIN_EXTRA_STEPS: u64 = 1_000;
/// The runs of one moment take about this many steps, within the limits of [`RUNS`].
const MOMENT_STEPS: u64 = 200_000;
const RUNS: (u32, u32) = (40, 100);
/// No further moment begins after this many steps.
const MAX_TOTAL_STEPS: usize = 12_000_000;
/// Setting up a run takes as long as this many steps, and one more for this much of its weight.
const SETUP_COST: (u64, u64) = (50, 8);

#[derive(Debug)]
pub struct RecurrenceSurvey {
    curve: RecurrenceCurve,
    pattern: AnomalyPattern,
    /// A copy of the line. Its playhead goes to each moment.
    line: CommandReplay,
    /// The moments that every survey tries, last first. `None` is the one before the run began.
    first_moments: Vec<Option<u64>>,
    /// The anomalies up to this number came too early to count.
    earlier_anomalies: u64,
    last_step: u64,
    /// The commands between the first moment and the anomaly, and the number of those before.
    commands: Vec<TimedCommand>,
    earlier_commands: usize,
    /// The commands before this index know the message that they name.
    described: usize,
    /// By command: where its waits ended on the line.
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
    /// The anomaly lies before the playhead of `line`. Fails if the line has forgotten that time.
    pub fn new(line: &Timeline, anomaly: &Anomaly) -> Result<Self, CannotTravel> {
        let pattern = AnomalyPattern::new(line, anomaly);
        let end = anomaly.at.step;
        line.check_reachable(RunPosition {
            step: end.saturating_sub(1),
            ..anomaly.at
        })?;
        let twin = pattern.earlier_match(line);
        let start = end.saturating_sub(MAX_WINDOW).max(line.beginning().step);
        let start = start.max(twin.map_or(0, |twin| twin.at.step));
        let mut commands = TimedCommand::all_before(line, end);
        let earlier_commands = commands.partition_point(|timed| timed.original.at.step < start);
        let runs = u32::try_from(MOMENT_STEPS / (end - start).max(1))
            .unwrap_or(0)
            .clamp(RUNS.0, RUNS.1);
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
            line: CommandReplay::new(line.clone()),
            first_moments: (start == 0)
                .then_some(None)
                .into_iter()
                .chain([Some(start), Some(end)])
                .collect(),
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

    pub fn curve(&self) -> &RecurrenceCurve {
        &self.curve
    }

    pub fn is_about(&self, anomaly: &Anomaly) -> bool {
        self.pattern.anomaly.number == anomaly.number
    }

    /// True if `line` still leads to the anomaly in the same way.
    pub fn belongs_to(&self, line: &Timeline) -> bool {
        let own = &self.line.run;
        let at = self.curve.anomaly_at;
        own.generation() == line.generation() || line.fork_point(own.log(), at).step >= at.step
    }

    pub fn is_over(&self) -> bool {
        self.curve.state != SurveyState::Running
    }

    /// Goes on for about `steps` steps of the simulation.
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
                if !self.line.run.seek_within(timed.original.at, left) {
                    return;
                }
                timed.message = self
                    .line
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
                .extend(self.line.wait_ends(timed, previous, left));
            return;
        }
        let Some(mut moment) = self.moment.take().or_else(|| self.next_moment()) else {
            self.curve.state = SurveyState::Complete;
            return;
        };
        self.advance_moment(&mut moment, left);
        if moment.finished > self.curve.runs {
            let at = moment.step.map(|_| self.line.run.position());
            self.curve.insert(RecurrenceMoment {
                at,
                outcomes: moment.outcomes,
            });
        } else {
            self.moment = Some(moment);
        }
    }

    fn next_moment(&mut self) -> Option<MomentInProgress> {
        let later = || {
            self.curve
                .next_step()
                .filter(|_| self.steps < MAX_TOTAL_STEPS)
                .map(Some)
        };
        let step = self.first_moments.pop().or_else(later)?;
        Some(MomentInProgress {
            step,
            finished: 0,
            outcomes: 0,
            trial: None,
        })
    }

    fn advance_moment(&mut self, moment: &mut MomentInProgress, left: &mut usize) {
        let line = &mut self.line.run;
        let step = moment.step.unwrap_or(0);
        let has_begun = moment.finished > 0 || moment.trial.is_some();
        // The clock stays at the time of the step.
        if !has_begun
            && !line.seek_within(
                RunPosition {
                    step,
                    at: SimTime::ZERO,
                },
                left,
            )
        {
            return;
        }
        let next = line.applied_commands() - self.earlier_commands;
        let trial = moment
            .trial
            .get_or_insert_with(|| self.start_trial(moment.step, moment.finished, left));
        let progress = trial.advance(
            &self.pattern,
            (&self.commands[next..], self.last_step),
            left,
        );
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

    /// A run from the playhead of the line, or from before its beginning. Number 0 is the control.
    fn start_trial(&self, step: Option<u64>, number: u32, left: &mut usize) -> RecurrenceTrial {
        let line = &self.line.run;
        let other = Seed(
            line.seed()
                .stream(RandomPurpose::Prediction, [u64::MAX - 1, number.into()])
                .bits(),
        );
        let luck = if number == 0 { line.seed() } else { other };
        let run = if step.is_some() {
            line.fork_with_new_seed(luck)
        } else {
            line.restarted_with_new_seed(luck)
        };
        let cost = SETUP_COST.0 + run.weight() / SETUP_COST.1;
        *left = left.saturating_sub(usize::try_from(cost).unwrap_or(usize::MAX));
        let next = line.applied_commands() - self.earlier_commands;
        let ends = self
            .wait_ends
            .get(next)
            .filter(|_| step.is_some())
            .map_or(&[][..], Vec::as_slice);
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
        let line = &self.line.run;
        let previous = line.log()[..self.earlier_commands + index].last();
        previous.map_or(line.beginning(), |logged| RunPosition {
            step: logged.at.step + 1,
            ..logged.at
        })
    }
}
