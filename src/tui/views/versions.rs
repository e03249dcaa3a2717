//! Versions over time: a lane for each replica with its values of the focused key, and how much later than the first replica it
//! got each of them. If rows are left, the other keys of the selected replica have lanes too.
//!
//! ```text
//! ▸1 ams   ● blue ────▲ green ─────────────────│─────
//!                     2.00s                    │
//!  2 lon   ● blue ────▯▯▯▯ stale ▯▯▯▯▲ green ──│─────
//!                                    +2.00s    │
//! ```

use std::collections::BTreeSet;

use unicode_width::UnicodeWidthStr;

use crate::{
    base::{KeyId, NodeId, SimDuration, SimTime},
    lab::{
        ReplicaFreshness, Snapshot,
        chart::{FaultInterval, VisibleValue},
    },
    terminal::paint::{ColourRole, Line, Painter, Position, Rect, bold, cells, join},
    tui::{outage_label::OutageLabel, ui::Ui},
};

use super::{
    definition::{Dock, ViewDefinition},
    space_time::{DiagramContext, LaneLayout, lanes, time_span},
};

pub(super) const VIEW: ViewDefinition = ViewDefinition {
    dock: Dock::Below,
    heading: Some(|ui, snapshot, (_, keys)| {
        let key = snapshot.key_name(snapshot.focus);
        ui.title_with_keys(
            &format!(
                "versions of {key}, {} across",
                versions_time_span(ui, snapshot)
            ),
            keys,
        )
    }),
    draw: |paint, area, ui, snapshot| ui.frame.lanes = draw(paint, area, ui, snapshot),
    on_action: Ui::scrub,
    on_click: Ui::click_diagram,
    copy: |ui, snapshot| {
        Some((
            "what each replica showed, and when".into(),
            describe_versions(ui, snapshot),
        ))
    },
    ..ViewDefinition::DEFAULT
};

/// Twice as much time as in the space-time view, where messages need the room.
fn versions_time_span(ui: &Ui, snapshot: &Snapshot) -> SimDuration {
    time_span(ui, snapshot).scaled(200)
}

/// A lane, and below it the times at which values arrived.
const ROWS_PER_LANE: u16 = 2;

fn draw(paint: &mut Painter<'_>, area: Rect, ui: &Ui, snapshot: &Snapshot) -> Option<LaneLayout> {
    let chart = &*snapshot.diagram(versions_time_span(ui, snapshot));
    let body = Rect {
        height: area.height.saturating_sub(2),
        ..area
    };
    let selected = (ui.selection.replica, ui.selection.client, snapshot);
    let layout = LaneLayout::new(body, selected, chart, &BTreeSet::new(), ROWS_PER_LANE)?;
    let ctx = DiagramContext {
        chart,
        snapshot,
        ui,
        layout: &layout,
        cone: None,
    };
    for (node, row) in &layout.nodes {
        lanes::draw_label(paint, &ctx, *node, *row);
        lanes::draw_current_value(paint, &ctx, *node, *row);
        let lane = chart
            .visible_values
            .get(node.index())
            .map(Vec::as_slice)
            .unwrap_or_default();
        let is_away = |bar: &&FaultInterval| {
            OutageLabel::of_interval(bar).is_some_and(|(replica, _)| replica == *node)
        };
        let outages = chart
            .bars
            .iter()
            .filter(is_away)
            .map(|bar| lanes::bar_columns(&ctx, bar));
        let outages: Vec<(u16, u16)> = outages.collect();
        draw_periods(
            paint,
            &ctx,
            (&value_periods(lane, *node, snapshot), &outages),
            *row,
        );
        if layout.gap == ROWS_PER_LANE && row + 1 < body.bottom() {
            draw_arrivals(paint, &ctx, lane, row + 1);
        }
    }
    let end = layout
        .lane_rows()
        .end
        .max(draw_other_keys(paint, &ctx, body));
    lanes::draw_faults(paint, &ctx);
    lanes::draw_playhead(paint, &ctx, layout.lane_rows().start..end);
    lanes::draw_axis(
        paint,
        Rect {
            y: body.bottom(),
            height: 1,
            ..area
        },
        &ctx,
    );
    let stale = format!(" {}", paint.glyphs.mark(ColourRole::Stale).repeat(2));
    let legend = paint.mixed_line(&[
        (&stale, ColourRole::Stale),
        (" stale: a newer write was acknowledged   ", ColourRole::Dim),
        ("+1s", ColourRole::Text),
        (" after the first replica", ColourRole::Dim),
    ]);
    paint.line(area, body.height + 1, &legend);
    Some(layout)
}

/// One value of a replica.
struct ValuePeriod<'a> {
    holding: &'a VisibleValue,
    /// When it was stale. Without an end: as long as it was shown.
    stale: Option<(SimTime, Option<SimTime>)>,
}

/// At the playhead, staleness is that of the cards. The chart may differ when the user looks back: it knows of writes that were
/// given up later, and a replica without them is not stale.
fn value_periods<'a>(
    lane: &'a [VisibleValue],
    node: NodeId,
    snapshot: &Snapshot,
) -> Vec<ValuePeriod<'a>> {
    let now = snapshot.view.position.at;
    let shown = lane.iter().rposition(|holding| holding.from <= now);
    let period = |(index, holding): (usize, &'a VisibleValue)| {
        let charted = holding.stale_since.map(|since| (since, None));
        let stale = match snapshot.freshness(node) {
            _ if Some(index) != shown => charted,
            ReplicaFreshness::Stale(staleness) => {
                Some((staleness.since, charted.is_none().then_some(now)))
            }
            ReplicaFreshness::Hidden => None,
            ReplicaFreshness::Fresh | ReplicaFreshness::InConflict => {
                charted.filter(|(since, _)| *since > now)
            }
        };
        ValuePeriod { holding, stale }
    };
    lane.iter().enumerate().map(period).collect()
}

/// Each value has its name at its start, and again after each outage. `outages` are the columns in which the replica was down
/// or frozen.
fn draw_periods(
    paint: &mut Painter<'_>,
    ctx: &DiagramContext<'_>,
    (lane, outages): (&[ValuePeriod<'_>], &[(u16, u16)]),
    row: u16,
) {
    let layout = ctx.layout;
    let (first, last) = (
        layout.column(ctx.chart.known.0),
        layout.column(ctx.known_until()),
    );
    if lane.is_empty() {
        let at = Rect {
            x: first,
            y: row,
            width: layout.time_area.right() - first,
            height: 1,
        };
        paint.text(
            at,
            0,
            "no single write says what it showed",
            ColourRole::Dim,
        );
    }
    let ends = lane
        .iter()
        .skip(1)
        .map(|next| layout.column(next.holding.from))
        .chain([last + 1]);
    for (ValuePeriod { holding, stale }, end) in lane.iter().zip(ends) {
        let (from, end) = (layout.column(holding.from).max(first), end.min(last + 1));
        let behind = stale.map_or(end..end, |(since, until)| {
            layout.column(since).max(from)
                ..until.map_or(end, |until| layout.column(until) + 1).min(end)
        });
        let style = holding
            .value
            .as_ref()
            .map_or(paint.style(ColourRole::Dim), |it| paint.theme.value(it));
        for at in (from..end).map(|x| Position::new(x, row)) {
            if behind.contains(&at.x) {
                paint.mark_cell(at, ColourRole::Stale);
            } else {
                paint.cell(at, paint.glyphs.line.0, style);
            }
        }
        let shape = holding
            .value
            .as_deref()
            .map_or(paint.glyphs.dot, |value| paint.shape(value));
        let name = format!("{shape} {} ", name(holding));
        let mut free = from;
        for (start, last) in outages
            .iter()
            .filter(|(_, last)| *last >= from)
            .copied()
            .chain([(end, end)])
        {
            let room = start.min(end).saturating_sub(free);
            let text = if name.width() <= usize::from(room) {
                &*name
            } else {
                shape
            };
            if room > 0 {
                let at = Rect {
                    x: free,
                    y: row,
                    width: room,
                    height: 1,
                };
                paint.line(at, 0, &Line::styled(text.to_owned(), bold(style)));
            }
            free = free.max(last + 1);
        }
    }
}

fn name(holding: &VisibleValue) -> String {
    match (&holding.value, holding.write) {
        (Some(value), _) => value.clone(),
        (None, Some(write)) => format!("w{}", write.0),
        (None, None) => "nothing".into(),
    }
}

/// Below a lane: the time at which the first replica got the value, and the delay of the others.
fn draw_arrivals(
    paint: &mut Painter<'_>,
    ctx: &DiagramContext<'_>,
    lane: &[VisibleValue],
    row: u16,
) {
    let layout = ctx.layout;
    let mut free = layout.time_area.x;
    for holding in lane
        .iter()
        .filter(|holding| holding.from > ctx.chart.known.0)
    {
        let same = ctx
            .chart
            .visible_values
            .iter()
            .flatten()
            .filter(|other| other.write == holding.write);
        let first = same.map(|other| other.from).min().unwrap_or(holding.from);
        let text = if first == holding.from {
            holding.from.to_string()
        } else {
            format!("+{}", holding.from.since(first))
        };
        let x = layout.column(holding.from);
        let length = cells(text.width());
        let has_room = x >= free && x.saturating_add(length) <= layout.time_area.right();
        if holding.from <= ctx.known_until() && has_room {
            paint.text(
                Rect {
                    x,
                    y: row,
                    width: length,
                    height: 1,
                },
                0,
                text,
                ColourRole::Text,
            );
            free = x + length + 1;
        }
    }
}

/// The other keys of the selected replica, as far as there are rows. Returns the row after the last.
fn draw_other_keys(paint: &mut Painter<'_>, ctx: &DiagramContext<'_>, body: Rect) -> u16 {
    let (layout, snapshot, node) = (ctx.layout, ctx.snapshot, ctx.ui.selection.replica);
    let keys = (0..)
        .map(KeyId)
        .zip(&snapshot.view.keys)
        .filter(|(key, _)| *key != snapshot.focus);
    let top = layout.lane_rows().end + ROWS_PER_LANE;
    let mut end = 0;
    for (row, (key, name)) in (top..body.bottom()).zip(keys) {
        if row == top {
            let title = format!(" other keys of {}", snapshot.replica_name(node));
            paint.text(
                Rect {
                    y: top - 1,
                    height: 1,
                    ..body
                },
                0,
                title,
                ColourRole::Dim,
            );
        }
        let label = Rect {
            y: row,
            height: 1,
            width: layout.time_area.x - body.x - 1,
            ..body
        };
        let name = paint.clip(name, usize::from(label.width.saturating_sub(3)));
        paint.text(label, 0, format!("   {name}"), ColourRole::Text);
        // A key without changes is not in the chart.
        let held = snapshot.replica(node).held[key.index()].versions();
        let unchanged = || {
            let (value, write) = (
                held.first().map(|one| one.value.to_string()),
                held.first().map(|one| one.id),
            );
            let value = VisibleValue {
                from: SimTime::ZERO,
                value,
                write,
                stale_since: None,
            };
            if held.len() > 1 {
                Vec::new()
            } else {
                vec![value]
            }
        };
        let lane = ctx
            .chart
            .others
            .get(&(key, node))
            .cloned()
            .unwrap_or_else(unchanged);
        let period = |holding| ValuePeriod {
            holding,
            stale: holding.stale_since.map(|since| (since, None)),
        };
        let lane: Vec<_> = lane.iter().map(period).collect();
        draw_periods(paint, ctx, (&lane, &[]), row);
        end = row + 1;
    }
    end
}

/// `ams: blue from 0.00s, stale from 1.00s; green from 3.00s`, a line for each replica.
fn describe_versions(ui: &Ui, snapshot: &Snapshot) -> String {
    let period = |holding: &VisibleValue| {
        let stale = holding
            .stale_since
            .map_or_else(String::new, |since| format!(", stale from {since}"));
        format!("{} from {}{stale}", name(holding), holding.from)
    };
    let chart = snapshot.diagram(versions_time_span(ui, snapshot));
    let lanes = chart.visible_values.iter().zip(&snapshot.view.replicas);
    let line = |lane: &[VisibleValue]| join(lane.iter().map(period), "; ");
    join(
        lanes.map(|(lane, replica)| format!("{}: {}", replica.name, line(lane))),
        "\n",
    )
}
