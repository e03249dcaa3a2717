//! Finds the latest notable event of a run, for the caption. `sentences::News` has the words.
//!
//! The event is the newest of the last anomaly, operation, fault and promotion. If it has led to a
//! notable state, such as a conflict or convergence, that state is reported instead. A busy run
//! reports totals.

use std::sync::{Arc, PoisonError};

use laggard_run::check::{
    Anomaly, AnomalyKind,
    run_history::{Fault, FaultKind, RunOperation},
};
use laggard_sim::{
    NodeId, OperationOutcome, RunPosition, SimDuration, SimTime,
    action::NodeStatus,
    data::CausalOrder,
    protocol::{ReplicaRole, sql::ProcessState},
};

use super::{
    network_news::slowed_link,
    write_facts::{is_acknowledged_write, written_version},
};
use crate::{
    Snapshot,
    sentences::{Contents, Laggard, LinkTopic, MissedWrite, News, Totals},
    snapshot::cache::BusyNews,
};
use laggard_explain::{
    cause::{Cause, Promotion, promotions},
    sentences::{CopyState, outcome_text},
};

/// A run is busy if this many operations began within the last [`BUSY_WINDOW`].
const BUSY_OPERATIONS: usize = 12;
const BUSY_WINDOW: SimDuration = SimDuration::secs(2);
/// The caption of a busy run stays for this time, and longer if the clock runs fast.
const BUSY_PERIOD: SimDuration = SimDuration::secs(1);
/// The caption of a busy run begins with a fault for this long after the fault.
const FAULT_NEWS_TIME: SimDuration = SimDuration::secs(3);
/// The limit for each search backwards, which keeps a caption cheap.
const MAX_LOOKBACK: usize = 64;
/// If a key has more copies than this, a caption counts the replicas instead of naming one.
const MAX_NAMED_COPIES: usize = 9;

#[derive(Clone, Copy)]
enum Event<'a> {
    Anomaly(&'a Anomaly),
    Operation(&'a RunOperation),
    Fault(&'a Fault),
    Promotion(Promotion),
}

impl Event<'_> {
    fn at(self) -> RunPosition {
        match self {
            Self::Anomaly(anomaly) => anomaly.position,
            Self::Operation(operation) => match (operation.returned, &operation.attempts) {
                (Some(returned), _) => returned.position,
                (None, Some(attempts)) => attempts.changed,
                (None, None) => operation.invoked.position,
            },
            Self::Fault(fault) => fault.position.position,
            Self::Promotion(promotion) => promotion.position,
        }
    }
}

impl Snapshot {
    /// Returns the latest notable event of the run.
    pub fn news(&self) -> News {
        if self.is_busy() {
            return self.busy_news();
        }
        let event = self.latest_event();
        let news = match event {
            Some(event) => self
                .state_after(event)
                .unwrap_or_else(|| self.event_news(event)),
            None => self.start_news(),
        };
        let step = event.map_or(0, |event| event.at().step);
        match self.cache_news(&news, step) {
            Some(of_cache) => News::Cache(Box::new(of_cache)),
            None => news,
        }
    }

    /// Returns the step of the event that [`Self::news`] reports, or 0 if nothing has happened.
    pub fn news_step(&self) -> u64 {
        let of_store = self.latest_event().map_or(0, |event| event.at().step);
        let of_cache = self
            .latest_cache_event()
            .map_or(0, |event| event.position.step);
        of_store.max(of_cache)
    }

    /// Returns true while the clock runs and too much happens to report each event.
    pub fn is_busy(&self) -> bool {
        if !self.is_running() {
            return false;
        }
        let now = self.run.position().time;
        let earlier = self
            .operations
            .operations
            .iter()
            .rev()
            .nth(BUSY_OPERATIONS - 1);
        self.run.simulation().workload_running()
            || earlier.is_some_and(|operation| now.since(operation.invoked.time()) <= BUSY_WINDOW)
    }

    fn latest_event(&self) -> Option<Event<'_>> {
        let operations = self.operations.operations.iter().rev().take(MAX_LOOKBACK);
        let operation = operations
            .map(Event::Operation)
            .max_by_key(|event| event.at());
        let promotion = promotions(&self.run)
            .next_back()
            .filter(|promotion| self.is_leader(promotion.node));
        // If several events share a step, the last one in this list is reported.
        let events = [
            operation,
            self.latest_fault().map(Event::Fault),
            promotion.map(Event::Promotion),
            self.latest_reported_anomaly().map(Event::Anomaly),
        ];
        events
            .into_iter()
            .flatten()
            .max_by_key(|event| event.at().step)
    }

    fn latest_fault(&self) -> Option<&Fault> {
        let mut faults = self.operations.faults.iter().rev().take(MAX_LOOKBACK);
        faults.find(|fault| match &fault.kind {
            FaultKind::Turned(command) => slowed_link(command).is_some(),
            _ => true,
        })
    }

    /// Returns the latest anomaly to report. Failed operations and split brain are left out,
    /// because they have their own captions.
    fn latest_reported_anomaly(&self) -> Option<&Anomaly> {
        let is_reported = |anomaly: &&Arc<Anomaly>| match anomaly.kind {
            AnomalyKind::Unavailable | AnomalyKind::SplitBrain => false,
            _ => !self.is_unnoticeable(anomaly),
        };
        let anomalies = self.run.ledger().anomalies();
        let last = anomalies
            .iter()
            .rev()
            .take(MAX_LOOKBACK)
            .find(is_reported)?;
        let in_step = anomalies.in_step(last.position.step).filter(is_reported);
        let rank = |anomaly: &&Arc<Anomaly>| {
            let is_main = matches!(
                anomaly.kind,
                AnomalyKind::LostWrite | AnomalyKind::StaleRead
            );
            (is_main, anomaly.key == self.focus)
        };
        in_step.max_by_key(rank).map(Arc::as_ref)
    }

    /// Returns true if a replica shows a write without an earlier one of the same key, which the
    /// write replaces anyway. Only a client that asked for that order has reason to complain.
    fn is_unnoticeable(&self, anomaly: &Anomaly) -> bool {
        let (AnomalyKind::Broken(guarantee), Some((earlier_key, _))) =
            (anomaly.kind, anomaly.dependency)
        else {
            return false;
        };
        let client = anomaly
            .client
            .and_then(|id| self.view.clients.get(id.index()));
        let was_asked = client.is_some_and(|it| it.policy.guarantees.contains(&guarantee));
        earlier_key == anomaly.key && !was_asked && !self.view.settings.is_crdt(anomaly.key)
    }

    fn start_news(&self) -> News {
        let value = match self.convergence.groups.as_slice() {
            [(held, _)] => Some(self.held_text(self.focus, held)),
            _ => None,
        };
        News::Start {
            copies: self.convergence.copies,
            has_others: self.convergence.copies < self.view.replicas.len(),
            value,
        }
    }

    /// Returns the present state of the cluster, if it says more than the latest event.
    fn state_after(&self, event: Event<'_>) -> Option<News> {
        match event {
            Event::Anomaly(anomaly) if anomaly.kind == AnomalyKind::LostWrite => None,
            Event::Anomaly(anomaly) if anomaly.kind == AnomalyKind::LostUpdate => None,
            Event::Anomaly(anomaly) if anomaly.kind == AnomalyKind::CountedTwice => None,
            // With two leaders, writes in the wrong order are only a symptom.
            Event::Anomaly(Anomaly {
                kind: AnomalyKind::Broken(guarantee),
                ..
            }) if !guarantee.is_read_guarantee() => {
                self.two_leaders().or_else(|| self.convergence_after(event))
            }
            Event::Operation(operation) if operation.answer.is_none() => None,
            Event::Operation(operation) if self.retry_news(operation).is_some() => None,
            Event::Operation(operation) if is_acknowledged_write(operation) => self
                .two_leaders()
                .filter(News::is_trouble)
                .or_else(|| self.conflict_news(operation))
                .or_else(|| self.convergence_after(event)),
            Event::Fault(Fault {
                kind: FaultKind::Membership { .. },
                ..
            }) if self.view.transfer.is_some() => None,
            Event::Promotion(_) => self.two_leaders().or_else(|| self.convergence_after(event)),
            _ => self.convergence_after(event),
        }
    }

    fn event_news(&self, event: Event<'_>) -> News {
        match event {
            Event::Anomaly(anomaly) => self.anomaly_news(anomaly),
            Event::Operation(operation) => self.operation_news(operation),
            Event::Fault(fault) => self.fault_news(fault),
            Event::Promotion(Promotion { node, cause, .. }) => News::Promoted {
                replica: self.short_replica_name(node),
                role: self.leader_role(),
                cause,
            },
        }
    }

    fn convergence_after(&self, event: Event<'_>) -> Option<News> {
        let ledger = self.run.ledger();
        let since = ledger.converged_since?;
        let [(held, _)] = self.convergence.groups.as_slice() else {
            return None;
        };
        if since <= event.at().time || since <= ledger.disturbed {
            return None;
        }
        let value = || Contents::Value(self.held_text(self.focus, held));
        let contents = match held.versions() {
            _ if self.view.settings.is_crdt(self.focus) => value(),
            [] => value(),
            [version] => self
                .version_number(version.id)
                .map_or_else(value, Contents::Version),
            siblings => Contents::Siblings(siblings.len()),
        };
        Some(News::Converged {
            copies: self.convergence.copies,
            contents,
            took: since.since(ledger.disturbed),
        })
    }

    pub(super) fn is_leader(&self, node: NodeId) -> bool {
        let replica = self.replica(node);
        replica.status == NodeStatus::Up
            && !self.run.simulation().topology().has_left(node)
            && replica.role.is_some_and(ReplicaRole::is_leader)
            && replica
                .sql
                .as_ref()
                .is_none_or(|sql| sql.process == ProcessState::Running)
    }

    /// Reports two leaders in the same group. Leaders of different regions are normal.
    fn two_leaders(&self) -> Option<News> {
        let policy = self.view.settings.primary();
        let share_group = |one: NodeId, other: NodeId| {
            let group = policy.and_then(|policy| policy.group_of(one));
            group.is_none_or(|group| group.members.contains(&other))
        };
        let leaders: Vec<NodeId> = self
            .node_ids()
            .filter(|node| self.is_leader(*node))
            .collect();
        let (first, second) = leaders.iter().find_map(|first| {
            let second = leaders
                .iter()
                .find(|second| *second > first && share_group(*first, **second))?;
            Some((*first, *second))
        })?;

        let promoted = promotions(&self.run)
            .next_back()
            .map(|promotion| promotion.position);
        let mut anomalies = self
            .run
            .ledger()
            .anomalies()
            .iter()
            .rev()
            .take(MAX_LOOKBACK);
        let both_wrote = anomalies.any(|anomaly| {
            anomaly.kind == AnomalyKind::SplitBrain && Some(anomaly.position) >= promoted
        });
        Some(News::TwoLeaders {
            first: self.short_replica_name(first),
            second: self.short_replica_name(second),
            role: self.leader_role(),
            both_wrote,
        })
    }

    fn conflict_news(&self, latest: &RunOperation) -> Option<News> {
        if latest.key != self.focus {
            return None;
        }
        // A client's later write is meant to replace its earlier one.
        let rule = self.view.settings.conflict_resolution(self.focus);
        let replaces_own =
            rule.uses_timestamps() && !self.run.simulation().is_keyboard(latest.client);
        let [first, second] = self.conflicting_writes_where(|[first, second]| {
            [first.op, second.op].contains(&latest.op)
                && !(replaces_own && first.client == second.client)
        })?;
        let other = if first.op == latest.op { second } else { first };
        if !is_acknowledged_write(other) {
            return Some(News::OneConfirmed {
                saved: self.write_words(latest)?,
                unconfirmed: self.write_words(other)?,
                writers: self.writers(),
            });
        }
        let pair = [written_version(first)?, written_version(second)?];
        let states = self.convergence.groups.iter();
        let has_third = states.flat_map(|(held, _)| held.versions()).any(|third| {
            pair.iter()
                .all(|it| it.id != third.id && it.relation(third) == CausalOrder::Concurrent)
        });
        Some(News::Conflict {
            has_third,
            first: self.write_words(first)?,
            second: self.write_words(second)?,
            rule: self.conflict_rule(self.focus),
        })
    }

    fn anomaly_news(&self, anomaly: &Anomaly) -> News {
        if anomaly.kind == AnomalyKind::CountedTwice {
            return self.double_count_news(anomaly);
        }
        if anomaly.kind == AnomalyKind::LostWrite {
            let operation = anomaly
                .write
                .and_then(|write| self.writing_operation(write));
            return News::Lost {
                write: operation.and_then(|operation| self.write_words(operation)),
                cause: Cause::summary_of(&self.run, anomaly),
            };
        }
        if anomaly.kind == AnomalyKind::LostUpdate {
            let update = anomaly.op.and_then(|op| self.operations.operation(op));
            let overwritten = anomaly.write.and_then(|it| self.writing_operation(it));
            return News::LostUpdate {
                update: update.and_then(|it| self.write_words(it)),
                overwritten: overwritten.and_then(|it| self.write_words(it)),
            };
        }
        if let Some(news) = self.stale_hit_news(anomaly) {
            return News::Cache(Box::new(news));
        }
        self.stale_read_news(anomaly).unwrap_or_else(|| {
            let client = anomaly
                .client
                .map_or_else(String::new, |client| self.client_name(client));
            let replica = self.short_replica_name(anomaly.node);
            match anomaly.kind {
                AnomalyKind::Broken(guarantee) => News::GuaranteeBroken {
                    client,
                    replica,
                    guarantee,
                },
                _ => News::StaleReadOfUnknownWrite {
                    client,
                    value: "a value".into(),
                    replica,
                },
            }
        })
    }

    fn stale_read_news(&self, anomaly: &Anomaly) -> Option<News> {
        let stale = self.stale_read(anomaly)?;
        let client = self.short_client_name(stale.read);
        let replica = self.short_replica_name(stale.replica);
        let mut value = self.held_text(stale.read.key, stale.found);
        let Some((write, relation)) = stale.missed else {
            return Some(News::StaleReadOfUnknownWrite {
                client,
                value,
                replica,
            });
        };
        let version = written_version(write)?;
        let missed = self.write_words(write)?;
        if value == missed.text {
            value = format!("an older {value}");
        }

        let record = self.run.ledger().record(version.key, version.id);
        let answered_at = anomaly.position.time;
        let lacked_it = |node: &NodeId| {
            record.is_some_and(|record| {
                record
                    .reflected(*node)
                    .is_none_or(|at| at > stale.read.invoked.time())
            })
        };
        let quorum = self.quorum_of(stale.read);
        let rule = self.view.settings.conflict_resolution(version.key);
        let was_outranked = stale
            .found
            .versions()
            .iter()
            .any(|found| rule.prefers(found, version));
        let answered = if quorum.len() > 1 && !was_outranked && quorum.iter().all(lacked_it) {
            self.short_replica_names(quorum)
        } else {
            Vec::new()
        };

        let copy = match self.steady_copy_state(version, stale.replica) {
            // The replica already had the write, so the answer came from another replica or was
            // sent before the write arrived.
            CopyState::CaughtUp(Some(at)) if at < answered_at && answered.is_empty() => {
                if relation == MissedWrite::ReadBefore {
                    return None;
                }
                return Some(News::StaleReadOfUnknownWrite {
                    client,
                    value,
                    replica: self.contact_name(stale.read),
                });
            }
            copy => copy,
        };
        Some(News::StaleRead {
            client,
            value,
            missed,
            relation,
            laggard: Laggard { replica, copy },
            answered,
        })
    }

    fn operation_news(&self, operation: &RunOperation) -> News {
        if let Some(news) = self.retry_news(operation) {
            return news;
        }
        let client = self.short_client_name(operation);
        let replica = self.contact_name(operation);
        let is_read = operation.act.is_read();
        let quorum = self.quorum_of(operation);
        match &operation.answer {
            None => News::Waiting {
                client,
                replica,
                is_read,
                wait: self.wait_of(operation),
                unheard: self.unheard_replica(operation),
            },
            Some(OperationOutcome::Found(found)) => {
                let value = self.held_text(operation.key, found);
                if operation.staleness.is_some() {
                    return News::StaleReadOfUnknownWrite {
                        client,
                        value,
                        replica,
                    };
                }
                if quorum.len() < 2 {
                    return News::Read {
                        client,
                        value,
                        replica,
                    };
                }
                let write = found
                    .single_write()
                    .and_then(|write| self.writing_operation(write));
                let confirmed = write.filter(|write| is_acknowledged_write(write));
                let confirmed = confirmed.map_or(&[][..], |write| self.quorum_of(write));
                let overlap: Vec<NodeId> = quorum
                    .iter()
                    .copied()
                    .filter(|node| confirmed.contains(node))
                    .collect();
                News::QuorumRead {
                    client,
                    value,
                    answered: self.short_replica_names(quorum),
                    overlap: self.short_replica_names(&overlap),
                }
            }
            Some(outcome) if outcome.is_ok() => self
                .write_news(operation)
                .unwrap_or_else(|| self.start_news()),
            Some(outcome) => {
                let text = outcome_text(outcome, &replica, operation.act.kind(), &self.view.names);
                News::Failed {
                    client,
                    is_read,
                    is_refusal: outcome.is_refusal(),
                    reason: text.reason,
                    unheard: self.unheard_replica(operation),
                }
            }
        }
    }

    fn write_news(&self, operation: &RunOperation) -> Option<News> {
        let version = written_version(operation)?;
        let write = self.write_words(operation)?;
        let simulation = self.run.simulation();
        let record = self.run.ledger().record(version.key, version.id);
        let owners: Vec<NodeId> = simulation.owners(version.key).collect();
        let lacks = |node: &NodeId| record.is_some_and(|record| record.reflected(*node).is_none());
        let mut lacking: Vec<NodeId> = owners.iter().copied().filter(lacks).collect();
        if owners.len() > MAX_NAMED_COPIES && !lacking.is_empty() {
            let spread = Some((owners.len() - lacking.len(), owners.len()));
            return Some(News::Saved {
                write,
                laggard: None,
                spread,
            });
        }
        lacking.sort();
        if let Some(standby) = simulation
            .hiding(version)
            .find(|node| lacking.contains(node) && self.is_up(*node))
        {
            let shown = self.held_text(version.key, simulation.held(standby, version.key));
            return Some(News::NotApplied {
                write,
                standby: self.short_replica_name(standby),
                shown,
            });
        }
        let laggard = lacking.first().map(|node| Laggard {
            replica: self.short_replica_name(*node),
            copy: self.steady_copy_state(version, *node),
        });
        Some(News::Saved {
            write,
            laggard,
            spread: None,
        })
    }

    fn fault_news(&self, fault: &Fault) -> News {
        let name = |node: &NodeId| self.short_replica_name(*node);
        match &fault.kind {
            FaultKind::Node { node, fault, .. } => News::Fault {
                replica: name(node),
                fault: *fault,
            },
            FaultKind::Partition { shape, .. } => self.partition_news(shape),
            FaultKind::Healed { .. } => self.heal_news(fault),
            FaultKind::Membership { node, news } => News::Membership {
                replica: name(node),
                news: *news,
                has_ring: self.view.settings.protocol.has_no_leader(),
            },
            FaultKind::Turned(command) => match slowed_link(command) {
                Some((from, to)) => self.link_news(from, to, LinkTopic::Latency),
                None => self.start_news(),
            },
        }
    }

    /// Returns the same news for a whole period, unless a fault happens in it.
    fn busy_news(&self) -> News {
        let now = self.run.position().time;
        let period = self
            .speed
            .virtual_span(std::time::Duration::from_secs(1))
            .max(BUSY_PERIOD);
        let fault = self.latest_fault();
        let key = (
            self.run.generation(),
            self.focus,
            fault.map(|fault| fault.position.position),
        );
        let mut answers = self.answers.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = &answers.busy_news
            && known.key == key
            && known.at <= now
            && known.at.0 / period.0 == now.0 / period.0
        {
            return known.news.clone();
        }
        let news = News::Busy {
            latest: self.busy_lead(fault, now).map(Box::new),
            totals: self.totals(now),
        };
        answers.busy_news = Some(BusyNews {
            key,
            at: now,
            news: news.clone(),
        });
        news
    }

    fn busy_lead(&self, fault: Option<&Fault>, now: SimTime) -> Option<News> {
        match fault {
            Some(fault) if now.since(fault.position.time()) <= FAULT_NEWS_TIME => {
                Some(self.fault_news(fault))
            }
            _ => self
                .latest_reported_anomaly()
                .map(|anomaly| self.anomaly_news(anomaly)),
        }
    }

    fn totals(&self, at: SimTime) -> Totals {
        let tally = self.tally;
        let failed = tally.refused + tally.timed_out;
        let losses = self.run.ledger().anomalies().of(AnomalyKind::LostWrite);
        Totals {
            at,
            operations: tally.reads + tally.writes + failed,
            stale_reads: tally.stale_reads,
            lost_writes: losses.map_or(0, |losses| losses.count),
            failed,
        }
    }
}
