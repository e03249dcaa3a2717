//! The results of replaying a run with other seeds, which show when an anomaly became likely.

use laggard_run::check::AnomalyKind;
use laggard_sim::{RunPosition, SimTime};

/// The hint that offers the recurrence curve.
pub const RECURRENCE_OFFER: &str = ":seed-curve tries other seeds to show when it became likely.";

/// What the replays of a run with other seeds have shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RecurrenceFinding {
    /// The replays are still running.
    Trying {
        /// The number of replays so far, from all moments together.
        total: u32,
    },
    /// The anomaly recurred in every replay.
    Always {
        /// The number of replays from each moment.
        runs: u32,
        /// The earliest moment that was tried, unless that is the start of the run.
        since: Option<SimTime>,
    },
    /// One step made the anomaly clearly more likely.
    TurningPoint {
        /// The position of that step.
        at: RunPosition,
        /// How often the anomaly recurred in replays from before the step, and from after it.
        returns: (u32, u32),
        /// The number of replays from each moment.
        runs: u32,
        /// The earliest moment that was tried, unless that is the start of the run.
        since: Option<SimTime>,
    },
    /// The seed matters, but no single step made the anomaly clearly more likely.
    NoSingleStep {
        /// The number of replays from each moment.
        runs: u32,
        /// The earliest moment that was tried, unless that is the start of the run.
        since: Option<SimTime>,
    },
    /// A replay with the same seed did not reproduce the anomaly.
    Unrepeatable,
}

/// Returns the title of the recurrence curve of an anomaly.
pub fn recurrence_heading(kind: AnomalyKind, at: SimTime) -> String {
    format!(
        "{} at {at}: how often it recurs with other seeds",
        kind.name()
    )
}

/// Returns a finding as a sentence.
pub fn recurrence_text(finding: RecurrenceFinding) -> String {
    let after =
        |since: Option<SimTime>| since.map_or_else(String::new, |since| format!(" after {since}"));
    match finding {
        RecurrenceFinding::Trying { total } => format!("Trying: {total} runs so far …"),
        RecurrenceFinding::Always { runs, since: None } => {
            format!(
                "In {runs} of {runs} runs from each moment: the commands alone seem to decide it."
            )
        }
        RecurrenceFinding::Always {
            runs,
            since: Some(since),
        } => {
            format!(
                "In {runs} of {runs} runs from each moment. No moment before {since} was tried."
            )
        }
        RecurrenceFinding::TurningPoint {
            at,
            returns: (from, to),
            runs,
            since,
        } => {
            let at = if at.step == 0 {
                "the timers' random start".into()
            } else {
                at.at.to_string()
            };
            format!(
                "Turning point{}: {at}, from {from} to {to} of {runs} runs.",
                after(since)
            )
        }
        RecurrenceFinding::NoSingleStep { runs, since } => {
            format!(
                "The seed matters, but {runs} runs per moment show no turning point{}.",
                after(since)
            )
        }
        RecurrenceFinding::Unrepeatable => {
            "No result: a replay of these commands differs from this run.".into()
        }
    }
}
