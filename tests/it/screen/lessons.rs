//! Lessons in the real program: resuming a course, the speaker's notes, and reaching each goal by keys.

use std::{fs, path::Path, time::Duration};

use laggard::classroom::parts::Part;
use laggard_testkit::keys::GOAL_KEYS;
use portable_pty::CommandBuilder;

use crate::screen::{Pty, Terminal, folder, start, with};

/// Returns a command that runs the program with `folder` as its working directory and for its state.
fn in_folder(folder: &Path, arguments: &[&str]) -> CommandBuilder {
    let mut command = with(arguments);
    command.cwd(folder);
    command.env("XDG_STATE_HOME", folder.join("state"));
    command
}

fn quit(pty: &mut Pty) {
    pty.send("q");
    assert_eq!(pty.wait_exit(), 0);
    pty.assert_restored();
}

/// Waits until the screen shows `text` and does not show `other`.
fn wait_text_without(pty: &Pty, text: &str, other: &str) {
    pty.wait(text, |terminal| {
        terminal.text().contains(text) && !terminal.text().contains(other)
    });
}

#[test]
fn a_course_goes_on_next_week_at_the_same_question() {
    let folder = folder("course");
    let mut pty = start(in_folder(&folder, &["lesson", "timeouts", "9"]), 80, 24);
    pty.send("n");
    pty.wait_text("A partition cuts New York off");
    let mut notes = Pty::start(in_folder(&folder, &["notes"]), 80, 24);
    notes.wait_text("right  b: 200");
    pty.send("n");
    pty.wait_text("What do you expect?");
    wait_text_without(&notes, "Most say a", "Carol writes 200");
    assert!(
        !pty.look().text().contains("Most say a"),
        "the class sees no notes"
    );
    quit(&mut pty);
    notes.wait_text("left here");
    quit(&mut notes);

    let mut pty = Pty::start(in_folder(&folder, &["lesson"]), 80, 24);
    pty.wait_text("go on");
    pty.wait_text("Two writes at once");
    pty.send("\r");
    wait_text_without(&pty, "a-b answer", "go on  ");
    pty.send("b\r");
    pty.wait_text("Carol's 200.");
    pty.send("N");
    pty.wait_text("a-b answer");
    quit(&mut pty);
}

#[test]
fn a_later_lesson_can_have_measured_latencies() {
    let folder = folder("measured-lesson");
    fs::write(folder.join("ms.txt"), "20\n30\n40\n".repeat(50)).expect("a file");
    for (name, latency) in [
        ("first", "1ms"),
        ("second", "{measured: {file: ms.txt, unit: ms}}"),
    ] {
        let lesson = format!(
            "{{title: The {name} title, lesson: {{minutes: 1, predict: little, rule: None.}}, network: {{latency: {latency}}}, \
             script: [{{say: All agree., claim: converged}}]}}"
        );
        fs::write(folder.join(format!("{name}.yaml")), lesson).expect("a file");
    }
    let mut pty = start(
        in_folder(&folder, &["lesson", "first.yaml", "second.yaml"]),
        80,
        24,
    );
    for text in ["All agree.", "next lesson", "The second title"] {
        pty.send("n");
        pty.wait_text(text);
    }
}

#[test]
fn a_lesson_that_has_changed_since_says_so_and_begins_anew() {
    let folder = folder("changed-lesson");
    let made = std::process::Command::new(crate::screen::LAGGARD)
        .args(["new", "photo"])
        .current_dir(&folder)
        .output();
    assert!(made.expect("a program").status.success());
    let mut pty = start(in_folder(&folder, &["lesson", "photo.yaml"]), 80, 24);
    pty.send("n");
    pty.wait_text("Mia's photo shows a cat.");
    quit(&mut pty);
    let file = folder.join("photo.yaml");
    let text = fs::read_to_string(&file)
        .expect("the lesson")
        .replace("shows a cat", "shows a hat");
    fs::write(&file, text).expect("writable");

    let mut pty = Pty::start(in_folder(&folder, &["lesson"]), 80, 24);
    pty.wait_text("has changed since it was left");
    pty.send("\r");
    wait_text_without(&pty, "The photo that was not", "has changed since");
    pty.send("n");
    pty.wait_text("shows a hat.");
    quit(&mut pty);
    fs::remove_file(&file).expect("it is there");
    let mut pty = Pty::start(in_folder(&folder, &["lesson"]), 80, 24);
    pty.wait_text("cannot be read any more");
    pty.send("\r");
    pty.wait_text("there is no file");
    quit(&mut pty);
}

#[test]
fn a_file_may_list_a_course() {
    let folder = folder("listed");
    fs::write(
        folder.join("monday.txt"),
        "# for the second year\n3\ncap  # CAP\n",
    )
    .expect("a file");
    let mut pty = start(in_folder(&folder, &["lesson", "monday.txt"]), 80, 24);
    pty.wait_text("How many copies?");
    quit(&mut pty);
}

#[test]
fn a_part_begins_at_its_first_lesson_and_the_menu_lists_the_parts() {
    let folder = folder("part");
    let mut pty = start(in_folder(&folder, &["lesson", "part2"]), 80, 24);
    pty.send("n");
    pty.wait_text("That is the P of CAP.");
    quit(&mut pty);
    let pty = Pty::start(in_folder(&folder, &["lesson"]), 80, 24);
    pty.wait_text("Part 1: The basics");
}

/// Returns the number of the current sentence, as the header shows it: `3/8`.
fn sentence_number(screen: &str) -> Option<&str> {
    let mut words = screen.lines().next()?.split_whitespace();
    words.find(|word| word.contains('/'))
}

/// Presses `n`, or `answer` at a question, and waits for the next sentence, question or summary page.
fn go_on(pty: &mut Pty, answer: &str) {
    let before = pty.look().text();
    let is_question = before.contains("v vote again");
    pty.send(if is_question { answer } else { "n" });
    pty.wait("the next sentence", |terminal| {
        let text = terminal.text();
        text.contains(": the end")
            || sentence_number(&text).is_some_and(|now| Some(now) != sentence_number(&before))
    });
}

/// Returns the time that the header shows, in seconds.
fn clock(terminal: &Terminal) -> f64 {
    let text = terminal.text();
    let header = text.lines().next().unwrap_or_default();
    let mut words = header.split_whitespace().rev();
    let unit = words.next();
    let number: f64 = words
        .next()
        .and_then(|word| word.parse().ok())
        .unwrap_or(0.0);
    match unit {
        Some("µs") => number / 1e6,
        Some("ms") => number / 1e3,
        _ => number,
    }
}

/// Returns the number of actions that the caption of a goal says are left.
fn actions_left(screen: &str) -> Option<u32> {
    let words: Vec<&str> = screen.split_whitespace().collect();
    let phrase = words
        .windows(3)
        .find(|words| words[1].starts_with("action") && words[2].starts_with("left"))?;
    phrase[0].trim_start_matches('(').parse().ok()
}

/// Waits until `holds`, or until the screen stops changing. The clock on the screen stands
/// still while no message is in flight.
fn wait_unless_idle(pty: &Pty, holds: impl Fn(&Terminal) -> bool) {
    const IDLE_AFTER_POLLS: u32 = 250;
    let mut shown = pty.look().text();
    let mut unchanged = 0;
    while !holds(&pty.look()) && unchanged < IDLE_AFTER_POLLS {
        std::thread::sleep(Duration::from_millis(20));
        let text = pty.look().text();
        unchanged = if text == shown { unchanged + 1 } else { 0 };
        shown = text;
    }
}

/// Presses the keys that reach a goal, and waits for each command before the next key.
fn reach(pty: &mut Pty, keys: &str) {
    let reached = |terminal: &Terminal| terminal.text().contains("Reached with");
    let mut keys = keys.chars();
    while let Some(key) = keys.next() {
        let before = pty.look().text();
        let now = clock(&pty.look());
        match key {
            '|' => wait_unless_idle(pty, |terminal| {
                clock(terminal) >= now + 1.0 || reached(terminal)
            }),
            ':' => {
                let name: String = keys.by_ref().take_while(|key| *key != '⏎').collect();
                pty.send(format!(":{name}\r"));
            }
            _ => pty.send(key.to_string()),
        }
        // Every command uses up one of the goal's actions, so the counter shows that it was executed.
        // The key `a` only shows the next key of the store.
        if (key.is_alphabetic() && key != 'a') || key == ':' {
            pty.wait("one action fewer", |terminal| {
                actions_left(&terminal.text()) != actions_left(&before)
            });
        }
    }
    pty.wait("the goal", reached);
}

/// Plays lesson `number` to its summary page, reaches its goal with `keys`, and opens what follows it.
fn walk_lesson(folder: &Path, number: usize, keys: &str) {
    let home = folder.join(number.to_string());
    fs::create_dir_all(&home).expect("a folder");
    let mut pty = start(in_folder(&home, &["lesson", &number.to_string()]), 80, 24);

    // The answer varies between lessons, so that some are right and some are wrong.
    let answer = if number.is_multiple_of(2) {
        "a+\r"
    } else {
        "b+\r"
    };
    let mut presses = 0;
    while !pty.look().text().contains(": the end") {
        go_on(&mut pty, answer);
        presses += 1;
        assert!(
            presses <= 12,
            "lesson {number} takes more presses:\n{}",
            pty.look().text()
        );
    }

    pty.send("\r");
    pty.wait_text("n a hint");
    reach(&mut pty, keys);

    pty.send("n");
    let (name, _) = GOAL_KEYS[number - 1];
    let ends_here = |part: &Part| part.lessons.last().is_some_and(|last| last == name);
    let mut next = "n begin";
    if let Some(part) = Part::all().into_iter().find(ends_here) {
        pty.wait_text("The rules of part");
        pty.send("n");
        if part.is_final() {
            next = "the end of the course";
        }
    }
    pty.wait_text(next);
    quit(&mut pty);
}

#[test]
#[ignore = "slow"]
fn each_lesson_is_walked_and_its_goal_reached_by_keys() {
    let folder = &folder("walked");
    std::thread::scope(|scope| {
        for (number, (_, keys)) in (1..).zip(GOAL_KEYS) {
            scope.spawn(move || walk_lesson(folder, number, keys));
        }
    });
}
