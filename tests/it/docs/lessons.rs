//! The page about writing lessons: its pieces make one that is true, and its table of mistakes is what the program says.

use std::{fmt::Write as _, fs, sync::Arc};

use laggard_lab::run;
use laggard_preset::problem::RenderStyle;
use laggard_run::check::Verdict;

use super::{check_part, root};

const PAGE: &str = "docs/writing-lessons.md";

fn judged(name: &str, text: &str) -> laggard_run::RunReport {
    let scenario = laggard_preset::parse(name, text.as_bytes());
    let scenario =
        scenario.unwrap_or_else(|problems| panic!("{}", problems.render(RenderStyle::Plain)));
    let seed = scenario.seed;
    run(&Arc::new(scenario), seed, |_, _| {})
}

#[test]
fn the_pieces_of_the_page_are_one_lesson_and_all_of_it_is_true() {
    let text = fs::read_to_string(root().join(PAGE)).expect("the document");
    let (text, _) = text
        .split_once("\n## In class")
        .expect("the end of the lesson");
    let pieces = text
        .split("```yaml\n")
        .skip(1)
        .map(|piece| piece.split("```").next().unwrap_or_default());
    let lesson: String = pieces.collect();
    let report = judged(PAGE, &lesson);
    assert_eq!(report.exit_code(), 0, "{:?}", report.findings);
    assert!(report.findings.len() > 5, "{:?}", report.findings);
}

#[test]
fn the_first_lesson_is_true() {
    let text = fs::read_to_string(root().join("assets/first-lesson.yaml")).expect("the lesson");
    let report = judged("assets/first-lesson.yaml", &text);
    assert_eq!(report.exit_code(), 0, "{:?}", report.findings);
}

const CUT_OFF: &str =
    "script:\n  - isolate: b\n  - write: {key: seat, value: ida}\n  - pause: 1s\n  - heal: b\n  - ";
const LESSON: &str = "lesson: {minutes: 1, predict: P, rule: R}\ndata: {seat: free}\nscript:\n  - ";
const ZONES: &str =
    "cluster: {replicas: [{name: a, zone: eu}, {name: b, zone: us}]}\nscript:\n  - ";

/// A world, and what people write in it; the table shows the first line of that.
const MISTAKES: [(&str, &str); 13] = [
    ("", "replicas: [bern, kyiv]"),
    ("", "latency: 1s"),
    ("", "clients: [ida, tom]"),
    (ZONES, "partition: [eu, us]"),
    ("script:\n  - ", "ask: Whose is it?"),
    (
        "script:\n  - predict: Whose is it?\n    ",
        "choices: [ida, tom]",
    ),
    ("script:\n  - ", "write: seat = ida"),
    ("data: {seat: free}\nscript:\n  - ", "read: {key: seet}"),
    ("script:\n  - ", "pause: 2"),
    ("script:\n  - ", "say: Ida: it is mine"),
    (
        LESSON,
        "predict: Whose is it?\n    choices: {a: ida, b: tom}",
    ),
    (
        LESSON,
        "say: Nobody has booked.\n    claim: {replica: a, key: seat, holds: free}",
    ),
    (CUT_OFF, "until: converged"),
];

#[test]
fn the_mistakes_of_the_page_are_told_as_it_says() {
    let mut table = String::from("\n| who writes | is told |\n|-|-|\n");
    for (world, written) in MISTAKES {
        let told = told(&format!("title: T\n{world}{written}\n")).replace('|', "\\|");
        let _ = writeln!(
            table,
            "| `{}` | {told} |",
            written.lines().next().unwrap_or_default()
        );
    }
    table.push('\n');
    check_part(PAGE, "mistakes", &table);
}

/// What is wrong with a preset as it stands; else what its run shows.
fn told(text: &str) -> String {
    if let Err(problems) = laggard_preset::parse("mistake", text.as_bytes()) {
        let problem = &problems.list()[0];
        let help = problem
            .help
            .as_ref()
            .map_or_else(String::new, |help| format!("; {help}"));
        return format!("{}{help}", problem.message);
    }
    let report = judged("mistake", text);
    let found = report
        .findings
        .iter()
        .find_map(|finding| match &finding.verdict {
            Verdict::Violated(evidence) => evidence.first().map(|evidence| evidence.text.clone()),
            _ => None,
        });
    // What follows there is the time.
    let found = found.expect("a mistake");
    found
        .trim_end_matches(" Given up")
        .trim_end_matches("; still true")
        .to_owned()
}
