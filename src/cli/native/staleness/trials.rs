//! Runs the trials of `laggard staleness` on several threads. A trial depends only on its number,
//! and the results are counts, so they are the same for any number of threads.

use std::num::NonZeroUsize;

use laggard_run::check::{
    CoordinatorModel, ForecastError, ProbeOutcome, QuorumHistograms, QuorumSizes, ReadProbe,
    WARS_BATCH, WarsModel, WarsSampler,
};
use laggard_sim::{Seed, SimDuration};
use laggard_support::threads;

/// The number of pilot runs, which are played first to find out which waits are too long to
/// simulate.
const PILOT_RUNS: u32 = 8;

#[derive(Debug, Clone, Copy)]
pub(super) struct TrialPlan {
    pub(super) seed: Seed,
    pub(super) count: u32,
    pub(super) threads: NonZeroUsize,
}

/// The outcomes of the simulated reads at one time after the write.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct ProbeCounts {
    pub(super) fresh: u32,
    pub(super) stale: u32,
    pub(super) failed: u32,
    pub(super) too_long: u32,
}

impl ProbeCounts {
    pub(super) fn total(&self) -> u32 {
        self.fresh + self.stale + self.failed + self.too_long
    }

    fn record(&mut self, outcome: ProbeOutcome) {
        match outcome {
            ProbeOutcome::Fresh => self.fresh += 1,
            ProbeOutcome::Stale => self.stale += 1,
            ProbeOutcome::Failed => self.failed += 1,
            ProbeOutcome::TooLong => self.too_long += 1,
        }
    }

    fn merge(&mut self, other: Self) {
        self.fresh += other.fresh;
        self.stale += other.stale;
        self.failed += other.failed;
        self.too_long += other.too_long;
    }
}

impl TrialPlan {
    /// Rounds the number of trials up to whole batches of the paper's model.
    pub(super) fn in_whole_batches(self) -> Self {
        Self {
            count: self.count.next_multiple_of(batch_size()),
            ..self
        }
    }

    /// Runs the paper's model, and returns its histograms for each of `quorums`.
    pub(super) fn run_wars(
        self,
        model: &WarsModel,
        quorums: &[QuorumSizes],
    ) -> Vec<QuorumHistograms> {
        let batches = (self.count / batch_size()).into();
        let new = || WarsSampler::new(model, quorums);
        let samplers = threads::fold(batches, self.threads, new, |sampler, batch| {
            sampler.run_batch(self.seed, batch);
        });
        let of_all =
            |sizes: &QuorumSizes| merged(samplers.iter().map(|sampler| sampler.histograms(*sizes)));
        quorums.iter().map(of_all).collect()
    }

    /// Runs the model of a preset.
    pub(super) fn run_coordinators(
        self,
        model: &CoordinatorModel,
    ) -> Result<QuorumHistograms, ForecastError> {
        let empty = || Ok(QuorumHistograms::default());
        let parts = threads::fold(
            self.count.into(),
            self.threads,
            empty,
            |part, trial| match (part.as_mut(), model.trial(self.seed, trial)) {
                (Ok(histograms), Ok(result)) => {
                    histograms.visible_after.record(result.visible_after);
                    histograms.read_latency.record(result.read_latency);
                    histograms.write_latency.record(result.write_latency);
                }
                (_, Err(why)) => *part = Err(why),
                (Err(_), _) => {}
            },
        );
        parts
            .into_iter()
            .collect::<Result<Vec<_>, _>>()
            .map(|parts| merged(parts.into_iter()))
    }

    /// Runs the simulation with the same coordinators as the model, and returns the counts for each
    /// of `waits`.
    pub(super) fn run_probes(
        self,
        probe: &ReadProbe,
        model: &CoordinatorModel,
        waits: &[SimDuration],
    ) -> Vec<ProbeCounts> {
        let mut counts = Self {
            count: self.count.min(PILOT_RUNS),
            ..self
        }
        .count_probes(probe, model, waits);

        let short = waits
            .iter()
            .zip(&counts)
            .filter(|(_, counts)| counts.too_long == 0);
        let short: Vec<SimDuration> = short.map(|(wait, _)| *wait).collect();
        if short.is_empty() {
            return counts;
        }

        let full = self.count_probes(probe, model, &short);
        let repeated = counts.iter_mut().filter(|pilot| pilot.too_long == 0);
        for (pilot, full) in repeated.zip(full) {
            *pilot = full;
        }
        counts
    }

    fn count_probes(
        self,
        probe: &ReadProbe,
        model: &CoordinatorModel,
        waits: &[SimDuration],
    ) -> Vec<ProbeCounts> {
        let zeros = || vec![ProbeCounts::default(); waits.len()];
        let parts = threads::fold(self.count.into(), self.threads, zeros, |part, trial| {
            let seed = Seed(self.seed.0.wrapping_add(trial));
            let (writer, reader) = model.coordinators(self.seed, trial);
            let outcomes = probe.run(seed, writer, reader, waits);
            for (counts, outcome) in part.iter_mut().zip(outcomes) {
                counts.record(outcome);
            }
        });

        let mut totals = zeros();
        for part in parts {
            for (total, counts) in totals.iter_mut().zip(part) {
                total.merge(counts);
            }
        }
        totals
    }
}

fn batch_size() -> u32 {
    u32::try_from(WARS_BATCH).expect("a batch is small")
}

fn merged(parts: impl Iterator<Item = QuorumHistograms>) -> QuorumHistograms {
    let mut all = QuorumHistograms::default();
    for part in parts {
        all.merge(&part);
    }
    all
}
