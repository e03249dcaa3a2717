//! Draws the writers on one side of the cache and the readers on the other. A *rail* runs down from
//! each, and every step branches off it as a wire.

use laggard_lab::{TraceProgress, TraceSide, TraceStep, TraceTarget};
use laggard_term::{paint::cells, theme::ColourRole};
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    style::Color,
    text::{Line, Span},
    widgets::Widget,
};

use super::{
    CacheAndStore, LINK_HEIGHT,
    step_label::{StepLabel, head_name},
};
use crate::cluster::{
    canvas::{Canvas, middle},
    placement::Placement,
};

/// The columns of a wire that its label leaves free: the start, the tip, and a space on each side.
const WIRE_ENDS: u16 = 4;

pub(super) struct Rails<'a> {
    pub(super) picture: &'a CacheAndStore<'a>,
    /// The card of the cache, including the row of its name.
    pub(super) cache: Rect,
    pub(super) replicas: &'a [Placement],
    /// The first row of the store's area.
    pub(super) store_top: u16,
}

/// The place of the writers or of the readers.
#[derive(Clone, Copy)]
struct Rail {
    side: TraceSide,
    edge: Edge,
    x: u16,
    /// The column at which the wire of this side meets its replica.
    port: Option<u16>,
    /// The column of the other side's port.
    other_port: Option<u16>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Edge {
    Left,
    Right,
}

impl Rail {
    /// Returns the column that is `distance` away from the rail, towards the cache.
    fn inwards(self, distance: u16) -> u16 {
        match self.edge {
            Edge::Left => self.x + distance,
            Edge::Right => self.x.saturating_sub(distance),
        }
    }

    /// Returns the arrow that points from the rail to the cache.
    fn arrow_to_cache(self) -> &'static str {
        match self.edge {
            Edge::Left => "►",
            Edge::Right => "◄",
        }
    }

    /// Returns the arrow that points from the cache to the rail.
    fn arrow_to_rail(self) -> &'static str {
        match self.edge {
            Edge::Left => "◄",
            Edge::Right => "►",
        }
    }

    /// Draws `parts` one after the other, beginning next to the rail.
    fn put(self, canvas: &mut Canvas<'_>, y: u16, mut parts: Vec<Line<'static>>) {
        let width = total_width(&parts);
        let mut x = self.inwards(1);
        if self.edge == Edge::Right {
            parts.reverse();
            x = self.inwards(width);
        }
        let spans: Vec<Span<'_>> = parts.into_iter().flat_map(|part| part.spans).collect();
        canvas.put(x, y, spans);
    }
}

impl Widget for Rails<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let mut canvas = Canvas::new(area, buffer);
        for rail in self.rails(area) {
            self.draw_head(rail, &mut canvas);
            self.draw_cache_steps(rail, &mut canvas);
            if let Some(step) = self.store_step(rail.side) {
                self.draw_store_step(rail, step, &mut canvas);
            }
        }
    }
}

impl Rails<'_> {
    /// Puts the writers on the left, unless their wire would then cross that of the readers.
    fn rails(&self, area: Rect) -> [Rail; 2] {
        let mut sides = [TraceSide::Writer, TraceSide::Reader];
        let mut cards = sides.map(|side| self.card_of(side));
        if let [Some(written), Some(read)] = cards
            && written.x > read.x
        {
            sides.reverse();
            cards.reverse();
        }
        // The ports divide a card into thirds, so both wires can end on the same card.
        let left_port = cards[0].map(|card| middle(card) - card.width / 6);
        let right_port = cards[1].map(|card| middle(card) + card.width / 6);
        [
            Rail {
                side: sides[0],
                edge: Edge::Left,
                x: area.left() + 1,
                port: left_port,
                other_port: right_port,
            },
            Rail {
                side: sides[1],
                edge: Edge::Right,
                x: area.right() - 2,
                port: right_port,
                other_port: left_port,
            },
        ]
    }

    fn steps_of(&self, side: TraceSide) -> impl Iterator<Item = &TraceStep> {
        self.picture
            .steps
            .iter()
            .filter(move |step| step.side == side)
    }

    fn store_step(&self, side: TraceSide) -> Option<&TraceStep> {
        self.steps_of(side)
            .find(|step| step.target != TraceTarget::Cache)
    }

    /// Returns the card of the replica that a side has asked, if a wire can reach it from above.
    fn card_of(&self, side: TraceSide) -> Option<Rect> {
        let TraceTarget::Store(Some(node)) = self.store_step(side)?.target else {
            return None;
        };
        // A wire that ended above the ring would seem to lead to a replica on it.
        let is_reachable = |place: &&Placement| {
            place.node == node && place.area.y == self.store_top && place.area.height > 1
        };
        Some(self.replicas.iter().find(is_reachable)?.area)
    }

    fn label<'a>(&'a self, step: &'a TraceStep) -> StepLabel<'a> {
        let CacheAndStore { scene, steps } = self.picture;
        StepLabel::new(scene, step).under(head_name(&scene.focus().snapshot, steps, step.side))
    }

    fn span(&self, text: impl Into<String>, role: ColourRole) -> Line<'static> {
        self.picture.scene.styles.span(text, role).into()
    }

    /// Returns the columns between a rail and the cache, without a blank one before the cache.
    fn reach(&self, rail: Rail) -> u16 {
        let distance = match rail.edge {
            Edge::Left => self.cache.left().saturating_sub(rail.x),
            Edge::Right => (rail.x + 1).saturating_sub(self.cache.right()),
        };
        distance.saturating_sub(2)
    }

    fn draw_head(&self, rail: Rail, canvas: &mut Canvas<'_>) {
        let Some(line) = self.picture.head(rail.side, self.reach(rail) + 1) else {
            return;
        };
        let x = match rail.edge {
            Edge::Left => canvas.area.left(),
            Edge::Right => canvas.area.right() - cells(line.width()),
        };
        canvas.put(x, canvas.area.y, line);
    }

    /// Extends the rail down to row `y`, where a step branches off.
    fn branch(&self, rail: Rail, y: u16, canvas: &mut Canvas<'_>) {
        let top = canvas.area.y;
        // The rail begins behind its head, so that a branch in the first row also joins upwards.
        let mut below_head = Canvas::new(super::split_top(canvas.area, 1)[1], canvas.buffer);
        let corners = [(rail.x, top), (rail.x, y), (rail.inwards(1), y)].map(Position::from);
        below_head.path(
            &corners,
            self.picture.scene.styles.style(ColourRole::Border),
        );
    }

    fn draw_cache_steps(&self, rail: Rail, canvas: &mut Canvas<'_>) {
        let steps: Vec<_> = self
            .steps_of(rail.side)
            .filter(|step| step.target == TraceTarget::Cache)
            .collect();
        // The latest steps get one row each. They begin in the middle of the card, or higher if
        // they would not fit.
        let rows_below_name = self.cache.height - 1;
        let count = cells(steps.len()).min(rows_below_name);
        let middle_row = (rows_below_name - 1) / 2;
        let top = self.cache.y + 1 + middle_row.min(rows_below_name - count);
        let shown = &steps[steps.len() - usize::from(count)..];
        for (y, step) in (top..).zip(shown) {
            self.branch(rail, y, canvas);
            let length = self.reach(rail);
            let label = self.label(step).line(length.saturating_sub(WIRE_ENDS));
            let slack = length.saturating_sub(cells(label.width()) + WIRE_ENDS);
            let covered = self.covered(step, slack);
            let dash = dash(step);
            let mut parts = self.start_and_label(rail, step, covered, label);
            let rest = dash.repeat(usize::from(slack - covered));
            parts.push(self.span(rest, ColourRole::Border));
            parts.push(self.tip(step, rail.arrow_to_cache(), dash));
            rail.put(canvas, y, parts);
        }
    }

    /// Returns the part of `distance` that the label of a message in flight has covered.
    fn covered(&self, step: &TraceStep, distance: u16) -> u16 {
        let TraceProgress::InFlight { sent, arrives, .. } = step.progress else {
            return 0;
        };
        let now = self.picture.scene.snapshot.view.position.time;
        let total = arrives.since(sent).as_nanos().max(1);
        let elapsed = now.since(sent).as_nanos().min(total);
        let covered = u128::from(distance) * u128::from(elapsed) / u128::from(total);
        u16::try_from(covered).unwrap_or(distance)
    }

    /// Returns the wire from the rail to the label, and the label between two spaces.
    fn start_and_label(
        &self,
        rail: Rail,
        step: &TraceStep,
        covered: u16,
        label: Line<'static>,
    ) -> Vec<Line<'static>> {
        let start = if step.progress == TraceProgress::Fetched {
            // The arrow replaces the start of the wire, and must not inherit its colour.
            Span::styled(rail.arrow_to_rail(), Color::Reset).into()
        } else {
            self.span("─".repeat(usize::from(covered) + 1), ColourRole::Border)
        };
        vec![start, " ".into(), label, " ".into()]
    }

    /// Returns the last cell of a wire. It is `arrow` once the message has arrived.
    fn tip(&self, step: &TraceStep, arrow: &str, dash: &str) -> Line<'static> {
        match step.progress {
            TraceProgress::Arrived | TraceProgress::Unanswered => {
                self.span(arrow, ColourRole::Text)
            }
            TraceProgress::Fetched | TraceProgress::InFlight { .. } => {
                self.span(dash, ColourRole::Border)
            }
            TraceProgress::Held => self.span("┃", ColourRole::Trouble),
            TraceProgress::Failed | TraceProgress::Lost | TraceProgress::Refused => {
                self.span("×", ColourRole::Trouble)
            }
        }
    }

    fn draw_store_step(&self, rail: Rail, step: &TraceStep, canvas: &mut Canvas<'_>) {
        let y = canvas.area.bottom() - LINK_HEIGHT;
        self.branch(rail, y, canvas);
        // The label ends before the middle of the area, and before the other side's wire.
        let to_middle = (canvas.area.width / 2).saturating_sub(2);
        let room = rail
            .other_port
            .map_or(to_middle, |port| port.abs_diff(rail.x).min(to_middle));
        let mut label = self.label(step);
        if rail.port.is_none() {
            label = label.with_replica();
        }
        let label = label.line(room.saturating_sub(WIRE_ENDS));
        let mut parts = self.start_and_label(rail, step, 0, label);
        let length = total_width(&parts);
        let Some(port) = rail.port else {
            parts.push(self.tip(step, "▼", dash(step)));
            rail.put(canvas, y, parts);
            return;
        };

        canvas.put(port, y + 1, self.tip(step, "▼", "│"));
        // A port below the label needs no wire.
        if let Some(dashes) = port.abs_diff(rail.x).checked_sub(length + 1) {
            let corner = match rail.edge {
                Edge::Left => "╮",
                Edge::Right => "╭",
            };
            parts.push(self.span("─".repeat(dashes.into()), ColourRole::Border));
            parts.push(self.span(corner, ColourRole::Border));
        }
        rail.put(canvas, y, parts);
    }
}

fn total_width(parts: &[Line<'_>]) -> u16 {
    cells(parts.iter().map(Line::width).sum())
}

/// Returns a piece of a step's wire, which is dashed while the message is in flight.
fn dash(step: &TraceStep) -> &'static str {
    if step.progress.is_open() {
        "╌"
    } else {
        "─"
    }
}
