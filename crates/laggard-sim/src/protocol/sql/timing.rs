//! The fixed intervals that both the servers and the policy's idle rhythm depend on.

use crate::base::SimDuration;

/// Linux's shortest retransmission timeout, as measured on a LAN, without the round trip.
pub(super) const MIN_RTO: SimDuration = SimDuration::millis(208);
/// The interval at which an active PostgreSQL primary appends a record that changes no row
/// (PostgreSQL rules 3 and 29).
pub(super) const NOTE_INTERVAL: SimDuration = SimDuration::secs(15);
/// PostgreSQL: `wal_receiver_status_interval`.
pub(super) const STATUS_INTERVAL: SimDuration = SimDuration::secs(10);
