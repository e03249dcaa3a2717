//! The log of anomalies. It is copied into keyframes, so its size is bounded, and its copies share
//! their old entries.
//!
//! ```text
//!   counts and firsts, by kind        chunk ── chunk ── chunk ── newest chunk
//!   (never forgotten)                 └ forgotten first           └ written to
//! ```

use std::{
    collections::VecDeque,
    fmt,
    sync::{Arc, OnceLock},
};

use laggard_sim::{
    ClientId, DisplayNames, KeyId, LazyValue, NodeId, OperationId, RunPosition, WriteId,
};

use super::{AnomalyKind, Evidence, anomaly_note::AnomalyNote};
use crate::number_words::times_text;

/// One thing that went wrong in a run, with the evidence for it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Anomaly {
    /// The number of this anomaly within the run, counted from 1. It is `None` for a problem that
    /// is explained like an anomaly, but that the checker does not log.
    pub number: Option<u64>,
    /// The position right after the step in which the anomaly was detected.
    pub position: RunPosition,
    /// What went wrong.
    pub kind: AnomalyKind,
    /// The key that the anomaly concerns.
    pub key: KeyId,
    /// The replica at which the anomaly appeared.
    pub node: NodeId,
    /// The client of the operation or of the broken guarantee.
    pub client: Option<ClientId>,
    /// The operation that revealed the anomaly, if any.
    pub op: Option<OperationId>,
    /// The write that was missed, shown too early, lost, overwritten, or accepted by a second primary.
    pub write: Option<WriteId>,
    /// For a broken guarantee on writes, the key and the id of the earlier write that the replica
    /// lacked when it showed `write`.
    pub dependency: Option<(KeyId, WriteId)>,
    /// Sentences that describe what led to the anomaly and what happened, each with its position in
    /// the run.
    pub evidence: LazyValue<Vec<Evidence>>,
}

/// The anomalies of one kind.
#[derive(Debug, Clone)]
pub struct AnomalyCount {
    /// The number of anomalies of this kind, including those that the log has forgotten.
    pub count: u64,
    /// The first anomaly of this kind.
    pub first: Arc<Anomaly>,
}

/// The log of a run's anomalies. It keeps about the newest 2,000 anomalies. For each kind, it also
/// keeps the count and the first anomaly.
#[derive(Debug, Clone)]
pub struct Anomalies {
    /// The full chunks.
    chunks: VecDeque<Arc<AnomalyChunk>>,
    newest: AnomalyChunk,
    count: u64,
    /// The count for each kind, in the order in which the kinds first occurred.
    kinds: Vec<(AnomalyKind, AnomalyCount)>,
}

/// Consecutive anomalies, stored as notes. All notes of a chunk are turned into `Anomaly` values
/// (described) when one of them is first accessed.
#[derive(Clone)]
struct AnomalyChunk {
    first_number: u64,
    notes: Vec<AnomalyNote>,
    names: Arc<DisplayNames>,
    described: OnceLock<Vec<Arc<Anomaly>>>,
}

const CHUNK: usize = 32;
/// The maximum number of chunks that the log keeps.
const MAX_CHUNKS: usize = 64;

impl Anomaly {
    /// Returns the key on which the replica was behind.
    pub fn lagging_key(&self) -> KeyId {
        self.dependency.map_or(self.key, |(key, _)| key)
    }

    /// Returns the number of attempts that a double count included when it appeared.
    pub fn times_counted(&self) -> Option<usize> {
        (self.kind == AnomalyKind::CountedTwice).then(|| self.evidence.len().saturating_sub(1))
    }

    /// Returns the name of its kind, with the real count if it is a double count.
    pub fn name(&self) -> String {
        match self.times_counted() {
            Some(count) => format!("counted {}", times_text(count)),
            None => self.kind.name().to_owned(),
        }
    }

    /// Returns one line with the kind, the time and what happened.
    pub fn told(&self) -> String {
        let text = self.evidence.last().map_or("", |evidence| &*evidence.text);
        let at = self.position.time.to_string();
        format!("{} at {at}: {text}", self.name())
    }
}

impl fmt::Debug for AnomalyChunk {
    /// Prints the same text whether or not the chunk has been described yet.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.notes.fmt(f)
    }
}

impl AnomalyChunk {
    fn new(first_number: u64, names: Arc<DisplayNames>) -> Self {
        Self {
            first_number,
            notes: Vec::new(),
            names,
            described: OnceLock::new(),
        }
    }

    fn describe(&self, index: usize) -> Arc<Anomaly> {
        let note = self.notes[index].clone();
        let names = Arc::clone(&self.names);
        let AnomalyNote {
            position,
            key,
            node,
            client,
            op,
            ..
        } = note;
        let number = self.first_number + index as u64;
        let kind = note.kind();
        let write = note.write();
        let dependency = note.dependency();
        let evidence = LazyValue::new(move || note.evidence(&names));
        Arc::new(Anomaly {
            number: Some(number),
            position,
            kind,
            key,
            node,
            client,
            op,
            write,
            dependency,
            evidence,
        })
    }

    fn anomalies(&self) -> &[Arc<Anomaly>] {
        self.described.get_or_init(|| {
            (0..self.notes.len())
                .map(|index| self.describe(index))
                .collect()
        })
    }
}

impl Anomalies {
    pub(super) fn new(names: DisplayNames) -> Self {
        let newest = AnomalyChunk::new(1, Arc::new(names));
        Self {
            chunks: VecDeque::new(),
            newest,
            count: 0,
            kinds: Vec::new(),
        }
    }

    /// Replaces the names after keys or clients were added.
    pub(super) fn set_names(&mut self, names: DisplayNames) {
        self.newest.names = Arc::new(names);
    }

    /// Appends an anomaly, which is never earlier than the anomalies already in the log.
    #[inline]
    pub(super) fn push(&mut self, note: AnomalyNote) {
        if self.newest.notes.len() == CHUNK {
            self.begin_chunk();
        }
        let kind = note.kind();
        self.newest.notes.push(note);
        self.count += 1;
        match self.kinds.iter_mut().find(|(known, _)| *known == kind) {
            Some((_, anomalies)) if self.newest.described.get().is_none() => anomalies.count += 1,
            _ => self.describe_last(kind),
        }
    }

    /// Counts the last note and turns it into an `Anomaly`. That is needed if the note is the first
    /// of its kind, or if its chunk is already described.
    #[inline(never)]
    fn describe_last(&mut self, kind: AnomalyKind) {
        let last = self.newest.describe(self.newest.notes.len() - 1);
        if let Some(described) = self.newest.described.get_mut() {
            described.push(Arc::clone(&last));
        }
        match self.kinds.iter_mut().find(|(known, _)| *known == kind) {
            Some((_, anomalies)) => anomalies.count += 1,
            None => self.kinds.push((
                kind,
                AnomalyCount {
                    count: 1,
                    first: last,
                },
            )),
        }
    }

    #[inline(never)]
    fn begin_chunk(&mut self) {
        let mut next = AnomalyChunk::new(self.count + 1, Arc::clone(&self.newest.names));
        if self.chunks.len() + 1 == MAX_CHUNKS {
            // Reuse the memory of the oldest chunk, unless a copy of the log still shares that
            // chunk.
            let oldest = self.chunks.pop_front().and_then(Arc::into_inner);
            next.notes = oldest.map_or_default(|chunk| chunk.notes);
            next.notes.clear();
        }
        next.notes.reserve_exact(CHUNK);
        self.chunks
            .push_back(Arc::new(std::mem::replace(&mut self.newest, next)));
    }

    fn chunks_from(&self, first: usize) -> impl DoubleEndedIterator<Item = &AnomalyChunk> {
        self.chunks
            .range(first..)
            .map(|chunk| &**chunk)
            .chain([&self.newest])
    }

    /// Returns the number of anomalies so far, including forgotten ones.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Returns the count and the first anomaly of one kind.
    pub fn of(&self, kind: AnomalyKind) -> Option<&AnomalyCount> {
        self.kinds
            .iter()
            .find(|(known, _)| *known == kind)
            .map(|(_, anomalies)| anomalies)
    }

    /// Returns the number of anomalies of one kind, including forgotten ones.
    pub fn count_of(&self, kind: AnomalyKind) -> u64 {
        self.of(kind).map_or(0, |anomalies| anomalies.count)
    }

    /// Returns the remembered anomalies, oldest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Arc<Anomaly>> {
        self.chunks_from(0).flat_map(AnomalyChunk::anomalies)
    }

    /// Returns the positions of the remembered anomalies, oldest first. This is cheaper than
    /// [`Self::iter`].
    pub fn positions(&self) -> impl Iterator<Item = RunPosition> {
        self.chunks_from(0)
            .flat_map(|chunk| &chunk.notes)
            .map(|note| note.position)
    }

    /// Returns the anomalies that were detected in `step`.
    pub fn in_step(&self, step: u64) -> impl Iterator<Item = &Arc<Anomaly>> {
        self.from(step)
            .take_while(move |anomaly| anomaly.position.step == step)
    }

    /// Returns the first anomaly of `key` in this step, without describing any other anomaly.
    pub(super) fn first_in_step(&self, step: u64, key: KeyId) -> Option<Arc<Anomaly>> {
        self.chunks_from(0).find_map(|chunk| {
            if chunk.notes.last()?.position.step < step {
                return None;
            }
            let index = chunk
                .notes
                .iter()
                .position(|note| note.position.step == step && note.key == key)?;
            Some(chunk.describe(index))
        })
    }

    /// Skips the run's first `count` anomalies, and returns the next anomaly of this `kind`. If
    /// `kind` is `None`, any kind matches.
    pub fn since(&self, count: u64, kind: Option<AnomalyKind>) -> Option<&Arc<Anomaly>> {
        let newer = self
            .iter()
            .rev()
            .take_while(|anomaly| anomaly.number > Some(count));
        newer
            .filter(|anomaly| kind.is_none_or(|kind| kind == anomaly.kind))
            .last()
    }

    /// Returns the anomalies of `step` and of all later steps.
    fn from(&self, step: u64) -> impl Iterator<Item = &Arc<Anomaly>> {
        let ends_before = move |chunk: &AnomalyChunk| {
            chunk
                .notes
                .last()
                .is_none_or(|last| last.position.step < step)
        };
        let chunks = self.chunks_from(self.chunks.partition_point(|chunk| ends_before(chunk)));
        let first = move |chunk: &AnomalyChunk| {
            chunk
                .notes
                .partition_point(|note| note.position.step < step)
        };
        chunks
            .filter(move |chunk| !ends_before(chunk))
            .flat_map(move |chunk| &chunk.anomalies()[first(chunk)..])
    }
}

#[cfg(test)]
mod tests {
    use laggard_sim::{Seed, SimTime, Simulation, scenario::Scenario};

    use super::*;
    use crate::check::anomaly_note::AnomalyDetail;

    fn empty_log() -> Anomalies {
        Anomalies::new(Simulation::new(Arc::new(Scenario::with_replicas(3)), Seed(1)).names())
    }

    fn at(step: u64, kind: AnomalyKind) -> AnomalyNote {
        let position = RunPosition {
            step,
            time: SimTime(step),
        };
        let detail = AnomalyDetail::Described {
            kind,
            write: None,
            evidence: Vec::new(),
        };
        AnomalyNote {
            position,
            key: KeyId(0),
            node: NodeId(0),
            client: None,
            op: None,
            detail,
        }
    }

    #[test]
    fn anomalies_are_found_by_their_step() {
        let mut log = empty_log();
        for step in [3, 3, 7, 9] {
            log.push(at(step, AnomalyKind::StaleRead));
        }
        assert_eq!(log.in_step(3).count(), 2);
        assert_eq!(log.in_step(4).count(), 0);
    }

    #[test]
    fn a_long_log_forgets_its_oldest_but_neither_counts_nor_firsts() {
        let mut log = empty_log();
        for step in 1..=10_000 {
            let kinds = &AnomalyKind::ALL[..8];
            log.push(at(
                step,
                kinds[usize::try_from(step).unwrap() % kinds.len()],
            ));
        }
        assert!(log.iter().count() <= CHUNK * MAX_CHUNKS);
        assert_eq!(log.count(), 10_000);
        let stale = log.of(AnomalyKind::StaleRead).unwrap();
        assert_eq!((stale.count, stale.first.position.step), (1_250, 8));
        assert_eq!(
            log.since(9_992, Some(AnomalyKind::LostWrite))
                .and_then(|a| a.number),
            Some(9_997)
        );
        assert_eq!(
            log.since(9_998, Some(AnomalyKind::LostWrite))
                .and_then(|a| a.number),
            None
        );
    }

    #[test]
    fn a_copy_keeps_what_it_had() {
        let mut log = empty_log();
        log.push(at(1, AnomalyKind::StaleRead));
        let copy = log.clone();
        log.push(at(2, AnomalyKind::LostWrite));
        assert_eq!((copy.iter().count(), copy.count(), log.count()), (1, 1, 2));
    }
}
