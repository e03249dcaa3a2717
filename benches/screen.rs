//! Measures how long a frame takes to draw, and how soon a seek appears on the screen.
//!
//! Run it with `cargo bench --bench screen [-- --quick] [--seeks]`. Times are wall time in
//! milliseconds. The benchmark never fails on time.
//!
//! - A *frame* is drawing the screen and writing its difference from the last frame to memory. The
//!   first frame of a snapshot also computes the lazy parts of that snapshot.
//! - A *snapshot* is the time that the actor takes to provide the state for a frame.
//! - A *seek* lasts from the key press to the output: moving the playhead, the snapshot and the
//!   frame.
#![expect(clippy::print_stdout, reason = "a benchmark prints its table")]

#[expect(dead_code, reason = "frames are too short for CPU time")]
mod clock;

use std::{sync::Arc, time::Duration};

use laggard_screen::tui::{
    frame::draw::present,
    keys::Action,
    state::{Effect, Ui, View},
};
use laggard_session::{ActorHandle, AutoPause, SessionOptions, SessionRequest, spawn};
use laggard_sim::{
    KeyId, Probability, RandomPurpose, Seed, SimDuration, SimTime,
    action::{AntiEntropy, AntiEntropyMode, AntiEntropySchedule, DigestKind},
    data::Value,
    net::{LatencyDistribution, LinkProfile, Network},
    scenario::{Scenario, WorkloadSpec},
};
use laggard_term::{
    screen::Screen,
    theme::{ColourDepth, Theme, ThemeKind, UNICODE},
};
use laggard_view::{ClockState, Snapshot};
use ratatui::layout::Size;
use strum::VariantArray;

use clock::{median, wall_time};

const SIZES: [Size; 2] = [Size::new(80, 24), Size::new(200, 55)];
const VIEWS: [View; 4] = [View::Replicas, View::Timeline, View::Metrics, View::Events];
const SEEK_STEPS: u64 = 100_000;

fn main() {
    let quick = std::env::args().any(|argument| argument == "--quick");
    let frames = if quick { 20 } else { 100 };
    if std::env::args().all(|argument| argument != "--seeks") {
        measure_frames(frames);
    }
    measure_seeks(if quick { 50 } else { 300 });
}

/// The actor, the screen, and a clock that only the benchmark moves.
struct Driver {
    runtime: tokio::runtime::Runtime,
    handle: ActorHandle,
    ui: Ui,
    screen: Screen,
}

impl Driver {
    fn new(scenario: Scenario, size: Size) -> Self {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .build()
            .expect("a runtime");
        let start = SessionOptions {
            seed: Seed(42),
            auto_pause: AutoPause::Never,
            clock: ClockState::Running,
        };
        let (handle, _task) = runtime.block_on(async { spawn(Arc::new(scenario), start) });
        let ui = Ui::new(Theme::new(ThemeKind::Dark, ColourDepth::Indexed), &UNICODE);
        Self {
            runtime,
            handle,
            ui,
            screen: Screen::new(size),
        }
    }

    fn snapshot(&self) -> Arc<Snapshot> {
        Arc::clone(&self.handle.snapshots.borrow())
    }

    /// Sends a request and waits for the resulting snapshot.
    fn ask(&mut self, request: SessionRequest) {
        self.handle.snapshots.mark_unchanged();
        self.handle.requests.send(request).expect("the actor lives");
        let snapshots = &mut self.handle.snapshots;
        self.runtime
            .block_on(async { snapshots.changed().await })
            .expect("the actor lives");
        let snapshot = self.snapshot();
        self.ui.on_snapshot(&snapshot);
    }

    fn act(&mut self, action: Action) {
        let snapshot = self.snapshot();
        let effects = self.ui.on_action(action, &snapshot);
        self.obey(effects);
    }

    fn obey(&mut self, effects: Vec<Effect>) {
        for effect in effects {
            if let Effect::Request(request) = effect {
                self.ask(request);
            }
        }
    }

    fn wait(&self, millis: u64) {
        self.runtime
            .block_on(async { tokio::time::sleep(Duration::from_millis(millis)).await });
    }

    /// Draws one frame and returns the number of bytes written.
    fn draw(&mut self) -> usize {
        let ui = &mut self.ui;
        let snapshot = Arc::clone(&self.handle.snapshots.borrow());
        self.screen
            .draw(|buffer| present(ui, &snapshot, buffer))
            .len()
    }

    fn turn_to(&mut self, view: View) {
        let place = View::VARIANTS
            .iter()
            .position(|other| *other == view)
            .unwrap_or(0);
        for _ in 0..place {
            self.act(Action::NextView);
        }
        self.draw();
    }
}

/// The durations of repeated measurements, in milliseconds.
#[derive(Default)]
struct Times(Vec<f64>);

impl Times {
    fn take<T>(&mut self, act: impl FnOnce() -> T) -> T {
        let start = wall_time();
        let result = act();
        self.0
            .push(wall_time().saturating_sub(start).as_secs_f64() * 1e3);
        result
    }

    /// `median / worst`.
    fn summary(mut self) -> String {
        let middle = median(&mut self.0);
        format!("{middle:.2} / {:.2}", self.0.last().copied().unwrap_or(0.0))
    }
}

/// Returns a cluster with a latency of two seconds and anti-entropy every three seconds.
fn slow(replicas: usize) -> Scenario {
    let mut scenario = Scenario::with_replicas(replicas);
    scenario.initial = vec![(KeyId(0), Value::text("blue"))];
    scenario.network = Network::new(
        replicas,
        LinkProfile::plain(LatencyDistribution::Fixed(SimDuration::secs(2))),
    );
    scenario.settings.timeout = SimDuration::secs(30);
    scenario.settings.anti_entropy = AntiEntropySchedule::Periodic(AntiEntropy {
        every: SimDuration::secs(3),
        style: AntiEntropyMode::PushPull,
        fan_out: 1,
        digest: DigestKind::Full,
    });
    scenario
}

fn measure_frames(frames: usize) {
    println!("median / worst of {frames} frames in ms; bytes of a frame on average");
    println!(
        "{:>8} {:>8} {:12} {:>16} {:>16} {:>16} {:>8}",
        "replicas", "size", "view", "still", "moving", "snapshot", "bytes"
    );
    for replicas in [6, 64, 1_000] {
        for size in SIZES {
            for view in VIEWS {
                let mut driver = Driver::new(slow(replicas), size);
                driver.turn_to(view);
                driver.act(Action::Write);
                driver.wait(1_000);
                driver.ask(SessionRequest::Frame);
                driver.draw();
                let mut still = Times::default();
                for _ in 0..frames {
                    assert_eq!(still.take(|| driver.draw()), 0, "nothing has changed");
                }
                let mut moving = Times::default();
                let mut snapshot = Times::default();
                let mut bytes = 0;
                for number in 0..frames {
                    if number % 50 == 0 {
                        driver.act(Action::Write);
                    }
                    driver.wait(50);
                    snapshot.take(|| driver.ask(SessionRequest::Frame));
                    bytes += moving.take(|| driver.draw());
                }
                println!(
                    "{replicas:>8} {:>8} {:12} {:>16} {:>16} {:>16} {:>8}",
                    format!("{}x{}", size.width, size.height),
                    view.name(),
                    still.summary(),
                    moving.summary(),
                    snapshot.summary(),
                    bytes / frames
                );
            }
        }
    }
}

/// Returns five replicas with 1,000 writes a second to 100 keys. Each write takes nine steps.
fn busy() -> Scenario {
    let mut scenario = Scenario::with_replicas(5);
    scenario.keys = (0..100).map(|number| format!("k{number}").into()).collect();
    let delay = LatencyDistribution::Exponential {
        mean: SimDuration::millis(10),
    };
    scenario.network = Network::new(5, LinkProfile::plain(delay));
    scenario.workload = Some(WorkloadSpec {
        max_operations: None,
        mean_interval: SimDuration::millis(1),
        reads: Probability::NEVER,
        keys: (0..100).map(KeyId).collect(),
        skew: 0.0,
        stop_at: None,
    });
    scenario
}

fn measure_seeks(seeks: usize) {
    println!(
        "\nseeks in {SEEK_STEPS} steps: median / worst of {seeks} in ms, from the key to the bytes"
    );
    println!(
        "{:12} {:>18} {:>18} {:>18}",
        "view", "random instant", "one event back", "a column back"
    );
    for view in [View::Replicas, View::Timeline, View::Events] {
        let mut driver = Driver::new(busy(), Size::new(120, 36));
        driver.act(Action::PauseOrRun);
        let mut until = SimTime::ZERO;
        while driver.snapshot().playhead.branch_end.step < SEEK_STEPS {
            until = until + SimDuration::millis(100);
            driver.ask(SessionRequest::SeekTime(until));
            while driver.snapshot().view.position.time < until {
                driver.wait(1);
            }
        }
        driver.turn_to(view);
        let head = driver.snapshot().playhead.branch_end;
        let mut stream = Seed(7).stream(RandomPurpose::Workload, [0, 0]);
        let mut random = Times::default();
        for _ in 0..seeks {
            let to = stream
                .index(usize::try_from(head.time.as_nanos() / 1_000).unwrap_or(usize::MAX))
                as u64
                * 1_000;
            random.take(|| {
                driver.ask(SessionRequest::SeekTime(SimTime(to)));
                driver.draw()
            });
        }
        let mut press = |action| {
            driver.act(Action::ToLatest);
            driver.draw();
            let mut times = Times::default();
            for _ in 0..seeks {
                times.take(|| {
                    driver.act(action);
                    driver.draw()
                });
            }
            assert!(driver.snapshot().playhead.is_in_past(), "the keys go back");
            times.summary()
        };
        let back = press(Action::StepBack);
        let column = if view == View::Timeline {
            press(Action::Up)
        } else {
            "-".into()
        };
        println!(
            "{:12} {:>18} {back:>18} {column:>18}",
            view.name(),
            random.summary()
        );
    }
}
