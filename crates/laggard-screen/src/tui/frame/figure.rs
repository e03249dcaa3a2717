//! Puts a title, the rules of the cluster and a caption around a figure.
//!
//! ```text
//! Quorums are not linearizable          3.4 s to 6.8 s
//! 3 copies · write waits for 3 · read waits for 2
//!
//! (the figure)
//!
//! (the caption)
//! ```

use laggard_run::script::LessonPrompt;
use laggard_sim::SimTime;
use laggard_support::{text::join, text_layout::cells};
use laggard_term::theme::ColourRole;
use laggard_view::{Snapshot, diagram::DiagramPart};
use laggard_widgets::flow::flow;
use ratatui::{
    buffer::Buffer,
    layout::{Offset, Rect, Size},
    text::Line,
    widgets::{Paragraph, Widget},
};

use super::{
    caption::Caption,
    export::buffer_text,
    header::{Header, clock_text, split_right},
};
use crate::tui::state::{LastFrame, Ui};

/// The rows of the title and of the rules.
const HEADING_HEIGHT: u16 = 2;

/// The words around a figure.
pub(crate) struct Surroundings<'a> {
    ui: &'a Ui,
    snapshot: &'a Snapshot,
    has_caption: bool,
    /// The words to the right of the title, such as the time.
    pub(crate) corner: String,
    /// The run at the top of a diagram in which the settings change.
    pub(crate) first_settings: Option<Snapshot>,
}

impl<'a> Surroundings<'a> {
    /// A diagram has a caption only for a sentence of the script or for trouble, because an ordinary
    /// last event says nothing about its story as a whole.
    pub(crate) fn new(ui: &'a Ui, snapshot: &'a Snapshot, is_diagram: bool) -> Self {
        let is_told = snapshot.script.said.is_some() || snapshot.caption().kind.is_anomaly();
        Self {
            ui,
            snapshot,
            has_caption: is_told || !is_diagram,
            corner: String::new(),
            first_settings: None,
        }
    }

    /// Returns the rows that the words need, without the blank rows beside the figure.
    pub(crate) fn rows(&self, width: u16) -> u16 {
        HEADING_HEIGHT + cells(self.caption(width).len())
    }

    /// Returns `figure` between the heading and the caption, in as few columns as the words allow.
    /// It has blank rows above and below if `room` has them to spare.
    pub(crate) fn draw(&self, mut figure: Buffer, room: Size) -> Buffer {
        let words = |width| {
            let heading = self.heading(width);
            let text = buffer_text(&heading).replace([' ', '\n'], "");
            (text, heading.area.height, self.rows(width))
        };
        let least = figure.area.width;
        let most = room.width.max(least);
        let whole = words(most);
        let width = (least..most).find(|width| words(*width) == whole);
        let width = width.unwrap_or(most);

        let mut buffer = self.heading(width);
        let caption = self.caption(width);
        let caption_rows = cells(caption.len());
        let needed = buffer.area.height + figure.area.height + caption_rows;
        // A figure that is too tall in any case may as well look tidy.
        let spare = room.height.checked_sub(needed).unwrap_or(2);
        let above_caption = spare.min(caption_rows).min(1);
        let top = buffer.area.height + (spare - above_caption).min(1);
        let corner = Offset::new(((width - least) / 2).into(), top.into());
        figure.area = figure.area.offset(corner);
        buffer.merge(&figure);
        if caption_rows > 0 {
            let top = buffer.area.height + above_caption;
            let mut below = Buffer::empty(Rect::new(0, top, width, caption_rows));
            Paragraph::new(caption).render(below.area, &mut below);
            buffer.merge(&below);
        }
        buffer
    }

    /// Returns the title with the corner, and the rules.
    fn heading(&self, width: u16) -> Buffer {
        let styles = self.ui.styles();
        let corner = Line::from(styles.span(self.corner.clone(), ColourRole::Title));
        let [left, right] = split_right(Rect::new(0, 0, width, 1), &corner);
        let title = styles.span(self.snapshot.scenario.title.clone(), ColourRole::Title);
        let title = flow(&[title], left.width.max(1));
        let height = cells(title.len());
        let mut buffer = Buffer::empty(Rect::new(0, 0, width, height + HEADING_HEIGHT - 1));
        Paragraph::new(title).render(Rect { height, ..left }, &mut buffer);
        corner.render(right, &mut buffer);

        Header::new(self.ui, self.snapshot, None)
            .with_first_settings(self.first_settings.clone())
            .render_rules_row(
                Rect::new(0, height, width, 1),
                &mut buffer,
                &mut LastFrame::default(),
            );
        buffer
    }

    /// Returns the rows of the caption. A question is followed by its choices.
    fn caption(&self, width: u16) -> Vec<Line<'static>> {
        if !self.has_caption {
            return Vec::new();
        }
        let styles = self.ui.styles();
        let mut lines = Caption::of_snapshot(self.snapshot, styles).lines(width);
        if let Some(LessonPrompt::Question { choices, .. }) = &self.snapshot.script.said {
            let choices = choices
                .iter()
                .map(|it| format!("{}: {}", it.letter, it.text));
            let text = styles.span(join(choices, " · "), ColourRole::Text);
            lines.extend(flow(&[text], width));
        }
        lines
    }
}

/// Returns the time of `snapshot`, as the clock shows it.
pub fn clock_time(snapshot: &Snapshot) -> String {
    clock_text(snapshot.run().position().time.since(SimTime::ZERO))
}

/// Returns the time at which `part` ends, after that of its first row if the run has earlier ones.
pub fn times(snapshot: &Snapshot, part: &DiagramPart) -> String {
    let end = clock_time(snapshot);
    match part.begins {
        Some(begins) => format!("{} to {end}", clock_text(begins.since(SimTime::ZERO))),
        None => end,
    }
}
