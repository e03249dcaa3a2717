//! Monotonic writes and writes-follow-reads, judged where they are defined (Terry et al. 1994; SEMANTICS §9):
//! at the replicas. The moment a replica shows a write of a session without one that must come before it,
//! the guarantee is broken, even if no client reads there.
//!
//! Bounded: what every replica reflects can no longer be missed and is forgotten.

use std::{collections::VecDeque, sync::Arc};

use crate::{
    action::SessionGuarantee,
    base::{ClientId, KeyId, NodeId, NodeSet, RunPosition, WriteId},
    data::{ConflictResolution, KeyState, Version},
    sim::DisplayNames,
};

use super::Evidence;

#[derive(Debug, Clone, Default)]
pub(super) struct Order {
    /// By client.
    pasts: Vec<[Past; 2]>,
    /// Accepted writes that must not be seen without others, in their order.
    bound: VecDeque<Bound>,
}

/// The guarantees that are judged here, by their place in a client's past: its acknowledged writes, and what its reads
/// returned.
const JUDGED: [SessionGuarantee; 2] =
    [SessionGuarantee::MonotonicWrites, SessionGuarantee::WritesFollowReads];

/// What a session did before, oldest first, as far as some replica may lack it.
#[derive(Debug, Clone, Default)]
struct Past {
    deeds: VecDeque<Numbered>,
    /// How many there have been.
    count: u32,
}

#[derive(Debug, Clone)]
struct Numbered {
    number: u32,
    /// The number of the write that replaced it: a replica that has that one lacks nothing.
    replaced: Option<u32>,
    deed: Deed,
}

/// A write that a session made, or was shown.
#[derive(Debug, Clone)]
pub(super) struct Deed {
    pub(super) key: KeyId,
    pub(super) write: WriteId,
    /// What it was shown: of a counter or a set, more than the write.
    pub(super) shown: Option<Arc<Version>>,
}

/// What a write must not be seen without: how much of each past there was when it was asked.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Before([u32; 2]);

impl Before {
    /// The guarantees that any earlier operation bears on.
    pub(super) fn bears(self) -> impl Iterator<Item = SessionGuarantee> {
        JUDGED.into_iter().zip(self.0).filter(|(_, count)| *count > 0).map(|(guarantee, _)| guarantee)
    }
}

#[derive(Debug, Clone)]
struct Bound {
    write: WriteId,
    client: ClientId,
    before: Before,
    /// The same without the writes that were found missing already.
    open: Before,
    /// Replicas that have shown the write.
    judged: NodeSet,
}

/// What a replica lacks, and when and where it was written.
#[derive(Debug, Clone)]
pub(super) struct Lacked {
    pub(super) version: Arc<Version>,
    /// `None` for an initial value.
    pub(super) written: Option<(RunPosition, NodeId)>,
}

/// A broken order: the session's guarantee, the place and time, the write that is shown and the one that is missing.
#[derive(Debug, Clone)]
pub(super) struct Breach {
    pub(super) client: ClientId,
    pub(super) guarantee: SessionGuarantee,
    pub(super) node: NodeId,
    pub(super) write: Arc<Version>,
    lacks: Lacked,
    pub(super) at: RunPosition,
    /// The client that was shown it; `None` if a replica only holds it.
    reader: Option<ClientId>,
}

/// A breach as it goes into the log of anomalies, where hardly anybody looks at it.
#[derive(Debug, Clone)]
pub(super) struct Noted {
    pub(super) breach: Breach,
    pub(super) names: Arc<DisplayNames>,
}

/// The limit for followed writes, and for remembered versions of a session's past.
const MAX_BOUND: usize = 512;
const MAX_PAST: usize = 64;

impl Past {
    /// What there was when it was `count` long, as far as some replica may lack it: the newest first, which most lack.
    fn of(&self, count: u32) -> impl Iterator<Item = &Deed> {
        // Mostly there have been none since.
        let all = self.deeds.back().is_none_or(|newest| newest.number < count);
        let until =
            if all { self.deeds.len() } else { self.deeds.partition_point(|deed| deed.number < count) };
        let there = self.deeds.range(..until).rev();
        there.filter(move |deed| deed.replaced.is_none_or(|by| by >= count)).map(|deed| &deed.deed)
    }

    /// Adds what is new in it, and drops the writes that no replica can lack any more. `known` finds the record of an earlier
    /// write.
    fn remember<'a>(
        &mut self,
        (deed, version): (Deed, &Version),
        conflicts: ConflictResolution,
        known: impl Fn(&Deed) -> Option<&'a Version>,
        everywhere: impl Fn(&Deed) -> bool,
    ) {
        while self.deeds.front().is_some_and(|old| everywhere(&old.deed)) {
            self.deeds.pop_front();
        }
        let same = |old: &&mut Numbered| old.deed.key == deed.key && old.replaced.is_none();
        for old in self.deeds.iter_mut().filter(same) {
            let Some(shown) = old.deed.shown.as_deref().or_else(|| known(&old.deed)) else { continue };
            if conflicts.covers(shown, version) {
                return;
            }
            if conflicts.covers(version, shown) {
                old.replaced = Some(self.count);
            }
        }
        if self.deeds.len() == MAX_PAST {
            self.deeds.retain(|old| old.replaced.is_none() && !everywhere(&old.deed));
        }
        if self.deeds.len() == MAX_PAST {
            self.deeds.pop_front();
        }
        self.deeds.push_back(Numbered { number: self.count, replaced: None, deed });
        self.count += 1;
    }
}

impl Order {
    /// The size of a clone, in units of about fifty bytes.
    pub(super) fn weight(&self) -> usize {
        self.pasts.iter().flatten().map(|past| 1 + past.deeds.len()).sum()
    }

    pub(super) fn learn_clients(&mut self, count: usize) {
        self.pasts.resize_with(count, Default::default);
    }

    /// A write is asked: what must come before it.
    pub(super) fn asked(&self, client: ClientId) -> Before {
        Before(self.pasts[usize::from(client.0)].each_ref().map(|past| past.count))
    }

    /// It was given its version.
    pub(super) fn accepted(&mut self, client: ClientId, write: WriteId, before: Before) {
        let pasts = &self.pasts[usize::from(client.0)];
        if pasts.iter().zip(before.0).all(|(past, count)| past.of(count).next().is_none()) {
            return;
        }
        if self.bound.len() == MAX_BOUND {
            self.bound.pop_front();
        }
        let bound = Bound { write, client, before, open: before, judged: NodeSet::default() };
        if self.bound.back().is_none_or(|newest| newest.write < write) {
            self.bound.push_back(bound);
        } else {
            self.bound.insert(self.bound.partition_point(|bound| bound.write < write), bound);
        }
    }

    /// Writes are numbered one after the other: mostly a number tells the place.
    #[inline]
    fn place_of(&self, write: WriteId) -> Option<usize> {
        let guess = write.0.checked_sub(self.bound.front()?.write.0)? as usize;
        if self.bound.get(guess).is_some_and(|bound| bound.write == write) {
            return Some(guess);
        }
        self.search(write)
    }

    #[inline(never)]
    fn search(&self, write: WriteId) -> Option<usize> {
        self.bound.binary_search_by_key(&write, |bound| bound.write).ok()
    }

    /// A client was told that it wrote `version`. `known` finds the record of an earlier write; `everywhere` is true for
    /// writes that every replica reflects: they can no longer be missed.
    pub(super) fn wrote<'a>(
        &mut self,
        client: ClientId,
        version: &Version,
        conflicts: ConflictResolution,
        known: impl Fn(&Deed) -> Option<&'a Version>,
        everywhere: impl Fn(&Deed) -> bool,
    ) {
        let deed = Deed { key: version.key, write: version.id, shown: None };
        let [written, _] = &mut self.pasts[usize::from(client.0)];
        written.remember((deed, version), conflicts, known, everywhere);
    }

    /// As [`Self::wrote`].
    pub(super) fn read(
        &mut self,
        client: ClientId,
        held: &KeyState,
        conflicts: ConflictResolution,
        everywhere: impl Fn(&Deed) -> bool,
    ) {
        let [_, seen] = &mut self.pasts[usize::from(client.0)];
        for version in held.versions() {
            let deed =
                Deed { key: version.key, write: version.id, shown: Some(version.without_dependencies()) };
            seen.remember((deed, version), conflicts, |_| None, &everywhere);
        }
    }

    /// Whether nothing more can come to light of a write.
    pub(super) fn is_done_with(&self, write: WriteId) -> bool {
        self.place_of(write).is_none_or(|place| self.bound[place].open.0 == [0, 0])
    }

    /// Whether [`Self::stored`] has anything to look at: mostly the order of a write is known to be broken already.
    #[inline]
    pub(super) fn awaits(&self, node: NodeId, held: &KeyState) -> bool {
        let bound = |write: &Arc<Version>| self.place_of(write.id).map(|place| &self.bound[place]);
        let awaits = |bound: &Bound| bound.open.0 != [0, 0] && !bound.judged.contains(node);
        held.versions().iter().filter_map(bound).any(awaits)
    }

    /// What `node` holds of a key changed to `held`. `lacks` says what it has never reflected, as far as that is known. A
    /// guarantee is broken once by each write, at the first replica that shows it too early: of all that it must not be seen
    /// without, the last that is missing tells.
    pub(super) fn stored(
        &mut self,
        (node, held): (NodeId, &KeyState),
        at: RunPosition,
        mut lacks: impl FnMut(&Deed) -> Option<Lacked>,
        mut tell: impl FnMut(Breach),
    ) {
        for write in held.versions() {
            let Some(place) = self.place_of(write.id) else { continue };
            let bound = &mut self.bound[place];
            let client = bound.client;
            if bound.open.0 == [0, 0] || !bound.judged.insert(node) {
                continue;
            }
            for (index, past) in self.pasts[usize::from(client.0)].iter().enumerate() {
                let Some(lacks) = past.of(bound.open.0[index]).find_map(&mut lacks) else { continue };
                bound.open.0[index] = 0;
                let (guarantee, write) = (JUDGED[index], write.without_dependencies());
                tell(Breach { client, guarantee, node, write, lacks, at, reader: None });
            }
        }
    }

    /// `reader` was shown `found` at `node`, which holds `held`: what of that a client can see to be out of order.
    pub(super) fn shown(
        &self,
        (reader, node): (ClientId, NodeId),
        (found, held): (&KeyState, &KeyState),
        at: RunPosition,
        mut lacks: impl FnMut(&Deed) -> Option<Lacked>,
    ) -> Vec<Breach> {
        let mut shown = Vec::new();
        for write in found.versions().iter().filter(|write| held.contains(write)) {
            let Some(Bound { client, before, .. }) = self.place_of(write.id).map(|place| &self.bound[place])
            else {
                continue;
            };
            let pasts = &self.pasts[usize::from(client.0)];
            for ((guarantee, past), count) in JUDGED.into_iter().zip(pasts).zip(before.0) {
                if let Some(lacks) = past.of(count).find_map(&mut lacks) {
                    let (client, write) = (*client, write.without_dependencies());
                    shown.push(Breach { client, guarantee, node, write, lacks, at, reader: Some(reader) });
                }
            }
        }
        shown
    }
}

impl Noted {
    pub(super) fn evidence(&self) -> Vec<Evidence> {
        let Breach { client, guarantee, write, lacks, .. } = &self.breach;
        let names = &self.names;
        let did = match guarantee {
            SessionGuarantee::WritesFollowReads => "read",
            SessionGuarantee::MonotonicWrites
            | SessionGuarantee::ReadYourWrites
            | SessionGuarantee::MonotonicReads => "wrote",
        };
        let lacked = names.write(&lacks.version);
        let origin = lacks.written.map_or_else(
            || Evidence::of_initial(&lacked),
            |(at, node)| Evidence { at, text: format!("{lacked} was written at {}", names.node(node)) },
        );
        let (client, write) = (names.client(*client), names.write(write));
        let before = Evidence {
            text: format!("{}; {client} {did} it, and then wrote {write}", origin.text),
            ..origin
        };
        vec![before, self.breach.evidence(names)]
    }
}

impl Breach {
    pub(super) fn evidence(&self, names: &DisplayNames) -> Evidence {
        let Self { client, guarantee, node, write, lacks, .. } = self;
        let (client, node) = (names.client(*client), names.node(*node));
        let (write, lacks) = (names.write(write), names.write(&lacks.version));
        let text = match (self.reader, guarantee) {
            (Some(reader), _) => {
                format!("{} was shown {write} at {node}, which does not show {lacks}", names.client(reader))
            }
            (None, SessionGuarantee::WritesFollowReads) => {
                format!("{node} shows {write} without {lacks}, which {client} had read before writing it")
            }
            (
                None,
                SessionGuarantee::MonotonicWrites
                | SessionGuarantee::ReadYourWrites
                | SessionGuarantee::MonotonicReads,
            ) => {
                format!("{node} shows {write} without {lacks}, which {client} had written before it")
            }
        };
        Evidence { at: self.at, text }
    }
}
