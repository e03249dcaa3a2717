//! Decides who gets a session slot (room for a client in the cluster), and which slots end. This module
//! reads no clock. Time passes through [`SlotLimits::advance`].
//!
//! Sixty phones behind one router look like one program that floods the server and discards its
//! cookies. However, a phone sends its secret back at once, and such a program does not. An address
//! may therefore take many slots, but may keep only a few unused ones.

use std::{cmp::Reverse, collections::BTreeMap, net::IpAddr, sync::Arc};

use axum::http::StatusCode;
use laggard_session::class::participants::{
    ClassState, GUARANTEED_SLOTS, SessionSlot, SlotKind, count_by_address,
};
use laggard_sim::scenario::limits::MAX_CLIENTS;

use crate::problem::HttpError;

/// The slots of each kind that one address may have. This is enough for a class behind one router.
const MAX_SLOTS: usize = 100;
/// After this time an unused slot ends, unless it is among the newest [`GUARANTEED_SLOTS`] of its address.
const UNUSED_SECS: u64 = 2 * 60;
/// If no slot is free, a newcomer may take a slot that has had no request for this long.
const IDLE_SECS: u64 = 10 * 60;
const SESSION_SECS: u64 = 30 * 60;
/// The idle time after which a participant's slot ends. A phone may sleep through a whole lecture.
const PARTICIPANT_SECS: u64 = 3 * 60 * 60;
/// An address that has used up its share of a [`RunResource`] may spend one more unit after this
/// time.
pub(crate) const REFILL_SECS: u64 = 10;

#[derive(Debug, Default)]
pub(crate) struct SlotLimits {
    /// Seconds since the server began.
    now: u64,
    /// The activity of each slot, keyed by its secret.
    activity: BTreeMap<String, SlotActivity>,
    spent: BTreeMap<(IpAddr, RunResource), u32>,
}

/// A resource that a run never gets back once it is spent. A run has 10,000 of each.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum RunResource {
    /// The record of a client that has left, which stays in the history.
    FormerClient(SlotKind),
    Key,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SlotRefusal {
    /// The address uses [`MAX_SLOTS`] of this kind.
    AddressFull,
    ClassFull,
    Exhausted(RunResource),
}

/// Whether the cluster can take one more client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ClusterRoom {
    Free,
    Full,
}

/// Marks a slot as busy while a request or an open page holds it.
#[derive(Debug, Clone, Default)]
pub(crate) struct BusyGuard(Arc<()>);

#[derive(Debug)]
struct SlotActivity {
    last_seen: u64,
    /// True once a request has sent the slot's secret.
    is_used: bool,
    guard: BusyGuard,
}

/// How much a slot is used. Slots are displaced in this order, and within one variant the slot
/// with the oldest request goes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum SlotUsage {
    Unused {
        last_seen: u64,
    },
    Idle {
        last_seen: u64,
    },
    Active {
        last_seen: u64,
    },
    /// A request or an open page holds the slot, or it has no recorded activity yet.
    Busy,
}

impl SlotUsage {
    fn is_spare(self) -> bool {
        matches!(self, Self::Unused { .. } | Self::Idle { .. })
    }
}

impl SlotLimits {
    /// Records a new slot.
    pub(crate) fn begin(&mut self, secret: &str) -> BusyGuard {
        let guard = BusyGuard::default();
        let activity = SlotActivity {
            last_seen: self.now,
            is_used: false,
            guard: guard.clone(),
        };
        self.activity.insert(secret.to_owned(), activity);
        guard
    }

    /// Records a request that has sent the secret of a slot.
    pub(crate) fn visit(&mut self, secret: &str) -> BusyGuard {
        let guard = self
            .activity
            .get(secret)
            .map_or_default(|activity| activity.guard.clone());
        let activity = SlotActivity {
            last_seen: self.now,
            is_used: true,
            guard: guard.clone(),
        };
        self.activity.insert(secret.to_owned(), activity);
        guard
    }

    /// Returns the slot that must end before a newcomer can get one, or `None` if one is free.
    pub(crate) fn make_room<'a>(
        &self,
        class: &'a ClassState,
        address: Option<IpAddr>,
        kind: SlotKind,
        room: ClusterRoom,
    ) -> Result<Option<SessionSlot<'a>>, SlotRefusal> {
        self.check(address, RunResource::FormerClient(kind))?;
        let own = || {
            class
                .slots()
                .filter(|slot| slot.address == address && slot.kind == kind)
        };

        let is_spare = |slot: &SessionSlot<'_>| self.usage(slot).is_spare();
        if address.is_some() && own().count() >= MAX_SLOTS {
            let spare = own().filter(is_spare).min_by_key(|slot| self.usage(slot));
            return spare.map(Some).ok_or(SlotRefusal::AddressFull);
        }

        if room == ClusterRoom::Free {
            return Ok(None);
        }

        // The address with the most slots gives one up.
        let counts = count_by_address(class.slots());
        let fair_share = GUARANTEED_SLOTS.max(counts.get(&address).map_or(1, |count| count + 1));
        let candidates = class
            .slots()
            .filter(|slot| is_spare(slot) || counts[&slot.address] > fair_share);
        let first =
            candidates.min_by_key(|slot| (Reverse(counts[&slot.address]), self.usage(slot)));
        first.map(Some).ok_or(SlotRefusal::ClassFull)
    }

    /// Fails if the address has used up its share of the resource.
    pub(crate) fn check(
        &self,
        address: Option<IpAddr>,
        resource: RunResource,
    ) -> Result<(), SlotRefusal> {
        let share = if resource == RunResource::Key {
            1_000
        } else {
            100
        };
        let spent = address.and_then(|address| self.spent.get(&(address, resource)));
        let is_exhausted = spent.is_some_and(|spent| *spent >= share);
        if is_exhausted {
            Err(SlotRefusal::Exhausted(resource))
        } else {
            Ok(())
        }
    }

    pub(crate) fn spend(&mut self, address: Option<IpAddr>, resource: RunResource) {
        if let Some(address) = address {
            *self.spent.entry((address, resource)).or_default() += 1;
        }
    }

    /// Lets [`REFILL_SECS`] pass. Returns the slots that have expired.
    pub(crate) fn advance<'a>(&mut self, class: &'a ClassState) -> Vec<SessionSlot<'a>> {
        self.now += REFILL_SECS;
        self.spent.retain(|_, spent| {
            *spent -= 1;
            *spent > 0
        });

        let mut previous = std::mem::take(&mut self.activity);
        let mut unused: BTreeMap<IpAddr, usize> = BTreeMap::new();
        let slots: Vec<SessionSlot<'a>> = class.slots().collect();
        let mut expired = Vec::new();
        for slot in slots.into_iter().rev() {
            // A slot from before a restart has no activity yet.
            let restored = || SlotActivity {
                last_seen: self.now,
                is_used: true,
                guard: BusyGuard::default(),
            };
            let mut activity = previous.remove(slot.secret).unwrap_or_else(restored);
            if activity.is_busy() {
                activity.last_seen = self.now;
            }

            let mut lifetime = if slot.kind == SlotKind::Session {
                SESSION_SECS
            } else {
                PARTICIPANT_SECS
            };
            if !activity.is_used
                && let Some(address) = slot.address
            {
                let newer = unused.entry(address).or_default();
                if *newer >= GUARANTEED_SLOTS {
                    lifetime = UNUSED_SECS;
                }
                *newer += 1;
            }

            if self.now - activity.last_seen > lifetime {
                expired.push(slot);
            }
            self.activity.insert(slot.secret.to_owned(), activity);
        }
        expired
    }

    fn usage(&self, slot: &SessionSlot<'_>) -> SlotUsage {
        let Some(activity) = self.activity.get(slot.secret) else {
            return SlotUsage::Busy;
        };
        let last_seen = activity.last_seen;
        if activity.is_busy() {
            SlotUsage::Busy
        } else if !activity.is_used {
            SlotUsage::Unused { last_seen }
        } else if self.now - last_seen > IDLE_SECS {
            SlotUsage::Idle { last_seen }
        } else {
            SlotUsage::Active { last_seen }
        }
    }
}

impl SlotActivity {
    fn is_busy(&self) -> bool {
        let BusyGuard(holders) = &self.guard;
        Arc::strong_count(holders) > 1
    }
}

impl From<SlotRefusal> for HttpError {
    fn from(refusal: SlotRefusal) -> Self {
        let full =
            |detail: String, advice| Self::new(StatusCode::INSUFFICIENT_STORAGE, detail, advice);
        let exhausted = |detail| Self::too_many_requests(REFILL_SECS, detail);
        match refusal {
            SlotRefusal::AddressFull => full(
                format!("Your address already has {MAX_SLOTS} sessions."),
                "Continue one of your sessions, or try again when one has ended.",
            ),
            SlotRefusal::ClassFull => full(
                format!("The class is full: it is limited to {MAX_CLIENTS} participants."),
                "Try again when another participant has left.",
            ),
            SlotRefusal::Exhausted(RunResource::FormerClient(_)) => {
                exhausted("Too many clients from your address have joined and left.")
            }
            SlotRefusal::Exhausted(RunResource::Key) => {
                exhausted("Too many new keys came from your address.")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use laggard_session::class::participants::Classroom;

    use super::*;

    /// A class in which each phone has a number, which is also its name and its secret.
    #[derive(Default)]
    struct TestClass {
        class: Classroom,
        limits: SlotLimits,
    }

    fn address(host: u8) -> IpAddr {
        [10, 0, 0, host].into()
    }

    impl TestClass {
        fn join(&mut self, host: u8, phones: Range<usize>) {
            for phone in phones.map(|phone| phone.to_string()) {
                self.class
                    .join(Some(address(host)), &format!("p{phone}"), &phone)
                    .expect("a slot");
                self.limits.begin(&phone);
            }
        }

        fn visit(&mut self, phones: Range<usize>) -> Vec<BusyGuard> {
            phones
                .map(|phone| self.limits.visit(&phone.to_string()))
                .collect()
        }

        fn gives_way(&self, host: u8, room: ClusterRoom) -> Result<Option<usize>, SlotRefusal> {
            let class = self.class.state();
            let slot =
                self.limits
                    .make_room(&class, Some(address(host)), SlotKind::Participant, room)?;
            Ok(slot.map(|slot| slot.secret.parse().expect("a number")))
        }

        /// Returns the number of slots that remain.
        fn wait(&mut self, seconds: u64) -> usize {
            for _ in 0..=seconds / REFILL_SECS {
                let class = self.class.state();
                for slot in self.limits.advance(&class) {
                    self.class.leave(slot.secret);
                }
            }
            self.class.state().slots().count()
        }
    }

    #[test]
    fn an_address_keeps_the_slots_that_it_uses_and_a_few_more() {
        let mut test = TestClass::default();
        test.join(1, 0..MAX_SLOTS);
        let open_pages = test.visit(0..10);
        test.visit(10..60);
        assert_eq!(test.gives_way(1, ClusterRoom::Free), Ok(Some(60)));
        assert_eq!(test.wait(UNUSED_SECS), 60 + GUARANTEED_SLOTS);
        assert_eq!(test.wait(PARTICIPANT_SECS), 10);
        drop(open_pages);
        assert_eq!(test.wait(PARTICIPANT_SECS), 0);
    }

    #[test]
    fn a_full_address_waits_for_an_idle_slot_and_other_addresses_do_not() {
        let mut test = TestClass::default();
        test.join(1, 0..MAX_SLOTS);
        test.visit(0..MAX_SLOTS);
        assert_eq!(
            test.gives_way(1, ClusterRoom::Free),
            Err(SlotRefusal::AddressFull)
        );
        assert_eq!(test.gives_way(2, ClusterRoom::Free), Ok(None));
        let _open_pages = test.visit(0..7);
        test.wait(IDLE_SECS);
        assert_eq!(test.gives_way(1, ClusterRoom::Free), Ok(Some(7)));
    }

    #[test]
    fn in_a_full_class_the_largest_crowd_gives_way() {
        let mut test = TestClass::default();
        test.join(1, 0..GUARANTEED_SLOTS);
        let _few = test.visit(0..GUARANTEED_SLOTS);
        assert_eq!(
            test.gives_way(9, ClusterRoom::Full),
            Err(SlotRefusal::ClassFull)
        );
        test.join(2, 10..20);
        test.join(3, 20..40);
        let _many = test.visit(10..40);
        assert_eq!(test.gives_way(9, ClusterRoom::Full), Ok(Some(20)));
        assert_eq!(
            test.gives_way(3, ClusterRoom::Full),
            Err(SlotRefusal::ClassFull)
        );
    }

    #[test]
    fn an_address_that_joins_and_leaves_without_end_is_slowed_down() {
        let mut test = TestClass::default();
        let resource = RunResource::FormerClient(SlotKind::Participant);
        for _ in 0..100 {
            test.limits.spend(Some(address(1)), resource);
        }
        assert_eq!(
            test.gives_way(1, ClusterRoom::Free),
            Err(SlotRefusal::Exhausted(resource))
        );
        assert_eq!(test.gives_way(2, ClusterRoom::Free), Ok(None));
        test.wait(0);
        assert_eq!(test.gives_way(1, ClusterRoom::Free), Ok(None));
    }
}
