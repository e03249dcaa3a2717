//! A session can be saved as a preset, and resumed after a kill.

use std::{
    fs,
    path::{Path, PathBuf},
};

use portable_pty::CommandBuilder;
use rustix::process::Signal;

use crate::screen::{Pty, folder, start, with};

/// Returns a command that runs the program with `folder` as its working directory and for its
/// state.
fn at_home(folder: &Path, arguments: &[&str]) -> CommandBuilder {
    let mut command = with(arguments);
    command.cwd(folder);
    command.env("XDG_STATE_HOME", folder.join("state"));
    command
}

fn journals(folder: &Path) -> Vec<PathBuf> {
    let found = fs::read_dir(folder.join("state/laggard"));
    found.map_or_else(
        |_| Vec::new(),
        |found| found.flatten().map(|entry| entry.path()).collect(),
    )
}

/// Pauses the clock, writes a value, starts a partition, and writes a new key at the third replica.
fn improvise(pty: &mut Pty) {
    pty.send(" wp");
    pty.wait_text("PARTITION");
    pty.send("3W");
    pty.send("dotted key=line\r");
    pty.wait_text("dotted");
    pty.send("g");
}

fn ended(pty: &mut Pty) {
    pty.send("q");
    assert_eq!(pty.wait_exit(), 0);
    pty.assert_restored();
}

#[test]
fn save_writes_a_preset_that_does_it_all_again_and_writes_over_nothing() {
    let folder = folder("saved-session");
    let mut pty = start(at_home(&folder, &[]), 80, 24);
    improvise(&mut pty);
    pty.send(" :save\r");
    pty.wait_text("saved laggard-");
    pty.send(":save\r");
    pty.wait_text("-2.yaml");
    ended(&mut pty);
    let saved: Vec<PathBuf> = fs::read_dir(&folder)
        .expect("a folder")
        .flatten()
        .map(|entry| entry.path())
        .filter(|p| p.is_file())
        .collect();
    assert_eq!(saved.len(), 2, "{saved:?}");
    let texts: Vec<String> = saved
        .iter()
        .map(|path| fs::read_to_string(path).expect("a preset"))
        .collect();
    assert_eq!(texts[0], texts[1]);
    for words in [
        "# A saved session",
        "value: green",
        "partition: {around: ",
        "new_key: line",
        "step: ",
    ] {
        assert!(texts[0].contains(words), "{words}: {}", texts[0]);
    }
    let mut pty = start(
        at_home(&folder, &[saved[0].to_str().expect("a path")]),
        80,
        24,
    );
    pty.wait_text("this saved session");
    pty.send("\x1b[F");
    pty.wait_text("version 2");
    ended(&mut pty);
}

#[test]
fn the_last_session_is_offered_and_resumed_after_a_kill_a_quit_and_ctrl_c() {
    let folder = folder("killed-session");
    let mut pty = start(at_home(&folder, &[]), 80, 24);
    pty.send(":resume\r");
    pty.wait_text("nothing to resume");
    pty.send(" w");
    pty.wait_text("version 2");
    let mut beside = start(at_home(&folder, &[]), 80, 24);
    beside.send(":resume\r");
    beside.wait_text("nothing to resume");
    pty.signal(Signal::KILL);
    pty.wait_exit();
    fs::write(
        folder.join("state/laggard/session-999.journal"),
        b"\xff\x00{: [",
    )
    .expect("a file");
    for keys in ["q", "W\x03", "q"] {
        let mut pty = start(at_home(&folder, &["quorum"]), 80, 24);
        pty.wait_text(":resume brings back the last session");
        pty.send(":resume\r");
        pty.wait_text("version 2");
        pty.send(keys);
        pty.wait_exit();
    }
    assert_eq!(journals(&folder).len(), 2);
}

#[test]
fn without_a_place_for_state_nothing_is_lost_but_the_journal() {
    let folder = folder("no-state");
    fs::write(folder.join("state"), "a file where a folder should be").expect("a file");
    let mut pty = start(at_home(&folder, &[]), 80, 24);
    pty.send(" w");
    pty.wait_text("killing the program would lose this session");
    pty.send("r");
    pty.wait_text("Ann read");
    ended(&mut pty);
    let mut command = with(&[]);
    command.cwd(&folder);
    let mut pty = start(command, 80, 24);
    pty.send(" w");
    pty.wait_text("version 2");
    ended(&mut pty);
}
