//! The program survives and stays responsive under constant resizing, random keys, floods of input
//! and pastes.

use std::{env, fs, time::Instant};

use laggard::presets::builtin_presets;
use laggard_testkit::runs;

use crate::screen::{Pty, answered, folder, laggard, shows, start, with};

#[test]
fn a_small_terminal_shows_the_size_needed_until_it_is_enlarged() {
    let pty = Pty::start(with(&[]), 20, 5);
    pty.wait_text("laggard needs 60x18");
    pty.resize(80, 24);
    pty.wait("the grid", |terminal| {
        shows(terminal, &["? help", "1 oslo", "3 tokyo"])
    });
    pty.resize(1, 1);
    pty.resize(60, 18);
    pty.wait("the list", |terminal| {
        shows(terminal, &["? help", "oslo", "tokyo"])
    });
}

#[test]
fn a_resize_storm_ends_with_a_frame_of_the_last_size() {
    let mut pty = laggard(&[]);
    pty.send("w");
    for step in 0..200_u16 {
        pty.resize(1 + step * 7 % 211, 1 + step * 3 % 67);
    }
    pty.resize(47, 9);
    pty.wait_text("this is 47x9");
    pty.resize(110, 34);
    pty.wait("the grid", |terminal| {
        shows(terminal, &["1 oslo", "green", "Metrics"])
    });
}

/// A reproducible stream of numbers.
struct Noise(u64);

impl Noise {
    fn byte(&mut self) -> u8 {
        self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mixed = (self.0 ^ (self.0 >> 31)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        (mixed >> 56) as u8
    }
}

/// Returns thousands of random bytes, leaving out `but` and the bytes that quit or suspend the
/// program.
fn noise(seed: u64, but: &[u8]) -> Vec<u8> {
    let mut noise = Noise(seed);
    let endings = b"q\x03\x1a\x1c";
    std::iter::from_fn(|| Some(noise.byte()))
        .filter(|byte| !endings.contains(byte) && !but.contains(byte))
        .take(usize::try_from(runs(2_500, 10_000)).expect("few"))
        .collect()
}

fn check_noise(name: &str, seed: u64, but: &[u8]) {
    let folder = folder(name);
    let mut command = with(&[]);
    command.cwd(&folder);
    command.env("HOME", &folder);
    command.env("XDG_STATE_HOME", folder.with_extension("state"));
    for name in ["XDG_CONFIG_HOME", "XDG_DATA_HOME"] {
        command.env_remove(name);
    }
    let mut pty = start(command, 80, 24);
    for bytes in noise(seed, but).chunks(50) {
        pty.send(bytes);
        // Send Esc explicitly. Random bytes rarely contain a lone Esc, and without one the first
        // prompt that opens would swallow all remaining input.
        pty.send("\x1b\x1b");
    }
    // Cancel any partial escape sequence or character, and close whatever is open.
    pty.send("\x1b\x1b\x1b\x1b");
    answered(&mut pty);
    pty.send("?");
    pty.wait_text("type to search");
    pty.send("\x03");
    assert_eq!(pty.wait_exit(), 0);
    pty.assert_restored();
    // Keys can save sessions, screenshots and recordings. No other file may be left.
    let left = fs::read_dir(&folder)
        .expect("a folder")
        .map(|file| file.expect("a file").file_name());
    let left: Vec<String> = left
        .map(|name| name.to_string_lossy().into_owned())
        .collect();
    let endings = [".yaml", ".svg", ".cast"];
    let asked = |name: &String| {
        name.starts_with("laggard-") && endings.iter().any(|end| name.ends_with(end))
    };
    assert!(left.iter().all(asked), "{left:?}");
}

// Help can run `quit` by name. So one test never opens help, and the other never presses Enter.

#[test]
fn thousands_of_random_bytes_without_help_leave_a_program_that_answers_and_no_file_unasked() {
    check_noise("noise-without-help", 20_261, b"?");
}

#[test]
fn thousands_of_random_bytes_without_enter_leave_a_program_that_answers_and_no_file_unasked() {
    check_noise("noise-without-enter", 77, b"\r\n");
}

/// Keys that are bound to actions. Some are repeated, so that they are chosen more often.
const KEYS: &str = "1234567890hjklwrwrwrWRxcCfFdDpPPpioOaAnNnnn,.;[]<>>>>gGzZtTvVuUeE!@#$%&*bBmMyYsSJKLQXHI/:?'\"{}()-+=~| \t\r";

/// Sends random keys to one preset after another, each in its own terminal.
///
/// `NOISE=0..2000 cargo test --release --test it sessions_of_noise -- --nocapture` runs that range
/// of sessions, which takes most of an hour. The slowest responses are printed but never asserted.
#[test]
#[expect(
    clippy::print_stdout,
    clippy::disallowed_methods,
    reason = "times the responses and prints the slowest"
)]
fn sessions_of_noise_end_as_they_should_in_bounded_memory() {
    let asked = env::var("NOISE").ok().and_then(|range| {
        let (first, last) = range.split_once("..")?;
        Some(first.parse().ok()?..last.parse().ok()?)
    });
    let presets: Vec<&str> = builtin_presets().map(|(name, _)| name).collect();
    let folder = folder("noise-sessions");
    let mut slowest = Vec::new();
    for session in asked.unwrap_or(0..u64::from(runs(2, 2))) {
        let mut noise = Noise(session);
        let preset = presets[usize::from(noise.byte()) % presets.len()];
        let mut command = with(&[preset]);
        command.cwd(&folder);
        command.env("XDG_STATE_HOME", folder.join("state"));
        let width = 80 + u16::from(noise.byte()) / 2;
        let height = 24 + u16::from(noise.byte()) / 8;
        let mut pty = start(command, width, height);
        let but: &[u8] = if session % 2 == 0 { b"?:" } else { b"\r" };
        let keys: Vec<u8> = KEYS.bytes().filter(|key| !but.contains(key)).collect();
        for burst in 0..40 {
            let keys: Vec<u8> = (0..12)
                .map(|_| keys[usize::from(noise.byte()) % keys.len()])
                .collect();
            let asked = Instant::now();
            pty.send(&keys);
            pty.send("\x1b\x1b\x1b");
            answered(&mut pty);
            slowest.push((
                asked.elapsed(),
                session,
                preset,
                burst,
                String::from_utf8_lossy(&keys).into_owned(),
            ));
        }
        let status = fs::read_to_string(format!("/proc/{}/status", pty.pid())).unwrap_or_default();
        let peak = status.lines().find_map(|line| {
            line.strip_prefix("VmHWM:")?
                .trim()
                .split(' ')
                .next()?
                .parse()
                .ok()
        });
        assert!(
            peak.unwrap_or(0) < 300_000,
            "session {session} of {preset} takes {peak:?} kB"
        );
        pty.send("\x03");
        assert_eq!(pty.wait_exit(), 0, "session {session} of {preset}");
        pty.assert_restored();
    }
    slowest.sort();
    for (took, session, preset, burst, keys) in slowest.iter().rev().take(10) {
        println!("{took:.1?} in session {session} ({preset}), burst {burst}: {keys:?}");
    }
}

#[test]
fn an_unfinished_escape_sequence_does_not_freeze_the_screen() {
    let mut pty = laggard(&[]);
    pty.send(":faster\r:faster\r:faster\r:faster\rw");
    // The sequence starts while earlier keys are still being handled, so the reader finds only half
    // of it.
    pty.send([b'l'; 1000]);
    pty.send("\x1b[");
    pty.wait("the message's arrival", |terminal| {
        shows(terminal, &["converged"])
    });
}

#[test]
#[ignore = "slow"]
fn a_flood_of_keys_is_answered_to_the_last() {
    let mut pty = laggard(&[]);
    pty.send([b'l'; 9_000]);
    pty.send(":faster\r");
    pty.wait_text("running ×2");
}

#[test]
fn a_paste_arrives_whole_where_one_types() {
    let mut pty = laggard(&[]);
    pty.send("W");
    pty.wait_text("Esc c");
    pty.send("\x1b[200~crimson\x1b[201~");
    pty.wait_text("crimson");
    pty.send("\r");
    pty.wait("a write", |terminal| {
        shows(terminal, &["Ann saved crimson at oslo"])
    });
}

#[test]
fn a_partial_escape_sequence_swallows_no_key() {
    let mut pty = laggard(&[]);
    for beginning in ["\x1b[<", "\x1b[", "\x1bO", "\x1b[<0;5"] {
        pty.send(beginning);
        answered(&mut pty);
        // Clear the message, so that the next one is recognizably new.
        pty.send("2");
        pty.wait("no answer", |terminal| {
            !shows(terminal, &["does nothing here"])
        });
    }
    pty.send("\x1b[<w");
    pty.wait_text("Ann wrote");
    pty.send("\x1b[?quorum");
    pty.wait_text("/ quorum");
}

#[test]
fn a_paste_without_an_end_ends_with_a_pause() {
    let mut pty = laggard(&[]);
    pty.send("W");
    pty.wait_text("Esc c");
    pty.send("\x1b[200~crimson");
    pty.wait_text("crimson");
    pty.send("\r");
    pty.wait("a write", |terminal| {
        shows(terminal, &["Ann saved crimson at oslo"])
    });
}
