//! The results of a search for fixes, and their words.

use std::{fmt, sync::Arc};

use laggard_sim::{
    SimDuration,
    protocol::program::NotForPrograms,
    scenario::{PresetChange, Scenario},
    units::write_duration,
};
use laggard_support::text::capitalize;
use strum::{EnumIter, IntoEnumIterator as _};

use super::{
    Caveats, FIX_TABLE, FixFigures, Platform, Practice, Price, UnsimulatedPractice,
    circumstances::Circumstances,
};
use crate::cause::CauseKind;

/// The heading of the fixes under which a fault of the run has no meaning.
const UNTESTED: &str = "Fixes that may work, but were not tested against the same fault";
/// The heading of the fixes that are [partial](TestedFix::is_partial).
const PARTIAL: &str = "Fixes that help this write, but not every write in the run";

/// A practice of the table, made to measure for one run.
#[derive(Debug, Clone, PartialEq)]
pub struct Fix {
    /// The entry of the table.
    pub practice: &'static Practice,
    /// The name of the fix, and its options for `--set`.
    pub change: PresetChange,
    /// The fix in the system's own words. The text is empty if the name has them already.
    pub words: String,
    /// What the fix does not prevent.
    pub leaves_open: String,
    /// True if the table lists the fix for the cause of the problem.
    pub addresses_cause: bool,
    /// The place of the practice in the table, which has the safest first.
    pub(super) rank: usize,
    pub(super) timer: Option<SimDuration>,
}

/// A fix, and what happened in the runs that had it.
#[derive(Debug, Clone)]
pub struct TestedFix {
    /// The fix. Its options give exactly the run that was judged.
    pub fix: Fix,
    /// Whether it removed the problem.
    pub outcome: FixOutcome,
    /// True if it saves the problem's write, but the same anomaly strikes other writes of its run.
    pub is_partial: bool,
    /// What it cost.
    pub price: Price,
    /// What its runs have not shown.
    pub caveats: Caveats,
    /// The preset with the fix.
    pub scenario: Arc<Scenario>,
}

/// What a change does about a problem.
#[derive(Debug, Clone, Copy, PartialEq, Eq, EnumIter)]
pub enum FixOutcome {
    /// The problem is gone.
    Prevents,
    /// The problem is gone, because one of its operations fails.
    ErrorInstead,
    /// The problem returns if the faults are shifted a little, or under another seed.
    OnlyAtThatMoment,
    /// The problem shows again once the run has recovered and settled.
    WrongInTheEnd,
    /// The problem is gone, but more writes are lost, or the cache keeps another old value.
    HarmsOtherwise,
    /// The problem remains.
    NoEffect,
}

/// How far a search has come.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum SearchState {
    /// No client is affected, so there is nothing to prevent.
    #[default]
    Harmless,
    /// The run is too long to be played again.
    TooLong,
    /// The run has a user's program, which no setting can fix.
    OwnProgram,
    /// The named fixes may still change. The text names the fix that is being tried.
    Searching(Option<String>),
    /// The named fixes are final.
    Done,
}

/// What a [`FixSearch`](super::FixSearch) has found so far.
#[derive(Debug, Clone, Default)]
pub struct FixReport {
    /// How far the search has come.
    pub state: SearchState,
    /// At most three confirmed fixes for the cause, the safest first.
    pub named: Vec<TestedFix>,
    /// Everything else that was tried.
    pub others: Vec<TestedFix>,
    /// What practitioners also do against the cause, if the simulation cannot try it.
    pub not_simulated: Option<&'static UnsimulatedPractice>,
    /// True if a fix must remove every anomaly of one kind, because a workload causes them.
    pub is_about_workload: bool,
    /// True if the problem is a stale replica. A fix must then protect a read there, but need not
    /// bring the replica up to date.
    pub is_about_replica: bool,
    /// The figures over many seeds, if they were asked for.
    pub figures: Option<Arc<FixFigures>>,
}

/// Tested fixes that had the same result.
#[derive(Debug)]
pub struct FixGroup<'a> {
    /// The result, as a heading.
    pub heading: &'static str,
    /// The fixes, the safest first.
    pub fixes: Vec<&'a TestedFix>,
}

impl Fix {
    /// Returns the practice at `rank` in the table for a run, or `None` if the platform lacks it or
    /// it makes no sense there.
    pub(super) fn new(
        rank: usize,
        platform: Platform,
        run: &Circumstances,
        causes: &[CauseKind],
    ) -> Option<Self> {
        let practice = &FIX_TABLE.practices[rank];
        let wording = practice.wording(platform)?;
        let written = practice.change.written_for(run)?;
        let time = written.time.map(|time| write_duration(time.as_nanos()));
        let spaced_time = time
            .as_ref()
            .map(crate::sentences::spaced_duration)
            .unwrap_or_default();
        let filled = |text: &str| {
            text.replace("{time}", time.as_deref().unwrap_or_default())
                .replace("{replica}", written.replica.as_deref().unwrap_or_default())
        };
        let change = PresetChange {
            set: written.set.clone(),
            description: filled(&practice.name),
        };
        let mut change = change.overriding(run.commands.iter());
        for assignment in &mut change.set {
            if let Some(short) = assignment.strip_prefix("cluster.replication.") {
                *assignment = short.to_owned();
            }
        }
        (!change.set.is_empty()).then(|| Self {
            practice,
            change,
            words: filled(&wording.words),
            leaves_open: filled(&practice.left_open(causes).replace("{time}", &spaced_time)),
            addresses_cause: causes.iter().any(|cause| practice.causes.contains(cause)),
            rank,
            timer: written.time,
        })
    }

    /// Returns the name of the fix as the beginning of a line.
    pub fn title(&self) -> String {
        capitalize(&self.change.description)
    }

    /// Returns [`Self::title`], followed by the system's own words.
    pub fn full_title(&self) -> String {
        if self.words.is_empty() {
            self.title()
        } else {
            format!("{} ({})", self.title(), self.words)
        }
    }
}

impl TestedFix {
    /// Returns the price in any run, and the one that was measured in this run.
    pub fn price_remark(&self) -> FixRemark<'_> {
        let measured = self
            .price
            .text()
            .map(|text| format!("In this run, {text}."));
        FixRemark::new(
            &self.fix.practice.price,
            [measured, self.caveats.crossing_text()],
        )
    }

    /// Works like [`Self::price_remark`], for a place that shows the measured figures elsewhere.
    pub fn price_remark_without_figures(&self) -> FixRemark<'_> {
        FixRemark::new(
            &self.fix.practice.price,
            [None, self.caveats.crossing_text()],
        )
    }

    /// Returns what the fix does not prevent in any run, and what remains in this run.
    pub fn leaves_open_remark(&self) -> FixRemark<'_> {
        let remaining = self.price.remaining_text();
        let remaining = remaining.map(|text| format!("With this fix, the run still has {text}."));
        FixRemark::new(
            &self.fix.leaves_open,
            [remaining, self.caveats.untested_text()],
        )
    }
}

/// A few sentences about a drawback of a fix.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FixRemark<'a> {
    /// The sentence that is true of any run.
    pub general: &'a str,
    /// The sentences about what was found in this run.
    pub in_this_run: Option<String>,
}

impl<'a> FixRemark<'a> {
    fn new(general: &'a str, findings: [Option<String>; 2]) -> Self {
        let findings: Vec<String> = findings.into_iter().flatten().collect();
        Self {
            general,
            in_this_run: (!findings.is_empty()).then(|| findings.join(" ")),
        }
    }
}

impl fmt::Display for FixRemark<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.in_this_run {
            Some(in_this_run) => write!(f, "{} {in_this_run}", self.general),
            None => f.write_str(self.general),
        }
    }
}

impl FixOutcome {
    /// Returns true if a change with this outcome may be called a fix.
    pub fn removes_the_problem(self) -> bool {
        matches!(self, Self::Prevents | Self::ErrorInstead)
    }

    fn heading(self) -> &'static str {
        match self {
            Self::Prevents => "These fixes also prevent it",
            Self::ErrorInstead => "These fixes turn it into an error",
            Self::OnlyAtThatMoment => {
                "These fixes fail with another seed, or if a fault moves slightly"
            }
            Self::WrongInTheEnd => {
                "With these fixes, the data is still wrong after the run has settled"
            }
            Self::HarmsOtherwise => {
                "These fixes prevent it, but lose a write or leave the cache stale"
            }
            Self::NoEffect => "These fixes do not prevent it",
        }
    }
}

impl FixReport {
    /// Returns the heading above the named fixes.
    pub fn heading(&self) -> &'static str {
        let are_all =
            |test: fn(&TestedFix) -> bool| !self.named.is_empty() && self.named.iter().all(test);
        if are_all(is_untested) {
            UNTESTED
        } else if are_all(|tested| tested.is_partial) {
            PARTIAL
        } else if are_all(|tested| tested.fix.practice.ends_protection) {
            "This failure is a deliberate safeguard. Ways to turn it off"
        } else if self.is_about_replica {
            "Ways to keep clients from reading the old value, safest first"
        } else {
            "Ways to prevent it, safest first"
        }
    }

    /// Returns the heading that must come before the named fix at `index`, if that is the first one
    /// to which [`Self::heading`] does not apply because it is partial.
    pub fn subheading(&self, index: usize) -> Option<&'static str> {
        let first = self.named.iter().position(|tested| tested.is_partial)?;
        (first == index && self.heading() != PARTIAL).then_some(PARTIAL)
    }

    /// Returns true while the named fixes may still change.
    pub fn is_searching(&self) -> bool {
        matches!(self.state, SearchState::Searching(_))
    }

    /// Returns all tested fixes, grouped by their results. The named fixes come first.
    pub fn groups(&self) -> Vec<FixGroup<'_>> {
        let (mut untested, confirmed): (Vec<_>, Vec<_>) =
            self.named.iter().partition(|tested| is_untested(tested));
        untested.extend(self.group(UNTESTED, is_untested).fixes);
        let (mut partial, confirmed): (Vec<_>, Vec<_>) =
            confirmed.into_iter().partition(|tested| tested.is_partial);
        let is_other_partial =
            |tested: &TestedFix| tested.is_partial && !only_avoids(tested) && !is_untested(tested);
        partial.extend(self.group(PARTIAL, is_other_partial).fixes);
        let mut groups = vec![
            FixGroup {
                heading: self.heading(),
                fixes: confirmed,
            },
            FixGroup {
                heading: PARTIAL,
                fixes: partial,
            },
            FixGroup {
                heading: UNTESTED,
                fixes: untested,
            },
        ];
        for outcome in FixOutcome::iter() {
            groups.push(self.group(outcome.heading(), |tested| {
                tested.outcome == outcome
                    && !only_avoids(tested)
                    && !is_untested(tested)
                    && !tested.is_partial
            }));
            if outcome == FixOutcome::ErrorInstead {
                let heading = "These fixes avoid it in this script, but do not address its cause";
                groups.push(self.group(heading, |tested| {
                    only_avoids(tested) && !is_untested(tested)
                }));
            }
        }
        groups.retain(|group| !group.fixes.is_empty());
        groups
    }

    /// Returns the group of the other fixes that satisfy `is_member`.
    fn group(&self, heading: &'static str, is_member: impl Fn(&TestedFix) -> bool) -> FixGroup<'_> {
        let mut fixes: Vec<_> = self
            .others
            .iter()
            .filter(|tested| is_member(tested))
            .collect();
        fixes.sort_by_key(|tested| tested.fix.rank);
        FixGroup { heading, fixes }
    }

    /// Returns what to say if a finished search names no fix, or `None` if there is nothing to say.
    pub fn apology(&self) -> Option<String> {
        let mut text = match (&self.state, self.avoiding()) {
            (SearchState::TooLong, _) => {
                "The run is too long for fixes to be tested on it.".to_owned()
            }
            (SearchState::OwnProgram, _) => {
                format!("{}.", capitalize(&NotForPrograms::Fixes.to_string()))
            }
            (SearchState::Done, _) if !self.named.is_empty() => return None,
            (SearchState::Done, None) if self.is_about_workload => {
                "No single change removes every anomaly of this kind from the workload, although \
                 some changes may make it rarer."
                    .to_owned()
            }
            (SearchState::Done, None) => "None of the fixes that were tried helped.".to_owned(),
            (SearchState::Done, Some(tested)) => format!(
                "None of the usual fixes works here. This script avoids the problem with {}, which \
                 does not address its cause.",
                tested.fix.change.description
            ),
            (SearchState::Harmless | SearchState::Searching(_), _) => return None,
        };
        if let Some(practice) = self.not_simulated {
            text = format!("{text} In practice, try {}.", practice.words);
        }
        Some(text)
    }

    /// Returns the named fixes as plain sentences, or else the [apology](Self::apology).
    pub fn sentences(&self) -> Vec<String> {
        let problem = if self.is_about_replica {
            "a stale read there"
        } else {
            "it"
        };
        self.named
            .iter()
            .map(|tested| prevention_text(tested, problem))
            .chain(self.apology())
            .collect()
    }

    /// Returns the first change that removes the problem without addressing its cause.
    pub(super) fn avoiding(&self) -> Option<&TestedFix> {
        self.others.iter().find(|tested| only_avoids(tested))
    }
}

/// Says that a fix prevents `problem`, what it costs, and what it does not prevent.
fn prevention_text(tested: &TestedFix, problem: &str) -> String {
    let problem = if tested.is_partial {
        "it for this write, though not for every write"
    } else {
        problem
    };
    format!(
        "To prevent {problem}: {}. Cost: {} Does not prevent: {}",
        tested.fix.full_title(),
        tested.price_remark(),
        tested.leaves_open_remark()
    )
}

fn is_untested(tested: &TestedFix) -> bool {
    tested.outcome.removes_the_problem() && tested.caveats.is_untested()
}

fn only_avoids(tested: &TestedFix) -> bool {
    tested.outcome.removes_the_problem() && !tested.fix.addresses_cause
}
