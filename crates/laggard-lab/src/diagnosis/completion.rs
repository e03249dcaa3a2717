//! Plays a copy of the unchanged run to its end, because a change may only postpone a problem, or
//! cause errors after it.

use std::{sync::Arc, task::Poll};

use laggard_run::{
    CommandSource, QuietTime, Timeline,
    script::{CHECK_INTERVAL, RunnerPoll, ScriptRunner, has_given, step_command},
};
use laggard_sim::{
    RunPosition, SimTime,
    action::{Command, WorkloadSwitch},
    scenario::{StepAction, StepTiming},
};

use super::target::TIME_LIMIT;
use crate::comparison::command_timing::TimedCommand;

/// A run with more steps than this is not completed, because its replays would be too long.
const MAX_STEPS: u64 = 150_000;

#[derive(Debug)]
enum Stage {
    /// The playhead moves to the furthest position that the run has reached.
    Recorded(RunPosition),
    /// The rest of the script is played, but not before `resumes`.
    Script {
        runner: ScriptRunner,
        resumes: SimTime,
    },
    /// The run continues until nothing changes any more, or until this time.
    Settling(SimTime),
}

#[derive(Debug)]
pub(super) struct RunCompletion {
    pub(super) run: Timeline,
    stage: Stage,
}

impl RunCompletion {
    pub(super) fn new(timeline: &Timeline) -> Self {
        let mut run = timeline.copy(None);
        run.set_quiet_time(QuietTime::PassAll);
        Self {
            run,
            stage: Stage::Recorded(timeline.end()),
        }
    }

    /// Continues the run. Returns `Ready(true)` at its end, and `Ready(false)` if it is too long.
    pub(super) fn advance(&mut self, left: &mut u64) -> Poll<bool> {
        while *left > 0 {
            if self.run.simulation().performed_steps() > MAX_STEPS {
                return Poll::Ready(false);
            }
            *left -= 1;
            let run = &mut self.run;
            match &mut self.stage {
                Stage::Recorded(end) => {
                    let mut steps = usize::try_from(*left).unwrap_or(usize::MAX).max(1);
                    let allowed = steps;
                    if run.seek_within(*end, &mut steps) {
                        self.stage = rest_of_script(run).unwrap_or_else(|| begin_settling(run));
                    }
                    *left = left.saturating_sub((allowed - steps) as u64);
                }
                Stage::Script { resumes, .. } if run.position().at < *resumes => {
                    if !run.pass_quiet_time(*resumes) && !run.step_within(*resumes) {
                        run.rest_until(*resumes);
                    }
                }
                Stage::Script { runner, .. } => match runner.poll(run) {
                    RunnerPoll::Pending(target) => {
                        let has_passed = target.is_unmoved_by_quiet_time()
                            && run.pass_quiet_time(target.limit());
                        if !has_passed {
                            target.advance(run, run.position().at + CHECK_INTERVAL);
                        }
                    }
                    RunnerPoll::StepDone(_) => {}
                    RunnerPoll::Finished => self.stage = begin_settling(run),
                },
                Stage::Settling(deadline) => {
                    if is_at_rest(run) || !run.step_within(*deadline) {
                        return Poll::Ready(true);
                    }
                }
            }
        }
        Poll::Pending
    }
}

/// Returns true if no data will change and no operation will time out.
pub(super) fn is_at_rest(run: &Timeline) -> bool {
    run.simulation().operations_with_timeout() == 0 && run.simulation().settled()
}

/// Returns the stage that plays the remaining commands of the script. Returns `None` if there are
/// none, or if the user gave the last command and has thus left the script.
fn rest_of_script(run: &Timeline) -> Option<Stage> {
    let scenario = run.simulation().scenario();
    let last = TimedCommand::all_before(run, u64::MAX).pop()?;
    let (played, rest) = scenario.script.split_at(last.next_step);
    if !has_given(played.last()?, &last.original)
        || rest.iter().all(|step| step_command(step).is_none())
    {
        return None;
    }

    // The pauses right after the last command have already begun.
    let mut resumes = last.original.at.at;
    let mut next = last.next_step;
    for step in rest {
        match (&step.timing, &step.action) {
            (StepTiming::Next, StepAction::Pause(span)) => resumes = resumes + *span,
            (StepTiming::Next, StepAction::Say(_)) => {}
            _ => break,
        }
        next += 1;
    }
    let mut runner = ScriptRunner::new(Arc::clone(scenario));
    runner.go_to(next, resumes);
    Some(Stage::Script { runner, resumes })
}

fn begin_settling(run: &mut Timeline) -> Stage {
    if run.simulation().workload_running() {
        let stop = Command::Workload(WorkloadSwitch::Stop);
        // If the log is full, the workload runs on until the deadline.
        drop(run.apply(stop, CommandSource::Program));
    }
    Stage::Settling(run.position().at + TIME_LIMIT)
}
