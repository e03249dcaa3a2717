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
        self.views
            .iter()
            .find(|(area, _)| area.contains(at))
            .map(|(_, view)| *view)
    }

    /// The replica, of `count`, that an arrow key leads to from replica `from`. On a ring and among zones it is the one with the
    /// nearest card in that direction; where there is none, Left and Right go round the replicas in their order.
    pub(crate) fn neighbour(
        &self,
        from: usize,
        count: usize,
        arrow: Action,
        layout: ClusterLayout,
    ) -> usize {
        let columns = self.columns.max(1);
        let (in_grid, in_order) = match arrow {
            Action::Left => (
                from.saturating_sub(1),
                Some((from + count.saturating_sub(1)) % count.max(1)),
            ),
            Action::Right => (from + 1, Some((from + 1) % count.max(1))),
            Action::Up => (from.checked_sub(columns).unwrap_or(from), None),
            _ => (
                if from + columns < count {
                    from + columns
                } else {
                    from
                },
                None,
            ),
        };
        let next = match layout {
            ClusterLayout::Ring => in_order.or_else(|| self.nearest_card(from, arrow)),
            ClusterLayout::Zones if from < self.cards.len() => {
                self.nearest_card(from, arrow).or(in_order)
            }
            ClusterLayout::Zones | ClusterLayout::Grid => None,
        };
        next.unwrap_or(in_grid.min(count.saturating_sub(1)))
    }

    fn nearest_card(&self, from: usize, arrow: Action) -> Option<usize> {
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
        self.cards
            .iter()
            .enumerate()
            .filter_map(distance)
            .min()
            .map(|(_, index)| index)
    }
}
