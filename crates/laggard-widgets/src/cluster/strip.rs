//! A strip of all replicas in ring order, for a key that only a few of them own.

use laggard_sim::{NodeId, SharedSort};
use laggard_support::text_layout::cells;
use laggard_term::theme::ColourRole;
use laggard_view::Highlight;
use ratatui::{buffer::Buffer, layout::Rect, style::Style, text::Line, widgets::Widget};

use super::{
    canvas::Canvas,
    placement::{Placement, row_along},
    scene::Scene,
};
use crate::clipping::clip_replica;

/// The rows of the strip and of the marks below the owners.
pub(super) const STRIP_HEIGHT: u16 = 2;

pub(super) struct Strip<'a> {
    pub(super) scene: &'a Scene<'a>,
    pub(super) owners: &'a [NodeId],
}

/// Returns the cell of each replica in the first row of `area`. If there are too many replicas,
/// several share a cell.
pub(super) fn strip_cells(scene: &Scene<'_>, area: Rect) -> Vec<Placement> {
    let nodes = scene.replicas_in_ring_order();
    let count = nodes.len();
    let width = usize::from(area.width);
    let pitch = width / count.max(1);
    let cell_width = cells(if pitch > 2 { pitch - 1 } else { 1 });
    let place = |index: usize| Placement {
        node: nodes[index],
        area: Rect::new(area.x + cells(index * width / count), area.y, cell_width, 1),
    };
    (0..count).map(place).collect()
}

impl Widget for Strip<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let scene = self.scene;
        let mut places = strip_cells(scene, area);
        // Where replicas share a cell, the last one drawn is visible, so owners and the selected
        // replica go last.
        places.shared_sort_by_key(|place| {
            (
                self.owners.contains(&place.node),
                scene.selected == Some(place.node),
            )
        });
        for (index, place) in places.iter().enumerate() {
            let is_covered = places[index + 1..].iter().any(|it| it.area == place.area);
            let (text, style) = replica_cell(scene, place.node, place.area.width);
            if !is_covered && !scene.snapshot.is_up(place.node) {
                scene.report_items([Highlight::Outage(place.node)], &text, place.area);
            }
            let cell = place.area.intersection(area);
            Line::styled(text, style).centered().render(cell, buffer);
        }

        let mut canvas = Canvas::new(area, buffer);
        places.retain(|place| self.owners.contains(&place.node));
        for place in &places {
            let mark = "▔".repeat(place.area.width.into());
            canvas.put(
                place.area.x,
                area.y + 1,
                scene.styles.span(mark, ColourRole::Dim),
            );
        }
        let owned = row_along(&places, area.y + 1);
        let left = owned.left();
        let right = owned.right().saturating_sub(1);

        let label = Line::from(scene.styles.span("owners of the key", ColourRole::Dim));
        let width = cells(label.width());
        let beside = [right + 2, left.saturating_sub(width + 1)];
        if !beside
            .into_iter()
            .any(|x| canvas.put_if_free(x, area.y + 1, &label))
        {
            canvas.put(
                canvas.centred_on(left.midpoint(right), label.width()),
                area.y + 1,
                label,
            );
        }
    }
}

/// Returns the text and the style of a replica in a cell of `width` columns.
pub(super) fn replica_cell(scene: &Scene<'_>, node: NodeId, width: u16) -> (String, Style) {
    let styles = scene.styles;
    let width = usize::from(width);
    let name = |room| clip_replica(scene.snapshot, node, room);
    let label = |lead: &str| match width {
        0..=2 if lead.is_empty() => "·".to_owned(),
        0..=2 => lead.to_owned(),
        _ => format!("{lead}{}", name(width - lead.chars().count())),
    };
    if !scene.snapshot.is_up(node) {
        return (label("×"), styles.style(ColourRole::Trouble));
    }
    let text = label(if scene.selected == Some(node) {
        "►"
    } else {
        ""
    });
    if scene.views.iter().any(|view| view.snapshot.is_owner(node)) {
        (
            text,
            styles.fill(&scene.focus().card(node, scene.styles).colour),
        )
    } else if scene.selected == Some(node) {
        (text, styles.style(ColourRole::Accent))
    } else {
        (text, styles.style(ColourRole::Dim))
    }
}
