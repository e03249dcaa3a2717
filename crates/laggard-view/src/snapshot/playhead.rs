//! The part of a snapshot that says where the playhead is on its branch.

use laggard_run::Timeline;
use laggard_sim::RunPosition;

/// Where the playhead is, compared with the end of its branch.
#[derive(Debug, Clone, Copy)]
pub struct PlayheadView {
    /// Whether the playhead is at the end of the run.
    pub place: Playhead,
    /// The first position that the run remembers.
    pub beginning: RunPosition,
    /// The furthest position that this branch has reached.
    pub branch_end: RunPosition,
    /// The number of commands in the log.
    pub commands: PlayheadCount<usize>,
}

/// Where the playhead is in the run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Playhead {
    /// At the furthest position, so that new steps are simulated.
    AtEnd,
    /// Before the end, after a rewind.
    InThePast,
}

/// A count of things in a run, both up to the playhead and in total.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct PlayheadCount<T> {
    /// The number up to the playhead.
    pub so_far: T,
    /// The total number, including those after the playhead.
    pub total: T,
}

impl PlayheadView {
    pub(super) fn of(run: &Timeline) -> Self {
        Self {
            place: if run.is_in_past() {
                Playhead::InThePast
            } else {
                Playhead::AtEnd
            },
            beginning: run.beginning(),
            branch_end: run.end(),
            commands: PlayheadCount {
                so_far: run.applied_commands(),
                total: run.log().len(),
            },
        }
    }

    /// Returns true if the playhead is before the end of the run.
    pub fn is_in_past(&self) -> bool {
        self.place == Playhead::InThePast
    }
}
