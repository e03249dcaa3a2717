//! The state of the space-time view, and the layout of its lanes: the row of each replica, the column of each time.

use std::collections::BTreeSet;

use unicode_width::UnicodeWidthStr;

use crate::{
    base::{ClientId, NodeId, SimDuration, SimTime},
    lab::{
        Snapshot,
        chart::{FaultIntervalKind, SpaceTimeDiagram},
    },
    terminal::paint::{Position, Rect, cells},
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LaneLayout {
    /// All lanes with their labels, and the partitions above.
    pub(crate) area: Rect,
    /// The columns of the time axis.
    pub(crate) time_area: Rect,
    /// The columns for each replica's current value.
    pub(crate) value_area: Rect,
    pub(crate) partition_rows: u16,
    /// Rows from one lane to the next. 1: the lanes touch.
    pub(crate) gap: u16,
    /// The visible lanes with their rows.
    pub(crate) nodes: Vec<(NodeId, u16)>,
    pub(crate) clients: Vec<(ClientId, u16)>,
    from: SimTime,
    width: u64,
}

const MAX_PARTITION_ROWS: u16 = 2;
/// A larger gap makes the picture no clearer.
pub(crate) const MAX_GAP: u16 = 6;

impl LaneLayout {
    /// `clients` want a lane. `None`: there is no room for a lane.
    pub(crate) fn new(
        area: Rect,
        (selected, selected_client, snapshot): (NodeId, ClientId, &Snapshot),
        chart: &SpaceTimeDiagram,
        clients: &BTreeSet<ClientId>,
        max_gap: u16,
    ) -> Option<Self> {
        let replicas = snapshot.view.replicas.len();
        let partitions = chart
            .bars
            .iter()
            .filter(|bar| matches!(bar.kind, FaultIntervalKind::Partition(_)));
        let partition_rows = cells(partitions.count())
            .min(MAX_PARTITION_ROWS)
            .min(area.height / 6);
        let rows = area.height.checked_sub(partition_rows)?;
        // Clients take at most a third of the rows. The selected one is always shown.
        let mut shown: Vec<ClientId> = clients.iter().copied().collect();
        shown.sort_by_key(|client| *client != selected_client);
        shown.truncate(usize::from(rows / 3));
        shown.sort();
        let rows_for_nodes = rows.checked_sub(u16::try_from(shown.len()).ok()?)?;
        if rows_for_nodes == 0 || replicas == 0 {
            return None;
        }
        let gap = ((rows_for_nodes - 1) / cells(replicas - 1).max(1)).clamp(1, max_gap);
        let fit = usize::from((rows_for_nodes - 1) / gap + 1).min(replicas);
        let first = (selected.index() + 1)
            .saturating_sub(fit)
            .min(replicas - fit);
        let top = area.y + partition_rows;
        let row = |index: usize| top + cells(index).saturating_mul(gap);
        let nodes: Vec<_> = (0..fit)
            .map(|index| (NodeId::at(first + index), row(index)))
            .collect();
        let bottom = nodes.last().map_or(top, |(_, row)| row + 1);
        let clients = shown.into_iter().zip(bottom..area.bottom()).collect();
        let replica_names = snapshot
            .view
            .replicas
            .iter()
            .map(|replica| replica.name.width());
        let client_names = snapshot
            .view
            .clients
            .iter()
            .map(|client| client.name.width());
        let label = cells(replica_names.chain(client_names).max().unwrap_or(0).min(12)) + 4;
        let value = if area.width >= 72 { 14 } else { 0 };
        let columns = area
            .width
            .checked_sub(label + value)
            .filter(|columns| *columns >= 8)?;
        let time_area = Rect {
            x: area.x + label,
            width: columns,
            ..area
        };
        let value_area = Rect {
            x: time_area.right(),
            width: value,
            ..area
        };
        let (from, width) = (chart.from, chart.to.since(chart.from).0.max(1));
        Some(Self {
            area,
            time_area,
            value_area,
            partition_rows,
            gap,
            nodes,
            clients,
            from,
            width,
        })
    }

    /// The room for a lane's name.
    pub(crate) fn label_area(&self, row: u16) -> Rect {
        Rect {
            y: row,
            height: 1,
            width: self.time_area.x - self.area.x,
            ..self.area
        }
    }

    /// Half columns from the left edge of the time axis. Times outside the axis lie on its edge.
    pub(crate) fn half_column(&self, at: SimTime) -> u16 {
        let max = u64::from(self.time_area.width) * 2 - 1;
        let past =
            u128::from(at.0.saturating_sub(self.from.0)) * u128::from(max) / u128::from(self.width);
        u16::try_from(past.min(u128::from(max))).unwrap_or(u16::MAX)
    }

    pub(crate) fn column(&self, at: SimTime) -> u16 {
        self.time_area.x + self.half_column(at) / 2
    }

    pub(crate) fn row(&self, node: NodeId) -> Option<u16> {
        self.nodes
            .iter()
            .find(|(shown, _)| *shown == node)
            .map(|(_, row)| *row)
    }

    pub(crate) fn client_row(&self, client: ClientId) -> Option<u16> {
        self.clients
            .iter()
            .find(|(shown, _)| *shown == client)
            .map(|(_, row)| *row)
    }

    /// The rows from the first lane to the last.
    pub(crate) fn lane_rows(&self) -> std::ops::Range<u16> {
        let first = self.nodes.first().map_or(self.area.y, |(_, row)| *row);
        let last = self
            .clients
            .last()
            .map(|(_, row)| *row)
            .or(self.nodes.last().map(|(_, row)| *row));
        first..last.map_or(first, |row| row + 1)
    }

    /// True if there is room for messages between the lanes.
    pub(crate) fn has_lines(&self) -> bool {
        self.gap > 1 || self.nodes.len() < 2
    }

    /// The time that one column covers.
    pub(crate) fn time_per_column(&self) -> SimDuration {
        SimDuration((self.width / u64::from(self.time_area.width.max(1))).max(1))
    }

    /// The time in the middle of a cell; `None` beside the time axis.
    pub(crate) fn time_at(&self, at: Position) -> Option<SimTime> {
        let inside = self.time_area.contains(at);
        let column = u64::from(at.x.saturating_sub(self.time_area.x));
        let past = u128::from(column * 2 + 1) * u128::from(self.width)
            / u128::from(self.time_area.width)
            / 2;
        inside.then(|| {
            SimTime(
                self.from
                    .0
                    .saturating_add(u64::try_from(past).unwrap_or(u64::MAX)),
            )
        })
    }

    /// The replica of the lane in a row or above it.
    pub(crate) fn node_at(&self, at: Position) -> Option<NodeId> {
        let within = |row: u16| at.y >= row && at.y < row + self.gap;
        self.nodes
            .iter()
            .find(|(_, row)| within(*row))
            .map(|(node, _)| *node)
    }
}

#[derive(Debug, Default)]
pub(crate) struct SpaceTimeViewState {
    /// Steps of the series 1, 2, 5 away from the usual width. Negative: less time in the picture.
    pub(crate) zoom: i8,
    /// True if the causal past and future of the last event at the selected replica are highlighted.
    pub(crate) shows_cone: bool,
}

/// In both directions.
pub(crate) const MAX_ZOOM: i8 = 12;
