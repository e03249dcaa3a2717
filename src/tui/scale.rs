//! Round numbers for the axes and buckets of charts.

/// Returns the series 1, 2, 5, 10, 20, 50 and so on.
fn round_numbers() -> impl Iterator<Item = u64> {
    (0..=19).flat_map(|power| [1, 2, 5].map(|digit| 10_u64.pow(power).saturating_mul(digit)))
}

/// Returns the first round number that is at least `nanos`.
pub(super) fn round_up(nanos: u64) -> u64 {
    round_numbers()
        .find(|round| *round >= nanos)
        .unwrap_or(u64::MAX)
}

/// Formats thousandths as a percentage, such as `67 %` or `0.3 %`.
pub(crate) fn format_per_mille(per_mille: u64) -> String {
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
