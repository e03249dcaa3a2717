//! A value that goes back: the earlier read that saw a write, and why it could.

use laggard_run::check::{Anomaly, AnomalyKind, run_history::RunOperation};
use laggard_sim::{
    NodeId, RunPosition, Simulation, action::SessionGuarantee, protocol::sql::policy::SemiSyncMode,
};

use super::{
    CauseKind, RunWords,
    draft::{Draft, Role},
    faults::episodes,
    rewound,
    step::Sentence,
    words::{Write, found_by},
};
use crate::sentences::in_prose;

const WENT_BACK: AnomalyKind = AnomalyKind::Broken(SessionGuarantee::MonotonicReads);

/// Why a reader could see a SQL commit before it was confirmed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Exposure {
    /// A standby had applied the commit, while this primary still hid it.
    StandbyAhead(NodeId),
    /// The primary shows a commit first, and waits afterwards.
    AfterCommit,
    /// The primary went down during the wait, and showed its whole log when it came back.
    Restart,
}

/// The latest read in which a client saw a write that a later read of its own has missed.
pub(super) struct EarlierRead<'a> {
    run: RunWords<'a>,
    read: &'a RunOperation,
    returned: RunPosition,
    write: Write<'a>,
}

impl<'a> EarlierRead<'a> {
    /// Returns `None` unless `later`, which revealed `anomaly`, broke monotonic reads.
    pub(super) fn before(
        run: RunWords<'a>,
        anomaly: &Anomaly,
        later: &RunOperation,
    ) -> Option<Self> {
        let mut anomalies = run.ledger().anomalies().in_step(anomaly.position.step);
        let broken = anomalies.find(|other| other.kind == WENT_BACK && other.op == anomaly.op)?;
        let write = run.write(later.key, broken.write?)?;
        let rule = run.simulation().settings().conflict_resolution(later.key);
        let mut operations = run.timeline.history().operations.iter().rev();
        let read = operations.find(|read| {
            read.client == later.client
                && read.key == later.key
                && read
                    .returned
                    .is_some_and(|returned| returned < later.invoked)
                && found_by(read).is_some_and(|found| found.reflects(write.version, rule))
        })?;
        Some(Self {
            run,
            read,
            returned: read.returned?.position,
            write,
        })
    }

    /// Adds the step for this read. A stale read is wrong without it, so there it may give way.
    pub(super) fn add_to(&self, anomaly: &Anomaly, draft: &mut Draft) -> Option<()> {
        let Self { run, read, .. } = *self;
        let source = read.source.filter(|_| run.quorum_of(read).is_empty());
        let place = match source {
            _ if read.cached.is_some() => "from the cache".to_owned(),
            Some(source) => format!("at {}", run.mention(source)),
            None => format!("at {}", in_prose(&run.contact(read))),
        };
        let found = found_by(read)?;
        let exposure = source
            .filter(|_| read.cached.is_none() && found.shows(self.write.version))
            .and_then(|source| self.exposure(source));
        let reason = match exposure {
            Some(Exposure::StandbyAhead(primary)) => format!(
                ". A commit is visible on a standby even while the primary, {}, is still waiting for confirmation.",
                run.replica(primary)
            ),
            Some(Exposure::AfterCommit) => {
                ". With AFTER_COMMIT, a commit is visible while it is still waiting for a \
                 replica."
                    .into()
            }
            Some(Exposure::Restart) => {
                ". The commit had been waiting for a standby, but a restart made it visible.".into()
            }
            None => ".".into(),
        };
        if exposure.is_some() {
            draft.lead_with(CauseKind::EarlyRead);
        }
        let sentence = Sentence::new(format!("{} read", run.client(read.client)))
            .parts(run.inner_chips(read.key, found))
            .text(place + &reason);
        let role = if anomaly.kind == WENT_BACK {
            Role::Decisive
        } else {
            Role::Context
        };
        draft.add(role, self.returned, sentence);
        Some(())
    }

    fn exposure(&self, source: NodeId) -> Option<Exposure> {
        let Self { run, write, .. } = self;
        run.simulation().settings().sql()?;
        let primary = write.coordinator?;
        let hides = |then: &Simulation| {
            then.is_primary(primary) && then.hiding(write.version).any(|node| node == primary)
        };
        let at_read = rewound(run.timeline, self.returned)?;
        let at_read = at_read.simulation();
        if source != primary {
            return hides(at_read).then_some(Exposure::StandbyAhead(primary));
        }

        let answered = write.operation?.returned;
        if at_read.settings().sql()?.semi_sync == SemiSyncMode::AfterCommit
            && at_read.sql_view(primary)?.waiting_commits > 0
            && answered.is_none_or(|answered| answered.position > self.returned)
        {
            return Some(Exposure::AfterCommit);
        }
        let outage = episodes(run.timeline).into_iter().find(|episode| {
            episode.takes_down(primary) && (write.accepted..self.returned).contains(&episode.began)
        })?;
        let before_outage = rewound(run.timeline, outage.command?)?;
        hides(before_outage.simulation()).then_some(Exposure::Restart)
    }
}
