//! Messages as lines between lanes. In Unicode a line consists of Braille dots, two by four to a cell, in ASCII of points and
//! slants. A line that crosses another lane is hidden there. Lanes that touch leave no room for lines: there an arrowhead on
//! the recipient's lane shows from which side the message came.

use crate::{
    base::SimDuration,
    lab::chart::{CausalRelation, DeliveryOutcome, MessageArrow},
    protocol::MessageKind,
    terminal::paint::{ColourRole, Painter, Position, Rect, Style, bold},
};

use super::lanes::DiagramContext;

/// For each cell of the time axis, row by row: the dots of all lines in it, and the style of the last line.
type BrailleDots = [(u8, Style)];

pub(super) fn draw(paint: &mut Painter<'_>, ctx: &DiagramContext<'_>) {
    if ctx.layout.gap == 1 {
        return draw_arrivals(paint, ctx);
    }
    let area = ctx.layout.time_area;
    let mut dots = vec![(0, Style::new()); area.area() as usize];
    let mut heads = Vec::new();
    // Highlighted messages lie on top.
    let mut arrows: Vec<&MessageArrow> = drawn_arrows(ctx).collect();
    arrows.sort_by_key(|arrow| relation(ctx, arrow) != CausalRelation::Concurrent);
    for arrow in arrows {
        heads.extend(add_line(paint, ctx, arrow, &mut dots));
    }
    for (at, (bits, style)) in area.positions().zip(dots) {
        if bits != 0
            && paint
                .buffer
                .cell(at)
                .is_some_and(|cell| cell.symbol() == " ")
        {
            let mut bytes = [0; 4];
            let braille = char::from_u32(0x2800 + u32::from(bits))
                .unwrap_or(' ')
                .encode_utf8(&mut bytes);
            paint.cell(
                at,
                if paint.glyphs.is_ascii() {
                    ascii(bits)
                } else {
                    braille
                },
                style,
            );
        }
    }
    for (at, glyph, style) in heads {
        paint.cell(at, glyph, style);
    }
}

/// Arrowheads for lanes that touch.
fn draw_arrivals(paint: &mut Painter<'_>, ctx: &DiagramContext<'_>) {
    let layout = ctx.layout;
    for arrow in drawn_arrows(ctx) {
        let Some((ended, DeliveryOutcome::Delivered)) = arrow.ended else {
            continue;
        };
        let (Some(from), Some(to)) = (layout.row(arrow.from), layout.row(arrow.to)) else {
            continue;
        };
        if ended.at < ctx.chart.from || ended.at > ctx.chart.to || from == to {
            continue;
        }
        let glyph = paint.glyphs.arrows[if to > from { 3 } else { 2 }];
        paint.cell(
            Position::new(layout.column(ended.at), to),
            glyph,
            style(paint, ctx, arrow),
        );
    }
}

fn drawn_arrows<'a>(ctx: &DiagramContext<'a>) -> impl Iterator<Item = &'a MessageArrow> {
    ctx.chart
        .arrows
        .iter()
        .filter(|arrow| !arrow.is_idle_gossip)
}

fn relation(ctx: &DiagramContext<'_>, arrow: &MessageArrow) -> CausalRelation {
    ctx.cone.map_or(CausalRelation::Concurrent, |cone| {
        cone.message_relation(arrow)
    })
}

fn style(paint: &Painter<'_>, ctx: &DiagramContext<'_>, arrow: &MessageArrow) -> Style {
    use MessageKind::{HintAck, RepairAck, StreamAck, WriteAck};
    let is_dim = match ctx.cone {
        Some(_) => relation(ctx, arrow) == CausalRelation::Concurrent,
        None => arrow.sent.at > ctx.snapshot.view.position.at,
    };
    let style = match (arrow.ended, &arrow.value) {
        _ if is_dim => return paint.style(ColourRole::Dim),
        (Some((_, DeliveryOutcome::Dropped(_))), _) => paint.style(ColourRole::Lost),
        _ if matches!(arrow.kind, WriteAck | StreamAck | RepairAck | HintAck) => {
            paint.style(ColourRole::Ack)
        }
        (_, Some(value)) => paint.theme.value(value),
        (_, None) => paint.style(ColourRole::Message),
    };
    if ctx.cone.is_some() {
        bold(style)
    } else {
        style
    }
}

/// Sets the dots of a message's line. Returns its arrowhead.
fn add_line(
    paint: &Painter<'_>,
    ctx: &DiagramContext<'_>,
    arrow: &MessageArrow,
    dots: &mut BrailleDots,
) -> Option<(Position, &'static str, Style)> {
    let style = style(paint, ctx, arrow);
    let layout = ctx.layout;
    let (from, to) = (layout.row(arrow.from)?, layout.row(arrow.to)?);
    if from == to {
        return None;
    }
    let down = to > from;
    // In quarters of a row, between the two lanes.
    let (start, end) = if down {
        (i32::from(from + 1) * 4, i32::from(to) * 4 - 1)
    } else {
        (i32::from(from) * 4 - 1, i32::from(to + 1) * 4)
    };
    let reached = arrow.ended.map_or_else(
        || arrow.held.unwrap_or(ctx.known_until()),
        |(ended, _)| ended.at,
    );
    // The user may have changed the time of arrival.
    let is_delivered = matches!(arrow.ended, Some((_, DeliveryOutcome::Delivered)));
    let arrives = if is_delivered { reached } else { arrow.arrives };
    let total = arrives.since(arrow.sent.at).0.max(1);
    let done = reached.since(arrow.sent.at).0.min(total);
    let half_column = |at| i32::from(layout.half_column(at));
    let (x0, x1) = (
        half_column(arrow.sent.at),
        half_column(arrow.sent.at + SimDuration(total)),
    );
    let part = |length: i32| {
        i32::try_from(i128::from(length) * i128::from(done) / i128::from(total)).unwrap_or(length)
    };
    let (x1, y1) = if is_delivered {
        (x1, end)
    } else {
        (x0 + part(x1 - x0), start + part(end - start))
    };
    let steps = (x1 - x0).abs().max((y1 - start).abs()).max(1);
    for step in 0..=steps {
        let (x, y) = (
            x0 + (x1 - x0) * step / steps,
            start + (y1 - start) * step / steps,
        );
        set_dot(layout.time_area, x, y, style, dots);
    }
    let column = layout.time_area.x + u16::try_from(x1 / 2).ok()?;
    let row = u16::try_from(y1.div_euclid(4)).ok()?;
    let at = Position::new(column.min(layout.time_area.right() - 1), row);
    let glyph = match arrow.ended {
        Some((_, DeliveryOutcome::Dropped(_))) => paint.glyphs.mark(ColourRole::Lost),
        None if arrow.held.is_some() => paint.glyphs.mark(ColourRole::Halted),
        _ => paint.glyphs.arrows[if down { 3 } else { 2 }],
    };
    // A message that is just crossing a lane has no head.
    let crosses = layout.nodes.iter().any(|(_, lane)| *lane == at.y);
    (reached <= ctx.chart.to && !crosses).then_some((at, glyph, style))
}

/// `x` and `y` count dots.
fn set_dot(area: Rect, x: i32, y: i32, style: Style, dots: &mut BrailleDots) {
    /// The bits of a Braille cell: left column, right column, from the top.
    const BITS: [[u8; 4]; 2] = [[0x01, 0x02, 0x04, 0x40], [0x08, 0x10, 0x20, 0x80]];
    let (Ok(x), Ok(y)) = (
        usize::try_from(x),
        usize::try_from(y - 4 * i32::from(area.y)),
    ) else {
        return;
    };
    let width = usize::from(area.width);
    if let Some(cell) = dots
        .get_mut(y / 4 * width + x / 2)
        .filter(|_| x / 2 < width)
    {
        *cell = (cell.0 | BITS[x % 2][y % 4], style);
    }
}

/// The ASCII character nearest to some Braille dots.
fn ascii(bits: u8) -> &'static str {
    let (left, right) = (bits & 0x47, bits & 0xB8);
    let (left_high, left_low) = (left & 0x03 != 0, left & 0x44 != 0);
    let (right_high, right_low) = (right & 0x18 != 0, right & 0xA0 != 0);
    match (left_high, left_low, right_high, right_low) {
        (true, _, false, true) => "\\",
        (false, true, true, _) => "/",
        _ => ".",
    }
}
