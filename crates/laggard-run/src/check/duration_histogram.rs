//! Counts durations in buckets that are at most 0.2 % wide. Histograms can be merged in any order,
//! so a result does not depend on the scheduling of threads.

use laggard_sim::{Probability, SimDuration};

/// The number of low bits of an `f32` that are ignored when its bucket is chosen. Nine bits of the
/// fraction remain.
const IGNORED_BITS: u32 = 14;
/// The raw bucket number of one nanosecond. It is subtracted from every raw bucket number, so that
/// buckets count from 0.
const FIRST_BUCKET: u32 = 1.0_f32.to_bits() >> IGNORED_BITS;
/// The number of buckets, which is enough for 64 powers of two.
const BUCKET_COUNT: usize = 64 << (23 - IGNORED_BITS);
/// The first bucket that stands for a duration above zero. The buckets below 2 ns all mean zero.
const FIRST_ABOVE_ZERO: u32 = 1 << (23 - IGNORED_BITS);
/// The longest duration that the histogram can distinguish, in nanoseconds.
const LONGEST: f32 = 9e18;

/// A histogram of up to `u32::MAX` durations.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DurationHistogram {
    counts: Vec<u32>,
}

impl Default for DurationHistogram {
    fn default() -> Self {
        Self {
            counts: vec![0; BUCKET_COUNT],
        }
    }
}

impl DurationHistogram {
    /// Records one duration.
    pub fn record(&mut self, duration: SimDuration) {
        self.counts[bucket_of_duration(duration)] += 1;
    }

    /// Records `COUNT` durations. `nanos` returns the duration for each index, in nanoseconds. A
    /// negative duration counts as zero.
    #[inline]
    pub(super) fn record_all<const COUNT: usize>(&mut self, nanos: impl Fn(usize) -> f32) {
        // The buckets are computed in a loop of their own, so that it can be vectorised. Zeros are
        // frequent and are spread over 16 buckets, so that an increment need not wait for the
        // previous one.
        let mut buckets = [0; COUNT];
        for (index, bucket) in (0..).zip(&mut buckets) {
            let zero = f32::from_bits((FIRST_BUCKET + index % 16) << IGNORED_BITS);
            *bucket = bucket_of(nanos(index as usize), zero);
        }
        let counts = &mut self.counts[..BUCKET_COUNT];
        for bucket in &buckets {
            counts[*bucket as usize % BUCKET_COUNT] += 1;
        }
    }

    /// Adds the counts of `other`.
    pub fn merge(&mut self, other: &Self) {
        self.counts
            .iter_mut()
            .zip(&other.counts)
            .for_each(|(count, more)| *count += more);
    }

    /// Returns the share of durations up to `limit`, from 0 to 1. The whole bucket of `limit`
    /// counts.
    pub fn share_up_to(&self, limit: SimDuration) -> f64 {
        let within: u32 = self.counts[..=bucket_of_duration(limit)].iter().sum();
        f64::from(within) / f64::from(self.total().max(1))
    }

    /// Returns the quantile by nearest rank. It picks the roundest number in the bucket, so that
    /// 800 ms stay 800 ms.
    pub fn quantile(&self, share: Probability) -> SimDuration {
        let rank = (u64::from(self.total()) * u64::from(share.per_million()))
            .div_ceil(1_000_000)
            .max(1);
        let mut seen = 0;
        let reaches_rank = |(_, count): &(u32, &u32)| {
            seen += u64::from(**count);
            seen >= rank
        };
        let Some((bucket @ FIRST_ABOVE_ZERO.., _)) = (0..).zip(&self.counts).find(reaches_rank)
        else {
            return SimDuration::ZERO;
        };
        let edge = |bucket: u32| f64::from(f32::from_bits((bucket + FIRST_BUCKET) << IGNORED_BITS));
        let [low, high] =
            [bucket, bucket + 1].map(|bucket| SimDuration::from_nanos_f64(edge(bucket)).0);
        let mut rounded = (0..19)
            .rev()
            .map(|digits| low.next_multiple_of(10_u64.pow(digits)));
        SimDuration(rounded.find(|nanos| *nanos < high).unwrap_or(low))
    }

    fn total(&self) -> u32 {
        self.counts.iter().sum()
    }
}

#[inline]
fn bucket_of(nanos: f32, zero: f32) -> u32 {
    let nanos = if nanos > zero { nanos } else { zero };
    let nanos = if nanos < LONGEST { nanos } else { LONGEST };
    (nanos.to_bits() >> IGNORED_BITS).wrapping_sub(FIRST_BUCKET)
}

#[expect(
    clippy::cast_precision_loss,
    reason = "a bucket is far wider than the error"
)]
fn bucket_of_duration(duration: SimDuration) -> usize {
    bucket_of(duration.0 as f32, 2.0_f32.next_down()) as usize
}
