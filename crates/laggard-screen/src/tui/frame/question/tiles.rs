//! The choices of a question. Each is a tile, with its letter on a block of another colour.

use laggard_support::text_layout::cells;
use laggard_widgets::{cluster::LargeText, flow::flow};
use ratatui::{
    layout::Rect,
    style::Style,
    text::{Line, Span},
};
use unicode_width::UnicodeWidthStr;

use super::{band::filled, lines::QuestionLines};

/// The columns of the block with the mark and the letter.
const LETTER_WIDTH: u16 = 5;
const LARGE_LETTER_WIDTH: u16 = 11;
/// The columns of a tile that its text cannot use: the letter, and a margin on each side.
const FRAME_WIDTH: u16 = LETTER_WIDTH + 2;
/// The columns between two tiles.
const GAP: u16 = 2;

pub(super) struct Tile {
    /// The two columns before the letter.
    pub(super) mark: &'static str,
    pub(super) letter: char,
    pub(super) letter_style: Style,
    pub(super) text: String,
    pub(super) style: Style,
}

/// Returns the tiles in as few rows as possible, each with `margin` rows above and below its text.
pub(super) fn plain(tiles: &[Tile], margin: u16, width: u16) -> QuestionLines {
    let widths = flush(column_widths(tiles, width), width);
    let mut all = QuestionLines::default();
    for (index, row) in tiles.chunks(widths.len()).enumerate() {
        let texts: Vec<Vec<Line<'_>>> = row
            .iter()
            .zip(&widths)
            .map(|(tile, width)| {
                flow(
                    &[Span::raw(tile.text.clone())],
                    width.saturating_sub(FRAME_WIDTH),
                )
            })
            .collect();
        let text_rows = texts.iter().map(Vec::len).max().unwrap_or(0).max(1);
        let height = cells(text_rows) + 2 * margin;
        let row = side_by_side(row, &widths, height, LETTER_WIDTH, |index, y| {
            let Some(line) = y.checked_sub(margin).map(usize::from) else {
                return Default::default();
            };
            let Tile { mark, letter, .. } = row[index];
            let label = (line == 0).then(|| format!("{mark}{letter}"));
            let text = texts[index].get(line).map(|text| format!(" {text}"));
            [label, text].map(Option::unwrap_or_default)
        });
        all.append(if index == 0 { 0 } else { margin }, row);
    }
    all
}

/// Returns one row of tiles in block letters, or `None` if a text does not fit.
pub(super) fn large(tiles: &[Tile], width: u16) -> Option<QuestionLines> {
    let tile_width = equal_width(tiles.len(), width);
    let text_width = tile_width.checked_sub(LARGE_LETTER_WIDTH)?;
    let texts: Vec<String> = tiles.iter().map(|tile| tile.text.clone()).collect();
    let texts = LargeText::alike(&texts, text_width)?;
    let letters: Vec<String> = tiles.iter().map(|tile| tile.letter.into()).collect();
    let letters = LargeText::alike(&letters, LARGE_LETTER_WIDTH)?;

    let rows = texts.first()?.height();
    let widths = flush(vec![tile_width; tiles.len()], width);
    let mut row = side_by_side(tiles, &widths, rows + 2, LARGE_LETTER_WIDTH, |index, y| {
        let mark = if y == rows / 2 + 1 {
            tiles[index].mark
        } else {
            ""
        };
        [mark.to_owned(), String::new()]
    });
    for (index, (letter, text)) in letters.into_iter().zip(texts).enumerate() {
        let block = Rect::new(row.choices[index].x, 1, LARGE_LETTER_WIDTH, rows);
        let rest = Rect::new(block.right(), 1, text_width, rows);
        row.large.push((block, letter, tiles[index].letter_style));
        row.large.push((rest, text, tiles[index].style));
    }
    Some(row)
}

/// Returns the width of each column. Tiles are equally wide, unless that would take more rows.
fn column_widths(tiles: &[Tile], width: u16) -> Vec<u16> {
    let needed: Vec<u16> = tiles
        .iter()
        .map(|tile| cells(tile.text.width() + usize::from(FRAME_WIDTH)))
        .collect();
    let equal = |count: usize| {
        let column = equal_width(count, width);
        let fits = needed.iter().all(|needed| *needed <= column);
        fits.then(|| vec![column; count.max(1)])
    };
    let unequal = || {
        let all: usize = needed
            .iter()
            .map(|it| usize::from(*it) + usize::from(GAP))
            .sum();
        let spare = (width + GAP).checked_sub(cells(all))? / cells(tiles.len());
        Some(needed.iter().map(|needed| needed + spare).collect())
    };
    equal(tiles.len())
        .or_else(unequal)
        .or_else(|| equal(tiles.len().div_ceil(2)))
        .unwrap_or_else(|| vec![width])
}

/// Widens the last column, so that it ends where the band does.
fn flush(mut widths: Vec<u16>, width: u16) -> Vec<u16> {
    widths.pop();
    let taken: u16 = widths.iter().map(|width| width + GAP).sum();
    widths.push(width.saturating_sub(taken));
    widths
}

fn equal_width(count: usize, width: u16) -> u16 {
    ((width + GAP) / cells(count.max(1))).saturating_sub(GAP)
}

/// Returns one row of tiles. `content` gives the label and the text that a tile has in a line.
fn side_by_side(
    tiles: &[Tile],
    widths: &[u16],
    height: u16,
    letter_width: u16,
    content: impl Fn(usize, u16) -> [String; 2],
) -> QuestionLines {
    let mut row = QuestionLines::from(vec![Line::default(); height.into()]);
    row.wants_row_below = true;
    let mut x = 0;
    for (index, (tile, &width)) in tiles.iter().zip(widths).enumerate() {
        for (y, line) in (0..).zip(&mut row.lines) {
            let [label, text] = content(index, y);
            line.push_span(" ".repeat(usize::from(x).saturating_sub(line.width())));
            line.push_span(filled(&label, letter_width, tile.letter_style));
            line.push_span(filled(
                &text,
                width.saturating_sub(letter_width),
                tile.style,
            ));
        }
        row.choices.push(Rect::new(x, 0, width, height));
        x += width + GAP;
    }
    row
}
