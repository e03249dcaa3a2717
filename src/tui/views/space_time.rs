//! The space-time view: a lane for each replica, time to the right, messages as slanted lines between the lanes, clients'
//! operations below, faults as bars, and the playhead. It can highlight the causal past and future of the last event at the
//! selected replica.
//!
//! ```text
//! lane_layout   the row of each lane, the column of each time
//! lanes         lanes, events on them, bars
//! lines         messages between lanes, in dots finer than cells
//! ```

mod lane_layout;
pub(super) mod lanes;
mod lines;

use crate::{
    base::SimTime,
    lab::{
        LaboratoryRequest, Snapshot,
        chart::{CausalCone, CausalRelation},
    },
    terminal::paint::{ColourRole, Line, Painter, Position, Rect},
    tui::{
        registry::Action,
        ui::{Effect, Ui},
    },
};

use super::definition::ViewDefinition;
use lane_layout::MAX_GAP;
pub(crate) use lane_layout::{LaneLayout, SpaceTimeViewState};
pub(crate) use lanes::{DiagramContext, time_span};

pub(super) const VIEW: ViewDefinition = ViewDefinition {
    heading: Some(|ui, snapshot, (_, keys)| ui.title_with_keys(&title(ui, snapshot), keys)),
    draw: |paint, area, ui, snapshot| ui.frame.lanes = draw(paint, area, ui, snapshot),
    on_action: |ui, action, snapshot| {
        if action == Action::Inspect {
            ui.views.space_time.shows_cone = !ui.views.space_time.shows_cone;
            return Some(Vec::new());
        }
        ui.scrub(action, snapshot)
    },
    on_click: Ui::click_diagram,
    ..ViewDefinition::DEFAULT
};

/// The heading. It depends on the drawn layout.
fn title(ui: &Ui, snapshot: &Snapshot) -> String {
    let has_lines = ui.frame.lanes.as_ref().is_none_or(LaneLayout::has_lines);
    let hint = if has_lines {
        ""
    } else {
        "; no room for lines: arrows mark what came from above or below"
    };
    format!("space-time, {} across{hint}", time_span(ui, snapshot))
}

/// Returns the layout, if there was room.
fn draw(paint: &mut Painter<'_>, area: Rect, ui: &Ui, snapshot: &Snapshot) -> Option<LaneLayout> {
    let chart = &*snapshot.diagram(time_span(ui, snapshot));
    let clients = chart.calls.iter().map(|call| call.client).collect();
    // Room for lines between the lanes matters more than a legend below them.
    let with_footer = |footer: u16| {
        let body = Rect {
            height: area.height.saturating_sub(footer),
            ..area
        };
        let selected = (ui.selection.replica, ui.selection.client, snapshot);
        Some((
            footer,
            LaneLayout::new(body, selected, chart, &clients, MAX_GAP)?,
        ))
    };
    let roomy = with_footer(3).filter(|(_, layout)| area.height >= 9 && layout.has_lines());
    let bare = || with_footer(1).filter(|(_, layout)| area.height < 9 || layout.has_lines());
    let (footer, layout) = roomy
        .or_else(bare)
        .or_else(|| with_footer(3))
        .or_else(|| with_footer(1))?;
    let event = chart.last_event(ui.selection.replica, snapshot.view.position);
    let highlighted = event.filter(|_| ui.views.space_time.shows_cone);
    let cone = highlighted.map(|event| CausalCone::of(chart, event.node, event.order));
    let ctx = DiagramContext {
        chart,
        snapshot,
        ui,
        layout: &layout,
        cone: cone.as_ref(),
    };
    lanes::draw(paint, &ctx);
    lines::draw(paint, &ctx);
    lanes::draw_events(paint, &ctx);
    lanes::draw_playhead(paint, &ctx, layout.lane_rows());
    let row = area.height - footer;
    lanes::draw_axis(
        paint,
        Rect {
            y: area.y + row,
            height: 1,
            ..area
        },
        &ctx,
    );
    if footer > 1 {
        paint.line(area, row + 1, &selected_event_line(paint, &ctx));
        paint.line(area, row + 2, &legend(paint, &ctx));
    }
    Some(layout)
}

/// The last event at the selected replica.
fn selected_event_line(paint: &Painter<'_>, ctx: &DiagramContext<'_>) -> Line<'static> {
    let Some(event) = ctx
        .chart
        .last_event(ctx.ui.selection.replica, ctx.snapshot.view.position)
    else {
        let name = ctx.snapshot.replica_name(ctx.ui.selection.replica);
        let text = format!(" {name}: nothing has happened there in this stretch");
        return paint.span_line(text, ColourRole::Dim);
    };
    let cause = event
        .cause
        .as_ref()
        .map(|cause| paint.span(format!(" [{cause}]"), ColourRole::Accent));
    let time = paint.span(format!(" {} ", event.at.at), ColourRole::Dim);
    [time, paint.span(&*event.text, ColourRole::Text)]
        .into_iter()
        .chain(cause)
        .collect()
}

fn legend(paint: &Painter<'_>, ctx: &DiagramContext<'_>) -> Line<'static> {
    let entry = |glyph: &str, role: ColourRole, text: &str| {
        [
            paint.span(format!(" {glyph}"), role),
            paint.span(format!(" {text} "), ColourRole::Dim),
        ]
    };
    if let Some(cone) = ctx.cone {
        let count = |relation| {
            let events = ctx.chart.events.iter();
            events
                .filter(|event| cone.event_relation(event.node, event.order) == relation)
                .count()
        };
        let entries = [
            (
                ColourRole::Title,
                "may have caused it",
                CausalRelation::Past,
            ),
            (ColourRole::Text, "it may cause", CausalRelation::Future),
            (ColourRole::Dim, "concurrent", CausalRelation::Concurrent),
        ];
        let entries = paint.glyphs.causal.into_iter().zip(entries).flat_map(
            |(glyph, (role, text, relation))| {
                entry(
                    &glyph.repeat(2),
                    role,
                    &format!("{text}: {}", count(relation)),
                )
            },
        );
        return entries.collect();
    }
    let marks = [(ColourRole::Stale, "stale"), (ColourRole::Lost, "lost")];
    let marks = marks
        .into_iter()
        .flat_map(|(role, text)| entry(paint.glyphs.mark(role), role, text));
    let keys = [
        ("arrows", "scrub"),
        ("{ }", "zoom"),
        ("Enter", "cause and effect"),
    ];
    let keys = keys
        .into_iter()
        .filter(|_| ctx.ui.export.is_none())
        .flat_map(|(key, action)| {
            let key = paint.span(format!("  {key}"), ColourRole::Accent);
            [key, paint.span(format!(" {action}"), ColourRole::Dim)]
        });
    marks.chain(keys).collect()
}

impl Ui {
    /// Left and right move by one column, up and down to the next lane. `None` for other actions.
    pub(crate) fn scrub(&mut self, action: Action, snapshot: &Snapshot) -> Option<Vec<Effect>> {
        let (now, lane) = (snapshot.view.position.at, self.selection.replica.index());
        Some(
            match (
                action,
                self.frame.lanes.as_ref().map(LaneLayout::time_per_column),
            ) {
                (Action::Left | Action::Right | Action::Up | Action::Down, None) => {
                    self.refuse_action("there is no room here for a space-time diagram")
                }
                (Action::Left, Some(step)) => vec![seek(SimTime(now.0.saturating_sub(step.0)))],
                (Action::Right, Some(step)) => self.go_to(now + step, snapshot),
                (Action::Up, _) => self.select_replica(lane.saturating_sub(1)),
                (Action::Down, _) => {
                    self.select_replica((lane + 1).min(snapshot.view.replicas.len() - 1))
                }
                _ => return None,
            },
        )
    }

    /// Goes to a time of the run so far.
    pub(crate) fn go_to(&mut self, time: SimTime, snapshot: &Snapshot) -> Vec<Effect> {
        if !snapshot.is_in_past() && time > snapshot.view.position.at {
            return self.refuse_action("this is the latest moment; space lets time go on");
        }
        let is_end = time >= snapshot.end.at;
        vec![if is_end {
            Effect::Request(LaboratoryRequest::ToEnd)
        } else {
            seek(time)
        }]
    }

    /// Goes to the time and the replica that were clicked.
    pub(crate) fn click_diagram(
        &mut self,
        at: Position,
        snapshot: &Snapshot,
    ) -> Option<Vec<Effect>> {
        let layout = self
            .frame
            .lanes
            .as_ref()
            .filter(|layout| layout.area.contains(at))?;
        let (time, node) = (layout.time_at(at), layout.node_at(at));
        if let Some(node) = node {
            self.select_replica(node.index());
        }
        Some(
            time.filter(|time| *time <= snapshot.end.at)
                .map(seek)
                .into_iter()
                .collect(),
        )
    }
}

fn seek(time: SimTime) -> Effect {
    Effect::Request(LaboratoryRequest::SeekTime(time))
}
