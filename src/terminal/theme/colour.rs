//! Colours at each colour depth, and the colour and the shape of a value. Both depend on the value's text alone, so the
//! same value looks the same everywhere, unless another value has its shape already. A value that names a colour is drawn in
//! that colour.

use std::{borrow::Cow, sync::LazyLock};

use crate::base::choices;
use ratatui::style::Color;

use serde_json::{Map, Value};

/// How many colours the terminal has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum ColourDepth {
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
    /// From the environment: `NO_COLOR` (if not empty) over `COLORTERM` over `TERM`.
    pub fn detect(variable: impl Fn(&str) -> Option<String>) -> Self {
        let read = |name| variable(name).unwrap_or_default().to_ascii_lowercase();
        let (terminal, colours) = (read("TERM"), read("COLORTERM"));
        let is_modern = ["kitty", "alacritty", "ghostty", "foot", "wezterm"]
            .iter()
            .any(|it| terminal.contains(it));
        // Windows Terminal sets nothing else.
        let is_windows_terminal = terminal.is_empty() && !read("WT_SESSION").is_empty();
        match &*colours {
            _ if !read("NO_COLOR").is_empty() || terminal == "dumb" => Self::None,
            "truecolor" | "24bit" => Self::True,
            _ if terminal.ends_with("-direct") => Self::True,
            _ if terminal.contains("256color") => Self::Indexed,
            _ if is_modern || is_windows_terminal => Self::True,
            _ => Self::Sixteen,
        }
    }
}

/// The number of an ANSI colour, from 0 to 15.
pub(crate) fn ansi_index(colour: Color) -> Option<u8> {
    use Color::{
        Black, Blue, Cyan, DarkGray, Gray, Green, LightBlue, LightCyan, LightGreen, LightMagenta,
        LightRed, LightYellow, Magenta, Red, White, Yellow,
    };
    const DARK: [Color; 8] = [Black, Red, Green, Yellow, Blue, Magenta, Cyan, Gray];
    const BRIGHT: [Color; 8] = [
        DarkGray,
        LightRed,
        LightGreen,
        LightYellow,
        LightBlue,
        LightMagenta,
        LightCyan,
        White,
    ];
    (0..)
        .zip(DARK.into_iter().chain(BRIGHT))
        .find(|(_, own)| *own == colour)
        .map(|(number, _)| number)
}

/// The background of coloured text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum BackgroundKind {
    /// The terminal's dark background.
    Dark,
    /// The terminal's light background.
    Light,
    /// Black letters on the colour itself.
    Block,
}

/// One colour for every depth.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ColourByDepth {
    pub(super) full: Rgb,
    pub(super) indexed: u8,
    pub(super) sixteen: Color,
}

impl ColourByDepth {
    pub(crate) const BLACK: Self = Self {
        full: Rgb::BLACK,
        indexed: 16,
        sixteen: Color::Black,
    };
    pub(crate) const WHITE: Self = Self {
        full: Rgb::WHITE,
        indexed: 231,
        sixteen: Color::White,
    };

    pub(super) fn at(self, depth: ColourDepth) -> Option<Color> {
        match depth {
            ColourDepth::None => None,
            ColourDepth::Sixteen => Some(self.sixteen),
            ColourDepth::Indexed => Some(Color::Indexed(self.indexed)),
            ColourDepth::True => Some(Color::Rgb(self.full.0, self.full.1, self.full.2)),
        }
    }
}

/// The linear brightness of each sRGB channel value. Computed once, because every value of every picture needs it.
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

/// Red, green, blue in sRGB.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rgb(pub(crate) u8, pub(crate) u8, pub(crate) u8);

impl From<Rgb> for Color {
    fn from(Rgb(red, green, blue): Rgb) -> Self {
        Self::Rgb(red, green, blue)
    }
}

impl Rgb {
    /// The backgrounds for which the themes are made. The screen keeps the terminal's own.
    pub(crate) const DARK_BACKGROUND: Self = Self(17, 19, 25);
    pub(crate) const LIGHT_BACKGROUND: Self = Self(251, 250, 247);
    pub(super) const BLACK: Self = Self(0, 0, 0);
    pub(super) const WHITE: Self = Self(255, 255, 255);

    /// Relative luminance from 0 to 1 (WCAG 2.2).
    fn luminance(self) -> f64 {
        let linear = |channel: u8| LINEAR[usize::from(channel)];
        0.2126 * linear(self.0) + 0.7152 * linear(self.1) + 0.0722 * linear(self.2)
    }

    /// Contrast ratio from 1 to 21 (WCAG 2.2).
    pub(super) fn contrast(self, other: Self) -> f64 {
        let (one, two) = (self.luminance(), other.luminance());
        (one.max(two) + 0.05) / (one.min(two) + 0.05)
    }

    /// Returns a mixture that has `percent` of `other` in it.
    pub(super) fn mixed_with(self, other: Self, percent: u16) -> Self {
        let mix = |own: u8, other: u8| {
            let sum = u16::from(own) * (100 - percent) + u16::from(other) * percent;
            u8::try_from(sum / 100).unwrap_or(u8::MAX)
        };
        Self(
            mix(self.0, other.0),
            mix(self.1, other.1),
            mix(self.2, other.2),
        )
    }

    /// The nearest shade of the same colour that is readable on a background.
    pub(super) fn readable(self, background: BackgroundKind) -> Self {
        let toward = if background == BackgroundKind::Light {
            Self::BLACK
        } else {
            Self::WHITE
        };
        let mut shades = (0..=20).map(|twentieths| self.blend(toward, twentieths));
        shades
            .find(|shade| shade.is_readable_on(background))
            .unwrap_or(toward)
    }

    /// The nearest readable colour of the 256 palette, without the first sixteen, which the user can change.
    pub(super) fn nearest_indexed(self, background: BackgroundKind) -> u8 {
        let all = (16..=255).filter(|index| Self::of_index(*index).is_readable_on(background));
        all.min_by_key(|index| self.distance(Self::of_index(*index)))
            .unwrap_or(16)
    }

    /// Backgrounds are seldom pure black or white, so this asks for a little more contrast than WCAG does.
    fn is_readable_on(self, background: BackgroundKind) -> bool {
        match background {
            BackgroundKind::Dark => self.contrast(Self(30, 30, 30)) >= 4.5,
            BackgroundKind::Light => self.contrast(Self(250, 250, 250)) >= 4.5,
            BackgroundKind::Block => self.contrast(Self::BLACK) >= 7.0,
        }
    }

    fn blend(self, other: Self, twentieths: u16) -> Self {
        let mix = |one: u8, two: u8| {
            let sum = u16::from(one) * (20 - twentieths) + u16::from(two) * twentieths;
            u8::try_from(sum / 20).unwrap_or(u8::MAX)
        };
        Self(
            mix(self.0, other.0),
            mix(self.1, other.1),
            mix(self.2, other.2),
        )
    }

    /// The colour of a palette index from 16 on: a cube with six steps a side, then 24 greys.
    pub(crate) fn of_index(index: u8) -> Self {
        let step = |position: u8| if position == 0 { 0 } else { 55 + 40 * position };
        if index >= 232 {
            let grey = 8 + 10 * (index - 232);
            return Self(grey, grey, grey);
        }
        let cube = index.saturating_sub(16);
        Self(step(cube / 36), step(cube / 6 % 6), step(cube % 6))
    }

    fn distance(self, other: Self) -> u32 {
        let square = |one: u8, two: u8| u32::from(one.abs_diff(two)).pow(2);
        square(self.0, other.0) + square(self.1, other.1) + square(self.2, other.2)
    }
}

choices! {
    /// The shape shown with a value: [`Glyphs::shape`](super::Glyphs::shape) draws it.
    pub enum ValueShape {
        /// ▲
        Up,
        /// ●
        Disc,
        /// ■
        Square,
        /// ◆
        Diamond,
        /// ▼
        Down,
        /// ★
        Star,
        /// △, and the next five, are only for a value whose own shape another value has.
        HollowUp,
        /// ◇
        HollowDiamond,
        /// ☆
        HollowStar,
        /// ▽
        HollowDown,
        /// □
        HollowSquare,
        /// ◐
        HalfDisc,
    }
}

impl ValueShape {
    /// The number of shapes that a value can have by itself.
    const SOLID: usize = 6;
}

/// The hues of Okabe and Ito, which people with every common kind of colour blindness can tell apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Hue {
    /// E69F00.
    Orange,
    /// 56B4E9.
    Sky,
    /// 009E73.
    Green,
    /// CC79A7.
    Pink,
    /// D55E00.
    Vermilion,
}

impl Hue {
    pub const ALL: [Self; 5] = [
        Self::Orange,
        Self::Sky,
        Self::Green,
        Self::Pink,
        Self::Vermilion,
    ];

    /// Chosen by hand for every background and depth.
    pub(super) fn colour_on(self, background: BackgroundKind) -> ColourByDepth {
        let by_hand = |full, indexed, sixteen| ColourByDepth {
            full,
            indexed,
            sixteen,
        };
        match (background, self) {
            (BackgroundKind::Dark, Self::Orange) => {
                by_hand(Rgb(0xE6, 0x9F, 0x00), 178, Color::LightYellow)
            }
            (BackgroundKind::Dark, Self::Sky) => {
                by_hand(Rgb(0x56, 0xB4, 0xE9), 74, Color::LightCyan)
            }
            (BackgroundKind::Dark, Self::Green) => {
                by_hand(Rgb(0x00, 0x9E, 0x73), 35, Color::LightGreen)
            }
            (BackgroundKind::Dark, Self::Pink) => {
                by_hand(Rgb(0xCC, 0x79, 0xA7), 175, Color::LightMagenta)
            }
            (BackgroundKind::Dark, Self::Vermilion) => {
                by_hand(Rgb(0xD5, 0x5E, 0x00), 166, Color::LightRed)
            }
            (BackgroundKind::Light, Self::Orange) => {
                by_hand(Rgb(0x8A, 0x5A, 0x00), 94, Color::Yellow)
            }
            (BackgroundKind::Light, Self::Sky) => by_hand(Rgb(0x00, 0x5A, 0x8C), 24, Color::Blue),
            (BackgroundKind::Light, Self::Green) => {
                by_hand(Rgb(0x00, 0x70, 0x4F), 29, Color::Green)
            }
            (BackgroundKind::Light, Self::Pink) => {
                by_hand(Rgb(0x99, 0x4F, 0x7B), 96, Color::Magenta)
            }
            (BackgroundKind::Light, Self::Vermilion) => {
                by_hand(Rgb(0xA8, 0x43, 0x00), 130, Color::Red)
            }
            (BackgroundKind::Block, Self::Orange) => {
                by_hand(Rgb(0xFF, 0xB0, 0x00), 214, Color::LightYellow)
            }
            (BackgroundKind::Block, Self::Sky) => {
                by_hand(Rgb(0x87, 0xD7, 0xFF), 117, Color::LightCyan)
            }
            (BackgroundKind::Block, Self::Green) => {
                by_hand(Rgb(0x00, 0xD7, 0x87), 42, Color::LightGreen)
            }
            (BackgroundKind::Block, Self::Pink) => {
                by_hand(Rgb(0xFF, 0xAF, 0xD7), 218, Color::LightMagenta)
            }
            (BackgroundKind::Block, Self::Vermilion) => {
                by_hand(Rgb(0xFF, 0x87, 0x5F), 209, Color::LightRed)
            }
        }
    }
}

/// The shape and the colour of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ValueStyle {
    pub shape: ValueShape,
    pub(super) colour: ValueColour,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ValueColour {
    Hashed(Hue),
    Named(&'static NamedColour),
}

impl ValueStyle {
    pub(super) fn colour_on(self, background: BackgroundKind) -> ColourByDepth {
        match self.colour {
            ValueColour::Hashed(hue) => hue.colour_on(background),
            ValueColour::Named(named) => named.colour_on(background),
        }
    }
}

/// A value's text where there is little room: a JSON object shrinks to its values, `{"favorite_color":"green"}` to `green`.
pub(crate) fn compact_value(text: &str) -> Cow<'_, str> {
    let object = text
        .starts_with("{\"")
        .then(|| serde_json::from_str::<Map<String, Value>>(text).ok())
        .flatten();
    let Some(object) = object else {
        return text.into();
    };
    let word = |value: Value| match value {
        Value::String(text) if !text.contains(char::is_control) => text,
        other => other.to_string(),
    };
    object
        .into_iter()
        .map(|(_, value)| word(value))
        .collect::<Vec<_>>()
        .join(", ")
        .into()
}

/// From the table of named colours, else from a hash that never changes.
pub fn value_style(text: &str) -> ValueStyle {
    let text = &*compact_value(text);
    let word = text.trim();
    if let Some(named) = NAMED_COLOURS
        .iter()
        .find(|named| named.name.eq_ignore_ascii_case(word))
    {
        return ValueStyle {
            shape: named.shape,
            colour: ValueColour::Named(named),
        };
    }
    let hash = hash(text);
    let pick = |count: usize, hash: u64| usize::try_from(hash % count as u64).unwrap_or(0);
    ValueStyle {
        shape: ValueShape::ALL[pick(ValueShape::SOLID, hash)],
        colour: ValueColour::Hashed(Hue::ALL[pick(Hue::ALL.len(), hash / 6)]),
    }
}

/// FNV-1a with 64 bits, its high half folded in. The result is the same on every platform and in every version.
fn hash(text: &str) -> u64 {
    let hash = text.bytes().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3)
    });
    hash ^ (hash >> 32)
}

/// A colour with its CSS name. "blue" is drawn in a shade of blue that is readable on its background.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct NamedColour {
    pub(super) name: &'static str,
    pub(super) rgb: Rgb,
    /// The ANSI colour on a dark background or as a block, and the one on a light background.
    sixteen: (Color, Color),
    pub(super) shape: ValueShape,
}

impl NamedColour {
    pub(super) fn colour_on(&self, background: BackgroundKind) -> ColourByDepth {
        let full = self.rgb.readable(background);
        let sixteen = if background == BackgroundKind::Light {
            self.sixteen.1
        } else {
            self.sixteen.0
        };
        ColourByDepth {
            full,
            indexed: full.nearest_indexed(background),
            sixteen,
        }
    }
}

/// Neighbours in hue have different shapes.
pub(super) static NAMED_COLOURS: &[NamedColour] = &[
    named(
        "blue",
        0x00_00FF,
        Color::LightBlue,
        Color::Blue,
        ValueShape::Disc,
    ),
    named(
        "green",
        0x00_8000,
        Color::LightGreen,
        Color::Green,
        ValueShape::Up,
    ),
    named(
        "red",
        0xFF_0000,
        Color::LightRed,
        Color::Red,
        ValueShape::Square,
    ),
    named(
        "yellow",
        0xFF_FF00,
        Color::LightYellow,
        Color::Yellow,
        ValueShape::Star,
    ),
    named(
        "teal",
        0x00_8080,
        Color::Cyan,
        Color::Cyan,
        ValueShape::Diamond,
    ),
    named(
        "purple",
        0x80_0080,
        Color::LightMagenta,
        Color::Magenta,
        ValueShape::Down,
    ),
    named(
        "orange",
        0xFF_A500,
        Color::Yellow,
        Color::Yellow,
        ValueShape::Up,
    ),
    named(
        "pink",
        0xFF_C0CB,
        Color::LightMagenta,
        Color::Magenta,
        ValueShape::Disc,
    ),
    named(
        "black",
        0x00_0000,
        Color::Gray,
        Color::Black,
        ValueShape::Square,
    ),
    named(
        "white",
        0xFF_FFFF,
        Color::White,
        Color::DarkGray,
        ValueShape::Diamond,
    ),
    named(
        "gray",
        0x80_8080,
        Color::Gray,
        Color::DarkGray,
        ValueShape::Down,
    ),
    named(
        "grey",
        0x80_8080,
        Color::Gray,
        Color::DarkGray,
        ValueShape::Down,
    ),
    named("brown", 0xA5_2A2A, Color::Red, Color::Red, ValueShape::Star),
    named(
        "cyan",
        0x00_FFFF,
        Color::LightCyan,
        Color::Cyan,
        ValueShape::Square,
    ),
    named(
        "aqua",
        0x00_FFFF,
        Color::LightCyan,
        Color::Cyan,
        ValueShape::Square,
    ),
    named(
        "magenta",
        0xFF_00FF,
        Color::LightMagenta,
        Color::Magenta,
        ValueShape::Star,
    ),
    named(
        "fuchsia",
        0xFF_00FF,
        Color::LightMagenta,
        Color::Magenta,
        ValueShape::Star,
    ),
    named(
        "lime",
        0x00_FF00,
        Color::LightGreen,
        Color::Green,
        ValueShape::Square,
    ),
    named(
        "maroon",
        0x80_0000,
        Color::Red,
        Color::Red,
        ValueShape::Diamond,
    ),
    named("navy", 0x00_0080, Color::Blue, Color::Blue, ValueShape::Up),
    named(
        "olive",
        0x80_8000,
        Color::Yellow,
        Color::Yellow,
        ValueShape::Disc,
    ),
    named(
        "silver",
        0xC0_C0C0,
        Color::Gray,
        Color::DarkGray,
        ValueShape::Up,
    ),
    named(
        "gold",
        0xFF_D700,
        Color::LightYellow,
        Color::Yellow,
        ValueShape::Diamond,
    ),
    named(
        "violet",
        0xEE_82EE,
        Color::LightMagenta,
        Color::Magenta,
        ValueShape::Up,
    ),
    named(
        "indigo",
        0x4B_0082,
        Color::LightBlue,
        Color::Blue,
        ValueShape::Star,
    ),
    named(
        "turquoise",
        0x40_E0D0,
        Color::LightCyan,
        Color::Cyan,
        ValueShape::Down,
    ),
    named(
        "coral",
        0xFF_7F50,
        Color::LightRed,
        Color::Red,
        ValueShape::Down,
    ),
    named(
        "salmon",
        0xFA_8072,
        Color::LightRed,
        Color::Red,
        ValueShape::Disc,
    ),
    named(
        "crimson",
        0xDC_143C,
        Color::LightRed,
        Color::Red,
        ValueShape::Up,
    ),
    named(
        "lavender",
        0xE6_E6FA,
        Color::White,
        Color::Blue,
        ValueShape::Square,
    ),
    named(
        "beige",
        0xF5_F5DC,
        Color::White,
        Color::Yellow,
        ValueShape::Down,
    ),
    named(
        "tan",
        0xD2_B48C,
        Color::Yellow,
        Color::Yellow,
        ValueShape::Square,
    ),
];

const fn named(
    name: &'static str,
    rgb: u32,
    dark: Color,
    light: Color,
    shape: ValueShape,
) -> NamedColour {
    let [_, red, green, blue] = rgb.to_be_bytes();
    NamedColour {
        name,
        rgb: Rgb(red, green, blue),
        sixteen: (dark, light),
        shape,
    }
}
