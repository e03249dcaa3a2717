//! The state of the explanation panel, which `e` opens, and of the details panel, which Enter
//! opens.

use laggard_explain::{Explanation, fixes::FixReport};
use laggard_solver::Risk;
use laggard_view::KeyAtReplica;

#[derive(Debug, Default)]
pub(crate) struct ExplanationState {
    /// True while the panel explains the problem that the picture shows. Picking a replica ends that.
    pub(crate) follows_latest: bool,
    /// The place of that problem. The selection stays where it was, for the next read or write.
    pub(crate) subject: Option<KeyAtReplica>,
    choice: Choice,
    /// True if the user has asked what could go wrong. The panel then explains nothing else.
    pub(crate) is_about_risks: bool,
    /// The risk that the user has named or moved to.
    pub(crate) risk: Option<Risk>,
    /// The index of the unfolded call of a program.
    pub(crate) call: Option<usize>,
    /// The number of rows by which the details panel or the unfolded call is scrolled.
    pub(crate) scroll: usize,
}

/// The chosen entry of the list of fixes. It is no index, because the search reorders that list.
#[derive(Debug, Default)]
enum Choice {
    /// The user has not chosen yet.
    #[default]
    First,
    /// The fix with this name.
    Fix(String),
    AllChanges,
}

impl ExplanationState {
    /// Returns the index of the chosen entry. A fix that has lost its place is among all the other
    /// changes, whose entry follows the fixes.
    pub(crate) fn chosen(&self, report: &FixReport) -> usize {
        match &self.choice {
            Choice::First => 0,
            Choice::Fix(name) => report
                .listed()
                .take_while(|tested| tested.fix.change.description != *name)
                .count(),
            Choice::AllChanges => report.listed().count(),
        }
    }

    pub(crate) fn chosen_call(&self, explanation: &Explanation) -> Option<usize> {
        self.call.filter(|index| *index < explanation.calls.len())
    }

    pub(crate) fn has_chosen(&self) -> bool {
        !matches!(self.choice, Choice::First)
    }

    pub(crate) fn choose(&mut self, index: usize, report: &FixReport) {
        self.choice = match report.listed().nth(index) {
            Some(tested) => Choice::Fix(tested.fix.change.description.clone()),
            None if index == 0 => Choice::First,
            None => Choice::AllChanges,
        };
    }

    /// Goes back to the top. From now on the panel explains the selection.
    pub(crate) fn restart(&mut self) {
        *self = Self::default();
    }
}
