//! The bars of `show: operations` tell the true order of a random run's operations.

use std::{collections::BTreeMap, fmt::Write, ops::RangeInclusive, sync::Arc};

use laggard_run::check::run_history::RunOperation;
use laggard_sim::action::{Condition, HistoryModel, KeyOperation};
use laggard_testkit::{proptest_config, runs, scenario};
use laggard_view::{Snapshot, paused_snapshot};
use proptest::{collection::vec, prelude::*, sample::select};

use super::{
    course::go_on,
    driver::{Driver, rows},
};
use crate::print::illustration::Illustrator;

const NAMES: [&str; 4] = ["Ann", "Ben", "Cleo", "Dan"];

/// Returns the steps of one operation and of the time after it.
fn operation() -> impl Strategy<Value = String> {
    let parts = (
        select(&NAMES[..]),
        select(vec!["x", "z"]),
        select(vec![None, None, Some("7"), Some("lilac")]),
        select(vec!["one", "quorum", "all"]),
        select(vec![None, Some("1ms"), Some("150ms"), Some("1min")]),
    );
    parts.prop_map(|(name, key, value, level, pause)| {
        let fields = format!("by: {}, key: {key}, level: {level}", name.to_lowercase());
        let mut steps = match value {
            Some(value) => format!("  - write: {{{fields}, value: {value}}}\n"),
            None => format!("  - read: {{{fields}}}\n"),
        };
        if let Some(pause) = pause {
            let _ = writeln!(steps, "  - pause: {pause}");
        }
        steps
    })
}

/// Returns the run at a question about the history of `steps`.
fn question_after(steps: &str) -> Snapshot {
    let preset = format!(
        "title: Bars
cluster: {{replicas: [a, b, c]}}
network: {{latency: 100ms}}
clients: [{{name: ann, at: a}}, {{name: ben, at: b}}, {{name: cleo, at: c}}, {{name: dan, at: a}}]
data: {{x: 0, z: 0}}
script:
{steps}
  - {{predict: Judge it., choices: {{a: good, b: bad}}}}
  - {{judge: {{a: {{history: causal}}, b: {{not: {{history: causal}}}}}}, answer: a}}
"
    );
    let scenario = Arc::new(scenario(&preset));
    let report = laggard_explain::run(&scenario, scenario.seed, |_, _| {});
    let (at, question) = &report.said[0];
    let mut run = report.timeline.restarted();
    run.replay_to(&report.timeline, *at);
    paused_snapshot(&run, scenario.focus, Some(question.clone()))
}

/// Returns the picture without colours, in which each bar stands between brackets.
fn picture(snapshot: &Snapshot) -> String {
    rows(&Illustrator::plain().picture(snapshot)).join("\n")
}

/// Returns the columns and the text of each bar of a client, from left to right.
fn bars_of(name: &str, picture: &str) -> Vec<(RangeInclusive<usize>, String)> {
    let mut bars = Vec::new();
    let is_lane = |row: &&str| row.starts_with(&format!("{name} ·"));
    for row in picture.lines().filter(is_lane) {
        let column = |byte: usize| row[..byte].chars().count();
        for ((start, _), (end, _)) in row.match_indices('[').zip(row.match_indices(']')) {
            bars.push((column(start)..=column(end), row[start..end].to_owned()));
        }
    }
    bars.sort_by_key(|(columns, _)| *columns.start());
    bars
}

/// Returns whether `one` ended before `other` began. It is `None` if `other` is a write that another
/// client began in that very instant.
fn precedes(one: &RunOperation, other: &RunOperation) -> Option<bool> {
    let Some(end) = one.returned.filter(|end| *end < other.invoked) else {
        return Some(false);
    };
    let is_certain =
        end.time() < other.invoked.time() || other.act.is_read() || one.client == other.client;
    is_certain.then_some(true)
}

proptest! {
    #![proptest_config(proptest_config(runs(48, 48)))]

    #[test]
    fn bars_overlap_exactly_if_their_operations_did(steps in vec(operation(), 1..=8)) {
        check_bars(&question_after(&steps.concat()));
    }

    #[test]
    fn in_a_listed_order_each_read_returns_the_latest_write(
        steps in vec(operation(), 1..=5),
        model in select(vec![HistoryModel::Sequential, HistoryModel::Causal, HistoryModel::Pram]),
    ) {
        let mut snapshot = question_after(&(steps.concat() + "  - pause: 1s"));
        let step = snapshot.script.focus.as_ref().expect("a step").step;
        let claim = Condition::History { model, keys: None };
        Arc::make_mut(&mut snapshot.scenario).script[step].claim = Some(claim);
        assert!(listed_orders(&picture(&snapshot)).is_empty(), "the question is open");
        snapshot.script.said = None;
        check_orders(&picture(&snapshot));
    }
}

/// Returns the rows below the axis that list operations.
fn listed_orders(picture: &str) -> Vec<&str> {
    let below = picture.lines().skip_while(|row| !row.starts_with("time "));
    below.filter(|row| row.contains('=')).collect()
}

fn check_orders(picture: &str) {
    let operation = regex_lite::Regex::new(r"([RW]) (\w)=(\w+)").expect("a pattern");
    for order in listed_orders(picture) {
        let mut stored = BTreeMap::from([("x", "0"), ("z", "0")]);
        for captures in operation.captures_iter(order) {
            let (_, [access, key, value]) = captures.extract();
            if access == "W" {
                stored.insert(key, value);
            }
            assert_eq!(stored[key], value, "{picture}");
        }
    }
}

fn check_bars(snapshot: &Snapshot) {
    let text = picture(snapshot);
    assert!(!text.contains("STALE") && !text.contains("LOST"), "{text}");
    let mut drawn = Vec::new();
    for name in NAMES {
        let all = snapshot.operations.operations.iter();
        let own: Vec<_> = all
            .filter(|operation| snapshot.client_name(operation.client) == name)
            .collect();
        let bars = bars_of(name, &text);
        assert!(
            bars.len() == own.len() || text.contains("not shown"),
            "{text}"
        );
        drawn.extend(own.into_iter().rev().zip(bars.into_iter().rev()));
    }
    assert!(
        drawn.len() >= snapshot.operations.operations.len().min(4),
        "{text}"
    );

    for (one, (columns, label)) in &drawn {
        let value = match &*one.act {
            KeyOperation::Write { value, .. } => value.to_string(),
            _ => one.versions()[0].value.to_string(),
        };
        assert!(label.contains(&value), "{text}");
        assert_eq!(label.contains('►'), one.answer.is_none(), "{text}");
        for (other, (later, _)) in &drawn {
            let is_left = columns.end() < later.start();
            assert!(
                precedes(one, other).is_none_or(|is_earlier| is_earlier == is_left),
                "{text}"
            );
        }
    }
}

#[test]
fn writes_of_two_clients_in_one_instant_overlap_as_they_do_for_the_checkers() {
    let steps = "  - write: {by: ann, key: x, value: 1}\n  - write: {by: ben, key: x, value: 2}";
    let text = picture(&question_after(steps));
    assert!(
        bars_of("Ben", &text)[0].0.start() < bars_of("Ann", &text)[0].0.end(),
        "{text}"
    );
}

#[test]
fn older_operations_give_way_and_are_counted() {
    let text = picture(&question_after(&"  - read: {by: ann, key: x}\n".repeat(30)));
    let left_out = 30 - bars_of("Ann", &text).len();
    assert!(
        text.contains(&format!("{left_out} earlier operations")),
        "{text}"
    );
}

#[test]
fn a_stale_read_is_named_only_after_the_question_and_no_bar_moves() {
    let steps = "  - write: {by: ann, key: x, value: 1}\n  - read: {by: ben, key: x}";
    let mut snapshot = question_after(steps);
    let asked = picture(&snapshot);
    snapshot.script.said = None;
    snapshot.script.focus.as_mut().expect("a step").step += 1;
    let answered = picture(&snapshot);
    assert!(
        !asked.contains("STALE") && answered.contains("read STALE"),
        "{answered}"
    );
    assert_eq!(bars_of("Ben", &asked), bars_of("Ben", &answered));
}

#[test]
fn a_key_that_the_script_is_done_with_gives_way_to_the_details() {
    let steps = "  - write: {by: ann, key: z, value: 1}\n  - {read: {by: ben, key: x, level: all}, show: operations}";
    let mut snapshot = question_after(steps);
    assert_eq!(bars_of("Ann", &picture(&snapshot)).len(), 1);

    // Without the step that judges the whole history, the first key no longer matters.
    Arc::make_mut(&mut snapshot.scenario).script.pop();
    let text = picture(&snapshot);
    assert!(bars_of("Ann", &text).is_empty(), "{text}");
    assert!(text.contains("read via b+a+c · took 200 ms"), "{text}");
}

#[test]
fn a_claim_of_linearizability_shows_where_each_operation_takes_effect() {
    let mut driver = Driver::built_in("lesson-histories");
    for _ in 0..12 {
        go_on(&mut driver, "a");
        let text = driver.text(80, 24);
        let point = |name| {
            let lane = text
                .lines()
                .find(|row| row.contains(&format!("{name} ·")))?;
            lane.chars().position(|sign| sign == '●')
        };
        if let [Some(ben), Some(ann), Some(cleo)] = ["Ben", "Ann", "Cleo"].map(point) {
            assert!(ben < ann && ann < cleo, "{text}");
            return;
        }
    }
    panic!("no step has the points");
}
