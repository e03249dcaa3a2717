//! The object that `laggard judge --format json` prints.

use laggard_export::json_line;
use laggard_history::{
    ObjectHistory,
    linear::{Budget, Minimality, ObjectVerdict, Witness},
};
use serde::Serialize;

use super::JudgeReport;

impl JudgeReport<'_> {
    /// Returns the report as one line of JSON.
    pub(in crate::cli::native::judge) fn json(&self) -> String {
        json_line(&JudgeJson::new(self))
    }
}

#[derive(Serialize)]
struct JudgeJson<'a> {
    /// The name of the file, or `standard input`.
    history: &'a str,
    /// The model of the data, such as `register`.
    model: &'a str,
    /// The consistency model that was checked.
    consistency: &'a str,
    /// The format in which the history was read.
    format: &'a str,
    /// The number of operations with each outcome.
    operations: OutcomeCountsJson,
    /// The number of entries that the reader skipped.
    skipped: usize,
    /// The parts of the file that have no effect on the verdict.
    ignored: Vec<IgnoredJson<'a>>,
    /// The number of steps that the search took.
    steps: u64,
    /// The verdict on the whole history.
    verdict: &'a str,
    /// The verdict on each key.
    keys: Vec<KeyJson<'a>>,
    /// The exit status of the program.
    exit: u8,
}

#[derive(Serialize)]
struct IgnoredJson<'a> {
    /// The part, in words.
    what: &'a str,
    /// The first line that has such a part.
    line: usize,
}

#[derive(Serialize)]
struct OutcomeCountsJson {
    /// Operations that took effect.
    ok: usize,
    /// Operations that did not take effect.
    failed: usize,
    /// Operations that may have taken effect.
    unknown: usize,
}

impl<'a> JudgeJson<'a> {
    fn new(report: &'a JudgeReport<'_>) -> Self {
        let counts = &report.history.counts;
        let keys = report
            .objects()
            .map(|(object, verdict)| KeyJson::new(object, verdict, report.budget));
        let ignored = report.ignored.iter().map(|part| IgnoredJson {
            what: &part.what,
            line: part.line,
        });
        Self {
            history: report.name,
            model: report.history.model.name(),
            consistency: report.verdict.consistency.name(),
            format: report.format.name(),
            operations: OutcomeCountsJson {
                ok: counts.ok,
                failed: counts.failed,
                unknown: counts.unknown,
            },
            skipped: report.skipped,
            ignored: ignored.collect(),
            steps: report.verdict.steps,
            verdict: report.verdict.overall().name(),
            keys: keys.collect(),
            exit: report.exit_code(),
        }
    }
}

#[derive(Serialize)]
struct KeyJson<'a> {
    /// The key; `null` if the history has no keys, or if all keys are judged together.
    key: Option<String>,
    /// The number of operations on the key.
    operations: usize,
    /// The verdict on the key.
    verdict: &'a str,
    /// The reason for the verdict. The field is omitted if the verdict needs none.
    #[serde(skip_serializing_if = "Option::is_none")]
    why: Option<String>,
    /// The proof of a violation. The field is omitted if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    witness: Option<WitnessJson<'a>>,
}

impl<'a> KeyJson<'a> {
    fn new(object: &'a ObjectHistory, verdict: &'a ObjectVerdict, budget: Budget) -> Self {
        let witness = match verdict {
            ObjectVerdict::Violated(Some(witness)) => Some(WitnessJson::new(object, witness)),
            _ => None,
        };
        Self {
            key: object.key.as_ref().map(ToString::to_string),
            operations: object.operations.len(),
            verdict: verdict.overall().name(),
            why: verdict.reason(budget),
            witness,
        }
    }
}

#[derive(Serialize)]
struct WitnessJson<'a> {
    /// The violation, in sentences.
    words: &'a [String],
    /// The operations that no order explains.
    operations: Vec<WitnessOperationJson<'a>>,
    /// Whether the search has proved that each of these operations is needed, apart from the write of
    /// the value that was read.
    smallest: bool,
}

#[derive(Serialize)]
struct WitnessOperationJson<'a> {
    /// The process that invoked the operation.
    process: &'a str,
    /// The operation and its result, in words.
    did: String,
    /// The lines of the invocation and of the return; the second is `null` if it never returned.
    lines: (usize, Option<usize>),
    /// Whether this operation completes the violation.
    completes: bool,
}

impl<'a> WitnessJson<'a> {
    fn new(object: &'a ObjectHistory, witness: &'a Witness) -> Self {
        let operations = witness.operations.iter().map(|&index| {
            let operation = &object.operations[index];
            WitnessOperationJson {
                process: &operation.process,
                did: operation.to_text(),
                lines: (operation.lines.invoked, operation.lines.returned),
                completes: index == witness.culprit,
            }
        });
        Self {
            words: &witness.explanation,
            operations: operations.collect(),
            smallest: witness.minimality == Minimality::Proved,
        }
    }
}
