//! Where the copy of a write is that a replica lacks.

use laggard_run::{
    Timeline,
    check::{DeliveryObstacle, MissingWriteTrace, trace_write},
};
use laggard_sim::{
    DropReason, EventKind, NodeId, SimDuration, SimTime, Simulation, action::NodeStatus,
    data::Version, protocol::MessageKind,
};

use super::observation::has_write;
use crate::sentences::CopyState;

/// A forecast gives up after this many steps, because the user waits for the next frame.
const MAX_FORECAST_STEPS: usize = 4_000;

/// Runs a copy of the run ahead, and returns when `node` receives `version` by any route. Returns
/// `None` if that does not happen soon enough to tell, or if a newer write gets there first.
pub fn arrival_time(timeline: &Timeline, version: &Version, node: NodeId) -> Option<SimTime> {
    let mut ahead = timeline.copy(None);
    for _ in 0..MAX_FORECAST_STEPS {
        let before = ahead.position().step;
        if !ahead.step_within(SimTime::MAX).ok()? {
            break;
        }
        let mut is_rejected = false;
        ahead.fact_log().visit_after(before, |fact| {
            if let EventKind::Rejected {
                node: receiver,
                write,
                ..
            } = fact.kind
            {
                is_rejected |= receiver == node && write == version.id;
            }
        });
        let simulation = ahead.simulation();
        let held = simulation.held(node, version.key);
        let is_overtaken = held.covers(version)
            && !held.contains(version)
            && !simulation.settings().is_crdt(version.key);
        if is_rejected || has_write(simulation, node, version) {
            return (is_rejected || !is_overtaken).then_some(ahead.position().time);
        }
    }
    None
}

/// Returns where the copy of `version` for the replica `node` is at the playhead.
/// `arrival` gives the [`arrival_time`], which the caller may have cached.
pub fn copy_state(
    timeline: &Timeline,
    version: &Version,
    node: NodeId,
    arrival: impl FnOnce() -> Option<SimTime>,
) -> CopyState {
    let state = state_of_messages(timeline, version, node);
    let (CopyState::InFlight(due) | CopyState::Gossiped(due)) = state else {
        return state;
    };
    // Another route may be faster than this message, so the forecast overrules its due time.
    match arrival().map(|time| time.since(timeline.position().time)) {
        Some(remaining) if remaining == due => state,
        Some(remaining) => CopyState::InFlight(remaining),
        None => CopyState::Due(due),
    }
}

/// Returns the state of a copy as far as the messages that are now in flight tell.
fn state_of_messages(timeline: &Timeline, version: &Version, node: NodeId) -> CopyState {
    let simulation = timeline.simulation();
    let ledger = timeline.ledger();
    let held = simulation.held(node, version.key);
    if held.reflects(
        version,
        simulation.settings().conflict_resolution(version.key),
    ) {
        let staleness = ledger.staleness(version.key, held, simulation);
        if staleness.is_some_and(|stale| stale.missing.contains(&version.id)) {
            return CopyState::Overridden;
        }
        let record = ledger.record(version.key, version.id);
        return CopyState::CaughtUp(record.and_then(|record| record.reflected(node)));
    }
    match simulation.status(node) {
        NodeStatus::Crashed => CopyState::ReceiverDown,
        NodeStatus::Frozen => CopyState::ReceiverFrozen,
        NodeStatus::Up if simulation.settings().program().is_some() => {
            state_at_program(timeline, version, node)
        }
        NodeStatus::Up if simulation.hiding(version).any(|other| other == node) => {
            if simulation.is_primary(node) {
                CopyState::Uncommitted
            } else {
                CopyState::NotApplied
            }
        }
        NodeStatus::Up => {
            let trace = trace_write(version.id, node, version.key, simulation, ledger);
            match trace.map_or(CopyState::Missing, |trace| traced_state(simulation, &trace)) {
                state @ (CopyState::InFlight(_)
                | CopyState::Gossiped(_)
                | CopyState::HeldBack
                | CopyState::HeldByUser) => state,
                state => job_wait(simulation, version, node).map_or(state, CopyState::JobWaits),
            }
        }
    }
}

/// Returns the state of a copy for a running program, about whose plans nothing is known.
fn state_at_program(timeline: &Timeline, version: &Version, node: NodeId) -> CopyState {
    let simulation = timeline.simulation();
    if simulation.program_has_received(node, version) {
        return CopyState::NotShown;
    }
    let trace = trace_write(version.id, node, version.key, simulation, timeline.ledger());
    let Some(mut trace) = trace else {
        return CopyState::NotReceived;
    };
    trace.absence = None;
    match traced_state(simulation, &trace) {
        CopyState::Missing => CopyState::NotReceived,
        state => state,
    }
}

/// Returns the time until the first job resumes that can bring a write to `node`. Returns `None`
/// unless the jobs of all replicas with that write wait.
fn job_wait(simulation: &Simulation, version: &Version, node: NodeId) -> Option<SimDuration> {
    let rule = simulation.settings().conflict_resolution(version.key);
    let resumes_at = simulation
        .node_ids()
        .filter(|holder| {
            simulation
                .held(*holder, version.key)
                .reflects(version, rule)
        })
        .map(|holder| simulation.job_resumes_at(holder, node))
        // `None` sorts first, so one holder whose job does not wait makes the result `None`.
        .min()??;
    Some(resumes_at.since(simulation.position().time))
}

/// Returns the state of a copy from its trace. Of several messages in flight, one that nothing
/// hinders counts first.
fn traced_state(simulation: &Simulation, trace: &MissingWriteTrace) -> CopyState {
    if trace.waits_for.is_some() {
        return CopyState::HeldBack;
    }
    if let Some(cause) = trace.absence {
        return CopyState::Absent(cause);
    }
    let unhindered = trace
        .in_flight
        .iter()
        .find(|(.., obstacle)| obstacle.is_none());
    let Some((message, arrives, obstacle)) = unhindered.or(trace.in_flight.first()) else {
        let dropped = trace.dropped.last();
        return dropped.map_or(CopyState::Missing, |(reason, at)| {
            CopyState::Dropped(*reason, *at)
        });
    };
    let remaining = arrives.since(simulation.position().time);
    // A repair by hand sends the same messages as gossip.
    let is_gossip = simulation.settings().anti_entropy.is_periodic()
        && simulation.messages().any(|sent| {
            sent.id == *message && matches!(sent.kind, MessageKind::Sync | MessageKind::SyncReply)
        });
    match obstacle {
        None if is_gossip => CopyState::Gossiped(remaining),
        None => CopyState::InFlight(remaining),
        Some(DeliveryObstacle::Held) => CopyState::HeldByUser,
        Some(DeliveryObstacle::Dropped(DropReason::Lost)) => CopyState::WillBeLost,
        Some(
            DeliveryObstacle::Retried(_) | DeliveryObstacle::Dropped(DropReason::Partition(_)),
        ) => CopyState::BehindPartition,
        Some(DeliveryObstacle::Dropped(_)) => CopyState::Missing,
    }
}
