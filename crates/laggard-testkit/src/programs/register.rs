//! Programs whose reads are never stale.

use std::collections::{BTreeMap, BTreeSet};

use laggard_sim::{
    RandomPurpose, Seed,
    protocol::program::{
        CallEvent, CallResult, OutgoingMessage, Program, ProgramCall, ProgramReply,
    },
};
use serde::{Deserialize, Serialize};

/// A program that asks other replicas before it answers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Register {
    /// Each operation asks a majority, and then stores at a majority (Attiya, Bar-Noy and Dolev).
    Atomic,
    /// The same, but a read stores nothing. It is fresh, and yet not linearizable.
    Regular,
    /// The replica `a` logs each operation when it first arrives. The others show what they hear.
    Log,
}

#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Entry {
    count: u32,
    value: Option<String>,
}

#[derive(Clone, Serialize, Deserialize)]
struct Message {
    id: u32,
    key: String,
    is_storing: bool,
    is_answer: bool,
    entry: Entry,
}

#[derive(Serialize, Deserialize)]
struct Operation {
    question: Message,
    written: Option<String>,
    newest: Entry,
    voters: BTreeSet<String>,
}

/// An operation goes on after its client has given up, so it may take effect much later.
#[derive(Default, Serialize, Deserialize)]
struct State {
    entries: BTreeMap<String, Entry>,
    open: BTreeMap<u32, Operation>,
    log: BTreeMap<u32, Entry>,
}

impl Message {
    fn to(&self, receiver: &str) -> OutgoingMessage {
        OutgoingMessage {
            to: receiver.into(),
            body: serde_json::to_string(self).expect("JSON"),
            ..OutgoingMessage::default()
        }
    }
}

impl Register {
    fn servers<'a>(self, call: &ProgramCall<'a>) -> Vec<&'a str> {
        match self {
            Self::Log => vec!["a"],
            Self::Atomic | Self::Regular => [&call.peers[..], &[call.name]].concat(),
        }
    }

    /// Leaves some servers out each time, so that a majority need not include the replica itself.
    fn ask(self, question: &Message, call: &ProgramCall<'_>, result: &mut CallResult) {
        let mut dice =
            Seed(call.seed.into()).stream(RandomPurpose::Workload, [question.id.into(), 0]);
        for server in self.servers(call) {
            if dice.index(4) > 0 {
                result.send.push(question.to(server));
            }
        }
    }

    fn answer(self, mut message: Message, state: &mut State) -> Message {
        let held = state.entries.entry(message.key.clone()).or_default();
        if self == Self::Log {
            if message.entry.value.is_some() && !state.log.contains_key(&message.id) {
                *held = Entry {
                    count: held.count + 1,
                    ..message.entry
                };
            }
            message.entry = state.log.entry(message.id).or_insert(held.clone()).clone();
        } else {
            if message.is_storing {
                *held = message.entry.max(held.clone());
            }
            message.entry = held.clone();
        }
        Message {
            is_answer: true,
            ..message
        }
    }

    fn count_answer(
        self,
        sender: &str,
        answer: Message,
        state: &mut State,
        call: &ProgramCall<'_>,
        result: &mut CallResult,
    ) {
        let Some(open) = state.open.get_mut(&answer.id) else {
            return;
        };
        if answer.is_storing != open.question.is_storing {
            return;
        }
        if !answer.is_storing {
            open.newest = answer.entry.max(open.newest.clone());
        }
        open.voters.insert(sender.into());
        if 2 * open.voters.len() <= self.servers(call).len() {
            return;
        }

        if self == Self::Log {
            let held = state.entries.entry(answer.key).or_default();
            *held = open.newest.clone().max(held.clone());
        } else if !answer.is_storing && (self == Self::Atomic || open.written.is_some()) {
            if open.written.is_some() {
                open.newest = Entry {
                    count: open.newest.count + 1,
                    value: open.written.take(),
                };
            }
            open.voters.clear();
            open.question.is_storing = true;
            open.question.entry = open.newest.clone();
            return self.ask(&open.question, call, result);
        }
        result.reply.push(ProgramReply {
            id: answer.id,
            value: open.newest.value.take(),
        });
        state.open.remove(&answer.id);
    }
}

impl Program for Register {
    fn name(&self) -> &'static str {
        "register.py"
    }

    fn call(&self, call: &ProgramCall<'_>) -> CallResult {
        let mut state: State = serde_json::from_str(call.state).unwrap_or_default();
        let mut result = CallResult::default();
        match &call.event {
            CallEvent::Read { request } | CallEvent::Write { request } => {
                let entry = Entry {
                    count: 0,
                    value: request.value.clone(),
                };
                let question = Message {
                    id: request.id,
                    key: request.key.into(),
                    is_storing: false,
                    is_answer: false,
                    entry,
                };
                self.ask(&question, call, &mut result);
                let operation = Operation {
                    question,
                    written: request.value.clone(),
                    newest: Entry::default(),
                    voters: BTreeSet::new(),
                };
                state.open.insert(request.id, operation);
            }
            CallEvent::Message { sender, body } => {
                let message: Message = serde_json::from_str(body).expect("a message");
                if message.is_answer {
                    self.count_answer(sender, message, &mut state, call, &mut result);
                } else {
                    result
                        .send
                        .push(self.answer(message, &mut state).to(sender));
                }
            }
            CallEvent::Start | CallEvent::Tick => {
                for open in state.open.values().take(8) {
                    self.ask(&open.question, call, &mut result);
                }
            }
        }
        result.state = serde_json::to_string(&state).expect("JSON");
        result.shows = state
            .entries
            .into_iter()
            .map(|(key, entry)| (key, entry.value))
            .collect();
        result
    }
}
