//! Lazily computed values.

use std::{
    fmt,
    ops::Deref,
    sync::{Arc, LazyLock},
};

/// A value that is computed at its first use and shared between clones.
pub struct LazyValue<T>(Arc<dyn Deref<Target = T> + Send + Sync>);

impl<T: Send + Sync + 'static> LazyValue<T> {
    /// Returns a value that `make` computes when it is first used.
    pub fn new(make: impl Fn() -> T + Send + Sync + 'static) -> Self {
        Self(Arc::new(LazyLock::new(make)))
    }
}

impl<T: Default + Send + Sync + 'static> Default for LazyValue<T> {
    fn default() -> Self {
        Self::new(T::default)
    }
}

impl<T> Deref for LazyValue<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T> Clone for LazyValue<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T: fmt::Debug> fmt::Debug for LazyValue<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (**self).fmt(f)
    }
}

impl<T: PartialEq> PartialEq for LazyValue<T> {
    fn eq(&self, other: &Self) -> bool {
        **self == **other
    }
}

impl<T: Eq> Eq for LazyValue<T> {}
