//! Each stage of a session as a page: some text, perhaps a run, a question and its choices.

use std::fmt;

use laggard_run::Timeline;
use laggard_sim::{MessageId, RunPosition, scenario::FixConfig};
use laggard_solver::{GameRun, TurnMessage};
use laggard_support::text::pluralize;

use crate::{
    breach::breach_text,
    levels::NamedLevel,
    log::{LogLine, run_log, turn_text},
    position::GamePosition,
    progress::LevelRecord,
    run::LevelRun as _,
    session::{FixTrial, GameChoice, GameSession, GameStage},
    words::{attack_text, message_note, move_text, obstacle_text, with_full_stop},
};

/// Everything that a user interface shows for one stage of the game.
#[derive(Debug, Default)]
pub struct GamePage<'a> {
    /// The heading of the page.
    pub title: String,
    /// The text beside the title, which gives the number of moves left or of levels solved.
    pub status: String,
    /// The paragraphs below the title.
    pub text: Vec<PageParagraph>,
    /// The cluster to show, with the log of its events.
    pub run: Option<&'a GameRun>,
    /// An earlier moment of the run that is shown in place of its end.
    held: Option<&'a Timeline>,
    /// The message that arrives next unless the player intervenes.
    pub upcoming_message: Option<MessageId>,
    /// The paragraphs above the question, such as the result or a hint.
    pub outcome: Vec<PageParagraph>,
    /// The question that the choices answer.
    pub question: String,
    /// The entries of the menu, each with its label. The list is never empty.
    pub choices: Vec<(String, GameChoice)>,
    /// The index of the choice that is selected at first.
    pub first_choice: usize,
    /// The choices that need no entry in the menu.
    pub shortcuts: &'static [GameChoice],
}

/// A paragraph of a page.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PageParagraph {
    /// The role of the paragraph.
    pub tone: TextTone,
    /// The beginning, which has the style of the tone. Only in a verdict does more text follow.
    pub lead: String,
    /// The sentences that follow in the ordinary style.
    pub details: Vec<String>,
}

impl PageParagraph {
    /// Returns a paragraph that has the style of `tone` throughout.
    pub fn new(tone: TextTone, lead: impl Into<String>) -> Self {
        Self {
            tone,
            lead: lead.into(),
            details: Vec::new(),
        }
    }

    /// Returns a verdict, with its reason after a colon if there is one. `statement` has no full
    /// stop.
    fn verdict(tone: TextTone, statement: &str, reason: Option<String>) -> Self {
        match reason {
            Some(reason) => Self {
                details: vec![with_full_stop(&reason)],
                ..Self::new(tone, format!("{statement}:"))
            },
            None => Self::new(tone, format!("{statement}.")),
        }
    }
}

impl fmt::Display for PageParagraph {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.lead)?;
        self.details
            .iter()
            .try_for_each(|detail| write!(f, " {detail}"))
    }
}

/// The role of a paragraph, which determines its style.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TextTone {
    /// Ordinary text.
    Plain,
    /// The player's task.
    Goal,
    /// Good news for the player.
    Success,
    /// Bad news for the player.
    Failure,
    /// A hint, or a response to the last choice.
    Hint,
    /// Background information.
    Aside,
}

/// A move that the player has made.
#[derive(Debug)]
pub struct ShownMove {
    /// The description of the move.
    pub text: String,
    /// The message that the move has hit, while it is in flight, and what was done to it.
    pub on_wire: Option<(MessageId, String)>,
}

impl<'a> GamePage<'a> {
    /// Returns the run at the moment that the page shows.
    pub fn timeline(&self) -> Option<&'a Timeline> {
        self.held.or(self.run.map(|run| &run.timeline))
    }

    /// Returns what has happened up to the moment that the page shows, the oldest line first.
    pub fn log(&self) -> Vec<LogLine> {
        self.timeline()
            .map_or_else(Vec::new, |timeline| self.log_until(timeline.position()))
    }

    /// Returns the log up to `now`, oldest line first.
    pub fn log_until(&self, now: RunPosition) -> Vec<LogLine> {
        let mut log = self.run.map_or_else(Vec::new, run_log);
        log.retain(|line| line.position.step <= now.step && line.position.time <= now.time);
        log
    }

    /// Returns the moves that were made before `moment`, which is a moment of the page's run.
    pub fn moves(&self, moment: &Timeline) -> Vec<ShownMove> {
        let Some(run) = self.run else {
            return Vec::new();
        };
        let mut moves = Vec::new();
        for played in &run.moves {
            if played.position.step >= moment.position().step {
                break;
            }
            let mut in_flight = moment.simulation().messages().map(|message| message.id);
            let hit = played.before.message.and_then(TurnMessage::id);
            let message = in_flight.find(|id| Some(*id) == hit);
            moves.push(ShownMove {
                text: move_text(played.game_move, played.before.subject, run),
                on_wire: message.zip(message_note(played.game_move, run)),
            });
        }
        moves
    }

    /// Returns true if the script is waiting for a move.
    pub fn is_turn(&self) -> bool {
        self.choices
            .iter()
            .any(|(_, choice)| *choice == GameChoice::Pass)
    }

    /// Returns false if the question says nothing that the choices do not say.
    pub fn has_own_question(&self) -> bool {
        self.question != GENERAL_QUESTION
    }
}

const GENERAL_QUESTION: &str = "What now?";
const INTRODUCTION: &str = "Several machines (replicas) keep copies of the same data and send each other messages. You are the \
                            network between them, and you are up to no good.";
const RULES: &str =
    "The story pauses before each event. You can then make a move, or just let it happen.";

impl GameSession {
    /// Returns the page for the current stage.
    pub fn page(&self) -> GamePage<'_> {
        let mut page = match (&self.stage, &self.start, self.positions.last()) {
            (GameStage::Briefing, Some(start), _) => self.briefing(start),
            (GameStage::Playing, _, Some(position)) => self.playing(position),
            (GameStage::Debrief(proof), _, Some(position)) => self.debrief(&position.run, *proof),
            (GameStage::FixMenu, _, Some(position)) => self.fix_menu(&position.run),
            (GameStage::FixResult(trial), _, Some(position)) => {
                self.fix_result(trial, &position.run)
            }
            _ => self.level_list(),
        };
        page.outcome.extend(
            self.note
                .clone()
                .map(|note| PageParagraph::new(TextTone::Hint, note)),
        );
        page
    }

    fn level_list(&self) -> GamePage<'_> {
        let records = || {
            self.levels
                .iter()
                .map(|level| self.progress.of(&level.name))
        };
        let entry = |(index, record): (usize, Option<LevelRecord>)| {
            let result = record.map_or_else(String::new, record_text);
            let level: &NamedLevel = &self.levels[index];
            (
                format!("{}{result}", level.scenario.title),
                GameChoice::Level(index),
            )
        };
        GamePage {
            title: "You are the network".into(),
            status: format!(
                "{} of {} solved",
                records().flatten().count(),
                self.levels.len()
            ),
            text: vec![PageParagraph::new(TextTone::Plain, INTRODUCTION)],
            question: "Which level?".into(),
            choices: records().enumerate().map(entry).collect(),
            first_choice: self.current,
            ..GamePage::default()
        }
    }

    /// The parts that all pages of a level share.
    fn level_page<'a>(&self, run: &'a GameRun) -> GamePage<'a> {
        GamePage {
            title: format!(
                "Level {}: {}",
                self.current + 1,
                self.levels[self.current].scenario.title
            ),
            text: vec![PageParagraph::new(
                TextTone::Goal,
                format!("Goal: {}", run.level().goal),
            )],
            run: Some(run),
            question: GENERAL_QUESTION.into(),
            shortcuts: &[GameChoice::Levels],
            ..GamePage::default()
        }
    }

    fn briefing<'a>(&self, start: &'a GameRun) -> GamePage<'a> {
        let mut page = self.level_page(start);
        page.text.insert(
            0,
            PageParagraph::new(
                TextTone::Plain,
                self.levels[self.current].scenario.about.clone(),
            ),
        );
        let moves = pluralize(start.level().max_moves as u64, "move");
        GamePage {
            outcome: vec![PageParagraph::new(
                TextTone::Plain,
                format!("You have {moves}. {RULES}"),
            )],

            choices: vec![("Begin the story".into(), GameChoice::Begin)],
            shortcuts: &[GameChoice::Hint, GameChoice::Levels],
            ..page
        }
    }

    fn playing<'a>(&'a self, position: &'a GamePosition) -> GamePage<'a> {
        let run = &position.run;
        let mut page = GamePage {
            status: format!("{} left", pluralize(run.moves_left() as u64, "move")),
            shortcuts: &[GameChoice::Undo, GameChoice::Hint, GameChoice::Levels],
            ..self.level_page(run)
        };
        page.text[0].tone = TextTone::Aside;
        if let Some(turn) = &position.turn {
            page.question = turn_text(turn);
            page.upcoming_message = turn.upcoming.message.and_then(TurnMessage::id);
            page.choices
                .push(("Let it happen".into(), GameChoice::Pass));
            for &offer in &turn.offers {
                page.choices.push((
                    move_text(offer, turn.upcoming.subject, run),
                    GameChoice::Move(offer),
                ));
            }
        } else if position.is_won() {
            self.add_win(&mut page, run);
        } else {
            let ending = if run.is_cut_off() {
                "too long and was cut off"
            } else {
                "over"
            };
            let missed =
                PageParagraph::verdict(TextTone::Failure, "You missed the goal", obstacle(run));
            page.outcome.push(PageParagraph {
                details: vec![missed.to_string()],
                ..PageParagraph::new(TextTone::Failure, format!("The story is {ending}."))
            });
            page.choices.push(("Try again".into(), GameChoice::Begin));
            page.choices.push((
                "I claim that it cannot be done".into(),
                GameChoice::ClaimImpossible,
            ));
        }
        page
    }

    fn add_win<'a>(&'a self, page: &mut GamePage<'a>, run: &GameRun) {
        page.held = self.winning_moment.as_ref();
        page.status = String::new();
        let mut verdict = win_verdict(run);
        verdict
            .details
            .extend(breach_text(run, page.held).as_deref().map(with_full_stop));
        page.outcome.push(verdict);
        page.choices
            .push(("Why did that work?".into(), GameChoice::Debrief));
        if page
            .held
            .is_some_and(|held| held.position().time < run.timeline.position().time)
        {
            page.choices
                .push(("Let the story end".into(), GameChoice::FinishStory));
        } else {
            page.choices.push(("Play again".into(), GameChoice::Begin));
        }
        page.choices.push(self.onward());
    }

    fn debrief<'a>(&self, run: &'a GameRun, proof: Option<u64>) -> GamePage<'a> {
        let level = run.level();
        let mut page = GamePage {
            run: None,
            ..self.level_page(run)
        };
        if proof.is_none() {
            page.text.clear();
        }
        page.text.push(match proof {
            Some(games) => {
                let moves = pluralize(level.max_moves as u64, "move");
                let proof = format!("The search played all {games} games with up to {moves}.");
                PageParagraph {
                    details: vec![proof, "None wins.".into()],
                    ..PageParagraph::new(TextTone::Success, "Right, it cannot be done.")
                }
            }
            None => PageParagraph::new(
                TextTone::Aside,
                format!("Your attack: {}", attack_text(run)),
            ),
        });
        page.text.extend(
            level
                .debrief
                .lines()
                .map(|line| PageParagraph::new(TextTone::Plain, line)),
        );
        let never_promised =
            |text| PageParagraph::new(TextTone::Goal, format!("This system never promised {text}"));
        page.text
            .extend(level.never_promised.iter().map(never_promised));
        page.text.extend(
            level
                .source
                .iter()
                .map(|text| PageParagraph::new(TextTone::Aside, format!("Source: {text}"))),
        );
        if proof.is_none() && !level.fixes.is_empty() {
            page.choices.push((
                "Change sides: stop your own attack".into(),
                GameChoice::FixMenu,
            ));
        }
        page.choices.push(self.onward());
        page
    }

    fn onward(&self) -> (String, GameChoice) {
        let next = self.current + 1;
        if next < self.levels.len() {
            ("Next level".into(), GameChoice::Level(next))
        } else {
            ("Back to the levels".into(), GameChoice::Levels)
        }
    }

    fn fix_menu<'a>(&self, won: &'a GameRun) -> GamePage<'a> {
        let fixes = won.level().fixes.iter().enumerate();
        let entry = |(index, fix): (usize, &FixConfig)| {
            let mark = if self.tried_fixes.contains(&index) {
                " [tried]"
            } else {
                ""
            };
            (format!("{}{mark}", fix.say), GameChoice::Fix(index))
        };
        let task = "Now the machines are yours. Change one setting so that the same attack fails.";
        let untried = (0..won.level().fixes.len()).find(|fix| !self.tried_fixes.contains(fix));
        GamePage {
            text: vec![
                PageParagraph::new(TextTone::Goal, task),
                PageParagraph::new(
                    TextTone::Plain,
                    format!("The attacker's goal: {}", won.level().goal),
                ),
                PageParagraph::new(TextTone::Aside, format!("The attack: {}", attack_text(won))),
            ],
            run: None,
            question: "Which setting?".into(),
            choices: fixes.map(entry).collect(),
            first_choice: untried.unwrap_or(0),
            ..self.level_page(won)
        }
    }

    fn fix_result<'a>(&self, trial: &'a FixTrial, won: &'a GameRun) -> GamePage<'a> {
        let fix = &won.level().fixes[trial.fix];
        let other_fix = ("Try another setting".to_owned(), GameChoice::FixMenu);
        let mut page = GamePage {
            text: vec![PageParagraph::new(
                TextTone::Goal,
                format!("The same attack, with: {}", fix.say),
            )],
            ..self.level_page(&trial.end.run)
        };
        let Some(search) = &trial.search else {
            page.held = trial.winning_moment.as_ref();
            let breach = breach_text(&trial.end.run, page.held);
            let verdict =
                PageParagraph::verdict(TextTone::Failure, "The attack still works", breach);
            page.outcome.push(verdict);
            page.choices = vec![other_fix, self.onward()];
            return page;
        };
        let mut verdict = PageParagraph::verdict(
            TextTone::Success,
            "The attack fails",
            obstacle(&trial.end.run),
        );
        if let missing @ 1.. = won.moves.len() - trial.end.run.moves.len() {
            verdict.details.push(format!(
                "{} was no longer possible.",
                pluralize(missing as u64, "move")
            ));
        }
        if search.is_proof() {
            verdict
                .details
                .push("Every other attack that this level allows fails, too.".into());
        } else if !search.wins.is_empty() {
            verdict
                .details
                .push("But the search finds another attack that wins.".into());
        }
        page.outcome.push(verdict);
        page.outcome.push(PageParagraph::new(
            TextTone::Plain,
            price_text(trial, fix.price.as_deref()),
        ));
        page.choices = vec![self.onward(), other_fix];
        page
    }
}

/// Returns the fact that prevents the goal from being reached.
fn obstacle(run: &GameRun) -> Option<String> {
    if run.is_cut_off() {
        return None;
    }
    obstacle_text(&run.level().reached, &run.timeline)
}

fn win_verdict(run: &GameRun) -> PageParagraph {
    let moves = run.moves.len();
    let won = format!("You won with {}.", pluralize(moves as u64, "move"));
    let details = match run.level().least_moves {
        Some(least) if least < moves => vec![format!("It can be done with {least}.")],
        Some(1) if moves == 1 => Vec::new(),
        Some(least) if least == moves => vec!["That is the fewest moves known.".into()],
        _ => vec!["The level's author knew no solution this short.".into()],
    };
    PageParagraph {
        details,
        ..PageParagraph::new(TextTone::Success, won)
    }
}

/// Describes the measured costs of a fix, followed by the cost that the level's author states.
fn price_text(trial: &FixTrial, stated: Option<&str>) -> String {
    let mut under_attack = trial.attack_prices.clone();
    under_attack.retain(|price| !trial.calm_prices.contains(price));
    let measured = [
        ("Without any attack", trial.calm_prices.join(", ")),
        ("Under attack", under_attack.join(", ")),
    ];
    let measured = measured.iter().filter(|(_, prices)| !prices.is_empty());
    let parts: Vec<String> = measured
        .map(|(when, prices)| format!("{when}, {prices}."))
        .chain(stated.map(Into::into))
        .collect();
    if parts.is_empty() {
        "This story shows no cost.".into()
    } else {
        format!("Cost: {}", parts.join(" "))
    }
}

/// Returns the mark that follows the title of a solved level.
fn record_text(record: LevelRecord) -> String {
    let Some(moves) = record.moves else {
        return "  [solved]".into();
    };
    let defended = if record.fixed { ", defended" } else { "" };
    format!("  [won, {}{defended}]", pluralize(moves as u64, "move"))
}
