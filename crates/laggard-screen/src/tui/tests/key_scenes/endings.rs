//! Keys that quit or suspend the program, in every layer.

use super::{Binding, Opens, cluster::TWO_KEYS, question::ASKS};
use crate::tui::keys::KeymapLayer::{self, Choice, Help, Main, Prompt, Question};

/// A layer of the key map, how to reach it, and the chords that quit the program there.
pub(crate) struct Ending {
    pub(crate) layer: KeymapLayer,
    pub(crate) opens: Opens,
    /// The keys that open the layer.
    pub(crate) keys: &'static str,
    /// Text that is on the screen while the layer is open.
    pub(crate) text: &'static str,
    pub(crate) quits: &'static [&'static str],
}

impl Ending {
    /// The chord that suspends the program in every layer.
    pub(crate) const SUSPEND: &str = "Ctrl-Z";

    /// Returns the bindings that quit or suspend the program in this layer.
    pub(crate) fn bindings(&self) -> Vec<Binding> {
        let binding = |action, chord| Binding {
            layer: self.layer,
            action,
            chord,
        };
        let mut bindings: Vec<Binding> = self
            .quits
            .iter()
            .map(|chord| binding("quit", *chord))
            .collect();
        bindings.push(binding("suspend", Self::SUSPEND));
        bindings
    }
}

const Q_AND_CTRL_C: &[&str] = &["q", "Ctrl-C"];

/// One ending for each layer that binds these keys itself.
pub(crate) static ENDINGS: [Ending; 5] = [
    Ending {
        layer: Main,
        opens: Opens::Preset(TWO_KEYS),
        keys: "",
        text: "Two keys",
        quits: Q_AND_CTRL_C,
    },
    Ending {
        layer: Prompt,
        opens: Opens::Preset(TWO_KEYS),
        keys: "W",
        text: "write color at",
        quits: &["Ctrl-C"],
    },
    Ending {
        layer: Choice,
        opens: Opens::Preset(TWO_KEYS),
        keys: "\x0f",
        text: "Presets:",
        quits: &["Ctrl-C"],
    },
    Ending {
        layer: Help,
        opens: Opens::Preset(TWO_KEYS),
        keys: "?",
        text: "Eventual",
        quits: &["Ctrl-C"],
    },
    Ending {
        layer: Question,
        opens: Opens::Preset(ASKS),
        keys: "n",
        text: "Enter check",
        quits: Q_AND_CTRL_C,
    },
];
