//! The four forms of a problem. Each plays runs, and turns their results into choices.
//!
//! "Always", "never" and "enough" are said only after every run of the search has been played.

use std::cmp::Ordering;

use serde_yaml::Value;

use crate::{
    error::Mistake,
    experiment::Experiment,
    problem::{Chance, Form, Least, Possible, Problem, Test},
    template::{Scope, flatten, words, wrong_kind},
    variables::{combinations, count, values},
};

/// The choices of one case.
#[derive(Debug)]
pub(crate) struct Decision {
    pub(crate) offers: Vec<Offer>,
    /// The index of the right choice.
    pub(crate) answer: usize,
    /// The choices from this index on are wrong in every case.
    pub(crate) candidates: usize,
    /// The variables of the run that is shown with the question. It does not depend on the answer.
    pub(crate) opening: Scope,
    /// The answer of the form `chance`, from 0 to 1.
    pub(crate) probability: Option<f64>,
}

/// A choice, and what is shown to a student who picks it.
#[derive(Debug, Clone)]
pub(crate) struct Offer {
    pub(crate) text: String,
    pub(crate) evidence: Evidence,
}

/// A run, and the sentence at its end.
#[derive(Debug, Clone)]
pub(crate) struct Evidence {
    pub(crate) scope: Scope,
    pub(crate) sentence: String,
}

/// Decides the case that `scope` describes. Returns `None` if none of the choices is right.
pub(crate) fn decide(problem: &Problem, scope: &Scope) -> Result<Option<Decision>, Mistake> {
    match problem.form()? {
        Form::Outcome(choices) => outcome(problem, choices, scope),
        Form::Possible(form, test) => Search { problem, test }.possible(form, scope),
        Form::Least(form, test) => Search { problem, test }.least(form, scope),
        Form::Chance(form, test) => Search { problem, test }.chance(form, scope),
    }
}

fn outcome(problem: &Problem, choices: &Value, scope: &Scope) -> Result<Option<Decision>, Mistake> {
    let mut candidates = Vec::new();
    let mut distractors = Vec::new();
    for choice in flatten(scope.fill(choices)?) {
        if !choice.is_mapping() {
            distractors.push(choice);
        } else if ["choice", "when", "say"]
            .iter()
            .all(|key| choice.get(key).is_some())
        {
            candidates.push(choice);
        } else {
            return Err(wrong_kind(
                "an outcome with `choice`, `when` and `say`",
                &choice,
            ));
        }
    }
    let conditions: Vec<Value> = candidates
        .iter()
        .map(|candidate| candidate["when"].clone())
        .collect();
    let Some(answer) = Experiment::new(problem, scope)?.first_that_holds(&conditions)? else {
        return Ok(None);
    };

    let evidence = Evidence {
        scope: scope.clone(),
        sentence: words(&candidates[answer]["say"])?,
    };
    let mut offers = Vec::new();
    for text in candidates
        .iter()
        .map(|candidate| &candidate["choice"])
        .chain(&distractors)
    {
        offers.push(evidence.offer(words(text)?));
    }
    Ok(Some(Decision {
        offers,
        answer,
        candidates: candidates.len(),
        opening: scope.clone(),
        probability: None,
    }))
}

impl Evidence {
    pub(crate) fn offer(&self, text: String) -> Offer {
        Offer {
            text,
            evidence: self.clone(),
        }
    }
}

struct Search<'a> {
    problem: &'a Problem,
    test: &'a Test,
}

/// What a search has found.
struct Findings {
    /// The variables of the first run.
    first: Scope,
    /// The number of runs in the whole search.
    runs: usize,
    /// The first run in which the test holds.
    example: Option<Evidence>,
    /// The first run in which the test fails.
    counterexample: Option<Evidence>,
    /// The probability of the runs in which the test holds.
    probability: f64,
}

impl Search<'_> {
    /// Adds to the sentence about one run that all `runs` of the search end in the same way.
    fn of_all(&self, mut evidence: Evidence, runs: usize) -> Evidence {
        if runs > 1 {
            let cases = self.test.cases.as_deref().unwrap_or("cases");
            evidence.sentence = format!("{} All {runs} {cases} end this way.", evidence.sentence);
        }
        evidence
    }

    /// Plays the runs until `is_decided`. Returns `None` if the search has no run.
    fn play(
        &self,
        scope: &Scope,
        is_decided: fn(&Findings) -> bool,
    ) -> Result<Option<Findings>, Mistake> {
        let runs = combinations(&self.problem.search, scope)?;
        let Some(first) = runs.first() else {
            return Ok(None);
        };
        let mut findings = Findings {
            first: first.value.clone(),
            runs: runs.len(),
            example: None,
            counterexample: None,
            probability: 0.0,
        };
        for run in runs {
            let scope = run.value;
            let condition = scope.fill(&self.test.that)?;
            let experiment = Experiment::new(self.problem, &scope)?;
            let (slot, sentence) = if experiment.first_that_holds(&[condition])?.is_some() {
                findings.probability += run.probability;
                (&mut findings.example, &self.test.holds)
            } else {
                (&mut findings.counterexample, &self.test.fails)
            };
            if slot.is_none() {
                let sentence = scope.text(sentence)?;
                *slot = Some(Evidence { scope, sentence });
            }
            if is_decided(&findings) {
                break;
            }
        }
        Ok(Some(findings))
    }

    fn possible(&self, form: &Possible, scope: &Scope) -> Result<Option<Decision>, Mistake> {
        let has_both = |found: &Findings| found.example.is_some() && found.counterexample.is_some();
        let Some(found) = self.play(scope, has_both)? else {
            return Ok(None);
        };
        let always = form.always.as_ref();
        let sometimes = Some(&form.sometimes);
        let never = form.never.as_ref();
        let right = match (&found.example, &found.counterexample) {
            (Some(_), Some(_)) => sometimes,
            (Some(_), None) => always,
            (None, _) => never,
        };
        let Some(right) = right else {
            return Ok(None);
        };

        let mut offers = Vec::new();
        let mut answer = 0;
        for choice in [always, sometimes, never].into_iter().flatten() {
            let evidence = match (&found.example, &found.counterexample) {
                (Some(example), Some(_)) if Some(choice) == never || always.is_none() => {
                    example.clone()
                }
                (Some(_), Some(counterexample)) => counterexample.clone(),
                (Some(only), None) | (None, Some(only)) => self.of_all(only.clone(), found.runs),
                (None, None) => return Ok(None),
            };
            if choice == right {
                answer = offers.len();
            }
            offers.push(evidence.offer(scope.text(choice)?));
        }
        Ok(Some(Decision {
            candidates: offers.len(),
            offers,
            answer,
            opening: found.first,
            probability: None,
        }))
    }

    /// A setting that is too low is refuted by a run that fails with it. One that is too high is
    /// refuted by a run with the least setting.
    fn least(&self, form: &Least, scope: &Scope) -> Result<Option<Decision>, Mistake> {
        let mut offers: Vec<Offer> = Vec::new();
        let mut answer: Option<usize> = None;
        let mut opening = None;
        for setting in values(&form.setting, scope)? {
            let scope = scope.with("setting", setting.value);
            let text = scope.text(&form.choice)?;
            if let Some(answer) = answer {
                offers.push(offers[answer].evidence.offer(text));
                continue;
            }
            let Some(found) = self.play(&scope, |found| found.counterexample.is_some())? else {
                return Ok(None);
            };
            opening.get_or_insert(found.first);
            if let Some(counterexample) = found.counterexample {
                offers.push(counterexample.offer(text));
            } else if let Some(example) = found.example {
                answer = Some(offers.len());
                offers.push(self.of_all(example, found.runs).offer(text));
            }
        }
        let settings = offers.len();
        if let (Some(none), Some(highest)) = (&form.none, offers.last()) {
            answer.get_or_insert(offers.len());
            offers.push(highest.evidence.offer(scope.text(none)?));
        }
        for (index, Offer { evidence, .. }) in offers[..settings].iter_mut().enumerate() {
            let verdict = match Some(index).cmp(&answer) {
                Ordering::Less => "Not enough",
                Ordering::Equal => continue,
                Ordering::Greater => "Less is enough",
            };
            evidence.sentence = format!("{verdict}. {}", evidence.sentence);
        }
        Ok(answer.zip(opening).map(|(answer, opening)| Decision {
            candidates: offers.len(),
            offers,
            answer,
            opening,
            probability: None,
        }))
    }

    /// Returns only the right choice, because the wrong ones are the answers of other cases.
    fn chance(&self, form: &Chance, scope: &Scope) -> Result<Option<Decision>, Mistake> {
        let Some(found) = self.play(scope, |_| false)? else {
            return Ok(None);
        };
        let (Some(example), Some(_)) = (found.example, found.counterexample) else {
            return Ok(None);
        };
        let tries = count(&scope.fill(&form.tries)?)?;
        let all_fail: f64 = (0..tries).map(|_| 1.0 - found.probability).product();
        Ok(percent_text(1.0 - all_fail).map(|text| Decision {
            offers: vec![example.offer(text)],
            answer: 0,
            candidates: 1,
            opening: found.first,
            probability: Some(1.0 - all_fail),
        }))
    }
}

/// Writes a probability with one decimal. Returns `None` if it would look certain or impossible.
fn percent_text(probability: f64) -> Option<String> {
    // An exact half, such as 43.75 %, is rounded up even if the sum came out slightly lower.
    let percent = (1_000.0 * probability + 1e-6).round() / 10.0;
    (percent > 0.0 && percent < 100.0).then(|| format!("{percent:.1} %"))
}
