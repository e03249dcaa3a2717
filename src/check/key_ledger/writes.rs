//! What happens to the writes of a key: they are accepted, spread, are answered, and give way to others.

use std::{ops::ControlFlow, sync::Arc};

use super::{
    Answer, Discarded, KeyLedger, MAX_OPEN, Memory, Purge, Record,
    record::{Asking, Question},
    records::MAX_DEATHS,
    since::Since,
};
use crate::{
    base::{NodeId, RunPosition, SimTime, WriteId},
    check::LossReason,
    data::{CausalOrder, KeyState, Version},
    sim::{DropReason, Simulation},
};

impl KeyLedger {
    /// A write was given its version. A replica that holds what beats it reflects it already; true where
    /// all do.
    pub(in crate::check) fn accepted(
        &mut self,
        version: &Arc<Version>,
        (coordinator, asked): (NodeId, Option<Asking>),
        at: RunPosition,
        simulation: &Simulation,
    ) -> bool {
        self.supersede(version, asked, simulation);
        if self.open.len() == MAX_OPEN {
            self.open.pop_front();
            self.memory = Memory::Partial;
        }
        let (reflected, missing) = self.reflecting(version, at.at, simulation);
        // Another replica may have made the same revision before, and edited it again.
        let superseded = simulation.settings().conflict_resolution(self.key).keeps_revisions()
            && self.records().any(|earlier| earlier.version.descends_from(version));
        self.open.push_back(Record {
            write: version.id,
            version: Arc::clone(version),
            coordinator,
            accepted: at,
            asked,
            acked: None,
            reflected,
            missing,
            answer: Answer::Awaited,
            consistent: (missing == 0).then_some(at.at),
            superseded,
            heir: Question::Open,
            dropped_for: None,
            beaten: None,
            beats: None,
            order: Question::Open,
            discarded: Discarded::No,
            purge: Purge::Kept,
            deaths: Vec::new(),
        });
        if missing == 0 {
            self.close(simulation);
        }
        missing == 0
    }

    /// Which earlier writes this one was made on top of.
    fn supersede(&mut self, version: &Version, asked: Option<Asking>, simulation: &Simulation) {
        let conflicts = simulation.settings().conflict_resolution(self.key);
        // A coordinator's vector claims its earlier writes even where it lost them to another, and a client may write
        // again: a lost write stays lost. (Siblings vanish only for clients that have seen them.)
        let vanished = |record: &Record| {
            conflicts.uses_timestamps()
                && record.missing == 0
                && !self.holding.contains(&(u64::from(record.version.id.0) + 1))
        };
        // A client that writes again means the later write, even if the replicas did not see the earlier. Merged updates add up,
        // and a write that a primary gives up is undone for every client.
        let replaces = !conflicts.uses_log_order() && !simulation.settings().is_crdt(self.key);
        let is_own = |old: &Record| replaces && asked.is_some_and(|asked| asked.comes_after_own(old));
        let comes_after = |old: &Record| is_own(old) || version.covers(&old.version);
        let supersedes = |old: &Record| !old.superseded && !vanished(old) && comes_after(old);
        self.open.iter_mut().filter(|old| supersedes(old)).for_each(|old| old.superseded = true);
        // What every replica has given up for something later comes back only where one forgot that.
        self.by_stamps &= conflicts.uses_timestamps();
        let mut standing =
            if self.by_stamps && self.never_forgot() { self.closed.count.standing } else { usize::MAX };
        let looks = |old: &Record| {
            if standing == 0 {
                return ControlFlow::Break(());
            }
            standing -= usize::from(old.stands());
            let changes = if vanished(old) { old.heir == Question::Open } else { comes_after(old) };
            ControlFlow::Continue(!old.superseded && changes)
        };
        self.closed.change(looks, |old| {
            if vanished(old) {
                old.heir = Question::Closed;
            } else {
                old.superseded = true;
            }
        });
    }

    /// Which replicas hold what beats a new write, and how many do not.
    fn reflecting(&self, version: &Version, at: SimTime, simulation: &Simulation) -> (Since, usize) {
        let conflicts = simulation.settings().conflict_resolution(self.key);
        let mut reflected = Since::never(self.nodes);
        let mut missing = self.owners.len();
        let mut last: Option<(WriteId, bool)> = None;
        for node in self.owners.iter() {
            let held = simulation.held(*node, self.key);
            let reflects = match (held, last) {
                (KeyState::One(one), _) if one.id == version.id => true,
                // Most others hold the same.
                (KeyState::One(one), Some((known, reflects))) if one.id == known => reflects,
                (KeyState::One(one), _) => {
                    let reflects = held.reflects(version, conflicts);
                    last = Some((one.id, reflects));
                    reflects
                }
                _ => held.reflects(version, conflicts),
            };
            if reflects {
                reflected.set(*node, Some(at));
                missing -= 1;
            }
        }
        (reflected, missing)
    }

    /// Whether the replicas were always the same ones, and none has lost or forgotten anything.
    #[inline]
    fn never_forgot(&self) -> bool {
        self.wiped.is_empty() && self.forgotten.is_none() && self.moves == 0
    }

    /// Of the order in which this write is shown there is nothing more to say.
    pub(in crate::check) fn ordered(&mut self, write: WriteId) {
        if let Some(newest) = self.open.back_mut().filter(|newest| newest.write == write) {
            newest.order = Question::Closed;
        }
    }

    /// Whether all that a fact tells is that the newest write came to one more replica, neither the first nor the last, as
    /// mostly; then that is noted. The replica holds the write and nothing else.
    #[inline]
    pub(in crate::check) fn only_spreads(
        &mut self,
        (node, content): (NodeId, u64),
        (write, over): (WriteId, Option<(WriteId, CausalOrder)>),
        at: SimTime,
    ) -> bool {
        if self.open.len() != 1 || !self.differs() || !self.never_forgot() {
            return false;
        }
        let owns = self.owns.contains(node);
        let newest = &mut self.open[0];
        let known = over.is_none_or(|(loser, relation)| {
            newest.beats == Some(loser) && matches!(relation, CausalOrder::After | CausalOrder::Same)
        });
        let only = owns
            && known
            && newest.write == write
            && newest.order == Question::Closed
            && newest.missing > 1
            && newest.reflected(node).is_none();
        if only {
            newest.reflected.set(node, Some(at));
            newest.missing -= 1;
            self.recount(node, content);
        }
        only
    }

    /// N changed: other replicas hold the key now, which reflect what they reflect. Gives the times to
    /// consistency of the writes that every replica reflects from now on.
    pub(in crate::check) fn moved(
        &mut self,
        owners: Vec<NodeId>,
        at: SimTime,
        simulation: &Simulation,
        mut consistent: impl FnMut(&Record),
    ) {
        if *owners == *self.owners {
            return;
        }
        self.owns = owners.iter().copied().collect();
        self.moves += 1;
        self.owners = owners.into();
        for node in self.owners.iter() {
            self.holding[node.index()] = simulation.held(*node, self.key).digest();
        }
        self.count(self.owners.first().map_or(0, |node| self.holding[node.index()]));
        let conflicts = simulation.settings().conflict_resolution(self.key);
        for record in &mut self.open {
            record.missing = 0;
            for node in self.owners.iter() {
                if record.reflected(*node).is_none() {
                    if simulation.held(*node, self.key).reflects(&record.version, conflicts) {
                        record.reflected.set(*node, Some(at));
                    } else {
                        record.missing += 1;
                    }
                }
            }
            if record.missing == 0 {
                record.consistent = Some(at);
                consistent(record);
            }
        }
        self.close(simulation);
    }

    /// A read of the key began.
    pub(in crate::check) fn read_began(&mut self) {
        self.reading += 1;
    }

    pub(in crate::check) fn read_ended(&mut self) {
        self.reading -= 1;
    }

    /// The client of a write has its answer, good or bad.
    pub(in crate::check) fn answered(&mut self, write: WriteId) {
        self.change(write, |record| record.answer = Answer::Given);
    }

    pub(in crate::check) fn acked(&mut self, write: WriteId, at: SimTime) {
        let mut acks = self.acks;
        self.change(write, |record| {
            if record.acked.is_none() {
                acks += 1;
                record.acked = Some((acks, at));
            }
        });
        self.acks = acks;
    }

    pub(in crate::check) fn died(&mut self, write: WriteId, to: NodeId, death: DropReason, at: SimTime) {
        self.change(write, |record| {
            if record.deaths.len() < MAX_DEATHS {
                record.deaths.push((to, death, at));
            }
        });
    }

    /// A replica dropped a write for this one. Only the first that did tells why; the others mostly follow at once.
    #[inline]
    pub(in crate::check) fn dropped(
        &mut self,
        write: WriteId,
        winner: WriteId,
        relation: CausalOrder,
        at: RunPosition,
    ) {
        let newest = self.open.back_mut().filter(|newest| newest.write == winner);
        if newest.is_none_or(|newest| newest.beats.replace(write) != Some(write)) {
            self.first_dropped(write, winner, relation, at);
        }
    }

    #[inline(never)]
    fn first_dropped(&mut self, write: WriteId, winner: WriteId, relation: CausalOrder, at: RunPosition) {
        let Some(loser) = self.record(write).filter(|loser| loser.dropped_for.is_none()) else { return };
        let of_two = || Some(LossReason::of_two(self.record(winner)?, loser));
        let beaten = match relation {
            CausalOrder::After | CausalOrder::Same => None,
            CausalOrder::Before => of_two().or(Some(LossReason::ClockSkew)),
            CausalOrder::Concurrent => of_two().or(Some(LossReason::Concurrent)),
        };
        self.change(write, |loser| {
            (loser.dropped_for, loser.beaten) = (Some((winner, relation, at)), beaten);
        });
    }
}
