//! Draws each replica as large as its cell allows: as a card, as a tile with its version, or as a
//! single sign.

use std::collections::BTreeSet;

use laggard_sim::{NodeId, NodeStatus};
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::ColourRole;
use laggard_view::Highlight;
use ratatui::{
    buffer::Buffer,
    layout::{Margin, Rect},
    style::{Modifier, Style},
    text::{Line, Span},
    widgets::{Clear, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::square::{Cell, Square};
use crate::{
    clipping::clip_replica,
    cluster::{
        canvas::middle,
        card::frozen_fill,
        marks::{self, ReplicaMark},
        placement::Placement,
        quorum::Quorums,
        scene::{CardLabels, Scene},
        sides::SideLetters,
        value_groups::ValueGroups,
    },
    members::membership_words,
    outage_label::OutageLabel,
    role_label::RoleLabel,
};

const MIN_CARD_WIDTH: u16 = 11;
/// The rows of a card's name, value and version.
const MIN_CARD_HEIGHT: u16 = 3;
/// The width of a name such as `3 tokyo`.
const USUAL_NAME_WIDTH: usize = 7;
const MIN_TILE_WIDTH: u16 = 4;
/// From this width on, a tile of one row has room for its name.
const MIN_WIDTH_FOR_NAME: u16 = 12;
/// From this width on, a row has room for `side A` beside a name and another mark.
const MIN_WIDTH_FOR_SIDE: usize = 20;
/// From this width on, the text of a cell keeps a column away from both edges.
const MIN_WIDTH_FOR_MARGINS: u16 = 9;

/// What the cells of one frame are drawn from.
pub(super) struct Cells<'a> {
    pub(super) scene: &'a Scene<'a>,
    pub(super) value_groups: &'a ValueGroups,
    pub(super) quorums: &'a Quorums<'a>,
    pub(super) sides: &'a SideLetters,
    /// True if the cells have room for cards.
    pub(super) are_cards: bool,
    /// The ends of the links that are cut without a wall.
    pub(super) cut_links: BTreeSet<[NodeId; 2]>,
}

/// Returns true if a cell has room for a card.
pub(super) fn is_card(area: Rect) -> bool {
    area.width >= MIN_CARD_WIDTH && area.height >= MIN_CARD_HEIGHT
}

impl Cells<'_> {
    pub(super) fn draw(&self, square: &Square, buffer: &mut Buffer) {
        let mut cards = Vec::new();
        for cell in &square.cells {
            let area = cell.area;
            match cell.nodes[..] {
                [] => {}
                [node] if is_card(area) => cards.push(Placement { node, area }),
                [node] if area.width >= MIN_TILE_WIDTH => self.draw_tile(node, area, buffer),
                _ => self.draw_sign(cell, buffer),
            }
        }
        self.draw_cards(&cards, buffer);
    }

    /// Draws cards whose first row has the name.
    fn draw_cards(&self, cards: &[Placement], buffer: &mut Buffer) {
        let mut below_names = cards.to_vec();
        for card in &mut below_names {
            card.area.y += 1;
            card.area.height -= 1;
        }
        if !below_names.is_empty() {
            // The legend has the large word of the newest verdict.
            let scene = self.scene;
            let newest = scene.verdicts.first();
            let labels = CardLabels::from_iter(newest.and_then(|it| it.full_label(scene.snapshot)));
            scene.draw_labelled_cards(&below_names, &labels, u16::MAX, buffer);
        }
        for &Placement { node, area } in cards {
            let name = Rect { height: 1, ..area };
            buffer.set_style(name, self.card_fill(node));
            self.draw_row(node, &self.name(node), name, buffer);
        }
    }

    fn is_crashed(&self, node: NodeId) -> bool {
        self.value_groups.statuses[node.index()] == NodeStatus::Crashed
    }

    fn fill(&self, node: NodeId) -> Style {
        let styles = self.scene.styles;
        let group = self.value_groups.group_of(node);
        match self.value_groups.statuses[node.index()] {
            NodeStatus::Up => group.fill(styles),
            NodeStatus::Frozen => frozen_fill(group.value.as_deref().unwrap_or_default(), styles),
            NodeStatus::Crashed => Style::new(),
        }
    }

    /// Returns the style of a card's name. Above a card that is an outline or has several colours,
    /// the name has no fill.
    fn card_fill(&self, node: NodeId) -> Style {
        let view = self.scene.focus();
        let answers_reads =
            view.snapshot.is_owner(node) && !self.scene.snapshot.waits_for_copy(node);
        if answers_reads
            && self.scene.views.len() == 1
            && view.held(node).is_none_or(|held| held.versions().len() < 2)
        {
            self.fill(node)
        } else {
            Style::new()
        }
    }

    /// Returns a replica's name, after the digit that selects it.
    fn name(&self, node: NodeId) -> String {
        let name = self.scene.snapshot.replica_name(node);
        let number = (node.index() + 1).to_string();
        if self.scene.shows_digits() && !name.ends_with(&number) {
            format!("{number} {name}")
        } else {
            name.to_owned()
        }
    }

    /// Divides the columns of a running replica's cell among the colours of its siblings.
    fn draw_siblings(&self, node: NodeId, area: Rect, buffer: &mut Buffer) {
        let group = self.value_groups.group_of(node);
        if !group.siblings.is_empty() && self.scene.snapshot.is_up(node) {
            for (column, fill) in group.column_fills(area, self.scene.styles) {
                buffer.set_style(column, fill);
            }
        }
    }

    fn draw_tile(&self, node: NodeId, area: Rect, buffer: &mut Buffer) {
        buffer.set_style(area, self.fill(node));
        self.draw_siblings(node, area, buffer);
        let label = &self.value_groups.group_of(node).label;
        let first_row = Rect { height: 1, ..area };
        if area.height == 1 && area.width >= MIN_WIDTH_FOR_NAME {
            let text = format!("{label} {}", self.scene.snapshot.replica_name(node));
            return self.draw_row(node, &text, first_row, buffer);
        }
        if area.height == 1 {
            return self.draw_row(node, label, first_row, buffer);
        }
        let room = usize::from(area.width) - 1;
        let name = format!(" {}", clip_replica(self.scene.snapshot, node, room));
        if let Some(style) = ReplicaMark::of_verdict(self.scene, node).and_then(|mark| mark.style) {
            buffer.set_style(first_row, style);
        }
        Span::raw(name).render(first_row, buffer);
        let last_row = Rect::new(area.x, area.bottom() - 1, area.width, 1);
        self.draw_row(node, label, last_row, buffer);
    }

    /// Draws the mark of the selection, `text`, and on the right the replica's marks. A mark matters
    /// more than the end of the text, and the text matters more than the long form of a mark.
    fn draw_row(&self, node: NodeId, text: &str, row: Rect, buffer: &mut Buffer) {
        let is_selected = self.scene.selected == Some(node);
        let is_wide = row.width >= MIN_WIDTH_FOR_MARGINS;
        let inner = row.inner(Margin::new(is_wide.into(), 0));
        let width = usize::from(inner.width);
        let lead = usize::from(!is_wide);
        // Cells with names of different lengths should have the same form of a mark.
        let usual_width = if row.width >= MIN_CARD_WIDTH {
            USUAL_NAME_WIDTH
        } else {
            0
        };
        let marks = fitted(
            self.marks(node, width),
            width - lead,
            text.width().max(usual_width),
        );
        let marks_width: usize = marks.iter().map(|mark| mark.forms[0].width()).sum();

        let room = width - lead - marks_width.min(width - lead);
        let text = if is_wide {
            clip(text, room.saturating_sub(marks.len().min(1)), "…")
        } else {
            clip_start(text, room)
        };
        let mut style = Style::new().add_modifier(Modifier::BOLD);
        if is_selected {
            style = style.add_modifier(Modifier::UNDERLINED);
            Span::raw("►").render(row, buffer);
        }
        buffer.set_string(row.x + 1, row.y, text, style);

        let mut x = inner.right() - cells(marks_width);
        for ReplicaMark { forms, style, item } in marks {
            let word = forms[0].as_str();
            let area = Rect::new(x, row.y, cells(word.width()), 1);
            if style.is_some() {
                Clear.render(area, buffer);
            }
            Line::styled(word, style.unwrap_or_default()).render(area, buffer);
            self.scene.report_items(item, word, area);
            x = area.right();
        }
    }

    /// Returns the marks of a replica, the most important first.
    fn marks(&self, node: NodeId, width: usize) -> Vec<ReplicaMark> {
        let snapshot = self.scene.snapshot;
        let replica = snapshot.replica(node);
        let styles = self.scene.styles;
        let mark = |forms: &[&str], role: Option<_>| {
            ReplicaMark::new(forms, role.map(|role| styles.style(role)))
        };
        let mut marks = Vec::new();
        // A card has a banner instead.
        if !self.are_cards {
            marks.extend(ReplicaMark::of_verdict(self.scene, node));
        }
        if let Some(outage) = OutageLabel::of_replica(replica)
            && !(snapshot.is_up(node) && snapshot.waits_for_copy(node))
        {
            let is_frozen = replica.status == NodeStatus::Frozen;
            let sign = if is_frozen { "z" } else { "×" };
            marks.push(ReplicaMark {
                item: Some(Highlight::Outage(node)),
                ..mark(&[outage.large, sign], Some(ColourRole::Trouble))
            });
        }
        if self
            .scene
            .picked_link
            .is_some_and(|ends| ends.contains(&node))
        {
            marks.push(mark(&[" ↔ ", "↔"], Some(ColourRole::Accent)));
        }
        let letter = self.sides.letter_of(node);
        let has_words = width >= MIN_WIDTH_FOR_SIDE;
        match letter {
            Some(letter) if has_words => marks.push(mark(&[&format!(" side {letter}")], None)),
            Some(letter) => marks.push(mark(&[letter], None)),
            None => {}
        }
        if let Some(role) = replica
            .role
            .filter(|role| role.is_leader() && role.is_running)
        {
            let name = RoleLabel::of(role).name;
            marks.push(mark(&[&name, &name[..1]], Some(ColourRole::Selected)));
        }
        // Right beside the letter of a side, that of a quorum would be read as one word.
        if letter.is_none() || has_words {
            marks.extend(ReplicaMark::of_quorums(self.quorums, node, styles));
        }
        if self.cut_links.iter().any(|ends| ends.contains(&node)) {
            marks.push(mark(&[marks::CUT], Some(ColourRole::Trouble)));
        }
        let membership = membership_words(snapshot, node);
        if !membership.is_empty() {
            marks.push(mark(membership, None));
        }
        marks
    }

    /// Draws a cell that has room for one sign or for a version. It has the colour of the oldest value among its
    /// replicas, and two replicas get half of the cell each.
    fn draw_sign(&self, cell: &Cell, buffer: &mut Buffer) {
        let styles = self.scene.styles;
        let Some(group) = self.value_groups.oldest_of(&cell.nodes) else {
            return;
        };
        let fill = group.fill(styles);
        let is_crashed = cell.nodes.iter().any(|node| self.is_crashed(*node));
        let trouble = styles.style(ColourRole::Trouble);
        buffer.set_style(cell.area, if is_crashed { trouble } else { fill });
        if let [node] = cell.nodes[..] {
            self.draw_siblings(node, cell.area, buffer);
        }

        let sign = cell.nodes.iter().find_map(|node| self.sign(*node));
        if sign.is_none() && cells(group.label.width()) < cell.area.width {
            return Line::raw(&group.label)
                .right_aligned()
                .render(cell.area, buffer);
        }
        let place = &mut buffer[(middle(cell.area), cell.area.y)];
        if let Some(sign) = sign {
            place.set_char(sign);
        } else if let [upper, lower] = cell.nodes[..]
            && styles.has_half_blocks()
        {
            let colour = |node| self.fill(node).bg.unwrap_or_default();
            place
                .set_char('▀')
                .set_fg(colour(upper))
                .set_bg(colour(lower));
        } else if fill.bg.is_none() && !fill.add_modifier.contains(Modifier::REVERSED) {
            place.set_char('·');
        }
    }

    /// Returns the most important sign of a replica.
    fn sign(&self, node: NodeId) -> Option<char> {
        if self.scene.selected == Some(node) {
            return Some('►');
        }
        self.marks(node, 1).first()?.forms.last()?.chars().next()
    }
}

/// Keeps one form each of as many marks as fit into `width` beside a text of `text_width` columns, of
/// which two must remain. The most important mark comes last, so that it stands at the edge.
fn fitted(marks: Vec<ReplicaMark>, width: usize, text_width: usize) -> Vec<ReplicaMark> {
    let shortest = |mark: &ReplicaMark| mark.forms.last().map_or(0, |form| form.width());
    let mut free = width.saturating_sub(text_width.min(2));
    let mut kept = Vec::new();
    for mark in marks {
        if let Some(rest) = free.checked_sub(shortest(&mark)) {
            free = rest;
            kept.push(mark);
        }
    }

    // The columns that the whole text leaves go first into blanks, and then into longer forms.
    let mut spare = free.saturating_sub(text_width.saturating_sub(2) + 1);
    let has_blanks = spare + 1 >= kept.len();
    if has_blanks {
        spare = (spare + 1).saturating_sub(kept.len().max(1));
    }
    let mut chosen = Vec::new();
    for mark in kept {
        if has_blanks && !chosen.is_empty() {
            chosen.push(ReplicaMark::new(&[" "], None));
        }
        let room = spare + shortest(&mark);
        if let Some(form) = mark.forms.iter().find(|form| form.width() <= room) {
            spare = room - form.width();
            let forms = vec![form.clone()];
            chosen.push(ReplicaMark { forms, ..mark });
        }
    }
    chosen.reverse();
    chosen
}

/// Shortens a label at its start, because versions differ in their last digits.
fn clip_start(label: &str, width: usize) -> String {
    let length = label.chars().count();
    if length <= width {
        return label.to_owned();
    }
    let end = label.chars().skip(length + 1 - width);
    std::iter::once('…').chain(end).take(width).collect()
}
