//! The words for what a replica does with its data and its role.

use laggard_sim::{
    KeyId, NodeId, Phrase, WriteId,
    action::NodeFault,
    data::{CausalOrder, Value},
    phrase,
    protocol::{
        CoordinatorAction,
        primary::{DiscardReason, PromotionCause, ReplicationEvent, Resync},
    },
};
use laggard_support::text::pluralize;

use super::words::{FactWords, KnownWrite};
use crate::sentences::{rollback_source_text, short_duration, sql_event_text};

impl FactWords<'_> {
    /// Names `write` with its causal `order` relative to `other`, as in `the concurrent write …`.
    pub(super) fn write_with_order(
        &self,
        write: WriteId,
        order: CausalOrder,
        other: WriteId,
    ) -> Phrase {
        let find = |write| KnownWrite::find(self.timeline, write);
        let (Some(own), Some(other)) = (find(write), find(other)) else {
            return self.write(write);
        };
        let rule = self
            .names
            .scenario()
            .settings
            .conflict_resolution(own.version.key);
        // A log, a program or one client can order writes that their version vectors do not.
        let may_be_ordered = rule.uses_log_order()
            || rule.is_opaque()
            || own.writer == other.writer
            || own.writer.is_none()
            || other.writer.is_none();
        let write = self.version(own.version);
        let adjective = match order {
            CausalOrder::Before => "earlier",
            CausalOrder::After => "later",
            CausalOrder::Concurrent if !may_be_ordered => "concurrent",
            CausalOrder::Concurrent | CausalOrder::Same => return write,
        };
        match own.version.value {
            Value::Tombstone | Value::Update(_) => phrase![write, ", which was ", adjective],
            _ => phrase!["the ", adjective, " write ", write],
        }
    }

    pub(super) fn coordinator_predicate(
        &self,
        coordinator: NodeId,
        key: KeyId,
        action: CoordinatorAction,
    ) -> Phrase {
        let settings = &self.names.scenario().settings;
        let merges_writes =
            settings.is_crdt(key) || settings.conflict_resolution(key).keeps_siblings();
        let key = self.names.key(key);
        let name = |node| {
            if node == coordinator {
                "itself".to_owned()
            } else {
                self.replica(node)
            }
        };
        let text = match action {
            CoordinatorAction::Forwarded { to } => {
                format!("forwarded the request for {key} to {}", name(to))
            }
            CoordinatorAction::Relayed { from } => format!("fetched {key} from {}", name(from)),
            CoordinatorAction::Recognised { write } => {
                return phrase![
                    "recognised the idempotency key of ",
                    self.write(write),
                    " and did not apply it again"
                ];
            }
            CoordinatorAction::DigestsDiffered => {
                format!("got different digests of {key} and asked for the full data")
            }
            CoordinatorAction::Speculated { to } => {
                format!("also asked {} for {key} because a reply was late", name(to))
            }
            // The newest write of a merged state need not be the one that the replica lacked.
            CoordinatorAction::Repaired { to, .. } if merges_writes => format!(
                "sent the merged writes of {key} to {} as a read repair",
                name(to)
            ),
            CoordinatorAction::Repaired { to, write } => {
                return phrase![
                    "sent ",
                    self.write(write),
                    " to ",
                    name(to),
                    " as a read repair"
                ];
            }
            CoordinatorAction::StoodIn { node, instead_of } => format!(
                "chose {} to hold {key} in place of {}",
                name(node),
                name(instead_of)
            ),
        };
        text.into()
    }

    pub(super) fn discard_predicate(&self, write: WriteId, reason: DiscardReason) -> Phrase {
        let write = self.write(write);
        let source = rollback_source_text(&self.names.scenario().settings.protocol);
        let unknown = format!(", which {source} did not have");
        match reason {
            DiscardReason::Resynced => phrase!["discarded ", write, unknown],
            DiscardReason::RolledBack => phrase!["rolled back ", write, unknown],
            DiscardReason::CleanedUp => phrase![
                "discarded ",
                write,
                " because it no longer replicated the key"
            ],
            DiscardReason::NoLongerShown => phrase!["stopped showing ", write],
            DiscardReason::Crashed => phrase!["lost ", write, " from its memory"],
        }
    }

    pub(super) fn replication_sentence(&self, node: NodeId, event: ReplicationEvent) -> Phrase {
        use ReplicationEvent as Event;
        let name = |node| self.replica(node);
        let watched = |other| {
            if other == node {
                "its own server".to_owned()
            } else {
                name(other)
            }
        };
        let monitor_did = |what: String| phrase!["The monitor at ", name(node), " ", what];
        let in_term = |term: u64| self.unless_brief(format!(" in term {term}"));
        let leader = self
            .names
            .scenario()
            .settings
            .protocol
            .leader_role()
            .unwrap_or_default()
            .name();
        let predicate = match event {
            Event::BecamePrimary { how, .. } => promotion_predicate(how, leader),
            Event::BecameReplica { of: Some(of), .. } => format!("began to follow {}", name(of)),
            Event::BecameReplica { of: None, .. } => "stepped down".to_owned(),
            Event::Resynced { from, how, .. } => resync_predicate(how, &name(from)),
            Event::RegionResynced { from, how, .. } => {
                resync_predicate(how, &format!("the region of {}", name(from)))
            }
            Event::Suspected { node } => {
                return monitor_did(format!("marked {} as down", watched(node)));
            }
            Event::Trusted { node } => {
                return monitor_did(format!("marked {} as up again", watched(node)));
            }
            Event::AgreedDown { node, agreeing } => {
                let monitors = pluralize(agreeing.into(), "monitor");
                return monitor_did(format!(
                    "found that {monitors} considered {} down",
                    watched(node)
                ));
            }
            Event::Authorised { term, votes } => {
                let votes = pluralize(votes.into(), "vote");
                return monitor_did(format!("won {votes} to lead a failover{}", in_term(term)));
            }
            Event::NoCandidate { .. } => return monitor_did("found no replica to promote".into()),
            Event::StartedFullResync { replica, duration } => format!(
                "began to copy all its data for {}, which was to take {}",
                name(replica),
                short_duration(duration)
            ),
            Event::CatchingUp { from } => {
                format!("won the election and began to catch up with {}", name(from))
            }
            Event::TooStale { source } => format!(
                "was too stale to catch up from the oplog of {}",
                name(source)
            ),
            Event::AwaitsSuccessor => {
                "stopped taking writes and delayed its shutdown for a secondary to catch up"
                    .to_owned()
            }
            Event::AwaitsReplicas { timeout } => format!(
                "paused writes and gave its replicas {} to catch up before its shutdown",
                short_duration(timeout)
            ),
            Event::AskedForPreVotes => "asked whether the others would elect it".to_owned(),
            Event::StartedElection { term } => format!("stood for election{}", in_term(term)),
            Event::Sql(event) => {
                return sql_event_text(node, event, &self.names, |write| self.write(write));
            }
            Event::Expired { key } => format!("deleted {}, which had expired", self.names.key(key)),
            Event::Saved { .. } => "saved a snapshot to its disk".to_owned(),
        };
        self.replica_did(node, predicate)
    }
}

fn promotion_predicate(cause: PromotionCause, leader: &str) -> String {
    match cause {
        PromotionCause::Promoted => format!("was promoted to {leader} by an operator"),
        PromotionCause::FailedOver => format!("was promoted to {leader} in a failover"),
        PromotionCause::TookOver => format!("took over as {leader} in a planned handover"),
        PromotionCause::Elected => format!("was elected {leader}"),
        PromotionCause::Restarted => format!("resumed its configured role as {leader}"),
        PromotionCause::Detached => format!("became a standalone {leader}"),
    }
}

fn resync_predicate(resync: Resync, source: &str) -> String {
    match resync {
        Resync::Full => format!("copied all data from {source} in a full resync"),
        Resync::Partial { missed: 0 } => format!("connected to {source} and had missed nothing"),
        Resync::Partial { .. } => format!("caught up with {source} in a partial resync"),
    }
}

/// Says what happened to a replica. `count` is the number of lost hints or of waiting messages.
pub(super) fn node_fault_predicate(fault: NodeFault, count: u32) -> String {
    let counted = |noun| pluralize(count.into(), noun);
    match (fault, count) {
        (NodeFault::Crash, 0) => "crashed".into(),
        (NodeFault::Crash, _) => format!("crashed and lost {} from its memory", counted("hint")),
        (NodeFault::Stop, _) => "was shut down cleanly".into(),
        (NodeFault::Restart, _) => "restarted".into(),
        (NodeFault::Destroy, 0) => "lost its disk".into(),
        (NodeFault::Destroy, _) => format!("lost its disk and {}", counted("hint")),
        (NodeFault::Freeze, _) => "froze".into(),
        (NodeFault::Thaw, 0) => "thawed".into(),
        (NodeFault::Thaw, _) => format!("thawed with {} waiting", counted("message")),
    }
}
