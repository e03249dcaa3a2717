//! Laws about one random history in every layout and notation.

use laggard_history::{linear::ConsistencyCheck, models::ValueHistory};
use laggard_support::text::join;
use laggard_testkit::{TestRng, expect_at_least, rng, runs};
use rand::{RngExt as _, seq::IndexedRandom as _};
use regex_lite::Regex;
use strum::VariantArray;

use super::{READS, WRITES, pick};
use crate::exercise::{Exercise, Solution, clocks::ClockExercise};

/// An operation. All starts and ends of a history are different times.
struct Call {
    process: usize,
    is_write: bool,
    key: &'static str,
    value: &'static str,
    start: usize,
    end: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, VariantArray)]
enum Notation {
    Intervals,
    Bars,
    Events,
    EventsInWords,
    Table,
    TableOfParts,
    Rows,
    KeysAsSubscripts,
    CellsInRows,
    CellsInColumns,
}

/// The columns for one step of time, which have room for a bar.
const STEP_WIDTH: usize = 8;

impl Call {
    /// Returns `write` or `read`, with `K` and `V` replaced.
    fn spell(&self, write: &str, read: &str) -> String {
        let form = if self.is_write { write } else { read };
        form.replace('K', self.key).replace('V', self.value)
    }

    fn spell_anyhow(&self, rng: &mut TestRng) -> String {
        self.spell(pick(rng, WRITES), pick(rng, READS))
    }
}

/// Returns operations in the order of their starts.
fn random_calls(rng: &mut TestRng) -> Vec<Call> {
    let count = rng.random_range(2..8);
    let mut calls: Vec<Call> = Vec::new();
    let mut open: [Option<usize>; 3] = [None; 3];
    let mut now = 0;
    while calls.len() < count || open.iter().any(Option::is_some) {
        let process = rng.random_range(..open.len());
        if let Some(call) = open[process].take() {
            calls[call].end = now;
        } else if calls.len() < count {
            let key = pick(rng, "x|y");
            let is_write = rng.random();
            let written = calls.iter().filter(|call| call.is_write && call.key == key);
            let known: Vec<_> = written.map(|call| call.value).chain(["0"]).collect();
            let value = if is_write {
                pick(rng, "1|2|33")
            } else {
                known.choose(rng).expect("a value")
            };
            open[process] = Some(calls.len());
            calls.push(Call {
                process,
                is_write,
                key,
                value,
                start: now,
                end: now,
            });
        } else {
            continue;
        }
        now += 1;
    }
    calls
}

impl Notation {
    fn has_times(self) -> bool {
        !matches!(
            self,
            Self::Rows | Self::KeysAsSubscripts | Self::CellsInRows | Self::CellsInColumns
        )
    }

    fn write(self, calls: &[Call], rng: &mut TestRng) -> String {
        match self {
            Self::Rows => rows(calls, ":", |call, _| format!(" {}", call.spell_anyhow(rng))),
            Self::KeysAsSubscripts if has_private_keys(calls) => Self::Rows.write(calls, rng),
            Self::KeysAsSubscripts => rows(calls, ":", |call, _| call.spell(" W_K(V)", " RK(V)")),
            Self::CellsInRows => rows(calls, " |", |call, _| {
                format!(" {} | |", call.spell_anyhow(rng))
            }),
            Self::Intervals => rows(calls, ":", |call, _| {
                format!(" {} [{},{}]", call.spell_anyhow(rng), call.start, call.end)
            }),
            Self::Bars => rows(calls, ":", |call, used| {
                let gap = " ".repeat(call.start * STEP_WIDTH - used);
                let width = (call.end - call.start) * STEP_WIDTH - 1;
                format!("{gap}|{:-^width$}|", call.spell("WKV", "RKV"))
            }),
            Self::Events => events(calls, [": K.write(V)", ": K.read()"], [": K:void", ": K:V"]),
            Self::EventsInWords => events(
                calls,
                [" invokes put(K, V)", " invokes get(K)"],
                [" returns", " returns V"],
            ),
            Self::Table => table("| Process | Call | From | To |\n|-|-|-|-|", calls, |call| {
                let operation = call.spell_anyhow(rng);
                format!(
                    "| {} | {operation} | {} ms | 0.{:03} s |",
                    call.process, call.start, call.end
                )
            }),
            Self::TableOfParts => table(
                "Start time\tResponse\tClient\tOp\tKey\tValue",
                calls,
                |call| {
                    let parts = call.spell("write\tK\tV", "read\tK\tV");
                    format!("t{}\tt{}\tC{}\t{parts}", call.start, call.end, call.process)
                },
            ),
            Self::CellsInColumns => {
                let processes =
                    || (0..3).filter(|one| calls.iter().any(|call| call.process == *one));
                let mut lines = vec![join(processes().map(|one| format!("| P{one} ")), "")];
                for call in calls {
                    let cell = |one| {
                        if one == call.process {
                            call.spell("| W(K)V ", "| R(K)V ")
                        } else {
                            "| ".into()
                        }
                    };
                    lines.push(join(processes().map(cell), ""));
                }
                lines.join("|\n") + "|"
            }
        }
    }
}

/// Returns true if keys and processes match one to one, so that a subscript could be either.
fn has_private_keys(calls: &[Call]) -> bool {
    let matches = |one: &Call| {
        calls
            .iter()
            .all(|other| (one.key == other.key) == (one.process == other.process))
    };
    calls.iter().all(matches)
}

/// Writes a row for each process. `write` also gets the columns that its row has used.
fn rows(
    calls: &[Call],
    after_label: &str,
    mut write: impl FnMut(&Call, usize) -> String,
) -> String {
    let mut rows = [String::new(), String::new(), String::new()];
    for call in calls {
        let text = write(call, rows[call.process].len());
        rows[call.process] += &text;
    }
    let used = rows.iter().enumerate().filter(|(_, row)| !row.is_empty());
    join(
        used.map(|(process, row)| format!("P{process}{after_label}{row}")),
        "\n",
    )
}

fn events(calls: &[Call], starts: [&str; 2], ends: [&str; 2]) -> String {
    let mut events = vec![String::new(); 2 * calls.len()];
    for call in calls {
        for (time, [write, read]) in [(call.start, starts), (call.end, ends)] {
            events[time] = format!("P{}{}", call.process, call.spell(write, read));
        }
    }
    events.join("\n")
}

/// Writes the last operation first, because only the times may count.
fn table(heading: &str, calls: &[Call], row: impl FnMut(&Call) -> String) -> String {
    format!("{heading}\n{}", join(calls.iter().rev().map(row), "\n"))
}

#[test]
fn every_notation_of_a_history_gets_the_same_verdicts() {
    let mut rng = rng();
    for _ in 0..runs(20, 1_000) {
        let calls = random_calls(&mut rng);
        let mut expected = None;
        for &notation in Notation::VARIANTS {
            let text = notation.write(&calls, &mut rng);
            let exercise = Exercise::read("test", &text).unwrap_or_else(|error| panic!("{error}"));
            assert_eq!(exercise.spellings.len(), calls.len(), "{text}");
            let solution = Solution::new(exercise, ValueHistory::STEPS);
            let models = ConsistencyCheck::VARIANTS.iter();
            let outcomes: Vec<_> = models.map(|model| solution.outcome(*model)).collect();
            let expected = expected.get_or_insert_with(|| outcomes.clone());
            // Linearizability is the first model.
            let first = usize::from(!notation.has_times());
            assert_eq!(outcomes[first..], expected[first..], "{text}");
        }
    }
}

/// Returns all that was read from a text, but not its spelling.
fn reading(exercise: &Exercise) -> String {
    let Exercise {
        history,
        processes,
        keys,
        values,
        notes,
        ..
    } = exercise;
    format!("{history:?} {processes:?} {keys:?} {values:?} {notes:?}")
}

#[test]
fn changing_a_name_or_a_number_changes_what_is_read() {
    let token = Regex::new("[a-zA-Z]+|[0-9]+|[₁ᵢ]").expect("a pattern");
    let mut rng = rng();
    let mut accepted = 0;
    for _ in 0..runs(500, 10_000) {
        let notation = *Notation::VARIANTS.choose(&mut rng).expect("a notation");
        let text = notation.write(&random_calls(&mut rng), &mut rng);
        let before = reading(&Exercise::parse(&text).expect(&text));
        let tokens: Vec<_> = token.find_iter(&text).collect();
        let token = tokens.choose(&mut rng).expect("a token");
        let other = pick(&mut rng, "q|Zed|77");
        let changed = [&text[..token.start()], other, &text[token.end()..]].concat();
        if let Ok(exercise) = Exercise::parse(&changed) {
            assert_ne!(reading(&exercise), before, "{text}\n\n{changed}");
            accepted += 1;
        }
    }
    expect_at_least(accepted, 1_000, "changed texts that were accepted");
}

/// Returns a diagram of messages, or vectors.
fn random_clocks(rng: &mut TestRng) -> String {
    let parts: &[&str] = match rng.random_range(0..4) {
        0 => &[
            "P: a b c|Process P: a, b, c?",
            "Q: d e|Q: d / Q: e",
            "a -> e|messages: a → e, d -> c|P.1 --> Q.2",
            "|cut: b d|b?|initial: P=4, Q=2",
        ],
        1 => &[
            "P: a send(m)|P: broadcast(m) a",
            "Q: recv(m) b|Q: b deliver(m)",
            "|cut: a b",
        ],
        2 => &[
            "u = (4,3,2)|u: [4 3 2]|<4, 3, 2>",
            "v = (4,1,5)|[0,1,0] [1,1,0]",
        ],
        _ => &["u = {A:2, B:1}|D1([A, 2], [B, 1])", "v = {A:2, C=1}"],
    };
    let rows: Vec<_> = parts.iter().map(|choices| pick(rng, choices)).collect();
    rows.join(pick(rng, " / |\n"))
}

/// Returns all that `judge` reads from `text`, or else its error.
fn read_any(text: &str) -> Result<String, String> {
    match Exercise::parse(text) {
        Ok(exercise) => Ok(format!("{exercise:?}")),
        Err(_) if ClockExercise::is_meant(text) => ClockExercise::read("test", text)
            .map(|exercise| format!("{exercise:?}"))
            .map_err(|error| error.to_string()),
        Err(_) => Err(Exercise::read("test", text).expect_err(text).to_string()),
    }
}

#[test]
fn an_error_points_at_the_one_unknown_word() {
    let mut rng = rng();
    let mut refused = 0;
    for _ in 0..runs(600, 3_000) {
        let text = if rng.random_ratio(1, 3) {
            random_clocks(&mut rng)
        } else {
            let notation = *Notation::VARIANTS.choose(&mut rng).expect("a notation");
            notation.write(&random_calls(&mut rng), &mut rng)
        };
        read_any(&text).expect(&text);
        let Some((before, after)) = text.split_at_checked(rng.random_range(..=text.len())) else {
            continue;
        };
        // A word can only stand where a space can.
        if read_any(&format!("{before} {after}")).is_err() {
            continue;
        }
        let word = pick(&mut rng, "oops|later|Zed");
        let changed = format!("{before} {word} {after}");
        match read_any(&changed) {
            // The word may be the name of a process, an event or a value.
            Ok(read) => assert!(read.contains(word), "{changed}\nbecame {read}"),
            Err(error) => {
                let line = before.matches('\n').count() + 1;
                let column = before.chars().rev().take_while(|c| *c != '\n').count() + 2;
                assert!(
                    error.contains(&format!("test:{line}:{column}\n")),
                    "{changed}\n{error}"
                );
                refused += 1;
            }
        }
    }
    expect_at_least(refused, 900, "texts that were refused");
}
