//! The anomalies about which a search is asked.

use laggard_run::{
    Timeline,
    check::{AnomalyKind, Verdict, run_history::RunOperation},
};
use laggard_sim::{
    OperationOutcome,
    action::{Condition, HistoryModel, SessionGuarantee},
};

/// Something that could go wrong with the operations of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Risk {
    /// A read misses a write that was acknowledged before it began.
    StaleRead,
    /// A client reads an older value than it has read before.
    ReadGoesBack,
    /// No copy of an acknowledged write is left.
    LostWrite,
    /// The operations have no linearizable order.
    NotLinearizable,
}

impl Risk {
    /// Every risk, in the order in which they are listed.
    pub const ALL: [Self; 4] = [
        Self::StaleRead,
        Self::ReadGoesBack,
        Self::LostWrite,
        Self::NotLinearizable,
    ];

    /// Returns the name in a few words.
    pub fn name(self) -> &'static str {
        match self {
            Self::StaleRead => "stale read",
            Self::ReadGoesBack => "read goes back",
            Self::LostWrite => "lost write",
            Self::NotLinearizable => "not linearizable",
        }
    }

    /// Returns the name as one word for a command line.
    pub fn word(self) -> &'static str {
        match self {
            Self::StaleRead => "stale-read",
            Self::ReadGoesBack => "read-goes-back",
            Self::LostWrite => "lost-write",
            Self::NotLinearizable => "not-linearizable",
        }
    }

    /// Returns a sentence about the operations without which this risk gets no answer.
    pub fn needs_text(self) -> &'static str {
        match self {
            Self::StaleRead => {
                "A stale read needs a read that begins after a write has got its OK."
            }
            Self::ReadGoesBack => {
                "A read that goes back needs a write, and two reads by one client in turn."
            }
            Self::LostWrite => "A lost write needs a write.",
            Self::NotLinearizable => {
                "Linearizability needs a write of a plain value, and a read after its OK."
            }
        }
    }

    /// Returns whether `run` has this anomaly up to its playhead, or `None` if the checker cannot
    /// tell.
    pub fn occurs_in(self, run: &Timeline) -> Option<bool> {
        if let Some(kind) = self.anomaly() {
            return Some(run.ledger().anomalies().count_of(kind) > 0);
        }
        let operations = &run.history().operations;
        if operations.iter().all(|it| it.found().is_none()) {
            return Some(false);
        }
        let linearizable = Condition::History {
            model: HistoryModel::Linearizable,
            keys: None,
        };
        match run.judge(&linearizable) {
            Verdict::Holds => Some(false),
            Verdict::Violated(_) => Some(true),
            Verdict::Unknown(_) => None,
        }
    }

    /// Returns the kind under which the ledger logs it, if it does.
    pub(super) fn anomaly(self) -> Option<AnomalyKind> {
        match self {
            Self::StaleRead => Some(AnomalyKind::StaleRead),
            Self::ReadGoesBack => Some(AnomalyKind::Broken(SessionGuarantee::MonotonicReads)),
            Self::LostWrite => Some(AnomalyKind::LostWrite),
            Self::NotLinearizable => None,
        }
    }

    /// Returns false if no system could show this anomaly with the operations of `run`. "Cannot
    /// happen" would then credit the system with what is only a lack of operations.
    pub(super) fn fits(self, run: &Timeline) -> bool {
        let operations = &run.history().operations;
        let reads = || operations.iter().filter(|it| it.act.is_read());
        let writes = || operations.iter().filter(|it| !it.act.is_read());
        // The first of two reads may see a write that has not ended, and the second may miss it.
        let has_reads_in_turn = |is_pair: fn(&RunOperation, &RunOperation) -> bool| {
            reads().any(|first| {
                writes().any(|write| write.key == first.key && !succeeds_before(first, write))
                    && reads()
                        .any(|second| succeeds_before(first, second) && is_pair(first, second))
            })
        };
        match self {
            Self::StaleRead => {
                reads().any(|read| writes().any(|write| succeeds_before(write, read)))
            }
            Self::ReadGoesBack => has_reads_in_turn(|first, second| first.client == second.client),
            Self::LostWrite => writes().next().is_some(),
            Self::NotLinearizable => Self::StaleRead.fits(run) || has_reads_in_turn(|_, _| true),
        }
    }
}

/// Returns true if `earlier` has succeeded before `later` began, and both concern one key.
fn succeeds_before(earlier: &RunOperation, later: &RunOperation) -> bool {
    earlier.key == later.key
        && earlier.answer.as_ref().is_some_and(OperationOutcome::is_ok)
        && earlier
            .returned
            .is_some_and(|end| end.position.step < later.invoked.position.step)
}
