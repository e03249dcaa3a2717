//! The program restores the terminal however it ends, supports the shell's job control, and writes
//! nothing while it is idle.

use std::{
    fs,
    process::{Command, Stdio},
    thread,
    time::Duration,
};

use rustix::process::Signal;

use crate::screen::{
    LAGGARD, Pty, Terminal, answered, folder, idle::check_idle, in_a_shell, laggard, shows, start,
    with,
};

fn check_key_quits(key: &str) {
    let mut pty = laggard(&[]);
    assert!(pty.is_raw());
    pty.send(key);
    assert_eq!(pty.wait_exit(), 0);
    pty.assert_restored();
}

#[test]
fn quitting_gives_the_terminal_back() {
    check_key_quits("q");
}

#[test]
fn control_c_quits_too() {
    check_key_quits("\x03");
}

#[test]
fn a_panic_is_printed_on_the_restored_terminal() {
    let mut command = with(&[]);
    command.env("LAGGARD_TEST_PANIC", "1");
    command.env("RUST_BACKTRACE", "0");
    let mut pty = start(command, 80, 24);
    pty.send("\x1b[24~");
    assert_eq!(pty.wait_exit(), 101);
    pty.assert_restored();
    assert!(
        pty.look().text().contains("a panic was asked for"),
        "{}",
        pty.look().text()
    );
}

/// Sends `signal` during an animation, and checks the exit status and that the terminal is
/// restored.
fn check_signal(signal: Signal, status: u32) {
    let mut pty = laggard(&[]);
    pty.send(":slower\r:slower\r:slower\r:slower\rw");
    pty.wait_text("green v2");
    pty.signal(signal);
    assert_eq!(pty.wait_exit(), status);
    pty.assert_restored();
}

#[test]
fn sigterm_ends_with_143() {
    check_signal(Signal::TERM, 143);
}

#[test]
fn sighup_ends_with_129() {
    check_signal(Signal::HUP, 129);
}

#[test]
fn sigint_from_outside_ends_with_130() {
    check_signal(Signal::INT, 130);
}

#[test]
fn every_other_deadly_signal_gives_the_terminal_back_too() {
    for signal in [Signal::QUIT, Signal::ABORT, Signal::USR1, Signal::USR2] {
        check_signal(signal, 128 + signal.as_raw().unsigned_abs());
    }
}

#[test]
fn a_dumb_terminal_gets_advice_and_no_escape_sequence() {
    for (terminal, why) in [
        (Some("dumb"), "(TERM=dumb)"),
        (Some(""), "TERM does not say"),
        (None, "TERM does not say"),
    ] {
        let mut command = with(&["quorum"]);
        command.env_remove("TERM");
        command.env_remove("TERM_PROGRAM");
        if let Some(terminal) = terminal {
            command.env("TERM", terminal);
        }
        let pty = Pty::start(command, 80, 24);
        assert_eq!(pty.wait_exit(), 2);
        let printed = String::from_utf8_lossy(pty.look().raw()).into_owned();
        assert!(
            printed.contains(why) && printed.contains("`laggard --linear [PRESET]`"),
            "{printed}"
        );
        assert!(!printed.contains('\x1b'), "{printed:?}");
    }
    // Without `TERM`, `COLORTERM` is enough to show that the terminal can draw.
    let mut command = with(&[]);
    command.env_remove("TERM");
    command.env("COLORTERM", "truecolor");
    start(command, 80, 24);
}

#[test]
fn control_z_returns_to_the_shell_and_fg_repaints() {
    let mut pty = in_a_shell(LAGGARD);
    pty.send("\x1a");
    pty.wait("the shell", |terminal| {
        !terminal.alternate() && shows(terminal, &["Stopped"])
    });
    pty.assert_restored();
    let before = pty.look().raw().len();
    pty.send("fg\n");
    pty.wait("the grid", |terminal| {
        terminal.alternate() && shows(terminal, &["version 1", "1 oslo"])
    });
    assert!(pty.is_raw());
    assert!(String::from_utf8_lossy(&pty.look().raw()[before..]).contains("\x1b[2J"));
    pty.send("w");
    pty.wait_text("Ann wrote");
    pty.send("q");
    // Wait for the shell's third prompt, which shows that the program has really exited.
    let prompts = |terminal: &Terminal| terminal.text().matches("ready>").count();
    pty.wait("the shell", |terminal| {
        !terminal.alternate() && prompts(terminal) == 3
    });
    pty.assert_restored();
}

#[test]
fn a_terminal_resized_while_the_program_was_stopped_is_drawn_at_its_new_size() {
    let mut pty = in_a_shell(LAGGARD);
    pty.send("\x1a");
    pty.wait("the shell", |terminal| {
        !terminal.alternate() && shows(terminal, &["Stopped"])
    });
    pty.resize(47, 13);
    pty.send("fg\n");
    pty.wait_text("this is 47x13");
}

#[test]
fn control_z_without_a_shell_says_why_it_does_nothing() {
    let mut pty = laggard(&[]);
    pty.send("\x1a");
    pty.wait_text("no shell to return to");
}

#[test]
fn a_program_stopped_from_outside_repaints_when_continued() {
    let pty = laggard(&[]);
    let before = pty.look().raw().len();
    pty.signal(Signal::STOP);
    pty.signal(Signal::CONT);
    let again =
        |terminal: &Terminal| String::from_utf8_lossy(&terminal.raw()[before..]).into_owned();
    pty.wait("the whole picture", |terminal| {
        let again = again(terminal);
        again.contains("\x1b[?1049h") && again.contains("\x1b[2J") && again.contains("oslo")
    });
}

#[cfg(target_os = "linux")]
#[test]
fn a_hung_up_terminal_ends_the_program() {
    let pty = in_a_shell(&format!("sh -c 'echo pid $$.; exec \"$0\"' '{LAGGARD}'"));
    let printed = String::from_utf8_lossy(pty.look().raw()).into_owned();
    let pids = printed
        .split("pid ")
        .filter_map(|after| after.split('.').next()?.parse::<i32>().ok());
    let pid = pids.last().expect("a process");
    pty.signal(Signal::KILL);
    // The program's terminal is gone, so the test must watch the process itself.
    let ended = (0..3000).any(|_| {
        thread::sleep(Duration::from_millis(10));
        has_ended(pid)
    });
    assert!(ended, "process {pid} outlives its terminal");
}

/// Returns true if the process is gone or is a zombie.
#[cfg(target_os = "linux")]
fn has_ended(pid: i32) -> bool {
    fs::read_to_string(format!("/proc/{pid}/stat")).map_or(true, |stat| {
        stat.rsplit(") ")
            .next()
            .is_some_and(|state| state.starts_with('Z'))
    })
}

#[test]
fn without_a_terminal_the_program_names_run_and_ends_with_2() {
    let output = Command::new(LAGGARD)
        .stdin(Stdio::null())
        .output()
        .expect("a program");
    assert_eq!(output.status.code(), Some(2));
    assert!(output.stdout.is_empty());
    let text = String::from_utf8_lossy(&output.stderr).into_owned();
    assert!(text.contains("`laggard run PRESET`"), "{text}");
}

#[test]
fn every_frame_is_wrapped_in_synchronized_output() {
    let mut pty = laggard(&[]);
    pty.send(":faster\r:faster\r:faster\r:faster\rw");
    pty.wait("agreement", |terminal| shows(terminal, &["converged"]));
    pty.send("q");
    pty.wait_exit();
    let terminal = pty.look();
    let count = |marker: &[u8]| {
        terminal
            .raw()
            .windows(marker.len())
            .filter(|bytes| *bytes == marker)
            .count()
    };
    // On exit the program ends synchronized output once more, in case a frame was cut short.
    assert_eq!(count(b"\x1b[?2026h") + 1, count(b"\x1b[?2026l"));
}

#[test]
fn a_paused_program_writes_no_byte_and_never_wakes() {
    let mut pty = laggard(&[]);
    pty.send(":slower\r:slower\r:slower\r:slower\rw2r");
    pty.wait_text("STALE");
    answered(&mut pty);
    check_idle(&pty);
}

#[test]
fn a_settled_program_writes_no_byte_and_never_wakes_though_its_clock_runs() {
    let mut pty = laggard(&[]);
    check_idle(&pty);
    pty.send(":faster\r:faster\r:faster\r:faster\r:faster\r:faster\rw");
    pty.wait("the end of it", |terminal| {
        shows(terminal, &["converged", "running"])
    });
    check_idle(&pty);
}

#[test]
fn a_long_check_says_that_it_is_still_running() {
    let folder = folder("long-check");
    // This takes at least a minute, even on a fast machine.
    let preset = "title: Busy\ncluster: {replicas: 1000}\nworkload: {rate: 10000/s, reads: 0%}\n\
                  script: [{pause: 1h}]\n";
    fs::write(folder.join("busy.yaml"), preset).expect("a file");
    let mut command = with(&["check", "busy.yaml"]);
    command.cwd(&folder);
    let pty = Pty::start(command, 80, 24);
    pty.wait_text("busy.yaml is still running; Ctrl-C ends it.");
}
