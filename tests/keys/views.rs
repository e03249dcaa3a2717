//! What the screen shows, and what the program does.

use super::{
    KeymapLayer::{Main, Operations},
    Opens, Scene, close, hides,
    laboratory::TWO_KEYS,
    lead, redraws, shows,
};

scenes!(
    keys_that_turn_the_view = Scene {
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            lead(" w2r", &["ann read color=blue at lima", "STALE"]),
            shows(Main, "explain", "e", &["why? lima"]),
            hides(Main, "close", "Esc", &["why? lima"]),
            shows(Main, "inspect", "Enter", &["inspector lima"]),
            close("⎋", &["inspector lima"]),
            shows(Main, "verdicts", ":verdicts", &["Verdicts,"]),
            close("⎋", &["Verdicts,"]),
            shows(Main, "next-view", "Tab", &["space-time, 10s across"]),
            hides(Main, "previous-view", ":previous-view", &["space-time,"]),
            shows(Main, "matrix", ":matrix", &["version vectors of color"]),
            hides(Main, "matrix", ":matrix", &["version vectors of"]),
            shows(Main, "join", ":join", &["Nobody can join yet"]),
            hides(Main, "join", ":join", &["Nobody can join yet"]),
            shows(Main, "names", ":names", &["names are hidden"]),
            shows(Main, "settings", "K", &["Copies (N)"]),
            close("⎋", &["Copies (N)"]),
            shows(Main, "fog", ":fog", &["only what lima can know"]),
            shows(Main, "fog", ":fog", &["only what ann can know"]),
            hides(Main, "fog", ":fog", &["fog of war"]),
            shows(Main, "compare", "V", &["Side by side, on one clock"]),
            close("⎋", &["Side by side, on one clock"]),
            shows(Main, "layout", ":layout", &["clockwise in ring order"]),
            hides(Main, "layout", ":layout", &["clockwise in ring order"]),
            shows(Main, "next-theme", ":next-theme", &["theme: light"]),
            shows(Main, "filter", "/", &["filter:"]),
            close("⎋", &["filter:"]),
            close("⎋", &["operations:"]),
        ],
    },
    keys_of_the_program = Scene {
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            lead(" ", &["paused"]),
            shows(Main, "help", "?", &["Eventual consistency:"]),
            close("⎋", &["Eventual consistency:"]),
            shows(Main, "palette", ":", &["Everything, by name"]),
            close("⎋", &["Everything, by name"]),
            shows(Main, "open-preset", "Ctrl-O", &["Presets: Enter opens"]),
            close("⎋", &["Presets: Enter opens"]),
            shows(Main, "save", ":save", &["saved laggard-", ".yaml"]),
            shows(
                Main,
                "screenshot",
                ":screenshot",
                &["saved laggard-", ".svg"]
            ),
            shows(Main, "record", ":record", &["recording laggard-"]),
            // What it does after a kill: see the tests of sessions.
            shows(Main, "resume", ":resume", &["nothing to resume"]),
            redraws(Main),
        ],
    },
    keys_of_the_table_of_operations = Scene {
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            lead(" wwwwwwwwwwwwwwwwwwwwwwww", &["w25"]),
            lead("⇥⇥⇥", &["►", " w25 "]),
            shows(Operations, "to-first", "Home", &["►", " w2 "]),
            shows(Operations, "to-last", "End", &["►", " w25 "]),
            hides(Operations, "page-up", "PageUp", &["►", " w25 "]),
            shows(Operations, "page-down", "PageDown", &["►", " w25 "]),
        ],
    },
);
