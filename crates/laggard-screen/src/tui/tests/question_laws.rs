//! A question dominates its screen, and is shown whole at every size.

use laggard_run::script::LessonPrompt;
use laggard_term::platform::events::{MouseButton, MouseEventKind};
use laggard_testkit::{expect_at_least, rng, sample};
use rand::RngExt;
use ratatui::{buffer::Buffer, layout::Rect, style::Modifier};

use super::{
    driver::Driver,
    footer::{check_blank_row, is_blank_row},
    truth::text_of,
};
use crate::presets::builtin_presets;
use crate::tui::frame::draw::inner_width;

/// Returns what `area` says in ordinary type and in block letters, without blanks.
fn words_in(area: Rect, driver: &Driver, buffer: &Buffer) -> String {
    let large = &driver.ui.frame.large_words;
    let is_plain = |at: &_| large.iter().all(|(place, _)| !place.contains(*at));
    let plain = area.positions().filter(is_plain);
    let mut words: String = plain.map(|at| buffer[at].symbol()).collect();
    for (place, text) in large.iter().filter(|(place, _)| area.intersects(*place)) {
        assert!(text_of(buffer, *place).contains(['▀', '▄']) || text.len() == 1);
        words += text;
    }
    words.split_whitespace().collect()
}

/// Checks the open question at one size. Returns the height of its band.
fn check_question(driver: &mut Driver, width: u16, height: u16) -> u16 {
    let Some(LessonPrompt::Question { question, choices }) = driver.snapshot().script.said.clone()
    else {
        panic!("no question is open");
    };
    let screen = driver.text(width, height);
    let buffer = driver.buffer(width, height);
    let frame = &driver.ui.frame;
    let band = frame.question.expect("a band");
    let squeezed = |text: &str| text.split_whitespace().collect::<String>();
    assert_eq!(words_in(band, driver, &buffer), squeezed(&question));
    assert_eq!(band.width, inner_width(width), "{screen}");
    assert!(
        buffer[band.as_position()]
            .modifier
            .contains(Modifier::REVERSED)
    );
    if height >= 23 {
        assert!(is_blank_row(&buffer, band.y - 1), "{screen}");
        assert!(is_blank_row(&buffer, band.bottom()), "{screen}");
    }

    assert_eq!(frame.choices.len(), choices.len(), "{screen}");
    for (tile, choice) in frame.choices.iter().zip(&*choices) {
        let label = squeezed(&format!("{}{}", choice.letter, choice.text));
        assert_eq!(words_in(*tile, driver, &buffer), label, "{screen}");
        let [letter, text] = [tile.x, tile.right() - 1].map(|x| buffer[(x, tile.y)].style());
        assert_ne!(letter, text, "the letter is set apart\n{screen}");
        assert!(
            tile.bottom() < height - 1,
            "a tile touches the keys\n{screen}"
        );
    }
    // The picture keeps its usual rows, or else the question has its smallest form.
    let is_smallest = frame.choices[0].height < 3 && frame.large_words.is_empty();
    assert!(is_smallest || frame.views[0].0.height >= 16, "{screen}");
    band.height
}

#[test]
fn every_question_is_whole_and_stands_free_at_every_size() {
    let mut rng = rng();
    let mut questions = 0;
    let lessons = builtin_presets().filter(|(name, _)| name.starts_with("lesson-"));
    for (name, _) in sample(lessons, 5) {
        let mut driver = Driver::built_in(name);
        while driver.snapshot().script.next < driver.snapshot().script.steps {
            driver.keys("n");
            driver.wait_for_script();
            let any_size = (rng.random_range(60..220), rng.random_range(18..70));
            for (width, height) in [(80, 24), (40, 28), any_size] {
                check_blank_row(&mut driver, width, height);
            }
            if !driver.ui.question.is_open() {
                continue;
            }
            questions += 1;
            for (width, height) in [(60, 18), (40, 28), any_size] {
                check_question(&mut driver, width, height);
            }
            let [small, medium, large] = [(80, 24), (120, 36), (200, 50)]
                .map(|(width, height)| check_question(&mut driver, width, height));
            // A message diagram takes the further rows for its events first.
            let growth = u16::from(driver.ui.frame.diagram.is_none());
            assert!(small + growth <= medium.min(large), "{name}");
        }
    }
    expect_at_least(questions, 4, "questions");
}

#[test]
fn a_click_marks_a_tile_in_block_letters_and_votes_move_nothing() {
    let mut driver = Driver::built_in("lesson-copies");
    while !driver.ui.question.is_open() {
        driver.keys("n");
        driver.wait_for_script();
    }
    driver.buffer(280, 70);
    let tiles = driver.ui.frame.choices.clone();
    assert!(tiles[1].height > 3);
    driver.mouse(
        MouseEventKind::Down(MouseButton::Left),
        tiles[1].right() - 1,
        tiles[1].bottom() - 1,
    );
    assert_eq!(driver.ui.question.marked, Some(1));
    driver.keys("++");
    driver.buffer(280, 70);
    assert_eq!(driver.ui.frame.choices, tiles);
}
