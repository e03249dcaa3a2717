//! A message of a program. Only its marks are understood.

use std::sync::Arc;

use super::marks::VersionSet;
use crate::{
    base::WriteId,
    data::Version,
    protocol::{MessageHeader, MessageInfo, MessageKind},
};

/// A message that one replica's program has sent to another.
#[derive(Debug, Clone)]
pub struct ProgramMessage {
    pub(super) body: Arc<str>,
    /// The content for a person to read.
    pub(crate) text: Arc<str>,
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
