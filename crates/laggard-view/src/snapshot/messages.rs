//! The messages between replicas that a picture may draw.

use laggard_sim::{
    KeyId, MessageId, MessageView, NodeId, SimDuration, data::KeyState, net::Network,
    protocol::MessageKind,
};

use super::{DroppedMessage, MaskedSnapshot, severed::SeveredCopy};

impl MaskedSnapshot {
    /// Returns the settings of the links.
    pub fn network(&self) -> &Network {
        self.run.simulation().network()
    }

    /// Returns the messages in flight. A question hides the replies to reads.
    pub fn shown_messages(&self) -> impl Iterator<Item = &MessageView> {
        self.view.messages.iter().filter(|message| {
            !matches!(
                message.kind,
                MessageKind::ReadReply | MessageKind::ForwardReply
            ) || !self.script.has_question()
        })
    }

    /// Returns the recently dropped messages, the newest first. A question hides them.
    pub fn dropped_messages(&self) -> &[DroppedMessage] {
        if self.script.has_question() {
            return &[];
        }
        &self.recent.dropped_messages
    }

    /// Returns the copies in flight that will not be accepted, because their sender has crashed. A
    /// question hides their fate.
    pub fn severed_copies(&self) -> &[SeveredCopy] {
        if self.script.has_question() {
            return &[];
        }
        &self.recent.severed_copies
    }

    /// Returns true if `message` is one of [`Self::severed_copies`].
    pub fn is_severed(&self, message: &MessageView) -> bool {
        let mut copies = self.severed_copies().iter();
        copies.any(|copy| copy.message.id == message.id)
    }

    /// Returns true for a program's repetition, unless it is about to bring a write for the first time.
    pub fn is_idle_repetition(&self, message: &MessageView) -> bool {
        let is_new = |version| {
            !self
                .run
                .simulation()
                .program_has_received(message.to, version)
        };
        let brings_write = || {
            let version = message.carries.and_then(|write| self.version(write));
            !self.blocks(message.from, message.to)
                && self.view.is_up(message.to)
                && version.is_some_and(is_new)
        };
        message.is_repetition() && !brings_write()
    }

    /// Returns true if a log is sent again to a follower that has the write already. A question hides
    /// that.
    pub fn is_redundant_resend(&self, message: &MessageView) -> bool {
        let record = || self.run.ledger().find(message.carries?);
        self.view.settings.protocol.leader_role().is_some()
            && message.kind != MessageKind::Forward
            && !self.script.has_question()
            && record().is_some_and(|record| record.reflected(message.to).is_some())
    }

    /// Returns the whole state of `key`, if a message in flight has it.
    pub fn carried_state(&self, message: MessageId, key: KeyId) -> Option<&KeyState> {
        self.run.simulation().carried_state(message, key)
    }

    /// Returns `sender`, or else the first one, with the messages that it has sent a second. They are
    /// counted for as long as the run remembers its facts.
    pub fn message_rate(&self, sender: Option<NodeId>) -> (NodeId, f64) {
        let log = self.run.fact_log();
        let mut senders = log.messages_by_sender().into_iter();
        let (node, count) = senders
            .find(|(node, _)| sender.is_none_or(|sender| sender == *node))
            .unwrap_or_default();
        let elapsed = self.run.position().time.since(log.complete_since().time);
        let seconds = elapsed.max(SimDuration::secs(1)).as_secs_f64();
        (node, f64::from(count) / seconds)
    }
}
