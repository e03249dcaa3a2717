//! The lessons of the course, played by keys alone.

use laggard_run::script::LessonPrompt;
use laggard_sim::{
    ClientId, NodeId,
    action::Condition,
    scenario::{PredictionChoice, Scenario, ScriptStep, StepAction},
};
use laggard_testkit::{built_in, sample, scenario};
use laggard_view::{
    ClaimResult, GoalProgress, PlayheadCount, Snapshot, StatusMessage, sentences::Refusal,
};

use super::{driver::Driver, key_scenes::GOAL_KEYS, lesson_claims::unclaimed};
use crate::{
    course::{
        lessons,
        parts::{CLOSING, Part},
    },
    presets::lesson_names,
    tui::{
        keys::KeymapLayer,
        state::{SummaryPage, View},
    },
};

/// The maximum number of key presses in a lesson. A lesson with more would not fit into a class.
const MAX_PRESSES: usize = 12;
/// The longest time from a key press to the next sentence.
const LONGEST_WAIT_MS: u64 = 5_000;

fn lesson(name: &str) -> Scenario {
    built_in(name)
}

/// Presses `n`, or `answer` and Enter at a question, and waits for the script's next sentence.
/// Returns that sentence.
pub(super) fn go_on(driver: &mut Driver, answer: &str) -> Option<String> {
    if driver.ui.layer() == KeymapLayer::Question {
        driver.keys(answer);
        driver.keys("⏎");
    } else {
        driver.keys("n");
    }
    for _ in 0..LONGEST_WAIT_MS / 500 {
        if driver.snapshot().script.waits_for.is_none() {
            break;
        }
        driver.wait(500);
    }
    let snapshot = driver.snapshot();
    assert_eq!(
        snapshot.script.waits_for, None,
        "{}: the class waits too long",
        snapshot.scenario.title
    );
    if let Some(ClaimResult { what, holds }) = &snapshot.script.claim_result {
        assert!(
            holds,
            "{}: {what} is not so at {:?}",
            snapshot.scenario.title, snapshot.script.said
        );
    }
    snapshot
        .script
        .said
        .as_ref()
        .map(LessonPrompt::text)
        .map(str::to_owned)
}

/// Plays each lesson once, and checks every frame of it.
#[test]
#[ignore = "needs time"]
fn every_lesson_reads_well_and_hides_its_answers() {
    let mut questions = Vec::new();
    let mut faults = Vec::new();
    for name in lesson_names() {
        questions.extend(play_to_the_rule(
            &mut Driver::new(lesson(&name)),
            &name,
            "a",
            |driver| faults.extend(unclaimed(driver, &name)),
        ));
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));

    let total = questions.len();
    let about_a_stale_read = questions
        .iter()
        .filter(|asked| asked.is_about_a_stale_read)
        .count();
    assert!(
        3 * about_a_stale_read <= total,
        "{about_a_stale_read} of {total}"
    );
    let errors = questions
        .iter()
        .filter(|asked| asked.error_choice.is_some());
    let right_errors = errors
        .clone()
        .filter(|asked| asked.error_choice == Some(asked.right_choice));
    assert!(
        3 * right_errors.count() >= errors.count(),
        "an error is too rarely the right choice"
    );
    for letter in 0..3 {
        let right = questions
            .iter()
            .filter(|asked| asked.right_choice == letter)
            .count();
        assert!(
            2 * right <= total,
            "choice {letter} is right in {right} of {total}"
        );
    }
}

#[test]
fn a_lesson_reads_as_well_if_the_class_gives_other_answers() {
    for name in sample(lesson_names(), 7) {
        play_to_the_rule(&mut Driver::new(lesson(&name)), &name, "b", |_| {});
    }
}

#[test]
fn any_lesson_shows_its_story_until_something_happens_and_keeps_its_picture() {
    let with_story = |sentences: usize| {
        let about = "  Ida books a seat.\n".repeat(sentences);
        Driver::new(scenario(&format!(
            "title: T\nabout: |\n{about}lesson: {{minutes: 1, predict: P, rule: R}}\n\
             data: {{seat: free}}\nscript: [say: Hello.]"
        )))
    };
    let mut plain = with_story(0);
    plain.assert_shows(&["hold free", "Press n to begin"]);
    for sentences in [1, 8, 40] {
        let mut driver = with_story(sentences);
        for (keys, has_story) in [
            ("", true),
            ("2", true),
            ("n", false),
            ("N", true),
            ("w", false),
        ] {
            driver.keys(keys);
            let text = driver.text(80, 24);
            assert_eq!(text.contains("Ida books"), has_story, "{keys}\n{text}");
            assert_eq!(driver.ui.frame.cards, plain.ui.frame.cards, "{text}");
        }
    }
}

struct AskedQuestion {
    /// The index of the right choice.
    right_choice: usize,
    /// The index of the choice "an error".
    error_choice: Option<usize>,
    is_about_a_stale_read: bool,
}

/// Plays a lesson up to the page with its rule, gives `answer` to each question, and checks each
/// frame. Returns the questions.
fn play_to_the_rule(
    driver: &mut Driver,
    name: &str,
    answer: &str,
    mut at_prompt: impl FnMut(&mut Driver),
) -> Vec<AskedQuestion> {
    let write_id = regex_lite::Regex::new(r"\bw[0-9]+\b").expect("a pattern");
    let mut questions = Vec::new();
    let mut presses = 0;
    while driver.ui.summary_page == SummaryPage::Hidden {
        let before = driver.snapshot();
        let text = driver.text(80, 24);
        let drawn = [
            "version ",
            " v1",
            " v2",
            " v3",
            " v4",
            " v5",
            " update",
            "replica lag",
        ];
        assert!(
            driver.ui.frame.diagram.is_some() || drawn.iter().any(|card| text.contains(card)),
            "the picture stays\n{text}"
        );
        assert!(!write_id.is_match(&text), "{name}\n{text}");
        // The panel of a question must not hide the sentence that explains its answer.
        if presses > 0 {
            let said = in_one_line(before.script.said.as_ref().expect("a sentence").text());
            assert!(in_one_line(&text).contains(&said), "{name}: {said}\n{text}");
            at_prompt(driver);
        } else {
            let story = in_one_line(&before.scenario.about);
            assert!(!story.is_empty(), "{name} has no story");
            let opening = format!("{story} Press n to begin");
            assert!(in_one_line(&text).contains(&opening), "{name}\n{text}");
        }

        go_on(driver, answer);
        presses += 1;
        assert!(
            presses <= MAX_PRESSES,
            "{name} takes more than {MAX_PRESSES} presses"
        );
        if before.script.has_question() {
            questions.push(check_answer_was_hidden(driver, &before, &text));
        }
    }

    let snapshot = driver.snapshot();
    let rule = &snapshot.scenario.lesson.as_ref().expect("a lesson").rule;
    let first_words = rule.split(' ').take(6).collect::<Vec<_>>().join(" ");
    driver.assert_shows(&[&first_words]);
    questions
}

/// Checks the frame `text` of the question that `stage` has just answered. It must cover the
/// replica or the cache that holds the answer, and hide the verdicts.
fn check_answer_was_hidden(driver: &Driver, asked: &Snapshot, text: &str) -> AskedQuestion {
    let verdicts = ["STALE", "fresh", "LOST"];
    assert!(
        verdicts.iter().all(|verdict| !text.contains(verdict)),
        "{text}"
    );

    let result = driver.ui.question.results.last().expect("an answer");
    assert_eq!(result.step, asked.script.next, "{text}");
    let is_covered = asked.hidden_replica().is_some()
        || asked.hides_cache()
        || *result.answer == *PredictionChoice::ERROR;
    let is_read = |action: &StepAction| {
        matches!(
            action,
            StepAction::Request {
                returns: Some(_),
                ..
            }
        )
    };
    match &asked.scenario.script[asked.script.next].action {
        action if is_read(action) => assert!(is_covered, "{text}"),
        // The class reasons from the clocks, as it does from a history.
        StepAction::Judge { .. } if asked.drawing().has_clocks() => {
            assert!(!text.contains("concurrent"), "{text}");
        }
        StepAction::Judge { choices, .. } => {
            assert!(matches!(choices[0].1, Condition::History { .. }), "{text}");
        }
        _ => {}
    }

    let Some(LessonPrompt::Question { choices, .. }) = &asked.script.said else {
        unreachable!("a question was open")
    };
    let right_choice = choices
        .iter()
        .position(|choice| choice.text == result.answer);
    let after = driver.snapshot();
    let played = &asked.scenario.script[asked.script.next..after.script.next];
    let has_read = played.iter().any(|step| is_read(&step.action));
    AskedQuestion {
        right_choice: right_choice.expect("a choice"),
        error_choice: choices
            .iter()
            .position(|choice| *choice.text == *PredictionChoice::ERROR),
        is_about_a_stale_read: has_read
            && after.findings.tally.stale_reads > asked.findings.tally.stale_reads,
    }
}

#[test]
fn the_lesson_on_replicas_defines_eventual_consistency_in_a_step_and_in_its_rule() {
    let first = lesson("lesson-replicas");
    let has_term = |text: &str| text.to_lowercase().contains("eventual consistency");
    let mut steps = first.script.iter().filter_map(ScriptStep::prompt);
    assert!(steps.any(has_term));
    assert!(has_term(&first.lesson.as_ref().expect("a lesson").rule));
}

#[test]
fn one_goes_back_through_a_lesson_and_forth_again() {
    let mut driver = Driver::new(lesson("lesson-replicas"));
    let first: Vec<Option<String>> = (0..4).map(|_| go_on(&mut driver, "a")).collect();
    for back in (0..3).rev() {
        driver.keys("N");
        let snapshot = driver.snapshot();
        assert_eq!(
            snapshot.script.said.as_ref().map(LessonPrompt::text),
            first[back].as_deref()
        );
    }
}

/// A sentence must be short enough to be read from the back row while it is spoken.
#[test]
fn a_sentence_of_a_lesson_has_two_lines_and_a_claim_of_its_own() {
    for name in lesson_names() {
        let scenario = lesson(&name);
        for step in &scenario.script {
            if let StepAction::Say(text) = &step.action {
                assert!(step.claim.is_some(), "{name}: nothing judges {text:?}");
                assert!(
                    text.len() <= 140,
                    "{name}: too long by {}: {text:?}",
                    text.len() - 140
                );
            }
        }
    }
}

/// Plays a lesson to its end, leaves its problems, and starts the attempt at its goal.
fn attempt(scenario: Scenario) -> Driver {
    let mut driver = Driver::new(scenario);
    while driver.ui.summary_page == SummaryPage::Hidden {
        go_on(&mut driver, "a");
    }
    driver.keys("⏎");
    if driver.ui.exercise.is_active() {
        driver.wait_for_script();
        driver.keys("N⏎");
    }
    driver
}

/// Returns a built-in lesson with a goal in place of its problems.
fn with_goal(name: &str, goal: &str) -> Scenario {
    let text = lesson(&format!("lesson-{name}")).text;
    let text = text.replace(
        &format!("problems: [{name}]"),
        &format!("goal: {{say: Try it., solution: [], {goal}}}"),
    );
    scenario(&text)
}

#[test]
fn keys_reach_each_goal() {
    let with_goals = lesson_names().filter(|name| lesson(name).goal.is_some());
    assert!(with_goals.eq(GOAL_KEYS.iter().map(|(name, _)| *name)));
    for (name, keys) in sample(GOAL_KEYS, 1) {
        check_goal_is_reached(&mut attempt(lesson(name)), name, keys);
    }
}

fn progress(driver: &Driver) -> GoalProgress {
    driver
        .snapshot()
        .session
        .goal_attempt
        .as_ref()
        .expect("an attempt")
        .progress()
}

/// Checks that `keys` reach the goal of a new attempt with as many actions as the goal says.
fn check_goal_is_reached(driver: &mut Driver, name: &str, keys: &str) {
    let snapshot = driver.snapshot();
    let goal = snapshot.scenario.goal.as_ref().expect("a goal");
    assert_eq!(
        progress(driver),
        GoalProgress::ActionsLeft(goal.actions),
        "{name}"
    );
    let home = snapshot.scenario.clients[goal.client.index()].node;
    let selection = &driver.ui.selection;
    assert_eq!(
        (selection.client, selection.replica),
        (goal.client, home),
        "{name}"
    );

    driver.keys("n");
    driver.assert_shows(&["A hint: "]);
    driver.keys(keys);
    let text = driver.text(80, 24);
    assert_eq!(
        progress(driver),
        GoalProgress::Reached(goal.actions),
        "{name}\n{text}"
    );
}

#[test]
fn each_goal_is_also_reached_if_every_key_comes_late() {
    let mut missed = Vec::new();
    for (name, keys) in sample(GOAL_KEYS, 5) {
        let mut driver = attempt(lesson(name));
        for key in keys.chars() {
            driver.keys(&key.to_string());
            driver.wait(7_300);
        }
        if !matches!(progress(&driver), GoalProgress::Reached(_)) {
            missed.push(format!("{name}\n{}", driver.text(80, 24)));
        }
    }
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}

#[test]
fn a_goal_counts_the_client_that_it_names_and_ends_with_its_actions() {
    let goal =
        "actions: 2, reached: {all: [{write: last, by: ann, outcome: ok}, {stale_reads: 1}]}";
    let mut driver = attempt(with_goal("replicas", goal));
    driver.keys("ii3w2r");
    assert_eq!(
        (
            driver.snapshot().findings.tally.stale_reads,
            progress(&driver)
        ),
        (1, GoalProgress::Missed),
        "Cleo wrote"
    );
    driver.keys("1w");
    assert_eq!(
        driver.snapshot().session.notification.message,
        Some(StatusMessage::NoActionLeft)
    );
    assert_eq!(
        driver.snapshot().playhead.commands,
        PlayheadCount {
            so_far: 2,
            total: 2
        }
    );
    driver.keys("uu");
    assert_eq!(progress(&driver), GoalProgress::ActionsLeft(2));
    driver.keys("i1w2r");
    assert_eq!(progress(&driver), GoalProgress::Reached(2));
    driver.keys("w");
    assert_eq!(
        driver.snapshot().playhead.commands.so_far,
        3,
        "after the goal the run is free"
    );

    let goal = "by: zoe, actions: 3, reached: {write: last, by: zoe, outcome: error}";
    let mut driver = attempt(with_goal("levels", goal));
    assert_eq!(
        (driver.ui.selection.client, driver.ui.selection.replica),
        (ClientId(1), NodeId(2))
    );
    driver.keys(":write level⏎►⎋pw");
    assert_eq!(progress(&driver), GoalProgress::NeedsTime);
}

/// Each of these labels once stayed on the screen, where it contradicted the lesson's last
/// sentence.
#[test]
fn the_picture_beside_the_last_sentence_shows_nothing_that_is_over() {
    for (name, over) in [
        ("lesson-replicas", "STALE"),
        ("lesson-sessions", "STALE"),
        ("lesson-monotonic", "STALE"),
        ("lesson-redis", "tried again"),
        ("lesson-cassandra", "hint for"),
        ("lesson-dynamo", "STALE"),
    ] {
        let mut driver = Driver::new(lesson(name));
        while driver.snapshot().script.upcoming.is_some() {
            go_on(&mut driver, "a");
        }
        // The diagram is there to show what is over.
        driver.ui.view = View::Replicas;
        assert!(
            !driver.text(80, 24).contains(over),
            "{}",
            driver.text(80, 24)
        );
    }
}

/// Plays the last of `lessons` as a lesson of `course`, and checks that the page after it has the
/// rule of each of `lessons`.
fn rules_page(lessons: &[String], course: &[String]) -> Driver {
    let last = lessons.last().expect("a lesson");
    let mut driver = Driver::new(lesson(last));
    driver.ui.preset = Some(last.clone());
    driver.ui.options.course = course.into();
    while !matches!(driver.ui.summary_page, SummaryPage::Course(_)) {
        go_on(&mut driver, "a");
    }
    let small = in_one_line(&driver.text(80, 24));
    let large = in_one_line(&driver.text(120, 36));
    for name in lessons {
        let rule = lesson(name).lesson.expect("a lesson").rule.clone();
        assert!(
            small.contains(rule.split(". ").next().expect("a sentence")),
            "{name}\n{small}"
        );
        assert!(large.contains(&rule), "{name}\n{large}");
    }
    driver
}

pub(super) fn in_one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn each_part_ends_with_its_rules_and_the_course_with_its_closing_words() {
    let course: Vec<String> = lesson_names().collect();
    for part in Part::all() {
        let mut driver = rules_page(&part.lessons, &course);
        let text = driver.text(80, 24);
        assert!(text.contains(&format!("The rules of part {}", part.number)));
        assert_eq!(text.contains("n the next part"), !part.is_final(), "{text}");
        if !part.is_final() {
            continue;
        }
        driver.keys("n");
        let text = in_one_line(&driver.text(80, 24));
        for (_, paragraph) in CLOSING {
            assert!(text.contains(paragraph), "{text}");
        }
        driver.keys("n");
        assert_eq!(driver.refusal(), Some(&Refusal::LastLesson));
        driver.keys("⎋");
        assert_eq!(driver.ui.summary_page, SummaryPage::Hidden);
    }
}

#[test]
fn a_selection_of_lessons_ends_with_the_rule_of_every_lesson() {
    let course = ["lesson-cap", "lesson-conflicts"].map(str::to_owned);
    let mut driver = rules_page(&course, &course);
    assert!(driver.text(80, 24).contains("The rules of the course"));
    driver.keys("n");
    assert_eq!(driver.refusal(), Some(&Refusal::LastLesson));
}

#[test]
fn votes_stand_beside_the_answer_until_the_next_press() {
    let mut driver = Driver::new(lesson("lesson-replicas"));
    while driver.ui.layer() != KeymapLayer::Question {
        go_on(&mut driver, "a");
    }
    let text = driver.text(80, 24);
    assert!(
        !text.contains("STALE") && !text.contains("fresh"),
        "the picture gives nothing away\n{text}"
    );
    driver.keys("a+++b+v");
    assert_eq!(driver.votes(), [0; 5], "a second vote");
    driver.keys("b++a+⏎|");
    let text = driver.text(80, 24);
    for shown in [
        "blue (correct)",
        "1 of 4 were right, then 2 of 3",
        "(first 3)",
    ] {
        assert!(text.contains(shown), "{shown}\n{text}");
    }
    driver.keys("n|");
    assert!(!driver.text(80, 24).contains("were right"));
    driver.keys("NN");
    assert_eq!(
        driver.ui.layer(),
        KeymapLayer::Question,
        "whoever goes back is asked again\n{}",
        driver.text(80, 24)
    );
    while driver.ui.summary_page == SummaryPage::Hidden {
        go_on(&mut driver, "b");
    }
    let text = driver.text(80, 24);
    assert!(text.contains("Press Enter for 2 problems"), "{text}");
    driver.keys("?⎋");
    assert_eq!(
        driver.text(80, 24),
        text,
        "help leaves the page where it was"
    );
}

#[test]
fn the_first_lessons_show_only_terms_that_they_have_taught() {
    for name in sample(lesson_names().take(lessons::BEGINNERS_LESSONS), 1) {
        let untaught = lessons::untaught_terms(&lesson(&name), usize::MAX);
        let mut driver = Driver::built_in(&name);
        let check = |driver: &mut Driver| {
            let text = driver.text(80, 24);
            // The last row names keys in everyday words, such as "cut off".
            let (above_keys, _) = text.trim_end().rsplit_once('\n').expect("several rows");
            let found: Vec<_> = untaught
                .iter()
                .filter(|term| term.is_in(above_keys))
                .map(|term| term.name)
                .collect();
            assert!(found.is_empty(), "{found:?}\n{text}");
        };
        check(&mut driver);
        play_to_the_rule(&mut driver, &name, "a", |driver| {
            check(driver);
            if !driver.snapshot().script.has_question() {
                driver.keys("e");
                // A fix goes by its real name, which leads to a later lesson.
                if !driver.ui.offers_fixes(&driver.snapshot()) {
                    check(driver);
                }
                driver.keys("⎋");
            }
        });
    }
}

#[test]
fn a_student_alone_is_asked_for_her_answer_and_sees_no_keys_for_a_vote() {
    let mut driver = Driver::built_in("lesson-why");
    while !driver.snapshot().script.has_question() {
        go_on(&mut driver, "");
    }
    driver.keys("n");
    assert!(driver.ui.question.is_open());
    driver.assert_shows(&["Press its letter", "Enter check", "+ count hands"]);
    assert!(!driver.text(80, 24).contains("vote"));
    driver.keys("a+");
    driver.assert_shows(&["Enter reveal", "v vote again"]);
}
