//! Lessons in the real program: resuming a course, lists of lessons, and the speaker's notes.

use std::fs;

use super::{Home, Pty, quit};

/// Waits until the screen shows `text` and does not show `other`.
fn wait_text_without(pty: &Pty, text: &str, other: &str) {
    pty.wait(text, |terminal| {
        terminal.text().contains(text) && !terminal.text().contains(other)
    });
}

#[test]
#[ignore = "needs time"]
fn a_course_goes_on_next_week_at_the_same_question() {
    let home = Home::new();
    let mut pty = home.start(&["lesson", "timeouts", "7"]);
    pty.send("n");
    pty.wait_text("A partition cuts New York off");
    let mut notes = home.start(&["notes"]);
    notes.wait_text("right  b: 200");
    pty.send("n");
    pty.wait_text("Enter check");
    wait_text_without(&notes, "Most choose a", "Carol writes 200");
    assert!(
        !pty.look().text().contains("Most choose a"),
        "the class sees no notes"
    );
    quit(&mut pty);
    notes.wait_text("you stopped here");
    quit(&mut notes);

    let mut pty = home.start(&["lesson"]);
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
    let home = Home::new();
    home.write("ms.txt", "20\n30\n40\n".repeat(50));
    for (name, latency) in [
        ("first", "1ms"),
        ("second", "{measured: {file: ms.txt, unit: ms}}"),
    ] {
        let lesson = format!(
            "{{title: The {name} title, lesson: {{minutes: 1, predict: little, rule: None.}}, network: {{latency: {latency}}}, \
             script: [{{say: All agree., claim: converged}}]}}"
        );
        home.write(&format!("{name}.yaml"), lesson);
    }
    let mut pty = home.start(&["lesson", "first.yaml", "second.yaml"]);
    for text in ["All agree.", "next lesson", "The second title"] {
        pty.send("n");
        pty.wait_text(text);
    }
}

#[test]
fn the_menu_marks_the_lessons_that_were_played_to_their_end() {
    let home = Home::new();
    for name in ["first", "second"] {
        let lesson = format!(
            "{{title: The {name} title, lesson: {{minutes: 1, predict: little, rule: None.}}, \
             script: [{{say: It begins.}}, {{say: It ends., claim: converged}}]}}"
        );
        home.write(&format!("{name}.yaml"), lesson);
    }
    let mut pty = home.start(&["lesson", "first.yaml", "second.yaml"]);
    for text in [
        "It begins.",
        "It ends.",
        "next lesson",
        "The second title",
        "It begins.",
    ] {
        pty.send("n");
        pty.wait_text(text);
    }
    quit(&mut pty);

    let pty = home.start(&["lesson"]);
    wait_text_without(
        &pty,
        "The first title (finished)",
        "second title (finished)",
    );
}

#[test]
fn a_lesson_that_has_changed_since_says_so_and_begins_anew() {
    let home = Home::new();
    let made = Pty::start(home.command(&["new", "photo"]), 80, 24);
    assert_eq!(made.wait_exit(), 0);
    let mut pty = home.start(&["lesson", "photo.yaml"]);
    pty.send("n");
    pty.wait_text("Mia's photo shows a cat.");
    quit(&mut pty);
    let text = home.read("photo.yaml");
    home.write("photo.yaml", text.replace("shows a cat", "shows a hat"));

    let mut pty = home.start(&["lesson"]);
    pty.wait_text("has changed since you left it");
    pty.send("\r");
    wait_text_without(&pty, "The photo that was not", "has changed since");
    pty.send("n");
    pty.wait_text("shows a hat.");
    quit(&mut pty);
    fs::remove_file(home.path("photo.yaml")).expect("it is there");
    let mut pty = home.start(&["lesson"]);
    pty.wait_text("can no longer be read");
    pty.send("\r");
    pty.wait_text("there is no file");
    quit(&mut pty);
}

#[test]
fn a_file_may_list_a_course() {
    let home = Home::new();
    home.write("monday.txt", "# for the second year\n4\ncap  # CAP\n");
    let mut pty = home.start(&["lesson", "monday.txt"]);
    pty.wait_text("How many copies?");
    quit(&mut pty);
}

#[test]
fn a_part_begins_at_its_first_lesson_and_the_menu_lists_the_parts() {
    let home = Home::new();
    let mut pty = home.start(&["lesson", "part2"]);
    pty.send("n");
    pty.wait_text("The primary, db1, accepts");
    quit(&mut pty);
    let pty = home.start(&["lesson"]);
    pty.wait_text("Part 1: The basics");
}

#[test]
fn a_homework_is_saved_with_each_answer_and_goes_on_the_next_day() {
    let home = Home::new();
    let command = ["lesson", "conflicts", "--student", "Ann Lee", "--seed", "7"];
    let mut pty = home.start(&command);
    pty.wait_text("Whose write wins?");
    pty.send("c\r");
    pty.wait_text("question 2 of 4");
    quit(&mut pty);
    let saved = home.read("ann-lee.conflicts.yaml");
    assert!(saved.contains("answer: c\n"), "{saved}");

    let mut pty = home.start(&command);
    pty.wait_text("question 2 of 4");
    quit(&mut pty);

    let other_seed = home.command(&[&command[..5], &["8"]].concat());
    let other_seed = Pty::start(other_seed, 80, 24);
    assert_eq!(other_seed.wait_exit(), 2);
    assert_eq!(home.read("ann-lee.conflicts.yaml"), saved);
}

#[test]
fn a_second_window_erases_no_answer_of_a_homework() {
    let home = Home::new();
    let command = ["lesson", "conflicts", "--student", "ann", "--seed", "7"];
    let mut forgotten = home.start(&command);
    forgotten.wait_text("Whose write wins?");
    let mut pty = home.start(&command);
    pty.wait_text("Whose write wins?");
    pty.send("c\rc\rc\rc\r");
    pty.wait_text("answered 4 of 4");
    quit(&mut pty);

    forgotten.send("b");
    forgotten.wait_text("► b");
    quit(&mut forgotten);
    let saved = home.read("ann.conflicts.yaml");
    let answers = saved
        .lines()
        .filter_map(|line| line.strip_prefix("    answer: "));
    assert_eq!(answers.collect::<String>(), "bccc");
}
