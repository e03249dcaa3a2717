//! The filter, the selection and the scroll position of the table. The selection is an operation's ID, so it stays when rows
//! are added or forgotten. A row must match all words of the filter: `client:bob kind:read stale`.

use super::row::{RowSource, TableRow};

/// Rows filtered at a time. Between two batches the screen draws and answers keys.
pub(crate) const FILTER_BATCH: usize = 20_000;

#[derive(Debug, Clone, Default)]
pub(crate) struct TableState {
    /// An ID; `None`: always the newest.
    selected: Option<u64>,
    /// The first row of the last picture.
    top: usize,
    /// The number of rows in the last picture; `None` before the first.
    page: Option<usize>,
    filter_text: String,
    /// The IDs of the matching rows found so far.
    matching: Vec<u64>,
    /// The number of rows filtered so far.
    scanned: usize,
}

impl TableState {
    pub(crate) fn filter_text(&self) -> &str {
        &self.filter_text
    }

    pub(crate) fn is_filtered(&self) -> bool {
        !self.filter_text.trim().is_empty()
    }

    pub(crate) fn set_filter(&mut self, typed: &str) {
        typed.clone_into(&mut self.filter_text);
        self.restart_filter();
    }

    /// Filters all rows again, because they may have changed.
    pub(crate) fn restart_filter(&mut self) {
        (self.scanned, self.matching) = (0, Vec::new());
    }

    /// Filters up to `limit` more rows. Returns true if there are still more.
    pub(crate) fn filter_more_rows(&mut self, source: &dyn RowSource, limit: usize) -> bool {
        if !self.is_filtered() {
            return false;
        }
        let end = source.count().min(self.scanned.saturating_add(limit));
        let filter = self.filter_text.to_lowercase();
        let matching = (self.scanned..end).filter(|index| matches(&filter, &source.row(*index)));
        self.matching.extend(matching.map(|index| source.id(index)));
        self.scanned = end;
        end < source.count()
    }

    /// The filtered share of all rows in percent; `None` when the filter is done.
    pub(crate) fn progress(&self, source: &dyn RowSource) -> Option<usize> {
        let count = source.count();
        (self.is_filtered() && self.scanned < count).then(|| self.scanned * 100 / count)
    }

    /// The number of rows that the filter shows.
    pub(crate) fn count(&self, source: &dyn RowSource) -> usize {
        if self.is_filtered() {
            self.matching.len()
        } else {
            source.count()
        }
    }

    /// The index in the source of a row of the table.
    pub(super) fn source_index(&self, source: &dyn RowSource, shown: usize) -> Option<usize> {
        if !self.is_filtered() {
            return (shown < source.count()).then_some(shown);
        }
        let id = *self.matching.get(shown)?;
        let index = index_of(source, id);
        (index < source.count() && source.id(index) == id).then_some(index)
    }

    /// The row of the selection in the table. If it is hidden, the next row.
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

    /// The index of the selected operation in the source.
    pub(crate) fn selected(&self, source: &dyn RowSource) -> Option<usize> {
        self.source_index(source, self.selected_row(source))
    }

    /// Selects an operation of the source. Drops a filter that hides it.
    pub(crate) fn select(&mut self, source: &dyn RowSource, index: usize) {
        if index >= source.count() {
            return;
        }
        let id = source.id(index);
        self.selected = Some(id);
        if self.is_filtered() && self.matching.binary_search(&id).is_err() {
            self.set_filter("");
        }
    }

    /// Moves the selection. In the last row it follows the newest operation.
    pub(crate) fn move_selection(&mut self, source: &dyn RowSource, by: isize) {
        let last = self.count(source).saturating_sub(1);
        let to = self
            .selected_row(source)
            .saturating_add_signed(by)
            .min(last);
        let is_complete = !self.is_filtered() || self.scanned >= source.count();
        let index = self
            .source_index(source, to)
            .filter(|_| to < last || !is_complete);
        self.selected = index.map(|index| source.id(index));
    }

    pub(crate) fn move_pages(&mut self, source: &dyn RowSource, pages: isize) {
        let page = isize::try_from(self.page.unwrap_or(10).saturating_sub(1).max(1)).unwrap_or(1);
        self.move_selection(source, page.saturating_mul(pages));
    }

    /// True if the newest operation is always selected.
    pub(crate) fn follows_newest(&self) -> bool {
        self.selected.is_none()
    }

    /// Scrolls the table. Returns the rows to draw, with the selected one among them, if possible not at the edge.
    pub(super) fn window(&mut self, source: &dyn RowSource, rows: usize) -> std::ops::Range<usize> {
        let (count, at) = (self.count(source), self.selected_row(source));
        self.page = Some(rows);
        let margin = usize::from(rows > 4);
        let highest = at.saturating_sub(margin);
        let lowest = (at + margin + 1).saturating_sub(rows);
        self.top = self
            .top
            .clamp(lowest.min(highest), highest)
            .min(count.saturating_sub(rows));
        self.top..count.min(self.top + rows)
    }
}

/// The index of the first operation with this ID or a greater one.
fn index_of(source: &dyn RowSource, id: u64) -> usize {
    let (mut low, mut high) = (0, source.count());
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

/// `filter` is in lower case. A named field must begin with its word. A word without a field may be anywhere in a cell.
fn matches(filter: &str, row: &TableRow) -> bool {
    filter
        .split_whitespace()
        .all(|word| match word.split_once(':') {
            Some(("client" | "process" | "by" | "who", word)) => {
                row.client.to_lowercase().starts_with(word)
            }
            Some(("kind" | "op", word)) => row.kind.to_lowercase().starts_with(word),
            Some(("outcome" | "result", word)) => row.outcome.starts_with(word),
            Some(("key", word)) => {
                let key = row.key.to_lowercase();
                key == word || key.trim_matches('"').starts_with(word)
            }
            Some(_) | None => row.cells.iter().any(|cell| {
                let text: String = cell.iter().map(|(text, _)| &**text).collect();
                text.to_lowercase().contains(word)
            }),
        })
}

#[cfg(test)]
mod tests {
    use super::{
        super::row::{CellStyle, FaultMark, TableColumn},
        *,
    };
    use crate::terminal::theme::ColourRole;

    /// Operations named by numbers; each says its name.
    struct Numbers(Vec<u64>);

    impl RowSource for Numbers {
        fn count(&self) -> usize {
            self.0.len()
        }
        fn columns(&self) -> &[TableColumn] {
            &[]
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
        fn faults(&self, _: u64, _: u64) -> Vec<FaultMark> {
            Vec::new()
        }
        fn end(&self) -> u64 {
            0
        }
        fn time_label(&self, _: u64) -> Option<String> {
            None
        }
    }

    #[test]
    fn the_newest_is_followed_until_another_is_chosen_and_a_choice_outlives_what_is_forgotten() {
        let mut browser = TableState::default();
        let few = Numbers((0..5).collect());
        assert_eq!(browser.selected(&few), Some(4));
        let more = Numbers((0..9).collect());
        assert_eq!(browser.selected(&more), Some(8));
        browser.move_selection(&more, -2);
        assert!(!browser.follows_newest());
        let later = Numbers((5..20).collect());
        assert_eq!(browser.selected(&later), Some(1), "6 is still chosen");
        let much_later = Numbers((10..20).collect());
        assert_eq!(
            browser.selected(&much_later),
            Some(0),
            "the nearest that is left"
        );
        browser.move_selection(&much_later, 100);
        assert!(browser.follows_newest());
        assert_eq!(browser.selected(&Numbers(Vec::new())), None);
    }

    #[test]
    fn a_filter_is_asked_in_slices_and_gives_way_to_a_choice_that_it_hides() {
        let all = Numbers((0..100).collect());
        let mut browser = TableState::default();
        browser.set_filter("7");
        assert!(browser.filter_more_rows(&all, 50));
        assert_eq!((browser.progress(&all), browser.count(&all)), (Some(50), 5));
        assert!(!browser.filter_more_rows(&all, 50));
        assert_eq!((browser.progress(&all), browser.count(&all)), (None, 19));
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

    #[test]
    fn the_chosen_one_is_always_on_the_page() {
        for count in [0, 1, 5, 200] {
            let all = Numbers((0..count).collect());
            for rows in [0, 1, 2, 5, 30, 500] {
                let mut browser = TableState::default();
                for by in [0, -3, 1, -100, 7, 1_000, -1, isize::MIN, isize::MAX] {
                    browser.move_selection(&all, by);
                    let window = browser.window(&all, rows);
                    assert!(window.len() <= rows);
                    let at = browser.selected_row(&all);
                    assert!(
                        count == 0 || rows == 0 || window.contains(&at),
                        "{at} in {window:?} of {count}"
                    );
                }
            }
        }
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
