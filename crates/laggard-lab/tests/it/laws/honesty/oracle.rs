//! A naive reference for the ledger. It keeps every fact, and inspects every replica after every
//! step.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, NodeId, OperationId, OperationOutcome, SimDuration, SimTime,
    Simulation, WriteId,
    action::{KeyOperation, NodeFault, SessionGuarantee},
    data::{ConflictResolution, KeyState, Version},
};

#[derive(Debug)]
pub(super) struct Write {
    pub(super) version: Arc<Version>,
    pub(super) client: ClientId,
    /// When the client submitted the write. `None` if the client had given up before it was
    /// accepted.
    pub(super) asked: Option<(SimTime, u64)>,
    pub(super) accepted: SimTime,
    /// The step that accepted it.
    pub(super) step: u64,
    /// The acknowledgement, if the client has received one.
    pub(super) acked: Option<(usize, SimTime, u64)>,
    pub(super) reflected: Vec<NodeId>,
    /// The first step in which a replica rejected the write because it had a newer one.
    pub(super) beaten: Option<u64>,
    pub(super) spread: Spread,
    /// The step in which another write was made on top of this one, if that was before it vanished.
    pub(super) superseded: Option<u64>,
    /// True if the write was superseded and vanished in the same step. The oracle looks only
    /// between steps, so it cannot tell which came first.
    pub(super) doubtful: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Spread {
    UnderWay,
    Everywhere,
    /// Every replica has a newer version and none holds this one, so it cannot come back.
    Vanished,
}

#[derive(Debug)]
pub(super) struct Read {
    pub(super) key: KeyId,
    pub(super) client: ClientId,
    pub(super) asked: u64,
    /// The number of writes of the key that were acknowledged before the read began.
    pub(super) acks: usize,
    pub(super) answered: Option<(u64, KeyState)>,
}

/// The complete history of a run, from which it computes what the ledger should report.
#[derive(Debug, Default)]
pub(super) struct Oracle {
    pub(super) writes: Vec<Write>,
    /// What the replicas held before the run began.
    pub(super) initial: BTreeMap<KeyId, Arc<Version>>,
    pub(super) asked: BTreeMap<OperationId, (ClientId, SimTime, u64)>,
    pub(super) answered: BTreeSet<OperationId>,
    pub(super) reads: BTreeMap<OperationId, Read>,
    pub(super) acks: BTreeMap<KeyId, usize>,
    /// For each key, the newest tombstone that any replica has purged.
    pub(super) forgotten: BTreeMap<KeyId, Arc<Version>>,
    pub(super) times: Vec<SimDuration>,
    pub(super) stale_reads: u64,
    /// How often each guarantee was checked and broken, for each client.
    pub(super) guarantees: BTreeMap<(ClientId, SessionGuarantee), (u64, u64)>,
}

/// Returns true if `held` contains `write` or something newer.
pub(super) fn supersedes(held: &KeyState, write: &Version, conflicts: ConflictResolution) -> bool {
    if held.as_crdt().is_some() {
        // `write` may be the result of an earlier read. Its context then holds all updates that the
        // read saw.
        return held.history().includes(&write.context) && held.history().covers(write.dot);
    }
    held.versions().iter().any(|v| {
        v.id == write.id
            || v.context.covers(write.dot)
            || conflicts == ConflictResolution::LastWriteWins && v.last_write_order(write).is_gt()
    })
}

/// Returns true if any replica holds `version`.
pub(super) fn is_held(simulation: &Simulation, version: &Version) -> bool {
    let holds = |held: &KeyState| match held.as_crdt() {
        Some(state) => state.seen().covers(version.dot),
        None => held.versions().iter().any(|v| v.id == version.id),
    };
    let mut nodes = (0..simulation.scenario().replicas.len()).map(NodeId::at);
    nodes.any(|node| holds(simulation.held(node, version.key)))
}

/// Returns true if a replica holds `version` back until its dependencies arrive.
pub(super) fn waits(simulation: &Simulation, version: &Version) -> bool {
    let mut nodes = (0..simulation.scenario().replicas.len()).map(NodeId::at);
    nodes.any(|node| {
        simulation
            .held_back(node)
            .any(|waiting| waiting.write == version.id)
    })
}

impl Write {
    /// Returns true if the same client made both writes, and submitted this one after `other` was
    /// acknowledged.
    pub(super) fn knows(&self, other: &Self) -> bool {
        let (Some((_, began)), Some((_, _, done))) = (self.asked, other.acked) else {
            return false;
        };
        self.client == other.client && other.asked.is_some() && done < began
    }

    /// Returns true if this write began after `other` was acknowledged, as an outside observer sees
    /// it.
    pub(super) fn follows(&self, other: &Self) -> bool {
        let (Some((began, _)), Some((_, done, _))) = (self.asked, other.acked) else {
            return false;
        };
        began > done || self.knows(other)
    }
}

impl Oracle {
    pub(super) fn new(start: &Simulation) -> Self {
        let held = start
            .key_ids()
            .flat_map(|key| start.node_ids().map(move |node| start.held(node, key)));
        let initial = held
            .flat_map(KeyState::versions)
            .map(|version| (version.key, Arc::clone(version)));
        Self {
            initial: initial.collect(),
            ..Self::default()
        }
    }

    #[expect(clippy::too_many_lines, reason = "one arm for each kind of fact")]
    pub(super) fn watch(
        &mut self,
        simulation: &Simulation,
        new: &[Fact],
    ) -> Vec<(OperationId, Option<(u64, SimTime)>)> {
        let mut judged = Vec::new();
        for fact in new {
            let step = fact.at.step;
            let now = fact.at.at;
            if let EventKind::Answered { op, .. } = &fact.kind {
                self.answered.insert(*op);
            }
            match &fact.kind {
                EventKind::Asked {
                    op,
                    client,
                    key,
                    action: act,
                    ..
                } => {
                    self.asked.insert(*op, (*client, now, step));
                    if **act == KeyOperation::Read {
                        let acks = self.acks.get(key).copied().unwrap_or(0);
                        let key = *key;
                        let client = *client;
                        let asked = step;
                        self.reads.insert(
                            *op,
                            Read {
                                key,
                                client,
                                asked,
                                acks,
                                answered: None,
                            },
                        );
                    }
                }
                EventKind::Accepted { op, version, .. } => {
                    let (client, at, asked) = self.asked[op];
                    let waits = !self.answered.contains(op);
                    let adds_up = simulation.settings().is_crdt(version.key);
                    for write in self
                        .writes
                        .iter_mut()
                        .filter(|w| w.version.key == version.key)
                    {
                        // A write that was accepted and rejected within this step no longer exists.
                        let there = write.spread != Spread::Vanished
                            && (write.step < step || write.beaten.is_none());
                        let own = waits
                            && !adds_up
                            && write.client == client
                            && write.asked.is_some()
                            && write.acked.is_some_and(|(_, _, acked)| acked < asked);
                        if there && (own || version.context.covers(write.version.dot)) {
                            write.superseded.get_or_insert(step);
                        }
                    }
                    self.writes.push(Write {
                        version: Arc::clone(version),
                        client,
                        asked: waits.then_some((at, asked)),
                        accepted: now,
                        step,
                        beaten: None,
                        acked: None,
                        reflected: Vec::new(),
                        spread: Spread::UnderWay,
                        superseded: None,
                        doubtful: false,
                    });
                }
                EventKind::Answered {
                    outcome: OperationOutcome::Written(write),
                    ..
                } => {
                    let write = self
                        .writes
                        .iter_mut()
                        .find(|w| w.version.id == *write)
                        .expect("accepted before");
                    let acks = self.acks.entry(write.version.key).or_default();
                    *acks += 1;
                    write.acked = Some((*acks, now, step));
                }
                EventKind::Answered {
                    op,
                    outcome: OperationOutcome::Found(held),
                } => {
                    judged.push((*op, self.judge_read(*op, held, simulation)));
                    self.reads.get_mut(op).expect("asked before").answered =
                        Some((step, held.clone()));
                }
                EventKind::Rejected { write, .. } => {
                    for written in self.writes.iter_mut().filter(|w| w.version.id == *write) {
                        written.beaten.get_or_insert(step);
                    }
                }
                EventKind::Purged { key, write, .. } => {
                    let purged = self
                        .writes
                        .iter()
                        .find(|w| w.version.id == *write)
                        .expect("accepted before");
                    let known = self
                        .forgotten
                        .entry(*key)
                        .or_insert_with(|| Arc::clone(&purged.version));
                    if purged.version.last_write_order(known).is_gt() {
                        *known = Arc::clone(&purged.version);
                    }
                }
                EventKind::NodeFault {
                    fault: NodeFault::Destroy,
                    node,
                    ..
                } => {
                    for write in &mut self.writes {
                        write.reflected.retain(|reflecting| reflecting != node);
                    }
                }
                EventKind::Discarded { node, key, .. } => {
                    for write in self
                        .writes
                        .iter_mut()
                        .filter(|write| write.version.key == *key)
                    {
                        write.reflected.retain(|reflecting| reflecting != node);
                    }
                }
                _ => {}
            }
        }
        self.ask_every_replica(simulation);
        judged
    }

    /// Updates how far each write has spread, from the current state of the replicas.
    pub(super) fn ask_every_replica(&mut self, simulation: &Simulation) {
        for write in self
            .writes
            .iter_mut()
            .filter(|write| write.spread == Spread::UnderWay)
        {
            let conflicts = simulation.settings().conflict_resolution(write.version.key);
            let mut missing = false;
            for node in simulation.owners(write.version.key) {
                if !write.reflected.contains(&node) {
                    if supersedes(
                        simulation.held(node, write.version.key),
                        &write.version,
                        conflicts,
                    ) {
                        write.reflected.push(node);
                    } else {
                        missing = true;
                    }
                }
            }
            if !missing {
                write.spread = Spread::Everywhere;
                self.times
                    .push(simulation.position().at.since(write.accepted));
            }
        }
        for write in self
            .writes
            .iter_mut()
            .filter(|write| write.spread == Spread::Everywhere)
        {
            if !is_held(simulation, &write.version) {
                write.spread = Spread::Vanished;
                write.doubtful = write.superseded == Some(simulation.position().step);
            }
        }
    }

    /// Counts the guarantees that a read keeps or breaks, and returns its staleness.
    pub(super) fn judge_read(
        &mut self,
        op: OperationId,
        held: &KeyState,
        simulation: &Simulation,
    ) -> Option<(u64, SimTime)> {
        let stale = self.staleness(self.reads[&op].key, held, self.reads[&op].acks, simulation);
        self.stale_reads += u64::from(stale.is_some());
        let held = &self.in_full(self.reads[&op].key, held);
        let read = &self.reads[&op];
        let client = read.client;
        let key = read.key;
        let asked = read.asked;
        let conflicts = simulation.settings().conflict_resolution(key);
        let own: Vec<bool> = self
            .writes
            .iter()
            .filter(|w| w.version.key == key && w.client == client)
            .filter(|w| w.acked.is_some_and(|(_, _, step)| step < asked))
            .map(|w| supersedes(held, &w.version, conflicts))
            .collect();
        let earlier: Vec<bool> = self
            .reads
            .values()
            .filter(|r| r.key == key && r.client == client)
            .filter_map(|r| r.answered.as_ref().filter(|(step, _)| *step < asked))
            .flat_map(|(_, seen)| {
                seen.versions()
                    .iter()
                    .map(|v| supersedes(held, v, conflicts))
            })
            .collect();
        let back = self.goes_back(client, (key, asked), held);
        for (guarantee, mut kept) in [
            (SessionGuarantee::ReadYourWrites, own),
            (SessionGuarantee::MonotonicReads, earlier),
        ] {
            if !kept.is_empty() && back == Some(guarantee) {
                kept.push(false);
            }
            if !kept.is_empty() {
                let (times, broken) = self.guarantees.entry((client, guarantee)).or_default();
                *times += 1;
                *broken += u64::from(kept.contains(&false));
            }
        }
        stale
    }

    /// Returns the guarantee that `read` breaks if its client already knew a newer version than
    /// `held`, regardless of the timestamps.
    ///
    /// A version is newer if the client wrote it after seeing the returned one, if it was written
    /// on top of the returned one, or if the same writer made it later.
    pub(super) fn goes_back(
        &self,
        client: ClientId,
        (key, asked): (KeyId, u64),
        held: &KeyState,
    ) -> Option<SessionGuarantee> {
        let KeyState::One(found) = held else {
            return None;
        };
        let write_of = |id: WriteId| self.writes.iter().find(|write| write.version.id == id);
        let found = write_of(found.id)?;
        let wrote = self
            .writes
            .iter()
            .filter(|w| w.client == client && w.version.key == key);
        let wrote = wrote.filter_map(|w| Some((true, w.version.id, w.asked?.1, w.acked?.2)));
        let read = self
            .reads
            .values()
            .filter(|r| r.client == client && r.key == key);
        let read = read.filter_map(|r| match r.answered.as_ref()? {
            (step, KeyState::One(version)) => Some((false, version.id, r.asked, *step)),
            _ => None,
        });
        let steps: Vec<(bool, WriteId, u64, u64)> = wrote.chain(read).collect();
        let is_past = |id: WriteId| {
            id == found.version.id || write_of(id).is_some_and(|later| later.knows(found))
        };
        let on_top = |id: WriteId| {
            write_of(id).is_some_and(|it| it.version.context.covers(found.version.dot))
        };
        let newer = steps.iter().filter(|(own, id, from, until)| {
            let known = || {
                steps
                    .iter()
                    .any(|(_, other, _, done)| done < from && is_past(*other))
            };
            *until < asked
                && *id != found.version.id
                && (is_past(*id) || if *own { known() } else { on_top(*id) })
        });
        let own = newer.map(|(own, ..)| *own).max()?;
        Some(if own {
            SessionGuarantee::ReadYourWrites
        } else {
            SessionGuarantee::MonotonicReads
        })
    }

    /// Returns `held`, or the key's purged tombstone if `held` is empty, because that is what an
    /// empty result then means.
    pub(super) fn in_full(&self, key: KeyId, held: &KeyState) -> KeyState {
        let forgotten = self
            .forgotten
            .get(&key)
            .filter(|_| *held == KeyState::Empty);
        forgotten.map_or_else(
            || held.clone(),
            |tombstone| KeyState::One(Arc::clone(tombstone)),
        )
    }

    /// Returns how far `held` is behind the first `acks` acknowledged writes, or `None` if it is
    /// fresh (`docs/verdicts.md#stale-lost-superseded`).
    pub(super) fn staleness(
        &self,
        key: KeyId,
        held: &KeyState,
        acks: usize,
        simulation: &Simulation,
    ) -> Option<(u64, SimTime)> {
        let held = &self.in_full(key, held);
        let conflicts = simulation.settings().conflict_resolution(key);
        let is_newer = |write: &Write, shown: &Version| {
            let Some(other) = self.writes.iter().find(|w| w.version.id == shown.id) else {
                return true;
            };
            let overlap = !write.follows(other) && !other.follows(write);
            let wins = match conflicts {
                ConflictResolution::LastWriteWins => write.version.last_write_order(shown).is_gt(),
                ConflictResolution::Siblings | ConflictResolution::VectorSiblings => true,
                ConflictResolution::Winner => !conflicts.prefers(shown, &write.version),
                ConflictResolution::LogOrder => false,
            };
            write.version.context.covers(shown.dot) || write.follows(other) || overlap && wins
        };
        let kept = |write: &Write| {
            is_held(simulation, &write.version)
                || simulation.may_still_spread(&write.version)
                || simulation.is_hinted(&write.version)
        };
        let comes = |write: &Write| {
            let heir = |heir: &&Write| {
                heir.version.key == key
                    && (heir.version.context.covers(write.version.dot) || heir.knows(write))
            };
            kept(write) || write.superseded.is_some() && self.writes.iter().filter(heir).any(kept)
        };
        let register = held.as_crdt().is_none();
        let mut newer: Vec<&Write> = self
            .writes
            .iter()
            .filter(|w| w.version.key == key)
            .filter(|w| w.acked.is_some_and(|(ack, _, _)| ack <= acks))
            .filter(|w| {
                !held
                    .versions()
                    .iter()
                    .any(|v| v.id == w.version.id || v.context.covers(w.version.dot))
            })
            .filter(|w| !register || held.versions().iter().all(|shown| is_newer(w, shown)))
            .filter(|w| comes(w))
            .collect();
        newer.sort_by_key(|w| w.acked);
        let misses_initial = self.misses_initial(key, held, simulation);
        let since = if misses_initial {
            SimTime::ZERO
        } else {
            newer.first()?.acked?.1
        };
        // Concurrent writes count as one version. A write on top of one of them begins the next.
        let mut steps: Vec<Vec<&Write>> = Vec::new();
        for write in newer {
            let on_top = |other: &&Write| write.version.context.covers(other.version.dot);
            match steps.last_mut().filter(|step| !step.iter().any(on_top)) {
                Some(step) => step.push(write),
                None => steps.push(vec![write]),
            }
        }
        Some((steps.len() as u64 + u64::from(misses_initial), since))
    }

    /// Returns true if `held` lacks an initial value that could still arrive. That value counts as
    /// a write that was acknowledged at time 0 and precedes all others.
    fn misses_initial(&self, key: KeyId, held: &KeyState, simulation: &Simulation) -> bool {
        let Some(initial) = self.initial.get(&key) else {
            return false;
        };
        let has = |held: &KeyState| {
            held.as_crdt()
                .map_or(!held.is_empty(), |it| it.includes_initial_value())
        };
        let writes = self
            .writes
            .iter()
            .map(|write| &write.version)
            .filter(|version| version.key == key);
        let travels = |version: &Arc<Version>| {
            simulation.may_still_spread(version) || simulation.is_hinted(version)
        };
        let is_kept = simulation
            .node_ids()
            .any(|node| has(simulation.held(node, key)))
            || !simulation.settings().is_crdt(key) && writes.chain([initial]).any(travels);
        !has(held) && is_kept
    }

    /// Returns the acknowledged writes that no replica has and that no other write has superseded.
    pub(super) fn lost(&self, simulation: &Simulation) -> Vec<WriteId> {
        let lost = |write: &&Write| {
            let version = &write.version;
            let gone = !is_held(simulation, version) && !waits(simulation, version);
            write.acked.is_some() && write.superseded.is_none() && gone
        };
        self.writes
            .iter()
            .filter(lost)
            .map(|w| w.version.id)
            .collect()
    }

    pub(super) fn doubtful(&self, write: WriteId) -> bool {
        self.writes
            .iter()
            .any(|w| w.version.id == write && w.doubtful)
    }

    /// Returns true if the ledger still has all writes of the key, and none of them is doubtful.
    pub(super) fn is_sure_of(&self, key: KeyId) -> bool {
        let writes = || self.writes.iter().filter(|w| w.version.key == key);
        writes().count() <= 16 && !writes().any(|write| write.doubtful)
    }
}
