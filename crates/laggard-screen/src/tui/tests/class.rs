//! What a class that takes part by phone sees and does on the screen.

use std::{env, fs, sync::Arc};

use laggard_session::{
    AccessCodes, ClockMode, ServerInfo,
    class::participants::{ClassQuestion, ParticipantStatus},
};
use laggard_sim::{
    ClientId, KeyId, NodeId,
    action::{ClientOperation, ClientSpec, Command, KeyOperation},
    scenario::PhoneAccess,
};
use laggard_term::{
    svg::svg,
    theme::{ASCII, ColourDepth, ThemeKind, UNICODE},
};
use laggard_testkit::{runs, sample};
use laggard_view::AnswerState;
use rand::seq::IndexedRandom as _;
use ratatui::{
    buffer::{Buffer, Cell},
    style::{Color, Modifier},
};
use strum::VariantArray;

use super::{State, driver::Driver, pictures::TIERS, state};
use crate::{
    presets::{builtin_presets, builtin_text},
    tui::state::Overlay,
};

/// A preset with a question that no step answers.
const UNANSWERED: &str = "\
title: An open question
script:
  - predict: What becomes of the write?
    choices: {a: it is lost, b: it arrives later}
  - pause: 1s
  - say: Nobody knows.
";

/// Returns the preset `favorite-color` at its question, with two participants.
fn at_question() -> Driver {
    let mut driver = Driver::built_in("favorite-color");
    for name in ["ada", "ben"] {
        driver.ui.class.join(None, name, name).expect("a place");
    }
    for _ in 0..9 {
        if !matches!(driver.ui.overlay, Overlay::Question) {
            driver.keys("n|");
        }
    }
    driver
}

fn question(driver: &Driver) -> Option<ClassQuestion> {
    driver.ui.class.state().question.clone()
}

#[test]
fn phones_count_beside_the_hands_and_receive_the_answer() {
    let mut driver = at_question();
    assert_eq!(
        question(&driver).map(|question| question.answer),
        Some(AnswerState::Open)
    );
    assert!(driver.ui.class.vote("ada", 1));
    assert!(driver.text(80, 24).contains("1 of 2 phones have voted"));
    assert!(driver.ui.class.vote("ben", 0));
    driver.keys("b+");
    assert_eq!(driver.votes(), [1, 2, 0, 0, 0]);
    driver.keys("⏎");
    assert_eq!(
        question(&driver).map(|question| question.answer),
        Some(AnswerState::Known("blue".into()))
    );
    assert!(driver.ui.class.state().revealed.is_some());
}

#[test]
fn the_screen_does_not_depend_on_what_phones_chose_until_the_lecturer_asks() {
    let mut drivers = [at_question(), at_question()];
    for (keys, is_hidden) in [
        ("b+", true),
        ("s", false),
        ("v", true),
        ("s", false),
        ("s", true),
    ] {
        let [one, other] = [0, 1].map(|choice| {
            let driver = &mut drivers[choice];
            driver.keys(keys);
            assert!(driver.ui.class.vote("ada", choice));
            driver.text(80, 24)
        });
        assert_eq!(one == other, is_hidden, "{keys}\n{one}\n{other}");
    }
}

#[test]
fn after_the_vote_phones_get_the_counts_and_the_colours_of_the_screen() {
    let mut driver = at_question();
    assert!(driver.ui.class.vote("ada", 1));
    assert!(driver.ui.class.state().screen.colours.is_empty());
    driver.keys("a3b1⏎|");
    let class = driver.ui.class.state();
    assert_eq!([0, 1].map(|choice| class.votes_with_hands(choice)), [3, 2]);
    driver.assert_shows(&["of 5 were right"]);
    assert!(
        class
            .screen
            .colours
            .contains(&("blue".into(), "#2c5ee0".into()))
    );
}

#[test]
fn both_rounds_of_a_vote_are_kept_when_the_next_lesson_opens() {
    let preset = "title: T\ndata: {x: old}\nscript:\n\
                  - {predict: Which, choices: {a: new, b: old}}\n\
                  - {read: {key: x}, answer: b}\n\
                  - say: Done.\n";
    let scenario = laggard_testkit::scenario(preset);
    let mut driver = Driver::played(scenario, "n|");
    driver.ui.class.join(None, "ada", "ada").expect("a place");
    for (choice, keys) in [(0, "a3b2v"), (1, "5⏎|")] {
        assert!(driver.ui.class.vote("ada", choice));
        driver.keys(keys);
    }
    driver.ui.reset();
    let table = driver.ui.vote_log.to_csv();
    assert_eq!(
        table.lines().collect::<Vec<_>>(),
        [
            "lesson,question,round,choice,text,correct,phones,hands",
            "T,Which,1,a,new,no,1,3",
            "T,Which,1,b,old,yes,0,2",
            "T,Which,2,a,new,no,0,0",
            "T,Which,2,b,old,yes,1,5",
        ]
    );
}

#[test]
fn a_question_that_is_put_aside_keeps_its_votes() {
    let mut driver = at_question();
    assert!(driver.ui.class.vote("ada", 1));
    for keys in [":join⏎⎋", ":join⏎:join⏎", "⎋⎋"] {
        driver.keys(keys);
        assert!(matches!(driver.ui.overlay, Overlay::Question), "{keys}");
    }
    driver.keys(":join⏎");
    assert!(driver.text(80, 24).contains("Nobody can join yet"));
    assert!(driver.ui.class.vote("ben", 1), "phones go on voting");
    let read = ClientOperation {
        client: ClientId(0),
        node: None,
        key: KeyId(0),
        action: KeyOperation::Read,
        level: None,
        wait: None,
        cache: None,
    };
    for command in [Command::Submit(read), Command::AddKey("shape".into())] {
        driver.execute(command);
        assert_eq!(
            driver.votes(),
            [0, 2, 0, 0, 0],
            "what others do meanwhile takes no question away"
        );
    }
    driver.keys("n");
    assert_eq!(driver.votes(), [0, 2, 0, 0, 0]);
    assert_eq!(
        question(&driver).map(|question| question.answer),
        Some(AnswerState::Known("blue".into()))
    );
}

#[test]
fn phones_receive_the_answer_of_every_question_or_that_the_script_gives_none() {
    let mut unspecified = 0;
    let has_question =
        |name: &&str| builtin_text(name).is_some_and(|text| text.contains("predict"));
    let asking = builtin_presets().map(|(name, _)| name).filter(has_question);
    let built_in = sample(asking, 6).map(laggard_testkit::built_in);
    let unanswered = laggard_testkit::scenario(UNANSWERED);
    for scenario in built_in.chain([unanswered]) {
        let name = scenario.title.clone();
        let mut driver = Driver::new(scenario);
        let mut is_over = false;
        while !is_over {
            let before = question(&driver);
            driver.keys(if matches!(driver.ui.overlay, Overlay::Question) {
                "⏎"
            } else {
                "n"
            });
            while driver.snapshot().clock.run_until.is_some() {
                driver.wait(5_000);
            }
            let now = question(&driver);
            is_over = driver.snapshot().script.next == driver.snapshot().script.steps;

            // A question has ended when another one replaces it, or when the script is over.
            let text = |question: &Option<ClassQuestion>| {
                question.as_ref().map(|question| question.text.clone())
            };
            let mut ended = Vec::new();
            if text(&now) != text(&before) {
                ended.extend(before);
            }
            if is_over {
                ended.extend(now);
            }
            for question in ended {
                match question.answer {
                    AnswerState::Known(_) => {}
                    AnswerState::Unspecified => unspecified += 1,
                    _ => panic!("{name}: {question:?}"),
                }
            }
        }
    }
    assert!(unspecified > 0, "one question is followed by no read");
}

/// Returns a stage that shows the join page of a server with two addresses.
fn join_page() -> Driver {
    let mut driver = Driver::after(3, "");
    let addresses = ["192.168.1.5:8080", "10.20.30.40:8080"]
        .map(|address| address.parse().expect("an address"));
    let codes = AccessCodes {
        join: "K7QM".into(),
        admin: "SECRET".into(),
    };
    driver.ui.options.server = Some(Arc::new(ServerInfo {
        addresses: addresses.into(),
        codes: Some(codes),
        clock: ClockMode::WallClock,
    }));
    driver.keys(":join⏎");
    driver
}

pub(super) fn states() -> Vec<State> {
    vec![
        state("join", joined),
        state("join-closed", || Driver::after(3, ":join⏎")),
        state("question-by-phone", at_question),
    ]
}

/// Returns the join page after five participants have joined.
fn joined() -> Driver {
    let driver = join_page();
    for name in ["ada", "grace", "edsger", "barbara", "leslie"] {
        driver.ui.class.join(None, name, name).expect("a place");
    }
    driver
}

/// Returns the brightness of the upper and the lower half of a cell, on a terminal with this theme.
fn halves(cell: &Cell, kind: ThemeKind) -> [u8; 2] {
    let [default_foreground, default_background] = if kind == ThemeKind::Light {
        [0, 255]
    } else {
        [255, 0]
    };
    let bright = |colour: Color, own: u8| match colour {
        Color::Reset => own,
        Color::Black | Color::Indexed(16) | Color::Rgb(0, 0, 0) => 0,
        _ => 255,
    };
    let mut foreground = bright(cell.fg, default_foreground);
    let mut background = bright(cell.bg, default_background);
    if cell.modifier.contains(Modifier::REVERSED) {
        std::mem::swap(&mut foreground, &mut background);
    }
    match cell.symbol() {
        "▀" => [foreground, background],
        "▄" => [background, foreground],
        "█" | "#" => [foreground, foreground],
        _ => [background, background],
    }
}

/// Returns the text of the QR code that a camera would find on the screen.
fn scanned(buffer: &Buffer, kind: ThemeKind) -> Option<String> {
    const PIXELS: usize = 4;
    let width = usize::from(buffer.area.width);
    let height = usize::from(buffer.area.height);
    let mut seen =
        rqrr::PreparedImage::prepare_from_greyscale(width * PIXELS, 2 * height * PIXELS, |x, y| {
            let half = y / PIXELS;
            halves(&buffer.content[half / 2 * width + x / PIXELS], kind)[half % 2]
        });
    seen.detect_grids()
        .first()?
        .decode()
        .ok()
        .map(|(_, text)| text)
}

#[test]
fn a_camera_reads_the_address_in_every_theme_and_the_next_one_after_a_key() {
    let depths = [
        ColourDepth::None,
        ColourDepth::Sixteen,
        ColourDepth::Indexed,
        ColourDepth::True,
    ];
    let mut screens = Vec::new();
    for &kind in ThemeKind::VARIANTS {
        for depth in depths {
            for glyphs in [&UNICODE, &ASCII] {
                screens.extend(TIERS.map(|size| (kind, depth, glyphs, size)));
            }
        }
    }

    let mut driver = join_page();
    for (kind, depth, glyphs, (width, height)) in sample(screens, 17) {
        driver.theme(kind, depth);
        driver.glyphs(glyphs);
        let read = scanned(&driver.buffer(width, height), kind);
        // Without half blocks a code takes 29 rows.
        let has_room = height >= if glyphs == &ASCII { 36 } else { 24 };
        let expected = has_room.then(|| "HTTP://192.168.1.5:8080/?code=K7QM".to_owned());
        assert_eq!(read, expected, "{kind:?} {depth:?} {width}x{height}");
    }
    driver.theme(ThemeKind::Mono, ColourDepth::True);
    driver.keys("►");
    let read = scanned(&driver.buffer(200, 55), ThemeKind::Mono);
    assert_eq!(read.as_deref(), Some("HTTP://10.20.30.40:8080/?code=K7QM"));
}

#[test]
fn the_picture_of_the_gallery_is_what_the_program_draws() {
    let path = laggard_testkit::repository().join("docs/pictures/join.svg");
    let title = "How a class joins: a QR code, the address in large letters, and who is there";
    let drawn = svg(&joined().buffer(80, 24), ThemeKind::Dark, title);
    if env::var_os("UPDATE_DOCS").is_some() {
        fs::write(&path, &drawn).expect("writable");
    }
    assert!(
        fs::read_to_string(&path).unwrap_or_default() == drawn,
        "UPDATE_DOCS=1 cargo test -p laggard-screen --lib class"
    );
}

#[test]
fn delete_removes_the_chosen_participant_and_hidden_names_appear_nowhere() {
    let mut driver = join_page();
    assert!(driver.text(80, 24).contains("Nobody has joined yet"));
    for name in ["ada", "李雷", "cyn"] {
        driver.ui.class.join(None, name, name).expect("a place");
    }
    // The newest participant is listed first.
    driver.keys("▼:delete⏎");
    let status = |name| {
        driver
            .ui
            .class
            .state()
            .by_token(name)
            .map(|person| person.status)
    };
    assert_eq!(
        ["ada", "李雷", "cyn"].map(status),
        [
            ParticipantStatus::Here,
            ParticipantStatus::Removed,
            ParticipantStatus::Here
        ]
        .map(Some)
    );
    assert_eq!(driver.status(), "", "nobody else notices");
    driver
        .ui
        .class
        .join(None, "雷", "another")
        .expect("a place");
    driver.keys(":names⏎");
    let text = driver.text(80, 24);
    assert!(
        text.contains("3 have joined") && text.contains("@ada") && text.contains("@雷"),
        "{text}"
    );
    driver.keys(":names⏎");
    let text = driver.text(80, 24);
    assert!(
        ["3 have joined", "@1", "@3", "@4"]
            .iter()
            .all(|expected| text.contains(expected)),
        "{text}"
    );
    assert!(!text.contains("@ada") && !text.contains('雷'), "{text}");
    let join = Command::Join(ClientSpec::new("@ada", NodeId(1)));
    driver.execute(join);
    driver.keys(":join⏎⇥⇥");
    let text = driver.text(120, 36);
    assert!(
        text.contains("@1 joined as"),
        "no gap is as long as the name: {text}"
    );
}

#[test]
fn the_view_shows_every_place_and_a_crowded_address_but_no_secret() {
    let mut driver = join_page();
    for number in 0..6 {
        let address = Some([10, 0, 0, 7].into());
        driver
            .ui
            .class
            .begin_session(address, &format!("secret{number}"), &[]);
    }
    let text = driver.text(120, 36);
    assert!(
        ["6 sessions", "10.0.0.7", "session6"]
            .iter()
            .all(|expected| text.contains(expected)),
        "{text}"
    );
    assert!(
        !text.contains("Nobody") && !text.contains("secret"),
        "{text}"
    );
    driver.keys(":delete⏎");
    let class = driver.ui.class.state();
    assert!(class.session("secret5").is_none() && class.session("secret4").is_some());
}

#[test]
fn a_name_that_is_shorter_than_its_number_is_hidden_by_that_number_all_the_same() {
    let mut driver = join_page();
    for name in ["a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k"] {
        driver.ui.class.join(None, name, name).expect("a place");
    }
    let text = driver.text(120, 36);
    assert!(
        (1..=11).all(|number| text.contains(&format!("@{number}\n"))),
        "{text}"
    );
    let join = Command::Join(ClientSpec::new("@k", NodeId(1)));
    driver.execute(join);
    driver.keys(":join⏎⇥⇥");
    let text = driver.text(120, 36);
    assert!(text.contains("@11 joined as"), "{text}");
    driver.keys("⎋");
    let client = ClientId::at(driver.snapshot().view.clients.len() - 1);
    let read = ClientOperation {
        client,
        node: None,
        key: KeyId(0),
        action: KeyOperation::Read,
        level: None,
        wait: None,
        cache: None,
    };
    driver.execute(Command::Submit(read));
    let text = driver.text(120, 36);
    assert!(
        text.contains("@11 asks") || text.contains("@11 read"),
        "above its card: {text}"
    );
}

#[test]
fn no_frame_depends_on_the_names_until_the_lecturer_shows_them() {
    let mut drivers = ["ada", "a-far-longer-name"].map(|name| {
        let mut driver = Driver::built_in("lesson-why");
        driver
            .ui
            .options
            .server
            .clone_from(&join_page().ui.options.server);
        for name in [name, "ben"] {
            driver.ui.class.join(None, name, name).expect("a place");
        }
        driver
    });
    let mut are_equal_after = |keys: &str| {
        let [one, other] = drivers.each_mut().map(|driver| {
            driver.keys(keys);
            driver.buffer(80, 24)
        });
        one == other
    };
    assert!(are_equal_after(":join⏎"));
    assert!(!are_equal_after(":names⏎"));
    assert!(are_equal_after(":names⏎"));
    let mut rng = laggard_testkit::rng();
    let choices = [
        ":join⏎",
        ":delete⏎",
        "n|",
        "n|",
        "⏎",
        "⎋",
        "⇥",
        "▼",
        "s",
        "u",
    ];
    for _ in 0..runs(20, 300) {
        let keys = choices.choose(&mut rng).expect("a key");
        assert!(are_equal_after(keys), "{keys}");
    }
}

#[test]
fn phones_get_the_bars_of_a_practice_problem_and_only_vote() {
    let mut driver = Driver::built_in("lesson-histories");
    driver.keys(":practice⏎|");
    let screen = &driver.ui.class.state().screen;
    assert_eq!(screen.phones, PhoneAccess::Votes);
    let snapshot = driver.snapshot();
    let operations = &snapshot.operations.operations;
    assert_eq!(screen.bars.len(), operations.iter().count());
    assert!(!screen.bars.is_empty());
    for (bar, operation) in screen.bars.iter().zip(operations.iter()) {
        for (other_bar, other) in screen.bars.iter().zip(operations.iter()) {
            assert_eq!(
                bar.end < Some(other_bar.start),
                operation.returned < Some(other.invoked)
            );
        }
    }
}
