//! The state of the cluster that made an operation fail: no primary, a server that cannot serve it,
//! or too few replicas.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    NodeId, OperationOutcome, RunPosition, Simulation,
    action::{FailoverMode, NodeStatus},
    protocol::{primary::MongoError, sql::SqlError},
};
use laggard_support::text::pluralize;

use super::{CauseKind, RunWords, rewound};

/// What stood in the way of an operation.
#[derive(Debug)]
pub(super) struct Obstacle {
    /// The most decisive kind comes first.
    pub(super) kinds: Vec<CauseKind>,
    /// A sentence that says what the error itself does not.
    pub(super) detail: Option<String>,
}

/// The members whose votes decide a failover.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Voters {
    pub(crate) total: usize,
    pub(crate) running: usize,
    /// The number of them that must agree.
    needed: usize,
    noun: &'static str,
}

impl Voters {
    /// Returns `None` if nobody votes, or if each region has its own election.
    pub(crate) fn of(simulation: &Simulation) -> Option<Self> {
        let policy = simulation.settings().primary()?;
        let (nodes, quorum, noun) = match &policy.failover {
            FailoverMode::Monitors(rules) => (rules.nodes.clone(), rules.quorum, "monitor"),
            FailoverMode::Members { .. } if policy.regions.is_none() => {
                (simulation.member_ids().collect(), 0, "voting member")
            }
            FailoverMode::Members { .. } | FailoverMode::Manual => return None,
        };
        let running = nodes.iter().filter(|node| is_running(simulation, **node));
        Some(Self {
            total: nodes.len(),
            running: running.count(),
            needed: (nodes.len() / 2 + 1).max(quorum.into()),
            noun,
        })
    }
}

impl Obstacle {
    /// Looks at the cluster at the position `failed`, at which `operation` got its error.
    pub(super) fn of(run: RunWords<'_>, operation: &RunOperation, failed: RunPosition) -> Self {
        let earlier = rewound(run.timeline, failed);
        let timeline = earlier.as_ref().unwrap_or(run.timeline);
        let outcome = operation.answer.as_ref().map(OperationOutcome::last_answer);
        let Some(outcome) = outcome.filter(|_| timeline.position().step <= failed.step) else {
            return Self::plain(CauseKind::Failure);
        };
        let run = RunWords::new(timeline, run.key);
        let is_at_wrong_server = is_about_its_server(outcome);
        if lacks_primary(run.simulation(), operation, outcome) {
            let mut kinds = vec![CauseKind::NoPrimary];
            kinds.extend(is_at_wrong_server.then_some(CauseKind::WrongServer));
            let detail = Some(no_primary_text(run));
            return Self { kinds, detail };
        }
        match *outcome {
            _ if is_at_wrong_server => Self::wrong_server(run, operation),
            OperationOutcome::Unavailable { required, .. }
            | OperationOutcome::TimedOut {
                required,
                lost: None,
                ..
            } => Self::too_few(run, operation, required.into()),
            OperationOutcome::NoReplicas { required, .. } => {
                Self::too_few(run, operation, usize::from(required) + 1)
            }
            _ => Self::plain(CauseKind::Failure),
        }
    }

    fn plain(kind: CauseKind) -> Self {
        Self {
            kinds: vec![kind],
            detail: None,
        }
    }

    fn wrong_server(run: RunWords<'_>, operation: &RunOperation) -> Self {
        let primaries: Vec<NodeId> = run.simulation().primaries().collect();
        let detail = match primaries[..] {
            [only] if !operation.act.is_read() && !operation.contacts.contains(&only) => {
                Some(format!(
                    "Replica {} was the {}.",
                    run.replica(only),
                    run.leader_role()
                ))
            }
            _ => None,
        };
        Self {
            detail,
            ..Self::plain(CauseKind::WrongServer)
        }
    }

    /// `required` counts the replicas that had to take part, with the server that was asked.
    fn too_few(run: RunWords<'_>, operation: &RunOperation, required: usize) -> Self {
        let simulation = run.simulation();
        let Some(server) = operation.coordinator.or(operation.contacts.last().copied()) else {
            return Self::plain(CauseKind::Failure);
        };
        if !is_running(simulation, server) {
            return Self::wrong_server(run, operation);
        }
        let is_in_reach = |node: &NodeId| {
            *node == server
                || is_running(simulation, *node)
                    && simulation.can_reach(server, *node)
                    && simulation.can_reach(*node, server)
        };
        let arbiters = simulation.settings().arbiters();
        let holders = simulation.owners(operation.key);
        let in_reach: Vec<NodeId> = holders
            .filter(|node| !arbiters.contains(node))
            .filter(is_in_reach)
            .collect();
        if in_reach.len() < required {
            return Self::plain(CauseKind::Unreachable);
        }

        let sql = simulation.settings().sql();
        let listed = sql
            .filter(|policy| policy.patroni.is_none() && !operation.act.is_read())
            .and_then(|policy| policy.postgres.standby_names.standbys.as_ref());
        let standbys = in_reach.into_iter().filter(|node| *node != server);
        let (named, unnamed): (Vec<NodeId>, Vec<NodeId>) =
            standbys.partition(|node| listed.is_none_or(|listed| listed.contains(node)));
        if unnamed.is_empty() || named.len() + 1 >= required {
            return Self::plain(CauseKind::Unanswered);
        }
        Self {
            detail: Some(format!(
                "The primary {} could reach {}, which synchronous_standby_names does not list.",
                run.replica(server),
                run.replicas(&unnamed)
            )),
            ..Self::plain(CauseKind::UnlistedStandby)
        }
    }
}

fn is_running(simulation: &Simulation, node: NodeId) -> bool {
    simulation.status(node) == NodeStatus::Up
}

/// Returns true for an error that is about the state of the one server that was asked.
fn is_about_its_server(outcome: &OperationOutcome) -> bool {
    use OperationOutcome::{
        CoordinatorCrashed, CoordinatorDown, Disconnected, Loading, Mongo, NotPrimary,
        PrimaryUnreachable, ReplicaLeft, Sql, StillJoining,
    };
    matches!(
        outcome,
        CoordinatorDown
            | CoordinatorCrashed
            | Disconnected
            | NotPrimary { .. }
            | PrimaryUnreachable
            | Loading
            | StillJoining
            | ReplicaLeft
            | Mongo(MongoError::NoUsableData(_) | MongoError::SteppedDown)
            | Sql(SqlError::ReadOnly | SqlError::StartingUp | SqlError::ShuttingDown)
    )
}

/// Returns true if the operation needed a primary, and no server had that role.
fn lacks_primary(
    simulation: &Simulation,
    operation: &RunOperation,
    outcome: &OperationOutcome,
) -> bool {
    let settings = simulation.settings();
    let needs_primary = match outcome {
        OperationOutcome::NotPrimary { .. }
        | OperationOutcome::PrimaryUnreachable
        | OperationOutcome::Mongo(MongoError::NoPrimaryFound)
        | OperationOutcome::Sql(SqlError::NoServer) => true,
        OperationOutcome::TimedOut { lost: Some(_), .. } => false,
        _ => !operation.act.is_read(),
    };
    let has_role = settings.primary().is_some() || settings.sql().is_some();
    needs_primary && has_role && simulation.primaries().next().is_none()
}

/// Says that no primary runs, and names a rule that keeps every replica from taking over.
fn no_primary_text(run: RunWords<'_>) -> String {
    let simulation = run.simulation();
    let settings = simulation.settings();
    let opening = format!("No {} was running", run.leader_role());
    if let Some(voters) = Voters::of(simulation).filter(|voters| voters.running < voters.needed) {
        let needed = pluralize(voters.needed as u64, voters.noun);
        return format!(
            "{opening}. A failover needs {needed}, but only {} of {} could take part.",
            voters.running, voters.total
        );
    }
    let candidates: Vec<NodeId> = simulation
        .member_ids()
        .filter(|node| is_running(simulation, *node) && !settings.arbiters().contains(node))
        .collect();
    let is_manual = match settings.primary() {
        Some(policy) => policy.failover == FailoverMode::Manual,
        None => settings.sql().is_some_and(|sql| sql.patroni.is_none()),
    };
    let is_barred = |node: &NodeId| {
        let policy = settings.primary();
        policy.is_some_and(|policy| policy.priorities.get(node.index()) == Some(&0))
    };
    if candidates.is_empty() || simulation.member_ids().count() == 1 {
        format!("{opening}.")
    } else if is_manual {
        format!("{opening}, and this cluster has no automatic failover.")
    } else if candidates.iter().all(is_barred) {
        format!("{opening}, and no running replica could take over because each had priority 0.")
    } else {
        format!("{opening}.")
    }
}
