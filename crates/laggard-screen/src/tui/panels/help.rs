//! The first page of help: what eventual consistency is, the most used keys, and how to read the
//! screen. The next page has the full list of actions and terms.

use laggard_preset::terms::TERMS;
use laggard_support::{text::join, text_layout::cells};
use laggard_term::theme::{ColourRole, Styles, ValueColours};
use laggard_widgets::{
    flow::flow,
    spacing::{row_if, split_top},
};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Flex, Layout, Rect,
    },
    text::{Line, Span},
    widgets::{Clear, Paragraph, Row, Table, Widget},
};

use super::parts::titled_rule;
use crate::tui::keys::{Action, main_key};

/// The entry of the glossary that the page defines.
const TERM: &str = "eventual consistency";
/// The rules of the clock, which `docs/screen.md` repeats.
pub(crate) const CLOCK_RULES: [&str; 3] = [
    "Space pauses or resumes the clock.",
    "It auto-pauses to show something, like a stale read, until a write or fault.",
    "After your first write, it waits 10 s, so that you can read a stale copy.",
];
/// The row below the keys. The full list has every gesture.
const MOUSE: &str = "click a card, a gap, a link, a message or the header; drag a card";
/// What to type for each place to learn, and a note for a wide page.
const PLACES: [(&str, &str); 3] = [
    (":examples", "or Ctrl-O"),
    (":course", "short lessons"),
    (":game", "play as the network"),
];
/// The least width of a key, including the space after it.
const KEY_WIDTH: u16 = 6;
/// A group of keys needs this many columns for its short labels.
const MIN_GROUP_WIDTH: u16 = 19;
/// From this width on a group has its long labels.
const LONG_GROUP_WIDTH: u16 = 25;
/// The rows of a group: a heading and four keys.
const GROUP_HEIGHT: u16 = 5;
/// The columns of an example in the legend.
const EXAMPLE_WIDTH: u16 = 12;
/// The rows of the legend: a rule and five examples.
const LEGEND_HEIGHT: u16 = 6;
/// From this width on the note beside the title has its long form.
const LONG_TITLE_WIDTH: u16 = 50;
/// From this width on the legend and the places to learn have their long texts.
const LONG_LEGEND_WIDTH: u16 = 70;
const SHORT_LEGEND_WIDTH: u16 = 36;
/// From this width on the rules of the clock fit beside the legend.
const SIDE_BY_SIDE_WIDTH: u16 = 78;
const MAX_PAGE_WIDTH: u16 = 96;
/// The most groups that stand side by side.
const MAX_COLUMNS: u16 = 3;

/// One row of a group: the keys of these actions, and what they do.
struct KeyHelp {
    actions: &'static [Action],
    long: &'static str,
    short: &'static str,
}

impl KeyHelp {
    /// Returns the keys. A number that stands alone stands for all numbers.
    fn keys(&self) -> String {
        let key = |action: &Action| match action {
            Action::Pick(number) if self.actions.len() > 1 => number.to_string(),
            action => main_key(*action),
        };
        join(self.actions.iter().map(key), " ")
    }
}

const fn keys(actions: &'static [Action], long: &'static str, short: &'static str) -> KeyHelp {
    KeyHelp {
        actions,
        long,
        short,
    }
}

#[rustfmt::skip]
const GROUPS: [(&str, [KeyHelp; 4]); 6] = [
    ("Do", [
        keys(&[Action::Write, Action::Read], "write, read here", "write, read"),
        keys(&[Action::WriteTyped], "write your value", "own value"),
        keys(&[Action::Pick(1)], "pick a replica", "pick replica"),
        keys(&[Action::Client], "change client", "next client"),
    ]),
    ("Break", [
        keys(&[Action::Isolate, Action::Heal], "cut off, heal", "cut off, heal"),
        keys(&[Action::PickLink, Action::LessLatency, Action::MoreLatency], "pick link, latency", "link, latency"),
        keys(&[Action::Crash, Action::Restart], "crash, restart", "crash, start"),
        keys(&[Action::Undo, Action::StartOver], "undo, start over", "undo, reset"),
    ]),
    // Each row begins with a digit, which closes the page. A letter would begin a search.
    ("Try, key by key", [
        keys(&[Action::Pick(1), Action::Write, Action::Pick(2), Action::Read], "a stale read", "stale read"),
        keys(&[Action::Pick(1), Action::Isolate, Action::Pick(2), Action::Isolate], "two sides", "two sides"),
        keys(&[Action::Pick(2), Action::PickLink, Action::Pick(3), Action::CutOneWay], "one-way cut", "one way"),
        keys(&[Action::Pick(2), Action::PickLink, Action::Pick(3), Action::MoreLatency], "slow link", "slow link"),
    ]),
    ("Time", [
        keys(&[Action::PauseOrRun], "pause, run", "pause, run"),
        keys(&[Action::RunUntilConverged], "until all agree", "until agreed"),
        keys(&[Action::StepBack, Action::StepForward], "one event back, on", "back, on"),
        keys(&[Action::Slower, Action::Faster], "slow motion, fast", "slow, fast"),
    ]),
    ("Understand", [
        keys(&[Action::Explain], "why?", "why?"),
        keys(&[Action::NextSentence, Action::PreviousSentence], "script: next, back", "story"),
        keys(&[Action::NextView], "other views", "other views"),
        keys(&[Action::Inspect], "details", "details"),
    ]),
    ("More", [
        keys(&[Action::Settings], "settings", "settings"),
        keys(&[Action::Compare], "compare two runs", "two runs"),
        keys(&[Action::Palette], "any action by name", "any action"),
        keys(&[Action::Quit], "quit", "quit"),
    ]),
];

/// The page that `?` opens.
pub(crate) struct HelpPage<'a> {
    pub(crate) styles: Styles<'a>,
}

impl HelpPage<'_> {
    fn render_title(&self, area: Rect, buffer: &mut Buffer) {
        let note = if area.width >= LONG_TITLE_WIDTH {
            "type to search keys, words, presets"
        } else {
            "type to search"
        };
        Line::from(self.styles.span(note, ColourRole::Dim))
            .right_aligned()
            .render(area, buffer);
        self.styles
            .span("Help", ColourRole::Title)
            .render(area, buffer);
    }

    /// Returns the definition from the glossary, with the term in bold.
    fn definition(&self, width: u16) -> Vec<Line<'static>> {
        let meaning = TERMS.iter().find(|term| term.name == TERM);
        let meaning = meaning.map_or("", |term| term.meaning);
        self.paragraph("Eventual consistency:", meaning, width)
    }

    fn paragraph(&self, heading: &str, text: &str, width: u16) -> Vec<Line<'static>> {
        let heading = self.styles.span(heading, ColourRole::Title);
        flow(&[heading, self.styles.span(text, ColourRole::Text)], width)
    }

    /// Returns the row that leads to the examples, the course and the game.
    fn places(&self, width: u16) -> Line<'static> {
        let mut line = Line::from(self.styles.span("Learn:", ColourRole::Title));
        for (command, note) in PLACES {
            line.push_span(self.styles.span(format!(" {command} "), ColourRole::Accent));
            if width >= LONG_LEGEND_WIDTH {
                line.extend([note, " "].map(Span::raw));
            }
        }
        line
    }

    fn render_group(&self, heading: &str, group: &[KeyHelp], area: Rect, buffer: &mut Buffer) {
        let [title, below] = Layout::vertical([Length(1), Fill(1)]).areas(area);
        self.styles
            .span(heading, ColourRole::Title)
            .render(title, buffer);
        let rows = group.iter().map(|help| {
            let label = if area.width >= LONG_GROUP_WIDTH {
                help.long
            } else {
                help.short
            };
            Row::new([
                self.styles.span(help.keys(), ColourRole::Accent),
                label.into(),
            ])
        });
        let longest = group.iter().map(|help| help.keys().chars().count()).max();
        // A long sequence of keys needs more than one space to stand apart from its label.
        let longest = cells(longest.unwrap_or(0));
        let key_width = if longest < KEY_WIDTH {
            KEY_WIDTH
        } else {
            longest + 2
        };
        Table::new(rows, [Length(key_width), Fill(1)])
            .column_spacing(0)
            .render(below, buffer);
    }

    fn clock_rules(&self, width: u16) -> Vec<Line<'static>> {
        let lines = |rule: &&str| flow(&[self.styles.span(*rule, ColourRole::Text)], width);
        CLOCK_RULES.iter().flat_map(lines).collect()
    }

    fn render_clock(&self, area: Rect, buffer: &mut Buffer) {
        Paragraph::new(self.clock_rules(area.width))
            .block(titled_rule("The clock", "", area.width, self.styles))
            .render(area, buffer);
    }

    /// Draws the legend above or beside the rules of the clock, or alone if both do not fit.
    fn render_notes(&self, area: Rect, buffer: &mut Buffer) {
        let clock_height = cells(self.clock_rules(area.width).len()) + 1;
        let layout = if area.height > LEGEND_HEIGHT + clock_height {
            Layout::vertical([LEGEND_HEIGHT, clock_height]).spacing(1)
        } else if area.width >= SIDE_BY_SIDE_WIDTH {
            Layout::horizontal([Length(SHORT_LEGEND_WIDTH), Fill(1)]).spacing(3)
        } else {
            return self.render_legend(area, buffer);
        };
        let [legend, clock] = layout.areas(area);
        self.render_legend(legend, buffer);
        self.render_clock(clock, buffer);
    }

    fn render_legend(&self, area: Rect, buffer: &mut Buffer) {
        // The examples have their own colours, whatever values the run has.
        let mut colours = ValueColours::default();
        colours.assign(["blue".to_owned(), "green".to_owned()]);
        let styles = Styles {
            colours: &colours,
            ..self.styles
        };
        let is_wide = area.width >= LONG_LEGEND_WIDTH;
        let row = |example: Span<'static>, long: &str, short: &str| {
            let text = if is_wide { long } else { short };
            Row::new([example, styles.span(text, ColourRole::Dim)])
        };
        let rows = [
            row(
                styles.chip("blue", "blue      "),
                "a replica, in the colour of the value that it holds",
                "a replica and its value",
            ),
            row(
                "version 2".into(),
                "the second value that was written to this key",
                "the key's second value",
            ),
            row(
                "1 behind".into(),
                "it lacks one acknowledged write; its own answer is stale",
                "it lacks one write",
            ),
            row(
                styles.chip("green", "green v2 ►"),
                "a copy of a write, in flight",
                "a write in flight",
            ),
            row(
                styles.span("┃ ×", ColourRole::Trouble),
                "a partition, and a message that it stopped",
                "partition, lost message",
            ),
        ];
        Table::new(rows, [Length(EXAMPLE_WIDTH), Fill(1)])
            .column_spacing(if is_wide { 3 } else { 1 })
            .block(titled_rule("The picture", "", area.width, styles))
            .render(area, buffer);
    }
}

impl Widget for HelpPage<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        Clear.render(area, buffer);
        let [area] = Layout::horizontal([Length(MAX_PAGE_WIDTH)])
            .flex(Flex::Center)
            .areas(area);
        let columns = usize::from((area.width / MIN_GROUP_WIDTH).clamp(1, MAX_COLUMNS));
        let bands = GROUPS.chunks(columns);
        let mut definition = self.definition(area.width);
        definition.push(self.places(area.width));

        let mouse = self.paragraph("Mouse:", MOUSE, area.width);

        let mut heights = vec![1 + cells(definition.len())];
        heights.extend(bands.clone().map(|_| GROUP_HEIGHT));
        let has_notes = heights.iter().sum::<u16>() + LEGEND_HEIGHT <= area.height;
        // The full list begins with the gestures, so a low page can do without them.
        let used = heights.iter().sum::<u16>() + LEGEND_HEIGHT * u16::from(has_notes);
        let mouse_height = cells(mouse.len());
        heights.push(mouse_height * u16::from(used + mouse_height <= area.height));
        if has_notes {
            heights.push(LEGEND_HEIGHT);
        }
        // The last gap is the first to go, because the notes begin with a rule.
        let mut spare = area.height.saturating_sub(heights.iter().sum());
        let mut rest = area;
        let mut parts = Vec::new();
        for height in heights {
            let gap = row_if(spare > 0);
            spare -= gap;
            let [part, below] = split_top(rest, height);
            parts.push(part);
            [_, rest] = split_top(below, gap);
        }

        let [title, below] = split_top(parts[0], 1);
        self.render_title(title, buffer);
        Paragraph::new(definition).render(below, buffer);
        Paragraph::new(mouse).render(parts[1 + bands.len()], buffer);
        for (groups, band) in bands.zip(&parts[1..]) {
            let places = Layout::horizontal(vec![Fill(1); columns]).split(*band);
            for ((heading, group), place) in groups.iter().zip(places.iter()) {
                self.render_group(heading, group, *place, buffer);
            }
        }
        if has_notes {
            let mut notes = parts[parts.len() - 1];
            notes.height = area.bottom() - notes.y;
            self.render_notes(notes, buffer);
        }
    }
}
