//! Finds the operations in which a mechanism has repaired a replica or kept a session guarantee.

use std::collections::BTreeMap;

use laggard_run::Timeline;
use laggard_sim::{
    EventKind, NodeId, OperationId, RunPosition,
    action::SessionGuarantee,
    protocol::{CoordinatorAction, MessageKind},
};

/// The number of recent facts that are searched, which keeps a frame cheap.
pub(crate) const SEARCHED_FACTS: usize = 2_048;

/// What a mechanism did for one operation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mitigation {
    /// The mechanism.
    pub kind: MitigationKind,
    /// The replicas that were behind, of which there is at least one.
    pub nodes: Vec<NodeId>,
    /// When it last acted.
    pub position: RunPosition,
}

/// The mechanism of a [`Mitigation`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MitigationKind {
    /// A read repair has arrived, and has changed the replicas.
    Repaired,
    /// The replicas could not keep this guarantee, so another one served the operation.
    Redirected(SessionGuarantee),
    /// The operation waited until its replica could keep this guarantee.
    Waited(SessionGuarantee),
}

impl MitigationKind {
    /// Returns the word that the picture shows in large letters.
    pub fn word(self) -> &'static str {
        match self {
            Self::Repaired => "REPAIRED",
            Self::Redirected(_) => "REDIRECTED",
            Self::Waited(_) => "WAITED",
        }
    }
}

/// Returns the last mitigation of each recent operation.
pub(crate) fn recent_mitigations(timeline: &Timeline) -> BTreeMap<OperationId, Mitigation> {
    let mut mitigations = BTreeMap::new();
    // The facts come newest first, so a change comes before the repair that made it.
    let mut changed = None;
    for fact in timeline.fact_log().facts().rev().take(SEARCHED_FACTS) {
        let position = fact.position;
        let (op, node, kind) = match fact.kind {
            EventKind::Stored { node, .. } => {
                changed = Some((position, node));
                continue;
            }
            EventKind::Delivered {
                kind: MessageKind::Repair,
                op: Some(op),
                to,
                ..
            }
            | EventKind::CoordinatorActed {
                op,
                action: CoordinatorAction::Repaired { to, .. },
                ..
            } if changed == Some((position, to)) => (op, to, MitigationKind::Repaired),
            EventKind::Redirected {
                op,
                from,
                guarantee: Some(guarantee),
                ..
            } => (op, from, MitigationKind::Redirected(guarantee)),
            EventKind::Deferred {
                op,
                node,
                guarantee,
            } => (op, node, MitigationKind::Waited(guarantee)),
            _ => continue,
        };
        let mitigation = mitigations.entry(op).or_insert(Mitigation {
            kind,
            nodes: Vec::new(),
            position,
        });
        if mitigation.kind == kind && !mitigation.nodes.contains(&node) {
            mitigation.nodes.insert(0, node);
        }
    }
    mitigations
}
