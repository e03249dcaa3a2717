//! The table of keys, pressed in process; and what a line of it has no room for.

#[path = "../../../tests/it/keys/table.rs"]
mod table;

use std::mem;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use laggard_lab::sentences::Refusal;
use laggard_sim::{
    NodeId,
    action::{NodeStatus, SessionGuarantee},
};
use ratatui::{buffer::Buffer, layout::Rect};
use table::{Effect, Opens, Row, Scene, endings::ENDINGS, has_line, keys_of, strokes};

use super::{
    pictures::{crowded, monitored},
    stage::{Stage, favourite_colour},
};
use crate::tui::{
    draw::present,
    registry,
    registry::{Action, KeyChord, KeymapLayer, TABLE, lookup},
    ui::{Effect as Asked, ListKind, Overlay, Toggle},
};

fn open(opens: Opens) -> Stage {
    let preset = |text: &str| {
        let mut stage =
            Stage::new(laggard_preset::parse("a preset", text.as_bytes()).expect("a preset"));
        stage.ui.preset = Some("preset.yaml".into());
        stage
    };
    match opens {
        Opens::Preset(text) => preset(text),
        Opens::Remote(text) => {
            let mut stage = preset(text);
            stage.ui.options.remote = Toggle::On;
            stage
        }
        Opens::BuiltIn(name) => Stage::new(crate::presets::find(name).expect("built in")),
    }
}

/// A control character is its letter with Ctrl.
fn event(code: KeyCode) -> KeyEvent {
    match code {
        KeyCode::Char(sent @ '\u{1}'..='\u{1a}') => {
            let letter = char::from(u8::try_from(sent).expect("ASCII") | 0x60);
            KeyEvent::new(KeyCode::Char(letter), KeyModifiers::CONTROL)
        }
        KeyCode::Char('⇐') => KeyEvent::new(KeyCode::Left, KeyModifiers::CONTROL),
        KeyCode::Char('⇒') => KeyEvent::new(KeyCode::Right, KeyModifiers::CONTROL),
        code => KeyEvent::new(code, KeyModifiers::NONE),
    }
}

/// Lets time pass, where it does, until the screen is so.
#[track_caller]
fn wait(stage: &mut Stage, what: &str, holds: impl Fn(&str) -> bool) {
    for _ in 0..200 {
        if holds(&stage.text(80, 24)) {
            return;
        }
        stage.wait(100);
    }
    panic!("{what}: {}\n{}", stage.status(), stage.text(80, 24));
}

fn column(stage: &mut Stage) -> i32 {
    let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
    let snapshot = stage.snapshot();
    present(&mut stage.ui, &snapshot, &mut buffer).map_or(0, |cursor| i32::from(cursor.x))
}

/// Presses keys once their effect is not there yet, and looks for it. What is asked of the event loop (a file, the
/// clipboard) only the real program can show.
fn see(stage: &mut Stage, what: &str, keys: &str, effect: Effect) {
    match effect {
        Effect::Shows(words) => wait(stage, what, |text| !has_line(text, words)),
        Effect::Hides(words) => wait(stage, what, |text| has_line(text, words)),
        Effect::Redraws | Effect::Copies | Effect::Moves(_) => {}
    }
    let before = column(stage);
    for (code, _) in strokes(keys) {
        stage.press(event(code));
    }
    let mut outside = false;
    for asked in mem::take(&mut stage.effects) {
        match (asked, effect) {
            (Asked::OpenPreset(name), _) => *stage = open(Opens::BuiltIn(name.leak())),
            (Asked::Repaint, Effect::Redraws) | (Asked::Copy { .. }, Effect::Copies) => return,
            _ => outside = true,
        }
    }
    match effect {
        _ if outside => {}
        Effect::Shows(words) => wait(stage, what, |text| has_line(text, words)),
        Effect::Hides(words) => wait(stage, what, |text| !has_line(text, words)),
        Effect::Moves(columns) => assert_eq!(column(stage) - before, columns, "{what}"),
        Effect::Redraws | Effect::Copies => panic!("{what}: {}", stage.status()),
    }
}

fn play(name: &str, scene: &Scene) {
    let mut stage = open(scene.opens);
    for row in scene.rows {
        match *row {
            Row::Lead(keys, effect) => see(&mut stage, &format!("{name}: {keys:?}"), keys, effect),
            Row::Press {
                layer,
                action,
                chord,
                effect,
            } => {
                let what = format!("{name}: {action} ({chord} in {layer:?})");
                let keys = keys_of(chord);
                let (code, _) = strokes(&keys).next().expect("a key");
                let bound = chord.strip_prefix(':').and_then(registry::named);
                let bound = bound
                    .or_else(|| lookup(stage.ui.layer(), event(code)))
                    .and_then(registry::entry);
                assert_eq!(bound.map(|entry| entry.name), Some(action), "{what}");
                see(&mut stage, &what, &keys, effect);
            }
        }
    }
}

#[test]
fn every_layer_can_be_left() {
    for ending in &ENDINGS {
        for (chord, asks) in ending
            .quits
            .iter()
            .map(|chord| (*chord, true))
            .chain([("Ctrl-Z", false)])
        {
            let mut stage = open(ending.opens);
            strokes(ending.keys).for_each(|(code, _)| stage.press(event(code)));
            assert_eq!(stage.ui.layer(), ending.layer);
            assert!(
                stage.text(80, 24).contains(ending.up),
                "{}",
                stage.text(80, 24)
            );
            strokes(&keys_of(chord)).for_each(|(code, _)| stage.press(event(code)));
            let last = stage.effects.pop();
            let left = if asks {
                matches!(last, Some(Asked::Quit))
            } else {
                matches!(last, Some(Asked::Suspend))
            };
            assert!(left, "{chord} in {:?}: {last:?}", ending.layer);
        }
    }
}

fn value(stage: &Stage, index: usize) -> String {
    let snapshot = stage.snapshot();
    let held = &snapshot.view.replicas[index].held[snapshot.focus.index()];
    held.versions()
        .iter()
        .map(|version| version.value.to_string())
        .collect::<Vec<_>>()
        .join("+")
}

#[test]
fn a_partition_is_drawn_up_by_hand_and_may_stop_one_way_only() {
    // lon over to the first side; then the partition.
    let mut stage = Stage::after(3, ":groups⏎lon: other⏎");
    stage.act(KeymapLayer::Choice, Action::EraseAll);
    stage.keys("⏎");
    assert!(
        stage.snapshot().view.sides.contains(&vec![NodeId(2)]),
        "{:?}",
        stage.snapshot().view.sides
    );
    stage.keys(":groups⏎heal⏎");
    assert_eq!(stage.snapshot().view.partitions.len(), 0);
    stage.keys("1:groups⏎one way⏎");
    assert_eq!(
        stage.snapshot().view.partitions.len(),
        2,
        "two links, one way each"
    );
}

#[test]
fn a_message_is_dropped_or_delivered_by_hand_and_that_can_be_undone() {
    let mut stage = Stage::after(3, "w|d");
    assert!(!stage.snapshot().is_running(), "the clock stands");
    stage.keys("ams→lon⏎drop⏎ |");
    assert_eq!((&*value(&stage, 1), &*value(&stage, 2)), ("blue", "green"));
    let mut stage = Stage::after(3, "w|dams→nyc⏎deliver⏎ ");
    stage.wait(10);
    assert_eq!((&*value(&stage, 1), &*value(&stage, 2)), ("blue", "green"));
    stage.keys("u||");
    assert_eq!(
        value(&stage, 2),
        "green",
        "undone, it comes in its own time"
    );
}

#[test]
fn a_repair_by_hand_brings_what_a_replica_missed() {
    let mut scenario = favourite_colour(3);
    scenario.settings.anti_entropy = None;
    let mut stage = Stage::new(scenario);
    stage.keys("3p1w|||P||");
    assert_eq!(value(&stage, 2), "blue", "it missed the write");
    stage.keys("f|||||");
    assert_eq!(value(&stage, 2), "green", "{}", stage.status());
}

#[test]
fn a_session_is_promised_what_its_list_says_and_keys_can_follow_its_route() {
    let mut stage = Stage::new(crowded());
    stage.keys("i:session⏎⏎");
    assert_eq!(
        stage.snapshot().view.clients[1].policy.guarantees,
        [SessionGuarantee::ReadYourWrites]
    );
    stage.act(KeymapLayer::Choice, Action::ToLast);
    stage.keys("⏎⎋w");
    assert_eq!(stage.ui.selection.replica.index(), 0);
    assert_eq!(
        value(&stage, 3),
        "green",
        "written beside bob, not at the picked replica"
    );
}

#[test]
fn a_marked_moment_is_gone_back_to_and_its_mark_taken_away() {
    let mut stage = Stage::after(3, "w|| :mark⏎");
    let marked = stage.snapshot().view.position;
    stage.keys(" ||| :mark⏎:branches⏎⏎");
    assert_eq!(
        (stage.snapshot().view.position, stage.ui.layer()),
        (marked, KeymapLayer::Main)
    );
    stage.keys(":mark⏎");
    assert_eq!(stage.ui.marks.len(), 1);
}

#[test]
fn y_copies_what_is_chosen() {
    for (keys, what, text) in [
        ("2:copy⏎", "the line of lon", "2 lon"),
        ("w|2re:copy⏎", "the explanation of lon", "lon is STALE"),
        ("w|⏎:copy⏎", "all about ams", "green"),
        ("w|⇥⇥:copy⏎", "the chosen event", "green"),
        ("w|⇥⇥⇥:copy⏎", "the chosen operation", "green"),
        (
            "?Partition the link\u{19}",
            "the chosen line",
            "Partition the link",
        ),
    ] {
        let mut stage = Stage::after(3, keys.trim_end_matches('\u{19}'));
        if keys.ends_with('\u{19}') {
            stage.press(event(KeyCode::Char('\u{19}')));
        }
        match stage.effects.pop() {
            Some(Asked::Copy {
                what: said,
                text: copied,
            }) => {
                assert!(
                    said == what && copied.contains(text),
                    "{keys:?}: {said}: {copied}"
                );
            }
            other => panic!("{keys:?} copies, not {other:?}: {}", stage.status()),
        }
    }
}

#[test]
fn a_key_that_does_nothing_here_says_why() {
    let is = |name: &str, status| Refusal::Unavailable {
        name: name.into(),
        status,
    };
    let is_not = |name: &str, needed| Refusal::NotInStatus {
        name: name.into(),
        needed,
    };
    for (keys, why) in [
        ("P", Refusal::NoPartition),
        ("C", is_not("ams", NodeStatus::Crashed)),
        ("Z", is_not("ams", NodeStatus::Frozen)),
        ("cz", is("ams", NodeStatus::Crashed)),
        ("pp", Refusal::AlreadyIsolated("ams".into())),
        (":promote⏎", Refusal::NoPrimary),
        ("cf", is("ams", NodeStatus::Crashed)),
        ("zf", is("ams", NodeStatus::Frozen)),
        (
            "9",
            Refusal::NoSuchReplica {
                count: 3,
                number: 9,
            },
        ),
        (":branches⏎", Refusal::NoBranches),
        (":mark⏎:mark⏎:branches⏎", Refusal::NoBranches),
        ("X2", Refusal::LinkNotPartitioned("ams–lon".into())),
    ] {
        assert_eq!(Stage::after(3, keys).refusal(), Some(&why), "{keys:?}");
    }
    assert!(Stage::after(3, "u").status().contains("nothing"));
    let mut set = Stage::new(monitored());
    for (keys, why) in [
        (":promote⏎", Refusal::AlreadyPrimary("ams".into())),
        ("f", Refusal::NoRepair("primary")),
        (":write-level⏎", Refusal::NoLevels("primary")),
        ("2c:promote⏎", is("lon", NodeStatus::Crashed)),
        ("Cz:promote⏎", is("lon", NodeStatus::Frozen)),
    ] {
        set.keys(keys);
        assert_eq!(set.refusal(), Some(&why), "{keys:?}");
    }
    let mut alone = Stage::new(favourite_colour(1));
    for key in ["p", "f", "x"] {
        alone.keys(key);
        assert_eq!(alone.refusal(), Some(&Refusal::SingleReplica), "{key:?}");
    }
}

#[test]
fn every_rule_of_a_session_goes_round_and_its_list_shows_it() {
    let mut stage = Stage::new(crowded());
    stage.keys("2:session⏎");
    for row in 0..9 {
        stage.code(KeyCode::Home);
        for _ in 0..row {
            stage.code(KeyCode::Down);
        }
        let shown = |stage: &Stage| match &stage.ui.overlay {
            Overlay::Choice(ListKind::Session, list) => {
                list.entries[row].text.clone() + &list.entries[row].label
            }
            other => panic!("the list stays up, not {other:?}"),
        };
        let first = shown(&stage);
        let mut seen = vec![first.clone()];
        for _ in 0..6 {
            stage.keys("⏎");
            let now = shown(&stage);
            if now == first || stage.refusal() == Some(&Refusal::AlreadyBeside) {
                break;
            }
            assert!(!seen.contains(&now), "{seen:?} then {now}");
            seen.push(now);
        }
        assert!(
            seen.len() > 1,
            "row {row} does nothing: {seen:?} {}",
            stage.status()
        );
    }
}
