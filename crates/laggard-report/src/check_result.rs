//! The results of claims and expectations, as `laggard run` and `laggard check` report them.

use std::fmt;

use laggard_run::{ExpectationResult, Outcome, check::Verdict};
use laggard_sim::{RunPosition, SimTime};
use laggard_support::text::join;
use serde::Serialize;

/// The result of checking a valid preset.
pub struct CheckedPreset {
    pub outcome: Outcome,
    /// The number of checks, including those that hold.
    pub checks: usize,
    pub failures: Vec<FailedCheck>,
    pub warnings: Vec<String>,
}

/// A check that did not hold. It is displayed as one line of a report.
#[derive(Debug, Serialize)]
pub struct FailedCheck {
    name: String,
    /// The line of the preset that states the check, if one does.
    line: Option<usize>,
    outcome: CheckOutcome,
    /// What proves the violation, or why the outcome is unknown.
    evidence: Vec<Reason>,
}

#[derive(Debug, Clone, Copy, Serialize)]
#[serde(rename_all = "lowercase")]
enum CheckOutcome {
    Violated,
    Unknown,
    /// The check is about the preset without `--set`, so its failure does not count.
    Changed,
}

#[derive(Debug, Serialize)]
struct Reason {
    text: String,
    /// The moment that the text is about, unless it is about the preset or the whole run.
    #[serde(flatten)]
    moment: Option<Moment>,
}

#[derive(Debug, Clone, Copy, Serialize)]
struct Moment {
    at_ns: u64,
    step: u64,
}

impl FailedCheck {
    /// Returns `None` if the check holds.
    pub fn of(result: &ExpectationResult) -> Option<Self> {
        match result.verdict {
            Verdict::Holds => None,
            Verdict::Violated(_) => Some(Self::new(result, CheckOutcome::Violated)),
            Verdict::Unknown(_) => Some(Self::new(result, CheckOutcome::Unknown)),
        }
    }

    /// Describes a check whose result `--set` has changed.
    pub fn changed(result: &ExpectationResult) -> Self {
        Self::new(result, CheckOutcome::Changed)
    }

    fn new(result: &ExpectationResult, outcome: CheckOutcome) -> Self {
        let evidence = match &result.verdict {
            Verdict::Holds => Vec::new(),
            Verdict::Unknown(why) => vec![Reason {
                text: why.clone(),
                moment: None,
            }],
            Verdict::Violated(evidence) => evidence
                .iter()
                .map(|piece| Reason {
                    text: piece.text.clone(),
                    moment: Moment::of(piece.position),
                })
                .collect(),
        };
        Self {
            name: result.what.to_string(),
            line: result.line,
            outcome,
            evidence,
        }
    }
}

impl Moment {
    /// Returns `None` for the start of the run, where evidence without a moment is placed.
    fn of(position: RunPosition) -> Option<Self> {
        if position == RunPosition::default() {
            return None;
        }
        Some(Self {
            at_ns: position.time.as_nanos(),
            step: position.step,
        })
    }
}

impl fmt::Display for FailedCheck {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let label = match self.outcome {
            CheckOutcome::Violated => "FAILS",
            CheckOutcome::Unknown => "unknown",
            CheckOutcome::Changed => "changed",
        };
        write!(out, "  {label:<8} {}", self.name)?;
        if let Some(line) = self.line {
            write!(out, " (line {line})")?;
        }
        if !self.evidence.is_empty() {
            write!(out, ": {}", join(&self.evidence, "; "))?;
        }
        Ok(())
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.text)?;
        if let Some(Moment { at_ns, step }) = self.moment {
            write!(out, " at {} (step {step})", SimTime(at_ns))?;
        }
        Ok(())
    }
}
