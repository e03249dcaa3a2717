//! A few words in the block letters of the cards, for the question of a lesson and its choices.

use laggard_support::text_layout::cells;
use ratatui::{
    buffer::Buffer,
    layout::{Rect, Size},
    style::Style,
    widgets::Widget,
};

use super::letters::{BlockLetters, LetterSize};

/// The rows of a line, including its descenders.
const LINE_ROWS: u16 = 5;

/// One or two lines of block letters.
#[derive(Debug, Clone)]
pub struct LargeText {
    lines: Vec<String>,
    size: LetterSize,
}

impl LargeText {
    /// Returns `text` in one line of at most `width` columns, or else in two. Returns `None` if it
    /// is too long, or if the font lacks a letter.
    pub fn wrapped(text: &str, width: u16) -> Option<Self> {
        let fitting = |lines: Vec<String>| {
            let size = largest_size(&lines, width)?;
            Some(Self { lines, size })
        };
        fitting(vec![text.to_owned()]).or_else(|| {
            let spaces = text.match_indices(' ').map(|(index, _)| index);
            let middle = spaces.min_by_key(|index| index.abs_diff(text.len() / 2))?;
            fitting(vec![text[..middle].into(), text[middle + 1..].into()])
        })
    }

    /// Returns each of `texts` in one line of at most `width` columns, all in the same size.
    pub fn alike(texts: &[String], width: u16) -> Option<Vec<Self>> {
        let size = largest_size(texts, width)?;
        let large = |text: &String| Self {
            lines: vec![text.clone()],
            size,
        };
        Some(texts.iter().map(large).collect())
    }

    /// Returns the words.
    pub fn text(&self) -> String {
        self.lines.join(" ")
    }

    /// Returns the rows of the lines and of the gap between them.
    pub fn height(&self) -> u16 {
        cells(self.lines.len()) * (LINE_ROWS + 1) - 1
    }

    /// Draws each line in the middle of the columns of `area`, in the foreground of `style`.
    pub fn draw(&self, area: Rect, style: Style, buffer: &mut Buffer) {
        let first_rows = area.rows().step_by(usize::from(LINE_ROWS) + 1);
        for (word, row) in self.lines.iter().zip(first_rows) {
            let letters = BlockLetters {
                word,
                size: self.size,
                style: style.not_bold(),
            };
            let place = Rect {
                height: LINE_ROWS,
                ..row
            };
            letters.render(place.intersection(area), buffer);
        }
    }
}

fn largest_size(lines: &[String], width: u16) -> Option<LetterSize> {
    // The letters ask for a free row above and below.
    LetterSize::largest(lines, Size::new(width, LINE_ROWS + 2))
}
