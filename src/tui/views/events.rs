//! The view of the events.

use crate::tui::{panels, registry::Action};

use super::definition::ViewDefinition;

pub(super) const VIEW: ViewDefinition = ViewDefinition {
    heading: Some(|ui, _, (_, keys)| {
        panels::events_title(&ui.title_with_keys("events, newest first", keys), ui)
    }),
    draw: |paint, area, ui, snapshot| panels::draw_events(paint, area, ui, snapshot),
    on_action: |ui, action, snapshot| {
        let by = match action {
            Action::Up => -1,
            Action::Down => 1,
            _ => return None,
        };
        ui.scroll_events(by, snapshot);
        Some(Vec::new())
    },
    copy: |ui, snapshot| {
        let event = snapshot.events.get(ui.scroll)?;
        let key = event
            .cause
            .as_ref()
            .map_or_else(String::new, |cause| format!(" [{cause}]"));
        let time = snapshot.time_precision().format(event.at.at);
        Some((
            "the topmost event".into(),
            format!("{time} {}{key}", event.text),
        ))
    },
    ..ViewDefinition::DEFAULT
};
