//! The positions of cards, key hints and views in the last frame, for the mouse and the arrow keys.

use laggard_preset::settings::Setting;
use laggard_sim::{ClientId, KeyId, NodeId, OperationId, SimDuration};
use laggard_widgets::{
    cluster::NetworkLayout,
    diagram::DiagramLayout,
    drawn::{Drawn, Statement},
    list_window::ListWindow,
    ribbons::{RibbonsLayout, TimeRowLayout},
};
use ratatui::layout::{Position, Rect, Size};

use crate::tui::{
    keys::{Action, View},
    state::{ChangedSettings, FooterHeight, SettingRow},
};

/// A dropped card joins the side of another card only if it lands within this many columns of it.
const MAX_DROP_DISTANCE: u16 = 12;

/// The areas of the last frame that the mouse and the arrow keys refer to.
#[derive(Debug, Clone, Default)]
pub struct LastFrame {
    pub(crate) size: Size,
    /// The position of the text cursor while the user types.
    pub(crate) cursor: Option<Position>,
    /// The card of each replica. The area is empty if the card was not drawn.
    pub(crate) cards: Vec<Rect>,
    /// Each place at which the picture names a client.
    pub(crate) clients: Vec<(Rect, ClientId)>,
    pub(crate) network: NetworkLayout,
    /// What all pictures together have had room for.
    pub(crate) drawn: Drawn,
    /// The row above the caption, which tells the story or names what no picture has drawn.
    pub(crate) told: Option<(Rect, Statement)>,
    /// The rows that the footer lacks, because that row or a warning has shortened its text.
    pub(crate) missing_rows: u16,
    /// The operation whose outcome the caption on the screen reports.
    pub(crate) captioned: Option<OperationId>,
    pub(crate) hints: Vec<(Rect, Action)>,
    /// The items of the header, each with the setting that it states.
    pub(crate) stated_settings: Vec<(Rect, &'static Setting)>,
    pub(crate) changed_settings: Option<ChangedSettings>,
    /// The rows of the open list, each with its index among the filtered entries.
    pub(crate) list_rows: Vec<(Rect, usize)>,
    /// The rows of the fixes in the explanation, each with its index.
    pub(crate) fix_rows: Vec<(Rect, usize)>,
    /// The rows of the answers about what could go wrong, each with its index.
    pub(crate) risk_rows: Vec<(Rect, usize)>,
    /// The row of each listed call of a program, with its index.
    pub(crate) call_rows: Vec<(Rect, usize)>,
    /// The unfolded call and the first of its rows below the panel, if it does not fit.
    pub(crate) rest_of_call: Option<(usize, usize)>,
    /// The band of a question.
    pub(crate) question: Option<Rect>,
    /// The words of a question and its choices that are drawn in block letters.
    pub(crate) large_words: Vec<(Rect, String)>,
    /// The choices of an open question.
    pub(crate) choices: Vec<Rect>,
    pub(crate) footer: Option<FooterHeight>,
    /// The rows of the footer, from the first that has text.
    pub(crate) footer_text: Option<Rect>,
    /// The row of the story, if it was drawn.
    pub(crate) story: Option<Rect>,
    pub(crate) views: Vec<(Rect, View)>,
    /// The rows of the Events tab.
    pub(crate) list: ListWindow,
    pub(crate) diagram: Option<DiagramLayout>,
    pub(crate) ribbons: Option<RibbonsLayout>,
    pub(crate) time_row: Option<TimeRowLayout>,
    /// The number of rows of the details panel that did not fit.
    pub(crate) hidden_detail_rows: usize,
    pub(crate) settings: SettingsLayout,
}

/// The visible part of the settings panel.
#[derive(Debug, Clone, Default)]
pub(crate) struct SettingsLayout {
    /// The index of the first visible row.
    pub(crate) first: usize,
    pub(crate) rows: Vec<(Rect, SettingRow)>,
    /// The visible values, with their labels.
    pub(crate) choices: Vec<(Rect, String)>,
    /// The cells of the latency's slider, each with the delay that it stands for.
    pub(crate) slider: Vec<(Rect, SimDuration)>,
}

/// Returns the item whose area contains `at`.
pub(crate) fn item_at<T: Copy>(items: &[(Rect, T)], at: Position) -> Option<T> {
    let (_, item) = items.iter().find(|(area, _)| area.contains(at))?;
    Some(*item)
}

impl LastFrame {
    /// Returns the keys that the cards show, or else the key in whose colours the lifelines end.
    pub(crate) fn drawn_keys(&self) -> Vec<KeyId> {
        let layout = self.diagram.as_ref().and_then(|it| it.brief.as_ref());
        let last = layout.and_then(|it| Some(&it.brief.lines[it.lines.last()?.1]));
        match last {
            Some(line) if self.network.keys.is_empty() => vec![line.colour_key],
            _ => self.network.keys.clone(),
        }
    }

    /// Returns the action of the key hint at a position. A hint for a range of keys, such as `1-9`,
    /// cannot be clicked.
    pub(crate) fn action_at(&self, at: Position) -> Option<Action> {
        if self.story.is_some_and(|row| row.contains(at)) {
            return Some(Action::Show(View::Timeline));
        }
        let (_, action) = self.hints.iter().find(|(area, _)| area.contains(at))?;
        match action {
            Action::Pick(_) | Action::Answer(_) => None,
            action => Some(*action),
        }
    }

    pub(crate) fn view_at(&self, at: Position) -> Option<View> {
        item_at(&self.views, at)
    }

    /// Returns the replicas whose cards are nearest to the left and to the right of `at`, if it lies
    /// in a gap between columns of cards.
    pub(crate) fn cards_around(&self, at: Position) -> Option<(NodeId, NodeId)> {
        let all = self
            .drawn_cards()
            .map(|(_, card)| card)
            .reduce(Rect::union)?;
        let is_in_column = |card: Rect| (card.left()..card.right()).contains(&at.x);
        if !all.contains(at) || self.drawn_cards().any(|(_, card)| is_in_column(card)) {
            return None;
        }
        let nearest = |is_left: bool| {
            self.drawn_cards()
                .filter(|(node, _)| self.is_left_of(*node, at) == is_left)
                .min_by_key(|(_, card)| distance(*card, at))
        };
        let (left, _) = nearest(true)?;
        let (right, _) = nearest(false)?;
        Some((left, right))
    }

    /// Returns each pair of cards that stand side by side, with the column in the middle of their gap.
    pub(crate) fn gaps(&self) -> impl Iterator<Item = (NodeId, NodeId, Rect)> {
        self.drawn_cards().filter_map(|(left, card)| {
            let (right, next) = self
                .drawn_cards()
                .filter(|(_, next)| next.y == card.y && next.x > card.right())
                .min_by_key(|(_, next)| next.x)?;
            let x = card.right().midpoint(next.x - 1);
            Some((
                left,
                right,
                Rect {
                    x,
                    width: 1,
                    ..card
                },
            ))
        })
    }

    /// Returns the position in the column of `at` that is nearest to the rows of the cards.
    pub(crate) fn level_with_cards(&self, at: Position) -> Position {
        let nearest = self
            .drawn_cards()
            .min_by_key(|(_, card)| distance(*card, at));
        let y = nearest.map_or(at.y, |(_, card)| at.y.clamp(card.top(), card.bottom() - 1));
        Position { y, ..at }
    }

    pub(crate) fn is_left_of(&self, node: NodeId, at: Position) -> bool {
        let card = self.cards.get(node.index());
        card.is_some_and(|card| !card.is_empty() && card.right() <= at.x)
    }

    /// Returns the replica whose card is nearest to `at`, unless all cards are far from it.
    pub(crate) fn card_near(&self, at: Position) -> Option<NodeId> {
        let distances = self
            .drawn_cards()
            .map(|(node, card)| (distance(card, at), node));
        let (nearest, node) = distances.min()?;
        (nearest <= MAX_DROP_DISTANCE).then_some(node)
    }

    fn drawn_cards(&self) -> impl Iterator<Item = (NodeId, Rect)> {
        self.cards
            .iter()
            .enumerate()
            .filter(|(_, card)| !card.is_empty())
            .map(|(index, card)| (NodeId::at(index), *card))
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

/// Returns how far `at` is from the edge of a card, in column widths.
fn distance(card: Rect, at: Position) -> u16 {
    let across = at.x.abs_diff(at.x.clamp(card.left(), card.right() - 1));
    let down = at.y.abs_diff(at.y.clamp(card.top(), card.bottom() - 1));
    // A row is twice as high as a column is wide.
    across.saturating_add(down.saturating_mul(2))
}

/// Returns the centre of a card, measured in column widths. A row is twice as high as a column is wide.
fn centre(card: Rect) -> (i32, i32) {
    let x = i32::from(card.x) + i32::from(card.width) / 2;
    let y = 2 * i32::from(card.y) + i32::from(card.height);
    (x, y)
}
