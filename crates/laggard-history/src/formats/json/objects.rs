//! Reads the objects of a file in JSON, each with its position.

use std::fmt;

use serde::{
    Deserialize,
    de::{DeserializeOwned, IgnoredAny, MapAccess, Visitor},
};
use serde_json::{Deserializer, Value};

use super::FORMAT_HELP;
use crate::formats::place::{Cursor, HistoryParseError, LineColumn, ParseResult, quoted};

/// The fields of an object, and its position.
type LocatedObject = (LineColumn, Vec<(String, Value)>);

/// Reads the objects of a file one after another.
pub(in crate::formats) struct JsonReader<'a> {
    cursor: Cursor<'a>,
    /// The position of the array around them, if there is one.
    array: Option<LineColumn>,
    is_first: bool,
}

impl<'a> JsonReader<'a> {
    pub(in crate::formats) fn new(text: &'a str) -> Self {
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

    pub(in crate::formats) fn next(&mut self) -> ParseResult<Option<LocatedObject>> {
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
        let rest = self.cursor.rest();
        if !rest.starts_with('{')
            && let Some(Ok(other)) = Deserializer::from_str(rest).into_iter::<Value>().next()
        {
            let message = format!("this is not an event: {}", quoted(&other));
            return Err(position.error(message, FORMAT_HELP));
        }
        let mut values = Deserializer::from_str(rest).into_iter();
        match values.next() {
            Some(Ok(Entries(entries))) => {
                self.cursor.advance(values.byte_offset());
                Ok(Some((position, entries)))
            }
            Some(Err(error)) => Err(syntax_error(position, &error)),
            None => Err(position.error("an event is missing here", FORMAT_HELP)),
        }
    }
}

/// Returns where each member of the array `field` begins, in the object that `text` holds.
pub(super) fn member_positions(text: &str, field: &str) -> Option<Vec<LineColumn>> {
    let mut cursor = Cursor::new(text);
    skip_mark(&mut cursor, '{')?;
    while skip_value::<String>(&mut cursor)? != field {
        skip_mark(&mut cursor, ':')?;
        skip_value::<IgnoredAny>(&mut cursor)?;
        skip_mark(&mut cursor, ',')?;
    }
    skip_mark(&mut cursor, ':')?;
    skip_mark(&mut cursor, '[')?;
    let mut positions = Vec::new();
    while skip_mark(&mut cursor, ']').is_none() {
        positions.push(cursor.position);
        skip_value::<IgnoredAny>(&mut cursor)?;
        skip_mark(&mut cursor, ',');
    }
    Some(positions)
}

/// Skips blanks, and then `mark` if it is there.
fn skip_mark(cursor: &mut Cursor<'_>, mark: char) -> Option<()> {
    let rest = cursor.rest();
    cursor.advance(rest.len() - rest.trim_start().len());
    cursor.skip_char(mark).then_some(())
}

fn skip_value<T: DeserializeOwned>(cursor: &mut Cursor<'_>) -> Option<T> {
    let mut values = Deserializer::from_str(cursor.rest()).into_iter();
    let value = values.next()?.ok()?;
    cursor.advance(values.byte_offset());
    Some(value)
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

/// The fields of an object. A map would keep only one of two fields with the same name.
#[derive(Default)]
struct Entries(Vec<(String, Value)>);

impl<'de> Deserialize<'de> for Entries {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Self::default())
    }
}

impl<'de> Visitor<'de> for Entries {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<Self, A::Error> {
        while let Some(entry) = map.next_entry()? {
            self.0.push(entry);
        }
        Ok(self)
    }
}
