//! Some panels and lists stop the clock. If they are closed without a choice, it runs again.

use laggard_session::SessionRequest;
use laggard_view::{ClockState, PauseKind, Snapshot};

use crate::tui::state::{Effect, SidePanel, Ui, View};

impl Ui {
    /// Notes whether `effects` stop the clock for a panel, and adds the request that starts it again
    /// once that panel has closed. Any other request decides about the clock by itself.
    pub(super) fn track_panel_pause(&mut self, effects: &mut Vec<Effect>, snapshot: &Snapshot) {
        for effect in &*effects {
            match effect {
                Effect::Request(SessionRequest::Interrupt) if snapshot.clock.is_running() => {
                    self.clock_before_panel = Some(ClockState::Running);
                }
                Effect::Request(SessionRequest::KeepProblem(_) | SessionRequest::TryFixes) => {}
                Effect::Request(_) => self.clock_before_panel = None,
                _ => {}
            }
        }
        let has_open_panel = self.overlay.is_open()
            || self.side_panel != SidePanel::Closed
            || (self.view == View::Timeline && self.views.timeline.diagram.shows_causes);
        if has_open_panel {
            return;
        }
        let was_running = self.clock_before_panel.take() == Some(ClockState::Running);
        if was_running && snapshot.clock.pause() != Some(PauseKind::Chosen) {
            effects.push(Effect::Request(SessionRequest::Play));
        }
    }
}
