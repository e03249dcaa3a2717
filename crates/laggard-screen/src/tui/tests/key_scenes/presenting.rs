//! Keys that a presenter uses: the clipboard and the remote.

use super::{Opens, PAUSE, Scene, cluster::TWO_KEYS, copies, hides, lead, question::ASKS, shows};
use crate::tui::keys::KeymapLayer::{Main, Remote, RemoteQuestion};

pub(super) const SCENES: &[Scene] = &[
    Scene {
        name: "keys_of_the_clipboard",
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            PAUSE,
            shows(Main, "copy-command", ":copy-command", &["Share this run"]),
            lead("⏎", &["Copied the command that begins this run again"]),
            copies(Main, ":copy"),
            lead("2:copy⏎", &["Copied the line of lima"]),
        ],
    },
    Scene {
        name: "keys_of_a_remote",
        opens: Opens::Remote(TWO_KEYS),
        rows: &[
            shows(Remote, "remote-pause", ".", &["REMOTE", "PAUSED"]),
            hides(Remote, "remote-pause", "b", &["PAUSED"]),
            shows(Remote, "forward", "PageDown", &["Three cities."]),
            lead("⇟", &["Ann wrote", "green"]),
            shows(Remote, "backward", "PageUp", &["key 1 of 2", " past "]),
        ],
    },
    Scene {
        name: "the_key_of_a_remote_at_a_question",
        opens: Opens::Remote(ASKS),
        rows: &[
            lead("⇟", &["Which of these five?"]),
            lead("e+", &["1 hand for e"]),
            shows(RemoteQuestion, "show-votes", ".", &["e ▄", "▄ 1"]),
            shows(RemoteQuestion, "forward", "PageDown", &["Nobody knows."]),
            lead("⇟", &["And now?"]),
            shows(RemoteQuestion, "backward", "PageUp", &["Nobody knows."]),
        ],
    },
];
