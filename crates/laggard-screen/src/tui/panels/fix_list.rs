//! The fixes in the explanation panel: a row for each with its price in this run, and below them the
//! result of the chosen one.

use laggard_explain::{
    fixes::{FixReport, SearchState, TestedFix},
    rerun::CountScope,
};
use laggard_support::text::clip;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::Snapshot;
use laggard_widgets::flow::flow;
use ratatui::{
    layout::Rect,
    text::{Line, Span},
};
use unicode_width::UnicodeWidthStr as _;

const ALL_CHANGES: &str = "Costs, limits and all other changes …";
/// Stands in for the price of a fix whose runs with bad luck are still going on.
const PROVISIONAL: &str = "worked once, still testing …";
/// A price is shown beside its fix if at least this many columns are left for it.
const MIN_PRICE_WIDTH: usize = 16;
/// The columns between a price and the words after it.
const GAP: usize = 3;

pub(super) struct FixList<'a> {
    pub(super) snapshot: &'a Snapshot,
    pub(super) styles: Styles<'a>,
    /// The index of the chosen entry.
    pub(super) chosen: usize,
}

impl FixList<'_> {
    fn report(&self) -> &FixReport {
        &self.snapshot.diagnosis.explanation.fixes
    }

    /// Returns the heading and the entries, or else the state of the search. In `height` rows, the
    /// chosen entry stays visible.
    pub(super) fn entry_lines(&self, width: u16, height: usize) -> Vec<Line<'static>> {
        let report = self.report();
        let mut lines = self.heading_lines(width);
        let mut entries = self.fix_lines(width.into());
        if self.snapshot.diagnosis.explanation.choice_count() > report.listed().count() {
            let name = self.name_span(report.listed().count(), ALL_CHANGES, width.into());
            entries.push(Line::from(name));
        }
        // The chosen entry always gets a row, even if the heading must be cut for it.
        let room = height.saturating_sub(lines.len()).max(1);
        lines.truncate(height.saturating_sub(entries.len().min(1)));
        lines.extend(
            entries
                .into_iter()
                .skip((self.chosen + 1).saturating_sub(room)),
        );
        lines
    }

    /// Returns the row of each entry that [`Self::entry_lines`] shows in `area`, with its index.
    pub(super) fn entry_rows(&self, area: Rect) -> Vec<(Rect, usize)> {
        let height = usize::from(area.height);
        let room = height
            .saturating_sub(self.heading_lines(area.width).len())
            .max(1);
        let indices = (self.chosen + 1).saturating_sub(room)
            ..self.snapshot.diagnosis.explanation.choice_count();
        area.rows()
            .skip(height.saturating_sub(room))
            .zip(indices)
            .collect()
    }

    /// Returns the heading of the fixes, or the notes of the search if it has found none.
    fn heading_lines(&self, width: u16) -> Vec<Line<'static>> {
        let report = self.report();
        let notes = report.notes();
        if report.listed().next().is_some() {
            match report.stretch_text() {
                Some(stretch) => flow(
                    &[
                        self.styles.span(report.heading(), ColourRole::Title),
                        self.styles
                            .span(format!("(replayed only {stretch})"), ColourRole::Text),
                    ],
                    width,
                ),
                None => vec![self.clipped(report.heading(), ColourRole::Title, width)],
            }
        } else if notes.is_empty() {
            Vec::new()
        } else {
            flow(
                &[self.styles.span(notes.join(" "), ColourRole::Text)],
                width,
            )
        }
    }

    /// Returns the details of the chosen fix, or what the search is doing.
    pub(super) fn note_lines(&self, width: u16) -> Vec<Line<'static>> {
        let note = match &self.report().state {
            _ if self.snapshot.clock.is_running() => {
                "Pause the clock to test which changes would help.".to_owned()
            }
            SearchState::Searching(Some(fix)) => format!("Trying {fix} …"),
            SearchState::Searching(None) => "Replaying the run …".to_owned(),
            SearchState::Harmless
            | SearchState::TooLong
            | SearchState::OwnProgram
            | SearchState::Done => {
                return self.detail_lines(width);
            }
        };
        vec![self.clipped(&note, ColourRole::Dim, width)]
    }

    /// Returns the result of the chosen fix. It is padded to the height of the longest result, so
    /// that the panel keeps its height when the user chooses another fix.
    fn detail_lines(&self, width: u16) -> Vec<Line<'static>> {
        let mut details: Vec<_> = self
            .report()
            .named
            .iter()
            .map(|tested| self.details_of(tested, width))
            .collect();
        let height = details.iter().map(Vec::len).max().unwrap_or(0);
        let mut lines = details.get_mut(self.chosen).map_or_default(std::mem::take);
        lines.resize(height, Line::default());
        lines
    }

    fn details_of(&self, tested: &TestedFix, width: u16) -> Vec<Line<'static>> {
        let mut label = match tested.fix.extras_text() {
            Some(extras) => format!("Result, {extras}"),
            None => "Result".to_owned(),
        };
        if let Some(present) = tested.present_text() {
            label = format!("{label} ({present})");
        }
        let result = tested.result_text(CountScope::Needed);
        let mut spans = vec![
            self.styles.span(label + ":", ColourRole::Dim),
            self.styles.span(result, ColourRole::Text),
            self.styles.span(tested.limits_text(), ColourRole::Text),
        ];
        // A part of a procedure can do harm, so its words are never cut.
        let words = &tested.fix.words;
        let has_no_room = self.words_column(words, width.into()).is_none();
        if tested.fix.entry.is_procedure && !words.is_empty() && has_no_room {
            spans.push(self.styles.span(format!("How: {words}."), ColourRole::Dim));
        }
        flow(&spans, width)
    }

    /// Returns the column at which a system's `words` stand in the row of their fix, if they fit.
    fn words_column(&self, words: &str, width: usize) -> Option<usize> {
        let prices = self.report().named.iter().map(TestedFix::drawbacks_text);
        let widths = prices
            .filter(|it| !it.is_empty())
            .map(|it| it.width() + GAP);
        let column = self.price_column(width)? + widths.max().unwrap_or(0);
        (column + words.width() <= width).then_some(column)
    }

    /// Returns the column at which the prices begin, or `None` if there is no room for them.
    fn price_column(&self, width: usize) -> Option<usize> {
        let names = self
            .report()
            .listed()
            .map(|tested| tested.fix.title().width());
        // `name_span` puts a space on each side of a name, and two more separate it from the price.
        let column = names.max().unwrap_or(0) + 4;
        (column + MIN_PRICE_WIDTH <= width).then_some(column)
    }

    /// Each row has the name of a fix, then its price in this run, and then the system's own words
    /// if they fit.
    fn fix_lines(&self, width: usize) -> Vec<Line<'static>> {
        let named = &self.report().named;
        let mut lines = Vec::new();
        for (index, tested) in named.iter().enumerate() {
            let mut line = Line::from(self.name_span(index, &tested.fix.title(), width));
            if let Some(column) = self.price_column(width) {
                let price = tested.drawbacks_text();
                let price = clip(&price, width - column, "…");
                line.push_span(" ".repeat(column - line.width()));
                line.push_span(self.styles.span(price, ColourRole::Text));
                let words = &tested.fix.words;
                if let Some(column) = self.words_column(words, width) {
                    line.push_span(" ".repeat(column - line.width()));
                    line.push_span(self.styles.span(words, ColourRole::Dim));
                }
            }
            lines.push(line);
        }
        lines.extend(self.provisional_line(width));
        lines
    }

    /// Returns the row of the provisional fix. In a narrow panel, its name yields to the mark.
    fn provisional_line(&self, width: usize) -> Option<Line<'static>> {
        let report = self.report();
        let title = report.provisional.as_ref()?.fix.title();
        let column = self
            .price_column(width)
            .unwrap_or(width.saturating_sub(MIN_PRICE_WIDTH));
        let mut line = Line::from(self.name_span(report.named.len(), &title, column));
        line.push_span(" ".repeat(column.saturating_sub(line.width())));
        line.push_span(
            self.styles
                .span(clip(PROVISIONAL, width - column, "…"), ColourRole::Dim),
        );
        Some(line)
    }

    fn name_span(&self, index: usize, name: &str, width: usize) -> Span<'static> {
        let is_all_changes = index == self.report().listed().count();
        let role = if index == self.chosen {
            ColourRole::Selected
        } else if is_all_changes {
            ColourRole::Dim
        } else {
            ColourRole::Text
        };
        let name = clip(name, width.saturating_sub(2), "…");
        self.styles.span(format!(" {name} "), role)
    }

    fn clipped(&self, text: &str, role: ColourRole, width: u16) -> Line<'static> {
        Line::from(self.styles.span(clip(text, width.into(), "…"), role))
    }
}

#[cfg(test)]
mod tests {
    use laggard_explain::fixes::FixSearch;
    use laggard_support::text::join;

    use super::{FixList, PROVISIONAL, Snapshot};
    use crate::tui::tests::driver::Driver;

    #[test]
    fn a_procedure_that_is_too_long_for_its_row_is_shown_whole_below() {
        let redis = "title: T\nsystem: redis\ncluster: {replication: {primary: {failover: off}}}";
        let mut driver = Driver::new(laggard_testkit::scenario(redis));
        driver.keys("1wcC");
        driver.wait_secs(20);
        driver.keys("e");
        let screen = driver.text(120, 36);
        let text = join(screen.split_whitespace(), " ");
        let words = "How: on all servers CONFIG SET appendfsync always, CONFIG SET appendonly yes, \
                     and once the AOF is written CONFIG REWRITE.";
        assert!(text.contains(words), "{screen}");
    }

    #[test]
    fn a_fix_is_marked_until_its_tests_end_and_stays_chosen_when_it_moves() {
        let mut driver = Driver::built_in("favorite-color");
        driver.keys("w2re");
        let mut snapshot = Snapshot::clone(&driver.snapshot());
        let subject = snapshot
            .diagnosis
            .explanation
            .subject
            .as_ref()
            .expect("a subject");
        let mut search = FixSearch::new(snapshot.run(), subject);
        let mut chosen = None;
        while !search.is_over() {
            search.work(&mut 100);
            let report = search.report();
            snapshot.diagnosis.explanation.fixes = report.clone();
            let list = FixList {
                snapshot: &snapshot,
                styles: driver.ui.styles(),
                chosen: 0,
            };
            let text = join(list.entry_lines(78, 8), "\n");
            assert_eq!(
                text.contains(PROVISIONAL),
                report.provisional.is_some(),
                "{text}"
            );
            if report.named.len() == 1
                && let Some(second) = &report.provisional
            {
                driver.ui.explanation.choose(1, report);
                chosen = Some(second.fix.clone());
            }
        }

        let report = search.finish();
        assert!(report.provisional.is_none());
        assert_eq!(driver.ui.explanation.chosen(&report), 2);
        assert_eq!(chosen.as_ref(), Some(&report.named[2].fix));
    }
}
