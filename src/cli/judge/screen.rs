//! `laggard judge HISTORY --screen`: shows the operations while they are judged. It is the screen of the
//! laboratory, over a cluster in which nothing happens.

use std::{num::NonZeroUsize, sync::Arc};

use crate::{
    check::linear::{Budget, HistoryVerdict, OverallVerdict},
    cli::{
        args::AppearanceArgs,
        output::{CliResult, print_error},
        screen,
        serve::{PLACEHOLDER_OPTIONS, runtime},
    },
    lab::{LaboratoryRequest, spawn},
    scenario::Scenario,
    terminal::guard::{EnterError, TerminalGuard},
    tui::{
        app,
        history::{HistoryViewer, ImportedHistory},
        ui::{Motion, Ui, UiOptions},
    },
};

use super::judge_report::verdict_exit_code;

/// Opens the screen. Returns the exit status of the verdict, which is unknown if the user leaves early.
pub(super) fn run(
    imported: ImportedHistory,
    budget: Budget,
    threads: NonZeroUsize,
    look: &AppearanceArgs,
) -> CliResult {
    let appearance = screen::resolve_appearance(look)?;
    // Sorts the operations before the screen takes the terminal.
    let viewer = HistoryViewer::new(imported, budget);
    let mut guard = TerminalGuard::enter(appearance.mouse).map_err(|error| {
        let why = match &error {
            EnterError::NoTerminal => "there is no terminal to draw on",
            EnterError::Unsupported(why) => why,
            EnterError::Refused(_) => return format!("laggard: {error}"),
        };
        format!("laggard: {why}; without --screen the verdict is printed")
    })?;
    let result = runtime().and_then(|runtime| {
        runtime.block_on(async {
            let (handle, _task) = spawn(Arc::new(Scenario::with_replicas(1)), PLACEHOLDER_OPTIONS);
            let requests = handle.requests.clone();
            // Requests a new frame for the verdict. After the user has left the screen nobody receives it.
            let verdicts = viewer.judge(threads, move || {
                drop(requests.send(LaboratoryRequest::Frame));
            })?;
            // Only a counter moves: the number of judged keys.
            let modes = UiOptions {
                motion: Motion::Reduced,
                ..UiOptions::default()
            };
            let ui = Ui::new(appearance.theme, appearance.glyphs)
                .with_options(modes)
                .with_history(viewer);
            Ok((
                app::run(&mut guard, ui, handle, appearance.backdrop, None).await?,
                verdicts,
            ))
        })
    });
    drop(guard);
    let (ended, verdicts) = result.map_err(|error| format!("laggard: {error}"))?;
    let verdict = verdicts.get().map(HistoryVerdict::overall);
    if ended != 0 {
        return Ok(ended);
    } else if verdict.is_none() {
        print_error("left before every key was judged: the verdict is unknown");
    }
    Ok(verdict_exit_code(
        verdict.unwrap_or(OverallVerdict::Unknown),
    ))
}
