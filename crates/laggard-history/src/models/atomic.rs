//! Checks one key for k-atomicity, which holds if an order of the operations respects real time and
//! lets every read return one of the last k writes (Aiyer, Alvisi, Bazzi 2005; Golab, Li, Shah
//! 2011). With k = 1 this is linearizability. The search tries one write after another, and places
//! each read as early as possible.

use std::{
    cmp::Reverse,
    collections::{BTreeSet, VecDeque},
};

use super::register_history::{RegisterAction, RegisterOperation};
use crate::backtracking::{ExhaustedResource, OrderPrefix, OrderSearchResult, search_order};

/// The beginning of an order. A write is identified by its index in `calls`, and the initial value
/// by the index after the last.
struct AtomicityPrefix<'a> {
    calls: &'a [RegisterOperation],
    by_invocation: Vec<usize>,
    done: Vec<bool>,
    /// All operations before this index of `by_invocation` are done.
    done_prefix: usize,
    /// The last k writes, the newest last.
    last: VecDeque<usize>,
    k: usize,
    /// For each write: how many reads of it are still to come.
    pending_reads: Vec<u32>,
    seen: BTreeSet<(usize, Vec<usize>, VecDeque<usize>)>,
    /// The operations in their order, each with the write that it pushed out of the last k.
    trail: Vec<(usize, Option<usize>)>,
}

/// Decides whether `calls`, all on one key, are k-atomic; tries at most `steps` writes.
pub fn atomic(calls: &[RegisterOperation], k: usize, steps: u64) -> OrderSearchResult {
    let mut by_invocation: Vec<usize> = (0..calls.len()).collect();
    by_invocation.sort_by_key(|call| calls[*call].earliest());
    let mut prefix = AtomicityPrefix {
        calls,
        by_invocation,
        done: vec![false; calls.len()],
        done_prefix: 0,
        last: [calls.len()].into(),
        k,
        pending_reads: vec![0; calls.len() + 1],
        seen: BTreeSet::new(),
        trail: Vec::new(),
    };
    for call in 0..calls.len() {
        if let Some(source) = prefix.source(call) {
            prefix.pending_reads[source] += 1;
        }
    }
    search_order(&mut prefix, steps).0
}

/// The smallest k up to `max_k` with which `calls` are k-atomic.
///
/// # Errors
///
/// Fails if the smallest k is above `max_k`, or if the search for one k uses up its `steps`.
pub fn smallest_k(calls: &[RegisterOperation], max_k: usize, steps: u64) -> SmallestK {
    for k in 1..=max_k {
        match atomic(calls, k, steps) {
            OrderSearchResult::Order => return Ok(k),
            OrderSearchResult::NoOrder => {}
            OrderSearchResult::Exhausted(_) => return Err(UnknownAtomicity::Exhausted { on: k }),
        }
    }
    Err(UnknownAtomicity::Larger)
}

/// The smallest k with which a key is k-atomic, or why it is unknown.
pub type SmallestK = Result<usize, UnknownAtomicity>;

/// Why the smallest k is unknown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnknownAtomicity {
    /// It is larger than the largest k that was tried.
    Larger,
    /// The search spent its budget on this k; every smaller one is impossible.
    Exhausted {
        /// The k at which the search gave up.
        on: usize,
    },
}

impl AtomicityPrefix<'_> {
    /// The write that a read returned.
    fn source(&self, call: usize) -> Option<usize> {
        match self.calls[call].action {
            RegisterAction::Write => None,
            RegisterAction::Read(source) => {
                Some(source.map_or(self.calls.len(), |write| write as usize))
            }
        }
    }

    /// Returns the operations that satisfy `is_wanted` and may come next, because no remaining
    /// operation precedes them in real time or in their session.
    fn candidates(&self, is_wanted: impl Fn(usize) -> bool) -> Vec<usize> {
        let to_come = || {
            self.by_invocation[self.done_prefix..]
                .iter()
                .filter(|call| !self.done[**call])
        };
        let mut open = Vec::new();
        // No operation that begins after this time may come next.
        let mut deadline = u64::MAX;
        for call in to_come() {
            if self.calls[*call].earliest() > deadline {
                break;
            }
            deadline = deadline.min(self.calls[*call].latest());
            if is_wanted(*call) {
                open.push(*call);
            }
        }
        let waits_for_session = |call: &RegisterOperation| {
            let others = to_come().map(|other| &self.calls[*other]);
            others
                .take_while(|other| other.earliest() < call.invoked)
                .any(|other| other.precedes_in_session(call))
        };
        open.retain(|call| {
            let call = &self.calls[*call];
            call.earliest() <= deadline && (call.slack == 0 || !waits_for_session(call))
        });
        open
    }
}

impl OrderPrefix for AtomicityPrefix<'_> {
    fn append_reads(&mut self) -> bool {
        loop {
            let reads = self.candidates(|call| {
                self.source(call)
                    .is_some_and(|source| self.last.contains(&source))
            });
            if reads.is_empty() {
                return self.trail.len() == self.calls.len();
            }
            for read in reads {
                self.append(read);
            }
        }
    }

    /// Returns the writes that may come next. The write that returned first is last in the list.
    fn choices(&mut self, _: &mut u64) -> Result<Vec<usize>, ExhaustedResource> {
        let done = |call: &&usize| self.done[**call];
        let beyond = self.by_invocation[self.done_prefix..]
            .iter()
            .filter(done)
            .copied()
            .collect();
        let is_new = self
            .seen
            .insert((self.done_prefix, beyond, self.last.clone()));
        let is_oldest_needed = self.last.len() == self.k && self.pending_reads[self.last[0]] > 0;
        if !is_new || is_oldest_needed {
            return Ok(Vec::new());
        }
        let mut writes = self.candidates(|call| self.calls[call].is_write());
        writes.sort_by_key(|call| Reverse(self.calls[*call].latest()));
        Ok(writes)
    }

    fn append(&mut self, call: usize) -> bool {
        let mut pushed_out = None;
        if let Some(source) = self.source(call) {
            self.pending_reads[source] -= 1;
        } else {
            if self.last.len() == self.k {
                pushed_out = self.last.pop_front();
            }
            self.last.push_back(call);
        }
        self.done[call] = true;
        while self
            .by_invocation
            .get(self.done_prefix)
            .is_some_and(|call| self.done[*call])
        {
            self.done_prefix += 1;
        }
        self.trail.push((call, pushed_out));
        true
    }

    fn undo(&mut self) {
        let Some((call, pushed_out)) = self.trail.pop() else {
            return;
        };
        if let Some(source) = self.source(call) {
            self.pending_reads[source] += 1;
        } else {
            self.last.pop_back();
            if let Some(source) = pushed_out {
                self.last.push_front(source);
            }
        }
        self.done[call] = false;
        let index = self
            .by_invocation
            .iter()
            .position(|other| *other == call)
            .unwrap_or(0);
        self.done_prefix = self.done_prefix.min(index);
    }

    fn len(&self) -> usize {
        self.trail.len()
    }
}
