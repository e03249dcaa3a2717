//! Every page of every level fits a small terminal, the picture of a win stays at the moment of the
//! win, and no key or size breaks the screen.

use std::time::Duration;

use laggard_explain::sentences::values_text;
use laggard_game::{GameChoice, GameProgress, GameSession, TextTone};
use laggard_sim::scenario::GameLevel;
use laggard_solver::GameRun;
use laggard_term::{
    platform::events::{KeyCode, KeyEvent, KeyModifiers},
    queries::Queries,
    svg::svg,
    theme::{ASCII, ColourDepth, Theme, ThemeKind, UNICODE},
};
use laggard_testkit::{proptest_config, runs, sample};
use proptest::prelude::*;
use ratatui::{
    buffer::{Buffer, Cell},
    layout::Rect,
};

use super::{GameScreen, app::GameApp, draw::draw, page_text};
use crate::{
    presets::{builtin_level, builtin_level_names},
    tui::{
        files::progress::ProgressFile,
        state::Motion,
        tests::{
            contrast::{MEASURABLE_THEMES, check_contrast},
            emulator::Emulator,
            gallery::check_drawn,
        },
    },
};

fn level_of(run: &GameRun) -> &GameLevel {
    let scenario = run.timeline.simulation().scenario();
    scenario.level.as_ref().expect("a level")
}

fn screen(motion: Motion) -> GameScreen {
    let levels = builtin_level_names().filter_map(builtin_level).collect();
    let session = GameSession::new(levels, GameProgress::default());
    GameScreen::new(session, ProgressFile::default(), motion, None)
}

/// Returns a level at its first turn, without animations.
fn begin(name: &str) -> GameScreen {
    let mut screen = screen(Motion::Reduced);
    let level = builtin_level_names().position(|other| other == name);
    screen.choose(GameChoice::Level(level.expect("a level")));
    screen.choose(GameChoice::Begin);
    screen
}

fn frame(screen: &mut GameScreen, width: u16, height: u16) -> String {
    let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
    screen.drawn = draw(screen, &mut buffer);
    let rows = buffer.content.chunks(usize::from(width).max(1));
    rows.map(|row| row.iter().map(Cell::symbol).collect::<String>() + "\n")
        .collect()
}

fn press(screen: &mut GameScreen, code: KeyCode) {
    let key = KeyEvent::new(code, KeyModifiers::NONE);
    assert!(screen.on_key(key).is_continue());
}

fn without_blanks(text: &str) -> String {
    text.split_whitespace().collect()
}

fn choices(screen: &GameScreen) -> Vec<String> {
    let page = screen.session.page();
    page.choices.into_iter().map(|(text, _)| text).collect()
}

/// Returns what each replica in the picture holds of the first key.
fn shown_values(screen: &GameScreen) -> Vec<String> {
    let replicas = &screen.snapshot.as_ref().expect("a picture").view.replicas;
    replicas
        .iter()
        .map(|replica| values_text(&replica.held[0]))
        .collect()
}

fn assert_readable(screen: &mut GameScreen) {
    for theme in MEASURABLE_THEMES {
        screen.set_appearance(theme, &UNICODE);
        let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
        draw(screen, &mut buffer);
        check_contrast(&buffer, theme).unwrap_or_else(|why| panic!("{why}"));
    }
}

fn assert_fits(screen: &mut GameScreen) {
    assert_readable(screen);
    screen.set_appearance(Theme::default(), &ASCII);
    assert!(frame(screen, 80, 24).is_ascii());
    screen.set_appearance(Theme::default(), &UNICODE);
    let frame = frame(screen, 80, 24);
    let page = screen.session.page();
    let mut texts = vec![&page.title];
    for paragraph in page.text.iter().chain(&page.outcome) {
        texts.push(&paragraph.lead);
        texts.extend(&paragraph.details);
    }
    texts.extend(page.choices.iter().map(|(text, _)| text));
    if page.has_own_question() {
        texts.push(&page.question);
    }
    let shown = without_blanks(&frame);
    for text in texts {
        assert!(shown.contains(&without_blanks(text)), "{text}\n{frame}");
    }
    for end_marks in ["?.", "!.", ".."] {
        assert!(!page_text(&page, Some(0)).contains(end_marks), "{frame}");
    }
    if let Some(timeline) = page.timeline() {
        let replicas = &timeline.simulation().scenario().replicas;
        let names_all = |row: &str| replicas.iter().all(|replica| row.contains(&*replica.name));
        assert!(frame.lines().any(names_all), "no row of cards in\n{frame}");
    }
}

/// Tries the choices depth-first until one sequence of them wins. Returns false if none does.
fn win(screen: &mut GameScreen) -> bool {
    let page = screen.session.page();
    if !page.is_turn() {
        return page
            .outcome
            .iter()
            .any(|paragraph| paragraph.tone == TextTone::Success);
    }
    let choices: Vec<GameChoice> = page.choices.iter().map(|(_, choice)| *choice).collect();
    for choice in choices {
        screen.choose(choice);
        if win(screen) {
            return true;
        }
        screen.choose(GameChoice::Undo);
    }
    false
}

fn lose(screen: &mut GameScreen) {
    while screen.session.page().is_turn() {
        screen.choose(GameChoice::Pass);
    }
}

#[test]
fn the_gallery_shows_the_first_turn() {
    let mut screen = begin("old-color");
    screen.set_appearance(Theme::new(ThemeKind::Dark, ColourDepth::True), &UNICODE);
    let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
    screen.drawn = draw(&screen, &mut buffer);
    let picture = svg(&buffer, ThemeKind::Dark, "laggard: A turn of the game");
    check_drawn("docs/pictures/gallery/game.svg", &picture);
}

#[test]
fn every_page_fits_80_by_24() {
    let mut screen = screen(Motion::Reduced);
    for level in sample(0..builtin_level_names().count(), 6) {
        screen.choose(GameChoice::Level(level));
        assert_fits(&mut screen);
        screen.choose(GameChoice::Begin);
        while screen.session.page().is_turn() {
            assert_fits(&mut screen);
            screen.choose(GameChoice::Pass);
        }
        assert_fits(&mut screen);
        screen.choose(GameChoice::Begin);
        let fixes = screen
            .session
            .page()
            .run
            .map_or(0, |run| level_of(run).fixes.len());
        let mut pages = vec![GameChoice::ClaimImpossible];
        if win(&mut screen) {
            assert_fits(&mut screen);
            pages = vec![GameChoice::FinishStory, GameChoice::Debrief];
            for fix in 0..fixes {
                pages.extend([GameChoice::FixMenu, GameChoice::Fix(fix)]);
            }
        }
        for choice in pages {
            screen.choose(choice);
            assert_fits(&mut screen);
        }
    }
}

#[test]
fn a_phone_shows_each_defence_whole_in_the_area_that_chooses_it() {
    let mut wrapped = 0;
    for name in sample(builtin_level_names(), 6).chain(["old-color"]) {
        let mut screen = begin(name);
        let run = screen.session.page().run.expect("a run");
        if level_of(run).fixes.is_empty() || !win(&mut screen) {
            continue;
        }
        screen.choose(GameChoice::FixMenu);
        let frame = frame(&mut screen, 44, 32);
        let rows: Vec<&str> = frame.lines().collect();
        let choices = choices(&screen);
        assert_eq!(screen.drawn.choices.len(), choices.len(), "{frame}");
        for (index, area) in &screen.drawn.choices {
            let shown = without_blanks(&rows[area.top().into()..area.bottom().into()].concat());
            assert!(shown.contains(&without_blanks(&choices[*index])), "{frame}");
            wrapped += usize::from(area.height > 1);
        }
    }
    assert!(wrapped > 0);
}

#[test]
fn a_win_is_held_at_its_moment_with_the_move_on_the_wire() {
    let mut screen = begin("old-color");
    lose(&mut screen);
    assert_eq!(shown_values(&screen), ["green", "green"]);

    screen.choose(GameChoice::Begin);
    assert!(win(&mut screen));
    assert_eq!(shown_values(&screen), ["green", "blue"]);
    assert_eq!(
        choices(&screen),
        ["Why did that work?", "Let the story end", "Next level"]
    );
    let held = frame(&mut screen, 80, 24);
    assert!(held.contains("your move: delayed by 5 s"), "{held}");
    assert!(
        held.lines()
            .next()
            .is_some_and(|title| title.ends_with(" 2 s ")),
        "{held}"
    );

    press(&mut screen, KeyCode::Right);
    press(&mut screen, KeyCode::Enter);
    assert_eq!(shown_values(&screen), ["green", "green"]);
    assert_eq!(
        choices(&screen),
        ["Why did that work?", "Play again", "Next level"]
    );
}

#[test]
fn in_every_level_the_winning_picture_differs_from_the_losing_one() {
    let cluster = |screen: &GameScreen| {
        let snapshot = screen.snapshot.as_ref().expect("a picture");
        let operations = snapshot.operations.operations.iter();
        let answers: Vec<_> = operations
            .map(|operation| operation.answer.clone())
            .collect();
        let held: Vec<_> = snapshot
            .view
            .replicas
            .iter()
            .map(|replica| replica.held.clone())
            .collect();
        (answers, held)
    };
    for name in sample(builtin_level_names(), 5) {
        let mut screen = begin(name);
        lose(&mut screen);
        let lost = cluster(&screen);
        screen.choose(GameChoice::Begin);
        if win(&mut screen) {
            assert_ne!(cluster(&screen), lost, "{name}");
            let page = screen.session.page();
            let goal = &level_of(page.run.expect("a run")).reached;
            assert!(page.timeline().expect("a run").meets(goal), "{name}");
        }
    }
}

#[test]
fn a_wrong_fix_says_why_it_fails_on_the_screen_and_in_lines() {
    let mut screen = begin("razorpay-2019");
    assert!(win(&mut screen));
    screen.choose(GameChoice::Fix(0));
    let why = "had \"paid\" when Ann got the OK, but it was lost: a replica rolled it back";
    let text = page_text(&screen.session.page(), Some(0));
    assert!(text.contains(why), "{text}");
    let frame = frame(&mut screen, 80, 24);
    assert!(
        without_blanks(&frame).contains(&without_blanks(why)),
        "{frame}"
    );
}

#[test]
fn a_key_during_an_animation_ends_it_and_then_acts() {
    let mut screen = screen(Motion::Full);
    press(&mut screen, KeyCode::Enter);
    press(&mut screen, KeyCode::Enter);
    assert!(screen.is_animating());
    let question = screen.session.page().question;
    assert!(!frame(&mut screen, 80, 24).contains(&question));
    press(&mut screen, KeyCode::Char('2'));
    assert!(frame(&mut screen, 80, 24).contains(&question));
    press(&mut screen, KeyCode::Enter);
    assert!(screen.is_animating());
    press(&mut screen, KeyCode::Enter);
    assert!(frame(&mut screen, 80, 24).contains("never promised"));
}

#[test]
fn the_log_opens_at_its_end_and_scrolls_to_its_beginning() {
    let mut screen = begin("score-goes-back");
    lose(&mut screen);
    press(&mut screen, KeyCode::Char('l'));
    let end = frame(&mut screen, 80, 12);
    assert!(!end.contains("Everything that has happened"), "{end}");
    for _ in 0..20 {
        press(&mut screen, KeyCode::Left);
    }
    assert!(frame(&mut screen, 80, 12).contains("Everything that has happened"));
    press(&mut screen, KeyCode::Esc);
    assert!(frame(&mut screen, 80, 12).contains("Goal:"));
}

proptest! {
    #![proptest_config(proptest_config(runs(24, 24)))]

    #[test]
    #[ignore = "slow"]
    fn no_key_and_no_size_breaks_it(
        level in 0..builtin_level_names().count(),
        steps in prop::collection::vec(
            (0..12_usize, prop_oneof![0..12_u16, 0..130_u16], 0..45_u16, 0..30_usize),
            1..40,
        ),
    ) {
        use KeyCode::{Char, Down, Enter, Esc, Left, Right, Up};
        let keys = [Enter, Enter, Enter, Down, Down, Up, Left, Right, Char('u'), Char('l'), Char('3'), Esc];
        let mut screen = screen(Motion::Full);
        screen.choose(GameChoice::Level(level));
        for (key, width, height, frames) in steps {
            press(&mut screen, keys[key]);
            for _ in 0..frames {
                screen.on_frame();
            }
            frame(&mut screen, width, height);
            let page = screen.session.page();
            prop_assert!(screen.selection(&page) < page.choices.len());
        }
    }
}

#[test]
fn the_text_of_a_win_names_the_read_that_its_picture_shows() {
    let mut screen = begin("monzo-2019");
    let choose = |screen: &mut GameScreen, wanted: &str| {
        let choices = screen.session.page().choices;
        let choice = choices.iter().find(|(text, _)| text.contains(wanted));
        screen.choose(choice.expect(wanted).1);
    };
    for wanted in ["Let it happen", "before b", "before b"] {
        choose(&mut screen, wanted);
    }
    assert!(win(&mut screen));
    let page = screen.session.page();
    let text = page.outcome[0].to_string();
    assert!(text.contains("Ann's read at 2 s"), "{text}");
}

#[test]
fn keys_typed_during_an_animation_all_act_and_a_held_win_is_idle() {
    let mut game = screen(Motion::Full);
    game.choose(GameChoice::Level(0));
    let mut program = Emulator::start(Queries::NONE, || GameApp::new(game));
    program.send("\r2\r");
    program.advance(Duration::from_secs(30));
    program.assert_shows(&["You won with 1 move"]);
    program.assert_idle();
}
