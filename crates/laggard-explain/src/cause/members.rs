//! A replica that is new, has lost its data, owns a key again, or has left.

use laggard_run::check::{AbsenceCause, DiscardKind, GapKind, trace_write};
use laggard_sim::{
    KeyId, NodeId, RunPosition,
    action::{Command, MemberChange, SettingChange},
};

use super::{
    CauseKind, RunWords,
    draft::{Draft, Role},
    faults::{episodes, last_command},
    loss::{Loss, Removal},
    missing_write::MissingWrite,
};
use crate::sentences::absence_clause;

/// Returns true for a command after which keys may have other replicas.
pub(super) fn changes_members(command: &Command) -> bool {
    match command {
        Command::Members(change) => !matches!(change, MemberChange::Cleanup(_)),
        _ => matches!(command, Command::Set(SettingChange::Copies(_))),
    }
}

pub(super) fn of_missing_write(missing: MissingWrite<'_>) -> Option<Draft> {
    former_owner(missing)
        .or_else(|| departure(missing))
        .or_else(|| gap(missing))
}

/// The replica kept its copy while it did not own the key, and so it missed the write.
fn former_owner(missing: MissingWrite<'_>) -> Option<Draft> {
    let MissingWrite { run, write, .. } = missing;
    let name = run.replica(missing.replica);
    let summary = format!("{name} owned the key again, with its old copy");
    let mut draft = Draft::new(CauseKind::FormerOwner, summary);
    add_former_owner(
        run,
        missing.replica,
        write.version.key,
        write.accepted,
        &mut draft,
    )?;
    Some(draft)
}

/// Adds the step in which `node` ceased to own `key` but kept its copy, if that was before the write
/// at `accepted` and the node owns the key again. Otherwise returns `None`.
pub(super) fn add_former_owner(
    run: RunWords<'_>,
    node: NodeId,
    key: KeyId,
    accepted: RunPosition,
    draft: &mut Draft,
) -> Option<()> {
    let disowned = run.ledger().disowned_at(node, key)?;
    let regained = run.ledger().last_gap(node, key)?.position;
    if !(disowned..regained).contains(&accepted) {
        return None;
    }
    let text = format!(
        "Replica {} stopped being an owner of {}, but no cleanup removed its copy.",
        run.replica(node),
        run.key_name(key)
    );
    let changes = [disowned, regained].map(|at| last_command(run.timeline, at, changes_members));
    draft
        .add(Role::Decisive, disowned, text)
        .blame(changes.into_iter().flatten());
    Some(())
}

/// The replica, or those with the write, no longer belong to the key.
fn departure(missing: MissingWrite<'_>) -> Option<Draft> {
    let MissingWrite { run, write, .. } = missing;
    let version = write.version;
    let trace = trace_write(
        version.id,
        missing.replica,
        version.key,
        run.simulation(),
        run.ledger(),
    )?;
    let absence = trace.absence?;
    let kind = match absence {
        AbsenceCause::HasLeft => CauseKind::NotFollowing,
        AbsenceCause::HoldersLeft => CauseKind::TwoPrimaries,
        AbsenceCause::HoldersRemoved(_) | AbsenceCause::MembersChanged(_) => CauseKind::MissedWrite,
        _ => return None,
    };
    let command = last_command(run.timeline, run.now(), changes_members)?;
    let clause = absence_clause(absence, &run.replica(missing.replica));
    let sentence = format!("Replica {clause}.");
    let mut draft = Draft::new(kind, clause);
    draft
        .add(Role::Decisive, command, sentence)
        .blame([command]);
    if kind == CauseKind::MissedWrite {
        draft.episodes = missing.obstacles();
    }
    Some(draft)
}

/// The replica lost its data, or got the key, after the write was made.
fn gap(missing: MissingWrite<'_>) -> Option<Draft> {
    let MissingWrite { run, write, .. } = missing;
    let gap = run.ledger().last_gap(missing.replica, write.version.key)?;
    if gap.position < write.accepted || gap.kind == GapKind::RolledBack {
        return None;
    }
    let has_lost_data = matches!(gap.kind, GapKind::DiskLost | GapKind::MemoryLost);
    let mut commands = Vec::new();
    if has_lost_data || gap.kind == GapKind::Replaced {
        let mut outages = episodes(run.timeline).into_iter();
        let outage =
            outages.rfind(|outage| outage.stops(missing.replica) && outage.began <= gap.position);
        commands.extend(outage.and_then(|outage| outage.command));
    }
    if !has_lost_data {
        let is_change = |command: &Command| match command {
            Command::Members(MemberChange::Cleanup(_)) => gap.kind == GapKind::CleanedUp,
            _ => changes_members(command),
        };
        commands.extend(last_command(run.timeline, gap.position, is_change));
    }

    let clause = absence_clause(
        AbsenceCause::Gap(gap.kind, gap.position.time),
        &run.replica(missing.replica),
    );
    let sentence = format!("Replica {clause}.");
    let mut draft = Draft::new(CauseKind::EmptyReplica, clause);
    draft
        .add(Role::Decisive, gap.position, sentence)
        .blame(commands);
    if has_lost_data && run.simulation().is_primary(missing.replica) {
        draft.lead_with(CauseKind::RestartedPrimary);
    }
    Some(draft)
}

/// Returns how the last replica with a lost write left the cluster or cleaned the write up, or
/// `None` if none did.
pub(super) fn departure_with(loss: Loss<'_>) -> Option<Removal> {
    let discards = loss.discards(&[DiscardKind::Left, DiscardKind::CleanedUp]);
    let last = discards.last()?;
    let name = loss.run.replica(last.node);
    let clause = if last.kind == DiscardKind::Left {
        format!("{name} left the cluster")
    } else {
        format!("{name} deleted the key in a cleanup")
    };
    let is_change = |command: &Command| matches!(command, Command::Members(_));
    Some(Removal {
        position: last.position,
        sentence: format!("Replica {clause}."),
        clause,
        commands: Vec::from_iter(last_command(loss.run.timeline, last.position, is_change)),
    })
}
