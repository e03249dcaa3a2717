//! Counts of a run's messages and reads. They are copied into keyframes, so their size is fixed.

use laggard_sim::{
    EventKind, Fact, IdleMessage, IdleTraffic, OperationOutcome, SharedSort, SimDuration,
    protocol::MessageKind,
};

use super::Ledger;

/// A run's stale reads by age, and its messages by kind.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Meters {
    /// The number of messages sent, with one entry for each kind.
    sent: Vec<(MessageKind, u64)>,
    ages: [Reads; AGES],
}

/// Reads, and how many of them were stale.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Reads {
    /// All reads.
    pub all: u64,
    /// The stale ones.
    pub stale: u64,
}

/// The reads in one range of ages. The age of a read is the time since the last acknowledged write
/// of its key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AgeClass {
    /// The least age in the class.
    pub start: SimDuration,
    /// The least age of the next class.
    pub end: SimDuration,
    /// The reads of these ages.
    pub reads: Reads,
}

/// The number of age classes. The first ends at one millisecond, and each further class doubles the
/// upper bound.
const AGES: usize = 24;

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
        if let Some(age) = read.age {
            let reads = &mut self.ages[class_of(age)];
            reads.all += 1;
            reads.stale += u64::from(read.staleness.is_some());
        }
    }

    /// Messages sent, by kind, the most frequent first.
    pub fn messages(&self) -> Vec<(MessageKind, u64)> {
        let mut sent = self.sent.clone();
        sent.retain(|(_, count)| *count > 0);
        sent.shared_sort_by_key(|(kind, count)| (std::cmp::Reverse(*count), *kind));
        sent
    }

    /// Returns the reads by age, the youngest first. Classes without a read are left out.
    pub fn staleness_by_age(&self) -> Vec<AgeClass> {
        let classes = self.ages.iter().enumerate();
        classes
            .filter(|(_, reads)| reads.all > 0)
            .map(|(class, &reads)| {
                let end = SimDuration::millis(1 << class);
                let start = if class == 0 {
                    SimDuration::ZERO
                } else {
                    end / 2
                };
                AgeClass { start, end, reads }
            })
            .collect()
    }
}

fn class_of(age: SimDuration) -> usize {
    let millis = age.whole(SimDuration::millis(1));
    usize::try_from(millis.bit_width())
        .unwrap_or(AGES)
        .min(AGES - 1)
}

#[cfg(test)]
mod tests {
    use super::*;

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
