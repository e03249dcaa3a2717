//! Exports runs and reads them back with independent parsers.

use std::{collections::BTreeMap, num::NonZeroUsize, sync::Arc};

use laggard_history::{
    History, HistoryValue, ObjectModel,
    linear::{Budget, ObjectVerdict, judge},
};
use laggard_run::check::run_history::{RunOperation, Unmodelled};
use laggard_sim::{Seed, scenario::Scenario};
use laggard_testkit::{built_in, sample, scenario};

use super::*;

fn presets() -> impl Iterator<Item = (&'static str, Arc<Scenario>)> {
    sample(laggard_testkit::preset_names(), 5).map(|name| (name, Arc::new(built_in(name))))
}

fn written(scenario: &Arc<Scenario>, format: ExportFormat) -> String {
    ExportedRun::from_scenario(scenario, scenario.seed, format)
        .text(format, None)
        .unwrap_or_else(|refused| panic!("{refused:?}"))
}

/// Returns the events that ShiViz finds in `text`: all successive matches of `expression` in
/// multi-line mode.
fn matched(expression: &str, text: &str) -> String {
    let expression = regex_lite::Regex::new(&format!("(?m){expression}")).expect("an expression");
    let event = |found: regex_lite::Captures<'_>| {
        format!(
            "{}\n{} {}",
            &found["event"], &found["host"], &found["clock"]
        )
    };
    expression
        .captures_iter(text.trim())
        .map(event)
        .collect::<Vec<_>>()
        .join("\n")
}

/// Checks `log` against the rules of ShiViz. Returns the numbers of hosts and of events.
#[track_caller]
fn check_shiviz_log(log: &str) -> (usize, usize) {
    let (expression, rest) = log.split_once('\n').expect("an expression");
    let uploaded = rest.strip_prefix('\n').expect("no delimiter");
    // An upload strips the two header lines. Pasting keeps them in the text, and may use ShiViz's
    // default expression.
    let own = r"(?<event>.*)\n(?<host>\S*) (?<clock>\{.*\})";
    // The regular expressions are slow, so of a long log they get only the first events.
    let head = |text: &str, lines| text.lines().take(lines).collect::<Vec<_>>().join("\n");
    let lines = 2 * laggard_testkit::runs(20, 500) as usize;
    let events = head(uploaded, lines);
    let pasted = head(log, lines + 2);
    for (expression, text) in [(expression, &events), (expression, &pasted), (own, &pasted)] {
        assert_eq!(matched(expression, text), events);
    }
    let mut lines = uploaded.lines();
    let mut last: BTreeMap<String, BTreeMap<String, u64>> = BTreeMap::new();
    let mut named: Vec<String> = Vec::new();
    let mut events = 0;
    while let Some(event) = lines.next() {
        assert!(!event.is_empty(), "an event says what it is");
        let (host, clock) = lines
            .next()
            .and_then(|line| line.split_once(' '))
            .expect("a host and its clock");
        assert!(!host.is_empty() && !host.contains(char::is_whitespace));
        let clock: BTreeMap<String, u64> = serde_json::from_str(clock).expect("JSON");
        let before = last.entry(host.to_owned()).or_default();
        assert_eq!(
            clock.get(host).copied(),
            Some(before.get(host).copied().unwrap_or(0) + 1),
            "{event}"
        );
        for (other, count) in before.iter() {
            assert!(
                clock.get(other) >= Some(count),
                "{host} forgets {other}: {event}"
            );
        }
        assert!(clock.values().all(|count| *count > 0), "zeros are left out");
        *before = clock.clone();
        for (other, count) in clock {
            // A clock can only refer to events that appeared earlier in the log.
            let known = last
                .get(&other)
                .and_then(|theirs| theirs.get(&other))
                .copied()
                .unwrap_or(0);
            assert!(
                count <= known,
                "{host} knows event {count} of {other}, which has had {known}: {event}"
            );
            named.push(other);
        }
        events += 1;
    }
    assert!(
        named.iter().all(|host| last.contains_key(host)),
        "every host has an event"
    );
    (last.len(), events)
}

#[test]
fn every_preset_is_a_log_that_shiviz_reads() {
    for (name, scenario) in presets().filter(|(_, scenario)| scenario.workload.is_none()) {
        let (hosts, events) = check_shiviz_log(&written(&scenario, ExportFormat::Shiviz));
        assert!(
            hosts >= 2 && events >= 10,
            "{name}: {hosts} hosts, {events} events"
        );
    }
}

/// The clock of a receive event includes the clock of its send event.
#[test]
fn a_receive_comes_after_its_send() {
    let log = written(&Arc::new(built_in("split-brain")), ExportFormat::Shiviz);
    let lines: Vec<&str> = log.lines().skip(2).collect();
    let events: Vec<(&str, &str, BTreeMap<String, u64>)> = lines
        .chunks(2)
        .map(|pair| {
            let (host, clock) = pair[1].split_once(' ').expect("a clock");
            (pair[0], host, serde_json::from_str(clock).expect("JSON"))
        })
        .collect();
    let mut seen = 0;
    for (place, (text, host, clock)) in events.iter().enumerate() {
        let Some((from, what)) = text
            .strip_prefix("receives from ")
            .and_then(|rest| rest.split_once(": "))
        else {
            continue;
        };
        if !what.starts_with("write w") {
            continue;
        }
        let sending = format!("sends {host}: {what}");
        let sent = events[..place]
            .iter()
            .rev()
            .find(|(text, by, _)| *by == from && **text == *sending);
        let (_, _, sent) = sent.unwrap_or_else(|| panic!("nobody sent: {text}"));
        assert!(
            sent.iter()
                .all(|(other, count)| clock.get(other) >= Some(count)),
            "{text}"
        );
        seen += 1;
    }
    assert!(seen >= 5, "{seen} writes were heard");
}

#[test]
fn names_with_blanks_and_names_given_twice_are_hosts_of_their_own() {
    let mut scenario = scenario(TIMEOUTS);
    for (replica, name) in scenario.replicas.iter_mut().zip(["a b", "a_b", "c"]) {
        replica.name = name.into();
    }
    scenario.clients[0].name = "c".into();
    scenario.clients[1].name = "".into();
    let (hosts, _) = check_shiviz_log(&written(&Arc::new(scenario), ExportFormat::Shiviz));
    assert_eq!(hosts, 5);
}

fn verdicts(
    model: ObjectModel,
    recorded: Vec<laggard_history::RecordedOperation>,
) -> Vec<(Option<HistoryValue>, &'static str)> {
    let history = History::new(model, model.initial(), recorded).expect("known operations");
    let judged = judge(&history, Budget::default(), NonZeroUsize::MIN);
    let word = |verdict: &ObjectVerdict| match verdict {
        ObjectVerdict::Holds => "holds",
        ObjectVerdict::Violated(_) => "violated",
        ObjectVerdict::Exhausted(_) | ObjectVerdict::Abandoned | ObjectVerdict::NothingObserved => {
            "unknown"
        }
    };
    history
        .objects
        .iter()
        .map(|object| object.key.clone())
        .zip(judged.verdicts.iter().map(word))
        .collect()
}

#[test]
fn a_run_read_back_from_edn_or_json_is_judged_as_the_run_itself() {
    let mut judged = 0;
    let mut violated = 0;
    for (name, scenario) in presets() {
        let run = ExportedRun::from_scenario(&scenario, scenario.seed, ExportFormat::Edn);
        let keys = run.timeline.simulation().keys().to_vec();
        for key in std::iter::once(None).chain(keys.iter().map(|key| Some(&**key))) {
            let Ok(text) = run.text(ExportFormat::Edn, key) else {
                continue;
            };
            let id = key.map(|key| find_key(run.timeline.simulation(), key).expect("a key"));
            let modelled = run
                .history
                .modelled(id, run.timeline.simulation())
                .expect("it was written");
            let itself = verdicts(modelled.model, modelled.recorded());
            let read = laggard_history::formats::read(text.as_bytes(), None)
                .unwrap_or_else(|error| panic!("{name}: {error}\n{text}"));
            assert_eq!(verdicts(modelled.model, read.operations), itself, "{name}");
            if key.is_none() {
                let json = run.text(ExportFormat::Json, None).expect("any run");
                let read = laggard_history::formats::read(json.as_bytes(), None)
                    .unwrap_or_else(|error| panic!("{name}: {error}"));
                let [mut from_json, mut expected] =
                    [verdicts(modelled.model, read.operations), itself.clone()];
                from_json.sort();
                expected.sort();
                assert_eq!(from_json, expected, "{name} in JSON");
            }
            judged += 1;
            if itself.iter().any(|(_, verdict)| *verdict == "violated") {
                violated += 1;
            }
        }
    }
    laggard_testkit::expect_at_least(judged, 20, "histories");
    laggard_testkit::expect_at_least(violated, 3, "violations");
}

const TIMEOUTS: &str = "\
title: Timeouts
cluster:
  replicas: [ams, lon, nyc]
  replication:
    leaderless: {n: 3, write: all, read: all}
clients: [{name: alice, at: ams, timeout: 1s}, {name: bob, at: nyc, timeout: 1s}]
data: {k: \"a \\\"quoted\\\", text\"}
script:
  - isolate: nyc
  - write: {by: alice, key: k, value: 1}
  - pause: 2s
  - write: {by: alice, key: k, value: 2}
  - read: {by: bob, key: k}
  - pause: 2s
  - crash: lon
  - write: {by: alice, key: k, value: \"three, \\\"and\\\" more\"}
  - pause: 2s
  - restart: lon
  - heal: all
  - read: {by: bob, key: k}
";

#[test]
fn a_process_whose_outcome_is_unknown_does_nothing_more() {
    let run = ExportedRun::from_scenario(&Arc::new(scenario(TIMEOUTS)), Seed(1), ExportFormat::Edn);
    let text = run.text(ExportFormat::Edn, Some("k")).expect("a register");
    let mine: Vec<&str> = text
        .lines()
        .filter(|line| !line.contains(":nemesis"))
        .collect();
    let process = |line: &str| {
        let rest = line.split(":process ").nth(1).expect("a process");
        rest.split(',')
            .next()
            .expect("a number")
            .parse::<u64>()
            .expect("a number")
    };
    // The two clients and the writer of the initial value make three threads, so alice's process
    // number goes from 0 to 3 to 6.
    let exported: Vec<(u64, bool)> = mine
        .iter()
        .map(|line| (process(line), line.contains(":type :info")))
        .collect();
    let expected = [
        (2, false),
        (2, false),
        (0, false),
        (0, true),
        (3, false),
        (1, false),
        (3, true),
        (1, false),
        (6, false),
    ];
    assert_eq!(exported[..9], expected, "{text}");
    let mut ended = Vec::new();
    for (process, unknown) in exported {
        assert!(!ended.contains(&process), "{process} goes on");
        if unknown {
            ended.push(process);
        }
    }
    assert!(
        text.contains(r#":value "a \"quoted\", text""#)
            && text.contains(r#""three, \"and\" more""#),
        "{text}"
    );
}

#[test]
fn a_history_knows_who_was_asked_and_who_answered() {
    let run =
        ExportedRun::from_scenario(&Arc::new(scenario(TIMEOUTS)), Seed(1), ExportFormat::Json);
    let exported: Vec<String> = run
        .history
        .operations
        .iter()
        .map(describe_replicas)
        .collect();
    let expected = [
        "n0 asks 0 1 2, hears 0 1: Unknown",
        "n0 asks 0 1 2, hears 0 1: Unknown",
        "n2 asks 2 0 1, hears 2: Unknown",
    ];
    assert_eq!(exported[..3], expected);
    let last = exported.last().expect("operations");
    assert!(
        last.starts_with("n2 asks 2 0 1, hears 2 ") && last.ends_with(": Ok"),
        "{last}"
    );
    assert_eq!(run.history.faults.len(), 4);
}

fn describe_replicas(operation: &RunOperation) -> String {
    let list = |nodes: &[laggard_sim::NodeId]| {
        nodes
            .iter()
            .map(|node| node.0.to_string())
            .collect::<Vec<_>>()
            .join(" ")
    };
    let by = operation
        .coordinator
        .map_or_else(|| "nobody".to_owned(), |node| node.to_string());
    format!(
        "{by} asks {}, hears {}: {:?}",
        list(&operation.asked),
        list(&operation.answered),
        operation.outcome()
    )
}

/// Parses CSV as in RFC 4180.
fn table(text: &str) -> Vec<Vec<String>> {
    let mut rows = Vec::new();
    let mut row = vec![String::new()];
    let mut letters = text.chars().peekable();
    let mut quoted = false;
    while let Some(c) = letters.next() {
        let field = row.last_mut().expect("a field");
        match c {
            '"' if quoted && letters.next_if_eq(&'"').is_some() => field.push('"'),
            '"' => quoted = !quoted,
            c if quoted => field.push(c),
            ',' => row.push(String::new()),
            '\r' => {
                assert_eq!(letters.next(), Some('\n'));
                rows.push(std::mem::replace(&mut row, vec![String::new()]));
            }
            c => field.push(c),
        }
    }
    assert!(!quoted && row == [""], "the last line ends");
    rows
}

#[test]
fn every_preset_is_a_table_with_a_line_for_each_operation() {
    for (name, scenario) in presets().chain([("timeouts", Arc::new(scenario(TIMEOUTS)))]) {
        let run = ExportedRun::from_scenario(&scenario, scenario.seed, ExportFormat::Csv);
        let rows = table(&run.text(ExportFormat::Csv, None).expect("a table"));
        assert_eq!(rows.len(), run.history.operations.len() + 1, "{name}");
        assert!(rows.iter().all(|row| row.len() == rows[0].len()), "{name}");
    }
    let rows = table(&written(&Arc::new(scenario(TIMEOUTS)), ExportFormat::Csv));
    let value = rows[0]
        .iter()
        .position(|field| field == "value")
        .expect("a column");
    assert_eq!(rows[4][value], "three, \"and\" more");
}

#[test]
fn every_preset_is_json_that_names_its_schema_and_agrees_with_the_history() {
    for (name, scenario) in presets() {
        let run = ExportedRun::from_scenario(&scenario, scenario.seed, ExportFormat::Json);
        let text = run.text(ExportFormat::Json, None).expect("JSON");
        let exported: serde_json::Value = serde_json::from_str(&text).expect("JSON");
        assert_eq!(exported["schema"], "laggard-history/2");
        let operations = exported["operations"].as_array().expect("operations");
        assert_eq!(operations.len(), run.history.operations.len(), "{name}");
        assert_eq!(
            exported["faults"].as_array().map(Vec::len),
            Some(run.history.faults.len())
        );
        let tally = run.timeline.ledger().tally;
        let count = |test: &dyn Fn(&serde_json::Value) -> bool| {
            operations
                .iter()
                .filter(|operation| test(operation))
                .count() as u64
        };
        assert_eq!(
            count(&|operation| operation["action"] == "read" && operation["outcome"] == "ok"),
            tally.reads,
            "{name}"
        );
        assert_eq!(
            count(&|operation| operation["action"] != "read" && operation["outcome"] == "ok"),
            tally.writes,
            "{name}"
        );
        assert_eq!(
            count(&|operation| !operation["staleness"].is_null()),
            tally.stale_reads,
            "{name}"
        );
        assert_eq!(
            count(&|operation| operation["outcome"] == "fail"),
            tally.refused,
            "{name}"
        );
    }
}

#[test]
fn a_failed_operation_has_no_version_and_a_point_of_its_own_for_everything() {
    for (name, scenario) in presets() {
        let history =
            ExportedRun::from_scenario(&scenario, scenario.seed, ExportFormat::Json).history;
        let failed = |operation: &&RunOperation| {
            operation.outcome() == laggard_history::HistoryOutcome::Fail
        };
        assert!(
            history
                .operations
                .iter()
                .filter(failed)
                .all(|operation| operation.accepted.is_none()),
            "{name}"
        );
        let invoked = history.operations.iter().map(|operation| operation.invoked);
        let returned = history
            .operations
            .iter()
            .filter_map(|operation| operation.returned);
        let mut points: Vec<_> = invoked
            .chain(returned)
            .chain(history.faults.iter().map(|fault| fault.position))
            .collect();
        points.sort();
        assert!(
            points
                .iter()
                .zip(0..)
                .all(|(point, order)| point.order == order),
            "{name}"
        );
        assert!(points.is_sorted_by_key(|point| point.position), "{name}");
    }
}

#[test]
fn what_no_model_knows_is_refused_with_its_reason() {
    let edn = |name: &str, key: Option<&str>| {
        let scenario = Arc::new(built_in(name));
        ExportedRun::from_scenario(&scenario, scenario.seed, ExportFormat::Edn)
            .text(ExportFormat::Edn, key)
    };
    assert!(matches!(
        edn("counter", None),
        Err(ExportError::Unmodelled(Unmodelled::Counter(_)))
    ));
    assert!(matches!(
        edn("siblings", None),
        Err(ExportError::Unmodelled(Unmodelled::Siblings {
            count: 2,
            ..
        }))
    ));
    assert!(matches!(
        edn("split-brain", Some("nope")),
        Err(ExportError::NoSuchKey(_))
    ));
}

#[test]
fn the_same_preset_and_seed_give_the_same_bytes() {
    for name in ["split-brain", "favorite-color", "redis-failover"] {
        let scenario = Arc::new(built_in(name));
        for format in [
            ExportFormat::Shiviz,
            ExportFormat::Edn,
            ExportFormat::Json,
            ExportFormat::Csv,
        ] {
            assert_eq!(
                written(&scenario, format),
                written(&scenario, format),
                "{name}"
            );
        }
    }
}
