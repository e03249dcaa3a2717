//! Remembers the results of a pure function, because the cases of a problem repeat many runs.

use std::{
    collections::BTreeMap,
    sync::{Mutex, MutexGuard, PoisonError},
};

/// Results by the text of their input. It holds at most `CAPACITY` of them.
#[derive(Debug)]
pub(crate) struct Memo<T, const CAPACITY: usize>(Mutex<BTreeMap<String, T>>);

impl<T, const CAPACITY: usize> Default for Memo<T, CAPACITY> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T: Clone, const CAPACITY: usize> Memo<T, CAPACITY> {
    /// Returns the result for `input`, and calls `compute` if it is not known. An error is not kept.
    pub(crate) fn get_or_compute<E>(
        &self,
        input: &str,
        compute: impl FnOnce() -> Result<T, E>,
    ) -> Result<T, E> {
        if let Some(known) = self.results().get(input) {
            return Ok(known.clone());
        }
        let result = compute()?;
        let mut results = self.results();
        if results.len() >= CAPACITY {
            results.clear();
        }
        results.insert(input.to_owned(), result.clone());
        Ok(result)
    }

    fn results(&self) -> MutexGuard<'_, BTreeMap<String, T>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
