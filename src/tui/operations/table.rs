//! Draws rows of cells in columns. A wide screen has a time axis beside them, with intervals as bars and faults as marks. The
//! axis covers the intervals of the visible rows.
//!
//! ```text
//! 0.00s                  2.40s
//!        ▒          ✖
//! ├────┤
//!    ╠═════════╣          heavy: part of a violation
//!          ├───────────▸  no end
//! ```

use crate::terminal::paint::{ColourRole, Line, Painter, Position, Rect, Span, bold};

use super::{
    browser::TableState,
    row::{CellStyle, Interval, RowMark, RowSource, TableCell, TableColumn, TableRow},
};

/// From this width on there is an axis: 110 columns without a frame.
const MIN_WIDTH_WITH_AXIS: u16 = 108;
const MIN_AXIS_WIDTH: u16 = 34;
/// Columns for the selection and the mark, in front of every row.
const GUTTER: u16 = 3;

/// The rows of the last picture, with the indexes of their operations.
pub(crate) type RowAreas = Vec<(Rect, usize)>;

/// Draws the rows around the selected one, or `empty_text` if there are none.
#[expect(clippy::too_many_lines, reason = "one table")]
pub(crate) fn draw(
    paint: &mut Painter<'_>,
    area: Rect,
    source: &dyn RowSource,
    table: &mut TableState,
    empty_text: &str,
) -> RowAreas {
    if area.height == 0 || area.width == 0 {
        return Vec::new();
    }
    let with_axis = area.width >= MIN_WIDTH_WITH_AXIS;
    let columns = source.columns();
    let room = if with_axis {
        (area.width * 2 / 3).min(area.width - MIN_AXIS_WIDTH)
    } else {
        area.width
    };
    let widths = column_widths(columns, room.saturating_sub(GUTTER));
    let used = GUTTER + total_width(&widths);
    let has_faults = with_axis && area.height > 5 && !source.faults(0, u64::MAX).is_empty();
    let lead = 1 + u16::from(has_faults);
    let body = Rect {
        y: area.y + lead.min(area.height),
        height: area.height.saturating_sub(lead),
        ..area
    };
    let titles: Vec<_> = columns
        .iter()
        .map(|it| paint.bold_span(it.title, ColourRole::Dim).into())
        .collect();
    draw_cells(paint, area, &titles, &widths);
    let shown = table.window(source, usize::from(body.height));
    let selected_row = table.selected_row(source);
    let with_row = |shown| {
        let index = table.source_index(source, shown)?;
        Some((shown, index, source.row(index)))
    };
    let rows: Vec<(usize, usize, TableRow)> = shown.filter_map(with_row).collect();
    if rows.is_empty() {
        paint.text(body, 0, format!(" {empty_text}"), ColourRole::Dim);
        return Vec::new();
    }
    let right = Rect {
        x: area.x + used + 1,
        width: area.width.saturating_sub(used + 2),
        ..area
    };
    // If the newest operation is visible, the axis goes on to the present.
    let newest = rows
        .last()
        .filter(|(_, index, _)| index + 1 == source.count());
    let now = newest.map(|(_, _, row)| Interval {
        from: row.interval.from,
        to: None,
    });
    let intervals = rows.iter().map(|(_, _, row)| row.interval).chain(now);
    let axis = with_axis.then(|| Axis::over(right, intervals, source.end()));
    if let Some(axis) = &axis {
        axis.draw_times(paint, source);
    }
    let fault_columns = axis
        .filter(|_| has_faults)
        .map(|it| it.draw_faults(paint, source))
        .unwrap_or_default();
    let mut drawn = Vec::new();
    for (y, (shown, index, row)) in (body.top()..body.bottom()).zip(&rows) {
        let line = Rect {
            y,
            height: 1,
            ..area
        };
        draw_row(
            paint,
            Rect {
                width: used.min(area.width),
                ..line
            },
            row,
            &widths,
        );
        if *shown == selected_row {
            paint.text(
                line,
                0,
                paint.glyphs.mark(ColourRole::Selected),
                ColourRole::Text,
            );
            let cells = Rect {
                x: line.x + GUTTER,
                width: used.saturating_sub(GUTTER + 1),
                ..line
            };
            paint.buffer.set_style(
                cells.intersection(line),
                paint.theme.style(ColourRole::Selected),
            );
        }
        if let Some(axis) = &axis {
            for (x, role) in &fault_columns {
                paint.cell(Position::new(*x, y), paint.glyphs.dot, paint.style(*role));
            }
            let role = if *shown == selected_row {
                ColourRole::Selected
            } else {
                row.mark.role()
            };
            axis.draw_interval(paint, y, row, role);
        }
        drawn.push((line, *index));
    }
    drawn
}

/// With a blank after each column.
fn total_width(widths: &[u16]) -> u16 {
    widths
        .iter()
        .filter(|width| **width > 0)
        .map(|width| width + 1)
        .sum()
}

/// The widths of the columns in `room`. 0: the column is left out.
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

/// Draws a text in each column of the first line of `row`.
fn draw_cells(paint: &mut Painter<'_>, row: Rect, texts: &[Line<'_>], widths: &[u16]) {
    let mut x = row.x + GUTTER;
    for (text, width) in texts.iter().zip(widths).filter(|(_, width)| **width > 0) {
        paint.line(
            Rect {
                x,
                width: *width,
                height: 1,
                ..row
            }
            .intersection(row),
            0,
            text,
        );
        x += width + 1;
    }
}

fn draw_row(paint: &mut Painter<'_>, line: Rect, row: &TableRow, widths: &[u16]) {
    let mark = match row.mark {
        RowMark::Violation => paint.glyphs.check_marks.1,
        RowMark::Evidence => paint.glyphs.anomaly,
        RowMark::Stale => paint.glyphs.mark(ColourRole::Stale),
        RowMark::Failed => paint.glyphs.dot,
        RowMark::Nothing => " ",
    };
    paint.text(
        Rect {
            x: line.x + 1,
            width: 1,
            ..line
        }
        .intersection(line),
        0,
        mark,
        row.mark.role(),
    );
    let texts: Vec<_> = row
        .cells
        .iter()
        .map(|cell| cell_line(paint, cell))
        .collect();
    draw_cells(paint, line, &texts, widths);
}

fn cell_line(paint: &Painter<'_>, cell: &TableCell) -> Line<'static> {
    let span = |(text, style): &(String, CellStyle)| match style {
        CellStyle::Plain(role) => paint.span(text, *role),
        CellStyle::Value => {
            // A quoted value has the colour of the value without quotes.
            let value = text.trim_matches('"');
            Span::styled(
                format!("{} {text}", paint.shape(value)),
                paint.theme.value(value),
            )
        }
    };
    cell.iter().map(span).collect()
}

/// A time axis, with the times at both ends.
#[derive(Debug, Clone, Copy)]
struct Axis {
    area: Rect,
    from: u64,
    to: u64,
}

impl Axis {
    /// Covers all intervals. Those without an end go on to `end`, the last known time.
    fn over(area: Rect, intervals: impl Iterator<Item = Interval>, end: u64) -> Self {
        let (mut from, mut to) = (u64::MAX, 0);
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

    /// The column of a time; `None` outside the axis.
    fn column(&self, at: u64) -> Option<u16> {
        if at < self.from || at > self.to || self.area.width == 0 {
            return None;
        }
        let cells = u128::from(self.area.width - 1);
        let cell = u128::from(at - self.from) * cells / u128::from(self.to - self.from);
        Some(self.area.x + u16::try_from(cell).unwrap_or(self.area.width - 1))
    }

    /// Draws the times at both ends.
    fn draw_times(&self, paint: &mut Painter<'_>, source: &dyn RowSource) {
        let style = bold(paint.style(ColourRole::Dim));
        match (source.time_label(self.from), source.time_label(self.to)) {
            (Some(from), Some(to)) => {
                let to = if from == to { String::new() } else { to };
                paint.line_right(self.area, 0, &Line::styled(to, style));
                paint.line(self.area, 0, &Line::styled(from, style));
            }
            _ => paint.line(
                self.area,
                0,
                &Line::styled(format!("time {}", paint.glyphs.arrows[1]), style),
            ),
        }
    }

    /// Draws the faults below the times. Returns their columns.
    fn draw_faults(
        &self,
        paint: &mut Painter<'_>,
        source: &dyn RowSource,
    ) -> Vec<(u16, ColourRole)> {
        let mut columns: Vec<(u16, ColourRole)> = Vec::new();
        for fault in source.faults(self.from, self.to) {
            let Some(mut x) = self.column(fault.at) else {
                continue;
            };
            // Simultaneous faults stand side by side if there is room.
            while x + 1 < self.area.right() && columns.iter().any(|(taken, _)| *taken == x) {
                x += 1;
            }
            paint.mark_cell(Position::new(x, self.area.y + 1), fault.role);
            columns.push((x, fault.role));
        }
        columns
    }

    /// Draws an interval in a row.
    fn draw_interval(&self, paint: &mut Painter<'_>, y: u16, row: &TableRow, role: ColourRole) {
        let is_heavy = matches!(
            row.mark,
            RowMark::Stale | RowMark::Evidence | RowMark::Violation
        );
        let [begin, middle, end, single] = paint.glyphs.bars[usize::from(is_heavy)];
        let Some(first) = self.column(row.interval.from) else {
            return;
        };
        let open = row.interval.to.is_none();
        let last = row
            .interval
            .to
            .and_then(|to| self.column(to))
            .unwrap_or(self.area.right() - 1);
        for x in first..=last {
            let symbol = match (x == first, x == last) {
                (_, true) if open => paint.glyphs.arrows[1],
                (true, true) => single,
                (true, false) => begin,
                (false, true) => end,
                (false, false) => middle,
            };
            paint.cell(Position::new(x, y), symbol, paint.style(role));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn where_it_is_narrow_columns_go_and_where_it_is_wide_they_grow() {
        let column = |least, most, spare| TableColumn::new("", least, most, spare);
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
