//! The cluster at one moment, for a page: whether the replicas agree, the replicas and the messages between them, also in
//! sentences. The page itself has a title and a clock.

use crate::{
    base::{ClientId, NodeId},
    lab::Snapshot,
    terminal::{
        paint::{Buffer, Painter, Position, Rect, RemainingArea, Size},
        theme::{Theme, UNICODE},
    },
};

use super::{
    cluster, linear, panels,
    ui::{ExportLayout, Ui, View},
    views::definition,
};

/// For partitions, and for lost writes: they stay free, so that no card moves when there is one.
const RESERVED_ROWS: u16 = 1;

const WIDTH: u16 = 54;
const COMPARISON_AREA: Rect = Rect::new(0, 0, 80, 22);
/// A larger cluster has tiles.
const MAX_CARDS: usize = 9;

/// The smallest size that shows a cluster: the page may be on a phone.
pub fn size(replicas: usize) -> Size {
    let rows = |columns: usize| u16::try_from(replicas.div_ceil(columns)).unwrap_or(u16::MAX);
    let (width, cards) = match replicas {
        0..=2 => (WIDTH, 9),
        3..=4 => (WIDTH, 14),
        5..=6 => (WIDTH, 20),
        7..=MAX_CARDS => (WIDTH + 12, 16),
        // Tiles, and a row about the selected one.
        _ => (80, rows(4).min(60) + 1),
    };
    Size {
        width,
        height: cards + 1 + 2 * RESERVED_ROWS,
    }
}

/// `endpoints` are the client and the replica of the request at that moment, by the script of the preset.
pub fn render_cluster(
    snapshot: &Snapshot,
    endpoints: Option<(ClientId, NodeId)>,
    theme: Theme,
) -> Buffer {
    let mut ui = static_ui(endpoints, theme);
    let shapes = ui.assign_shapes(snapshot);
    let size = size(snapshot.view.replicas.len());
    let mut buffer = Buffer::empty(Rect::from((Position::ORIGIN, size)));
    let mut rows = RemainingArea(buffer.area);
    let paint = &mut Painter {
        buffer: &mut buffer,
        theme: &theme,
        glyphs: &UNICODE,
        shapes: &shapes,
    };
    panels::draw_headline(paint, rows.take_top(1), snapshot);
    panels::draw_partitions(paint, rows.take_bottom(RESERVED_ROWS), &ui, snapshot);
    panels::draw_lost_writes(paint, rows.take_bottom(RESERVED_ROWS), snapshot);
    cluster::draw(paint, rows.0, &ui, snapshot);
    buffer
}

/// Both runs of a snapshot's comparison, side by side, with their statistics.
pub fn render_comparison(snapshot: &Snapshot, theme: Theme) -> Buffer {
    let mut ui = static_ui(None, theme);
    let shapes = ui.assign_shapes(snapshot);
    let mut buffer = Buffer::empty(COMPARISON_AREA);
    let paint = &mut Painter {
        buffer: &mut buffer,
        theme: &theme,
        glyphs: &UNICODE,
        shapes: &shapes,
    };
    (definition(View::Compare).draw)(paint, COMPARISON_AREA, &mut ui, snapshot);
    buffer
}

/// The cluster in sentences, for a screen reader.
pub fn describe_cluster(snapshot: &Snapshot) -> Vec<String> {
    let mut lines = Vec::new();
    let ui = static_ui(None, Theme::default());
    linear::print_status(snapshot, &ui, &mut |line| lines.push(line.to_owned()));
    lines
}

fn static_ui(endpoints: Option<(ClientId, NodeId)>, theme: Theme) -> Ui {
    let mut ui = Ui::new(theme, &UNICODE);
    ui.export = Some(ExportLayout { sentence: 0 });
    if let Some((client, node)) = endpoints {
        (ui.selection.client, ui.selection.replica) = (client, node);
    }
    ui
}
