//! Draws the lifelines and the messages with the renderer of the screen. Further columns are then
//! inserted for the names of the events and for the cuts, so that neither covers a message.
//!
//! ```text
//!   P           Q
//!   ● a         ● d
//! ╌╌│╌╌╌╌╌┐     │
//!   ● b ━━━━┓   │
//!   │     ╎ ┗━━►● e
//!   │     └╌╌╌╌╌│╌╌
//! ```

use std::{iter, sync::Arc};

use laggard_practice::exercise::clocks::Message;
use laggard_support::text_layout::cells;
use laggard_term::theme::{ColourRole, Styles};
use laggard_widgets::diagram::DiagramPicture;
use ratatui::{
    buffer::{Buffer, Cell},
    layout::{Position, Rect},
    style::Style,
    text::Span,
};
use unicode_width::UnicodeWidthStr as _;

use super::rows::Rows;

/// The renderer draws nothing in fewer columns, even for one lifeline.
const MIN_WIDTH: usize = 13;
/// The columns by which a cut reaches beyond the first lifeline.
const CUT_OVERHANG: usize = 2;
/// The rows above the first event, which have the names of the processes.
const HEAD_HEIGHT: u16 = 1;
/// Each sign of a message, with its heavy form.
const HEAVY_SIGNS: [(&str, &str); 8] = [
    ("─", "━"),
    ("│", "┃"),
    ("╮", "┓"),
    ("╭", "┏"),
    ("╰", "┗"),
    ("╯", "┛"),
    ("┬", "┳"),
    ("┴", "┻"),
];

/// The name beside the dot of a row.
pub(super) struct EventLabel {
    pub(super) row: usize,
    pub(super) process: usize,
    pub(super) text: Span<'static>,
}

/// A message that has an arrow.
struct DrawnMessage {
    message: Message,
    tail: Position,
    tip: Position,
    /// The column in which it runs down.
    lane: Option<u16>,
}

pub(super) struct Drawing {
    pub(super) buffer: Buffer,
    /// The column of each lifeline.
    lifelines: Vec<u16>,
    /// For each pair of neighbouring lifelines, the column in which the first cut changes its row.
    steps: Vec<u16>,
    arrows: Vec<DrawnMessage>,
}

impl Drawing {
    /// Draws the lifelines in `each` columns for each. With a `chosen` row, only its causes are bright.
    pub(super) fn new(
        rows: &Rows<'_>,
        styles: Styles<'_>,
        each: usize,
        chosen: Option<usize>,
    ) -> Option<Self> {
        let width = MIN_WIDTH.max(rows.typed.processes.len() * each);
        let height = cells(rows.contents.len()) + HEAD_HEIGHT;
        let mut buffer = Buffer::empty(Rect::new(0, 0, cells(width), height));
        let picture = DiagramPicture::without_times(Arc::clone(&rows.diagram), styles, chosen);
        let layout = picture.draw(buffer.area, &mut buffer)?;
        let arrows = layout.arrows.iter().filter_map(|arrow| {
            Some(DrawnMessage {
                message: rows.messages[arrow.index],
                tail: arrow.tail?,
                tip: arrow.tip?,
                lane: arrow.lane,
            })
        });
        Some(Self {
            buffer,
            lifelines: layout.lifelines.iter().map(|(.., x)| *x).collect(),
            steps: Vec::new(),
            arrows: arrows.collect(),
        })
    }

    pub(super) fn has(&self, message: Message) -> bool {
        self.arrows.iter().any(|arrow| arrow.message == message)
    }

    /// Adds the names and the cuts, and makes the `backward` messages heavy.
    pub(super) fn annotate(
        &mut self,
        rows: &Rows<'_>,
        labels: &[EventLabel],
        backward: &[Message],
        styles: Styles<'_>,
    ) {
        self.widen(rows, labels);
        for arrow in &self.arrows {
            if backward.contains(&arrow.message) {
                arrow.make_heavy(&mut self.buffer, styles.style(ColourRole::Trouble));
            }
        }
        for (index, frontier) in rows.frontiers.iter().enumerate() {
            self.draw_cut(cells(index), frontier, styles.style(ColourRole::Accent));
        }
        for (name, x) in rows.typed.processes.iter().zip(&self.lifelines) {
            let style = styles.style(ColourRole::Title);
            self.buffer.set_string(*x, 0, name, style);
        }
        for label in labels {
            let y = cells(label.row) + HEAD_HEIGHT;
            let x = self.lifelines[label.process] + 1;
            let padded = format!(" {} ", label.text.content);
            let style = Style::reset().patch(label.text.style);
            self.buffer.set_string(x, y, padded, style);
        }
    }

    /// Inserts the columns for the names after each lifeline, and those for the cuts between two
    /// lifelines. Removes the blank columns at the edges.
    fn widen(&mut self, rows: &Rows<'_>, labels: &[EventLabel]) {
        let cuts = rows.frontiers.len();
        // Each new column copies an old one, or else only continues the lines that run across it.
        let mut sources: Vec<Option<u16>> = vec![None; if cuts > 0 { CUT_OVERHANG } else { 0 }];
        let mut lifelines = Vec::new();
        for (process, &x) in self.lifelines.iter().enumerate() {
            lifelines.push(cells(sources.len()));
            sources.push(Some(x));
            let own = labels.iter().filter(|label| label.process == process);
            let widths = own.map(|label| label.text.width() + 2);
            let room = widths.fold(rows.typed.processes[process].width(), usize::max);
            sources.extend(iter::repeat_n(None, room));
            if let Some(&next) = self.lifelines.get(process + 1) {
                let middle = x.midpoint(next) + 1;
                sources.extend((x + 1..middle).map(Some));
                self.steps.push(cells(sources.len() + 1));
                sources.extend(iter::repeat_n(None, 2 * cuts + usize::from(cuts > 0)));
                sources.extend((middle..next).map(Some));
            }
        }

        let height = self.buffer.area.height;
        let mut wider = Buffer::empty(Rect::new(0, 0, cells(sources.len()), height));
        for y in HEAD_HEIGHT..height {
            let mut filler = None;
            for (x, source) in (0..).zip(&sources) {
                if let Some(source) = *source {
                    wider[(x, y)] = self.buffer[(source, y)].clone();
                    filler = self.line_after(source, y);
                } else if let Some(line) = filler {
                    wider[(x, y)].set_symbol("─").set_style(line.style());
                }
            }
        }
        for arrow in &mut self.arrows {
            for x in [&mut arrow.tail.x, &mut arrow.tip.x]
                .into_iter()
                .chain(&mut arrow.lane)
            {
                let moved = sources.iter().position(|it| *it == Some(*x));
                *x = moved.map_or(*x, cells);
            }
        }
        self.buffer = wider;
        self.lifelines = lifelines;
    }

    /// Returns a cell of the line that runs from the column `x` to the next one, if there is such a line.
    fn line_after(&self, x: u16, y: u16) -> Option<&Cell> {
        // A line is hidden where it passes under an upright one.
        let visible = |x| Some(&self.buffer[(x, y)]).filter(|cell| cell.symbol() != "│");
        let left = (0..=x).rev().find_map(visible);
        let right = (x + 1..self.buffer.area.width).find_map(visible);
        left.filter(|cell| "─╭╰┬┴◄".contains(cell.symbol()))
            .or(right.filter(|cell| "─╮╯┬┴►".contains(cell.symbol())))
    }

    /// Draws the cut with this `index`, which crosses each lifeline in the row that `frontier` gives.
    fn draw_cut(&mut self, index: u16, frontier: &[usize], style: Style) {
        let right_edge = self.buffer.area.width;
        let mut put = |x, row: usize, symbol| {
            let cell = &mut self.buffer[(x, cells(row) + HEAD_HEIGHT)];
            if cell.symbol() == " " {
                cell.set_symbol(symbol).set_style(style);
            }
        };
        let mut left = 0;
        for (process, &row) in frontier.iter().enumerate() {
            let step = self.steps.get(process).map(|first| first + 2 * index);
            let right = step.unwrap_or(right_edge);
            if let Some(&next) = frontier.get(process + 1)
                && next != row
            {
                let corners = if row < next {
                    ["┐", "└"]
                } else {
                    ["┘", "┌"]
                };
                put(right, row, corners[0]);
                put(right, next, corners[1]);
                for between in row.min(next) + 1..row.max(next) {
                    put(right, between, "╎");
                }
            }
            for x in left..right {
                put(x, row, "╌");
            }
            left = right;
        }
    }
}

impl DrawnMessage {
    fn make_heavy(&self, buffer: &mut Buffer, style: Style) {
        let Some(lane) = self.lane else {
            return;
        };
        let across = [self.tail, self.tip]
            .into_iter()
            .flat_map(|end| (end.x.min(lane)..=end.x.max(lane)).map(move |x| (x, end.y)));
        let down = (self.tail.y..self.tip.y).map(|y| (lane, y));
        for (x, y) in across.chain(down) {
            let cell = &mut buffer[(x, y)];
            let heavy = HEAVY_SIGNS.iter().find(|(it, _)| *it == cell.symbol());
            match heavy {
                // This line belongs to another message.
                Some(("│", _)) if x != lane => {}
                Some((_, heavy)) => {
                    cell.set_symbol(heavy).set_style(style);
                }
                None => {}
            }
        }
        buffer[self.tip].set_style(style);
    }
}
