//! Advice during a partition: write on each side, then heal. The advice depends only on where
//! clients have written, so it does not change while messages travel.

use laggard_lab::{
    Snapshot,
    sentences::{Advice, Tip},
};
use laggard_run::check::run_history::{FaultKind, RunOperation};
use laggard_sim::{NodeId, OperationOutcome};

use super::replication::{advise, advise_at, name};
use crate::tui::ui::Ui;

/// The number of recent operations that are searched for writes.
const SEARCHED_OPERATIONS: usize = 64;

pub(super) fn about_partitions(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let view = &snapshot.view;
    if view.partitions.is_empty() {
        return None;
    }
    if snapshot.walls().next().is_none() {
        let has_written = !writes_in_partition(snapshot).is_empty();
        return Some(advise(if has_written {
            Tip::Heal
        } else {
            Tip::HealOrWrite
        }));
    }

    let selected = ui.selection.replica;
    let writes = writes_in_partition(snapshot);
    // A client that has crossed the wall replaces its own write, so that write does not count.
    let has_write = |node: NodeId| {
        let is_here = |place: NodeId| !snapshot.has_wall(place, node);
        writes.iter().any(|write| {
            let has_stayed = snapshot.run.simulation().is_keyboard(write.client)
                || snapshot.place_of(write.client).is_some_and(is_here);
            has_stayed && write.contacts.last().copied().is_some_and(is_here)
        })
    };
    if writes.is_empty() {
        return Some(advise(Tip::WriteInPartition(name(snapshot, selected))));
    }
    if !has_write(selected) {
        return Some(advise(Tip::WriteOnThisSide(name(snapshot, selected))));
    }

    let clients = view.active_clients();
    let places = clients.filter_map(|(client, _)| snapshot.place_of(client));
    let mut candidates = places.chain(snapshot.node_ids());
    if let Some(node) = candidates.find(|node| snapshot.is_up(*node) && !has_write(*node)) {
        return Some(advise_at(node, Tip::WriteAcross, snapshot));
    }
    let all_confirmed = writes.iter().all(|write| {
        let answer = write.answer.as_ref();
        answer.is_some_and(OperationOutcome::is_ok)
    });
    let settings = &view.settings;
    let keeps_both = settings.is_crdt(snapshot.focus)
        || settings
            .conflict_resolution(snapshot.focus)
            .keeps_siblings();
    Some(advise(if all_confirmed && !keeps_both {
        Tip::HealAndCompare
    } else {
        Tip::Heal
    }))
}

/// Returns the writes of the shown key since the newest wall was set, or else the newest link cut.
fn writes_in_partition(snapshot: &Snapshot) -> Vec<&RunOperation> {
    let newest = snapshot.walls().last().or(snapshot.view.partitions.last());
    let newest = newest.map(|partition| partition.id);
    let mut faults = snapshot.operations.faults.iter().rev();
    let began = faults
        .find(|fault| matches!(fault.kind, FaultKind::Partition { id, .. } if Some(id) == newest))
        .map(|fault| fault.position);
    let operations = snapshot.operations.operations.iter().rev();
    operations
        .take(SEARCHED_OPERATIONS)
        .take_while(|operation| Some(operation.invoked) > began)
        .filter(|operation| operation.key == snapshot.focus && !operation.act.is_read())
        .collect()
}
