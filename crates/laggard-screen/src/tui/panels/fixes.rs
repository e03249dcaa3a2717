//! The page of all changes: a row of figures for each tested one, and on a tall screen the
//! settings of the chosen one.

use laggard_explain::{
    fixes::{FixFigures, TestedFix},
    rerun::CountScope,
    statistics::FigureTable,
};
use laggard_sim::units::group_digits;
use laggard_support::{
    shell::set_options,
    text::{clip, join},
    text_layout::cells,
};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{CompareWith, Snapshot};
use laggard_widgets::flow::flow;
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Position, Rect,
    },
    text::Line,
    widgets::{Clear, List, ListState, Paragraph, StatefulWidget, Widget},
};
use unicode_width::UnicodeWidthStr as _;

use super::parts::plain_rule;
use crate::tui::state::{FilterList, LastFrame, ListChoice, ListEntry};

/// When room is short, names are first shortened to this width, and only then do the figures lose
/// detail or columns.
const MIN_NAME_WIDTH: usize = 24;
/// The rows below the list: a rule, the chosen change's name, its result, its cost, its limits and
/// its `--set` options.
const SETTINGS_HEIGHT: u16 = 8;
/// The settings are left out unless the list keeps this many rows.
const MIN_LIST_HEIGHT: u16 = 14;

pub(crate) struct FixesPage<'a> {
    pub(crate) list: &'a FilterList,
    pub(crate) figures: &'a FixFigures,
    pub(crate) snapshot: &'a Snapshot,
    pub(crate) styles: Styles<'a>,
}

impl FixesPage<'_> {
    fn title(&self) -> String {
        let stretch = self.snapshot.diagnosis.explanation.fixes.stretch_text();
        let stretch = stretch.map_or_else(String::new, |stretch| format!(", {stretch}"));
        format!(
            "All changes, over seeds 1 to {}{stretch}",
            group_digits(self.figures.runs)
        )
    }

    /// Returns the change of an entry after the index of its row of figures, if it has been tested.
    /// Row 0 belongs to the unchanged run.
    fn change_of(&self, entry: &ListEntry) -> Option<(usize, &TestedFix)> {
        let ListChoice::Compare(CompareWith::Change(change)) = &entry.choice else {
            return None;
        };
        let groups = self.snapshot.diagnosis.explanation.fixes.groups();
        let mut rows = (1..).zip(groups.into_iter().flat_map(|group| group.fixes));
        rows.find(|(_, tested)| tested.fix.change == *change)
    }

    /// Draws the rows that match the filter, or says that there are none.
    fn render_list(
        &self,
        items: Vec<Line<'_>>,
        area: Rect,
        buffer: &mut Buffer,
        frame: &mut LastFrame,
    ) {
        let count = items.len();
        let mut state = ListState::default().with_selected(Some(self.list.selected));
        StatefulWidget::render(List::new(items).scroll_padding(1), area, buffer, &mut state);
        frame.list_rows = area.rows().zip(state.offset()..count).collect();
        if count == 0 && !self.list.filter().is_empty() {
            let notice = self
                .styles
                .span(" nothing matches; Ctrl-U erases", ColourRole::Dim);
            notice.render(area, buffer);
        }
    }

    /// Draws the name and the settings of the chosen change.
    fn render_settings(&self, tested: &TestedFix, area: Rect, buffer: &mut Buffer) {
        let lines = self.settings_lines(tested, area.width);
        Paragraph::new(lines)
            .block(plain_rule("The chosen change", self.styles))
            .render(area, buffer);
    }

    /// Returns the width of the names, given that the figures take `table_width` of `width`
    /// columns.
    fn name_width(&self, width: usize, table_width: usize) -> usize {
        let names = self
            .list
            .entries
            .iter()
            .filter(|entry| self.change_of(entry).is_some())
            .map(|entry| entry.text.width());
        let widest = names.max().unwrap_or(0);
        width
            .saturating_sub(table_width + 1)
            .min(widest.max(MIN_NAME_WIDTH))
    }

    fn settings_lines(&self, tested: &TestedFix, width: u16) -> Vec<Line<'static>> {
        let result = format!("Result: {}", tested.result_text(CountScope::All));
        let price = join(
            tested.cost_text().into_iter().chain([tested.limits_text()]),
            " ",
        );
        let spans = [
            self.styles.span(tested.full_title(), ColourRole::Title),
            self.styles.span(result, ColourRole::Text),
            self.styles.span(price, ColourRole::Text),
            self.styles
                .span(set_options(&tested.fix.change.set), ColourRole::Dim),
        ];
        spans
            .into_iter()
            .flat_map(|span| flow(&[span], width))
            .collect()
    }
}

impl StatefulWidget for FixesPage<'_> {
    type State = LastFrame;

    fn render(self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        let styles = self.styles;
        let block = plain_rule(&self.title(), styles);
        let inner = block.inner(area);
        Clear.render(area, buffer);
        block.render(area, buffer);

        let width = usize::from(area.width);
        let table = FigureTable::new(
            &self.figures.rows.iter().collect::<Vec<_>>(),
            width.saturating_sub(MIN_NAME_WIDTH + 1),
        );
        let name_width = self.name_width(width, table.width());
        let row = |name: &str, figures: &str, role: ColourRole| {
            let name = clip(name, name_width, "…");
            let padding = " ".repeat(name_width.saturating_sub(name.width()));
            Line::from(styles.span(format!(" {name}{padding}{figures}"), role))
        };
        let filter = format!("/ {}", self.list.filter());
        let head = vec![
            row(&filter, &table.heading[0], ColourRole::Dim),
            row("", &table.heading[1], ColourRole::Dim),
            row("no change", &table.rows[0], ColourRole::Text),
        ];

        let [head_area, list_area, settings_area] = divide_page(inner, cells(head.len()));
        Paragraph::new(head).render(head_area, buffer);

        let shown = self.list.filtered();
        let items = shown.iter().enumerate().map(|(index, entry)| {
            let role = if index == self.list.selected {
                ColourRole::Selected
            } else {
                ColourRole::Text
            };
            match self.change_of(entry) {
                Some((index, _)) => row(&entry.text, &table.rows[index], role),
                None if entry.is_heading() => {
                    Line::from(styles.span(entry.label.as_str(), ColourRole::Title))
                }
                None => {
                    Line::from(styles.span(clip(&format!(" {}", entry.text), width, "…"), role))
                }
            }
        });
        self.render_list(items.collect(), list_area, buffer, frame);
        if let Some((_, tested)) = shown
            .get(self.list.selected)
            .and_then(|entry| self.change_of(entry))
        {
            self.render_settings(tested, settings_area, buffer);
        }
        let filter_width = cells(filter.width().min(name_width));
        let cursor = Position::new(head_area.x.saturating_add(1 + filter_width), head_area.y);
        frame.cursor = head_area.contains(cursor).then_some(cursor);
    }
}

/// Returns the areas of the table's head, the list and the chosen change, with a blank row between
/// each two.
fn divide_page(area: Rect, head_rows: u16) -> [Rect; 3] {
    let below_head = area.height.saturating_sub(head_rows);
    let settings_rows = if below_head >= SETTINGS_HEIGHT + MIN_LIST_HEIGHT {
        SETTINGS_HEIGHT
    } else {
        0
    };
    Layout::vertical([Length(head_rows), Fill(1), Length(settings_rows)])
        .spacing(1)
        .areas(area)
}
