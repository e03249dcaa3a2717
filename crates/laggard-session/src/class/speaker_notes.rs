//! The speaker's notes for each step of a lesson: the current prompt, the next prompt, and the
//! right answer to a question. They depend only on the preset and the position in its script.

use laggard_sim::scenario::{PredictionChoice, Scenario, ScriptStep, StepAction};

/// A label and its text.
pub type NotesRow = (&'static str, String);

/// Returns the notes for the moment when `next` is the index of the script's next step.
pub fn speaker_notes(scenario: &Scenario, next: usize) -> Vec<NotesRow> {
    let script = &scenario.script;
    let is_prompt = |step: &usize| script[*step].prompt().is_some();
    let next = next.min(script.len());
    let current = (0..next).rev().find(is_prompt);
    let following = (next..script.len()).find(is_prompt);

    let mut rows = prompt_rows(script, "now", current, "nothing yet");
    let steps = script[current.unwrap_or(0)..following.unwrap_or(script.len())].iter();
    rows.extend(steps.filter_map(|step| Some(("note", step.note.as_ref()?.to_string()))));
    rows.extend(prompt_rows(
        script,
        "next",
        following,
        "the rule, and the end",
    ));
    if let Some(lesson) = &scenario.lesson {
        let prompts_from = |start: usize| (start..script.len()).filter(is_prompt).count();
        let minutes_left =
            (lesson.minutes as usize * prompts_from(next)).div_ceil(prompts_from(0).max(1));
        rows.push((
            "left",
            format!("{minutes_left} of {} minutes, as planned", lesson.minutes),
        ));
    }
    rows
}

/// Returns the prompt of `step` and its right answer, or the text `otherwise` without a step.
fn prompt_rows(
    script: &[ScriptStep],
    label: &'static str,
    step: Option<usize>,
    otherwise: &str,
) -> Vec<NotesRow> {
    let text = step
        .and_then(|step| script[step].prompt())
        .unwrap_or(otherwise);
    let answer = step.and_then(|step| right_answer(script, step));
    let mut rows: Vec<NotesRow> = vec![(label, text.to_owned())];
    if let Some(answer) = answer {
        rows.push(("right", answer));
    }
    rows
}

/// Returns the right answer, or `None` if this step is not a question with choices.
fn right_answer(script: &[ScriptStep], step: usize) -> Option<String> {
    let StepAction::Predict { choices, .. } = &script[step].action else {
        return None;
    };
    if choices.is_empty() {
        return None;
    }
    Some(match find_answer(&script[step + 1..], choices) {
        Some(choice) => format!("{}: {}", choice.letter, choice.text),
        None => "the run will tell".to_owned(),
    })
}

/// Returns the choice named by the first `answer` before the next question.
fn find_answer(after: &[ScriptStep], choices: &[PredictionChoice]) -> Option<PredictionChoice> {
    let mut until_next = after
        .iter()
        .take_while(|step| !matches!(step.action, StepAction::Predict { .. }));
    let returned = until_next.find_map(|step| match &step.action {
        StepAction::Request {
            returns: Some(values),
            ..
        } => Some(PredictionChoice::describe(values)),
        StepAction::Judge { answer, .. } => Some(answer.to_string()),
        _ => None,
    })?;
    choices
        .iter()
        .find(|choice| *choice.text == *returned)
        .cloned()
}

#[cfg(test)]
mod tests {
    use laggard_testkit::scenario;

    use super::*;

    const LESSON: &str = "title: T\ncluster: {replicas: [oslo, lima]}\ndata: {color: blue}\n\
        lesson: {minutes: 6, predict: P, rule: R}\nscript:\n\
        - {say: One., claim: diverged, note: Greet them.}\n\
        - {write: {key: color, value: green}, note: It is fast.}\n\
        - {predict: Which?, choices: {a: blue, b: green}, note: Most say b.}\n\
        - {read: {key: color, at: lima}, answer: a}\n\
        - {say: Three., claim: diverged}\n";

    fn rows(next: usize) -> String {
        let scenario = scenario(LESSON);
        let rows = speaker_notes(&scenario, next);
        rows.iter()
            .map(|(head, text)| format!("{head}: {text}"))
            .collect::<Vec<_>>()
            .join("\n")
    }

    #[test]
    fn a_speaker_knows_what_comes_and_what_is_right_before_it_is_asked() {
        assert_eq!(
            rows(0),
            "now: nothing yet\nnext: One.\nleft: 6 of 6 minutes, as planned"
        );
        let one = "now: One.\nnote: Greet them.\nnote: It is fast.\nnext: Which?\nright: a: blue\n\
                   left: 4 of 6 minutes, as planned";
        assert_eq!((rows(1), rows(2)), (one.to_owned(), one.to_owned()));
        assert_eq!(
            rows(3),
            "now: Which?\nright: a: blue\nnote: Most say b.\nnext: Three.\nleft: 2 of 6 minutes, as planned"
        );
        assert_eq!(
            rows(5),
            "now: Three.\nnext: the rule, and the end\nleft: 0 of 6 minutes, as planned"
        );
    }
}
