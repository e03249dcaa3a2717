//! The counts and latencies of one run.

use std::ops::{Index, IndexMut};

use laggard_run::{Timeline, check::AnomalyKind};
use laggard_sim::{
    EventKind, Fact, OperationId, SimDuration, SimTime,
    action::{OperationKind, SessionGuarantee},
    scenario::{ScriptStep, StepAction},
};

macro_rules! run_counts {
    ($($count:ident $name:literal $meaning:literal,)*) => {
        /// Something that is counted in each run.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum RunCount { $(#[doc = $meaning] $count),* }

        impl RunCount {
            /// All counts, in the order of their columns.
            pub(crate) const ALL: [Self; [$($name),*].len()] = [$(Self::$count),*];

            /// Returns the name of this count's column in CSV and JSON lines, and the meaning of
            /// the column.
            pub const fn column(self) -> (&'static str, &'static str) {
                match self { $(Self::$count => ($name, $meaning)),* }
            }
        }
    };
}

run_counts! {
    Reads "reads" "Reads that were answered without an error",
    StaleReads "stale_reads" "Reads that missed an acknowledged write",
    PrimaryReads "primary_reads" "Reads that a primary answered, including those of clients at other replicas",
    Writes "writes" "Writes that were acknowledged, and initial values that are lost",
    LostWrites "lost_writes" "Acknowledged writes that are lost at the end",
    LostUpdates "lost_updates" "Writes that replaced a write which their client's read had not returned",
    StrandedWrites "stranded_writes" "Acknowledged writes that the newest SQL primary lacks, and another server still has",
    Refused "refused" "Operations whose last attempt certainly had no effect",
    TimedOut "timed_out" "Operations that ended with an unknown outcome",
    BrokenGuarantees "broken_guarantees" "Violations of the four session guarantees, whether or not they were promised",
    SplitBrain "split_brain" "1 if two primaries accepted writes at the same time, otherwise 0",
    CountedTwice "counted_twice" "Updates of counters that were sent again and counted twice",
    Diverged "diverged" "1 if the replicas differ at the end, otherwise 0",
    Messages "messages" "Messages between replicas, background traffic included",
    FailedSteps "failed_steps" "Steps of the script that were refused or waited in vain",
    CutOff "cut_off" "1 if the run was too long and ended early, otherwise 0",
    FailedExpectations "failed_expectations" "Claims, expectations and steps that failed",
    UnknownExpectations "unknown_expectations" "Claims and expectations that could not be judged",
    OpenWrites "open_writes" "Writes that still exist at the end, and have not reached every replica",
    OldestOpenWrite "oldest_open_write_ms" "The age of the oldest open write in whole milliseconds, or 0",
    DisappearedWrites "disappeared_writes" "Writes that disappeared before every replica had them",
    Differed "differed_ms" "How long the replicas differed in total, in whole milliseconds",
    CacheHits "cache_hits" "Reads that found their key in the cache",
    CacheLoads "cache_loads" "Reads that bypassed or missed the cache and were answered by the store",
}

impl RunCount {
    /// Returns the counts that the rows of a sweep have as columns. Those of a cache appear only in
    /// tables, so that the rows have the same columns for every preset.
    pub fn in_rows() -> impl Iterator<Item = Self> {
        Self::ALL
            .into_iter()
            .filter(|count| !matches!(count, Self::CacheHits | Self::CacheLoads))
    }
}

/// The counts and latencies of one run. Index it by a [`RunCount`] to get a count.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RunFigures {
    counts: [u64; RunCount::ALL.len()],
    /// The latencies of the successful reads.
    pub reads: LatencyHistogram,
    /// The latencies of the successful writes.
    pub writes: LatencyHistogram,
    /// The times to consistency of the recent completed writes.
    pub consistency: LatencyHistogram,
}

/// Durations with three significant digits, in rising order, each with its number of operations.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LatencyHistogram {
    buckets: Vec<LatencyBucket>,
}

/// The operations that took the same time, after rounding.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LatencyBucket {
    /// The time that each of them took.
    pub took: SimDuration,
    /// The number of operations.
    pub count: u64,
}

/// Follows the facts of a run and times its operations.
#[derive(Debug, Default)]
pub(crate) struct LatencyRecorder {
    open: Vec<OpenOperation>,
    figures: RunFigures,
    /// The pause that a change inserts before each typed or scripted read. A workload's reads have none.
    pub(crate) read_delay: SimDuration,
    pub(crate) slowest: Slowest,
}

/// The longest times that clients waited for an answer or an error.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Slowest {
    read: SimDuration,
    write: SimDuration,
}

impl Slowest {
    pub(crate) fn get(self, kind: OperationKind) -> SimDuration {
        match kind {
            OperationKind::Read => self.read,
            OperationKind::Write => self.write,
        }
    }

    pub(crate) fn set(&mut self, kind: OperationKind, took: SimDuration) {
        match kind {
            OperationKind::Read => self.read = took,
            OperationKind::Write => self.write = took,
        }
    }

    pub(crate) fn add(&mut self, kind: OperationKind, took: SimDuration) {
        self.set(kind, self.get(kind).max(took));
    }
}

/// An operation that has not been answered yet.
#[derive(Debug)]
struct OpenOperation {
    op: OperationId,
    kind: OperationKind,
    began: SimTime,
}

impl Index<RunCount> for RunFigures {
    type Output = u64;

    fn index(&self, count: RunCount) -> &u64 {
        &self.counts[count as usize]
    }
}

impl IndexMut<RunCount> for RunFigures {
    fn index_mut(&mut self, count: RunCount) -> &mut u64 {
        &mut self.counts[count as usize]
    }
}

impl LatencyHistogram {
    /// Records `count` operations that each took `took`, rounded to three significant digits.
    pub fn add(&mut self, took: SimDuration, count: u64) {
        // This is the place value of the third digit, such as 100 for 12,345 ns.
        let unit = 10_u64.pow(
            took.as_nanos()
                .checked_ilog10()
                .unwrap_or(0)
                .saturating_sub(2),
        );
        let rounded = SimDuration(took.as_nanos().saturating_add(unit / 2) / unit * unit);
        match self
            .buckets
            .binary_search_by_key(&rounded, |bucket| bucket.took)
        {
            Ok(index) => {
                let bucket = &mut self.buckets[index];
                bucket.count = bucket.count.saturating_add(count);
            }
            Err(index) => self.buckets.insert(
                index,
                LatencyBucket {
                    took: rounded,
                    count,
                },
            ),
        }
    }

    /// Returns each duration with its number of operations, the shortest first.
    pub fn buckets(&self) -> &[LatencyBucket] {
        &self.buckets
    }

    /// The sum of all durations.
    pub fn total(&self) -> SimDuration {
        let times = self
            .buckets
            .iter()
            .map(|bucket| bucket.took.as_nanos().saturating_mul(bucket.count));
        SimDuration(times.fold(0, u64::saturating_add))
    }

    /// Returns the longest duration, or zero if the histogram is empty.
    pub fn slowest(&self) -> SimDuration {
        self.buckets
            .last()
            .map_or(SimDuration::ZERO, |bucket| bucket.took)
    }
}

impl LatencyRecorder {
    /// `before_read` are the steps that a change inserts before each read. Their pauses count as
    /// latency, because the application's user waits for them.
    pub(crate) fn new<'a>(before_read: impl Iterator<Item = &'a ScriptStep>) -> Self {
        let mut recorder = Self::default();
        for step in before_read {
            if let StepAction::Pause(span) = step.action {
                recorder.read_delay = recorder.read_delay + span;
            }
        }
        recorder
    }

    /// Processes the next fact of the run.
    #[inline]
    pub(crate) fn observe(&mut self, run: &Timeline, fact: &Fact) {
        match &fact.kind {
            EventKind::Asked { op, action, .. } => {
                let kind = if action.is_read() {
                    OperationKind::Read
                } else {
                    OperationKind::Write
                };
                self.open.push(OpenOperation {
                    op: *op,
                    kind,
                    began: fact.position.time,
                });
            }
            EventKind::Answered { op, outcome } => {
                let Some(index) = self.open.iter().rposition(|open| open.op == *op) else {
                    return;
                };
                let OpenOperation { kind, began, .. } = self.open.swap_remove(index);
                let mut took = fact.position.time.since(began);
                if kind == OperationKind::Read
                    && self.read_delay > SimDuration::ZERO
                    && run.logged_op(*op).is_some()
                {
                    took = took + self.read_delay;
                }
                self.slowest.add(kind, took);
                let latencies = match kind {
                    OperationKind::Read => &mut self.figures.reads,
                    OperationKind::Write => &mut self.figures.writes,
                };
                if outcome.is_ok() {
                    latencies.add(took, 1);
                }
            }
            _ => {}
        }
    }

    /// The figures of the run at its playhead. The counts about the script are left to the caller.
    pub(crate) fn finish(self, run: &Timeline) -> RunFigures {
        let ledger = run.ledger();
        let simulation = run.simulation();
        let mut figures = self.figures;
        let anomalies = |kind| ledger.anomalies().count_of(kind);
        let broken =
            SessionGuarantee::ALL.map(|guarantee| anomalies(AnomalyKind::Broken(guarantee)));
        figures[RunCount::Reads] = ledger.tally.reads;
        figures[RunCount::StaleReads] = ledger.tally.stale_reads;
        figures[RunCount::PrimaryReads] = ledger.tally.primary_reads;
        // Lost initial values count as writes, so that the share of lost writes stays within 100 %.
        figures[RunCount::Writes] = ledger.tally.writes + ledger.lost_initial_values();
        figures[RunCount::LostWrites] = ledger.lost_writes(simulation);
        figures[RunCount::LostUpdates] = anomalies(AnomalyKind::LostUpdate);
        figures[RunCount::StrandedWrites] = ledger.stranded_writes(simulation).len() as u64;
        figures[RunCount::Refused] = ledger.tally.refused;
        figures[RunCount::TimedOut] = ledger.tally.timed_out;
        figures[RunCount::BrokenGuarantees] = broken.iter().sum();
        figures[RunCount::SplitBrain] = anomalies(AnomalyKind::SplitBrain).min(1);
        figures[RunCount::CountedTwice] = anomalies(AnomalyKind::CountedTwice);
        figures[RunCount::Diverged] = u64::from(!simulation.converged());
        figures[RunCount::Messages] = ledger.tally.sent;
        figures[RunCount::CacheHits] = ledger.tally.cache_hits;
        figures[RunCount::CacheLoads] = ledger.tally.cache_loads;

        let writes = ledger.time_to_consistency(simulation);
        let millis = |span: SimDuration| span.whole(SimDuration::millis(1));
        figures[RunCount::OpenWrites] = writes.open.len() as u64;
        figures[RunCount::OldestOpenWrite] = writes.oldest_open().map_or(0, millis);
        figures[RunCount::DisappearedWrites] = writes.disappeared;
        figures[RunCount::Differed] = millis(ledger.divergence.total(run.position().time));
        for time in writes.times {
            figures.consistency.add(time, 1);
        }
        figures
    }
}
