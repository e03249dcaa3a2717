//! What a replica knows of the others: the last state that it received from each. This is only for
//! display, and no protocol reads it. A crash erases it.
//!
//! A message reveals either its sender's state (the answer to a read, gossip) or a state to store
//! (a write, a repair, a hint). An acknowledgement shows that a state to store has arrived. A
//! digest reveals a state only if it matches the digest of the receiver's own state. The message
//! that arrived last counts, even if it was sent earlier than others.

use std::collections::VecDeque;

use crate::{
    base::{KeyId, NodeId, SimTime},
    data::KeyState,
    protocol::{CorrelationId, MessageContents, Replica},
};

/// Knowledge is tracked for this many keys.
pub(super) const MAX_TRACKED_KEYS: usize = 64;

/// The most requests that a replica remembers in order to interpret their answers.
const MAX_TRACKED_REQUESTS: usize = 64;

/// What one replica has last received from another.
#[derive(Debug, Clone, PartialEq)]
pub struct PeerKnowledge {
    /// The arrival time of the last message of any kind.
    pub last_heard: SimTime,
    /// The last reported state of each key, with its arrival time.
    last_states: Vec<Option<(SimTime, KeyState)>>,
}

impl PeerKnowledge {
    /// Returns the last state of `key` that the peer reported, and the time at which the report
    /// arrived.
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

/// Everything that one replica has received from the others.
#[derive(Debug, Clone, Default)]
pub(in crate::sim) struct ReplicaKnowledge {
    /// The knowledge of each peer, indexed by [`NodeId`].
    peers: Vec<Option<PeerKnowledge>>,
    /// The requests that this replica has sent, oldest first.
    requests: VecDeque<SentRequest>,
}

#[derive(Debug, Clone)]
struct SentRequest {
    id: CorrelationId,
    key: KeyId,
    held: KeyState,
}

impl ReplicaKnowledge {
    pub(in crate::sim) fn peer(&self, node: NodeId) -> Option<&PeerKnowledge> {
        self.peers.get(node.index())?.as_ref()
    }

    /// Remembers a request, because its answer may not repeat the key and the state.
    pub(in crate::sim) fn record_request(
        &mut self,
        id: CorrelationId,
        key: KeyId,
        held: &KeyState,
    ) {
        let requests = &mut self.requests;
        requests.retain(|request| request.id != id);
        requests.push_back(SentRequest {
            id,
            key,
            held: held.clone(),
        });
        if requests.len() > MAX_TRACKED_REQUESTS {
            requests.pop_front();
        }
    }

    pub(super) fn on_message(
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

        let request = |id| self.requests.iter().rev().find(|request| request.id == id);
        let reported = match contents {
            MessageContents::Nothing => None,
            MessageContents::OneKey(key, held) => Some((key, held)),
            MessageContents::ManyKeys(contents) => {
                for (key, held) in contents {
                    peer.record_state(*key, at, held);
                }
                None
            }
            MessageContents::Acknowledged(id) => {
                request(id).map(|request| (request.key, &request.held))
            }
            MessageContents::Reply(id, held) => request(id).map(|request| (request.key, held)),
            MessageContents::Digest(id, content) => request(id)
                .map(|request| (request.key, receiver.held(request.key)))
                .filter(|(_, held)| held.digest() == content),
        };
        if let Some((key, held)) = reported {
            peer.record_state(key, at, held);
        }
    }
}
