//! The lines of `laggard run`. A background event that repeats while nothing else happens is
//! printed once and then counted, because a partition of three hours would otherwise print ten
//! thousand dropped pings.

use std::collections::BTreeMap;

use laggard_sim::{EventKind, RunPosition, SimTime, protocol::primary::ReplicationEvent};

/// The fewest repetitions that are folded into a count. Fewer repetitions are printed one by one.
const MIN_REPETITIONS: usize = 3;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct RunLine {
    pub(super) position: RunPosition,
    pub(super) text: String,
    /// A key that is equal for lines about the same background event, and `None` for any other
    /// line.
    pub(super) pattern: Option<String>,
}

/// Returns the pattern of an event that changes no replica's data or role, or `None` for any other
/// event. The pattern leaves out terms and offsets.
pub(super) fn background_pattern(event: &EventKind, text: &str) -> Option<String> {
    use ReplicationEvent::{AgreedDown, Authorised, NoCandidate, Saved, StartedElection};
    match event {
        EventKind::Dropped { .. } => Some(text.to_owned()),
        EventKind::Replication {
            news:
                AgreedDown { .. }
                | Authorised { .. }
                | NoCandidate { .. }
                | Saved { .. }
                | StartedElection { .. },
            ..
        } => Some(
            text.split(' ')
                .filter(|word| word.parse::<u64>().is_err())
                .collect(),
        ),
        _ => None,
    }
}

/// Within each stretch of background events, keeps only the first and the last line of each
/// pattern. The last line says how many there were.
pub(super) fn fold_repetitions(lines: &[RunLine]) -> Vec<String> {
    let mut folded = Vec::new();
    for stretch in lines.chunk_by(|a, b| a.pattern.is_some() && b.pattern.is_some()) {
        let mut occurrences: BTreeMap<&Option<String>, Vec<usize>> = BTreeMap::new();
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
    format!("{last}  ({repetitions} more times after {first}; this is the last)")
}
