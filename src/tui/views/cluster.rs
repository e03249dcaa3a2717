//! The cluster view. On a narrow screen the last events are below it, or the details of the selected replica.

use crate::{
    base::NodeId,
    lab::Snapshot,
    terminal::paint::{ColourRole, Painter, Rect, RemainingArea, cells},
    tui::{
        cluster::{self, CardContext},
        panels,
        timeline_lanes::{self, CONDITION_ROWS},
        ui::{SidePanel, Ui},
    },
};

use super::definition::ViewDefinition;

pub(super) const VIEW: ViewDefinition = ViewDefinition {
    draw,
    ..ViewDefinition::DEFAULT
};

fn draw(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui, snapshot: &Snapshot) {
    let mut rows = RemainingArea(area);
    // The time bar, lost writes and a condition's lane take their rows from the events, so that the cards stay in place.
    let has_only_lane = timeline_lanes::height(paint.buffer.area, snapshot) == CONDITION_ROWS;
    let lane = if has_only_lane && ui.side_panel == SidePanel::Closed {
        CONDITION_ROWS
    } else {
        0
    };
    let lines = if ui.side_panel == SidePanel::Closed {
        (4 - u16::from(ui.frame.timebar.is_some()) - u16::from(!snapshot.losses.is_empty()) - lane)
            .max(1)
    } else {
        let needed = panels::detail_lines(paint, area.width, ui, snapshot).len();
        cells(needed).clamp(4, area.height.saturating_sub(8).max(4))
    };
    let lines = if area.height < 16 {
        lines.min(area.height / 3)
    } else {
        lines
    };
    let below = rows.take_bottom(lines);
    let rule = rows.take_bottom(1);
    if ui.side_panel == SidePanel::Closed {
        let title = panels::events_title(&ui.title_with_keys("last events", "Tab: more"), ui);
        paint.rule(rule, &title);
        panels::draw_next_on_rule(paint, rule, &title, ui, snapshot);
        panels::draw_events(paint, below, ui, snapshot);
    } else {
        panels::draw_details_panel(paint, (rule, below), ui, snapshot);
    }
    // A narrow screen has cards if it is tall enough for them, as a phone is.
    if area.height + lane < if area.width < 80 { 20 } else { 16 } {
        draw_list(paint, rows.0, ui, snapshot);
    } else {
        cluster_with_partitions(paint, rows.0, ui, snapshot);
    }
}

/// The cluster, and below it lost writes and partitions.
pub(crate) fn cluster_with_partitions(
    paint: &mut Painter<'_>,
    area: Rect,
    ui: &mut Ui,
    snapshot: &Snapshot,
) {
    let mut rows = RemainingArea(area);
    let partitions = rows.take_bottom(cells(snapshot.view.partitions.len()).min(2));
    let losses = rows.take_bottom(cells(snapshot.losses.len()).min(2));
    panels::draw_lost_writes(paint, losses, snapshot);
    let layout = cluster::draw(paint, rows.0, ui, snapshot);
    (ui.frame.columns, ui.frame.cards) = (layout.columns, layout.cards);
    panels::draw_partitions(paint, partitions, ui, snapshot);
}

/// The smallest view: one line for each replica, as far as they fit. The selected one is always shown.
fn draw_list(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui, snapshot: &Snapshot) {
    (ui.frame.columns, ui.frame.cards) = (1, Vec::new());
    let mut rows = RemainingArea(area);
    let partitions = rows.take_bottom(u16::from(!snapshot.view.partitions.is_empty()));
    panels::draw_partitions(paint, partitions, ui, snapshot);
    let count = snapshot.view.replicas.len();
    let hidden = count.saturating_sub(usize::from(rows.0.height));
    if hidden > 0 && rows.0.height > 1 {
        let text = format!("    and {} more: up and down go there", hidden + 1);
        paint.text(rows.take_bottom(1), 0, text, ColourRole::Dim);
    }
    let height = usize::from(rows.0.height);
    let first = (ui.selection.replica.index() + 1).saturating_sub(height);
    for (row, index) in (0..rows.0.height).zip(first..count) {
        let ctx = CardContext {
            ui,
            snapshot,
            node: NodeId::at(index),
        };
        paint.line(rows.0, row, &cluster::summary_line(paint, ctx, area.width));
        // A click selects the replica. Those above the first line have no place.
        ui.frame.cards.resize(index, Rect::default());
        ui.frame.cards.push(Rect {
            y: rows.0.y + row,
            height: 1,
            ..rows.0
        });
    }
}
