//! The events in which a replica became the leader.

use laggard_run::Timeline;
use laggard_sim::{
    EventKind, NodeId, RunPosition,
    protocol::{
        primary::{PromotionCause, ReplicationEvent},
        sql::SqlEvent,
    },
};

/// A replica became the leader.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Promotion {
    /// When it happened.
    pub position: RunPosition,
    /// The new leader.
    pub node: NodeId,
    /// How it was chosen. A SQL server does not report that.
    pub cause: Option<PromotionCause>,
}

/// Returns the recent promotions, the oldest first. The restart of a primary does not count.
pub fn promotions(timeline: &Timeline) -> impl DoubleEndedIterator<Item = Promotion> {
    let events = timeline.ledger().turning_points();
    events.filter_map(|point| {
        let cause = match point.event {
            ReplicationEvent::BecamePrimary {
                how: PromotionCause::Restarted,
                ..
            } => return None,
            ReplicationEvent::BecamePrimary { how, .. } => Some(how),
            ReplicationEvent::Sql(SqlEvent::Promoted { .. }) => None,
            _ => return None,
        };
        Some(Promotion {
            position: point.position,
            node: point.node,
            cause,
        })
    })
}

/// Returns true if a replica became the leader in `event`, which may be by its own restart.
pub(crate) fn is_promotion(event: &EventKind) -> bool {
    matches!(
        event,
        EventKind::Replication {
            event: ReplicationEvent::BecamePrimary { .. }
                | ReplicationEvent::Sql(SqlEvent::Promoted { .. }),
            ..
        }
    )
}
