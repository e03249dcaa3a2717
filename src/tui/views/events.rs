//! The keys of the Events tab. Up and Down choose an event, and Enter goes to its moment.

use laggard_lab::{EventLine, LaboratoryRequest, Snapshot};
use ratatui::layout::Position;

use crate::tui::{
    event_list::{place_of, shown_events},
    registry::Action,
    ui::{Effect, Ui},
};

/// Returns a label and the chosen event's line, for the clipboard.
pub(super) fn copied_text(ui: &Ui, snapshot: &Snapshot) -> Option<(String, String)> {
    let event = ui.chosen_event(snapshot)?;
    let cause = event.cause.as_ref();
    let key = cause.map_or_else(String::new, |cause| format!(" [{cause}]"));
    let time = snapshot.time_precision().format(event.at.at);
    let line = format!("{time} {}{key}", event.text);
    Some(("the chosen event".into(), line))
}

impl Ui {
    pub(super) fn on_events_action(
        &mut self,
        action: Action,
        snapshot: &Snapshot,
    ) -> Option<Vec<Effect>> {
        match action {
            Action::Up => self.move_event_choice(-1, snapshot),
            Action::Down => self.move_event_choice(1, snapshot),
            Action::Close if self.views.chosen_event.is_some() => self.views.chosen_event = None,
            Action::Inspect => return Some(self.go_to_chosen_event(snapshot)),
            _ => return None,
        }
        Some(Vec::new())
    }

    fn chosen_event<'a>(&self, snapshot: &'a Snapshot) -> Option<&'a EventLine> {
        let events = shown_events(snapshot);
        let place = place_of(self.views.chosen_event.as_ref(), &events);
        events.get(place).copied()
    }

    pub(super) fn move_event_choice(&mut self, by: isize, snapshot: &Snapshot) {
        let place = place_of(self.views.chosen_event.as_ref(), &shown_events(snapshot));
        self.choose_event(place.saturating_add_signed(by), snapshot);
    }

    /// Chooses the event at index `place`. Choosing the last one makes the choice follow the newest
    /// event.
    fn choose_event(&mut self, place: usize, snapshot: &Snapshot) {
        let mut events = shown_events(snapshot);
        events.pop();
        self.views.chosen_event = events.get(place).copied().cloned();
    }

    fn go_to_chosen_event(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        let Some(event) = self.chosen_event(snapshot) else {
            return self.refuse_action("nothing has happened yet");
        };
        if let Some(node) = event.node {
            self.select_replica(node.index() % snapshot.view.replicas.len());
        }
        // The list ends at the playhead, so after the seek this event is the newest one in the
        // list.
        self.views.chosen_event = None;
        vec![Effect::Request(LaboratoryRequest::Seek(event.at))]
    }

    /// Chooses the clicked event. A click on the chosen event moves the playhead to it.
    pub(super) fn click_event(&mut self, at: Position, snapshot: &Snapshot) -> Option<Vec<Effect>> {
        let place = self.frame.list.item_at(at)?;
        if place == place_of(self.views.chosen_event.as_ref(), &shown_events(snapshot)) {
            return Some(self.go_to_chosen_event(snapshot));
        }
        self.choose_event(place, snapshot);
        Some(Vec::new())
    }
}
