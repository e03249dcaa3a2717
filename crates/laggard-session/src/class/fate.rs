//! Chooses the write on which a phone gives its verdict.

use laggard_run::check::run_history::RunOperation;
use laggard_view::{Snapshot, WriteFate};

use super::{
    participants::{ClassState, Participant},
    told_fate::WriteInRun,
};

impl Participant {
    /// Chooses the write on which the phone gives its verdict, and returns both. That is the last
    /// write if it is lost, or else the last one before the latest heal. `writes` are the
    /// participant's accepted writes of the focused key, the newest first.
    ///
    /// A settled verdict stays when others write, unless the screen then counts the write as lost.
    /// A question hides the verdict, which could give its answer away.
    pub fn verdict<'a>(
        &self,
        writes: impl Iterator<Item = &'a RunOperation>,
        class: &ClassState,
        snapshot: &Snapshot,
    ) -> Option<(&'a RunOperation, WriteFate)> {
        if snapshot.script.has_question() {
            return None;
        }
        let mut writes = writes.peekable();
        let lost = writes.next_if(|last| snapshot.counts_as_lost(last));
        let write = lost.or_else(|| {
            let heal = snapshot.last_heal()?;
            writes.find(|write| write.all_accepted().iter().any(|it| it.position <= heal))
        })?;
        let id = WriteInRun {
            run_version: class.run_version,
            generation: snapshot.run().generation(),
            op: write.op,
        };
        let fate = self
            .told_fate
            .settle(id, snapshot.view.position, snapshot.fate(write))?;
        Some((write, fate))
    }
}
