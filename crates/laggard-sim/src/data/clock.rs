//! Clocks that stamp writes: by the wall clock, by Lamport's rule, or both at once (hybrid).
//!
//! ```text
//!            local event or send            receive m
//! lamport    t + 1                          max(t, m) + 1
//! hlc        l = max(l', pt)                l = max(l', l.m, pt)
//!            c = c' + 1 if l = l', else 0   c = max(c', c.m) + 1, c' + 1, c.m + 1 or 0, by the source of l
//! ```
//!
//! Lamport, "Time, clocks, and the ordering of events in a distributed system" (1978); Kulkarni,
//! Demirbas, Madappa, Avva and Leone, "Logical physical clocks" (OPODIS 2014), algorithm of figure
//! 5. A bounded hybrid clock ignores stamps too far ahead of its wall clock, so one wrong clock
//! cannot drag it along.

use serde::{Deserialize, Serialize};

use super::Timestamp;
use crate::base::{LocalTime, SimDuration};

/// The clocks that stamp writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", schemars(rename = "ClocksName"))]
pub enum ClockKind {
    /// Each coordinator's own clock, right or wrong.
    #[default]
    Physical,
    /// Hybrid logical clocks: the replica's own clock, moved ahead by every later stamp that it receives.
    Hlc,
    /// Lamport's counters, which every message advances. They do not measure time.
    Lamport,
    /// Works like [`Self::Hlc`], but a replica refuses timestamps that are more than `max_drift`
    /// ahead of its own clock.
    // TinyBase does this since 9.5.
    #[serde(skip)]
    BoundedHlc {
        /// How far a timestamp may be ahead of the replica's wall clock.
        max_drift: SimDuration,
    },
}

impl ClockKind {
    /// Returns true if replicas accept every stamp.
    pub(crate) fn accepts_all(self) -> bool {
        !matches!(self, Self::BoundedHlc { .. })
    }

    /// Returns true if a replica accepts this stamp from elsewhere while its own clock shows
    /// `physical`.
    pub fn accepts(self, stamp: Timestamp, physical: LocalTime) -> bool {
        let Self::BoundedHlc { max_drift } = self else {
            return true;
        };
        i128::from(stamp.time) - i128::from(physical.0) <= i128::from(max_drift.0)
    }
}

/// One replica's clock: the last stamp that it issued, sent or received.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct TimestampGenerator {
    last: Timestamp,
}

impl Default for TimestampGenerator {
    fn default() -> Self {
        Self {
            last: Timestamp::at(i64::MIN),
        }
    }
}

impl TimestampGenerator {
    /// Returns the last stamp issued, sent or received. Every message carries it.
    pub(crate) fn last(self) -> Timestamp {
        self.last
    }

    /// Returns the timestamp of a write that is made now. A physical clock gives the local time,
    /// but never the same timestamp twice, as in Cassandra. So a replica's own writes stay in order
    /// even if its clock is set back.
    pub(crate) fn stamp_write(&mut self, clocks: ClockKind, physical: LocalTime) -> Timestamp {
        if clocks != ClockKind::Physical {
            return self.tick(clocks, physical);
        }
        self.last = Timestamp::at(physical.0.max(self.last.time.saturating_add(1)));
        self.last
    }

    /// Works like [`Self::stamp_write`], but the result is also later than `last`.
    pub(crate) fn stamp_write_after(
        &mut self,
        last: Option<Timestamp>,
        clocks: ClockKind,
        physical: LocalTime,
    ) -> Timestamp {
        let stamp = self.stamp_write(clocks, physical);
        if let Some(last) = last.filter(|last| stamp <= *last) {
            self.last = last.next();
        }
        self.last
    }

    /// Counts a local event, such as sending a message. Physical clocks ignore it.
    pub(crate) fn tick(&mut self, clocks: ClockKind, physical: LocalTime) -> Timestamp {
        self.advance_past(self.last, clocks, physical);
        self.last
    }

    /// Takes in the stamp of a message or a client. Physical clocks ignore it.
    pub(crate) fn on_receive(
        &mut self,
        clocks: ClockKind,
        received: Timestamp,
        physical: LocalTime,
    ) {
        if clocks.accepts(received, physical) {
            self.advance_past(received, clocks, physical);
        }
    }

    /// Moves a logical clock beyond both its own last timestamp and `received`.
    fn advance_past(&mut self, received: Timestamp, clocks: ClockKind, physical: LocalTime) {
        match clocks {
            ClockKind::Physical => {}
            ClockKind::Lamport => {
                self.last =
                    Timestamp::at(self.last.time.max(received.time).max(0).saturating_add(1));
            }
            ClockKind::Hlc | ClockKind::BoundedHlc { .. } => {
                let before = self.last;
                let time = before.time.max(received.time).max(physical.0);
                let count = match (time == before.time, time == received.time) {
                    (true, true) => before.count.max(received.count).saturating_add(1),
                    (true, false) => before.count.saturating_add(1),
                    (false, true) => received.count.saturating_add(1),
                    (false, false) => 0,
                };
                self.last = Timestamp { time, count };
            }
        }
    }

    /// Handles a crash. A physical clock keeps running but forgets its last timestamp. A logical
    /// clock is stored with the data, because it would otherwise run backwards.
    pub(crate) fn crash(&mut self, clocks: ClockKind) {
        if clocks == ClockKind::Physical {
            *self = Self::default();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(time: i64, count: u32) -> Timestamp {
        Timestamp { time, count }
    }

    #[test]
    fn a_lamport_clock_counts_and_jumps_past_received_stamps() {
        let mut clock = TimestampGenerator::default();
        assert_eq!(clock.tick(ClockKind::Lamport, LocalTime(99)), at(1, 0));
        clock.on_receive(ClockKind::Lamport, at(7, 0), LocalTime(99));
        assert_eq!(clock.last(), at(8, 0));
        clock.on_receive(ClockKind::Lamport, at(3, 0), LocalTime(99));
        assert_eq!(
            clock.stamp_write(ClockKind::Lamport, LocalTime(0)),
            at(10, 0)
        );
    }

    #[test]
    fn hlc_follows_every_branch_of_its_rule() {
        let hear = |mine, theirs, physical| {
            let mut clock = TimestampGenerator { last: mine };
            clock.on_receive(ClockKind::Hlc, theirs, LocalTime(physical));
            clock.last()
        };
        assert_eq!(hear(at(5, 2), at(5, 4), 3), at(5, 5), "l = l' = l.m");
        assert_eq!(hear(at(5, 2), at(4, 9), 3), at(5, 3), "l = l'");
        assert_eq!(hear(at(4, 2), at(5, 4), 3), at(5, 5), "l = l.m");
        assert_eq!(hear(at(4, 2), at(5, 4), 6), at(6, 0), "physical time leads");
        let mut clock = TimestampGenerator { last: at(5, 2) };
        assert_eq!(clock.tick(ClockKind::Hlc, LocalTime(4)), at(5, 3));
        assert_eq!(clock.tick(ClockKind::Hlc, LocalTime(6)), at(6, 0));
    }

    #[test]
    fn a_physical_clock_ignores_messages_and_never_gives_a_stamp_twice() {
        let mut clock = TimestampGenerator::default();
        assert_eq!(
            clock.stamp_write(ClockKind::Physical, LocalTime(5)),
            at(5, 0)
        );
        clock.on_receive(ClockKind::Physical, at(90, 0), LocalTime(5));
        assert_eq!(
            clock.stamp_write(ClockKind::Physical, LocalTime(5)),
            at(6, 0)
        );
        clock.crash(ClockKind::Physical);
        assert_eq!(
            clock.stamp_write(ClockKind::Physical, LocalTime(2)),
            at(2, 0)
        );
    }
}
