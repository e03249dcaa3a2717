//! The lanes under the timeline bar, on its scale: where a condition was true, and how often an anomaly returns.
//!
//! ```text
//!  0 ──w──────────r⚑──────┃                  5s
//!    ██▄          ▄████████
//!    converged  █ true  ▄ for part of the time
//!      ^████████████                        100%
//!    ▅▅▅████████████                          0%
//!    stale read at 2s: how often it returns with other luck
//! ```

use crate::{
    lab::{Snapshot, diagnosis::LuckCurve},
    terminal::paint::{ColourRole, Painter, Position, Rect, RemainingArea, cells, wrap},
};

use super::{
    registry::{Action, main_key},
    scale::TimeScale,
};

/// The columns before the scale and before the texts.
const INDENT: u16 = 3;
/// From this height of the screen on, the curve has four rows instead of two.
const TALL_SCREEN: u16 = 44;

/// The rows that the lanes need. A question hides them, because they could answer it.
pub(super) fn height(screen: Rect, snapshot: &Snapshot) -> u16 {
    let curve = snapshot
        .luck_curve
        .as_ref()
        .map(|it| curve_height(screen) + cells(caption(it, screen).len()));
    if snapshot.has_question() {
        0
    } else {
        curve.unwrap_or(0)
    }
}

pub(super) fn draw(paint: &mut Painter<'_>, area: Rect, scale: TimeScale, snapshot: &Snapshot) {
    let (mut rows, screen) = (RemainingArea(area), paint.buffer.area);
    let indented = |row: Rect| Rect {
        x: row.x + INDENT,
        width: row.width.saturating_sub(INDENT),
        ..row
    };
    if let Some(curve) = &snapshot.luck_curve {
        draw_curve(paint, rows.take_top(curve_height(screen)), scale, curve);
        for (text, role) in caption(curve, screen) {
            paint.text(indented(rows.take_top(1)), 0, text, role);
        }
    }
}

fn curve_height(screen: Rect) -> u16 {
    if screen.height >= TALL_SCREEN { 4 } else { 2 }
}

/// The rows below the curve.
fn caption(curve: &LuckCurve, screen: Rect) -> Vec<(String, ColourRole)> {
    let [heading, mut finding] = curve.sentences();
    if curve.turning_point().is_some() {
        finding = format!("{finding} {} goes there.", main_key(Action::TurningPoint));
    }
    let with_key = format!("{heading} ({} hides)", main_key(Action::LuckCurve));
    let heading = if cells(with_key.len()) + INDENT <= screen.width {
        with_key
    } else {
        heading
    };
    let rows = |(text, role): (String, _)| {
        wrap(&text, screen.width.saturating_sub(INDENT))
            .into_iter()
            .map(move |row| (row, role))
    };
    [(heading, ColourRole::Dim), (finding, ColourRole::Text)]
        .into_iter()
        .flat_map(rows)
        .collect()
}

/// A column shows the lowest share of its time, so that a rise at the very start is visible. Only all runs fill it.
fn draw_curve(paint: &mut Painter<'_>, area: Rect, scale: TimeScale, curve: &LuckCurve) {
    let columns: Vec<u16> = curve
        .moments
        .iter()
        .map(|it| scale.column(it.at.unwrap_or_default().at))
        .collect();
    let (Some(&first), Some(&last), 1..) = (columns.first(), columns.last(), area.height) else {
        return;
    };
    for column in first..=last {
        let from = columns.partition_point(|it| *it < column).saturating_sub(1);
        let moments = &curve.moments[from..columns.partition_point(|it| *it <= column)];
        let lowest = moments
            .iter()
            .map(|moment| moment.returns())
            .min()
            .unwrap_or(0);
        let returns = if column == last && first < last {
            curve.runs
        } else {
            lowest
        };
        let eighths = (returns * 8 * u32::from(area.height) / curve.runs).max(returns.min(1));
        for (row, y) in (0..).zip((area.y..area.bottom()).rev()) {
            let (glyph, role) = match eighths.saturating_sub(8 * row).min(8) {
                0 if row == 0 => (paint.glyphs.dot, ColourRole::Dim),
                0 => break,
                level => (paint.glyphs.levels[level as usize - 1], ColourRole::Stale),
            };
            paint.cell(Position::new(column, y), glyph, paint.style(role));
        }
    }
    if let Some(at) = curve.turning_point() {
        let place = Position::new(scale.column(at.at), area.y);
        paint.cell(
            place,
            &main_key(Action::TurningPoint),
            paint.style(ColourRole::Accent),
        );
    }
    for (row, label) in [(0, "100%"), (area.height - 1, "0%")] {
        paint.text_right(area, row, label, ColourRole::Dim);
    }
}
