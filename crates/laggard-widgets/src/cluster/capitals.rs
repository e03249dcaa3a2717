//! Low block capitals for the word of a banner. They leave half of a card to its value, and look
//! unlike the letters of a value.
//!
//! A pixel is one column wide and half a row high.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};

use super::letters::{column_bits, inverted};
use crate::drawn::{LargeWord, WordKind};

/// The rows of a word. The lower half of the last one stays free.
pub(super) const CAPITAL_ROWS: u16 = 3;
/// The letters whose middle column is a stroke, which must not get wider.
const RIGID: &str = "KMNTW";

/// The rows of each letter, from the top.
const CAPITALS: &[(char, &str)] = &[
    ('A', "### #.# ### #.# #.#"),
    ('B', "##. #.# ##. #.# ##."),
    ('C', "### #.. #.. #.. ###"),
    ('D', "##. #.# #.# #.# ##."),
    ('E', "### #.. ##. #.. ###"),
    ('F', "### #.. ##. #.. #.."),
    ('I', "# # # # #"),
    ('K', "#..# #.#. ##.. #.#. #..#"),
    ('L', "#.. #.. #.. #.. ###"),
    ('M', "#...# ##.## #.#.# #...# #...#"),
    ('N', "#..# ##.# #.## #..# #..#"),
    ('O', "### #.# #.# #.# ###"),
    ('P', "### #.# ### #.. #.."),
    ('Q', "###. #.#. #.#. #.#. ####"),
    ('R', "### #.# ##. #.# #.#"),
    ('S', "### #.. ### ..# ###"),
    ('T', "### .#. .#. .#. .#."),
    ('U', "#.# #.# #.# #.# ###"),
    ('W', "#...# #...# #.#.# ##.## #...#"),
    ('2', "### ..# ### #.. ###"),
    ('3', "### ..# ### ..# ###"),
    (' ', "."),
];

/// A word that fits into a given width.
pub(super) struct Capitals {
    word: String,
    /// The pixels of each column. The lowest bit is the top pixel.
    columns: Vec<u16>,
}

impl Capitals {
    /// Returns the widest form of `word` that leaves a margin in `width` columns. Returns `None` if
    /// there is none, or if the font lacks a letter.
    pub(super) fn fitting(word: &str, width: u16) -> Option<Self> {
        [2, 1]
            .into_iter()
            .filter_map(|inside| Self::new(word, inside))
            .find(|capitals| capitals.columns.len() + 2 <= width.into())
    }

    /// `inside` is the number of columns between the strokes of a letter.
    fn new(word: &str, inside: usize) -> Option<Self> {
        let mut columns = Vec::new();
        for letter in word.chars() {
            let (_, rows) = CAPITALS.iter().find(|(known, _)| *known == letter)?;
            if !columns.is_empty() {
                columns.push(0);
            }
            for x in 0..rows.find(' ').unwrap_or(rows.len()) {
                let is_inside = x == 1 && !RIGID.contains(letter);
                let width = if is_inside { inside } else { 1 };
                columns.resize(columns.len() + width, column_bits(rows, x));
            }
        }
        Some(Self {
            word: word.to_owned(),
            columns,
        })
    }

    /// Draws the word in the middle of the first rows of `area`, in the foreground of `style`.
    /// Returns the word with its place.
    pub(super) fn draw(self, area: Rect, style: Style, buffer: &mut Buffer) -> LargeWord {
        let margin = usize::from(area.width)
            .saturating_sub(self.columns.len())
            .div_ceil(2);
        for (x, bits) in (area.left()..area.right()).skip(margin).zip(&self.columns) {
            for row in 0..CAPITAL_ROWS.min(area.height) {
                let cell = &mut buffer[(x, area.y + row)];
                match [' ', '▀', '▄'].get(usize::from((bits >> (2 * row)) & 0b11)) {
                    Some(sign) => cell.set_char(*sign).set_style(style.not_bold()),
                    None => cell.set_style(inverted(style)),
                };
            }
        }
        LargeWord {
            kind: WordKind::Verdict,
            text: self.word,
            area,
        }
    }
}
