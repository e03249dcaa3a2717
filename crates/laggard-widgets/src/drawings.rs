//! The drawings that a script can ask for with `show`, and that the user can choose. They stand below
//! low cards, or take the place of a cluster that is too large for those. The messages and the
//! clocks of events are in the [`diagram`](crate::diagram).

mod exchange;
mod merge;
mod operations;
mod rounds;
mod vectors;

use laggard_sim::{
    data::{Value, Version},
    scenario::Drawing,
};
use laggard_support::{
    text::{clip, join},
    text_layout::cells,
};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{Highlight, MaskedSnapshot};
pub use operations::{latest_operations, operation_bars, operation_sentences};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::{Line, Span},
    widgets::{Paragraph, Widget},
};

use crate::{drawn::Drawn, metrics::over_time::TimeChart};

/// The rows of the lowest cards: their names and their values.
const MIN_CARD_ROWS: u16 = 2;
/// A larger cluster has no cards above a drawing.
const MAX_CARDS: usize = 6;
/// The rows of a table below the cards, with the blank row above it.
const TABLE_ROWS: u16 = 6;
/// A value on a chip is clipped to this width.
const MAX_VALUE_WIDTH: usize = 14;
/// The columns between two cells of a table.
const GAP: usize = 2;

/// The drawing that the script asks for.
pub struct ScriptDrawing {
    lines: Vec<Line<'static>>,
    has_cards: bool,
    /// The items that the lines tell.
    items: Vec<Highlight>,
}

impl ScriptDrawing {
    /// Returns `None` if no drawing is asked for. If the run has nothing for a drawing yet, or if it
    /// does not fit `area`, a script gets `None` too, while the user gets a sentence that says why.
    pub fn of(snapshot: &MaskedSnapshot, styles: Styles<'_>, area: Rect) -> Option<Self> {
        let mut items = Vec::new();
        let lines = match snapshot.drawing() {
            Drawing::Replicas
            | Drawing::Messages
            | Drawing::BriefMessages
            | Drawing::FullMessages
            | Drawing::LamportClocks
            | Drawing::VectorClocks => return None,
            Drawing::VersionVectors => vectors::lines(snapshot, styles),
            Drawing::Merge => merge::lines(snapshot, styles),
            Drawing::Rounds => rounds::lines(snapshot, styles, area),
            Drawing::Exchange => exchange::lines(snapshot, styles, area.width),
            Drawing::Operations => {
                let bars = operations::lines(snapshot, &latest_operations(snapshot), styles, area);
                let (lines, told) = bars.unzip();
                items = told.unwrap_or_default();
                lines
            }
            Drawing::Metrics => snapshot
                .measurements()
                .map(|it| TimeChart::of_all(snapshot, it, styles).lines(area.as_size())),
        };
        let Some(lines) = lines else {
            return Self::notice(absence_text(snapshot.drawing()), snapshot, styles, area);
        };
        let width = lines.iter().map(Line::width).max().unwrap_or(0);
        if cells(width) > area.width || cells(lines.len()) > area.height {
            return Self::notice(
                "This picture needs a larger window.",
                snapshot,
                styles,
                area,
            );
        }
        let has_cards =
            snapshot.replicas().len() <= MAX_CARDS && snapshot.drawing() != Drawing::Metrics;
        Some(Self {
            lines,
            has_cards,
            items,
        })
    }

    /// Returns the operations that have failed a stage together, or `None` if there are none or they
    /// do not fit `area`.
    pub fn of_failure(snapshot: &MaskedSnapshot, styles: Styles<'_>, area: Rect) -> Option<Self> {
        let ids = snapshot.script.stage_failure()?.operations.iter();
        let failed: Vec<_> = ids
            .filter_map(|op| snapshot.operations.operation(*op))
            .collect();
        let (lines, items) = operations::lines(snapshot, &failed, styles, area)?;
        let width = lines.iter().map(Line::width).max()?;
        (cells(width) <= area.width && cells(lines.len()) <= area.height).then_some(Self {
            lines,
            has_cards: false,
            items,
        })
    }

    fn notice(
        text: &str,
        snapshot: &MaskedSnapshot,
        styles: Styles<'_>,
        area: Rect,
    ) -> Option<Self> {
        if snapshot.session.chosen_drawing.is_none() || area.is_empty() {
            return None;
        }
        Some(Self {
            lines: vec![styles.span(text, ColourRole::Dim).into()],
            has_cards: true,
            items: Vec::new(),
        })
    }

    /// Returns the rows that the cards leave free at every step, because some step has a table.
    pub fn reserved_rows(snapshot: &MaskedSnapshot) -> u16 {
        let mut drawings = snapshot.scenario.script.iter().filter_map(|step| step.show);
        let is_table = |drawing| matches!(drawing, Drawing::VersionVectors | Drawing::Merge);
        if drawings.any(is_table) {
            TABLE_ROWS
        } else {
            0
        }
    }

    /// Draws it, and returns the part of `area` that is left for the cards. That may be empty.
    pub fn draw(self, area: Rect, buffer: &mut Buffer, drawn: &mut Drawn) -> Rect {
        let height = cells(self.lines.len());
        let width = cells(self.lines.iter().map(Line::width).max().unwrap_or(0));
        let spare = area.height - height;
        let mut cards = Rect::ZERO;
        let mut place = area;
        if self.has_cards && spare >= MIN_CARD_ROWS {
            let rows = Layout::vertical([Fill(1), Length(height.max(TABLE_ROWS - 1))]);
            [cards, place] = rows.spacing((spare - MIN_CARD_ROWS).min(1)).areas(area);
        }
        if !self.items.is_empty() {
            drawn.add(self.items, join(&self.lines, "\n"), place);
        }
        Paragraph::new(self.lines).render(place.centered(Length(width), Length(height)), buffer);
        cards
    }
}

/// Says why the run has nothing for `drawing`.
fn absence_text(drawing: Drawing) -> &'static str {
    match drawing {
        Drawing::Merge => "There is no recent merge to draw.",
        Drawing::Exchange => "No exchange will repair this key soon.",
        _ => "This picture begins with a write.",
    }
}

/// Returns a value with its version number, on the value's colour.
fn version_chip(version: &Version, styles: Styles<'_>) -> Span<'static> {
    let number = version.number;
    if version.value == Value::Tombstone {
        return styles.grey_chip(format!("tombstone v{number}"));
    }
    let value = version.value.to_string();
    let short = clip(&value, MAX_VALUE_WIDTH, "…");
    styles.chip(&value, format!("{short} v{number}"))
}

/// Returns the rows of a table, with each column as wide as its widest cell.
fn table(rows: Vec<Vec<Line<'static>>>) -> Vec<Line<'static>> {
    let columns = rows.iter().map(Vec::len).max().unwrap_or(0);
    let width_of = |column: usize| {
        let cells = rows.iter().filter_map(|row| row.get(column));
        cells.map(Line::width).max().unwrap_or(0)
    };
    let widths: Vec<usize> = (0..columns).map(width_of).collect();
    rows.into_iter()
        .map(|row| table_row(row, &widths))
        .collect()
}

fn table_row(cells: Vec<Line<'static>>, widths: &[usize]) -> Line<'static> {
    let mut line = Line::default();
    let mut padding = 0;
    for (cell, width) in cells.into_iter().zip(widths) {
        line.push_span(" ".repeat(padding));
        padding = width - cell.width() + GAP;
        line.extend(cell.spans);
    }
    line
}
