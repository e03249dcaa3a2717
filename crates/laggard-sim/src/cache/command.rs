//! What a script or the user can do to a cache and its messages.

use serde::{Deserialize, Serialize};

use super::{CacheMessage, CacheMessageKind};
use crate::{
    action::MessageFault,
    base::{CacheId, ClientId, KeyId},
};

/// The cache that an operation uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum CacheUse {
    /// The operation goes through this cache. An id that the scenario lacks stands for the first
    /// cache, so that the commands of a run with several caches can be played with a shared one.
    Through(CacheId),
    /// The operation goes straight to the store. No cache learns of it.
    Around,
}

impl Default for CacheUse {
    fn default() -> Self {
        Self::Through(CacheId(0))
    }
}

impl CacheUse {
    /// Returns true for the first cache.
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// An action on one cache, or on every cache if it names none.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum CacheCommand {
    /// Delivers, drops, delays or holds one message.
    Fault(CacheFault),
    /// Removes the entry and the lease of a key, as a full cache would.
    Evict(KeyId, Option<CacheId>),
    /// Replaces the only cache by its replica, which lacks the latest changes.
    FailOver,
    /// Begins an outage, in which the cache keeps its entries and refuses every message.
    Stop(Option<CacheId>),
    /// Ends the outage, if there is one.
    Restart(Option<CacheId>),
}

/// A fault of the oldest matching message in flight. If there is none, the fault waits for the next
/// matching message that is sent. Delivering a message that was not sent yet cancels such a fault.
///
/// The message is named by its role and not by a number, so the command keeps its meaning in a run
/// with another seed or another strategy.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct CacheFault {
    /// The kind of the message.
    pub message: CacheMessageKind,
    /// The client that sends it, or `None` for any.
    pub client: Option<ClientId>,
    /// Its key, or `None` for any.
    pub key: Option<KeyId>,
    /// Its cache, or `None` for any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cache: Option<CacheId>,
    /// What happens to it. A message of the cache cannot be duplicated.
    pub fault: MessageFault,
}

impl CacheFault {
    /// Returns a fault that names a message of this kind, whatever its client, key and cache.
    pub fn new(message: CacheMessageKind, fault: MessageFault) -> Self {
        Self {
            message,
            client: None,
            key: None,
            cache: None,
            fault,
        }
    }

    /// Returns true if the fault names `message`.
    pub fn matches(&self, message: &CacheMessage) -> bool {
        self.message == message.kind
            && self
                .client
                .is_none_or(|client| message.client == Some(client))
            && self.key.is_none_or(|key| key == message.key)
            && self.cache.is_none_or(|cache| cache == message.cache)
    }
}
