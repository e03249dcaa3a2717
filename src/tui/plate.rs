//! The picture of the cluster for a handout, and the same in sentences. The page itself has a title
//! and a clock.

use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect, Size},
    widgets::StatefulWidget,
};

use crate::{
    lab::Snapshot,
    terminal::theme::{Theme, UNICODE},
};

use super::{
    cluster::ClusterPicture,
    linear,
    ui::{ExportLayout, Ui},
    views::ComparisonPicture,
};

const COMPARISON_SIZE: Size = Size::new(78, 20);

/// Draws the pictures of one handout, through which each value keeps its colour.
#[derive(Debug)]
pub struct Plates {
    ui: Ui,
}

impl Plates {
    pub fn new(theme: Theme) -> Self {
        Self {
            ui: Ui::new(theme, &UNICODE),
        }
    }

    pub fn cluster(&mut self, snapshot: &Snapshot) -> Buffer {
        self.ui.assign_colours(snapshot);
        let mut buffer = empty_buffer(size(snapshot.view.replicas.len()));
        let picture = ClusterPicture::new(snapshot, self.ui.styles());
        picture.render(buffer.area, &mut buffer, &mut Vec::new());
        buffer
    }

    /// Draws both runs of a snapshot's comparison, with their figures.
    pub fn comparison(&mut self, snapshot: &Snapshot) -> Buffer {
        self.ui.assign_colours(snapshot);
        let mut buffer = empty_buffer(COMPARISON_SIZE);
        if let Some(comparison) = &snapshot.comparison {
            let picture = ComparisonPicture::new(&self.ui, snapshot, comparison);
            picture.render(buffer.area, &mut buffer, &mut Vec::new());
        }
        buffer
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
