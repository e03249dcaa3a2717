//! The score of a run: what its clients got, in total and over time.
//!
//! An operation counts at the time of its request, even if it fails or is lost much later. The
//! series is copied into keyframes, so its size is bounded: its slots double in length as the run
//! grows.

use std::{ops::AddAssign, sync::Arc};

use laggard_sim::{
    Probability, RunPosition, SimDuration, SimTime, Simulation,
    action::{ClusterSettings, NodeStatus},
};

const MAX_SLOTS: u64 = 512;
/// The first length of a slot. Nine doublings make it one second.
const SHORTEST_SLOT: SimDuration = SimDuration(1_000_000_000 / 512);
const MAX_PHASES: usize = 256;

/// The numbers of operations that have ended, by their result.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Score {
    /// The reads that missed no acknowledged write.
    pub fresh_reads: u64,
    /// The reads that missed an acknowledged write.
    pub stale_reads: u64,
    /// The acknowledged writes, including the lost ones.
    pub writes: u64,
    /// The acknowledged writes and initial values that are lost.
    pub lost_writes: u64,
    /// The reads that were refused or timed out.
    pub failed_reads: u64,
    /// The writes that were refused, or whose outcome is unknown.
    pub failed_writes: u64,
    /// The longest time from request to answer of a successful read.
    pub slowest_read: SimDuration,
    /// The longest time from request to acknowledgement of a write.
    pub slowest_write: SimDuration,
}

impl Score {
    /// Returns the number of successful reads.
    pub fn reads(&self) -> u64 {
        self.fresh_reads + self.stale_reads
    }

    /// Returns the number of operations that ended in an error.
    pub fn failed(&self) -> u64 {
        self.failed_reads + self.failed_writes
    }

    /// Returns the number of operations that have ended.
    pub fn operations(&self) -> u64 {
        self.reads() + self.writes + self.failed()
    }

    /// Returns the longest latency of a successful operation.
    pub fn slowest(&self) -> SimDuration {
        self.slowest_read.max(self.slowest_write)
    }
}

impl AddAssign for Score {
    fn add_assign(&mut self, other: Self) {
        self.fresh_reads += other.fresh_reads;
        self.stale_reads += other.stale_reads;
        self.writes += other.writes;
        self.lost_writes += other.lost_writes;
        self.failed_reads += other.failed_reads;
        self.failed_writes += other.failed_writes;
        self.slowest_read = self.slowest_read.max(other.slowest_read);
        self.slowest_write = self.slowest_write.max(other.slowest_write);
    }
}

/// A kind of fault that lasts until somebody ends it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum StandingFault {
    /// A partition divides the replicas into sides.
    Partition,
    /// A single link is cut, between two replicas or from a client.
    Cut,
    /// A replica is down.
    Outage,
    /// A replica is frozen.
    Freeze,
    /// A link loses messages at random.
    MessageLoss,
}

impl StandingFault {
    /// Returns the noun for the fault.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Partition => "partition",
            Self::Cut => "cut",
            Self::Outage => "outage",
            Self::Freeze => "freeze",
            Self::MessageLoss => "message loss",
        }
    }

    fn find_all(simulation: &Simulation) -> Vec<Self> {
        let mut faults = Vec::new();
        for partition in simulation.partitions().active() {
            faults.push(if partition.shape.is_wall() {
                Self::Partition
            } else {
                Self::Cut
            });
        }
        for node in simulation.node_ids() {
            match simulation.status(node) {
                _ if simulation.topology().has_left(node) => {}
                NodeStatus::Up => {}
                NodeStatus::Crashed => faults.push(Self::Outage),
                NodeStatus::Frozen => faults.push(Self::Freeze),
            }
        }
        let links = simulation.network().profiles();
        if links.iter().any(|link| link.loss != Probability::NEVER) {
            faults.push(Self::MessageLoss);
        }
        faults.sort_unstable();
        faults.dedup();
        faults
    }
}

/// A period in which the settings and the kinds of fault stayed the same.
#[derive(Debug, Clone, PartialEq)]
pub struct Phase {
    /// When it began. It lasts until the next phase.
    pub start: RunPosition,
    /// The settings of the cluster.
    pub settings: Arc<ClusterSettings>,
    /// The kinds of fault, in ascending order.
    pub faults: Arc<[StandingFault]>,
    /// The operations that were requested in the phase. Lost writes are not counted by phase.
    pub score: Score,
}

/// One of the equal periods into which a chart divides a run.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ScoreColumn {
    /// The operations that were requested in the period.
    pub score: Score,
    /// The largest replication lag in the period. The lag is the age of the oldest write that one
    /// replica has and another one still needs.
    pub lag: SimDuration,
}

/// A run from its first operation until now, in periods of equal length.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScoreColumns {
    /// The start of the first period.
    pub start: SimTime,
    /// The length of each period.
    pub length: SimDuration,
    /// The periods. The last one contains the present.
    pub columns: Vec<ScoreColumn>,
}

#[derive(Debug, Clone, Copy, Default)]
struct Slot {
    /// Its start, as a multiple of the length of a slot.
    number: u64,
    /// Its `lag` covers only the lags that ended in the slot.
    column: ScoreColumn,
    /// When the earliest of those lags began.
    lagging_since: Option<SimTime>,
}

impl Slot {
    fn absorb(&mut self, other: &Self) {
        self.column.score += other.column.score;
        self.column.lag = self.column.lag.max(other.column.lag);
        self.lagging_since = earliest(self.lagging_since, other.lagging_since);
    }
}

fn earliest(one: Option<SimTime>, other: Option<SimTime>) -> Option<SimTime> {
    one.into_iter().chain(other).min()
}

#[derive(Debug, Clone)]
pub(super) struct ScoreSeries {
    slot_length: SimDuration,
    /// The slots in which something has happened, in order.
    slots: Vec<Slot>,
    /// The latest phases, oldest first.
    pub(super) phases: Vec<Phase>,
}

impl ScoreSeries {
    pub(super) fn new(simulation: &Simulation) -> Self {
        let mut series = Self {
            slot_length: SHORTEST_SLOT,
            slots: Vec::new(),
            phases: Vec::new(),
        };
        series.update_phase(simulation);
        series
    }

    /// Begins a new phase if the settings or the faults have changed.
    #[cold]
    pub(super) fn update_phase(&mut self, simulation: &Simulation) {
        let faults = StandingFault::find_all(simulation);
        let settings = match self.phases.last() {
            Some(last) if *last.settings == *simulation.settings() => {
                if *last.faults == *faults {
                    return;
                }
                Arc::clone(&last.settings)
            }
            _ => Arc::new(simulation.settings().clone()),
        };
        if self.phases.len() == MAX_PHASES {
            self.phases.remove(0);
        }
        self.phases.push(Phase {
            start: simulation.position(),
            settings,
            faults: faults.into(),
            score: Score::default(),
        });
    }

    pub(super) fn add_operation(&mut self, requested: RunPosition, result: Score) {
        self.slot_at(requested.time).column.score += result;
        if let Some(phase) = self
            .phases
            .iter_mut()
            .rfind(|phase| phase.start.step <= requested.step)
        {
            phase.score += result;
        }
    }

    pub(super) fn add_lost_write(&mut self, requested: SimTime) {
        self.slot_at(requested).column.score.lost_writes += 1;
    }

    /// Records that a write which was accepted at `since` has lagged until `now`.
    pub(super) fn end_lag(&mut self, since: SimTime, now: SimTime) {
        let slot = self.slot_at(now);
        slot.column.lag = slot.column.lag.max(now.since(since));
        slot.lagging_since = earliest(slot.lagging_since, Some(since));
    }

    fn slot_at(&mut self, time: SimTime) -> &mut Slot {
        let mut number = time.as_nanos() / self.slot_length.as_nanos();
        while let (Some(first), Some(last)) = (self.slots.first(), self.slots.last())
            && last.number.max(number) - first.number.min(number) >= MAX_SLOTS
        {
            self.double_slots();
            number /= 2;
        }
        let found = match self.slots.last() {
            Some(last) if last.number == number => Ok(self.slots.len() - 1),
            _ => self.slots.binary_search_by_key(&number, |slot| slot.number),
        };
        let index = found.unwrap_or_else(|index| {
            self.slots.insert(
                index,
                Slot {
                    number,
                    ..Slot::default()
                },
            );
            index
        });
        &mut self.slots[index]
    }

    #[cold]
    fn double_slots(&mut self) {
        self.slot_length = self.slot_length + self.slot_length;
        for slot in &mut self.slots {
            slot.number /= 2;
        }
        self.slots.dedup_by(|later, earlier| {
            let is_same = later.number == earlier.number;
            if is_same {
                earlier.absorb(later);
            }
            is_same
        });
    }

    pub(super) fn total(&self) -> Score {
        let mut total = Score::default();
        for slot in &self.slots {
            total += slot.column.score;
        }
        total
    }

    /// See [`Ledger::score_columns`](super::Ledger::score_columns). `lagging_since` is the start of the
    /// present lag.
    pub(super) fn columns(
        &self,
        max_columns: usize,
        min_length: SimDuration,
        mut lagging_since: Option<SimTime>,
        now: SimTime,
    ) -> ScoreColumns {
        let slot_nanos = self.slot_length.as_nanos();
        let last = now.as_nanos() / slot_nanos;
        let mut first = self.slots.first().map_or(last, |slot| slot.number);
        for since in self
            .slots
            .iter()
            .filter_map(|slot| slot.lagging_since)
            .chain(lagging_since)
        {
            first = first.min(since.as_nanos() / slot_nanos);
        }

        // A column has a whole number of slots, or equal rates would give unequal bars. It grows in
        // steps of a quarter at most, so that the chart is nearly full and seldom changes its scale.
        let mut slots = min_length.as_nanos().div_ceil(slot_nanos).max(1);
        while last / slots - first / slots >= max_columns.max(1) as u64 {
            slots += ((1_u64 << slots.ilog2()) / 4).max(1);
        }
        let length = SimDuration(slots.saturating_mul(slot_nanos));

        let mut unused = self.slots.iter().rev().peekable();
        let mut columns = Vec::new();
        for number in (first / slots..=last / slots).rev() {
            let end = now.min(SimTime((number + 1).saturating_mul(length.as_nanos())));
            let mut sum = Slot {
                lagging_since,
                ..Slot::default()
            };
            sum.column.lag = end.since(lagging_since.unwrap_or(end).min(end));
            while let Some(slot) = unused.next_if(|slot| slot.number / slots == number) {
                sum.absorb(slot);
            }
            lagging_since = sum.lagging_since;
            columns.push(sum.column);
        }
        columns.reverse();
        ScoreColumns {
            start: SimTime(first / slots * length.as_nanos()),
            length,
            columns,
        }
    }
}
