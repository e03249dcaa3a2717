//! Quorums as brackets: above the replicas that confirmed the last write, and below those that
//! answered the read after it. The read is fresh if the two share a replica.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{NodeId, OperationOutcome};
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    text::Line,
};

use super::{
    canvas::{Canvas, first_fitting, middle},
    clients::{operation_line, recent_operations, waiting_time},
    scene::{Placement, Scene},
};
use crate::terminal::{
    paint::cells,
    theme::{ColourRole, Styles},
};

const NO_OVERLAP: &str = "no overlap";

/// The last write of the shown key, and the last read that began after it.
#[derive(Default)]
pub(super) struct Quorums<'a> {
    pub(super) write: Option<&'a RunOperation>,
    pub(super) read: Option<&'a RunOperation>,
}

impl<'a> Quorums<'a> {
    /// Returns the operations that get brackets: none, unless one of them needs several replicas.
    pub(super) fn of(scene: &'a Scene<'_>) -> Self {
        let snapshot = scene.snapshot;
        let has_quorums = snapshot.view.settings.protocol.has_no_leader();
        let is_busy = snapshot.run.simulation().workload_running();
        if !has_quorums || is_busy || scene.is_foggy() || scene.views.len() > 1 {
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
        let mut both = quorums.write.iter().chain(&quorums.read);
        if !both.any(|operation| operation.required > 1) {
            return Self::default();
        }
        // The line of the bracketed write would hide a later read that was refused.
        if quorums
            .read
            .is_some_and(|read| read.answer.is_some() && read.answered.is_empty())
        {
            return Self::default();
        }
        quorums.write.take_if(|write| write.answered.is_empty());
        quorums.read.take_if(|read| read.answered.is_empty());
        // Brackets explain an answer only as long as the cards show what led to it.
        let is_faded = |operation: &RunOperation| {
            operation_line(scene.focus(), operation, scene.styles).is_some_and(|it| it.is_faded)
        };
        if quorums.read.or(quorums.write).is_some_and(is_faded) {
            return Self::default();
        }
        quorums
    }

    /// Returns true if a replica confirmed the write before it answered the read.
    pub(super) fn is_in_both(&self, node: NodeId) -> bool {
        let (Some(write), Some(read)) = (self.write, self.read) else {
            return false;
        };
        let is_in_order = write
            .returned
            .is_some_and(|returned| returned < read.invoked);
        is_in_order && write.answered.contains(&node) && read.answered.contains(&node)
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
    /// Returns the first and the last column; `None` if no member has a card.
    pub(super) fn span(&self) -> Option<(u16, u16)> {
        let members = || {
            self.cards
                .iter()
                .filter(|it| self.members.contains(&it.node))
        };
        let left = members().map(|card| card.area.left()).min()?;
        let right = members()
            .map(|card| card.area.right().saturating_sub(1))
            .max()?;
        Some((left, right))
    }

    /// Draws the bracket. It is dashed where it passes a card that is no member.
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
pub(super) fn draw_read(
    scene: &Scene<'_>,
    quorums: &Quorums<'_>,
    cards: &[Placement],
    walls: &[u16],
    area: Rect,
    buffer: &mut Buffer,
) -> u16 {
    let styles = scene.styles;
    let Some(read) = quorums.read else {
        return 0;
    };
    let bracket = Bracket {
        members: &read.answered,
        cards,
        corners: ["╰", "╯"],
    };
    let (Some((left, right)), Some(line)) =
        (bracket.span(), operation_line(scene.focus(), read, styles))
    else {
        return 0;
    };
    let mut canvas = Canvas::new(area, buffer);
    bracket.draw(&mut canvas, area.y, ColourRole::Text, styles);
    let members = cards.iter().filter(|it| read.answered.contains(&it.node));
    let centre = left.midpoint(right);
    let is_over_stranger = |it: &Placement| {
        !read.answered.contains(&it.node) && (it.area.left()..it.area.right()).contains(&centre)
    };
    let stem = match members.map(|it| middle(it.area)).next_back() {
        Some(last) if cards.iter().any(is_over_stranger) => last,
        _ => centre,
    };
    canvas.put(stem, area.y, styles.span("┬", ColourRole::Text));
    let [_, brief, bare] = line.forms;
    let remark = read_remark(scene, quorums, read);
    let mut forms = Vec::new();
    if let Some(remark) = &remark {
        let remarked = brief.clone() + styles.span(format!(" · {remark}"), ColourRole::Dim);
        if let Some(time) = waiting_time(read) {
            forms.push(remarked.clone() + styles.span(format!(" {time}"), ColourRole::Dim));
        }
        forms.push(remarked);
    }
    let mut canvas = Canvas::new(side_at(stem, walls, area), buffer);
    let width = canvas.area.width;
    let mut lines = Vec::from_iter(first_fitting(forms, width));
    if lines.is_empty() {
        lines.extend(first_fitting([brief, bare], width));
        let mut remarks = Vec::from_iter(remark.as_deref());
        if remarks.iter().any(|it| it.contains(NO_OVERLAP)) {
            remarks.push(NO_OVERLAP);
        }
        let remarks = remarks
            .into_iter()
            .map(|it| styles.span(it, ColourRole::Dim).into());
        lines.extend(first_fitting(remarks, width));
    }
    let height = 1 + cells(lines.len());
    for (y, line) in (area.y + 1..).zip(lines) {
        canvas.put(canvas.centred_on(stem, line.width()), y, line);
    }
    height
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

fn read_remark(scene: &Scene<'_>, quorums: &Quorums<'_>, read: &RunOperation) -> Option<String> {
    if !matches!(read.answer, Some(OperationOutcome::Found(_))) {
        return None;
    }
    let answered = format!("{} answered", read.answered.len());
    let misses = quorums.write.is_some_and(|write| {
        write.returned.is_some() && write.answered.iter().all(|it| !read.answered.contains(it))
    });
    if misses && !scene.snapshot.has_question() {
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
    // After a read, the row is needed for other readers.
    if let Some(time) = waiting_time(write)
        && quorums.read.is_none()
    {
        text = format!("{text} {time}");
    }
    styles.span(text, ColourRole::Dim).into()
}
