//! Block letters for the value on a card. A pixel is one column wide and half a row high.

use ratatui::{
    buffer::Buffer,
    layout::{Rect, Size},
    style::{Modifier, Style},
    widgets::Widget,
};

/// The height of a capital letter, in pixels.
const CAPITAL_HEIGHT: usize = 7;
/// The height of a letter including its descender, in pixels.
const FULL_HEIGHT: usize = 9;
/// The free columns on each side of a word.
const MARGIN: usize = 2;

/// The letters that can be widened by repeating their middle column.
const STRETCHABLE: &str = "abcdeghnopqrsuyABCDEFHJLOPQRSU023456789-";

/// The rows of each letter, from the top.
const LETTERS: &[(char, &str)] = &[
    ('a', "... ... ### ..# ### #.# ###"),
    ('b', "#.. #.. ### #.# #.# #.# ###"),
    ('c', "... ... ### #.. #.. #.. ###"),
    ('d', "..# ..# ### #.# #.# #.# ###"),
    ('e', "... ... ### #.# ### #.. ###"),
    ('f', ".## .#. ### .#. .#. .#. .#."),
    ('g', "... ... ### #.# #.# #.# ### ..# ###"),
    ('h', "#.. #.. ### #.# #.# #.# #.#"),
    ('i', "# . # # # # #"),
    ('j', ".# .. .# .# .# .# .# .# ##"),
    ('k', "#... #... #..# #.#. ##.. #.#. #..#"),
    ('l', "#. #. #. #. #. #. ##"),
    ('m', "..... ..... ##### #.#.# #.#.# #.#.# #.#.#"),
    ('n', "... ... ### #.# #.# #.# #.#"),
    ('o', "... ... ### #.# #.# #.# ###"),
    ('p', "... ... ### #.# #.# #.# ### #.. #.."),
    ('q', "... ... ### #.# #.# #.# ### ..# ..#"),
    ('r', "... ... ### #.. #.. #.. #.."),
    ('s', "... ... ### #.. ### ..# ###"),
    ('t', ".#. .#. ### .#. .#. .#. .##"),
    ('u', "... ... #.# #.# #.# #.# ###"),
    ('v', "..... ..... #...# #...# #...# .#.#. ..#.."),
    ('w', "..... ..... #.#.# #.#.# #.#.# #.#.# #####"),
    ('x', "..... ..... #...# .#.#. ..#.. .#.#. #...#"),
    ('y', "... ... #.# #.# #.# #.# ### ..# ###"),
    ('z', "..... ..... ##### ...#. ..#.. .#... #####"),
    ('A', "### #.# #.# ### #.# #.# #.#"),
    ('B', "##. #.# #.# ##. #.# #.# ##."),
    ('C', "### #.. #.. #.. #.. #.. ###"),
    ('D', "##. #.# #.# #.# #.# #.# ##."),
    ('E', "### #.. #.. ##. #.. #.. ###"),
    ('F', "### #.. #.. ##. #.. #.. #.."),
    ('G', "#### #... #... #.## #..# #..# ####"),
    ('H', "#.# #.# #.# ### #.# #.# #.#"),
    ('I', "### .#. .#. .#. .#. .#. ###"),
    ('J', "..# ..# ..# ..# ..# #.# ###"),
    ('K', "#..# #..# #.#. ##.. #.#. #..# #..#"),
    ('L', "#.. #.. #.. #.. #.. #.. ###"),
    ('M', "#...# ##.## #.#.# #...# #...# #...# #...#"),
    ('N', "#...# ##..# ##..# #.#.# #..## #..## #...#"),
    ('O', "### #.# #.# #.# #.# #.# ###"),
    ('P', "### #.# #.# ### #.. #.. #.."),
    ('Q', "### #.# #.# #.# #.# #.# ### ..#"),
    ('R', "### #.# #.# ##. #.# #.# #.#"),
    ('S', "### #.. #.. ### ..# ..# ###"),
    ('T', "##### ..#.. ..#.. ..#.. ..#.. ..#.. ..#.."),
    ('U', "#.# #.# #.# #.# #.# #.# ###"),
    ('V', "#...# #...# #...# #...# #...# .#.#. ..#.."),
    ('W', "#...# #...# #...# #.#.# #.#.# ##.## #...#"),
    ('X', "#...# #...# .#.#. ..#.. .#.#. #...# #...#"),
    ('Y', "#...# #...# .#.#. ..#.. ..#.. ..#.. ..#.."),
    ('Z', "##### ....# ...#. ..#.. .#... #.... #####"),
    ('0', "### #.# #.# #.# #.# #.# ###"),
    ('1', ".#. ##. .#. .#. .#. .#. ###"),
    ('2', "### ..# ..# ### #.. #.. ###"),
    ('3', "### ..# ..# ### ..# ..# ###"),
    ('4', "#.# #.# #.# ### ..# ..# ..#"),
    ('5', "### #.. #.. ### ..# ..# ###"),
    ('6', "### #.. #.. ### #.# #.# ###"),
    ('7', "### ..# ..# ..# ..# ..# ..#"),
    ('8', "### #.# #.# ### #.# #.# ###"),
    ('9', "### #.# #.# ### ..# ..# ###"),
    ('-', "... ... ... ###"),
    ('.', ". . . . . . #"),
    ('?', "#### ...# ...# .### .#.. .... .#.."),
    ('+', "... ... .#. ### .#."),
    (' ', "."),
];

/// The size of block letters.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct LetterSize {
    /// The number of times that each pixel is drawn in both directions.
    scale: usize,
    /// The number of times that the middle column of a stretchable letter is drawn.
    stretch: usize,
}

impl LetterSize {
    /// Returns the largest size at which each of `words` fits into `room`, or `None` if there is
    /// none.
    pub(super) fn largest(words: &[String], room: Size) -> Option<Self> {
        for scale in [2, 1] {
            for stretch in [3, 2, 1] {
                let size = Self { scale, stretch };
                if words.iter().all(|word| size.fits(word, room)) {
                    return Some(size);
                }
            }
        }
        None
    }

    fn fits(self, word: &str, room: Size) -> bool {
        let room_width = usize::from(room.width);
        if word.is_empty() || word.len() > room_width {
            return false;
        }
        FULL_HEIGHT * self.scale <= 2 * usize::from(room.height)
            && self
                .columns(word)
                .is_some_and(|columns| columns.len() + 2 * MARGIN <= room_width)
    }

    /// Returns the pixel columns of a word as bit masks, in which the lowest bit is the top pixel.
    /// Returns `None` if the word has a letter that the font lacks.
    fn columns(self, word: &str) -> Option<Vec<u16>> {
        let mut columns = Vec::new();
        for letter in word.chars() {
            let (_, rows) = LETTERS.iter().find(|(known, _)| *known == letter)?;
            if !columns.is_empty() {
                columns.resize(columns.len() + self.scale, 0);
            }
            for x in 0..rows.find(' ').unwrap_or(rows.len()) {
                let is_stretched = x == 1 && STRETCHABLE.contains(letter);
                let repeats = if is_stretched { self.stretch } else { 1 };
                columns.resize(columns.len() + repeats * self.scale, column_bits(rows, x));
            }
        }
        Some(columns)
    }
}

fn column_bits(rows: &str, x: usize) -> u16 {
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

impl Widget for BlockLetters<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let Some(columns) = self.size.columns(self.word) else {
            return;
        };
        let scale = self.size.scale;
        let pixels = 2 * usize::from(area.height);
        let centred = pixels.saturating_sub(CAPITAL_HEIGHT * scale) / 2;
        let top = centred.min(pixels.saturating_sub(FULL_HEIGHT * scale));
        let is_set = |bits: u16, pixel: usize| {
            let y = pixel.checked_sub(top).map(|below_top| below_top / scale);
            y.is_some_and(|y| y < FULL_HEIGHT && bits & (1 << y) != 0)
        };
        let margin = usize::from(area.width).saturating_sub(columns.len()) / 2;
        for (x, bits) in (area.left()..area.right()).skip(margin).zip(columns) {
            for (row, y) in (area.top()..area.bottom()).enumerate() {
                // Many fonts leave seams between full blocks, so only backgrounds and lower half
                // blocks are used.
                let (symbol, style) = match (is_set(bits, 2 * row), is_set(bits, 2 * row + 1)) {
                    (false, false) => continue,
                    (false, true) => ('▄', self.style),
                    (true, false) => ('▄', inverted(self.style)),
                    (true, true) => (' ', inverted(self.style)),
                };
                if let Some(cell) = buffer.cell_mut((x, y)) {
                    cell.set_char(symbol).set_style(style);
                }
            }
        }
    }
}

fn inverted(style: Style) -> Style {
    if style.add_modifier.contains(Modifier::REVERSED) {
        style.remove_modifier(Modifier::REVERSED)
    } else {
        style.add_modifier(Modifier::REVERSED)
    }
}
