//! Events that people run to. They are no conditions of presets: they are counted from the moment of the request.

pub use laggard_lab::sentences::ANOMALY_SEARCH_LIMIT;

pub use crate::script::AwaitedEvent;
use crate::timeline::Timeline;

impl AwaitedEvent {
    /// The number of these events so far; 0 for [`Self::Fresh`], which is a state.
    pub(crate) fn count(self, timeline: &Timeline) -> u64 {
        let tally = &timeline.ledger().tally;
        match self {
            Self::Acknowledged => tally.writes,
            Self::Failed => tally.refused + tally.timed_out,
            Self::MessageDropped => tally.lost + tally.partition + tally.down,
            Self::Fresh(..) => 0,
        }
    }

    /// True if the event has come after the first `count`.
    pub(crate) fn is_reached(self, count: u64, timeline: &Timeline) -> bool {
        let Self::Fresh(node, key) = self else {
            return self.count(timeline) > count;
        };
        let simulation = timeline.simulation();
        timeline
            .ledger()
            .staleness(key, simulation.held(node, key), simulation)
            .is_none()
    }

    /// True if the replica holds no copy of the key.
    pub(crate) fn is_impossible(self, timeline: &Timeline) -> bool {
        let Self::Fresh(node, key) = self else {
            return false;
        };
        let simulation = timeline.simulation();
        key.index() >= simulation.keys().len() || simulation.owners(key).all(|owner| owner != node)
    }
}
