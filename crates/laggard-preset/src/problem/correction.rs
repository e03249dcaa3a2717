//! Changes of a file that may remove a problem, and the help that offers those which pass a trial.

use crate::document::DocumentPath;

/// One change of a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Correction {
    /// The place of the new value. An index behind the end of a list appends to it.
    pub target: DocumentPath,
    pub value: CorrectedValue,
    /// The words that offer it.
    pub help: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CorrectedValue {
    /// The value of the wrong setting, which goes away.
    Moved,
    /// YAML to write as it stands.
    Exact(String),
    /// YAML that shows a shape: its names need not be those of the file.
    Example(String),
}

/// The changes for one problem.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Corrections {
    /// Weak guesses, tried first. One that passes is the whole help; the help never mentions the others.
    pub guesses: Vec<Correction>,
    /// The likeliest first. One that passes is the whole help; else the help says why the first setting does not fit.
    pub likely: Vec<Correction>,
    /// Every word that may stand in the place of the wrong one.
    pub choices: Vec<Correction>,
    /// Other kinds of values that may stand there: `a whole number`.
    pub other_kinds: Vec<&'static str>,
    /// The first that passes follows the choices.
    pub examples: Vec<Correction>,
    /// The help if nothing passes.
    pub otherwise: Option<String>,
}

impl Corrections {
    /// `trial` returns the problem that a correction would bring, or `None` if it passes.
    pub fn help(&self, mut trial: impl FnMut(&Correction) -> Option<String>) -> Option<String> {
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
                    "`{}` comes nearest, but then: {problem}",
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
            .map(|it| it.help.clone());
        let list = choices.join(", ");
        let kinds = self.other_kinds.join(" or ");
        Some(match (choices.len(), example) {
            (0, example) => return refusal.or(example).or_else(|| self.otherwise.clone()),
            (_, Some(example)) => format!("the choices here are {list}; or {example}"),
            (_, None) if !kinds.is_empty() => format!("the choices here are {list}, or {kinds}"),
            (1, None) => format!("the only choice here is {list}"),
            (_, None) => format!("the choices here are {list}"),
        })
    }
}

impl Correction {
    /// The keys down to the target, without positions in lists: `script.write.at`.
    fn setting(&self) -> String {
        self.target.keys().collect::<Vec<_>>().join(".")
    }
}
