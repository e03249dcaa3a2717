//! Finds the correct answer to a question for the class, from the outcome of its read or write, or
//! from a `judge` step.

use laggard_sim::{
    data::Value,
    scenario::{PredictionChoice, StepAction},
};

use crate::{
    class::participants::AnswerState,
    snapshot::{
        Snapshot,
        step_focus::{AnsweringStep, answering_step},
    },
};

/// Returns the correct answer to the question just before script step `after`, or `None` until the
/// operation has ended. An answer that equals one of the choices has that choice's wording.
pub fn outcome(snapshot: &Snapshot, after: usize) -> Option<AnswerState> {
    let steps = snapshot.scenario.script.iter().enumerate().skip(after);
    let mut steps =
        steps.take_while(|(_, step)| !matches!(step.action, StepAction::Predict { .. }));
    if let Some((index, _)) =
        steps.find(|(_, step)| matches!(step.action, StepAction::Judge { .. }))
    {
        let judged = snapshot.script.judged.as_ref()?;
        return (judged.step == index && snapshot.script.next > index)
            .then(|| AnswerState::Known(judged.choice.clone()));
    }

    let Some(AnsweringStep {
        index,
        operation: read,
        expected,
    }) = answering_step(&snapshot.scenario.script, after)
    else {
        return Some(AnswerState::Unspecified);
    };
    if snapshot.script.next <= index {
        return None;
    }
    let operation = snapshot
        .operations
        .operations
        .iter()
        .rev()
        .find(|operation| {
            operation.client == read.client
                && operation.key == read.key
                && *operation.act == read.action
        })?;

    let right = operation
        .answer
        .as_ref()
        .map_or(&[PredictionChoice::ERROR][..], PredictionChoice::matching);
    if let Some(general) = right.last() {
        let offered = snapshot.scenario.script[..after]
            .iter()
            .rev()
            .find_map(|step| match &step.action {
                StepAction::Predict { choices, .. } => Some(choices),
                _ => None,
            });
        let offered = offered.map_or(&[][..], |choices| &choices[..]);
        let chosen = offered
            .iter()
            .map(|choice| &*choice.text)
            .find(|text| right.contains(text));
        return Some(AnswerState::Known(chosen.unwrap_or(general).into()));
    }

    let sorted = |mut values: Vec<Value>| {
        values.sort();
        values
    };
    let found = operation
        .versions()
        .iter()
        .flat_map(|version| version.value.elements());
    let found = sorted(found.cloned().collect());
    // Prefer the preset's list, because it has the values in the same order as the choice.
    let expected = expected.filter(|expected| sorted(expected.to_vec()) == found);
    Some(AnswerState::Known(
        PredictionChoice::describe(expected.unwrap_or(&found)).into(),
    ))
}
