//! Every way to quit saves what is unsaved, or else prints it and exits with 2.

use std::fs;

use laggard_testkit::sample;
use rustix::process::Signal;

use super::{Home, Pty, answered, quit, start};

const HOMEWORK: [&str; 6] = ["lesson", "conflicts", "--student", "ann", "--seed", "7"];
const FILE: &str = "ann.conflicts.yaml";
const QUESTION: &str = "title: Poll
script: [{predict: 'Which?', choices: {a: one, b: two}}, say: Afterwards.]";
const VOTES: &str = "Poll,Which?,1,b,two,,0,3";

#[derive(Debug, Clone, Copy)]
enum Exit {
    Keys(&'static str),
    Signal(Signal),
}

impl Exit {
    /// Ends the program, and returns its exit status.
    fn take(self, pty: &mut Pty) -> u32 {
        match self {
            Self::Keys(keys) => pty.send(keys),
            Self::Signal(signal) => pty.signal(signal),
        }
        pty.wait_exit()
    }
}

/// Answers the first question with c while a folder is in the place of the file.
fn answer_without_saving(home: &Home, is_linear: bool) -> Pty {
    let linear: &[&str] = if is_linear { &["--linear"] } else { &[] };
    let mut pty = Pty::start(home.command(&[&HOMEWORK, linear].concat()), 80, 24);
    pty.wait_text("question 1 of 4");
    if !is_linear {
        // The header names the question a frame before its choices are open.
        pty.wait_text("Enter next question");
    }
    fs::create_dir(home.path(FILE)).expect("a folder");
    pty.send(if is_linear { "c\nn\n" } else { "c\r" });
    pty.wait_text("question 2 of 4");
    wait_printed(&pty, "not saved");
    pty
}

#[track_caller]
fn wait_printed(pty: &Pty, text: &str) {
    pty.wait(text, |terminal| terminal.printed().contains(text));
}

#[test]
fn quitting_saves_the_answers_or_prints_them() {
    for (is_linear, exit) in sample(
        [
            (false, Exit::Keys("q")),
            (false, Exit::Keys("\x03")),
            (false, Exit::Signal(Signal::TERM)),
            (true, Exit::Keys("quit\n")),
            (true, Exit::Keys("\x04")),
            (true, Exit::Signal(Signal::INT)),
        ],
        1,
    ) {
        let home = Home::new();
        let mut pty = answer_without_saving(&home, is_linear);
        assert_eq!(exit.take(&mut pty), 2, "{exit:?}");
        pty.wait_text("question 1: c (");

        let home = Home::new();
        let mut pty = answer_without_saving(&home, is_linear);
        fs::remove_dir(home.path(FILE)).expect("a folder");
        assert_ne!(exit.take(&mut pty), 2, "{exit:?}");
        assert!(home.read(FILE).contains("answer: c\n"), "{exit:?}");
    }
}

#[test]
fn an_unsaved_answer_outlasts_the_opening_of_another_preset() {
    let home = Home::new();
    let mut pty = answer_without_saving(&home, false);
    pty.send(":open-preset\rsplit-brain\r");
    pty.wait("another preset", |terminal| {
        !terminal.text().contains("question 2 of 4")
            && terminal.text().contains("seat12a, key 1 of 2")
    });
    fs::remove_dir(home.path(FILE)).expect("a folder");
    quit(&mut pty);
    assert!(home.read(FILE).contains("answer: c\n"));
}

/// Counts three hands for b, without revealing the answer.
fn count_hands(home: &Home, limits: &str) -> Pty {
    home.write("poll.yaml", QUESTION);
    let mut pty = start(home.limited_command(limits, &["poll.yaml"]));
    pty.send("n");
    pty.wait_text("Which?");
    pty.send("b3");
    answered(&mut pty);
    pty
}

#[test]
fn quitting_writes_the_votes_that_no_table_has() {
    let home = Home::new();
    home.write("laggard-votes.csv", "mine");
    let mut pty = count_hands(&home, "true");
    quit(&mut pty);
    pty.wait_text("saved laggard-votes-2.csv");
    assert_eq!(home.read("laggard-votes.csv"), "mine");
    assert!(home.read("laggard-votes-2.csv").contains(VOTES));

    let home = Home::new();
    let mut pty = count_hands(&home, "true");
    pty.send("\r");
    pty.wait_text("Afterwards");
    pty.send(":save-votes\r");
    pty.wait_text("aved laggard-votes.csv");
    quit(&mut pty);
    assert_eq!(home.files(""), ["laggard-votes.csv", "poll.yaml"]);
}

#[test]
fn votes_that_cannot_be_written_are_printed() {
    let home = Home::new();
    let mut pty = count_hands(&home, "ulimit -f 0");
    assert_eq!(Exit::Keys("q").take(&mut pty), 2);
    pty.wait_text(VOTES);
    pty.wait_text("the journal of this session is incomplete");
    assert_eq!(home.files(""), ["poll.yaml"]);
}
