//! The replication jobs that have broken off.

use std::{collections::BTreeMap, sync::Arc};

use crate::base::{NodeId, SimTime};

/// The two databases of a job, in the order of their ids.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::sim) struct JobEnds {
    pub(super) lower: NodeId,
    pub(super) higher: NodeId,
}

impl JobEnds {
    pub(super) fn new(one: NodeId, other: NodeId) -> Self {
        Self {
            lower: one.min(other),
            higher: one.max(other),
        }
    }
}

/// The jobs that do not run.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(in crate::sim) struct BrokenJobs(Arc<BTreeMap<JobEnds, BrokenJob>>);

impl BrokenJobs {
    #[inline]
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn get(&self, ends: JobEnds) -> Option<BrokenJob> {
        self.0.get(&ends).copied()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (&JobEnds, &BrokenJob)> {
        self.0.iter()
    }

    pub(super) fn insert(&mut self, ends: JobEnds, job: BrokenJob) {
        Arc::make_mut(&mut self.0).insert(ends, job);
    }

    pub(super) fn remove(&mut self, ends: JobEnds) {
        Arc::make_mut(&mut self.0).remove(&ends);
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct BrokenJob {
    pub(super) since: SimTime,
    pub(super) cause: Interruption,
    /// The time of the try that will succeed, or `None` while the interruption lasts.
    pub(super) resumes_at: Option<SimTime>,
}

/// The reason why two databases do not reach each other.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Interruption {
    /// One of them is down, so connections are refused.
    Down,
    /// A partition drops the packets in both directions.
    Cut,
}
