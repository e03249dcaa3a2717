//! Laws for the pictures of exercises: they draw their reason, and obey or refuse each option.

use std::{collections::BTreeSet, fmt::Write as _};

use laggard_testkit::{rng, runs, sample};
use rand::{Rng, RngExt as _};
use regex_lite::Regex;
use serde_json::Value;

use super::{judge, refused};
use crate::binary::{Refusal, RunToEnd as _};

const DIAGRAM: &str = "P: a b? c / Q: d e f / b -> e / cut: a f";
const HISTORY: &str = "P1: W(k)4 / P2: W(k)5 / P3: R(k)4 R(k)5 R(k)4";
const TIMED: &str = "P1: W(x)1 [1,4] R(y)2 [6,9] / P2: W(y)2 [2,7] R(x)1 [8,9]";
const QUESTION: &str = "P1: W(x)1 / P2: R(x)?";
const VECTORS: &str = "u = {A:3, B:1} / v = {A:3, C:2}";

/// Returns what `judge` prints for `exercise`, or else its error message.
fn try_judge(exercise: &str, options: &[&str]) -> Result<String, Refusal> {
    judge(&[&["-"], options].concat(), exercise.as_bytes()).printed_or_refusal(&[0, 1, 3])
}

fn report(exercise: &str, options: &[&str]) -> String {
    try_judge(exercise, options).expect(exercise)
}

fn json(exercise: &str) -> Value {
    serde_json::from_str(&report(exercise, &["--format=json"])).expect("JSON")
}

/// Returns the numbers that the groups of `pattern` match in `text`.
fn numbers<const N: usize>(pattern: &str, text: &str) -> [usize; N] {
    let found = Regex::new(pattern).expect("a pattern").captures(text);
    let (_, groups) = found.expect(text).extract::<N>();
    groups.map(|group| group.parse().expect("a number"))
}

/// Returns the columns and the rows of a picture.
fn size_in_cells(svg: &str) -> [usize; 2] {
    let [width, height] = numbers(r#"viewBox="0 0 (\d+) (\d+)""#, svg);
    [(width - 24) / 9, (height - 24) / 18]
}

fn random_history(rng: &mut impl Rng) -> String {
    let mut text = "initial: 0\n".to_owned();
    for process in 0..rng.random_range(2..5) {
        write!(text, "P{process}:").expect("a string grows");
        for _ in 0..rng.random_range(1..4) {
            let key = if rng.random_bool(0.7) { "x" } else { "y" };
            let (kind, least) = if rng.random() { ("W", 1) } else { ("R", 0) };
            write!(text, " {kind}({key}){}", rng.random_range(least..3)).expect("a string grows");
        }
        text.push('\n');
    }
    text
}

/// Returns a diagram with one cut. Its events are called `e0`, `e1` and so on.
fn random_diagram(rng: &mut impl Rng) -> String {
    let processes = rng.random_range(1..5);
    let count = rng.random_range(processes..12);
    let mut owners: Vec<usize> = (0..processes).collect();
    owners.extend((processes..count).map(|_| rng.random_range(..processes)));
    let mut rows = Vec::new();
    let mut cut = Vec::new();
    for process in 0..processes {
        let own = (0..count).filter(|event| owners[*event] == process);
        let own: Vec<_> = own.map(|event| format!("e{event}")).collect();
        rows.push(format!("P{process}: {}", own.join(" ")));
        if process == 0 || rng.random_bool(0.8) {
            cut.push(own[rng.random_range(..own.len())].clone());
        }
    }
    for to in 1..count {
        let from = rng.random_range(..to);
        if owners[from] != owners[to] && rng.random_bool(0.7) {
            rows.push(format!("e{from} -> e{to}"));
        }
    }
    rows.push(format!("cut: {}", cut.join(" ")));
    rows.join("\n")
}

/// Adds the operations that `steps` and their premises speak of.
fn collect_operations(steps: &Value, operations: &mut BTreeSet<u64>) {
    for step in steps.as_array().into_iter().flatten() {
        operations.extend(
            ["before", "after"]
                .iter()
                .filter_map(|it| step[it].as_u64()),
        );
        collect_operations(&step["premises"], operations);
    }
}

#[test]
fn exactly_the_operations_that_the_reason_uses_are_marked() {
    let mut rng = rng();
    let bar = Regex::new(r"\[(× |\d+\. )?[RW]").expect("a pattern");
    for round in 0..runs(90, 400) {
        let (history, model) = if round == 0 {
            (HISTORY.to_owned(), "sequential")
        } else {
            let models = ["sequential", "causal", "pram", "per-key", "convergent"];
            let model = models[rng.random_range(..models.len())];
            (random_history(&mut rng), model)
        };
        let witness = &json(&history)["models"][model]["witness"];
        let Some(operations) = witness["operations"].as_array() else {
            continue;
        };
        let mut used: BTreeSet<u64> = operations.iter().filter_map(Value::as_u64).collect();
        collect_operations(&witness["cycle"], &mut used);
        let marked = |options: &[&str]| -> BTreeSet<u64> {
            let text = report(&history, options);
            let lanes = text.lines().filter(|line| line.starts_with('P'));
            let lanes: String = lanes.collect();
            let bars = (0..).zip(bar.captures_iter(&lanes));
            bars.filter_map(|(index, bar)| bar.get(1).map(|_| index))
                .collect()
        };
        assert_eq!(marked(&["--consistency", model]), used, "{history}{model}");
        assert_eq!(marked(&["--no-answers"]), BTreeSet::new(), "{history}");
    }
}

/// The rows of a drawn diagram, without its heading and its sentences.
struct Grid(Vec<Vec<char>>);

impl Grid {
    fn of(report: &str) -> Self {
        let picture = report.split("\n\n").nth(1).expect(report);
        Self(picture.lines().map(|row| row.chars().collect()).collect())
    }

    fn at(&self, x: usize, y: usize) -> char {
        let row = self.0.get(y);
        row.and_then(|row| row.get(x)).copied().unwrap_or(' ')
    }

    /// Returns the column and the row of each dot that has this name beside it.
    fn dots(&self, name: &Value) -> Vec<(usize, usize)> {
        let label = format!("● {} ", name.as_str().expect("a name"));
        let cells = (0..self.0.len()).flat_map(|y| (0..self.0[y].len()).map(move |x| (x, y)));
        cells
            .filter(|&(x, y)| (x..).zip(label.chars()).all(|(x, c)| self.at(x, y) == c))
            .collect()
    }

    /// Returns the rows in which a cut crosses the lifeline in the column `x`.
    fn crossings(&self, x: usize) -> Vec<usize> {
        let rows = 0..self.0.len();
        rows.filter(|y| self.at(x + 1, *y) == '╌').collect()
    }

    /// Returns true if a line with these `upright` and `corner` signs leads from the sending of
    /// `message` down to its receipt.
    fn has_arrow(&self, message: &Value, upright: &str, corners: &str) -> bool {
        let (from, top) = *self.dots(&message["from"]).last().expect("a dot");
        let (to, bottom) = self.dots(&message["to"])[0];
        (from.min(to)..from.max(to)).any(|x| {
            [top, bottom]
                .iter()
                .all(|y| corners.contains(self.at(x, *y)))
                && (top + 1..bottom).all(|y| upright.contains(self.at(x, y)))
        })
    }
}

#[test]
fn a_diagram_names_its_events_and_draws_its_cut_with_the_messages_that_cross_it_backwards() {
    let mut rng = rng();
    for _ in 0..runs(48, 400) {
        let diagram = random_diagram(&mut rng);
        let facts = json(&diagram);
        let list = |value: &Value| value.as_array().expect("a list").clone();
        let cut = &facts["cuts"][0];
        for options in [&[][..], &["--no-answers"]] {
            let text = report(&diagram, options);
            let grid = Grid::of(&text);
            for event in list(&facts["events"]) {
                let is_inside = list(&facts["events"]).iter().any(|last| {
                    list(&cut["events"]).contains(&last["name"])
                        && last["process"] == event["process"]
                        && last["lamport"].as_u64() >= event["lamport"].as_u64()
                });
                let dots = grid.dots(&event["name"]);
                assert!(!dots.is_empty(), "{event} has no name in\n{text}");
                for (x, y) in dots {
                    let crossings = grid.crossings(x);
                    assert_eq!(crossings.len(), 1, "{text}");
                    assert_eq!(y < crossings[0], is_inside, "{event}\n{text}");
                }
            }
            for message in list(&facts["messages"]) {
                let is_backward = options.is_empty() && list(&cut["orphans"]).contains(&message);
                let is_drawn = if is_backward {
                    grid.has_arrow(&message, "┃", "┓┏┗┛┳┻")
                } else {
                    grid.has_arrow(&message, "│", "╮╭╰╯┬┴┳┻")
                };
                assert!(is_drawn, "{message}\n{text}");
            }
        }
    }
}

#[test]
fn a_picture_fits_the_size_that_was_asked_for_or_an_error_names_one_that_works() {
    let mut rng = rng();
    for _ in 0..runs(36, 300) {
        let exercise = match rng.random_range(0..6) {
            0 | 1 => random_diagram(&mut rng),
            2 | 3 => random_history(&mut rng),
            4 => TIMED.to_owned(),
            _ => VECTORS.to_owned(),
        };
        let mut options = vec!["--format=svg"];
        for option in ["--bare", "--no-answers"] {
            if rng.random() {
                options.push(option);
            }
        }
        let draw = |size: &str| try_judge(&exercise, &[&options[..], &["--size", size]].concat());
        let [width, height] = [rng.random_range(1..80), rng.random_range(1..40)];

        let least = match draw(&width.to_string()) {
            Ok(_) => width,
            Err(Refusal(error)) => {
                let [least] = numbers(r"--size (\d+),", &error);
                assert!(least > width && draw(&(least - 1).to_string()).is_err());
                least
            }
        };
        let svg = draw(&least.to_string()).expect(&exercise);
        assert!(size_in_cells(&svg)[0] <= least, "{exercise}");
        assert!(!svg.contains(">drawn"), "{exercise}");

        let size = match draw(&format!("{width}x{height}")) {
            Ok(_) => [width, height],
            Err(Refusal(error)) => numbers(r"--size (\d+)x(\d+),", &error),
        };
        let svg = draw(&format!("{}x{}", size[0], size[1])).expect(&exercise);
        let [columns, rows] = size_in_cells(&svg);
        assert!(columns <= size[0] && rows <= size[1], "{exercise}");
    }
}

#[test]
fn each_option_of_a_picture_changes_the_output_or_is_refused() {
    let options = ["--size=30x40", "--theme=light", "--bare", "--no-answers"];
    for exercise in sample([DIAGRAM, HISTORY, TIMED, QUESTION, VECTORS], 1) {
        for format in ["--format=text", "--format=json", "--format=svg"] {
            let plain = report(exercise, &[format]);
            for option in options.into_iter().chain(["--memory=5"]) {
                match try_judge(exercise, &[format, option]) {
                    Ok(changed) => assert_ne!(changed, plain, "{option}"),
                    Err(Refusal(error)) => assert!(error.contains("\nhelp: "), "{error}"),
                }
            }
        }
    }
    for option in options {
        let recorded = "assets/histories/stale-read.edn";
        let error = refused(&[recorded, "--model=register", option], b"");
        assert!(error.contains("leave the option out"), "{error}");
    }
}
