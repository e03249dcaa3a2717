//! The bands of consistency and availability. The full height of a column stands for all its
//! requests, and the share that went wrong is amber.

use laggard_run::check::Score;
use laggard_term::theme::{ColourRole, Styles};
use ratatui::text::{Line, Span};

use super::{BLOCKS, NAME_WIDTH, Plot, TOTAL_WIDTH};

#[derive(Clone, Copy)]
pub(super) enum Band {
    Consistency,
    Availability,
}

impl Band {
    /// Returns the name of the band, what its full height stands for, and the word for its bad share.
    fn words(self) -> [&'static str; 3] {
        match self {
            Self::Consistency => ["Consistency", "all reads", "stale"],
            Self::Availability => ["Availability", "all requests", "failed"],
        }
    }

    /// Returns the number of requests that went wrong, and the number of all.
    fn share(self, score: &Score) -> (u64, u64) {
        match self {
            Self::Consistency => (score.stale_reads, score.reads()),
            Self::Availability => (score.failed(), score.operations()),
        }
    }

    /// Returns the band from top to bottom, with the figures of `total` on its right.
    pub(super) fn lines(
        self,
        plot: &Plot,
        total: &Score,
        rows: u16,
        styles: Styles<'_>,
    ) -> Vec<Line<'static>> {
        let [name, whole, word] = self.words();
        let (bad, all) = self.share(total);
        let of_all = styles.span(format!("of {all}"), ColourRole::Dim);
        let mut lines = Vec::new();
        for row in 0..rows {
            let (name, figure) = match row.checked_sub((rows - 1) / 2) {
                Some(0) => (
                    title(name, ColourRole::Title, styles),
                    count(bad, word, styles),
                ),
                Some(1) => (title(whole, ColourRole::Dim, styles), of_all.clone()),
                _ => (title("", ColourRole::Dim, styles), Span::default()),
            };
            let mut line = Line::from(name);
            for column in &plot.scores.columns {
                let (bad, all) = self.share(&column.score);
                line.push_span(cell(bad, all, rows - 1 - row, rows, styles));
            }
            lines.push(plot.with_total(line, figure));
        }
        lines
    }
}

/// Returns the cell of a column that is `level` rows above the bottom of a band of `rows`. A single
/// bad request is visible, and a column without requests is blank.
fn cell(bad: u64, all: u64, level: u16, rows: u16, styles: Styles<'_>) -> Span<'static> {
    if all == 0 {
        return Span::raw(" ");
    }
    let height = (bad * 8 * u64::from(rows)).div_ceil(all);
    let eighths = height.saturating_sub(8 * u64::from(level)).min(8);
    let block = BLOCKS[usize::try_from(eighths).unwrap_or(0)];
    if styles.has_fills() {
        let style = styles.style(ColourRole::Raised);
        Span::styled(
            block.to_string(),
            style.patch(styles.style(ColourRole::Trouble)),
        )
    } else if eighths == 0 {
        styles.span("░", ColourRole::Border)
    } else {
        styles.span(block, ColourRole::Trouble)
    }
}

/// Returns the row between the bands. It is blank until a write is lost.
pub(super) fn lost_writes(plot: &Plot, total: &Score, styles: Styles<'_>) -> Line<'static> {
    if total.lost_writes == 0 {
        return Line::default();
    }
    let mut marks = String::new();
    for period in plot.scores.columns.chunks(plot.period_width) {
        marks.push(if period[0].score.lost_writes > 0 {
            '×'
        } else {
            ' '
        });
        marks.push_str(&" ".repeat(period.len() - 1));
    }
    let name = title("lost writes", ColourRole::Dim, styles);
    let line = name + styles.span(marks, ColourRole::Trouble);
    plot.with_total(line, count(total.lost_writes, "lost", styles))
}

fn title(text: &str, role: ColourRole, styles: Styles<'_>) -> Span<'static> {
    styles.span(format!("{text:NAME_WIDTH$}"), role)
}

/// Returns a count of things that went wrong, with its `word` if that fits.
fn count(count: u64, word: &str, styles: Styles<'_>) -> Span<'static> {
    let role = if count == 0 {
        ColourRole::Text
    } else {
        ColourRole::Trouble
    };
    let text = format!("{count} {word}");
    if text.len() <= TOTAL_WIDTH {
        styles.span(text, role)
    } else {
        styles.span(count.to_string(), role)
    }
}
