//! Figures in columns, with as much detail as the width allows.

use unicode_width::UnicodeWidthStr as _;

use super::{
    figure::{Figure, FigureFormula, IntervalEstimate},
    pooled_figures::FigureEstimates,
};

const HEADING_LINES: usize = 2;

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
    has_intervals: bool,
}

/// One figure of one row.
#[derive(Debug, PartialEq, Eq)]
struct FigureCell {
    text: String,
    content: CellContent,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CellContent {
    Missing,
    Zero,
    Value,
    ValueWithInterval,
}

impl FigureCell {
    fn new(figure: Figure, estimate: Option<IntervalEstimate>) -> Self {
        let content = match estimate {
            None => CellContent::Missing,
            Some(estimate) if figure.is_plain_zero(estimate) => CellContent::Zero,
            Some(estimate) if figure.shows_interval(estimate) => CellContent::ValueWithInterval,
            Some(_) => CellContent::Value,
        };
        let text = estimate.map_or_else(|| "-".into(), |estimate| figure.text(estimate));
        Self { text, content }
    }

    fn is_zero_or_missing(&self) -> bool {
        matches!(self.content, CellContent::Zero | CellContent::Missing)
    }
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
        let mut table =
            Self::from_lines(vec![String::new(); rows.len() + HEADING_LINES], Vec::new());
        for figure in Figure::all() {
            let shown = cells(figure, rows, Abridgement::AllIntervals);
            let is_wanted = match figure.formula {
                FigureFormula::Latency(_, percent) => percent == 99,
                _ => figure.is_harm() || figure == Figure::PRIMARY_READS,
            };
            let is_empty = shown.iter().all(FigureCell::is_zero_or_missing);
            let column = padded_column(figure, &shown);
            if is_wanted && !is_empty && table.width() + column[0].width() <= width {
                let lines = table.heading.iter_mut().chain(&mut table.rows);
                for (line, cell) in lines.zip(column) {
                    line.push_str(&cell);
                }
                table.columns.push(figure);
            }
        }
        table
    }

    /// Returns the width of each line, in terminal columns.
    pub fn width(&self) -> usize {
        self.heading[0].width()
    }

    /// Returns true if a cell shows a confidence interval.
    pub fn has_intervals(&self) -> bool {
        self.has_intervals
    }

    /// Returns the sentence that explains a `-`, if one of the table's `rows` shows any.
    pub fn dash_note(&self, rows: &[&FigureEstimates]) -> Option<&'static str> {
        self.columns
            .iter()
            .flat_map(|figure| cells(*figure, rows, Abridgement::Nothing))
            .any(|cell| cell.content == CellContent::Missing)
            .then_some(
                "A dash means that there was nothing to measure, such as no successful read.",
            )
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
        let mut lines = vec![String::new(); rows.len() + HEADING_LINES];
        let mut zero = Vec::new();
        let mut equal = Vec::new();
        let mut columns = Vec::new();
        let mut is_cut = false;
        let mut has_intervals = false;
        for figure in Figure::all() {
            let full = cells(figure, rows, Abridgement::Nothing);
            if full.iter().all(|cell| cell.content == CellContent::Missing) {
                continue;
            }
            if figure.base().is_some() && full.iter().all(FigureCell::is_zero_or_missing) {
                if figure.is_harm() {
                    zero.push(figure.title());
                }
            } else if level >= Abridgement::EqualColumns
                && rows.len() > 1
                && full.iter().all(|cell| *cell == full[0])
            {
                equal.push(format!("{} {}", figure.title(), full[0].text));
            } else if level < Abridgement::Medians
                || !matches!(figure.formula, FigureFormula::Latency(_, 50))
            {
                let shown = cells(figure, rows, level);
                is_cut |= shown != full;
                has_intervals |= shown
                    .iter()
                    .any(|cell| cell.content == CellContent::ValueWithInterval);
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
            has_intervals,
            ..Self::from_lines(lines, columns)
        }
    }

    /// The first two of `lines` are the heading.
    fn from_lines(mut lines: Vec<String>, columns: Vec<Figure>) -> Self {
        let rows = lines.split_off(HEADING_LINES);
        Self {
            heading: [lines[0].clone(), lines[1].clone()],
            rows,
            notes: Vec::new(),
            columns,
            has_intervals: false,
        }
    }
}

/// Returns the heading of `figure` and its cells, all of one width and with a gap before each.
fn padded_column(figure: Figure, cells: &[FigureCell]) -> Vec<String> {
    let column = || {
        figure
            .heading
            .into_iter()
            .chain(cells.iter().map(|cell| cell.text.as_str()))
    };
    let width = column().map(str::width).max().unwrap_or(0);
    column()
        .map(|cell| format!("  {cell}{}", " ".repeat(width - cell.width())))
        .collect()
}

fn list(words: &str, items: &[String]) -> Option<String> {
    (!items.is_empty()).then(|| format!("{words}: {}.", items.join(", ")))
}

fn cells(figure: Figure, rows: &[&FigureEstimates], level: Abridgement) -> Vec<FigureCell> {
    let is_bare = match figure.formula {
        FigureFormula::Latency(..) => level >= Abridgement::LatencyIntervals,
        _ => level >= Abridgement::AllIntervals,
    };
    let shown = |estimate: IntervalEstimate| {
        if is_bare {
            estimate.without_interval()
        } else {
            estimate
        }
    };
    rows.iter()
        .map(|row| FigureCell::new(figure, row.get(figure).map(shown)))
        .collect()
}
