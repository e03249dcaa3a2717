//! Each number in a lesson's caption, and each amber verdict beside it, has a claim.
//!
//! A number is claimed if a condition or a command near its sentence has it. The few that no
//! condition can state are listed here, each with its label in the picture or with its calculation.

use std::sync::LazyLock;

use laggard_run::script::{is_prompt, simple_conditions, submitted};
use laggard_sim::{
    SimDuration,
    action::{
        Condition, ExpectedOutcome, KeyOperation, OperationCondition, ReadCondition,
        ReplicaCondition,
    },
    scenario::{Scenario, ScriptStep, StepAction},
};
use laggard_testkit::{built_in, scenario};
use regex_lite::Regex;

use super::{
    course::{go_on, in_one_line},
    driver::{Driver, rows},
};
use crate::course::lessons::{lesson_name, sentences};

/// A lesson, words of a sentence, and the labels that must be drawn while that sentence is shown.
const DRAWN: &[(&str, &str, &[&str])] = &[
    ("why", "takes 140 ms", &["140 ms"]),
    ("replicas", "N = 3", &["3 copies"]),
    ("replicas", "W = 1", &["write waits for 1"]),
    ("replicas", "R = 1", &["read waits for 1"]),
    ("lag", "40 ms, Cork in 100 ms", &["40–100 ms"]),
    ("lag", "Perth in 250 ms", &["slow: 250 ms"]),
    (
        "quorum",
        "2 + 2 > 3",
        &["3 copies", "write waits for 2", "read waits for 2"],
    ),
    ("conflicts", "5 seconds fast", &["clock +5 s"]),
    ("conflicts", "timestamp of 0.5 s", &["stamped 0.5 s"]),
    ("conflicts", "timestamp 5.7 s", &["stamped 5.7 s"]),
    ("conflicts", "only 0.9 s", &["stamped 0.9 s"]),
    ("read-replicas", "in 1 ms", &["- 1 ms +"]),
    ("cap", "takes 140 ms", &["─ 140 ms ─"]),
    ("redis", "term 2", &["term 2"]),
    (
        "dynamo",
        "2 + 2 > 3",
        &["3 copies", "write waits for 2", "read waits for 2"],
    ),
    ("consensus", "term 1", &["term 1"]),
    ("consensus", "term 2", &["term 2"]),
    ("clocks", "adds 1 when", &["(1) write"]),
    ("clocks", "numbers and adds 1", &["(2) receive"]),
    ("clocks", "has (1)", &["(1) write"]),
    ("clocks", "has (3)", &["(3) write"]),
    ("clocks", "adds 1 to", &["[1 1 0]", "[1 2 0]"]),
    ("clocks", "[1 0 0]", &["[1 0 0]"]),
    ("clocks", "[1 2 0]", &["[1 2 0]"]),
    ("clocks", "adds 1 for", &["lilac 1 1 0"]),
    ("merging", "the 3 or the 2", &["had 0 2 2", "sent 3 0 3"]),
    ("merging", "Lima's count of 2", &["lima: 2"]),
    ("retries", "were 10 likes", &["initial value 10"]),
    ("retries", "initial 10", &["initial value 10"]),
    ("gossip", "1 of 64", &["rain v2: 1 ", "64 copies"]),
    ("gossip", "reach 15", &[" 15 "]),
    ("gossip", "4 replicas need 2.6", &[" 4 ", " 2.6"]),
    ("gossip", "16 need 6.4", &[" 16 ", " 6.4"]),
    ("gossip", "these 64", &["64 copies"]),
    ("gossip", "10 rounds", &["8 9 10"]),
    ("gossip", "2.6, 6.4", &[" 2.6", " 6.4"]),
    ("gossip", "9.6 and 12.1", &[" 9.6", " 12.1"]),
    ("gossip", "reached 63", &["snow v3: 63"]),
    ("gossip", "All 64", &["snow v3: 64"]),
    ("gossip", "32 keys", &["of 32 keys"]),
    ("gossip", "1 + 2 × 5 = 11 hashes", &["11 hashes"]),
    ("gossip", "and 1 key", &["and 1 of"]),
    ("gossip", "only 1 hash", &[" 1 hash and"]),
    ("caches", "delete (4)", &["4 delete"]),
    ("caches", "fill (5)", &["5 fill"]),
    ("caches", "db2 (4)", &["4 load"]),
    ("caches", "lease (3)", &["3 miss, gets lease"]),
    ("caches", "delete (2)", &["2 delete"]),
    ("caches", "of 10 s", &["TTL 10 s"]),
    ("ring", "N is 2", &["2 copies"]),
    ("ring", "2 + 1 replicas", &["waits for 2 + 1"]),
];

/// Returns the words of a lesson whose numbers follow from its settings and its writes.
fn calculated(name: &str, lesson: &Scenario) -> Vec<String> {
    let copies = i32::try_from(lesson.replicas.len()).expect("a few replicas");
    let power = |base: f64, exponent: i32| (0..exponent).fold(1.0, |product, _| product * base);
    match name {
        "lag" => {
            let fresh = copies - 1;
            let stale = 100.0 * (1.0 - power(f64::from(fresh) / f64::from(copies), 10));
            vec![format!("1 - ({fresh}/{copies})^10 = {stale:.0} %")]
        }
        "copies" => {
            let [up, down] = [0.9_f64, 0.1];
            let all = 100.0 * power(up, copies);
            let one = 100.0 * (1.0 - power(down, copies));
            vec![
                format!("up {:.0} %", 100.0 * up),
                format!("{up}^{copies} = {all:.0} %"),
                format!("1 - {down}^{copies} = {one:.2} %"),
            ]
        }
        "quorum" => {
            let number = |text: String| text.parse::<i64>().expect("a number");
            let written: Vec<_> = lesson.script.iter().filter_map(written_value).collect();
            let (_, savings) = lesson.initial.last().expect("the savings");
            let totals = written.last_chunk::<2>().expect("two totals").clone();
            let [alice, bob] = totals.map(|total| number(total) - number(savings.to_string()));
            vec![
                format!("add {alice}, and Bob wants to add {bob}"),
                format!("her extra {alice}"),
            ]
        }
        "cassandra" => {
            let policy = lesson.settings.leaderless().expect("no leader");
            let window = policy.hints.as_ref().expect("hints").window;
            vec![format!("first {} hours", window.as_secs_f64() / 3600.0)]
        }
        "read-replicas" => {
            let apply = &lesson.settings.sql().expect("SQL").apply[1];
            let apply = apply.to_string().replace("ms", " ms");
            vec![format!("busy for {apply}"), format!("busy replica {apply}")]
        }
        _ => Vec::new(),
    }
}

/// Returns a message for each number and each verdict without a claim in the frame of a prompt.
pub(super) fn unclaimed(driver: &mut Driver, preset: &str) -> Vec<String> {
    let name = lesson_name(preset);
    let snapshot = driver.snapshot();
    let script = &snapshot.scenario.script;
    let index = snapshot.script.next - 1;
    let said = in_one_line(script[index].prompt().expect("a prompt"));
    let buffer = driver.buffer(80, 24);
    let screen = in_one_line(&rows(&buffer).join(" "));
    let (picture, _) = screen.split_once(&said).expect("the prompt is shown");

    let mut faults = Vec::new();
    let mut report = |fault: String| faults.push(format!("{name}: {fault}: {said}"));
    let mut rest = said.clone();
    for (lesson, words, labels) in DRAWN {
        if *lesson == name && said.contains(words) {
            rest = rest.replace(words, "");
            for label in labels.iter().filter(|label| !picture.contains(**label)) {
                report(format!("{label:?} is not drawn"));
            }
        }
    }
    for words in calculated(name, &snapshot.scenario) {
        rest = rest.replace(&words, "");
    }
    let claimed: Vec<String> = steps_around(script, index)
        .iter()
        .flat_map(numbers_of_step)
        .collect();
    for number in numbers_in(&rest) {
        if !claimed.contains(&number) {
            report(format!("{number} has no claim"));
        }
    }

    let alarm = driver.ui.styles().alarm().bg;
    let mut cells = driver
        .ui
        .frame
        .cards
        .iter()
        .flat_map(|card| card.positions());
    let has_verdict = cells.any(|cell| Some(buffer[cell].bg) == alarm);
    // No condition describes a failed attempt of an operation that has not ended.
    let mut operations = snapshot.operations.operations.iter();
    let will_retry =
        operations.any(|operation| operation.answer.is_none() && operation.attempts.is_some());
    let is_claimed = script[index].claim.iter().any(claims_trouble);
    if has_verdict && !is_claimed && !will_retry {
        report("the verdict has no claim".into());
    }
    faults
}

/// Returns the steps that a prompt may speak of. They begin at the last prompt before the latest
/// action, and those of a question end at the next prompt.
fn steps_around(script: &[ScriptStep], prompt: usize) -> &[ScriptStep] {
    let action = script[..prompt].iter().rposition(|step| !is_prompt(step));
    let first = script[..action.unwrap_or(0)]
        .iter()
        .rposition(is_prompt)
        .unwrap_or(0);
    let next = (prompt + 1..script.len()).find(|step| is_prompt(&script[*step]));
    match (&script[prompt].action, next) {
        (StepAction::Predict { .. }, Some(next)) => &script[first..=next],
        _ => &script[first..=prompt],
    }
}

/// Returns the numbers in a text, with durations in the form of [`SimDuration`]. The digits of a name
/// such as `db1` are no number.
fn numbers_in(text: &str) -> Vec<String> {
    static NUMBER: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"\b\d+(\.\d+)?( m?s\b)?").expect("a pattern"));
    let normalize = |number: &str| {
        if !number.ends_with('s') {
            return number.to_owned();
        }
        let duration: SimDuration =
            serde_yaml::from_str(&number.replace(' ', "")).expect("a duration");
        duration.to_string()
    };
    NUMBER
        .find_iter(text)
        .map(|number| normalize(number.as_str()))
        .collect()
}

/// Returns the values and durations that a step writes, waits for or claims.
fn numbers_of_step(step: &ScriptStep) -> Vec<String> {
    let conditions = step.claim.iter().flat_map(simple_conditions);
    let mut numbers: Vec<String> = conditions.filter_map(number_of_condition).collect();
    if let StepAction::Pause(duration) = &step.action {
        numbers.push(duration.to_string());
    }
    numbers.extend(written_value(step));
    numbers
}

fn written_value(step: &ScriptStep) -> Option<String> {
    match &submitted(step)?.action {
        KeyOperation::Write { value, .. } => Some(value.to_string()),
        _ => None,
    }
}

fn number_of_condition(condition: &Condition) -> Option<String> {
    match condition {
        Condition::Replica {
            expected: ReplicaCondition::Holds(value),
            ..
        }
        | Condition::Cached {
            expected: ReplicaCondition::Holds(value),
            ..
        } => Some(value.to_string()),
        Condition::LastRead(ReadCondition::Returns(values)) => {
            values.first().map(ToString::to_string)
        }
        Condition::LastOperation {
            expected: OperationCondition::TookAtLeast(duration),
            ..
        }
        | Condition::TimeToConsistency {
            at_most: duration, ..
        }
        | Condition::Elapsed(duration) => Some(duration.to_string()),
        _ => None,
    }
}

/// Returns true if a claim says that something has gone wrong.
fn claims_trouble(claim: &Condition) -> bool {
    match claim {
        Condition::All(parts) => parts.iter().any(claims_trouble),
        Condition::Not(inner) => matches!(**inner, Condition::History { .. }),
        Condition::Violated { .. } => true,
        Condition::LastOperation {
            expected: OperationCondition::Outcome(outcome),
            ..
        } => *outcome != ExpectedOutcome::Ok,
        Condition::LastRead(ReadCondition::Stale(count))
        | Condition::LostWrites(count)
        | Condition::LostUpdates(count)
        | Condition::Refused(count)
        | Condition::TimedOut(count)
        | Condition::CountedTwice(count) => !count.contains(0),
        _ => false,
    }
}

#[test]
fn each_listed_figure_is_in_its_lesson() {
    for figures in DRAWN.chunk_by(|one, next| one.0 == next.0) {
        let text = sentences(&built_in(&format!("lesson-{}", figures[0].0))).join(" ");
        for (name, words, _) in figures {
            assert!(text.contains(words), "{name}: {words}");
        }
    }
}

#[test]
fn a_planted_number_or_verdict_is_found() {
    let text = built_in("lesson-lag").text;
    for (old, new, fault) in [
        ("Ann writes 13", "Ann writes 14", "14 has no claim"),
        ("pause: 150ms", "pause: 160ms", "150ms has no claim"),
        ("94 %", "95 %", "95 has no claim"),
        ("latency: 100ms", "latency: 90ms", "is not drawn"),
        (
            ", {read: last, stale: true}",
            "",
            "the verdict has no claim",
        ),
    ] {
        let mut driver = Driver::new(scenario(&text.replace(old, new)));
        let mut faults = Vec::new();
        while faults.is_empty() && driver.snapshot().script.upcoming.is_some() {
            go_on(&mut driver, "a");
            faults = unclaimed(&mut driver, "lesson-lag");
        }
        assert!(faults.concat().contains(fault), "{old}: {faults:?}");
    }
}
