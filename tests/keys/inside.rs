//! Keys that mean something of its own in a view or a list: scrubbing, lighting up, turning a setting, raising a partition,
//! operating on a message.

use super::{
    KeymapLayer::{Choice, Main},
    Opens, Scene, close, hides,
    laboratory::TWO_KEYS,
    lead, shows,
};

scenes!(
    keys_of_the_space_time_view = Scene {
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            lead(" w", &["wrote color=green (w2)"]),
            lead("2w", &["wrote color=red (w3)"]),
            lead(".", &["lima kept red"]),
            lead("⇥", &["space-time,"]),
            shows(Main, "left", "Left", &["PAST"]),
            hides(Main, "to-latest", "End", &["PAST"]),
            shows(Main, "left", "Left", &["PAST"]),
            hides(Main, "right", "Right", &["PAST"]),
            shows(Main, "to-start", ":to-start", &["writes 0 "]),
            close("⇲", &["PAST"]),
            shows(Main, "down", "Down", &["►3 tokyo"]),
            shows(Main, "up", "Up", &["►2 lima"]),
            shows(Main, "inspect", "Enter", &["may have caused it:"]),
        ],
    },
    keys_of_the_settings = Scene {
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            lead(" K", &["► write level       ONE"]),
            shows(Main, "right", "Right", &["► write level", "QUORUM"]),
            shows(Main, "left", "Left", &["► write level", "ONE"]),
            shows(Main, "down", "Down", &["► read level"]),
            shows(Main, "up", "Up", &["► write level"]),
            shows(Main, "inspect", "Enter", &["write level:"]),
            lead("all⏎", &["► write level", "ALL"]),
            hides(Main, "settings", "K", &["Copies (N)"]),
        ],
    },
    keys_of_a_partition_and_of_messages_in_flight = Scene {
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            lead(" :groups⏎", &["► partition", "{oslo} | {lima tokyo}"]),
            lead("↓↓↓", &["► 2", "lima: other side"]),
            shows(Choice, "accept", "Enter", &["{oslo lima} | {tokyo}"]),
            lead("⇱", &["► partition"]),
            shows(
                Choice,
                "accept",
                "Enter",
                &["partition 1: {oslo lima} | {tokyo}"]
            ),
            lead("P", &["partition 1 healed"]),
            lead("w", &["in flight 2"]),
            lead("d", &["► oslo→lima", "write w2"]),
            shows(Choice, "accept", "Enter", &["What becomes of the message?"]),
            lead("drop", &["► drop"]),
            shows(Choice, "accept", "Enter", &["the user dropped"]),
            close("⎋", &["done; space lets time go on"]),
        ],
    },
    keys_of_the_palette = Scene {
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            lead(" ", &["paused"]),
            lead(":theme light", &["► theme"]),
            shows(Choice, "accept", "Enter", &["theme: light"]),
            lead(":view metrics", &["► view"]),
            shows(Choice, "accept", "Enter", &["─ metrics"]),
            lead(":isolate", &["► isolate"]),
            shows(Choice, "accept", "Enter", &["oslo is isolated"]),
            lead(":open quorum", &["► open"]),
            shows(Choice, "accept", "Enter", &["laggard", "Two out of three"]),
        ],
    },
    the_palette_and_help_find_by_every_word_in_any_order = Scene {
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            lead(":link partition", &["► partition-link"]),
            close("⎋", &["► partition-link"]),
            lead(":theme next", &["► next-theme"]),
            close("⎋", &["► next-theme"]),
            lead(":partition", &["► partition-link"]),
            lead("↓", &["► isolate"]),
            lead("↓", &["► heal"]),
            lead("↓", &["► groups"]),
            lead("↓", &["► open"]),
            close("⎋", &["► open"]),
            lead("?link partition", &["► x ", "Partition the link"]),
            close("⎋", &["► x "]),
            lead("?partition", &["► x ", "Partition the link"]),
        ],
    },
);
