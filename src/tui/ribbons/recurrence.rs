//! Draws a curve under the time axis that shows how often an anomaly recurs when the run continues
//! from each moment with other seeds.

use laggard_lab::diagnosis::RecurrenceCurve;
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::Line,
    widgets::{Paragraph, Sparkline, Widget},
};

use super::scene::Scene;
use crate::terminal::{
    paint::{cells, wrap},
    theme::{ColourRole, Styles},
};

const CURVE_HEIGHT: u16 = 2;

/// Returns the rows of the curve and its sentences.
pub(super) fn height(curve: &RecurrenceCurve, styles: Styles<'_>, width: u16) -> u16 {
    CURVE_HEIGHT + cells(sentences(curve, styles, width).len())
}

fn sentences(curve: &RecurrenceCurve, styles: Styles<'_>, width: u16) -> Vec<Line<'static>> {
    let [heading, finding] = curve.sentences();
    let mut lines = Vec::new();
    for (text, role) in [(heading, ColourRole::Dim), (finding, ColourRole::Text)] {
        let rows = wrap(&text, width).into_iter();
        lines.extend(rows.map(|row| Line::from(styles.span(row, role))));
    }
    lines
}

pub(super) fn draw(scene: Scene<'_>, curve: &RecurrenceCurve, area: Rect, buffer: &mut Buffer) {
    let [plot, text] = Layout::vertical([Length(CURVE_HEIGHT), Fill(1)]).areas(area);
    Paragraph::new(sentences(curve, scene.styles, area.width)).render(text, buffer);
    let [scale, plot] =
        Layout::horizontal([Length(scene.layout.area.x - area.x), Fill(1)]).areas(plot);
    Paragraph::new("100%\n  0%")
        .style(scene.styles.style(ColourRole::Dim))
        .render(scale, buffer);

    let eighths = 8 * u64::from(CURVE_HEIGHT);
    // One recurrence is enough for a visible bar, and a column is full only if all runs recur.
    let level = |returns: u32| {
        let returns = u64::from(returns);
        (returns * eighths / u64::from(curve.runs.max(1))).max(returns.min(1))
    };
    let levels = returns_by_column(scene, curve).into_iter().map(level);
    Sparkline::default()
        .data(levels)
        .max(eighths)
        .style(scene.styles.style(ColourRole::Trouble))
        .render(plot, buffer);

    if let Some(turning_point) = curve.turning_point()
        && !plot.is_empty()
    {
        let accent = scene.styles.style(ColourRole::Accent);
        buffer.set_string(scene.layout.x(turning_point.at), plot.y, "▲", accent);
    }
}

/// Returns the number of recurrences for each column. A column takes the lowest count in its
/// period, so that a rise at the very start of the run is still visible.
fn returns_by_column(scene: Scene<'_>, curve: &RecurrenceCurve) -> Vec<u32> {
    let times = curve
        .moments
        .iter()
        .map(|moment| moment.at.unwrap_or_default().at);
    let columns: Vec<u16> = times.map(|at| scene.layout.axis.column(at)).collect();
    let Some(&last) = columns.last() else {
        return Vec::new();
    };
    let returns = |column: u16| {
        if column == last && columns[0] < last {
            return curve.runs;
        }
        let from = columns
            .partition_point(|other| *other < column)
            .saturating_sub(1);
        let to = columns.partition_point(|other| *other <= column);
        let moments = curve.moments[from..to].iter();
        moments.map(|moment| moment.returns()).min().unwrap_or(0)
    };
    (0..=last).map(returns).collect()
}
