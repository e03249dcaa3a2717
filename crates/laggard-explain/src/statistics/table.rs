//! Figures in columns, with as much detail as the width allows.

use unicode_width::UnicodeWidthStr as _;

use super::{
    figure::{Figure, FigureFormula, IntervalEstimate},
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
    /// The figures whose column did not fit.
    dropped: Vec<Figure>,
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

/// Where a table reports a figure.
#[derive(Debug, Clone, Copy)]
enum Placement {
    Column,
    /// In the note about the anomalies and errors that never occurred.
    ZeroNote,
    /// In the note about the figures that are the same in every row.
    EqualNote,
    /// In the note about what a wider terminal would add.
    WidthNote,
    Omitted,
}

impl Placement {
    /// Decides where `figure` goes, given its unabridged `cells`.
    fn of(figure: Figure, cells: &[FigureCell], level: Abridgement) -> Self {
        if cells
            .iter()
            .all(|cell| cell.content == CellContent::Missing)
        {
            return Self::Omitted;
        }
        let is_percentage = figure.percentage_base().is_some();
        if is_percentage && cells.iter().all(FigureCell::is_zero_or_missing) {
            // "No stale reads" is a result, but "no cache hits" may only mean that there is no cache.
            return if figure.is_anomaly_or_error() {
                Self::ZeroNote
            } else {
                Self::Omitted
            };
        }
        let is_same_in_all_rows = cells.len() > 1 && cells.iter().all(|cell| *cell == cells[0]);
        if level >= Abridgement::EqualColumns && is_same_in_all_rows {
            Self::EqualNote
        } else if level >= Abridgement::Medians && figure.is_median_latency() {
            Self::WidthNote
        } else {
            Self::Column
        }
    }
}

impl FigureTable {
    /// Returns the most detailed table that fits `width` columns. If even the least detailed one
    /// is too wide, whole columns are dropped, and a note names them.
    pub fn new(rows: &[&FigureEstimates], width: usize) -> Self {
        use Abridgement::{AllIntervals, EqualColumns, LatencyIntervals, Medians, Nothing};
        let tables = [Nothing, EqualColumns, LatencyIntervals, AllIntervals].into_iter();
        let fitting = tables
            .map(|level| Self::abridged(rows, level, width))
            .find(|table| !table.has_dropped_columns());
        fitting.unwrap_or_else(|| Self::abridged(rows, Medians, width))
    }

    /// Returns a table without notes and intervals. It shows the anomalies, the errors, the p99
    /// latencies and the share of reads at the primary. A column is skipped if it has no value
    /// other than zero, or if it would make the table wider than `width`.
    pub fn brief(rows: &[&FigureEstimates], width: usize) -> Self {
        let wanted = Figure::all().filter(|figure| {
            figure.is_anomaly_or_error()
                || figure.is_p99_latency()
                || *figure == Figure::PRIMARY_READS
        });
        let mut table = Self::without_columns(rows.len());
        for figure in wanted {
            let shown = cells(figure, rows, Abridgement::AllIntervals);
            if !shown.iter().all(FigureCell::is_zero_or_missing) {
                table.add_or_drop_column(figure, &shown, width);
            }
        }
        table
    }

    /// Returns the width of each line, in terminal columns.
    pub fn width(&self) -> usize {
        self.heading[0].width()
    }

    /// Returns true if leaving out intervals and medians was not enough to fit the width.
    pub fn has_dropped_columns(&self) -> bool {
        !self.dropped.is_empty()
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

    /// Returns sentences that list the columns which are percentages of all operations, and those
    /// which are percentages of all runs. Percentages of reads and of writes get no sentence,
    /// because a heading such as "stale reads" says what is counted.
    pub fn legend(&self) -> impl Iterator<Item = String> {
        ["operations", "runs"]
            .into_iter()
            .filter_map(|base| self.percentage_note(base))
    }

    fn percentage_note(&self, base: &str) -> Option<String> {
        let titles: Vec<String> = self
            .columns
            .iter()
            .filter(|figure| figure.percentage_base() == Some(base))
            .map(|figure| figure.title())
            .collect();
        list_sentence(
            &format!("These columns are percentages of all {base}"),
            &titles,
        )
    }

    /// Returns the table at one `level` of abridgement, with notes about what it leaves out.
    fn abridged(rows: &[&FigureEstimates], level: Abridgement, width: usize) -> Self {
        let mut table = Self::without_columns(rows.len());
        let mut zero = Vec::new();
        let mut equal = Vec::new();
        let mut hidden = Vec::new();
        for figure in Figure::all() {
            let full = cells(figure, rows, Abridgement::Nothing);
            match Placement::of(figure, &full, level) {
                Placement::Column => {
                    table.add_or_drop_column(figure, &cells(figure, rows, level), width);
                }
                Placement::ZeroNote => zero.push(figure.title()),
                Placement::EqualNote => equal.push(format!("{} {}", figure.title(), full[0].text)),
                Placement::WidthNote => hidden.push(figure.title()),
                Placement::Omitted => {}
            }
        }
        hidden.extend(table.dropped.iter().map(|figure| figure.title()));
        if table.hides_intervals(rows, level) {
            hidden.push("all intervals".into());
        }
        let notes = [
            list_sentence("These figures were 0 in every run", &zero),
            list_sentence("The same in every row", &equal),
            list_sentence("A wider terminal also shows", &hidden),
        ];
        table.notes = notes.into_iter().flatten().collect();
        table
    }

    /// Returns true if `level` takes an interval from one of the table's columns.
    fn hides_intervals(&self, rows: &[&FigureEstimates], level: Abridgement) -> bool {
        self.columns
            .iter()
            .any(|figure| cells(*figure, rows, level) != cells(*figure, rows, Abridgement::Nothing))
    }

    fn without_columns(row_count: usize) -> Self {
        Self {
            heading: [String::new(), String::new()],
            rows: vec![String::new(); row_count],
            notes: Vec::new(),
            columns: Vec::new(),
            dropped: Vec::new(),
            has_intervals: false,
        }
    }

    /// Appends the column of `figure`, unless that would make the table wider than `width`.
    fn add_or_drop_column(&mut self, figure: Figure, cells: &[FigureCell], width: usize) {
        let column = padded_column(figure, cells);
        if self.width() + column[0].width() > width {
            self.dropped.push(figure);
            return;
        }
        let lines = self.heading.iter_mut().chain(&mut self.rows);
        for (line, text) in lines.zip(column) {
            line.push_str(&text);
        }
        self.columns.push(figure);
        self.has_intervals |= cells
            .iter()
            .any(|cell| cell.content == CellContent::ValueWithInterval);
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

/// Returns `introduction: a, b.`, or `None` if there are no items.
fn list_sentence(introduction: &str, items: &[String]) -> Option<String> {
    (!items.is_empty()).then(|| format!("{introduction}: {}.", items.join(", ")))
}

/// Returns the cell of `figure` in each row, without the intervals that `level` leaves out.
fn cells(figure: Figure, rows: &[&FigureEstimates], level: Abridgement) -> Vec<FigureCell> {
    let hides_interval = match figure.formula {
        FigureFormula::Latency(..) => level >= Abridgement::LatencyIntervals,
        _ => level >= Abridgement::AllIntervals,
    };
    let shown = |estimate: IntervalEstimate| {
        if hides_interval {
            estimate.without_interval()
        } else {
            estimate
        }
    };
    rows.iter()
        .map(|row| FigureCell::new(figure, row.get(figure).map(shown)))
        .collect()
}

#[cfg(test)]
mod tests {
    use laggard_sim::{Probability, RandomPurpose, Seed, SimDuration};

    use super::*;
    use crate::statistics::{PooledFigures, RunCount, RunFigures};

    /// Returns the estimates for 20 runs with random anomalies, errors and latencies.
    fn random_row(number: u64) -> FigureEstimates {
        use RunCount::{LostWrites, Messages, Reads, Refused, StaleReads, TimedOut, Writes};
        let mut pooled = PooledFigures::default();
        for seed in 0..20 {
            let mut stream = Seed(seed).stream(RandomPurpose::Prediction, [number, 0]);
            let mut figures = RunFigures::default();
            figures[Reads] = 10;
            figures[Writes] = 10;
            for count in [StaleReads, LostWrites, Refused, TimedOut, Messages] {
                figures[count] = u64::from(stream.hits(Probability::percent(10)));
            }
            let mean = SimDuration::millis(10);
            figures.reads.add(stream.exponential(mean), 10);
            figures.writes.add(stream.exponential(mean), 10);
            pooled.add(Seed(seed), &figures);
        }
        pooled.estimates()
    }

    #[test]
    fn a_table_fits_any_width_and_names_each_column_that_it_drops() {
        for number in 0..5 {
            let rows = [random_row(2 * number), random_row(2 * number + 1)];
            let rows: Vec<&FigureEstimates> = rows.iter().collect();
            let whole = FigureTable::new(&rows, usize::MAX);
            for width in 0..=whole.width() {
                let table = FigureTable::new(&rows, width);
                for line in table.heading.iter().chain(&table.rows) {
                    assert!(line.width() <= width, "{width}: {table:#?}");
                }
                let notes = table.notes.concat();
                for figure in &whole.columns {
                    let is_told = table.columns.contains(figure) || notes.contains(&figure.title());
                    assert!(is_told, "{width}: {table:#?}");
                }
            }
        }
    }
}
