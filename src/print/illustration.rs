//! Draws the illustrations of a handout. An illustration has no header, because the page around it
//! shows the title and the time.

use laggard_live::Snapshot;
use laggard_sim::scenario::Drawing;
use laggard_term::theme::{ColourDepth, Theme, ThemeKind, UNICODE};
use laggard_widgets::{
    cluster::ClusterPicture,
    diagram::{DiagramRoom, Form, Timeline},
    drawings::ScriptDrawing,
    drawn::Drawn,
};
use ratatui::{
    buffer::{Buffer, Cell},
    layout::{Position, Rect, Size},
    style::Modifier,
    widgets::StatefulWidget,
};

use crate::tui::{state::Ui, views::ComparisonPicture};

const DIAGRAM_WIDTH: u16 = 78;
/// A longer story gets the brief form. A page cannot scroll, so what must stay may take more rows.
const DIAGRAM_HEIGHT: u16 = 24;
const COMPARISON_SIZE: Size = Size::new(78, 20);

/// Draws the illustrations of one handout. Each value has the same colour in all of them.
#[derive(Debug)]
pub(crate) struct Illustrator {
    ui: Ui,
    /// True if only the characters of the pictures are kept, without their styles.
    is_plain: bool,
}

impl Illustrator {
    pub(crate) fn new(theme: Theme) -> Self {
        let mut ui = Ui::new(theme, &UNICODE);
        ui.is_export = true;
        Self {
            ui,
            is_plain: false,
        }
    }

    /// Returns an illustrator for plain text, in which cards have outlines instead of colours.
    pub(crate) fn plain() -> Self {
        Self {
            is_plain: true,
            ..Self::new(Theme::new(ThemeKind::Mono, ColourDepth::None))
        }
    }

    pub(crate) fn cluster(&mut self, snapshot: &Snapshot) -> Buffer {
        self.assign_colours(snapshot);
        let styles = self.ui.styles();
        if snapshot.drawing().is_diagram() && Timeline::has_diagram(snapshot, DIAGRAM_WIDTH) {
            let room = DiagramRoom {
                size: Size::new(DIAGRAM_WIDTH, DIAGRAM_HEIGHT),
                spare_rows: 0,
            };
            let picture_in = |form| {
                let timeline = Timeline {
                    form,
                    ..Timeline::default()
                };
                timeline.picture(snapshot, styles, Vec::new(), room)
            };
            let full =
                (snapshot.drawing() == Drawing::Messages).then(|| picture_in(Some(Form::Full)));
            let full = full.filter(|full| full.heights()[0] <= DIAGRAM_HEIGHT);
            let picture = full.unwrap_or_else(|| picture_in(None)).on_paper();
            let [height, _] = picture.heights();
            let mut buffer = empty_buffer(Size::new(DIAGRAM_WIDTH, height));
            picture.draw(buffer.area, &mut buffer);
            return self.finish(buffer);
        }
        let mut buffer = empty_buffer(size(snapshot));
        let mut area = buffer.area;
        if let Some(drawing) = ScriptDrawing::of(snapshot, styles, area) {
            area = drawing.draw(area, &mut buffer, &mut Drawn::default());
        }
        ClusterPicture::new(snapshot, styles).render(area, &mut buffer, &mut Vec::new());
        self.finish(buffer)
    }

    fn assign_colours(&mut self, snapshot: &Snapshot) {
        // Plain text gets no colours, because the newest value would be drawn in reverse video.
        if !self.is_plain {
            self.ui.assign_colours(snapshot);
        }
    }

    /// For plain text, replaces the reversed cells of block letters with characters that look the
    /// same.
    fn finish(&self, mut buffer: Buffer) -> Buffer {
        if !self.is_plain {
            return buffer;
        }
        let is_reversed = |cell: &Cell| cell.modifier.contains(Modifier::REVERSED);
        for stretch in buffer
            .content
            .chunk_by_mut(|one, other| is_reversed(one) == is_reversed(other))
        {
            // A reversed stretch with other characters is a label, whose spaces must stay.
            if stretch
                .iter()
                .all(|cell| is_reversed(cell) && cell.symbol() == " ")
            {
                for cell in stretch {
                    cell.set_char('█');
                }
            }
        }
        buffer
    }

    /// Draws both runs of a snapshot's comparison, with their figures.
    pub(crate) fn comparison(&mut self, snapshot: &Snapshot) -> Buffer {
        self.assign_colours(snapshot);
        let mut buffer = empty_buffer(COMPARISON_SIZE);
        if let Some(comparison) = &snapshot.comparison {
            let picture = ComparisonPicture::new(&self.ui, snapshot, comparison);
            picture.draw(buffer.area, &mut buffer, &mut Vec::new());
        }
        self.finish(buffer)
    }
}

/// Returns the size of a cluster's picture. It is narrow, because the page may be read on a phone.
fn size(snapshot: &Snapshot) -> Size {
    match snapshot.view.replicas.len() {
        0..=3 if snapshot.drawing() != Drawing::Operations => Size::new(66, 15),
        0..=6 => Size::new(78, 15),
        _ => Size::new(78, 20),
    }
}

fn empty_buffer(size: Size) -> Buffer {
    Buffer::empty(Rect::from((Position::ORIGIN, size)))
}
