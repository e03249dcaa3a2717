//! The model WARS as Bailis et al. state it (VLDB 2012, §5), for many millions of trials: every leg is remote, and a read
//! asks all replicas. `prediction.rs` explains the model, and applies it to the links and coordinators of a preset.
//!
//! One draw of 4 N delays serves every pair of R and W. Delays come from tables of quantiles.
//! Trials run in batches, so that the loops can be vectorised.

use std::sync::Arc;

use laggard_sim::{RandomPurpose, RandomStream, Seed, SimDuration};

use super::duration_histogram::DurationHistogram;

/// The number of trials in a batch.
pub const WARS_BATCH: usize = 200;

/// The number of quantiles in a table.
const STEPS: usize = 4_096;
/// The number of trials that take their delays from one random position in a table.
const WINDOW: usize = 8;
/// The share of the slowest delays. They have a table of their own, so that even a delay of one in
/// a million is resolved.
const TAIL_SHARE: f64 = 1.0 / 256.0;

/// Nanoseconds, one figure for each trial of a batch.
type BatchColumn = [f32; WARS_BATCH];

/// A distribution of delays, as quantiles at equal steps. Clones share their memory.
#[derive(Debug, Clone)]
pub struct DelayTable {
    /// The quantiles in shuffled order. The first entries are repeated at the end, so that a window
    /// may start anywhere.
    body: Arc<[f32; STEPS + WINDOW]>,
    tail: Arc<[f32; STEPS]>,
}

impl DelayTable {
    /// Builds a table from a quantile function, which maps a share between 0 and 1 to nanoseconds.
    #[expect(
        clippy::cast_precision_loss,
        clippy::cast_possible_truncation,
        reason = "seven digits suffice"
    )]
    pub fn new(quantile: &dyn Fn(f64) -> f64) -> Self {
        let table = |from: f64, to: f64| {
            let share = |step: usize| from + (to - from) * (step as f64 + 0.5) / STEPS as f64;
            std::array::from_fn(|step| quantile(share(step)) as f32)
        };
        let mut body: [f32; STEPS] = table(0.0, 1.0 - TAIL_SHARE);
        let mut random = Seed(0).stream(RandomPurpose::Prediction, [u64::MAX; 2]);
        for last in 1..STEPS {
            body.swap(last, random.index(last + 1));
        }
        let body = Arc::new(std::array::from_fn(|place| body[place % STEPS]));
        Self {
            body,
            tail: Arc::new(table(1.0 - TAIL_SHARE, 1.0)),
        }
    }

    /// Copies windows of the body, five for each random number. Within a trial all delays are independent; neighbouring
    /// trials nearly are, since the body is shuffled. Then replaces some delays by draws from the tail.
    /// `next_tail` is the place of the next such draw, and carries over from column to column.
    #[expect(
        clippy::cast_possible_truncation,
        reason = "only the low bits are wanted"
    )]
    fn fill(&self, column: &mut BatchColumn, next_tail: &mut usize, stream: &mut RandomStream) {
        let mut random = stream.clone();
        for five_windows in column.as_chunks_mut::<{ 5 * WINDOW }>().0 {
            let mut bits = random.bits();
            for window in five_windows.as_chunks_mut::<WINDOW>().0 {
                window.copy_from_slice(&self.body[bits as usize % STEPS..][..WINDOW]);
                bits >>= STEPS.ilog2();
            }
        }
        *stream = random;
        while let Some(delay) = column.get_mut(*next_tail) {
            *delay = self.tail[stream.index(STEPS)];
            *next_tail += 1 + draws_before_tail(stream);
        }
        *next_tail -= WARS_BATCH;
    }
}

/// Draws the number of delays before the next one from the tail. It is geometric, as if each delay
/// fell into the tail independently.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "between 0 and 10,000"
)]
fn draws_before_tail(stream: &mut RandomStream) -> usize {
    /// The logarithm of 1 - `TAIL_SHARE`.
    const LOG_OF_BODY: f64 = -0.003_913_899_321_136_329;
    (libm::log(stream.unit()) / LOG_OF_BODY) as usize
}

/// The delays between a coordinator and N replicas.
#[derive(Debug, Clone)]
pub struct WarsModel {
    /// N, at least 1.
    pub replicas: usize,
    /// W, A, R and S: the write, its acknowledgement, the read and its answer.
    pub legs: [DelayTable; 4],
    /// The delay that is added to every leg between two data centres. Each replica has its own data
    /// centre, and the writer and the reader are each in a random one.
    pub distance: SimDuration,
}

/// How many replicas a read and a write wait for: R and W, each from 1 to N.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct QuorumSizes {
    /// R.
    pub read: usize,
    /// W.
    pub write: usize,
}

/// The results of the trials for one pair of R and W.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct QuorumHistograms {
    /// How long after the acknowledgement a read must begin to see the write.
    pub visible_after: DurationHistogram,
    /// How long reads took.
    pub read_latency: DurationHistogram,
    /// How long writes took.
    pub write_latency: DurationHistogram,
}

impl QuorumHistograms {
    /// Adds the trials of `other`.
    pub fn merge(&mut self, other: &Self) {
        self.visible_after.merge(&other.visible_after);
        self.read_latency.merge(&other.read_latency);
        self.write_latency.merge(&other.write_latency);
    }
}

/// Runs batches of trials, and counts their results for several pairs of R and W.
#[derive(Debug)]
pub struct WarsSampler<'a> {
    model: &'a WarsModel,
    /// Only quorums that may miss each other need a histogram.
    visible_after: Vec<(QuorumSizes, DurationHistogram)>,
    /// The histograms of latency, indexed by R - 1 for reads and by W - 1 for writes.
    read_latency: Vec<DurationHistogram>,
    write_latency: Vec<DurationHistogram>,
    /// W + A for each replica.
    acknowledged: Vec<BatchColumn>,
    /// R + S for each replica.
    answered: Vec<BatchColumn>,
    /// W - R for each replica. A read that begins at least this long after the write began finds
    /// the write at that replica.
    lag: Vec<BatchColumn>,
}

impl<'a> WarsSampler<'a> {
    /// Creates a sampler that counts results for each of `quorums`.
    pub fn new(model: &'a WarsModel, quorums: &[QuorumSizes]) -> Self {
        let partial = quorums
            .iter()
            .filter(|sizes| sizes.read + sizes.write <= model.replicas);
        let columns = || vec![[0.0; WARS_BATCH]; model.replicas];
        Self {
            model,
            visible_after: partial
                .map(|sizes| (*sizes, DurationHistogram::default()))
                .collect(),
            read_latency: vec![DurationHistogram::default(); model.replicas],
            write_latency: vec![DurationHistogram::default(); model.replicas],
            acknowledged: columns(),
            answered: columns(),
            lag: columns(),
        }
    }

    /// Adds [`WARS_BATCH`] trials. Their draws depend only on `seed` and `batch`.
    pub fn run_batch(&mut self, seed: Seed, batch: u64) {
        self.draw(&mut seed.stream(RandomPurpose::Prediction, [batch, u64::MAX]));
        self.sort();
        // From here on `lag[r]` is the least lag among the first r + 1 replicas that answer.
        for replica in 1..self.model.replicas {
            let (earlier, this) = neighbours(&mut self.lag, replica);
            this.iter_mut()
                .zip(earlier)
                .for_each(|(lag, earlier)| *lag = lesser(*lag, *earlier));
        }
        for (sizes, histogram) in &mut self.visible_after {
            let lag = &self.lag[sizes.read - 1];
            let acknowledged = &self.acknowledged[sizes.write - 1];
            histogram.record_all::<WARS_BATCH>(|trial| lag[trial] - acknowledged[trial]);
        }
        let reads = self.read_latency.iter_mut().zip(&self.answered);
        for (histogram, column) in
            reads.chain(self.write_latency.iter_mut().zip(&self.acknowledged))
        {
            histogram.record_all::<WARS_BATCH>(|trial| column[trial]);
        }
    }

    /// The results for one of the pairs that [`Self::new`] was given.
    pub fn histograms(&self, sizes: QuorumSizes) -> QuorumHistograms {
        let mut visible_after = DurationHistogram::default();
        match self
            .visible_after
            .iter()
            .find(|(partial, _)| *partial == sizes)
        {
            Some((_, histogram)) => visible_after.merge(histogram),
            None => visible_after.record(SimDuration::ZERO),
        }
        QuorumHistograms {
            visible_after,
            read_latency: self.read_latency[sizes.read - 1].clone(),
            write_latency: self.write_latency[sizes.write - 1].clone(),
        }
    }

    #[expect(clippy::cast_precision_loss, reason = "seven digits suffice")]
    #[expect(clippy::cast_possible_truncation, reason = "replicas are few")]
    fn draw(&mut self, stream: &mut RandomStream) {
        let WarsModel {
            replicas,
            legs: tables,
            distance,
        } = self.model;
        // All data centres are alike, so the writer may always sit in the first.
        let mut readers = [0_u16; WARS_BATCH];
        if *distance > SimDuration::ZERO {
            for four in readers.as_chunks_mut::<4>().0 {
                let bits = stream.bits();
                *four = [0, 16, 32, 48]
                    .map(|at| ((((bits >> at) & 0xFFFF) * *replicas as u64) >> 16) as u16);
            }
        }
        let mut legs = [[0.0; WARS_BATCH]; 4];
        let mut next_tail = draws_before_tail(stream);
        for replica in 0..*replicas {
            for (table, column) in tables.iter().zip(&mut legs) {
                table.fill(column, &mut next_tail, stream);
            }
            let [write, acknowledgement, read, answer] = &legs;
            let away = |from: u16| {
                if from == replica as u16 {
                    0.0
                } else {
                    distance.0 as f32
                }
            };
            let acknowledged = &mut self.acknowledged[replica];
            let answered = &mut self.answered[replica];
            let lag = &mut self.lag[replica];
            for trial in 0..WARS_BATCH {
                let writer = away(0);
                let reader = away(readers[trial]);
                acknowledged[trial] = write[trial] + acknowledgement[trial] + 2.0 * writer;
                answered[trial] = read[trial] + answer[trial] + 2.0 * reader;
                lag[trial] = write[trial] - read[trial] + (writer - reader);
            }
        }
    }

    /// Sorts the acknowledgements of each trial, and its answers with their lags. The steps do not depend on the data.
    fn sort(&mut self) {
        for replica in (1..self.model.replicas).flat_map(|last| (1..=last).rev()) {
            let (first, second) = neighbours(&mut self.acknowledged, replica);
            for (first, second) in first.iter_mut().zip(second) {
                let smaller = lesser(*first, *second);
                *second = greater(*first, *second);
                *first = smaller;
            }
            let (first, second) = neighbours(&mut self.answered, replica);
            let (first_lag, second_lag) = neighbours(&mut self.lag, replica);
            for trial in 0..WARS_BATCH {
                let one = first[trial];
                let other = second[trial];
                first[trial] = lesser(one, other);
                second[trial] = greater(one, other);
                let lag = first_lag[trial].to_bits();
                let other_lag = second_lag[trial].to_bits();
                let swap = (lag ^ other_lag) & u32::from(other < one).wrapping_neg();
                first_lag[trial] = f32::from_bits(lag ^ swap);
                second_lag[trial] = f32::from_bits(other_lag ^ swap);
            }
        }
    }
}

/// The column before `index`, and the one at it.
fn neighbours(columns: &mut [BatchColumn], index: usize) -> (&mut BatchColumn, &mut BatchColumn) {
    let (before, rest) = columns.split_at_mut(index);
    (&mut before[index - 1], &mut rest[0])
}

/// Returns the smaller number in one instruction. `f32::min` is slower because it handles NaN.
fn lesser(one: f32, other: f32) -> f32 {
    if one < other { one } else { other }
}

fn greater(one: f32, other: f32) -> f32 {
    if one > other { one } else { other }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// With N = 2, a read right after the write is sometimes stale. The number of such reads in a
    /// batch must have the variance of a binomial distribution.
    #[test]
    fn trials_that_share_a_window_vary_like_independent_ones() {
        let legs = [(); 4].map(|()| DelayTable::new(&|share| share * share * 1e7));
        let model = WarsModel {
            replicas: 2,
            legs,
            distance: SimDuration::ZERO,
        };
        let sizes = QuorumSizes { read: 1, write: 1 };
        let fresh_share = |batch| {
            let mut sampler = WarsSampler::new(&model, &[sizes]);
            sampler.run_batch(Seed(1), batch);
            sampler
                .histograms(sizes)
                .visible_after
                .share_up_to(SimDuration::ZERO)
        };
        let shares: Vec<f64> = (0..1_000).map(fresh_share).collect();
        let mean = shares.iter().sum::<f64>() / 1_000.0;
        let variance = shares
            .iter()
            .map(|share| (share - mean) * (share - mean))
            .sum::<f64>()
            / 999.0;
        let ratio = variance / (mean * (1.0 - mean) / 200.0);
        assert!(
            mean < 0.95 && (0.8..1.25).contains(&ratio),
            "{mean} {ratio}"
        );
    }
}
