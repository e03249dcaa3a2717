//! Tracks a user's attempt to reach the goal of a lesson. The goal is checked after every step,
//! so the result is the same at any speed.

use std::sync::Arc;

use laggard_explain::describe_failure;
use laggard_run::{
    Player, Progress, Timeline,
    check::Verdict,
    script::{DEFAULT_LIMIT, RunTarget},
};
use laggard_sim::{
    RunPosition, Seed,
    action::{Command, Condition},
    scenario::{Goal, Scenario},
};
use laggard_support::text::pluralize;

/// A user's attempt to reach the goal of a lesson.
#[derive(Debug, Clone)]
pub struct GoalAttempt {
    /// The condition to reach, and the number of actions allowed.
    pub goal: Arc<Goal>,
    /// The number of commands up to the playhead. A client joins for free.
    pub commands_given: usize,
    reached: Option<Success>,
    /// A success that is kept while the user rewinds to before it.
    reached_later: Option<Success>,
    /// The generation of the timeline at the last call of [`Self::update_to_playhead`].
    generation: u64,
    /// Set once no action is left.
    waiting_result: Option<WaitingResult>,
}

/// Where the user reached the goal, and after how many commands.
#[derive(Debug, Clone, Copy)]
struct Success {
    position: RunPosition,
    commands: usize,
}

/// Records whether waiting alone reaches the goal. The result is valid for one generation of the
/// timeline.
#[derive(Debug, Clone, Copy)]
struct WaitingResult {
    generation: u64,
    waiting_helps: bool,
}

/// How far an attempt has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GoalProgress {
    /// The goal is not reached, and the user has this many actions left.
    ActionsLeft(usize),
    /// No action is left, but the run will reach the goal by itself.
    NeedsTime,
    /// No action is left, and waiting does not help.
    Missed,
    /// The goal was reached with this number of commands.
    Reached(usize),
}

impl GoalAttempt {
    /// Begins an attempt.
    pub fn new(goal: Arc<Goal>) -> Self {
        Self {
            goal,
            commands_given: 0,
            reached: None,
            reached_later: None,
            generation: 0,
            waiting_result: None,
        }
    }

    /// Returns how far the attempt has come.
    pub fn progress(&self) -> GoalProgress {
        match (self.reached, self.waiting_result) {
            (Some(success), _) => GoalProgress::Reached(success.commands),
            (None, Some(waiting_result)) if waiting_result.waiting_helps => GoalProgress::NeedsTime,
            (None, Some(_)) => GoalProgress::Missed,
            (None, None) => {
                GoalProgress::ActionsLeft(self.goal.actions.saturating_sub(self.commands_given))
            }
        }
    }

    /// Returns false if the user has used all actions without reaching the goal. Once the goal is
    /// reached, every command is allowed.
    pub fn allows_command(&self, timeline: &Timeline) -> bool {
        self.reached.is_some() || actions_used(timeline) < self.goal.actions
    }

    /// Records the success and returns true if the last step has reached the goal for the first
    /// time.
    pub fn record_if_reached(&mut self, timeline: &Timeline) -> bool {
        let is_reached = self.reached.is_none() && timeline.meets(&self.goal.reached);
        if is_reached {
            self.reached = Some(Success {
                position: timeline.position(),
                commands: actions_used(timeline),
            });
        }
        is_reached
    }

    /// Brings the attempt up to date with the playhead, and returns a copy. After an undo of the last
    /// command, the goal is no longer reached.
    #[must_use]
    pub fn update_to_playhead(&mut self, timeline: &Timeline) -> Self {
        let here = timeline.position();
        let given = actions_used(timeline);
        let generation = timeline.generation();
        self.waiting_result = self.waiting_result.filter(|waiting_result| {
            waiting_result.generation == generation && given == self.commands_given
        });
        self.commands_given = given;

        // Seeking does not check the goal, so a success is kept until the history changes.
        if generation == self.generation {
            self.reached = self.reached.or(self.reached_later);
            self.reached_later = self.reached;
        } else {
            self.generation = generation;
            self.reached_later = None;
        }
        self.reached = self
            .reached
            .filter(|success| success.position <= here && success.commands <= given);

        if !self.allows_command(timeline) && self.waiting_result.is_none() {
            let waiting_helps = is_reached_by_waiting(&self.goal, timeline);
            self.waiting_result = Some(WaitingResult {
                generation,
                waiting_helps,
            });
        }
        self.clone()
    }
}

/// Counts the commands up to the playhead. A new client joins as a part of its first operation.
fn actions_used(timeline: &Timeline) -> usize {
    let applied = timeline.log()[..timeline.applied_commands()].iter();
    applied
        .filter(|logged| !matches!(logged.command, Command::Join(_)))
        .count()
}

fn is_reached_by_waiting(goal: &Goal, timeline: &Timeline) -> bool {
    let deadline = timeline.position().time + DEFAULT_LIMIT;
    RunTarget::Condition {
        condition: goal.reached.clone(),
        deadline,
    }
    .reached_at(timeline)
    .is_some()
}

/// Checks that the goal is not reached without a command, and that its solution reaches it with
/// the allowed number of actions.
pub fn check_goal(scenario: &Scenario, goal: &Goal, seed: Seed) -> Verdict {
    let solved = Arc::new(Scenario {
        script: goal.solution.clone(),
        ..scenario.clone()
    });
    let mut timeline = Timeline::new(solved, seed);
    let mistake = if is_reached_by_waiting(goal, &timeline) {
        Some("the run reaches it without any action".to_owned())
    } else {
        solution_mistake(goal, &mut timeline)
    };
    Verdict::from_evidence(mistake, timeline.position())
}

/// Plays the goal's solution and describes what is wrong with it, if anything.
fn solution_mistake(goal: &Goal, timeline: &mut Timeline) -> Option<String> {
    if let Err(missed) = play_to_goal(goal, timeline) {
        return Some(match missed {
            MissedGoal::TooLong => "its `solution` takes too long".into(),
            MissedGoal::StepFailed { step, why } => {
                format!("step {} of its `solution` fails: {why}", step + 1)
            }
            MissedGoal::NotReached => {
                "its `solution` does not reach it, so it may be impossible".into()
            }
        });
    }

    let needed = actions_used(timeline);
    if needed > goal.actions {
        let needed = pluralize(needed as u64, "action");
        return Some(format!(
            "its `solution` needs {needed}, and it allows {}",
            goal.actions
        ));
    }
    None
}

/// Why a script does not reach a goal. `step` is an index into the script.
#[derive(Debug)]
enum MissedGoal {
    TooLong,
    StepFailed { step: usize, why: String },
    NotReached,
}

/// Plays the script of the timeline's scenario, then waits. Stops as soon as the goal is reached,
/// as an attempt does.
fn play_to_goal(goal: &Goal, timeline: &mut Timeline) -> Result<(), MissedGoal> {
    /// The limit in simulation steps. Nobody could play a longer script by hand.
    const MAX_COST: u64 = 1_000_000;
    /// The limit for checking the goal. It is higher, because the teacher chooses the goal and its
    /// cost.
    const MAX_GOAL_COST: u64 = 100 * MAX_COST;
    let mut player = Player::of_script(timeline);
    let mut cost = 0;
    let mut goal_cost = 0;
    while !timeline.meets(&goal.reached) {
        if let Some(target) = player.target()
            && player.next_step().is_some()
        {
            if cost > MAX_COST || goal_cost > MAX_GOAL_COST {
                return Err(MissedGoal::TooLong);
            }
            cost += 1;
            if let RunTarget::Condition { condition, .. } = target {
                cost += check_cost(condition, timeline);
            }
            goal_cost += check_cost(&goal.reached, timeline);
        }
        match player.make_move(timeline) {
            Progress::Moved => {}
            Progress::OutOfSteps | Progress::Halted(_) => return Err(MissedGoal::TooLong),
            Progress::StepDone(result) => {
                if let Some(why) = describe_failure(&result, timeline) {
                    return Err(MissedGoal::StepFailed {
                        step: result.step,
                        why,
                    });
                }
            }
            Progress::ScriptEnded if is_reached_by_waiting(goal, timeline) => break,
            Progress::ScriptEnded | Progress::Ended => return Err(MissedGoal::NotReached),
        }
    }
    Ok(())
}

/// Estimates how many steps of the simulation take as long as one check of the condition.
fn check_cost(condition: &Condition, timeline: &Timeline) -> u64 {
    /// The cost of a condition that looks ahead or runs a checker.
    const SEARCH_COST: u64 = 100;
    const COST_PER_OPERATION: u64 = 10;

    match condition {
        Condition::All(parts) | Condition::Any(parts) => {
            1 + parts
                .iter()
                .map(|part| check_cost(part, timeline))
                .sum::<u64>()
        }
        Condition::Not(part) => 1 + check_cost(part, timeline),
        Condition::Settled | Condition::TimeToConsistency { .. } => SEARCH_COST,
        Condition::History { .. } => {
            SEARCH_COST + COST_PER_OPERATION * timeline.history().operations.len() as u64
        }
        _ => 1,
    }
}
