//! Colours and glyphs: the look of each role in each theme, at each colour depth, in each set of glyphs. Text keeps the
//! terminal's own foreground and background, and no role differs from its opposite by hue alone.

mod ascii;
mod colour;
mod glyphs;
mod palette;
mod roles;

mod styles;

pub(crate) use ascii::replace_with_ascii;
pub(crate) use colour::{ColourByDepth, Rgb, ansi_index, compact_value};
pub use colour::{ColourDepth, Hue, ValueShape, ValueStyle, value_style};
pub use glyphs::{ASCII, GlyphChoice, Glyphs, UNICODE};
pub(crate) use palette::ValueColours;
pub(crate) use roles::visible_modifier;
pub use roles::{ColourRole, Theme, ThemeKind};

pub(crate) use styles::Styles;

#[cfg(test)]
pub(crate) mod tests;
