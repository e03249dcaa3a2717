//! Homework whose problems have changed since it was begun.

use std::fs;

use laggard_preset::migrations::EarlierProblems;
use laggard_screen::tui::files::save;

use super::*;

/// Takes an earlier file of the lesson `histories` for that of version 0.1.0.
pub(in crate::cli) const HISTORY: ProblemHistory = ProblemHistory(&[EarlierProblems {
    name: "histories",
    until: StoredVersion::V0_1,
    text: include_str!("earlier-histories.yaml"),
}]);

/// Ann has answered three of the four questions that version 0.1.0 made from those problems, with
/// the seed 2027.
pub(in crate::cli) const SHEET: &str = include_str!("ann.histories.yaml");
const FILE: &str = "ann.histories.yaml";

fn histories(history: ProblemHistory) -> ProblemSet {
    ProblemSet::of(&["histories".to_owned()], history).expect("a lesson")
}

fn ann() -> StudentName {
    "ann".parse().expect("a name")
}

#[test]
fn homework_keeps_the_problems_with_which_it_was_begun() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join(FILE);
    let open = |history| {
        let file = path.to_string_lossy();
        histories(history).open_file(path.clone(), &file, &ann(), Seed(2027))
    };
    let new = open(HISTORY).expect("a new homework").homework;
    assert_eq!(new.version, StoredVersion::current());
    assert_eq!(new.questions.len(), 6);

    fs::write(&path, SHEET).expect("written");
    assert!(open(ProblemHistory(&[])).is_err(), "the problems differ");
    let mut assignment = open(HISTORY).expect("the earlier problems");
    assert_eq!(assignment.first_open(), 3);
    assignment.homework.answers[3] = Some(1);
    save::homework(&mut assignment).expect("saved");

    let saved = fs::read_to_string(&path).expect("a file");
    assert_eq!(saved, SHEET.replace("answer:\n", "answer: b\n"));
    let again = open(HISTORY).expect("still the earlier problems");
    assert_eq!(again.homework.answers, assignment.homework.answers);
}

#[test]
fn the_web_page_finds_stored_answers_under_any_fingerprint() {
    let folder = tempfile::tempdir().expect("a folder");
    let store = |fingerprint: u8, text: &str| {
        let path = folder.path().join(format!(".{fingerprint}.{FILE}"));
        fs::write(&path, text).expect("written");
        path
    };
    let open = |seed| histories(HISTORY).open_hidden_file(folder.path(), FILE, &ann(), Seed(seed));
    store(1, "damaged");
    store(2, &SHEET.replacen("answer: a", "answer:", 1));
    let furthest = store(3, SHEET);

    let begun = open(2027).expect("a homework");
    assert_eq!((begun.first_open(), begun.working_file), (3, furthest));
    let other = open(7).expect("a homework");
    assert_eq!(other.homework.answers, [None; 6]);
    assert!(!other.working_file.exists());
}
