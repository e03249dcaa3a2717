//! Figures in columns, with as much detail as the width allows.

use unicode_width::UnicodeWidthStr as _;

use super::{
    figure::{Figure, FigureFormula},
    pooled_figures::FigureEstimates,
};

/// The columns of figures, without the names of the rows. All lines have the same width.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FigureTable {
    /// The two lines of column headings.
    pub heading: [String; 2],
    /// One line of cells for each row.
    pub rows: Vec<String>,
    /// Sentences about the columns that are left out.
    pub notes: Vec<String>,
    /// The figures that have a column.
    columns: Vec<Figure>,
}

/// What a table leaves out to fit its width. Each level includes the ones before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Abridgement {
    Nothing,
    /// Columns that are the same in every row move into a note.
    EqualColumns,
    LatencyIntervals,
    AllIntervals,
    Medians,
}

impl FigureTable {
    /// The most detailed table that fits `width` columns; if none does, the narrowest.
    pub fn new(rows: &[&FigureEstimates], width: usize) -> Self {
        use Abridgement::{AllIntervals, EqualColumns, LatencyIntervals, Medians, Nothing};
        let tables = [Nothing, EqualColumns, LatencyIntervals, AllIntervals].into_iter();
        let fitting = tables
            .map(|level| Self::abridged(rows, level))
            .find(|table| table.width() <= width);
        fitting.unwrap_or_else(|| Self::abridged(rows, Medians))
    }

    /// Returns a table without notes and intervals, of the harms that occur and the slowest
    /// operations. Columns are dropped from the end until it fits `width`.
    pub fn brief(rows: &[&FigureEstimates], width: usize) -> Self {
        let mut table = Self::from_lines(vec![String::new(); rows.len() + 2], Vec::new());
        for figure in Figure::all() {
            let shown = cells(figure, rows, Abridgement::AllIntervals);
            let is_wanted = match figure.formula {
                FigureFormula::Latency(_, percent) => percent == 99,
                _ => figure.is_harm() || figure == Figure::PRIMARY_READS,
            };
            let is_empty = shown.iter().all(|cell| matches!(&**cell, "0" | "0s" | "-"));
            let column = padded_column(figure, &shown);
            if is_wanted && !is_empty && table.width() + column[0].width() <= width {
                let lines = table.heading.iter_mut().chain(&mut table.rows);
                lines
                    .zip(column)
                    .for_each(|(line, cell)| line.push_str(&cell));
                table.columns.push(figure);
            }
        }
        table
    }

    /// Returns the width of each line, in terminal columns.
    pub fn width(&self) -> usize {
        self.heading[0].width()
    }

    /// Returns sentences that say what the percentages count, for the columns whose headings do not
    /// say it.
    pub fn legend(&self) -> impl Iterator<Item = String> {
        ["operations", "runs"].into_iter().filter_map(|base| {
            let columns = self
                .columns
                .iter()
                .filter(|figure| figure.base() == Some(base));
            list(
                &format!("These columns are percentages of all {base}"),
                &columns.map(|figure| figure.title()).collect::<Vec<_>>(),
            )
        })
    }

    fn abridged(rows: &[&FigureEstimates], level: Abridgement) -> Self {
        let mut lines = vec![String::new(); rows.len() + 2];
        let mut zero = Vec::new();
        let mut equal = Vec::new();
        let mut columns = Vec::new();
        let mut is_cut = false;
        for figure in Figure::all() {
            let full = cells(figure, rows, Abridgement::Nothing);
            if full.iter().all(|cell| cell == "-") {
                continue;
            }
            if figure.base().is_some() && full.iter().all(|cell| cell == "0" || cell == "-") {
                if figure.is_harm() {
                    zero.push(figure.title());
                }
            } else if level >= Abridgement::EqualColumns
                && rows.len() > 1
                && full.iter().all(|cell| *cell == full[0])
            {
                equal.push(format!("{} {}", figure.title(), full[0]));
            } else if level < Abridgement::Medians
                || !matches!(figure.formula, FigureFormula::Latency(_, 50))
            {
                let shown = cells(figure, rows, level);
                is_cut |= shown != full;
                columns.push(figure);
                for (line, cell) in lines.iter_mut().zip(padded_column(figure, &shown)) {
                    line.push_str(&cell);
                }
            }
        }

        let mut notes = Vec::new();
        notes.extend(list("These figures were 0 in every run", &zero));
        notes.extend(list("The same in every row", &equal));
        if level == Abridgement::Medians {
            notes.push("A wider terminal also shows medians and intervals.".into());
        } else if is_cut {
            notes.push("A wider terminal shows all intervals.".into());
        }
        Self {
            notes,
            ..Self::from_lines(lines, columns)
        }
    }

    /// The first two of `lines` are the heading.
    fn from_lines(mut lines: Vec<String>, columns: Vec<Figure>) -> Self {
        let rows = lines.split_off(2);
        Self {
            heading: [lines[0].clone(), lines[1].clone()],
            rows,
            notes: Vec::new(),
            columns,
        }
    }
}

/// Returns the heading of `figure` and its cells, all of one width and with a gap before each.
fn padded_column(figure: Figure, cells: &[String]) -> Vec<String> {
    let column = || {
        figure
            .heading
            .into_iter()
            .chain(cells.iter().map(String::as_str))
    };
    let width = column().map(str::width).max().unwrap_or(0);
    column()
        .map(|cell| format!("  {cell}{}", " ".repeat(width - cell.width())))
        .collect()
}

fn list(words: &str, items: &[String]) -> Option<String> {
    (!items.is_empty()).then(|| format!("{words}: {}.", items.join(", ")))
}

fn cells(figure: Figure, rows: &[&FigureEstimates], level: Abridgement) -> Vec<String> {
    let is_bare = match figure.formula {
        FigureFormula::Latency(..) => level >= Abridgement::LatencyIntervals,
        _ => level >= Abridgement::AllIntervals,
    };
    let cell = |row: &&FigureEstimates| match row.get(figure) {
        Some(estimate) if is_bare => figure.text(estimate.without_interval()),
        Some(estimate) => figure.text(estimate),
        None => "-".into(),
    };
    rows.iter().map(cell).collect()
}
