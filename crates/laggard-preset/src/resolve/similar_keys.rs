//! Warns of a write to a key that nearly equals another one. It still runs, because a script may
//! write any new key.

use std::collections::{BTreeMap, BTreeSet};

use super::keys::operation_key;
use crate::{
    document::{DocumentPath, DocumentTree},
    file::Preset,
    problem::quoted,
};

/// This many keys that nothing reads are compared letter by letter with all known ones.
const MAX_SUSPECTS: usize = 100;
/// Shorter keys, such as `x` and `y`, differ by one letter on purpose.
const MIN_LETTERS: usize = 4;

/// Returns the line and a warning for the first write to each such key.
pub(super) fn mistyped_keys(preset: &Preset, document: &DocumentTree) -> Vec<(usize, String)> {
    let operations = || {
        let steps = preset.script.iter().enumerate();
        steps.filter_map(|(index, step)| Some((index, operation_key(step)?)))
    };
    let new_keys = preset
        .script
        .iter()
        .filter_map(|step| step.new_key.as_ref());
    let listed = preset
        .keys
        .iter()
        .chain(&preset.key)
        .chain(preset.data.keys());
    let mut seen: BTreeSet<&str> = listed.chain(new_keys).map(String::as_str).collect();
    let reads = operations().filter(|(_, (action, _))| *action == "read");
    let mut known = seen.clone();
    known.extend(reads.map(|(_, (_, key))| key));
    let mut by_letters: BTreeMap<String, &str> =
        seen.iter().map(|key| (letters(key), *key)).collect();

    let mut suspects = 0;
    let mut warnings = Vec::new();
    for (index, (action, key)) in operations() {
        if !seen.insert(key) {
            continue;
        }
        let mut similar = Some(*by_letters.entry(letters(key)).or_insert(key));
        if similar == Some(key) {
            similar = None;
            if !known.contains(key) && suspects < MAX_SUSPECTS {
                suspects += 1;
                similar = known.iter().copied().find(|other| is_typo(key, other));
            }
        }
        if let Some(similar) = similar {
            let path = DocumentPath::root().key("script").index(index);
            let warning = format!(
                "{} is a new key; did you mean {}? If not, list it under `keys`",
                quoted(key),
                quoted(similar)
            );
            warnings.push((document.line(&path.key(action).key("key")), warning));
        }
    }
    warnings
}

/// Returns what remains of a key without its letter case, and without the marks at its ends, such as
/// quotes.
fn letters(key: &str) -> String {
    let inner = key.trim_matches(|c: char| !c.is_alphanumeric());
    if inner.is_empty() { key } else { inner }.to_lowercase()
}

/// Returns true if two keys differ by one slip, which is not in a number.
fn is_typo(key: &str, other: &str) -> bool {
    let numbers = |key: &str| key.replace(|c: char| !c.is_ascii_digit(), "");
    key.len().abs_diff(other.len()) <= 1
        && key.len().max(other.len()) >= MIN_LETTERS
        && numbers(key) == numbers(other)
        && strsim::osa_distance(key, other) == 1
}
