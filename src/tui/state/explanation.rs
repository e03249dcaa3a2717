//! The state of the explanation panel, which `e` opens, and of the details panel, which Enter
//! opens.

use laggard_live::KeyAtReplica;

#[derive(Debug, Default)]
pub(crate) struct ExplanationState {
    /// True while the panel explains the problem that the picture shows. Picking a replica ends that.
    pub(crate) follows_latest: bool,
    /// The place of that problem. The selection stays where it was, for the next read or write.
    pub(crate) subject: Option<KeyAtReplica>,
    /// The chosen entry of the list of changes.
    pub(crate) chosen: usize,
    /// The number of rows by which the details panel is scrolled.
    pub(crate) scroll: usize,
}

impl ExplanationState {
    /// Goes back to the top. From now on the panel explains the selection.
    pub(crate) fn restart(&mut self) {
        *self = Self::default();
    }
}
