//! Frames that the reader of a web page steps through. An element that several frames share is
//! written once. The colours are those of the light theme, and a style sheet replaces them on a
//! dark page.

use std::{
    collections::BTreeMap,
    fmt::{Display, Write},
};

use laggard_support::text::escape_xml;
use ratatui::{buffer::Buffer, layout::Size, style::Color};

use super::{
    elements::{
        CELL_HEIGHT, CELL_WIDTH, DefaultColours, MARGIN, ZOrder, svg_body, svg_colour, svg_elements,
    },
    visible_elements::VisibleElements,
};
use crate::theme::ThemeKind;

/// One frame, in the light and in the dark theme.
#[derive(Debug, Clone)]
pub struct ThemedFrame {
    /// The frame in the light theme.
    pub light: Buffer,
    /// The frame in the dark theme.
    pub dark: Buffer,
}

/// A sequence to which frames are added in order.
#[derive(Debug, Default)]
pub struct FrameSequence {
    /// The size that has room for each frame.
    size: Size,
    /// The elements, with frame numbers as their times.
    shown: VisibleElements,
    count: u64,
    /// The dark colour that replaces each light one.
    dark: BTreeMap<String, String>,
}

impl FrameSequence {
    /// Appends `frame` to the sequence.
    pub fn add(&mut self, frame: &ThemedFrame) {
        let area = frame.light.area;
        self.size = Size::new(
            self.size.width.max(area.width),
            self.size.height.max(area.height),
        );
        let light = self.record_colours(frame);
        self.shown
            .update(self.count, svg_elements(&light, ThemeKind::Light));
        self.count += 1;
    }

    /// Returns a single frame that is not part of the sequence, but shares its style sheet.
    pub fn still(&mut self, frame: &ThemedFrame, title: &str) -> String {
        light_still(&self.record_colours(frame), title)
    }

    /// Records the dark colour for each light one. Returns the light frame, adjusted so that each
    /// of its colours maps to exactly one dark colour.
    fn record_colours(&mut self, frame: &ThemedFrame) -> Buffer {
        let mut picture = frame.light.clone();
        for (light, dark) in picture.content.iter_mut().zip(&frame.dark.content) {
            light.fg = self.record_colour(light.fg, dark.fg);
            light.bg = self.record_colour(light.bg, dark.bg);
        }
        picture
    }

    /// Records one pair of colours, and returns the light colour to use.
    ///
    /// White text in the light theme may stay white on one fill of the dark theme and turn black on
    /// another. In the second case the white is changed imperceptibly, so that the style sheet can
    /// tell the two cases apart.
    fn record_colour(&mut self, light: Color, dark: Color) -> Color {
        let (Color::Rgb(red, green, blue), Some(dark)) = (light, svg_colour(dark)) else {
            return light;
        };
        for change in 0..8 {
            let colour = Color::Rgb(red, green, blue ^ change);
            let name = svg_colour(colour).unwrap_or_default();
            if *self.dark.entry(name).or_insert_with(|| dark.clone()) == dark {
                return colour;
            }
        }
        light
    }

    /// Returns all frames as one SVG element. The attribute `data-s="3 17"` says that a group is
    /// visible in frames 3 to 16.
    pub fn render(&mut self, title: &str) -> String {
        self.shown.update(self.count, Vec::new());
        let mut parts = String::new();
        // Backgrounds are drawn before letters, regardless of when each is visible.
        for layer in [ZOrder::Behind, ZOrder::InFront] {
            for ((from, to), groups) in &self.shown.ended {
                let drawn = groups.render_layer(layer, ThemeKind::Light);
                if !drawn.is_empty() {
                    // Writing to a String cannot fail.
                    let _ = write!(parts, "<g data-s=\"{from} {to}\">{}</g>", drawn.trim_end());
                }
            }
        }
        svg_element(self.size, title, parts)
    }

    /// Returns the CSS rules that switch to the dark colours.
    pub fn dark_style_sheet(&self) -> String {
        let light = DefaultColours::of(ThemeKind::Light);
        let dark = DefaultColours::of(ThemeKind::Dark);
        let own = [
            (light.foreground, dark.foreground),
            (light.background, dark.background),
        ];
        let seen = self.dark.iter().map(|(light, dark)| (&**light, &**dark));
        let rule = |(light, dark): (&str, &str)| {
            format!(
                ".cells [fill=\"{light}\"]{{fill:{dark}}}.cells [stroke=\"{light}\"]{{stroke:{dark}}}"
            )
        };
        own.into_iter().chain(seen).map(rule).collect()
    }
}

/// Returns a frame in the light theme as an SVG element for a web page.
pub fn light_still(frame: &Buffer, title: &str) -> String {
    svg_element(
        frame.area.as_size(),
        title,
        svg_body(frame, ThemeKind::Light),
    )
}

fn svg_element(size: Size, title: &str, drawn: impl Display) -> String {
    let width = u32::from(size.width) * CELL_WIDTH;
    let height = u32::from(size.height) * CELL_HEIGHT;
    format!(
        "<svg class=\"cells\" viewBox=\"{MARGIN} {MARGIN} {width} {height}\" role=\"img\" aria-label=\"{}\">\
         <g fill=\"{}\">{drawn}</g></svg>",
        escape_xml(title),
        DefaultColours::of(ThemeKind::Light).foreground,
    )
}
