//! The version vectors of the focused key as a matrix: a row for each replica, a column for each writer. The maximum of each
//! column has a mark. A replica without the mark is behind on that writer.
//!
//! ```text
//! writes by   ams   lon
//! ▸1 ams      ▮ 3     1
//!  2 lon      ▮ 3   ▮ 2
//!  3 nyc        1   ▮ 2
//! ```

use unicode_width::UnicodeWidthStr;

use crate::{
    base::NodeId,
    data::VersionVector,
    lab::Snapshot,
    protocol::replica_of,
    terminal::paint::{ColourRole, Line, Painter, Rect, RemainingArea, Span, cells},
    tui::ui::Ui,
};

use super::definition::{Dock, ViewDefinition};

pub(super) const VIEW: ViewDefinition = ViewDefinition {
    dock: Dock::Below,
    heading: Some(|ui, snapshot, (_, keys)| {
        ui.title_with_keys(
            &format!("version vectors of {}", snapshot.key_name(snapshot.focus)),
            keys,
        )
    }),
    draw: |paint, area, ui, snapshot| draw(paint, area, ui, snapshot),
    ..ViewDefinition::DEFAULT
};

/// Columns for the names of replicas, and the maximum for the name of a writer.
const LABEL: usize = 14;
const MAX_NAME_WIDTH: usize = 10;

/// `max_count`: the most writes of `actor` that a replica has.
struct ActorColumn {
    actor: NodeId,
    max_count: u32,
    name: String,
    width: usize,
}

fn draw(paint: &mut Painter<'_>, area: Rect, ui: &Ui, snapshot: &Snapshot) {
    let owns = |node: &NodeId| snapshot.replica(*node).owns[snapshot.focus.index()];
    let nodes = snapshot.node_ids().filter(owns);
    let rows: Vec<_> = nodes.map(|node| (node, snapshot.vector(node))).collect();
    let columns = columns(paint, &rows, snapshot);
    if columns.is_empty() {
        let key = snapshot.key_name(snapshot.focus);
        let text = format!("No write of {key} yet. Here: how many writes each replica has seen.");
        return paint.paragraph(area, 0, 1, &text, ColourRole::Dim);
    }
    let legend = legend(paint, snapshot);
    let mut rest = RemainingArea(area);
    paint.lines(rest.take_bottom(cells(legend.len())), &legend);
    let body = rest.0;

    let mut used = LABEL;
    let fits = |column: &&ActorColumn| {
        used += column.width;
        used + " +99".len() <= usize::from(area.width)
    };
    let shown: Vec<&ActorColumn> = columns.iter().take_while(fits).collect();
    let mut head = vec![paint.span(format!("{:<LABEL$}", " writes by"), ColourRole::Dim)];
    for column in &shown {
        head.extend(align_right(
            paint.span(&*column.name, ColourRole::Title),
            column.width,
        ));
    }
    if shown.len() < columns.len() {
        head.push(paint.span(
            format!(" +{}", columns.len() - shown.len()),
            ColourRole::Dim,
        ));
    }
    paint.line(body, 0, &Line::from(head));

    // If there is too little room, the last row counts the others. The selected replica is always shown.
    let room = usize::from(body.height.saturating_sub(1));
    let room = if rows.len() > room {
        room.saturating_sub(1)
    } else {
        room
    };
    let selected = rows
        .iter()
        .position(|(node, _)| *node == ui.selection.replica)
        .unwrap_or(0);
    let first = (selected + 1).saturating_sub(room);
    for (row, (node, vector)) in (1..).zip(rows.iter().skip(first).take(room)) {
        let mut line = vec![label(paint, *node, ui, snapshot)];
        line.extend(shown.iter().flat_map(|column| cell(paint, column, vector)));
        paint.line(body, row, &Line::from(line));
    }
    if rows.len() > room {
        let text = format!("   and {} more replicas", rows.len() - room);
        paint.text(body, cells(room) + 1, text, ColourRole::Dim);
    }
}

/// Sorted by replica, then by its disks or terms.
fn columns(
    paint: &Painter<'_>,
    rows: &[(NodeId, VersionVector)],
    snapshot: &Snapshot,
) -> Vec<ActorColumn> {
    let mut all = VersionVector::EMPTY;
    for (_, vector) in rows {
        all.join(vector);
    }
    let column = |(actor, max_count): (NodeId, u32)| {
        let name = paint.clip(&snapshot.actor_name(actor), MAX_NAME_WIDTH);
        let width = name.width().max(format!("▮ {max_count}").width()) + 2;
        ActorColumn {
            actor,
            max_count,
            name,
            width,
        }
    };
    let mut columns: Vec<ActorColumn> = all.entries().map(column).collect();
    columns.sort_by_key(|column| replica_of(column.actor, cells(snapshot.view.replicas.len())));
    columns
}

fn label(paint: &Painter<'_>, node: NodeId, ui: &Ui, snapshot: &Snapshot) -> Span<'static> {
    let is_selected = node == ui.selection.replica;
    let role = if is_selected {
        ColourRole::Selected
    } else {
        ColourRole::Title
    };
    let mark = paint.glyphs.mark(role);
    let number = if node.index() < 9 {
        (node.index() + 1).to_string()
    } else {
        " ".into()
    };
    paint.span(
        format!(
            "{mark}{number} {} ",
            paint.pad(snapshot.replica_name(node), LABEL - 4)
        ),
        role,
    )
}

fn cell(paint: &Painter<'_>, column: &ActorColumn, vector: &VersionVector) -> [Span<'static>; 2] {
    let count = vector.get(column.actor);
    let text = if count == column.max_count {
        paint.bold_span(
            format!("{} {count}", paint.glyphs.mark(ColourRole::Fresh)),
            ColourRole::Fresh,
        )
    } else {
        paint.span(count.to_string(), ColourRole::Text)
    };
    align_right(text, column.width)
}

/// Pads a text on the left to `width` columns.
fn align_right(text: Span<'static>, width: usize) -> [Span<'static>; 2] {
    [
        Span::raw(" ".repeat(width.saturating_sub(text.width()))),
        text,
    ]
}

fn legend(paint: &Painter<'_>, snapshot: &Snapshot) -> Vec<Line<'static>> {
    let mark = paint.span(
        format!(" {}", paint.glyphs.mark(ColourRole::Fresh)),
        ColourRole::Fresh,
    );
    let mut lines = vec![
        mark + paint.span(
            " as many as anyone has; without it: behind on them",
            ColourRole::Dim,
        ),
    ];
    let (settings, key) = (&snapshot.view.settings, snapshot.focus);
    if !settings.kind(key).is_crdt() && settings.conflict_resolution(key).uses_timestamps() {
        let text = " last write wins: a dropped write does not count";
        lines.push(paint.span_line(text, ColourRole::Dim));
    }
    lines
}
