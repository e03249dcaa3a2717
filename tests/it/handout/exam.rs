//! Tests of exams and their answer keys.

use std::fs;

use assert_cmd::Command;
use regex_lite::Regex;
use tempfile::TempDir;

use super::elements;
use crate::binary::{RunToEnd as _, laggard};

const FILE: &str = "week 1's.yaml";
const LESSON: &str = include_str!("spare-machines.yaml");

struct Folder(TempDir);

impl Folder {
    fn new() -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        fs::write(folder.path().join(FILE), LESSON).expect("a file");
        Self(folder)
    }

    /// `OWN` among the `arguments` stands for the file with [`LESSON`].
    fn handout(&self, arguments: &str) -> Command {
        let mut command = laggard(["handout"]);
        let arguments = arguments.split(' ').map(|it| it.replace("OWN", FILE));
        command.args(arguments).current_dir(&self.0);
        command
    }
}

/// Returns the first group of each match.
fn captured(pattern: &str, text: &str) -> Vec<String> {
    let pattern = Regex::new(pattern).expect("a pattern");
    let matches = pattern.captures_iter(text);
    matches.map(|found| found[1].to_owned()).collect()
}

#[test]
#[cfg(unix)]
fn each_command_of_a_key_plays_its_answer_when_it_is_pasted_into_a_shell() {
    let folder = Folder::new();
    for (lesson, problems) in laggard_testkit::sample([("sessions", 2), ("OWN", 3), ("-", 3)], 1) {
        let [sheet, key] = ["", " --answers"].map(|option| {
            let mut command = folder.handout(&format!("{lesson} --versions 2 --seed 5{option}"));
            command.write_stdin(LESSON).printed().replace("\\<", "<")
        });
        let asked: Vec<&str> = sheet.split("## Problem").skip(1).collect();
        let answered: Vec<&str> = key.split("## Problem").skip(1).collect();
        assert_eq!((asked.len(), answered.len()), (2 * problems, 2 * problems));
        for (asked, answered) in asked.iter().zip(answered) {
            let paragraphs: Vec<&str> = answered.split("\n\n").collect();
            let answer = paragraphs[1].trim_matches('*');
            assert!(asked.contains(&format!("- [ ] {answer}\n")), "{asked}");

            let command = captured("```sh\n(.+)", answered).remove(0);
            let played = Command::new("sh")
                .arg("-c")
                .arg(format!(
                    "laggard() {{ \"$0\" \"$@\"; }}; {command} --linear"
                ))
                .arg(env!("CARGO_BIN_EXE_laggard"))
                .current_dir(&folder.0)
                .write_stdin("n\nn\nn\n")
                .printed();
            let (reason, _) = played
                .split_once(&format!("The answer is {answer}\n"))
                .expect(&played);
            for sentence in paragraphs[2].split_inclusive(". ") {
                assert!(reason.contains(sentence.trim()), "{sentence}\n{played}");
            }
        }
    }
}

#[test]
fn the_text_of_a_problem_stays_text_and_its_lines_stay_lines() {
    let folder = Folder::new();
    let markdown = folder.handout("OWN --seed 1").printed();
    for text in ["\n\\> N = 3", "\n- Rome will", r#"\*says\* "\<script>""#] {
        assert!(markdown.contains(text), "{text}\n{markdown}");
    }
    let [sheet, key] = ["", " --answers"].map(|option| {
        let arguments = format!("OWN --seed 1 --format html{option}");
        folder.handout(&arguments).printed()
    });
    assert!(sheet.contains("<ul><li>Rome will crash.</li>"), "{sheet}");
    for page in [sheet, key] {
        assert!(!page.contains("<script") && !page.contains("<OK"), "{page}");
        assert!(elements(&page).iter().all(|(name, _)| name != "i"));
    }
}
