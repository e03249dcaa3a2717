//! The parts of the description of an outcome, which all systems share.

use laggard_sim::action::OperationKind::{self, Read, Write};

/// The name of an outcome, its reason, and what the client can do about it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OutcomeText {
    /// The error code of the real system in capitals, or else a few plain words.
    pub label: String,
    /// A clause that begins with a name or a number.
    pub reason: String,
    /// Advice for an HTTP client. It may name query parameters.
    pub advice: String,
}

impl OutcomeText {
    /// Returns the reason, preceded by the real system's error code if there is one.
    pub(crate) fn with_code(&self) -> String {
        let word = self.label.split(' ').next().unwrap_or_default();
        let is_code = word.len() > 3 && word.chars().all(|letter| letter.is_ascii_uppercase());
        if is_code {
            format!("{word}, {}", self.reason)
        } else {
            self.reason.clone()
        }
    }
}

pub(super) fn text(label: &str, reason: String, advice: &str) -> OutcomeText {
    OutcomeText {
        label: label.into(),
        reason,
        advice: advice.into(),
    }
}

/// Returns the advice for a client that does not know whether its operation took effect.
pub fn unknown_outcome_advice(operation: OperationKind) -> &'static str {
    match operation {
        Read => "Ask again, ask another replica (?at=NAME), or use a lower level.",
        Write => "A write may or may not take effect. Read the key before you write again.",
    }
}
