//! Decides which messages a search may lose.
//!
//! Resending, hints and anti-entropy repeat a write until it arrives, so no finite number of losses
//! would keep it away. The repeats of a lost message on its link are therefore lost too, until the
//! last operation has its answer. A lost message thus stands for one that arrives after that.

use laggard_sim::{NextArrival, NodeId, OperationId, WriteId, protocol::MessageKind};

/// What a message and its repeats have in common.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Errand {
    from: NodeId,
    to: NodeId,
    content: Content,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Content {
    Write(WriteId),
    Acknowledgement(OperationId),
}

impl Errand {
    /// Returns `None` for a message that is sent only once.
    fn of(message: &NextArrival) -> Option<Self> {
        use MessageKind::{Hint, Sync, SyncReply, Write, WriteAck};
        let content = match message.kind {
            Write | Hint | Sync | SyncReply => Content::Write(message.carries?),
            WriteAck => Content::Acknowledgement(message.op?),
            _ => return None,
        };
        Some(Self {
            from: message.from,
            to: message.to,
            content,
        })
    }
}

/// What becomes of a message that is about to arrive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fate {
    /// The player decides.
    Open,
    /// It arrives. It is a heartbeat, or a repeat that tells its receiver nothing new.
    Arrives,
    /// It repeats a message that was lost.
    Lost,
}

/// The messages of one game that have been lost, and the acknowledgements that have arrived.
#[derive(Debug, Clone, Default)]
pub(crate) struct Losses {
    lost: Vec<Errand>,
    acknowledged: Vec<Errand>,
    /// True once the last operation has its answer.
    pub(crate) lets_repeats_arrive: bool,
    /// True if a repeat has been lost.
    pub(crate) has_lost_repeats: bool,
    /// True if a lost repeat might have completed its operation, later than usual.
    pub(crate) has_prevented_late_success: bool,
}

impl Losses {
    pub(crate) fn fate(&self, message: &NextArrival) -> Fate {
        let is_background = message.kind.is_gossip()
            || matches!(message.kind, MessageKind::Hint | MessageKind::HintAck);
        if !is_resent(message) && !is_background {
            return Fate::Open;
        }
        if self.lets_repeats_arrive || (is_background && !message.brings_data) {
            return Fate::Arrives;
        }
        match Errand::of(message) {
            Some(errand) if self.lost.contains(&errand) => Fate::Lost,
            Some(errand) if message.kind == MessageKind::WriteAck => {
                if self.acknowledged.contains(&errand) {
                    Fate::Arrives
                } else {
                    Fate::Open
                }
            }
            Some(_) if message.brings_data => Fate::Open,
            _ => Fate::Arrives,
        }
    }

    pub(crate) fn record_loss(&mut self, message: &NextArrival) {
        self.lost.extend(Errand::of(message));
    }

    pub(crate) fn record_lost_repeat(&mut self, message: &NextArrival) {
        self.has_lost_repeats = true;
        self.has_prevented_late_success |= is_resent(message);
    }

    pub(crate) fn record_arrival(&mut self, message: &NextArrival) {
        if message.kind == MessageKind::WriteAck {
            self.acknowledged.extend(Errand::of(message));
        }
    }
}

fn is_resent(message: &NextArrival) -> bool {
    matches!(message.kind, MessageKind::Write | MessageKind::WriteAck) && message.attempt > 0
}
