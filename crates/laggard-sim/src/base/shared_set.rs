//! A sorted set that shares most of its items with the set from which it was made.

use std::{cmp::Ordering, fmt, sync::Arc};

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The most items in a chunk.
const CHUNK: usize = 64;

/// An immutable sorted set. A change copies one chunk of items, and the list of the chunks.
#[derive(Clone)]
pub struct SharedSet<T> {
    /// No chunk is empty.
    chunks: Arc<[Arc<[T]>]>,
}

impl<T> SharedSet<T> {
    /// Returns the items, the least first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> + Clone {
        self.chunks.iter().flat_map(|chunk| chunk.iter())
    }

    /// Returns the least item for which `is_before` is false.
    pub(crate) fn first_from(&self, is_before: impl Fn(&T) -> bool) -> Option<&T> {
        let chunk = self.chunks.get(self.chunk_from(&is_before))?;
        chunk.get(chunk.partition_point(is_before))
    }

    /// Returns the index of the first chunk with an item for which `is_before` is false, or else
    /// that of the last chunk.
    fn chunk_from(&self, is_before: impl Fn(&T) -> bool) -> usize {
        let but_last = &self.chunks[..self.chunks.len().saturating_sub(1)];
        but_last.partition_point(|chunk| chunk.last().is_some_and(&is_before))
    }
}

impl<T: Ord + Clone> SharedSet<T> {
    /// Returns true if the set has `item`.
    pub fn contains(&self, item: &T) -> bool {
        self.first_from(|known| known < item) == Some(item)
    }

    /// Returns this set with `item`.
    #[must_use]
    pub fn with(&self, item: &T) -> Self {
        self.replaced(item, Some(item))
    }

    /// Returns this set without `item`.
    #[must_use]
    pub fn without(&self, item: &T) -> Self {
        self.replaced(item, None)
    }

    /// Returns this set with `new` at the place of `old`, whether it has that item or not.
    fn replaced(&self, old: &T, new: Option<&T>) -> Self {
        let (before, rest) = self.chunks.split_at(self.chunk_from(|known| known < old));
        let mut items = rest.first().map_or_default(|chunk| chunk.to_vec());
        let start = items.partition_point(|known| known < old);
        let end = start + usize::from(items.get(start) == Some(old));
        items.splice(start..end, new.cloned());

        let mut chunks = before.to_vec();
        if items.len() > CHUNK {
            chunks.push(items.drain(..CHUNK / 2).collect());
        }
        if !items.is_empty() {
            chunks.push(items.into());
        }
        chunks.extend_from_slice(rest.get(1..).unwrap_or_default());
        Self {
            chunks: chunks.into(),
        }
    }
}

impl<T> Default for SharedSet<T> {
    fn default() -> Self {
        Self {
            chunks: Arc::default(),
        }
    }
}

impl<T: Ord + Clone> FromIterator<T> for SharedSet<T> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        Self::from(items.into_iter().collect::<Vec<T>>())
    }
}

impl<T: Ord + Clone> From<Vec<T>> for SharedSet<T> {
    fn from(mut items: Vec<T>) -> Self {
        items.sort_unstable();
        items.dedup();
        Self {
            chunks: items.chunks(CHUNK).map(Arc::from).collect(),
        }
    }
}

impl<T: PartialEq> PartialEq for SharedSet<T> {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }
}

impl<T: Eq> Eq for SharedSet<T> {}

impl<T: Ord> PartialOrd for SharedSet<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<T: Ord> Ord for SharedSet<T> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.iter().cmp(other.iter())
    }
}

impl<T: fmt::Debug> fmt::Debug for SharedSet<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

impl<T: Serialize> Serialize for SharedSet<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

impl<'de, T: Deserialize<'de> + Ord + Clone> Deserialize<'de> for SharedSet<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::<T>::deserialize(deserializer).map(Self::from)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::base::mix;

    #[test]
    fn it_changes_as_a_plain_set_does() {
        let mut plain: BTreeSet<u64> = (100..200).collect();
        let mut shared: SharedSet<u64> = plain.iter().rev().copied().collect();
        for step in 0..6_000 {
            let item = mix(step) % 300;
            // The set grows, becomes empty, and grows again.
            if (1_000..5_000).contains(&step) || step % 5 == 0 {
                plain.remove(&item);
                shared = shared.without(&item);
            } else {
                plain.insert(item);
                shared = shared.with(&item);
            }
            assert!(shared.iter().eq(&plain), "step {step}");
            let other = mix(!step) % 310;
            assert_eq!(shared.contains(&other), plain.contains(&other));
            assert_eq!(
                shared.first_from(|known| *known < other),
                plain.range(other..).next()
            );
            let mut sizes = shared.chunks.iter().map(|chunk| chunk.len());
            assert!(sizes.all(|size| (1..=CHUNK).contains(&size)));
        }
    }
}
