//! A session can be saved as a preset, and resumed after a kill.

use std::fs;

use laggard_testkit::sample;
use rustix::process::Signal;

use super::{Home, quit, start};
use crate::{
    binary::{RunToEnd as _, laggard},
    stored::stored_folders,
};

#[test]
fn save_writes_a_preset_that_does_it_all_again_and_writes_over_nothing() {
    let home = Home::new();
    let mut pty = home.start(&[]);
    // Writes, starts a partition, writes a new key at the third replica, and steps to an event.
    pty.send(" wpi3Wdotted key=line\r.:save\r");
    pty.wait_text("Saved laggard-");
    pty.send(":save\r");
    pty.wait_text("-2.yaml");
    quit(&mut pty);

    let saved = home.files("");
    assert_eq!(saved.len(), 2, "{saved:?}");
    let text = home.read(&saved[0]);
    assert_eq!(text, home.read(&saved[1]));
    for words in [
        "# A saved session",
        "value: green",
        "partition: {around: ",
        "new_key: line",
        "step: ",
    ] {
        assert!(text.contains(words), "{words}: {text}");
    }

    let mut pty = home.start(&[&saved[0]]);
    pty.wait_text("This saved session");
    pty.send("\x1b[F");
    pty.wait_text("version 2");
    quit(&mut pty);
}

#[test]
fn the_last_session_is_offered_and_resumed_after_a_kill_a_quit_and_ctrl_c() {
    let home = Home::new();
    let mut pty = home.start(&[]);
    pty.send(" w");
    pty.wait_text("version 2");
    // A session that is still open is not offered.
    let beside = home.start(&[]);
    assert!(!beside.look().text().contains(":resume"));
    pty.signal(Signal::KILL);
    pty.wait_exit();

    home.write("state/laggard/session-999.journal", b"\xff\x00{: [");
    // Each round resumes the session that the round before it has ended.
    for keys in sample(["W\x03", "q", "q"], 2) {
        let mut pty = home.start(&["quorum"]);
        pty.wait_text(":resume restores the last session");
        pty.send(":resume\r");
        pty.wait_text("version 2");
        pty.send(keys);
        pty.wait_exit();
    }
    assert_eq!(home.files("state/laggard").len(), 2);
}

#[test]
fn without_a_place_for_state_nothing_is_lost_but_the_journal() {
    let home = Home::new();
    home.write("state", "a file where a folder should be");
    let mut pty = home.start(&[]);
    pty.send(" w");
    pty.wait_text("killing the program would lose this session");
    pty.send("r");
    pty.wait_text("Ann read");
    quit(&mut pty);

    let mut command = home.command(&[]);
    command.env_remove("HOME");
    command.env_remove("XDG_STATE_HOME");
    let mut pty = start(command);
    pty.send(" w");
    pty.wait_text("version 2");
    quit(&mut pty);
}

#[test]
fn the_class_of_each_version_is_resumed_with_its_votes_and_its_bookmark() {
    for folder in sample(stored_folders(), 1) {
        let read = |name: &str| fs::read_to_string(folder.join("class").join(name)).expect(name);
        let home = Home::new();
        for name in ["session-1.journal", "lesson.yaml"] {
            home.write(&format!("state/laggard/{name}"), read(name));
        }
        let mut pty = home.start(&["lesson"]);
        pty.wait_text("Two replicas acknowledged");
        pty.send("\x03");
        pty.wait_exit();

        let mut pty = home.start(&[]);
        pty.send(":resume\r");
        pty.wait_text("Two replicas acknowledged");
        pty.send(":save-votes\r");
        pty.wait_text("aved laggard-votes.csv");
        quit(&mut pty);
        let table = home.read("laggard-votes.csv");
        assert!(table.lines().eq(read("votes.csv").lines()), "{table}");
    }
}

#[test]
fn a_copied_link_can_be_had_without_a_clipboard() {
    let home = Home::new();
    let mut pty = home.start(&[]);
    pty.send(" w:copy-command\r");
    pty.wait_text("opens this moment");
    pty.send("\r");
    pty.wait_text("copied.txt");
    quit(&mut pty);
    let command = home.read("state/laggard/copied.txt");
    let words = shell_words::split(&command).expect("a command");
    let printed = laggard(["run", &words[1]]).printed_cleanly(0);
    assert!(printed.contains("green"), "{printed}");
}

#[test]
fn esc_and_a_key_in_one_packet_are_two_keys() {
    let home = Home::new();
    let mut pty = home.start(&[]);
    pty.send(" \r");
    pty.wait_text("Details of oslo");
    pty.send("\x1b\x1b[C\r");
    pty.wait_text("Details of lima");
    pty.send("\x1b\t");
    pty.wait("another tab", |terminal| {
        !terminal.text().contains("Details of")
    });
    quit(&mut pty);
}
