//! Keys that have a meaning of their own inside a view or a list: the timeline, the settings, the partition
//! editor, the messages in flight and the palette.

use super::{Opens, PAUSE, Scene, close, cluster::TWO_KEYS, hides, lead, shows};
use crate::tui::keys::KeymapLayer::{Choice, Main};

pub(super) const SCENES: &[Scene] = &[
    Scene {
        name: "keys_of_the_timeline",
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            lead(" w", &["Ann wrote", "green"]),
            lead("i2w", &["Ben wrote", "red"]),
            // The step delivers green to lima, which keeps red. Oslo has not received red yet.
            lead(".", &["version 2", "1 behind", "version 3"]),
            lead("⇥↑", &["choose a row"]),
            shows(Main, "right", "Right", &["read at tokyo"]),
            hides(Main, "left", "Left", &["read at tokyo"]),
            shows(Main, "up", "Up", &[" past "]),
            hides(Main, "to-latest", "End", &[" past "]),
            lead("↑↑", &[" past "]),
            hides(Main, "down", "Down", &[" past "]),
            shows(Main, "all-messages", "m", &["copy green"]),
            shows(Main, "all-messages", "m", &["fewer messages"]),
            shows(Main, "inspect", "Enter", &["what may have caused"]),
        ],
    },
    Scene {
        name: "keys_of_the_settings",
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            lead(" K", &["► Replicas"]),
            shows(Main, "down", "Down", &["► Replication"]),
            lead("↓↓", &["► Read level"]),
            shows(Main, "up", "Up", &["► Write level", "[one]"]),
            shows(Main, "right", "Right", &["► Write level", "[quorum]"]),
            shows(Main, "left", "Left", &["► Write level", "[one]"]),
            shows(Main, "inspect", "Enter", &["write level:"]),
            lead("all⏎", &["► Write level", "[all]"]),
            lead("⇲", &["► Reordering"]),
            close("⇞", &["► Reordering"]),
            lead("⇟⇟", &["► Reordering"]),
            lead("⇱", &["► Replicas"]),
            hides(Main, "settings", "K", &["Replication"]),
        ],
    },
    Scene {
        name: "keys_of_messages_in_flight",
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            PAUSE,
            lead("w", &["green v2 ►"]),
            lead("d", &["► oslo→lima", "color:v2"]),
            shows(
                Choice,
                "accept",
                "Enter",
                &["What should happen to the write"],
            ),
            lead("drop", &["► drop"]),
            shows(Choice, "accept", "Enter", &["A message was dropped"]),
        ],
    },
    Scene {
        name: "keys_of_the_palette",
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            PAUSE,
            lead(":theme light", &["► theme"]),
            shows(Choice, "accept", "Enter", &["theme is now light"]),
            lead(":view metrics", &["► view"]),
            shows(Choice, "accept", "Enter", &["replica lag"]),
            lead(":isolate", &["► isolate"]),
            shows(Choice, "accept", "Enter", &["━ partition"]),
        ],
    },
    Scene {
        name: "the_palette_and_help_find_by_every_word_in_any_order",
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            lead(":link cut", &["► cut-link"]),
            close("⎋", &["► cut-link"]),
            lead(":view next", &["► next-view"]),
            close("⎋", &["► next-view"]),
            lead(":asymmetric", &["► one-way"]),
            close("⎋", &["► one-way"]),
            lead("?link cut", &["► cut-link", "Cut the picked link"]),
            close("⎋", &["► cut-link"]),
        ],
    },
];
