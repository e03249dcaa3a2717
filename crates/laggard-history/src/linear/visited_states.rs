//! The states that a search has visited. A state consists of the next return, the window, the
//! object's state, and the set of used operations of unknown outcome. The search skips a state if
//! it has visited the same state with a subset of those used operations, because everything that is
//! possible now was possible then. The hash function is fixed and only finds candidates, which are
//! then compared in full.

use std::collections::BTreeMap;

const NONE: u32 = u32::MAX;

/// A hash table of states.
#[derive(Debug)]
pub(super) struct VisitedStates {
    /// The number of words in one key, which holds the next return and the object's state, followed
    /// by the window.
    key_words: usize,
    /// An open-addressing table that refers to `entries`. Its length is a power of two.
    table: Vec<u32>,
    /// Each entry has `key_words + 1` words. The last word follows the key, and holds the set of
    /// used operations and the next entry with the same key.
    entries: Vec<u64>,
    count: u32,
    keys: u32,
}

/// Sets of used operations of unknown outcome, each known by a number; the empty one is 0. A member is a class and an
/// index within the class, in one word.
#[derive(Debug)]
pub(super) struct UsedOperationSets {
    starts: Vec<u32>,
    members: Vec<u64>,
    extensions: BTreeMap<(u32, u64), u32>,
    by_content: BTreeMap<Vec<u64>, u32>,
}

fn hash_words(words: &[u64]) -> u64 {
    let mut sum = 0x51_7c_c1_b7_27_22_0a_95_u64;
    for word in words {
        sum = (sum.rotate_left(5) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    }
    sum ^ (sum >> 32)
}

/// The result of [`VisitedStates::insert`].
#[derive(Clone, Copy)]
pub(super) struct Visit {
    /// The number of comparisons with earlier states.
    pub(super) compared: u64,
    /// True if the state is worth exploring.
    pub(super) is_new: bool,
}

/// The word that follows the key of an entry.
#[derive(Clone, Copy)]
struct EntryTail {
    /// The number of the entry's set of used operations.
    used: u32,
    /// The next entry with the same key, or [`NONE`].
    next: u32,
}

impl VisitedStates {
    pub(super) fn new(window_words: usize) -> Self {
        let key_words = window_words + 2;
        Self {
            key_words,
            table: vec![NONE; 1 << 8],
            entries: Vec::new(),
            count: 0,
            keys: 0,
        }
    }

    fn stride(&self) -> usize {
        self.key_words + 1
    }

    fn key_of(&self, entry: u32) -> &[u64] {
        let start = entry as usize * self.stride();
        &self.entries[start..start + self.key_words]
    }

    #[expect(
        clippy::cast_possible_truncation,
        reason = "two numbers of 32 bits in a word"
    )]
    fn tail_of(&self, entry: u32) -> EntryTail {
        let word = self.entries[entry as usize * self.stride() + self.key_words];
        EntryTail {
            used: (word >> 32) as u32,
            next: word as u32,
        }
    }

    /// Adds a state, unless an earlier one makes it needless.
    pub(super) fn insert(&mut self, key: &[u64], used: u32, sets: &UsedOperationSets) -> Visit {
        if (self.keys as usize + 1) * 4 > self.table.len() * 3 {
            self.grow();
        }
        let at = self.find_slot(&self.table, key);
        let first = self.table[at];
        let mut compared = 1;
        let mut entry = first;
        while entry != NONE {
            let tail = self.tail_of(entry);
            if sets.contains(used, tail.used) {
                return Visit {
                    compared,
                    is_new: false,
                };
            }
            compared += 1;
            entry = tail.next;
        }
        if first == NONE {
            self.keys += 1;
        }
        self.entries.extend_from_slice(key);
        self.entries.push(u64::from(used) << 32 | u64::from(first));
        self.table[at] = self.count;
        self.count += 1;
        Visit {
            compared,
            is_new: true,
        }
    }

    /// The slot of a key, or the free one where it belongs.
    fn find_slot(&self, table: &[u32], key: &[u64]) -> usize {
        let mask = table.len() - 1;
        #[expect(clippy::cast_possible_truncation, reason = "masked")]
        let mut at = hash_words(key) as usize & mask;
        while table[at] != NONE && self.key_of(table[at]) != key {
            at = (at + 1) & mask;
        }
        at
    }

    fn grow(&mut self) {
        let mut table = vec![NONE; self.table.len() * 2];
        for entry in self.table.iter().filter(|entry| **entry != NONE) {
            let at = self.find_slot(&table, self.key_of(*entry));
            table[at] = *entry;
        }
        self.table = table;
    }

    /// Memory in use, in bytes.
    pub(super) fn bytes(&self) -> usize {
        self.entries.capacity() * size_of::<u64>() + self.table.len() * size_of::<u32>()
    }
}

impl UsedOperationSets {
    pub(super) fn new() -> Self {
        let by_content = [(Vec::new(), 0)].into();
        Self {
            starts: vec![0, 0],
            members: Vec::new(),
            extensions: BTreeMap::new(),
            by_content,
        }
    }

    fn members(&self, set: u32) -> &[u64] {
        &self.members[self.starts[set as usize] as usize..self.starts[set as usize + 1] as usize]
    }

    /// Adds one member to a set and returns the number of the result.
    pub(super) fn with(&mut self, set: u32, member: u64) -> u32 {
        if let Some(known) = self.extensions.get(&(set, member)) {
            return *known;
        }
        let mut members = self.members(set).to_vec();
        members.insert(members.partition_point(|other| *other < member), member);
        let next = u32::try_from(self.by_content.len()).unwrap_or(NONE);
        let number = *self
            .by_content
            .entry(members)
            .or_insert_with_key(|members| {
                self.members.extend_from_slice(members);
                self.starts
                    .push(u32::try_from(self.members.len()).unwrap_or(NONE));
                next
            });
        self.extensions.insert((set, member), number);
        number
    }

    /// True if every member of `smaller` is one of `larger`.
    fn contains(&self, larger: u32, smaller: u32) -> bool {
        if larger == smaller || smaller == 0 {
            return true;
        }
        let mut larger = self.members(larger).iter();
        self.members(smaller)
            .iter()
            .all(|member| larger.any(|other| other == member))
    }

    pub(super) fn bytes(&self) -> usize {
        self.members.capacity() * 16 + self.starts.capacity() * 4 + self.extensions.len() * 120
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_is_worth_trying_once_for_each_way_that_leaves_something_else_unused() {
        let mut sets = UsedOperationSets::new();
        let mut seen = VisitedStates::new(0);
        let a = sets.with(0, 1);
        let b = sets.with(0, 2);
        let both = sets.with(a, 2);
        assert_eq!(both, sets.with(b, 1));
        assert!(seen.insert(&[7, 1], a, &sets).is_new);
        assert!(!seen.insert(&[7, 1], a, &sets).is_new);
        assert!(
            !seen.insert(&[7, 1], both, &sets).is_new,
            "less is left than when it was tried"
        );
        assert!(seen.insert(&[7, 1], b, &sets).is_new);
        assert!(seen.insert(&[7, 1], 0, &sets).is_new, "more is left");
        assert!(seen.insert(&[7, 2], both, &sets).is_new, "another place");
    }

    #[test]
    fn nothing_noted_is_forgotten_as_the_table_grows() {
        let sets = UsedOperationSets::new();
        let mut seen = VisitedStates::new(0);
        assert!((0..5_000).all(|n| seen.insert(&[n, n % 7], 0, &sets).is_new));
        assert!((0..5_000).all(|n| !seen.insert(&[n, n % 7], 0, &sets).is_new));
    }
}
