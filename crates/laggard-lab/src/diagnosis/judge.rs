//! Decides whether a change is a cure. `laggard cures`, `--why` and the screen all ask this judge.
//!
//! ```text
//! play the run to its end ──► find other seeds with the problem ──► for each change, replay them all
//! ```

use std::{sync::Arc, task::Poll};

use laggard_preset::WithChanges as _;
use laggard_run::{Timeline, check::AnomalyKind};
use laggard_sim::{
    Seed,
    scenario::{PresetChange, Scenario},
};

use super::{
    TestedChange,
    completion::RunCompletion,
    other_seeds::OtherSeeds,
    prevention::{ChangedReplay, ReplayExtent},
    repair_attempt::DiagnosisSubject,
    target::{PreventionTarget, TargetKind},
};
use crate::{
    comparison::added_waits::AddedWaits,
    sentences::{ChangeResult, LongerWaits, SuccessRate},
};

/// Judges changes of a preset by what they do about one problem.
#[derive(Debug)]
pub struct CureJudge {
    pub(super) target: PreventionTarget,
    /// `None` once the run has been played to its end.
    completion: Option<RunCompletion>,
    other_seeds: OtherSeeds,
    trial: Option<ChangeTrial>,
}

/// The replays of one change: first under the run's own seed, then under each other seed.
#[derive(Debug)]
struct ChangeTrial {
    scenario: Arc<Scenario>,
    replay: ChangedReplay,
    /// The number of replays that have ended.
    replays: usize,
    /// The result under the run's own seed.
    own: Option<(ChangeResult, LongerWaits)>,
    rate: SuccessRate,
    added_waits: AddedWaits,
}

impl CureJudge {
    /// Returns `None` if there is nothing to prevent, or if the beginning of the run is forgotten.
    pub(super) fn new(timeline: &Timeline, subject: &DiagnosisSubject) -> Option<Self> {
        let target = PreventionTarget::for_subject(timeline, subject)?;
        // A question about a replica is about its state at the playhead, so the run ends there.
        let completion = match subject {
            DiagnosisSubject::Replica(..) => None,
            _ => Some(RunCompletion::new(timeline)),
        };
        Some(Self {
            target,
            completion,
            other_seeds: OtherSeeds::default(),
            trial: None,
        })
    }

    /// Plays `scenario`, and returns a judge for the first anomaly of the most serious kind in that
    /// run. Returns `None` if the run has no anomaly.
    pub fn of_worst_anomaly(scenario: &Arc<Scenario>, seed: Seed) -> Option<Self> {
        let mut timeline = laggard_run::run(scenario, seed).timeline;
        let first_of = |kind| timeline.ledger().anomalies().of(kind);
        let mut kinds = std::iter::once(AnomalyKind::LostWrite)
            .chain(AnomalyKind::ALL)
            .filter(|kind| *kind != AnomalyKind::Unavailable);
        let anomaly = Arc::clone(&kinds.find_map(first_of)?.first);
        timeline.seek(anomaly.at);
        Self::new(&timeline, &DiagnosisSubject::Anomaly(anomaly))
    }

    /// Returns what `change` does. Returns `None` if the preset refuses the change, or if the run is
    /// too long to tell.
    pub fn judge(&mut self, change: &PresetChange) -> Option<ChangeResult> {
        loop {
            let mut unlimited_steps = u64::MAX;
            if let Poll::Ready(tested) = self.advance(change, &mut unlimited_steps) {
                return Some(tested?.result);
            }
        }
    }

    /// Works like [`Self::judge`], but in slices. Pass the same change until the result is ready.
    pub(super) fn advance(
        &mut self,
        change: &PresetChange,
        left: &mut u64,
    ) -> Poll<Option<TestedChange>> {
        if let Some(completion) = &mut self.completion {
            if let Poll::Ready(has_ended) = completion.advance(left) {
                if has_ended {
                    self.target.extend_to(&completion.run);
                }
                self.completion = None;
            }
            return Poll::Pending;
        }
        if self.target.needs_the_end() && self.target.end.is_none() {
            return Poll::Ready(None);
        }
        if !self.other_seeds.is_complete() {
            self.other_seeds.advance(&self.target, left);
            return Poll::Pending;
        }
        let Some(trial) = &mut self.trial else {
            self.trial = ChangeTrial::new(&self.target, change);
            return match self.trial {
                Some(_) => Poll::Pending,
                None => Poll::Ready(None),
            };
        };
        let poll = trial.advance(&self.target, &self.other_seeds.targets, left);
        if poll.is_ready() {
            self.trial = None;
        }
        poll
    }

    /// Returns true if the problem is one that a table of figures counts as an anomaly.
    pub(super) fn is_about_counted_anomaly(&self) -> bool {
        matches!(self.target.kind, TargetKind::Anomaly(kind) if kind != AnomalyKind::Unavailable)
    }
}

impl ChangeTrial {
    /// `None` if the preset refuses the change.
    fn new(target: &PreventionTarget, change: &PresetChange) -> Option<Self> {
        let scenario = Arc::new(target.scenario.with_changes(&change.set).ok()?);
        let run = Timeline::new(Arc::clone(&scenario), target.seed);
        Some(Self {
            scenario,
            replay: ChangedReplay::new(target, change.clone(), run, ReplayExtent::WholeRun),
            replays: 0,
            own: None,
            rate: SuccessRate::default(),
            added_waits: AddedWaits::default(),
        })
    }

    fn advance(
        &mut self,
        own_target: &PreventionTarget,
        others: &[PreventionTarget],
        left: &mut u64,
    ) -> Poll<Option<TestedChange>> {
        let target = match self.replays {
            0 => own_target,
            ended => &others[ended - 1],
        };
        let result = std::task::ready!(self.replay.advance(target, left));
        self.added_waits.extend(self.replay.added_waits());
        if let Some(result) = result {
            self.rate.runs += 1;
            if matches!(result, ChangeResult::Prevented(_)) {
                self.rate.helped += 1;
            }
            if self.replays == 0 {
                self.own = Some((result, self.replay.longer_waits(target)));
            }
        }
        let Some((own_result, waits)) = self.own else {
            return Poll::Ready(None);
        };

        if let Some(next) = others.get(self.replays) {
            let run = Timeline::new(Arc::clone(&self.scenario), next.seed);
            let change = self.replay.change.clone();
            self.replay = ChangedReplay::new(next, change, run, ReplayExtent::UntilDecided);
            self.replays += 1;
            return Poll::Pending;
        }

        let rate = self.rate;
        let result = if rate.helped == 0 || rate.helped == rate.runs {
            own_result
        } else {
            let cost = own_result.cost();
            ChangeResult::Sometimes { rate, cost }
        };
        let change = self
            .added_waits
            .added_to(&self.replay.change, &own_target.scenario);
        Poll::Ready(Some(TestedChange {
            change,
            result,
            waits,
        }))
    }
}
