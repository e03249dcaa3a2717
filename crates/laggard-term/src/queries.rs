//! Asks the terminal whether its background is light or dark, and how wide it draws box characters.
//!
//! The program never waits for an answer. It paints its own background until it knows the
//! terminal's. The answers may come in any order, because GNU screen 4.9.0 gives one itself and
//! passes the other query on.

use laggard_support::Platform;

use crate::{
    input::{BACKGROUND_QUERY, InputEvent, InputStream, WIDTH_QUERY},
    output::TerminalOutput,
    theme::{Theme, is_simple_console},
};

/// What the program wants to know from its terminal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Queries {
    /// True if the terminal's background decides the theme.
    pub background: bool,
    /// True if the width of a half block decides the glyphs.
    pub glyph_width: bool,
}

impl Queries {
    /// Asks nothing.
    pub const NONE: Self = Self {
        background: false,
        glyph_width: false,
    };
    /// Asks everything.
    pub const ALL: Self = Self {
        background: true,
        glyph_width: true,
    };

    /// Returns the queries that are safe to send. A simple console would print them, and the console
    /// of Windows would deliver the answers as key presses.
    pub fn of_terminal(platform: Platform, variable: impl Fn(&str) -> Option<String>) -> Self {
        let terminal = variable("TERM").unwrap_or_default();
        if platform == Platform::Windows || terminal.is_empty() || is_simple_console(&terminal) {
            Self::NONE
        } else {
            Self::ALL
        }
    }

    /// Sends the queries. Call it before the first frame, because it erases a row.
    pub(crate) fn ask(self, input: &mut InputStream, output: &mut dyn TerminalOutput) {
        if self.background {
            input.ask(BACKGROUND_QUERY, output);
        }
        if self.glyph_width {
            input.ask(WIDTH_QUERY, output);
        }
    }

    /// Returns the theme to use after an input event. The terminal's answer applies only if the
    /// user has not pressed a key yet.
    pub(crate) fn theme_after(&mut self, event: &InputEvent, theme: Theme) -> Theme {
        match event {
            InputEvent::Background(kind) if self.background => {
                self.background = false;
                return Theme::new(*kind, theme.depth);
            }
            InputEvent::Key(_) | InputEvent::Mouse(_) | InputEvent::Paste(_) => {
                self.background = false;
            }
            _ => {}
        }
        theme
    }
}

#[cfg(test)]
mod tests {
    use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

    use super::*;
    use crate::theme::{ColourDepth, ThemeKind};

    #[test]
    fn an_answer_counts_until_somebody_touches_a_key() {
        let dark = Theme::painted(ThemeKind::Dark, ColourDepth::Indexed);
        let light = InputEvent::Background(ThemeKind::Light);
        let mut queries = Queries::ALL;
        assert_eq!(
            queries.theme_after(&light, dark),
            Theme::new(ThemeKind::Light, dark.depth)
        );
        let mut queries = Queries::ALL;
        let key = InputEvent::Key(KeyEvent::new(KeyCode::Char('t'), KeyModifiers::NONE));
        assert_eq!(queries.theme_after(&key, dark), dark);
        assert_eq!(queries.theme_after(&light, dark), dark);
    }

    #[test]
    fn terminals_that_would_garble_a_query_or_its_answer_are_not_asked() {
        let of = |platform, name: &str| Queries::of_terminal(platform, |_| Some(name.to_owned()));
        for name in ["linux", "dumb", "vt220", ""] {
            assert_eq!(of(Platform::Unix, name), Queries::NONE);
        }
        for name in ["xterm-256color", "tmux", "foot", "vte-256color"] {
            assert_eq!(of(Platform::Unix, name), Queries::ALL);
            assert_eq!(of(Platform::Windows, name), Queries::NONE);
        }
    }
}
