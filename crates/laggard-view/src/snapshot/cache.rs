//! What one snapshot of a timeline passes on to the next: event lines, copies of the run, and
//! expensive answers.

use std::sync::{Arc, Mutex};

use laggard_explain::ReportedRead;
use laggard_run::Timeline;
use laggard_sim::{KeyId, RunPosition, SimTime};

use super::{
    Snapshot, arrivals::ArrivalCache, events::EventLineCache, freshness::ForecastCache,
    gossip_scaling::ScalingCache, rest::RestCache,
};
use crate::diagram::{
    Diagram, Recorder,
    brief::{Brief, Pins, Room},
};
use crate::{chart::ChartCache, forecast::ArrivalForecaster, sentences::Headline};

/// What the snapshots of one run carry over from each to the next.
#[derive(Debug, Default)]
pub struct SnapshotCache {
    pub(crate) events: EventLineCache,
    pub(crate) arrivals: ArrivalCache,
    /// Whether the run has come to rest, and when.
    pub rest: RestCache,
    pub(crate) answers: Arc<Mutex<AnswerCache>>,
    /// The last published copies, oldest first.
    copies: Vec<Arc<Timeline>>,
}

/// Answers that stay valid for many snapshots. Readers of snapshots compute them, and the
/// session never takes their lock.
#[derive(Debug, Default)]
pub(crate) struct AnswerCache {
    pub(crate) forecasts: ForecastCache,
    pub(crate) arrival: ArrivalForecaster,
    pub(crate) chart: ChartCache,
    pub(crate) diagram: Option<Box<Recorder>>,
    /// The brief form of the last frame. Finding a cause takes far longer than a frame may.
    pub(crate) brief: Option<(BriefInput, Arc<Brief>)>,
    /// See [`Snapshot::before_row`].
    pub(crate) earlier: Option<Box<Snapshot>>,
    /// See [`Snapshot::at_end`].
    pub(crate) at_end: Option<Box<Snapshot>>,
    pub(crate) scaling: ScalingCache,
    pub(crate) busy_caption: Option<BusyCaption>,
}

/// All that a brief form depends on.
#[derive(Debug)]
pub(crate) struct BriefInput {
    pub(crate) diagram: Arc<Diagram>,
    pub(crate) room: Room,
    /// The pins that do not come from the cause.
    pub(crate) pins: Pins,
    /// The number of anomalies, the last read and the script's question decide which problem is shown.
    pub(crate) problem: (u64, Option<ReportedRead>, bool),
}

/// The caption of a busy run, which stays for a while so that people can read it.
#[derive(Debug)]
pub(crate) struct BusyCaption {
    pub(crate) key: BusyCaptionKey,
    /// The time at which the caption was made.
    pub(crate) time: SimTime,
    pub(crate) headline: Headline,
    pub(crate) has_anomalies: bool,
}

/// The facts whose change ends a [`BusyCaption`] early.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct BusyCaptionKey {
    /// The generation of the timeline.
    pub(crate) generation: u64,
    pub(crate) focus: KeyId,
    pub(crate) last_fault: Option<RunPosition>,
}

/// The number of copies to keep. One is published, a reader may still hold the previous one, and
/// the third can be reused.
const MAX_COPIES: usize = 3;

impl SnapshotCache {
    /// Discards what follows from the past. Call this whenever the playhead has moved back or the
    /// past has changed.
    pub fn forget_past(&mut self) {
        self.events = EventLineCache::default();
        self.arrivals = ArrivalCache::default();
        self.rest = RestCache::default();
    }

    /// Copies the timeline, reusing the memory of a copy that no snapshot holds any more.
    pub(crate) fn copy_of(&mut self, timeline: &Timeline) -> Arc<Timeline> {
        let free = self
            .copies
            .iter()
            .position(|copy| Arc::strong_count(copy) == 1);
        let reusable = match free {
            Some(index) => Arc::into_inner(self.copies.remove(index)),
            None if self.copies.len() == MAX_COPIES => Arc::into_inner(self.copies.remove(0)),
            None => None,
        };
        let copy = Arc::new(timeline.copy(reusable));
        self.copies.push(Arc::clone(&copy));
        copy
    }
}

#[cfg(test)]
mod tests {
    use laggard_run::CommandSource;
    use laggard_sim::{
        ClientId, KeyId, NodeId, Seed, SimDuration, SimTime,
        action::{ClientOperation, Command, KeyOperation},
        data::Value,
        scenario::Scenario,
    };
    use laggard_testkit::UnlessHalted as _;

    use super::*;
    use crate::snapshot::Snapshot;

    fn write(timeline: &mut Timeline, value: &str) {
        let ask = ClientOperation {
            node: Some(NodeId(0)),
            ..ClientOperation::new(
                ClientId(0),
                KeyId(0),
                KeyOperation::write(Value::text(value)),
            )
        };
        timeline
            .apply(Command::Submit(ask), CommandSource::Key("w".into()))
            .expect("a free client");
    }

    fn seconds(count: u64) -> SimTime {
        SimTime(SimDuration::secs(count).0)
    }

    #[test]
    fn a_rewind_keeps_later_commands_and_a_new_command_starts_a_branch() {
        let mut timeline = Timeline::new(Arc::new(Scenario::with_replicas(3)), Seed(1));
        let mut cache = SnapshotCache::default();
        for second in [10, 20, 30] {
            timeline.advance_to(seconds(second)).unless_halted();
            write(&mut timeline, "green");
        }
        let mut bar = |timeline: &Timeline| {
            let snapshot = Snapshot::of(timeline, KeyId(0), &mut cache);
            let times = snapshot
                .run
                .log()
                .iter()
                .map(|logged| logged.position.time.as_nanos() / 1_000_000_000);
            (times.collect::<Vec<_>>(), snapshot.fork_points())
        };
        timeline.seek_time(seconds(15));
        assert_eq!(bar(&timeline), (vec![10, 20, 30], vec![]));
        write(&mut timeline, "red");
        assert_eq!(bar(&timeline), (vec![10, 15], vec![seconds(15)]));
        timeline.switch(0).expect("a branch");
        assert_eq!(bar(&timeline), (vec![10, 20, 30], vec![seconds(15)]));
    }

    #[test]
    fn a_reused_copy_equals_the_timeline_and_a_copy_in_use_never_changes() {
        let mut timeline = Timeline::new(Arc::new(Scenario::with_replicas(3)), Seed(1));
        let mut cache = SnapshotCache::default();
        let contents = |run: &Timeline| {
            let facts = run.fact_log().facts().collect::<Vec<_>>();
            let branches = run.branches();
            format!(
                "{:?}",
                (
                    run.position(),
                    run.end(),
                    run.log(),
                    run.can_redo(),
                    branches,
                    facts
                )
            )
        };
        let mut in_use = Vec::new();
        for round in 0..60 {
            let now = timeline.position().time;
            match round % 10 {
                3 | 8 => timeline.seek_time(SimTime(now.0 / 2)),
                4 => timeline.seek(timeline.end()),
                6 => drop(timeline.undo()),
                _ => {
                    for second in 1..=40 {
                        timeline
                            .advance_to(now + SimDuration::secs(second))
                            .unless_halted();
                        write(&mut timeline, "green");
                    }
                }
            }
            if round % 3 > 0 {
                timeline.share_state();
            }
            let copy = cache.copy_of(&timeline);
            let expected = contents(&timeline);
            assert!(contents(&copy) == expected, "round {round}");
            if round % 7 < 2 {
                in_use.push((copy, expected));
            }
        }
        assert!(
            in_use
                .iter()
                .all(|(copy, expected)| contents(copy) == *expected)
        );
        assert!(cache.copies.len() <= MAX_COPIES);
    }
}
