//! Draws how many replicas had the newest write after each round of gossip, beside the rounds that
//! clusters of other sizes need.
//!
//! ```text
//! replicas that have v2          replicas  rounds on average
//!               13  16                  4  ███ 2.9
//!            8  ██  ██                 16  ██████ 5.8
//!  1  2  4  ██  ██  ██
//!  0  1  2   3   4   5  round
//! ```

use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{
    MaskedSnapshot,
    drawings::{ClusterRounds, Spread},
};
use ratatui::{
    layout::Rect,
    symbols::bar,
    text::{Line, Span},
};

use super::{table, version_chip};

/// The columns of one round, with the gap after its bar.
const ROUND_WIDTH: usize = 3;
/// The columns of the bars of all rounds. It is fixed, so that nothing moves when a round ends.
const SPREAD_WIDTH: usize = 42;
/// The columns of the longest bar of a cluster.
const MAX_BAR_WIDTH: f64 = 16.0;
const MAX_BAR_HEIGHT: usize = 10;
/// The rows of the title, of the count above the highest bar, and of the numbers of the rounds.
const TEXT_ROWS: usize = 3;
/// The label before the numbers of the rounds.
const AXIS_LABEL: &str = "round ";
/// A cell that is filled from the bottom, by eighths.
const EIGHTHS: [&str; 9] = [
    " ",
    bar::ONE_EIGHTH,
    bar::ONE_QUARTER,
    bar::THREE_EIGHTHS,
    bar::HALF,
    bar::FIVE_EIGHTHS,
    bar::THREE_QUARTERS,
    bar::SEVEN_EIGHTHS,
    bar::FULL,
];

pub(super) fn lines(
    snapshot: &MaskedSnapshot,
    styles: Styles<'_>,
    area: Rect,
) -> Option<Vec<Line<'static>>> {
    let spread = Spread::of(snapshot)?;
    let period = snapshot.settings().anti_entropy.periodic()?.every;
    let counts = spread.counts(period, snapshot.clock.shown_time);
    let height = usize::from(area.height).checked_sub(TEXT_ROWS)?;
    let left = spread_lines(&spread, &counts, height.min(MAX_BAR_HEIGHT), styles);

    // The clusters of this size and larger would tell how long the write still needs.
    let is_everywhere = counts.last() == Some(&spread.copies);
    let hidden_from = (!is_everywhere).then_some(spread.copies);
    let mut right = scaling_lines(&snapshot.gossip_scaling(), hidden_from, styles).into_iter();
    let rows = left.into_iter();
    let rows = rows.map(|line| vec![line, right.next().unwrap_or_default()]);
    Some(table(rows.collect()))
}

/// Returns a bar for each round, with its count above it and its number below it.
fn spread_lines(
    spread: &Spread<'_>,
    counts: &[usize],
    height: usize,
    styles: Styles<'_>,
) -> Vec<Line<'static>> {
    let value = spread.version.value.to_string();
    let width = ROUND_WIDTH.max(spread.copies.to_string().len() + 1);
    let room = (SPREAD_WIDTH - AXIS_LABEL.len()) / width;
    let first = counts.len().saturating_sub(room);
    let rounds = || counts.iter().enumerate().skip(first);
    let number = |number: usize, role| styles.span(format!("{number:>0$} ", width - 1), role);

    let title = styles.span("replicas that have ", ColourRole::Dim);
    let mut lines = vec![title + version_chip(spread.version, styles)];
    for row in (0..=height).rev() {
        let mut line = Line::from(" ".repeat(AXIS_LABEL.len()));
        for (_, count) in rounds() {
            let eighths = (count * height * 8).div_ceil(spread.copies);
            if row == eighths.div_ceil(8) {
                line.push_span(number(*count, ColourRole::Title));
                continue;
            }
            let part = EIGHTHS[eighths.saturating_sub(row * 8).min(8)];
            let mut style = styles.bar(&value);
            // Many fonts leave a gap between the rows of full blocks.
            if part == bar::FULL && styles.has_fills() {
                style.bg = style.fg;
            }
            line.push_span(Span::styled(part.repeat(width - 1), style));
            line.push_span(" ");
        }
        lines.push(line);
    }
    let mut axis = Line::from(styles.span(AXIS_LABEL, ColourRole::Dim));
    axis.extend(rounds().map(|(round, _)| number(round, ColourRole::Dim)));
    axis.push_span(" ".repeat(SPREAD_WIDTH.saturating_sub(axis.width())));
    lines.push(axis);
    lines
}

/// Returns a bar for each size of cluster. The sizes from `hidden_from` on get a question mark.
fn scaling_lines(
    clusters: &[ClusterRounds],
    hidden_from: Option<usize>,
    styles: Styles<'_>,
) -> Vec<Line<'static>> {
    let heading = "replicas  rounds on average";
    let mut lines = vec![styles.span(heading, ColourRole::Dim).into()];
    let all = clusters.iter().map(|cluster| cluster.rounds);
    let scale = (MAX_BAR_WIDTH / all.fold(1.0, f64::max)).min(1.0);
    for cluster in clusters {
        let size = styles.span(format!("{:>8}  ", cluster.replicas), ColourRole::Title);
        let mut line = Line::from(size);
        if hidden_from.is_some_and(|from| cluster.replicas >= from) {
            line.push_span("?");
        } else {
            let length = (0..).take_while(|cell| f64::from(*cell) + 0.5 < cluster.rounds * scale);
            line.push_span(styles.span("━".repeat(length.count()), ColourRole::Text));
            line.push_span(styles.span(format!(" {:.1}", cluster.rounds), ColourRole::Title));
        }
        lines.push(line);
    }
    lines
}
