//! The visible part of a long list in the last frame, for scrolling and for the mouse.

use std::ops::Range;

use ratatui::layout::{Position, Rect};

use super::spacing::row_if;

/// The items of a list that a frame shows, and where it shows them.
#[derive(Debug, Clone, Default)]
pub struct ListWindow {
    /// The index of the first visible item.
    pub(crate) top: usize,
    /// The number of rows for items.
    pub(crate) height: usize,
    /// The area of each visible item, and the index that its view uses for it.
    pub items: Vec<(Rect, usize)>,
}

impl ListWindow {
    /// Returns the index of the item at a position.
    pub fn item_at(&self, at: Position) -> Option<usize> {
        let (_, index) = self.items.iter().find(|(area, _)| area.contains(at))?;
        Some(*index)
    }

    /// Returns the number of items that a page key moves by.
    pub fn page(&self) -> isize {
        isize::try_from(self.height.saturating_sub(1).max(1)).unwrap_or(1)
    }

    /// Returns the items to draw in `height` rows. The list scrolls as little as possible, and
    /// keeps the selected item away from the edge.
    pub(crate) fn scrolled_to(&self, selected: usize, count: usize, height: usize) -> Range<usize> {
        let margin = usize::from(row_if(height > 4));
        let highest = selected.saturating_sub(margin);
        let lowest = (selected + margin + 1).saturating_sub(height);
        let top = self.top.clamp(lowest.min(highest), highest);
        let top = top.min(count.saturating_sub(height));
        top..count.min(top + height)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_selected_item_is_always_visible() {
        for count in [1, 5, 200] {
            for height in [1, 2, 5, 30, 500] {
                let mut window = ListWindow::default();
                for selected in [0, count - 1, count / 2, count / 3, 0] {
                    let shown = window.scrolled_to(selected, count, height);
                    assert_eq!(shown.len(), height.min(count));
                    assert!(shown.contains(&selected), "{selected} in {shown:?}");
                    window.top = shown.start;
                }
            }
        }
    }
}
