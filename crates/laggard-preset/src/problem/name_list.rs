//! Lists names in a help text, and never more than a reader takes in at a glance.

/// The largest number of names that a help text lists.
pub(super) const MAX_NAMES: usize = 6;

/// Lists the first few `names`, and counts the rest of a `total`.
pub(crate) fn list_names(names: &[String], total: usize) -> String {
    let shown = &names[..names.len().min(MAX_NAMES)];
    let list = shown.join(", ");
    match total.saturating_sub(shown.len()) {
        0 => list,
        rest => format!("{list} and {rest} more"),
    }
}
