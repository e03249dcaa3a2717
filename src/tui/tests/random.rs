//! Whatever is pressed, pasted, clicked, the screen lives and Esc leads back.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use proptest::prelude::*;

use super::{
    pictures::{crowded, hinting, lesson, monitored, opinionated},
    regions::stage as of_preset,
    stage::{Stage, favourite_colour, key_event},
};
use crate::tui::registry::{Action, KeymapLayer, TABLE};

#[derive(Debug, Clone)]
enum Doing {
    /// This entry of the table, by the key of its first layer.
    Bound(usize),
    Key(char),
    Code(KeyCode),
    Paste(String),
    Mouse(MouseEventKind, u16, u16),
    Wait(u64),
    Draw(u16, u16),
}

fn doing() -> impl Strategy<Value = Doing> {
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
        MouseEventKind::ScrollDown,
        MouseEventKind::ScrollUp,
        MouseEventKind::Moved,
    ]);
    prop_oneof![
        6 => (0..TABLE.len()).prop_map(Doing::Bound),
        4 => prop::char::range(' ', '~').prop_map(Doing::Key),
        2 => codes.prop_map(Doing::Code),
        1 => "\\PC{0,20}|[\\x00-\\x20a-z=]{0,30}".prop_map(Doing::Paste),
        1 => (mouse, 0..90_u16, 0..30_u16).prop_map(|(kind, x, y)| Doing::Mouse(kind, x, y)),
        2 => (0..3_000_u64).prop_map(Doing::Wait),
        2 => (0..130_u16, 0..40_u16).prop_map(|(width, height)| Doing::Draw(width, height)),
    ]
}

fn perform(stage: &mut Stage, doing: &Doing) {
    let snapshot = stage.snapshot();
    match doing {
        Doing::Bound(index) => {
            let entry = &TABLE[*index];
            match entry.keys.first() {
                Some((layers, _)) => stage.press(key_event(layers[0], entry.action)),
                None => stage.run(entry.name),
            }
        }
        Doing::Key(character) => stage.code(KeyCode::Char(*character)),
        Doing::Code(code) => stage.press(KeyEvent::new(*code, KeyModifiers::NONE)),
        Doing::Paste(text) => {
            let effects = stage.ui.type_text(text, &snapshot);
            stage.obey(effects);
        }
        Doing::Mouse(kind, column, row) => {
            let event = MouseEvent {
                kind: *kind,
                column: *column,
                row: *row,
                modifiers: KeyModifiers::NONE,
            };
            let effects = stage.ui.on_mouse(event, &snapshot);
            stage.obey(effects);
        }
        Doing::Wait(millis) => stage.wait(*millis),
        Doing::Draw(width, height) => drop(stage.text(*width, *height)),
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: laggard_testkit::runs(8, 24),
        rng_seed: proptest::test_runner::RngSeed::Fixed(24),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_sequence_of_events_panics_and_escape_leads_back(
        which in 0..10_usize,
        doings in prop::collection::vec(doing(), 200..400),
    ) {
        let preset = ["dynamodb-global", "cosmos-levels", "cassandra-multi-dc"].get(which);
        let scenario = match which.saturating_sub(3) {
            0 => favourite_colour(3),
            1 => crowded(),
            2 => lesson(),
            3 => hinting(),
            4 => monitored(),
            5 => opinionated(),
            _ => favourite_colour(12),
        };
        let mut stage = preset.map_or_else(|| Stage::new(scenario), |preset| of_preset(preset));
        for doing in &doings {
            perform(&mut stage, doing);
        }
        stage.text(80, 24);
        for _ in 0..5 {
            stage.code(KeyCode::Esc);
        }
        // A question that was put aside comes back by the same key.
        if stage.ui.layer() == KeymapLayer::Question {
            stage.code(KeyCode::Esc);
        }
        prop_assert_eq!(stage.ui.layer(), KeymapLayer::Main);
        prop_assert!(stage.text(80, 24).contains("help"));
        stage.act(KeymapLayer::Main, Action::PauseOrRun);
    }
}
