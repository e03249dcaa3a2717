//! The score of a run on one axis of time, under its levels and faults.
//!
//! ```text
//!              ├ ONE ─────────────────├ QUORUM ─────────────
//!                  ━━ partition ━━         ━━ partition ━━
//! Consistency  ░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░   131 stale
//! all reads    ░░░░▆▇▇▆▇▇▆▇▇▆▇▇▆▇▇░░░░░░░░░░░░░░░░░░░░░░░░░░      of 940
//!
//! Availability ░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░   88 failed
//! all requests ░░░░░░░░░░░░░░░░░░░░░░░░░░░░▆▆▇▆▆▇▆▆▇▆▆▇▆▆▇░░     of 1080
//!              ┬──────────────┬──────────────┬─────────────┬
//!              0              20 s           40 s         now
//! ```

mod bands;

use std::{collections::BTreeMap, iter::repeat_n, ops::Range};

use laggard_explain::sentences::short_duration;
use laggard_run::check::{Phase, ScoreColumn, ScoreColumns, run_history::FaultKind};
use laggard_sim::{
    SimDuration, SimTime,
    action::{Command, SettingChange},
};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{MaskedSnapshot, Measurements, sentences::level_label};
use ratatui::{
    layout::Size,
    text::{Line, Span},
};
use unicode_width::UnicodeWidthStr;

use self::bands::Band;
use crate::{
    scale::{end_label, tick_label, tick_step},
    spacing::RowBudget,
};

const NAME_WIDTH: usize = 13;
const TOTAL_WIDTH: usize = 11;
/// The rows of the levels, the faults, the axis and its labels.
const FRAME_ROWS: u16 = 4;
/// The rows of a band that can be read from afar.
const BAND_ROWS: u16 = 3;
/// The height of a chart that has both bands at that size, and the row between them.
pub(super) const BANDS_HEIGHT: u16 = FRAME_ROWS + 2 * BAND_ROWS + 1;
/// The height of a chart that also has the latency and the lag.
pub(super) const FULL_HEIGHT: u16 = BANDS_HEIGHT + 3;
const MAX_LAG_ROWS: u16 = 12;
/// A wider chart gives several cells to each period, so that it fills as quickly as a narrow one.
const MIN_PERIODS: usize = 42;
/// The minimum number of columns between two ticks.
const TICK_DISTANCE: u64 = 9;
/// Under traffic, shorter columns would have too few operations to show a rate.
const MIN_TRAFFIC_COLUMN: SimDuration = SimDuration::millis(500);
/// A cell that is filled by 0 to 8 eighths. One eighth is the baseline.
const BLOCKS: [char; 9] = [' ', '▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

/// A time that is drawn as bars.
#[derive(Clone, Copy)]
enum Measure {
    Latency,
    Lag,
}

impl Measure {
    fn name(self) -> &'static str {
        match self {
            Self::Latency => "latency (OK)",
            Self::Lag => "replica lag",
        }
    }

    fn role(self) -> ColourRole {
        match self {
            Self::Latency => ColourRole::Dim,
            Self::Lag => ColourRole::Accent,
        }
    }

    /// Returns the time in nanoseconds.
    fn value(self, column: &ScoreColumn) -> u64 {
        match self {
            Self::Latency => column.score.slowest().as_nanos(),
            Self::Lag => column.lag.as_nanos(),
        }
    }

    fn longest(self, columns: &[ScoreColumn]) -> u64 {
        let values = columns.iter().map(|column| self.value(column));
        values.max().unwrap_or(0)
    }

    /// Returns the value of a full bar.
    fn scale(self, columns: &[ScoreColumn]) -> u64 {
        match self {
            // A steady latency would be a solid block, which outweighs the anomalies.
            Self::Latency => self.longest(columns).saturating_mul(2),
            // A lag grows in every frame, and each new scale redraws all bars. So it only doubles.
            Self::Lag => {
                let longest = self.longest(columns);
                longest.checked_next_power_of_two().unwrap_or(longest)
            }
        }
    }
}

pub(crate) struct TimeChart<'a> {
    snapshot: &'a MaskedSnapshot,
    measured: Measurements<'a>,
    styles: Styles<'a>,
    /// False for a chart of the lag alone.
    has_bands: bool,
}

impl<'a> TimeChart<'a> {
    pub(crate) fn of_all(
        snapshot: &'a MaskedSnapshot,
        measured: Measurements<'a>,
        styles: Styles<'a>,
    ) -> Self {
        Self {
            snapshot,
            measured,
            styles,
            has_bands: true,
        }
    }

    pub(super) fn of_lag(
        snapshot: &'a MaskedSnapshot,
        measured: Measurements<'a>,
        styles: Styles<'a>,
    ) -> Self {
        Self {
            has_bands: false,
            ..Self::of_all(snapshot, measured, styles)
        }
    }

    /// Returns the chart, which is empty if it does not fit `size`.
    pub(crate) fn lines(&self, size: Size) -> Vec<Line<'static>> {
        let width = usize::from(size.width).saturating_sub(NAME_WIDTH + TOTAL_WIDTH);
        if width < end_label(self.snapshot).len() {
            return Vec::new();
        }
        let plot = self.plot(width);
        let rows = size.height.saturating_sub(FRAME_ROWS);
        let measures = match rows {
            3.. if self.has_bands => self.bands_and_bars(&plot, rows),
            1.. if !self.has_bands => self.bars(Measure::Lag, &plot, rows.min(MAX_LAG_ROWS)),
            _ => return Vec::new(),
        };

        let phases = self.measured.phases();
        let indented = |text: String, role| {
            Line::from(self.styles.span(format!("{:NAME_WIDTH$}{text}", ""), role))
        };
        let mut lines = vec![
            indented(plot.levels(phases), ColourRole::Title),
            indented(plot.faults(phases), ColourRole::Trouble),
        ];
        lines.extend(measures);
        let (axis, labels) = plot.axis(end_label(self.snapshot));
        lines.extend([
            self.marked_axis(&axis, &plot),
            indented(labels, ColourRole::Dim),
        ]);
        lines
    }

    /// Divides the run into periods that are long enough to show a share of its workload.
    fn plot(&self, width: usize) -> Plot {
        let (min_length, period_width) = match self.snapshot.workload_interval() {
            Some(interval) => {
                let ten_operations = SimDuration(interval.as_nanos().saturating_mul(10));
                let length = ten_operations.min(MIN_TRAFFIC_COLUMN).max(interval);
                (length, (width / MIN_PERIODS).max(1))
            }
            None => (SimDuration::ZERO, 1),
        };
        let periods = self.measured.periods(width / period_width, min_length);
        let repeat = |column: &ScoreColumn| repeat_n(*column, period_width);
        Plot {
            width,
            period_width,
            scores: ScoreColumns {
                start: periods.start,
                length: SimDuration(periods.length.as_nanos() / period_width as u64),
                columns: periods.columns.iter().flat_map(repeat).collect(),
            },
        }
    }

    /// Returns the two bands, and below them the latency and the lag if `rows` has room for them.
    fn bands_and_bars(&self, plot: &Plot, rows: u16) -> Vec<Line<'static>> {
        let mut budget = RowBudget { left: rows - 1 };
        let mut band_rows = budget.take((budget.left / 2).min(BAND_ROWS) * 2) / 2;
        let mut bar_rows = 0;
        if budget.take(FULL_HEIGHT - BANDS_HEIGHT) > 0 {
            // Of three spare pairs of rows, the bands get two.
            let pairs = budget.left / 2;
            bar_rows = 1 + pairs / 3;
            band_rows += pairs - pairs / 3;
        }

        let score = self.snapshot.score();
        let mut lines = Band::Consistency.lines(plot, &score, band_rows, self.styles);
        lines.push(bands::lost_writes(plot, &score, self.styles));
        lines.extend(Band::Availability.lines(plot, &score, band_rows, self.styles));
        if bar_rows > 0 {
            lines.push(Line::default());
            lines.extend(self.bars(Measure::Latency, plot, bar_rows));
            lines.extend(self.bars(Measure::Lag, plot, bar_rows));
        }
        lines
    }

    /// Returns the axis with a mark for each change that the row of levels does not show. A mark has
    /// its label if that ends before the next mark.
    fn marked_axis(&self, axis: &[char], plot: &Plot) -> Line<'static> {
        let mut changes = BTreeMap::new();
        for fault in self.snapshot.operations.faults.iter() {
            if let FaultKind::Turned(command) = &fault.kind
                && fault.position.time() >= plot.scores.start
                && !matches!(
                    **command,
                    Command::Set(SettingChange::WriteLevel(_) | SettingChange::ReadLevel(_))
                        | Command::Join(_)
                        | Command::Leave(_)
                        | Command::AddKey(_)
                )
                && let Some(logged) = self.snapshot.command_at(fault.position.position.step)
            {
                changes.insert(plot.column_of(fault.position.time()), logged);
            }
        }
        let mut line = Line::from(" ".repeat(NAME_WIDTH));
        let rule = |part: &[char]| {
            self.styles
                .span(String::from_iter(part), ColourRole::Border)
        };
        let mut drawn = 0;
        for (&column, command) in &changes {
            let next = changes.range(column + 1..).next();
            let limit = next.map_or(plot.width + TOTAL_WIDTH, |(next, _)| *next);
            let mut mark = format!("▲ {} ", self.snapshot.command_label(command));
            if column + mark.width() > limit {
                mark = "▲".into();
            }
            line.push_span(rule(&axis[drawn..column]));
            drawn = column + mark.width();
            line.push_span(self.styles.span(mark, ColourRole::Text));
        }
        line + rule(axis.get(drawn..).unwrap_or_default())
    }

    fn bars(&self, measure: Measure, plot: &Plot, rows: u16) -> Vec<Line<'static>> {
        let rows = usize::from(rows);
        let columns = &plot.scores.columns;
        let scale = measure.scale(columns);
        let heights: Vec<usize> = columns
            .iter()
            .map(|column| bar_height(measure.value(column), scale, rows))
            .collect();
        let mut lines = Vec::new();
        for row in (0..rows).rev() {
            let name = if row == 0 { measure.name() } else { "" };
            let mut line = Line::from(
                self.styles
                    .span(format!("{name:NAME_WIDTH$}"), ColourRole::Title),
            );
            for stretch in heights.chunk_by(|one, other| (*one > 1) == (*other > 1)) {
                let blocks: String = stretch
                    .iter()
                    .map(|height| BLOCKS[height.saturating_sub(8 * row).min(8)])
                    .collect();
                let role = if stretch[0] > 1 {
                    measure.role()
                } else {
                    ColourRole::Border
                };
                line.push_span(self.styles.span(blocks, role));
            }
            if row == 0 {
                line = plot.with_total(line, self.total(measure, columns));
            }
            lines.push(line);
        }
        lines
    }

    /// Returns the longest time of the whole run.
    fn total(&self, measure: Measure, columns: &[ScoreColumn]) -> Span<'static> {
        // An idle screen is not drawn again, so it must not state a time that grows.
        let is_stuck = self.snapshot.clock.is_idle
            && self.measured.divergence().since.is_some()
            && columns
                .last()
                .is_some_and(|column| column.lag > SimDuration::ZERO);
        if matches!(measure, Measure::Lag) && is_stuck {
            return self.styles.span("growing", ColourRole::Text);
        }
        let longest = short_duration(SimDuration(measure.longest(columns)));
        let text = format!("max {longest}");
        let text = if text.len() <= TOTAL_WIDTH {
            text
        } else {
            longest
        };
        self.styles.span(text, ColourRole::Text)
    }
}

/// Returns the height of a bar in eighths of a row. Only the value 0 is as low as the baseline, and a
/// full bar keeps clear of the measure above it.
fn bar_height(value: u64, scale: u64, rows: usize) -> usize {
    let above_baseline = 7 * rows as u128 - 2;
    let height = (u128::from(value) * above_baseline).div_ceil(scale.max(1).into());
    1 + usize::try_from(height).unwrap_or(0)
}

struct Plot {
    /// The room for columns. The run may fill only a part of it.
    width: usize,
    /// This many neighbouring columns repeat the score of one period.
    period_width: usize,
    scores: ScoreColumns,
}

impl Plot {
    /// Ends `line` with `total`, at the right edge of the chart.
    fn with_total(&self, mut line: Line<'static>, total: Span<'static>) -> Line<'static> {
        let free = (NAME_WIDTH + self.width + TOTAL_WIDTH).saturating_sub(line.width());
        line.push_span(" ".repeat(free.saturating_sub(total.width())));
        line + total
    }

    fn column_of(&self, time: SimTime) -> usize {
        let elapsed = time.max(self.scores.start).since(self.scores.start);
        usize::try_from(elapsed.whole(self.scores.length))
            .unwrap_or(usize::MAX)
            .min(self.scores.columns.len() - 1)
    }

    /// Returns for each column the label of the last phase in it that has one.
    fn labels(
        &self,
        phases: &[Phase],
        label_of: impl Fn(&Phase) -> Option<String>,
    ) -> Vec<Option<String>> {
        let mut labels = vec![None; self.scores.columns.len()];
        for (index, phase) in phases.iter().enumerate() {
            let end = phases
                .get(index + 1)
                .map_or(SimTime::MAX, |next| next.start.time);
            if end >= self.scores.start
                && let Some(label) = label_of(phase)
            {
                labels[self.column_of(phase.start.time)..=self.column_of(end)].fill(Some(label));
            }
        }
        labels
    }

    fn levels(&self, phases: &[Phase]) -> String {
        let labels = self.labels(phases, |phase| level_label(&phase.settings));
        let mut row = Vec::new();
        for stretch in labels.chunk_by(PartialEq::eq) {
            let start = row.len();
            let end = start + stretch.len();
            let Some(label) = &stretch[0] else {
                row.resize(end, ' ');
                continue;
            };
            row.push('├');
            let limit = if end == labels.len() {
                self.width + TOTAL_WIDTH
            } else {
                end
            };
            if start + label.len() + 3 <= limit {
                row.extend(format!(" {label} ").chars());
            }
            row.resize(end.max(row.len()), '─');
        }
        row.into_iter().collect()
    }

    fn faults(&self, phases: &[Phase]) -> String {
        let labels = self.labels(phases, |phase| {
            let names: Vec<_> = phase.faults.iter().map(|fault| fault.name()).collect();
            (!names.is_empty()).then(|| names.join(", "))
        });
        fault_row(&labels, self.width + TOTAL_WIDTH)
    }

    /// Returns the row of the axis and that of its labels.
    fn axis(&self, end_label: &str) -> (Vec<char>, String) {
        let last = self.scores.columns.len() - 1;
        let mut axis = vec!['─'; self.width];
        let mut labels = vec![' '; self.width + TOTAL_WIDTH];
        axis[last] = '┬';
        write_at(&mut labels, last, end_label);

        let length = self.scores.length.as_nanos();
        let step = tick_step(length.saturating_mul(TICK_DISTANCE));
        let ticks = (self.scores.start.as_nanos().div_ceil(step)..)
            .map_while(|tick| tick.checked_mul(step));
        for time in ticks {
            let column = self.column_of(SimTime(time));
            let label = tick_label(time, step);
            if column + label.len() + 1 >= last {
                break;
            }
            if is_blank(&labels, column.saturating_sub(1), 2) {
                axis[column] = '┬';
                write_at(&mut labels, column, &label);
            }
        }
        (axis, String::from_iter(labels))
    }
}

/// Draws a line for each fault, with its name in it or else beside it. `labels` has the faults of
/// each column. Only the name of a fault that lasts may cover the end of its line, because no
/// healthy time follows.
fn fault_row(labels: &[Option<String>], width: usize) -> String {
    let mut row: Vec<char> = labels
        .iter()
        .map(|label| if label.is_some() { '━' } else { ' ' })
        .collect();
    row.resize(width, ' ');
    let mut start = 0;
    for stretch in labels.chunk_by(PartialEq::eq) {
        let end = start + stretch.len();
        if let Some(label) = &stretch[0] {
            let word = format!(" {label} ");
            if word.len() + 2 <= stretch.len() {
                write_at(&mut row, start + (stretch.len() - word.len()) / 2, &word);
            } else if end == labels.len() {
                write_at(&mut row, start + 1, &word);
            } else if stretch.len() > label.len() {
                write_at(&mut row, start + 1, label);
            } else {
                write_beside(&mut row, start..end, label);
            }
        }
        start = end;
    }
    row.into_iter().collect()
}

/// Writes `name` after `line` or else before it, if it is nearer to that line than to anything else.
fn write_beside(row: &mut [char], line: Range<usize>, name: &str) {
    // One blank separates the name from its line, and two from its other neighbour.
    let room = name.len() + 3;
    if is_blank(row, line.end, room) {
        write_at(row, line.end + 1, name);
    } else if line.start >= room && is_blank(row, line.start - room, room) {
        write_at(row, line.start - name.len() - 1, name);
    }
}

fn is_blank(row: &[char], start: usize, length: usize) -> bool {
    row.get(start..start + length)
        .is_some_and(|cells| cells.iter().all(|cell| *cell == ' '))
}

fn write_at(row: &mut [char], start: usize, text: &str) {
    for (cell, letter) in row[start..].iter_mut().zip(text.chars()) {
        *cell = letter;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_that_does_not_fit_its_line_stands_beside_it_and_covers_nothing() {
        for (columns, expected) in [
            (" cccccccccc ", " ━ crash ━━"),
            (" cc ", " ━━ crash"),
            ("        cc       cc ", "  crash ━━       ━━ crash"),
            ("cc        cc ", "━━ crash  ━━ crash"),
            ("cc       cc ", "━━       ━━ crash"),
        ] {
            let label_of = |column| (column == 'c').then(|| "crash".to_owned());
            let labels: Vec<_> = columns.chars().map(label_of).collect();
            let row = fault_row(&labels, labels.len() + TOTAL_WIDTH);
            assert_eq!(row.trim_end(), expected);
        }
    }
}
