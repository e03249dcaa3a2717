//! The settings panel. It shows as many settings as fit, and explains the chosen one.
//!
//! ```text
//! Basics
//!   Replicas            1   2  [3]  4   5   6   …                new run
//! ► Write level (W)     one  [quorum]  all              waits for 2 of 3
//!   Latency             1 ms ━━━━━━━━━━━━━━━━●───── 10 s     2–3 s
//! ```

mod meaning;

use std::ops::Range;

use laggard_preset::settings::{
    Section, Setting, SettingKind,
    network::LATENCY,
    primary::ACKS,
    requests::{READ_LEVEL, WRITE_LEVEL},
};
use laggard_sim::{SimDuration, action::ConsistencyLevel};
use laggard_support::{
    text::{capitalize, clip},
    text_layout::cells,
};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::Snapshot;
use laggard_widgets::spacing::row_if;
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::Line,
    widgets::{Paragraph, StatefulWidget, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::parts::{MARK, titled_rule, wrapped};
use crate::tui::state::{RowChoice, SettingRow, SettingsLayout, Ui, client_context};

const NAME_WIDTH: usize = 21;
/// In a narrow table, the few longer names push their values to the right.
const NARROW_NAME_WIDTH: usize = 16;
/// The maximum width of the table. In a wider table, a note would be too far from its setting.
const MAX_TABLE_WIDTH: u16 = 84;
/// The columns between two tables that stand side by side.
const COLUMN_GAP: u16 = 4;
/// From this height on, the meaning of the chosen setting gets one more row.
const MIN_HEIGHT_FOR_MORE_MEANING: u16 = 20;
const MAX_CLIENT_WIDTH: usize = 10;
/// Below this width the rows have no notes.
const MIN_WIDTH_FOR_NOTES: u16 = 70;
/// A row shows at most this many values at once.
const MAX_CHOICES: usize = 12;
/// The latency's slider is logarithmic, from 1 ms to 10 s. These are the five steps of its first
/// decade, in microseconds.
const TRACK_STEPS: [u64; 5] = [1_000, 1_585, 2_512, 3_981, 6_310];
const NANOS_PER_MICRO: u64 = 1_000;
const TRACK_DECADES: u32 = 4;
const TRACK_END: SimDuration = SimDuration::secs(10);

/// The panel that `K` opens.
pub(crate) struct SettingsPanel<'a> {
    snapshot: &'a Snapshot,
    ui: &'a Ui,
    styles: Styles<'a>,
}

/// Whether a row is the one that the arrow keys act on.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Focus {
    Chosen,
    Other,
}

/// A row, divided into its parts.
struct RowParts {
    row: SettingRow,
    focus: Focus,
    name: String,
    note: String,
    /// The columns for the mark and the name.
    indent: u16,
    /// The columns for the values.
    width: u16,
    choices: Vec<RowChoice>,
    /// The choices on each line. Only the chosen row has several lines.
    lines: Vec<Range<usize>>,
}

impl<'a> SettingsPanel<'a> {
    pub(crate) fn new(ui: &'a Ui, snapshot: &'a Snapshot) -> Self {
        Self {
            snapshot,
            ui,
            styles: ui.styles(),
        }
    }

    /// Returns the number of rows in which all settings fit. It does not depend on the chosen one.
    pub(crate) fn height(&self, width: u16) -> u16 {
        // The other rows are the title, the line that begins with "In a preset", and a third sentence.
        cells(line_count(&SettingRow::all(self.snapshot))) + 3 + meaning_height(width)
    }

    /// Lays out a row within `table`. The chosen row wraps its values if they all fit. Otherwise a
    /// row shows only the values around the current one.
    fn parts(&self, row: SettingRow, focus: Focus, table: Rect) -> RowParts {
        let is_narrow = table.width < MIN_WIDTH_FOR_NOTES;
        let name = row_name(row);
        let name_width = if is_narrow {
            NARROW_NAME_WIDTH.max(name.width() + 1)
        } else {
            NAME_WIDTH
        };
        let note = if is_narrow {
            String::new()
        } else {
            self.note(row)
        };
        let indent = cells(MARK.width() + name_width);
        let note = if note.is_empty() {
            note
        } else {
            format!("  {note}")
        };
        let width = table.width.saturating_sub(indent + cells(note.width()));

        let choices = match row {
            SettingRow::Run(setting) if *setting == LATENCY => Vec::new(),
            _ => self.ui.setting_choices(row, self.snapshot),
        };
        let mut lines = wrap_choices(&choices, width);
        if focus == Focus::Other || choices.len() > MAX_CHOICES || lines.len() > table.height.into()
        {
            lines = vec![choices_around_current(&choices, width)];
        }
        RowParts {
            row,
            focus,
            name,
            note,
            indent,
            width,
            choices,
            lines,
        }
    }

    /// Draws the name of a setting, its values, and a note at the right end.
    fn render_row(
        &self,
        parts: &RowParts,
        area: Rect,
        buffer: &mut Buffer,
        layout: &mut SettingsLayout,
    ) {
        let [start, values, end] =
            Layout::horizontal([Length(parts.indent), Length(parts.width), Fill(1)]).areas(area);
        let [mark, name] = Layout::horizontal([Length(cells(MARK.width())), Fill(1)]).areas(start);
        let (name_role, note_role) = match parts.focus {
            Focus::Chosen => (ColourRole::Title, ColourRole::Text),
            Focus::Other => (ColourRole::Text, ColourRole::Dim),
        };
        if parts.focus == Focus::Chosen {
            self.styles
                .span(MARK, ColourRole::Accent)
                .render(mark, buffer);
        }
        self.styles
            .span(&parts.name, name_role)
            .render(name, buffer);
        self.styles.span(&parts.note, note_role).render(end, buffer);
        layout.rows.push((area, parts.row));

        if parts.row == SettingRow::Run(&LATENCY) {
            // Without its note, the slider would have no figure beside it.
            let width = if parts.note.is_empty() {
                0
            } else {
                values.width
            };
            return self
                .latency(parts.focus, Rect { width, ..values }, layout)
                .render(values, buffer);
        }
        for (range, area) in parts.lines.iter().zip(values.rows()) {
            self.choice_line(parts, range, area, layout)
                .render(area, buffer);
        }
    }

    fn note(&self, row: SettingRow) -> String {
        let SettingRow::Run(setting) = row else {
            return String::new();
        };
        let settings = &self.snapshot.view.settings;
        if row.changes_members(self.snapshot) {
            "join and leave".to_owned()
        } else if setting.kind != SettingKind::Live {
            "new run".to_owned()
        } else if setting.section == Section::Client {
            let client = self.snapshot.client_name(self.ui.selection.client);
            clip(&client, MAX_CLIENT_WIDTH, "…")
        } else if *setting == WRITE_LEVEL {
            self.replicas_awaited(settings.write_level)
        } else if *setting == READ_LEVEL {
            self.replicas_awaited(settings.read_level)
        } else if *setting == ACKS {
            "followers".to_owned()
        } else if *setting == LATENCY {
            self.snapshot.latency().to_string()
        } else {
            String::new()
        }
    }

    /// Returns a note such as `waits for 2 of 3`. It is empty for a level that counts no replicas.
    fn replicas_awaited(&self, level: ConsistencyLevel) -> String {
        if level.freshness().is_some() || level == ConsistencyLevel::Any {
            return String::new();
        }
        let settings = &self.snapshot.view.settings;
        let needed =
            settings.block_for(level, self.snapshot.view.zone_of(self.ui.selection.replica));
        format!("waits for {} of {}", needed.count, settings.copies)
    }

    /// Returns the choices of one line, and notes where they are. The current one has brackets.
    fn choice_line(
        &self,
        parts: &RowParts,
        range: &Range<usize>,
        area: Rect,
        layout: &mut SettingsLayout,
    ) -> Line<'static> {
        let is_only_line = parts.lines.len() == 1;
        let mut line = Line::default();
        if is_only_line && range.start > 0 {
            line.push_span(self.styles.span("…", ColourRole::Dim));
        }
        let choices = &parts.choices[range.clone()];
        for (index, RowChoice { label, change }) in choices.iter().enumerate() {
            if index > 0 {
                line.push_span(self.styles.span(separator(choices), ColourRole::Dim));
            }
            let (text, role) = match (change, parts.focus) {
                (None, Focus::Chosen) => (format!("[{label}]"), ColourRole::Selected),
                (None, Focus::Other) => (format!("[{label}]"), ColourRole::Title),
                (Some(_), _) => (format!(" {label} "), ColourRole::Dim),
            };
            let place = Rect {
                x: area.x + cells(line.width()),
                width: cells(text.width()),
                ..area
            };
            layout
                .choices
                .push((place.intersection(area), label.clone()));
            line.push_span(self.styles.span(text, role));
        }
        if is_only_line && range.end < parts.choices.len() {
            line.push_span(self.styles.span("…", ColourRole::Dim));
        }
        line
    }

    /// Returns a slider with a dot at the latency of the slowest link, and notes where its cells
    /// are. If `area` is too narrow, returns the latency as text.
    fn latency(&self, focus: Focus, area: Rect, layout: &mut SettingsLayout) -> Line<'static> {
        let range = self.snapshot.latency();
        let stops: Vec<SimDuration> = (0..TRACK_DECADES)
            .flat_map(|decade| {
                TRACK_STEPS.map(|step| SimDuration(step * NANOS_PER_MICRO * 10_u64.pow(decade)))
            })
            .collect();
        let low = " 1 ms ";
        let high = " 10 s";
        let role = match focus {
            Focus::Chosen => ColourRole::Accent,
            Focus::Other => ColourRole::Title,
        };
        if usize::from(area.width) < low.len() + stops.len() + 1 + high.len() {
            return self.styles.span(format!(" {range}"), role).into();
        }
        let delays = stops.iter().copied().chain([TRACK_END]);
        layout.slider = area.columns().skip(low.len()).zip(delays).collect();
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
    fn render_table(
        &self,
        rows: &[SettingRow],
        area: Rect,
        buffer: &mut Buffer,
        layout: &mut SettingsLayout,
    ) -> String {
        let chosen = self.ui.settings.index_in(rows);
        let has_two_columns = area.width >= 2 * MAX_TABLE_WIDTH + COLUMN_GAP;
        let left = Rect {
            width: area.width.min(MAX_TABLE_WIDTH),
            ..area
        };
        let right = Rect {
            x: left.right() + COLUMN_GAP,
            ..left
        };
        let extra_lines = self.parts(rows[chosen], Focus::Chosen, left).lines.len() - 1;
        let height = usize::from(area.height).saturating_sub(extra_lines);
        let halves = halves(rows);
        if has_two_columns
            && halves
                .iter()
                .all(|half| line_count(&rows[half.clone()]) <= height)
        {
            for (half, column) in halves.into_iter().zip([left, right]) {
                self.render_column(rows, half, column, buffer, layout);
            }
            return String::new();
        }
        let visible = visible_rows(rows, chosen, &self.ui.frame.settings, height);
        layout.first = visible.start;
        self.render_column(rows, visible.clone(), left, buffer, layout);
        match rows.len() - visible.end {
            0 if visible.start == 0 => String::new(),
            0 => format!("{} more above", visible.start),
            below => format!("{below} more below"),
        }
    }

    /// Draws the `visible` rows below their headings.
    fn render_column(
        &self,
        rows: &[SettingRow],
        visible: Range<usize>,
        area: Rect,
        buffer: &mut Buffer,
        layout: &mut SettingsLayout,
    ) {
        let chosen = self.ui.settings.index_in(rows);
        let first = visible.start;
        let chosen_lines = self.parts(rows[chosen], Focus::Chosen, area).lines.len();
        let has_headings = usize::from(area.height) > chosen_lines;
        let mut y = area.y;
        for (index, row) in rows.iter().enumerate().take(visible.end).skip(first) {
            let begins_group = index == first || rows[index - 1].heading() != row.heading();
            if begins_group && has_headings {
                let place = Rect {
                    y,
                    height: 1,
                    ..area
                };
                self.styles
                    .span(row.heading(), ColourRole::Accent)
                    .render(place.intersection(area), buffer);
                y += 1;
            }
            let focus = if index == chosen {
                Focus::Chosen
            } else {
                Focus::Other
            };
            let parts = self.parts(*row, focus, area);
            let place = Rect {
                y,
                height: cells(parts.lines.len()),
                ..area
            };
            self.render_row(&parts, place.intersection(area), buffer, layout);
            y = place.bottom();
        }
    }

    /// Shows how a preset states the present value of a setting.
    fn render_preset_syntax(&self, row: SettingRow, area: Rect, buffer: &mut Buffer) {
        let SettingRow::Run(setting) = row else {
            return;
        };
        let context = client_context(self.ui.selection.client, self.snapshot);
        let written = setting
            .current(context)
            .ok()
            .and_then(|current| current.preset_text());
        let short = written.unwrap_or_else(|| setting.section_path(context) + setting.key);
        let full = match setting.section {
            Section::Protocol => format!("cluster.replication.{short}"),
            Section::Root | Section::Client => short.clone(),
        };
        let width = usize::from(area.width);
        let text = [
            format!("In a preset, {full}"),
            format!("In a preset, {short}"),
        ]
        .into_iter()
        .find(|text| text.width() <= width)
        .unwrap_or_else(|| clip(&short, width, "…"));
        self.styles.span(text, ColourRole::Dim).render(area, buffer);
    }

    /// Explains a setting. The first sentence is bold, and the others are drawn if they fit.
    fn render_meaning(&self, row: SettingRow, area: Rect, buffer: &mut Buffer) {
        let sentences = meaning::sentences(row, self.ui, self.snapshot);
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

/// Divides the rows between two groups, into the parts whose heights differ least.
fn halves(rows: &[SettingRow]) -> [Range<usize>; 2] {
    let starts =
        (1..rows.len()).filter(|index| rows[index - 1].heading() != rows[*index].heading());
    let middle =
        starts.min_by_key(|start| line_count(&rows[..*start]).max(line_count(&rows[*start..])));
    let middle = middle.unwrap_or(rows.len());
    [0..middle, middle..rows.len()]
}

/// Returns the number of lines that `rows` take with their headings.
fn line_count(rows: &[SettingRow]) -> usize {
    rows.len()
        + rows
            .chunk_by(|one, next| one.heading() == next.heading())
            .count()
}

/// Returns the rows that fill `height` lines. They include `chosen`, and otherwise stay as
/// they were in the `previous` frame.
fn visible_rows(
    rows: &[SettingRow],
    chosen: usize,
    previous: &SettingsLayout,
    height: usize,
) -> Range<usize> {
    let fits = |range: Range<usize>| line_count(&rows[range]) <= height;
    let first = previous.first;
    // After a jump, the rows that follow the chosen one come into view.
    let is_jump =
        chosen < first || (chosen > first + previous.rows.len() && !fits(first..chosen + 1));
    let mut start = if is_jump { chosen } else { first };
    let mut end = chosen + 1;
    while start < chosen && !fits(start..end) {
        start += 1;
    }
    while end < rows.len() && fits(start..end + 1) {
        end += 1;
    }
    while start > 0 && fits(start - 1..rows.len()) {
        start -= 1;
    }
    start..end
}

/// Returns the sign between two choices. Spaces alone would not keep whole phrases apart.
fn separator(choices: &[RowChoice]) -> &'static str {
    let has_phrases = choices
        .iter()
        .any(|choice| choice.label.contains(',') || choice.label.matches(' ').count() > 1);
    if has_phrases { "·" } else { "" }
}

fn choices_width(choices: &[RowChoice]) -> usize {
    let labels: usize = choices.iter().map(|choice| choice.label.width() + 2).sum();
    labels + separator(choices).width() * choices.len().saturating_sub(1)
}

/// Divides the choices into at least one line of `width` columns.
fn wrap_choices(choices: &[RowChoice], width: u16) -> Vec<Range<usize>> {
    let mut lines = Vec::new();
    let mut start = 0;
    for index in 1..choices.len().min(MAX_CHOICES) {
        if choices_width(&choices[start..=index]) > width.into() {
            lines.push(start..index);
            start = index;
        }
    }
    lines.push(start..choices.len());
    lines
}

/// Returns as many choices around the current one as fit into `width` columns.
fn choices_around_current(choices: &[RowChoice], width: u16) -> Range<usize> {
    let fits = |range: Range<usize>| {
        // An ellipsis stands for the values that are left out on either side.
        let ellipses = usize::from(range.start > 0) + 2 * usize::from(range.end < choices.len());
        range.len() <= MAX_CHOICES && choices_width(&choices[range]) + ellipses <= width.into()
    };
    let mut start = choices
        .iter()
        .position(|choice| choice.change.is_none())
        .unwrap_or(0);
    let mut end = choices.len().min(start + 1);
    for _ in 0..MAX_CHOICES {
        if end < choices.len() && fits(start..end + 1) {
            end += 1;
        }
        if start > 0 && fits(start - 1..end) {
            start -= 1;
        }
    }
    start..end
}

impl StatefulWidget for SettingsPanel<'_> {
    type State = SettingsLayout;

    fn render(self, area: Rect, buffer: &mut Buffer, layout: &mut SettingsLayout) {
        let rows = SettingRow::all(self.snapshot);
        let meaning_rows =
            meaning_height(area.width) + row_if(area.height >= MIN_HEIGHT_FOR_MORE_MEANING);
        let [rule, table, key, meaning] = Layout::vertical([
            Length(1),
            Fill(1),
            Length(1),
            Length(meaning_rows.min(area.height / 3)),
        ])
        .areas(area);
        let more = self.render_table(&rows, table, buffer, layout);
        titled_rule("Settings", &more, area.width, self.styles).render(rule, buffer);
        if let Some(row) = rows.get(self.ui.settings.index_in(&rows)) {
            self.render_preset_syntax(*row, key, buffer);
            self.render_meaning(*row, meaning, buffer);
        }
    }
}

/// Returns the rows for the sentences that explain the chosen setting.
fn meaning_height(width: u16) -> u16 {
    match width {
        0..56 => 4,
        56..70 => 3,
        70.. => 2,
    }
}

fn row_name(row: SettingRow) -> String {
    let name = capitalize(row.name());
    match row {
        SettingRow::Run(Setting {
            parent: Some(parent),
            ..
        }) if parent.heading() == row.heading() => format!("  {}", row.name()),
        SettingRow::Run(Setting {
            symbol: Some(symbol),
            ..
        }) => format!("{name} ({symbol})"),
        SettingRow::Run(_) | SettingRow::Target | SettingRow::Theme => name,
    }
}
