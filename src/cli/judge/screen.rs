//! `laggard judge HISTORY --screen`: shows the operations while they are judged. It is the screen of the
//! laboratory, over a cluster in which nothing happens.

use std::{num::NonZeroUsize, sync::Arc};

use crate::{
    base::Seed,
    check::linear::{Budget, HistoryVerdict, OverallVerdict},
    cli::{
        args::AppearanceArgs,
        output::{ConsoleOutput, EXIT_REFUSED},
        screen,
        serve::runtime,
        settings::ScreenConfig,
    },
    lab::{ClockState, LaboratoryOptions, LaboratoryRequest, StaleReadAction, spawn},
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
    out: &mut ConsoleOutput,
) -> u8 {
    let Some(appearance) = screen::resolve_appearance(ScreenConfig::from_appearance(look), out) else {
        return EXIT_REFUSED;
    };
    // Sorts the operations before the screen takes the terminal.
    let viewer = HistoryViewer::new(imported, budget);
    let mut guard = match TerminalGuard::enter(appearance.mouse) {
        Ok(guard) => guard,
        Err(error) => {
            let why = match &error {
                EnterError::NoTerminal => "there is no terminal to draw on",
                EnterError::Unsupported(why) => why,
                EnterError::Refused(_) => return out.refuse(&format!("laggard: {error}")),
            };
            return out.refuse(&format!("laggard: {why}; without --screen the verdict is printed"));
        }
    };
    let result = runtime().and_then(|runtime| {
        runtime.block_on(async {
            let start = LaboratoryOptions {
                seed: Seed(0),
                first_stale_read: StaleReadAction::Ignore,
                clock: ClockState::Running,
            };
            let (handle, _task) = spawn(Arc::new(Scenario::with_replicas(1)), start);
            let requests = handle.requests.clone();
            // Requests a new frame for the verdict. After the user has left the screen nobody receives it.
            let verdicts = viewer.judge(threads, move || drop(requests.send(LaboratoryRequest::Frame)))?;
            // Only a counter moves: the number of judged keys.
            let modes = UiOptions { motion: Motion::Reduced, ..UiOptions::default() };
            let ui = Ui::new(appearance.theme, appearance.glyphs).with_options(modes).with_history(viewer);
            Ok((app::run(&mut guard, ui, handle, appearance.backdrop).await?, verdicts))
        })
    });
    drop(guard);
    match result {
        Ok((0, verdicts)) => verdict_exit_code(verdicts.get().map_or_else(
            || {
                out.error("left before every key was judged: the verdict is unknown");
                OverallVerdict::Unknown
            },
            HistoryVerdict::overall,
        )),
        Ok((ended, _)) => ended,
        Err(error) => out.refuse(&format!("laggard: {error}")),
    }
}
