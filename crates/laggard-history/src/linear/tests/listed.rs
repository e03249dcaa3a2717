//! Laws on what is printed for a violation in a history of ordinary length.

use std::fmt::Write as _;

use laggard_testkit_core::{TestRng, expect_at_least, runs, seeds};
use rand::{RngExt as _, SeedableRng as _};

use crate::{
    formats::{build_history, read},
    history::{InitialState, ObjectModel},
    linear::{Budget, ObjectVerdict, ThreadCount, judge},
};

/// Returns the log of `count` operations by three processes, each of which takes effect as it
/// returns. With `errs`, some reads return a random value, and some changes have a wrong outcome.
fn log(rng: &mut TestRng, model: ObjectModel, count: usize, errs: bool) -> String {
    let is_counter = model == ObjectModel::Counter;
    let mut open: [Option<(&str, u32, u32)>; 3] = [None; 3];
    let mut held = 0;
    let mut begun = 0;
    let mut text = String::new();
    while begun < count || open.iter().any(Option::is_some) {
        let process = rng.random_range(0..open.len());
        let is_return = open[process].is_some();
        if !is_return && begun == count {
            continue;
        }
        let (function, old, new) = open[process].take().unwrap_or_else(|| {
            let function = model.functions()[rng.random_range(0..model.functions().len())];
            (function, rng.random_range(0..4), rng.random_range(0..4))
        });
        let is_wrong = errs && rng.random_ratio(1, 8);
        let value = match function {
            "read" if !is_return => "nil".to_owned(),
            "read" if is_wrong => new.to_string(),
            "read" => held.to_string(),
            "cas" => format!("[{old} {new}]"),
            _ => new.to_string(),
        };
        let kind = match function {
            _ if !is_return => {
                open[process] = Some((function, old, new));
                begun += 1;
                "invoke"
            }
            "read" => "ok",
            "cas" if old != held => "fail",
            _ => {
                held = if is_counter { held + new } else { new };
                if is_wrong { "fail" } else { "ok" }
            }
        };
        let _ = writeln!(text, "{process} :{kind} :{function} {value}");
    }
    text
}

fn verdict(text: &str, model: ObjectModel, initial: InitialState) -> (ObjectVerdict, Vec<String>) {
    let recording = read(text.as_bytes(), None).expect("a log");
    let history = build_history(recording, model, Some(initial)).expect("known operations");
    let verdict = judge(&history, Budget::default(), ThreadCount::MIN)
        .verdicts
        .remove(0);
    let lines = match &verdict {
        ObjectVerdict::Violated(Some(witness)) => witness.lines(&history.objects[0]),
        _ => Vec::new(),
    };
    (verdict, lines)
}

/// Returns the printed witness, which is empty if there is no violation.
fn printed(text: &str, model: ObjectModel) -> Vec<String> {
    verdict(text, model, crate::HistoryValue::Integer(0).into()).1
}

#[test]
fn the_printed_witness_has_the_operation_that_its_first_sentence_names() {
    let mut shortened = 0;
    for seed in seeds(runs(60, 300)) {
        let mut rng = TestRng::seed_from_u64(seed);
        let model = [
            ObjectModel::Register,
            ObjectModel::CasRegister,
            ObjectModel::Counter,
        ];
        let model = model[rng.random_range(0..3)];
        let count = rng.random_range(0..400);
        let text = log(&mut rng, model, count, false) + &log(&mut rng, model, 30, true);
        let lines = printed(&text, model);
        let Some(first) = lines.first() else {
            continue;
        };
        let marked: Vec<_> = lines.iter().filter(|line| line.starts_with('>')).collect();
        assert_eq!(marked.len(), 1, "history {seed}: {lines:#?}");
        let words: Vec<&str> = marked[0].split_whitespace().collect();
        let [">", "lines", place, "process", process, action @ ..] = &words[..] else {
            panic!("history {seed}: {lines:#?}");
        };
        let named = format!("Process {process} {} on lines {place},", action.join(" "));
        assert!(first.starts_with(&named), "history {seed}: {lines:#?}");
        shortened += usize::from(lines.len() > 14);
    }
    expect_at_least(shortened, 10, "witnesses that are too long to list");
}

#[test]
fn right_operations_around_a_stale_read_do_not_change_what_is_printed() {
    let fault = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :write 2\n0 :ok :write 2\n\
                 2 :invoke :read nil\n2 :ok :read 2\n1 :invoke :read nil\n1 :ok :read 1\n";
    let model = ObjectModel::CasRegister;
    for seed in seeds(runs(20, 100)) {
        let mut rng = TestRng::seed_from_u64(seed);
        let count = rng.random_range(1..2_000);
        let before = log(&mut rng, model, count, false);
        let after = log(&mut rng, model, count, false);
        // Blank lines give the fault the same line numbers.
        let alone = printed(&("\n".repeat(before.lines().count()) + fault), model);
        assert!(alone[1].starts_with("1 was old by then"), "{alone:#?}");
        assert_eq!(
            printed(&(before + fault + &after), model),
            alone,
            "history {seed}"
        );
    }
}

#[test]
fn the_history_holds_with_the_change_that_a_hint_suggests() {
    let (mut failed, mut initial) = (0, 0);
    for seed in seeds(runs(1_000, 5_000)) {
        let mut rng = TestRng::seed_from_u64(seed);
        let model = [ObjectModel::CasRegister, ObjectModel::Counter][rng.random_range(0..2)];
        let count = rng.random_range(2..16);
        let text = log(&mut rng, model, count, true);
        let lines = printed(&text, model);
        let reason = lines.get(1).map_or("", String::as_str);
        let corrected = if let Some((named, _)) = reason.split_once(" would explain it") {
            let (_, number) = named.rsplit_once('-').expect("two lines");
            let mut log: Vec<String> = text.lines().map(str::to_owned).collect();
            let line = &mut log[number.parse::<usize>().expect("a line") - 1];
            *line = line.replace(":fail", ":info");
            failed += 1;
            verdict(
                &log.join("\n"),
                model,
                crate::HistoryValue::Integer(0).into(),
            )
        } else if reason.contains("--initial any") {
            initial += 1;
            verdict(&text, model, InitialState::Any)
        } else {
            continue;
        };
        assert_eq!(
            corrected.0,
            ObjectVerdict::Holds,
            "history {seed}: {lines:#?}\n{text}"
        );
    }
    expect_at_least(failed, 50, "hints at a failed operation");
    expect_at_least(initial, 50, "hints at the initial value");
}
