//! A list to choose from, filtered by typing.

use std::{cell::OnceCell, ops::Range};

use laggard_support::text::is_unsafe_to_show;

use super::{ListChoice, ListEntry, search};
use crate::tui::keys::Action;

/// The longest filter, in characters.
pub(crate) const MAX_FILTER_LENGTH: usize = 100;
/// The number of entries by which `PageUp` and `PageDown` move.
const PAGE: isize = 10;

#[derive(Debug, Clone)]
pub(crate) struct FilterList {
    pub(crate) entries: Vec<ListEntry>,
    /// What typing searches in place of `entries`, unless it is empty.
    pub(crate) index: Vec<ListEntry>,
    /// The entry for a filter that is more than a name, such as a setting and its value. It comes
    /// before the matches.
    pub(crate) typed_entry: Option<Box<ListEntry>>,
    /// The places in `index` that match the filter. They are kept, because every frame needs them.
    found: OnceCell<Vec<usize>>,
    /// True if only the group of the selected entry is open, and the page keys move by groups.
    pub(crate) is_folded: bool,
    filter: String,
    /// An index into the filtered entries.
    pub(crate) selected: usize,
    /// True once the user has typed or moved. Until then help shows its first page.
    pub(crate) has_had_input: bool,
    /// True if the list was opened over a question, which comes back when the list closes.
    pub(crate) covers_question: bool,
    /// The words for the message that a list of faults is about.
    pub(crate) subject: String,
}

impl FilterList {
    pub(crate) fn new(entries: Vec<ListEntry>) -> Self {
        let selected = entries
            .iter()
            .position(ListEntry::can_be_chosen)
            .unwrap_or(0);
        Self {
            entries,
            index: Vec::new(),
            typed_entry: None,
            found: OnceCell::new(),
            is_folded: false,
            filter: String::new(),
            selected,
            has_had_input: false,
            covers_question: false,
            subject: String::new(),
        }
    }

    pub(crate) fn filter(&self) -> &str {
        &self.filter
    }

    pub(crate) fn is_filtered(&self) -> bool {
        !self.filter.trim().is_empty()
    }

    /// Returns the entries that match the filter, the best first. The headings of groups are
    /// included only while the filter is empty.
    pub(crate) fn filtered(&self) -> Vec<&ListEntry> {
        if !self.is_filtered() {
            self.entries.iter().collect()
        } else if self.index.is_empty() {
            let found = search(&self.entries, &self.filter);
            found.iter().map(|at| &self.entries[*at]).collect()
        } else {
            let typed = self.typed_entry.as_deref();
            let matches = self.matches_in_index();
            let others = matches.filter(|entry| typed.is_none_or(|it| it.choice != entry.choice));
            typed.into_iter().chain(others).collect()
        }
    }

    /// Returns the entries of the index that match the filter, the best first.
    pub(crate) fn matches_in_index(&self) -> impl Iterator<Item = &ListEntry> {
        let found = self.found.get_or_init(|| search(&self.index, &self.filter));
        found.iter().map(|at| &self.index[*at])
    }

    /// Returns the indices of the entries in the open group, if the other groups are folded.
    pub(crate) fn open_group(&self) -> Option<Range<usize>> {
        if !self.is_folded || self.is_filtered() {
            return None;
        }
        let is_heading = |at: &usize| self.entries[*at].is_heading();
        let count = self.entries.len();
        let heading = (0..self.selected).rfind(is_heading)?;
        Some(heading + 1..(self.selected..count).find(is_heading).unwrap_or(count))
    }

    /// Returns the choice of the selected entry, or [`ListChoice::Heading`] if no entry matches.
    pub(crate) fn selected_choice(&self) -> ListChoice {
        self.filtered()
            .get(self.selected)
            .map_or(ListChoice::Heading, |entry| entry.choice.clone())
    }

    /// Moves the selection and passes over rows that cannot be chosen.
    pub(crate) fn move_selection(&mut self, by: isize) {
        let shown = self.filtered();
        let Some(last) = shown.len().checked_sub(1) else {
            return;
        };
        let wanted = self.selected.saturating_add_signed(by).min(last);
        let is_entry = |index: &usize| shown[*index].can_be_chosen();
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
        self.has_had_input = true;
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
            Action::PageUp => self.turn_page(-1),
            Action::PageDown => self.turn_page(1),
            Action::Up => self.move_selection(-1),
            Action::Down => self.move_selection(1),
            _ => {}
        }
    }

    /// Moves by [`PAGE`] entries or, in a folded list, to the first entry of the adjacent group.
    /// `direction` is -1 or 1.
    fn turn_page(&mut self, direction: isize) {
        let Some(group) = self.open_group() else {
            return self.move_selection(direction * PAGE);
        };
        self.selected = if direction < 0 {
            group.start
        } else {
            group.end - 1
        };
        self.move_selection(direction);
        if direction < 0
            && let Some(group) = self.open_group()
        {
            self.selected = group.start;
        }
    }

    fn select_first(&mut self) {
        self.found.take();
        self.selected = 0;
        // Only the unfiltered list has headings to pass over.
        if !self.is_filtered() {
            self.move_selection(0);
        }
    }
}
