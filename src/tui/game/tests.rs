//! Every page of every level fits a small terminal, and no key or size breaks the screen.

use proptest::prelude::*;
use ratatui::{buffer::Buffer, layout::Rect};

use super::{GameScreen, ProgressFile, draw::draw};
use crate::{
    lab::game::{
        GameChoice, GameProgress, GameSession, TextTone, builtin_level, builtin_level_names,
    },
    system::events::{KeyCode, KeyEvent, KeyModifiers},
    terminal::theme::{ASCII, Glyphs, Theme, UNICODE},
    tui::ui::Motion,
};

fn screen(motion: Motion) -> GameScreen {
    let levels = builtin_level_names().filter_map(builtin_level).collect();
    GameScreen::new(
        GameSession::new(levels, GameProgress::default()),
        ProgressFile::default(),
        motion,
        None,
    )
}

fn picture(
    screen: &mut GameScreen,
    (width, height): (u16, u16),
    glyphs: &'static Glyphs,
) -> String {
    let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
    draw(screen, (&Theme::default(), glyphs), &mut buffer);
    let rows = buffer.content.chunks(usize::from(width).max(1));
    rows.map(|row| {
        row.iter()
            .map(ratatui::buffer::Cell::symbol)
            .collect::<String>()
            + "\n"
    })
    .collect()
}

fn without_blanks(text: &str) -> String {
    text.split_whitespace().collect()
}

fn assert_fits(screen: &mut GameScreen) {
    assert!(picture(screen, (80, 24), &ASCII).is_ascii());
    let picture = picture(screen, (80, 24), &UNICODE);
    let (page, shown) = (screen.session.page(), without_blanks(&picture));
    let texts = page.text.iter().chain(&page.outcome).map(|(_, text)| text);
    let choices = page.choices.iter().map(|(text, _)| text);
    for text in texts.chain(choices).chain([&page.title, &page.question]) {
        assert!(shown.contains(&without_blanks(text)), "{text}\n{picture}");
    }
    let replicas = page
        .run
        .iter()
        .flat_map(|run| &run.timeline.simulation().scenario().replicas);
    assert_eq!(
        picture.matches(UNICODE.frame.bottom_left).count(),
        replicas.count(),
        "{picture}"
    );
}

/// Plays on to the first win. False if there is none.
fn win(screen: &mut GameScreen) -> bool {
    let page = screen.session.page();
    let is_won = page
        .outcome
        .iter()
        .any(|(tone, _)| *tone == TextTone::Success);
    let choices: Vec<GameChoice> = page.choices.iter().map(|(_, choice)| *choice).collect();
    let mut turns = choices
        .into_iter()
        .filter(|it| matches!(it, GameChoice::Pass | GameChoice::Move(_)));
    is_won
        || turns.any(|choice| {
            screen.session.choose(choice);
            let is_won = win(screen);
            if !is_won {
                screen.session.choose(GameChoice::Undo);
            }
            is_won
        })
}

#[test]
fn every_page_fits_80_by_24() {
    let mut screen = screen(Motion::Reduced);
    for level in 0..builtin_level_names().count() {
        screen.session.choose(GameChoice::Level(level));
        assert_fits(&mut screen);
        screen.session.choose(GameChoice::Begin);
        while screen.session.page().choices[0].1 == GameChoice::Pass {
            assert_fits(&mut screen);
            screen.session.choose(GameChoice::Pass);
        }
        assert_fits(&mut screen);
        screen.session.choose(GameChoice::Begin);
        let cures = screen
            .session
            .page()
            .run
            .map_or(0, |run| run.level.cures.len());
        let mut pages = vec![GameChoice::ClaimImpossible];
        if win(&mut screen) {
            assert_fits(&mut screen);
            pages = vec![GameChoice::Debrief];
            pages
                .extend((0..cures).flat_map(|cure| [GameChoice::CureMenu, GameChoice::Cure(cure)]));
        }
        for choice in pages {
            screen.session.choose(choice);
            assert_fits(&mut screen);
        }
    }
}

#[test]
fn a_key_during_the_story_only_ends_its_motion() {
    let mut screen = screen(Motion::Full);
    let enter = KeyEvent::new(KeyCode::Enter, KeyModifiers::NONE);
    assert!(screen.on_key(enter) && screen.on_key(enter) && screen.replay.is_some());
    let question = screen.session.page().question;
    assert!(!picture(&mut screen, (80, 24), &UNICODE).contains(&question));
    screen.on_key(enter);
    assert!(picture(&mut screen, (80, 24), &UNICODE).contains(&question));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn no_key_and_no_size_breaks_it(
        level in 0..builtin_level_names().count(),
        steps in prop::collection::vec((0..10_usize, prop_oneof![0..12_u16, 0..130_u16], 0..45_u16, 0..30_usize), 1..40),
    ) {
        use KeyCode::{Char, Down, Enter, Esc, Left, Up};
        let mut screen = screen(Motion::Full);
        screen.session.choose(GameChoice::Level(level));
        for (key, width, height, frames) in steps {
            let key = [Enter, Enter, Enter, Down, Down, Up, Left, Char('u'), Char('3'), Esc][key];
            prop_assert!(screen.on_key(KeyEvent::new(key, KeyModifiers::NONE)));
            (0..frames).for_each(|_| screen.on_frame());
            picture(&mut screen, (width, height), &UNICODE);
            prop_assert!(screen.selection() < screen.session.page().choices.len());
        }
    }
}
