//! The settings panel. It shows eight settings at a time, and explains the chosen one.
//!
//! ```text
//!   Replicas            1   2  [3]  4   5   6   …                new run
//! ► Write level (W)     ONE  [QUORUM]  ALL              waits for 2 of 3
//!   Latency             1 ms ━━━━━━━━━━━━━━━━●───── 10 s     2–3 s
//! ```

mod meaning;

use laggard_live::Snapshot;
use laggard_sim::{NodeId, SimDuration, action::ConsistencyLevel};
use laggard_support::text::capitalize;
use laggard_term::{
    paint::cells,
    theme::{ColourRole, Styles},
};
use laggard_widgets::{latency_range::LatencyRange, spacing::row_if};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::{Line, Span},
    widgets::{Paragraph, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::parts::{MARK, titled_rule, wrapped};
use crate::tui::{
    settings::{DesignSetting, Restart, SettingId, SettingState, TurnDirection},
    state::{SettingRow, SettingsState, Ui},
};

/// The number of settings that are shown at once.
const VISIBLE_ROWS: u16 = 8;
const NAME_WIDTH: usize = 16;
/// The maximum width of the table. In a wider table, a note would be too far from its setting.
const MAX_TABLE_WIDTH: u16 = 84;
/// Below this width the rows have no notes.
const MIN_WIDTH_FOR_NOTES: u16 = 70;
/// A row shows at most this many values at once.
const MAX_CHOICES: usize = 6;
/// The latency's slider is logarithmic, from 1 ms to 10 s. These are the five steps of its first
/// decade, in microseconds.
const TRACK_STEPS: [u64; 5] = [1_000, 1_585, 2_512, 3_981, 6_310];
const TRACK_DECADES: u32 = 4;

/// The panel that `K` opens.
pub(crate) struct SettingsPanel<'a> {
    snapshot: &'a Snapshot,
    state: SettingsState,
    /// A local consistency level counts the replicas in the zone of this coordinator.
    coordinator: NodeId,
    styles: Styles<'a>,
}

/// Whether a row is the one that the arrow keys act on.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Focus {
    Chosen,
    Other,
}

/// The values of a setting from left to right.
struct Choices {
    labels: Vec<String>,
    /// The value that the run has.
    current: String,
    /// The value that the arrow keys are on, if the row is chosen.
    marked: Option<String>,
}

impl<'a> SettingsPanel<'a> {
    pub(crate) fn new(ui: &'a Ui, snapshot: &'a Snapshot) -> Self {
        Self {
            snapshot,
            state: ui.settings,
            coordinator: ui.selection.replica,
            styles: ui.styles(),
        }
    }

    /// Returns the number of rows that the panel needs. It does not depend on the chosen setting.
    pub(crate) fn height(width: u16) -> u16 {
        // The two other rows are the title and a blank row.
        VISIBLE_ROWS + 2 + meaning_height(width)
    }

    /// Draws the name of a setting, its value, and a note at the right end if there is room.
    fn render_row(&self, row: SettingRow, focus: Focus, area: Rect, buffer: &mut Buffer) {
        let note = match row {
            _ if area.width < MIN_WIDTH_FOR_NOTES => String::new(),
            SettingRow::Live(setting) => self.live_note(setting),
            SettingRow::Design(setting) => match setting.obstacle(self.snapshot) {
                Some(_) => "join and leave".to_owned(),
                None => "new run".to_owned(),
            },
        };
        let widths = [MARK.width(), NAME_WIDTH, note.width()].map(|width| Length(cells(width)));
        let [mark, name, value, end] =
            Layout::horizontal([widths[0], widths[1], Fill(1), widths[2]]).areas(area);
        let (name_role, note_role) = match focus {
            Focus::Chosen => (ColourRole::Title, ColourRole::Text),
            Focus::Other => (ColourRole::Text, ColourRole::Dim),
        };
        if focus == Focus::Chosen {
            self.styles
                .span(MARK, ColourRole::Accent)
                .render(mark, buffer);
        }
        self.styles
            .span(row_name(row), name_role)
            .render(name, buffer);
        let line = match row {
            SettingRow::Design(setting) => {
                self.design_value(setting, focus, value.width.saturating_sub(2))
            }
            // Without its note, the slider would have no figure beside it.
            SettingRow::Live(SettingId::Latency) if note.is_empty() => self.latency(focus, 0),
            SettingRow::Live(SettingId::Latency) => self.latency(focus, value.width),
            SettingRow::Live(setting) => match setting.state(self.snapshot) {
                Ok(state) => self.live_value(&state, focus, value.width),
                Err(_) => Line::default(),
            },
        };
        line.render(value, buffer);
        self.styles.span(note, note_role).render(end, buffer);
    }

    fn design_value(&self, setting: DesignSetting, focus: Focus, width: u16) -> Line<'static> {
        let current = SettingRow::Design(setting).current_value(self.snapshot);
        let current = current.unwrap_or_default();
        let values = setting.choices(self.snapshot).into_iter();
        let choices = Choices {
            labels: values.map(Restart::label).collect(),
            marked: (focus == Focus::Chosen).then(|| current.clone()),
            current,
        };
        self.choices(&choices, width)
    }

    fn live_value(&self, state: &SettingState, focus: Focus, width: u16) -> Line<'static> {
        let is_chosen = focus == Focus::Chosen;
        if state.choices.contains(&state.value) {
            let choices = Choices {
                labels: state.choices.clone(),
                current: state.value.clone(),
                marked: is_chosen.then(|| state.value.clone()),
            };
            return self.choices(&choices, width);
        }
        let arrow = |direction, sign: &str| match state.command_for(direction) {
            Some(_) if is_chosen => self.styles.span(sign, ColourRole::Accent),
            _ => Span::raw(" "),
        };
        let role = match focus {
            Focus::Chosen => ColourRole::Selected,
            Focus::Other => ColourRole::Title,
        };
        Line::from(vec![
            arrow(TurnDirection::Down, "◄"),
            self.styles.span(&state.value, role),
            arrow(TurnDirection::Up, " ►"),
        ])
    }

    fn live_note(&self, setting: SettingId) -> String {
        let settings = &self.snapshot.view.settings;

        match setting {
            SettingId::WriteLevel => self.replicas_awaited(settings.write_level),
            SettingId::ReadLevel => self.replicas_awaited(settings.read_level),
            SettingId::Latency => LatencyRange::of(self.snapshot).to_string(),
            _ => String::new(),
        }
    }

    /// Returns a note such as `waits for 2 of 3`. It is empty for a level that counts no replicas.
    fn replicas_awaited(&self, level: ConsistencyLevel) -> String {
        if level.freshness().is_some() || level == ConsistencyLevel::Any {
            return String::new();
        }
        let settings = &self.snapshot.view.settings;
        let needed = settings.block_for(level, self.snapshot.zone_of(self.coordinator));
        format!("waits for {} of {}", needed.count, settings.copies)
    }

    /// Returns as many values around the marked one as fit `width`. The current one has brackets.
    fn choices(&self, choices: &Choices, width: u16) -> Line<'static> {
        let labels = &choices.labels;
        let centre = choices.marked.as_ref().unwrap_or(&choices.current);
        let centre = labels.iter().position(|label| label == centre).unwrap_or(0);

        let mut first = centre;
        let mut end = labels.len().min(centre + 1);
        for _ in 0..MAX_CHOICES {
            if end < labels.len() && choices_fit(labels, first, end + 1, width) {
                end += 1;
            }
            if first > 0 && choices_fit(labels, first - 1, end, width) {
                first -= 1;
            }
        }

        let mut line = Line::default();
        if first > 0 {
            line.push_span(self.styles.span("… ", ColourRole::Dim));
        }
        for label in &labels[first..end] {
            let (text, role) = if *label == choices.current {
                (format!("[{label}]"), ColourRole::Title)
            } else {
                (format!(" {label} "), ColourRole::Dim)
            };
            let is_marked = choices.marked.as_ref() == Some(label);
            let role = if is_marked {
                ColourRole::Selected
            } else {
                role
            };
            line.push_span(self.styles.span(text, role));
            line.push_span(" ");
        }
        if end < labels.len() {
            line.push_span(self.styles.span("…", ColourRole::Dim));
        }
        line
    }

    /// Returns a slider with a dot at the latency of the slowest link. If `width` is too small,
    /// returns the latency as text.
    fn latency(&self, focus: Focus, width: u16) -> Line<'static> {
        let range = LatencyRange::of(self.snapshot);
        let stops: Vec<SimDuration> = (0..TRACK_DECADES)
            .flat_map(|decade| TRACK_STEPS.map(|step| SimDuration(step * 10_u64.pow(decade + 3))))
            .collect();
        let low = " 1 ms ";
        let high = " 10 s";
        let role = match focus {
            Focus::Chosen => ColourRole::Accent,
            Focus::Other => ColourRole::Title,
        };
        if usize::from(width) < low.len() + stops.len() + 1 + high.len() {
            return self.styles.span(format!(" {range}"), role).into();
        }
        let filled = stops.iter().filter(|stop| **stop < range.slowest).count();
        Line::from(vec![
            self.styles.span(low, ColourRole::Dim),
            self.styles.span("━".repeat(filled), ColourRole::Text),
            self.styles.span("●", role),
            self.styles
                .span("─".repeat(stops.len() - filled), ColourRole::Border),
            self.styles.span(high, ColourRole::Dim),
        ])
    }

    /// Draws the rows around the chosen one. Returns a note on those that have no room.
    fn render_table(&self, rows: &[SettingRow], area: Rect, buffer: &mut Buffer) -> String {
        let [area] = Layout::horizontal([Length(MAX_TABLE_WIDTH)]).areas(area);
        let chosen = self.state.index_in(rows);
        let height = usize::from(area.height.max(1));
        let first = (chosen + 1).saturating_sub(height);
        for ((index, row), line) in rows.iter().enumerate().skip(first).zip(area.rows()) {
            let focus = if index == chosen {
                Focus::Chosen
            } else {
                Focus::Other
            };
            self.render_row(*row, focus, line, buffer);
        }
        match rows.len().saturating_sub(first + height) {
            0 if first == 0 => String::new(),
            0 => format!("{first} more above"),
            below => format!("{below} more below"),
        }
    }

    /// Explains a setting. The first sentence is bold, and the others are drawn if they fit.
    fn render_meaning(&self, row: SettingRow, area: Rect, buffer: &mut Buffer) {
        let sentences = meaning::sentences(row, self.coordinator, self.snapshot);
        let mut lines = Vec::new();
        let mut role = ColourRole::Title;
        for sentence in sentences {
            let sentence = wrapped(&sentence, area.width, role, self.styles);
            if lines.is_empty() || lines.len() + sentence.len() <= usize::from(area.height) {
                lines.extend(sentence);
            }
            role = ColourRole::Text;
        }
        Paragraph::new(lines).render(area, buffer);
    }
}

/// Returns true if the labels from `first` up to `end` fit into `width` columns.
fn choices_fit(labels: &[String], first: usize, end: usize, width: u16) -> bool {
    let mut needed: usize = labels[first..end]
        .iter()
        .map(|label| label.width() + 3)
        .sum();
    // An ellipsis stands for the values that are left out on either side.
    if first > 0 {
        needed += 2;
    }
    if end < labels.len() {
        needed += 2;
    }
    end - first <= MAX_CHOICES && needed <= usize::from(width) + 1
}

impl Widget for SettingsPanel<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let rows = SettingRow::all(self.snapshot);
        let [rule, table, _, meaning] = Layout::vertical([
            Length(1),
            Fill(1),
            Length(row_if(area.height >= Self::height(area.width))),
            Length(meaning_height(area.width).min(area.height / 3)),
        ])
        .areas(area);
        let more = self.render_table(&rows, table, buffer);
        titled_rule("Settings", &more, area.width, self.styles).render(rule, buffer);
        if let Some(row) = rows.get(self.state.index_in(&rows)) {
            self.render_meaning(*row, meaning, buffer);
        }
    }
}

fn meaning_height(width: u16) -> u16 {
    match width {
        0..56 => 4,
        56..70 | 90.. => 3,
        70..90 => 2,
    }
}

fn row_name(row: SettingRow) -> String {
    match row {
        SettingRow::Live(SettingId::WriteLevel) => "Write level (W)".to_owned(),
        SettingRow::Live(SettingId::ReadLevel) => "Read level (R)".to_owned(),
        SettingRow::Live(setting) if setting.is_detail() => format!("  {}", row.name()),
        _ => capitalize(row.name()),
    }
}
