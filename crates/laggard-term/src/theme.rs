//! Colours and glyphs. A fill means a value, amber means trouble, and one accent marks keys and the
//! selection. Ordinary text keeps the terminal's own colours, if its background is known.
//!
//! In true colour and in 256 colours, every style for text has a contrast of at least 4.5 to 1
//! against its ground. In a bright room, which adds 0.2 to each relative luminance, the roles for
//! text keep 3 to 1 against the background, and wires keep 2 to 1.

mod ansi_fills;
mod ascii;
mod colour;
mod glyphs;
mod palette;
mod roles;
mod styles;
mod terminal_name;

pub use colour::ColourDepth;
pub use colour::{ColourByDepth, Rgb, ansi_index, readable_on};
pub use glyphs::{ASCII, GlyphChoice, Glyphs, UNICODE};
pub use palette::ValueColours;
pub use roles::visible_modifier;
pub use roles::{ColourRole, Theme, ThemeKind};
pub use styles::Styles;
pub(crate) use terminal_name::is_simple_console;

#[cfg(test)]
mod tests;
