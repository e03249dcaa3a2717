//! A list to choose from, filtered by typing.

use laggard_support::text::is_unsafe_to_show;

use super::{ListChoice, ListEntry};
use crate::tui::{keys::Action, word_search::ranked_matches};

/// The longest filter, in characters.
const MAX_FILTER_LENGTH: usize = 100;
/// The number of entries by which `PageUp` and `PageDown` move.
const PAGE: isize = 10;

#[derive(Debug, Clone)]
pub(crate) struct FilterList {
    pub(crate) entries: Vec<ListEntry>,
    pub(crate) filter: String,
    /// An index into the filtered entries.
    pub(crate) selected: usize,
    /// True once the user has typed or moved. Until then help shows its first page.
    pub(crate) is_touched: bool,
    /// True if the list was opened over a question, which comes back when the list closes.
    pub(crate) covers_question: bool,
}

impl FilterList {
    pub(crate) fn new(entries: Vec<ListEntry>) -> Self {
        let selected = entries
            .iter()
            .position(|entry| !entry.is_heading())
            .unwrap_or(0);
        Self {
            entries,
            filter: String::new(),
            selected,
            is_touched: false,
            covers_question: false,
        }
    }

    /// Returns the entries that match the filter, the best first. Headings are included only while
    /// the filter is empty, and rare entries only while it is not.
    pub(crate) fn filtered(&self) -> Vec<&ListEntry> {
        if self.filter.trim().is_empty() {
            return self.entries.iter().filter(|entry| !entry.is_rare).collect();
        }
        let entries = self.entries.iter().filter(|entry| !entry.is_heading());
        ranked_matches(entries, |entry| entry.match_rank(&self.filter))
    }

    /// Returns the choice of the selected entry, or [`ListChoice::Heading`] if no entry matches.
    pub(crate) fn selected_choice(&self) -> ListChoice {
        self.filtered()
            .get(self.selected)
            .map_or(ListChoice::Heading, |entry| entry.choice.clone())
    }

    /// Moves the selection and passes over headings.
    pub(crate) fn move_selection(&mut self, by: isize) {
        let shown = self.filtered();
        let Some(last) = shown.len().checked_sub(1) else {
            return;
        };
        let wanted = self.selected.saturating_add_signed(by).min(last);
        let is_entry = |index: &usize| !shown[*index].is_heading();
        let before = (0..=wanted).rfind(is_entry);
        let after = (wanted..=last).find(is_entry);
        let found = if by < 0 {
            before.or(after)
        } else {
            after.or(before)
        };
        self.selected = found.unwrap_or(self.selected);
    }

    pub(crate) fn type_text(&mut self, text: &str) {
        self.is_touched = true;
        let room = MAX_FILTER_LENGTH.saturating_sub(self.filter.chars().count());
        self.filter
            .extend(text.chars().filter(|c| !is_unsafe_to_show(*c)).take(room));
        self.select_first();
    }

    pub(crate) fn edit_by(&mut self, action: Action) {
        match action {
            Action::EraseBack => {
                self.filter.pop();
                self.select_first();
            }
            Action::EraseAll => {
                self.filter.clear();
                self.select_first();
            }
            Action::ToFirst => self.move_selection(isize::MIN),
            Action::ToLast => self.move_selection(isize::MAX),
            Action::PageUp => self.move_selection(-PAGE),
            Action::PageDown => self.move_selection(PAGE),
            Action::Up => self.move_selection(-1),
            Action::Down => self.move_selection(1),
            _ => {}
        }
    }

    fn select_first(&mut self) {
        self.selected = 0;
        // Only the unfiltered list has headings to pass over.
        if self.filter.trim().is_empty() {
            self.move_selection(0);
        }
    }
}
