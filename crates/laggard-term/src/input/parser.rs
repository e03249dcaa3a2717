//! Parses the bytes from a terminal into keys, mouse events, pastes, and the terminal's answer to
//! the query for its background colour.
//!
//! Many sequences begin alike, so the parser holds back an incomplete one until a timeout, or until
//! a byte arrives that cannot belong to it. It then treats the bytes as single keys, or drops them
//! if they are clearly a truncated sequence.
//!
//! ```text
//! ESC [ A                     Up
//! ESC w                       Esc, w
//! ESC [ < w                   Esc, [, <, w: no w belongs to what the mouse sends
//! ESC [ 200~ red ESC [ 201~   a paste
//! ESC [ 200~ red              a paste too, as soon as nothing more comes
//! ```
//!
//! A terminal sends the same bytes for Alt-w as for Esc and w, which arrive together over a slow
//! connection. No action has a key with Alt, so these bytes always mean two keys.
//!
//! The caller measures time: it asks for the [timeout](InputParser::timeout) and calls [`InputParser::on_timeout`].

use std::{collections::VecDeque, mem, str, time::Duration};

use super::{
    InputEvent,
    sequence::{self, ESC, ParseStatus, char_event},
};
use crate::platform::events::KeyModifiers;

const PASTE: &[u8] = b"\x1b[200~";
const PASTE_END: &[u8] = b"\x1b[201~";
/// The size limit of a paste, in bytes. The rest of a longer paste is dropped.
const MAX_PASTE: usize = 1 << 20;

/// How long to wait for the rest of an escape sequence. The rest arrives within this time, but a
/// person's next key press does not.
pub(super) const SEQUENCE_TIMEOUT: Duration = Duration::from_millis(100);
/// How long to wait for the rest of a paste or of the terminal's answer to a query, which may
/// arrive over a slow connection.
const LONG_SEQUENCE_TIMEOUT: Duration = Duration::from_secs(1);

/// Whether the terminal still owes an answer to the query for its background colour.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum QueryState {
    /// An Esc may be the start of the answer.
    Open,
    #[default]
    None,
}

#[derive(Debug, Default)]
pub(super) struct InputParser {
    pending: Vec<u8>,
    /// The paste that is coming in.
    paste: Option<Vec<u8>>,
    pub(super) query: QueryState,
    /// The parsed events, oldest first.
    pub(super) events: VecDeque<InputEvent>,
}

impl InputParser {
    pub(super) fn feed(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.feed_byte(*byte);
        }
    }

    /// Returns how long to wait for the next byte before calling [`Self::on_timeout`], or `None` if
    /// no byte is held back.
    pub(super) fn timeout(&self) -> Option<Duration> {
        match self.pending[..] {
            _ if self.paste.is_some() => Some(LONG_SEQUENCE_TIMEOUT),
            [] => None,
            // The bytes of one key arrive together, so an Esc by itself is the Esc key.
            [ESC] if self.query == QueryState::None => Some(Duration::ZERO),
            [ESC, b']', ref rest @ ..] if sequence::is_surely_an_answer(rest) => {
                Some(LONG_SEQUENCE_TIMEOUT)
            }
            _ => Some(SEQUENCE_TIMEOUT),
        }
    }

    /// Parses the pending bytes as they are, because the rest of their sequence has not arrived.
    pub(super) fn on_timeout(&mut self) {
        if let Some(text) = self.paste.take() {
            self.events.push_back(InputEvent::Paste(
                String::from_utf8_lossy(&text).into_owned(),
            ));
            return;
        }
        let pending = mem::take(&mut self.pending);
        match pending[..] {
            [ESC, b'[', ref rest @ ..] if rest.iter().any(u8::is_ascii_digit) => {}
            [ESC, b']', ref rest @ ..] if sequence::is_surely_an_answer(rest) => {}
            [ESC, ..] => {
                let keys = pending
                    .iter()
                    .map(|byte| char_event(char::from(*byte), KeyModifiers::NONE));
                self.events.extend(keys);
            }
            // An incomplete UTF-8 character is dropped.
            _ => {}
        }
    }

    fn feed_byte(&mut self, byte: u8) {
        if let Some(text) = &mut self.paste {
            text.push(byte);
            if text.ends_with(PASTE_END) {
                text.truncate(text.len() - PASTE_END.len());
                self.on_timeout();
            } else if text.len() >= MAX_PASTE + PASTE_END.len() {
                text.remove(MAX_PASTE);
            }
            return;
        }

        self.pending.push(byte);
        if self.pending == PASTE {
            self.pending.clear();
            self.paste = Some(Vec::new());
            return;
        }

        match parse(&self.pending) {
            ParseStatus::Incomplete => {}
            ParseStatus::Complete(event) => {
                if self.pending.starts_with(b"\x1b]") {
                    self.query = QueryState::None;
                }
                self.pending.clear();
                self.events.extend(event);
            }
            ParseStatus::Invalid => {
                self.pending.pop();
                let mut next = vec![byte];
                // An Esc at the end of a truncated sequence is a key, or begins the next sequence.
                if self.pending.len() > 1 && self.pending.ends_with(&[ESC]) {
                    next.insert(0, ESC);
                    self.pending.pop();
                }
                // A byte that cannot begin a sequence is dropped.
                if !self.pending.is_empty() {
                    self.on_timeout();
                    self.feed(&next);
                }
            }
        }
    }
}

fn parse(bytes: &[u8]) -> ParseStatus {
    match bytes {
        [ESC] => ParseStatus::Incomplete,
        [ESC, b'[', rest @ ..] => sequence::parse_csi(rest),
        [ESC, b'O', rest @ ..] => sequence::parse_ss3(rest),
        [ESC, b']', rest @ ..] => sequence::parse_osc(rest),
        [ESC, ..] => ParseStatus::Invalid,
        bytes => parse_char(bytes),
    }
}

/// Parses one UTF-8 character.
fn parse_char(bytes: &[u8]) -> ParseStatus {
    match str::from_utf8(bytes) {
        Ok(text) => ParseStatus::Complete(
            text.chars()
                .next()
                .map(|c| char_event(c, KeyModifiers::NONE)),
        ),
        Err(error) if error.error_len().is_none() => ParseStatus::Incomplete,
        Err(_) => ParseStatus::Invalid,
    }
}

#[cfg(test)]
mod tests;
