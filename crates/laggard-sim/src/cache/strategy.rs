//! The well-known ways to keep a cache up to date, each as a few settings
//! (`docs/caches.md#strategies`).

use super::{CacheChange, CachePolicy, FillRule, WriteRule};
use crate::{
    action::ClusterSettings,
    base::{NodeId, SimDuration},
};

/// The TTL with which the strategies were measured.
const TTL: SimDuration = SimDuration::secs(2);
/// The time of the second delete and of the loads from the primary, as measured.
const WINDOW: SimDuration = SimDuration::millis(500);

/// A way to keep a cache up to date.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CacheStrategy {
    /// The writer deletes the key, and then commits.
    DeleteFirst,
    /// The writer commits, and then deletes the key.
    Delete,
    /// The writer commits, and then sets the key.
    Set,
    /// As [`Self::Set`], and readers fill only an absent key.
    SetAndFillIfAbsent,
    /// As [`Self::Delete`], and entries expire after 2 s.
    Ttl,
    /// As [`Self::Delete`], and the writer deletes again after 0.5 s.
    SecondDelete,
    /// As [`Self::Delete`], and readers share a load.
    SingleFlight,
    /// As [`Self::Delete`], and a fill needs a lease.
    Lease,
    /// As [`Self::Lease`], and loads go to the primary for 0.5 s after a write.
    LeaseAndPrimary,
    /// Writers and readers store only a newer version.
    Versioned,
    /// As [`Self::Lease`], and a watcher of a replica's log deletes the keys that change.
    LeaseAndWatcher,
}

impl CacheStrategy {
    /// Every strategy, in the order of the table in the book.
    pub const ALL: [Self; 11] = [
        Self::DeleteFirst,
        Self::Delete,
        Self::Set,
        Self::SetAndFillIfAbsent,
        Self::Ttl,
        Self::SecondDelete,
        Self::SingleFlight,
        Self::Lease,
        Self::LeaseAndPrimary,
        Self::Versioned,
        Self::LeaseAndWatcher,
    ];

    /// Returns the value or the key that sets the strategy apart in the section `cache` of a preset.
    pub fn name(self) -> &'static str {
        match self {
            Self::DeleteFirst => "delete_first",
            Self::Delete => "delete",
            Self::Set => "set",
            Self::SetAndFillIfAbsent => "if_absent",
            Self::Ttl => "ttl",
            Self::SecondDelete => "delete_again_after",
            Self::SingleFlight => "single_flight",
            Self::Lease => "lease",
            Self::LeaseAndPrimary => "primary_after_write",
            Self::Versioned => "if_newer",
            Self::LeaseAndWatcher => "watch",
        }
    }

    /// Returns the change that replaces any other strategy by this one. `watched` is the replica
    /// that a watcher follows.
    pub fn change(self, watched: NodeId) -> CacheChange {
        let mut policy = CachePolicy::default();
        match self {
            Self::DeleteFirst => policy.on_write = WriteRule::DeleteFirst,
            Self::Delete => {}
            Self::Set => policy.on_write = WriteRule::Set,
            Self::SetAndFillIfAbsent => {
                policy.on_write = WriteRule::Set;
                policy.fill = FillRule::IfAbsent;
            }
            Self::Ttl => policy.ttl = Some(TTL),
            Self::SecondDelete => policy.delete_again_after = Some(WINDOW),
            Self::SingleFlight => policy.single_flight = true,
            Self::Lease => policy.fill = FillRule::Lease,
            Self::LeaseAndPrimary => {
                policy.fill = FillRule::Lease;
                policy.primary_after_write = Some(WINDOW);
            }
            Self::Versioned => {
                policy.on_write = WriteRule::Set;
                policy.fill = FillRule::IfNewer;
            }
            Self::LeaseAndWatcher => {
                policy.fill = FillRule::Lease;
                policy.watch = Some(watched);
            }
        }
        CacheChange {
            on_write: Some(policy.on_write),
            fill: Some(policy.fill),
            ttl: Some(policy.ttl),
            delete_again_after: Some(policy.delete_again_after),
            single_flight: Some(policy.single_flight),
            primary_after_write: Some(policy.primary_after_write),
            watch: Some(policy.watch),
            ..CacheChange::default()
        }
    }

    /// Returns the strategy that `policy` follows exactly, if any.
    pub fn of(policy: &CachePolicy) -> Option<Self> {
        let watched = policy.watch.unwrap_or_default();
        Self::ALL
            .into_iter()
            .find(|strategy| strategy.change(watched).applied_to(policy) == *policy)
    }

    /// Returns false if the strategy needs a primary, and the cluster has none to read at.
    pub fn is_possible(self, settings: &ClusterSettings) -> bool {
        self != Self::LeaseAndPrimary || settings.can_read_at_primary()
    }
}
