//! Replays the commands before an anomaly under many seeds, as they are and with each change: what does a cure cost?

use std::sync::Arc;

use laggard_preset::WithChanges as _;
use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    Seed, SimTime,
    action::{Command, WorkloadSwitch},
    scenario::{PresetChange, Scenario},
};

use super::target::{PreventionTarget, TIME_LIMIT};
use crate::{
    comparison::command_replay::CommandReplay,
    statistics::{CureRanking, LatencyRecorder, PooledFigures, RunFigures},
};

const MAX_SEEDS: u64 = 1_000;
/// No further seed begins after this many steps: some seconds.
const MAX_TOTAL_STEPS: u64 = 4_000_000;
/// A longer run would hold up the keys. It ends the trials.
const MAX_RUN_STEPS: usize = 200_000;
/// Setting up a run takes as long as this many steps.
const SETUP_STEPS: u64 = 50;

#[derive(Debug)]
pub(super) struct CureTrials {
    /// The first one changes nothing.
    variants: Vec<(PresetChange, Arc<Scenario>, PooledFigures)>,
    /// The figures of the present seed so far. They count once every variant has played it.
    round: Vec<RunFigures>,
    steps: u64,
    pub(super) is_over: bool,
}

impl CureTrials {
    pub(super) fn new(
        target: &PreventionTarget,
        changes: impl Iterator<Item = PresetChange>,
    ) -> Self {
        let unchanged = (
            PresetChange {
                set: Vec::new(),
                description: String::new(),
            },
            Arc::clone(&target.scenario),
        );
        let cured = changes
            .filter_map(|change| Some((target.scenario.with_changes(&change.set).ok()?, change)));
        let all = std::iter::once(unchanged)
            .chain(cured.map(|(scenario, change)| (change, Arc::new(scenario))));
        let variants = all
            .map(|(change, scenario)| (change, scenario, PooledFigures::default()))
            .collect();
        Self {
            variants,
            round: Vec::new(),
            steps: 0,
            is_over: false,
        }
    }

    /// Plays one run. Returns a new ranking when the number of seeds has doubled, and at the end.
    pub(super) fn advance(
        &mut self,
        target: &PreventionTarget,
        left: &mut u64,
    ) -> Option<CureRanking> {
        let seed = Seed(self.variants[0].2.runs() + 1);
        let (change, scenario, _) = &self.variants[self.round.len()];
        let Some(run) = replay(target, change, Timeline::new(Arc::clone(scenario), seed)) else {
            self.is_over = true;
            return self.ranking();
        };
        let steps = run.position().step + SETUP_STEPS;
        self.steps += steps;
        *left = left.saturating_sub(steps);
        let mut latencies = LatencyRecorder::default();
        run.journal()
            .facts()
            .for_each(|fact| latencies.observe(fact));
        self.round.push(latencies.finish(&run));
        if self.round.len() < self.variants.len() {
            return None;
        }
        for ((.., pooled), figures) in self.variants.iter_mut().zip(self.round.drain(..)) {
            pooled.add(seed, &figures);
        }
        self.is_over = seed.0 == MAX_SEEDS || self.steps >= MAX_TOTAL_STEPS;
        if self.is_over || seed.0.is_power_of_two() {
            self.ranking()
        } else {
            None
        }
    }

    fn ranking(&self) -> Option<CureRanking> {
        let ((.., as_it_is), changed) = self.variants.split_first()?;
        let played = changed
            .iter()
            .map(|(change, _, pooled)| (change.clone(), pooled.estimates()));
        (as_it_is.runs() > 0)
            .then(|| CureRanking::new(as_it_is.runs(), as_it_is.estimates(), played))
    }
}

/// Gives all commands of the target, goes on to its moment, and lets the run come to rest. `None` if that takes too long,
/// or if the journal has dropped facts.
fn replay(target: &PreventionTarget, change: &PresetChange, run: Timeline) -> Option<Timeline> {
    let mut replay = CommandReplay::new(run);
    let mut steps = MAX_RUN_STEPS;
    for timed in &target.commands {
        let command = change.applied_to(&timed.original.command, &target.scenario);
        replay
            .repeat((timed, command), SimTime(u64::MAX), &mut steps)
            .ok()?;
    }
    let moment = target.moment_in(&replay);
    replay
        .run
        .seek_time_within(moment, &mut steps)
        .then_some(())?;
    let mut run = replay.run;
    if run.simulation().workload_running() {
        run.apply(
            Command::Workload(WorkloadSwitch::Stop),
            CommandSource::Program,
        )
        .ok()?;
    }
    let is_at_rest = |run: &Timeline| {
        run.simulation().operations_with_timeout() == 0 && run.simulation().settled()
    };
    while !is_at_rest(&run) && run.step_within(moment + TIME_LIMIT) {
        steps = steps.checked_sub(1)?;
    }
    (run.journal().complete_since().step == 0).then_some(run)
}
