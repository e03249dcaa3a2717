//! Measures for how long a run has no primary.

use laggard_run::Timeline;
use laggard_sim::{EventKind, Fact, RunPosition};

use crate::rerun::Vacancy;

/// The positions of the events in which a replica may have become the primary, or ceased to be it.
#[derive(Debug, Default)]
pub(super) struct RoleChanges(Vec<RunPosition>);

impl RoleChanges {
    pub(super) fn observe(&mut self, fact: &Fact) {
        let may_change_role = matches!(
            fact.kind,
            EventKind::Replication { .. }
                | EventKind::NodeFault { .. }
                | EventKind::Membership { .. }
                | EventKind::Ordered { .. }
        );
        if may_change_role && self.0.last() != Some(&fact.position) {
            self.0.push(fact.position);
        }
    }

    /// Looks at `run` after each of these events. The replay only moves forward, so it costs about as
    /// much as the run did. Returns `None` if the protocol has no single primary, or if the run has
    /// forgotten its beginning.
    pub(super) fn vacancy(&self, run: &Timeline) -> Option<Vacancy> {
        let settings = run.simulation().settings();
        let has_one_primary = settings.sql().is_some()
            || (settings.primary().is_some() && settings.regions().is_none());
        if !has_one_primary {
            return None;
        }
        let mut replay = run.copy(None);
        let mut vacancy = Vacancy::default();
        for &position in &self.0 {
            replay.check_reachable(position).ok()?;
            replay.seek(position);
            if replay.simulation().primaries().next().is_none() {
                vacancy.open_since.get_or_insert(position.time);
            } else if let Some(since) = vacancy.open_since.take() {
                vacancy.total = vacancy.total + position.time.since(since);
            }
        }
        Some(vacancy)
    }
}
