//! The fills of values on a terminal with 16 colours. Their exact shades are the user's choice.

use ratatui::style::{Color, Style};

use super::{
    colour::Rgb,
    palette::{PALETTE, Swatch, ValueColours},
    roles::ThemeKind,
};

/// The fill and the text colour for each colour of [`PALETTE`].
const PALETTE_FILLS: [Style; PALETTE.len()] = [
    fill(Color::Blue, Color::White),
    fill(Color::Green, Color::Black),
    fill(Color::LightMagenta, Color::Black),
    fill(Color::Cyan, Color::Black),
    fill(Color::Magenta, Color::White),
    fill(Color::Red, Color::White),
];

/// The fills that are left for values that name another colour, each with its shade in xterm.
const SPARE_FILLS: [(Rgb, Style); 6] = [
    (Rgb(205, 205, 0), fill(Color::Yellow, Color::Black)),
    (Rgb(255, 0, 0), fill(Color::LightRed, Color::Black)),
    (Rgb(0, 255, 0), fill(Color::LightGreen, Color::Black)),
    (Rgb(92, 92, 255), fill(Color::LightBlue, Color::Black)),
    (Rgb::WHITE, fill(Color::White, Color::Black)),
    (Rgb::BLACK, fill(Color::Black, Color::White)),
];

const fn fill(background: Color, text: Color) -> Style {
    Style::new().bg(background).fg(text)
}

/// Returns the fill of a swatch. Each value that names a colour outside the palette gets the nearest
/// spare fill that is still free. If none is, it is grey, like a value without a colour.
pub(super) fn ansi_style(swatch: &Swatch, colours: &ValueColours, kind: ThemeKind) -> Style {
    if let Some(index) = PALETTE.iter().position(|known| known == swatch) {
        return PALETTE_FILLS[index];
    }
    let mut free = SPARE_FILLS.to_vec();
    for named in colours.named_swatches().take(SPARE_FILLS.len()) {
        let nearest = (0..free.len()).min_by_key(|index| distance(free[*index].0, named.dark.rgb));
        let (_, style) = free.remove(nearest.unwrap_or(0));
        if named == swatch {
            return style;
        }
    }
    if kind == ThemeKind::Light {
        fill(Color::Gray, Color::Black)
    } else {
        fill(Color::DarkGray, Color::White)
    }
}

/// Returns the squared distance between two colours in sRGB.
fn distance(one: Rgb, other: Rgb) -> u32 {
    let Rgb(red, green, blue) = one;
    let Rgb(other_red, other_green, other_blue) = other;
    let channels = [(red, other_red), (green, other_green), (blue, other_blue)];
    let squares = channels.map(|(one, other)| u32::from(one.abs_diff(other)).pow(2));
    squares.iter().sum()
}
