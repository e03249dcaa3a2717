//! A standby that has stopped receiving or applying its primary's log.

use laggard_run::check::AbsenceCause;
use laggard_sim::{
    NodeId, PatroniStatus, RunPosition,
    action::Command,
    protocol::{
        primary::ReplicationEvent,
        sql::{ApplyState, ReceiverState, ReplicationFault, SqlEvent, policy::AdminTask},
    },
};

use super::{
    CauseKind,
    copy::copy_state,
    draft::{Draft, Role},
    failover::latest_promotion,
    faults::{episodes, last_command},
    missing_write::MissingWrite,
    rewound,
};
use crate::sentences::{CopyState, fault_text};

pub(super) fn of_missing_write(missing: MissingWrite<'_>) -> Option<Draft> {
    if missing.run.simulation().settings().needs_replicaof() {
        return follows_another(missing, missing.run.simulation().follows(missing.replica)?);
    }
    let Some(view) = missing.run.simulation().sql_view(missing.replica) else {
        return too_stale(missing);
    };
    if view.patroni == Some(PatroniStatus::WithoutEtcd)
        && view.follows != missing.write.coordinator
        && let Some(draft) = without_etcd(missing)
    {
        return Some(draft);
    }
    // More attempts would not help a replica that asks the wrong server.
    if view.fault == Some(ReplicationFault::GaveUp)
        && let Some(follows) = view.follows
        && let Some(draft) = follows_another(missing, follows)
    {
        return Some(draft);
    }
    if let Some(fault) = view.fault {
        return Some(failed(missing, fault));
    }
    let name = missing.run.replica(missing.replica);
    let (task, text) = match (view.apply, view.receiver) {
        (ApplyState::BlockedByQuery, _) => (
            AdminTask::LongQuery,
            format!(
                "A long query began on replica {name} and later prevented that replica from applying its log."
            ),
        ),
        (ApplyState::Paused, _) => (
            AdminTask::PauseApply,
            format!("An administrator told replica {name} to stop applying its log."),
        ),
        (_, ReceiverState::Paused) => (
            AdminTask::PauseReceive,
            format!("An administrator told replica {name} to stop receiving the log."),
        ),
        _ => return follows_another(missing, view.follows?),
    };
    let mut draft = Draft::new(CauseKind::Lag, format!("replication to {name} was paused"));
    if task == AdminTask::LongQuery {
        draft.lead_with(CauseKind::LongQuery);
        draft.summary = format!("a long query kept {name} from applying its log");
    } else {
        draft.lead_with(CauseKind::Paused);
    }
    let command = last_command(
        missing.run.timeline,
        missing.run.now(),
        |command| matches!(command, Command::Admin(node, order) if *node == missing.replica && order.task == task),
    )?;
    draft.add(Role::Decisive, command, text).blame([command]);
    Some(draft)
}

/// The standby's Patroni has been cut off from etcd since before the write's primary took over.
fn without_etcd(missing: MissingWrite<'_>) -> Option<Draft> {
    let MissingWrite {
        run,
        write,
        replica,
        ..
    } = missing;
    let cut = last_command(
        run.timeline,
        run.now(),
        |command| matches!(command, Command::Admin(node, order) if *node == replica && order.task == AdminTask::CutEtcd),
    )?;
    let promotion = latest_promotion(run, &[write.coordinator?], write.accepted)?;
    let state = copy_state(run.timeline, write.version, replica);
    if promotion.position < cut || !is_astray(state) || run.simulation().is_primary(replica) {
        return None;
    }
    let name = run.replica(replica);
    let was_primary =
        rewound(run.timeline, cut).is_some_and(|then| then.simulation().is_primary(replica));
    let text = if was_primary {
        format!("The primary {name} was cut off from etcd and was later demoted.")
    } else {
        format!("Replica {name} was cut off from etcd.")
    };
    let summary = format!("{name} could not learn from etcd which server to follow");
    let mut draft = Draft::new(CauseKind::NotFollowing, summary);
    draft.also(CauseKind::Lag);
    draft.add(Role::Decisive, cut, text).blame([cut]);
    let new = run.replica(promotion.node);
    let text =
        format!("Replica {new} became the primary. Only etcd could tell {name} to follow it.");
    draft.add(Role::Decisive, promotion.position, text);
    Some(draft)
}

/// Returns true if the standby may lack a write because it follows the wrong server, or none.
fn is_astray(state: CopyState) -> bool {
    matches!(
        state,
        CopyState::Absent(
            AbsenceCause::FollowsNoHolder | AbsenceCause::CutOff | AbsenceCause::WasDown
        )
    )
}

/// Replication has stopped with an error.
fn failed(missing: MissingWrite<'_>, fault: ReplicationFault) -> Draft {
    let run = missing.run;
    let kind = match fault {
        ReplicationFault::LogRemoved => CauseKind::LogRemoved,
        ReplicationFault::GaveUp => CauseKind::GaveUp,
        _ => CauseKind::NotFollowing,
    };
    let clause = fault_text(fault, &run.simulation().names());
    let clause = format!("{} {clause}", run.replica(missing.replica));
    let failure = ReplicationEvent::Sql(SqlEvent::Failed(fault));
    let at = last_event(missing, |event| event == failure).unwrap_or(run.now());
    stopped(missing, kind, clause, at)
}

/// A member of a replica set needs writes that no log has any more.
fn too_stale(missing: MissingWrite<'_>) -> Option<Draft> {
    let at = last_event(missing, |event| {
        matches!(event, ReplicationEvent::TooStale { .. })
    })?;
    let name = missing.run.replica(missing.replica);
    let clause = format!("{name} cannot follow, because the log that it needs has been removed");
    (at > missing.write.accepted).then(|| stopped(missing, CauseKind::LogRemoved, clause, at))
}

/// Returns the draft for replication that stopped at `at`, after the standby had been out of reach.
fn stopped(missing: MissingWrite<'_>, kind: CauseKind, clause: String, at: RunPosition) -> Draft {
    let sentence = format!("Replica {clause}.");
    let mut draft = Draft::new(kind, clause);
    draft.add(Role::Decisive, at, sentence);
    let from = missing.write.coordinator.unwrap_or(missing.replica);
    let mut earlier = episodes(missing.run.timeline).into_iter();
    let episode =
        earlier.rfind(|episode| episode.began < at && episode.hinders(from, missing.replica));
    draft.episodes.extend(episode);
    draft
}

/// Nobody has pointed the standby at the primary that accepted the write.
fn follows_another(missing: MissingWrite<'_>, follows: NodeId) -> Option<Draft> {
    let MissingWrite { run, write, .. } = missing;
    let state = copy_state(run.timeline, write.version, missing.replica);
    if !is_astray(state) || Some(follows) == write.coordinator {
        return None;
    }
    let promotion = latest_promotion(run, &[write.coordinator?], write.accepted)?;
    let name = run.replica(missing.replica);
    let old = run.replica(follows);
    let mut draft = Draft::new(
        CauseKind::NotFollowing,
        format!("{name} still followed {old}"),
    );
    let new = run.replica(promotion.node);
    let text = format!(
        "Replica {new} became the primary, but replica {name} still followed the old primary, {old}."
    );
    let command = promotion.command(run.timeline);
    draft
        .add(Role::Decisive, promotion.position, text)
        .blame(command);
    Some(draft)
}

fn last_event(
    missing: MissingWrite<'_>,
    is_wanted: impl Fn(ReplicationEvent) -> bool,
) -> Option<RunPosition> {
    let mut points = missing.run.ledger().turning_points();
    let point = points.rfind(|point| point.node == missing.replica && is_wanted(point.event))?;
    Some(point.position)
}
