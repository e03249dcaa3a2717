//! How calls and results travel through the pipes.
//!
//! The public format is a line of JSON. The Python runner gets frames instead, because escaping and
//! parsing each state took longer than the program's own work. A frame is a length of four bytes
//! and then UTF-8 fields. Numbers are little-endian.
//!
//! ```text
//! call    now, monotonic and seed in 20 bytes, followed by
//!         event | name | peers | keys | state | sender, or request as JSON | body
//! result  the rarer fields as JSON, if any | reusable | state | shown keys and their values
//!         and for each message: | receivers | body | text | line
//! ```

use std::io::{self, BufRead, Read as _};

use laggard_sim::protocol::program::{CallEvent, CallResult, OutgoingMessage, ProgramCall};

/// The longest result, in bytes.
const MAX_RESULT_BYTES: usize = 16_000_000;
/// Separates the fields of a frame. UTF-8 never contains this byte or the next one.
const FIELD_SEPARATOR: u8 = 0xFF;
/// Ends each item of a field that is a list.
const ITEM_END: u8 = 0xFE;
/// The text of a state or a message that nobody looks at. An empty one would stand for the pickle.
const NO_TEXT: &str = "-";

#[derive(Debug, Clone, Copy)]
pub(crate) enum Encoding {
    JsonLines,
    Frames,
}

/// The reason why no result was read.
#[derive(Debug)]
pub(crate) enum ReadError {
    Closed,
    TooLong,
    Malformed(String),
}

impl From<io::Error> for ReadError {
    fn from(_: io::Error) -> Self {
        Self::Closed
    }
}

impl Encoding {
    pub(crate) fn encode(self, call: &ProgramCall<'_>) -> Vec<u8> {
        match self {
            Self::JsonLines => {
                let mut line = serde_json::to_vec(call).expect("a call has only texts and numbers");
                line.push(b'\n');
                line
            }
            Self::Frames => frame_of(call),
        }
    }

    pub(crate) fn read_result(self, pipe: &mut impl BufRead) -> Result<CallResult, ReadError> {
        match self {
            Self::JsonLines => parse_json(&read_line(pipe)?),
            Self::Frames => parse_frame(&read_frame(pipe)?),
        }
    }
}

fn read_line(pipe: &mut impl BufRead) -> Result<Vec<u8>, ReadError> {
    let mut line = Vec::new();
    pipe.take(MAX_RESULT_BYTES as u64)
        .read_until(b'\n', &mut line)?;
    match line.last() {
        Some(b'\n') => Ok(line),
        _ if line.len() == MAX_RESULT_BYTES => Err(ReadError::TooLong),
        _ => Err(ReadError::Closed),
    }
}

fn read_frame(pipe: &mut impl BufRead) -> Result<Vec<u8>, ReadError> {
    let mut length = [0; 4];
    pipe.read_exact(&mut length)?;
    let length = u32::from_le_bytes(length) as usize;
    if length > MAX_RESULT_BYTES {
        return Err(ReadError::TooLong);
    }
    let mut frame = vec![0; length];
    pipe.read_exact(&mut frame)?;
    Ok(frame)
}

fn frame_of(call: &ProgramCall<'_>) -> Vec<u8> {
    let json = |request| serde_json::to_vec(request).expect("a request has only texts and numbers");
    let (event, subject, body) = match &call.event {
        CallEvent::Start => ("start", Vec::new(), ""),
        CallEvent::Tick => ("tick", Vec::new(), ""),
        CallEvent::Read { request } => ("read", json(request), ""),
        CallEvent::Write { request } => ("write", json(request), ""),
        CallEvent::Message { sender, body } => ("message", sender.as_bytes().to_vec(), *body),
    };
    let fields: [&[u8]; 7] = [
        event.as_bytes(),
        call.name.as_bytes(),
        &list_field(&call.peers),
        &list_field(call.keys),
        call.state.as_bytes(),
        &subject,
        body.as_bytes(),
    ];
    let parts: [&[u8]; 5] = [
        &[0; 4],
        &call.now.to_le_bytes(),
        &call.monotonic.to_le_bytes(),
        &call.seed.to_le_bytes(),
        &fields.join(&FIELD_SEPARATOR),
    ];
    let mut frame = parts.concat();
    let length = u32::try_from(frame.len() - 4).expect("states and bodies have a limit");
    frame[..4].copy_from_slice(&length.to_le_bytes());
    frame
}

fn list_field(items: &[impl AsRef<str>]) -> Vec<u8> {
    let mut field = Vec::with_capacity(items.iter().map(|item| item.as_ref().len() + 1).sum());
    for item in items {
        field.extend_from_slice(item.as_ref().as_bytes());
        field.push(ITEM_END);
    }
    field
}

fn parse_json(json: &[u8]) -> Result<CallResult, ReadError> {
    serde_json::from_slice(json).map_err(|error| ReadError::Malformed(error.to_string()))
}

fn parse_frame(frame: &[u8]) -> Result<CallResult, ReadError> {
    let fields: Vec<&[u8]> = frame.split(|byte| *byte == FIELD_SEPARATOR).collect();
    let mut result = match fields[0] {
        [] => CallResult::default(),
        json => parse_json(json)?,
    };
    // An error has only the first field.
    let [_, reusable, state, shows, messages @ ..] = &fields[..] else {
        return Ok(result);
    };
    result.reusable = !reusable.is_empty();
    result.state = parse_text(state)?;
    result.text = or_no_text(result.text);
    let mut shows = parse_list(shows);
    while let (Some(key), Some(value)) = (shows.next(), shows.next()) {
        result.shows.insert(key?, Some(value?));
    }
    for [receivers, body, text, line] in messages.as_chunks().0 {
        let mut receivers = parse_list(receivers);
        result.send.push(OutgoingMessage {
            to: receivers.next().transpose()?.unwrap_or_default(),
            also_to: receivers.collect::<Result<_, _>>()?,
            body: parse_text(body)?,
            text: or_no_text(parse_text(text)?),
            line: parse_text(line)?.parse().ok(),
        });
    }
    Ok(result)
}

fn parse_list(field: &[u8]) -> impl Iterator<Item = Result<String, ReadError>> {
    let items = field.split_inclusive(|byte| *byte == ITEM_END);
    items.map(|item| parse_text(&item[..item.len() - 1]))
}

fn parse_text(field: &[u8]) -> Result<String, ReadError> {
    String::from_utf8(field.to_vec()).map_err(|error| ReadError::Malformed(error.to_string()))
}

fn or_no_text(text: String) -> String {
    if text.is_empty() {
        NO_TEXT.to_owned()
    } else {
        text
    }
}
