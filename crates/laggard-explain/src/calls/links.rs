//! Remembers the latest messages of each link, to tell when one was sent and how it arrived.

use std::{
    collections::{BTreeMap, VecDeque},
    hash::{DefaultHasher, Hash, Hasher},
    sync::Arc,
};

use laggard_sim::{NodeId, SimTime, WriteId, protocol::program::CallRecord};

/// The number of messages that are remembered for each link.
const MAX_MESSAGES: usize = 1_024;

/// The message that a call has handled.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReceivedMessage {
    /// The sender, which may be the receiver itself.
    pub from: NodeId,
    /// When the program sent it, unless that was too long ago.
    pub sent: Option<SimTime>,
    /// Its content for a person to read.
    pub text: Arc<str>,
    /// What was unusual about its arrival.
    pub irregularity: Option<Irregularity>,
    /// True if the sender's state contained the missed write when it sent the message.
    pub(super) is_from_holder: bool,
}

/// How a message relates to an earlier arrival on its link. The first variant that fits applies.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Irregularity {
    /// The network had already delivered this message, at this time.
    Duplicate(SimTime),
    /// A message that was sent later had arrived at this time.
    Overtaken(SimTime),
    /// The program had sent the same content before, which had arrived at this time.
    Repeated(SimTime),
}

#[derive(Debug, Default)]
pub(super) struct Links(BTreeMap<(NodeId, NodeId), VecDeque<SentMessage>>);

#[derive(Debug)]
struct SentMessage {
    number: u64,
    body_hash: u64,
    sent: SimTime,
    arrived: Option<SimTime>,
    is_from_holder: bool,
}

impl Irregularity {
    /// Returns the adjective for such a message.
    pub fn name(self) -> &'static str {
        match self {
            Self::Duplicate(_) => "duplicate",
            Self::Overtaken(_) => "overtaken",
            Self::Repeated(_) => "repeated",
        }
    }
}

impl Links {
    pub(super) fn send(&mut self, call: &CallRecord, missed: Option<WriteId>, now: SimTime) {
        for message in &call.sent {
            let Some(number) = message.number else {
                continue;
            };
            let link = self.0.entry((call.node, message.peer)).or_default();
            if link.len() == MAX_MESSAGES {
                link.pop_front();
            }
            let mut hasher = DefaultHasher::new();
            message.body.hash(&mut hasher);
            link.push_back(SentMessage {
                number,
                body_hash: hasher.finish(),
                sent: now,
                arrived: None,
                is_from_holder: missed.is_some_and(|write| call.keeps(write)),
            });
        }
    }

    /// Notes the arrival of the message that `call` has handled, and describes it.
    pub(super) fn receive(&mut self, call: &CallRecord, now: SimTime) -> Option<ReceivedMessage> {
        let message = call.message.as_ref()?;
        let mut received = ReceivedMessage {
            from: message.peer,
            sent: (message.peer == call.node).then_some(now),
            text: Arc::clone(&message.text),
            irregularity: None,
            is_from_holder: false,
        };
        let link = self.0.entry((message.peer, call.node)).or_default();
        if let Some(index) = link
            .iter()
            .rposition(|it| Some(it.number) == message.number)
        {
            let this = &link[index];
            let later = link.range(index + 1..).filter_map(|it| it.arrived);
            let equal = link
                .range(..index)
                .filter(|it| it.body_hash == this.body_hash);
            received.sent = Some(this.sent);
            received.is_from_holder = this.is_from_holder;
            received.irregularity = this
                .arrived
                .map(Irregularity::Duplicate)
                .or_else(|| later.min().map(Irregularity::Overtaken))
                .or_else(|| {
                    equal
                        .rev()
                        .find_map(|it| it.arrived)
                        .map(Irregularity::Repeated)
                });
            link[index].arrived.get_or_insert(now);
        }
        Some(received)
    }
}
