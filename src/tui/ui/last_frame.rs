//! The positions of cards, key hints and views in the last picture, for the mouse and the arrow keys.

use ratatui::layout::{Position, Rect, Size};

use crate::tui::{
    registry::Action,
    timebar::TimeScale,
    views::{LaneLayout, View},
};

use super::ClusterLayout;

#[derive(Debug, Default)]
pub(crate) struct LastFrame {
    pub(crate) size: Size,
    /// Columns of cards: Up and Down move by this number of replicas.
    pub(crate) columns: usize,
    /// By replica.
    pub(crate) cards: Vec<Rect>,
    pub(crate) hints: Vec<(Rect, Action)>,
    /// The choices of an open question.
    pub(crate) choices: Vec<Rect>,
    pub(crate) views: Vec<(Rect, View)>,
    pub(crate) lanes: Option<LaneLayout>,
    pub(crate) timebar: Option<TimeScale>,
    /// The lines of the explanation that did not fit.
    pub(crate) hidden_explanation_lines: usize,
}

impl LastFrame {
    /// The key hint at a position. A range of keys, such as `1-9`, is no key to press.
    pub(crate) fn action_at(&self, at: Position) -> Option<Action> {
        let (_, action) = self.hints.iter().find(|(area, _)| area.contains(at))?;
        (!matches!(action, Action::Pick(_) | Action::Answer(_))).then_some(*action)
    }

    pub(crate) fn view_at(&self, at: Position) -> Option<View> {
        self.views.iter().find(|(area, _)| area.contains(at)).map(|(_, view)| *view)
    }

    /// The replica, of `count`, that an arrow key leads to from replica `from`: the one with the nearest card in that
    /// direction. Where there is none, Left and Right go through the replicas in their order.
    pub(crate) fn neighbour(
        &self,
        (from, count): (usize, usize),
        arrow: Action,
        layout: ClusterLayout,
    ) -> Option<usize> {
        let in_order = match arrow {
            Action::Left => Some((from + count.saturating_sub(1)) % count.max(1)),
            Action::Right => Some((from + 1) % count.max(1)),
            _ => None,
        };
        if layout == ClusterLayout::Ring && in_order.is_some() {
            return in_order;
        }
        // Rows are twice as high as columns are wide.
        let middle = |card: &Rect| {
            let [x, y, width, height] = [card.x, card.y, card.width, card.height].map(i32::from);
            (x + width / 2, 2 * y + height)
        };
        let start = middle(self.cards.get(from)?);
        let distance = |(index, card)| {
            let (x, y) = middle(card);
            let (right, down) = (x - start.0, y - start.1);
            let (ahead, aside) = match arrow {
                Action::Left => (-right, down),
                Action::Right => (right, down),
                Action::Up => (-down, right),
                _ => (down, right),
            };
            (ahead > 0).then_some((ahead + 2 * aside.abs(), index))
        };
        let nearest = self.cards.iter().enumerate().filter_map(distance).min();
        nearest.map(|(_, index)| index).or(in_order)
    }
}
