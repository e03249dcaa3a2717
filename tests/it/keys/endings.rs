//! Keys that end the program or stop it, in every layer.

use super::{
    KeymapLayer::{self, Choice, Help, Main, Prompt, Question},
    Opens,
    laboratory::TWO_KEYS,
    question::ASKS,
};

/// A layer, how it is reached, and what then shows that it is up.
pub(crate) struct Ending {
    pub(crate) layer: KeymapLayer,
    pub(crate) opens: Opens,
    pub(crate) keys: &'static str,
    pub(crate) up: &'static str,
    pub(crate) quits: &'static [&'static str],
}

const BOTH: &[&str] = &["q", "Ctrl-C"];

pub(crate) static ENDINGS: [Ending; 5] = [
    Ending {
        layer: Main,
        opens: Opens::Preset(TWO_KEYS),
        keys: "",
        up: "Two keys",
        quits: BOTH,
    },
    Ending {
        layer: Prompt,
        opens: Opens::Preset(TWO_KEYS),
        keys: "W",
        up: "write:",
        quits: &["Ctrl-C"],
    },
    Ending {
        layer: Choice,
        opens: Opens::Preset(TWO_KEYS),
        keys: "\x0f",
        up: "Presets:",
        quits: &["Ctrl-C"],
    },
    Ending {
        layer: Help,
        opens: Opens::Preset(TWO_KEYS),
        keys: "?",
        up: "Eventual",
        quits: &["Ctrl-C"],
    },
    Ending {
        layer: Question,
        opens: Opens::Preset(ASKS),
        keys: "n",
        up: "What do you expect?",
        quits: BOTH,
    },
];

/// What is pressed here, for the list of all.
pub(super) fn presses() -> impl Iterator<Item = (KeymapLayer, &'static str, &'static str)> {
    ENDINGS.iter().flat_map(|ending| {
        let quits = ending
            .quits
            .iter()
            .map(|chord| (ending.layer, "quit", *chord));
        quits.chain([(ending.layer, "suspend", "Ctrl-Z")])
    })
}
