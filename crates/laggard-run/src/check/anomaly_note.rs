//! An anomaly as data, and its evidence as text. A run may have an anomaly for each write, and the
//! user reads few of them, so the text is formatted on demand.

use std::{borrow::Cow, sync::Arc};

use laggard_sim::{
    ClientId, DisplayNames, KeyId, NodeId, OperationId, OperationOutcome, Phrase, RunPosition,
    SimTime, WriteId,
    action::{SessionGuarantee, SharedOperation},
    data::{KeyState, Version},
    phrase,
    protocol::{primary::MongoError, sql::SqlError},
};
use laggard_support::text::pluralize;

use super::{AnomalyKind, Evidence, Staleness};
use crate::check::sentence::sentence;

/// An anomaly whose evidence has not been formatted yet. Its fields correspond to the fields of
/// [`Anomaly`](super::Anomaly).
#[derive(Debug, Clone)]
pub(super) struct AnomalyNote {
    pub(super) position: RunPosition,
    pub(super) key: KeyId,
    pub(super) node: NodeId,
    pub(super) client: Option<ClientId>,
    pub(super) op: Option<OperationId>,
    pub(super) detail: AnomalyDetail,
}

#[derive(Debug, Clone)]
pub(super) enum AnomalyDetail {
    /// A stale read. `missed` is the first write that the read missed, with the time of its
    /// acknowledgement.
    StaleRead {
        asked: SimTime,
        /// The replica that the client asked, or `None` if the cache answered.
        contact: Option<NodeId>,
        found: KeyState,
        staleness: Arc<Staleness>,
        missed: Option<(WriteOrigin, Option<SimTime>)>,
    },
    /// A read that broke a session guarantee. `since` is when the client wrote or first read the
    /// missed version.
    BrokenRead {
        guarantee: SessionGuarantee,
        asked: SimTime,
        /// The replica that the client asked, or `None` if the cache answered.
        contact: Option<NodeId>,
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
    LostUpdate(Box<LostUpdateDetail>),
    Unavailable {
        asked: RunPosition,
        action: SharedOperation,
        may_have_happened: bool,
        why: Cow<'static, str>,
    },
    /// A rare anomaly, whose evidence is formatted at once.
    Described {
        kind: AnomalyKind,
        write: Option<WriteId>,
        evidence: Vec<Evidence>,
    },
}

#[derive(Debug, Clone)]
pub(super) struct WriteOrigin {
    pub(super) version: Arc<Version>,
    /// The position at which the write was accepted, and its coordinator. `None` for an initial
    /// value.
    pub(super) accepted: Option<(RunPosition, NodeId)>,
}

#[derive(Debug, Clone)]
pub(super) struct LossDetail {
    pub(super) origin: WriteOrigin,
    pub(super) acked: Option<SimTime>,
    /// The write for which the lost write was first dropped, and the time of that drop.
    pub(super) winner: Option<(Arc<Version>, SimTime)>,
}

#[derive(Debug, Clone)]
pub(super) struct LostUpdateDetail {
    /// When the client of the update got the answer to its read.
    pub(super) read_at: RunPosition,
    pub(super) found: KeyState,
    pub(super) overwritten: WriteOrigin,
    /// The client of the overwritten write.
    pub(super) writer: ClientId,
    /// When the overwritten write was acknowledged.
    pub(super) acked: SimTime,
    pub(super) update: Arc<Version>,
}

impl AnomalyNote {
    pub(super) fn kind(&self) -> AnomalyKind {
        match self.detail {
            AnomalyDetail::StaleRead { .. } => AnomalyKind::StaleRead,
            AnomalyDetail::BrokenRead { guarantee, .. }
            | AnomalyDetail::BrokenOrder { guarantee, .. } => AnomalyKind::Broken(guarantee),
            AnomalyDetail::Lost(_) => AnomalyKind::LostWrite,
            AnomalyDetail::LostUpdate(_) => AnomalyKind::LostUpdate,
            AnomalyDetail::Unavailable { .. } => AnomalyKind::Unavailable,
            AnomalyDetail::Described { kind, .. } => kind,
        }
    }

    pub(super) fn write(&self) -> Option<WriteId> {
        match &self.detail {
            AnomalyDetail::StaleRead { staleness, .. } => staleness.missing.first().copied(),
            AnomalyDetail::BrokenRead {
                missed: version, ..
            }
            | AnomalyDetail::BrokenOrder { shown: version, .. } => Some(version.id),
            AnomalyDetail::Lost(loss) => Some(loss.origin.version.id),
            AnomalyDetail::LostUpdate(lost) => Some(lost.overwritten.version.id),
            AnomalyDetail::Unavailable { .. } => None,
            AnomalyDetail::Described { write, .. } => *write,
        }
    }

    pub(super) fn dependency(&self) -> Option<(KeyId, WriteId)> {
        match &self.detail {
            AnomalyDetail::BrokenOrder { lacked, .. } => {
                Some((lacked.version.key, lacked.version.id))
            }
            _ => None,
        }
    }

    /// Returns the evidence, which describes first what led to the anomaly and then the anomaly
    /// itself.
    pub(super) fn evidence(&self, names: &DisplayNames) -> Vec<Evidence> {
        let client = self.client.unwrap_or_default();
        match &self.detail {
            AnomalyDetail::StaleRead {
                asked,
                contact,
                found,
                staleness,
                missed,
            } => {
                let before = missed
                    .as_ref()
                    .map(|(origin, acked)| origin.evidence(&acknowledged_text(*acked), names));
                let read = self.read_text(*asked, *contact, found, names);
                let versions = pluralize(staleness.versions, "version");
                self.after(before, sentence!("{read}: {versions} behind"))
            }
            AnomalyDetail::BrokenRead {
                guarantee,
                asked,
                contact,
                found,
                missed,
                since,
            } => {
                let verb = if *guarantee == SessionGuarantee::MonotonicReads {
                    "read"
                } else {
                    "written"
                };
                let missed = names.write(missed);
                let before = since.map(|position| {
                    Evidence::new(
                        position,
                        sentence!("{} had {verb} {missed}", names.person(client)),
                    )
                });

                // Two readings of a counter may have the same value.
                let looks_same = found
                    .versions()
                    .iter()
                    .any(|version| names.write(version) == missed);
                let lacked = if looks_same {
                    "an update that the earlier result included"
                } else {
                    &missed.text
                };
                let read = self.read_text(*asked, *contact, found, names);
                self.after(before, sentence!("{read}, which misses {lacked}"))
            }
            AnomalyDetail::BrokenOrder {
                guarantee,
                shown,
                lacked,
            } => {
                let verb = if *guarantee == SessionGuarantee::WritesFollowReads {
                    "read"
                } else {
                    "wrote"
                };
                let writer = names.person(client);
                let order = sentence!(
                    "; {writer} {verb} it, and then wrote {}",
                    names.write(shown)
                );
                let text =
                    broken_order_text(*guarantee, client, self.node, shown, &lacked.version, names);
                self.after(Some(lacked.evidence(&order, names)), text)
            }
            AnomalyDetail::Lost(loss) => {
                let before = loss.origin.evidence(&acknowledged_text(loss.acked), names);
                self.after(Some(before), loss.text(names))
            }
            AnomalyDetail::LostUpdate(lost) => self.lost_update_evidence(lost, names),
            AnomalyDetail::Unavailable {
                asked,
                action,
                may_have_happened,
                why,
            } => {
                let client = names.person(client);
                let node = names.replica(self.node);
                let key = names.key(self.key);
                let object = action.object(key);
                let verb = action.verb();
                let request = Evidence::new(*asked, sentence!("{client} tried to {verb} {object}"));
                let text = if *may_have_happened {
                    sentence!(
                        "{node} could not confirm the write of {key} to {client}, but it may have happened: {why}"
                    )
                } else {
                    sentence!("{node} did not {verb} {object} for {client}: {why}")
                };
                self.after(Some(request), text)
            }
            AnomalyDetail::Described { evidence, .. } => evidence.clone(),
        }
    }

    fn lost_update_evidence(&self, lost: &LostUpdateDetail, names: &DisplayNames) -> Vec<Evidence> {
        let client = names.person(self.client.unwrap_or_default());
        let found = self.found_text(&lost.found, names);
        let read = Evidence::new(lost.read_at, sentence!("{client} read {found}"));
        let written = lost
            .overwritten
            .evidence(&acknowledged_text(Some(lost.acked)), names);
        let update = Evidence::new(
            self.position,
            phrase![
                client,
                " had read ",
                found,
                ", and replaced ",
                names.write(&lost.overwritten.version),
                format!(", which {} had written, with ", names.person(lost.writer)),
                names.write(&lost.update)
            ],
        );
        if written.position < read.position {
            vec![written, read, update]
        } else {
            vec![read, written, update]
        }
    }

    fn found_text(&self, found: &KeyState, names: &DisplayNames) -> Phrase {
        let writes = found.versions().iter().map(|version| names.write(version));
        Phrase::join(writes, " and ")
            .unwrap_or_else(|| phrase!["no value for ", names.key(self.key)])
    }

    /// Returns `before`, if any, followed by `text` at the position of the anomaly.
    fn after(&self, before: Option<Evidence>, text: impl Into<Phrase>) -> Vec<Evidence> {
        let own = Evidence::new(self.position, text);
        match before {
            Some(before) => vec![before, own],
            None => vec![own],
        }
    }

    /// Describes the read that showed the anomaly.
    fn read_text(
        &self,
        asked: SimTime,
        contact: Option<NodeId>,
        found: &KeyState,
        names: &DisplayNames,
    ) -> String {
        let client = names.person(self.client.unwrap_or_default());
        let source = if contact.is_none_or(|contact| contact == self.node) {
            String::new()
        } else {
            sentence!(" from {}", names.replica(self.node))
        };
        let node = match contact {
            Some(contact) => names.replica(contact),
            None if names.scenario().has_several_caches() => "a cache".to_owned(),
            None => "the cache".to_owned(),
        };
        let found = self.found_text(found, names);
        let asked = asked.to_string();
        sentence!("{client} asked {node} at {asked} and read {found}{source}")
    }
}

fn acknowledged_text(acknowledged: Option<SimTime>) -> String {
    match acknowledged {
        Some(at) => sentence!(" and acknowledged at {}", at.to_string()),
        None => String::new(),
    }
}

impl LossDetail {
    fn text(&self, names: &DisplayNames) -> Phrase {
        let winner = match &self.winner {
            Some((winner, first)) => phrase![
                "; it was replaced by ",
                names.write(winner),
                format!(", first at {}", first.to_string())
            ],
            None => Phrase::default(),
        };
        let write = names.write(&self.origin.version);
        phrase!["no replica holds ", write, " any more", winner]
    }
}

impl WriteOrigin {
    fn evidence(&self, ending: &str, names: &DisplayNames) -> Evidence {
        let write = names.write(&self.version);
        match self.accepted {
            Some((position, node)) => Evidence::new(
                position,
                sentence!("{write} was written at {}{ending}", names.replica(node)),
            ),
            None => Evidence::new(
                RunPosition::default(),
                sentence!("{write} was the initial value{ending}"),
            ),
        }
    }
}

pub(super) fn broken_order_text(
    guarantee: SessionGuarantee,
    client: ClientId,
    node: NodeId,
    shown: &Version,
    lacked: &Version,
    names: &DisplayNames,
) -> Phrase {
    let shown = names.write(shown);
    let lacked = names.write(lacked);
    let client = names.person(client);
    let order = if guarantee == SessionGuarantee::WritesFollowReads {
        "read before writing it"
    } else {
        "written before it"
    };
    phrase![
        names.replica(node),
        " shows ",
        shown,
        " without ",
        lacked,
        format!(", which {client} had {order}")
    ]
}

pub(super) fn broken_read_text(
    guarantee: SessionGuarantee,
    client: ClientId,
    key: KeyId,
    found: &KeyState,
    names: &DisplayNames,
) -> String {
    let client = names.person(client);
    let key = names.key(key);
    let values: Vec<String> = found
        .versions()
        .iter()
        .map(|version| names.write(version).text)
        .collect();
    let found = if values.is_empty() {
        format!("no value for {key}")
    } else {
        values.join(" and ")
    };
    if guarantee == SessionGuarantee::ReadYourWrites {
        sentence!("{client} read {found}, which misses a write that {client} had made")
    } else {
        sentence!("{client} read {found}, older than what {client} read before")
    }
}

/// A write that a member accepted while another member of its replica set was also primary.
#[derive(Debug, Clone)]
pub(super) struct RivalWrite {
    pub(super) node: NodeId,
    pub(super) version: Arc<Version>,
    pub(super) position: RunPosition,
}

pub(super) fn split_brain_evidence(
    first: &RivalWrite,
    second: &RivalWrite,
    names: &DisplayNames,
) -> Vec<Evidence> {
    let rival = names.replica(first.node);
    let node = names.replica(second.node);
    vec![
        Evidence::new(
            first.position,
            format!(
                "{rival} accepted {} as the primary",
                names.write(&first.version)
            ),
        ),
        Evidence::new(
            second.position,
            phrase![
                node,
                " accepted ",
                names.write(&second.version),
                format!(" as the primary, and {rival} is primary, too")
            ],
        ),
    ]
}

/// Returns why the cluster was unavailable, or `None` if the client has left or was served. A
/// failed condition and a redirect to the primary count as served, unless a retry has met itself.
pub(super) fn unavailability_reason(outcome: &OperationOutcome) -> Option<Cow<'static, str>> {
    use OperationOutcome as Outcome;
    Some(match outcome {
        Outcome::Written(_)
        | Outcome::Waited { .. }
        | Outcome::Found(_)
        | Outcome::ConditionFailed { .. }
        | Outcome::NotFound
        | Outcome::RevisionConflict
        | Outcome::NotPrimary { primary: Some(_) }
        | Outcome::Sql(SqlError::ReadOnly)
        | Outcome::ClientLeft => return None,
        Outcome::RetryRefused {
            met_itself: true, ..
        } => "the retry met the client's own earlier attempt".into(),
        Outcome::RetryRefused { refusal, .. } => return unavailability_reason(refusal),
        Outcome::NotPrimary { primary: None } => "it knows of no primary".into(),
        Outcome::ReadOnly { .. } => "the primary is read-only".into(),
        Outcome::Unavailable { required, alive } => {
            sentence!("{required} must answer, and it counts {alive} as up").into()
        }
        Outcome::NoReplicas { good, required } => {
            sentence!("too few good replicas: it has {good} and needs {required}").into()
        }
        Outcome::Throttled { .. } => "another region is as far behind as the bound allows".into(),
        Outcome::StrongReadOfIndex => "an index allows no strong reads".into(),
        Outcome::CoordinatorDown => "it is down".into(),
        Outcome::StillJoining => "it is still joining".into(),
        Outcome::ReplicaLeft => "it has left the cluster".into(),
        Outcome::NotFresh(guarantee) => sentence!(
            "that would break the client's {}",
            guarantee.name().replace('_', " ")
        )
        .into(),
        Outcome::TimedOut {
            lost: Some(message),
            ..
        } => sentence!("the network dropped the {}", message.name()).into(),
        Outcome::TimedOut {
            received,
            required,
            lost: None,
        } => sentence!("only {received} of {required} replicas answered in time").into(),
        Outcome::CoordinatorCrashed => "it went down before it answered".into(),
        Outcome::Disconnected => "it no longer accepts writes".into(),
        Outcome::NoCommitPoint { .. } => "the commit point is unknown".into(),
        Outcome::Loading => "it is loading a full copy".into(),
        Outcome::PrimaryUnreachable => "it has lost its primary".into(),
        Outcome::Mongo(MongoError::NoUsableData(_)) => "it is neither primary nor secondary".into(),
        Outcome::Mongo(MongoError::SteppedDown) => "the primary stepped down".into(),
        Outcome::Mongo(MongoError::NoPrimaryFound) => "the driver found no primary".into(),
        Outcome::Sql(SqlError::StartingUp) => "it is starting up".into(),
        Outcome::Sql(SqlError::ShuttingDown) => "it is shutting down".into(),
        Outcome::Sql(SqlError::SessionTerminated) => "it ended the session".into(),
        Outcome::Sql(SqlError::LockTimeout) => "a waiting commit keeps the row locked".into(),
        Outcome::Sql(SqlError::StatementTimeout) => {
            "the statement waited too long for a lock".into()
        }
        Outcome::Sql(SqlError::PositionNotReached) => {
            "it did not reach the client's log position in time".into()
        }
        Outcome::Sql(SqlError::NoServer) => "the balancer offers no server".into(),
    })
}
