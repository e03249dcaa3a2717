//! Colours at each colour depth, and their contrast.

use std::sync::LazyLock;

use laggard_support::Platform;
use ratatui::style::Color;

use super::terminal_name::is_monochrome;

/// How many colours the terminal has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum ColourDepth {
    /// No colours.
    #[default]
    None,
    /// The ANSI colours, which the user can choose.
    Sixteen,
    /// The palette of 256.
    Indexed,
    /// 24 bits.
    True,
}

impl ColourDepth {
    /// Detects the depth from the environment. Windows has true colour unless colours are turned
    /// off. In tmux and GNU screen `COLORTERM` is ignored, because it describes the terminal in which
    /// the multiplexer was started.
    pub fn detect(platform: Platform, variable: impl Fn(&str) -> Option<String>) -> Self {
        let read = |name| variable(name).unwrap_or_default().to_ascii_lowercase();
        let terminal = read("TERM");
        let colours = read("COLORTERM");
        let is_modern = ["kitty", "alacritty", "ghostty", "foot", "wezterm"]
            .iter()
            .any(|name| terminal.contains(name));
        // Under WSL, Windows Terminal identifies itself only by this variable.
        let is_windows_terminal = terminal.is_empty() && !read("WT_SESSION").is_empty();
        let is_tmux = terminal.starts_with("tmux") || !read("TMUX").is_empty();
        let is_screen = terminal.starts_with("screen") || !read("STY").is_empty();
        match &*colours {
            _ if !read("NO_COLOR").is_empty() || is_monochrome(&terminal) => Self::None,
            _ if platform == Platform::Windows => Self::True,
            _ if is_tmux || (is_screen && terminal.contains("256color")) => Self::Indexed,
            _ if is_screen => Self::Sixteen,
            "truecolor" | "24bit" => Self::True,
            _ if terminal.ends_with("-direct") => Self::True,
            _ if terminal.contains("256color") => Self::Indexed,
            _ if is_modern || is_windows_terminal => Self::True,
            _ => Self::Sixteen,
        }
    }
}

/// Returns the number of an ANSI colour, from 0 to 15.
pub fn ansi_index(colour: Color) -> Option<u8> {
    match colour {
        Color::Black => Some(0),
        Color::Red => Some(1),
        Color::Green => Some(2),
        Color::Yellow => Some(3),
        Color::Blue => Some(4),
        Color::Magenta => Some(5),
        Color::Cyan => Some(6),
        Color::Gray => Some(7),
        Color::DarkGray => Some(8),
        Color::LightRed => Some(9),
        Color::LightGreen => Some(10),
        Color::LightYellow => Some(11),
        Color::LightBlue => Some(12),
        Color::LightMagenta => Some(13),
        Color::LightCyan => Some(14),
        Color::White => Some(15),
        Color::Reset | Color::Rgb(..) | Color::Indexed(_) => None,
    }
}

/// Returns the nearest tint of `colour` that can be read on `ground`. If either is one of the 16 ANSI
/// colours or the terminal's own, `colour` stays as it is, because those shades are the user's choice.
pub fn readable_on(colour: Color, ground: Color) -> Color {
    let ground = match ground {
        Color::Rgb(red, green, blue) => Rgb(red, green, blue),
        Color::Indexed(index @ 16..) => Rgb::of_index(index),
        _ => return colour,
    };
    let is_readable = |index: &u8| Rgb::of_index(*index).contrast(ground) >= MIN_CONTRAST;
    match colour {
        Color::Rgb(red, green, blue) => Rgb(red, green, blue).readable_on(ground).into(),
        Color::Indexed(index) if !is_readable(&index) => {
            let mut tints = Rgb::of_index(index).indexed_tints_on(ground);
            let readable = tints.find(is_readable);
            readable.map_or(colour, Color::Indexed)
        }
        _ => colour,
    }
}

/// One colour for every depth.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ColourByDepth {
    pub(super) full: Rgb,
    pub(super) indexed: u8,
    pub(super) sixteen: Color,
}

impl ColourByDepth {
    /// Black at every depth.
    pub const BLACK: Self = Self {
        full: Rgb::BLACK,
        indexed: 16,
        sixteen: Color::Black,
    };
    /// White at every depth.
    pub const WHITE: Self = Self {
        full: Rgb::WHITE,
        indexed: 231,
        sixteen: Color::White,
    };

    pub(super) fn at(self, depth: ColourDepth) -> Option<Color> {
        match depth {
            ColourDepth::None => None,
            ColourDepth::Sixteen => Some(self.sixteen),
            ColourDepth::Indexed => Some(Color::Indexed(self.indexed)),
            ColourDepth::True => {
                let Rgb(red, green, blue) = self.full;
                Some(Color::Rgb(red, green, blue))
            }
        }
    }
}

/// The linear brightness of each sRGB channel value. It is computed once, because every frame needs
/// it.
static LINEAR: LazyLock<[f64; 256]> = LazyLock::new(|| {
    let mut linear = [0.0; 256];
    for (channel, linear) in (0..=u8::MAX).zip(&mut linear) {
        let share = f64::from(channel) / 255.0;
        *linear = if share <= 0.04045 {
            share / 12.92
        } else {
            libm::pow((share + 0.055) / 1.055, 2.4)
        };
    }
    linear
});

/// The least contrast of text against its ground (WCAG 2.2, level AA).
pub(super) const MIN_CONTRAST: f64 = 4.5;

/// Red, green, blue in sRGB.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rgb(pub u8, pub u8, pub u8);

impl From<Rgb> for Color {
    fn from(Rgb(red, green, blue): Rgb) -> Self {
        Self::Rgb(red, green, blue)
    }
}

impl Rgb {
    /// The background colours that the themes are designed for.
    pub(crate) const DARK_BACKGROUND: Self = Self(17, 19, 25);
    pub(crate) const LIGHT_BACKGROUND: Self = Self(251, 250, 247);
    pub(super) const BLACK: Self = Self(0, 0, 0);
    pub(super) const WHITE: Self = Self(255, 255, 255);

    /// Returns the relative luminance, from 0 to 1 (WCAG 2.2).
    fn luminance(self) -> f64 {
        let linear = |channel: u8| LINEAR[usize::from(channel)];
        let Self(red, green, blue) = self;
        0.2126 * linear(red) + 0.7152 * linear(green) + 0.0722 * linear(blue)
    }

    /// Returns the perceived lightness, from 0 to 100 (CIE L*). It is what remains in grey.
    pub(super) fn lightness(self) -> f64 {
        let luminance = self.luminance();
        if luminance > 0.008_856 {
            116.0 * libm::cbrt(luminance) - 16.0
        } else {
            903.3 * luminance
        }
    }

    /// Returns the contrast ratio, from 1 to 21 (WCAG 2.2).
    pub(super) fn contrast(self, other: Self) -> f64 {
        let one = self.luminance();
        let two = other.luminance();
        (one.max(two) + 0.05) / (one.min(two) + 0.05)
    }

    /// Returns a mixture that has `percent` of `other` in it.
    pub(super) fn mixed_with(self, other: Self, percent: u16) -> Self {
        let mix = |own: u8, other: u8| {
            let sum = u16::from(own) * (100 - percent) + u16::from(other) * percent;
            u8::try_from(sum / 100).unwrap_or(u8::MAX)
        };
        let Self(red, green, blue) = self;
        let Self(other_red, other_green, other_blue) = other;
        Self(
            mix(red, other_red),
            mix(green, other_green),
            mix(blue, other_blue),
        )
    }

    /// Returns the mixture with `ground` that keeps `share` of this colour's distance from it in
    /// lightness. A fixed mixture would fade some hues more than others, and so give them one grey.
    pub(super) fn faded_on(self, ground: Self, share: f64) -> Self {
        let base = ground.lightness();
        let distance = |colour: Self| (colour.lightness() - base).abs();
        let wanted = distance(self) * share;
        let mut percent = 0;
        for step in [64, 32, 16, 8, 4, 2, 1] {
            if percent + step <= 100 && distance(self.mixed_with(ground, percent + step)) >= wanted
            {
                percent += step;
            }
        }
        self.mixed_with(ground, percent)
    }

    /// Returns this colour, and then its mixtures with ever more white or black, whichever stands out
    /// more on `ground`.
    pub(super) fn tints_on(self, ground: Self) -> impl Iterator<Item = Self> {
        let pole = if ground.is_dark() {
            Self::WHITE
        } else {
            Self::BLACK
        };
        let percents = (0..=100).step_by(5);
        percents.map(move |percent| self.mixed_with(pole, percent))
    }

    /// Works like [`Self::tints_on`] in the 6×6×6 cube. All channels take each step together,
    /// because a rounded mixture loses its hue: a darker red would be grey.
    fn indexed_tints_on(self, ground: Self) -> impl Iterator<Item = u8> {
        let cube = self.nearest_index() - 16;
        (0..=5).map(move |steps| {
            let [red, green, blue] = [cube / 36, cube / 6 % 6, cube % 6].map(|position| {
                if ground.is_dark() {
                    (position + steps).min(5)
                } else {
                    position.saturating_sub(steps)
                }
            });
            16 + 36 * red + 6 * green + blue
        })
    }

    fn is_dark(self) -> bool {
        self.contrast(Self::WHITE) > self.contrast(Self::BLACK)
    }

    /// Returns the nearest tint of this colour that can be read on `ground`.
    pub(super) fn readable_on(self, ground: Self) -> Self {
        let mut tints = self.tints_on(ground);
        let readable = tints.find(|tint| tint.contrast(ground) >= MIN_CONTRAST);
        readable.unwrap_or(self)
    }

    /// Returns the palette index of the nearest colour in the 6×6×6 cube.
    pub(super) fn nearest_index(self) -> u8 {
        let position = |channel: u8| match channel {
            0..48 => 0,
            48..115 => 1,
            _ => (channel - 35) / 40,
        };
        let Self(red, green, blue) = self;
        16 + 36 * position(red) + 6 * position(green) + position(blue)
    }

    /// Returns the colour of a palette index of 16 or more. These form a 6×6×6 cube, followed by 24
    /// greys.
    pub(crate) fn of_index(index: u8) -> Self {
        let step = |position: u8| if position == 0 { 0 } else { 55 + 40 * position };
        if index >= 232 {
            let grey = 8 + 10 * (index - 232);
            return Self(grey, grey, grey);
        }
        let cube = index.saturating_sub(16);
        Self(step(cube / 36), step(cube / 6 % 6), step(cube % 6))
    }
}
