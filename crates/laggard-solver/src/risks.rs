//! Tells what could go wrong with the operations of a run, by playing them under other faults.
//!
//! The attacks follow each other, and their moves are never combined:
//!
//! | attack | games |
//! |-|-|
//! | losses | every combination of lost messages, in a leaderless cluster or of a cache |
//! | faults | one partition or crash of each replica before each event, which outlasts a failover; or one promotion, if only an operator can fail over |
//! | losses at fixed times | the losses again, if a late success has delayed a command in them |
//!
//! An anomaly is called impossible only if all of them have ended, and the run has no [`Gap`].

mod gap;
pub(crate) mod report;
pub(crate) mod risk;

use std::sync::Arc;

use laggard_run::Timeline;
use laggard_sim::{
    action::{ClusterSettings, FailoverMode},
    scenario::{MoveKind, MoveRule, TurnKind},
};

use self::{
    gap::Gap,
    report::{Finding, RiskAnswer, RiskReport, untried_text},
    risk::Risk,
};
use crate::{
    commands::{CommandRunner, OriginalCommand, Pacing, apply_late_settings_first},
    run::{GameRules, GameRun},
    search::GameSearch,
};

/// The steps of all attacks on a small cluster. They take about a second.
const BUDGET: u64 = 4_000_000;
/// A step takes twice as long in a cluster of this many replicas as in the smallest.
const REPLICAS_OF_DOUBLE_COST: u64 = 24;
/// The checks of a game cost this many steps for each command.
const STEPS_PER_CHECKED_COMMAND: u64 = 10;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Attack {
    Losses(Pacing),
    Faults,
}

/// Searches for runs that have the operations of a given run, and an anomaly.
#[derive(Debug)]
pub struct RiskSearch {
    answers: Vec<RiskAnswer>,
    /// Why there is no search, if there is none.
    refusal: Option<&'static str>,
    /// The risks that some game has left in doubt.
    undecided: Vec<Risk>,
    /// The risks that the given run has already.
    present: Vec<Risk>,
    gap: Option<Gap>,
    /// The number of reads in the given run.
    reads: usize,
    /// The given run at its beginning.
    start: Timeline,
    commands: Arc<[OriginalCommand]>,
    active: Option<(Attack, GameSearch)>,
    /// The steps that the active attack may not use.
    reserve: u64,
    /// The games of the attacks that have ended.
    games: u64,
    /// True if a late success has delayed a command in some game with losses.
    has_waited: bool,
    /// True if settings that were changed after the last operation apply to all operations.
    has_moved_settings: bool,
}

impl RiskSearch {
    /// Prepares the search for the commands of `run` up to its playhead.
    pub fn new(run: &Timeline) -> Self {
        let mut search = Self {
            answers: Vec::new(),
            refusal: None,
            undecided: Vec::new(),
            present: Vec::new(),
            gap: None,
            reads: 0,
            start: run.restarted(),
            commands: Arc::from([]),
            active: None,
            reserve: 0,
            games: 0,
            has_waited: false,
            has_moved_settings: false,
        };
        search.refusal = search.prepare(run).err();
        search
    }

    /// Returns why nothing can be searched as the error.
    fn prepare(&mut self, run: &Timeline) -> Result<(), &'static str> {
        let simulation = run.simulation();
        if simulation.settings().program().is_some() {
            return Err("No other runs were tried, because the replicas run your program.");
        }
        if simulation.has_had_workload() {
            return Err("No other runs were tried, because this one has random traffic.");
        }
        let mut commands = OriginalCommand::all(run).ok_or(TOO_LONG)?;
        self.has_moved_settings = apply_late_settings_first(&mut commands);
        self.commands = commands.into();
        self.gap = Gap::of_run(run, &self.commands);
        if self.gap == Some(Gap::RandomLoss) {
            return Err("No other runs were tried, because this network loses messages at random.");
        }
        let operations = run.history().operations.iter();
        self.reads = operations.filter(|it| it.act.is_read()).count();
        let risks = Risk::ALL.into_iter();
        self.answers = risks
            .filter(|risk| risk.fits(run))
            .map(RiskAnswer::searching)
            .collect();
        if self.answers.is_empty() {
            return Err(if simulation.scenario().script.is_empty() {
                "To learn what could go wrong, first write a value and read it."
            } else {
                "To learn what could go wrong, first write a value, or play a step that does."
            });
        }
        self.present = (self.answers.iter().map(|answer| answer.risk))
            .filter(|risk| risk.occurs_in(run) == Some(true))
            .collect();

        let replicas = simulation.replicas().len() as u64;
        let budget = BUDGET * REPLICAS_OF_DOUBLE_COST / (REPLICAS_OF_DOUBLE_COST + replicas);
        if self.gap == Some(Gap::Stream) && simulation.settings().cache.is_none() {
            self.begin(Attack::Faults, budget);
        } else {
            self.reserve = budget / 4;
            self.begin(Attack::Losses(Pacing::KeepsOrder), budget - self.reserve);
        }
        Ok(())
    }

    /// Leaves out all other risks, so that the search ends as soon as this one is found.
    #[must_use]
    pub fn only(mut self, risk: Risk) -> Self {
        self.answers.retain(|answer| answer.risk == risk);
        self
    }

    /// Returns true if every risk has its answer.
    pub fn is_over(&self) -> bool {
        !self.answers.iter().any(is_open)
    }

    /// Works for about this many steps. The result does not depend on the size of the slices.
    pub fn advance(&mut self, mut steps: u64) {
        while steps > 0
            && !self.is_over()
            && let Some((attack, search)) = &mut self.active
        {
            let attack = *attack;
            if let Some(game) = search.next_game(&mut steps) {
                let cost = STEPS_PER_CHECKED_COMMAND * self.commands.len() as u64;
                search.charge(cost, &mut steps);
                let is_first = self.games == 0 && search.games == 1;
                self.has_waited |= attack != Attack::Faults && game.has_waited();
                self.judge(&game, is_first);
            } else if search.is_over() {
                self.end_attack();
            }
        }
    }

    /// Works until every risk has its answer.
    pub fn finish(mut self) -> RiskReport {
        self.advance(u64::MAX);
        self.report()
    }

    /// Returns the answers so far.
    pub fn report(&self) -> RiskReport {
        RiskReport {
            answers: self.answers.clone(),
            closing: match self.refusal {
                Some(why) => why.to_owned(),
                None if self.has_moved_settings => {
                    let untried = untried_text(self.gap, self.reads);
                    format!("These runs have your latest settings from the start. {untried}")
                }
                None => untried_text(self.gap, self.reads),
            },
        }
    }

    fn begin(&mut self, attack: Attack, budget: u64) {
        let pacing = match attack {
            Attack::Losses(pacing) => pacing,
            Attack::Faults => Pacing::KeepsOrder,
        };
        let runner = CommandRunner::new(Arc::clone(&self.commands), pacing);
        let start = match attack {
            Attack::Losses(_) => GameRun::with_losses(self.start.clone(), runner),
            Attack::Faults => GameRun::of_commands(self.start.clone(), runner, self.fault_rules()),
        };
        self.active = Some((attack, GameSearch::new(start, budget)));
    }

    /// Allows one promotion, partition or crash. The latter two last beyond the last command, and beyond a failover.
    fn fault_rules(&self) -> GameRules {
        let simulation = self.start.simulation();
        let settings = simulation.settings();
        let mut times = self.commands.iter().map(|it| it.logged.position.time);
        let first = times.next().unwrap_or_default();
        let span = times.next_back().unwrap_or(first).since(first);
        let rule = |kind| MoveRule {
            kind,
            replicas: simulation.node_ids().collect(),
            duration: Some(span + settings.timeout + settings.protocol.reaction_time()),
            amount: 0,
            text: None,
        };
        let mut moves = vec![rule(MoveKind::Partition), rule(MoveKind::Crash)];
        if fails_over_by_hand(settings) {
            moves.push(MoveRule {
                duration: None,
                ..rule(MoveKind::Promote)
            });
        }
        GameRules {
            max_moves: 1,
            moves,
            turns: vec![TurnKind::Story, TurnKind::Data, TurnKind::Messages],
        }
    }

    /// Looks for each open risk in `game`. The first game is the given run, played to its end.
    fn judge(&mut self, game: &GameRun, is_first: bool) {
        self.answers.retain_mut(|answer| {
            let risk = answer.risk;
            if !is_open(answer) {
                return true;
            }
            let is_in_doubt = risk == Risk::LostWrite && may_hide_overlapping_writes(game);
            match risk.occurs_in(&game.timeline) {
                Some(true) => {
                    *answer = RiskAnswer::can(risk, game);
                    if is_first && !self.has_moved_settings && self.present.contains(&risk) {
                        answer.text = "has happened in this run".into();
                    }
                }
                Some(false) if !is_in_doubt => {}
                // The checker does not judge this kind of data.
                None if is_first => return false,
                _ if self.undecided.contains(&risk) => {}
                _ => self.undecided.push(risk),
            }
            true
        });
    }

    fn end_attack(&mut self) {
        let Some((attack, search)) = self.active.take() else {
            return;
        };
        self.games += search.games;
        if !search.is_complete() {
            self.gap.get_or_insert(Gap::Budget);
        }
        let budget = search.budget() + std::mem::take(&mut self.reserve);
        match attack {
            Attack::Losses(Pacing::KeepsOrder) => self.begin(Attack::Faults, budget),
            Attack::Faults if self.has_waited => {
                self.begin(Attack::Losses(Pacing::KeepsTimes), budget);
            }
            Attack::Faults | Attack::Losses(Pacing::KeepsTimes) => self.conclude(),
        }
    }

    fn conclude(&mut self) {
        // A game without a move is the given run.
        if self.games <= 1 && self.gap == Some(Gap::Budget) {
            self.answers.clear();
            self.refusal = Some(TOO_LONG);
        }
        for answer in self.answers.iter_mut().filter(|answer| is_open(answer)) {
            let is_undecided = self.undecided.contains(&answer.risk);
            let gap = self.gap.or(is_undecided.then_some(Gap::Budget));
            *answer = RiskAnswer::not_found(answer.risk, self.games, gap);
        }
    }
}

const TOO_LONG: &str = "No other runs were tried, because this one is too long.";

fn fails_over_by_hand(settings: &ClusterSettings) -> bool {
    match settings.primary() {
        Some(policy) => policy.failover == FailoverMode::Manual && policy.regions.is_none(),
        None => settings.sql().is_some_and(|sql| sql.patroni.is_none()),
    }
}

fn is_open(answer: &RiskAnswer) -> bool {
    matches!(answer.finding, Finding::Searching)
}

/// Returns true if `game` has kept a resent write from succeeding late. It could then have overlapped
/// the next write of its key, which would have replaced it unseen.
fn may_hide_overlapping_writes(game: &GameRun) -> bool {
    let operations = &game.timeline.history().operations;
    let writes = || operations.iter().filter(|it| !it.act.is_read());
    (game.losses.as_ref()).is_some_and(|losses| losses.has_prevented_late_success)
        && writes().any(|one| writes().any(|other| other.key == one.key && other.op != one.op))
}
