//! The one sentence for each kind of fact.

use laggard_sim::{
    EventKind, NodeId, Phrase, SimDuration,
    action::Command,
    cache::CacheCommand,
    data::CausalOrder,
    net::ClientMessage,
    phrase,
    protocol::{CoordinatorAction, Liveness, OrderWait},
};
use laggard_support::text::pluralize;

use super::{replicas::node_fault_predicate, words::FactWords};
use crate::sentences::{
    CommandWords, RequestRouter, ending_text, guarantee_text, membership_event_text,
    short_duration, tampering_predicate, with_true_latency,
};

/// The attempt that "again" describes without a number.
const FIRST_RETRY: u8 = 2;

impl FactWords<'_> {
    /// Says that an order was given, and why it had no effect at once, if that is known.
    fn order_sentence(&self, command: &Command, wait: Option<OrderWait>) -> Phrase {
        let policy = self.names.scenario().settings.sql();
        let reason = match (wait, command) {
            (Some(OrderWait::Apply(writes)), _) => {
                let log = match policy {
                    Some(policy) if policy.is_postgres() => "log",
                    _ => "relay log",
                };
                let writes = pluralize(writes, "write");
                format!(", which had to wait until it had applied {writes} from its {log}")
            }
            (Some(OrderWait::Primary(primary)), _) => {
                let role = if policy.is_some() {
                    "the leader lock"
                } else {
                    "its role"
                };
                format!(
                    ", which had to wait for {} to give up {role}",
                    self.replica(primary)
                )
            }
            (None, Command::Cache(CacheCommand::Evict(..))) => ", which was not cached".to_owned(),
            (None, Command::Cache(_) | Command::Members(_)) => ", which changed nothing".to_owned(),
            (None, _) => String::new(),
        };
        CommandWords::of(command, &self.names).sentence.then(reason)
    }

    #[expect(clippy::too_many_lines, reason = "one arm for each kind of fact")]
    pub(super) fn sentence(&self, event: &EventKind) -> Phrase {
        let name = |node: NodeId| self.replica(node);
        match *event {
            EventKind::Asked {
                op,
                client,
                key,
                ref action,
                ..
            } => self
                .client_in(op, client)
                .did(self.request_predicate(key, action)),
            EventKind::Accepted {
                op,
                node,
                ref version,
            } => self.actor(op).did(phrase![
                self.write_predicate(op, version),
                " at ",
                name(node)
            ]),
            EventKind::Answered { op, ref outcome } => self.answer_sentence(op, outcome),
            EventKind::Redirected {
                op,
                to,
                guarantee: None,
                ..
            } => {
                let whose = self.actor(op).opening_possessive();
                format!(
                    "{whose} driver sent the request to the primary, {}",
                    name(to)
                )
                .into()
            }
            EventKind::Redirected {
                op,
                from,
                to,
                guarantee: Some(guarantee),
            } => format!(
                "{} request was redirected to {} because {} could not guarantee {}",
                self.actor(op).opening_possessive(),
                name(to),
                name(from),
                guarantee_text(guarantee)
            )
            .into(),
            EventKind::Deferred {
                op,
                node,
                guarantee,
            } => format!(
                "{} request had to wait because {} could not yet guarantee {}",
                self.actor(op).opening_possessive(),
                name(node),
                guarantee_text(guarantee)
            )
            .into(),
            EventKind::ReadRepeated {
                op,
                from,
                to,
                pause,
            } => {
                let wait = match pause {
                    SimDuration::ZERO => String::new(),
                    _ => format!(", waited {}", short_duration(pause)),
                };
                self.actor(op).did(format!(
                    "found no value at {}{wait} and read again at {}",
                    name(from),
                    name(to)
                ))
            }
            EventKind::AttemptFailed { op, ref outcome } => {
                phrase![
                    self.actor(op).opening_possessive(),
                    " attempt to write ",
                    ending_text(outcome)
                ]
            }
            EventKind::WriteRepeated {
                op,
                to,
                has_key,
                attempt,
                ..
            } => {
                let key = if has_key {
                    "with the same"
                } else {
                    "without an"
                };
                let count = match attempt {
                    ..=FIRST_RETRY => String::new(),
                    _ => format!(" (attempt {attempt})"),
                };
                self.actor(op).did(format!(
                    "sent the write again{count}, to {}, {key} idempotency key",
                    name(to)
                ))
            }
            EventKind::ReadBack { op, node, write } => {
                let client = self.actor(op).name;
                let refusal = format!(
                    "refused the retry, and {client} found that an earlier attempt had written "
                );
                self.replica_did(node, phrase![refusal, self.write(write)])
            }
            EventKind::SessionMoved { client, from, to } => {
                let whose = self.client(client).opening_possessive();
                format!(
                    "{whose} session moved to {} because {} could not serve it",
                    name(to),
                    name(from)
                )
                .into()
            }

            EventKind::CoordinatorActed {
                op,
                key,
                action: CoordinatorAction::Relayed { from },
                ..
            } if RequestRouter::of(&self.names) != RequestRouter::Replica => self.actor(op).did(
                format!("fetched {} from {}", self.names.key(key), name(from)),
            ),
            EventKind::CoordinatorActed {
                node, key, action, ..
            } => self.replica_did(node, self.coordinator_predicate(node, key, action)),
            EventKind::Stored {
                node, write, over, ..
            } => {
                let predicate = match over {
                    Some((loser, order @ (CausalOrder::Concurrent | CausalOrder::Before))) => {
                        let winner = self.write_with_order(write, order, loser);
                        phrase![
                            self.tense("dropped ", "will drop "),
                            self.write(loser),
                            " in favour of ",
                            winner
                        ]
                    }
                    _ => phrase![self.tense("stored ", "will store "), self.write(write)],
                };
                self.replica_did(node, predicate)
            }
            EventKind::Rejected {
                node,
                write,
                winner,
                ..
            } if write == winner => {
                self.replica_did(node, phrase!["ignored another copy of ", self.write(write)])
            }
            EventKind::Rejected {
                node,
                write,
                winner,
                relation,
                ..
            } => {
                let loser = self.write_with_order(write, relation, winner);
                let winner = self.write(winner);
                // A program's message may only mention the write, and a later one may store it.
                let predicate = if self.names.scenario().settings.program().is_some() {
                    phrase!["received ", loser, " but kept ", winner]
                } else {
                    phrase!["kept ", winner, " and dropped ", loser]
                };
                self.replica_did(node, predicate)
            }
            EventKind::HeldBack {
                node,
                write,
                waits_for,
                ..
            } => self.replica_did(
                node,
                phrase![
                    "held back ",
                    self.write(write),
                    " to wait for ",
                    self.write(waits_for)
                ],
            ),
            EventKind::Discarded {
                node, write, why, ..
            } => self.replica_did(node, self.discard_predicate(write, why)),
            EventKind::Purged { node, key, .. } => {
                let key = self.names.key(key);
                self.replica_did(
                    node,
                    format!("purged the tombstone of {key} after its grace period"),
                )
            }
            EventKind::HintStored {
                holder,
                target,
                write,
                ..
            } => self.replica_did(
                holder,
                phrase!["kept ", self.write(write), " as a hint for ", name(target)],
            ),
            EventKind::HintDelivered {
                holder,
                target,
                write,
                ..
            } => self.replica_did(
                holder,
                phrase![
                    "delivered its hint with ",
                    self.write(write),
                    " to ",
                    name(target)
                ],
            ),
            EventKind::HintExpired {
                holder,
                target,
                write,
                ..
            } => {
                let hint = format!("discarded an expired hint for {} with ", name(target));
                self.replica_did(holder, phrase![hint, self.write(write)])
            }
            EventKind::LivenessChanged { by, about, belief } => {
                let state = match belief {
                    Liveness::Up => "up",
                    Liveness::Down => "down",
                };
                self.replica_did(by, format!("marked {} as {state}", name(about)))
            }
            EventKind::NodeFault { node, fault, count } => {
                self.replica_did(node, node_fault_predicate(fault, count))
            }
            EventKind::Replication { node, event } => self.replication_sentence(node, event),
            EventKind::Membership { node, event } => {
                membership_event_text(self.names.node(node), event).into()
            }
            EventKind::ProgramPrinted { node, ref text } => {
                let lines: Vec<&str> = text.lines().collect();
                self.replica_did(node, format!("printed \"{}\"", lines.join(" | ")))
            }
            EventKind::ProgramStatusChanged { node, ref status } => match status {
                Some(status) => self.replica_did(node, format!("set its status to \"{status}\"")),
                None => self.replica_did(node, "cleared its status"),
            },
            EventKind::ProgramFailed(ref failure) => {
                format!("The program failed at {} ({failure})", name(failure.node)).into()
            }

            EventKind::Sent {
                from,
                to,
                kind,
                carries,
                ..
            } => {
                let [sender, receiver] = self.message_ends(kind, from, to);
                sender.did(phrase![
                    "sent ",
                    self.message(kind, carries),
                    " to ",
                    receiver.name
                ])
            }
            EventKind::Delivered {
                from,
                to,
                kind,
                carries,
                ..
            } => {
                let [sender, receiver] = self.message_ends(kind, from, to);
                receiver.did(phrase![
                    self.tense("received ", "will receive "),
                    self.message(kind, carries),
                    " from ",
                    sender.name
                ])
            }
            EventKind::Queued { to, .. } => {
                format!("A message had to wait at {}, which was frozen", name(to)).into()
            }
            EventKind::Dropped {
                from,
                to,
                kind,
                carries,
                reason,
                ..
            } => self.drop_sentence(from, to, kind, carries, reason),
            EventKind::MessageFault {
                from, to, fault, ..
            } => format!(
                "A message from {} to {} {}",
                name(from),
                name(to),
                tampering_predicate(fault)
            )
            .into(),
            EventKind::ClientMessageDropped {
                op,
                client,
                node,
                message,
                partition,
            } => {
                let client = self.client_in(op, client);
                let message = match message {
                    ClientMessage::Request => {
                        format!("{} request to {}", client.possessive(), name(node))
                    }
                    ClientMessage::Answer => {
                        format!("the answer from {} to {}", name(node), client.name)
                    }
                };
                match partition {
                    Some(_) => phrase!["A partition stopped ", message],
                    None => phrase!["The network lost ", message],
                }
            }
            EventKind::DropOrdered { client, message } => {
                CommandWords::of(&Command::DropNext(message, client), &self.names).sentence
            }
            EventKind::JobWaits { between, wait } => format!(
                "Replication between {} had to wait {} for its next attempt",
                self.replicas(&between),
                short_duration(wait)
            )
            .into(),
            EventKind::PartitionStarted { id } => self.partition_start(id).into(),
            EventKind::PartitionHealed { id, .. } => self.partition_end(id).into(),

            EventKind::ConfigChanged(ref command) => {
                let command = with_true_latency(command, self.position, self.timeline);
                CommandWords::of(&command, &self.names).sentence
            }
            EventKind::Ordered { ref command, wait } => self.order_sentence(command, wait),
            EventKind::Cache(ref event) => self.cache_sentence(event),
        }
    }
}
