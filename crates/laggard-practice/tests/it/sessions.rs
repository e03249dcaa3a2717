//! Solvers for the problems about session guarantees. A later write has a higher score.

use crate::words::{Words, is_earlier, which};

pub(crate) fn sufficient_remedies(words: Words) -> String {
    let is_writer = !words.has("Ben") && !words.has("laptop");
    let is_enough = |remedy| match remedy {
        "sticky sessions" => is_writer && words.either("No server fails", "may crash"),
        "session tokens" => is_writer,
        _ => Words(remedy).numbers() == [words.number(r"N = (\d+)")],
    };
    let first = words.one(r"Consider (.+?) and");
    let second = words.one(r"Consider .+? and (.+?)\.");
    which((first, is_enough(first)), (second, is_enough(second)))
}

pub(crate) fn token(words: Words) -> String {
    let [lag, read] = words.numbers();
    let [written_at, read_at] = words.all(r"at (web\d)");
    if written_at == read_at || is_earlier(lag, read) {
        "the dog, immediately".into()
    } else if words.has("the phone read") {
        format!("the dog, after {} ms", lag - read)
    } else {
        "the cat".into()
    }
}

pub(crate) fn broken_guarantee(words: Words) -> String {
    let [_, _, _, reads @ ..] = words.numbers::<6>();
    let own = words.number(r"Ben writes (\d+)");
    which(
        ("read-your-writes", reads.iter().any(|read| *read < own)),
        ("monotonic reads", !reads.is_sorted()),
    )
}

pub(crate) fn allowed_read(words: Words) -> String {
    let oldest = if words.either("read-your-writes", "monotonic reads") {
        words.number(r"Ben writes (\d+)")
    } else {
        words.number(r"Ben reads (\d+)")
    };
    let is_allowed = words.number(r"return (\d+)") >= oldest;
    if is_allowed { "yes" } else { "no" }.into()
}
