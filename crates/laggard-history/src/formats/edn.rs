//! Reads histories in EDN, as Jepsen, Knossos and porcupine write them. An event is a map such as
//! `{:process 0, :type :invoke, :f :read, :value nil}`, or a vector such as `[0 :invoke :read
//! nil]`. The events follow one another, or are enclosed in one vector or list. A record
//! (`#jepsen.history.Op{…}`) is read like a map.

mod reader;

pub(super) use reader::EdnReader;

use laggard_support::text::join;

use super::{
    HistoryFormat, RecordedHistory,
    failure::refuse_failure_field,
    fields::{Field, FieldCensus, Fields},
    ignored::IgnoredParts,
    pair::{EventPairing, HistoryEvent, check_rest, parse_phase},
    place::{Cursor, LineColumn, ParseResult, quoted},
    transaction::refuse_transaction,
};
use crate::history::{HistoryOutcome, HistoryValue, Phase};

const FORMAT_HELP: &str = "an event is {:process 0, :type :invoke, :f :read, :value nil}";
const VECTOR_FIELDS: [Field; 4] = [Field::Process, Field::Type, Field::F, Field::Value];

pub(super) fn read(text: &str) -> ParseResult<RecordedHistory> {
    let mut pairing = EventPairing::default();
    let mut skipped = 0;
    let mut census = FieldCensus::default();
    let mut ignored = IgnoredParts::default();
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
        match parse_event(form, position, &mut census, &mut ignored)? {
            Some(event) => pairing.push(event)?,
            None => skipped += 1,
        }
    }
    census.finish(&mut ignored)?;
    let operations = pairing.finish()?;
    Ok(RecordedHistory {
        ignored: ignored.finish(&operations),
        operations,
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
fn parse_event(
    form: HistoryValue,
    position: LineColumn,
    census: &mut FieldCensus,
    ignored: &mut IgnoredParts,
) -> ParseResult<Option<HistoryEvent>> {
    match form {
        HistoryValue::Tagged(_, inner) => parse_event(*inner, position, census, ignored),
        HistoryValue::Map(pairs) => {
            let entries = pairs.into_iter().map(|(name, value)| match name {
                HistoryValue::Symbol(name) | HistoryValue::Text(name) => (name, value),
                other => (other.to_string(), value),
            });
            event(Fields::new(position, Field::OF_EVENT, entries)?, census)
        }
        HistoryValue::List(mut members) if members.len() >= VECTOR_FIELDS.len() => {
            let rest = join(members.split_off(VECTOR_FIELDS.len()), " ");
            let fields = Fields::of_known(position, VECTOR_FIELDS.into_iter().zip(members));
            let event = event(fields, census)?;
            if let Some(event) = &event {
                check_rest(event.kind, &rest, position, ignored)?;
            }
            Ok(event)
        }
        other => {
            let message = format!("this is not an event: {}", quoted(&other));
            Err(position.error(message, FORMAT_HELP))
        }
    }
}

fn event(
    mut fields: Fields<HistoryValue>,
    census: &mut FieldCensus,
) -> ParseResult<Option<HistoryEvent>> {
    let position = fields.position;
    let value = fields.get(Field::Value).unwrap_or(&HistoryValue::Nil);
    refuse_transaction(position, fields.get(Field::F), value)?;
    let required = |field: Field| {
        let missing =
            || position.error(format!("this event has no :{}", field.name()), FORMAT_HELP);
        fields.get(field).ok_or_else(missing)
    };
    let process = required(Field::Process)?;
    let kind = required(Field::Type)?;
    let function = required(Field::F)?;
    let Some(process) = client_process(process) else {
        // A word before a vector's process must not hide its event.
        if matches!(process, HistoryValue::Symbol(_)) && kind.name().is_some() {
            return Ok(None);
        }
        let message = format!(
            "a process is a number or a string, and this is {}",
            quoted(process)
        );
        return Err(position.error(message, FORMAT_HELP));
    };
    let Some(kind) = kind.name().and_then(parse_phase) else {
        let message = format!("no event has the type {}", quoted(kind));
        return Err(position.error(message, "the types are :invoke, :ok, :fail and :info"));
    };
    let Some(function) = function.name().map(str::to_ascii_lowercase) else {
        let message = format!("an operation has a name, and this is {}", quoted(function));
        return Err(position.error(message, "the name is a keyword: :f :read"));
    };
    if kind == Phase::Return(HistoryOutcome::Ok) {
        refuse_failure_field(&fields)?;
    }
    let time = fields.take_time()?;
    census.count(&fields, Field::needed_by(kind, &function));
    Ok(Some(HistoryEvent {
        position,
        process,
        kind,
        function,
        time,
        key: fields
            .take(Field::Key)
            .filter(|key| *key != HistoryValue::Nil),
        value: fields.take(Field::Value).unwrap_or_default(),
        index: match fields.get(Field::Index) {
            Some(HistoryValue::Integer(index)) => Some(*index),
            _ => None,
        },
    }))
}

/// Parses a value that a user typed: as EDN if `text` is exactly one form, otherwise as a string.
pub fn parse_value(text: &str) -> HistoryValue {
    let mut reader = EdnReader::new(Cursor::new(text));
    match reader.next_form() {
        Ok(Some(value)) if reader.skip().is_ok() && reader.cursor.is_at_end() => value,
        _ => HistoryValue::text(text),
    }
}
