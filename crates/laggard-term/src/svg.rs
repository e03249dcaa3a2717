//! Converts frames to SVG, in the theme's colours. The same frame always gives the same bytes.
//!
//! The layout does not depend on the viewer's fonts, because each word has the position and the
//! width of its cells, and lines and shapes are paths. Blanks are left out.

mod animated_svg;
mod elements;
mod frame_sequence;
mod visible_elements;

pub use animated_svg::AnimatedSvg;
pub use elements::{SvgHeader, figure_svg, points_on_slide, svg};
pub use frame_sequence::{FrameSequence, ThemedFrame, light_still};
