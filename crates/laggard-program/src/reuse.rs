//! Remembers the results that depend on neither time nor chance. Replicas that agree repeat the same
//! few ticks and messages, which then need no process.

use std::collections::BTreeMap;

use laggard_sim::protocol::program::{CallEvent, CallResult, ProgramCall};

/// About how many bytes are kept. Beyond that, all results are forgotten.
const MAX_BYTES: usize = 8_000_000;
/// About how many bytes a result needs besides its texts.
const ENTRY_BYTES: usize = 1_000;

/// A tick or a message, without its clocks and its seed.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct CallKey(Vec<u8>);

#[derive(Debug, Default)]
pub(crate) struct ReusableResults {
    /// A call that was made twice has both results.
    results: BTreeMap<CallKey, Vec<CallResult>>,
    bytes: usize,
}

impl CallKey {
    /// Returns `None` for the events that do not recur.
    pub(crate) fn new(call: &ProgramCall<'_>) -> Option<Self> {
        let event: &[&str] = match call.event {
            CallEvent::Tick => &[],
            CallEvent::Message { sender, body } => &[sender, body],
            CallEvent::Start | CallEvent::Read { .. } | CallEvent::Write { .. } => return None,
        };
        let keys: Vec<&str> = call.keys.iter().map(|key| &**key).collect();
        let mut bytes = Vec::new();
        // UTF-8 contains neither of the two separators.
        for list in [event, &[call.name, call.state], &call.peers, &keys] {
            for text in list {
                bytes.extend_from_slice(text.as_bytes());
                bytes.push(0xFE);
            }
            bytes.push(0xFF);
        }
        Some(Self(bytes))
    }
}

impl ReusableResults {
    /// Returns the results of a call that was made at least `N` times.
    pub(crate) fn get<const N: usize>(&self, key: &CallKey) -> Option<[CallResult; N]> {
        self.results.get(key)?.first_chunk().cloned()
    }

    /// Remembers the results of a call, if they can be reused.
    pub(crate) fn offer(&mut self, key: CallKey, results: &[CallResult]) {
        if !results
            .iter()
            .all(|result| result.reusable && result.error.is_none())
        {
            return;
        }
        if self.bytes > MAX_BYTES {
            *self = Self::default();
        }
        self.bytes += key.0.len() + results.iter().map(size_of_result).sum::<usize>();
        self.results.insert(key, results.to_vec());
    }
}

fn size_of_result(result: &CallResult) -> usize {
    let messages = result
        .send
        .iter()
        .map(|message| message.body.len() + message.text.len());
    ENTRY_BYTES
        + result.state.len()
        + result.text.len()
        + result.status.len()
        + result.printed.len()
        + messages.sum::<usize>()
}
