//! Low block capitals for the word of a banner. They leave half of a card to its value, and look
//! unlike the letters of a value.
//!
//! A pixel is half a row high. It is a column wide if the word allows that, and otherwise half a column.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};

use super::letters::{column_bits, inverted};

/// The rows of a word. The lower half of the last one stays free.
pub(super) const CAPITAL_ROWS: u16 = 3;
/// The letters whose middle column is a stroke, which must not get wider.
const RIGID: &str = "KMNTW";
/// The sign for each set of quarters. The bits stand for upper left, lower left, upper right and
/// lower right, from the lowest.
const QUARTERS: [char; 15] = [
    ' ', '▘', '▖', '▌', '▝', '▀', '▞', '▛', '▗', '▚', '▄', '▙', '▐', '▜', '▟',
];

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
    /// The pixels of each half column. The lowest bit is the top pixel.
    halves: Vec<u16>,
}

impl Capitals {
    /// Returns the widest form of `word` that leaves a margin in `width` columns. Returns `None` if
    /// there is none, or if the font lacks a letter.
    pub(super) fn fitting(word: &str, width: u16) -> Option<Self> {
        let room = 2 * usize::from(width.saturating_sub(1));
        [(2, 4), (2, 2), (1, 2), (1, 1)]
            .into_iter()
            .filter_map(|(stroke, middle)| Self::new(word, stroke, middle))
            .find(|capitals| capitals.halves.len() < room)
    }

    /// `stroke` is the width of a pixel, and `middle` that of a letter's inside, both in half columns.
    fn new(word: &str, stroke: usize, middle: usize) -> Option<Self> {
        let mut halves = Vec::new();
        for letter in word.chars() {
            let (_, rows) = CAPITALS.iter().find(|(known, _)| *known == letter)?;
            if !halves.is_empty() {
                halves.resize(halves.len() + stroke, 0);
            }
            for x in 0..rows.find(' ').unwrap_or(rows.len()) {
                let is_inside = x == 1 && !RIGID.contains(letter);
                let width = if is_inside { middle } else { stroke };
                halves.resize(halves.len() + width, column_bits(rows, x));
            }
        }
        Some(Self { halves })
    }

    /// Draws the word in the middle of the first rows of `area`, in the foreground of `style`.
    pub(super) fn draw(&self, area: Rect, style: Style, buffer: &mut Buffer) {
        let columns = self.halves.chunks(2);
        let margin = usize::from(area.width)
            .saturating_sub(columns.len())
            .div_ceil(2);
        for (x, halves) in (area.left()..area.right()).skip(margin).zip(columns) {
            for row in 0..CAPITAL_ROWS.min(area.height) {
                let pixels = |half: usize| {
                    halves
                        .get(half)
                        .map_or(0, |bits| (bits >> (2 * row)) & 0b11)
                };
                let cell = &mut buffer[(x, area.y + row)];
                match QUARTERS.get(usize::from(pixels(0) | (pixels(1) << 2))) {
                    Some(sign) => cell.set_char(*sign).set_style(style.not_bold()),
                    None => cell.set_style(inverted(style)),
                };
            }
        }
    }
}
