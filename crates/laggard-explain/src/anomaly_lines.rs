//! The lines of the event list for anomalies.

use laggard_run::{
    Timeline,
    check::{Anomaly, AnomalyKind},
};
use laggard_sim::{KeyId, NodeId, Phrase, WriteId, action::SessionGuarantee, phrase};

use crate::{
    cause::version_of,
    narrate::{EventCategory, EventLine},
    sentences::Detail,
};

/// Returns the event lines for the anomalies of a step, except the anomalies that the line of an
/// operation's answer already mentions.
pub fn anomaly_lines(timeline: &Timeline, step: u64) -> Vec<EventLine> {
    anomaly_lines_with(timeline, step, Detail::Full)
}

/// Works like [`anomaly_lines`]. A brief line names no version.
pub fn anomaly_lines_with(timeline: &Timeline, step: u64, detail: Detail) -> Vec<EventLine> {
    let anomalies = timeline.ledger().anomalies().in_step(step);
    anomalies
        .filter(|anomaly| !shows_in_answer(anomaly.kind))
        .map(|anomaly| anomaly_line(timeline, anomaly, detail))
        .collect()
}

fn anomaly_line(timeline: &Timeline, anomaly: &Anomaly, detail: Detail) -> EventLine {
    let evidence = anomaly
        .evidence
        .last()
        .map_or_else(Phrase::default, |evidence| Phrase {
            text: evidence.text.clone(),
            writes: evidence.writes.clone(),
            marks: Vec::new(),
        });
    let description = match detail {
        Detail::Brief => brief_text(timeline, anomaly).map_or(evidence, Phrase::from),
        Detail::Full => evidence,
    };
    let name = Phrase::trouble(&anomaly.name().to_uppercase());
    let Phrase {
        text,
        writes,
        marks,
    } = phrase![name, ": ", description];
    EventLine {
        position: anomaly.position,
        category: EventCategory::Anomaly,
        text,
        writes,
        marks,
        cause: None,
        value: None,
        node: Some(anomaly.node),
        is_operation: false,
    }
}

/// Describes an anomaly without the names of versions. Returns `None` if the evidence for this kind
/// names no version anyway, or if the run has forgotten its writes.
fn brief_text(timeline: &Timeline, anomaly: &Anomaly) -> Option<String> {
    let names = timeline.simulation().names();
    let node = names.replica(anomaly.node);
    let write = write_text(timeline, anomaly.key, anomaly.write?)?;
    Some(match anomaly.kind {
        AnomalyKind::LostWrite => format!("no replica has {write} any more"),
        AnomalyKind::LostUpdate => {
            let client = names.person(anomaly.client?);
            let overwritten = timeline.ledger().record(anomaly.key, anomaly.write?)?;
            let writer = names.person(overwritten.writer()?);
            let update = timeline.history().operation(anomaly.op?)?.write()?;
            let update = write_text(timeline, anomaly.key, update)?;
            format!("{client} replaced {write}, which {writer} had written, with {update}")
        }
        AnomalyKind::SplitBrain => {
            let rival = names.replica(first_primary(timeline, anomaly)?);
            format!("{node} accepted {write} as the primary, and {rival} is primary, too")
        }
        AnomalyKind::Broken(guarantee) => {
            let (key, lacked) = anomaly.dependency?;
            let lacked = write_text(timeline, key, lacked)?;
            let client = names.person(anomaly.client?);
            let order = match guarantee {
                SessionGuarantee::WritesFollowReads => "read before writing it",
                _ => "written before it",
            };
            format!("{node} shows {write} without {lacked}, which {client} had {order}")
        }
        AnomalyKind::StaleRead | AnomalyKind::Unavailable | AnomalyKind::CountedTwice => {
            return None;
        }
    })
}

/// Returns `cart = "jam"` or `the deletion of cart`, or `None` if the run has forgotten the write.
fn write_text(timeline: &Timeline, key: KeyId, write: WriteId) -> Option<String> {
    let version = version_of(timeline, key, write)?;
    let names = timeline.simulation().names();
    Some(names.unnumbered_write(key, &version.value))
}

/// Returns the primary that accepted the earlier of the two writes of a split brain.
fn first_primary(timeline: &Timeline, split_brain: &Anomaly) -> Option<NodeId> {
    let position = split_brain.evidence.first()?.position;
    let mut operations = timeline.history().operations.iter().rev();
    let operation = operations.find(|operation| {
        let accepted = operation.accepted.as_ref();
        accepted.is_some_and(|accepted| accepted.position == position)
    })?;
    operation.coordinator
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
