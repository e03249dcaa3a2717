//! The event queue. It sorts small keys and keeps the events themselves in a slab. A key waits in
//! one of three places:
//!
//! ```text
//!   wheel   a sorted list for each 33 µs of the next 67 ms    most messages of a busy run
//!   heap    keys that are due later or met a long list        timers, bursts, small queues
//!   pages   an unsorted list for each later 67 ms             the overflow of a full heap
//! ```
//!
//! Varghese and Lauck, "Hashed and hierarchical timing wheels" (SOSP 1987).

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BinaryHeap},
};

use crate::base::SimTime;

/// A priority queue of events by time. Events of the same instant leave in the order in which they
/// were pushed.
#[derive(Debug, Clone)]
pub struct EventQueue<T> {
    /// The earliest of all keys.
    first: QueueKey,
    wheel: Option<Box<TimingWheel>>,
    /// The heap's first key is earlier than every key in `pages`.
    heap: BinaryHeap<Reverse<QueueKey>>,
    pages: BTreeMap<u64, Vec<Reverse<QueueKey>>>,
    /// The numbers of events that have been pushed and removed.
    pushed: u64,
    popped: u64,
    slots: Vec<QueueSlot<T>>,
    /// The first of the free slots.
    free: u32,
}

/// The sort key of an event. From the highest bits to the lowest, it holds the time, the number of
/// earlier pushes, and the slot.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct QueueKey(u128);

#[derive(Debug, Clone)]
struct QueueSlot<T> {
    key: QueueKey,
    /// The next slot in its list of the wheel, or the next free one.
    next: u32,
    payload: Option<T>,
}

#[derive(Debug, Clone)]
struct TimingWheel {
    /// The tick of the last event that has left the queue.
    tick: u64,
    /// The first slot of each list.
    heads: [u32; TICKS],
    /// One bit for each list that is not empty.
    filled: [u64; TICKS / 64],
    len: usize,
}

/// A key that is later than every real one.
const NO_KEY: QueueKey = QueueKey(u128::MAX);
const NO_SLOT: u32 = u32::MAX;
/// The bits of a key that hold the slot. That leaves 38 bits to count pushes.
const SLOT_BITS: u32 = 26;
const TICK_BITS: u32 = 15;
const TICKS: usize = 2_048;
const PAGE_BITS: u32 = 26;
/// The latest time that a key can hold, which is about 292 years. Later events are due at this
/// time.
const MAX_TIME: u64 = (1 << 63) - 1;
/// The most keys that an insertion may walk past in a list of the wheel. The limit is low because
/// each step reads a large slot.
const MAX_WALK: usize = 2;
/// A queue gets its wheel once it has this many slots.
const SLOTS_WITHOUT_WHEEL: usize = if cfg!(test) { 6 } else { 24 };
/// Once the heap has this many keys, it accepts no keys beyond the page of its first key. Those go
/// to `pages`.
const FULL_HEAP: usize = if cfg!(test) { 4 } else { 1_024 };

#[expect(
    clippy::cast_possible_truncation,
    reason = "each method extracts some of the key's bits"
)]
impl QueueKey {
    fn at(self) -> SimTime {
        SimTime((self.0 >> 64) as u64)
    }

    fn slot(self) -> u32 {
        self.0 as u32 % (1 << SLOT_BITS)
    }

    fn tick(self) -> u64 {
        self.at().as_nanos() >> TICK_BITS
    }

    fn list(self) -> usize {
        self.tick() as usize % TICKS
    }

    fn page(self) -> u64 {
        self.at().as_nanos() >> PAGE_BITS
    }
}

#[inline]
fn earlier(one: QueueKey, other: QueueKey) -> QueueKey {
    std::hint::select_unpredictable(one < other, one, other)
}

impl TimingWheel {
    /// Inserts a key that is newer than all others. Returns the slot after it in its list, or
    /// `None` if it does not fit.
    #[inline]
    fn insert<T>(&mut self, key: QueueKey, slots: &mut [QueueSlot<T>]) -> Option<u32> {
        if key.tick().wrapping_sub(self.tick) >= TICKS as u64 {
            return None;
        }
        let head = self.heads[key.list()];
        let next = if slots
            .get(head as usize)
            .is_some_and(|head| head.key.at() <= key.at())
        {
            insert_after(head, key, slots)?
        } else {
            self.filled[key.list() / 64] |= 1 << (key.list() % 64);
            std::mem::replace(&mut self.heads[key.list()], key.slot())
        };
        self.len += 1;
        Some(next)
    }

    /// Moves the wheel to the time of `key` and removes the key, whose successor in its list is
    /// `next`. Returns false if the key is not in the wheel.
    #[inline]
    fn advance(&mut self, key: QueueKey, next: u32) -> bool {
        self.tick = key.tick();
        let is_here = self.heads[key.list()] == key.slot();
        if is_here {
            self.heads[key.list()] = next;
            // This clears the bit of a list that is now empty. It avoids a branch, which the
            // processor could not predict.
            self.filled[key.list() / 64] ^= u64::from(next == NO_SLOT) << (key.list() % 64);
            self.len -= 1;
        }
        is_here
    }

    /// Returns the first slot of the first list from `now` on that is not empty.
    #[inline]
    fn first(&self, now: usize) -> u32 {
        let mut list = now;
        let mut bits = self.filled[now / 64] >> (now % 64);
        while bits == 0 && self.len > 0 {
            list = (list / 64 + 1) * 64 % TICKS;
            bits = self.filled[list / 64];
        }
        self.heads[(list + bits.trailing_zeros() as usize) % TICKS]
    }
}

/// As [`TimingWheel::insert`], for a key that is not earlier than the first of its list.
#[inline(never)]
fn insert_after<T>(mut before: u32, key: QueueKey, slots: &mut [QueueSlot<T>]) -> Option<u32> {
    for _ in 0..MAX_WALK {
        let next = slots[before as usize].next;
        if slots
            .get(next as usize)
            .is_none_or(|next| key.at() < next.key.at())
        {
            slots[before as usize].next = key.slot();
            return Some(next);
        }
        before = next;
    }
    None
}

impl<T> Default for EventQueue<T> {
    fn default() -> Self {
        Self {
            first: NO_KEY,
            wheel: None,
            heap: BinaryHeap::with_capacity(12),
            pages: BTreeMap::new(),
            pushed: 0,
            popped: 0,
            slots: Vec::with_capacity(12),
            free: NO_SLOT,
        }
    }
}

impl<T> EventQueue<T> {
    /// Adds an event and returns its slot. `at` must not be earlier than the last event that was
    /// popped.
    #[inline]
    pub fn push(&mut self, at: SimTime, payload: T) -> u32 {
        let index = if self.free == NO_SLOT {
            self.add_slot()
        } else {
            self.free
        };
        let low = self.pushed << SLOT_BITS | u64::from(index);
        let key = QueueKey(u128::from(at.as_nanos().min(MAX_TIME)) << 64 | u128::from(low));
        self.first = earlier(self.first, key);
        self.pushed += 1;

        let next = self
            .wheel
            .as_mut()
            .and_then(|wheel| wheel.insert(key, &mut self.slots));
        let next = next.unwrap_or_else(|| self.push_far(key));

        let slot = &mut self.slots[index as usize];
        self.free = slot.next;
        slot.next = next;
        slot.key = key;
        slot.payload = Some(payload);
        index
    }

    #[cold]
    fn add_slot(&mut self) -> u32 {
        let slot = u32::try_from(self.slots.len())
            .ok()
            .filter(|slot| slot >> SLOT_BITS == 0);
        self.slots.push(QueueSlot {
            key: NO_KEY,
            next: NO_SLOT,
            payload: None,
        });
        if self.slots.len() == SLOTS_WITHOUT_WHEEL {
            // This tick is so far away that no key fits the wheel until the next pop sets the real
            // tick.
            let tick = u64::MAX / 2;
            let heads = [NO_SLOT; TICKS];
            let filled = [0; TICKS / 64];
            self.wheel = Some(Box::new(TimingWheel {
                tick,
                heads,
                filled,
                len: 0,
            }));
        }
        slot.expect("fewer than 67 million events are pending")
    }

    /// Adds a key that does not fit the wheel. Returns [`NO_SLOT`], because it has no successor in
    /// a list.
    #[inline(never)]
    fn push_far(&mut self, key: QueueKey) -> u32 {
        if self.heap.len() >= FULL_HEAP && key.page() > self.first_in_heap().page() {
            self.pages.entry(key.page()).or_default().push(Reverse(key));
        } else {
            self.heap.push(Reverse(key));
        }
        NO_SLOT
    }

    fn first_in_heap(&self) -> QueueKey {
        self.heap.peek().map_or(NO_KEY, |first| first.0)
    }

    #[inline]
    pub(crate) fn next_at(&self) -> Option<SimTime> {
        Some(self.first.at()).filter(|at| at.as_nanos() <= MAX_TIME)
    }

    /// Returns the earliest event with its time.
    pub(crate) fn peek(&self) -> Option<(SimTime, &T)> {
        Some((self.next_at()?, self.get(self.first.slot())?))
    }

    /// Removes the earliest event and returns it with its time.
    #[inline]
    pub fn pop(&mut self) -> Option<(SimTime, T)> {
        let at = self.next_at()?;
        let key = self.first;
        let next = std::mem::replace(&mut self.slots[key.slot() as usize].next, self.free);
        self.free = key.slot();
        self.popped += 1;

        if !self
            .wheel
            .as_mut()
            .is_some_and(|wheel| wheel.advance(key, next))
        {
            self.pop_far();
        }

        let near = self
            .wheel
            .as_ref()
            .and_then(|wheel| self.slots.get(wheel.first(key.list()) as usize));
        self.first = earlier(near.map_or(NO_KEY, |slot| slot.key), self.first_in_heap());
        let payload = self.slots[key.slot() as usize].payload.take()?;
        Some((at, payload))
    }

    #[inline(never)]
    fn pop_far(&mut self) {
        self.heap.pop();
        let first = self.first_in_heap().page();
        if let Some(page) = self.pages.first_entry().filter(|page| *page.key() <= first) {
            self.heap.extend(page.remove());
        }
    }

    /// Removes an event for which `wanted` is true, and returns it with its time. This searches all
    /// pending events.
    pub(crate) fn take(&mut self, wanted: impl Fn(&T) -> bool) -> Option<(SimTime, T)> {
        let slot = self
            .slots
            .iter_mut()
            .find(|slot| slot.payload.as_ref().is_some_and(&wanted))?;
        let taken = (slot.key.at(), slot.payload.take()?);
        slot.next = self.free;
        self.free = slot.key.slot();
        self.popped += 1;

        // The key could be anywhere, so move all remaining keys into a new heap.
        self.heap = self
            .slots
            .iter()
            .filter(|slot| slot.payload.is_some())
            .map(|slot| Reverse(slot.key))
            .collect();
        self.first = self.first_in_heap();
        self.pages = BTreeMap::new();
        if let Some(wheel) = &mut self.wheel {
            wheel.heads = [NO_SLOT; TICKS];
            wheel.filled = [0; TICKS / 64];
            wheel.len = 0;
        }
        Some(taken)
    }

    pub(crate) fn len(&self) -> u64 {
        self.pushed - self.popped
    }

    /// Returns the largest number of events that were pending at once.
    pub(crate) fn slot_count(&self) -> usize {
        self.slots.len()
    }

    pub(crate) fn get(&self, slot: u32) -> Option<&T> {
        self.slots.get(slot as usize)?.payload.as_ref()
    }

    /// Returns the pending events with their slots.
    pub(crate) fn slots(&self) -> impl Iterator<Item = (u32, &T)> {
        (0..)
            .zip(&self.slots)
            .filter_map(|(index, slot)| Some((index, slot.payload.as_ref()?)))
    }

    /// Returns the pending events with their times, in no particular order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (SimTime, &T)> {
        self.slots
            .iter()
            .filter_map(|slot| Some((slot.key.at(), slot.payload.as_ref()?)))
    }
}

#[cfg(test)]
mod tests {
    use laggard_testkit_core::proptest_config;
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #![proptest_config(proptest_config(256))]

        #[test]
        fn leaves_in_order_of_time_then_of_arrival(
            steps in prop::collection::vec((0..9_usize, prop_oneof![0..6_u64, 0..500_u64, 0..1_u64 << 17, 0..1_u64 << 25, 0..1_u64 << 29, Just(u64::MAX)], 0..12_usize), 0..120),
        ) {
            let mut queue = EventQueue::default();
            let mut now = SimTime::ZERO;
            let mut count = 0;
            let mut pending: Vec<(SimTime, usize)> = Vec::new();
            for (pushed, after, left) in steps {
                for _ in 0..pushed {
                    let at = SimTime(now.0.saturating_add(after).min(MAX_TIME));
                    queue.push(at, count);
                    pending.push((at, count));
                    count += 1;
                }
                // Taking one event out must leave all others as they were.
                if left == 7 && !pending.is_empty() {
                    let taken = pending.remove(pending.len() / 2);
                    prop_assert_eq!(queue.take(|payload| *payload == taken.1), Some(taken));
                }
                for _ in 0..left {
                    let first = pending.iter().min().copied();
                    prop_assert_eq!((queue.next_at(), queue.len()), (first.map(|(at, _)| at), pending.len() as u64));
                    prop_assert_eq!(queue.pop(), first);
                    pending.retain(|payload| Some(*payload) != first);
                    now = first.map_or(now, |(at, _)| at);
                }
                let mut there: Vec<_> = queue.iter().map(|(at, payload)| (at, *payload)).collect();
                there.sort_unstable();
                pending.sort_unstable();
                prop_assert_eq!(&there, &pending);
            }
        }
    }
}
