//! The logs of SQL servers and Patroni's leader lock, seen from outside.

use std::sync::Arc;

use crate::{
    action::NodeStatus,
    base::{NodeId, SimTime},
    protocol::{
        LogEntryView, LogView, MAX_SHOWN_ENTRIES,
        sql::{ApplyState, SqlRole, SqlServer},
    },
    sim::Simulation,
};

/// Returns the time at which a standby will apply its next write, if only time is in the way.
fn applies_next_at(server: &SqlServer) -> Option<SimTime> {
    if server.is_down() || server.replay.state != ApplyState::Running {
        return None;
    }
    let applied = server.replay.applied.writes;
    let mut backlog = server.replay.backlog.iter();
    let batch = backlog.find(|batch| batch.end.writes > applied)?;
    Some(batch.applied_at)
}

impl Simulation {
    /// Returns the end of a SQL server's log, or `None` under another protocol.
    pub(crate) fn sql_log(&self, node: NodeId) -> Option<LogView> {
        let server = self.sql_server(node)?;
        let length = server.log.end().writes;
        let mut entries: Vec<LogEntryView> = server
            .log
            .newest_first()
            .filter_map(|entry| {
                Some(LogEntryView {
                    number: entry.end.writes,
                    version: Arc::clone(entry.version()?),
                })
            })
            .take(MAX_SHOWN_ENTRIES)
            .collect();
        entries.reverse();
        let applied = match server.role {
            SqlRole::Primary => length.saturating_sub(server.hidden_writes().count() as u64),
            SqlRole::Promoting(_) | SqlRole::Standby => server.replay.applied.writes,
        };
        let diverged_from = self.newest_primary().and_then(|primary| {
            let history = self.sql_server(primary)?.log.history();
            let shared = server.log.history().common_prefix(history).writes;
            (shared < length).then_some((primary, shared))
        });
        let applies_next_at = if self.status(node) == NodeStatus::Up {
            applies_next_at(server)
        } else {
            None
        };
        Some(LogView {
            length,
            entries,
            applied,
            applies_next_at,
            diverged_from,
            discarded: server.discarded.clone(),
        })
    }

    /// Returns the holder of Patroni's leader lock in etcd, and the time at which the lock expires.
    pub fn leader_lock(&self) -> Option<(NodeId, SimTime)> {
        let now = self.position().at;
        self.etcd.lock.filter(|(_, expires)| *expires > now)
    }
}
