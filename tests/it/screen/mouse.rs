//! The mouse in the real program: clicks on cards, hints, the timeline and rows; the wheel.

use crate::screen::{Pty, Terminal, laggard, shows};

/// A cell of the screen, counted from 0.
#[derive(Clone, Copy)]
struct Cell {
    x: usize,
    y: usize,
}

/// Returns the cell at which `words` begin.
fn place(terminal: &Terminal, words: &str) -> Cell {
    let text = terminal.text();
    let found = text.lines().enumerate().find_map(|(y, line)| {
        let before = line.split_once(words)?.0;
        Some(Cell {
            x: before.chars().count(),
            y,
        })
    });
    found.unwrap_or_else(|| panic!("{words} is not on the screen:\n{text}"))
}

#[track_caller]
fn click(pty: &mut Pty, words: &str) {
    let Cell { x, y } = place(&pty.look(), words);
    pty.send(format!("\x1b[<0;{0};{1}M\x1b[<0;{0};{1}m", x + 1, y + 1));
}

fn wheel(pty: &mut Pty, button: u8, times: usize) {
    pty.send(format!("\x1b[<{button};40;10M").repeat(times));
}

const DOWN: u8 = 65;
const UP: u8 = 64;

#[test]
fn cards_and_hints_take_clicks() {
    let mut pty = laggard(&["--motion", "off"]);
    pty.send(" ");
    pty.wait_text("paused");
    click(&mut pty, "2 lima");
    pty.wait_text("► 2 lima");
    click(&mut pty, "w write");
    pty.wait_text("version 2");
    click(&mut pty, "Events");
    pty.wait_text("wrote  green v2");
    click(&mut pty, "Space run");
    pty.wait_text("running");
}

/// Returns true if the row with the selection mark has these words.
fn is_chosen(terminal: &Terminal, words: &str) -> bool {
    let text = terminal.text();
    let mut lines = text.lines();
    lines.any(|line| line.starts_with(" ►") && line.contains(words))
}

/// Returns the lowest row with a selection mark.
fn last_choice(terminal: &Terminal) -> Option<String> {
    let text = terminal.text();
    text.lines().rfind(|it| it.contains('►')).map(str::to_owned)
}

#[test]
fn the_wheel_scrolls_events_lists_and_operations() {
    let mut pty = laggard(&["--motion", "off"]);
    pty.send(" wwwwwwwwwwwwwwwwwwwwwwwwwwwwww\t\t");
    pty.wait("the newest event", |t| is_chosen(t, " v31 "));
    wheel(&mut pty, UP, 1);
    pty.wait("an older event", |t| is_chosen(t, " v28 "));
    wheel(&mut pty, DOWN, 1);
    pty.wait("the newest again", |t| is_chosen(t, " v31 "));
    pty.send(":");
    pty.wait_text("Esc close");
    let list = last_choice(&pty.look());
    wheel(&mut pty, DOWN, 2);
    pty.wait("further down", |t| last_choice(t) != list);
    wheel(&mut pty, UP, 2);
    pty.wait("the top", |t| last_choice(t) == list);
    pty.send("\x1b");
    pty.wait_text("Enter go there");
    pty.send("\t");
    pty.wait("the table", |t| {
        shows(t, &["verdict"]) && is_chosen(t, " v31 ")
    });
    wheel(&mut pty, UP, 1);
    pty.wait("three up", |t| is_chosen(t, " v28 "));
    click(&mut pty, " v26 ");
    pty.wait("the clicked row", |t| is_chosen(t, " v26 "));
    click(&mut pty, " v26 ");
    pty.wait_text("asked oslo at");
}

#[test]
fn a_click_or_a_drag_on_the_ribbons_travels_in_time() {
    let mut pty = laggard(&["--motion", "off"]);
    pty.send(" w");
    pty.wait_text("version 2");
    pty.send(":faster\r:faster\r:faster\r:faster\r:faster\r:faster\rg");
    pty.wait("agreement", |t| {
        shows(t, &["paused"]) && !shows(t, &["version 1"])
    });
    pty.send("\t");
    pty.wait_text("the replicas last differed for");
    let Cell { x, y } = place(&pty.look(), "blue v1");
    pty.send(format!("\x1b[<0;{};{}M", x + 1, y + 1));
    pty.wait_text("past");
    pty.send(format!("\x1b[<32;80;{}M", y + 1));
    pty.wait_text("paused");
}
