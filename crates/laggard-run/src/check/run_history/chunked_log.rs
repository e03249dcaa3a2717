//! A list that only grows at its end and may forget its beginning. It is rewound with the run, so it is
//! cheap to copy: chunks are shared between copies until one of them changes something in it.
//!
//! ```text
//!   forgotten ┆ chunk ── chunk ── chunk    newest, in place: nearly all changes are made here
//! ```
//!
//! And a few replicas, in the order in which they were named.

use std::{borrow::Borrow, collections::VecDeque, marker::PhantomData, ops::Deref, sync::Arc};

use laggard_sim::{NodeId, NodeSet, PushWith};

/// The newest items of a list, in chunks of equal size: an index leads to its chunk without a search. It keeps each as an `Entry`.
#[derive(Debug, Clone)]
pub struct ChunkedLog<T, const CHUNK: usize = 16, Entry = T> {
    chunks: VecDeque<Arc<Vec<Entry>>>,
    /// Empty only where there is nothing at all.
    newest: Vec<Entry>,
    /// The limit for chunks.
    most: usize,
    forgotten: u64,
    item: PhantomData<T>,
}

impl<T, const CHUNK: usize, Entry> Default for ChunkedLog<T, CHUNK, Entry> {
    /// One that forgets nothing.
    fn default() -> Self {
        Self {
            chunks: VecDeque::new(),
            newest: Vec::new(),
            most: usize::MAX,
            forgotten: 0,
            item: PhantomData,
        }
    }
}

impl<T: PartialEq, const CHUNK: usize, Entry: Borrow<T>> PartialEq for ChunkedLog<T, CHUNK, Entry> {
    fn eq(&self, other: &Self) -> bool {
        self.forgotten == other.forgotten && self.iter().eq(other.iter())
    }
}

impl<T, const CHUNK: usize, Entry: Borrow<T>> ChunkedLog<T, CHUNK, Entry> {
    /// One that keeps about `most` of the newest things: never fewer, and up to a chunk more.
    pub(in crate::check) fn of_newest(most: usize) -> Self {
        Self {
            most: most.div_ceil(CHUNK) + 1,
            ..Self::default()
        }
    }

    /// How many are kept.
    pub fn len(&self) -> usize {
        self.chunks.len() * CHUNK + self.newest.len()
    }

    pub fn is_empty(&self) -> bool {
        self.newest.is_empty()
    }

    /// How many older ones are no longer kept.
    pub fn forgotten(&self) -> u64 {
        self.forgotten
    }

    /// The one in this place among those kept, from 0.
    pub fn get(&self, place: usize) -> Option<&T> {
        let entry = match self.chunks.get(place / CHUNK) {
            Some(chunk) => chunk.get(place % CHUNK),
            None => self.newest.get(place - self.chunks.len() * CHUNK),
        };
        entry.map(Entry::borrow)
    }

    pub fn last(&self) -> Option<&T> {
        self.newest.last().map(Entry::borrow)
    }

    /// Those that are kept, oldest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> + Clone {
        self.chunks
            .iter()
            .flat_map(|chunk| chunk.iter())
            .chain(&self.newest)
            .map(Entry::borrow)
    }

    /// How many of those kept come before the first for which `before` is false.
    pub fn partition_point(&self, before: impl Fn(&T) -> bool) -> usize {
        let before = |entry: &Entry| before(entry.borrow());
        let chunks = self
            .chunks
            .partition_point(|chunk| chunk.last().is_some_and(before));
        chunks * CHUNK
            + self
                .chunks
                .get(chunks)
                .map_or(&self.newest, |chunk| chunk)
                .partition_point(before)
    }

    /// How much a copy costs at first, in things of about fifty bytes.
    pub(super) fn weight(&self) -> u64 {
        self.chunks.len() as u64 / 4
    }

    #[inline]
    pub(in crate::check) fn push(&mut self, entry: Entry) {
        self.push_with(|| entry);
    }

    /// See [`PushWith`].
    #[expect(clippy::inline_always, reason = "as `PushWith`")]
    #[inline(always)]
    pub(in crate::check) fn push_with(&mut self, entry: impl FnOnce() -> Entry) {
        if self.newest.len().is_multiple_of(CHUNK) {
            self.begin_chunk();
        }
        self.newest.push_with(entry);
    }

    /// Takes over the memory of a forgotten chunk, unless a copy of the log still has that chunk.
    #[inline(never)]
    fn begin_chunk(&mut self) {
        if self.is_empty() {
            return self.newest.reserve_exact(8);
        }
        self.chunks
            .push_back(Arc::new(std::mem::take(&mut self.newest)));
        if self.chunks.len() >= self.most
            && let Some(oldest) = self.chunks.pop_front()
        {
            self.forgotten += oldest.len() as u64;
            self.newest = Arc::into_inner(oldest).unwrap_or_default();
            self.newest.clear();
        }
        self.newest.reserve_exact(CHUNK);
    }

    pub(super) fn get_mut(&mut self, place: usize) -> Option<&mut Entry>
    where
        Entry: Clone,
    {
        let full = self.chunks.len() * CHUNK;
        match self.chunks.get_mut(place / CHUNK) {
            Some(chunk) => Arc::make_mut(chunk).get_mut(place % CHUNK),
            None => self.newest.get_mut(place - full),
        }
    }
}

/// The length up to which a list needs no memory on the heap.
const FEW: usize = 7;

/// A list of replicas, each once; most are short.
#[derive(Clone)]
pub struct Nodes(Kept);

#[derive(Clone)]
enum Kept {
    Few {
        count: u8,
        nodes: [NodeId; FEW],
    },
    /// Behind a pointer: every operation has three lists, and a thousand are kept.
    Many(Box<(Vec<NodeId>, NodeSet)>),
}

impl Default for Nodes {
    fn default() -> Self {
        Self(Kept::Few {
            count: 0,
            nodes: [NodeId(0); FEW],
        })
    }
}

impl Deref for Nodes {
    type Target = [NodeId];

    fn deref(&self) -> &[NodeId] {
        match &self.0 {
            Kept::Few { count, nodes } => &nodes[..usize::from(*count)],
            Kept::Many(many) => &many.0,
        }
    }
}

impl PartialEq for Nodes {
    fn eq(&self, other: &Self) -> bool {
        **self == **other
    }
}

impl std::fmt::Debug for Nodes {
    fn fmt(&self, f: &mut std::fmt::Formatter) -> std::fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

impl Nodes {
    #[inline]
    pub(super) fn of(node: NodeId) -> Self {
        Self(Kept::Few {
            count: 1,
            nodes: [node; FEW],
        })
    }

    /// Adds one that is not among them yet.
    #[inline]
    pub(super) fn note(&mut self, node: NodeId) {
        let is_known = match &self.0 {
            Kept::Few { .. } => self.contains(&node),
            Kept::Many(many) => many.1.contains(node),
        };
        if !is_known {
            self.push(node);
        }
    }

    /// Adds one that may be among them already.
    #[inline]
    pub(super) fn push(&mut self, node: NodeId) {
        match &mut self.0 {
            Kept::Few { count, nodes } if usize::from(*count) < FEW => {
                nodes[usize::from(*count)] = node;
                *count += 1;
            }
            _ => self.push_on_heap(node),
        }
    }

    #[inline(never)]
    fn push_on_heap(&mut self, node: NodeId) {
        if let Kept::Few { .. } = self.0 {
            self.0 = Kept::Many(Box::new((self.to_vec(), self.iter().copied().collect())));
        }
        if let Kept::Many(many) = &mut self.0 {
            many.0.push(node);
            many.1.insert(node);
        }
    }

    pub(super) fn forget(&mut self, node: NodeId) {
        let rest: Vec<NodeId> = self
            .iter()
            .copied()
            .filter(|other| *other != node)
            .collect();
        *self = Self::default();
        for node in rest {
            self.push(node);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_keeps_the_newest_and_counts_what_it_forgot() {
        let mut log: ChunkedLog<u64> = ChunkedLog::of_newest(40);
        for n in 0..1_000_u64 {
            log.push(n);
            let kept: Vec<u64> = log.iter().copied().collect();
            assert_eq!(kept, (log.forgotten()..=n).collect::<Vec<_>>());
            assert!(kept.len() as u64 >= 40.min(n + 1) && kept.len() <= 40 + 2 * 16);
            assert_eq!((log.len(), log.last()), (kept.len(), Some(&n)));
            assert!(
                kept.iter()
                    .enumerate()
                    .all(|(place, n)| log.get(place) == Some(n))
            );
            assert_eq!(log.partition_point(|kept| *kept < n), kept.len() - 1);
        }
    }

    #[test]
    fn a_copy_keeps_what_it_had() {
        let mut log: ChunkedLog<i32> = ChunkedLog::default();
        for n in 0..20 {
            log.push(n);
        }
        let copy = log.clone();
        *log.get_mut(3).expect("there") = 77;
        log.push(20);
        assert_eq!((copy.get(3), copy.len()), (Some(&3), 20));
        assert_eq!((log.get(3), log.len()), (Some(&77), 21));
        assert_ne!(copy, log);
    }

    #[test]
    fn each_is_named_once_in_order_however_many_there_are() {
        let mut nodes = Nodes::default();
        let mut plain = Vec::new();
        for n in [3, 1, 3, 2].into_iter().chain(0..40) {
            nodes.note(NodeId(n));
            if !plain.contains(&NodeId(n)) {
                plain.push(NodeId(n));
            }
            assert_eq!(&*nodes, plain);
        }
        nodes.forget(NodeId(2));
        plain.retain(|node| *node != NodeId(2));
        assert_eq!(&*nodes, plain);
    }
}
