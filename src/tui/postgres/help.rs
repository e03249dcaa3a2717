//! The page that `?` opens on the screen of real servers.

use laggard_term::{
    paint::{cells, wrap},
    theme::{ColourRole, Styles},
};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::Line,
    widgets::{Paragraph, Row, Table, Widget, Wrap},
};

/// The width of the keys, including the space after them.
const KEY_WIDTH: u16 = 7;
const KEYS: [(&str, &str); 9] = [
    (
        "w",
        "write the next colour to the table demo, at the primary",
    ),
    ("r", "read it at the selected server"),
    ("1 2", "select the primary or the replica"),
    (
        "p P",
        "stop and resume the stream of commits to the replica",
    ),
    (".", "let the oldest held commit through"),
    ("- +", "change the lag"),
    (
        "Enter",
        "show or hide the lines that open psql, with the password",
    ),
    ("Esc", "return from a stale read to the newest statement"),
    ("q", "quit, which removes the servers and their data"),
];
const NOTES: [&str; 2] = [
    "An entry in brackets is a commit that is held back from the replica. A read is stale if a \
     replica without lag gives another answer.",
    "Real servers cannot be rewound. To rewind, run: laggard postgres-saved-profile",
];

pub(super) struct HelpPage<'a> {
    pub(super) styles: Styles<'a>,
}

impl Widget for HelpPage<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let mut rows = Vec::new();
        for (mut keys, meaning) in KEYS {
            for line in wrap(meaning, area.width.saturating_sub(KEY_WIDTH)) {
                let keys = self
                    .styles
                    .span(std::mem::take(&mut keys), ColourRole::Accent);
                rows.push(Row::new([keys, line.into()]));
            }
        }
        let layout = Layout::vertical([Length(1), Length(cells(rows.len())), Fill(1)]);
        let [title, keys, notes] = layout.spacing(1).areas(area);
        self.styles
            .span("Help", ColourRole::Title)
            .render(title, buffer);
        Table::new(rows, [Length(KEY_WIDTH), Fill(1)])
            .column_spacing(0)
            .render(keys, buffer);
        let [meaning, limit] = NOTES.map(Line::from);
        Paragraph::new(vec![meaning, Line::default(), limit])
            .wrap(Wrap { trim: true })
            .render(notes, buffer);
    }
}
