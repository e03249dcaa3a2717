//! Draws a lane below each card, in which the messages for that replica rise in the order of their
//! arrival.

use laggard_sim::{NodeId, NodeStatus};
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    text::Line,
    widgets::Widget,
};

use super::{
    canvas::{Canvas, first_fitting},
    chips::{Chip, has_lost_message},
    scene::{Placement, Scene},
};
use crate::terminal::{paint::cells, theme::ColourRole};

/// The maximum height of a lane. A taller lane would only be harder to follow.
const MAX_HEIGHT: u16 = 9;

pub(super) struct Lanes<'a> {
    pub(super) scene: &'a Scene<'a>,
    pub(super) cards: &'a [Placement],
}

/// Returns the chips that will reach a replica, the next one first.
pub(super) fn arrivals<'a>(scene: &'a Scene<'_>, node: NodeId) -> impl Iterator<Item = &'a Chip> {
    let arrives = move |chip: &&Chip| chip.message.to == node && !chip.message.is_blocked();
    scene.chips.iter().filter(arrives)
}

/// Returns the forms of a chip with its sender, the longest first.
pub(super) fn arrival_forms(scene: &Scene<'_>, chip: &Chip, arrow: &str) -> Vec<Line<'static>> {
    let styles = scene.styles;
    let label = chip.label(&scene.views);
    let sender = scene.snapshot.replica_name(chip.message.from);
    let suffix = match &chip.note {
        Some(note) => styles.span(format!(" {note}"), ColourRole::Trouble),
        None => styles.span(format!(" from {sender}"), ColourRole::Dim),
    };
    let chips = label
        .forms
        .iter()
        .map(|text| label.span(&format!("{arrow}{text}"), styles));
    let with_suffix = chips.clone().map(|chip| chip + suffix.clone());
    let mut forms: Vec<Line<'static>> = with_suffix.chain(chips.map(Line::from)).collect();
    // The value matters more than the sender.
    if label.forms.len() > 1 && chip.note.is_none() {
        let without_value = forms.remove(label.forms.len() - 1);
        forms.insert(forms.len() - 1, without_value);
    }
    forms
}

impl Widget for Lanes<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        for card in self.cards {
            let lane = Rect::new(
                card.area.x,
                area.y,
                card.area.width,
                area.height.min(MAX_HEIGHT),
            );
            self.draw_lane(&mut Canvas::new(lane, buffer), card.node);
        }
    }
}

impl Lanes<'_> {
    fn draw_lane(&self, canvas: &mut Canvas<'_>, node: NodeId) {
        let scene = self.scene;
        let lane = canvas.area;
        let chips: Vec<&Chip> = arrivals(scene, node).collect();
        let mut heads = self.obstacles(node, lane.width);
        if lane.is_empty() || (chips.is_empty() && heads.is_empty()) {
            return;
        }

        let is_low = lane.height < 3;
        if heads.is_empty() && !is_low {
            heads.push(Line::from(scene.styles.span(" ▲", ColourRole::Dim)));
        }
        if !chips.is_empty() {
            heads.truncate(usize::from(lane.height - 1));
        }
        let mut next_row = lane.y;
        for head in heads {
            canvas.put(lane.x, next_row, head);
            next_row += 1;
        }
        if next_row >= lane.bottom() || chips.is_empty() {
            return;
        }
        if !is_low {
            let ends = [next_row, lane.bottom() - 1].map(|y| Position::new(lane.x + 1, y));
            canvas.path(&ends, scene.styles.style(ColourRole::Border));
        }
        let free_rows = Rect {
            y: next_row,
            height: lane.bottom() - next_row,
            ..lane
        };
        let arrow = if is_low { "▲ " } else { "" };
        self.draw_chips(canvas, &chips, free_rows, arrow);
    }

    /// Draws each chip in its own row of `area`. The further a message has travelled, the higher
    /// its chip is.
    fn draw_chips(&self, canvas: &mut Canvas<'_>, chips: &[&Chip], area: Rect, arrow: &str) {
        let scene = self.scene;
        let last_row = area.bottom() - 1;
        // If not all chips fit, the last row counts the rest.
        let is_full = chips.len() > usize::from(area.height) && area.height > 1;
        let chip_rows = if is_full {
            area.height - 1
        } else {
            area.height
        };
        let shown = chip_rows.min(cells(chips.len()));

        let mut next_row = area.y;
        for (index, chip) in (0..shown).zip(chips) {
            let risen = chip.covered(area.height, scene.snapshot.view.position.at);
            // The chip must leave a row for each one that follows.
            let lowest = area.y + chip_rows - (shown - index);
            let y = last_row.saturating_sub(risen).clamp(next_row, lowest);
            let forms = arrival_forms(scene, chip, arrow);
            if let Some(line) = first_fitting(forms, area.width) {
                canvas.put(area.x, y, line);
            }
            next_row = y + 1;
        }
        if is_full {
            let more = format!("+{} more", chips.len() - usize::from(shown));
            canvas.put(area.x, last_row, scene.styles.span(more, ColourRole::Dim));
        }
    }

    /// Returns a line for each obstacle that keeps messages from a replica.
    fn obstacles(&self, node: NodeId, width: u16) -> Vec<Line<'static>> {
        let scene = self.scene;
        let snapshot = scene.snapshot;
        let replica = snapshot.replica(node);
        let mut obstacles = Vec::new();
        if replica.status == NodeStatus::Frozen && replica.inbox > 0 {
            obstacles.push(vec![
                format!("━━━ {} waiting", replica.inbox),
                format!("━ {} wait", replica.inbox),
            ]);
        }
        let senders = scene.cut_senders(node);
        if !senders.is_empty() {
            let names: Vec<&str> = senders
                .iter()
                .map(|sender| snapshot.replica_name(*sender))
                .collect();
            let names = names.join(", ");
            obstacles.push(vec![
                format!("━×━ from {names}"),
                format!("× {names}"),
                "━×━".to_owned(),
            ]);
        }
        if has_lost_message(snapshot, node) {
            obstacles.push(vec![" × lost".to_owned()]);
        }

        let line = |text: String| Line::from(scene.styles.span(text, ColourRole::Trouble));
        let fitting = |forms: Vec<String>| first_fitting(forms.into_iter().map(line), width);
        obstacles.into_iter().filter_map(fitting).collect()
    }
}
