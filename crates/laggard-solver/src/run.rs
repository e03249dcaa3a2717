//! Plays a game step by step, and ends temporary moves when their time is up.

use std::sync::Arc;

use laggard_run::{
    CommandSource, Timeline,
    script::{CHECK_INTERVAL, LessonPrompt, RunTarget, RunnerPoll, ScriptRunner},
};
use laggard_sim::{
    NextArrival, RunPosition, SimTime, Simulation,
    action::{AntiEntropySchedule, Command, MessageFault},
    cache::{CacheCommand, CacheFault},
    scenario::{MoveKind, MoveRule, Scenario, TurnKind},
};

use crate::{
    commands::{CommandPoll, CommandRunner},
    losses::{Fate, Losses},
    moves::GameMove,
    turn::{Turn, TurnSubject, UpcomingEvent},
};

/// A run with more steps is cut off, and nobody wins it.
const MAX_RUN_STEPS: u64 = 200_000;

/// What the player may do.
#[derive(Debug)]
pub struct GameRules {
    /// The number of moves that the player may make.
    pub max_moves: usize,
    /// The moves that are allowed.
    pub moves: Vec<MoveRule>,
    /// The kinds of moments at which the player may move.
    pub turns: Vec<TurnKind>,
}

/// A game in progress, with the moves that the player has made.
#[derive(Debug, Clone)]
pub struct GameRun {
    /// The simulation and its history.
    pub timeline: Timeline,
    /// The moves so far.
    pub moves: Vec<PlayedMove>,
    /// The sentences of the script whose claims held.
    pub said: Vec<(RunPosition, Arc<str>)>,
    /// The number of calls of [`Self::step`].
    pub steps: u64,
    pub(crate) rules: Arc<GameRules>,
    /// The source of the commands of a move.
    player: CommandSource,
    story: Story,
    /// If present, this decides which messages between replicas are turns.
    pub(crate) losses: Option<Losses>,
    endings: Vec<MoveEnding>,
    /// All turns so far, whether or not a move was possible.
    passed: Vec<Turn>,
    /// True if a move has advanced the clock to an event. That event happens before any script step
    /// at the same instant.
    owes_event: bool,
}

/// What the clients and the operator do.
#[derive(Debug, Clone)]
enum Story {
    Script(ScriptRunner),
    Commands(CommandRunner),
    /// The commands have been given and answered. The game goes on until this time, because a write
    /// is often lost only when the replicas meet again.
    Aftermath {
        until: SimTime,
        has_waited: bool,
    },
}

/// A move that the player has made.
#[derive(Debug, Clone, Copy)]
pub struct PlayedMove {
    /// Where the run was before the move.
    pub position: RunPosition,
    /// The number of the game's steps before the move.
    pub(crate) steps: u64,
    /// The event that was about to happen.
    pub before: UpcomingEvent,
    /// The number of earlier turns with the same subject.
    pub repetition: usize,
    /// The move.
    pub game_move: GameMove,
}

/// What one step of a game was.
#[derive(Debug, Clone, Copy)]
pub enum StepOutcome {
    /// Nothing happened before which the player may move.
    Background,
    /// A turn has passed.
    Happened(UpcomingEvent),
    /// The game has ended.
    Over,
}

/// The command that will end a move, such as the heal of a partition.
#[derive(Debug, Clone)]
struct MoveEnding {
    time: SimTime,
    command: Command,
}

impl GameRun {
    /// Returns the start of a game that plays the script of `scenario`.
    pub fn of_script(scenario: &Arc<Scenario>, rules: GameRules, player: CommandSource) -> Self {
        let timeline = Timeline::new(Arc::clone(scenario), scenario.seed);
        let story = Story::Script(ScriptRunner::new(Arc::clone(scenario)));
        Self::new(timeline, story, rules, player)
    }

    /// Returns the start of a game that gives the commands of another run.
    pub(crate) fn of_commands(start: Timeline, runner: CommandRunner, rules: GameRules) -> Self {
        Self::new(
            start,
            Story::Commands(runner),
            rules,
            CommandSource::Program,
        )
    }

    /// Like [`Self::of_commands`], for a game in which any number of messages may be lost.
    pub(crate) fn with_losses(start: Timeline, runner: CommandRunner) -> Self {
        let rules = GameRules {
            max_moves: usize::MAX,
            moves: vec![MoveRule {
                kind: MoveKind::Drop,
                replicas: Vec::new(),
                duration: None,
                amount: 0,
                text: None,
            }],
            turns: vec![TurnKind::Data, TurnKind::Messages],
        };
        Self {
            losses: Some(Losses::default()),
            ..Self::of_commands(start, runner, rules)
        }
    }

    fn new(timeline: Timeline, story: Story, rules: GameRules, player: CommandSource) -> Self {
        Self {
            timeline,
            moves: Vec::new(),
            said: Vec::new(),
            steps: 0,
            rules: Arc::new(rules),
            player,
            story,
            losses: None,
            endings: Vec::new(),
            passed: Vec::new(),
            owes_event: false,
        }
    }

    /// Returns the number of moves that the player may still make.
    pub fn moves_left(&self) -> usize {
        self.rules.max_moves.saturating_sub(self.moves.len())
    }

    /// Returns true if the game was stopped before its end.
    pub fn is_cut_off(&self) -> bool {
        self.steps >= MAX_RUN_STEPS || self.timeline.halt().is_some()
    }

    /// The number of turns with this subject so far.
    pub fn repetition(&self, subject: TurnSubject) -> usize {
        self.passed
            .iter()
            .filter(|passed| passed.upcoming.subject == subject)
            .count()
    }

    pub(crate) fn turns_since_last_move(&self) -> &[Turn] {
        let since = self.moves.last().map_or(0, |last| last.steps);
        &self.passed[self.passed.partition_point(|turn| turn.steps < since)..]
    }

    /// See [`CommandRunner::has_waited`].
    pub(crate) fn has_waited(&self) -> bool {
        match &self.story {
            Story::Script(_) => false,
            Story::Commands(runner) => runner.has_waited(),
            Story::Aftermath { has_waited, .. } => *has_waited,
        }
    }

    /// Advances by one event, one script step, or a second without either. An event that is not a
    /// turn under the rules counts as background.
    pub fn step(&mut self) -> StepOutcome {
        self.step_within(SimTime::MAX)
    }

    /// Advances to `time`, but not through the events at that time. Returns false if the script
    /// ends earlier.
    pub fn run_until(&mut self, time: SimTime) -> bool {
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
        if !self.rules.turns.contains(&event.kind) {
            return StepOutcome::Background;
        }
        self.passed.push(Turn {
            steps: self.steps - 1,
            time: self.timeline.position().time,
            upcoming: event,
        });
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

        match self.story {
            Story::Script(_) => self.follow_script(limit),
            Story::Commands(_) => self.follow_commands(limit),
            Story::Aftermath { until, .. }
                if now >= until || is_at_rest(self.timeline.simulation()) =>
            {
                StepOutcome::Over
            }
            Story::Aftermath { until, .. } => self.advance(&RunTarget::Time(until), limit),
        }
    }

    /// Returns true if a move will still end, or an operation will still get its answer.
    fn is_open(&self) -> bool {
        !self.endings.is_empty() || self.timeline.simulation().operations_with_timeout() > 0
    }

    fn follow_commands(&mut self, limit: SimTime) -> StepOutcome {
        let is_open = self.is_open();
        let Story::Commands(runner) = &mut self.story else {
            return StepOutcome::Over;
        };
        match runner.poll(&mut self.timeline) {
            CommandPoll::Pending(target) => self.advance(&target, limit),
            CommandPoll::Given(index) => {
                self.forget_overtaken_ending();
                match self.losses {
                    Some(_) => StepOutcome::Background,
                    None => StepOutcome::Happened(UpcomingEvent::of_script_step(index)),
                }
            }
            CommandPoll::Refused => {
                self.steps = MAX_RUN_STEPS;
                StepOutcome::Over
            }
            CommandPoll::Finished if is_open => self.advance(&RunTarget::Time(SimTime::MAX), limit),
            CommandPoll::Finished => {
                let settings = self.timeline.simulation().settings();
                let span = settings.protocol.reaction_time()
                    + settings.timeout
                    + AntiEntropySchedule::DELAY_AFTER_FAULT;
                self.story = Story::Aftermath {
                    until: self.timeline.position().time + span,
                    has_waited: runner.has_waited(),
                };
                if let Some(losses) = &mut self.losses {
                    losses.lets_repeats_arrive = true;
                }
                StepOutcome::Background
            }
        }
    }

    fn follow_script(&mut self, limit: SimTime) -> StepOutcome {
        let now = self.timeline.position().time;
        let is_open = self.is_open();
        let Story::Script(runner) = &mut self.story else {
            return StepOutcome::Over;
        };
        let script_step = runner
            .is_about_to_command(&self.timeline)
            .then(|| runner.next());
        let place = runner.position;
        let commands = self.timeline.applied_commands();

        let poll = runner.poll(&mut self.timeline);
        let has_stayed = runner.position == place;
        if self.timeline.applied_commands() > commands {
            self.forget_overtaken_ending();
        }
        match poll {
            // A pause begins in a step of its own, because a turn may move the clock before the
            // next step.
            RunnerPoll::Pending(target) if has_stayed => {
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
        // Only a script has conditions that time alone can make true.
        let later = match self.story {
            Story::Script(_) => limit.min(self.timeline.position().time + CHECK_INTERVAL),
            Story::Commands(_) | Story::Aftermath { .. } => limit,
        };
        let limit = self
            .endings
            .iter()
            .map(|ending| ending.time)
            .fold(later, SimTime::min);
        let arrival = self.next_arrival();
        if let Some((message, Fate::Lost)) = &arrival
            && message.time <= limit.min(target.limit())
        {
            self.lose_repeat(message);
            return StepOutcome::Background;
        }
        match target.advance(&mut self.timeline, limit) {
            Ok(true) => {}
            Ok(false) => return StepOutcome::Background,
            Err(_) => return StepOutcome::Over,
        }
        if let Story::Commands(runner) = &mut self.story {
            runner.count_event(self.timeline.position().time);
        }

        let Some(losses) = &mut self.losses else {
            return self
                .last_event()
                .map_or(StepOutcome::Background, StepOutcome::Happened);
        };
        let event = match arrival {
            Some((message, Fate::Open)) => {
                losses.record_arrival(&message);
                Some(UpcomingEvent::of_arrival(&message))
            }
            None if self.timeline.simulation().settings().cache.is_some() => self
                .last_event()
                .filter(|event| matches!(event.subject, TurnSubject::CacheArrival(_))),
            _ => None,
        };
        event.map_or(StepOutcome::Background, StepOutcome::Happened)
    }

    /// Returns the message that arrives next and its fate, if messages between replicas may be lost.
    fn next_arrival(&self) -> Option<(NextArrival, Fate)> {
        let losses = self.losses.as_ref()?;
        let simulation = self.timeline.simulation();
        simulation.settings().leaderless()?;
        let message = simulation.next_arrival()?;
        Some((message, losses.fate(&message)))
    }

    fn lose_repeat(&mut self, message: &NextArrival) {
        self.timeline.rest_until(message.time);
        let drop = Command::Message {
            id: message.id,
            fault: MessageFault::Drop,
        };
        self.timeline
            .apply(drop, self.player.clone())
            .expect("a message of a leaderless cluster can be dropped");
        if let Some(losses) = &mut self.losses {
            losses.record_lost_repeat(message);
        }
    }

    /// Returns the event of the last step, unless it was background work.
    fn last_event(&self) -> Option<UpcomingEvent> {
        let step = self.timeline.position().step;
        let facts = self
            .timeline
            .fact_log()
            .facts()
            .rev()
            .take_while(|fact| fact.position.step == step);
        UpcomingEvent::of_facts(facts, self.timeline.history())
    }

    /// Returns the moves that are possible before this event.
    pub fn offers(&self, before: UpcomingEvent) -> Vec<GameMove> {
        let mut offers = GameMove::all(&self.rules.moves);
        offers.retain(|offer| self.commands(*offer, before).is_some());
        offers
    }

    /// The commands of a move before this event; `None` if the move is impossible.
    pub fn commands(&self, game_move: GameMove, before: UpcomingEvent) -> Option<Vec<Command>> {
        game_move.commands(
            self.rules.moves.get(game_move.rule)?,
            before.message,
            self.timeline.simulation(),
        )
    }

    /// Makes a move if it is possible.
    pub fn make(&mut self, game_move: GameMove, before: UpcomingEvent) {
        let Some(commands) = self.commands(game_move, before) else {
            return;
        };
        let position = self.timeline.position();
        let repetition = self.repetition(before.subject);
        self.moves.push(PlayedMove {
            position,
            steps: self.steps,
            before,
            repetition,
            game_move,
        });
        if let (Some((message, _)), Some(losses)) = (self.next_arrival(), &mut self.losses) {
            losses.record_loss(&message);
        }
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
            drop(self.timeline.apply(command, self.player.clone()));
            if is_release {
                // The released message arrives before the script continues.
                self.timeline.finish_instant();
            }
        }
        self.forget_overtaken_ending();

        let rule = &self.rules.moves[game_move.rule];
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

/// Returns true if the replicas of a leaderless cluster agree, and no other data is on its way.
fn is_at_rest(simulation: &Simulation) -> bool {
    simulation.settings().leaderless().is_some()
        && simulation.converged()
        && simulation.messages().next().is_none()
        && simulation.next_catch_up().is_none()
        && simulation
            .node_ids()
            .all(|node| simulation.hints(node).next().is_none())
}
