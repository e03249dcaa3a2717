//! A fact of a run as one line of the event list: who did what, and why.

use std::fmt;

use laggard_run::check::FinishedOperation;
use laggard_sim::{
    ClientId, DisplayNames, DropReason,
    EventKind::{
        self, Accepted, Asked, ConfigChanged, CoordinatorActed, Deferred, Delivered, Discarded,
        Dropped, HeldBack, HintDelivered, HintExpired, HintStored, LivenessChanged,
        PartitionHealed, PartitionStarted, Purged, Queued, ReadRepeated, Redirected, Rejected,
        Replication, Sent, SessionMoved, Stored,
    },
    FORGOTTEN_VERSION, KeyId, NodeId, OperationOutcome, Phrase, SimDuration, WriteId,
    action::{MessageFault, NodeFault, OperationKind},
    data::{CrdtUpdate, Value, Version, VersionName},
    net::ClientMessage,
    phrase,
    protocol::{
        CoordinatorAction::{
            DigestsDiffered, Forwarded, Recognised, Relayed, Repaired, Speculated, StoodIn,
        },
        Liveness, MessageKind,
        primary::{
            DiscardReason, MongoError, PromotionCause,
            ReplicationEvent::{
                self, AgreedDown, Authorised, BecamePrimary, BecameReplica, NoCandidate,
                RegionResynced, Resynced, Saved, StartedElection, StartedFullResync, Suspected,
                Trusted,
            },
            Resync::{Full, Partial},
        },
        sql::SqlError,
    },
    scenario::DatabaseSystem,
};
use laggard_support::text::pluralize;

use super::{
    cache_events::cache_line_text,
    config::config_phrase,
    members::member_news_text,
    outcomes::{effect_text, outcome_text},
    partitions::partition_name,
    sql::sql_event_text,
    text::{Detail, guarantee_text, values_text},
};

/// The facts about a run that [`event_text`] needs in addition to the event itself.
pub struct EventContext<'a> {
    /// The names of replicas, clients and keys.
    pub names: &'a DisplayNames,
    /// How much the line says.
    pub detail: Detail,
    /// The value of a write; `None` if the run no longer remembers it.
    pub value: &'a dyn Fn(WriteId) -> Option<Value>,
    /// The key and number of a write; `None` if the run no longer remembers them.
    pub version: &'a dyn Fn(WriteId) -> Option<VersionName>,
    /// The client of the fact's operation.
    pub client: Option<ClientId>,
    /// The fact's operation once it has ended.
    pub operation: Option<&'a FinishedOperation>,
    /// Why a replica kept one of two writes, if it dropped one that the other does not build on.
    pub overwrite: Option<Phrase>,
    /// True if the fact's key keeps several writes, as a counter, a set or siblings do.
    pub merges_writes: bool,
    /// The fact's partition with its name and its sides.
    pub partition: String,
    /// The protocol's word for the replica that takes the writes, such as `primary`.
    pub leader: &'static str,
    /// The words for the replicas that never had a discarded write, such as `its primary`.
    pub others: &'static str,
}

impl EventContext<'_> {
    /// Returns the value and name of a write: `jam (v2)`, or `jam (cart:v2)` if the run has several
    /// keys.
    pub(crate) fn write(&self, write: WriteId) -> Phrase {
        let name = match (self.version)(write) {
            Some(name) => self.names.version(name),
            None => FORGOTTEN_VERSION.to_owned(),
        };
        match (self.value)(write) {
            Some(value) => self.detail.write(&value, None, &value, name),
            None => name.into(),
        }
    }

    /// Returns `v2`, for a sentence that names the key itself.
    fn number(&self, write: WriteId) -> String {
        match (self.version)(write) {
            Some(name) => format!("v{}", name.number),
            None => FORGOTTEN_VERSION.to_owned(),
        }
    }

    /// Returns a write with its key, such as `x=jam (v2)` or `x: +1 (v3)`.
    fn write_of(&self, key: KeyId, write: WriteId) -> Phrase {
        let key_name = self.names.key(key);
        let number = self.number(write);
        match &(self.value)(write) {
            Some(update @ Value::Update(_)) => phrase![
                key_name,
                ": ",
                self.detail.write(update, None, update, number)
            ],
            Some(value) => self.assignment(key, value, number),
            None => format!("{number} of {key_name}").into(),
        }
    }

    /// Returns `x=jam (v2)`.
    fn assignment(&self, key: KeyId, value: &Value, number: String) -> Phrase {
        let words = self.detail.assignment(key, value, self.names);
        self.detail.write(words, Some(key), value, number)
    }

    /// Returns the client as the first word of a line.
    fn subject(&self) -> Phrase {
        match self.client {
            Some(_) => Phrase::client(&self.detail.subject(self.client())),
            None => self.client().into(),
        }
    }

    /// Returns `line` followed by `internals`, such as a term or an offset, unless it is brief.
    fn with_internals(&self, line: String, internals: fmt::Arguments<'_>) -> String {
        match self.detail {
            Detail::Full => format!("{line}{internals}"),
            Detail::Brief => line,
        }
    }

    fn client(&self) -> &str {
        self.client
            .map_or("a client", |client| self.names.client(client))
    }
}

/// Describes `event` in one line.
#[expect(clippy::too_many_lines, reason = "one arm for each kind of fact")]
pub fn event_text(event: &EventKind, ctx: &EventContext<'_>) -> Phrase {
    let names = ctx.names;
    let client = ctx.client();
    let name = |node: &NodeId| names.node(*node);
    let write = |write: &WriteId| ctx.write(*write);
    match event {
        Accepted { node, version, .. } => {
            phrase![
                ctx.subject(),
                " ",
                write_text(version, ctx),
                " at ",
                name(node)
            ]
        }
        EventKind::Answered { outcome, .. } => answered_text(outcome, ctx),
        CoordinatorActed {
            node, key, effort, ..
        } => {
            let node = name(node);
            let key = names.key(*key);
            match effort {
                Forwarded { to } => {
                    format!("{node} passed the request for {key} on to {}", name(to)).into()
                }
                Relayed { from } => format!("{node} got {key} from {}", name(from)).into(),
                Recognised { write: earlier } => phrase![
                    node,
                    " knows the idempotency key of ",
                    write(earlier),
                    ", and does not apply it again"
                ],
                DigestsDiffered => {
                    format!("{node} got different digests of {key}, and asked for the data").into()
                }
                Speculated { to } => format!(
                    "{node} waited too long for {key} and asked {} too",
                    name(to)
                )
                .into(),
                // The newest write of a merged state need not be the one that the replica lacked.
                Repaired { to, .. } if ctx.merges_writes => format!(
                    "{node} read {key} and sent the merged writes to {}, which lacked some",
                    name(to)
                )
                .into(),
                Repaired { to, write: sent } => {
                    phrase![
                        format!("{node} read {key} and sent "),
                        write(sent),
                        format!(" to {}, which lacked it", name(to))
                    ]
                }
                StoodIn {
                    node: by,
                    instead_of,
                } => format!(
                    "{node} gave {key} to {} instead of {}",
                    name(by),
                    name(instead_of)
                )
                .into(),
            }
        }
        Stored {
            node,
            write: kept,
            over: Some((lost, _)),
            ..
        } if ctx.overwrite.is_some() => {
            let why = ctx.overwrite.clone().unwrap_or_default();
            phrase![
                name(node),
                " took ",
                write(kept),
                ", dropped ",
                write(lost),
                ": ",
                why
            ]
        }
        Stored {
            node, key, write, ..
        } => phrase![name(node), " has ", ctx.write_of(*key, *write)],
        Rejected {
            node,
            write: lost,
            winner,
            ..
        } => {
            let why = ctx.overwrite.clone().unwrap_or_else(|| "the same".into());
            phrase![
                name(node),
                " kept ",
                write(winner),
                ", dropped ",
                write(lost),
                ": ",
                why
            ]
        }
        HeldBack {
            node,
            write: held,
            waits_for,
            ..
        } => {
            phrase![
                name(node),
                " waits for ",
                write(waits_for),
                " before it shows ",
                write(held)
            ]
        }
        Redirected {
            to,
            guarantee: None,
            ..
        } => format!(
            "the driver of {client} sends the request to the primary {}",
            name(to)
        )
        .into(),
        Redirected {
            from,
            to,
            guarantee: Some(guarantee),
            ..
        } => {
            let from = name(from);
            let to = name(to);
            let guarantee = guarantee_text(*guarantee);
            format!("{from} may not serve {client} ({guarantee}): the request goes to {to}").into()
        }
        Deferred {
            node, guarantee, ..
        } => {
            let node = name(node);
            let guarantee = guarantee_text(*guarantee);
            format!("{node} may not serve {client} yet ({guarantee}): the request waits").into()
        }
        ReadRepeated {
            from, to, pause, ..
        } => {
            let from = name(from);
            let to = name(to);
            let client = ctx.subject();
            if *pause == SimDuration::ZERO {
                client.then(format!(
                    " found nothing at {from}: the read goes to the {}",
                    ctx.leader
                ))
            } else {
                client.then(format!(
                    " found nothing at {from} and waited {pause}: the read goes to {to}"
                ))
            }
        }
        EventKind::AttemptFailed { outcome, .. } => {
            let error = match outcome {
                OperationOutcome::TimedOut { .. } => "timed out",
                _ if outcome.is_refusal() => "was refused",
                _ => "lost its connection",
            };
            format!("the write of {client} {error}, and will be sent again").into()
        }
        EventKind::WriteRepeated {
            to,
            attempt,
            has_key,
            ..
        } => {
            let key = if *has_key {
                "with the same"
            } else {
                "without an"
            };
            format!(
                "attempt {attempt} of {client} goes to {}, {key} idempotency key",
                name(to)
            )
            .into()
        }
        EventKind::ClientMessageDropped {
            client,
            node,
            message,
            partition,
            ..
        } => {
            let client = names.client(*client);
            let message = match message {
                ClientMessage::Request => format!("the request of {client} to {}", name(node)),
                ClientMessage::Answer => format!("the answer of {} to {client}", name(node)),
            };
            match partition {
                Some(id) => format!("{} dropped {message}", partition_name(*id)).into(),
                None => format!("{message} was lost").into(),
            }
        }
        EventKind::DropOrdered { client, message } => {
            let client = names.client(*client);
            match message {
                ClientMessage::Request => {
                    format!("the next request of {client} will be lost").into()
                }
                ClientMessage::Answer => format!("the next answer to {client} will be lost").into(),
            }
        }
        EventKind::ProgramPrinted { node, text } => {
            let lines: Vec<&str> = text.lines().collect();
            format!("{} printed: {}", name(node), lines.join(" | ")).into()
        }
        EventKind::ProgramFailed(failure) => {
            format!("the program failed at {}: {failure}", name(&failure.node)).into()
        }
        EventKind::ReadBack { node, .. } => format!(
            "{} refused the retry of {client}, who found their own write there",
            name(node)
        )
        .into(),
        SessionMoved { client, from, to } => {
            let client = names.client(*client);
            let from = name(from);
            let to = name(to);
            format!("session of {client}: {from} is down, {to} serves it now").into()
        }
        Discarded {
            node,
            write: gone,
            why,
            instead,
            ..
        } => {
            let node = name(node);
            let gone = write(gone);
            let others = ctx.others;
            let now = instead.as_ref().map_or_else(|| "nothing".into(), write);
            let reason = format!(": {others} did not have it; now ");
            match why {
                DiscardReason::Resynced => {
                    phrase![node, " gave up ", gone, reason, now]
                }
                DiscardReason::RolledBack => {
                    let keeps_file = ctx.names.scenario().system == Some(DatabaseSystem::Mongodb);
                    let whither = if keeps_file { " into a file" } else { "" };
                    phrase![node, " rolled back ", gone, whither, reason, now]
                }
                DiscardReason::CleanedUp => {
                    phrase![node, " deleted ", gone, ": it no longer replicates the key"]
                }
                DiscardReason::NoLongerShown => phrase![node, " no longer shows ", gone],
                DiscardReason::Crashed if names.scenario().settings.program().is_some() => {
                    phrase![node, " lost ", gone, " from its memory"]
                }
                DiscardReason::Crashed => {
                    phrase![node, " lost ", gone, " from its memory; the disk has ", now]
                }
            }
        }
        Replication { node, news } => replication_text(name(node), *news, ctx),
        HintStored {
            holder,
            target,
            key,
            write,
            ..
        } => {
            phrase![
                name(holder),
                " keeps ",
                ctx.write_of(*key, *write),
                " for ",
                name(target)
            ]
        }
        HintDelivered {
            holder,
            target,
            key,
            write,
        } => {
            phrase![
                name(holder),
                " handed ",
                ctx.write_of(*key, *write),
                " back to ",
                name(target)
            ]
        }
        HintExpired {
            holder,
            target,
            key,
            write,
        } => {
            let holder = name(holder);
            let target = name(target);
            let write = ctx.write_of(*key, *write);
            phrase![
                holder,
                " threw away ",
                write,
                format!(", kept for {target}: it was too old to be safe")
            ]
        }
        LivenessChanged { by, about, belief } => {
            let belief = if *belief == Liveness::Up {
                "up"
            } else {
                "down"
            };
            format!("{} believes {} is {belief}", name(by), name(about)).into()
        }
        EventKind::JobWaits {
            between: [one, other],
            wait,
        } => format!(
            "replication between {} and {} broke off, and resumes in {wait}",
            name(one),
            name(other)
        )
        .into(),
        Purged { node, key, write } => {
            let node = name(node);
            let key = names.key(*key);
            let key = ctx.detail.with_version(key, ctx.number(*write));
            format!("{node} forgot the deletion of {key}: the grace period is over").into()
        }
        Dropped {
            from,
            to,
            kind,
            carries,
            reason,
            ..
        } => {
            let cargo = match (kind, carries) {
                (MessageKind::Write | MessageKind::Stream, Some(carried)) => write(carried),
                (MessageKind::Repair, Some(carried)) => phrase!["repair with ", write(carried)],
                (kind, Some(carried)) if kind.is_gossip() || *kind == MessageKind::Hint => {
                    phrase![kind.name(), " with ", write(carried)]
                }
                (kind, _) => kind.name().into(),
            };
            let to = name(to);
            let why = match reason {
                DropReason::Lost => "the link lost it".to_owned(),
                DropReason::Partition(id) => format!("{} stopped it", partition_name(*id)),
                DropReason::Down => format!("{to} is down"),
                DropReason::InboxFull => format!("{to} is frozen and its queue is full"),
                DropReason::NoMember => "one of them has left the cluster".to_owned(),
                DropReason::Expired => format!("{to} dropped it after too long a wait"),
            };
            phrase![name(from), "→", to, " ", cargo, ": ", why]
        }
        PartitionStarted { .. } => ctx.partition.as_str().into(),
        PartitionHealed { id, dropped } => format!(
            "{} healed; it had stopped {}",
            partition_name(*id),
            pluralize(*dropped, "message")
        )
        .into(),
        EventKind::NodeFault { node, fault, count } => {
            format!("{} {}", name(node), node_fault_text(*fault, *count)).into()
        }
        EventKind::MessageFault {
            from, to, fault, ..
        } => {
            let message = format!("the message {}→{}", name(from), name(to));
            match fault {
                MessageFault::Deliver => format!("the user delivered {message} at once").into(),
                MessageFault::Drop => format!("the user dropped {message}").into(),
                MessageFault::Duplicate => format!("the user duplicated {message}").into(),
                MessageFault::Hold => format!("the user holds {message}").into(),
                MessageFault::Delay(span) => format!("the user delayed {message} by {span}").into(),
            }
        }
        EventKind::Membership { node, news } => member_news_text(name(node), *news).into(),
        ConfigChanged(command) => config_phrase(command, names),
        EventKind::Cache(event) => cache_line_text(event, ctx.detail, names),
        Asked {
            client,
            node,
            key,
            action,
            ..
        } => {
            let client = names.client(*client);
            let key = names.key(*key);
            format!("{client} asked {} to {} {key}", name(node), action.verb()).into()
        }
        Sent { from, to, kind, .. } => {
            format!("{}→{} {}: sent", name(from), name(to), kind.name()).into()
        }
        Delivered { from, to, kind, .. } => {
            format!("{}→{} {}: delivered", name(from), name(to), kind.name()).into()
        }
        Queued { to, .. } => format!("a message waits at {}, which is frozen", name(to)).into(),
    }
}

/// Returns what a client did in a write, such as `wrote x=jam (v2)`.
fn write_text(version: &Version, ctx: &EventContext<'_>) -> Phrase {
    let key = ctx.names.key(version.key);
    let number = format!("v{}", version.number);
    let text = match &version.value {
        Value::Tombstone => format!("deleted {key}"),
        Value::Update(update) => match &**update {
            CrdtUpdate::Increment(amount) => format!("added {amount} to {key}"),
            CrdtUpdate::Decrement(amount) => format!("took {amount} from {key}"),
            CrdtUpdate::Add(value) => format!("added {value} to {key}"),
            CrdtUpdate::Remove(value) => format!("removed {value} from {key}"),
        },
        value => return phrase!["wrote ", ctx.assignment(version.key, value, number)],
    };
    ctx.detail.with_version(text, number).into()
}

fn answered_text(outcome: &OperationOutcome, ctx: &EventContext<'_>) -> Phrase {
    let client = ctx.client();
    let names = ctx.names;
    let place = ctx
        .operation
        .map_or("a replica", |operation| names.node(operation.node));
    // The key is named only if the run has several.
    let key = match ctx.operation {
        Some(operation) if names.key_count() > 1 => Some(names.key(operation.key)),
        _ => None,
    };
    match outcome {
        OperationOutcome::Written(write) => {
            phrase![place, " acknowledged ", ctx.write(*write), " to ", client]
        }
        OperationOutcome::Found(held) => {
            let key = key.map_or_else(String::new, |key| format!("{key}="));
            let staleness = ctx
                .operation
                .and_then(|operation| operation.staleness.as_ref());
            let stale = staleness.map_or_else(Phrase::default, |staleness| {
                let versions = pluralize(staleness.versions, "version");
                let lead = match ctx.detail {
                    Detail::Full => "  ",
                    Detail::Brief => ". That is ",
                };
                phrase![lead, Phrase::trouble("STALE"), ": ", versions, " behind"]
            });
            let place = match ctx.operation {
                Some(read) if read.cached.is_some() => "the cache".to_owned(),
                Some(read) if read.source != read.node => {
                    format!("{} through {place}", names.node(read.source))
                }
                _ => place.to_owned(),
            };
            let values = values_text(held);
            phrase![ctx.subject(), " read ", key, values, " at ", place, stale]
        }
        OperationOutcome::Waited {
            write,
            replicas,
            wanted,
        } => {
            let enough = if replicas < wanted {
                "; the write stays"
            } else {
                ""
            };
            let write = ctx.write(*write);
            phrase![
                ctx.subject(),
                " waited for ",
                write,
                format!("; replicas that have it: {replicas} of {wanted}{enough}")
            ]
        }
        _ => {
            let act = ctx
                .operation
                .and_then(|operation| operation.failed_action.as_ref());
            let (verb, kind) = act.map_or(("operation", OperationKind::Write), |act| {
                (act.verb(), act.kind())
            });
            let key = key.map_or_else(String::new, |key| format!(" of {key}"));
            let reason = outcome_text(outcome, place, kind, names).with_code();
            let effect = effect_text(outcome, kind);
            let has_server = !matches!(
                outcome,
                OperationOutcome::Sql(SqlError::NoServer)
                    | OperationOutcome::Mongo(MongoError::NoPrimaryFound)
            );
            let place = if has_server {
                format!(" at {place}")
            } else {
                String::new()
            };
            phrase![
                format!("{verb}{key} by {client}{place} failed: "),
                reason,
                effect
            ]
        }
    }
}

#[expect(clippy::too_many_lines, reason = "one arm for each event")]
fn replication_text(node: &str, event: ReplicationEvent, ctx: &EventContext<'_>) -> Phrase {
    let name = |node| ctx.names.node(node);
    let text = match event {
        BecamePrimary {
            term, offset, how, ..
        } => {
            let how = match how {
                PromotionCause::Promoted if ctx.detail == Detail::Brief => " by hand",
                PromotionCause::Elected if ctx.detail == Detail::Brief => " by election",
                PromotionCause::Promoted => ", the user promoted it",
                PromotionCause::FailedOver => ", a monitor promoted it",
                PromotionCause::TookOver => ", its predecessor handed over",
                PromotionCause::Elected => ", the others elected it",
                PromotionCause::Restarted => ", its configuration says so",
                PromotionCause::Detached => ", but only of its own data",
            };
            let line = format!("{node} became {}{how}", ctx.leader);
            ctx.with_internals(line, format_args!(": term {term}, from offset {offset}"))
        }
        BecameReplica { of: Some(of), .. } => format!("{node} became a replica of {}", name(of)),
        BecameReplica { of: None, .. } => {
            format!("{node} stepped down: no majority, or a later term")
        }
        Resynced {
            from,
            how: Full,
            offset,
            ..
        } => ctx.with_internals(
            format!("{node} copied everything from {} (full resync)", name(from)),
            format_args!(", offset {offset}"),
        ),
        Resynced {
            from,
            how: Partial { missed: 0 },
            ..
        } => {
            format!("{node} is connected to {}: it missed nothing", name(from))
        }
        Resynced {
            from,
            how: Partial { missed },
            offset,
            ..
        } => ctx.with_internals(
            format!(
                "{node} got {missed} bytes from {} (partial resync)",
                name(from)
            ),
            format_args!(", offset {offset}"),
        ),
        RegionResynced {
            from, how: Full, ..
        } => format!("{node} copied all of {}'s region", name(from)),
        RegionResynced {
            from,
            how: Partial { missed: 0 },
            ..
        } => {
            format!(
                "{node} takes writes from {}'s region: it missed nothing",
                name(from)
            )
        }
        RegionResynced {
            from,
            how: Partial { missed },
            ..
        } => {
            format!(
                "{node} takes writes from {}'s region again: {missed} bytes came late",
                name(from)
            )
        }
        Suspected { node: other } => format!("monitor at {node} believes {} is down", name(other)),
        Trusted { node: other } => format!("monitor at {node} reaches {} again", name(other)),
        AgreedDown {
            node: other,
            agreeing,
        } => {
            format!(
                "monitor at {node}: {agreeing} agree that {} is down",
                name(other)
            )
        }
        Authorised { term, votes } => ctx.with_internals(
            format!(
                "monitor at {node} may fail over: {}",
                pluralize(u64::from(votes), "vote")
            ),
            format_args!(", term {term}"),
        ),
        NoCandidate { term } => ctx.with_internals(
            format!("monitor at {node} finds no replica to promote"),
            format_args!(" in term {term}"),
        ),
        StartedFullResync { replica, duration } => {
            format!(
                "{node} begins to copy all its data for {}; that takes {duration}",
                name(replica)
            )
        }
        ReplicationEvent::CatchingUp { from } => {
            format!(
                "{node} has won the election, and first copies what {} has",
                name(from)
            )
        }
        ReplicationEvent::TooStale { source } => {
            format!(
                "{node} is too stale: the oplog of {} no longer has what it lacks",
                name(source)
            )
        }
        ReplicationEvent::AwaitsSuccessor => {
            format!("{node} refuses writes, and shuts down once a secondary has caught up")
        }
        ReplicationEvent::AwaitsReplicas { timeout } => {
            format!(
                "{node} pauses writes, and waits up to {timeout} for its replicas before it shuts down"
            )
        }
        ReplicationEvent::AskedForPreVotes => {
            format!("{node} asks whether the others would elect it")
        }
        StartedElection { term } => ctx.with_internals(
            format!("{node} stands for election"),
            format_args!(" in term {term}"),
        ),
        ReplicationEvent::Sql(event) => {
            return sql_event_text(node, event, ctx.names, |write| ctx.write(write));
        }
        ReplicationEvent::Expired { key } => {
            format!("{node} deleted {}, which has expired", ctx.names.key(key))
        }
        Saved { offset } => ctx.with_internals(
            format!("{node} saved a snapshot"),
            format_args!(", offset {offset}"),
        ),
    };
    text.into()
}

/// Returns what happened to a replica, as words that follow its name in a sentence. `count` is the
/// number of lost hints or of waiting messages.
fn node_fault_text(fault: NodeFault, count: u32) -> String {
    match (fault, count) {
        (NodeFault::Crash, 0) => "crashed".into(),
        (NodeFault::Crash, 1) => "crashed, and a hint in its memory is gone".into(),
        (NodeFault::Crash, _) => format!("crashed, and {count} hints in its memory are gone"),
        (NodeFault::Stop, _) => "shut down, and saved all its data".into(),
        (NodeFault::Restart, _) => "is up again".into(),
        (NodeFault::Destroy, 0) => "lost its disk".into(),
        (NodeFault::Destroy, 1) => "lost its disk, and a hint with it".into(),
        (NodeFault::Destroy, _) => format!("lost its disk, and {count} hints with it"),
        (NodeFault::Freeze, _) => "froze".into(),
        (NodeFault::Thaw, 1) => "thawed: 1 message had waited".into(),
        (NodeFault::Thaw, _) => format!("thawed: {count} messages had waited"),
    }
}
