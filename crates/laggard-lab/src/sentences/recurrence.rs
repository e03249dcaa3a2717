//! When an anomaly was decided: what runs with other luck have shown.

use laggard_run::check::AnomalyKind;
use laggard_sim::{RunPosition, SimTime};

pub const RECURRENCE_OFFER: &str = ":luck-curve tries other seeds: when was it decided?";

/// `total` counts all runs, `runs` those from one moment. `since` is the first moment, unless that is the beginning.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RecurrenceFinding {
    /// The survey is not complete yet.
    Trying { total: u32 },
    /// The anomaly returned in every run.
    Always { runs: u32, since: Option<SimTime> },
    /// With the runs in which it returned from before that step, and from after it.
    TurningPoint {
        at: RunPosition,
        returns: (u32, u32),
        runs: u32,
        since: Option<SimTime>,
    },
    /// Luck matters, but no single step made the anomaly clearly more likely.
    NoSingleStep { runs: u32, since: Option<SimTime> },
    /// The same luck did not bring it back.
    Unrepeatable,
}

pub fn recurrence_heading(kind: AnomalyKind, at: SimTime) -> String {
    format!(
        "{} at {at}: how often it returns with other luck",
        kind.name()
    )
}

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
            format!("In {runs} of {runs} runs from each moment. I tried no moment before {since}.")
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
                "Luck matters, but I found no turning point{} in {runs} runs a moment.",
                after(since)
            )
        }
        RecurrenceFinding::Unrepeatable => {
            "I cannot tell: my replay of these commands differs from this run.".into()
        }
    }
}
