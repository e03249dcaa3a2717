//! Draws quorums as brackets. One bracket is above the replicas that acknowledged the last write,
//! and another is below the replicas that answered the following read. The read is fresh if the two
//! quorums share a replica.

use laggard_explain::sentences::possessive;
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{NodeId, OperationOutcome};
use laggard_term::{
    paint::cells,
    theme::{ColourRole, Styles},
};
use ratatui::{layout::Position, text::Line};

use super::{
    canvas::{Canvas, first_fitting},
    clients::{operation_line, recent_operations},
    network::surface::Surface,
    placement::Placement,
    scene::Scene,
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
        // Beside a read that was refused, the write's quorum would seem to be the read's.
        let is_refused = |read: &RunOperation| read.answer.is_some() && read.answered.is_empty();
        if quorums.read.is_some_and(is_refused) {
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

    /// Returns true if both operations have succeeded, and no replica of the write answered the read.
    pub(super) fn have_no_overlap(&self) -> bool {
        let (Some(write), Some(read)) = (self.write, self.read) else {
            return false;
        };
        let is_shared = |node| read.answered.contains(node);
        matches!(read.answer, Some(OperationOutcome::Found(_)))
            && write.answer.as_ref().is_some_and(OperationOutcome::is_ok)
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
            _ if self.is_in_both(node) => (
                &["write + read", "write+read", "W&R", "WR", "&"],
                ColourRole::Title,
            ),
            (true, true) => (
                &["wrote, answered", "wrote, read", "WR", "&"],
                ColourRole::Text,
            ),
            (true, false) => (&["wrote", "W"], ColourRole::Text),
            (false, true) => (&["answered", "read", "R"], ColourRole::Text),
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

impl Quorums<'_> {
    /// Draws the bracket of the write in the row `y`, above the cards.
    pub(super) fn draw_write(
        &self,
        scene: &Scene<'_>,
        cards: &[Placement],
        surface: &mut Surface<'_>,
        y: u16,
    ) {
        let Some(write) = self.write else {
            return;
        };
        let count = format!("{} acknowledged", answer_count(write));
        let owner = possessive(&scene.snapshot.client_name(write.client));
        let labels = [
            format!("{owner} write: {count}"),
            format!("write: {count}"),
            count,
            "write".to_owned(),
        ];
        let bracket = Bracket {
            members: &write.answered,
            cards,
            corners: ["╭", "╮"],
        };
        bracket.draw_with_label(&labels, surface, y, scene.styles);
    }

    /// Draws the bracket of the read in the row `y`, below the cards.
    pub(super) fn draw_read(
        &self,
        scene: &Scene<'_>,
        cards: &[Placement],
        surface: &mut Surface<'_>,
        y: u16,
    ) {
        let Some(read) = self.read else {
            return;
        };
        let count = format!("{} answered", answer_count(read));
        let owner = possessive(&scene.snapshot.client_name(read.client));
        let labels = if self.have_no_overlap() && !scene.snapshot.has_question() {
            vec![
                format!("{owner} read: {count}, {NO_OVERLAP} with the write"),
                format!("{owner} read: {count}, {NO_OVERLAP}"),
                format!("read: {count}, {NO_OVERLAP}"),
                format!("read: {NO_OVERLAP}"),
                NO_OVERLAP.to_owned(),
            ]
        } else {
            vec![
                format!("{owner} read: {count}"),
                format!("read: {count}"),
                count,
                "read".to_owned(),
            ]
        };
        let bracket = Bracket {
            members: &read.answered,
            cards,
            corners: ["╰", "╯"],
        };
        bracket.draw_with_label(&labels, surface, y, scene.styles);
    }
}

impl Bracket<'_> {
    /// Draws the bracket in front of any links, with the first of `labels` that fits. The label
    /// lies over members only, so that it hides no dashes.
    fn draw_with_label(
        &self,
        labels: &[String],
        surface: &mut Surface<'_>,
        y: u16,
        styles: Styles<'_>,
    ) {
        let Some((left, right)) = self.span() else {
            return;
        };
        let width = right - left + 1;
        surface.put(Position::new(left, y), &Line::raw(" ".repeat(width.into())));
        self.draw(surface.canvas(), y, ColourRole::Text, styles);
        let forms = labels.iter().map(|text| Line::raw(format!(" {text} ")));
        let is_member = |card: &Placement| self.members.contains(&card.node);
        let runs = self.cards.split(|card| !is_member(card));
        let Some(run @ [first, ..]) = runs.max_by_key(|run| run.len()) else {
            return;
        };
        let room = first.area.union(run[run.len() - 1].area);
        if let Some(label) = first_fitting(forms, room.width.saturating_sub(2)) {
            let x = room.x + (room.width - cells(label.width())) / 2;
            surface.put(Position::new(x, y), &label);
        }
    }
}

/// Returns the number of replicas that have answered, with the number needed if they are too few.
fn answer_count(operation: &RunOperation) -> String {
    let count = operation.answered.len();
    if count < operation.required.into() {
        format!("{count} of {}", operation.required)
    } else {
        count.to_string()
    }
}
