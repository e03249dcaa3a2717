//! Plays the unchanged run to its end. Every fix is compared with it.

use std::sync::Arc;

use laggard_run::Timeline;

use super::{
    circumstances::Circumstances,
    judge::{Allowances, Judge},
    last_look::Damage,
    playback::{Playback, PlaybackState, PlayedRun},
    problem::Problem,
    schedule::{Schedule, ScheduleSource, has_only_scripted_commands, is_part_of},
    stretch::Stretch,
};
use crate::cause::{Cause, CauseKind, Effort};

/// The unchanged run, which has the problem.
#[derive(Debug)]
pub(super) struct Baseline {
    pub(super) problem: Problem,
    /// The kinds of its cause, the most decisive first.
    pub(super) causes: Vec<CauseKind>,
    pub(super) schedule: Schedule,
    pub(super) played: PlayedRun,
    pub(super) damage: Damage,
    pub(super) circumstances: Circumstances,
}

/// A [`Baseline`] that is still being played.
#[derive(Debug)]
pub(super) struct BaselineRun {
    pub(super) problem: Problem,
    /// The run at the moment of the question.
    asked: Timeline,
    playback: Playback,
    stage: Stage,
}

#[derive(Debug)]
enum Stage {
    /// The script is played, to see whether it alone gives the run.
    Script,
    /// The run is played on, to get all its commands.
    Completion,
    /// The same for the short run of a [`Stretch`].
    StretchCompletion,
    /// Those commands are repeated.
    Repetition(Schedule),
}

/// What is left of a [`BaselineRun`] after a slice of work.
pub(super) enum Progress {
    Unfinished(Box<BaselineRun>),
    Played(Box<Baseline>),
    /// No client would notice the problem.
    Harmless,
    TooLong,
}

impl From<Stretch> for BaselineRun {
    fn from(Stretch { run, problem, .. }: Stretch) -> Self {
        Self {
            problem,
            playback: Playback::continuing(&run),
            asked: run,
            stage: Stage::StretchCompletion,
        }
    }
}

impl BaselineRun {
    pub(super) fn new(problem: Problem, asked: &Timeline) -> Self {
        let (playback, stage) = if has_only_scripted_commands(asked) {
            let scenario = Arc::clone(asked.simulation().scenario());
            (Playback::of_script(scenario, asked.seed()), Stage::Script)
        } else {
            (Playback::continuing(asked), Stage::Completion)
        };
        Self {
            problem,
            asked: asked.copy(None),
            playback,
            stage,
        }
    }

    /// Works for about `left` steps, and subtracts them.
    pub(super) fn advance(mut self: Box<Self>, left: &mut u64) -> Progress {
        match self.playback.advance(left) {
            PlaybackState::Unfinished => return Progress::Unfinished(self),
            PlaybackState::TooLong => return Progress::TooLong,
            PlaybackState::Ended => {}
        }
        let Self {
            problem,
            asked,
            playback,
            stage,
        } = *self;
        let played = playback.finish();
        let (playback, stage) = match stage {
            Stage::Script if is_part_of(&asked, &played.run) => {
                return judge_baseline(
                    problem,
                    Schedule::of(&played.run, ScheduleSource::Script),
                    played,
                    &asked,
                );
            }
            Stage::Script => (Playback::continuing(&asked), Stage::Completion),
            Stage::Completion | Stage::StretchCompletion => {
                let mut schedule = Schedule::of(&played.run, ScheduleSource::Commands);
                if matches!(stage, Stage::StretchCompletion) {
                    schedule.keep_times_of_workload();
                }
                let playback = schedule.play(&schedule.unchanged(), schedule.seed);
                (playback, Stage::Repetition(schedule))
            }
            Stage::Repetition(schedule) => {
                return judge_baseline(problem, schedule, played, &asked);
            }
        };
        Progress::Unfinished(Box::new(Self {
            problem,
            asked,
            playback,
            stage,
        }))
    }
}

/// If the judge found nothing wrong with the unchanged run, any change would pass for a fix.
fn judge_baseline(
    problem: Problem,
    schedule: Schedule,
    played: PlayedRun,
    asked: &Timeline,
) -> Progress {
    let judge = Judge {
        problem: &problem,
        played: &played,
        allowances: Allowances::default(),
    };
    let (outcome, damage) = judge.verdict();
    if outcome.removes_the_problem() {
        return Progress::Harmless;
    }
    let cause = Cause::find(asked, &problem.subject, Effort::Events);
    Progress::Played(Box::new(Baseline {
        causes: cause.map(|cause| cause.kinds).unwrap_or_default(),
        circumstances: Circumstances::of(&problem, asked, &played.run),
        problem,
        schedule,
        played,
        damage,
    }))
}
