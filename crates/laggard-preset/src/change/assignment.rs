//! The meaning of one `PATH=VALUE`. It is parsed once, and then applied to the text of a preset or
//! to the commands of a run.

use laggard_sim::action::OperationKind;
use serde_yaml::Value;

use super::{
    ChangeProblem,
    clients::{ClientSetting, RetrySafeguard},
    insertion::{Insertion, Placement},
};
use crate::protocol::PROTOCOLS;

/// The first words of the short forms, apart from `every_client` and the names of protocols.
pub(super) const SHORT_FORMS: [&str; 15] = [
    "levels",
    "clocks",
    "stamps",
    "reads",
    "reads_at",
    "writes_at",
    "retries",
    "bootstrap",
    "if_version",
    "promote_by",
    "promote_instead_of",
    "replace_instead_of_restart",
    "before",
    "after",
    "set",
];

/// One `PATH=VALUE`, which is a path in the preset or a short form.
#[derive(Debug, Clone)]
pub(super) enum Assignment {
    /// `levels=quorum`
    Levels(Value),
    /// `clocks=right`
    RightClocks,
    /// `stamps=server`
    ServerStamps,
    /// `reads=routed`
    RoutedReads,
    /// `reads_at=a` or `writes_at=a`
    OperationsAt {
        kind: OperationKind,
        replica: String,
    },
    /// `retries=with_key` or `retries=with_read_back`
    Retries(RetrySafeguard),
    /// `bootstrap=true`
    Bootstrap,
    /// `system=redis`
    System(Value),
    /// `set.n=3`
    SetSteps { key: String, value: Value },
    /// `every_client.route=sticky`
    EveryClient {
        setting: ClientSetting,
        value: Value,
    },
    /// `if_version=last`
    ConditionalUpdates,
    /// `if_version.ann=last`
    ConditionalWrites { client: String, version: Value },
    /// `promote_instead_of.a=b`
    PromoteInstead { replica: String, substitute: Value },
    /// `promote_by=failover`
    PlannedPromotions,
    /// `replace_instead_of_restart=a`
    ReplaceInstead(String),
    /// `after.restart={repair: all}` or `before.read={pause: 6s}`
    Insertion(Insertion),
    /// `network.latency=2s`
    Path { path: String, value: Value },
}

impl Assignment {
    /// Parses `change`. `written` is the form in which later errors quote it.
    pub(super) fn parse(change: &str, written: &str) -> Result<Self, ChangeProblem> {
        let (path, value) = change.split_once('=').ok_or(ChangeProblem::MissingEquals)?;
        let value: Value =
            serde_yaml::from_str(value).map_err(|error| ChangeProblem::InvalidValue {
                reason: error.to_string(),
            })?;

        let (form, name) = path.split_once('.').unwrap_or((path, ""));
        let only_if = |is_valid: bool, assignment, problem| {
            if is_valid {
                Ok(assignment)
            } else {
                Err(problem)
            }
        };
        match (form, name) {
            ("levels", "") => Ok(Self::Levels(value)),
            ("system", "") => Ok(Self::System(value)),
            ("clocks", "") => only_if(
                value == "right",
                Self::RightClocks,
                ChangeProblem::UnknownClocksValue,
            ),
            ("stamps", "") => only_if(
                value == "server",
                Self::ServerStamps,
                ChangeProblem::UnknownStampsValue,
            ),
            ("reads", "") => only_if(
                value == "routed",
                Self::RoutedReads,
                ChangeProblem::UnknownReadsValue,
            ),
            ("retries", "") => {
                RetrySafeguard::parse(value.as_str().unwrap_or_default()).map(Self::Retries)
            }
            ("bootstrap", "") => only_if(
                value == true,
                Self::Bootstrap,
                ChangeProblem::UnknownBootstrapValue,
            ),
            ("if_version", "") => only_if(
                value == "last",
                Self::ConditionalUpdates,
                ChangeProblem::UnknownIfVersionValue,
            ),
            ("promote_by", "") => only_if(
                value == "failover",
                Self::PlannedPromotions,
                ChangeProblem::UnknownPromoteByValue,
            ),
            ("reads_at", "") => Self::operations_at(OperationKind::Read, &value),
            ("writes_at", "") => Self::operations_at(OperationKind::Write, &value),
            ("every_client", key) => Ok(Self::EveryClient {
                setting: ClientSetting::parse(key)?,
                value,
            }),
            ("before", action) => {
                Insertion::parse(Placement::Before, action, value, change, written)
                    .map(Self::Insertion)
            }
            ("after", action) => Insertion::parse(Placement::After, action, value, change, written)
                .map(Self::Insertion),
            ("set", key) if !key.is_empty() => Ok(Self::SetSteps {
                key: key.to_owned(),
                value,
            }),
            ("if_version", client) => Ok(Self::ConditionalWrites {
                client: client.to_owned(),
                version: value,
            }),
            ("promote_instead_of", replica) if !replica.is_empty() => Ok(Self::PromoteInstead {
                replica: replica.to_owned(),
                substitute: value,
            }),
            ("replace_instead_of_restart", "") => {
                let replica = value.as_str().ok_or(ChangeProblem::NotAReplica)?;
                Ok(Self::ReplaceInstead(replica.to_owned()))
            }
            (protocol, _) if PROTOCOLS.contains(&protocol) => Ok(Self::Path {
                path: format!("cluster.replication.{path}"),
                value,
            }),
            _ => Ok(Self::Path {
                path: path.to_owned(),
                value,
            }),
        }
    }

    fn operations_at(kind: OperationKind, replica: &Value) -> Result<Self, ChangeProblem> {
        let replica = replica.as_str().ok_or(ChangeProblem::NotAReplica)?;
        Ok(Self::OperationsAt {
            kind,
            replica: replica.to_owned(),
        })
    }
}
