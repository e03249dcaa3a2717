//! Finds the step in which a write is lost. When a fact suggests that a write may be lost, the
//! write becomes a *suspect*. The ledger checks a suspect after each step that may have changed its
//! copies, until a replica holds the write again or no copy is left.

use std::sync::Arc;

use laggard_sim::{EventKind, KeyId, SimTime, Simulation, WriteId, protocol::MessageKind};

use super::{
    key_history::KeyHistory,
    losses::is_in_flight,
    state::{Ledger, LossSuspect, LossSuspects},
    write_record::{Displacement, LossStatus, WriteRecord, WriteReply},
};
use crate::check::anomaly_note::{AnomalyDetail, AnomalyNote, LossDetail};

/// The largest number of tracked suspects that only a message or a hint keeps. If an older suspect
/// is lost, the loss is counted but no anomaly is logged.
const MAX_SUSPECTS: usize = 128;

fn key_bit(key: KeyId) -> u64 {
    1 << (key.0 % u64::BITS)
}

/// True if a coordinator may keep a copy of a write until the acknowledgement comes.
#[inline]
fn acks_end_copies(simulation: &Simulation) -> bool {
    simulation
        .settings()
        .leaderless()
        .is_none_or(|policy| policy.hints.is_some() || policy.retransmit.is_some())
}

impl LossSuspects {
    fn add(&mut self, key: KeyId, write: Option<WriteId>) {
        self.all.push(LossSuspect { key, write });
        self.keys |= key_bit(key);
        self.wake(Some(key));
    }

    /// Schedules a check of the suspects of this key, or of all keys for `None`. A needless check
    /// only costs time, whereas a missed one reports a loss late.
    #[inline]
    pub(super) fn wake(&mut self, key: Option<KeyId>) {
        self.due_keys |= key.map_or(self.keys, |key| key_bit(key) & self.keys);
    }

    /// Returns true if any suspect needs a check. `facts` is the number of facts in this step.
    #[inline]
    pub(super) fn any_is_due(&mut self, facts: usize, simulation: &Simulation) -> bool {
        let settings = simulation.settings();
        // A step without facts may have changed any key. So may a message for another key, in
        // protocols that send keys together.
        if facts == 0
            || !settings.anti_entropy.is_off()
            || !settings.protocol.has_no_leader()
            || self.has_seen_dependencies
        {
            self.wake(None);
        }
        self.due_keys != 0
    }
}

impl Ledger {
    pub(super) fn suspect(&mut self, key: KeyId, write: WriteId) {
        let record = self.keys[key.index()].record_mut(write);
        if let Some(record) = record.filter(|record| record.loss == LossStatus::Unsuspected) {
            record.loss = LossStatus::Suspected;
            self.suspects.add(key, Some(write));
        }
    }

    /// Suspects each write of the key that matches.
    pub(super) fn suspect_where(&mut self, key: KeyId, matches: impl Fn(&WriteRecord) -> bool) {
        let records = self.keys[key.index()].writes.iter_mut();
        for record in
            records.filter(|record| record.loss == LossStatus::Unsuspected && matches(record))
        {
            record.loss = LossStatus::Suspected;
            self.suspects.add(key, Some(record.id));
        }
    }

    fn suspect_initial(&mut self, key: KeyId) {
        let history = &mut self.keys[key.index()];
        if history.initial_loss.status == LossStatus::Unsuspected
            && let Some(initial) = history.needed_initial()
        {
            self.suspects.add(key, Some(initial.id));
            history.initial_loss.status = LossStatus::Suspected;
        }
    }

    pub(super) fn suspect_key(&mut self, key: KeyId) {
        self.suspect_initial(key);
        self.suspect_where(key, |_| true);
        let is_listed = |suspect: &LossSuspect| suspect.key == key && suspect.write.is_none();
        if self.keys[key.index()].forgotten.count > 0
            && !self.suspects.all.last().is_some_and(is_listed)
        {
            self.suspects.add(key, None);
        }
    }

    pub(super) fn suspect_all(&mut self) {
        (0..self.keys.len()).for_each(|key| self.suspect_key(KeyId::at(key)));
    }

    /// Returns the time before which no suspect can be lost while data and hints stay the same.
    /// Returns `None` if one may be lost in any step.
    pub(crate) fn suspects_safe_until(&self, simulation: &Simulation) -> Option<SimTime> {
        let purges = simulation.settings().protocol.tombstones().is_some();
        let mut until = SimTime::MAX;
        for suspect in &self.suspects.all {
            let version = &self.keys[suspect.key.index()]
                .record(suspect.write?)?
                .version;
            // The target of a hint refuses a tombstone as soon as its own clock finds it too old.
            if purges && version.value.is_tombstone() {
                return None;
            }
            until = until.min(simulation.hint_expiry(version)?);
        }
        Some(until)
    }

    /// Marks the suspects whose copies this fact may have changed.
    #[inline]
    pub(super) fn wake_suspects(&mut self, kind: &EventKind, simulation: &Simulation) {
        use EventKind::{Delivered, Dropped};
        if self.suspects.all.is_empty() {
            return;
        }
        let key = match kind {
            EventKind::Redirected { .. }
            | EventKind::Deferred { .. }
            | EventKind::ReadRepeated { .. } => return,
            Delivered {
                kind: MessageKind::WriteAck,
                ..
            }
            | Dropped {
                kind: MessageKind::WriteAck,
                ..
            } if !acks_end_copies(simulation) => {
                return;
            }
            Delivered {
                kind: MessageKind::Write,
                carries: Some(write),
                ..
            }
            | Dropped {
                kind: MessageKind::Write,
                carries: Some(write),
                ..
            } => self.key_of(*write),
            EventKind::Rejected { key, .. } | EventKind::CoordinatorActed { key, .. } => Some(*key),
            _ => None,
        };
        self.suspects.wake(key);
    }

    /// Logs the suspects that are lost by now.
    #[inline(never)]
    pub(super) fn check_suspects(&mut self, simulation: &Simulation) {
        let Self {
            keys,
            suspects,
            anomalies,
            series,
            ..
        } = self;
        let due_keys = std::mem::take(&mut suspects.due_keys);
        suspects.all.retain(|suspect| {
            let history = &mut keys[suspect.key.index()];
            if due_keys & key_bit(suspect.key) == 0 {
                return true;
            }
            let Some(write) = suspect.write else {
                return history.check_forgotten(simulation);
            };
            if history.is_initial(write) {
                history.initial_loss.status = history.initial_loss_status(simulation);
                if let Some(note) = history.initial_loss_note(simulation) {
                    anomalies.push(note);
                }
                return history.initial_loss.status == LossStatus::Suspected;
            }
            let Some(index) = history.index_of(write) else {
                return false;
            };
            let mut status = history.loss_status(&history.writes[index], simulation);
            if status == LossStatus::Reported
                && history.has_given_way(&history.writes[index], simulation)
            {
                history.writes[index].superseded = true;
                status = LossStatus::Unsuspected;
            }
            if status == LossStatus::Reported {
                let record = &history.writes[index];
                anomalies.push(history.loss_note(record, simulation));
                series.add_lost_write(
                    record
                        .request
                        .map_or(record.accepted.time, |request| request.at),
                );
            }
            history.writes[index].loss = status;
            status == LossStatus::Suspected
        });
        for LossSuspect { key, write } in suspects
            .all
            .drain(..suspects.all.len().saturating_sub(MAX_SUSPECTS))
        {
            let history = &mut keys[key.index()];
            if write.is_some_and(|write| history.is_initial(write)) {
                history.initial_loss.status = LossStatus::Unsuspected;
            } else if let Some(record) = write.and_then(|write| history.record_mut(write)) {
                record.loss = LossStatus::Unsuspected;
            }
        }
        suspects.keys = suspects
            .all
            .iter()
            .fold(0, |keys, suspect| keys | key_bit(suspect.key));
    }
}

impl KeyHistory {
    fn loss_status(&self, record: &WriteRecord, simulation: &Simulation) -> LossStatus {
        let version = &record.version;
        if record.reply == WriteReply::Failed
            || !self.must_be_kept(record, simulation)
            || self.is_held(version, simulation)
        {
            LossStatus::Unsuspected
        } else if record.reply == WriteReply::Awaited || is_in_flight(version, simulation) {
            LossStatus::Suspected
        } else {
            LossStatus::Reported
        }
    }

    fn loss_note(&self, record: &WriteRecord, simulation: &Simulation) -> AnomalyNote {
        let winner = |dropped: Displacement| {
            let winner = self.record(dropped.winner)?;
            Some((Arc::clone(&winner.version), dropped.position.time))
        };
        let detail = AnomalyDetail::Lost(Box::new(LossDetail {
            origin: record.origin(),
            acked: record.acknowledged_at(),
            winner: record.dropped_for.and_then(winner),
        }));
        AnomalyNote {
            position: simulation.position(),
            key: self.key,
            node: record.coordinator,
            client: None,
            op: None,
            detail,
        }
    }
}
