//! The pictures of a handout.

use laggard_sim::scenario::Drawing;
use laggard_term::theme::{ColourDepth, Theme, ThemeKind};
use laggard_view::Snapshot;
use laggard_widgets::diagram::{DiagramRoom, Form, TimelineState};
use ratatui::{
    buffer::{Buffer, Cell},
    layout::{Rect, Size},
    style::Modifier,
};

use super::{Illustrator, PAGE_WIDTH, shows_diagram, usual_size};
use crate::tui::{frame::draw::draw_tab, state::View};

/// A longer story gets the brief form. A page cannot scroll, so what must stay may take more rows.
const DIAGRAM_HEIGHT: u16 = 24;

impl Illustrator {
    /// Returns an illustrator for plain text, in which cards have outlines instead of colours.
    pub(crate) fn plain() -> Self {
        Self {
            is_plain: true,
            ..Self::new(Theme::new(ThemeKind::Mono, ColourDepth::None))
        }
    }

    /// Draws what the script shows, bare. Unlike a [figure](Self::figure), it keeps its blank
    /// edges, so that it stays in place from one moment to the next.
    pub(crate) fn picture(&mut self, snapshot: &Snapshot) -> Buffer {
        self.assign_colours(snapshot, &snapshot.shown_keys());
        let mut buffer = if shows_diagram(snapshot) {
            self.latest_messages(snapshot)
        } else {
            draw_tab(&self.ui, snapshot, View::Replicas, usual_size(snapshot))
        };
        if self.is_plain {
            fill_block_letters(&mut buffer);
        }
        buffer
    }

    fn latest_messages(&self, snapshot: &Snapshot) -> Buffer {
        let room = DiagramRoom {
            size: Size::new(PAGE_WIDTH, DIAGRAM_HEIGHT),
            spare_rows: 0,
        };
        let picture_in = |form| {
            let timeline = TimelineState {
                form,
                ..TimelineState::default()
            };
            timeline.picture(snapshot, self.ui.styles(), Vec::new(), room)
        };
        let full = (snapshot.drawing() == Drawing::Messages).then(|| picture_in(Some(Form::Full)));
        let full = full.filter(|full| full.heights()[0] <= DIAGRAM_HEIGHT);
        let picture = full.unwrap_or_else(|| picture_in(None)).on_paper();
        let [height, _] = picture.heights();
        let mut buffer = Buffer::empty(Rect::new(0, 0, PAGE_WIDTH, height));
        picture.draw(buffer.area, &mut buffer);
        buffer
    }
}

/// Replaces the reversed cells of block letters with characters that look the same.
fn fill_block_letters(buffer: &mut Buffer) {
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
                cell.set_char('█').modifier.remove(Modifier::REVERSED);
            }
        }
    }
}
