//! Draws the screen for a file or the clipboard.

use laggard_live::Snapshot;
use laggard_sim::scenario::Drawing;
use laggard_widgets::diagram::{DiagramRoom, Form};
use ratatui::{
    buffer::{Buffer, Cell},
    layout::{Position, Rect, Size},
};

use super::draw::draw;
use crate::tui::state::Ui;

/// A lower screen would lack the blank rows around the figure.
const MIN_FIGURE_HEIGHT: u16 = 23;
/// A figure in the brief form is folded to at most this many rows.
const MAX_BRIEF_HEIGHT: u16 = 200;

/// Draws the screen without keys and advice.
pub(crate) fn render_for_export(ui: &mut Ui, snapshot: &Snapshot, size: Size) -> Buffer {
    let mut buffer = Buffer::empty(Rect::from((Position::ORIGIN, size)));
    ui.assign_colours(snapshot);
    ui.is_export = true;
    draw(ui, snapshot, &mut buffer);
    ui.is_export = false;
    buffer
}

/// Returns the height at which an exported screen has every row of its message diagram, or `None` if a
/// screen of `size` has no diagram. From then on, `ui` has the full form, unless the script asks for the
/// brief one.
pub(crate) fn figure_height(ui: &mut Ui, snapshot: &Snapshot, size: Size) -> Option<u16> {
    if snapshot.drawing() != Drawing::BriefMessages {
        ui.views.timeline.diagram.form = Some(Form::Full);
    }
    let mut buffer = Buffer::empty(Rect::from((Position::ORIGIN, size)));
    ui.is_export = true;
    let frame = draw(ui, snapshot, &mut buffer);
    ui.is_export = false;
    let (body, _) = frame.diagram.and(frame.views.first())?;
    let room = DiagramRoom {
        size: Size::new(body.width, MAX_BRIEF_HEIGHT),
        spare_rows: 0,
    };
    let picture = ui
        .views
        .timeline
        .diagram
        .picture(snapshot, ui.styles(), Vec::new(), room);
    Some(
        (size.height - body.height)
            .saturating_add(picture.figure_height())
            .max(MIN_FIGURE_HEIGHT),
    )
}

/// Returns the screen as plain text, at the size of the last frame.
pub(crate) fn visible_text(ui: &mut Ui, snapshot: &Snapshot) -> String {
    let size = ui.frame.size;
    buffer_text(&render_for_export(ui, snapshot, size))
}

/// Returns the symbols of a buffer, with a line for each row.
pub(crate) fn buffer_text(buffer: &Buffer) -> String {
    let rows = buffer.content.chunks(usize::from(buffer.area.width).max(1));
    rows.map(|row| row.iter().map(Cell::symbol).collect::<String>() + "\n")
        .collect()
}
