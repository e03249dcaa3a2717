//! Reads calls and returns as separate events in the order of time, as Herlihy and Wing (1990) write
//! a history. The position of an event is its time.
//!
//! ```text
//! A: x.write(1)        A invokes write(x, 1)
//! B: x.read()          B invokes read(x)
//! B: x:1               B returns 1
//! A: x:void            A returns ok
//! ```

use std::ops::Range;

use laggard_history::models::{Access, Interval};
use laggard_sim::scenario::limits::MAX_NAME_LENGTH;

use super::{
    cursor::Cursor,
    error::{Mistake, ReadResult},
    note::Note,
    operation::{ACKNOWLEDGEMENTS, Operation, head, is_in_name, name, operation, result},
    rows::{Document, Row, Time, label_identity, row_ranges, skip_separators},
};

const CALL_WORDS: [&str; 6] = ["invokes", "invoke", "inv", "calls", "call", "starts"];
const RETURN_WORDS: [&str; 8] = [
    "returns", "returned", "return", "ret", "response", "responds", "res", "gets",
];

#[derive(Default)]
struct Events {
    document: Document,
    calls: Vec<Call>,
    /// The number of events so far.
    now: u64,
    /// The first line that is drawn after an event. It may be the duration of an operation, in which
    /// case the events are not listed in the order of time.
    drawn_line: Option<Range<usize>>,
}

struct Call {
    label: String,
    operation: Operation,
    start: u64,
    end: Option<u64>,
}

/// Returns `None` unless `text` begins like a list of events, up to its first return.
pub(super) fn read(text: &str) -> Option<ReadResult<Document>> {
    let mut events = Events::default();
    let rows = row_ranges(text).into_iter();
    let read = rows
        .map(|range| Cursor::new(text, range))
        .try_for_each(|row| events.read_row(row));
    let is_misfit = read
        .as_ref()
        .is_err_and(|error| matches!(error.mistake, Mistake::WrongReturn(_)));
    let has_return = is_misfit || events.calls.iter().any(|call| call.end.is_some());
    has_return.then(|| match events.drawn_line.take() {
        Some(line) => Err(Mistake::DrawnLine.at(line)),
        None => read.map(|()| events.into_document()),
    })
}

impl Events {
    fn read_row(&mut self, mut cursor: Cursor<'_>) -> ReadResult<()> {
        if self.document.read_initial_row(cursor)? {
            return Ok(());
        }
        skip_separators(&mut cursor);
        while cursor.peek().is_some() {
            self.now += 1;
            // The events may be numbered.
            cursor.eat(&[&format!("{}.", self.now), &format!("{})", self.now)]);
            self.read_event(&mut cursor)?;
            let gap = cursor.next_word();
            if cursor.eat(&["--", "__"]) {
                self.drawn_line.get_or_insert(gap);
            }
            skip_separators(&mut cursor);
        }
        Ok(())
    }

    /// Tries a label of one word and then of two, because `A x:1` and `Client A: 1` look alike.
    fn read_event(&mut self, cursor: &mut Cursor<'_>) -> ReadResult<()> {
        let place = cursor.next_word();
        for _ in 0..2 {
            cursor.skip_spaces();
            let is_label = !cursor.is_at(head)
                && (cursor.take_host_name(&[":"]).is_some()
                    || !cursor.take_while(is_in_name).is_empty());
            if !is_label {
                break;
            }
            let label = cursor.spelling_from(place.start);
            if label.chars().count() > MAX_NAME_LENGTH {
                break;
            }
            let has_colon = cursor.eat(&[":"]);
            let mut ahead = *cursor;
            let has_event = match self.open_call(&label) {
                Some(call) => self.read_return(call, &mut ahead)?,
                None => self.read_call(label, &mut ahead)?,
            };
            if has_event {
                *cursor = ahead;
                return Ok(());
            }
            if has_colon {
                break;
            }
        }
        Err(Mistake::UnknownEvent.at(place))
    }

    fn open_call(&self, label: &str) -> Option<usize> {
        let identity = label_identity(label);
        let is_open = |call: &Call| call.end.is_none() && label_identity(&call.label) == identity;
        self.calls.iter().rposition(is_open)
    }

    /// Returns false if there is no call here.
    fn read_call(&mut self, label: String, cursor: &mut Cursor<'_>) -> ReadResult<bool> {
        cursor.eat(&CALL_WORDS);
        cursor.skip_spaces();
        let mut ahead = *cursor;
        let mut own = match head(&mut ahead).map(|head| head.access) {
            // The next label must not become the result.
            Some(Access::Read) => cursor.up_to(')'),
            Some(Access::Write) => *cursor,
            None => return Ok(false),
        };
        let operation = operation(&mut own)?;
        cursor.offset = own.offset;
        self.calls.push(Call {
            label,
            operation,
            start: self.now,
            end: None,
        });
        Ok(true)
    }

    /// Ends the call with this index. Returns false if there is no return here.
    fn read_return(&mut self, call: usize, cursor: &mut Cursor<'_>) -> ReadResult<bool> {
        cursor.skip_spaces();
        let start = cursor.offset;
        let has_word = cursor.eat(&RETURN_WORDS);
        let key = if has_word {
            None
        } else {
            cursor.attempt(returning_key)
        };
        let is_bracketed = cursor.eat(&["("]);
        let is_acknowledged = cursor.eat(&ACKNOWLEDGEMENTS);
        let Call { operation, end, .. } = &mut self.calls[call];
        let is_bare_word = has_word && operation.access == Access::Write;
        let value = if is_acknowledged || is_bare_word {
            None
        } else {
            cursor.attempt(result)
        };
        if (is_bracketed && !cursor.eat(&[")"]))
            || !(has_word || is_acknowledged || value.is_some())
        {
            return Ok(false);
        }
        let has_right_result = match operation.access {
            Access::Read => value.is_some() && operation.value.is_none(),
            Access::Write => value.is_none(),
        };
        if !has_right_result || (key.is_some() && key != operation.key) {
            return Err(Mistake::WrongReturn(operation.spelling.clone()).at(start..cursor.offset));
        }
        if let Some(value) = value {
            operation.complete(value);
        }
        *end = Some(self.now);
        Ok(true)
    }

    /// A read that never returns says nothing. A write that never returns ends after everything
    /// else, so every order may put it last, where it has no effect.
    fn into_document(self) -> Document {
        let mut document = self.document;
        for Call {
            label,
            operation,
            start,
            end,
        } in self.calls
        {
            if end.is_none() {
                let name = format!("{label}'s last {}", operation.spelling);
                if operation.access == Access::Read {
                    document.notes.push(Note::OpenRead(name));
                    continue;
                }
                document.notes.push(Note::OpenWrite(name));
            }
            let end = end.unwrap_or(self.now + 1);
            let time = Time::Numbers(Interval { start, end });
            document
                .rows
                .push(Row::single(Some(label), operation, Some(time)));
        }
        document
    }
}

/// Reads the `x:` of `x:1`.
fn returning_key(cursor: &mut Cursor<'_>) -> Option<String> {
    let key = name(cursor)?;
    cursor.take_if(|c| c == ':').map(|_| key)
}
