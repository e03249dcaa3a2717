//! What clients were told, and what that says about the promises made to them.
//!
//! Reads that go back behind what their client knows, though the stamps are in order: last write wins can drop the later
//! of two writes on its arrival (SEMANTICS §9). A write is newer than another if its writer had written or read that
//! one before, or if it was written on top of it. The order in which a client reads two writes makes neither newer.
//!
//! ```text
//! one client     writes 1 ── writes 2 ── reads 1      its own write was dropped
//! another        reads 1  ── reads 2  ── reads 1      it has seen something newer
//! ```

use std::{collections::VecDeque, sync::Arc};

use super::{
    Answered, Asked, Ledger, ReadRecord,
    spreading::lacking,
    watch::{Did, MAX_EVIDENCE, Step},
};
use crate::{
    action::{KeyOperation, SessionGuarantee},
    base::{ClientId, LazyValue, OperationId, RunPosition, WriteId},
    check::{Anomaly, AnomalyKind, Evidence, Record, key_ledger::KeyLedger, order::Deed, reached::Reached},
    data::{KeyState, Version},
    sim::{OperationOutcome, Simulation},
};

impl Ledger {
    pub(super) fn follow_answer(
        &mut self,
        op: OperationId,
        outcome: &OperationOutcome,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let Some(asked) = self.open.remove(op) else { return };
        let conflicts = simulation.settings().conflict_resolution(asked.key);
        let ledger = &mut self.keys[asked.key.index()];
        match &asked.version {
            Some(version) => ledger.answered(version.id),
            None if *asked.act == KeyOperation::Read => ledger.read_ended(),
            None => {}
        }
        if outcome.is_refusal() {
            self.tally.refused += 1;
        }
        if let Some(side) = asked.side.and_then(|side| self.sides.get_mut(side)) {
            side.total += 1;
            side.answered += u64::from(outcome.is_ok());
        }
        self.watch_availability(op, &asked, outcome, at, simulation);
        match outcome {
            OperationOutcome::Written(write) | OperationOutcome::Waited { write, .. } => {
                self.tally.writes += 1;
                self.keys[asked.key.index()].acked(*write, at.at);
                if let Some(version) = &asked.version {
                    self.sessions[usize::from(asked.client.0)].record_write(version, conflicts);
                    let (keys, reached) = (&self.keys, &self.reached);
                    let known = |deed: &Deed| Some(&*keys[deed.key.index()].record(deed.write)?.version);
                    let everywhere = |deed: &Deed| is_everywhere(reached, keys, deed);
                    self.order.wrote(asked.client, version, conflicts, known, everywhere);
                    self.took(&asked, *write, Did::Wrote, at);
                }
            }
            OperationOutcome::Found(held) => self.follow_read(op, &asked, held, at, simulation),
            OperationOutcome::TimedOut { .. }
            | OperationOutcome::CoordinatorCrashed
            | OperationOutcome::Disconnected => {
                self.tally.timed_out += 1;
            }
            _ => {}
        }
        let staleness = match (outcome, &self.last_read) {
            (OperationOutcome::Found(_), Some(read)) => read.staleness.clone(),
            _ => None,
        };
        let Asked { client, node, key, act, at: asked_at, .. } = asked;
        self.answered.push(Answered {
            op,
            client,
            node,
            key,
            act,
            at: asked_at.at,
            answered: at.at,
            staleness,
        });
    }

    fn follow_read(
        &mut self,
        op: OperationId,
        asked: &Asked,
        held: &KeyState,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let conflicts = simulation.settings().conflict_resolution(asked.key);
        let staleness = self.keys[asked.key.index()].staleness(held, asked.acks, simulation);
        self.keys[asked.key.index()].judge_atomicity(held, (asked.acks, asked.at.at), at);
        self.tally.reads += 1;
        self.tally.stale_reads += u64::from(staleness.is_some());
        if let Some(staleness) = &staleness {
            self.log_stale_read(op, asked, held, staleness, at, simulation);
        }
        let back = self.gone_back(asked, held);
        let back = back.map(|(guarantee, newer)| (guarantee, Arc::clone(&newer.version)));
        let shown = simulation.with_purged_tombstone(asked.key, held);
        let mut broken: Vec<(SessionGuarantee, Arc<Version>)> = Vec::new();
        for guarantee in [SessionGuarantee::ReadYourWrites, SessionGuarantee::MonotonicReads] {
            let Some(owed) = asked.owed.as_ref().filter(|owed| owed.constrains(guarantee)) else {
                continue;
            };
            let observed = self.promises.of(asked.client, guarantee);
            observed.times += 1;
            let newer = back.as_ref().filter(|(of, _)| *of == guarantee).map(|(_, newer)| newer);
            if let Some(missed) = owed.first_missing(guarantee, &shown, conflicts).or(newer) {
                observed.broken += 1;
                broken.push((guarantee, Arc::clone(missed)));
                if observed.first.len() < MAX_EVIDENCE {
                    let client = &simulation.clients()[usize::from(asked.client.0)].name;
                    let text = violation(guarantee, client, &simulation.keys()[asked.key.index()], held);
                    observed.first.push(Evidence { at, text });
                }
            }
        }
        for (guarantee, missed) in broken {
            self.log_broken_read((op, asked), guarantee, held, &missed, at, simulation);
        }
        if let Some((_, newer)) = &back {
            self.log_reversed(asked, (held, newer), at, simulation);
        }
        if let KeyState::One(found) = held {
            self.took(asked, found.id, Did::Read, at);
        }
        self.watch.glimpse(asked.client, held, at);
        self.sessions[usize::from(asked.client.0)].record_read(asked.key, held, conflicts);
        let (keys, reached) = (&self.keys, &self.reached);
        self.order.read(asked.client, held, conflicts, |deed| is_everywhere(reached, keys, deed));
        let lacks = |deed: &Deed| lacking(asked.node, deed, &self.keys, &mut self.reached, simulation);
        let here = simulation.held(asked.node, asked.key);
        let shown = self.order.shown((asked.client, asked.node), (held, here), at, lacks);
        for breach in &shown {
            self.promises.note(breach, simulation);
        }
        let (client, node, key, found) = (asked.client, asked.node, asked.key, held.clone());
        let staleness = staleness.map(Arc::new);
        self.last_read = Some(ReadRecord { op, client, node, key, found, staleness, at });
    }
}

/// True if every replica reflects it, or did once: all of them have the forgotten writes.
fn is_everywhere(reached: &Reached, keys: &[KeyLedger], deed: &Deed) -> bool {
    reached.is_everywhere(deed.write).unwrap_or_else(|| {
        keys[deed.key.index()].spreading(deed.write).is_none_or(|record| record.consistent.is_some())
    })
}

fn violation(guarantee: SessionGuarantee, client: &str, key: &str, held: &KeyState) -> String {
    let values: Vec<String> = held.versions().iter().map(|v| format!("{} ({})", v.value, v.id)).collect();
    let found = if values.is_empty() { "nothing".to_owned() } else { values.join(", ") };
    match guarantee {
        SessionGuarantee::ReadYourWrites => {
            format!("{client} read {key} = {found}, which misses {client}'s own write")
        }
        SessionGuarantee::MonotonicReads => {
            format!("{client} read {key} = {found}, older than what {client} read before")
        }
        SessionGuarantee::MonotonicWrites | SessionGuarantee::WritesFollowReads => {
            format!("{client} read {key} = {found}")
        }
    }
}

/// The limit for remembered steps of each client, the newest ones.
const MAX_STEPS: usize = 64;

impl Ledger {
    /// A client has its answer.
    pub(super) fn took(&mut self, asked: &Asked, write: WriteId, did: Did, at: RunPosition) {
        let steps: &mut VecDeque<Step> = &mut self.steps[usize::from(asked.client.0)];
        if steps.len() == MAX_STEPS {
            steps.pop_front();
        }
        steps.push_back(Step { key: asked.key, write, did, asked: asked.at.step, answered: at.step });
    }

    /// What the client of this read knows to be newer than what it found, and the guarantee that is broken by that.
    fn gone_back(&self, asked: &Asked, held: &KeyState) -> Option<(SessionGuarantee, &Record)> {
        let KeyState::One(found) = held else { return None };
        let record = |write: WriteId| self.keys[asked.key.index()].record(write);
        let found = record(found.id)?;
        let mine = || self.steps[usize::from(asked.client.0)].iter().filter(|step| step.key == asked.key);
        let client = asked.client;
        // The found write itself, or one that its writer wrote later.
        let is_past = |write: WriteId| {
            write == found.version.id || record(write).is_some_and(|later| later.replaces(found))
        };
        let had_read = |before: u64| {
            mine().any(|other| other.did == Did::Read && other.answered < before && is_past(other.write))
        };
        let is_newer = |step: &Step, later: &Record| match step.did {
            // The order of its reads proves nothing: one of them may have gone back itself.
            Did::Read => later.version.covers(&found.version),
            Did::Wrote => had_read(step.asked) || found.writer() == Some(client) && later.follows(found),
        };
        let newer = |step: &&Step| {
            step.answered < asked.at.step
                && step.write != found.version.id
                && record(step.write).is_some_and(|later| later.replaces(found) || is_newer(step, later))
        };
        let step = mine().filter(newer).max_by_key(|step| (step.did == Did::Wrote, step.answered))?;
        let guarantee = match step.did {
            Did::Wrote => SessionGuarantee::ReadYourWrites,
            Did::Read => SessionGuarantee::MonotonicReads,
        };
        Some((guarantee, record(step.write)?))
    }

    /// A reader was shown the earlier of two writes of one client, though it knows of the later. Their order is not kept
    /// where the earlier one beats the later (by a clock that is wrong); else the later has only yet to come. Told once for
    /// each write that is shown.
    fn log_reversed(
        &mut self,
        asked: &Asked,
        (held, newer): (&KeyState, &Version),
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let KeyState::One(found) = held else { return };
        let writer = |ledger: &Self| -> Option<ClientId> {
            let (earlier, later) = (ledger.find(found.id)?, ledger.find(newer.id)?);
            let conflicts = simulation.settings().conflict_resolution(asked.key);
            later.writer().filter(|_| later.replaces(earlier) && held.reflects(newer, conflicts))
        };
        let kind = AnomalyKind::Broken(SessionGuarantee::MonotonicWrites);
        let is_told = |anomaly: &Arc<Anomaly>| {
            anomaly.kind == kind && anomaly.write == Some(found.id) && anomaly.node == asked.node
        };
        let Some(writer) = writer(self).filter(|_| !self.anomalies.iter().any(is_told)) else { return };
        let names = simulation.names();
        let text = format!(
            "{} was shown {} at {}, which {} had written before {}",
            names.client(asked.client),
            names.write(found),
            names.node(asked.node),
            names.client(writer),
            names.write(newer)
        );
        let evidence = Evidence { at, text };
        let observed = self.promises.of(writer, SessionGuarantee::MonotonicWrites);
        observed.broken += 1;
        if observed.first.len() < MAX_EVIDENCE {
            observed.first.push(evidence.clone());
        }
        self.anomalies.push(Anomaly {
            number: 0,
            at,
            kind,
            key: asked.key,
            node: asked.node,
            client: Some(writer),
            op: None,
            write: Some(found.id),
            evidence: LazyValue::new(move || vec![evidence.clone()]),
        });
    }
}
