//! `laggard notes`: shows the speaker's notes for the open lesson. Without a terminal, it prints
//! them once.

use std::io::{self, IsTerminal as _};

use laggard_screen::tui::{
    files::unsaved::Ending,
    notes::{self, NotesPage},
};
use laggard_term::guard::TerminalGuard;

use crate::cli::{
    args::AppearanceArgs,
    error::{CliError, CliResult},
    output::print_result,
    screen::{resolve_appearance, run_screen},
};

#[derive(Debug, thiserror::Error)]
#[error("no lesson has been opened here yet\n`laggard lesson` starts the course")]
struct NoLesson;

pub(super) fn notes(args: &AppearanceArgs) -> CliResult {
    if !io::stdout().is_terminal() {
        let page = NotesPage::current().ok_or(NoLesson)?;
        return print_result(&page.text());
    }
    let appearance = resolve_appearance(args)?;
    let guard = TerminalGuard::enter(appearance.mouse).map_err(CliError::terminal)?;

    Ok(run_screen(async move {
        let status = notes::run(
            &mut guard.into(),
            appearance.theme,
            appearance.glyphs,
            appearance.queries,
        )
        .await;
        Ending::after_saving(status, [])
    }))
}
