//! Labels the events of the timeline with their logical clocks, in place of the usual marks.
//!
//! ```text
//!          ▼ [1 0 0] write, before
//! oslo   ░░▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓
//!          ╰─────────────────────╮
//!                                ▼ [1 1 0]   ▼ [1 2 0]
//! lima   ░░░░░░░░░░░░░░░░░░░░░░░░▓▓▓▓▓▓▓▓▓▓▓▓▒▒▒▒▒▒▒▒▒▒
//! ```

use laggard_lab::{
    chart::Wire,
    drawings::{ClockedEvent, EventAction, clocked_events},
};
use laggard_sim::{data::CausalOrder, scenario::Drawing};
use laggard_support::text::join;
use laggard_term::{paint::cells, theme::ColourRole};
use ratatui::text::{Line, Span};

use super::{
    grid::{Content, Grid},
    scene::Scene,
    wires::draw_some_wires,
};

/// The clocks of the events up to the playhead.
pub(super) struct ClockLabels<'a> {
    scene: Scene<'a>,
    has_vectors: bool,
    events: Vec<ClockedEvent>,
}

impl<'a> ClockLabels<'a> {
    /// Returns `None` unless the script shows clocks, and the events are few enough to be labelled.
    pub(super) fn of(scene: Scene<'a>) -> Option<Self> {
        let drawing = scene.snapshot.drawing();
        let mut events = drawing
            .has_clocks()
            .then(|| clocked_events(scene.chart))??;
        events.retain(|event| event.position.step <= scene.playhead().step);
        if events.len() > scene.capacity() {
            return None;
        }
        Some(Self {
            scene,
            has_vectors: drawing == Drawing::VectorClocks,
            events,
        })
    }

    /// Returns the note that says what the labels are.
    pub(super) fn note(&self) -> String {
        if !self.has_vectors {
            return "Lamport clocks".to_owned();
        }
        let snapshot = self.scene.snapshot;
        let names = snapshot.node_ids().map(|node| snapshot.replica_name(node));
        format!("events at [{}]", join(names, " "))
    }

    /// Draws the wires and the labels. Messages in flight have changed no clock yet, so they get
    /// only the room that the labels leave.
    pub(super) fn draw(&self, grid: &mut Grid<'_>) {
        let scene = self.scene;
        let has_ended = |wire: &Wire| wire.end.is_some_and(|end| scene.has_happened(end.position));
        draw_some_wires(scene, grid, has_ended);
        for event in self.events.iter().rev() {
            self.place(event, grid);
        }
        draw_some_wires(scene, grid, |wire| !has_ended(wire));
    }

    fn clock(&self, event: &ClockedEvent) -> String {
        if !self.has_vectors {
            return format!("({})", event.lamport);
        }
        let counts = self.scene.snapshot.node_ids();
        let counts = counts.map(|node| event.vector.get(node).to_string());
        format!("[{}]", join(counts, " "))
    }

    /// Returns how an event is related to the latest one. Only vectors can tell, and during a
    /// question the class must.
    fn relation(&self, event: &ClockedEvent) -> Option<CausalOrder> {
        if !self.has_vectors || self.scene.snapshot.has_question() {
            return None;
        }
        Some(event.relation(self.events.last()?))
    }

    /// Returns the forms of a label, the longest first.
    fn forms(&self, event: &ClockedEvent) -> Vec<Vec<Span<'static>>> {
        let styles = self.scene.styles;
        let relation = self.relation(event);
        let clock = match relation {
            Some(CausalOrder::Same) => styles.span(self.clock(event), ColourRole::Selected),
            _ => styles.span(self.clock(event), ColourRole::Title),
        };
        let action = match event.action {
            EventAction::Write => "write",
            EventAction::Receive { .. } => "receive",
        };
        let remarks = match relation {
            Some(CausalOrder::Before) => vec![format!("{action}, before"), "before".to_owned()],
            Some(CausalOrder::Concurrent) => {
                vec![format!("{action}, concurrent"), "concurrent".to_owned()]
            }
            _ => vec![action.to_owned()],
        };
        let with_remark = |remark| {
            let remark = styles.span(format!(" {remark}"), ColourRole::Dim);
            vec![clock.clone(), remark]
        };
        let mut forms: Vec<_> = remarks.into_iter().map(with_remark).collect();
        forms.push(vec![clock]);
        forms
    }

    /// Draws the longest form that has room beside the event's arrow. It covers wires only if it
    /// must.
    fn place(&self, event: &ClockedEvent, grid: &mut Grid<'_>) {
        let rows = &self.scene.layout.rows;
        let Some(lane) = rows.lane_of(event.node) else {
            return;
        };
        let ribbon = &rows.lanes[lane].rows;
        let mut sides = vec![(ribbon.start - 1, "▼")];
        // In a narrow gap, a text below a ribbon would seem to belong to the next one.
        if rows.gap > 1 || lane + 1 == rows.lanes.len() {
            sides.push((ribbon.end, "▲"));
        }
        let is_write = event.action == EventAction::Write;
        let prefers_below = match event.action {
            EventAction::Write => lane + 1 == rows.lanes.len(),
            EventAction::Receive { from, .. } => rows.lane_of(from) > Some(lane),
        };
        if prefers_below {
            sides.reverse();
        }

        let x = self.scene.layout.x(event.position.time);
        let forms = self.forms(event);
        let is_not_solid: fn(Content) -> bool = |content| content != Content::Solid;
        for has_room in [Content::is_crossable, is_not_solid] {
            for (y, arrow) in sides.iter().copied() {
                if is_write && grid.content(x, y) == Content::Solid {
                    continue;
                }
                for form in &forms {
                    let mut text = Line::from(" ");
                    text.extend(form.iter().cloned());
                    text.push_span(" ");
                    let width = cells(text.width());
                    let mut starts = [Some(x + 1), x.checked_sub(width)];
                    // The wires of the lowest ribbon leave through the row above it.
                    if lane + 1 == rows.lanes.len() && y < ribbon.start {
                        starts.reverse();
                    }
                    let mut starts = starts.into_iter().flatten();
                    if let Some(start) = starts.find(|at| grid.all(*at..at + width, y, has_room)) {
                        // A receipt already has the tip of its wire as an arrow.
                        if grid.content(x, y) != Content::Solid {
                            grid.text(
                                x,
                                y,
                                &self.scene.styles.span(arrow, ColourRole::Text).into(),
                            );
                        }
                        return grid.text(start, y, &text);
                    }
                }
            }
        }
    }
}
