//! The logs of a replica set and the beliefs of its monitors, seen from outside.

use std::sync::Arc;

use crate::{
    base::NodeId,
    protocol::{
        LogEntryView, LogView, MAX_SHOWN_ENTRIES, MonitorView,
        primary::{ENTRY_BYTES, ReplicaSetMember, monitor::Monitor},
    },
    sim::Simulation,
};

/// Returns the number of entries that two logs share.
fn shared_entries(one: &ReplicaSetMember, other: &ReplicaSetMember) -> u64 {
    let offset = one
        .lineage
        .common_offset(one.log.end(), &other.lineage, other.log.end());
    offset / ENTRY_BYTES
}

impl Simulation {
    /// Returns the end of a member's log, or `None` under another protocol.
    pub(crate) fn member_log(&self, node: NodeId) -> Option<LogView> {
        let member = self.member(node)?;
        let length = member.log.end() / ENTRY_BYTES;
        let mut entries: Vec<LogEntryView> = (1..=length)
            .rev()
            .take(MAX_SHOWN_ENTRIES)
            .map_while(|number| self.member_entry(member, number))
            .collect();
        entries.reverse();
        let diverged_from = self.promoted_after(node).and_then(|primary| {
            let shared = shared_entries(member, self.member(primary)?);
            (shared < length).then_some((primary, shared))
        });
        Some(LogView {
            length,
            entries,
            applied: length,
            applies_next_at: None,
            diverged_from,
            discarded: member.discarded.clone(),
        })
    }

    /// Returns an entry of a member's log. A full copy of the data comes without its entries, so this function also
    /// looks into the logs that share the entry.
    fn member_entry(&self, member: &ReplicaSetMember, number: u64) -> Option<LogEntryView> {
        let offset = number * ENTRY_BYTES;
        let version = member.log.version_at(offset).or_else(|| {
            self.node_ids()
                .filter_map(|node| self.member(node))
                .filter(|other| shared_entries(member, other) >= number)
                .find_map(|other| other.log.version_at(offset))
        })?;
        Some(LogEntryView {
            number,
            version: Arc::clone(version),
        })
    }

    /// Returns the beliefs of the monitor beside `node`, or `None` if there is no monitor.
    pub fn monitor_view(&self, node: NodeId) -> Option<MonitorView> {
        self.member(node)?.monitor.as_ref().map(Monitor::view)
    }
}
