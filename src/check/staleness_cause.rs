//! Why a replica is stale: the writes that it misses, and what happened to the copies sent to it. Also the outcome of
//! every acknowledged write, and the reason for each loss, as far as the ledger remembers.

use std::borrow::Cow;

use super::{
    Discarded, Ledger, LossReason, Purge, Record, Staleness, WriteOutcome, WriteOutcomeCounts,
    key_ledger::KeyLedger,
};
use crate::{
    base::{KeyId, MessageId, NodeId, PartitionId, SimTime, WriteId, describe_skew},
    data::{CausalOrder, KeyState},
    sim::{BlockedBy, DropReason, NodeStatus, Simulation},
};

/// Why one replica is stale on one key.
#[derive(Debug, Clone)]
pub struct StalenessExplanation {
    pub node: NodeId,
    pub key: KeyId,
    /// `None`: it misses no acknowledged write that the ledger remembers.
    pub staleness: Option<Staleness>,
    /// The node's status if it lost its disk and holds nothing of the key: it may be stale even if it misses nothing known.
    pub lost_disk: Option<NodeStatus>,
    /// The missing writes, oldest first; at most [`MAX_TRACES`].
    pub traces: Vec<MissingWriteTrace>,
}

/// A missing write and the copies of it that were sent to the replica.
#[derive(Debug, Clone)]
pub struct MissingWriteTrace {
    pub write: WriteId,
    pub value: String,
    /// `None` for the initial value.
    pub coordinator: Option<NodeId>,
    /// The copies on their way, by arrival, each with what will stop it as things are now.
    pub in_flight: Vec<(MessageId, SimTime, Option<DeliveryObstacle>)>,
    /// The copies that were dropped.
    pub dropped: Vec<(DropReason, SimTime)>,
    /// The copy has arrived, and the replica shows it only after this write.
    pub waits_for: Option<String>,
    /// The replica's present value wins over it.
    pub is_overridden: bool,
}

/// Why a copy on its way will not arrive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeliveryObstacle {
    Dropped(DropReason),
    /// This partition stopped it, and the sender tries again.
    Retried(PartitionId),
    /// The user holds it.
    Held,
}

/// The most missing writes that are explained.
const MAX_TRACES: usize = 3;

/// Explains why `node` is stale on `key` at the present instant.
pub fn explain(node: NodeId, key: KeyId, simulation: &Simulation, ledger: &Ledger) -> StalenessExplanation {
    let held = simulation.held(node, key);
    // A node without a copy cannot be stale.
    let has_copy = simulation.owners(key).any(|owner| owner == node);
    let staleness = ledger.staleness(key, held, simulation).filter(|_| has_copy);
    let missing = staleness.as_ref().map_or(&[][..], |staleness| &staleness.missing);
    let trace = |write: &WriteId| trace_write(*write, node, key, simulation, ledger);
    let traces = missing.iter().take(MAX_TRACES).filter_map(trace).collect();
    let is_emptied = held.is_empty() && ledger.lost_its_disk(node);
    let lost_disk = is_emptied.then(|| simulation.status(node));
    StalenessExplanation { node, key, staleness, lost_disk, traces }
}

fn trace_write(
    write: WriteId,
    node: NodeId,
    key: KeyId,
    simulation: &Simulation,
    ledger: &Ledger,
) -> Option<MissingWriteTrace> {
    use DeliveryObstacle::{Dropped, Held, Retried};
    let record = ledger.record(key, write);
    let version = record.map(|record| &*record.version).or_else(|| ledger.initial_version(key))?;
    let mut in_flight: Vec<(MessageId, SimTime, Option<DeliveryObstacle>)> = simulation
        .messages()
        .filter(|message| message.to == node && message.carries == Some(write))
        .map(|message| {
            let partition = simulation.first_partition(message.from, message.to);
            let obstacle = match message.blocked_by {
                Some(BlockedBy::Held(_)) => Some(Held),
                Some(BlockedBy::Loss) => Some(Dropped(DropReason::Lost)),
                Some(BlockedBy::AwaitingRetry) => partition.map(Retried),
                Some(BlockedBy::Partition) | None => partition.map(|id| Dropped(DropReason::Partition(id))),
            };
            (message.id, message.arrives, obstacle)
        })
        .collect();
    in_flight.sort_by_key(|(_, arrives, _)| *arrives);
    let waits = simulation.held_back(node).find(|waiting| waiting.write == write);
    let waits_for = waits.and_then(|waiting| {
        let (_, first) = waiting.waits_for.first()?;
        let value = ledger.find(*first).map(|record| record.version.value.to_string());
        Some(value.map_or_else(|| first.to_string(), |value| format!("{value} ({first})")))
    });
    let dropped = record.into_iter().flat_map(|record| &record.deaths).filter(|(to, _, _)| *to == node);
    Some(MissingWriteTrace {
        write,
        value: version.value.to_string(),
        coordinator: record.map(|record| record.coordinator),
        in_flight,
        dropped: dropped.map(|(_, reason, at)| (*reason, *at)).collect(),
        waits_for,
        is_overridden: record.is_some_and(|record| record.reflected(node).is_some()),
    })
}

impl Record {
    /// Why the write is lost. Meaningless for a write that is not.
    pub fn loss_reason(&self) -> LossReason {
        match (self.discarded, self.purge) {
            (Discarded::ByPrimary, _) => LossReason::RolledBack,
            (Discarded::No, Purge::Purged) => LossReason::TombstonePurged,
            (Discarded::No, Purge::Kept) => self.beaten.unwrap_or(LossReason::StorageLost),
        }
    }
}

impl KeyLedger {
    /// Why a write is lost, in a few words; names a node with a wrong clock.
    pub(super) fn loss_text(&self, record: &Record, simulation: &Simulation) -> Cow<'static, str> {
        let reason = record.loss_reason();
        let winner = record.dropped_for.and_then(|(winner, ..)| self.record(winner));
        let error = |record: &Record| (record.coordinator, simulation.skew(record.coordinator));
        let errors = winner.filter(|_| reason == LossReason::ClockSkew).map(|it| [error(it), error(record)]);
        match errors.into_iter().flatten().max_by_key(|(_, error)| error.unsigned_abs()) {
            Some((node, error)) if error != 0 => {
                format!("later, but {}'s clock is {}", simulation.names().node(node), describe_skew(error))
                    .into()
            }
            Some(_) | None => reason.description().into(),
        }
    }
}

impl LossReason {
    /// Why `winner` replaced `loser`: the replicas could not order the two, or ordered them wrongly.
    pub(super) fn of_two(winner: &Record, loser: &Record) -> Self {
        if winner.replaces(loser) {
            Self::Rewritten
        } else if winner.version.stamp == loser.version.stamp {
            if winner.version.value.is_tombstone() { Self::DeleteWins } else { Self::EqualStamps }
        } else if loser.follows(winner) || loser.version.descends_from(&winner.version) {
            Self::ClockSkew
        } else {
            Self::Concurrent
        }
    }
}

impl Ledger {
    /// Why `winner` replaced `loser`; `None` if one of them is no longer remembered.
    pub fn overwrite_reason(&self, winner: WriteId, loser: WriteId) -> Option<LossReason> {
        Some(LossReason::of_two(self.find(winner)?, self.find(loser)?))
    }

    /// The outcomes of all acknowledged writes until now.
    pub fn write_outcomes(&self, simulation: &Simulation) -> WriteOutcomeCounts {
        let mut write_outcomes = WriteOutcomeCounts::default();
        for ledger in self.key_ledgers() {
            // Forgotten writes were counted when they were forgotten.
            write_outcomes.add(&ledger.forgotten_outcomes);
            let acked = ledger.records().filter(|record| record.acked.is_some());
            let mut remembered = 0;
            for record in acked {
                remembered += 1;
                write_outcomes.count(ledger.outcome_of(record, simulation));
            }
            write_outcomes.unfollowed += ledger.acks() - remembered - ledger.forgotten_outcomes.total();
        }
        write_outcomes
    }

    /// The outcome of an acknowledged write; `None` if it is not remembered or not acknowledged.
    pub fn write_outcome(&self, key: KeyId, write: WriteId, simulation: &Simulation) -> Option<WriteOutcome> {
        self.outcome_of(self.key_ledgers().get(key.index())?.record(write)?, simulation)
    }

    /// The same for a record.
    pub fn outcome_of(&self, record: &Record, simulation: &Simulation) -> Option<WriteOutcome> {
        let ledger = self.key_ledgers().get(record.version.key.index())?;
        record.acked.is_some().then(|| ledger.outcome_of(record, simulation))
    }
}

impl KeyLedger {
    fn outcome_of(&self, record: &Record, simulation: &Simulation) -> WriteOutcome {
        let version = &record.version;
        let key = version.key;
        let conflicts = simulation.settings().conflict_resolution(key);
        let merged = simulation.settings().is_crdt(key);
        let by_log = conflicts.uses_log_order();
        let (mut owners, mut showing) = (0, 0);
        for owner in simulation.owners(key) {
            owners += 1;
            showing += usize::from(simulation.held(owner, key).shows(version));
        }
        if 2 * showing > owners {
            return WriteOutcome::Visible;
        }
        let any_replica = |has: &dyn Fn(&KeyState) -> bool| {
            (0..simulation.scenario().replicas.len()).any(|node| has(simulation.held(NodeId::at(node), key)))
        };
        // Stand-ins and replicas that left the key count, too: their copies still exist.
        let held = showing > 0 || any_replica(&|held| held.contains(version));
        let reflected = by_log && any_replica(&|held| held.reflects(version, conflicts));
        if record.superseded && !merged && (!by_log || reflected) {
            return WriteOutcome::Superseded;
        }
        if showing > 0 && simulation.is_spreading(version) {
            return WriteOutcome::Visible;
        }
        if held || reflected || simulation.may_still_spread(version) || simulation.is_hinted(version) {
            return WriteOutcome::Stranded;
        }
        if record.purge == Purge::Purged && !self.has_risen_anywhere(record, simulation) {
            return WriteOutcome::Superseded;
        }
        Self::loss_outcome(record)
    }

    /// The outcome of a write of which no copy is left.
    pub(super) fn loss_outcome(record: &Record) -> WriteOutcome {
        use LossReason::{ClockSkew, RolledBack, StorageLost, TombstonePurged};
        let is_concurrent = matches!(record.dropped_for, Some((_, CausalOrder::Concurrent, _)));
        match record.loss_reason() {
            RolledBack => WriteOutcome::RolledBack,
            ClockSkew | StorageLost | TombstonePurged => WriteOutcome::Lost,
            _ => {
                if is_concurrent {
                    WriteOutcome::Overwritten
                } else {
                    WriteOutcome::Lost
                }
            }
        }
    }
}
