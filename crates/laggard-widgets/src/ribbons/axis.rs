//! The time axis of the ribbons. Equal times have equal widths, except across a *gap*, which stands
//! for a long pause. The scale grows in a few large steps, so that the past rarely moves on the screen.

use std::{cmp::Reverse, ops::Range};

use laggard_sim::{SharedSort, SimTime};

use crate::scale::{SECOND, tick_label, tick_step};

/// The length of the axis while nothing has happened.
const FIRST_SPAN: u64 = 5 * SECOND;
/// The minimum and the maximum number of columns of a compressed stretch.
const IDLE_COLUMNS: Range<u64> = 4..12;
/// If something happens early, up to this many columns before the axis show the state at its start.
const LEAD_COLUMNS: u16 = 10;
/// Up to this many columns stay free at the end, to name a value that has only just arrived.
const TAIL_COLUMNS: u64 = 7;
/// A pause becomes a gap if it is this many times as long as all time outside the gaps.
const GAP_RATIO: u64 = 4;
/// The minimum number of columns between two ticks.
const TICK_DISTANCE: u64 = 10;

/// The mapping between times and columns.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TimeAxis {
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
    /// Returns the column of a time. A time outside the axis gets the nearest column.
    pub fn column(&self, at: SimTime) -> u16 {
        let after = self.starts.partition_point(|start| *start <= at.as_nanos());
        to_column(after.saturating_sub(1)).min(self.width() - 1)
    }

    /// Returns the period of a column, without its end. It is empty before the start of the axis.
    pub fn period(&self, column: u16) -> Range<SimTime> {
        let index = usize::from(column.min(self.width() - 1));
        SimTime(self.starts[index])..SimTime(self.starts[index + 1])
    }

    /// Returns the first time on the axis.
    pub fn start(&self) -> SimTime {
        SimTime(self.starts[0])
    }

    /// Returns true if `column` belongs to a gap.
    pub fn is_gap(&self, column: u16) -> bool {
        self.idle
            .iter()
            .any(|gap| gap.contains(&usize::from(column)))
    }

    pub(super) fn width(&self) -> u16 {
        to_column(self.starts.len() - 1)
    }

    pub(super) fn ticks(&self) -> Vec<Tick> {
        let step = tick_step(self.scale.saturating_mul(TICK_DISTANCE));
        let tick = |time| Tick {
            column: self.column(SimTime(time)),
            label: tick_label(time, step),
        };
        self.tick_times().into_iter().map(tick).collect()
    }

    /// Divides `period`, including its end, into `width` columns without any gap.
    pub(super) fn without_gaps(width: u16, period: Range<SimTime>) -> Self {
        let width = u64::from(width.max(1));
        let scale = period.end.since(period.start).as_nanos() / width + 1;
        let start = |column: u64| {
            period
                .start
                .as_nanos()
                .saturating_add(column.saturating_mul(scale))
        };
        Self {
            starts: (0..=width).map(start).collect(),
            idle: Vec::new(),
            scale,
        }
    }

    /// Fits `period`, including its end, into `width` columns. No gap covers any of the `busy` periods,
    /// which must be sorted by their starts.
    pub(super) fn new(width: u16, period: Range<SimTime>, busy: &[Range<SimTime>]) -> Self {
        let axis = Self::without_lead(width, &period, busy);
        let lead = (width / 10).min(LEAD_COLUMNS);
        let first = busy.iter().find(|busy| busy.end >= period.start);
        if first.is_none_or(|first| axis.column(first.start) >= lead) {
            return axis;
        }
        let mut axis = Self::without_lead(width - lead, &period, busy);
        axis.prepend(usize::from(lead), period.start.as_nanos());
        axis
    }

    /// Like [`Self::new`], but never keeps columns for the state before the start.
    pub(super) fn without_lead(
        width: u16,
        period: &Range<SimTime>,
        busy: &[Range<SimTime>],
    ) -> Self {
        let is_busy_at_once = busy
            .first()
            .is_some_and(|first| first.start <= period.start);
        let width = u64::from(width.max(1));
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
        if busy.is_empty() || first == last {
            span = span.max(FIRST_SPAN);
        }
        // Each stretch between two pauses may need one more column for its last instant.
        let tail = (width / 9).min(TAIL_COLUMNS);
        let free = width
            .saturating_sub(count * (idle_columns + 1) + 1 + tail)
            .max(1);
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

/// Returns the idle stretches to compress: at most `limit`, sorted by time.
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
        let is_long = kept > 0 && length(shortest) / GAP_RATIO > kept.max(min_kept);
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
        let axis = TimeAxis::new(70, millis(0..600_000), &[millis(1..600_000)]);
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
            let busy: Vec<_> = times.as_chunks::<2>().0.iter().map(|pair| pair[0]..pair[1]).collect();
            let axis = TimeAxis::new(width, SimTime::ZERO..SimTime(end), &busy);
            prop_assert_eq!(axis.width(), width);
            prop_assert!(axis.starts.is_sorted());
            prop_assert!(axis.ticks().len() <= usize::from(width));
            for &time in &times {
                prop_assert!(axis.period(axis.column(time)).contains(&time), "{time:?}");
            }
        }
    }
}
