//! What a script or the user can do to a cache and its messages.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::CacheMessage;
use crate::{
    action::MessageFault,
    base::{ClientId, KeyId},
};

/// An action on the cache.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum CacheCommand {
    /// Delivers, drops, delays or holds one message.
    Fault(CacheFault),
    /// Removes the entry and the lease of a key, as a full cache would.
    Evict(KeyId),
    /// Replaces the cache by its replica, which lacks the latest changes.
    FailOver,
    /// Begins an outage, in which the cache keeps its entries and refuses every message.
    Stop,
    /// Ends the outage, if there is one.
    Restart,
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
    /// What happens to it. A message of the cache cannot be duplicated.
    pub fault: MessageFault,
}

impl CacheFault {
    /// Returns true if the fault names `message`.
    pub fn matches(&self, message: &CacheMessage) -> bool {
        self.message == message.kind
            && self
                .client
                .is_none_or(|client| message.client == Some(client))
            && self.key.is_none_or(|key| key == message.key)
    }
}

/// A message that a client sends because of the cache.
// The position of a variant is part of the random draws for its delay.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum CacheMessageKind {
    /// A reader asks the cache, which answers with a hit or a miss.
    Lookup,
    /// A reader that has missed asks the store.
    Load,
    /// A reader stores the loaded value in the cache.
    Fill,
    /// A writer deletes or sets the key in the cache.
    Invalidation,
    /// A writer sends its write to the store. This is a message under `on_write: delete_first`, or
    /// if a fault waits for it. Otherwise the write reaches the store at once.
    Commit,
    /// A writer deletes the key once more. The message is in flight during `delete_again_after`.
    SecondDelete,
    /// The watcher deletes a key that has changed at its replica.
    WatcherDelete,
}

impl CacheMessageKind {
    /// Returns true if the message goes to the store, and false if it goes to the cache.
    pub fn is_for_store(self) -> bool {
        matches!(self, Self::Load | Self::Commit)
    }

    /// Returns the word for this kind in presets and JSON.
    pub fn name(self) -> &'static str {
        self.into()
    }
}
