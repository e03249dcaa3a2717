//! Collects the text of a file that its format does not define, so that a note can name it.

use crate::problem::quoted;

const MAX_NAMED: usize = 5;

/// The parts of a file that a reader has not used.
#[derive(Debug, Default)]
pub struct IgnoredText {
    named: Vec<String>,
    others: usize,
}

impl IgnoredText {
    pub(super) fn add(&mut self, text: &str, line: usize) {
        self.push(format!("{} (line {line})", quoted(text)));
    }

    pub(super) fn add_field(&mut self, name: &str) {
        self.push(format!("the field {}", quoted(name)));
    }

    pub(super) fn push(&mut self, what: String) {
        if self.named.contains(&what) {
            return;
        }
        if self.named.len() < MAX_NAMED {
            self.named.push(what);
        } else {
            self.others += 1;
        }
    }

    /// Returns a sentence that names the parts, if there are any.
    pub(super) fn note(&self) -> Option<String> {
        let named = self.named.join(", ");
        match self.others {
            _ if named.is_empty() => None,
            0 => Some(format!("Ignored: {named}.")),
            others => Some(format!("Ignored: {named} and {others} more.")),
        }
    }
}
