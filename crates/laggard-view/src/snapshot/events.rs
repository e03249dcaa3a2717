//! The newest events as sentences.

use std::sync::Arc;

use laggard_explain::{
    EventCategory, EventLine, Narrator, anomaly_lines, conflicting_write, sentences::guarantee_text,
};
use laggard_run::{Timeline, check::AnomalyKind};
use laggard_sim::{EventKind, Fact, OperationId};

/// The largest number of event lines in a snapshot, apart from those of a program's messages.
pub const MAX_EVENTS: usize = 200;
/// The largest number of lines for the new messages of a program.
const MAX_MESSAGE_EVENTS: usize = 600;

/// Counts lines against their limits. A program's messages and their repetitions have limits of their
/// own, so that heartbeats push neither an election nor a fault out of the list.
#[derive(Default)]
struct LineCounts {
    messages: usize,
    repetitions: usize,
    others: usize,
}

impl LineCounts {
    /// Counts a line, and returns true if it is within its limit.
    fn admit(&mut self, category: EventCategory) -> bool {
        let (count, limit) = match category {
            EventCategory::ProgramMessage => (&mut self.messages, MAX_MESSAGE_EVENTS),
            EventCategory::RepeatedMessage => (&mut self.repetitions, MAX_EVENTS),
            _ => (&mut self.others, MAX_EVENTS),
        };
        *count += 1;
        *count <= limit
    }
}

/// Returns true if `lines` have reached one of their limits.
pub(super) fn have_reached_limit(lines: &[Arc<EventLine>]) -> bool {
    let mut counts = LineCounts::default();
    for line in lines {
        counts.admit(line.category);
    }
    counts.messages >= MAX_MESSAGE_EVENTS || counts.others.max(counts.repetitions) >= MAX_EVENTS
}

/// The event lines of the previous snapshot, so that each event is put into words only once.
#[derive(Debug, Default)]
pub(crate) struct EventLineCache {
    /// The newest lines, newest first.
    lines: Arc<[Arc<EventLine>]>,
    /// The step up to which `lines` is complete.
    step: u64,
}

impl EventLineCache {
    /// Adds the lines of the steps since the last call, and returns all kept lines, newest first.
    pub(crate) fn update(&mut self, timeline: &Timeline) -> Arc<[Arc<EventLine>]> {
        let new = events_since(timeline, self.step);
        if !new.is_empty() {
            let all = new
                .into_iter()
                .map(Arc::new)
                .chain(self.lines.iter().cloned());
            let mut counts = LineCounts::default();
            self.lines = all.filter(|line| counts.admit(line.category)).collect();
        }
        self.step = timeline.position().step;
        Arc::clone(&self.lines)
    }
}

/// Returns the newest event lines after a step, newest first.
pub fn events_since(timeline: &Timeline, after_step: u64) -> Vec<EventLine> {
    let facts = timeline
        .fact_log()
        .facts()
        .rev()
        .take_while(|fact| fact.position.step > after_step);
    // The anomalies of a step are listed above its facts.
    let mut last_step = None;
    let narrator = Narrator { timeline };
    let mut counts = LineCounts::default();
    let mut lines = Vec::new();
    for fact in facts {
        let step = fact.position.step;
        if last_step.replace(step) != Some(step) {
            let anomalies = anomaly_lines(timeline, step).into_iter();
            lines.extend(anomalies.filter(|line| counts.admit(line.category)));
        }
        lines.extend(match EventCategory::of_program_message(&fact.kind) {
            Some(category) if counts.admit(category) => narrator.program_message_line(fact),
            Some(_) => None,
            None => event_line(narrator, fact).filter(|line| counts.admit(line.category)),
        });
        if counts.others >= MAX_EVENTS {
            break;
        }
    }
    lines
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
