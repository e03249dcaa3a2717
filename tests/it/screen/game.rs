//! `laggard play` in a terminal: the file of progress, and the votes of phones.

use super::{
    Home, Pty, quit,
    served::{address, join, vote},
};

const DOWN: &str = "\x1b[B";

/// Waits for each text, then sends its keys.
fn answer(pty: &mut Pty, steps: &[(&str, &str)]) {
    for (text, keys) in steps {
        pty.wait_text(text);
        pty.send(keys);
    }
}

fn win_first_level(pty: &mut Pty) {
    answer(
        pty,
        &[
            ("Begin the story", "\r"),
            ("Let it happen", &format!("{DOWN}\r")),
        ],
    );
    pty.wait_text("You won with 1 move");
}

#[test]
fn the_first_level_is_won_and_fixed_and_the_next_start_knows_it() {
    let home = Home::new();
    let mut pty = home.start(&["play", "--motion", "off"]);
    answer(&mut pty, &[("0 of ", "\r")]);
    win_first_level(&mut pty);
    let steps = [
        ("Why did", "\r"),
        ("never promised", "\r"),
        ("Which setting", "\r"),
        ("still works", "\r"),
        ("[tried]", "\r"),
    ];
    answer(&mut pty, &steps);
    pty.wait_text("Cost:");
    quit(&mut pty);

    let mut pty = home.start(&["play", "--motion", "off"]);
    answer(&mut pty, &[("defended]", "\r"), ("Level 2", "q")]);
}

#[test]
fn the_search_opens_the_game_and_the_next_start_knows_what_was_won() {
    let home = Home::new();
    let mut pty = home.start(&["--motion", "off"]);
    answer(&mut pty, &[("Favorite color", ":game\r"), ("0 of ", "\r")]);
    win_first_level(&mut pty);
    quit(&mut pty);

    home.start(&["play"]).wait_text("1 of ");
}

#[test]
fn a_damaged_file_of_progress_is_reported_and_left_alone() {
    let home = Home::new();
    home.write("state/laggard/play.json", "{\"old");
    let mut pty = home.start(&["play", "1", "--motion", "off"]);
    win_first_level(&mut pty);
    pty.wait_text("damaged");
    assert_eq!(home.read("state/laggard/play.json"), "{\"old");
}

#[test]
fn quitting_saves_the_progress_or_prints_it() {
    for is_repaired in [true, false] {
        let home = Home::new();
        home.write("state/laggard/play.json", "{\"old");
        let mut pty = home.start(&["play", "1", "--motion", "off"]);
        win_first_level(&mut pty);
        pty.wait_text("damaged");
        if is_repaired {
            home.write("state/laggard/play.json", "{}");
            quit(&mut pty);
            assert!(home.read("state/laggard/play.json").contains("\"moves\":1"));
        } else {
            pty.send("q");
            assert_eq!(pty.wait_exit(), 2);
            pty.wait_text("\"moves\":1");
        }
    }
}

#[test]
fn enter_takes_the_move_that_most_phones_vote_for() {
    let home = Home::new();
    let mut pty = home.start(&["play", "1", "--motion", "off", "--serve=127.0.0.1:0"]);
    pty.wait_text("Joined: 0");
    let address = address(&pty);
    let cookies = ["ada", "ben", "cyn"].map(|name| join(&address, name));
    answer(&mut pty, &[("Joined: 3", "\r"), ("Begin the story", "\r")]);
    pty.wait_text("Let it happen");
    for (cookie, choice) in cookies.iter().zip([1, 0, 1]) {
        vote(&address, cookie, choice);
    }
    answer(&mut pty, &[("2 votes", "\r")]);
    pty.wait("a win, and a new vote", |terminal| {
        terminal.text().contains("You won") && !terminal.text().contains("vote")
    });
}
