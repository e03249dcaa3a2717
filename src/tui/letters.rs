//! Large letters, five pixels high: capitals, digits and the signs in names, numbers and addresses. A text with another character
//! is not drawn large. The usual pixel is a column and half a row; narrow letters have half the width. Without block
//! characters the smallest pixel is a column and a row.

use crate::terminal::paint::{Glyphs, Modifier, Painter, Position, Rect, Style, join};

/// In pixels.
const HEIGHT: u16 = 5;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct PixelSize {
    half_columns: u16,
    half_rows: u16,
}

impl PixelSize {
    /// The sizes that a set of glyphs can draw, the largest first, without narrow letters.
    pub(super) fn all(glyphs: &'static Glyphs) -> &'static [Self] {
        let sizes = Self::with_narrow(glyphs);
        &sizes[..sizes.partition_point(|size| size.half_columns > 1)]
    }

    /// The same, and then narrow letters if the glyphs can draw them.
    pub(super) fn with_narrow(glyphs: &'static Glyphs) -> &'static [Self] {
        const fn size(half_columns: u16, half_rows: u16) -> PixelSize {
            PixelSize {
                half_columns,
                half_rows,
            }
        }
        const BLOCKS: [PixelSize; 5] = [size(8, 4), size(6, 3), size(4, 2), size(2, 1), size(1, 1)];
        const WHOLE: [PixelSize; 3] = [size(8, 4), size(4, 2), size(2, 2)];
        if glyphs.is_ascii() { &WHOLE } else { &BLOCKS }
    }

    /// This size and all smaller ones, narrow letters included.
    pub(super) fn and_smaller(self, glyphs: &'static Glyphs) -> impl Iterator<Item = Self> + Clone {
        Self::with_narrow(glyphs)
            .iter()
            .copied()
            .skip_while(move |size| *size != self)
    }

    /// The height of a line of letters.
    pub(super) fn rows(self) -> u16 {
        (HEIGHT * self.half_rows).div_ceil(2)
    }

    /// The height of a line with the blank pixel below it.
    pub(super) fn line_rows(self) -> u16 {
        (HEIGHT + 1) * self.half_rows / 2
    }

    /// `None` if a character has no large letter.
    pub(super) fn width(self, text: &str) -> Option<u16> {
        let pixels: Option<usize> = text
            .chars()
            .map(|letter| Some(letter_pixels(letter)?[0].len() + 1))
            .sum();
        Some(
            u16::try_from(pixels?)
                .ok()?
                .saturating_sub(1)
                .checked_mul(self.half_columns)?
                .div_ceil(2),
        )
    }

    pub(super) fn fits(self, text: &str, columns: u16) -> bool {
        self.width(text).is_some_and(|width| width <= columns)
    }

    /// Joins words to lines of at most `columns`. `None` if a word is too long or has no large letters.
    pub(super) fn wrap<'a>(
        self,
        words: impl Iterator<Item = &'a str>,
        gap: &str,
        columns: u16,
    ) -> Option<Vec<String>> {
        let mut lines: Vec<String> = Vec::new();
        for word in words {
            match lines.last_mut() {
                Some(line) if self.fits(&format!("{line}{gap}{word}"), columns) => {
                    line.extend([gap, word]);
                }
                _ if self.fits(word, columns) => lines.push(word.to_owned()),
                _ => return None,
            }
        }
        Some(lines)
    }
}

/// Draws a text for which [`PixelSize::width`] has a result. What lies outside `area` is cut off.
pub(super) fn draw_large_text(
    paint: &mut Painter<'_>,
    area: Rect,
    pixel_size: PixelSize,
    text: &str,
    style: Style,
) {
    let plain = Modifier::REVERSED | Modifier::UNDERLINED | Modifier::DIM | Modifier::ITALIC;
    let style = style.remove_modifier(plain);
    let letters: Vec<[&str; 5]> = text.chars().filter_map(letter_pixels).collect();
    let pixels: [String; 5] =
        std::array::from_fn(|line| join(letters.iter().map(|letter| letter[line]), "."));
    let lit = |half_column: u16, half_row: u16| {
        let line = pixels.get(usize::from(half_row / pixel_size.half_rows));
        let pixel = line.and_then(|line| {
            line.as_bytes()
                .get(usize::from(half_column / pixel_size.half_columns))
        });
        usize::from(pixel == Some(&b'#'))
    };
    // The cells between two letters have their style, too: a theme may draw a background.
    for column in 0..pixel_size.width(text).unwrap_or(0).min(area.width) {
        for row in 0..pixel_size.rows().min(area.height) {
            let (x, y) = (2 * column, 2 * row);
            let quarters =
                lit(x, y) + 2 * lit(x + 1, y) + 4 * lit(x, y + 1) + 8 * lit(x + 1, y + 1);
            let symbol = paint.glyphs.quadrants[quarters];
            paint.cell(Position::new(area.x + column, area.y + row), symbol, style);
        }
    }
}

/// Small letters look like capitals.
fn letter_pixels(letter: char) -> Option<[&'static str; 5]> {
    Some(match letter.to_ascii_uppercase() {
        'A' => [".#.", "#.#", "###", "#.#", "#.#"],
        'B' => ["##.", "#.#", "##.", "#.#", "##."],
        'C' => [".##", "#..", "#..", "#..", ".##"],
        'D' => ["##.", "#.#", "#.#", "#.#", "##."],
        'E' => ["###", "#..", "##.", "#..", "###"],
        'F' => ["###", "#..", "##.", "#..", "#.."],
        'G' => [".###", "#...", "#.##", "#..#", ".###"],
        'H' => ["#.#", "#.#", "###", "#.#", "#.#"],
        'I' => ["###", ".#.", ".#.", ".#.", "###"],
        'J' => ["..#", "..#", "..#", "#.#", ".#."],
        'K' => ["#.#", "#.#", "##.", "#.#", "#.#"],
        'L' => ["#..", "#..", "#..", "#..", "###"],
        'M' => ["#...#", "##.##", "#.#.#", "#...#", "#...#"],
        'N' => ["#..#", "##.#", "#.##", "#..#", "#..#"],
        'O' => [".##.", "#..#", "#..#", "#..#", ".##."],
        'P' => ["##.", "#.#", "##.", "#..", "#.."],
        'Q' => [".##.", "#..#", "#..#", "#.#.", ".#.#"],
        'R' => ["##.", "#.#", "##.", "#.#", "#.#"],
        'S' => [".##", "#..", ".#.", "..#", "##."],
        'T' => ["###", ".#.", ".#.", ".#.", ".#."],
        'U' => ["#.#", "#.#", "#.#", "#.#", "###"],
        'V' => ["#.#", "#.#", "#.#", "#.#", ".#."],
        'W' => ["#...#", "#...#", "#.#.#", "##.##", "#...#"],
        'X' => ["#.#", "#.#", ".#.", "#.#", "#.#"],
        'Y' => ["#.#", "#.#", ".#.", ".#.", ".#."],
        'Z' => ["###", "..#", ".#.", "#..", "###"],
        '0' => [".#.", "#.#", "#.#", "#.#", ".#."],
        '1' => [".#.", "##.", ".#.", ".#.", "###"],
        '2' => ["##.", "..#", ".#.", "#..", "###"],
        '3' => ["##.", "..#", ".#.", "..#", "##."],
        '4' => ["#.#", "#.#", "###", "..#", "..#"],
        '5' => ["###", "#..", "##.", "..#", "##."],
        '6' => [".##", "#..", "##.", "#.#", ".#."],
        '7' => ["###", "..#", ".#.", ".#.", ".#."],
        '8' => [".#.", "#.#", ".#.", "#.#", ".#."],
        '9' => [".#.", "#.#", ".##", "..#", "##."],
        sign => return sign_pixels(sign),
    })
}

/// `@` has no large form: the names of participants must stay text, so that they can be hidden.
fn sign_pixels(sign: char) -> Option<[&'static str; 5]> {
    Some(match sign {
        ' ' => ["..", "..", "..", "..", ".."],
        '-' | '–' | '—' | '−' => ["...", "...", "###", "...", "..."],
        '+' => ["...", ".#.", "###", ".#.", "..."],
        '=' => ["...", "###", "...", "###", "..."],
        '_' => ["...", "...", "...", "...", "###"],
        '.' => [".", ".", ".", ".", "#"],
        ':' => [".", "#", ".", "#", "."],
        ',' => ["..", "..", "..", ".#", "#."],
        '!' => ["#", "#", "#", ".", "#"],
        '?' => ["##.", "..#", ".#.", "...", ".#."],
        '/' => ["..#", "..#", ".#.", "#..", "#.."],
        '(' => [".#", "#.", "#.", "#.", ".#"],
        ')' => ["#.", ".#", ".#", ".#", "#."],
        '%' => ["#.#", "..#", ".#.", "#..", "#.#"],
        '*' | '×' => ["...", "#.#", ".#.", "#.#", "..."],
        '\'' | '‘' | '’' => ["#", "#", ".", ".", "."],
        '"' | '“' | '”' => ["#.#", "#.#", "...", "...", "..."],
        ';' => ["..", ".#", "..", ".#", "#."],
        '<' => ["..#", ".#.", "#..", ".#.", "..#"],
        '>' => ["#..", ".#.", "..#", ".#.", "#.."],
        '≤' => [".##", "#..", ".##", "...", "###"],
        '≥' => ["##.", "..#", "##.", "...", "###"],
        '→' => ["..#..", "...#.", "#####", "...#.", "..#.."],
        '`' => ["#.", ".#", "..", "..", ".."],
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::terminal::theme::{ASCII, UNICODE};

    const KNOWN: &str = "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 -+=_.:,!?/()%*'\";<>≤≥→`";

    #[test]
    fn every_letter_is_told_from_every_other_and_has_straight_edges() {
        let mut seen = BTreeSet::new();
        for letter in KNOWN.chars() {
            let rows = letter_pixels(letter).expect("a letter");
            assert!(
                rows.iter().all(|row| row.len() == rows[0].len()),
                "{letter}"
            );
            assert!(seen.insert(rows), "{letter} looks like another");
        }
        assert_eq!(letter_pixels('é'), None);
        assert_eq!(letter_pixels('g'), letter_pixels('G'));
    }

    #[test]
    fn a_text_is_as_wide_as_it_says() {
        for glyphs in [&UNICODE, &ASCII] {
            for grain in PixelSize::with_narrow(glyphs) {
                assert_eq!(
                    grain.width("IT"),
                    Some((7 * grain.half_columns).div_ceil(2))
                );
                assert_eq!(grain.width("千"), None);
                assert_eq!(grain.width(""), Some(0));
                assert_eq!(grain.width(&"M".repeat(20_000)), None);
            }
        }
    }
}
