//! Each participant and each HTTP session holds a *slot*, which is one of the limited number of
//! clients that the cluster can have at once.

use std::{collections::BTreeMap, net::IpAddr, sync::Arc};

use serde::{Deserialize, Serialize};

/// The number of slots that an IP address can keep using even when the class is full.
pub const GUARANTEED_SLOTS: usize = 4;

/// A session that the header `Laggard-Session: new` began.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HttpSession {
    /// The name of the session's client, such as `session1`.
    pub name: Arc<str>,
    /// The secret that identifies the session. Only its owner may see it.
    pub secret: Arc<str>,
    /// The IP address that began the session, or `None` for the teacher.
    pub address: Option<IpAddr>,
}

/// What a participant and a session have in common.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SessionSlot<'a> {
    /// Whether a participant or a session holds the slot.
    pub kind: SlotKind,
    /// The name of the slot's client.
    pub name: &'a str,
    /// The participant's token or the session's secret.
    pub secret: &'a str,
    /// The IP address that took the slot, or `None` for the teacher, who has no limit.
    pub address: Option<IpAddr>,
}

/// The kind of holder of a slot.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum SlotKind {
    /// A student who has joined by name.
    Participant,
    /// An HTTP session.
    Session,
}

/// Returns the number of slots that each IP address holds.
pub fn count_by_address<'a>(
    slots: impl Iterator<Item = SessionSlot<'a>>,
) -> BTreeMap<Option<IpAddr>, usize> {
    let mut counts = BTreeMap::new();
    for slot in slots {
        *counts.entry(slot.address).or_default() += 1;
    }
    counts
}
