//! Finds the names of clients in a picture, so that a click can choose one.
//!
//! Rows, stacks, legends, caches and lanes each place the names in their own way. Reading the cells
//! covers all of them, and only what is visible.

use std::collections::BTreeMap;

use laggard_sim::ClientId;
use laggard_view::Snapshot;
use ratatui::{
    buffer::{Buffer, Cell},
    layout::Rect,
};

/// Returns the area of each word in `area` that is the name of a client.
pub(super) fn client_areas(
    area: Rect,
    buffer: &Buffer,
    snapshot: &Snapshot,
) -> Vec<(Rect, ClientId)> {
    let clients = snapshot.view.active_clients();
    let by_name: BTreeMap<String, ClientId> = clients
        .map(|(client, _)| (snapshot.client_name(client), client))
        .collect();
    let mut areas = Vec::new();
    let mut word = String::new();
    for row in area
        .intersection(buffer.area)
        .rows()
        .filter(|row| !row.is_empty())
    {
        let cells = &buffer.content[buffer.index_of(row.x, row.y)..][..usize::from(row.width)];
        let mut start = row.x;
        for (x, symbol) in (row.x..).zip(cells.iter().map(Cell::symbol).chain([" "])) {
            if !matches!(symbol, " " | "'" | ":") {
                word.push_str(symbol);
                continue;
            }
            if !word.is_empty()
                && let Some(client) = by_name.get(&word)
            {
                areas.push((Rect::new(start, row.y, x - start, 1), *client));
            }
            word.clear();
            start = x + 1;
        }
    }
    areas
}
