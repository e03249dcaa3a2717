//! The runs that test one fix.
//!
//! ```text
//! find the waits that keep the script's order ──► the run itself ──► shifted faults ──► other seeds
//! ```

use std::sync::Arc;

use laggard_preset::WithChanges as _;
use laggard_sim::{Seed, SimDuration, scenario::Scenario};

use super::{
    Fix, FixOutcome, TestedFix,
    baseline::Baseline,
    crossing::first_crossing,
    judge::{FixBehaviour, Judge},
    playback::{Playback, PlaybackState, PlayedRun},
    problem::FixTarget,
    schedule::ChangedPreset,
    shift::FaultShift,
};

/// A fix must also hold in these runs, so that it does not depend on lucky timing.
const VARIATIONS: [Variation; 5] = [
    Variation::Shift(FaultShift::Later),
    Variation::Shift(FaultShift::Earlier),
    Variation::SeedAfter(1),
    Variation::SeedAfter(2),
    Variation::SeedAfter(3),
];
/// No further variation is begun after this many steps for one fix.
const MAX_STEPS: u64 = 200_000;
/// Parsing a preset, or probing the end of a run, takes about as long as this many steps.
pub(super) const OVERHEAD_STEPS: u64 = 1_000;

#[derive(Debug, Clone, Copy)]
enum Variation {
    Shift(FaultShift),
    /// The seed that is this much larger than the run's own.
    SeedAfter(u64),
}

#[derive(Debug)]
enum TrialPhase {
    FindingWaits,
    OriginalSeed,
    /// The run under way is the one before this index of [`VARIATIONS`].
    Varied(usize, Box<TestedFix>),
}

#[derive(Debug)]
pub(super) struct Trial {
    fix: Fix,
    preset: ChangedPreset,
    playback: Playback,
    phase: TrialPhase,
    steps: u64,
}

/// What is left of a [`Trial`] after a slice of work.
pub(super) enum TrialProgress {
    Unfinished(Box<Trial>),
    Tested(Box<TestedFix>),
    /// The fix cannot be played, or changes nothing.
    Inapplicable,
}

impl Trial {
    /// Returns `None` if the preset refuses the fix.
    pub(super) fn new(fix: Fix, baseline: &Baseline) -> Option<Self> {
        let schedule = &baseline.schedule;
        let preset = changed_preset(&fix, &schedule.scenario)?;
        let (playback, phase) = match schedule.play_to_find_waits(&preset) {
            Some(playback) => (playback, TrialPhase::FindingWaits),
            None => (
                schedule.play(&preset, schedule.seed),
                TrialPhase::OriginalSeed,
            ),
        };
        Some(Self {
            fix,
            preset,
            playback,
            phase,
            steps: 0,
        })
    }

    /// Works for about `steps_left` steps, and subtracts them.
    pub(super) fn advance(
        mut self: Box<Self>,
        baseline: &Baseline,
        steps_left: &mut u64,
    ) -> TrialProgress {
        match self.playback.advance(steps_left) {
            PlaybackState::Unfinished => return TrialProgress::Unfinished(self),
            PlaybackState::TooLong => return TrialProgress::Inapplicable,
            PlaybackState::Ended => *steps_left = steps_left.saturating_sub(OVERHEAD_STEPS),
        }
        let played = self.playback.finish();
        let runs = BetweenRuns {
            fix: self.fix,
            preset: self.preset,
            steps: self.steps + played.run.simulation().performed_steps(),
            baseline,
        };
        match self.phase {
            TrialPhase::FindingWaits => runs.after_finding_waits(&played),
            TrialPhase::OriginalSeed => runs.after_original_seed(&played),
            TrialPhase::Varied(next, mut tested) => {
                // A variation in which a step is refused follows another schedule, and proves nothing.
                if runs.is_same_schedule(&played) && !runs.holds_in(&played) {
                    tested.outcome = FixOutcome::OnlyAtThatMoment;
                    return TrialProgress::Tested(tested);
                }
                runs.vary(next, tested)
            }
        }
    }
}

/// A trial between two of its runs.
struct BetweenRuns<'a> {
    fix: Fix,
    preset: ChangedPreset,
    steps: u64,
    baseline: &'a Baseline,
}

impl BetweenRuns<'_> {
    fn after_finding_waits(mut self, played: &PlayedRun) -> TrialProgress {
        let schedule = &self.baseline.schedule;
        let change = played
            .added_waits
            .added_to(&self.fix.change, &schedule.scenario);
        if change != self.fix.change {
            self.fix.change = change;
            let Some(preset) = changed_preset(&self.fix, &schedule.scenario) else {
                return TrialProgress::Inapplicable;
            };
            self.preset = preset;
        }
        let playback = schedule.play(&self.preset, schedule.seed);
        self.continue_with(playback, TrialPhase::OriginalSeed)
    }

    fn after_original_seed(self, played: &PlayedRun) -> TrialProgress {
        let original = &self.baseline.played;
        let is_unchanged = played.run.position() == original.run.position()
            && played.figures == original.figures
            && has_same_settings(&self.preset.scenario, &self.baseline.schedule.scenario);
        if is_unchanged || !self.is_same_schedule(played) {
            return TrialProgress::Inapplicable;
        }
        let judge = self.judge(played);
        let (outcome, damage) = judge.verdict();
        let anomalies = played.run.ledger().anomalies();
        let mut tested = Box::new(TestedFix {
            fix: self.fix.clone(),
            outcome,
            is_partial: match self.baseline.problem.target {
                FixTarget::Write(kind, _) => anomalies.count_of(kind) > 0,
                _ => false,
            },
            rerun: judge.compare_with(original, outcome),
            crossing: None,
            scenario: Arc::clone(&self.preset.scenario),
        });
        if !outcome.removes_the_problem() {
            return TrialProgress::Tested(tested);
        }
        if self.leaves_replica_read_unchanged(&tested) {
            tested.outcome = FixOutcome::NoEffect;
            return TrialProgress::Tested(tested);
        }
        if damage.exceeds(&self.baseline.damage) && !self.fix.entry.may_lose_writes {
            tested.outcome = FixOutcome::HarmsOtherwise;
            return TrialProgress::Tested(tested);
        }
        tested.crossing = judge
            .probe_crossing()
            .or_else(|| first_crossing(played, original));
        self.vary(0, tested)
    }

    /// Returns true if the problem is a stale replica, and the fix changes neither a count nor the
    /// answer to a read there. Such a read does not show that the fix helps.
    fn leaves_replica_read_unchanged(&self, tested: &TestedFix) -> bool {
        let original = &self.baseline.played;
        let unchanged = Judge {
            problem: &self.baseline.problem,
            played: original,
            behaviour: FixBehaviour::default(),
        };
        matches!(self.baseline.problem.target, FixTarget::StaleReplica(..))
            && tested.rerun.counts().is_empty()
            && unchanged
                .compare_with(original, tested.outcome)
                .result_text()
                == tested.rerun.result_text()
    }

    /// Returns true if `played` submits the same operations as the original run, and has no more
    /// refused steps. Otherwise the problem may be gone only because a step is missing.
    fn is_same_schedule(&self, played: &PlayedRun) -> bool {
        let original = &self.baseline.played;
        played.refused_steps <= original.refused_steps
            && played.origins().eq(original.origins())
            && played.faulted_messages().eq(original.faulted_messages())
    }

    fn holds_in(&self, played: &PlayedRun) -> bool {
        let (outcome, _) = self.judge(played).verdict();
        outcome.removes_the_problem()
    }

    fn judge<'a>(&'a self, played: &'a PlayedRun) -> Judge<'a> {
        let change = self.fix.entry.change;
        let timer = self.fix.timer.unwrap_or(SimDuration::ZERO);
        let mut behaviour = FixBehaviour {
            routes_reads: change.routes_reads(),
            ..FixBehaviour::default()
        };
        if change.ends_by_timer() {
            behaviour.cache_ttl = timer;
        }
        if change.backs_off() {
            behaviour.backoff = timer;
        }
        Judge {
            problem: &self.baseline.problem,
            played,
            behaviour,
        }
    }

    /// Begins the first variation from `first` on that is possible, or else ends the trial.
    fn vary(self, first: usize, tested: Box<TestedFix>) -> TrialProgress {
        if self.steps > MAX_STEPS {
            return TrialProgress::Tested(tested);
        }
        let schedule = &self.baseline.schedule;
        for (index, variation) in VARIATIONS.into_iter().enumerate().skip(first) {
            let playback = match variation {
                Variation::Shift(shift) => schedule.play_shifted(&self.preset, shift),
                Variation::SeedAfter(distance) => {
                    Some(schedule.play(&self.preset, Seed(schedule.seed.0.wrapping_add(distance))))
                }
            };
            if let Some(playback) = playback {
                return self.continue_with(playback, TrialPhase::Varied(index + 1, tested));
            }
        }
        TrialProgress::Tested(tested)
    }

    fn continue_with(self, playback: Playback, phase: TrialPhase) -> TrialProgress {
        TrialProgress::Unfinished(Box::new(Trial {
            fix: self.fix,
            preset: self.preset,
            playback,
            phase,
            steps: self.steps,
        }))
    }
}

fn changed_preset(fix: &Fix, original: &Scenario) -> Option<ChangedPreset> {
    let scenario = original.with_changes(&fix.change.set).ok()?;
    Some(ChangedPreset::new(fix.change.clone(), Arc::new(scenario)))
}

fn has_same_settings(changed: &Scenario, original: &Scenario) -> bool {
    changed.settings == original.settings
        && changed.clients == original.clients
        && changed.replicas == original.replicas
}
