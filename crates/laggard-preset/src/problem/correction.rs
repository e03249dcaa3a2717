//! Edits that might fix an error, and the help text that offers them.

use crate::document::DocumentPath;

/// One edit of a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Correction {
    /// The path of the new value. An index past the end of a list appends to the list.
    pub target: DocumentPath,
    pub value: CorrectedValue,
    /// The text that offers this edit to the user.
    pub help: String,
}

/// The value that a [`Correction`] writes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum CorrectedValue {
    /// The value of the wrong setting, which is removed from its old place.
    Moved,
    /// YAML that the user can write exactly like this.
    Exact(String),
    /// YAML that only shows the expected shape. The names in it need not exist in the file.
    Example(String),
}

/// The candidate edits for one error. A candidate passes if applying it causes no new error.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Corrections {
    /// Weak guesses, which are tried first. If one passes, the help offers only the first that
    /// passes. If none passes, they are not mentioned.
    pub guesses: Vec<Correction>,
    /// Probable fixes, the most likely first. If one passes, the help offers only the first that
    /// passes. If none passes, the help may explain why the first fix that moves a setting does not
    /// work.
    pub likely: Vec<Correction>,
    /// All keywords that the schema allows in place of the wrong one.
    pub choices: Vec<Correction>,
    /// The other kinds of value that the schema allows there, such as `a whole number`.
    pub other_kinds: Vec<&'static str>,
    /// Examples of the expected shape. The first that passes is shown after the choices.
    pub examples: Vec<Correction>,
    /// Advice for a user whom none of the choices suits. It is shown after them.
    pub beyond_choices: Option<&'static str>,
    /// The help text to show if no candidate passes.
    pub otherwise: Option<String>,
}

impl Corrections {
    /// Returns the help text. `trial` returns the message of the error that a correction would
    /// cause, or `None` if the correction passes.
    pub(crate) fn help(
        &self,
        mut trial: impl FnMut(&Correction) -> Option<String>,
    ) -> Option<String> {
        if let Some(guess) = self.guesses.iter().find(|guess| trial(guess).is_none()) {
            return Some(guess.help.clone());
        }

        let mut refusal = None;
        for correction in &self.likely {
            let Some(problem) = trial(correction) else {
                return Some(correction.help.clone());
            };
            if correction.value == CorrectedValue::Moved {
                refusal.get_or_insert(format!(
                    "you may mean `{}`, but {problem}",
                    correction.setting()
                ));
            }
        }

        let mut choices = Vec::new();
        for choice in &self.choices {
            if let Some(problem) = trial(choice) {
                refusal.get_or_insert(format!("none of the usual words fits here: {problem}"));
            } else {
                choices.push(&*choice.help);
            }
        }

        let example = self
            .examples
            .iter()
            .find(|example| trial(example).is_none())
            .map(|example| example.help.clone());
        let list = choices.join(", ");
        let kinds = self.other_kinds.join(" or ");
        let help = match (choices.len(), example) {
            (0, example) => return refusal.or(example).or_else(|| self.otherwise.clone()),
            (_, Some(example)) => format!("the choices here are {list}; or {example}"),
            (_, None) if !kinds.is_empty() => format!("the choices here are {list}, or {kinds}"),
            (1, None) => format!("the only choice here is {list}"),
            (_, None) => format!("the choices here are {list}"),
        };
        Some(match self.beyond_choices {
            Some(advice) => format!("{help}; {advice}"),
            None => help,
        })
    }
}

impl Correction {
    /// Returns the keys of the target without list indices, such as `script.write.at`.
    fn setting(&self) -> String {
        self.target.keys().collect::<Vec<_>>().join(".")
    }
}
