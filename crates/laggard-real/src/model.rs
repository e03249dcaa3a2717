//! Runs a preset in the model.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use laggard_lab::run;
use laggard_run::check::Verdict;
use laggard_sim::{
    EventKind, NodeId, NodeStatus, OperationOutcome, RunPosition, Seed, SimDuration, SimTime,
    Simulation,
    action::Command,
    protocol::{
        primary::{ReplicationEvent as Told, Resync},
        sql::{ProcessState, ServerPool, SqlEvent, SqlRole, policy::SqlPolicy},
    },
    scenario::{Scenario, ScriptStep, StepAction},
};

use crate::record::{
    RecordedOutcome, RunRecord, ServerEvent, ServerEventKind, ServerRole, describe_held,
    last_action,
};

pub fn play(scenario: &Scenario, seed: Seed) -> RunRecord {
    let submits = |(place, step): (usize, &ScriptStep)| match &step.action {
        StepAction::Do(Command::Submit(_)) | StepAction::Request { .. } => Some(place),
        _ => None,
    };
    let mut asks = scenario.script.iter().enumerate().filter_map(submits);
    let mut asked = BTreeMap::new();
    let mut events = Vec::new();
    let mut record = RunRecord::default();
    let report = run(
        &Arc::new(scenario.clone()),
        seed,
        |timeline, fact| match &fact.kind {
            EventKind::Asked { op, node, .. } => {
                if let Some(place) = asks.next() {
                    asked.insert(*op, (place, fact.at.at));
                    record.routes.insert(place, *node);
                    let has_checks =
                        |it: &SqlPolicy| it.routing.max_lag.is_some() || it.patroni.is_some();
                    if scenario.settings.sql().is_some_and(has_checks) {
                        record
                            .offered_standbys
                            .insert(place, timeline.simulation().offered(ServerPool::Replica));
                    }
                }
            }
            EventKind::Answered { op, outcome } => {
                if let Some((place, since)) = asked.get(op) {
                    let took = to_duration(fact.at.at.since(*since));
                    record
                        .answers
                        .insert(*place, (recorded_outcome(scenario, outcome), took));
                }
            }
            EventKind::Replication { node, news } if fact.at.step > 0 => {
                events.extend(event_kind(news).map(|what| (fact.at, *node, what)));
            }
            _ => {}
        },
    );
    let done = &report.step_positions;
    let since_start = |position: RunPosition| to_duration(position.at.since(SimTime::ZERO));
    record.step_ends = done.iter().map(|position| since_start(*position)).collect();
    record.events = events
        .into_iter()
        .map(|(at, node, what)| {
            let after = last_action(scenario, |step| {
                done.get(step).is_some_and(|done| done.step <= at.step)
            });
            ServerEvent {
                at: since_start(at),
                after_step: after,
                node,
                kind: what,
            }
        })
        .collect();
    for finding in &report.findings {
        if let Verdict::Violated(evidence) = &finding.verdict {
            let why = evidence
                .first()
                .map_or_else(|| "does not hold".to_owned(), |it| it.text.clone());
            record.failures.insert(finding.line, why);
        }
    }
    let ledger = report.timeline.ledger();
    let losses = ledger.losses(report.timeline.simulation());
    record.lost_writes = losses
        .iter()
        .map(|loss| format!("{} = {}", scenario.keys[loss.key.index()], loss.value))
        .collect();
    record.lost_writes.sort();
    let simulation = report.timeline.simulation();
    record.last_states = simulation
        .node_ids()
        .filter_map(|node| last_state(simulation, node))
        .collect();
    record
}

/// The SQL servers that become primary under the preset's own seed.
pub fn promoted_servers(scenario: &Scenario) -> Vec<NodeId> {
    let mut promoted = Vec::new();
    run(&Arc::new(scenario.clone()), scenario.seed, |_, fact| {
        if let EventKind::Replication {
            node,
            news: Told::Sql(SqlEvent::Promoted { .. }),
        } = &fact.kind
        {
            promoted.push(*node);
        }
    });
    promoted
}

fn recorded_outcome(scenario: &Scenario, outcome: &OperationOutcome) -> RecordedOutcome {
    let policy = scenario.settings.sql();
    policy.map_or_else(
        || outcome.into(),
        |policy| RecordedOutcome::of_sql(outcome, policy.dialect),
    )
}

/// `None` unless it is a SQL server.
fn last_state(simulation: &Simulation, node: NodeId) -> Option<String> {
    let server = simulation.sql_view(node)?;
    let is_away = simulation.status(node) != NodeStatus::Up
        || matches!(server.process, ProcessState::Stopped | ProcessState::Killed);
    let role = match server.role {
        _ if is_away => ServerRole::Away,
        SqlRole::Standby if server.fault.is_some() => ServerRole::Stranded,
        SqlRole::Standby => ServerRole::Standby,
        SqlRole::Primary | SqlRole::Promoting(_) => ServerRole::Primary,
    };
    Some(role.describe(simulation.scenario(), |key| {
        describe_held(simulation.held(node, key))
    }))
}

fn event_kind(news: &Told) -> Option<ServerEventKind> {
    Some(match news {
        Told::BecamePrimary { .. } => ServerEventKind::BecamePrimary,
        Told::Resynced {
            how: Resync::Full, ..
        } => ServerEventKind::FullResync,
        Told::Resynced {
            how: Resync::Partial { .. },
            ..
        } => ServerEventKind::PartialResync,
        _ => return None,
    })
}

pub fn to_duration(span: SimDuration) -> Duration {
    Duration::from_nanos(span.0)
}
