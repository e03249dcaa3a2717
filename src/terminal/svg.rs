//! A picture of the screen as SVG: cells on a grid, in the theme's colours, readable without a terminal. The same
//! buffer gives the same bytes.
//!
//! The picture does not depend on a viewer's fonts: each word has the position and the width of its cells, and lines and
//! shapes are paths. Blanks are left out.

mod animated_svg;
mod elements;
mod frame_sequence;
mod visible_elements;

pub use animated_svg::AnimatedSvg;
pub use elements::svg;
pub use frame_sequence::{FrameSequence, ThemedFrame};
