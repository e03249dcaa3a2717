//! Measures how long a preset takes to load. The goal is 5 ms for 1,000 lines.
//!
//! Run it with `cargo bench --bench load`. The best time is the least affected by other processes.

#![expect(clippy::print_stdout, reason = "a benchmark prints its results")]
#![expect(
    clippy::disallowed_methods,
    reason = "a benchmark reads the wall clock"
)]

use std::{fmt::Write as _, time::Instant};

use laggard_preset::document::DocumentTree;

const RUNS: usize = 200;

fn main() {
    for lines in [100, 1_000, 10_000] {
        let text = preset(lines);
        let bytes = text.as_bytes();
        println!("{} lines, {} bytes", text.lines().count(), bytes.len());
        measure("places found", || {
            DocumentTree::new("bench.yaml", bytes).is_ok()
        });
        measure("and resolved", || {
            laggard_preset::parse("bench.yaml", bytes).is_ok()
        });
    }
}

fn measure(what: &str, load: impl Fn() -> bool) {
    let mut times: Vec<f64> = Vec::new();
    for _ in 0..RUNS {
        let start = Instant::now();
        assert!(load(), "the preset is valid");
        times.push(start.elapsed().as_secs_f64() * 1e3);
    }
    times.sort_by(f64::total_cmp);
    println!(
        "  {what}: best {:.2} ms, median {:.2} ms",
        times[0],
        times[RUNS / 2]
    );
}

/// Returns a preset of about `lines` lines whose script uses many kinds of steps.
fn preset(lines: usize) -> String {
    let mut text = String::from(
        "title: Long\ncluster:\n  replicas: [ams, lon, nyc, sfo, tyo]\n  replication: {leaderless: {n: 3}}\n\
         clients:\n  - {name: alice, at: ams}\n  - {name: bob, at: nyc}\ndata: {cart: tea}\nscript:\n",
    );
    let steps = [
        "  - write: {by: alice, key: cart, value: jam, level: quorum}\n",
        "  - after: 20ms\n    read: {by: bob, key: cart}\n    claim: {read: last, stale: false}\n",
        "  - partition: [[ams, lon], [nyc, sfo, tyo]]\n",
        "  - say: Something happens, and somebody explains it in a sentence of usual length.\n",
        "  - set: {link: {between: [ams, nyc]}, latency: {uniform: {min: 80ms, max: 120ms}}, loss: 0.5%}\n",
        "  - heal: all\n",
        "  - until: converged\n    within: 5s\n",
    ];
    let mut step = steps.iter().cycle();
    while text.lines().count() < lines {
        for _ in 0..40 {
            let _ = write!(text, "{}", step.next().copied().unwrap_or_default());
        }
    }
    text.push_str("expect:\n  - converged: {within: 3s}\n");
    text
}
