//! The state of each view and page.

use laggard_widgets::{
    diagram::TimelineState,
    events::TableState,
    ribbons::{RibbonsLayout, TimeRowLayout},
};

#[derive(Debug, Default)]
pub(crate) struct ViewStates {
    pub(crate) timeline: TimelineViewState,
    pub(crate) events: EventsViewState,
    pub(crate) join: JoinViewState,
}

#[derive(Debug, Default)]
pub(crate) struct TimelineViewState {
    pub(crate) diagram: TimelineState,
    /// The axis of the last click, along which a drag moves the playhead.
    pub(crate) dragged: Option<DraggedAxis>,
}

/// An axis of time as it was at a click. It may change or disappear while the user drags.
#[derive(Debug)]
pub(crate) enum DraggedAxis {
    Ribbons(RibbonsLayout),
    Row(TimeRowLayout),
}

#[derive(Debug, Default)]
pub(crate) struct EventsViewState {
    pub(crate) table: TableState,
    /// True if a panel below the table explains the selected row.
    pub(crate) is_explaining: bool,
}

#[derive(Debug, Default)]
pub(crate) struct JoinViewState {
    /// True while the page covers the screen.
    pub(crate) is_open: bool,
    /// The index of the shown address, modulo the number of addresses.
    pub(crate) address: usize,
    /// The index of the selected participant or session, the newest first.
    pub(crate) selected: usize,
}
