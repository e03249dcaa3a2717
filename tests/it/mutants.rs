//! Gives the real program valid presets in which words are replaced and lines are deleted or
//! repeated. Each mutant must be refused or checked, without a panic and within a memory limit. Run
//! times are printed but never asserted.
//!
//! `RUNS=50000 cargo test --release --test it mutants -- --nocapture` runs more mutants, and
//! `MUTANT=1234` prints one of them.

use std::{
    env, fs,
    io::{self, Write as _},
    process::Stdio,
    sync::{
        Mutex,
        atomic::{AtomicU64, Ordering},
    },
    thread,
    time::Duration,
};

use laggard_screen::presets::{builtin_presets, builtin_text};
use laggard_testkit::{TestRng, runs, seeds};
use rand::{RngExt as _, SeedableRng as _};

use crate::binary::raw_command;

/// The maximum memory that a preset may use, in megabytes.
const MAX_MEMORY_MB: u64 = 300;
/// Replacement words, some of which are valid in a preset and some not.
const POOL: &str = "0 1 2 3 4 7 64 500 1000 99999999 -1 0.5 0s 1ns 1ms 2s 10min 30d 3650d -3650d 100% 0% 50% one quorum all \
    a b c ams lon nyc oslo tokyo alice bob cart x on off ~ [] {} siblings gossip push pull settled converged none write read \
    delete crash restart freeze thaw isolate heal pareto: exponential: lognormal: normal: zone: skew: drift: +200ppm 10/s \
    5000/s 100000/s redis mongodb cassandra couchdb dynamodb cosmos riak 1000/s";

/// A valid preset with one to four changes.
fn mutant(number: u64) -> String {
    let mut rng = TestRng::seed_from_u64(number);
    let names: Vec<&str> = builtin_presets().map(|(name, _)| name).collect();
    let pool: Vec<&str> = POOL.split_whitespace().collect();
    let mut text = builtin_text(names[rng.random_range(0..names.len())])
        .expect("a preset")
        .to_owned();
    for _ in 0..=rng.random_range(0..4) {
        let mut lines: Vec<&str> = text.lines().collect();
        let line = rng.random_range(0..lines.len());
        match rng.random_range(0..8) {
            0 => drop(lines.remove(line)),
            1 => lines.insert(line, lines[line]),
            _ => {
                let is_part = |c: char| c.is_alphanumeric() || "%.+-/".contains(c);
                let words: Vec<&str> = text
                    .split(|c| !is_part(c))
                    .filter(|word| !word.is_empty())
                    .collect();
                let old = words[rng.random_range(0..words.len())];
                let from = old.as_ptr() as usize - text.as_ptr() as usize;
                let before = &text[..from];
                let after = &text[from + old.len()..];
                text = [before, pool[rng.random_range(0..pool.len())], after].concat();
                continue;
            }
        }
        text = lines.join("\n") + "\n";
    }
    text
}

/// The result of checking one mutant.
#[derive(Debug)]
struct Played {
    number: u64,
    exit: Option<i32>,
    errors: String,
    /// CPU time in seconds.
    time: f64,
    /// Peak memory in megabytes, or 0 if the system does not report it.
    memory: u64,
}

fn play(number: u64) -> Played {
    let mut command = raw_command();
    command
        .args(["check", "-"])
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::piped());
    let mut child = command.spawn().expect("a program");
    child
        .stdin
        .take()
        .expect("a pipe")
        .write_all(mutant(number).as_bytes())
        .expect("it reads");
    let errors = child.stderr.take().expect("a pipe");
    let errors = thread::spawn(move || io::read_to_string(errors).expect("UTF-8"));
    let process = child.id();
    let about =
        |file: &str| fs::read_to_string(format!("/proc/{process}/{file}")).unwrap_or_default();
    let mut time = 0.0;
    let mut memory = 0;
    let exit = loop {
        let status = about("status");
        let stat = about("stat");
        let peak = status
            .lines()
            .find_map(|line| line.strip_prefix("VmHWM:")?.trim().split(' ').next());
        memory = peak
            .and_then(|peak| peak.parse().ok())
            .map_or(memory, |peak: u64| peak / 1_000);
        let ticks = stat.split(' ').nth(13).and_then(|ticks| ticks.parse().ok());
        time = ticks.map_or(time, |ticks: f64| ticks / 100.0);
        if let Some(exit) = child.try_wait().expect("a child") {
            break exit.code();
        }
        thread::sleep(Duration::from_millis(5));
    };
    Played {
        number,
        exit,
        errors: errors.join().expect("no panic"),
        time,
        memory,
    }
}

#[test]
#[expect(clippy::print_stdout, reason = "prints the slowest mutants")]
fn whatever_comes_of_a_preset_is_refused_or_judged() {
    if let Some(number) = env::var("MUTANT")
        .ok()
        .and_then(|number| number.parse().ok())
    {
        let _ = writeln!(io::stderr(), "{}{:?}", mutant(number), play(number));
        return;
    }
    let count = runs(12, 670);
    let numbers = seeds(count);
    let next = AtomicU64::new(numbers.start);
    let played = Mutex::new(Vec::new());
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(|| {
                loop {
                    let number = next.fetch_add(1, Ordering::Relaxed);
                    if number >= numbers.end {
                        break;
                    }
                    let new = play(number);
                    let has_reason = !new.errors.contains("panicked")
                        && !new.errors.contains("this cannot be read");
                    let is_fine = matches!(new.exit, Some(0..=3)) && has_reason;
                    assert!(is_fine, "MUTANT={number} shows it\n{new:?}");
                    assert!(
                        new.memory <= MAX_MEMORY_MB,
                        "MUTANT={number} takes {} MB",
                        new.memory
                    );
                    played.lock().expect("no panic").push(new);
                }
            });
        }
    });
    let mut played = played.into_inner().expect("no panic");
    played.sort_by(|a, b| b.time.total_cmp(&a.time));
    let refused = played
        .iter()
        .filter(|mutant| mutant.exit == Some(2))
        .count();
    println!("{refused} of {count} were refused; those that took longest:");
    for Played {
        number,
        time,
        memory,
        ..
    } in played.iter().take(10)
    {
        println!("MUTANT={number}: {time:.1} s, {memory} MB");
    }
}
