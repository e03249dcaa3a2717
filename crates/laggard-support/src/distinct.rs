//! Removes duplicates from short lists.

/// Returns the items without duplicates, keeping the first of each. It takes quadratic time.
pub fn distinct<T: PartialEq>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut kept = Vec::new();
    for item in items {
        if !kept.contains(&item) {
            kept.push(item);
        }
    }
    kept
}
