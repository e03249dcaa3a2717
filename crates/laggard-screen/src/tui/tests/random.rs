//! No sequence of keys, pastes and clicks makes the screen panic, and Esc always leads back to the
//! main screen.

use laggard_term::platform::events::{
    KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEventKind,
};
use laggard_testkit::{
    TestRng,
    programs::{Faulty, Gossip, Template},
    proptest_config, runs, sample,
};
use proptest::prelude::*;
use rand::SeedableRng as _;
use strum::VariantArray;

use super::{
    cache::{SEVERAL, write_at_other_cache},
    driver::{Driver, favourite_colour, key_event},
    members::on_ring,
    pictures::{crowded, hinting, lesson, monitored, opinionated},
    programs::running,
    regions::driver as of_preset,
    walk::{Feature, Gesture, RandomUser, Walker},
};
use crate::tui::{
    keys::{Action, KeymapLayer, TABLE},
    state::Toggle,
};

#[derive(Debug, Clone)]
enum Input {
    /// Runs the action with this index in the table, by its first key or else by its name.
    Bound(usize),
    /// Makes a gesture, with the choices that follow from this seed.
    Make(Gesture, u64),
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
    let features = prop_oneof![
        Just(Feature::NewMember),
        prop::sample::select(Feature::VARIANTS)
    ];
    prop_oneof![
        2 => (0..TABLE.len()).prop_map(Input::Bound),
        4 => any::<u64>().prop_map(|seed| Input::Make(Gesture::AnyAction, seed)),
        4 => prop::char::range(' ', '~').prop_map(Input::Key),
        1 => (features, any::<u64>()).prop_map(|(feature, seed)| Input::Make(Gesture::Use(feature), seed)),
        2 => codes.prop_map(Input::Code),
        1 => "\\PC{0,20}|[\\x00-\\x20a-z=]{0,30}".prop_map(Input::Paste),
        1 => (mouse, 0..90_u16, 0..30_u16).prop_map(|(kind, x, y)| Input::Mouse(kind, x, y)),
        2 => (0..3_000_u64).prop_map(Input::Wait),
        2 => (0..130_u16, 0..40_u16).prop_map(|(width, height)| Input::Draw(width, height)),
    ]
}

fn perform(walker: &mut Walker<'_>, input: &Input) {
    let driver = &mut walker.driver;
    match input {
        Input::Bound(index) => {
            let entry = &TABLE[*index];
            match entry.keys.first() {
                Some((layers, _)) => driver.press(key_event(layers[0], entry.action)),
                None => driver.run(entry.name),
            }
        }
        Input::Make(gesture, seed) => {
            RandomUser::new(walker, &mut TestRng::seed_from_u64(*seed)).make(*gesture);
        }
        Input::Key(character) => driver.code(KeyCode::Char(*character)),
        Input::Code(code) => driver.press(KeyEvent::new(*code, KeyModifiers::NONE)),
        Input::Paste(text) => driver.paste(text),
        Input::Mouse(kind, column, row) => driver.mouse(*kind, *column, *row),
        Input::Wait(millis) => driver.wait(*millis),
        Input::Draw(width, height) => drop(driver.text(*width, *height)),
    }
}

fn after_inputs(driver: Driver, inputs: &[Input]) -> Driver {
    let mut walker = Walker::new(driver, &[]);
    for input in inputs {
        perform(&mut walker, input);
    }
    walker.driver
}

fn open(which: usize) -> Driver {
    match which {
        0 => of_preset("dynamodb-global"),
        1 => of_preset("cosmos-levels"),
        2 => of_preset("cassandra-multi-dc"),
        3 => Driver::new(favourite_colour(3)),
        4 => Driver::new(crowded()),
        5 => Driver::new(lesson()),
        6 => Driver::new(hinting()),
        7 => Driver::new(monitored()),
        8 => Driver::new(opinionated()),
        9 => Driver::new(favourite_colour(12)),
        10 => of_preset("dynamodb-index"),
        11 => of_preset("cache-per-process"),
        12 => write_at_other_cache(SEVERAL[2]),
        _ => on_ring(":add-replica⏎"),
    }
}

proptest! {
    #![proptest_config(proptest_config(runs(4, 8)))]

    #[test]
    #[ignore = "needs time"]
    fn no_sequence_of_events_panics_or_drops_a_program(
        inputs in prop::collection::vec(input(), 200..300),
    ) {
        let drivers = vec![running(Gossip::default(), ""), running(Template, ""), running(Faulty, "")];
        for driver in sample(drivers, 1) {
            let mut driver = after_inputs(driver, &inputs);
            driver.text(80, 24);
            prop_assert!(driver.snapshot().view.runs_program());
        }
    }

    #[test]
    fn no_sequence_of_events_panics_and_escape_leads_back(
        which in 0..14_usize,
        inputs in prop::collection::vec(input(), 200..400),
    ) {
        let mut driver = after_inputs(open(which), &inputs);
        driver.text(80, 24);
        // The search can switch the keys of a remote on, and Esc leaves them on.
        driver.ui.options.remote = Toggle::Off;
        for _ in 0..5 {
            driver.code(KeyCode::Esc);
        }
        // Esc alternately hides and shows an open question, so one more press may be needed.
        if driver.ui.layer() == KeymapLayer::Question {
            driver.code(KeyCode::Esc);
        }
        prop_assert_eq!(driver.ui.layer(), KeymapLayer::Main);
        prop_assert!(driver.text(80, 24).contains("help"));
        driver.act(KeymapLayer::Main, Action::PauseOrRun);
    }
}
