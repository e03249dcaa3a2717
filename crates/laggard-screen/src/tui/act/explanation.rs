//! Keys in the explanation panel, which `e` opens, and in the details panel, which Enter opens.

use laggard_session::SessionRequest;
use laggard_sim::protocol::program::NotForPrograms;
use laggard_view::{CompareWith, KeyAtReplica, Snapshot};

use crate::tui::{
    keys::{self, Action, ActionGroup},
    state::{Effect, ListKind, SidePanel, Target, Ui, refusal, verdict_entries},
};

impl Ui {
    /// Opens the explanation of the problem that the picture shows, or of the selected replica if
    /// there is none. If the explanation is already open, lists the verdicts.
    pub(super) fn explain(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        self.explanation.restart();
        if self.side_panel == SidePanel::Explanation {
            self.side_panel = SidePanel::Closed;
            return self.open_verdicts(snapshot);
        }
        self.side_panel = SidePanel::Explanation;
        if let Some(failure) = snapshot.script.stage_failure() {
            self.explanation.follows_latest = true;
            self.explanation.subject = Some(KeyAtReplica {
                node: failure.node.unwrap_or(self.selection.replica),
                key: failure.key.unwrap_or(snapshot.focus.key),
            });
            return Vec::new();
        }
        let problem = snapshot.shown_problem();
        // A run until a condition holds may reach an anomaly once the user lets it go on.
        self.explanation.follows_latest = problem.is_some() || snapshot.clock.run_until.is_some();
        let mut effects = Vec::new();
        if let Some(problem) = problem {
            self.explanation.subject = Some(KeyAtReplica {
                node: problem.node,
                key: problem.key,
            });
            effects.push(Effect::Request(SessionRequest::KeepProblem(problem)));
        }
        // The session tries the possible fixes only while the clock is paused, and a countdown
        // must not run out while the user reads the panel.
        if snapshot.clock.runs_by_itself() {
            effects.push(Effect::Request(SessionRequest::Interrupt));
        }
        effects
    }

    /// Explains what a typed line has selected. The latest problem is explained only if it is there.
    pub(super) fn explain_target(&mut self, target: Target, snapshot: &Snapshot) -> Vec<Effect> {
        self.side_panel = SidePanel::Closed;
        let effects = self.explain(snapshot);
        if let Some(subject) = self.explanation.subject
            && (target.replica.is_some_and(|node| node != subject.node)
                || target.key.is_some_and(|key| key != subject.key))
        {
            self.explanation.restart();
        }
        effects
    }

    pub(crate) fn open_verdicts(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        self.open_list(ListKind::Verdicts, verdict_entries(self.glyphs, snapshot))
    }

    /// Closes the open panel if it would hide the caption, which reports the result of `action`.
    pub(super) fn close_explanation_before(&mut self, action: Action) {
        let group = keys::entry(action).map(|entry| entry.group);
        let is_command = matches!(group, Some(ActionGroup::Data | ActionGroup::Faults));
        let moves_in_script = matches!(
            action,
            Action::NextSentence | Action::PreviousSentence | Action::Forward | Action::Backward
        );
        let closes = match self.side_panel {
            SidePanel::Explanation => {
                moves_in_script || is_command || action == Action::RunUntilConverged
            }
            SidePanel::Details => moves_in_script,
            SidePanel::Closed | SidePanel::Settings => false,
        };
        if closes {
            self.side_panel = SidePanel::Closed;
            self.explanation.restart();
        }
    }

    /// Handles the keys that the open panel takes for itself. Returns `None` for any other.
    pub(super) fn on_panel_action(
        &mut self,
        action: Action,
        snapshot: &Snapshot,
    ) -> Option<Vec<Effect>> {
        let by = match action {
            Action::Up => -1,
            Action::Down => 1,
            Action::Inspect if self.offers_calls(snapshot) => {
                let index = self
                    .explanation
                    .chosen_call(&snapshot.diagnosis.explanation)?;
                return Some(self.open_call(index, snapshot));
            }
            Action::Inspect if self.offers_fixes(snapshot) => {
                return Some(self.accept_change(snapshot));
            }
            _ => return None,
        };
        if self.move_in_panel(by, snapshot) {
            Some(Vec::new())
        } else {
            None
        }
    }

    /// Moves the selection in the explanation panel, or scrolls the details panel. Returns false if
    /// nothing can move.
    pub(super) fn move_in_panel(&mut self, by: isize, snapshot: &Snapshot) -> bool {
        let moved =
            |position: usize, last: usize| position.min(last).saturating_add_signed(by).min(last);
        match self.side_panel {
            SidePanel::Closed | SidePanel::Settings => false,
            SidePanel::Explanation
                if let Some(risks) = self.shown_risks(snapshot)
                    && !risks.answers().is_empty() =>
            {
                self.move_among_risks(by, risks);
                true
            }
            SidePanel::Explanation if self.offers_calls(snapshot) => {
                self.move_among_calls(by, snapshot);
                true
            }
            // The key must not pick a replica, which would end the search.
            SidePanel::Explanation if snapshot.diagnosis.explanation.awaits_calls => true,
            SidePanel::Explanation if !self.shows_details(snapshot) => {
                let report = &snapshot.diagnosis.explanation.fixes;
                let last = snapshot
                    .diagnosis
                    .explanation
                    .choice_count()
                    .saturating_sub(1);
                let index = moved(self.explanation.chosen(report), last);
                self.explanation.choose(index, report);
                // While the list grows, the key must not pick a replica, which would end the search.
                last > 0 || report.is_searching()
            }
            SidePanel::Explanation | SidePanel::Details => {
                let last = self.frame.hidden_detail_rows;
                self.explanation.scroll = moved(self.explanation.scroll, last);
                last > 0
            }
        }
    }

    /// Shows the rest of the unfolded call, or else another call. The cause comes before the first.
    fn move_among_calls(&mut self, by: isize, snapshot: &Snapshot) {
        let state = &mut self.explanation;
        let chosen = state.chosen_call(&snapshot.diagnosis.explanation);
        let page = chosen
            .map_or(0, |index| index + 1)
            .saturating_add_signed(by);
        match self.frame.rest_of_call {
            Some((call, row)) if by > 0 && chosen == Some(call) && row > state.scroll => {
                state.scroll = row;
            }
            _ if by < 0 && state.scroll > 0 => state.scroll = 0,
            _ if page > snapshot.diagnosis.explanation.calls.len() => {}
            _ => {
                state.call = page.checked_sub(1);
                state.scroll = 0;
            }
        }
    }

    /// Unfolds a call. If it is unfolded already, goes to its moment and selects its replica.
    pub(super) fn open_call(&mut self, index: usize, snapshot: &Snapshot) -> Vec<Effect> {
        self.explanation.scroll = 0;
        let was_unfolded = self.explanation.call.replace(index) == Some(index);
        match snapshot.diagnosis.explanation.calls.get(index) {
            Some(call) if was_unfolded => {
                self.side_panel = SidePanel::Closed;
                self.select_replica(call.node.index());
                vec![Effect::Request(SessionRequest::Seek(call.position))]
            }
            _ => Vec::new(),
        }
    }

    /// Compares the run with a second run that has the chosen change. The last entry opens the list
    /// of all changes instead.
    fn accept_change(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        if snapshot.view.runs_program() {
            return self.refuse_action(refusal(NotForPrograms::Fixes));
        }
        let report = &snapshot.diagnosis.explanation.fixes;
        let Some(tested) = report.listed().nth(self.explanation.chosen(report)) else {
            return self.open_changes(snapshot);
        };
        self.compare_with(CompareWith::Change(tested.fix.change.clone()))
    }
}
