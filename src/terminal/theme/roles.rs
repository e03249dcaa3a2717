//! The meanings of colours, and their look in each theme.

use ratatui::style::{Color, Modifier, Style};

use crate::base::choices;

use super::colour::{BackgroundKind, ColourByDepth, ColourDepth, Hue, Rgb, value_style};

choices! {
    /// The four themes.
    #[derive(Default)]
    pub enum ThemeKind {
        /// For a dark background.
        #[default]
        Dark "dark",
        /// For a light background.
        Light "light",
        /// Black on bright blocks, readable on any background; nothing is dimmed.
        HighContrast "high-contrast",
        /// No colour: bold, reverse, underline, glyphs and words.
        Mono "mono",
    }
}

impl ThemeKind {
    /// Some terminals name their colours in the variable `COLORFGBG`, as `foreground;background`.
    pub fn detect(variable: impl Fn(&str) -> Option<String>) -> Option<Self> {
        let colours = variable("COLORFGBG")?;
        match colours
            .rsplit(';')
            .next()
            .and_then(|background| background.parse::<u8>().ok())?
        {
            7 | 9..=15 => Some(Self::Light),
            0..=6 | 8 => Some(Self::Dark),
            16.. => None,
        }
    }
}

/// `/// Meaning` above `ColourRole hue, [modifiers, kept without colours], "mark" "mark in ASCII";`. The mark tells a role
/// from its opposite without colour; a space for roles that need none.
macro_rules! roles {
    ($(#[doc = $doc:literal] $role:ident $hue:expr, [$($modifier:ident)*], $mark:literal $ascii:literal;)*) => {
        /// What a piece of the screen means.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum ColourRole { $(#[doc = $doc] $role,)* }

        impl ColourRole {
            #[cfg(test)]
            pub(super) const ALL: [Self; [$($mark),*].len()] = [$(Self::$role),*];

            fn hue_and_modifier(self) -> (Option<Hue>, Modifier) {
                match self { $(Self::$role => ($hue, Modifier::empty() $(.union(Modifier::$modifier))*),)* }
            }

            /// In Unicode and in ASCII.
            pub(super) fn marks(self) -> [&'static str; 2] {
                match self { $(Self::$role => [$mark, $ascii],)* }
            }
        }
    };
}

roles! {
    /// Ordinary text.
    Text None, [], " " " ";
    /// Secondary text.
    Dim None, [DIM], " " " ";
    /// Headings.
    Title None, [BOLD], " " " ";
    /// Frames.
    Border None, [DIM], " " " ";
    /// The selected entry.
    Selected None, [BOLD REVERSED], "▸" ">";
    /// Whatever went wrong: a stale read, a lost write, a fault, a refusal.
    Trouble None, [BOLD], "!" "!";
    /// A grey background: the current tab, a button, a highlighted row.
    Raised None, [], " " " ";
    /// A replica with the latest value.
    Fresh Some(Hue::Green), [], "▮" "=";
    /// A replica that lags behind.
    Stale Some(Hue::Orange), [BOLD], "▯" "~";
    /// A replica that works.
    Up None, [], "○" ".";
    /// A replica that crashed.
    Crashed Some(Hue::Vermilion), [REVERSED], "✖" "X";
    /// A frozen or paused replica, a held message.
    Halted Some(Hue::Sky), [UNDERLINED], "‖" "z";
    /// A network partition.
    Partition Some(Hue::Vermilion), [], "▒" ":";
    /// A message under way.
    Message Some(Hue::Sky), [], "▸" ">";
    /// An answer under way.
    Ack Some(Hue::Green), [DIM], "◂" "<";
    /// A dropped message.
    Lost Some(Hue::Vermilion), [BOLD], "✕" "x";
    /// All replicas agree.
    Converged Some(Hue::Green), [BOLD], "≡" "=";
    /// Replicas disagree.
    Diverged Some(Hue::Vermilion), [BOLD REVERSED], "≠" "%";
    /// Keys, and the mark of the selection.
    Accent Some(Hue::Sky), [BOLD], " " " ";
    /// What to try next.
    Advice Some(Hue::Pink), [ITALIC], "›" ">";
    /// A refusal or an error.
    Error Some(Hue::Vermilion), [BOLD UNDERLINED], "!" "!";
}

/// The colour of a role on a dark and on a light terminal.
struct RoleColour {
    dark: ColourByDepth,
    light: ColourByDepth,
}

const SECONDARY_TEXT: RoleColour = RoleColour {
    dark: by_depth(Rgb(146, 153, 168), 246, Color::Gray),
    light: by_depth(Rgb(96, 103, 118), 241, Color::DarkGray),
};
const WIRES: RoleColour = RoleColour {
    dark: by_depth(Rgb(96, 103, 120), 242, Color::DarkGray),
    light: by_depth(Rgb(140, 146, 158), 245, Color::DarkGray),
};
const ACCENT: RoleColour = RoleColour {
    dark: by_depth(Rgb(110, 205, 235), 81, Color::LightCyan),
    light: by_depth(Rgb(0, 106, 140), 24, Color::Blue),
};
const AMBER: RoleColour = RoleColour {
    dark: by_depth(Rgb(255, 190, 60), 214, Color::LightYellow),
    light: by_depth(Rgb(158, 88, 0), 130, Color::Red),
};
const RAISED: RoleColour = RoleColour {
    dark: by_depth(Rgb(52, 56, 68), 237, Color::DarkGray),
    light: by_depth(Rgb(226, 226, 226), 254, Color::Gray),
};

const fn by_depth(full: Rgb, indexed: u8, sixteen: Color) -> ColourByDepth {
    ColourByDepth {
        full,
        indexed,
        sixteen,
    }
}

/// Bold wins over dim. Terminals and players differ in how they show both together.
pub(crate) fn visible_modifier(modifier: Modifier) -> Modifier {
    if modifier.contains(Modifier::BOLD) {
        modifier - Modifier::DIM
    } else {
        modifier
    }
}

/// A theme at a depth of colour.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Theme {
    pub kind: ThemeKind,
    pub depth: ColourDepth,
}

impl Theme {
    /// With `ColourDepth::None` (from `NO_COLOR` or `--color never`) every theme keeps bold and reverse.
    pub fn new(kind: ThemeKind, depth: ColourDepth) -> Self {
        Self { kind, depth }
    }

    /// The theme the key switches to.
    #[must_use]
    pub fn next(self) -> Self {
        Self {
            kind: self.kind.next(),
            ..self
        }
    }

    /// The look of a role.
    pub fn style(&self, role: ColourRole) -> Style {
        let bold = Style::new().add_modifier(Modifier::BOLD);
        match role {
            ColourRole::Text => Style::new(),
            ColourRole::Title => bold,
            ColourRole::Selected => bold.add_modifier(Modifier::REVERSED),
            ColourRole::Dim => self.muted(&SECONDARY_TEXT),
            ColourRole::Border => self.muted(&WIRES),
            ColourRole::Accent => Style {
                fg: self.role_colour(&ACCENT),
                ..bold
            },
            ColourRole::Trouble => Style {
                fg: self.role_colour(&AMBER),
                ..bold
            },
            ColourRole::Raised if self.has_fills() => Style {
                bg: self.role_colour(&RAISED),
                ..Style::new()
            },
            ColourRole::Raised => Style::new().add_modifier(Modifier::REVERSED),
            _ => self.old_style(role),
        }
    }

    /// Returns true if the theme has enough colours to give each value a background.
    pub(super) fn has_fills(self) -> bool {
        self.kind != ThemeKind::Mono && self.depth >= ColourDepth::Indexed
    }

    fn muted(self, colour: &RoleColour) -> Style {
        if self.kind == ThemeKind::HighContrast {
            Style::new()
        } else if self.has_fills() {
            Style {
                fg: self.role_colour(colour),
                ..Style::new()
            }
        } else {
            Style::new().add_modifier(Modifier::DIM)
        }
    }

    fn role_colour(self, colour: &RoleColour) -> Option<Color> {
        if self.kind == ThemeKind::Light {
            self.colour(colour.light)
        } else {
            self.colour(colour.dark)
        }
    }

    fn old_style(self, role: ColourRole) -> Style {
        let (hue, modifier) = role.hue_and_modifier();
        let modifier = if self.kind == ThemeKind::HighContrast {
            modifier - Modifier::DIM
        } else {
            modifier
        };
        let style = hue.map_or_else(Style::new, |hue| {
            self.apply_colour(hue.colour_on(self.background()), modifier)
        });
        style.add_modifier(modifier)
    }

    /// The colour of a value. [`value_style`] and [`Glyphs::shape`](super::Glyphs::shape) give its shape.
    pub fn value(&self, text: &str) -> Style {
        let colour = value_style(text).colour_on(self.background());
        self.apply_colour(colour, Modifier::empty())
            .add_modifier(Modifier::BOLD)
    }

    /// A cell of two pixels, which are black and white in every theme so that cameras can read them. Without colours it uses
    /// the terminal's foreground and background.
    pub(crate) fn half_block(
        self,
        upper: ColourByDepth,
        lower: ColourByDepth,
    ) -> (&'static str, Style) {
        let (black, white) = (ColourByDepth::BLACK, ColourByDepth::WHITE);
        let (ink, paper) = if self.kind == ThemeKind::Light {
            (black, white)
        } else {
            (white, black)
        };
        let (symbol, is_reversed) = if upper == lower {
            (" ", upper == ink)
        } else {
            ("▀", upper == paper)
        };
        let style = Style {
            fg: self.colour(ink),
            bg: self.colour(paper),
            ..Style::new()
        };
        (
            symbol,
            if is_reversed {
                style.add_modifier(Modifier::REVERSED)
            } else {
                style
            },
        )
    }

    fn background(self) -> BackgroundKind {
        match self.kind {
            ThemeKind::Dark | ThemeKind::Mono => BackgroundKind::Dark,
            ThemeKind::Light => BackgroundKind::Light,
            ThemeKind::HighContrast => BackgroundKind::Block,
        }
    }

    /// `None` where there are no colours.
    fn colour(self, colour: ColourByDepth) -> Option<Color> {
        colour
            .at(self.depth)
            .filter(|_| self.kind != ThemeKind::Mono)
    }

    fn apply_colour(self, ink: ColourByDepth, modifier: Modifier) -> Style {
        let (ink, black) = (self.colour(ink), self.colour(ColourByDepth::BLACK));
        let (fg, bg) = match self.background() {
            BackgroundKind::Dark | BackgroundKind::Light => (ink, None),
            // The terminal reverses the two: black on the bright colour again.
            BackgroundKind::Block if modifier.contains(Modifier::REVERSED) => (ink, black),
            BackgroundKind::Block => (black, ink),
        };
        Style {
            fg,
            bg,
            ..Style::new()
        }
    }
}
