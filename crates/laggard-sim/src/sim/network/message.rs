//! Messages on their way, and the replicas' knowledge of each other.

use std::collections::VecDeque;

use crate::{
    base::{KeyId, MessageId, NodeId, OperationId, SimDuration, SimTime, WriteId},
    data::{KeyState, Timestamp, Version},
    net::MessageSeedKey,
    protocol::{CorrelationId, Liveness, MessageContents, MessageKind, ProtocolMessage, Replica},
};

#[derive(Debug, Clone)]
pub(crate) struct NetworkMessage {
    pub(crate) id: MessageId,
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(in crate::sim) sent: SimTime,
    pub(crate) lost: bool,
    /// Identifies it for its random draws: its operation or round.
    pub(in crate::sim) cause: u64,
    /// The sender's last timestamp.
    pub(in crate::sim) stamp: Timestamp,
    pub(in crate::sim) label: MessageSummary,
    pub(crate) body: ProtocolMessage,
}

/// The part of a message that facts show.
#[derive(Debug, Clone, Copy)]
pub(in crate::sim) struct MessageSummary {
    pub(in crate::sim) kind: MessageKind,
    pub(in crate::sim) carries: Option<WriteId>,
    /// The client operation that caused it, if the message names one.
    pub(in crate::sim) op: Option<OperationId>,
}

impl NetworkMessage {
    /// True if the receiver is to store this write.
    pub(crate) fn carries_write(&self, write: &Version) -> bool {
        self.label.carries.is_some_and(|newest| newest >= write.id)
            && self.body.carries_write(write)
    }

    /// Identifies the message for its random draws, apart from its link.
    pub(in crate::sim) fn seed_key(&self) -> MessageSeedKey {
        let Self {
            label, cause, body, ..
        } = self;
        MessageSeedKey {
            kind: label.kind as u64,
            cause: *cause,
            attempt: u64::from(body.header().attempt),
        }
    }
}

/// A message that the user holds back.
#[derive(Debug, Clone)]
pub(in crate::sim) struct HeldMessage {
    pub(in crate::sim) since: SimTime,
    /// The time at which it would have arrived.
    pub(in crate::sim) due: SimTime,
    pub(in crate::sim) message: NetworkMessage,
}

/// Knowledge is tracked for this many keys.
pub(super) const MAX_TRACKED_KEYS: usize = 64;

/// Requests that a replica remembers, to understand the answers.
const MAX_TRACKED_REQUESTS: usize = 64;

/// The last state that a replica heard from another.
#[derive(Debug, Clone, PartialEq)]
pub struct PeerKnowledge {
    /// The last message of any kind.
    pub last_heard: SimTime,
    /// By key.
    last_states: Vec<Option<(SimTime, KeyState)>>,
}

impl PeerKnowledge {
    /// The last state of `key` that it reported, and when.
    pub fn last_state(&self, key: KeyId) -> Option<&(SimTime, KeyState)> {
        self.last_states.get(key.index())?.as_ref()
    }

    fn record_state(&mut self, key: KeyId, at: SimTime, held: &KeyState) {
        if key.index() < MAX_TRACKED_KEYS {
            self.last_states
                .resize(self.last_states.len().max(key.index() + 1), None);
            self.last_states[key.index()] = Some((at, held.clone()));
        }
    }
}

/// Everything that one replica has heard.
#[derive(Debug, Clone, Default)]
pub(in crate::sim) struct ReplicaKnowledge {
    /// By node.
    peers: Vec<Option<PeerKnowledge>>,
    /// The newest comes last.
    requests: VecDeque<(CorrelationId, (KeyId, KeyState))>,
}

impl ReplicaKnowledge {
    pub(in crate::sim) fn peer(&self, node: NodeId) -> Option<&PeerKnowledge> {
        self.peers.get(node.index())?.as_ref()
    }

    /// Remembers a request, because its answer may not repeat the key and the state.
    pub(super) fn record_request(&mut self, (id, key, held): (CorrelationId, KeyId, &KeyState)) {
        let requests = &mut self.requests;
        requests.retain(|(known, _)| *known != id);
        requests.push_back((id, (key, held.clone())));
        if requests.len() > MAX_TRACKED_REQUESTS {
            requests.pop_front();
        }
    }

    pub(in crate::sim) fn on_message(
        &mut self,
        from: NodeId,
        at: SimTime,
        contents: MessageContents<'_>,
        receiver: &Replica,
    ) {
        self.peers
            .resize(self.peers.len().max(from.index() + 1), None);
        let new = || PeerKnowledge {
            last_heard: at,
            last_states: Vec::new(),
        };
        let peer = self.peers[from.index()].get_or_insert_with(new);
        peer.last_heard = at;
        let request = |id| {
            self.requests
                .iter()
                .rev()
                .find(|(known, _)| *known == id)
                .map(|(_, request)| request)
        };
        let reported = match contents {
            MessageContents::Nothing => None,
            MessageContents::OneKey(key, held) => Some((key, held)),
            MessageContents::ManyKeys(contents) => {
                for (key, held) in contents {
                    peer.record_state(*key, at, held);
                }
                None
            }
            MessageContents::Acknowledged(id) => request(id).map(|(key, held)| (*key, held)),
            MessageContents::Reply(id, held) => request(id).map(|(key, _)| (*key, held)),
            MessageContents::Digest(id, content) => request(id)
                .map(|(key, _)| (*key, receiver.held(*key)))
                .filter(|(_, held)| held.digest() == content),
        };
        if let Some((key, held)) = reported {
            peer.record_state(key, at, held);
        }
    }
}

/// The beliefs of one replica, or of all, about the others.
#[derive(Debug, Clone)]
pub(in crate::sim) struct PeerLiveness {
    /// By node.
    pub(in crate::sim) up: Vec<bool>,
    /// By node: the start of the belief that it is down; meaningless if it is believed up.
    pub(in crate::sim) down_since: Vec<SimDuration>,
}

impl PeerLiveness {
    pub(in crate::sim) fn all_up(count: usize) -> Self {
        Self {
            up: vec![true; count],
            down_since: vec![SimDuration::ZERO; count],
        }
    }

    /// An earlier belief that the node is down keeps its time.
    pub(in crate::sim) fn set(&mut self, node: NodeId, belief: Liveness, now: SimDuration) {
        let was_up = std::mem::replace(&mut self.up[node.index()], belief == Liveness::Up);
        if was_up && belief == Liveness::Down {
            self.down_since[node.index()] = now;
        }
    }
}
