//! A turn is the moment before something happens: a script step, the arrival of a message, or a
//! timer.

use laggard_run::check::run_history::RunHistory;
use laggard_sim::{
    EventKind, Fact, MessageId, NodeId, OperationId, WriteId, protocol::MessageKind,
    scenario::TurnKind,
};

/// The event that happens next unless the player intervenes.
#[derive(Debug, Clone, Copy)]
pub(super) struct UpcomingEvent {
    pub(super) kind: TurnKind,
    pub(super) subject: TurnSubject,
    /// The message that arrives.
    pub(super) message: Option<MessageId>,
}

/// Identifies a turn, even in a run with other settings, where times and message ids differ.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TurnSubject {
    /// The index of a step of the script.
    Step(usize),
    /// A message reaches a replica.
    Arrival {
        from: NodeId,
        to: NodeId,
        kind: MessageKind,
        carries: Option<WriteId>,
    },
    /// The request of a client reaches the primary.
    Request { op: OperationId, to: NodeId },
    /// A replica acts without a message.
    Timer,
}

impl UpcomingEvent {
    pub(super) fn of_script_step(step: usize) -> Self {
        Self {
            kind: TurnKind::Story,
            subject: TurnSubject::Step(step),
            message: None,
        }
    }

    /// Returns the event that caused the facts of one step. Returns `None` for background work and
    /// for a message that does not arrive.
    pub(super) fn of_facts<'a>(
        facts: impl Iterator<Item = &'a Fact>,
        history: &RunHistory,
    ) -> Option<Self> {
        let mut arrival = None;
        let mut changes_data = false;
        let mut answers = false;
        let mut has_news = false;
        for fact in facts {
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
            message: Some(message),
        })
    }
}
