//! Tests of the input parser. In the input, `…` stands for a pause.

use crossterm::event::{Event, KeyCode, KeyEvent, MouseButton, MouseEvent, MouseEventKind};
use rand::RngExt as _;
use ratatui::layout::Size;

use crate::{
    input::{parser::*, sequence::key_event},
    platform::xterm_events::encode_event,
};

/// Parses `bytes` and describes the events. Checks that the result is the same if the bytes arrive
/// one by one.
fn parse_events(bytes: &str) -> Vec<String> {
    let read = |torn: bool| {
        let mut parser = InputParser::default();
        for part in bytes.split_inclusive('…') {
            let now = part.trim_end_matches('…');
            let pause = part.ends_with('…');
            if torn {
                for byte in now.bytes() {
                    parser.feed(&[byte]);
                }
            } else {
                parser.feed(now.as_bytes());
            }
            if pause && parser.timeout().is_some() {
                parser.on_timeout();
            }
            assert!(
                !pause || parser.timeout().is_none(),
                "still holds {:?}",
                parser.pending
            );
        }
        parser.events.iter().map(describe).collect::<Vec<_>>()
    };
    let whole = read(false);
    assert_eq!(whole, read(true), "{bytes:?} torn");
    whole
}

fn describe(event: &InputEvent) -> String {
    match event {
        InputEvent::Key(key) if key.modifiers.is_empty() => key.code.to_string(),
        InputEvent::Key(key) => format!("{}-{}", key.modifiers, key.code),
        InputEvent::AfterEsc(key) => format!("Esc {}", describe(&InputEvent::Key(*key))),
        InputEvent::Mouse(mouse) => format!("{:?} {},{}", mouse.kind, mouse.column, mouse.row),
        InputEvent::Paste(text) => format!("paste {text:?}"),
        other => format!("{other:?}"),
    }
}

#[track_caller]
fn check(bytes: &str, expected: &[&str]) {
    assert_eq!(parse_events(bytes), expected, "{bytes:?}");
}

#[test]
fn a_button_of_the_web_page_presses_no_letter() {
    check(
        "a\x1b]7001;reveal tell-on\x07b",
        &["a", r#"Button("reveal tell-on")"#, "b"],
    );
}

#[test]
fn key_sequences_are_parsed() {
    check("aÉ1 é界", &["a", "Shift-É", "1", "Space", "é", "界"]);
    check(
        "\r\t\x7f\x1b[Z\x1b…",
        &["Enter", "Tab", "Backspace", "Shift-Back Tab", "Esc"],
    );
    check(
        "\x01\x1a\x1c\0\x1bx\x1b\r",
        &[
            "Control-a",
            "Control-z",
            "Control-4",
            "Control-Space",
            "Esc x",
            "Esc Enter",
        ],
    );
    check(
        "\x1b[A\x1bOB\x1b[C\x1b[D\x1b[H\x1bOF",
        &["Up", "Down", "Right", "Left", "Home", "End"],
    );
    check(
        "\x1b[1~\x1b[3~\x1b[5~\x1b[6~\x1b[8~",
        &["Home", "Del", "Page Up", "Page Down", "End"],
    );
    check(
        "\x1bOP\x1b[[E\x1b[15~\x1b[17~\x1b[24~\x1b[34~",
        &["F1", "F5", "F5", "F6", "F12", "F20"],
    );
    check(
        "\x1b[1;5C\x1b[5;2~\x1b[1;8P",
        &["Control-Right", "Shift-Page Up", "Shift+Control+Alt-F1"],
    );
    // An earlier program may have left the kitty keyboard protocol on. Key releases are ignored.
    check("\x1b[113u\x1b[99;5u\x1b[113;1:3u", &["q", "Control-c"]);
}

#[test]
fn both_mouse_formats_are_parsed_and_coordinate_zero_is_dropped() {
    check(
        "\x1b[<0;12;7M\x1b[<0;12;7m",
        &["Down(Left) 11,6", "Up(Left) 11,6"],
    );
    check(
        "\x1b[<34;1;1M\x1b[<64;300;200M\x1b[<65;1;1M",
        &["Drag(Right) 0,0", "ScrollUp 299,199", "ScrollDown 0,0"],
    );
    check("\x1b[M !!", &["Down(Left) 0,0"]);
    check("\x1b[<0;0;0Mw\x1b[M   w\x1b[<0;;Mw", &["w", "w", "w"]);
    let mut parser = InputParser::default();
    parser.feed(b"\x1b[<20;3;4M");
    let Some(InputEvent::Mouse(mouse)) = parser.events.pop_front() else {
        panic!("no mouse")
    };
    assert_eq!(
        (mouse.kind, mouse.modifiers),
        (
            MouseEventKind::Down(MouseButton::Left),
            KeyModifiers::SHIFT | KeyModifiers::CONTROL
        )
    );
}

#[test]
fn a_false_start_of_a_sequence_is_parsed_as_keys() {
    check("\x1b[<wr", &["Esc [", "<", "w", "r"]);
    check("\x1b[?wr", &["Esc [", "?", "w", "r"]);
    check("\x1b[…wr", &["Esc [", "w", "r"]);
    check("\x1b[<…2", &["Esc [", "<", "2"]);
    check("\x1bO…w\x1bOw", &["Esc Shift-O", "w"]);
    check(
        "\x1b]w\x1b]11w\x1b]12;",
        &["Esc ]", "w", "Esc ]", "1", "1", "w", "Esc ]", "1", "2", ";"],
    );
    check("\x1b\x1b[A\x1b\x1b…w", &["Esc Up", "Esc", "Esc", "w"]);
    check(
        "\x1b\x1bw\x1b\x1b\x1bé",
        &["Esc", "Esc w", "Esc", "Esc", "Esc é"],
    );
}

#[test]
fn esc_and_any_next_key_are_one_event_unless_a_pause_or_the_longer_form_parts_them() {
    let characters = ('\0'..='\x7f').chain(['é', '界']).map(String::from);
    let click = "\x1b[<0;12;7M";
    let sequences = ["\x1b[A", "\x1bOB", "\x1b[5~", "\x1b[Z", click];
    for key in characters.chain(sequences.map(String::from)) {
        let apart = parse_events(&format!("\x1b…{key}…"));
        assert_eq!(apart.len(), 2, "{key:?}");
        // The Windows console and the web page send the longer form.
        assert_eq!(parse_events(&format!("\x1b[27;1u{key}…")), apart);
        let together = parse_events(&format!("\x1b{key}…"));
        if key == "\x1b" || key == click {
            assert_eq!(together, apart);
        } else {
            assert_eq!(together.len(), 1, "{key:?}");
        }
    }
}

#[test]
fn a_truncated_or_unknown_sequence_is_dropped_and_the_next_key_counts() {
    check("\x1b[<0;12…w", &["w"]);
    check("\x1b[<0;12w", &["w"]);
    check("\x1b[12\x1b[A", &["Up"]);
    check(
        "\x1b[?64;1;2cw\x1b[3;4Rw\x1b[Iw\x1b[99~w",
        &["w", "w", "w", "w"],
    );
    check(
        &format!("\x1b[{}w", "1".repeat(200)),
        &["1"; 141].iter().chain(&["w"]).copied().collect::<Vec<_>>(),
    );
    let mut parser = InputParser::default();
    parser.feed(b"\xff\xe7\x95w\xe7\x95");
    assert_eq!(parser.timeout(), Some(SEQUENCE_TIMEOUT));
    parser.on_timeout();
    parser.feed(b"r");
    assert_eq!(
        parser.events.iter().map(describe).collect::<Vec<_>>(),
        ["w", "r"]
    );
}

#[test]
fn a_paste_is_whole_and_one_without_an_end_ends_with_a_pause() {
    check(
        "\x1b[200~a\rb\x1b[A\x1b[201~w",
        &["paste \"a\\rb\\u{1b}[A\"", "w"],
    );
    check("\x1b[200~red…w", &["paste \"red\"", "w"]);
    check("\x1b[200~…\x1b[201~w", &["paste \"\"", "w"]);
}

#[test]
fn an_oversized_paste_is_cut_and_still_ends() {
    let mut parser = InputParser::default();
    parser.feed(PASTE);
    parser.feed(&vec![b'x'; MAX_PASTE + 5_000]);
    parser.feed(PASTE_END);
    assert_eq!(parser.events, [InputEvent::Paste("x".repeat(MAX_PASTE))]);
}

const DARK: &str = "Background(Dark)";
const LIGHT: &str = "Background(Light)";

#[test]
fn an_answer_is_read_and_nothing_of_it_is_a_key() {
    for (bytes, expected) in [
        ("\x1b]11;rgb:ffff/ffff/ffff\x07", Some(LIGHT)),
        ("\x1b]11;rgb:0000/0000/0000\x1b\\", Some(DARK)),
        ("\x1b]11;rgb:fd/f6/e3\x07", Some(LIGHT)),
        ("\x1b]11;rgba:1c1c/1c1c/1c1c/ffff\x07", Some(DARK)),
        ("\x1b]11;#FDF6E3\x07", Some(LIGHT)),
        ("\x1b]11;rgb:f/f/f\x07", Some(LIGHT)),
        ("\x1b]11;nonsense\x07", None),
        ("\x1b]11;rgb:fffff/0/0\x07", None),
        ("\x1b]11;\x07", None),
    ] {
        let mut events = vec!["w"];
        events.extend(expected);
        events.push("r");
        check(&format!("w{bytes}r"), &events);
    }
}

#[test]
fn an_answer_that_cannot_be_read_answers_the_question_too() {
    let mut parser = InputParser {
        open_queries: 1,
        ..InputParser::default()
    };
    parser.feed(b"\x1b");
    assert_eq!(parser.timeout(), Some(SEQUENCE_TIMEOUT));
    parser.feed(b"]11;nonsense\x07\x1b");
    assert_eq!(
        (parser.open_queries, parser.timeout()),
        (0, Some(SEQUENCE_TIMEOUT))
    );
}

#[test]
fn an_esc_of_a_person_right_before_the_answer_is_a_key() {
    check("\x1b\x1b]11;rgb:0/0/0\x07", &["Esc", DARK]);
    check("\x1b]1\x1b]11;rgb:0/0/0\x1b\\", &["Esc ]", "1", DARK]);
}

#[test]
fn a_torn_answer_is_dropped_and_the_next_key_counts() {
    check("\x1b]11;rgb:00…w", &["w"]);
    check("\x1b]11;rgb:00\x1b[A", &["Up"]);
    let mut parser = InputParser::default();
    parser.feed(b"\x1b]11;rgb:00");
    assert_eq!(
        parser.timeout(),
        Some(LONG_SEQUENCE_TIMEOUT),
        "the rest may be delayed by a slow connection"
    );
}

#[test]
fn a_pause_resets_the_parser_after_any_input() {
    let alphabet = b"\x1b\x1b\x1b[[]O<?M~;:0123456789uAR \x07\\w\xe7\x95\x8c";
    let mut rng = laggard_testkit_core::rng();
    let mut parser = InputParser::default();
    for _ in 0..200_000 {
        parser.feed(&[alphabet[rng.random_range(0..alphabet.len())]]);
        if rng.random_ratio(1, 16) {
            parser.on_timeout();
            parser.events.clear();
            assert_eq!(parser.timeout(), None);
            parser.feed(b"w");
            assert_eq!(
                parser.events.iter().map(describe).collect::<Vec<_>>(),
                ["w"]
            );
            parser.events.clear();
        }
    }
}

/// The events of a Windows console are encoded as bytes, and must be parsed back unchanged.
#[test]
fn console_events_survive_encoding_and_parsing() {
    use KeyCode::{
        BackTab, Backspace, Char, Delete, Down, End, Enter, Esc, F, Home, Insert, Left, PageUp, Tab,
    };
    let back = |event: &Event| {
        let mut parser = InputParser::default();
        parser.feed(&encode_event(event));
        assert_eq!(parser.timeout(), None, "{event:?} is not whole");
        parser.events.into_iter().collect::<Vec<_>>()
    };
    let none = KeyModifiers::NONE;
    let shift = KeyModifiers::SHIFT;
    let codes = [
        Backspace,
        Char(' '),
        Char('q'),
        Char('é'),
        Char('界'),
        Char('['),
        Delete,
        Down,
        End,
        Enter,
        Esc,
    ];
    for code in codes
        .into_iter()
        .chain([Home, Insert, Left, PageUp, Tab])
        .chain((1..=12).map(F))
    {
        for modifiers in [none, KeyModifiers::CONTROL, KeyModifiers::ALT] {
            let key = KeyEvent::new(code, modifiers);
            assert_eq!(back(&Event::Key(key)), [InputEvent::Key(key)]);
        }
    }
    for (code, modifiers) in [
        (BackTab, shift),
        (Char('Q'), shift),
        (Char('Q'), shift | KeyModifiers::CONTROL),
    ] {
        let key = KeyEvent::new(code, modifiers);
        assert_eq!(back(&Event::Key(key)), [InputEvent::Key(key)]);
    }
    // Many keyboards type `@` with `AltGr`.
    let at = KeyEvent::new(Char('@'), KeyModifiers::CONTROL | KeyModifiers::ALT);
    assert_eq!(back(&Event::Key(at)), [key_event(Char('@'), none)]);
    let left = MouseButton::Left;
    let kinds = [
        MouseEventKind::Down(left),
        MouseEventKind::Drag(left),
        MouseEventKind::Up(MouseButton::Right),
    ];
    for kind in kinds
        .into_iter()
        .chain([MouseEventKind::ScrollUp, MouseEventKind::ScrollDown])
    {
        let mouse = MouseEvent {
            kind,
            column: 0,
            row: 299,
            modifiers: KeyModifiers::CONTROL,
        };
        assert_eq!(back(&Event::Mouse(mouse)), [InputEvent::Mouse(mouse)]);
    }
    assert_eq!(
        back(&Event::Resize(200, 55)),
        [InputEvent::Resize(Size::new(200, 55))]
    );
    assert_eq!(back(&Event::FocusGained), []);
}
