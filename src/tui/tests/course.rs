//! The course, walked by key presses alone.

use crate::{
    lab::LessonPrompt,
    scenario::{Scenario, StepAction, lesson_names},
    sentences::Refusal,
    tui::{registry::KeymapLayer, ui::SummaryPage},
};

use super::stage::Stage;
use goals::REACHED;

#[path = "../../../tests/keys/goals.rs"]
mod goals;

/// More would not fit into a class.
const MOST_PRESSES: usize = 12;
const MINUTES: u32 = 45;

fn lesson(name: &str) -> Scenario {
    Scenario::find(name).expect("built in")
}

/// Presses `n`, or `answer` and Enter at a question, and lets the story come to its next sentence; says what it said.
pub(super) fn go_on(stage: &mut Stage, answer: &str) -> Option<String> {
    if stage.ui.layer() == KeymapLayer::Question {
        stage.keys(answer);
        stage.keys("⏎");
    } else {
        stage.keys("n");
    }
    for _ in 0..200 {
        if stage.snapshot().script.waits_for.is_none() {
            break;
        }
        stage.wait(500);
    }
    let snapshot = stage.snapshot();
    assert_eq!(snapshot.script.waits_for, None, "it waits in vain");
    if let Some((what, holds)) = &snapshot.script.claim_result {
        assert!(holds, "{}: {what} is not so at {:?}", snapshot.scenario.title, snapshot.script.said);
    }
    snapshot.script.said.as_ref().and_then(LessonPrompt::text).map(str::to_owned)
}

#[test]
fn every_lesson_takes_few_presses_whatever_the_class_answers_and_ends_on_its_rule() {
    for answer in ["a", "b"] {
        for name in lesson_names() {
            let mut stage = Stage::new(lesson(&name));
            let mut presses = 0;
            while stage.ui.summary_page == SummaryPage::Hidden {
                let text = stage.text(80, 24);
                let drawn = ["╭ 2 ", "╔ 2 ", "this run"];
                assert!(drawn.iter().any(|card| text.contains(card)), "the picture stays\n{text}");
                go_on(&mut stage, answer);
                presses += 1;
                assert!(presses <= MOST_PRESSES, "{name} takes more than {MOST_PRESSES} presses");
            }
            let words = stage.snapshot().scenario.lesson.as_ref().expect("a lesson").rule.clone();
            let first = words.split(' ').take(6).collect::<Vec<_>>().join(" ");
            assert!(stage.text(80, 24).contains(&first), "{name}\n{}", stage.text(80, 24));
        }
    }
}

#[test]
fn one_goes_back_through_a_lesson_and_forth_again() {
    let mut stage = Stage::new(lesson("lesson-1"));
    let first: Vec<Option<String>> = (0..4).map(|_| go_on(&mut stage, "a")).collect();
    for back in (0..3).rev() {
        stage.keys("N");
        let snapshot = stage.snapshot();
        assert_eq!(snapshot.script.said.as_ref().and_then(LessonPrompt::text), first[back].as_deref());
    }
}

/// What the back row can read in the time it takes to say it.
#[test]
fn a_sentence_of_a_lesson_has_two_lines_and_a_claim_of_its_own() {
    let mut minutes = 0;
    for name in lesson_names() {
        let scenario = lesson(&name);
        minutes += scenario.lesson.as_ref().expect("a lesson").minutes;
        for step in &scenario.script {
            if let StepAction::Say(text) = &step.action {
                assert!(step.claim.is_some(), "{name}: nothing judges {text:?}");
                assert!(text.len() <= 140, "{name}: too long by {}: {text:?}", text.len() - 140);
            }
        }
    }
    assert!(minutes <= MINUTES, "{minutes} minutes");
}

#[test]
fn each_goal_is_reached_by_keys_with_as_many_actions_as_it_says() {
    assert_eq!(REACHED.map(|(name, _)| name.to_owned()).to_vec(), lesson_names().collect::<Vec<_>>());
    let mut missed = Vec::new();
    for (name, keys) in REACHED {
        let mut stage = Stage::new(lesson(name));
        while stage.ui.summary_page == SummaryPage::Hidden {
            go_on(&mut stage, "a");
        }
        stage.keys("⏎");
        let trial = |stage: &Stage| stage.snapshot().goal_attempt.clone().expect("a trial");
        assert_eq!((trial(&stage).commands_given, trial(&stage).commands_needed()), (0, None), "{name}");
        let text = stage.text(80, 24);
        assert!(text.contains(" left   n: a hint"), "{name}\n{text}");
        stage.keys("n");
        assert!(stage.text(80, 24).contains("A hint: "), "{name}");
        stage.keys(keys);
        let trial = trial(&stage);
        if trial.commands_needed() != Some(trial.goal.actions) {
            missed.push(format!(
                "{name}: {:?} with {}, not {}\n{}",
                trial.commands_needed(),
                trial.commands_given,
                trial.goal.actions,
                stage.text(80, 24)
            ));
        }
    }
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}

#[test]
fn votes_stand_beside_the_answer_until_the_next_press_and_on_the_last_page() {
    let mut stage = Stage::new(lesson("lesson-1"));
    while stage.ui.layer() != KeymapLayer::Question {
        go_on(&mut stage, "a");
    }
    let text = stage.text(80, 24);
    assert!(!text.contains("STALE") && !text.contains("fresh"), "the picture gives nothing away\n{text}");
    stage.keys("b+++a+v");
    assert_eq!(stage.ui.votes(), [0; 5], "a second vote");
    stage.keys("a++b+⏎|");
    let text = stage.text(80, 24);
    for shown in ["✓[a]", "1 of 4 were right, then 2", "(first 3)"] {
        assert!(text.contains(shown), "{shown}\n{text}");
    }
    stage.keys("c");
    assert_eq!(stage.refusal(), Some(&Refusal::VoteOver("crash")));
    assert_eq!(stage.snapshot().view.replicas[0].status, crate::sim::NodeStatus::Up);
    stage.keys("n|");
    assert!(!stage.text(80, 24).contains("were right"));
    stage.keys("NN");
    assert_eq!(
        stage.ui.layer(),
        KeymapLayer::Question,
        "whoever goes back is asked again\n{}",
        stage.text(80, 24)
    );
    while stage.ui.summary_page == SummaryPage::Hidden {
        go_on(&mut stage, "b");
    }
    let text = stage.text(80, 24);
    assert!(text.contains("asked"), "{text}");
    stage.keys("?⎋");
    assert_eq!(stage.text(80, 24), text, "help leaves the page where it was");
}
