//! Carries out the actions of the key table: each one changes the state of the screen, or returns
//! effects for the event loop.
//!
//! ```text
//! cluster      writes, reads, faults, messages    lesson     summary page, hints, questions
//! time         clock, script, branches            display    views, theme
//! typing       prompts and lists                  copy       clipboard
//! mouse        clicks and the wheel               snapshot   what a new snapshot changes
//! explanation  the panels of `e` and Enter        settings   the settings panel
//! links        the picked link                    exercise   practice and homework
//! search       help, palette and presets          panel_pause  the clock behind a panel
//! typed_line   what a typed line means            wish       an everyday phrase as an entry
//! risks        what could go wrong
//! ```

mod cluster;
mod copy;
mod display;
mod exercise;
mod explanation;
mod lesson;
mod links;
mod mouse;
mod panel_pause;
mod phrase_entry;
mod risks;
mod search;
mod settings;
mod snapshot;
mod time;
mod timeline;
mod typed_line;
mod typing;

use laggard_sim::action::KeyOperation;
use laggard_view::Snapshot;

pub(crate) use typed_line::LineMeaning;

use super::{
    files::reload,
    keys::Action,
    state::{
        ActionResult, CommandPlan, Effect, Exercise, ListKind, PromptKind, ShownRisks, SidePanel,
        Ui, WatchNotice, next_removal, next_write, program_obstacle, refusal,
    },
    views,
};

impl Ui {
    /// Carries out `action`, and returns what the event loop must do for it.
    pub fn on_action(&mut self, action: Action, snapshot: &Snapshot) -> Vec<Effect> {
        let mut effects = self.carry_out(action, snapshot);
        self.question.dismiss_before(&effects);
        self.track_settings_visit(&mut effects, snapshot);
        self.track_panel_pause(&mut effects, snapshot);
        // If no link is picked, the keys that cut a link pick one instead, and return no effects.
        let has_picked =
            matches!(action, Action::CutLink | Action::CutOneWay) && effects.is_empty();
        self.previous_action = Some(if has_picked { Action::PickLink } else { action });
        if let Some(Effect::Action(next)) =
            effects.pop_if(|effect| matches!(effect, Effect::Action(_)))
        {
            effects.extend(self.on_action(next, snapshot));
        }
        effects
    }

    /// Closes whatever `action` dismisses. Then offers the action to the picked link, the exercise
    /// and the lesson, which give some keys another meaning, and finally to [`Self::dispatch`].
    fn carry_out(&mut self, action: Action, snapshot: &Snapshot) -> Vec<Effect> {
        self.status.clear();
        // The release of the button may have happened outside the window.
        self.card_drag = None;
        // The join page would cover the next sentence or question.
        if matches!(
            action,
            Action::NextSentence | Action::PreviousSentence | Action::Forward | Action::Backward
        ) {
            self.views.join.is_open = false;
        }
        if action == Action::Close {
            let has_closed_notice = self.close_notice();
            if has_closed_notice {
                return Vec::new();
            }
        }
        if let Some(result) = self.on_link_action(action, snapshot) {
            return result.unwrap_or_else(|why| self.refuse_action(why));
        }
        self.close_explanation_before(action);
        self.close_settings_before(action);
        if self.question.dismiss(action, snapshot) {
            return Vec::new();
        }
        if let Some(effects) = self.on_exercise_action(action, snapshot) {
            return effects;
        }
        if let Some(result) = self.on_lesson_action(action, snapshot) {
            return result.unwrap_or_else(|why| self.refuse_action(why));
        }

        self.dispatch(action, snapshot)
            .unwrap_or_else(|why| self.refuse_action(why))
    }

    /// Closes the first warning, or else the problems of a watched preset. Returns false if neither is shown.
    fn close_notice(&mut self) -> bool {
        if !self.status.warnings.is_empty() {
            self.status.warnings.remove(0);
            return true;
        }
        let shows_problems = matches!(self.watch_notice, Some(WatchNotice::Problems(_)));
        if shows_problems && !self.overlay.is_typing() {
            self.watch_notice = None;
            return true;
        }
        false
    }

    /// Offers an action to the open panel, and then to the view. Returns `None` if neither handles it.
    fn offer_to_panel_or_view(
        &mut self,
        action: Action,
        snapshot: &Snapshot,
    ) -> Option<ActionResult> {
        if self.overlay.is_open() {
            // The table of events can be scrolled while its filter is being typed.
            if self.is_filtering() && matches!(action, Action::Up | Action::Down) {
                return views::on_action(self, action, snapshot).map(Ok);
            }
            return None;
        }
        if self.shows_settings()
            && let Some(result) = self.on_settings_action(action, snapshot)
        {
            return Some(result);
        }
        if action == Action::Inspect
            && let Some(answer) = self
                .shown_risks(snapshot)
                .and_then(ShownRisks::chosen_answer)
        {
            return Some(self.show_bad_run(answer));
        }
        if let Some(effects) = self.on_panel_action(action, snapshot) {
            return Some(Ok(effects));
        }
        views::on_action(self, action, snapshot).map(Ok)
    }

    #[cfg_attr(
        not(test),
        expect(clippy::enum_glob_use, reason = "its arms name every action")
    )]
    fn dispatch(&mut self, action: Action, snapshot: &Snapshot) -> ActionResult {
        use Action::*;

        if let Some(result) = self.offer_to_panel_or_view(action, snapshot) {
            return result;
        }
        if let Some(why) = program_obstacle(action, snapshot) {
            return Err(refusal(why));
        }
        let selection = &self.selection;
        Ok(match action {
            Write => self.submit(action, next_write(snapshot), snapshot),
            Read => self.submit(action, KeyOperation::Read, snapshot),
            Delete => self.submit(action, next_removal(snapshot, selection.replica)?, snapshot),
            Isolate => self.change_side(snapshot)?,
            CutZone => self.execute(
                action,
                CommandPlan::cut_zone(selection.replica, snapshot)?,
                snapshot,
            ),
            Heal => self.execute(action, CommandPlan::heal(snapshot)?, snapshot),
            Crash | Stop | Restart | Destroy | Freeze => self.execute(
                action,
                CommandPlan::node_fault(action, selection, snapshot)?,
                snapshot,
            ),
            RepairNow if snapshot.view.settings.sql().is_some() => {
                self.open_admin_tasks(snapshot)?
            }
            RepairNow => self.execute(action, CommandPlan::repair(selection, snapshot)?, snapshot),
            Promote => self.promote(snapshot)?,
            AddReplica | AddEmptyReplica | RemoveReplica | ReplaceReplica | Cleanup => {
                self.change_members(action, snapshot)
            }
            LessLatency | MoreLatency => {
                self.execute(action, CommandPlan::latency(action, snapshot)?, snapshot)
            }
            PickLink | CutLink | CutOneWay => self.pick_next_link(snapshot)?,
            Messages => self.open_messages(snapshot)?,
            WriteTyped => self.open_prompt(PromptKind::Write, ""),
            ReadTyped => self.open_prompt(PromptKind::Read, ""),
            SkewClock => self.open_prompt(PromptKind::Clock, ""),
            Pick(_) | Left | Right | Up | Down | Client | NextKey => {
                self.navigate(action, snapshot)?
            }
            PauseOrRun | StepForward | StepBack | Slower | Faster | ToLatest | Undo | Redo
            | NextSentence | PreviousSentence | RunUntilConverged => {
                self.control_time(action, snapshot)?
            }
            StartOver => self.start_over(snapshot)?,
            Forward => self.forward(snapshot)?,
            Backward if snapshot.script.next > 0 => {
                self.control_time(PreviousSentence, snapshot)?
            }
            Backward => self.control_time(StepBack, snapshot)?,
            RemotePause => self.control_time(PauseOrRun, snapshot)?,
            Branches => self.open_branches(snapshot)?,
            Answer(_) | Hands(_) | MoreHands | FewerHands | VoteAgain | ShowVotes | Reveal => {
                self.on_question_action(action, snapshot)?
            }
            Explain => self.explain(snapshot),
            Inspect if self.shows_details(snapshot) => self.close(),
            Inspect => self.toggle_side_panel(SidePanel::Details),
            Filter => self.open_filter(),
            Compare => self.compare(snapshot),
            Keep => self.keep_other_run(snapshot)?,
            Settings => self.toggle_settings(),
            NextView | PreviousView => self.cycle_view(action),
            Show(view) => self.show_view(view),
            JoinPage => self.toggle_join_page(),
            Names => self.toggle_names(snapshot),
            Help => self.open_search(ListKind::Help, snapshot),
            Palette => self.open_search(ListKind::Palette, snapshot),
            OpenPreset => self.open_search(ListKind::Preset, snapshot),
            Close => self.close(),
            Accept => self.accept(snapshot)?,
            Complete | EraseWord | WordLeft | WordRight | EraseBack | EraseForward | EraseAll
            | ToFirst | ToLast | PageUp | PageDown => self.edit(action, snapshot)?,
            Copy => self.copy(snapshot)?,
            CopyCommand => self.copy_run(snapshot)?,
            Record => vec![Effect::ToggleRecording],
            Practice => self.start_practice(snapshot)?,
            Save if matches!(self.exercise, Exercise::Homework(_)) => vec![Effect::SaveHomework],
            Save => vec![Effect::SaveSession],
            SaveVotes => vec![Effect::SaveVotes],
            Resume if matches!(self.exercise, Exercise::Homework(_)) => {
                return Err(refusal("your answers are already saved in the homework"));
            }
            Reload => reload::check(self, snapshot).map(|_| vec![Effect::Reload])?,
            Resume => vec![Effect::Resume],
            Screenshot => vec![Effect::Screenshot],
            Redraw => vec![Effect::Repaint],
            Suspend => vec![Effect::Suspend],
            AllMessages => self.show_next_form(snapshot),
            Quit => vec![Effect::Quit],
        })
    }
}
