//! `laggard play` in a terminal: the keys that the screen shows, the progress, the votes of phones.

use std::{fs, path::Path};

use crate::screen::{
    LAGGARD, Pty, folder, idle::check_idle, in_a_shell_ready, served::request, with,
};

const DOWN: &str = "\x1b[B";

fn play(arguments: &[&str], state: &Path) -> Pty {
    let mut command = with(&[&["play"], arguments].concat());
    command.env("XDG_STATE_HOME", state);
    Pty::start(command, 80, 24)
}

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
fn the_first_level_is_won_and_cured_and_the_next_start_knows_it() {
    let state = folder("game-progress");
    let mut pty = play(&[], &state);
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
    answer(&mut pty, &[("Price:", "q")]);
    assert_eq!(pty.wait_exit(), 0);
    pty.assert_restored();

    let mut pty = play(&[], &state);
    answer(&mut pty, &[("defended]", "\r"), ("Level 2", "q")]);
}

#[test]
fn a_damaged_file_of_progress_is_reported_and_left_alone() {
    let state = folder("game-damaged");
    let file = state.join("laggard/play.json");
    fs::create_dir_all(state.join("laggard"))
        .and_then(|()| fs::write(&file, "{\"old"))
        .expect("a file");
    let mut pty = play(&["1"], &state);
    win_first_level(&mut pty);
    pty.wait_text("damaged");
    assert_eq!(fs::read_to_string(&file).expect("the file"), "{\"old");
}

#[test]
fn enter_takes_the_move_that_most_phones_vote_for() {
    let mut pty = play(&["1", "--class=127.0.0.1:0"], &folder("game-class"));
    pty.wait_text("Joined: 0");
    let text = pty.look().text();
    let address = text
        .split_whitespace()
        .find(|word| word.starts_with("127.0.0.1:"))
        .expect("an address");
    let cookies = ["ada", "ben", "cyn"].map(|name| {
        let (_, answer) = request(
            address,
            "POST /join",
            "",
            &format!("{{\"name\": \"{name}\"}}"),
        )
        .expect("an answer");
        let cookie = answer
            .lines()
            .find_map(|line| line.strip_prefix("set-cookie: "))
            .expect("a cookie");
        format!(
            "Cookie: {}\r\n",
            cookie.split(';').next().unwrap_or_default()
        )
    });
    answer(&mut pty, &[("Joined: 3", "\r"), ("Begin the story", "\r")]);
    pty.wait_text("Let it happen");
    for (cookie, choice) in cookies.iter().zip([1, 0, 1]) {
        let voted = request(
            address,
            "POST /vote",
            cookie,
            &format!("{{\"choice\": {choice}}}"),
        );
        assert_eq!(voted.map(|(status, _)| status), Some(200));
    }
    answer(&mut pty, &[("2 votes", "\r")]);
    pty.wait("a win, and a new vote", |terminal| {
        terminal.text().contains("You won") && !terminal.text().contains("vote")
    });
}

#[test]
fn keys_that_are_typed_during_an_animation_all_act() {
    let mut pty = play(&["1"], &folder("game-ahead"));
    answer(&mut pty, &[("Begin the story", "\r2\r\r")]);
    pty.wait_text("never promised");
}

#[test]
fn a_held_win_writes_nothing() {
    let mut pty = play(&["1"], &folder("game-idle"));
    win_first_level(&mut pty);
    pty.wait_text("q quit");
    check_idle(&pty);
}

#[test]
fn control_z_and_control_l_work_in_the_laboratory_the_game_and_the_notes() {
    for (arguments, text) in [
        ("", "oslo"),
        ("play 1", "Begin the story"),
        ("notes", "no lesson is open"),
    ] {
        let mut pty = in_a_shell_ready(&folder("game-suspend"));
        pty.send(format!("'{LAGGARD}' {arguments}\n"));
        pty.wait_text(text);
        pty.send("\x1a");
        pty.wait("the shell", |terminal| {
            !terminal.alternate() && terminal.text().contains("Stopped")
        });
        pty.assert_restored();
        for keys in ["fg\n", "\x0c"] {
            let before = pty.look().raw().len();
            pty.send(keys);
            pty.wait("a repainted screen", |terminal| {
                let is_cleared =
                    String::from_utf8_lossy(&terminal.raw()[before..]).contains("\x1b[2J");
                is_cleared && terminal.alternate() && terminal.text().contains(text)
            });
            assert!(pty.is_raw(), "laggard {arguments}");
        }
        pty.send("q");
        pty.wait("the shell", |terminal| !terminal.alternate());
    }
}
