//! The state of the join view.

#[derive(Debug, Default)]
pub(crate) struct JoinViewState {
    /// True while the page covers the screen.
    pub(crate) is_open: bool,
    /// The index of the shown address, modulo the number of addresses.
    pub(crate) address: usize,
    /// The index of the selected participant or session, the newest first.
    pub(crate) selected: usize,
}
