//! The event queue: small keys over a slab of payloads. Events of one instant leave in the order of their arrival.
//!
//! ```text
//!   fresh    the events of the last step, unsorted until the next one          their delays are still being computed
//!   wheel    64 short sorted lists, one for each half millisecond from now     most messages
//!   heap     what is due later, or finds its list long                         timers, bursts
//!   pages    of 67 ms each, unsorted until they are due                        what a full heap need not sort yet
//! ```
//!
//! Varghese and Lauck, "Hashed and hierarchical timing wheels" (SOSP 1987).

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BinaryHeap},
};

use crate::base::{PushWith, SimTime};

#[derive(Debug, Clone)]
pub struct EventQueue<T> {
    /// The earliest of all keys.
    first: QueueKey,
    fresh: Vec<QueueKey>,
    wheel: TimingWheel,
    /// Its first key is earlier than every page.
    heap: BinaryHeap<Reverse<QueueKey>>,
    pages: QueuePages,
    /// The number of events so far.
    pushed: u64,
    slab: Vec<Option<T>>,
    free: Vec<u32>,
}

type QueuePages = BTreeMap<u64, Vec<Reverse<QueueKey>>>;

/// From the highest bits to the lowest: the time, the number of earlier events, the slot in the slab.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct QueueKey(u128);

#[derive(Debug, Clone)]
struct TimingWheel {
    /// The tick of the last event that has left the queue.
    tick: u64,
    /// The first key of each list.
    heads: [QueueKey; TICKS],
    /// One bit for each list that is not empty.
    filled: u64,
    /// By slot: the key after that one in its list.
    links: Vec<QueueKey>,
}

/// Later than every key.
const NO_KEY: QueueKey = QueueKey(u128::MAX);
/// Leaves 38 bits to count events.
const SLOT_BITS: u32 = 26;
const TICK_BITS: u32 = 19;
const TICKS: usize = 64;
const PAGE_BITS: u32 = 26;
/// Later events (after 292 years) are due at this time.
const MAX_TIME: u64 = (1 << 63) - 1;
/// A new key passes at most this many in its list.
const MAX_WALK: usize = 8;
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
    /// Inserts a key that is newer than all others. Returns false if it does not fit.
    #[inline]
    fn insert(&mut self, key: QueueKey) -> bool {
        if key.tick().wrapping_sub(self.tick) >= TICKS as u64 {
            return false;
        }
        let mut link = &mut self.heads[key.list()];
        for _ in 0..MAX_WALK {
            let next = *link;
            if key.at() < next.at() {
                *link = key;
                self.links[key.slot() as usize] = next;
                self.filled |= 1 << key.list();
                return true;
            }
            link = &mut self.links[next.slot() as usize];
        }
        false
    }

    /// Time has come to this key. Returns false if the wheel did not have it.
    #[inline]
    fn advance(&mut self, key: QueueKey) -> bool {
        self.tick = key.tick();
        let head = &mut self.heads[key.list()];
        let is_here = *head == key;
        if is_here {
            *head = self.links[key.slot() as usize];
            self.filled ^= u64::from(head.at() == NO_KEY.at()) << key.list();
        }
        is_here
    }

    #[inline]
    fn first(&self) -> QueueKey {
        let now = u32::try_from(self.tick % TICKS as u64).unwrap_or(0);
        self.heads[(now + self.filled.rotate_right(now).trailing_zeros()) as usize % TICKS]
    }

    fn keys(&self) -> impl Iterator<Item = QueueKey> {
        let is_key = |key: &QueueKey| *key != NO_KEY;
        let next = move |key: &QueueKey| Some(self.links[key.slot() as usize]).filter(is_key);
        let heads = self.heads.iter().copied().take_while(|_| self.filled != 0).filter(is_key);
        heads.flat_map(move |head| std::iter::successors(Some(head), next))
    }
}

impl<T> Default for EventQueue<T> {
    fn default() -> Self {
        // Enough for a small cluster.
        const SLOTS: usize = 16;
        let wheel =
            TimingWheel { tick: 0, heads: [NO_KEY; TICKS], filled: 0, links: Vec::with_capacity(SLOTS) };
        let (heap, pages) = (BinaryHeap::with_capacity(SLOTS), BTreeMap::new());
        let (slab, free) = (Vec::with_capacity(SLOTS), Vec::with_capacity(SLOTS));
        Self { first: NO_KEY, fresh: Vec::with_capacity(SLOTS), wheel, heap, pages, pushed: 0, slab, free }
    }
}

impl<T> EventQueue<T> {
    /// Returns the slot in the slab. No event may be due before one that has left.
    #[inline]
    pub fn push(&mut self, at: SimTime, payload: T) -> u32 {
        self.push_with(at, || payload)
    }

    /// As [`Self::push`]; a large payload is built where it stays.
    #[inline]
    pub(crate) fn push_with(&mut self, at: SimTime, payload: impl FnOnce() -> T) -> u32 {
        let slot = self.reserve(at);
        self.slab[slot as usize].get_or_insert_with(payload);
        slot
    }

    /// Enters a key for an empty slot.
    #[inline]
    fn reserve(&mut self, at: SimTime) -> u32 {
        let slot = self.free.pop().unwrap_or_else(|| self.add_slot());
        let low = self.pushed << SLOT_BITS | u64::from(slot);
        self.pushed += 1;
        let key = QueueKey(u128::from(at.0.min(MAX_TIME)) << 64 | u128::from(low));
        self.first = earlier(self.first, key);
        self.fresh.push_with(|| key);
        slot
    }

    #[cold]
    fn add_slot(&mut self) -> u32 {
        let slot = u32::try_from(self.slab.len()).ok().filter(|slot| slot >> SLOT_BITS == 0);
        self.slab.push(None);
        self.wheel.links.push(NO_KEY);
        slot.expect("fewer than 67 million events are pending")
    }

    #[inline(never)]
    fn push_far(heap: &mut BinaryHeap<Reverse<QueueKey>>, pages: &mut QueuePages, key: QueueKey) {
        if heap.len() >= FULL_HEAP && heap.peek().is_some_and(|first| key.page() > first.0.page()) {
            pages.entry(key.page()).or_default().push(Reverse(key));
        } else {
            heap.push(Reverse(key));
        }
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
        let (at, slot) = self.pop_key()?;
        Some((at, self.take_slot(slot)?))
    }

    /// The second half of [`Self::pop`]. Apart from its time, a large payload is copied once less.
    #[inline]
    pub(crate) fn take_slot(&mut self, slot: u32) -> Option<T> {
        self.free.push_with(|| slot);
        self.slab[slot as usize].take()
    }

    /// The time and the slot of the next event.
    #[inline]
    pub(crate) fn pop_key(&mut self) -> Option<(SimTime, u32)> {
        let (key, at) = (self.first, self.next_at()?);
        // The key is fresh if neither the wheel nor the heap has it.
        if !self.wheel.advance(key) && self.first_in_heap() == key {
            self.pop_far();
        }
        // The order of insertion decides between events of one instant.
        for &fresh in &self.fresh {
            if fresh != key && !self.wheel.insert(fresh) {
                Self::push_far(&mut self.heap, &mut self.pages, fresh);
            }
        }
        self.fresh.clear();
        self.first = earlier(self.wheel.first(), self.first_in_heap());
        Some((at, key.slot()))
    }

    #[inline(never)]
    fn pop_far(&mut self) {
        self.heap.pop();
        let first = self.first_in_heap().page();
        if let Some(page) = self.pages.first_entry().filter(|page| *page.key() <= first) {
            self.heap.extend(page.remove());
        }
    }

    fn keys(&self) -> impl Iterator<Item = QueueKey> {
        let far = self.heap.iter().chain(self.pages.values().flatten()).map(|key| key.0);
        self.wheel.keys().chain(far).chain(self.fresh.iter().copied())
    }

    /// Removes a payload that matches, and returns it with its time. Searches all of them.
    pub(crate) fn take(&mut self, wanted: impl Fn(&T) -> bool) -> Option<(SimTime, T)> {
        let key = self.keys().find(|key| self.get(key.slot()).is_some_and(&wanted))?;
        self.heap = self.keys().filter(|other| *other != key).map(Reverse).collect();
        (self.wheel.heads, self.wheel.filled, self.pages) = ([NO_KEY; TICKS], 0, BTreeMap::new());
        self.fresh.clear();
        self.first = self.first_in_heap();
        Some((key.at(), self.take_slot(key.slot())?))
    }

    pub(crate) fn len(&self) -> usize {
        self.slab.len() - self.free.len()
    }

    /// The largest number of events that were pending at once.
    pub(crate) fn slot_count(&self) -> usize {
        self.slab.len()
    }

    pub(crate) fn get(&self, slot: u32) -> Option<&T> {
        self.slab.get(slot as usize)?.as_ref()
    }

    /// Pending payloads by slot.
    pub(crate) fn slots(&self) -> impl Iterator<Item = (u32, &T)> {
        (0..).zip(&self.slab).filter_map(|(slot, payload)| Some((slot, payload.as_ref()?)))
    }

    /// Pending payloads with their times, in no particular order: sort before a result depends on it.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (SimTime, &T)> {
        self.keys().filter_map(|key| Some((key.at(), self.get(key.slot())?)))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn leaves_in_order_of_time_then_of_arrival(
            steps in prop::collection::vec((0..9_usize, prop_oneof![0..6_u64, 0..500_u64, 0..1_u64 << 25, 0..1_u64 << 29, Just(u64::MAX)], 0..12_usize), 0..120),
        ) {
            let mut queue = EventQueue::default();
            let (mut now, mut count) = (SimTime::ZERO, 0);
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
                    prop_assert_eq!((queue.next_at(), queue.len()), (first.map(|(at, _)| at), pending.len()));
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
