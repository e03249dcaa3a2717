//! The big mode, for the back row of a class: the sentence, the last answer, whether the replicas agree, what each one holds,
//! which are stale, the messages and the partition, as large as possible.
//!
//! ```text
//!  ▄▀▄ █▄ █ █▄ █ ▄  ▄▀▀▄ █ █                             the caption
//!  ▸ 1 oslo  ▲ w1     █▀▀ █▀▄ █▀▀ █▀▀ █▄ █      ···      a row for each replica, those of one side of a partition
//!    ▮ fresh          █ █ █▀▄ █▀▀ █▀▀ █ ▀█        ·      together; to their right the lanes of the messages
//!    ann: OK, 1 of 3  ▀▀▀ ▀ ▀ ▀▀▀ ▀▀▀ ▀  ▀      ▲w1▾
//!  ▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒ PARTITION ▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒
//!    2 lima  ● w0     █▀▄ █   █ █ █▀▀   █▀▀ ▀█▀ ...
//! ```
//!
//! Replicas without room for large letters are drawn as usual below a line that says so.

mod caption;
mod lanes;

use crate::{
    base::NodeId,
    lab::Snapshot,
    terminal::paint::{
        ColourRole, Line, Painter, Rect, RemainingArea, Span, bold, cells, centred, join,
    },
};

use super::{
    cluster::{self, CardContext, status_word},
    letters::{PixelSize, draw_large_text},
    panels,
    ui::Ui,
};
use caption::CaptionLayout;
use lanes::MessageLanes;

/// Columns for the name, the state and the clients of a replica in small letters.
const GUTTER: u16 = 21;
/// Columns between the value and the state.
const STATE_GAP: u16 = 3;
/// Columns for the summary beside the headline.
const SUMMARY_WIDTH: u16 = 30;
/// On the line below the caption.
const RULE_TITLE: &str = "replicas";
/// Every replica has room for this word, so that nothing moves when one falls behind.
const USUAL_STATE: &str = "STALE";

#[derive(Debug, Clone, Copy)]
struct BigModeLayout {
    /// `None` draws the usual headline.
    headline: Option<PixelSize>,
    replica: PixelSize,
    /// Blank rows below each replica.
    gap: u16,
}

pub(super) fn draw(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui, snapshot: &Snapshot) {
    (ui.frame.columns, ui.frame.cards) = (1, vec![Rect::ZERO; snapshot.view.replicas.len()]);
    let mut rows = RemainingArea(area);
    let partitions = rows.take_bottom(u16::from(!snapshot.view.partitions.is_empty()));
    let losses = rows.take_bottom(u16::from(!snapshot.losses.is_empty()));
    panels::draw_lost_writes(paint, losses, snapshot);
    panels::draw_partitions(paint, partitions, ui, snapshot);
    let count = cells(snapshot.view.replicas.len());
    let smallest = PixelSize::all(paint.glyphs)
        .last()
        .map_or(0, |size| size.rows());
    // A row for the headline, and one between two sides.
    let needed = count
        .saturating_mul(smallest)
        .saturating_add(cells(snapshot.view.sides.len().max(1)));
    let caption = CaptionLayout::fit(paint, rows.0.height.saturating_sub(needed), ui, snapshot);
    if snapshot.has_question() && !caption.is_large() {
        let caption = CaptionLayout::fit(
            paint,
            rows.0.height.saturating_sub(count.saturating_add(1)),
            ui,
            snapshot,
        );
        if caption.is_large() {
            caption.draw(paint, rows.take_top(caption.rows), ui, snapshot);
            return draw_list(paint, rows, ui, snapshot);
        }
    }
    caption.draw(paint, rows.take_top(caption.rows), ui, snapshot);
    // A large headline matters more than this line.
    if rows.0.height > needed.saturating_add(smallest) {
        let rule = rows.take_top(1);
        paint.rule(rule, RULE_TITLE);
        panels::draw_next_on_rule(paint, rule, RULE_TITLE, ui, snapshot);
    }
    match fit_layout(paint, rows.0, snapshot) {
        Some(layout) => draw_all(paint, rows, layout, ui, snapshot),
        None => draw_some(paint, rows, ui, snapshot),
    }
}

/// Draws a sentence of the story, or the advice, above another view than the cluster. Returns the area below it.
pub(super) fn draw_caption(
    paint: &mut Painter<'_>,
    area: Rect,
    ui: &Ui,
    snapshot: &Snapshot,
) -> Rect {
    const MIN_VIEW_ROWS: u16 = 14;
    let caption = CaptionLayout::fit(
        paint,
        area.height.saturating_sub(MIN_VIEW_ROWS),
        ui,
        snapshot,
    );
    caption.draw_text(paint, area, ui, snapshot)
}

/// The layout with the largest letters in which every replica has room.
fn fit_layout(paint: &Painter<'_>, area: Rect, snapshot: &Snapshot) -> Option<BigModeLayout> {
    let sizes = PixelSize::all(paint.glyphs);
    let count = u16::try_from(snapshot.view.replicas.len()).ok()?;
    let partitions = u16::try_from(snapshot.view.sides.len())
        .ok()?
        .saturating_sub(1);
    for (index, replica) in sizes.iter().enumerate() {
        if index + 1 < sizes.len() && !fits_width(paint, *replica, area.width, snapshot) {
            continue;
        }
        for headline in sizes[index..].iter().copied().map(Some).chain([None]) {
            let fits = |size: PixelSize| {
                size.fits(
                    snapshot.convergence.word(),
                    area.width.saturating_sub(SUMMARY_WIDTH),
                )
            };
            if !headline.is_none_or(fits) {
                continue;
            }
            let rows = count.checked_mul(replica.rows())?;
            let rows = rows.checked_add(partitions + headline.map_or(1, PixelSize::rows))?;
            if let Some(free) = area.height.checked_sub(rows) {
                let gap = (free / (count + 1)).min(2);
                return Some(BigModeLayout {
                    headline,
                    replica: *replica,
                    gap,
                });
            }
        }
    }
    None
}

/// True if every value fits between the gutter and the lanes, with its state in the next smaller size.
fn fits_width(paint: &Painter<'_>, size: PixelSize, width: u16, snapshot: &Snapshot) -> bool {
    let smaller = size.and_smaller(paint.glyphs).nth(1).unwrap_or(size);
    let state_width = |text: &str| smaller.width(text).unwrap_or(0);
    let room = width.saturating_sub(GUTTER + STATE_GAP + lanes::width(width));
    snapshot.node_ids().all(|node| {
        let state = status_word(snapshot, node).map_or(USUAL_STATE, |(_, word)| word);
        let state = state_width(state).max(state_width(USUAL_STATE));
        // A value that has no large letters is drawn in small ones.
        size.width(&value_text(snapshot, node))
            .unwrap_or(0)
            .saturating_add(state)
            <= room
    })
}

/// The values of the focused key at a replica; empty if it holds nothing.
fn value_text(snapshot: &Snapshot, node: NodeId) -> String {
    if snapshot.hidden_replica() == Some(node) {
        return "?".into();
    }
    let held = snapshot.run.simulation().held(node, snapshot.focus);
    join(held.versions().iter().map(|version| &version.value), " + ")
}

/// Draws every replica, with the partition between its sides, and the messages.
fn draw_all(
    paint: &mut Painter<'_>,
    mut rows: RemainingArea,
    layout: BigModeLayout,
    ui: &mut Ui,
    snapshot: &Snapshot,
) {
    let headline = rows.take_top(layout.headline.map_or(1, PixelSize::rows));
    draw_headline(paint, headline, layout.headline, snapshot);
    rows.take_top(layout.gap.min(1));
    let sides = &snapshot.view.sides;
    let sides = if sides.len() > 1 {
        &sides[..]
    } else {
        &[snapshot.node_ids().collect()]
    };
    let width = rows.0.width.saturating_sub(lanes::width(rows.0.width));
    let lanes = Rect {
        x: rows.0.x + width,
        width: rows.0.width - width,
        ..rows.0
    };
    let mut partitions = Vec::new();
    for (index, side) in sides.iter().enumerate() {
        if index > 0 {
            partitions.push(rows.0.y);
            draw_partition(paint, rows.take_top(1));
        }
        for node in side {
            let area = Rect {
                width,
                ..rows.take_top(layout.replica.rows())
            };
            draw_replica(
                paint,
                area,
                layout.replica,
                CardContext {
                    ui,
                    snapshot,
                    node: *node,
                },
            );
            ui.frame.cards[node.index()] = area;
            rows.take_top(layout.gap);
        }
    }
    MessageLanes {
        area: lanes,
        replicas: &ui.frame.cards,
        partitions: &partitions,
    }
    .draw(paint, snapshot);
}

/// A line for each replica, where a large question needs the room.
fn draw_list(paint: &mut Painter<'_>, mut rows: RemainingArea, ui: &mut Ui, snapshot: &Snapshot) {
    panels::draw_headline(paint, rows.take_top(1), snapshot);
    for index in 0..snapshot.view.replicas.len() {
        let row = rows.take_top(1);
        let ctx = CardContext {
            ui,
            snapshot,
            node: NodeId::at(index),
        };
        paint.line(row, 0, &cluster::summary_line(paint, ctx, row.width));
        ui.frame.cards[index] = row;
    }
}

/// Draws the replicas that fit in large letters, the selected one among them, and all of them as usual below.
fn draw_some(paint: &mut Painter<'_>, mut rows: RemainingArea, ui: &mut Ui, snapshot: &Snapshot) {
    panels::draw_headline(paint, rows.take_top(1), snapshot);
    let count = snapshot.view.replicas.len();
    let Some(size) = PixelSize::all(paint.glyphs).last().copied() else {
        return;
    };
    let large = usize::from(rows.0.height / 2 / size.rows()).min(count);
    let first = (ui.selection.replica.index() + 1).saturating_sub(large);
    for node in (first..first + large).map(NodeId::at) {
        draw_replica(
            paint,
            rows.take_top(size.rows()),
            size,
            CardContext { ui, snapshot, node },
        );
    }
    let title = if large == 0 {
        "no room to draw large".to_owned()
    } else {
        format!("{large} of {count} replicas are drawn large; below are all")
    };
    paint.rule(rows.take_top(1), &title);
    let plan = cluster::draw(paint, rows.0, ui, snapshot);
    (ui.frame.columns, ui.frame.cards) = (plan.columns, plan.cards);
}

/// Draws whether the replicas agree, with a summary beside it.
fn draw_headline(
    paint: &mut Painter<'_>,
    area: Rect,
    size: Option<PixelSize>,
    snapshot: &Snapshot,
) {
    let word = snapshot.convergence.word();
    let size = size.filter(|_| snapshot.hidden_replica().is_none());
    let Some((size, width)) = size.and_then(|size| Some((size, size.width(word)?))) else {
        return panels::draw_headline(paint, area, snapshot);
    };
    let role = if snapshot.convergence.converged() {
        ColourRole::Converged
    } else {
        ColourRole::Diverged
    };
    let at = Rect {
        x: area.x + 1,
        width: area.width.saturating_sub(1),
        ..area
    };
    draw_large_text(paint, at, size, word, bold(paint.style(role)));
    let beside = Rect {
        x: area.x + width + 4,
        width: area.width.saturating_sub(width + 4),
        ..area
    };
    let right = centred(beside, beside.width, 2);
    paint.lines(right, &panels::headline_lines(paint, right.width, snapshot));
}

fn draw_partition(paint: &mut Painter<'_>, area: Rect) {
    let style = bold(paint.style(ColourRole::Partition));
    let bricks = paint
        .glyphs
        .mark(ColourRole::Partition)
        .repeat(usize::from(area.width));
    paint.line(area, 0, &Line::styled(bricks, style));
    let word = " PARTITION ";
    paint.line(
        centred(area, cells(word.len()), 1),
        0,
        &Line::styled(word, style),
    );
}

/// Draws the value and the state in the largest letters that fit. The value has priority.
fn draw_replica(paint: &mut Painter<'_>, area: Rect, pixel_size: PixelSize, ctx: CardContext<'_>) {
    let gutter = Rect {
        width: GUTTER.min(area.width),
        ..area
    };
    paint.lines(
        gutter,
        &cluster::summary_lines(paint, ctx, gutter.width.saturating_sub(1)),
    );
    let mut room = Rect {
        x: gutter.right(),
        width: area.width - gutter.width,
        ..area
    };
    let (text, state) = (
        value_text(ctx.snapshot, ctx.node),
        status_word(ctx.snapshot, ctx.node),
    );
    let sizes = pixel_size.and_smaller(paint.glyphs);
    let value_size = sizes
        .clone()
        .find(|size| !text.is_empty() && size.fits(&text, room.width));
    // A value in small letters gets half of the room.
    let used = value_size
        .and_then(|size| size.width(&text))
        .unwrap_or(room.width / 2);
    if let Some((role, word)) = state
        && let Some(size) = sizes
            .clone()
            .find(|size| size.fits(word, room.width.saturating_sub(used + STATE_GAP)))
    {
        room.width -= size.width(word).unwrap_or(0) + 1;
        let at = Rect {
            x: room.right(),
            y: room.y + room.height.saturating_sub(size.rows()) / 2,
            ..area
        };
        draw_large_text(paint, at, size, word, bold(paint.style(role)));
    }
    if let Some(size) = value_size {
        return draw_large_text(paint, room, size, &text, paint.theme.value(&text));
    }
    let plain = cluster::value_spans(paint, ctx, room.width.into());
    let plain = plain
        .into_iter()
        .map(|span| Span::styled(span.content, bold(span.style)));
    paint.line(
        room,
        area.height / 2,
        &Line::from(plain.collect::<Vec<_>>()),
    );
}
