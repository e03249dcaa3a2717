//! Says what a wait is for, and how long it will take.

use laggard_explain::{sentences::condition_text, stage::is_stage};
use laggard_run::script::RunTarget;
use laggard_sim::{SimTime, action::Condition};

use super::{
    Captions,
    words::{first_fitting, join_sentences},
};
use crate::{
    forecast::{FailoverStep, Milestone},
    sentences::countdown_text,
};

impl Captions<'_> {
    /// Says until what the clock runs, and when that will be. Returns `None` unless the clock runs
    /// until something happens.
    pub fn running_text(&self) -> Option<String> {
        if !self.snapshot.clock.is_running() {
            return None;
        }
        if let Some(text) = self.stage_wait_text() {
            return Some(text);
        }
        let awaited = self.snapshot.clock.run_until.as_ref()?;
        let without_countdown = format!("Running until {awaited}.");
        // The forecast does not know the other run of a comparison, which must converge too.
        let time_left = match self.snapshot.forecast.awaited_at {
            Some(due) if !self.snapshot.is_compared => self.snapshot.time_until(due),
            _ => None,
        };
        let running = match time_left {
            Some(time_left) => first_fitting(
                format!("Running until {awaited}, in {}.", countdown_text(time_left)),
                without_countdown,
            ),
            None => without_countdown,
        };
        let next = self.failover_text().unwrap_or_default();
        Some(first_fitting(join_sentences(&running, &next), running))
    }

    /// Says what a running stage waits for, and how much time the program has left for it.
    pub fn stage_wait_text(&self) -> Option<String> {
        let target = self.snapshot.clock.script_target.as_deref()?;
        if !self.snapshot.clock.is_running() || !is_stage(&self.snapshot.scenario) {
            return None;
        }
        let countdown_to =
            |end: SimTime| countdown_text(end.since(self.snapshot.run.position().time));
        let operation = match target {
            RunTarget::Time(end) => {
                return Some(format!("The stage goes on in {}.", countdown_to(*end)));
            }
            RunTarget::Condition {
                condition,
                deadline,
            } => {
                let waiting = format!("Waiting up to {}", countdown_to(*deadline));
                return Some(first_fitting(
                    format!("{waiting} until {}.", self.awaited_text(condition)),
                    format!("{waiting} for the replicas."),
                ));
            }
            RunTarget::Operation { op, .. } => self.snapshot.operations.operation(*op)?,
            RunTarget::Answer { client, .. } => {
                let mut operations = self.snapshot.operations.operations.iter();
                operations.rfind(|operation| operation.client == *client)?
            }
            RunTarget::Moment(_) | RunTarget::Anomaly { .. } | RunTarget::Event { .. } => {
                return None;
            }
        };
        let timeout = operation.invoked.time() + self.snapshot.timeout_of(operation)?;
        Some(format!(
            "Waiting up to {} for {} to answer.",
            countdown_to(timeout.min(target.limit())),
            self.short_replica_name(*operation.contacts.last()?)
        ))
    }

    /// Returns `condition` as the clause that follows "until".
    fn awaited_text(&self, condition: &Condition) -> String {
        match condition {
            Condition::Converged { within: None } => "all replicas agree".to_owned(),
            Condition::All(parts) => {
                let clauses: Vec<_> = parts.iter().map(|part| self.awaited_text(part)).collect();
                clauses.join(" and ")
            }
            _ => condition_text(
                condition,
                self.snapshot.focus.key,
                &self.snapshot.run.simulation().names(),
            ),
        }
    }

    /// Names the next step of a failover with its countdown, if one will happen by itself.
    pub fn failover_text(&self) -> Option<String> {
        let now = self.snapshot.run.position();
        // Only a replica that leads now can be said to step down.
        let is_upcoming = |milestone: &&Milestone| {
            milestone.position.step > now.step
                && (milestone.step != FailoverStep::BecomesReplica
                    || self.is_leader(milestone.node))
        };
        let next = self.snapshot.forecast.milestones.iter().find(is_upcoming)?;
        let time_left = countdown_text(self.snapshot.time_until(next.position.time)?);
        let replica = self.short_replica_name(next.node);
        let has_monitors = self.snapshot.view.settings.primary()?.monitors().is_some();
        Some(match next.step {
            FailoverStep::BecomesPrimary => format!("{replica} takes over in {time_left}."),
            FailoverStep::BecomesReplica if has_monitors => {
                format!("A monitor demotes {replica} in {time_left}.")
            }
            FailoverStep::BecomesReplica => format!("{replica} steps down in {time_left}."),
            FailoverStep::Resyncs => format!("{replica} resyncs in {time_left}."),
        })
    }
}
