//! Draws the screen for a file or the clipboard.

use laggard_view::Snapshot;
use ratatui::{
    buffer::{Buffer, Cell},
    layout::{Position, Rect, Size},
};

use super::draw::draw;
use crate::tui::state::Ui;

/// Draws the screen without keys and advice.
pub(crate) fn render_for_export(ui: &mut Ui, snapshot: &Snapshot, size: Size) -> Buffer {
    let mut buffer = Buffer::empty(Rect::from((Position::ORIGIN, size)));
    ui.assign_colours(snapshot);
    ui.is_export = true;
    draw(ui, snapshot, &mut buffer);
    ui.is_export = false;
    buffer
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
