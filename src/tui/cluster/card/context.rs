//! The replica of a card, with the screen and the snapshot that it is drawn from.

use std::sync::Arc;

use crate::{
    action::KeyOperation,
    base::NodeId,
    check::run_history::RunOperation,
    data::Version,
    lab::{ReplicaFreshness, Snapshot},
    sim::ReplicaView,
    tui::{sql_status::SqlStatus, ui::Ui},
};

#[derive(Clone, Copy)]
pub(crate) struct CardContext<'a> {
    pub(crate) ui: &'a Ui,
    pub(crate) snapshot: &'a Snapshot,
    pub(crate) node: NodeId,
}

impl<'a> CardContext<'a> {
    /// Of the selected replica.
    pub(crate) fn selected(ui: &'a Ui, snapshot: &'a Snapshot) -> Self {
        Self {
            ui,
            snapshot,
            node: ui.selection.replica,
        }
    }

    pub(super) fn replica(self) -> &'a ReplicaView {
        self.snapshot.replica(self.node)
    }

    /// `3 nyc`. Only the first nine replicas have a key, and so a number.
    pub(super) fn numbered_name(self) -> String {
        let number = if self.node.index() < 9 {
            format!("{} ", self.node.index() + 1)
        } else {
            String::new()
        };
        format!("{number}{}", self.replica().name)
    }

    pub(crate) fn is_selected(self) -> bool {
        self.ui.selection.replica == self.node
    }

    pub(super) fn freshness(self) -> ReplicaFreshness<'a> {
        self.snapshot.freshness(self.node)
    }

    /// True if the replica keeps a copy of the focused key.
    pub(crate) fn owns_key(self) -> bool {
        self.replica().owns[self.snapshot.focus.index()]
    }

    /// True while the class is asked what this replica answers.
    pub(super) fn is_hidden(self) -> bool {
        self.snapshot.hidden_replica() == Some(self.node)
    }

    /// `None` under another protocol, and while a question covers the replica.
    pub(super) fn sql(self) -> Option<SqlStatus<'a>> {
        SqlStatus::of(self.node, self.snapshot).filter(|_| !self.is_hidden())
    }

    /// The versions of the focused key; none while they are hidden.
    pub(super) fn versions(self) -> &'a [Arc<Version>] {
        if self.is_hidden() {
            &[]
        } else {
            self.replica().held[self.snapshot.focus.index()].versions()
        }
    }

    /// The newest read or write of the focused key that a client sent to this replica. `None` for a read whose client has read
    /// the key again elsewhere: the old answer would look like the present one.
    pub(super) fn last_operation(self) -> Option<&'a RunOperation> {
        let newest = || {
            self.snapshot
                .operations
                .operations
                .iter()
                .rev()
                .filter(|it| it.key == self.snapshot.focus)
        };
        let last = newest().find(|operation| operation.contacts.last() == Some(&self.node))?;
        let is_read = |operation: &RunOperation| *operation.act == KeyOperation::Read;
        let mut later = newest().take_while(|operation| operation.op != last.op);
        let is_outdated = is_read(last)
            && later.any(|operation| operation.client == last.client && is_read(operation));
        (!is_outdated).then_some(last)
    }
}
