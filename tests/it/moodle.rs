//! Grades programs with the exports of a real Moodle site, which `tests/moodle/README.md` describes.

use std::fs;

use laggard_program::TEMPLATE;
use laggard_testkit::repository;
use serde_json::Value;
use tempfile::TempDir;

use crate::binary::{RunToEnd as _, laggard};

/// The ending of a file's path, and its text.
type Content = (&'static str, String);

/// The teacher's working directory, with the unpacked download in `in`.
struct Course(TempDir);

/// The result of grading with a class list.
struct Graded {
    report: String,
    list: Vec<u8>,
}

fn export(name: &str) -> String {
    fs::read_to_string(repository().join("tests/moodle").join(name)).expect("an export")
}

impl Course {
    /// Gives each file of the `download` the first of the `contents` that fits it, or else no text.
    fn new(download: &str, contents: &[Content]) -> Self {
        let course = Self(TempDir::new().expect("a folder"));
        for path in export(&format!("{download}.txt")).lines() {
            let content = contents.iter().find(|(ending, _)| path.ends_with(ending));
            course.write(&format!("in/{path}"), content.map_or("", |(_, text)| text));
        }
        course
    }

    fn write(&self, name: &str, text: &str) {
        let path = self.0.path().join(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        fs::write(path, text).expect("a file");
    }

    fn command(&self, line: &str) -> assert_cmd::Command {
        let mut command = laggard(shell_words::split(line).expect("a command line"));
        command.current_dir(&self.0);
        command
    }

    fn grade(&self, arguments: &str, list: &str) -> Graded {
        self.write("class.csv", list);
        let line = format!("grade {arguments} --seed 2027 --class-list class.csv");
        let output = self.command(&line).finish();
        Graded {
            report: String::from_utf8_lossy(&output.stderr).replace('\\', "/"),
            list: output.stdout,
        }
    }
}

impl Graded {
    /// Returns the cells under `heading` that are not empty. Each follows the beginning of the
    /// student's e-mail address, or else the number of the participant.
    fn column(&self, heading: &str) -> String {
        let mut reader = csv::Reader::from_reader(&self.list[..]);
        let column = reader
            .headers()
            .expect("CSV")
            .iter()
            .position(|cell| cell == heading);
        let column = column.expect(&self.report);
        let mut marks = Vec::new();
        for row in reader
            .records()
            .flatten()
            .filter(|row| !row[column].is_empty())
        {
            let login = row
                .iter()
                .find_map(|cell| cell.strip_suffix("@example.org"));
            let number = row[0].trim_start_matches(|c: char| !c.is_ascii_digit());
            marks.push(format!("{}={}", login.unwrap_or(number), &row[column]));
        }
        marks.sort();
        marks.join(" ")
    }
}

/// Returns a lab in which a read at the writer's replica is worth 1 point, and one elsewhere 2.
/// Each `replica.py` imports `clock`, but only Ann has handed in that module.
fn lab(download: &str) -> Course {
    let sends = include_str!("../programs/stages/1.py");
    let contents = [
        ("replica.py", format!("from clock import TICKS\n{sends}")),
        ("clock.py", "TICKS = 1\n".to_owned()),
        ("wei2@example.org.py", sends.to_owned()),
        ("wei-chen.py", TEMPLATE.to_owned()),
    ];
    let course = Course::new(download, &contents);
    for (name, reader, weight) in [("near", "oslo", 1), ("far", "lima", 2)] {
        let stage = format!(
            "
title: One write
stage: {{weight: {weight}}}
cluster: {{replicas: [oslo, lima]}}
network: {{latency: 100ms}}
script:
  - write: {{at: oslo, key: x, value: green}}
  - pause: 2s
  - {{read: {{at: {reader}, key: x}}, claim: {{read: last, returns: green}}}}
"
        );
        course.write(&format!("{name}.yaml"), &stage);
    }
    course.write("both.txt", "near.yaml\nfar.yaml\n");
    course
}

#[test]
#[ignore = "needs Python"]
fn each_program_reaches_its_student_and_imports_only_its_own_modules() {
    for download in ["lab", "lab-flat"] {
        let course = lab(download);
        let graded = course.grade("both.txt in", &export("gradebook.csv"));
        assert_eq!(graded.column("laggard both"), "ann=3 wei2=3");
        assert!(
            graded
                .report
                .contains("identifies each student by a number")
        );

        // The teacher unpacks Ming's archive, and leaves a module where it belongs to nobody.
        course.write("in/明 李_24_assignsubmission_file_lab/replica.py", TEMPLATE);
        course.write("in/clock.py", "TICKS = 1\n");
        let graded = course.grade("both.txt in", &export("worksheet-lab.csv"));
        assert_eq!(
            graded.column("Grade"),
            "ann=100.00 ming=33.33 wei1=33.33 wei2=100.00"
        );
    }
}

#[test]
#[ignore = "needs Python"]
fn a_module_with_a_platforms_prefix_is_found_outside_grading_too() {
    let course = lab("lab-flat");
    course.write(
        "in/leeann_12_70_replica-1.py",
        &format!("import clock\n{TEMPLATE}"),
    );
    course.write("in/leeann_12_71_clock-1.py", "");
    course.write("in/leeann_123_72_clock.py", "raise ValueError");
    for program in [
        "Ann Lee_27_assignsubmission_file_replica.py",
        "leeann_12_70_replica-1.py",
    ] {
        course
            .command(&format!("check near.yaml --program 'in/{program}'"))
            .printed();
    }
}

#[test]
#[ignore = "needs Python"]
fn a_stage_has_the_same_result_alone_and_on_any_number_of_threads() {
    let course = lab("lab");
    let rows = |arguments: &str| -> Vec<Value> {
        let output = course
            .command(&format!("grade {arguments} --format json"))
            .finish();
        serde_json::from_slice(&output.stdout).expect("JSON")
    };
    let both = rows("both.txt in --threads 1");
    assert_eq!(both, rows("both.txt in --threads 5"));
    assert_eq!(both[0]["points"], 3);
    for rows in [both, rows("far.yaml in")] {
        let far: Vec<&str> = rows
            .iter()
            .map(|row| row["far"].as_str().unwrap_or_default())
            .collect();
        assert_eq!(
            far,
            ["pass", "not graded", "pass", "fail", "not graded", ""]
        );
    }
}
