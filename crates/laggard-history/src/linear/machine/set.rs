//! A set: `add`, `remove`, and a read of all its members.

use std::collections::BTreeMap;

use super::{
    super::problem::{EncodedAction, EncodedOperation},
    StateMachine,
};

#[derive(Debug)]
pub(in super::super) struct SetState<'a> {
    reads: &'a [Vec<u32>],
    /// For each read, the sum of its members' hashes. It quickly tells most unequal sets apart.
    sums: Vec<u64>,
    present: Vec<bool>,
    count: usize,
    sum: u64,
    /// For each operation the member that it added or removed.
    undo_stack: Vec<Option<u32>>,
    /// The bit in `contested` of each member that may be removed or whose addition is uncertain.
    /// Whether any other member is present follows from the operations of known outcome that took
    /// effect.
    uncertain: Vec<Option<u32>>,
    contested: Vec<u64>,
    states: BTreeMap<Vec<u64>, u64>,
}

fn hash_member(member: u32) -> u64 {
    let mixed = (u64::from(member) + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    (mixed ^ (mixed >> 29)).wrapping_mul(0xbf58_476d_1ce4_e5b9)
}

impl<'a> SetState<'a> {
    pub(in super::super) fn new(
        reads: &'a [Vec<u32>],
        initial: &[u32],
        ops: &[EncodedOperation],
    ) -> Self {
        let mut uncertain = Vec::new();
        let mut contested = 0;
        let mut max_member = reads
            .iter()
            .flatten()
            .chain(initial)
            .copied()
            .max()
            .unwrap_or(0);
        for op in ops {
            let (EncodedAction::Add(member) | EncodedAction::Remove(member)) = op.action else {
                continue;
            };
            max_member = max_member.max(member);
            if Self::can_erase(op.action) || op.returned.is_none() {
                uncertain.resize(uncertain.len().max(member as usize + 1), None);
                if uncertain[member as usize].is_none() {
                    uncertain[member as usize] = Some(contested);
                    contested += 1;
                }
            }
        }
        uncertain.resize(max_member as usize + 1, None);
        let sum_of = |read: &Vec<u32>| {
            read.iter()
                .copied()
                .map(hash_member)
                .fold(0, u64::wrapping_add)
        };
        let mut machine = Self {
            reads,
            sums: reads.iter().map(sum_of).collect(),
            present: vec![false; max_member as usize + 1],
            count: 0,
            sum: 0,
            undo_stack: Vec::new(),
            uncertain,
            contested: vec![0; (contested as usize).div_ceil(64)],
            states: BTreeMap::new(),
        };
        for member in initial {
            machine.toggle(*member);
        }
        machine
    }

    /// Adds the member, or removes it if it is present.
    fn toggle(&mut self, member: u32) {
        let is_present = &mut self.present[member as usize];
        *is_present = !*is_present;
        if *is_present {
            self.count += 1;
            self.sum = self.sum.wrapping_add(hash_member(member));
        } else {
            self.count -= 1;
            self.sum = self.sum.wrapping_sub(hash_member(member));
        }
        if let Some(place) = self.uncertain[member as usize] {
            self.contested[place as usize / 64] ^= 1 << (place % 64);
        }
    }

    fn read(&self, value: u32) -> &[u32] {
        &self.reads[value as usize]
    }
}

impl StateMachine for SetState<'_> {
    fn commutes(&self) -> bool {
        true
    }

    fn apply(&mut self, action: EncodedAction) -> bool {
        let (EncodedAction::Add(member) | EncodedAction::Remove(member)) = action else {
            return false;
        };
        let is_added = action == EncodedAction::Add(member);
        let changed = (self.present[member as usize] != is_added).then_some(member);
        if let Some(member) = changed {
            self.toggle(member);
        }
        self.undo_stack.push(changed);
        true
    }

    fn undo(&mut self) {
        if let Some(Some(member)) = self.undo_stack.pop() {
            self.toggle(member);
        }
    }

    fn state(&mut self) -> u64 {
        if self.contested.is_empty() {
            return 0;
        }
        if let Some(state) = self.states.get(&self.contested) {
            return *state;
        }
        let state = self.states.len() as u64;
        self.states.insert(self.contested.clone(), state);
        state
    }

    fn can_read(&self, value: u32) -> bool {
        let read = self.read(value);
        read.len() == self.count
            && self.sums[value as usize] == self.sum
            && read.iter().all(|member| self.present[*member as usize])
    }

    fn helps(&self, action: EncodedAction, due: EncodedAction) -> bool {
        let EncodedAction::Read(value) = due else {
            return false;
        };
        let wanted = |member: u32| self.read(value).binary_search(&member).is_ok();
        match action {
            EncodedAction::Add(member) => !self.present[member as usize] && wanted(member),
            EncodedAction::Remove(member) => self.present[member as usize] && !wanted(member),
            _ => false,
        }
    }

    /// Looks only at the last change: earlier ones were checked when they were applied.
    fn may_still_read(&mut self, value: u32) -> bool {
        let read = self.read(value);
        let is_fitting =
            |member: &u32| !self.present[*member as usize] || read.binary_search(member).is_ok();
        self.count <= read.len()
            && self
                .undo_stack
                .last()
                .is_none_or(|last| last.iter().all(is_fitting))
    }

    fn can_erase(action: EncodedAction) -> bool {
        matches!(action, EncodedAction::Remove(_))
    }

    fn bytes(&self) -> usize {
        self.undo_stack.capacity() * size_of::<Option<u32>>()
            + self.states.len() * (self.contested.len() * 8 + 48)
    }
}
