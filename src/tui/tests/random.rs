//! No sequence of keys, pastes and clicks makes the screen panic, and Esc always leads back to the
//! main screen.

use laggard_term::platform::events::{
    KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEventKind,
};
use laggard_testkit::{
    programs::{Faulty, Gossip, Template},
    proptest_config, runs,
};
use proptest::prelude::*;

use super::{
    members::on_ring,
    pictures::{crowded, hinting, lesson, monitored, opinionated},
    programs::running,
    regions::stage as of_preset,
    stage::{Stage, favourite_colour, key_event},
};
use crate::tui::keys::{Action, KeymapLayer, TABLE};

/// The actions that change the number of replicas. They are drawn more often than the others.
const MEMBER_ACTIONS: [&str; 4] = ["add-replica", "add-empty-replica", "remove-replica", "undo"];

#[derive(Debug, Clone)]
enum Input {
    /// Runs the action with this index in the table, by its first key or else by its name.
    Bound(usize),
    /// Runs the action with this name.
    Named(&'static str),
    Key(char),
    Code(KeyCode),
    Paste(String),
    Mouse(MouseEventKind, u16, u16),
    Wait(u64),
    Draw(u16, u16),
}

fn input() -> impl Strategy<Value = Input> {
    let codes = prop::sample::select(vec![
        KeyCode::Enter,
        KeyCode::Esc,
        KeyCode::Tab,
        KeyCode::BackTab,
        KeyCode::Backspace,
        KeyCode::Up,
        KeyCode::Down,
        KeyCode::Home,
        KeyCode::End,
        KeyCode::PageDown,
        KeyCode::Null,
    ]);
    let mouse = prop::sample::select(vec![
        MouseEventKind::Down(MouseButton::Left),
        MouseEventKind::Up(MouseButton::Left),
        MouseEventKind::ScrollDown,
        MouseEventKind::ScrollUp,
        MouseEventKind::Moved,
    ]);
    prop_oneof![
        6 => (0..TABLE.len()).prop_map(Input::Bound),
        4 => prop::char::range(' ', '~').prop_map(Input::Key),
        1 => prop::sample::select(&MEMBER_ACTIONS[..]).prop_map(Input::Named),
        2 => codes.prop_map(Input::Code),
        1 => "\\PC{0,20}|[\\x00-\\x20a-z=]{0,30}".prop_map(Input::Paste),
        1 => (mouse, 0..90_u16, 0..30_u16).prop_map(|(kind, x, y)| Input::Mouse(kind, x, y)),
        2 => (0..3_000_u64).prop_map(Input::Wait),
        2 => (0..130_u16, 0..40_u16).prop_map(|(width, height)| Input::Draw(width, height)),
    ]
}

fn perform(stage: &mut Stage, input: &Input) {
    let snapshot = stage.snapshot();
    match input {
        Input::Bound(index) => {
            let entry = &TABLE[*index];
            match entry.keys.first() {
                Some((layers, _)) => stage.press(key_event(layers[0], entry.action)),
                None => stage.run(entry.name),
            }
        }
        Input::Named(name) => stage.run(name),
        Input::Key(character) => stage.code(KeyCode::Char(*character)),
        Input::Code(code) => stage.press(KeyEvent::new(*code, KeyModifiers::NONE)),
        Input::Paste(text) => {
            let effects = stage.ui.type_text(text, &snapshot);
            stage.obey(effects);
        }
        Input::Mouse(kind, column, row) => stage.mouse(*kind, *column, *row),
        Input::Wait(millis) => stage.wait(*millis),
        Input::Draw(width, height) => drop(stage.text(*width, *height)),
    }
}

fn open(which: usize) -> Stage {
    match which {
        0 => of_preset("dynamodb-global"),
        1 => of_preset("cosmos-levels"),
        2 => of_preset("cassandra-multi-dc"),
        3 => Stage::new(favourite_colour(3)),
        4 => Stage::new(crowded()),
        5 => Stage::new(lesson()),
        6 => Stage::new(hinting()),
        7 => Stage::new(monitored()),
        8 => Stage::new(opinionated()),
        9 => Stage::new(favourite_colour(12)),
        _ => on_ring(":add-replica⏎"),
    }
}

proptest! {
    #![proptest_config(proptest_config(runs(4, 24)))]

    #[test]
    fn no_sequence_of_events_panics_or_drops_a_program(
        inputs in prop::collection::vec(input(), 200..300),
    ) {
        let stages = [running(Gossip::default(), ""), running(Template, ""), running(Faulty, "")];
        for mut stage in stages {
            for input in &inputs {
                perform(&mut stage, input);
            }
            stage.text(80, 24);
            prop_assert!(stage.snapshot().runs_program());
        }
    }

    #[test]
    fn no_sequence_of_events_panics_and_escape_leads_back(
        which in 0..11_usize,
        inputs in prop::collection::vec(input(), 200..400),
    ) {
        let mut stage = open(which);
        for input in &inputs {
            perform(&mut stage, input);
        }
        stage.text(80, 24);
        for _ in 0..5 {
            stage.code(KeyCode::Esc);
        }
        // Esc alternately hides and shows an open question, so one more press may be needed.
        if stage.ui.layer() == KeymapLayer::Question {
            stage.code(KeyCode::Esc);
        }
        prop_assert_eq!(stage.ui.layer(), KeymapLayer::Main);
        prop_assert!(stage.text(80, 24).contains("help"));
        stage.act(KeymapLayer::Main, Action::PauseOrRun);
    }
}
