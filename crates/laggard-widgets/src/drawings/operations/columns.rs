//! Gives each request and each answer a column, in the order in which they happened.

use std::ops::Range;

use laggard_run::check::run_history::Point;
use laggard_sim::{SharedSort, SimTime};

use super::{Lane, bar::Bar};

/// The least distance of two edges. It leaves a free column between bars that do not overlap.
const MIN_STEP: usize = 2;
/// Spare room adds at most this many columns between two edges.
const MAX_STRETCH: usize = 12;

/// The places of the bars and of the marks on the axis.
pub(super) struct Columns {
    pub(super) bars: Vec<Range<usize>>,
    /// Each instant with a request or an answer, and the columns from its first to its last.
    pub(super) instants: Vec<(SimTime, Range<usize>)>,
}

/// The first or the last column of a bar.
struct Edge {
    /// The number of its point in the history. The end of an open bar has none.
    order: Option<u64>,
    is_end: bool,
    bar: usize,
    time: SimTime,
    column: usize,
}

impl Columns {
    /// Spreads the bars over `room`. Returns `None` if their texts need more. Open bars end `now`.
    pub(super) fn new(
        bars: &[Bar<'_>],
        lanes: &[Lane],
        now: SimTime,
        room: Range<usize>,
    ) -> Option<Self> {
        let mut edges = edges(bars, now);
        let needed = pack(&mut edges, bars, lanes);
        let steps = edges.len().checked_sub(1)?;
        let spare = room.len().checked_sub(needed)?.min(steps * MAX_STRETCH);

        let mut columns = Self {
            bars: vec![Range::default(); bars.len()],
            instants: Vec::new(),
        };
        for (step, edge) in edges.iter().enumerate() {
            let column = room.start + edge.column + spare * step / steps;
            let after = column + 1;
            if edge.is_end {
                columns.bars[edge.bar].end = after;
            } else {
                columns.bars[edge.bar].start = column;
            }
            match columns.instants.last_mut() {
                Some((time, stretch)) if *time == edge.time => stretch.end = after,
                _ => columns.instants.push((edge.time, column..after)),
            }
        }
        Some(columns)
    }
}

/// Returns the edges of all bars in the order of time.
fn edges(bars: &[Bar<'_>], now: SimTime) -> Vec<Edge> {
    let mut edges = Vec::new();
    for (index, bar) in bars.iter().enumerate() {
        let request = Edge {
            order: Some(bar.start),
            is_end: false,
            bar: index,
            time: bar.operation.invoked.time(),
            column: 0,
        };
        let answer = Edge {
            order: bar.end,
            is_end: true,
            time: bar.operation.returned.map_or(now, Point::time),
            ..request
        };
        edges.extend([request, answer]);
    }
    // An open bar ends after all points.
    edges.shared_sort_by_key(|edge| (edge.order.is_none(), edge.order, edge.is_end));
    edges
}

/// Puts each edge as far to the left as the texts allow. Returns the number of columns used.
fn pack(edges: &mut [Edge], bars: &[Bar<'_>], lanes: &[Lane]) -> usize {
    let neighbours = || lanes.iter().flat_map(|lane| lane.bars.windows(2));
    let mut starts = vec![0; bars.len()];
    let mut next = 0;
    let mut used = 0;
    for edge in edges {
        let bar = &bars[edge.bar];
        if edge.is_end {
            edge.column = next.max(starts[edge.bar] + bar.body_width() - 1);
            let next_point = bar.end.map(|end| end + 1);
            if neighbours()
                .any(|pair| pair[0] == edge.bar && Some(bars[pair[1]].start) == next_point)
            {
                // The next request follows at once, so the room below the caption would stay empty.
                let caption_end = starts[edge.bar] + bar.caption_width();
                edge.column = edge.column.max(caption_end.saturating_sub(1));
            }
            used = used.max(edge.column + 1);
        } else {
            // A caption may be longer than its bar, but must end before the next one in its lane.
            let before = neighbours()
                .find(|pair| pair[1] == edge.bar)
                .map(|pair| pair[0]);
            let free = before.map_or(0, |earlier| {
                starts[earlier] + bars[earlier].caption_width() + 1
            });
            edge.column = next.max(free);
            starts[edge.bar] = edge.column;
            used = used.max(edge.column + bar.caption_width());
        }
        next = edge.column + MIN_STEP;
    }
    used
}
