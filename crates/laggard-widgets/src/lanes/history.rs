//! Draws a history that belongs to no run, such as an exercise from a textbook.
//!
//! ```text
//! P1     [Wx1  ●     ]··········        P1  [1. W(x)a]
//! P2     ······[Rx1       ●    ]        P2              [2. R(x)a]
//! order        1          2
//! ```

use std::{iter, ops::Range};

use laggard_history::models::{Order, ValueHistory};
use laggard_sim::{ClientId, SharedSort};
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{
    style::{Color, Modifier},
    text::Line,
};
use unicode_width::UnicodeWidthStr;

use super::{
    bar::Bar,
    columns::{gap_to, spread},
};

const GAP: usize = 2;
const ORDER_NAME: &str = "order";
/// Each operation of an order begins at least this many columns after the one before it.
const ORDER_STEP: usize = 2;
/// A picture with times is as narrow as its texts allow, in steps of this many columns.
const WIDTH_STEP: usize = 20;
const MIN_WIDTH: usize = 60;
/// With more processes, blank rows would push a report beyond 24 rows, so an underline separates
/// bars of one colour instead.
const MAX_PROCESSES_WITH_GAPS: usize = 3;

/// A history in which no process overlaps itself, with the names of its parts.
pub struct HistoryPicture<'a> {
    /// The operations.
    pub history: &'a ValueHistory,
    /// The name of each process.
    pub processes: &'a [String],
    /// The text of each operation.
    pub texts: &'a [String],
    /// The values, which decide the colours.
    pub values: &'a [String],
    /// For each operation, the write that it reads.
    pub reads_from: &'a [Option<usize>],
    /// One order of all operations. With times its moments get a dot, and without times it goes from
    /// left to right.
    pub order: Option<&'a Order>,
    /// Whether a blank row follows each row. Otherwise bars are kept apart only where two of one
    /// colour would touch.
    pub is_spaced: bool,
    /// Without colours, a bar is drawn in brackets.
    pub styles: Styles<'a>,
}

/// Among events at one time, this is the order in which they are drawn.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    Start,
    /// The moment with this place in the linearization.
    Moment(usize),
    End,
}

/// A bar in its row.
struct PlacedBar {
    operation: usize,
    columns: Range<usize>,
    moment: Option<usize>,
}

impl HistoryPicture<'_> {
    /// Returns bars that share a column exactly if their operations overlap. Returns `None` if the
    /// history has no times or needs more than `max_width` columns.
    pub fn with_times(&self, max_width: usize) -> Option<Vec<Line<'static>>> {
        let order = self
            .linearization()
            .map_or(&[][..], |order| &order.operations);
        let left = self.left().max(if order.is_empty() {
            0
        } else {
            ORDER_NAME.len() + GAP
        });
        let bars = self.timed_bars()?;
        let mut widths = (MIN_WIDTH..max_width)
            .step_by(WIDTH_STEP)
            .chain([max_width]);
        let columns = widths.find_map(|width| spread(&bars, &[], left..width))?;
        let right = columns.iter().map(|bar| bar.end).max()?;
        let moments: Vec<_> = columns[self.texts.len()..]
            .iter()
            .map(|bar| bar.end - 1)
            .collect();

        let place = |operation: usize| PlacedBar {
            operation,
            columns: columns[operation].clone(),
            moment: order
                .iter()
                .position(|other| *other == operation)
                .map(|place| moments[place]),
        };
        let mut lines = Vec::new();
        for (process, name) in self.processes.iter().enumerate() {
            let placed: Vec<_> = self.operations_of(process).map(place).collect();
            self.add_lane(&mut lines, self.lane(name, &placed, left..right, "·"));
        }
        if !moments.is_empty() {
            lines.push(self.numbers(&moments));
        }
        Some(lines)
    }

    /// Returns the operations to the right of those that causally precede them. What does not fit in
    /// `max_width` continues in a further block of rows.
    pub fn without_times(&self, max_width: usize) -> Vec<Line<'static>> {
        let left = self.left();
        let mut blocks: Vec<Vec<PlacedBar>> = vec![Vec::new()];
        for operation in self.causal_sequence() {
            let block = blocks.last_mut().expect("there is a first block");
            let causes = block
                .iter()
                .filter(|bar| self.directly_precedes(bar.operation, operation));
            let mut start = causes
                .map(|bar| bar.columns.end + GAP)
                .fold(left, usize::max);
            if let Some(previous) = block.last()
                && self.order.is_some()
            {
                start = start.max(previous.columns.start + ORDER_STEP);
            }
            let width = self.bar(operation, 0..0).body_width();
            let placed = |start| PlacedBar {
                operation,
                columns: start..start + width,
                moment: None,
            };
            if start + width <= max_width || block.is_empty() {
                block.push(placed(start));
            } else {
                blocks.push(vec![placed(left)]);
            }
        }

        let mut lines = Vec::new();
        for mut block in blocks {
            if !lines.is_empty() {
                lines.push(Line::default());
            }
            for (process, name) in self.processes.iter().enumerate() {
                let is_own = |bar: &mut PlacedBar| self.process_of(bar.operation) == process;
                let own: Vec<_> = block.extract_if(.., is_own).collect();
                if !own.is_empty() {
                    self.add_lane(&mut lines, self.lane(name, &own, left..left, " "));
                }
            }
        }
        lines
    }

    /// Returns the `operations` of a cycle with an arrow from each to the next, and one back to the
    /// first. The cycle wraps at `max_width`. A bar that is too wide even for a row of its own is
    /// replaced by its number.
    ///
    /// ```text
    /// ╭─► [1. Wx1] ─► [2. Ry0] ─► [3. Wy1] ─╮
    /// │ ╭───────────────────────────────────╯
    /// │ ╰─► [4. Rx0] ─╮
    /// ╰───────────────╯
    /// ```
    pub fn cycle(&self, operations: &[usize], max_width: usize) -> Vec<Line<'static>> {
        const ARROW: &str = " ─► ";
        const TURN: &str = " ─╮";
        const NEXT_ROW: &str = "│ ╰─► ";
        let wire = |text: &str| self.styles.span(text, ColourRole::Text);
        // Ends a row, and leads its wire back to the `corner` at the left.
        let turn_back = |mut row: Line<'static>, corner: &str| {
            row += wire(TURN);
            let back = "─".repeat(row.width() - corner.width() - 1);
            [row, wire(&format!("{corner}{back}╯")).into()]
        };
        let room = max_width.saturating_sub(TURN.width());
        let mut lines = Vec::new();
        let mut row = Line::from(wire("╭─► "));
        for (number, &operation) in (1_usize..).zip(operations) {
            let bar = self.bar(operation, 0..0);
            let mut stop = Line::default();
            stop.extend(bar.body(bar.body_width(), None, self.styles));
            if NEXT_ROW.width() + stop.width() > room {
                stop = wire(&number.to_string()).into();
            }
            if number > 1 {
                if row.width() + ARROW.width() + stop.width() <= room {
                    row += wire(ARROW);
                } else {
                    lines.extend(turn_back(row, "│ ╭"));
                    row = wire(NEXT_ROW).into();
                }
            }
            row.extend(stop);
        }
        lines.extend(turn_back(row, "╰"));
        lines
    }

    /// Returns all operations, each after those that causally precede it. Where causal order has a
    /// cycle, one read comes before its write.
    fn causal_sequence(&self) -> Vec<usize> {
        if let Some(order) = self.order {
            return order.operations.clone();
        }
        let mut sequence = Vec::new();
        let mut waiting: Vec<usize> = (0..self.texts.len()).collect();
        while !waiting.is_empty() {
            let is_ready = |operation: &usize| {
                !waiting
                    .iter()
                    .any(|other| self.directly_precedes(*other, *operation))
            };
            let mut ready: Vec<usize> = waiting.iter().copied().filter(is_ready).collect();
            if ready.is_empty() {
                ready.push(self.first_on_a_cycle(&waiting));
            }
            waiting.retain(|operation| !ready.contains(operation));
            sequence.extend(ready);
        }
        sequence
    }

    /// Returns a read that is the next of its process and waits for itself, given that all `waiting`
    /// operations wait for another one.
    fn first_on_a_cycle(&self, waiting: &[usize]) -> usize {
        let next_in_process = |operation: usize| {
            let process = self.process_of(operation);
            let next = waiting
                .iter()
                .find(|other| self.process_of(**other) == process);
            next.copied().unwrap_or(operation)
        };
        // A path of this many steps has left everything that only leads to a cycle.
        waiting.iter().fold(waiting[0], |read, _| {
            next_in_process(self.reads_from[read].unwrap_or(read))
        })
    }

    /// Returns true if `before` is earlier in the same process, or is the write that `after` reads.
    fn directly_precedes(&self, before: usize, after: usize) -> bool {
        let is_earlier = before < after && self.process_of(before) == self.process_of(after);
        is_earlier || self.reads_from[after] == Some(before)
    }

    fn process_of(&self, operation: usize) -> usize {
        self.history.operations[operation].process
    }

    fn linearization(&self) -> Option<&Order> {
        self.order.filter(|order| !order.moments.is_empty())
    }

    /// Returns the bar of each operation, and then a bar from its start to its moment for each
    /// operation of the linearization. The latter are never drawn, but keep the dots off the texts.
    fn timed_bars(&self) -> Option<Vec<Bar>> {
        let mut spans = Vec::new();
        for (index, operation) in self.history.operations.iter().enumerate() {
            let interval = operation.interval?;
            spans.push((
                index,
                (interval.start, Event::Start),
                (interval.end, Event::End),
            ));
        }
        if let Some(order) = self.linearization() {
            for (place, (&index, &time)) in order.operations.iter().zip(&order.moments).enumerate()
            {
                let (_, start, _) = spans[index];
                spans.push((index, start, (time, Event::Moment(place))));
            }
        }
        let mut events: Vec<_> = spans
            .iter()
            .flat_map(|&(_, start, end)| [start, end])
            .collect();
        events.shared_sort_by_key(|event| *event);
        let rank = |event| events.partition_point(|other| *other < event) as u64;
        Some(
            spans
                .into_iter()
                .map(|(index, start, end)| self.bar(index, rank(start)..rank(end)))
                .collect(),
        )
    }

    fn bar(&self, index: usize, points: Range<u64>) -> Bar {
        let operation = self.history.operations[index];
        Bar::plain(
            ClientId::at(operation.process),
            points,
            &self.texts[index],
            &self.values[operation.value],
        )
    }

    /// Returns the first column after the names of the processes.
    fn left(&self) -> usize {
        self.processes
            .iter()
            .map(|name| name.width())
            .max()
            .unwrap_or(0)
            + GAP
    }

    fn operations_of(&self, process: usize) -> impl Iterator<Item = usize> {
        (0..self.texts.len()).filter(move |index| self.process_of(*index) == process)
    }

    /// Adds `lane` below `lines`, and keeps bars of one colour from looking like one.
    fn add_lane(&self, lines: &mut Vec<Line<'static>>, lane: Line<'static>) {
        let mut below = fills(&lane);
        let mut touching = Vec::new();
        for span in lines
            .last_mut()
            .into_iter()
            .flat_map(|line| &mut line.spans)
        {
            let under: Vec<_> = below.by_ref().take(span.width()).collect();
            if span.style.bg.is_some() && under.contains(&span.style.bg) {
                touching.push(span);
            }
        }
        drop(below);
        if self.processes.len() > MAX_PROCESSES_WITH_GAPS {
            for span in touching {
                span.style = span.style.add_modifier(Modifier::UNDERLINED);
            }
        } else if !touching.is_empty() {
            lines.push(Line::default());
        }
        lines.push(lane);
        if self.is_spaced {
            lines.push(Line::default());
        }
    }

    /// Returns a row of bars on a `track` of `filler`.
    fn lane(
        &self,
        name: &str,
        bars: &[PlacedBar],
        track: Range<usize>,
        filler: &str,
    ) -> Line<'static> {
        let border = self.styles.style(ColourRole::Border);
        let mut row = Line::from(self.styles.span(name, ColourRole::Title));
        row += gap_to(track.start, &row, " ");
        for PlacedBar {
            operation,
            columns,
            moment,
        } in bars
        {
            row += gap_to(columns.start, &row, filler).style(border);
            let point = moment.map(|column| column - columns.start);
            row.extend(
                self.bar(*operation, 0..0)
                    .body(columns.len(), point, self.styles),
            );
        }
        row += gap_to(track.end, &row, filler).style(border);
        row
    }

    /// Returns the number of each moment under which there is room.
    fn numbers(&self, moments: &[usize]) -> Line<'static> {
        let mut line = Line::from(self.styles.span(ORDER_NAME, ColourRole::Dim));
        for (place, &column) in moments.iter().enumerate() {
            if column > line.width() {
                line += gap_to(column, &line, " ");
                line += self
                    .styles
                    .span((place + 1).to_string(), ColourRole::Accent);
            }
        }
        line
    }
}

/// Returns the background colour of each column of `line`.
fn fills(line: &Line<'_>) -> impl Iterator<Item = Option<Color>> {
    let spans = line.spans.iter();
    spans.flat_map(|span| iter::repeat_n(span.style.bg, span.width()))
}
