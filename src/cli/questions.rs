//! Checks that each question of a script has exactly one right choice.
//!
//! This reads only the script. The run then tests the `answer` that the script gives.

use std::collections::BTreeSet;

use laggard_run::{ExpectationResult, check::Verdict};
use laggard_sim::{
    RunPosition,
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
            results.push(ExpectationResult::other(step.line, "the question", verdict));
        }
    }
    results
}

/// Says what is wrong with a question and what to write instead. `later` are the steps after it.
fn mistake(choices: &[PredictionChoice], later: &[ScriptStep]) -> Option<String> {
    let answers: Vec<String> = later
        .iter()
        .take_while(|step| !matches!(step.action, StepAction::Predict { .. }))
        .filter_map(expected_answer)
        .collect();
    let right: Vec<String> = choices
        .iter()
        .filter(|choice| answers.iter().any(|answer| is_same(answer, &choice.text)))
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
                "let all choices differ, and write only one `answer` before the next question";
            Some(format!(
                "the choices {} are right; {help}",
                right.join(" and ")
            ))
        }
    }
}

/// Returns the text of the choice that the `answer` of a step names.
fn expected_answer(step: &ScriptStep) -> Option<String> {
    match &step.action {
        StepAction::Request { returns, .. } => returns.as_deref().map(PredictionChoice::describe),
        StepAction::Judge { answer, .. } => Some(answer.to_string()),
        _ => None,
    }
}

/// Returns true if two choices name the same values, because a read returns siblings in no order.
fn is_same(one: &str, other: &str) -> bool {
    let one: BTreeSet<&str> = one.split(" and ").collect();
    let other: BTreeSet<&str> = other.split(" and ").collect();
    one == other
}
