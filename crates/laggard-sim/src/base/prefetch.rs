//! Drops old items quickly. Each drop of an `Arc` waits for its count, which has left the processor's cache by then. Plain
//! reads of many counts wait together.

use std::sync::Arc;

pub trait Prefetch {
    /// Reads the reference counts that a drop will change.
    fn prefetch(&self);
}

impl<T> Prefetch for Arc<T> {
    #[inline]
    fn prefetch(&self) {
        std::hint::black_box(Self::strong_count(self));
    }
}
