//! How far the latest write has spread, and in how many rounds of gossip.

use laggard_sim::{NodeId, SimDuration, SimTime, data::Version};

use crate::snapshot::{MaskedSnapshot, gossip_scaling::MAX_ROUNDS};

/// How the latest write of a key has spread.
#[derive(Debug, Clone, PartialEq)]
pub struct Spread<'a> {
    /// The write.
    pub version: &'a Version,
    /// The replica that accepted it.
    pub origin: NodeId,
    /// The time at which it was accepted.
    pub start: SimTime,
    /// The number of replicas of the key.
    pub copies: usize,
    /// The time that it took to each replica that has it, the shortest first.
    pub delays: Vec<SimDuration>,
}

impl<'a> Spread<'a> {
    /// Returns `None` before the first write of the focused key, and while a question hides a replica.
    pub fn of(snapshot: &'a MaskedSnapshot) -> Option<Self> {
        if snapshot.hidden_replica().is_some() {
            return None;
        }
        let simulation = snapshot.run.simulation();
        let key = snapshot.focus.key;
        let records = snapshot.run.ledger().records(key);
        // A replica also counts as having a write if it holds another write that beats it, so the
        // winning write is followed.
        let settings = simulation.settings();
        let last_write_wins =
            settings.conflict_resolution(key).uses_timestamps() && !settings.is_crdt(key);
        let record = if last_write_wins {
            records.max_by(|one, other| one.version.last_write_order(&other.version))?
        } else {
            records.last()?
        };

        let start = record.accepted.time;
        let mut delays: Vec<SimDuration> = simulation
            .owners(key)
            .filter_map(|node| Some(record.reflected(node)?.since(start)))
            .collect();
        delays.sort_unstable();
        Some(Self {
            version: &record.version,
            origin: record.coordinator,
            start,
            copies: simulation.owners(key).count(),
            delays,
        })
    }

    /// Returns how many replicas had the write at first, and after each round of length `period`. The
    /// last round is the one in which it reached all of them, or else the last that is over by `now`.
    pub fn counts(&self, period: SimDuration, now: SimTime) -> Vec<usize> {
        let mut counts = Vec::new();
        for round in 0..=MAX_ROUNDS {
            let count = self
                .delays
                .partition_point(|delay| *delay <= period * round);
            let is_everywhere = count == self.copies;
            if is_everywhere || self.start + period * round <= now {
                counts.push(count);
            }
            if is_everywhere {
                break;
            }
        }
        counts
    }
}
