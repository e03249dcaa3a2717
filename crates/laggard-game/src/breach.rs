//! Why an attack works: one sentence about what happened in its run.
//!
//! The goal of the level decides which fact matters. Every sentence reports facts of the run's
//! history and journal. Nothing is concluded from the settings.

use std::sync::Arc;

use laggard_run::{
    Timeline,
    check::{AnomalyKind, run_history::RunOperation},
};
use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, NodeId, OperationOutcome, RunPosition, WriteId,
    action::{Condition, ExpectedOutcome, OperationCondition, OperationKind, ReplicaCondition},
    data::{Value, Version},
    protocol::{primary::ReplicationEvent, sql::SqlEvent},
};
use laggard_solver::GameRun;

use crate::{
    log::{LogKind, run_log},
    run::LevelRun as _,
    words::{client_name, time_text, write_value},
};
use laggard_explain::{
    cause::loss_summary,
    sentences::{ending_text, fault_text, short_duration},
};

/// Returns why `run`, which must have been won, reached its goal. The text has no initial capital
/// letter and no full stop. `shown` is the moment that the picture shows, if that is not the end.
pub(super) fn breach_text(run: &GameRun, shown: Option<&Timeline>) -> Option<String> {
    let mut goal = Vec::new();
    collect_met_conditions(&run.level().reached, &run.timeline, &mut goal);
    let breach = Breach {
        timeline: &run.timeline,
        goal,
    };
    breach
        .failed_operation()
        .or_else(|| breach.missing_value())
        .or_else(|| breach.lost_write())
        .or_else(|| breach.stale_read(shown.unwrap_or(&run.timeline).position()))
        .or_else(|| breach.uninformed_primary())
        .or_else(|| breach.late_write())
        .or_else(|| last_event(run))
}

/// Collects the simple conditions within `goal` that hold.
fn collect_met_conditions<'a>(
    goal: &'a Condition,
    timeline: &Timeline,
    met: &mut Vec<&'a Condition>,
) {
    match goal {
        Condition::All(parts) | Condition::Any(parts) => {
            for part in parts.iter().filter(|part| timeline.meets(part)) {
                collect_met_conditions(part, timeline, met);
            }
        }
        _ => met.push(goal),
    }
}

fn last_event(run: &GameRun) -> Option<String> {
    let mut log = run_log(run).into_iter().rev();
    let line = log.find(|line| matches!(line.kind, LogKind::Event(_)))?;
    Some(format!(
        "at {}, {}",
        time_text(line.position.time),
        line.text
    ))
}

/// A run that has reached its goal.
struct Breach<'a> {
    timeline: &'a Timeline,
    /// The parts of the goal that hold.
    goal: Vec<&'a Condition>,
}

impl Breach<'_> {
    /// Explains a goal that asks for an error.
    fn failed_operation(&self) -> Option<String> {
        let operation = self.goal.iter().find_map(|condition| match condition {
            Condition::LastOperation {
                kind,
                client,
                expected: OperationCondition::Outcome(ExpectedOutcome::Error),
            } => self.last_operation(*kind, *client),
            _ => None,
        })?;
        let client = client_name(operation.client, self.timeline);
        let verb = operation.act.verb();
        let node = self.name(*operation.contacts.last()?);
        let returned = operation.returned?.time();
        let time = time_text(returned);
        let answer = operation.answer.as_ref()?;
        let ending = ending_text(answer);
        Some(match answer {
            OperationOutcome::TimedOut {
                lost: Some(message),
                ..
            } => format!(
                "{client}'s {verb} at {node} {ending}, because the network dropped the {}",
                message.name()
            ),
            OperationOutcome::TimedOut {
                received,
                required,
                lost: None,
            } => format!(
                "{client}'s {verb} {ending} after {}, because {node} had only {received} of the \
                 {required} answers that it needed",
                short_duration(returned.since(operation.invoked.time()))
            ),
            OperationOutcome::PrimaryUnreachable => format!(
                "{node} refused {client}'s {verb} at {time}, because it had received nothing from the primary for too long"
            ),
            _ => format!("{client}'s {verb} at {node} {ending} at {time}"),
        })
    }

    /// Explains a goal that asks for a replica to lack a value, if that replica is a standby whose
    /// replication has failed.
    fn missing_value(&self) -> Option<String> {
        let (node, value) = self.goal.iter().find_map(|condition| match condition {
            Condition::Replica {
                node,
                expected: ReplicaCondition::Lacks(value),
                ..
            } => Some((*node, value)),
            _ => None,
        })?;
        let (at, fault) = self.facts().rev().find_map(|fact| match fact.kind {
            EventKind::Replication {
                node: standby,
                event: ReplicationEvent::Sql(SqlEvent::Failed(fault)),
            } if standby == node => Some((fact.position.time, fault)),
            _ => None,
        })?;
        Some(format!(
            "{} lacks \"{value}\", and reported at {} that it {}",
            self.name(node),
            time_text(at),
            fault_text(fault, &self.timeline.simulation().names())
        ))
    }

    /// Explains the loss of an acknowledged write.
    fn lost_write(&self) -> Option<String> {
        let losses = self.timeline.ledger().losses(self.timeline.simulation());
        let loss = losses.iter().max_by_key(|loss| loss.write)?;
        let confirmation = self.confirmation(loss.write)?;
        let cause = loss_summary(self.timeline, loss.key, loss.write);
        Some(format!("{confirmation}, but it was lost: {cause}"))
    }

    /// Explains the last stale read that had begun by `until`, if the goal is about reads.
    fn stale_read(&self, until: RunPosition) -> Option<String> {
        if !self.goal.iter().any(|condition| is_about_reads(condition)) {
            return None;
        }
        let is_wanted =
            |read: &&RunOperation| read.staleness.is_some() && read.invoked.position <= until;
        let read = self.operations().rfind(is_wanted)?;
        let mut anomalies = self
            .timeline
            .ledger()
            .anomalies()
            .in_step(read.returned?.position.step);
        let anomaly = anomalies.find(|anomaly| {
            anomaly.kind == AnomalyKind::StaleRead && anomaly.op == Some(read.op)
        })?;
        Some(format!(
            "{}, but {}'s read at {} got an answer from {} without it",
            self.confirmation(*read.staleness.as_ref()?.missing.last()?)?,
            client_name(read.client, self.timeline),
            time_text(read.invoked.time()),
            self.name(anomaly.node)
        ))
    }

    /// Explains a write that a new primary accepted although it lacked an acknowledged write.
    fn uninformed_primary(&self) -> Option<String> {
        let (promoted, node) = self.facts().rev().find_map(|fact| match fact.kind {
            EventKind::Replication {
                node,
                event: ReplicationEvent::BecamePrimary { .. },
            } => Some((fact.position, node)),
            _ => None,
        })?;
        let is_acknowledged = |write: &&RunOperation| {
            write.accepted.is_some() && write.answer.as_ref().is_some_and(OperationOutcome::is_ok)
        };
        let writes = || self.operations().filter(is_acknowledged);
        let first = writes().find(|write| write.invoked.position < promoted)?;
        let second = writes().rfind(|write| write.invoked.position > promoted)?;
        let missed = first.write()?;
        let accepted_there = self
            .facts()
            .any(|fact| matches!(fact.kind, EventKind::Accepted { op, node: at, .. } if op == second.op && at == node));
        if !accepted_there || self.facts().any(|fact| is_storing(fact, node, missed)) {
            return None;
        }
        Some(format!(
            "{} became a primary at {} without {}'s write, and then confirmed {}'s write",
            self.name(node),
            time_text(promoted.time),
            client_name(first.client, self.timeline),
            client_name(second.client, self.timeline)
        ))
    }

    /// Explains a goal that asks for a value at a replica, by describing the write that brought the
    /// value there.
    fn late_write(&self) -> Option<String> {
        self.goal.iter().find_map(|condition| match condition {
            Condition::Replica {
                node,
                key,
                expected: ReplicaCondition::Holds(value),
            } => self.replacement(*node, *key, value),
            _ => None,
        })
    }

    fn replacement(&self, node: NodeId, key: KeyId, value: &Value) -> Option<String> {
        let (at, write, over) = self.facts().rev().find_map(|fact| match fact.kind {
            EventKind::Stored {
                node: holder,
                key: of,
                write,
                over,
                ..
            } if holder == node && of == key => Some((fact.position, write, over)),
            _ => None,
        })?;
        let (operation, version) = self.write(write)?;
        if version.value != *value {
            return None;
        }
        let client = client_name(operation.client, self.timeline);
        let (replaced, _) = over?;
        let mut text = format!(
            "{client}'s \"{value}\", sent at {}, reached {} at {} and replaced \"{}\"",
            time_text(operation.invoked.time()),
            self.name(node),
            time_text(at.time),
            write_value(replaced, self.timeline)?
        );
        if let Some(returned) = operation.returned
            && returned.position < at
            && matches!(operation.answer, Some(OperationOutcome::TimedOut { .. }))
        {
            text = format!(
                "{text}, although {client} had given up at {}",
                time_text(returned.time())
            );
        }
        Some(text)
    }

    /// Describes which replicas had `write` when it was acknowledged.
    fn confirmation(&self, write: WriteId) -> Option<String> {
        let (operation, version) = self.write(write)?;
        let returned = operation.returned?.position;
        let subject = if version.value.is_tombstone() {
            "the delete".to_owned()
        } else {
            format!("\"{}\"", version.value)
        };
        let had_it = |node: &NodeId| {
            self.facts()
                .any(|fact| fact.position <= returned && is_storing(fact, *node, write))
        };
        let holders: Vec<NodeId> = self
            .timeline
            .simulation()
            .node_ids()
            .filter(had_it)
            .collect();
        let client = client_name(operation.client, self.timeline);
        match holders[..] {
            [] => Some(format!("{client} got an OK for {subject}")),
            [node] if returned.time == operation.invoked.time() => {
                Some(format!("{} confirmed {subject} at once", self.name(node)))
            }
            _ => Some(format!(
                "{} had {subject} when {client} got the OK",
                self.names(&holders)
            )),
        }
    }

    fn write(&self, write: WriteId) -> Option<(&RunOperation, &Arc<Version>)> {
        let operation = self
            .operations()
            .find(|operation| operation.write() == Some(write))?;
        Some((operation, &operation.accepted.as_ref()?.version))
    }

    fn last_operation(
        &self,
        kind: OperationKind,
        client: Option<ClientId>,
    ) -> Option<&RunOperation> {
        self.operations()
            .filter(|operation| operation.act.kind() == kind)
            .filter(|operation| client.is_none_or(|client| operation.client == client))
            .max_by_key(|operation| operation.returned)
    }

    fn operations(&self) -> impl DoubleEndedIterator<Item = &RunOperation> {
        self.timeline.history().operations.iter()
    }

    fn facts(&self) -> impl DoubleEndedIterator<Item = &Fact> {
        self.timeline.fact_log().facts()
    }

    fn name(&self, node: NodeId) -> &str {
        &self.timeline.simulation().replicas()[node.index()].name
    }

    fn names(&self, nodes: &[NodeId]) -> String {
        let mut nodes = nodes.to_vec();
        nodes.sort();
        let names: Vec<&str> = nodes.iter().map(|node| self.name(*node)).collect();
        match &names[..] {
            [first @ .., last] if !first.is_empty() => format!("{} and {last}", first.join(", ")),
            _ => names.concat(),
        }
    }
}

fn is_about_reads(condition: &Condition) -> bool {
    matches!(
        condition,
        Condition::LastRead(_)
            | Condition::StaleReads(_)
            | Condition::Violated { .. }
            | Condition::LastOperation {
                kind: OperationKind::Read,
                ..
            }
    )
}

fn is_storing(fact: &Fact, node: NodeId, write: WriteId) -> bool {
    matches!(fact.kind, EventKind::Stored { node: at, write: stored, .. } if at == node && stored == write)
}
