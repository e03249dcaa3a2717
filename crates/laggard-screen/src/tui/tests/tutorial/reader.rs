//! Follows a tutorial as its reader would.
//!
//! A command that opens the screen starts the program, code that names a key presses it, and text in
//! double quotes must appear on the screen. Other commands are left to the tests of `xtask`.

use std::sync::Arc;

use laggard_session::{AccessCodes, ClockMode, ServerInfo};
use laggard_testkit::scenario;

use crate::tui::{
    state::Effect,
    tests::{
        driver::Driver,
        own_replica::{before_solving, story_of, with_raft},
    },
};

/// The seconds for which the reader waits for a quoted text.
const PATIENCE: u64 = 12;

/// The seconds for which the reader of the README waits, where it says so.
const README_PATIENCE: u64 = 30;
/// Stands before a quote for which the reader of the README waits.
const WAIT_FOR: &str = "Wait for ";

/// Follows the rows of the tables in a `section` of a page, with `delay` seconds before each key.
/// Each quote must be on the screen at once, unless the row says to wait for it.
pub(super) fn follow_tables(section: &str, preset: &str, delay: u64) -> Driver {
    let mut reader = Reader {
        page: section,
        delay,
        driver: Some(Driver::launched(preset)),
        quotes: 0,
    };
    for row in section.lines().filter(|line| line.starts_with("| `")) {
        let (keys, result) = row.split_once(" | ").expect("two columns");
        reader.read(keys);
        let mut patience = 0;
        for (text, is_quote) in split_at_marks(result, "\"") {
            if is_quote {
                reader.look_for(text, patience);
            }
            patience = if text.ends_with(WAIT_FOR) {
                README_PATIENCE
            } else {
                0
            };
        }
    }
    assert!(reader.quotes > 0, "{section}");
    reader.driver.expect("a running program")
}

/// Follows `page` with `delay` seconds before each key. Returns the number of quotes that it has seen.
pub(super) fn follow(page: &str, delay: u64) -> usize {
    let mut reader = Reader {
        page,
        delay,
        driver: None,
        quotes: 0,
    };
    for (text, is_block) in split_at_marks(page, "```") {
        if is_block {
            for line in text.lines() {
                reader.start(line);
            }
        } else {
            reader.read(text);
        }
    }
    reader.quotes
}

/// Returns the pieces of `text`, and for each whether a pair of `mark` encloses it.
fn split_at_marks<'a>(text: &'a str, mark: &str) -> Vec<(&'a str, bool)> {
    text.split(mark)
        .zip([false, true].into_iter().cycle())
        .collect()
}

/// Returns the keys that `code` names, as [`Driver::keys`] takes them.
fn keys_of(code: &str) -> Option<&str> {
    match code {
        "Space" => Some(" "),
        "Enter" => Some("⏎"),
        "Esc" => Some("⎋"),
        "Tab" => Some("⇥"),
        "Left" => Some("◄"),
        "Right" => Some("►"),
        "Up" => Some("▲"),
        "Down" => Some("▼"),
        _ => (code.len() == 1 || code.starts_with(':')).then_some(code),
    }
}

struct Reader<'a> {
    page: &'a str,
    delay: u64,
    /// The program, while it runs.
    driver: Option<Driver>,
    quotes: usize,
}

impl Reader<'_> {
    fn read(&mut self, prose: &str) {
        for (text, is_code) in split_at_marks(prose, "`") {
            if !is_code {
                for quote in text.split('"').skip(1).step_by(2) {
                    self.look_for(quote, PATIENCE);
                }
            } else if let Some(keys) = keys_of(text) {
                self.press(keys);
            } else {
                self.start(text);
            }
        }
    }

    /// Starts the program if `command` opens the screen.
    fn start(&mut self, command: &str) {
        let words: Vec<&str> = command.split_whitespace().collect();
        let mut driver = match words[..] {
            ["laggard"] => Driver::launched("favorite-color"),
            ["laggard", preset, "--serve=lan"] => Driver::launched(preset),
            ["laggard", "lesson", name, ..] => Driver::built_in(&format!("lesson-{name}")),
            [
                "laggard",
                stage,
                "--program",
                "raft.py",
                "--story",
                name,
                ..,
            ] => Driver::for_newcomer(story_of(with_raft(stage, None), name)),
            ["laggard", stage, "--program", "raft.py", ..] => {
                Driver::for_newcomer(with_raft(stage, None))
            }
            ["laggard", stage, "--program", ..] => Driver::for_newcomer(before_solving(stage)),
            ["laggard", file] => {
                let marker = format!("<!-- file: {file} -->");
                let Some((_, rest)) = self.page.split_once(&marker) else {
                    return;
                };
                let block = rest.split("```").nth(1).expect("a code block");
                let preset = block.trim_start_matches("yaml");
                Driver::for_newcomer(scenario(preset))
            }
            _ => return,
        };
        if words.contains(&"--serve=lan") {
            driver.ui.options.server = Some(Arc::new(ServerInfo {
                addresses: vec!["192.168.1.5:8080".to_owned()],
                codes: Some(AccessCodes {
                    join: "K7QM".into(),
                    admin: "SECRET".into(),
                }),
                clock: ClockMode::WallClock,
            }));
        }
        self.driver = Some(driver);
    }

    fn press(&mut self, keys: &str) {
        let driver = self.driver.as_mut().expect("a key needs a running program");
        driver.keys_slowly(keys, self.delay);
        match keys {
            "n" => driver.wait_for_script(),
            "q" => {
                assert!(matches!(driver.effects.last(), Some(Effect::Quit)));
                self.driver = None;
            }
            _ => {}
        }
    }

    fn look_for(&mut self, quote: &str, patience: u64) {
        let driver = self
            .driver
            .as_mut()
            .expect("a quote needs a running program");
        for _ in 0..=patience {
            let screen = driver.text(80, 24);
            let words: Vec<&str> = screen.split_whitespace().collect();
            if words.join(" ").contains(quote) {
                self.quotes += 1;
                return;
            }
            driver.wait(1_000);
        }
        let screen = driver.text(80, 24);
        panic!(
            "the screen never shows {quote:?} at {} s a key:\n{screen}",
            self.delay
        );
    }
}
