//! The sentences about messages and partitions.

use laggard_run::check::run_history::FaultKind;
use laggard_sim::{
    ClientId, DropReason, NodeId, PartitionId, Phrase, WriteId,
    action::Command,
    net::{ClientCut, PartitionShape},
    phrase,
    protocol::MessageKind,
};
use laggard_support::text::capitalize;

use super::words::{Actor, FactWords};
use crate::sentences::{
    RequestRouter, client_cut_clause, client_list, count_word, prose_list, whole_zone,
};

/// A side of a partition names at most this many replicas, and counts the rest.
const MAX_NAMES: usize = 5;
/// A side with at most this many replicas names them, even if they make up a zone.
const MAX_SMALL_SIDE: usize = 3;

impl FactWords<'_> {
    /// Names a message. One that only replicates a write is called by that write.
    pub(super) fn message(&self, kind: MessageKind, carries: Option<WriteId>) -> Phrase {
        let noun = match kind {
            MessageKind::Forward if self.has_driver() => "a request",
            MessageKind::ForwardReply if self.has_driver() => "an answer",
            _ => message_noun(kind),
        };
        match carries {
            Some(write) if replicates(kind) => self.write(write),
            Some(write) => phrase![noun, " with ", self.write(write)],
            None => noun.into(),
        }
    }

    fn has_driver(&self) -> bool {
        RequestRouter::of(&self.names) == RequestRouter::Driver
    }

    /// Returns the sender and the receiver of a message. A driver's request uses the links of its
    /// client's own replica, but that replica does not send it.
    pub(super) fn message_ends(&self, kind: MessageKind, from: NodeId, to: NodeId) -> [Actor; 2] {
        let end = |node, is_client| {
            if is_client && self.has_driver() {
                let name = format!("a driver beside {}", self.replica(node));
                return Actor {
                    subject: capitalize(&name).into(),
                    name,
                };
            }
            Actor {
                subject: phrase![self.names.title(node), " ", self.names.node(node)],
                name: self.replica(node),
            }
        };
        [
            end(from, kind == MessageKind::Forward),
            end(to, kind == MessageKind::ForwardReply),
        ]
    }

    pub(super) fn drop_sentence(
        &self,
        from: NodeId,
        to: NodeId,
        kind: MessageKind,
        carries: Option<WriteId>,
        reason: DropReason,
    ) -> Phrase {
        let message = self.message(kind, carries);
        let [sender, receiver] = self.message_ends(kind, from, to).map(|end| end.name);
        let way = format!(" on its way from {sender} to {receiver}");
        let why = match reason {
            DropReason::Partition(_) if replicates(kind) && carries.is_some() => {
                return phrase!["A partition kept ", message, " from reaching ", receiver];
            }
            DropReason::Partition(_) => return phrase!["A partition stopped ", message, way],
            DropReason::Lost => return phrase!["The network lost ", message, way],
            DropReason::Down => "was down",
            DropReason::InboxFull => "was frozen with a full queue",
            DropReason::Expired => "was frozen for too long",
            DropReason::NoMember => {
                let why = " because one of them had left the cluster";
                return self.replica_did(to, phrase!["missed ", message, " from ", sender, why]);
            }
        };
        self.replica_did(to, phrase![why, " and missed ", message, " from ", sender])
    }

    pub(super) fn partition_start(&self, id: PartitionId) -> String {
        let Some((shape, has_unnamed_side)) = self.partition_shape(id) else {
            return "A partition began".to_owned();
        };
        match (shape, &self.sides(shape, has_unnamed_side)[..]) {
            (PartitionShape::Clients(cut), _) => capitalize(&client_cut_clause(&self.names, cut)),
            (PartitionShape::Link(one, other), _) => format!(
                "The link between {} was cut",
                self.replicas(&[*one, *other])
            ),
            (PartitionShape::OneWay { .. }, [from, to]) => {
                format!("The link from {from} to {to} was cut")
            }
            (_, [only]) => format!("A partition isolated {only}"),
            (_, [one, other]) => format!("A partition separated {one} from {other}"),
            (_, sides) => format!(
                "A partition split the cluster into {} groups ({})",
                count_word(sides.len()),
                sides.join("; ")
            ),
        }
    }

    /// Says that a partition was healed. It does not say that a link works again, because another
    /// partition may still cut it.
    pub(super) fn partition_end(&self, id: PartitionId) -> String {
        let which = match self.partition_shape(id) {
            None => return "A partition was healed".to_owned(),
            Some((shape, has_unnamed_side)) => match &self.sides(shape, has_unnamed_side)[..] {
                [only] => format!("that isolated {only}"),
                [one, other] => format!("that separated {one} from {other}"),
                sides => format!("into {} groups", count_word(sides.len())),
            },
        };
        format!("The partition {which} was healed")
    }

    /// Returns the shape of a partition, even after it has been healed, and whether it left out a
    /// replica when it began.
    fn partition_shape(&self, wanted: PartitionId) -> Option<(&PartitionShape, bool)> {
        for fault in self.timeline.history().faults.iter().rev() {
            if let FaultKind::Partition {
                id,
                shape,
                has_unnamed_side,
                ..
            } = &fault.kind
                && *id == wanted
            {
                return Some((shape, *has_unnamed_side));
            }
        }
        match self.timeline.logged_partition(wanted)? {
            Command::Partition { shape, .. } => {
                Some((shape, self.timeline.simulation().has_unnamed_side(shape)))
            }
            _ => None,
        }
    }

    /// Names the sides of a partition. A single side is cut off from everything else.
    fn sides(&self, shape: &PartitionShape, has_unnamed_side: bool) -> Vec<String> {
        let mut sides = match shape {
            PartitionShape::Isolate(node) => vec![self.replica(*node)],
            PartitionShape::Link(from, to) | PartitionShape::OneWay { from, to } => {
                vec![self.replica(*from), self.replica(*to)]
            }
            PartitionShape::Clients(ClientCut::Isolate(clients)) => {
                vec![client_list(&self.names, clients)]
            }
            PartitionShape::Clients(ClientCut::Link { client, node, .. }) => {
                vec![self.names.person(*client), self.replica(*node)]
            }
            PartitionShape::Groups(groups) => self.groups(groups, &[]),
            PartitionShape::GroupsWithClients { groups, clients } => self.groups(groups, clients),
        };
        if has_unnamed_side {
            sides.push("the rest of the cluster".to_owned());
        }
        sides
    }

    fn groups(&self, groups: &[Vec<NodeId>], clients: &[Vec<ClientId>]) -> Vec<String> {
        let mut sides = Vec::new();
        for (index, nodes) in groups.iter().enumerate() {
            let clients = clients.get(index).map_or(&[][..], Vec::as_slice);
            let people = client_list(&self.names, clients);
            match (&nodes[..], clients) {
                ([], []) => {}
                (_, []) => sides.push(self.group(nodes)),
                ([], _) => sides.push(people),
                _ => sides.push(format!("{} (together with {people})", self.group(nodes))),
            }
        }
        sides
    }

    fn group(&self, nodes: &[NodeId]) -> String {
        if nodes.len() <= MAX_SMALL_SIDE {
            return self.replicas(nodes);
        }
        match whole_zone(self.names.replicas(), nodes) {
            Some(zone) => format!("{} replicas in {zone}", count_word(nodes.len())),
            None => format!(
                "replicas {}",
                prose_list(self.names.nodes(nodes).iter(), MAX_NAMES)
            ),
        }
    }
}

fn replicates(kind: MessageKind) -> bool {
    matches!(
        kind,
        MessageKind::Write | MessageKind::Stream | MessageKind::RegionWrites
    )
}

fn message_noun(kind: MessageKind) -> &'static str {
    use MessageKind as Kind;
    match kind {
        Kind::Write => "a write",
        Kind::WriteAck => "an acknowledgement",
        Kind::Read => "a read request",
        Kind::ReadReply => "a reply",
        Kind::Sync => "an anti-entropy message",
        Kind::SyncReply => "an anti-entropy reply",
        Kind::Hint => "a hint",
        Kind::HintAck => "the acknowledgement of a hint",
        Kind::Heartbeat | Kind::Ping | Kind::RegionPing => "a heartbeat",
        Kind::Psync | Kind::RegionResync => "a request for missed writes",
        Kind::PartialResync => "a partial resync",
        Kind::FullResync => "a full resync",
        Kind::Stream | Kind::RegionWrites => "a part of the log",
        Kind::StreamAck | Kind::RegionAck | Kind::GlobalOffset => "a progress report",
        Kind::GetAck => "a request for a progress report",
        Kind::Reset => "a connection reset",
        Kind::NotPrimary => "a \"not primary\" error",
        Kind::Forward => "a forwarded request",
        Kind::ForwardReply => "a forwarded answer",
        Kind::Probe => "a health check",
        Kind::Report => "a health report",
        Kind::AskDown => "a question about the primary's health",
        Kind::Opinion => "an opinion on the primary's health",
        Kind::RequestVote => "a vote request",
        Kind::Vote => "a vote",
        Kind::VoteRefusal => "a refusal to vote",
        Kind::FailoverCommand => "a failover command",
        Kind::Digest => "a digest",
        Kind::Repair => "a read repair",
        Kind::RepairAck => "the acknowledgement of a read repair",
        Kind::ConfirmLeader => "a leadership check",
        Kind::LeaderConfirmed => "a confirmation of leadership",
        Kind::Compare => "a comparison of digests",
        Kind::Connect => "a handshake",
        Kind::Close => "a notice of disconnection",
        Kind::PairSync => "the data of a sync",
        Kind::RangeCopy => "a copy of a key range",
        Kind::Program => "a message",
    }
}
