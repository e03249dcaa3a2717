//! Reads that find a key deleted. A client cannot tell one delete from another, so any delete of
//! the key may explain such a read, whichever tombstone the replica held. Such a read may also
//! precede all writes, if the key began without a value.

use laggard_history::models::{
    OrderSearchResult, RegisterAction, RegisterHistory, RegisterOperation, SmallestK,
    UnknownAtomicity, atomic,
};
use laggard_sim::KeyId;

use super::checkable_history::CheckableHistory;

/// The most combinations of reads and deletes that are tried for one key.
const MAX_COMBINATIONS: usize = 16;

/// A read that found its key deleted.
struct EmptyRead {
    /// Its index in the calls of the history.
    index: u32,
    /// The deletes that no other write had certainly replaced when the read began.
    possible: Vec<Source>,
}

/// The index of a delete, or `None` for the time before the first write.
type Source = Option<u32>;

impl CheckableHistory<'_> {
    /// Returns the deletes that were invoked before the call at `index` returned, after the start
    /// of the run if that may explain it too. The result is empty unless that call is a read that
    /// found nothing.
    fn deletes_for(&self, index: u32) -> Vec<Source> {
        let read = self.calls[index as usize];
        let RegisterAction::Read(source) = read.action else {
            return Vec::new();
        };
        let may_be_first = self.may_precede_all_writes(index);
        let found_delete = source.is_some_and(|source| self.deletes.binary_search(&source).is_ok());
        if !may_be_first && !found_delete {
            return Vec::new();
        }
        let may_explain = |delete: &u32| {
            let call = self.calls[*delete as usize];
            call.key == read.key && Some(call.earliest()) <= read.returned
        };
        let deletes = self.deletes.iter().copied().filter(may_explain).map(Some);
        may_be_first
            .then_some(None)
            .into_iter()
            .chain(deletes)
            .collect()
    }

    /// Returns true if the call at `index` is a read that several deletes may explain.
    pub(super) fn is_ambiguous(&self, index: u32) -> bool {
        self.deletes_for(index).len() > 1
    }

    /// Returns true if another write lies entirely between `delete` and `read`.
    pub(super) fn is_replaced_before(&self, delete: Source, read: &RegisterOperation) -> bool {
        let precedes = |first: &RegisterOperation, second: &RegisterOperation| {
            first
                .returned
                .is_some_and(|returned| returned < second.earliest())
        };
        let delete = delete.map(|delete| &self.calls[delete as usize]);
        self.calls.iter().any(|call| {
            call.is_write()
                && call.key == read.key
                && delete.is_none_or(|delete| precedes(delete, call))
                && precedes(call, read)
        })
    }

    /// Returns the reads of `key` that several deletes may explain.
    fn empty_reads(&self, key: KeyId) -> Vec<EmptyRead> {
        let mut reads = Vec::new();
        for (index, call) in (0..).zip(&self.calls).filter(|(_, call)| call.key == key.0) {
            let mut possible = self.deletes_for(index);
            let [_, .., newest] = possible[..] else {
                continue;
            };
            possible.retain(|delete| !self.is_replaced_before(*delete, call));
            if possible.is_empty() {
                // The read is wrong in any case, and the newest delete is the least wrong answer.
                possible.push(newest);
            }
            reads.push(EmptyRead { index, possible });
        }
        reads
    }

    /// Returns the operations on `key`, in which each of `reads` has the delete that `choose`
    /// returns. A read without a choice is left out.
    fn with_deletes(
        &self,
        key: KeyId,
        reads: &[EmptyRead],
        mut choose: impl FnMut(&EmptyRead) -> Option<Source>,
    ) -> RegisterHistory {
        let of_key = |call: &RegisterOperation| (call.key == key.0).then_some(*call);
        let mut calls: Vec<Option<RegisterOperation>> = self.calls.iter().map(of_key).collect();
        for read in reads {
            calls[read.index as usize] = choose(read).map(|delete| RegisterOperation {
                action: RegisterAction::Read(delete),
                ..self.calls[read.index as usize]
            });
        }
        RegisterHistory::of(&self.calls, |index| calls[index as usize])
    }

    /// Judges `key` again, with other deletes for its reads. Returns `None` if no choice helps.
    ///
    /// `smallest_k` judges one choice. Each further search takes at most `steps` steps.
    pub(super) fn judge_with_other_deletes(
        &self,
        key: KeyId,
        steps: u64,
        smallest_k: impl FnOnce(&RegisterHistory) -> SmallestK,
    ) -> Option<(SmallestK, RegisterHistory)> {
        let reads = self.empty_reads(key);
        if reads.is_empty() {
            return None;
        }
        let certain = self.with_deletes(key, &reads, |read| match read.possible[..] {
            [only] => Some(only),
            _ => None,
        });
        let k = smallest_k(&certain);
        let combinations = reads
            .iter()
            .map(|read| read.possible.len())
            .fold(1, usize::saturating_mul);
        if k != Ok(1) || combinations == 1 {
            return Some((k, certain));
        }

        let mut is_complete = combinations <= MAX_COMBINATIONS;
        for combination in 0..combinations.min(MAX_COMBINATIONS) {
            // The digits of the number choose the deletes, beginning with the newest of each read.
            let mut digits = combination;
            let calls = self.with_deletes(key, &reads, |read| {
                let digit = digits % read.possible.len();
                digits /= read.possible.len();
                read.possible.iter().rev().nth(digit).copied()
            });
            match atomic(&calls.all, 1, steps) {
                OrderSearchResult::Order => return Some((Ok(1), calls)),
                OrderSearchResult::NoOrder => {}
                OrderSearchResult::Exhausted(_) => is_complete = false,
            }
        }
        if is_complete {
            return None;
        }
        Some((Err(UnknownAtomicity::Exhausted { on: 1 }), certain))
    }
}
