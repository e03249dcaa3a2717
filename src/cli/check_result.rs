//! The result of one claim or expectation, as `laggard run` and `laggard check` report it.

use laggard_run::{ExpectationResult, check::Verdict};
use laggard_sim::RunPosition;

/// Returns the line that reports one claim or expectation.
pub(super) fn expectation_text(finding: &ExpectationResult) -> String {
    let label = match finding.verdict {
        Verdict::Holds => "holds",
        Verdict::Unknown(_) => "unknown",
        Verdict::Violated(_) => "FAILS",
    };
    check_line(label, finding)
}

pub(super) fn check_line(label: &str, finding: &ExpectationResult) -> String {
    let place = match finding.line {
        Some(line) => format!(" (line {line})"),
        None => String::new(),
    };
    match &finding.verdict {
        Verdict::Holds => format!("  {label:<8} {}{place}", finding.what),
        Verdict::Unknown(why) => format!("  {label:<8} {}{place}: {why}", finding.what),
        Verdict::Violated(evidence) => {
            let why = evidence
                .iter()
                .map(|piece| with_position(&piece.text, piece.position));
            format!(
                "  {label:<8} {}{place}: {}",
                finding.what,
                why.collect::<Vec<_>>().join("; ")
            )
        }
    }
}

/// Appends the position to a piece of evidence, unless it is the start of the run.
fn with_position(text: &str, position: RunPosition) -> String {
    if position == RunPosition::default() {
        text.to_owned()
    } else {
        format!("{text} at {} (step {})", position.time, position.step)
    }
}
