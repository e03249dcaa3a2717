//! The user tries to reach the goal of a lesson or a challenge. Every step checks the goal, so the result is the same at any speed.

use std::sync::Arc;

use laggard_run::{
    Timeline,
    check::{Verdict, pluralize},
    script::{CHECK_INTERVAL, DEFAULT_LIMIT, RunTarget, RunnerPoll, ScriptRunner, step_command},
};
use laggard_sim::{
    RunPosition, Seed,
    action::{Command, Condition},
    scenario::{Goal, Scenario},
};

use crate::{
    headless::describe_failure,
    laboratory::challenge_rules::check_command,
    sentences::{ForbiddenCommand, StatusMessage},
};

#[derive(Debug, Clone)]
pub struct GoalAttempt {
    pub goal: Arc<Goal>,
    pub commands_given: usize,
    /// Where the user reached the goal, and after how many commands.
    reached: Option<(RunPosition, usize)>,
    /// The same while the playhead is before it, and the generation of the line at the last look.
    reached_later: Option<(RunPosition, usize)>,
    line: u64,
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
    pub(crate) fn new(goal: Arc<Goal>) -> Self {
        Self {
            goal,
            commands_given: 0,
            reached: None,
            reached_later: None,
            line: 0,
            outlook: None,
        }
    }

    pub fn progress(&self) -> GoalProgress {
        match (self.reached, self.outlook) {
            (Some((_, commands)), _) => GoalProgress::Reached(commands),
            (None, Some((_, true))) => GoalProgress::NeedsTime,
            (None, Some((_, false))) => GoalProgress::Missed,
            (None, None) => {
                GoalProgress::ActionsLeft(self.goal.actions.saturating_sub(self.commands_given))
            }
        }
    }

    /// The rules of a challenge also hold after its goal, because `laggard grade` looks at all commands of a saved session.
    pub(crate) fn check_commands(
        &self,
        commands: &[Command],
        timeline: &Timeline,
    ) -> Result<(), StatusMessage> {
        let scenario = timeline.simulation().scenario();
        if scenario.allowed_actions.is_none() {
            return if self.allows_command(timeline) {
                Ok(())
            } else {
                Err(StatusMessage::NoActionLeft)
            };
        }
        for command in commands {
            check_command(scenario, command).map_err(StatusMessage::Forbidden)?;
        }
        match (
            commands.len(),
            self.goal
                .actions
                .saturating_sub(timeline.applied_commands()),
        ) {
            (needed, left) if needed <= left => Ok(()),
            (_, 0) => Err(StatusMessage::NoActionLeft),
            (needed, left) => Err(StatusMessage::Forbidden(ForbiddenCommand::TooMany {
                needed,
                left,
            })),
        }
    }

    /// False if the user has used all actions without reaching the goal. After the goal of a lesson the run is free.
    pub(crate) fn allows_command(&self, timeline: &Timeline) -> bool {
        self.reached.is_some() || timeline.applied_commands() < self.goal.actions
    }

    /// Returns true if the last step has reached the goal.
    pub(crate) fn check(&mut self, timeline: &Timeline) -> bool {
        let is_reached = self.reached.is_none() && timeline.meets(&self.goal.reached);
        if is_reached {
            self.reached = Some((timeline.position(), timeline.applied_commands()));
        }
        is_reached
    }

    /// The attempt up to the playhead. After an undo of the last command, the goal is not reached any more.
    pub(crate) fn at_playhead(&mut self, timeline: &Timeline) -> Self {
        let here = timeline.position();
        let given = timeline.applied_commands();
        let line = timeline.generation();
        self.outlook = self
            .outlook
            .filter(|(known, _)| *known == line && given == self.commands_given);
        self.commands_given = given;
        // A seek judges no goal. So the goal is remembered as long as the line stays the same.
        let is_same_line = std::mem::replace(&mut self.line, line) == line;
        let known = self.reached.or(self.reached_later.filter(|_| is_same_line));
        self.reached = known.filter(|(at, commands)| *at <= here && *commands <= given);
        self.reached_later = known.filter(|_| is_same_line);
        if !self.allows_command(timeline) && self.outlook.is_none() {
            self.outlook = Some((line, is_reached_by_waiting(&self.goal, timeline)));
        }
        self.clone()
    }
}

fn is_reached_by_waiting(goal: &Goal, timeline: &Timeline) -> bool {
    let deadline = timeline.position().at + DEFAULT_LIMIT;
    RunTarget::Condition {
        condition: goal.reached.clone(),
        deadline,
    }
    .reached_at(timeline)
    .is_some()
}

/// Holds if the goal needs a command, and its solution reaches it with the commands that it allows.
pub fn check_goal(scenario: &Scenario, goal: &Goal, seed: Seed) -> Verdict {
    let solved = Arc::new(Scenario {
        script: goal.solution.clone(),
        ..scenario.clone()
    });
    let mut timeline = Timeline::new(Arc::clone(&solved), seed);
    let mistake = if is_reached_by_waiting(goal, &timeline) {
        Some("the run reaches it without any action".to_owned())
    } else {
        play_solution(goal, &solved, &mut timeline).err()
    };
    Verdict::from_evidence(mistake, timeline.position())
}

fn play_solution(goal: &Goal, solved: &Scenario, timeline: &mut Timeline) -> Result<(), String> {
    let commands = || goal.solution.iter().filter_map(step_command);
    let allowed = commands().try_for_each(|command| check_command(solved, command));
    allowed.map_err(|forbidden| format!("its `solution` breaks a rule: {forbidden}"))?;
    play_to_goal(goal, timeline).map_err(|missed| match missed {
        MissedGoal::TooLong { .. } => "its `solution` takes too long".into(),
        MissedGoal::StepFailed { step, why } => {
            format!("step {} of its `solution` fails: {why}", step + 1)
        }
        MissedGoal::NotReached => {
            "its `solution` does not reach it, so it may be impossible".into()
        }
    })?;
    // In a challenge, commands after the goal count too.
    let needed = if solved.allowed_actions.is_some() {
        commands().count()
    } else {
        timeline.applied_commands()
    };
    if needed > goal.actions {
        let needed = pluralize(needed as u64, "action");
        return Err(format!(
            "its `solution` needs {needed}, and it allows {}",
            goal.actions
        ));
    }
    Ok(())
}

/// Why a script does not reach a goal. `step` is an index into the script.
#[derive(Debug)]
pub(crate) enum MissedGoal {
    TooLong { step: usize },
    StepFailed { step: usize, why: String },
    NotReached,
}

/// Plays the script of `scenario`, then waits. Stops as soon as the goal is reached, as an attempt does.
pub(crate) fn play_to_goal(goal: &Goal, timeline: &mut Timeline) -> Result<(), MissedGoal> {
    /// In steps of the simulation. A script that is longer cannot be played by hand.
    const MAX_COST: u64 = 1_000_000;
    /// The same for the checks of the goal. Their cost is the teacher's choice, so it may be higher.
    const MAX_GOAL_COST: u64 = 100 * MAX_COST;
    let mut runner = ScriptRunner::new(Arc::clone(timeline.simulation().scenario()));
    let mut cost = 0;
    let mut goal_cost = 0;
    while !timeline.meets(&goal.reached) {
        match runner.poll(timeline) {
            RunnerPoll::Pending(_) if cost > MAX_COST || goal_cost > MAX_GOAL_COST => {
                return Err(MissedGoal::TooLong {
                    step: runner.next(),
                });
            }
            RunnerPoll::Pending(target) => {
                let (span, checks) = match &target {
                    RunTarget::Condition { condition, .. } => {
                        (CHECK_INTERVAL, check_cost(condition, timeline))
                    }
                    _ => (DEFAULT_LIMIT, 0),
                };
                cost += 1 + checks;
                goal_cost += check_cost(&goal.reached, timeline);
                target.advance(timeline, timeline.position().at + span);
            }
            RunnerPoll::StepDone(result) => {
                if let Some(why) = describe_failure(&result, timeline) {
                    return Err(MissedGoal::StepFailed {
                        step: result.step,
                        why,
                    });
                }
            }
            RunnerPoll::Finished if is_reached_by_waiting(goal, timeline) => break,
            RunnerPoll::Finished => return Err(MissedGoal::NotReached),
        }
    }
    Ok(())
}

/// Roughly how many steps of the simulation take as long as one check of the condition.
fn check_cost(condition: &Condition, timeline: &Timeline) -> u64 {
    match condition {
        Condition::All(parts) | Condition::Any(parts) => {
            1 + parts
                .iter()
                .map(|part| check_cost(part, timeline))
                .sum::<u64>()
        }
        Condition::Not(part) => 1 + check_cost(part, timeline),
        Condition::Settled | Condition::TimeToConsistency { .. } => 100,
        Condition::History(_) => 100 + 10 * timeline.history().operations.len() as u64,
        _ => 1,
    }
}
