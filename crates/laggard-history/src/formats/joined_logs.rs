//! Laws on the times of events: the order of a file never yields a verdict that its times contradict.

use laggard_testkit_core::{TestRng, expect_at_least, runs, seeds};
use rand::{RngExt as _, SeedableRng as _, seq::SliceRandom as _};

use super::{build_history, place::ParseResult, read};
use crate::{
    history::ObjectModel,
    linear::{Budget, OverallVerdict, ThreadCount, judge},
};

#[derive(Debug, Clone)]
struct Event {
    process: usize,
    kind: &'static str,
    function: &'static str,
    value: u32,
    time: u32,
}

/// Returns the events of a few clients, in the order of their times. The last operation of a client
/// may never return.
fn history(rng: &mut TestRng) -> Vec<Event> {
    let mut open: Vec<Option<Event>> = vec![None; rng.random_range(2..=4)];
    let mut events = Vec::new();
    for time in 1..=rng.random_range(4..=14) {
        let process = rng.random_range(0..open.len());
        let event = if let Some(invocation) = open[process].take() {
            let kind = ["ok", "ok", "ok", "ok", "info", "fail"][rng.random_range(0..6)];
            Event { kind, ..invocation }
        } else {
            let invocation = Event {
                process,
                kind: "invoke",
                function: ["read", "write"][rng.random_range(0..2)],
                value: rng.random_range(0..2),
                time,
            };
            open[process].insert(invocation).clone()
        };
        events.push(Event {
            time: 10 * time,
            ..event
        });
    }
    events
}

/// Writes the events in one of three notations, and judges them.
fn verdict(events: &[Event], notation: u64) -> ParseResult<OverallVerdict> {
    let lines = events.iter().map(|event| {
        let Event {
            process,
            kind,
            function,
            value,
            time,
        } = event;
        let json = format!(
            r#""process": {process}, "type": "{kind}", "f": "{function}", "value": {value}"#
        );
        match notation % 3 {
            0 => format!(
                "{{:process {process} :type :{kind} :f :{function} :value {value} :time {time}}}"
            ),
            1 => format!(r#"{{{json}, "time": 1798732585.{time:03}}}"#),
            // Each client is in a zone of its own.
            _ => format!(
                r#"{{{json}, "time": "2026-12-01T1{process}:00:00.{time:03}+0{process}:00"}}"#
            ),
        }
    });
    let text = laggard_support::text::join(lines, "\n");
    let initial = crate::HistoryValue::Integer(0).into();
    let history = build_history(
        read(text.as_bytes(), None)?,
        ObjectModel::Register,
        Some(initial),
    )?;
    Ok(judge(&history, Budget::default(), ThreadCount::MIN).overall())
}

#[test]
fn joined_logs_get_the_verdict_of_their_history_or_are_refused() {
    let (mut judged, mut refused) = (0, 0);
    for seed in seeds(runs(1_000, 5_000)) {
        let mut rng = TestRng::seed_from_u64(seed);
        let mut events = history(&mut rng);
        let expected = verdict(&events, seed).expect("a history in order");
        let mut places = [0, 1, 2, 3];
        places.shuffle(&mut rng);
        events.sort_by_key(|event| places[event.process]);
        match verdict(&events, seed) {
            Ok(found) => {
                assert_eq!(found, expected, "history {seed}: {events:#?}");
                judged += 1;
            }
            Err(error) => {
                assert!(error.help.contains("sort the events by time"), "{error}");
                refused += 1;
            }
        }
    }
    expect_at_least(judged, 500, "joined logs with a verdict");
    expect_at_least(refused, 500, "refusals");
}

#[test]
fn jitter_is_neither_refused_nor_taken_for_a_violation() {
    for seed in seeds(runs(1_000, 5_000)) {
        let mut rng = TestRng::seed_from_u64(seed);
        let mut events = history(&mut rng);
        let expected = verdict(&events, seed).expect("a history in order");
        // An event may pass its neighbour.
        for event in &mut events {
            event.time += rng.random_range(0..20);
        }
        let found = verdict(&events, seed).unwrap_or_else(|error| panic!("{seed}: {error}"));
        if expected != OverallVerdict::Violated {
            assert_eq!(found, expected, "history {seed}: {events:#?}");
        }
    }
}
