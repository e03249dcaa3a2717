//! Tries the fixes for a cause, the most specific first, until enough of them are confirmed.
//!
//! For a failed operation, the candidates always include another replica, another attempt and a
//! longer timeout. If a decisive step tells a primary to follow another server, that order is tried
//! the other way round. `remote_apply` is tried with the present synchronous standbys first, and
//! then with all. No repair is tried if a replica has missed a delete for longer than the grace
//! period, because a repair after the next compaction would spread the deleted value.
//!
//! A fix that sends operations to one replica is tried with up to three, and names the one with the
//! fewest new errors. Of two candidates with the same options, only the first is listed. With
//! `--seeds`, a fix is left out if its row would be no better than that of no change.

use std::collections::VecDeque;

use laggard_run::Timeline;
use laggard_sim::{KeyId, scenario::PresetChange, work};

use super::{
    FIX_TABLE, Fix, FixOutcome, FixPlatform, FixReport, SearchState, TestedFix,
    baseline::{Baseline, BaselineProgress, BaselineRun},
    context::FixContext,
    figures::FigureRuns,
    problem::Problem,
    stretch::Stretch,
    table::Popularity,
    trial::{self, Trial, TrialProgress},
};
use crate::{cause::CauseKind, subject::DiagnosisSubject};

/// The most fixes that are recommended to the user, in [`FixReport::named`].
const MAX_NAMED: usize = 3;
/// A fix that acts on one replica is tried with at most this many replicas.
const MAX_CHOICES: usize = 3;

/// One run may take this part of the [`work`] that is left.
const SHARES_OF_WORK: u64 = 3;

/// The search for the fixes of one problem. It works in slices, which are measured in steps of the
/// simulation, so its results are the same on every machine.
#[derive(Debug)]
pub struct FixSearch {
    report: FixReport,
    /// `None` once the unchanged run has ended, or if there is nothing to play.
    baseline_run: Option<Box<BaselineRun>>,
    baseline: Option<Box<Baseline>>,
    /// The fixes that address the cause.
    untried_for_cause: VecDeque<Fix>,
    /// The other fixes that the system has.
    untried_others: VecDeque<Fix>,
    trial: Option<Box<Trial>>,
    /// The best result so far, while the trial repeats a fix with another replica.
    best_choice: Option<TestedFix>,
    scope: Scope,
    figure_runs: Option<FigureRuns>,
}

/// How much a search does.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Scope {
    Named,
    Everything,
    EverythingWithFigures,
}

/// Orders the trials of one fix with different replicas. The least is the best.
#[derive(Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Flaws {
    keeps_problem: bool,
    needs_luck_or_harms: bool,
    new_failures: u64,
}

impl Flaws {
    fn of(tested: &TestedFix) -> Self {
        Self {
            keeps_problem: !tested.outcome.helps(),
            needs_luck_or_harms: !tested.outcome.removes_the_problem() || tested.is_lossy_order,
            new_failures: tested.rerun.new_failures(),
        }
    }
}

/// Orders different fixes that all help, when they compete for a place. The least is the best.
fn weakness(tested: &TestedFix) -> impl Ord + use<> {
    let needs_luck = tested.bad_luck.is_some() && tested.kept_guarantees.is_empty();
    (
        needs_luck,
        !tested.fix.is_essential(),
        tested.outcome.harms_others(),
        tested.is_partial,
        tested.outcome == FixOutcome::ErrorInstead,
        // Of two levels that both work, the one that adds no anomaly is named.
        tested.fix.is_textbook && tested.rerun.adds_anomaly(),
    )
}

/// Returns true for an operator's order that helps against the cause, and loses no write.
fn is_safe_order(tested: &TestedFix) -> bool {
    tested.fix.entry.change.is_order()
        && tested.fix.addresses_cause
        && tested.outcome.helps()
        && !tested.is_lossy_order
}

impl FixSearch {
    /// Prepares the search for `subject`, as seen from the playhead of `timeline`.
    pub fn new(timeline: &Timeline, subject: &DiagnosisSubject) -> Self {
        let problem = Problem::of(timeline, subject);
        let mut baseline_run = None;
        let state = match problem {
            None => SearchState::Harmless,
            Some(_) if has_program(timeline) => SearchState::OwnProgram,
            // A run that has dropped its oldest commands cannot be played from its start.
            Some(_) if timeline.pruned().is_some() => SearchState::TooLong,
            Some(problem) => {
                baseline_run = Some(Box::new(BaselineRun::new(problem, timeline)));
                SearchState::Searching(None)
            }
        };
        let mut search = Self::empty();
        search.report.state = state;
        search.baseline_run = baseline_run;
        search
    }

    /// Returns a search that has nothing to try.
    pub(crate) fn empty() -> Self {
        Self {
            report: FixReport::default(),
            baseline_run: None,
            baseline: None,
            untried_for_cause: VecDeque::new(),
            untried_others: VecDeque::new(),
            trial: None,
            best_choice: None,
            scope: Scope::Named,
            figure_runs: None,
        }
    }

    /// Works like [`Self::new`], but uses only a stretch of a long run, if one shows the problem.
    pub(crate) fn bounded(timeline: &Timeline, subject: &DiagnosisSubject) -> Self {
        let mut search = Self::new(timeline, subject);
        if let Some(whole) = &search.baseline_run
            && let Some(stretch) = Stretch::around(&whole.problem, timeline)
        {
            search.report.stretch = Some(stretch.times.clone());
            search.baseline_run = Some(Box::new(BaselineRun::from(stretch)));
        }
        search
    }

    /// Makes the search also try everything else that the system has. The named fixes stay the same.
    pub fn try_everything(&mut self) {
        self.scope = self.scope.max(Scope::Everything);
    }

    /// Works like [`Self::try_everything`], and then plays each change under many seeds.
    pub fn measure_everything(&mut self) {
        self.scope = Scope::EverythingWithFigures;
    }

    /// Returns the results so far.
    pub fn report(&self) -> &FixReport {
        &self.report
    }

    /// Returns true if no work is left.
    pub fn is_over(&self) -> bool {
        let has_more_to_try = self.scope > Scope::Named && !self.untried_others.is_empty();
        let has_more_to_measure = self.scope == Scope::EverythingWithFigures
            && self.baseline.is_some()
            && !self.figure_runs.as_ref().is_some_and(FigureRuns::is_over);
        !self.report.is_searching()
            && self.trial.is_none()
            && !has_more_to_try
            && !has_more_to_measure
    }

    /// Does all the work that is left, and returns its results.
    #[must_use]
    pub fn finish(mut self) -> FixReport {
        while !self.is_over() {
            let mut unlimited_steps = u64::MAX;
            self.work(&mut unlimited_steps);
        }
        self.report
    }

    /// Advances the current run by about `steps_left` steps and subtracts them, or begins the next run.
    pub fn work(&mut self, steps_left: &mut u64) {
        if let Some(playing) = self.baseline_run.take() {
            match work::with_share(SHARES_OF_WORK, || playing.advance(steps_left)) {
                Some(BaselineProgress::Unfinished(playing)) => self.baseline_run = Some(playing),
                Some(BaselineProgress::Played(baseline)) => self.list_fixes(baseline),
                Some(BaselineProgress::Harmless) => self.report.state = SearchState::Harmless,
                Some(BaselineProgress::TooLong) => self.report.state = SearchState::TooLong,
                None => {
                    self.report.state = SearchState::TooLong;
                    self.report.is_out_of_work = true;
                }
            }
            return;
        }
        let next = if self.trial.is_none() {
            self.take_next_fix()
        } else {
            None
        };
        let Some(baseline) = &self.baseline else {
            return;
        };
        if let Some(fix) = next {
            self.trial = Trial::new(fix, baseline).map(Box::new);
            *steps_left = steps_left.saturating_sub(trial::OVERHEAD_STEPS);
        } else if let Some(trial) = self.trial.take() {
            let name = trial.fix().change.description.clone();
            match work::with_share(SHARES_OF_WORK, || trial.advance(baseline, steps_left)) {
                Some(TrialProgress::Unfinished(trial)) => self.trial = Some(trial),
                Some(TrialProgress::Tested(tested)) => self.end_trial(Some(*tested)),
                Some(TrialProgress::Unfit) => self.end_trial(None),
                Some(TrialProgress::TooLong) => self.end_long_trial(name),
                None => {
                    self.report.is_out_of_work = true;
                    self.end_long_trial(name);
                }
            }
            self.report.provisional = self.provisional_fix();
        } else if self.scope == Scope::EverythingWithFigures {
            let runs = self
                .figure_runs
                .get_or_insert_with(|| FigureRuns::new(&baseline.schedule, &self.report));
            if let Some(figures) = runs.advance(&baseline.schedule, steps_left) {
                self.report.figures = Some(figures.into());
            }
        }
    }

    /// Returns the fix that is being tested, if it has worked so far and would take a free place.
    fn provisional_fix(&self) -> Option<TestedFix> {
        let results = self
            .best_choice
            .iter()
            .chain(self.trial.as_ref()?.first_result());
        let mut tested = results
            .filter(|tested| !self.is_redundant(tested))
            .find(|tested| self.can_name(tested) && self.rival_of(tested).is_none())?
            .clone();
        if self.report.stretch.is_some() {
            tested.rerun.keep_only_counts();
        }
        Some(tested)
    }

    /// Stores the baseline, queues every fix that the system has, and fills in the parts of the
    /// report that need no trial. The fixes for the most decisive cause come first.
    fn list_fixes(&mut self, baseline: Box<Baseline>) {
        let platform = FixPlatform::of(&baseline.schedule.scenario);
        let cause_priority = |causes: &[CauseKind]| {
            baseline
                .causes
                .iter()
                .position(|cause| causes.contains(cause))
        };
        let mut fixes = all_fixes(&baseline.context, &baseline.causes);
        if self.report.stretch.is_some() {
            // No step can be inserted beside the operations of a real workload.
            let paces_operations = |set: &String| {
                ["before.read", "before.write", "after.read", "after.write"]
                    .iter()
                    .any(|path| set.starts_with(path))
            };
            fixes.retain(|fix| !fix.change.set.iter().any(paces_operations));
        }
        fixes.sort_by_key(|fix| {
            (
                cause_priority(&fix.entry.causes).unwrap_or(baseline.causes.len()),
                !fix.is_textbook,
                fix.entry.popularity,
            )
        });
        (self.untried_for_cause, self.untried_others) =
            fixes.into_iter().partition(|fix| fix.addresses_cause);
        self.report.not_simulated = FIX_TABLE.not_simulated.iter().find(|candidate| {
            candidate.system == platform
                && candidate
                    .needs
                    .is_none_or(|it| it.holds(&baseline.context, &baseline.causes))
                && (!candidate.for_reads || baseline.problem.is_about_reads())
                && cause_priority(&candidate.causes).is_some()
        });
        for entry in &FIX_TABLE.fixes {
            if let Some(instead) = entry.lacking.get(&platform)
                && cause_priority(&entry.causes).is_some()
                && let Some(written) = entry.change.written_for(&baseline.context, 0)
            {
                let name = written.fill_prose(&entry.name);
                let note = format!("Left out: {name}. The real system has {}.", instead.words);
                self.report.lacking.push(note);
            }
        }
        self.baseline = Some(baseline);
    }

    /// Removes the next fix from its queue, and updates the state of the report. Once no candidate
    /// is left, it sorts the named fixes and marks them as final.
    fn take_next_fix(&mut self) -> Option<Fix> {
        if self.report.is_searching() {
            if let Some(fix) = self.take_next_candidate() {
                self.report.state = SearchState::Searching(Some(fix.change.description.clone()));
                return Some(fix);
            }
            self.finish_named_fixes();
        }
        if self.scope == Scope::Named {
            return None;
        }
        self.untried_others.pop_front()
    }

    /// Makes the named fixes final. A search of a wider scope goes on with all the others.
    fn finish_named_fixes(&mut self) {
        self.untried_others.append(&mut self.untried_for_cause);
        self.report.named.sort_by_key(TestedFix::order);
        self.report.state = SearchState::Done;
    }

    /// Removes the next fix that could still be named from its queue. Only one fix of each family
    /// is named, so those whose family already has a complete fix move to the other queue. An
    /// essential fix is always tried.
    fn take_next_candidate(&mut self) -> Option<Fix> {
        let complete_fixes = || {
            self.report
                .named
                .iter()
                .filter(|tested| tested.outcome == FixOutcome::Prevents)
                .filter(|tested| !tested.is_partial && !tested.is_lossy_order)
        };
        let is_full = complete_fixes().count() == MAX_NAMED;
        while let Some(fix) = self.untried_for_cause.pop_front() {
            let has_relative =
                complete_fixes().any(|named| named.fix.entry.is_related_to(fix.entry));
            if fix.is_essential() || !(is_full || has_relative) {
                return Some(fix);
            }
            self.untried_others.push_back(fix);
        }
        None
    }

    /// Tries the same fix with the next replica if this one fails or makes other operations fail.
    /// Otherwise it records the best result.
    fn end_trial(&mut self, tested: Option<TestedFix>) {
        let retry = tested.as_ref().and_then(|tested| self.retry_of(tested));
        let results = self.best_choice.take().into_iter().chain(tested);
        let best = results.min_by_key(Flaws::of);
        if let Some(retry) = retry {
            self.trial = Some(Box::new(retry));
            self.best_choice = best;
        } else if let Some(best) = best {
            self.add_result(best);
        }
    }

    /// Ends the trial of the fix with this `name`, which has reached a limit.
    fn end_long_trial(&mut self, name: String) {
        if self.best_choice.is_none() {
            self.report.too_long.push(name);
        }
        self.end_trial(None);
    }

    /// Returns the trial of the same fix with the next replica, unless `tested` has no flaws.
    fn retry_of(&self, tested: &TestedFix) -> Option<Trial> {
        let Fix { rank, choice, .. } = tested.fix;
        if Flaws::of(tested) == Flaws::default() || choice + 1 >= MAX_CHOICES {
            return None;
        }
        let baseline = self.baseline.as_ref()?;
        let next = Fix::new(rank, choice + 1, &baseline.context, &baseline.causes)?;
        Trial::new(next, baseline)
    }

    /// Records a result, unless an earlier fix has the same options. One rerun cannot confirm two
    /// different pieces of advice. An order that loses no write displaces all that do.
    fn add_result(&mut self, mut tested: TestedFix) {
        if self.is_redundant(&tested) {
            return;
        }
        if is_safe_order(&tested) {
            self.report.named.retain(|it| !it.is_lossy_order);
            self.report.others.retain(|it| !it.is_lossy_order);
        }
        if self.report.stretch.is_some() {
            tested.rerun.keep_only_counts();
        }
        if self.can_name(&tested) {
            self.add_candidate(tested);
        } else {
            self.report.others.push(tested);
        }
    }

    fn is_redundant(&self, tested: &TestedFix) -> bool {
        let mut earlier = self.report.named.iter().chain(&self.report.others);
        earlier.any(|other| {
            other.fix.has_same_options(&tested.fix) || tested.is_lossy_order && is_safe_order(other)
        })
    }

    /// A fix can be named only if it addresses the cause and helps. A rare and costly fix, or one
    /// under which nobody can write, is named only if there is nothing better.
    fn can_name(&self, tested: &TestedFix) -> bool {
        let is_candidate =
            self.report.is_searching() && tested.fix.addresses_cause && tested.outcome.helps();
        let is_costly = tested.rerun.new_failures() > 0
            || !matches!(tested.outcome, FixOutcome::Prevents | FixOutcome::NeedsLuck);
        let is_rare = tested.fix.entry.popularity == Popularity::Rare;
        let is_far_fetched = (is_rare && is_costly || tested.stops_every_writer)
            && self
                .report
                .named
                .iter()
                .any(|named| !named.is_partial && named.outcome.removes_the_problem());
        is_candidate && !is_far_fetched
    }

    /// Returns the index of the named fix of the same family, or of the weakest if the list is full.
    fn rival_of(&self, tested: &TestedFix) -> Option<usize> {
        let named = &self.report.named;
        let is_related = |other: &TestedFix| other.fix.entry.is_related_to(tested.fix.entry);
        match named.iter().position(is_related) {
            None if named.len() == MAX_NAMED => {
                (0..MAX_NAMED).max_by_key(|index| weakness(&named[*index]))
            }
            related => related,
        }
    }

    /// Names `tested` unless it has a rival. It replaces a rival only if that is weaker.
    fn add_candidate(&mut self, tested: TestedFix) {
        let rival = self.rival_of(&tested);
        let named = &mut self.report.named;
        match rival {
            None => named.push(tested),
            Some(index) if weakness(&tested) >= weakness(&named[index]) => {
                self.report.others.push(tested);
            }
            Some(index) => {
                let replaced = std::mem::replace(&mut named[index], tested);
                self.report.others.push(replaced);
            }
        }
    }
}

/// Returns every change that the system of `timeline` has, in the order of the table. None has been tried.
pub fn possible_changes(timeline: &Timeline, key: KeyId) -> Vec<PresetChange> {
    if has_program(timeline) {
        return Vec::new();
    }
    let Some(problem) = Problem::any(timeline, key) else {
        return Vec::new();
    };
    let context = FixContext::of(&problem, timeline, timeline);
    let fixes = all_fixes(&context, &[]);
    fixes.into_iter().map(|fix| fix.change).collect()
}

fn has_program(timeline: &Timeline) -> bool {
    timeline.simulation().settings().program().is_some()
}

fn all_fixes(context: &FixContext, causes: &[CauseKind]) -> Vec<Fix> {
    let ranks = 0..FIX_TABLE.fixes.len();
    ranks
        .filter_map(|rank| Fix::new(rank, 0, context, causes))
        .collect()
}
