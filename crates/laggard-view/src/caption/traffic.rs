//! The captions of a run with a workload. They report what the user did, and why the workload's
//! own operations go wrong. The score counts those.

use laggard_run::check::Anomaly;
use laggard_sim::{SimDuration, action::Command};

use super::{Caption, CaptionKind, Captions, latest::Event, words::MAX_LOOKBACK};

/// After this time, what a change has cost takes the place of what it was expected to do.
const READING_TIME: SimDuration = SimDuration::secs(3);

impl Captions<'_> {
    /// Returns true if the caption skips the events of a workload. It does so until the workload
    /// has stopped and the cluster is at rest, unless the clock is paused exactly at an anomaly.
    pub(super) fn is_under_workload(&self) -> bool {
        let simulation = self.snapshot.run.simulation();
        if !simulation.has_had_workload() {
            return false;
        }
        let latest = self.snapshot.run.ledger().anomalies().iter().next_back();
        if !self.snapshot.clock.is_running()
            && latest.is_some_and(|anomaly| anomaly.position == self.snapshot.run.position())
        {
            return false;
        }
        if simulation.workload_running() {
            return true;
        }
        if simulation.open_operations() == 0 && self.snapshot.run.ledger().converged_since.is_some()
        {
            return false;
        }
        match self.latest_event() {
            Some(Event::Operation(operation)) => operation.by_workload,
            Some(Event::Anomaly(anomaly)) => self.snapshot.run.is_by_workload(anomaly),
            _ => false,
        }
    }

    pub(super) fn workload_caption(&self) -> Caption {
        let Some(event) = self.latest_event_outside_workload() else {
            let lead = if self.snapshot.has_workload() {
                "Clients keep the replicas busy."
            } else {
                "The workload has stopped."
            };
            return Caption::new(
                CaptionKind::Workload,
                lead,
                self.traffic_trouble_text(0).unwrap_or_default(),
            );
        };
        // The usual caption of a read names a replica, but no replica has answered this one.
        if let Event::Operation(read) = event
            && let Some(hit) = read.cached
            && read.staleness.is_none()
        {
            let subject = self.operation_subject(read);
            let lead = self.naming_cache(hit.cache, |words| {
                format!("{subject} was answered by {}.", words.name)
            });
            return Caption::new(CaptionKind::Cache(read.key), lead, "");
        }
        let mut caption = self.event_caption(event);
        // Whether the replicas differ changes with every write, and says nothing about the heal.
        if caption.kind == CaptionKind::Healed && self.snapshot.view.partitions.is_empty() {
            caption.rest.clear();
        }
        let is_change = matches!(
            caption.kind,
            CaptionKind::Partitioned
                | CaptionKind::Healed
                | CaptionKind::Fault(..)
                | CaptionKind::Promoted(_)
                | CaptionKind::Command
        );
        let changed = event.position();
        let trouble = if !is_change {
            None
        } else if caption.rest.is_empty() {
            self.traffic_trouble_text(0)
        } else if self.snapshot.run.position().time.since(changed.time) > READING_TIME {
            self.traffic_trouble_text(changed.step)
        } else {
            None
        };
        caption.rest = trouble.unwrap_or(caption.rest);
        caption
    }

    /// Says why the requests that ended after `step` have failed, or else why they were stale.
    fn traffic_trouble_text(&self, step: u64) -> Option<String> {
        self.traffic_failure_text(step)
            .or_else(|| self.traffic_staleness_text(step))
    }

    /// Returns the latest event that the workload did not make, unless the run has forgotten it.
    pub(super) fn latest_event_outside_workload(&self) -> Option<Event<'_>> {
        let (operations, forgotten_step) = self.submitted_operations();
        let mut events: Vec<Event<'_>> = self.latest_change().into_iter().collect();
        if !operations.is_empty() {
            events.extend(operations);
            let step = events.iter().map(|event| event.position().step).max()?;
            events.extend(
                self.anomaly_outside_workload_since(step)
                    .map(Event::Anomaly),
            );
        }
        events.extend(self.latest_promotion());
        // An event that is older than a forgotten operation is not the latest one.
        events.retain(|event| event.position().step > forgotten_step);
        events.into_iter().max_by_key(|event| event.position().step)
    }

    /// Returns the recent operations that commands have submitted, newest first. The list ends before
    /// the first one that the run has forgotten, whose step is returned too, or 0 if there is none.
    fn submitted_operations(&self) -> (Vec<Event<'_>>, u64) {
        let applied = self.snapshot.past_commands();
        let recent = applied.iter().rev().take(MAX_LOOKBACK);
        let mut operations = Vec::new();
        for logged in recent.filter(|logged| matches!(logged.command, Command::Submit(_))) {
            let Some(operation) = self.snapshot.operations.operation(logged.op) else {
                return (operations, Event::Command(logged).position().step);
            };
            operations.push(Event::Operation(operation));
        }
        (operations, 0)
    }

    fn anomaly_outside_workload_since(&self, step: u64) -> Option<&Anomaly> {
        let anomalies = self.snapshot.run.ledger().anomalies().iter().rev();
        let last = anomalies
            .take_while(|anomaly| anomaly.position.step >= step)
            .find(|anomaly| {
                self.is_reported(anomaly) && !self.snapshot.run.is_by_workload(anomaly)
            })?;
        self.main_anomaly_in(last.position.step, |anomaly| {
            !self.snapshot.run.is_by_workload(anomaly)
        })
    }
}
