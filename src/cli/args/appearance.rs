//! The arguments that every screen has: colours, glyphs and the mouse.

use clap::ValueEnum;
use laggard_screen::tui::state::Toggle;
use laggard_term::theme::{ColourDepth, GlyphChoice, ThemeKind};

/// What a screen looks like.
#[derive(Debug, clap::Args)]
pub(crate) struct AppearanceArgs {
    /// The colours to use [default: auto]
    #[arg(long, value_enum)]
    pub(crate) theme: Option<ThemeArg>,

    /// How many colours the screen can use [default: auto; `NO_COLOR` is honoured]
    #[arg(long, value_enum)]
    pub(crate) color: Option<ColorArg>,

    /// Which glyphs the screen can use [default: auto]
    #[arg(long, value_enum)]
    pub(crate) glyphs: Option<GlyphChoice>,

    /// Whether to use the mouse; with `off`, the terminal handles it [default: on]
    #[arg(long, value_enum, num_args = 0..=1, require_equals = true, default_missing_value = "on", value_name = "WHETHER", hide_possible_values = true)]
    pub(crate) mouse: Option<Toggle>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum ThemeArg {
    /// Match the background of the terminal
    Auto,
    Dark,
    Light,
    HighContrast,
    Mono,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum ColorArg {
    /// As many as the terminal supports
    Auto,
    /// No colour at all
    Never,
    /// The sixteen colours of the terminal
    #[value(name = "16")]
    Sixteen,
    /// The palette of 256 colours
    #[value(name = "256")]
    Indexed,
    /// 24-bit colour
    Truecolor,
}

impl ThemeArg {
    /// Returns the theme, or `None` if the terminal decides.
    pub(crate) fn kind(self) -> Option<ThemeKind> {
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
    pub(crate) fn depth(self) -> Option<ColourDepth> {
        match self {
            Self::Auto => None,
            Self::Never => Some(ColourDepth::None),
            Self::Sixteen => Some(ColourDepth::Sixteen),
            Self::Indexed => Some(ColourDepth::Indexed),
            Self::Truecolor => Some(ColourDepth::True),
        }
    }
}
