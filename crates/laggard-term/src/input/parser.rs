//! Parses the bytes from a terminal into keys, mouse events, pastes, and the terminal's answers to
//! queries.
//!
//! Many sequences begin alike, so the parser holds back an incomplete one until a timeout, or until
//! a byte arrives that cannot belong to it. It then treats the bytes as single keys, or drops them
//! if they are clearly a truncated sequence.
//!
//! ```text
//! ESC [ A                     Up
//! ESC ESC [ A                 Alt-Up
//! ESC w                       w after Esc
//! ESC [ < w                   [ after Esc, <, w: no w belongs to what the mouse sends
//! ESC [ 200~ red ESC [ 201~   a paste
//! ESC [ 200~ red              a paste too, as soon as nothing more comes
//! ```
//!
//! A terminal sends the same bytes for Alt-w as for Esc and w, which arrive together over a slow
//! connection. The parser reports them as [`InputEvent::AfterEsc`], and the event loop decides.
//!
//! The caller measures time: it asks for the [timeout](InputParser::timeout) and calls [`InputParser::on_timeout`].

use std::{collections::VecDeque, mem, str, time::Duration};

use super::{
    InputEvent,
    sequence::{self, ESC, ParseStatus, char_event, key_event},
};
use crate::platform::events::{KeyCode, KeyModifiers};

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

#[derive(Debug, Default)]
pub(super) struct InputParser {
    pending: Vec<u8>,
    /// The paste that is coming in.
    paste: Option<Vec<u8>>,
    /// True if an Esc came before the pending bytes. It may stand for Alt.
    holds_esc: bool,
    /// The number of queries that the terminal has not answered.
    pub(super) open_queries: usize,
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
            [] if !self.holds_esc => None,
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
        self.abandon_sequence();
        self.release_esc();
    }

    /// Takes the pending bytes for single keys, unless they are clearly a truncated sequence.
    fn abandon_sequence(&mut self) {
        let pending = mem::take(&mut self.pending);
        match pending[..] {
            [ESC, b'[' | b'O', ref rest @ ..]
                if rest.starts_with(b"M") || rest.iter().any(u8::is_ascii_digit) => {}
            [ESC, b']', ref rest @ ..] if sequence::is_surely_an_answer(rest) => {}
            [ESC, ref rest @ ..] => {
                self.release_esc();
                self.holds_esc = true;
                for byte in rest {
                    self.emit(char_event(char::from(*byte), KeyModifiers::NONE));
                }
            }
            // An incomplete UTF-8 character is dropped.
            _ => {}
        }
    }

    /// Reports the Esc that is held back, if there is one, as a key of its own.
    fn release_esc(&mut self) {
        if mem::take(&mut self.holds_esc) {
            self.events
                .push_back(key_event(KeyCode::Esc, KeyModifiers::NONE));
        }
    }

    /// Reports `event`. A key and the Esc before it become one event.
    fn emit(&mut self, mut event: InputEvent) {
        if let InputEvent::Key(key) = event
            && key.code != KeyCode::Esc
            && mem::take(&mut self.holds_esc)
        {
            event = InputEvent::AfterEsc(key);
        }
        self.release_esc();
        self.events.push_back(event);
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
            self.release_esc();
            self.paste = Some(Vec::new());
            return;
        }

        match parse(&self.pending) {
            ParseStatus::Incomplete => {}
            ParseStatus::Complete(event) => {
                if self.pending.starts_with(b"\x1b]11;")
                    || matches!(event, Some(InputEvent::GlyphWidth(_)))
                {
                    self.open_queries = self.open_queries.saturating_sub(1);
                    self.release_esc();
                }
                self.pending.clear();
                match event {
                    Some(event) => self.emit(event),
                    // An unknown key is dropped together with its Alt.
                    None => self.holds_esc = false,
                }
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
                    self.abandon_sequence();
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
