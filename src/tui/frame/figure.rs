//! Puts a title, the rules of the cluster and a caption around the figure of a message diagram.
//!
//! ```text
//! Quorums are not linearizable          3.4 s to 6.8 s
//! 3 copies · write waits for 3 · read waits for 2
//!
//! (the diagram)
//!
//! (the caption, if the story ends with a sentence of the script or with trouble)
//! ```

use laggard_live::{Snapshot, diagram::DiagramPart};
use laggard_sim::SimTime;
use laggard_term::{paint::cells, theme::ColourRole};
use laggard_widgets::{
    diagram::{DiagramLayout, Figure, FigureRoom, TooNarrow},
    flow::flow,
};
use ratatui::{
    buffer::Buffer,
    layout::{Offset, Rect},
    text::Line,
    widgets::{Paragraph, Widget},
};

use super::{
    caption::Caption,
    export::buffer_text,
    header::{Header, clock_text, split_right},
};
use crate::tui::state::{LastFrame, Ui};

/// The rows of the title, of the rules, and a blank one.
const HEADING_HEIGHT: u16 = 3;

/// Draws `part` of the run of `snapshot`, with its heading and its caption, in `room`.
///
/// # Errors
///
/// Fails like [`Figure::draw`].
pub(crate) fn draw_titled_figure(
    ui: &Ui,
    snapshot: &Snapshot,
    part: &DiagramPart,
    room: FigureRoom,
) -> Result<Figure, TooNarrow> {
    let around = |width| HEADING_HEIGHT + cells(caption(ui, snapshot, width).len());
    let mut inner = room;
    inner.size.height = room.size.height.saturating_sub(around(room.size.width));
    let mut figure = Figure::draw(part, snapshot, ui.styles(), inner)?;

    let heading = |width| heading(ui, snapshot, part, &figure.layout, width);
    let words = |width| {
        let heading = heading(width);
        let text = buffer_text(&heading).replace([' ', '\n'], "");
        (text, heading.area.height, around(width))
    };
    let least = figure.buffer.area.width;
    let most = room.size.width.max(least);
    let whole = words(most);
    let width = (least..most).find(|width| words(*width) == whole);
    let width = width.unwrap_or(most);

    let mut buffer = heading(width);
    let corner = Offset::new(((width - least) / 2).into(), buffer.area.height.into());
    figure.buffer.area = figure.buffer.area.offset(corner);
    buffer.merge(&figure.buffer);
    let mut caption = caption(ui, snapshot, width);
    if !caption.is_empty() && buffer.area.height + cells(caption.len()) > room.size.height {
        // The blank row gives way.
        caption.remove(0);
    }
    let mut below = Buffer::empty(Rect::new(
        0,
        buffer.area.height,
        width,
        cells(caption.len()),
    ));
    Paragraph::new(caption).render(below.area, &mut below);
    buffer.merge(&below);
    Ok(Figure { buffer, ..figure })
}

/// Returns the title with the times, the rules that hold at the top of the diagram, and a blank row.
fn heading(
    ui: &Ui,
    snapshot: &Snapshot,
    part: &DiagramPart,
    layout: &DiagramLayout,
    width: u16,
) -> Buffer {
    let styles = ui.styles();
    let clock = Line::from(styles.span(times(snapshot, part), ColourRole::Title));
    let [left, right] = split_right(Rect::new(0, 0, width, 1), &clock);
    let title = styles.span(snapshot.scenario.title.clone(), ColourRole::Title);
    let title = flow(&[title], left.width.max(1));
    let height = cells(title.len());
    let mut buffer = Buffer::empty(Rect::new(0, 0, width, height + HEADING_HEIGHT - 1));
    Paragraph::new(title).render(Rect { height, ..left }, &mut buffer);
    clock.render(right, &mut buffer);

    let change = layout.row_before_new_settings(snapshot);
    Header::new(ui, snapshot, None)
        .with_first_settings(change.map(|row| snapshot.before_row(row)))
        .render_rules_row(
            Rect::new(0, height, width, 1),
            &mut buffer,
            &mut LastFrame::default(),
        );
    buffer
}

/// Returns the time at which `part` ends, after that of its first row if the run has earlier ones.
pub(crate) fn times(snapshot: &Snapshot, part: &DiagramPart) -> String {
    let text = |time: SimTime| clock_text(time.since(SimTime::ZERO));
    let end = text(snapshot.run().position().time);
    match part.begins {
        Some(begins) => format!("{} to {end}", text(begins)),
        None => end,
    }
}

/// Returns a blank row and the caption, or nothing. An ordinary last event says nothing about the
/// figure as a whole.
fn caption(ui: &Ui, snapshot: &Snapshot, width: u16) -> Vec<Line<'static>> {
    if snapshot.script.said.is_none() && !snapshot.caption().kind.is_anomaly() {
        return Vec::new();
    }
    let lines = Caption::of_snapshot(snapshot, ui.styles()).lines(width);
    [vec![Line::default()], lines].concat()
}
