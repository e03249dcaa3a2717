//! `laggard notes`: what a speaker sees of the lesson that is open, on a screen of its own; printed once where there is none.

use std::io::{self, IsTerminal as _};

use crate::{
    classroom::speaker_screen::{self, NotesPage},
    sentences::Refusal,
    system::IS_WEB_PAGE,
    terminal::guard::TerminalGuard,
};

use super::{
    args::AppearanceArgs,
    output::{ConsoleOutput, EXIT_REFUSED},
    screen::resolve_appearance,
    serve::runtime,
    settings::ScreenConfig,
};

pub(super) fn notes(look: &AppearanceArgs, out: &mut ConsoleOutput) -> u8 {
    if IS_WEB_PAGE {
        return out.refuse(&format!("error: {}", Refusal::NeedsNativeProgram("the speaker's notes")));
    }
    if !io::stdout().is_terminal() {
        let Some(page) = NotesPage::current() else {
            out.error("error: no lesson was ever opened here\n`laggard lesson` begins the course");
            return EXIT_REFUSED;
        };
        out.print(&page.text());
        return 0;
    }
    let Some(appearance) = resolve_appearance(ScreenConfig::from_appearance(look), out) else {
        return EXIT_REFUSED;
    };
    let mut guard = match TerminalGuard::enter(appearance.mouse) {
        Ok(guard) => guard,
        Err(error) => {
            out.error(&format!("laggard: {error}"));
            return EXIT_REFUSED;
        }
    };
    let look = (appearance.theme, appearance.glyphs);
    let result = runtime()
        .and_then(|runtime| runtime.block_on(speaker_screen::run(&mut guard, look, appearance.backdrop)));
    drop(guard);
    result.unwrap_or_else(|error| {
        out.error(&format!("laggard: {error}"));
        1
    })
}
