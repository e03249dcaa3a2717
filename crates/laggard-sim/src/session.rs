//! What a client remembers between operations. Session guarantees compare each answer with this
//! memory, and the client's writes carry it as their dependencies.

use std::sync::Arc;

use crate::{
    action::{CausalContext, ClientPolicy, SessionGuarantee, SessionMechanism},
    base::{KeyId, KeyList, ShortList, WriteId},
    data::{
        CausalDependencies, ConflictResolution, KeyState, RevisionId, Timestamp, Version,
        VersionVector,
    },
};

/// One client's memory, by key.
#[derive(Debug, Clone, Default)]
pub(crate) struct Session {
    /// Only the keys that the client has used, in the order of their ids.
    memory: KeyList<(KeyId, KeyHistory)>,
    /// The largest timestamp in any answer so far. The client sends it to the next replica, to move
    /// that replica's logical clock.
    observed_clock: Option<Timestamp>,
}

#[derive(Debug, Clone, Default)]
struct KeyHistory {
    token: SessionToken,
    /// The vector that covers everything that the client has read.
    context: VersionVector,
    /// The version that the client read or wrote last, or `None` if that was a read that found
    /// nothing.
    last_version: Option<WriteId>,
    /// The revision that the client read or wrote last, unless it was a deleted one.
    last_revision: Option<RevisionId>,
    /// The result of the client's last read, if that read returned a single version and the session
    /// token contains that version.
    last_read: Option<WriteId>,
}

/// The versions of a key that the client has read or written, and that its next read must reflect.
/// A read copies the token when it starts, so later events do not change what that read must
/// reflect.
#[derive(Debug, Clone, Default)]
pub(crate) struct SessionToken {
    /// The client's acknowledged writes, without those that it has overwritten.
    written: ShortList<Arc<Version>>,
    /// The versions that its reads returned, without those that later ones have superseded.
    seen: ShortList<Arc<Version>>,
    /// The deletes that its reads saw only as an empty answer, because their tombstones had expired.
    /// No replica can be asked for these, so they only forbid the values that they removed.
    expired_deletes: ShortList<Arc<Version>>,
}

/// The largest number of concurrent versions that a session remembers for each key; it drops the
/// oldest.
const MAX_REMEMBERED: usize = 4_096;

static EMPTY_VECTOR: VersionVector = VersionVector::EMPTY;

/// Adds `version` to `known` in place of the versions that it supersedes, unless a known version
/// already covers it.
fn remember(
    known: &mut ShortList<Arc<Version>>,
    version: &Arc<Version>,
    conflicts: ConflictResolution,
) {
    let covers_version = |known: &Arc<Version>| conflicts.covers(known, version);
    // A read of many siblings mostly returns versions that are already known. The list is nearly
    // sorted by id, so a binary search usually finds them and saves the scan.
    if known.len() > 1
        && let Ok(index) = known.binary_search_by_key(&version.id, |known| known.id)
        && covers_version(&known[index])
    {
        return;
    }
    if known.iter().any(covers_version) {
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
            // If the client has used every key up to this one, the key's id is also its index, and
            // no search is needed.
            Some((known, _)) if *known == key => Ok(key.index()),
            _ => {
                let index = self.memory.partition_point(|(known, _)| *known < key);
                match self.memory.get(index) {
                    Some((known, _)) if *known == key => Ok(index),
                    _ => Err(index),
                }
            }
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

    /// Returns the size of a clone, in units of about fifty bytes.
    pub(crate) fn weight(&self) -> usize {
        2 * self.memory.len()
    }

    /// Returns the timestamp that the client sends with a request, or `None` before its first
    /// answer.
    pub(crate) fn observed_clock(&self) -> Option<Timestamp> {
        self.observed_clock
    }

    /// Records the clock of the replica that sent an answer.
    #[inline]
    pub(crate) fn observe_clock(&mut self, stamp: Timestamp) {
        let observed = self.observed_clock.get_or_insert(stamp);
        *observed = std::hint::select_unpredictable(stamp > *observed, stamp, *observed);
    }

    /// Returns the vector of the client's reads of `key`, which it sends with each write.
    pub(crate) fn context(&self, key: KeyId) -> &VersionVector {
        self.history(key)
            .map_or(&EMPTY_VECTOR, |memory| &memory.context)
    }

    /// Returns the context of a write, which is the versions that the write claims to supersede.
    pub(crate) fn context_for<'a>(
        &'a self,
        key: KeyId,
        context: &'a CausalContext,
    ) -> &'a VersionVector {
        if let CausalContext::Vector(answer) = context {
            answer
        } else {
            self.context(key)
        }
    }

    pub(crate) fn record_write(&mut self, version: &Arc<Version>, conflicts: ConflictResolution) {
        let memory = self.history_mut(version.key);
        memory.last_version = Some(version.id);
        memory.last_revision = version.live_revision();
        remember(&mut memory.token.written, version, conflicts);
    }

    #[expect(
        clippy::inline_always,
        reason = "every read comes here, and the cache's call would keep it from being inlined"
    )]
    #[inline(always)]
    pub(crate) fn record_read(
        &mut self,
        key: KeyId,
        held: &KeyState,
        conflicts: ConflictResolution,
    ) {
        let memory = self.history_mut(key);
        memory.last_version = held.newest();
        if conflicts.keeps_revisions() {
            let winner = held.versions().first();
            memory.last_revision = winner.and_then(|winner| winner.live_revision());
        }
        // Most reads return the same version as the previous read, and then the token already
        // contains that version.
        let write = held.single_write();
        let is_repeated = write.is_some() && write == memory.last_read;
        memory.last_read = write;
        if !is_repeated {
            memory.add_read(held, conflicts);
        }
    }

    pub(crate) fn record_expired_delete(
        &mut self,
        deletion: &Arc<Version>,
        conflicts: ConflictResolution,
    ) {
        let token = &mut self.history_mut(deletion.key).token;
        remember(&mut token.expired_deletes, deletion, conflicts);
    }

    /// Returns true if the client has read or written `key`.
    pub(crate) fn has_used(&self, key: KeyId) -> bool {
        self.history(key).is_some()
    }

    /// Returns the version of `key` that the client read or wrote last, if there was one.
    #[inline]
    pub(crate) fn last_version(&self, key: KeyId) -> Option<WriteId> {
        self.history(key)?.last_version
    }

    /// Returns the revision of `key` that the client read or wrote last, unless it was a deleted
    /// one.
    #[inline]
    pub(crate) fn last_revision(&self, key: KeyId) -> Option<RevisionId> {
        self.history(key)?.last_revision
    }

    /// Returns the vector of everything that the client has read or written of `key`. A session
    /// read must return at least this.
    pub(crate) fn minimum(&self, key: KeyId) -> VersionVector {
        let Some(memory) = self.history(key) else {
            return VersionVector::EMPTY;
        };
        let mut minimum = memory.context.clone();
        for version in memory.token.written.iter() {
            minimum.join(&version.history());
        }
        minimum
    }

    /// Returns the versions, of all keys, that must be visible before the client's next write.
    /// These are its acknowledged writes for monotonic writes, and the results of its reads for
    /// writes-follow-reads (`docs/model.md#session-guarantees`).
    pub(crate) fn write_dependencies(&self, policy: &ClientPolicy) -> CausalDependencies {
        let monotonic_writes = policy.promises(SessionGuarantee::MonotonicWrites);
        let writes_follow_reads = policy.promises(SessionGuarantee::WritesFollowReads);
        if policy.mechanism == SessionMechanism::Quorum || !monotonic_writes && !writes_follow_reads
        {
            return None;
        }

        let mut dependencies: Vec<Arc<Version>> = Vec::new();
        for (_, KeyHistory { token, .. }) in self.memory.iter() {
            if monotonic_writes {
                dependencies.extend_from_slice(&token.written);
            }
            if writes_follow_reads {
                dependencies.extend_from_slice(&token.seen);
            }
        }
        if dependencies.is_empty() {
            return None;
        }
        Version::sort_by_id(&mut dependencies);
        dependencies.dedup_by_key(|version| version.id);
        Some(Arc::new(dependencies))
    }

    /// Returns the latest timestamp in the token of `key`, if the client carries a token. Its next
    /// write needs a later one, or it would lose to a version that the client already knows.
    #[inline]
    pub(crate) fn latest_stamp(&self, key: KeyId, policy: &ClientPolicy) -> Option<Timestamp> {
        if policy.mechanism != SessionMechanism::Token || policy.guarantees.is_empty() {
            return None;
        }
        let token = &self.history(key)?.token;
        let versions = token.written.iter().chain(token.seen.iter());
        versions.map(|version| version.stamp).max()
    }

    /// Returns true if `version` is an acknowledged write of this client that the session still
    /// remembers.
    pub(crate) fn has_written(&self, version: &Version) -> bool {
        let memory = self.history(version.key);
        memory.is_some_and(|memory| memory.token.written.iter().any(|own| own.id == version.id))
    }

    /// Forgets the versions that reads must reflect. Keeps the contexts, because the client itself
    /// stores them.
    pub(crate) fn clear_tokens(&mut self) {
        for (_, memory) in self.memory.iter_mut() {
            memory.token = SessionToken::default();
            memory.last_read = None;
        }
    }

    /// Returns the token of each key for which the client must see some version.
    pub(crate) fn tokens(&self) -> impl Iterator<Item = (KeyId, &SessionToken)> {
        self.memory
            .iter()
            .map(|(key, history)| (*key, &history.token))
            .filter(|(_, token)| !token.is_empty())
    }

    /// Returns the token for a read of `key` that starts now, or `None` if the read may return
    /// anything.
    pub(crate) fn read_token(&self, key: KeyId) -> Option<SessionToken> {
        let token = &self.history(key)?.token;
        (!token.is_empty()).then(|| token.clone())
    }
}

impl SessionToken {
    fn is_empty(&self) -> bool {
        self.written.is_empty() && self.seen.is_empty() && self.expired_deletes.is_empty()
    }

    /// Returns the ids of the client's own writes, followed by those of the other versions that it
    /// has read.
    pub(crate) fn write_ids(&self) -> Vec<WriteId> {
        let is_own = |id: &WriteId| self.written.iter().any(|own| own.id == *id);
        let written = self.written.iter().map(|version| version.id);
        let seen = self.seen.iter().chain(self.expired_deletes.iter());
        let seen = seen.map(|version| version.id);
        written.chain(seen.filter(|id| !is_own(id))).collect()
    }

    fn versions_for(&self, guarantee: SessionGuarantee) -> &[Arc<Version>] {
        match guarantee {
            SessionGuarantee::ReadYourWrites => &self.written,
            SessionGuarantee::MonotonicReads => &self.seen,
            // The dependencies of writes provide these guarantees, so reads need not check them.
            SessionGuarantee::MonotonicWrites | SessionGuarantee::WritesFollowReads => &[],
        }
    }

    /// Returns the first version that is missing in `held`, so that returning it would break
    /// `guarantee` (`docs/model.md#session-guarantees`).
    pub(crate) fn first_missing(
        &self,
        guarantee: SessionGuarantee,
        held: &KeyState,
        conflicts: ConflictResolution,
    ) -> Option<&Arc<Version>> {
        let is_undone = |deletion: &&Arc<Version>| {
            guarantee == SessionGuarantee::MonotonicReads && held.undoes(deletion, conflicts)
        };
        self.versions_for(guarantee)
            .iter()
            .find(|version| !held.reflects(version, conflicts))
            .or_else(|| self.expired_deletes.iter().find(is_undone))
    }
}
