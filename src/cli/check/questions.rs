//! Checks that each question of a script has exactly one right choice.
//!
//! This reads only the script. The run then tests the `answer` that the script gives.

use std::collections::BTreeSet;

use laggard_run::{ExpectationResult, check::Verdict};
use laggard_sim::{
    RunPosition,
    data::Value,
    scenario::{PredictionChoice, ScriptStep, StepAction},
};

/// Returns a failed check for each question that has no right choice, or more than one.
pub(super) fn check_questions(script: &[ScriptStep]) -> Vec<ExpectationResult> {
    let mut results = Vec::new();
    for (index, step) in script.iter().enumerate() {
        if let StepAction::Predict { choices, .. } = &step.action
            && let Some(why) = mistake(choices, &script[index + 1..])
        {
            let verdict = Verdict::from_evidence(Some(why), RunPosition::default());
            results.push(ExpectationResult::other(
                Some(step.line),
                "the question",
                verdict,
            ));
        }
    }
    results
}

/// Says what is wrong with a question and what to write instead. `later` are the steps after it.
fn mistake(choices: &[PredictionChoice], later: &[ScriptStep]) -> Option<String> {
    let answering: Vec<&ScriptStep> = later
        .iter()
        .take_while(|step| !matches!(step.action, StepAction::Predict { .. }))
        .collect();
    let right: Vec<String> = choices
        .iter()
        .filter(|choice| answering.iter().any(|step| is_answer(choice, step)))
        .map(|choice| format!("`{}`", choice.letter))
        .collect();

    match right.len() {
        0 => {
            let help = "write `answer`, with the letter of the right choice, beside the `read`, \
                        `write` or `judge` that shows it";
            Some(format!("nothing answers it; {help}"))
        }
        1 => None,
        _ => {
            let help =
                "make all choices different, and write only one `answer` before the next question";
            Some(format!(
                "the choices {} are right; {help}",
                right.join(" and ")
            ))
        }
    }
}

/// Returns true if `choice` is the `answer` of `step`.
fn is_answer(choice: &PredictionChoice, step: &ScriptStep) -> bool {
    match &step.action {
        StepAction::Request {
            returns: Some(returns),
            ..
        } => stands_for(choice, returns),
        StepAction::Judge { answer, .. } => *answer == choice.text,
        _ => false,
    }
}

/// Returns true if `choice` reads like `returned`, or has the same values in another order, because
/// a read returns siblings in no order.
fn stands_for(choice: &PredictionChoice, returned: &[Value]) -> bool {
    let is_same_set =
        |values: &[Value]| values.iter().collect::<BTreeSet<_>>() == returned.iter().collect();
    *choice.text == PredictionChoice::describe(returned)
        || choice.values.as_deref().is_some_and(is_same_set)
}
