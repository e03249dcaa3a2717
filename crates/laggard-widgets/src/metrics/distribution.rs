//! The curve of the share of the completed writes that took at most a given time.

use laggard_sim::{SimDuration, percentile};
use laggard_support::text_layout::cells;
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::Line,
    widgets::Widget,
};

use crate::scale::{MILLISECOND, tick_label, tick_step};

/// The columns of `100 % `.
const SHARE_WIDTH: u16 = 6;
/// The columns right of the axis, for the second half of its last label.
const RIGHT_MARGIN: u16 = 3;
/// The rows of the two titles, the time axis and its labels.
const FRAME_ROWS: u16 = 4;
const MAX_LEVELS: u16 = 20;
/// The minimum number of columns between two ticks.
const TICK_DISTANCE: u16 = 8;
const MEDIAN: &str = "median";

pub(super) struct ConsistencyChart<'a> {
    /// The times to consistency, sorted.
    pub(super) times: &'a [SimDuration],
    pub(super) styles: Styles<'a>,
}

/// The place of the curve. Its first column is the axis of shares, and its last row the time axis.
#[derive(Clone, Copy)]
struct Plot {
    area: Rect,
    /// The time between two ticks, in nanoseconds.
    step: u64,
    /// The columns between two ticks.
    tick_columns: u16,
    ticks: u16,
}

impl Plot {
    /// Returns a plot whose last tick lies beyond `longest`, or `None` if `area` is too narrow.
    fn new(area: Rect, longest: SimDuration) -> Option<Self> {
        let columns = area.width.checked_sub(1)?;
        let max_ticks = columns / TICK_DISTANCE;
        if max_ticks == 0 {
            return None;
        }
        let span = longest.as_nanos().max(MILLISECOND);
        let step = tick_step(span / u64::from(max_ticks) + 1);
        let ticks = u16::try_from(span / step + 1).ok()?;
        Some(Self {
            area,
            step,
            tick_columns: columns / ticks,
            ticks,
        })
    }

    /// Returns the number of rows above the time axis.
    fn levels(self) -> u16 {
        self.area.height - 1
    }

    fn y(self, level: u16) -> u16 {
        self.area.bottom() - 1 - level
    }

    fn last_column(self) -> u16 {
        self.ticks * self.tick_columns
    }

    /// Returns the nearest column of a time, counted from the axis of shares.
    fn column(self, time: SimDuration) -> u16 {
        let step = u128::from(self.step);
        let column =
            (u128::from(time.as_nanos()) * u128::from(self.tick_columns) + step / 2) / step;
        u16::try_from(column).unwrap_or(u16::MAX)
    }
}

impl Widget for ConsistencyChart<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        // An even number of levels gives 50 % a row.
        let levels = area.height.saturating_sub(FRAME_ROWS).min(MAX_LEVELS) / 2 * 2;
        let columns = [Length(SHARE_WIDTH), Fill(1), Length(RIGHT_MARGIN)];
        let [_, middle, _] = Layout::horizontal(columns).areas(area);
        let [above, curve, _, below] = Layout::vertical([1, levels + 1, 1, 1]).areas(middle);
        let longest = self.times.last().copied().unwrap_or_default();
        if levels == 0 {
            return;
        }
        let Some(plot) = Plot::new(curve, longest) else {
            return;
        };

        let title = |text| Line::from(self.styles.span(text, ColourRole::Dim));
        let above = Rect {
            x: area.x,
            width: area.width,
            ..above
        };
        title("share of the completed writes").render(above, buffer);
        let below = Rect {
            width: plot.last_column() + 1,
            ..below
        };
        title("time since the write")
            .right_aligned()
            .render(below, buffer);
        self.draw_axes(plot, buffer);
        self.draw_curve(plot, buffer);
        self.draw_median(plot, buffer);
    }
}

impl ConsistencyChart<'_> {
    fn draw_axes(&self, plot: Plot, buffer: &mut Buffer) {
        let border = self.styles.style(ColourRole::Border);
        let dim = self.styles.style(ColourRole::Dim);
        let left = plot.area.x;
        let levels = plot.levels();
        for level in 0..=levels {
            let y = plot.y(level);
            let has_label = (4 * level).is_multiple_of(levels);
            buffer.set_string(left, y, if has_label { "┤" } else { "│" }, border);
            if has_label {
                let label = format!("{:>3} %", 100 * level / levels);
                buffer.set_string(left - SHARE_WIDTH, y, label, dim);
            }
        }

        let y = plot.y(0);
        buffer.set_string(left, y, "─".repeat(plot.last_column().into()), border);
        for tick in 0..=plot.ticks {
            let x = left + tick * plot.tick_columns;
            buffer.set_string(x, y, if tick == 0 { "┼" } else { "┬" }, border);
            let label = tick_label(u64::from(tick).saturating_mul(plot.step), plot.step);
            buffer.set_string(x - cells(label.len() / 2), y + 1, label, dim);
        }
    }

    /// Returns the height of the curve in a column. It is 0 only before the first write, and full
    /// only from the last one on.
    fn level(&self, plot: Plot, column: u16) -> u16 {
        let all = self.times.len();
        let levels = plot.levels();
        match self
            .times
            .partition_point(|time| plot.column(*time) <= column)
        {
            0 => 0,
            done if done == all => levels,
            done => cells((done * usize::from(levels) + all / 2) / all).clamp(1, levels - 1),
        }
    }

    fn draw_curve(&self, plot: Plot, buffer: &mut Buffer) {
        let style = self.styles.style(ColourRole::Title);
        let mut before = 0;
        for column in 0..=plot.last_column() {
            let level = self.level(plot, column);
            for row in before..=level {
                let symbol = match (row == before, row == level) {
                    // The time axis stays visible until the curve rises.
                    (true, true) if level == 0 => continue,
                    (true, true) => "━",
                    (true, false) => "┛",
                    (false, true) => "┏",
                    (false, false) => "┃",
                };
                buffer.set_string(plot.area.x + column, plot.y(row), symbol, style);
            }
            before = level;
        }
    }

    /// Marks the median on the curve. Its label stands on the side on which the row is free.
    fn draw_median(&self, plot: Plot, buffer: &mut Buffer) {
        let column = plot.column(percentile(self.times, 50).unwrap_or_default());
        let half = plot.levels() / 2;
        let y = plot.y(half);
        let x = plot.area.x + column;
        buffer.set_string(x, y, "●", self.styles.style(ColourRole::Title));

        let width = cells(MEDIAN.len());
        let after = Rect::new(x + 2, y, width, 1);
        let before = Rect::new(x.saturating_sub(width + 1), y, width, 1);
        let is_free = |place: &Rect| {
            plot.area.union(*place) == plot.area
                && place.positions().all(|at| buffer[at].symbol() == " ")
        };
        if let Some(place) = [after, before].into_iter().find(is_free) {
            let label = self.styles.span(MEDIAN, ColourRole::Dim);
            label.render(place, buffer);
        }
    }
}

#[cfg(test)]
mod tests {
    use laggard_testkit::proptest_config;
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #![proptest_config(proptest_config(256))]

        #[test]
        fn the_axis_has_room_for_its_labels_and_for_the_slowest_write(
            width in 9..200_u16,
            longest in 0..u64::MAX / 4,
            shift in 0..60_u32,
        ) {
            let longest = SimDuration(longest >> shift);
            let plot = Plot::new(Rect::new(0, 0, width, 9), longest).expect("wide enough");
            prop_assert!(plot.tick_columns >= TICK_DISTANCE);
            prop_assert!(plot.column(longest) <= plot.last_column());
            prop_assert!(plot.last_column() < width);
        }
    }
}
