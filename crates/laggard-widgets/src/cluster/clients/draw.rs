//! Places the lines of the clients in one row, each above its card.

use laggard_sim::SharedSort;
use laggard_support::text_layout::cells;
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{
    layout::{Position, Rect},
    text::{Line, Span},
};

use super::{line::ClientLine, words::Detail};
use crate::{
    cluster::{
        acting_client::arrow,
        canvas::{Canvas, middle},
    },
    drawn::Drawn,
};

/// The number of free columns between the texts of two clients.
const GAP: u16 = 2;

/// A client's line, and the card below it.
pub(in crate::cluster) struct AnchoredLine<'a> {
    pub(in crate::cluster) line: &'a ClientLine,
    pub(in crate::cluster) card: Rect,
}

impl AnchoredLine<'_> {
    /// Returns the column of the stem, which is the vertical line down to the card.
    pub(in crate::cluster) fn anchor(&self) -> u16 {
        middle(self.card)
    }

    /// Returns the column at which the line would like to begin. That is centred on its stem, as far as
    /// its arrow stays above the card.
    fn wanted_column(&self, detail: Detail, canvas: &Canvas<'_>, styles: Styles<'_>) -> u16 {
        let form = self.line.form(detail);
        let centred = canvas.centred_on(self.anchor(), form.width());
        let Some((_, offset)) = find_arrow(form, styles) else {
            return centred;
        };
        centred.max(self.card.left().saturating_sub(offset))
    }

    /// Returns the line as it is drawn from the column `x`. An arrow would point at the wrong card
    /// unless it is above its own, so it is left out then.
    fn text_at(&self, x: u16, detail: Detail, styles: Styles<'_>) -> Line<'static> {
        let mut form = self.line.form(detail).clone();
        if let Some((index, offset)) = find_arrow(&form, styles)
            && !(self.card.left()..self.card.right()).contains(&(x + offset))
        {
            if index == 0 {
                form.spans[0] = Span::raw(" ");
            } else {
                // A wall could stand in the gap, and divide the line.
                form.spans.drain(index..=index + 1);
            }
        }
        form
    }
}

/// Returns the index of the arrow among the spans of `form`, and the columns before it.
fn find_arrow(form: &Line<'_>, styles: Styles<'_>) -> Option<(usize, u16)> {
    let arrow = arrow(styles);
    let index = form.spans.iter().position(|span| *span == arrow)?;
    Some((
        index,
        cells(form.spans[..index].iter().map(Span::width).sum()),
    ))
}

/// Draws as many lines as fit into the first row of `canvas`, each with a stem down to the last
/// row. Returns the number drawn, and adds what they tell to `drawn`.
///
/// `lines` is ordered from newest to oldest. If room is short, the oldest lines are left out.
pub(in crate::cluster) fn draw_lines(
    canvas: &mut Canvas<'_>,
    lines: &[AnchoredLine<'_>],
    styles: Styles<'_>,
    drawn: &mut Drawn,
) -> usize {
    let area = canvas.area;
    if area.is_empty() {
        return 0;
    }
    // The name of an idle client is dropped before any answer is cut to its shortest form.
    let answers = lines
        .iter()
        .filter(|anchored| anchored.line.operation.is_some() || anchored.line.is_marked)
        .count();
    for count in (1..=lines.len()).rev() {
        let shown = &lines[..count];
        let least = match count {
            _ if count > answers => Detail::Brief,
            1 => Detail::Least,
            _ => Detail::Verdict,
        };
        for detail in Detail::ALL.into_iter().filter(|detail| *detail <= least) {
            let Some(columns) = place_lines(canvas, shown, detail, styles) else {
                continue;
            };
            for (anchored, x) in shown.iter().zip(columns) {
                let text = anchored.text_at(x, detail, styles);
                drawn.add(anchored.line.statement(detail).items, &text, area);
                canvas.put(x, area.y, text);
                if area.height > 1 {
                    let stem = [area.y + 1, area.bottom() - 1]
                        .map(|y| Position::new(anchored.anchor(), y));
                    canvas.path(&stem, styles.style(ColourRole::Border));
                    if anchored.line.has_lost_message {
                        let cross = styles.span("×", ColourRole::Trouble);
                        canvas.put(anchored.anchor(), area.y + 1, cross);
                    }
                }
            }
            return count;
        }
    }
    0
}

/// Returns the first column of each line, so that no two lines touch and each covers its anchor.
/// Returns `None` if they do not fit.
fn place_lines(
    canvas: &Canvas<'_>,
    lines: &[AnchoredLine<'_>],
    detail: Detail,
    styles: Styles<'_>,
) -> Option<Vec<u16>> {
    let widths: Vec<u16> = lines
        .iter()
        .map(|anchored| cells(anchored.line.form(detail).width()))
        .collect();
    let mut order: Vec<usize> = (0..lines.len()).collect();
    order.shared_sort_by_key(|index| lines[*index].anchor());

    // From the left, put each line where it wants to be, or push it right of the previous line.
    let mut columns = vec![0; lines.len()];
    let mut free_from = canvas.area.left();
    for &index in &order {
        let wanted = lines[index].wanted_column(detail, canvas, styles);
        columns[index] = wanted.max(free_from);
        free_from = columns[index].saturating_add(widths[index] + GAP);
    }

    // From the right, pull back the lines that overflow or that have left their anchor.
    let mut free_until = canvas.area.right();
    for &index in order.iter().rev() {
        let anchor = lines[index].anchor();
        let x = columns[index]
            .min(anchor)
            .min(free_until.checked_sub(widths[index])?);
        if x < canvas.area.left() || x + widths[index] <= anchor {
            return None;
        }
        columns[index] = x;
        free_until = x.saturating_sub(GAP);
    }
    Some(columns)
}
