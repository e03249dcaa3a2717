//! The latest writes that replicas have stored or ignored, with the messages that brought them.

use std::sync::Arc;

use laggard_run::Timeline;
use laggard_sim::{EventKind, KeyId, NodeId, RunPosition, WriteId, protocol::MessageKind};

use crate::repair_mechanism::RepairMechanism;

/// The number of arrivals that a snapshot has.
const MAX_ARRIVALS: usize = 128;

/// A replica has stored or ignored a write.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Arrival {
    pub(crate) position: RunPosition,
    pub(crate) node: NodeId,
    pub(crate) key: KeyId,
    pub(crate) write: WriteId,
    /// False for a copy that has changed nothing.
    pub(crate) is_stored: bool,
    /// `None` if no message was delivered to the replica in that step.
    pub(crate) carrier: Option<Carrier>,
}

/// The message that has brought a write.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Carrier {
    pub(crate) from: NodeId,
    pub(crate) kind: MessageKind,
}

impl Arrival {
    pub(crate) fn mechanism(&self) -> Option<RepairMechanism> {
        RepairMechanism::of(self.carrier?.kind)
    }
}

/// The arrivals of the previous snapshot, so that each fact is searched only once.
#[derive(Debug, Default)]
pub(crate) struct ArrivalCache {
    /// The newest is first.
    arrivals: Arc<[Arrival]>,
    /// The step up to which `arrivals` is complete.
    step: u64,
}

impl ArrivalCache {
    /// Adds the steps since the last call, and returns all kept arrivals, newest first.
    pub(crate) fn update(&mut self, timeline: &Timeline) -> Arc<[Arrival]> {
        let new = arrivals_since(timeline, self.step);
        if !new.is_empty() {
            let all = new.iter().chain(&*self.arrivals);
            self.arrivals = all.take(MAX_ARRIVALS).copied().collect();
        }
        self.step = timeline.position().step;
        Arc::clone(&self.arrivals)
    }
}

/// Returns the newest arrivals after `step`, newest first.
fn arrivals_since(timeline: &Timeline, step: u64) -> Vec<Arrival> {
    let mut arrivals: Vec<Arrival> = Vec::new();
    for fact in timeline.fact_log().facts().rev() {
        let position = fact.position;
        let oldest_kept = arrivals.get(MAX_ARRIVALS - 1);
        if position.step <= step || oldest_kept.is_some_and(|oldest| position < oldest.position) {
            break;
        }
        match fact.kind {
            EventKind::Stored {
                node, key, write, ..
            } => arrivals.push(Arrival {
                position,
                node,
                key,
                write,
                is_stored: true,
                carrier: None,
            }),
            // A delivery comes before its effects, so they are in the list already.
            EventKind::Delivered {
                from,
                to,
                kind,
                carries,
                ..
            } => {
                let carrier = Some(Carrier { from, kind });
                let mut has_effect = false;
                let of_step = arrivals
                    .iter_mut()
                    .rev()
                    .take_while(|later| later.position == position);
                for effect in of_step.filter(|later| later.node == to && later.carrier.is_none()) {
                    effect.carrier = carrier;
                    has_effect = true;
                }
                if !has_effect
                    && matches!(
                        kind,
                        MessageKind::Write | MessageKind::Hint | MessageKind::RegionWrites
                    )
                    && let Some(write) = carries
                    && let Some(record) = timeline.ledger().find(write)
                {
                    arrivals.push(Arrival {
                        position,
                        node: to,
                        key: record.version.key,
                        write,
                        is_stored: false,
                        carrier,
                    });
                }
            }
            _ => {}
        }
    }
    arrivals
}
