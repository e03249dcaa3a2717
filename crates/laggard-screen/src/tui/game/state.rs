//! The state of the game's screen: the selected choice, the animation and the votes of a class.
//! Keys and clicks change it, and drawing only reads it.

use std::{ops::ControlFlow, sync::Arc};

use laggard_game::{GameChoice, GamePage, GameSession};
use laggard_session::{
    ServerInfo,
    class::participants::{Classroom, VoteKind},
};
use laggard_sim::{KeyId, scenario::PredictionChoice};
use laggard_term::{
    platform::events::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind},
    theme::{Glyphs, Styles, Theme, UNICODE},
};
use laggard_view::{Snapshot, SnapshotSeries};
use ratatui::layout::{Position, Rect};

use super::animation::ScriptAnimation;
use crate::tui::{
    files::progress::ProgressFile,
    state::{ColourAssignment, Motion},
};

/// One step of scrolling moves the text by this many lines.
const SCROLL_LINES: usize = 3;

/// How far a long text or the log is scrolled.
#[derive(Debug, Clone, Copy)]
pub(super) enum Scroll {
    ToLine(usize),
    ToEnd,
}

impl Scroll {
    /// Returns the first visible line of a text of which `hidden_lines` do not fit.
    pub(super) fn first_line(self, hidden_lines: usize) -> usize {
        match self {
            Self::ToLine(line) => line.min(hidden_lines),
            Self::ToEnd => hidden_lines,
        }
    }
}

#[derive(Debug)]
pub struct GameScreen {
    pub(super) session: GameSession,
    pub(super) file: ProgressFile,
    motion: Motion,
    pub(super) theme: Theme,
    pub(super) glyphs: &'static Glyphs,
    colours: ColourAssignment,
    pub(super) class: Option<GameClass>,
    /// The choice that the user has moved to; `None` until then.
    selected: Option<usize>,
    /// The number that the last key has typed, if it was a digit.
    typed: Option<usize>,
    pub(super) scroll: Scroll,
    /// True while the whole log is shown in place of the picture.
    pub(super) shows_log: bool,
    animation: Option<ScriptAnimation>,
    snapshots: SnapshotSeries,
    /// The moment that the picture shows; `None` on a page without a picture.
    pub(super) snapshot: Option<Snapshot>,
    pub(super) warning: Option<String>,
    pub(super) drawn: DrawnAreas,
}

/// What keys and clicks must know about the last frame.
#[derive(Debug, Default)]
pub(super) struct DrawnAreas {
    /// The index and the area of each visible choice.
    pub(super) choices: Vec<(usize, Rect)>,
    /// The number of lines of the text or the log that did not fit.
    pub(super) hidden_lines: usize,
}

/// The class whose phones vote on each move.
#[derive(Debug)]
pub struct GameClass {
    pub classroom: Arc<Classroom>,
    pub server: Arc<ServerInfo>,
    /// The index of the address that the screen shows in place of the game.
    pub shown_address: Option<usize>,
}

impl GameScreen {
    pub fn new(
        session: GameSession,
        file: ProgressFile,
        motion: Motion,
        class: Option<GameClass>,
    ) -> Self {
        let mut screen = Self {
            session,
            file,
            motion,
            theme: Theme::default(),
            glyphs: &UNICODE,
            colours: ColourAssignment::default(),
            class,
            selected: None,
            typed: None,
            scroll: Scroll::ToLine(0),
            shows_log: false,
            animation: None,
            snapshots: SnapshotSeries::default(),
            snapshot: None,
            warning: None,
            drawn: DrawnAreas::default(),
        };
        screen.take_snapshot();
        screen.ask_class();
        screen
    }

    pub fn set_appearance(&mut self, theme: Theme, glyphs: &'static Glyphs) {
        self.theme = theme;
        self.glyphs = glyphs;
    }

    pub(super) fn styles(&self) -> Styles<'_> {
        Styles {
            theme: self.theme,
            glyphs: self.glyphs,
            colours: &self.colours.colours,
        }
    }

    pub(super) fn is_animating(&self) -> bool {
        self.animation.is_some()
    }

    /// Returns the votes for each choice, or nothing without a class.
    pub(super) fn votes(&self, page: &GamePage<'_>) -> Vec<u32> {
        let Some(class) = &self.class else {
            return Vec::new();
        };
        let state = class.classroom.state();
        (0..page.choices.len())
            .map(|choice| state.votes(choice))
            .collect()
    }

    /// Returns the choice that Enter plays. This is the user's selection, or else the first choice
    /// with the most votes, or else the page's default choice.
    pub(super) fn selection(&self, page: &GamePage<'_>) -> usize {
        let votes = self.votes(page);
        let highest = votes.iter().max().filter(|count| **count > 0);
        let winner = highest.and_then(|highest| votes.iter().position(|count| count == highest));
        self.selected.or(winner).unwrap_or(page.first_choice)
    }

    fn ask_class(&self) {
        let Some(class) = &self.class else { return };
        let page = self.session.page();
        let choices: Vec<_> = ('a'..='z')
            .cycle()
            .zip(&page.choices)
            .map(|(letter, (text, _))| PredictionChoice::new(letter, text.as_str()))
            .collect();
        class
            .classroom
            .ask(&page.question.into(), &choices, VoteKind::Move);
    }

    /// Prepares the snapshot and the colours for the next frame.
    fn take_snapshot(&mut self) {
        self.snapshot = None;
        let timeline = match &self.animation {
            Some(animation) => Some(&animation.timeline),
            None => self.session.page().timeline(),
        };
        let Some(timeline) = timeline else { return };
        let last_operation = timeline.history().operations.last();
        let focus = last_operation.map_or(KeyId(0), |operation| operation.key);
        let snapshot = self.snapshots.take(timeline, focus).without_future();
        let keys: Vec<KeyId> = timeline.simulation().key_ids().collect();
        self.colours.update(&snapshot, &keys);
        self.snapshot = Some(snapshot);
    }

    /// Plays a choice, starts its animation, saves the progress, and prepares the next page.
    pub(super) fn choose(&mut self, choice: GameChoice) {
        let resumed_at = self.session.choose(choice);
        self.animation = match resumed_at {
            Some(from) if self.motion == Motion::Full => {
                ScriptAnimation::new(&self.session.page(), from)
            }
            _ => None,
        };
        let saved = self.file.save(&self.session.progress);
        self.warning = saved.err().map(|error| error.to_string());
        // A hint only adds text to the page, so the selection and the votes stay.
        if choice == GameChoice::Hint {
            return;
        }
        // These choices begin another run.
        if matches!(choice, GameChoice::Level(_) | GameChoice::Fix(_)) {
            self.colours = ColourAssignment::default();
            self.snapshots = SnapshotSeries::default();
        }
        self.selected = None;
        self.scroll = Scroll::ToLine(0);
        self.shows_log = false;
        self.take_snapshot();
        if !self.is_animating() {
            self.ask_class();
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

    /// Goes to the next frame of the animation, if there is one.
    pub(super) fn on_frame(&mut self) {
        let Some(animation) = &mut self.animation else {
            return;
        };
        if animation.advance() {
            self.take_snapshot();
        } else {
            self.end_animation();
        }
    }

    fn end_animation(&mut self) {
        if self.animation.take().is_some() {
            self.take_snapshot();
            self.ask_class();
        }
    }

    /// Ends the animation, and then does what the key does. `Break` means that the user quits.
    pub(super) fn on_key(&mut self, key: KeyEvent) -> ControlFlow<()> {
        let is_control = key.modifiers.contains(KeyModifiers::CONTROL);
        let quit = if is_control { 'c' } else { 'q' };
        if key.code == KeyCode::Char(quit) {
            return ControlFlow::Break(());
        }
        self.end_animation();
        if is_control {
            return ControlFlow::Continue(());
        }
        let was_handled = self.on_class_key(key.code);
        if !was_handled {
            self.on_page_key(key.code);
        }
        ControlFlow::Continue(())
    }

    fn on_page_key(&mut self, code: KeyCode) {
        let typed = self.typed.take();
        let page = self.session.page();
        let count = page.choices.len();
        let selection = self.selection(&page);
        let can_scroll = self.drawn.hidden_lines > 0;
        match code {
            KeyCode::PageUp => self.scroll_back(),
            KeyCode::PageDown => self.scroll_on(),
            KeyCode::Left if can_scroll => self.scroll_back(),
            KeyCode::Right if can_scroll => self.scroll_on(),
            KeyCode::Up | KeyCode::Left => self.selected = Some((selection + count - 1) % count),
            KeyCode::Down | KeyCode::Right | KeyCode::Tab => {
                self.selected = Some((selection + 1) % count);
            }
            KeyCode::Enter | KeyCode::Char(' ') => self.choose_entry(selection),
            KeyCode::Char(digit @ '0'..='9') => {
                self.select_by_digit(typed, digit as usize - '0' as usize, count);
            }
            KeyCode::Char('u') | KeyCode::Backspace => self.choose_shortcut(GameChoice::Undo),
            KeyCode::Char('h' | '?') => self.choose_shortcut(GameChoice::Hint),
            KeyCode::Char('l') if self.snapshot.is_some() => self.toggle_log(),
            KeyCode::Esc if self.shows_log => self.toggle_log(),
            KeyCode::Esc => self.choose_shortcut(GameChoice::Levels),
            _ => {}
        }
    }

    /// Selects a choice by its number. It is not played yet, because 1 may be the beginning of 12.
    fn select_by_digit(&mut self, typed: Option<usize>, digit: usize, count: usize) {
        let is_choice = |number: usize| (1..=count).contains(&number);
        let number = match typed {
            Some(tens) if is_choice(tens * 10 + digit) => tens * 10 + digit,
            _ => digit,
        };
        if is_choice(number) {
            self.typed = Some(number);
            self.selected = Some(number - 1);
        }
    }

    /// Opens the log at its end, or closes it.
    fn toggle_log(&mut self) {
        self.shows_log = !self.shows_log;
        self.scroll = if self.shows_log {
            Scroll::ToEnd
        } else {
            Scroll::ToLine(0)
        };
    }

    fn scroll_back(&mut self) {
        let first_line = self.scroll.first_line(self.drawn.hidden_lines);
        self.scroll = Scroll::ToLine(first_line.saturating_sub(SCROLL_LINES));
    }

    fn scroll_on(&mut self) {
        let first_line = self.scroll.first_line(self.drawn.hidden_lines) + SCROLL_LINES;
        self.scroll = Scroll::ToLine(first_line.min(self.drawn.hidden_lines));
    }

    /// Opens or closes the page on which phones join, or shows the next address on it. Returns true
    /// if the key was handled.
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
            MouseEventKind::Down(MouseButton::Left) => {
                self.end_animation();
                let at = Position::new(mouse.column, mouse.row);
                let clicked = self
                    .drawn
                    .choices
                    .iter()
                    .find(|(_, area)| area.contains(at));
                if let Some(&(index, _)) = clicked {
                    self.choose_entry(index);
                }
            }
            MouseEventKind::ScrollUp => self.scroll_back(),
            MouseEventKind::ScrollDown => self.scroll_on(),
            _ => {}
        }
    }
}
