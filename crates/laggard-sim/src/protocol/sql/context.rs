//! What a SQL server has at hand while it acts.

use std::ops::{Deref, DerefMut};

use super::{SqlEvent, SqlTimer, policy::SqlPolicy};
use crate::{
    base::{NodeId, RandomPurpose, SimDuration, SimTime},
    protocol::{EventKind, Timer, primary::ReplicationEvent, replica_protocol::ReplicaContext},
};

/// The context of every replica, and the rules of SQL servers.
pub(super) struct SqlContext<'c, 'd, 'a> {
    replica: &'c mut ReplicaContext<'d, 'a>,
    pub(super) policy: &'a SqlPolicy,
    /// By the monotonic clock.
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
    /// `None` under another protocol.
    pub(super) fn new(replica: &'c mut ReplicaContext<'d, 'a>) -> Option<Self> {
        Some(Self {
            policy: replica.inputs.settings.sql()?,
            now: replica.now(),
            replica,
        })
    }

    /// Sets a timer, and returns when it runs out.
    pub(super) fn wake_after(&mut self, after: SimDuration, timer: SqlTimer) -> SimTime {
        self.replica.set_timer(Timer::Sql(timer), after);
        self.now + after
    }

    pub(super) fn wake_at(&mut self, at: SimTime, timer: SqlTimer) -> SimTime {
        self.wake_after(at.since(self.now), timer)
    }

    pub(super) fn emit(&mut self, event: SqlEvent) {
        let node = self.me;
        let news = ReplicationEvent::Sql(event);
        self.report(EventKind::Replication { node, news });
    }

    /// The time of a task that begins now, drawn from its measured range.
    pub(super) fn task_duration(&self, (least, most): (SimDuration, SimDuration)) -> SimDuration {
        SimDuration(
            least.0
                + self
                    .draws(RandomPurpose::TaskDuration, self.now.0)
                    .below(most.0 - least.0),
        )
    }

    /// The other servers.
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
