//! The list of cures: a line of figures for each, and below them the settings of the selected one.

use unicode_width::UnicodeWidthStr as _;

use crate::{
    lab::{CompareWith, Snapshot},
    scenario::units::group_digits,
    statistics::{CureRanking, FigureTable, RankedCure, own_settings},
    terminal::{
        paint::{
            ColourRole, Line, Painter, Position, Rect, RemainingArea, Span, cells, centred, wrap,
        },
        shell::set_options,
    },
    tui::ui::{FilterList, ListChoice, ListEntry},
};

/// Names are cut down to this width before the figures lose detail, and to half of it before columns are cut off.
const MIN_NAME_WIDTH: usize = 24;
/// The frame, the mark of the selection, and a blank on each side.
const MARGINS: usize = 5;
/// The name of the selected cure, its `--set`, and the settings of the real system.
const DETAIL_ROWS: u16 = 4;

/// Returns the position of the text cursor.
#[expect(clippy::too_many_lines, reason = "one table")]
pub(crate) fn draw_cures(
    paint: &mut Painter<'_>,
    area: Rect,
    (list, ranking): (&FilterList, &CureRanking),
    snapshot: &Snapshot,
) -> Option<Position> {
    let table = FigureTable::new(
        &ranking.rows(),
        usize::from(area.width).saturating_sub(MIN_NAME_WIDTH + MARGINS),
    );
    let widest = list
        .entries
        .iter()
        .map(|entry| entry.text.width())
        .max()
        .unwrap_or(0);
    let width = cells((widest + table.width() + MARGINS).max(72)).min(area.width);
    let notes = wrap(&table.notes.join(" "), width.saturating_sub(4));
    let height = cells(list.entries.len() + notes.len() + 6).saturating_add(DETAIL_ROWS);
    let area = centred(area, width, height);
    paint.clear(area);
    let title = format!(
        "Cures, over seeds 1 to {}: Enter shows one beside this run",
        group_digits(ranking.runs)
    );
    let mut rows = RemainingArea(paint.frame(area, &title));
    let names = usize::from(width)
        .saturating_sub(table.width() + MARGINS)
        .max(MIN_NAME_WIDTH / 2);
    let line = |paint: &Painter<'_>, name: &str, figures: &str, role: ColourRole| {
        let text = format!(
            " {}{}",
            paint.pad(name, names),
            figures.replace('±', paint.glyphs.plus_minus)
        );
        Line::from(vec![
            Span::raw(paint.glyphs.mark(role)),
            paint.span(text.trim_end(), role),
        ])
    };
    let (top, filter) = (rows.take_top(3), format!("/ {}", list.filter));
    paint.line(
        top,
        0,
        &line(paint, &filter, &table.heading[0], ColourRole::Dim),
    );
    paint.line(top, 1, &line(paint, "", &table.heading[1], ColourRole::Dim));
    paint.line(
        top,
        2,
        &line(paint, "as it is", &table.rows[0], ColourRole::Text),
    );
    let shown = list.filtered();
    let find = |entry: &ListEntry| {
        ranking
            .cures
            .iter()
            .position(|cure| is_entry_of(entry, cure))
    };
    if rows.0.height > DETAIL_ROWS + 4 {
        let details = rows.take_bottom(DETAIL_ROWS + 1);
        paint.rule(
            Rect {
                height: 1,
                ..details
            },
            "the chosen cure",
        );
        if let Some(index) = shown.get(list.selected).and_then(|entry| find(entry)) {
            draw_settings(paint, details, &ranking.cures[index], snapshot);
        }
    }
    let below = rows.take_bottom(cells(notes.len()).min(rows.0.height / 3));
    for (row, note) in (0..).zip(notes) {
        paint.text(
            below,
            row,
            format!(" {}", note.replace('±', paint.glyphs.plus_minus)),
            ColourRole::Dim,
        );
    }
    // The row below the selected one shows that there is more.
    let first = (list.selected + 2)
        .min(shown.len())
        .saturating_sub(usize::from(rows.0.height));
    for (row, (index, entry)) in (0..rows.0.height).zip(shown.iter().enumerate().skip(first)) {
        let role = if index == list.selected {
            ColourRole::Selected
        } else {
            ColourRole::Text
        };
        match find(entry) {
            Some(cure) => paint.line(
                rows.0,
                row,
                &line(paint, &entry.text, &table.rows[cure + 1], role),
            ),
            None => paint.text(rows.0, row, format!(" {}", entry.label), ColourRole::Title),
        }
    }
    if shown.is_empty() && !list.filter.is_empty() {
        paint.text(
            rows.0,
            0,
            "  nothing matches; Ctrl-U erases",
            ColourRole::Dim,
        );
    }
    let cursor = Position::new(
        top.x.saturating_add(2 + cells(filter.width().min(names))),
        top.y,
    );
    top.contains(cursor).then_some(cursor)
}

fn is_entry_of(entry: &ListEntry, cure: &RankedCure) -> bool {
    matches!(&entry.choice, ListChoice::Compare(CompareWith::Change(change), _) if *change == cure.change)
}

/// Draws below the first row of `area`.
fn draw_settings(paint: &mut Painter<'_>, area: Rect, cure: &RankedCure, snapshot: &Snapshot) {
    let own = own_settings(&snapshot.scenario, &cure.change).unwrap_or_default();
    let texts = [
        (cure.change.description.clone(), ColourRole::Advice),
        (own, ColourRole::Text),
        (set_options(&cure.change.set), ColourRole::Dim),
    ];
    let width = area.width.saturating_sub(2);
    let lines = texts
        .iter()
        .flat_map(|(text, role)| wrap(text, width).into_iter().map(move |line| (line, *role)));
    let mut lines: Vec<_> = lines.filter(|(line, _)| !line.is_empty()).collect();
    // The last row takes the rest, and ends in an ellipsis.
    let rest = lines.split_off(lines.len().min(usize::from(DETAIL_ROWS)));
    if let Some((last, _)) = lines.last_mut() {
        last.extend(rest.iter().flat_map(|(line, _)| [" ", line]));
    }
    for (row, (line, role)) in (1..).zip(lines) {
        paint.text(area, row, format!(" {line}"), role);
    }
}
