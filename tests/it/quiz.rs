//! Tests of the Moodle quiz that `laggard handout` writes.

use std::{
    env, fs,
    path::PathBuf,
    process::{Command, Output},
};

use laggard_testkit::missing;
use regex_lite::Regex;
use serde_json::Value;

use crate::binary::{RunToEnd as _, laggard};

const LESSON: &str = include_str!("quiz/spare.yaml");

/// Prints the text and the right choices of each question as JSON.
const READ_BACK: &str = "
import json, sys
from moodle_xml_parser.parser import parse_file
print(json.dumps([
    {'text': question.text_pre_parse,
     'right': [option.answer for option in question.options if option.score_fraction == 100],
     'explained': all(option.feedback for option in question.options)}
    for question in parse_file(sys.argv[1])['multichoice']]))
";

fn handout(arguments: &str) -> Output {
    let folder = tempfile::tempdir().expect("a folder");
    fs::write(folder.path().join("spare.yaml"), LESSON).expect("a file");
    laggard(["handout"])
        .args(arguments.split(' '))
        .current_dir(&folder)
        .finish()
}

fn quiz(arguments: &str) -> String {
    let output = handout(&format!("{arguments} --format moodle"));
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).expect("UTF-8")
}

/// Returns the first group of each match.
fn captured(pattern: &str, text: &str) -> Vec<String> {
    let pattern = Regex::new(pattern).expect("a pattern");
    let matches = pattern.captures_iter(text);
    matches.map(|found| found[1].to_owned()).collect()
}

#[test]
#[ignore = "makes hundreds of questions"]
fn a_large_quiz_is_written_as_files_that_php_accepts() {
    let folder = tempfile::tempdir().expect("a folder");
    let output = laggard(["handout", "part2", "--seed", "0", "-o", "quiz.xml"])
        .current_dir(&folder)
        .finish();
    let note = String::from_utf8_lossy(&output.stderr);
    let files: Vec<_> = fs::read_dir(&folder).expect("a folder").flatten().collect();
    assert!(files.len() > 1, "{note}");
    for file in files {
        assert!(
            note.contains(&*file.file_name().to_string_lossy()),
            "{note}"
        );
        assert!(file.metadata().expect("a file").len() < 2 << 20);
    }
}

/// Returns the questions that the Python package `moodle-xml-parser` finds in `xml`.
fn read_back(xml: &str) -> Option<Vec<Value>> {
    let drivers = env::var_os("LAGGARD_TEST_DRIVERS").unwrap_or_default();
    let packages = PathBuf::from(drivers).join("python");
    if !packages.join("moodle_xml_parser").is_dir() {
        missing("moodle-xml-parser");
        return None;
    }
    let file = tempfile::NamedTempFile::new().expect("a file");
    fs::write(&file, xml).expect("a file");
    let output = Command::new("python3")
        .args(["-B", "-c", READ_BACK])
        .arg(file.path())
        .env("PYTHONPATH", packages)
        .output()
        .expect("Python");
    assert!(output.status.success(), "{output:?}");
    Some(serde_json::from_slice(&output.stdout).expect("JSON"))
}

#[test]
#[ignore = "needs Python"]
fn another_parser_reads_every_question_with_its_right_answer() {
    let Some(questions) = read_back(&quiz("spare.yaml")) else {
        return;
    };
    assert_eq!(questions.len(), 9);
    for question in questions {
        let text = question["text"].as_str().expect("a text");
        let crashes = captured(
            "(?i)(lima|rome|bern)",
            text.split("<img").next().expect(text),
        );
        let succeeds = text.contains("W = 3") && crashes.len() == 1;
        let right = if succeeds { "an OK" } else { "an error" };
        assert_eq!(question["right"], Value::from([right]), "{text}");
    }

    for part in ["part1", "part2", "part3"] {
        let xml = quiz(&format!("{part} --cases 2"));
        let questions = read_back(&xml).expect("the parser");
        assert_eq!(questions.len(), xml.matches("\"multichoice\"").count());
        for question in questions {
            assert_eq!(question["right"].as_array().map(Vec::len), Some(1));
            assert_eq!(question["explained"], true, "{question}");
        }
    }
}
