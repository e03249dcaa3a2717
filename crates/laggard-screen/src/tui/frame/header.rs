//! The two rows at the top: the title and the clock, then the rules of the cluster and its latency.
//!
//! ```text
//! A bad day on the network  milk, key 1 of 3                      running  5.2 s
//! write waits for 3 · read waits for 1 · loss 20%             latency - 0.4 s +
//! ```

mod fitting;
mod rules;

use std::ops::RangeInclusive;

use laggard_explain::sentences::{short_duration, short_name};
use laggard_preset::settings::network::LATENCY;
use laggard_sim::{KeyId, SimDuration};
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{PauseKind, PlayheadCount, Snapshot, Speed, diagram::Actor};
use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Layout, Rect},
    text::{Line, Span},
    widgets::{StatefulWidget, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::{invitation::NAMES, tab_bar::TabBar};
use crate::{
    course::lessons::untaught_terms,
    tui::{
        keys::{self, Action, View},
        state::{ChangedSettings, Exercise, LastFrame, Overlay, Selection, Toggle, Ui},
    },
};
use rules::Rules;

/// Stands before rules that have changed since.
const AT_FIRST: &str = "at first: ";
/// The columns between the left and the right part of a row.
const GAP: u16 = 2;
/// Separates the title from the subtitle, which gives the step and the key.
const SUBTITLE_GAP: &str = "  ";
/// The step and the key are shown only if they leave this many columns for the title.
const MIN_TITLE_WIDTH: usize = 14;
/// The name of a key is clipped to no fewer columns than this.
const MIN_KEY_WIDTH: usize = 5;
/// Outside a script, all tabs are shown if they leave this many columns for the title.
const MIN_WIDTH_BESIDE_TABS: usize = 18;
/// The minimum width at which the server's address is shown next to the clock.
const MIN_WIDTH_FOR_ADDRESS: u16 = 70;
/// The minimum widths at which the countdown names the replica that the first write will reach.
const MIN_WIDTH_FOR_AWAITED_NAME: u16 = 58;
const MIN_WIDTH_FOR_AWAITED_NAME_AND_TABS: u16 = 90;
/// A row of this width always has the latency. A narrower one prefers the essential rules.
const MIN_WIDTH_FOR_LATENCY: u16 = 78;
/// In a narrower row, the number of a homework's question replaces the tabs and the clock.
const MIN_WIDTH_FOR_QUESTION_AND_TABS: u16 = 80;
/// The tabs leave this many columns for the clock, so that they stay in place when it pauses.
const CLOCK_WIDTH: u16 = 17;
/// On the Replicas tab, the tabs are shown if they leave this many columns for the step and the key.
const SUBTITLE_WIDTH: usize = 24;

/// The header.
pub(crate) struct Header<'a> {
    ui: &'a Ui,
    snapshot: &'a Snapshot,
    /// The view that the tabs mark, or `None` for a header without tabs.
    tab: Option<View>,
    /// The keys that the cards show.
    drawn_keys: Vec<KeyId>,
    /// The run at the top of a diagram in which the settings change.
    first_settings: Option<Snapshot>,
    /// True if the name of the program stands before the clock.
    names_program: bool,
}

impl<'a> Header<'a> {
    pub(crate) fn new(ui: &'a Ui, snapshot: &'a Snapshot, tab: Option<View>) -> Self {
        Self {
            ui,
            snapshot,
            tab,
            drawn_keys: Vec::new(),
            first_settings: None,
            names_program: false,
        }
    }

    pub(crate) fn with_drawn_keys(self, drawn_keys: Vec<KeyId>) -> Self {
        Self { drawn_keys, ..self }
    }

    pub(crate) fn naming_program(self, names_program: bool) -> Self {
        Self {
            names_program,
            ..self
        }
    }

    pub(crate) fn with_first_settings(self, first_settings: Option<Snapshot>) -> Self {
        Self {
            first_settings,
            ..self
        }
    }

    fn span(&self, text: impl Into<String>, role: ColourRole) -> Span<'static> {
        self.ui.styles().span(text.into(), role)
    }

    /// Returns the title with the step and the key, shortened to `width` columns.
    fn title(&self, width: u16) -> Line<'static> {
        let width = usize::from(width);
        let title = &self.snapshot.scenario.title;
        let subtitles = self.subtitles();
        let room_beside =
            |title_width: usize| width.saturating_sub(title_width + SUBTITLE_GAP.len());

        // Prefer the longest form of the subtitle that fits beside the whole title. If none fits,
        // clip the title, and then the name of the key.
        let fitting = subtitles
            .iter()
            .find(|subtitle| subtitle.width() <= room_beside(title.width()));
        let room = room_beside(title.width().min(MIN_TITLE_WIDTH));
        let step = self.step();
        let step_width = step
            .as_ref()
            .map_or(0, |step| step.width() + SUBTITLE_GAP.len());
        let subtitle = match (fitting, subtitles.last()) {
            (Some(fitting), _) => Some(fitting.clone()),
            (None, Some(shortest)) if shortest.width().min(step_width + MIN_KEY_WIDTH) <= room => {
                Some(clip(shortest, room, "…"))
            }
            _ => step.filter(|step| step.width() <= room),
        };
        let subtitle =
            subtitle.map_or_else(String::new, |subtitle| format!("{SUBTITLE_GAP}{subtitle}"));
        let title = clip(title, width - subtitle.width(), "…");
        Line::from(vec![
            self.span(title, ColourRole::Title),
            self.span(subtitle, ColourRole::Dim),
        ])
    }

    /// Returns the number of the script's step or of the problem.
    fn step(&self) -> Option<String> {
        let PlayheadCount {
            so_far: said,
            total: prompts,
        } = self.snapshot.script.prompt_counts;
        let step = (said > 0).then(|| format!("{said}/{prompts}"));
        self.ui.exercise.position().or(step)
    }

    /// Returns the step and the shown key, in ever shorter forms.
    fn subtitles(&self) -> Vec<String> {
        let key_count = self.snapshot.view.keys.len();
        let key = match self.drawn_keys[..] {
            [only] => only,
            _ => self.snapshot.focus.key,
        };
        let name = self.snapshot.view.key_name(key);
        let number = key.index() + 1;
        let long_form = match self.drawn_keys.len() {
            0 | 1 if key_count > 1 => format!("{name}, key {number} of {key_count}"),
            drawn if drawn == key_count || key_count == 1 => format!("key: {name}"),
            drawn => format!("key: {name} · {drawn} of {key_count} keys shown"),
        };
        let mut forms = Vec::new();
        if let Some(note) = self.other_keys_note() {
            forms.extend([format!("{long_form} · {note}"), format!("{name} · {note}")]);
        }
        forms.extend([long_form, name.to_owned()]);
        match self.step() {
            Some(step) => forms.iter().map(|key| format!("{step}  {key}")).collect(),
            None => forms,
        }
    }

    /// Says that the replicas differ in keys that are not shown. Under a workload they always do.
    fn other_keys_note(&self) -> Option<String> {
        let snapshot = self.snapshot;
        if snapshot.script.has_question() || snapshot.run().simulation().workload_running() {
            return None;
        }
        let others = snapshot
            .run()
            .simulation()
            .key_ids()
            .filter(|key| *key != snapshot.focus.key && !self.drawn_keys.contains(key));
        match others
            .filter(|key| snapshot.run().ledger().differs(*key))
            .count()
        {
            0 => None,
            1 => Some("1 other key differs".to_owned()),
            count => Some(format!("{count} other keys differ")),
        }
    }

    /// Returns the right part of the first row. An exported frame has only the time.
    fn clock(&self, width: u16) -> Line<'static> {
        let now = clock_text(SimDuration(self.snapshot.view.position.time.as_nanos()));
        if self.ui.is_export {
            return self.span(now, ColourRole::Title).into();
        }

        let mut line = Line::default();
        if let Some(address) = self.address(width) {
            line += self.span(format!("{address}  "), ColourRole::Text);
        }
        if self.ui.options.remote == Toggle::On {
            line += self.span("REMOTE  ", ColourRole::Accent);
        }
        line.extend(self.clock_state(width));
        // An idle screen is not drawn again, so a time on it would fall behind.
        if self.snapshot.clock.is_idle {
            return line;
        }
        // The badge of a pause ends with a blank of its own.
        let gap = if self.snapshot.clock.is_running() {
            "  "
        } else {
            " "
        };
        line += self.span(gap, ColourRole::Dim);

        line + self.span(now, ColourRole::Title)
    }

    /// Returns the state and the speed of the clock. A pause gets a badge.
    fn clock_state(&self, width: u16) -> Vec<Span<'static>> {
        let snapshot = self.snapshot;
        let mut state = match snapshot.clock.pause() {
            Some(PauseKind::Countdown { left, before }) => {
                let seconds = left.as_secs();
                match self.awaited_name(before, width) {
                    Some(name) => format!("PAUSED before {name} · {seconds} s"),
                    None => format!("PAUSED for {seconds} s"),
                }
            }
            Some(PauseKind::Automatic) => "AUTO-PAUSED".to_owned(),
            Some(PauseKind::Chosen) => "PAUSED".to_owned(),
            None if snapshot.clock.is_ready && snapshot.clock.is_idle => "ready".to_owned(),
            None if snapshot.playhead.is_in_past() => "replaying".to_owned(),
            None if snapshot.clock.is_idle => "clock idle".to_owned(),
            None => "running".to_owned(),
        };
        if snapshot.clock.speed != Speed::NORMAL || snapshot.clock.actual_speed.is_some() {
            state = format!("{state} {}", snapshot.clock.speed_text());
        }
        if snapshot.clock.is_running() {
            return vec![self.span(state, ColourRole::Dim)];
        }

        let mut spans = Vec::new();
        if snapshot.playhead.is_in_past() {
            spans.push(self.span("past ", ColourRole::Dim));
        }
        spans.push(self.span(format!(" {state} "), ColourRole::Selected));
        spans
    }

    /// Returns the name of the replica or cache before which the clock waits, if a row of `width`
    /// has room for it beside the title and the tabs.
    fn awaited_name(&self, holder: Actor, width: u16) -> Option<String> {
        let min_width = match self.tabs(width) {
            Some(_) => MIN_WIDTH_FOR_AWAITED_NAME_AND_TABS,
            None => MIN_WIDTH_FOR_AWAITED_NAME,
        };
        let name = match holder {
            Actor::Replica(node) => self.snapshot.view.replica_name(node),
            Actor::Cache(cache) => self.snapshot.cache_name(cache).unwrap_or("cache"),
            Actor::Client(_) | Actor::Process(_) => return None,
        };
        (width >= min_width).then(|| short_name(name))
    }

    /// Returns the address at which the cluster is served, if a row of `width` has room for it.
    fn address(&self, width: u16) -> Option<&str> {
        if width < MIN_WIDTH_FOR_ADDRESS {
            return None;
        }
        let addresses = &self.ui.options.server.as_ref()?.addresses;
        let index = self.ui.views.join.address.checked_rem(addresses.len())?;
        Some(&addresses[index])
    }

    fn is_latency_adjustable(&self) -> bool {
        !self.ui.is_export && keys::key_in(self.ui.base_layer(), Action::LessLatency).is_some()
    }

    /// Returns the latency between the keys that change it.
    fn latency(&self) -> Option<Line<'static>> {
        let latency = latency_text(self.snapshot)?;
        let is_adjustable = self.is_latency_adjustable();
        Some(adjustable_value(
            "latency",
            latency,
            is_adjustable,
            self.ui.styles(),
        ))
    }

    fn render_latency(
        &self,
        line: Line<'_>,
        area: Rect,
        buffer: &mut Buffer,
        frame: &mut LastFrame,
    ) {
        line.render(area, buffer);
        frame.stated_settings.push((area, &LATENCY));
        if self.is_latency_adjustable() && !self.ui.overlay.is_open() {
            let columns = [
                Constraint::Length(cells("latency".len())),
                Constraint::Length(cells(" - ".len())),
                Constraint::Fill(1),
                Constraint::Length(cells(" +".len())),
            ];
            let [_, less, _, more] = Layout::horizontal(columns).areas(area);
            frame.hints.push((less, Action::LessLatency));
            frame.hints.push((more, Action::MoreLatency));
        }
    }

    /// Returns the fewest and the most columns that the title and its subtitle want beside the tabs.
    fn title_widths(&self) -> RangeInclusive<u16> {
        let title = self.snapshot.scenario.title.width();
        let with = |subtitle: &String| title + SUBTITLE_GAP.len() + subtitle.width();
        let fewest = self
            .step()
            .as_ref()
            .map_or(title.min(MIN_WIDTH_BESIDE_TABS), with);
        let most = self.subtitles().first().map_or(title, with);
        cells(fewest)..=cells(most)
    }

    /// Returns the tabs. Above the cards they take no room from the title, because the row of keys
    /// leads to the other views.
    fn tabs(&self, width: u16) -> Option<TabBar<'a>> {
        let tabs = TabBar {
            current: self.tab?,
            styles: self.ui.styles(),
        };
        let title = cells(self.snapshot.scenario.title.width() + SUBTITLE_WIDTH);
        let has_room = title.saturating_add(TabBar::width() + CLOCK_WIDTH) <= width;
        (has_room || tabs.current != View::Replicas).then_some(tabs)
    }

    /// Draws the name of the program at the right end of `area`, with its subject if that leaves the
    /// title whole and the tabs in the middle. Returns the rest.
    fn render_name(
        &self,
        area: Rect,
        has_tabs: bool,
        buffer: &mut Buffer,
        frame: &mut LastFrame,
    ) -> Rect {
        let title = *self.title_widths().end();
        let taken = if has_tabs {
            title.max(area.width / 2).saturating_add(TabBar::width())
        } else {
            title
        };
        let [long, short] = NAMES;
        let fits = taken.saturating_add(GAP + cells(long.width())) <= area.width;
        let name = Line::from(self.span(if fits { long } else { short }, ColourRole::Accent));
        let [rest, place] = split_right(area, &name);
        name.render(place, buffer);
        if !self.ui.overlay.is_open() {
            frame.hints.push((place, Action::Help));
        }
        rest
    }

    fn render_title_row(&self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        if area.width < MIN_WIDTH_FOR_QUESTION_AND_TABS
            && matches!(self.ui.overlay, Overlay::Question)
            && matches!(self.ui.exercise, Exercise::Homework(_))
            && let Some(position) = self.ui.exercise.position()
        {
            let position = Line::from(self.span(position, ColourRole::Title));
            let [left, right] = split_right(area, &position);
            let title = clip(&self.snapshot.scenario.title, left.width.into(), "…");
            self.span(title, ColourRole::Dim).render(left, buffer);
            position.render(right, buffer);
            return;
        }
        let tabs = self.tabs(area.width);
        let clock = self.clock(area.width);
        let [mut left, right] = split_right(area, &clock);
        if self.names_program {
            left = self.render_name(left, tabs.is_some(), buffer, frame);
        }
        if let Some(tabs) = tabs {
            left.width = left.width.min(area.width.saturating_sub(CLOCK_WIDTH));
            left = tabs.draw(
                left,
                self.title_widths(),
                area.x + area.width / 2,
                buffer,
                frame,
            );
        }
        let title = self.title(left.width);
        if !self.ui.overlay.is_open() {
            frame
                .hints
                .extend(self.title_row_actions(&title, left, right));
        }
        title.render(left, buffer);
        clock.render(right, buffer);
    }

    /// Returns what a click does on the title, the key, the address and the clock.
    fn title_row_actions(&self, title: &Line<'_>, left: Rect, right: Rect) -> Vec<(Rect, Action)> {
        let widths = title.iter().map(|span| cells(span.width()));
        let [name, subtitle] = Layout::horizontal(widths).areas(left);
        let address_width = self
            .address(left.union(right).width)
            .map_or(0, UnicodeWidthStr::width);
        let [address, clock] = Layout::horizontal([
            Constraint::Length(cells(address_width)),
            Constraint::Fill(1),
        ])
        .areas(right);
        vec![
            (name, Action::OpenPreset),
            (subtitle, Action::NextKey),
            (address, Action::JoinPage),
            (clock, Action::PauseOrRun),
        ]
    }

    pub(super) fn render_rules_row(&self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        // A problem states its own settings, and may ask for one of them.
        if self.ui.exercise.is_active() && matches!(self.ui.overlay, Overlay::Question) {
            self.render_present_rules(area, false, buffer, frame);
        } else if let Some(first) = &self.first_settings {
            self.render_first_rules(first, area, buffer, frame);
        } else {
            self.render_present_rules(area, true, buffer, frame);
        }
    }

    /// Draws the rules that hold at the top of a diagram. Its rows tell how they have changed since.
    fn render_first_rules(
        &self,
        first: &Snapshot,
        area: Rect,
        buffer: &mut Buffer,
        frame: &mut LastFrame,
    ) {
        let lead = self.span(AT_FIRST, ColourRole::Accent);
        let [left, mut rest] =
            Layout::horizontal([Constraint::Length(cells(lead.width())), Constraint::Fill(1)])
                .areas(area);
        lead.render(left, buffer);
        if let Some(latency) = latency_text(first)
            && area.width >= MIN_WIDTH_FOR_LATENCY
        {
            let latency = adjustable_value("latency", latency, false, self.ui.styles());
            let right;
            [rest, right] = split_right(rest, &latency);
            latency.render(right, buffer);
        }
        let changes = ChangedSettings::of(first, self.ui.frame.changed_settings.as_ref());
        let mut rules = Rules::of(first, &Selection::default(), &changes.list);
        rules.avoid(&untaught_terms(&first.scenario, self.snapshot.script.next));
        rules.draw(rest, self.ui.styles(), buffer, frame);
        frame.changed_settings = Some(changes);
    }

    /// Draws the latency, and the other rules if `has_rules` is true.
    fn render_present_rules(
        &self,
        area: Rect,
        has_rules: bool,
        buffer: &mut Buffer,
        frame: &mut LastFrame,
    ) {
        let changes = ChangedSettings::of(self.snapshot, self.ui.frame.changed_settings.as_ref());
        let selection = &self.ui.selection;
        let mut rules = Rules::of(self.snapshot, selection, &changes.list);
        rules.avoid(&untaught_terms(
            &self.snapshot.scenario,
            self.snapshot.script.next,
        ));
        let mut rest = area;
        if let Some(comparison) = &self.snapshot.comparison {
            rules.keep_common(self.snapshot, &comparison.other, selection, &changes.list);
        } else if let Some(latency) = self.latency() {
            let [left, right] = split_right(area, &latency);
            let is_changed = changes.list.iter().any(|it| *it.setting == LATENCY);
            // A lesson needs the rules that it speaks of.
            let is_lesson = self.snapshot.scenario.lesson.is_some();
            if is_changed
                || (area.width >= MIN_WIDTH_FOR_LATENCY && !is_lesson)
                || rules.has_room_for_essentials(left.width)
            {
                self.render_latency(latency, right, buffer, frame);
                rest = left;
            } else {
                rules.keep_essentials();
            }
        }
        frame.changed_settings = Some(changes);
        if !has_rules {
            return;
        }
        let count = rules.draw(rest, self.ui.styles(), buffer, frame);
        if let Some(count) = count
            && !self.ui.overlay.is_open()
        {
            frame.hints.push((count, Action::Settings));
        }
    }
}

impl StatefulWidget for Header<'_> {
    type State = LastFrame;

    fn render(self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        let mut rows = area.rows();
        if let Some(row) = rows.next() {
            self.render_title_row(row, buffer, frame);
        }
        if let Some(row) = rows.next() {
            self.render_rules_row(row, buffer, frame);
        }
    }
}

/// Returns a setting with its value, which stands between `-` and `+` if these keys change it.
pub(crate) fn adjustable_value(
    name: &str,
    value: String,
    is_adjustable: bool,
    styles: Styles<'_>,
) -> Line<'static> {
    let mut line = Line::from(styles.span(format!("{name} "), ColourRole::Dim));
    if is_adjustable {
        line += styles.span("- ", ColourRole::Accent);
    }
    line += styles.span(value, ColourRole::Text);
    if is_adjustable {
        line += styles.span(" +", ColourRole::Accent);
    }
    line
}

/// Divides a row so that `right` fits at its right end.
pub(crate) fn split_right(row: Rect, right: &Line<'_>) -> [Rect; 2] {
    let columns = [
        Constraint::Fill(1),
        Constraint::Length(cells(right.width())),
    ];
    Layout::horizontal(columns).spacing(GAP).areas(row)
}

/// Returns the time of the clock. It keeps its tenths of a second, so that the row does not jump
/// while it runs.
pub(super) fn clock_text(now: SimDuration) -> String {
    if now < SimDuration::secs(1) {
        return short_duration(now);
    }
    let tenth = SimDuration::millis(100).as_nanos();
    let tenths = now.as_nanos().saturating_add(tenth / 2) / tenth;
    let seconds = tenths / 10;
    match seconds {
        0..600 => format!("{seconds}.{} s", tenths % 10),
        600..3600 => format!("{} min {:02} s", seconds / 60, seconds % 60),
        _ => {
            let hours = seconds / 3600;
            let minutes = seconds / 60 % 60;
            format!("{hours} h {minutes:02} min {:02} s", seconds % 60)
        }
    }
}

/// Returns the typical delay of the links, or the range of these delays. A single replica has no
/// links.
fn latency_text(snapshot: &Snapshot) -> Option<String> {
    if snapshot.view.replicas.len() < 2 {
        return None;
    }
    Some(snapshot.latency().to_string())
}
