//! Round numbers for the axes of charts.

use laggard_view::MaskedSnapshot;

pub(crate) const MILLISECOND: u64 = 1_000_000;
pub(crate) const SECOND: u64 = 1_000 * MILLISECOND;
pub(crate) const MINUTE: u64 = 60 * SECOND;

/// Returns the label of [`ClockView::shown_time`](laggard_view::ClockView::shown_time) on an axis.
pub(crate) fn end_label(snapshot: &MaskedSnapshot) -> &'static str {
    if snapshot.clock.is_idle {
        "idle"
    } else {
        "now"
    }
}

/// Returns the series 1, 2, 5, 10, 20, 50 and so on.
fn round_numbers() -> impl Iterator<Item = u64> {
    (0..=19).flat_map(|power| [1, 2, 5].map(|digit| 10_u64.pow(power).saturating_mul(digit)))
}

/// Returns the first round number that is at least `nanos`.
pub(crate) fn round_up(nanos: u64) -> u64 {
    round_numbers()
        .find(|round| *round >= nanos)
        .unwrap_or(u64::MAX)
}

/// Returns the smallest round distance between ticks that is at least `min_step`.
pub(crate) fn tick_step(min_step: u64) -> u64 {
    if min_step <= 20 * SECOND {
        round_up(min_step)
    } else if min_step <= 30 * SECOND {
        30 * SECOND
    } else {
        round_up(min_step.div_ceil(MINUTE)).saturating_mul(MINUTE)
    }
}

/// Formats a time with enough decimals to tell apart ticks at a distance of `step`: `2.5 s`,
/// `40 ms`.
pub(crate) fn tick_label(time: u64, step: u64) -> String {
    let (unit, name) = match time {
        0 => return "0".to_owned(),
        _ if step >= MINUTE && time.is_multiple_of(MINUTE) => (MINUTE, "min"),
        _ if time < SECOND && step < 100 * MILLISECOND => (MILLISECOND, "ms"),
        _ => (SECOND, "s"),
    };
    let decimals = unit.ilog10().saturating_sub(step.ilog10());
    let scale = 10_u64.pow(decimals);
    let rounded = time.saturating_add(unit / scale / 2) / (unit / scale);
    let fraction = format!("{:0width$}", rounded % scale, width = decimals as usize);
    match fraction.trim_end_matches('0') {
        "" => format!("{} {name}", rounded / scale),
        fraction => format!("{}.{fraction} {name}", rounded / scale),
    }
}

/// Formats thousandths as a percentage, such as `67 %` or `0.3 %`.
pub fn format_per_mille(per_mille: u64) -> String {
    match per_mille {
        0 => "0 %".into(),
        few @ 1..10 => format!("0.{few} %"),
        more => format!("{} %", (more + 5) / 10),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounding_up_gives_the_next_number_of_the_series() {
        let series = [1, 2, 5, 10, 20, 50, 100];
        for pair in series.windows(2) {
            assert_eq!(round_up(pair[0] + 1), pair[1]);
            assert_eq!(round_up(pair[1]), pair[1]);
        }
        assert_eq!(round_up(0), 1);
        assert!(round_up(u64::MAX) >= 1 << 63);
    }
}
