//! A user who makes random gestures that make sense.
//!
//! The actions come from the table of keys, the settings from their panel, and the results of a search
//! from its index, so new ones are covered without further code. The user opens the layer that an
//! action needs, fills its prompt with valid text, and chooses from its list.

use std::{collections::BTreeSet, sync::Arc};

use laggard_term::platform::events::KeyCode;
use laggard_testkit::TestRng;
use laggard_view::Snapshot;
use rand::{RngExt, seq::IndexedRandom};
use ratatui::layout::{Position, Rect, Size};
use strum::VariantArray;

use super::{
    input::{Input, advised_inputs, event_of},
    start::pick,
    walker::Walker,
};
use crate::tui::{
    keys::{self, Action, ActionEntry, ActionGroup, KeyChord, KeymapLayer, TABLE, View},
    state::{ListKind, Overlay, PromptKind, SettingRow, SidePanel, SummaryPage, Ui},
};

/// The sizes of real windows. The most common one is listed more than once.
const USUAL_SIZES: [(u16, u16); 10] = [
    (80, 24),
    (80, 24),
    (80, 24),
    (80, 24),
    (120, 36),
    (120, 36),
    (100, 30),
    (200, 50),
    (60, 18),
    (40, 28),
];
/// The size at which nothing needs to be shortened.
const LARGE_SIZE: Size = Size::new(200, 50);
/// New keys of the data. They have letters that no word on a card has.
const NEW_KEYS: [&str; 4] = ["qa", "qb", "qc", "qd"];
/// No action opens more lists and prompts than this, one after the other.
const MAX_OVERLAYS: usize = 3;

/// Something that changes which keys, clients or replicas the screen may speak of.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, VariantArray)]
pub(crate) enum Feature {
    /// A comparison whose other run has yet to repeat some commands.
    LaggingComparison,
    Comparison,
    Traffic,
    NewKey,
    NewClient,
    NewMember,
    Rewind,
    Program,
}

impl Feature {
    pub(crate) fn is_active(self, snapshot: &Snapshot) -> bool {
        let simulation = snapshot.run().simulation();
        let scenario = &snapshot.scenario;
        let comparison = snapshot.comparison.as_ref();
        match self {
            Self::Comparison => comparison.is_some(),
            Self::LaggingComparison => comparison.is_some_and(|other| other.waiting > 0),
            Self::Traffic => simulation.traffic().is_some(),
            Self::NewKey => simulation.keys().len() > scenario.keys.len(),
            Self::NewClient => simulation.clients().len() > scenario.clients.len(),
            Self::NewMember => simulation.replicas().len() > scenario.replicas.len(),
            Self::Rewind => snapshot.run().is_in_past(),
            Self::Program => snapshot.view.runs_program(),
        }
    }
}

/// A few inputs that belong together.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Gesture {
    /// Runs an action at the selected replica.
    Here(Action),
    /// Selects any replica, and runs an action there.
    Anywhere(Action),
    /// Runs any action of a group of the table.
    AnyOf(ActionGroup),
    /// Runs any action of the table, by any of its keys.
    AnyAction,
    /// Presses the keys that the caption advises.
    FollowAdvice,
    /// Slows, cuts or restores a link.
    ChangeLink,
    /// Writes a number to a key that the preset lacks.
    WriteOtherKey,
    /// Changes any row of the settings.
    ChangeSetting,
    /// Clicks on something that the last frame has drawn, or drags a card.
    UseMouse,
    Use(Feature),
    Wait,
    Resize,
    /// Visits every tab.
    LookAround,
}

/// Gestures, each with the frequency with which it is chosen.
pub(crate) type Weights = [(u32, Gesture)];

pub(crate) struct RandomUser<'a, 'laws> {
    pub(crate) walker: &'a mut Walker<'laws>,
    rng: &'a mut TestRng,
    /// The names of the actions that the screen has received.
    pub(crate) actions: BTreeSet<&'static str>,
}

impl<'a, 'laws> RandomUser<'a, 'laws> {
    pub(crate) fn new(walker: &'a mut Walker<'laws>, rng: &'a mut TestRng) -> Self {
        Self {
            walker,
            rng,
            actions: BTreeSet::new(),
        }
    }

    pub(crate) fn below(&mut self, bound: usize) -> usize {
        self.rng.random_range(0..bound)
    }

    pub(crate) fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        pick(choices, self.rng)
    }

    /// Makes one of the gestures, and looks at the screen.
    pub(crate) fn make_any(&mut self, weights: &Weights) {
        let chosen = weights.choose_weighted(self.rng, |(weight, _)| *weight);
        let (_, gesture) = chosen.expect("a gesture with a weight");
        self.make(*gesture);
        self.look();
    }

    /// Makes a gesture. The caller looks at its result.
    pub(crate) fn make(&mut self, gesture: Gesture) {
        match gesture {
            Gesture::Here(action) => self.run_and_answer(action),
            Gesture::Anywhere(action) => {
                self.select_any_replica();
                self.run_and_answer(action);
            }
            Gesture::AnyOf(group) => {
                let entry = self.pick(&keys::group(group).collect::<Vec<_>>());
                self.run_by_any_key(entry);
            }
            Gesture::AnyAction => {
                let entry = self.pick(&TABLE);
                self.run_by_any_key(&entry);
            }
            Gesture::FollowAdvice => self.follow_advice(),
            Gesture::ChangeLink => self.change_link(),
            Gesture::WriteOtherKey => {
                let line = format!("{} key={}", 1 + self.below(4), self.pick(&NEW_KEYS));
                self.run(Action::WriteTyped);
                self.accept(&line);
            }
            Gesture::ChangeSetting => self.change_setting(),
            Gesture::UseMouse => self.use_mouse(),
            Gesture::Use(feature) => self.use_feature(feature),
            Gesture::Wait => self.wait(),
            Gesture::Resize => self.resize(),
            Gesture::LookAround => {
                self.close_everything();
                for _ in 1..View::VARIANTS.len() {
                    self.run(Action::NextView);
                    self.look();
                }
                self.run(Action::NextView);
            }
        }
    }

    pub(crate) fn look(&mut self) {
        self.walker.give(Input::Look);
    }

    /// Closes all that is open, ends a comparison, and shows the tab `view`.
    pub(crate) fn return_to(&mut self, view: View) {
        self.close_everything();
        if self.snapshot().comparison.is_some() {
            self.run(Action::Compare);
        }
        for _ in View::VARIANTS {
            if self.ui().view != view {
                self.run(Action::NextView);
            }
        }
    }

    pub(super) fn visit_tabs_in_large_window(&mut self) {
        let size = self.walker.driver.size;
        self.walker.give(Input::Resize(LARGE_SIZE));
        self.make_any(&[(1, Gesture::LookAround)]);
        self.walker.give(Input::Resize(size));
    }

    pub(crate) fn choose_usual_size(&mut self) {
        let size = self.pick(&USUAL_SIZES).into();
        self.walker.give(Input::Resize(size));
    }

    /// Chooses a usual size, or else any size.
    fn resize(&mut self) {
        if self.below(2) == 0 {
            return self.choose_usual_size();
        }
        let width = self.rng.random_range(61..141);
        let height = self.rng.random_range(21..45);
        self.walker.give(Input::Resize(Size::new(width, height)));
    }

    fn ui(&self) -> &Ui {
        &self.walker.driver.ui
    }

    fn snapshot(&self) -> Arc<Snapshot> {
        self.walker.driver.snapshot()
    }

    fn follow_advice(&mut self) {
        self.look();
        let advice = self
            .walker
            .moment()
            .and_then(|moment| moment.advice.as_ref());
        if let Some(inputs) = advice.map(advised_inputs) {
            self.walker.give_all(&inputs);
        }
    }

    fn change_link(&mut self) {
        self.select_any_replica();
        self.run(Action::PickLink);
        self.select_any_replica();
        let changes = [
            Action::CutLink,
            Action::CutLink,
            Action::CutOneWay,
            Action::MoreLatency,
            Action::MoreLatency,
            Action::LessLatency,
        ];
        let action = self.pick(&changes);
        for _ in 0..self.pick(&[1, 1, 2, 3]) {
            self.run(action);
        }
        if self.below(3) > 0 {
            self.press(KeyCode::Esc);
        }
    }

    fn change_setting(&mut self) {
        self.close_everything();
        self.run(Action::Settings);
        for _ in 0..self.below(SettingRow::all(&self.snapshot()).len()) {
            self.press(KeyCode::Down);
        }
        let arrow = self.pick(&[KeyCode::Right, KeyCode::Right, KeyCode::Left]);
        for _ in 0..=self.below(2) {
            self.press(arrow);
        }
        self.press(KeyCode::Esc);
    }

    fn use_mouse(&mut self) {
        let frame = &self.walker.driver.ui.frame;
        let network = &frame.network;
        let cards: Vec<Position> = frame.cards.iter().map(|card| card.as_position()).collect();
        let beside = |card: &Rect| Position::new(card.right(), card.y);
        let mut targets: Vec<Vec<Position>> = vec![
            frame.cards.iter().map(beside).collect(),
            network.links.iter().map(|(_, cells)| cells[0]).collect(),
            network
                .chips
                .iter()
                .map(|(_, chip)| chip.as_position())
                .collect(),
            corners(&frame.clients),
            corners(&frame.hints),
            corners(&frame.stated_settings),
            vec![Position::new(
                self.rng.random_range(0..self.walker.driver.size.width),
                self.rng.random_range(0..self.walker.driver.size.height),
            )],
        ];
        targets.retain(|cells| !cells.is_empty());
        let input = if !cards.is_empty() && self.below(4) == 0 {
            Input::Drag(self.pick(&cards), self.pick(&cards))
        } else {
            let cells = self.pick(&targets);
            let cell = self.pick(&cells);
            Input::Drag(cell, cell)
        };
        self.walker.give(input);
        if self.ui().selection.link.is_some() {
            self.run_one_of(&[Action::CutLink, Action::MoreLatency]);
        }
        self.answer_overlays();
    }

    /// Does something that starts `feature` or makes use of it.
    fn use_feature(&mut self, feature: Feature) {
        match feature {
            Feature::Comparison => self.compare(),
            Feature::LaggingComparison => self.outrun_other_run(),
            Feature::Traffic => self.use_traffic(),
            Feature::NewKey => self.make(Gesture::WriteOtherKey),
            Feature::NewClient => {
                let snapshot = self.snapshot();
                // The turn of a new client comes after those of all others.
                for _ in snapshot.view.active_clients() {
                    self.run(Action::Client);
                    let chosen = self.ui().selection.client_at(None, &snapshot).id(&snapshot);
                    if chosen.index() >= snapshot.view.clients.len() {
                        break;
                    }
                }
                self.read_or_write();
            }
            Feature::NewMember => {
                self.run_one_of(&[
                    Action::AddReplica,
                    Action::AddReplica,
                    Action::AddEmptyReplica,
                    Action::RemoveReplica,
                ]);
                self.select_replica(self.snapshot().view.replicas.len());
                // Without later steps, the shortest rewind would take the new member away again.
                self.read_or_write();
                self.read_or_write();
            }
            Feature::Rewind => self.step_back(),
            Feature::Program => self.read_or_write(),
        }
    }

    fn step_back(&mut self) {
        for _ in 0..self.pick(&[1, 1, 2, 3, 20]) {
            self.run(Action::StepBack);
        }
    }

    fn read_or_write(&mut self) {
        self.select_any_replica();
        self.run_one_of(&[Action::Write, Action::Read]);
    }

    /// Lets the clock run for a while. An idle screen gets a minute in which to change.
    fn wait(&mut self) {
        let snapshot = self.snapshot();
        let millis = if snapshot.clock.is_idle {
            60_000
        } else if snapshot.run().simulation().workload_running() {
            self.pick(&[300, 1_000, 3_000])
        } else {
            self.pick(&[30, 300, 1_000, 1_000, 2_500, 5_000, 12_000])
        };
        self.wait_for(millis);
    }

    fn wait_for(&mut self, millis: u64) {
        if !self.snapshot().clock.is_running() {
            self.run(Action::PauseOrRun);
        }
        self.walker.give(Input::Wait(millis));
    }

    /// Compares with a fix, a branch or any other run. During a comparison, gives it work.
    fn compare(&mut self) {
        if self.snapshot().comparison.is_some() {
            return self.read_or_write();
        }
        match self.below(4) {
            0 => {
                self.run(Action::Write);
                self.select_replica(2);
                self.run(Action::Read);
                self.run(Action::Explain);
                self.run(Action::Inspect);
            }
            1 => {
                self.step_back();
                self.run(Action::Write);
                self.run(Action::Compare);
                self.press(KeyCode::End);
                self.press(KeyCode::Enter);
            }
            _ => self.run(Action::Compare),
        }
        self.answer_overlays();
    }

    /// Gives a command that waits for a write, which takes longer in the other run.
    fn outrun_other_run(&mut self) {
        if self.snapshot().comparison.is_none() {
            self.run(Action::Compare);
            self.accept("writes at ALL");
        }
        self.select_replica(1);
        self.run(Action::Write);
        self.wait_for(200);
        self.run(Action::Write);
        self.read_or_write();
    }

    fn use_traffic(&mut self) {
        if !Feature::Traffic.is_active(&self.snapshot()) {
            self.run(Action::Palette);
            let level = self.pick(&["traffic light", "traffic heavy"]);
            self.accept(level);
        }
        self.wait();
    }

    /// Runs an action of the table by any of its keys, and answers what it asks.
    fn run_by_any_key(&mut self, entry: &ActionEntry) {
        if entry.keys.is_empty() {
            return self.run_and_answer(entry.action);
        }
        // Some keys do something else the second time.
        for _ in 0..self.pick(&[1, 1, 2]) {
            let (layers, chords) = self.pick(entry.keys);
            let layer = self.pick(layers);
            self.open_layer(layer);
            let chord = match self.pick(chords) {
                KeyChord::Range(first, last) => {
                    KeyChord::Key(KeyCode::Char(self.rng.random_range(first..=last)))
                }
                single => single,
            };
            self.press_chord(chord);
        }
        self.answer_overlays();
    }

    /// Makes `layer` receive the keys. A question can open only if the script has one, and a remote
    /// works only if the program was started with it.
    fn open_layer(&mut self, layer: KeymapLayer) {
        if self.ui().layer() == layer {
            return;
        }
        match layer {
            KeymapLayer::Main | KeymapLayer::Remote => self.close_overlays(),
            KeymapLayer::Prompt => {
                self.run(Action::WriteTyped);
                self.walker.give(Input::Text("red key=".to_owned()));
            }
            KeymapLayer::Choice => {
                self.run(Action::Explain);
                if !self.ui().overlay.is_open() {
                    self.run(Action::Explain);
                }
            }
            KeymapLayer::Help => self.run(Action::Help),
            KeymapLayer::Table if self.below(2) == 0 => self.run(Action::Settings),
            KeymapLayer::Table => self.return_to(View::Events),
            KeymapLayer::Question | KeymapLayer::RemoteQuestion => self.run(Action::NextSentence),
        }
    }

    fn run_and_answer(&mut self, action: Action) {
        self.run(action);
        self.answer_overlays();
    }

    fn answer_overlays(&mut self) {
        for _ in 0..MAX_OVERLAYS {
            if self.ui().overlay.is_typing() && self.below(3) == 0 {
                self.look();
            }
            match &self.walker.driver.ui.overlay {
                Overlay::None | Overlay::Question => return,
                Overlay::Prompt(prompt) => {
                    let kind = prompt.kind;
                    if !prompt.text().is_empty() {
                        self.press_chord(KeyChord::Control('u'));
                    }
                    let line = self.any_line(kind);
                    self.accept(&line);
                }
                // These lists are too long for the arrow keys.
                Overlay::Choice(ListKind::Palette | ListKind::Help | ListKind::Preset, list) => {
                    let label = pick(&list.index, self.rng).label.replace('"', "");
                    self.accept(&label);
                }
                Overlay::Choice(_, list) => {
                    for _ in 0..self.rng.random_range(0..list.filtered().len().max(1)) {
                        self.press(KeyCode::Down);
                    }
                    self.press(KeyCode::Enter);
                }
            }
        }
    }

    /// Returns a line that a prompt of this kind accepts.
    fn any_line(&mut self, kind: PromptKind) -> String {
        let snapshot = self.snapshot();
        let key = self.pick(&snapshot.view.keys);
        let client = self.pick(&snapshot.view.clients).name;
        let replica = self.any_replica();
        let level = self.pick(&["", "level=quorum", "level=all"]);
        let number = 1 + self.below(6);
        match kind {
            PromptKind::Write => format!("{number} key={key} at={replica} {level}"),
            PromptKind::Read => format!("key={key} by={client} {level}"),
            PromptKind::Clock => format!("{}{number}s", self.pick(&["+", "-"])),
            // Each setting takes one of these units, and a refused line is typed again.
            PromptKind::Setting(_) => format!("{number}{}", self.pick(&["", "s", "%"])),
            PromptKind::Filter => self.pick(&[format!("key:{key}"), format!("client:{client}")]),
        }
    }

    fn close_overlays(&mut self) {
        self.escape_while(|ui| ui.overlay.is_open());
    }

    /// Closes the overlays, the panel and the pages.
    fn close_everything(&mut self) {
        self.close_overlays();
        self.escape_while(|ui| {
            ui.side_panel != SidePanel::Closed
                || ui.summary_page != SummaryPage::Hidden
                || ui.views.join.is_open
        });
    }

    fn escape_while(&mut self, is_open: fn(&Ui) -> bool) {
        for _ in 0..MAX_OVERLAYS {
            if is_open(self.ui()) {
                self.press(KeyCode::Esc);
            }
        }
    }

    /// Returns the number on any card.
    fn any_replica(&mut self) -> usize {
        1 + self.below(self.snapshot().view.replicas.len())
    }

    /// Selects a replica by its digit. Those without one are reached with the arrow keys.
    fn select_any_replica(&mut self) {
        let number = self.any_replica();
        self.select_replica(1 + (number - 1) % 9);
        if number > 9 && self.ui().selection.link.is_none() {
            self.press(KeyCode::Down);
        }
    }

    fn select_replica(&mut self, number: usize) {
        self.close_overlays();
        let digit = char::from(b'0' + u8::try_from(number.min(9)).expect("a digit"));
        self.press(KeyCode::Char(digit));
    }

    fn run_one_of(&mut self, actions: &[Action]) {
        let action = self.pick(actions);
        self.run(action);
    }

    /// Runs an action by its first key, or else by its name.
    fn run(&mut self, action: Action) {
        self.close_overlays();
        let entry = keys::entry(action).expect("in the table");
        if let Some(chord) = entry.keys_in(self.ui().layer()).first() {
            self.press_chord(*chord);
        } else {
            self.press(KeyCode::Char(':'));
            self.accept(entry.name);
            self.actions.insert(entry.name);
        }
    }

    fn accept(&mut self, text: &str) {
        self.walker.give(Input::Text(text.to_owned()));
        self.press(KeyCode::Enter);
    }

    fn press(&mut self, code: KeyCode) {
        self.press_chord(KeyChord::Key(code));
    }

    fn press_chord(&mut self, chord: KeyChord) {
        let received = keys::lookup(self.ui().layer(), event_of(chord)).and_then(keys::entry);
        self.actions.extend(received.map(|entry| entry.name));
        self.walker.give(Input::Key(chord));
    }
}

fn corners<T>(items: &[(Rect, T)]) -> Vec<Position> {
    items.iter().map(|(area, _)| area.as_position()).collect()
}
