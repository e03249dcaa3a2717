//! The anomalies about which a search is asked.

use laggard_run::{
    Timeline,
    check::{AnomalyKind, Verdict},
};
use laggard_sim::action::{
    ClientOperation, Condition, HistoryModel, KeyOperation, SessionGuarantee,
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

    /// Returns false if no system could show this anomaly with `operations`. "Cannot happen" would
    /// then credit the system with what is only a lack of operations.
    pub(super) fn needs_no_more_than(self, operations: &[&ClientOperation]) -> bool {
        let is_read = |operation: &ClientOperation| operation.action == KeyOperation::Read;
        let is_write_of =
            |operation: &ClientOperation, key| operation.key == key && !is_read(operation);
        let mut reads = operations.iter().enumerate().filter(|(_, it)| is_read(it));
        match self {
            Self::LostWrite => operations.iter().any(|operation| !is_read(operation)),
            Self::StaleRead | Self::NotLinearizable => reads.any(|(index, read)| {
                let mut earlier = operations[..index].iter();
                earlier.any(|other| is_write_of(other, read.key))
            }),
            Self::ReadGoesBack => reads.any(|(index, read)| {
                let earlier = &operations[..index];
                earlier.iter().any(|other| is_write_of(other, read.key))
                    && earlier.iter().any(|other| {
                        is_read(other) && (other.key, other.client) == (read.key, read.client)
                    })
            }),
        }
    }
}
