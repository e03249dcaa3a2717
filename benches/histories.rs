//! Measures the time to check generated histories: 1 to 50 clients, up to 100,000 operations, one
//! key or several, linearizable or not.
//!
//! Run it with `cargo bench --bench histories [-- --quick | --live]`. `--live` measures only what
//! checking a live run costs per frame. Times are wall time on all cores, and memory is that of the
//! largest search.

#![expect(clippy::print_stdout, reason = "a benchmark prints its results")]
#![expect(
    clippy::disallowed_methods,
    reason = "a benchmark reads the wall clock"
)]

use std::{num::NonZeroUsize, time::Instant};

use laggard_history::{
    History, HistoryOutcome, HistoryValue, ObjectModel, RecordedOperation, SourceLines,
    linear::{Budget, ObjectVerdict, judge},
};
use laggard_testkit::{TestRng, UnlessHalted as _};
use rand::{RngExt as _, SeedableRng as _};

/// The mix of operations in a history.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Load {
    /// Reads and writes, every value written once.
    Unique,
    /// Reads, writes and compare-and-set on five values. One operation in a hundred has an unknown
    /// outcome.
    Etcd,
    /// Gets and appends, now and then a put.
    Append,
    /// Adds, and a read of everything every thousand operations.
    Set,
}

/// The true state of one key while the history is generated.
#[derive(Clone, Default)]
struct Held {
    value: i64,
    text: String,
    members: Vec<i64>,
}

struct Call {
    recorded: RecordedOperation,
    takes_effect: u64,
}

fn generate(load: Load, clients: u64, keys: u64, count: u64, lie: Lie) -> History {
    let mut rng = TestRng::seed_from_u64(clients * 1_000 + keys);
    let mut free = vec![0_u64; usize::try_from(clients).expect("few")];
    let mut calls: Vec<Call> = Vec::new();
    for n in 0..count {
        let client = (0..free.len())
            .min_by_key(|client| free[*client])
            .expect("a client");
        let invoked = free[client] + rng.random_range(0..10);
        let takes_effect = invoked + rng.random_range(1..=50);
        let returned = takes_effect + rng.random_range(1..=50);
        free[client] = returned + 1;
        let mut recorded = RecordedOperation {
            process: client.to_string(),
            function: String::new(),
            key: Some(HistoryValue::Integer(
                i64::try_from(rng.random_range(0..keys)).expect("few"),
            )),
            argument: HistoryValue::Nil,
            result: HistoryValue::Nil,
            outcome: HistoryOutcome::Ok,
            invoked,
            returned: Some(returned),
            lines: SourceLines {
                invoked: 2 * calls.len() + 1,
                returned: Some(2 * calls.len() + 2),
            },
        };
        ask(load, n, &mut recorded, &mut rng);
        calls.push(Call {
            recorded,
            takes_effect,
        });
    }

    let mut order: Vec<usize> = (0..calls.len()).collect();
    order.sort_by_key(|call| calls[*call].takes_effect);
    let mut held: Vec<Held> = vec![Held::default(); usize::try_from(keys).expect("few")];
    for call in order {
        answer(&mut calls[call].recorded, &mut held);
    }

    if lie == Lie::Late {
        let start = calls.len() * 9 / 10;
        for call in &mut calls[start..] {
            if matches!(&*call.recorded.function, "read" | "get")
                && call.recorded.result != HistoryValue::Nil
            {
                call.recorded.result = wrong(load, &call.recorded.result);
                break;
            }
        }
    }

    let model = match load {
        Load::Unique => ObjectModel::Register,
        Load::Etcd => ObjectModel::CasRegister,
        Load::Append => ObjectModel::Kv,
        Load::Set => ObjectModel::Set,
    };
    let initial = if model.initial() == HistoryValue::Nil {
        HistoryValue::Integer(0)
    } else {
        model.initial()
    };
    let recorded = calls.into_iter().map(|call| call.recorded).collect();
    History::new(model, initial, recorded).expect("known operations")
}

/// Returns a plausible but wrong result for a read.
fn wrong(load: Load, result: &HistoryValue) -> HistoryValue {
    match (load, result) {
        (Load::Unique, _) => HistoryValue::Integer(1),
        (Load::Etcd, HistoryValue::Integer(value)) => HistoryValue::Integer((value + 1) % 5),
        (Load::Append, HistoryValue::Text(text)) => {
            HistoryValue::text(text.split_inclusive('y').next().unwrap_or(""))
        }
        (_, HistoryValue::Set(members)) => HistoryValue::set(members[1..].to_vec()),
        (_, other) => other.clone(),
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Lie {
    None,
    /// The history has one wrong read, nine tenths of the way through it.
    Late,
}

fn ask(load: Load, n: u64, recorded: &mut RecordedOperation, rng: &mut TestRng) {
    let number = |n: u64| HistoryValue::Integer(i64::try_from(n).expect("small"));
    let roll = rng.random_range(0..100);
    let (function, argument) = match load {
        Load::Unique if roll < 50 => ("read", HistoryValue::Nil),
        Load::Unique => ("write", number(n + 1)),
        Load::Etcd if roll < 34 => ("read", HistoryValue::Nil),
        Load::Etcd if roll < 67 => ("write", number(rng.random_range(0..5))),
        Load::Etcd => (
            "cas",
            HistoryValue::List(vec![
                number(rng.random_range(0..5)),
                number(rng.random_range(0..5)),
            ]),
        ),
        Load::Append if roll < 40 => ("get", HistoryValue::Nil),
        Load::Append if roll < 41 => ("put", HistoryValue::Text(String::new())),
        Load::Append => ("append", HistoryValue::Text(format!("x{n}y"))),
        Load::Set if n % 1_000 == 999 => ("read", HistoryValue::Nil),
        Load::Set => ("add", number(n)),
    };
    function.clone_into(&mut recorded.function);
    recorded.argument = argument;
    if load == Load::Etcd && rng.random_range(0..100) == 0 {
        recorded.outcome = HistoryOutcome::Unknown;
        recorded.returned = None;
        recorded.lines.returned = None;
    }
}

fn answer(recorded: &mut RecordedOperation, held: &mut [Held]) {
    let Some(HistoryValue::Integer(key)) = recorded.key else {
        return;
    };
    let held = &mut held[usize::try_from(key).expect("small")];
    match (&*recorded.function, &recorded.argument) {
        ("read", _) if !held.members.is_empty() => {
            recorded.result = HistoryValue::set(
                held.members
                    .iter()
                    .copied()
                    .map(HistoryValue::Integer)
                    .collect(),
            );
        }
        ("read", _) => recorded.result = HistoryValue::Integer(held.value),
        ("get", _) => recorded.result = HistoryValue::Text(held.text.clone()),
        ("write", HistoryValue::Integer(value)) => held.value = *value,
        ("put", HistoryValue::Text(text)) => held.text.clone_from(text),
        ("append", HistoryValue::Text(text)) => held.text += text,
        ("add", HistoryValue::Integer(member)) => held.members.push(*member),
        ("cas", HistoryValue::List(pair)) => match pair[..] {
            [HistoryValue::Integer(from), HistoryValue::Integer(to)] if from == held.value => {
                held.value = to;
            }
            _ => recorded.outcome = HistoryOutcome::Fail,
        },
        _ => {}
    }
}

fn main() {
    if std::env::args().any(|argument| argument == "--live") {
        return measure_live_judging();
    }
    println!(
        "{:<8} {:>7} {:>5} {:>10} {:>9} {:>10} {:>9} {:>9}  verdict",
        "load", "clients", "keys", "operations", "ms", "per second", "steps/op", "MiB"
    );
    let quick = std::env::args().any(|argument| argument == "--quick");
    let counts: &[u64] = if quick {
        &[2_000, 10_000]
    } else {
        &[10_000, 100_000]
    };
    for load in [Load::Unique, Load::Etcd, Load::Append, Load::Set] {
        for lie in [Lie::None, Lie::Late] {
            for (clients, keys) in [(1, 1), (5, 1), (10, 10), (50, 1), (50, 10)] {
                for count in counts {
                    row(load, clients, keys, *count, lie);
                }
            }
        }
    }
    measure_live_judging();
}

fn row(load: Load, clients: u64, keys: u64, count: u64, lie: Lie) {
    let history = generate(load, clients, keys, count, lie);
    let threads = std::thread::available_parallelism().unwrap_or(NonZeroUsize::MIN);
    let start = Instant::now();
    let judged = judge(
        &history,
        Budget {
            steps: 20_000_000,
            memory: 1 << 30,
        },
        threads,
    );
    let seconds = start.elapsed().as_secs_f64();
    let witness = judged.verdicts.iter().find_map(|verdict| match verdict {
        ObjectVerdict::Violated(Some(witness)) => Some(witness.operations.len()),
        _ => None,
    });
    let spent = judged
        .verdicts
        .iter()
        .filter(|verdict| matches!(verdict, ObjectVerdict::Exhausted(_)))
        .count();
    let verdict = match witness {
        Some(operations) => format!("violated, shown by {operations}"),
        None if spent > 0 => format!("unknown, {spent} keys"),
        None => "holds".to_owned(),
    };
    #[expect(
        clippy::cast_precision_loss,
        reason = "the table shows only a few digits"
    )]
    let [count, steps, bytes] = [count as f64, judged.steps as f64, judged.memory as f64];
    let mib = bytes / 1_048_576.0;
    println!(
        "{:<8} {clients:>7} {keys:>5} {count:>10} {:>9.0} {:>10.0} {:>9.1} {mib:>9.1}  {verdict}",
        format!("{load:?}"),
        seconds * 1e3,
        count / seconds,
        steps / count,
    );
}

/// Measures the cost of checking a live run for one frame: the first time, after a few more
/// operations, and without any change.
fn measure_live_judging() {
    use std::sync::Arc;

    use laggard_run::{Timeline, check::ConsistencyChecker};
    use laggard_sim::Seed;

    let yaml = "
title: A steady load
cluster: {replicas: [a, b, c], replication: {leaderless: {n: 3, write: quorum, read: one}}}
network: {latency: 20ms}
clients: [{name: ann, at: a}, {name: bob, at: b}, {name: cat, at: c}]
workload: {rate: 100/s, reads: 60%, keys: [x, y, z]}
";
    let scenario = laggard_testkit::scenario(yaml);
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(1));
    let mut judge = ConsistencyChecker::default();
    println!(
        "\n{:>12} {:>14} {:>14} {:>14}",
        "operations", "first, ms", "again, ms", "unchanged, ms"
    );
    for operations in [50, 200, 500, 1_000, 5_000] {
        while timeline.history().operations.forgotten()
            + (timeline.history().operations.len() as u64)
            < operations
        {
            timeline
                .step_within(laggard_sim::SimTime::MAX)
                .unless_halted();
        }
        let time = |judge: &mut ConsistencyChecker, timeline: &Timeline| {
            let start = Instant::now();
            let history = timeline.history();
            std::hint::black_box(judge.verdicts(
                history,
                timeline.generation(),
                timeline.ledger(),
                timeline.simulation(),
            ));
            start.elapsed().as_secs_f64() * 1e3
        };
        let first = time(&mut ConsistencyChecker::default(), &timeline);
        time(&mut judge, &timeline);
        let soon = timeline.position().time + laggard_sim::SimDuration::millis(50);
        timeline.advance_to(soon).unless_halted();
        let again = time(&mut judge, &timeline);
        let unchanged = time(&mut judge, &timeline);
        println!("{operations:>12} {first:>14.2} {again:>14.2} {unchanged:>14.3}");
    }
}
