//! The Operations tab in the real program.

use crate::screen::{answered, laggard, shows, start, with};

#[test]
fn the_operations_of_a_run_are_listed_filtered_explained_and_gone_to() {
    let mut pty = laggard(&[]);
    pty.send(" w2r\t\t\t");
    pty.wait("two operations", |terminal| {
        shows(
            terminal,
            &["verdict", "write  green v2", "read  blue v1", "STALE"],
        )
    });
    pty.send("\x1b[H");
    pty.wait("the first", |terminal| {
        terminal
            .text()
            .lines()
            .any(|line| line.starts_with(" ►") && line.contains("write"))
    });
    pty.send("\x1b[F");
    pty.wait("the last", |terminal| {
        terminal
            .text()
            .lines()
            .any(|line| line.starts_with(" ►") && line.contains("read"))
    });
    for (key, chosen) in [("\x1b[5~", "write"), ("\x1b[6~", "read")] {
        pty.send(key);
        pty.wait(chosen, |terminal| {
            let text = terminal.text();
            text.lines()
                .any(|line| line.starts_with(" ►") && line.contains(chosen))
        });
    }
    for (key, words) in [
        ("/kind:write", "/kind:write: 1 of 2"),
        ("\x1b", "read  blue v1"),
        ("\r", "STALE by 1 version: it misses v2"),
        ("e", "asked only lima"),
    ] {
        pty.send(key);
        pty.wait_text(words);
    }
    pty.send(":previous-view\r");
    answered(&mut pty);
    pty.send("q");
    assert_eq!(pty.wait_exit(), 0);
    pty.assert_restored();
}

#[test]
fn a_wide_terminal_shows_intervals_as_bars() {
    let mut pty = start(with(&[]), 120, 36);
    pty.send(":write-level\r:write-level\rw2p\t\t\t");
    pty.wait("a bar without an end", |terminal| {
        terminal
            .text()
            .lines()
            .any(|line| line.contains("waiting") && line.contains("─►"))
    });
    pty.send("q");
    assert_eq!(pty.wait_exit(), 0);
}
