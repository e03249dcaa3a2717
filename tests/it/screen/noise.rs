//! The program survives constant resizing and floods of random input.

use laggard_screen::presets::builtin_presets;
use laggard_testkit::{TestRng, runs, seeds};
use rand::{RngExt as _, SeedableRng as _};

use super::{Home, Pty, shows, start};

#[test]
fn a_resize_storm_ends_with_a_frame_of_the_last_size() {
    let home = Home::new();
    let mut pty = Pty::start(home.command(&[]), 20, 5);
    pty.wait_text("laggard needs 60x18");
    pty.resize(80, 24);
    pty.wait_text("3 tokyo");
    pty.send("w");
    pty.wait_text("version 2");

    for step in 0..200_u16 {
        pty.resize(1 + step * 7 % 211, 1 + step * 3 % 67);
    }
    pty.resize(47, 9);
    pty.wait_text("this is 47x9");
    pty.resize(110, 34);
    pty.wait("the grid", |terminal| {
        shows(terminal, &["1 oslo", "green", "Tab views"])
    });
}

/// Keys that are bound to actions. Some are repeated, so that they are chosen more often.
const KEYS: &[u8] = b"1234567890hjklwrwrwrWRxcCfFdDpPPpioOaAnNnnn,.;[]<>>>>gGzZtTvVuUeE!@#$%&*bBmMyYsSJKLQXHI/:?'\"{}()-+=~| \t\r";

/// The bytes that quit or suspend the program.
const ENDINGS: &[u8] = b"q\x03\x1a\x1c";

/// Sends a preset `bursts` bursts of random input, all at once, and checks that the program handles
/// all of it within 300 MB of memory.
fn check_noise(session: u64, alphabet: &[u8], bursts: u32) {
    let mut rng = TestRng::seed_from_u64(session);
    // Help and the palette can run `quit` by name. So a session lacks either them or Enter.
    let left_out: &[u8] = if session.is_multiple_of(2) {
        b"?:"
    } else {
        b"\r\n"
    };
    let mut alphabet = alphabet.to_vec();
    alphabet.retain(|byte| !ENDINGS.contains(byte) && !left_out.contains(byte));
    let mut input = Vec::new();
    for _ in 0..bursts {
        input.extend((0..12).map(|_| alphabet[rng.random_range(0..alphabet.len())]));
        // Without Esc, the first prompt that opens would swallow all remaining input.
        input.extend(b"\x1b\x1b\x1b");
    }

    let presets: Vec<&str> = builtin_presets().map(|(name, _)| name).collect();
    let preset = presets[rng.random_range(0..presets.len())];
    let home = Home::new();
    // Not every system can limit the memory of a process.
    let mut pty = start(home.limited_command("ulimit -d 300000 2>/dev/null", &[preset]));
    pty.send(input);
    // The space ends any escape sequence, and Ctrl-C quits wherever the program is.
    pty.send(" \x03");
    assert_eq!(pty.wait_exit(), 0, "session {session} of {preset}");
    pty.assert_restored();

    // Keys can save sessions, screenshots and recordings. No other file may be left.
    let files = home.files("");
    let is_asked_for = |name: &String| name.starts_with("laggard-");
    assert!(files.iter().all(is_asked_for), "{files:?}");
}

#[test]
fn random_bytes_are_handled_to_the_last() {
    let bytes: Vec<u8> = (0..=u8::MAX).collect();
    // With `RUNS=all` the input is longer than one read of the terminal.
    let bursts = runs(10, 134);
    for session in seeds(runs(1, 2)) {
        check_noise(session, &bytes, bursts);
    }
}

#[test]
#[ignore = "needs time"]
fn random_keys_are_handled_to_the_last() {
    for session in seeds(1 + runs(1, 4)).skip(1) {
        check_noise(session, KEYS, runs(8, 10));
    }
}
