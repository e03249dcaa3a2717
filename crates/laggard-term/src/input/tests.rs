//! Laws over what real terminals send.
//!
//! `terminals.json` was recorded from a pseudo-terminal in raw mode, on the background `#fdf6e3`. It
//! has each terminal's variables and its answers to our queries. For each key, named as in `xdotool`,
//! it has the bytes and the terminals that sent them. "application" is the mode of the keypad and the
//! cursor keys. tmux, GNU screen and mosh ran in VTE.

use std::time::Duration;

use laggard_support::Platform;
use serde_json::{Map, Value};
use tokio::{sync::mpsc::channel, time::sleep};

use super::{InputEvent, InputStream, sequence::key_event};
use crate::{
    platform::events::{KeyCode, KeyModifiers},
    theme::{ColourDepth, ThemeKind},
};

/// The longest pause within the bytes of one key.
const PAUSE: Duration = Duration::from_millis(99);

fn recorded(part: &str) -> Map<String, Value> {
    let all: Value = serde_json::from_str(include_str!("terminals.json")).expect("JSON");
    all[part].as_object().expect("an object").clone()
}

/// Returns the events of `pieces`, which arrive with a pause after each.
async fn read<'a>(pieces: impl IntoIterator<Item = &'a [u8]>) -> Vec<InputEvent> {
    let (sender, bytes) = channel(1);
    let send = async move {
        for piece in pieces {
            sender.send(piece.to_vec()).await.expect("a reader");
            sleep(PAUSE).await;
        }
        sleep(Duration::from_secs(2)).await;
    };
    let receive = async {
        let mut input = InputStream::from_bytes(bytes);
        let mut events = Vec::new();
        loop {
            match input.next().await {
                InputEvent::End(_) => return events,
                event => events.push(event),
            }
        }
    };
    tokio::join!(send, receive).1
}

/// Returns the events of `text`, and checks that they are the same wherever it is split.
async fn events_of(text: &str) -> Vec<InputEvent> {
    let bytes = text.as_bytes();
    let whole = read([bytes]).await;
    assert_eq!(read(bytes.chunks(1)).await, whole, "{text:?} byte by byte");
    for at in 1..bytes.len() {
        assert_eq!(
            read([&bytes[..at], &bytes[at..]]).await,
            whole,
            "{text:?} split at {at}"
        );
    }
    whole
}

#[tokio::test(start_paused = true)]
async fn a_key_gives_at_most_one_event_however_it_is_split_and_swallows_no_other_key() {
    for (name, forms) in recorded("keys") {
        for bytes in forms.as_object().expect("an object").keys() {
            let mut events = events_of(bytes).await;
            assert!(events.len() <= 1, "{name}: {events:?}");
            if name != "Escape" {
                events.push(key_event(KeyCode::Char('w'), KeyModifiers::NONE));
                assert_eq!(events_of(&format!("{bytes}w")).await, events, "{name}");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_key_with_several_forms_means_the_same_in_every_terminal() {
    let keys = recorded("keys");
    for (name, code, modifiers) in [
        ("ctrl+Left", KeyCode::Left, KeyModifiers::CONTROL),
        ("ctrl+Right", KeyCode::Right, KeyModifiers::CONTROL),
        ("shift+Right", KeyCode::Right, KeyModifiers::SHIFT),
        ("Home", KeyCode::Home, KeyModifiers::NONE),
        ("F1", KeyCode::F(1), KeyModifiers::NONE),
        ("application KP_Add", KeyCode::Char('+'), KeyModifiers::NONE),
        ("application KP_Enter", KeyCode::Enter, KeyModifiers::NONE),
    ] {
        for (bytes, terminals) in keys[name].as_object().expect("an object") {
            assert_eq!(
                events_of(bytes).await,
                [key_event(code, modifiers)],
                "{name} in {terminals}"
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn each_terminal_is_recognised_by_its_variables_and_answers() {
    use ColourDepth::{Indexed, Sixteen, True};
    let light = InputEvent::Background(ThemeKind::Light);
    let [narrow, wide] = [1, 2].map(InputEvent::GlyphWidth);
    let terminals = recorded("terminals");
    for (name, depth, answers) in [
        ("vte", True, vec![&light, &narrow]),
        ("alacritty", True, vec![&light, &narrow]),
        ("xtermjs", True, vec![&light, &narrow]),
        ("xterm-cjk", Sixteen, vec![&light, &wide]),
        ("urxvt", Indexed, vec![&narrow]),
        ("tmux", Indexed, vec![&narrow]),
        ("screen", Indexed, vec![&narrow, &light]),
        ("mosh", True, vec![&narrow]),
    ] {
        let terminal = &terminals[name];
        let variable = |name: &str| terminal["variables"][name].as_str().map(str::to_owned);
        assert_eq!(
            ColourDepth::detect(Platform::Unix, variable),
            depth,
            "{name}"
        );
        let events = events_of(terminal["answer"].as_str().expect("text")).await;
        assert!(events.iter().eq(answers), "{name}: {events:?}");
    }
}
