//! Solvers for the problems about which replicas a read meets.

use crate::words::{Words, is_earlier, majority, percent};

fn readable(old: i32, new: i32, must_overlap: bool) -> String {
    if must_overlap {
        format!("only {new}")
    } else {
        format!("{old} or {new}")
    }
}

pub(crate) fn read_after_write(words: Words) -> String {
    let [n, w, r, old, new] = words.numbers();
    readable(old, new, r + w > n)
}

pub(crate) fn least_r(words: Words) -> String {
    let [n, _, w, _future_w, _] = words.numbers();
    format!("R = {}", n - w + 1)
}

pub(crate) fn lowest_level(words: Words) -> String {
    let [n, r] = words.numbers();
    let levels = [("ONE", 1), ("QUORUM", majority(n)), ("ALL", n)];
    let (level, _) = levels.into_iter().find(|(_, w)| r + w > n).unwrap();
    level.into()
}

/// In the worst case, all stand-ins confirm the write before any other home replica has it.
pub(crate) fn sloppy_quorum(words: Words) -> String {
    let [w] = words.numbers();
    let stand_ins = if words.has("no stand-in") {
        0
    } else {
        words.count_names(r"replaces? (.+?)\.")
    };
    let home_copies = (w - stand_ins).max(1);
    format!("R = {}", 3 - home_copies + 1)
}

pub(crate) fn read_after_timeout(words: Words) -> String {
    let [n, w, r, old, new] = words.numbers();
    let reached = words.count_names("reached only (.+?), and it has");
    assert!(reached < w, "the write would succeed: {}", words.0);
    if words.either("partition continues", "partition ends") {
        assert!(r <= n - reached, "the read would fail: {}", words.0);
        return format!("only {old}");
    }
    readable(
        old,
        new,
        words.either("a repair", "no repair") || r + reached > n,
    )
}

pub(crate) fn read_after_read(words: Words) -> String {
    let [n, _, r, old, new, _] = words.numbers();
    let repairs = words.either("copies its result", "changes no replica");
    let copies = if repairs { r } else { 1 };
    readable(old, new, r + copies > n)
}

pub(crate) fn chance_of_stale_read(words: Words) -> String {
    let [n, w] = words.numbers().map(i64::from);
    percent(n - w, n)
}

pub(crate) fn chance_of_any_stale_read(words: Words) -> String {
    let [stale, n, readers] = words.numbers();
    let all = i64::from(n).pow(readers.unsigned_abs());
    let all_fresh = i64::from(n - stale).pow(readers.unsigned_abs());
    percent(all - all_fresh, all)
}

pub(crate) fn copies_in_the_end(words: Words) -> String {
    let [n, _] = words.numbers();
    if words.is_before("partition ends", "Ann writes")
        || words.is_before("partition ends", "A repair")
    {
        return n.to_string();
    }
    (n - words.count_names(r"cut off (.+?)\.")).to_string()
}

/// A read at QUORUM finds the write, and repairs the replicas that it has asked.
pub(crate) fn restarted_node(words: Words) -> String {
    let [_, hint_window, outage] = words.numbers();
    let value = words.one(r"to (\w+) at QUORUM");
    if words.either("there at QUORUM", "there at ONE") {
        format!("{value} both times")
    } else if is_earlier(outage, hint_window) {
        format!("none, then {value}")
    } else {
        "none both times".into()
    }
}
