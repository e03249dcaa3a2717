//! Practice problems and homework, played by keys alone.

use laggard_practice::{Homework, LessonProblems, Question, Syllabus, letter};
use laggard_sim::{Seed, scenario::ScriptStep};
use laggard_testkit::{built_in, runs, sample, seeds};

use super::{course::in_one_line, driver::Driver};
use crate::{
    course::parts::Part,
    presets::{lesson_names, problems_of},
    tui::{
        keys::KeymapLayer,
        state::{Assignment, ColourAssignment, Exercise, SummaryPage},
    },
};

/// Checks that the screen shows the whole question and no verdict. No time may pass before that, or
/// a quick student's letter would act on the cluster.
fn asked(driver: &mut Driver) -> Question {
    let question = driver.ui.exercise.question().expect("a question").clone();
    assert_shows(driver, &question.text);
    assert_eq!(driver.ui.layer(), KeymapLayer::Question);
    let text = driver.text(80, 24);
    for (index, choice) in question.choices.iter().enumerate() {
        assert!(
            text.contains(&format!("{}   {}", letter(index), choice.text)),
            "{text}"
        );
    }
    for verdict in ["STALE", "LOST", "(correct)"] {
        assert!(!text.contains(verdict), "{text}");
    }
    question
}

#[track_caller]
fn assert_shows(driver: &mut Driver, sentence: &str) {
    let text = driver.text(80, 24);
    let is_shown = in_one_line(&text).contains(&in_one_line(sentence));
    assert!(is_shown, "{sentence}\n{text}");
}

fn practice(lesson: &str) -> Driver {
    let mut driver = Driver::launched(lesson);
    driver.run("practice");
    driver
}

#[test]
fn every_lesson_has_problems_and_those_of_part_3_have_three() {
    for (part, fewest) in Part::all().iter().zip([1, 1, 3]) {
        for lesson in &part.lessons {
            let problems = problems_of(&built_in(lesson)).expect("valid");
            assert!(problems.len() >= fewest, "{lesson}");
        }
    }
}

#[test]
fn each_answer_leads_to_its_own_run_and_the_card_counts_the_right_ones() {
    for lesson in sample(lesson_names(), 7) {
        let mut driver = Driver::launched(&lesson);
        for round in 0..runs(2, 5) as usize {
            driver.run("practice");
            let mut results = Vec::new();
            while driver.ui.summary_page == SummaryPage::Hidden {
                let question = asked(&mut driver);
                let chosen = (question.answer + round) % question.choices.len();
                results.push(chosen == question.answer);
                driver.keys(&format!("{}⏎", letter(chosen)));
                let right = &question.choices[question.answer].text;
                assert_shows(&mut driver, &format!("{right} (correct)"));
                if chosen != question.answer {
                    assert_shows(&mut driver, &format!("× {} ", letter(chosen)));
                }

                let run = &question.choices[chosen].evidence;
                assert_eq!(driver.snapshot().scenario.text, run.text);
                for sentence in run.script.iter().filter_map(ScriptStep::prompt) {
                    driver.wait_for_script();
                    assert_shows(&mut driver, sentence);
                    driver.keys("n");
                }
            }
            driver.wait_for_script();
            let right = results.iter().filter(|is_right| **is_right).count();
            assert_shows(
                &mut driver,
                &format!("You solved {right} of {}.", results.len()),
            );
        }
    }
}

/// The first problem on clocks may have more values than the palette has colours.
#[test]
fn a_value_has_the_same_colour_in_a_question_and_in_its_answer() {
    let colours = |driver: &mut Driver| {
        driver.buffer(80, 24);
        driver.ui.colours.colours.css_colours(driver.ui.theme.kind)
    };
    for seed in seeds(runs(4, 40)) {
        let mut driver = Driver::launched("lesson-clocks");
        let lesson = driver.snapshot();
        driver.ui.options.practice_seed = seed;
        driver.run("practice");
        // A frame may be drawn before the run of the question has been loaded.
        driver.ui.colours = ColourAssignment::default();
        driver.ui.colours.update(&lesson, &lesson.shown_keys());
        let in_question = colours(&mut driver);
        driver.keys("a⏎");
        driver.wait_for_script();
        for (value, colour) in colours(&mut driver) {
            let mut earlier = in_question.iter().filter(|(other, _)| *other == value);
            assert!(
                earlier.all(|(_, old)| *old == colour),
                "{value}, seed {seed}"
            );
        }
    }
}

#[test]
fn the_round_and_the_seed_choose_the_case_and_an_experiment_does_not() {
    let mut driver = practice("lesson-lag");
    let first = asked(&mut driver).text;
    driver.keys("⎋wp||n");
    assert_eq!(asked(&mut driver).text, first);
    assert_eq!(driver.snapshot().playhead.commands.total, 0);
    driver.keys("N⏎");
    assert_ne!(asked(&mut driver).text, first);

    let mut driver = Driver::launched("lesson-lag");
    driver.ui.options.practice_seed = 2;
    driver.run("practice");
    assert_ne!(asked(&mut driver).text, first);
}

#[test]
fn a_problem_needs_an_answer_and_only_the_first_one_counts() {
    let mut driver = practice("lesson-why");
    driver.keys("⏎");
    assert_shows(&mut driver, "press the letter");
    let answer = asked(&mut driver).answer;
    driver.keys(&format!("{}⏎N", letter((answer + 1) % 4)));
    asked(&mut driver);
    driver.keys(&format!("{}⏎⏎⏎", letter(answer)));
    assert_shows(&mut driver, "You solved 0 of 1.");
}

#[test]
fn a_class_sees_the_run_against_its_most_common_mistake() {
    let mut driver = practice("lesson-why");
    let question = asked(&mut driver);
    let [right, common, rare] = [0, 1, 2].map(|offset| letter((question.answer + offset) % 4));
    driver.keys(&format!("{right}9{common}5{rare}1⏎"));
    assert_shows(&mut driver, "9 of 15 were right");
    let run = &question.choices[(question.answer + 1) % 4].evidence;
    assert_eq!(driver.snapshot().scenario.text, run.text);
    assert!(driver.ui.vote_log.to_csv().contains(",yes,0,9"));
}

#[test]
fn homework_reveals_nothing_and_lets_the_student_change_an_answer() {
    let lesson = built_in("lesson-conflicts");
    let problems = problems_of(&lesson).expect("valid");
    let syllabus = Syllabus {
        part: "conflicts".into(),
        lessons: vec![LessonProblems {
            name: "conflicts".into(),
            problems,
        }],
    };
    let student = "Ann".parse().expect("a name");
    let mut driver = Driver::launched("favorite-color");
    let homework = Homework::new(&syllabus, student, Seed(1)).expect("valid");
    let effects = driver.ui.start_homework(Assignment {
        lesson: lesson.lesson,
        ..Assignment::new(homework, "ann.yaml")
    });
    driver.obey(effects);
    for keys in ["a⏎", "bN", "c⏎", "⏎", "⏎", "a⏎"] {
        asked(&mut driver);
        driver.keys(keys);
    }
    assert_shows(&mut driver, "You have answered 3 of 4 questions. Open 3");
    driver.keys("n");
    asked(&mut driver);
    assert_shows(&mut driver, "question 3 of 4");
    let Exercise::Homework(assignment) = &driver.ui.exercise else {
        panic!("the homework is closed");
    };
    assert_eq!(
        assignment.homework.answers,
        [Some(2), Some(1), None, Some(0)]
    );
}
