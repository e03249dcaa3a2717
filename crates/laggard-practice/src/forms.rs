//! The five forms of a problem. Each simulates runs, and turns their results into choices.
//!
//! "Always", "never" and "enough" are said only after every run of the search has been played.

use std::cmp::Ordering;

use serde_yaml::Value;

use crate::{
    decision::{Decision, Evidence, Offer},
    error::{Mistake, Within, setting_path},
    experiment::Experiment,
    problem::{Chance, Form, Least, Possible, Problem, Test, Which},
    template::{Item, Scope, entry, words, wrong_kind},
    variables::{combinations, count, values},
};

/// Decides the case that `scope` describes. Returns `None` if none of the choices is right.
pub(crate) fn decide(problem: &Problem, scope: &Scope) -> Result<Option<Decision>, Mistake> {
    let decisions = &problem.known.decisions;
    decisions.get_or_compute(&scope.values_text(), || match problem.form()? {
        Form::Outcome(choices) => outcome(problem, choices, scope),
        Form::Possible(form, test) => Search { problem, test }.possible(form, scope),
        Form::Least(form, test) => Search { problem, test }.least(form, scope),
        Form::Which(form, test) => Search { problem, test }.which(form, scope),
        Form::Chance(form, test) => Search { problem, test }.chance(form, scope),
    })
}

fn outcome(problem: &Problem, choices: &Value, scope: &Scope) -> Result<Option<Decision>, Mistake> {
    let choices = scope.fill_list(choices, "outcome")?;
    let (candidates, distractors): (Vec<_>, Vec<_>) =
        choices.iter().partition(|item| item.value.is_mapping());
    let mut conditions = Vec::new();
    for candidate in &candidates {
        conditions.push(condition_of(candidate)?);
    }
    let Some(answer) = Experiment::new(problem, scope)?.first_that_holds(&conditions)? else {
        return Ok(None);
    };

    let words_of = |item: &Item, value| words(value).map_err(|wrong| wrong.at(item.origin.clone()));
    let condition = &conditions[answer].value;
    let is_model = condition.get("history").is_some();
    let evidence = Evidence {
        scope: scope.clone(),
        claim: is_model.then(|| condition.clone()),
        sentence: words_of(candidates[answer], &candidates[answer].value["say"])?,
    };
    let mut offers = Vec::new();
    for item in candidates.iter().chain(&distractors) {
        let text = item.value.get("choice").unwrap_or(&item.value);
        offers.push(evidence.offer(words_of(item, text)?));
    }
    Ok(Some(Decision {
        offers,
        answer,
        candidates: candidates.len(),
        opening: scope.clone(),
        probability: None,
    }))
}

/// Returns the condition under which a choice of an `outcome` is right. `{equal: [A, B]}` compares
/// two measured values, and becomes a condition of a preset that is always true or always false.
fn condition_of(candidate: &Item) -> Result<Item, Mistake> {
    let Item { value, origin } = candidate;
    if ["choice", "say"].iter().any(|key| value.get(key).is_none()) {
        let expected = "an outcome with `choice`, `when` and `say`";
        return Err(wrong_kind(expected, value).at(origin.clone()));
    }
    let value = match &value["when"] {
        Value::Null => constant(true),
        when => with_equals_decided(when),
    };
    let origin = origin.key("when");
    Ok(Item { value, origin })
}

/// Replaces each `equal` in `condition`, at any depth, by its result.
fn with_equals_decided(condition: &Value) -> Value {
    if let Some([left, right]) = condition["equal"].as_sequence().map(Vec::as_slice) {
        return constant(left == right);
    }
    match condition {
        Value::Sequence(parts) => parts.iter().map(with_equals_decided).collect(),
        Value::Mapping(tests) => {
            let decided = |(key, test): (&Value, _)| (key.clone(), with_equals_decided(test));
            Value::Mapping(tests.iter().map(decided).collect())
        }
        other => other.clone(),
    }
}

/// Returns a condition of a preset that always has this `truth`.
fn constant(truth: bool) -> Value {
    let always = entry("elapsed", 0.into());
    if truth { always } else { entry("not", always) }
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

/// The result of the search with one setting.
struct Trial {
    name: String,
    is_enough: bool,
    evidence: Evidence,
}

fn settings(range: &Value, scope: &Scope) -> Result<Vec<Value>, Mistake> {
    let values = values(range, scope)?.into_iter();
    Ok(values.map(|setting| setting.value).collect())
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
        let runs = combinations(&self.problem.search, scope).within("search")?;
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
            let condition = Item {
                value: scope.fill(&self.test.that).within("test.that")?,
                origin: setting_path("test.that"),
            };
            let experiment = Experiment::new(self.problem, &scope)?;
            let (slot, sentence) = if experiment.first_that_holds(&[condition])?.is_some() {
                findings.probability += run.probability;
                (
                    &mut findings.example,
                    scope.text(&self.test.holds).within("test.holds"),
                )
            } else {
                (
                    &mut findings.counterexample,
                    scope.text(&self.test.fails).within("test.fails"),
                )
            };
            if slot.is_none() {
                let sentence = sentence?;
                *slot = Some(Evidence {
                    scope,
                    sentence,
                    claim: None,
                });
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
            offers.push(evidence.offer(scope.text(choice).within("possible")?));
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
        let settings = settings(&form.setting, scope).within("least.setting")?;
        let opening = self.opening(&settings, form.shown.as_ref(), scope, "least")?;
        for setting in settings {
            let scope = scope.with("setting", setting);
            let text = scope.text(&form.choice).within("least.choice")?;
            if let Some(answer) = answer {
                offers.push(offers[answer].evidence.offer(text));
                continue;
            }
            let Some(found) = self.play(&scope, |found| found.counterexample.is_some())? else {
                return Ok(None);
            };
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
            offers.push(
                highest
                    .evidence
                    .offer(scope.text(none).within("least.none")?),
            );
        }
        for (index, Offer { evidence, .. }) in offers[..settings].iter_mut().enumerate() {
            let verdict = match Some(index).cmp(&answer) {
                Ordering::Less => "Not enough",
                Ordering::Equal => continue,
                Ordering::Greater => "More than enough",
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

    /// A wrong choice is refuted by a run with the first setting about which it is wrong.
    fn which(&self, form: &Which, scope: &Scope) -> Result<Option<Decision>, Mistake> {
        let settings = settings(&form.setting, scope).within("which.setting")?;
        let opening = self.opening(&settings, form.shown.as_ref(), scope, "which")?;
        let mut trials = Vec::new();
        for setting in settings {
            let scope = scope.with("setting", setting);
            let Some(trial) = self.trial(&form.choice, &scope)? else {
                return Ok(None);
            };
            trials.push(trial);
        }
        let [first, second] = &trials[..] else {
            return Err(wrong_kind("two settings", &form.setting).within("which.setting"));
        };

        let mut offers = Vec::new();
        let mut answer = 0;
        for (text, claims) in [
            ("both".to_owned(), [true, true]),
            (format!("only {}", first.name), [true, false]),
            (format!("only {}", second.name), [false, true]),
            ("neither".to_owned(), [false, false]),
        ] {
            let mut judged = trials.iter().zip(claims);
            let refuted = judged.find(|(trial, claim)| trial.is_enough != *claim);
            if refuted.is_none() {
                answer = offers.len();
            }
            let shown = refuted.map_or(first, |(trial, _)| trial);
            offers.push(shown.evidence.offer(text));
        }
        Ok(opening.map(|opening| Decision {
            candidates: offers.len(),
            offers,
            answer,
            opening,
            probability: None,
        }))
    }

    /// Finds out whether the setting of `scope` is enough.
    fn trial(&self, name: &str, scope: &Scope) -> Result<Option<Trial>, Mistake> {
        let name = scope.text(name).within("which.choice")?;
        let Some(found) = self.play(scope, |found| found.counterexample.is_some())? else {
            return Ok(None);
        };
        let is_enough = found.counterexample.is_none();
        let example = found.example.map(|run| self.of_all(run, found.runs));
        Ok(found.counterexample.or(example).map(|evidence| Trial {
            name,
            is_enough,
            evidence,
        }))
    }

    /// Returns the variables of the picture at a question that asks for one of the `settings`.
    /// That picture must not depend on the setting, unless it has a setting that is not a choice.
    fn opening(
        &self,
        settings: &[Value],
        shown: Option<&Value>,
        scope: &Scope,
        form: &str,
    ) -> Result<Option<Scope>, Mistake> {
        let first_run = |setting: &Value| -> Result<Option<Scope>, Mistake> {
            let scope = scope.with("setting", setting.clone());
            let runs = combinations(&self.problem.search, &scope).within("search")?;
            Ok(runs.into_iter().next().map(|run| run.value))
        };
        if let Some(shown) = shown {
            let shown = scope.fill(shown).within("shown").within(form)?;
            if settings.contains(&shown) {
                return Err(Mistake::DrawnChoice.within("shown").within(form));
            }
            return first_run(&shown);
        }

        let mut runs = Vec::new();
        let mut pictures = Vec::new();
        for setting in settings {
            if let Some(run) = first_run(setting)? {
                pictures.push(Experiment::opening(self.problem, &run)?);
                runs.push(run);
            }
        }
        if pictures.iter().any(|other| !other.opens_like(&pictures[0])) {
            return Err(Mistake::DrawnChoice.within(form));
        }
        Ok(runs.into_iter().next())
    }

    /// Returns only the right choice, because the wrong ones are the answers of other cases.
    fn chance(&self, form: &Chance, scope: &Scope) -> Result<Option<Decision>, Mistake> {
        let Some(found) = self.play(scope, |_| false)? else {
            return Ok(None);
        };
        let (Some(example), Some(_)) = (found.example, found.counterexample) else {
            return Ok(None);
        };
        let tries = scope.fill(&form.tries).and_then(|tries| count(&tries));
        let tries = tries.within("chance.tries")?;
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
