//! Pairs each invocation with its return, in the order of the file. A process has one open
//! operation at a time.

use std::collections::BTreeMap;

use super::{
    event_times::{TimedEvent, order_by_time, refuse_reversal},
    ignored::IgnoredParts,
    moment::Moment,
    place::{LineColumn, ParseResult, quoted},
    recording::MAX_EVENTS,
};
use crate::history::{HistoryOutcome, HistoryValue, Phase, RecordedOperation, SourceLines};

/// One line of a history.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct HistoryEvent {
    pub(super) position: LineColumn,
    pub(super) process: String,
    pub(super) kind: Phase,
    pub(super) function: String,
    pub(super) key: Option<HistoryValue>,
    pub(super) value: HistoryValue,
    pub(super) index: Option<i64>,
    pub(super) time: Option<Moment>,
}

#[derive(Debug, Default)]
pub(super) struct EventPairing {
    operations: Vec<RecordedOperation>,
    /// The operation of each process that has not returned.
    open: BTreeMap<String, usize>,
    events: Vec<TimedEvent>,
    last_index: Option<i64>,
    latest_time: Option<Moment>,
    /// True if some event has an earlier time than one before it.
    is_out_of_time: bool,
}

/// Reads `invoke`, `ok`, `fail` or `info`, in any letter case.
pub(super) fn parse_phase(name: &str) -> Option<Phase> {
    let phases = [
        ("invoke", Phase::Invoke),
        ("ok", Phase::Return(HistoryOutcome::Ok)),
        ("fail", Phase::Return(HistoryOutcome::Fail)),
        ("info", Phase::Return(HistoryOutcome::Unknown)),
    ];
    let is_named = |(known, _): &(&str, Phase)| known.eq_ignore_ascii_case(name);
    phases.into_iter().find(is_named).map(|(_, phase)| phase)
}

/// Accounts for the text `rest` after the value of an event whose parts have no names.
///
/// Jepsen prints an operation's error there, which is free text after `:fail` and `:info`. Anywhere
/// else, the text may be the real value, as in `:ok :read x 1`.
pub(super) fn check_rest(
    phase: Phase,
    rest: &str,
    position: LineColumn,
    ignored: &mut IgnoredParts,
) -> ParseResult<()> {
    match phase {
        _ if rest.is_empty() => {}
        Phase::Return(HistoryOutcome::Fail | HistoryOutcome::Unknown) => {}
        Phase::Return(HistoryOutcome::Ok) if rest.trim_start_matches('[').starts_with(':') => {
            let what = || format!("{} after a value", quoted(rest));
            ignored.add("rest", position.line, what);
        }
        Phase::Invoke | Phase::Return(HistoryOutcome::Ok) => {
            let message = format!("{} is left over after the value", quoted(rest));
            let help = "an event has one value; write a key and its value as a pair, such as [x 1]";
            return Err(position.error(message, help));
        }
    }
    Ok(())
}

impl EventPairing {
    pub(super) fn push(&mut self, event: HistoryEvent) -> ParseResult<()> {
        let position = event.position;
        if self.events.len() >= MAX_EVENTS {
            let message = format!("this history has more than {MAX_EVENTS} events");
            return Err(position.error(message, "judge its keys, or its first part, alone"));
        }
        if let (Some(index), Some(before)) = (event.index, self.last_index)
            && index <= before
        {
            let message =
                format!("index {index} comes after index {before}: the events are shuffled");
            return Err(position.error(message, "sort the file by :index"));
        }
        self.last_index = event.index.or(self.last_index);
        let (phase, time) = (event.kind, event.time);
        if time.is_some() {
            if time < self.latest_time {
                self.is_out_of_time = true;
            } else {
                self.latest_time = time;
            }
        }
        let operation = match phase {
            Phase::Invoke => self.invoke(event)?,
            Phase::Return(outcome) => self.complete(event, outcome)?,
        };
        self.events.push(TimedEvent {
            position,
            operation,
            phase,
            time,
        });
        Ok(())
    }

    /// Returns the index of the new operation.
    fn invoke(&mut self, event: HistoryEvent) -> ParseResult<usize> {
        let HistoryEvent {
            position,
            process,
            function,
            key,
            value,
            ..
        } = event;
        if let Some(open) = self.open.get(&process) {
            let line = self.operations[*open].lines.invoked;
            let process = quoted(&process);
            let message = format!(
                "process {process} invokes again, and its operation of line {line} has not returned"
            );
            let help = "a process does one thing at a time: is a line missing, or out of order? An operation whose \
                        outcome is unknown ends with :info";
            return Err(position.error(message, help));
        }
        self.open.insert(process.clone(), self.operations.len());
        self.operations.push(RecordedOperation {
            process,
            function,
            key,
            argument: value,
            result: HistoryValue::Nil,
            outcome: HistoryOutcome::Unknown,
            invoked: self.events.len() as u64 + 1,
            returned: None,
            lines: SourceLines {
                invoked: position.line,
                returned: None,
            },
        });
        Ok(self.operations.len() - 1)
    }

    /// Returns the index of the operation that `event` completes.
    fn complete(&mut self, event: HistoryEvent, outcome: HistoryOutcome) -> ParseResult<usize> {
        let HistoryEvent {
            position,
            process,
            function,
            key,
            value,
            ..
        } = event;
        let Some(open) = self.open.remove(&process) else {
            let process = quoted(&process);
            let message =
                format!("process {process} returns here from an operation it has not invoked");
            let help = "every :ok, :fail and :info follows an :invoke of its process: is the file cut at its start, \
                        or shuffled?";
            return Err(position.error(message, help));
        };
        let operation = &mut self.operations[open];
        let line = operation.lines.invoked;
        if function != operation.function {
            let [process, now, before] = [&process, &function, &operation.function].map(quoted);
            let message = format!(
                "process {process} returns from {now} here, and on line {line} it invoked {before}"
            );
            return Err(position.error(message, "is a line missing, or out of order?"));
        }
        if let Some(key) = key.filter(|key| Some(key) != operation.key.as_ref()) {
            let key = quoted(&key);
            let invoked = operation
                .key
                .as_ref()
                .map_or_else(|| quoted("none"), quoted);
            let message = format!(
                "this operation returns with the key {key} and was invoked with {invoked} on line {line}"
            );
            return Err(position.error(message, "a return has the key of its invocation, or none"));
        }
        operation.outcome = outcome;
        operation.result = value;
        operation.lines.returned = Some(position.line);
        operation.returned =
            (outcome != HistoryOutcome::Unknown).then_some(self.events.len() as u64 + 1);
        Ok(open)
    }

    /// Returns the operations in the order of their invocation. An operation that has not returned
    /// keeps its unknown outcome.
    pub(super) fn finish(mut self) -> ParseResult<Vec<RecordedOperation>> {
        if self.is_out_of_time {
            refuse_reversal(&self.events, &self.operations)?;
            // With an index, the recorder vouches for the order of the lines.
            if self.last_index.is_none() {
                order_by_time(&self.events, &mut self.operations);
            }
        }
        Ok(self.operations)
    }
}
