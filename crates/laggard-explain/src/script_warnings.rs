//! The warnings about the parts of a preset that are valid, but probably not what their author
//! meant. They never change a verdict or an exit status.

mod fault;
mod fault_watch;
mod reason;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use laggard_run::{RunOptions, RunReport, Timeline, is_cut_off, run_with};
use laggard_sim::{
    Fact, Seed, Simulation,
    action::OperationKind,
    scenario::{Scenario, ScriptStep, StepAction},
    work,
};

use self::fault_watch::FaultWatch;
use crate::short_timers::shortest_round_trip;

/// At most one in this many sentences of a lesson should lack a claim.
const SENTENCES_PER_MISSING_CLAIM: usize = 5;

/// The work of [`quick_warnings`], which takes a few hundredths of a second.
const QUICK_WORK: u64 = 50_000;

/// [`quick_warnings`] does not begin to play a script with more steps.
const QUICK_SCRIPT_STEPS: usize = 2_000;

/// Collects the warnings of a run from its facts, so that nothing is played twice.
///
/// They do not include [`Scenario::doubts`], which are known once the preset is loaded.
#[derive(Debug)]
pub struct ScriptWarnings {
    faults: Option<FaultWatch>,
}

impl ScriptWarnings {
    /// Prepares to watch a run of `scenario`.
    pub fn new(scenario: &Scenario) -> Self {
        let faults = are_faults_judged(scenario).then(|| FaultWatch::new(scenario));
        Self {
            faults: faults.flatten(),
        }
    }

    /// Takes the next fact of the run.
    #[inline]
    pub fn observe(&mut self, timeline: &Timeline, fact: &Fact) {
        if let Some(faults) = &mut self.faults {
            faults.observe(timeline, fact);
        }
    }

    /// Returns the warnings, each without a full stop.
    pub fn finish(self, report: &RunReport) -> Vec<String> {
        let timeline = &report.timeline;
        let scenario = timeline.simulation().scenario();
        // The rest of the run might have given a fault its effect.
        let is_whole = report.step_positions.len() == scenario.script.len()
            && !is_cut_off(timeline)
            && !work::is_spent();
        let mut warnings = match self.faults {
            Some(faults) if is_whole => reason::warnings(&faults.finish(timeline), timeline),
            _ => Vec::new(),
        };
        warnings.extend(warnings_without_run(scenario, timeline.seed()));
        warnings
    }
}

/// Plays `scenario` for its warnings, but so briefly that nobody waits for it. The faults of a run
/// that takes longer are not judged.
pub fn quick_warnings(scenario: &Arc<Scenario>, seed: Seed) -> Vec<String> {
    let mut warnings = ScriptWarnings::new(scenario);
    if warnings.faults.is_none() || scenario.script.len() > QUICK_SCRIPT_STEPS {
        return warnings_without_run(scenario, seed);
    }
    let unchecked = Arc::new(Scenario {
        expect: Vec::new(),
        ..Scenario::clone(scenario)
    });
    work::limited(QUICK_WORK, || {
        let report = run_with(&unchecked, seed, RunOptions::default(), |timeline, fact| {
            warnings.observe(timeline, fact);
        });
        warnings.finish(&report)
    })
}

/// Returns false if a fault may do nothing in this run for a good reason. A person has typed those
/// of a stored run, `--set` may be meant to disarm them, and a stage aims them at any program. A
/// level or a goal goes on with the user's moves.
fn are_faults_judged(scenario: &Scenario) -> bool {
    !is_stored(scenario)
        && scenario.original.is_none()
        && scenario.stage.is_none()
        && scenario.settings.program().is_none()
        && scenario.level.is_none()
        && scenario.goal.is_none()
}

fn is_stored(scenario: &Scenario) -> bool {
    scenario.saved.is_some() || scenario.is_saved_session()
}

fn warnings_without_run(scenario: &Arc<Scenario>, seed: Seed) -> Vec<String> {
    let mut warnings = Vec::new();
    if is_stored(scenario) {
        return warnings;
    }
    if scenario.settings.leaderless().is_some() {
        let start = Timeline::new(Arc::clone(scenario), seed);
        warnings.extend(short_timeout(start.simulation()));
    }
    if scenario.lesson.is_some() {
        warnings.extend(missing_claims(&scenario.script));
    }
    warnings
}

/// Returns a warning if no replica can collect the answers of a level before the timeout.
fn short_timeout(simulation: &Simulation) -> Option<String> {
    let settings = simulation.settings();
    let key = simulation.key_ids().next()?;
    let levels = [
        ("write", OperationKind::Write, settings.write_level),
        ("read", OperationKind::Read, settings.read_level),
    ];
    levels.into_iter().find_map(|(operation, kind, level)| {
        let timeout = settings.timeout_of(kind);
        let setting = if kind == OperationKind::Read && settings.read_timeout.is_some() {
            "read_timeout"
        } else {
            "timeout"
        };
        let round_trips = simulation.node_ids().filter_map(|node| {
            let zone = simulation.topology().zone_of(node);
            let answers = settings.block_for(level, zone).count;
            shortest_round_trip(simulation, node, key, answers.into())
        });
        let mut too_long = Vec::new();
        for round_trip in round_trips {
            too_long.push(Some(round_trip).filter(|time| *time > timeout)?);
        }
        let round_trip = too_long.into_iter().min()?;
        Some(format!(
            "the timeout of {timeout} is shorter than the round trip of {round_trip} that a \
             {operation} at {level} needs; set a longer `{setting}`, or a shorter `latency`"
        ))
    })
}

fn missing_claims(script: &[ScriptStep]) -> Option<String> {
    let mut sentences = 0;
    let mut lines_without_claim = Vec::new();
    for entry in script.chunk_by(|step, next| step.entry == next.entry) {
        if entry
            .iter()
            .any(|step| matches!(step.action, StepAction::Say(_)))
        {
            sentences += 1;
            if entry.iter().all(|step| step.claim.is_none()) {
                lines_without_claim.push(entry[0].line);
            }
        }
    }
    let line = lines_without_claim.first()?;
    let count = lines_without_claim.len();
    if count * SENTENCES_PER_MISSING_CLAIM <= sentences {
        return None;
    }
    Some(format!(
        "the sentence (line {line}): it has no claim, so the run cannot test it ({count} of \
         {sentences} have none); add one, such as `claim: {{read: last, stale: true}}`"
    ))
}
