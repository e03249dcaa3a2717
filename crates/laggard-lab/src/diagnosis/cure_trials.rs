//! Measures what each fix costs. The commands of a run are replayed under many seeds, once
//! unchanged and once with each change.

use std::sync::Arc;

use laggard_preset::WithChanges as _;
use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    Seed, SimTime,
    action::{Command, WorkloadSwitch},
    scenario::{PresetChange, Scenario},
};

use super::{
    TestedChange,
    completion::is_at_rest,
    target::{PreventionTarget, TIME_LIMIT},
};
use crate::{
    comparison::{added_waits::AddedWaits, command_replay::CommandReplay},
    statistics::{CureRanking, LatencyRecorder, PooledFigures, RunFigures},
};

const MAX_SEEDS: u64 = 1_000;
/// No new seed is started after this many steps in total, which take a few seconds.
const MAX_TOTAL_STEPS: u64 = 4_000_000;
/// A run with more steps than this would block the user's input, so it ends the trials.
const MAX_RUN_STEPS: usize = 200_000;
/// Setting up a run takes as long as this many steps.
const SETUP_STEPS: u64 = 50;

/// The preset with one change, and the figures of its runs so far.
#[derive(Debug)]
struct Variant {
    change: PresetChange,
    scenario: Arc<Scenario>,
    figures: PooledFigures,
    added_waits: AddedWaits,
}

#[derive(Debug)]
pub(super) struct CureTrials {
    /// The first variant is the unchanged preset.
    variants: Vec<Variant>,
    /// The figures of the current seed. They are pooled once every variant has played that seed.
    round: Vec<RunFigures>,
    steps: u64,
    pub(super) is_over: bool,
}

impl CureTrials {
    pub(super) fn new(
        target: &PreventionTarget,
        changes: impl Iterator<Item = PresetChange>,
    ) -> Self {
        let mut variants = vec![Variant {
            change: PresetChange {
                set: Vec::new(),
                description: String::new(),
            },
            scenario: Arc::clone(&target.scenario),
            figures: PooledFigures::default(),
            added_waits: AddedWaits::default(),
        }];
        for change in changes {
            if let Ok(scenario) = target.scenario.with_changes(&change.set) {
                variants.push(Variant {
                    change,
                    scenario: Arc::new(scenario),
                    figures: PooledFigures::default(),
                    added_waits: AddedWaits::default(),
                });
            }
        }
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
        judged: &[TestedChange],
        left: &mut u64,
    ) -> Option<CureRanking> {
        let seed = Seed(self.variants[0].figures.runs() + 1);
        let variant = &mut self.variants[self.round.len()];
        let run = Timeline::new(Arc::clone(&variant.scenario), seed);
        let Some(CommandReplay {
            run, added_waits, ..
        }) = replay(target, &variant.change, run)
        else {
            self.is_over = true;
            return self.ranking(target, judged);
        };
        variant.added_waits.extend(&added_waits);
        let steps = run.simulation().performed_steps() + SETUP_STEPS;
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

        for (variant, figures) in self.variants.iter_mut().zip(self.round.drain(..)) {
            variant.figures.add(seed, &figures);
        }
        self.is_over = seed.0 == MAX_SEEDS || self.steps >= MAX_TOTAL_STEPS;
        if self.is_over || seed.0.is_power_of_two() {
            self.ranking(target, judged)
        } else {
            None
        }
    }

    fn ranking(&self, target: &PreventionTarget, judged: &[TestedChange]) -> Option<CureRanking> {
        let (unchanged, changed) = self.variants.split_first()?;
        let runs = unchanged.figures.runs();
        if runs == 0 {
            return None;
        }
        let played = changed.iter().map(|variant| {
            let change = variant
                .added_waits
                .added_to(&variant.change, &target.scenario);
            (change, variant.figures.estimates())
        });
        let judge = |change: &PresetChange| {
            let mut judged = judged.iter();
            Some(
                judged
                    .find(|tested| tested.change.description == change.description)?
                    .result,
            )
        };
        Some(CureRanking::new(
            runs,
            unchanged.figures.estimates(),
            played,
            judge,
        ))
    }
}

/// Replays the target's commands, advances to the end of its run, and lets the run settle. Returns
/// `None` if that takes too many steps, or if the journal has dropped facts.
fn replay(
    target: &PreventionTarget,
    change: &PresetChange,
    run: Timeline,
) -> Option<CommandReplay> {
    let mut replay = CommandReplay::unwatched(run);
    let mut steps = MAX_RUN_STEPS;
    for timed in &target.commands {
        let command = change.applied_to(&timed.original.command, &target.scenario);
        replay
            .repeat(timed, command, SimTime(u64::MAX), &mut steps)
            .ok()?;
    }
    let moment = target.end_in(&replay);
    if !replay.run.seek_time_within(moment, &mut steps) {
        return None;
    }

    let run = &mut replay.run;
    if run.simulation().workload_running() {
        run.apply(
            Command::Workload(WorkloadSwitch::Stop),
            CommandSource::Program,
        )
        .ok()?;
    }
    while !is_at_rest(run) && run.step_within(moment + TIME_LIMIT) {
        steps = steps.checked_sub(1)?;
    }
    (run.journal().complete_since().step == 0).then_some(replay)
}
