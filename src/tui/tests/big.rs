//! The big mode: from the back row one reads whether the replicas agree, what each holds, which are stale, and where
//! the partition is.

use crate::{
    lab::LessonPrompt,
    scenario::{Scenario, lesson_names},
    terminal::theme::{ASCII, ColourRole, UNICODE},
    tui::{
        letters::{PixelSize, draw_large_text},
        ui::View,
    },
};

use super::{
    every,
    pictures::{crowded, lesson},
    stage::{Stage, favourite_colour},
};

/// The rows of blocks that spell a text.
fn spelled(text: &str, size: PixelSize) -> Vec<String> {
    let mut buffer =
        ratatui::buffer::Buffer::empty(ratatui::layout::Rect::new(0, 0, 200, size.rows()));
    let theme = crate::terminal::theme::Theme::new(
        crate::terminal::theme::ThemeKind::Dark,
        crate::terminal::theme::ColourDepth::True,
    );
    let paint = &mut crate::terminal::paint::Painter {
        buffer: &mut buffer,
        theme: &theme,
        glyphs: &UNICODE,
        shapes: &crate::terminal::theme::ShapeAssignment::default(),
    };
    let (area, style) = (paint.buffer.area, paint.style(ColourRole::Text));
    draw_large_text(paint, area, size, text, style);
    super::stage::rows(&buffer)
}

/// How often a text stands on the screen in the smallest large letters, narrow or not.
fn times(screen: &str, text: &str) -> usize {
    PixelSize::with_narrow(&UNICODE)
        .iter()
        .rev()
        .take(2)
        .map(|size| times_in(*size, screen, text))
        .sum()
}

/// True if the text stands on the screen in large letters, over as many lines as it takes.
fn is_large(screen: &str, text: &str, width: u16) -> bool {
    PixelSize::with_narrow(&UNICODE).iter().any(|size| {
        let lines = size.wrap(text.split_whitespace(), " ", width - 2);
        lines.is_some_and(|lines| lines.iter().all(|line| times_in(*size, screen, line) > 0))
    })
}

fn times_in(size: PixelSize, screen: &str, text: &str) -> usize {
    let wanted = spelled(text, size);
    let rows: Vec<Vec<char>> = screen.lines().map(|row| row.chars().collect()).collect();
    let width = wanted
        .iter()
        .map(|row| row.chars().count())
        .max()
        .unwrap_or(0);
    let cut = |row: &[char], x: usize| -> String {
        row.iter()
            .skip(x)
            .take(width)
            .collect::<String>()
            .trim_end()
            .to_owned()
    };
    let mut count = 0;
    for three in rows.windows(wanted.len()) {
        count += (0..200)
            .filter(|x| {
                three
                    .iter()
                    .zip(&wanted)
                    .all(|(row, want)| cut(row, *x) == *want)
            })
            .count();
    }
    count
}

#[test]
fn agreement_values_staleness_and_the_partition_stand_large_on_the_projector() {
    let mut stage = Stage::after(3, "b");
    let text = stage.text(80, 24);
    assert_eq!(
        (times(&text, "CONVERGED"), times(&text, "BLUE")),
        (1, 3),
        "{text}"
    );
    assert_eq!(times(&text, "STALE"), 0, "{text}");
    stage.keys("2pw1w|");
    let text = stage.text(80, 24);
    assert_eq!(
        (
            times(&text, "DIVERGED"),
            text.matches(" PARTITION ").count()
        ),
        (1, 1),
        "{text}"
    );
    assert_eq!(
        (times(&text, "CONFLICT"), times(&text, "STALE")),
        (2, 1),
        "both wrote, nyc lacks it\n{text}"
    );
    // Those who reach each other stand together, the partition between them and the others.
    let row = |name: &str| {
        text.lines()
            .position(|row| row.contains(name))
            .expect("a row")
    };
    let partition = row(" PARTITION ");
    assert!(
        row("1 ams").max(row("3 nyc")) < partition && partition < row("2 lon"),
        "{text}"
    );
}

#[test]
fn clients_and_their_answers_are_shown_and_the_last_answer_is_large() {
    for (width, height) in [(80, 24), (120, 36), (200, 55)] {
        let mut stage = Stage::new(Scenario::find("favorite-color").expect("built in"));
        stage.keys("bw");
        let text = stage.text(width, height);
        assert!(
            is_large(&text, "user123: OK, 1 of 3", width) && text.contains("friend"),
            "{text}"
        );
        stage.keys("3r");
        let text = stage.text(width, height);
        assert!(is_large(&text, "friend: blue, stale", width), "{text}");
        assert!(
            text.contains("user123: OK") && text.contains("friend: blue"),
            "{text}"
        );
    }
}

#[test]
fn a_message_travels_from_its_sender_to_its_receiver_or_to_the_partition() {
    for (width, height) in [(80, 24), (120, 36), (200, 55)] {
        let rows_of = |keys: &str| {
            let mut stage = Stage::after(2, keys);
            let mut rows = Vec::new();
            for _ in 0..4 {
                let text = stage.text(width, height);
                let row = |word: &str| text.lines().position(|row| row.contains(word));
                rows.push(row("▲w1▾").unwrap_or_else(|| panic!("no message\n{text}")));
                assert!(
                    row(" PARTITION ").is_none_or(|wall| rows.iter().all(|row| *row < wall)),
                    "{text}"
                );
                stage.wait(600);
                stage.frame();
            }
            rows
        };
        let rows = rows_of("bw");
        assert!(rows.is_sorted() && rows[0] < rows[3], "{rows:?}");
        assert!(rows_of("bpw").is_sorted());
    }
}

#[test]
fn a_short_sentence_and_a_question_are_large_even_on_the_projector() {
    let mut stage = Stage::new(Scenario::find("favorite-color").expect("built in"));
    stage.keys("b");
    for _ in 0..4 {
        stage.keys("n");
        stage.wait_for_script();
        let said = stage.snapshot().script.said.clone().expect("a sentence");
        let text = stage.text(80, 24);
        let follows_answer = stage.snapshot().tally.reads > 0;
        let large = if follows_answer {
            "friend: blue, stale"
        } else {
            said.text()
        };
        assert!(
            is_large(&text, large, 80) || is_large(&text, said.text(), 80),
            "{text}"
        );
        assert!(
            ["oslo", "lima", "tokyo"]
                .iter()
                .all(|name| text.contains(name)),
            "{text}"
        );
    }
}

#[test]
fn every_sentence_and_question_of_every_lesson_is_large_on_a_large_screen() {
    for name in lesson_names() {
        let mut stage = Stage::new(Scenario::find(&name).expect("built in"));
        stage.keys("b");
        for _ in 0..stage.snapshot().script.prompt_counts.1 {
            stage.keys("n");
            stage.wait_for_script();
            let said = stage.snapshot().script.said.clone();
            let (text, words) = (stage.text(200, 55), said.as_ref().map(LessonPrompt::text));
            let words = words.expect("a sentence");
            assert!(
                stage.ui.view != View::Cluster || is_large(&text, words, 200),
                "{name}: {words}\n{text}"
            );
        }
    }
}

#[test]
fn the_name_of_a_participant_is_never_large_because_it_could_not_be_hidden() {
    let name = format!("{}ada", crate::classroom::participants::NAME_PREFIX);
    assert!(
        PixelSize::with_narrow(&UNICODE)
            .iter()
            .all(|size| size.width(&name).is_none())
    );
}

#[test]
fn whoever_is_down_or_frozen_says_so_large() {
    let mut stage = Stage::after(3, "bc2z|");
    let text = stage.text(80, 24);
    assert_eq!(
        (times(&text, "DOWN"), times(&text, "FROZEN")),
        (1, 1),
        "{text}"
    );
}

#[test]
fn there_is_one_hint_and_it_can_be_clicked() {
    let mut stage = Stage::after(3, "b");
    let text = stage.text(80, 24);
    assert!(
        text.lines()
            .last()
            .is_some_and(|row| row.ends_with("? help")),
        "{text}"
    );
    assert_eq!(stage.ui.frame.hints.len(), 1);
}

#[test]
fn every_replica_can_be_clicked_and_keeps_its_number() {
    let mut stage = Stage::after(3, "b2p|");
    stage.buffer(80, 24);
    let cards = stage.ui.frame.cards.clone();
    assert_eq!(cards.len(), 3);
    assert!(cards.iter().all(|card| card.area() > 0), "{cards:?}");
    assert!(
        cards[1].y > cards[2].y,
        "the one that is cut off stands below the partition: {cards:?}"
    );
}

#[test]
fn more_than_fit_are_drawn_large_as_far_as_they_go_and_it_says_so() {
    let mut stage = Stage::after(64, "bw|");
    let text = stage.text(80, 24);
    assert!(text.contains(" of 64 replicas"), "{text}");
    assert!(text.contains("64●▯"), "every replica is there\n{text}");
    stage.keys("9");
    let text = stage.text(80, 24);
    assert!(
        text.contains("▸ 9 n9"),
        "the picked one is among the large\n{text}"
    );
}

#[test]
fn larger_terminals_have_larger_letters() {
    let mut stage = Stage::after(3, "b");
    for (width, height) in [(120, 36), (200, 55)] {
        let text = stage.text(width, height);
        assert_eq!(times(&text, "BLUE"), 0, "not the small ones\n{text}");
        let full = text
            .lines()
            .filter(|row| row.matches('█').count() > 20)
            .count();
        assert!(full > 6, "{full} rows\n{text}");
    }
}

#[test]
fn what_no_large_letter_spells_is_written_plainly() {
    let mut stage = Stage::new(crowded());
    stage.keys("b4W千代田区の値⏎|");
    let text = stage.text(80, 24);
    assert!(text.contains("千代田区の値"), "{text}");
}

#[test]
fn other_views_and_questions_are_there_as_ever() {
    let mut stage = Stage::after(3, "b");
    // Nothing stands beside the run: that view is passed over.
    for _ in 1..View::ALL.len() {
        stage.keys("⇥");
        for (width, height) in [(80, 24), (200, 55)] {
            let text = stage.text(width, height);
            assert!(text.contains("laggard"), "{text}");
        }
    }
    assert_eq!(stage.ui.view, View::Cluster);
    // In the fog, too, the line that answers a key stays free.
    for keys in ["bnn", "b:fog⏎nn"] {
        let mut stage = Stage::new(lesson());
        stage.keys(keys);
        stage.keys("ß");
        let text = stage.text(80, 24);
        assert!(
            text.contains("PREDICT") && text.contains("ß does nothing here"),
            "{text}"
        );
    }
}

#[test]
fn plain_letters_are_made_of_hashes() {
    let mut stage = Stage::new(favourite_colour(3));
    stage.keys("bw|");
    stage.glyphs(&ASCII);
    for (width, height) in [(60, 18), (80, 24), (120, 36)] {
        let text = stage.text(width, height);
        assert!(
            text.is_ascii() && text.matches('#').count() > 20,
            "{width}x{height}\n{text}"
        );
    }
}

#[test]
fn the_mode_stays_when_another_preset_opens() {
    let mut stage = Stage::after(3, "b");
    stage.ui.reset();
    assert_eq!(stage.ui.options.big, crate::tui::ui::Toggle::On);
}

#[test]
fn no_size_and_no_number_of_replicas_panics() {
    for replicas in [1, 2, 3, 5, 9, 40] {
        let mut stage = Stage::after(replicas, "bw|");
        if replicas > 1 {
            stage.keys("2p|3c");
        }
        for width in (0..210).step_by(13) {
            for height in (0..60).step_by(every(7)) {
                stage.buffer(width, height);
            }
        }
    }
}
