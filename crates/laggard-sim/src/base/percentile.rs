//! The percentile of a sample.

/// Returns the percentile by nearest rank: the smallest of the `sorted` values such that at least
/// `percent` percent of the values are no larger. Returns `None` if there are no values.
pub fn percentile<T: Copy>(sorted: &[T], percent: u8) -> Option<T> {
    let rank = (sorted.len() * usize::from(percent)).div_ceil(100);
    sorted.get(rank.saturating_sub(1)).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rank_is_rounded_up() {
        let values = [10, 20, 30, 40];
        let found = [0, 25, 26, 50, 99, 100].map(|percent| percentile(&values, percent));
        assert_eq!(found, [10, 10, 20, 20, 40, 40].map(Some));
        assert_eq!(percentile::<u8>(&[], 50), None);
    }
}
