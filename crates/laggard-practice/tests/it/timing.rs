//! Solvers for the problems about when a write arrives.

use crate::words::{Words, is_earlier, which};

pub(crate) fn two_readers(words: Words) -> String {
    let [lima, rome, ben, cleo, _] = words.numbers();
    which(
        ("Ben", is_earlier(lima, ben)),
        ("Cleo", is_earlier(rome, cleo)),
    )
}

pub(crate) fn time_to_consistency(words: Words) -> String {
    let [bern, cork, perth, _] = words.numbers();
    format!("{} ms", bern.max(cork).max(perth))
}

pub(crate) fn safe_wait(words: Words) -> String {
    if words.has("partition") {
        return "no wait is enough".into();
    }
    format!("{} s", words.number(r"at most (\d+) ms") / 1000 + 1)
}

pub(crate) fn write_latency(words: Words) -> String {
    let [n, r, lima, pune, perth] = words.numbers();
    let mut delays = [0, lima, pune, perth];
    delays.sort_unstable();
    let w = usize::try_from(n - r + 1).unwrap();
    format!("{} ms", 2 * delays[w - 1])
}

pub(crate) fn received_or_applied(words: Words) -> String {
    let [on_disk, db2, db3, pause] = words.numbers();
    let acknowledged = match words.one(r"acknowledges Ann's write (.+?)\.") {
        "immediately" => 0,
        "when both standbys have it on disk" => on_disk,
        "when db2 has applied it" => db2,
        "when db3 has applied it" => db3,
        other => panic!("unknown rule: {other}"),
    };
    let read = acknowledged + pause;
    which(
        ("Ben", is_earlier(db2, read)),
        ("Cleo", is_earlier(db3, read)),
    )
}

pub(crate) fn standbys_to_wait_for(words: Words) -> String {
    let [first, second, third, pause] = words.numbers();
    let mut acknowledged = [0, first, second, third];
    acknowledged.sort_unstable();
    let is_safe = |time: &i32| is_earlier(acknowledged[3], time + pause);
    acknowledged.iter().position(is_safe).unwrap().to_string()
}

pub(crate) fn cache_entry(words: Words) -> String {
    let [old, new] = words.numbers();
    if words.is_before("Ann commits", "Ben misses") {
        let is_current = words.either("the primary", "a standby");
        if is_current { new } else { old }.to_string()
    } else if words.is_before("fill arrives", "Ann commits")
        || words.either("with leases", "without leases")
    {
        "nothing".into()
    } else {
        old.to_string()
    }
}
