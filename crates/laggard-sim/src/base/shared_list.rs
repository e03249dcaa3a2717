//! A list that only grows, for values that many snapshots of it share.

use std::sync::Arc;

/// A clone costs two pointers. A push beside a clone copies only the last chunk, or the pointers to the full ones.
#[derive(Debug, Clone)]
pub(crate) struct SharedList<T> {
    full_chunks: Arc<Vec<Arc<[T]>>>,
    last_chunk: Arc<Vec<T>>,
}

const CHUNK: usize = 64;

impl<T: Clone> SharedList<T> {
    pub(crate) fn len(&self) -> usize {
        self.full_chunks.len() * CHUNK + self.last_chunk.len()
    }

    pub(crate) fn get(&self, index: usize) -> Option<&T> {
        match self.full_chunks.get(index / CHUNK) {
            Some(chunk) => chunk.get(index % CHUNK),
            None => self.last_chunk.get(index - self.full_chunks.len() * CHUNK),
        }
    }

    pub(crate) fn push(&mut self, item: T) {
        let last = Arc::make_mut(&mut self.last_chunk);
        last.push(item);
        if last.len() == CHUNK {
            Arc::make_mut(&mut self.full_chunks).push(std::mem::take(last).into());
        }
    }
}

impl<T: Clone> FromIterator<T> for SharedList<T> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        let mut list = Self {
            full_chunks: Arc::default(),
            last_chunk: Arc::default(),
        };
        for item in items {
            list.push(item);
        }
        list
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_clone_keeps_the_items_that_it_had() {
        let mut list: SharedList<usize> = (0..3).collect();
        let mut clones = Vec::new();
        for item in 3..3 * CHUNK {
            clones.push(list.clone());
            list.push(item);
        }
        for (len, clone) in (3..).zip(clones) {
            assert_eq!(clone.len(), len);
            assert!(
                (0..4 * CHUNK)
                    .filter_map(|index| clone.get(index).copied())
                    .eq(0..len)
            );
        }
    }
}
