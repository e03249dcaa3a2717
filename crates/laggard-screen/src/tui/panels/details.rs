//! The details panel, which Enter opens. It shows everything about the selected replica that its
//! card leaves out.

use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::Snapshot;
use laggard_widgets::flow::flow;
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Rect,
    },
    text::{Line, Text},
    widgets::{Row, StatefulWidget, Table, Widget},
};

use super::parts::plain_rule;
use crate::{
    course::lessons::untaught_terms,
    tui::{
        panels::replica_fields::{Field, replica_fields},
        state::{LastFrame, Ui},
    },
};

/// The width of a field's name, without the space after it.
const NAME_WIDTH: u16 = 9;
/// The column at which the results of a table begin.
const RESULT_COLUMN: usize = 21;
/// A longer value is wrapped as text, after an empty chip that shows its colour.
const MAX_CHIP_WIDTH: usize = 20;

pub(crate) struct DetailsPanel<'a> {
    styles: Styles<'a>,
    replica: &'a str,
    fields: Vec<Field>,
    scroll: usize,
}

impl<'a> DetailsPanel<'a> {
    pub(crate) fn new(ui: &'a Ui, snapshot: &'a Snapshot) -> Self {
        let untaught = untaught_terms(&snapshot.scenario, snapshot.script.next);
        let mut fields = replica_fields(ui, snapshot);
        fields.retain_mut(|field| {
            let words = format!("{} {}", field.name, field.text);
            if untaught.iter().any(|term| term.is_in(&words)) && field.value.is_none() {
                return false;
            }
            if untaught.iter().any(|term| term.is_in(&field.text)) {
                field.text.clear();
            }
            true
        });
        Self {
            styles: ui.styles(),
            replica: ui.selection.replica_name(snapshot),
            fields,
            scroll: ui.explanation.scroll,
        }
    }

    /// Returns the number of rows that the panel needs at this width. With fewer, it scrolls.
    pub(crate) fn height(&self, width: u16) -> u16 {
        cells(self.rows(width).len() + 1)
    }

    /// Returns a row for each line of each field, so that scrolling reaches the end of a long
    /// value.
    fn rows(&self, width: u16) -> Vec<Row<'static>> {
        let mut rows = Vec::new();
        for field in &self.fields {
            let mut name = field.name;
            for line in self.lines(field, width.saturating_sub(NAME_WIDTH + 1)) {
                rows.push(Row::new([
                    Text::from(self.styles.span(name, ColourRole::Dim)),
                    Text::from(line),
                ]));
                name = "";
            }
        }
        rows
    }

    /// Returns the lines of a field. A result has its own column, or its own line if that is too wide.
    fn lines(&self, field: &Field, width: u16) -> Vec<Line<'static>> {
        let role = if field.is_trouble {
            ColourRole::Trouble
        } else {
            ColourRole::Text
        };
        if let Some(result) = &field.result {
            let row = format!("{:<RESULT_COLUMN$}{result}", field.text);
            let texts = if row.chars().count() <= usize::from(width) {
                vec![row]
            } else {
                vec![field.text.clone(), format!("  {result}")]
            };
            let spans = texts.into_iter().map(|text| self.styles.span(text, role));
            return spans.map(Line::from).collect();
        }
        let mut spans = Vec::new();
        if let Some(value) = &field.value {
            if clip(value, MAX_CHIP_WIDTH, "…") == *value {
                spans.push(self.styles.chip(value, value));
            } else {
                spans.push(self.styles.chip(value, ""));
                spans.push(self.styles.span(value, ColourRole::Title));
            }
        }
        spans.push(self.styles.span(&field.text, role));
        flow(&spans, width)
    }
}

impl StatefulWidget for &DetailsPanel<'_> {
    type State = LastFrame;

    fn render(self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        let rows = self.rows(area.width);
        let visible = usize::from(area.height.saturating_sub(1));
        let hidden = rows.len().saturating_sub(visible);
        let first = self.scroll.min(hidden);
        frame.hidden_detail_rows = hidden;
        let mut block = plain_rule(&format!("Details of {}", self.replica), self.styles);
        if hidden > 0 {
            let keys = self.styles.glyphs.key_names("↑↓");
            let position = format!(
                " {keys} {}–{} of {}",
                first + 1,
                first + visible,
                rows.len()
            );
            block = block
                .title(Line::from(self.styles.span(position, ColourRole::Dim)).right_aligned());
        }
        let table =
            Table::new(rows.into_iter().skip(first), [Length(NAME_WIDTH), Fill(1)]).block(block);
        Widget::render(table, area, buffer);
    }
}
