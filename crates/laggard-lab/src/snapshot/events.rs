//! The newest events as sentences.

use std::sync::Arc;

use laggard_run::{
    Timeline,
    check::{Anomaly, AnomalyKind},
};
use laggard_sim::{EventKind, Fact};

use super::freshness::conflicting_write;
use crate::{EventCategory, EventLine, Narrator};

/// The largest number of event lines in a snapshot.
pub const MAX_EVENTS: usize = 200;

/// The newest lines, and the step up to which they are complete.
#[derive(Debug, Default)]
pub(crate) struct EventLineCache(Option<(u64, Arc<[EventLine]>)>);

impl EventLineCache {
    /// Newest first.
    pub(crate) fn of(&mut self, timeline: &Timeline) -> Arc<[EventLine]> {
        let before = self.0.take();
        let new = events_since(timeline, before.as_ref().map_or(0, |(step, _)| *step));
        let lines = match before {
            Some((_, before)) if new.is_empty() => before,
            Some((_, before)) => new
                .iter()
                .chain(&*before)
                .take(MAX_EVENTS)
                .cloned()
                .collect(),
            None => new,
        };
        self.0 = Some((timeline.position().step, Arc::clone(&lines)));
        lines
    }
}

/// The newest lines after a step, newest first.
pub(crate) fn events_since(timeline: &Timeline, after_step: u64) -> Arc<[EventLine]> {
    let facts = timeline
        .journal()
        .facts()
        .rev()
        .take_while(|fact| fact.at.step > after_step);
    // The anomalies of a step stand above its facts.
    let mut step = u64::MAX;
    let lines = facts.flat_map(|fact| {
        let is_new_step = std::mem::replace(&mut step, fact.at.step) != fact.at.step;
        let anomalies = is_new_step
            .then(|| anomaly_lines(timeline, fact.at.step))
            .into_iter()
            .flatten();
        anomalies.chain(event_line(Narrator { timeline }, fact))
    });
    lines.take(MAX_EVENTS).collect()
}

/// True if the answer to an operation shows an anomaly of this kind.
pub(crate) fn shows_in_answer(kind: AnomalyKind) -> bool {
    match kind {
        AnomalyKind::StaleRead | AnomalyKind::Unavailable => true,
        AnomalyKind::Broken(guarantee) => guarantee.is_read_guarantee(),
        AnomalyKind::LostWrite | AnomalyKind::SplitBrain => false,
    }
}

/// The anomalies of a step, except those that the line of an answer mentions.
pub(crate) fn anomaly_lines(timeline: &Timeline, step: u64) -> Vec<EventLine> {
    let has_own_line = |anomaly: &&Arc<Anomaly>| !shows_in_answer(anomaly.kind);
    let line = |anomaly: &Arc<Anomaly>| {
        let text = anomaly
            .evidence
            .last()
            .map_or("", |evidence| &*evidence.text);
        let text = format!("{}: {text}", anomaly.kind.name().to_uppercase());
        EventLine {
            at: anomaly.at,
            category: EventCategory::Anomaly,
            text,
            cause: None,
            value: None,
            number: None,
            node: Some(anomaly.node),
        }
    };
    timeline
        .ledger()
        .anomalies()
        .in_step(step)
        .filter(has_own_line)
        .map(line)
        .collect()
}

/// The line of a fact. It mentions the conflict that a write began, and the guarantees that an answer broke.
fn event_line(narrator: Narrator, fact: &Fact) -> Option<EventLine> {
    let mut line = narrator.line(fact)?;
    if let EventKind::Accepted { version, .. } = &fact.kind
        && let Some(other) = conflicting_write(narrator.timeline, version)
    {
        let timeline = narrator.timeline;
        let other = timeline.ledger().version_text(other, timeline.simulation());
        line.text = format!("{}  IN CONFLICT with {other}", line.text);
    }
    let EventKind::Answered { op, .. } = &fact.kind else {
        return Some(line);
    };
    for anomaly in narrator.timeline.ledger().anomalies().in_step(fact.at.step) {
        if let AnomalyKind::Broken(guarantee) = anomaly.kind
            && anomaly.op == Some(*op)
        {
            line.text += if line.text.contains("breaks") {
                " and "
            } else {
                "; breaks "
            };
            line.text += &guarantee.name().replace('_', " ");
            if line.category == EventCategory::Read {
                line.category = EventCategory::Anomaly;
            }
        }
    }
    Some(line)
}
