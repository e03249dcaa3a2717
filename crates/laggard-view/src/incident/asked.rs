//! Keeps a script's story free of verdicts on guarantees that it does not speak of.

use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    action::{Condition, HistoryModel, SessionGuarantee},
    scenario::StepAction,
};

use super::{Incident, IncidentKind};

impl Incident {
    /// Returns the incident as the pictures tell it. An operation of a script with sentences is
    /// judged only by the guarantees that the preset sets or claims. A stale read stays stale.
    pub(crate) fn narrowed_to_asked(self, timeline: &Timeline) -> Option<Self> {
        let is_stale_read = self.word() == IncidentKind::StaleRead.word();
        if is_stale_read || self.kind.guarantee().is_none() || self.is_asked_for(timeline) {
            return Some(self);
        }
        self.is_stale.then(|| Self {
            kind: IncidentKind::StaleRead,
            premise: None,
            operations: vec![self.witness],
            ..self
        })
    }

    fn is_asked_for(&self, timeline: &Timeline) -> bool {
        let simulation = timeline.simulation();
        let scenario = simulation.scenario();
        let cause = timeline.logged_op(self.witness).map(|logged| &logged.cause);
        let mut actions = scenario.script.iter().map(|step| &step.action);
        if !matches!(cause, Some(CommandSource::Script(_)))
            || !actions.any(|action| matches!(action, StepAction::Say(_)))
        {
            return true;
        }
        let client = timeline
            .history()
            .operation(self.witness)
            .map(|it| it.client);
        let is_set = client.is_some_and(|client| {
            let mut guarantees = simulation.client_policy(client).guarantees.iter();
            guarantees.any(|guarantee| self.kind.breaks(*guarantee))
        });
        let claims = scenario
            .script
            .iter()
            .filter_map(|step| step.claim.as_ref());
        let expected = scenario.expect.iter().map(|it| &it.condition);
        let goal = scenario.goal.iter().map(|goal| &goal.reached);
        let mut conditions = claims.chain(expected).chain(goal);
        is_set || conditions.any(|condition| self.kind.is_named_in(condition))
    }
}

impl IncidentKind {
    fn breaks(self, guarantee: SessionGuarantee) -> bool {
        match self {
            Self::Broken(broken) => broken == guarantee,
            Self::EffectBeforeCause | Self::InconsistentPrefix => !guarantee.is_read_guarantee(),
            _ => false,
        }
    }

    fn is_named_in(self, condition: &Condition) -> bool {
        match condition {
            Condition::Upholds { guarantee, .. } | Condition::Violated { guarantee, .. } => {
                self.breaks(*guarantee)
            }
            Condition::History { model, .. } => {
                self != Self::Inversion || *model == HistoryModel::Linearizable
            }
            Condition::All(parts) | Condition::Any(parts) => {
                parts.iter().any(|part| self.is_named_in(part))
            }
            Condition::Not(inner) => self.is_named_in(inner),
            _ => false,
        }
    }
}
