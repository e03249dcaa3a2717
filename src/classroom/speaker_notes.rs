//! What the speaker of a lesson sees at each step: a note for the sentence on the screen, the next sentence, and the right
//! answer to a question before the class sees it. All of it comes from the preset and the position in its script.

use std::{iter, sync::Arc};

use crate::scenario::{PredictionChoice, Scenario, ScriptStep, StepAction};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SpeakerNotes {
    /// On the screen now. None before the first sentence.
    pub said: Option<SpeakerPrompt>,
    pub notes: Vec<Arc<str>>,
    /// None after the last sentence.
    pub next: Option<SpeakerPrompt>,
    /// Planned minutes: the remaining ones, and all of the lesson.
    pub minutes: Option<(u32, u32)>,
}

/// A sentence, or a question with its choices.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SpeakerPrompt {
    pub text: Arc<str>,
    pub choices: Vec<PredictionChoice>,
    /// The right choice, if the preset names it.
    pub answer: Option<PredictionChoice>,
}

impl SpeakerNotes {
    /// The notes while `next` is the first step still to run.
    pub fn of(scenario: &Scenario, next: usize) -> Self {
        let script = &scenario.script;
        let is_prompt = |step: &usize| SpeakerPrompt::at(script, *step).is_some();
        let next = next.min(script.len());
        let current = (0..next).rev().find(is_prompt);
        let following = (next..script.len()).find(is_prompt);
        let notes = script[current.unwrap_or(0)..following.unwrap_or(script.len())].iter();
        let prompts_from = |start: usize| (start..script.len()).filter(is_prompt).count();
        let minutes = scenario.lesson.as_ref().map(|lesson| {
            let left = (lesson.minutes as usize * prompts_from(next)).div_ceil(prompts_from(0).max(1));
            (u32::try_from(left).unwrap_or(lesson.minutes), lesson.minutes)
        });
        let prompt = |step: Option<usize>| SpeakerPrompt::at(script, step?);
        let notes = notes.filter_map(|step| step.note.clone()).collect();
        Self { said: prompt(current), notes, next: prompt(following), minutes }
    }

    /// Lines with a label each.
    pub fn rows(&self) -> Vec<(&'static str, String)> {
        let prompt = |label, prompt: &Option<SpeakerPrompt>, otherwise: &str| {
            let text = prompt.as_ref().map_or(otherwise, |prompt| &prompt.text);
            let answer = prompt.as_ref().and_then(SpeakerPrompt::answer_text);
            iter::once((label, text.to_owned())).chain(answer.map(|answer| ("right", answer)))
        };
        let notes = self.notes.iter().map(|note| ("note", note.to_string()));
        let minutes =
            self.minutes.map(|(left, all)| ("left", format!("{left} of {all} minutes, as planned")));
        let current = prompt("now", &self.said, "nothing yet").chain(notes);
        current.chain(prompt("next", &self.next, "the rule, and the end")).chain(minutes).collect()
    }
}

impl SpeakerPrompt {
    /// None if this step shows no text.
    fn at(script: &[ScriptStep], step: usize) -> Option<Self> {
        match &script[step].action {
            StepAction::Say(text) => Some(Self { text: Arc::clone(text), choices: Vec::new(), answer: None }),
            StepAction::Predict { question, choices } => {
                let answer = find_answer(&script[step + 1..], choices);
                Some(Self { text: Arc::clone(question), choices: choices.clone(), answer })
            }
            _ => None,
        }
    }

    /// None if this is no question.
    fn answer_text(&self) -> Option<String> {
        let answer = self.answer.as_ref().map(|choice| format!("{}: {}", choice.letter, choice.text));
        (!self.choices.is_empty()).then(|| answer.unwrap_or_else(|| "the run will tell".to_owned()))
    }
}

/// The choice that the first `answer` before the next question names.
fn find_answer(after: &[ScriptStep], choices: &[PredictionChoice]) -> Option<PredictionChoice> {
    let mut until_next = after.iter().take_while(|step| !matches!(step.action, StepAction::Predict { .. }));
    let returned = until_next.find_map(|step| match &step.action {
        StepAction::Request { returns: Some(values), .. } => Some(PredictionChoice::describe(values)),
        StepAction::Judge { answer, .. } => Some(answer.to_string()),
        _ => None,
    })?;
    choices.iter().find(|choice| *choice.text == *returned).cloned()
}

#[cfg(test)]
mod tests {
    use super::*;

    const LESSON: &str = "title: T\ncluster: {replicas: [oslo, lima]}\ndata: {color: blue}\n\
        lesson: {minutes: 6, predict: P, rule: R}\nscript:\n\
        - {say: One., claim: diverged, note: Greet them.}\n\
        - {write: {key: color, value: green}, note: It is fast.}\n\
        - {predict: Which?, choices: {a: blue, b: green}, note: Most say b.}\n\
        - {read: {key: color, at: lima}, answer: a}\n\
        - {say: Three., claim: diverged}\n";

    fn rows(next: usize) -> String {
        let scenario = Scenario::from_text("lesson", LESSON.as_bytes()).expect("a lesson");
        let rows = SpeakerNotes::of(&scenario, next).rows();
        rows.iter().map(|(head, text)| format!("{head}: {text}")).collect::<Vec<_>>().join("\n")
    }

    #[test]
    fn a_speaker_knows_what_comes_and_what_is_right_before_it_is_asked() {
        assert_eq!(rows(0), "now: nothing yet\nnext: One.\nleft: 6 of 6 minutes, as planned");
        let one = "now: One.\nnote: Greet them.\nnote: It is fast.\nnext: Which?\nright: a: blue\n\
                   left: 4 of 6 minutes, as planned";
        assert_eq!((rows(1), rows(2)), (one.to_owned(), one.to_owned()));
        assert_eq!(
            rows(3),
            "now: Which?\nright: a: blue\nnote: Most say b.\nnext: Three.\nleft: 2 of 6 minutes, as planned"
        );
        assert_eq!(rows(5), "now: Three.\nnext: the rule, and the end\nleft: 0 of 6 minutes, as planned");
    }
}
