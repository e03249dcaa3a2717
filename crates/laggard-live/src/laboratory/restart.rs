//! Begins a new run from a changed preset. The old run is kept, so that undo can return to it.

use std::{mem, sync::Arc};

use super::{
    request::NewRun,
    state::{KeptRun, Laboratory, LaboratoryOptions},
};
use crate::{
    sentences::StatusMessage,
    snapshot::{ClockState, RestartsView},
};

/// Undo can return through this many restarts.
const MAX_EARLIER_RUNS: usize = 16;

impl Laboratory {
    pub(super) fn restart(&mut self, run: NewRun) {
        let options = LaboratoryOptions {
            seed: run.scenario.seed,
            first_stale_read: self.stops.first_stale_read,
            clock: ClockState::Running,
        };
        let first = &mut self.restarts.first_scenario;
        first.get_or_insert_with(|| Arc::clone(&self.scenario));
        let laboratory = self.switch_to(Self::new(run.scenario, options));
        if let Err(refused) = self.apply_action(run.commands, &run.source) {
            self.notify(refused);
        }

        let kept = KeptRun {
            laboratory,
            change: run.change,
            commands: self.given_commands(),
        };
        self.restarts.later.clear();
        if self.restarts.earlier.len() == MAX_EARLIER_RUNS {
            self.restarts.earlier.pop_front();
        }
        self.restarts.earlier.push_back(kept);
    }

    /// Undoes the last command, or the restart if no command has followed it.
    pub(super) fn undo(&mut self) {
        if self.restarts_view().is_next_to_undo
            && let Some(earlier) = self.restarts.earlier.pop_back()
        {
            let later = self.cross_restart(earlier);
            self.notify(StatusMessage::Undone(later.name()));
            self.restarts.later.push(later);
        } else {
            self.start_rewrite(self.timeline.prepare_undo());
        }
    }

    /// Restores the command or the restart that was undone last.
    pub(super) fn redo(&mut self) {
        if self.restarts_view().is_next_to_redo
            && let Some(later) = self.restarts.later.pop()
        {
            let earlier = self.cross_restart(later);
            self.notify(StatusMessage::Redone(earlier.name()));
            self.restarts.earlier.push_back(earlier);
        } else {
            self.start_rewrite(self.timeline.prepare_redo());
        }
    }

    /// Forgets the restarts that were undone, because a new command takes their place.
    pub(super) fn forget_undone_restarts(&mut self) {
        self.restarts.later.clear();
    }

    pub(super) fn restarts_view(&self) -> RestartsView {
        let is_next = |run: Option<&KeptRun>| {
            !self.timeline.is_in_past()
                && run.is_some_and(|run| run.commands == self.given_commands())
        };
        RestartsView {
            first_scenario: self.restarts.first_scenario.clone(),
            is_next_to_undo: is_next(self.restarts.earlier.back()),
            is_next_to_redo: is_next(self.restarts.later.last()),
        }
    }

    fn given_commands(&self) -> usize {
        self.timeline.pruned_commands() + self.timeline.applied_commands()
    }

    /// Continues `run`. Returns the run that was left for it.
    fn cross_restart(&mut self, run: KeptRun) -> KeptRun {
        KeptRun {
            laboratory: self.switch_to(run.laboratory),
            change: run.change,
            commands: self.given_commands(),
        }
    }

    /// Continues `other`, which takes over the kept runs. Returns the laboratory that was replaced.
    fn switch_to(&mut self, mut other: Self) -> Self {
        other.restarts = mem::take(&mut self.restarts);
        other.clock_changed = true;
        self.replace_with(other)
    }
}

impl KeptRun {
    fn name(&self) -> String {
        format!("restart with {}", self.change)
    }
}
