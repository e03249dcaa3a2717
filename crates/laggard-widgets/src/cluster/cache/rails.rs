//! Draws the writers on one side of the cache and the readers on the other. Below each stand its
//! steps, in the order of their numbers. A step at the cache has a wire inwards. The wire of the step
//! at the store leaves outwards and runs down a *rail*, so that it crosses no later step.

use laggard_run::check::run_history::RunOperation;
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::ColourRole;
use laggard_view::{TraceProgress, TraceSide, TraceStep, TraceTarget};
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    text::{Line, Span},
    widgets::Widget,
};

use super::step_label::{StepLabel, head_name};
use crate::{
    cluster::{
        acting_client::ActingClient,
        canvas::{Canvas, middle},
        clients::operation_line,
        placement::Placement,
        scene::Scene,
    },
    drawn::Statement,
};

/// The columns of a step beside its label: the start, the tip, and a space on each side.
const WIRE_ENDS: u16 = 4;

pub(super) struct Rails<'a> {
    pub(super) scene: &'a Scene<'a>,
    pub(super) steps: &'a [TraceStep],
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
            self.draw_steps(rail, &mut canvas);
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
                x: area.left(),
                port: left_port,
            },
            Rail {
                side: sides[1],
                edge: Edge::Right,
                x: area.right() - 1,
                port: right_port,
            },
        ]
    }

    fn steps_of(&self, side: TraceSide) -> impl Iterator<Item = &TraceStep> {
        self.steps.iter().filter(move |step| step.side == side)
    }

    fn store_step(&self, side: TraceSide) -> Option<&TraceStep> {
        self.steps_of(side).find(|step| step.target.is_store())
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
        let Self { scene, steps, .. } = self;
        StepLabel::new(scene, step).under(head_name(&scene.focus().snapshot, steps, step.side))
    }

    fn span(&self, text: impl Into<String>, role: ColourRole) -> Line<'static> {
        self.scene.styles.span(text, role).into()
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
        let head = head_line(self.scene, self.steps, rail.side, self.reach(rail) + 1);
        let Some(Statement { line, items }) = head else {
            return;
        };
        let x = match rail.edge {
            Edge::Left => canvas.area.left(),
            Edge::Right => canvas.area.right() - cells(line.width()),
        };
        let row = Rect {
            height: 1,
            ..canvas.area
        };
        self.scene.report_items(items, &line, row);
        canvas.put(x, row.y, line);
    }

    /// Gives each of the latest steps a row. They are centred beside the card.
    fn draw_steps(&self, rail: Rail, canvas: &mut Canvas<'_>) {
        let steps: Vec<_> = self.steps_of(rail.side).collect();
        let rows = self.cache.height - 1;
        let count = cells(steps.len()).min(rows);
        let top = self.cache.y + 1 + (rows - count) / 2;
        for (y, step) in (top..).zip(&steps[steps.len() - usize::from(count)..]) {
            match step.target {
                TraceTarget::Cache => rail.put(canvas, y, self.cache_step(rail, step)),
                TraceTarget::Store(_) => self.draw_store_step(rail, step, y, canvas),
            }
        }
    }

    /// Returns the label and the wire of a step at the cache, from the rail inwards.
    fn cache_step(&self, rail: Rail, step: &TraceStep) -> Vec<Line<'static>> {
        let room = self.reach(rail).saturating_sub(WIRE_ENDS);
        let label = self.label(step).line(room);
        let slack = room.saturating_sub(cells(label.width()));
        let covered = self.covered(step, slack);
        let wire =
            |dash: &str, length: u16| self.span(dash.repeat(length.into()), ColourRole::Border);
        let mut parts = vec![
            " ".into(),
            wire("─", covered),
            " ".into(),
            label,
            " ".into(),
        ];
        if step.progress == TraceProgress::Fetched {
            parts.push(self.span(rail.arrow_to_rail(), ColourRole::Text));
            parts.push(wire("─", slack));
        } else {
            parts.push(wire(dash(step), slack - covered));
            parts.push(self.tip(step, rail.arrow_to_cache(), dash(step)));
        }
        parts
    }

    /// Returns the part of `distance` that the label of a message in flight has covered.
    fn covered(&self, step: &TraceStep, distance: u16) -> u16 {
        let TraceProgress::InFlight { sent, arrives, .. } = step.progress else {
            return 0;
        };
        let now = self.scene.snapshot.position().time;
        let total = arrives.since(sent).as_nanos().max(1);
        let elapsed = now.since(sent).as_nanos().min(total);
        let covered = u128::from(distance) * u128::from(elapsed) / u128::from(total);
        u16::try_from(covered).unwrap_or(distance)
    }

    /// Returns the last cell of a wire. It is `arrow` once the message has arrived.
    fn tip(&self, step: &TraceStep, arrow: &str, dash: &str) -> Line<'static> {
        match step.progress {
            TraceProgress::Arrived | TraceProgress::Unanswered => {
                self.span(arrow, ColourRole::Title)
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

    /// Draws the label in row `y`, and a wire round the later steps to the replica. If no wire can
    /// reach the replica, the label names it.
    fn draw_store_step(&self, rail: Rail, step: &TraceStep, y: u16, canvas: &mut Canvas<'_>) {
        let room = self.reach(rail).saturating_sub(2);
        let Some(end) = rail.port else {
            let label = self.label(step).with_replica().line(room);
            return rail.put(canvas, y, vec!["  ".into(), label]);
        };
        let label = self.label(step).line(room);
        let start = if step.progress == TraceProgress::Fetched {
            self.span(rail.arrow_to_cache(), ColourRole::Text)
        } else {
            self.span("─", ColourRole::Border)
        };
        rail.put(canvas, y, vec![start, " ".into(), label]);

        let bottom = canvas.area.bottom() - 1;
        let corners = [
            (rail.inwards(1), y),
            (rail.x, y),
            (rail.x, bottom),
            (end, bottom),
            (end, bottom + 1),
        ];
        canvas.path(
            &corners.map(Position::from),
            self.scene.styles.style(ColourRole::Border),
        );
        let corner = canvas.buffer[(end, bottom)].symbol().to_owned();
        canvas.put(end, bottom, self.tip(step, "▼", &corner));
    }
}

/// Returns the line about the last read or write, in at most `width` columns.
pub(super) fn head_line(
    scene: &Scene<'_>,
    steps: &[TraceStep],
    side: TraceSide,
    width: u16,
) -> Option<Statement> {
    let snapshot = &scene.focus().snapshot;
    let name = head_name(snapshot, steps, side);
    client_line(scene, snapshot.last_operation_of(side), name, width)
}

/// Returns the line about `operation` while it is recent, and otherwise `name`.
pub(super) fn client_line(
    scene: &Scene<'_>,
    operation: Option<&RunOperation>,
    name: Option<String>,
    width: u16,
) -> Option<Statement> {
    let view = scene.focus();
    let styles = scene.styles;
    let operation = operation.filter(|operation| !scene.snapshot.is_outdated(operation));
    let mut line = operation.and_then(|operation| operation_line(view, operation, styles));
    if let (Some(line), Some(acting)) = (&mut line, &scene.acting) {
        // The line stands above no card, so it gets no arrow.
        let elsewhere = ActingClient {
            is_at_selection: false,
            ..acting.clone()
        };
        line.mark_if_of(&elsewhere, styles);
    }
    let mut forms = line.map_or_else(Vec::new, |line| line.named_forms().to_vec());
    if let Some(name) = name {
        let is_acting = scene
            .acting
            .as_ref()
            .is_some_and(|acting| acting.name == name);
        let role = if is_acting {
            ColourRole::Accent
        } else {
            ColourRole::Title
        };
        let name = styles.span(clip(&name, width.into(), "…"), role);
        forms.push(Statement::new(name, []));
    }
    Statement::first_fitting(forms, width)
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
