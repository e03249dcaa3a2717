//! The homework of the course, graded by the real program.

use std::{
    fs,
    io::Write as _,
    path::Path,
    process::{Command, Output, Stdio},
};

use laggard::{
    course::parts::Part,
    presets::{find, problems_of},
};
use laggard_practice::{Homework, letter};
use laggard_sim::Seed;

/// Returns a student's homework for these presets, with all answers right.
fn solved(lessons: &[String], student: &str) -> Homework {
    let problems = |lesson: &String| problems_of(&find(lesson).expect("built in")).expect("valid");
    let problems: Vec<_> = lessons.iter().flat_map(problems).collect();
    let student = student.parse().expect("a name");
    let mut homework = Homework::new(&problems, student, Seed(2027)).expect("valid");
    homework.answers = homework
        .questions
        .iter()
        .map(|question| Some(question.answer))
        .collect();
    homework
}

/// Runs `laggard grade` in `folder`, with the seed of [`solved`].
fn run_grade(arguments: &str, folder: &Path) -> Output {
    Command::new(env!("CARGO_BIN_EXE_laggard"))
        .args(["grade", "--seed", "2027", "--format", "csv"])
        .args(arguments.split(' '))
        .current_dir(folder)
        .output()
        .expect("it runs")
}

/// Returns the table for all files in `folder`.
fn grade(homework: &str, folder: &Path) -> String {
    let output = run_grade(&format!("{homework} ."), folder);
    let table = String::from_utf8(output.stdout).expect("UTF-8");
    table.replace("\r\n", "\n").replace(".\\", "./")
}

#[test]
#[ignore = "makes 3,000 questions"]
fn thirty_right_homeworks_pass_and_no_copy_does() {
    for part in &Part::all()[..2] {
        let folder = tempfile::tempdir().expect("a folder");
        let original = solved(&part.lessons, "Ann Lee");
        for number in 1..=30 {
            let mut homework = solved(&part.lessons, &format!("student {number}"));
            let file = folder.path().join(format!("{}.yaml", homework.student));
            fs::write(file, homework.to_yaml()).expect("written");

            homework.answers.clone_from(&original.answers);
            assert!(!homework.score().passes(), "{number} copies the letters");
            for (index, theirs) in original.questions.iter().enumerate() {
                let mut choices = homework.questions[index].choices.iter();
                let same =
                    choices.position(|choice| choice.text == theirs.choices[theirs.answer].text);
                homework.answers[index] = same.or(Some(theirs.answer));
            }
            assert!(!homework.score().passes(), "{number} copies the words");
        }
        let table = grade(&part.name(), folder.path());
        assert_eq!(table.matches(",pass,24,24,\n").count(), 30, "{table}");
    }
}

#[test]
fn every_file_of_a_folder_gets_a_row() {
    let solved = |student| solved(&["lesson-conflicts".to_owned()], student);
    let ann = solved("Ann Lee").to_yaml();
    let mut ben = solved("Ben");
    ben.answers[1] = None;
    let mut cleo = solved("Cleo");
    cleo.answers[0] = cleo.answers[0].map(|right| (right + 1) % 2);
    cleo.answers[3] = None;

    let folder = tempfile::tempdir().expect("a folder");
    for (file, text) in [
        ("Ann Lee_17_upload.yaml", ann.clone()),
        ("ann-lee.yaml.txt", ann.replace('\n', "\r\n")),
        ("ben.yaml", ben.to_yaml()),
        ("cleo.yaml", cleo.to_yaml()),
        ("copied.yaml", ann.clone()),
        ("renamed.yaml", ann.replace("ann-lee", "renamed")),
        ("seed.yaml", solved("seed").to_yaml().replace("2027", "7")),
        (
            "letter.yaml",
            solved("letter").to_yaml().replace("answer: ", "answer: ="),
        ),
        ("cut.yaml", ann[..100].to_owned()),
        ("empty.yaml", String::new()),
        ("scan.pdf", "%PDF\0".to_owned()),
    ] {
        fs::write(folder.path().join(file), text).expect("written");
    }
    insta::assert_snapshot!(grade("conflicts", folder.path()));
}

#[test]
fn a_folder_can_name_the_student() {
    let folder = tempfile::tempdir().expect("a folder");
    let ann = folder.path().join("ann");
    fs::create_dir(&ann).expect("a folder");
    let homework = solved(&["lesson-retries".to_owned()], "ann").to_yaml();
    fs::write(ann.join("answer.yaml"), homework).expect("written");

    for (arguments, directory, status, row) in [
        ("retries . --names folder", folder.path(), 0, ",ann,pass,"),
        (
            "retries answer.yaml --names folder",
            ann.as_path(),
            0,
            ",ann,pass,",
        ),
        ("retries .", folder.path(), 1, ",,refused,"),
    ] {
        let output = run_grade(arguments, directory);
        let table = String::from_utf8_lossy(&output.stdout);
        assert_eq!(output.status.code(), Some(status), "{arguments}: {table}");
        assert!(table.contains(row), "{arguments}: {table}");
    }
}

#[test]
fn the_table_is_the_same_on_any_number_of_threads() {
    let folder = tempfile::tempdir().expect("a folder");
    // An empty file is graded much sooner than a homework, so the threads finish out of order.
    for student in ["ann", "ben", "cleo"] {
        let homework = solved(&["lesson-retries".to_owned()], student).to_yaml();
        fs::write(folder.path().join(format!("{student}.yaml")), homework).expect("written");
        fs::write(folder.path().join(format!("{student}.yml")), "").expect("written");
    }

    let [one, four] = [1, 4].map(|threads| {
        let output = run_grade(&format!("retries . --threads {threads}"), folder.path());
        String::from_utf8(output.stdout).expect("UTF-8")
    });
    assert_eq!(one.matches(",pass,").count(), 3, "{one}");
    assert_eq!(one, four);
}

#[test]
fn a_wrong_argument_grades_nothing_and_exits_with_2() {
    let folder = tempfile::tempdir().expect("a folder");
    for (arguments, message) in [
        ("part9 .", "part1, part2"),
        ("retries ben.yaml", "there is no file or folder `ben.yaml`"),
        ("retries .", "there is no submission"),
    ] {
        let output = run_grade(arguments, folder.path());
        let error = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(2), "{arguments}: {error}");
        assert!(output.stdout.is_empty(), "{arguments}");
        assert!(error.contains(message), "{arguments}: {error}");
    }
}

#[cfg(unix)]
#[test]
fn names_of_files_reach_no_terminal_and_no_formula() {
    let folder = tempfile::tempdir().expect("a folder");
    for name in ["a;=1+1.yaml", "b\u{1b}[2J\n\u{202e}.yaml"] {
        fs::write(folder.path().join(name), "").expect("written");
    }
    std::os::unix::fs::symlink("/dev/zero", folder.path().join("endless.yaml")).expect("a link");

    let table = grade("conflicts", folder.path());
    assert_eq!(table.lines().count(), 4, "{table}");
    assert!(table.contains("a;'=1+1.yaml"), "{table}");
    assert!(!table.contains(['\u{1b}', '\u{202e}']), "{table}");
}

#[test]
fn a_list_finds_the_lessons_beside_it() {
    let folder = tempfile::tempdir().expect("a folder");
    let answers = folder.path().join("answers");
    fs::create_dir(&answers).expect("a folder");
    let lesson = "{title: T, lesson: {minutes: 1, predict: P, rule: R, problems: [retries]}}";
    let homework = solved(&["lesson-retries".to_owned()], "ann").to_yaml();
    for (file, text) in [
        ("list.txt", "mine.yaml"),
        ("mine.yaml", lesson),
        ("answers/ann.yaml", &homework),
    ] {
        fs::write(folder.path().join(file), text).expect("written");
    }
    assert!(grade("../list.txt", &answers).contains("ann,pass,2,2"));
}

#[test]
fn a_homework_in_lines_is_continued_and_graded() {
    let folder = tempfile::tempdir().expect("a folder");
    let homework = solved(&["lesson-histories".to_owned()], "ann");
    let mut transcript = String::new();
    for sitting in homework.questions.chunks(2) {
        let mut child = Command::new(env!("CARGO_BIN_EXE_laggard"))
            .args("lesson histories --student ann --seed 2027 --linear".split(' '))
            .current_dir(&folder)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("it runs");
        let input = child.stdin.as_mut().expect("a pipe");
        for question in sitting {
            writeln!(input, "{}\nn", letter(question.answer)).expect("written");
        }
        writeln!(input, "N").expect("written");
        let output = child.wait_with_output().expect("it ends");
        transcript += &String::from_utf8_lossy(&output.stdout);
    }
    insta::assert_snapshot!(transcript);
    assert!(grade("histories", folder.path()).contains("ann,pass,4,4"));
}
