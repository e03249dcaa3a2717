//! One simulated machine: its replica, its process and its clock.

use std::sync::Arc;

use super::liveness::PeerLiveness;
use crate::{
    action::{ClusterSettings, NodeStatus},
    base::{LocalTime, NodeId, Seed, SimTime},
    protocol::{ClientRequest, Replica, Timer},
    scenario::Scenario,
    sim::NetworkMessage,
};

#[derive(Debug, Clone)]
pub(crate) struct SimulatedNode {
    pub(crate) replica: Replica,
    pub(crate) status: NodeStatus,
    /// The start of the last freeze.
    pub(in crate::sim) frozen_at: SimTime,
    pub(in crate::sim) skew: i64,
    pub(super) drift: i32,
    /// Messages that arrived while it was frozen, in order.
    pub(crate) inbox: Vec<NetworkMessage>,
    /// Requests that clients sent while it was frozen, in order.
    pub(in crate::sim) requests: Vec<Arc<ClientRequest>>,
    /// Timers that fired while it was frozen, in order.
    pub(in crate::sim) fired_timers: Vec<Timer>,
    /// The number of times that the process has crashed. Timers from before the last crash are
    /// ignored.
    pub(in crate::sim) life: u32,
    /// Its own beliefs about the others, if the protocol has a failure detector.
    pub(in crate::sim) liveness: Option<Box<PeerLiveness>>,
    pub(super) has_gossip_timer: bool,
    /// True from the loss of its disk until it starts again.
    pub(in crate::sim) has_blank_disk: bool,
}

impl SimulatedNode {
    pub(in crate::sim) fn new(id: NodeId, scenario: &Scenario, seed: Seed) -> Self {
        let spec = &scenario.replicas[id.index()];
        let count = scenario.replicas.len();
        Self {
            skew: spec.skew,
            drift: spec.drift,
            ..Self::one_of(count, id, scenario.keys.len(), &scenario.settings, seed)
        }
    }

    /// Creates the machine that becomes the last of a running cluster.
    pub(in crate::sim) fn added(
        id: NodeId,
        keys: usize,
        settings: &ClusterSettings,
        seed: Seed,
    ) -> Self {
        Self::one_of(id.index() + 1, id, keys, settings, seed)
    }

    /// Creates one of `count` machines, with a clock that is right.
    fn one_of(
        count: usize,
        id: NodeId,
        keys: usize,
        settings: &ClusterSettings,
        seed: Seed,
    ) -> Self {
        let detects = settings.protocol.failure_detector().is_some();
        Self {
            replica: Replica::new(id, keys, settings, seed),
            status: NodeStatus::Up,
            frozen_at: SimTime::ZERO,
            skew: 0,
            drift: 0,
            inbox: Vec::new(),
            requests: Vec::new(),
            fired_timers: Vec::new(),
            life: 0,
            liveness: detects.then(|| Box::new(PeerLiveness::all_up(count))),
            has_gossip_timer: false,
            has_blank_disk: false,
        }
    }

    /// Returns the reading of this machine's wall clock at the true time `now`, with drift and
    /// skew.
    pub(in crate::sim) fn clock(&self, now: SimTime) -> LocalTime {
        let now = i64::try_from(now.as_nanos()).unwrap_or(i64::MAX / 4);
        let drifted = if self.drift == 0 {
            0
        } else {
            i128::from(now) * i128::from(self.drift) / 1_000_000
        };
        LocalTime(
            now.saturating_add(i64::try_from(drifted).unwrap_or(0))
                .saturating_add(self.skew),
        )
    }

    /// Ends the process with its timers. Returns the messages that it had not read.
    pub(in crate::sim) fn kill_process(&mut self) -> Vec<NetworkMessage> {
        self.status = NodeStatus::Crashed;
        self.life += 1;
        self.fired_timers.clear();
        self.requests.clear();
        std::mem::take(&mut self.inbox)
    }
}
