//! Fixed walks, which lead to the situation of every law whatever the seed is.

use super::start::{Extra, FAILOVER, RAFT, SYSTEMS, Start, improvised};
use crate::tui::tests::cache::{SEVERAL, servers};

/// Returns each start with its keys.
pub(super) fn all() -> Vec<(Start, String)> {
    let [_, one, quorum, primary, ..] = SYSTEMS;
    let plain = |replicas, system| Start::new(improvised(replicas, system, Extra::Nothing));
    let cache_race = "; r; (1 s); i w; (1 s); (1 s); i r; (1 s); w; (1 s); (1 s); i r; (3 s);";
    let stories = vec![
        // Forks.
        (plain(3, one), "; 1 w; i 3 w; (1 s); 2 p; (1 s); P; (6 s);"),
        (plain(4, quorum), "; 1 w; 1 w; Right w; (1 s); 1 p;"),
        (
            plain(6, quorum),
            r#"; 1 w; 2 w; (2 s); ,; 1 w; W "red key=color" Enter;"#,
        ),
        // Quorums that overlap, and one that cannot be reached.
        (
            plain(3, quorum),
            "; w; (3 s); r; (3 s); (resize 120x36); (resize 200x50);",
        ),
        (plain(5, quorum), "; 1 p; 2 p; 1 w; (9 s); r; (9 s);"),
        // More cuts than there is room for, and a second key.
        (
            plain(5, one),
            "; 1 l 4 x Esc; 1 w; 1 l 5 x Esc; 2 l 4 x Esc; 2 l 5 x Esc; 1 l 3 x Esc; 2 l 3 x Esc; 3 l 5 x Esc;",
        ),
        (
            plain(6, one),
            r#"; W "7 key=qa" Enter; c; 2 p; a; r; a; r; w; (1 s);"#,
        ),
        // The Timeline with a dropped copy, a quick heal, and a read that goes back.
        (
            plain(3, one),
            "Tab; 3 p; w; (500 ms); 1 w; (1 s); (1 s); P; (3 s);",
        ),
        (
            plain(3, one),
            "(resize 40x28) Tab; 3 p; w; (500 ms); P; (3 s);",
        ),
        (plain(3, one), "Tab; 1 w; 1 r; 2 r; 1 l 3 x Esc; w; (3 s);"),
        (
            plain(3, primary),
            "; 1 l 3 +×2 Esc; 1 w; (1 s); i 2 r; 3 r; Tab; Tab; K; Esc e; Esc d;",
        ),
        // The diagram with every message, with clocks, and in its past.
        (
            plain(3, primary),
            "Tab; w; (9 s); m; w; (1 s); Up; Up Enter; Esc m;",
        ),
        (
            plain(3, one),
            r#": "vector clocks" Enter; 1 w; 2 w; (1 s); 3 w; (3 s); Up Enter;"#,
        ),
        // The brief form, with two acts, a copy that waits for a heal, and a lost write.
        (
            plain(5, one),
            r#"Tab; 1 p 2 p 1 w 3 w; (3 s); 1 w P; (1 s); (9 s); 2 r; : "write all" Enter; 5 c 1 w; (1 s); C; (9 s); r; Up; Up; Up Enter;"#,
        ),
        // The strip.
        (
            plain(3, one),
            "(resize 120x36); 3 p; w; (500 ms); 1 w; (1 s); (1 s); P; (3 s); 2 c; r;",
        ),
        // A grid and a stack.
        (
            plain(9, one),
            "; w; 2 r; 3 p; w; (1 s); 1 w; P; (1 s); c; r;",
        ),
        (plain(3, one), "(resize 40x28); w; 2 r; p; w; (1 s);"),
        // Caches.
        (
            Start::new(improvised(2, one, Extra::Cache("latency: 1s"))),
            cache_race,
        ),
        (
            Start::new(servers("cluster: {replicas: 2}", SEVERAL[1])),
            cache_race,
        ),
        (
            Start::built_in("cache-per-process"),
            "r (1 s) i w (1 s) i r (1 s); r (1 s); r (1 s);",
        ),
        // Traffic alone, and the price of a partition.
        (
            opening(),
            r#": "traffic light" Enter; (1 s); 1 c; (3 s); C; (1 s); p; (1 s); (3 s); P; (3 s);"#,
        ),
        (
            Start::built_in("cap"),
            r#"(3 s); p; (5 s); (4 s); P; (3 s); : "quorum" Enter; (2 s); p; (5 s); (4 s);"#,
        ),
    ];
    let stories = stories
        .into_iter()
        .chain(of_the_opening())
        .map(|(start, keys)| (start, keys.to_owned()));
    let elections = [
        format!("{FAILOVER}; w; (2 s); c; (20 s); 2 r; w; (9 s);"),
        format!("{RAFT}; 1 p; 2 p; 1 w; (21 s);"),
        // Too few replies: at a primary that steps down, and for a write that a follower passes on.
        format!("{RAFT}; 1 p 2 p 1 w (17 s); Tab; Tab;"),
        format!("{RAFT}; 3 c 4 c 5 c 2 w (17 s); Tab; Tab;"),
    ];
    stories
        .chain(elections.map(|keys| (opening(), keys)))
        .collect()
}

fn opening() -> Start {
    Start::built_in("favorite-color")
}

fn of_the_opening() -> Vec<(Start, &'static str)> {
    vec![
        // A stale read, a lost write, a late copy that is ignored, and idle screens.
        (
            opening(),
            "; (60 s); w; 2 r; Space (4 s); (60 s); Tab; (60 s);",
        ),
        (opening(), "; 3 p w; (1 s); 1 w; (4 s); P; (4 s); r;"),
        (opening(), "; 1 l 3 +×2 Esc; 1 w; (3 s); 2 w; (13 s); r;"),
        (
            opening(),
            "; w; 2 r; e; Down; Esc; 3 r; r; Space (5 s); (60 s); (60 s);",
        ),
        // Advice that is followed: the tour, a repair by hand, read repair, and a hint.
        (opening(), "; w; 2 r; g; (4 s); p; w; 1 w; P; (5 s); ,;"),
        (
            opening(),
            r#": "anti-entropy off" Enter w d Down x Esc; (4 s); 3 f; (7 s);"#,
        ),
        (
            opening(),
            r#": "anti-entropy off" Enter w d x x Esc; (4 s); f; (7 s);"#,
        ),
        (
            opening(),
            r#": "read repair" Enter w d Down x Esc; (4 s); r; (7 s); (3 s);"#,
        ),
        (
            opening(),
            r#": "hints" Enter 3 c 1 w; (5 s); 3 C; (1 s); (1 s); (9 s);"#,
        ),
        // A page without a tab.
        (opening(), r#": "join" Enter (resize 104x34);"#),
        // Clients on both sides of a wall.
        (opening(), "; 1 p; w; r; 2 w; r; 3 r; 1 r; w; 2 r; 1 r;"),
    ]
}
