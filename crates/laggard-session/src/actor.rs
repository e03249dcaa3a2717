//! The network actor drives a session in real time. It takes requests from a channel, maps wall
//! time to virtual time and publishes snapshots. No other part of the crate reads the wall clock.
//!
//! ```text
//!   requests ──► advance to now ──► execute ──► publish ──► sleep until the next event is due
//!                     ▲                                            │
//!                     └────────────────────────────────────────────┘
//! ```
//!
//! If no event is due, the network actor sleeps until the next request. A message keeps the delay
//! that it had when it was sent, so a change of settings affects only later messages. Every command
//! is written to the journal before a snapshot or an answer shows its effect.
//!
//! # Design
//!
//! The screen and all HTTP clients share one run. They send their requests to the one task that
//! owns the session, which gives all commands a single order. The log records that order, so a
//! replay does not depend on how the tasks were scheduled.
//!
//! A message in the simulated network is an event in the simulation's queue, and not a task that
//! sleeps. The wall clock thus decides when an event is shown and at which virtual time a request
//! arrives, but never the order of two events. A late timer cannot change the run, and a pause or
//! another speed only changes the mapping between the two clocks.
//!
//! Snapshots go through a `watch` channel, which keeps only the newest. A slow reader skips
//! snapshots, and never holds the actor up.
//!
//! # Limits
//!
//! - If the machine is too slow for the chosen speed, virtual time falls behind, and no event is
//!   dropped. The snapshot then reports the actual speed.
//! - A request waits while the actor works on a slice or makes a snapshot.
//! - During a burst of calls, snapshots are published about every 80 ms, or less often if they are
//!   expensive. A caller that must see its own effect asks for [`ActorHandle::fresh_snapshot`],
//!   or uses [`ActorHandle::inspect`], whose cost does not grow with the number of keys.
//! - The channels for requests are unbounded, so the senders must limit their own rate.
//!
//! # Logging
//!
//! The `tracing` events of the network actor name the kind of each request. They leave out its
//! contents, which may be secret.

pub(crate) mod journal_writer;
pub(crate) mod own_thread;

use std::{fmt, sync::Arc, time::Duration};

use laggard_run::{CommandSource, check::run_history::RunOperation};
use laggard_sim::{
    RunPosition, SimDuration, SimTime, Simulation,
    action::{Command, KeyOperation},
    scenario::Scenario,
};
use laggard_support::io::describe_io_error;
use laggard_view::{ClockState, Snapshot, Speed, sentences::CallError};
use serde::Serialize;
use tokio::{
    sync::{mpsc, oneshot, watch},
    task::JoinHandle,
    time::Instant,
};
use tracing::{debug, info, warn};

use crate::{
    actor::journal_writer::JournalWriter,
    class::copy::{CopyCall, CopyOperation},
    journal::{file::JournalFile, record::StatePart, saved_run::SavedRun},
    live_session::{
        COUNTDOWN_STEP, ExternalCall, LiveSession, PendingCall, SessionOptions,
        request::SessionRequest,
    },
};

/// A handle for sending requests to the network actor and receiving its snapshots. The actor stops
/// when all handles are dropped.
#[derive(Debug, Clone)]
pub struct ActorHandle {
    /// The channel for requests. The result of a request appears in the next snapshot.
    pub requests: mpsc::UnboundedSender<SessionRequest>,
    messages: mpsc::UnboundedSender<ActorMessage>,
    /// The latest snapshot. During a burst of calls it may be about 80 ms old. Use
    /// [`Self::fresh_snapshot`] to get the current state.
    pub snapshots: watch::Receiver<Arc<Snapshot>>,
}

type Responder<T> = oneshot::Sender<Result<T, CallError>>;

/// The result of a call, which has not been sent to the caller yet.
#[derive(Debug)]
struct CallAnswer {
    responder: Responder<RunOperation>,
    /// The position of the call's command, if it is a write that the journal must contain.
    write: Option<RunPosition>,
    result: Result<RunOperation, CallError>,
}

/// A function that reads the simulation, and sends its own result.
struct Inspection(Box<dyn FnOnce(&Simulation) + Send>);

impl fmt::Debug for Inspection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Inspection")
    }
}

/// A request with a sender that waits for the result.
#[derive(Debug)]
enum ActorMessage {
    Call(ExternalCall, Responder<RunOperation>),
    CopyCall(CopyCall, Responder<RunOperation>),
    Commands(Vec<Command>, CommandSource, Responder<()>),
    Inspect(Inspection),
    FreshSnapshot(Responder<()>),
    /// Carries the time until the screen asks for its next frame.
    FrameSnapshot(Duration, Responder<()>),
    AppendJournal(Responder<()>),
    KeepState(StatePart, serde_json::Value),
    Resume(Arc<SavedRun>, JournalFile),
}

impl ActorMessage {
    /// Logs the message, unless it is of a kind that comes with every frame or HTTP request.
    fn log(&self) {
        match self {
            Self::Call(call, _) => debug!(action = %call.action.verb(), "call received"),
            Self::CopyCall(..) => debug!("call for a copy of the run received"),
            Self::Commands(commands, ..) => {
                for command in commands {
                    debug!(command = %command.name(), "command received");
                }
            }
            Self::Resume(..) => info!("resuming a journal"),
            Self::Inspect(_)
            | Self::FreshSnapshot(_)
            | Self::FrameSnapshot(..)
            | Self::AppendJournal(_)
            | Self::KeepState(..) => {}
        }
    }
}

impl ActorHandle {
    async fn ask<T>(
        &self,
        message: impl FnOnce(Responder<T>) -> ActorMessage,
    ) -> Result<T, CallError> {
        let (responder, result) = oneshot::channel();
        self.messages
            .send(message(responder))
            .map_err(|_| CallError::Closed)?;
        result.await.unwrap_or(Err(CallError::Closed))
    }

    /// Performs one client operation, and waits for its answer at the speed of the clock.
    ///
    /// # Errors
    ///
    /// Fails if the operation cannot be submitted or its answer cannot arrive. An operation that
    /// the cluster refuses is not an error, but has that outcome.
    pub async fn call(&self, call: ExternalCall) -> Result<RunOperation, CallError> {
        self.ask(|responder| ActorMessage::Call(call, responder))
            .await
    }

    /// Performs one operation in a copy of the run, which answers at once.
    ///
    /// # Errors
    ///
    /// Fails if the playhead is in the past, if the copy cannot perform the operation or gives no
    /// answer, if the journal has no room for a write, or if the network actor has stopped.
    pub async fn call_copy(&self, call: CopyCall) -> Result<RunOperation, CallError> {
        self.ask(|responder| ActorMessage::CopyCall(call, responder))
            .await
    }

    /// Applies commands, even while the clock is paused.
    ///
    /// # Errors
    ///
    /// Fails if the simulation refuses a command, if the session is being replayed, if the
    /// journal has no room, or if the network actor has stopped.
    pub async fn command(
        &self,
        commands: Vec<Command>,
        cause: CommandSource,
    ) -> Result<(), CallError> {
        self.ask(|responder| ActorMessage::Commands(commands, cause, responder))
            .await
    }

    /// Lets `span` of virtual time pass as fast as possible, and then pauses the clock.
    ///
    /// # Errors
    ///
    /// Returns [`CallError::Closed`] if the network actor has stopped, and
    /// [`CallError::FloodedDuringCall`] if a flood has stopped the run.
    pub async fn wait(&mut self, span: SimDuration) -> Result<(), CallError> {
        let end = self.fresh_snapshot().await.run().position().time + span;
        self.requests
            .send(SessionRequest::Wait(span))
            .map_err(|_| CallError::Closed)?;
        let has_arrived = |snapshot: &Arc<Snapshot>| {
            snapshot.run().position().time >= end && snapshot.clock.state == ClockState::Stopped
        };
        let is_over =
            |snapshot: &Arc<Snapshot>| has_arrived(snapshot) || snapshot.flood().is_some();
        let last = self.snapshots.wait_for(is_over).await;
        match last.map_err(|_| CallError::Closed)?.flood() {
            Some(flood) => Err(CallError::FloodedDuringCall(flood)),
            None => Ok(()),
        }
    }

    /// Waits until all changes of the class so far are in the journal. Returns false if they could
    /// not be written.
    pub async fn append_journal(&self) -> bool {
        self.ask(ActorMessage::AppendJournal).await.is_ok()
    }

    /// Stores the state of the screen or the server in the journal of this run and of later runs.
    pub fn keep_state(&self, part: StatePart, state: &impl Serialize) {
        let state = serde_json::to_value(state).unwrap_or_default();
        drop(self.messages.send(ActorMessage::KeepState(part, state)));
    }

    /// Replaces the current run by replaying a journal, and continues to write to its file.
    /// Snapshots show the progress.
    pub fn resume(&self, saved: Arc<SavedRun>, file: JournalFile) {
        drop(self.messages.send(ActorMessage::Resume(saved, file)));
    }

    /// Asks for the snapshot of one frame of an animation, and returns when it is published. The
    /// caller will ask again after `interval`, so the network actor need not wake for the events
    /// until then.
    pub async fn publish_frame(&self, interval: Duration) {
        drop(
            self.ask(|responder| ActorMessage::FrameSnapshot(interval, responder))
                .await,
        );
    }

    /// Returns what `read` finds in the current simulation, which includes the effect of every
    /// earlier request and answered call. All other requests wait while `read` runs.
    ///
    /// # Errors
    ///
    /// Returns [`CallError::Closed`] if the network actor has stopped.
    pub async fn inspect<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Simulation) -> T + Send + 'static,
    ) -> Result<T, CallError> {
        self.ask(|responder| {
            let respond = |simulation: &Simulation| drop(responder.send(Ok(read(simulation))));
            ActorMessage::Inspect(Inspection(Box::new(respond)))
        })
        .await
    }

    /// Returns the current state, which includes the effect of every earlier request and answered
    /// call. If the network actor has stopped, it returns the last state.
    pub async fn fresh_snapshot(&self) -> Arc<Snapshot> {
        drop(self.ask(ActorMessage::FreshSnapshot).await);
        Arc::clone(&self.snapshots.borrow())
    }
}

/// Starts the network actor on the current tokio runtime, without a journal. It stops when all
/// handles are dropped.
pub fn spawn(scenario: Arc<Scenario>, start: SessionOptions) -> (ActorHandle, JoinHandle<()>) {
    spawn_with_journal(scenario, start, JournalWriter::default())
}

/// Like [`spawn`], but records the session with `journal` so that it can be resumed.
pub fn spawn_with_journal(
    scenario: Arc<Scenario>,
    start: SessionOptions,
    journal: JournalWriter,
) -> (ActorHandle, JoinHandle<()>) {
    info!(
        preset = scenario.title,
        seed = start.seed.0,
        "actor started"
    );
    let mut actor = Actor::new(LiveSession::in_slices(scenario, start), journal);
    let (requests, request_receiver) = mpsc::unbounded_channel();
    let (messages, message_receiver) = mpsc::unbounded_channel();
    let (publish, snapshots) = watch::channel(Arc::new(actor.live.snapshot()));
    let task = tokio::spawn(actor.run(request_receiver, message_receiver, publish));
    let handle = ActorHandle {
        requests,
        messages,
        snapshots,
    };
    (handle, task)
}

/// Maps wall time to virtual time, from an anchor on.
#[derive(Debug, Clone, Copy)]
struct VirtualClock {
    wall: Instant,
    time: SimTime,
    speed: Speed,
}

/// One moment on both clocks.
#[derive(Debug, Clone, Copy)]
struct ClockReading {
    wall: Instant,
    time: SimTime,
}

#[derive(Debug)]
struct Actor {
    live: LiveSession,
    journal: JournalWriter,
    clock: VirtualClock,
    /// The time at which the network actor's timer last woke it.
    woke_at: Instant,
    /// True if there is more work than fits into a slice, so that virtual time lags behind wall
    /// time.
    is_behind: bool,
    /// The moment at which the current measurement of the speed began.
    speed_measured_from: ClockReading,
    actual_speed: Option<f64>,
    pending_calls: Vec<(PendingCall, Responder<RunOperation>)>,
    /// Results wait here until the snapshot is published, because a caller may read it at once.
    answers: Vec<CallAnswer>,
    command_results: Vec<(Responder<()>, Result<(), CallError>)>,
    published_at: Instant,
    /// The deadline for the next snapshot, if calls have changed the run since the last one.
    publish_due: Option<Instant>,
    /// The time between two snapshots during a burst of calls.
    publish_interval: Duration,
    last_call: Option<Instant>,
    /// A screen will ask for its next frame before this time.
    next_frame_by: Option<Instant>,
    /// The time at which the countdown goes down next.
    countdown_due: Option<Instant>,
}

/// The maximum number of chunks that the network actor performs between two requests.
const CHUNKS_PER_SLICE: usize = SLICE_STEPS / STEPS_PER_CHUNK;
/// The maximum number of steps in a slice.
const SLICE_STEPS: usize = 20_000;
/// The wall time after which a slice ends early.
const SLICE_TIME: Duration = Duration::from_millis(20);
/// The number of steps between two readings of the wall clock.
const STEPS_PER_CHUNK: usize = 256;
/// The shortest sleep, however many events are due.
const MIN_SLEEP: Duration = Duration::from_millis(4);
/// The minimum time between two snapshots during a burst of calls. A class sends thousands of
/// requests a second, and one snapshot costs as much as many answers.
const PUBLISH_INTERVAL: Duration = Duration::from_millis(80);
/// During a burst, the time between snapshots is at least this multiple of the time to make one.
/// Drawing it takes about as long again, and the rest is left for answers.
const PUBLISH_COST_FACTOR: u32 = 4;
/// How late a screen may be with its next frame before the network actor continues on its own.
const FRAME_GRACE: Duration = Duration::from_millis(20);
/// The period over which the actual speed is measured.
const SPEED_WINDOW: Duration = Duration::from_millis(500);
/// The longest time that a request waits for the network actor to catch up on idle gossip.
const MAX_CATCH_UP_TIME: Duration = Duration::from_millis(500);

#[expect(
    clippy::disallowed_methods,
    reason = "the one function that reads the wall clock"
)]
fn wall_now() -> Instant {
    Instant::now()
}

impl Actor {
    fn new(mut live: LiveSession, journal: JournalWriter) -> Self {
        let (time, speed) = live.take_clock_change().unwrap_or_default();
        let now = wall_now();
        Self {
            live,
            journal,
            clock: VirtualClock {
                wall: now,
                time,
                speed,
            },
            woke_at: now,
            is_behind: false,
            speed_measured_from: ClockReading { wall: now, time },
            actual_speed: None,
            pending_calls: Vec::new(),
            answers: Vec::new(),
            command_results: Vec::new(),
            published_at: now,
            publish_due: None,
            publish_interval: PUBLISH_INTERVAL,
            last_call: None,
            next_frame_by: None,
            countdown_due: None,
        }
    }

    async fn run(
        mut self,
        mut requests: mpsc::UnboundedReceiver<SessionRequest>,
        mut messages: mpsc::UnboundedReceiver<ActorMessage>,
        publish: watch::Sender<Arc<Snapshot>>,
    ) {
        let mut class = self.journal.class.follow();
        loop {
            let wake = self.wake_at();
            let asleep = async {
                match wake {
                    Some(at) => tokio::time::sleep_until(at).await,
                    None => std::future::pending().await,
                }
            };
            let must_publish = tokio::select! {
                biased;
                request = requests.recv() => {
                    let Some(request) = request else {
                        // Records that did not fit on the disk get one more chance.
                        self.journal.append(&mut self.live);
                        info!("actor stopped");
                        return;
                    };
                    self.handle_all(request, &mut requests)
                }
                Some(message) = messages.recv() => {
                    self.receive_all(message, &mut messages, &mut requests)
                }
                Ok(()) = class.changed() => {
                    self.journal.append(&mut self.live);
                    if !self.has_new_warning(&publish) {
                        continue;
                    }
                    true
                }
                () = asleep => self.wake_up(),
            };

            self.run_for_callers();
            self.record_and_publish(must_publish, &publish);
            self.send_results();
            // Other tasks on this thread get a turn, however much there is to do.
            tokio::task::yield_now().await;
        }
    }

    /// Performs the steps that are due after a sleep. Returns true if a snapshot must be published
    /// at once.
    fn wake_up(&mut self) -> bool {
        self.woke_at = wall_now();
        self.catch_up();
        let is_due = self.publish_due.is_none_or(|at| at <= self.woke_at);
        let waits_for_frame = self.is_behind && self.expects_frame();
        is_due && !waits_for_frame
    }

    /// Appends to the journal, and then publishes a snapshot or sets the deadline for one.
    fn record_and_publish(&mut self, must_publish: bool, publish: &watch::Sender<Arc<Snapshot>>) {
        self.journal.append(&mut self.live);
        if must_publish
            || self.has_new_warning(publish)
            || self.publish_due.is_some_and(|at| at <= wall_now())
        {
            self.publish(publish);
        } else {
            self.publish_due
                .get_or_insert(self.published_at + self.publish_interval);
        }
    }

    /// Returns true if the journal has failed or recovered since the last snapshot.
    fn has_new_warning(&self, publish: &watch::Sender<Arc<Snapshot>>) -> bool {
        publish.borrow().session.journal_failure != self.journal.failure
    }

    /// Handles `first` and all waiting requests. Returns true if a snapshot must be published at
    /// once.
    fn handle_all(
        &mut self,
        first: SessionRequest,
        requests: &mut mpsc::UnboundedReceiver<SessionRequest>,
    ) -> bool {
        self.catch_up_fully();
        let mut must_publish = self.handle(first);
        while let Ok(request) = requests.try_recv() {
            must_publish |= self.handle(request);
        }
        must_publish
    }

    /// Handles `first` and all waiting messages. Returns true if a snapshot must be published at
    /// once.
    fn receive_all(
        &mut self,
        first: ActorMessage,
        messages: &mut mpsc::UnboundedReceiver<ActorMessage>,
        requests: &mut mpsc::UnboundedReceiver<SessionRequest>,
    ) -> bool {
        self.catch_up_fully();
        let mut must_publish = false;
        let mut next = Some(first);
        while let Some(message) = next {
            // A screen on another thread may have sent a request just before this message.
            while let Ok(request) = requests.try_recv() {
                must_publish |= self.handle(request);
            }
            must_publish |= self.receive(message);
            next = messages.try_recv().ok();
        }
        must_publish
    }

    fn send_results(&mut self) {
        self.collect_call_results();

        // Sending fails if the caller has stopped waiting, which is harmless.
        for mut answer in self.answers.drain(..) {
            let is_missing_from_journal = answer
                .write
                .is_some_and(|write| !self.journal.has_kept(write));
            if answer.result.is_ok() && is_missing_from_journal {
                answer.result = Err(CallError::NotKept);
            }
            drop(answer.responder.send(answer.result));
        }
        for (responder, result) in self.command_results.drain(..) {
            drop(responder.send(result));
        }
    }

    /// Publishes a snapshot and plans the next one. Outside a burst of calls, it first works on the
    /// diagnoses for one slice.
    fn publish(&mut self, publish: &watch::Sender<Arc<Snapshot>>) {
        let burst_end = self.burst_ends_at();
        if burst_end.is_none() {
            self.live.advance_diagnoses();
        }

        let began = wall_now();
        self.measure_speed();
        let mut snapshot = self.live.make_snapshot(burst_end.is_some());
        snapshot.clock.actual_speed = self.actual_speed;
        snapshot
            .session
            .journal_failure
            .clone_from(&self.journal.failure);
        if let Some(flood) = snapshot.flood()
            && publish.borrow().flood().is_none()
        {
            warn!(%flood, "a flood has stopped the run");
        }
        publish.send_replace(Arc::new(snapshot));
        self.apply_clock_change();

        self.published_at = wall_now();
        self.publish_due = burst_end;

        self.publish_interval =
            PUBLISH_INTERVAL.max((self.published_at - began) * PUBLISH_COST_FACTOR);
    }

    /// Handles a request. Returns true if a snapshot, which carries the result, must be published
    /// at once.
    fn handle(&mut self, request: SessionRequest) -> bool {
        let is_frame = matches!(request, SessionRequest::Frame);
        if !is_frame {
            debug!(request = %<&str>::from(&request), "request received");
        }
        let must_publish = !is_frame || self.may_publish_frame();
        self.next_frame_by = None;
        // The journal follows only the current run, so record that run before it is replaced.
        if request.may_leave_the_run() {
            self.journal.append(&mut self.live);
        }
        // The result is also the notification in the next snapshot.
        drop(self.live.handle(request));
        self.apply_clock_change();
        self.fast_forward();
        must_publish
    }

    /// Returns false during a burst of calls if the last snapshot is still new enough.
    fn may_publish_frame(&self) -> bool {
        self.burst_ends_at().is_none() || self.published_at + self.publish_interval <= wall_now()
    }

    /// Returns true if a screen is about to ask for a snapshot, so that one made now would be wasted.
    fn expects_frame(&self) -> bool {
        self.live.is_running() && self.next_frame_by.is_some_and(|at| wall_now() < at)
    }

    /// Returns the time at which the current burst of calls ends if no further call arrives.
    fn burst_ends_at(&self) -> Option<Instant> {
        self.last_call
            .map(|at| at + self.publish_interval)
            .filter(|end| *end > wall_now())
    }

    /// Handles a message. Returns true if a snapshot must be published at once. A
    /// participant's new client requires one, because the phone finds its place in the snapshot.
    fn receive(&mut self, message: ActorMessage) -> bool {
        message.log();
        let must_publish = match message {
            ActorMessage::Call(call, responder) => {
                let clients = self.client_count();
                let is_participant = call.participant.is_some();
                self.submit_call(call, responder);
                is_participant && self.client_count() != clients
            }
            ActorMessage::CopyCall(call, responder) => {
                let result = self.answer_from_copy(call);
                self.answers.push(CallAnswer {
                    responder,
                    write: None,
                    result,
                });
                false
            }
            ActorMessage::Commands(commands, cause, responder) => {
                let result = self
                    .reserve_journal()
                    .and_then(|()| self.live.submit_commands(commands, &cause));
                self.command_results.push((responder, result));
                true
            }
            ActorMessage::Inspect(Inspection(respond)) => {
                respond(self.live.timeline().simulation());
                // A call usually follows, and it should not have to wait for a snapshot.
                self.publish_due.get_or_insert(wall_now() + MIN_SLEEP);
                false
            }
            ActorMessage::FreshSnapshot(responder) => {
                self.command_results.push((responder, Ok(())));
                true
            }
            ActorMessage::FrameSnapshot(interval, responder) => {
                self.next_frame_by = Some(wall_now() + interval + FRAME_GRACE);
                self.command_results.push((responder, Ok(())));
                self.may_publish_frame()
            }
            ActorMessage::AppendJournal(responder) => {
                self.journal.append(&mut self.live);
                let result = if self.journal.has_unwritten() {
                    Err(CallError::NotKept)
                } else {
                    Ok(())
                };
                self.command_results.push((responder, result));
                false
            }
            ActorMessage::KeepState(part, state) => {
                self.journal.set_state(part, state);
                false
            }
            ActorMessage::Resume(saved, file) => {
                self.journal.append(&mut self.live);
                self.journal.resume(Arc::clone(&saved), file);
                self.live.resume(saved);
                true
            }
        };
        self.apply_clock_change();
        must_publish
    }

    fn submit_call(&mut self, call: ExternalCall, responder: Responder<RunOperation>) {
        self.last_call = Some(wall_now());

        // Reads continue while the disk is full, because they promise no durability.
        let reserved = if call.action == KeyOperation::Read {
            Ok(())
        } else {
            self.reserve_journal()
        };
        match reserved.and_then(|()| self.live.submit_call(call)) {
            Ok(pending) => self.pending_calls.push((pending, responder)),
            Err(error) => self.answers.push(CallAnswer {
                responder,
                write: None,
                result: Err(error),
            }),
        }
    }

    fn answer_from_copy(&mut self, call: CopyCall) -> Result<RunOperation, CallError> {
        if let CopyOperation::OwnKey { action, .. } = &call.operation
            && *action != KeyOperation::Read
        {
            self.reserve_journal()?;
        }
        self.live.answer_from_copy(call)
    }

    fn reserve_journal(&mut self) -> Result<(), CallError> {
        self.journal
            .reserve(&mut self.live)
            .map_err(|error| CallError::DiskFull(describe_io_error(&error)))
    }

    fn client_count(&self) -> usize {
        self.live.timeline().simulation().clients().len()
    }

    /// Advances virtual time for the calls that drive the clock themselves, for at most one slice.
    fn run_for_callers(&mut self) {
        let end = wall_now() + SLICE_TIME;
        while self.has_clock_advancing_call() && wall_now() < end {
            self.collect_call_results();
            if !self.has_clock_advancing_call() {
                break;
            }
            let had_event = self.live.run_next_event();
            if !had_event {
                for (call, _) in &mut self.pending_calls {
                    call.give_up();
                }
            }
        }
        self.apply_clock_change();
    }

    fn has_clock_advancing_call(&self) -> bool {
        self.pending_calls
            .iter()
            .any(|(call, _)| call.advances_clock())
    }

    fn collect_call_results(&mut self) {
        for (call, responder) in std::mem::take(&mut self.pending_calls) {
            match self.live.call_result(&call) {
                Some(result) => self.answers.push(CallAnswer {
                    responder,
                    write: call.write_position(),
                    result,
                }),
                None => self.pending_calls.push((call, responder)),
            }
        }
    }

    /// If the session has changed its clock, maps wall time to virtual time anew, restarts the
    /// measurement of the speed, and starts or ends the countdown.
    fn apply_clock_change(&mut self) {
        if let Some((time, speed)) = self.live.take_clock_change() {
            self.is_behind = false;
            self.actual_speed = None;
            self.speed_measured_from = ClockReading {
                wall: wall_now(),
                time,
            };
            let is_counting_down = self.live.is_counting_down();
            self.countdown_due = is_counting_down.then(|| wall_now() + COUNTDOWN_STEP);
            self.clock = VirtualClock {
                wall: wall_now(),
                time,
                speed,
            };
        }
    }

    /// Measures the actual speed while the simulation lags behind the wall clock.
    fn measure_speed(&mut self) {
        let start = self.speed_measured_from;
        let now = ClockReading {
            wall: wall_now(),
            time: self.live.timeline().position().time,
        };
        let elapsed = now.wall - start.wall;
        if !self.is_behind {
            if self.actual_speed.is_some() {
                info!("the simulation has caught up with the wall clock");
            }
            self.speed_measured_from = now;
            self.actual_speed = None;
        } else if elapsed >= SPEED_WINDOW {
            let speed = now.time.since(start.time).as_secs_f64() / elapsed.as_secs_f64();
            if self.actual_speed.is_none() {
                warn!(
                    actual_speed = speed,
                    "the simulation is falling behind the wall clock"
                );
            }
            self.speed_measured_from = now;
            self.actual_speed = Some(speed);
        }
    }

    /// Returns the time at which there is work to do, or `None` to sleep until the next request.
    fn wake_at(&self) -> Option<Instant> {
        let is_diagnosing = self.publish_due.is_none() && self.live.is_diagnosing();
        let is_fast_forwarding = self.live.fast_forward_to().is_some();
        if is_fast_forwarding || self.is_behind || is_diagnosing || self.has_clock_advancing_call()
        {
            return Some(wall_now());
        }

        // During a burst of calls this runs for each call, so it uses the cheaper query.
        let next = match self.publish_due {
            Some(_) => self.live.next_at(),
            None => self.live.next_visible_at(),
        };
        let mut earliest = self.woke_at + MIN_SLEEP;
        // Only a waiting caller needs an event sooner than the next frame does.
        if let Some(frame) = self.next_frame_by
            && self.pending_calls.is_empty()
        {
            earliest = earliest.max(frame);
        }

        let VirtualClock { wall, time, speed } = self.clock;
        let next = next.map(|next| (wall + speed.wall_duration(next.since(time))).max(earliest));
        let candidates = [next, self.publish_due, self.countdown_due];
        candidates.into_iter().flatten().min()
    }

    /// Performs a slice of the steps due by `until`. Returns true if more are due.
    fn advance(&mut self, until: SimTime) -> bool {
        let end = wall_now() + SLICE_TIME;
        let mut more = true;
        for _ in 0..CHUNKS_PER_SLICE {
            more = self.live.advance(until, STEPS_PER_CHUNK);
            if !more || wall_now() > end {
                break;
            }
        }
        self.apply_clock_change();
        more
    }

    fn fast_forward(&mut self) {
        if let Some(time) = self.live.fast_forward_to() {
            self.advance(time);
        }
    }

    /// Shortens the countdown by the seconds that have passed.
    fn count_down(&mut self) {
        while let Some(due) = self.countdown_due.filter(|due| *due <= wall_now()) {
            self.countdown_due = Some(due + COUNTDOWN_STEP);
            self.live.count_down();
            self.apply_clock_change();
        }
    }

    /// Performs a slice of the steps due by now.
    fn catch_up(&mut self) {
        self.count_down();
        self.fast_forward();
        if self.live.is_running() {
            let passed = self.clock.speed.virtual_span(wall_now() - self.clock.wall);
            self.is_behind = self.advance(self.clock.time + passed);
        }
    }

    /// Catches up with the wall clock before a request. After a long sleep only idle gossip is due,
    /// and the network actor performs all of it, so that the command gets the right time. If other
    /// events are due, the actor performs only one slice before it handles the request.
    fn catch_up_fully(&mut self) {
        let deadline = wall_now() + MAX_CATCH_UP_TIME;
        // The last check takes longer than an answer. A stopped clock has nothing to catch up on,
        // and during a burst the actor has not slept.
        let was_idle =
            self.live.is_running() && self.publish_due.is_none() && self.live.is_settled();
        self.catch_up();
        while was_idle && self.is_behind && wall_now() < deadline {
            self.catch_up();
        }
    }
}
