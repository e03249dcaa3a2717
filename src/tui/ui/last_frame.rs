//! The positions of cards, key hints and views in the last picture, for the mouse and the arrow keys.

use ratatui::layout::{Position, Rect, Size};

use crate::tui::{list_window::ListWindow, registry::Action, ribbons::RibbonsLayout, views::View};

#[derive(Debug, Default)]
pub struct LastFrame {
    pub(crate) size: Size,
    /// The position of the text cursor while the user types.
    pub(crate) cursor: Option<Position>,
    /// By replica.
    pub(crate) cards: Vec<Rect>,
    pub(crate) hints: Vec<(Rect, Action)>,
    /// The choices of an open question.
    pub(crate) choices: Vec<Rect>,
    pub(crate) views: Vec<(Rect, View)>,
    /// The rows of the Events tab or of the Operations tab.
    pub(crate) list: ListWindow,
    pub(crate) ribbons: Option<RibbonsLayout>,
    /// The rows of the details that did not fit.
    pub(crate) hidden_detail_rows: usize,
}

impl LastFrame {
    /// The key hint at a position. A range of keys, such as `1-9`, is no key to press.
    pub(crate) fn action_at(&self, at: Position) -> Option<Action> {
        let (_, action) = self.hints.iter().find(|(area, _)| area.contains(at))?;
        (!matches!(action, Action::Pick(_) | Action::Answer(_))).then_some(*action)
    }

    pub(crate) fn view_at(&self, at: Position) -> Option<View> {
        self.views
            .iter()
            .find(|(area, _)| area.contains(at))
            .map(|(_, view)| *view)
    }

    /// Returns the replica, of `count`, that an arrow key leads to from replica `from`: the one with
    /// the nearest card in that direction. Where there is none, Left and Right follow the order of
    /// the replicas, unless all cards stand in one row.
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

    fn nearest_card(&self, from: usize, arrow: Action) -> Option<usize> {
        // Rows are twice as high as columns are wide.
        let middle = |card: &Rect| {
            let [x, y, width, height] = [card.x, card.y, card.width, card.height].map(i32::from);
            (x + width / 2, 2 * y + height)
        };
        let start = middle(self.cards.get(from).filter(|card| !card.is_empty())?);
        let distance = |(index, card)| {
            let (x, y) = middle(card);
            let right = x - start.0;
            let down = y - start.1;
            let (ahead, aside) = match arrow {
                Action::Left => (-right, down),
                Action::Right => (right, down),
                Action::Up => (-down, right),
                _ => (down, right),
            };
            (ahead > 0).then_some((ahead + 2 * aside.abs(), index))
        };
        self.cards
            .iter()
            .enumerate()
            .filter(|(_, card)| !card.is_empty())
            .filter_map(distance)
            .min()
            .map(|(_, index)| index)
    }
}
