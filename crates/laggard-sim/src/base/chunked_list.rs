//! A list that is cheap to clone, for state that keyframes and snapshots copy.
//!
//! ```text
//!   forgotten ┆ chunk ── chunk ── chunk ── newest
//!               shared between clones      owned; nearly all changes are made here
//! ```

use std::{
    collections::VecDeque,
    ops::{Index, IndexMut},
    sync::Arc,
};

/// A list with an item for each key. A run with few keys has no shared chunk, and so pays nothing
/// for the sharing.
pub type KeyList<T> = ChunkedList<T, 128>;

/// A list that grows at its end and can forget its oldest items.
///
/// Clones share the full chunks, which have `CHUNK` items each. Indices count from the oldest item
/// that is kept.
#[derive(Debug, Clone)]
pub struct ChunkedList<T, const CHUNK: usize = 16> {
    full_chunks: VecDeque<Arc<Vec<T>>>,
    /// The chunk that takes new items. It is empty only if the whole list is.
    newest: Vec<T>,
    max_full_chunks: usize,
    forgotten: u64,
}

impl<T, const CHUNK: usize> ChunkedList<T, CHUNK> {
    /// Returns an empty list that keeps the newest `count` items, and up to two chunks more.
    pub fn of_newest(count: usize) -> Self {
        let mut list = Self::default();
        list.keep_newest(count);
        list
    }

    /// Sets how many of the newest items later pushes must keep.
    #[inline]
    pub fn keep_newest(&mut self, count: usize) {
        self.max_full_chunks = count.div_ceil(CHUNK);
    }

    /// Returns the number of items that are kept.
    pub fn len(&self) -> usize {
        self.full_len() + self.newest.len()
    }

    /// Returns true if no item is kept.
    pub fn is_empty(&self) -> bool {
        self.newest.is_empty()
    }

    /// Returns the number of older items that are no longer kept.
    pub fn forgotten(&self) -> u64 {
        self.forgotten
    }

    /// Returns the size of a clone, in units of about fifty bytes.
    pub fn weight(&self) -> u64 {
        self.full_chunks.len() as u64 / 4
    }

    /// Returns the item at `index`.
    #[inline]
    pub fn get(&self, index: usize) -> Option<&T> {
        match self.full_chunks.get(index / CHUNK) {
            Some(chunk) => chunk.get(index % CHUNK),
            None => self.newest.get(index - self.full_len()),
        }
    }

    /// Returns the newest item.
    pub fn last(&self) -> Option<&T> {
        self.newest.last()
    }

    /// Returns the items that are kept, oldest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> + Clone {
        self.full_chunks
            .iter()
            .flat_map(|chunk| chunk.iter())
            .chain(&self.newest)
    }

    /// Returns the index of the first item for which `is_before` is false, as
    /// [`slice::partition_point`] does.
    pub fn partition_point(&self, is_before: impl Fn(&T) -> bool) -> usize {
        let chunks_before = self
            .full_chunks
            .partition_point(|chunk| chunk.last().is_some_and(&is_before));
        let chunk = self
            .full_chunks
            .get(chunks_before)
            .map_or(&self.newest, |chunk| chunk);
        chunks_before * CHUNK + chunk.partition_point(is_before)
    }

    /// Appends an item. A list with a limit may forget its oldest chunks.
    #[inline]
    pub fn push(&mut self, item: T) {
        if self.newest.len().is_multiple_of(CHUNK) {
            self.begin_chunk();
        }
        self.newest.push(item);
    }

    /// Moves all `items` to the end of the list, as pushing each of them does.
    #[inline]
    pub fn append(&mut self, items: &mut Vec<T>) {
        if !self.is_empty() && self.newest.len() + items.len() <= CHUNK {
            self.newest.append(items);
            return;
        }
        for item in items.drain(..) {
            self.push(item);
        }
    }

    /// Like [`Self::push`], for a list that may well stay at one item.
    fn push_sparingly(&mut self, item: T) {
        if self.is_empty() {
            self.newest.push(item);
        } else {
            self.push(item);
        }
    }

    fn full_len(&self) -> usize {
        self.full_chunks.len() * CHUNK
    }

    #[cold]
    fn begin_chunk(&mut self) {
        if self.is_empty() {
            // Most runs are short, so the first chunk starts small.
            self.newest.reserve_exact((CHUNK / 4).max(8));
            return;
        }
        let full = std::mem::take(&mut self.newest);
        self.full_chunks.push_back(Arc::new(full));
        while self.full_chunks.len() > self.max_full_chunks {
            // The new chunk reuses the memory of the oldest, unless a clone still shares it.
            let oldest = self.full_chunks.pop_front().and_then(Arc::into_inner);
            self.newest = oldest.unwrap_or_default();
            self.newest.clear();
            self.forgotten += CHUNK as u64;
        }
        self.newest.reserve_exact(CHUNK);
    }
}

impl<T: Clone, const CHUNK: usize> ChunkedList<T, CHUNK> {
    /// Returns a mutable reference to the item at `index`. Copies its chunk first if a clone shares
    /// it.
    #[inline]
    pub fn get_mut(&mut self, index: usize) -> Option<&mut T> {
        let full_len = self.full_len();
        match self.full_chunks.get_mut(index / CHUNK) {
            Some(chunk) => Arc::make_mut(chunk).get_mut(index % CHUNK),
            None => self.newest.get_mut(index - full_len),
        }
    }

    /// Returns all items for a change, oldest first. Copies each chunk that a clone shares.
    pub fn iter_mut(&mut self) -> impl Iterator<Item = &mut T> {
        self.full_chunks
            .iter_mut()
            .flat_map(|chunk| Arc::make_mut(chunk).iter_mut())
            .chain(&mut self.newest)
    }

    /// Inserts an item before the one at `index`. This moves all later items.
    pub fn insert(&mut self, index: usize, mut item: T) {
        let mut place = index % CHUNK;
        for chunk in self.full_chunks.iter_mut().skip(index / CHUNK) {
            let moved = &mut Arc::make_mut(chunk)[place..];
            moved.rotate_right(1);
            item = std::mem::replace(&mut moved[0], item);
            place = 0;
        }
        let place = index.saturating_sub(self.full_len());
        if let Some(moved @ [_, ..]) = self.newest.get_mut(place..) {
            moved.rotate_right(1);
            item = std::mem::replace(&mut moved[0], item);
        }
        self.push_sparingly(item);
    }

    /// Removes the items from the index `len` on.
    pub fn truncate(&mut self, len: usize) {
        if len <= self.full_len() {
            self.full_chunks.truncate(len.div_ceil(CHUNK));
            let last = self.full_chunks.pop_back();
            self.newest = last.map_or_default(Arc::unwrap_or_clone);
        }
        self.newest.truncate(len - self.full_len());
    }

    /// Returns a clone that has forgotten the full chunks before the item at `index`.
    #[must_use]
    pub fn clone_from_index(&self, index: usize) -> Self {
        let skipped = (index / CHUNK).min(self.full_chunks.len());
        Self {
            full_chunks: self.full_chunks.range(skipped..).cloned().collect(),
            newest: self.newest.clone(),
            max_full_chunks: self.max_full_chunks,
            forgotten: self.forgotten + (skipped * CHUNK) as u64,
        }
    }
}

impl<T, const CHUNK: usize> Default for ChunkedList<T, CHUNK> {
    /// Returns an empty list that forgets nothing.
    fn default() -> Self {
        Self {
            full_chunks: VecDeque::new(),
            newest: Vec::new(),
            max_full_chunks: usize::MAX,
            forgotten: 0,
        }
    }
}

impl<T, const CHUNK: usize> Index<usize> for ChunkedList<T, CHUNK> {
    type Output = T;

    #[inline]
    fn index(&self, index: usize) -> &T {
        self.get(index).expect("the index is within the list")
    }
}

impl<T: Clone, const CHUNK: usize> IndexMut<usize> for ChunkedList<T, CHUNK> {
    #[inline]
    fn index_mut(&mut self, index: usize) -> &mut T {
        self.get_mut(index).expect("the index is within the list")
    }
}

impl<T, const CHUNK: usize> Extend<T> for ChunkedList<T, CHUNK> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, items: I) {
        for item in items {
            self.push_sparingly(item);
        }
    }
}

impl<T, const CHUNK: usize> FromIterator<T> for ChunkedList<T, CHUNK> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        let mut list = Self::default();
        list.extend(items);
        list
    }
}

impl<T: Eq, const CHUNK: usize> Eq for ChunkedList<T, CHUNK> {}

impl<T: PartialEq, const CHUNK: usize> PartialEq for ChunkedList<T, CHUNK> {
    fn eq(&self, other: &Self) -> bool {
        self.forgotten == other.forgotten && self.iter().eq(other.iter())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_limited_list_keeps_the_newest_items_and_counts_the_others() {
        let mut log: ChunkedList<u64> = ChunkedList::of_newest(40);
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
        let mut log: ChunkedList<i32> = ChunkedList::default();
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
    fn each_clone_keeps_the_items_that_it_had() {
        let mut list: ChunkedList<usize, 4> = (0..3).collect();
        let mut clones = Vec::new();
        for item in 3..14 {
            clones.push(list.clone());
            list.push(item);
        }
        for (len, clone) in (3..).zip(clones) {
            assert_eq!(clone.len(), len);
            assert!(
                (0..20)
                    .filter_map(|index| clone.get(index))
                    .copied()
                    .eq(0..len)
            );
        }
    }

    #[test]
    fn an_insertion_and_a_change_of_all_items_act_as_in_a_vector_and_leave_a_clone_alone() {
        for len in 0..14 {
            let whole: ChunkedList<usize, 4> = (0..len).collect();
            for index in 0..=len {
                let (mut list, mut vector) = (whole.clone(), Vec::from_iter(0..len));
                list.insert(index, 99);
                vector.insert(index, 99);
                for item in list.iter_mut().chain(&mut vector) {
                    *item += 1;
                }
                assert!((0..=len).map(|place| list[place]).eq(vector));
                assert!(whole.iter().copied().eq(0..len));
            }
        }
    }

    #[test]
    fn a_truncated_list_grows_again_and_leaves_its_clone_alone() {
        let whole: ChunkedList<usize, 4> = (0..14).collect();
        for len in 0..=14 {
            let mut list = whole.clone();
            list.truncate(len);
            assert_eq!(list.last().copied(), len.checked_sub(1));
            for item in len..20 {
                list.push(item);
            }
            assert!(
                (0..30)
                    .filter_map(|index| list.get(index))
                    .copied()
                    .eq(0..20)
            );
        }
        assert!(whole.iter().copied().eq(0..14));
    }

    #[test]
    fn a_clone_from_an_index_begins_with_the_chunk_of_that_item() {
        let whole: ChunkedList<usize, 4> = (0..14).collect();
        for index in 0..14 {
            let tail = whole.clone_from_index(index);
            let first = index - index % 4;
            assert_eq!(tail.forgotten(), first as u64);
            assert!(tail.iter().copied().eq(first..14));
        }
    }
}
