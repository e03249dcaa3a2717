//! Chooses the event that the caption reports.
//!
//! The event is the newest of the last anomaly, operation, command, fault and promotion. If it has
//! led to a notable state, such as a conflict or convergence, that state is reported instead.

use std::sync::Arc;

use laggard_explain::{Promotion, promotions};
use laggard_run::{
    LoggedCommand,
    check::{
        Anomaly, AnomalyKind,
        run_history::{Fault, FaultKind, RunOperation},
    },
};
use laggard_sim::{NodeId, RunPosition};

use super::{
    Caption, CaptionKind, Captions, LinkTopic,
    commands::needs_own_caption,
    words::{MAX_LOOKBACK, is_acknowledged_write},
};
use crate::incident::is_reported;

#[derive(Clone, Copy)]
pub(super) enum Event<'a> {
    Anomaly(&'a Anomaly),
    Operation(&'a RunOperation),
    Command(&'a LoggedCommand),
    Fault(&'a Fault),
    Promotion(Promotion),
}

impl Event<'_> {
    pub(super) fn position(self) -> RunPosition {
        match self {
            Self::Anomaly(anomaly) => anomaly.position,
            Self::Operation(operation) => match (operation.returned, &operation.attempts) {
                (Some(returned), _) => returned.position,
                (None, Some(attempts)) => attempts.changed,
                (None, None) => operation.invoked.position,
            },
            // The log has the position before the command, and the command takes one step.
            Self::Command(logged) => RunPosition {
                step: logged.position.step + 1,
                ..logged.position
            },
            Self::Fault(fault) => fault.position.position,
            Self::Promotion(promotion) => promotion.position,
        }
    }
}

impl Captions<'_> {
    /// Returns the caption for the latest notable event of the run.
    pub fn caption(&self) -> Caption {
        if let Some(failure) = self.snapshot.program_failure() {
            let source = failure.location().map_or("", |line| line.source.trim());
            let kind = CaptionKind::ProgramFailed(failure.node);
            return Caption::new(kind, failure.to_string(), source);
        }
        if let Some(flood) = self.snapshot.flood() {
            let lead = "A flood has stopped the run.";
            return Caption::new(CaptionKind::Flooded, lead, format!("{flood}."));
        }
        if self.is_under_workload() {
            return self.workload_caption();
        }
        if self.snapshot.is_busy() {
            return self.busy_caption();
        }
        let event = self.latest_event();
        let of_store = match event {
            Some(event) => self
                .state_caption_after(event)
                .unwrap_or_else(|| self.event_caption(event)),
            None => self.start_caption(),
        };
        let step = event.map_or(0, |event| event.position().step);
        // An operation whose answer a fault has cost is older than that fault.
        let changed = self.latest_change().map_or(0, |it| it.position().step);
        self.cache_caption(of_store.kind, step.max(changed))
            .unwrap_or_else(|| self.with_gossip(of_store, step))
    }

    /// Returns the step of the event that [`Self::caption`] reports, or 0 if nothing has happened.
    pub fn caption_step(&self) -> u64 {
        if self.is_under_workload() {
            return self
                .latest_event_outside_workload()
                .map_or(0, |event| event.position().step);
        }
        let of_store = self.latest_event().map(|event| event.position().step);
        let of_cache = self.latest_cache_event().map(|event| event.position.step);
        of_store.max(of_cache).unwrap_or(0)
    }

    /// Returns the caption for one link: its latest change if that is the latest event, and else
    /// its state.
    pub fn caption_of_link(&self, from: NodeId, to: NodeId) -> Caption {
        let topic = match self.caption().kind {
            CaptionKind::Link(ends, topic) if ends == [from, to] || ends == [to, from] => topic,
            _ => LinkTopic::State,
        };
        self.link_caption(from, to, topic)
    }

    pub(super) fn latest_event(&self) -> Option<Event<'_>> {
        let operations = self.recent_operations();
        let operation = operations.max_by_key(|operation| self.last_change_of(operation));
        // A fault can end an operation in its own step, and what the client believes then matters more.
        let misleading = operation.filter(|operation| self.misleads_client(operation));

        // If several events share a step, the last one in this list is reported.
        let events = [
            self.latest_command(),
            operation.map(Event::Operation),
            self.latest_fault(),
            misleading.map(Event::Operation),
            self.latest_promotion(),
            self.latest_reported_anomaly().map(Event::Anomaly),
        ];
        events
            .into_iter()
            .flatten()
            .max_by_key(|event| match event {
                Event::Operation(operation) => self.last_change_of(operation).step,
                _ => event.position().step,
            })
    }

    /// Returns when an operation last changed, which includes the loss of its answer and a repair.
    fn last_change_of(&self, operation: &RunOperation) -> RunPosition {
        let position = Event::Operation(operation).position();
        if let Some(mitigation) = self.snapshot.recent.mitigation_of(operation) {
            return mitigation.position.max(position);
        }
        if operation.answer.is_none()
            && let Some(dropped) = self.snapshot.recent.latest_drop(operation)
        {
            return dropped.position.max(position);
        }
        position
    }

    fn latest_command(&self) -> Option<Event<'_>> {
        let applied = self.snapshot.past_commands();
        // A restart carries settings over as commands at the start of the log. They get no caption,
        // because the user did not give them in this run.
        let carried = applied
            .iter()
            .take(MAX_LOOKBACK)
            .take_while(|logged| logged.continues_action);
        let mut recent = applied[carried.count()..].iter().rev().take(MAX_LOOKBACK);
        recent
            .find(|logged| needs_own_caption(logged))
            .map(Event::Command)
    }

    /// Returns the latest promotion, as long as its replica still leads.
    pub(super) fn latest_promotion(&self) -> Option<Event<'_>> {
        let promotion = promotions(&self.snapshot.run).next_back()?;
        self.is_leader(promotion.node)
            .then_some(Event::Promotion(promotion))
    }

    /// Returns the latest fault. It skips `Turned`, because [`Self::latest_command`] finds those.
    fn latest_fault(&self) -> Option<Event<'_>> {
        self.recent_faults()
            .find(|fault| !matches!(fault.kind, FaultKind::Turned(_)))
            .map(Event::Fault)
    }

    /// Returns the latest fault, or the latest command that has a caption of its own.
    pub(super) fn latest_change(&self) -> Option<Event<'_>> {
        let changes = [self.latest_command(), self.latest_fault()];
        changes
            .into_iter()
            .flatten()
            .max_by_key(|event| event.position().step)
    }

    /// Returns the main anomaly of the latest step that has one to report.
    pub(super) fn latest_reported_anomaly(&self) -> Option<&Anomaly> {
        let anomalies = self.snapshot.run.ledger().anomalies();
        let mut recent = anomalies.iter().rev().take(MAX_LOOKBACK);
        let last = recent.find(|anomaly| self.is_reported(anomaly))?;
        self.main_anomaly_in(last.position.step, |_| true)
    }

    /// Chooses among the reported anomalies of `step` that `is_wanted` accepts. A lost write or a
    /// stale read is preferred, and then the focused key.
    pub(super) fn main_anomaly_in(
        &self,
        step: u64,
        is_wanted: impl Fn(&Anomaly) -> bool,
    ) -> Option<&Anomaly> {
        let anomalies = self.snapshot.run.ledger().anomalies();
        anomalies
            .in_step(step)
            .map(Arc::as_ref)
            .filter(|anomaly| self.is_reported(anomaly) && is_wanted(anomaly))
            .max_by_key(|anomaly| {
                let is_main = matches!(
                    anomaly.kind,
                    AnomalyKind::LostWrite | AnomalyKind::StaleRead
                );
                (is_main, anomaly.key == self.snapshot.focus.key)
            })
    }

    pub(super) fn is_reported(&self, anomaly: &Anomaly) -> bool {
        is_reported(&self.snapshot.run, anomaly)
    }

    /// Returns the present state of the cluster, if it says more than the latest event.
    fn state_caption_after(&self, event: Event<'_>) -> Option<Caption> {
        let converged = || self.convergence_caption(event.position().time);
        match event {
            Event::Anomaly(anomaly) => match anomaly.kind {
                // Convergence does not undo this damage, so it must not replace the caption.
                AnomalyKind::LostWrite | AnomalyKind::LostUpdate | AnomalyKind::CountedTwice => {
                    None
                }
                // With two leaders, writes in the wrong order are only a symptom.
                AnomalyKind::Broken(guarantee) if !guarantee.is_read_guarantee() => {
                    self.two_leaders_caption().or_else(converged)
                }
                _ => converged(),
            },
            // Agreement among the replicas does not help a client that still waits or is misled.
            Event::Operation(operation) if operation.answer.is_none() => None,
            Event::Operation(operation) if self.misleads_client(operation) => None,
            // Every further operation would time out too, whether or not the replicas agree.
            Event::Operation(operation) if self.snapshot.slow_round_trip(operation).is_some() => {
                None
            }
            // The caption of a retry says whether the write was applied twice, which convergence
            // does not show.
            Event::Operation(operation) if self.retry_caption(operation).is_some() => None,
            Event::Operation(operation) if is_acknowledged_write(operation) => self
                .two_leaders_caption()
                .filter(|caption| caption.kind.is_anomaly())
                .or_else(|| self.conflict_caption(operation))
                .or_else(converged),
            // The membership change is not over while keys are being transferred.
            Event::Fault(Fault {
                kind: FaultKind::Membership { .. },
                ..
            }) if self.snapshot.view.transfer.is_some() => None,
            Event::Promotion(_) => self.two_leaders_caption().or_else(converged),
            // If its repair has made the replicas agree, the caption stays with the read.
            Event::Operation(operation) => {
                self.convergence_caption(self.last_change_of(operation).time)
            }
            Event::Command(_) | Event::Fault(_) => converged(),
        }
    }

    pub(super) fn event_caption(&self, event: Event<'_>) -> Caption {
        match event {
            Event::Anomaly(anomaly) => self.anomaly_caption(anomaly),
            Event::Operation(operation) => self.operation_caption(operation),
            Event::Command(logged) => self.action_caption(logged),
            Event::Fault(fault) => self.fault_caption(fault),
            Event::Promotion(promotion) => self.promotion_caption(promotion),
        }
    }
}
