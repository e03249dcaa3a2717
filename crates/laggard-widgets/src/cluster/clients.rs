//! The clients above the cards, each with its last operation and the answer.
//!
//! This module gives each present operation a line. `words` describes one of them, `line` holds
//! the forms of that text, and `draw` places the lines.

mod draw;
mod line;
mod words;

use laggard_sim::SharedSort;
use laggard_support::text::clip;
use laggard_term::theme::Styles;
use laggard_view::{Highlights, MaskedSnapshot};

use super::{
    acting_client::{ActingClient, MAX_NAME_WIDTH},
    client_notes::ClientNote,
    key_view::KeyView,
};

pub(super) use draw::{AnchoredLine, draw_lines};
pub(super) use line::{ClientLine, is_balanced, operation_line};
pub(super) use words::verb_and_value;

/// Returns at most one line for each replica, the newest first. The `acting` client may have
/// one more. An older operation that still waits shares the longest form of its replica's line.
pub(super) fn client_lines(
    views: &[KeyView],
    highlights: &Highlights,
    acting: Option<&ActingClient>,
    styles: Styles<'_>,
) -> Vec<ClientLine> {
    let snapshot = &views[0].snapshot;
    let mut present = highlights.present.iter().filter_map(|op| {
        let operation = snapshot.operations.operation(*op)?;
        let view = views.iter().find(|view| view.key() == operation.key)?;
        Some((operation, operation_line(view, operation, styles)?))
    });
    if snapshot.stage_witness().is_some()
        && let Some((_, mut line)) = present.next()
    {
        if let Some(acting) = acting {
            line.mark_if_of(acting, styles);
        }
        return vec![line];
    }

    let mut lines: Vec<ClientLine> = Vec::new();
    let mut busy_clients = Vec::new();
    let mut nodes_with_shared_line = Vec::new();
    for (operation, line) in present {
        let can_share = operation.answer.is_none() && !nodes_with_shared_line.contains(&line.node);
        match lines.iter_mut().find(|newer| newer.node == line.node) {
            None => lines.push(line),
            Some(newer) if can_share => {
                nodes_with_shared_line.push(line.node);
                newer.precede_by(&line, styles);
            }
            Some(_) => continue,
        }
        busy_clients.push(operation.client);
    }

    if let Some(acting) = acting {
        if let Some(own) = lines.iter_mut().find(|line| line.client == acting.id) {
            own.mark_if_of(acting, styles);
        } else if !busy_clients.contains(&acting.id)
            // A sentence of the script is about the operations, so the mark takes no room from them.
            && (snapshot.script.said.is_none() || lines.is_empty())
        {
            let mut line = ClientLine::idle(acting.id, acting.node, snapshot, styles);
            line.mark_if_of(acting, styles);
            // Only the latest operation matters more.
            lines.insert(lines.len().min(1), line);
            busy_clients.push(acting.id);
        }
    }
    // Of several idle clients at one replica, one with a note gets the line. A picture
    // without an acting client is that of a script or a game, in which all clients are at home.
    let mut clients: Vec<_> = snapshot.active_clients().collect();
    clients.shared_sort_by_key(|(client, view)| ClientNote::of(*client, view, snapshot).is_none());
    for (client, view) in clients {
        if !busy_clients.contains(&client)
            && !is_balanced(view)
            && (acting.is_none()
                || uses_homes(snapshot)
                || snapshot.last_operation_by(client).is_some())
            && let Some(node) = snapshot.replica_of_client(client)
            && lines.iter().all(|line| line.node != node)
        {
            lines.push(ClientLine::idle(client, node, snapshot, styles));
        }
    }

    add_notes(&mut lines, snapshot, styles);
    lines
}

/// Returns true if a script or a workload lets the clients act from their homes.
fn uses_homes(snapshot: &MaskedSnapshot) -> bool {
    snapshot.script.next > 0 || snapshot.has_workload()
}

/// Shows the cuts and the ordered losses of each client. A client without a line of its own shares
/// the line at its replica.
fn add_notes(lines: &mut Vec<ClientLine>, snapshot: &MaskedSnapshot, styles: Styles<'_>) {
    for (client, view) in snapshot.active_clients() {
        let Some(note) = ClientNote::of(client, view, snapshot) else {
            continue;
        };
        if let Some(own) = lines.iter_mut().find(|line| line.client == client) {
            own.add_note(client, "", &note, styles);
        } else if let Some(node) = snapshot.replica_of_client(client) {
            if let Some(shared) = lines.iter_mut().find(|line| line.node == node) {
                let name = clip(&snapshot.client_name(client), MAX_NAME_WIDTH, "…");
                shared.add_note(client, &format!("{name}: "), &note, styles);
            } else {
                let mut line = ClientLine::idle(client, node, snapshot, styles);
                line.add_note(client, "", &note, styles);
                lines.push(line);
            }
        }
    }
}
