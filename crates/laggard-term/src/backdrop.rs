//! Asks the terminal whether its background is light or dark, unless the user has chosen a theme.
//!
//! The query is sent after the first frame, by `InputStream::ask_background`, and the program
//! does not wait for the answer. An answer changes the theme if it arrives before the first key
//! press. Without an answer, the theme stays dark.

use crate::{
    input::{InputEvent, InputStream},
    output::TerminalOutput,
    theme::Theme,
};

/// The state of the query for the terminal's background colour.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BackgroundQuery {
    /// The theme is settled, so any answer is ignored.
    Known,
    /// The terminal has not been asked yet.
    Unasked,
    /// The answer may still come.
    Asked,
}

impl BackgroundQuery {
    /// Returns the initial state. Simple consoles are not asked, because they would print the
    /// query.
    pub fn of_terminal(variable: impl Fn(&str) -> Option<String>) -> Self {
        let terminal = variable("TERM").unwrap_or_default();
        let bare =
            ["", "dumb", "linux", "cons25"].contains(&&*terminal) || terminal.starts_with("vt");
        if bare { Self::Known } else { Self::Unasked }
    }

    /// Sends the query unless that has been done. Call it after drawing a frame.
    pub fn ask(&mut self, input: &mut InputStream, output: &mut dyn TerminalOutput) {
        if *self == Self::Unasked {
            *self = Self::Asked;
            input.ask_background(output);
        }
    }

    /// Returns the theme to use after an input event. The terminal's answer applies only if the
    /// user has not pressed a key yet.
    pub(crate) fn theme_after(&mut self, event: &InputEvent, theme: Theme) -> Theme {
        match event {
            InputEvent::Background(kind) if *self == Self::Asked => {
                *self = Self::Known;
                return Theme::new(*kind, theme.depth);
            }
            InputEvent::Key(_) | InputEvent::Mouse(_) | InputEvent::Paste(_) => *self = Self::Known,
            _ => {}
        }
        theme
    }
}

#[cfg(test)]
mod tests {
    use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

    use crate::{
        backdrop::*,
        theme::{ColourDepth, ThemeKind},
    };

    #[test]
    fn an_answer_counts_until_somebody_touches_a_key() {
        let dark = Theme::new(ThemeKind::Dark, ColourDepth::Indexed);
        let light = InputEvent::Background(ThemeKind::Light);
        let mut backdrop = BackgroundQuery::Asked;
        assert_eq!(backdrop.theme_after(&light, dark).kind, ThemeKind::Light);
        let mut backdrop = BackgroundQuery::Asked;
        let key = InputEvent::Key(KeyEvent::new(KeyCode::Char('t'), KeyModifiers::NONE));
        assert_eq!(backdrop.theme_after(&key, dark), dark);
        assert_eq!(backdrop.theme_after(&light, dark), dark);
    }

    #[test]
    fn terminals_that_would_print_the_question_are_not_asked() {
        let of = |name: &'static str| BackgroundQuery::of_terminal(move |_| Some(name.to_owned()));
        assert_eq!(
            [of("linux"), of("dumb"), of("vt220"), of("")],
            [BackgroundQuery::Known; 4]
        );
        assert_eq!(
            [of("xterm-256color"), of("tmux"), of("foot")],
            [BackgroundQuery::Unasked; 3]
        );
    }
}
