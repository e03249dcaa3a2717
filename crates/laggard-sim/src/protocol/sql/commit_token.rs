//! What a client keeps of its last write, and whether a server has applied that write.

use super::{
    SqlRole, SqlServer,
    context::SqlContext,
    log::{SqlEntry, TimelineId},
    policy::SqlPolicy,
};
use crate::base::{NodeId, Seed, WriteId};

/// The log position or the GTID for which a read waits under `wait_for_own_write`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CommitToken(Awaited);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Awaited {
    /// A number of entries, regardless of which server wrote them (MariaDB rule 29).
    Entries(u64),
    /// One commit of one server (MySQL rule 5).
    Commit {
        server: NodeId,
        /// How often that server's data had been replaced before the commit.
        data_resets: u32,
        /// The timeline and the number of its entry. A write at a replica has none.
        entry: Option<(TimelineId, u64)>,
    },
}

impl SqlServer {
    /// Returns the token for `write`, which the server `me` has just acknowledged.
    pub(crate) fn commit_token(
        &self,
        me: NodeId,
        write: WriteId,
        policy: &SqlPolicy,
        seed: Seed,
    ) -> CommitToken {
        if !policy.dialect.traits().identifies_commits {
            return CommitToken(Awaited::Entries(self.awaited_position(policy, seed)));
        }
        let has_write =
            |entry: &&SqlEntry| entry.version().is_some_and(|version| version.id == write);
        let entry = (self.role == SqlRole::Primary).then(|| {
            // If the entry has been purged, the end of the log stands for it.
            let own = self.log.newest_first().find(has_write);
            let number = own.map_or(self.log.end(), |entry| entry.end).entries;
            (self.log.history().timeline_of(number), number)
        });
        CommitToken(Awaited::Commit {
            server: me,
            data_resets: self.data_resets,
            entry,
        })
    }

    /// Returns true if a read with this token need not wait.
    pub(super) fn has_reached(&self, token: CommitToken, ctx: &SqlContext) -> bool {
        let is_primary = self.role == SqlRole::Primary;
        // MariaDB counts only what a server has applied as a replica (MariaDB rule 30).
        let applied = self.replay.applied.entries;
        match token.0 {
            Awaited::Entries(count) => applied >= count || (is_primary && ctx.policy.is_postgres()),
            Awaited::Commit {
                server,
                data_resets,
                entry,
            } => {
                let is_own = server == ctx.me && data_resets == self.data_resets;
                let is_applied = |(timeline, number)| {
                    applied >= number && self.log.history().timeline_of(number) == timeline
                };
                is_own || entry.is_some_and(is_applied)
            }
        }
    }
}
