//! The picture of a typed diagram. The clocks stand in columns at the right of its drawing.

use laggard_practice::exercise::clocks::{EventDiagram, Message};
use laggard_sim::data::CausalOrder;
use laggard_support::text_layout::cells;
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{
    buffer::Buffer,
    text::{Line, Span},
};
use unicode_width::UnicodeWidthStr as _;

use super::{
    drawing::{Drawing, EventLabel},
    rows::{RowContent, Rows},
    words,
};

/// The columns for each lifeline, in the order in which they are tried. More columns have room for
/// more messages in flight.
const LIFELINE_WIDTHS: [usize; 7] = [5, 7, 9, 11, 15, 21, 33];
const COLUMN_GAP: usize = 2;
const HEADINGS: [&str; 4] = ["event", "Lamport", "vector", "concurrent with"];

/// How much of the solution a picture shows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Detail {
    /// Only what the exercise states.
    Question,
    /// Also the clocks, the past of the chosen event, and the messages that cross a cut backwards.
    Clocks,
    /// Also the concurrent events.
    Concurrency,
}

pub(super) struct Picture {
    pub(super) lines: Vec<Line<'static>>,
    pub(super) omissions: Omissions,
}

/// What had no room in the picture, and so must be said below it.
pub(super) struct Omissions {
    /// True if the column of concurrent events is wanted, but missing.
    pub(super) concurrency: bool,
    pub(super) messages: Vec<Message>,
}

struct Layout<'a> {
    rows: Rows<'a>,
    detail: Detail,
    styles: Styles<'a>,
    /// The event whose past is bright.
    chosen: Option<usize>,
}

/// Returns the narrowest picture that has every message, or else the widest that fits `width`.
pub(super) fn draw(
    typed: &EventDiagram,
    detail: Detail,
    styles: Styles<'_>,
    width: usize,
) -> Picture {
    let mut order = typed.total_order().into_iter();
    let layout = Layout {
        rows: Rows::new(typed),
        detail,
        styles,
        chosen: order.find(|event| detail != Detail::Question && typed.events[*event].is_chosen),
    };
    let fits = |lines: &[Line<'_>]| lines.iter().all(|line| line.width() <= width);
    // A missing message is worse than a missing column.
    let fewer_columns = match detail {
        Detail::Question => 0,
        Detail::Clocks | Detail::Concurrency => HEADINGS.len() - 1,
    };
    let mut best: Option<Drawing> = None;
    for drawing in LIFELINE_WIDTHS.iter().filter_map(|it| layout.draw(*it)) {
        if best.is_some() && !fits(&layout.lines(&drawing, fewer_columns)) {
            break;
        }
        let is_complete = layout.rows.messages.iter().all(|it| drawing.has(*it));
        best = Some(drawing);
        if is_complete {
            break;
        }
    }
    let drawing = best.expect("the renderer has room in the widest lanes");
    let all_columns = layout.lines(&drawing, HEADINGS.len());
    let wants_all = detail == Detail::Concurrency;
    let has_all = wants_all && fits(&all_columns);
    let received = typed.messages.iter().filter(|it| it.to.is_some());
    Picture {
        lines: if has_all {
            all_columns
        } else {
            layout.lines(&drawing, fewer_columns)
        },
        omissions: Omissions {
            concurrency: wants_all && !has_all,
            messages: received.copied().filter(|it| !drawing.has(*it)).collect(),
        },
    }
}

impl Layout<'_> {
    /// Draws the diagram with `each` columns for the messages beside each lifeline.
    fn draw(&self, each: usize) -> Option<Drawing> {
        let Rows {
            typed, contents, ..
        } = &self.rows;
        let chosen = self.chosen.map(RowContent::Event);
        let chosen_row = contents.iter().position(|it| Some(*it) == chosen);
        let mut drawing = Drawing::new(&self.rows, self.styles, each, chosen_row)?;
        let mut labels = Vec::new();
        for (row, content) in contents.iter().enumerate() {
            let RowContent::Event(event) = *content else {
                continue;
            };
            // Without the table, only the label can say what an event does.
            let text = match self.detail {
                Detail::Question => self.full_name(event),
                Detail::Clocks | Detail::Concurrency => typed.events[event].name.clone(),
            };
            labels.push(EventLabel {
                row,
                process: typed.events[event].process,
                text: self.styles.span(text, self.role(event)),
            });
        }
        let backward = match self.detail {
            Detail::Question => Vec::new(),
            Detail::Clocks | Detail::Concurrency => words::backward_messages(typed),
        };
        drawing.annotate(&self.rows, &labels, &backward, self.styles);
        Some(drawing)
    }

    /// Returns the rows of `drawing`, with the names of the cuts and so many `columns` of the table.
    fn lines(&self, drawing: &Drawing, columns: usize) -> Vec<Line<'static>> {
        let table = self.table(columns);
        let mut margin = vec![self.styles.span(table[0].clone(), ColourRole::Title)];
        for (row, (content, text)) in self.rows.contents.iter().zip(&table[1..]).enumerate() {
            margin.push(match *content {
                RowContent::Event(event) => self.styles.span(text.clone(), self.role(event)),
                RowContent::Cut(cut) if self.rows.frontiers[cut].last() == Some(&row) => {
                    let name = words::cut_name(self.rows.typed, &self.rows.typed.cuts[cut]);
                    self.styles.span(name, ColourRole::Accent)
                }
                RowContent::Cut(_) => Span::default(),
            });
        }
        let left = usize::from(drawing.buffer.area.width) + 1;
        let line = |(y, text): (u16, Span<'static>)| {
            let mut line = buffer_line(&drawing.buffer, y);
            if text.width() > 0 {
                line += Span::raw(" ".repeat(left.saturating_sub(line.width())));
                line += text;
            }
            line
        };
        (0..).zip(margin).map(line).collect()
    }

    fn role(&self, event: usize) -> ColourRole {
        match self.chosen.map(|it| self.rows.typed.relation(event, it)) {
            Some(CausalOrder::Same) => ColourRole::Accent,
            Some(CausalOrder::After | CausalOrder::Concurrent) => ColourRole::Dim,
            Some(CausalOrder::Before) | None => ColourRole::Text,
        }
    }

    /// Returns a text such as `b?` or `P.2 send(m)`.
    fn full_name(&self, event: usize) -> String {
        let event = &self.rows.typed.events[event];
        let mark = if event.is_chosen { "?" } else { "" };
        let action = event.action.as_ref().map(|it| format!(" {it}"));
        format!("{}{mark}{}", event.name, action.unwrap_or_default())
    }

    /// Returns the heading and a line for each row.
    fn table(&self, columns: usize) -> Vec<String> {
        let Rows {
            typed, contents, ..
        } = &self.rows;
        let mut rows = vec![HEADINGS.map(str::to_owned)];
        for (row, content) in contents.iter().enumerate() {
            let mut cells: [String; 4] = Default::default();
            match *content {
                RowContent::Cut(_) => {}
                RowContent::Event(index) if contents[..row].contains(content) => {
                    cells[0] = format!("still {}", typed.events[index].name);
                }
                RowContent::Event(index) => {
                    let event = &typed.events[index];
                    cells = [
                        self.full_name(index),
                        event.lamport.to_string(),
                        words::vector(&event.vector),
                        words::names(typed, &typed.related(CausalOrder::Concurrent, index)),
                    ];
                }
            }
            rows.push(cells);
        }
        let widest = |column: usize| rows.iter().map(|row| row[column].width()).max();
        let widths: Vec<usize> = (0..columns).filter_map(widest).collect();
        let line = |row: &[String; 4]| {
            let cells = row.iter().zip(&widths);
            let padded: Vec<_> = cells
                .map(|(cell, width)| cell.clone() + &" ".repeat(width - cell.width()))
                .collect();
            padded.join(&" ".repeat(COLUMN_GAP)).trim_end().to_owned()
        };
        rows.iter().map(line).collect()
    }
}

/// Returns a row of `buffer` without the blanks at its end.
fn buffer_line(buffer: &Buffer, y: u16) -> Line<'static> {
    let mut spans = Vec::new();
    let mut x = 0;
    while let Some(cell) = buffer.cell((x, y)) {
        let mut style = cell.style();
        for colour in [&mut style.fg, &mut style.bg] {
            colour.take_if(|it| *it == ratatui::style::Color::Reset);
        }
        spans.push(Span::styled(cell.symbol().to_owned(), style));
        x += cells(cell.symbol().width().max(1));
    }
    while spans.pop_if(|span| span.content == " ").is_some() {}
    Line::from(spans)
}
