//! A string with `get`, `put` and `append`.
//!
//! The strings that were read are sorted, so those with a common prefix are adjacent, and a state
//! is a range of them and a length. A string that is a prefix of no read is *junk*. All junk is one
//! state, because no read can return it before the next `put`.

use super::{
    super::problem::{EncodedAction, EncodedOperation},
    StateMachine,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct PrefixRange {
    /// The read values that begin with the current text are `sorted[low..high]`. The range is empty
    /// for junk.
    low: usize,
    high: usize,
    length: usize,
}

const JUNK: PrefixRange = PrefixRange {
    low: 0,
    high: 0,
    length: 0,
};

#[derive(Debug)]
pub(in super::super) struct TextState<'a> {
    texts: &'a [String],
    /// The texts that were read, each once, in order.
    sorted: Vec<&'a [u8]>,
    /// For each text, its place in `sorted`.
    ranks: Vec<Option<usize>>,
    state: PrefixRange,
    undo_stack: Vec<PrefixRange>,
}

impl<'a> TextState<'a> {
    pub(in super::super) fn new(
        texts: &'a [String],
        initial: u32,
        ops: &[EncodedOperation],
    ) -> Self {
        let mut read: Vec<u32> = ops
            .iter()
            .filter_map(|op| op.action.observed_value())
            .collect();
        read.sort_unstable_by_key(|value| &texts[*value as usize]);
        read.dedup();
        let mut ranks = vec![None; texts.len()];
        for (rank, value) in read.iter().enumerate() {
            ranks[*value as usize] = Some(rank);
        }
        let sorted = read
            .iter()
            .map(|value| texts[*value as usize].as_bytes())
            .collect();
        let mut machine = Self {
            texts,
            sorted,
            ranks,
            state: JUNK,
            undo_stack: Vec::new(),
        };
        machine.state = machine.put(initial);
        machine
    }

    fn text(&self, number: u32) -> &'a [u8] {
        self.texts[number as usize].as_bytes()
    }

    fn put(&self, text: u32) -> PrefixRange {
        let all = PrefixRange {
            low: 0,
            high: self.sorted.len(),
            length: 0,
        };
        self.appended(all, text)
    }

    /// Returns the state after `tail` is appended, which is the part of the range whose values
    /// continue with `tail`.
    fn appended(&self, state: PrefixRange, tail: u32) -> PrefixRange {
        let tail = self.text(tail);
        let run = &self.sorted[state.low..state.high];
        // All values in the range share a prefix, so only the bytes after it need to be compared.
        let rest = |value: &[u8]| -> std::cmp::Ordering {
            let rest = &value[state.length..];
            rest[..rest.len().min(tail.len())].cmp(tail)
        };
        let low = run.partition_point(|value| rest(value).is_lt());
        let high = low + run[low..].partition_point(|value| rest(value).is_eq());
        if low == high {
            return JUNK;
        }
        PrefixRange {
            low: state.low + low,
            high: state.low + high,
            length: state.length + tail.len(),
        }
    }

    fn is_prefix_of(&self, value: u32) -> bool {
        let rank = self.ranks[value as usize];
        rank.is_some_and(|rank| (self.state.low..self.state.high).contains(&rank))
    }
}

impl StateMachine for TextState<'_> {
    fn defers(&self) -> bool {
        false
    }

    fn apply(&mut self, action: EncodedAction) -> bool {
        let next = match action {
            EncodedAction::Write(text) => self.put(text),
            EncodedAction::Append(tail) => self.appended(self.state, tail),
            _ => return false,
        };
        self.undo_stack.push(self.state);
        self.state = next;
        true
    }

    fn undo(&mut self) {
        if let Some(state) = self.undo_stack.pop() {
            self.state = state;
        }
    }

    /// Identifies the text by its length and by the first read value that begins with it. Two
    /// prefixes of the same value are equal if they have the same length.
    fn state(&mut self) -> u64 {
        if self.state.low == self.state.high {
            return u64::MAX;
        }
        (self.state.low as u64) << 32 | self.state.length as u64
    }

    fn can_read(&self, value: u32) -> bool {
        self.is_prefix_of(value) && self.state.length == self.text(value).len()
    }

    fn helps(&self, action: EncodedAction, due: EncodedAction) -> bool {
        let EncodedAction::Read(value) = due else {
            return false;
        };
        match action {
            EncodedAction::Write(put) => put == value,
            EncodedAction::Append(tail) => {
                self.is_prefix_of(value)
                    && self.text(value)[self.state.length..].starts_with(self.text(tail))
            }
            _ => false,
        }
    }

    fn may_reach(&self, due: EncodedAction, before: &[EncodedAction]) -> bool {
        let EncodedAction::Read(value) = due else {
            return true;
        };
        before.iter().any(|action| match action {
            EncodedAction::Write(put) => self.text(value).starts_with(self.text(*put)),
            _ => self.helps(*action, due),
        })
    }

    fn may_still_read(&mut self, value: u32) -> bool {
        self.is_prefix_of(value)
    }

    fn is_useful(&self) -> bool {
        self.state.low < self.state.high
    }

    fn can_erase(action: EncodedAction) -> bool {
        matches!(action, EncodedAction::Write(_))
    }

    fn bytes(&self) -> usize {
        self.undo_stack.capacity() * size_of::<PrefixRange>()
            + self.sorted.len() * 16
            + self.ranks.len() * 16
    }
}
