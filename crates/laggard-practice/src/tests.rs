use laggard_sim::Seed;
use serde_yaml::Value;

use crate::{
    AnswerSheet, Homework, LessonProblems, Problem, SheetError, StudentName, Syllabus,
    read_problems,
    template::{Scope, inline},
    variables::values,
};

const LESSON: &str = "lesson:
  problems:
    - title: A read
      vary: {lag: {from: 100, to: 900, step: 200}}
      ask: A write takes $lag ms. What can a read return after 400 ms?
      possible: {always: only 2, sometimes: 1 or 2}
      search: {asked: [a, b]}
      preset: {network: {latency: $(lag)ms}, data: {x: 1}}
      then: [write: {key: x, value: 2}, pause: 400ms, read: {at: $asked, key: x}]
      test: {that: {read: last, returns: 2}, holds: $Asked has it., fails: $Asked lacks it.}
";

fn yaml(text: &str) -> Value {
    serde_yaml::from_str(text).expect("YAML")
}

fn scope() -> Scope {
    let scope = Scope::default().with("n", 5.into());
    scope.with("side", yaml("[oslo, lima, rome]"))
}

fn problems() -> Vec<Problem> {
    read_problems(LESSON, &[]).expect("valid")
}

#[test]
fn a_template_is_filled_in() {
    for (template, filled) in [
        ("$side", "[oslo, lima, rome]"),
        ("At $Side.", "At Oslo, Lima and Rome."),
        ("$Side.2's of $side.count", "Lima's of 3"),
        ("$(1 + n / 2 * 10 - n - 2 * 3)ms", "10ms"),
        ("$$$n", "$5"),
        ("{$side.1: $n}", "{oslo: 5}"),
        ("[a, {for: x, in: [1, 2], do: [$x]}]", "[a, [1], [2]]"),
    ] {
        assert_eq!(scope().fill(&yaml(template)).expect(template), yaml(filled));
    }
}

#[test]
fn a_range_has_each_of_its_values_once_and_their_chances_add_up() {
    for (range, count) in [
        ("{from: 1, to: $n, step: 2, except: 3}", 2),
        ("{pick: 2, of: [$side, bern]}", 6),
        ("{at_most: 2, of: $side}", 7),
        ("{percent: 90, of: $side}", 8),
        ("{order: [$side, bern]}", 24),
        ("{one: $side, except: oslo}", 2),
        ("{first: 2, of: $side}", 1),
    ] {
        let values = values(&yaml(range), &scope()).expect(range);
        let mut texts: Vec<String> = values
            .iter()
            .map(|weighted| inline(&weighted.value))
            .collect();
        texts.sort();
        texts.dedup();
        assert_eq!((values.len(), texts.len()), (count, count), "{range}");
        let sum: f64 = values.iter().map(|weighted| weighted.probability).sum();
        assert!((sum - 1.0).abs() < 1e-9, "{range}");
    }
}

#[test]
fn a_mistake_in_a_problem_is_named_with_its_line() {
    let ten = "[0, 1, 2, 3, 4, 5, 6, 7, 8, 9]";
    let loops = (0..6).fold("pause".to_owned(), |body, _| {
        format!("{{for: i, in: {ten}, do: {body}}}")
    });
    let least = "least: {setting: [1, 2], choice: $setting}\n      preset: {data: {x: $setting}}";
    let possible = &LESSON[LESSON.find("possible").unwrap()..LESSON.find("\n      then").unwrap()];
    for (old, new, line, message) in [
        ("ask:", "asks:", 5, "unknown field `asks`"),
        ("fails:", "fail:", 10, "unknown field `fail`"),
        ("$lag ms", "$log ms", 5, "`$log` has no value"),
        ("$lag ms", "$asked", 5, "`$asked` has no value"),
        ("$Asked has", "$Ask has", 10, "`$Ask` has no value"),
        ("only 2", "only $two", 6, "`$two` has no value"),
        ("$(lag)", "$(lag / 0)", 8, "cannot be computed"),
        ("$(lag)", "$(lag+1)", 8, "cannot be computed"),
        ("from: 100", "form: 100", 4, "is not a range"),
        ("step: 200", "step: 0", 4, "a step of 1 or more"),
        ("to: 900", "to: 9000000000", 4, "more than 1024"),
        ("[a, b]", &format!("{{order: {ten}}}"), 7, "more than 1024"),
        ("pause: 400ms", &loops, 9, "more than 50000"),
        ("to: 900", "to: 1", 3, "none of 40 cases"),
        ("from: 100", "from: 500", 3, "students can guess it"),
        ("latency", "latncy", 8, "did you mean `latency`"),
        (
            "pause: 400ms",
            "\n        paus: 400ms",
            10,
            "did you mean `pause`",
        ),
        ("returns", "return", 10, "did you mean `returns`"),
        (
            "pause: 400ms",
            "\n        {pause: 1ms, claim: converged}",
            10,
            "its claim is false",
        ),
        (
            ", read: {at: $asked, key: x}",
            "",
            10,
            "nothing has been read",
        ),
        ("possible:", "#", 3, "exactly one form"),
        ("test:", "#", 3, "needs a `test`"),
        (
            "test:",
            "measure: {after: {n: hashes}}\n      test:",
            10,
            "remove `measure`",
        ),
        (possible, least, 6, "would show one of the choices"),
        (
            "- title",
            "- quorm\n    - title",
            3,
            "did you mean `quorum`",
        ),
    ] {
        let problems = read_problems(&LESSON.replace(old, new), &[("quorum", "[]")]);
        let result = problems.and_then(|problems| problems[0].check(Seed(0)));
        let error = result.expect_err(new).to_string();
        assert!(error.contains(message), "{error}");
        assert!(error.starts_with(&format!("line {line}:")), "{error}");
    }
    problems()[0].check(Seed(0)).expect("valid");
}

#[test]
fn a_choice_that_is_never_right_does_not_favour_the_common_answer() {
    let lesson = LESSON
        .replace("or 2}", "or 2, never: only 1}")
        .replace("to: 900", "to: 1900");
    let problems = read_problems(&lesson, &[]).expect("valid");
    problems[0].check(Seed(0)).expect("balanced");
}

fn syllabus() -> Syllabus {
    let lesson = LessonProblems {
        name: "lag".into(),
        problems: problems(),
    };
    Syllabus {
        part: "lag".into(),
        lessons: vec![lesson],
    }
}

#[test]
fn the_spelling_of_a_name_does_not_matter() {
    let name: StudentName = " Zo\u{eb}  Lee".parse().expect("a name");
    let other: StudentName = "ZOE\u{308}_lee".parse().expect("a name");
    assert_eq!(other.slug(), name.slug());
    assert!(name.is_in("17_Zoe\u{308} Lee.part1 (2)"));
    assert!(name.is_in("zoe-lee.part1"));
    assert!("YOUR NAME".parse::<StudentName>().is_err());
    assert!(!name.is_in("zo\u{eb}-leek"));
    assert!("../".parse::<StudentName>().is_err());
}

#[test]
fn a_file_that_is_cut_anywhere_is_refused_or_lacks_an_answer() {
    let student = "007".parse().expect("a name");
    let mut homework = Homework::new(&syllabus(), student, Seed(u64::MAX)).expect("valid");
    let blank = homework.clone();
    homework.answers = vec![None, Some(1)];
    let text = homework.to_yaml();
    for end in 0..=text.len() {
        let mut read = blank.clone();
        let result =
            AnswerSheet::parse(&text.as_bytes()[..end]).and_then(|sheet| read.fill_in(&sheet));
        let is_whole = result.is_ok() && read.answers == homework.answers;
        assert_eq!(is_whole, end >= text.trim_end().len(), "{end}: {result:?}");
    }
}

#[test]
fn no_homework_asks_a_question_twice() {
    for seed in laggard_testkit::seeds(30) {
        let student = "ann".parse().expect("a name");
        let homework = Homework::new(&syllabus(), student, Seed(seed)).expect("valid");
        assert_ne!(homework.questions[0].text, homework.questions[1].text);
    }
}

/// Answers both questions with a, and returns the answers that are read from the file after `edit`.
fn read_edited(edit: impl Fn(String) -> String) -> Result<Vec<Option<usize>>, SheetError> {
    let student = "ann".parse().expect("a name");
    let mut homework = Homework::new(&syllabus(), student, Seed(1)).expect("valid");
    homework.answers = vec![Some(0), Some(0)];
    let sheet = AnswerSheet::parse(edit(homework.to_yaml()).as_bytes())?;
    homework.fill_in(&sheet).map(|()| homework.answers)
}

#[test]
fn an_answer_is_the_text_that_its_letter_has_in_the_file() {
    let swap = |text: String| text.replacen("{a:", "{b:", 1).replacen(", b:", ", a:", 1);
    assert_eq!(read_edited(swap).expect("valid"), [Some(1), Some(0)]);

    let reword = |old: &'static str| move |text: String| text.replace(old, "never");
    assert_eq!(read_edited(reword("1 or 2")).expect("valid"), [Some(0); 2]);
    let error = read_edited(reword("only 2")).expect_err("the chosen text is gone");
    let message = "the answer to question 1 is `never`, which is not one of its choices";
    assert!(error.to_string().starts_with(message), "{error}");
}

#[test]
fn a_file_of_a_newer_version_is_refused_for_that_reason_whatever_its_form() {
    let newer = |text: String| text.replace(env!("CARGO_PKG_VERSION"), "99.0.0");
    for result in [
        read_edited(newer),
        read_edited(|text| newer(text).replace("answers:", "replies:")),
    ] {
        assert!(matches!(result, Err(SheetError::Newer(_))), "{result:?}");
    }
}
