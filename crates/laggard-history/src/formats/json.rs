//! Reads histories in JSON, either as an array of objects or as objects one after another. The
//! objects are either events in the order of the file, such as `{"process": 0, "type": "invoke",
//! "f": "read", "value": null}`, or complete operations, such as `{"process": 0, "f": "write",
//! "value": 3, "start": 0, "end": 10}`. `result` is the returned value, and `end` is null if the
//! outcome is unknown. Times may have any unit. Two operations that share an endpoint are
//! concurrent.

use serde_json::{Deserializer, Map, Value};

use super::{
    HistoryFormat, MAX_EVENTS, RecordedHistory,
    edn::client_process,
    pair::{EventPairing, HistoryEvent, parse_phase},
    place::{Cursor, HistoryParseError, LineColumn, ParseResult, quoted},
    transaction::refuse_transaction,
};
use crate::history::{HistoryOutcome, HistoryValue, Phase, RecordedOperation, SourceLines};

const FORMAT_HELP: &str = r#"an event is {"process": 0, "type": "invoke", "f": "read", "value": null}, an operation {"process": 0, "f": "write", "value": 3, "start": 0, "end": 10}"#;

/// An object and its position.
type LocatedObject = (LineColumn, Map<String, Value>);

pub(super) fn read(text: &str) -> ParseResult<RecordedHistory> {
    let mut pairing = EventPairing::default();
    let mut operations: Vec<RecordedOperation> = Vec::new();
    let mut skipped = 0;
    let mut objects = JsonReader::new(text);
    // True if the file has complete operations, false if it has events.
    let mut is_complete = None;
    while let Some((position, object)) = objects.next()? {
        let has_start = object.contains_key("start");
        if *is_complete.get_or_insert(has_start) != has_start {
            let message = "events and whole operations are mixed in this file";
            return Err(position.error(message, FORMAT_HELP));
        }
        if operations.len() >= MAX_EVENTS {
            let message = format!("this history has more than {MAX_EVENTS} operations");
            return Err(position.error(message, "judge its keys, or its first part, alone"));
        }
        let fields = JsonFields { position, object };
        let Some(process) = fields.process()? else {
            skipped += 1;
            continue;
        };
        refuse_transaction(position, Some(&fields.value("f")?), &fields.value("value")?)?;
        if has_start {
            operations.push(fields.operation(process)?);
        } else {
            pairing.push(fields.event(process)?)?;
        }
    }
    if is_complete != Some(true) {
        operations = pairing.finish();
    }
    operations.sort_by_key(|operation| operation.invoked);
    Ok(RecordedHistory {
        operations,
        format: HistoryFormat::Json,
        skipped,
    })
}

/// Reads the objects of a file one after another.
pub(super) struct JsonReader<'a> {
    cursor: Cursor<'a>,
    /// The position of the array around them, if there is one.
    array: Option<LineColumn>,
    is_first: bool,
}

impl<'a> JsonReader<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        let mut reader = Self {
            cursor: Cursor::new(text),
            array: None,
            is_first: true,
        };
        reader.skip_blanks();
        let position = reader.cursor.position;
        reader.array = reader.cursor.skip_char('[').then_some(position);
        reader
    }

    fn skip_blanks(&mut self) {
        let rest = self.cursor.rest();
        self.cursor.advance(rest.len() - rest.trim_start().len());
    }

    pub(super) fn next(&mut self) -> ParseResult<Option<LocatedObject>> {
        self.skip_blanks();
        if let Some(array) = self.array {
            if self.cursor.skip_char(']') {
                self.skip_blanks();
                if self.cursor.is_at_end() {
                    return Ok(None);
                }
                let position = self.cursor.position;
                return Err(
                    position.error("something follows the array", "a file holds one history")
                );
            }
            if self.cursor.is_at_end() {
                let message = "the file ends inside the array that begins here";
                return Err(array.error(
                    message,
                    "the file is truncated: end it with ] or get the rest",
                ));
            }
            if !self.is_first && !self.cursor.skip_char(',') {
                return Err(self
                    .cursor
                    .position
                    .error("a comma is missing here", FORMAT_HELP));
            }
            self.skip_blanks();
        } else if self.cursor.is_at_end() {
            return Ok(None);
        }
        self.is_first = false;
        let position = self.cursor.position;
        let mut values = Deserializer::from_str(self.cursor.rest()).into_iter::<Value>();
        match values.next() {
            Some(Ok(Value::Object(object))) => {
                self.cursor.advance(values.byte_offset());
                Ok(Some((position, object)))
            }
            Some(Ok(other)) => {
                let message = format!("this is not an event: {}", quoted(&other));
                Err(position.error(message, FORMAT_HELP))
            }
            Some(Err(error)) => Err(syntax_error(position, &error)),
            None => Err(position.error("an event is missing here", FORMAT_HELP)),
        }
    }
}

/// Converts an error of the JSON parser, whose position is relative to `start`.
fn syntax_error(start: LineColumn, error: &serde_json::Error) -> HistoryParseError {
    let passed = if error.line() == 1 {
        start.column - 1
    } else {
        0
    };
    let line = start.line + error.line().saturating_sub(1);
    let position = LineColumn {
        line,
        column: passed + error.column().max(1),
    };
    let message = error.to_string();
    let message = message
        .split(" at line ")
        .next()
        .unwrap_or("it cannot be read");
    let help = if error.is_eof() {
        "the file is truncated: get the rest"
    } else {
        FORMAT_HELP
    };
    position.error(format!("this is not JSON: {message}"), help)
}

struct JsonFields {
    position: LineColumn,
    object: Map<String, Value>,
}

impl JsonFields {
    fn error(&self, message: impl Into<String>) -> HistoryParseError {
        self.position.error(message, FORMAT_HELP)
    }

    /// Returns the name of the client process, or `None` for Jepsen's nemesis.
    fn process(&self) -> ParseResult<Option<String>> {
        let process = self
            .object
            .get("process")
            .ok_or_else(|| self.error("this has no \"process\""))?;
        let process = client_process(&self.to_history_value(process)?);
        let process = process.ok_or_else(|| self.error("a process is a number or a name"))?;
        Ok(Some(process).filter(|process| process != "nemesis" && process != ":nemesis"))
    }

    fn name(&self, field: &str) -> ParseResult<String> {
        match self.object.get(field) {
            Some(Value::String(name)) => Ok(name.trim_start_matches(':').to_owned()),
            Some(other) => Err(self.error(format!(
                "{field:?} is a name in quotes, and this is {}",
                quoted(other)
            ))),
            None => Err(self.error(format!("this has no {field:?}"))),
        }
    }

    fn value(&self, field: &str) -> ParseResult<HistoryValue> {
        self.object
            .get(field)
            .map_or(Ok(HistoryValue::Nil), |value| self.to_history_value(value))
    }

    fn key(&self) -> ParseResult<Option<HistoryValue>> {
        Ok(Some(self.value("key")?).filter(|key| *key != HistoryValue::Nil))
    }

    fn event(&self, process: String) -> ParseResult<HistoryEvent> {
        let kind = self.name("type")?;
        let kind = parse_phase(&kind).ok_or_else(|| {
            let message = format!("no event has the type {}", quoted(&kind));
            self.position.error(
                message,
                r#"the types are "invoke", "ok", "fail" and "info""#,
            )
        })?;
        Ok(HistoryEvent {
            position: self.position,
            process,
            kind,
            function: self.name("f")?,
            key: self.key()?,
            value: self.value("value")?,
            index: self.object.get("index").and_then(Value::as_i64),
        })
    }

    fn operation(&self, process: String) -> ParseResult<RecordedOperation> {
        let start = self
            .moment("start")?
            .ok_or_else(|| self.error("this operation has no \"start\""))?;
        let end = self.moment("end")?;
        if end.is_some_and(|end| end < start) {
            return Err(self.error("this operation ends before it starts"));
        }
        let outcome = match self.object.get("type") {
            Some(_) => match parse_phase(&self.name("type")?) {
                Some(Phase::Return(outcome)) => outcome,
                _ => {
                    return Err(
                        self.error(r#"a whole operation has the type "ok", "fail" or "info""#)
                    );
                }
            },
            None => end.map_or(HistoryOutcome::Unknown, |_| HistoryOutcome::Ok),
        };
        if outcome == HistoryOutcome::Ok && end.is_none() {
            return Err(self.error("an operation that is \"ok\" has an \"end\""));
        }
        let function = self.name("f")?;
        let is_read = matches!(&*function, "read" | "get");
        let value = self.value("value")?;
        let result = self.value("result")?;
        // A read has no argument: its `value` is the result.
        let (argument, result) = match result {
            HistoryValue::Nil if is_read => (HistoryValue::Nil, value),
            result if is_read => (HistoryValue::Nil, result),
            result => (value, result),
        };
        Ok(RecordedOperation {
            process,
            function,
            key: self.key()?,
            argument,
            result,
            outcome,
            invoked: start,
            returned: if outcome == HistoryOutcome::Unknown {
                None
            } else {
                end
            },
            lines: SourceLines {
                invoked: self.position.line,
                returned: None,
            },
        })
    }

    /// Returns the time in `field`, or `None` if it is missing or null.
    fn moment(&self, field: &str) -> ParseResult<Option<u64>> {
        match self.object.get(field) {
            None | Some(Value::Null) => Ok(None),
            Some(value) => value.as_u64().map(Some).ok_or_else(|| {
                self.error(format!(
                    "{field:?} is a whole number, and this is {}",
                    quoted(value)
                ))
            }),
        }
    }

    fn to_history_value(&self, value: &Value) -> ParseResult<HistoryValue> {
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
                    let message =
                        format!("JSON may not carry this number exactly: {}", quoted(number));
                    return Err(self
                        .position
                        .error(message, "write it as a text, in quotes"));
                }
            },
            Value::Array(members) => HistoryValue::List(
                members
                    .iter()
                    .map(|member| self.to_history_value(member))
                    .collect::<Result<_, _>>()?,
            ),
            Value::Object(fields) => {
                let pair = |(name, value): (&String, &Value)| {
                    Ok((HistoryValue::text(name), self.to_history_value(value)?))
                };
                HistoryValue::map(fields.iter().map(pair).collect::<ParseResult<_>>()?)
            }
        })
    }
}
