//! The event queue: small keys over a slab of payloads. Events of one instant leave in the order of their arrival.
//!
//! ```text
//!   wheel    sorted lists, one for each 33 µs of the next 67 ms      most messages of a busy run; few lists have two
//!   heap     what is due later, or finds its list long               timers, bursts, and all events of a small queue
//!   pages    of 67 ms each, unsorted until they are due              what a full heap need not sort yet
//! ```
//!
//! Varghese and Lauck, "Hashed and hierarchical timing wheels" (SOSP 1987).

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BinaryHeap},
};

use crate::base::SimTime;

#[derive(Debug, Clone)]
pub struct EventQueue<T> {
    /// The earliest of all keys.
    first: QueueKey,
    wheel: Option<Box<TimingWheel>>,
    /// Its first key is earlier than every page.
    heap: BinaryHeap<Reverse<QueueKey>>,
    pages: BTreeMap<u64, Vec<Reverse<QueueKey>>>,
    /// The number of events that have come, and of those that have left.
    pushed: u64,
    popped: u64,
    slots: Vec<QueueSlot<T>>,
    /// The first of the free slots.
    free: u32,
}

/// From the highest bits to the lowest: the time, the number of earlier events, the slot.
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

/// Later than every key.
const NO_KEY: QueueKey = QueueKey(u128::MAX);
const NO_SLOT: u32 = u32::MAX;
/// Leaves 38 bits to count events.
const SLOT_BITS: u32 = 26;
const TICK_BITS: u32 = 15;
const TICKS: usize = 2_048;
const PAGE_BITS: u32 = 26;
/// Later events (after 292 years) are due at this time.
const MAX_TIME: u64 = (1 << 63) - 1;
/// A new key passes at most this many in its list: each costs a look at a large slot.
const MAX_WALK: usize = 2;
/// A queue gets its wheel once it has this many slots.
const SLOTS_WITHOUT_WHEEL: usize = if cfg!(test) { 6 } else { 24 };
/// A heap of this size takes only the events of its first page.
const FULL_HEAP: usize = if cfg!(test) { 4 } else { 1_024 };

#[expect(clippy::cast_possible_truncation, reason = "each takes its own bits")]
impl QueueKey {
    fn at(self) -> SimTime {
        SimTime((self.0 >> 64) as u64)
    }

    fn slot(self) -> u32 {
        self.0 as u32 % (1 << SLOT_BITS)
    }

    fn tick(self) -> u64 {
        self.at().0 >> TICK_BITS
    }

    fn list(self) -> usize {
        self.tick() as usize % TICKS
    }

    fn page(self) -> u64 {
        self.at().0 >> PAGE_BITS
    }
}

#[inline]
fn earlier(one: QueueKey, other: QueueKey) -> QueueKey {
    std::hint::select_unpredictable(one < other, one, other)
}

impl TimingWheel {
    /// Inserts a key that is newer than all others. Returns the slot after it in its list; `None` if it does not fit.
    #[inline]
    fn insert<T>(&mut self, key: QueueKey, slots: &mut [QueueSlot<T>]) -> Option<u32> {
        (key.tick().wrapping_sub(self.tick) < TICKS as u64).then_some(())?;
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

    /// Time has come to this key; `next` follows it if it is in a list. Returns false if it is in none.
    #[inline]
    fn advance(&mut self, key: QueueKey, next: u32) -> bool {
        self.tick = key.tick();
        let is_here = self.heads[key.list()] == key.slot();
        if is_here {
            self.heads[key.list()] = next;
            self.filled[key.list() / 64] ^= u64::from(next == NO_SLOT) << (key.list() % 64);
            self.len -= 1;
        }
        is_here
    }

    /// The first slot of the first list from `now` on that is not empty.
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
        let heap = BinaryHeap::with_capacity(12);
        let slots = Vec::with_capacity(12);
        let first = NO_KEY;
        let pages = BTreeMap::new();
        Self {
            first,
            wheel: None,
            heap,
            pages,
            pushed: 0,
            popped: 0,
            slots,
            free: NO_SLOT,
        }
    }
}

impl<T> EventQueue<T> {
    /// Returns the slot. No event may be due before one that has left.
    #[inline]
    pub fn push(&mut self, at: SimTime, payload: T) -> u32 {
        let index = if self.free == NO_SLOT {
            self.add_slot()
        } else {
            self.free
        };
        let low = self.pushed << SLOT_BITS | u64::from(index);
        let key = QueueKey(u128::from(at.0.min(MAX_TIME)) << 64 | u128::from(low));
        self.first = earlier(self.first, key);
        self.pushed += 1;
        let next = self
            .wheel
            .as_mut()
            .and_then(|wheel| wheel.insert(key, &mut self.slots));
        let next = next.unwrap_or_else(|| self.push_far(key));
        let slot = &mut self.slots[index as usize];
        (self.free, slot.next, slot.key) = (slot.next, next, key);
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
            // No key fits before the next event leaves.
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

    /// Returns the slot after this key in its list: it has none.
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
        Some(self.first.at()).filter(|at| at.0 <= MAX_TIME)
    }

    #[inline]
    pub fn pop(&mut self) -> Option<(SimTime, T)> {
        let (key, at) = (self.first, self.next_at()?);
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

    /// Removes a payload that matches, and returns it with its time. Searches all of them.
    pub(crate) fn take(&mut self, wanted: impl Fn(&T) -> bool) -> Option<(SimTime, T)> {
        let slot = self
            .slots
            .iter_mut()
            .find(|slot| slot.payload.as_ref().is_some_and(&wanted))?;
        let taken = (slot.key.at(), slot.payload.take()?);
        (slot.next, self.free, self.popped) = (self.free, slot.key.slot(), self.popped + 1);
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

    /// The largest number of events that were pending at once.
    pub(crate) fn slot_count(&self) -> usize {
        self.slots.len()
    }

    pub(crate) fn get(&self, slot: u32) -> Option<&T> {
        self.slots.get(slot as usize)?.payload.as_ref()
    }

    /// Pending payloads by slot.
    pub(crate) fn slots(&self) -> impl Iterator<Item = (u32, &T)> {
        (0..)
            .zip(&self.slots)
            .filter_map(|(index, slot)| Some((index, slot.payload.as_ref()?)))
    }

    /// Pending payloads with their times, in no particular order: sort before a result depends on it.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (SimTime, &T)> {
        self.slots
            .iter()
            .filter_map(|slot| Some((slot.key.at(), slot.payload.as_ref()?)))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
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
                // One that is taken out leaves all others as they were.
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
