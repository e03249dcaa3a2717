//! Floor 2: the memory of a client between operations. Guarantees compare answers with it, and writes carry it as their
//! dependencies.

use std::sync::Arc;

use crate::{
    action::{CausalContext, ClientPolicy, SessionGuarantee, SessionMechanism},
    base::{KeyId, ShortList, WriteId},
    data::{CausalDependencies, ConflictResolution, KeyState, Timestamp, Version, VersionVector},
};

/// One client's memory, by key.
#[derive(Debug, Clone, Default)]
pub struct Session {
    /// Only the keys that the client has used, in the order of their ids.
    memory: Vec<(KeyId, KeyHistory)>,
    /// The largest stamp of an answer. The client hands it on to the next replica, as a clock.
    observed_clock: Option<Timestamp>,
}

#[derive(Debug, Clone, Default)]
struct KeyHistory {
    token: SessionToken,
    /// Everything it has read descends from this.
    context: VersionVector,
    /// The version that it read or wrote last; within, `None` where it found nothing. `None` while it has
    /// done neither.
    #[expect(
        clippy::option_option,
        reason = "having found nothing is not having looked"
    )]
    last_version: Option<Option<WriteId>>,
    /// The result of its last read, if that was one version and the token has it.
    last_read: Option<WriteId>,
}

/// The versions of a key that the client has read or written, and that its next read must reflect. A read takes a copy at
/// its start: later events do not change it.
#[derive(Debug, Clone, Default)]
pub struct SessionToken {
    /// Its own acknowledged writes, but those that it wrote over.
    written: ShortList<Arc<Version>>,
    /// What its reads returned, but what later ones superseded.
    seen: ShortList<Arc<Version>>,
}

/// The largest number of concurrent versions that a session remembers for each key; it drops the oldest.
const MAX_REMEMBERED: usize = 4_096;

static EMPTY_VECTOR: VersionVector = VersionVector::EMPTY;

fn remember(
    known: &mut ShortList<Arc<Version>>,
    version: &Arc<Version>,
    conflicts: ConflictResolution,
) {
    // A read of many siblings mostly finds known ones, and those stand nearly in the order of their ids.
    let same = || {
        known
            .binary_search_by_key(&version.id, |v| v.id)
            .ok()
            .map(|index| &known[index])
    };
    let includes_it = |known: &Arc<Version>| conflicts.covers(known, version);
    if known.len() > 1 && same().is_some_and(includes_it) || known.iter().any(includes_it) {
        return;
    }
    let new = version.without_dependencies();
    known.push_replacing(new, |old| conflicts.covers(version, old), MAX_REMEMBERED);
}

impl KeyHistory {
    #[inline(never)]
    fn add_read(&mut self, held: &KeyState, conflicts: ConflictResolution) {
        for version in held.versions() {
            remember(&mut self.token.seen, version, conflicts);
        }
        held.add_history_to(&mut self.context);
    }
}

impl Session {
    #[inline]
    fn index_of(&self, key: KeyId) -> Result<usize, usize> {
        match self.memory.get(key.index()) {
            // The client has used every key up to this one.
            Some((known, _)) if *known == key => Ok(key.index()),
            _ => self.memory.binary_search_by_key(&key, |(key, _)| *key),
        }
    }

    fn history(&self, key: KeyId) -> Option<&KeyHistory> {
        self.index_of(key).ok().map(|index| &self.memory[index].1)
    }

    #[inline]
    fn history_mut(&mut self, key: KeyId) -> &mut KeyHistory {
        let index = self
            .index_of(key)
            .unwrap_or_else(|index| self.add_key(key, index));
        &mut self.memory[index].1
    }

    #[cold]
    fn add_key(&mut self, key: KeyId, index: usize) -> usize {
        self.memory.insert(index, (key, KeyHistory::default()));
        index
    }

    /// The size of a clone, in units of about fifty bytes.
    pub fn weight(&self) -> usize {
        2 * self.memory.len()
    }

    /// The clock that it sends along with a request, where it has heard any.
    pub fn observed_clock(&self) -> Option<Timestamp> {
        self.observed_clock
    }

    /// Records the clock of the replica that sent an answer.
    #[inline]
    pub fn observe_clock(&mut self, stamp: Timestamp) {
        let observed = self.observed_clock.get_or_insert(stamp);
        *observed = std::hint::select_unpredictable(stamp > *observed, stamp, *observed);
    }

    /// The history of its reads, which it sends with each write.
    pub fn context(&self, key: KeyId) -> &VersionVector {
        self.history(key)
            .map_or(&EMPTY_VECTOR, |memory| &memory.context)
    }

    /// The versions that a write says it was made on top of.
    pub fn context_for<'a>(&'a self, key: KeyId, context: &'a CausalContext) -> &'a VersionVector {
        if let CausalContext::Vector(answer) = context {
            answer
        } else {
            self.context(key)
        }
    }

    pub fn record_write(&mut self, version: &Arc<Version>, conflicts: ConflictResolution) {
        let memory = self.history_mut(version.key);
        memory.last_version = Some(Some(version.id));
        remember(&mut memory.token.written, version, conflicts);
    }

    #[inline]
    pub fn record_read(
        &mut self,
        key: KeyId,
        held: &KeyState,
        conflicts: impl FnOnce() -> ConflictResolution,
    ) {
        let memory = self.history_mut(key);
        memory.last_version = Some(held.newest());
        // Most reads return the same version as the last one.
        let write = held.single_write();
        if std::mem::replace(&mut memory.last_read, write) != write || write.is_none() {
            memory.add_read(held, conflicts());
        }
    }

    /// The version of `key` that it read or wrote last; within, `None` where it found nothing. `None` where it
    /// has done neither.
    pub fn last_version(&self, key: KeyId) -> Option<Option<WriteId>> {
        self.history(key)?.last_version
    }

    /// Everything of `key` that it has read or written, as a minimum for what it is to be shown.
    pub fn minimum(&self, key: KeyId) -> VersionVector {
        let Some(memory) = self.history(key) else {
            return VersionVector::EMPTY;
        };
        let mut minimum = memory.context.clone();
        for version in memory.token.written.iter() {
            minimum.join(&version.history());
        }
        minimum
    }

    /// The versions that must be visible before a write that is asked now, by the guarantees of its client
    /// (`docs/rules.md#session-guarantees`): its own acknowledged writes, and those that its reads returned, of all
    /// keys.
    pub fn write_dependencies(&self, policy: &ClientPolicy) -> CausalDependencies {
        let monotonic_writes = policy.promises(SessionGuarantee::MonotonicWrites);
        let writes_follow_reads = policy.promises(SessionGuarantee::WritesFollowReads);
        if policy.mechanism == SessionMechanism::Quorum || !monotonic_writes && !writes_follow_reads
        {
            return None;
        }
        let mut after: Vec<Arc<Version>> = Vec::new();
        for (_, KeyHistory { token, .. }) in &self.memory {
            let written = token.written.iter().filter(|_| monotonic_writes);
            after.extend(
                written
                    .chain(token.seen.iter().filter(|_| writes_follow_reads))
                    .cloned(),
            );
        }
        after.sort_by_key(|version| version.id);
        after.dedup_by_key(|version| version.id);
        (!after.is_empty()).then(|| after.into())
    }

    /// Whether `version` is one of its own acknowledged writes that it remembers.
    pub fn has_written(&self, version: &Version) -> bool {
        let memory = self.history(version.key);
        memory.is_some_and(|memory| memory.token.written.iter().any(|own| own.id == version.id))
    }

    /// Forgets the versions that reads must reflect, but not the contexts, which belong to the client.
    pub fn clear_tokens(&mut self) {
        for (_, memory) in &mut self.memory {
            memory.token = SessionToken::default();
            memory.last_read = None;
        }
    }

    /// What it must see of each key, by key: its own writes, then what it has read.
    pub fn required_versions(
        &self,
    ) -> impl Iterator<Item = (KeyId, impl Iterator<Item = &Arc<Version>>)> {
        let all = self.memory.iter();
        all.filter(|(_, memory)| !memory.token.written.is_empty() || !memory.token.seen.is_empty())
            .map(|(key, memory)| {
                let seen = memory.token.seen.iter();
                let new = seen.filter(|v| !memory.token.written.iter().any(|w| w.id == v.id));
                (*key, memory.token.written.iter().chain(new))
            })
    }

    /// The token for a read of `key` that starts now; `None` if the read may return anything.
    pub fn read_token(&self, key: KeyId) -> Option<SessionToken> {
        let token = &self.history(key)?.token;
        (!token.written.is_empty() || !token.seen.is_empty()).then(|| token.clone())
    }
}

impl SessionToken {
    fn versions_for(&self, guarantee: SessionGuarantee) -> &[Arc<Version>] {
        match guarantee {
            SessionGuarantee::ReadYourWrites => &self.written,
            SessionGuarantee::MonotonicReads => &self.seen,
            // Those on writes are kept by what the writes carry.
            SessionGuarantee::MonotonicWrites | SessionGuarantee::WritesFollowReads => &[],
        }
    }

    /// The first version that is missing in `held`, so that returning it would break `guarantee`
    /// (`docs/rules.md#session-guarantees`).
    pub fn first_missing(
        &self,
        guarantee: SessionGuarantee,
        held: &KeyState,
        conflicts: ConflictResolution,
    ) -> Option<&Arc<Version>> {
        self.versions_for(guarantee)
            .iter()
            .find(|version| !held.reflects(version, conflicts))
    }
}
