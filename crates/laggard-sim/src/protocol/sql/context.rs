//! The context that the handlers of a SQL server receive.

use std::ops::{Deref, DerefMut};

use super::{SqlEvent, SqlTimer, policy::SqlPolicy};
use crate::{
    base::{NodeId, RandomPurpose, RandomStream, SimDuration, SimTime},
    protocol::{EventKind, Timer, primary::ReplicationEvent, replica_protocol::ReplicaContext},
};

/// The measured range of the time that a task takes.
#[derive(Clone, Copy)]
pub(super) struct DurationRange {
    pub(super) shortest: SimDuration,
    pub(super) longest: SimDuration,
}

impl DurationRange {
    pub(super) const fn millis(shortest: u64, longest: u64) -> Self {
        Self {
            shortest: SimDuration::millis(shortest),
            longest: SimDuration::millis(longest),
        }
    }

    /// Draws a duration uniformly from the range.
    pub(super) fn sample(self, draws: &mut RandomStream) -> SimDuration {
        self.shortest + draws.duration_below(self.longest.saturating_sub(self.shortest))
    }
}

/// A [`ReplicaContext`] together with the settings of SQL servers.
pub(super) struct SqlContext<'c, 'd, 'a> {
    replica: &'c mut ReplicaContext<'d, 'a>,
    pub(super) policy: &'a SqlPolicy,
    /// The time by the monotonic clock.
    pub(super) now: SimTime,
}

impl<'d, 'a> Deref for SqlContext<'_, 'd, 'a> {
    type Target = ReplicaContext<'d, 'a>;

    fn deref(&self) -> &Self::Target {
        self.replica
    }
}

impl DerefMut for SqlContext<'_, '_, '_> {
    fn deref_mut(&mut self) -> &mut Self::Target {
        self.replica
    }
}

impl<'c, 'd, 'a> SqlContext<'c, 'd, 'a> {
    /// Wraps the context of a replica. Returns `None` under another protocol.
    pub(super) fn new(replica: &'c mut ReplicaContext<'d, 'a>) -> Option<Self> {
        Some(Self {
            policy: replica.inputs.settings.sql()?,
            now: replica.now(),
            replica,
        })
    }

    /// Sets a timer, and returns the time at which it fires.
    pub(super) fn wake_after(&mut self, after: SimDuration, timer: SqlTimer) -> SimTime {
        self.replica.set_timer(Timer::Sql(timer), after);
        self.now + after
    }

    pub(super) fn wake_at(&mut self, at: SimTime, timer: SqlTimer) -> SimTime {
        self.wake_after(at.since(self.now), timer)
    }

    pub(super) fn emit(&mut self, event: SqlEvent) {
        let node = self.me;
        let event = ReplicationEvent::Sql(event);
        self.report(EventKind::Replication { node, event });
    }

    /// Draws the duration of a task that begins now.
    pub(super) fn task_duration(&self, range: DurationRange) -> SimDuration {
        range.sample(&mut self.draws(RandomPurpose::TaskDuration, self.now.as_nanos()))
    }

    /// Returns the other servers.
    pub(super) fn peers(&self) -> impl Iterator<Item = NodeId> + use<'a> {
        let me = self.me;
        self.policy
            .servers
            .members
            .iter()
            .copied()
            .filter(move |node| *node != me)
    }
}
