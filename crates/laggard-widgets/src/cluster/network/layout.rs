//! The places of the links, messages and layers in a frame that has been drawn.

use laggard_sim::{KeyId, MessageId, NodeId};
use ratatui::layout::{Position, Rect};

use crate::drawn::Drawn;

/// Where the last frame drew the parts of the network.
#[derive(Debug, Clone, Default)]
pub struct NetworkLayout {
    /// The cells of each wire, from its first end to its second.
    pub links: Vec<([NodeId; 2], Vec<Position>)>,
    /// The mark on each link that is cut.
    pub cuts: Vec<([NodeId; 2], Rect)>,
    /// The chip of each message in flight that is drawn.
    pub chips: Vec<(MessageId, Rect)>,
    /// The walls, from left to right.
    pub walls: Vec<Rect>,
    /// The rows of the main layers of a row of cards, from the top.
    pub layers: Vec<(Layer, Rect)>,
    /// The keys on the cards, from the top. The list is empty if the replicas are too small for cards.
    pub keys: Vec<KeyId>,
    /// The items and the large words that the picture has had room for.
    pub drawn: Drawn,
}

/// A part of the picture that has rows of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Layer {
    /// The clients with their last operations.
    Clients,
    /// The names of the replicas.
    Names,
    /// The values and versions.
    Cards,
    /// The writes of a conflict.
    Fork,
    /// What each side of a partition can do.
    Sides,
    /// A verdict that has no room for large letters on its card.
    Verdict,
}

impl NetworkLayout {
    /// Returns the ends of the link at a position, or else of one that passes directly beside it.
    ///
    /// Where links share a line, the shortest counts. On a stem, the link to the `selected` replica
    /// counts instead, so that every link can be clicked.
    pub fn link_at(&self, at: Position, selected: NodeId) -> Option<(NodeId, NodeId)> {
        let distance = |cell: &Position| cell.x.abs_diff(at.x) + cell.y.abs_diff(at.y);
        let mut candidates = Vec::new();
        for (ends, cells) in &self.links {
            if let Some(nearest @ 0..=1) = cells.iter().map(distance).min() {
                let stems = [cells[0], cells[cells.len() - 1]];
                let is_at_stem = stems.iter().any(|stem| stem.x.abs_diff(at.x) <= nearest);
                let is_meant = is_at_stem && ends.contains(&selected);
                candidates.push((nearest, !is_meant, cells.len(), *ends));
            }
        }
        let (.., [one, other]) = candidates.into_iter().min()?;
        Some((one, other))
    }

    /// Returns the message whose chip covers a cell.
    pub fn message_at(&self, at: Position) -> Option<MessageId> {
        let (message, _) = self.chips.iter().find(|(_, area)| area.contains(at))?;
        Some(*message)
    }
}
