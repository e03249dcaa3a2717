//! Box-drawing characters for lines that meet in one cell.

/// The sides of a cell that a line touches, as bits.
pub(crate) const UP: u8 = 1;
pub(crate) const DOWN: u8 = 2;
pub(crate) const LEFT: u8 = 4;
pub(crate) const RIGHT: u8 = 8;

/// The character for each combination of sides, indexed by their bits.
const SYMBOLS: [&str; 16] = [
    " ", "│", "│", "│", "─", "╯", "╮", "┤", "─", "╰", "╭", "├", "─", "┴", "┬", "┼",
];

/// Returns the character whose lines touch these sides of its cell.
pub(crate) fn symbol_of(sides: u8) -> &'static str {
    SYMBOLS[usize::from(sides)]
}

/// Returns the sides that a character touches, which are none for a blank. Returns `None` for text.
pub(crate) fn sides_of(symbol: &str) -> Option<u8> {
    (0..=UP | DOWN | LEFT | RIGHT).rfind(|&sides| symbol_of(sides) == symbol)
}
