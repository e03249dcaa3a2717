//! The picture of the cluster for a handout, and the same in sentences. The page itself has a title
//! and a clock.

use laggard_lab::Snapshot;
use ratatui::{
    buffer::{Buffer, Cell},
    layout::{Position, Rect, Size},
    style::Modifier,
    widgets::StatefulWidget,
};

use super::{
    cluster::ClusterPicture,
    linear,
    ui::{ExportLayout, Ui},
    views::ComparisonPicture,
};
use crate::terminal::theme::{ColourDepth, Theme, ThemeKind, UNICODE};

const COMPARISON_SIZE: Size = Size::new(78, 20);

/// Draws the pictures of one handout, through which each value keeps its colour.
#[derive(Debug)]
pub struct Plates {
    ui: Ui,
    /// True if only the characters of the pictures are kept, without their styles.
    is_plain: bool,
}

impl Plates {
    pub fn new(theme: Theme) -> Self {
        let mut ui = Ui::new(theme, &UNICODE);
        ui.export = Some(ExportLayout { sentence: 0 });
        Self {
            ui,
            is_plain: false,
        }
    }

    /// Returns plates whose characters alone show everything: all cards are outlined.
    pub fn plain() -> Self {
        Self {
            is_plain: true,
            ..Self::new(Theme::new(ThemeKind::Mono, ColourDepth::None))
        }
    }

    pub fn cluster(&mut self, snapshot: &Snapshot) -> Buffer {
        self.assign_colours(snapshot);
        let mut buffer = empty_buffer(size(snapshot.view.replicas.len()));
        let picture = ClusterPicture::new(snapshot, self.ui.styles());
        picture.render(buffer.area, &mut buffer, &mut Vec::new());
        self.finish(buffer)
    }

    fn assign_colours(&mut self, snapshot: &Snapshot) {
        // Without an assignment no value is the newest, which would be in reverse video.
        if !self.is_plain {
            self.ui.assign_colours(snapshot);
        }
    }

    /// Block letters consist partly of reversed cells, which plain text must spell with other blocks.
    fn finish(&self, mut buffer: Buffer) -> Buffer {
        if !self.is_plain {
            return buffer;
        }
        let is_reversed = |cell: &Cell| cell.modifier.contains(Modifier::REVERSED);
        for run in buffer
            .content
            .chunk_by_mut(|one, other| is_reversed(one) == is_reversed(other))
        {
            // A reversed label has other characters, and keeps its blanks.
            let is_block = |cell: &Cell| is_reversed(cell) && matches!(cell.symbol(), " " | "▄");
            if run.iter().all(is_block) {
                for cell in run {
                    let block = if cell.symbol() == " " { '█' } else { '▀' };
                    cell.set_char(block);
                }
            }
        }
        buffer
    }

    /// Draws both runs of a snapshot's comparison, with their figures.
    pub fn comparison(&mut self, snapshot: &Snapshot) -> Buffer {
        self.assign_colours(snapshot);
        let mut buffer = empty_buffer(COMPARISON_SIZE);
        if let Some(comparison) = &snapshot.comparison {
            let picture = ComparisonPicture::new(&self.ui, snapshot, comparison);
            picture.render(buffer.area, &mut buffer, &mut Vec::new());
        }
        self.finish(buffer)
    }
}

/// Returns the size of the picture of a cluster. It is narrow, because the page may be on a phone.
pub fn size(replicas: usize) -> Size {
    match replicas {
        0..=3 => Size::new(66, 15),
        4..=6 => Size::new(78, 15),
        _ => Size::new(78, 20),
    }
}

/// Returns the cluster in sentences, for a screen reader.
pub fn describe_cluster(snapshot: &Snapshot) -> Vec<String> {
    let mut lines = Vec::new();
    let ui = Ui {
        export: Some(ExportLayout { sentence: 0 }),
        ..Ui::default()
    };
    linear::print_status(snapshot, &ui, &mut |line| lines.push(line.to_owned()));
    lines
}

fn empty_buffer(size: Size) -> Buffer {
    Buffer::empty(Rect::from((Position::ORIGIN, size)))
}
