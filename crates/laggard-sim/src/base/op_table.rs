//! A table of the operations that are under way.

use std::collections::VecDeque;

use super::OperationId;

/// A map from operations to entries, sorted by id. Ids rise and operations mostly end in that
/// order, so a ring buffer finds and removes them without allocating.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OperationTable<T>(VecDeque<(OperationId, T)>);

impl<T> Default for OperationTable<T> {
    fn default() -> Self {
        Self(VecDeque::new())
    }
}

impl<T> OperationTable<T> {
    /// Adds an operation, or replaces its entry.
    #[inline]
    pub fn insert(&mut self, op: OperationId, entry: T) {
        match self.find(op) {
            Ok(index) => self.0[index].1 = entry,
            Err(index) if index == self.0.len() => self.0.push_back((op, entry)),
            Err(index) => self.0.insert(index, (op, entry)),
        }
    }

    /// Returns the entry of `op`.
    #[inline]
    pub fn get(&self, op: OperationId) -> Option<&T> {
        self.find(op).ok().map(|index| &self.0[index].1)
    }

    /// Returns a mutable reference to the entry of `op`.
    #[inline]
    pub fn get_mut(&mut self, op: OperationId) -> Option<&mut T> {
        self.find(op).ok().map(|index| &mut self.0[index].1)
    }

    /// Returns true if `op` has an entry.
    #[inline]
    pub fn contains(&self, op: OperationId) -> bool {
        !self.0.is_empty() && self.find(op).is_ok()
    }

    /// Removes and returns the entry of `op`.
    #[inline]
    pub fn remove(&mut self, op: OperationId) -> Option<T> {
        let index = self.find(op).ok()?;
        let entry = if index + 1 == self.0.len() {
            self.0.pop_back()
        } else {
            self.0.remove(index)
        };
        entry.map(|(_, entry)| entry)
    }

    /// Returns the number of entries.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns true if the table has no entries.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the operations with their entries, in the order of their ids.
    pub fn iter(&self) -> impl Iterator<Item = (OperationId, &T)> {
        self.0.iter().map(|(op, entry)| (*op, entry))
    }

    /// Returns the operations for whose entries `matches` is true.
    pub fn ids(&self, matches: impl Fn(&T) -> bool) -> Vec<OperationId> {
        self.iter()
            .filter(|(_, entry)| matches(entry))
            .map(|(op, _)| op)
            .collect()
    }

    /// Returns the index of `op`, or as an error the index at which to insert it. That is usually
    /// the end.
    #[inline]
    fn find(&self, op: OperationId) -> Result<usize, usize> {
        match self.0.back() {
            Some((last, _)) if *last < op => Err(self.0.len()),
            Some((last, _)) if *last == op => Ok(self.0.len() - 1),
            Some(_) => self.search(op),
            None => Err(0),
        }
    }

    #[inline(never)]
    fn search(&self, op: OperationId) -> Result<usize, usize> {
        self.0.binary_search_by_key(&op, |(op, _)| *op)
    }
}
