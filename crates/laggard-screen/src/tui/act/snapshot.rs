//! Brings the state of the screen up to date with a new snapshot.

use laggard_sim::scenario::Drawing;
use laggard_view::{Endpoints, Snapshot, StepFocus};

use crate::tui::state::{ListKind, Overlay, SidePanel, Ui, View, message_entries, verdict_entries};

impl Ui {
    /// Updates the selection, the status line, open lists and the class from a new snapshot.
    pub fn on_snapshot(&mut self, snapshot: &Snapshot) {
        if let Some(view) = snapshot.scenario.view
            && !self.inactive_runs.is_shown(&snapshot.scenario)
        {
            self.view = view.into();
        }
        if let Some(resumed) = self.inactive_runs.follow(&snapshot.scenario) {
            self.preset = resumed.preset;
            self.question.results = resumed.results;
        }
        if self.side_panel == SidePanel::Settings {
            self.settings.on_snapshot(snapshot);
        }
        self.follow_script(snapshot);
        let view_of_script = snapshot.script.focus.as_ref().and_then(view_of);
        self.follow_bad_run(snapshot, view_of_script.unwrap_or(View::Replicas));
        self.follow_failure(snapshot);
        if self.side_panel == SidePanel::Closed {
            self.explanation.restart();
        }
        self.selection.on_snapshot(snapshot);
        self.status.on_snapshot(snapshot);
        self.refilter(snapshot);
        self.refresh_lists(snapshot);
        self.refresh_fixes(snapshot);
        self.follow_question(snapshot);
        self.assign_colours(snapshot);
        self.update_class(snapshot);
    }

    /// Selects the replica whose program has just failed, so that Enter shows its data.
    fn follow_failure(&mut self, snapshot: &Snapshot) {
        let error = snapshot.program_failure().map(|failure| failure.node);
        let failed_at = error.or_else(|| snapshot.script.stage_failure()?.node);
        if let Some(node) = failed_at
            && self.program.failed_at != failed_at
        {
            self.select_replica(node.index());
        }
        self.program.failed_at = failed_at;
        self.program.shows_hint &= snapshot.script.stage_failure().is_some();
    }

    /// Rebuilds the entries of an open list that depend on the run.
    fn refresh_lists(&mut self, snapshot: &Snapshot) {
        let Overlay::Choice(kind, _) = self.overlay else {
            return;
        };
        let entries = match kind {
            ListKind::Messages if !snapshot.clock.is_running() => {
                message_entries(self.selection.client, snapshot)
            }
            ListKind::Verdicts => verdict_entries(self.glyphs, snapshot),
            _ => return,
        };
        let Some(list) = self.overlay.list_of(kind) else {
            return;
        };
        let chosen = list.selected_choice();
        list.entries = entries;
        // A fault changes the order of the messages.
        if kind == ListKind::Messages
            && let Some(place) = list
                .filtered()
                .iter()
                .position(|entry| entry.choice == chosen)
        {
            list.selected = place;
        }
        // The rows may have shifted, so the selection may now be on a heading.
        list.move_selection(0);
    }

    /// Shows the view, the client and the replica that a new step of the script is about.
    fn follow_script(&mut self, snapshot: &Snapshot) {
        let focus = &snapshot.script.focus;
        if self.step_focus == *focus {
            return;
        }

        if let Some(view) = focus.as_ref().and_then(view_of) {
            self.view = view;
        } else if self.step_focus.as_ref().and_then(view_of) == Some(self.view) {
            // The previous step opened this view, and the new step does not need it.
            self.view = View::Replicas;
        }
        if focus
            .as_ref()
            .is_some_and(|focus| focus.drawing != Drawing::Replicas)
        {
            // The step's drawing replaces the one that the user has chosen.
            self.picture = None;
        }
        self.step_focus.clone_from(focus);
        if let Some(Endpoints { client, node }) = focus.as_ref().and_then(|focus| focus.endpoints) {
            self.select_replica(node.index());
            self.selection.choose_client(client);
        }
    }
}

/// Returns the view that a step of the script needs, if it needs a particular one.
fn view_of(focus: &StepFocus) -> Option<View> {
    if focus.comparison.is_some() || focus.drawing == Drawing::Operations {
        Some(View::Replicas)
    } else if focus.drawing.is_diagram() {
        Some(View::Timeline)
    } else {
        None
    }
}
