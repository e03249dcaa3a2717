//! A message of a program. Only its marks are understood.

use std::{
    hash::{DefaultHasher, Hasher},
    sync::Arc,
};

use super::marks::VersionSet;
use crate::{
    base::WriteId,
    data::Version,
    protocol::{MessageHeader, MessageInfo, MessageKind},
};

/// A message is a repetition if it is among this many different ones that its link carried last.
const RECENT_BODIES: usize = 8;

/// What a person can see of a program's message. It has no effect on the run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MessageContent {
    /// The text, with version numbers in place of marks. It may have several lines.
    pub text: Arc<str>,
    /// True if the sender has recently sent the same message to the same receiver.
    pub is_repetition: bool,
}

/// What a replica has sent to one peer.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct SentMessages {
    pub(super) count: u64,
    /// The hashes of the latest different bodies, the newest first.
    recent: [Option<u64>; RECENT_BODIES],
}

impl SentMessages {
    /// Counts a message, and returns true if it is a repetition.
    pub(super) fn record(&mut self, body: &str) -> bool {
        let mut hasher = DefaultHasher::new();
        hasher.write(body.as_bytes());
        let hash = Some(hasher.finish());
        let known = self.recent.iter().position(|recent| *recent == hash);
        self.recent[..=known.unwrap_or(RECENT_BODIES - 1)].rotate_right(1);
        self.recent[0] = hash;
        self.count += 1;
        known.is_some()
    }
}

/// A message that one replica's program has sent to another.
#[derive(Debug, Clone)]
pub struct ProgramMessage {
    pub(super) body: Arc<str>,
    pub(crate) content: Arc<MessageContent>,
    /// The writes whose marks are in the body.
    pub(super) writes: VersionSet,
    /// The line of the program that has sent it.
    pub(super) line: Option<u32>,
    /// The number of messages that the sender had sent on this link before. It is the seed key,
    /// because repetitions would otherwise share one delay and one loss.
    pub(super) number: u64,
}

impl MessageInfo for ProgramMessage {
    fn header(&self) -> MessageHeader {
        MessageHeader {
            own_cause: Some(self.number),
            carries: self.writes.all().last().map(|version| version.id),
            ..MessageHeader::of(MessageKind::Program)
        }
    }

    fn carries_write(&self, write: &Version) -> bool {
        self.writes.contains(write.id)
    }

    fn list_writes(&self, writes: &mut Vec<WriteId>) {
        writes.extend(self.writes.all().iter().map(|version| version.id));
    }
}
