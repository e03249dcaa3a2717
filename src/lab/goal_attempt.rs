//! After a lesson the user can try to reach its goal. Every step checks the goal, so the result is the same at any speed.

use std::sync::Arc;

use crate::{
    base::{RunPosition, Seed},
    check::{Verdict, pluralize},
    scenario::{Goal, Scenario},
};

use super::{
    Timeline,
    script::{DEFAULT_LIMIT, RunTarget, RunnerPoll, ScriptRunner},
};

#[derive(Debug, Clone)]
pub struct GoalAttempt {
    pub goal: Arc<Goal>,
    pub commands_given: usize,
    /// Where the user reached the goal, and after how many commands.
    reached: Option<(RunPosition, usize)>,
    /// Once no action is left: the line of the timeline, and whether waiting on it reaches the goal.
    outlook: Option<(u64, bool)>,
}

/// How far an attempt has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GoalProgress {
    ActionsLeft(usize),
    /// No action is left, but the run will reach the goal by itself.
    NeedsTime,
    /// No action is left, and waiting does not help.
    Missed,
    /// With this number of commands.
    Reached(usize),
}

impl GoalAttempt {
    pub(super) fn new(goal: Arc<Goal>) -> Self {
        Self { goal, commands_given: 0, reached: None, outlook: None }
    }

    pub fn progress(&self) -> GoalProgress {
        match (self.reached, self.outlook) {
            (Some((_, commands)), _) => GoalProgress::Reached(commands),
            (None, Some((_, true))) => GoalProgress::NeedsTime,
            (None, Some((_, false))) => GoalProgress::Missed,
            (None, None) => GoalProgress::ActionsLeft(self.goal.actions.saturating_sub(self.commands_given)),
        }
    }

    /// False if the user has used all actions without reaching the goal. After the goal the run is free.
    pub(super) fn allows_command(&self, timeline: &Timeline) -> bool {
        self.reached.is_some() || timeline.applied_commands() < self.goal.actions
    }

    /// Returns true if the last step has reached the goal.
    pub(super) fn check(&mut self, timeline: &Timeline) -> bool {
        let is_reached = self.reached.is_none() && timeline.meets(&self.goal.reached);
        if is_reached {
            self.reached = Some((timeline.position(), timeline.applied_commands()));
        }
        is_reached
    }

    /// The attempt up to the playhead. After an undo of the last command, the goal is not reached any more.
    pub(super) fn at_playhead(&mut self, timeline: &Timeline) -> Self {
        let (here, given, line) = (timeline.position(), timeline.applied_commands(), timeline.generation());
        self.outlook = self.outlook.filter(|(known, _)| *known == line && given == self.commands_given);
        self.commands_given = given;
        self.reached = self.reached.filter(|(at, commands)| *at <= here && *commands <= given);
        if !self.allows_command(timeline) && self.outlook.is_none() {
            self.outlook = Some((line, is_reached_by_waiting(&self.goal, timeline)));
        }
        self.clone()
    }
}

fn is_reached_by_waiting(goal: &Goal, timeline: &Timeline) -> bool {
    let deadline = timeline.position().at + DEFAULT_LIMIT;
    RunTarget::Condition { condition: goal.reached.clone(), deadline }.reached_at(timeline).is_some()
}

/// Holds if the goal needs a command, and its solution reaches it with no more commands than it allows.
pub fn check_goal(scenario: &Scenario, goal: &Goal, seed: Seed) -> Verdict {
    let solved = Arc::new(Scenario { script: goal.solution.clone(), ..scenario.clone() });
    let mut timeline = Timeline::new(Arc::clone(&solved), seed);
    let mistake = if is_reached_by_waiting(goal, &timeline) {
        Some("the run reaches it without any action".to_owned())
    } else {
        play_solution(goal, ScriptRunner::new(solved), &mut timeline).err()
    };
    Verdict::from_evidence(mistake, timeline.position())
}

/// Stops as soon as the goal is reached, as an attempt does.
fn play_solution(goal: &Goal, mut runner: ScriptRunner, timeline: &mut Timeline) -> Result<(), String> {
    /// A solution that is longer cannot be played by hand.
    const MAX_STEPS: u64 = 1_000_000;
    while !timeline.meets(&goal.reached) {
        match runner.poll(timeline) {
            RunnerPoll::Pending(target) if timeline.position().step < MAX_STEPS => {
                target.advance(timeline, timeline.position().at + DEFAULT_LIMIT);
            }
            RunnerPoll::Pending(_) => return Err("its `solution` takes too long".into()),
            RunnerPoll::StepDone(done) => {
                done.failed.map_or(Ok(()), |why| {
                    Err(format!("step {} of its `solution` fails: {why}", done.step + 1))
                })?;
            }
            RunnerPoll::Finished if is_reached_by_waiting(goal, timeline) => break,
            RunnerPoll::Finished => {
                return Err("its `solution` does not reach it, so it may be impossible".into());
            }
        }
    }
    let needed = timeline.applied_commands();
    if needed > goal.actions {
        return Err(format!(
            "its `solution` needs {}, and it allows {}",
            pluralize(needed as u64, "action"),
            goal.actions
        ));
    }
    Ok(())
}
