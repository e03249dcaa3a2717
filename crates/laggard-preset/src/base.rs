//! The part of a preset that describes the cluster, and not one run of it.

/// Top-level settings of a preset that a saved session replaces.
const REPLACED: [&str; 6] = ["script", "expect", "seed", "keys", "play", "saved"];

/// Returns the part of a preset that a saved session keeps, which is everything but `script`,
/// `expect`, `seed`, `keys`, `play` and `saved`.
pub fn base_preset(text: &str) -> String {
    let mut is_replaced = false;
    let is_kept = |line: &&str| {
        // Only a top-level key begins a new setting. Indented lines, comments, list items, blank
        // lines and closing brackets belong to the setting before them.
        if !line.starts_with([' ', '\t', '#', '-', '\n', '\r', ']', '}']) {
            let key = line.split(':').next().unwrap_or_default().trim_end();
            is_replaced = REPLACED.contains(&key);
        }
        !is_replaced
    };
    text.split_inclusive('\n')
        .filter(is_kept)
        .collect::<String>()
        .trim_end()
        .to_owned()
}
