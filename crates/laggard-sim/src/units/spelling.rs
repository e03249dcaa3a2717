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
    let rank = |name: &'a str| {
        let candidate = normalized(name);
        let distance = damerau_levenshtein(&folded, &candidate);
        let length = candidate.chars().count();
        let near = distance <= (length / 3).max(1) && distance < length;
        let is_cut_short = candidate.starts_with(&folded);
        let has_extra_ending = folded.starts_with(&candidate) && candidate.len() >= 3;
        let begins = folded.chars().count() >= 3 && (is_cut_short || has_extra_ending);
        (near || begins).then_some(((!near, distance), name))
    };
    valid
        .into_iter()
        .filter_map(rank)
        .min_by_key(|(rank, _)| *rank)
        .map(|(_, name)| name)
}

/// Returns a name in the spelling of settings, such as `read_repair` for `Read Repair`.
pub fn normalized(name: &str) -> String {
    name.to_lowercase().replace([' ', '-'], "_")
}
