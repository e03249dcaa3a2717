//! The bottom row of the screen: the keys that are useful at this moment, and those for the other
//! views and for help.
//!
//! Below the cards, the row stands still. Write, read, partition and crash have fixed places. Then come
//! the keys that end a standing fault, and what the moment suggests. A wider row has further keys.
//!
//! ```text
//! w Ann writes     r read  p cut off  c crash  P heal  e why?  Tab views  ? help
//! ```

use laggard_explain::sentences::is_second_person;
use laggard_run::script::LessonPrompt;
use laggard_sim::{LinkCut, NodeStatus};
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{GoalAttempt, GoalProgress, PauseKind, Snapshot};
use laggard_widgets::diagram::{Form, TimelineState};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::{Line, Span},
    widgets::{StatefulWidget, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::coach;
use crate::tui::{
    keys::{self, Action, KeymapLayer},
    state::{
        Exercise, FAULT_KEYS, LastFrame, PickedLink, SettingRow, SidePanel, SummaryPage, Ui, View,
        has_bad_run,
    },
};

const MAX_KEYS: usize = 5;
/// The columns between two keys.
const GAP: u16 = 3;
/// A narrower screen has shorter labels.
const NARROW_WIDTH: u16 = 58;
/// The keys with fixed places. A narrow screen has the first ones.
const FIXED_KEYS: [(Action, &str); 4] = [
    (Action::Write, "write"),
    (Action::Read, "read"),
    (Action::Isolate, "cut off"),
    (Action::Crash, "crash"),
];
const FIXED_GAP: u16 = 2;
/// The place of the key that writes has room for a client's name of this width.
const MAX_NAME_WIDTH: usize = 6;
/// For each fixed key beyond the second, the least width of a row that has it.
const MIN_WIDTHS_FOR_FIXED: [u16; 2] = [68, 76];
/// A narrower row has no further keys, and moves its keys closer together while it has a remedy.
const WIDE_WIDTH: u16 = 98;
/// The keys that fill a wide row, as far as they fit.
const FURTHER_KEYS: [(Action, &str); 4] = [
    (Action::Undo, "undo"),
    (Action::Settings, "settings"),
    (Action::Palette, "actions"),
    (Action::Quit, "quit"),
];
const VIEWS: &str = "views";

/// A key and what it does now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct KeyHint {
    pub(crate) key: String,
    pub(crate) label: &'static str,
    /// What a click does. `None` if the hint stands for several keys.
    pub(crate) action: Option<Action>,
}

#[derive(Debug)]
pub(crate) struct KeyLine<'a> {
    styles: Styles<'a>,
    /// The keys with fixed places. If there are any, only the first of `hints` that fits is shown.
    fixed: Vec<KeyHint>,
    /// The keys that end a standing fault. They get their room before any other hint.
    remedies: Vec<KeyHint>,
    hints: Vec<KeyHint>,
    further: Vec<KeyHint>,
    /// The forms of the key for the other views. The longest is first.
    views: Vec<KeyHint>,
    help: Option<KeyHint>,
    /// The name of the client that will write or read.
    acting: Option<String>,
}

/// Collects hints, the most useful first.
struct Hints {
    layer: KeymapLayer,
    list: Vec<KeyHint>,
    /// True if the Timeline tab is the message diagram.
    has_diagram: bool,
    /// True if the list has suggestions for the place after the fixed keys.
    has_fixed_keys: bool,
}

impl Hints {
    /// Adds an action, unless the line has it already, or the layer has no key for it.
    fn add(&mut self, action: Action, label: &'static str) {
        if self.list.iter().all(|hint| hint.action != Some(action)) {
            self.list.extend(hint(self.layer, action, label));
        }
    }

    fn add_group(&mut self, key: &str, label: &'static str) {
        self.list.push(KeyHint {
            key: key.to_owned(),
            label,
            action: None,
        });
    }

    /// Adds an action with its default label.
    fn add_usual(&mut self, action: Action, snapshot: &Snapshot) {
        let label = match action {
            Action::PauseOrRun if snapshot.clock.is_running() => "pause",
            Action::PauseOrRun if snapshot.playhead.is_in_past() => "replay",
            Action::PauseOrRun => "run",
            Action::RunUntilConverged => "until all agree",
            Action::Inspect => "details",
            Action::Isolate => "cut off",
            Action::PreviousSentence => "back",
            _ => keys::entry(action).map_or("", |entry| entry.label),
        };
        self.add(action, label);
    }

    fn add_all(&mut self, actions: &[Action], snapshot: &Snapshot) {
        for action in actions {
            self.add_usual(*action, snapshot);
        }
    }
}

pub(crate) fn hint(layer: KeymapLayer, action: Action, label: &'static str) -> Option<KeyHint> {
    let key = match keys::key_in(layer, action)? {
        key if key == "Down" => "↓".to_owned(),
        key => key,
    };
    // A palette command such as `:save` explains itself, so it needs no label.
    let label = if key.len() > 1 && key.starts_with(':') {
        ""
    } else {
        label
    };
    Some(KeyHint {
        key,
        label,
        action: Some(action),
    })
}

impl<'a> KeyLine<'a> {
    pub(crate) fn new(ui: &'a Ui, snapshot: &Snapshot, width: u16) -> Self {
        let layer = ui.layer();
        let mut hints = Hints {
            layer,
            list: Vec::new(),
            has_diagram: TimelineState::has_diagram(snapshot, width),
            has_fixed_keys: false,
        };
        if !ui.status.warnings.is_empty() {
            hints.add(Action::Close, "close the warning");
        }

        match layer {
            KeymapLayer::Main | KeymapLayer::Table => add_main_keys(&mut hints, ui, snapshot),
            KeymapLayer::Question => add_question_keys(&mut hints, ui, snapshot),
            KeymapLayer::Help if ui.overlay.shows_help_page() => {
                hints.add(Action::Down, "all keys and gestures");
                hints.add(Action::Close, "close");
            }
            KeymapLayer::Choice if ui.overlay.takes_fault_keys() => {
                for (key, label) in FAULT_KEYS {
                    hints.add_group(key, label);
                }
            }
            KeymapLayer::Choice | KeymapLayer::Help => {
                hints.add_group("↑↓", "choose");
                hints.add(Action::Accept, "accept");
                hints.add(Action::Close, "close");
            }
            _ => {
                for entry in keys::hints(layer).filter(|entry| entry.action != Action::Help) {
                    hints.add_usual(entry.action, snapshot);
                }
            }
        }

        let shows_picture_alone = layer == KeymapLayer::Main
            && ui.view == View::Replicas
            && ui.side_panel == SidePanel::Closed
            && ui.summary_page == SummaryPage::Hidden
            && ui.selection.link.is_none()
            && !ui.views.join.is_open;
        let mut views = Vec::new();
        if shows_picture_alone && snapshot.comparison.is_some() {
            views.extend(hint(layer, Action::Compare, "end"));
        } else if shows_picture_alone {
            if hints.has_diagram && is_story_at_rest(snapshot) {
                views.extend(hint(layer, Action::NextView, "timeline"));
            }
            views.extend(hint(layer, Action::NextView, VIEWS));
        }
        let mut fixed = Vec::new();
        if hints.has_fixed_keys {
            let count = 2 + MIN_WIDTHS_FOR_FIXED.partition_point(|least| *least <= width);
            let keys = FIXED_KEYS[..count].iter();
            fixed.extend(keys.filter_map(|(action, label)| hint(layer, *action, label)));
            let is_fixed = |hint: &KeyHint| fixed.iter().any(|it| it.action == hint.action);
            hints.list.retain(|hint| !is_fixed(hint));
        }
        let is_on_session = matches!(layer, KeymapLayer::Main | KeymapLayer::Table)
            && ui.summary_page == SummaryPage::Hidden
            && !ui.views.join.is_open;
        let mut remedies = Vec::new();
        let mut further = Vec::new();
        if is_on_session {
            remedies = remedy_keys(layer, ui, snapshot);
            hints
                .list
                .retain(|hint| remedies.iter().all(|it| it.action != hint.action));
        }
        let is_plain = ui.side_panel == SidePanel::Closed && ui.selection.link.is_none();
        if is_on_session && is_plain && width >= WIDE_WIDTH {
            further.extend(
                FURTHER_KEYS
                    .iter()
                    .filter_map(|(action, label)| hint(layer, *action, label)),
            );
        }
        Self {
            fixed,
            remedies,
            further,
            views,
            acting: ui
                .selection
                .acting_client(snapshot)
                .map(|client| clip(&client.name, MAX_NAME_WIDTH, "…"))
                .filter(|name| !is_second_person(name)),
            ..Self::of_hints(hints.list, layer, ui.styles())
        }
    }

    /// Returns a line with the first of these hints, and with the key for help in `layer`.
    pub(crate) fn of_hints(
        mut hints: Vec<KeyHint>,
        layer: KeymapLayer,
        styles: Styles<'a>,
    ) -> Self {
        hints.truncate(MAX_KEYS);
        Self {
            styles,
            hints,
            fixed: Vec::new(),
            remedies: Vec::new(),
            further: Vec::new(),
            views: Vec::new(),
            acting: None,
            help: hint(layer, Action::Help, "help"),
        }
    }

    fn line(&self, hint: &KeyHint, screen_width: u16) -> Line<'static> {
        let key = self
            .styles
            .span(self.styles.glyphs.key_names(&hint.key), ColourRole::Accent);
        let label = match hint.label {
            VIEWS if screen_width < NARROW_WIDTH => "",
            label => label,
        };
        if label.is_empty() {
            return Line::from(key);
        }
        let mut label = label.to_owned();
        if hint.action == Some(Action::Write) && screen_width >= NARROW_WIDTH {
            if let Some(name) = &self.acting {
                label = format!("{name} writes");
            }
            let room = MAX_NAME_WIDTH + " writes".len();
            label += &" ".repeat(room.saturating_sub(label.width()));
        }
        key + Span::raw(" ") + self.styles.span(label, ColourRole::Dim)
    }

    fn render_hint(&self, hint: &KeyHint, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        self.line(hint, buffer.area.width).render(area, buffer);
        if let Some(action) = hint.action {
            frame.hints.push((area, action));
        }
    }
}

impl StatefulWidget for &KeyLine<'_> {
    type State = LastFrame;

    fn render(self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        let screen_width = buffer.area.width;
        let width = |hint: &KeyHint| cells(self.line(hint, screen_width).width());
        let mut rest = area;
        let take_right =
            |hint: &KeyHint, rest: &mut Rect, buffer: &mut Buffer, frame: &mut LastFrame| {
                let [others, place] =
                    Layout::horizontal([Fill(1), Length(width(hint))]).areas(*rest);
                self.render_hint(hint, place, buffer, frame);
                rest.width = others.width.saturating_sub(FIXED_GAP);
            };
        let take_left = |hint: &KeyHint,
                         gap: u16,
                         rest: &mut Rect,
                         buffer: &mut Buffer,
                         frame: &mut LastFrame| {
            let [place, others] = Layout::horizontal([Length(width(hint)), Fill(1)]).areas(*rest);
            self.render_hint(hint, place, buffer, frame);
            [_, *rest] = Layout::horizontal([Length(gap), Fill(1)]).areas(others);
        };
        if let Some(help) = &self.help {
            take_right(help, &mut rest, buffer, frame);
        }
        let is_tight = !self.remedies.is_empty() && area.width < WIDE_WIDTH;
        let gap = if is_tight { FIXED_GAP } else { GAP };
        for (index, hint) in self.fixed.iter().enumerate() {
            let is_last = index + 1 == self.fixed.len();
            take_left(
                hint,
                if is_last { gap } else { FIXED_GAP },
                &mut rest,
                buffer,
                frame,
            );
        }
        let mut shown = Vec::new();
        let mut take = |hint: &KeyHint,
                        kept: u16,
                        rest: &mut Rect,
                        buffer: &mut Buffer,
                        frame: &mut LastFrame| {
            let fits = width(hint) + kept <= rest.width;
            if fits {
                take_left(hint, gap, rest, buffer, frame);
                shown.push(hint.action);
            }
            fits
        };
        // The remedies follow the fixed keys, or else all hints that leave them their room.
        let (before, after): (&[_], &[_]) = if self.fixed.is_empty() {
            (&[], &self.remedies)
        } else {
            (&self.remedies, &[])
        };
        for remedy in before {
            take(remedy, 0, &mut rest, buffer, frame);
        }
        let kept = after.iter().map(|remedy| gap + width(remedy)).sum();
        // The first hint matters more than the key for the views.
        let wanted = self.hints.first().map_or(0, width) + 2 + kept;
        let mut views = self.views.iter();
        if let Some(views) = views.find(|views| width(views) + wanted <= rest.width) {
            take_right(views, &mut rest, buffer, frame);
        }
        for hint in &self.hints {
            if take(hint, kept, &mut rest, buffer, frame) && !self.fixed.is_empty() {
                break;
            }
        }
        for remedy in after {
            take(remedy, 0, &mut rest, buffer, frame);
        }

        let mut needed = 0;
        let further = self
            .further
            .iter()
            .filter(|hint| !shown.contains(&hint.action));
        let fitting: Vec<&KeyHint> = further
            .take_while(|hint| {
                needed += width(hint) + FIXED_GAP;
                needed <= rest.width + FIXED_GAP
            })
            .collect();
        for hint in fitting.into_iter().rev() {
            take_right(hint, &mut rest, buffer, frame);
        }
    }
}

/// Returns the keys that heal what is cut, and that bring back the selected replica.
fn remedy_keys(layer: KeymapLayer, ui: &Ui, snapshot: &Snapshot) -> Vec<KeyHint> {
    let node = ui.selection.replica;
    let mut keys = Vec::new();
    if !snapshot.view.partitions.is_empty() {
        keys.extend(hint(layer, Action::Heal, "heal"));
    }
    match snapshot.view.replica(node).status {
        NodeStatus::Crashed if !snapshot.is_gone(node) => {
            keys.extend(hint(layer, Action::Restart, "restart"));
        }
        NodeStatus::Frozen => keys.extend(hint(layer, Action::Restart, "thaw")),
        NodeStatus::Crashed | NodeStatus::Up => {}
    }
    keys
}

/// Returns true if something has happened, and neither the clock nor a script is about to add to it.
fn is_story_at_rest(snapshot: &Snapshot) -> bool {
    let is_paused = matches!(
        snapshot.clock.pause(),
        Some(PauseKind::Automatic | PauseKind::Chosen)
    );
    (snapshot.clock.is_idle || is_paused)
        && !snapshot.operations.operations.is_empty()
        && !coach::is_within_script(snapshot)
}

fn add_question_keys(hints: &mut Hints, ui: &Ui, snapshot: &Snapshot) {
    match &snapshot.script.said {
        Some(LessonPrompt::Question { choices, .. }) if !choices.is_empty() => {
            let last = &choices[choices.len() - 1].letter;
            hints.add_group(&format!("{}-{last}", choices[0].letter), "answer");
        }
        _ => hints.add(Action::Answer(0), "answer"),
    }
    match ui.exercise {
        Exercise::None if !ui.has_audience() => {
            hints.add(Action::Reveal, "check");
            hints.add(Action::MoreHands, "count hands");
        }
        Exercise::None => {
            hints.add(Action::Reveal, "reveal");
            hints.add(Action::MoreHands, "one more hand");
            hints.add(Action::VoteAgain, "vote again");
            hints.add(Action::ShowVotes, "bars");
        }
        Exercise::Practice(_) => {
            hints.add(Action::Reveal, "check");
            hints.add(Action::Close, "experiment");
            hints.add(Action::PreviousSentence, "back to the rule");
        }
        Exercise::Homework(_) => {
            hints.add(Action::Reveal, "next question");
            hints.add(Action::PreviousSentence, "previous");
            hints.add(Action::Close, "experiment");
        }
    }
}

fn add_summary_keys(hints: &mut Hints, ui: &Ui, snapshot: &Snapshot) {
    if ui.summary_page == SummaryPage::Lesson {
        if let Some(label) = ui.next_lesson_label() {
            hints.add(Action::NextSentence, label);
        }
        if ui.practice_record.offers_goal(&snapshot.scenario) {
            hints.add(Action::Inspect, "try it");
        } else if ui.practice_record.problems > 0 {
            hints.add(Action::Inspect, "practice");
        }
    }
    if ui.summary_page == SummaryPage::Homework {
        hints.add(Action::NextSentence, "to the questions");
    }
    if matches!(ui.summary_page, SummaryPage::Course(_))
        && let Some(part) = ui.finished_part()
    {
        let label = if part.is_final() {
            "the conclusion"
        } else {
            "the next part"
        };
        hints.add(Action::NextSentence, label);
    }
    hints.add_all(
        &[Action::PreviousSentence, Action::Close, Action::Quit],
        snapshot,
    );
}

fn add_main_keys(hints: &mut Hints, ui: &Ui, snapshot: &Snapshot) {
    if ui.summary_page != SummaryPage::Hidden {
        return add_summary_keys(hints, ui, snapshot);
    }
    if ui.views.join.is_open {
        hints.add(Action::Close, "close");
        return;
    }
    if let Some(link) = ui.selection.link {
        return add_link_keys(hints, link, snapshot);
    }

    match ui.side_panel {
        SidePanel::Explanation => add_explanation_keys(hints, ui, snapshot),
        SidePanel::Details => {
            hints.add_group("←→", "another replica");
            hints.add_all(
                &[Action::Close, Action::Explain, Action::PauseOrRun],
                snapshot,
            );
        }
        SidePanel::Settings => {
            hints.add_group("↑↓", "choose");
            hints.add_group("←→", "change");
            if ui.settings.chosen.can_be_typed() {
                hints.add(Action::Inspect, "type");
            } else if ui.settings.chosen.is_of_session() && ui.settings.chosen != SettingRow::Target
            {
                hints.add_usual(Action::Client, snapshot);
            }
            hints.add_all(&[Action::Undo, Action::Close], snapshot);
        }
        SidePanel::Closed if ui.view == View::Replicas && snapshot.flood().is_some() => {
            let actions = [
                Action::Settings,
                Action::StartOver,
                Action::StepBack,
                Action::Undo,
            ];
            hints.add_all(&actions, snapshot);
        }
        SidePanel::Closed if ui.view == View::Replicas && snapshot.program_failure().is_some() => {
            hints.add(Action::Inspect, "its data");
            hints.add_all(&[Action::StepBack, Action::Undo, Action::Quit], snapshot);
        }
        SidePanel::Closed
            if matches!(ui.view, View::Replicas | View::Timeline)
                && snapshot.script.stage_failure().is_some() =>
        {
            add_failure_keys(hints, ui, snapshot);
        }
        SidePanel::Closed => {
            if snapshot.session.chosen_drawing.is_some() {
                hints.add(Action::Close, "close the picture");
            }
            let restarts = &snapshot.session.restarts;
            if restarts.is_bad_run && restarts.is_next_to_undo {
                hints.add(Action::Undo, "your run");
            }
            add_script_keys(hints, ui, snapshot);
            add_tab_keys(hints, ui, snapshot);
        }
    }
}

/// Adds the keys that help with the failure of a stage.
fn add_failure_keys(hints: &mut Hints, ui: &Ui, snapshot: &Snapshot) {
    hints.add_usual(Action::Explain, snapshot);
    if snapshot.stage_hint().is_some() {
        let label = if ui.program.shows_hint {
            "the failure"
        } else {
            "a hint"
        };
        hints.add(Action::NextSentence, label);
    }
    if ui.view == View::Replicas {
        hints.add(Action::Inspect, "its data");
    }
    hints.add_all(&[Action::StepBack, Action::Quit], snapshot);
}

fn add_link_keys(hints: &mut Hints, link: PickedLink, snapshot: &Snapshot) {
    let (cut, one_way) = match snapshot.view.link_cut(link.from, link.to) {
        LinkCut::Whole => ("cut it", "one way"),
        LinkCut::Outgoing => ("cut both", "other way"),
        LinkCut::Incoming => ("cut both", "restore"),
        LinkCut::Both => ("restore", "one way"),
    };
    hints.add(Action::PickLink, "next link");
    hints.add_group("-+", "its latency");
    hints.add(Action::CutLink, cut);
    hints.add(Action::CutOneWay, one_way);
    if snapshot.view.settings.leaderless().is_some() {
        hints.add(Action::RepairNow, "sync");
    }
    hints.add(Action::Close, "done");
}

fn add_explanation_keys(hints: &mut Hints, ui: &Ui, snapshot: &Snapshot) {
    let explanation = &snapshot.diagnosis.explanation;
    if snapshot.clock.is_running() {
        hints.add_usual(Action::PauseOrRun, snapshot);
    }
    if let Some(risks) = ui.shown_risks(snapshot) {
        if risks.answers().len() > 1 {
            hints.add_group("↑↓", "choose");
        }
        if risks.chosen_answer().is_some_and(has_bad_run) {
            hints.add(Action::Inspect, "show that run");
        }
    } else if ui.explanation.chosen_call(explanation).is_some() {
        hints.add_group("↑↓", "choose");
        hints.add(Action::Inspect, "go there");
    } else if !explanation.calls.is_empty() {
        hints.add_group("↑↓", "open each call");
    } else if explanation.choice_count() > 1 {
        hints.add_group("↑↓", "choose");
    }
    if ui.explanation.chosen(&explanation.fixes) < explanation.fixes.listed().count() {
        hints.add(Action::Inspect, "compare");
    } else if explanation.choice_count() > 0 {
        hints.add(Action::Inspect, "list them");
    }
    hints.add(Action::Close, "close");
    hints.add(Action::Explain, "verdicts");
    hints.add_group("←→", "a replica");
}

fn add_script_keys(hints: &mut Hints, ui: &Ui, snapshot: &Snapshot) {
    let script = &snapshot.script;
    match &ui.exercise {
        Exercise::None => {}
        Exercise::Practice(practice) if practice.is_answered => {
            return hints.add_all(&[Action::NextSentence, Action::PreviousSentence], snapshot);
        }
        _ => return hints.add(Action::NextSentence, "back to the question"),
    }
    match snapshot
        .session
        .goal_attempt
        .as_ref()
        .map(GoalAttempt::progress)
    {
        Some(GoalProgress::Reached(_)) => hints.add(Action::NextSentence, "go on"),
        Some(GoalProgress::ActionsLeft(1..)) => hints.add(Action::NextSentence, "a hint"),
        Some(_) => {
            hints.add(Action::Undo, "take one back");
            hints.add(Action::NextSentence, "a hint");
        }
        None if snapshot.captions().stage_wait_text().is_some() => {
            hints.add(Action::NextSentence, "skip the wait");
            hints.add_usual(Action::PreviousSentence, snapshot);
        }
        None if snapshot.next_stage().is_some() => {
            hints.add(Action::NextSentence, "the next stage");
        }
        None if coach::is_within_script(snapshot) => {
            hints.add_all(&[Action::NextSentence, Action::PreviousSentence], snapshot);
        }
        None if script.said.is_some() && snapshot.scenario.lesson.is_some() => {
            hints.add(Action::NextSentence, "what to remember");
            hints.add_usual(Action::PreviousSentence, snapshot);
        }
        None if coach::is_before_script(snapshot) && ui.view == View::Replicas => {
            if snapshot.scenario.lesson.is_some() {
                hints.add(Action::NextSentence, "begin");
            } else {
                hints.add(Action::NextSentence, "play script");
            }
        }
        None => {}
    }
}

fn add_tab_keys(hints: &mut Hints, ui: &Ui, snapshot: &Snapshot) {
    match ui.view {
        View::Replicas | View::Metrics => add_replica_keys(hints, ui, snapshot),
        View::Timeline => {
            if hints.has_diagram {
                hints.add_group("↑↓", "choose a row");
                hints.add(Action::Inspect, "its causes");
                if !snapshot.drawing().has_clocks() {
                    hints.add(
                        Action::AllMessages,
                        if ui.views.timeline.diagram.form == Some(Form::AllMessages) {
                            "fewer messages"
                        } else {
                            "more messages"
                        },
                    );
                }
            } else {
                hints.add_group("↑↓", "choose an event");
            }
            hints.add_all(&[Action::Explain, Action::PauseOrRun], snapshot);
        }
        View::Events => {
            hints.add_group("↑↓", "choose");
            let label = if ui.views.events.is_explaining {
                "go there"
            } else {
                "explain"
            };
            hints.add(Action::Inspect, label);
            hints.add_all(
                &[Action::Explain, Action::Filter, Action::PauseOrRun],
                snapshot,
            );
        }
    }
}

/// Adds what the moment suggests, the most useful first. A lesson that speaks has no fixed keys.
fn add_replica_keys(hints: &mut Hints, ui: &Ui, snapshot: &Snapshot) {
    let is_within_script = coach::is_within_script(snapshot);
    let has_goal = snapshot.session.goal_attempt.is_some();
    hints.has_fixed_keys = snapshot.scenario.lesson.is_none() || has_goal || !is_within_script;
    let is_running = snapshot.clock.is_running();
    if snapshot.comparison.is_some() && ui.check_start_over(snapshot).is_ok() {
        hints.add_usual(Action::Keep, snapshot);
    }
    if snapshot.playhead.is_in_past() {
        hints.add_usual(Action::PauseOrRun, snapshot);
    }
    if snapshot.caption().kind.is_trouble() && !snapshot.script.has_question() {
        hints.add_usual(Action::Explain, snapshot);
    }
    if snapshot.clock.pause() == Some(PauseKind::Chosen) && !is_within_script {
        hints.add_usual(Action::PauseOrRun, snapshot);
    }
    if !is_within_script
        && !has_goal
        && let Some(action) = coach::advised_action(ui, snapshot)
    {
        hints.add_usual(action, snapshot);
    }
    let waits = !is_within_script || snapshot.script.waits_for.is_some();
    if !is_running && waits {
        hints.add_usual(Action::PauseOrRun, snapshot);
    }
    // The remaining suggestions are weak, and must not take the place of the key for the views.
    if hints.has_fixed_keys && !remedy_keys(hints.layer, ui, snapshot).is_empty() {
        return;
    }
    if snapshot.is_busy() || snapshot.run().simulation().workload_running() {
        hints.add_usual(Action::PauseOrRun, snapshot);
    }
    if coach::has_finished_tour(ui, snapshot) {
        hints.add_usual(Action::OpenPreset, snapshot);
    }
    if is_within_script {
        hints.add_usual(Action::Explain, snapshot);
    }
    if snapshot.view.keys.len() > 1 {
        hints.add_usual(Action::NextKey, snapshot);
    }
    hints.add_usual(Action::Settings, snapshot);
}
