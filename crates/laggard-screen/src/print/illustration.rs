//! Draws the figures of `export` and of `handout`. A figure is what a tab of the screen shows, and its
//! colours depend only on the run.

#[cfg(feature = "native")]
mod on_page;

use laggard_sim::{KeyId, scenario::Drawing};
use laggard_term::theme::{Theme, UNICODE};
use laggard_view::{Snapshot, diagram::DiagramPart};
use laggard_widgets::{
    diagram::{DiagramFigure, FigureRoom, TimelineState, TooNarrow, trimmed},
    spacing::row_if,
};
use ratatui::{buffer::Buffer, layout::Size};

use super::description::describe_tab;
use crate::tui::{
    frame::{
        draw::draw_tab,
        figure::{Surroundings, clock_time, times},
    },
    state::{ColourAssignment, Ui, View},
};

/// The columns of a picture on a page. They are few, because the page may be read on a phone.
const PAGE_WIDTH: u16 = 78;
/// A tab with more rows than this leaves a blank one below the title too.
const ROOMY_HEIGHT: u16 = 16;

/// What a figure shows.
#[derive(Clone, Copy)]
pub enum Subject<'a> {
    /// A tab, in its usual size if the room allows that.
    Tab(View),
    /// A tab that fills the room.
    SizedTab(View),
    /// A part of the message diagram, with each of its requests and faults.
    Diagram(&'a DiagramPart),
}

/// A figure that is no larger than its content.
#[derive(Debug)]
pub struct Illustration {
    pub buffer: Buffer,
    /// Its content in sentences.
    pub description: String,
}

/// Draws figures in one theme.
#[derive(Debug)]
pub struct Illustrator {
    ui: Ui,
    /// True if only the characters of the pictures are kept, without their styles.
    is_plain: bool,
}

impl Illustrator {
    pub fn new(theme: Theme) -> Self {
        let mut ui = Ui::new(theme, &UNICODE);
        ui.is_export = true;
        Self {
            ui,
            is_plain: false,
        }
    }

    /// Draws `subject` in `room`. Unless the room is for a bare figure, it gets a title and a caption.
    ///
    /// # Errors
    ///
    /// Fails like [`DiagramFigure::draw`].
    pub fn figure(
        &mut self,
        snapshot: &Snapshot,
        subject: Subject<'_>,
        room: FigureRoom,
    ) -> Result<Illustration, TooNarrow> {
        let mut keys = snapshot.shown_keys();
        if let Subject::Diagram(part) = subject {
            keys = part.run.diagram.keys.iter().map(|(key, _)| *key).collect();
        }
        self.assign_colours(snapshot, &keys);
        let is_diagram = matches!(subject, Subject::Diagram(_));
        let mut around = Surroundings::new(&self.ui, snapshot, is_diagram);
        let mut inner = room;
        if !room.is_bare {
            inner.size.height = room
                .size
                .height
                .saturating_sub(around.rows(room.size.width));
        }

        let (mut buffer, description) = match subject {
            Subject::Diagram(part) => {
                let figure = DiagramFigure::draw(part, snapshot, self.ui.styles(), inner)?;
                let change = figure.layout.row_before_new_settings(snapshot);
                around.first_settings = change.map(|row| snapshot.before_row(row));
                around.corner = times(snapshot, part);
                (figure.buffer, figure.description)
            }
            Subject::Tab(view) | Subject::SizedTab(view) => {
                let mut size = inner.size;
                if !room.is_bare {
                    // A tab fills what it gets, so the blank rows must be kept from it.
                    size.height = size
                        .height
                        .saturating_sub(1 + row_if(size.height > ROOMY_HEIGHT));
                }
                if matches!(subject, Subject::Tab(View::Replicas)) {
                    let usual = usual_size(snapshot);
                    size = Size::new(usual.width.min(size.width), usual.height.min(size.height));
                }
                around.corner = clock_time(snapshot);
                if let (View::Replicas | View::Timeline, [key]) = (view, &keys[..]) {
                    let name = snapshot.view.key_name(*key);
                    around.corner = format!("{name} at {}", around.corner);
                }
                let buffer = draw_tab(&self.ui, snapshot, view, size);
                (trimmed(&buffer), describe_tab(snapshot, view))
            }
        };
        if !room.is_bare {
            buffer = around.draw(buffer, room.size);
        }
        self.ui.styles().finish_frame(&mut buffer);
        Ok(Illustration {
            buffer,
            description,
        })
    }

    fn assign_colours(&mut self, snapshot: &Snapshot, keys: &[KeyId]) {
        // Plain text gets no colours, because the newest value would be drawn in reverse video.
        if !self.is_plain {
            self.ui.colours = ColourAssignment::for_figure(snapshot, keys);
        }
    }
}

/// Returns true if the script asks for the message diagram, and the run has one.
pub fn shows_diagram(snapshot: &Snapshot) -> bool {
    snapshot.comparison.is_none()
        && snapshot.drawing().is_diagram()
        && TimelineState::has_diagram(snapshot, PAGE_WIDTH)
}

/// Returns the size of the Replicas tab in a figure.
fn usual_size(snapshot: &Snapshot) -> Size {
    match snapshot.view.replicas.len() {
        _ if snapshot.comparison.is_some() => Size::new(PAGE_WIDTH, 20),
        0..=3 if snapshot.drawing() != Drawing::Operations => Size::new(66, 15),
        0..=6 => Size::new(PAGE_WIDTH, 15),
        _ => Size::new(PAGE_WIDTH, 20),
    }
}
