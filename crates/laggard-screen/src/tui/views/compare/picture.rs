//! Two runs side by side on one clock: this run, and an abandoned branch of it or the same seed
//! with another setting.
//!
//! ```text
//!  read level ONE                      │    read level QUORUM
//! 1 ams       2 lon       3 nyc        │   1 ams       2 lon       3 nyc
//! ░░░ 150 ░░░ ░░░ 150 ░░░ ░░░ 100 ░░░  │   ░░░ 150 ░░░ ░░░ 150 ░░░ ░░░ 100 ░░░
//! Ben [read 100] STALE        at once  │   Ben [read 150]                  4 s
//! stale reads                       1  │   stale reads                       0
//! ```

use laggard_explain::{
    rerun::anomaly_count,
    sentences::{Failure, short_duration},
};
use laggard_preset::settings::{Setting, SettingKind, TABLE};
use laggard_run::check::{
    AnomalyKind,
    run_history::{OperationOrigin, RunOperation},
};
use laggard_sim::{SharedSort, SimDuration, SimTime, action::OperationKind};
use laggard_support::{
    text::{clip, pluralize},
    text_layout::cells,
};
use laggard_term::theme::ColourRole;
use laggard_view::{Comparison, ComparisonKind, Highlight, Snapshot};
use laggard_widgets::{cluster::ClusterPicture, drawn::Drawn, lanes::single_bar, spacing::row_if};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::Line,
    widgets::{Block, Borders, Paragraph, Row, Table, Widget},
};
use unicode_width::UnicodeWidthStr;

use crate::tui::state::Ui;

/// The runs are stacked if, side by side, their cards would be narrower than this.
const MIN_CARD_WIDTH: usize = 11;
/// A larger cluster is drawn as tiles, which fit any width.
const MAX_CARDS: usize = 6;
/// The columns between the two runs, with the line in their middle.
const GUTTER: u16 = 5;
/// The rows that a run's picture needs for clients, names and low cards. Figures are left out if
/// they would leave the picture fewer rows.
const MIN_PICTURE_HEIGHT: u16 = 7;
/// The rows of the lowest cards, which the operations leave to the picture.
const LOW_PICTURE_HEIGHT: u16 = 2;
/// From this height on, blank rows separate the title, the picture and the summary of a run.
const MIN_HEIGHT_FOR_BLANKS: u16 = 14;
const MAX_OPERATIONS: usize = 4;
/// Figures follow the operations while both take no more than this many rows.
const SUMMARY_ROWS: u16 = 3;
/// Further figures follow only if the picture has this many rows beyond its minimum.
const ROWS_FOR_NETWORK: u16 = 9;
const MAX_NAME_WIDTH: usize = 8;

/// Both runs of a comparison.
pub(crate) struct ComparisonPicture<'a> {
    ui: &'a Ui,
    sides: [Side<'a>; 2],
    notes: Vec<String>,
    /// The operations that are listed below both runs.
    listed: Vec<OperationOrigin>,
}

/// One of the two runs.
struct Side<'a> {
    snapshot: &'a Snapshot,
    title: String,
    figures: Vec<ComparedValue>,
}

#[derive(PartialEq, Eq)]
struct ComparedValue {
    name: &'static str,
    value: String,
    is_trouble: bool,
    /// True if there is nothing to report yet.
    is_blank: bool,
}

impl<'a> ComparisonPicture<'a> {
    /// Returns the line that names the run on a tab which has room for only one of the two.
    pub(crate) fn shown_run(snapshot: &Snapshot, comparison: &Comparison) -> String {
        let [this, other] = titles(snapshot, comparison);
        format!("Shown: {this}. Not shown: {other}.")
    }

    pub(crate) fn new(ui: &'a Ui, snapshot: &'a Snapshot, comparison: &'a Comparison) -> Self {
        let [title, other_title] = titles(snapshot, comparison);
        let [figures, other_figures] = key_figures(snapshot, &comparison.other);
        let sides = [
            Side {
                snapshot,
                title,
                figures,
            },
            Side {
                snapshot: &comparison.other,
                title: other_title,
                figures: other_figures,
            },
        ];
        Self {
            ui,
            sides,
            notes: notes(comparison),
            listed: listed_operations(snapshot, &comparison.other),
        }
    }

    /// Draws the last of the listed operations, each with its client, its verdict and its duration.
    fn render_operations(&self, snapshot: &Snapshot, area: Rect, buffer: &mut Buffer) -> Drawn {
        let styles = self.ui.styles();
        let mut drawn = Drawn::default();
        let origins = &self.listed[self.listed.len() - usize::from(area.height)..];
        let shown: Vec<_> = origins
            .iter()
            .filter_map(|origin| snapshot.operations.find_by_origin(*origin))
            .collect();
        for (operation, row) in shown.iter().zip(area.rows()) {
            let name = clip(&snapshot.client_name(operation.client), MAX_NAME_WIDTH, "…");
            let mut line = Line::from(styles.span(format!("{name} "), ColourRole::Title));
            let width = usize::from(row.width).saturating_sub(line.width());
            line.extend(single_bar(snapshot, operation, &shown, width, styles));
            let duration = match operation
                .returned
                .map(|end| end.time().since(operation.invoked.time()))
            {
                None => "waits".to_owned(),
                Some(SimDuration::ZERO) => "at once".to_owned(),
                Some(duration) => format!("took {}", short_duration(duration)),
            };
            if line.width() + duration.width() < row.width.into() {
                Line::from(duration).right_aligned().render(row, buffer);
            }
            if line.width() <= row.width.into() {
                let items = [Highlight::Operation, Highlight::Verdict];
                drawn.add(items.map(|item| item(operation.op)), &line, row);
            }
            line.render(row, buffer);
        }
        drawn
    }

    /// Returns the areas of a run's title, picture, operations and figures.
    fn divide_side(&self, side: &Side<'_>, area: Rect) -> [Rect; 4] {
        let blank = row_if(area.height >= MIN_HEIGHT_FOR_BLANKS);
        let below_full_picture = area
            .height
            .saturating_sub(1 + 2 * blank + MIN_PICTURE_HEIGHT);
        let below_low_picture = area
            .height
            .saturating_sub(1 + 2 * blank + LOW_PICTURE_HEIGHT);
        let operation_rows = cells(self.listed.len()).min(below_low_picture);
        let spare_rows = below_full_picture.saturating_sub(operation_rows + ROWS_FOR_NETWORK);
        let figure_rows = cells(side.figures.len())
            .min(
                SUMMARY_ROWS
                    .saturating_sub(operation_rows)
                    .max(1)
                    .max(spare_rows),
            )
            .min(below_full_picture.saturating_sub(operation_rows));
        let [title, picture, summary] =
            Layout::vertical([Length(1), Fill(1), Length(operation_rows + figure_rows)])
                .spacing(blank)
                .areas(area);
        let [operations, figures] =
            Layout::vertical([Length(operation_rows), Fill(1)]).areas(summary);
        [title, picture, operations, figures]
    }

    fn render_side(
        &self,
        side: &Side<'_>,
        area: Rect,
        buffer: &mut Buffer,
        cards: &mut Vec<Rect>,
    ) -> Drawn {
        let styles = self.ui.styles();
        let [title, picture, operations, figures] = self.divide_side(side, area);
        let mut drawn = self.render_operations(side.snapshot, operations, buffer);

        let text = clip(&side.title, usize::from(area.width.saturating_sub(2)), "…");
        let label = styles.span(format!(" {text} "), ColourRole::Title);
        label
            .patch_style(styles.style(ColourRole::Raised))
            .render(title, buffer);
        let mut cluster = ClusterPicture::new(side.snapshot, styles);
        let selected = self
            .ui
            .selection
            .replica_in(side.snapshot, self.sides[0].snapshot);
        if !self.ui.is_export
            && let Some(selected) = selected
        {
            cluster = cluster.selected(selected);
        }
        drawn.merge(cluster.draw(picture, buffer, cards).drawn);

        self.render_figures(side, figures, buffer);
        drawn
    }

    fn render_figures(&self, side: &Side<'_>, area: Rect, buffer: &mut Buffer) {
        let styles = self.ui.styles();
        let rows = side.figures.iter().map(|figure| {
            let role = if figure.is_trouble {
                ColourRole::Trouble
            } else {
                ColourRole::Title
            };
            let value = Line::from(styles.span(figure.value.clone(), role)).right_aligned();
            Row::new([Line::from(styles.span(figure.name, ColourRole::Dim)), value])
        });
        let value_width = side
            .figures
            .iter()
            .map(|figure| figure.value.width())
            .max()
            .unwrap_or(0);
        Widget::render(
            Table::new(rows, [Fill(1), Length(cells(value_width))]),
            area,
            buffer,
        );
    }

    /// Draws both runs, and stores the areas of this run's cards in `cards`. Returns what it has drawn
    /// of this run.
    pub(crate) fn draw(&self, area: Rect, buffer: &mut Buffer, cards: &mut Vec<Rect>) -> Drawn {
        let styles = self.ui.styles();
        let note_rows = cells(self.notes.len()).min(area.height / 6);
        let [area, notes] = Layout::vertical([Fill(1), Length(note_rows)]).areas(area);
        let note = |text: &String| {
            Line::from(styles.span(clip(text, area.width.into(), "…"), ColourRole::Dim))
        };
        Paragraph::new(self.notes.iter().map(note).collect::<Vec<_>>()).render(notes, buffer);

        let half = area.width.saturating_sub(GUTTER) / 2;
        let replicas = self
            .sides
            .iter()
            .map(|side| side.snapshot.view.replicas.len())
            .max()
            .unwrap_or(1);
        let needed = replicas.min(MAX_CARDS) * (MIN_CARD_WIDTH + 1) - 1;
        // Both runs get the same size, and so the same arrangement.
        let areas = if usize::from(half) >= needed {
            let [left, gutter, right] =
                Layout::horizontal([Length(half), Fill(1), Length(half)]).areas(area);
            let [_, line] = Layout::horizontal([Length(GUTTER / 2), Fill(1)]).areas(gutter);
            Block::new()
                .borders(Borders::LEFT)
                .border_style(styles.style(ColourRole::Border))
                .render(line, buffer);
            [left, right]
        } else {
            let half = area.height.saturating_sub(1) / 2;
            let [top, _, bottom] =
                Layout::vertical([Length(half), Fill(1), Length(half)]).areas(area);
            [top, bottom]
        };
        self.render_side(&self.sides[1], areas[1], buffer, &mut Vec::new());
        self.render_side(&self.sides[0], areas[0], buffer, cards)
    }
}

/// Returns the origins of the operations of this run's latest anomaly, and of the latest others. A
/// lesson's own comparison lists none, because its sentences speak of the figures. Nor are any
/// listed once either run has dropped old operations from its history.
fn listed_operations(this: &Snapshot, other: &Snapshot) -> Vec<OperationOrigin> {
    let is_scripted = this
        .script
        .focus
        .as_ref()
        .is_some_and(|focus| focus.comparison.is_some());
    if is_scripted
        || [this, other]
            .iter()
            .any(|run| run.operations.operations.forgotten() > 0)
    {
        return Vec::new();
    }
    let involved = this
        .latest_commanded_incident()
        .map_or_else(Vec::new, |incident| incident.operations);
    let newest_first = this.operations.operations.iter().rev();
    let mut listed: Vec<&RunOperation> = newest_first
        .filter(|operation| !operation.by_workload)
        .collect();
    listed.shared_sort_by_key(|operation| !involved.contains(&operation.op));
    listed.truncate(MAX_OPERATIONS);
    listed.shared_sort_by_key(|operation| operation.op);
    listed.iter().map(|operation| operation.origin).collect()
}

/// Returns the titles of this run and of the other one.
fn titles(snapshot: &Snapshot, comparison: &Comparison) -> [String; 2] {
    let other = match &comparison.kind {
        ComparisonKind::Branch { fork_point, .. } => {
            let forked = short_duration(fork_point.time.since(SimTime::ZERO));
            format!("the branch from {forked}")
        }
        ComparisonKind::Changed { change, .. } => {
            if let Some(this_title) = compared_setting(change, snapshot, &comparison.other) {
                return [this_title, change.clone()];
            }
            format!("with {change}")
        }
    };
    ["this run".into(), other]
}

/// If `change` names one setting of the other run, returns that setting with its value in this run.
fn compared_setting(change: &str, this: &Snapshot, other: &Snapshot) -> Option<String> {
    let describe = |setting: &'static Setting, snapshot: &Snapshot| {
        let current = setting.current(snapshot.setting_context()).ok()?;
        Some(setting.describe(&current))
    };
    let mut live = TABLE
        .iter()
        .filter(|setting| setting.kind == SettingKind::Live);
    let setting = live.find(|setting| describe(setting, other).as_deref() == Some(change))?;
    describe(setting, this)
}

/// Returns the figures of both runs, beginning with the figures in which the runs differ. A figure
/// that is zero in both runs is left out, except for stale reads.
fn key_figures(this: &Snapshot, other: &Snapshot) -> [Vec<ComparedValue>; 2] {
    const MAX_FIGURES: usize = 3;
    // The number of lost writes could be the answer.
    if this.script.has_question() {
        return [Vec::new(), Vec::new()];
    }
    let mut pairs: Vec<(ComparedValue, ComparedValue)> =
        figures(this).into_iter().zip(figures(other)).collect();
    pairs.retain(|(here, there)| !here.is_blank || !there.is_blank);
    pairs.shared_sort_by_key(|(here, there)| here == there);
    pairs.truncate(MAX_FIGURES);
    let (here, there) = pairs.into_iter().unzip();
    [here, there]
}

fn figures(snapshot: &Snapshot) -> [ComparedValue; 6] {
    let trouble = |name, kind| {
        let count = anomaly_count(snapshot.run(), kind);
        ComparedValue {
            name,
            value: count.to_string(),
            is_trouble: count > 0,
            is_blank: count == 0 && kind != AnomalyKind::StaleRead,
        }
    };
    let plain = |name, value: Option<String>, blank: &str| ComparedValue {
        name,
        is_trouble: false,
        is_blank: value.is_none(),
        value: value.unwrap_or_else(|| blank.to_owned()),
    };
    let duration = |name, kind| plain(name, slowest(snapshot, kind), "none yet");
    let sent = snapshot.findings.tally.sent;
    [
        trouble("stale reads", AnomalyKind::StaleRead),
        trouble("lost writes", AnomalyKind::LostWrite),
        trouble("failed requests", AnomalyKind::Unavailable),
        duration("slowest read", OperationKind::Read),
        duration("slowest write", OperationKind::Write),
        plain("messages", (sent > 0).then(|| sent.to_string()), "0"),
    ]
}

/// Returns the longest time that an operation of this kind took, and says so if that operation
/// failed. Returns "still waits" if a pending operation has already waited longer.
fn slowest(snapshot: &Snapshot, kind: OperationKind) -> Option<String> {
    let now = snapshot.view.position.time;
    let mut slowest_ended: Option<(SimDuration, Option<Failure>)> = None;
    let mut longest_wait = None;
    for operation in snapshot.operations.operations.iter() {
        if operation.act.kind() != kind {
            continue;
        }
        let began = operation.invoked.time();
        let failure = operation.answer.as_ref().and_then(Failure::of);
        match operation.returned {
            Some(returned) => {
                let duration = returned.time().since(began);
                if slowest_ended.is_none_or(|(slowest, _)| duration > slowest) {
                    slowest_ended = Some((duration, failure));
                }
            }
            None => longest_wait = longest_wait.max(Some(now.since(began))),
        }
    }
    Some(match slowest_ended {
        _ if longest_wait.is_some()
            && longest_wait >= slowest_ended.map(|(duration, _)| duration) =>
        {
            "still waits".into()
        }
        Some((duration, None)) => short_duration(duration),
        Some((duration, Some(failure))) => {
            format!("{} after {}", failure.word(), short_duration(duration))
        }
        None => return None,
    })
}

/// Returns what the user must know to read the other run correctly.
fn notes(comparison: &Comparison) -> Vec<String> {
    let mut notes = Vec::new();
    match &comparison.kind {
        ComparisonKind::Branch { branch_end, .. } => {
            if comparison.other.view.position.time > branch_end.time {
                let end = short_duration(branch_end.time.since(SimTime::ZERO));
                notes.push(format!(
                    "The branch ended at {end} and continues without commands."
                ));
            }
        }
        ComparisonKind::Changed { refused, .. } => {
            if comparison.waiting > 0 {
                let commands = pluralize(comparison.waiting as u64, "command");
                notes.push(format!(
                    "The other run takes longer, and has {commands} still to come."
                ));
            }
            match refused.as_slice() {
                [] => {}
                [only] => notes.push(format!("The other run refused {only}")),
                [.., last] => notes.push(format!(
                    "The other run refused {} commands, last {last}",
                    refused.len()
                )),
            }
        }
    }
    notes
}
