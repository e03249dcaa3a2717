//! What the program asks of its terminal: the background colour, the mouse and the clipboard.

use std::time::Duration;

use laggard_term::{guard::MouseCapture, queries::Queries};

use super::{SLOW_INPUT, open_default, open_paused};
use crate::tui::tests::emulator::Emulator;

const QUERY: &str = "\x1b]11;?\x07";
const WHITE_BACKGROUND: &str = "\x1b]11;rgb:ffff/ffff/ffff\x07";

/// Returns true if anything was drawn in the colour that key names have in the light theme.
fn has_light_theme(program: &Emulator) -> bool {
    program.has_written("38;5;24m") || program.has_written("38;5;24;")
}

#[test]
fn the_background_is_asked_for_before_the_first_frame_and_a_light_one_gets_the_light_theme() {
    let mut program = open_default(Queries::ALL);
    assert_eq!(program.display().writes[0], QUERY);
    assert!(!has_light_theme(&program));

    let before = program.text();
    program.send(WHITE_BACKGROUND);
    assert!(has_light_theme(&program));
    assert_eq!(program.text(), before, "no part of the answer is a key");
}

#[test]
fn an_answer_that_comes_late_and_in_pieces_is_no_key() {
    let mut program = open_default(Queries::ALL);
    program.send(" ");
    let before = program.text();
    for piece in ["\x1b]11;rgb:ff", "ff/ffff", "/ffff\x1b\\"] {
        program.advance(Duration::from_millis(400));
        program.send(piece);
    }
    program.advance(SLOW_INPUT);
    assert_eq!(program.text(), before);
    assert!(!has_light_theme(&program), "a key came first");
}

#[test]
fn a_terminal_that_never_answers_delays_quitting_only_briefly() {
    let mut program = open_default(Queries::ALL);
    program.send("q");
    assert_eq!(program.exit_status, None);
    program.advance(Duration::from_millis(200));
    assert_eq!(program.exit_status, Some(0));
}

#[test]
fn the_palette_gives_the_mouse_back_and_takes_it_again() {
    let mut program = open_paused();
    for (word, mouse) in [("off", MouseCapture::Off), ("on", MouseCapture::On)] {
        program.send(&format!(":mouse {word}\r"));
        assert_eq!(program.display().mouse, Some(mouse));
    }
}

#[test]
fn a_copied_line_is_handed_to_the_terminal() {
    let mut program = open_paused();
    program.send(":copy-command\r\r");
    program.assert_shows(&["Copied the command"]);
    // The text is "laggard favorite-color --seed " in Base64.
    assert!(program.has_written("\x1b]52;c;bGFnZ2FyZCBmYXZvcml0ZS1jb2xvciAtLXNlZWQg"));
}

#[test]
fn wide_box_characters_give_way_to_ascii_unless_the_user_has_chosen_them() {
    for (queries, report, is_ascii) in [
        (Queries::ALL, "\x1b[2;3R", true),
        (Queries::ALL, "\x1b[2;2R", false),
        (Queries::NONE, "\x1b[2;3R", false),
    ] {
        let mut program = open_default(queries);
        program.send("K");
        program.send(report);
        assert_eq!(program.text().is_ascii(), is_ascii, "{report:?}");
        program.assert_shows(&[if is_ascii { "Up/Down" } else { "↑↓" }]);
    }
}
