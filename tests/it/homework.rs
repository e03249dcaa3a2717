//! The homework of the course, graded by the real program.

use std::{collections::BTreeSet, fs, path::Path, process::Output};

use laggard::{
    course::{lessons::lesson_name, parts::Part},
    presets::problems_of,
};
use laggard_practice::{AnswerSheet, Homework, LessonProblems, Syllabus, letter};
use laggard_sim::Seed;
use laggard_testkit::{built_in, for_draws, runs};
use proptest::{prelude::any, prop_assert, sample::Index, test_runner::TestCaseError};

use crate::binary::{RunToEnd as _, laggard, unconfined_if_needed, without_confinement_warning};

const VERSION: &str = env!("CARGO_PKG_VERSION");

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
        ("renamed.yaml", ann.replace("Ann Lee", "renamed")),
        (
            "part.yaml",
            self::solved(&["lesson-lag".to_owned()], "part").to_yaml(),
        ),
        (
            "old.yaml",
            solved("old")
                .to_yaml()
                .replace(VERSION, "0.0.1")
                .replace("question: \"", "question: \"Once, "),
        ),
        (
            "patch.yaml",
            solved("patch").to_yaml().replace(VERSION, "0.0.1"),
        ),
        (
            "bo-wu-uni-example.yaml",
            solved("bo.wu@uni.example").to_yaml(),
        ),
        ("ada.yaml", solved("Ad\u{e0}").to_yaml()),
        ("00123.yaml", solved("00123").to_yaml()),
        ("1-1.yaml", solved("=1+1").to_yaml()),
        ("Thumbs.db", String::new()),
        ("desktop.ini", String::new()),
        ("seed.yaml", solved("seed").to_yaml().replace("2027", "7")),
        (
            "letter.yaml",
            solved("letter").to_yaml().replace("answer: ", "answer: ="),
        ),
        ("cut.conflicts.yaml", ann[..100].to_owned()),
        ("empty.yaml", String::new()),
        ("scan.pdf", "%PDF\0".to_owned()),
    ] {
        fs::write(folder.path().join(file), text).expect("written");
    }
    let table = grade("conflicts", folder.path()).replace(VERSION, "VERSION");
    insta::assert_snapshot!(table);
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

#[test]
fn a_folder_can_name_the_student() {
    let folder = tempfile::tempdir().expect("a folder");
    let ann = folder.path().join("ann");
    fs::create_dir(&ann).expect("a folder");
    let homework = solved(&["lesson-retries".to_owned()], "ann").to_yaml();
    fs::write(ann.join("answer.yaml"), homework).expect("written");

    for (arguments, directory) in [("retries .", folder.path()), ("retries answer.yaml", &ann)] {
        let output = run_grade(arguments, directory);
        let table = String::from_utf8_lossy(&output.stdout);
        assert_eq!(output.status.code(), Some(0), "{arguments}: {table}");
        assert!(table.contains(",ann,pass,"), "{arguments}: {table}");
    }
}

/// Returns the file of a student who has not answered the first `open` questions on conflicts.
pub(crate) fn answers(student: &str, open: usize) -> String {
    let mut homework = solved(&["lesson-conflicts".to_owned()], student);
    homework.answers[..open].fill(None);
    homework.to_yaml()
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

#[test]
fn moodles_gradebook_gets_a_column() {
    let list = "\
First name,Last name,ID number,Email address,Course total (Real)
Ann,Lee,00123,ann@uni.example,-
Ann,Lee,00124,lee@uni.example,-
Bo,Wu,00125,bo.wu@uni.example,12.00
Ad\u{e0},O'Neil,00126,ada@uni.example,-1.00
Cy,Copy,00127,cy@uni.example,-
=1+1,Absent,00128,absent@uni.example,-
";
    let files = [
        (
            "Ann Lee_11_assignsubmission_file/a.yaml",
            answers("00123", 0),
        ),
        ("Ann Lee_12_assignsubmission_file/a.yaml", String::new()),
        (
            "Bo Wu_13_assignsubmission_file_b.yaml",
            answers("bo.wu@uni.example", 1),
        ),
        (
            "Bo Wu_13_assignsubmission_file_c.yaml",
            answers("bo.wu@uni.example", 2),
        ),
        (
            "Ada ONeil_14_assignsubmission_file_/a.yaml",
            answers("Addie", 2),
        ),
        (
            "Cy Copy_15_assignsubmission_file/00123.yaml",
            answers("00123", 0),
        ),
        (
            "Di Gone_16_assignsubmission_file/a.yaml",
            answers("Di Gone", 0),
        ),
        ("__MACOSX/a.yaml", String::new()),
    ];
    insta::assert_snapshot!(with_class_list("conflicts", list, &files));
}

const WORKSHEET: &str = "\u{feff}\
Identifier,Status,Grade,Maximum Grade,Grade can be changed,Last modified (grade)
Participant 4712,Submitted,,10.00,Yes,-
Participant 4713,Submitted,,10.00,Yes,-
Participant 4714,Submitted,,10.00,Yes,-
Participant 712,No submission,,10.00,Yes,-
";

#[test]
fn moodles_anonymous_worksheet_gets_its_grades() {
    let files = [
        (
            "Participant_4712_assignsubmission_file/a.yaml",
            answers("Ann", 1),
        ),
        (
            "Participant_4713_assignsubmission_file/a.yaml",
            answers("Bo", 0),
        ),
        (
            "Participant_4714_assignsubmission_file/a.yaml",
            answers("Bo", 0),
        ),
    ];
    insta::assert_snapshot!(with_class_list("conflicts", WORKSHEET, &files));
}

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
fn canvas_gradebook_gets_a_column() {
    let list = "\u{feff}\
Student;ID;SIS User ID;SIS Login ID;Section;Essay (7);Current Score\r
;;;;;Manual Posting;\r
    Points Possible;;;;;10,00;(read only)\r
Lee, Ann;123;00123;ann;A;9,50;95,00\r
Wu, Bo;124;00124;bo.wu@uni.example;A;;\r
Copy, Cy;125;00125;cy;A;;\r
Roy, Di;126;00126;di;A;;\r
Absent, Ed;127;00127;ed;A;;\r
";
    let files = [
        (
            "leeann_LATE_123_456_ann-lee.conflicts-1.yaml",
            answers("Ann Lee", 0),
        ),
        ("wubo_124_457_answers.yaml", answers("bo.wu@uni.example", 1)),
        (
            "copycy_125_458_ann-lee.conflicts.yaml",
            answers("Ann Lee", 0),
        ),
        ("LATE_anon_x7Kq2_459_answers.yaml", answers("00126", 2)),
        ("anon_b3Zt9_460_answers.yaml", answers("nobody", 0)),
    ];
    insta::assert_snapshot!(with_class_list("conflicts", list, &files));
}

#[test]
fn a_sheet_explains_each_mistake() {
    let mut homework = solved(&["lesson-conflicts".to_owned()], "Ann Lee");
    homework.answers[0] = homework.answers[0].map(|right| (right + 1) % 2);
    homework.answers[3] = None;
    let folder = tempfile::tempdir().expect("a folder");
    fs::write(folder.path().join("ann-lee.yaml"), homework.to_yaml()).expect("written");
    run_grade("conflicts ann-lee.yaml --sheets sheets", folder.path());
    let sheet = fs::read_to_string(folder.path().join("sheets/ann-lee.conflicts.txt"));
    insta::assert_snapshot!(sheet.expect("a sheet"));
}

#[test]
fn grading_again_replaces_the_results_unless_every_file_is_refused() {
    let folder = tempfile::tempdir().expect("a folder");
    let write =
        |name: &str, text: &str| fs::write(folder.path().join(name), text).expect("written");
    let read = |name: &str| fs::read_to_string(folder.path().join(name)).expect("a file");
    let [ann, bo] = [4712, 4713].map(|id| format!("Participant_{id}_assignsubmission_file_"));
    let grade = |homework: &str| {
        let options = "--class-list class.csv -o marks.csv --sheets sheets";
        let arguments = format!("{homework} {ann}a.yaml {bo}a.yaml {options}");
        String::from_utf8(run_grade(&arguments, folder.path()).stderr).expect("UTF-8")
    };
    let sheet = format!("sheets/{bo}conflicts.txt");
    write("class.csv", WORKSHEET);
    write(&format!("{ann}a.yaml"), &answers("Ann", 0));
    write(&format!("{bo}a.yaml"), &answers("Bo", 0));
    grade("conflicts");
    assert!(read(&sheet).contains("4 of 4"));

    write(&format!("{bo}a.yaml"), "");
    grade("conflicts");
    assert!(read(&sheet).contains("could not be marked"));
    let marks = read("marks.csv");
    assert!(marks.contains("4712,Submitted,10.00,"), "{marks}");
    assert!(marks.contains("4713,Submitted,10.00,"), "{marks}");

    let report = grade("retries");
    assert!(
        report.contains("nothing was written to `marks.csv`"),
        "{report}"
    );
    assert!(
        report.contains("nothing was written to `sheets`"),
        "{report}"
    );
    assert_eq!(read("marks.csv"), marks);
}

#[test]
fn late_submissions_erase_no_earlier_mark() {
    const EARLIER: &str = "Name,laggard lag,laggard conflicts\nAnn,1,2\nBo,,3\n";
    let folder = tempfile::tempdir().expect("a folder");
    let write =
        |name: &str, text: &str| fs::write(folder.path().join(name), text).expect("written");
    write("ann.yaml", &answers("Ann", 0));
    write("class.csv", "Name\nAnn\nBo\n");
    write("other.csv", "Name\nAnn\nCy\n");
    let updated = EARLIER.replace('2', "4");
    for (options, marks, message) in [
        (" --class-list marks.csv", &*updated, "changes from 2 to 4"),
        (
            " --class-list class.csv",
            &updated,
            "keeps the earlier mark of 3",
        ),
        (" --class-list other.csv", EARLIER, "could erase"),
        ("", EARLIER, "could erase"),
    ] {
        write("marks.csv", EARLIER);
        let output = run_grade(
            &format!("conflicts ann.yaml -o marks.csv{options}"),
            folder.path(),
        );
        let report = String::from_utf8_lossy(&output.stderr);
        assert!(report.contains(message), "{options}: {report}");
        assert_eq!(
            fs::read_to_string(folder.path().join("marks.csv")).unwrap(),
            marks
        );
    }
}

#[test]
fn sheets_among_the_submissions_are_not_graded() {
    let folder = tempfile::tempdir().expect("a folder");
    fs::write(folder.path().join("ann.yaml"), answers("Ann", 0)).expect("written");
    for _ in 0..2 {
        let output = run_grade("conflicts . --sheets sheets", folder.path());
        assert!(output.status.success(), "{output:?}");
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
    fs::write(folder.path().join(".plain.yaml"), "title: No checks").expect("written");
    for (arguments, message) in [
        (".plain.yaml .", "neither checks nor practice problems"),
        ("favorite-color .", "cannot run a program"),
        ("part9 .", "part1, part2"),
        ("retries ben.yaml", "there is no file or folder `ben.yaml`"),
        ("retries .", "there are no submissions"),
        ("retries . --class-list x.csv", "cannot use `x.csv`"),
        ("lab . --sheets out", "only for homework"),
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
    assert!(grade("../list.txt", &answers).contains("ann,pass,"));
}

#[test]
fn a_homework_in_lines_is_continued_and_graded() {
    let folder = tempfile::tempdir().expect("a folder");
    let homework = solved(&["lesson-histories".to_owned()], "ann");
    let mut transcript = String::new();
    for sitting in homework.questions.chunks(2) {
        let mut input = String::new();
        for question in sitting {
            input.push(letter(question.answer));
            input.push_str("\nn\n");
        }
        transcript += &laggard("lesson histories --student ann --seed 2027 --linear".split(' '))
            .current_dir(&folder)
            .write_stdin(input + "N\n")
            .printed();
    }
    insta::assert_snapshot!(transcript);
    assert!(grade("histories", folder.path()).contains("ann,pass,6,6"));
}
