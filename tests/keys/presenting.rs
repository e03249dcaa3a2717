//! What a presenter uses: large letters, the clipboard, and a remote with its three keys.

use super::{
    KeymapLayer::{Main, Remote, RemoteQuestion},
    Opens, Scene, copies, hides,
    laboratory::TWO_KEYS,
    lead,
    question::ASKS,
    shows,
};

scenes!(
    keys_of_large_letters_and_the_clipboard = Scene {
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            lead(" ", &["paused"]),
            // The first row of CONVERGED and of its half blocks.
            shows(Main, "big", "b", &["▄▀▀ ▄▀▀▄ █▄ █"]),
            hides(Main, "big", "b", &["▄▀▀ ▄▀▀▄ █▄ █"]),
            shows(Main, "copy-command", ":copy-command", &["Share this run"]),
            lead("⏎", &["copied the command that begins this run again"]),
            copies(Main, ":copy"),
            lead("2:copy⏎", &["copied the line of lima"]),
        ],
    },
    keys_of_a_remote = Scene {
        opens: Opens::Remote(TWO_KEYS),
        rows: &[
            shows(Remote, "remote-pause", ".", &["paused", "REMOTE"]),
            hides(Remote, "remote-pause", "b", &["paused"]),
            shows(Remote, "forward", "PageDown", &["Three cities."]),
            lead("⇟", &["wrote color=green"]),
            shows(Remote, "backward", "PageUp", &["PAST"]),
        ],
    },
    the_key_of_a_remote_at_a_question = Scene {
        opens: Opens::Remote(ASKS),
        rows: &[
            lead("⇟", &["Which of these five?"]),
            shows(RemoteQuestion, "forward", "PageDown", &["e: why"]),
            lead("⇟", &["And now?"]),
            shows(RemoteQuestion, "backward", "PageUp", &["Nobody knows."]),
        ],
    },
);
