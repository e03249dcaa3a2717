//! `e` explains the read that was just judged or told, and a long answer can be scrolled.

use crate::{
    action::{Command, KeyOperation},
    base::{NodeId, Seed},
    lab::LessonPrompt,
    scenario::{Scenario, StepAction, lesson_names},
    tui::{registry::KeymapLayer, ui::SummaryPage},
};

use super::{course::go_on, stage::Stage};

/// At the last sentence of a story whose stale read was at db2.
fn after_the_stale_read(seed: u64) -> Stage {
    let preset = include_bytes!("../../../tests/cases/the-read-just-judged.yaml");
    let scenario = Scenario::from_text("case", preset).expect("a preset");
    let mut stage = Stage::new(Scenario {
        seed: Seed(seed),
        ..scenario
    });
    go_on(&mut stage, "a");
    go_on(&mut stage, "a");
    stage
}

#[test]
fn e_explains_the_stale_read_of_a_story_where_it_was() {
    for seed in 1..=20 {
        let mut stage = after_the_stale_read(seed);
        stage.keys("e");
        let snapshot = stage.snapshot();
        assert_eq!(stage.ui.selection.replica, NodeId(1));
        assert_eq!(
            snapshot.explanation.read,
            snapshot.operations.operations.last().map(|read| read.op)
        );
        assert!(!snapshot.explanation.preventions.is_empty());
    }
}

#[test]
fn a_replica_that_the_user_picks_after_the_read_is_explained_instead() {
    for keys in ["1e", "e1"] {
        let mut stage = after_the_stale_read(1);
        stage.keys(keys);
        assert_eq!(
            (
                stage.ui.selection.replica,
                stage.snapshot().explanation.read
            ),
            (NodeId(0), None)
        );
    }
}

#[test]
fn after_each_answer_of_each_lesson_e_explains_the_read_that_gave_it() {
    let mut answers = 0;
    for name in lesson_names() {
        let mut stage = Stage::new(Scenario::find(&name).expect("built in"));
        while stage.ui.summary_page == SummaryPage::Hidden {
            let (was_asked, from) = (
                stage.ui.layer() == KeymapLayer::Question,
                stage.snapshot().script.next,
            );
            let earlier = stage.snapshot().operations.operations.len();
            go_on(&mut stage, "a");
            let snapshot = stage.snapshot();
            let steps = || {
                snapshot.scenario.script[from..snapshot.script.next]
                    .iter()
                    .map(|step| &step.action)
            };
            let is_answer = |action: &StepAction| {
                matches!(
                    action,
                    StepAction::Request {
                        returns: Some(_),
                        ..
                    }
                )
            };
            let is_told = matches!(snapshot.script.said, Some(LessonPrompt::Text(_)));
            let Some(answer) = steps().position(is_answer).filter(|_| was_asked && is_told) else {
                continue;
            };
            let is_operation = |action: &&StepAction| {
                matches!(
                    action,
                    StepAction::Do(Command::Submit(_)) | StepAction::Request { .. }
                )
            };
            let place = earlier + steps().take(answer).filter(is_operation).count();
            let read = snapshot.operations.operations.get(place).expect("the read");
            assert_eq!(*read.act, KeyOperation::Read, "{name}");
            stage.keys("e");
            let explanation = stage.snapshot().explanation.clone();
            assert_eq!(explanation.read, Some(read.op), "{name}: {explanation:?}");
            assert_eq!(
                read.contacts.last(),
                Some(&stage.ui.selection.replica),
                "{name}"
            );
            let client = &snapshot.view.clients[read.client.index()].name;
            assert!(
                explanation.lines[0].contains(&**client),
                "{name}: {explanation:?}"
            );
            stage.keys("e");
            answers += 1;
        }
    }
    assert!(answers >= 10, "only {answers} answers");
}
