//! Words for the role of a replica.

use std::borrow::Cow;

use laggard_sim::protocol::{ReplicaRole, RoleKind, chain::ChainPosition};
use laggard_support::text::ordinal;

/// A replica's role as its card shows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RoleLabel {
    /// The full name, such as `PRIMARY` or `replica`.
    pub name: Cow<'static, str>,
    /// The name for a small card, or `None` if the role can be left out there.
    pub(crate) short: Option<Cow<'static, str>>,
}

impl RoleLabel {
    /// Returns the label of `role`. A leader that is down gets a label such as `was PRIMARY`.
    pub fn of(role: ReplicaRole) -> Self {
        let label = Self::of_kind(role.kind);
        if role.kind.takes_writes() && !role.is_running {
            Self::without_short(format!("was {}", label.name))
        } else {
            label
        }
    }

    fn of_kind(kind: RoleKind) -> Self {
        match kind {
            RoleKind::Primary => Self::new("PRIMARY", "PRIM"),
            RoleKind::RegionLeader => Self::new("LEADER", "LEAD"),
            RoleKind::Index => Self::new("INDEX", "IDX"),
            RoleKind::Replica => Self::without_short("replica"),
            RoleKind::WithoutPrimary => Self::new("no primary", "none"),
            RoleKind::WithoutLeader => Self::new("no leader", "none"),
            RoleKind::Arbiter => Self::new("arbiter", "arb"),
            RoleKind::Recovering => Self::new("recovering", "rec"),
            RoleKind::SqlPrimary => Self::new("PRIMARY", "P"),
            RoleKind::Promoting => Self::new("promoting", "p"),
            RoleKind::Standby => Self::without_short("standby"),
            RoleKind::InChain(ChainPosition::Head) => Self::new("HEAD", "HEAD"),
            RoleKind::InChain(ChainPosition::Middle(before)) => {
                let position = ordinal(usize::from(before) + 1);
                Self::new(position.clone(), position)
            }
            RoleKind::InChain(ChainPosition::Tail) => Self::new("TAIL", "TAIL"),
            RoleKind::InChain(ChainPosition::Alone) => Self::new("HEAD AND TAIL", "ALL"),
            RoleKind::OutOfChain => Self::new("out of the chain", "out"),
        }
    }

    fn new(name: impl Into<Cow<'static, str>>, short: impl Into<Cow<'static, str>>) -> Self {
        Self {
            name: name.into(),
            short: Some(short.into()),
        }
    }

    fn without_short(name: impl Into<Cow<'static, str>>) -> Self {
        Self {
            name: name.into(),
            short: None,
        }
    }
}
