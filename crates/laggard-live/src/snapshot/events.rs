//! The newest events as sentences.

use std::sync::Arc;

use laggard_explain::{
    EventCategory, EventLine, Narrator, anomaly_lines, conflicting_write, sentences::guarantee_text,
};
use laggard_run::{Timeline, check::AnomalyKind};
use laggard_sim::{EventKind, Fact, OperationId};

/// The largest number of event lines in a snapshot.
pub const MAX_EVENTS: usize = 200;

/// The event lines of the previous snapshot, so that each event is put into words only once.
#[derive(Debug, Default)]
pub(crate) struct EventLineCache {
    /// The newest lines, newest first.
    lines: Arc<[EventLine]>,
    /// The step up to which `lines` is complete.
    step: u64,
}

impl EventLineCache {
    /// Adds the lines of the steps since the last call, and returns all kept lines, newest first.
    pub(crate) fn update(&mut self, timeline: &Timeline) -> Arc<[EventLine]> {
        let new = events_since(timeline, self.step);
        if self.lines.is_empty() {
            self.lines = new;
        } else if !new.is_empty() {
            let all = new.iter().chain(&*self.lines);
            self.lines = all.take(MAX_EVENTS).cloned().collect();
        }
        self.step = timeline.position().step;
        Arc::clone(&self.lines)
    }
}

/// Returns the newest event lines after a step, newest first.
pub(crate) fn events_since(timeline: &Timeline, after_step: u64) -> Arc<[EventLine]> {
    let facts = timeline
        .fact_log()
        .facts()
        .rev()
        .take_while(|fact| fact.position.step > after_step);
    // The anomalies of a step are listed above its facts.
    let mut last_step = None;
    let lines = facts.flat_map(|fact| {
        let step = fact.position.step;
        let is_new_step = last_step.replace(step) != Some(step);
        let anomalies = if is_new_step {
            anomaly_lines(timeline, step)
        } else {
            Vec::new()
        };
        anomalies
            .into_iter()
            .chain(event_line(Narrator { timeline }, fact))
    });
    lines.take(MAX_EVENTS).collect()
}

/// Returns the line for a fact. It mentions a conflict that a write caused, and guarantees that an
/// answer broke.
fn event_line(narrator: Narrator, fact: &Fact) -> Option<EventLine> {
    let timeline = narrator.timeline;
    let mut line = narrator.line(fact)?;
    match &fact.kind {
        EventKind::Accepted { version, .. } => {
            if let Some(other) = conflicting_write(timeline, version) {
                let other = timeline.ledger().version_text(other, timeline.simulation());
                line.text = format!("{}. It is IN CONFLICT with {other}", line.text);
            }
        }
        EventKind::Answered { op, .. } => {
            let broken = broken_guarantees(timeline, *op, fact.position.step);
            if !broken.is_empty() {
                line.text = format!("{}. It breaks {}", line.text, broken.join(" and "));
                if line.category == EventCategory::Read {
                    line.category = EventCategory::Anomaly;
                }
            }
        }
        _ => {}
    }
    Some(line)
}

/// Returns the names of the guarantees that `op` broke in `step`.
fn broken_guarantees(timeline: &Timeline, op: OperationId, step: u64) -> Vec<String> {
    let anomalies = timeline.ledger().anomalies().in_step(step);
    anomalies
        .filter(|anomaly| anomaly.op == Some(op))
        .filter_map(|anomaly| match anomaly.kind {
            AnomalyKind::Broken(guarantee) => Some(guarantee_text(guarantee)),
            _ => None,
        })
        .collect()
}
