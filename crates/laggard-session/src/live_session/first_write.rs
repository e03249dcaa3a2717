//! Finds the moment at which the clock waits for the user's first write: just before it reaches
//! the first copy that its OK did not wait for.
//!
//! ```text
//!   oslo  ●━ OK ━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━
//!          ╲____________________________
//!   lima  ──────────────────────────────╲━━━━━━━━━━
//!                                    ▲   ▲
//!                                 stop   landing
//! ```
//!
//! A copy of the run goes ahead to find it, so it never depends on when the driver wakes.

use laggard_run::Timeline;
use laggard_sim::{EventKind, KeyId, SimDuration, SimTime, data::KeyState};
use laggard_view::diagram::Actor;

/// The copy of the run plays at most this many instants, because the user waits for the next frame.
const MAX_INSTANTS: usize = 4_000;
/// The part of its way that the write has left at the stop. It is then drawn beside its receiver.
const PERCENT_LEFT: u32 = 10;
/// The least time that is left at the stop, so that the caption does not round it away.
const MIN_TIME_LEFT: SimDuration = SimDuration::millis(5);

/// The next moment at which a stale copy catches up.
#[derive(Debug, Clone, Copy)]
pub(super) struct Landing {
    /// The replica, index or cache that holds the copy.
    pub(super) holder: Actor,
    pub(super) time: SimTime,
    /// The time at which the clock stops. It may have passed.
    pub(super) stop: SimTime,
}

impl Landing {
    /// Returns the next landing of a write of `key` that was submitted at `written`, unless no copy
    /// is stale or none catches up soon enough to tell.
    pub(super) fn find(timeline: &Timeline, key: KeyId, written: SimTime) -> Option<Self> {
        let mut ahead = timeline.copy(None);
        // No pause fits between the steps of one instant, so only whole instants are compared.
        ahead.finish_instant();
        let mut stale = stale_holders(&ahead, key);
        for _ in 0..MAX_INSTANTS {
            if stale.is_empty() || ahead.step_within(SimTime::MAX) != Ok(true) {
                break;
            }
            ahead.finish_instant();
            let still_stale = stale_holders(&ahead, key);
            if let Some(&holder) = stale.iter().find(|it| !still_stale.contains(it)) {
                let time = ahead.position().time;
                let since = departure(&ahead, holder).unwrap_or(written);
                let way = time.since(since);
                let left = time_left(timeline, way);
                let stop = SimTime::ZERO + time.since(SimTime::ZERO).saturating_sub(left);
                return Some(Self { holder, time, stop });
            }
            stale = still_stale;
        }
        None
    }
}

/// Returns the replicas, indexes and caches that would show their readers a stale value of `key`.
fn stale_holders(timeline: &Timeline, key: KeyId) -> Vec<Actor> {
    let simulation = timeline.simulation();
    let ledger = timeline.ledger();
    let is_stale = |held: &KeyState| ledger.staleness(key, held, simulation).is_some();
    let replicas =
        simulation
            .owners(key)
            .filter(|&node| match simulation.committed_state(node, key) {
                Some(committed) => is_stale(&committed),
                None => is_stale(simulation.held(node, key)),
            });
    let caches = simulation
        .cache_entries()
        .filter(|(_, cached, entry)| *cached == key && is_stale(&entry.value))
        .map(|(cache, ..)| Actor::Cache(cache));
    replicas.map(Actor::Replica).chain(caches).collect()
}

/// Returns the time at which a replica sent the message that has just reached `holder`, if any.
fn departure(timeline: &Timeline, holder: Actor) -> Option<SimTime> {
    let now = timeline.position().time;
    let mut facts = timeline.fact_log().facts().rev();
    let sent = facts.find(|fact| {
        matches!(fact.kind, EventKind::Sent { to, arrives, .. }
            if Actor::Replica(to) == holder && arrives == now)
    })?;
    Some(sent.position.time)
}

/// Returns how long before the end of its `way` the write is stopped. A read that is typed then must
/// get there first. It takes no time, except to ask a cache and to come back from it.
fn time_left(timeline: &Timeline, way: SimDuration) -> SimDuration {
    let cache = timeline.simulation().settings().cache.as_ref();
    let one_way = cache.map_or_default(|cache| cache.latency.tail_latency());
    let read = one_way + one_way + MIN_TIME_LEFT;
    way.scaled(PERCENT_LEFT).max(read)
}
