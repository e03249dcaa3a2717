//! The table of keys, pressed in the real program: a scene is one process, and its rows are pressed one after the other.

#[path = "../keys/table.rs"]
mod table;

use std::{fs, path::Path};

use laggard::tui::registry::{KeyChord, KeymapLayer, TABLE};
use table::{
    Effect, Opens, Row, Scene,
    endings::{ENDINGS, Ending},
    has_line, keys_of, strokes,
};

use crate::screen::{LAGGARD, Pty, Terminal, folder, in_a_shell_ready, shows, with};

/// Whether the last picture has come whole. Between two the terminal may be asked something.
fn is_whole(terminal: &Terminal) -> bool {
    let last = |marker: &[u8]| {
        terminal
            .raw()
            .windows(marker.len())
            .rposition(|part| part == marker)
    };
    last(b"\x1b[?2026l") > last(b"\x1b[?2026h")
}

#[track_caller]
fn wait(pty: &Pty, what: &str, mut holds: impl FnMut(&Terminal) -> bool) {
    pty.wait(what, |terminal| is_whole(terminal) && holds(terminal));
}

fn column(terminal: &Terminal) -> i32 {
    i32::from(terminal.screen().cursor_position().1)
}

/// Sends keys once their effect is not there yet, and waits for it.
fn see(pty: &mut Pty, what: &str, keys: &str, effect: Effect) {
    let keys = bytes(keys);
    match effect {
        Effect::Shows(words) => {
            wait(pty, &format!("{what}: a screen without {words:?}"), |t| {
                !has_line(&t.text(), words)
            });
            pty.send(keys);
            wait(pty, &format!("{what}: {words:?}"), |t| {
                has_line(&t.text(), words)
            });
        }
        Effect::Hides(words) => {
            wait(pty, &format!("{what}: a screen with {words:?}"), |t| {
                has_line(&t.text(), words)
            });
            pty.send(keys);
            wait(pty, &format!("{what}: no {words:?}"), |t| {
                !has_line(&t.text(), words)
            });
        }
        Effect::Redraws | Effect::Copies => {
            let marker = if matches!(effect, Effect::Copies) {
                "\x1b]52;c;"
            } else {
                "\x1b[2J"
            };
            let before = pty.look().raw().len();
            pty.send(keys);
            wait(pty, what, |t| {
                String::from_utf8_lossy(&t.raw()[before..]).contains(marker)
            });
        }
        Effect::Moves(columns) => {
            let before = column(&pty.look());
            pty.send(keys);
            wait(pty, &format!("{what}: {columns} columns"), |t| {
                column(t) == before + columns
            });
        }
    }
}

/// What a terminal sends for keys.
fn bytes(keys: &str) -> String {
    strokes(keys).map(|(_, bytes)| bytes).collect()
}

/// The arguments that open something, for which a file is put into a folder; and what the first picture shows.
fn arguments(opens: Opens, folder: &Path) -> (Vec<&'static str>, &'static str) {
    let file = |name: &str, text: &str| fs::write(folder.join(name), text).expect("a file");
    match opens {
        Opens::Preset(text) => {
            file("preset.yaml", text);
            (vec!["preset.yaml", "--motion", "off"], "running")
        }
        Opens::Remote(text) => {
            file("preset.yaml", text);
            (
                vec!["preset.yaml", "--motion", "off", "--remote"],
                "running",
            )
        }
        Opens::BuiltIn(name) => (vec![name, "--motion", "off"], "running"),
    }
}

/// The program of a scene, with a folder of its own around it.
fn play(name: &str, scene: &Scene) {
    let folder = folder(&format!("keys-{name}"));
    let (arguments, ready) = arguments(scene.opens, &folder);
    let mut command = with(&arguments);
    command.cwd(&folder);
    command.env("XDG_STATE_HOME", folder.join("state"));
    let mut pty = Pty::start(command, 80, 24);
    wait(&pty, name, |terminal| terminal.text().contains(ready));
    for row in scene.rows {
        match *row {
            Row::Lead(keys, effect) => see(&mut pty, &format!("{keys:?}"), keys, effect),
            Row::Press {
                layer,
                action,
                chord,
                effect,
            } => {
                see(
                    &mut pty,
                    &format!("{action} ({chord} in {layer:?})"),
                    &keys_of(chord),
                    effect,
                );
            }
        }
    }
}

/// Opens it from a shell, so that there is somewhere to return to.
fn open(pty: &mut Pty, ending: &Ending, folder: &Path) {
    let (arguments, ready) = arguments(ending.opens, folder);
    pty.send(format!("'{LAGGARD}' {}\n", arguments.join(" ")));
    wait(pty, "the first picture", |t| {
        t.alternate() && shows(t, &[ready])
    });
    pty.send(bytes(ending.keys));
    wait(pty, &format!("{:?}", ending.layer), |t| {
        shows(t, &[ending.up])
    });
}

#[test]
fn every_layer_can_be_left_for_the_shell_for_good_or_for_a_while() {
    let folder = folder("keys-endings");
    let mut pty = in_a_shell_ready(&folder);
    for ending in &ENDINGS {
        for (round, chord) in ending.quits.iter().enumerate() {
            open(&mut pty, ending, &folder);
            if round == 0 {
                pty.send(bytes(&keys_of("Ctrl-Z")));
                pty.wait("the shell", |t| {
                    !t.alternate() && has_line(&t.text(), &["Stopped"])
                });
                pty.send("fg\n");
                wait(&pty, "the layer again", |t| {
                    t.alternate() && shows(t, &[ending.up])
                });
            }
            pty.send(bytes(&keys_of(chord)));
            // What is typed before the shell has its terminal back is lost.
            pty.wait("the shell's prompt", |t| {
                !t.alternate() && t.text().trim_end().ends_with("ready>")
            });
            pty.send("echo left with $?.\n");
            let status = 0;
            let left = format!("left with {status}.");
            pty.wait(&left, |t| !t.alternate() && shows(t, &[&left]));
            pty.send("clear\n");
            pty.wait("a clean shell", |t| {
                !t.alternate() && !shows(t, &["left with"]) && shows(t, &["ready>"])
            });
        }
    }
}
