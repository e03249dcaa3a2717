//! What the messages of anti-entropy contain, for those who watch a run.

use super::{Digests, LeaderlessMessage};
use crate::base::KeyId;

/// The contents of one message of an exchange between two replicas.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExchangeMessage {
    /// The id of the round, which all messages of the exchange share.
    pub round: u64,
    /// True for the message that opens the exchange.
    pub is_first: bool,
    /// The number of hashes, which are digests of keys or nodes of a Merkle tree.
    pub hashes: usize,
    /// The nodes of a Merkle tree whose hashes it has.
    pub tree: Option<TreeNodes>,
    /// The keys whose values it has.
    pub keys: Vec<KeyId>,
}

/// Some nodes of one level of a Merkle tree.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TreeNodes {
    /// The level of the tree's leaves.
    pub depth: u8,
    /// The level of the nodes. The root is level 0.
    pub level: u8,
    /// The place of each node in its level, from the left.
    pub places: Vec<u32>,
}

impl LeaderlessMessage {
    /// Returns the contents of a message of anti-entropy, or `None` for any other message.
    pub(crate) fn in_exchange(&self) -> Option<ExchangeMessage> {
        match self {
            Self::Sync {
                round, contents, ..
            }
            | Self::SyncReply {
                round, contents, ..
            } => Some(ExchangeMessage {
                round: *round,
                is_first: matches!(self, Self::Sync { .. }),
                hashes: 0,
                tree: None,
                keys: contents.iter().map(|(key, _)| *key).collect(),
            }),
            Self::Compare(comparison) => Some(ExchangeMessage {
                round: comparison.round,
                is_first: comparison.step() == 0,
                hashes: comparison.len(),
                tree: match &comparison.digests {
                    Digests::Keys(_) => None,
                    Digests::Nodes {
                        depth,
                        level,
                        hashes,
                    } => Some(TreeNodes {
                        depth: *depth,
                        level: *level,
                        places: hashes.iter().map(|(place, _)| *place).collect(),
                    }),
                },
                keys: Vec::new(),
            }),
            _ => None,
        }
    }
}
