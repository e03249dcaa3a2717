//! What acts on the laboratory: data, faults, the network, time.

use super::{KeymapLayer::Main, Opens, Row, Scene, close, hides, lead, shows};

const STILL: Row = lead(" ", &["paused"]);

/// Two keys, two clients, two replicas two seconds apart and a third one three.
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

scenes!(
    keys_that_write_and_read = Scene {
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            STILL,
            shows(Main, "write", "w", &["wrote color=green (w2)"]),
            shows(Main, "read", "r", &["ann read color=green at oslo"]),
            shows(Main, "delete", ":delete", &["ann deleted color"]),
            shows(Main, "write-typed", "W", &["write:"]),
            close("⎋", &["write:"]),
            shows(Main, "read-typed", ":read-typed", &["read:"]),
            close("⎋", &["read:"]),
            shows(Main, "write-level", ":write-level", &["write level QUORUM"]),
            shows(Main, "read-level", ":read-level", &["read level QUORUM"]),
            shows(Main, "client", "i", &["you act as ben"]),
            shows(Main, "session", ":session", &["Session of ben"]),
            close("⎋", &["Session of ben"]),
            shows(Main, "next-key", "a", &["t=", "drink"]),
            shows(Main, "previous-key", ":previous-key", &["t=", "color"]),
            shows(Main, "tell-on", "n", &["Three cities."]),
            hides(Main, "tell-back", "N", &["Three cities."]),
            shows(Main, "next-step", ":next-step", &["Three cities."]),
        ],
    },
    keys_that_break_and_mend = Scene {
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            STILL,
            shows(Main, "isolate", "p", &["oslo | all others"]),
            shows(Main, "heal", "P", &["partition 1 healed"]),
            shows(Main, "partition-link", "x", &["The link to which replica?"]),
            lead("2", &["oslo–lima is partitioned"]),
            shows(Main, "restore-link", "X", &["The link to which replica?"]),
            lead("2", &["oslo–lima is whole again"]),
            shows(
                Main,
                "groups",
                ":groups",
                &["A partition: Enter moves a replica"]
            ),
            close("⎋", &["A partition: Enter moves a replica"]),
            shows(Main, "crash", "c", &["oslo crashed"]),
            shows(Main, "restart", "C", &["oslo is up again"]),
            shows(Main, "freeze", "z", &["oslo is frozen"]),
            shows(Main, "thaw", "Z", &["oslo goes on"]),
            shows(
                Main,
                "destroy",
                ":destroy",
                &["oslo is gone, and its disk with it"]
            ),
            lead("C", &["oslo is up again"]),
            shows(Main, "repair-now", "f", &["oslo exchanges all it holds"]),
            shows(Main, "skew-clock", ":skew-clock", &["clock:"]),
            lead("+2s⏎", &["clock of oslo 2s ahead"]),
            shows(Main, "link-faults", ":link-faults", &["links: loss="]),
            close("⎋", &["links: loss="]),
            shows(Main, "less-latency", "-", &["latency 1.4–2.1 s,"]),
            shows(Main, "more-latency", "=", &["latency 2–3 s,"]),
            shows(Main, "more-latency", "+", &["latency 3–4.5 s,"]),
            lead("w", &["wrote color=green"]),
            shows(Main, "messages", "d", &["Messages in flight"]),
            close("⎋", &["Messages in flight"]),
            shows(Main, "stop", ":stop", &["oslo is shut down"]),
        ],
    },
    keys_of_time = Scene {
        opens: Opens::Preset(TWO_KEYS),
        rows: &[
            shows(Main, "pause", "Space", &["paused"]),
            shows(Main, "faster", ":faster", &["speed ×2"]),
            shows(Main, "slower", ":slower", &["speed ×1"]),
            lead("w", &["wrote color=green (w2)"]),
            lead("2r", &["ann read color=blue at lima", "STALE"]),
            shows(
                Main,
                "mark",
                ":mark",
                &["is mark 1; :branches goes back there"]
            ),
            shows(Main, "branches", ":branches", &["a mark at", "now"]),
            close("⎋", &["a mark at"]),
            shows(Main, "step", ".", &["lima has color=green"]),
            shows(Main, "step-back", ",", &["PAST"]),
            hides(Main, "to-latest", "End", &["PAST"]),
            shows(Main, "to-start", ":to-start", &["nothing has happened yet"]),
            shows(
                Main,
                "next-anomaly",
                ":next-anomaly",
                &["1-2/2 stale read at"]
            ),
            lead("⇲", &["lima has color=green"]),
            shows(
                Main,
                "previous-anomaly",
                ":previous-anomaly",
                &["1-2/2 stale read at"]
            ),
            shows(Main, "luck-curve", ":luck-curve", &["the commands alone"]),
            shows(
                Main,
                "turning-point",
                ":turning-point",
                &["no turning point"]
            ),
            close(":luck-curve⏎", &["the commands alone"]),
            shows(Main, "undo", "u", &["undone, and the old future kept"]),
            shows(Main, "redo", ":redo", &["done again:"]),
            shows(
                Main,
                "run-until-converged",
                "g",
                &["running until converged"]
            ),
        ],
    },
    keys_that_pick_a_replica = Scene {
        opens: Opens::BuiltIn("sixty-four"),
        rows: &[
            STILL,
            shows(Main, "pick", "2", &["►  2 n2 "]),
            shows(Main, "pick", "3", &["►  3 n3 "]),
            shows(Main, "pick", "4", &["►  4 n4 "]),
            shows(Main, "pick", "5", &["►  5 n5 "]),
            shows(Main, "pick", "6", &["►  6 n6 "]),
            shows(Main, "pick", "7", &["►  7 n7 "]),
            shows(Main, "pick", "8", &["►  8 n8 "]),
            shows(Main, "pick", "9", &["►  9 n9 "]),
            shows(Main, "pick", "1", &["►  1 n1 "]),
            shows(Main, "right", "Right", &["►  2 n2 "]),
            shows(Main, "right", "Right", &["►  3 n3 "]),
            shows(Main, "down", "Down", &["►  9 n9 "]),
            shows(Main, "down", "Down", &["► 15 n15 "]),
            shows(Main, "left", "Left", &["► 14 n14 "]),
            shows(Main, "left", "Left", &["► 13 n13 "]),
            shows(Main, "up", "Up", &["►  7 n7 "]),
            shows(Main, "up", "Up", &["►  1 n1 "]),
        ],
    },
    the_key_of_a_failover = Scene {
        opens: Opens::BuiltIn("redis-failover"),
        rows: &[
            STILL,
            lead("2", &["╔ 2 "]),
            shows(
                Main,
                "promote",
                ":promote",
                &["How does it become the primary?"]
            ),
            close("⎋", &["How does it become the primary?"]),
        ],
    },
);
