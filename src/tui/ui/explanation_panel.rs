//! The state of the panel that says why: which read it opens on, and how far it is scrolled.

use crate::lab::{Snapshot, ToldRead};

#[derive(Debug, Default)]
pub(crate) struct ExplanationPanel {
    /// The told read of the last snapshot.
    seen_read: Option<ToldRead>,
    /// The same, until the user picks a replica or a key.
    read: Option<ToldRead>,
    /// The lines above the first visible one.
    pub(crate) scroll: usize,
}

impl ExplanationPanel {
    pub(crate) fn on_snapshot(&mut self, snapshot: &Snapshot) {
        if self.seen_read != snapshot.told_read {
            (self.seen_read, self.read) = (snapshot.told_read, snapshot.told_read);
        }
    }

    /// Goes back to the first line, and returns the read to explain. From now on the panel explains the selection.
    pub(crate) fn restart(&mut self) -> Option<ToldRead> {
        self.scroll = 0;
        self.read.take()
    }
}
