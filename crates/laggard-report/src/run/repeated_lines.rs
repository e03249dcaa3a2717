//! The lines of `laggard run`. A background event that repeats while nothing else happens is
//! printed once and then counted, because a partition of three hours would otherwise print a
//! thousand failed elections.

use std::collections::BTreeMap;

use laggard_sim::{EventKind, NodeId, RunPosition, SimTime, protocol::primary::ReplicationEvent};

/// The fewest repetitions that are folded into a count. Fewer repetitions are printed one by one.
const MIN_REPETITIONS: usize = 3;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct RunLine {
    pub(super) position: RunPosition,
    pub(super) text: String,
    /// A key that is equal for lines about the same background event, and `None` for any other
    /// line.
    pub(super) pattern: Option<BackgroundPattern>,
}

/// What the repetitions of a background event have in common. Terms and numbers of votes
/// are left out.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum BackgroundPattern {
    AgreedDown { monitor: NodeId, down: NodeId },
    Authorised(NodeId),
    NoCandidate(NodeId),
    Saved(NodeId),
    StartedElection(NodeId),
}

impl BackgroundPattern {
    /// Returns the pattern of an event that changes no replica's data or role, or `None` for any
    /// other event.
    pub(super) fn of(event: &EventKind) -> Option<Self> {
        match event {
            EventKind::Replication { node, event } => Self::of_replication(*node, event),
            _ => None,
        }
    }

    fn of_replication(node: NodeId, event: &ReplicationEvent) -> Option<Self> {
        Some(match event {
            ReplicationEvent::AgreedDown { node: down, .. } => Self::AgreedDown {
                monitor: node,
                down: *down,
            },
            ReplicationEvent::Authorised { .. } => Self::Authorised(node),
            ReplicationEvent::NoCandidate { .. } => Self::NoCandidate(node),
            ReplicationEvent::Saved { .. } => Self::Saved(node),
            ReplicationEvent::StartedElection { .. } => Self::StartedElection(node),
            _ => return None,
        })
    }
}

/// Within each stretch of background events, keeps only the first and the last line of each
/// pattern. The last line says how many there were.
pub(super) fn fold_repetitions(lines: &[RunLine]) -> Vec<String> {
    let mut folded = Vec::new();
    for stretch in lines.chunk_by(|a, b| a.pattern.is_some() && b.pattern.is_some()) {
        let mut occurrences: BTreeMap<&Option<BackgroundPattern>, Vec<usize>> = BTreeMap::new();
        for (index, line) in stretch.iter().enumerate() {
            occurrences.entry(&line.pattern).or_default().push(index);
        }
        for (index, line) in stretch.iter().enumerate() {
            let same = &occurrences[&line.pattern];
            let repetitions = same.len() - 1;
            if index == same[0] || repetitions < MIN_REPETITIONS {
                folded.push(line.text.clone());
            } else if index == same[repetitions] {
                folded.push(summary_text(
                    &line.text,
                    repetitions,
                    stretch[same[0]].position.time,
                ));
            }
        }
    }
    folded
}

fn summary_text(last: &str, repetitions: usize, first: SimTime) -> String {
    let first = first.to_string();
    format!("{last}  ({repetitions} more times after {first}; this is the last)")
}
