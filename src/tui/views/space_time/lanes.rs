//! Lanes, events on them, and faults as bars. The space-time view and the versions view share this.

use std::collections::BTreeSet;
use std::ops::Range;

use unicode_width::UnicodeWidthStr;

use crate::{
    action::OperationKind,
    base::{NodeId, SimDuration, SimTime},
    lab::{
        EventCategory, Snapshot,
        chart::{
            CausalCone, CausalRelation, DiagramEvent, DiagramOperation, FaultInterval,
            FaultIntervalKind, SpaceTimeDiagram,
        },
    },
    sim::NodeStatus,
    terminal::paint::{ColourRole, Line, Painter, Position, Rect, Span, bold, cells},
    tui::{
        outage_label::OutageLabel,
        panels::event_glyph,
        scale::{round_down, round_up},
        ui::Ui,
    },
};

use super::lane_layout::LaneLayout;

/// Draws the layer under the messages: labels, lanes and bars.
pub(super) fn draw(paint: &mut Painter<'_>, ctx: &DiagramContext<'_>) {
    for (node, row) in &ctx.layout.nodes {
        draw_label(paint, ctx, *node, *row);
        draw_lane(paint, ctx, *node, *row);
        draw_current_value(paint, ctx, *node, *row);
    }
    draw_faults(paint, ctx);
    for (client, row) in &ctx.layout.clients {
        let area = ctx.layout.label_area(*row);
        let name = paint.clip(
            ctx.snapshot.view.names.client(*client),
            usize::from(area.width.saturating_sub(4)),
        );
        let role = if *client == ctx.ui.selection.client {
            ColourRole::Title
        } else {
            ColourRole::Dim
        };
        paint.line(
            area,
            0,
            &Line::from(vec![Span::raw("   "), paint.span(name, role)]),
        );
    }
}

/// Draws the layer over the messages: operations of clients and events at replicas.
pub(super) fn draw_events(paint: &mut Painter<'_>, ctx: &DiagramContext<'_>) {
    for call in &ctx.chart.calls {
        draw_operation(paint, ctx, call);
    }
    // Of several events in one cell, only the most important one is drawn; among equals the last.
    let mut events: Vec<&DiagramEvent> = ctx.chart.events.iter().collect();
    events.sort_by_key(|event| priority(event.category));
    let mut taken = BTreeSet::new();
    for event in events.into_iter().rev() {
        let Some(row) = ctx.layout.row(event.node) else {
            continue;
        };
        let cell = Position::new(ctx.layout.column(event.at.at), row);
        if !taken.insert((cell.x, cell.y)) {
            continue;
        }
        let (glyph, role) = event_glyph(paint, event.category, event.value.as_deref());
        let relation = ctx
            .cone
            .map(|cone| cone.event_relation(event.node, event.order));
        let style = match (relation, &event.value) {
            (Some(CausalRelation::Here), _) => paint.style(ColourRole::Selected),
            (Some(CausalRelation::Concurrent), _) => paint.style(ColourRole::Dim),
            (_, Some(value)) if priority(event.category) == 2 => paint.theme.value(value),
            (_, _) if event.at.at > ctx.snapshot.view.position.at => paint.style(ColourRole::Dim),
            (_, _) => bold(paint.style(role)),
        };
        paint.cell(cell, glyph, style);
    }
}

/// Greater is more important.
fn priority(category: EventCategory) -> u8 {
    use EventCategory::{
        Acknowledged, Died, Dropped, Effort, Healed, HeldBack, Hinted, Knob, Partition, Read,
        Stands, Stored, Write,
    };
    match category {
        Effort | Knob | Acknowledged => 0,
        Read | HeldBack | Hinted | Healed | Partition | Died => 1,
        Write | Stored => 2,
        Dropped | Stands(NodeStatus::Up) => 3,
        _ => 4,
    }
}

pub(crate) fn draw_label(
    paint: &mut Painter<'_>,
    ctx: &DiagramContext<'_>,
    node: NodeId,
    row: u16,
) {
    let area = ctx.layout.label_area(row);
    let is_selected = node == ctx.ui.selection.replica;
    let number = if node.index() < 9 {
        (node.index() + 1).to_string()
    } else {
        " ".to_owned()
    };
    let name = paint.clip(
        ctx.snapshot.replica_name(node),
        usize::from(area.width.saturating_sub(4)),
    );
    let mark = if is_selected {
        paint.glyphs.mark(ColourRole::Selected)
    } else {
        " "
    };
    let role = if is_selected {
        ColourRole::Title
    } else {
        ColourRole::Text
    };
    let parts = [
        (mark, ColourRole::Title),
        (&format!("{number} "), ColourRole::Accent),
        (&name, role),
    ];
    paint.line(area, 0, &paint.mixed_line(&parts));
}

/// A lane has the colour of the value that the replica showed at that time.
fn draw_lane(paint: &mut Painter<'_>, ctx: &DiagramContext<'_>, node: NodeId, row: u16) {
    let layout = ctx.layout;
    let holdings = ctx
        .chart
        .visible_values
        .get(node.index())
        .map(Vec::as_slice)
        .unwrap_or_default();
    let (first, last) = (
        layout.column(ctx.chart.known.0),
        layout.column(ctx.known_until()),
    );
    for x in first..=last {
        let at = layout
            .time_at(Position::new(x, row))
            .unwrap_or(SimTime::ZERO);
        let held = holdings
            .iter()
            .rev()
            .find(|holding| layout.column(holding.from) <= x);
        let value = held.and_then(|holding| holding.value.as_deref());
        let relation = relation_at(ctx, node, at);
        let style = match (relation, value) {
            (Some(CausalRelation::Concurrent), _) | (_, None) => paint.style(ColourRole::Dim),
            (_, Some(value)) => paint.theme.value(value),
        };
        let [past, future, other] = paint.glyphs.causal;
        let glyph = match relation {
            None => paint.glyphs.line.0,
            Some(CausalRelation::Past | CausalRelation::Here) => past,
            Some(CausalRelation::Future) => future,
            Some(CausalRelation::Concurrent) => other,
        };
        paint.cell(Position::new(x, row), glyph, style);
    }
}

/// The causal relation of a time on a lane to the selected event; `None` without a highlight.
fn relation_at(ctx: &DiagramContext<'_>, node: NodeId, at: SimTime) -> Option<CausalRelation> {
    let cone = ctx.cone?;
    let last = ctx.chart.order_at(node, at);
    let next = ctx.chart.order_after(node, at);
    // All before the last past event is past. All after the first future event is future.
    Some(
        match (
            cone.event_relation(node, last),
            next.map(|next| cone.event_relation(node, next)),
        ) {
            (CausalRelation::Future, _) => CausalRelation::Future,
            (_, Some(CausalRelation::Past | CausalRelation::Here)) => CausalRelation::Past,
            (CausalRelation::Here, _) => CausalRelation::Future,
            (CausalRelation::Past | CausalRelation::Concurrent, _) => CausalRelation::Concurrent,
        },
    )
}

/// The replica's value at the playhead.
pub(crate) fn draw_current_value(
    paint: &mut Painter<'_>,
    ctx: &DiagramContext<'_>,
    node: NodeId,
    row: u16,
) {
    let area = Rect {
        y: row,
        height: 1,
        ..ctx.layout.value_area
    };
    if area.width < 4 {
        return;
    }
    let inner = Rect {
        x: area.x + 1,
        width: area.width - 1,
        ..area
    };
    let held = ctx.snapshot.run.simulation().held(node, ctx.snapshot.focus);
    paint.text(
        inner,
        0,
        crate::sentences::values_text(held),
        ColourRole::Text,
    );
}

/// Outages on their lanes, and partitions above the lanes.
pub(crate) fn draw_faults(paint: &mut Painter<'_>, ctx: &DiagramContext<'_>) {
    ctx.chart
        .bars
        .iter()
        .for_each(|bar| draw_outage(paint, ctx, bar));
    draw_partitions(paint, ctx);
}

/// Marks on its lane when a replica was down or frozen.
fn draw_outage(paint: &mut Painter<'_>, ctx: &DiagramContext<'_>, bar: &FaultInterval) {
    let Some((node, OutageLabel { role, word, .. })) = OutageLabel::of_interval(bar) else {
        return;
    };
    let Some(row) = ctx.layout.row(node) else {
        return;
    };
    let (first, last) = bar_columns(ctx, bar);
    paint.fill_row(
        first..=last,
        row,
        paint.glyphs.dot,
        paint.style(ColourRole::Dim),
    );
    let area = Rect {
        x: first,
        y: row,
        width: last + 1 - first,
        height: 1,
    };
    let text = format!("{} {word}", paint.glyphs.mark(role));
    if text.width() <= usize::from(area.width) {
        paint.text(area, 0, text, role);
    } else if text.is_char_boundary(1) {
        paint.text(area, 0, &text[..1], role);
    }
}

pub(crate) fn bar_columns(ctx: &DiagramContext<'_>, bar: &FaultInterval) -> (u16, u16) {
    let first = ctx.layout.column(bar.from.max(ctx.chart.from));
    let last = ctx.layout.column(
        bar.to
            .unwrap_or_else(|| ctx.known_until())
            .min(ctx.chart.to),
    );
    (first, last.max(first))
}

/// Partitions above the lanes: their sides and their durations.
fn draw_partitions(paint: &mut Painter<'_>, ctx: &DiagramContext<'_>) {
    let rows = ctx.layout.area.y..ctx.layout.area.y + ctx.layout.partition_rows;
    // Each row with its first free column.
    let mut free: Vec<(u16, u16)> = rows.map(|row| (row, 0)).collect();
    for bar in &ctx.chart.bars {
        let FaultIntervalKind::Partition(sides) = &bar.kind else {
            continue;
        };
        let (first, last) = bar_columns(ctx, bar);
        // A partition without a free row is left out: the cluster view shows it.
        let Some((row, until)) = free.iter_mut().find(|(_, until)| *until <= first) else {
            continue;
        };
        *until = last + 1;
        (first..=last).for_each(|x| paint.mark_cell(Position::new(x, *row), ColourRole::Partition));
        let text = format!(" {sides} ");
        if text.width() + 2 <= usize::from(last - first) {
            let area = Rect {
                x: first + 1,
                y: *row,
                width: last - first - 1,
                height: 1,
            };
            paint.line(
                area,
                0,
                &Line::from(paint.bold_span(text, ColourRole::Partition)),
            );
        }
    }
}

/// An operation from its client's request to the answer.
fn draw_operation(paint: &mut Painter<'_>, ctx: &DiagramContext<'_>, call: &DiagramOperation) {
    let Some(row) = ctx.layout.client_row(call.client) else {
        return;
    };
    let layout = ctx.layout;
    let first = layout.column(call.asked.at.max(ctx.chart.from));
    let end = call
        .answered
        .as_ref()
        .map_or_else(|| ctx.known_until(), |answer| answer.at.at);
    let last = layout.column(end.min(ctx.chart.to)).max(first);
    let relation = ctx.cone.map(|cone| cone.operation_relation(call));
    let later = call.asked.at > ctx.snapshot.view.position.at
        || relation == Some(CausalRelation::Concurrent);
    let line = paint.style(if later {
        ColourRole::Dim
    } else {
        ColourRole::Text
    });
    paint.fill_row(first..=last, row, paint.glyphs.line.0, line);
    let letter = if call.what == OperationKind::Read {
        "r"
    } else {
        "w"
    };
    paint.cell(Position::new(first, row), letter, bold(line));
    let Some(answer) = call
        .answered
        .as_ref()
        .filter(|answer| answer.at.at <= ctx.chart.to)
    else {
        return;
    };
    let value = answer.value.as_deref();
    let (glyph, role) = event_glyph(paint, answer.category, value);
    let style = match (later, role, value) {
        (true, _, _) => line,
        (false, ColourRole::Text, Some(value)) => paint.theme.value(value),
        (false, role, _) => paint.style(role),
    };
    let (x, right) = (
        if last == first { first + 1 } else { last },
        layout.time_area.right(),
    );
    if x >= right {
        return;
    }
    paint.cell(Position::new(x, row), glyph, style);
    // The value follows if there is room before the client's next operation.
    let later = &ctx.chart.calls[ctx.chart.calls.partition_point(|other| other.op <= call.op)..];
    let next = later.iter().find(|other| other.client == call.client);
    let until = next.map_or(right, |other| layout.column(other.asked.at));
    if let Some(value) =
        value.filter(|value| value.width() <= usize::from(until.saturating_sub(x + 2)))
    {
        let area = Rect {
            x: x + 1,
            y: row,
            width: until.saturating_sub(x + 1),
            height: 1,
        };
        paint.line(area, 0, &Line::styled(value.to_owned(), style));
    }
}

/// A vertical line through all lanes at the current time.
pub(crate) fn draw_playhead(paint: &mut Painter<'_>, ctx: &DiagramContext<'_>, rows: Range<u16>) {
    let x = ctx.layout.column(ctx.snapshot.view.position.at);
    let style = paint.style(ColourRole::Title);
    for y in rows {
        let at = Position::new(x, y);
        let free = paint.buffer.cell(at).is_some_and(|cell| {
            let symbol = cell.symbol();
            symbol == " " || symbol == paint.glyphs.line.0 || paint.glyphs.causal.contains(&symbol)
        });
        if free {
            paint.cell(at, paint.glyphs.line.1, style);
        }
    }
}

/// Draws times below the lanes.
pub(crate) fn draw_axis(paint: &mut Painter<'_>, area: Rect, ctx: &DiagramContext<'_>) {
    let layout = ctx.layout;
    let marks = u64::from((layout.time_area.width / 14).clamp(1, 12));
    let width = ctx.chart.to.since(ctx.chart.from).0;
    let mut free = layout.time_area.x;
    for mark in 0..=marks {
        let at = SimTime(ctx.chart.from.0.saturating_add(width / marks * mark));
        let x = layout.column(at);
        let text = at.to_string();
        let length = cells(text.width());
        if x < free || x.saturating_add(length) > layout.time_area.right() {
            continue;
        }
        free = x + length + 2;
        paint.text(
            Rect {
                x,
                width: length,
                ..area
            },
            0,
            text,
            ColourRole::Dim,
        );
    }
}

/// The input of all drawing functions here.
pub(crate) struct DiagramContext<'a> {
    pub(crate) chart: &'a SpaceTimeDiagram,
    pub(crate) snapshot: &'a Snapshot,
    pub(crate) ui: &'a Ui,
    pub(crate) layout: &'a LaneLayout,
    pub(crate) cone: Option<&'a CausalCone>,
}

impl DiagramContext<'_> {
    /// The end of the drawn time. Looking back, the known future is drawn too.
    pub(crate) fn known_until(&self) -> SimTime {
        let now = self.snapshot.view.position.at;
        let known = if self.snapshot.is_in_past() {
            self.chart.known.1.max(now)
        } else {
            now
        };
        known.min(self.chart.to)
    }
}

/// The time across the picture: a few delays of a message or of a SQL standby, changed by the zoom.
pub(crate) fn time_span(ui: &Ui, snapshot: &Snapshot) -> SimDuration {
    let zoom = ui.views.space_time.zoom;
    let delay = snapshot
        .view
        .links
        .delay
        .map_or(1_000_000_000, |delay| delay.0.max(1_000_000));
    let apply = snapshot
        .view
        .settings
        .sql()
        .into_iter()
        .flat_map(|policy| &policy.apply);
    let delay = apply
        .map(|apply| apply.typical().0 / 2)
        .fold(delay, u64::max);
    let mut width = round_up(delay.saturating_mul(6).clamp(10_000_000, 3_600_000_000_000));
    for _ in 0..zoom.unsigned_abs() {
        width = if zoom > 0 {
            round_up(width.saturating_add(1))
        } else {
            round_down(width)
        };
    }
    SimDuration(width.clamp(1_000, 1 << 60))
}
