//! Finds the valid name that the user meant by a misspelt name.

use strsim::damerau_levenshtein;

/// A longer text is not a misspelt name, and comparing it would be slow.
const MAX_LENGTH: usize = 40;

/// Returns the valid name that `written` most likely means, if any is close. A name is close if at
/// most a third of its letters differ (or one letter, in a short name), or if one of the two names
/// begins with the other. The earlier name wins a tie.
pub fn nearest<'a>(written: &str, valid: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let folded = normalized(written);
    if folded.chars().count() > MAX_LENGTH {
        return None;
    }
    valid
        .into_iter()
        .filter_map(|name| Some((likeness(&folded, &normalized(name))?, name)))
        .min_by_key(|(likeness, _)| *likeness)
        .map(|(_, name)| name)
}

/// How well a name matches what was written. The better match is the smaller one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Likeness {
    /// It is within a few edits, which are counted.
    Near(usize),
    /// It needs more edits, but one of the two words begins with the other.
    SameBeginning(usize),
}

/// Compares two normalized words. Returns `None` if they are not alike.
fn likeness(written: &str, candidate: &str) -> Option<Likeness> {
    let distance = damerau_levenshtein(written, candidate);
    let length = candidate.chars().count();
    if distance <= (length / 3).max(1) && distance < length {
        return Some(Likeness::Near(distance));
    }
    let is_cut_short = candidate.starts_with(written);
    let has_extra_ending = written.starts_with(candidate) && candidate.len() >= 3;
    let begins = written.chars().count() >= 3 && (is_cut_short || has_extra_ending);
    begins.then_some(Likeness::SameBeginning(distance))
}

/// Returns a name in the spelling of settings, such as `read_repair` for `Read Repair`.
pub fn normalized(name: &str) -> String {
    name.to_lowercase().replace([' ', '-'], "_")
}
