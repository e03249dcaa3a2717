//! A running cluster: its state, how it begins, and how it performs its events.

use std::{mem, sync::Arc};

#[cfg(debug_assertions)]
use super::injected_bug::InjectedBug;
use super::{
    DisplayNames, EventQueue, Fact, NetworkMessage,
    catch_up::state::{CatchUp, DirectedLink},
    clients::{
        cache::state::{CacheState, CacheTimer},
        health_check::HealthCheck,
        state::{ClientState, OpenOperation},
        workload::WorkloadGenerator,
    },
    convergence::forecast::ForecastCache,
    halt_reason::Halt,
    key_names::KeyNames,
    members::transfer_state::Transfer,
    network::{
        broken_jobs::{BrokenJobs, JobEnds},
        connections::StalledConnections,
        index::LazyMessageIndex,
        message::HeldMessage,
    },
    replicas::{liveness::PeerLiveness, node::SimulatedNode},
};
use crate::{
    action::{ClientSpec, ClusterSettings},
    base::{
        KeyId, MessageId, NodeId, OperationId, OperationTable, RunPosition, Seed, SimDuration,
        SimTime, WriteId,
    },
    data::{
        CrdtState, Dot, KeyState, RevisionPath, Timestamp, Value, Version, VersionCounts,
        VersionVector,
    },
    net::{ActivePartitions, Network},
    protocol::{
        EventKind, Placement, ReplicaOutput, Timer, Topology, WriteAttempts,
        chain::ChainMaster,
        program::{CallRecord, ProgramFailure},
        sql::LockStore,
    },
    scenario::Scenario,
};

/// A running cluster at one instant.
///
/// Drive it with [`Self::apply`] (a command), [`Self::step`] (the next event) and
/// [`Self::advance_to`] (every event up to a time); read it with [`Self::view`] and the getters.
///
/// # Design
///
/// The replicas, the network and the clients are plain data in this one value. Whatever will happen
/// later is an event in one queue, and virtual time jumps from one event to the next. No thread
/// and no clock decides an order, so the same scenario, seed and commands give the same run.
///
/// A clone is a complete run that can continue on its own. That is how other crates rewind, count
/// down to an event and test a fix, without a second model of any protocol. To keep a clone cheap,
/// the simulation has no history. Each step appends its facts to a list that the caller owns.
///
/// The delay and the loss of a message are drawn from the seed and the identity of that message,
/// and not from one shared generator. An additional message therefore does not shift the draws for
/// other links, and two runs that differ in one setting stay comparable.
///
/// # Limits
///
/// - It cannot go back. To return to an instant, keep a clone and repeat the later commands.
/// - It does not judge. Whether a read was stale depends on the history, which `laggard-run` keeps.
/// - It shows one order of events for each seed. A run without an anomaly does not prove that the
///   settings rule the anomaly out.
/// - Its cost grows with the number of events, and one thread performs them all. Heartbeats and
///   gossip keep the queue from becoming empty, so a caller needs a time or a condition at which
///   to stop.
/// - With a user's program as the protocol, a run is repeatable only if that program is a pure
///   function.
#[derive(Debug, Clone)]
pub struct Simulation {
    // What is simulated.
    pub(super) scenario: Arc<Scenario>,
    pub(super) seed: Seed,
    pub(super) settings: ClusterSettings,
    pub(super) topology: Topology,
    pub(super) keys: Arc<KeyNames>,
    pub(super) names: DisplayNames,

    // Time and events.
    pub(super) now: SimTime,
    pub(super) step: u64,
    /// The steps that were counted in quiet time, but not performed.
    pub(super) passed_steps: u64,
    /// The number of steps that were done before the clock reached `now`.
    pub(super) steps_before_now: u64,
    pub(super) queue: EventQueue<ScheduledEvent>,
    pub(super) forecasts: ForecastCache,

    // The network. Messages in flight are events in `queue`.
    pub(super) network: Network,
    pub(super) partitions: ActivePartitions,
    pub(super) next_message: MessageId,
    pub(super) message_index: LazyMessageIndex,
    pub(super) held_messages: Vec<HeldMessage>,
    pub(super) stalled_connections: StalledConnections,
    pub(super) broken_jobs: BrokenJobs,
    pub(super) catch_up: CatchUp,

    // The replicas.
    pub(crate) nodes: Vec<SimulatedNode>,
    /// The beliefs that all replicas share if there is no failure detector. Replicas then notice a
    /// crash at once, because connections are refused, but they do not notice a partition or a
    /// freeze.
    pub(super) shared_liveness: PeerLiveness,
    pub(super) next_write: WriteId,
    pub(super) version_counts: VersionCounts,
    /// The change of members that is under way.
    pub(super) transfer: Option<Box<Transfer>>,

    // The clients.
    pub(super) clients: Vec<ClientState>,
    /// The name and the initial settings of each client.
    pub(super) client_specs: Arc<Vec<ClientSpec>>,
    pub(super) open: OperationTable<OpenOperation>,
    pub(super) next_op: OperationId,
    /// An upper bound on the number of operations that wait for their replicas to catch up.
    pub(super) waiting_operations: usize,
    /// True while a [`ScheduledEvent::DriverCheck`] is in the queue.
    pub(super) has_driver_check: bool,
    /// `None` until a client repeats a write.
    pub(super) attempts: Option<Arc<WriteAttempts>>,
    pub(super) workload: WorkloadGenerator,
    pub(super) cache: Option<Box<CacheState>>,

    // Services that only some protocols use.
    /// The process that decides the order of a chain.
    pub(crate) master: ChainMaster,
    /// Patroni's etcd.
    pub(crate) etcd: LockStore,
    /// The first failure of a user's program.
    pub(crate) program_failure: Option<Arc<ProgramFailure>>,
    /// The total size of the lists that the messages in the queue carry.
    pub(super) kilobytes_in_flight: u64,
    /// The calls of that program, while they are recorded.
    pub(crate) recorded_calls: Option<Vec<CallRecord>>,
    /// The load balancer's checks of each server, for each pool. Empty without Patroni.
    pub(super) health_checks: Vec<[HealthCheck; 2]>,

    // Buffers of the current step.
    /// The caller's list of facts, borrowed for one step. It is empty between steps.
    pub(super) facts: Vec<Fact>,
    /// The outputs of the replica that is acting. The list keeps its memory between steps.
    pub(super) outputs: Vec<ReplicaOutput>,
    #[cfg(debug_assertions)]
    pub(super) injected_bug: Option<InjectedBug>,
}

/// An event in the queue. Callers never see these, only the facts that result from them.
#[derive(Debug, Clone)]
#[repr(u64)]
pub(super) enum ScheduledEvent {
    /// A message reaches its receiver.
    Arrival(NetworkMessage),
    /// A replica's next round of anti-entropy is due.
    Gossip(NodeId),
    /// A timer that a replica has set. It is ignored if the replica has crashed since, which `life`
    /// shows.
    Timer {
        node: NodeId,
        life: u32,
        timer: Timer,
    },
    /// A client stops waiting for its answer.
    Timeout(OperationId),
    /// A read tries again. It has waited at a replica without a copy, or has paused after a miss.
    ReadRetry(OperationId),
    /// A write is sent again, because the pause after its failed attempt is over.
    WriteRetry(OperationId),
    /// The workload submits its next operation. The event is ignored if the workload has been
    /// restarted since, which `era` shows.
    WorkloadOperation { era: u32 },
    /// The balancer asks every Patroni for its role.
    HealthCheck,
    /// The clients' drivers look for the primary. This recurs only while they have open operations.
    DriverCheck,
    /// A replication job that broke off is tried again.
    JobTry(JobEnds),
    /// Anti-entropy after a fault may have a push to send.
    CatchUp(DirectedLink),
    /// A message of the cache arrives, or one of its timers fires.
    Cache(CacheTimer),
    /// A change of members takes its next step.
    Transfer,
}

impl Simulation {
    /// Returns the seed with which the run began.
    pub fn seed(&self) -> Seed {
        self.seed
    }

    /// Draws all later delays, losses and timers from another seed. This is for experiments on a
    /// copy, because no log can reproduce such a run. It does not suit a user's program, whose values
    /// are marked with the seed.
    pub fn reseed(&mut self, seed: Seed) {
        self.seed = seed;
        self.forecasts.clear();
    }

    /// Starts a run of `scenario` at time zero. `seed` determines every random draw.
    pub fn new(scenario: Arc<Scenario>, seed: Seed) -> Self {
        let count = scenario.replicas.len();
        let mut simulation = Self {
            nodes: (0..count)
                .map(|index| SimulatedNode::new(NodeId::at(index), &scenario, seed))
                .collect(),
            shared_liveness: PeerLiveness::all_up(count),
            topology: scenario.topology(),
            network: scenario.network.clone(),
            partitions: if scenario.settings.protocol.needs_both_directions() {
                ActivePartitions::cutting_both_directions(count)
            } else {
                ActivePartitions::new(count)
            },
            settings: scenario.settings.clone(),
            clients: scenario.clients.iter().map(ClientState::new).collect(),
            client_specs: Arc::new(scenario.clients.clone()),
            keys: Arc::new(KeyNames::new(scenario.keys.clone())),
            names: DisplayNames::new(&scenario),
            etcd: LockStore::new(scenario.settings.sql()),
            program_failure: None,
            kilobytes_in_flight: 0,
            recorded_calls: None,
            health_checks: Vec::new(),
            cache: CacheState::at_start(&scenario),
            scenario,
            seed,
            now: SimTime::ZERO,
            step: 0,
            passed_steps: 0,
            steps_before_now: 0,
            queue: EventQueue::default(),
            message_index: LazyMessageIndex::default(),
            forecasts: ForecastCache::default(),
            held_messages: Vec::new(),
            stalled_connections: StalledConnections::default(),
            broken_jobs: BrokenJobs::default(),
            catch_up: CatchUp::default(),
            open: OperationTable::default(),
            next_op: OperationId(0),
            next_write: WriteId(0),
            version_counts: VersionCounts::default(),
            next_message: MessageId(0),
            workload: WorkloadGenerator::new(seed),
            master: ChainMaster::new(count),
            transfer: None,
            waiting_operations: 0,
            has_driver_check: false,
            attempts: None,
            facts: Vec::new(),
            outputs: Vec::new(),
            #[cfg(debug_assertions)]
            injected_bug: None,
        };
        if simulation.scenario.token_map.is_some() {
            // Only the tokens tell where the initial values belong.
            simulation.members_mut();
        }
        simulation.put_initial_values();
        simulation.start_gossip();
        simulation.start_replicas();
        simulation.start_health_checks();
        if simulation.scenario.workload.is_some() {
            simulation.start_workload(None);
        }
        simulation
    }

    /// Returns the same simulation with a deliberate bug.
    #[cfg(debug_assertions)]
    #[doc(hidden)]
    #[must_use]
    pub fn with_bug(mut self, bug: InjectedBug) -> Self {
        self.injected_bug = Some(bug);
        self
    }

    /// Stores each initial value as one version on all replicas of its key. Every version vector
    /// covers the dot of that version, so all writes descend from it. Keys that keep a tree of
    /// revisions are the exception.
    fn put_initial_values(&mut self) {
        let scenario = Arc::clone(&self.scenario);
        for (key, value) in &scenario.initial {
            let version = self.initial_version(*key, value);
            let kind = self.settings.kind(*key);
            // Protocols that order all updates keep plain values.
            let held = if self.settings.is_crdt(*key) {
                KeyState::Crdt(Arc::new(CrdtState::initial(kind, &version)))
            } else {
                KeyState::One(version)
            };
            let placement = Placement::new(&self.topology, &self.settings);
            for node in &mut self.nodes {
                if placement.is_owner(node.replica.id, *key) {
                    node.replica.set_initial_value(
                        *key,
                        &held,
                        self.settings.conflict_resolution(*key),
                    );
                }
            }
        }
    }

    fn initial_version(&mut self, key: KeyId, value: &Value) -> Arc<Version> {
        let id = self.next_write;
        let value = value.clone();
        let context = VersionVector::EMPTY;
        let mut dot = Dot::INITIAL;
        let mut revisions = RevisionPath::NONE;
        if self.settings.conflict_resolution(key).keeps_revisions() && !self.settings.is_crdt(key) {
            // In a tree of revisions, the initial value is an ordinary first revision, so a write
            // on an empty replica does not descend from it.
            let owner = self.owners(key).next().unwrap_or(NodeId(0));
            dot = Dot {
                actor: self.topology.actors.actor(owner, 0),
                counter: 1,
            };
            revisions = revisions.child(&value, None);
        }
        let stamp = Timestamp::at(i64::MIN + 1);
        self.next_write.0 += 1;
        Arc::new(Version {
            id,
            key,
            number: self.version_counts.count_next(key).number,
            value,
            stamp,
            dot,
            context,
            revisions,
            dependencies: None,
            expires: None,
        })
    }

    /// Returns the current time and the number of steps so far.
    pub fn position(&self) -> RunPosition {
        RunPosition {
            step: self.step,
            time: self.now,
        }
    }

    /// Returns the time of the next event.
    #[inline]
    pub fn next_at(&self) -> Option<SimTime> {
        self.queue.next_at()
    }

    /// Performs the next event and appends its facts to `facts`. Returns false if no event is
    /// pending.
    ///
    /// # Errors
    ///
    /// Does nothing if the run [is halted](Self::halt), and returns why.
    #[inline]
    pub fn step(&mut self, facts: &mut Vec<Fact>) -> Result<bool, Halt> {
        self.step_within(SimTime::MAX, facts)
    }

    /// Works like [`Self::step`], but returns false if the next event is later than `limit`.
    ///
    /// # Errors
    ///
    /// Does nothing if the run [is halted](Self::halt), and returns why.
    pub fn step_within(&mut self, limit: SimTime, facts: &mut Vec<Fact>) -> Result<bool, Halt> {
        if let Some(halt) = self.halt() {
            // A caller that tries again and again must reach its limit on work.
            crate::work::spend(1);
            return Err(halt);
        }
        if self.next_at().is_none_or(|at| at > limit) {
            return Ok(false);
        }
        let (at, event) = self.queue.pop().expect("an event is due");
        self.perform_step(at, &event, facts);
        Ok(true)
    }

    /// Performs an event that has left the queue.
    #[inline]
    pub(super) fn perform_step(
        &mut self,
        at: SimTime,
        event: &ScheduledEvent,
        facts: &mut Vec<Fact>,
    ) {
        self.set_clock(at);
        self.step += 1;
        crate::work::spend(1);
        self.recording(facts, |simulation| simulation.perform_event(event));
    }

    /// Appends the facts that `act` records to `facts`.
    pub(super) fn recording(&mut self, facts: &mut Vec<Fact>, act: impl FnOnce(&mut Self)) {
        mem::swap(&mut self.facts, facts);
        act(self);
        mem::swap(&mut self.facts, facts);
    }

    fn perform_event(&mut self, event: &ScheduledEvent) {
        match *event {
            ScheduledEvent::Arrival(ref message) => self.on_arrival(message),
            ScheduledEvent::Gossip(node) => self.gossip(node),
            ScheduledEvent::Timer { node, life, timer } => self.on_timer(node, life, timer),
            ScheduledEvent::Timeout(op) => self.on_timeout(op),
            ScheduledEvent::ReadRetry(op) => self.retry_read(op),
            ScheduledEvent::WriteRetry(op) => self.end_pause(op),
            ScheduledEvent::WorkloadOperation { era } => self.submit_workload_operation(era),
            ScheduledEvent::HealthCheck => self.check_health(),
            ScheduledEvent::DriverCheck => self.check_drivers(),
            ScheduledEvent::JobTry(ends) => self.try_job(ends),
            ScheduledEvent::CatchUp(link) => self.push_if_due(link),
            ScheduledEvent::Cache(timer) => self.on_cache_timer(timer),
            ScheduledEvent::Transfer => self.continue_transfer(),
        }
    }

    /// Performs every event up to and including `time`, then sets the clock to it. A time in the
    /// past changes nothing.
    ///
    /// # Errors
    ///
    /// Stops early if the run [halts](Self::halt), and returns why.
    pub fn advance_to(&mut self, time: SimTime, facts: &mut Vec<Fact>) -> Result<(), Halt> {
        while self.step_within(time, facts)? {}
        self.advance_clock(time);
        Ok(())
    }

    /// Lets `duration` pass, and performs every event in it.
    ///
    /// # Errors
    ///
    /// Stops early if the run [halts](Self::halt), and returns why.
    pub fn advance_by(&mut self, duration: SimDuration, facts: &mut Vec<Fact>) -> Result<(), Halt> {
        self.advance_to(self.now + duration, facts)
    }

    /// Moves the clock without performing events. `time` must not be later than the next event.
    pub fn advance_clock(&mut self, time: SimTime) {
        debug_assert!(
            self.next_at().is_none_or(|at| at >= time),
            "an event would be skipped"
        );
        self.set_clock(time);
    }

    #[inline]
    fn set_clock(&mut self, time: SimTime) {
        if time > self.now {
            self.now = time;
            self.steps_before_now = self.step;
        }
    }

    /// Returns the number of events and commands that have happened at the present instant.
    pub fn steps_of_this_instant(&self) -> u64 {
        self.step - self.steps_before_now
    }

    #[inline]
    pub(super) fn record(&mut self, kind: EventKind) {
        let position = self.position();
        self.facts.push(Fact { position, kind });
    }
}
