//! Finds the correct answer to a question for the class, from the outcome of its read or write, or
//! from a `judge` step.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    data::Value,
    scenario::{PredictionChoice, ScriptStep, StepAction},
};

use crate::{
    audience::AnswerState,
    snapshot::{Snapshot, step_focus::answering_step},
};

/// Returns the correct answer to the question just before script step `after`, or `None` until the
/// operation has ended. An answer that equals one of the choices has that choice's wording.
pub fn correct_answer(snapshot: &Snapshot, after: usize) -> Option<AnswerState> {
    let script = &snapshot.scenario.script;
    if let Some(index) = find_judge_step(script, after) {
        let judged = snapshot.script.judged.as_ref()?;
        let is_done = judged.step == index && snapshot.script.next > index;
        return is_done.then(|| AnswerState::Known(judged.choice.clone()));
    }

    let Some(step) = answering_step(script, after) else {
        return Some(AnswerState::Unspecified);
    };
    if snapshot.script.next <= step.index {
        return None;
    }
    let request = step.operation;
    let operation = snapshot.operations.operations.iter().rfind(|operation| {
        operation.client == request.client
            && operation.key == request.key
            && *operation.act == request.action
    })?;
    let text = match describe_outcome(operation, last_choices(&script[..after])) {
        Some(text) => text.into(),
        None => describe_values(operation, step.expected).into(),
    };
    Some(AnswerState::Known(text))
}

/// Returns the index of the first `judge` step from `start` on, unless a question comes before it.
fn find_judge_step(script: &[ScriptStep], start: usize) -> Option<usize> {
    (start..script.len())
        .take_while(|index| !matches!(script[*index].action, StepAction::Predict { .. }))
        .find(|index| matches!(script[*index].action, StepAction::Judge { .. }))
}

/// Returns the choices of the last question among `steps`.
fn last_choices(steps: &[ScriptStep]) -> &[PredictionChoice] {
    let choices = steps.iter().rev().find_map(|step| match &step.action {
        StepAction::Predict { choices, .. } => Some(&choices[..]),
        _ => None,
    });
    choices.unwrap_or_default()
}

/// Returns the words for an acknowledgement or an error, preferring those that one of the `choices`
/// uses. Returns `None` if the operation has read values.
fn describe_outcome<'a>(
    operation: &RunOperation,
    choices: &'a [PredictionChoice],
) -> Option<&'a str> {
    let matching = match &operation.answer {
        Some(answer) => PredictionChoice::matching(answer),
        None => &[PredictionChoice::ERROR],
    };
    let most_general = *matching.last()?;
    let mut offered = choices.iter().map(|choice| &*choice.text);
    Some(
        offered
            .find(|text| matching.contains(text))
            .unwrap_or(most_general),
    )
}

fn describe_values(read: &RunOperation, expected: Option<&[Value]>) -> String {
    let sorted = |mut values: Vec<Value>| {
        values.sort();
        values
    };
    let found = read
        .versions()
        .iter()
        .flat_map(|version| version.value.elements());
    let found = sorted(found.cloned().collect());
    // Prefer the preset's list, because it has the values in the same order as the choice.
    let expected = expected.filter(|expected| sorted(expected.to_vec()) == found);
    PredictionChoice::describe(expected.unwrap_or(&found))
}
