//! A new user's first minute: a stale read, convergence, a lost write, and rewinding.

use crate::screen::{Pty, Terminal, answered, laggard, shows};

/// Returns the versions on the cards, from left to right.
fn versions(terminal: &Terminal) -> Vec<u32> {
    let text = terminal.text();
    let footers = text
        .lines()
        .find(|row| row.matches("version ").count() == 3);
    let cards = footers.unwrap_or_default().split("version ").skip(1);
    cards
        .filter_map(|card| card.split(' ').next()?.parse().ok())
        .collect()
}

#[test]
fn the_first_minute_shows_staleness_a_lost_write_and_every_moment_again() {
    let mut pty = laggard(&[]);
    pty.wait_text("Press w to write green at oslo.");
    see_a_stale_read(&mut pty);
    see_all_agree(&mut pty);
    let survivor = see_a_write_lost(&mut pty);
    press_until(&mut pty, ",", |terminal| {
        shows(terminal, &["All three replicas hold blue."])
    });
    branch_and_return(&mut pty, survivor);
}

fn see_a_stale_read(pty: &mut Pty) {
    assert_eq!(versions(&pty.look()), [1, 1, 1]);
    pty.send("w");
    pty.wait(
        "green on the first card alone, and a clock that waits",
        |terminal| {
            versions(terminal) == [2, 1, 1]
                && shows(terminal, &["Ann saved green at oslo.", "paused"])
        },
    );
    pty.send("2r");
    pty.wait("a stale read", |terminal| {
        shows(
            terminal,
            &["STALE", "Ann saved green and then read blue.", "e why?"],
        )
    });
    pty.send("e");
    pty.wait("the reason", |terminal| {
        shows(
            terminal,
            &[
                "Why did Ann read blue?",
                "Ann asked only lima",
                "in flight",
                "Reads and writes at QUORUM",
            ],
        )
    });
    pty.send("e");
    pty.wait_text("and then read blue");
}

/// Presses `key` until `wanted` is true for the screen. After each press, it sends Esc to clear the
/// program's response from the caption.
fn press_until(pty: &mut Pty, key: &str, mut wanted: impl FnMut(&Terminal) -> bool) {
    for _ in 0..200 {
        if wanted(&pty.look()) {
            return;
        }
        pty.send(key);
        answered(pty);
        pty.send("\x1b");
        pty.wait("the caption", |terminal| {
            !shows(terminal, &["does nothing"])
        });
    }
    panic!("{key} does not lead there:\n{}", pty.look().text());
}

fn see_all_agree(pty: &mut Pty) {
    // Step one event at a time. The write reaches Lima first, because Lima is nearer than Tokyo.
    press_until(pty, ".", |terminal| versions(terminal) == [2, 2, 1]);
    pty.send(":faster\r".repeat(4));
    pty.send("g");
    pty.wait("agreement", |terminal| {
        versions(terminal) == [2, 2, 2]
            && shows(terminal, &["The replicas have converged", "paused"])
    });
}

/// Returns the version that survives.
fn see_a_write_lost(pty: &mut Pty) -> u32 {
    pty.send("1p");
    pty.wait_text("A partition cuts oslo off.");
    pty.send("w");
    pty.wait("a write in Oslo", |terminal| {
        versions(terminal).contains(&3)
    });
    // Another client is connected to the third replica.
    pty.send("3w");
    pty.wait_text("Neither write saw the other.");
    pty.send("P");
    pty.wait_text("The partition has healed.");
    pty.send("g");
    // The clock was paused during both writes, so their timestamps are equal.
    pty.wait("a lost write that stops the clock", |terminal| {
        shows(
            terminal,
            &[
                "that acknowledged write is lost",
                "equal timestamps",
                "LOST",
                "paused",
            ],
        )
    });
    let survivors = versions(&pty.look());
    assert_eq!(survivors, [survivors[0]; 3]);
    survivors[0]
}

fn branch_and_return(pty: &mut Pty, survivor: u32) {
    pty.send("1w");
    pty.wait("a branch", |terminal| {
        shows(terminal, &["a new branch starts here"]) && versions(terminal) == [2, 1, 1]
    });
    pty.send(":branches\r");
    pty.wait("the old future", |terminal| {
        shows(terminal, &["Branches", "parted at", "went on to"])
    });
    pty.send("\r");
    pty.wait("the old future again", |terminal| {
        versions(terminal) == [survivor; 3] && shows(terminal, &["LOST"])
    });
}

#[test]
fn a_lost_write_is_explained_even_if_all_keys_come_at_once() {
    let mut pty = laggard(&[]);
    pty.send("2pw3wPge");
    pty.wait("the cause", |terminal| {
        shows(
            terminal,
            &[
                "lost?",
                "Ann wrote",
                "at lima, timestamp",
                "at tokyo, timestamp",
                "Siblings",
                "paused",
            ],
        )
    });
}

#[test]
fn keys_typed_ahead_are_judged_by_what_the_keys_before_them_did() {
    let mut pty = laggard(&[]);
    pty.send(":faster\r:faster\r:faster\r:faster\r:slower\r:slower\r:faster\r   ");
    answered(&mut pty);
    assert!(shows(&pty.look(), &["paused"]), "{}", pty.look().text());
    pty.send(" ");
    pty.wait("a fast clock", |terminal| {
        shows(terminal, &["running", "×5"])
    });
    pty.send("====");
    pty.wait_text("latency 10–15 s");
    // Each of the two writes must get a different value.
    pty.send(" 1w2w");
    pty.wait("two writes", |terminal| {
        versions(terminal) == [2, 3, 1] && shows(terminal, &["green", "red"])
    });
}
