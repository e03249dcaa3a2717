//! The shares of stale reads under load, against those measured on Redis 8.8 in front of
//! PostgreSQL 15. `--nocapture` prints them.

use std::sync::Arc;

use laggard_run::check::Ledger;
use laggard_sim::{Seed, Simulation, cache::CacheStrategy};
use laggard_testkit::{UnlessHalted as _, scenario};

use super::support::with_strategy;

/// The lowest and the highest measured percentage of each of [`CacheStrategy::ALL`], with loads
/// from the primary and from the standby.
const MEASURED: [[(f64, f64); 2]; 11] = [
    [(19.0, 20.0), (80.0, 83.0)],
    [(0.4, 0.6), (71.0, 73.0)],
    [(0.4, 1.0), (0.6, 1.0)],
    [(0.4, 1.0), (0.4, 1.1)],
    [(0.2, 0.4), (48.0, 51.0)],
    [(0.1, 0.3), (17.0, 17.0)],
    [(0.4, 0.5), (72.0, 75.0)],
    [(0.0, 0.0), (72.0, 75.0)],
    [(0.0, 0.0), (0.0, 0.0)],
    [(0.0, 0.0), (0.0, 0.0)],
    [(0.0, 0.0), (8.8, 8.8)],
];

/// As many runs as were measured for each cell, times four, because the small rates vary much.
const RUNS: u64 = 8;

/// The percentages of reads that were stale, and that reached the store.
struct Rates {
    stale: f64,
    loads: f64,
}

/// Plays the measured workload: 30 keys, each with 8 reads and 0.5 writes a second, for 60 s.
fn simulate(strategy: CacheStrategy, load_from: &str, runs: u64) -> Rates {
    let scenario = scenario(&format!(
        "title: Load
system: postgres
cluster: {{replicas: [db1, db2], replication: {{postgres: {{apply: 200ms}}}}}}
network: {{latency: 100us}}
cache: {{load_from: {load_from}, latency: 200us, pause: {{exponential: {{mean: 30ms}}}}}}
workload: {{rate: 255/s, reads: 94.12%, keys: 30, stop: 60s}}"
    ));
    let scenario = Arc::new(with_strategy(scenario, strategy));
    let mut reads = 0;
    let mut stale = 0;
    let mut loads = 0;
    for seed in 1..=runs {
        let mut simulation = Simulation::new(Arc::clone(&scenario), Seed(seed));
        let mut ledger = Ledger::new(&simulation);
        let mut facts = Vec::new();
        while simulation.workload_running() && simulation.step(&mut facts).unless_halted() {
            ledger.observe_all(&facts, &simulation);
            facts.clear();
        }
        reads += ledger.tally.reads;
        stale += ledger.tally.stale_reads;
        loads += ledger.tally.cache_loads;
    }
    let real = |count: u64| f64::from(u32::try_from(count).expect("a small count"));
    Rates {
        stale: 100.0 * real(stale) / real(reads),
        loads: 100.0 * real(loads) / real(reads),
    }
}

struct Cell {
    name: String,
    measured: f64,
    simulated: f64,
}

#[test]
#[ignore = "slow"]
#[expect(clippy::print_stdout, reason = "the book quotes these figures")]
fn stale_reads_keep_their_measured_order_and_size() {
    let mut cells = Vec::new();
    for (strategy, measured) in CacheStrategy::ALL.into_iter().zip(MEASURED) {
        for (load_from, (low, high)) in ["db1", "db2"].into_iter().zip(measured) {
            let name = format!("{} from {load_from}", strategy.name());
            let Rates { stale, loads } = simulate(strategy, load_from, RUNS);
            println!("{name}: {stale:.2} % stale (measured {low} to {high}), {loads:.1} % loads");
            cells.push(Cell {
                name,
                measured: f64::midpoint(low, high),
                simulated: stale,
            });
        }
    }
    for cell in &cells {
        if cell.measured > 5.0 {
            let ratio = cell.simulated / cell.measured;
            assert!(ratio < 1.5 && 1.0 / ratio < 1.5, "{}", cell.name);
        } else if cell.measured == 0.0 {
            assert!(cell.simulated == 0.0, "{}", cell.name);
        }
        for lower in cells
            .iter()
            .filter(|other| cell.measured > 2.0 * other.measured)
        {
            assert!(
                cell.simulated > lower.simulated,
                "{} against {}",
                cell.name,
                lower.name
            );
        }
    }
}

#[test]
fn a_second_delete_nearly_doubles_the_reads_at_the_store() {
    // Measured: 7 and 13 in 100 reads.
    let once = simulate(CacheStrategy::Delete, "db1", 1).loads;
    let twice = simulate(CacheStrategy::SecondDelete, "db1", 1).loads;
    assert!((6.0..8.5).contains(&once), "{once}");
    assert!((11.0..15.0).contains(&twice), "{twice}");
}
