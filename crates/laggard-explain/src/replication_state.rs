//! Whether a replica still replicates, under the protocols that have a primary.

use laggard_sim::{
    MemberView, NodeId, NodeStatus, Simulation, SqlServerView,
    action::Membership,
    protocol::{
        primary::{ConnectionState, MemberRole, MemberState},
        sql::{ApplyState, ProcessState, ReceiverState, ReplicationFault, SqlRole},
    },
};

/// The part that a replica plays in replication.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplicationState {
    /// It accepts writes.
    Leads,
    /// It is becoming the primary.
    Promoting,
    /// It is set to follow no server.
    FollowsNobody(Option<Stoppage>),
    /// It is set to follow this server, and replicates unless something stops it.
    Follows(NodeId, Option<Stoppage>),
    /// It is a primary whose database does not run.
    StoppedPrimary,
}

/// What keeps a replica from replicating.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stoppage {
    /// It has to get the data of another server first.
    NeedsCopy,
    /// Its host runs, but its database is stopped, stopping or starting.
    Database(ProcessState),
    /// Replication has reported this error.
    Fault(ReplicationFault),
    /// The log of its source no longer has the writes that it lacks.
    TooStale,
    /// An operator has told it not to apply its log.
    ApplyPaused,
    /// An operator has told it not to receive the log.
    ReceiverPaused,
    /// A long query needs rows that the log removes.
    LongQuery,
    /// This source is down or cut off, although the replica may not have noticed.
    OutOfReach(NodeId),
    /// Its own messages cannot reach its source, so the log may go on arriving only for a while.
    Unheard,
    /// Its source is not streaming the log to it.
    Disconnected,
}

impl ReplicationState {
    /// Returns `None` without a primary, for an arbiter, and for a replica that is down or has left.
    pub fn of(simulation: &Simulation, node: NodeId) -> Option<Self> {
        if simulation.status(node) != NodeStatus::Up
            || simulation.membership(node) == Membership::Left
        {
            return None;
        }
        if simulation.is_primary(node) {
            return Some(Self::Leads);
        }
        match simulation.sql_view(node) {
            Some(view) => Some(Self::of_server(simulation, node, &view)),
            None => Self::of_member(simulation, node, &simulation.member_view(node)?),
        }
    }

    fn of_server(simulation: &Simulation, node: NodeId, view: &SqlServerView) -> Self {
        let stoppage = match (view.fault, view.apply, view.receiver) {
            _ if view.needs_copy => Some(Stoppage::NeedsCopy),
            _ if view.process != ProcessState::Running => Some(Stoppage::Database(view.process)),
            (Some(fault), ..) => Some(Stoppage::Fault(fault)),
            (_, ApplyState::Paused, _) => Some(Stoppage::ApplyPaused),
            (_, ApplyState::BlockedByQuery, _) => Some(Stoppage::LongQuery),
            (.., ReceiverState::Paused) => Some(Stoppage::ReceiverPaused),
            _ => None,
        };
        match (view.role, view.follows) {
            (SqlRole::Primary, _) => Self::StoppedPrimary,
            (SqlRole::Promoting(_), _) if stoppage.is_none() => Self::Promoting,
            (_, None) => Self::FollowsNobody(stoppage),
            (_, Some(source)) => {
                let is_connected = view.receiver == ReceiverState::Streaming;
                let broken = broken_link(simulation, node, source, is_connected);
                Self::Follows(source, stoppage.or(broken))
            }
        }
    }

    fn of_member(simulation: &Simulation, node: NodeId, view: &MemberView) -> Option<Self> {
        // An index leads a region of its own, and so follows no member.
        let MemberRole::Replica { of: primary } = view.role else {
            return None;
        };
        let primary_view = primary.and_then(|primary| simulation.member_view(primary));
        let is_syncing = primary_view.is_some_and(|it| it.connected.syncing.contains(&node));
        let stoppage = match view.state {
            MemberState::Arbiter => return None,
            MemberState::Ready if is_syncing => Some(Stoppage::NeedsCopy),
            MemberState::InitialSync => Some(Stoppage::NeedsCopy),
            MemberState::TooStale => Some(Stoppage::TooStale),
            MemberState::Ready => None,
        };
        let Some(source) = view.source.or(primary) else {
            return Some(Self::FollowsNobody(stoppage));
        };
        let is_connected = matches!(view.link, ConnectionState::Up { .. });
        let broken = broken_link(simulation, node, source, is_connected);
        Some(Self::Follows(source, stoppage.or(broken)))
    }
}

fn broken_link(
    simulation: &Simulation,
    node: NodeId,
    source: NodeId,
    is_connected: bool,
) -> Option<Stoppage> {
    if !simulation.can_reach(source, node) {
        Some(Stoppage::OutOfReach(source))
    } else if !is_connected {
        Some(Stoppage::Disconnected)
    } else if simulation.can_reach(node, source) {
        None
    } else {
        Some(Stoppage::Unheard)
    }
}
