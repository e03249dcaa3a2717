//! One replica: name, value, version, freshness, status. [`text`] has the words.
//!
//! ```text
//! ╔ 2 lon ════════ europe ╗   large and medium: zone above, siblings and a wrong clock below left,
//! ║ ▲ green            w1 ║   the attached clients below right
//! ║ ▯ STALE -1 612ms      ║
//! ║ [ams:1]               ║   ╭ 2 lon ── w1 ╮
//! ╚ clock 2s ahead ═ bob ═╝   │ ▲ green     │   small: version above, state and a badge below
//!                             ╰ ▯ STALE -1 ─╯
//! ```
//!
//! A client's last answer from this replica stands beside the client's name: `bob: green`.

mod badges;
mod context;
mod text;

use unicode_width::UnicodeWidthStr;

use crate::terminal::paint::{
    ColourRole, Line, Painter, Rect, Span, inside, narrowed, spans_width,
};

use super::card_layout::{CardLayout, CardSize, LayoutGeometry};
pub(crate) use badges::answer_text;
use badges::{badges, clients_line, describe_last_answer, fit_badges, min_width, tile_badges};
use text::{describe_upstream, member_line, state, traffic, unconfirmed, vector};

pub(crate) use context::CardContext;
pub(crate) use text::{status_word, summary_line, summary_lines, value_spans};

/// Draws a replica into its place in the layout.
pub(super) fn draw(paint: &mut Painter<'_>, layout: &CardLayout, ctx: CardContext<'_>) {
    let area = layout.cards[ctx.node.index()];
    match layout.size {
        CardSize::Large | CardSize::Medium | CardSize::Small => {
            draw_framed(paint, area, layout.size, ctx);
        }
        CardSize::Tile => draw_tile(paint, area, &layout.geometry, ctx),
        CardSize::Cell => draw_cell(paint, area, ctx),
    }
}

/// The frame of a card with its name. That of the selected replica stands out. Returns the columns of the name.
pub(crate) fn draw_frame(paint: &mut Painter<'_>, area: Rect, ctx: CardContext<'_>) -> usize {
    let (frame, role) = if ctx.is_selected() {
        (paint.glyphs.selected_frame, ColourRole::Title)
    } else {
        (paint.glyphs.frame, ColourRole::Border)
    };
    paint.outline(area, &frame, paint.style(role));
    let name = format!(
        " {} ",
        paint.clip(
            &ctx.numbered_name(),
            usize::from(area.width).saturating_sub(4)
        )
    );
    paint.text(narrowed(area), 0, &name, ColourRole::Title);
    name.width()
}

fn draw_framed(paint: &mut Painter<'_>, area: Rect, size: CardSize, ctx: CardContext<'_>) {
    paint.clear(area);
    let edge = narrowed(area);
    let free = usize::from(edge.width).saturating_sub(draw_frame(paint, area, ctx));
    if let Some(text) = top_edge_text(paint, size, free, ctx) {
        paint.text_right(edge, 0, &format!(" {text} "), ColourRole::Dim);
    }
    let bottom = Rect {
        y: area.bottom().saturating_sub(1),
        height: 1,
        ..edge
    };
    if size == CardSize::Small {
        draw_small_bottom_edge(paint, bottom, ctx);
    } else {
        draw_bottom_edge(paint, bottom, size, ctx);
    }
    let area = narrowed(inside(area));
    let mut first = area;
    if size != CardSize::Small {
        first.width = paint.text_right(area, 0, &text::version(ctx), ColourRole::Dim);
        first.width -= u16::from(first.width < area.width);
    }
    let held = value_spans(paint, ctx, first.width.into());
    paint.line(first, 0, &Line::from(held));
    for (row, line) in (1..).zip(body_lines(paint, size, area.width.into(), ctx)) {
        paint.line(area, row, &line);
    }
}

/// The zone or the version, in the `free` columns beside the name. A medium card without a zone has the monitored lag of a
/// SQL standby there.
fn top_edge_text(
    paint: &Painter<'_>,
    size: CardSize,
    free: usize,
    ctx: CardContext<'_>,
) -> Option<String> {
    let right = match size {
        CardSize::Small => text::version(ctx),
        _ => ctx.replica().zone.as_deref().unwrap_or_default().to_owned(),
    };
    let right = (free >= 5 && !right.is_empty()).then(|| paint.clip(&right, free - 3));
    let sql = ctx.sql().filter(|_| size == CardSize::Medium);
    right.or_else(|| text::first_fitting(sql?.lag_forms(), free.saturating_sub(2)))
}

/// State and badges.
fn draw_small_bottom_edge(paint: &mut Painter<'_>, edge: Rect, ctx: CardContext<'_>) {
    // Always the short form.
    let line = padded(state(paint, ctx, 0));
    let room = usize::from(edge.width).saturating_sub(line.width() + 3);
    let badges = fit_badges(&badges(ctx, CardSize::Small), room);
    if !badges.is_empty() {
        paint.text_right(edge, 0, &format!(" {badges} "), ColourRole::Advice);
    }
    paint.line(edge, 0, &line);
}

/// Badges and clients.
fn draw_bottom_edge(paint: &mut Painter<'_>, edge: Rect, size: CardSize, ctx: CardContext<'_>) {
    let mut free = usize::from(edge.width);
    let badges = badges(ctx, size);
    let beside = |badges: usize| free.saturating_sub(2 + if badges == 0 { 0 } else { badges + 3 });
    // An answer has a shorter form, a name has none.
    let (all, few) = (
        beside(fit_badges(&badges, free).width()),
        beside(min_width(&badges)),
    );
    let room = if describe_last_answer(paint, ctx, all).is_some() {
        all
    } else {
        few
    };
    let line = padded(clients_line(paint, ctx, room));
    if line.width() > 0 {
        free = usize::from(paint.line_right(edge, 0, &line));
    }
    let badges = fit_badges(&badges, free.saturating_sub(3));
    if !badges.is_empty() {
        paint.text(edge, 0, format!(" {badges} "), ColourRole::Advice);
    }
}

/// With a blank on each side, unless there is nothing.
fn padded(mut spans: Vec<Span<'static>>) -> Line<'static> {
    if !spans.is_empty() {
        spans.insert(0, Span::raw(" "));
        spans.push(Span::raw(" "));
    }
    Line::from(spans)
}

/// The lines below the value.
fn body_lines(
    paint: &Painter<'_>,
    size: CardSize,
    width: usize,
    ctx: CardContext<'_>,
) -> Vec<Line<'static>> {
    if !matches!(size, CardSize::Large | CardSize::Medium) {
        return Vec::new();
    }
    let doubt = unconfirmed(ctx).map(|text| paint.span_line(text, ColourRole::Error));
    let member = doubt
        .or_else(|| member_line(paint, ctx, width))
        .unwrap_or_else(|| vector(paint, ctx, width));
    let mut lines = vec![Line::from(state(paint, ctx, width)), member];
    if size == CardSize::Large {
        let upstream =
            || Some(paint.span_line(describe_upstream(paint, ctx, width)?, ColourRole::Dim));
        let clock = text::clock(paint, ctx).or_else(upstream);
        lines.extend([clock.unwrap_or_default(), traffic(paint, ctx, width)]);
    }
    lines
}

/// `12▮▲ green`: number, state, value. `12▮▒▲ green`: a partition separates it from the selected replica. `12▮▲ green PRIMARY
/// h3`: badges, where the value leaves room. On a ring and in a zone the name replaces the number.
fn draw_tile(paint: &mut Painter<'_>, area: Rect, geometry: &LayoutGeometry, ctx: CardContext<'_>) {
    let role = if ctx.is_selected() {
        ColourRole::Selected
    } else {
        ColourRole::Dim
    };
    let width = usize::from(area.width);
    let head = match geometry {
        LayoutGeometry::Rows => format!("{:>2}", ctx.node.index() + 1),
        _ => paint.clip(&ctx.replica().name, width.saturating_sub(5).min(8)),
    };
    let mut spans = vec![paint.span(head, role), state_mark(paint, ctx)];
    if ctx.snapshot.view.sides.len() > 1 {
        spans.push(text::partition(paint, ctx));
    }
    spans.extend(value_spans(
        paint,
        ctx,
        width.saturating_sub(spans_width(&spans)),
    ));
    let badges = fit_badges(
        &tile_badges(ctx),
        width.saturating_sub(spans_width(&spans) + 1),
    );
    if !badges.is_empty() {
        spans.push(paint.span(format!(" {badges}"), ColourRole::Advice));
    }
    paint.line(area, 0, &Line::from(spans));
}

/// A glyph for status and freshness.
fn state_mark(paint: &Painter<'_>, ctx: CardContext<'_>) -> Span<'static> {
    match status_word(ctx.snapshot, ctx.node) {
        Some((role, _)) => paint.mark(role),
        None if ctx.snapshot.has_question() => Span::raw(" "),
        None => paint.mark(ColourRole::Fresh),
    }
}

fn draw_cell(paint: &mut Painter<'_>, area: Rect, ctx: CardContext<'_>) {
    let role = if ctx.is_selected() {
        ColourRole::Selected
    } else {
        ColourRole::Dim
    };
    let (shape, style) = match ctx
        .versions()
        .first()
        .map(|version| version.value.to_string())
    {
        Some(text) => (paint.shape(&text), paint.theme.value(&text)),
        None => (paint.glyphs.dot, paint.style(role)),
    };
    let shape = Span::styled(
        shape,
        if ctx.is_selected() {
            paint.style(role)
        } else {
            style
        },
    );
    let mark = state_mark(paint, ctx);
    let spans = match area.width {
        0 | 1 if status_word(ctx.snapshot, ctx.node).is_some() => vec![mark],
        0 | 1 => vec![shape],
        2 | 3 => vec![shape, mark],
        width => {
            let wide = usize::from(width) - 3;
            vec![
                paint.span(format!("{:>wide$}", ctx.node.index() + 1), role),
                shape,
                mark,
            ]
        }
    };
    paint.line(area, 0, &Line::from(spans));
}
