//! Reads histories in JSON, either as an array of objects or as objects one after another. The
//! objects are either events in the order of the file, such as `{"process": 0, "type": "invoke",
//! "f": "read", "value": null}`, or complete operations, such as `{"process": 0, "f": "write",
//! "value": 3, "start": 0, "end": 10}`. `result` is the returned value, and `end` is null if the
//! outcome is unknown. Times may have any unit. Two operations that share an endpoint are
//! concurrent. A file may also be laggard's own [`export`].

mod export;
mod objects;

pub(super) use objects::JsonReader;
use serde_json::Value;

use super::{
    HistoryFormat, MAX_EVENTS, RecordedHistory,
    edn::client_process,
    failure::{refuse_certain_failure, refuse_failure_field},
    fields::{Field, FieldCensus, Fields},
    ignored::IgnoredParts,
    moment::{Moment, ranking},
    pair::{EventPairing, HistoryEvent, parse_phase},
    place::{HistoryParseError, LineColumn, ParseResult, quoted},
    transaction::refuse_transaction,
};
use crate::history::{
    HistoryOutcome, HistoryValue, Phase, RecordedOperation, SourceLines, is_read,
};

const FORMAT_HELP: &str = r#"an event is {"process": 0, "type": "invoke", "f": "read", "value": null}, an operation {"process": 0, "f": "write", "value": 3, "start": 0, "end": 10}"#;

pub(super) fn read(text: &str) -> ParseResult<RecordedHistory> {
    let mut pairing = EventPairing::default();
    let mut operations: Vec<RecordedOperation> = Vec::new();
    let mut spans = Vec::new();
    let mut skipped = 0;
    let mut census = FieldCensus::default();
    let mut objects = JsonReader::new(text);
    // True if the file has complete operations, false if it has events.
    let mut is_complete = None;
    while let Some((position, object)) = objects.next()? {
        if is_complete.is_none() && export::schema(&object).is_some() {
            if let Some((next, _)) = objects.next()? {
                return Err(next.error("something follows the export", "a file holds one history"));
            }
            operations = export::read(text, position, object)?;
            is_complete = Some(true);
            break;
        }
        let has_start = object
            .iter()
            .any(|(name, _)| name.eq_ignore_ascii_case(Field::Start.name()));
        if *is_complete.get_or_insert(has_start) != has_start {
            let message = "events and whole operations are mixed in this file";
            return Err(position.error(message, FORMAT_HELP));
        }
        if operations.len() >= MAX_EVENTS {
            let message = format!("this history has more than {MAX_EVENTS} operations");
            return Err(position.error(message, "judge its keys, or its first part, alone"));
        }
        let defined = if has_start {
            Field::OF_OPERATION
        } else {
            Field::OF_EVENT
        };
        let mut fields = Fields::new(position, defined, object)?;
        let Some(process) = fields.process()? else {
            skipped += 1;
            continue;
        };
        refuse_transaction(
            position,
            Some(&fields.value(Field::F)?),
            &fields.value(Field::Value)?,
        )?;
        if has_start {
            let (operation, span) = fields.operation(process)?;
            spans.push(span);
            census.count(&fields, &fields.needed_by(&operation));
            operations.push(operation);
        } else {
            let event = fields.event(process)?;
            census.count(&fields, Field::needed_by(event.kind, &event.function));
            pairing.push(event)?;
        }
    }
    if is_complete == Some(true) {
        set_times(&mut operations, &spans);
    } else {
        operations = pairing.finish()?;
    }
    let mut ignored = IgnoredParts::default();
    census.finish(&mut ignored)?;
    let ignored = ignored.finish(&operations);
    operations.sort_by_key(|operation| operation.invoked);
    Ok(RecordedHistory {
        ignored,
        operations,
        format: HistoryFormat::Json,
        skipped,
    })
}

/// The start of a whole operation, and its end if its outcome is known.
type Span = (Moment, Option<Moment>);

/// Gives each operation the times of its span, or their places in order if any has a fraction or a
/// sign.
fn set_times(operations: &mut [RecordedOperation], spans: &[Span]) {
    let is_whole = |(start, end): &Span| {
        start.whole().is_some() && end.is_none_or(|end| end.whole().is_some())
    };
    let rank = if spans.iter().all(is_whole) {
        None
    } else {
        let times = spans.iter().flat_map(|(start, end)| [Some(*start), *end]);
        Some(ranking(times.flatten().collect()))
    };
    let number = |time: Moment| match &rank {
        Some(rank) => rank(time),
        None => time.whole().unwrap_or_default(),
    };
    for (operation, (start, end)) in operations.iter_mut().zip(spans) {
        operation.invoked = number(*start);
        operation.returned = end.map(number);
    }
}

impl Fields<Value> {
    fn error(&self, message: impl Into<String>) -> HistoryParseError {
        self.position.error(message, FORMAT_HELP)
    }

    /// Returns the name of the client process, or `None` for Jepsen's nemesis.
    fn process(&self) -> ParseResult<Option<String>> {
        let process = self
            .get(Field::Process)
            .ok_or_else(|| self.error("this has no \"process\""))?;
        let process = client_process(&to_history_value(process, self.position)?);
        let process = process.ok_or_else(|| self.error("a process is a number or a name"))?;
        let is_nemesis = process
            .trim_start_matches(':')
            .eq_ignore_ascii_case("nemesis");
        Ok((!is_nemesis).then_some(process))
    }

    /// Returns the word in `field`, in lower case.
    fn name(&self, field: Field) -> ParseResult<String> {
        let found = self.get(field);
        let field = field.name();
        match found {
            Some(Value::String(name)) => Ok(name.trim_start_matches(':').to_ascii_lowercase()),
            Some(other) => Err(self.error(format!(
                "{field:?} is a name in quotes, and this is {}",
                quoted(other)
            ))),
            None => Err(self.error(format!("this has no {field:?}"))),
        }
    }

    fn value(&self, field: Field) -> ParseResult<HistoryValue> {
        self.get(field).map_or(Ok(HistoryValue::Nil), |value| {
            to_history_value(value, self.position)
        })
    }

    fn key(&self) -> ParseResult<Option<HistoryValue>> {
        Ok(Some(self.value(Field::Key)?).filter(|key| *key != HistoryValue::Nil))
    }

    fn event(&mut self, process: String) -> ParseResult<HistoryEvent> {
        let kind = self.name(Field::Type)?;
        let kind = parse_phase(&kind).ok_or_else(|| {
            let message = format!("no event has the type {}", quoted(&kind));
            self.position.error(
                message,
                r#"the types are "invoke", "ok", "fail" and "info""#,
            )
        })?;
        if kind == Phase::Return(HistoryOutcome::Ok) {
            refuse_failure_field(self)?;
        }
        Ok(HistoryEvent {
            time: self.take_time()?,
            position: self.position,
            process,
            kind,
            function: self.name(Field::F)?,
            key: self.key()?,
            value: self.value(Field::Value)?,
            index: self.get(Field::Index).and_then(Value::as_i64),
        })
    }

    /// Returns a whole operation, whose times are still to be set from its span.
    fn operation(&self, process: String) -> ParseResult<(RecordedOperation, Span)> {
        let start = self
            .moment(Field::Start)?
            .ok_or_else(|| self.error("this operation has no \"start\""))?;
        let end = self.moment(Field::End)?;
        if end.is_some_and(|end| end < start) {
            return Err(self.error("this operation ends before it starts"));
        }
        let outcome = if self.get(Field::Type).is_none() {
            end.map_or(HistoryOutcome::Unknown, |_| HistoryOutcome::Ok)
        } else if let Some(Phase::Return(outcome)) = parse_phase(&self.name(Field::Type)?) {
            outcome
        } else {
            return Err(self.error(r#"a whole operation has the type "ok", "fail" or "info""#));
        };
        if outcome == HistoryOutcome::Ok {
            if end.is_none() {
                return Err(self.error("an operation that is \"ok\" has an \"end\""));
            }
            refuse_failure_field(self)?;
        } else if self.get(Field::Type).is_none() {
            refuse_certain_failure(self)?;
        }
        let function = self.name(Field::F)?;
        let value = self.value(Field::Value)?;
        let result = self.value(Field::Result)?;
        // A read needs no argument, so its `value` may be the result.
        let (argument, result) = match result {
            HistoryValue::Nil if is_read(&function) => (HistoryValue::Nil, value),
            result if is_read(&function) && result == value => (HistoryValue::Nil, result),
            result => (value, result),
        };
        let operation = RecordedOperation {
            process,
            function,
            key: self.key()?,
            argument,
            result,
            outcome,
            invoked: 0,
            returned: None,
            lines: SourceLines {
                invoked: self.position.line,
                returned: None,
            },
        };
        match outcome {
            HistoryOutcome::Unknown => Ok((operation, (start, None))),
            HistoryOutcome::Ok | HistoryOutcome::Fail => Ok((operation, (start, end))),
        }
    }

    /// Returns the optional fields whose absence would change what `operation` says.
    fn needed_by(&self, operation: &RecordedOperation) -> Vec<Field> {
        let mut needed = vec![Field::Key];
        if !operation.is_read() || operation.outcome == HistoryOutcome::Ok {
            needed.push(Field::Value);
        }
        if self.get(Field::Type).is_none() {
            needed.push(Field::End);
        }
        needed
    }
}

fn to_history_value(value: &Value, position: LineColumn) -> ParseResult<HistoryValue> {
    Ok(match value {
        Value::Null => HistoryValue::Nil,
        Value::Bool(value) => HistoryValue::Bool(*value),
        Value::String(text) => HistoryValue::Text(text.clone()),
        Value::Number(number) => match (number.as_i64(), number.as_f64()) {
            (Some(number), _) => HistoryValue::Integer(number),
            (None, Some(float)) if float.abs() < 9_007_199_254_740_992.0 => {
                HistoryValue::Number(number.to_string())
            }
            _ => {
                let message = format!("JSON may not carry this number exactly: {}", quoted(number));
                return Err(position.error(message, "write it as a text, in quotes"));
            }
        },
        Value::Array(members) => HistoryValue::List(
            members
                .iter()
                .map(|member| to_history_value(member, position))
                .collect::<Result<_, _>>()?,
        ),
        Value::Object(fields) => {
            let pair = |(name, value): (&String, &Value)| {
                Ok((HistoryValue::text(name), to_history_value(value, position)?))
            };
            HistoryValue::map(fields.iter().map(pair).collect::<ParseResult<_>>()?)
        }
    })
}
