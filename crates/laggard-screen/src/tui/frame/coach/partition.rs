//! Advice during a partition: write on each side, then heal. The advice depends only on where
//! clients have written, so it does not change while messages travel.

use laggard_run::check::run_history::{FaultKind, RunOperation};
use laggard_sim::{NodeId, OperationOutcome};
use laggard_view::Snapshot;

use super::advice::{Advice, heal, name};
use crate::tui::{keys::Action, state::Ui};

/// The number of recent operations that are searched for writes.
const SEARCHED_OPERATIONS: usize = 64;

pub(super) fn about_partitions(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let view = &snapshot.view;
    if view.partitions.is_empty() {
        return None;
    }
    let writes = writes_in_partition(snapshot);
    // A wall divides the cluster into sides. If only links are cut, there are no sides to write on.
    if snapshot.view.walls().next().is_none() {
        return Some(if writes.is_empty() {
            Advice::new(Action::Heal, "heal, or write and see who gets it")
        } else {
            heal(snapshot)
        });
    }

    let selected = name(snapshot, ui.selection.replica);
    let has_write = |node| {
        writes
            .iter()
            .any(|write| counts_for_side(write, node, snapshot))
    };
    if writes.is_empty() {
        let purpose = format!("write at {selected} during the partition");
        return Some(Advice::new(Action::Write, purpose));
    }
    if !has_write(ui.selection.replica) {
        let purpose = format!("write on this side too, at {selected}");
        return Some(Advice::new(Action::Write, purpose));
    }

    if let Some(node) = snapshot
        .node_ids()
        .find(|node| snapshot.view.is_up(*node) && !has_write(*node))
    {
        return Some(Advice::new(Action::Write, "write on that side too").at(node));
    }
    Some(heal_after(&writes, snapshot))
}

/// Suggests healing after `writes` on each side, and says so if only one of them can survive.
fn heal_after(writes: &[&RunOperation], snapshot: &Snapshot) -> Advice {
    let all_acknowledged = writes.iter().all(|write| {
        let answer = write.answer.as_ref();
        answer.is_some_and(OperationOutcome::is_ok)
    });
    let settings = &snapshot.view.settings;
    let keeps_both = settings.is_crdt(snapshot.focus.key)
        || settings
            .conflict_resolution(snapshot.focus.key)
            .keeps_siblings();
    if all_acknowledged && !keeps_both {
        Advice::new(Action::Heal, "heal, and see which write survives")
    } else {
        heal(snapshot)
    }
}

/// Returns true if `write` was made on the side of `node`. A client that has crossed the wall
/// replaces its own write, so that write does not count.
fn counts_for_side(write: &RunOperation, node: NodeId, snapshot: &Snapshot) -> bool {
    let is_on_side = |other: NodeId| !snapshot.view.has_wall(other, node);
    !snapshot.is_behind_wall(write.client, node)
        && write.contacts.last().copied().is_some_and(is_on_side)
}

/// Returns the writes of the shown key since the newest wall was set, or else the newest link cut.
fn writes_in_partition(snapshot: &Snapshot) -> Vec<&RunOperation> {
    let newest = snapshot
        .view
        .walls()
        .last()
        .or(snapshot.view.partitions.last());
    let newest = newest.map(|partition| partition.id);
    let began = snapshot
        .operations
        .faults
        .iter()
        .rev()
        .find(|fault| matches!(fault.kind, FaultKind::Partition { id, .. } if Some(id) == newest))
        .map(|fault| fault.position);
    snapshot
        .operations
        .operations
        .iter()
        .rev()
        .take(SEARCHED_OPERATIONS)
        .take_while(|operation| Some(operation.invoked) > began)
        .filter(|operation| operation.key == snapshot.focus.key && !operation.act.is_read())
        .collect()
}
