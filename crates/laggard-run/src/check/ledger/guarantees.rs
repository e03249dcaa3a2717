//! The session guarantees (Terry et al. 1994; `docs/model.md#session-guarantees`).
//!
//! Read your writes and monotonic reads are judged at each answer. A read can go back even though
//! the timestamps are in order, because last write wins can drop the later of two writes on
//! arrival. Write B is newer than write A if B was made on top of A, or if B's writer had written
//! or read A before. The order in which a client reads two writes makes neither newer.
//!
//! Monotonic writes and writes follow reads are judged at the replicas. They are broken when a
//! replica shows a write but lacks another write that must come before it, even if no client reads
//! there. The same rule applies to a replica that has lost its disk, and to a replica that gets a
//! key because N has grown.
//!
//! A program may ask other replicas before it answers, so its cards need not be what clients see.
//! They are judged only when a stale read has returned the value of one.

use std::sync::Arc;

use laggard_sim::{
    ClientId, KeyId, NodeId, RunPosition, Simulation, WriteId,
    action::SessionGuarantee,
    data::{KeyState, Version},
    phrase,
};

use super::{
    client_history::{
        KeySession, KnownVersion, KnownVersions, PASTS, PastEntry, PastKind, PastLengths,
        RecentOperation, is_known,
    },
    key_history::KeyHistory,
    request::OperationRequest,
    state::Ledger,
    write_record::{WriteRecord, WriteRequest},
};
use crate::check::{
    Anomaly, AnomalyKind, Evidence,
    anomaly_note::{AnomalyDetail, AnomalyNote, WriteOrigin, broken_order_text, broken_read_text},
};

impl PastKind {
    /// The guarantee that requires a read to reflect this past.
    fn read_guarantee(self) -> SessionGuarantee {
        match self {
            Self::Written => SessionGuarantee::ReadYourWrites,
            Self::Read => SessionGuarantee::MonotonicReads,
        }
    }

    /// The guarantee that requires a write to follow this past.
    pub(super) fn write_guarantee(self) -> SessionGuarantee {
        match self {
            Self::Written => SessionGuarantee::MonotonicWrites,
            Self::Read => SessionGuarantee::WritesFollowReads,
        }
    }
}

impl Ledger {
    /// Gives the newest read its own copy of its client's known versions. Call this before they
    /// change.
    #[inline]
    pub(super) fn copy_known_versions(&mut self) {
        if self.newest_read.is_some() {
            self.copy_for_newest_read();
        }
    }

    #[inline(never)]
    fn copy_for_newest_read(&mut self) {
        if let Some(open) = self.newest_read.take().and_then(|op| self.open.get_mut(op)) {
            let session = self.keys[open.request.key.index()].session(open.request.client);
            open.known = Some(session.map_or_default(|session| session.known.clone()));
        }
    }

    /// Adds versions that a client has written or read to its past.
    #[inline]
    pub(super) fn remember(
        &mut self,
        request: &OperationRequest,
        kind: PastKind,
        versions: &[Arc<Version>],
        at: RunPosition,
    ) {
        let key = request.key.index();
        let client = &mut self.clients[request.client.index()];
        let index = self.keys[key]
            .session_index(request.client)
            .unwrap_or_else(|index| {
                self.keys[key].sessions.insert(
                    index,
                    KeySession {
                        client: request.client,
                        known: <_>::default(),
                        harmless_read: None,
                        expired_deletes: Vec::new(),
                    },
                );
                index
            });
        let past = &mut client.pasts[kind];
        let conflicts = self.keys[key].conflicts;
        for version in versions {
            if !is_known(
                &self.keys[key].sessions[index].known[kind],
                version,
                conflicts,
            ) {
                past.prune(|entry| self.keys[entry.key.index()].is_everywhere(entry.write));
                let session = &mut self.keys[key].sessions[index];
                session.harmless_read = None;
                past.push(&mut session.known[kind], version, at, conflicts);
            }
        }
    }

    /// Judges read your writes and monotonic reads, and adds the result of the read to its client's past. `known` is
    /// [`OpenRequest::known`](super::state::OpenRequest::known).
    pub(super) fn judge_and_remember_read(
        &mut self,
        request: &OperationRequest,
        known: Option<&KnownVersions>,
        found: &KeyState,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let anomalies = self.anomalies.count();
        self.judge_read(request, known, found, at, simulation);
        self.remember(request, PastKind::Read, found.versions(), at);
        let history = &mut self.keys[request.key.index()];
        // Reading the key's last write again is harmless, because no client can know a newer write.
        let is_harmless = |write: &WriteId| {
            self.anomalies.count() == anomalies
                && known.is_none()
                && !history.conflicts.keeps_revisions()
                && history.writes.last().is_some_and(|last| last.id == *write)
        };
        let harmless_read = found.single_write().filter(is_harmless);
        if let Ok(index) = history.session_index(request.client) {
            let session = &mut history.sessions[index];
            session.harmless_read = harmless_read;
            if let Some(deletion) = simulation.expired_delete(request.key, found) {
                session.add_expired_delete(deletion, at);
            }
        }
    }

    /// The fast path for most reads: the client reads the key's last write again, and it is fresh.
    /// Counts such a read and returns true; returns false for any other.
    #[inline]
    pub(super) fn count_repeated_read(
        &mut self,
        request: &OperationRequest,
        found: &KeyState,
        at: RunPosition,
    ) -> bool {
        let history = &mut self.keys[request.key.index()];
        let (Some(write), Some(session)) = (found.single_write(), history.session(request.client))
        else {
            return false;
        };
        let is_repeated = session.harmless_read == Some(write)
            && history.fresh_digest == Some(KeyState::digest_of_write(write))
            && history.writes.last().is_some_and(|last| last.id == write);
        if is_repeated {
            let checks = &mut self.clients[request.client.index()].checks;
            checks[SessionGuarantee::MonotonicReads as usize].count += 1;
            if !session.known.written.is_empty() {
                checks[SessionGuarantee::ReadYourWrites as usize].count += 1;
            }
            history.atomicity.add_read(Some(0), at);
        }
        is_repeated
    }

    fn judge_read(
        &mut self,
        request: &OperationRequest,
        known: Option<&KnownVersions>,
        found: &KeyState,
        position: RunPosition,
        simulation: &Simulation,
    ) {
        let history = &self.keys[request.key.index()];
        let Some(known) = known.or_else(|| Some(&history.session(request.client)?.known)) else {
            return;
        };
        let deleted =
            found
                .is_empty()
                .then(|| match simulation.expired_delete(request.key, found) {
                    Some(deletion) => KeyState::One(Arc::clone(deletion)),
                    None => simulation.with_purged_tombstone(request.key, found),
                });
        let shown = deleted.as_ref().unwrap_or(found);
        // A read that finds nothing does not miss a write that has expired or been deleted.
        let is_gone = |version: &Version| {
            found.shows_nothing()
                && (history.has_expired(version, simulation)
                    || history.is_deleted(version, simulation))
        };
        let newer = self
            .newer_than_found(request, found)
            .filter(|(_, index)| !is_gone(&history.writes[*index].version));
        let is_missing = |known: &&KnownVersion| {
            !history.reflects_any_attempt(shown, &known.version)
                && !is_gone(&known.version)
                && !history.was_purged_before(&known.version, found)
        };
        let expired_deletes = |kind| {
            let session = history.session(request.client);
            let all = session
                .into_iter()
                .flat_map(|session| &session.expired_deletes);
            all.filter(move |(_, read)| kind == PastKind::Read && read.step < request.position.step)
        };
        for kind in PASTS {
            if known[kind].is_empty() && expired_deletes(kind).next().is_none() {
                continue;
            }
            let guarantee = kind.read_guarantee();
            let checks = &mut self.clients[request.client.index()].checks[guarantee as usize];
            checks.count += 1;
            let missed = known[kind]
                .iter()
                .find(is_missing)
                .map(|known| (&known.version, known.since))
                .or_else(|| {
                    expired_deletes(kind)
                        .find(|(deletion, _)| found.undoes(deletion, history.conflicts))
                        .map(|(deletion, read)| (deletion, *read))
                });
            let newer = newer.filter(|(operation, _)| operation.kind == kind);
            let newer = || {
                newer.map(|(operation, index)| (&history.writes[index].version, operation.answered))
            };
            let Some((missed, first_read)) = missed.or_else(newer) else {
                continue;
            };
            checks.add_violation(|| {
                let text = broken_read_text(
                    guarantee,
                    request.client,
                    request.key,
                    found,
                    &simulation.names(),
                );
                Evidence::new(position, text)
            });
            let accepted = || history.record(missed.id).map(|record| record.accepted);
            let since = if kind == PastKind::Read {
                Some(first_read)
            } else {
                accepted()
            };
            let asked = request.position.time;
            let found = found.clone();
            let missed = Arc::clone(missed);
            self.anomalies.push(request.note(
                position,
                AnomalyDetail::BrokenRead {
                    guarantee,
                    asked,
                    contact: self.read_contact(request),
                    found,
                    missed,
                    since,
                },
            ));
        }
        if let Some((_, index)) = newer {
            self.judge_reversal(request, found, index, position, simulation);
        }
    }

    /// Returns an operation through which the client knows a write that is newer than the write its
    /// read found, and the index of that newer write.
    #[inline]
    fn newer_than_found(
        &self,
        request: &OperationRequest,
        found: &KeyState,
    ) -> Option<(RecentOperation, usize)> {
        let KeyState::One(found) = found else {
            return None;
        };
        let history = &self.keys[request.key.index()];
        // An earlier write can be newer only if revisions are kept, where two writes can create the
        // same revision.
        let may_be_newer = |write: WriteId| {
            if history.conflicts.keeps_revisions() {
                write != found.id
            } else {
                write > found.id
            }
        };
        if history.writes.last()?.id == found.id && !history.conflicts.keeps_revisions() {
            return None;
        }
        let found = history.record(found.id)?;
        let own = || {
            self.clients[request.client.index()]
                .recent
                .iter()
                .filter(|recent| recent.key == request.key)
        };
        let is_found_or_later = |write: WriteId| {
            write == found.id
                || history
                    .record(write)
                    .is_some_and(|later| later.replaces(found))
        };
        let had_read = |before: u64| {
            own().any(|recent| {
                recent.kind == PastKind::Read
                    && recent.answered.step < before
                    && is_found_or_later(recent.write)
            })
        };
        let is_newer = |operation: &RecentOperation, later: &WriteRecord| match operation.kind {
            _ if later.op == found.op => false,
            _ if later.replaces(found) => true,
            PastKind::Read => history.is_built_on(&later.version, &found.version),
            PastKind::Written => {
                let follows_own = found.writer() == Some(request.client) && later.follows(found);
                follows_own || had_read(operation.asked_step)
            }
        };
        let newer = own().filter(|recent| {
            may_be_newer(recent.write)
                && recent.answered.step < request.position.step
                && history
                    .record(recent.write)
                    .is_some_and(|later| is_newer(recent, later))
        });
        let last =
            newer.max_by_key(|recent| (recent.kind == PastKind::Written, recent.answered.step))?;
        let first = own().find(|recent| (recent.kind, recent.write) == (last.kind, last.write))?;
        Some((*first, history.index_of(last.write)?))
    }

    /// Judges a read that found the earlier of two writes of one client, although the reader knows
    /// the later write. That breaks monotonic writes if a wrong clock let the earlier write win.
    /// Each write is reported once per replica.
    fn judge_reversal(
        &mut self,
        request: &OperationRequest,
        held: &KeyState,
        newer_index: usize,
        position: RunPosition,
        simulation: &Simulation,
    ) {
        let history = &self.keys[request.key.index()];
        let node = request.node;
        let later = &history.writes[newer_index];
        let Some(earlier) = held.newest().and_then(|write| history.record(write)) else {
            return;
        };

        let guarantee = SessionGuarantee::MonotonicWrites;
        let write = Some(earlier.id);
        let kind = AnomalyKind::Broken(guarantee);
        let is_reported = |anomaly: &Arc<Anomaly>| {
            (anomaly.kind, anomaly.write, anomaly.node) == (kind, write, node)
        };
        let is_reversed =
            later.replaces(earlier) && held.reflects(&later.version, history.conflicts);
        if !is_reversed || self.anomalies.iter().any(is_reported) {
            return;
        }
        let Some(writer) = later.writer() else {
            return;
        };

        let names = simulation.names();
        let text = phrase![
            names.person(request.client),
            " saw ",
            names.write(&earlier.version),
            format!(
                " at {}, which {} had written before ",
                names.replica(node),
                names.person(writer)
            ),
            names.write(&later.version)
        ];
        let evidence = Evidence::new(position, text);
        // The read is a check of its own, because each replica can show one write out of order.
        let checks = &mut self.clients[writer.index()].checks[guarantee as usize];
        checks.count += 1;
        checks.add_violation(|| evidence.clone());
        let detail = AnomalyDetail::Described {
            kind,
            write,
            evidence: vec![evidence],
        };
        self.anomalies.push(AnomalyNote {
            client: Some(writer),
            op: None,
            ..request.note(position, detail)
        });
    }

    /// Judges monotonic writes and writes follow reads for the versions that a replica has begun to show. A write breaks each
    /// guarantee once, at the first replica that shows it too early.
    pub(super) fn judge_order(
        &mut self,
        node: NodeId,
        key: KeyId,
        held: &KeyState,
        stored: Option<WriteId>,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        if self.keys[key.index()].conflicts.is_opaque() {
            return;
        }
        for shown in held.versions() {
            let history = &self.keys[key.index()];
            let Some(record) = history
                .record(shown.id)
                .filter(|record| record.unbroken_pasts != PastLengths::EMPTY)
            else {
                continue;
            };
            // A replica can reflect a write long before it shows the write, because of a wrong
            // clock, or because the write is a hidden revision.
            let is_new = stored == Some(shown.id)
                || record.reflected(node).is_none_or(|since| since == at.time)
                || history.conflicts.keeps_revisions();
            if is_new && let Some(client) = record.writer() {
                self.judge_pasts(client, record.unbroken_pasts, node, shown, at, simulation);
            }
        }
    }

    /// Works like [`Self::judge_order`] for all that a program shows where a stale read `found` this.
    pub(super) fn judge_order_of_program(
        &mut self,
        read: &OperationRequest,
        found: &KeyState,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let node = read.source;
        if !self.keys[read.key.index()].conflicts.is_opaque()
            || simulation.held(node, read.key).digest() != found.digest()
        {
            return;
        }
        for shown in simulation
            .key_ids()
            .flat_map(|key| simulation.held(node, key).versions())
        {
            if let Some(record) = self.record(shown.key, shown.id)
                && let Some(client) = record.writer()
            {
                self.judge_pasts(client, record.unbroken_pasts, node, shown, at, simulation);
            }
        }
    }

    #[inline(never)]
    pub(super) fn judge_pasts(
        &mut self,
        client: ClientId,
        lengths: PastLengths,
        node: NodeId,
        shown: &Arc<Version>,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        self.complete_pasts();
        for kind in PASTS.into_iter().filter(|kind| lengths[*kind] > 0) {
            let Some(lacked) = self.lacked_write(node, client, kind, lengths, simulation) else {
                continue;
            };
            if let Some(record) = self.keys[shown.key.index()].record_mut(shown.id) {
                record.unbroken_pasts[kind] = 0;
            }
            let guarantee = kind.write_guarantee();
            self.clients[client.index()].checks[guarantee as usize].add_violation(|| {
                let text = broken_order_text(
                    guarantee,
                    client,
                    node,
                    shown,
                    &lacked.version,
                    &simulation.names(),
                );
                Evidence::new(at, text)
            });
            let detail = AnomalyDetail::BrokenOrder {
                guarantee,
                shown: shown.without_dependencies(),
                lacked,
            };
            self.anomalies.push(AnomalyNote {
                position: at,
                key: shown.key,
                node,
                client: Some(client),
                op: None,
                detail,
            });
        }
    }

    /// Adds evidence if a read has returned a write from a replica that shows it too early.
    #[inline]
    pub(super) fn judge_order_of_read(
        &mut self,
        request: &OperationRequest,
        found: &KeyState,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        if self.keys[request.key.index()].conflicts.is_opaque() {
            return;
        }
        for shown in found.versions() {
            let record = self.keys[request.key.index()].record(shown.id);
            let Some(write) = record.and_then(|record| record.request) else {
                continue;
            };
            for kind in PASTS {
                if self.clients[write.client.index()].checks[kind.write_guarantee() as usize]
                    .needs_evidence()
                {
                    self.add_order_evidence(request, shown, &write, kind, at, simulation);
                }
            }
        }
    }

    #[inline(never)]
    fn add_order_evidence(
        &mut self,
        read: &OperationRequest,
        shown: &Version,
        write: &WriteRequest,
        kind: PastKind,
        position: RunPosition,
        simulation: &Simulation,
    ) {
        self.complete_pasts();
        let node = read.source;
        let writer = write.client;
        let Some(lacked) = self.lacked_write(node, writer, kind, write.past_lengths, simulation)
        else {
            return;
        };
        if !simulation.held(node, shown.key).contains(shown) {
            return;
        }

        let names = simulation.names();
        let reader = names.person(read.client);
        let node = names.replica(node);
        let shown = names.write(shown);
        let lacked = names.write(&lacked.version);
        let text = format!("{reader} saw {shown} at {node}, which does not show {lacked}");
        self.clients[writer.index()].checks[kind.write_guarantee() as usize]
            .evidence
            .push(Evidence::new(position, text));
    }

    /// Returns the newest write in a client's past that `node` should show but does not.
    fn lacked_write(
        &self,
        node: NodeId,
        client: ClientId,
        kind: PastKind,
        lengths: PastLengths,
        simulation: &Simulation,
    ) -> Option<WriteOrigin> {
        let mut past = self.clients[client.index()].pasts[kind].at_length(lengths[kind]);
        past.find_map(|entry| self.keys[entry.key.index()].lacked_at(node, entry, simulation))
    }

    /// After a loss of data, puts the newest known versions back into the pasts that have dropped them.
    #[inline]
    fn complete_pasts(&mut self) {
        while let Some(key) = self.keys_with_incomplete_pasts.pop() {
            self.restore_pasts(key);
        }
    }

    #[cold]
    fn restore_pasts(&mut self, key: KeyId) {
        let history = &self.keys[key.index()];
        for KeySession { client, known, .. } in &history.sessions {
            for kind in PASTS {
                let lacked = known[kind]
                    .iter()
                    .filter(|known| !history.is_everywhere(known.version.id));
                self.clients[client.index()].pasts[kind].restore(lacked);
            }
        }
    }
}

impl KeyHistory {
    /// True if `version` is a delete, or a replica holds a later delete in its place. A client
    /// cannot tell which tombstone it has read, or whether there was one.
    fn is_deleted(&self, version: &Version, simulation: &Simulation) -> bool {
        version.value.is_tombstone()
            || simulation.node_ids().any(|node| {
                let held = simulation.held(node, self.key);
                // An earlier delete that has won by its timestamp does not explain an empty read.
                let is_later = held.versions().iter().any(|delete| delete.id > version.id);
                is_later && held.shows_nothing() && held.reflects(version, self.conflicts)
            })
    }

    /// True if every replica reflects this write. A forgotten write counts too, because every
    /// replica reflected it.
    fn is_everywhere(&self, write: WriteId) -> bool {
        match self.record(write) {
            Some(record) => {
                let reflects =
                    |node: &NodeId| record.reflected(*node).is_some() || !self.is_owner(*node);
                record.missing == 0 && self.wiped.iter().all(reflects)
            }
            None => {
                self.wiped.is_empty()
                    || self
                        .initial
                        .as_ref()
                        .is_none_or(|initial| initial.id != write)
            }
        }
    }

    #[inline]
    fn lacked_at(
        &self,
        node: NodeId,
        entry: &PastEntry,
        simulation: &Simulation,
    ) -> Option<WriteOrigin> {
        // If no write is still spreading, no replica has lost data and the key has no initial
        // value, then no replica lacks anything.
        if self.spreading == 0 && self.wiped.is_empty() && self.initial.is_none() {
            return None;
        }
        if !self.is_owner(node) {
            return None;
        }
        let held = || simulation.held(node, self.key);
        let Some(record) = self.record(entry.write) else {
            let initial = self
                .missing_initial(held())
                .filter(|initial| initial.id == entry.write)?;
            return Some(WriteOrigin {
                version: Arc::clone(initial),
                accepted: None,
            });
        };
        let version = entry.reading.as_ref().unwrap_or(&record.version);
        let may_lack =
            record.reflected(node).is_none() && (record.missing > 0 || self.wiped.contains(&node));
        (may_lack && !self.reflects_any_attempt(held(), version)).then(|| WriteOrigin {
            version: version.without_dependencies(),
            accepted: Some((record.accepted, record.coordinator)),
        })
    }
}

impl OperationRequest {
    /// Returns this operation as a recent one, if it wrote or read a single version.
    #[inline]
    pub(super) fn recent(
        &self,
        kind: PastKind,
        write: Option<WriteId>,
        answered: RunPosition,
    ) -> Option<RecentOperation> {
        Some(RecentOperation {
            key: self.key,
            write: write?,
            kind,
            asked_step: self.position.step,
            answered,
        })
    }

    /// Returns a note of an anomaly that this operation revealed.
    pub(super) fn note(&self, position: RunPosition, detail: AnomalyDetail) -> AnomalyNote {
        AnomalyNote {
            position,
            key: self.key,
            node: self.source,
            client: Some(self.client),
            op: Some(self.op),
            detail,
        }
    }
}
