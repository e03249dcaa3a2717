//! Draws quorums as brackets. One bracket is above the replicas that acknowledged the last write,
//! and another is below the replicas that answered the following read. The read is fresh if the two
//! quorums share a replica.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{NodeId, OperationOutcome};
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    text::Line,
};

use super::{
    band::Band,
    canvas::{Canvas, first_fitting, middle},
    clients::{ClientLine, operation_line, recent_operations, waiting_time},
    scene::{Placement, Scene},
};
use crate::terminal::{
    paint::cells,
    theme::{ColourRole, Styles},
};

pub(super) const NO_OVERLAP: &str = "no overlap";

/// The last write of the shown key, and the last read that began after it.
#[derive(Default)]
pub(super) struct Quorums<'a> {
    pub(super) write: Option<&'a RunOperation>,
    pub(super) read: Option<&'a RunOperation>,
}

impl<'a> Quorums<'a> {
    /// Returns the operations that get brackets. No operation gets a bracket unless the write or
    /// the read needs several replicas.
    pub(super) fn of(scene: &'a Scene<'_>) -> Self {
        let snapshot = scene.snapshot;
        let has_quorums = snapshot.view.settings.protocol.has_no_leader();
        let is_busy = snapshot.run.simulation().workload_running();
        if !has_quorums || is_busy || scene.has_cache() || scene.views.len() > 1 {
            return Self::default();
        }

        let mut quorums = Self::default();
        for (_, operation) in recent_operations(&scene.views) {
            if !operation.act.is_read() {
                quorums.write = Some(operation);
                break;
            }
            quorums.read.get_or_insert(operation);
        }
        let needs_several = |operation: &RunOperation| operation.required > 1;
        if !quorums.write.is_some_and(needs_several) && !quorums.read.is_some_and(needs_several) {
            return Self::default();
        }
        // If a later read was refused, draw no brackets, because the write's line would hide that
        // read.
        if quorums
            .read
            .is_some_and(|read| read.answer.is_some() && read.answered.is_empty())
        {
            return Self::default();
        }
        quorums.write.take_if(|write| write.answered.is_empty());
        quorums.read.take_if(|read| read.answered.is_empty());
        // Once the cards have changed, the brackets no longer explain the answer.
        let is_faded = |operation: &RunOperation| {
            operation_line(scene.focus(), operation, scene.styles).is_some_and(|line| line.is_faded)
        };
        if quorums.read.or(quorums.write).is_some_and(is_faded) {
            return Self::default();
        }
        quorums
    }

    /// Returns true if a replica acknowledged the write before it answered the read.
    pub(super) fn is_in_both(&self, node: NodeId) -> bool {
        let (Some(write), Some(read)) = (self.write, self.read) else {
            return false;
        };
        let is_in_order = write
            .returned
            .is_some_and(|returned| returned < read.invoked);
        is_in_order && write.answered.contains(&node) && read.answered.contains(&node)
    }

    /// Returns true if both operations have ended, and no replica of the write answered the read.
    pub(super) fn have_no_overlap(&self) -> bool {
        let (Some(write), Some(read)) = (self.write, self.read) else {
            return false;
        };
        let is_shared = |node| read.answered.contains(node);
        matches!(read.answer, Some(OperationOutcome::Found(_)))
            && write.returned.is_some()
            && !write.answered.iter().any(is_shared)
    }

    /// Returns the forms of the mark of a replica that has confirmed the write or answered the read,
    /// the longest first. They are for arrangements without brackets. Other replicas have none.
    pub(super) fn marks(&self, node: NodeId, styles: Styles<'_>) -> Vec<Line<'static>> {
        let has_answered = |operation: Option<&RunOperation>| {
            operation.is_some_and(|operation| operation.answered.contains(&node))
        };
        let (forms, role): (&[&str], _) = match (has_answered(self.write), has_answered(self.read))
        {
            _ if self.is_in_both(node) => (&["IN BOTH", "BOTH", "WR"], ColourRole::Title),
            (true, true) => (&["confirmed, answered", "WR"], ColourRole::Text),
            (true, false) => (&["confirmed", "W"], ColourRole::Text),
            (false, true) => (&["answered", "R"], ColourRole::Text),
            (false, false) => return Vec::new(),
        };
        let line = |form: &&str| Line::from(styles.span(*form, role));
        forms.iter().map(line).collect()
    }
}

/// A bracket in one row, which spans some cards.
pub(super) struct Bracket<'a> {
    pub(super) members: &'a [NodeId],
    pub(super) cards: &'a [Placement],
    /// The left and the right end: `╭╮` above the cards, `╰╯` below.
    pub(super) corners: [&'static str; 2],
}

impl Bracket<'_> {
    /// Returns the first and the last column, or `None` if no member has a card.
    pub(super) fn span(&self) -> Option<(u16, u16)> {
        let members = || {
            self.cards
                .iter()
                .filter(|card| self.members.contains(&card.node))
        };
        let left = members().map(|card| card.area.left()).min()?;
        let right = members()
            .map(|card| card.area.right().saturating_sub(1))
            .max()?;
        Some((left, right))
    }

    /// Draws the bracket. It is dashed where it passes a card that is not a member.
    pub(super) fn draw(
        &self,
        canvas: &mut Canvas<'_>,
        y: u16,
        role: ColourRole,
        styles: Styles<'_>,
    ) {
        let Some((left, right)) = self.span() else {
            return;
        };
        let line = [left, right].map(|x| Position::new(x, y));
        canvas.path(&line, styles.style(role));
        canvas.put(left, y, styles.span(self.corners[0], role));
        canvas.put(right, y, styles.span(self.corners[1], role));
        for Placement { node, area } in self.cards {
            if !self.members.contains(node) && (left..right).contains(&area.x) {
                let dashes: String = ['╌', ' ']
                    .into_iter()
                    .cycle()
                    .take(area.width.into())
                    .collect();
                canvas.put(area.x, y, styles.span(dashes, ColourRole::Border));
            }
        }
    }
}

/// Draws the bracket of a read, and its client below. Returns the number of rows that it took.
pub(super) fn draw_read(band: &Band<'_>, area: Rect, buffer: &mut Buffer) -> u16 {
    let Band {
        scene,
        quorums,
        cards,
        walls,
    } = *band;
    let styles = scene.styles;
    let Some(read) = quorums.read else {
        return 0;
    };
    let bracket = Bracket {
        members: &read.answered,
        cards,
        corners: ["╰", "╯"],
    };
    let Some((left, right)) = bracket.span() else {
        return 0;
    };
    let Some(line) = operation_line(scene.focus(), read, styles) else {
        return 0;
    };

    let mut canvas = Canvas::new(area, buffer);
    bracket.draw(&mut canvas, area.y, ColourRole::Text, styles);

    // The stem is in the middle of the bracket, unless that is below a replica that did not answer.
    let members = cards
        .iter()
        .filter(|card| read.answered.contains(&card.node));
    let centre = left.midpoint(right);
    let is_over_stranger = |card: &Placement| {
        !read.answered.contains(&card.node)
            && (card.area.left()..card.area.right()).contains(&centre)
    };
    let stem = match members.map(|card| middle(card.area)).next_back() {
        Some(last) if cards.iter().any(is_over_stranger) => last,
        _ => centre,
    };
    canvas.put(stem, area.y, styles.span("┬", ColourRole::Text));
    let mut canvas = Canvas::new(side_at(stem, walls, area), buffer);
    let remark = read_remark(scene, quorums, read);
    let lines = reader_lines(line, remark, read, canvas.area.width, styles);
    let height = 1 + cells(lines.len());
    for (y, line) in (area.y + 1..).zip(lines) {
        canvas.put(canvas.centred_on(stem, line.width()), y, line);
    }
    height
}

/// Returns the reader's line with `remark` at its end, or below it if `width` is too small for
/// both.
fn reader_lines(
    line: ClientLine,
    remark: Option<String>,
    read: &RunOperation,
    width: u16,
    styles: Styles<'_>,
) -> Vec<Line<'static>> {
    let dim = |text: &str| styles.span(text, ColourRole::Dim);
    let [_, brief, bare] = line.forms;
    let Some(remark) = remark else {
        return Vec::from_iter(first_fitting([brief, bare], width));
    };

    let with_remark = brief.clone() + dim(&format!(" · {remark}"));
    let mut forms = Vec::new();
    if let Some(time) = waiting_time(read) {
        forms.push(with_remark.clone() + dim(&format!(" {time}")));
    }
    forms.push(with_remark);
    if let Some(line) = first_fitting(forms, width) {
        return vec![line];
    }

    let mut remarks = vec![Line::from(dim(&remark))];
    if remark.contains(NO_OVERLAP) {
        remarks.push(Line::from(dim(NO_OVERLAP)));
    }
    let mut lines = Vec::new();
    lines.extend(first_fitting([brief, bare], width));
    lines.extend(first_fitting(remarks, width));
    lines
}

/// Returns the part of an area that lies on the same side of all walls as the column `x`.
fn side_at(x: u16, walls: &[u16], area: Rect) -> Rect {
    let left = walls
        .iter()
        .rfind(|wall| **wall < x)
        .map_or(area.left(), |wall| wall + 2);
    let right = walls
        .iter()
        .find(|wall| **wall > x)
        .map_or(area.right(), |wall| wall.saturating_sub(1));
    Rect::new(left, area.y, right.saturating_sub(left), area.height)
}

/// Says how many replicas answered a read, and whether none of them had acknowledged the write.
fn read_remark(scene: &Scene<'_>, quorums: &Quorums<'_>, read: &RunOperation) -> Option<String> {
    if !matches!(read.answer, Some(OperationOutcome::Found(_))) {
        return None;
    }
    let answered = format!("{} answered", read.answered.len());
    if quorums.have_no_overlap() && !scene.snapshot.has_question() {
        Some(format!("{answered}, {NO_OVERLAP} with the write"))
    } else {
        Some(answered)
    }
}

/// Returns the end of a writer's line: `· 2 confirmed`.
pub(super) fn write_remark(
    quorums: &Quorums<'_>,
    write: &RunOperation,
    styles: Styles<'_>,
) -> Line<'static> {
    if write.returned.is_none() {
        return Line::default();
    }
    let mut text = format!(" · {} confirmed", write.answered.len());
    // Once there is a read, the time is left out to make room for the lines of other clients.
    if let Some(time) = waiting_time(write)
        && quorums.read.is_none()
    {
        text = format!("{text} {time}");
    }
    styles.span(text, ColourRole::Dim).into()
}
