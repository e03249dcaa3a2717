//! Operations as Jepsen prints them, one on each line: in its log, in `history.txt`, on the console. The beginning of the
//! line differs between Jepsen's versions, so the reader looks only for the operation itself:
//!
//! ```text
//! 2026-12-01 10:00:00,123{GMT}  INFO  [jepsen worker 0] jepsen.print: 0  :invoke  :write  3
//!                                                                     │     │        │    └ value, and perhaps an error
//!                                              a whole number, a blank ┘     │        └ operation
//!                                            :invoke, :ok, :fail or :info ──┘
//! ```
//!
//! A line with a keyword such as `:nemesis` in place of the process number does not belong to a
//! client. Lines without a client's operation are skipped, unless they nearly have one.

use strum::VariantArray as _;

use super::{
    HistoryFormat, RecordedHistory,
    edn::EdnReader,
    ignored::IgnoredParts,
    pair::{EventPairing, HistoryEvent, check_rest, parse_phase},
    place::{Cursor, LineColumn, ParseResult, quoted},
    transaction::refuse_transaction,
};
use crate::history::{HistoryValue, ObjectModel, Phase};

const FORMAT_HELP: &str = "the line ends with `0 :invoke :write 3`; is it cut?";

pub(super) fn read(text: &str) -> ParseResult<RecordedHistory> {
    let mut pairing = EventPairing::default();
    let mut ignored = IgnoredParts::default();
    let mut skipped = 0;
    // A carriage return alone ends an event too, but editors do not count it as a line.
    let lines = (1..).zip(text.lines());
    for (number, line) in
        lines.flat_map(|(number, line)| line.split('\r').map(move |part| (number, part)))
    {
        match parse_event(number, line, &mut ignored)? {
            Some(event) => pairing.push(event)?,
            None => skipped += usize::from(!line.trim().is_empty()),
        }
    }
    let operations = pairing.finish()?;
    Ok(RecordedHistory {
        ignored: ignored.finish(&operations),
        operations,
        format: HistoryFormat::JepsenLog,
        skipped,
    })
}

/// True if the line has a client's operation.
pub(super) fn has_operation(line: &str) -> bool {
    find_event(line).is_some_and(|(process, ..)| is_number(process))
}

fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_keyword(word: &str) -> bool {
    word.trim_start_matches(['{', '[', '(']).starts_with(':')
}

/// Finds the first number or keyword that is followed by an event type. Returns this process, the
/// type and the offset after it.
fn find_event(line: &str) -> Option<(&str, Phase, usize)> {
    line.match_indices(':').find_map(|(colon, _)| {
        let before = line[..colon].trim_end();
        let word = line[colon + 1..].split(char::is_whitespace).next()?;
        if before.len() == colon {
            // No blank separates the type from what precedes it.
            return None;
        }
        let kind = parse_phase(word)?;
        let process = before.rsplit(char::is_whitespace).next()?;
        let is_process = is_number(process) || process.starts_with(':');
        is_process.then_some((process, kind, colon + 1 + word.len()))
    })
}

/// `None` if the line has no client's operation.
fn parse_event(
    number: usize,
    line: &str,
    ignored: &mut IgnoredParts,
) -> ParseResult<Option<HistoryEvent>> {
    let Some((process, kind, function_start)) = find_event(line) else {
        return refuse_near_event(number, line).map(|()| None);
    };
    if !is_number(process) {
        return Ok(None);
    }
    let position = LineColumn {
        line: number,
        column: 1,
    };
    let mut reader = EdnReader::new(Cursor::in_line(line, function_start, number));
    let function = match reader.next_form()? {
        Some(HistoryValue::Symbol(function)) if function.starts_with(':') => {
            function[1..].to_ascii_lowercase()
        }
        // A transaction may have nil, or nothing, in place of its operation.
        Some(HistoryValue::Nil) => {
            let value = reader.next_form().ok().flatten().unwrap_or_default();
            return refuse_transaction(position, None, &value).map(|()| None);
        }
        Some(value) => {
            refuse_transaction(position, None, &value)?;
            return refuse_near_event(number, line).map(|()| None);
        }
        None => {
            let message = "this line does not say which operation it is about";
            return Err(position.error(message, FORMAT_HELP));
        }
    };
    let Some(value) = reader.next_form()? else {
        return Err(position.error("this line ends before its value", FORMAT_HELP));
    };
    refuse_transaction(position, Some(&HistoryValue::text(&function)), &value)?;
    // An error is free text, so it need not be valid EDN.
    let _ = reader.skip();
    let cursor = reader.cursor;
    check_rest(kind, cursor.rest().trim_end(), cursor.position, ignored)?;
    Ok(Some(HistoryEvent {
        position,
        process: process.to_owned(),
        kind,
        function,
        key: None,
        value,
        index: None,
        time: None,
    }))
}

/// Fails if a line without an event has one but for a single word. To skip it would lose an
/// operation, or its outcome.
fn refuse_near_event(number: usize, line: &str) -> ParseResult<()> {
    let is_type = |word: &str| word.strip_prefix(':').and_then(parse_phase).is_some();
    let is_name = |word: &str| {
        let mut names = ObjectModel::VARIANTS.iter().flat_map(|one| one.functions());
        names.any(|name| name.eq_ignore_ascii_case(word))
    };
    let is_operation = |word: &str| word.strip_prefix(':').is_some_and(is_name);

    let mut last = [""; 4];
    for word in line.split_whitespace() {
        last.rotate_left(1);
        last[3] = word;
        let (stray, wanted) = match last {
            // In a printed map, a keyword stands before each value.
            [.., process, kind, function] if is_type(kind) && is_operation(function) => {
                if is_keyword(process) {
                    continue;
                }
                (process, "the number of a process")
            }
            [before, process, kind, function]
                if is_number(process) && is_operation(function) && !is_keyword(before) =>
            {
                (kind, ":invoke, :ok, :fail or :info")
            }
            [.., process, kind, stray] if is_number(process) && is_type(kind) && is_name(stray) => {
                (stray, "an operation with its colon")
            }
            [.., process, kind, function]
                if is_number(process) && parse_phase(kind).is_some() && is_name(function) =>
            {
                (kind, ":invoke, :ok, :fail or :info")
            }
            [process, kind, stray, function]
                if is_number(process) && is_type(kind) && is_operation(function) =>
            {
                (stray, "the operation")
            }
            _ => continue,
        };
        let offset = line.substr_range(stray).map_or(0, |range| range.start);
        let message = match stray {
            "" => format!("this event lacks {wanted}"),
            _ => format!("this event has {} in place of {wanted}", quoted(stray)),
        };
        let position = Cursor::in_line(line, offset, number).position;
        return Err(position.error(message, "an event is `0 :invoke :write 3`"));
    }
    Ok(())
}
