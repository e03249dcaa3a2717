//! The series that can be plotted for a run. They are copied into keyframes, so their size is
//! fixed: when all buckets of time are used, neighbours are merged.

use laggard_sim::{
    EventKind, Fact, IdleMessage, IdleTraffic, OperationOutcome, SharedSort, SimDuration, SimTime,
    protocol::MessageKind,
};

use super::{Ledger, Tally};

/// Series for plots: a run's state over time, its stale reads by age, and its messages by kind.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Meters {
    /// How much time a bucket stands for; 0 before the first fact.
    width: u64,
    /// When the last bucket ends.
    until: u64,
    /// The finished buckets that had a fact. Neighbours are merged when the list is full.
    buckets: Vec<ActiveBucket>,
    last: ActiveBucket,
    /// The level after the last step.
    level: Level,
    /// The number of messages sent, with one entry for each kind.
    sent: Vec<(MessageKind, u64)>,
    ages: [Reads; AGES],
}

/// The state of a run at one instant.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Level {
    /// Messages in flight.
    in_flight: u64,
    /// Keys on which replicas differ.
    diverged: u64,
}

/// The figures of one interval of time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Bucket {
    /// The peak number of messages in flight, including idle gossip.
    pub in_flight: u64,
    /// The most keys at once on which replicas differed.
    pub diverged: u64,
    /// The reads that were answered.
    pub reads: Reads,
    /// Operations answered without error.
    pub answered: u64,
    /// Refused, timed out, or cut short by a crash.
    pub failed: u64,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct ActiveBucket {
    /// The time of its first fact.
    since: u64,
    /// The value of [`Meters::level`] in the time without facts before this bucket.
    level_before: Level,
    bucket: Bucket,
}

/// Reads, and how many of them were stale.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Reads {
    /// All reads.
    pub all: u64,
    /// The stale ones.
    pub stale: u64,
}

/// The maximum number of buckets.
const BUCKETS: usize = 128;
/// The initial width of a bucket, in nanoseconds.
const FIRST_WIDTH: u64 = 10_000_000;
/// The number of age classes. The first ends at one millisecond, and each further class doubles the
/// upper bound.
const AGES: usize = 24;

impl Bucket {
    fn at_level(level: Level) -> Self {
        let Level {
            in_flight,
            diverged,
        } = level;
        Self {
            in_flight,
            diverged,
            ..Self::default()
        }
    }

    fn joined(self, later: Self) -> Self {
        Self {
            in_flight: self.in_flight.max(later.in_flight),
            diverged: self.diverged.max(later.diverged),
            reads: Reads {
                all: self.reads.all + later.reads.all,
                stale: self.reads.stale + later.reads.stale,
            },
            answered: self.answered + later.answered,
            failed: self.failed + later.failed,
        }
    }
}

impl Meters {
    /// Follows one fact; `ledger` has followed it already.
    #[inline]
    pub fn observe(&mut self, fact: &Fact, ledger: &Ledger) {
        match &fact.kind {
            EventKind::Sent { kind, .. } => self.count_sent(*kind, 1),
            EventKind::Answered {
                outcome: OperationOutcome::Found(_),
                ..
            } => self.observe_read(ledger),
            EventKind::Answered { outcome, .. } if outcome.is_ok() => {
                self.bucket(fact.at.at).answered += 1;
            }
            EventKind::Answered { .. } => self.bucket(fact.at.at).failed += 1,
            _ => {}
        }
    }

    /// Counts the messages of quiet time, which have no facts.
    pub(crate) fn observe_idle(&mut self, traffic: &IdleTraffic) {
        for (idle, count) in traffic {
            if let IdleMessage::Sent(kind) = idle {
                self.count_sent(*kind, *count);
            }
        }
    }

    /// Ends the step at time `at`. `ledger` must have followed all its facts.
    #[inline]
    pub fn end_step(&mut self, at: SimTime, ledger: &Ledger) {
        let level = Level {
            in_flight: in_flight(&ledger.tally),
            diverged: ledger.diverged() as u64,
        };
        let here = self.bucket(at);
        here.in_flight = here.in_flight.max(level.in_flight);
        here.diverged = here.diverged.max(level.diverged);
        self.level = level;
    }

    #[inline]
    fn bucket(&mut self, at: SimTime) -> &mut Bucket {
        if at.0 >= self.until {
            self.add_bucket(at.0);
        }
        &mut self.last.bucket
    }

    #[inline(never)]
    fn add_bucket(&mut self, since: u64) {
        if self.width == 0 {
            self.width = FIRST_WIDTH;
            self.buckets.reserve_exact(BUCKETS / 2);
            self.sent.reserve(32);
        } else {
            self.buckets.push(self.last);
        }
        while since / BUCKETS as u64 >= self.width {
            self.width *= 2;
        }
        let width = self.width;
        if self.buckets.len() == BUCKETS {
            self.buckets.dedup_by(|later, earlier| {
                let is_same = later.since / width == earlier.since / width;
                if is_same {
                    earlier.bucket = earlier.bucket.joined(later.bucket);
                }
                is_same
            });
        }
        self.last = ActiveBucket {
            since,
            level_before: self.level,
            bucket: Bucket::at_level(self.level),
        };
        self.until = (since - since % width).saturating_add(width);
    }

    #[inline]
    fn count_sent(&mut self, kind: MessageKind, more: u64) {
        let index = kind as usize;
        if self.sent.len() <= index {
            self.sent.resize(index + 1, (kind, 0));
        }
        let (_, count) = self.sent[index];
        self.sent[index] = (kind, count + more);
    }

    /// Counts the last read of `ledger`.
    #[inline]
    fn observe_read(&mut self, ledger: &Ledger) {
        let Some(read) = &ledger.last_read else {
            return;
        };
        let count = |reads: &mut Reads| {
            reads.all += 1;
            if read.staleness.is_some() {
                reads.stale += 1;
            }
        };
        let bucket = self.bucket(read.at.at);
        bucket.answered += 1;
        count(&mut bucket.reads);
        if let Some(age) = read.age {
            count(&mut self.ages[class_of(age)]);
        }
    }

    /// Returns the run until now, in intervals of equal length. The last interval may be
    /// incomplete. An interval without a fact keeps the state of the one before it.
    pub fn over_time(&self) -> Vec<Bucket> {
        let mut all = Vec::new();
        if self.width == 0 {
            return all;
        }
        for active in self.buckets.iter().chain([&self.last]) {
            let index = usize::try_from(active.since / self.width).unwrap_or(0);
            all.resize(index + 1, Bucket::at_level(active.level_before));
            all[index] = all[index].joined(active.bucket);
        }
        all
    }

    /// Messages sent, by kind, the most frequent first.
    pub fn messages(&self) -> Vec<(MessageKind, u64)> {
        let mut sent = self.sent.clone();
        sent.retain(|(_, count)| *count > 0);
        sent.shared_sort_by_key(|(kind, count)| (std::cmp::Reverse(*count), *kind));
        sent
    }

    /// Returns the bounds of each age class, as (start, exclusive end).
    pub fn ages() -> impl Iterator<Item = (SimDuration, SimDuration)> {
        (0..AGES).map(|class| {
            let upper = 1_000_000 << class;
            (
                SimDuration(if class == 0 { 0 } else { upper / 2 }),
                SimDuration(upper),
            )
        })
    }

    /// Returns the reads by age class, as (start, exclusive end, reads). The age of a read is the time
    /// since the last acknowledged write of its key. Empty classes are left out.
    pub fn staleness_by_age(&self) -> Vec<(SimDuration, SimDuration, Reads)> {
        let classes = Self::ages()
            .zip(&self.ages)
            .filter(|(_, reads)| reads.all > 0);
        classes
            .map(|((from, upper), reads)| (from, upper, *reads))
            .collect()
    }
}

fn class_of(age: SimDuration) -> usize {
    let millis = age.0 / 1_000_000;
    usize::try_from(u64::BITS - millis.leading_zeros())
        .unwrap_or(AGES)
        .min(AGES - 1)
}

fn in_flight(tally: &Tally) -> u64 {
    tally
        .sent
        .saturating_sub(tally.delivered + tally.lost + tally.partition + tally.down)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ledger() -> Ledger {
        let scenario = std::sync::Arc::new(laggard_sim::scenario::Scenario::with_replicas(3));
        Ledger::new(&laggard_sim::Simulation::new(
            scenario,
            laggard_sim::Seed(1),
        ))
    }

    #[test]
    fn a_run_of_any_length_keeps_to_its_buckets_and_loses_nothing() {
        let ledger = ledger();
        let mut meters = Meters::default();
        for second in 0..10_000_u64 {
            meters.end_step(SimTime(second * 1_000_000_000), &ledger);
            let buckets = meters.over_time().len();
            assert!(
                buckets.max(meters.buckets.len()) <= BUCKETS,
                "{buckets} at {second} s"
            );
            let covered = meters.width * buckets as u64;
            assert!(
                covered > second * 1_000_000_000
                    && covered - meters.width <= second * 1_000_000_000
            );
        }
    }

    #[test]
    fn joining_buckets_keeps_sums_and_peaks() {
        let ledger = ledger();
        let mut meters = Meters::default();
        meters.end_step(SimTime(0), &ledger);
        meters.last.bucket = Bucket {
            in_flight: 7,
            diverged: 2,
            reads: Reads { all: 3, stale: 1 },
            answered: 4,
            failed: 5,
        };
        meters.end_step(SimTime(FIRST_WIDTH), &ledger);
        assert_eq!(
            meters.over_time()[1],
            Bucket::default(),
            "a new bucket begins as things stand, not with a peak"
        );
        meters.last.bucket = Bucket {
            in_flight: 3,
            diverged: 4,
            reads: Reads { all: 1, stale: 1 },
            answered: 1,
            failed: 1,
        };
        meters.end_step(SimTime(FIRST_WIDTH * BUCKETS as u64), &ledger);
        let joined = Bucket {
            in_flight: 7,
            diverged: 4,
            reads: Reads { all: 4, stale: 2 },
            answered: 5,
            failed: 6,
        };
        assert_eq!(meters.over_time()[0], joined);
        assert_eq!(meters.width, FIRST_WIDTH * 2);
    }

    #[test]
    fn a_time_without_facts_keeps_the_last_level() {
        let mut ledger = ledger();
        let mut meters = Meters::default();
        for (bucket, sent) in [(1, 2), (4, 0), (6, 1)] {
            ledger.tally.sent = sent;
            meters.end_step(SimTime(bucket * FIRST_WIDTH), &ledger);
        }
        assert!(
            meters
                .over_time()
                .iter()
                .map(|bucket| bucket.in_flight)
                .eq([0, 2, 2, 2, 2, 0, 1])
        );
    }

    #[test]
    fn ages_fall_into_classes_that_double() {
        for (millis, class) in [
            (0, 0),
            (1, 1),
            (2, 2),
            (3, 2),
            (4, 3),
            (1_000, 10),
            (u64::MAX / 1_000_000, AGES - 1),
        ] {
            assert_eq!(
                class_of(SimDuration(millis * 1_000_000)),
                class,
                "{millis} ms"
            );
        }
    }
}
