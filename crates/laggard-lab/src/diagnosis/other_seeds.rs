//! Finds other seeds under which the unchanged run has the same problem. A change must help under
//! these too, or it only helped by chance.

use std::{sync::Arc, task::Poll};

use laggard_run::Timeline;
use laggard_sim::{Seed, scenario::PresetChange};

use super::{
    prevention::{ChangedReplay, ReplayExtent},
    repair_attempt::DiagnosisSubject,
    target::{PreventionTarget, TargetKind},
};
use crate::sentences::ChangeResult;

/// The search ends when it has found this many seeds.
const WANTED_SEEDS: usize = 7;
/// The search ends when it has tried this many seeds.
const MAX_SEEDS: u64 = 31;
/// No further seed is tried after this many steps in total.
const MAX_STEPS: u64 = 100_000;

#[derive(Debug, Default)]
pub(super) struct OtherSeeds {
    /// The problem under each seed that has it.
    pub(super) targets: Vec<PreventionTarget>,
    tried: u64,
    steps: u64,
    replay: Option<ChangedReplay>,
}

impl OtherSeeds {
    pub(super) fn is_complete(&self) -> bool {
        self.targets.len() == WANTED_SEEDS || self.tried == MAX_SEEDS || self.steps > MAX_STEPS
    }

    /// Continues the run under the next seed.
    pub(super) fn advance(&mut self, target: &PreventionTarget, left: &mut u64) {
        let seed = Seed(target.seed.0.wrapping_add(self.tried + 1));
        let is_random = target.involves_workload();
        let replay = self.replay.get_or_insert_with(|| {
            let extent = if is_random {
                ReplayExtent::WholeRun
            } else {
                ReplayExtent::UntilDecided
            };
            let run = Timeline::new(Arc::clone(&target.scenario), seed);
            let no_change = PresetChange {
                set: Vec::new(),
                description: String::new(),
            };
            ChangedReplay::new(target, no_change, run, extent)
        });
        let Poll::Ready(result) = replay.advance(target, left) else {
            return;
        };
        if is_random {
            self.targets.extend(similar_target(target, replay.run()));
        } else if matches!(result, Some(ChangeResult::Same | ChangeResult::Postponed)) {
            let mut same = target.clone();
            same.seed = seed;
            self.targets.push(same);
        }
        self.tried += 1;
        self.steps += replay.run().simulation().performed_steps();
        self.replay = None;
    }
}

/// Returns the first anomaly of `run` that has the kind and the client of `target`. Another seed
/// has another workload, so the same operations do not exist there.
fn similar_target(target: &PreventionTarget, run: &Timeline) -> Option<PreventionTarget> {
    let remembered = run.history().operations.iter().next()?.invoked.at;
    let anomaly = run.ledger().anomalies().iter().find(|anomaly| {
        TargetKind::Anomaly(anomaly.kind) == target.kind
            && anomaly.client == target.client
            && anomaly
                .op
                .is_none_or(|op| run.history().operation(op).is_some())
            && anomaly.at >= remembered
    })?;
    let subject = DiagnosisSubject::Anomaly(Arc::clone(anomaly));
    let mut similar = PreventionTarget::for_subject(run, &subject)?;
    similar.extend_to(run);
    Some(similar)
}
