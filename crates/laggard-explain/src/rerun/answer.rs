//! What a client gets in a rerun, as data and as a sentence.

use laggard_run::check::run_history::OperationOrigin;
use laggard_sim::data::Value;

use crate::{
    answers::ClientAnswer,
    sentences::{Failure, is_second_person, possessive, prose_list},
};

/// A sentence repeats the original answer only if that has at most this many characters.
const MAX_REPEATED_WIDTH: usize = 24;

/// An answer that the result of a rerun states.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReportedAnswer {
    /// The operation, in both runs.
    pub origin: OperationOrigin,
    /// Its answer without the change, if that run has the operation.
    pub before: Option<ClientAnswer>,
    /// Its answer with the change.
    pub after: ClientAnswer,
}

impl ClientAnswer {
    fn has_values(&self) -> bool {
        matches!(self, Self::Values(_))
    }

    fn is_success(&self) -> bool {
        matches!(self, Self::Ok | Self::Values(_))
    }

    /// Returns the answer as a noun phrase. Values are given with their `key`, if there is one.
    pub(super) fn text(&self, key: Option<&str>) -> String {
        match self {
            Self::Ok => "OK".to_owned(),
            Self::Values(values) => {
                let literals = prose_list(values.iter().map(Value::literal), values.len());
                match (key, values.is_empty()) {
                    (Some(key), true) => format!("no value for {key}"),
                    (Some(key), false) => format!("{key} = {literals}"),
                    (None, true) => "no value".to_owned(),
                    (None, false) => literals,
                }
            }
            Self::Timeout => Failure::Timeout.noun().to_owned(),
            Self::Refusal => Failure::Refused.noun().to_owned(),
            Self::Error => "an error that leaves the outcome unknown".to_owned(),
            Self::Pending => "no answer".to_owned(),
        }
    }
}

impl ReportedAnswer {
    pub(super) fn is_unchanged(&self) -> bool {
        self.before.as_ref() == Some(&self.after)
    }

    /// Returns the sentence without its full stop. `operation` is a noun, such as `write of 175`.
    pub(super) fn sentence(&self, client: &str, operation: &str, key: Option<&str>) -> String {
        let before = self.before.as_ref().map(|it| (it, it.text(None)));
        let (adverb, instead) = match before {
            None => ("", String::new()),
            Some(_) if self.is_unchanged() => (" still", String::new()),
            // An error takes the place of a success, and the events above show a long value.
            Some((before, text))
                if (before.is_success() && !self.after.is_success())
                    || text.chars().count() > MAX_REPEATED_WIDTH =>
            {
                (" now", String::new())
            }
            Some((before, text)) if self.after.has_values() && !before.has_values() => {
                ("", format!(" instead of getting {text}"))
            }
            Some((_, text)) => ("", format!(" instead of {text}")),
        };
        let answer = self.after.text(key);
        if self.after.has_values() {
            format!("{client}{adverb} {} {answer}{instead}", read_verb(client))
        } else {
            let owner = possessive(client);
            format!("{owner} {operation}{adverb} gets {answer}{instead}")
        }
    }
}

fn read_verb(client: &str) -> &'static str {
    if is_second_person(client) {
        "read"
    } else {
        "reads"
    }
}
