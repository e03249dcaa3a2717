//! Plays the table of keys in the real program. Each scene is one process.

use std::{fs, path::Path};

use laggard_testkit::{
    keys::{ENDINGS, Effect, Ending, Opens, Row, Scene, bytes_of, has_line, keys_of},
    test_each_scene,
};

use crate::screen::{LAGGARD, Pty, Terminal, folder, in_a_shell_ready, shows, with};

const BEGIN_FRAME: &[u8] = b"\x1b[?2026h";
const END_FRAME: &[u8] = b"\x1b[?2026l";
const SET_CLIPBOARD: &str = "\x1b]52;c;";
const CLEAR_SCREEN: &str = "\x1b[2J";
/// The header of the first frame contains this word.
const READY: &str = "running";

test_each_scene!(play);

/// Returns true if the last frame that the program began is complete.
fn is_frame_complete(terminal: &Terminal) -> bool {
    let last_position = |marker: &[u8]| {
        terminal
            .raw()
            .windows(marker.len())
            .rposition(|part| part == marker)
    };
    last_position(END_FRAME) > last_position(BEGIN_FRAME)
}

/// Waits for a complete frame for which `holds` is true.
#[track_caller]
fn wait(pty: &Pty, what: &str, mut holds: impl FnMut(&Terminal) -> bool) {
    pty.wait(what, |terminal| {
        is_frame_complete(terminal) && holds(terminal)
    });
}

fn cursor_column(terminal: &Terminal) -> i32 {
    i32::from(terminal.screen().cursor_position().1)
}

fn wait_for_line(pty: &Pty, what: &str, words: &[&str]) {
    wait(
        pty,
        &format!("{what}: a screen with {words:?}"),
        |terminal| has_line(&terminal.text(), words),
    );
}

fn wait_for_no_line(pty: &Pty, what: &str, words: &[&str]) {
    wait(
        pty,
        &format!("{what}: a screen without {words:?}"),
        |terminal| !has_line(&terminal.text(), words),
    );
}

/// Sends `bytes`, and waits until the program writes the escape sequence `marker`.
fn send_and_wait_for_sequence(pty: &mut Pty, what: &str, bytes: String, marker: &str) {
    let before = pty.look().raw().len();
    pty.send(bytes);
    wait(pty, what, |terminal| {
        String::from_utf8_lossy(&terminal.raw()[before..]).contains(marker)
    });
}

/// Waits until `effect` is absent, sends `keys`, and waits for `effect`.
fn check_effect(pty: &mut Pty, what: &str, keys: &str, effect: Effect) {
    let bytes = bytes_of(keys);
    match effect {
        Effect::Shows(words) => {
            wait_for_no_line(pty, what, words);
            pty.send(bytes);
            wait_for_line(pty, what, words);
        }
        Effect::Hides(words) => {
            wait_for_line(pty, what, words);
            pty.send(bytes);
            wait_for_no_line(pty, what, words);
        }
        Effect::Redraws => send_and_wait_for_sequence(pty, what, bytes, CLEAR_SCREEN),
        Effect::Copies => send_and_wait_for_sequence(pty, what, bytes, SET_CLIPBOARD),
        Effect::Moves(columns) => {
            let before = cursor_column(&pty.look());
            pty.send(bytes);
            wait(pty, &format!("{what}: {columns} columns"), |terminal| {
                cursor_column(terminal) == before + columns
            });
        }
    }
}

/// Returns the command-line arguments for `opens`. The text of a preset is written to a file in `folder`.
fn arguments(opens: Opens, folder: &Path) -> Vec<&'static str> {
    let write_preset = |text: &str| fs::write(folder.join("preset.yaml"), text).expect("a file");
    match opens {
        Opens::Preset(text) => {
            write_preset(text);
            vec!["preset.yaml", "--motion", "off"]
        }
        Opens::Remote(text) => {
            write_preset(text);
            vec!["preset.yaml", "--motion", "off", "--remote"]
        }
        Opens::BuiltIn(name) => vec![name, "--motion", "off"],
    }
}

/// Starts the program in a folder of its own, and checks each row of the scene.
fn play(scene: &Scene) {
    let folder = folder(&format!("keys-{}", scene.name));
    let mut command = with(&arguments(scene.opens, &folder));
    command.cwd(&folder);
    command.env("XDG_STATE_HOME", folder.join("state"));
    let mut pty = Pty::start(command, 80, 24);
    wait_for_line(&pty, scene.name, &[READY]);

    for row in scene.rows {
        match *row {
            Row::Lead(keys, effect) => check_effect(&mut pty, &format!("{keys:?}"), keys, effect),
            Row::Press(binding, effect) => {
                let what = format!(
                    "{} ({} in {:?})",
                    binding.action, binding.chord, binding.layer
                );
                check_effect(&mut pty, &what, &keys_of(binding.chord), effect);
            }
        }
    }
}

/// Starts the program from the shell in `pty`, and opens the layer of `ending`.
fn open_layer(pty: &mut Pty, ending: &Ending, folder: &Path) {
    let arguments = arguments(ending.opens, folder);
    pty.send(format!("'{LAGGARD}' {}\n", arguments.join(" ")));
    wait(pty, "the first frame", |terminal| {
        terminal.alternate() && shows(terminal, &[READY])
    });
    pty.send(bytes_of(ending.keys));
    wait(pty, &format!("{:?}", ending.layer), |terminal| {
        shows(terminal, &[ending.text])
    });
}

fn suspend_and_resume(pty: &mut Pty, ending: &Ending) {
    pty.send(bytes_of(&keys_of(Ending::SUSPEND)));
    pty.wait("the shell", |terminal| {
        !terminal.alternate() && shows(terminal, &["Stopped"])
    });
    pty.send("fg\n");
    wait(pty, "the layer again", |terminal| {
        terminal.alternate() && shows(terminal, &[ending.text])
    });
}

/// Presses `chord`, checks that the program exits with status 0, and clears the shell's screen.
fn quit(pty: &mut Pty, chord: &str) {
    pty.send(bytes_of(&keys_of(chord)));
    // Anything typed before the shell has the terminal again is lost.
    pty.wait("the shell's prompt", |terminal| {
        !terminal.alternate() && terminal.text().trim_end().ends_with("ready>")
    });

    pty.send("echo left with $?.\n");
    pty.wait("the exit status 0", |terminal| {
        !terminal.alternate() && shows(terminal, &["left with 0."])
    });

    pty.send("clear\n");
    pty.wait("a clean shell", |terminal| {
        !terminal.alternate() && !shows(terminal, &["left with"]) && shows(terminal, &["ready>"])
    });
}

#[test]
fn every_layer_can_quit_and_suspend_to_the_shell() {
    let folder = folder("keys-endings");
    let mut pty = in_a_shell_ready(&folder);
    for ending in &ENDINGS {
        for (round, chord) in ending.quits.iter().enumerate() {
            open_layer(&mut pty, ending, &folder);
            if round == 0 {
                suspend_and_resume(&mut pty, ending);
            }
            quit(&mut pty, chord);
        }
    }
}
