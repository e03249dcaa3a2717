//! The program restores the terminal however it ends, and supports the shell's job control.

use std::{fs, thread, time::Duration};

use rustix::process::Signal;

use super::{Home, LAGGARD, Pty, shows, start};
use crate::binary::raw_command;

/// Presses Ctrl-Z, and waits for the shell.
#[track_caller]
fn suspend(pty: &mut Pty) {
    pty.send("\x1a");
    pty.wait("the shell", |terminal| {
        !terminal.alternate() && shows(terminal, &["Stopped"])
    });
}

/// Calls `action`, and waits until the program has cleared the screen and shows `text` again.
#[track_caller]
fn assert_repaints(pty: &mut Pty, text: &str, action: impl FnOnce(&mut Pty)) {
    let before = pty.look().printed().len();
    action(pty);
    pty.wait("a repainted screen", |terminal| {
        let is_cleared = terminal.printed().rfind("\x1b[2J") >= Some(before);
        is_cleared && terminal.alternate() && shows(terminal, &[text])
    });
}

#[test]
fn q_and_control_c_give_the_terminal_back() {
    let home = Home::new();
    for key in ["q", "\x03"] {
        let mut pty = home.start(&[]);
        assert!(pty.is_raw());
        pty.send(key);
        assert_eq!(pty.wait_exit(), 0);
        pty.assert_restored();
    }
}

#[test]
fn every_deadly_signal_gives_the_terminal_back_and_ends_with_128_and_its_number() {
    let home = Home::new();
    for signal in [
        Signal::TERM,
        Signal::HUP,
        Signal::INT,
        Signal::QUIT,
        Signal::ABORT,
        Signal::USR1,
        Signal::USR2,
    ] {
        let mut pty = home.start(&[]);
        pty.send("w");
        pty.wait_text("version 2");
        pty.signal(signal);
        assert_eq!(pty.wait_exit(), 128 + signal.as_raw().unsigned_abs());
        pty.assert_restored();
    }
}

#[test]
fn control_z_fg_and_control_l_work_in_the_cluster_the_game_and_the_notes() {
    for (arguments, text) in [
        ("", "oslo"),
        ("play 1", "Begin the story"),
        ("notes", "no lesson is open"),
    ] {
        let home = Home::new();
        let mut pty = home.start_in_shell(&format!("'{LAGGARD}' {arguments}"));
        suspend(&mut pty);
        pty.assert_restored();
        assert_repaints(&mut pty, text, |pty| pty.send("fg\n"));
        assert!(pty.is_raw(), "laggard {arguments}");
        assert_repaints(&mut pty, text, |pty| pty.send("\x0c"));

        pty.send("q");
        // The shell's third prompt shows that the program has really exited.
        pty.wait("the shell", |terminal| {
            !terminal.alternate() && terminal.text().matches("ready>").count() == 3
        });
        pty.assert_restored();
    }
}

#[test]
fn a_program_stopped_from_outside_takes_the_terminal_again_when_continued() {
    let home = Home::new();
    let mut pty = home.start(&[]);
    pty.signal(Signal::STOP);
    assert_repaints(&mut pty, "oslo", |pty| pty.signal(Signal::CONT));
    assert_eq!(pty.look().printed().matches("\x1b[?1049h").count(), 2);
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "needs /proc")]
fn a_hung_up_terminal_ends_the_program() {
    let home = Home::new();
    let pty = home.start_in_shell(&format!("sh -c 'echo $$ >pid; exec \"$0\"' '{LAGGARD}'"));
    let pid = home.read("pid");
    pty.signal(Signal::KILL);
    // The program's terminal is gone, so the test must watch the process itself.
    for _ in 0..1_200 {
        if has_ended(pid.trim()) {
            return;
        }
        thread::sleep(Duration::from_millis(100));
    }
    panic!("process {pid} outlives its terminal");
}

/// Returns true if the process is gone or is a zombie.
fn has_ended(pid: &str) -> bool {
    let status = fs::read_to_string(format!("/proc/{pid}/status"));
    status.map_or(true, |status| status.contains("(zombie)"))
}

#[test]
fn a_panic_is_printed_on_the_restored_terminal() {
    let home = Home::new();
    let mut command = home.command(&[]);
    command.env("LAGGARD_TEST_PANIC", "1");
    command.env("RUST_BACKTRACE", "0");
    let mut pty = start(command);
    pty.send("\x1b[24~");
    assert_eq!(pty.wait_exit(), 101);
    pty.assert_restored();
    assert!(
        pty.look().text().contains("a panic was asked for"),
        "{}",
        pty.look().text()
    );
}

#[test]
fn a_dumb_terminal_gets_advice_and_no_escape_sequence() {
    let home = Home::new();
    for (terminal, why) in [
        (Some("dumb"), "(TERM=dumb)"),
        (Some(""), "TERM does not say"),
        (None, "TERM does not say"),
    ] {
        let mut command = home.command(&["quorum"]);
        command.env_remove("TERM");
        command.env_remove("TERM_PROGRAM");
        if let Some(terminal) = terminal {
            command.env("TERM", terminal);
        }
        let pty = Pty::start(command, 80, 24);
        assert_eq!(pty.wait_exit(), 2);
        let printed = pty.look().printed();
        assert!(
            printed.contains(why) && printed.contains("`laggard --linear [PRESET]`"),
            "{printed}"
        );
        assert!(!printed.contains('\x1b'), "{printed:?}");
    }
    // Without `TERM`, `COLORTERM` is enough to show that the terminal can draw.
    let mut command = home.command(&[]);
    command.env_remove("TERM");
    command.env("COLORTERM", "truecolor");
    start(command);
}

#[test]
fn a_terminal_resized_while_the_program_was_stopped_is_drawn_at_its_new_size() {
    let home = Home::new();
    let mut pty = home.start_in_shell(&format!("'{LAGGARD}'"));
    suspend(&mut pty);
    pty.resize(47, 13);
    pty.send("fg\n");
    pty.wait_text("this is 47x13");
}

#[test]
fn control_z_without_a_shell_says_why_it_does_nothing() {
    let home = Home::new();
    let mut pty = home.start(&[]);
    pty.send("\x1a");
    pty.wait_text("no shell to return to");
}

#[test]
fn without_a_terminal_the_program_names_run_and_ends_with_2() {
    let output = raw_command().output().expect("a program");
    assert_eq!(output.status.code(), Some(2));
    assert!(output.stdout.is_empty());
    let text = String::from_utf8_lossy(&output.stderr).into_owned();
    assert!(text.contains("`laggard run PRESET`"), "{text}");
}

#[test]
#[ignore = "slow"]
fn a_long_check_says_that_it_is_still_running() {
    let home = Home::new();
    // This takes at least a minute, even on a fast machine.
    let preset = "title: Busy\ncluster: {replicas: 1000}\nworkload: {rate: 10000/s, reads: 0%}\n\
                  script: [{pause: 1h}]\n";
    home.write("busy.yaml", preset);
    let pty = Pty::start(home.command(&["check", "busy.yaml"]), 80, 24);
    pty.wait_text("busy.yaml is still running; Ctrl-C ends it.");
}
