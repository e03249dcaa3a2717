//! Helpers that drive the network actor under tokio's paused clock.

use std::{sync::Arc, time::Duration};

use laggard_explain::EventLine;
use laggard_run::CommandSource;
use laggard_session::{
    ActorHandle, AutoPause, JournalFolder, JournalWriter, SessionOptions, SessionRequest,
    class::participants::Classroom, spawn, spawn_with_journal,
};
use laggard_sim::{
    ClientId, KeyId, NodeId, Seed, SimDuration, SimTime,
    action::{
        AntiEntropy, AntiEntropyMode, AntiEntropySchedule, ClientOperation, Command,
        ConsistencyLevel, DigestKind, KeyOperation, SettingChange,
    },
    data::Value,
    scenario::{Scenario, ScriptStep, StepAction},
};
use laggard_view::{ClockState, Snapshot};
use tokio::{
    task::JoinHandle,
    time::{Instant, sleep, timeout},
};

pub(crate) const X: KeyId = KeyId(0);

/// The limit for every wait. It is far longer than any test needs, which costs nothing under a
/// paused clock.
const WAIT_LIMIT: Duration = Duration::from_secs(1_000_000);

/// A running actor, with methods that send a request and wait for the resulting snapshot.
pub(crate) struct TestActor {
    pub(crate) handle: ActorHandle,
    pub(crate) task: JoinHandle<()>,
    begun: Instant,
}

pub(crate) fn ms(millis: u64) -> SimTime {
    SimTime(millis * 1_000_000)
}

pub(crate) fn wall_ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

#[expect(
    clippy::disallowed_methods,
    reason = "the test's clock, which is paused"
)]
fn wall_now() -> Instant {
    Instant::now()
}

impl TestActor {
    pub(crate) fn new(scenario: Scenario) -> Self {
        Self::with(scenario, AutoPause::Never)
    }

    pub(crate) fn with(scenario: Scenario, auto_pause: AutoPause) -> Self {
        let (handle, task) = spawn(
            Arc::new(scenario),
            SessionOptions {
                seed: Seed(42),
                auto_pause,
                clock: ClockState::Running,
            },
        );
        Self {
            handle,
            task,
            begun: wall_now(),
        }
    }

    pub(crate) fn with_journal(
        scenario: Scenario,
        folder: &JournalFolder,
        class: &Arc<Classroom>,
    ) -> Self {
        let start = SessionOptions {
            seed: Seed(42),
            auto_pause: AutoPause::Never,
            clock: ClockState::Running,
        };
        let journal = JournalWriter::new(Some(folder.clone()), Arc::clone(class));
        let (handle, task) = spawn_with_journal(Arc::new(scenario), start, journal);
        Self {
            handle,
            task,
            begun: wall_now(),
        }
    }

    pub(crate) fn send(&self, request: SessionRequest) {
        self.handle.requests.send(request).expect("an actor");
    }

    /// Sends a request, and returns the first snapshot after it.
    pub(crate) async fn request(&mut self, request: SessionRequest) -> Arc<Snapshot> {
        self.handle.snapshots.mark_unchanged();
        self.send(request);
        self.next().await
    }

    pub(crate) async fn execute(&mut self, command: Command) -> Arc<Snapshot> {
        self.request(SessionRequest::Execute(
            vec![command],
            CommandSource::Program,
        ))
        .await
    }

    /// Waits for the next snapshot that the actor publishes.
    pub(crate) async fn next(&mut self) -> Arc<Snapshot> {
        timeout(WAIT_LIMIT, self.handle.snapshots.changed())
            .await
            .expect("a snapshot")
            .expect("an actor");
        self.latest()
    }

    pub(crate) fn latest(&mut self) -> Arc<Snapshot> {
        Arc::clone(&self.handle.snapshots.borrow_and_update())
    }

    /// Returns the first snapshot that satisfies `condition`, beginning with the latest one.
    pub(crate) async fn until(&mut self, condition: impl Fn(&Snapshot) -> bool) -> Arc<Snapshot> {
        let mut snapshot = self.latest();
        while !condition(&snapshot) {
            snapshot = self.next().await;
        }
        snapshot
    }

    pub(crate) async fn until_wait_ends(&mut self) -> Arc<Snapshot> {
        self.until(|it| it.clock.run_until.is_none()).await
    }

    /// Lets `millis` of wall time pass, and returns a fresh snapshot.
    pub(crate) async fn after(&mut self, millis: u64) -> Arc<Snapshot> {
        sleep(wall_ms(millis)).await;
        self.request(SessionRequest::Frame).await
    }

    /// Lets `span` of wall time pass, and returns the number of snapshots published meanwhile.
    pub(crate) async fn published_in(&mut self, span: Duration) -> usize {
        self.handle.snapshots.mark_unchanged();
        let end = wall_now() + span;
        let mut count = 0;
        while let Ok(changed) = tokio::time::timeout_at(end, self.handle.snapshots.changed()).await
        {
            changed.expect("an actor");
            count += 1;
        }
        count
    }

    /// Returns the wall time since the start, in milliseconds.
    pub(crate) fn wall_millis(&self) -> u128 {
        self.begun.elapsed().as_millis()
    }
}

pub(crate) fn submit(at: u16, action: KeyOperation, level: Option<ConsistencyLevel>) -> Command {
    Command::Submit(ClientOperation {
        node: Some(NodeId(at)),
        level,
        ..ClientOperation::new(ClientId(0), X, action)
    })
}

pub(crate) fn write(at: u16, value: &str) -> Command {
    submit(at, KeyOperation::write(Value::text(value)), None)
}

pub(crate) fn read(at: u16) -> Command {
    submit(at, KeyOperation::Read, None)
}

pub(crate) fn latency(percent: u32) -> Command {
    Command::Set(SettingChange::LatencyPercent(percent))
}

/// Returns three replicas, 80 ms apart, that hold x = "tea".
pub(crate) fn three_replicas() -> Scenario {
    let mut scenario = Scenario::with_replicas(3);
    scenario.initial = vec![(X, Value::text("tea"))];
    scenario
}

/// Returns the three replicas with anti-entropy every 500 ms.
pub(crate) fn gossiping() -> Scenario {
    let mut scenario = three_replicas();
    scenario.settings.anti_entropy = AntiEntropySchedule::Periodic(AntiEntropy {
        every: SimDuration::millis(500),
        style: AntiEntropyMode::PushPull,
        fan_out: 1,
        digest: DigestKind::Full,
    });
    scenario
}

/// Returns the three replicas with a script that has one step for each action.
pub(crate) fn scripted(actions: impl IntoIterator<Item = StepAction>) -> Scenario {
    let mut scenario = three_replicas();
    scenario.script = (1..)
        .zip(actions)
        .map(|(line, action)| ScriptStep::new(line, action))
        .collect();
    scenario
}

/// Returns the value that replica `node` holds. Siblings are joined by `+`.
pub(crate) fn held(snapshot: &Snapshot, node: usize) -> String {
    let held = &snapshot.view.replicas[node].held[0];
    held.versions()
        .iter()
        .map(|version| version.value.to_string())
        .collect::<Vec<_>>()
        .join("+")
}

/// Returns the values of all replicas, as in `jam tea tea`.
pub(crate) fn all_held(snapshot: &Snapshot) -> String {
    (0..snapshot.view.replicas.len())
        .map(|node| held(snapshot, node))
        .collect::<Vec<_>>()
        .join(" ")
}

/// Returns the event lines, oldest first, in the form `80ms n2 has x=jam (v2)`.
pub(crate) fn event_lines(snapshot: &Snapshot) -> Vec<String> {
    let line = |event: &Arc<EventLine>| {
        format!(
            "{} {}",
            SimDuration(event.position.time.as_nanos()),
            event.text
        )
    };
    snapshot.recent.events.iter().rev().map(line).collect()
}
