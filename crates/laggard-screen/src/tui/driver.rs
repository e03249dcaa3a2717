//! Runs the screen without a terminal, on a clock that only the caller moves. The tests use it.

pub mod input;

use std::{sync::Arc, time::Duration};

use laggard_session::{
    ActorHandle, AutoPause, JournalFolder, JournalWriter, SessionOptions, SessionRequest,
    spawn_with_journal,
};
use laggard_sim::scenario::Scenario;
use laggard_term::{
    event_loop::UserInput,
    platform::events::{KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind},
    theme::{ColourDepth, Theme, ThemeKind, UNICODE},
};
use laggard_view::{ClockState, Snapshot};
use ratatui::{
    buffer::Buffer,
    layout::{Rect, Size},
};

use self::input::{Input, event_of, parse};
use super::{
    app::respond,
    files::resume::SessionResumer,
    frame::draw::present,
    keys::KeymapLayer,
    state::{Effect, Ui},
};
use crate::presets::find_in_place_of;

/// A screen and its actor, on a paused Tokio clock.
pub struct Driver {
    runtime: Box<tokio::runtime::Runtime>,
    pub(crate) handle: ActorHandle,
    pub(crate) ui: Ui,
    /// The size of the window.
    pub(crate) size: Size,
    #[cfg(test)]
    pub(crate) screen: laggard_term::screen::Screen,
    /// The effects that only the event loop could carry out, such as quitting or opening a preset.
    pub(crate) effects: Vec<Effect>,
    /// If there is one, it records the state of the screen and resumes sessions, as in the event loop.
    pub(crate) resumer: Option<SessionResumer>,
}

impl Driver {
    /// Opens `scenario` at 80x24. A built-in preset has a `name`.
    pub fn open(scenario: Scenario, name: Option<&str>, auto_pause: AutoPause) -> Self {
        let mut driver = Self::with(scenario, auto_pause, None);
        driver.ui.preset = name.map(str::to_owned);
        driver
    }

    /// Carries out an input.
    pub fn perform(&mut self, input: &Input) {
        match *input {
            Input::Key(chord) => self.press(event_of(chord)),
            Input::Text(ref text) => self.paste(text),
            Input::Wait(millis) => {
                self.wait(millis);
                self.frame();
            }
            Input::Drag(from, to) => {
                self.mouse(MouseEventKind::Down(MouseButton::Left), from.x, from.y);
                self.mouse(MouseEventKind::Up(MouseButton::Left), to.x, to.y);
            }
            Input::Resize(size) => self.size = size,
            Input::Look => drop(self.look()),
        }
        self.open_chosen_preset();
    }

    /// Draws a frame, and returns the text of each of its rows.
    pub fn look(&mut self) -> Vec<String> {
        rows(&self.buffer(self.size.width, self.size.height))
    }

    /// Plays the script on, with the answer `a` to each question, until it says a sentence or
    /// question that has `words`. Returns that text, or `None` if the script ends first.
    pub fn play_script_until(&mut self, words: &str) -> Option<String> {
        for _ in 0..self.snapshot().script.steps {
            let is_asked = self.ui.layer() == KeymapLayer::Question;
            for input in parse(if is_asked { "a Enter" } else { "n" }) {
                self.perform(&input);
            }
            while self.snapshot().script.waits_for.is_some() && self.snapshot().clock.is_running() {
                self.wait(500);
            }
            if let Some(said) = &self.snapshot().script.said
                && said.text().contains(words)
            {
                return Some(said.text().to_owned());
            }
        }
        None
    }

    /// Does the event loop's part of opening a preset. Its other effects leave the run as it is.
    fn open_chosen_preset(&mut self) {
        if let Some(Effect::OpenPreset(name)) = self.effects.pop() {
            let snapshot = self.snapshot();
            if let Ok(scenario) = find_in_place_of(&name, &snapshot.scenario) {
                let request = self.ui.open_preset(name, scenario, &snapshot);
                self.request(request);
            }
        }
    }

    pub(crate) fn with(
        scenario: Scenario,
        auto_pause: AutoPause,
        folder: Option<JournalFolder>,
    ) -> Self {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .build()
            .expect("a runtime");
        let start = SessionOptions {
            seed: scenario.seed,
            auto_pause,
            clock: ClockState::Running,
        };
        let ui = Ui::new(Theme::new(ThemeKind::Dark, ColourDepth::Indexed), &UNICODE);
        let journal = JournalWriter::new(folder, Arc::clone(&ui.class));
        let (handle, _task) =
            runtime.block_on(async { spawn_with_journal(Arc::new(scenario), start, journal) });
        let size = Size::new(80, 24);
        let mut driver = Self {
            runtime: Box::new(runtime),
            handle,
            ui,
            size,
            #[cfg(test)]
            screen: laggard_term::screen::Screen::new(size),
            effects: Vec::new(),
            resumer: None,
        };
        driver.settle();
        driver
    }

    pub(crate) fn snapshot(&self) -> Arc<Snapshot> {
        Arc::new(self.ui.shown(&self.handle.snapshots.borrow()))
    }

    /// Lets the actor handle its pending requests. No time passes.
    pub(crate) fn run_actor(&self) {
        self.runtime.block_on(async {
            for _ in 0..8 {
                tokio::task::yield_now().await;
            }
        });
    }

    /// Like [`Self::run_actor`], and then the screen follows the actor.
    pub(crate) fn settle(&mut self) {
        self.run_actor();
        let snapshot = self.snapshot();
        match &mut self.resumer {
            Some(resumer) => resumer.on_snapshot(&mut self.ui, &snapshot, &self.handle),
            None => self.ui.on_snapshot(&snapshot),
        }
        if let Some(request) = self.ui.explanation_request(&snapshot) {
            self.obey(vec![Effect::Request(request)]);
        }
    }

    pub(crate) fn wait(&mut self, millis: u64) {
        self.runtime
            .block_on(async { tokio::time::sleep(Duration::from_millis(millis)).await });
        self.settle();
    }

    /// Asks for a snapshot of the present instant, as the event loop does for a frame between two events.
    pub(crate) fn frame(&mut self) {
        self.request(SessionRequest::Frame);
    }

    pub(crate) fn request(&mut self, request: SessionRequest) {
        self.obey(vec![Effect::Request(request)]);
    }

    pub(crate) fn mouse(&mut self, kind: MouseEventKind, column: u16, row: u16) {
        let event = MouseEvent {
            kind,
            column,
            row,
            modifiers: KeyModifiers::NONE,
        };
        self.give(UserInput::Mouse(event));
    }

    fn give(&mut self, input: UserInput) {
        let snapshot = self.snapshot();
        let effects = respond(&mut self.ui, input, &snapshot);
        self.obey(effects);
    }

    /// Sends requests to the actor, and collects all other effects in `self.effects`.
    pub(crate) fn obey(&mut self, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::Request(request) => {
                    self.handle.requests.send(request).expect("the actor lives");
                }
                other => self.effects.push(other),
            }
        }
        self.settle();
    }

    pub(crate) fn press(&mut self, key: KeyEvent) {
        self.give(UserInput::Key(key));
    }

    /// Types `text` at once into the open prompt or list.
    pub(crate) fn paste(&mut self, text: &str) {
        self.give(UserInput::Paste(text.to_owned()));
    }

    pub(crate) fn buffer(&mut self, width: u16, height: u16) -> Buffer {
        let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
        let snapshot = self.snapshot();
        present(&mut self.ui, &snapshot, &mut buffer);
        self.settle();
        buffer
    }
}

/// Returns the text of each row, without the cells that a wide character covers.
pub(crate) fn rows(buffer: &Buffer) -> Vec<String> {
    let row = |y| {
        let mut text = String::new();
        let mut x = 0;
        while x < buffer.area.width {
            let symbol = buffer[(x, y)].symbol();
            text.push_str(symbol);
            x += u16::try_from(unicode_width::UnicodeWidthStr::width(symbol).max(1))
                .expect("a cell");
        }
        text.trim_end().to_owned()
    };
    (0..buffer.area.height).map(row).collect()
}
