//! Overlays, which take all keys: help, lists, prompts.

use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use crate::{
    lab::Snapshot,
    terminal::paint::{
        ColourRole, Line, Painter, Position, Rect, RemainingArea, Span, cells, centred,
    },
    tui::ui::{FilterList, ListEntry, ListKind, Overlay, Prompt, Ui},
};

use super::{cures::draw_cures, footer::status_text};

/// Labels are cut to the minimum, or to more columns if two of them would look the same.
const MIN_LABEL_WIDTH: usize = 14;
const MAX_LABEL_WIDTH: usize = 32;

/// Returns the position of the text cursor.
pub(crate) fn draw_overlay(
    paint: &mut Painter<'_>,
    area: Rect,
    ui: &Ui,
    snapshot: &Snapshot,
) -> Option<Position> {
    match &ui.overlay {
        // The question panel has its own place below the picture.
        Overlay::None | Overlay::Question => None,
        Overlay::Choice(ListKind::Cures, list)
            if let Some(ranking) = &snapshot.explanation.cures =>
        {
            draw_cures(paint, area, (list, ranking), snapshot)
        }
        Overlay::Choice(kind, list) => {
            draw_list(paint, area, list, &list_title(paint, *kind, ui, snapshot))
        }
        Overlay::Prompt(prompt) => draw_prompt(paint, area, ui, prompt),
    }
}

fn list_title(paint: &Painter<'_>, kind: ListKind, ui: &Ui, snapshot: &Snapshot) -> String {
    let (here, known) = snapshot.anomaly_counts();
    let server = paint.clip(ui.selection.replica_name(snapshot), 20);
    let client = paint.clip(snapshot.view.names.client(ui.selection.client), 20);
    let title = match kind {
        ListKind::Help => "Help: type to search, Enter runs, Esc closes",
        ListKind::SecondReplica(_) => "The link to which replica? A number or Enter",
        ListKind::Preset => "Presets: Enter opens",
        ListKind::Branch => "Branches: Enter goes over; this line stays as a branch",
        ListKind::Verdicts => &format!(
            "Verdicts, {here} of {known} anomalies so far: Enter goes there, e then explains"
        ),
        ListKind::RunUntil => "Run until …",
        ListKind::Messages => "Messages on their way: Enter picks one",
        ListKind::Promotion => "How does it become the primary?",
        ListKind::Admin => &format!("Administer {server}: Enter does it"),
        ListKind::MessageFault => "What becomes of the message?",
        ListKind::PartitionSides => "A partition: Enter moves a replica, or begins it",
        ListKind::Compare => "Side by side, on one clock: Enter chooses",
        ListKind::Cures => "Cures, no prices yet: Enter shows one beside this run",
        ListKind::Copy => "Share this run: Enter copies",
        ListKind::Palette => "Everything, by name: type, Enter",
        ListKind::Session => &format!("Session of {client}: Enter changes, Esc closes"),
    };
    title.to_owned()
}

/// A filter above, entries below. If lines are cut, the selected entry is repeated in full at the bottom.
fn draw_list(
    paint: &mut Painter<'_>,
    area: Rect,
    list: &FilterList,
    title: &str,
) -> Option<Position> {
    let shown = list.filtered();
    let label = label_width(&list.entries);
    let widest = list
        .entries
        .iter()
        .map(|entry| entry.text.width())
        .max()
        .unwrap_or(0)
        + label
        + 7;
    let width = cells(widest.max(title.width() + 6)).min(96).min(area.width);
    let is_cut = widest > usize::from(width.saturating_sub(2));
    let detail_rows = if is_cut { 2 } else { 0 };
    let height = cells(list.entries.len())
        .saturating_add(3 + detail_rows)
        .max(6);
    let area = centred(area, width, height);
    paint.clear(area);
    let inner = paint.frame(area, title);
    let filter = paint.clip(&list.filter, usize::from(inner.width).saturating_sub(4));
    let filter = Line::from(vec![
        paint.span(" / ", ColourRole::Accent),
        Span::raw(filter),
    ]);
    paint.line(inner, 0, &filter);
    let cursor = Position::new(inner.x + cells(filter.width()), inner.y);
    let mut rows = RemainingArea(inner);
    rows.take_top(1);
    if is_cut && rows.0.height > 6 {
        let selected = shown.get(list.selected).map_or("", |entry| &*entry.text);
        paint.paragraph(
            rows.take_bottom(detail_rows),
            0,
            1,
            selected,
            ColourRole::Advice,
        );
    }
    let body = rows.0;
    // The row below the selected one shows that there is more.
    let first = (list.selected + 2)
        .min(shown.len())
        .saturating_sub(usize::from(body.height));
    for (row, (index, entry)) in (0..body.height).zip(shown.iter().enumerate().skip(first)) {
        let role = if index == list.selected {
            ColourRole::Selected
        } else {
            ColourRole::Text
        };
        paint.line(body, row, &entry_line(paint, entry, label, role));
    }
    if shown.is_empty() {
        let empty = if list.filter.is_empty() {
            "  nothing here yet"
        } else {
            "  nothing matches; Ctrl-U erases"
        };
        paint.text(body, 0, empty, ColourRole::Dim);
    }
    paint.buffer.area.contains(cursor).then_some(cursor)
}

/// The columns for labels. Wide enough to tell different labels apart, within the limits.
fn label_width(entries: &[ListEntry]) -> usize {
    let widest = entries
        .iter()
        .map(|entry| entry.label.width())
        .max()
        .unwrap_or(0);
    let labels = entries.iter().filter(|entry| !entry.is_heading());
    let mut labels: Vec<&str> = labels.map(|entry| &*entry.label).collect();
    labels.sort_unstable();
    labels.dedup();
    let common = |pair: &[&str]| {
        let alike = pair[0]
            .chars()
            .zip(pair[1].chars())
            .take_while(|(a, b)| a == b);
        alike
            .map(|(char, _)| char.width().unwrap_or(0))
            .sum::<usize>()
    };
    // The first difference, and an ellipsis.
    let apart = labels
        .windows(2)
        .map(|pair| common(pair) + 2)
        .max()
        .unwrap_or(0);
    widest.min(apart.clamp(MIN_LABEL_WIDTH, MAX_LABEL_WIDTH))
}

fn entry_line(
    paint: &Painter<'_>,
    entry: &ListEntry,
    width: usize,
    role: ColourRole,
) -> Line<'static> {
    if entry.is_heading() {
        return paint.span_line(format!(" {}", entry.label), ColourRole::Title);
    }
    let label = format!(" {}  ", paint.pad(&entry.label, width));
    let mark = paint.glyphs.mark(role);
    paint.mixed_line(&[
        (mark, ColourRole::Text),
        (&label, ColourRole::Accent),
        (&entry.text, role),
    ])
}

/// The last two rows: a hint or an error, and the typed text.
fn draw_prompt(paint: &mut Painter<'_>, area: Rect, ui: &Ui, prompt: &Prompt) -> Option<Position> {
    let area = RemainingArea(area).take_bottom(2);
    paint.clear(area);
    let above = match &ui.status.line {
        Some(status) => status_text(paint, status),
        None => paint.span_line(format!("   {}", prompt.kind.usage()), ColourRole::Dim),
    };
    paint.line(area, 0, &above);
    let label = format!(" {}: ", prompt.kind.label());
    let typed: String = prompt.text.chars().take(prompt.cursor).collect();
    let room = usize::from(area.width).saturating_sub(label.len() + 1);
    // A long text scrolls with the cursor.
    let hidden = typed
        .char_indices()
        .take_while(|(at, _)| typed[*at..].width() > room)
        .count();
    let shown: String = prompt.text.chars().skip(hidden).collect();
    let before: String = typed.chars().skip(hidden).collect();
    let x = area.x + cells(label.len() + before.width());
    let row = area.height.saturating_sub(1);
    paint.line(
        area,
        row,
        &Line::from(vec![
            paint.span(label, ColourRole::Accent),
            Span::raw(shown),
        ]),
    );
    let cursor = Position::new(x, area.y + row);
    area.contains(cursor).then_some(cursor)
}
