//! The cache at one instant, as plain data.

use std::collections::BTreeMap;

use super::CacheMessageKind;
use crate::{
    base::{ClientId, KeyId, OperationId, SimTime},
    data::KeyState,
};

/// The cache at one instant.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CacheView {
    /// True during an outage.
    pub is_down: bool,
    /// The keys that the cache holds.
    pub entries: BTreeMap<KeyId, CacheEntry>,
    /// The client that holds the lease of each key.
    pub leases: BTreeMap<KeyId, ClientId>,
    /// The messages in flight or on hold, oldest first.
    pub messages: Vec<CacheMessage>,
}

/// What the cache holds for one key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CacheEntry {
    /// The cached answer. It shows nothing if a load found no value, or if a writer has set a delete.
    pub value: KeyState,
    /// The time at which the entry expires, if it has a TTL.
    pub expires: Option<SimTime>,
}

/// A message in flight to the cache, or from a client of the cache to the store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CacheMessage {
    /// What the message is for.
    pub kind: CacheMessageKind,
    /// The operation that sent it, or `None` for the watcher.
    pub op: Option<OperationId>,
    /// The client that sent it, or `None` for the watcher.
    pub client: Option<ClientId>,
    /// The key.
    pub key: KeyId,
    /// The value of a fill or a set. An invalidation without a value is a delete.
    pub value: Option<KeyState>,
    /// The time at which it was sent.
    pub sent: SimTime,
    /// The time at which it arrives, or would have arrived if it were not held.
    pub arrives: SimTime,
    /// True while a script or the user holds it back.
    pub is_held: bool,
}
