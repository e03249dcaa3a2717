//! A running cluster: its state, how it begins, and how it performs its events.

use std::{mem, sync::Arc};

#[cfg(feature = "testing")]
use super::injected_bug::InjectedBug;
use super::{
    DisplayNames, EventQueue, Fact, NetworkMessage,
    clients::{
        health_check::HealthCheck,
        state::{ClientState, OpenOperation},
        workload::WorkloadGenerator,
    },
    convergence::forecast::ForecastCache,
    network::{connections::StalledConnections, index::LazyMessageIndex, message::HeldMessage},
    replicas::{liveness::PeerLiveness, node::SimulatedNode},
};
use crate::{
    action::{ClientSpec, ClusterSettings},
    base::{
        KeyId, MessageId, NodeId, OperationId, OperationTable, RunPosition, Seed, SimTime, WriteId,
    },
    data::{
        CrdtState, Dot, KeyState, RevisionPath, Timestamp, Value, Version, VersionCounts,
        VersionVector,
    },
    net::{ActivePartitions, Network},
    protocol::{
        EventKind, Placement, ReplicaOutput, Timer, Topology, chain::ChainMaster, sql::LockStore,
    },
    scenario::Scenario,
};

/// A running cluster at one instant.
///
/// Drive it with [`Self::apply`] (a command), [`Self::step`] (the next event) and [`Self::advance_to`]
/// (every event up to a time); read it with [`Self::view`] and the getters.
#[derive(Debug, Clone)]
pub struct Simulation {
    pub(super) scenario: Arc<Scenario>,
    pub(super) seed: Seed,
    pub(super) now: SimTime,
    pub(super) step: u64,
    pub(super) queue: EventQueue<ScheduledEvent>,
    pub(super) message_index: LazyMessageIndex,
    pub(super) forecasts: ForecastCache,
    pub(super) held_messages: Vec<HeldMessage>,
    pub(super) stalled_connections: StalledConnections,
    pub(crate) nodes: Vec<SimulatedNode>,
    /// The beliefs that all replicas share: a crash is known at once (it refuses connections), a partition or
    /// a freeze is only silence.
    pub(super) shared_liveness: PeerLiveness,
    pub(super) topology: Topology,
    pub(super) network: Network,
    pub(super) partitions: ActivePartitions,
    pub(super) settings: ClusterSettings,
    pub(super) clients: Vec<ClientState>,
    /// By client: its name and initial settings.
    pub(super) client_specs: Arc<Vec<ClientSpec>>,
    pub(super) open: OperationTable<OpenOperation>,
    pub(super) keys: Arc<Vec<Arc<str>>>,
    pub(super) names: DisplayNames,
    pub(super) next_op: OperationId,
    pub(super) next_write: WriteId,
    pub(super) version_counts: VersionCounts,
    pub(super) next_message: MessageId,
    pub(super) workload: WorkloadGenerator,
    /// Used by chain replication only: the process that decides the order of its replicas.
    pub(crate) master: ChainMaster,
    /// Used under Patroni only: its etcd, and by replica the balancer's opinion for each pool.
    pub(crate) etcd: LockStore,
    pub(super) health_checks: Vec<[HealthCheck; 2]>,
    /// See [`Self::track_knowledge`].
    pub(super) tracks_knowledge: bool,
    /// An upper bound for the operations that wait for a replica to become eligible.
    pub(super) waiting_operations: usize,
    /// The caller's list of facts, borrowed for one step. It is empty between steps.
    pub(super) facts: Vec<Fact>,
    /// The outputs of the replica that is acting. The list keeps its memory between steps.
    pub(super) outputs: Vec<ReplicaOutput>,
    #[cfg(feature = "testing")]
    pub(super) injected_bug: Option<InjectedBug>,
}

/// A scheduled event. Private: callers see facts.
#[derive(Debug, Clone)]
#[repr(u64)]
pub(super) enum ScheduledEvent {
    /// A message reaches its receiver.
    Arrival(NetworkMessage),
    /// A replica's next round of anti-entropy is due.
    Gossip(NodeId),
    /// A replica's own timer. It counts only in the same `life`.
    Timer {
        node: NodeId,
        life: u32,
        timer: Timer,
    },
    /// A client stops waiting for its answer.
    Timeout(OperationId),
    /// A read that waits at a replica without a copy tries again.
    ReadRetry(OperationId),
    /// The workload submits its next operation, unless it was started again since `era`.
    WorkloadOperation { era: u32 },
    /// The balancer asks every Patroni for its role.
    HealthCheck,
}

impl Simulation {
    pub fn new(scenario: Arc<Scenario>, seed: Seed) -> Self {
        Self::with_new_seed(scenario, seed, seed)
    }

    /// The workload follows from `workload_seed`, and every other draw from `seed`.
    pub fn with_new_seed(scenario: Arc<Scenario>, workload_seed: Seed, seed: Seed) -> Self {
        let count = scenario.replicas.len();
        let mut simulation = Self {
            nodes: (0..count)
                .map(|index| SimulatedNode::new(NodeId::at(index), &scenario, seed))
                .collect(),
            shared_liveness: PeerLiveness::all_up(count),
            topology: scenario.topology(),
            network: scenario.network.clone(),
            partitions: ActivePartitions::new(count),
            settings: scenario.settings.clone(),
            clients: scenario.clients.iter().map(ClientState::new).collect(),
            client_specs: Arc::new(scenario.clients.clone()),
            keys: Arc::new(scenario.keys.clone()),
            names: DisplayNames::new(&scenario),
            etcd: LockStore::new(scenario.settings.sql()),
            health_checks: Vec::new(),
            scenario,
            seed,
            now: SimTime::ZERO,
            step: 0,
            queue: EventQueue::default(),
            message_index: LazyMessageIndex::default(),
            forecasts: ForecastCache::default(),
            held_messages: Vec::new(),
            stalled_connections: StalledConnections::default(),
            open: OperationTable::default(),
            next_op: OperationId(0),
            next_write: WriteId(0),
            version_counts: VersionCounts::default(),
            next_message: MessageId(0),
            workload: WorkloadGenerator::new(workload_seed),
            master: ChainMaster::new(count),
            tracks_knowledge: false,
            waiting_operations: 0,
            facts: Vec::new(),
            outputs: Vec::new(),
            #[cfg(feature = "testing")]
            injected_bug: None,
        };
        simulation.put_initial_values();
        simulation.start_gossip();
        simulation.start_replicas();
        simulation.start_health_checks();
        if simulation.scenario.workload.is_some() {
            simulation.start_workload();
        }
        simulation
    }

    /// Every initial value is the same version on every replica of its key. Every vector covers its dot, so
    /// all writes come after it; only a tree of revisions can have another root.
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
        let mut dot = Dot {
            node: NodeId(0),
            counter: 0,
        };
        let mut revisions = RevisionPath::NONE;
        if self.settings.conflict_resolution(key).keeps_revisions() && !self.settings.is_crdt(key) {
            // A first revision like any other: a write on an empty replica does not come after it.
            dot = Dot {
                node: self.owners(key).next().unwrap_or(dot.node),
                counter: 1,
            };
            revisions = revisions.child(&value);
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
        })
    }

    /// All later draws follow from `seed`, except those of the workload. Scheduled events keep their times.
    pub fn reseed(&mut self, seed: Seed) {
        self.seed = seed;
        self.forecasts.clear();
    }

    pub fn position(&self) -> RunPosition {
        RunPosition {
            step: self.step,
            at: self.now,
        }
    }

    /// The time of the next event.
    #[inline]
    pub fn next_at(&self) -> Option<SimTime> {
        self.queue.next_at()
    }

    /// Performs the next event and appends its facts to `facts`. Returns false if no event is pending.
    pub fn step(&mut self, facts: &mut Vec<Fact>) -> bool {
        let Some((at, event)) = self.queue.pop() else {
            return false;
        };
        self.now = at;
        self.step += 1;
        self.recording(facts, |simulation| simulation.perform_event(event));
        true
    }

    /// Appends the facts that `act` records to `facts`.
    pub(super) fn recording(&mut self, facts: &mut Vec<Fact>, act: impl FnOnce(&mut Self)) {
        mem::swap(&mut self.facts, facts);
        act(self);
        mem::swap(&mut self.facts, facts);
    }

    fn perform_event(&mut self, event: ScheduledEvent) {
        match event {
            ScheduledEvent::Arrival(ref message) => self.on_arrival(message),
            ScheduledEvent::Gossip(node) => self.gossip(node),
            ScheduledEvent::Timer { node, life, timer } => self.on_timer(node, life, timer),
            ScheduledEvent::Timeout(op) => self.on_timeout(op),
            ScheduledEvent::ReadRetry(op) => self.retry_read(op),
            ScheduledEvent::WorkloadOperation { era } => self.submit_workload_operation(era),
            ScheduledEvent::HealthCheck => self.check_health(),
        }
    }

    /// Performs every event up to and including `time`, then sets the clock to it. A time in the past changes
    /// nothing.
    pub fn advance_to(&mut self, time: SimTime, facts: &mut Vec<Fact>) {
        while self.next_at().is_some_and(|at| at <= time) {
            self.step(facts);
        }
        self.advance_clock(time);
    }

    /// Moves the clock without performing events: `time` must not lie beyond the next one.
    pub fn advance_clock(&mut self, time: SimTime) {
        debug_assert!(
            self.next_at().is_none_or(|at| at >= time),
            "an event would be skipped"
        );
        self.now = self.now.max(time);
    }

    #[inline]
    pub(super) fn record(&mut self, kind: EventKind) {
        let at = self.position();
        self.facts.push(Fact { at, kind });
    }
}
