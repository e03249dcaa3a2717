//! Keys that act on the simulation: reads and writes, faults, the network and time.

use super::{Opens, PAUSE, Scene, close, hides, lead, shows};
use crate::tui::keys::KeymapLayer::Main;

/// A preset with two keys, two clients and three replicas. A message takes 2 s, or 3 s between oslo and tokyo.
pub(super) const TWO_KEYS: &str = "\
title: Two keys
cluster:
  replicas: [oslo, lima, tokyo]
  replication: {leaderless: {n: 3, write: one, read: one, timeout: 30s}}
network: {latency: 2s, links: [{between: [oslo, tokyo], latency: 3s}]}
clients: [{name: ann, at: oslo}, {name: ben, at: tokyo}]
data: {color: blue, drink: tea}
script:
  - say: Three cities.
  - write: {by: ann, key: color, value: green}
";

pub(super) const SCENES: &[Scene] = &[
    Scene {
        name: "keys_that_write_and_read",
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            PAUSE,
            shows(Main, "write", "w", &["Ann wrote", "green"]),
            shows(Main, "read", "r", &["Ann read color=green at oslo"]),
            shows(Main, "delete", ":delete", &["Ann deleted color"]),
            shows(Main, "write-typed", "W", &["write color at"]),
            close("⎋", &["write color at"]),
            shows(Main, "read-typed", ":read-typed", &["key=K level=quorum"]),
            close("⎋", &["key=K level=quorum"]),
            shows(Main, "client", "i", &["Ben will make the next"]),
            shows(Main, "next-key", "a", &["key: drink"]),
            shows(Main, "tell-on", "n", &["Three cities."]),
            hides(Main, "tell-back", "N", &["Three cities."]),
        ],
    },
    Scene {
        name: "keys_that_break_and_mend",
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            PAUSE,
            shows(Main, "isolate", "p", &["1 oslo", "┃", "2 lima"]),
            shows(Main, "heal", "P", &["has healed"]),
            shows(Main, "cut-zone", ":cut-zone", &["are in one zone"]),
            shows(Main, "pick-link", "l", &["oslo and lima takes 2 s"]),
            shows(Main, "cut-link", "x", &["oslo and lima is cut."]),
            shows(Main, "one-way", "o", &["oslo and lima is cut one way."]),
            lead("P", &["is no longer cut"]),
            shows(Main, "crash", "c", &["oslo", "DOWN"]),
            shows(Main, "restart", "C", &["oslo is up again"]),
            shows(Main, "freeze", "z", &["oslo is frozen"]),
            shows(Main, "restart", "C", &["oslo has thawed"]),
            shows(Main, "destroy", ":destroy", &["oslo has lost its disk"]),
            lead("C", &["oslo is up again"]),
            shows(Main, "repair-now", "f", &["ordered a repair of oslo"]),
            shows(Main, "skew-clock", ":skew-clock", &["clock of oslo:"]),
            lead("+2s⏎", &["clock of oslo was set 2 s ahead"]),
            shows(Main, "less-latency", "-", &["latency - 1.4–2.1 s +"]),
            shows(Main, "more-latency", "=", &["latency - 2–3 s +"]),
            shows(Main, "more-latency", "+", &["latency - 3–4.5 s +"]),
            lead("w", &["Ann wrote", "green"]),
            shows(Main, "messages", "d", &["Messages in flight"]),
            close("⎋", &["Messages in flight"]),
            shows(Main, "stop", ":stop", &["oslo was shut down"]),
        ],
    },
    Scene {
        name: "keys_that_change_the_members",
        opens: Opens::Preset(
            "{title: Members, cluster: {replicas: [oslo, lima, tokyo]}, data: {color: blue}}",
        ),
        rows: &[
            PAUSE,
            shows(Main, "add-replica", ":add-replica", &["4 rome", "JOINING"]),
            lead("4", &["► 4 rome"]),
            hides(Main, "remove-replica", ":remove-replica", &["4 rome"]),
            shows(
                Main,
                "add-empty-replica",
                ":add-empty-replica",
                &["old copy"],
            ),
            hides(Main, "cleanup", ":cleanup", &["old copy"]),
            lead("2c", &["lima", "DOWN"]),
            shows(
                Main,
                "replace-replica",
                ":replace-replica",
                &["no reads yet"],
            ),
        ],
    },
    Scene {
        name: "keys_of_time",
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            shows(Main, "pause", "Space", &["PAUSED"]),
            // The header changes only once the simulation has the new speed. Waiting for the header
            // ensures that `<` starts from that speed.
            shows(Main, "faster", ">", &["PAUSED ×2"]),
            shows(Main, "slower", "<", &["Speed ×1"]),
            lead("w", &["Ann wrote", "green"]),
            lead("2r", &["Ann read", "blue", "STALE"]),
            shows(Main, "step", ".", &["version 2", "version 2"]),
            shows(Main, "step-back", ",", &["key 1 of 2", " past "]),
            hides(Main, "to-latest", "End", &["key 1 of 2", " past "]),
            lead(",", &[" past "]),
            shows(Main, "undo", "u", &["Undone, and the old future kept"]),
            shows(Main, "branches", ":branches", &["forked at"]),
            close("⎋", &["forked at"]),
            shows(Main, "redo", ":redo", &["Redone:"]),
            shows(
                Main,
                "run-until-converged",
                "g",
                &["The replicas have converged"],
            ),
            shows(Main, "start-over", "R", &["new run with the same settings"]),
        ],
    },
    Scene {
        name: "keys_that_pick_a_replica",
        opens: Opens::BuiltIn("sixty-four"),
        rows: &[
            PAUSE,
            shows(Main, "pick", "2", &["► n2 "]),
            shows(Main, "pick", "3", &["► n3 "]),
            shows(Main, "pick", "4", &["► n4 "]),
            shows(Main, "pick", "5", &["► n5 "]),
            shows(Main, "pick", "6", &["► n6 "]),
            shows(Main, "pick", "7", &["► n7 "]),
            shows(Main, "pick", "8", &["► n8 "]),
            shows(Main, "pick", "9", &["► n9 "]),
            shows(Main, "pick", "1", &["► n1 "]),
            shows(Main, "right", "Right", &["► n2 "]),
            shows(Main, "right", "Right", &["► n3 "]),
            shows(Main, "down", "Down", &["► n11 "]),
            shows(Main, "down", "Down", &["► n19 "]),
            shows(Main, "left", "Left", &["► n18 "]),
            shows(Main, "left", "Left", &["► n17 "]),
            shows(Main, "up", "Up", &["► n9 "]),
            shows(Main, "up", "Up", &["► n1 "]),
        ],
    },
    Scene {
        name: "the_key_of_a_failover",
        opens: Opens::BuiltIn("redis-failover"),
        rows: &[
            PAUSE,
            lead("2", &["► 2 "]),
            shows(
                Main,
                "promote",
                ":promote",
                &["How should redis2 become the primary?"],
            ),
            close("⎋", &["How should redis2 become the primary?"]),
        ],
    },
];
