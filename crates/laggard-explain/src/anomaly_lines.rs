//! The lines of the event list for anomalies.

use std::sync::Arc;

use laggard_run::{
    Timeline,
    check::{Anomaly, AnomalyKind},
};

use crate::{EventCategory, EventLine, cause::Cause};

/// Returns the event lines for the anomalies of a step, except the anomalies that the line of an
/// operation's answer already mentions.
pub fn anomaly_lines(timeline: &Timeline, step: u64) -> Vec<EventLine> {
    let has_own_line = |anomaly: &&Arc<Anomaly>| !shows_in_answer(anomaly.kind);
    let line = |anomaly: &Arc<Anomaly>| {
        let text = anomaly
            .evidence
            .last()
            .map_or("", |evidence| &*evidence.text);
        let mut text = format!("{}: {text}", anomaly.kind.name().to_uppercase());
        if anomaly.kind == AnomalyKind::LostWrite {
            text = format!("{text} ({})", Cause::summary_of(timeline, anomaly));
        }
        EventLine {
            position: anomaly.position,
            category: EventCategory::Anomaly,
            text,
            cause: None,
            value: None,
            node: Some(anomaly.node),
            is_operation: false,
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

/// True if the answer to an operation shows an anomaly of this kind.
fn shows_in_answer(kind: AnomalyKind) -> bool {
    match kind {
        AnomalyKind::StaleRead | AnomalyKind::Unavailable => true,
        AnomalyKind::Broken(guarantee) => guarantee.is_read_guarantee(),
        AnomalyKind::LostWrite
        | AnomalyKind::LostUpdate
        | AnomalyKind::SplitBrain
        | AnomalyKind::CountedTwice => false,
    }
}
