//! Finds an order in which a single copy could have served the few operations of a drawing.

use laggard_run::check::run_history::RunOperation;

/// The search gives up after this many steps, because it runs while a frame is drawn.
const MAX_STEPS: usize = 2_000;

/// Returns the indexes of `operations` in an order that respects real time, and in which each read
/// returns the latest write. Returns `None` if it finds no such order.
pub fn linearization(operations: &[&RunOperation]) -> Option<Vec<usize>> {
    let mut prefixes = vec![Vec::new()];
    for _ in 0..MAX_STEPS {
        let prefix = prefixes.pop()?;
        if prefix.len() == operations.len() {
            return Some(prefix);
        }
        let rest = || (0..operations.len()).filter(|index| !prefix.contains(index));
        let first_answer = rest()
            .filter_map(|index| operations[index].returned)
            .min()?;
        for next in rest() {
            if operations[next].start_among(operations) <= first_answer.order
                && may_follow(operations[next], &prefix, operations)
            {
                prefixes.push([&prefix[..], &[next]].concat());
            }
        }
    }
    None
}

/// Returns true if a single copy gives `next` its answer after the operations in `prefix`.
fn may_follow(next: &RunOperation, prefix: &[usize], operations: &[&RunOperation]) -> bool {
    if next.answer.as_ref().is_none_or(|answer| !answer.is_ok()) {
        return false;
    }
    if !next.act.is_read() {
        return next.act.writes_value();
    }
    let is_write =
        |index: &usize| operations[*index].key == next.key && !operations[*index].act.is_read();
    let was_read = |index: &usize| {
        next.versions()
            .iter()
            .any(|version| operations[*index].write() == Some(version.id))
    };
    prefix.iter().copied().rfind(is_write) == (0..operations.len()).filter(is_write).find(was_read)
}
