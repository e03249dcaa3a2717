//! Pictures that the reader of a page steps through. An element that several of them share is written once. The colours are
//! those of a light terminal; the style sheet of a dark page replaces them.

use std::{
    collections::BTreeMap,
    fmt::{Display, Write},
};

use laggard_lab::text::escape_xml;
use ratatui::{buffer::Buffer, style::Color};

use super::{
    elements::{CELL, DefaultColours, MARGIN, ZOrder, svg_body, svg_colour, svg_elements},
    visible_elements::VisibleElements,
};
use crate::terminal::theme::ThemeKind;

/// One picture, on a light and on a dark terminal.
#[derive(Debug, Clone)]
pub struct ThemedFrame {
    pub light: Buffer,
    pub dark: Buffer,
}

#[derive(Debug, Default)]
pub struct FrameSequence {
    size: (u16, u16),
    /// Times are numbers of pictures.
    shown: VisibleElements,
    count: u64,
    /// From each colour of the light terminal to the one of the dark terminal.
    dark: BTreeMap<String, String>,
}

impl FrameSequence {
    pub fn add(&mut self, frame: &ThemedFrame) {
        self.size = (frame.light.area.width, frame.light.area.height);
        let light = self.record_colours(frame);
        self.shown
            .update(self.count, svg_elements(&light, ThemeKind::Light));
        self.count += 1;
    }

    /// A picture outside the sequence, in the same colours.
    pub fn still(&mut self, frame: &ThemedFrame, title: &str) -> String {
        let light = self.record_colours(frame);
        let size = (frame.light.area.width, frame.light.area.height);
        svg_element(size, title, svg_body(&light, ThemeKind::Light))
    }

    /// Notes the dark colour of each light one. Returns the light picture in colours that name one dark colour each.
    fn record_colours(&mut self, frame: &ThemedFrame) -> Buffer {
        let mut picture = frame.light.clone();
        for (light, dark) in picture.content.iter_mut().zip(&frame.dark.content) {
            light.fg = self.record_colour(light.fg, dark.fg);
            light.bg = self.record_colour(light.bg, dark.bg);
        }
        picture
    }

    /// White text may stay white on one dark fill and turn black on another. Then the second white
    /// changes invisibly, so that the style sheet can tell the two apart.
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

    /// All pictures in one drawing. The attribute `data-s="3 17"` says that a part is visible from picture 3 to 16.
    pub fn render(&mut self, title: &str) -> String {
        self.shown.update(self.count, Vec::new());
        let mut parts = String::new();
        // Backgrounds come before letters, however long they are visible.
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

    /// The colours of a dark page.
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

fn svg_element((width, height): (u16, u16), title: &str, drawn: impl Display) -> String {
    let width = u32::from(width) * CELL.0;
    let height = u32::from(height) * CELL.1;
    format!(
        "<svg class=\"cells\" viewBox=\"{MARGIN} {MARGIN} {width} {height}\" role=\"img\" aria-label=\"{}\">\
         <g fill=\"{}\">{drawn}</g></svg>",
        escape_xml(title),
        DefaultColours::of(ThemeKind::Light).foreground,
    )
}
