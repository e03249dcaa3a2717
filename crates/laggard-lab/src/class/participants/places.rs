//! Each participant and each HTTP session holds a place: one of the clients that the cluster may have at once.

use std::{collections::BTreeMap, net::IpAddr, sync::Arc};

use serde::{Deserialize, Serialize};

/// An address with this many places is no crowd. It keeps those that it uses, also in a full class.
pub const FEW_PLACES: usize = 4;

/// A session that the header `Laggard-Session: new` began.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HttpSession {
    /// The name of its client: `session1`.
    pub name: Arc<str>,
    /// Only the session's owner may ever see it.
    pub secret: Arc<str>,
    /// As [`ClassPlace::address`].
    pub address: Option<IpAddr>,
}

/// What a participant and a session have in common.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClassPlace<'a> {
    pub kind: PlaceKind,
    pub name: &'a str,
    pub secret: &'a str,
    /// The address that took the place with the class code. `None` for the teacher, who has no limit.
    pub address: Option<IpAddr>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum PlaceKind {
    Participant,
    Session,
}

pub fn count_by_address<'a>(
    places: impl Iterator<Item = ClassPlace<'a>>,
) -> BTreeMap<Option<IpAddr>, usize> {
    let mut counts = BTreeMap::new();
    for place in places {
        *counts.entry(place.address).or_default() += 1;
    }
    counts
}
