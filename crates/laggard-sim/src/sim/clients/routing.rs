//! Routing: the replica that an operation goes to, and session guarantees.
//!
//! A crashed replica refuses connections, so clients know at once; a partitioned or frozen one is only
//! silent.
//!
//! Guarantees decide which replica may serve which client, and where an operation goes if its replica may not
//! (Terry et al. 1994, §4; `docs/rules.md#session-guarantees`).
//!
//! ```text
//! read    of one copy: the coordinator's own; of several: their merged state              ─┐ reflects the
//! write   the coordinator's own copies, before it accepts the write                       ─┘ client's token?
//!         yes: served      no: fail │ redirect: the next replica │ wait: until it does
//! ```

use super::state::OpenOperation;
use crate::{
    action::{
        GuaranteeFallback, KeyOperation, NodeStatus, RoutingPolicy, SessionGuarantee,
        SessionMechanism,
    },
    base::{ClientId, NodeId, OperationId, RandomPurpose, SimDuration},
    data::KeyState,
    protocol::{EventKind, OperationOutcome},
    sim::{Simulation, simulation::ScheduledEvent},
};

/// A coordinator without a copy of the key reads again at this interval.
const RETRY_INTERVAL: SimDuration = SimDuration::millis(50);

impl Simulation {
    /// The replica for the next operation of `client`. Binds a sticky session anew if its replica is down.
    pub(super) fn route(&mut self, client: ClientId) -> NodeId {
        let index = client.index();
        let state = &mut self.clients[index];
        let at = state.node;
        let bound = state.bound_to;
        let turn = state.routing_turn;
        match state.policy.effective_route() {
            RoutingPolicy::Fixed => at,
            RoutingPolicy::Nearest => self.nearest_up(at, &[]).unwrap_or(at),
            RoutingPolicy::Sticky => self.bind(client, (at, bound)),
            RoutingPolicy::RoundRobin => {
                let count = self.nodes.len();
                let place = (at.index() + usize::try_from(turn).unwrap_or(0)) % count;
                let node = self.next_up(place);
                // Skipped replicas lose their turn.
                let passed = (node.index() + count - place) % count;
                self.clients[index].routing_turn = (turn + 1 + passed as u64) % count as u64;
                node
            }
            RoutingPolicy::Random => {
                state.routing_turn += 1;
                let mut stream = self
                    .seed
                    .stream(RandomPurpose::Routing, [u64::from(client.0), turn]);
                let up: Vec<NodeId> = self
                    .node_ids()
                    .filter(|node| self.accepts_connections(*node))
                    .collect();
                if up.is_empty() {
                    at
                } else {
                    up[stream.index(up.len())]
                }
            }
        }
    }

    fn bind(&mut self, client: ClientId, (at, bound): (NodeId, NodeId)) -> NodeId {
        if self.accepts_connections(bound) {
            return bound;
        }
        let Some(to) = self.nearest_up(at, &[]) else {
            return bound;
        };
        let state = &mut self.clients[client.index()];
        state.bound_to = to;
        if state.policy.mechanism == SessionMechanism::Sticky {
            // The server that remembered the session is gone.
            state.session.clear_tokens();
        }
        self.record(EventKind::SessionMoved {
            client,
            from: bound,
            to,
        });
        to
    }

    fn accepts_connections(&self, node: NodeId) -> bool {
        self.status(node) != NodeStatus::Crashed
    }

    /// The nearest running replica by typical latency, first of all `from` itself. Of equally near ones the
    /// first.
    fn nearest_up(&self, from: NodeId, excluded: &[NodeId]) -> Option<NodeId> {
        let distance = |node: &NodeId| (*node != from).then(|| self.network.typical(from, *node));
        self.node_ids()
            .filter(|node| self.accepts_connections(*node) && !excluded.contains(node))
            .min_by_key(|node| (distance(node), *node))
    }

    /// The first running replica from `index` on, around the ring; the one at `index` if none runs.
    fn next_up(&self, index: usize) -> NodeId {
        let count = self.nodes.len();
        let ring = || (0..count).map(|step| NodeId::at((index + step) % count));
        ring()
            .find(|node| self.accepts_connections(*node))
            .unwrap_or(NodeId::at(index % count))
    }

    /// The guarantee that an answer with `held` would break.
    pub(super) fn broken_guarantee(
        &self,
        open: &OpenOperation,
        held: &KeyState,
    ) -> Option<SessionGuarantee> {
        #[cfg(feature = "testing")]
        if self.ignores_tokens() {
            return None;
        }
        let owed = open.token.as_ref()?;
        let conflicts = self.settings.conflict_resolution(open.key);
        let policy = &self.clients[open.client.index()].policy;
        let held = &self.with_purged_tombstone(open.key, held);
        let breaks = |guarantee: &&SessionGuarantee| {
            owed.first_missing(**guarantee, held, conflicts).is_some()
        };
        policy.guarantees.iter().find(breaks).copied()
    }

    /// The guarantee that keeps a replica from accepting a write: it lacks a version that the write must come
    /// after, and is a replica of that key.
    pub(super) fn unmet_guarantee(&self, op: OperationId) -> Option<SessionGuarantee> {
        let open = self.open.get(op)?;
        let after = open.dependencies.as_deref()?;
        let missing = after
            .iter()
            .find(|version| self.dependency_check(open.node).is_unmet(version))?;
        let client = &self.clients[open.client.index()];
        let own = client.session.has_written(missing)
            && client.policy.promises(SessionGuarantee::MonotonicWrites);
        Some(if own {
            SessionGuarantee::MonotonicWrites
        } else {
            SessionGuarantee::WritesFollowReads
        })
    }

    pub(super) fn on_ineligible_replica(&mut self, op: OperationId, guarantee: SessionGuarantee) {
        let Some(open) = self.open.get_mut(op) else {
            return;
        };
        let node = open.node;
        let key = open.key;
        let action = open.action.clone();
        let client = &self.clients[open.client.index()];
        match client.policy.when_unable {
            GuaranteeFallback::Fail => self.finish(op, OperationOutcome::NotFresh(guarantee)),
            GuaranteeFallback::Redirect => {
                open.tried.push(node);
                let at = client.node;
                let mut tried = open.tried.clone();
                tried.extend(self.never_redirected_to(&action));
                let Some(to) = self.nearest_up(at, &tried) else {
                    return self.finish(op, OperationOutcome::NotFresh(guarantee));
                };
                if let Some(open) = self.open.get_mut(op) {
                    open.node = to;
                }
                self.record(EventKind::Redirected {
                    op,
                    from: node,
                    to,
                    guarantee,
                });
                self.send_to_coordinator(op);
            }
            GuaranteeFallback::Wait => {
                let first = open.waits_for.replace(guarantee).is_none() && open.attempts <= 1;
                self.waiting_operations += 1;
                if first {
                    self.record(EventKind::Deferred {
                        op,
                        node,
                        guarantee,
                    });
                }
                if !self.placement().is_owner(node, key) && matches!(*action, KeyOperation::Read) {
                    self.queue
                        .push(self.now + RETRY_INTERVAL, ScheduledEvent::ReadRetry(op));
                }
            }
        }
    }

    /// Continues operations that waited for a change of the data at `node`.
    pub(in crate::sim) fn resume_operations(&mut self, node: NodeId) {
        self.waiting_operations = self
            .open
            .iter()
            .filter(|(_, open)| open.waits_for.is_some())
            .count();
        let waits = |open: &OpenOperation| open.node == node && open.waits_for.is_some();
        for op in self.open.ids(waits) {
            // An earlier operation of this loop may have served this one.
            let Some(open) = self.open.get(op).filter(|open| waits(open)) else {
                continue;
            };
            let eligible = match &*open.action {
                KeyOperation::Write { .. } | KeyOperation::Update(_) => {
                    self.unmet_guarantee(op).is_none()
                }
                KeyOperation::Read => {
                    self.placement().is_owner(node, open.key)
                        && self
                            .broken_guarantee(open, self.held(node, open.key))
                            .is_none()
                }
            };
            if eligible {
                self.send_to_coordinator(op);
            }
        }
    }

    /// Repeats a read at a coordinator without a copy.
    pub(in crate::sim) fn retry_read(&mut self, op: OperationId) {
        if self
            .open
            .get(op)
            .is_some_and(|open| open.waits_for.is_some())
        {
            self.send_to_coordinator(op);
        }
    }
}
