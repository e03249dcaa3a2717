//! Explanations by experiment: copies of the run find out what will repair a replica, and what would have prevented an
//! anomaly. Nothing is claimed that was not tried.
//!
//! ```text
//!                 ┌─ runs on by itself ─► right in 1.2 s            the repair: the first command that helps
//!   this moment ──┼─ heal ──────────────► right 80 ms later
//!                 └─ repair now ────────► …
//!
//!   the beginning ── same seed, same commands, one change ──► does the same go wrong?      the prevention
//! ```
//!
//! Work is counted in steps of the simulation, never in time, so the answer is the same on every machine. It is done in
//! slices, so nobody has to wait for it.

mod admin_options;
mod change_options;
mod cure_trials;
mod operation_costs;
mod prevention;
mod recurrence_curve;
mod recurrence_survey;
mod recurrence_trial;
mod repair_attempt;
mod repair_options;
mod target;
mod write_history;

use std::{
    collections::{BTreeMap, VecDeque},
    sync::Arc,
    task::Poll,
};

use cure_trials::CureTrials;
use laggard_run::Timeline;
use laggard_sim::{MessageId, NodeId, action::Command, scenario::PresetChange};
use prevention::ChangedReplay;
pub use recurrence_curve::{RecurrenceCurve, RecurrenceMoment};
pub use recurrence_survey::RecurrenceSurvey;
pub use repair_attempt::{BlindOverwrite, DiagnosisSubject};
use repair_attempt::{MissingWrites, RepairAttempt, RepairGoal, SimulationFork};
pub use repair_options::effect;
use target::PreventionTarget;
pub use write_history::WriteHistory;

pub use crate::sentences::{ChangeCost, ChangeResult, RepairPlan};
use crate::{sentences::LongerWaits, snapshot::freshness::find_conflicts, statistics::CureRanking};

/// The effects of messages if they arrived now, in words.
pub type DeliveryPreviews = BTreeMap<MessageId, String>;

#[derive(Debug, Clone, PartialEq)]
pub struct TestedChange {
    pub change: PresetChange,
    pub result: ChangeResult,
    pub waits: LongerWaits,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct DiagnosisResult {
    /// `None` if nothing is missing, or if the answer is not known yet.
    pub repair: Option<RepairPlan>,
    pub tried: Vec<TestedChange>,
    /// The replica is in conflict with this one. Then the repair ends the conflict, and a prevention leaves none.
    pub conflict_with: Option<NodeId>,
    /// The present experiment.
    pub trying: Option<String>,
    /// The changes under many seeds so far, after [`Diagnosis::try_cures`].
    pub cures: Option<Arc<CureRanking>>,
}

#[derive(Debug)]
pub struct Diagnosis {
    findings: DiagnosisResult,
    /// The moment that the question is about. Every repair is tried from there.
    here: SimulationFork,
    goal: Option<RepairGoal>,
    /// Commands that may help, the smallest set first.
    repairs: VecDeque<Vec<Command>>,
    attempt: Option<RepairAttempt>,
    target: Option<PreventionTarget>,
    changes: VecDeque<PresetChange>,
    replay: Option<ChangedReplay>,
    trials: Option<CureTrials>,
}

impl Diagnosis {
    pub fn new(timeline: &Timeline, subject: &DiagnosisSubject) -> Self {
        let here = SimulationFork::of(timeline);
        let missing = |node, key| MissingWrites::at(&here, node, key).map(RepairGoal::Caught);
        let goal = match *subject {
            DiagnosisSubject::Replica(node, key) => {
                match find_conflicts(timeline, key).swap_remove(node.index()) {
                    Some(conflict) => Some(RepairGoal::ConflictEnded {
                        node,
                        other: conflict.with,
                        key,
                    }),
                    None => missing(node, key),
                }
            }
            DiagnosisSubject::Anomaly(ref anomaly) => missing(anomaly.node, anomaly.key),
            DiagnosisSubject::Overwrite(_) => None,
        };
        let target = PreventionTarget::for_subject(timeline, subject);
        let changes = target
            .as_ref()
            .map(|target| change_options::change_candidates(target, timeline));
        Self {
            target,
            changes: changes.unwrap_or_default(),
            ..Self::with_goal(here, goal)
        }
    }

    /// Finds out how all replicas come to hold the same.
    pub fn for_convergence(timeline: &Timeline) -> Self {
        let here = SimulationFork::of(timeline);
        let goal = RepairGoal::convergence(&here.simulation);
        Self::with_goal(here, goal)
    }

    fn with_goal(here: SimulationFork, goal: Option<RepairGoal>) -> Self {
        let repairs = goal
            .as_ref()
            .map(|goal| repair_options::repair_candidates(&here.simulation, goal));
        let conflict_with = if let Some(RepairGoal::ConflictEnded { other, .. }) = goal {
            Some(other)
        } else {
            None
        };
        Self {
            findings: DiagnosisResult {
                conflict_with,
                ..DiagnosisResult::default()
            },
            here,
            goal,
            repairs: repairs.unwrap_or_default(),
            attempt: None,
            target: None,
            changes: VecDeque::new(),
            replay: None,
            trials: None,
        }
    }

    pub fn findings(&self) -> &DiagnosisResult {
        &self.findings
    }

    /// Also plays each change under many seeds, after all other experiments. `timeline` is that of [`Self::new`].
    pub fn try_cures(&mut self, timeline: &Timeline) {
        if let (Some(target), None) = (&self.target, &self.trials) {
            let changes = change_options::change_candidates(target, timeline);
            self.trials = Some(CureTrials::new(target, changes.into_iter()));
        }
    }

    pub fn is_over(&self) -> bool {
        let has_experiment = self.attempt.is_some() || self.replay.is_some();
        let has_trials = self.trials.as_ref().is_some_and(|trials| !trials.is_over);
        !has_experiment && !has_trials && self.repairs.is_empty() && self.changes.is_empty()
    }

    /// Goes on for about `steps` steps of the simulation.
    pub fn advance(&mut self, steps: u64) {
        let mut left = steps;
        while left > 0 && !self.is_over() {
            left -= 1;
            self.work(&mut left);
        }
        self.findings.trying = self.trying();
    }

    #[must_use]
    pub fn finish(mut self) -> DiagnosisResult {
        while !self.is_over() {
            self.advance(u64::MAX);
        }
        self.findings
    }

    fn trying(&self) -> Option<String> {
        if self.attempt.is_some() || !self.repairs.is_empty() {
            return Some("what will help".into());
        }
        let change = self
            .replay
            .as_ref()
            .map(|replay| &replay.change)
            .or(self.changes.front())?;
        Some(change.description.clone())
    }

    fn work(&mut self, left: &mut u64) {
        if let (Some(attempt), Some(goal)) = (&mut self.attempt, &self.goal) {
            let Poll::Ready(helped_after) = attempt.advance(goal, left) else {
                return;
            };
            let commands = self
                .attempt
                .take()
                .map_or_else(Vec::new, |attempt| attempt.commands);
            if let Some(time) = helped_after {
                self.repairs.clear();
                let by_itself = commands.is_empty();
                let plan = if by_itself {
                    RepairPlan::ByItself(time)
                } else {
                    RepairPlan::Commands(commands, time)
                };
                self.findings.repair = Some(plan);
            }
        } else if let Some(commands) = self.repairs.pop_front() {
            self.attempt = RepairAttempt::new(&self.here, commands);
        } else if let (Some(replay), Some(target)) = (&mut self.replay, &self.target) {
            let Poll::Ready(result) = replay.advance(target, left) else {
                return;
            };
            let waits = replay.longer_waits(target);
            let change = self.replay.take().map(|replay| replay.change);
            if let (Some(change), Some(result)) = (change, result) {
                if let ChangeResult::Prevented(_) = result {
                    self.changes.retain(|other| !change.covers(other));
                }
                self.findings.tried.push(TestedChange {
                    change,
                    result,
                    waits,
                });
            }
            return;
        } else if let (Some(change), Some(target)) = (self.changes.pop_front(), &self.target) {
            self.replay = ChangedReplay::new(target, change);
            return;
        } else if let (Some(trials), Some(target)) = (&mut self.trials, &self.target) {
            let newer = trials.advance(target, left).map(Arc::new);
            self.findings.cures = newer.or(self.findings.cures.take());
            return;
        }
        if self.attempt.is_none() && self.repairs.is_empty() {
            self.findings.repair.get_or_insert(RepairPlan::Nothing);
        }
    }
}
