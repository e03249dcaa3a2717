//! A turn is the moment before something happens: a script step, the arrival of a message, or a
//! timer.

use laggard_run::check::run_history::RunHistory;
use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, MessageId, NextArrival, NodeId, OperationId, SimTime,
    WriteId,
    action::{Command, MessageFault},
    cache::{CacheCommand, CacheEvent, CacheEventKind, CacheFault, CacheMessageKind},
    protocol::MessageKind,
    scenario::TurnKind,
};

/// A turn that a game has passed.
#[derive(Debug, Clone, Copy)]
pub struct Turn {
    /// The number of the game's steps before the event.
    pub steps: u64,
    /// The time of the event.
    pub time: SimTime,
    /// The event.
    pub upcoming: UpcomingEvent,
}

/// The event that happens next unless the player intervenes.
#[derive(Debug, Clone, Copy)]
pub struct UpcomingEvent {
    /// The kind of moment, by which the rules allow a move.
    pub kind: TurnKind,
    /// What is about to happen.
    pub subject: TurnSubject,
    /// The message that arrives.
    pub message: Option<TurnMessage>,
}

/// A message that a move can hit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TurnMessage {
    /// A message between two replicas.
    Network(MessageId),
    /// A message to or from the cache.
    Cache(CacheMessageName),
}

/// Identifies a message of the cache.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CacheMessageName {
    /// What the message is for.
    pub kind: CacheMessageKind,
    /// The sender, or `None` for the watcher.
    pub client: Option<ClientId>,
    /// The key that it concerns.
    pub key: KeyId,
}

impl TurnMessage {
    /// Returns the id of a message between two replicas.
    pub fn id(self) -> Option<MessageId> {
        match self {
            Self::Network(id) => Some(id),
            Self::Cache(_) => None,
        }
    }

    /// Returns the command that applies `fault` to the message.
    pub(crate) fn command(self, fault: MessageFault) -> Command {
        match self {
            Self::Network(id) => Command::Message { id, fault },
            Self::Cache(name) => Command::Cache(CacheCommand::Fault(CacheFault {
                client: name.client,
                key: Some(name.key),
                ..CacheFault::new(name.kind, fault)
            })),
        }
    }
}

impl CacheMessageName {
    /// Returns the message whose arrival has caused `event`, if one has.
    fn of_event(event: &CacheEvent) -> Option<Self> {
        let kind = match event.kind {
            CacheEventKind::Hit(_)
            | CacheEventKind::Miss { .. }
            | CacheEventKind::AwaitsLease
            | CacheEventKind::JoinedLoad => CacheMessageKind::Lookup,
            CacheEventKind::AskedStore { is_read: true, .. } => CacheMessageKind::Load,
            CacheEventKind::AskedStore { is_read: false, .. } => CacheMessageKind::Commit,
            CacheEventKind::Stored { message, .. }
            | CacheEventKind::Refused { message, .. }
            | CacheEventKind::Deleted { message, .. } => message,
            _ => return None,
        };
        Some(Self {
            kind,
            client: event.client,
            key: event.key?,
        })
    }
}

/// Identifies a turn, even in a run with other settings, where times and message ids differ.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TurnSubject {
    /// The index of a step of the script.
    Step(usize),
    /// A message reaches a replica.
    Arrival {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
        /// What the message is for.
        kind: MessageKind,
        /// The newest write that it carries, if any.
        carries: Option<WriteId>,
    },
    /// The request of a client reaches the primary.
    Request {
        /// The client's operation.
        op: OperationId,
        /// The primary.
        to: NodeId,
    },
    /// A message of the cache reaches the cache or the store.
    CacheArrival(CacheMessageName),
    /// A replica acts without a message.
    Timer,
}

impl UpcomingEvent {
    pub(crate) fn of_script_step(step: usize) -> Self {
        Self {
            kind: TurnKind::Story,
            subject: TurnSubject::Step(step),
            message: None,
        }
    }

    pub(crate) fn of_arrival(message: &NextArrival) -> Self {
        Self {
            kind: TurnKind::Messages,
            subject: TurnSubject::Arrival {
                from: message.from,
                to: message.to,
                kind: message.kind,
                carries: message.carries,
            },
            message: Some(TurnMessage::Network(message.id)),
        }
    }

    fn of_cache_message(name: CacheMessageName) -> Self {
        let kind = match name.kind {
            CacheMessageKind::Lookup | CacheMessageKind::Load => TurnKind::Messages,
            _ => TurnKind::Data,
        };
        Self {
            kind,
            subject: TurnSubject::CacheArrival(name),
            message: Some(TurnMessage::Cache(name)),
        }
    }

    /// Returns the event that caused the facts of one step. Returns `None` for background work and
    /// for a message that does not arrive.
    pub(crate) fn of_facts<'a>(
        facts: impl Iterator<Item = &'a Fact>,
        history: &RunHistory,
    ) -> Option<Self> {
        let mut arrival = None;
        let mut changes_data = false;
        let mut answers = false;
        let mut has_news = false;
        for fact in facts {
            if let EventKind::Cache(event) = &fact.kind
                && let Some(name) = CacheMessageName::of_event(event)
            {
                return Some(Self::of_cache_message(name));
            }
            match fact.kind {
                EventKind::Delivered {
                    message,
                    from,
                    to,
                    kind,
                    carries,
                    ..
                } => {
                    arrival = Some((message, from, to, kind, carries));
                }
                EventKind::Stored { .. } | EventKind::Discarded { .. } => changes_data = true,
                EventKind::Answered { .. } => answers = true,
                EventKind::Replication { .. } | EventKind::LivenessChanged { .. } => {
                    has_news = true;
                }
                _ => {}
            }
        }
        let Some((message, from, to, kind, carries)) = arrival else {
            let timer = Self {
                kind: TurnKind::Timers,
                subject: TurnSubject::Timer,
                message: None,
            };
            return (changes_data || answers || has_news).then_some(timer);
        };
        let is_answer = matches!(kind, MessageKind::ReadReply | MessageKind::ForwardReply);
        let carries_write = carries.is_some() && !kind.is_gossip() && !is_answer;
        let turn = if changes_data || carries_write || kind == MessageKind::Forward {
            TurnKind::Data
        } else if answers || !kind.is_gossip() {
            TurnKind::Messages
        } else {
            return None;
        };

        // A forwarded request does not name its operation. The history identifies it if the sender has
        // only one open operation.
        let mut open = history.operations.iter().filter(|operation| {
            operation.answer.is_none() && operation.contacts.last() == Some(&from)
        });
        let subject = if kind == MessageKind::Forward
            && let Some(only) = open.next()
            && open.next().is_none()
        {
            TurnSubject::Request { op: only.op, to }
        } else {
            TurnSubject::Arrival {
                from,
                to,
                kind,
                carries,
            }
        };
        Some(Self {
            kind: turn,
            subject,
            message: Some(TurnMessage::Network(message)),
        })
    }
}
