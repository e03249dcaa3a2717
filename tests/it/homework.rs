//! The homework of the course, graded by the real program.

use std::{collections::BTreeSet, fs, path::Path, process::Output};

use laggard_practice::{AnswerSheet, Homework, LessonProblems, Syllabus};
use laggard_screen::{
    course::{lessons::lesson_name, parts::Part},
    presets::problems_of,
};
use laggard_sim::Seed;
use laggard_testkit::{built_in, for_draws, runs};
use proptest::{prelude::any, prop_assert, sample::Index, test_runner::TestCaseError};

use crate::binary::{RunToEnd as _, laggard, unconfined_if_needed, without_confinement_warning};

fn syllabus(lessons: &[String]) -> Syllabus {
    let problems = |lesson: &String| LessonProblems {
        name: lesson_name(lesson).to_owned(),
        problems: problems_of(&built_in(lesson)).expect("valid"),
    };
    let part = Part::all().into_iter().find(|part| part.lessons == lessons);
    Syllabus {
        part: part.map_or_else(|| lesson_name(&lessons[0]).to_owned(), |part| part.name()),
        lessons: lessons.iter().map(problems).collect(),
    }
}

/// Returns a student's homework for these presets, with all answers right.
fn solved(lessons: &[String], student: &str) -> Homework {
    let student = student.parse().expect("a name");
    let mut homework = Homework::new(&syllabus(lessons), student, Seed(2027)).expect("valid");
    homework.answers = homework
        .questions
        .iter()
        .map(|question| Some(question.answer))
        .collect();
    homework
}

/// Runs `laggard grade` in `folder`, with the seed of [`solved`].
fn run_grade(arguments: &str, folder: &Path) -> Output {
    laggard(["grade", "--seed", "2027", "--format", "csv"])
        .args(arguments.split(' '))
        .args(unconfined_if_needed())
        .current_dir(folder)
        .finish()
}

/// Returns the table for all files in `folder`.
fn grade(homework: &str, folder: &Path) -> String {
    let output = run_grade(&format!("{homework} ."), folder);
    let table = String::from_utf8(output.stdout).expect("UTF-8");
    table.replace("\r\n", "\n").replace(".\\", "./")
}

#[test]
fn the_lessons_of_a_part_have_about_the_same_weight() {
    for part in Part::all() {
        let syllabus = syllabus(&part.lessons);
        let mut asked = BTreeSet::new();
        for number in 0..200 {
            let student = format!("student {number}").parse().expect("a name");
            let chosen = syllabus.choose(&student, Seed(2027));
            assert_eq!(chosen.len(), syllabus.question_count());
            let counts: BTreeSet<usize> = (0..part.lessons.len())
                .filter(|lesson| !syllabus.lessons[*lesson].problems.is_empty())
                .map(|lesson| chosen.iter().filter(|index| index.lesson == lesson).count())
                .collect();
            let (least, most) = counts.first().zip(counts.last()).expect("lessons");
            assert!(
                *most <= 2 * least && most - least <= 1,
                "{}: {counts:?}",
                part.name()
            );
            asked.extend(chosen);
        }
        let problems = syllabus.lessons.iter().map(|lesson| lesson.problems.len());
        assert_eq!(asked.len(), problems.sum::<usize>(), "{}", part.name());
    }
}

#[test]
#[ignore = "makes 1,600 questions"]
fn ten_right_homeworks_pass_and_no_copy_does() {
    for part in Part::all() {
        let folder = tempfile::tempdir().expect("a folder");
        let original = solved(&part.lessons, "Ann Lee");
        for number in 1..=10 {
            let mut homework = solved(&part.lessons, &format!("student {number}"));
            let file = folder
                .path()
                .join(format!("{}.yaml", homework.student.slug()));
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
        let perfect = format!(",pass,{0},{0},\n", original.questions.len());
        assert_eq!(table.matches(&perfect).count(), 10, "{table}");
    }
}

#[test]
fn a_stray_word_or_a_renamed_field_changes_no_mark_in_silence() {
    let original = solved(&["lesson-conflicts".to_owned()], "Ann Lee");
    let text = original.to_yaml();
    let lines: Vec<&str> = text.lines().collect();
    let field = regex_lite::Regex::new(r"(?:^ *(?:- )?|\{|, )([a-z]+):").expect("a pattern");
    let draws = (0..lines.len(), any::<Index>(), 0..3_u8);
    for_draws(runs(300, 3_000), &draws, |(index, place, change)| {
        let mut line = lines[index].to_owned();
        let fields: Vec<_> = field
            .captures_iter(&line)
            .filter_map(|found| found.get(1))
            .collect();
        let end = place.get(&fields).end();
        // The name, the part and the texts of the choices are free text.
        let is_free = ["student:", "part:", "    choices:"]
            .iter()
            .any(|name| line.starts_with(name));
        match change {
            0 => line.insert(end, 'x'),
            1 if !is_free => line += " stray",
            _ if index == 4 => line += "\n  - stray",
            _ => line.insert_str(end, " stray"),
        }
        let mut changed = lines.clone();
        changed[index] = &line;

        let mut homework = original.clone();
        let sheet = AnswerSheet::parse(changed.join("\n").as_bytes());
        let Err(error) = sheet.and_then(|sheet| homework.fill_in(&sheet)) else {
            return Err(TestCaseError::fail(format!("`{line}` was accepted")));
        };
        let question = index.saturating_sub(1) / 4;
        let places = [
            format!("line {}:", index + 1),
            format!("line {}:", index + 2),
            format!("question {question} is"),
        ];
        let error = error.to_string();
        prop_assert!(
            places.iter().any(|place| error.contains(place)),
            "{line}: {error}"
        );
        Ok(())
    });
}

/// Grades the files with a class list. Returns the report and the list, with its invisible
/// characters spelled out.
fn with_class_list(homework: &str, list: &str, files: &[(&str, String)]) -> String {
    let folder = tempfile::tempdir().expect("a folder");
    fs::write(folder.path().join("class.csv"), list).expect("written");
    for (name, text) in files {
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        fs::write(path, text).expect("written");
    }
    let output = run_grade(
        &format!("{homework} . --class-list class.csv"),
        folder.path(),
    );
    let report = String::from_utf8_lossy(&output.stderr).replace("\r\n", "\n");
    let report = without_confinement_warning(&report);
    let list = String::from_utf8_lossy(&output.stdout);
    let list = list.replace('\r', "<CR>").replace('\u{feff}', "<BOM>");
    format!("{}\n{list}", report.replace('\\', "/"))
}

const WORKSHEET: &str = "\u{feff}\
Identifier,Status,Grade,Maximum Grade,Grade can be changed,Last modified (grade)
Participant 4712,Submitted,,10.00,Yes,-
Participant 4713,Submitted,,10.00,Yes,-
Participant 4714,Submitted,,10.00,Yes,-
Participant 712,No submission,,10.00,Yes,-
";

#[test]
#[ignore = "needs Python"]
fn the_lab_fills_in_a_class_list() {
    let files = [
        (
            "Participant_4712_assignsubmission_file/replica.py",
            laggard_program::TEMPLATE.to_owned(),
        ),
        (
            "Participant_4713_assignsubmission_file/replica.pdf",
            String::new(),
        ),
    ];
    insta::assert_snapshot!(with_class_list("lab-1", WORKSHEET, &files));
}

#[test]
#[ignore = "needs Python"]
fn identical_programs_are_both_marked_with_a_warning() {
    let list = "\
Identifier,Full name,Status,Grade,Maximum Grade
Participant 4712,Ann Lee,Submitted,,10.00
Participant 4713,Eve Copy,Submitted,,10.00
Participant 4714,Dan Idle,No submission,,10.00
";
    let files = [
        "Ann Lee_4712_assignsubmission_file/replica.py",
        "Eve Copy_4713_assignsubmission_file/replica.py",
    ];
    let files = files.map(|name| (name, include_str!("../programs/stages/1.py").to_owned()));
    insta::assert_snapshot!(with_class_list("lab-1", list, &files));
}

#[test]
fn a_list_in_utf_16_is_read_and_one_that_is_too_large_is_refused() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut homework = solved(&["lesson-conflicts".to_owned()], "bo");
    homework.answers[0] = None;
    fs::write(folder.path().join("wubo_12_92_a.yaml"), homework.to_yaml()).expect("written");
    let grade = |list: Vec<u8>| {
        fs::write(folder.path().join("class.csv"), list).expect("written");
        let line = "grade conflicts --seed 2027 wubo_12_92_a.yaml --class-list class.csv";
        let mut command = laggard(line.split(' '));
        command.current_dir(&folder);
        command
    };

    let units = "\u{feff}Name\tLogin\r\nZoë\tzoe\r\nBo Wu\tbo\r\n".encode_utf16();
    assert_eq!(
        grade(units.flat_map(u16::to_le_bytes).collect()).printed(),
        "\u{feff}Name\tLogin\tlaggard conflicts\nZoë\tzoe\t\nBo Wu\tbo\t3\n"
    );

    let error = grade("Name,Login\n".repeat(100_000).into()).refusal();
    assert!(error.contains("larger than 1 MiB"), "{error}");
}
