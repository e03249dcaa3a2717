//! The writes of one key, from their acceptance until the ledger forgets them.

use std::sync::Arc;

use laggard_sim::{
    ClientId, KeyId, NodeId, NodeSet, OperationId, OperationOutcome, RunPosition, SimTime,
    Simulation, WriteId,
    data::{CausalOrder, ConflictResolution, KeyState, Version, VersionVector},
};

use super::{
    atomicity::Atomicity,
    client_history::{KeySession, PastLengths},
    forgotten::ForgottenWrites,
    open_writes::OpenWrites,
    request::{Acknowledgements, OperationRequest},
    write_record::{
        Displacement, InitialLoss, LossStatus, OperationEnding, ReflectionTimes,
        WriteAcknowledgement, WriteRecord, WriteReply, WriteRequest, WriteStorage,
    },
};
use crate::check::{DataGap, GapKind, LossReason, Stamping, data_gap::OwnerChange};

#[derive(Debug, Clone)]
pub(super) struct KeyHistory {
    pub(super) key: KeyId,
    pub(super) conflicts: ConflictResolution,
    pub(super) is_crdt: bool,
    /// The value at the beginning. It counts as acknowledged before the run began.
    pub(super) initial: Option<Arc<Version>>,
    pub(super) initial_loss: InitialLoss,
    /// The records of the key's writes, in the order of their ids.
    pub(super) writes: Vec<WriteRecord>,
    /// A version vector that covers all writes except the last [`NEWEST_WRITES`].
    pub(super) older_dots: VersionVector,
    /// Every replica reflects the writes before this index, and no new write can be made on top of them.
    pub(super) first_active: usize,
    /// The number of writes that some replica has yet to reflect.
    pub(super) spreading: usize,
    pub(super) open: OpenWrites,
    pub(super) forgotten: ForgottenWrites,
    pub(super) acks: Acknowledgements,
    pub(super) open_reads: usize,
    /// True once an operation on this key may have made several versions.
    pub(super) has_repeated_writes: bool,
    pub(super) owners: Arc<[NodeId]>,
    owner_set: NodeSet,
    /// The digest of each replica's state, indexed by replica.
    digests: Vec<u64>,
    /// A digest that the state of at least one of the key's replicas has.
    common_digest: u64,
    /// The number of the key's replicas whose state has `common_digest`.
    common_holders: usize,
    /// The newest tombstone that a replica has purged.
    pub(super) purged_tombstone: Option<Arc<Version>>,
    /// Covers all purged tombstones, and the writes that they deleted.
    purged_dots: VersionVector,
    /// Replicas that have lost data or received the key late, so they may lack writes that all
    /// others have.
    pub(super) wiped: Vec<NodeId>,
    /// The latest gap of each replica that has had one.
    pub(super) gaps: Vec<DataGap>,
    /// The nodes that had a copy when they last ceased to be replicas of the key, with that moment.
    pub(super) former_owners: Vec<(NodeId, RunPosition)>,
    /// When the key last got other replicas.
    pub(super) owners_changed: Option<OwnerChange>,
    /// The digest of a state that misses no write. A new write resets it.
    pub(super) fresh_digest: Option<u64>,
    pub(super) atomicity: Atomicity,
    /// The session of each client that has used the key, in the order of the client ids.
    pub(super) sessions: Vec<KeySession>,
}

/// A read usually lacks at most this many of the last writes of its key.
pub(super) const NEWEST_WRITES: usize = 3;

impl KeyHistory {
    /// Creates the history of a key. A key enters the ledger before its first write, so all its
    /// replicas hold the same state.
    pub(super) fn new(key: KeyId, simulation: &Simulation) -> Self {
        let owners: Arc<[NodeId]> = simulation.owners(key).collect();
        let held = owners
            .first()
            .map_or(&KeyState::Empty, |node| simulation.held(*node, key));
        Self {
            key,
            conflicts: simulation.settings().conflict_resolution(key),
            is_crdt: simulation.settings().is_crdt(key),
            initial: held.versions().first().cloned(),
            initial_loss: InitialLoss::NONE,
            writes: Vec::new(),
            older_dots: VersionVector::EMPTY,
            first_active: 0,
            spreading: 0,
            open: OpenWrites::default(),
            forgotten: ForgottenWrites::default(),
            acks: Acknowledgements::default(),
            open_reads: 0,
            has_repeated_writes: false,
            owner_set: owners.iter().copied().collect(),
            digests: vec![held.digest(); simulation.replicas().len()],
            common_digest: held.digest(),
            common_holders: owners.len(),
            owners,
            purged_tombstone: None,
            purged_dots: VersionVector::EMPTY,
            wiped: Vec::new(),
            gaps: Vec::new(),
            former_owners: Vec::new(),
            owners_changed: None,
            fresh_digest: None,
            atomicity: Atomicity::default(),
            sessions: Vec::new(),
        }
    }

    /// The size of a clone, in units of about fifty bytes.
    pub(super) fn weight(&self) -> usize {
        8 + self.digests.len() / 6
            + 6 * self.writes.len()
            + 2 * self.open.writes.len()
            + self.sessions.len()
    }

    pub(super) fn replicas_differ(&self) -> bool {
        self.common_holders < self.owners.len()
    }

    pub(super) fn is_owner(&self, node: NodeId) -> bool {
        self.owner_set.contains(node)
    }

    #[inline]
    pub(super) fn index_of(&self, write: WriteId) -> Option<usize> {
        match &self.writes[..] {
            [.., last] if last.id == write => Some(self.writes.len() - 1),
            [.., before, _] if before.id == write => Some(self.writes.len() - 2),
            _ => self.search(write),
        }
    }

    /// Finds a write's index. It scans the newest records first, because most lookups are for them.
    #[inline(never)]
    fn search(&self, write: WriteId) -> Option<usize> {
        let start = self.writes.len().saturating_sub(8);
        match self.writes[start..]
            .iter()
            .rposition(|record| record.id <= write)
        {
            Some(index) => Some(start + index).filter(|index| self.writes[*index].id == write),
            None => self.writes[..start]
                .binary_search_by_key(&write, |record| record.id)
                .ok(),
        }
    }

    #[inline]
    pub(super) fn record(&self, write: WriteId) -> Option<&WriteRecord> {
        self.index_of(write).map(|index| &self.writes[index])
    }

    #[inline]
    pub(super) fn record_mut(&mut self, write: WriteId) -> Option<&mut WriteRecord> {
        self.index_of(write).map(|index| &mut self.writes[index])
    }

    #[inline]
    pub(super) fn session_index(&self, client: ClientId) -> Result<usize, usize> {
        match self.sessions.get(client.index()) {
            // If every client up to this one has used the key, the session's index equals the
            // client's index.
            Some(session) if session.client == client => Ok(client.index()),
            _ => self
                .sessions
                .binary_search_by_key(&client, |session| session.client),
        }
    }

    #[inline]
    pub(super) fn session(&self, client: ClientId) -> Option<&KeySession> {
        self.session_index(client)
            .ok()
            .map(|index| &self.sessions[index])
    }

    /// Adds a write. Returns true if every replica already holds a version that beats it.
    pub(super) fn accept(
        &mut self,
        op: OperationId,
        version: &Arc<Version>,
        coordinator: NodeId,
        at: RunPosition,
        request: Option<WriteRequest>,
        simulation: &Simulation,
    ) -> bool {
        debug_assert!(
            self.writes.last().is_none_or(|last| last.id < version.id),
            "writes come in order"
        );
        self.supersede(version, request.as_ref(), simulation);
        let mut reflected = ReflectionTimes::never(self.digests.len());
        let mut missing = 0;
        let mut last_digest = 0;
        let mut last_reflects = false;
        for node in self.owners.iter() {
            let held = simulation.held(*node, self.key);
            let has_it = held.single_write() == Some(version.id);
            // Most replicas hold the same state as the previous replica, so the result for that
            // replica is reused.
            if !has_it && held.digest() != last_digest {
                last_digest = held.digest();
                last_reflects = held.reflects(version, self.conflicts);
            }
            if has_it || last_reflects {
                reflected.set(*node, Some(at.time));
            } else {
                missing += 1;
            }
        }
        // Another replica may have made the same revision before, and edited it again.
        let superseded = self.conflicts.keeps_revisions()
            && self
                .writes
                .iter()
                .any(|earlier| earlier.version.descends_from(version));
        if let Some(older) = self.writes.iter().nth_back(NEWEST_WRITES - 1) {
            self.older_dots.raise(older.dot.actor, older.dot.counter);
        }
        self.writes.push(WriteRecord {
            id: version.id,
            dot: version.dot,
            version: Arc::clone(version),
            op,
            coordinator,
            stamping: Stamping::default(),
            is_repetition: false,
            accepted: at,
            request,
            reply: if request.is_some() {
                WriteReply::Awaited
            } else {
                WriteReply::Failed
            },
            acknowledgement: None,
            ending: None,
            reflected,
            missing,
            consistent: None,
            superseded,
            dropped_for: None,
            overwrite_reason: None,
            removal: None,
            storage: WriteStorage::Nowhere,
            loss: LossStatus::Unsuspected,
            unbroken_pasts: request.map_or(PastLengths::EMPTY, |request| request.past_lengths),
            dropped_copies: None,
            discards: None,
        });
        if missing > 0 {
            self.spreading += 1;
        }
        self.fresh_digest = None;
        self.forget_old_writes(simulation);
        missing == 0
    }

    /// A client's later write usually supersedes its earlier write, even if the replicas do not know
    /// their order. Returns true for the exceptions, which are merged updates, because they add up, and
    /// a log, whose primary decides the order.
    pub(super) fn keeps_earlier_writes(&self) -> bool {
        self.conflicts.uses_log_order() || self.is_crdt
    }

    /// Marks the earlier writes that a new one was made on top of.
    fn supersede(
        &mut self,
        version: &Version,
        request: Option<&WriteRequest>,
        simulation: &Simulation,
    ) {
        let request = if self.keeps_earlier_writes() {
            None
        } else {
            request
        };
        let may_come_back = !self.wiped.is_empty() || self.purged_tombstone.is_some();
        for index in self.first_active..self.writes.len() {
            // A coordinator's version vector also covers earlier writes that the coordinator
            // dropped in favour of other writes. Those dropped writes must stay lost instead of
            // counting as superseded.
            let old = &self.writes[index];
            let has_vanished = !old.superseded && self.has_vanished(old, simulation);
            let old = &mut self.writes[index];
            if !old.superseded && !has_vanished {
                old.superseded = version.covers(&old.version)
                    || request.is_some_and(|request| request.follows_own(old));
            }
            let is_gone_for_good = has_vanished && !may_come_back;
            let is_final = old.missing == 0 && (old.superseded || is_gone_for_good);
            if is_final && index == self.first_active {
                self.first_active += 1;
            }
        }
    }

    /// Returns true if nothing is left of a write, so that no new write can be made on top of it.
    /// A write that was reported as lost is gone even if some replica has never learned of it.
    #[inline]
    fn has_vanished(&self, record: &WriteRecord, simulation: &Simulation) -> bool {
        let is_reported = record.loss == LossStatus::Reported;
        if self.conflicts.uses_timestamps() {
            (record.missing == 0 || is_reported)
                && !self.digests.contains(&KeyState::digest_of_write(record.id))
        } else {
            is_reported
                && !self.conflicts.uses_log_order()
                && !self.is_held(&record.version, simulation)
        }
    }

    /// Tells the versions of a write how it has ended, except the one that `outcome` acknowledges.
    #[inline]
    pub(super) fn end_write(
        &mut self,
        request: &OperationRequest,
        outcome: &OperationOutcome,
        at: SimTime,
    ) {
        let (acknowledged, ending) = match outcome {
            OperationOutcome::Written(write) | OperationOutcome::Waited { write, .. } => {
                if !self.has_repeated_writes {
                    return;
                }
                (Some(*write), OperationEnding::OtherAttemptAcknowledged(at))
            }
            _ => (None, OperationEnding::Failed(at)),
        };
        let newest_first = self.writes.iter_mut().rev();
        for record in newest_first.take_while(|record| record.accepted >= request.position) {
            if record.op == request.op && Some(record.id) != acknowledged {
                record.ending = Some(ending);
            }
        }
    }

    /// True if `held` reflects `version`, or another attempt of the same write. The attempts of an
    /// update of a counter or a set do not stand for each other, because each one takes effect.
    #[inline]
    pub(super) fn reflects_any_attempt(&self, held: &KeyState, version: &Version) -> bool {
        if held.reflects(version, self.conflicts) || self.may_have_beaten(held, version) {
            return true;
        }
        if !self.has_repeated_writes || self.is_crdt {
            return false;
        }
        let Some(record) = self.record(version.id) else {
            return false;
        };
        let mut attempts = self.writes.iter().filter(|other| other.op == record.op);
        attempts.any(|attempt| held.reflects(&attempt.version, self.conflicts))
    }

    /// True if an unknown rule may prefer `held` to `version`. An ancestor of `version` counts only
    /// if the rule has been seen to prefer one, which makes `version` a lost write instead.
    #[inline]
    fn may_have_beaten(&self, held: &KeyState, version: &Version) -> bool {
        if !self.conflicts.is_opaque() {
            return false;
        }
        let has_lost_to_ancestor = self
            .record(version.id)
            .and_then(|record| record.dropped_for)
            .is_some_and(|dropped| dropped.order == CausalOrder::Before);
        let mut shown = held.versions().iter();
        shown.any(|shown| has_lost_to_ancestor || !self.is_built_on(version, shown))
    }

    /// True if `later` was made on top of `earlier`. A program may commit overlapping writes in any
    /// order, whatever its cards showed, so real time must then agree.
    pub(super) fn is_built_on(&self, later: &Version, earlier: &Version) -> bool {
        if !later.covers(earlier) {
            return false;
        }
        if !self.conflicts.is_opaque() {
            return true;
        }
        let records = self.record(later.id).zip(self.record(earlier.id));
        records.is_some_and(|(later, earlier)| later.follows(earlier))
    }

    pub(super) fn acknowledge(&mut self, write: WriteId, time: SimTime) {
        let rank = self.acks.count + 1;
        self.acks.last = Some(time);
        if let Some(record) = self
            .record_mut(write)
            .filter(|record| record.acknowledgement.is_none())
        {
            record.acknowledgement = Some(WriteAcknowledgement { rank, time });
            record.reply = WriteReply::Acknowledged;
            self.acks.count = rank;
            self.open.acknowledge(write, rank);
        }
    }

    /// Records that a replica or a hint has dropped `loser` in favour of `winner`. `relation` is
    /// the causal order of `winner` relative to `loser`. Only the first drop sets the reason.
    /// Returns true if `loser` may be lost as a result.
    #[inline]
    pub(super) fn drop_for(
        &mut self,
        loser: WriteId,
        winner: WriteId,
        relation: CausalOrder,
        at: RunPosition,
    ) -> bool {
        let Some(index) = self.index_of(loser) else {
            return false;
        };
        if self.writes[index].dropped_for.is_none() {
            self.record_first_drop(index, winner, relation, at);
        }
        !self.writes[index].superseded
    }

    #[inline(never)]
    fn record_first_drop(
        &mut self,
        index: usize,
        winner: WriteId,
        relation: CausalOrder,
        position: RunPosition,
    ) {
        let loser = &self.writes[index];
        let reason = || Some(self.record(winner)?.reason_for_beating(loser));
        let reason = match relation {
            CausalOrder::After | CausalOrder::Same => None,
            _ if self.conflicts.is_opaque() => reason()
                .filter(|reason| *reason == LossReason::Rewritten)
                .or(Some(LossReason::Replaced)),
            CausalOrder::Before => reason().or(Some(LossReason::ClockSkew)),
            CausalOrder::Concurrent => reason().or(Some(LossReason::Concurrent)),
        };
        let record = &mut self.writes[index];
        record.dropped_for = Some(Displacement {
            winner,
            order: relation,
            position,
        });
        record.overwrite_reason = reason;
        // The write seemed to have vanished when the winner was made, but a hint or a message still
        // carried it.
        record.superseded |= reason.is_none()
            && self.conflicts.uses_timestamps()
            && record.loss != LossStatus::Reported;
    }

    /// Notes that a replica now holds `held`, after it has stored or rejected a write.
    pub(super) fn store(&mut self, node: NodeId, held: &KeyState, digest: u64, at: SimTime) {
        let is_owner = self.is_owner(node);
        if is_owner {
            self.count_digest(node, digest);
        } else {
            // A write has not vanished while a pending owner holds it.
            self.digests[node.index()] = digest;
        }
        let is_wiped = !self.wiped.is_empty() && self.wiped.contains(&node);
        let first = if is_wiped { 0 } else { self.first_active };
        for record in &mut self.writes[first..] {
            let is_awaited = (record.missing > 0 || is_wiped) && record.reflected(node).is_none();
            let is_same = digest == KeyState::digest_of_write(record.id);
            if record.storage != WriteStorage::Replica
                && (is_same || self.conflicts.uses_log_order() || held.contains(&record.version))
            {
                record.storage = WriteStorage::Replica;
            }
            let has_arrived =
                is_awaited && (is_same || held.reflects(&record.version, self.conflicts));
            if !has_arrived {
                continue;
            }
            record.reflected.set(node, Some(at));
            if is_owner && record.missing > 0 {
                record.missing -= 1;
                if record.missing == 0 {
                    self.spreading -= 1;
                }
            }
        }
    }

    /// Records that a member of a replica set has rolled back the writes that `held` does not
    /// reflect.
    pub(super) fn roll_back(&mut self, node: NodeId, held: &KeyState) {
        let is_owner = self.is_owner(node);
        for record in &mut self.writes {
            if record.reflected(node).is_some()
                && !held.reflects(&record.version, ConflictResolution::LogOrder)
            {
                record.reflected.set(node, None);
                if !is_owner {
                    continue;
                }
                if record.missing == 0 {
                    self.spreading += 1;
                }
                record.missing += 1;
            }
        }
        self.first_active = 0;
    }

    /// Records that a replica has lost its data. It reflects no write until [`Self::store`] says
    /// so.
    pub(super) fn wipe(&mut self, node: NodeId) {
        self.former_owners.retain(|(former, _)| *former != node);
        if !self.wiped.contains(&node) {
            self.wiped.push(node);
        }
        let is_owner = self.is_owner(node);
        for record in &mut self.writes {
            if is_owner && record.missing > 0 && record.reflected(node).is_some() {
                record.missing += 1;
            }
            record.reflected.set(node, None);
        }
        self.first_active = 0;
    }

    /// Makes room for the replicas that have been added, so that there are `count` in all.
    pub(super) fn add_replicas(&mut self, count: usize) {
        self.digests.resize(count, 0);
        for record in &mut self.writes {
            record.reflected.grow(count);
        }
    }

    /// Follows from now on which of the older writes `node` reflects, because it is about to
    /// become a replica of the key.
    pub(super) fn expect_owner(&mut self, node: NodeId) {
        if !self.wiped.contains(&node) {
            self.wiped.push(node);
        }
    }

    /// Records that a node which is no replica of the key has deleted its data.
    pub(super) fn drop_former_owner(&mut self, node: NodeId) {
        self.digests[node.index()] = 0;
        self.wipe(node);
    }

    pub(super) fn record_gap(&mut self, node: NodeId, position: RunPosition, kind: GapKind) {
        self.gaps.retain(|gap| gap.node != node);
        self.gaps.push(DataGap {
            node,
            position,
            kind,
        });
    }

    /// Records where the write is stored after a hint with it was created or has expired.
    pub(super) fn set_storage(&mut self, write: WriteId, storage: WriteStorage) {
        if let Some(record) = self
            .record_mut(write)
            .filter(|record| record.storage != WriteStorage::Replica)
        {
            record.storage = storage;
        }
    }

    /// Records that a replica has purged this tombstone.
    pub(super) fn purge(&mut self, write: WriteId) {
        self.first_active = 0;
        let Some(record) = self.record_mut(write) else {
            return;
        };
        record.removal = Some(LossReason::TombstonePurged);
        let version = Arc::clone(&record.version);
        self.purged_dots.join(&version.history());
        if self
            .purged_tombstone
            .as_ref()
            .is_none_or(|last| version.last_write_order(last).is_gt())
        {
            self.purged_tombstone = Some(version);
        }
    }

    /// True if `version` was purged with a tombstone, and `found` has only later writes and no deleted
    /// value. Such writes cannot descend from `version`, because nothing was left of it.
    pub(super) fn was_purged_before(&self, version: &Version, found: &KeyState) -> bool {
        let is_purged = |version: &Version| self.purged_dots.covers(version.dot);
        let is_later = |shown: &Arc<Version>| {
            shown.id > version.id && (shown.value.is_tombstone() || !is_purged(shown))
        };
        self.purged_tombstone.is_some()
            && is_purged(version)
            && found.versions().iter().all(is_later)
    }

    /// Updates the key's replicas after N or the members have changed, because other replicas may hold the key now.
    pub(super) fn change_owners(&mut self, change: OwnerChange, simulation: &Simulation) {
        let owners: Arc<[NodeId]> = simulation.owners(self.key).collect();
        if owners == self.owners {
            return;
        }
        let position = change.position;
        let at = position.time;
        self.owners_changed = Some(change);
        for node in self.owners.iter().filter(|node| !owners.contains(node)) {
            self.former_owners.retain(|(former, _)| former != node);
            if !simulation.held(*node, self.key).is_empty() {
                self.former_owners.push((*node, position));
            }
        }
        for node in owners.iter() {
            if !self.owner_set.contains(*node) {
                self.record_gap(*node, position, change.kind);
            }
        }
        // A new replica lacks old writes, just like a replica that has lost its disk.
        let is_new =
            |node: &&NodeId| !self.owner_set.contains(**node) && !self.wiped.contains(node);
        self.wiped
            .extend(owners.iter().filter(is_new).collect::<Vec<_>>());
        self.owner_set = owners.iter().copied().collect();
        self.owners = owners;
        self.first_active = 0;
        let held = |node: &NodeId| simulation.held(*node, self.key);
        self.owners
            .iter()
            .for_each(|node| self.digests[node.index()] = held(node).digest());
        // In a log, a rollback makes a write spread again, so its count must always be exact.
        let is_counted =
            |record: &&mut WriteRecord| record.missing > 0 || self.conflicts.uses_log_order();
        for record in self.writes.iter_mut().filter(is_counted) {
            if record.missing == 0 {
                self.spreading += 1;
            }
            for node in self.owners.iter() {
                if record.reflected(*node).is_none()
                    && held(node).reflects(&record.version, self.conflicts)
                {
                    record.reflected.set(*node, Some(at));
                }
            }
            record.missing = self
                .owners
                .iter()
                .map(|node| u16::from(record.reflected(*node).is_none()))
                .sum();
            if record.missing == 0 {
                self.spreading -= 1;
            }
        }
        self.recount(
            self.owners
                .first()
                .map_or(0, |node| self.digests[node.index()]),
        );
    }

    #[inline]
    fn count_digest(&mut self, node: NodeId, digest: u64) {
        let before = std::mem::replace(&mut self.digests[node.index()], digest);
        if digest == self.common_digest {
            self.common_holders += 1;
        }
        if before == self.common_digest {
            self.common_holders -= 1;
        }
        if self.common_holders == 0 {
            self.recount(digest);
        }
    }

    fn recount(&mut self, digest: u64) {
        self.common_digest = digest;
        self.common_holders = self
            .owners
            .iter()
            .filter(|node| self.digests[node.index()] == digest)
            .count();
    }
}
