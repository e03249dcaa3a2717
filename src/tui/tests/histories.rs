//! Histories from elsewhere on the screen: keys, verdicts that come late, texts that are hostile.

use std::{
    fmt::Write as _,
    num::NonZeroUsize,
    sync::{Arc, mpsc},
};

use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};

use crate::{
    check::{history::ObjectModel, linear::Budget},
    histories,
    scenario::Scenario,
    sentences::Refusal,
    tui::{
        history::{HistoryViewer, ImportedHistory},
        registry::{Action, KeymapLayer},
        ui::Ui,
    },
};

use super::stage::Stage;

/// Two keys, both violated; a failed cas, an unknown write, a read that never came back.
pub(super) const BAD: &str = "
{:process 0, :type :invoke, :f :write, :key \"cart\", :value \"tea\"}
{:process 0, :type :ok, :f :write, :key \"cart\", :value \"tea\"}
{:process 1, :type :invoke, :f :write, :key \"cart\", :value \"jam\"}
{:process 3, :type :invoke, :f :write, :key \"cart\", :value \"fig\"}
{:process 1, :type :ok, :f :write, :key \"cart\", :value \"jam\"}
{:process 2, :type :invoke, :f :read, :key \"cart\", :value nil}
{:process 2, :type :ok, :f :read, :key \"cart\", :value \"tea\"}
{:process 3, :type :info, :f :write, :key \"cart\", :value \"fig\"}
{:process 4, :type :invoke, :f :cas, :key \"cart\", :value [\"a\" \"b\"]}
{:process 4, :type :fail, :f :cas, :key \"cart\", :value [\"a\" \"b\"]}
{:process 5, :type :invoke, :f :read, :key \"hat\", :value nil}
{:process 5, :type :ok, :f :read, :key \"hat\", :value 7}
{:process 6, :type :invoke, :f :read, :key \"sock\", :value nil}
{:process 6, :type :ok, :f :read, :key \"sock\", :value nil}
{:process 7, :type :invoke, :f :read, :key \"sock\", :value nil}
";

/// A stage with a history on it that nobody judges yet.
pub(super) fn unjudged(text: &str, model: ObjectModel) -> Stage {
    let recording = histories::read(text.as_bytes(), None).expect("a history");
    let (format, skipped) = (recording.format, recording.skipped);
    let history = histories::build_history(recording, model, None).expect("known operations");
    let book = ImportedHistory {
        name: "some/history.edn".into(),
        format,
        skipped,
        history: Arc::new(history),
    };
    let mut stage = Stage::new(Scenario::with_replicas(1));
    let reading = HistoryViewer::new(book, Budget::default());
    stage.ui = Ui::new(stage.ui.theme, stage.ui.glyphs).with_history(reading);
    stage
}

/// Waits for the verdict.
fn judge(stage: &mut Stage) {
    let (done, end) = mpsc::channel();
    let reading = stage.ui.history().expect("a history");
    reading
        .judge(NonZeroUsize::MIN, move || done.send(()).expect("a test"))
        .expect("a thread");
    end.recv().expect("a verdict");
    stage.settle();
}

pub(super) fn judged(text: &str, model: ObjectModel, keys: &str) -> Stage {
    let mut stage = unjudged(text, model);
    judge(&mut stage);
    stage.keys(keys);
    stage
}

fn bad() -> Stage {
    judged(BAD, ObjectModel::CasRegister, "")
}

/// The line on which the chosen operation begins in its file.
fn line(stage: &mut Stage) -> usize {
    let text = stage.text(80, 24);
    let chosen = text
        .lines()
        .find(|line| line.starts_with('▸'))
        .expect("one is chosen");
    let lines = chosen
        .split(' ')
        .find(|word| word.starts_with(|c: char| c.is_ascii_digit()));
    lines
        .and_then(|lines| lines.split('-').next()?.parse().ok())
        .expect("a number")
}

#[test]
fn the_first_violation_is_chosen_and_marked_by_glyph_and_word() {
    let text = bad().text(80, 24);
    assert!(
        text.contains("✗ VIOLATED") && text.contains("✗ \"cart\" violated"),
        "{text}"
    );
    let row = |word: &str| {
        text.lines()
            .find(|line| line.contains(word))
            .unwrap_or_default()
            .to_owned()
    };
    assert!(row("BREAKS HERE").starts_with("▸✗ 7-8"), "{text}");
    assert_eq!(
        (
            text.matches("⚑ ").count(),
            text.matches(" evidence\n").count()
        ),
        (2, 2),
        "{text}"
    );
    assert!(row("did nothing").contains("cas"), "{text}");
}

/// Presses each key, and looks which line is then chosen.
fn goes(stage: &mut Stage, steps: &[(Action, usize)]) {
    for (action, at) in steps {
        stage.act(KeymapLayer::History, *action);
        assert_eq!(line(stage), *at, "{action:?}: {}", stage.status());
    }
}

#[test]
fn brackets_go_through_the_violations_and_n_through_what_shows_one() {
    use Action::{NextAnomaly, NextEvidence, PreviousAnomaly, PreviousEvidence};
    let mut stage = bad();
    goes(
        &mut stage,
        &[
            (NextAnomaly, 12),
            (NextAnomaly, 12),
            (PreviousAnomaly, 7),
            (PreviousAnomaly, 7),
        ],
    );
    goes(
        &mut stage,
        &[
            (PreviousEvidence, 4),
            (PreviousEvidence, 2),
            (PreviousEvidence, 2),
        ],
    );
    // Back to where it breaks first.
    goes(&mut stage, &[(NextEvidence, 4), (NextAnomaly, 7)]);
}

#[test]
fn where_nothing_is_violated_brackets_go_through_the_keys() {
    let good = "[0 :invoke :read [1 nil]][0 :ok :read [1 nil]]\n[0 :invoke :read [2 nil]][0 :ok :read [2 nil]]\n";
    let mut stage = judged(good, ObjectModel::Register, "");
    goes(
        &mut stage,
        &[
            (Action::NextAnomaly, 2),
            (Action::NextAnomaly, 2),
            (Action::NextEvidence, 2),
        ],
    );
    assert!(
        stage.status().contains("no violation"),
        "{}",
        stage.status()
    );
}

#[test]
fn enter_tells_all_that_is_known_of_an_operation() {
    let mut stage = bad();
    let told = |stage: &mut Stage, words: &[&str]| {
        let text = stage.text(200, 55);
        for word in words {
            assert!(text.contains(word), "no {word} in\n{text}");
        }
    };
    stage.keys("⏎");
    told(
        &mut stage,
        &[
            "Process 2",
            "was told \"tea\" on line 8",
            "violation is complete",
            "(5-9, process 3)",
        ],
    );
    stage.act(KeymapLayer::History, Action::ToLast);
    told(&mut stage, &["never returned", "A read without an answer"]);
    stage.keys("kkk");
    told(&mut stage, &["It failed", "(5-9, process 3)"]);
    stage.keys("⏎");
    assert!(
        !stage.text(200, 55).contains("It failed"),
        "Enter closes what it opened"
    );
}

#[test]
fn a_filter_is_heard_while_it_is_typed() {
    let mut stage = bad();
    stage.keys("/key:cart read");
    assert!(
        stage.text(80, 24).contains("/key:cart read: 1 of 8"),
        "{}",
        stage.text(80, 24)
    );
    stage.keys("⏎");
    let is_filtered = |stage: &Stage| stage.ui.views.operations.table.is_filtered();
    assert!(is_filtered(&stage));
    // A violation that the filter hides is shown all the same.
    goes(&mut stage, &[(Action::NextAnomaly, 12)]);
    assert!(!is_filtered(&stage));
    stage.keys("/process:9⏎");
    assert!(
        stage.text(80, 24).contains("nothing matches"),
        "{}",
        stage.text(80, 24)
    );
    stage.keys("⎋");
    assert!(!is_filtered(&stage));
    stage.keys("/hat⎋");
    assert!(!is_filtered(&stage), "Esc drops what was being typed");
}

#[test]
fn a_verdict_that_comes_late_takes_nobody_away_from_where_they_look() {
    let mut stage = unjudged(BAD, ObjectModel::CasRegister);
    assert!(
        stage.text(80, 24).contains("JUDGING: 0 of 3"),
        "{}",
        stage.text(80, 24)
    );
    // Keys are gone through meanwhile.
    goes(&mut stage, &[(Action::NextAnomaly, 12)]);
    judge(&mut stage);
    assert_eq!(line(&mut stage), 12);
    assert!(stage.status().contains("violated"), "{}", stage.status());
    goes(&mut stage, &[(Action::NextAnomaly, 7)]);
}

#[test]
fn the_list_of_keys_leads_to_each() {
    let mut stage = bad();
    stage.keys("Esock⏎");
    assert_eq!(line(&mut stage), 14);
    stage.keys("Ehat⏎");
    assert_eq!(line(&mut stage), 12);
    goes(&mut stage, &[(Action::PreviousAnomaly, 7)]);
}

#[test]
fn the_mouse_chooses_explains_and_scrolls() {
    let mut stage = bad();
    stage.text(80, 24);
    let place = stage.ui.views.operations.rows[4].0;
    let mut mouse = |kind| {
        let event = MouseEvent {
            kind,
            column: place.x + 3,
            row: place.y,
            modifiers: KeyModifiers::NONE,
        };
        let effects = stage.ui.on_mouse(event, &stage.snapshot());
        stage.obey(effects);
        (line(&mut stage), stage.text(80, 24).contains("It failed"))
    };
    assert_eq!(mouse(MouseEventKind::Down(MouseButton::Left)), (10, false));
    assert_eq!(mouse(MouseEventKind::ScrollDown), (16, false));
    assert_eq!(mouse(MouseEventKind::ScrollUp), (10, false));
    assert_eq!(mouse(MouseEventKind::Down(MouseButton::Left)), (10, true));
}

#[test]
fn what_a_history_does_not_have_is_refused_with_a_word_for_it() {
    let mut stage = bad();
    for keys in ["w", "p", "⇥", " ", "K"] {
        stage.keys(keys);
        assert!(
            matches!(stage.refusal(), Some(Refusal::NeedsRun(_))),
            "{keys}: {}",
            stage.status()
        );
        assert_eq!(
            (stage.ui.layer(), line(&mut stage)),
            (KeymapLayer::History, 7)
        );
    }
    stage.keys("?");
    assert!(
        !stage.text(80, 24).contains("Write the next value"),
        "help is of what there is"
    );
}

/// Texts that a terminal or a table could stumble over.
pub(super) fn hostile() -> Stage {
    let nasty = [
        "千代田区の値千代田区の値",
        "e\\u0301\\u200b\\u200d",
        "\\u001b[2J\\u0007\\r\\n\\t",
        "\\u202etxet",
        "👩\\u200d👩\\u200d👧",
    ];
    let mut text = String::new();
    for (n, nasty) in nasty.iter().enumerate() {
        for value in [(*nasty).to_owned(), nasty.repeat(50)] {
            let of = format!("\"process\": \"{nasty}\", \"key\": \"{value}\"");
            let (write, read, end) = (n + 2, n + 3, n + 4);
            let _ = write!(
                text,
                ",{{{of}, \"f\": \"write\", \"value\": \"{value}\", \"start\": {n}, \"end\": {write}}}\
                 ,{{{of}, \"f\": \"read\", \"result\": \"{value}!\", \"start\": {read}, \"end\": {end}}}"
            );
        }
    }
    judged(&format!("[{}]", &text[1..]), ObjectModel::Register, "⏎")
}

#[test]
fn a_verdict_that_comes_between_a_snapshot_and_its_picture_waits_for_the_next_one() {
    let mut stage = unjudged(BAD, ObjectModel::CasRegister);
    let (done, end) = mpsc::channel();
    let viewer = stage.ui.history().expect("a history");
    viewer
        .judge(NonZeroUsize::MIN, move || done.send(()).expect("a test"))
        .expect("a thread");
    end.recv().expect("a verdict");
    assert!(viewer.history_verdict().is_none());
    stage.settle();
    assert!(
        stage
            .ui
            .history()
            .is_some_and(|viewer| viewer.history_verdict().is_some())
    );
}
