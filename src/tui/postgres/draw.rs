//! Divides one frame of the real servers among the widgets.

use laggard_postgres::{Answer, Port, Status};
use laggard_support::text::{clip, pluralize};
use laggard_term::{
    paint::cells,
    theme::{ColourRole, Glyphs, Styles, Theme, replace_with_ascii},
};
use laggard_widgets::{
    cluster::real_pair::{PairHeights, RealCommit, RealPair, RealServer, RealStream},
    spacing::{RowBudget, row_if},
};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::Line,
    widgets::{Paragraph, StatefulWidget, Widget},
};

use super::{
    caption::{caption, duration_text, word},
    help::HelpPage,
    state::{CommandInfo, State},
    statements::{StatementList, client_line, verdict},
    worker::COLOURS,
};
use crate::tui::{
    frame::{
        caption::min_height,
        draw::area_within_margins,
        header::{dial, split_right},
        key_line::{KeyLine, hint},
    },
    keys::{Action, KeymapLayer},
    panels::titled_rule,
    state::LastFrame,
};

const HEADER_HEIGHT: u16 = 2;
/// A rule and the two lines.
const PSQL_HEIGHT: u16 = 3;
/// The rows for a stale read and the write that it has missed.
const MIN_LIST_HEIGHT: u16 = 2;
/// The list gets this many further rows before the cards grow beyond their usual height.
const SPARE_LIST_HEIGHT: u16 = 8;

pub(super) fn draw(state: &State, theme: Theme, glyphs: &'static Glyphs, buffer: &mut Buffer) {
    let Some(area) = area_within_margins(buffer) else {
        return;
    };
    let styles = Styles {
        theme,
        glyphs,
        colours: &state.colours,
    };
    let frame = Frame { state, styles };
    let [header, body, keys] =
        Layout::vertical([Length(HEADER_HEIGHT), Fill(1), Length(1)]).areas(area);
    frame.draw_header(header, buffer);
    if state.is_help_open {
        let [_, page] = Layout::vertical([Length(1), Fill(1)]).areas(body);
        HelpPage { styles }.render(page, buffer);
    } else {
        frame.draw_body(body, buffer);
    }
    frame.draw_key_line(keys, buffer);
    if glyphs.is_ascii() {
        replace_with_ascii(buffer);
    }
}

/// The rows of each part between the header and the key line, from the top.
#[derive(Debug, Default)]
struct Heights {
    command: u16,
    above_pair: u16,
    pair: PairHeights,
    above_list: u16,
    list_rule: u16,
    above_caption: u16,
    caption: u16,
    above_psql: u16,
    psql: u16,
    above_keys: u16,
}

struct Frame<'a> {
    state: &'a State,
    styles: Styles<'a>,
}

impl Frame<'_> {
    fn draw_header(&self, area: Rect, buffer: &mut Buffer) {
        let State {
            servers, status, ..
        } = self.state;
        let styles = self.styles;
        let [first, second] = Layout::vertical([Length(1); 2]).areas(area);

        let reads = pluralize(status.reads, "replica read");
        let mut counts = Line::from(styles.span(reads, ColourRole::Dim));
        if status.stale_reads > 0 {
            let stale = match servers.answer {
                Answer::Stale => format!("  {} stale", status.stale_reads),
                Answer::Fresh => format!("  {}", pluralize(status.stale_reads, "race")),
            };
            counts += styles.span(stale, ColourRole::Trouble);
        }
        let title = "PostgreSQL: a real replica that lags";
        self.draw_row(title, ColourRole::Title, counts, first, buffer);

        let mut rules = format!("PostgreSQL {} · asynchronous", servers.version);
        if servers.answer == Answer::Fresh {
            rules += " · reads get fresh answers";
        }
        let lag = status.lag.map_or_else(|| "…".to_owned(), duration_text);
        let lag = dial("lag", lag, true, styles);
        self.draw_row(&rules, ColourRole::Dim, lag, second, buffer);
    }

    /// Draws `right` at the right end of a row, and as much of `text` as fits before it.
    fn draw_row(
        &self,
        text: &str,
        role: ColourRole,
        right: Line<'_>,
        row: Rect,
        buffer: &mut Buffer,
    ) {
        let [rest, place] = split_right(row, &right);
        right.render(place, buffer);
        let text = clip(text, rest.width.into(), "…");
        self.styles.span(text, role).render(rest, buffer);
    }

    /// Divides the rows among the parts, the most important first. The list gets all that remain.
    fn heights(&self, area: Rect) -> Heights {
        let mut budget = RowBudget { left: area.height };
        let mut heights = Heights {
            caption: budget.take(min_height(area.width)),
            pair: PairHeights::least(&mut budget),
            ..Heights::default()
        };
        budget.take(MIN_LIST_HEIGHT);
        heights.command = budget.take(row_if(self.state.command.is_some()));
        let fits_psql = self.psql_width() <= area.width;
        if self.state.shows_psql {
            heights.psql = budget.take(if fits_psql { PSQL_HEIGHT } else { 1 });
        }
        heights.pair.grow_for_letters(&mut budget);
        heights.above_list = budget.take(1);
        heights.above_caption = budget.take(1);
        heights.pair.above_logs = budget.take(1);
        heights.above_pair = budget.take(1);
        heights.above_psql = budget.take(row_if(self.state.shows_psql));
        heights.above_keys = budget.take(1);
        heights.pair.stems = budget.take(1);
        heights.pair.grow_to_usual(&mut budget);
        heights.list_rule = budget.take(1);
        budget.take_up_to(SPARE_LIST_HEIGHT);
        heights.pair.grow_to_double(&mut budget);
        heights
    }

    fn server(&self, port: Port) -> RealServer<'_> {
        let Self { state, styles } = *self;
        let status = &state.status;
        let (server, demo, applied) = match port {
            Port::Primary => (&state.servers.primary, &status.primary, status.committed),
            Port::Replica => (&state.servers.replica, &status.replica, status.replayed),
        };
        RealServer {
            value: demo.value.as_deref(),
            version: demo.version,
            applied,
            port: server.port,
            is_selected: state.selected == port,
            client: client_line(state, port, styles),
            verdict: verdict(state, port),
        }
    }

    fn draw_body(&self, area: Rect, buffer: &mut Buffer) {
        let Self { state, styles } = *self;
        let heights = self.heights(area);
        let [command, _, pair, _, rule, list, _, below, _, psql, _] = Layout::vertical([
            Length(heights.command),
            Length(heights.above_pair),
            Length(heights.pair.total()),
            Length(heights.above_list),
            Length(heights.list_rule),
            Fill(1),
            Length(heights.above_caption),
            Length(heights.caption),
            Length(heights.above_psql),
            Length(heights.psql),
            Length(heights.above_keys),
        ])
        .areas(area);

        if let Some(info) = &state.command {
            self.command_line(info, command.width)
                .render(command, buffer);
        }
        let picture = RealPair {
            stream: stream(&state.status),
            primary: self.server(Port::Primary),
            replica: self.server(Port::Replica),
            words: &COLOURS,
            heights: heights.pair,
            styles,
        };
        picture.render(pair, buffer);
        titled_rule("SQL", "commits and reads", rule.width, styles).render(rule, buffer);
        StatementList { state, styles }.render(list, buffer);
        caption(state, styles).render(below, buffer);
        self.draw_psql(psql, buffer);
    }

    /// Returns the longest line about the command that fits. The path of its output is never cut.
    fn command_line(&self, info: &CommandInfo, width: u16) -> Line<'static> {
        let (short, role) = match self.state.command_exit {
            None => ("is running".to_owned(), ColourRole::Dim),
            Some(0) => ("has ended".to_owned(), ColourRole::Text),
            Some(code) => (format!("has failed ({code})"), ColourRole::Trouble),
        };
        let line = |state: String, path: String| {
            self.styles.span(state, role) + self.styles.span(path, ColourRole::Dim)
        };
        let long = format!("{} {short}", word(&info.name));
        let forms = [
            line(long.clone(), format!(" · output in {}", info.output)),
            line(long.clone(), format!(" · {}", info.output)),
            line(short, format!(" · {}", info.output)),
        ];
        let fitting = forms
            .into_iter()
            .find(|form| form.width() <= usize::from(width));
        fitting.unwrap_or_else(|| line(long, " · q shows its log".to_owned()))
    }

    fn psql_lines(&self) -> [&str; 2] {
        let servers = &self.state.servers;
        [&servers.primary.psql_line, &servers.replica.psql_line]
    }

    fn psql_width(&self) -> u16 {
        let [primary, replica] = self.psql_lines();
        cells(primary.len().max(replica.len()))
    }

    /// Draws each line alone in its row, so that a triple click selects a complete command.
    fn draw_psql(&self, area: Rect, buffer: &mut Buffer) {
        if area.height < PSQL_HEIGHT {
            let margins = buffer.area.width - area.width;
            let text = format!(
                "The psql lines need {} columns.",
                self.psql_width() + margins
            );
            return self.styles.span(text, ColourRole::Dim).render(area, buffer);
        }
        let note = "to copy: first the primary, then the replica";
        let lines = self.psql_lines();
        let lines = lines.map(|line| Line::from(self.styles.span(line, ColourRole::Dim)));
        Paragraph::new(lines.to_vec())
            .block(titled_rule("psql", note, area.width, self.styles))
            .render(area, buffer);
    }

    fn draw_key_line(&self, area: Rect, buffer: &mut Buffer) {
        let status = &self.state.status;
        let mut keys = vec![(Action::Write, "write"), (Action::Read, "read")];
        if status.is_paused {
            keys.push((Action::Heal, "resume"));
        } else {
            keys.push((Action::Isolate, "stop the stream"));
        }
        if status.is_paused || status.replayed < status.committed {
            keys.push((Action::StepForward, "let one through"));
        }
        if self.state.shows_psql {
            keys.push((Action::Inspect, "hide"));
        } else {
            keys.push((Action::Inspect, "psql"));
        }
        if self.state.is_help_open {
            keys = vec![(Action::Close, "close")];
        }
        keys.push((Action::Quit, "quit"));

        let layer = KeymapLayer::Main;
        let hints = keys
            .into_iter()
            .filter_map(|(action, label)| hint(layer, action, label));
        let line = KeyLine::of_hints(hints.collect(), layer, self.styles);
        StatefulWidget::render(&line, area, buffer, &mut LastFrame::default());
    }
}

fn stream(status: &Status) -> RealStream<'_> {
    let commits = status.commits.iter().map(|commit| RealCommit {
        number: commit.number,
        value: commit.demo_value.as_deref(),
        table: commit.table.as_deref(),
    });
    RealStream {
        commits: commits.collect(),
        lag: status.lag,
        is_paused: status.is_paused,
        oldest_held_age: status.oldest_held_age,
    }
}
