//! Shares the rows of a page among its parts.

use ratatui::layout::{
    Constraint::{Fill, Length},
    Layout, Rect,
};

/// The number of rows that a list of choices keeps even on the shortest screen.
const MIN_MENU_ROWS: u16 = 3;
/// The height of a picture that has only names and values.
const SMALLEST_PICTURE: u16 = 2;
/// The height of a picture that also has clients.
const LOW_PICTURE: u16 = 7;

/// A number of rows for each part of a page, from the top.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct PageRows {
    pub(super) text: u16,
    pub(super) picture: u16,
    /// The player's moves.
    pub(super) moves: u16,
    /// The verdict, the hint and the question.
    pub(super) prompt: u16,
    pub(super) menu: u16,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct PageAreas {
    pub(super) text: Rect,
    pub(super) picture: Rect,
    pub(super) events: Rect,
    pub(super) prompt: Rect,
    pub(super) menu: Rect,
}

/// The rows that no part has taken yet.
struct FreeRows {
    count: u16,
}

impl FreeRows {
    /// Raises `rows` towards `wanted`, as far as there are free rows.
    fn grow(&mut self, rows: &mut u16, wanted: u16) {
        let more = wanted.saturating_sub(*rows).min(self.count);
        *rows += more;
        self.count -= more;
    }

    /// Takes one row for a gap if one is free and `is_wanted`.
    fn take_gap(&mut self, is_wanted: bool) -> u16 {
        if !is_wanted || self.count == 0 {
            return 0;
        }
        self.count -= 1;
        1
    }
}

impl PageRows {
    /// Divides `area` among the parts, each of which wants the number of rows given in `self`. If
    /// there are too few rows, the question and its choices come first. The last events get only
    /// the rows that are left over, because the picture shows them too.
    pub(super) fn divide(self, area: Rect) -> PageAreas {
        let mut free = FreeRows { count: area.height };
        let mut rows = Self::default();
        free.grow(&mut rows.menu, self.menu.min(1));
        free.grow(&mut rows.prompt, self.prompt);
        free.grow(&mut rows.menu, self.menu.min(MIN_MENU_ROWS));
        free.grow(&mut rows.picture, self.picture.min(SMALLEST_PICTURE));
        free.grow(&mut rows.text, self.text);
        free.grow(&mut rows.picture, self.picture.min(LOW_PICTURE));
        let has_picture = self.picture > 0;
        let early_gap = free.take_gap(!has_picture);
        free.grow(&mut rows.menu, self.menu);
        free.grow(&mut rows.moves, self.moves);
        let above_prompt = early_gap + free.take_gap(has_picture);
        let above_picture = free.take_gap(has_picture);
        let below_menu = free.take_gap(true);
        free.grow(&mut rows.picture, self.picture);
        let above_events = free.take_gap(has_picture);
        let above_menu = free.take_gap(self.prompt > 0);

        let events = if has_picture { Fill(1) } else { Length(0) };
        let [text, _, picture, _, events, _, prompt, _, menu, _] = Layout::vertical([
            Length(rows.text),
            Length(above_picture),
            Length(rows.picture),
            Length(above_events),
            events,
            Length(above_prompt),
            Length(rows.prompt),
            Length(above_menu),
            Length(rows.menu),
            Length(below_menu),
        ])
        .areas(area);
        PageAreas {
            text,
            picture,
            events,
            prompt,
            menu,
        }
    }
}
