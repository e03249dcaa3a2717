//! Colours and glyphs. A fill means a value, amber means trouble, and one accent marks keys and the
//! selection. Ordinary text keeps the terminal's own foreground and background.

mod ansi_fills;
mod ascii;
mod colour;
mod glyphs;
mod palette;
mod roles;
mod styles;

pub(crate) use ascii::replace_with_ascii;
pub use colour::ColourDepth;
pub(crate) use colour::{ColourByDepth, Rgb, ansi_index};
pub use glyphs::{ASCII, GlyphChoice, Glyphs, UNICODE};
pub(crate) use palette::ValueColours;
pub(crate) use roles::visible_modifier;
pub use roles::{ColourRole, Theme, ThemeKind};
pub(crate) use styles::Styles;

#[cfg(test)]
mod tests;
