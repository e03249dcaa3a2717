//! A space-time diagram of a part of a run (Lamport 1978): a lane for each replica, messages between the lanes, client
//! operations, and bars for faults. It is built from recorded facts. Facts before the journal or after the playhead are
//! executed again for it.
//!
//! ```text
//! diagram  the parts of a diagram; the values that replicas showed, and since when they were stale
//! builder  a part of a timeline → a diagram
//! cone     what could have caused an event, and what the event could have caused
//! ```
//!
//! [`DiagramCache`] keeps the diagram that a view asked for last.

use std::sync::Arc;

use super::Timeline;
use crate::base::{KeyId, SimDuration, SimTime};

mod builder;
mod cone;
mod diagram;
#[cfg(test)]
mod tests;

pub use cone::{CausalCone, CausalRelation};
pub use diagram::{
    DeliveryOutcome, DiagramEvent, DiagramOperation, FaultInterval, FaultIntervalKind,
    MessageArrow, OperationResponse, OrderedTime, SpaceTimeDiagram, VisibleValue,
};

/// The diagram around the playhead. It is built again only if something happened.
#[derive(Debug, Default)]
pub(super) struct DiagramCache(Option<(DiagramCacheKey, Arc<SpaceTimeDiagram>)>);

/// The window, the number of the line, its end, its number of commands, and the shown key.
type DiagramCacheKey = (
    (SimTime, SimTime),
    u64,
    (u64, Option<SimTime>),
    usize,
    KeyId,
);

impl DiagramCache {
    pub(super) fn of(
        &mut self,
        timeline: &Arc<Timeline>,
        focus: KeyId,
        width: SimDuration,
    ) -> Arc<SpaceTimeDiagram> {
        let window = window(timeline.position().at, width);
        // In the past, the playhead only chooses the window. Without a future, the time since the last step changes nothing.
        let end = (
            timeline.end().step,
            timeline.is_in_past().then(|| timeline.end().at),
        );
        let key = (
            window,
            timeline.generation(),
            end,
            timeline.log().len(),
            focus,
        );
        self.0.take_if(|(known, _)| *known != key);
        let build = || (key, Arc::new(SpaceTimeDiagram::of(timeline, window, focus)));
        Arc::clone(&self.0.get_or_insert_with(build).1)
    }
}

/// The page that contains `now`. Pages overlap, so that a page always shows some past and some future. The window jumps
/// from page to page instead of scrolling: between two jumps, only events change the picture.
fn window(now: SimTime, width: SimDuration) -> (SimTime, SimTime) {
    let half = (width.0 / 2).max(1);
    let from = (now.0 / half * half).saturating_sub(half / 2);
    (SimTime(from), SimTime(from.saturating_add(width.0)))
}
