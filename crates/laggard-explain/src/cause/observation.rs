//! What held at the moment of an event. An observation is read from the run at that moment, and is
//! never inferred from other events.

use laggard_sim::{
    EventKind, NodeId, Phrase, RunPosition, SimDuration, SimTime, Simulation, WriteId,
    action::{NodeFault, SessionGuarantee, WritePrecondition},
    data::Version,
    phrase,
};

use crate::{
    narrate::{Narrator, node_of},
    sentences::{
        guarantee_text, in_prose, possessive, prose_list, replicas_in_prose, replicas_subject,
        short_duration,
    },
};

/// A remark on an event. It describes the run right after the step of that event, or says how
/// the write or the fault of that event ended.
#[derive(Debug, Clone, PartialEq)]
pub enum Observation {
    /// The write of the event has this timestamp.
    Timestamp(String),
    /// The client chose that timestamp.
    StampedByClient,
    /// The write of the event had this condition.
    Condition(WritePrecondition),
    /// The write of the event was acknowledged in the same step.
    AcknowledgedAtOnce,
    /// The write of the event was acknowledged after this time, and after replies from these replicas
    /// if they are known.
    Acknowledged(SimDuration, Vec<NodeId>),
    /// The partition or the outage of the event ended after this time.
    Lasted(SimDuration),
    /// The clock of the replica was ahead by these nanoseconds, or behind if they are negative.
    ClockOffset(NodeId, i64),
    /// The replica lacked this write, both before the step and after it.
    Lacks(NodeId, WriteId),
    /// The standby had this write in its log, and did not show it.
    Unapplied(NodeId, WriteId),
    /// The primary had this write in its log, and did not show it.
    Uncommitted(NodeId, WriteId),
    /// The write that the event discards was built on this one.
    Replaced(WriteId),
    /// The replica still had this old value.
    Keeps(NodeId, WriteId),
    /// The setting for the hint window.
    HintWindow(SimDuration),
    /// The setting for the grace period of tombstones.
    GracePeriod(SimDuration),
    /// The replica had this write.
    Has(NodeId, WriteId),
    /// The replicas had answered the read of the event at these moments, when they lacked this write.
    RepliedEarlier(Vec<(NodeId, RunPosition)>, WriteId),
    /// No replica but this one had the write.
    OnlyCopy(NodeId, WriteId),
    /// Exactly these replicas were running as primaries.
    Primaries(Vec<NodeId>),
    /// The first replica was configured to follow the second.
    Follows(NodeId, NodeId),
    /// The checker found this write to be lost.
    Lost(WriteId),
    /// The checker found these guarantees to be broken.
    Breaks(Vec<SessionGuarantee>),
}

impl Observation {
    /// Returns the words that continue the sentence of the event, without the last full stop.
    pub(super) fn continuation(&self, event: &EventKind, narrator: Narrator<'_>) -> Phrase {
        let simulation = narrator.timeline.simulation();
        let names = simulation.names();
        let name = |node: &NodeId| in_prose(names.node(*node));
        match self {
            Self::Timestamp(stamp) => format!(" with timestamp {stamp}").into(),
            Self::StampedByClient => ", which the client chose".into(),
            Self::Condition(condition) => condition_text(*condition, narrator),
            Self::RepliedEarlier(replies, _) => replies_text(simulation, replies).into(),
            Self::AcknowledgedAtOnce => ", and got OK at once".into(),
            Self::Acknowledged(wait, nodes) => {
                acknowledgement_text(simulation, *wait, nodes).into()
            }
            Self::Lasted(duration) => duration_text(event, *duration).into(),
            Self::ClockOffset(node, offset) => {
                format!(". {}", clock_text(simulation, *node, *offset)).into()
            }
            Self::Lacks(node, write) => match event {
                EventKind::Answered { .. } => ", which did not have the newer write".into(),
                EventKind::Accepted { .. } => {
                    phrase![". That replica did not have ", narrator.write(*write)]
                }
                _ if node_of(event) == Some(*node) => {
                    phrase![", although it did not have ", narrator.write(*write)]
                }
                _ => phrase![", while ", name(node), " lacked ", narrator.write(*write)],
            },
            Self::Unapplied(node, write) => phrase![
                ". Replica ",
                names.node(*node),
                " had received ",
                narrator.write(*write),
                ", but had not applied it yet"
            ],
            Self::Uncommitted(node, write) => phrase![
                ". The primary, ",
                name(node),
                ", was still waiting to finish the commit of ",
                narrator.write(*write)
            ],
            Self::Replaced(write) => phrase![", and with it the earlier ", narrator.write(*write)],
            Self::Keeps(node, write) => phrase![
                ", while ",
                name(node),
                " still had ",
                narrator.write(*write)
            ],
            Self::GracePeriod(grace) => {
                format!(". The grace period was {}", short_duration(*grace)).into()
            }
            Self::HintWindow(window) => {
                format!(". The hint window was {}", short_duration(*window)).into()
            }
            Self::Has(node, write) => phrase![
                ", although ",
                name(node),
                " had ",
                narrator.write(*write),
                " by then"
            ],
            Self::OnlyCopy(..) => ", while no other replica had it".into(),
            Self::Primaries(nodes) => primaries_text(simulation, nodes).into(),
            Self::Follows(node, source) => format!(
                ". Replica {} was set to follow {}",
                names.node(*node),
                name(source)
            )
            .into(),
            Self::Lost(write) => phrase![", so ", owned_write(narrator, *write), " was lost"],
            Self::Breaks(guarantees) => {
                let quoted = guarantees
                    .iter()
                    .map(|broken| format!("\"{}\"", guarantee_text(*broken)));
                format!(". This breaks {}", quoted.collect::<Vec<_>>().join(" and ")).into()
            }
        }
    }
}

/// Says by how many nanoseconds the clock of `node` was ahead, without a full stop.
pub(super) fn clock_text(simulation: &Simulation, node: NodeId, offset: i64) -> String {
    let error = short_duration(SimDuration(offset.unsigned_abs()));
    let direction = if offset > 0 { "ahead" } else { "behind" };
    format!(
        "The clock of {} was {error} {direction}",
        simulation.names().replica(node)
    )
}

/// Returns the continuation for [`Observation::Condition`].
fn condition_text(condition: WritePrecondition, narrator: Narrator<'_>) -> Phrase {
    match condition {
        WritePrecondition::Absent => ", on condition that it had no value".into(),
        WritePrecondition::LastRead => ", on condition that it had not changed".into(),
        WritePrecondition::Version(write) => {
            phrase![", on condition that it found ", narrator.write(write)]
        }
    }
}

/// Returns the continuation for [`Observation::RepliedEarlier`].
fn replies_text(simulation: &Simulation, replies: &[(NodeId, RunPosition)]) -> String {
    let names = simulation.names();
    let moment =
        |(node, at): &(NodeId, RunPosition)| format!("{} at {}", names.replica(*node), at.time);
    let moments: Vec<String> = replies.iter().map(moment).collect();
    format!(
        ". That was the state of {}",
        prose_list(moments.iter(), moments.len())
    )
}

/// Writes a duration like the times beside it. If only one of them were rounded up, their sum could
/// pass the time of a later event.
fn like_a_time(duration: SimDuration) -> SimTime {
    SimTime::ZERO + duration
}

/// Returns the continuation for [`Observation::Acknowledged`].
fn acknowledgement_text(simulation: &Simulation, wait: SimDuration, nodes: &[NodeId]) -> String {
    let names = simulation.names();
    let all: Vec<String> = nodes
        .iter()
        .map(|node| names.node(*node).to_owned())
        .collect();
    let replies = match nodes {
        [] => String::new(),
        [_] => format!(", after a reply from {}", replicas_in_prose(&all)),
        _ => format!(", after replies from {}", replicas_in_prose(&all)),
    };
    format!(", and got OK {} later{replies}", like_a_time(wait))
}

/// Returns the continuation for [`Observation::Lasted`].
fn duration_text(start: &EventKind, duration: SimDuration) -> String {
    let is_outage =
        matches!(start, EventKind::NodeFault { fault, .. } if *fault != NodeFault::Freeze);
    match (is_outage, duration) {
        (true, SimDuration::ZERO) => ", and was back at once".to_owned(),
        (true, _) => format!(", and was back {} later", like_a_time(duration)),
        (false, SimDuration::ZERO) => " for an instant".to_owned(),
        (false, _) => format!(" for {}", like_a_time(duration)),
    }
}

/// Returns the continuation for [`Observation::Primaries`].
fn primaries_text(simulation: &Simulation, nodes: &[NodeId]) -> String {
    let names = simulation.names();
    let leader = simulation
        .settings()
        .protocol
        .leader_role()
        .unwrap_or_default();
    let all: Vec<String> = nodes
        .iter()
        .map(|node| names.node(*node).to_owned())
        .collect();
    match nodes.len() {
        0 => format!(". No {leader} was running"),
        1 => format!(
            ". {} was acting as the cluster's {leader}",
            replicas_subject(&all)
        ),
        _ => format!(
            ". {} were acting as {leader} at the same time",
            replicas_subject(&all)
        ),
    }
}

/// Returns true if `node` has `write` or a write on top of it, whether it shows that or not.
pub(crate) fn has_write(simulation: &Simulation, node: NodeId, write: &Version) -> bool {
    // `simulation` may be an earlier state, from before the replica joined.
    if node.index() >= simulation.replicas().len() {
        return false;
    }
    let held = simulation.held(node, write.key);
    held.contains(write)
        || held.covers(write)
        || simulation.hiding(write).any(|other| other == node)
        || simulation
            .held_back(node)
            .any(|waiting| waiting.write == write.id)
}

/// Returns `Ann's write`, or the write itself if no command has made it.
fn owned_write(narrator: Narrator<'_>, write: WriteId) -> Phrase {
    let timeline = narrator.timeline;
    if let Some(record) = timeline.ledger().find(write)
        && let Some(writer) = record.writer()
        && timeline.logged_op(record.op).is_some()
    {
        let noun = if record.version.value.is_tombstone() {
            " deletion"
        } else {
            " write"
        };
        return phrase![
            possessive(&timeline.simulation().names().person(writer)),
            noun
        ];
    }
    narrator.write(write)
}
