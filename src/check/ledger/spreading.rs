//! How writes come to replicas, in what order, and whether all hold the same.

use std::sync::Arc;

use crate::{
    base::{KeyId, NodeId, RunPosition, SimTime, WriteId},
    check::{
        key_ledger::KeyLedger,
        order::{Breach, Deed, Lacked, Noted},
        reached::Reached,
    },
    data::{CausalOrder, KeyState},
    sim::{EventKind, Fact, Simulation},
};

use super::Ledger;

impl Ledger {
    /// A replica holds a write now, in place of what that beat.
    #[inline]
    pub(super) fn follow_newcomer(
        &mut self,
        (node, key, content): (NodeId, KeyId, u64),
        (write, over): (WriteId, Option<(WriteId, CausalOrder)>),
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let ledger = &mut self.keys[key.index()];
        let is_alone = matches!(simulation.held(node, key), KeyState::One(version) if version.id == write);
        if is_alone && self.equals && ledger.only_spreads((node, content), (write, over), at.at) {
            self.reached.note(node, write);
        } else {
            self.follow_change((node, key, content), (write, over), at, simulation);
        }
    }

    /// As [`Self::follow_newcomer`], where there is more to it.
    #[inline(never)]
    fn follow_change(
        &mut self,
        (node, key, content): (NodeId, KeyId, u64),
        (write, over): (WriteId, Option<(WriteId, CausalOrder)>),
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let ledger = &mut self.keys[key.index()];
        let forgot = ledger.has_forgotten();
        if let Some((loser, relation)) = over {
            ledger.dropped(loser, write, relation, at);
            self.suspect_beaten(key, loser, relation);
        }
        if forgot {
            self.suspect_risen(key);
        }
        self.follow_stored((node, key, content), at, simulation);
        if self.order.is_done_with(write) {
            self.keys[key.index()].ordered(write);
        }
    }

    /// A version that lost at its very first replica is reflected there all the same.
    pub(super) fn follow_kept(&mut self, fact: &Fact, simulation: &Simulation) {
        if let EventKind::Rejected { node, key, .. } = fact.kind {
            let content = simulation.held(node, key).digest();
            self.follow_stored((node, key, content), fact.at, simulation);
        }
    }

    #[inline]
    pub(super) fn follow_stored(
        &mut self,
        (node, key, content): (NodeId, KeyId, u64),
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let held = simulation.held(node, key);
        let ledger = &mut self.keys[key.index()];
        let was_diverged = ledger.differs();
        let times = &mut self.times_to_consistency;
        ledger.stored((node, held, content), at.at, simulation, &mut self.reached, |record| {
            times.push(at.at.since(record.accepted.at));
        });
        let is_diverged = ledger.differs();
        if self.order.awaits(node, held) {
            self.judge_order(node, held, at, simulation);
        }
        if was_diverged != is_diverged {
            self.diverged_keys = self.diverged_keys + usize::from(is_diverged) - usize::from(was_diverged);
            self.note_agreement(at.at);
        }
    }

    /// Other replicas hold the keys from now on.
    pub(super) fn follow_owners(&mut self, at: RunPosition, simulation: &Simulation) {
        self.disturbed = at.at;
        self.reached.forget();
        let times = &mut self.times_to_consistency;
        for (index, ledger) in self.keys.iter_mut().enumerate() {
            let key = KeyId::at(index);
            ledger.moved(simulation.owners(key).collect(), at.at, simulation, |record| {
                times.push(at.at.since(record.accepted.at));
            });
        }
        self.diverged_keys = self.keys.iter().filter(|key| key.differs()).count();
        self.note_agreement(at.at);
    }

    pub(super) fn note_agreement(&mut self, at: SimTime) {
        match (self.diverged_keys, self.converged_since) {
            (0, None) => self.converged_since = Some(at),
            (1.., Some(_)) => self.converged_since = None,
            (0, Some(_)) | (1.., None) => {}
        }
    }

    /// Whether a replica that shows something new shows it in the order that its writers were promised.
    #[inline(never)]
    pub(super) fn judge_order(
        &mut self,
        node: NodeId,
        held: &KeyState,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let Self { keys, order, reached, promises, anomalies, names, .. } = self;
        let lacks = |deed: &Deed| lacking(node, deed, keys, reached, simulation);
        order.stored((node, held), at, lacks, |breach: Breach| {
            promises.note(&breach, simulation).broken += 1;
            let names = Arc::clone(names.get_or_insert_with(|| Arc::new(simulation.names())));
            anomalies.push_breach(Noted { breach, names });
        });
    }

    /// A replica holds nothing any more.
    pub(super) fn follow_loss_of_disk(&mut self, node: NodeId, at: RunPosition, simulation: &Simulation) {
        for index in 0..self.keys.len() {
            let key = KeyId::at(index);
            self.keys[index].wiped(node);
            if simulation.owners(key).any(|owner| owner == node) {
                self.follow_stored((node, key, 0), at, simulation);
            }
        }
        self.reached.forget();
    }
}

/// The record of an earlier write that `node` should show and does not.
pub(super) fn lacking(
    node: NodeId,
    deed: &Deed,
    keys: &[KeyLedger],
    reached: &mut Reached,
    simulation: &Simulation,
) -> Option<Lacked> {
    if reached.knows(node, deed.write) {
        return None;
    }
    let ledger = &keys[deed.key.index()];
    if ledger.initial.as_ref().is_some_and(|initial| initial.id == deed.write) {
        let initial = ledger.missing_initial(simulation.held(node, deed.key));
        let initial = initial.filter(|_| simulation.is_owner(node, deed.key));
        return initial.map(|version| Lacked { version: Arc::clone(version), written: None });
    }
    let Some(record) = ledger.lacking(node, deed.write) else {
        // Who follows a log may give up what it had.
        if simulation.settings().protocol.has_no_leader() {
            reached.note(node, deed.write);
        }
        return None;
    };
    let version = deed.shown.as_ref().unwrap_or(&record.version);
    let conflicts = simulation.settings().conflict_resolution(deed.key);
    let is_missing =
        simulation.is_owner(node, deed.key) && !simulation.held(node, deed.key).reflects(version, conflicts);
    let written = Some((record.accepted, record.coordinator));
    is_missing.then(|| Lacked { version: version.without_dependencies(), written })
}
