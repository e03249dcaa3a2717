//! A deleted value that returns, because the tombstone was purged while an old copy existed.

use laggard_run::check::DiscardKind;
use laggard_sim::NodeId;

use super::{
    CauseKind,
    draft::{Draft, Role},
    faults::obstacles,
    loss::Loss,
    members::add_former_owner,
    missing_write::MissingWrite,
    origin::add_origin,
};
use crate::sentences::short_duration;

/// Explains a deletion that is lost.
pub(super) fn of_loss(loss: Loss<'_>) -> Draft {
    let Loss { run, write, .. } = loss;
    let keeper = keeper(loss);
    let mut draft = purged(loss, keeper);
    add_origin(run, write, &mut draft);
    let reason = match keeper {
        Some(keeper) => format!("The old value came back from {}", run.mention(keeper)),
        None => "The old value came back".to_owned(),
    };
    draft.add(Role::Trouble, loss.position, loss.conclusion(&reason));
    draft
}

/// Explains a replica that shows a deleted value, after its tombstone has expired elsewhere.
pub(super) fn of_missing_write(missing: MissingWrite<'_>) -> Option<Draft> {
    let MissingWrite { run, write, .. } = missing;
    let position = run.now();
    let loss = Loss {
        run,
        write,
        position,
    };
    let is_purged = !loss.discards(&[DiscardKind::Purged]).is_empty();
    if is_purged {
        return Some(purged(loss, keeper(loss)));
    }
    withheld(missing)
}

/// A replica leaves a tombstone out of its answers once the grace period is over, even before a
/// compaction has purged it.
fn withheld(missing: MissingWrite<'_>) -> Option<Draft> {
    let MissingWrite { run, write, .. } = missing;
    let read = missing
        .read
        .filter(|_| write.version.value.is_tombstone())?;
    let grace = run.simulation().settings().protocol.tombstones()?.gc_grace;
    let record = write.record?;
    let mut holders = run.quorum_of(read).to_vec();
    holders.retain(|node| {
        record
            .reflected(*node)
            .is_some_and(|at| at < read.invoked.time())
            && run
                .simulation()
                .held(*node, read.key)
                .contains(write.version)
    });
    if holders.is_empty() {
        return None;
    }
    let summary = "the tombstone had expired, so the read ignored it";
    let mut draft = Draft::new(CauseKind::TombstonePurged, summary);
    draft.also(CauseKind::MissedWrite);
    let text = format!(
        "{} omitted the tombstone, because tombstones expire after {}.",
        run.subject(&holders),
        short_duration(grace)
    );
    draft.add(Role::Decisive, read.invoked.position, text);
    draft.episodes = missing.obstacles();
    Some(draft)
}

/// Returns a replica that never received the deletion, and so kept the old value.
fn keeper(loss: Loss<'_>) -> Option<NodeId> {
    let record = loss.write.record?;
    let simulation = loss.run.simulation();
    simulation.node_ids().find(|node| {
        !simulation.held(*node, record.version.key).is_empty()
            && record
                .reflected(*node)
                .is_none_or(|at| at > loss.position.time)
            && record
                .discards()
                .iter()
                .all(|discard| discard.node != *node)
    })
}

fn purged(loss: Loss<'_>, keeper: Option<NodeId>) -> Draft {
    let Loss { run, write, .. } = loss;
    let summary = "its tombstone was purged, and the deleted value came back";
    let mut draft = Draft::new(CauseKind::TombstonePurged, summary);
    let purges = loss.discards(&[DiscardKind::Purged]);
    let Some(purged_at) = purges.last().map(|purge| purge.position) else {
        return draft;
    };
    let mut nodes: Vec<NodeId> = purges.iter().map(|purge| purge.node).collect();
    nodes.sort();
    nodes.dedup();
    let replicas = run.subject(&nodes);
    let Some(keeper) = keeper else {
        draft.add(
            Role::Decisive,
            purged_at,
            format!("{replicas} purged the tombstone."),
        );
        return draft;
    };

    let name = run.replica(keeper);
    let text = format!(
        "{replicas} purged the tombstone, which {} had never received.",
        run.mention(keeper)
    );
    draft.add(Role::Decisive, purged_at, text);
    if add_former_owner(run, keeper, write.version.key, write.accepted, &mut draft).is_some() {
        // No repair reaches a former owner, so no grace period is long enough.
        draft.kinds = vec![CauseKind::FormerOwner];
        draft.summary =
            format!("the former owner {name} had kept the value, and owned the key again");
    } else {
        draft.also(CauseKind::MissedWrite);
        draft.summary =
            format!("its tombstone was purged while {name} still had the deleted value");
        let from = write.coordinator.unwrap_or(keeper);
        draft.episodes = obstacles(run, from, keeper, &(write.accepted..=purged_at));
    }
    draft
}
