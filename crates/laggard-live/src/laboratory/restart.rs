//! Leaves a run for another one. The old run is kept, so that undo can return to it.
//!
//! All changes of one visit to the settings are one action, however many runs they begin.

use std::{mem, sync::Arc};

use laggard_run::CommandSource;
use laggard_sim::{action::Command, scenario::Scenario};

use super::{
    lesson::is_by_user,
    request::NewRun,
    state::{KeptRun, Laboratory, LaboratoryOptions, OldRun, Visit},
};
use crate::{
    sentences::StatusMessage,
    snapshot::{ClockState, RestartsView},
};

/// Undo can return to this many earlier runs.
const MAX_EARLIER_RUNS: usize = 16;

impl Laboratory {
    pub(super) fn change_settings(&mut self, commands: Vec<Command>, source: &CommandSource) {
        let visit = self.open_visit();
        let before = self.given_commands();
        if visit.is_none() {
            self.give_commands(commands, source);
        } else if self.has_action_left() {
            self.continue_action(commands.clone(), source);
            self.resume_after(&commands);
        }

        let after = self.given_commands();
        if after > before {
            self.visit = visit.or(Some(Visit::Changed {
                commands_before: before,
            }));
        }
        if visit == Some(Visit::Restarted)
            && let Some(kept) = self.restarts.earlier.back_mut()
        {
            kept.commands = after;
        }
    }

    pub(super) fn restart(&mut self, run: NewRun) {
        let options = LaboratoryOptions {
            seed: run.scenario.seed,
            first_stale_read: self.stops.first_stale_read,
            clock: ClockState::Running,
        };
        let visit = self.open_visit();
        let mut fresh = Self::new(run.scenario, options);
        fresh.first_scenario = Some(Arc::clone(
            self.first_scenario.as_ref().unwrap_or(&self.scenario),
        ));
        let old = self.switch_to(fresh);
        // Even the first command continues an action, which is the restart itself.
        self.continue_action(run.commands, &run.source);

        let name = format!("restart with {}", run.change);
        let mut kept = self.kept_run(old, name);
        match visit {
            Some(Visit::Restarted) => {
                self.superseded_run = Some(kept.laboratory.run_number);
                if let Some(first) = self.restarts.earlier.pop_back() {
                    kept.laboratory = first.laboratory;
                    kept.commands_before_visit = first.commands_before_visit;
                }
            }
            Some(Visit::Changed { commands_before }) => {
                kept.commands_before_visit = Some(commands_before);
            }
            None => {}
        }
        self.keep(kept);
        self.visit = Some(Visit::Restarted);
    }

    /// Ends the visit. If it has left the run of `back_to`, that run continues.
    pub(super) fn leave_settings(&mut self, back_to: Option<&Arc<Scenario>>) {
        let has_restarted = self.open_visit() == Some(Visit::Restarted);
        self.visit = None;
        if has_restarted
            && let Some((scenario, kept)) = back_to.zip(self.restarts.earlier.back())
            && Arc::ptr_eq(scenario, &kept.laboratory.scenario)
        {
            let abandoned = self.run_number;
            self.undo();
            self.forget_undone_restarts();
            self.superseded_run = Some(abandoned);
            self.notify(StatusMessage::SameSettings);
        }
    }

    /// Continues `fresh`, which has another preset or session.
    pub(super) fn leave_for(&mut self, fresh: Self, old_run: OldRun) {
        if old_run == OldRun::Forget {
            self.replace_with(fresh);
            return;
        }
        let old = self.switch_to(fresh);
        let run = if old.has_own_work() || old.first_scenario.is_some() {
            Some(old)
        } else {
            self.restarts.earlier.pop_back().map(|kept| kept.laboratory)
        };
        self.forget_undone_restarts();
        if let Some(run) = run {
            if self.notification.message.is_none() {
                self.notify(StatusMessage::RunKept);
            }
            let name = format!("opening \"{}\"", self.scenario.title);
            self.keep(self.kept_run(run, name));
        }
    }

    /// Continues `fresh`, which has replayed this run after a file was saved.
    #[cfg(feature = "reload")]
    pub(super) fn continue_reloaded(&mut self, mut fresh: Self) {
        if self.runs_program() {
            // The kept runs have the old version of the program.
            fresh.first_scenario = self.first_scenario.take();
            self.replace_with(fresh);
        } else {
            self.switch_to(fresh);
            self.forget_undone_restarts();
        }
    }

    /// Undoes the last action, which may have begun this run.
    pub(super) fn undo(&mut self) {
        self.visit = None;
        if self.restarts_view().is_next_to_undo
            && let Some(earlier) = self.restarts.earlier.pop_back()
        {
            let commands_before_visit = earlier.commands_before_visit;
            let mut later = self.cross_restart(earlier);
            if let Some(commands) = commands_before_visit {
                later.commands = commands;
                self.start_rewrite(self.timeline.prepare_undo());
            }
            self.notify(StatusMessage::Undone(later.name.clone()));
            self.restarts.later.push(later);
        } else {
            self.start_rewrite(self.timeline.prepare_undo());
        }
    }

    /// Restores the action that was undone last.
    pub(super) fn redo(&mut self) {
        self.visit = None;
        if self.restarts_view().is_next_to_redo
            && let Some(later) = self.restarts.later.pop()
        {
            let earlier = self.cross_restart(later);
            self.notify(StatusMessage::Redone(earlier.name.clone()));
            self.restarts.earlier.push_back(earlier);
        } else {
            self.start_rewrite(self.timeline.prepare_redo());
        }
    }

    /// Returns true if the user has reached this run by the settings or by an undo.
    pub(crate) fn is_chosen_cluster(&self) -> bool {
        self.first_scenario.is_some() || !self.restarts.later.is_empty()
    }

    /// Forgets the restarts that were undone, because a new command takes their place.
    pub(super) fn forget_undone_restarts(&mut self) {
        self.restarts.later.clear();
    }

    pub(super) fn restarts_view(&self) -> RestartsView {
        let is_at_end = !self.timeline.is_in_past();
        let given = self.given_commands();
        let earlier = self.restarts.earlier.back();
        let later = self.restarts.later.last();
        RestartsView {
            first_scenario: self.first_scenario.clone(),
            is_next_to_undo: earlier
                .is_some_and(|run| given == 0 || (is_at_end && given <= run.commands)),
            is_next_to_redo: is_at_end && later.is_some_and(|run| given == run.commands),
        }
    }

    /// Returns the visit that the next change continues. A script may have ended it by a command.
    fn open_visit(&self) -> Option<Visit> {
        let is_latest =
            !self.timeline.is_in_past() && self.timeline.log().last().is_none_or(is_by_user);
        if is_latest { self.visit } else { None }
    }

    fn continue_action(&mut self, commands: Vec<Command>, source: &CommandSource) {
        for command in commands {
            if let Err(refused) = self.timeline.continue_action(command, source.clone()) {
                return self.notify(refused);
            }
        }
    }

    /// Returns true if the user is in the middle of the script, or has acted in this run other than to
    /// reach the goal of a lesson.
    fn has_own_work(&self) -> bool {
        let is_within_script =
            (1..self.scenario.script.len()).contains(&self.script_progress().performed.len());
        let mut actions = self
            .timeline
            .log()
            .iter()
            .filter(|logged| !logged.continues_action);
        self.goal_attempt.is_none()
            && (is_within_script || actions.any(is_by_user) || !self.timeline.branches().is_empty())
    }

    fn kept_run(&self, laboratory: Self, name: String) -> KeptRun {
        KeptRun {
            laboratory,
            name,
            commands: self.given_commands(),
            commands_before_visit: None,
        }
    }

    fn keep(&mut self, run: KeptRun) {
        self.forget_undone_restarts();
        self.restarts.earlier.push_back(run);
        if self.restarts.earlier.len() > MAX_EARLIER_RUNS {
            self.restarts.earlier.pop_front();
            self.notify(StatusMessage::OldestRunDropped(MAX_EARLIER_RUNS));
        }
    }

    fn given_commands(&self) -> usize {
        self.timeline.pruned_commands() + self.timeline.applied_commands()
    }

    /// Continues `run`. Returns the run that was left for it.
    fn cross_restart(&mut self, run: KeptRun) -> KeptRun {
        let number = run.laboratory.run_number;
        let left = self.switch_to(run.laboratory);
        self.run_number = number;
        self.kept_run(left, run.name)
    }

    /// Continues `other`, which takes over the kept runs. Returns the laboratory that was replaced.
    fn switch_to(&mut self, mut other: Self) -> Self {
        other.restarts = mem::take(&mut self.restarts);
        other.clock_changed = true;
        self.replace_with(other)
    }
}
