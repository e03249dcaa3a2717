//! Draws the names, the lifelines and the walls.

use laggard_sim::KeyId;
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::diagram::{Actor, ActorState, Content, Presence, State};
use ratatui::{
    layout::{Position, Rect},
    style::Style,
};
use unicode_width::UnicodeWidthStr;

use super::{
    Scene,
    canvas::{Canvas, Use},
    window::Slot,
};
use crate::{clipping::clip_apart, cluster::colour_of};

/// The replicas that a digit selects.
const DIGITS: usize = 9;

impl<W> Scene<'_, W> {
    /// Draws the names. Returns the place of each, with the middle of its lifeline.
    pub(super) fn draw_head(&self, canvas: &mut Canvas<'_>) -> Vec<(Actor, Rect, u16)> {
        let list = &self.columns.list;
        let y = canvas.area.y;
        let mut places = Vec::new();
        for (index, (lifeline, x)) in list.iter().enumerate() {
            let neighbours = [index.checked_sub(1), Some(index + 1)]
                .into_iter()
                .flatten();
            let distances = neighbours.filter_map(|other| Some(list.get(other)?.1.abs_diff(*x)));
            let room = usize::from(distances.min().unwrap_or(canvas.area.width) - 1);
            let mut name = lifeline.name.clone();
            if let Actor::Replica(node) = lifeline.actor
                && node.index() < DIGITS
                && self.picture.first_row.is_none()
                && self.columns.has_text()
                && name.width() + 2 <= room
            {
                name = format!("{} {name}", node.index() + 1);
            }
            let is_marked = self.picture.marked.contains(&lifeline.actor);
            let role = match lifeline.actor {
                Actor::Replica(_) if is_marked => ColourRole::Selected,
                _ if is_marked => ColourRole::Accent,
                _ => ColourRole::Title,
            };
            // At an edge, the name has less room on one side.
            let mut width = cells(name.width().min(room));
            let mut left = canvas.centred_on(*x, width);
            while width > 1
                && left + width > x + cells(room) / 2 + 1 + cells(room % 2)
                && index + 1 < list.len()
                || width > 1 && left + cells(room) / 2 < *x && index > 0
            {
                width -= 1;
                left = canvas.centred_on(*x, width);
            }
            if name.width() > width.into() {
                let others = list.iter().map(|(other, _)| &other.name);
                name = clip_apart(&lifeline.name, others, width.into()).unwrap_or_else(|| {
                    match lifeline.actor {
                        Actor::Replica(node) => (node.index() + 1).to_string(),
                        _ => clip(&lifeline.name, width.into(), "…"),
                    }
                });
                width = cells(name.width());
                left = canvas.centred_on(*x, width);
            }
            canvas.text(left, y, &self.styles.span(name, role));
            places.push((lifeline.actor, Rect::new(left, y, width, 1), *x));
        }
        places
    }

    /// Draws one row of all lifelines, from the states before and after it. They have the colours of
    /// `key`, or else of all keys.
    pub(super) fn draw_row(
        &self,
        canvas: &mut Canvas<'_>,
        y: u16,
        [before, after]: [&State; 2],
        row: usize,
        key: Option<KeyId>,
    ) {
        for (lifeline, x) in &self.columns.list {
            let actor = lifeline.actor;
            let is_bright = self.diagram.rows.is_empty() || self.picture.emphasis.has(actor, row);
            if !actor.holds_values() {
                let is_waiting = before
                    .actors
                    .get(&actor)
                    .is_some_and(|state| state.pending > 0);
                let role = if is_waiting && is_bright {
                    ColourRole::Text
                } else {
                    ColourRole::Border
                };
                let waiting = self.styles.glyphs.waiting;
                let symbol = if is_waiting { waiting } else { "│" };
                canvas.put(*x, y, symbol, self.styles.style(role), Use::Lifeline);
            } else if let Some(state) = after.actors.get(&actor) {
                self.draw_bar(canvas, Position::new(*x, y), actor, state, key, is_bright);
            }
        }
        for x in self.columns.walls(self.diagram, after) {
            canvas.put(
                x,
                y,
                wall_sign(self.styles),
                self.styles.style(ColourRole::Trouble),
                Use::Wall,
            );
        }
    }

    fn draw_bar(
        &self,
        canvas: &mut Canvas<'_>,
        Position { x, y }: Position,
        actor: Actor,
        state: &ActorState,
        key: Option<KeyId>,
        is_bright: bool,
    ) {
        match state.presence {
            Presence::Absent => return,
            Presence::Down => {
                return canvas.put(x, y, "╎", self.styles.style(ColourRole::Dim), Use::Lifeline);
            }
            Presence::Up => {}
        }
        let half = self.columns.half_width(actor);
        let look = |colour: &str| self.styles.lifeline(colour, is_bright);
        let mut stripes: Vec<_> = Self::stripes(state, key)
            .iter()
            .map(|colour| look(colour))
            .collect();
        if stripes.is_empty() {
            stripes.push(look(""));
        }
        for (index, column) in (x - half..=x + half).enumerate() {
            // Two stripes leave the middle column free, so that both are equally wide.
            let (symbol, style) = match (stripes.len(), index) {
                (2, 1) => (" ", Style::new()),
                (count, _) => stripes[index * count / 3],
            };
            canvas.put(column, y, symbol, style, Use::Lifeline);
        }
        if let Some(hint) = &state.hint {
            let value = colour_of(hint);
            let style = if is_bright && self.styles.has_colour(&value) {
                self.styles.ink(&value)
            } else {
                self.styles.style(ColourRole::Dim)
            };
            canvas.put(x + half + 1, y, "•", style, Use::Lifeline);
        }
    }

    /// Returns the colour of each key, or of each sibling of the only key.
    fn stripes(state: &ActorState, key: Option<KeyId>) -> Vec<String> {
        let contents = state.contents.iter();
        let values = contents
            .filter(|it| key.is_none_or(|key| it.key == key))
            .map(Content::held);
        if key.is_some() || state.contents.len() == 1 {
            return values.flatten().map(colour_of).collect();
        }
        values
            .map(|values| values.last().map_or_default(colour_of))
            .collect()
    }
}

impl Scene<'_> {
    pub(super) fn draw_lifelines(&self, canvas: &mut Canvas<'_>) {
        let first = self.diagram.state_before(self.window.rows_above());
        for y in (canvas.area.y + 1..).take(self.diagram.keys.len()) {
            self.draw_row(
                canvas,
                y,
                [first, first],
                self.window.rows_above().saturating_sub(1),
                None,
            );
        }
        for (y, slot) in self.window.slots() {
            let last = self.diagram.rows.len();
            let (before, after) = match slot {
                Slot::Row(row) => (row, row + 1),
                Slot::Blank(row) => (row, row),
                Slot::Later => (last, last),
            };
            let states = match slot {
                Slot::Blank(_) | Slot::Later if before == last => [&*self.diagram.end; 2],
                _ => [before, after].map(|row| self.diagram.state_before(row)),
            };
            // A blank row is as bright as the event that it leads to.
            self.draw_row(canvas, y, states, before.min(last.saturating_sub(1)), None);
        }
    }
}

/// Without colours, a heavy wall would look like the way down of a message.
pub(super) fn wall_sign(styles: Styles<'_>) -> &'static str {
    if styles.has_fills() { "┃" } else { "║" }
}
