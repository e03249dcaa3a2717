//! Finds the least k for which the reads of one key could be k-atomic.

use laggard_sim::RunPosition;

/// A lower bound on the k for which one key is k-atomic (Golab et al. 2011).
///
/// A history is k-atomic if it has an order that respects real time and in which every read returns
/// one of the last k writes. A read needs k > n if n writes lie entirely between the write that it
/// returned and the read. All reads together may need a larger k.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Atomicity {
    /// The number of reads that were judged.
    pub judged: u64,
    /// The number of reads that cannot be judged, because they returned forgotten writes, siblings,
    /// counters or sets.
    pub unjudged: u64,
    /// The least k that no judged read rules out; 0 if none was judged.
    pub k: u64,
    /// The position in the run at which the first read that needs this k was answered.
    pub position: RunPosition,
}

impl Atomicity {
    /// Adds a read that has certainly missed `missed` writes. `missed` is `None` if the read cannot
    /// be judged.
    #[inline]
    pub(super) fn add_read(&mut self, missed: Option<u64>, at: RunPosition) {
        let Some(missed) = missed else {
            self.unjudged += 1;
            return;
        };
        self.judged += 1;
        if missed + 1 > self.k {
            self.k = missed + 1;
            self.position = at;
        }
    }
}
