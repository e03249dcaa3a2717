//! A replica's knowledge: the last state that it received from each of the others. Knowledge is for people, and no
//! replica reads it. It is lost with the replica's process.
//!
//! A message tells its sender's state (the answer to a read, gossip), or a state to store (a write, a repair,
//! a hint). An acknowledgement tells that this state arrived. A digest tells something only if it matches the
//! receiver's own state. The message that arrived last counts, even if it was sent earlier than others.

use std::collections::VecDeque;

use crate::{
    base::{KeyId, NodeId, SimTime},
    data::KeyState,
    protocol::{CorrelationId, MessageContents, Replica},
};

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
    pub(in crate::sim) fn record_request(
        &mut self,
        (id, key, held): (CorrelationId, KeyId, &KeyState),
    ) {
        let requests = &mut self.requests;
        requests.retain(|(known, _)| *known != id);
        requests.push_back((id, (key, held.clone())));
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
