//! Solvers for the problems in which a student carries out a mechanism of part 3.

use std::collections::BTreeSet;

use crate::words::{Words, is_earlier, majority, which};

pub(crate) fn lamport_clock(words: Words) -> String {
    let [own, sent] = words.numbers();
    let writes = i32::from(words.has("one write")) + 2 * i32::from(words.has("two writes"));
    (own.max(sent) + 1 + writes).to_string()
}

fn maximum_of_two_vectors(words: Words) -> [i32; 3] {
    let numbers = words.numbers::<6>();
    [0, 1, 2].map(|entry| numbers[entry].max(numbers[entry + 3]))
}

pub(crate) fn vector_clock(words: Words) -> String {
    let [oslo, lima, rome] = maximum_of_two_vectors(words);
    format!("[{oslo} {} {rome}]", lima + 1)
}

pub(crate) fn causal_order(words: Words) -> String {
    let numbers = words.numbers::<6>();
    let (a, b) = numbers.split_at(3);
    let is_before = |one: &[i32], other: &[i32]| one.iter().zip(other).all(|(x, y)| x <= y);
    match (is_before(a, b), is_before(b, a)) {
        (true, true) => panic!("two events have the same clock: {}", words.0),
        (true, false) => "A is before B",
        (false, true) => "B is before A",
        (false, false) => "they are concurrent",
    }
    .into()
}

pub(crate) fn merged_counter(words: Words) -> String {
    let counts = maximum_of_two_vectors(words);
    counts.iter().sum::<i32>().to_string()
}

pub(crate) fn tombstone(words: Words) -> String {
    let [grace, outage] = words.numbers();
    if is_earlier(outage, grace) {
        "no note".into()
    } else {
        "the note, in both".into()
    }
}

pub(crate) fn level_for_data(words: Words) -> String {
    if words.has("counter that merges") {
        "ONE"
    } else if words.has("reading it and writing") {
        "no level is enough"
    } else if words.either("always use ONE", "the same level") {
        "ALL"
    } else {
        "QUORUM"
    }
    .into()
}

pub(crate) fn cost_of_level(words: Words) -> String {
    let [n, lima, rome, bern, cork] = words.numbers();
    let needed = if words.either("QUORUM", "ALL") {
        majority(n)
    } else {
        n
    };
    let mut round_trips = [0, lima, rome, bern, cork];
    round_trips.sort_unstable();
    format!("{} ms", round_trips[usize::try_from(needed - 1).unwrap()])
}

fn has_idempotency_key(words: Words) -> bool {
    words.either("with an idempotency", "without an idempotency")
}

pub(crate) fn three_attempts(words: Words) -> String {
    let [start, amount, ..] = words.numbers::<5>();
    let losses = words.all::<2>(r"the (\w+) is lost");
    let arrived = 1 + losses
        .map(|lost| i32::from(lost == "answer"))
        .iter()
        .sum::<i32>();
    let applied = if has_idempotency_key(words) {
        1
    } else {
        arrived
    };
    (start + applied * amount).to_string()
}

pub(crate) fn late_retry(words: Words) -> String {
    let [_, ann, ben] = words.numbers();
    let is_duplicate = has_idempotency_key(words) && words.has("answer is lost");
    if is_duplicate { ben } else { ann }.to_string()
}

pub(crate) fn exchanges(words: Words) -> String {
    let [pairs @ .., asked] = words.all::<5>(r"([A-Z]\w+ and [A-Z]\w+)");
    let mut holders = BTreeSet::from(["Oslo"]);
    for pair in pairs {
        if pair.split(" and ").any(|name| holders.contains(name)) {
            holders.extend(pair.split(" and "));
        }
    }
    let (first, second) = asked.split_once(" and ").unwrap();
    which(
        (first, holders.contains(first)),
        (second, holders.contains(second)),
    )
}

pub(crate) fn merkle_hashes(words: Words) -> String {
    let [first, last, one, two] = words.all(r"k(\d+)").map(|key| key.parse().unwrap());
    hashes_compared(first, last, [one, two]).to_string()
}

/// Counts the hashes of the subtree over the keys `first` to `last`.
fn hashes_compared(first: i32, last: i32, different: [i32; 2]) -> i32 {
    if first == last || !different.iter().any(|key| (first..=last).contains(key)) {
        return 1;
    }
    let middle = first.midpoint(last);
    1 + hashes_compared(first, middle, different) + hashes_compared(middle + 1, last, different)
}

pub(crate) fn survivors_with_write(words: Words) -> String {
    if words.either("before the write can leave", "has the write") {
        "0"
    } else if words.either("anti-entropy", "no repair") {
        "3"
    } else {
        "2"
    }
    .into()
}

pub(crate) fn two_writers(words: Words) -> String {
    let [ann, ben] = words.numbers();
    let is_old_value_last = words.either("puts its new", "deletes") && words.has("Ann's second");
    if is_old_value_last { ann } else { ben }.to_string()
}

pub(crate) fn expiry(words: Words) -> String {
    let [ttl, lag, _, _, _, reads @ ..] = words.numbers::<8>();
    let mut filled = None;
    let [_, cleo, dora] = reads.map(|time| {
        filled = filled
            .filter(|fill| is_earlier(time, fill + ttl))
            .or(Some(time));
        is_earlier(lag, filled.unwrap())
    });
    which(("Cleo", cleo), ("Dora", dora))
}

/// Returns the first N replicas after `position`.
fn owners<'a>(words: Words, mut replicas: Vec<(&'a str, i32)>, position: i32) -> Vec<&'a str> {
    assert!(
        replicas.iter().all(|(_, at)| *at != position % 360),
        "{}",
        words.0
    );
    replicas.sort_by_key(|(_, at)| (at - position).rem_euclid(360));
    let n = words.number(r"N = (\d+)").try_into().unwrap();
    replicas.into_iter().take(n).map(|(name, _)| name).collect()
}

/// Returns the names and positions of the replicas, which are the words in lower case of three letters.
fn ring<const COUNT: usize>(words: Words<'_>) -> Vec<(&str, i32)> {
    let names = words.all::<COUNT>(r"\b([a-z]{3}),? (?:is |joins )?at \d+°");
    let positions = words.all::<COUNT>(r"\b[a-z]{3},? (?:is |joins )?at (\d+)°");
    names
        .into_iter()
        .zip(positions.map(|at| at.parse().unwrap()))
        .collect()
}

pub(crate) fn owners_of_key(words: Words) -> String {
    let owners = owners(words, ring::<5>(words), words.number(r"hashes to (\d+)°"));
    let (last, others) = owners.split_last().unwrap();
    format!("{} and {last}", others.join(", "))
}

pub(crate) fn moved_keys(words: Words) -> String {
    let [first, second] = words.all(r#"("\w+")"#).map(|key| {
        let position = words.number(&format!(r"{key} is at (\d+)°"));
        (
            key,
            owners(words, ring::<5>(words), position).contains(&"rom"),
        )
    });
    which(first, second)
}
