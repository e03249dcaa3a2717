//! Edits that might fix an error, and the help text that offers them.

use super::name_list::list_names;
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
    /// Probable fixes, the most likely first. The help offers only the first that passes, and does
    /// not mention one that fails.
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

/// What applying a [`Correction`] to the file leads to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum TrialOutcome {
    Passes,
    /// The moved value is of the right kind, but has mistakes of its own.
    FailsInside,
    /// The correction causes the error with this message.
    Fails(String),
}

impl Corrections {
    /// Returns the help text, and the correction if the text offers only one.
    pub(crate) fn choose(
        &self,
        mut trial: impl FnMut(&Correction) -> TrialOutcome,
    ) -> (Option<String>, Option<&Correction>) {
        let mut second_best = None;
        for correction in &self.likely {
            match trial(correction) {
                TrialOutcome::Passes => return (Some(correction.help.clone()), Some(correction)),
                TrialOutcome::FailsInside => second_best = second_best.or(Some(correction)),
                TrialOutcome::Fails(_) => {}
            }
        }
        if let Some(correction) = second_best {
            return (Some(correction.help.clone()), second_best);
        }

        let mut refusal = None;
        let mut choices = Vec::new();
        for choice in &self.choices {
            if let TrialOutcome::Fails(problem) = trial(choice) {
                refusal.get_or_insert(format!("leave it out, because {problem}"));
            } else {
                choices.push(choice.help.clone());
            }
        }

        let mut examples = self.examples.iter();
        let example = examples.find(|example| trial(example) == TrialOutcome::Passes);
        let list = list_names(&choices, choices.len());
        let kinds = self.other_kinds.join(" or ");
        let help = match (choices.len(), example) {
            (0, Some(example)) if refusal.is_none() => {
                return (Some(example.help.clone()), Some(example));
            }
            (0, _) => return (refusal.or_else(|| self.otherwise.clone()), None),
            (_, Some(example)) => format!("the choices here are {list}; or {}", example.help),
            (_, None) if !kinds.is_empty() => format!("the choices here are {list}, or {kinds}"),
            (1, None) => format!("the only choice here is {list}"),
            (_, None) => format!("the choices here are {list}"),
        };
        let help = match self.beyond_choices {
            Some(advice) => format!("{help}; {advice}"),
            None => help,
        };
        (Some(help), None)
    }
}
