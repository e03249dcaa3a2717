//! Convergence: whether anything can still change a replica's data (`docs/model.md`).
//!
//! ```text
//! look_ahead  runs a copy to see whether anything still changes
//! forecast    remembers the answers of those runs
//! ```

pub(super) mod forecast;
mod look_ahead;

use self::forecast::AwaitedChange;
use super::{NetworkMessage, Simulation, clients::state::OpenOperation};
use crate::{
    action::NodeStatus,
    base::{KeyId, MessageId, NodeId, WriteId},
    data::{KeyState, Version},
    protocol::{MessageKind, ProtocolMessage, table::each_protocol},
    work,
};

/// A look at this many messages is one unit of [`work`].
const MESSAGES_PER_UNIT: u64 = 8;

/// An obstacle that must end before the replicas' disagreement counts as final.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConvergenceBlocker {
    /// A partition exists.
    Partition,
    /// This replica has crashed or is frozen.
    AbsentReplica(NodeId),
    /// The workload runs, or a client waits for an answer.
    Clients,
}

impl Simulation {
    /// Returns the first obstacle: a partition between replicas, a replica that is down, or clients
    /// at work.
    pub fn convergence_blocker(&self) -> Option<ConvergenceBlocker> {
        let is_cut_off = |from| self.node_ids().any(|to| self.partitions.blocks(from, to));
        if !self.partitions.active().is_empty() && self.node_ids().any(is_cut_off) {
            return Some(ConvergenceBlocker::Partition);
        }
        if let Some(node) = self
            .member_ids()
            .find(|node| self.status(*node) != NodeStatus::Up)
        {
            return Some(ConvergenceBlocker::AbsentReplica(node));
        }
        if self.workload.running || self.open_operations() > 0 {
            return Some(ConvergenceBlocker::Clients);
        }
        None
    }

    /// Returns true if all replicas of every key hold the same state.
    pub fn converged(&self) -> bool {
        if self.placement().is_fully_replicated() {
            let first = self.nodes[0].replica.digest();
            return self.nodes.iter().all(|node| node.replica.digest() == first);
        }
        self.key_ids().all(|key| {
            let mut contents = self.owners(key).map(|node| self.held(node, key).digest());
            let first = contents.next();
            contents.all(|content| Some(content) == first)
        })
    }

    /// Returns true if no pending event can change any replica's data, and no sync is in flight.
    /// Gossip without new data does not count, and neither does anything that waits for a command, such as the inbox of a frozen
    /// replica. Returns false once the limit on [`work`] is spent.
    pub fn settled(&self) -> bool {
        !self.workload.running
            && !work::is_spent()
            && !self.is_new_data_in_flight()
            && !self.has_job_with_work()
            && !self.has_cache_traffic()
            && !self.has_change_before_store()
            && !self.is_transfer_scheduled()
            // A delayed standby or a commit may wait for days, and the look-ahead would have to play them.
            && !self.has_standby_with_backlog()
            && !self.node_ids().any(|node| self.hides_commit_until_timeout(node))
            && !self.may_come(AwaitedChange::Data)
    }

    fn is_new_data_in_flight(&self) -> bool {
        let mut searched = 0;
        let is_found = self.arrivals().any(|(_, message)| {
            searched += 1;
            // Whoever has ordered a sync waits for its outcome, even if the copy is ignored.
            self.will_arrive(message)
                && (message.label.kind == MessageKind::PairSync || self.carries_new_data(message))
        });
        work::spend(searched / MESSAGES_PER_UNIT);
        is_found
    }

    /// Returns true if a replica's role, belief or hints may change without a command.
    pub fn status_may_change(&self) -> bool {
        self.may_suspect_wrongly()
            || self.has_expiring_hint()
            || self.may_come(AwaitedChange::Status)
    }

    fn may_come(&self, awaited: AwaitedChange) -> bool {
        work::is_spent()
            || self.forecasts.may_come(awaited, self.position(), || {
                work::spend(self.queue.len() / MESSAGES_PER_UNIT);
                look_ahead::forecast(self, awaited)
            })
    }

    /// Returns true if a message in flight will bring `write` to a replica that lacks it, unless
    /// something changes. That requires that the link does not lose the message, that no partition
    /// drops it, and that its receiver is running.
    pub fn is_spreading(&self, write: &Version) -> bool {
        self.carriers(write).any(|message| {
            message.body.carries_write(write)
                && self.will_arrive(message)
                && self.carries_new_data(message)
        }) || self.writes_to_apply().any(|id| id == write.id)
    }

    /// Returns the writes for which [`Self::is_spreading`] is true, sorted. The updates of counters
    /// and sets that merge are left out.
    ///
    /// This reads each message once, so it is much faster than asking about many writes in turn.
    pub fn spreading_writes(&self) -> Vec<WriteId> {
        let mut writes: Vec<WriteId> = self.writes_to_apply().collect();
        for (_, message) in self.arrivals() {
            if message.label.carries.is_some()
                && self.will_arrive(message)
                && self.carries_new_data(message)
            {
                message.body.list_writes(&mut writes);
            }
        }
        writes.sort_unstable();
        writes
    }

    /// Returns true if some replica can reach another replica that holds a different state for one
    /// of the first replica's keys.
    pub(super) fn connected_replicas_differ(&self) -> bool {
        let differs = |from, to, key| {
            let held = self.held(from, key);
            let keeps_key = || !held.is_empty() || self.is_owner(from, key);
            held.digest() != self.held(to, key).digest() && self.stores(to, key) && keeps_key()
        };
        let has_news = |from, to| {
            self.differ(from, to)
                && self.can_reach(from, to)
                && self.key_ids().any(|key| differs(from, to, key))
        };
        // Of two replicas that differ, at least one differs from the first replica.
        let mut others = self.node_ids().filter(|node| self.differ(NodeId(0), *node));
        others.any(|one| {
            self.node_ids()
                .any(|other| has_news(one, other) || has_news(other, one))
        })
    }

    /// Returns true if no client, message or replica has data that it could pass on. Most runs end
    /// like this, and then need no look-ahead.
    pub(super) fn has_no_data_to_move(&self) -> bool {
        let arriving = || {
            self.arrivals()
                .map(|(_, message)| message)
                .filter(|message| self.will_arrive(message))
        };
        let has_data = |message: &NetworkMessage| match message.label.kind {
            kind if kind.is_gossip() => self.carries_new_data(message),
            kind => kind == MessageKind::Forward || message.label.carries.is_some(),
        };
        let replicas_compare = || {
            !self.settings.protocol.has_no_leader()
                || self.settings.anti_entropy.is_periodic()
                || self.catch_up.has_pushes()
                || arriving().any(|message| message.label.kind.is_gossip())
        };
        // A write that already has its version does not count, because it only waits for
        // acknowledgements.
        let may_write = |open: &OpenOperation| {
            open.version.is_none() || open.driver.is_some() || open.retry.is_some()
        };
        let has_difference_to_repair = || replicas_compare() && self.connected_replicas_differ();
        let has_data_to_move = self.open.iter().any(|(_, open)| may_write(open))
            || arriving().any(has_data)
            || self.has_pending_deliveries()
            || self.unacknowledged_foreign_writes().next().is_some()
            || self.has_hidden_writes()
            || (self.settings.program().is_some() && self.program_hides_writes())
            || self.transfer.is_some()
            || has_difference_to_repair();
        !has_data_to_move
    }

    /// Returns whether the message `id` is in flight and carries `write`, alone or in a batch.
    pub fn message_carries(&self, id: MessageId, write: &Version) -> bool {
        self.carriers(write)
            .any(|message| message.id == id && message.body.carries_write(write))
    }

    /// Returns true if the message has data that its receiver lacks, or asks for a write. Data that
    /// the receiver would send back in answer to gossip counts only once that answer is in flight.
    /// Otherwise a later write would turn an earlier message into a message with new data.
    pub(super) fn carries_new_data(&self, message: &NetworkMessage) -> bool {
        brings_new_data(self, message, |node, key, held| {
            self.is_new_to(node, key, held)
        })
    }
}

/// Asks the protocol of a message whether it brings new data.
macro_rules! new_data_checks {
    ($($protocol:ident $folder:ident { $($_rest:tt)* })*) => {
        /// Returns true if `message` brings new data when it arrives. `is_new` tells whether a
        /// state is new to a replica.
        pub(crate) fn brings_new_data(
            simulation: &Simulation,
            message: &NetworkMessage,
            is_new: impl Fn(NodeId, KeyId, &KeyState) -> bool,
        ) -> bool {
            let NetworkMessage { from, to, .. } = *message;
            match &message.body {
                $(ProtocolMessage::$protocol(contents) => {
                    crate::protocol::$folder::quiescence::brings_new_data(simulation, from, to, contents, is_new)
                })*
                ProtocolMessage::Heartbeat(_) => false,
            }
        }
    };
}

each_protocol!(new_data_checks);
