//! Operations as Jepsen prints them, one on each line: in its log, in `history.txt`, on the console. The beginning of the
//! line differs between Jepsen's versions, so the reader looks only for the operation itself:
//!
//! ```text
//! 2026-12-01 10:00:00,123{GMT}  INFO  [jepsen worker 0] jepsen.print: 0  :invoke  :write  3
//!                                                                     │     │        │    └ value; the rest is left alone
//!                                              a whole number, a blank ┘     │        └ operation
//!                                            :invoke, :ok, :fail or :info ──┘
//! ```
//!
//! A line with a keyword such as `:nemesis` in place of the process number does not belong to a
//! client. Lines without a client's operation are skipped.

use super::{
    HistoryFormat, RecordedHistory,
    edn::EdnReader,
    pair::{EventPairing, HistoryEvent, parse_phase},
    place::{Cursor, LineColumn, ParseResult},
    transaction::refuse_transaction,
};
use crate::history::{HistoryValue, Phase};

const FORMAT_HELP: &str = "the line ends with `0 :invoke :write 3`; is it cut?";

pub(super) fn read(text: &str) -> ParseResult<RecordedHistory> {
    let mut pairing = EventPairing::default();
    let mut skipped = 0;
    for (number, line) in (1..).zip(text.lines()) {
        match parse_event(number, line)? {
            Some(event) => pairing.push(event)?,
            None => skipped += 1,
        }
    }
    Ok(RecordedHistory {
        operations: pairing.finish(),
        format: HistoryFormat::JepsenLog,
        skipped,
    })
}

/// True if the line has a client's operation.
pub(super) fn has_operation(line: &str) -> bool {
    find_event(line).is_some()
}

/// Finds the first process number that is followed by an event type. Returns the process, the type
/// and the offset after it, or `None` if the line has no event of a client.
fn find_event(line: &str) -> Option<(&str, Phase, usize)> {
    let found = line.match_indices(':').find_map(|(colon, _)| {
        let before = line[..colon].trim_end();
        let word = line[colon + 1..].split(char::is_whitespace).next()?;
        if before.len() == colon {
            // No blank separates the type from what precedes it.
            return None;
        }
        let kind = parse_phase(word)?;
        let process = before.rsplit(char::is_whitespace).next()?;
        let is_number = !process.is_empty() && process.bytes().all(|byte| byte.is_ascii_digit());
        (is_number || process.starts_with(':')).then_some((process, kind, colon + 1 + word.len()))
    });
    found.filter(|(process, ..)| !process.starts_with(':'))
}

/// `None` if the line has no client's operation.
fn parse_event(number: usize, line: &str) -> ParseResult<Option<HistoryEvent>> {
    let Some((process, kind, function_start)) = find_event(line) else {
        return Ok(None);
    };
    let position = LineColumn {
        line: number,
        column: 1,
    };
    let mut reader = EdnReader::new(Cursor::in_line(line, function_start, number));
    let function = match reader.next_form()? {
        Some(HistoryValue::Symbol(function)) if function.starts_with(':') => {
            function[1..].to_owned()
        }
        // A transaction may have nil, or nothing, in place of its operation.
        Some(HistoryValue::Nil) => {
            let value = reader.next_form().ok().flatten().unwrap_or_default();
            return refuse_transaction(position, None, &value).map(|()| None);
        }
        Some(value) => return refuse_transaction(position, None, &value).map(|()| None),
        None => {
            let message = "this line does not say which operation it is about";
            return Err(position.error(message, FORMAT_HELP));
        }
    };
    let Some(value) = reader.next_form()? else {
        return Err(position.error("this line ends before its value", FORMAT_HELP));
    };
    refuse_transaction(position, Some(&HistoryValue::text(&function)), &value)?;
    let process = process.to_owned();
    Ok(Some(HistoryEvent {
        position,
        process,
        kind,
        function,
        key: None,
        value,
        index: None,
    }))
}
