//! Places the lines of the clients in one row, each above its card.

use laggard_sim::SharedSort;
use laggard_term::{
    paint::cells,
    theme::{ColourRole, Styles},
};
use ratatui::layout::Position;

use super::{line::ClientLine, words::Detail};
use crate::cluster::canvas::Canvas;

/// The number of free columns between the texts of two clients.
const GAP: u16 = 2;

/// A client's line, and the column that its stem (the vertical line down to the card) points at.
pub(in crate::cluster) struct AnchoredLine<'a> {
    pub(in crate::cluster) line: &'a ClientLine,
    pub(in crate::cluster) anchor: u16,
}

/// Draws as many lines as fit into the first row of `canvas`, each with a stem down to the last
/// row. Returns the number drawn.
///
/// `lines` is ordered from newest to oldest. If room is short, the oldest lines are left out.
pub(in crate::cluster) fn draw_lines(
    canvas: &mut Canvas<'_>,
    lines: &[AnchoredLine<'_>],
    styles: Styles<'_>,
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
            let Some(columns) = place_lines(canvas, shown, detail) else {
                continue;
            };
            for (anchored, x) in shown.iter().zip(columns) {
                canvas.put(x, area.y, anchored.line.form(detail).clone());
                if area.height > 1 {
                    let stem =
                        [area.y + 1, area.bottom() - 1].map(|y| Position::new(anchored.anchor, y));
                    canvas.path(&stem, styles.style(ColourRole::Border));
                    if anchored.line.has_lost_message {
                        let cross = styles.span("×", ColourRole::Trouble);
                        canvas.put(anchored.anchor, area.y + 1, cross);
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
) -> Option<Vec<u16>> {
    let widths: Vec<u16> = lines
        .iter()
        .map(|anchored| cells(anchored.line.form(detail).width()))
        .collect();
    let mut order: Vec<usize> = (0..lines.len()).collect();
    order.shared_sort_by_key(|index| lines[*index].anchor);

    // From the left, centre each line on its anchor, or push it right of the previous line.
    let mut columns = vec![0; lines.len()];
    let mut free_from = canvas.area.left();
    for &index in &order {
        let centred = canvas.centred_on(lines[index].anchor, widths[index].into());
        columns[index] = centred.max(free_from);
        free_from = columns[index].saturating_add(widths[index] + GAP);
    }

    // From the right, pull back the lines that overflow or that have left their anchor.
    let mut free_until = canvas.area.right();
    for &index in order.iter().rev() {
        let anchor = lines[index].anchor;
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
