//! The results of a search for fixes, and the text that presents them.

use std::{ops::RangeInclusive, sync::Arc};

use laggard_sim::{
    SimDuration, SimTime,
    protocol::program::NotForPrograms,
    scenario::{PresetChange, Scenario},
    units::write_duration,
};
use laggard_support::text::capitalize;
use strum::{EnumIter, IntoEnumIterator as _};

use super::{
    Crossing, FIX_TABLE, FixEntry, FixFigures, Platform, UnsimulatedFix, context::FixContext,
};
use crate::{cause::CauseKind, rerun::Rerun, sentences::in_prose};

/// An entry of the table, with the timers and replicas that suit one run.
#[derive(Debug, Clone, PartialEq)]
pub struct Fix {
    /// The entry of the table.
    pub entry: &'static FixEntry,
    /// The name of the fix, and its options for `--set`.
    pub change: PresetChange,
    /// The fix in the system's own words. The text is empty if the name has them already.
    pub words: String,
    /// What the fix does not prevent.
    pub limits: String,
    /// True if the table lists the fix for the cause of the problem.
    pub addresses_cause: bool,
    /// The place of the fix in the table.
    pub(super) rank: usize,
    pub(super) timer: Option<SimDuration>,
    /// Which of the replicas that the entry could name this fix names, from 0.
    pub(super) choice: usize,
}

/// A fix, and what happened in the runs that had it.
#[derive(Debug, Clone)]
pub struct TestedFix {
    /// The fix. Its options give exactly the run that was judged.
    pub fix: Fix,
    /// Whether it removed the problem.
    pub outcome: FixOutcome,
    /// True if it saves the problem's write, but the same anomaly strikes other writes of its run.
    pub(super) is_partial: bool,
    /// How the run with the fix differs from the original.
    pub rerun: Rerun,
    /// A request that the fix sends across a partition, which a real client may not get past.
    pub crossing: Option<Crossing>,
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
    /// At most three confirmed fixes for the cause. Those that add no anomaly come first.
    pub named: Vec<TestedFix>,
    /// Everything else that was tried.
    pub others: Vec<TestedFix>,
    /// What practitioners also do against the cause, if the simulation cannot try it.
    pub not_simulated: Option<&'static UnsimulatedFix>,

    /// True if the problem is a stale replica. A fix must then protect a read there, but need not
    /// bring the replica up to date.
    pub is_about_replica: bool,
    /// The stretch of a long run on which the fixes were tried, or `None` for the whole run.
    pub stretch: Option<RangeInclusive<SimTime>>,
    /// The figures over many seeds, if they were asked for.
    pub figures: Option<Arc<FixFigures>>,
}

/// Tested fixes that had the same result.
#[derive(Debug)]
pub struct FixGroup<'a> {
    /// The result, as a heading.
    pub heading: &'static str,
    /// The fixes. Those that add no anomaly come first.
    pub fixes: Vec<&'a TestedFix>,
}

impl Fix {
    /// Returns the fix at `rank` in the table for a run, or `None` if the platform lacks it or
    /// it makes no sense there.
    pub(super) fn new(
        rank: usize,
        choice: usize,
        context: &FixContext,
        causes: &[CauseKind],
    ) -> Option<Self> {
        let entry = &FIX_TABLE.fixes[rank];
        let wording = entry.wording(Platform::of(&context.scenario))?;
        let written = entry.change.written_for(context, choice)?;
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
            description: entry.name.replace("{time}", &spaced_time).replace(
                "{replica}",
                &in_prose(written.replica.as_deref().unwrap_or_default()),
            ),
        };
        let mut change = change.overriding(context.commands.iter());
        // `--set` also accepts the shorter path, which is the one that the user is shown.
        for assignment in &mut change.set {
            if let Some(short) = assignment.strip_prefix("cluster.replication.") {
                *assignment = short.to_owned();
            }
        }
        (!change.set.is_empty()).then(|| Self {
            entry,
            change,
            words: filled(&wording.words),
            limits: filled(&entry.limits_for(causes).replace("{time}", &spaced_time)),
            addresses_cause: causes.iter().any(|cause| entry.causes.contains(cause))
                || (entry.for_any_failure && context.failure.is_some()),
            choice,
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
    /// Returns the general cost of the fix, followed by its crossing.
    pub fn cost_text(&self) -> String {
        let cost = &self.fix.entry.cost;
        match &self.crossing {
            Some(crossing) => format!("{cost} {}", crossing.text()),
            None => cost.clone(),
        }
    }

    /// Returns the sort key: fixes that add no anomaly come first, and then the table decides.
    pub(super) fn order(&self) -> impl Ord + use<> {
        (self.rerun.adds_anomaly(), self.fix.rank)
    }
}

impl FixOutcome {
    /// Returns true if a change with this outcome may be called a fix.
    pub fn removes_the_problem(self) -> bool {
        matches!(self, Self::Prevents | Self::ErrorInstead)
    }

    fn heading(self) -> &'static str {
        match self {
            Self::Prevents => "Other changes that prevent it",
            Self::ErrorInstead => "Changes that turn it into an error",
            Self::OnlyAtThatMoment => {
                "Changes that fail with another seed, or if a fault moves slightly"
            }
            Self::WrongInTheEnd => "Changes that leave the data wrong once the run has settled",
            Self::HarmsOtherwise => "Changes that prevent it, but damage other data",
            Self::NoEffect => "Changes that were not seen to prevent it",
        }
    }
}

impl FixReport {
    /// Returns the heading above the named fixes.
    pub fn heading(&self) -> &'static str {
        if self.is_about_replica {
            "Ways to keep clients from reading the old value"
        } else {
            "Ways to prevent it"
        }
    }

    /// Returns words such as `from 58 s to 60 s`, if the fixes were tried on a stretch.
    pub fn stretch_text(&self) -> Option<String> {
        let stretch = self.stretch.as_ref()?;
        Some(format!("from {} to {}", stretch.start(), stretch.end()))
    }

    /// Returns true while the named fixes may still change.
    pub fn is_searching(&self) -> bool {
        matches!(self.state, SearchState::Searching(_))
    }

    /// Returns all tested fixes, grouped by their results. The named fixes come first.
    pub fn groups(&self) -> Vec<FixGroup<'_>> {
        let mut groups = vec![FixGroup {
            heading: self.heading(),
            fixes: self.named.iter().collect(),
        }];
        for outcome in FixOutcome::iter() {
            let mut fixes: Vec<_> = self
                .others
                .iter()
                .filter(|tested| tested.outcome == outcome)
                .collect();
            fixes.sort_by_key(|tested| tested.order());
            groups.push(FixGroup {
                heading: outcome.heading(),
                fixes,
            });
        }
        groups.retain(|group| !group.fixes.is_empty());
        groups
    }

    /// Returns the sentences after the named fixes. They say why there are none, and what could not
    /// be simulated.
    pub fn notes(&self) -> Vec<String> {
        let mut notes = match self.state {
            SearchState::Harmless | SearchState::Searching(_) => return Vec::new(),
            SearchState::TooLong => {
                vec!["The run is too long for fixes to be tested on it.".to_owned()]
            }
            SearchState::OwnProgram => vec![format!(
                "{}.",
                capitalize(&NotForPrograms::Fixes.to_string())
            )],
            SearchState::Done if self.named.is_empty() => {
                vec!["None of the usual ways to prevent it passed every test.".to_owned()]
            }
            SearchState::Done => Vec::new(),
        };
        if let Some(stretch) = self.stretch_text() {
            notes.push(format!("The fixes were tried and counted only {stretch}."));
        }
        if let Some(entry) = self.not_simulated {
            notes.push(format!("General advice, not simulated: {}.", entry.words));
        }
        notes
    }

    /// Returns the named fixes as plain sentences, followed by the [notes](Self::notes).
    pub fn sentences(&self) -> Vec<String> {
        let problem = if self.is_about_replica {
            "a stale read there"
        } else {
            "it"
        };
        self.named
            .iter()
            .map(|tested| {
                format!(
                    "To prevent {problem}: {}. Result: {} Cost: {} Does not prevent: {}",
                    tested.fix.full_title(),
                    tested.rerun,
                    tested.cost_text(),
                    tested.fix.limits
                )
            })
            .chain(self.notes())
            .collect()
    }
}
