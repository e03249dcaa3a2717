//! Faults of a replica: crash, clean shutdown, disk loss, freeze, and their ends.

use super::Simulation;
use crate::{
    action::{NodeFault, NodeStatus},
    base::NodeId,
    protocol::{DropReason, EventKind, Liveness, ReplicaEvent},
};

impl Simulation {
    pub(super) fn apply_node_fault(&mut self, fault: NodeFault, node: NodeId) {
        match fault {
            NodeFault::Crash => self.crash(fault, node),
            NodeFault::Stop => {
                self.run_replica(node, 0, ReplicaEvent::ShutDown);
                let last = self.nodes[node.index()].replica.last_heartbeat();
                for other in self.node_ids().filter(|other| *other != node) {
                    if self.is_up(other) && !self.partitions.blocks(node, other) {
                        self.run_replica(other, 0, ReplicaEvent::PeerShutdown { from: node, last });
                    }
                }
                self.crash(fault, node);
            }
            NodeFault::Restart => {
                self.nodes[node.index()].status = NodeStatus::Up;
                self.shared_liveness
                    .set(node, Liveness::Up, self.monotonic());
                self.record(EventKind::NodeFault {
                    node,
                    fault,
                    count: 0,
                });
                self.reset_liveness(node);
                self.run_replica(node, 0, ReplicaEvent::Restart);
            }
            NodeFault::Destroy => {
                if self.status(node) != NodeStatus::Crashed {
                    self.crash(NodeFault::Crash, node);
                }
                let hints = self.nodes[node.index()]
                    .replica
                    .leaderless()
                    .hints()
                    .count();
                self.run_replica(node, 0, ReplicaEvent::LoseDisk);
                let count = u32::try_from(hints).unwrap_or(u32::MAX);
                self.record(EventKind::NodeFault { node, fault, count });
            }
            NodeFault::Freeze => {
                self.nodes[node.index()].status = NodeStatus::Frozen;
                self.record(EventKind::NodeFault {
                    node,
                    fault,
                    count: 0,
                });
            }
            NodeFault::Thaw => self.thaw(node),
        }
    }

    fn crash(&mut self, fault: NodeFault, node: NodeId) {
        self.shared_liveness
            .set(node, Liveness::Down, self.monotonic());
        let target = &mut self.nodes[node.index()];
        target.status = NodeStatus::Crashed;
        target.life += 1;
        target.fired_timers.clear();
        let unread = std::mem::take(&mut target.inbox);
        target.dropped += unread.len() as u64;
        self.clear_knowledge(node);
        let hints = self.nodes[node.index()]
            .replica
            .leaderless()
            .hints_in_memory();
        let count = if fault == NodeFault::Crash {
            u32::try_from(hints).unwrap_or(u32::MAX)
        } else {
            0
        };
        self.record(EventKind::NodeFault { node, fault, count });
        self.run_replica(node, 0, ReplicaEvent::Crash);
        for message in &unread {
            self.record_drop(message, DropReason::Down);
        }
        self.fail_pending_operations(node);
    }

    fn thaw(&mut self, node: NodeId) {
        let target = &mut self.nodes[node.index()];
        target.status = NodeStatus::Up;
        let queued = std::mem::take(&mut target.inbox);
        let count = u32::try_from(queued.len()).unwrap_or(u32::MAX);
        self.record(EventKind::NodeFault {
            node,
            fault: NodeFault::Thaw,
            count,
        });
        let late = self
            .settings
            .protocol
            .drops_expired_requests()
            .then_some(self.settings.timeout);
        for message in &queued {
            if late.is_some_and(|timeout| self.now.since(message.sent) > timeout) {
                self.record_drop(message, DropReason::Expired);
            } else {
                self.deliver(message);
            }
        }
        if self.settings.protocol.keeps_requests_while_frozen() {
            self.deliver_queued_requests(node);
        }
        let life = self.nodes[node.index()].life;
        for timer in std::mem::take(&mut self.nodes[node.index()].fired_timers) {
            self.on_timer(node, life, timer);
        }
    }
}
