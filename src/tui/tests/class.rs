//! What a class that takes part by phone sees and does on the screen.

use std::{env, fs, path::Path, sync::Arc};

use laggard_lab::{
    AccessCodes, ClockMode, LaboratoryRequest, ServerInfo,
    class::participants::{AnswerState, ClassQuestion, ParticipantStatus},
};
use laggard_run::CommandSource;
use laggard_sim::{
    ClientId, KeyId, NodeId,
    action::{ClientOperation, ClientSpec, Command, KeyOperation},
};
use ratatui::{
    buffer::{Buffer, Cell},
    style::{Color, Modifier},
};

use super::{State, every, pictures::TIERS, stage::Stage, stages};
use crate::{
    presets::{builtin_presets, builtin_text},
    terminal::{
        svg::svg,
        theme::{ASCII, ColourDepth, ThemeKind, UNICODE},
    },
    tui::ui::{Effect, Overlay},
};

/// The favourite colour, at its question to the class; two have joined.
fn asked() -> Stage {
    let mut stage = Stage::new(crate::presets::find("favorite-color").expect("a preset"));
    for name in ["ada", "ben"] {
        stage.ui.class.join(None, name, name).expect("a place");
    }
    for _ in 0..9 {
        if !matches!(stage.ui.overlay, Overlay::Question) {
            stage.keys("n|");
        }
    }
    stage
}

fn question(stage: &Stage) -> Option<ClassQuestion> {
    stage.ui.class.state().question.clone()
}

#[test]
fn phones_count_beside_the_hands_and_hear_what_came_out() {
    let mut stage = asked();
    assert_eq!(
        question(&stage).map(|question| question.answer),
        Some(AnswerState::Open)
    );
    assert!(stage.ui.class.vote("ada", 1));
    assert!(stage.text(80, 24).contains("1 of 2 phones have voted"));
    assert!(stage.ui.class.vote("ben", 0));
    stage.keys("b+");
    assert_eq!(stage.votes(), [1, 2, 0, 0, 0]);
    stage.keys("⏎");
    assert_eq!(
        question(&stage).map(|question| question.answer),
        Some(AnswerState::Known("blue".into()))
    );
    assert!(stage.ui.class.state().revealed.is_some());
}

#[test]
fn a_question_that_is_put_aside_keeps_its_votes() {
    let mut stage = asked();
    assert!(stage.ui.class.vote("ada", 1));
    for keys in [":join⏎⎋", ":join⏎:join⏎", "⎋⎋"] {
        stage.keys(keys);
        assert!(matches!(stage.ui.overlay, Overlay::Question), "{keys}");
    }
    stage.keys(":join⏎");
    assert!(stage.text(80, 24).contains("Nobody can join yet"));
    assert!(stage.ui.class.vote("ben", 1), "phones go on voting");
    let read = ClientOperation {
        client: ClientId(0),
        node: None,
        key: KeyId(0),
        action: KeyOperation::Read,
        level: None,
        wait: None,
    };
    for command in [Command::Submit(read), Command::AddKey("shape".into())] {
        stage.obey(vec![Effect::Request(LaboratoryRequest::Execute(
            vec![command],
            CommandSource::Program,
        ))]);
        assert_eq!(
            stage.votes(),
            [0, 2, 0, 0, 0],
            "what others do meanwhile takes no question away"
        );
    }
    stage.keys("n");
    assert_eq!(stage.votes(), [0, 2, 0, 0, 0]);
    assert_eq!(
        question(&stage).map(|question| question.answer),
        Some(AnswerState::Known("blue".into()))
    );
}

#[test]
fn phones_hear_what_came_out_of_every_question_or_that_no_story_says_it() {
    let mut untold = 0;
    for (name, _) in builtin_presets()
        .filter(|(name, _)| builtin_text(name).is_some_and(|text| text.contains("predict")))
    {
        let mut stage = Stage::new(crate::presets::find(name).expect("a preset"));
        let mut is_over = false;
        while !is_over {
            let before = question(&stage);
            stage.keys(if matches!(stage.ui.overlay, Overlay::Question) {
                "⏎"
            } else {
                "n"
            });
            while stage.snapshot().run_until.is_some() {
                stage.wait(5_000);
            }
            let now = question(&stage);
            is_over = stage.snapshot().script.next == stage.snapshot().script.steps;
            // The next one takes its place.
            let is_next = now.as_ref().map(|it| &it.text) != before.as_ref().map(|it| &it.text);
            for told in is_next
                .then_some(before)
                .flatten()
                .into_iter()
                .chain(now.filter(|_| is_over))
            {
                assert!(
                    matches!(
                        told.answer,
                        AnswerState::Known(_) | AnswerState::Unspecified
                    ),
                    "{name}: {told:?}"
                );
                untold += usize::from(told.answer == AnswerState::Unspecified);
            }
        }
    }
    assert!(untold > 0, "one has no read at all");
}

/// The view that a class joins by, where the machine has two addresses.
fn open() -> Stage {
    let mut stage = Stage::after(3, "");
    let addresses = ["192.168.1.5:8080", "10.20.30.40:8080"]
        .map(|address| address.parse().expect("an address"));
    let codes = AccessCodes {
        join: "K7QM".into(),
        admin: "SECRET".into(),
    };
    stage.ui.options.server = Some(Arc::new(ServerInfo {
        addresses: addresses.into(),
        codes: Some(codes),
        clock: ClockMode::WallClock,
    }));
    stage.keys(":join⏎");
    stage
}

pub(super) fn states() -> Vec<State> {
    stages![
        ("join", joined()),
        ("join-closed", Stage::after(3, ":join⏎")),
        ("question-by-phone", asked())
    ]
}

/// The same, with some who have joined.
fn joined() -> Stage {
    let stage = open();
    for name in ["ada", "grace", "edsger", "barbara", "leslie"] {
        stage.ui.class.join(None, name, name).expect("a place");
    }
    stage
}

/// How bright the halves of a cell are, on a terminal of that kind.
fn halves(cell: &Cell, kind: ThemeKind) -> [u8; 2] {
    let ground = if kind == ThemeKind::Light {
        [0, 255]
    } else {
        [255, 0]
    };
    let bright = |colour: Color, own: u8| match colour {
        Color::Reset => own,
        Color::Black | Color::Indexed(16) | Color::Rgb(0, 0, 0) => 0,
        _ => 255,
    };
    let mut fore = bright(cell.fg, ground[0]);
    let mut back = bright(cell.bg, ground[1]);
    if cell.modifier.contains(Modifier::REVERSED) {
        (fore, back) = (back, fore);
    }
    match cell.symbol() {
        "▀" => [fore, back],
        "▄" => [back, fore],
        "█" | "#" => [fore, fore],
        _ => [back, back],
    }
}

/// What a camera finds on the screen.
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
    let mut stage = open();
    for kind in [
        ThemeKind::Dark,
        ThemeKind::Light,
        ThemeKind::HighContrast,
        ThemeKind::Mono,
    ] {
        for depth in [
            ColourDepth::None,
            ColourDepth::Sixteen,
            ColourDepth::Indexed,
            ColourDepth::True,
        ] {
            stage.theme(kind, depth);
            for glyphs in [&UNICODE, &ASCII] {
                stage.glyphs(glyphs);
                for (width, height) in TIERS.into_iter().step_by(every(3)) {
                    let read = scanned(&stage.buffer(width, height), kind);
                    // Without half blocks a code takes 29 rows.
                    let has_room = height >= if glyphs == &ASCII { 36 } else { 24 };
                    let told = has_room.then(|| "HTTP://192.168.1.5:8080/?code=K7QM".to_owned());
                    assert_eq!(read, told, "{kind:?} {depth:?} {width}x{height}");
                }
            }
        }
    }
    stage.keys("►");
    let read = scanned(&stage.buffer(200, 55), ThemeKind::Mono);
    assert_eq!(read.as_deref(), Some("HTTP://10.20.30.40:8080/?code=K7QM"));
}

#[test]
fn the_picture_of_the_gallery_is_what_the_program_draws() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("assets/pictures/join.svg");
    let title = "How a class joins: a QR code, the address in large letters, and who is there";
    let drawn = svg(&joined().buffer(80, 24), ThemeKind::Dark, title);
    if env::var_os("UPDATE_DOCS").is_some() {
        fs::write(&path, &drawn).expect("writable");
    }
    assert!(
        fs::read_to_string(&path).unwrap_or_default() == drawn,
        "UPDATE_DOCS=1 cargo test --lib class"
    );
}

#[test]
fn who_is_taken_out_is_the_chosen_one_and_no_name_is_left_where_names_are_hidden() {
    let mut stage = open();
    assert!(stage.text(80, 24).contains("Nobody has joined yet"));
    for name in ["ada", "李雷", "cyn"] {
        stage.ui.class.join(None, name, name).expect("a place");
    }
    // The newest stands first.
    stage.keys("▼:delete⏎");
    let standing = |name| {
        stage
            .ui
            .class
            .state()
            .by_token(name)
            .map(|person| person.status)
    };
    assert_eq!(
        ["ada", "李雷", "cyn"].map(standing),
        [
            ParticipantStatus::Here,
            ParticipantStatus::Removed,
            ParticipantStatus::Here
        ]
        .map(Some)
    );
    assert_eq!(stage.status(), "", "nobody else notices");
    stage.ui.class.join(None, "雷", "another").expect("a place");
    let text = stage.text(80, 24);
    assert!(
        text.contains("3 have joined") && text.contains("@ada") && text.contains("@雷"),
        "{text}"
    );
    stage.keys(":names⏎");
    let text = stage.text(80, 24);
    assert!(
        ["3 have joined", "@1", "@3", "@4"]
            .iter()
            .all(|told| text.contains(told)),
        "{text}"
    );
    assert!(!text.contains("@ada") && !text.contains('雷'), "{text}");
    let join = Command::Join(ClientSpec::new("@ada", NodeId(1)));
    stage.obey(vec![Effect::Request(LaboratoryRequest::Execute(
        vec![join],
        CommandSource::Program,
    ))]);
    stage.keys(":join⏎⇥⇥");
    let text = stage.text(120, 36);
    assert!(
        text.contains("@1 joined: at"),
        "no gap is as long as the name: {text}"
    );
}

#[test]
fn the_view_shows_every_place_and_a_crowded_address_but_no_secret() {
    let mut stage = open();
    for number in 0..6 {
        let address = Some([10, 0, 0, 7].into());
        stage
            .ui
            .class
            .begin_session(address, &format!("secret{number}"), &stage.snapshot().view);
    }
    let text = stage.text(120, 36);
    assert!(
        ["6 sessions", "10.0.0.7", "session6"]
            .iter()
            .all(|told| text.contains(told)),
        "{text}"
    );
    assert!(
        !text.contains("Nobody") && !text.contains("secret"),
        "{text}"
    );
    stage.keys(":delete⏎");
    let class = stage.ui.class.state();
    assert!(class.session("secret5").is_none() && class.session("secret4").is_some());
}

#[test]
fn a_name_that_is_shorter_than_its_number_is_hidden_by_that_number_all_the_same() {
    let mut stage = open();
    for name in ["1", "b", "c", "d", "e", "f", "g", "h", "i", "j", "2"] {
        stage.ui.class.join(None, name, name).expect("a place");
    }
    stage.keys(":names⏎");
    let text = stage.text(120, 36);
    assert!(
        (1..=11).all(|number| text.contains(&format!("@{number}\n"))),
        "{text}"
    );
    let join = Command::Join(ClientSpec::new("@2", NodeId(1)));
    stage.obey(vec![Effect::Request(LaboratoryRequest::Execute(
        vec![join],
        CommandSource::Program,
    ))]);
    stage.keys(":join⏎⇥⇥");
    let text = stage.text(120, 36);
    assert!(text.contains("@11 joined: at"), "{text}");
    stage.keys("⎋");
    let client = ClientId::at(stage.snapshot().view.clients.len() - 1);
    let read = ClientOperation {
        client,
        node: None,
        key: KeyId(0),
        action: KeyOperation::Read,
        level: None,
        wait: None,
    };
    stage.obey(vec![Effect::Request(LaboratoryRequest::Execute(
        vec![Command::Submit(read)],
        CommandSource::Program,
    ))]);
    let text = stage.text(120, 36);
    assert!(
        text.contains("@11 asks") || text.contains("@11 read"),
        "above its card: {text}"
    );
}
