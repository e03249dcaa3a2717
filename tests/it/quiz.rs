//! Tests of the Moodle quiz that `laggard handout` writes.

use std::{
    collections::BTreeSet,
    env, fs,
    path::PathBuf,
    process::{Command, Output},
};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use laggard_testkit::missing;
use regex_lite::Regex;
use serde_json::Value;

use crate::binary::{RunToEnd as _, laggard};

/// The write succeeds if at most `4 - w` replicas crash. That is so in 3 of the 14 cases.
const LESSON: &str = r#"
title: Reads/writes
lesson:
  minutes: 3
  predict: whether a write succeeds after a crash
  rule: A write needs W replicas that are up.
  problems:
    - title: Up & down
      vary:
        w: {from: 3, to: 4}
        crashes: {from: 1, to: 3}
        down: {pick: $crashes, of: [lima, rome, bern]}
      ask: |
        N = 4 and W = $w.
        - $Down will crash.
        - Ann writes "<b>".
        What does she get?
      preset:
        cluster:
          replicas: [oslo, lima, rome, bern]
          replication: {leaderless: {n: 4, write: $w}}
        clients: [{name: ann, at: oslo}]
        data: {price: 10}
      then:
        - {for: replica, in: $down, do: {crash: $replica}}
        - write: {key: price, value: 12}
        - pause: 1s
      outcome:
        - {choice: an OK, when: {write: last, outcome: ok}, say: Enough replicas are up.}
        - {choice: an error, when: {write: last, outcome: error}, say: Too few replicas are up.}
      rule: A write fails if the number of live replicas is < W.
"#;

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
fn a_quiz_has_a_category_and_cases_with_feedback_and_a_picture_of_the_question() {
    let xml = quiz("spare.yaml --cases 2 --seed 0");
    assert_ne!(xml, quiz("spare.yaml --cases 2 --seed 1"));
    let mut shortened = xml.clone();
    for file in captured(r#""base64">([^<]+)<"#, &xml) {
        let svg = String::from_utf8(STANDARD.decode(&file).expect("Base64")).expect("UTF-8");
        assert!(svg.starts_with("<svg xmlns="), "{svg}");
        // The crashes and the write come after the question.
        let words = captured(">([^<]+)</text>", &svg).join(" ").to_lowercase();
        assert!(words.contains("oslo") && !words.contains("down"), "{words}");
        shortened = shortened.replace(&file, "...");
    }
    insta::assert_snapshot!(shortened);
}

#[test]
fn a_quiz_without_a_seed_draws_one_that_writes_it_again() {
    let [first, second] = [(); 2].map(|()| {
        let output = handout("spare.yaml --cases 2 --format moodle");
        let note = String::from_utf8_lossy(&output.stderr);
        let seed = captured(r"`--seed (\d+)`", &note).remove(0);
        let again = handout(&format!(
            "spare.yaml --cases 2 --format moodle --seed {seed}"
        ));
        assert!(again.stdout == output.stdout && again.stderr.is_empty());
        seed
    });
    assert_ne!(first, second);
}

#[test]
fn a_problem_with_few_cases_repeats_none_and_keeps_its_answers_balanced() {
    let output = handout("spare.yaml --format moodle --seed 0");
    let xml = String::from_utf8_lossy(&output.stdout);
    let texts = captured(r#"<questiontext format="html">\s*<text>(.+)</text>"#, &xml);
    assert_eq!(texts.iter().collect::<BTreeSet<_>>().len(), texts.len());
    let answers = captured(
        r#"fraction="100" format="html">\s*<text><!\[CDATA\[([^\]]+)"#,
        &xml,
    );
    let successes = answers.iter().filter(|answer| *answer == "an OK").count();
    assert_eq!((successes, answers.len()), (3, 9));
    let note = String::from_utf8_lossy(&output.stderr);
    assert!(note.contains("9 cases instead of 20"), "{note}");
}

#[test]
fn a_quiz_without_problems_or_with_the_wrong_options_is_refused() {
    for (arguments, reason) in [
        ("favorite-color -o quiz.xml", "has none"),
        ("spare.yaml -o quiz.xml --answers", "leave out `--answers`"),
        ("spare.yaml --cases 5", "only to a Moodle quiz"),
    ] {
        let output = handout(arguments);
        assert_eq!(output.status.code(), Some(2), "{output:?}");
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(error.contains(reason), "{error}");
    }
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
