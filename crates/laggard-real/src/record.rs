//! The observable results of a run, in a form that fits both the model and real servers.

use std::{collections::BTreeMap, fmt, time::Duration};

use laggard_sim::{
    KeyId, NodeId, OperationOutcome,
    action::Command,
    data::KeyState,
    protocol::sql::{SqlError, policy::SqlDialect},
    scenario::{PredictionChoice, Scenario, ScriptStep, StepAction},
};

/// The result of a request, as its client sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum RecordedOutcome {
    Written,
    /// The write succeeded, and this many replicas had it when the client stopped waiting.
    Waited(u64),
    Found(String),
    /// The operation was refused for this reason and had no effect.
    Refused(String),
    /// The client does not know whether the operation took effect.
    Unknown,
    /// Like `Unknown`, but the connection ended with this error code.
    Disconnected(String),
}

/// The outcome of a request and the time that its client waited for it.
#[derive(Debug)]
pub(crate) struct Answer {
    pub outcome: RecordedOutcome,
    pub took: Duration,
}

/// The reason that is recorded if no server listens at the client's address.
pub(crate) const NO_SERVER: &str = "nobody there";

/// The failure of a step whose condition never became true.
pub(crate) const WAITED_IN_VAIN: &str = "waited in vain";

/// The reason that is recorded if a write with `if_absent` finds a value.
pub(crate) const KEY_EXISTS: &str = "there was one";

/// The role of a SQL server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ServerRole {
    Primary,
    Standby,
    /// A standby that cannot follow its primary because of an error.
    Stranded,
    /// A server that is down or frozen.
    Away,
}

/// Something that a server did by itself, such as a failover or a resynchronisation.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ServerEvent {
    /// The time since the start.
    pub(crate) at: Duration,
    /// The last earlier step that changed the cluster.
    pub(crate) after_step: Option<usize>,
    pub(crate) node: NodeId,
    pub(crate) kind: ServerEventKind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ServerEventKind {
    BecamePrimary,
    FullResync,
    PartialResync,
}

/// Everything that is compared about one run. Steps are identified by their index in the script.
#[derive(Debug, Default)]
pub(crate) struct RunRecord {
    /// The time at which each step ended, measured from the start of the run.
    pub(crate) step_ends: Vec<Duration>,
    /// The answer to each step that sent a request.
    pub(crate) answers: BTreeMap<usize, Answer>,
    /// The conditions, claims and expectations that failed, keyed by their line in the preset.
    pub(crate) failures: BTreeMap<usize, String>,
    /// The steps that could not be performed or observed, each with the reason.
    pub(crate) skipped: BTreeMap<usize, String>,
    pub(crate) events: Vec<ServerEvent>,
    /// Acknowledged writes that no server has any more.
    pub(crate) lost_writes: Vec<String>,
    /// The server that received the request of each step. Only the model records this.
    pub(crate) routes: BTreeMap<usize, NodeId>,
    /// True if a partition has dropped a client's message. Only the model records this.
    pub(crate) cuts_off_client: bool,
    /// For each read, the SQL standbys that passed the load balancer's health check, if the
    /// balancer has such a check.
    pub(crate) offered_standbys: BTreeMap<usize, Vec<NodeId>>,
    /// The role and the rows of each SQL server at the end of the run.
    pub(crate) last_states: Vec<String>,
    /// What has gone wrong in a lived-in cluster before or after the script.
    pub(crate) damage: Option<String>,
}

/// What the clients of a run got.
#[derive(Debug, PartialEq, Eq)]
pub struct ClientResults {
    /// The answers to the requests of the script, in its order.
    pub answers: Vec<String>,
    /// The acknowledged writes that were lost, each as `key = value`.
    pub lost_writes: Vec<String>,
    /// What has gone wrong with real servers before or after the script, such as a second primary.
    pub damage: Option<String>,
}

impl From<RunRecord> for ClientResults {
    fn from(record: RunRecord) -> Self {
        let answers = record.answers.values();
        Self {
            answers: answers.map(|answer| answer.outcome.to_string()).collect(),
            lost_writes: record.lost_writes,
            damage: record.damage,
        }
    }
}

impl fmt::Display for RecordedOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Written => f.write_str("OK"),
            Self::Waited(replicas) => write!(f, "OK, {replicas} waited for"),
            Self::Found(value) => f.write_str(value),
            Self::Refused(why) => f.write_str(why),
            Self::Unknown => f.write_str("no answer"),
            Self::Disconnected(code) => write!(f, "{code}, disconnected"),
        }
    }
}

/// Formats the value of a key as a real server would return it, without versions or tombstones.
pub(crate) fn describe_held(held: &KeyState) -> String {
    let versions = held
        .versions()
        .iter()
        .filter(|version| !version.value.is_tombstone());
    let values: Vec<_> = versions
        .flat_map(|version| version.value.elements())
        .cloned()
        .collect();
    PredictionChoice::describe(&values)
}

impl From<&OperationOutcome> for RecordedOutcome {
    fn from(outcome: &OperationOutcome) -> Self {
        match outcome {
            OperationOutcome::Written(_) => Self::Written,
            OperationOutcome::Waited { replicas, .. } => Self::Waited(u64::from(*replicas)),
            OperationOutcome::Found(held) => Self::Found(describe_held(held)),
            OperationOutcome::NotPrimary { .. } => Self::Refused("READONLY".into()),
            OperationOutcome::Loading => Self::Refused("LOADING".into()),
            OperationOutcome::PrimaryUnreachable => Self::Refused("MASTERDOWN".into()),
            OperationOutcome::NoReplicas { .. } => Self::Refused("NOREPLICAS".into()),
            OperationOutcome::Unavailable { .. } => Self::Refused("Unavailable".into()),
            OperationOutcome::CoordinatorDown => Self::Refused(NO_SERVER.into()),
            OperationOutcome::ConditionFailed { .. } => Self::Refused(KEY_EXISTS.into()),
            refused if refused.is_refusal() => Self::Refused("refused".into()),
            _ => Self::Unknown,
        }
    }
}

impl RecordedOutcome {
    /// Converts an outcome of the model, using the error codes of the given SQL database.
    pub(crate) fn of_sql(outcome: &OperationOutcome, dialect: SqlDialect) -> Self {
        let code = match outcome {
            OperationOutcome::Sql(error) => error.code(dialect),
            OperationOutcome::CoordinatorDown => dialect.traits().down_code,
            OperationOutcome::CoordinatorCrashed => dialect.traits().crash_code,
            _ => None,
        };
        match code {
            Some(code) if outcome.is_uncertain() => Self::Disconnected(code.to_owned()),
            Some(code) => Self::Refused(code.to_owned()),
            // The application gives up when its timeout has passed.
            None if *outcome == OperationOutcome::Sql(SqlError::PositionNotReached) => {
                Self::Unknown
            }
            None => Self::from(outcome),
        }
    }

    /// Returns true if a client that repeats a write stops at this answer, because it is a success
    /// or a refusal that is due to the stored data.
    pub(crate) fn ends_retries(&self) -> bool {
        match self {
            Self::Written | Self::Waited(_) | Self::Found(_) => true,
            Self::Refused(why) => why == KEY_EXISTS,
            Self::Unknown | Self::Disconnected(_) => false,
        }
    }

    pub(crate) fn is_acknowledged(&self) -> bool {
        matches!(self, Self::Written | Self::Waited(_))
    }

    pub(crate) fn is_uncertain(&self) -> bool {
        matches!(self, Self::Unknown | Self::Disconnected(_))
    }
}

impl ServerRole {
    /// Describes a server by its role and the `value` of each of its keys.
    pub(crate) fn describe(self, scenario: &Scenario, value: impl Fn(KeyId) -> String) -> String {
        let role = match self {
            Self::Primary => "primary",
            Self::Standby => "standby",
            Self::Stranded => "stranded",
            Self::Away => return "no answer".to_owned(),
        };
        let values: Vec<String> = (0..scenario.keys.len()).map(KeyId::at).map(value).collect();
        format!("{role}: {}", values.join(", "))
    }
}

impl ServerEventKind {
    pub(crate) fn description(self) -> &'static str {
        match self {
            Self::BecamePrimary => "becomes primary",
            Self::FullResync => "full resync",
            Self::PartialResync => "partial resync",
        }
    }
}

impl RunRecord {
    /// Returns the time at which `step` began, which is when the previous step ended.
    pub(crate) fn step_start(&self, step: usize) -> Duration {
        if step == 0 {
            Duration::ZERO
        } else {
            self.step_ends[step - 1]
        }
    }

    /// Returns true if `step` had begun by `time`. A run may end before its script does.
    pub(crate) fn had_begun(&self, step: usize, time: Duration) -> bool {
        step <= self.step_ends.len() && self.step_start(step) <= time
    }

    /// Returns how long `step` took, or `None` if it never ended.
    pub(crate) fn step_duration(&self, step: usize) -> Option<Duration> {
        let end = self.step_ends.get(step)?;
        Some(end.saturating_sub(self.step_start(step)))
    }
}

/// Returns the last step that changed the cluster, among those for which `had_begun` is true.
pub(crate) fn last_action(scenario: &Scenario, had_begun: impl Fn(usize) -> bool) -> Option<usize> {
    (0..scenario.script.len())
        .rev()
        .find(|index| changes_cluster(&scenario.script[*index]) && had_begun(*index))
}

/// Returns true if `step` gives a command other than a client's request.
fn changes_cluster(step: &ScriptStep) -> bool {
    match &step.action {
        StepAction::Do(command) => !matches!(command, Command::Submit(_)),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_that_the_run_never_reached_has_not_begun() {
        let record = RunRecord {
            step_ends: vec![Duration::from_secs(1)],
            ..RunRecord::default()
        };
        let begun = [0, 1, 2, 3].map(|step| record.had_begun(step, Duration::from_secs(5)));
        assert_eq!(begun, [true, true, false, false]);
        assert!(!record.had_begun(1, Duration::ZERO));
    }
}
