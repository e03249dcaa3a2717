//! Shows under each cell how far the next message for it has come.
//!
//! A card has a bar with an arrow. A tile has a lip, which is half a row in its own colour, and the
//! colour of a copy fills that lip from the left. It does so mostly at the end of the flight, so that
//! the filling tiles form the front of a wave. If the gaps have no row for it, or the walls need that
//! row, the progress is drawn into the cell.

use std::collections::BTreeSet;

use laggard_sim::{MessageView, NodeId, SimTime, protocol::MessageKind};
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Color, Style},
};

use super::{cell::is_card, square::Square};
use crate::{
    cluster::{key_view::colour_of, scene::Scene, value_groups::ValueGroups},
    spacing::row_if,
};

/// The progress of a message that has arrived.
const WHOLE: u128 = 1_000;

/// The message whose progress a cell shows.
#[derive(Clone, Copy)]
struct Flight<'a> {
    message: &'a MessageView,
    purpose: Purpose,
}

/// What a message does for the replica of a cell, the most important first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Purpose {
    /// It brings a version of the shown key that the replica lacks.
    Copy,
    /// It asks the replica for its value, and a client waits for that.
    Request,
    /// It takes the replica's answer to a coordinator whose client waits.
    Answer,
}

pub(super) fn draw(
    scene: &Scene<'_>,
    value_groups: &ValueGroups,
    square: &Square,
    buffer: &mut Buffer,
) {
    let styles = scene.styles;
    let flights = next_flights(scene);
    let now = scene.snapshot.position().time;
    let wall_rows = row_if(scene.has_walls());
    for cell in &square.cells {
        let [node] = cell.nodes[..] else {
            continue;
        };
        let area = cell.area;
        let below = Rect::new(area.x, area.bottom(), area.width, 1);
        let has_row = square.gap.height > wall_rows && below.y < square.area.bottom();
        let has_lip = has_row && !is_card(area) && styles.has_half_blocks();
        if has_lip && scene.snapshot.is_up(node) {
            let group = value_groups.group_of(node);
            for (column, fill) in group.column_fills(below, styles) {
                fill_with(
                    column,
                    "▀",
                    Style::new().fg(fill.bg.unwrap_or_default()),
                    buffer,
                );
            }
        }

        let Some(flight) = flights[node.index()] else {
            continue;
        };
        let colour = flight.colour(scene);
        let progress = flight.progress(now);
        let has_bar = has_row && !has_lip;
        let covered = if has_bar {
            (part_of(area.width, progress) + 1).min(area.width)
        } else {
            part_of(area.width + 1, progress.pow(4) / WHOLE.pow(3)).min(area.width)
        };
        if has_lip && flight.purpose == Purpose::Copy {
            fill_with(
                Rect {
                    width: covered,
                    ..below
                },
                "▀",
                colour,
                buffer,
            );
        } else if has_bar {
            let ink = Style {
                fg: colour.fg.map(|fill| styles.readable(fill)),
                ..colour
            };
            draw_bar(flight.purpose, covered, ink, below, styles, buffer);
        } else if flight.purpose == Purpose::Copy && styles.has_half_blocks() {
            let last_row = Rect::new(area.x, area.bottom() - 1, covered, 1);
            fill_blanks(last_row, colour.fg.unwrap_or_default(), buffer);
        }
    }
}

/// Returns the message that each replica shows.
fn next_flights<'a>(scene: &Scene<'a>) -> Vec<Option<Flight<'a>>> {
    let snapshot = scene.snapshot;
    let mut flights: Vec<Option<Flight<'a>>> = vec![None; snapshot.replicas().len()];
    let waiting: BTreeSet<NodeId> = snapshot.open().iter().map(|(_, node)| *node).collect();
    for message in snapshot.messages() {
        // A message that its link will lose does not say whether it is also cut off.
        let is_cut_off = message.is_blocked()
            || (message.is_lost() && scene.snapshot.blocks(message.from, message.to));
        if is_cut_off || scene.snapshot.is_severed(message) || message.from == message.to {
            continue;
        }
        let Some((node, purpose)) = purpose_of(scene, message, &waiting) else {
            continue;
        };
        let shown = &mut flights[node.index()];
        let rank = |flight: Flight<'_>| (flight.purpose, flight.message.arrives);
        let flight = Flight { message, purpose };
        if shown.is_none_or(|shown| rank(flight) < rank(shown)) {
            *shown = Some(flight);
        }
    }

    flights
}

/// Returns the replica whose cell may show a message, and what the message does for it.
/// `waiting` has the coordinators of the open operations.
fn purpose_of(
    scene: &Scene<'_>,
    message: &MessageView,
    waiting: &BTreeSet<NodeId>,
) -> Option<(NodeId, Purpose)> {
    use MessageKind::{HintAck, Read, ReadReply, RegionAck, RepairAck, StreamAck, WriteAck};
    let snapshot = scene.snapshot;
    let view = scene.focus();
    // The messages of a hidden replica would tell what it holds.
    let shown = |node| view.held(node).map(|_| node);
    let waits = |node| waiting.contains(&node);
    match message.kind {
        Read => waits(message.from).then_some((shown(message.to)?, Purpose::Request)),
        WriteAck | ReadReply | StreamAck => {
            waits(message.to).then_some((shown(message.from)?, Purpose::Answer))
        }
        HintAck | RepairAck | RegionAck => None,
        _ => {
            let version = snapshot.version(message.carries?)?;
            let conflicts = snapshot.settings().conflict_resolution(view.key());
            let is_new =
                version.key == view.key() && !view.held(message.to)?.reflects(version, conflicts);
            is_new.then_some((message.to, Purpose::Copy))
        }
    }
}

impl Flight<'_> {
    /// Returns the part of its way that the message has covered, out of [`WHOLE`].
    fn progress(self, now: SimTime) -> u128 {
        let message = self.message;
        let total = message.arrives.since(message.sent).as_nanos().max(1);
        let elapsed = message
            .held_since()
            .unwrap_or(now)
            .since(message.sent)
            .as_nanos();
        WHOLE * u128::from(elapsed.min(total)) / u128::from(total)
    }

    fn colour(self, scene: &Scene<'_>) -> Style {
        let carried = self.message.carries;
        match carried.and_then(|write| scene.snapshot.version(write)) {
            Some(version) if self.purpose == Purpose::Copy => {
                scene.styles.bar(&colour_of(&version.value))
            }
            _ => scene.styles.style(ColourRole::Dim),
        }
    }
}

fn part_of(width: u16, progress: u128) -> u16 {
    u16::try_from(u128::from(width) * progress / WHOLE).unwrap_or(width)
}

/// Draws `━━━►───` for a copy, `───►` for a request, and `◄──` from the right for an answer.
fn draw_bar(
    purpose: Purpose,
    covered: u16,
    ink: Style,
    row: Rect,
    styles: Styles<'_>,
    buffer: &mut Buffer,
) {
    let mut bar = Rect {
        width: covered,
        ..row
    };
    if purpose == Purpose::Answer {
        bar.x = row.right() - covered;
        fill_with(bar, "─", ink, buffer);
        buffer[bar.as_position()].set_symbol("◄");
        return;
    }
    if purpose == Purpose::Copy {
        fill_with(row, "─", styles.style(ColourRole::Border), buffer);
        fill_with(bar, "━", ink, buffer);
    } else {
        fill_with(bar, "─", ink, buffer);
    }
    buffer[(bar.right() - 1, row.y)].set_symbol("►");
}

fn fill_with(area: Rect, sign: &str, style: Style, buffer: &mut Buffer) {
    for position in area.positions() {
        buffer[position].set_symbol(sign).set_style(style);
    }
}

/// Draws the progress into the cell itself, around its text.
fn fill_blanks(area: Rect, colour: Color, buffer: &mut Buffer) {
    for position in area.positions() {
        let cell = &mut buffer[position];
        if cell.symbol() == " " {
            cell.set_symbol("▃").set_fg(colour);
        }
    }
}
