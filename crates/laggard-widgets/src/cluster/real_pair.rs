//! A real primary and its replica, drawn with the parts of a simulation's row of cards.

use std::time::Duration;

use laggard_support::text::{clip, pluralize};
use laggard_term::{
    paint::cells,
    theme::{ColourRole, Styles},
};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Position, Rect,
    },
    text::{Line, Span},
    widgets::Widget,
};

use super::{
    banner::{Banner, Tone},
    canvas::{Canvas, first_fitting, middle},
    card::{Card, CardName, CardVersion, Face, draw_cards},
    logs::log_strip::{Entry, EntryContent, LogStrip},
    network::{
        route::Route,
        surface::{Surface, WHOLE_WAY},
    },
    row::{CARD_HEIGHT, DOUBLED_CARD_HEIGHT, LOW_CARD_HEIGHT},
};
use crate::spacing::RowBudget;

/// The columns between the cards, which have room for a wall.
const GAP: u16 = 3;
/// The entries, and a note on those that are held.
const LOG_HEIGHT: u16 = 2;
/// The most columns of a value on a chip.
const MAX_CHIP_WIDTH: usize = 12;

/// The rows of the parts that can grow.
#[derive(Debug, Default, Clone, Copy)]
pub struct PairHeights {
    /// The rows of the stems between the clients and the cards.
    pub stems: u16,
    cards: u16,
    /// The row of the stems of the stream.
    pub above_logs: u16,
}

impl PairHeights {
    /// Takes the rows of the smallest picture.
    pub fn least(budget: &mut RowBudget) -> Self {
        let heights = Self {
            cards: 2,
            ..Self::default()
        };
        budget.take_up_to(heights.total());
        heights
    }

    /// Grows the cards until they have a margin around their block letters, as far as `budget`
    /// allows. Call it before the other two methods that grow them.
    pub fn grow_for_letters(&mut self, budget: &mut RowBudget) {
        self.cards += budget.take_up_to(LOW_CARD_HEIGHT - self.cards);
    }

    /// Grows the cards to their usual height, as far as `budget` allows.
    pub fn grow_to_usual(&mut self, budget: &mut RowBudget) {
        self.cards += budget.take_up_to(CARD_HEIGHT - self.cards);
    }

    /// Grows the cards until their letters can be doubled, as far as `budget` allows.
    pub fn grow_to_double(&mut self, budget: &mut RowBudget) {
        self.cards += budget.take_up_to(DOUBLED_CARD_HEIGHT - self.cards);
    }

    /// Returns the rows of the picture, including one each for the clients, the names and the stream.
    pub fn total(self) -> u16 {
        3 + self.stems + self.cards + self.above_logs + LOG_HEIGHT
    }
}

/// One server of the pair.
pub struct RealServer<'a> {
    /// The value on its card, or `None` if it has none.
    pub value: Option<&'a str>,
    /// The version of that value, from 1.
    pub version: u64,
    /// The number of commits that it has applied.
    pub applied: u64,
    /// The TCP port to which its clients connect.
    pub port: u16,
    /// True if its card is highlighted.
    pub is_selected: bool,
    /// The forms of the line about its last client, the longest first.
    pub client: Vec<Line<'static>>,
    /// The word on the amber band across its card, such as `STALE`.
    pub verdict: Option<&'a str>,
}

/// One commit in the primary's log.
pub struct RealCommit<'a> {
    /// Its position in the log, from 1.
    pub number: u64,
    /// The value that it wrote, if it changed the value on the cards.
    pub value: Option<&'a str>,
    /// The table that it changed, if that is known.
    pub table: Option<&'a str>,
}

/// The stream of commits from the primary to the replica.
pub struct RealStream<'a> {
    /// The latest commits, the oldest first.
    pub commits: Vec<RealCommit<'a>>,
    /// How long each commit is held back, or `None` if time does not release commits.
    pub lag: Option<Duration>,
    /// True while the user has stopped the stream.
    pub is_paused: bool,
    /// The age of the oldest commit that the replica lacks.
    pub oldest_held_age: Option<Duration>,
}

/// The picture of a real primary and its replica.
pub struct RealPair<'a> {
    /// The commits, which are drawn below the cards.
    pub stream: RealStream<'a>,
    /// The server that takes the writes.
    pub primary: RealServer<'a>,
    /// The server that follows the primary.
    pub replica: RealServer<'a>,
    /// Values that the cards may show later, so that their letters keep one size.
    pub words: &'a [&'a str],
    /// The rows that each part has been given.
    pub heights: PairHeights,
    /// The colours and glyphs to draw with.
    pub styles: Styles<'a>,
}

impl Widget for RealPair<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let [clients, names, cards, stream, logs, notes] = area.layout(&Layout::vertical([
            Length(1 + self.heights.stems),
            Length(1),
            Length(self.heights.cards),
            Length(1 + self.heights.above_logs),
            Length(1),
            Fill(1),
        ]));
        let width = area.width.saturating_sub(GAP) / 2;
        let columns = Layout::horizontal([width, GAP, width].map(Length));
        let [left, gap, right] = area.layout(&columns);

        let servers = [
            (&self.primary, "primary", left),
            (&self.replica, "replica", right),
        ];
        for (index, (server, name, column)) in servers.into_iter().enumerate() {
            self.draw_client(server, column.intersection(clients), buffer);
            let name = CardName {
                name,
                digit: Some(index + 1),
                is_selected: server.is_selected,
            };
            self.draw_name(&name, server.port, column.intersection(names), buffer);
            let entries = self.log(server.applied).row(width.into()).line;
            entries.render(column.intersection(logs), buffer);
        }

        let replica = Card {
            note: self.replica_note(),
            ..card(&self.replica)
        };
        let areas = [left.intersection(cards), right.intersection(cards)];
        draw_cards(
            &[card(&self.primary), replica],
            &areas,
            self.words.iter().map(ToString::to_string).collect(),
            self.styles,
            buffer,
        );
        if let Some(note) = first_fitting(self.held_note(), width) {
            note.render(right.intersection(notes), buffer);
        }
        if stream.is_empty() {
            return;
        }

        let start = Position::new(middle(left), stream.y);
        let route = Route::arc(start, middle(right), stream.bottom() - 1);
        let mut surface = Surface::new(area, areas.into(), buffer);
        let wall = self.stream.is_paused.then(|| middle(gap));
        self.draw_stream(&route, wall, &mut surface);
    }
}

impl RealPair<'_> {
    fn draw_client(&self, server: &RealServer<'_>, area: Rect, buffer: &mut Buffer) {
        let Some(line) = first_fitting(server.client.iter().cloned(), area.width) else {
            return;
        };
        let mut canvas = Canvas::new(area, buffer);
        let x = middle(area);
        canvas.put(canvas.centred_on(x, line.width()), area.y, line);
        canvas.put(x, area.y + 1, self.styles.span("│", ColourRole::Border));
    }

    fn draw_name(&self, name: &CardName<'_>, port: u16, area: Rect, buffer: &mut Buffer) {
        let name = name.line(area.width, self.styles);
        let free = area.width.saturating_sub(cells(name.width() + 1));
        name.render(area, buffer);
        let port = Line::from(self.styles.span(format!("port {port}"), ColourRole::Dim));
        if let Some(port) = first_fitting([port], free) {
            port.right_aligned().render(area, buffer);
        }
    }

    /// Returns the log of a server that has this many commits.
    fn log(&self, applied: u64) -> LogStrip<'_> {
        LogStrip {
            entries: self.stream.commits.iter().map(entry).collect(),
            length: self.primary.applied,
            applied,
            committed: None,
            styles: self.styles,
        }
    }

    fn held_count(&self) -> u64 {
        self.primary.applied - self.replica.applied
    }

    /// Returns the forms of the note in the replica's footer.
    fn replica_note(&self) -> Vec<String> {
        let Self {
            primary, replica, ..
        } = self;
        match self.held_count() {
            0 => vec!["current".to_owned()],
            held if held == primary.version - replica.version => {
                vec![format!("{held} behind"), "behind".to_owned()]
            }
            // Some of the commits leave the value alone, so the versions do not explain the number.
            held => vec![
                format!("{} behind", pluralize(held, "commit")),
                "behind".to_owned(),
            ],
        }
    }

    /// Returns the forms of the note that says when the replica gets its next commit.
    fn held_note(&self) -> Vec<Line<'static>> {
        let Self { stream, styles, .. } = self;
        let Some(age) = stream.oldest_held_age else {
            return Vec::new();
        };
        let held = self.held_count();
        let running_lag = if stream.is_paused { None } else { stream.lag };
        let Some(lag) = running_lag else {
            let forms = [pluralize(held, "commit"), held.to_string()];
            let line =
                |count| Line::from(styles.span(format!("{count} held"), ColourRole::Trouble));
            return forms.map(line).into();
        };

        // Whole tenths of a second keep the countdown calm.
        let tenths = lag.saturating_sub(age).as_millis().div_ceil(100);
        let delay = format!("{}.{} s", tenths / 10, tenths % 10);
        let delay = styles.span(delay, ColourRole::Text);
        let start = format!("gets #{} in ", self.replica.applied + 1);
        vec![styles.span(start, ColourRole::Dim) + delay]
    }

    /// Draws the stream with the oldest commit that is held. `wall` is the column at which the stream
    /// is stopped, if it is.
    fn draw_stream(&self, route: &Route, wall: Option<u16>, surface: &mut Surface<'_>) {
        let Self { stream, styles, .. } = self;
        let next = self.replica.applied + 1;
        let commit = stream.commits.iter().find(|commit| commit.number == next);
        let value = commit.and_then(|commit| commit.value);
        let style = match (value, wall) {
            (Some(value), None) => styles.ink(value),
            _ => styles.style(ColourRole::Border),
        };
        surface.draw_route(route, style);
        surface.draw_tip(route, style);
        if let Some(x) = wall {
            self.draw_wall(x, surface.area(), surface.canvas().buffer);
        }
        let Some(age) = stream.oldest_held_age else {
            return;
        };

        let heading = route.heading();
        let text = value.map_or_else(
            || format!("#{next}"),
            |value| clip(value, MAX_CHIP_WIDTH, "…"),
        );
        let text = heading.attach(&text);
        let colour = value.unwrap_or_default();
        let unfilled = Span::styled(format!(" {text} "), styles.ink(colour).bold());
        let forms = [styles.chip(colour, &text), unfilled].map(Line::from);
        let lag = stream.lag.unwrap_or_default().as_millis().max(1);
        let progress = age.as_millis().min(lag) * u128::from(WHOLE_WAY) / lag;
        let limit = wall.map(|x| route.cells_before(x));
        surface.put_traveller(
            route,
            &forms,
            progress.try_into().unwrap_or(WHOLE_WAY),
            limit,
        );
    }

    /// Draws the wall of a stopped stream, with its label at the bottom.
    fn draw_wall(&self, x: u16, area: Rect, buffer: &mut Buffer) {
        let mut canvas = Canvas::new(area, buffer);
        for row in area.rows() {
            canvas.put(x, row.y, self.styles.span("┃", ColourRole::Trouble));
        }
        let label = self.styles.span("STREAM STOPPED", ColourRole::Trouble);
        let start = x.saturating_sub(cells(label.width() + 1));
        canvas.put(start, area.bottom().saturating_sub(1), label);
    }
}

fn card(server: &RealServer<'_>) -> Card {
    let face = match server.value {
        Some(value) => Face::Value(value.to_owned()),
        None => Face::Absent("nothing"),
    };
    Card {
        colour: server.value.unwrap_or_default().to_owned(),
        face,
        version: CardVersion::Number(server.version),
        banners: Vec::from_iter(server.verdict.map(|word| Banner::new(Tone::Alarm, [word]))),
        ..Card::default()
    }
}

fn entry(commit: &RealCommit<'_>) -> Entry {
    let content = match commit.value {
        Some(value) => EntryContent::Value {
            colour: value.to_owned(),
            text: value.to_owned(),
        },
        None => EntryContent::OtherKey(commit.table.unwrap_or_default().to_owned()),
    };
    Entry {
        number: commit.number,
        content,
    }
}
