//! The time axis of the ribbons. It covers the whole run and compresses long idle stretches. Its
//! scale grows in a few large steps, so that the past rarely moves on the screen. Where a bar
//! needs more room than its duration gives it, the axis is stretched.

use std::{cmp::Reverse, ops::Range};

use laggard_sim::{RunPosition, SharedSort, SimTime};

use crate::scale::{SECOND, tick_label, tick_step};

/// The length of the axis while nothing has happened.
const FIRST_SPAN: u64 = 5 * SECOND;
/// The minimum and the maximum number of columns of a compressed stretch.
const IDLE_COLUMNS: Range<u64> = 4..12;
/// If something happens in the first instant, up to this many columns show the state before it.
const LEAD_COLUMNS: u16 = 10;
/// The minimum number of columns between two ticks.
const TICK_DISTANCE: u64 = 10;

/// The mapping between the positions of a run and columns. It keeps their order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TimeAxis {
    /// One extra entry marks the end of the last column.
    columns: Vec<Column>,
    /// The duration of an even column, in nanoseconds.
    scale: u64,
    tick_times: Vec<u64>,
    /// What [`Self::place`] has placed last.
    placed: Option<Placed>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Column {
    start: Moment,
    pace: Pace,
}

/// How fast time passes in a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Pace {
    Even,
    Compressed,
    Stretched,
}

/// A position that is ordered by its time first, so that it need not belong to the run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Moment {
    nanos: u64,
    step: u64,
}

impl Moment {
    fn at(position: RunPosition) -> Self {
        Self {
            nanos: position.time.as_nanos(),
            step: position.step,
        }
    }

    fn start_of(nanos: u64) -> Self {
        Self { nanos, step: 0 }
    }

    fn next(self) -> Self {
        Self {
            step: self.step + 1,
            ..self
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Placed {
    moment: Moment,
    column: usize,
}

/// The columns of an axis before anything is stretched.
struct Division {
    /// The first instant of each column, in nanoseconds. One extra entry marks the end of the last
    /// column.
    starts: Vec<u64>,
    /// The columns of the compressed stretches.
    idle: Vec<Range<usize>>,
    /// The duration of a column outside the compressed stretches, in nanoseconds.
    scale: u64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Tick {
    pub(super) column: u16,
    pub(super) label: String,
}

impl TimeAxis {
    /// Fits `period`, including its end, into `width` columns. The `busy` periods are never
    /// compressed, and must be sorted by their starts.
    pub(super) fn new(width: u16, period: Range<SimTime>, busy: &[Range<SimTime>]) -> Self {
        Self::from_division(&Division::new(width, period, busy))
    }

    /// Divides `period`, including its end, into `width` equal columns.
    pub(super) fn even(width: u16, period: Range<SimTime>) -> Self {
        let width = u64::from(width.max(1));
        let scale = period.end.since(period.start).as_nanos() / width + 1;
        let start = |column: u64| {
            period
                .start
                .as_nanos()
                .saturating_add(column.saturating_mul(scale))
        };
        Self::from_division(&Division {
            starts: (0..=width).map(start).collect(),
            idle: Vec::new(),
            scale,
        })
    }

    fn from_division(division: &Division) -> Self {
        let even = |nanos: &u64| Column {
            start: Moment::start_of(*nanos),
            pace: Pace::Even,
        };
        let mut columns: Vec<Column> = division.starts.iter().map(even).collect();
        for idle in &division.idle {
            for column in columns.iter_mut().take(idle.end).skip(idle.start) {
                column.pace = Pace::Compressed;
            }
        }
        Self {
            columns,
            scale: division.scale,
            tick_times: division.tick_times(),
            placed: None,
        }
    }

    /// Returns the column of `position`, which is made to be at least `least` by stretching the time
    /// since the last call. The axis grows by that. Positions must come in their order, and one that
    /// is repeated stands for the moment just after its step.
    pub(super) fn place(&mut self, position: RunPosition, least: usize) -> usize {
        let from = self.placed.unwrap_or(Placed {
            moment: self.columns[0].start,
            column: 0,
        });
        let to = Moment::at(position).max(from.moment.next());
        let natural = self.index_of(to).max(from.column);
        if natural < least {
            let count = (least - from.column) as u64;
            let length = (to.nanos - from.moment.nanos) / count;
            let between = (1..count).map(|part| {
                Moment::start_of(from.moment.nanos + part * length).max(from.moment.next())
            });
            let stretched = between.chain([to]).map(|start| Column {
                start,
                pace: Pace::Stretched,
            });
            self.columns.splice(from.column + 1..=natural, stretched);
        }
        let column = natural.max(least);
        self.placed = Some(Placed {
            moment: Moment::at(position),
            column,
        });
        column
    }

    /// Removes columns at the end, or adds even ones.
    pub(super) fn resize(&mut self, width: u16) {
        self.columns.truncate(usize::from(width) + 1);
        let mut nanos = self.columns[self.columns.len() - 1].start.nanos;
        self.tick_times.retain(|time| *time < nanos);
        self.columns.resize_with(usize::from(width) + 1, || {
            nanos = nanos.saturating_add(self.scale);
            Column {
                start: Moment::start_of(nanos),
                pace: Pace::Even,
            }
        });
    }

    pub(super) fn width(&self) -> u16 {
        to_column(self.columns.len() - 1)
    }

    fn index_of(&self, moment: Moment) -> usize {
        let after = self
            .columns
            .partition_point(|column| column.start <= moment);
        after.saturating_sub(1).min(self.columns.len() - 2)
    }

    /// Returns the last column of a time. A time outside the axis gets the nearest column.
    pub fn column(&self, at: SimTime) -> u16 {
        self.column_at(RunPosition {
            step: u64::MAX,
            time: at,
        })
    }

    /// Returns the column of a position. The steps of one instant may have different columns.
    pub fn column_at(&self, position: RunPosition) -> u16 {
        to_column(self.index_of(Moment::at(position)))
    }

    /// Returns true if `position` lies in `column` or before it.
    pub(super) fn has_reached(&self, column: u16, position: RunPosition) -> bool {
        Moment::at(position) < self.columns[usize::from(column) + 1].start
    }

    /// Returns the period of a column, without its end. It is empty within a stretched instant.
    pub fn period(&self, column: u16) -> Range<SimTime> {
        let index = usize::from(column.min(self.width() - 1));
        SimTime(self.columns[index].start.nanos)..SimTime(self.columns[index + 1].start.nanos)
    }

    pub(super) fn pace(&self, column: u16) -> Pace {
        self.columns[usize::from(column)].pace
    }

    pub(super) fn ticks(&self) -> Vec<Tick> {
        let step = tick_step(self.scale.saturating_mul(TICK_DISTANCE));
        let tick = |time: &u64| Tick {
            column: self.column(SimTime(*time)),
            label: tick_label(*time, step),
        };
        self.tick_times.iter().map(tick).collect()
    }
}

impl Division {
    fn new(width: u16, period: Range<SimTime>, busy: &[Range<SimTime>]) -> Self {
        let is_busy_at_once = busy
            .first()
            .is_some_and(|first| first.start <= period.start);
        let lead = if is_busy_at_once {
            (width / 8).min(LEAD_COLUMNS)
        } else {
            0
        };
        let width = u64::from(width.max(1) - lead);
        let first = period.start.as_nanos();
        let last = period.end.as_nanos().max(first);

        // The compressed pauses get up to half of the columns. The scale fits the rest of the time.
        let pauses = long_pauses(first..last, busy, width / (2 * IDLE_COLUMNS.start + 2));
        let count = pauses.len() as u64;
        let idle_columns = (width / 2 / count.max(1))
            .min(width / 7)
            .clamp(IDLE_COLUMNS.start, IDLE_COLUMNS.end);
        let idle_time: u64 = pauses.iter().map(|pause| pause.end - pause.start).sum();
        let mut span = round_span(last - first - idle_time);
        if busy.is_empty() {
            span = span.max(FIRST_SPAN);
        }
        // Each stretch between two pauses may need one more column for its last instant.
        let free = width.saturating_sub(count * (idle_columns + 1) + 1).max(1);
        let mut axis = Self {
            starts: Vec::new(),
            idle: Vec::new(),
            scale: span.div_ceil(free).max(1),
        };

        let mut time = first;
        for pause in &pauses {
            if pause.start > first || is_busy_at_once {
                time = axis.push_columns(time, pause.start);
            }
            // A pause at the end takes all remaining columns, and includes the last instant.
            let is_last =
                pause.end == last && busy.iter().all(|period| period.start.as_nanos() != last);
            let (columns, end) = if is_last {
                let left = width.saturating_sub(axis.starts.len() as u64);
                (left.max(1), last.saturating_add(1))
            } else {
                (idle_columns, pause.end)
            };
            axis.push_idle(time.min(end)..end, columns);
            time = end;
        }

        // Fill the remaining columns at the normal scale.
        while axis.starts.len() as u64 <= width {
            axis.starts.push(time);
            time = time.saturating_add(axis.scale);
        }
        axis.starts
            .truncate(usize::try_from(width).unwrap_or(0) + 1);
        axis.prepend(usize::from(lead), first);
        axis
    }

    /// Adds columns at the normal scale, from `start` until `last` is covered. Returns their end.
    fn push_columns(&mut self, start: u64, last: u64) -> u64 {
        let mut time = start;
        while time <= last {
            self.starts.push(time);
            time = time.saturating_add(self.scale);
        }
        time
    }

    /// Adds a compressed stretch that divides `period` into `columns`.
    fn push_idle(&mut self, period: Range<u64>, columns: u64) {
        let first = self.starts.len();
        let length = (period.end - period.start) / columns;
        self.starts
            .extend((0..columns).map(|column| period.start + column * length));
        self.idle.push(first..self.starts.len());
    }

    /// Adds columns of no duration in front of the first one.
    fn prepend(&mut self, count: usize, time: u64) {
        self.starts.splice(..0, vec![time; count]);
        for columns in &mut self.idle {
            *columns = columns.start + count..columns.end + count;
        }
    }

    /// Returns round times. A stretch without a round time has a tick at its beginning.
    fn tick_times(&self) -> Vec<u64> {
        let step = tick_step(self.scale.saturating_mul(TICK_DISTANCE));
        let width = self.starts.len() - 1;
        let firsts = std::iter::once(0).chain(self.idle.iter().map(|idle| idle.end));
        let ends = self.idle.iter().map(|idle| idle.start).chain([width]);

        let mut ticks = Vec::new();
        for (first, end) in firsts.zip(ends) {
            if first >= width {
                break;
            }
            let from = self.starts[first];
            let to = self.starts[end.min(width)];
            let round = from.div_ceil(step)..to.div_ceil(step);
            let mut times: Vec<u64> = round.map(|count| count * step).collect();
            if times.is_empty() {
                times.push(from);
            }
            ticks.extend(times);
        }
        ticks
    }
}

fn to_column(index: usize) -> u16 {
    u16::try_from(index).unwrap_or(u16::MAX)
}

/// Returns the idle stretches to compress: at most `limit`, sorted by time. Each is more than twice
/// as long as all uncompressed time together.
fn long_pauses(period: Range<u64>, busy: &[Range<SimTime>], limit: u64) -> Vec<Range<u64>> {
    let mut pauses = Vec::new();
    let mut time = period.start;
    for busy in busy
        .iter()
        .take_while(|busy| busy.start.as_nanos() <= period.end)
    {
        if busy.start.as_nanos() > time {
            pauses.push(time..busy.start.as_nanos());
        }
        time = time.max(busy.end.as_nanos());
    }
    if time < period.end {
        pauses.push(time..period.end);
    }

    let length = |pause: &Range<u64>| pause.end - pause.start;
    pauses.shared_sort_by_key(|pause| Reverse(length(pause)));
    let mut kept = period.end - period.start - pauses.iter().map(length).sum::<u64>();
    // If all events took no time, any pause would count as long, so compare with a fixed span.
    let min_kept = if kept == 0 { FIRST_SPAN } else { 0 };
    while let Some(shortest) = pauses.last() {
        let is_long = kept > 0 && length(shortest) / 2 > kept.max(min_kept);
        if is_long && pauses.len() as u64 <= limit {
            break;
        }
        kept += length(shortest);
        pauses.pop();
    }
    pauses.shared_sort_by_key(|pause| pause.start);
    pauses
}

/// Rounds a duration up to a round number, by at most a third.
fn round_span(nanos: u64) -> u64 {
    let unit = 10_u64.pow(nanos.max(10).ilog10() - 1);
    let spans =
        [10, 12, 15, 20, 25, 30, 40, 50, 60, 80, 100].map(|factor| unit.saturating_mul(factor));
    let span = spans.into_iter().find(|span| *span >= nanos);
    span.unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use laggard_testkit::proptest_config;
    use proptest::prelude::*;

    use super::*;
    use crate::scale::MILLISECOND;

    fn millis(period: Range<u64>) -> Range<SimTime> {
        SimTime(period.start * MILLISECOND)..SimTime(period.end * MILLISECOND)
    }

    fn labels(axis: &TimeAxis) -> Vec<String> {
        axis.ticks().into_iter().map(|tick| tick.label).collect()
    }

    #[test]
    fn ticks_are_round() {
        let axis = TimeAxis::new(100, millis(0..2_900), &[millis(700..2_900)]);
        let expected = ["0", "0.5 s", "1 s", "1.5 s", "2 s", "2.5 s", "3 s"];
        assert_eq!(labels(&axis), expected);
        let axis = TimeAxis::new(60, millis(0..600_000), &[millis(1..600_000)]);
        assert_eq!(labels(&axis)[..3], ["0", "2 min", "4 min"]);
    }

    #[test]
    fn long_pauses_leave_most_columns_to_what_happened() {
        let busy = [millis(60_000..60_003), millis(90_000..90_002)];
        let axis = TimeAxis::new(100, millis(0..500_000), &busy);
        let columns = |period: &Range<SimTime>| axis.column(period.end) - axis.column(period.start);
        assert!(busy.iter().map(columns).sum::<u16>() > 50);
        assert!(labels(&axis).contains(&"60.002 s".to_owned()));
    }

    #[test]
    fn the_axis_of_a_busy_run_changes_rarely() {
        let axis = |end| TimeAxis::new(180, millis(0..end), &[millis(0..end)]);
        let changes = (100..1_000).filter(|step| axis(step * 100) != axis(step * 100 + 100));
        assert!(changes.count() <= 10);
    }

    proptest! {
        #![proptest_config(proptest_config(256))]

        #[test]
        fn each_time_lies_in_its_column(
            width in 8..250_u16,
            lengths in prop::collection::vec((0..12_u32, 0..10_u64), 1..40),
        ) {
            let mut times = Vec::new();
            let mut end = 0;
            for (power, digit) in lengths {
                end += digit * 10_u64.pow(power);
                times.push(SimTime(end));
            }
            let busy: Vec<_> = times.chunks_exact(2).map(|pair| pair[0]..pair[1]).collect();
            let mut axis = TimeAxis::new(width, SimTime::ZERO..SimTime(end), &busy);
            prop_assert_eq!(axis.width(), width);
            prop_assert!(axis.columns.is_sorted_by_key(|column| column.start));
            prop_assert!(axis.ticks().len() <= usize::from(width));
            for &time in &times {
                prop_assert!(axis.period(axis.column(time)).contains(&time), "{time:?}");
            }

            let mut placed: Vec<(RunPosition, usize)> = Vec::new();
            let mut least = 0;
            for (step, time) in (1..).zip(times) {
                let position = RunPosition { step, time };
                let column = axis.place(position, least);
                prop_assert!(column >= least);
                placed.push((position, column));
                least = axis.place(position, column + 3) + 1;
            }
            prop_assert!(axis.columns.is_sorted_by_key(|column| column.start));
            for (position, column) in placed {
                prop_assert_eq!(usize::from(axis.column_at(position)), column);
            }
        }
    }
}
