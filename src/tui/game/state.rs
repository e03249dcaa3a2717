//! The state of the game's screen: the selected choice, the story in motion, the votes of a class. Keys change it.

use std::sync::Arc;

use ratatui::layout::{Position, Rect};

use super::progress_file::ProgressFile;
use crate::{
    base::SimTime,
    classroom::participants::Classroom,
    lab::{
        ServerInfo, Timeline,
        game::{GameChoice, GameRun, GameSession, run_log},
    },
    scenario::PredictionChoice,
    system::events::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind},
    tui::ui::Motion,
};

/// Pictures between two events of a story in motion, and the most for one stretch of the story.
const FRAMES_PER_EVENT: u64 = 10;
const MAX_FRAMES: u64 = 90;
/// The log has at least as many rows at 80×24.
pub(super) const SCROLL_LINES: isize = 3;

#[derive(Debug)]
pub struct GameScreen {
    pub(super) session: GameSession,
    file: ProgressFile,
    motion: Motion,
    pub(super) class: Option<GameClass>,
    /// The choice that the user has moved to; `None` until then.
    selected: Option<usize>,
    /// The number that the last key has typed, if it was a digit.
    typed: Option<usize>,
    /// Lines by which the log is scrolled back from its end; negative: a long text is scrolled on from its beginning.
    pub(super) scroll: isize,
    pub(super) replay: Option<StoryReplay>,
    pub(super) warning: Option<String>,
    /// Bytes for the terminal, beside the picture.
    pub(super) output: Option<String>,
    /// Each choice of the last picture, with its place.
    pub(super) choice_rows: Vec<(Rect, usize)>,
}

/// The phones that vote.
#[derive(Debug)]
pub struct GameClass {
    pub room: Arc<Classroom>,
    pub server: Arc<ServerInfo>,
    /// The index of the address that the screen shows in place of the game.
    pub shown_address: Option<usize>,
}

/// Shows the part of the story that a choice has set off.
#[derive(Debug)]
pub(super) struct StoryReplay {
    pub(super) timeline: Timeline,
    /// The times of the remaining pictures, the next one last.
    frames: Vec<SimTime>,
}

impl StoryReplay {
    /// Each event takes the same time on the screen: a level has milliseconds beside minutes.
    fn of(run: &GameRun, from: SimTime) -> Option<Self> {
        let events = run_log(run)
            .into_iter()
            .map(|line| line.at.at)
            .filter(|at| *at > from);
        let mut stops: Vec<SimTime> = [from]
            .into_iter()
            .chain(events)
            .chain([run.timeline.position().at])
            .collect();
        stops.dedup();
        let count = FRAMES_PER_EVENT.min(MAX_FRAMES / stops.len() as u64).max(1);
        let between = |pair: &[SimTime]| {
            let (start, stride) = (pair[0].0, pair[1].since(pair[0]).0 / count);
            (0..count).map(move |frame| SimTime(start + stride * frame))
        };
        let mut frames: Vec<SimTime> = stops.windows(2).flat_map(between).collect();
        frames.reverse();
        let mut replay = Self {
            timeline: run.timeline.clone(),
            frames,
        };
        replay.advance().then_some(replay)
    }

    /// False after the last picture.
    fn advance(&mut self) -> bool {
        self.frames
            .pop()
            .map(|time| self.timeline.seek_time(time))
            .is_some()
    }
}

impl GameScreen {
    pub fn new(
        session: GameSession,
        file: ProgressFile,
        motion: Motion,
        class: Option<GameClass>,
    ) -> Self {
        let screen = Self {
            session,
            file,
            motion,
            class,
            selected: None,
            typed: None,
            scroll: 0,
            replay: None,
            warning: None,
            output: None,
            choice_rows: Vec::new(),
        };
        screen.ask_class();
        screen
    }

    /// The votes for each choice; empty without a class.
    pub(super) fn votes(&self, choices: usize) -> Vec<u32> {
        let Some(class) = &self.class else {
            return Vec::new();
        };
        let state = class.room.state();
        (0..choices).map(|choice| state.votes(choice)).collect()
    }

    /// The choice that Enter takes: the user's own, else the first with most votes.
    pub(super) fn selection(&self) -> usize {
        let page = self.session.page();
        let votes = self.votes(page.choices.len());
        let most = votes.iter().max().filter(|most| **most > 0);
        let winner = most.and_then(|most| votes.iter().position(|count| count == most));
        self.selected.or(winner).unwrap_or(page.first_choice)
    }

    fn ask_class(&self) {
        let Some(class) = &self.class else { return };
        let page = self.session.page();
        let choices = ('a'..='z').cycle().zip(&page.choices);
        let choices: Vec<_> = choices
            .map(|(letter, (text, _))| PredictionChoice {
                letter,
                text: text.as_str().into(),
            })
            .collect();
        class.room.ask(&page.question.into(), &choices);
    }

    fn choose(&mut self, choice: GameChoice) {
        let from = self
            .session
            .choose(choice)
            .filter(|_| self.motion == Motion::Full);
        self.replay = from.and_then(|from| StoryReplay::of(self.session.page().run?, from));
        let saved = self.file.save(&self.session.progress);
        (self.output, self.warning) =
            saved.map_or_else(|why| (None, Some(why)), |output| (output, None));
        if choice != GameChoice::Hint {
            (self.selected, self.scroll) = (None, 0);
            if self.replay.is_none() {
                self.ask_class();
            }
        }
    }

    fn choose_shortcut(&mut self, choice: GameChoice) {
        if self.session.page().shortcuts.contains(&choice) {
            self.choose(choice);
        }
    }

    fn choose_entry(&mut self, index: usize) {
        if let Some((_, choice)) = self.session.page().choices.get(index).cloned() {
            self.choose(choice);
        }
    }

    /// Goes to the next picture of a story in motion.
    pub(super) fn on_frame(&mut self) {
        if self.replay.as_mut().is_some_and(|replay| !replay.advance()) {
            self.end_replay();
        }
    }

    /// True if a story was in motion.
    fn end_replay(&mut self) -> bool {
        let was_moving = self.replay.take().is_some();
        if was_moving {
            self.ask_class();
        }
        was_moving
    }

    /// Returns false if the user quits. A key during the story's motion only ends that: its menu was not yet to be seen.
    pub(super) fn on_key(&mut self, key: KeyEvent) -> bool {
        let is_control = key.modifiers.contains(KeyModifiers::CONTROL);
        if key.code == KeyCode::Char(if is_control { 'c' } else { 'q' }) {
            return false;
        }
        if self.end_replay() || is_control || self.on_class_key(key.code) {
            return true;
        }
        let typed = self.typed.take();
        let count = self.session.page().choices.len();
        match key.code {
            KeyCode::Up => self.selected = Some((self.selection() + count - 1) % count),
            KeyCode::Down | KeyCode::Tab => self.selected = Some((self.selection() + 1) % count),
            KeyCode::Enter | KeyCode::Char(' ') => self.choose_entry(self.selection()),
            KeyCode::PageUp | KeyCode::Left => self.scroll += SCROLL_LINES,
            KeyCode::PageDown | KeyCode::Right => self.scroll -= SCROLL_LINES,
            // A digit only selects: 1 may be the beginning of 12.
            KeyCode::Char(digit @ '0'..='9') => {
                let digit = digit as usize - '0' as usize;
                let mut numbers = typed
                    .map(|tens| tens * 10 + digit)
                    .into_iter()
                    .chain([digit]);
                self.typed = numbers.find(|number| (1..=count).contains(number));
                self.selected = self.typed.map(|number| number - 1).or(self.selected);
            }
            KeyCode::Char('u') | KeyCode::Backspace => self.choose_shortcut(GameChoice::Undo),
            KeyCode::Char('h' | '?') => self.choose_shortcut(GameChoice::Hint),
            KeyCode::Esc => self.choose_shortcut(GameChoice::Levels),
            _ => {}
        }
        true
    }

    /// True if the key belongs to the page on which phones join.
    fn on_class_key(&mut self, code: KeyCode) -> bool {
        let Some(class) = &mut self.class else {
            return false;
        };
        class.shown_address = match (class.shown_address, code) {
            (Some(index), KeyCode::Right) => {
                Some((index + 1) % class.server.addresses.len().max(1))
            }
            (Some(_), _) => None,
            (None, KeyCode::Char('j')) => Some(0),
            (None, _) => return false,
        };
        true
    }

    pub(super) fn on_mouse(&mut self, mouse: MouseEvent) {
        match mouse.kind {
            MouseEventKind::Down(MouseButton::Left) if !self.end_replay() => {
                let at = Position::new(mouse.column, mouse.row);
                if let Some((_, index)) = self.choice_rows.iter().find(|(row, _)| row.contains(at))
                {
                    self.choose_entry(*index);
                }
            }
            MouseEventKind::ScrollUp => self.scroll += SCROLL_LINES,
            MouseEventKind::ScrollDown => self.scroll -= SCROLL_LINES,
            _ => {}
        }
    }
}
