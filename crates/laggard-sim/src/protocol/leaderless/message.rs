//! The messages of leaderless replication.

use std::sync::Arc;

use super::{ClientRequest, Placement};
use crate::{
    action::AntiEntropyMode,
    base::{KeyId, NodeId, OperationId},
    data::{KeyState, Version},
    protocol::{
        CorrelationId, MessageContents, MessageHeader, MessageInfo, MessageKind, OperationOutcome,
    },
};

/// Keys, sorted, and the sender's state of each.
pub(crate) type KeyContents = Arc<[(KeyId, KeyState)]>;

/// `attempt` counts how often a message was sent before. An answer repeats the attempt of its request.
#[derive(Debug, Clone)]
pub enum LeaderlessMessage {
    /// A write for the receiver to store. `instead_of` is the replica of the key for which the receiver stands in.
    Write {
        op: OperationId,
        key: KeyId,
        held: KeyState,
        attempt: u32,
        instead_of: Option<NodeId>,
    },
    /// The sender has stored the write.
    WriteAck { op: OperationId, attempt: u32 },
    /// A coordinator asks for the receiver's state of a key, or for its digest.
    Read {
        op: OperationId,
        key: KeyId,
        want: ReadKind,
        attempt: u32,
    },
    /// Answers a read by the sender's state.
    ReadReply {
        op: OperationId,
        held: KeyState,
        attempt: u32,
    },
    /// Answers a read by the digest of the sender's state.
    Digest {
        op: OperationId,
        content: u64,
        attempt: u32,
    },
    /// The result of a read, for a receiver that lacked some of it.
    Repair {
        op: OperationId,
        key: KeyId,
        held: KeyState,
        attempt: u32,
    },
    /// The sender has stored the state with the digest `content`.
    RepairAck {
        op: OperationId,
        content: u64,
        attempt: u32,
    },
    /// A client's request, for a replica of the key to coordinate.
    Forward(Arc<ClientRequest>),
    /// The answer for the client.
    ForwardReply {
        op: OperationId,
        answer: OperationOutcome,
    },
    /// Opens a round of anti-entropy. After a push the receiver stores the contents; after a pull it sends back what they lack.
    Sync {
        round: u64,
        exchange: AntiEntropyMode,
        contents: KeyContents,
    },
    /// The data that the receiver lacked. After a comparison of digests, `wanted` asks for the keys that the
    /// sender lacks.
    SyncReply {
        round: u64,
        contents: KeyContents,
        wanted: Option<Box<KeySubset>>,
    },
    /// One step of a round that compares digests first.
    Compare(Arc<DigestComparison>),
    /// A write that the sender kept while it could not reach the receiver. `cause` is the seed key of the
    /// write.
    Hint {
        cause: u64,
        key: KeyId,
        held: KeyState,
        attempt: u32,
    },
    /// The sender has stored the hint.
    HintAck {
        cause: u64,
        key: KeyId,
        attempt: u32,
    },
}

/// The answer that a read asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReadKind {
    Contents,
    Digest,
}

impl MessageInfo for LeaderlessMessage {
    fn header(&self) -> MessageHeader<'_> {
        use MessageKind as Kind;
        let (kind, op, own_cause, attempt) = match self {
            Self::Write { op, attempt, .. } => (Kind::Write, Some(*op), None, *attempt),
            Self::WriteAck { op, attempt } => (Kind::WriteAck, Some(*op), None, *attempt),
            Self::Read { op, attempt, .. } => (Kind::Read, Some(*op), None, *attempt),
            Self::ReadReply { op, attempt, .. } => (Kind::ReadReply, Some(*op), None, *attempt),
            Self::Digest { op, attempt, .. } => (Kind::Digest, Some(*op), None, *attempt),
            Self::Repair { op, attempt, .. } => (Kind::Repair, Some(*op), None, *attempt),
            Self::RepairAck { op, attempt, .. } => (Kind::RepairAck, Some(*op), None, *attempt),
            Self::Forward(request) => (Kind::Forward, Some(request.op), None, 0),
            Self::ForwardReply { op, .. } => (Kind::ForwardReply, Some(*op), None, 0),
            Self::Sync { round, .. } => (Kind::Sync, None, Some(*round), 0),
            Self::SyncReply { round, .. } => (Kind::SyncReply, None, Some(*round), 0),
            Self::Compare(comparison) => (
                Kind::Compare,
                None,
                Some(comparison.round),
                comparison.step(),
            ),
            Self::Hint { cause, attempt, .. } => (Kind::Hint, None, Some(*cause), *attempt),
            Self::HintAck { cause, attempt, .. } => (Kind::HintAck, None, Some(*cause), *attempt),
        };
        let asks = match self {
            Self::Write { op, key, held, .. } | Self::Repair { op, key, held, .. } => {
                Some((CorrelationId::Op(*op), *key, held))
            }
            Self::Read { op, key, .. } => Some((CorrelationId::Op(*op), *key, &KeyState::Empty)),
            Self::Hint {
                cause, key, held, ..
            } => Some((CorrelationId::Hint(*cause, *key), *key, held)),
            _ => None,
        };
        let carries = self.contents().filter_map(|(_, held)| held.newest()).max();
        MessageHeader {
            attempt,
            own_cause,
            carries,
            op,
            asks,
            ..MessageHeader::of(kind)
        }
    }

    fn carries_single_version(&self) -> bool {
        match self {
            Self::Write { held, .. }
            | Self::Hint { held, .. }
            | Self::Repair { held, .. }
            | Self::ReadReply { held, .. } => matches!(held, KeyState::One(_)),
            _ => false,
        }
    }

    fn carries_write(&self, write: &Version) -> bool {
        self.contents()
            .any(|(key, held)| key == Some(write.key) && held.contains(write))
    }
}

impl LeaderlessMessage {
    /// What the message reveals about the sender's data. Answers refer to the request by its [`CorrelationId`].
    #[inline]
    pub(crate) fn sender_state(&self) -> MessageContents<'_> {
        match self {
            Self::Write { key, held, .. }
            | Self::Repair { key, held, .. }
            | Self::Hint { key, held, .. } => MessageContents::OneKey(*key, held),
            Self::WriteAck { op, .. } | Self::RepairAck { op, .. } => {
                MessageContents::Acknowledged(CorrelationId::Op(*op))
            }
            Self::HintAck { cause, key, .. } => {
                MessageContents::Acknowledged(CorrelationId::Hint(*cause, *key))
            }
            Self::ReadReply { op, held, .. } => {
                MessageContents::Reply(CorrelationId::Op(*op), held)
            }
            Self::Digest { op, content, .. } => {
                MessageContents::Digest(CorrelationId::Op(*op), *content)
            }
            Self::Sync { contents, .. } | Self::SyncReply { contents, .. } => {
                MessageContents::ManyKeys(contents)
            }
            Self::Read { .. } | Self::Forward(_) | Self::ForwardReply { .. } | Self::Compare(_) => {
                MessageContents::Nothing
            }
        }
    }

    /// The data that the receiver would store or return, with its key if the message names it.
    fn contents(&self) -> impl Iterator<Item = (Option<KeyId>, &KeyState)> {
        let (one, many) = match self {
            Self::Write { key, held, .. }
            | Self::Hint { key, held, .. }
            | Self::Repair { key, held, .. } => (Some((Some(*key), held)), &[][..]),
            Self::ReadReply { held, .. }
            | Self::ForwardReply {
                answer: OperationOutcome::Found(held),
                ..
            } => (Some((None, held)), &[][..]),
            Self::Sync {
                exchange: AntiEntropyMode::Push | AntiEntropyMode::PushPull,
                contents,
                ..
            }
            | Self::SyncReply { contents, .. } => (None, &**contents),
            _ => (None, &[][..]),
        };
        one.into_iter()
            .chain(many.iter().map(|(key, held)| (Some(*key), held)))
    }
}

/// One step of a comparison of digests.
#[derive(Debug, Clone)]
pub struct DigestComparison {
    pub round: u64,
    /// Which way data that differs is to move, as the sender sees it.
    pub exchange: AntiEntropyMode,
    pub digests: Digests,
}

#[derive(Debug, Clone)]
pub enum Digests {
    /// The digest of each key that the sender holds and that may concern the receiver, sorted by key.
    Keys(Arc<[(KeyId, u64)]>),
    /// Some nodes of one level of a Merkle tree, from the left, with their hashes. The root is level 0, the
    /// leaves are level `depth`. The lowest `depth` bits of a key are the number of its leaf.
    Nodes {
        depth: u8,
        level: u8,
        hashes: Arc<[(u32, u64)]>,
    },
}

#[derive(Debug, Clone)]
pub enum KeySubset {
    /// Sorted.
    Keys(Arc<[KeyId]>),
    /// All keys below these nodes that both sides replicate. The nodes are sorted.
    Subtrees {
        depth: u8,
        level: u8,
        nodes: Arc<[u32]>,
    },
}

impl DigestComparison {
    /// The number of digests.
    pub fn len(&self) -> usize {
        match &self.digests {
            Digests::Keys(names) => names.len(),
            Digests::Nodes { hashes, .. } => hashes.len(),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// True for the first step of a comparison of trees.
    pub fn is_root(&self) -> bool {
        matches!(self.digests, Digests::Nodes { level: 0, .. })
    }

    /// Distinguishes the steps of one round over one link.
    pub(super) fn step(&self) -> u32 {
        match self.digests {
            Digests::Keys(_) => 0,
            Digests::Nodes { level, .. } => u32::from(level),
        }
    }

    /// True if the digests cover `key`, by itself or in a hash.
    pub fn lists(&self, key: KeyId) -> bool {
        match &self.digests {
            Digests::Keys(names) => find_digest(names, key).is_some(),
            Digests::Nodes { .. } => true,
        }
    }
}

impl KeySubset {
    pub fn is_empty(&self) -> bool {
        match self {
            Self::Keys(keys) => keys.is_empty(),
            Self::Subtrees { nodes, .. } => nodes.is_empty(),
        }
    }

    /// True if `key` is in the subset. `pair` are the two replicas that compare their trees.
    pub fn contains(&self, key: KeyId, pair: (NodeId, NodeId), placement: Placement) -> bool {
        match self {
            Self::Keys(keys) => keys.binary_search(&key).is_ok(),
            Self::Subtrees {
                depth,
                level,
                nodes,
            } => {
                both_replicate(pair, key, placement)
                    && nodes
                        .binary_search(&(leaf_of(key, *depth) >> (depth - level)))
                        .is_ok()
            }
        }
    }
}

impl AntiEntropyMode {
    pub fn pushes(self) -> bool {
        self != Self::Pull
    }

    pub fn pulls(self) -> bool {
        self != Self::Push
    }

    /// The same, as the other side sees it.
    pub(super) fn reversed(self) -> Self {
        match self {
            Self::Push => Self::Pull,
            Self::Pull => Self::Push,
            Self::PushPull => Self::PushPull,
        }
    }
}

pub(super) fn both_replicate((a, b): (NodeId, NodeId), key: KeyId, placement: Placement) -> bool {
    placement.is_owner(a, key) && placement.is_owner(b, key)
}

pub(super) fn leaf_of(key: KeyId, depth: u8) -> u32 {
    key.0 & ((1 << depth) - 1)
}

pub(super) fn find_digest(names: &[(KeyId, u64)], key: KeyId) -> Option<u64> {
    names
        .binary_search_by_key(&key, |(k, _)| *k)
        .ok()
        .map(|index| names[index].1)
}
