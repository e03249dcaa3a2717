//! One replica: the parts that every protocol shares, and the state of the protocol that runs.

use std::sync::LazyLock;

use super::{
    ActorIds, AdminCommand, ClientRequest, Placement, ProtocolMessage, ReplicaInputs,
    ReplicaOutput, ReplicaRole, Store, Timer,
    chain::ChainMaster,
    detector::FailureDetector,
    leaderless::LeaderlessReplica,
    primary::ReplicaSetMember,
    program::replica::ProgramReplica,
    protocol_state::ProtocolState,
    replica_protocol::{Reconfiguration, ReplicaContext},
    sql::SqlServer,
};
use crate::{
    action::ClusterSettings,
    base::{KeyId, LocalTime, NodeId, OperationId, ProgressVisitor, Seed, SimTime},
    data::{ClockKind, ConflictResolution, KeyState, Timestamp, TimestampGenerator},
};

/// One replica: its store, its clock, its failure detector, and the state of its protocol.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replica {
    /// The node on which the replica runs.
    pub id: NodeId,
    store: Store,
    pub(crate) clock: TimestampGenerator,
    detector: FailureDetector,
    protocol: ProtocolState,
}

/// An event that makes a replica act.
#[derive(Debug, Clone, Copy)]
pub enum ReplicaEvent<'a> {
    /// The run begins: the replica sets its timers.
    Start,
    /// A client's request.
    Request {
        /// The request.
        request: &'a ClientRequest,
        /// The client's last timestamp, which first advances the replica's clock.
        stamp: Option<Timestamp>,
    },
    /// Another replica's message.
    Message {
        /// The other replica.
        from: NodeId,
        /// The message.
        body: &'a ProtocolMessage,
        /// The sender's last timestamp, which first advances the replica's clock.
        stamp: Option<Timestamp>,
    },
    /// A timer fired. A crash cancels all timers, and a freeze delays them until it ends.
    Timer(Timer),
    /// An order that does not come from a client.
    Admin(AdminCommand),
    /// A clean shutdown begins.
    ShutDown,
    /// Another replica announces that it shuts down.
    PeerShutdown {
        /// The other replica.
        from: NodeId,
        /// The number of its last heartbeat.
        last: u32,
    },
    /// The replica loses everything that was only in memory. With physical clocks, that includes
    /// its last timestamp.
    Crash,
    /// The replica crashes and loses its disk.
    LoseDisk,
    /// The process is up again after a crash: the replica sets its timers.
    Restart,
    /// The replica starts for the first time, empty, in a cluster that already runs.
    Join {
        /// The primary, under a protocol that has one.
        primary: Option<NodeId>,
    },
}

impl Replica {
    /// Creates a replica with `keys` empty keys, as at the start of a run.
    pub fn new(id: NodeId, keys: usize, settings: &ClusterSettings, seed: Seed) -> Self {
        Self {
            id,
            store: Store::new(id, keys),
            clock: TimestampGenerator::default(),
            detector: FailureDetector::default(),
            protocol: ProtocolState::new(id, settings, seed),
        }
    }

    /// Returns the replica's state of `key`.
    pub fn held(&self, key: KeyId) -> &KeyState {
        self.store.held(key)
    }

    pub(crate) fn store(&self) -> &Store {
        &self.store
    }

    /// Returns a digest of the whole store. Barring 64-bit collisions, two digests are equal
    /// exactly if the replicas hold the same versions of every key.
    pub fn digest(&self) -> u64 {
        self.store.digest()
    }

    /// Stores an initial value, before the run begins.
    pub fn set_initial_value(
        &mut self,
        key: KeyId,
        held: &KeyState,
        conflicts: ConflictResolution,
    ) {
        self.store.merge(key, held, conflicts);
        let actor = ActorIds::first_actor_of_founder(self.id);
        self.store.skip_dots(key, held.history().get(actor));
    }

    /// Reacts to an event, and appends its actions to `out`.
    #[inline]
    pub fn handle(
        &mut self,
        event: ReplicaEvent,
        inputs: &mut ReplicaInputs,
        out: &mut Vec<ReplicaOutput>,
    ) {
        let Self {
            id,
            store,
            clock,
            detector,
            protocol,
        } = self;
        let protocol = protocol.as_protocol_mut();

        let clocks = inputs.settings.clocks;
        if let ReplicaEvent::Request {
            stamp: Some(stamp), ..
        }
        | ReplicaEvent::Message {
            stamp: Some(stamp), ..
        } = event
        {
            clock.on_receive(clocks, stamp, inputs.clock);
        }

        let ctx = &mut ReplicaContext {
            me: *id,
            store,
            clock,
            inputs,
            out,
        };
        match event {
            ReplicaEvent::Start => {
                detector.start(ctx);
                protocol.start(ctx);
            }
            ReplicaEvent::Request { request, .. } => protocol.on_request(request, ctx),
            ReplicaEvent::Message {
                body: ProtocolMessage::Heartbeat(heartbeat),
                ..
            } => {
                detector.on_heartbeat(&heartbeat.counters, ctx);
            }
            ReplicaEvent::Message { from, body, .. } => protocol.on_message(from, body, ctx),
            ReplicaEvent::Timer(Timer::Heartbeat) => detector.run_round(ctx),
            ReplicaEvent::Timer(timer) => protocol.on_timer(timer, ctx),
            ReplicaEvent::Admin(order) => protocol.on_admin(order, ctx),
            ReplicaEvent::ShutDown => protocol.shut_down(ctx),
            ReplicaEvent::PeerShutdown { from, last } => detector.on_peer_shutdown(from, last, ctx),
            ReplicaEvent::Crash => {
                ctx.clock.crash(clocks);
                protocol.crash(ctx);
            }
            ReplicaEvent::LoseDisk => {
                ctx.clock.crash(clocks);
                protocol.crash(ctx);
                protocol.lose_disk(ctx);
                ctx.store.wipe();
            }
            ReplicaEvent::Restart => {
                detector.start(ctx);
                protocol.restart(ctx);
            }
            ReplicaEvent::Join { primary } => {
                detector.start(ctx);
                protocol.join(primary, ctx);
            }
        }
    }

    /// Forgets an operation after its client has given up. Returns the number of answers that
    /// counted towards the operation's consistency level.
    pub(crate) fn abandon(
        &mut self,
        op: OperationId,
        settings: &ClusterSettings,
        placement: Placement<'_>,
    ) -> u16 {
        self.protocol
            .as_protocol_mut()
            .abandon(op, settings, placement)
    }

    /// Makes the failure detector watch one more node, as if it had sent a heartbeat `now`.
    pub(crate) fn watch_new_node(&mut self, now: SimTime) {
        self.detector.add_node(now);
    }

    /// Takes over a new configuration of the cluster. This changes a file, so it also works while
    /// the replica is down.
    pub(crate) fn reconfigure(&mut self, change: &Reconfiguration) {
        self.protocol.as_protocol_mut().reconfigure(self.id, change);
    }

    /// Returns how many actors the replica has used so far, at most.
    pub(crate) fn used_epochs(&self) -> u16 {
        let leaderships = self.member().map_or(0, ReplicaSetMember::leaderships);
        leaderships.max(self.store.disks_lost().saturating_add(1))
    }

    /// Returns the number of the last heartbeat sent, or 0 without failure detection.
    pub(crate) fn last_heartbeat(&self) -> u32 {
        self.detector.last_heartbeat(self.id)
    }

    /// Returns the replica's state for leaderless replication. Under another protocol, returns an
    /// idle state.
    #[inline]
    pub fn leaderless(&self) -> &LeaderlessReplica {
        static IDLE: LazyLock<LeaderlessReplica> = LazyLock::new(LeaderlessReplica::default);
        if let ProtocolState::Leaderless(replica) = &self.protocol {
            replica
        } else {
            &IDLE
        }
    }

    /// Returns the replica's state as a member of a replica set, or `None` under another protocol.
    pub(crate) fn member(&self) -> Option<&ReplicaSetMember> {
        if let ProtocolState::Primary(member) = &self.protocol {
            Some(member)
        } else {
            None
        }
    }

    /// Returns true if the replica has begun a clean shutdown, and runs until [`Timer::Exit`].
    pub(crate) fn is_stopping(&self) -> bool {
        self.member().is_some_and(ReplicaSetMember::is_stopping)
    }

    /// Returns the commit point that a member of a replica set knows, if any.
    pub(crate) fn commit_point(&self) -> Option<u64> {
        self.member()?.known_commit_point()
    }

    /// Returns the state of a SQL server, or `None` under another protocol.
    pub(crate) fn sql(&self) -> Option<&SqlServer> {
        if let ProtocolState::Sql(server) = &self.protocol {
            Some(server)
        } else {
            None
        }
    }

    /// Returns the state of a replica that runs a program, or `None` under another protocol.
    pub(crate) fn program(&self) -> Option<&ProgramReplica> {
        if let ProtocolState::Program(replica) = &self.protocol {
            Some(replica)
        } else {
            None
        }
    }

    /// Advances the clock for a message that the replica sends. `physical` is its own wall clock.
    pub(crate) fn stamp_message(&mut self, clocks: ClockKind, physical: LocalTime) {
        self.clock.tick(clocks, physical);
    }

    /// Returns the last timestamp of the replica's clock.
    pub fn last_timestamp(&self) -> Timestamp {
        self.clock.last()
    }

    /// Returns the cost of a clone, as the number of entries that cloning copies.
    pub fn weight(&self) -> usize {
        self.protocol.as_protocol().weight()
    }

    /// Returns the role that the replica believes it has, or `None` if all replicas are equals.
    pub(crate) fn current_role(
        &self,
        settings: &ClusterSettings,
        master: &ChainMaster,
    ) -> Option<ReplicaRole> {
        self.protocol
            .as_protocol()
            .current_role(self.id, settings, master)
    }
}

impl Replica {
    /// Visits the values that periodic work increases.
    pub(crate) fn visit_progress(&mut self, visitor: &mut ProgressVisitor) {
        self.detector.visit_progress(visitor);
        self.protocol.as_protocol_mut().visit_progress(visitor);
    }
}
