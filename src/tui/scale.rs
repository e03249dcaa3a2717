//! Round numbers for axes and classes.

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
