//! The cluster at one moment, for a page: whether the replicas agree, the replicas and the messages between them, also in
//! sentences. The page itself has a title and a clock.

use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect, Size},
    widgets::StatefulWidget,
};

use crate::{
    base::{ClientId, NodeId},
    lab::Snapshot,
    terminal::theme::{Theme, UNICODE},
};

use super::{
    cluster::ClusterPicture,
    linear,
    ui::{ExportLayout, Ui},
    views::ComparisonPicture,
};

const COMPARISON_AREA: Rect = Rect::new(0, 0, 78, 20);

/// Returns the size of the picture of a cluster. It is narrow, because the page may be on a phone.
pub fn size(replicas: usize) -> Size {
    match replicas {
        0..=4 => Size::new(62, 15),
        5..=6 => Size::new(78, 15),
        _ => Size::new(78, 20),
    }
}

/// `endpoints` are the client and the replica of the request at that moment, by the script of the preset.
pub fn render_cluster(
    snapshot: &Snapshot,
    endpoints: Option<(ClientId, NodeId)>,
    theme: Theme,
) -> Buffer {
    let mut ui = static_ui(endpoints, theme);
    ui.assign_colours(snapshot);
    let size = size(snapshot.view.replicas.len());
    let mut buffer = Buffer::empty(Rect::from((Position::ORIGIN, size)));
    let picture = ClusterPicture::new(snapshot, ui.styles());
    picture.render(buffer.area, &mut buffer, &mut Vec::new());
    buffer
}

/// Both runs of a snapshot's comparison, side by side, with their figures.
pub fn render_comparison(snapshot: &Snapshot, theme: Theme) -> Buffer {
    let mut ui = static_ui(None, theme);
    ui.assign_colours(snapshot);
    let mut buffer = Buffer::empty(COMPARISON_AREA);
    if let Some(comparison) = &snapshot.comparison {
        let picture = ComparisonPicture::new(&ui, snapshot, comparison);
        picture.render(COMPARISON_AREA, &mut buffer, &mut Vec::new());
    }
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
