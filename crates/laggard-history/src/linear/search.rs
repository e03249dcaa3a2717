//! A search for one order of the operations that respects real time and explains every answer. This
//! is the algorithm of Wing and Gong (1993) with Lowe's memory of visited states (2017). The search
//! passes the returns one after another. An operation is ordered no later than its return, and any
//! operation that is open by then may come before it.
//!
//! Three rules shorten the search without changing its answer:
//! - a read that returns the right value now is ordered now, for it changes nothing;
//! - of equal operations, the one with the earliest deadline goes first (they could change places), and those of unknown
//!   outcome last;
//! - a branch ends when the operation that is due has become impossible.
//!
//! The search does not recurse. It keeps its choices and changes on explicit stacks.

use super::{
    machine::StateMachine,
    plan::{NONE, SearchPlan},
    problem::{Budget, EncodedAction},
    visited_states::{UsedOperationSets, VisitedStates},
};
use crate::backtracking::ExhaustedResource;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LinearizationResult {
    /// A valid order exists.
    Order,
    /// No valid order exists, even for the part of the history up to the return of the operation
    /// `due`. The violation may be complete earlier.
    NoOrder { due: u32 },
    /// The search spent its budget first.
    Exhausted(ExhaustedResource),
}

#[derive(Debug, Clone, Copy)]
enum UndoEntry {
    /// The operation in this slot took effect.
    Slot(u32),
    /// The read in this slot was ordered; the machine did not change.
    Read(u32),
    /// An operation of this class took effect. `used` is the set of used operations before this
    /// change.
    Class { class: u32, used: u32 },
    /// The next return was passed.
    Passed,
}

#[derive(Debug, Clone, Copy)]
enum SearchChoice {
    Slot(u32),
    Class(u32),
}

#[derive(Debug, Clone, Copy)]
struct SearchFrame {
    /// Where this frame's remaining choices start; they end where the next frame's would.
    choices: usize,
    trail: usize,
}

pub(super) struct LinearizationSearch<'a, M> {
    plan: &'a SearchPlan<'a>,
    machine: M,
    /// The return that is next to pass.
    next: usize,
    /// The operation in each slot.
    open: Vec<u32>,
    /// A bit for each slot: its operation took effect.
    done: Vec<u64>,
    /// Slots with an open read that is not ordered yet, a bit each.
    reads: Vec<u64>,
    /// For each class, how many of its operations have been invoked so far, and how many of those
    /// took effect.
    available: Vec<u32>,
    taken: Vec<u32>,
    used: u32,
    sets: UsedOperationSets,
    /// How many operations that erase something took effect.
    erasers_done: u32,
    trail: Vec<UndoEntry>,
    frames: Vec<SearchFrame>,
    choices: Vec<SearchChoice>,
    seen: VisitedStates,
    /// Buffers that are reused.
    key: Vec<u64>,
    candidates: Vec<u32>,
    actions: Vec<EncodedAction>,
    observers: Vec<EncodedAction>,
    /// True if a change of unknown outcome comes only when an open answer needs it.
    defers: bool,
    /// The most returns that one order passed.
    max_passed: usize,
    /// The latest return found to be impossible.
    failing_return: usize,
    pub(super) steps: u64,
}

fn has(bits: &[u64], slot: u32) -> bool {
    bits[slot as usize / 64] >> (slot % 64) & 1 == 1
}

fn flip(bits: &mut [u64], slot: u32) {
    bits[slot as usize / 64] ^= 1 << (slot % 64);
}

impl<'a, M: StateMachine> LinearizationSearch<'a, M> {
    pub(super) fn new(plan: &'a SearchPlan<'a>, machine: M) -> Self {
        let words = plan.width.div_ceil(64);
        let has_cas = plan
            .classes
            .iter()
            .any(|class| matches!(class, EncodedAction::Cas(..)));
        let mut search = Self {
            plan,
            defers: machine.defers() && !has_cas,
            machine,
            next: 0,
            open: vec![NONE; plan.width],
            done: vec![0; words],
            reads: vec![0; words],
            available: vec![0; plan.classes.len()],
            taken: vec![0; plan.classes.len()],
            used: 0,
            sets: UsedOperationSets::new(),
            erasers_done: 0,
            trail: Vec::new(),
            frames: Vec::new(),
            choices: Vec::new(),
            seen: VisitedStates::new(words),
            key: Vec::new(),
            candidates: Vec::new(),
            actions: Vec::new(),
            observers: Vec::new(),
            max_passed: 0,
            failing_return: 0,
            steps: 0,
        };
        search.open_calls(0, 0);
        search
    }

    /// Memory in use, in bytes.
    pub(super) fn bytes(&self) -> usize {
        self.seen.bytes()
            + self.sets.bytes()
            + self.machine.bytes()
            + self.trail.capacity() * size_of::<UndoEntry>()
            + self.frames.capacity() * size_of::<SearchFrame>()
            + self.choices.capacity() * size_of::<SearchChoice>()
    }

    /// Returns the largest number of returns that any order passed.
    pub(super) fn most_returns_passed(&self) -> usize {
        self.max_passed
    }

    /// Returns the latest return at which an order failed. It is never below
    /// [`Self::most_returns_passed`].
    pub(super) fn latest_failing_return(&self) -> usize {
        self.failing_return.max(self.max_passed)
    }

    pub(super) fn run(&mut self, budget: Budget) -> LinearizationResult {
        let mut next_memory_check = 0;
        loop {
            if self.advance() {
                if self.next == self.plan.due.len() {
                    return LinearizationResult::Order;
                }
                self.push_choices();
            }
            if !self.choose() {
                return LinearizationResult::NoOrder {
                    due: self.plan.due[self.latest_failing_return()],
                };
            }
            if self.steps > budget.steps {
                return LinearizationResult::Exhausted(ExhaustedResource::Steps);
            }
            if self.steps >= next_memory_check {
                next_memory_check = self.steps + 1_024;
                if self.bytes() > budget.memory {
                    return LinearizationResult::Exhausted(ExhaustedResource::Memory);
                }
            }
        }
    }

    /// Orders reads that return the right value now and passes returns of ordered operations. False if this state was
    /// visited before or leads nowhere.
    fn advance(&mut self) -> bool {
        loop {
            self.order_reads();
            let Some(op) = self.plan.due.get(self.next) else {
                return true;
            };
            if !has(&self.done, self.plan.slot[*op as usize]) {
                break;
            }
            self.pass_return();
        }
        self.max_passed = self.max_passed.max(self.next);
        if self.machine.looks_ahead() && !self.is_next_read_possible() {
            return false;
        }
        self.key.clear();
        self.key.push(self.next as u64);
        self.key.push(self.machine.state());
        self.key.extend_from_slice(&self.done);
        let visit = self.seen.insert(&self.key, self.used, &self.sets);
        self.steps += visit.compared;
        visit.is_new
    }

    fn order_reads(&mut self) {
        for word in 0..self.reads.len() {
            let mut left = self.reads[word];
            while left != 0 {
                let mask = left.isolate_lowest_one();
                left ^= mask;
                let slot = u32::try_from(word * 64).unwrap_or(NONE) + mask.trailing_zeros();
                if let EncodedAction::Read(value) = self.plan.action(self.open[slot as usize])
                    && self.machine.can_read(value)
                {
                    self.done[word] |= mask;
                    self.reads[word] ^= mask;
                    self.trail.push(UndoEntry::Read(slot));
                }
            }
        }
    }

    fn pass_return(&mut self) {
        let slot = self.plan.slot[self.plan.due[self.next] as usize];
        flip(&mut self.done, slot);
        self.open[slot as usize] = NONE;
        self.next += 1;
        if self.next < self.plan.due.len() {
            self.open_calls(
                self.plan.invoked_counts[self.next - 1],
                self.plan.unknown_counts[self.next - 1],
            );
        }
        self.trail.push(UndoEntry::Passed);
    }

    /// Opens the operations that were invoked by the next return, starting at these indices.
    fn open_calls(&mut self, calls: u32, unknown: u32) {
        let Some(called_by) = self.plan.invoked_counts.get(self.next) else {
            return;
        };
        for call in calls..*called_by {
            let op = self.plan.by_invocation[call as usize];
            let slot = self.plan.slot[op as usize];
            self.open[slot as usize] = op;
            if self.plan.action(op).is_read() {
                flip(&mut self.reads, slot);
            }
        }
        for place in unknown..self.plan.unknown_counts[self.next] {
            self.available[self.plan.unknown_classes[place as usize] as usize] += 1;
        }
    }

    fn undo_return(&mut self) {
        if self.next < self.plan.due.len() {
            for call in self.plan.invoked_counts[self.next - 1]..self.plan.invoked_counts[self.next]
            {
                let slot = self.plan.slot[self.plan.by_invocation[call as usize] as usize];
                self.open[slot as usize] = NONE;
                if has(&self.reads, slot) {
                    flip(&mut self.reads, slot);
                }
            }
            for place in
                self.plan.unknown_counts[self.next - 1]..self.plan.unknown_counts[self.next]
            {
                self.available[self.plan.unknown_classes[place as usize] as usize] -= 1;
            }
        }
        self.next -= 1;
        let op = self.plan.due[self.next];
        let slot = self.plan.slot[op as usize];
        self.open[slot as usize] = op;
        flip(&mut self.done, slot);
    }

    /// Returns false if the read that returns next can no longer get its recorded value. This can
    /// be decided only while no erasing operation can come before that read.
    fn is_next_read_possible(&mut self) -> bool {
        let mut index = self.plan.next_read[self.next];
        while index != NONE {
            let op = self.plan.due[index as usize];
            let slot = self.plan.slot[op as usize];
            if self.open[slot as usize] == op && has(&self.done, slot) {
                index = self.plan.next_read[index as usize + 1];
                continue;
            }
            if self.plan.eraser_counts[index as usize] != self.erasers_done {
                return true;
            }
            let EncodedAction::Read(value) = self.plan.action(op) else {
                return true;
            };
            let is_possible = self.machine.may_still_read(value);
            if !is_possible {
                self.failing_return = self.failing_return.max(index as usize);
            }
            return is_possible;
        }
        true
    }

    /// Pushes the operations that may come next, the most promising last.
    fn push_choices(&mut self) {
        let start = self.choices.len();
        self.frames.push(SearchFrame {
            choices: start,
            trail: self.trail.len(),
        });
        let due = self.plan.due[self.next];
        let act = self.plan.action(due);
        let mut open = std::mem::take(&mut self.candidates);
        let mut actions = std::mem::take(&mut self.actions);
        open.clear();
        actions.clear();
        open.extend(
            self.open
                .iter()
                .copied()
                .filter(|op| self.is_pending_change(*op)),
        );
        open.sort_unstable_by_key(|op| self.plan.deadline[*op as usize]);
        open.retain(|op| {
            let act = self.plan.action(*op);
            let first = !actions.contains(&act);
            if first {
                actions.push(act);
            }
            first
        });
        let known = actions.len();
        self.list_observers();
        let alone = self.machine.commutes() && act.is_read() && self.observers.len() == 1;
        let mut scanned = 0;
        for (class, (available, taken)) in (0_u32..).zip(self.available.iter().zip(&self.taken)) {
            scanned += 1;
            let act = self.plan.classes[class as usize];
            if available <= taken || actions[..known].contains(&act) {
                continue;
            }
            let is_wanted = |observer: &EncodedAction| self.machine.helps(act, *observer);
            if self.defers && !self.observers.iter().any(is_wanted) {
                continue;
            }
            self.choices.push(SearchChoice::Class(class));
            actions.push(act);
            if alone {
                break;
            }
        }
        self.steps += scanned / 64;
        self.steps += 1 + actions.len() as u64 / 16;
        if self.machine.may_reach(act, &actions) {
            self.choices.extend(
                open.iter()
                    .rev()
                    .map(|op| SearchChoice::Slot(self.plan.slot[*op as usize])),
            );
            // Operations that help are sorted after those that do not, and operations of known
            // outcome after the others. The search tries the last one first.
            self.choices[start..].sort_by_key(|choice| match *choice {
                SearchChoice::Class(class) => (
                    self.machine.helps(self.plan.classes[class as usize], act),
                    false,
                ),
                SearchChoice::Slot(slot) => {
                    let op = self.open[slot as usize];
                    (
                        op == due || self.machine.helps(self.plan.action(op), act),
                        true,
                    )
                }
            });
        } else {
            self.choices.truncate(start);
        }
        self.candidates = open;
        self.actions = actions;
    }

    /// Lists the open operations with an answer that depends on the state: reads that are not ordered yet and `cas`.
    fn list_observers(&mut self) {
        self.observers.clear();
        if !self.defers || self.plan.classes.is_empty() {
            return;
        }
        for (slot, op) in (0..).zip(&self.open) {
            if *op == NONE || has(&self.done, slot) {
                continue;
            }
            let act = self.plan.action(*op);
            if act.observed_value().is_some() && !self.observers.contains(&act) {
                self.observers.push(act);
            }
        }
    }

    /// True if the operation is open, changes something and has not taken effect.
    fn is_pending_change(&self, op: u32) -> bool {
        op != NONE
            && !self.plan.action(op).is_read()
            && !has(&self.done, self.plan.slot[op as usize])
    }

    /// Applies the next choice that is possible, and goes back as far as necessary. False if none is left.
    fn choose(&mut self) -> bool {
        while let Some(frame) = self.frames.last().copied() {
            self.undo_to(frame.trail);
            while self.choices.len() > frame.choices {
                let Some(choice) = self.choices.pop() else {
                    break;
                };
                self.steps += 1;
                if self.apply(choice) {
                    return true;
                }
            }
            self.frames.pop();
        }
        false
    }

    fn apply(&mut self, choice: SearchChoice) -> bool {
        let act = match choice {
            SearchChoice::Slot(slot) => self.plan.action(self.open[slot as usize]),
            SearchChoice::Class(class) => self.plan.classes[class as usize],
        };
        if !self.machine.apply(act) {
            return false;
        }
        if matches!(choice, SearchChoice::Class(_)) && !self.machine.is_useful() {
            self.machine.undo();
            return false;
        }
        if M::can_erase(act) {
            self.erasers_done += 1;
        }
        match choice {
            SearchChoice::Slot(slot) => {
                flip(&mut self.done, slot);
                self.trail.push(UndoEntry::Slot(slot));
            }
            SearchChoice::Class(class) => {
                self.trail.push(UndoEntry::Class {
                    class,
                    used: self.used,
                });
                let member = u64::from(class) << 32 | u64::from(self.taken[class as usize]);
                self.used = self.sets.with(self.used, member);
                self.taken[class as usize] += 1;
            }
        }
        true
    }

    fn undo_to(&mut self, to: usize) {
        while self.trail.len() > to {
            match self.trail.pop() {
                Some(UndoEntry::Slot(slot)) => {
                    flip(&mut self.done, slot);
                    if M::can_erase(self.plan.action(self.open[slot as usize])) {
                        self.erasers_done -= 1;
                    }
                    self.machine.undo();
                }
                Some(UndoEntry::Read(slot)) => {
                    flip(&mut self.done, slot);
                    flip(&mut self.reads, slot);
                }
                Some(UndoEntry::Class { class, used }) => {
                    self.taken[class as usize] -= 1;
                    self.used = used;
                    if M::can_erase(self.plan.classes[class as usize]) {
                        self.erasers_done -= 1;
                    }
                    self.machine.undo();
                }
                Some(UndoEntry::Passed) => self.undo_return(),
                None => {}
            }
        }
    }
}
