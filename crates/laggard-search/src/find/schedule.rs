//! A schedule is a seed and a list of commands and pauses. It plays exactly as the same steps of a
//! preset do.

use std::sync::Arc;

use laggard_run::{
    CommandSource, Timeline,
    script::{RunTarget, TargetState},
};
use laggard_sim::{
    ClientId, KeyId, Seed, SimDuration,
    action::{ClientOperation, Command, KeyOperation},
    scenario::Scenario,
};

use super::{fault_kind::FaultSeverity, goal::SearchGoal};

/// A run ends after this many simulation steps. The limit is needed because a large cluster fills a
/// long pause with idle gossip.
const MAX_RUN_STEPS: u64 = 20_000;

#[derive(Debug, Clone, PartialEq)]
pub(super) enum ScheduleStep {
    Do(Command),
    Pause(SimDuration),
}

#[derive(Debug, Clone)]
pub(super) struct Schedule {
    pub(super) seed: Seed,
    pub(super) steps: Vec<ScheduleStep>,
}

#[derive(Debug)]
pub(super) enum PlayResult {
    /// The goal holds after `steps` steps of the schedule. The timeline is at that point.
    Reached {
        steps: usize,
        timeline: Box<Timeline>,
    },
    Missed,
    /// The run needed more than [`MAX_RUN_STEPS`].
    CutOff,
    /// The user's program has failed within the first `steps` steps of the schedule.
    ProgramFailed {
        steps: usize,
    },
}

/// The reason why a schedule cannot be played to its end.
#[derive(Debug, Clone, Copy)]
enum PlayError {
    /// A client's answer can no longer arrive.
    NoAnswer,
    /// A write would get the timestamp of an earlier one.
    EqualStamp,
    /// The run has reached [`MAX_RUN_STEPS`], or its program has failed.
    TooLong,
}

impl Schedule {
    pub(super) fn commands(&self) -> impl Iterator<Item = &Command> {
        self.steps.iter().filter_map(|step| match step {
            ScheduleStep::Do(command) => Some(command),
            ScheduleStep::Pause(_) => None,
        })
    }

    pub(super) fn severity(&self) -> FaultSeverity {
        self.commands()
            .map(FaultSeverity::of)
            .max()
            .unwrap_or(FaultSeverity::NoFault)
    }

    /// Returns the steps up to the last read that could be wrong, because a write of its key or a
    /// fault has come before it.
    fn up_to_last_read(&self) -> &[ScheduleStep] {
        let mut written = Vec::new();
        let mut has_fault = false;
        let mut end = 0;
        for (index, step) in self.steps.iter().enumerate() {
            match step {
                ScheduleStep::Do(Command::Submit(read)) if read.action == KeyOperation::Read => {
                    if has_fault || written.contains(&read.key) {
                        end = index + 1;
                    }
                }
                ScheduleStep::Do(Command::Submit(write)) => written.push(write.key),
                ScheduleStep::Do(_) => has_fault = true,
                ScheduleStep::Pause(_) => {}
            }
        }
        &self.steps[..end]
    }

    /// Judges the goal after each step. Skips a command that the simulation refuses.
    pub(super) fn play(&self, cluster: &Arc<Scenario>, goal: &SearchGoal) -> PlayResult {
        // A user's program can fail in any step.
        let steps = if goal.is_wrong_read() && cluster.settings.program().is_none() {
            self.up_to_last_read()
        } else {
            &self.steps
        };
        if steps.is_empty() {
            return PlayResult::Missed;
        }
        let mut timeline = Timeline::new(Arc::clone(cluster), self.seed);
        for (index, step) in steps.iter().enumerate() {
            let result = perform(step, &mut timeline);
            if timeline.simulation().program_failure().is_some() {
                return PlayResult::ProgramFailed { steps: index + 1 };
            }
            match result {
                Ok(()) => {}
                Err(PlayError::NoAnswer | PlayError::EqualStamp) => return PlayResult::Missed,
                Err(PlayError::TooLong) => return PlayResult::CutOff,
            }
            if goal.is_reached(&timeline) {
                return PlayResult::Reached {
                    steps: index + 1,
                    timeline: Box::new(timeline),
                };
            }
        }
        PlayResult::Missed
    }

    /// Returns the schedule up to the step in which the program fails, or `None` if it does not.
    pub(super) fn up_to_failure(
        mut self,
        cluster: &Arc<Scenario>,
        goal: &SearchGoal,
    ) -> Option<Self> {
        let PlayResult::ProgramFailed { steps } = self.play(cluster, goal) else {
            return None;
        };
        self.steps.truncate(steps);
        Some(self)
    }

    /// Returns the schedule up to the step after which the goal holds, or `None` if it never does.
    pub(super) fn up_to_goal(mut self, cluster: &Arc<Scenario>, goal: &SearchGoal) -> Option<Self> {
        let PlayResult::Reached { steps, .. } = self.play(cluster, goal) else {
            return None;
        };
        self.steps.truncate(steps);
        Some(self)
    }
}

/// Performs one step. As in a script, an operation first waits for its client's previous answer,
/// and a read then waits for its own answer.
fn perform(step: &ScheduleStep, timeline: &mut Timeline) -> Result<(), PlayError> {
    match step {
        ScheduleStep::Pause(span) => {
            reach(&RunTarget::Time(timeline.position().time + *span), timeline)
        }
        ScheduleStep::Do(command @ Command::Submit(operation)) => {
            wait_for_answer(operation.client, timeline)?;
            apply(command, timeline)?;
            if operation.action == KeyOperation::Read {
                wait_for_answer(operation.client, timeline)?;
            }
            Ok(())
        }
        ScheduleStep::Do(command) => apply(command, timeline),
    }
}

/// Applies a command, or skips it if the simulation refuses it.
fn apply(command: &Command, timeline: &mut Timeline) -> Result<(), PlayError> {
    if has_equal_stamp(command, timeline) {
        return Err(PlayError::EqualStamp);
    }
    drop(timeline.apply(command.clone(), CommandSource::Program));
    Ok(())
}

fn wait_for_answer(client: ClientId, timeline: &mut Timeline) -> Result<(), PlayError> {
    let since = timeline.position().time;
    reach(&RunTarget::Answer { client, since }, timeline)
}

/// Returns the key of a write command, if timestamps decide between the versions of that key.
pub(super) fn stamped_key(command: &Command, cluster: &Scenario) -> Option<KeyId> {
    let Command::Submit(ClientOperation {
        key,
        action: KeyOperation::Write { .. },
        ..
    }) = command
    else {
        return None;
    };
    cluster
        .settings
        .conflict_resolution(*key)
        .uses_timestamps()
        .then_some(*key)
}

/// Returns true if `command` would get the same timestamp as an earlier write. Real clients never
/// write twice in one nanosecond, and such a tie would hide the realistic causes.
fn has_equal_stamp(command: &Command, timeline: &Timeline) -> bool {
    let scenario = timeline.simulation().scenario();
    let Some(key) = stamped_key(command, scenario) else {
        return false;
    };
    let now = timeline.position().time;
    timeline
        .log()
        .iter()
        .filter(|logged| logged.position.time == now)
        .any(|logged| stamped_key(&logged.command, scenario) == Some(key))
}

fn reach(target: &RunTarget, timeline: &mut Timeline) -> Result<(), PlayError> {
    while timeline.position().step < MAX_RUN_STEPS {
        match target.state(timeline) {
            TargetState::Reached => return Ok(()),
            TargetState::Missed => return Err(PlayError::NoAnswer),
            TargetState::Pending => target
                .advance(timeline, target.limit())
                .map_err(|_| PlayError::TooLong)?,
        };
    }
    Err(PlayError::TooLong)
}
