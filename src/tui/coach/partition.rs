//! Advice during a partition: write on both sides, then heal. The writes must come from two
//! clients, because a client's later write replaces its earlier one and loses nothing.

use std::collections::BTreeSet;

use laggard_lab::{
    Snapshot,
    sentences::{Advice, Tip},
};
use laggard_sim::{ClientId, NodeId, WriteId, action::KeyOperation, data::Version};

use super::replication::{advise, advise_at, clip_name, name};
use crate::tui::ui::Ui;

pub(super) fn about_partitions(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let view = &snapshot.view;
    if view.partitions.is_empty() {
        return None;
    }
    let here = view
        .sides
        .iter()
        .find(|side| side.contains(&ui.selection.replica))?;
    if view.sides.len() < 2 {
        return Some(advise(Tip::HealOrWrite));
    }

    let others = || view.sides.iter().filter(|side| *side != here);
    let across: Vec<NodeId> = others().flatten().copied().collect();
    let written_here = unshared_writes(snapshot, here);
    let written_across: Vec<WriteId> = others()
        .flat_map(|side| unshared_writes(snapshot, side))
        .collect();
    let writer = single_client(snapshot, |write| {
        written_here.contains(&write) || written_across.contains(&write)
    });
    let selected = name(snapshot, ui.selection.replica);
    let last_write_is_here = written_here.iter().max() > written_across.iter().max();

    match (written_here.is_empty(), written_across.is_empty(), writer) {
        (true, true, _) => Some(advise(Tip::WriteBehindPartition(selected))),
        // The second client should write on the side that the first client's last write cannot
        // reach.
        (.., Some(writer)) if last_write_is_here => {
            about_second_client(writer, &across, ui, snapshot)
        }
        (.., Some(writer)) => about_second_client(writer, here, ui, snapshot),
        (false, true, None) => {
            // Prefer a replica that has a client.
            let node = across
                .iter()
                .min_by_key(|node| (clients_at(snapshot, **node).is_empty(), **node))?;
            Some(advise_at(*node, Tip::WriteAcross, snapshot))
        }
        (true, false, None) => Some(advise(Tip::WriteOnThisSide(selected))),
        (false, false, None) => Some(advise(Tip::HealAndCompare)),
    }
}

/// Returns true if the cluster has no leader and one client has made all writes of the shown key.
pub(super) fn has_one_writer(snapshot: &Snapshot) -> bool {
    snapshot.view.settings.protocol.has_no_leader() && single_client(snapshot, |_| true).is_some()
}

/// Suggests a write at a replica of `side`, by a client other than `writer`.
fn about_second_client(
    writer: ClientId,
    side: &[NodeId],
    ui: &Ui,
    snapshot: &Snapshot,
) -> Option<Advice> {
    // Selecting another replica also selects a client that is connected to it.
    let client_at = |node: NodeId| {
        let clients = clients_at(snapshot, node);
        let changes = node != ui.selection.replica && !clients.contains(&ui.selection.client);
        match clients.first() {
            Some(&client) if changes => client,
            _ => ui.selection.client,
        }
    };
    let node = *side
        .iter()
        .min_by_key(|&&node| (client_at(node) == writer, node != ui.selection.replica))?;
    let client = client_at(node);
    let name = client_name(snapshot, client);
    let tip = if client == writer {
        Tip::ChangeClient(name)
    } else {
        Tip::WriteAs(name)
    };
    Some(advise_at(node, tip, snapshot))
}

fn clients_at(snapshot: &Snapshot, node: NodeId) -> Vec<ClientId> {
    snapshot
        .view
        .active_clients()
        .filter(|(_, client)| client.node == node)
        .map(|(id, _)| id)
        .collect()
}

/// Returns the client that made all those writes of the shown key for which `is_chosen` is true, or
/// `None` if no single client did.
///
/// Also returns `None` if concurrent writes cannot be lost, or if the preset names no clients, in
/// which case each replica has its own client.
fn single_client(snapshot: &Snapshot, is_chosen: impl Fn(WriteId) -> bool) -> Option<ClientId> {
    if snapshot.scenario.has_no_clients() || !snapshot.view.settings.conflicts.uses_timestamps() {
        return None;
    }
    let writes = snapshot.operations.operations.iter().filter(|operation| {
        operation.key == snapshot.focus
            && matches!(*operation.act, KeyOperation::Write { .. })
            && operation.write().is_some_and(&is_chosen)
    });
    let clients: BTreeSet<ClientId> = writes.map(|operation| operation.client).collect();
    if clients.len() == 1 {
        clients.first().copied()
    } else {
        None
    }
}

fn client_name(snapshot: &Snapshot, client: ClientId) -> String {
    clip_name(&snapshot.client_name(client))
}

/// Returns the writes of one side that no replica beyond the partition has.
fn unshared_writes(snapshot: &Snapshot, side: &[NodeId]) -> Vec<WriteId> {
    let beyond = |dot| {
        snapshot
            .node_ids()
            .any(|node| !side.contains(&node) && snapshot.vector(node).covers(dot))
    };
    let actors = snapshot.view.names.actors();
    let is_own = |version: &Version| {
        version.dot.counter > 0 && side.contains(&actors.replica_of(version.dot.node).0)
    };
    let held = side.iter().flat_map(|node| {
        snapshot
            .run
            .simulation()
            .held(*node, snapshot.focus)
            .versions()
    });
    held.filter(|version| is_own(version) && !beyond(version.dot))
        .map(|version| version.id)
        .collect()
}
