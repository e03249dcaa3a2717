//! What the screen remembers of the runs to which undo or redo can return.

use std::{
    ptr,
    sync::{Arc, Weak},
};

use laggard_sim::scenario::Scenario;

use super::question::QuestionResult;

#[derive(Debug, Default)]
pub(crate) struct InactiveRuns {
    runs: Vec<InactiveRun>,
    shown: Weak<Scenario>,
}

#[derive(Debug)]
pub(crate) struct InactiveRun {
    /// Identifies the run. It expires when the session forgets the run.
    pub(crate) scenario: Weak<Scenario>,
    pub(crate) preset: Option<String>,
    /// The results of the votes on its questions.
    pub(crate) results: Vec<QuestionResult>,
}

impl InactiveRuns {
    pub(crate) fn add(&mut self, run: InactiveRun) {
        self.runs.retain(|other| {
            other.scenario.strong_count() > 0 && !other.scenario.ptr_eq(&run.scenario)
        });
        self.shown = run.scenario.clone();
        self.runs.push(run);
    }

    /// Returns the name under which the user opened a preset.
    pub(crate) fn name_of(&self, scenario: &Arc<Scenario>) -> Option<&String> {
        self.runs[self.index_of(scenario)?].preset.as_ref()
    }

    /// Returns true if the screen has already shown this run, and no other since.
    pub(crate) fn is_shown(&self, scenario: &Arc<Scenario>) -> bool {
        ptr::eq(self.shown.as_ptr(), Arc::as_ptr(scenario))
    }

    /// Notes which run is shown. Returns it if the screen has just come back to it.
    pub(crate) fn follow(&mut self, scenario: &Arc<Scenario>) -> Option<InactiveRun> {
        if self.is_shown(scenario) {
            return None;
        }
        self.shown = Arc::downgrade(scenario);
        let index = self.index_of(scenario)?;
        Some(self.runs.swap_remove(index))
    }

    fn index_of(&self, scenario: &Arc<Scenario>) -> Option<usize> {
        self.runs
            .iter()
            .position(|run| ptr::eq(run.scenario.as_ptr(), Arc::as_ptr(scenario)))
    }
}
