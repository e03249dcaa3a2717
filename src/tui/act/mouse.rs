//! Clicks select a card, mark an answer or press a key hint. A click or a drag on the ribbons
//! travels in time. The wheel scrolls.

use laggard_lab::Snapshot;
use ratatui::layout::Position;

use crate::{
    system::events::{MouseButton, MouseEvent, MouseEventKind},
    tui::{
        registry::Action,
        ui::{Effect, Overlay, SidePanel, Ui},
        views,
    },
};

impl Ui {
    pub(crate) fn on_mouse(&mut self, mouse: MouseEvent, snapshot: &Snapshot) -> Vec<Effect> {
        let at = Position::new(mouse.column, mouse.row);
        match mouse.kind {
            MouseEventKind::Down(MouseButton::Left) => {
                self.views.timeline.is_dragging = false;
                self.on_click(at, snapshot)
            }
            MouseEventKind::Drag(MouseButton::Left) if self.views.timeline.is_dragging => {
                self.drag_playhead(at, snapshot)
            }
            MouseEventKind::ScrollDown => self.on_scroll(3, snapshot),
            MouseEventKind::ScrollUp => self.on_scroll(-3, snapshot),
            _ => Vec::new(),
        }
    }

    fn on_click(&mut self, at: Position, snapshot: &Snapshot) -> Vec<Effect> {
        if let Some(action) = self.frame.action_at(at) {
            return self.on_action(action, snapshot);
        }
        if matches!(self.overlay, Overlay::Question) {
            let mut choices = (0..).zip(&self.frame.choices);
            if let Some((index, _)) = choices.find(|(_, row)| row.contains(at)) {
                return self.on_action(Action::Answer(index), snapshot);
            }
        }
        if self.overlay.is_open() {
            return Vec::new();
        }
        if let Some(effects) = views::on_click(self, at, snapshot) {
            return effects;
        }
        if let Some(effects) = self.click_ribbons(at, snapshot) {
            return effects;
        }
        match self.frame.cards.iter().position(|card| card.contains(at)) {
            Some(index) => self.select_replica(index),
            None => Vec::new(),
        }
    }

    fn on_scroll(&mut self, by: isize, snapshot: &Snapshot) -> Vec<Effect> {
        if let Overlay::Choice(_, list) = &mut self.overlay {
            list.move_selection(by);
            list.is_touched = true;
        } else if self.side_panel == SidePanel::Settings {
            self.choose_setting(by.signum(), snapshot);
        } else if !self.move_in_panel(by.signum(), snapshot) {
            views::on_scroll(self, by, snapshot);
        }
        Vec::new()
    }
}
