//! What a lecturer does in every lecture takes at most three keys, a search finds it by the usual
//! words, and what is drawn can be clicked.

use laggard_preset::settings::{
    Setting,
    cache::STRATEGY,
    leaderless::{ANTI_ENTROPY, HINTS, PROPAGATION, READ_REPAIR, SLOPPY_QUORUMS},
    network::{LATENCY, LOSS},
    primary::ACKS,
    requests::{READ_LEVEL, TRAFFIC, WRITE_LEVEL},
};
use laggard_sim::{NodeId, action::ConsistencyLevel};
use laggard_support::text_layout::cells;
use laggard_term::platform::events::{MouseButton, MouseEventKind};
use laggard_testkit::{built_in, sample};
use laggard_view::{Snapshot, Speed};
use ratatui::{layout::Position, style::Modifier};
use unicode_width::UnicodeWidthStr;

use super::driver::{Driver, rows};
use crate::{
    presets::builtin_presets,
    tui::state::{ListKind, Overlay, PlannedSides, SettingRow, SidePanel, Ui, View, item_at},
};

const MAX_KEYS: usize = 3;

/// Returns true if the user has got what they wanted.
type Outcome = fn(&Ui, &Snapshot) -> bool;

/// What is open below the cards.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Panel {
    None,
    Settings,
    Explanation,
    List,
}

impl Panel {
    fn of(ui: &Ui) -> Self {
        match ui.side_panel {
            _ if ui.overlay.is_open() => Self::List,
            SidePanel::Closed => Self::None,
            SidePanel::Settings => Self::Settings,
            SidePanel::Explanation | SidePanel::Details => Self::Explanation,
        }
    }
}

/// The keys before a wish, the keys that fulfil it, the searches that do the same, the panel that
/// is open afterwards, and the outcome.
const WISHES: &[(&str, &str, &[&str], Panel, Outcome)] = &[
    ("", "w", &["write"], Panel::None, |_, shown| {
        shown.findings.tally.writes == 1
    }),
    ("w2", "r", &["read"], Panel::None, |_, shown| {
        shown.anomaly_counts().so_far > 0
    }),
    ("", "p", &["isolate"], Panel::None, |_, shown| {
        !shown.view.partitions.is_empty()
    }),
    ("p", "P", &["heal"], Panel::None, |_, shown| {
        shown.view.partitions.is_empty()
    }),
    ("", "lx", &[], Panel::None, |_, shown| {
        !shown.view.partitions.is_empty()
    }),
    ("", "c", &["crash"], Panel::None, |_, shown| {
        !shown.view.is_up(NodeId(0))
    }),
    ("c", "C", &["restart", "revive"], Panel::None, |_, shown| {
        shown.view.is_up(NodeId(0))
    }),
    ("z", "C", &["thaw", "revive"], Panel::None, |_, shown| {
        shown.view.is_up(NodeId(0))
    }),
    ("", "+", &["more latency"], Panel::None, |_, shown| {
        shown.view.latency_percent > 100
    }),
    ("", " ", &["pause"], Panel::None, |_, shown| {
        !shown.clock.is_running()
    }),
    ("w", "u", &["undo"], Panel::None, |_, shown| {
        shown.findings.tally.writes == 0
    }),
    (
        "w|||",
        ",",
        &["rewind", "step back"],
        Panel::None,
        |_, shown| shown.playhead.is_in_past(),
    ),
    (
        "K▼▼►⎋pw",
        "R",
        &["reset", "start over", "start again"],
        Panel::None,
        |_, shown| {
            shown.view.partitions.is_empty()
                && shown.view.settings.write_level == ConsistencyLevel::Quorum
        },
    ),
    ("wR", "u", &["undo"], Panel::None, |_, shown| {
        shown.findings.tally.writes == 1
    }),
    (
        ":primary⏎⎋",
        "K►►",
        &[],
        Panel::Settings,
        |_, shown| shown.view.replicas.len() == 5,
    ),
    (
        "",
        ":primary⏎",
        &["single-leader", "leader"],
        Panel::None,
        |_, shown| shown.view.settings.primary().is_some(),
    ),
    ("", "K▼▼", &["write level"], Panel::Settings, |ui, _| {
        is_at(ui, &WRITE_LEVEL)
    }),
    (
        "w2rp||P||",
        ":anti-entropy⏎",
        &[],
        Panel::Settings,
        |ui, _| is_at(ui, &ANTI_ENTROPY),
    ),
    (
        "",
        ":loss⏎",
        &["packet loss"],
        Panel::Settings,
        |ui, _| is_at(ui, &LOSS),
    ),
    ("", ":gossip⏎", &[], Panel::None, |_, shown| {
        has(shown, &PROPAGATION, "gossip")
    }),
    (
        "",
        ":read quorum⏎",
        &["quorum reads"],
        Panel::None,
        |_, shown| has(shown, &READ_LEVEL, "quorum") && has(shown, &WRITE_LEVEL, "one"),
    ),
    (
        "w|||",
        ":replay⏎",
        &["play again"],
        Panel::None,
        |_, shown| shown.playhead.is_in_past() && shown.clock.is_running(),
    ),
    ("", ":traffic⏎", &["workload"], Panel::None, |_, shown| {
        has(shown, &TRAFFIC, "light")
    }),
    (
        "w2r",
        "e",
        &["why", "explain"],
        Panel::Explanation,
        |_, shown| shown.diagnosis.explanation.cause.is_some(),
    ),
    ("w2r", "e⏎", &[], Panel::None, |_, shown| {
        shown.comparison.is_some()
    }),
    ("w2r", "ee", &["verdicts"], Panel::List, |ui, _| {
        matches!(ui.overlay, Overlay::Choice(ListKind::Verdicts, _))
    }),
    ("w", "⇥", &["timeline"], Panel::None, |ui, _| {
        ui.view == View::Timeline
    }),
    ("", "K▼►", &[], Panel::Settings, |_, shown| {
        shown.view.settings.primary().is_some()
    }),
    (
        "",
        ":heavy⏎",
        &["heavy traffic"],
        Panel::None,
        |_, shown| has(shown, &TRAFFIC, "heavy"),
    ),
    ("K", ":quorum⏎", &["majority"], Panel::None, |_, shown| {
        has(shown, &WRITE_LEVEL, "quorum")
    }),
    (
        ":primary⏎",
        ":synchronous⏎",
        &[],
        Panel::None,
        |_, shown| has(shown, &ACKS, "all"),
    ),
    (
        "",
        ":read repair⏎",
        &["read repair on"],
        Panel::None,
        |_, shown| has(shown, &READ_REPAIR, "async"),
    ),
    (
        ":sloppy⏎",
        ":strict⏎",
        &["no sloppy quorum"],
        Panel::None,
        |_, shown| has(shown, &SLOPPY_QUORUMS, "false"),
    ),
    (
        "w",
        "d",
        &["hold", "hold a message"],
        Panel::List,
        |ui, _| ui.overlay.takes_fault_keys(),
    ),
    ("w", "dh⎋", &[], Panel::None, |_, shown| {
        held_messages(shown) == 1
    }),
    (":quorum⏎w", "dhh", &[], Panel::List, |_, shown| {
        held_messages(shown) == 2 && !shown.clock.is_running()
    }),
    ("", "<", &["slow motion"], Panel::None, |_, shown| {
        shown.clock.speed == Speed::NORMAL.slower()
    }),
    (
        "K►►:zones⏎►⎋",
        ":cut zone⏎",
        &["isolate a zone", "cut off a zone"],
        Panel::None,
        |_, shown| {
            let topology = shown.scenario.topology();
            let zone = topology.zone_of(NodeId(0)).expect("a zone");
            PlannedSides::of(shown).side_of(NodeId(0)) == topology.members(zone)
        },
    ),
    (
        "",
        ":hints⏎",
        &["hinted handoff"],
        Panel::None,
        |_, shown| has(shown, &HINTS, "3h"),
    ),
    (
        "",
        ":cache set⏎",
        &["write-through cache"],
        Panel::None,
        |_, shown| has(shown, &STRATEGY, "set"),
    ),
];

/// The keys before a click, the text whose first character is clicked, and the outcome.
const CLICKS: &[(&str, &str, Outcome)] = &[
    ("", "write waits for 1", |ui, _| is_at(ui, &WRITE_LEVEL)),
    ("", "2–3 s", |ui, _| is_at(ui, &LATENCY)),
    (":primary⏎⎋", "write waits for", |ui, _| {
        is_at(ui, &ACKS)
    }),
    (" ", "PAUSED", |_, shown| shown.clock.is_running()),
    ("K", "━", |_, shown| shown.view.latency_percent == 1),
    ("K", "─ 10 s", |_, shown| {
        shown.view.latency_percent == 300
    }),
    ("w2re", "A session token", |ui, shown| {
        ui.explanation.chosen(&shown.diagnosis.explanation.fixes) == 2
    }),
    ("w2re", "Reads and writes at QUORUM", |_, shown| {
        shown.comparison.is_some()
    }),
    ("V", "reads and writes at QUORUM", |_, shown| {
        shown.comparison.is_some()
    }),
    (
        "V",
        "reads and writes at ALL",
        |ui, _| matches!(&ui.overlay, Overlay::Choice(_, list) if list.selected == 2),
    ),
    (":heavy⏎||", "fresh", |ui, _| ui.view == View::Metrics),
];

fn has(shown: &Snapshot, setting: &'static Setting, name: &str) -> bool {
    setting
        .current(shown.setting_context())
        .is_ok_and(|value| value.name == name)
}

fn held_messages(shown: &Snapshot) -> usize {
    let messages = shown.view.messages.iter();
    messages
        .filter(|message| message.held_since().is_some())
        .count()
}

fn is_at(ui: &Ui, setting: &'static Setting) -> bool {
    ui.shows_settings() && ui.settings.chosen == SettingRow::Run(setting)
}

/// Counts the keys. The word of a search counts as one, as do the colon and Enter.
fn key_count(keys: &str) -> usize {
    match keys.strip_prefix(':').and_then(|rest| rest.split_once('⏎')) {
        Some((_, after)) => 3 + key_count(after),
        None => keys.chars().count(),
    }
}

/// Returns true if `input` brings about `outcome` after the keys `before`, and opens no preset.
fn brings_about(before: &str, outcome: Outcome, input: impl FnOnce(&mut Driver)) -> bool {
    let mut driver = Driver::played(built_in("favorite-color"), before);
    assert!(
        !outcome(&driver.ui, &driver.snapshot()),
        "{before} is enough"
    );
    input(&mut driver);
    outcome(&driver.ui, &driver.snapshot()) && driver.effects.is_empty()
}

#[test]
fn each_wish_takes_at_most_three_keys_and_is_found_by_its_words() {
    let mut failures = Vec::new();
    for &(before, keys, searches, panel, outcome) in sample(WISHES, 1) {
        assert!(key_count(keys) <= MAX_KEYS, "{keys}");
        let searches = searches.iter().map(|words| format!(":{words}⏎"));
        for keys in searches.chain([keys.to_owned()]) {
            let mut open = Panel::None;
            let press = |driver: &mut Driver| {
                driver.keys(&keys);
                open = Panel::of(&driver.ui);
            };
            if !brings_about(before, outcome, press) || open != panel {
                failures.push((before, keys, open));
            }
        }
    }
    assert!(failures.is_empty(), "{failures:?}");
}

#[test]
fn a_click_acts_on_what_is_drawn_there() {
    for &(before, text, outcome) in sample(CLICKS, 1) {
        let click = |driver: &mut Driver| {
            let screen = rows(&driver.buffer(80, 24));
            let (left, y) = screen
                .iter()
                .zip(0..)
                .find_map(|(row, y)| Some((&row[..row.find(text)?], y)))
                .unwrap_or_else(|| panic!("no {text} in {screen:#?}"));
            driver.mouse(
                MouseEventKind::Down(MouseButton::Left),
                cells(left.width()),
                y,
            );
        };
        assert!(brings_about(before, outcome, click), "{before} {text}");
    }
}

#[test]
fn a_drag_shows_the_sides_that_its_release_makes() {
    for (before, x, y, announcement, side) in [
        ("", 66, 17, "Release to cut tokyo off.", &[2][..]),
        ("1p", 10, 9, "Release to let tokyo join oslo.", &[0, 2]),
        ("", 40, 9, "A release changes nothing.", &[0, 1, 2]),
    ] {
        let mut driver = Driver::played(built_in("favorite-color"), before);
        driver.buffer(80, 24);
        let card = driver.ui.frame.cards[2];
        driver.mouse(MouseEventKind::Down(MouseButton::Left), card.x, card.y + 2);
        driver.mouse(MouseEventKind::Drag(MouseButton::Left), x, y);
        driver.assert_shows(&[announcement, "│ tokyo │"]);
        assert_eq!(driver.text(80, 24).contains('╎'), side.len() < 3);

        driver.mouse(MouseEventKind::Up(MouseButton::Left), x, y);
        let sides = PlannedSides::of(&driver.snapshot());
        assert!(
            sides
                .side_of(NodeId(2))
                .iter()
                .map(|node| node.0)
                .eq(side.iter().copied())
        );
        assert!(!driver.text(80, 24).contains("│ tokyo │"));
    }
}

#[test]
fn a_prompt_names_and_marks_what_it_is_about() {
    for (keys, words) in [
        ("2W", "write color at lima:"),
        ("3:skew-clock⏎", "clock of tokyo:"),
        ("wd▼⏎", "from oslo to tokyo?"),
        (":cache⏎rd⏎", "to Ann's lookup to the cache?"),
        ("?mouse", "drag a card"),
    ] {
        Driver::played(built_in("favorite-color"), keys).assert_shows(&[words]);
    }
    for (keys, receiver) in [("wd", 1), ("wd▼", 2), ("wd▼⏎", 2)] {
        let mut driver = Driver::played(built_in("favorite-color"), keys);
        let buffer = driver.buffer(80, 24);
        for message in &driver.snapshot().view.messages {
            let mut chips = driver.ui.frame.network.chips.iter();
            let (_, chip) = chips.find(|(id, _)| *id == message.id).expect("a chip");
            let is_marked = buffer[chip.as_position()]
                .modifier
                .contains(Modifier::UNDERLINED);
            assert_eq!(is_marked, message.to == NodeId(receiver), "{keys}");
        }
    }
}

#[test]
fn every_word_of_the_header_can_be_clicked() {
    for (name, _) in sample(builtin_presets(), 8) {
        let mut driver = Driver::built_in(name);
        for (width, height) in [(40, 28), (80, 24), (120, 36)] {
            let buffer = driver.buffer(width, height);
            let frame = &driver.ui.frame;
            let has_target = |at: Position| {
                frame.action_at(at).is_some() || item_at(&frame.stated_settings, at).is_some()
            };
            for at in buffer.area.positions().take_while(|at| at.y < 2) {
                let is_letter = buffer[at].symbol().chars().all(char::is_alphabetic);
                assert!(
                    !is_letter || has_target(at),
                    "{name} at {width}x{height}: {at}"
                );
            }
        }
    }
}
