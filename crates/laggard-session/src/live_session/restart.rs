//! Leaves a run for another one. The old run is kept, so that undo can return to it.
//!
//! A *visit* lasts from the first change in the settings panel until the user leaves the panel. One
//! undo reverts all changes of a visit, however many runs they have begun.

use std::{mem, sync::Arc};

use laggard_run::CommandSource;
use laggard_sim::{action::Command, scenario::Scenario};
use laggard_view::{
    ClockState, Notification, RestartsView, counterpart_of_key, sentences::StatusMessage,
};

use super::{
    lesson::is_by_user,
    request::NewRun,
    state::{KeptRun, LiveSession, OldRun, SessionOptions, Visit},
};

/// Undo can return to this many earlier runs.
const MAX_EARLIER_RUNS: usize = 16;
/// The limit on the total [weight](laggard_sim::Simulation::weight) of those runs. It allows a few
/// flooded runs, each of which holds about 200 MB. The latest run is kept in any case.
const MAX_EARLIER_WEIGHT: u64 = 300_000;

impl LiveSession {
    /// Applies changed settings to this run. The first change of a visit begins an action, and
    /// later ones continue it.
    pub(super) fn change_settings(&mut self, commands: Vec<Command>, source: &CommandSource) {
        let visit = self.current_visit();
        let before = self.command_count();
        if visit.is_none() {
            self.give_commands(commands, source);
        } else if self.has_action_left() {
            self.continue_action(commands.clone(), source);
            self.resume_after(&commands);
        } else {
            self.notify(StatusMessage::NoActionLeft);
        }

        let after = self.command_count();
        if after > before {
            self.visit = visit.or(Some(Visit::Changed {
                commands_before: before,
            }));
        }
        // These commands belong to the restart, so the next undo must still revert that restart.
        if visit == Some(Visit::Restarted)
            && let Some(kept) = self.restarts.earlier.back_mut()
        {
            kept.commands = after;
        }
    }

    /// Begins a new run, and keeps the run from before the current visit for undo.
    pub(super) fn restart(&mut self, run: NewRun) {
        let options = SessionOptions {
            seed: run.scenario.seed,
            auto_pause: self.stops.auto_pause,
            clock: ClockState::Running,
        };
        let visit = self.current_visit();
        let mut fresh = Self::new(run.scenario, options);
        fresh.first_scenario = Some(Arc::clone(
            self.first_scenario.as_ref().unwrap_or(&self.scenario),
        ));
        let old = self.switch_to(fresh);
        // Even the first command continues an action, which is the restart itself.
        self.continue_action(run.commands, &run.source);
        self.catch_up_with(run.next_step);

        let name = format!("restart with {}", run.change);
        let mut kept = self.kept_run(old, name);
        match visit {
            // The same visit began `old`, so undo skips it and returns to the run before it.
            Some(Visit::Restarted) => {
                self.superseded_run = Some(kept.live.run_number);
                if let Some(first) = self.restarts.earlier.pop_back() {
                    kept.live = first.live;
                    kept.commands_before_visit = first.commands_before_visit;
                }
            }
            Some(Visit::Changed { commands_before }) => {
                kept.commands_before_visit = Some(commands_before);
            }
            None => {}
        }
        self.keep_for_undo(kept);
        self.visit = Some(Visit::Restarted);
    }

    /// Goes on with the other run of the comparison, with its settings and its history.
    pub(super) fn keep_other_run(&mut self) {
        let Some(comparison) = self.comparison.take_if(|other| !other.lags) else {
            return self.notify(StatusMessage::NoComparison(
                "there is no other run to keep".into(),
            ));
        };
        let (timeline, change) = comparison.into_run(&self.timeline);
        let scenario = Arc::clone(timeline.simulation().scenario());
        let options = SessionOptions {
            seed: timeline.seed(),
            auto_pause: self.stops.auto_pause,
            clock: self.clock(),
        };
        let mut kept = Self::new(scenario, options);
        kept.focus =
            counterpart_of_key(self.focus, &self.timeline, &timeline).unwrap_or(kept.focus);
        kept.stops.seen_read = timeline.ledger().last_read.as_ref().map(|read| read.op);
        kept.timeline = timeline;
        kept.speed = self.speed;
        let first = self.first_scenario.as_ref().unwrap_or(&self.scenario);
        kept.first_scenario = Some(Arc::clone(first));
        // A change may add steps to the script, so its next step is found by its line.
        let next = self.scenario.script.get(self.script.next);
        let mut steps = kept.scenario.script.iter();
        let next = steps.position(|step| {
            next.is_some_and(|next| step.line == next.line && step.text == next.text)
        });
        let now = kept.timeline.position().time;
        kept.runner
            .go_to(next.unwrap_or(kept.scenario.script.len()), now);
        kept.refresh_script_view();

        self.switch_with_undo(kept, format!("going on with {change}"));
        self.notify(StatusMessage::OtherRunKept(change));
    }

    /// Continues `next`, and keeps this run for an undo of the action called `name`.
    pub(super) fn switch_with_undo(&mut self, next: Self, name: String) {
        let old = self.switch_to(next);
        self.keep_for_undo(self.kept_run(old, name));
    }

    /// Returns to the user's own run, if the search for risks has found the present one.
    pub(super) fn leave_bad_runs(&mut self) {
        while self.is_bad_run
            && let Some(earlier) = self.restarts.earlier.pop_back()
        {
            let later = self.switch_to_kept_run(earlier);
            self.restarts.later.push(later);
            self.withdraw_notification();
        }
    }

    /// Ends the visit. If the visit has replaced a run of the preset `back_to`, the settings are as
    /// before, so the restart is undone.
    pub(super) fn leave_settings(&mut self, back_to: Option<&Arc<Scenario>>) {
        let has_restarted = self.current_visit() == Some(Visit::Restarted);
        self.visit = None;
        if has_restarted
            && let Some((scenario, kept)) = back_to.zip(self.restarts.earlier.back())
            && Arc::ptr_eq(scenario, &kept.live.scenario)
        {
            let abandoned = self.run_number;
            self.undo();
            self.forget_undone_restarts();
            self.superseded_run = Some(abandoned);
            self.notify(StatusMessage::SameSettings);
        }
    }

    /// Switches to `fresh`, which has another preset or session. With [`OldRun::Keep`], undo
    /// returns to the last run in which the user has acted or changed the settings.
    pub(super) fn leave_for(&mut self, fresh: Self, old_run: OldRun) {
        if old_run == OldRun::Forget {
            self.replace_with(fresh);
            return;
        }
        let old = self.switch_to(fresh);
        let run = if old.has_user_progress() || old.first_scenario.is_some() {
            Some(old)
        } else {
            self.restarts.earlier.pop_back().map(|kept| kept.live)
        };
        self.forget_undone_restarts();
        if let Some(run) = run {
            if self.notification.message.is_none() {
                self.notify(StatusMessage::RunKept);
            }
            let name = format!("opening \"{}\"", self.scenario.title);
            self.keep_for_undo(self.kept_run(run, name));
        }
    }

    /// Continues `fresh`, which has replayed this run after a file was saved.
    #[cfg(not(target_family = "wasm"))]
    pub(super) fn continue_reloaded(&mut self, mut fresh: Self, old_run: OldRun) {
        if old_run == OldRun::Keep {
            fresh.superseded_run = None;
            self.switch_with_undo(fresh, "reading the file again".to_owned());
        } else if self.runs_program() {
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
            let mut later = self.switch_to_kept_run(earlier);
            // The visit changed the earlier run before it restarted, so undo that change too.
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
            let earlier = self.switch_to_kept_run(later);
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
        let given = self.command_count();
        let earlier = self.restarts.earlier.back();
        let later = self.restarts.later.last();
        // The user has not given the commands of a bad run, so undo leaves it from any moment.
        let can_leave = is_at_end || self.is_bad_run;
        RestartsView {
            first_scenario: self.first_scenario.clone(),
            is_next_to_undo: earlier
                .is_some_and(|run| given == 0 || (can_leave && given <= run.commands)),
            is_next_to_redo: is_at_end && later.is_some_and(|run| given == run.commands),
            is_bad_run: self.is_bad_run,
            has_undone_bad_run: later.is_some_and(|run| run.live.is_bad_run),
        }
    }

    /// Returns the visit that the next change continues. A rewind or a further command of the script
    /// ends it, because only the latest action can be continued.
    fn current_visit(&self) -> Option<Visit> {
        let is_at_restart =
            self.visit == Some(Visit::Restarted) && self.restarts_view().is_next_to_undo;
        let is_latest = !self.timeline.is_in_past()
            && (is_at_restart || self.timeline.log().last().is_none_or(is_by_user));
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
    fn has_user_progress(&self) -> bool {
        let is_within_script = [self.performed_steps.len(), self.steps_before_playhead]
            .iter()
            .any(|steps| (1..self.scenario.script.len()).contains(steps));
        let mut actions = self
            .timeline
            .log()
            .iter()
            .filter(|logged| !logged.continues_action);
        self.goal_attempt.is_none()
            && (is_within_script || actions.any(is_by_user) || !self.timeline.branches().is_empty())
    }

    fn kept_run(&self, live: Self, name: String) -> KeptRun {
        KeptRun {
            live,
            name,
            commands: self.command_count(),
            commands_before_visit: None,
        }
    }

    /// Makes `run` the one that undo returns to. Drops the runs for redo, and the oldest runs if
    /// they are too many or too large.
    fn keep_for_undo(&mut self, run: KeptRun) {
        self.forget_undone_restarts();
        self.restarts.earlier.push_back(run);
        while self.keeps_too_much() {
            self.restarts.earlier.pop_front();
            self.notify(StatusMessage::OldestRunDropped(self.restarts.earlier.len()));
        }
    }

    fn keeps_too_much(&self) -> bool {
        let runs = &self.restarts.earlier;
        let weights = runs
            .iter()
            .map(|run| run.live.timeline.simulation().weight());
        runs.len() > MAX_EARLIER_RUNS
            || (runs.len() > 1 && weights.sum::<u64>() > MAX_EARLIER_WEIGHT)
    }

    fn command_count(&self) -> usize {
        self.timeline.pruned_commands() + self.timeline.applied_commands()
    }

    /// Switches to a kept run, which gets its old number back. Returns the replaced run.
    fn switch_to_kept_run(&mut self, run: KeptRun) -> KeptRun {
        let number = run.live.run_number;
        let replaced = self.switch_to(run.live);
        self.run_number = number;
        self.kept_run(replaced, run.name)
    }

    /// Continues `other`, which takes over the kept runs. Returns the session that was replaced.
    fn switch_to(&mut self, mut other: Self) -> Self {
        other.restarts = mem::take(&mut self.restarts);
        other.clock_changed = true;
        self.replace_with(other)
    }

    /// Puts `next` in the place of this session, gives it a new run number, and carries over what
    /// belongs to the whole session. Returns the old session.
    fn replace_with(&mut self, next: Self) -> Self {
        let mut old = mem::replace(self, next);
        self.last_run_number = old.last_run_number + 1;
        self.run_number = self.last_run_number;
        self.slice = old.slice;
        self.deferred_requests = mem::take(&mut old.deferred_requests);

        // Callers detect a new message or key by these counters, so they must not start again.
        // The additional focus change makes the screen switch to the key of the new run.
        self.notification.number += old.notification.number;
        self.focus_changes += old.focus_changes + 1;

        // Undo may bring `old` back. Its counters must not be added twice then, and its message and
        // its visit to the settings will be outdated.
        old.notification = Notification::default();
        old.focus_changes = 0;
        old.visit = None;
        old
    }
}
