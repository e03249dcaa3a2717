//! A history from elsewhere.

use super::{
    KeymapLayer::{History, Prompt},
    Opens, Scene, close, copies, hides, redraws, shows,
};

pub(super) const STALE: &str = include_str!(concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/assets/histories/stale-read.edn"
));

scenes!(
    keys_of_a_history = Scene {
        opens: Opens::History(STALE),
        rows: &[
            shows(History, "previous-evidence", "N", &["▸", " 5-7 "]),
            shows(History, "next-evidence", "n", &["▸", " 8-9 "]),
            shows(History, "to-first", "Home", &["▸", " 3-4 "]),
            shows(History, "down", "Down", &["▸", " 5-7 "]),
            shows(History, "down", "Down", &["▸", " 8-9 "]),
            shows(History, "to-last", "End", &["▸", " 10-11 "]),
            shows(History, "up", "Up", &["▸", " 8-9 "]),
            shows(History, "up", "Up", &["▸", " 5-7 "]),
            shows(History, "page-down", "PageDown", &["▸", " 10-11 "]),
            shows(History, "page-up", "PageUp", &["▸", " 3-4 "]),
            shows(History, "next-anomaly", "]", &["▸", " 8-9 "]),
            shows(
                History,
                "previous-anomaly",
                "[",
                &["that is the only violation"]
            ),
            shows(History, "inspect", "Enter", &["Concurrent with nothing"]),
            hides(History, "close", "Esc", &["Concurrent with nothing"]),
            shows(History, "verdicts", "E", &["the only key: 4 operations"]),
            close("⎋", &["the only key: 4 operations"]),
            shows(History, "next-theme", "t", &["theme: light"]),
            shows(History, "filter", "/", &["filter:"]),
            shows(Prompt, "down", "Down", &["▸", " 10-11 "]),
            shows(Prompt, "up", "Up", &["▸", " 8-9 "]),
            close("⎋", &["filter:"]),
            shows(History, "help", "?", &["Help: type to search"]),
            close("⎋", &["Help: type to search"]),
            shows(History, "help", "F1", &["Help: type to search"]),
            close("⎋", &["Help: type to search"]),
            redraws(History),
            copies(History, "y"),
        ],
    }
);
