//! Runs the trials of `laggard staleness` on several threads. A trial depends only on its number and results are counts, so
//! the number of threads changes nothing.

use std::num::NonZeroUsize;

use laggard_history::threads;
use laggard_run::check::{
    CoordinatorModel, ForecastError, ProbeOutcome, QuorumHistograms, QuorumSizes, ReadProbe,
    WARS_BATCH, WarsModel, WarsSampler,
};
use laggard_sim::{Seed, SimDuration};

/// The runs that find out which waits are too long to simulate.
const PILOT_RUNS: u32 = 8;

#[derive(Debug, Clone, Copy)]
pub(super) struct TrialPlan {
    pub(super) seed: Seed,
    pub(super) count: u32,
    pub(super) threads: NonZeroUsize,
}

/// What the simulated reads at one time after the write gave.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct ProbeCounts {
    pub(super) fresh: u32,
    pub(super) stale: u32,
    pub(super) failed: u32,
    pub(super) too_long: u32,
}

impl TrialPlan {
    /// The plan with whole batches of the paper's model.
    pub(super) fn in_whole_batches(self) -> Self {
        Self {
            count: self.count.next_multiple_of(batch_size()),
            ..self
        }
    }

    /// The paper's model, for each of the `quorums`.
    pub(super) fn run_wars(
        self,
        model: &WarsModel,
        quorums: &[QuorumSizes],
    ) -> Vec<QuorumHistograms> {
        let batches = (self.count / batch_size()).into();
        let new = || WarsSampler::new(model, quorums);
        let samplers = threads::fold(batches, self.threads, new, |it, batch| {
            it.run_batch(self.seed, batch);
        });
        let of_all =
            |sizes: &QuorumSizes| merged(samplers.iter().map(|sampler| sampler.histograms(*sizes)));
        quorums.iter().map(of_all).collect()
    }

    /// The model of a preset.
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

    /// The simulation, with the coordinators that the model draws: counts for each of the `waits`.
    pub(super) fn run_probes(
        self,
        probe: &ReadProbe,
        model: &CoordinatorModel,
        waits: &[SimDuration],
    ) -> Vec<ProbeCounts> {
        let pilot = Self {
            count: self.count.min(PILOT_RUNS),
            ..self
        }
        .count_probes(probe, model, waits);
        let short = waits
            .iter()
            .zip(&pilot)
            .filter(|(_, counts)| counts.too_long == 0);
        let short: Vec<SimDuration> = short.map(|(wait, _)| *wait).collect();
        if short.is_empty() {
            return pilot;
        }
        let mut full = self.count_probes(probe, model, &short).into_iter();
        let best = |counts: ProbeCounts| {
            if counts.too_long == 0 {
                full.next().unwrap_or(counts)
            } else {
                counts
            }
        };
        pilot.into_iter().map(best).collect()
    }

    fn count_probes(
        self,
        probe: &ReadProbe,
        model: &CoordinatorModel,
        waits: &[SimDuration],
    ) -> Vec<ProbeCounts> {
        let zeros = || vec![[0_u32; 4]; waits.len()];
        let parts = threads::fold(self.count.into(), self.threads, zeros, |counts, run| {
            let seed = Seed(self.seed.0.wrapping_add(run));
            let (writer, reader) = model.coordinators(self.seed, run);
            let outcomes = probe.run(seed, writer, reader, waits);
            counts
                .iter_mut()
                .zip(outcomes)
                .for_each(|(counts, outcome)| counts[outcome as usize] += 1);
        });
        let counts = |wait: usize| {
            let sum =
                |outcome: ProbeOutcome| parts.iter().map(|part| part[wait][outcome as usize]).sum();
            ProbeCounts {
                fresh: sum(ProbeOutcome::Fresh),
                stale: sum(ProbeOutcome::Stale),
                failed: sum(ProbeOutcome::Failed),
                too_long: sum(ProbeOutcome::TooLong),
            }
        };
        (0..waits.len()).map(counts).collect()
    }
}

fn batch_size() -> u32 {
    u32::try_from(WARS_BATCH).expect("a batch is small")
}

fn merged(parts: impl Iterator<Item = QuorumHistograms>) -> QuorumHistograms {
    let mut all = QuorumHistograms::default();
    parts.for_each(|part| all.merge(&part));
    all
}
