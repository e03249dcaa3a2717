//! Solvers for the problems about several writes to one key.

use crate::words::{Words, is_earlier};

pub(crate) fn last_write(words: Words) -> String {
    let [skew, times @ ..] = words.numbers::<4>();
    let skew = if words.either("fast", "slow") {
        skew
    } else {
        -skew
    };
    let wrong_clock = words.one(r"clock in (\w+)");
    let values = words.all::<3>(r"(\w+) in \w+ at");
    let cities = words.all::<3>(r"in (\w+) at");
    let stamp = |write: usize| {
        times[write]
            + if cities[write] == wrong_clock {
                skew
            } else {
                0
            }
    };
    let later = |a, b| if is_earlier(stamp(a), stamp(b)) { b } else { a };
    values[later(later(0, 1), 2)].into()
}

pub(crate) fn two_lists(words: Words) -> String {
    let [_, last] = words.all(r"bread\+(\w+)");
    if words.either("last write wins", "merges them") {
        format!("only bread and {last} stay")
    } else {
        "all three items stay".into()
    }
}

/// A value is replaced if it has reached a later writer, and the last writer has seen the most.
pub(crate) fn siblings(words: Words) -> String {
    let [delay, ann, ben, cleo] = words.numbers();
    let [_, second, third] = words.all(r"(\w+) at \d+ ms");
    if is_earlier(ben + delay, cleo) {
        format!("only {third}")
    } else if is_earlier(ann + delay, cleo) {
        format!("{second} and {third}")
    } else {
        "all three".into()
    }
}

pub(crate) fn read_add_write(words: Words) -> String {
    let [mut stored, _, _] = words.numbers();
    let mut sums = [0, 0];
    for event in words.all::<4>("((?:Ann|Ben) (?:reads|writes))") {
        let (client, action) = event.split_once(' ').unwrap();
        let sum = &mut sums[usize::from(client == "Ben")];
        if action == "reads" {
            *sum = stored + words.number(&format!(r"{client} adds (\d+)"));
        } else {
            stored = *sum;
        }
    }
    stored.to_string()
}

pub(crate) fn counter(words: Words) -> String {
    let mut in_lima = words.number(r"starts at (\d+)") + words.number(r"(\d+) in Lima");
    if words.one("in Oslo(.+)").contains("merge") {
        in_lima += words.number(r"(\d+) in Oslo");
    }
    in_lima.to_string()
}

/// A remove deletes only the adds that its replica has observed.
pub(crate) fn add_and_remove(words: Words) -> String {
    if words.is_before("Ben adds", "replicas merge")
        && words.is_before("replicas merge", "Ann removes")
    {
        return "only the book".into();
    }
    format!("the book and the {}", words.one(r"removes the (\w+)"))
}

pub(crate) fn retried_increment(words: Words) -> String {
    let [start, amount] = words.numbers();
    let has_key = words.either("with an idempotency", "without an idempotency");
    let meets_first_try = words.either("a repair", "no repair") || words.has("goes to Oslo");
    let times = if has_key && meets_first_try { 1 } else { 2 };
    (start + times * amount).to_string()
}
