//! The files that `laggard grade --class-list` reads and writes, over several gradings.

use std::fs;

use tempfile::TempDir;

use crate::{
    binary::{RunToEnd as _, laggard},
    homework::answers,
};

const EXPORT: &str = "\
Student,ID,SIS Login ID,Section,Essay (7),Current Score
,,,,Manual Posting,
    Points Possible,,,,10.00,(read only)
\"Lee, Ann\",11,ann,A,9.00,90.00
\"Wu, Bo\",12,bo,A,,
\"Roy, Cy\",13,cy,A,,
";
/// The export after Ann's mark has been imported.
const SECOND_EXPORT: &str = "\
Student,ID,SIS Login ID,Section,Essay (7),laggard conflicts (8),Current Score
    Points Possible,,,,10.00,4.00,(read only)
\"Lee, Ann\",11,ann,A,9.00,4.00,92.86
\"Wu, Bo\",12,bo,A,,,
\"Roy, Cy\",13,cy,A,,,
";

struct Course(TempDir);

impl Course {
    fn new() -> Self {
        let course = Self(TempDir::new().expect("a folder"));
        course.write("leeann_11_91_a.yaml", answers("ann", 0));
        course.write("wubo_12_92_a.yaml", answers("bo", 1));
        course
    }

    fn write(&self, name: &str, contents: impl AsRef<[u8]>) {
        fs::write(self.0.path().join(name), contents).expect("written");
    }

    fn grade(&self, arguments: &str) -> assert_cmd::Command {
        let mut command = laggard(["grade", "conflicts", "--seed", "2027"]);
        command.args(arguments.split(' ')).current_dir(&self.0);
        command
    }

    fn marks(&self) -> String {
        fs::read_to_string(self.0.path().join("marks.csv")).expect("a file")
    }
}

#[test]
fn a_file_for_canvas_has_one_column_of_marks_and_no_empty_one() {
    let course = Course::new();
    course.write("class.csv", EXPORT);
    let mut first = course.grade("leeann_11_91_a.yaml --class-list class.csv -o marks.csv");
    first.printed();
    assert_eq!(
        course.marks(),
        "Student,ID,SIS Login ID,Section,laggard conflicts\n    Points Possible,,,,4\n\"Lee, Ann\",11,ann,A,4\n"
    );

    let mut with_result = course.grade("wubo_12_92_a.yaml --class-list marks.csv");
    let report = String::from_utf8(with_result.finish().stderr).expect("UTF-8");
    assert!(report.contains("help: use an export"), "{report}");

    course.write("class.csv", SECOND_EXPORT);
    let both = "Student,ID,SIS Login ID,Section,laggard conflicts (8)\n    Points Possible,,,,4\n\
                \"Lee, Ann\",11,ann,A,4.00\n\"Wu, Bo\",12,bo,A,3\n";
    let late = "wubo_12_92_a.yaml --class-list class.csv";
    assert_eq!(course.grade(late).printed(), both);
    course.grade(&format!("{late} -o marks.csv")).printed();
    assert_eq!(course.marks(), both);
}

#[test]
fn a_file_for_canvas_replaces_no_file_that_has_other_columns() {
    let course = Course::new();
    course.write("class.csv", EXPORT);
    let other = "Student,ID,SIS Login ID,Section,laggard lab\n\"Lee, Ann\",11,ann,A,5\n";
    course.write("marks.csv", other);
    for output in ["class.csv", "marks.csv"] {
        let arguments = format!("wubo_12_92_a.yaml --class-list class.csv -o {output}");
        let error = course.grade(&arguments).refusal();
        assert!(error.contains("give -o another name"), "{error}");
    }
    assert_eq!(course.marks(), other);
}

#[test]
fn a_list_in_utf_16_is_read_and_one_that_is_too_large_is_refused() {
    let course = Course::new();
    let arguments = "wubo_12_92_a.yaml --class-list class.csv";
    let units = "\u{feff}Name\tLogin\r\nZoë\tzoe\r\nBo Wu\tbo\r\n".encode_utf16();
    course.write(
        "class.csv",
        units.flat_map(u16::to_le_bytes).collect::<Vec<_>>(),
    );
    assert_eq!(
        course.grade(arguments).printed(),
        "\u{feff}Name\tLogin\tlaggard conflicts\nZoë\tzoe\t\nBo Wu\tbo\t3\n"
    );

    course.write("class.csv", "Name,Login\n".repeat(100_000));
    let error = course.grade(arguments).refusal();
    assert!(error.contains("larger than 1 MiB"), "{error}");
}
