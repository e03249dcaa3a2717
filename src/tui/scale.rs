//! Round numbers for axes and classes, and the time scale of the timeline bar.

use ratatui::layout::Rect;
use unicode_width::UnicodeWidthStr;

use crate::base::{SimDuration, SimTime};

/// 1, 2, 5, 10, 20, 50 …
fn round_numbers() -> impl DoubleEndedIterator<Item = u64> {
    (0..=19).flat_map(|power| [1, 2, 5].map(|digit| 10_u64.pow(power).saturating_mul(digit)))
}

/// The first round number that is not below `nanos`.
pub(super) fn round_up(nanos: u64) -> u64 {
    round_numbers()
        .find(|round| *round >= nanos)
        .unwrap_or(u64::MAX)
}

/// The last round number below `round`; 1 for 1.
pub(super) fn round_down(round: u64) -> u64 {
    round_numbers()
        .rev()
        .find(|lower| *lower < round)
        .unwrap_or(1)
}

/// `67 %`, `0.3 %`.
pub(crate) fn format_per_mille(per_mille: u64) -> String {
    match per_mille {
        0 => "0 %".into(),
        few @ 1..10 => format!("0.{few} %"),
        more => format!("{} %", (more + 5) / 10),
    }
}

const MIN_SPAN: SimDuration = SimDuration::millis(100);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct TimeScale {
    /// One row.
    pub(crate) area: Rect,
    /// In nanoseconds.
    pub(crate) end: u64,
}

impl TimeScale {
    /// `None` where the row is too narrow.
    pub(crate) fn new(area: Rect, head: SimTime) -> Option<Self> {
        let end = round_up(head.0.max(MIN_SPAN.0));
        let right = u16::try_from(SimDuration(end).to_string().width()).ok()? + 2;
        let width = area
            .width
            .checked_sub(3 + right)
            .filter(|width| *width >= 8)?;
        Some(Self {
            area: Rect {
                x: area.x + 3,
                width,
                height: 1,
                ..area
            },
            end,
        })
    }

    pub(crate) fn column(&self, at: SimTime) -> u16 {
        let last = u64::from(self.area.width - 1);
        let past = u128::from(at.0.min(self.end)) * u128::from(last) / u128::from(self.end);
        self.area.x + u16::try_from(past).unwrap_or(0)
    }

    /// The first instant of a column.
    pub(crate) fn time(&self, column: u16) -> SimTime {
        let last = u128::from(self.area.width - 1);
        let past = u128::from(column - self.area.x) * u128::from(self.end);
        SimTime(u64::try_from(past.div_ceil(last)).unwrap_or(u64::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_series_goes_up_and_down_by_one() {
        let series = [1, 2, 5, 10, 20, 50, 100];
        for pair in series.windows(2) {
            assert_eq!(
                (round_up(pair[0] + 1), round_down(pair[1])),
                (pair[1], pair[0])
            );
            assert_eq!(round_up(pair[1]), pair[1]);
        }
        assert_eq!((round_up(0), round_down(1)), (1, 1));
        assert!(round_up(u64::MAX) >= 1 << 63);
    }
}
