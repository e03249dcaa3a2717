//! Sorts bars into the rows of their clients.

use laggard_live::Snapshot;
use laggard_sim::ClientId;
use laggard_support::text::clip;

use super::bar::Bar;

const MAX_NAME_WIDTH: usize = 10;

/// One row of bars. A client has several lanes if its own operations overlap.
pub(crate) struct Lane {
    pub(crate) client: ClientId,
    pub(crate) name: String,
    /// The indexes of the bars, from left to right.
    pub(crate) bars: Vec<usize>,
}

impl Lane {
    pub(crate) fn empty(snapshot: &Snapshot, client: ClientId) -> Self {
        Self {
            client,
            name: clip(&snapshot.client_name(client), MAX_NAME_WIDTH, "…"),
            bars: Vec::new(),
        }
    }
}

/// Puts each bar into the first free lane of its client. `bars` is sorted by client and start.
pub(crate) fn lanes(snapshot: &Snapshot, bars: &[Bar<'_>]) -> Vec<Lane> {
    let mut lanes: Vec<Lane> = Vec::new();
    for (index, bar) in bars.iter().enumerate() {
        let client = bar.operation.client;
        let precedes = |other: &usize| {
            bars[*other].operation.client == client
                && bars[*other].end.is_some_and(|end| end < bar.start)
        };
        match lanes.iter_mut().find(|lane| lane.bars.iter().all(precedes)) {
            Some(lane) => lane.bars.push(index),
            None => lanes.push(Lane {
                bars: vec![index],
                ..Lane::empty(snapshot, client)
            }),
        }
    }
    lanes
}
