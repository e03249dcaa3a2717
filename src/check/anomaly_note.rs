//! An anomaly as data, and its evidence in words. A run may have one for each write and people read few, so the words come
//! on demand.

use std::{borrow::Cow, sync::Arc};

use super::{AnomalyKind, Evidence, Staleness, verdict::pluralize};
use crate::{
    action::{KeyOperation, SessionGuarantee},
    base::{ClientId, KeyId, NodeId, OperationId, RunPosition, SimTime, WriteId},
    data::{KeyState, Version},
    protocol::sql::SqlError,
    sim::{DisplayNames, OperationOutcome},
};

/// The fields are those of [`Anomaly`](super::Anomaly).
#[derive(Debug, Clone)]
pub(super) struct AnomalyNote {
    pub(super) at: RunPosition,
    pub(super) key: KeyId,
    pub(super) node: NodeId,
    pub(super) client: Option<ClientId>,
    pub(super) op: Option<OperationId>,
    pub(super) detail: AnomalyDetail,
}

#[derive(Debug, Clone)]
pub(super) enum AnomalyDetail {
    /// `missed`: the first missing write, and its acknowledgement.
    StaleRead {
        asked: SimTime,
        found: KeyState,
        staleness: Arc<Staleness>,
        missed: Option<(WriteOrigin, Option<SimTime>)>,
    },
    /// `since`: when the client wrote or first read the missed version.
    BrokenRead {
        guarantee: SessionGuarantee,
        asked: SimTime,
        found: KeyState,
        missed: Arc<Version>,
        since: Option<RunPosition>,
    },
    BrokenOrder {
        guarantee: SessionGuarantee,
        shown: Arc<Version>,
        lacked: WriteOrigin,
    },
    Lost(Box<LossDetail>),
    /// A rare anomaly has its words at once.
    Described {
        kind: AnomalyKind,
        write: Option<WriteId>,
        evidence: Vec<Evidence>,
    },
}

#[derive(Debug, Clone)]
pub(super) struct WriteOrigin {
    pub(super) version: Arc<Version>,
    /// The position and the coordinator; `None` for an initial value.
    pub(super) accepted: Option<(RunPosition, NodeId)>,
}

#[derive(Debug, Clone)]
pub(super) struct LossDetail {
    pub(super) version: Arc<Version>,
    pub(super) accepted: RunPosition,
    pub(super) acked: Option<SimTime>,
    /// The write to which it gave way first, and when.
    pub(super) winner: Option<(Arc<Version>, SimTime)>,
    pub(super) why: Cow<'static, str>,
}

impl AnomalyNote {
    pub(super) fn kind(&self) -> AnomalyKind {
        match self.detail {
            AnomalyDetail::StaleRead { .. } => AnomalyKind::StaleRead,
            AnomalyDetail::BrokenRead { guarantee, .. } | AnomalyDetail::BrokenOrder { guarantee, .. } => {
                AnomalyKind::Broken(guarantee)
            }
            AnomalyDetail::Lost(_) => AnomalyKind::LostWrite,
            AnomalyDetail::Described { kind, .. } => kind,
        }
    }

    pub(super) fn write(&self) -> Option<WriteId> {
        match &self.detail {
            AnomalyDetail::StaleRead { staleness, .. } => staleness.missing.first().copied(),
            AnomalyDetail::BrokenRead { missed: version, .. }
            | AnomalyDetail::BrokenOrder { shown: version, .. } => Some(version.id),
            AnomalyDetail::Lost(loss) => Some(loss.version.id),
            AnomalyDetail::Described { write, .. } => *write,
        }
    }

    /// What came before, then what happened.
    pub(super) fn evidence(&self, names: &DisplayNames) -> Vec<Evidence> {
        let id = self.client.unwrap_or_default();
        let (client, node) = (names.client(id), names.node(self.node));
        let read = |asked: &SimTime, found: &KeyState| {
            let all: Vec<String> = found.versions().iter().map(|version| names.write(version)).collect();
            let found = if all.is_empty() {
                format!("nothing of {}", names.key(self.key))
            } else {
                all.join(" and ")
            };
            format!("{client}, who asked {node} at {asked}, read {found}")
        };
        let acknowledged =
            |at: &Option<SimTime>| at.map_or_else(String::new, |at| format!(" and acknowledged at {at}"));
        let (before, text) = match &self.detail {
            AnomalyDetail::StaleRead { asked, found, staleness, missed } => (
                missed.as_ref().map(|(origin, acked)| origin.evidence(&acknowledged(acked), names)),
                format!("{}: {} behind", read(asked, found), pluralize(staleness.versions, "version")),
            ),
            AnomalyDetail::BrokenRead { guarantee, asked, found, missed, since } => {
                let verb = if *guarantee == SessionGuarantee::MonotonicReads { "read" } else { "written" };
                // Two readings of a counter may have the same value and the same newest update.
                let missed = names.write(missed);
                let looks_same = found.versions().iter().any(|version| names.write(version) == missed);
                let before = since.map(|at| Evidence { at, text: format!("{client} had {verb} {missed}") });
                let lacked = if looks_same { "an update that the earlier result included" } else { &missed };
                (before, format!("{}, without {lacked}", read(asked, found)))
            }
            AnomalyDetail::BrokenOrder { guarantee, shown, lacked } => {
                let verb = if *guarantee == SessionGuarantee::WritesFollowReads { "read" } else { "wrote" };
                let order = format!("; {client} {verb} it, and then wrote {}", names.write(shown));
                let text = broken_order_text(*guarantee, (id, self.node), [shown, &lacked.version], names);
                (Some(lacked.evidence(&order, names)), text)
            }
            AnomalyDetail::Lost(loss) => {
                let origin = WriteOrigin {
                    version: Arc::clone(&loss.version),
                    accepted: Some((loss.accepted, self.node)),
                };
                let winner = loss.winner.as_ref().map_or_else(String::new, |(winner, first)| {
                    format!(": it gave way to {}, first at {first}", names.write(winner))
                });
                let (write, why) = (names.write(&loss.version), &loss.why);
                let text = format!("no replica holds {write} any more, and none will{winner} ({why})");
                (Some(origin.evidence(&acknowledged(&loss.acked), names)), text)
            }
            AnomalyDetail::Described { evidence, .. } => return evidence.clone(),
        };
        before.into_iter().chain([Evidence { at: self.at, text }]).collect()
    }
}

impl WriteOrigin {
    fn evidence(&self, ending: &str, names: &DisplayNames) -> Evidence {
        let write = names.write(&self.version);
        match self.accepted {
            Some((at, node)) => {
                Evidence { at, text: format!("{write} was written at {}{ending}", names.node(node)) }
            }
            None => Evidence {
                at: RunPosition::default(),
                text: format!("{write} was there from the beginning{ending}"),
            },
        }
    }
}

pub(super) fn broken_order_text(
    guarantee: SessionGuarantee,
    (client, node): (ClientId, NodeId),
    versions: [&Version; 2],
    names: &DisplayNames,
) -> String {
    let ([shown, lacked], client) = (versions.map(|version| names.write(version)), names.client(client));
    let order = if guarantee == SessionGuarantee::WritesFollowReads {
        "read before writing it"
    } else {
        "written before it"
    };
    format!("{} shows {shown} without {lacked}, which {client} had {order}", names.node(node))
}

pub(super) fn broken_read_text(
    guarantee: SessionGuarantee,
    (client, key): (ClientId, KeyId),
    found: &KeyState,
    names: &DisplayNames,
) -> String {
    let (client, key) = (names.client(client), names.key(key));
    let values: Vec<String> = found.versions().iter().map(|it| format!("{} ({})", it.value, it.id)).collect();
    let found = if values.is_empty() { "nothing".to_owned() } else { values.join(", ") };
    if guarantee == SessionGuarantee::ReadYourWrites {
        format!("{client} read {key} = {found}, which misses {client}'s own write")
    } else {
        format!("{client} read {key} = {found}, older than what {client} read before")
    }
}

pub(super) fn split_brain_evidence(
    (rival, first_write, first_at): &(NodeId, Arc<Version>, RunPosition),
    (node, write, at): (NodeId, &Version, RunPosition),
    names: &DisplayNames,
) -> Vec<Evidence> {
    let (node, rival) = (names.node(node), names.node(*rival));
    vec![
        Evidence { at: *first_at, text: format!("{rival} took {} as the primary", names.write(first_write)) },
        Evidence {
            at,
            text: format!("{node} took {} as the primary, and {rival} is primary, too", names.write(write)),
        },
    ]
}

/// `None` if the cluster has served the client, be it with a no or with the name of the primary, or if the client has left.
pub(super) fn unavailability_reason(outcome: &OperationOutcome) -> Option<String> {
    use OperationOutcome as Outcome;
    Some(match outcome {
        Outcome::Written(_)
        | Outcome::Waited { .. }
        | Outcome::Found(_)
        | Outcome::ConditionFailed { .. }
        | Outcome::NotFound
        | Outcome::NotPrimary { primary: Some(_) }
        | Outcome::Sql(SqlError::ReadOnly)
        | Outcome::ClientLeft => return None,
        Outcome::NotPrimary { primary: None } => "it knows of no primary".into(),
        Outcome::ReadOnly { .. } => "the primary is read-only".into(),
        Outcome::Unavailable { required, alive } => {
            format!("{required} replicas must answer, {alive} are believed up")
        }
        Outcome::NoReplicas { good, required } => {
            format!("{good} of {required} replicas that it needs are good")
        }
        Outcome::Throttled { .. } => "another region is as far behind as the bound allows".into(),
        Outcome::CoordinatorDown => "it is down".into(),
        Outcome::NotFresh(guarantee) => {
            format!("it may not, by the client's {}", guarantee.name().replace('_', " "))
        }
        Outcome::TimedOut { received, required } => format!("in time {received} of {required} answered"),
        Outcome::CoordinatorCrashed => "it went down on the way".into(),
        Outcome::Disconnected => "it takes the writes no more".into(),
        Outcome::NoCommitPoint { .. } => "the commit point is unknown".into(),
        Outcome::PrimaryUnreachable => "it has lost its primary".into(),
        Outcome::Sql(SqlError::StartingUp) => "it is starting up".into(),
        Outcome::Sql(SqlError::ShuttingDown) => "it is shutting down".into(),
        Outcome::Sql(SqlError::SessionTerminated) => "it ended the session".into(),
        Outcome::Sql(SqlError::LockTimeout) => "a waiting commit keeps the row locked".into(),
        Outcome::Sql(SqlError::PositionNotReached) => {
            "it did not reach the client's log position in time".into()
        }
        Outcome::Sql(SqlError::NoServer) => "the balancer offers no server".into(),
    })
}

pub(super) fn unavailability_evidence(
    (client, node, key): (ClientId, NodeId, KeyId),
    (action, outcome, why): (&KeyOperation, &OperationOutcome, &str),
    [asked, answered]: [RunPosition; 2],
    names: &DisplayNames,
) -> Vec<Evidence> {
    let (client, node, key) = (names.client(client), names.node(node), names.key(key));
    let verb = match action {
        KeyOperation::Read => "read",
        KeyOperation::Write { .. } => "write",
        KeyOperation::Update(_) => "change",
    };
    let text = if outcome.is_refusal() || *action == KeyOperation::Read {
        format!("{node} did not {verb} {key} for {client}: {why}")
    } else {
        format!("{node} could not tell {client} that it had written {key}, which may have happened: {why}")
    };
    vec![
        Evidence { at: asked, text: format!("{client} asked {node} to {verb} {key}") },
        Evidence { at: answered, text },
    ]
}
