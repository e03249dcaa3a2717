//! The Operations tab: a table, and below it the chosen operation in sentences. A wide screen has a
//! time axis beside the table, which covers the intervals of the visible rows.
//!
//! ```text
//! 0.00s                  2.40s
//!        ×          ×     faults
//! ├────┤
//!    ┣━━━━━━━━━┫          heavy: an anomaly
//!          ├───────────►  no end
//! ```

use laggard_lab::Snapshot;
use laggard_sim::SimTime;
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::{Line, Span},
    widgets::{
        self, Block, Borders, HighlightSpacing, Paragraph, Row, StatefulWidget, Table, Widget,
    },
};

use super::{
    browser::TableState,
    live::RunRows,
    row::{CellStyle, Interval, RowSource, TableCell, TableColumn, TableRow},
};
use crate::{
    terminal::{
        paint::{cells, wrap},
        theme::{ColourRole, Styles},
    },
    tui::{event_list::raise, list_window::ListWindow, spacing::row_if},
};

/// From this width on, a time axis is drawn beside the table.
const MIN_WIDTH_WITH_AXIS: u16 = 104;
const MIN_AXIS_WIDTH: u16 = 24;
/// The columns of the selection mark, in front of every row.
const GUTTER: u16 = 2;

pub(crate) struct OperationsTable<'a> {
    pub(crate) snapshot: &'a Snapshot,
    pub(crate) styles: Styles<'a>,
    pub(crate) state: &'a TableState,
    pub(crate) is_explaining: bool,
    pub(crate) previous: &'a ListWindow,
}

impl StatefulWidget for OperationsTable<'_> {
    type State = ListWindow;

    fn render(self, area: Rect, buffer: &mut Buffer, window: &mut ListWindow) {
        let source = RunRows::of(self.snapshot);
        let explanation = self.explanation(&source, area.width);
        let explanation_height = if self.is_explaining {
            cells(explanation.len() + 1).min(area.height.saturating_sub(3))
        } else {
            0
        };
        let summary = self.summary(&source);
        let heights = [
            Length(row_if(summary.is_some())),
            Fill(1),
            Length(explanation_height),
        ];
        let [above, table, below] = Layout::vertical(heights).areas(area);

        if let Some(summary) = summary {
            let summary = self.styles.span(summary, ColourRole::Dim);
            summary.render(above, buffer);
        }
        self.draw_table(&source, table, buffer, window);
        let block = Block::new()
            .borders(Borders::TOP)
            .border_style(self.styles.style(ColourRole::Border))
            .title_style(ratatui::style::Color::Reset)
            .title(self.styles.span("The chosen operation ", ColourRole::Title));
        Paragraph::new(explanation)
            .block(block)
            .render(below, buffer);
    }
}

impl OperationsTable<'_> {
    fn explanation(&self, source: &RunRows<'_>, width: u16) -> Vec<Line<'static>> {
        let mut lines = Vec::new();
        if self.is_explaining {
            for (sentence, role) in source.describe(self.state.selected(source)) {
                let rows = wrap(&sentence, width).into_iter();
                lines.extend(rows.map(|row| Line::from(self.styles.span(row, role))));
            }
        }
        lines
    }

    /// Says which operations the table leaves out, if any.
    fn summary(&self, source: &RunRows<'_>) -> Option<String> {
        let count = source.count();
        if self.state.is_filtered() {
            let filter = self.state.filter_text();
            let found = self.state.count(source);
            return Some(format!("/{filter}: {found} of {count} operations"));
        }
        match self.snapshot.operations.operations.forgotten() {
            0 => None,
            _ => Some("Older operations are no longer kept.".to_owned()),
        }
    }

    fn draw_table(
        &self,
        source: &RunRows<'_>,
        area: Rect,
        buffer: &mut Buffer,
        window: &mut ListWindow,
    ) {
        let count = self.state.count(source);
        if count == 0 || area.is_empty() {
            let text = match source.count() {
                0 => "Nobody has read or written yet.",
                _ => "No operation matches. Esc drops the filter.",
            };
            return self.styles.span(text, ColourRole::Dim).render(area, buffer);
        }

        let has_axis = area.width >= MIN_WIDTH_WITH_AXIS;
        let room = area.width - if has_axis { MIN_AXIS_WIDTH } else { 0 };
        let widths = column_widths(source.columns(), room.saturating_sub(GUTTER));
        let faults = source.fault_times();
        let header_height = if has_axis && area.height > 5 && !faults.is_empty() {
            2
        } else {
            1
        };
        let [header, body] = Layout::vertical([Length(header_height), Fill(1)]).areas(area);

        let selected = self.state.selected_row(source);
        window.height = usize::from(body.height);
        let shown = self.previous.scrolled_to(selected, count, window.height);
        window.top = shown.start;
        let indexes = shown.filter_map(|place| self.state.source_index(source, place));
        window.items = body.rows().zip(indexes).collect();
        let rows: Vec<TableRow> = window
            .items
            .iter()
            .map(|&(_, index)| source.row(index))
            .collect();

        let titles = source
            .columns()
            .iter()
            .map(|column| Line::from(column.title));
        let titles = Row::new(visible(titles, &widths))
            .style(self.styles.style(ColourRole::Dim))
            .height(header_height);
        let row = |row: &TableRow| {
            let lines = row.cells.iter().map(|cell| self.cell_line(cell));
            Row::new(visible(lines, &widths))
        };
        let constraints = visible(widths.iter().copied().map(Length), &widths);
        let table = Table::new(rows.iter().map(row), constraints)
            .header(titles)
            .highlight_symbol(self.styles.span("► ", ColourRole::Accent))
            .highlight_spacing(HighlightSpacing::Always);
        let selected = selected.saturating_sub(window.top);
        let mut state = widgets::TableState::new().with_selected(selected);
        StatefulWidget::render(table, area, buffer, &mut state);

        if has_axis {
            let [_, right] =
                Layout::horizontal([Length(GUTTER + total_width(&widths)), Fill(1)]).areas(header);
            let now = self.snapshot.view.position.at.0;
            let mut intervals: Vec<Interval> = rows.iter().map(|row| row.interval).collect();
            // If the newest operation is visible, the axis goes on to the present.
            if window
                .items
                .last()
                .is_some_and(|&(_, index)| index + 1 == source.count())
            {
                intervals.push(Interval {
                    from: now,
                    to: None,
                });
            }
            let axis = Axis::over(right, intervals.into_iter(), now);
            axis.draw_header(&faults, self.styles, buffer);
            for (line, row) in body.rows().zip(&rows) {
                axis.draw_interval(line.y, row, self.styles, buffer);
            }
        }
        if let Some((row, _)) = window.items.get(selected) {
            raise(*row, self.styles, buffer);
        }
    }

    fn cell_line(&self, cell: &TableCell) -> Line<'static> {
        let span = |(text, style): &(String, CellStyle)| -> Span<'static> {
            match style {
                CellStyle::Plain(role) => self.styles.span(text, *role),
                CellStyle::Value(value) => self.styles.chip(value, text),
            }
        };
        cell.iter().map(span).collect()
    }
}

/// Returns the items of the columns that have a width.
fn visible<T>(items: impl Iterator<Item = T>, widths: &[u16]) -> Vec<T> {
    let items = items.zip(widths).filter(|(_, width)| **width > 0);
    items.map(|(item, _)| item).collect()
}

/// Returns the width of the visible columns, with a space after each.
fn total_width(widths: &[u16]) -> u16 {
    widths
        .iter()
        .filter(|width| **width > 0)
        .map(|width| width + 1)
        .sum()
}

/// Divides `room` among the columns. A column that is left out gets the width 0.
fn column_widths(columns: &[TableColumn], room: u16) -> Vec<u16> {
    let mut widths: Vec<u16> = columns
        .iter()
        .map(|column| {
            if column.max_width > 0 {
                column.min_width
            } else {
                0
            }
        })
        .collect();
    while total_width(&widths) > room {
        let spare = columns
            .iter()
            .enumerate()
            .filter(|(at, column)| widths[*at] > 0 && column.drop_priority > 0);
        let Some((at, _)) = spare.max_by_key(|(_, column)| column.drop_priority) else {
            break;
        };
        widths[at] = 0;
    }

    let mut free = room.saturating_sub(total_width(&widths));
    // Each column grows by one cell in turn, so that short columns get all they need.
    loop {
        let before = free;
        for (column, width) in columns.iter().zip(&mut widths) {
            if free > 0 && *width > 0 && *width < column.max_width {
                *width += 1;
                free -= 1;
            }
        }
        if free == before || free == 0 {
            return widths;
        }
    }
}

/// A time axis, with the times at both ends.
#[derive(Debug, Clone, Copy)]
struct Axis {
    area: Rect,
    from: u64,
    to: u64,
}

impl Axis {
    /// Returns an axis that covers all intervals. Open intervals extend to `end`.
    fn over(area: Rect, intervals: impl Iterator<Item = Interval>, end: u64) -> Self {
        let mut from = u64::MAX;
        let mut to = 0;
        for interval in intervals {
            from = from.min(interval.from);
            to = to.max(interval.to.unwrap_or(end).max(interval.from));
        }
        let from = from.min(to);
        Self {
            area,
            from,
            to: to.max(from.saturating_add(1)),
        }
    }

    /// Returns the column of a time, or `None` if the time is outside the axis.
    fn column(&self, at: u64) -> Option<u16> {
        if at < self.from || at > self.to || self.area.width == 0 {
            return None;
        }
        let cells = u128::from(self.area.width - 1);
        let cell = u128::from(at - self.from) * cells / u128::from(self.to - self.from);
        Some(self.area.x + u16::try_from(cell).unwrap_or(self.area.width - 1))
    }

    /// Draws the times at both ends, and the faults below them.
    fn draw_header(&self, faults: &[u64], styles: Styles<'_>, buffer: &mut Buffer) {
        let label = |at| Line::from(styles.span(SimTime(at).to_string(), ColourRole::Dim));
        if label(self.from) != label(self.to) {
            label(self.to).right_aligned().render(self.area, buffer);
        }
        label(self.from).render(self.area, buffer);
        if self.area.height > 1 {
            for x in faults.iter().filter_map(|at| self.column(*at)) {
                buffer.set_string(x, self.area.y + 1, "×", styles.style(ColourRole::Trouble));
            }
        }
    }

    fn draw_interval(&self, y: u16, row: &TableRow, styles: Styles<'_>, buffer: &mut Buffer) {
        let ([begin, middle, end, single], role) = if row.is_anomaly {
            (["┣", "━", "┫", "┃"], ColourRole::Trouble)
        } else {
            (["├", "─", "┤", "│"], ColourRole::Dim)
        };
        let Some(first) = self.column(row.interval.from) else {
            return;
        };
        let last = row.interval.to.and_then(|to| self.column(to));
        let last = last.unwrap_or(self.area.right() - 1);
        for x in first..=last {
            let symbol = match (x == first, x == last) {
                (_, true) if row.interval.to.is_none() => "►",
                (true, true) => single,
                (true, false) => begin,
                (false, true) => end,
                (false, false) => middle,
            };
            buffer.set_string(x, y, symbol, styles.style(role));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_dropped_when_narrow_and_grow_when_wide() {
        let column = |min, max, priority| TableColumn::new("", min, max, priority);
        let columns = [
            column(8, 8, 0),
            column(6, 12, 2),
            column(4, 20, 1),
            column(10, 60, 0),
        ];
        assert_eq!(column_widths(&columns, 32), [8, 6, 4, 10]);
        assert_eq!(column_widths(&columns, 31), [8, 0, 7, 13]);
        assert_eq!(column_widths(&columns, 20), [8, 0, 0, 10]);
        assert_eq!(column_widths(&columns, 5), [8, 0, 0, 10]);
        assert_eq!(column_widths(&columns, 300), [8, 12, 20, 60]);
        for room in 0..200 {
            let widths = column_widths(&columns, room);
            let used: u16 = widths
                .iter()
                .map(|width| if *width > 0 { width + 1 } else { 0 })
                .sum();
            assert!(room < 20 || used <= room, "{widths:?} in {room}");
        }
    }

    #[test]
    fn both_ends_are_on_the_axis_and_nothing_beyond() {
        let over = |width, ends: &[(u64, Option<u64>)]| {
            let intervals = ends.iter().map(|(from, to)| Interval {
                from: *from,
                to: *to,
            });
            Axis::over(Rect::new(10, 0, width, 1), intervals, 250)
        };
        let axis = over(21, &[(100, Some(200)), (150, Some(300)), (120, None)]);
        assert_eq!(
            (axis.column(100), axis.column(200), axis.column(300)),
            (Some(10), Some(20), Some(30))
        );
        assert_eq!((axis.column(99), axis.column(301)), (None, None));
        assert_eq!(over(0, &[(1, Some(2))]).column(1), None);
        assert_eq!(over(1, &[(1, Some(2))]).column(2), Some(10));
        assert_eq!(over(9, &[(7, Some(7))]).column(7), Some(10));
        assert_eq!(
            over(9, &[(u64::MAX, None), (0, Some(u64::MAX))]).column(u64::MAX),
            Some(18)
        );
        assert_eq!(over(9, &[]).column(0), Some(10));
    }
}
