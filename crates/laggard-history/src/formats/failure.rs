//! Recognises fields and results that tell of a failure, so that such an operation does not count
//! as done.

use super::{
    fields::{Field, FieldValue, Fields},
    moment::Scalar,
    pair::parse_phase,
    place::{LineColumn, ParseResult, quoted},
};
use crate::history::{HistoryOutcome, Phase, RecordedOperation};

const HELP: &str = "give the outcome in the field `type`: `fail` if the operation had no effect, `info` if it may have had one, and `ok` otherwise";

/// Fails if an unknown field tells of a failure, although the operation counts as `ok`. Beside an
/// explicit type, an error is only a remark.
pub(super) fn refuse_failure_field<V: FieldValue>(fields: &Fields<V>) -> ParseResult<()> {
    let has_type = fields.get(Field::Type).is_some();
    for (name, value) in &fields.unknown {
        let word = name.trim_start_matches(':').trim_end_matches('?');
        let word = word.to_ascii_lowercase();
        let scalar = value.scalar();
        if denies_success(&word, scalar) || !has_type && reports_error(&word, scalar) {
            let message = format!(
                "the field {} says {}, but this operation would count as done",
                quoted(name),
                quoted(value)
            );
            return Err(fields.position.error(message, HELP));
        }
    }
    Ok(())
}

/// Fails if an unknown field says `fail` of an operation that has neither a type nor an end, and so
/// would count as one that may have happened.
pub(super) fn refuse_certain_failure<V: FieldValue>(fields: &Fields<V>) -> ParseResult<()> {
    for (name, value) in &fields.unknown {
        if let Scalar::Word(word) = value.scalar()
            && parse_phase(word) == Some(Phase::Return(HistoryOutcome::Fail))
        {
            let message = format!("the field {} is unknown, but says {value}", quoted(name));
            return Err(fields.position.error(message, HELP));
        }
    }
    Ok(())
}

/// Fails if a change that counts as `ok` has returned a word of failure, or a write `false`.
pub(super) fn refuse_failure_result(operation: &RecordedOperation) -> ParseResult<()> {
    let RecordedOperation {
        function,
        argument,
        result,
        lines,
        ..
    } = operation;
    let has_failed = match result.scalar() {
        // A set answers `false` to a change that was not needed.
        Scalar::Flag(false) => matches!(&**function, "write" | "put" | "cas"),
        Scalar::Word(word) => is_failure(word),
        _ => false,
    };
    if has_failed
        && operation.outcome == HistoryOutcome::Ok
        && !operation.is_read()
        && argument != result
        && argument.scalar() != Scalar::Empty
    {
        let line = lines.returned.unwrap_or(lines.invoked);
        let [function, result] = [quoted(function), quoted(result)];
        let message = format!("this {function} returned {result}, but would count as done");
        return Err(LineColumn { line, column: 1 }.error(message, HELP));
    }
    Ok(())
}

/// True for `success: false`, `timed_out: true`, `status: "failed"` and the like.
fn denies_success(name: &str, value: Scalar<'_>) -> bool {
    let name = name.trim_start_matches("is_");
    let is_status = || name.contains("status") || matches!(name, "outcome" | "state" | "result");
    match value {
        Scalar::Flag(false) => {
            name.starts_with("succe")
                || matches!(
                    name,
                    "ok" | "applied" | "acked" | "acknowledged" | "committed"
                )
        }
        Scalar::Flag(true) => is_failure(name),
        Scalar::Word(word) => is_status() && is_failure(word),
        // In HTTP, 404 is the answer to a read of a missing key.
        Scalar::Integer(code) => is_status() && (400..600).contains(&code) && code != 404,
        Scalar::Empty | Scalar::Float(_) | Scalar::Other => false,
    }
}

/// True for an error that is not empty, and for any field that has an outcome other than `ok`.
fn reports_error(name: &str, value: Scalar<'_>) -> bool {
    let is_error = ["err", "exception", "fail"]
        .iter()
        .any(|start| name.starts_with(start));
    match value {
        Scalar::Empty | Scalar::Flag(false) | Scalar::Integer(0) => false,
        Scalar::Word(word) => match parse_phase(word) {
            Some(phase) => phase != Phase::Return(HistoryOutcome::Ok),
            None => is_error || word.eq_ignore_ascii_case("timeout"),
        },
        _ => is_error,
    }
}

fn is_failure(word: &str) -> bool {
    const WORDS: [&str; 12] = [
        "fail",
        "failed",
        "failure",
        "error",
        "timeout",
        "timed out",
        "timed-out",
        "timed_out",
        "aborted",
        "unavailable",
        "unknown",
        "info",
    ];
    WORDS.iter().any(|known| known.eq_ignore_ascii_case(word))
}
