//! Runs the script of a level step by step, and ends temporary moves when their time is up.

use std::sync::Arc;

use laggard_run::{
    CommandSource, Timeline,
    script::{CHECK_INTERVAL, LessonPrompt, RunTarget, RunnerPoll, ScriptRunner},
};
use laggard_sim::{
    RunPosition, SimTime,
    action::{Command, MessageFault},
    cache::{CacheCommand, CacheFault},
    scenario::{GameLevel, Scenario},
};

use crate::{
    moves::GameMove,
    turn::{TurnSubject, UpcomingEvent},
};

/// The cause of a move's commands in the log.
pub(super) const PLAYER: &str = "you";
/// A run with more steps is cut off, and nobody wins it.
const MAX_RUN_STEPS: u64 = 200_000;

/// A level's script in progress, with the moves that the player has made.
#[derive(Debug, Clone)]
pub struct GameRun {
    /// The simulation and its history.
    pub timeline: Timeline,
    /// The rules and the goal.
    pub level: Arc<GameLevel>,
    runner: ScriptRunner,
    endings: Vec<MoveEnding>,
    pub(super) moves: Vec<PlayedMove>,
    /// The sentences of the script whose claims held.
    pub(super) said: Vec<(RunPosition, Arc<str>)>,
    /// The subjects of all turns so far, whether or not a move was possible.
    passed: Vec<TurnSubject>,
    /// True if a move has advanced the clock to an event. That event happens before any script step
    /// at the same instant.
    owes_event: bool,
    /// The number of calls of [`Self::step`].
    pub(super) steps: u64,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct PlayedMove {
    pub(super) position: RunPosition,
    pub(super) before: UpcomingEvent,
    /// The number of earlier turns with the same subject.
    pub(super) repetition: usize,
    pub(super) game_move: GameMove,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum StepOutcome {
    Background,
    Happened(UpcomingEvent),
    Over,
}

/// The command that will end a move, such as the heal of a partition.
#[derive(Debug, Clone)]
struct MoveEnding {
    time: SimTime,
    command: Command,
}

impl GameRun {
    /// Returns the start of the level, or `None` if the preset is not a level.
    pub fn new(scenario: &Arc<Scenario>) -> Option<Self> {
        Some(Self {
            level: Arc::clone(scenario.level.as_ref()?),
            timeline: Timeline::new(Arc::clone(scenario), scenario.seed),
            runner: ScriptRunner::new(Arc::clone(scenario)),
            endings: Vec::new(),
            moves: Vec::new(),
            said: Vec::new(),
            passed: Vec::new(),
            owes_event: false,
            steps: 0,
        })
    }

    pub(super) fn moves_left(&self) -> usize {
        self.level.max_moves.saturating_sub(self.moves.len())
    }

    pub(super) fn is_cut_off(&self) -> bool {
        self.steps >= MAX_RUN_STEPS || self.timeline.halt().is_some()
    }

    /// The number of turns with this subject so far.
    pub(super) fn repetition(&self, subject: TurnSubject) -> usize {
        self.passed
            .iter()
            .filter(|passed| **passed == subject)
            .count()
    }

    /// Advances by one event, one script step, or a second without either. An event that is not a
    /// turn in this level counts as background.
    pub(super) fn step(&mut self) -> StepOutcome {
        self.step_within(SimTime::MAX)
    }

    /// Advances to `time`, but not through the events at that time. Returns false if the script
    /// ends earlier.
    pub(super) fn run_until(&mut self, time: SimTime) -> bool {
        let just_before = SimTime(time.as_nanos().saturating_sub(1));
        while self.timeline.position().time < just_before {
            if matches!(self.step_within(just_before), StepOutcome::Over) {
                return false;
            }
        }
        self.timeline.rest_until(time);
        true
    }

    fn step_within(&mut self, limit: SimTime) -> StepOutcome {
        let outcome = self.perform_step(limit);
        let StepOutcome::Happened(event) = outcome else {
            return outcome;
        };
        if !self.level.turns.contains(&event.kind) {
            return StepOutcome::Background;
        }
        self.passed.push(event.subject);
        outcome
    }

    fn perform_step(&mut self, limit: SimTime) -> StepOutcome {
        if self.is_cut_off() {
            return StepOutcome::Over;
        }
        self.steps += 1;
        let now = self.timeline.position().time;
        if let Some(due) = self.endings.iter().position(|ending| ending.time <= now) {
            // The script or another move may have ended the move already, so a refusal is ignored.
            drop(
                self.timeline
                    .apply(self.endings.remove(due).command, CommandSource::Program),
            );
            return StepOutcome::Background;
        }
        if std::mem::take(&mut self.owes_event) {
            return self.advance(&RunTarget::Time(now), limit);
        }

        let script_step = self
            .runner
            .is_about_to_command(&self.timeline)
            .then(|| self.runner.next());
        let is_open =
            !self.endings.is_empty() || self.timeline.simulation().operations_with_timeout() > 0;
        let place = self.runner.position;
        let commands = self.timeline.applied_commands();

        let poll = self.runner.poll(&mut self.timeline);
        if self.timeline.applied_commands() > commands {
            self.forget_overtaken_ending();
        }
        match poll {
            // A pause begins in a step of its own, because a turn may move the clock before the
            // next step.
            RunnerPoll::Pending(target) if self.runner.position == place => {
                return self.advance(&target, limit);
            }
            RunnerPoll::Pending(_) => {}
            RunnerPoll::StepDone(done) => {
                let is_true = done.failed.is_none()
                    && done.verdicts.iter().all(|(_, verdict)| verdict.holds());
                if is_true && let Some(LessonPrompt::Text(text)) = done.said {
                    self.said.push((self.timeline.position(), text));
                }
            }
            RunnerPoll::Finished if is_open => {
                return self.advance(&RunTarget::Time(now + CHECK_INTERVAL), limit);
            }
            RunnerPoll::Finished => return StepOutcome::Over,
        }
        script_step.map_or(StepOutcome::Background, |step| {
            StepOutcome::Happened(UpcomingEvent::of_script_step(step))
        })
    }

    /// If the last command changed the status of a replica, cancels the scheduled end of any
    /// earlier fault of that replica, which would undo the change.
    fn forget_overtaken_ending(&mut self) {
        if let Some(Command::Fault(_, node)) =
            self.timeline.log().last().map(|logged| &logged.command)
        {
            self.endings.retain(
                |ending| !matches!(&ending.command, Command::Fault(_, other) if other == node),
            );
        }
    }

    fn advance(&mut self, target: &RunTarget, limit: SimTime) -> StepOutcome {
        let later = limit.min(self.timeline.position().time + CHECK_INTERVAL);
        let limit = self
            .endings
            .iter()
            .map(|ending| ending.time)
            .fold(later, SimTime::min);
        match target.advance(&mut self.timeline, limit) {
            Ok(true) => {}
            Ok(false) => return StepOutcome::Background,
            Err(_) => return StepOutcome::Over,
        }
        let step = self.timeline.position().step;
        let facts = self
            .timeline
            .fact_log()
            .facts()
            .rev()
            .take_while(|fact| fact.position.step == step);
        UpcomingEvent::of_facts(facts, self.timeline.history())
            .map_or(StepOutcome::Background, StepOutcome::Happened)
    }

    /// The commands of a move before this event; `None` if the move is impossible.
    pub(super) fn commands(
        &self,
        game_move: GameMove,
        before: UpcomingEvent,
    ) -> Option<Vec<Command>> {
        game_move.commands(
            self.level.rules.get(game_move.rule)?,
            before.message,
            self.timeline.simulation(),
        )
    }

    /// Makes a move if it is possible.
    pub(super) fn make(&mut self, game_move: GameMove, before: UpcomingEvent) {
        let Some(commands) = self.commands(game_move, before) else {
            return;
        };
        let position = self.timeline.position();
        let repetition = self.repetition(before.subject);
        self.moves.push(PlayedMove {
            position,
            before,
            repetition,
            game_move,
        });
        self.owes_event = !matches!(before.subject, TurnSubject::Step(_));
        for command in commands {
            let is_release = matches!(
                command,
                Command::Message {
                    fault: MessageFault::Deliver,
                    ..
                } | Command::Cache(CacheCommand::Fault(CacheFault {
                    fault: MessageFault::Deliver,
                    ..
                }))
            );
            drop(
                self.timeline
                    .apply(command, CommandSource::Key(PLAYER.into())),
            );
            if is_release {
                // The released message arrives before the script continues.
                self.timeline.finish_instant();
            }
        }
        self.forget_overtaken_ending();

        let rule = &self.level.rules[game_move.rule];
        if let Some(span) = rule.duration
            && let Some(ending) = game_move.ending(rule.kind, self.timeline.simulation())
        {
            self.endings.push(MoveEnding {
                time: position.time + span,
                command: ending,
            });
        }
    }
}
