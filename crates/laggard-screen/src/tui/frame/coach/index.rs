//! Advice for a table with a global secondary index, which takes no writes.

use laggard_view::Snapshot;

use super::{
    advice::{Advice, is_untouched},
    replication::is_leader,
};
use crate::tui::{keys::Action, state::Ui};

/// Leads to a write at the table, and then to a read of the index while it is behind.
pub(super) fn about_index(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let index = snapshot.view.settings.index()?;
    let mut table = snapshot.node_ids().filter(|node| *node != index);
    let leader = table.find(|node| is_leader(*node, snapshot))?;
    let is_cut_off = snapshot.blocks(leader, index);
    let write = |purpose: &str| Some(Advice::new(Action::Write, purpose).at(leader));

    if !snapshot.focus.convergence.is_stale(index) {
        return if is_cut_off {
            write("write to the table while the index is cut off")
        } else if ui.selection.replica == index && is_untouched(snapshot) {
            write("write to the table; the index follows it")
        } else {
            None
        };
    }
    let last = snapshot.operations.operations.last()?;
    if !last.act.is_read() {
        return Some(Advice::new(Action::Read, "read the index while it is behind").at(index));
    }
    is_cut_off.then(|| Advice::new(Action::Heal, "heal, so that the index can catch up"))
}

/// Returns true if the advice asks for a write at the index.
pub(super) fn is_refused(advice: &Advice, ui: &Ui, snapshot: &Snapshot) -> bool {
    let node = advice.select.unwrap_or(ui.selection.replica);
    advice.action == Action::Write && snapshot.view.settings.is_index(node)
}
