//! Lists a witness as lines of text.

use super::{Minimality, Witness};
use crate::history::{ObjectHistory, shortened_to};

/// The number of operations that are listed.
const MAX_OPERATIONS: usize = 12;
/// Longer values are shortened in the middle.
const MAX_VALUE_LENGTH: usize = 100;

impl Witness {
    /// Returns the explanation, and a line for each operation, with `>` before the culprit. Of a
    /// long witness, only the operations nearest to the culprit are listed.
    pub fn lines(&self, object: &ObjectHistory) -> Vec<String> {
        let all = &self.operations;
        let place = all.iter().position(|index| *index == self.culprit);
        let returned = object.operations[self.culprit].returned;
        let begun = all
            .iter()
            .filter(|index| Some(object.operations[**index].invoked) <= returned)
            .count();
        let first = begun.saturating_sub(MAX_OPERATIONS).min(place.unwrap_or(0));
        let shown = &all[first..all.len().min(first + MAX_OPERATIONS)];

        let mut lines = self.explanation.to_vec();
        if first > 0 {
            lines.push(format!("  {first} earlier, and then"));
        }
        for index in shown {
            let operation = &object.operations[*index];
            let mark = if *index == self.culprit { ">" } else { " " };
            let description = shortened_to(&operation.to_text(), MAX_VALUE_LENGTH);
            lines.push(format!(
                "{mark} {:<16} process {:<4} {description}",
                operation.lines, operation.process
            ));
        }
        let later = all.len() - first - shown.len();
        if later > 0 {
            lines.push(format!("  and {later} more"));
        }
        if self.minimality == Minimality::Unproved {
            lines.push(
                "  some of these may be unnecessary; checking that would have taken too long"
                    .to_owned(),
            );
        }
        lines
    }
}
