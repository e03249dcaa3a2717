//! Solvers for the problems about which requests succeed after crashes and in partitions.

use crate::words::{Words, majority, percent, which};

pub(crate) fn enough_replicas(words: Words) -> String {
    let switched_off = if words.has("maintenance") {
        words.number(r"off (\d+)")
    } else {
        0
    };
    let failed = words.number(r"at most (\d+)");
    (switched_off + failed + 1).to_string()
}

pub(crate) fn side_that_writes(words: Words) -> String {
    let w = words.write_quorum(words.number(r"N = (\d+)"));
    which(
        ("Ann", words.side_of("Ann") >= w),
        ("Ben", words.side_of("Ben") >= w),
    )
}

pub(crate) fn copies_for_quorum(words: Words) -> String {
    let [failed] = words.numbers();
    format!("N = {}", 2 * failed + 1)
}

pub(crate) fn chance_of_success(words: Words) -> String {
    let [n, uptime] = words.numbers();
    let w = words.write_quorum(n).unsigned_abs();
    let n = n.unsigned_abs();
    let uptime = i64::from(uptime);
    // Each bit of a number says whether one machine is up.
    let weight = (0..1 << n)
        .map(u32::count_ones)
        .filter(|up| *up >= w)
        .map(|up| uptime.pow(up) * (100 - uptime).pow(n - up));
    percent(weight.sum(), 100_i64.pow(n))
}

pub(crate) fn given_up(words: Words) -> String {
    let [_, w, r] = words.numbers();
    let ann_writes = words.side_of("Ann") >= w;
    let ben_reads = words.side_of("Ben") >= r;
    let ben_writes = words.side_of("Ben") >= w;
    let is_refused = !(ann_writes && ben_reads && ben_writes);
    which(
        ("availability", is_refused),
        ("consistency", ann_writes && ben_reads),
    )
}

pub(crate) fn local_quorums(words: Words) -> String {
    let [europe, america] = words.numbers();
    let [write, read] = words.all("waits for a (local quorum|majority of all)");
    let succeeds = |level, copies| level == "local quorum" || copies >= majority(europe + america);
    which(
        ("Ann's", succeeds(write, europe)),
        ("Ben's", succeeds(read, america)),
    )
}

pub(crate) fn last_seat(words: Words) -> String {
    let [n] = words.numbers();
    let books = |client| words.has("only its own copy") || words.side_of(client) >= majority(n);
    which(("Ann", books("Ann")), ("Ben", books("Ben")))
}

pub(crate) fn read_at_old_leader(words: Words) -> String {
    let [n] = words.numbers();
    if words.either("asks a majority", "its own copy") && words.side_of("Ann") < majority(n) {
        "an error".into()
    } else if words.side_of("Ben") >= majority(n) {
        "free, which is stale".into()
    } else {
        "free, which is current".into()
    }
}

pub(crate) fn failover(words: Words) -> String {
    let [lag, interval] = words.numbers();
    assert!(lag < interval, "{}", words.0);
    let mut links = 2;
    let mut replicated = words.one(r#"holds "(\w+)""#);
    for event in words.all::<4>(r"(fails|writes \w+)") {
        match event.strip_prefix("writes ") {
            Some(value) if links > 0 => replicated = value,
            Some(_) => {}
            None => links -= 1,
        }
    }
    replicated.into()
}

/// The write needs one copy more than can be destroyed, and the primary has that one.
pub(crate) fn replicas_to_wait_for(words: Words) -> String {
    words.one(r"any (\d+) of").into()
}
