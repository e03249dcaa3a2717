//! A table of operations and events, and below it the chosen row in sentences. A wide screen has a
//! time axis beside the table, which covers the intervals of the visible rows.
//!
//! ```text
//! 0 s                    2.4 s
//! ├────┤
//!   ×                     a fault
//!    ┣━━━━━━━━━┫          heavy: an anomaly
//!          ├───────────►  no end
//! ```

use laggard_sim::{OperationId, SimTime};
use laggard_support::{
    text::clip,
    text_layout::{cells, wrap},
};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{Highlight, MaskedSnapshot};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect, Size,
    },
    style::{Color, Modifier},
    text::{Line, Span},
    widgets::{Block, Borders, Paragraph, Widget},
};

use super::{
    browser::TableState,
    live::RunRows,
    row::{CellStyle, Interval, RowSource, TableCell, TableColumn, TableRow},
    sentence::{SentenceStyler, is_trouble},
};
use crate::{drawn::Drawn, flow::wrap_spans, list_window::ListWindow, spacing::row_if};

/// From this width on, a time axis is drawn beside the table.
const MIN_WIDTH_WITH_AXIS: u16 = 104;
const MIN_AXIS_WIDTH: u16 = 24;
/// The columns of the selection mark, in front of every row.
const GUTTER: u16 = 2;
/// The index of the column that names the client.
const CLIENT_COLUMN: usize = 1;
/// The sentence of an event takes at most this many lines. Enter shows all of it.
const MAX_SENTENCE_LINES: usize = 3;

/// A row with the lines that it takes.
struct VisibleRow {
    /// The index in the source.
    index: usize,
    row: TableRow,
    /// The sentence of an event. It is empty for an operation.
    sentence: Vec<Line<'static>>,
}

impl VisibleRow {
    fn height(&self) -> u16 {
        cells(self.sentence.len().max(1))
    }
}

/// The table of the Events tab.
pub struct EventTable<'a> {
    /// The run whose operations and events are listed.
    pub snapshot: &'a MaskedSnapshot,
    /// The colours and glyphs to draw with.
    pub styles: Styles<'a>,
    /// The selection and the filter.
    pub state: &'a TableState,
    /// True if the selected row is explained below the table.
    pub is_explaining: bool,
    /// The visible rows of the last frame, from which scrolling continues.
    pub previous: &'a ListWindow,
}

impl EventTable<'_> {
    /// Draws the table, and fills `window` with the rows that are visible.
    pub fn draw(&self, area: Rect, buffer: &mut Buffer, window: &mut ListWindow) -> Drawn {
        let source = RunRows::of(self.snapshot, self.state);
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
        let drawn = self.draw_table(&source, table, buffer, window);
        let block = Block::new()
            .borders(Borders::TOP)
            .border_style(self.styles.style(ColourRole::Border))
            .title_style(Color::Reset)
            .title(self.styles.span("The chosen row ", ColourRole::Title));
        Paragraph::new(explanation)
            .block(block)
            .render(below, buffer);
        drawn
    }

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

    /// Says which rows the table leaves out, if any.
    fn summary(&self, source: &RunRows<'_>) -> Option<String> {
        let count = source.count();
        if self.state.is_filtered() {
            let filter = self.state.filter_text();
            let found = self.state.count(source);
            return Some(format!("/{filter}: {found} of {count} rows"));
        }
        if self.snapshot.operations.operations.forgotten() > 0 {
            return Some("Older operations and events are no longer kept.".to_owned());
        }
        self.snapshot
            .has_forgotten_events()
            .then(|| "Of the older events, only the operations are kept.".to_owned())
    }

    fn draw_table(
        &self,
        source: &RunRows<'_>,
        area: Rect,
        buffer: &mut Buffer,
        window: &mut ListWindow,
    ) -> Drawn {
        let mut drawn = Drawn::default();
        let count = self.state.count(source);
        if count == 0 || area.is_empty() {
            let text = match source.count() {
                0 => "Nothing has happened yet.",
                _ => "No row matches. Esc drops the filter.",
            };
            self.styles.span(text, ColourRole::Dim).render(area, buffer);
            return drawn;
        }

        let has_axis = area.width >= MIN_WIDTH_WITH_AXIS;
        let room = area.width - if has_axis { MIN_AXIS_WIDTH } else { 0 };
        let widths = column_widths(source.columns(), room.saturating_sub(GUTTER));
        let [header, body] = Layout::vertical([Length(1), Fill(1)]).areas(area);
        let table_width = GUTTER + total_width(&widths);
        let titles = source.columns().iter().map(|column| {
            let title = column.title.to_owned();
            vec![(title, CellStyle::Plain(ColourRole::Dim))]
        });
        self.draw_cells(&titles.collect::<Vec<_>>(), &widths, header, buffer);

        let indent = GUTTER + widths[0] + 1;
        let sentence_end = if has_axis { table_width } else { area.width };
        let room = Size::new(sentence_end.saturating_sub(indent), body.height);
        let rows = self.visible_rows(source, room, window);
        let [_, right] = Layout::horizontal([Length(table_width), Fill(1)]).areas(header);
        let axis = has_axis.then(|| self.axis(right, &rows, source));
        if let Some(axis) = axis {
            axis.draw_header(self.styles, buffer);
        }

        let selected = self.state.selected(source);
        let mut y = body.y;
        for visible in rows {
            let place = Rect::new(body.x, y, body.width, visible.height()).intersection(body);
            if place.is_empty() {
                break;
            }
            y = place.bottom();
            let event = source.event(visible.index);
            match (axis, event) {
                (Some(axis), None) => {
                    axis.draw_interval(place.y, &visible.row, self.styles, buffer);
                }
                (Some(axis), Some(event)) if is_trouble(event.category) => {
                    axis.draw_fault(place.y, event.position.time, self.styles, buffer);
                }
                _ => {}
            }
            if event.is_some() {
                self.draw_cells(&visible.row.cells[..1], &widths, place, buffer);
                let [_, text] = Layout::horizontal([Length(indent), Fill(1)]).areas(place);
                Paragraph::new(visible.sentence).render(text, buffer);
            } else {
                self.draw_cells(&visible.row.cells, &widths, place, buffer);
            }
            if selected == Some(visible.index) {
                let mark = self.styles.span("►", ColourRole::Accent);
                mark.render(place, buffer);
                raise(place, self.styles, buffer);
            }
            window.items.push((place, visible.index));
            if let Some(operation) = source.operation(visible.index) {
                let room = area
                    .width
                    .saturating_sub(table_width - 1 - widths[widths.len() - 1]);
                for (item, text) in self.items_of(operation.op, &visible.row, &widths, room) {
                    drawn.add([item], text, place);
                }
            }
        }
        drawn
    }

    /// Returns what the row of an operation tells, and by which text. At most `room` columns remain for its verdict.
    fn items_of(
        &self,
        op: OperationId,
        row: &TableRow,
        widths: &[u16],
        room: u16,
    ) -> Vec<(Highlight, String)> {
        let mut items = Vec::new();
        if widths[CLIENT_COLUMN] > 0 {
            let client = self.cell_line(&row.cells[CLIENT_COLUMN], widths[CLIENT_COLUMN]);
            items.push((Highlight::Operation(op), client.to_string()));
        }
        if let Some(verdict) = self.snapshot.highlights().verdict_on(op)
            && let Some((cell, width)) = row.cells.last().zip(widths.last())
            && self
                .cell_line(cell, room.min(*width))
                .to_string()
                .starts_with(verdict.word())
        {
            items.push((Highlight::Verdict(op), verdict.word().to_owned()));
        }
        items
    }

    /// Returns the rows from the top of the window on, which is scrolled so that the selected row
    /// fits. `room` has the width of a sentence and the height of the window.
    fn visible_rows(
        &self,
        source: &RunRows<'_>,
        room: Size,
        window: &mut ListWindow,
    ) -> Vec<VisibleRow> {
        let selected = self.state.selected_row(source);
        window.height = usize::from(room.height);
        let count = self.state.count(source);
        let shown = self.previous.scrolled_to(selected, count, window.height);
        window.top = shown.start;

        let styler = SentenceStyler::new(self.snapshot, self.styles);
        let mut rows = Vec::new();
        for index in shown.filter_map(|place| self.state.source_index(source, place)) {
            let sentence = source.event(index).map_or_else(Vec::new, |event| {
                wrap_spans(styler.words(event), room.width, MAX_SENTENCE_LINES).lines
            });
            rows.push(VisibleRow {
                index,
                row: source.row(index),
                sentence,
            });
        }

        // The window was scrolled as if each row took one line.
        while window.top < selected && !rows.is_empty() {
            let up_to_selected = rows.iter().take(selected - window.top + 1);
            if up_to_selected.map(VisibleRow::height).sum::<u16>() <= room.height {
                break;
            }
            rows.remove(0);
            window.top += 1;
        }
        rows
    }

    /// Returns the axis for `rows`. If the newest row is among them, it goes on to the present.
    fn axis(&self, area: Rect, rows: &[VisibleRow], source: &RunRows<'_>) -> Axis {
        let now = self.snapshot.clock.shown_time.as_nanos();
        let mut intervals: Vec<Interval> = rows.iter().map(|shown| shown.row.interval).collect();
        if rows
            .last()
            .is_some_and(|last| last.index + 1 == source.count())
        {
            intervals.push(Interval {
                from: now,
                to: None,
            });
        }
        Axis::over(area, intervals.into_iter(), now)
    }

    /// Draws each cell into its column, in the first line of `area`.
    fn draw_cells(&self, row: &[TableCell], widths: &[u16], area: Rect, buffer: &mut Buffer) {
        let mut x = area.x + GUTTER;
        for (cell, width) in row.iter().zip(widths).filter(|(_, width)| **width > 0) {
            let place = Rect::new(x, area.y, *width, 1).intersection(area);
            self.cell_line(cell, place.width).render(place, buffer);
            x += width + 1;
        }
    }

    /// Returns a cell as a line of at most `width` columns. Text that does not fit ends in `…`.
    fn cell_line(&self, cell: &TableCell, width: u16) -> Line<'static> {
        let mut line = Line::default();
        for (text, style) in cell {
            let mut span: Span<'static> = match style {
                CellStyle::Plain(role) => self.styles.span(text, *role),
                CellStyle::Value(value) => self.styles.chip(value, text),
            };
            let left = usize::from(width).saturating_sub(line.width());
            span.content = match style {
                CellStyle::Plain(_) => clip_at_word(&span.content, left),
                CellStyle::Value(_) => clip(&span.content, left, "…"),
            }
            .into();
            line.push_span(span);
        }
        line
    }
}

/// Shortens `text` to `width` columns. It cuts a word only if not even the first one fits.
fn clip_at_word(text: &str, width: usize) -> String {
    let clipped = clip(text, width, "…");
    match clipped.rsplit_once(' ') {
        Some((words, _)) if clipped != text => format!("{words} …"),
        _ => clipped,
    }
}

/// Highlights a row by its background. Chips keep their own background.
fn raise(row: Rect, styles: Styles<'_>, buffer: &mut Buffer) {
    let Some(background) = styles.style(ColourRole::Raised).bg else {
        return;
    };
    for position in row.positions() {
        let cell = &mut buffer[position];
        if cell.bg == Color::Reset {
            cell.set_bg(background);
            // With 16 colours, dim text has the grey of this background.
            cell.modifier.remove(Modifier::DIM);
        }
    }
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
            .filter(|(at, column)| widths[*at] > 0 && column.drop_priority.is_some());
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
        let mut earliest: Option<u64> = None;
        let mut to = 0;
        for interval in intervals {
            earliest = Some(earliest.map_or(interval.from, |from| from.min(interval.from)));
            to = to.max(interval.to.unwrap_or(end).max(interval.from));
        }
        let from = earliest.unwrap_or(0);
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

    /// Draws the times at both ends.
    fn draw_header(&self, styles: Styles<'_>, buffer: &mut Buffer) {
        let label = |at| Line::from(styles.span(SimTime(at).to_string(), ColourRole::Dim));
        if label(self.from) != label(self.to) {
            label(self.to).right_aligned().render(self.area, buffer);
        }
        label(self.from).render(self.area, buffer);
    }

    fn draw_fault(&self, y: u16, at: SimTime, styles: Styles<'_>, buffer: &mut Buffer) {
        if let Some(x) = self.column(at.as_nanos()) {
            buffer.set_string(x, y, "×", styles.style(ColourRole::Trouble));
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
        let column = |widths| TableColumn::new("", widths);
        let columns = [
            column(8..=8),
            column(6..=12).drop_priority(2),
            column(4..=20).drop_priority(1),
            column(10..=60),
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
