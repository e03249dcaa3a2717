//! Notes the causes that are no messages: orders and settings, clocks and timestamps, what a write had
//! seen, and what a replica has decided by itself.

use std::sync::Arc;

use laggard_explain::{
    cause::stamp_texts,
    sentences::{CommandWords, cache_message_noun, tampering_label},
};
use laggard_preset::settings::ChangeWords;
use laggard_run::{
    LoggedCommand,
    check::LossReason,
    script::{has_given, step_command},
};
use laggard_sim::{
    DisplayNames, EventKind, Fact, NodeId, OperationId, SimDuration,
    action::{Command, MessageFault, SettingChange},
    cache::CacheCommand,
    data::{ClockKind, Version},
    protocol::{
        CoordinatorAction,
        primary::{MemberRole, PromotionCause, ReplicationEvent},
        sql::{ReplicationFault, SqlEvent},
    },
};

use super::{Recorder, Step};
use crate::command_label::{command_label, replaces_label};
use crate::diagram::{
    Selection,
    model::{Actor, Banner, Content, Order, Sign, Values},
};

impl Recorder {
    /// Gives a row to each clock that is wrong from the start.
    pub(super) fn record_wrong_clocks(&mut self) {
        if self.selection == Selection::Copies {
            return;
        }
        let view = self.simulation().view();
        for (node, replica) in self.simulation().node_ids().zip(&view.replicas) {
            let offset = replica.skew;
            if offset != 0 {
                self.add_banner(wrong_clock(node, offset, &view.names));
            }
        }
    }

    /// Gives a row to the command of this step, unless its facts have rows of their own.
    pub(super) fn record_command(&mut self, step: Step<'_>) {
        let Some(logged) = self.command_of(step) else {
            return;
        };
        self.record_act(logged);
        let Some(banner) = self.banner_of(logged, step) else {
            return;
        };
        // A key that is pressed several times leaves one row, with the last value.
        let earlier = step.judged.logged_at(logged.position.step);
        if earlier.is_some_and(|earlier| replaces_label(logged, earlier))
            && let Some(last) = self.trace.events.last_entry()
            && matches!(last.get().row.banner, Some(Banner::Setting(_)))
            && last.get().row.position.step == logged.position.step
        {
            last.remove();
        }
        self.add_banner(banner);
    }

    /// Returns the command that this step has applied, if commands are drawn.
    fn command_of<'a>(&self, step: Step<'a>) -> Option<&'a LoggedCommand> {
        if self.selection == Selection::Copies {
            return None;
        }
        step.judged.logged_at(self.position().step)
    }

    /// Returns true if this step is a command for one message. A fault that has waited for its message
    /// has had a row already.
    pub(super) fn is_by_command(&self, step: Step<'_>) -> bool {
        let logged = self.command_of(step);
        logged.is_some_and(|logged| matches!(logged.command, Command::Message { .. }))
    }

    /// Begins the next act of the script, if `logged` is its first command.
    fn record_act(&mut self, logged: &LoggedCommand) {
        let scenario = Arc::clone(self.simulation().scenario());
        let rest = scenario.script.get(self.passed_steps..).unwrap_or_default();
        let Some(index) = rest.iter().position(|step| has_given(step, logged)) else {
            return;
        };
        self.passed_steps += index + 1;
        let since_command = rest[..index].iter().rev();
        let mut own = since_command.take_while(|step| step_command(step).is_none());
        if let Some(heading) =
            (rest[index].act.as_ref()).or_else(|| own.find_map(|step| step.act.as_ref()))
        {
            self.add_banner(Banner::Act(heading.to_string()));
        }
    }

    fn banner_of(&self, logged: &LoggedCommand, step: Step<'_>) -> Option<Banner> {
        let label = || command_label(step.judged, logged).to_string();
        let name = |node: &NodeId| self.simulation().names().node(*node).to_owned();
        let has_promoted = step
            .facts
            .iter()
            .any(|fact| is_promotion_by_hand(&fact.kind));
        Some(match &logged.command {
            // The heading states the settings with which the story begins.
            Command::Set(_) | Command::SetClient { .. } if self.trace.operations.is_empty() => {
                return None;
            }
            Command::Set(change @ SettingChange::Cache(_)) => {
                Banner::Setting(ChangeWords::new(change, &self.simulation().names()).predicate())
            }
            Command::Set(_)
            | Command::SetClient { .. }
            | Command::SetLink { .. }
            | Command::Skew { offset: 0, .. } => Banner::Setting(label()),
            Command::Skew { node, offset } => {
                wrong_clock(*node, *offset, &self.simulation().names())
            }
            Command::Copy(copy) if self.shows(copy.key) => {
                tampering("copy", name(&copy.to), copy.fault)
            }
            Command::Promote(..) if has_promoted => return None,
            Command::Promote(..) | Command::Admin(..) | Command::Repair(_) => {
                Banner::Order(Order {
                    lead: "operator:".to_owned(),
                    predicate: label(),
                    ..Order::default()
                })
            }
            Command::Cache(CacheCommand::Fault(fault)) => {
                let names = self.simulation().names();
                let cache = fault.cache.and_then(|cache| names.cache_name(cache));
                let receiver = match cache {
                    _ if fault.message.is_for_store() => "the store",
                    Some(name) => name,
                    None => "the cache",
                };
                tampering(
                    cache_message_noun(fault.message, true),
                    receiver.to_owned(),
                    fault.fault,
                )
            }
            _ => return None,
        })
    }

    /// Gives a row to the order to delay, hold or drop a message of the kind `noun`.
    pub(super) fn record_tampering(&mut self, noun: &str, to: NodeId, fault: MessageFault) {
        let to = self.simulation().names().node(to).to_owned();
        self.add_banner(tampering(noun, to, fault));
    }

    /// Returns the level of the request in `fact`, unless it is that of the cluster.
    pub(super) fn own_level(&self, fact: &EventKind) -> Option<Sign> {
        let EventKind::Asked { level, action, .. } = fact else {
            return None;
        };
        let settings = self.simulation().settings();
        let usual = if action.is_read() {
            settings.read_level
        } else {
            settings.write_level
        };
        (*level != usual).then(|| Sign::Reason(format!("level {level}"), None))
    }

    /// Adds to the row of each new version what decides its fate: the siblings that its client had
    /// seen, or a timestamp that is not the true time.
    pub(super) fn record_reasons_of_writes(&mut self, step: Step<'_>) {
        for fact in step.facts {
            if let EventKind::Accepted {
                op,
                node,
                ref version,
            } = fact.kind
                && self.selection != Selection::Copies
                && self.shows(version.key)
                && let Some(reason) = self.reason_of_write(op, version, step)
            {
                self.add_to_write(op, node, reason);
            }
        }
    }

    fn reason_of_write(&self, op: OperationId, version: &Version, step: Step<'_>) -> Option<Sign> {
        let settings = self.simulation().settings();
        let rule = settings.conflict_resolution(version.key);
        if settings.is_crdt(version.key) {
            return None;
        }
        if rule.keeps_siblings() {
            let initial = step.judged.ledger().initial_version(version.key);
            let earlier = self.versions.values().map(Arc::as_ref).chain(initial);
            let mut seen: Vec<&Version> = Vec::new();
            for other in earlier.filter(|it| it.key == version.key && it.id < version.id) {
                if version.covers(other) && !seen.iter().any(|newer| newer.covers(other)) {
                    seen.retain(|older| !other.covers(older));
                    seen.push(other);
                }
            }
            let content = Content {
                key: version.key,
                values: Values::Held(seen.iter().map(|it| it.value.clone()).collect()),
            };
            return Some(Sign::Reason("had seen".to_owned(), Some(content)));
        }
        // A write may be stamped at any time between its request and now.
        let request = step.judged.history().operation(op)?.invoked.time();
        let [first, last] = [request, self.position().time]
            .map(|time| i64::try_from(time.as_nanos()).unwrap_or(i64::MAX));
        let error = SimDuration(
            version
                .stamp
                .time
                .abs_diff(version.stamp.time.clamp(first.min(last), last)),
        );
        let is_wrong = settings.clocks != ClockKind::Lamport && error >= SimDuration::millis(100);
        (rule.uses_timestamps() && is_wrong).then(|| {
            let [stamp, _] = stamp_texts([version.stamp; 2], settings.clocks);
            Sign::Reason(format!("stamp {stamp}"), None)
        })
    }

    /// Adds `sign` to the row of this step in which `node` takes the write of `op`.
    fn add_to_write(&mut self, op: OperationId, node: NodeId, sign: Sign) {
        let replica = Actor::Replica(node);
        let step = self.position().step;
        let rows = self.trace.events.values().rev().map(|event| &event.row);
        let row = rows
            .take_while(|row| row.position.step == step)
            .find(|row| {
                row.request == Some(op) || row.signs.iter().any(|(actor, _)| *actor == replica)
            });
        if let Some(row) = row.map(|row| row.id).and_then(|id| self.row_mut(id)) {
            row.signs.push((replica, sign));
        }
    }

    /// Returns the timestamps of a write that last-write-wins has dropped, and of the one that has won.
    pub(super) fn deciding_stamps(&self, lost: &Version, step: Step<'_>) -> Option<Sign> {
        let settings = self.simulation().settings();
        let record = step.judged.ledger().record(lost.key, lost.id)?;
        // The row of the loss names the write that has replaced the last copy.
        let stored = step.facts.iter().filter_map(|fact| match fact.kind {
            EventKind::Stored { write, .. } => self.shown_version(Some(write)),
            _ => None,
        });
        let mut stored = stored.filter(|it| it.key == lost.key && it.stamp > lost.stamp);
        let first = self.shown_version(Some(record.dropped_for?.winner));
        let winner = stored.next_back().or(first)?;
        let [own, other] = stamp_texts([lost.stamp, winner.stamp], settings.clocks);
        let text = match record.loss_reason() {
            _ if !settings.conflict_resolution(lost.key).uses_timestamps() => return None,
            LossReason::Concurrent | LossReason::ClockSkew if lost.stamp < winner.stamp => {
                format!("stamp {own} < {other}")
            }
            LossReason::EqualStamps => "same stamp, lower value".to_owned(),
            LossReason::DeleteWins => "same stamp as the delete".to_owned(),
            _ => return None,
        };
        Some(Sign::Reason(text, None))
    }

    /// Returns whom a replica follows, unless that is the only primary or the leader of its region, as
    /// one would assume.
    pub(super) fn source_of_replica(&self, node: NodeId) -> Option<Sign> {
        let view = self.simulation().view();
        let leads = |node: NodeId| {
            let role = view.replica(node).role;
            role.is_some_and(|role| role.is_running && role.kind.takes_writes())
        };
        let replica = view.replica(node);
        let source = match (&replica.sql, &replica.member) {
            _ if leads(node) => return None,
            (Some(sql), _) => sql.follows,
            (None, Some(member)) => match member.role {
                MemberRole::Replica { of } => member.source.or(of),
                MemberRole::Primary => return None,
            },
            (None, None) => return None,
        };
        let leaders = self.simulation().node_ids().filter(|node| leads(*node));
        let name = match source {
            Some(source)
                if leaders.eq([source]) || (leads(source) && view.settings.regions().is_some()) =>
            {
                return None;
            }
            Some(source) => view.replica_name(source),
            None => "nobody",
        };
        Some(Sign::Reason(
            format!("{} follows {name}", replica.name),
            None,
        ))
    }

    /// Returns what a replica has decided in `fact`. A note explains less than a decision.
    pub(super) fn decision(&self, fact: &Fact) -> Option<(NodeId, Sign)> {
        if self.selection == Selection::Copies {
            return None;
        }
        let name = |node: NodeId| self.simulation().names().node(node).to_owned();
        let leads = |node: NodeId| {
            let state = self.state.actors.get(&Actor::Replica(node));
            let role = state.and_then(|state| state.role);
            role.is_some_and(|role| role.kind.takes_writes())
        };
        let decided = |node, text: &str| Some((node, Sign::Decision(text.to_owned())));
        match fact.kind {
            EventKind::HintStored {
                holder,
                target,
                key,
                write,
                ..
            } if self.shows(key) => {
                let version = self.shown_version(Some(write));
                let content = version.map(|it| Content::single(key, it.value.clone()));
                Some((holder, Sign::Hint(content, name(target))))
            }
            EventKind::HintExpired { holder, key, .. } if self.shows(key) => {
                decided(holder, "drops an old hint")
            }
            EventKind::Deferred { op, node, .. } if self.is_awaited(op) => {
                decided(node, "waits to catch up")
            }
            EventKind::CoordinatorActed {
                op,
                node,
                action:
                    CoordinatorAction::StoodIn {
                        node: other,
                        instead_of,
                    },
                ..
            } if self.is_awaited(op) => {
                let text = format!("uses {} in place of {}", name(other), name(instead_of));
                Some((node, Sign::note(text)))
            }
            EventKind::Replication { node, .. } if is_promotion_by_hand(&fact.kind) => {
                Some((node, Sign::Reason("by an operator".to_owned(), None)))
            }
            EventKind::Replication { node, event } => match event {
                ReplicationEvent::Suspected { node: other } if leads(other) => {
                    Some((node, Sign::note(format!("suspects {}", name(other)))))
                }
                ReplicationEvent::BecameReplica {
                    of: Some(primary), ..
                }
                | ReplicationEvent::Sql(SqlEvent::Repointed { primary }) => {
                    Some((node, Sign::note(format!("follows {}", name(primary)))))
                }
                ReplicationEvent::TooStale { .. } => decided(node, "is too far behind to copy"),
                ReplicationEvent::Sql(event) => decided(node, sql_decision(event)?),
                _ => None,
            },
            _ => None,
        }
    }
}

fn is_promotion_by_hand(fact: &EventKind) -> bool {
    matches!(
        fact,
        EventKind::Replication {
            event: ReplicationEvent::BecamePrimary {
                how: PromotionCause::Promoted,
                ..
            },
            ..
        }
    )
}

fn wrong_clock(node: NodeId, offset: i64, names: &DisplayNames) -> Banner {
    let words = CommandWords::of(&Command::Skew { node, offset }, names);
    Banner::Clock(Order {
        lead: String::new(),
        subject: names.node(node).to_owned(),
        predicate: words.label.predicate,
    })
}

fn tampering(noun: &str, receiver: String, fault: MessageFault) -> Banner {
    Banner::Order(Order {
        lead: format!("{noun} to"),
        subject: receiver,
        predicate: tampering_label(fault),
    })
}

fn sql_decision(event: SqlEvent) -> Option<&'static str> {
    Some(match event {
        SqlEvent::Failed(ReplicationFault::GaveUp) => "gives up connecting",
        SqlEvent::Failed(ReplicationFault::Diverged) => "stops: logs have diverged",
        SqlEvent::Failed(ReplicationFault::UnknownPosition) => "stops: GTID not in the log",
        SqlEvent::DiscardedRelayLog { .. } => "discards its relay log",
        SqlEvent::Failed(ReplicationFault::LogRemoved) => "stops: the log is removed",
        SqlEvent::Failed(ReplicationFault::DuplicateKey) => "stops: duplicate key",
        SqlEvent::Failed(ReplicationFault::MissingRow) => "stops: row not found",
        SqlEvent::Failed(ReplicationFault::OutOfOrder) => "stops: out of order",
        SqlEvent::CommitCancelled { .. } => "cancels a commit's wait",
        SqlEvent::SemiSyncSuspended => "stops waiting for acks",
        SqlEvent::SemiSyncResumed => "waits for acks again",
        SqlEvent::QueryBlocksApply => "waits for a long query",
        SqlEvent::StartRefused => "refuses to start",
        SqlEvent::RewindFailed => "cannot be rewound",
        SqlEvent::LostEtcd => "loses etcd",
        SqlEvent::TooFarBehind => "is too far behind to lead",
        SqlEvent::LacksVote { .. } => "lacks a vote to lead",
        _ => return None,
    })
}
