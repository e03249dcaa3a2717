//! Lets replicas act and performs their outputs. Also keeps their timers, their clocks and their
//! beliefs.
//!
//! ```text
//! node       one machine: its replica, its process and its clock
//! liveness   which of the others a replica believes up
//! ```

pub(super) mod liveness;
pub(super) mod node;

use std::{mem, sync::Arc};

use self::node::SimulatedNode;
use super::{Simulation, simulation::ScheduledEvent};
use crate::{
    action::NodeStatus,
    base::{KeyId, LocalTime, NodeId, RandomPurpose, SimDuration},
    data::KeyState,
    protocol::{
        AdminCommand, EventKind, Liveness, Placement, ReplicaEvent, ReplicaInputs, ReplicaOutput,
        Timer,
    },
};

impl Simulation {
    /// Lets every replica set its first timers.
    pub(super) fn start_replicas(&mut self) {
        for node in self.node_ids() {
            self.run_replica(node, 0, ReplicaEvent::Start);
        }
        debug_assert!(self.facts.is_empty(), "setting a timer records no fact");
    }

    /// Sets every replica's gossip timer, each at its own phase.
    pub(super) fn start_gossip(&mut self) {
        let Some(settings) = self.settings.anti_entropy.periodic() else {
            return;
        };
        for index in 0..self.nodes.len() {
            if mem::replace(&mut self.nodes[index].has_gossip_timer, true) {
                continue;
            }
            let mut stream = self
                .seed
                .stream(RandomPurpose::GossipPhase, [index as u64, 0]);
            let phase = stream.duration_below(settings.every);
            self.queue
                .push(self.now + phase, ScheduledEvent::Gossip(NodeId::at(index)));
        }
    }

    #[inline(never)]
    pub(super) fn gossip(&mut self, node: NodeId) {
        let Some(settings) = self.settings.anti_entropy.periodic() else {
            self.nodes[node.index()].has_gossip_timer = false;
            return;
        };
        self.queue
            .push(self.now + settings.every, ScheduledEvent::Gossip(node));
        if self.is_up(node) && !self.is_replacing(node) {
            self.run_replica(
                node,
                0,
                ReplicaEvent::Admin(AdminCommand::Exchange(settings)),
            );
        }
    }

    #[inline(never)]
    pub(super) fn on_timer(&mut self, node: NodeId, life: u32, timer: Timer) {
        #[cfg(debug_assertions)]
        if self
            .injected_bug
            .is_some_and(|bug| bug.ignores_timer(timer))
        {
            return;
        }
        let target = &mut self.nodes[node.index()];
        if target.life != life {
            return;
        }
        if target.status.queues_messages() {
            target.fired_timers.push(timer);
        } else if target.status == NodeStatus::Up && timer == Timer::Exit {
            self.finish_stop(node);
        } else if target.status == NodeStatus::Up {
            self.run_replica(node, timer.cause(), ReplicaEvent::Timer(timer));
        }
    }

    /// Lets one replica act, then performs its outputs. `cause` identifies the operation for which
    /// the replica acts. The replica's messages and the answers to them inherit this cause.
    pub(super) fn run_replica(&mut self, node: NodeId, cause: u64, event: ReplicaEvent<'_>) {
        let mut outputs = mem::take(&mut self.outputs);
        let clock = self.clock(node);
        let monotonic = self.monotonic();
        let catches_up = self.catches_up();
        let may_release_writes = catches_up && self.replica_at(node).leaderless().holds_back();
        let SimulatedNode {
            replica, liveness, ..
        } = &mut self.nodes[node.index()];
        let liveness = liveness.as_deref().unwrap_or(&self.shared_liveness);
        let placement = Placement::new(&self.topology, &self.settings);
        let mut inputs = ReplicaInputs {
            clock,
            placement,
            believed_up: &liveness.up,
            down_since: &liveness.down_since,
            monotonic,
            settings: &self.settings,
            seed: self.seed,
            next_write: &mut self.next_write,
            version_counts: &mut self.version_counts,
            master: &mut self.master,
            etcd: &mut self.etcd,
            partitions: &self.partitions,
            network: &self.network,
            attempts: self.attempts.as_deref(),
            keys: &self.keys,
            program_failure: &mut self.program_failure,
            recorded_calls: &mut self.recorded_calls,
        };
        let commit_point = replica.commit_point();
        replica.handle(event, &mut inputs, &mut outputs);
        let has_committed = replica.commit_point() > commit_point;

        if catches_up {
            self.plan_for_outputs(node, &outputs);
        }
        let mut stored = false;
        for output in outputs.drain(..) {
            stored |= matches!(output, ReplicaOutput::Report(EventKind::Stored { .. }));
            self.apply_output(node, output, cause);
        }
        self.outputs = outputs;
        if stored && catches_up && self.settings.truncate_at.is_some() {
            // With truncated histories, the result of a merge depends on the order of the writes.
            self.compare_all_replicas();
        } else if stored && may_release_writes {
            // No push has included these writes while they were held back.
            self.compare_with_peers(node);
        }
        if self.transfer.is_some() {
            self.finish_join_if_copied();
        }
        if self.settings.program().is_some()
            && let Some(failure) = self.flood_of_program(node, self.queue.len())
        {
            self.record(failure);
        }
        if (stored || has_committed) && self.waiting_operations > 0 {
            self.resume_operations(node);
        }
    }

    pub(super) fn apply_output(&mut self, node: NodeId, output: ReplicaOutput, cause: u64) {
        #[cfg(debug_assertions)]
        let Some(output) = (match self.injected_bug {
            Some(bug) => bug.corrupt_output(output),
            None => Some(output),
        }) else {
            return;
        };
        match output {
            ReplicaOutput::Send { to, body } => self.send(node, to, body, cause),
            ReplicaOutput::Reply { op, answer, source } => {
                if let Some(op) = self.operation_of(Some(op))
                    && !self.has_driver_moved_on(op, node)
                {
                    self.on_reply(op, answer, source);
                }
            }
            ReplicaOutput::SetTimer { timer, after } => {
                let life = self.nodes[node.index()].life;
                self.queue.push(
                    self.now + after,
                    ScheduledEvent::Timer { node, life, timer },
                );
            }
            ReplicaOutput::LivenessChanged { about, belief } => {
                self.set_liveness(node, about, belief);
            }
            ReplicaOutput::Accepted { op, version } if self.attempts.is_some() => {
                self.on_attempt_accepted(op, node, version);
            }
            ReplicaOutput::Accepted { op, version } => {
                if let Some(open) = self.open.get_mut(op) {
                    open.version = Some(Arc::clone(&version));
                }
                self.record(EventKind::Accepted { op, node, version });
            }
            ReplicaOutput::Report(event) if self.cache.is_some() => {
                self.record_watched(node, event);
            }
            ReplicaOutput::Report(event) => self.record(event),
        }
    }

    /// Returns the reading of every machine's monotonic clock.
    pub(crate) fn monotonic(&self) -> SimDuration {
        SimDuration(self.now.as_nanos())
    }

    /// Returns the reading of a replica's own clock: the true time, its drift and its skew.
    pub(crate) fn clock(&self, node: NodeId) -> LocalTime {
        self.nodes[node.index()].clock(self.now)
    }

    /// Returns the time until `version` expires by the clock of `node`, which is zero once it has
    /// expired. Returns `None` if it never expires.
    pub fn time_left(&self, node: NodeId, version: &crate::data::Version) -> Option<SimDuration> {
        version.expires?;
        version.time_left(self.clock(node))
    }

    /// Returns what `node` holds of `key`, without the value if that has expired by its clock.
    pub fn shown(&self, node: NodeId, key: KeyId) -> KeyState {
        self.held(node, key).shown_at(self.clock(node))
    }

    pub(super) fn set_liveness(&mut self, by: NodeId, about: NodeId, belief: Liveness) {
        if self.topology.has_left(about) {
            return;
        }
        let now = self.monotonic();
        if let Some(opinion) = &mut self.nodes[by.index()].liveness {
            opinion.set(about, belief, now);
            self.record(EventKind::LivenessChanged { by, about, belief });
        }
    }

    /// Makes a restarted replica believe that all others are up.
    pub(super) fn reset_liveness(&mut self, by: NodeId) {
        let Some(liveness) = &self.nodes[by.index()].liveness else {
            return;
        };
        let down = (0..liveness.up.len())
            .map(NodeId::at)
            .filter(|node| !liveness.up[node.index()]);
        for about in down.collect::<Vec<_>>() {
            self.set_liveness(by, about, Liveness::Up);
        }
    }

    /// Ends failure detection. Each replica then believes that another replica is up if that
    /// replica's heartbeats can reach it, directly or through others. Only a look-ahead calls this.
    pub(super) fn spread_heartbeats(&mut self) {
        let rules = self.settings.leaderless_mut();
        let detector = rules.and_then(|rules| rules.failure_detector.take());
        if detector.is_none() {
            return;
        }
        for about in self.node_ids() {
            let mut reached = vec![about];
            let mut unreached = self.node_ids().collect::<Vec<_>>();
            while let Some(by) = reached.pop() {
                if !self.believes_up(by, about) {
                    self.set_liveness(by, about, Liveness::Up);
                }
                reached.extend(unreached.extract_if(.., |next| self.can_reach(by, *next)));
            }
        }
    }
}
