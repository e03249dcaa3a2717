//! Clicks select a card, mark an answer or press a key hint. They also edit the network: a click
//! picks a link or a message, sets or removes a wall, and a drag moves a card to another side. A
//! click or a drag on the ribbons or the row of time travels in time. An item of the header opens
//! its setting. The wheel scrolls.

use laggard_sim::NodeId;
use laggard_term::platform::events::{MouseButton, MouseEvent, MouseEventKind};
use laggard_view::Snapshot;
use ratatui::layout::Position;

use super::cluster::pause_for_choice;
use crate::tui::{
    keys::Action,
    state::{
        ActionResult, CardDrag, CommandPlan, Effect, Overlay, PlannedSides, SidePanel, Ui, item_at,
    },
    views,
};

/// The rows by which one step of the wheel scrolls.
const WHEEL_ROWS: isize = 3;

impl Ui {
    pub(crate) fn on_mouse(&mut self, mouse: MouseEvent, snapshot: &Snapshot) -> Vec<Effect> {
        let at = Position::new(mouse.column, mouse.row);
        match mouse.kind {
            MouseEventKind::Down(MouseButton::Left) => {
                self.views.timeline.dragged = None;
                self.card_drag = None;
                self.on_click(at, snapshot)
            }
            MouseEventKind::Drag(MouseButton::Left) if self.shows_settings() => {
                self.drag_slider(at, snapshot)
            }
            MouseEventKind::Drag(MouseButton::Left) => match &mut self.card_drag {
                Some(drag) => {
                    drag.pointer = at;
                    Vec::new()
                }
                None => self.drag_playhead(at, snapshot),
            },
            MouseEventKind::Up(MouseButton::Left) => self.drop_card(at, snapshot),
            MouseEventKind::ScrollDown => self.on_scroll(WHEEL_ROWS, snapshot),
            MouseEventKind::ScrollUp => self.on_scroll(-WHEEL_ROWS, snapshot),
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
            return self.click_list(at, snapshot);
        }
        if let Some(setting) = item_at(&self.frame.stated_settings, at) {
            return self.open_stated_setting(setting, snapshot);
        }
        if let Some(index) = item_at(&self.frame.call_rows, at) {
            return self.open_call(index, snapshot);
        }
        if let Some(index) = item_at(&self.frame.fix_rows, at) {
            return self.click_fix(index, snapshot);
        }
        if let Some(index) = item_at(&self.frame.risk_rows, at) {
            return self.click_risk(index, snapshot);
        }
        if let Some(client) = item_at(&self.frame.clients, at) {
            self.status.clear();
            self.selection.choose_client(client);
            return self.confirm_client(snapshot);
        }
        if self.shows_settings() {
            return self.click_settings(at, snapshot);
        }
        if let Some(effects) = views::on_click(self, at, snapshot) {
            return effects;
        }
        if let Some(effects) = self.click_axis(at, snapshot) {
            return effects;
        }
        self.click_picture(at, snapshot)
            .unwrap_or_else(|why| self.refuse_action(why))
    }

    /// Selects the entry under the pointer, or accepts it if it is selected already.
    fn click_list(&mut self, at: Position, snapshot: &Snapshot) -> Vec<Effect> {
        if let Overlay::Choice(_, list) = &mut self.overlay
            && let Some(index) = item_at(&self.frame.list_rows, at)
        {
            if list.selected == index {
                return self.on_action(Action::Accept, snapshot);
            }
            list.selected = index;
            // A heading passes the selection on to its first entry.
            list.move_selection(0);
        }
        Vec::new()
    }

    /// Selects a fix, or accepts it if it is selected already.
    fn click_fix(&mut self, index: usize, snapshot: &Snapshot) -> Vec<Effect> {
        let report = &snapshot.diagnosis.explanation.fixes;
        if self.explanation.chosen(report) == index {
            return self.on_action(Action::Inspect, snapshot);
        }
        self.explanation.choose(index, report);
        Vec::new()
    }

    /// Selects a risk, or goes to its bad run if it is selected already.
    fn click_risk(&mut self, index: usize, snapshot: &Snapshot) -> Vec<Effect> {
        match self.shown_risks(snapshot) {
            Some(risks) if risks.chosen() == index => {
                return self.on_action(Action::Inspect, snapshot);
            }
            Some(risks) => self.explanation.risk = risks.answers().get(index).map(|it| it.risk),
            None => {}
        }
        Vec::new()
    }

    fn click_picture(&mut self, at: Position, snapshot: &Snapshot) -> ActionResult {
        self.status.clear();
        self.previous_action = None;
        self.selection.link = None;
        if let Some(index) = self.frame.cards.iter().position(|card| card.contains(at)) {
            self.card_drag = Some(CardDrag {
                node: NodeId::at(index),
                pointer: at,
            });
            return Ok(self.go_to_replica(index, snapshot));
        }
        let network = &self.frame.network;
        if let Some(message) = network.message_at(at) {
            let mut effects = self.open_message_faults(message, snapshot)?;
            effects.extend(pause_for_choice(snapshot));
            self.track_panel_pause(&mut effects, snapshot);
            return Ok(effects);
        }
        if network.walls.iter().any(|wall| wall.contains(at)) {
            // A wall is taller than the cards, but `click_gap` needs a position between two cards.
            return Ok(self.click_gap(self.frame.level_with_cards(at), snapshot));
        }
        match network.link_at(at, self.selection.replica) {
            Some((other, end)) if end == self.selection.replica => self.pick_link(end, other),
            Some((one, other)) => self.pick_link(one, other),
            None => Ok(self.click_gap(at, snapshot)),
        }
    }

    /// Removes the wall between the cards to the left and to the right, or sets one there.
    fn click_gap(&mut self, at: Position, snapshot: &Snapshot) -> Vec<Effect> {
        let Some((left, right)) = self.frame.cards_around(at) else {
            return Vec::new();
        };
        let sides = PlannedSides::of(snapshot);
        let next = if sides.side_of(left).contains(&right) {
            let mut leaving = sides.side_of(left).to_vec();
            leaving.retain(|node| self.frame.is_left_of(*node, at));
            sides.with_new_side(&leaving)
        } else {
            sides.with_merge(left, right)
        };
        self.set_sides(&next, snapshot)
    }

    fn drop_card(&mut self, pointer: Position, snapshot: &Snapshot) -> Vec<Effect> {
        let drag = self
            .card_drag
            .take()
            .map(|drag| CardDrag { pointer, ..drag });
        match drag.and_then(|drag| drag.outcome(&self.frame, snapshot)) {
            Some(Ok(sides)) => self.set_sides(&sides, snapshot),
            Some(Err(why)) => self.refuse_action(why),
            None => Vec::new(),
        }
    }

    fn set_sides(&mut self, sides: &PlannedSides, snapshot: &Snapshot) -> Vec<Effect> {
        match CommandPlan::sides(sides, self.selection.replica, snapshot) {
            Ok(plan) => self.execute(Action::Isolate, plan, snapshot),
            Err(why) => self.refuse_action(why),
        }
    }

    fn on_scroll(&mut self, by: isize, snapshot: &Snapshot) -> Vec<Effect> {
        if let Overlay::Choice(_, list) = &mut self.overlay {
            list.move_selection(by);
            list.has_had_input = true;
        } else if self.selection.link.is_some() {
            let action = if by < 0 {
                Action::MoreLatency
            } else {
                Action::LessLatency
            };
            return self.on_action(action, snapshot);
        } else if self.side_panel == SidePanel::Settings {
            self.choose_setting(by.signum(), snapshot);
        } else if !self.move_in_panel(by.signum(), snapshot) {
            views::on_scroll(self, by, snapshot);
        }
        Vec::new()
    }
}
