//! Block letters for the value on a card. A pixel is one column wide and half a row high.
//!
//! In many fonts a half block ends just short of its cell's edge, which leaves a hairline if the
//! stroke goes on in the next cell. So a vertical stroke always fills whole cells, which are drawn
//! as background, and half blocks are only used for horizontal strokes.

use std::{collections::BTreeMap, ops::Range, sync::LazyLock};

use laggard_support::text_layout::cells;
use ratatui::{
    buffer::Buffer,
    layout::{Rect, Size},
    style::{Modifier, Style},
    widgets::Widget,
};

use crate::drawn::{LargeWord, WordKind};

/// The height of a capital letter, in pixels.
const CAPITAL_HEIGHT: usize = 8;
/// The height of a letter including its descender, in pixels.
const FULL_HEIGHT: usize = 10;
/// The free columns on each side of a word. The narrowest letters make do with one.
const MARGIN: usize = 2;

/// The letters that can be widened by repeating their middle column.
const STRETCHABLE: &str = "abcdeghnopqrsuyABCDEFHJLOPQRSU02345689-";

const DESCENDERS: [char; 5] = ['g', 'j', 'p', 'q', 'y'];

/// The rows of each letter, from the top.
const LETTERS: &[(char, &str)] = &[
    ('a', "... ... ### ..# ### #.# #.# ###"),
    ('b', "#.. #.. ### #.# #.# #.# #.# ###"),
    ('c', "... ... ### #.. #.. #.. #.. ###"),
    ('d', "..# ..# ### #.# #.# #.# #.# ###"),
    ('e', "... ... ### #.# #.# ### #.. ###"),
    ('f', ".## .#. ### .#. .#. .#. .#. .#."),
    ('g', "... ... ### #.# #.# #.# #.# ### ..# ###"),
    ('h', "#.. #.. ### #.# #.# #.# #.# #.#"),
    ('i', "# . # # # # # #"),
    ('j', ".# .. .# .# .# .# .# .# .# ##"),
    ('k', "#... #... #..# #.#. ##.. ##.. #.#. #..#"),
    ('l', "#. #. #. #. #. #. #. ##"),
    ('m', "..... ..... ##### #.#.# #.#.# #.#.# #.#.# #.#.#"),
    ('n', "... ... ### #.# #.# #.# #.# #.#"),
    ('o', "... ... ### #.# #.# #.# #.# ###"),
    ('p', "... ... ### #.# #.# #.# #.# ### #.. #.."),
    ('q', "... ... ### #.# #.# #.# #.# ### ..# ..#"),
    ('r', "... ... ### #.. #.. #.. #.. #.."),
    ('s', "... ... ### #.. .## ..# ..# ###"),
    ('t', ".#. .#. ### .#. .#. .#. .#. .##"),
    ('u', "... ... #.# #.# #.# #.# #.# ###"),
    ('v', "..... ..... #...# #...# #...# #...# .#.#. ..#.."),
    ('w', "..... ..... #.#.# #.#.# #.#.# #.#.# #.#.# #####"),
    ('x', "..... ..... #...# .#.#. ..#.. ..#.. .#.#. #...#"),
    ('y', "... ... #.# #.# #.# #.# #.# ### ..# ###"),
    ('z', "..... ..... ##### ...#. ..#.. .#... #.... #####"),
    ('A', "### #.# #.# #.# ### #.# #.# #.#"),
    ('B', "###. #.#. #.#. ###. #..# #..# #..# ####"),
    ('C', "### #.. #.. #.. #.. #.. #.. ###"),
    ('D', "###. #.#. #..# #..# #..# #..# #.#. ###."),
    ('E', "### #.. #.. ##. #.. #.. #.. ###"),
    ('F', "### #.. #.. ##. #.. #.. #.. #.."),
    ('G', "#### #... #... #... #.## #..# #..# ####"),
    ('H', "#.# #.# #.# ### #.# #.# #.# #.#"),
    ('I', "### .#. .#. .#. .#. .#. .#. ###"),
    ('J', "..# ..# ..# ..# ..# ..# #.# ###"),
    ('K', "#..# #..# #.#. ##.. #.#. #.#. #..# #..#"),
    ('L', "#.. #.. #.. #.. #.. #.. #.. ###"),
    ('M', "#...# ##.## #.#.# #.#.# #...# #...# #...# #...#"),
    ('N', "##..# ##..# #.#.# #.#.# #..## #..## #...# #...#"),
    ('O', "### #.# #.# #.# #.# #.# #.# ###"),
    ('P', "### #.# #.# ### #.. #.. #.. #.."),
    ('Q', "###. #.#. #.#. #.#. #.#. #.#. #.#. ####"),
    ('R', "###. #.#. #.#. ###. #..# #..# #..# #..#"),
    ('S', "### #.. #.. #.. .## ..# ..# ###"),
    ('T', "### .#. .#. .#. .#. .#. .#. .#."),
    ('U', "#.# #.# #.# #.# #.# #.# #.# ###"),
    ('V', "#...# #...# #...# #...# .#.#. .#.#. ..#.. ..#.."),
    ('W', "#...# #...# #...# #...# #.#.# #.#.# ##.## #...#"),
    ('X', "#...# #...# .#.#. ..#.. .#.#. .#.#. #...# #...#"),
    ('Y', "#...# #...# .#.#. .#.#. ..#.. ..#.. ..#.. ..#.."),
    ('Z', "##### ....# ...#. ..#.. .#... .#... #.... #####"),
    ('0', "### #.# #.# #.# #.# #.# #.# ###"),
    ('1', ".#. ##. .#. .#. .#. .#. .#. ###"),
    ('2', "### ..# ..# .## #.. #.. #.. ###"),
    ('3', "### ..# ..# ### ..# ..# ..# ###"),
    ('4', "#.# #.# #.# #.# #.# ### ..# ..#"),
    ('5', "### #.. #.. ##. ..# ..# ..# ###"),
    ('6', "### #.. #.. #.. ### #.# #.# ###"),
    ('7', "#### ...# ..#. ..#. .#.. .#.. .#.. .#.."),
    ('8', "### #.# #.# ### #.# #.# #.# ###"),
    ('9', "### #.# #.# ### ..# ..# ..# ###"),
    ('-', "... ... ... ... ###"),
    ('.', ". . . . . . # #"),
    ('?', "#### #..# ...# ...# .##. .#.. .... .#.."),
    ('+', "... ... .#. .#. ### .#."),
    (' ', "."),
];

/// The pixel columns of each letter. A frame tries many sizes, so [`LETTERS`] is read only once.
static COLUMNS: LazyLock<BTreeMap<char, Vec<u16>>> = LazyLock::new(|| {
    let columns = |rows: &str| {
        let width = rows.find(' ').unwrap_or(rows.len());
        (0..width).map(|x| column_bits(rows, x)).collect()
    };
    LETTERS
        .iter()
        .map(|(letter, rows)| (*letter, columns(rows)))
        .collect()
});

/// The size of block letters.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct LetterSize {
    /// The number of times that each pixel is drawn in both directions.
    scale: usize,
    /// The number of times that the middle column of a stretchable letter is drawn.
    stretch: usize,
    /// True if some word reaches below the baseline, so that all words stand higher.
    has_descenders: bool,
}

impl LetterSize {
    /// Returns the largest size at which each of `words` fits into `room`, or `None` if there is
    /// none.
    pub(super) fn largest(words: &[String], room: Size) -> Option<Self> {
        let has_descenders = words.iter().any(|word| word.contains(DESCENDERS));
        for scale in [2, 1] {
            for stretch in [3, 2, 1] {
                let size = Self {
                    scale,
                    stretch,
                    has_descenders,
                };
                if words.iter().all(|word| size.fits(word, room)) {
                    return Some(size);
                }
            }
        }
        None
    }

    /// Returns the rows of a capital letter.
    pub(super) fn capital_rows(self) -> u16 {
        cells(CAPITAL_HEIGHT * self.scale / 2)
    }

    pub(super) fn fits(self, word: &str, room: Size) -> bool {
        let room_width = usize::from(room.width);
        if word.is_empty() || word.len() > room_width {
            return false;
        }
        let margin = if self.scale * self.stretch == 1 {
            1
        } else {
            MARGIN
        };
        // One row stays free above the letters, and one below. A word without tall letters has
        // the upper one already.
        self.columns(word).is_some_and(|columns| {
            let rows = self.inked_rows(&columns);
            columns.len() + 2 * margin <= room_width
                && rows.end + 2 - rows.start.min(1) <= room.height.into()
        })
    }

    /// Returns the rows in which `columns` have pixels, counted from the top of a capital letter.
    fn inked_rows(self, columns: &[u16]) -> Range<usize> {
        let bits = columns.iter().fold(0_u16, |all, bits| all | bits);
        let first = bits.trailing_zeros() as usize;
        let end = bits.bit_width() as usize;
        first * self.scale / 2..(end * self.scale).div_ceil(2)
    }

    /// Returns the pixel columns of a word as bit masks, in which the lowest bit is the top pixel.
    /// Returns `None` if the word has a letter that the font lacks.
    fn columns(self, word: &str) -> Option<Vec<u16>> {
        let mut columns = Vec::new();
        for letter in word.chars() {
            let pixels = COLUMNS.get(&letter)?;
            if !columns.is_empty() {
                columns.resize(columns.len() + self.scale, 0);
            }
            for (x, bits) in pixels.iter().enumerate() {
                let is_stretched = x == 1 && STRETCHABLE.contains(letter);
                let repeats = if is_stretched { self.stretch } else { 1 };
                columns.resize(columns.len() + repeats * self.scale, *bits);
            }
        }
        Some(columns)
    }
}

pub(super) fn column_bits(rows: &str, x: usize) -> u16 {
    let mut bits = 0;
    for (y, row) in rows.split(' ').enumerate() {
        if row.as_bytes().get(x) == Some(&b'#') {
            bits |= 1 << y;
        }
    }
    bits
}

/// A word in block letters, in the middle of its area.
pub(super) struct BlockLetters<'a> {
    pub(super) word: &'a str,
    pub(super) size: LetterSize,
    /// The letters are drawn in this style's foreground colour.
    pub(super) style: Style,
}

impl BlockLetters<'_> {
    /// Draws the word, and returns it with its place.
    pub(super) fn draw(self, kind: WordKind, area: Rect, buffer: &mut Buffer) -> LargeWord {
        let text = self.word.to_owned();
        self.render(area, buffer);
        LargeWord { kind, text, area }
    }
}

impl Widget for BlockLetters<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let Some(columns) = self.size.columns(self.word) else {
            return;
        };
        let scale = self.size.scale;
        let spare_rows = usize::from(area.height.saturating_sub(self.size.capital_rows()));
        let spare_rows = spare_rows.saturating_sub(scale * usize::from(self.size.has_descenders));
        let lowest =
            usize::from(area.height).saturating_sub(self.size.inked_rows(&columns).end + 1);
        let top = 2 * spare_rows.div_ceil(2).max(1).min(lowest);
        let is_set = |bits: u16, pixel: usize| {
            let y = pixel.checked_sub(top).map(|below_top| below_top / scale);
            y.is_some_and(|y| y < FULL_HEIGHT && bits & (1 << y) != 0)
        };
        let margin = usize::from(area.width).saturating_sub(columns.len()) / 2;
        for (x, bits) in (area.left()..area.right()).skip(margin).zip(columns) {
            for (row, y) in (area.top()..area.bottom()).enumerate() {
                let (symbol, style) = match (is_set(bits, 2 * row), is_set(bits, 2 * row + 1)) {
                    (false, false) => continue,
                    (false, true) => ('▄', self.style),
                    (true, false) => ('▀', self.style),
                    (true, true) => (' ', inverted(self.style)),
                };
                if let Some(cell) = buffer.cell_mut((x, y)) {
                    cell.set_char(symbol).set_style(style);
                }
            }
        }
    }
}

pub(super) fn inverted(style: Style) -> Style {
    if style.add_modifier.contains(Modifier::REVERSED) {
        style.remove_modifier(Modifier::REVERSED)
    } else {
        style.add_modifier(Modifier::REVERSED)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_stroke_goes_on_from_a_half_block_into_the_next_cell() {
        for (letter, rows) in LETTERS {
            for x in 0..rows.find(' ').unwrap_or(rows.len()) {
                let is_set = |y: usize| column_bits(rows, x) & (1 << y) != 0;
                for edge in (2..FULL_HEIGHT).step_by(2) {
                    let is_crossed = is_set(edge - 1) && is_set(edge);
                    let are_whole = is_set(edge - 2) && is_set(edge + 1);
                    assert!(!is_crossed || are_whole, "{letter}, column {x}");
                }
            }
        }
    }
}
