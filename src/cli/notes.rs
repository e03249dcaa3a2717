//! `laggard notes`: what a speaker sees of the lesson that is open, on a screen of its own; printed once where there is none.

use std::io::{self, IsTerminal as _};

use crate::{
    classroom::speaker_screen::{self, NotesPage},
    terminal::guard::TerminalGuard,
};

use super::{
    args::AppearanceArgs,
    output::{CliResult, write_output},
    screen::{resolve_appearance, run_screen},
};

pub(super) fn notes(look: &AppearanceArgs) -> CliResult {
    if !io::stdout().is_terminal() {
        let page = NotesPage::current();
        let page = page
            .ok_or("error: no lesson was ever opened here\n`laggard lesson` begins the course")?;
        return write_output(&page.text(), None);
    }
    let appearance = resolve_appearance(look)?;
    let mut guard =
        TerminalGuard::enter(appearance.mouse).map_err(|error| format!("laggard: {error}"))?;

    Ok(run_screen(async move {
        speaker_screen::run(
            &mut guard,
            appearance.theme,
            appearance.glyphs,
            appearance.backdrop,
        )
        .await
    }))
}
