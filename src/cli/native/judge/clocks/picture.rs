//! Draws a typed diagram with the renderer of the screen. The clocks stand in columns at the right.

use std::{collections::BTreeMap, sync::Arc};

use laggard_live::diagram::{Actor, Arrow, Diagram, Fate, Label, Lifeline, Row, Sign};
use laggard_practice::exercise::clocks::{EventDiagram, Message};
use laggard_sim::{RunPosition, data::CausalOrder};
use laggard_term::{
    paint::cells,
    theme::{ColourRole, Styles},
};
use laggard_widgets::diagram::DiagramPicture;
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::{Line, Span},
};
use unicode_width::UnicodeWidthStr as _;

use super::words;

/// The columns for each lifeline, in the order in which they are tried. More columns have room for
/// more messages in flight.
const LIFELINE_WIDTHS: [usize; 7] = [5, 7, 9, 11, 15, 21, 33];
/// A picture that has every message gets no more columns than these for each lifeline.
const AMPLE_WIDTH: usize = 11;
/// The renderer draws nothing in fewer columns, even for one lifeline.
const MIN_WIDTH: usize = 13;
const COLUMN_GAP: usize = 2;
const HEADINGS: [&str; 4] = ["event", "Lamport", "vector", "concurrent with"];

pub(super) struct Picture {
    pub(super) lines: Vec<Line<'static>>,
    pub(super) omissions: Omissions,
}

/// What had no room in the picture, and so must be said below it.
pub(super) struct Omissions {
    /// True if the column of concurrent events is missing.
    pub(super) concurrency: bool,
    pub(super) messages: Vec<Message>,
}

/// A typed diagram in the renderer's terms.
struct Layout<'a> {
    typed: &'a EventDiagram,
    diagram: Arc<Diagram>,
    /// The event of each row. One that passes a message on has a second row.
    events: Vec<usize>,
    /// The message of each arrow.
    messages: Vec<Message>,
}

/// Returns a picture that has every message, or else the widest that fits `width`.
pub(super) fn draw(typed: &EventDiagram, styles: Styles<'_>, width: usize) -> Picture {
    let layout = Layout::new(typed);
    let table_width = |columns| layout.table(columns)[0].width() + COLUMN_GAP;
    let longest_name = typed.processes.iter().map(|name| name.width() + 2).max();
    let fewer_columns = HEADINGS.len() - 1;
    let mut lifelines = 0;
    let mut is_complete = false;
    for each in LIFELINE_WIDTHS {
        let wanted = MIN_WIDTH.max(typed.processes.len() * each.max(longest_name.unwrap_or(0)));
        // A missing message is worse than a missing column, and that is worse than narrow lanes.
        let columns = fewer_columns + usize::from(is_complete);
        if (lifelines > 0 && wanted + table_width(columns) > width)
            || (is_complete && each > AMPLE_WIDTH)
        {
            break;
        }
        lifelines = wanted;
        is_complete = layout
            .draw(styles, lifelines, fewer_columns)
            .omissions
            .messages
            .is_empty();
    }
    let has_room = lifelines + table_width(HEADINGS.len()) <= width;
    layout.draw(styles, lifelines, fewer_columns + usize::from(has_room))
}

impl<'a> Layout<'a> {
    fn new(typed: &'a EventDiagram) -> Self {
        let process = |event: usize| typed.events[event].process;
        let actor = |event: usize| Actor::Process(process(event));
        // The renderer has no arrow from a lifeline to itself.
        let ends = |message: &Message| {
            Some((
                message.from,
                message
                    .to
                    .filter(|to| process(*to) != process(message.from))?,
            ))
        };
        let links: Vec<_> = typed.messages.iter().filter_map(ends).collect();
        let mut events = Vec::new();
        for event in typed.total_order() {
            // In one row, the line that leaves would run through the head of the one that arrives.
            let side = |other: usize| process(other) < process(event);
            let senders = links.iter().filter(|(_, to)| *to == event);
            let is_crowded = senders.into_iter().any(|(sender, _)| {
                links
                    .iter()
                    .any(|(from, to)| *from == event && side(*to) == side(*sender))
            });
            events.extend(std::iter::repeat_n(event, 1 + usize::from(is_crowded)));
        }
        let row = |(id, event): (u64, &usize)| Row {
            id,
            position: RunPosition::default(),
            state: Arc::default(),
            signs: vec![(actor(*event), Sign::Event)],
            banner: None,
            request: None,
            outcome_of: None,
        };
        let arrow = |&(from, to): &(usize, usize)| {
            let leaves = events.iter().rposition(|it| *it == from)?;
            Some(Arrow {
                from: actor(from),
                to: actor(to),
                label: Label::default(),
                fate: Fate::Arrived,
                leaves,
                enters: events.iter().position(|it| *it == to)?,
                rows_until_sent: leaves + 1,
            })
        };
        let lifeline = |(index, name): (usize, &String)| Lifeline {
            actor: Actor::Process(index),
            name: name.clone(),
        };
        let diagram = Diagram {
            lifelines: typed.processes.iter().enumerate().map(lifeline).collect(),
            rows: (0..).zip(&events).map(row).collect(),
            arrows: links.iter().filter_map(arrow).collect(),
            ..Diagram::default()
        };
        let messages = links
            .iter()
            .map(|&(from, to)| Message { from, to: Some(to) });
        Self {
            typed,
            diagram: Arc::new(diagram),
            messages: messages.collect(),
            events,
        }
    }

    /// Returns the heading and a line for each row, all equally wide.
    fn table(&self, columns: usize) -> Vec<String> {
        let mut rows = vec![HEADINGS.map(str::to_owned)];
        for (row, index) in self.events.iter().enumerate() {
            let event = &self.typed.events[*index];
            let mark = if event.is_chosen { "?" } else { "" };
            let action = event.action.as_ref().map(|it| format!(" {it}"));
            let concurrent = self.typed.related(CausalOrder::Concurrent, *index);
            rows.push(if self.events[..row].contains(index) {
                [
                    format!("still {}", event.name),
                    String::new(),
                    String::new(),
                    String::new(),
                ]
            } else {
                [
                    format!("{}{mark}{}", event.name, action.unwrap_or_default()),
                    event.lamport.to_string(),
                    words::vector(&event.vector),
                    words::names(self.typed, &concurrent),
                ]
            });
        }
        let widths: Vec<usize> = (0..columns)
            .map(|column| {
                rows.iter()
                    .map(|row| row[column].width())
                    .max()
                    .unwrap_or(0)
            })
            .collect();
        let line = |row: &[String; 4]| {
            let cells = row.iter().zip(&widths);
            let padded: Vec<_> = cells
                .map(|(cell, width)| cell.clone() + &" ".repeat(width - cell.width()))
                .collect();
            padded.join(&" ".repeat(COLUMN_GAP))
        };
        rows.iter().map(line).collect()
    }

    fn draw(&self, styles: Styles<'_>, lifelines: usize, columns: usize) -> Picture {
        let table = self.table(columns);
        let chosen = self
            .events
            .iter()
            .position(|it| self.typed.events[*it].is_chosen);
        let role = |row: usize| match chosen
            .map(|it| self.typed.relation(self.events[row], self.events[it]))
        {
            Some(CausalOrder::Same) => ColourRole::Accent,
            Some(CausalOrder::After | CausalOrder::Concurrent) => ColourRole::Dim,
            Some(CausalOrder::Before) | None => ColourRole::Text,
        };
        let line = |text: &String, role| Line::from(styles.span(text.clone(), role));
        let rows = table[1..].iter().enumerate();
        let margin: BTreeMap<_, _> = rows
            .map(|(row, text)| (row, line(text, role(row))))
            .collect();
        let heading = line(&table[0], ColourRole::Title);
        let picture = DiagramPicture::without_times(
            Arc::clone(&self.diagram),
            styles,
            (heading, margin),
            chosen,
        );

        let width = lifelines + COLUMN_GAP + table[0].width();
        let mut buffer = Buffer::empty(Rect::new(0, 0, cells(width), cells(table.len())));
        let drawn = picture
            .draw(buffer.area, &mut buffer)
            .map(|layout| layout.arrows);
        let shown = drawn
            .unwrap_or_default()
            .into_iter()
            .filter(|it| it.tip.is_some());
        let shown: Vec<Message> = shown.map(|arrow| self.messages[arrow.index]).collect();
        let received = self
            .typed
            .messages
            .iter()
            .copied()
            .filter(|it| it.to.is_some());
        Picture {
            lines: (0..buffer.area.height)
                .map(|y| buffer_line(&buffer, y))
                .collect(),
            omissions: Omissions {
                concurrency: columns < HEADINGS.len(),
                messages: received.filter(|it| !shown.contains(it)).collect(),
            },
        }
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
