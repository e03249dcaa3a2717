//! The filter and the selection of the table. The selection is a row's ID, so it stays when
//! rows are added or forgotten. A row must match all words of the filter:
//! `client:bob kind:read stale`.

use super::row::{RowSource, TableRow};

/// The user's selection and filter in the table of events, which last from frame to frame.
#[derive(Debug, Clone, Default)]
pub struct TableState {
    /// The ID of the selected row. With `None`, the selection follows the newest.
    selected: Option<u64>,
    /// True once the user has asked for the events that a folded row stands for.
    pub is_unfolded: bool,
    filter_text: String,
    /// The IDs of the matching rows.
    matching: Vec<u64>,
}

impl TableState {
    /// Returns the filter as the user typed it.
    pub fn filter_text(&self) -> &str {
        &self.filter_text
    }

    /// Returns true if the filter has more than white space.
    pub fn is_filtered(&self) -> bool {
        !self.filter_text.trim().is_empty()
    }

    /// Replaces the filter. No row matches it until [`Self::refilter`] is called.
    pub fn set_filter(&mut self, typed: &str) {
        typed.clone_into(&mut self.filter_text);
        self.matching.clear();
    }

    /// Filters all rows again, because they or the filter may have changed.
    pub fn refilter(&mut self, source: &dyn RowSource) {
        let filter = self.filter_text.to_lowercase();
        let matching = (0..source.count()).filter(|index| matches(&filter, &source.row(*index)));
        self.matching = matching.map(|index| source.id(index)).collect();
    }

    /// Returns the number of rows that pass the filter.
    pub(crate) fn count(&self, source: &dyn RowSource) -> usize {
        if self.is_filtered() {
            self.matching.len()
        } else {
            source.count()
        }
    }

    /// Returns the index in `source` of the table's row number `shown`.
    pub(super) fn source_index(&self, source: &dyn RowSource, shown: usize) -> Option<usize> {
        if !self.is_filtered() {
            return (shown < source.count()).then_some(shown);
        }
        let id = *self.matching.get(shown)?;
        let index = index_of(source, id);
        (index < source.count() && source.id(index) == id).then_some(index)
    }

    /// Returns the table's row for the selection, or the next row if the filter hides the
    /// selection.
    pub(super) fn selected_row(&self, source: &dyn RowSource) -> usize {
        let last = self.count(source).saturating_sub(1);
        let Some(selected) = self.selected else {
            return last;
        };
        let row = if self.is_filtered() {
            self.matching.partition_point(|id| *id < selected)
        } else {
            index_of(source, selected)
        };
        row.min(last)
    }

    /// Returns the index of the selected row in `source`.
    pub fn selected(&self, source: &dyn RowSource) -> Option<usize> {
        self.source_index(source, self.selected_row(source))
    }

    /// Selects a row of the source. Drops a filter that hides it.
    pub fn select(&mut self, source: &dyn RowSource, index: usize) {
        if index >= source.count() {
            return;
        }
        let id = source.id(index);
        self.selected = Some(id);
        if self.is_filtered() && self.matching.binary_search(&id).is_err() {
            self.set_filter("");
        }
    }

    /// Moves the selection by `by` rows. A selection on the last row follows the newest one.
    pub fn move_selection(&mut self, source: &dyn RowSource, by: isize) {
        let last = self.count(source).saturating_sub(1);
        let to = self
            .selected_row(source)
            .saturating_add_signed(by)
            .min(last);
        let index = self.source_index(source, to);
        self.selected = match index {
            Some(index) if to < last => Some(source.id(index)),
            _ => None,
        };
    }
}

/// Returns the index of the first row whose ID is at least `id`.
fn index_of(source: &dyn RowSource, id: u64) -> usize {
    let mut low = 0;
    let mut high = source.count();
    while low < high {
        let middle = usize::midpoint(low, high);
        if source.id(middle) < id {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    low
}

/// Returns true if `row` matches every word of `filter`, which must be in lower case.
fn matches(filter: &str, row: &TableRow) -> bool {
    filter
        .split_whitespace()
        .all(|word| matches_word(word, row))
}

/// Returns true if `row` matches one word. For `field:value`, the field must begin with the value.
/// Any other word may be anywhere in a cell.
fn matches_word(word: &str, row: &TableRow) -> bool {
    match word.split_once(':') {
        Some(("client" | "process" | "by" | "who", value)) => {
            row.client.to_lowercase().starts_with(value)
        }
        Some(("kind" | "op", value)) => row.kind.to_lowercase().starts_with(value),
        Some(("outcome" | "result", value)) => row.outcome.starts_with(value),
        Some(("key", value)) => {
            let key = row.key.to_lowercase();
            key == value || key.trim_matches('"').starts_with(value)
        }
        None if word == "stale" && row.is_stale => true,
        Some(_) | None => row.cells.iter().any(|cell| {
            let text: String = cell.iter().map(|(text, _)| text.as_str()).collect();
            text.to_lowercase().contains(word)
        }),
    }
}

#[cfg(test)]
mod tests {
    use laggard_term::theme::ColourRole;

    use super::{super::row::CellStyle, *};

    /// A source whose rows show only their own IDs.
    struct Numbers(Vec<u64>);

    impl RowSource for Numbers {
        fn count(&self) -> usize {
            self.0.len()
        }
        fn row(&self, place: usize) -> TableRow {
            TableRow {
                cells: vec![vec![(
                    self.0[place].to_string(),
                    CellStyle::Plain(ColourRole::Text),
                )]],
                ..TableRow::default()
            }
        }
        fn id(&self, place: usize) -> u64 {
            self.0[place]
        }
    }

    #[test]
    fn selection_follows_the_newest_until_moved_and_survives_forgotten_rows() {
        let mut browser = TableState::default();
        let few = Numbers((0..5).collect());
        assert_eq!(browser.selected(&few), Some(4));
        let more = Numbers((0..9).collect());
        assert_eq!(browser.selected(&more), Some(8));
        browser.move_selection(&more, -2);
        assert!(browser.selected.is_some());
        let later = Numbers((5..20).collect());
        assert_eq!(browser.selected(&later), Some(1), "6 is still chosen");
        let much_later = Numbers((10..20).collect());
        assert_eq!(
            browser.selected(&much_later),
            Some(0),
            "the nearest that is left"
        );
        browser.move_selection(&much_later, 100);
        assert!(browser.selected.is_none());
        assert_eq!(browser.selected(&Numbers(Vec::new())), None);
    }

    #[test]
    fn selecting_a_hidden_row_clears_the_filter() {
        let all = Numbers((0..100).collect());
        let mut browser = TableState::default();
        browser.set_filter("7");
        browser.refilter(&all);
        assert_eq!(browser.count(&all), 19);
        browser.select(&all, 71);
        assert_eq!(
            (browser.is_filtered(), browser.selected(&all)),
            (true, Some(71))
        );
        browser.select(&all, 50);
        assert_eq!(
            (browser.is_filtered(), browser.selected(&all)),
            (false, Some(50))
        );
    }

    fn row() -> TableRow {
        let plain = |text: &str| vec![(text.to_owned(), CellStyle::Plain(ColourRole::Text))];
        TableRow {
            cells: vec![
                plain("8-9"),
                plain("bob"),
                plain("read Blue"),
                plain("STALE by 1"),
            ],
            client: "bob".into(),
            key: "\"cart\"".into(),
            kind: "read".into(),
            outcome: "ok",
            ..TableRow::default()
        }
    }

    #[test]
    fn every_word_must_match_and_a_field_only_where_it_is_named() {
        let passes = |typed: &str| matches(&typed.to_lowercase(), &row());
        let mut blank = TableState::default();
        blank.set_filter("  ");
        assert!(passes("") && !blank.is_filtered());
        for typed in [
            "blue",
            "stale",
            "BLUE Stale",
            "client:bob",
            "process:b kind:read key:cart",
            "outcome:ok",
        ] {
            assert!(passes(typed), "{typed}");
        }
        for typed in [
            "green",
            "blue green",
            "client:read",
            "kind:bob",
            "key:bob",
            "outcome:failed",
            "color:red",
        ] {
            assert!(!passes(typed), "{typed}");
        }
    }
}
