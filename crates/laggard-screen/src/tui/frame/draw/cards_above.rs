//! Divides the body between a tab and the cards above it.
//!
//! Rows are handed out in a fixed order, so a taller window never takes a row from either part.

use laggard_widgets::spacing::{RowBudget, TabHeights};
use ratatui::layout::Rect;

use super::MIN_CARD_HEIGHT;

/// The rows of the names, of two rows of cards and of the sides of a partition.
pub(super) const HEIGHT_WITH_SIDES: u16 = 4;
/// The rows that also hold the clients.
const HEIGHT_WITH_CLIENTS: u16 = 6;
/// The rows that hold cards of the usual size.
const MAX_HEIGHT: u16 = 11;

/// Returns the areas of the cards and of the tab, with `blank` rows between them. The cards may be
/// empty. They get up to `low` rows before the tab gets its usual height.
pub(super) fn divide(area: Rect, tab: TabHeights, low: u16, blank: u16) -> [Rect; 2] {
    let mut budget = RowBudget { left: area.height };
    let mut tab_rows = budget.take_up_to(tab.least);
    if budget.take(MIN_CARD_HEIGHT + blank) == 0 {
        let tab = Rect {
            height: tab_rows,
            ..area
        };
        return [Rect::ZERO, tab];
    }
    let mut card_rows = MIN_CARD_HEIGHT + budget.take_up_to(low - MIN_CARD_HEIGHT);
    tab_rows += budget.take_up_to(tab.usual - tab.least);
    card_rows += budget.take_up_to(HEIGHT_WITH_CLIENTS - card_rows);
    card_rows += budget.take_up_to((budget.left / 3).min(MAX_HEIGHT - card_rows));
    tab_rows += budget.left;
    [
        Rect::new(area.x, area.y, area.width, card_rows),
        Rect::new(area.x, area.bottom() - tab_rows, area.width, tab_rows),
    ]
}
