//! Measures the speed of the engine relative to a plain event loop.
//!
//! Run it with `cargo bench --bench engine [-- --full] [--steps N] [--w1 | --seeks]`. It only
//! prints figures and never fails on time.
//!
//! Workload W1 has five replicas, 1,000 Poisson writes a second to random coordinators, 100 keys,
//! last-write-wins, exponential delays with a mean of 10 ms, and eight messages per write. W2 adds
//! nine reads at level ONE for each write.
#![expect(clippy::print_stdout, reason = "a benchmark prints its table")]

mod clock;
mod plain_loop;
mod w1;

use std::{hint::black_box, sync::Arc, time::Duration};

use laggard_run::Timeline;
use laggard_session::{AutoPause, LiveSession, SessionOptions};
use laggard_sim::{
    EventQueue, Fact, NodeId, Probability, RandomPurpose, RunPosition, Seed, SimDuration, SimTime,
    Simulation,
    net::{LatencyDistribution, LinkProfile, MessageSeedKey, Network},
    scenario::Scenario,
};
use laggard_testkit::UnlessHalted as _;
use laggard_view::ClockState;

use clock::{cpu_time, median, wall_time};
use plain_loop::PlainLoop;
use w1::{KEYS, steps_for, w1};

/// Mean time between two writes, in nanoseconds.
const GAP: f64 = 1e6;
const DELAY: SimDuration = SimDuration::millis(10);
const SEEK_STEPS: u64 = 100_000;

fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    let has_flag = |flag: &str| arguments.iter().any(|argument| argument == flag);
    let value_of = |flag: &str| {
        let index = arguments.iter().position(|argument| argument == flag)?;
        arguments.get(index + 1)
    };
    if has_flag("--memory-of-w1") {
        return print_peak_memory();
    }
    if has_flag("--seeks") {
        return measure_seeks();
    }

    let full = has_flag("--full");
    let asked = value_of("--steps").and_then(|steps| steps.parse().ok());
    let messages: u64 = asked.unwrap_or(if full { 8_000_000 } else { 800_000 });
    if let Some(word) = value_of("--only") {
        return run_only(word, messages);
    }

    let rounds = 3;
    println!("{messages} messages a row, median of {rounds} interleaved rounds, CPU time");
    compare_w1(messages, rounds);
    compare("W2", &W2, 20_000, messages, rounds);
    measure_short_runs();
    if has_flag("--w1") {
        return;
    }

    compare(
        "W1 with delays of 100 s",
        &PENDING,
        1_600_000,
        messages.min(400_000),
        if full { 3 } else { 1 },
    );
    measure_seeks();
    report_memory();
}

/// The rows of W1, at 5 replicas and at 500.
const ROWS: [(&str, Row); 10] = [
    ("plain BinaryHeap loop (= 1)", || {
        Box::new(Plain(PlainLoop::new(5, 1e7)))
    }),
    ("bare queue and network", || Box::new(Bare::new(5, DELAY))),
    ("simulation, facts into a Vec", || {
        Box::new(Engine::new(5, DELAY))
    }),
    ("timeline: ledger, journal, keyframes", || {
        Box::new(WithTimeline::new(5, DELAY))
    }),
    ("looked at: a snapshot every 50 ms", || {
        Box::new(Watched::new(5, DELAY))
    }),
    ("500 replicas: plain loop", || {
        Box::new(Plain(PlainLoop::new(500, 1e7)))
    }),
    ("500 replicas: bare queue and network", || {
        Box::new(Bare::new(500, DELAY))
    }),
    ("500 replicas: simulation", || {
        Box::new(Engine::new(500, DELAY))
    }),
    ("500 replicas: timeline", || {
        Box::new(WithTimeline::new(500, DELAY))
    }),
    ("500 replicas: looked at", || {
        Box::new(Watched::new(500, DELAY))
    }),
];

const W2: [(&str, Row); 3] = [
    ("W2: plain loop (= 1)", || {
        Box::new(Plain(PlainLoop::new(5, 1e7).with_reads()))
    }),
    ("W2: simulation", || {
        Box::new(Engine {
            simulation: Simulation::new(w2(), Seed(42)),
            facts: Vec::new(),
        })
    }),
    ("W2: timeline", || {
        Box::new(WithTimeline(Timeline::new(w2(), Seed(42))))
    }),
];

fn w2() -> Arc<Scenario> {
    let mut scenario = Arc::unwrap_or_clone(w1(5, DELAY));
    if let Some(workload) = &mut scenario.workload {
        workload.mean_interval = SimDuration(100_000);
        workload.reads = Probability::percent(90);
    }
    Arc::new(scenario)
}

/// W1 with delays of 100 seconds, which keeps about 800,000 messages in flight.
const PENDING: [(&str, Row); 4] = [
    ("800,000 pending: plain loop (= 1)", || {
        Box::new(Plain(PlainLoop::new(5, 1e11)))
    }),
    ("800,000 pending: bare queue and network", || {
        Box::new(Bare::new(5, SimDuration::secs(100)))
    }),
    ("800,000 pending: simulation", || {
        Box::new(Engine::new(5, SimDuration::secs(100)))
    }),
    ("800,000 pending: timeline", || {
        Box::new(WithTimeline::new(5, SimDuration::secs(100)))
    }),
];

/// Runs only the rows whose name contains `word`, for a profiler.
fn run_only(word: &str, messages: u64) {
    for (name, row) in ROWS
        .iter()
        .chain(&W2)
        .chain(&PENDING)
        .filter(|(name, _)| name.contains(word))
    {
        println!("{name}");
        row().run_to(messages);
    }
}

fn compare_w1(messages: u64, rounds: usize) {
    let medians = interleave(&ROWS, 20_000, messages, rounds);
    println!(
        "\n{:42} {:>10} {:>8} {:>12}",
        "W1", "ns/message", "ratio", "of itself at 5"
    );
    let half = ROWS.len() / 2;
    for (index, (name, _)) in ROWS.iter().enumerate() {
        let cost = medians[index];
        let plain = medians[index / half * half];
        let own = if index < half {
            String::new()
        } else {
            format!("{:.2}", cost / medians[index - half])
        };
        println!("{name:42} {cost:>10.0} {:>8.2} {own:>12}", cost / plain);
    }
}

/// Prints the cost of each row, and its ratio to the first row, which is the plain loop.
fn compare(title: &str, rows: &[(&str, Row)], warm_up: u64, messages: u64, rounds: usize) {
    let medians = interleave(rows, warm_up, messages, rounds);
    println!("\n{title:42} {:>10} {:>8}", "ns/message", "ratio");
    for ((name, _), cost) in rows.iter().zip(&medians) {
        println!("{name:42} {cost:>10.0} {:>8.2}", cost / medians[0]);
    }
}

type Row = fn() -> Box<dyn Subject>;

/// Something that delivers messages.
trait Subject {
    /// Runs until `messages` messages have arrived since the start.
    fn run_to(&mut self, messages: u64);
}

/// Returns each row's median cost in nanoseconds per message. The rows take turns in each round.
fn interleave(rows: &[(&str, Row)], warm_up: u64, messages: u64, rounds: usize) -> Vec<f64> {
    let mut costs = vec![Vec::new(); rows.len()];
    for _ in 0..rounds {
        for ((_, row), costs) in rows.iter().zip(&mut costs) {
            let mut subject = row();
            subject.run_to(warm_up);
            let start = cpu_time();
            subject.run_to(warm_up + messages);
            costs.push(cpu_time().saturating_sub(start).as_secs_f64() * 1e9 / as_f64(messages));
        }
    }
    costs.iter_mut().map(|costs| median(costs)).collect()
}

struct Plain(PlainLoop);

impl Subject for Plain {
    fn run_to(&mut self, messages: u64) {
        self.0.run_to(messages);
        black_box(self.0.checksum());
    }
}

/// The plain loop's workload on the engine's queue and network, without the rest of the engine.
struct Bare {
    queue: EventQueue<Flight>,
    network: Network,
    replicas: usize,
    held: Vec<[(u64, u64); KEYS]>,
    acks: Vec<u64>,
    writes: u64,
    messages: u64,
}

enum Flight {
    Work,
    Write {
        to: NodeId,
        from: NodeId,
        op: u64,
        key: usize,
        newer: (u64, u64),
    },
    Ack {
        to: NodeId,
    },
}

impl Bare {
    fn new(replicas: usize, mean: SimDuration) -> Self {
        let mut queue = EventQueue::default();
        queue.push(SimTime::ZERO, Flight::Work);
        Self {
            queue,
            network: Network::new(
                replicas,
                LinkProfile::plain(LatencyDistribution::Exponential { mean }),
            ),
            replicas,
            held: vec![[(0, 0); KEYS]; replicas],
            acks: vec![0; replicas],
            writes: 0,
            messages: 0,
        }
    }

    fn send(
        &mut self,
        now: SimTime,
        from: NodeId,
        to: NodeId,
        kind: u64,
        cause: u64,
        flight: Flight,
    ) {
        let name = MessageSeedKey {
            kind,
            cause,
            attempt: 0,
        };
        let fate = self.network.plan_delivery(Seed(42), from, to, name, now);
        self.queue.push(fate.arrives, flight);
    }

    fn store(&mut self, node: NodeId, key: usize, newer: (u64, u64)) {
        let held = &mut self.held[node.index()][key];
        *held = newer.max(*held);
    }

    fn work(&mut self, now: SimTime) {
        self.writes += 1;
        let op = self.writes;
        let mut stream = Seed(42).stream(RandomPurpose::Workload, [op, 0]);
        let gap = LatencyDistribution::Exponential {
            mean: SimDuration::millis(1),
        }
        .sample(&mut stream);
        let from = NodeId::at(stream.index(self.replicas));
        let key = stream.index(KEYS);
        let newer = (now.0, op);
        self.store(from, key, newer);
        for to in (0..self.replicas).map(NodeId::at).filter(|to| *to != from) {
            self.send(
                now,
                from,
                to,
                0,
                op,
                Flight::Write {
                    to,
                    from,
                    op,
                    key,
                    newer,
                },
            );
        }
        self.queue.push(now + gap, Flight::Work);
    }
}

impl Subject for Bare {
    fn run_to(&mut self, messages: u64) {
        while self.messages < messages {
            let Some((now, flight)) = self.queue.pop() else {
                return;
            };
            match flight {
                Flight::Work => self.work(now),
                Flight::Write {
                    to,
                    from,
                    op,
                    key,
                    newer,
                } => {
                    self.messages += 1;
                    self.store(to, key, newer);
                    self.send(now, to, from, 1, op, Flight::Ack { to: from });
                }
                Flight::Ack { to } => {
                    self.messages += 1;
                    self.acks[to.index()] += 1;
                }
            }
        }
    }
}

/// The simulation alone; its facts go into a vector that is emptied after each step.
struct Engine {
    simulation: Simulation,
    facts: Vec<Fact>,
}

impl Engine {
    fn new(replicas: usize, delay: SimDuration) -> Self {
        Self {
            simulation: Simulation::new(w1(replicas, delay), Seed(42)),
            facts: Vec::new(),
        }
    }
}

impl Subject for Engine {
    fn run_to(&mut self, messages: u64) {
        while steps_for(messages, self.simulation.scenario()) > self.simulation.position().step {
            self.simulation.step(&mut self.facts).unless_halted();
            black_box(&self.facts);
            self.facts.clear();
        }
    }
}

/// The simulation inside a timeline, with its ledger, journal and keyframes.
struct WithTimeline(Timeline);

impl WithTimeline {
    fn new(replicas: usize, delay: SimDuration) -> Self {
        Self(Timeline::new(w1(replicas, delay), Seed(42)))
    }
}

impl Subject for WithTimeline {
    fn run_to(&mut self, messages: u64) {
        while steps_for(messages, self.0.simulation().scenario()) > self.0.position().step {
            self.0.step_within(SimTime::MAX).unless_halted();
        }
    }
}

/// The session as the screen uses it, taking regular snapshots with verdicts and metrics.
struct Watched {
    live: LiveSession,
    looked: Duration,
}

impl Watched {
    fn new(replicas: usize, delay: SimDuration) -> Self {
        let start = SessionOptions {
            seed: Seed(42),
            auto_pause: AutoPause::Never,
            clock: ClockState::Running,
        };
        Self {
            live: LiveSession::new(w1(replicas, delay), start),
            looked: wall_time(),
        }
    }
}

impl Subject for Watched {
    fn run_to(&mut self, messages: u64) {
        let steps = steps_for(messages, self.live.timeline().simulation().scenario());
        while steps > self.live.timeline().position().step {
            self.live.advance(SimTime::MAX, 256);
            // Use the wall clock, because reading the CPU time costs as much as dozens of steps.
            if wall_time().saturating_sub(self.looked) >= Duration::from_millis(50) {
                let snapshot = self.live.snapshot();
                black_box((
                    &*snapshot.view,
                    &*snapshot.focus.convergence,
                    &*snapshot.findings.losses,
                    snapshot.dropped_messages(),
                ));
                self.looked = wall_time();
            }
        }
    }
}

/// Whole runs of the preset `quorum` with their verdicts, each with another seed.
fn measure_short_runs() {
    const RUNS: u64 = 5_000;
    let Ok(scenario) = laggard_screen::presets::find("quorum").map(Arc::new) else {
        return;
    };
    let start = cpu_time();
    for seed in (0..RUNS).map(Seed) {
        let timeline = laggard_explain::run(&scenario, seed, |_, _| {}).timeline;
        black_box(timeline.ledger().verdicts(timeline.simulation()));
    }
    println!(
        "\nruns of quorum a second: {:.0}",
        as_f64(RUNS) / cpu_time().saturating_sub(start).as_secs_f64()
    );
}

/// Random seeks in a session of W1.
fn measure_seeks() {
    let mut timeline = Timeline::new(w1(5, DELAY), Seed(42));
    let mut positions = vec![RunPosition::default()];
    while timeline.position().step < SEEK_STEPS {
        timeline.step_within(SimTime::MAX).unless_halted();
        positions.push(timeline.position());
    }
    let mut stream = Seed(7).stream(RandomPurpose::Workload, [0, 0]);
    let mut seek = |_| {
        let to = positions[stream.index(positions.len())];
        let start = wall_time();
        timeline.seek(to);
        wall_time().saturating_sub(start).as_secs_f64() * 1e3
    };
    let mut times: Vec<f64> = (0..200).map(&mut seek).collect();
    let middle = median(&mut times);
    println!(
        "\nseeks in {SEEK_STEPS} steps: median {middle:.1} ms, longest {:.1} ms",
        times[times.len() - 1]
    );
}

/// Measures peak memory in a child process, because the system reports it per process.
fn report_memory() {
    let probe = std::env::current_exe().and_then(|program| {
        std::process::Command::new(program)
            .arg("--memory-of-w1")
            .output()
    });
    if let Ok(output) = probe {
        println!(
            "\npeak memory of the timeline's W1: {}",
            String::from_utf8_lossy(&output.stdout).trim()
        );
    }
}

fn print_peak_memory() {
    let mut subject = WithTimeline::new(5, DELAY);
    subject.run_to(1_000_000);
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    println!("{}", peak.map_or("unknown here", str::trim));
}

#[expect(
    clippy::cast_precision_loss,
    reason = "counts of messages are far below 2^53"
)]
fn as_f64(count: u64) -> f64 {
    count as f64
}
