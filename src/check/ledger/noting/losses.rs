//! Which writes may have been lost, and when one is.

use std::sync::Arc;

use crate::{
    base::{KeyId, LazyValue, NodeId, RunPosition, WriteId},
    check::{
        Anomaly, AnomalyKind, Evidence,
        key_ledger::{KeyLedger, Record},
        ledger::watch::{Look, Refuge, Suspect, Suspects, Ties},
    },
    data::CausalOrder,
    protocol::MessageKind,
    sim::{EventKind, Simulation},
};

use super::super::{
    Ledger,
    asking::{holds, is_on_its_way},
    watch::{MAX_LOST, keep},
};

impl Ledger {
    /// A replica replaced a write by one in this causal order to it. If the new one was written on top of it, nothing is lost.
    #[inline]
    pub(in crate::check::ledger) fn suspect_beaten(
        &mut self,
        key: KeyId,
        write: WriteId,
        winner: CausalOrder,
    ) {
        match winner {
            CausalOrder::After | CausalOrder::Same => {}
            CausalOrder::Before | CausalOrder::Concurrent => self.suspect(key, write),
        }
    }

    /// Perhaps this was the last of it.
    pub(in crate::check::ledger) fn suspect(&mut self, key: KeyId, write: WriteId) {
        let known = |suspect: &Suspect| suspect.write == write;
        if !self.watch.suspects.all.iter().any(known) && !self.watch.lost.contains(&write) {
            self.watch.suspects.add(key, write);
        }
    }

    pub(in crate::check::ledger) fn anything_changed(&mut self) {
        self.watch.suspects.wake(|_| true);
    }

    /// Notes which suspects this fact concerns. One too many costs time, one too few hides a loss.
    pub(in crate::check::ledger) fn note_change(&mut self, what: &EventKind, simulation: &Simulation) {
        let key = match what {
            EventKind::Sent { .. }
            | EventKind::Asked { .. }
            | EventKind::Redirected { .. }
            | EventKind::Deferred { .. } => return,
            // What a replica holds is not lost with a message.
            EventKind::Delivered { .. } | EventKind::Dropped { .. } if !self.watch.suspects.astray => {
                return;
            }
            EventKind::Delivered { kind: MessageKind::WriteAck, .. }
            | EventKind::Dropped { kind: MessageKind::WriteAck, .. } => {
                let protocol = &simulation.settings().protocol;
                if protocol.has_no_leader() && protocol.hints().is_none() && protocol.retransmit().is_none() {
                    return;
                }
                None
            }
            EventKind::Delivered { kind: MessageKind::Write, carries: Some(write), .. }
            | EventKind::Dropped { kind: MessageKind::Write, carries: Some(write), .. } => {
                self.key_of(*write)
            }
            EventKind::Stored { key, .. }
            | EventKind::Rejected { key, .. }
            | EventKind::CoordinatorActed { key, .. } => Some(*key),
            EventKind::Accepted { version, .. } => Some(version.key),
            EventKind::Answered { op, .. } => self.open.get(*op).map(|asked| asked.key),
            _ => None,
        };
        let Some(key) = key else { return self.anything_changed() };
        self.watch.suspects.wake(|suspect| suspect.key == key);
    }

    /// Something is stored where deletes were forgotten: it may be what they had deleted.
    pub(in crate::check::ledger) fn suspect_risen(&mut self, key: KeyId) {
        if self.keys[key.index()].has_forgotten() {
            let purged: Vec<WriteId> = self.keys[key.index()].purged_writes().collect();
            for write in purged {
                self.suspect(key, write);
            }
        }
    }

    /// A disk is gone: every write may be lost.
    pub(in crate::check::ledger) fn suspect_all(&mut self) {
        let of = |(index, ledger): (usize, &KeyLedger)| {
            let key = KeyId::at(index);
            ledger.records().map(|record| (key, record.version.id)).collect::<Vec<_>>()
        };
        let all: Vec<(KeyId, WriteId)> = self.keys.iter().enumerate().flat_map(of).collect();
        for (key, write) in all {
            self.suspect(key, write);
        }
    }

    /// Looks, once the facts of a step are known, which of the suspected writes are lost by now.
    #[inline]
    pub(in crate::check::ledger) fn watch_losses(&mut self, simulation: &Simulation) {
        if self.watch.suspects.look == Look::Due {
            self.look_at_suspects(simulation);
        }
    }

    /// Whether what one key's messages bring depends on no other key.
    fn keys_stand_apart(&self, simulation: &Simulation) -> bool {
        let settings = simulation.settings();
        settings.anti_entropy.is_none() && settings.protocol.has_no_leader() && self.watch.ties == Ties::Never
    }

    #[inline(never)]
    fn look_at_suspects(&mut self, simulation: &Simulation) {
        let apart = self.keys_stand_apart(simulation);
        let mut lost: Vec<Anomaly> = Vec::new();
        let (keys, at) = (&self.keys, simulation.position());
        let Suspects { all, look: next, astray } = &mut self.watch.suspects;
        all.retain_mut(|suspect| {
            let (key, write) = (&suspect.key, &suspect.write);
            let look = std::mem::replace(&mut suspect.look, Look::Later);
            if look == Look::Later && (matches!(suspect.refuge, Refuge::Replica(_)) || apart) {
                return true;
            }
            let ledger = &keys[key.index()];
            let Some(record) = ledger.suspected(*write, simulation) else { return false };
            let holds = |node: &NodeId| holds(*node, &record.version, simulation);
            // Mostly it is where it was.
            let known = if let Refuge::Replica(node) = suspect.refuge { Some(node) } else { None };
            let holder = known.filter(holds).or_else(|| simulation.node_ids().find(holds));
            suspect.refuge = holder.map_or(Refuge::Elsewhere, Refuge::Replica);
            let remains =
                holder.is_some() || record.acked.is_none() || is_on_its_way(&record.version, simulation);
            if !remains {
                lost.push(obituary(record, ledger, at, simulation));
            }
            remains
        });
        *next = if apart || all.is_empty() { Look::Later } else { Look::Due };
        *astray = all.iter().any(|suspect| suspect.refuge == Refuge::Elsewhere);
        for anomaly in lost {
            if let Some(write) = anomaly.write {
                keep(&mut self.watch.lost, write, MAX_LOST);
            }
            self.anomalies.push(anomaly);
        }
    }
}

fn obituary(record: &Record, ledger: &KeyLedger, at: RunPosition, simulation: &Simulation) -> Anomaly {
    let Record { coordinator, accepted, acked, .. } = *record;
    let (names, version) = (simulation.names(), Arc::clone(&record.version));
    let survivor = record
        .dropped_for
        .and_then(|(winner, _, first)| Some((Arc::clone(&ledger.record(winner)?.version), first.at)));
    let why = ledger.loss_text(record, simulation);
    let evidence = move || {
        let write = names.write(&version);
        let acked = acked.map_or_else(String::new, |(_, at)| format!(" and acknowledged at {at}"));
        let survivor = survivor.as_ref().map_or_else(String::new, |(winner, first)| {
            format!(": it gave way to {}, first at {first}", names.write(winner))
        });
        let written = format!("{write} was written at {}{acked}", names.node(coordinator));
        let gone = format!("no replica holds {write} any more, and none will{survivor} ({why})");
        vec![Evidence { at: accepted, text: written }, Evidence { at, text: gone }]
    };
    Anomaly {
        number: 0,
        at,
        kind: AnomalyKind::LostWrite,
        key: record.version.key,
        node: coordinator,
        client: None,
        op: None,
        write: Some(record.version.id),
        evidence: LazyValue::new(evidence),
    }
}
