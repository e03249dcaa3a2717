//! Whom a replica follows, and whether it still replicates.

use laggard_sim::{DisplayNames, NodeId, Simulation, protocol::sql::ProcessState};

use super::sql::fault_text;
use crate::replication_state::{ReplicationState, Stoppage};

/// Returns the sentences about the `state` of `node`.
pub(crate) fn replication_lines(
    simulation: &Simulation,
    node: NodeId,
    state: ReplicationState,
) -> Vec<String> {
    let names = simulation.names();
    let role = simulation
        .settings()
        .protocol
        .leader_role()
        .unwrap_or_default();
    let (predicate, stoppage) = match state {
        ReplicationState::Leads => match simulation.promoted_after(node) {
            Some(later) => {
                let later = names.replica(later);
                (
                    format!("believes it is the {role}, but {later} was promoted after it"),
                    None,
                )
            }
            None if simulation.settings().has_several_regions() => (format!("is a {role}"), None),
            None => (format!("is the {role}"), None),
        },
        ReplicationState::Promoting => (format!("is being promoted to {role}"), None),
        ReplicationState::StoppedPrimary => (
            format!("is configured as a {role}, but its database accepts no writes"),
            None,
        ),
        ReplicationState::FollowsNobody(stoppage) => (
            format!("follows no {role}, so it receives no writes"),
            stoppage,
        ),
        ReplicationState::Follows(source, None) => {
            (format!("replicates from {}", names.replica(source)), None)
        }
        ReplicationState::Follows(source, stoppage @ Some(Stoppage::Unheard)) => {
            (format!("follows {}", names.replica(source)), stoppage)
        }
        ReplicationState::Follows(source, stoppage) => {
            let source = names.replica(source);
            (
                format!("is set to follow {source}, but is not replicating"),
                stoppage,
            )
        }
    };
    let mut lines = vec![format!(
        "{} {} {predicate}.",
        names.title(node),
        names.node(node)
    )];
    lines.extend(stoppage.map(|stoppage| stoppage_text(stoppage, &names)));
    if let ReplicationState::Follows(source, _) = state
        && let Some(newest) = simulation.newest_primary()
        && source != newest
        && simulation
            .sql_view(node)
            .is_none_or(|view| view.fed_by != Some(newest))
    {
        lines.push(format!("The newest primary is {}.", names.replica(newest)));
    }
    lines
}

fn stoppage_text(stoppage: Stoppage, names: &DisplayNames) -> String {
    match stoppage {
        Stoppage::NeedsCopy => "It is waiting for a copy of all data.".into(),
        Stoppage::Database(ProcessState::Starting(_)) => "Its database is still starting.".into(),
        Stoppage::Database(ProcessState::Stopping(_)) => "Its database is stopping.".into(),
        Stoppage::Database(_) => "Its database is down.".into(),
        Stoppage::Fault(fault) => format!("It {}.", fault_text(fault, names)),
        Stoppage::TooStale => {
            "The log of its source no longer has the writes that it lacks.".into()
        }
        Stoppage::ApplyPaused => "An operator has told it to stop applying its log.".into(),
        Stoppage::ReceiverPaused => "An operator has told it to stop receiving the log.".into(),
        Stoppage::LongQuery => "A long query keeps it from applying its log.".into(),
        Stoppage::OutOfReach(source) => {
            format!("No message from {} can reach it.", names.replica(source))
        }
        Stoppage::Unheard => "Its own messages cannot reach its source.".into(),
        Stoppage::Disconnected => "It is not receiving the log at the moment.".into(),
    }
}
