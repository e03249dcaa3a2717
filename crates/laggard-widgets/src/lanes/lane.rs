//! Sorts bars into the rows of their clients.

use laggard_sim::ClientId;
use laggard_support::text::clip;

use super::bar::Bar;

const MAX_NAME_WIDTH: usize = 10;

/// One row of bars. A client has several lanes if its own operations overlap.
pub(crate) struct Lane {
    pub(crate) name: String,
    /// The indexes of the bars, from left to right.
    pub(crate) bars: Vec<usize>,
}

/// Returns a client's name as it stands before a lane.
pub(crate) fn lane_name(name: &str) -> String {
    clip(name, MAX_NAME_WIDTH, "…")
}

/// Puts each bar into the first free lane of its client. `bars` is sorted by client and start.
pub(crate) fn lanes(bars: &[Bar], name_of: impl Fn(ClientId) -> String) -> Vec<Lane> {
    let mut lanes: Vec<Lane> = Vec::new();
    for (index, bar) in bars.iter().enumerate() {
        let client = bar.client;
        let precedes = |other: &usize| {
            bars[*other].client == client && bars[*other].end.is_some_and(|end| end < bar.start)
        };
        match lanes.iter_mut().find(|lane| lane.bars.iter().all(precedes)) {
            Some(lane) => lane.bars.push(index),
            None => lanes.push(Lane {
                bars: vec![index],
                name: lane_name(&name_of(client)),
            }),
        }
    }
    lanes
}
