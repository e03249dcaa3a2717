//! The arguments that every screen has: colours, glyphs and the mouse.

use clap::ValueEnum;

use crate::{
    terminal::theme::{ColourDepth, GlyphChoice, ThemeKind},
    tui::ui::Toggle,
};

/// What a screen looks like.
#[derive(Debug, clap::Args)]
pub(super) struct AppearanceArgs {
    /// Colours of the screen [default: auto, what the terminal seems to want]
    #[arg(long, value_enum)]
    pub(super) theme: Option<ThemeArg>,

    /// How many colours the screen may use [default: auto, what the terminal says; `NO_COLOR` is honoured]
    #[arg(long, value_enum)]
    pub(super) color: Option<ColorArg>,

    /// Which glyphs the screen may use [default: auto]
    #[arg(long, value_enum)]
    pub(super) glyphs: Option<GlyphChoice>,

    /// Leave the mouse to the terminal
    #[arg(long, conflicts_with = "mouse")]
    pub(super) no_mouse: bool,

    /// Use the mouse, or not [default: on]
    #[arg(long, value_enum, num_args = 0..=1, require_equals = true, default_missing_value = "on", value_name = "WHETHER", hide_possible_values = true)]
    pub(super) mouse: Option<Toggle>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum ThemeArg {
    /// What the terminal seems to want
    Auto,
    Dark,
    Light,
    HighContrast,
    Mono,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum ColorArg {
    /// What the terminal says
    Auto,
    /// No colour at all
    Never,
    /// The sixteen colours of the terminal
    #[value(name = "16")]
    Sixteen,
    /// The table of 256
    #[value(name = "256")]
    Indexed,
    /// 24 bits
    Truecolor,
}

impl ThemeArg {
    /// Returns the theme, or `None` if the terminal decides.
    pub(super) fn kind(self) -> Option<ThemeKind> {
        match self {
            Self::Auto => None,
            Self::Dark => Some(ThemeKind::Dark),
            Self::Light => Some(ThemeKind::Light),
            Self::HighContrast => Some(ThemeKind::HighContrast),
            Self::Mono => Some(ThemeKind::Mono),
        }
    }
}

impl ColorArg {
    /// Returns the colour depth, or `None` if the terminal decides.
    pub(super) fn depth(self) -> Option<ColourDepth> {
        match self {
            Self::Auto => None,
            Self::Never => Some(ColourDepth::None),
            Self::Sixteen => Some(ColourDepth::Sixteen),
            Self::Indexed => Some(ColourDepth::Indexed),
            Self::Truecolor => Some(ColourDepth::True),
        }
    }
}
