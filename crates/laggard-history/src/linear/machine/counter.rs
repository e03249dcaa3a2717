//! A counter: `add` of any amount, and a read of the sum.

use std::ops::RangeInclusive;

use super::{
    super::problem::{EncodedAction, EncodedOperation},
    StateMachine,
};

#[derive(Debug)]
pub(in super::super) struct CounterState<'a> {
    numbers: &'a [i64],
    initial: i128,
    /// The sum of the amounts so far. The limit for an amount keeps it within 64 bits.
    added: i64,
    /// True if no amount is negative.
    only_grows: bool,
    undo_stack: Vec<i64>,
}

impl<'a> CounterState<'a> {
    pub(in super::super) fn new(
        numbers: &'a [i64],
        initial: i128,
        ops: &[EncodedOperation],
    ) -> Self {
        let only_grows = ops
            .iter()
            .all(|op| op.action.amount(numbers).is_none_or(|amount| amount >= 0));
        Self {
            numbers,
            initial,
            added: 0,
            only_grows,
            undo_stack: Vec::new(),
        }
    }

    /// Returns the smallest and the largest value that `read` can return, given the additions that
    /// began before it returned.
    pub(in super::super) fn bounds(
        &self,
        ops: &[EncodedOperation],
        read: usize,
    ) -> RangeInclusive<i128> {
        let mut least = self.initial;
        let mut most = self.initial;
        for op in ops.iter().filter(|op| !ops[read].precedes(op)) {
            let amount = i128::from(op.action.amount(self.numbers).unwrap_or(0));
            let is_certain = op.precedes(&ops[read]);
            least += if is_certain { amount } else { amount.min(0) };
            most += if is_certain { amount } else { amount.max(0) };
        }
        least..=most
    }

    /// True if the operation is a read that returned a number outside its [`Self::bounds`].
    pub(in super::super) fn is_out_of_bounds(&self, ops: &[EncodedOperation], read: usize) -> bool {
        let value = ops[read].action.observed_value();
        value.is_some_and(|value| {
            !self
                .bounds(ops, read)
                .contains(&self.numbers[value as usize].into())
        })
    }

    /// The amount that the counter lacks for a read of `value`.
    fn missing(&self, value: u32) -> i128 {
        i128::from(self.numbers[value as usize]) - self.initial - i128::from(self.added)
    }
}

impl StateMachine for CounterState<'_> {
    fn looks_ahead(&self) -> bool {
        self.only_grows
    }

    fn apply(&mut self, action: EncodedAction) -> bool {
        let Some(amount) = action.amount(self.numbers) else {
            return false;
        };
        self.undo_stack.push(self.added);
        self.added += amount;
        true
    }

    fn undo(&mut self) {
        if let Some(added) = self.undo_stack.pop() {
            self.added = added;
        }
    }

    fn state(&mut self) -> u64 {
        self.added.cast_unsigned()
    }

    fn can_read(&self, value: u32) -> bool {
        self.missing(value) == 0
    }

    fn helps(&self, action: EncodedAction, due: EncodedAction) -> bool {
        let (Some(amount), EncodedAction::Read(value)) = (action.amount(self.numbers), due) else {
            return false;
        };
        !self.only_grows || i128::from(amount) <= self.missing(value)
    }

    fn may_still_read(&mut self, value: u32) -> bool {
        !self.only_grows || self.missing(value) >= 0
    }

    fn can_erase(_: EncodedAction) -> bool {
        false
    }

    fn bytes(&self) -> usize {
        self.undo_stack.capacity() * size_of::<i64>()
    }
}
