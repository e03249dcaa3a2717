//! Chooses the rows that are in view, and the blank rows between them.

use std::ops::Range;

use laggard_support::text_layout::cells;
use laggard_view::diagram::{Arrow, Diagram};
use ratatui::layout::Rect;

/// The rows that stay in view below the chosen one.
pub(super) const ROWS_AHEAD: usize = 3;
/// The lifelines of a diagram without events are this long.
const EMPTY_HEIGHT: usize = 3;

/// What a row of the screen shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Slot {
    /// The row of the diagram with this index.
    Row(usize),
    /// Only the lifelines, as they are above the row with this index.
    Blank(usize),
    /// The ends of the messages in flight.
    Later,
}

/// Where a row of the diagram is on the screen.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    At(u16),
    /// It is out of view, at this row of the screen, which lies just outside the window.
    Hidden(u16),
}

pub(super) struct Window {
    top: u16,
    slots: Vec<Slot>,
    /// The rows in view. They may include the row [`Slot::Later`].
    pub(super) recent: Range<usize>,
    /// The rows of the diagram, without [`Slot::Later`].
    events: usize,
}

impl Place {
    pub(super) fn y(self) -> u16 {
        let (Self::At(y) | Self::Hidden(y)) = self;
        y
    }
}

impl Window {
    /// Returns the newest rows that fit `area`, or those around `chosen`, or those from `top` on.
    /// The rows before `first` are never in view.
    pub(super) fn new(
        diagram: &Diagram,
        first: usize,
        area: Rect,
        chosen: Option<usize>,
        top: Option<usize>,
    ) -> Option<Self> {
        let height = usize::from(area.height);
        let count = diagram.height();
        let mut window = Self {
            top: area.y,
            slots: Vec::new(),
            recent: first..count,
            events: diagram.rows.len(),
        };
        if count > first + height {
            let ahead = ROWS_AHEAD.min(height / 2);
            let wanted_end = top
                .map(|top| top + height)
                .or(chosen.map(|row| row + 1 + ahead));
            let end = wanted_end.unwrap_or(count).clamp(first + height, count);
            window.recent = end - height..end;
        }
        window.fill(diagram, height);
        (height > 0).then_some(window)
    }

    /// Puts a blank row before every event if that fits, or else before every command, or else none.
    fn fill(&mut self, diagram: &Diagram, height: usize) {
        let is_command = |index: usize| {
            let row = diagram.rows.get(index);
            index > 0 && row.is_some_and(|row| row.request.is_some() || row.banner.is_some())
        };
        let spare = height - self.recent.len();
        let has_all = self.recent.len() <= spare;
        let has_some = self
            .recent
            .clone()
            .filter(|index| is_command(*index))
            .count()
            <= spare;
        for index in self.recent.clone() {
            if has_all || (has_some && is_command(index)) {
                self.slots.push(Slot::Blank(index));
            }
            self.slots.push(if index < self.events {
                Slot::Row(index)
            } else {
                Slot::Later
            });
        }
        // The lifelines go on for a little, to show what the last row has left.
        let tail = match self.slots.last() {
            None => EMPTY_HEIGHT,
            Some(Slot::Later) => 0,
            Some(_) => 1,
        };
        let free = height - self.slots.len();
        self.slots.extend(std::iter::repeat_n(
            Slot::Blank(self.events),
            tail.min(free),
        ));
    }

    pub(super) fn slots(&self) -> impl Iterator<Item = (u16, Slot)> {
        (self.top..).zip(self.slots.iter().copied())
    }

    /// Returns each row of the diagram that is in view, after its row of the screen.
    pub(super) fn rows(&self) -> impl Iterator<Item = (u16, usize)> {
        self.slots().filter_map(|(y, slot)| match slot {
            Slot::Row(row) => Some((y, row)),
            _ => None,
        })
    }

    pub(super) fn y_of_row(&self, row: Option<usize>) -> Option<u16> {
        self.rows()
            .find(|(_, index)| Some(*index) == row)
            .map(|(y, _)| y)
    }

    /// Returns the place of a row of the diagram, or of the row after its last.
    pub(super) fn place(&self, row: usize) -> Place {
        if row < self.rows_above() {
            Place::Hidden(self.top - 1)
        } else if row >= self.recent.end {
            Place::Hidden(self.bottom())
        } else {
            let wanted = if row < self.events {
                Slot::Row(row)
            } else {
                Slot::Later
            };
            self.slots()
                .find(|(_, slot)| *slot == wanted)
                .map_or(Place::Hidden(self.bottom()), |(y, _)| Place::At(y))
        }
    }

    /// Returns true if a part of `arrow` is in view.
    pub(super) fn shows(&self, arrow: &Arrow) -> bool {
        !self.recent.is_empty()
            && arrow.leaves < self.recent.end
            && arrow.enters >= self.recent.start
    }

    pub(super) fn rows_above(&self) -> usize {
        self.recent.start
    }

    pub(super) fn rows_below(&self) -> usize {
        self.events.saturating_sub(self.recent.end)
    }

    /// Returns the row of the screen below the window.
    pub(super) fn bottom(&self) -> u16 {
        self.top + cells(self.slots.len())
    }
}
