//! Runs a preset in the simulation, and records it in the same form as a run on real servers.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use laggard_explain::run;
use laggard_run::check::Verdict;
use laggard_sim::{
    EventKind, NodeId, NodeStatus, OperationOutcome, RunPosition, Seed, SimDuration, SimTime,
    Simulation,
    action::Command,
    protocol::{
        primary::{ReplicationEvent, Resync},
        sql::{ProcessState, ServerPool, SqlEvent, SqlRole, policy::SqlPolicy},
    },
    scenario::{Scenario, StepAction},
};

use crate::record::{
    Answer, ClientResults, RecordedOutcome, RunRecord, ServerEvent, ServerEventKind, ServerRole,
    describe_held, last_action,
};

/// A request of the script that a client has sent.
struct SentRequest {
    step: usize,
    at: SimTime,
}

impl ClientResults {
    /// Returns what the clients of `scenario` get in the simulation.
    pub fn simulate(scenario: &Scenario) -> Self {
        play(scenario, scenario.seed).into()
    }
}

pub(crate) fn play(scenario: &Scenario, seed: Seed) -> RunRecord {
    let mut request_steps = (0..scenario.script.len()).filter(|step| {
        matches!(
            scenario.script[*step].action,
            StepAction::Do(Command::Submit(_)) | StepAction::Request { .. }
        )
    });
    let has_health_check = scenario.settings.sql().is_some_and(has_health_check);
    let mut requests = BTreeMap::new();
    let mut events = Vec::new();
    let mut primaries = initial_primaries(scenario);
    let mut record = RunRecord::default();

    let shared_scenario = Arc::new(scenario.clone());
    let report = run(&shared_scenario, seed, |timeline, fact| match &fact.kind {
        EventKind::Asked { op, node, .. } => {
            if let Some(step) = request_steps.next() {
                requests.insert(
                    *op,
                    SentRequest {
                        step,
                        at: fact.position.time,
                    },
                );
                record.routes.insert(step, *node);
                if has_health_check {
                    let standbys = timeline.simulation().offered(ServerPool::Replica);
                    record.offered_standbys.insert(step, standbys);
                }
            }
        }
        EventKind::Answered { op, outcome } => {
            if let Some(request) = requests.get(op) {
                let answer = Answer {
                    outcome: recorded_outcome(scenario, outcome),
                    took: to_duration(fact.position.time.since(request.at)),
                };
                record.answers.insert(request.step, answer);
            }
        }
        EventKind::ClientMessageDropped {
            partition: Some(_), ..
        } => record.cuts_off_client = true,
        EventKind::Replication { node, event } if fact.position.step > 0 => {
            if let Some(kind) = event_kind(*node, event, &mut primaries) {
                events.push((fact.position, *node, kind));
            }
        }
        _ => {}
    });

    let step_ends = &report.step_positions;
    let since_start = |position: RunPosition| to_duration(position.time.since(SimTime::ZERO));
    record.step_ends = step_ends.iter().copied().map(since_start).collect();
    for (position, node, kind) in events {
        let after_step = last_action(scenario, |step| {
            step_ends
                .get(step)
                .is_some_and(|end| end.step <= position.step)
        });
        record.events.push(ServerEvent {
            at: since_start(position),
            after_step,
            node,
            kind,
        });
    }

    for finding in &report.findings {
        if let Verdict::Violated(evidence) = &finding.verdict {
            let why = evidence
                .first()
                .map_or_else(|| "does not hold".to_owned(), |first| first.text.clone());
            record
                .failures
                .insert(finding.line.unwrap_or_default(), why);
        }
    }

    let ledger = report.timeline.ledger();
    let losses = ledger.losses(report.timeline.simulation());
    let names = report.timeline.simulation().names();
    record.lost_writes = losses
        .iter()
        .map(|loss| format!("{} = {}", names.key(loss.key), loss.value))
        .collect();
    record.lost_writes.sort();
    let simulation = report.timeline.simulation();
    record.last_states = simulation
        .node_ids()
        .filter_map(|node| last_state(simulation, node))
        .collect();
    record
}

/// Returns true if the load balancer checks standbys before it sends reads to them.
fn has_health_check(policy: &SqlPolicy) -> bool {
    policy.routing.max_lag.is_some() || policy.patroni.is_some()
}

/// Returns the SQL servers that become primary under the preset's own seed.
pub(crate) fn promoted_servers(scenario: &Scenario) -> Vec<NodeId> {
    let mut promoted = Vec::new();
    run(&Arc::new(scenario.clone()), scenario.seed, |_, fact| {
        if let EventKind::Replication {
            node,
            event: ReplicationEvent::Sql(SqlEvent::Promoted { .. }),
        } = &fact.kind
        {
            promoted.push(*node);
        }
    });
    promoted
}

fn recorded_outcome(scenario: &Scenario, outcome: &OperationOutcome) -> RecordedOutcome {
    let outcome = outcome.last_answer();
    match scenario.settings.sql() {
        Some(policy) => RecordedOutcome::of_sql(outcome, policy.dialect),
        None => outcome.into(),
    }
}

/// Describes the role and the rows of a SQL server. Returns `None` under any other protocol.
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

fn initial_primaries(scenario: &Scenario) -> BTreeSet<NodeId> {
    let policy = scenario.settings.primary();
    let groups = policy.into_iter().flat_map(|policy| &policy.groups);
    groups.map(|group| group.initial_primary).collect()
}

/// Returns what a real server would log for `event`, and updates `primaries`. A server logs no
/// promotion if it is a primary already, or restarts as one.
fn event_kind(
    node: NodeId,
    event: &ReplicationEvent,
    primaries: &mut BTreeSet<NodeId>,
) -> Option<ServerEventKind> {
    Some(match event {
        ReplicationEvent::BecamePrimary { .. } => {
            let is_new = primaries.insert(node);
            return is_new.then_some(ServerEventKind::BecamePrimary);
        }
        ReplicationEvent::BecameReplica { .. } => {
            primaries.remove(&node);
            return None;
        }
        ReplicationEvent::Resynced {
            how: Resync::Full, ..
        } => ServerEventKind::FullResync,
        ReplicationEvent::Resynced {
            how: Resync::Partial { .. },
            ..
        } => ServerEventKind::PartialResync,
        _ => return None,
    })
}

pub(crate) fn to_duration(span: SimDuration) -> Duration {
    Duration::from_nanos(span.as_nanos())
}
