//! Plays random schedules on all threads. The run with the lowest number wins, so threads never change the result.

use std::{
    num::NonZeroUsize,
    ops::RangeInclusive,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
};

use laggard_history::threads;
use laggard_preset::problem::quoted;
use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    NodeId, RandomPurpose, Seed,
    action::{Command, PromotionMethod},
    scenario::Scenario,
};
use strum::VariantArray;

use super::{
    cluster::{PresetSections, at_least_two_keys, parse},
    fault_kind::{FaultKind, FaultSeverity},
    generator::{MAX_COMMANDS, ScheduleGenerator},
    goal::SearchGoal,
    schedule::{PlayResult, Schedule},
};

/// The first runs have no faults: this many, or a quarter of all if that is less.
const RUNS_WITHOUT_FAULTS: u64 = 1_000;
/// The runs of a further search for a simpler script.
const SIMPLIFYING_RUNS: u64 = 5_000;
/// The length of schedules. The goal is judged after each step, so they cover shorter ones.
const COMMANDS: RangeInclusive<usize> = 3..=MAX_COMMANDS;
/// People follow a script of this length. Within it, milder faults count more than fewer commands.
const SHORT_SCRIPTS: RangeInclusive<usize> = 3..=5;
const PROGRESS_INTERVAL: u64 = 500;

#[derive(Debug, Clone)]
pub struct SearchOptions {
    /// The most runs until the goal first holds. Shortening the script takes more.
    pub runs: u64,
    /// Decides the schedules and the seeds of their runs.
    pub seed: Seed,
    pub faults: Vec<FaultKind>,
    pub threads: NonZeroUsize,
}

#[derive(Debug)]
pub enum SearchOutcome {
    /// `run` is the first one that reached the goal, from 1.
    Found { run: u64, preset: FoundPreset },
    /// `cut_off` runs ended early, because they had too many events.
    NotFound { cut_off: u64 },
}

/// A preset whose script reaches the goal.
#[derive(Debug)]
pub struct FoundPreset {
    /// The whole file, without a comment about its origin.
    pub text: String,
    /// The commands and pauses, each as its line of YAML without the dash.
    pub steps: Vec<String>,
    /// The number of steps that are no pauses.
    pub commands: usize,
    /// What went wrong; the script says it at its end.
    pub sentence: String,
}

/// A search for a script that reaches a goal.
#[derive(Debug)]
pub struct ScriptSearch {
    /// The user's preset.
    pub(super) original: Arc<Scenario>,
    /// The same with two clients and two keys.
    pub(super) cluster: Arc<Scenario>,
    pub(super) goal: SearchGoal,
    pub(super) generator: ScheduleGenerator,
    options: SearchOptions,
}

/// The runs of one search, and the limits of their schedules.
struct SearchRound {
    /// Gives each round other schedules.
    number: u64,
    runs: u64,
    faults: Vec<FaultKind>,
    commands: RangeInclusive<usize>,
}

impl ScriptSearch {
    /// Prepares a search on the cluster of `preset`.
    ///
    /// # Errors
    /// Lines for the user: the goal is malformed, holds from the start, or makes no sense in this cluster.
    pub fn new(
        goal: &str,
        preset: &Arc<Scenario>,
        mut options: SearchOptions,
    ) -> Result<Self, String> {
        let sections = PresetSections::of(preset)?
            .with_two_clients(preset)
            .text(&at_least_two_keys(preset));
        let cluster = Arc::new(parse(&format!(
            "title: search\nseed: {}\n{sections}",
            options.seed.0
        ))?);
        let written = quoted(goal);
        let goal = SearchGoal::parse(goal, &cluster)?;
        let start = Timeline::new(Arc::clone(&cluster), options.seed);
        if goal.is_reached(&start) || goal.is_promise() {
            return Err(format!(
                "the goal {written} holds when nothing goes wrong\n\
                 help: name what should go wrong, such as 'stale read', or put `not: {{…}}` around the goal"
            ));
        }
        if goal.is_split_brain() && cluster.settings.protocol.group_of(NodeId(0)).is_none() {
            return Err(
                "a split brain has two primaries, and this cluster has none\n\
                        help: 'lost write' looks for writes that replace each other"
                    .into(),
            );
        }
        let can_promote = |node| {
            start
                .fork()
                .apply(
                    Command::Promote(node, PromotionMethod::Hand),
                    CommandSource::Program,
                )
                .is_ok()
        };
        let has_promotions = start.simulation().node_ids().any(can_promote);
        let is_usable = |fault: &FaultKind| {
            options.faults.contains(fault) && (has_promotions || *fault != FaultKind::Promote)
        };
        options.faults = FaultKind::VARIANTS
            .iter()
            .copied()
            .filter(is_usable)
            .collect();
        let generator = ScheduleGenerator::new(start.simulation(), goal.subjects());
        Ok(Self {
            original: Arc::clone(preset),
            cluster,
            goal,
            generator,
            options,
        })
    }

    /// The goal in a few words.
    pub fn goal_name(&self) -> &str {
        &self.goal.name
    }

    /// The allowed faults that this cluster has.
    pub fn faults(&self) -> &[FaultKind] {
        &self.options.faults
    }

    /// Searches, shortens and proves. Any thread may call `on_progress` with the number of a run that begins.
    ///
    /// # Errors
    /// A sentence, if the written preset does not repeat the run. That is a bug.
    pub fn run(&self, on_progress: &(dyn Fn(u64) + Sync)) -> Result<SearchOutcome, String> {
        let runs = self.options.runs;
        let faults = self.options.faults.clone();
        let round = SearchRound {
            number: 0,
            runs,
            faults,
            commands: COMMANDS,
        };
        Ok(match self.first_success(&round, on_progress) {
            Ok((run, schedule)) => SearchOutcome::Found {
                run: run + 1,
                preset: self.write_preset(&self.simplest(schedule))?,
            },
            Err(cut_off) => SearchOutcome::NotFound { cut_off },
        })
    }

    /// Shrinking keeps the cause of an anomaly. New searches look for other causes: short ones, milder ones, shorter ones.
    fn simplest(&self, schedule: Schedule) -> Schedule {
        let mut number = 0;
        let mut search = |severity: FaultSeverity, commands: RangeInclusive<usize>, runs: u64| {
            number += 1;
            let faults = self
                .faults()
                .iter()
                .copied()
                .filter(|fault| fault.severity() <= severity)
                .collect();
            let round = SearchRound {
                number,
                runs: runs.min(self.options.runs),
                faults,
                commands,
            };
            self.first_success(&round, &|_| ())
                .ok()
                .map(|(_, schedule)| self.shrink(schedule))
        };
        let mut best = self.shrink(schedule);
        if best.commands().count() > *SHORT_SCRIPTS.end() {
            best = search(FaultSeverity::LostDisk, SHORT_SCRIPTS, 4 * SIMPLIFYING_RUNS)
                .unwrap_or(best);
        }
        for milder in [
            FaultSeverity::NoFault,
            FaultSeverity::Ordinary,
            FaultSeverity::Promotion,
        ] {
            if best.severity() > milder {
                best = search(milder, SHORT_SCRIPTS, SIMPLIFYING_RUNS).unwrap_or(best);
            }
        }
        while let fewer @ 1.. = best.commands().count().saturating_sub(1)
            && let Some(shorter) = search(best.severity(), fewer..=fewer, SIMPLIFYING_RUNS)
        {
            best = shorter;
        }
        best
    }

    /// The first run that reaches the goal, from 0, with its schedule up to there. Else the number of runs that were cut off.
    fn first_success(
        &self,
        round: &SearchRound,
        on_progress: &(dyn Fn(u64) + Sync),
    ) -> Result<(u64, Schedule), u64> {
        let next = AtomicU64::new(0);
        let first = AtomicU64::new(round.runs);
        let cut_off = AtomicU64::new(0);
        let work = || {
            while let run = next.fetch_add(1, Relaxed)
                && run < first.load(Relaxed)
            {
                if run > 0 && run % PROGRESS_INTERVAL == 0 {
                    on_progress(run);
                }
                match self.schedule(round, run).play(&self.cluster, &self.goal) {
                    PlayResult::Reached(..) => _ = first.fetch_min(run, Relaxed),
                    PlayResult::CutOff => _ = cut_off.fetch_add(1, Relaxed),
                    PlayResult::Missed => {}
                }
            }
        };
        threads::run(self.options.threads, work);
        let run = first.into_inner();
        let schedule = (run < round.runs).then(|| self.schedule(round, run));
        let schedule = schedule.and_then(|schedule| schedule.up_to_goal(&self.cluster, &self.goal));
        schedule
            .map(|schedule| (run, schedule))
            .ok_or(cut_off.into_inner())
    }

    fn schedule(&self, round: &SearchRound, run: u64) -> Schedule {
        let seed = self.options.seed;
        let random = seed.stream(RandomPurpose::Prediction, [round.number, run]);
        let is_calm = round.number == 0 && run < RUNS_WITHOUT_FAULTS.min(round.runs / 4);
        let faults = if is_calm { &[] } else { &round.faults[..] };
        let steps = self.generator.draw(random, faults, &round.commands);
        Schedule {
            seed: Seed(seed.0.wrapping_add(run)),
            steps,
        }
    }
}
