//! The positions of cards, key hints and views in the last frame, for the mouse and the arrow keys.

use ratatui::layout::{Position, Rect, Size};

use crate::tui::{
    cluster::NetworkLayout, footer::FooterHeight, list_window::ListWindow, registry::Action,
    ribbons::RibbonsLayout, views::View,
};

/// The areas of the last frame that the mouse and the arrow keys refer to.
#[derive(Debug, Default)]
pub struct LastFrame {
    pub(crate) size: Size,
    /// The position of the text cursor while the user types.
    pub(crate) cursor: Option<Position>,
    /// The card of each replica. The area is empty if the card was not drawn.
    pub(crate) cards: Vec<Rect>,
    pub(crate) network: NetworkLayout,
    pub(crate) hints: Vec<(Rect, Action)>,
    /// The choices of an open question.
    pub(crate) choices: Vec<Rect>,
    pub(crate) footer: Option<FooterHeight>,
    pub(crate) views: Vec<(Rect, View)>,
    /// The rows of the Events tab or of the Operations tab.
    pub(crate) list: ListWindow,
    pub(crate) ribbons: Option<RibbonsLayout>,
    /// The number of rows of the details panel that did not fit.
    pub(crate) hidden_detail_rows: usize,
}

impl LastFrame {
    /// Returns the action of the key hint at a position. A hint for a range of keys, such as `1-9`,
    /// cannot be clicked.
    pub(crate) fn action_at(&self, at: Position) -> Option<Action> {
        let (_, action) = self.hints.iter().find(|(area, _)| area.contains(at))?;
        match action {
            Action::Pick(_) | Action::Answer(_) => None,
            action => Some(*action),
        }
    }

    pub(crate) fn view_at(&self, at: Position) -> Option<View> {
        self.views
            .iter()
            .find(|(area, _)| area.contains(at))
            .map(|(_, view)| *view)
    }

    /// Returns the replica that an arrow key selects next, starting at replica `from` of `count`
    /// replicas. This is the replica with the nearest card in the arrow's direction. If no card
    /// lies in that direction, Left and Right follow the order of the replicas, unless all cards
    /// are in one row.
    pub(crate) fn neighbour(&self, from: usize, count: usize, arrow: Action) -> usize {
        if let Some(nearest) = self.nearest_card(from, arrow) {
            return nearest;
        }
        let is_one_row = self.cards.len() == count
            && self
                .cards
                .iter()
                .all(|card| !card.is_empty() && card.y == self.cards[0].y);
        match arrow {
            Action::Left if !is_one_row => from.saturating_sub(1),
            Action::Right if !is_one_row => (from + 1).min(count.saturating_sub(1)),
            _ => from,
        }
    }

    /// Returns the card nearest to card `from` in the direction of `arrow`. An offset to the side counts double.
    fn nearest_card(&self, from: usize, arrow: Action) -> Option<usize> {
        let start = self.cards.get(from).filter(|card| !card.is_empty())?;
        let (start_x, start_y) = centre(*start);

        let mut candidates = Vec::new();
        for (index, card) in self.cards.iter().enumerate() {
            let (x, y) = centre(*card);
            let right = x - start_x;
            let down = y - start_y;
            let (ahead, aside) = match arrow {
                Action::Left => (-right, down),
                Action::Right => (right, down),
                Action::Up => (-down, right),
                _ => (down, right),
            };
            if ahead > 0 && !card.is_empty() {
                candidates.push((ahead + 2 * aside.abs(), index));
            }
        }
        let (_, nearest) = candidates.into_iter().min()?;
        Some(nearest)
    }
}

/// Returns the centre of a card, measured in column widths. A row is twice as high as a column is wide.
fn centre(card: Rect) -> (i32, i32) {
    let x = i32::from(card.x) + i32::from(card.width) / 2;
    let y = 2 * i32::from(card.y) + i32::from(card.height);
    (x, y)
}
