//! Gives each request and each answer a column, in the order in which they happened.

use std::ops::Range;

use laggard_sim::{RunPosition, SharedSort, SimTime};

use super::{bar::Bar, lane::Lane};

/// The least distance of two edges. It leaves a free column between bars that do not overlap.
const MIN_STEP: usize = 2;
/// Spare room adds at most this many columns between two edges.
const MAX_STRETCH: usize = 12;

/// The places of the bars and of the marks on the axis.
pub(crate) struct Columns {
    pub(crate) bars: Vec<Range<usize>>,
    /// Each instant with a request or an answer, and the columns from its first to its last.
    pub(crate) instants: Vec<(SimTime, Range<usize>)>,
    /// The column after the last bar or caption.
    pub(crate) end: usize,
}

/// The first or the last column of a bar.
struct Edge {
    /// The number of its point in the history. The end of an open bar has none.
    order: Option<u64>,
    is_end: bool,
    bar: usize,
    position: RunPosition,
    column: usize,
}

impl Columns {
    /// Spreads the bars over `room`. Returns `None` if their texts need more. Open bars end `now`.
    pub(crate) fn new(
        bars: &[Bar<'_>],
        lanes: &[Lane],
        now: RunPosition,
        room: Range<usize>,
    ) -> Option<Self> {
        let mut edges = edges(bars, now);
        let needed = pack(&mut edges, bars, lanes, |_, least| least);
        let steps = edges.len().checked_sub(1)?;
        let spare = room.len().checked_sub(needed)?.min(steps * MAX_STRETCH);

        for (step, edge) in edges.iter_mut().enumerate() {
            edge.column += room.start + spare * step / steps;
        }
        Some(Self::from_edges(&edges, bars, needed + room.start + spare))
    }

    /// Lets `place` choose the column of each request and answer, in the order of time. It gets the
    /// position, and the least column that the texts allow.
    pub(crate) fn placed(
        bars: &[Bar<'_>],
        lanes: &[Lane],
        now: RunPosition,
        place: impl FnMut(RunPosition, usize) -> usize,
    ) -> Self {
        let mut edges = edges(bars, now);
        let end = pack(&mut edges, bars, lanes, place);
        Self::from_edges(&edges, bars, end)
    }

    fn from_edges(edges: &[Edge], bars: &[Bar<'_>], end: usize) -> Self {
        let mut columns = Self {
            end,
            bars: vec![Range::default(); bars.len()],
            instants: Vec::new(),
        };
        for edge in edges {
            let column = edge.column;
            let after = column + 1;
            if edge.is_end {
                columns.bars[edge.bar].end = after;
            } else {
                columns.bars[edge.bar].start = column;
            }
            match columns.instants.last_mut() {
                Some((time, stretch)) if *time == edge.position.time => stretch.end = after,
                _ => columns.instants.push((edge.position.time, column..after)),
            }
        }
        columns
    }
}

/// Returns the mark on the axis for an instant that takes `width` columns.
pub(crate) fn instant_mark(width: usize) -> String {
    match width {
        0 | 1 => "│".to_owned(),
        _ => format!("└{}┘", "─".repeat(width - 2)),
    }
}

/// Returns the edges of all bars in the order of time.
fn edges(bars: &[Bar<'_>], now: RunPosition) -> Vec<Edge> {
    let mut edges = Vec::new();
    for (index, bar) in bars.iter().enumerate() {
        let request = Edge {
            order: Some(bar.start),
            is_end: false,
            bar: index,
            position: bar.operation.invoked.position,
            column: 0,
        };
        let answer = Edge {
            order: bar.end,
            is_end: true,
            position: bar.operation.returned.map_or(now, |end| end.position),
            ..request
        };
        edges.extend([request, answer]);
    }
    // An open bar ends after all points.
    edges.shared_sort_by_key(|edge| (edge.order.is_none(), edge.order, edge.is_end));
    edges
}

/// Puts each edge as far to the left as the texts and `place` allow. Returns the columns used.
fn pack(
    edges: &mut [Edge],
    bars: &[Bar<'_>],
    lanes: &[Lane],
    mut place: impl FnMut(RunPosition, usize) -> usize,
) -> usize {
    let neighbours = || lanes.iter().flat_map(|lane| lane.bars.windows(2));
    let mut starts = vec![0; bars.len()];
    let mut next = 0;
    let mut used = 0;
    for edge in edges {
        let bar = &bars[edge.bar];
        if edge.is_end {
            edge.column = next.max(starts[edge.bar] + bar.least_width() - 1);
            let next_point = bar.end.map(|end| end + 1);
            if neighbours()
                .any(|pair| pair[0] == edge.bar && Some(bars[pair[1]].start) == next_point)
            {
                // The next request follows at once, so the room below the caption would stay empty.
                let caption_end = starts[edge.bar] + bar.caption_width();
                edge.column = edge.column.max(caption_end.saturating_sub(1));
            }
            edge.column = place(edge.position, edge.column);
            used = used.max(edge.column + 1);
        } else {
            // A caption may be longer than its bar, but must end before the next one in its lane.
            let before = neighbours()
                .find(|pair| pair[1] == edge.bar)
                .map(|pair| pair[0]);
            let free = before.map_or(0, |earlier| {
                starts[earlier] + bars[earlier].caption_width() + 1
            });
            edge.column = place(edge.position, next.max(free));
            starts[edge.bar] = edge.column;
            used = used.max(edge.column + bar.caption_width());
        }
        next = edge.column + MIN_STEP;
    }
    used
}
