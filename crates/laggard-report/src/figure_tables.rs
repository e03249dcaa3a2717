//! Lays out tables of figures with the names of their rows, and plain tables.

use std::fmt::Write as _;

use laggard_explain::statistics::{FigureEstimates, FigureTable};
use laggard_search::sweep::SeedRange;
use laggard_sim::{scenario::Scenario, units::group_digits};
use laggard_support::{
    text::pluralize,
    text_layout::{cells, wrap, wrap_indented},
};
use unicode_width::UnicodeWidthStr as _;

/// The column of names shrinks to this width, by wrapping the names, before the figures are shown
/// with less detail.
const MIN_NAME_WIDTH: usize = 29;
/// The width at which text wraps in a pipe or a file. Figures keep their full detail there.
const PIPE_WIDTH: usize = 132;

/// A row of figures with its name.
#[derive(Debug)]
pub struct NamedRow<'a> {
    /// The text at the left of the row.
    pub name: String,
    /// What the runs have measured.
    pub figures: &'a FigureEstimates,
}

/// Where text is printed.
#[derive(Debug, Clone, Copy)]
pub enum Page {
    /// A terminal with this many columns.
    Terminal(usize),
    /// A pipe or a file.
    Unbounded,
}

/// Returns a text such as `1,000 runs each, seeds 1..1000`.
pub fn runs_text(runs: u64, rows: usize, seeds: SeedRange) -> String {
    let runs = if runs > 1 {
        format!("{} runs", group_digits(runs))
    } else {
        pluralize(runs, "run")
    };
    format!(
        "{runs}{}, seeds {seeds}",
        if rows > 1 { " each" } else { "" }
    )
}

impl Page {
    /// Returns the width at which text wraps.
    pub fn width(self) -> usize {
        match self {
            Self::Terminal(width) => width,
            Self::Unbounded => PIPE_WIDTH,
        }
    }

    /// Returns the title and the number of runs. It adds a line about the workload, because the figures
    /// depend on it as much as on the cluster.
    pub fn heading_text(self, scenario: &Scenario, runs: &str) -> String {
        let title = self.paragraph(&format!("{}  ({runs})", scenario.title));
        let Some(workload) = &scenario.workload else {
            return title;
        };
        let keys = pluralize(workload.keys.len() as u64, "key");
        let clients = pluralize(scenario.clients.len() as u64, "client");
        let rate = format!("an operation every {} on average", workload.mean_interval);
        title
            + &self.paragraph(&format!(
                "Workload: {rate}, {} reads, {keys}, {clients}.",
                workload.reads
            ))
    }

    /// Wraps `text` to the width of the output. Longer words are not split.
    pub fn paragraph(self, text: &str) -> String {
        wrap(text, cells(self.width())).join("\n") + "\n"
    }

    /// Returns the table and its notes. `corner` is the heading of the column of names.
    pub fn table_text(self, corner: &str, rows: &[NamedRow<'_>]) -> String {
        let widest = rows
            .iter()
            .map(|row| row.name.width())
            .chain([corner.width()])
            .max()
            .unwrap_or(0);
        let least = widest.min(MIN_NAME_WIDTH);
        let room = match self {
            Self::Terminal(width) => width.saturating_sub(least),
            Self::Unbounded => usize::MAX,
        };
        let figures: Vec<&FigureEstimates> = rows.iter().map(|row| row.figures).collect();
        let mut table = FigureTable::new(&figures, room);
        let layout = if table.has_dropped_columns() {
            table = FigureTable::new(&figures, self.width());
            RowLayout::Stacked
        } else {
            let name_width = self
                .width()
                .saturating_sub(table.width())
                .clamp(least, widest);
            RowLayout::SideBySide { name_width }
        };

        let [upper, lower] = match layout {
            RowLayout::SideBySide { .. } => ["", corner],
            RowLayout::Stacked => [corner, ""],
        };
        let mut text = self.row_text(upper, &table.heading[0], layout);
        text += &self.row_text(lower, &table.heading[1], layout);
        for (row, figures) in rows.iter().zip(&table.rows) {
            text.push_str(&self.row_text(&row.name, figures, layout));
        }

        let mut notes = table.notes.clone();
        notes.extend(table.legend());
        notes.extend(table.dash_note(&figures).map(str::to_owned));
        if table.has_intervals() {
            notes.push("± is the 95 % interval.".into());
        }
        if notes.is_empty() {
            text
        } else {
            text + "\n" + &self.paragraph(&notes.join(" "))
        }
    }

    fn row_text(self, name: &str, figures: &str, layout: RowLayout) -> String {
        let RowLayout::SideBySide { name_width: width } = layout else {
            let name = if name.is_empty() {
                String::new()
            } else {
                self.paragraph(name)
            };
            return format!("{name}{}\n", figures.trim_end());
        };
        let mut text = String::new();
        let mut lines = if name.width() > width {
            wrap_indented(name, cells(width), "   ")
        } else {
            vec![name.to_owned()]
        };
        let beside = lines
            .iter()
            .position(|line| line.width() <= width)
            .unwrap_or(lines.len());
        lines.resize(lines.len().max(beside + 1), String::new());
        for (index, line) in lines.iter().enumerate() {
            let gap = " ".repeat(width.saturating_sub(line.width()));
            let whole = format!("{line}{gap}{}", if index == beside { figures } else { "" });
            let _ = writeln!(text, "{}", whole.trim_end());
        }
        text
    }
}

/// Where the figures of a row are placed.
#[derive(Clone, Copy)]
enum RowLayout {
    /// The name is wrapped, and the figures are beside the first of its lines that fits its column.
    SideBySide { name_width: usize },
    /// The figures are below the name.
    Stacked,
}

/// Aligns columns to the left. A cell wider than `max_width` pushes the rest of its row aside, and does not widen its column.
pub fn align_left(rows: &[Vec<String>], max_width: usize) -> String {
    let columns = 0..rows.first().map_or(0, Vec::len);
    let widths: Vec<usize> = columns
        .map(|column| column_width(rows, column).min(max_width))
        .collect();
    let mut text = String::new();
    for row in rows {
        for (cell, width) in row.iter().zip(&widths) {
            text.push_str(cell);
            text.push_str(&" ".repeat(width.saturating_sub(cell.width()) + 2));
        }
        text.truncate(text.trim_end().len());
        text.push('\n');
    }
    text
}

fn column_width(rows: &[Vec<String>], column: usize) -> usize {
    let widths = rows.iter().map(|row| row[column].width());
    widths.max().unwrap_or(0)
}
