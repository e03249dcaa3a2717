//! Resolves the questions of a script: the choices of a `predict` step, and the step that answers it.

use std::collections::BTreeMap;

use laggard_sim::{
    data::Value,
    scenario::{PredictionChoice, StepAction},
};

use super::{PresetResolver, script::ScriptState};
use crate::{
    document::PathRef,
    file::{ConditionConfig, ExpectedValues},
    problem::quoted,
};

impl PresetResolver<'_> {
    /// Resolves the choices of a `predict` step, and keeps them for the step that answers it.
    pub(super) fn choices(
        &mut self,
        written: &BTreeMap<String, ExpectedValues>,
        state: &mut ScriptState,
        at: PathRef,
    ) -> Vec<PredictionChoice> {
        if written.len() < 2 {
            self.add_error(
                at,
                "there is nothing to choose from",
                "give at least two choices",
            );
        }
        let mut choices = Vec::new();
        let mut outcomes = BTreeMap::new();
        for (letter, outcome) in written {
            let at = at.key(letter);
            let values = self.expected_values(outcome, &at);
            if let Ok(letter) = letter.parse::<char>()
                && letter.is_alphanumeric()
            {
                choices.push(PredictionChoice::of_values(letter, values.clone()));
                outcomes.insert(letter, values);
            } else {
                let problem = self
                    .report
                    .add_at_key(&at, format!("{} is not a letter", quoted(letter)));
                problem.help = Some(
                    "a choice must be labelled with one letter or digit, such as `a`".to_owned(),
                );
            }
        }

        let is_offered = |text: &str| choices.iter().any(|choice| *choice.text == *text);
        let special = [PredictionChoice::REFUSED, PredictionChoice::TIMEOUT]
            .into_iter()
            .find(|text| is_offered(text));
        if let Some(special) = special
            && is_offered(PredictionChoice::ERROR)
        {
            let message = format!("`an error` includes `{special}`, so two choices can be right");
            self.add_error(
                at,
                message,
                "offer `refused` and `a timeout`, or `an error` alone",
            );
        }
        state.choices = Some(outcomes);
        choices
    }

    /// Returns the values of the choice `letter` in the latest question. If there is no such choice,
    /// reports an error and returns `None`.
    pub(super) fn answer(
        &mut self,
        letter: &str,
        state: &ScriptState,
        at: PathRef,
    ) -> Option<Vec<Value>> {
        let Some(choices) = &state.choices else {
            let help = "put a `predict` step with `choices` before this one";
            self.add_error(at, "no question has been asked yet", help);
            return None;
        };
        let values = letter
            .parse::<char>()
            .ok()
            .and_then(|letter| choices.get(&letter))
            .cloned();
        if values.is_none() {
            let letters: Vec<String> = choices
                .keys()
                .map(|letter| quoted(&letter.to_string()))
                .collect();
            let message = format!("{} is not a choice of the latest `predict`", quoted(letter));
            self.add_error(
                at,
                message,
                format!("the choices are {}", letters.join(", ")),
            );
        }
        values
    }

    /// Like [`Self::answer`], but also reports a choice that is not a possible outcome of a write.
    pub(super) fn write_answer(
        &mut self,
        letter: &str,
        state: &ScriptState,
        at: PathRef,
    ) -> Option<Vec<Value>> {
        let values = self.answer(letter, state, at)?;
        let text = PredictionChoice::describe(&values);
        if text != PredictionChoice::OK && !PredictionChoice::FAILURES.contains(&&*text) {
            let message = format!("a write cannot end with {}", quoted(&text));
            self.add_error(
                at,
                message,
                "its choices are `OK`, `refused`, `a timeout` and `an error`",
            );
        }
        Some(values)
    }

    /// Resolves a `judge` step. `answer` is the letter of the correct choice.
    pub(super) fn judge(
        &mut self,
        conditions: &BTreeMap<String, ConditionConfig>,
        answer: &str,
        state: &ScriptState,
        at: PathRef,
    ) -> StepAction {
        let Some(correct) = self.answer(answer, state, &at.key("answer")) else {
            return StepAction::Judge {
                choices: Vec::new(),
                answer: PredictionChoice::describe(&[]).into(),
            };
        };
        let judge_at = at.key("judge");
        if !conditions.contains_key(answer) {
            let message = format!("the right answer {} has no condition", quoted(answer));
            let help = "give it one, such as `{b: {lost_writes: 1}}`";
            self.add_error(&judge_at, message, help);
        }

        let mut choices = Vec::new();
        for (letter, condition) in conditions {
            let at = judge_at.key(letter);
            let values = self.answer(letter, state, &at).unwrap_or_default();
            let text = PredictionChoice::describe(&values).into();
            choices.push((text, self.condition(condition, &at)));
        }
        StepAction::Judge {
            choices,
            answer: PredictionChoice::describe(&correct).into(),
        }
    }
}
