//! A first minute with a paused clock: a stale read, convergence, a lost write, and rewinding.

use super::open_paused;
use crate::tui::tests::emulator::Emulator;

/// Returns the versions on the cards, from left to right.
fn versions(program: &Emulator) -> Vec<u32> {
    let text = program.text();
    let footers = text
        .lines()
        .find(|row| row.matches("version ").count() == 3);
    let cards = footers.unwrap_or_default().split("version ").skip(1);
    cards
        .filter_map(|card| card.split(' ').next()?.parse().ok())
        .collect()
}

/// Presses `key` until the cards show the `wanted` versions.
#[track_caller]
fn press_until(program: &mut Emulator, key: &str, wanted: [u32; 3]) {
    for _ in 0..200 {
        if versions(program) == wanted {
            return;
        }
        program.send(key);
    }
    panic!("{key} does not lead to {wanted:?}:\n{}", program.text());
}

#[test]
fn the_first_minute_shows_staleness_a_lost_write_and_every_moment_again() {
    let mut program = open_paused();
    program.send("w2r");
    assert_eq!(versions(&program), [2, 1, 1]);
    program.assert_shows(&["STALE", "Ann saved green and then read blue.", "e why?"]);
    program.send("e");
    program.assert_shows(&[
        "Why did Ann read color = \"blue\"?",
        "from lima, which did not have",
        "lima will store",
        "Reads and writes at QUORUM",
    ]);
    program.send("\x1b");
    program.advance_until("Tab timeline");

    // The write reaches Lima first, because Lima is nearer than Tokyo.
    press_until(&mut program, ".", [2, 2, 1]);
    press_until(&mut program, ".", [2, 2, 2]);

    program.send("1pw3w");
    program.assert_shows(&["Ann is behind the wall, so Ben writes."]);
    program.send("Pg");
    program.advance_until("that acknowledged write is lost");
    program.assert_shows(&["A concurrent write won", "LOST"]);
    let survivors = versions(&program);
    assert_eq!(survivors, [survivors[0]; 3]);

    press_until(&mut program, ",", [1, 1, 1]);
    program.send("1w");
    program.assert_shows(&["A new branch starts here"]);
    program.send(":branches\r");
    program.assert_shows(&["Branches", "forked at", "ran until"]);
    program.send("\r");
    assert_eq!(versions(&program), survivors);
}

#[test]
fn a_lost_write_is_explained_even_if_all_keys_come_at_once() {
    let mut program = open_paused();
    program.send("2pw3wPge ");
    program.advance_until("lost?");
    program.send(" ");
    program.advance_until("Siblings");
    program.assert_shows(&[
        "at lima with timestamp",
        "at tokyo with timestamp",
        "Siblings",
    ]);
}
