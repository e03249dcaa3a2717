//! One call of a program. With serde, these types are the lines of JSON that
//! `docs/program-calls.md` specifies.

use std::{collections::BTreeMap, fmt, iter, sync::Arc};

use serde::{Deserialize, Serialize};

/// The code of a replica.
pub trait Program: fmt::Debug + Send + Sync {
    /// Returns the name by which messages refer to the program, such as `replica.py`.
    fn name(&self) -> &str;

    /// Handles one event. The result must depend on `call` alone. A failure of any kind is a result
    /// with an [`error`](CallResult::error).
    fn call(&self, call: &ProgramCall<'_>) -> CallResult;

    /// Handles the same event twice, so that the results can be compared.
    fn call_twice(&self, call: &ProgramCall<'_>) -> [CallResult; 2] {
        [self.call(call), self.call(call)]
    }
}

/// Everything that a program may know when it handles an event.
#[derive(Debug, Clone, Serialize)]
pub struct ProgramCall<'a> {
    /// The event.
    #[serde(flatten)]
    pub event: CallEvent<'a>,
    /// The state that the previous call at this replica has returned. It is empty at a start.
    pub state: &'a str,
    /// The name of this replica.
    pub name: &'a str,
    /// The names of the other replicas.
    pub peers: Vec<&'a str>,
    /// The keys whose values the result must show.
    pub keys: &'a [Arc<str>],
    /// The replica's own clock, in seconds. A right clock begins at [`Self::CLOCK_START`].
    pub now: f64,
    /// The seconds since the replica's machine started, which no change of its clock affects.
    pub monotonic: f64,
    /// The seed for the random numbers of this call.
    pub seed: u32,
}

impl ProgramCall<'_> {
    /// The reading of a right clock at the start of a run. A clock that is months behind is still
    /// above 0, which programs take for "never". And it is below 2^24, beyond which a hybrid clock's
    /// `+ 1e-9` would be rounded away.
    pub const CLOCK_START: f64 = 10_000_000.0;
}

/// The reason for a call.
#[derive(Debug, Clone, Serialize)]
#[serde(tag = "event", rename_all = "snake_case")]
pub enum CallEvent<'a> {
    /// The replica starts with an empty memory, at the beginning or after a crash.
    Start,
    /// A client reads.
    Read {
        /// The request, which has no value.
        request: ProgramRequest<'a>,
    },
    /// A client writes.
    Write {
        /// The request.
        request: ProgramRequest<'a>,
    },
    /// A message has arrived.
    Message {
        /// The replica that sent it.
        sender: &'a str,
        /// The body, as the sender has made it.
        body: &'a str,
    },
    /// A second has passed.
    Tick,
}

/// A client's request.
#[derive(Debug, Clone, Serialize)]
pub struct ProgramRequest<'a> {
    /// The number that the reply must have. It is unique, and says nothing about order.
    pub id: u32,
    /// The key.
    pub key: &'a str,
    /// The value to write, with its mark. The program must pass it on unchanged.
    pub value: Option<String>,
}

/// What a call has done. Every field may be left out of the JSON.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct CallResult {
    /// All that the replica remembers, in any format that leaves the values as they are.
    pub state: String,
    /// The state as a person should see it. If it is empty, `state` is shown.
    pub text: String,
    /// A few words for the replica's card, such as `leader, term 3`.
    pub status: String,
    /// The messages to send.
    pub send: Vec<OutgoingMessage>,
    /// The answers to clients.
    pub reply: Vec<ProgramReply>,
    /// The value of each key on the replica's card. A key without a value may be left out.
    pub shows: BTreeMap<String, Option<String>>,
    /// What the code has printed.
    pub printed: String,
    /// True if the call has used neither a clock nor the seed, so that its result may be reused.
    pub reusable: bool,
    /// The failure of the call, if any. Only `printed` counts then.
    pub error: Option<CallError>,
}

/// A message that a program sends.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OutgoingMessage {
    /// The name of the receiver, which is a peer or the sender itself.
    pub to: String,
    /// Further receivers, each of which gets a message of its own.
    #[serde(default)]
    pub also_to: Vec<String>,
    /// The content, in any format that leaves the values as they are.
    pub body: String,
    /// The content as a person should see it. If it is empty, `body` is shown.
    #[serde(default)]
    pub text: String,
    /// The line of the program that has sent it, if that is known.
    #[serde(default)]
    pub line: Option<u32>,
}

impl OutgoingMessage {
    pub(super) fn receivers(&self) -> impl Iterator<Item = &String> {
        iter::once(&self.to).chain(&self.also_to)
    }
}

/// An answer to a client.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProgramReply {
    /// The id of a request that this replica has received.
    pub id: u32,
    /// The value that a read returns, if it has found one. A write's answer needs none.
    #[serde(default)]
    pub value: Option<String>,
}

/// A failure that the program or its runner reports.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CallError {
    /// What went wrong, such as `KeyError: 'x'`.
    pub text: String,
    /// Where it went wrong, if that is known.
    #[serde(default)]
    pub at: Option<SourceLocation>,
    /// True if the machine may be at fault. A program cannot claim this.
    #[serde(skip)]
    pub is_inconclusive: bool,
}

/// A line of the program.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SourceLocation {
    /// The number of the line, from 1.
    pub line: u32,
    /// The function that contains the line, or an empty text.
    #[serde(default)]
    pub function: String,
    /// The text of the line, or an empty text.
    #[serde(default)]
    pub source: String,
}

impl CallResult {
    /// Returns the result of a call that has failed at no known line.
    pub fn failed(text: impl Into<String>) -> Self {
        let error = CallError {
            text: text.into(),
            ..CallError::default()
        };
        Self {
            error: Some(error),
            ..Self::default()
        }
    }

    /// Returns the result of a call that the machine or a limit in wall time has stopped. `text`
    /// is a clause without a full stop, because advice may follow it.
    pub fn inconclusive(text: impl Into<String>) -> Self {
        let error = CallError {
            text: text.into(),
            at: None,
            is_inconclusive: true,
        };
        Self {
            error: Some(error),
            ..Self::default()
        }
    }

    /// Returns the name in the first line `name = value` in which the texts of two states differ.
    pub(super) fn differing_attribute(&self, other: &Self) -> Option<&str> {
        let mut lines = self.text.lines().zip(other.text.lines());
        let (line, _) = lines.find(|(one, other)| one != other)?;
        Some(line.split_once(" = ")?.0)
    }

    /// Returns true if both results have the same effect. Texts for people may differ.
    pub(super) fn has_effect_of(&self, other: &Self) -> bool {
        let is_same = |(one, other): (&OutgoingMessage, &OutgoingMessage)| {
            one.receivers().eq(other.receivers()) && one.body == other.body
        };
        self.state == other.state
            && self.reply == other.reply
            && self.shows == other.shows
            && self.send.len() == other.send.len()
            && self.send.iter().zip(&other.send).all(is_same)
    }
}
