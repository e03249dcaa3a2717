//! A moment that the user marked.

use std::cmp::Ordering;

use laggard_live::Snapshot;
use laggard_sim::RunPosition;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct TimelineMark {
    /// The number that names the mark, from 1 to 9.
    pub(crate) number: u8,
    /// The generation of the timeline when the mark was set. In another generation the same step
    /// may happen at another time. `None` once the preset has been reloaded.
    pub(crate) generation: Option<u64>,
    pub(crate) position: RunPosition,
}

impl TimelineMark {
    /// Returns a description such as `a mark at 3s: 2s ago`.
    pub(crate) fn describe(self, snapshot: &Snapshot) -> String {
        let at = self.position.time;
        let here = snapshot.view.position.time;
        let relative = match at.cmp(&here) {
            _ if at > snapshot.end.time => "this branch has not reached that time".into(),
            Ordering::Less => format!("{} ago", here.since(at)),
            Ordering::Equal => "now".into(),
            Ordering::Greater => format!("{} ahead", at.since(here)),
        };
        format!("a mark at {at}: {relative}")
    }
}
