//! What a widget needs to colour its text: the theme, the glyphs and the colours of values.

use ratatui::{
    style::{Color, Modifier, Style},
    text::Span,
};

use super::{
    ansi_fills::ansi_style,
    colour::{ColourDepth, Rgb},
    glyphs::Glyphs,
    palette::{Fill, GREY, Swatch, ValueColours},
    roles::{ColourRole, Theme, ThemeKind},
};

/// The styles of one frame.
#[derive(Clone, Copy, Debug)]
pub struct Styles<'a> {
    /// The colours of the roles.
    pub theme: Theme,
    /// The characters for shapes and lines.
    pub glyphs: &'static Glyphs,
    /// The colours of the values.
    pub colours: &'a ValueColours,
}

impl Styles<'_> {
    /// Returns the style of `role`.
    pub fn style(self, role: ColourRole) -> Style {
        self.theme.style(role)
    }

    /// Returns `text` in the style of `role`.
    pub fn span(self, text: impl Into<String>, role: ColourRole) -> Span<'static> {
        Span::styled(text.into(), self.style(role))
    }

    /// Returns true if values have coloured backgrounds. Without colours they do not, so
    /// the newest value is in reverse video and the others are outlined.
    pub fn has_fills(self) -> bool {
        self.theme.has_fills()
    }

    /// Returns true if the upper and the lower half of a cell can have two colours.
    pub fn has_half_blocks(self) -> bool {
        self.has_fills() && !self.glyphs.is_ascii()
    }

    /// Returns true if a block of this value has a background.
    pub fn is_filled(self, value: &str) -> bool {
        self.has_fills() || self.colours.is_newest(value)
    }

    /// Returns the background and the text colour of a value.
    pub fn fill(self, value: &str) -> Style {
        if self.has_fills() {
            self.fill_style(self.colours.swatch_of(value).unwrap_or(&GREY))
        } else if self.colours.is_newest(value) {
            Style::new().add_modifier(Modifier::REVERSED)
        } else {
            Style::new()
        }
    }

    /// Returns the style of a card's footer: bold, on a darker shade of the value's fill.
    pub fn footer(self, value: &str) -> Style {
        if self.has_fills() && self.theme.depth == ColourDepth::True {
            self.fill_of(value).footer_style()
        } else {
            self.fill(value).add_modifier(Modifier::BOLD)
        }
    }

    /// Returns the colour of a value as a foreground, for lines and bars.
    pub fn ink(self, value: &str) -> Style {
        if !self.has_fills() || self.colours.swatch_of(value).is_none() {
            return self.style(ColourRole::Dim);
        }
        Style::new().fg(self.fill(value).bg.unwrap_or(Color::Reset))
    }

    /// Returns `label` on the fill of `value`, two columns wider than the label.
    pub fn chip(self, value: &str, label: impl AsRef<str>) -> Span<'static> {
        let style = self.fill(value).add_modifier(Modifier::BOLD);
        if self.is_filled(value) {
            filled_chip(label.as_ref(), style)
        } else {
            outlined_chip(label.as_ref(), style)
        }
    }

    /// Returns the chip of an outdated answer, which has only a trace of its colour.
    pub fn faded_chip(self, value: &str, label: impl AsRef<str>) -> Span<'static> {
        if !self.has_fills() || self.theme.depth != ColourDepth::True {
            return self.grey_chip(label);
        }
        let background = if self.theme.kind == ThemeKind::Light {
            Rgb::LIGHT_BACKGROUND
        } else {
            Rgb::DARK_BACKGROUND
        };
        let trace = self.fill_of(value).rgb.mixed_with(background, 78);
        let style = self.style(ColourRole::Dim).bg(trace.into());
        filled_chip(label.as_ref(), style)
    }

    /// Returns a chip for an absent value, or for a value of another key.
    pub fn grey_chip(self, label: impl AsRef<str>) -> Span<'static> {
        if self.has_fills() {
            filled_chip(label.as_ref(), self.fill_style(&GREY))
        } else {
            outlined_chip(label.as_ref(), self.style(ColourRole::Dim))
        }
    }

    fn fill_of(self, value: &str) -> Fill {
        self.shade(self.colours.swatch_of(value).unwrap_or(&GREY))
    }

    fn shade(self, swatch: &Swatch) -> Fill {
        if self.theme.kind == ThemeKind::Light {
            swatch.light
        } else {
            swatch.dark
        }
    }

    fn fill_style(self, swatch: &Swatch) -> Style {
        match self.theme.depth {
            ColourDepth::True => self.shade(swatch).true_style(),
            ColourDepth::Indexed => self.shade(swatch).indexed_style(),
            ColourDepth::Sixteen | ColourDepth::None => {
                ansi_style(swatch, self.colours, self.theme.kind)
            }
        }
    }
}

fn filled_chip(label: &str, style: Style) -> Span<'static> {
    Span::styled(format!(" {label} "), style)
}

fn outlined_chip(label: &str, style: Style) -> Span<'static> {
    Span::styled(format!("[{label}]"), style)
}
