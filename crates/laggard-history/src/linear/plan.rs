//! The tables that a search precomputes: the order of the returns, the operations that are open at
//! each return, their slots in the window, and the operations of unknown outcome that are available
//! by then.
//!
//! ```text
//!            a |-------|               due: a, b, c       (by return)
//!         b |-------------|            open when a is due: b, a
//!                  c |--------|        open when b is due: b, c   (c takes a slot that is free by then)
//!              u |- - - - - - -        unknown: may be used from its invocation on, never due
//! ```
//!
//! The window has one slot for each operation that is open at the same time, so its width depends
//! on the concurrency and not on the length of the history. Operations of unknown outcome have no
//! slot. Equal operations of unknown outcome are interchangeable, so they form a class, whose
//! earliest member is used first.

use std::{cmp::Reverse, collections::BinaryHeap};

use super::problem::{EncodedAction, EncodedOperation, Interner};

pub(super) const NONE: u32 = u32::MAX;

#[derive(Debug)]
pub(super) struct SearchPlan<'a> {
    pub(super) ops: &'a [EncodedOperation],
    /// Operations with a known outcome, by return.
    pub(super) due: Vec<u32>,
    /// The same, by invocation.
    pub(super) by_invocation: Vec<u32>,
    /// For each operation in `due`, the number of operations in `by_invocation` that were invoked
    /// by the time it returned.
    pub(super) invoked_counts: Vec<u32>,
    /// For each operation: its index in `due`.
    pub(super) deadline: Vec<u32>,
    /// For each operation: its slot.
    pub(super) slot: Vec<u32>,
    pub(super) width: usize,
    /// The action of each class of equal operations of unknown outcome.
    pub(super) classes: Vec<EncodedAction>,
    /// The class of each operation of unknown outcome, by invocation.
    pub(super) unknown_classes: Vec<u32>,
    /// For each operation in `due`, the number of entries in `unknown_classes` that were invoked by
    /// the time it returned.
    pub(super) unknown_counts: Vec<u32>,
    /// For each position in `due`, including the end, the first read at or after that position.
    pub(super) next_read: Vec<u32>,
    /// For each operation in `due`, the number of erasing operations, with any outcome, that were
    /// invoked by the time it returned.
    pub(super) eraser_counts: Vec<u32>,
}

fn to_u32(n: usize) -> u32 {
    u32::try_from(n).unwrap_or(NONE)
}

impl<'a> SearchPlan<'a> {
    /// Builds the tables for `ops`. `can_erase` is the state machine's function of the same name.
    pub(super) fn new(ops: &'a [EncodedOperation], can_erase: fn(EncodedAction) -> bool) -> Self {
        let returned = |op: u32| ops[op as usize].returned.unwrap_or(u64::MAX);
        let invoked = |op: u32| ops[op as usize].invoked;
        let all = 0..to_u32(ops.len());
        let (mut due, mut open): (Vec<u32>, Vec<u32>) =
            all.partition(|op| ops[*op as usize].returned.is_some());
        let mut by_invocation = due.clone();
        due.sort_by_key(|op| (returned(*op), invoked(*op)));
        by_invocation.sort_by_key(|op| invoked(*op));
        open.retain(|op| !ops[*op as usize].action.is_read());
        open.sort_by_key(|op| invoked(*op));

        let mut deadline = vec![NONE; ops.len()];
        for (index, op) in (0..).zip(&due) {
            deadline[*op as usize] = index;
        }
        let count_by_return = |list: &[u32]| -> Vec<u32> {
            let invoked_by =
                |op: &u32| list.partition_point(|call| invoked(*call) <= returned(*op));
            due.iter().map(|op| to_u32(invoked_by(op))).collect()
        };
        let mut erasers: Vec<u32> = by_invocation.iter().chain(&open).copied().collect();
        erasers.retain(|op| can_erase(ops[*op as usize].action));
        erasers.sort_by_key(|op| invoked(*op));
        let mut classes = Interner::new();
        let unknown_classes = open
            .iter()
            .map(|op| classes.intern(&ops[*op as usize].action))
            .collect();
        let mut next_read = vec![NONE; due.len() + 1];
        for (index, op) in due.iter().enumerate().rev() {
            let is_read = ops[*op as usize].action.is_read();
            next_read[index] = if is_read {
                to_u32(index)
            } else {
                next_read[index + 1]
            };
        }
        let mut plan = Self {
            ops,
            invoked_counts: count_by_return(&by_invocation),
            unknown_counts: count_by_return(&open),
            eraser_counts: count_by_return(&erasers),
            due,
            by_invocation,
            deadline,
            slot: vec![NONE; ops.len()],
            width: 0,
            classes: classes.all,
            unknown_classes,
            next_read,
        };
        plan.give_slots();
        plan
    }

    /// Gives each operation a slot that is free when it is first open.
    fn give_slots(&mut self) {
        let mut free = BinaryHeap::new();
        let mut called = 0;
        for (due, invoked) in self.due.iter().zip(&self.invoked_counts) {
            for op in &self.by_invocation[called..*invoked as usize] {
                let Reverse(slot) = free.pop().unwrap_or(Reverse(to_u32(self.width)));
                self.slot[*op as usize] = slot;
                self.width = self.width.max(slot as usize + 1);
            }
            called = *invoked as usize;
            free.push(Reverse(self.slot[*due as usize]));
        }
    }

    pub(super) fn action(&self, op: u32) -> EncodedAction {
        self.ops[op as usize].action
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn op(action: EncodedAction, invoked: u64, returned: Option<u64>) -> EncodedOperation {
        EncodedOperation {
            action,
            invoked,
            returned,
        }
    }

    #[test]
    fn the_window_is_as_wide_as_the_concurrency_however_long_the_history() {
        let ops: Vec<EncodedOperation> = (0..1_000)
            .map(|n| op(EncodedAction::Write(0), n * 2, Some(n * 2 + 3)))
            .collect();
        let plan = SearchPlan::new(&ops, |_| true);
        assert_eq!(plan.width, 2);
        assert!((0..1_000).all(|n| plan.due[n] as usize == n));
    }

    #[test]
    fn equal_endpoints_are_concurrent() {
        let ops = [
            op(EncodedAction::Write(0), 0, Some(5)),
            op(EncodedAction::Write(1), 5, Some(9)),
            op(EncodedAction::Write(2), 6, Some(9)),
        ];
        let plan = SearchPlan::new(&ops, |_| true);
        assert_eq!(plan.invoked_counts, [2, 3, 3]);
    }

    #[test]
    fn operations_of_unknown_outcome_form_classes_and_take_no_slot() {
        let ops = [
            op(EncodedAction::Write(1), 0, None),
            op(EncodedAction::Write(2), 1, None),
            op(EncodedAction::Write(1), 2, None),
            op(EncodedAction::Read(1), 3, None),
            op(EncodedAction::Read(1), 1, Some(1)),
        ];
        let plan = SearchPlan::new(&ops, |_| true);
        assert_eq!((plan.width, plan.classes.len()), (1, 2));
        assert_eq!(
            (&*plan.unknown_classes, &*plan.unknown_counts),
            (&[0, 1, 0][..], &[2][..])
        );
    }
}
