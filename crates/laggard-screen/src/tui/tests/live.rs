//! Tests of the session inside the real event loop. Unlike the tests on a `Driver`, they send the
//! bytes of a terminal and see every frame that the loop decides to draw.

mod first_minute;
mod input;
mod pacing;
mod terminal;

use std::{sync::Arc, time::Duration};

use laggard_session::{AutoPause, SessionOptions, spawn};
use laggard_sim::scenario::Scenario;
use laggard_term::{
    queries::Queries,
    theme::{ColourDepth, Theme, ThemeKind, UNICODE},
};
use laggard_testkit::{built_in, scenario};
use laggard_view::ClockState;

use crate::{
    course::bookmark::BookmarkWriter,
    tui::{
        app::App,
        state::{Motion, Ui},
        tests::emulator::Emulator,
    },
};

const DEFAULT_PRESET: &str = "favorite-color";

/// After this time the parser no longer waits for the rest of any escape sequence.
const SLOW_INPUT: Duration = Duration::from_secs(2);

/// Opens the default preset, as `laggard` without arguments does.
fn open_default(queries: Queries) -> Emulator {
    let scenario = built_in(DEFAULT_PRESET);
    let ui = new_ui().with_preset(DEFAULT_PRESET);
    start(scenario, ui, AutoPause::FirstWriteAndReads, queries)
}

/// Opens the default preset and pauses its clock.
fn open_paused() -> Emulator {
    let mut program = open_default(Queries::NONE);
    program.send(" ");
    program.assert_shows(&["PAUSED"]);
    program
}

/// Opens the text of a preset. Its clock does not wait for a newcomer.
fn open(preset: &str, motion: Motion) -> Emulator {
    let scenario = scenario(preset);
    let mut ui = new_ui();
    ui.options.motion = motion;
    start(scenario, ui, AutoPause::Never, Queries::NONE)
}

fn new_ui() -> Ui {
    Ui::new(Theme::new(ThemeKind::Dark, ColourDepth::Indexed), &UNICODE)
}

/// Starts the session without a journal or a bookmark, so that it touches no file of the user.
fn start(scenario: Scenario, ui: Ui, auto_pause: AutoPause, queries: Queries) -> Emulator {
    let options = SessionOptions {
        seed: scenario.seed,
        auto_pause,
        clock: ClockState::Running,
    };
    Emulator::start(queries, || {
        let (actor, _task) = spawn(Arc::new(scenario), options);
        App::new(ui, actor, None, None, BookmarkWriter::default())
    })
}
