//! One test for each file of `presets/problems`.

use std::{collections::BTreeMap, fs};

use laggard_practice::{Problem, Question, letter, read_problems};
use laggard_run::script::LessonPrompt;
use laggard_sim::Seed;
use laggard_testkit::{expect_at_least, runs, seeds};

use crate::{evidence, solvers::solve};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../presets/problems");
const ALL_SEEDS: u32 = 70;
/// In [`ALL_SEEDS`] tosses of a fair coin, this share is almost three standard deviations too high.
const MAX_GUESS_PERCENT: u32 = 67;
const MAX_QUESTION_CHARS: usize = 290;
const MAX_SENTENCE_CHARS: usize = 150;

macro_rules! lessons {
    ($($name:ident),*) => {
        const LESSONS: &[&str] = &[$(stringify!($name)),*];
        $(
            #[test]
            fn $name() {
                check_lesson(stringify!($name));
            }
        )*
    };
}

lessons! {
    caches, cap, cassandra, clocks, conflicts, consensus, copies, dynamo, gossip, histories, lag, levels,
    merging, monotonic, quorum, read_replicas, redis, replicas, retries, ring, sessions, timeouts, why
}

#[test]
fn every_file_has_a_test() {
    for entry in fs::read_dir(FOLDER).unwrap() {
        let name = entry.unwrap().file_name().into_string().unwrap();
        let is_tested = LESSONS.iter().any(|lesson| file_name(lesson) == name);
        assert!(is_tested, "add {name} to `lessons!`");
    }
}

fn file_name(lesson: &str) -> String {
    format!("{}.yaml", lesson.replace('_', "-"))
}

fn check_lesson(lesson: &str) {
    let text = fs::read_to_string(format!("{FOLDER}/{}", file_name(lesson))).unwrap();
    let problems = read_problems("lesson: {problems: [x]}", &[("x", &text)]).unwrap();
    assert!(!problems.is_empty());
    problems.iter().for_each(check_problem);
}

fn check_problem(problem: &Problem) {
    let title = &problem.title;
    let count = runs(2, ALL_SEEDS);
    let mut letters = BTreeMap::new();
    let mut texts = BTreeMap::new();
    for seed in seeds(count) {
        let question = problem
            .question(Seed(seed))
            .unwrap_or_else(|error| panic!("{title}, seed {seed}: {error}"));
        let answer = &question.choices[question.answer].text;
        assert_eq!(
            *answer,
            solve(title, &question),
            "{title}, seed {seed}: {}",
            question.text
        );
        check_lengths(&question);
        evidence::check(title, &question);
        *letters.entry(letter(question.answer).into()).or_default() += 1;
        *texts.entry(answer.clone()).or_default() += 1;
    }
    if count >= ALL_SEEDS {
        check_best_guess(&format!("{title}: letter"), &letters);
        check_best_guess(&format!("{title}: text"), &texts);
    }
}

fn check_lengths(question: &Question) {
    let check = |text: &str, limit| assert!(text.chars().count() <= limit, "too long: {text}");
    check(&question.text, MAX_QUESTION_CHARS);
    for choice in &question.choices {
        for sentence in choice.evidence.script.iter().filter_map(LessonPrompt::of) {
            check(sentence.text(), MAX_SENTENCE_CHARS);
        }
    }
}

/// Prints and checks the share of the guess that is right most often.
#[expect(clippy::print_stdout, reason = "`--nocapture` shows the shares")]
fn check_best_guess(label: &str, counts: &BTreeMap<String, u32>) {
    let cases: u32 = counts.values().sum();
    let (guess, count) = counts.iter().max_by_key(|(_, count)| **count).unwrap();
    let finding = format!("{label} {guess:?} is right in {count} of {cases} cases");
    println!("{finding}");
    let fewest_misses = cases * (100 - MAX_GUESS_PERCENT) / 100;
    expect_at_least(
        cases - count,
        fewest_misses,
        &format!("other answers ({finding})"),
    );
}
