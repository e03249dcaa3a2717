//! The explanation panel, which `e` opens. It shows the cause of an anomaly in at most three steps,
//! then the changes that prevented it in an experiment, each with its cost.

use laggard_lab::{
    Snapshot,
    diagnosis::{ChangeResult, TestedChange},
    sentences::{
        Cause, CauseStep, StepKind, StepPart, change_list, change_title, price_text, short_duration,
    },
    text::clip,
};
use laggard_sim::SimTime;
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    style::Color,
    text::{Line, Span},
    widgets::{Block, Borders, Cell, Paragraph, Row, StatefulWidget, Table, TableState, Widget},
};
use unicode_width::UnicodeWidthStr;

use crate::{
    terminal::{
        paint::cells,
        theme::{ColourRole, Styles},
    },
    tui::{flow::flow, ui::Ui},
};

/// The list shows this many changes at once, and scrolls to the others.
const MAX_VISIBLE_CHOICES: usize = 4;
/// Below this width there is no column for prices, and the price of the chosen change is shown
/// below the list instead.
const MIN_TABLE_WIDTH: u16 = 58;
const MIN_PRICE_WIDTH: usize = 26;
const ALL_CHANGES: &str = "All changes, over many seeds …";

pub(crate) struct WhyPanel<'a> {
    styles: Styles<'a>,
    snapshot: &'a Snapshot,
    cause: Cause,
    chosen: usize,
}

impl<'a> WhyPanel<'a> {
    pub(crate) fn new(ui: &'a Ui, snapshot: &'a Snapshot) -> Self {
        let cause = snapshot.cause().unwrap_or_else(|| Cause {
            question: "Why?".into(),
            steps: Vec::new(),
        });
        let last = snapshot.explanation.choice_count().saturating_sub(1);
        Self {
            styles: ui.styles(),
            snapshot,
            cause,
            chosen: ui.explanation.chosen.min(last),
        }
    }

    /// Returns the number of rows that the panel needs at this width. With fewer, it drops its
    /// blank rows first.
    pub(crate) fn height(&self, width: u16) -> u16 {
        let parts = [
            cells(self.cause_lines(width).len()),
            self.list_height(),
            cells(self.note_lines(width).len()),
        ];
        let gaps = cells(parts.iter().filter(|height| **height > 0).count());
        parts
            .iter()
            .fold(1 + gaps, |sum, height| sum.saturating_add(*height))
    }

    fn list_height(&self) -> u16 {
        match self.snapshot.explanation.choice_count() {
            0 => 0,
            count => 1 + cells(count.min(MAX_VISIBLE_CHOICES)),
        }
    }

    fn cause_lines(&self, width: u16) -> Vec<Line<'static>> {
        let times: Vec<String> = self.cause.steps.iter().map(time_text).collect();
        let time_width = times.iter().map(|time| time.width()).max().unwrap_or(0);
        let gap = if width < MIN_TABLE_WIDTH { " " } else { "  " };
        let mut lines = Vec::new();
        for (step, time) in self.cause.steps.iter().zip(times) {
            let (mark, mark_role, text_role) = match step.kind {
                StepKind::Past => ("●", ColourRole::Text, ColourRole::Text),
                StepKind::Trouble => ("×", ColourRole::Trouble, ColourRole::Text),
                StepKind::Future => ("○", ColourRole::Dim, ColourRole::Dim),
            };
            let time = if time_width == 0 {
                time
            } else {
                format!("{time:>time_width$}{gap}")
            };
            let mut margin = vec![
                self.styles.span(time, ColourRole::Dim),
                self.styles.span(format!("{mark}{gap}"), mark_role),
            ];
            let indent: usize = margin.iter().map(Span::width).sum();
            let spans: Vec<Span<'static>> = step
                .parts
                .iter()
                .map(|part| self.span(part, text_role))
                .collect();
            for line in flow(&spans, width.saturating_sub(cells(indent))) {
                lines.push(Line::from([margin, line.spans].concat()));
                margin = vec![Span::raw(" ".repeat(indent))];
            }
        }
        if let Some(repair) = &self.snapshot.explanation.repair {
            lines.extend(flow(&[self.styles.span(repair, ColourRole::Text)], width));
        }
        lines
    }

    fn span(&self, part: &StepPart, role: ColourRole) -> Span<'static> {
        match part {
            StepPart::Text(text) => self.styles.span(text, role),
            StepPart::Chip { value, label } => self.styles.chip(value, label),
        }
    }

    /// Returns the changes that prevented the anomaly, each with the text of its cost.
    fn helpful_changes(&self) -> impl Iterator<Item = (&'a TestedChange, String)> {
        self.snapshot.explanation.tried.iter().filter_map(|tested| {
            let mut price = price_text(&tested.change, tested.result.cost()?, tested.waits);
            if let ChangeResult::Sometimes { rate, .. } = tested.result {
                price = format!("only in {rate}; {price}");
            }
            Some((tested, price))
        })
    }

    /// Returns the lines below the list: the changes that did not help, or the state of the
    /// experiments.
    fn note_lines(&self, width: u16) -> Vec<Line<'static>> {
        let explanation = &self.snapshot.explanation;
        let mut lines = Vec::new();
        if width < MIN_TABLE_WIDTH
            && let Some((_, price)) = self.helpful_changes().nth(self.chosen)
        {
            let text = format!("Its price: {price}");
            lines.extend(flow(&[self.styles.span(text, ColourRole::Text)], width));
        }

        let changes = |matches: fn(ChangeResult) -> bool| -> Vec<_> {
            let tried = explanation
                .tried
                .iter()
                .filter(|tested| matches(tested.result));
            tried.map(|tested| &tested.change).collect()
        };
        let refused = changes(|result| {
            matches!(
                result,
                ChangeResult::Refused
                    | ChangeResult::RefusedOneOfTwo
                    | ChangeResult::FailsMissedWrite
            )
        });
        let postponing = changes(|result| result == ChangeResult::Postponed);
        let useless = changes(|result| result == ChangeResult::Same);

        let mut notes = Vec::new();
        if self.snapshot.is_running() {
            notes.push("Pause the clock, and experiments find out what would help.".to_owned());
        } else if let Some(change) = &explanation.trying {
            notes.push(format!("Trying {change} …"));
        }
        let mut elsewhere = Vec::new();
        for tested in &explanation.tried {
            if let ChangeResult::Sometimes { rate, cost: None } = tested.result {
                elsewhere.push(format!("{} ({rate})", change_title(&tested.change)));
            }
        }
        if !elsewhere.is_empty() {
            notes.push(format!("Only in other runs: {}", elsewhere.join(", ")));
        }
        if !postponing.is_empty() {
            notes.push(change_list("Only lost later", &postponing, width.into()));
        }
        if !refused.is_empty() {
            notes.push(change_list("An error instead", &refused, width.into()));
        }
        if !useless.is_empty() {
            notes.push(change_list("No help", &useless, width.into()));
        }
        for note in notes {
            lines.push(Line::from(
                self.styles
                    .span(clip(&note, usize::from(width), "…"), ColourRole::Dim),
            ));
        }
        lines
    }

    fn render_list(&self, area: Rect, buffer: &mut Buffer) {
        let styles = self.styles;
        let mut entries: Vec<(String, String)> = self
            .helpful_changes()
            .map(|(tested, price)| (change_title(&tested.change), price))
            .collect();
        let heading = if entries.is_empty() && self.snapshot.explanation.trying.is_none() {
            "No single change helped"
        } else {
            "What would have helped"
        };
        let width = usize::from(area.width);
        let price_width = price_width(&entries, area.width);
        let name_width = width.saturating_sub(price_width + 3);

        entries.push((ALL_CHANGES.into(), String::new()));
        let last = entries.len() - 1;
        let rows = entries.iter().enumerate().map(|(index, (name, price))| {
            let role = match index {
                _ if index == self.chosen => ColourRole::Selected,
                _ if index == last => ColourRole::Dim,
                _ => ColourRole::Text,
            };
            let name = styles.span(format!(" {} ", clip(name, name_width, "…")), role);
            Row::new([Cell::from(name), Cell::from(clip(price, price_width, "…"))])
        });
        let header = Row::new([
            styles.span(heading, ColourRole::Title),
            styles.span("its price", ColourRole::Dim),
        ]);
        let table = Table::new(rows, [Fill(1), Length(cells(price_width))]).header(header);
        StatefulWidget::render(
            table,
            area,
            buffer,
            &mut TableState::new().with_selected(self.chosen),
        );
    }
}

impl Widget for &WhyPanel<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let title = self
            .styles
            .span(format!("{} ", self.cause.question), ColourRole::Title);
        let block = Block::new()
            .borders(Borders::TOP)
            .title_style(Color::Reset)
            .border_style(self.styles.style(ColourRole::Border))
            .title(title);
        let inner = block.inner(area);
        block.render(area, buffer);

        let cause = self.cause_lines(area.width);
        let notes = self.note_lines(area.width);
        // The cause gets its rows first, then the list, the notes, and the gaps between them.
        let mut free = inner.height;
        let mut take = |wanted: u16| {
            let given = wanted.min(free);
            free -= given;
            given
        };
        let cause_height = take(cells(cause.len()));
        let list_height = take(self.list_height());
        let notes_height = take(cells(notes.len()));
        let above_list = take(list_height.min(1));
        let above_cause = take(1);
        let above_notes = take(notes_height.min(1));

        let heights = [
            above_cause,
            cause_height,
            above_list,
            list_height,
            above_notes,
            notes_height,
        ];
        let [_, cause_area, _, list_area, _, notes_area] =
            Layout::vertical(heights.map(Length)).areas(inner);
        Paragraph::new(cause).render(cause_area, buffer);
        if !list_area.is_empty() {
            self.render_list(list_area, buffer);
        }
        Paragraph::new(notes).render(notes_area, buffer);
    }
}

/// Returns the width of the column of prices, given the name and the price of each change.
fn price_width(entries: &[(String, String)], width: u16) -> usize {
    if width < MIN_TABLE_WIDTH || entries.is_empty() {
        return 0;
    }
    let mut widest_name = ALL_CHANGES.width();
    let mut widest_price = 0;
    for (name, price) in entries {
        widest_name = widest_name.max(name.width());
        widest_price = widest_price.max(price.width());
    }
    let width = usize::from(width);
    let beside_names = width.saturating_sub(widest_name + 6);
    beside_names.max(widest_price.clamp(MIN_PRICE_WIDTH, width / 2))
}

fn time_text(step: &CauseStep) -> String {
    step.at
        .map_or_else(String::new, |at| short_duration(at.since(SimTime::ZERO)))
}
