//! Draws the ribbons themselves. A column has the fill of the value that the replica held at the
//! end of the column's period.

use std::{ops::Range, sync::Arc};

use laggard_sim::{
    action::NodeStatus,
    data::{KeyState, Value, Version},
};
use laggard_support::{
    text::{clip, compact_value},
    text_layout::cells,
};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{Maskable, chart::Holding};
use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Layout, Margin, Rect},
    style::Style,
    text::Line,
    widgets::Widget,
};
use unicode_width::UnicodeWidthStr;

use super::{rows::Lane, scene::Scene};

/// Siblings beyond this number are only counted.
const MAX_SIBLINGS: usize = 3;
const MAX_VALUE_WIDTH: usize = 28;

/// A run of columns in which a ribbon shows the same value and status.
struct Stretch<'a> {
    columns: Range<u16>,
    holding: &'a Holding,
}

/// Draws a ribbon. Returns the area of the outage that stands at the playhead, if it shows one.
pub(super) fn draw(scene: Scene<'_>, lane: &Lane, buffer: &mut Buffer) -> Option<Rect> {
    let layout = scene.layout;
    let area_of = |columns: &Range<u16>| lane_area(scene, lane, columns);
    let columns = 0..layout.axis.column(scene.end.time) + 1;
    let Maskable::Shown(stretches) = stretches(scene, lane, columns.end) else {
        draw_grey(scene.styles, "?", area_of(&columns), buffer);
        return None;
    };

    let bright_end = layout.axis.column(scene.snapshot.shown_position().time) + 1;
    let mut outage = None;
    for stretch in &stretches {
        let area = area_of(&stretch.columns);
        let Some(held) = stretch.holding.shown() else {
            paint(area, "·", scene.styles.style(ColourRole::Border), buffer);
            continue;
        };
        let status = match lane.nodes.len() {
            1 => stretch.holding.status,
            _ => NodeStatus::Up,
        };
        if status == NodeStatus::Crashed && stretch.holding.has_left {
            let labels =
                [" has left", " left"].map(|text| scene.styles.span(text, ColourRole::Dim));
            draw_label(labels.map(Line::from), area, buffer);
            continue;
        }
        if status == NodeStatus::Crashed {
            draw_crash(scene.styles, area, buffer);
            if stretch.columns.contains(&(bright_end - 1)) {
                outage = Some(area);
            }
            continue;
        }
        if held.versions().is_empty() {
            draw_absence(scene, lane, area, buffer);
            continue;
        }
        draw_values(scene, held, status, area, buffer);
        if stretch.columns.end > bright_end {
            let faded = stretch.columns.start.max(bright_end)..stretch.columns.end;
            fade(scene.styles, held, area_of(&faded), buffer);
        }
    }

    if let Some(last) = stretches.last()
        && !scene.snapshot.has_fast_workload()
    {
        let free = area_of(&(columns.end..layout.axis.width()));
        draw_label_behind(scene, last, free, buffer);
        if let [node] = lane.nodes[..]
            && !lane.is_cache()
            && !scene.snapshot.shows_future()
            && scene.snapshot.hides_uncommitted(node)
        {
            mark_uncommitted(area_of(&last.columns), buffer);
        }
    }
    outage
}

/// Writes "uncommitted" at the end of a stretch, if its label leaves room there.
fn mark_uncommitted(area: Rect, buffer: &mut Buffer) {
    let label = Line::from(" uncommitted ");
    let [_, end] = Layout::horizontal([
        Constraint::Fill(1),
        Constraint::Length(cells(label.width())),
    ])
    .areas(label_row(area));
    if end
        .positions()
        .all(|at| matches!(buffer[at].symbol(), " " | "░"))
    {
        draw_label([label], end, buffer);
    }
}

/// Returns the part of a lane that lies in `columns` of the time axis.
fn lane_area(scene: Scene<'_>, lane: &Lane, columns: &Range<u16>) -> Rect {
    Rect {
        x: scene.layout.area.x + columns.start,
        y: lane.rows.start,
        width: columns.end - columns.start,
        height: lane.rows.end - lane.rows.start,
    }
}

/// Divides the first `width` columns into stretches. A group of replicas shows the oldest value
/// among them, so it is hidden if one of them is.
fn stretches<'a>(scene: Scene<'a>, lane: &Lane, width: u16) -> Maskable<Vec<Stretch<'a>>> {
    let mut shown: Vec<Option<&Holding>> = vec![None; usize::from(width)];
    let added = scene.snapshot.scenario.replicas.len()..scene.snapshot.replicas().len();
    for node in &lane.nodes {
        let all = scene.chart.holdings_of(*node);
        if all.iter().any(|it| it.held == Some(Maskable::Hidden)) {
            return Maskable::Hidden;
        }
        let holdings = &all[..all.partition_point(|holding| scene.has_happened(holding.from))];
        for (column, oldest) in (0..).zip(&mut shown) {
            let end = scene.layout.axis.period(column).end;
            let has_begun = |holding: &Holding| holding.from.time < end;
            let index = holdings.partition_point(has_begun).saturating_sub(1);
            let Some(holding) = holdings.get(index) else {
                break;
            };
            let has_joined = !added.contains(&node.index()) || has_begun(holding);
            if has_joined
                && oldest.is_none_or(|other| newest_number(holding) < newest_number(other))
            {
                *oldest = Some(holding);
            }
        }
    }

    let mut stretches: Vec<Stretch<'_>> = Vec::new();
    for (column, holding) in (0..).zip(shown) {
        let Some(holding) = holding else {
            continue;
        };
        match stretches.last_mut() {
            Some(last) if look_alike(last.holding, holding, lane) => {
                last.columns.end = column + 1;
            }
            _ => stretches.push(Stretch {
                columns: column..column + 1,
                holding,
            }),
        }
    }
    Maskable::Shown(stretches)
}

/// Returns true if two holdings are drawn in the same way. The ribbon of a group does not show the
/// status of its replicas.
fn look_alike(one: &Holding, other: &Holding, lane: &Lane) -> bool {
    let is_group = lane.nodes.len() > 1;
    let has_same_status = one.status == other.status && one.has_left == other.has_left;
    one.held == other.held && (has_same_status || is_group)
}

fn newest_number(holding: &Holding) -> Option<u32> {
    let versions = holding.shown()?.versions();
    versions.iter().map(|version| version.number).max()
}

fn paint(area: Rect, symbol: &str, style: Style, buffer: &mut Buffer) {
    for position in area.positions() {
        buffer[position].set_style(style).set_symbol(symbol);
    }
}

/// Returns the row of a ribbon that has its label.
fn label_row(area: Rect) -> Rect {
    Rect {
        y: area.y + area.height.saturating_sub(1) / 2,
        height: 1,
        ..area
    }
}

/// Draws the first of `labels` that fits. Returns false if none does.
fn draw_label<'a>(
    labels: impl IntoIterator<Item = Line<'a>>,
    area: Rect,
    buffer: &mut Buffer,
) -> bool {
    let row = label_row(area);
    let Some(label) = labels
        .into_iter()
        .find(|label| cells(label.width()) <= row.width)
    else {
        return false;
    };
    let width = cells(label.width());
    label.render(Rect { width, ..row }, buffer);
    true
}

fn draw_grey(styles: Styles<'_>, text: &str, area: Rect, buffer: &mut Buffer) {
    let chip = styles.grey_chip(text);
    let symbol = if styles.has_fills() { " " } else { "░" };
    paint(area, symbol, chip.style, buffer);
    draw_label([Line::from(chip)], area, buffer);
}

fn draw_absence(scene: Scene<'_>, lane: &Lane, area: Rect, buffer: &mut Buffer) {
    if lane.is_cache() {
        return draw_grey(scene.styles, "empty", area, buffer);
    }
    let mut nodes = lane.nodes.iter();
    if nodes.any(|node| scene.snapshot.is_owner(*node)) {
        return draw_grey(scene.styles, "nothing", area, buffer);
    }
    let border = scene.styles.style(ColourRole::Border);
    paint(label_row(area), "╌", border, buffer);
    let label = scene.styles.span(" no copy ", ColourRole::Dim);
    draw_label([Line::from(label)], area, buffer);
}

fn draw_crash(styles: Styles<'_>, area: Rect, buffer: &mut Buffer) {
    paint(
        label_row(area),
        "╌",
        styles.style(ColourRole::Trouble),
        buffer,
    );
    let labels = ["× down ", "×"].map(|text| Line::from(styles.span(text, ColourRole::Trouble)));
    draw_label(labels, area, buffer);
}

fn draw_values(
    scene: Scene<'_>,
    held: &KeyState,
    status: NodeStatus,
    area: Rect,
    buffer: &mut Buffer,
) {
    let styles = scene.styles;
    let versions = held.versions();
    if versions.len() > 1 && versions.len() <= usize::from(area.height) {
        let bands = Layout::vertical(versions.iter().map(|_| Constraint::Fill(1))).split(area);
        for (version, band) in versions.iter().zip(bands.iter()) {
            let sibling = KeyState::One(Arc::clone(version));
            draw_values(scene, &sibling, status, *band, buffer);
        }
        return;
    }

    let value = versions[0].value.to_string();
    let fill = fill_of(scene, &versions[0]);
    let has_stripes = versions.len() > 1 && styles.has_fills();
    if !styles.is_filled(&value) {
        paint(area, "░", fill, buffer);
    } else if has_stripes {
        draw_sibling_stripes(styles, held, area, buffer);
    } else if status == NodeStatus::Frozen {
        paint(area, "╌", fill, buffer);
    } else {
        paint(area, " ", fill, buffer);
    }

    let mut is_labelled = false;
    if area.width >= 4 {
        let labels = LABEL_FORMS.map(|form| label(scene, held, form));
        // The stripes show on both sides of their label.
        let margin = Margin::new(if has_stripes { 2 } else { 0 }, 0);
        is_labelled = draw_label(labels, area.inner(margin), buffer);
    }
    // A thin line separates neighbouring values that have the same colour, or none.
    let first = Rect { width: 1, ..area };
    let continues = area.x > 0 && Some(buffer[(area.x - 1, area.y)].bg) == fill.bg;
    if (continues && !has_stripes && area.width > 1) || (!is_labelled && !styles.has_fills()) {
        paint(first, "▏", fill, buffer);
    }
}

fn fill_of(scene: Scene<'_>, version: &Version) -> Style {
    let value = version.value.to_string();
    if scene.snapshot.has_had_workload() && !version.value.is_tombstone() {
        scene.styles.past_fill(&value, version.number)
    } else {
        scene.styles.fill(&value)
    }
}

/// Fills `area` with a horizontal stripe for each sibling, using half rows.
fn draw_sibling_stripes(styles: Styles<'_>, held: &KeyState, area: Rect, buffer: &mut Buffer) {
    let versions = held.versions();
    let stripes = versions.len().min(MAX_SIBLINGS);
    let halves = 2 * usize::from(area.height);
    let colour = |half: usize| {
        let version = &versions[half * stripes.min(halves) / halves];
        let fill = styles.fill(&version.value.to_string());
        fill.bg.unwrap_or_default()
    };
    for (index, row) in area.rows().enumerate() {
        let style = Style::new().fg(colour(2 * index)).bg(colour(2 * index + 1));
        paint(row, "▀", style, buffer);
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum LabelForm {
    /// Only the value: `green`.
    Value,
    /// The value and its version: `green v2`.
    Full,
    /// Only the version: `v2`.
    Short,
}

/// The forms of a label, the longest first.
const LABEL_FORMS: [LabelForm; 3] = [LabelForm::Full, LabelForm::Value, LabelForm::Short];

/// Returns the label of a stretch. Siblings share one, because chips side by side would look as if
/// one value had followed the other.
fn label(scene: Scene<'_>, held: &KeyState, form: LabelForm) -> Line<'static> {
    let versions = held.versions();
    if let [version] = versions {
        let chip = scene
            .styles
            .chip(&version.value.to_string(), label_text(version, held, form));
        return chip.patch_style(fill_of(scene, version)).into();
    }
    // A short label covers less of the stripes.
    let form = if form == LabelForm::Full {
        LabelForm::Value
    } else {
        form
    };
    let shown = versions.iter().take(MAX_SIBLINGS);
    let mut texts: Vec<_> = shown
        .map(|version| label_text(version, held, form))
        .collect();
    if versions.len() > MAX_SIBLINGS {
        texts.push(format!("{} more", versions.len() - MAX_SIBLINGS));
    }
    scene.styles.grey_chip(texts.join(" + ")).into()
}

/// Returns the text on a ribbon. A counter or a set combines many writes, so it has no version
/// number.
fn label_text(version: &Version, held: &KeyState, form: LabelForm) -> String {
    let value = match version.value {
        Value::Tombstone if held.as_crdt().is_some() => "nothing".to_owned(),
        Value::Tombstone if version.is_expired() => "expired".to_owned(),
        Value::Tombstone => "deleted".to_owned(),
        _ => compact_value(&version.value.to_string()).to_string(),
    };
    match (form, held.as_crdt()) {
        (LabelForm::Value, _) => clip(&value, MAX_VALUE_WIDTH, "…"),
        (LabelForm::Full, None) => {
            format!("{} v{}", clip(&value, MAX_VALUE_WIDTH, "…"), version.number)
        }
        (LabelForm::Short, None) => format!("v{}", version.number),
        (LabelForm::Full, Some(_)) => clip(&value, 2 * MAX_VALUE_WIDTH, "…"),
        (LabelForm::Short, Some(_)) => clip(&value, MAX_VALUE_WIDTH / 3, "…"),
    }
}

/// Writes the present value to the right of the ribbon if the value's stretch is still too short to
/// hold a label.
fn draw_label_behind(scene: Scene<'_>, last: &Stretch<'_>, free: Rect, buffer: &mut Buffer) {
    let Some(held) = last.holding.shown() else {
        return;
    };
    let [version] = held.versions() else {
        return;
    };
    let value = label_text(version, held, LabelForm::Value);
    let has_label = cells(value.width() + 2).max(4) <= last.columns.end - last.columns.start;
    if has_label || last.holding.status == NodeStatus::Crashed {
        return;
    }
    let texts = LABEL_FORMS.map(|form| label_text(version, held, form));
    let labels =
        texts.map(|text| Line::from(scene.styles.span(format!(" {text}"), ColourRole::Text)));
    draw_label(labels, free, buffer);
}

fn fade(styles: Styles<'_>, held: &KeyState, area: Rect, buffer: &mut Buffer) {
    let value = held.versions()[0].value.to_string();
    let style = Style::reset().patch(styles.faded_chip(&value, "").style);
    for position in area.positions() {
        let cell = &mut buffer[position];
        cell.set_style(style);
        match cell.symbol() {
            "▀" => {
                cell.set_symbol(" ");
            }
            " " | "░" if !styles.has_fills() => {
                cell.set_symbol("·");
            }
            _ => {}
        }
    }
}
