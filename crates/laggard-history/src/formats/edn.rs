//! Reads histories in EDN, as Jepsen, Knossos and porcupine write them. An event is a map such as
//! `{:process 0, :type :invoke, :f :read, :value nil}`, or a vector such as `[0 :invoke :read
//! nil]`. The events follow one another, or are enclosed in one vector or list. A record
//! (`#jepsen.history.Op{…}`) is read like a map.

mod reader;

pub(super) use reader::EdnReader;

use super::{
    HistoryFormat, RecordedHistory,
    pair::{EventPairing, HistoryEvent, parse_phase},
    place::{Cursor, LineColumn, ParseResult, quoted},
    transaction::refuse_transaction,
};
use crate::history::HistoryValue;

const FORMAT_HELP: &str = "an event is {:process 0, :type :invoke, :f :read, :value nil}";

pub(super) fn read(text: &str) -> ParseResult<RecordedHistory> {
    let mut pairing = EventPairing::default();
    let mut skipped = 0;
    let mut reader = EdnReader::new(Cursor::new(text));
    let opened = reader.open_history();
    loop {
        reader.skip()?;
        let position = reader.cursor.position;
        if opened.is_some() && reader.close_history() {
            reader.skip()?;
            if !reader.cursor.is_at_end() {
                let message = "something follows the end of the history";
                return Err(reader
                    .cursor
                    .position
                    .error(message, "a file holds one history"));
            }
            break;
        }
        let Some(form) = reader.next_form()? else {
            if let Some(place) = opened {
                let message = "the file ends inside this vector";
                return Err(place.error(
                    message,
                    "the file is truncated: end it with ] or get the rest",
                ));
            }
            break;
        };
        match parse_event(form, position)? {
            Some(event) => pairing.push(event)?,
            None => skipped += 1,
        }
    }
    Ok(RecordedHistory {
        operations: pairing.finish(),
        format: HistoryFormat::Edn,
        skipped,
    })
}

/// Returns the name of a client's process, which is a number or a string. A keyword such as
/// `:nemesis` is not a client.
pub(super) fn client_process(process: &HistoryValue) -> Option<String> {
    match process {
        HistoryValue::Integer(number) => Some(number.to_string()),
        HistoryValue::Number(text) | HistoryValue::Text(text) => Some(text.clone()),
        _ => None,
    }
}

/// Parses one event. Returns `None` if it does not belong to a client.
fn parse_event(form: HistoryValue, position: LineColumn) -> ParseResult<Option<HistoryEvent>> {
    match form {
        HistoryValue::Tagged(_, inner) => parse_event(*inner, position),
        HistoryValue::Map(pairs) => EdnFields::from_map(pairs).event(position),
        HistoryValue::List(members) if members.len() >= 4 => {
            let mut members = members.into_iter();
            let process = members.next();
            let kind = members.next();
            let function = members.next();
            let value = members.next().unwrap_or_default();
            EdnFields {
                process,
                kind,
                function,
                value,
                ..EdnFields::default()
            }
            .event(position)
        }
        other => {
            let message = format!("this is not an event: {}", quoted(&other));
            Err(position.error(message, FORMAT_HELP))
        }
    }
}

#[derive(Debug, Default)]
struct EdnFields {
    process: Option<HistoryValue>,
    kind: Option<HistoryValue>,
    function: Option<HistoryValue>,
    value: HistoryValue,
    key: Option<HistoryValue>,
    index: Option<i64>,
}

impl EdnFields {
    fn from_map(pairs: Vec<(HistoryValue, HistoryValue)>) -> Self {
        let mut fields = Self::default();
        for (name, value) in pairs {
            let HistoryValue::Symbol(name) = name else {
                continue;
            };
            match (&*name, value) {
                (":process", value) => fields.process = Some(value),
                (":type", value) => fields.kind = Some(value),
                (":f", value) => fields.function = Some(value),
                (":value", value) => fields.value = value,
                (":key", value) if value != HistoryValue::Nil => fields.key = Some(value),
                (":index", HistoryValue::Integer(index)) => fields.index = Some(index),
                _ => {}
            }
        }
        fields
    }

    fn event(self, position: LineColumn) -> ParseResult<Option<HistoryEvent>> {
        refuse_transaction(position, self.function.as_ref(), &self.value)?;
        let missing = |what: &str| position.error(format!("this event has no {what}"), FORMAT_HELP);
        let process = self.process.ok_or_else(|| missing(":process"))?;
        let kind = self.kind.ok_or_else(|| missing(":type"))?;
        let function = self.function.ok_or_else(|| missing(":f"))?;
        let Some(process) = client_process(&process) else {
            if let HistoryValue::Symbol(_) = process {
                return Ok(None);
            }
            let message = format!(
                "a process is a number or a name, and this is {}",
                quoted(&process)
            );
            return Err(position.error(message, FORMAT_HELP));
        };
        let Some(kind) = kind.name().and_then(parse_phase) else {
            let message = format!("no event has the type {}", quoted(&kind));
            return Err(position.error(message, "the types are :invoke, :ok, :fail and :info"));
        };
        let Some(function) = function.name() else {
            let message = format!("an operation has a name, and this is {}", quoted(&function));
            return Err(position.error(message, "the name is a keyword: :f :read"));
        };
        let function = function.to_owned();
        let Self {
            key, value, index, ..
        } = self;
        Ok(Some(HistoryEvent {
            position,
            process,
            kind,
            function,
            key,
            value,
            index,
        }))
    }
}

/// Parses a value that a user typed: as EDN if `text` is exactly one form, otherwise as a string.
pub fn parse_value(text: &str) -> HistoryValue {
    let mut reader = EdnReader::new(Cursor::new(text));
    match reader.next_form() {
        Ok(Some(value)) if reader.skip().is_ok() && reader.cursor.is_at_end() => value,
        _ => HistoryValue::text(text),
    }
}
