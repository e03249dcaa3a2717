//! Reads a file as a history, in the given format or in the one that its text suggests.

use std::borrow::Cow;

use laggard_support::encoding::decode;

use super::{
    failure::refuse_failure_result,
    keys::refuse_split_key,
    place::{LineColumn, ParseResult},
    recording::{HistoryFormat, MAX_BYTES, RecordedHistory},
};
use crate::history::{History, InitialState, ObjectModel};

/// The first bytes of every gzip file.
pub(super) const GZIP: &[u8] = b"\x1f\x8b";

/// Reads the operations of a history. The format is detected if `format` is `None`.
///
/// # Errors
///
/// Fails if the file is malformed, contradicts itself, exceeds a limit, holds transactions, or has no operations.
pub fn read(bytes: &[u8], format: Option<HistoryFormat>) -> ParseResult<RecordedHistory> {
    let text = &*decode_text(bytes)?;
    let format = format.map_or_else(|| detect_format(text), Ok)?;
    let recording = match format {
        HistoryFormat::Edn => super::edn::read(text)?,
        HistoryFormat::JepsenLog => super::jepsen::read(text)?,
        HistoryFormat::Json => super::json::read(text)?,
        HistoryFormat::Etcd => super::etcd::read(text)?,
    };
    if recording.operations.is_empty() {
        let message = format!(
            "this file contains no client operation when it is read as {}",
            format.name()
        );
        return Err(LineColumn { line: 1, column: 1 }
            .error(message, "`--input-format` says how to read it"));
    }
    recording
        .operations
        .iter()
        .try_for_each(refuse_failure_result)?;
    Ok(recording)
}

/// Interprets the operations by `model`. Without `initial`, objects begin with
/// [`ObjectModel::initial`].
///
/// # Errors
///
/// Fails at the first operation that the model does not have, or if one key seems to have two names.
pub fn build_history(
    recording: RecordedHistory,
    model: ObjectModel,
    initial: Option<InitialState>,
) -> ParseResult<History> {
    let initial = initial.unwrap_or_else(|| model.initial().into());
    let history = History::new(model, initial, recording.operations).map_err(|error| {
        LineColumn {
            line: error.lines.invoked,
            column: 1,
        }
        .error(error.message, &error.help)
    })?;
    refuse_split_key(&history)?;
    Ok(history)
}

/// Returns true if `text` is meant as a Jepsen log, even one with mistakes.
pub fn is_log(text: &str) -> bool {
    !text.trim_start().starts_with(['(', '{', '#', ';'])
        && text.lines().any(super::jepsen::has_operation)
}

fn start_of(line: usize) -> LineColumn {
    LineColumn { line, column: 1 }
}

/// Returns the text of a file, unless it is too large or compressed. The error names the first line
/// that is not text.
fn decode_text(bytes: &[u8]) -> ParseResult<Cow<'_, str>> {
    if bytes.len() > MAX_BYTES {
        let message = format!("this file has more than {} MiB", MAX_BYTES >> 20);
        return Err(start_of(1).error(message, "judge its keys, or its first part, alone"));
    }
    if bytes.starts_with(GZIP) {
        let help = if cfg!(windows) {
            "unpack it first, for example with 7-Zip"
        } else {
            "unpack it first: `gunzip FILE`, or `zcat FILE | laggard judge - ...`, which reads standard input"
        };
        return Err(start_of(1).error("this file is compressed with gzip", help));
    }
    let line_after = |text: &str| start_of(text.split('\n').count());
    let help = "a history is text: EDN, JSON, or a Jepsen log";
    let text = decode(bytes)
        .map_err(|error| line_after(&error.before).error("this line is not UTF-8 text", help))?;
    if let Some((before, _)) = text.split_once('\0') {
        return Err(line_after(before).error("this line has a NUL byte", help));
    }
    Ok(text)
}

/// Guesses the format. A file with a line of a Jepsen log is a log, unless it begins like EDN.
/// Otherwise, brackets followed by a quoted name mean JSON or an etcd report, and other brackets
/// mean EDN.
fn detect_format(text: &str) -> ParseResult<HistoryFormat> {
    if is_log(text) {
        return Ok(HistoryFormat::JepsenLog);
    }
    let start = text.trim_start();
    if start.starts_with(['[', '(', '{', '#', ';']) {
        let inside = start.trim_start_matches(|c: char| c.is_whitespace() || "[({".contains(c));
        if !inside.starts_with('"') {
            return Ok(HistoryFormat::Edn);
        }
        return Ok(if super::etcd::is_report(text) {
            HistoryFormat::Etcd
        } else {
            HistoryFormat::Json
        });
    }
    let line = text[..text.len() - start.len()].matches('\n').count() + 1;
    let message = if start.is_empty() {
        "this file is empty"
    } else {
        "this is neither EDN, JSON nor a Jepsen log"
    };
    let help = "a history is maps {:process 0, :type :invoke, :f :read, :value nil}, the same in JSON, or lines \
                `0 :invoke :read nil`, whatever stands before them";
    Err(LineColumn { line, column: 1 }.error(message, help))
}
