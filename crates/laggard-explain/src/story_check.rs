//! Records how a run ends, and says so if a stored run no longer ends in that way.
//!
//! A stored run is its commands, and today's rules play them. This module only compares, and never
//! keeps a run from playing.

use std::{fmt, sync::Arc};

use laggard_preset::migrations::{StoredVersion, VERSION, changed_rules};
use laggard_run::{
    Player, Progress, QuietTime, RunReport, Timeline,
    check::AnomalyKind,
    script::{ScriptRunner, step_command},
};
use laggard_sim::{
    action::Command,
    scenario::{RunCounts, SavedStamp, Scenario},
    work,
};
use laggard_support::text::pluralize;

/// The steps for which saving waits until a run has settled, which take a fraction of a second.
const SETTLING_STEPS: u64 = 200_000;

/// What the user must know about a stored run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StoryNotice {
    /// The run ends differently than when it was stored.
    Differs {
        /// The version that stored it.
        version: String,
        /// How it ended then.
        then: RunCounts,
        /// How it ends now.
        now: RunCounts,
    },
    /// The run has no result, and rules that concern it have changed.
    MayDiffer {
        /// The version that stored it.
        version: String,
        /// What the rules are about, such as a system.
        subject: &'static str,
    },
}

impl StoryNotice {
    /// Checks a run that has been played to its end.
    pub fn of_report(report: &RunReport) -> Option<Self> {
        let run = &report.timeline;
        let scenario = run.simulation().scenario();
        // A run that was cut off says so itself, and has no end to compare.
        let stamp = match comparable_stamp(run) {
            Some(stamp) if !work::is_spent() => stamp,
            _ => return Self::of_scenario(scenario),
        };
        if let Some(then) = stamp.at_end {
            return Self::of_counts(stamp, then, final_counts(run));
        }
        let mut at_last_step = run.copy(None);
        at_last_step.seek(*report.step_positions.last()?);
        Self::of_counts(stamp, stamp.at_last_step?, counts_so_far(&at_last_step))
    }

    /// Checks a saved session whose last step `run` has just performed.
    pub fn of_session(run: &Timeline) -> Option<Self> {
        let Some(stamp) = comparable_stamp(run) else {
            return Self::of_scenario(run.simulation().scenario());
        };
        if let Some(then) = stamp.at_end {
            // A rule that adds a few steps must not cut the end off.
            let (Ok(now) | Err(now)) = settle(run, 4 * SETTLING_STEPS);
            return Self::of_counts(stamp, then, now);
        }
        Self::of_counts(stamp, stamp.at_last_step?, counts_so_far(run))
    }

    /// Checks a stored run that has no result, which needs no replay.
    pub fn of_scenario(scenario: &Scenario) -> Option<Self> {
        let stamp = scenario
            .saved
            .as_deref()
            .filter(|stamp| !has_result(stamp))?;
        let commands: Vec<&Command> = scenario.script.iter().filter_map(step_command).collect();
        Self::of_rules(stamp, scenario, &commands)
    }

    /// Returns a notice if a rule that these `commands` use has changed since the run was stored.
    pub fn of_rules(
        stamp: &SavedStamp,
        scenario: &Scenario,
        commands: &[&Command],
    ) -> Option<Self> {
        let version = StoredVersion::parse(&stamp.version).ok()?;
        Some(Self::MayDiffer {
            subject: changed_rules(version, scenario, commands)?,
            version: version.to_string(),
        })
    }

    /// Returns a notice if the counts of the run differ from those that were stored.
    pub fn of_counts(stamp: &SavedStamp, then: RunCounts, now: RunCounts) -> Option<Self> {
        let version = StoredVersion::parse(&stamp.version).ok()?.to_string();
        (then != now).then_some(Self::Differs { version, then, now })
    }
}

impl fmt::Display for StoryNotice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Differs { version, then, now } => {
                if version == VERSION {
                    f.write_str("This run no longer ends as it did when it was saved.")?;
                } else {
                    write!(
                        f,
                        "This run was saved under earlier rules (laggard {version})."
                    )?;
                }
                let pairs = count_phrases(then).into_iter().zip(count_phrases(now));
                let (then, now): (Vec<_>, Vec<_>) = pairs.filter(|(then, now)| then != now).unzip();
                write!(f, " Then: {}. Now: {}.", then.join(", "), now.join(", "))
            }
            Self::MayDiffer { version, subject } => write!(
                f,
                "This run was saved by laggard {version}, and the rules of {subject} may have \
                 changed since. It may end differently now."
            ),
        }
    }
}

/// Returns the stamp for a saved session that ends at the playhead of `run`.
pub fn stamp_of_session(run: &Timeline) -> SavedStamp {
    // The result of a program's run depends on a file that the user goes on editing.
    if run.simulation().settings().program().is_some() {
        return stamp_with(None, None);
    }
    match settle(run, SETTLING_STEPS) {
        Ok(counts) => stamp_with(Some(counts), None),
        Err(_) => stamp_with(None, Some(counts_so_far(run))),
    }
}

/// Returns the counts at the playhead. A journal records them with each request, so their cost must
/// not grow with the run.
pub fn counts_so_far(run: &Timeline) -> RunCounts {
    let ledger = run.ledger();
    let tally = ledger.tally;
    RunCounts {
        reads: tally.reads,
        stale_reads: tally.stale_reads,
        writes: tally.writes,
        lost_writes: ledger.anomalies().count_of(AnomalyKind::LostWrite),
        refused: tally.refused,
        timed_out: tally.timed_out,
        converged: ledger.diverged() == 0,
    }
}

/// Returns the counts that `laggard run` prints for a finished run.
fn final_counts(run: &Timeline) -> RunCounts {
    RunCounts {
        lost_writes: run.ledger().lost_writes(run.simulation()),
        converged: run.simulation().converged(),
        ..counts_so_far(run)
    }
}

/// Ends a copy of `run` as `laggard run` does after a script, and returns its counts. They are an
/// error if it has not ended within `steps`.
fn settle(run: &Timeline, mut steps: u64) -> Result<RunCounts, RunCounts> {
    let mut copy = run.fork();
    copy.set_quiet_time(QuietTime::PassAll);
    let scenario = Arc::clone(run.simulation().scenario());
    let mut player = Player::resuming(ScriptRunner::finished(scenario));
    loop {
        match player.advance(&mut copy, &mut steps) {
            Progress::Ended => return Ok(final_counts(&copy)),
            Progress::OutOfSteps | Progress::Halted(_) => return Err(final_counts(&copy)),
            Progress::Moved | Progress::StepDone(_) | Progress::ScriptEnded => {}
        }
    }
}

fn stamp_with(at_end: Option<RunCounts>, at_last_step: Option<RunCounts>) -> SavedStamp {
    SavedStamp {
        version: VERSION.into(),
        at_end,
        at_last_step,
    }
}

fn has_result(stamp: &SavedStamp) -> bool {
    stamp.at_end.is_some() || stamp.at_last_step.is_some()
}

/// Returns the stamp of the run's scenario if it has a result, unless the user has chosen another
/// seed or a program.
fn comparable_stamp(run: &Timeline) -> Option<&SavedStamp> {
    let scenario = run.simulation().scenario();
    let is_same_run = run.seed() == scenario.seed && scenario.settings.program().is_none();
    let stamp = scenario.saved.as_deref()?;
    (is_same_run && has_result(stamp)).then_some(stamp)
}

fn count_phrases(counts: &RunCounts) -> [String; 7] {
    let agreement = if counts.converged { "agree" } else { "differ" };
    [
        pluralize(counts.writes, "acknowledged write"),
        pluralize(counts.lost_writes, "lost write"),
        pluralize(counts.reads, "read"),
        pluralize(counts.stale_reads, "stale read"),
        pluralize(counts.refused, "refusal"),
        pluralize(counts.timed_out, "timeout"),
        format!("the replicas {agreement}"),
    ]
}
