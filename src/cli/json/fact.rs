//! The line of `laggard run --json` for one fact of the simulation.
//!
//! These types are the output format. They are separate from [`EventKind`], so that renaming
//! something in the simulation cannot change what other programs read. Replicas, clients and keys
//! appear by their names, writes as `w3`, and operations and messages by their numbers.

use std::collections::BTreeMap;

use laggard_explain::sentences::{config_text, outcome_name};
use laggard_lab::export::{AnswerDetails, PositionJson, fault_count, value_json, vector_json};
use laggard_sim::{
    DisplayNames, DropReason, EventKind, Fact, KeyId, MessageId, NodeId, OperationOutcome, WriteId,
    action::{Command, KeyOperation, MessageFault, SessionGuarantee},
    cache::{CacheEvent, CacheEventKind, CacheMessageKind},
    data::{CausalOrder, CrdtUpdate, KeyState, Value},
    protocol::{CoordinatorAction, Liveness, primary::DiscardReason},
};
use serde::Serialize;

use super::replication::ReplicationFact;

/// A fact with its position in the run.
#[derive(Serialize)]
pub(super) struct FactLine<'a> {
    #[serde(flatten)]
    position: PositionJson,
    #[serde(flatten)]
    fact: FactJson<'a>,
}

impl<'a> FactLine<'a> {
    pub(super) fn new(fact: &'a Fact, names: &'a DisplayNames) -> Self {
        Self {
            position: fact.position.into(),
            fact: FactJson::new(&fact.kind, names),
        }
    }
}

/// What happened. The field `fact` holds the name of the variant.
#[derive(Serialize)]
#[serde(tag = "fact", rename_all = "snake_case")]
enum FactJson<'a> {
    /// A client submitted an operation.
    Asked {
        /// The new operation.
        op: u32,
        /// The client that submitted it.
        client: &'a str,
        /// The replica that the client contacted.
        at: &'a str,
        /// The key that the operation reads or changes.
        key: &'a str,
        /// The consistency level.
        level: String,
        /// The number of replicas that must answer.
        required: u16,
        /// `read`, `write` or the verb of an update.
        kind: &'static str,
        /// The argument of a write or an update.
        value: Option<ValueJson>,
    },
    /// A coordinator gave a write its version.
    Accepted {
        /// The operation that writes.
        op: u32,
        #[serde(flatten)]
        write: WriteAtReplica<'a>,
        /// The written value; `null` for a tombstone.
        value: ValueJson,
        /// The version vector of the writes that this one follows.
        context: BTreeMap<String, u32>,
        /// The reading of the clock that stamped the write.
        stamp_ns: i64,
        /// The logical counter, which orders equal readings.
        stamp_count: u32,
        /// The identity of the version in version vectors.
        dot: DotJson,
    },
    /// A replica sent a message.
    Sent {
        #[serde(flatten)]
        route: MessageRoute<'a>,
        /// The kind of the message.
        kind: &'static str,
        /// The write in the message, if it has one.
        carries: Option<String>,
        /// The virtual time at which the message is due.
        arrives_ns: u64,
        /// The operation that caused the message, if the message names one.
        op: Option<u32>,
    },
    /// A message reached its receiver.
    Delivered {
        #[serde(flatten)]
        route: MessageRoute<'a>,
        /// The kind of the message.
        kind: &'static str,
        /// The write in the message, if it has one.
        carries: Option<String>,
    },
    /// A message reached a frozen replica and waits there.
    Queued {
        /// The message that waits.
        message: u32,
        /// The frozen replica.
        to: &'a str,
    },
    /// A message was dropped.
    #[serde(rename = "died")]
    Dropped {
        #[serde(flatten)]
        route: MessageRoute<'a>,
        /// The kind of the message.
        kind: &'static str,
        /// The write in the message, if it has one.
        carries: Option<String>,
        /// The reason why it was dropped.
        why: DropReasonJson,
    },
    /// A replica stored a write.
    Stored {
        #[serde(flatten)]
        write: WriteAtReplica<'a>,
        /// The write that it replaced.
        over: Option<ReplacedJson>,
    },
    /// A replica received a write that lost to the one it holds.
    Kept {
        #[serde(flatten)]
        write: WriteAtReplica<'a>,
        /// The write that the replica keeps.
        winner: String,
        /// The causal relation between the two writes.
        relation: String,
    },
    /// A replica hides a write until it has the write's dependencies.
    HeldBack {
        #[serde(flatten)]
        write: WriteAtReplica<'a>,
        /// The first missing dependency.
        waits_for: String,
    },
    /// An operation went to another replica because of a session guarantee, or to a new primary.
    Redirected {
        /// The redirected operation.
        op: u32,
        /// The replica that may not serve it.
        from: &'a str,
        /// The replica that is tried next.
        to: &'a str,
        /// The guarantee that an answer would have broken. It is absent if the client's driver sent
        /// the operation to a new primary.
        #[serde(skip_serializing_if = "Option::is_none")]
        guarantee: Option<SessionGuarantee>,
    },
    /// An operation waits until its replica has caught up.
    Waits {
        /// The waiting operation.
        op: u32,
        /// The replica that is behind.
        at: &'a str,
        /// The guarantee that an answer would have broken.
        guarantee: SessionGuarantee,
    },
    /// A read found no value, so its client reads again.
    ReadRepeated {
        /// The read.
        op: u32,
        /// The replica that was asked before.
        from: &'a str,
        /// The replica that is asked now.
        to: &'a str,
    },
    /// An attempt of a write failed, and its client will send the write again.
    AttemptFailed {
        /// The write.
        op: u32,
        /// True if the attempt certainly did nothing.
        refused: bool,
    },
    /// A client sent a write again.
    WriteRepeated {
        /// The write.
        op: u32,
        /// The replica that is asked now.
        to: &'a str,
        /// The number of this attempt, from 2.
        attempt: u8,
        /// True if the attempts carry an idempotency key.
        idempotency_key: bool,
    },
    /// The load balancer bound a sticky session to another replica.
    Rebound {
        /// The client of the session.
        client: &'a str,
        /// The replica that is down.
        from: &'a str,
        /// The new replica of the session.
        to: &'a str,
    },
    /// An operation ended for its client.
    Answered {
        /// The operation that ended.
        op: u32,
        #[serde(flatten)]
        outcome: OutcomeJson,
    },
    /// A replica gave up a write that it had.
    Discarded {
        #[serde(flatten)]
        write: WriteAtReplica<'a>,
        /// The reason why the replica gave it up.
        why: DiscardReason,
        /// The write that the replica holds now.
        instead: Option<String>,
    },
    /// A replica keeps a write as a hint for an unreachable replica.
    Hinted {
        #[serde(flatten)]
        hint: HintJson<'a>,
        /// The hinted write that it replaced.
        over: Option<ReplacedJson>,
    },
    /// A hint reached its target.
    HandedBack(HintJson<'a>),
    /// A replica threw away a hint that was too old.
    HintExpired(HintJson<'a>),
    /// The failure detector of a replica changed its belief about another replica.
    Believes {
        /// The replica whose belief changed.
        at: &'a str,
        /// The other replica.
        about: &'a str,
        /// `up` or `down`.
        belief: &'static str,
    },
    /// Two databases reach each other again, but their replication job waits for its next try.
    JobWaits {
        /// The two databases.
        between: [&'a str; 2],
        /// The nanoseconds until the job resumes.
        wait_ns: u64,
    },
    /// A replica joins or leaves the cluster.
    Membership {
        /// The replica.
        at: &'a str,
        /// What happened, such as `began_joining`, `joined` or `left`.
        news: &'static str,
    },
    /// A replica deleted a tombstone.
    Purged(WriteAtReplica<'a>),
    /// A partition began.
    PartitionStarted {
        /// The number of the partition.
        partition: u32,
    },
    /// A partition ended.
    PartitionHealed {
        /// The number of the partition.
        partition: u32,
        /// The number of messages that it dropped.
        killed: u64,
    },
    /// The user interfered with a message.
    MessageFault {
        #[serde(flatten)]
        route: MessageRoute<'a>,
        /// `deliver`, `drop`, `duplicate`, `delay` or `hold`.
        fault: &'static str,
        /// The added delay; `null` for the other faults.
        delay_ns: Option<u64>,
    },
    /// A client joined.
    Joined {
        /// The new client.
        client: &'a str,
        /// The replica that it normally contacts.
        at: &'a str,
    },
    /// A client left.
    Left {
        /// The client that left.
        client: &'a str,
    },
    /// The user changed a setting, a clock, the keys or the workload.
    #[serde(rename = "turned")]
    Changed {
        /// The change, in the words of the event list.
        command: String,
    },
    /// Something happened at the cache, or to an operation that uses it.
    Cache(CacheJson<'a>),
    /// A coordinator took an extra step, such as forwarding a request or performing a read repair.
    #[serde(untagged)]
    Coordinator {
        #[serde(flatten)]
        action: CoordinatorFact<'a>,
        /// The coordinated operation.
        op: u32,
        /// The coordinator.
        at: &'a str,
        /// The key of the operation.
        key: &'a str,
    },
    /// A member of a replica set changed, or its monitor noticed something.
    #[serde(untagged)]
    Replication {
        #[serde(flatten)]
        event: ReplicationFact<'a>,
        /// The member.
        at: &'a str,
    },
    /// A replica failed or recovered.
    #[serde(untagged)]
    NodeFault {
        /// What happened to it, such as `crashed` or `thawed`.
        fact: &'static str,
        /// The replica.
        at: &'a str,
        /// The number of lost `hints` or of `queued` messages, for the faults that count them.
        #[serde(flatten)]
        count: BTreeMap<&'static str, u32>,
    },
}

impl<'a> FactJson<'a> {
    #[expect(clippy::too_many_lines, reason = "one arm for each kind of fact")]
    fn new(kind: &'a EventKind, names: &'a DisplayNames) -> Self {
        let route = |message: MessageId, from: NodeId, to: NodeId| MessageRoute {
            message: message.0,
            from: names.node(from),
            to: names.node(to),
        };
        let write_at = |node: NodeId, key: KeyId, write: WriteId| WriteAtReplica {
            at: names.node(node),
            key: names.key(key),
            write: write.to_string(),
        };
        let hint = |holder: NodeId, target: NodeId, key: KeyId, write: WriteId| HintJson {
            write: write_at(holder, key, write),
            target: names.node(target),
        };
        let write_name = |write: WriteId| write.to_string();
        match *kind {
            EventKind::Asked {
                op,
                client,
                node,
                key,
                level,
                required,
                ref action,
                ..
            } => {
                let (kind, value) = match &**action {
                    KeyOperation::Read => ("read", None),
                    KeyOperation::Write { value, .. } => ("write", Some(ValueJson::new(value))),
                    KeyOperation::Update(update) => {
                        (update.verb(), Some(ValueJson::argument_of(update)))
                    }
                };
                Self::Asked {
                    op: op.0,
                    client: names.client(client),
                    at: names.node(node),
                    key: names.key(key),
                    level: level.to_string(),
                    required,
                    kind,
                    value,
                }
            }
            EventKind::Accepted {
                op,
                node,
                ref version,
            } => Self::Accepted {
                op: op.0,
                write: write_at(node, version.key, version.id),
                value: ValueJson::new(&version.value),
                context: vector_json(&version.context, names),
                stamp_ns: version.stamp.time,
                stamp_count: version.stamp.count,
                dot: DotJson {
                    node: names.actor(version.dot.node),
                    counter: version.dot.counter,
                },
            },
            EventKind::Sent {
                message,
                from,
                to,
                kind,
                carries,
                arrives,
                op,
            } => Self::Sent {
                route: route(message, from, to),
                kind: kind.name(),
                carries: carries.map(write_name),
                arrives_ns: arrives.0,
                op: op.map(|op| op.0),
            },
            EventKind::Delivered {
                message,
                from,
                to,
                kind,
                carries,
                ..
            } => Self::Delivered {
                route: route(message, from, to),
                kind: kind.name(),
                carries: carries.map(write_name),
            },
            EventKind::Queued { message, to } => Self::Queued {
                message: message.0,
                to: names.node(to),
            },
            EventKind::Dropped {
                message,
                from,
                to,
                kind,
                carries,
                reason,
            } => Self::Dropped {
                route: route(message, from, to),
                kind: kind.name(),
                carries: carries.map(write_name),
                why: reason.into(),
            },
            EventKind::Stored {
                node,
                key,
                write,
                over,
                ..
            } => Self::Stored {
                write: write_at(node, key, write),
                over: over.map(ReplacedJson::from),
            },
            EventKind::Rejected {
                node,
                key,
                write,
                winner,
                relation,
            } => Self::Kept {
                write: write_at(node, key, write),
                winner: write_name(winner),
                relation: relation.to_string(),
            },
            EventKind::HeldBack {
                node,
                key,
                write,
                waits_for,
            } => Self::HeldBack {
                write: write_at(node, key, write),
                waits_for: write_name(waits_for),
            },
            EventKind::Redirected {
                op,
                from,
                to,
                guarantee,
            } => Self::Redirected {
                op: op.0,
                from: names.node(from),
                to: names.node(to),
                guarantee,
            },
            EventKind::Deferred {
                op,
                node,
                guarantee,
            } => Self::Waits {
                op: op.0,
                at: names.node(node),
                guarantee,
            },
            EventKind::ReadRepeated { op, from, to, .. } => Self::ReadRepeated {
                op: op.0,
                from: names.node(from),
                to: names.node(to),
            },
            EventKind::AttemptFailed { op, ref outcome } => Self::AttemptFailed {
                op: op.0,
                refused: outcome.is_refusal(),
            },
            EventKind::WriteRepeated {
                op,
                to,
                attempt,
                has_key,
                ..
            } => Self::WriteRepeated {
                op: op.0,
                to: names.node(to),
                attempt,
                idempotency_key: has_key,
            },
            EventKind::SessionMoved { client, from, to } => Self::Rebound {
                client: names.client(client),
                from: names.node(from),
                to: names.node(to),
            },
            EventKind::Answered { op, ref outcome } => Self::Answered {
                op: op.0,
                outcome: OutcomeJson::new(outcome),
            },
            EventKind::CoordinatorActed {
                op,
                node,
                key,
                effort,
            } => Self::Coordinator {
                action: CoordinatorFact::new(effort, names),
                op: op.0,
                at: names.node(node),
                key: names.key(key),
            },
            EventKind::Discarded {
                node,
                key,
                write,
                why,
                instead,
                ..
            } => Self::Discarded {
                write: write_at(node, key, write),
                why,
                instead: instead.map(write_name),
            },
            EventKind::Replication { node, news } => Self::Replication {
                event: ReplicationFact::new(news, names),
                at: names.node(node),
            },
            EventKind::HintStored {
                holder,
                target,
                key,
                write,
                over,
            } => Self::Hinted {
                hint: hint(holder, target, key, write),
                over: over.map(ReplacedJson::from),
            },
            EventKind::HintDelivered {
                holder,
                target,
                key,
                write,
            } => Self::HandedBack(hint(holder, target, key, write)),
            EventKind::HintExpired {
                holder,
                target,
                key,
                write,
            } => Self::HintExpired(hint(holder, target, key, write)),
            EventKind::LivenessChanged { by, about, belief } => Self::Believes {
                at: names.node(by),
                about: names.node(about),
                belief: if belief == Liveness::Up { "up" } else { "down" },
            },
            EventKind::Membership { node, news } => Self::Membership {
                at: names.node(node),
                news: news.name(),
            },
            EventKind::JobWaits { between, wait } => Self::JobWaits {
                between: between.map(|node| names.node(node)),
                wait_ns: wait.0,
            },
            EventKind::Purged { node, key, write } => Self::Purged(write_at(node, key, write)),
            EventKind::PartitionStarted { id } => Self::PartitionStarted { partition: id.0 },
            EventKind::PartitionHealed { id, dropped } => Self::PartitionHealed {
                partition: id.0,
                killed: dropped,
            },
            EventKind::NodeFault { node, fault, count } => Self::NodeFault {
                fact: fault.info().fact,
                at: names.node(node),
                count: fault_count(fault, count),
            },
            EventKind::MessageFault {
                message,
                from,
                to,
                fault,
            } => Self::MessageFault {
                route: route(message, from, to),
                fault: fault_name(fault),
                delay_ns: added_delay(fault),
            },
            EventKind::Cache(ref event) => Self::Cache(CacheJson::new(event, names)),
            EventKind::ConfigChanged(ref command) => match &**command {
                Command::Join(client) => Self::Joined {
                    client: &client.name,
                    at: names.node(client.node),
                },
                Command::Leave(client) => Self::Left {
                    client: names.client(*client),
                },
                command => Self::Changed {
                    command: config_text(command, names),
                },
            },
        }
    }
}

#[derive(Serialize)]
struct MessageRoute<'a> {
    /// The number of the message.
    message: u32,
    /// The sender.
    from: &'a str,
    /// The receiver.
    to: &'a str,
}

#[derive(Serialize)]
struct WriteAtReplica<'a> {
    /// The replica at which the fact happened.
    at: &'a str,
    /// The key of the write.
    key: &'a str,
    /// The write that the fact is about.
    write: String,
}

#[derive(Serialize)]
struct HintJson<'a> {
    #[serde(flatten)]
    write: WriteAtReplica<'a>,
    /// The replica for which the hint is kept.
    #[serde(rename = "for")]
    target: &'a str,
}

#[derive(Serialize)]
struct DotJson {
    /// The actor that created the version.
    node: String,
    /// The actor's counter for this version.
    counter: u32,
}

#[derive(Serialize)]
struct ReplacedJson {
    /// The write that was replaced.
    write: String,
    /// The causal relation of the new write to the replaced write.
    relation: String,
}

impl From<(WriteId, CausalOrder)> for ReplacedJson {
    fn from(replaced: (WriteId, CausalOrder)) -> Self {
        let (write, relation) = replaced;
        Self {
            write: write.to_string(),
            relation: relation.to_string(),
        }
    }
}

/// A word such as `"lost"`, or `{"partition": 1}` with the number of the partition.
#[derive(Serialize)]
#[serde(rename_all = "snake_case")]
enum DropReasonJson {
    Lost,
    Partition(u32),
    Down,
    #[serde(rename = "full")]
    InboxFull,
    Expired,
    NoMember,
}

impl From<DropReason> for DropReasonJson {
    fn from(reason: DropReason) -> Self {
        match reason {
            DropReason::Lost => Self::Lost,
            DropReason::Partition(id) => Self::Partition(id.0),
            DropReason::Down => Self::Down,
            DropReason::InboxFull => Self::InboxFull,
            DropReason::Expired => Self::Expired,
            DropReason::NoMember => Self::NoMember,
        }
    }
}

#[derive(Serialize)]
#[serde(tag = "fact", rename_all = "snake_case")]
enum CoordinatorFact<'a> {
    /// The coordinator forwarded the request.
    Forwarded {
        /// The replica that handles the request instead.
        to: &'a str,
    },
    /// The coordinator answered a read with the data of one other replica.
    Relayed {
        /// The replica whose data the client received.
        from: &'a str,
    },
    /// The digests of a read differed, so the coordinator asked for the contents.
    DigestsDiffered,
    /// An answer was late, so the coordinator asked one more replica.
    Speculated {
        /// The additional replica.
        to: &'a str,
    },
    /// The coordinator performed a read repair.
    Repaired {
        /// The stale replica.
        to: &'a str,
        /// The write that it lacked.
        write: String,
    },
    /// The coordinator knew the idempotency key of a write, and did not apply the write again.
    Recognised {
        /// The write that another attempt has made.
        write: String,
    },
    /// The coordinator sent a write to a substitute.
    StoodIn {
        /// The substitute.
        by: &'a str,
        /// The replica that the coordinator believes to be down.
        #[serde(rename = "for")]
        instead_of: &'a str,
    },
}

impl<'a> CoordinatorFact<'a> {
    fn new(action: CoordinatorAction, names: &'a DisplayNames) -> Self {
        match action {
            CoordinatorAction::Forwarded { to } => Self::Forwarded { to: names.node(to) },
            CoordinatorAction::Relayed { from } => Self::Relayed {
                from: names.node(from),
            },
            CoordinatorAction::DigestsDiffered => Self::DigestsDiffered,
            CoordinatorAction::Speculated { to } => Self::Speculated { to: names.node(to) },
            CoordinatorAction::Repaired { to, write } => Self::Repaired {
                to: names.node(to),
                write: write.to_string(),
            },
            CoordinatorAction::Recognised { write } => Self::Recognised {
                write: write.to_string(),
            },
            CoordinatorAction::StoodIn { node, instead_of } => Self::StoodIn {
                by: names.node(node),
                instead_of: names.node(instead_of),
            },
        }
    }
}

#[derive(Serialize)]
struct OutcomeJson {
    /// The name of the outcome.
    outcome: &'static str,
    /// The acknowledged write. Only a successful write has this field.
    #[serde(skip_serializing_if = "Option::is_none")]
    write: Option<String>,
    /// The returned versions. Only a successful read has this field.
    #[serde(skip_serializing_if = "Option::is_none")]
    versions: Option<Vec<VersionJson>>,
    #[serde(flatten)]
    details: Option<AnswerDetails>,
}

#[derive(Serialize)]
pub(super) struct VersionJson {
    /// The write that created the version.
    write: String,
    /// The value; `null` for a tombstone.
    value: ValueJson,
    /// The reading of a replica's clock from which it hides the version, if that expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    expires_ns: Option<i64>,
}

impl VersionJson {
    pub(super) fn all_of(held: &KeyState) -> Vec<Self> {
        let versions = held.versions().iter().map(|version| Self {
            write: version.id.to_string(),
            value: ValueJson::new(&version.value),
            expires_ns: version.expires.map(|deadline| deadline.0),
        });
        versions.collect()
    }
}

#[derive(Serialize)]
struct CacheJson<'a> {
    /// What happened, such as `hit`, `miss`, `stored` or `deleted`.
    event: &'static str,
    /// The key; `null` for a failover.
    key: Option<&'a str>,
    /// The operation that caused the event, if any.
    op: Option<u32>,
    /// The client of that operation.
    client: Option<&'a str>,
    /// The kind of the message that the event is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    kind: Option<&'static str>,
    /// The replica that a load or a commit asked.
    #[serde(skip_serializing_if = "Option::is_none")]
    at: Option<&'a str>,
    /// The versions that were found, stored, refused or removed.
    #[serde(skip_serializing_if = "Option::is_none")]
    versions: Option<Vec<VersionJson>>,
    /// Whether a miss got a lease, or a delete removed one.
    #[serde(skip_serializing_if = "Option::is_none")]
    lease: Option<bool>,
    /// The rule that refused a value, the reason for a drop, or the fault of a message.
    #[serde(skip_serializing_if = "Option::is_none")]
    why: Option<&'static str>,
    /// The delay that was added to a message.
    #[serde(skip_serializing_if = "Option::is_none")]
    delay_ns: Option<u64>,
}

impl<'a> CacheJson<'a> {
    fn new(event: &CacheEvent, names: &'a DisplayNames) -> Self {
        let mut json = Self {
            event: event.kind.name(),
            key: event.key.map(|key| names.key(key)),
            op: event.op.map(|op| op.0),
            client: event.client.map(|client| names.client(client)),
            kind: event.kind.message().map(CacheMessageKind::name),
            at: event.kind.node().map(|node| names.node(node)),
            versions: event.kind.value().map(VersionJson::all_of),
            lease: None,
            why: None,
            delay_ns: None,
        };
        match event.kind {
            CacheEventKind::Miss { has_lease: lease }
            | CacheEventKind::Deleted {
                had_lease: lease, ..
            } => json.lease = Some(lease),
            CacheEventKind::Refused { rule, .. } => json.why = Some(rule.name()),
            CacheEventKind::Dropped { client_left, .. } => {
                json.why = Some(if client_left { "client_left" } else { "drop" });
            }
            CacheEventKind::Faulted { fault, .. } => {
                json.why = Some(fault_name(fault));
                json.delay_ns = added_delay(fault);
            }
            _ => {}
        }
        json
    }
}

fn fault_name(fault: MessageFault) -> &'static str {
    match fault {
        MessageFault::Deliver => "deliver",
        MessageFault::Drop => "drop",
        MessageFault::Duplicate => "duplicate",
        MessageFault::Delay(_) => "delay",
        MessageFault::Hold => "hold",
    }
}

fn added_delay(fault: MessageFault) -> Option<u64> {
    match fault {
        MessageFault::Delay(span) => Some(span.0),
        _ => None,
    }
}

impl OutcomeJson {
    fn new(outcome: &OperationOutcome) -> Self {
        let mut json = Self {
            outcome: outcome_name(outcome),
            write: None,
            versions: None,
            details: AnswerDetails::of(outcome),
        };
        match outcome {
            OperationOutcome::Written(write) | OperationOutcome::Waited { write, .. } => {
                json.write = Some(write.to_string());
            }
            OperationOutcome::Found(held) => json.versions = Some(VersionJson::all_of(held)),
            _ => {}
        }
        json
    }
}

#[derive(Serialize)]
#[serde(untagged)]
enum ValueJson {
    /// A number, a string, a list of elements, or `null` for a tombstone.
    Plain(serde_json::Value),
    /// The argument of an update under its verb, such as `{"increment": 1}`.
    Update(BTreeMap<&'static str, Self>),
}

impl ValueJson {
    fn new(value: &Value) -> Self {
        match value {
            Value::Update(update) => {
                Self::Update(BTreeMap::from([(update.verb(), Self::argument_of(update))]))
            }
            plain => Self::Plain(value_json(plain)),
        }
    }

    /// Returns the amount or the element of an update.
    fn argument_of(update: &CrdtUpdate) -> Self {
        match update {
            CrdtUpdate::Increment(amount) | CrdtUpdate::Decrement(amount) => {
                Self::Plain((*amount).into())
            }
            CrdtUpdate::Add(element) | CrdtUpdate::Remove(element) => Self::new(element),
        }
    }
}
