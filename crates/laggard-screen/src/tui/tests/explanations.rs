//! `e` explains the latest anomaly, or the read that was just judged, and its panel fits the screen.

use laggard_explain::diagnosis::DiagnosisSubject;
use laggard_run::{check::AnomalyKind, script::LessonPrompt};
use laggard_sim::{
    NodeId, Seed,
    action::{Command, KeyOperation},
    scenario::{Scenario, StepAction},
};
use laggard_testkit::{sample, scenario};

use super::{course::go_on, driver::Driver};
use crate::{
    presets::lesson_names,
    tui::{keys::KeymapLayer, state::SummaryPage},
};

/// Plays a script with a stale read at db2 to its last sentence.
fn after_the_stale_read(seed: u64) -> Driver {
    let preset = include_str!("../../../../../tests/cases/stale-reads/the-read-just-judged.yaml");
    let scenario = scenario(preset);
    let mut driver = Driver::new(Scenario {
        seed: Seed(seed),
        ..scenario
    });
    go_on(&mut driver, "a");
    go_on(&mut driver, "a");
    driver
}

#[test]
fn e_explains_the_stale_read_of_a_script_where_it_was() {
    for seed in sample(1..=20, 1) {
        let mut driver = after_the_stale_read(seed);
        driver.keys("e");
        let snapshot = driver.snapshot();
        assert_eq!(driver.ui.explained(&snapshot).node, NodeId(1));
        assert_eq!(
            snapshot.diagnosis.explanation.read,
            snapshot.operations.operations.last().map(|read| read.op)
        );
        assert!(!snapshot.diagnosis.explanation.fixes.named.is_empty());
    }
}

#[test]
fn a_replica_that_the_user_picks_while_the_panel_is_open_is_explained_instead() {
    for keys in ["e1", "e►►►1"] {
        let mut driver = after_the_stale_read(1);
        driver.keys(keys);
        assert_eq!(
            (
                driver.ui.selection.replica,
                driver.snapshot().diagnosis.explanation.read
            ),
            (NodeId(0), None)
        );
    }
}

#[test]
fn after_each_answer_of_each_lesson_e_explains_the_read_that_gave_it() {
    let mut answers = 0;
    for name in sample(lesson_names(), 4) {
        let mut driver = Driver::built_in(&name);
        while driver.ui.summary_page == SummaryPage::Hidden {
            let was_asked = driver.ui.layer() == KeymapLayer::Question;
            let from = driver.snapshot().script.next;
            let earlier = driver.snapshot().operations.operations.len();
            go_on(&mut driver, "a");
            let snapshot = driver.snapshot();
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
            let is_at_sentence = matches!(snapshot.script.said, Some(LessonPrompt::Text(_)));
            if !was_asked || !is_at_sentence {
                continue;
            }
            let Some(answer) = steps().position(is_answer) else {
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
            driver.keys("e");
            let explanation = driver.snapshot().diagnosis.explanation.clone();
            if let Some(DiagnosisSubject::Anomaly(anomaly)) = &explanation.subject
                && anomaly.kind == AnomalyKind::LostWrite
            {
                // An explanation may be about a lost write if that loss caused the read's answer,
                // so both must concern the same key.
                assert_eq!(anomaly.key, read.key, "{name}");
                driver.keys("⎋");
                answers += 1;
                continue;
            }
            assert_eq!(explanation.read, Some(read.op), "{name}: {explanation:?}");
            assert_eq!(
                read.contacts.last(),
                Some(&driver.ui.explained(&snapshot).node),
                "{name}"
            );
            let client = &snapshot.view.clients[read.client.index()].name;
            assert!(
                explanation.lines[0].to_lowercase().contains(&**client),
                "{name}: {explanation:?}"
            );
            driver.keys("⎋");
            answers += 1;
        }
    }
    assert!(
        answers >= laggard_testkit::runs(3, 10).min(10),
        "only {answers} answers"
    );
}

fn favorite_color(keys: &str) -> Driver {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys(keys);
    driver
}

#[test]
fn a_stale_read_is_explained_in_three_steps_with_what_would_have_helped() {
    let mut driver = favorite_color("w|2re");
    driver.assert_shows(&[
        "Why did Ann read color = \"blue\"?",
        "Ann wrote  green v2  at oslo, and got OK at once.",
        "Ann read from lima, which did not have Ann's write of \"green\" yet.",
        "Ann read  blue v1  from lima.",
        "2 s  ○  Replica lima will store  green v2",
        "Reads and writes at QUORUM",
        "slowest read and write 0 s → 4 s",
        "A session token",
        "slowest read 0 s → 1 s",
    ]);
    assert!(
        driver
            .text(80, 28)
            .contains("Result, with W = 2 and R = 2: Ann reads")
    );
    let narrow = driver.text(40, 28);
    for text in [
        "Why did Ann read color = \"blue\"?",
        "lima will store",
        "Enter compare",
        "A session token",
    ] {
        assert!(narrow.contains(text), "{text}\n{narrow}");
    }
    assert!(driver.text(40, 36).contains("R = 2: Ann"));
    let second = driver.snapshot().diagnosis.explanation.fixes.named[1]
        .fix
        .change
        .description
        .clone();
    driver.keys("▼⏎");
    let kind = driver
        .snapshot()
        .comparison
        .as_ref()
        .expect("a comparison")
        .kind
        .clone();
    assert!(format!("{kind:?}").contains(&second), "{kind:?}");
}

#[test]
fn every_row_of_long_details_can_be_read() {
    let value = format!("{}end", "long-".repeat(70));
    let mut driver = favorite_color(&format!(" W{value}⏎⏎"));
    let mut seen = driver.text(60, 18);
    let hidden = driver.ui.frame.hidden_detail_rows;
    assert!(hidden > 0, "it fits:\n{seen}");
    for _ in 0..hidden {
        driver.keys("▼");
        seen += &driver.text(60, 18);
    }
    for text in ["end", "timestamp", "[oslo 1]", "0 in, 2 out", "seed 1"] {
        assert!(seen.contains(text), "{text}\n{seen}");
    }
    assert_eq!(driver.ui.selection.replica, NodeId(0));
}

#[test]
fn a_compared_run_keeps_both_writes_inside_their_partition() {
    let keys = format!("2pw3w{}Pg{}e", "|".repeat(20), "|".repeat(8));
    let mut driver = favorite_color(&keys);
    let fixes = driver.snapshot().diagnosis.explanation.fixes.clone();
    let quorum = fixes
        .named
        .iter()
        .position(|tried| tried.fix.change.set == ["levels=quorum"]);
    let quorum = quorum.expect("QUORUM is named");
    // Ann is alone and times out, while Ben has a majority.
    assert_eq!(fixes.named[quorum].rerun.new_failures(), 1);

    driver.keys(&format!("{}⏎", "▼".repeat(quorum)));
    let snapshot = driver.snapshot();
    let other = &snapshot.comparison.as_ref().expect("a comparison").other;
    let [own, compared] = [&snapshot.operations, &other.operations].map(|history| {
        let operations = history.operations.iter();
        operations
            .map(|operation| operation.invoked.time())
            .collect::<Vec<_>>()
    });
    assert_eq!(own, compared);
}

#[test]
fn a_gap_divides_cause_and_fixes_and_the_caveats_follow_on_enter() {
    let screen = favorite_color("w2rp||w|||3w|||P|||||||e").text(80, 24);
    assert!(screen.contains("\n\n Ways to prevent it"), "{screen}");

    let mut driver = favorite_color("w|2re▼▼▼⏎");
    while driver
        .snapshot()
        .diagnosis
        .explanation
        .fixes
        .figures
        .is_none()
    {
        driver.settle();
    }
    let screen = driver.text(80, 28);
    for caveat in [
        "Cost: Operations fail without a majority.",
        "Does not prevent: Write",
    ] {
        assert!(screen.contains(caveat), "{screen}");
    }
}

#[test]
fn a_small_screen_has_room_for_the_whole_story_and_the_first_fix() {
    let mut cramped = Vec::new();
    for name in sample(laggard_testkit::preset_names(), 16) {
        let mut driver = Driver::built_in(name);
        let scenario = driver.snapshot().scenario.clone();
        if scenario.lesson.is_some() || scenario.settings.program().is_some() {
            continue;
        }
        for _ in &scenario.script {
            if driver
                .snapshot()
                .run()
                .ledger()
                .anomalies()
                .iter()
                .next()
                .is_none()
            {
                driver.keys("n|||");
            }
        }
        driver.keys("e");
        while driver.snapshot().diagnosis.explanation.fixes.is_searching() {
            driver.settle();
        }
        let screen = driver.text(80, 24);
        if let Some(first) = driver.snapshot().diagnosis.explanation.fixes.named.first()
            && !screen.contains(&first.fix.title())
        {
            cramped.push(screen);
        }
    }
    assert!(cramped.is_empty(), "{}", cramped.join("\n"));
}
